"""One rule of a check that has several: `LIM190/cpu-limit` wherever a code can stand."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from archlint.engine.registration import load_registry
from archlint.testing import lint

pytestmark = pytest.mark.tier("ci")

MANIFEST = """\
archlint: 1
system: {name: shop}
services:
  web:
    tier: critical
    replicas: 3
    health_check: [{kind: readiness}, {kind: liveness}]
    scheduling: {spread: host, disruption_budget: {min_available: 3}, requests: {cpu: 1, memory: 1GiB}, limits: none}
"""
ALL = ["blocked-drain", "cpu-limit", "memory-limit"]
FIXTURES = Path(__file__).parents[3] / "fixtures" / "checks"


@pytest.fixture
def found(archlint, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def run(*options, text=MANIFEST, configuration=""):
        Path("archlint.yaml").write_text(text)
        Path("archlint.toml").write_text(configuration)
        findings = json.loads(archlint("check", "--format", "json", *options).out)["findings"]
        every = [inner for outer in findings for inner in (outer, *outer.get("repeats", ()))]
        return {row.get("rule", row["code"]): row for row in every if row["code"][:3] in ("LIM", "MAN")}

    return run


def active(findings):
    return sorted(name for name, row in findings.items() if not row["suppressed"] and name not in ("MAN010", "MAN020"))


@pytest.mark.parametrize(
    ("options", "configuration", "left"),
    [
        ((), "", ALL),
        (("--ignore", "LIM190/cpu-limit"), "", ["blocked-drain", "memory-limit"]),
        (("--ignore", "LIM190"), "", []),
        (("--select", "kubernetes-scheduling/blocked-drain"), "", ["blocked-drain"]),
        (("--select", "LIM190/cpu-limit", "--ignore", "LIM190"), "", ["cpu-limit"]),
        ((), 'ignore = ["LIM190/cpu-limit", "LIM190/memory-limit"]', ["blocked-drain"]),
        ((), 'per-file-ignores = {"*.yaml" = ["LIM190/blocked-drain"]}', ["cpu-limit", "memory-limit"]),
        (("--extend-select", "LIM190/blocked-drain"), 'ignore = ["LIM"]', ["blocked-drain"]),
        (("--extend-select", "LIM190"), 'ignore = ["LIM190/cpu-limit"]', ALL),
    ],
)
def test_selectors(found, options, configuration, left):
    found()  # a kept result of another selection must not serve
    assert active(found(*options, configuration=configuration)) == left


def test_the_code_and_the_fingerprint_stay(found):
    alone = found("--select", "LIM190/cpu-limit")["cpu-limit"]
    assert (alone["code"], alone["fingerprint"]) == ("LIM190", found()["cpu-limit"]["fingerprint"])


def test_the_severity_of_a_rule_wins_over_that_of_its_check(found):
    findings = found(configuration='[severity]\n"LIM190/blocked-drain" = "error"\nLIM190 = "info"')
    assert [findings[name]["severity"] for name in ALL] == ["error", "info", "info"]


@pytest.mark.parametrize(
    ("text", "left"),
    [
        (MANIFEST[:-1] + "  # archlint: ignore[LIM190/cpu-limit] on purpose\n", ["blocked-drain", "memory-limit"]),
        (MANIFEST[:-1] + "  # archlint: ignore[LIM190/spread] old\n", ["MAN014", *ALL]),
        (MANIFEST[:-1] + "  # archlint: ignore[LIM190/cpu-limits] slip\n", ["MAN016", *ALL]),
        (
            MANIFEST + "waivers: [{check: LIM190/blocked-drain, reason: by hand, owner: ops, until: 2999-01-01}]\n",
            ["cpu-limit", "memory-limit"],
        ),
    ],
)
def test_comments_and_waivers(found, text, left):
    assert active(found(text=text)) == left


def test_a_baseline_keeps_the_entries_of_a_rule_that_is_not_selected(found, archlint):
    found()
    archlint("baseline", "write")
    before = Path(".archlint-baseline.json").read_text()
    assert archlint("baseline", "prune", "--ignore", "LIM190/cpu-limit").code == 0
    assert Path(".archlint-baseline.json").read_text() == before


@pytest.mark.parametrize("slip", ["LIM190/cpu-limits", "cpu-limit", "lim190/cpu-limit"])
def test_a_slip_gets_the_right_name(found, archlint, slip):
    found()
    result = archlint("check", "--ignore", slip)
    assert (result.code, "did you mean `LIM190/cpu-limit`?" in result.err) == (2, True)


def test_explain(archlint):
    page = archlint("explain", "LIM190").out
    assert "`LIM190/blocked-drain`: a disruption budget that blocks every node drain" in page
    assert "Finds pods without a CPU limit." in archlint("explain", "lim190/cpu-limit").out
    assert "did you mean `LIM190/cpu-limit`?" in archlint("explain", "LIM190/cpu-limt").err


@pytest.mark.parametrize("code", [check.code for check in load_registry().checks if check.rules])
def test_each_finding_of_such_a_check_names_its_rule(code):
    manifests = [path for path in (FIXTURES / code).glob("risky*.yaml") if not path.stem.endswith(".expected")]
    findings = [finding for path in manifests for finding in lint(path.read_text(), select=(code,)).findings]
    assert findings
    assert [finding.message for finding in findings if not finding.rule] == []
