"""A consumer group with no instances consumes nothing."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support.checks.linting import HEAD, found

SENDS = "replicas: 3, publishes: [{to: events/orders, rate: 50/s}]"


def shop(worker="replicas: 0", consume="group: a", other="", web=SENDS, technology="kafka", topic=""):
    return (
        f"services:\n  web: {{{web}}}\n  worker: {{{worker}, consumes: [{{from: events/orders, {consume}}}]}}\n"
        + (f"  other: {{{other}}}\n" if other else "")
        + f"brokers: {{events: {{technology: {technology}, topics: {{orders: {{{topic}}}}}}}}}\n"
    )


def peer(replicas, consume=""):
    return f"replicas: {replicas}, consumes: [{{from: events/orders, {consume}}}]"


def flow(entry, peak):
    return f"flows: {{f: {{entry: {entry}, peak: {peak}}}}}\n"


CASES = {
    "no replicas": (shop(), "error"),
    "a maximum of 0": (shop("replicas: {min: 0, max: 0}"), "error"),
    "no instances": (shop("replicas: 2", "instances: 0"), "error"),
    "instances without replicas": (shop(consume="instances: 4, per_instance: 99/s"), "error"),
    "a broadcast": (shop(consume="broadcast: true", other=peer(2)), "error"),
    "a throttled function": (shop("technology: lambda, settings: {ReservedConcurrentExecutions: 0}"), "error"),
    "another group runs": (shop(other=peer(2, "group: b")), "error"),
    "all members are stopped": (shop(other=peer(0, "group: a")), "error"),
    "the load comes from outside": (shop(web="replicas: 3", topic="load: {peak: 5/s}"), "error"),
    "a flow enters at the topic": (shop(web="replicas: 3") + flow("events/orders", "5/s"), "error"),
    "a flow without a rate enters": (shop(web="replicas: 3") + "flows: {f: {entry: events/orders}}", "warning"),
    "a flow without load enters": (shop(web="replicas: 3") + flow("events/orders", "0/s"), None),
    "the rate is unknown": (shop(web="publishes: [events/orders]"), "warning"),
    "a sender is only likely": (shop(web="depends_on: [events]"), "warning"),
    "readers of a log set no group": (shop(consume="", other=peer(2)), "warning"),
    "it scales from 0": (shop("replicas: {min: 0, max: 5}"), None),
    "an autoscaler starts it": (shop("replicas: 0, autoscaling: {metric: cpu}"), None),
    "another member runs": (shop(other=peer(2, "group: a")), None),
    "another reader of an SQS queue runs": (shop(consume="", other=peer(2), technology="sqs"), None),
    "another reader of a RabbitMQ queue runs": (shop(consume="", other=peer(2), technology="rabbitmq"), None),
    "nothing is sent": (shop(web="replicas: 3"), None),
    "the publisher is stopped": (shop(web=SENDS.replace("replicas: 3", "replicas: 0")), None),
    "the rate is 0": (shop(web=SENDS.replace("50/s", "0/s")), None),
}


@pytest.mark.parametrize("name", CASES)
def test_a_stopped_group_is_reported_while_messages_are_sent(name):
    text, severity = CASES[name]
    findings = [(finding.rule, finding.severity.label) for finding in found("LAW133", text)]
    assert findings == ([("stopped", severity)] if severity else [])


def test_the_fix_starts_enough_consumers():
    (finding,) = found("LAW133", shop(consume="per_instance: 10/s"))
    assert "7 replicas" in finding.remedy  # 50/s at 80% of 10/s each


@pytest.mark.tier("ci")
@pytest.mark.usefixtures("repository")
@pytest.mark.parametrize("consume", ["group: a", "per_instance: 99/s", "instances: 4, per_instance: 99/s"])
def test_headroom_and_impact_agree(archlint, consume):
    Path("archlint.yaml").write_text(HEAD + shop(consume=consume))
    assert "Saturated at today's peak load: 'worker' consumers" in archlint("headroom").out
    assert "never catches up" in " ".join(archlint("impact", "--down", "worker").out.split())
