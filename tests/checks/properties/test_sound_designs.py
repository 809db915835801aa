"""In a sound design, a true answer, a default, a stock part or a second line of defence adds no warning.

The designs are in `fixtures/sound/`. Their `x-answers` are the true answers to the questions of the screen.
"""

import datetime
from pathlib import Path

import pytest
import yaml

from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.plugin import INFO
from tests.support.questions import raised_questions

DESIGNS = {
    path.name.partition(".")[0]: path for path in sorted(Path(__file__).parents[3].glob("fixtures/sound/*.yaml"))
}


def report(name, *overrides):
    today = datetime.date(2026, 11, 20)
    text = DESIGNS[name].read_bytes()
    result = run(Request(today=today, paths=("-",), stdin=text, stdin_filename="a.yaml", overrides=overrides))
    assert not result.faults
    return result


def risks(result):
    return [f"{one.code} {one.message}" for one in result.findings if one.severity > INFO]


def answers(name):
    return yaml.safe_load(DESIGNS[name].read_bytes()).get("x-answers", {})


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", DESIGNS)
def test_true_answers_add_no_warning_and_end_the_questions(name):
    given = []
    while True:
        result = report(name, *given)
        assert risks(result) == [], given
        asked = raised_questions(result)
        if not asked:
            return
        answer = f"{asked[0].path}={answers(name)[asked[0].path]}"
        assert answer not in given
        given.append(answer)


@pytest.mark.parametrize("name", DESIGNS)
def test_stated_defaults_of_calls_add_no_warning(name):
    absent = ", ".join(f"{field}: none" for field in ("fallback", "circuit_breaker", "bulkhead", "hedge", "retries"))
    assert risks(report(name, f"defaults.call={{required: true, phase: runtime, {absent}}}")) == []


SECOND_REGION = (
    "topology={regions: {eu: {zones: [a, b, c]}, us: {zones: [d, e]}}, links: [{between: [eu, us], rtt: 80ms}]}",
    "datastores.orders.zones=[a, b, d]",
    "datastores.orders.nodes=3",
    "datastores.orders.failover={scope: region, automatic: false, time: 2h}",
)
BACKUP = "backup={every: 1d, point_in_time: 5m, retention: 35d}"
ADDITIONS = {
    "a default: the lease of SQS": ("worker", "services.tasks.consumes[queue/tasks].lease=30s"),
    "a default: the delivery of SQS": ("worker", "brokers.queue.topics.tasks.delivery=at-least-once"),
    "a default: the delivery of Kafka": ("outbox", "brokers.log.topics.placed.delivery=at-least-once"),
    "a default: acknowledgements": ("outbox", "services.orders.publishes[log/placed].acks=all"),
    "a default: an ingress does not probe": ("outbox", "networks.ingress.health_check=none"),
    "a default: the failover of Aurora": ("three-tier", "datastores.orders.failover={automatic: true}"),
    "a default: the failover of a cache": ("three-tier", "caches.pages.failover={automatic: true}"),
    "a default: a carrier takes no key": (
        "webhook",
        "services.hooks.calls[events].guard=true",
        "services.hooks.calls[carrier].idempotency=none",
    ),
    "a stock part: the platform": ("three-tier", "services.web.technology=kubernetes"),
    "a stock part: the controller": ("outbox", "datastores.db.failover.controller=dcs"),
    "a second line: a region": ("three-tier", *SECOND_REGION),
    "a second line: a backup": ("three-tier", f"datastores.orders.{BACKUP}"),
    "a second line: a guard": ("three-tier", "services.web.calls[orders#2].guard=true"),
    "a second line: more consumers": ("outbox", "services.billing.replicas=12"),
    "a second line: a key behind saved IDs": ("outbox", "services.billing.calls[db].idempotency={key: order_id}"),
    "a second line: saved IDs": ("serverless", "services.save.consumes[queue/orders].dedupe={by: order_id}"),
    "a second line: a deduplication ID": (
        "serverless",
        "flows.order.retries={attempts: 3, base: 1h}",
        "services.accept.publishes[queue/orders].idempotency={key: order_id}",
    ),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("addition", ADDITIONS)
def test_saying_more_adds_no_warning(addition):
    assert risks(report(*ADDITIONS[addition])) == []
