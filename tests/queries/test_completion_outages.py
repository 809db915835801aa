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


def completion_with_bank(ask, bank, *values, section="externals"):
    heading = "" if section == "services" else f"{section}:\n"
    manifest = BILLING.replace("[render]", "[bank]").replace("brokers:", f"{heading}  bank: {bank}\nbrokers:")
    return ask(manifest, "slo", *values)["flows"][0]["completion"]


@pytest.mark.parametrize(
    ("section", "dependency", "field"),
    [
        ("externals", "{sla: 99%}", "own.repair"),  # 7.2h in 30 days
        ("externals", "{sla: 99.9%}", "own.repair"),  # 43.2m, which is the whole error budget
        ("externals", "{sla: 99.95%}", None),  # 21.6m, half of the error budget
        ("externals", "{measured: {availability: 99.5%}}", "own.repair"),
        ("externals", "{}", "own.repair"),
        ("externals", "{sla: 99%, own: {repair: 5m}}", None),
        ("services", "{replicas: 2, own: 99%}", "own.repair"),
        ("datastores", "{nodes: 1}", "own.repair"),
        ("datastores", "{nodes: 1, own: {repair: 1m}}", None),
        ("datastores", "{nodes: 1, own: {repair: 5m}}", None),
        ("datastores", "{nodes: 2, failover: {automatic: false}}", "failover.time"),
        ("datastores", "{nodes: 2, failover: {automatic: false, time: 5m}}", None),
        ("datastores", "{technology: dynamodb}", None),
    ],
)
def test_an_unknown_recovery_time_is_asked_for(ask, section, dependency, field):
    completion = completion_with_bank(ask, dependency, section=section)
    assert completion["met"] is (None if field else True)
    assert field is None or f"`{section}.bank.{field}`" in completion["reason"]


@pytest.mark.parametrize(
    ("bank", "call", "met"),
    [
        ("{sla: 99%}", "{to: bank, required: false}", True),
        ("{sla: 99.99%}", "bank", True),  # 4.3m in 30 days
        ("{sla: 99.95%}", "bank", None),  # 21.6m
    ],
)
def test_without_an_error_budget_downtime_must_fit_the_target(ask, bank, call, met):
    values = (f"services.worker.calls=[{call}]", "flows.submit.slo={completion: 10m}")
    assert completion_with_bank(ask, bank, *values)["met"] is met


def test_an_sla_sets_how_often_a_declared_outage_happens(ask):
    """7.2h are 21.6 outages of 20m, each 10m too long."""
    assert completion_with_bank(ask, "{sla: 99%, own: {repair: 20m}}")["met"] is None


@pytest.mark.parametrize(
    ("bank", "deliveries", "is_required", "met"),
    [
        ("{sla: 99%, own: {repair: 5m}}", 3, True, None),  # the last delivery starts after 1m
        ("{sla: 99%, own: {repair: 5m}}", 10, True, None),  # after 4.5m
        ("{sla: 99%, own: {repair: 5m}}", 11, True, True),  # after 5m
        ("{sla: 99.99%, own: {repair: 5m}}", 3, True, None),  # the error budget brings no message back
        ("{sla: 99.95%}", 44, True, None),  # after 21.5m, and the SLA allows 21.6m
        ("{sla: 99.95%}", 45, True, True),
        ("{sla: 99%, own: {repair: 5m}}", 3, False, True),
    ],
)
def test_messages_must_have_deliveries_left_after_a_repair(ask, bank, deliveries, is_required, met):
    consume = f"{{from: queues/invoices, per_instance: 200/s, lease: 30s, max_deliveries: {deliveries}}}"
    values = (f"services.worker.consumes=[{consume}]", f"services.worker.calls=[{{to: bank, required: {is_required}}}]")
    assert completion_with_bank(ask, bank, *values)["met"] is met


@pytest.mark.parametrize(("retention", "met"), [("80m", None), ("100m", True)])
def test_messages_must_outlast_an_outage_that_the_error_budget_covers(ask, retention, met):
    values = (f"brokers.queues.topics.invoices.retention={retention}", "flows.submit.slo.completion=1h")
    assert completion_with_bank(ask, "{sla: 99.99%, own: {repair: 90m}}", *values)["met"] is met


@pytest.mark.parametrize(("deliveries", "met"), [(3, None), (5, True)])
def test_messages_must_have_deliveries_left_after_a_failover(ask, deliveries, met):
    consume = f"{{from: queues/invoices, per_instance: 200/s, lease: 30s, max_deliveries: {deliveries}}}"
    store = "{nodes: 2, failover: {automatic: true, time: 90s}}"
    completion = completion_with_bank(ask, store, f"services.worker.consumes=[{consume}]", section="datastores")
    assert completion["met"] is met


def test_an_unknown_time_between_deliveries_is_asked_for(ask):
    consume = "{from: queues/invoices, per_instance: 200/s, max_deliveries: 3}"
    values = ("brokers.queues={topics: {invoices: {}}}", f"services.worker.consumes=[{consume}]")
    completion = completion_with_bank(ask, "{sla: 99.95%}", *values)
    assert completion["met"] is None
    assert "retry_delay`" in completion["reason"]
