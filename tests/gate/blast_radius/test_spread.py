"""An existing finding covers only the flows and writes that it already harmed."""

import re
from pathlib import Path

import pytest

from archlint.gate.attribution import reverting
from tests.support.counting import counted_calls
from tests.support.gate import blast_radius as cases
from tests.support.gate.blast_radius import BLOCKED, FILE, HARMLESS, LISTED, WORKLOAD, apply, manifest
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import codes

pytestmark = pytest.mark.usefixtures("repository")


GATE = ("check", "--new-since", "HEAD", "--fail-on", "warning", "--allow-new-ignores")
ONE_OF_EACH_RISK = list(BLOCKED)[:4]


def findings_in(report, key, code):
    return [
        found for found in report["findings"] if found["code"] == code and found["fingerprint"] in report["since"][key]
    ]


def assert_names_the_harm_and_its_edit(finding, case):
    assert not case.affected or f"'{case.affected}'" in finding["message"]
    lines = Path(FILE).read_text("utf-8").splitlines()
    edited = {lines[edit["line"] - 1].strip().partition(":")[0] for edit in finding["edits"]}
    assert edited
    assert edited <= {route.partition(".")[2] for route in case.change}


@pytest.mark.parametrize("name", BLOCKED)
def test_new_harm_blocks(gate, name):
    case = BLOCKED[name]
    apply(case)
    assert case.code in codes(gate())
    assert_names_the_harm_and_its_edit(findings_in(gate.report, "worse", case.code)[0], case)


@pytest.mark.parametrize("name", LISTED)
def test_other_findings_are_listed(gate, name):
    case = LISTED[name]
    apply(case)
    assert gate() == []
    (finding,) = findings_in(gate.report, "revealed", case.code)
    assert_names_the_harm_and_its_edit(finding, case)


@pytest.mark.parametrize("name", HARMLESS)
def test_a_harmless_change_passes(gate, name):
    case = HARMLESS[name]
    apply(case)
    assert gate() == []
    assert any(found["code"] == case.code and found["severity"] != "info" for found in gate.report["findings"])
    assert findings_in(gate.report, "revealed", case.code) == []


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", ONE_OF_EACH_RISK)
def test_a_baseline_does_not_cover_new_harm_and_the_printed_ignore_does(gate, archlint, name):
    case = BLOCKED[name]
    write({FILE: manifest(case.existing)})
    assert archlint("baseline", "write", "--reason", "known").code == 0
    commit({"archlint.toml": 'baseline = ".archlint-baseline.json"\n'})
    write({FILE: manifest(case.existing, cases.NEW_FLOW)})
    assert gate() == []

    write({FILE: manifest(case.existing, case.change)})
    (finding,) = gate("--allow-new-ignores")
    assert finding["code"] == case.code
    line, comment = re.search(r"archlint.yaml:(\d+): `(# archlint: .*?) REASON`", finding["remedy"]).groups()
    lines = Path(FILE).read_text("utf-8").splitlines(keepends=True)
    lines.insert(int(line) - 1, f"  {comment} planned for March\n")
    write({FILE: "".join(lines)})
    assert gate("--allow-new-ignores") == []


WAIVER = "waivers: [{check: LAW120, path: services.rota, owner: ops, until: 2027-03-01, reason: only staff use it%s}]\n"
IGNORE = "  # archlint: ignore[LAW120] only staff use it\n"


@pytest.mark.tier("ci")
@pytest.mark.parametrize("suppression", [IGNORE, f"\n{WAIVER % ''}", f"\n{WAIVER % ', at: 0.03'}"])
def test_an_accepted_risk_that_spreads_blocks(gate, archlint, suppression):
    case = BLOCKED["single replica"]
    commit({FILE: manifest(case.existing).rstrip() + suppression})
    write({FILE: manifest(case.existing, case.change).rstrip() + suppression})
    assert codes(gate()) == ["LAW120"]
    (finding,) = findings_in(gate.report, "worse", "LAW120")
    assert_names_the_harm_and_its_edit(finding, case)
    for output in ("text", "concise", "markdown"):
        shown = archlint(*GATE, "--format", output).out
        assert "'book'" in shown


def test_an_older_ignore_does_not_cover_a_safeguard_that_the_same_line_weakens(gate):
    protected = {"services.web": "replicas: 3, health_check: {kind: readiness}"}
    commit({FILE: manifest(cases.ONE_REPLICA, protected).rstrip() + IGNORE})
    edit(FILE, "health_check: {kind: readiness}", f"health_check: none, calls: [{cases.call('rota')}]")
    assert codes(gate()) == ["LAW120"]
    edit(FILE, f", calls: [{cases.call('rota')}]", "")
    assert codes(gate()) == ["CHG007"]


def test_an_ignore_does_not_cover_a_service_that_moves_into_its_zone(gate):
    case = BLOCKED["service moves into the zone"]
    ignore = IGNORE.replace("LAW120", "LAW121")
    commit({FILE: manifest(case.existing).rstrip() + ignore})
    write({FILE: manifest(case.existing, case.change).rstrip() + ignore})
    assert [(finding["code"], finding["component"]) for finding in gate()] == [("LAW121", "web")]


@pytest.mark.parametrize("trial_budget", [reverting.FOR_ROLLBACKS, 0])
def test_only_the_edit_that_spreads_the_harm_is_named(gate, monkeypatch, trial_budget):
    monkeypatch.setattr(reverting, "FOR_ROLLBACKS", trial_budget)  # a large system has no room for trials
    existing = cases.ONE_REPLICA | {"services.other": "replicas: 2"}
    apply(cases.Case("LAW120", existing, cases.NEEDS_ROTA | {"services.other": "replicas: 5"}))
    (finding,) = gate()
    assert [edit["name"] for edit in finding["edits"]] == ["web.calls.rota"]


def test_lowering_the_slo_does_not_hide_new_harm(gate):
    apply(cases.Case("LAW120", cases.ONE_REPLICA, cases.NEEDS_ROTA | cases.book("slo: 99%")))
    assert codes(gate()) == ["CHG091"]


LIVE = """\
archlint: 1
from: auto
system: {name: clinic}
flows:
  book: {entry: web, slo: 99.9%}
  plan: {entry: rota, slo: 99.9%}
"""
LIVE_FILES = {
    FILE: LIVE,
    "web.yaml": WORKLOAD.format(name="web", replicas=3),
    "rota.yaml": WORKLOAD.format(name="rota", replicas=1),
}
ROTA_URL = "info}\n            - {name: ROTA_URL, value: 'http://rota'}\n"
DECLARED_CALL = "services:\n  web:\n    calls: [{to: rota, access: read, timeout: 1s}]\n"


@pytest.mark.tier("ci")
@pytest.mark.parametrize("is_cached", [False, True])
def test_a_live_manifest_blocks_a_call_that_a_deployment_file_adds(gate, monkeypatch, tmp_path, is_cached):
    if is_cached:
        monkeypatch.delenv("ARCHLINT_NO_CACHE")
        monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    commit(LIVE_FILES)
    edit("web.yaml", "replicas: 3", "replicas: 4")
    assert gate(questions=True) == []

    commit({})
    edit("web.yaml", "info}\n", ROTA_URL)
    (finding,) = gate(questions=True)
    assert (finding["code"], finding["file"]) == ("LAW120", "rota.yaml")
    assert "'book'" in finding["message"]
    assert [(edit["file"], edit["line"]) for edit in finding["edits"]] == [("web.yaml", 15)]


@pytest.mark.tier("ci")
def test_a_declared_call_blocks_whether_or_not_the_files_gain_it_too(gate, archlint):
    write(LIVE_FILES)
    archlint("baseline", "write")
    commit({"archlint.toml": 'baseline = ".archlint-baseline.json"\n'})
    write({FILE: LIVE + DECLARED_CALL})
    (finding,) = gate()
    assert finding["code"] == "LAW120"
    assert "'book'" in finding["message"]

    edit("web.yaml", "info}\n", ROTA_URL)
    assert codes(gate()) == ["LAW120"]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("tier", "listed"), [("critical", 1), ("important", 0)])
def test_a_new_flow_passes_and_is_listed_if_it_is_critical(gate, tier, listed):
    manifest = """\
archlint: 1
system: {name: shop}
services: {web: {replicas: 3, calls: [{to: notes, access: write, timeout: 1s}]}}
datastores: {notes: {technology: postgresql, backup: none}}
flows:
  edit: {entry: web, slo: 99.9%}
"""
    commit({FILE: manifest})
    write({FILE: f"{manifest}  settle: {{entry: web, slo: 99.9%, tier: {tier}}}\n"})
    assert gate() == []
    assert len(findings_in(gate.report, "revealed", "OPS010")) == listed


@pytest.mark.tier("ci")
def test_a_redirected_call_of_a_live_manifest_blocks(gate):
    safe = {"slots.yaml": WORKLOAD.format(name="slots", replicas=3)}
    commit(LIVE_FILES | safe | {FILE: LIVE + DECLARED_CALL.replace("rota", "slots")})
    edit(FILE, "to: slots", "to: rota")
    assert codes(gate()) == ["LAW120"]


def large_system(size):
    """Return a system in which `size` flows share a tree of `size` services with one replica each."""
    parts = dict(cases.ONE_REPLICA)
    for number in range(size):
        children = (f"s{child}" for child in (2 * number + 1, 2 * number + 2) if child < size)
        parts |= cases.service(f"s{number}", *children, fields="replicas: 1")
        parts[f"flows.f{number}"] = "entry: s0, slo: 99.9%"
    return parts


@pytest.mark.tier("ci")
def test_work_grows_linearly_and_flows_that_are_analysed_together_are_still_named(gate):
    work = []
    for size in (250, 500):
        apply(cases.Case("LAW120", large_system(size), cases.service(f"s{size - 1}", "rota", fields="replicas: 1")))
        with counted_calls() as counted:
            (finding,) = gate("--select", "LAW120")
        assert finding["component"] == "rota"
        assert f"'f3' and {size - 4} more" in finding["message"]
        work.append(counted.calls)
    assert work[1] < 2.1 * work[0]
