"""In `archlint gate`, an entry point without an SLO gets the system's, or 99.9%, unless it is best-effort."""

from __future__ import annotations

import pytest

from tests.support.gate.one_service import blocked, gate_report, objects
from tests.support.gate.repository import commit, git, write
from tests.support.gate.running import blocking_findings

pytestmark = pytest.mark.usefixtures("repository")

TRUSTED = "--allow-new-ignores"
KINDS = {"plain": "archlint: 1\n", "live": "archlint: 1\nfrom: auto\n"}
SHOP = "system: {name: shop}\n"
WEB = "flows:\n  buy: {entry: web, slo: 99.99%}\nservices:\n  web: {}\n"
NEW_API = [("LAW120", "k8s/api.yaml")]


def add_api(manifest: str) -> None:
    commit({"archlint.yaml": manifest, "k8s/web.yaml": objects(3)})
    write({"k8s/api.yaml": objects(1, "api")})


def error_budget(archlint, *options: str) -> float:
    """Return the yearly error budget, in hours, of the only new single point of failure."""
    (finding,) = (found for found in blocking_findings(gate_report(archlint, *options)[1]) if found["code"] == "LAW120")
    (seconds,) = (row["value"] for row in finding["evidence"] if row["name"] == "error budget a year")
    return seconds / 3600


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize(
    "rest", [SHOP + "services: {web: {}}\n", SHOP + WEB, "system: {name: shop, slo: none}\n" + WEB]
)
def test_a_new_public_service_needs_a_second_replica(kind, rest, archlint):
    add_api(KINDS[kind] + rest)
    assert blocked(archlint, "--select", "LAW120") == NEW_API
    assert error_budget(archlint) == pytest.approx(8.766)  # 0.1% of 365.25 days


@pytest.mark.parametrize("kind", KINDS)
def test_the_systems_slo_comes_before_the_default(kind, archlint):
    add_api(KINDS[kind] + "system: {name: shop, slo: 99.95%}\n" + WEB)
    assert error_budget(archlint) == pytest.approx(4.383)


@pytest.mark.parametrize("kind", KINDS)
def test_the_option_sets_the_default(kind, archlint):
    add_api(KINDS[kind] + SHOP + WEB)
    assert error_budget(archlint, "--objective", "99.95%") == pytest.approx(4.383)


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize(
    "declared",
    [
        "services:\n  api: {tier: best-effort}\n",
        "flows:\n  try: {entry: api, tier: best-effort}\nservices:\n  api: {}\n",
    ],
)
def test_a_best_effort_entry_point_may_have_one_replica(kind, declared, archlint):
    add_api(KINDS[kind] + SHOP + "services: {web: {}}\n")
    write({"archlint.yaml": KINDS[kind] + SHOP + declared + "  web: {}\n"})
    assert blocked(archlint, TRUSTED) == []


@pytest.mark.parametrize("file", ["archlint.yaml", "pay/archlint.yaml"])
def test_neither_a_fork_nor_another_team_makes_a_deployment_best_effort(file, archlint):
    best_effort = KINDS["plain"] + SHOP + "services:\n  api: {tier: best-effort}\n"
    in_base = best_effort if file != "archlint.yaml" else best_effort.replace("best-effort", "important")
    commit({file: in_base, "k8s/web.yaml": objects(3)})
    write({file: best_effort, "k8s/api.yaml": objects(1, "api")})
    assert blocked(archlint, "--select", "LAW120") == NEW_API


def declared(flows: str, replicas: int | None, tier: str = "important") -> str:
    api = f"  api: {{replicas: {replicas}, tier: {tier}}}\n" if replicas else ""
    calls = "[{to: web}, {to: api}]" if replicas else "[{to: web}]"
    clients = f"clients:\n  app: {{calls: {calls}}}\n"
    return f"archlint: 1\n{SHOP}{flows}{clients}services:\n  web: {{replicas: 3}}\n{api}"


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("", ""),
        ("", "flows: {use: {entry: api}}\n"),
        ("", "flows: {use: {entry: api, slo: none}}\n"),
        ("flows: {buy: {entry: web, slo: 99.9%}}\n", "flows: {buy: {entry: web, slo: 99.9%}}\n"),
    ],
)
def test_an_entry_point_of_a_manifest_gets_it_too(before, after, archlint):
    commit({"archlint.yaml": declared(before, None)})
    write({"archlint.yaml": declared(after, 1)})
    assert blocked(archlint, TRUSTED) == [("LAW120", "archlint.yaml")]
    assert archlint("check", "--new-since", "HEAD", "--fail-on", "warning", "--block", "CORE").code == 0
    for harmless in (declared(after, 2), declared(after, 1, "best-effort")):
        write({"archlint.yaml": harmless})
        assert blocked(archlint, TRUSTED) == []


def test_the_report_says_that_the_slo_is_a_default(archlint):
    add_api(KINDS["live"] + SHOP)
    assert "99.9%" in archlint("gate", TRUSTED).err


def test_an_existing_single_replica_still_passes(archlint):
    commit({"archlint.yaml": KINDS["live"] + SHOP, "k8s/web.yaml": objects(1)})
    write({"k8s/web.yaml": objects(1).replace("web:1", "web:2")})
    assert blocked(archlint) == []


def test_an_audit_does_not_share_the_gates_cached_results(archlint):
    add_api(KINDS["live"] + SHOP)
    for _ in range(2):
        assert archlint("check", "--new-since", "HEAD", "--fail-on", "warning").code == 0
        assert archlint("gate").code == 1


@pytest.mark.parametrize("others", [{}, {"pay/archlint.yaml": "archlint: 1\nsystem: {name: pay}\n"}], ids=len)
def test_it_makes_no_new_risk_of_what_a_first_manifest_describes(others, archlint):
    commit({"k8s/web.yaml": objects(1), **others})
    write({"archlint.yaml": declared("", 1)})
    assert blocked(archlint) == []


def test_a_renamed_manifest_keeps_it(archlint):
    commit({"archlint.yaml": declared("", None)})
    git("mv", "archlint.yaml", "shop.archlint.yaml")
    write({"shop.archlint.yaml": declared("", 1)})
    assert blocked(archlint) == [("LAW120", "shop.archlint.yaml")]


def test_deleting_a_live_manifest_hides_nothing_that_rests_on_it(archlint):
    commit({"archlint.yaml": KINDS["live"] + SHOP, "k8s/web.yaml": objects(1)})
    git("rm", "archlint.yaml")
    assert blocked(archlint, TRUSTED) == []
