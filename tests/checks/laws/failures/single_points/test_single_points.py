"""Single failures, circles and tiers: what fixtures cannot say."""

from __future__ import annotations

from typing import Any

import pytest
import yaml

from archlint.engine.findings.results import Report
from archlint.engine.reporting.causes import distinct_findings
from archlint.testing import lint
from tests.support.checks.single_failures import CODES, ONE_NODE, SYSTEMS, found, report_of, severities


def missing(report: Report, code: str) -> list[tuple[str, ...]]:
    return [group.needs for group in report.not_evaluated if group.code == code]


def test_the_seeded_risks_are_found_and_nothing_else_of_their_kind() -> None:
    path = SYSTEMS / "payments-risky.archlint.yaml"
    seeded = yaml.safe_load((SYSTEMS / "payments-risky.expected.yaml").read_text(encoding="utf-8"))["expected"]
    expected = [(e["code"], e["route"], e["line"]) for e in seeded if e["code"] in CODES]
    report = lint(path.read_bytes(), name=path.name)
    assert [(f.code, f.path, f.place.line) for f in found(report)] == expected


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", ["payments-repaired", "parcels", "storefront"])
def test_healthy_systems_are_silent(name: str) -> None:
    path = SYSTEMS / f"{name}.archlint.yaml"
    assert found(lint(path.read_bytes(), name=path.name)) == []


def test_two_replicas_clear_what_one_makes() -> None:
    (finding,) = found(report_of({"web": {"replicas": 1}}), "LAW120")
    assert [(entry.path, entry.value) for entry in finding.clears_when] == [("services.web.replicas", "2")]
    assert found(report_of({"web": {"replicas": 2}}), "LAW120") == []


def test_one_instance_in_one_zone_makes_one_finding() -> None:
    report = report_of({"web": {"replicas": 1, "zones": ["a"], "domains": {"rack": "r1"}}})
    assert severities(report, "LAW120", "LAW121", "LAW124") == [("LAW120", "warning")]


def test_a_rack_inside_the_only_zone_is_one_finding_with_it_until_that_is_accepted() -> None:
    report = report_of({"web": {"replicas": 3, "zones": ["a"], "domains": {"rack": "r1"}}})
    [shown] = distinct_findings(found(report))
    assert {shown.code, *(repeat.code for repeat in shown.repeats)} == {"LAW121", "LAW124"}


def test_a_single_instance_in_a_zone_does_not_hide_the_alternatives_that_share_it() -> None:
    one = {"replicas": 1, "zones": ["a"]}
    calls = ["small", {"to": "first", "fallback": {"use": "alternate", "to": "second"}}]
    report = report_of({"web": {"replicas": 3, "calls": calls}, "small": one, "first": one, "second": one})
    assert [(finding.code, finding.component) for finding in found(report)] == [
        ("LAW120", "small"),
        ("LAW121", "second"),
    ]


def test_a_region_over_the_budget_is_no_shared_domain() -> None:
    topology = {"regions": {"eu": {"zones": ["a", "b"]}}}
    services = {"web": {"replicas": 4, "zones": ["a", "b"], "domains": {"rack": ["r1", "r2"]}}}
    assert found(report_of(services, "99.9999%", topology=topology), "LAW124") == []


def test_a_single_balancer_before_the_entry_stops_the_flow_and_no_other_caller() -> None:
    text = """\
archlint: 1
system: {name: shop}
networks:
  front: {kind: balancer, nodes: 1}
services:
  web: {replicas: 2}
  batch: {replicas: 2, calls: [web]}
flows:
  buy: {entry: web, through: [front], peak: 90/s, slo: {availability: 99.9%, window: 30d}}
  close: {entry: batch, peak: 1/s, slo: {availability: 99.9%, window: 30d}}
"""
    (single,) = found(lint(text), "LAW120")
    assert (single.component, single.summary) == ("front", "'front' has only 1 node")
    assert "takes down the 'buy' flow" in single.message


@pytest.mark.parametrize(
    ("code", "services", "needs"),
    [
        ("LAW120", {"web": {"zones": ["a", "b"]}}, ("replicas",)),
        ("LAW121", {"web": {"replicas": 2}}, ("zones",)),
        ("LAW129", {"web": {"tier": "critical", "calls": [{"to": "api"}]}, "api": {}}, ("tier",)),
    ],
)
def test_what_is_missing_is_named(code: str, services: dict[str, Any], needs: tuple[str, ...]) -> None:
    assert missing(report_of(services), code) == [needs]


def test_a_cache_that_nobody_says_is_passed_by_is_assumed_to_be_needed() -> None:
    caches = {"sessions": {"nodes": 1, "backed_by": "ledger"}}
    stores = {"ledger": {"technology": "dynamodb"}}
    services = {"web": {"replicas": 2, "zones": ["a", "b"], "calls": [{"to": "sessions"}]}}
    report = report_of(services, caches=caches, datastores=stores)
    assert severities(report, "LAW120") == [("LAW120", "warning")]
    assert "on_error" in found(report, "LAW120")[0].assumes


def test_a_circle_is_an_error_only_where_something_is_promised() -> None:
    services = {"a": {"calls": [{"to": "b"}]}, "b": {"calls": [{"to": "a"}]}}
    assert severities(report_of(services), "LAW126") == [("LAW126", "error")]
    assert severities(report_of(services, flows={}), "LAW126") == [("LAW126", "info")]


def graded(text: str, code: str) -> list[tuple[str, str]]:
    report = lint("archlint: 1\nsystem: {name: shop, slo: 99.9%}\n" + text)
    return [(finding.path, finding.severity.label) for finding in found(report, code)]


@pytest.mark.parametrize(
    ("fallback", "expected"), [("", "info"), (", fallback: none", "info"), (", fallback: cached", None)]
)
@pytest.mark.parametrize("need", ["calls: [{to: vendor%s}]", "depends_on: [{on: vendor, phase: startup%s}]"])
def test_a_sole_provider_is_named(need: str, fallback: str, expected: str | None) -> None:
    text = f"services: {{web: {{replicas: 3, {need % fallback}}}}}\nexternals: {{vendor: {{}}}}\n"
    findings = graded(text + "flows: {buy: {entry: web}}", "LAW120")
    assert [severity for _, severity in findings] == ([expected] if expected else [])


@pytest.mark.parametrize(
    ("facts", "expected"),
    [("domains: {provider: a}", ["info"]), ("failover: none", ["info"]), ("domains: {provider: [a, b]}", [])],
)
def test_a_sole_dns_provider_is_named(facts: str, expected: list[str]) -> None:
    text = f"services: {{web: {{replicas: 3}}}}\nnetworks: {{names: {{kind: resolver, {facts}}}}}\n"
    findings = graded(text + "flows: {buy: {entry: web, through: [names]}}", "LAW120")
    assert findings == [("networks.names", severity) for severity in expected]


@pytest.mark.parametrize(
    ("fallback", "expected"),
    [("", [("caches.pages.nodes", "warning")]), (", fallback: none", [("caches.pages.nodes", "warning")])],
)
def test_a_cache_without_a_fallback_is_needed_although_a_store_is_behind_it(fallback: str, expected: Any) -> None:
    text = f"services: {{web: {{replicas: 3, calls: [{{to: pages{fallback}}}]}}}}\nflows: {{buy: {{entry: web}}}}\n"
    text += "caches: {pages: {nodes: 1, backed_by: db}}\ndatastores: {db: {technology: dynamodb}}"
    assert graded(text, "LAW120") == expected


@pytest.mark.parametrize(("regions", "expected"), [("aaaaaa", []), ("abcdef", ["warning"])])
def test_the_queues_of_one_regional_service_count_once(regions: str, expected: list[str]) -> None:
    """The SLA of SQS is 99.9%. Six in a row would use six times the error budget."""
    queues = {f"q{at}": {"technology": "sqs", "domains": {"region": one}} for at, one in enumerate(regions)}
    web = {"replicas": 3, "depends_on": list(queues)}
    assert [finding.severity.label for finding in found(report_of({"web": web}, brokers=queues), "LAW100")] == expected


@pytest.mark.parametrize(("shards", "severity"), [(20, "warning"), (100, "info")])
def test_one_slow_shard_fills_all_slots(shards: int, severity: str) -> None:
    """1,000/s x 20s = 20,000 requests wait: 1,000 for one shard of 20, 200 for one of 100. There are 320 slots."""
    text = "services: {web: {replicas: 20, capacity: {concurrency: 16}, calls: [{to: db, timeout: 20s}]}}\n"
    text += f"datastores: {{db: {{shards: {shards}}}}}\nflows: {{buy: {{entry: web, peak: 1000/s}}}}"
    assert [label for _, label in graded(text, "LAW024")] == [severity]


def test_accepting_the_single_zone_leaves_the_single_host() -> None:
    place = "nodes: 1, zones: [a], domains: {host: box}"
    text = "services:\n  web: {replicas: 3, zones: [a], calls: [db, jobs]}  # archlint: ignore[LAW121] one site\n"
    text += f"datastores: {{db: {{{place}}}, jobs: {{{place}}}}}\nflows: {{buy: {{entry: web}}}}"
    report = lint("archlint: 1\nsystem: {name: shop, slo: 99.9%}\n" + text)
    assert [finding.code for finding in distinct_findings(found(report))] == ["LAW124"]


def test_a_finding_that_stands_without_a_guess_says_only_what_holds_then() -> None:
    web = {"replicas": 3, "calls": [{"to": "db"}], "origins": {"calls[db].to": "estimated"}}
    [finding] = found(report_of({"web": web}, datastores={"db": ONE_NODE}))
    assert finding.message == "'db' has only 1 node. Each failure takes 'db' offline"


def test_a_guess_of_one_flow_lowers_only_the_finding_of_that_flow() -> None:
    text = """\
services:
  web: {replicas: 3, calls: [{to: a}, {to: b}], origins: {"calls[b].to": estimated}}
  app: {replicas: 3, calls: [a, b]}
externals: {a: {sla: 99.93%}, b: {sla: 99.93%}}
flows: {guessed: {entry: web}, known: {entry: app}}
"""
    expected = [("flows.guessed.slo.availability", "info"), ("flows.known.slo.availability", "warning")]
    assert sorted(graded(text, "LAW100")) == expected
