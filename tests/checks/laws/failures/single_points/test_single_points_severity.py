"""The severities of LAW120, LAW121 and LAW124. `single_points/severities.py` of the checks has their table."""

from __future__ import annotations

from typing import Any

import pytest

from archlint.engine.findings.results import Report
from archlint.engine.reporting.causes import distinct_findings
from archlint.plugin import INFO, WARNING
from archlint.testing import lint
from tests.support.checks.linting import worst
from tests.support.checks.single_failures import FLOW, ONE_NODE, SYSTEMS, found, report_of, report_of_text, severities


@pytest.mark.parametrize(
    ("name", "severity"), [("online-boutique", "info"), ("sock-shop", "info"), ("opentelemetry-demo", "warning")]
)
def test_without_an_objective_only_a_critical_tier_makes_a_warning(name: str, severity: str) -> None:
    path = SYSTEMS / f"{name}.archlint.yaml"
    findings = found(lint(path.read_bytes(), name=path.name), "LAW120", "LAW121", "LAW124", "LAW126")
    findings = [finding for finding in findings if "pauses background jobs" not in finding.message]  # which can wait
    assert findings
    assert {finding.severity.label for finding in findings} == {severity}


def test_the_stricter_promise_decides_the_severity() -> None:
    web = {"web": {"replicas": 1, "measured": {"availability": "99.95%"}}}
    assert severities(report_of(web, "99.9%"), "LAW120") == [("LAW120", "warning")]
    assert severities(report_of(web, "99.99%"), "LAW120") == [("LAW120", "error")]


def test_a_restart_that_is_over_the_budget_is_an_error() -> None:
    def with_startup(startup: str) -> Report:
        probe = {"kind": "liveness", "interval": "10s", "failures": 3}
        return report_of({"web": {"replicas": 1, "startup": startup, "health_check": probe}})

    assert severities(with_startup("20s"), "LAW120") == [("LAW120", "info")]
    assert severities(with_startup("42m"), "LAW120") == [("LAW120", "warning")]
    assert severities(with_startup("43m"), "LAW120") == [("LAW120", "error")]


@pytest.mark.parametrize(
    ("web", "store", "expected"),
    [
        ({}, ONE_NODE, [("LAW120", "warning")]),
        ({}, {"technology": "etcd", "nodes": 3, "zones": ["a"]}, [("LAW121", "warning")]),
        ({"depends_on": [{"on": "db", "phase": "control", "required": False}]}, ONE_NODE, [("LAW120", "warning")]),
        ({"calls": [{"to": "db", "required": False}]}, ONE_NODE, []),
        ({}, ONE_NODE | {"tier": "best-effort"}, []),
        ({}, {"technology": "etcd", "nodes": 3, "zones": ["a", "b", "c"]}, []),
    ],
)
def test_a_store_that_no_flow_reaches_is_judged_by_itself(web: Any, store: Any, expected: Any) -> None:
    assert severities(report_of({"web": {"replicas": 3, **web}}, datastores={"db": store})) == expected


def test_without_any_objective_a_store_by_itself_is_information() -> None:
    report = lint("archlint: 1\nsystem: {name: shop}\ndatastores: {db: {nodes: 1}}\n")
    assert severities(report) == [("LAW120", "info")]


@pytest.mark.parametrize(("origin", "severity"), [("estimated", "info"), ("read deploy/web.yaml:9", "warning")])
def test_a_guessed_call_is_never_the_only_reason_for_a_warning(origin: str, severity: str) -> None:
    origins = {"calls[pdf].to": origin, "calls[db].to": origin}
    web = {"replicas": 3, "calls": [{"to": "pdf"}, {"to": "db"}], "origins": origins}
    findings = found(report_of({"web": web, "pdf": {"replicas": 1}}, datastores={"db": ONE_NODE}))
    assert [(one.component, one.severity.label) for one in findings] == [("pdf", severity), ("db", "warning")]
    assert ("'web' depends on 'pdf' (inferred, not declared)" in findings[0].assumptions) == (severity == "info")


@pytest.mark.parametrize("kind", ["provider", "account"])
def test_what_holds_a_whole_system_is_information_inside_the_budget(kind: str) -> None:
    assert severities(report_of({"web": {"replicas": 3, "domains": {kind: "one"}}}), "LAW124") == [("LAW124", "info")]


def test_a_provider_over_the_budget_is_a_warning_at_its_default_rate() -> None:
    report = report_of({"web": {"replicas": 3, "domains": {"provider": "one"}}}, "99.995%")
    assert severities(report, "LAW124") == [("LAW124", "warning")]


def test_externals_are_one_row_of_information() -> None:
    services = {"web": {"replicas": 2, "zones": ["a", "b"], "calls": ["cards", "mail", "maps"]}}
    externals = {"cards": {"provider": "psp"}, "mail": {}, "maps": {"measured": {"availability": "99%"}}}
    rows = distinct_findings(found(report_of(services, externals=externals), "LAW102", "LAW120", "LAW121", "LAW124"))
    assert [(row.code, row.severity.label, len(row.repeats)) for row in rows] == [
        ("LAW120", "info", 2),
        ("LAW102", "error", 0),
    ]


def test_an_objective_without_availability_has_no_exposure() -> None:
    flow = {"entry": "web", "slo": {"latency_p99": "1s"}}
    (finding,) = found(report_of({"web": {"replicas": 1}}, flows={"buy": flow}), "LAW120")
    assert (finding.severity.label, finding.exposure) == ("warning", None)


def test_a_lax_objective_lowers_a_single_service_and_not_a_single_store() -> None:
    """2.8 failures of 5m are 14m a year, and 99% allows 87.7h: 0.3% of the budget."""
    text = (
        "archlint: 1\nsystem: {name: shop}\nservices: {web: {replicas: 1, calls: [files]}}\n"
        "datastores: {files: {nodes: 1}}\nflows: {read: {entry: web, slo: 99%}}\n"
    )
    found = {own.component: own.severity.label for own in lint(text).findings if own.code == "LAW120"}
    assert found == {"web": "info", "files": "warning"}


DB = "services: {api: {replicas: 2, calls: [db]}}\ndatastores: {db: {nodes: 1%s}}\n"
ONE = "services: {api: {replicas: 1%s}}\n"
PROBE = ", startup: 10s, health_check: {kind: liveness, interval: 5s, failures: 2}"
VENDOR = "services: {api: {replicas: 2, calls: [{to: bank%s}]}}\nexternals: {bank: {}}\n"
WORKER = """
services:
  api: {replicas: 2, publishes: [bus/jobs]}
  worker: {replicas: 2, consumes: [{from: bus/jobs, max_lag: %s}], calls: [db]}
datastores: {db: {nodes: 1%s}}
brokers: {bus: {technology: sqs, topics: {jobs: {}}}}
"""


def flow(fields):
    return f"flows: {{buy: {{entry: api, {fields}}}}}\n"


@pytest.mark.parametrize(
    ("text", "severity", "assumption"),
    [
        (flow("slo: 99.99%") + VENDOR % ", fallback: none", "warning", ""),
        (FLOW + VENDOR % "", "info", ""),
        (FLOW + DB % ", rto: 4h", "error", ""),  # a quarter of 99.9% has 2.2h
        (FLOW + WORKER % ("10m", ", rto: 20m"), "error", ""),
        (
            flow("slo: 99.999%") + ONE % "",
            "warning",
            "a default failure rate and recovery time (2.8 failures per year, 5m",
        ),
        (flow("tier: best-effort") + ONE % "", "info", ""),
        (ONE % "", "info", "info only because no `slo`"),
        (FLOW + ONE % PROBE, "info", ""),
        (flow("slo: 99%") + ONE % "", "info", "a typical recovery time of 5m"),  # 14m of 88h
        (flow("slo: 99%") + DB % "", "warning", "a typical recovery time of 5m"),
        (FLOW + ONE % "", "warning", "a typical recovery time of 5m"),
        (flow("tier: critical") + ONE % "", "warning", ""),
    ],
)
def test_each_row_of_the_page_has_its_severity_and_names_what_is_assumed(text, severity, assumption):
    (finding,) = report_of_text(text).findings
    assert finding.severity.label == severity
    assumed = finding.full_message.removeprefix(finding.message)
    assert assumption in assumed if assumption else not assumed


@pytest.mark.parametrize("share", ["0.1%", "5%", "10%", "100%"])
@pytest.mark.parametrize("slo", ["99%", "99.9%"])
def test_the_only_copy_of_records_is_a_warning_at_any_share(share, slo):
    def text(technology):
        return f"""flows: {{visit: {{entry: web, slo: {slo}}}}}
services: {{web: {{replicas: 3, calls: [{{to: db, access: read, share: {share}}}]}}}}
datastores: {{db: {{technology: {technology}, nodes: 1}}}}"""

    assert worst(text("postgresql"), "LAW120") == WARNING
    assert worst(text("elasticsearch"), "LAW120") == (INFO if share in ("0.1%", "5%") else WARNING)


@pytest.mark.parametrize(("slo", "severity"), [("99.9%", INFO), ("99.95%", INFO), ("99.99%", WARNING)])
def test_a_provider_without_a_fallback_is_a_warning_only_for_a_strict_objective(slo, severity):
    text = f"""flows: {{pay: {{entry: web, slo: {slo}}}}}
services: {{web: {{replicas: 3, calls: [{{to: bank, fallback: none}}]}}}}
externals: {{bank: {{}}}}"""
    assert worst(text, "LAW120") == severity


@pytest.mark.parametrize(
    ("service", "severity"),
    [
        ("technology: kubernetes, health_check: readiness", None),
        ("technology: kubernetes", WARNING),
        ("health_check: readiness", WARNING),
    ],
)
def test_a_readiness_probe_takes_a_pod_away_from_any_balancer(service, severity):
    text = f"""flows: {{get: {{entry: api, through: [ingress], slo: 99.9%}}}}
networks: {{ingress: {{kind: balancer, technology: traefik, nodes: 3, health_check: none}}}}
services: {{api: {{replicas: 3, {service}}}}}"""
    assert worst(text, "LAW120") == severity


@pytest.mark.parametrize(("rto", "severity"), [("4h", "warning"), ("7h", "error")])
def test_one_outage_proves_a_missed_slo_only_if_it_fails_enough_requests(rto: str, severity: str) -> None:
    # 99.9% allows 2.19h a quarter. A lost shard fails a third of the requests, so it costs 1.33h or 2.33h.
    report = lint(f"""
archlint: 1
system: {{name: shop}}
flows: {{buy: {{entry: web, slo: 99.9%}}}}
services:
  web: {{replicas: 3, calls: [db]}}
datastores:
  db: {{technology: cassandra, nodes: 3, shards: 3, replication: {{factor: 1}}, rto: {rto}}}
""")
    assert severities(report, "LAW120") == [("LAW120", severity)]


@pytest.mark.parametrize(("code", "place"), [("LAW121", "zones: [a]"), ("LAW124", "domains: {host: box}")])
def test_a_domain_gets_the_worst_severity_of_its_immediate_and_delayed_outages(code: str, place: str) -> None:
    def severities_with(max_age: str) -> list[tuple[str, str]]:
        # 'browse' fails at once, but has room in its budget. 'buy' fails once its cached responses expire.
        report = lint(f"""
archlint: 1
system: {{name: shop}}
flows: {{browse: {{entry: api, slo: 90%}}, buy: {{entry: web, slo: 99.99%}}}}
services:
  web: {{replicas: 3, calls: [{{to: api, fallback: {{use: cached, max_age: {max_age}}}}}]}}
  api: {{replicas: 2, {place}}}
""")
        return severities(report, code)

    assert severities_with("1d") == [(code, "info")]
    assert severities_with("10m") == [(code, "warning")]
