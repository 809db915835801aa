"""The answers on one system do not contradict each other."""

import json
import re
from pathlib import Path

import pytest

from archlint.cli.main import main

FIXTURES = Path(__file__).resolve().parents[3] / "fixtures"
DESIGNS = sorted((FIXTURES / "designs").glob("*.archlint.yaml")) + sorted((FIXTURES / "requirements").glob("*.yaml"))
HEAD = "archlint: 1\nsystem: {name: shop}\n"
LOSSES = {
    r"keeps working without '(\S+)'": "--down",
    r"survives losing (?:zone|region) '(\S+)'": "--down",
    r"stays fast while '(\S+)' is slow": "--slow",
}
SUCCEEDING_FLOW = r"of '(\S+)' requests succeed"


@pytest.fixture
def ask(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    def run(*arguments):
        assert main([*arguments, "--format", "json"]) in (0, 1)
        return json.loads(capsys.readouterr().out)

    return run


def state(body):
    Path("archlint.yaml").write_text(HEAD + body)


def failing_flows(ask, option, lost):
    impact = ask("impact", option, lost)
    return {flow["flow"] for flow in impact["flows"] if flow["state"] in ("down", "partly down")}


def assert_obligations_can_pass(ask, claims):
    for claim in claims:
        judged = re.search(SUCCEEDING_FLOW, claim["passes"])
        for pattern, option in LOSSES.items():
            if judged and claim["state"] in ("never", "stale") and (lost := re.search(pattern, claim["claim"])):
                assert judged[1] not in failing_flows(ask, option, lost[1]), claim["claim"]


def assert_the_busiest_flow_names_the_load_test(claims):
    rates = [
        re.search(r"handles ([\d.]+)([kM]?)/s", claim["claim"])
        for claim in claims
        if claim["experiment"].startswith("load")
    ]
    figures = [float(rate[1]) * {"": 1, "k": 1e3, "M": 1e6}[rate[2]] for rate in rates if rate]
    assert figures[:1] == sorted(figures)[-1:]


def assert_cost_names_what_is_full(ask):
    (system,) = ask("cost", "--scale-load", "30x")["systems"]
    walls = ask("headroom", "--scale-load", "30x")["walls"]
    full = [wall for wall in walls if wall["at"] < 1 and wall["by_load"] and wall["resource"] != "budget"]
    assert {part["component"] for part in system["full"]} == {wall["component"] for wall in full}
    overloaded = {flow for wall in full for flow in wall["flows"]}
    assert [flow["flow"] for flow in system["flows"] if flow["million"] and flow["flow"] in overloaded] == []


def assert_restores_make_the_standby(pages, manifest):
    for page in pages:
        restores = [step["command"] for step in page["steps"] if "restore-db-instance" in step["command"]]
        has_standby = re.search(rf"(?s)\n  {page['name']}:.{{0,400}}?nodes: (\d+)", manifest)
        assert all(("--multi-az" in command) == (has_standby[1] != "1") for command in restores)


def assert_no_client_loses_more_than_its_flows(ask, pages):
    for page in pages[:3]:
        impact = ask("impact", "--down", page["name"])
        worst = max((flow["at_most"] for flow in impact["flows"]), default=1.0)
        assert all(0 < client["failing"] <= (worst or 1.0) + 1e-9 for client in impact["clients"])


@pytest.mark.tier("ci", one_in=18)
@pytest.mark.parametrize("file", DESIGNS, ids=lambda file: file.name.partition(".")[0])
def test_the_answers_on_a_design_agree(file, ask, capsys):
    if file.parent.name == "requirements":
        assert main(["design", str(file), "-o", "archlint.yaml"]) == 0
        capsys.readouterr()
    else:
        Path("archlint.yaml").write_text(file.read_text())
    claims = ask("obligations")["obligations"]
    pages = ask("runbook")["pages"]
    assert claims
    assert_obligations_can_pass(ask, claims)
    assert_the_busiest_flow_names_the_load_test(claims)
    assert_cost_names_what_is_full(ask)
    assert_restores_make_the_standby(pages, Path("archlint.yaml").read_text())
    assert_no_client_loses_more_than_its_flows(ask, pages)


def test_each_loss_pattern_matches_a_claim(ask):
    state("""
flows: {buy: {entry: web, slo: 99.9%}}
services:
  web: {replicas: 2, zones: [a, b], calls: [{to: ads, timeout: 1s, fallback: degrade, circuit_breaker: {window: 10s}}]}
externals: {ads: {}}
""")
    claims = [row["claim"] for row in ask("obligations")["obligations"] if re.search(SUCCEEDING_FLOW, row["passes"])]
    assert [re.findall(pattern, " ".join(claims)) for pattern in LOSSES] == [["ads"], ["a", "b"], ["ads"]]


CACHED = """
flows: {buy: {entry: web, peak: 1000/s, slo: 99.9%}}
services: {web: {replicas: 3, calls: [{to: recent, access: read, required: false}]}}
caches: {recent: {backed_by: db, hit_ratio: 95%, on_error: pass-through}}
datastores: {db: {nodes: 2, capacity: {reads: CAPACITY}}}
"""


@pytest.mark.parametrize(("capacity", "is_asked"), [("2000/s", True), ("200/s", False)])
def test_a_claim_that_overloads_a_store_is_not_asked_for(capacity, is_asked, ask):
    state(CACHED.replace("CAPACITY", capacity))
    claims = {claim["claim"] for claim in ask("obligations")["obligations"]}
    assert ("'db' survives a flush of 'recent'" in claims) == is_asked


OPTIONAL_AND_NEEDED = """
flows: {borrow: {entry: desk, slo: 99.9%}}
services: {desk: {depends_on: [{on: loans, phase: PHASE, required: false}], calls: [{to: loans, access: write}]}}
datastores: {loans: {}}
"""


def test_what_is_optional_at_the_start_claims_only_the_start(ask):
    state(OPTIONAL_AND_NEEDED.replace("PHASE", "startup"))
    claims = [claim["claim"] for claim in ask("obligations")["obligations"]]
    assert [claim for claim in claims if "without" in claim] == ["'desk' starts without 'loans'"]


def test_a_claim_that_is_left_out_is_named(ask, capsys):
    state(OPTIONAL_AND_NEEDED.replace("PHASE", "runtime"))
    assert main(["obligations"]) == 0
    printed = capsys.readouterr()
    assert "'desk' keeps working without 'loans'" not in printed.out
    assert "'desk' keeps working without 'loans'" in printed.err


def test_a_small_loss_hits_a_small_share_of_a_client(ask):
    state("""
clients: {users: {calls: [{to: web, access: read, rate: 990/s}, {to: avatars, access: read, rate: 10/s}]}}
services: {web: {replicas: 4}}
datastores: {avatars: {technology: s3}}
""")
    assert ask("impact", "--down", "avatars")["clients"] == [{"client": "users", "failing": pytest.approx(0.01)}]
    assert ask("impact", "--down", "web")["clients"] == [{"client": "users", "failing": pytest.approx(0.99)}]


@pytest.mark.parametrize(("factor", "full"), [("1.5x", []), ("3x", [("web", pytest.approx(1.8))])])
def test_cost_says_what_cannot_serve_the_load(factor, full, ask):
    state("""
flows: {order: {entry: web, peak: 600/s, mean: 200/s}}
services: {web: {replicas: 4, settings: {instance_type: m8g.large}, capacity: {per_replica: 250/s}}}
""")
    (system,) = ask("cost", "--scale-load", factor)["systems"]
    assert [(part["component"], part["used"]) for part in system["full"]] == full
    assert (system["flows"][0]["million"] is None) == bool(full)
