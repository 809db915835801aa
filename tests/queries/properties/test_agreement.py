"""The answers say the same as the checks on their subjects; test_minimal_sets.py compares the ranking of `impact`."""

from __future__ import annotations

import datetime
from pathlib import Path

import pytest

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.cascade import Loss
from archlint.analysis.costs.usage import kept
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.queries.cost import cost
from archlint.queries.headroom import headroom
from archlint.queries.impact import impact
from archlint.queries.slo import objectives
from archlint.system.elements import Component
from archlint.testing import lint, whole

FIXTURES = Path(__file__).resolve().parents[3] / "fixtures"
SYSTEMS = [*sorted((FIXTURES / "systems").glob("*.archlint.yaml")), *sorted((FIXTURES / "answers").glob("*.yaml"))]
TODAY = datetime.date(2026, 11, 15)


def of_check(code: str) -> list[Path]:
    files = sorted((FIXTURES / "checks" / code).glob("*.yaml"))
    return [file for file in files if not file.name.endswith("expected.yaml")]


def named(file: Path) -> str:
    return f"{file.parent.name}-{file.name.partition('.')[0]}"


@pytest.mark.tier("ci")
@pytest.mark.parametrize("file", [*SYSTEMS, *of_check("LAW100"), *of_check("LAW103"), *of_check("LAW105")], ids=named)
def test_a_flow_misses_its_objective_where_the_check_warns_of_it(file: Path) -> None:
    request = Request(today=TODAY, paths=(str(file),))
    flows = objectives(load_workspace(request).analyses).flows
    missed = [flow.flow for flow in flows if flow.met is False]
    report = run(Request(today=TODAY, paths=(str(file),), select=("LAW100",)))
    warnings = [finding for finding in report.findings if finding.severity.label != "info"]
    # A warning about the providers' SLAs matches an uncertain flow whose number at those SLAs misses the SLO.
    warned = {warning.path.split(".")[1] for warning in warnings}
    uncertain = (flow for flow in flows if flow.met is None and flow.flow in warned)
    missed += [flow.flow for flow in uncertain if flow.at_slas and flow.at_slas[1] < flow.availability]
    assert bool(missed) == bool(warnings)
    named_by_path = {one.path.split(".")[1] for one in warnings if one.path.startswith("flows.")}
    assert named_by_path <= set(missed)


def limits_reached_in_a_year(file: Path) -> list[tuple[str, str | None]]:
    """Return the code and month of each limit that `headroom` reaches in a year. Asserts that LIM005 agrees."""
    request = Request(today=TODAY, paths=(str(file),))
    findings = run(Request(today=TODAY, paths=(str(file),), select=("LIM005",))).findings
    walls = headroom(load_workspace(request).analyses, request, 10).limits
    limits = [wall for wall in walls if wall.code in ("LIM001", "LIM002", "LIM170")]
    reached = [wall for wall in limits if wall.month is not None and wall.month < "2027-11"]
    for wall in reached:
        (finding,) = (finding for finding in findings if finding.component == wall.component)
        assert f" in {wall.month}." in finding.message
        if wall.code != "LIM170":  # its resource is "partition rate", whatever the limit
            assert wall.resource.partition(" ")[0] == finding.key
    return [(wall.code, wall.month) for wall in reached]


@pytest.mark.tier("ci")
@pytest.mark.parametrize("file", [*SYSTEMS, *of_check("LIM005")], ids=named)
def test_growth_reaches_a_limit_in_the_same_month(file: Path) -> None:
    """LIM005 looks a year ahead, and also at what grows with the data and not with the load."""
    expected = {
        "LIM005-risky": [("LIM170", "2027-05")],
        "answers-tickets-aws": [("LIM002", "2027-07")],  # 72/s x 1.05^6.7 = 100/s
    }
    assert limits_reached_in_a_year(file) == expected.get(named(file), [])


GROWING = """
archlint: 1
as_of: 2026-11-15
system: {name: shop, growth: 5%/month}
flows: {buy: {entry: web, peak: 70/s}}
services: {web: {calls: [{to: payments}]}}
externals: {payments: {technology: stripe}}
"""


def test_growth_reaches_a_quota_in_the_same_month(tmp_path: Path) -> None:
    file = tmp_path / "archlint.yaml"
    file.write_text(GROWING)
    assert limits_reached_in_a_year(file) == [("LIM002", "2027-06")]  # ln(100 / 70) / ln(1.05) = 7.3 months


@pytest.mark.parametrize("file", of_check("LAW137"), ids=named)
def test_a_loss_overloads_what_the_check_reports(file: Path) -> None:
    request = Request(today=TODAY, paths=(str(file),), select=("LAW137",))
    analyses = load_workspace(request).analyses
    components = [one for system in analyses.systems.values() for one in system.components.values()]
    ends = (impact(analyses, Loss((lost,))) for lost in components)
    first = (end.failed[0] for end in ends if end.failed)
    assert {one.component for one in first} == {one.component for one in run(request).findings}


def loaded(tmp_path: Path, text: str) -> tuple[Analyses, dict[str, Component]]:
    (tmp_path / "shop.yaml").write_text(whole(text))
    analyses = load_workspace(Request(today=TODAY, paths=(str(tmp_path / "shop.yaml"),))).analyses
    return analyses, analyses.systems["shop"].components


def reported(text: str, *codes: str) -> list[str]:
    return [f"{finding.code} {finding.severity.name.lower()}" for finding in lint(whole(text), select=codes).findings]


def test_round_trips_between_regions_count_in_check_and_slo(tmp_path: Path) -> None:
    text = """
topology: {regions: {eu: {zones: [e]}, us: {zones: [u]}}, links: [{between: [eu, us], rtt: 150ms}]}
services: {api: {zones: [e], calls: [{to: stock, access: read, per_request: %d}]}}
datastores: {stock: {zones: [u], latency: {p999: 8ms}}}
flows: {look: {entry: api, slo: {latency_p99: 400ms}}}
"""
    for calls, found, met in ((3, ["LAW071 error"], False), (2, [], True)):
        (latency,) = objectives(loaded(tmp_path, text % calls)[0]).flows[0].latencies
        assert reported(text % calls, "LAW063", "LAW071") == found
        assert (latency.least, latency.most, latency.met) == (
            pytest.approx(calls * 0.15),
            pytest.approx(calls * 0.158),
            met,
        )


def test_the_replica_that_gets_the_reads_is_missed(tmp_path: Path) -> None:
    text = """
services: {api: {calls: [{to: stock, access: read, reads_from: replicas}]}}
datastores: {stock: {nodes: 1}, mirror: {replica_of: stock}}
flows: {look: {entry: api, peak: 70/s}}
"""
    analyses, components = loaded(tmp_path, text)
    assert [analyses.load.at_least(components[name]) for name in ("stock", "mirror")] == [0, 70]
    assert impact(analyses, Loss((components["mirror"],))).flows[0].reason == "requests go to 'stock' instead"
    assert impact(analyses, Loss((components["stock"],))).flows[0].state == "untouched"
    assert impact(analyses, Loss((components["stock"], components["mirror"]))).flows[0].state == "down"


@pytest.mark.parametrize(("ratio", "load"), [(70, 300), (80, 200), (81, 200), (100, 200)])
def test_a_store_gets_the_larger_of_the_misses_and_the_reads_for_them(tmp_path: Path, ratio: int, load: int) -> None:
    text = f"""
services: {{api: {{calls: [{{to: near, access: read}}, {{to: stock, access: read, share: 20%}}]}}}}
caches: {{near: {{backed_by: stock, hit_ratio: {ratio}%}}}}
datastores: {{stock: {{}}}}
flows: {{look: {{entry: api, peak: 1k/s}}}}
"""
    analyses, components = loaded(tmp_path, text)
    assert analyses.load.at_least(components["stock"]) == pytest.approx(load)


@pytest.mark.parametrize(("share", "found"), [(0.02, []), (20, ["LAW102 error"])])
def test_the_share_of_a_publish_counts_in_check_and_impact(tmp_path: Path, share: float, found: list[str]) -> None:
    text = f"""
services: {{api: {{publishes: [{{to: log/sold, share: {share}%}}]}}}}
brokers: {{log: {{measured: {{availability: 98%}}, topics: {{sold: {{}}}}}}}}
flows: {{look: {{entry: api, slo: 99.9%}}}}
"""
    analyses, components = loaded(tmp_path, text)
    assert reported(text, "LAW102") == found
    assert impact(analyses, Loss((components["log"],))).flows[0].failing == pytest.approx(share / 100)


@pytest.mark.parametrize(("when", "is_needed"), [("in: [audit]", False), ("every: 1m", False), ("in: [look]", True)])
def test_a_flow_needs_no_call_of_another_flow_or_a_timer(tmp_path: Path, when: str, is_needed: bool) -> None:
    text = f"""
services: {{api: {{replicas: 2, calls: [{{to: counts, {when}}}]}}, counts: {{replicas: 1}}}}
flows: {{look: {{entry: api, requires: [FaultTolerance]}}, audit: {{entry: api}}}}
"""
    analyses, components = loaded(tmp_path, text)
    states = {flow.flow: flow.state for flow in impact(analyses, Loss((components["counts"],))).flows}
    assert bool(reported(text, "CAP010")) is is_needed
    assert states["look"] == ("down" if is_needed else "untouched")


@pytest.mark.parametrize("scope", ["in: [order]", "in: [place]", "for: place"])
def test_a_flow_pays_for_the_messages_of_its_operation(tmp_path: Path, scope: str) -> None:
    text = f"""
services:
  api:
    cost: 40 USD/month
    operations: {{place: {{}}, list: {{}}}}
    publishes: [{{to: log/sold, rate: 3/s, {scope}}}]
brokers: {{log: {{cost: 700 USD/month, topics: {{sold: {{}}}}}}}}
flows: {{order: {{entry: api, operation: place, mean: 1/s}}, look: {{entry: api, operation: list, mean: 3/s}}}}
"""
    prices = cost(loaded(tmp_path, text)[0]).systems[0].flows
    assert {price.flow: price.month for price in prices} == pytest.approx({"order": 710, "look": 30})


@pytest.mark.parametrize("layout", ["shards: 3, replication: {mode: async}", "replication: {mode: none}"])
def test_three_nodes_with_one_copy_have_one_in_check_and_cost(tmp_path: Path, layout: str) -> None:
    text = f"""
services: {{api: {{replicas: 2, calls: [{{to: stock, access: write}}]}}}}
datastores: {{stock: {{nodes: 3, size: 1TB, {layout}}}}}
flows: {{look: {{entry: api, slo: 99.99%}}}}
"""
    assert reported(text, "LAW120")
    assert kept(loaded(tmp_path, text)[1]["stock"]).value == 1e12


RETRIED = """
services: {api: {own: {availability: 100%%}, calls: [{to: rates, access: read, retries: {attempts: 2, on: [%s]}}]}}
externals: {rates: {measured: {availability: 95%%}%s}}
flows: {look: {entry: api, slo: 99%%}}
"""


@pytest.mark.parametrize(
    ("on", "own", "at_best", "found"),
    [
        ("5xx", "", 0.9975, ["LAW102 warning"]),
        ("5xx", ", own: {repair: 20m}", 0.95, ["LAW102 error"]),
        ("conflict", "", 0.95, ["LAW102 error"]),
    ],
)
def test_retries_repair_failed_requests_and_no_outages(
    tmp_path: Path, on: str, own: str, at_best: float, found: list[str]
) -> None:
    assert objectives(loaded(tmp_path, RETRIED % (on, own))[0]).flows[0].expected == pytest.approx((0.95, at_best))
    assert reported(RETRIED % (on, own), "LAW100", "LAW102") == found


FAR = """
topology: {regions: {eu: {zones: [e]}, us: {zones: [u]}}, links: [{between: [eu, us], rtt: 120ms}]}
flows: {look: {entry: api, slo: {latency_p99: 100ms}}}
"""
MISSES = """
services: {api: {zones: [e], calls: [{to: hot, access: read}]}}
caches: {hot: {zones: [e], backed_by: stock, latency: {p999: 2ms}, %s}}
datastores: {stock: {zones: [u], latency: {p999: 8ms}}}
"""
PUBLISH = """
services: {api: {zones: [e], calls: [{to: near, access: read}], publishes: [{to: bus/seen, %s}]}}
datastores: {near: {zones: [e], latency: {p999: 2ms}}}
brokers: {bus: {zones: [u], latency: {p999: 8ms}, topics: {seen: {}}}}
"""
COMMIT = """
services: {api: {zones: [e], calls: [{to: stock, access: write}]}}
datastores: {stock: {nodes: 2, zones: [e, u], primary: e, latency: {p999: 8ms}, replication: {mode: %s}}}
"""


@pytest.mark.parametrize(
    ("text", "met"),
    [
        (MISSES % "hit_ratio: 80%", False),
        (MISSES % "hit_ratio: 99.9%", True),
        (MISSES % "hit_ratio: 80%, strategy: read-through", True),
        (PUBLISH % "acks: all", False),
        (PUBLISH % "acks: all, via: outbox", True),
        (COMMIT % "sync", False),
        (COMMIT % "async, lag_p99: 1s", True),
    ],
)
def test_waits_that_are_no_calls_count_in_check_and_slo(tmp_path: Path, text: str, met: bool) -> None:
    (latency,) = objectives(loaded(tmp_path, FAR + text)[0]).flows[0].latencies
    errors = [found for found in reported(FAR + text, "LAW012", "LAW063", "LAW071") if found.endswith("error")]
    assert (latency.met, len(errors)) == (met, 0 if met else 1)


@pytest.mark.parametrize("latency", ["", ", latency: {p99: 50ms}"])
def test_a_service_time_above_the_promise_does_not_meet_it(tmp_path: Path, latency: str) -> None:
    text = f"services: {{api: {{capacity: {{service_time: 800ms}}{latency}}}}}\n"
    text += "flows: {look: {entry: api, slo: {latency_p99: 200ms}}}"
    (found,) = objectives(loaded(tmp_path, text)[0]).flows[0].latencies
    assert (found.met, found.mean) == (None, 0.8)


@pytest.mark.parametrize("slow", ["capacity: {service_time: 2s}", "latency: {p50: 10ms, p99: 2s}"])
@pytest.mark.parametrize(("timeout", "met"), [("500ms", None), ("5s", True)])
def test_a_flow_that_loses_answers_to_a_timeout_does_not_meet_its_objective(
    tmp_path: Path, slow: str, timeout: str, met: bool | None
) -> None:
    text = f"""
services: {{api: {{replicas: 3, calls: [{{to: stock, timeout: {timeout}}}]}}, stock: {{replicas: 3, {slow}}}}}
flows: {{look: {{entry: api, slo: 99.5%}}}}
"""
    assert objectives(loaded(tmp_path, text)[0]).flows[0].met is met
    assert reported(text, "LAW065") == ([] if met else ["LAW065 warning"])


@pytest.mark.parametrize(
    ("outer", "inner", "best"),
    [
        ("none", "{attempts: 3}", 0.999),
        ("{attempts: 3}", "none", 0.999),
        ("none", "none", 0.9),
        ("none", "{attempts: 3, budget: 1%}", 0.9 + 0.01 * 0.9),
        ("none", "{attempts: 3, failed: 2026-11-01}", 0.9),
    ],
)
def test_retries_repair_failed_requests_as_far_as_they_reach(
    tmp_path: Path, outer: str, inner: str, best: float
) -> None:
    text = f"""
services:
  api: {{own: {{availability: 100%}}, calls: [{{to: stock, retries: {outer}}}]}}
  stock: {{own: {{availability: 100%}}, calls: [{{to: supplier, retries: {inner}}}]}}
externals: {{supplier: {{measured: {{availability: 90%}}}}}}
flows: {{look: {{entry: api, slo: 99%}}}}
"""
    assert objectives(loaded(tmp_path, text)[0]).flows[0].expected == pytest.approx((0.9, best))
