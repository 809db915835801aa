"""Losses and findings of `check` that keep `slo` from calling a target met, each with a near miss."""

import pytest

from archlint.cli.main import main

pytestmark = pytest.mark.tier("ci")

SHOP = """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 280/s, mean: 100/s, slo: {availability: 99.9%, completion: 10m}}
services:
  web: {replicas: 6, zones: [a, b, c], publishes: [{to: bus/orders, share: 100%, via: outbox}]}
  worker:
    replicas: 4
    zones: [a, b]
    consumes: [{from: bus/orders, per_instance: 200/s, dedupe: natural}]
    calls: [{to: render, timeout: 1s}]
  render: {replicas: 4, zones: [a, b]}
brokers:
  bus: {topics: {orders: {retention: 4d}}}
"""
CONSUME = "services.worker.consumes[bus/orders]"
POISON = ("brokers.bus.topics.orders.ordering=total", f"{CONSUME}.lease=2m", f"{CONSUME}.max_deliveries=10")


def result(ask, *values, manifest=SHOP):
    return ask(manifest, "slo --of buy", *values)["flows"][0]


def findings(flow):
    return [(finding["target"], finding["code"]) for finding in flow["findings"]]


@pytest.mark.parametrize(
    ("values", "met"),
    [
        # An hour at 280/s must be done after 70m, which takes 240/s.
        ((f"{CONSUME}.per_instance=119/s",), None),
        ((f"{CONSUME}.per_instance=120/s",), True),
        ((f"{CONSUME}.per_instance=79/s", "services.worker.zones=[a, b, c, d]"), None),
        ((f"{CONSUME}.per_instance=80/s", "services.worker.zones=[a, b, c, d]"), True),
        # With a day to finish, the average of 100/s decides.
        ((f"{CONSUME}.per_instance=49/s", "flows.buy.slo.completion=1d"), None),
        ((f"{CONSUME}.per_instance=51/s", "flows.buy.slo.completion=1d"), True),
    ],
)
def test_consumers_must_keep_up_after_the_loss_of_a_zone(ask, values, met):
    assert result(ask, *values)["completion"]["met"] is met


@pytest.mark.parametrize(("rate", "met"), [(79, None), (80, True)])
def test_consumers_must_keep_up_after_the_loss_of_an_instance(ask, rate, met):
    manifest = SHOP.replace("    zones: [a, b]\n", "")
    completion = result(ask, f"{CONSUME}.per_instance={rate}/s", manifest=manifest)["completion"]
    assert completion["met"] is met
    assert met or ("237/s" in completion["reason"] and "240/s" in completion["reason"])


@pytest.mark.parametrize(("rate", "found"), [(139, [("completion", "LAW125")]), (141, [])])
def test_a_dependency_behind_the_queue_must_survive_the_loss_of_a_zone(ask, rate, found):
    flow = result(ask, f"services.render.capacity.per_replica={rate}/s")
    assert findings(flow) == found
    assert flow["completion"]["met"] is (None if found else True)
    assert flow["met"] is True


@pytest.mark.parametrize(("rate", "found"), [(69, [("completion", "LAW137")]), (200, [])])
def test_a_fallback_behind_the_queue_must_absorb_the_load(ask, rate, found):
    manifest = SHOP.replace("brokers:", f"  spare: {{replicas: 4, capacity: {{per_replica: {rate}/s}}}}\nbrokers:")
    flow = result(ask, "services.worker.calls[render].fallback={use: alternate, to: spare}", manifest=manifest)
    assert findings(flow) == found


@pytest.mark.parametrize(("capacity", "met"), [(370, None), (380, True)])
def test_a_broker_must_survive_the_loss_of_a_node(ask, capacity, met):
    """Three of four nodes carry 280/s if all four can carry 374/s. `check` warns of both, as they are over 70% busy."""
    values = ("brokers.bus.nodes=4", f"brokers.bus.capacity.rate={capacity}/s")
    assert [finding["code"] for finding in ask(SHOP, "check --select LAW130", *values)["findings"]] == ["LAW130"]
    assert result(ask, *values)["completion"]["met"] is met


@pytest.mark.parametrize(("target", "met"), [("19m", None), ("21m", True)])
def test_a_delay_counts_if_it_exceeds_the_target_and_not_just_the_lag_limit(ask, target, met):
    """A poison message blocks the others for 10 x 2m."""
    values = (*POISON, f"{CONSUME}.max_lag=5m", f"{CONSUME}.per_instance=1k/s", f"flows.buy.slo.completion={target}")
    assert "OPS081" in [finding["code"] for finding in ask(SHOP, "check", *values)["findings"]]
    assert result(ask, *values)["completion"]["met"] is met


def test_a_finding_that_points_at_the_completion_target_spares_availability(ask):
    flow = result(ask, f"{CONSUME}.peak_lag=20m")
    assert (flow["met"], flow["completion"]["met"]) == (True, False)


@pytest.mark.parametrize(("replicas", "met"), [(3, None), (12, True)])
def test_queueing_puts_only_the_latency_target_at_risk(ask, replicas, met):
    """Three replicas of one worker are 93% busy (280/s x 10ms), so 1% of requests wait for over 200ms."""
    capacity = "capacity: {concurrency: 1, service_time: 10ms}"
    web = f"services.web={{replicas: {replicas}, {capacity}, calls: [render]}}"
    flow = result(ask, web, "services.render.latency.p99=5ms", "flows.buy.slo={availability: 90%, latency_p99: 100ms}")
    assert flow["latencies"][0]["met"] is met
    assert {target for target, _ in findings(flow)} == (set() if met else {"latency"})


def test_a_suppressed_finding_counts(ask):
    manifest = SHOP.replace("natural}]", "natural, commit: before-work}]  # archlint: ignore[PRM075] accepted")
    assert all(finding["suppressed"] for finding in ask(manifest, "check --select PRM075")["findings"])
    assert findings(result(ask, manifest=manifest)) == [("completion", "PRM075")]


def test_a_shortage_on_another_topic_of_the_worker_changes_nothing(ask):
    manifest = SHOP.replace("    zones: [a, b]\n", "")
    export = "  export: {entry: admin, peak: 100/s, mean: 100/s, slo: {completion: 10m}}\n"
    admin = "  admin: {replicas: 2, publishes: [{to: bus/exports, share: 100%}]}\n"
    manifest = manifest.replace("services:\n", f"{export}services:\n{admin}")
    values = (
        "brokers.bus.topics={orders: {}, exports: {}}",
        "services.worker.consumes=[{from: bus/orders, per_instance: 200/s}, {from: bus/exports, per_instance: 30/s}]",
        # The exports need few of the workers, so the topics don't compete.
        "services.worker.capacity.concurrency=50",
        "services.worker.consumes[bus/exports].processing=10ms",
    )
    assert ask(manifest, "check --select LAW028", *values)["findings"]
    verdicts = {flow["flow"]: flow["completion"]["met"] for flow in ask(manifest, "slo", *values)["flows"]}
    assert verdicts == {"buy": True, "export": None}


def test_a_write_limit_spares_a_flow_that_only_reads(ask):
    manifest = """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 1500/s, slo: 99%}
  browse: {entry: pages, peak: 100/s, slo: 99%}
services:
  web: {replicas: 3, calls: [{to: stock, access: write}]}
  pages: {replicas: 3, calls: [{to: stock, access: read}]}
datastores:
  stock:
    {technology: postgresql, nodes: 2, replication: {mode: sync}, own: 99.99%, partition_key: {name: id, hottest: 80%}}
"""
    assert {flow["flow"]: flow["met"] for flow in ask(manifest, "slo")["flows"]} == {"buy": None, "browse": True}


@pytest.mark.parametrize(("restore", "verdict"), [("50m", "Likely"), ("40m", "Met")])
def test_an_outage_beyond_the_error_budget_leaves_availability_only_likely(tmp_path, capsys, restore, verdict):
    """99.9% allows 43.2m in 30 days."""
    path = tmp_path / "archlint.yaml"
    path.write_text(
        "archlint: 1\nsystem: {name: shop}\nflows: {buy: {entry: web, slo: {availability: 99.9%, window: 30d}}}\n"
        "services: {web: {replicas: 2, own: 99.999%}}\n"
        f"changes: {{code: {{steps: [100%], flags: false, restore: {restore}}}}}\n"
    )
    assert main(["slo", str(path), "--fail-on", "warning"]) == 0
    (row,) = (line.split() for line in capsys.readouterr().out.splitlines() if line.startswith("  Availability"))
    assert row[1] == verdict


@pytest.mark.parametrize(
    ("value", "exit_code"),
    [
        (f"{CONSUME}.per_instance=200/s", 0),
        (f"{CONSUME}.per_instance=119/s", 1),
        (f"{CONSUME}.commit=before-work", 1),
        ("services.worker.consumes=[{from: bus/orders}]", 0),  # only data is missing
    ],
)
def test_a_known_risk_to_completion_is_a_warning(tmp_path, value, exit_code):
    path = tmp_path / "archlint.yaml"
    path.write_text(SHOP)
    assert main(["slo", str(path), "--fail-on", "warning", "--set", value]) == exit_code
    assert main(["slo", str(path), "--fail-on", "error", "--set", value]) == 0


def test_no_target_is_met_if_a_check_fails(ask, monkeypatch):
    def fail(*_):
        raise ZeroDivisionError

    assert result(ask)["completion"]["met"] is True
    monkeypatch.setattr("archlint.checks.laws.load.queues._measured_lag_finding", fail)
    flow = result(ask)
    assert (flow["met"], flow["completion"]["met"]) == (None, None)
    assert ("completion", "LAW133") in findings(flow)
