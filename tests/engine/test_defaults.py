"""What nobody stated makes at most a warning, and what the system requires does not bind a best-effort flow."""

import re
from pathlib import Path

import pytest

from archlint.plugin import ERROR, WARNING
from archlint.testing import lint

FIXTURES = Path(__file__).parents[2] / "fixtures"
HEAD = "archlint: 1\nsystem: {name: shop}\n"
BY_DEFAULT = re.compile(r"(?<!reserved )by default|(?:[Tt]he|\ba|'s) default|\(default\)|default of|defaults to")


@pytest.mark.tier("ci")
def test_no_error_of_a_fixture_speaks_of_a_default():
    expectations = [*FIXTURES.glob("checks/*/*.expected.yaml"), *FIXTURES.glob("technologies/*/*.expected.yaml")]
    risky = [path for path in sorted(expectations) if "severity: error" in path.read_text("utf-8")]
    assert risky
    for path in risky:
        findings = lint(path.with_name(path.name.replace(".expected", "")).read_bytes()).findings
        errors = [one for one in findings if one.severity == ERROR and one.code != "LIM195"]  # it lists all limits
        assert [one.full_message for one in errors if BY_DEFAULT.search(one.full_message)] == [], path


UPLOAD = (
    "services: {web: {calls: [{to: db, access: write, payload: 100MiB}]}}\ndatastores: {db: {technology: mysql@8.0%s}}"
)
ALONE = "services: {web: {replicas: 1%s}}\nflows: {buy: {entry: web, slo: 99.999%%}}"
SLOW = (
    "services: {mail: {consumes: [{from: bus/orders, processing: {p99: 5m}%s}]}}\n"
    "brokers: {bus: {technology: sqs, topics: {orders: {}}}}"
)


@pytest.mark.parametrize(
    ("code", "text", "statement"),
    [
        ("LIM002", UPLOAD, ", settings: {max_allowed_packet: 64MiB}"),
        ("LAW120", ALONE, ", measured: {availability: 99.9%}"),
        ("PRM074", SLOW, ", lease: 30s"),
    ],
)
def test_a_default_is_named_and_becomes_an_error_when_it_is_stated(code, text, statement):
    (assumed,) = lint(HEAD + text % "", select=(code,)).findings
    (stated,) = lint(HEAD + text % statement, select=(code,)).findings
    assert (assumed.severity, stated.severity) == (WARNING, ERROR)
    assert "default" in assumed.full_message
    assert "default" not in stated.full_message


@pytest.mark.parametrize(
    ("service", "flow", "is_bound"),
    [
        ("", "", True),
        ("", ", tier: best-effort", False),
        (", tier: best-effort", "", False),
        (", tier: best-effort", ", tier: important", True),
        ("", ", tier: best-effort, slo: 99.9%, requires: [HighAvailability]", True),
    ],
)
def test_the_system_binds_all_but_best_effort_flows(service, flow, is_bound):
    text = (
        "archlint: 1\nsystem: {name: shop, slo: 99.9%, requires: [HighAvailability]}\n"
        f"services: {{web: {{replicas: 3}}, pages: {{replicas: 1{service}}}}}\n"
        f"flows: {{buy: {{entry: web}}, help: {{entry: pages{flow}}}}}"
    )
    assert any(one.severity >= WARNING for one in lint(text, select=("CAP010", "LAW120")).findings) == is_bound
