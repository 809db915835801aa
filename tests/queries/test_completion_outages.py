"""`slo` calls a completion target met only if `check` reports no outage that breaks it."""

import pytest

from tests.support.answers import worst_severity

BILLING = """\
archlint: 1
system: {name: billing}
flows:
  submit: {entry: web, peak: 20/s, slo: {availability: 99.9%, completion: 10m}}
services:
  web: {replicas: 3, publishes: [{to: queues/invoices, share: 100%}]}
  worker:
    replicas: 2
    consumes: [{from: queues/invoices, per_instance: 200/s, dedupe: natural}]
    calls: [render]
  render: {replicas: 2}
brokers:
  queues: {technology: sqs, topics: {invoices: {}}}
"""
ONE_WORKER = "services.worker.replicas=1"
SLOW_RENDER = "services.render={replicas: 1, own: {repair: 4h}}"


@pytest.mark.parametrize(
    ("values", "met"),
    [
        ((), True),
        ((ONE_WORKER,), True),  # the default recovery takes 5m
        ((ONE_WORKER, "flows.submit.slo.completion=1m"), None),
        ((ONE_WORKER, "services.worker.own.repair=4h"), False),
        ((ONE_WORKER, "services.worker.own.repair=8m"), True),
        ((ONE_WORKER, "services.worker.failover={standbys: 1, automatic: true, time: 20m}"), None),
        (("services.worker.own.repair=4h",), None),
        (("services.worker.own.repair=20m",), True),  # late for 10.5m, with an error budget of 43m
        (("services.worker.zones=[a]",), None),
        (("services.worker.zones=[a, b]",), True),
        ((SLOW_RENDER,), False),
        ((SLOW_RENDER, "services.worker.calls=[{to: render, required: false}]"), True),
    ],
)
def test_verdict_agrees_with_check(ask, values, met):
    assert ask(BILLING, "slo", *values)["flows"][0]["completion"]["met"] is met
    worst = worst_severity(ask(BILLING, "check --select LAW12,LAW134", *values), "")
    assert max(worst, 1) == {True: 1, None: 2, False: 3}[met]


@pytest.mark.parametrize(
    ("own", "met"),
    [
        ("{repair: 6h}", None),
        ("{availability: 95%, repair: 20m}", None),  # 108 outages a month, each 10m too long
        ("{availability: 99.99%, repair: 20m}", True),
    ],
)
def test_declared_outages_of_a_redundant_dependency_count(ask, own, met):
    assert ask(BILLING, "slo", f"services.render.own={own}")["flows"][0]["completion"]["met"] is met
