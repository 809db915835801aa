"""The gate, the audit and the answers between teams."""

from __future__ import annotations

import json
import shutil

import pytest

from archlint.engine.teams import links
from tests.support.teams import BILLING, COMPOSE, OTHERS, SHOP, STOCK, TEAMS, codes

pytestmark = pytest.mark.tier("ci")


MORE_LOAD = ("shop/archlint.yaml", "share: 50%", "share: 100%")  # 500/s on 6 x 100/s is 83% busy
NEW_CALL = "timeout: 300ms}\n      - {to: billing/legacy, access: read, timeout: 1s}"
APP = "archlint: 1\nsystem: app\nflows: {open: {entry: ui, peak: 2000/s}}\nservices: {ui: {calls: [shop/web]}}\n"
HARMFUL = {
    "share": (*MORE_LOAD, "LAW130", "payments"),
    "retry": ("shop/archlint.yaml", "timeout: 1s", "timeout: 1s\n        retries: 3", "PRM070", "payments"),
    "dependency on what was already alone": ("shop/archlint.yaml", "timeout: 300ms}", NEW_CALL, "LAW120", "payments"),
    "messages": ("shop/archlint.yaml", "rate: 100/s", "rate: 3000/s", "LIM170", "payments"),
    "timeout": ("shop/archlint.yaml", "timeout: 300ms", "timeout: 50ms", "LAW064", "warehouse"),
    "replicas": ("billing/archlint.yaml", "replicas: 6", "replicas: 2", "LAW130", "storefront"),
    "capacity": ("billing/archlint.yaml", "per_replica: 100/s", "per_replica: 30/s", "LAW130", "storefront"),
    "objective": ("billing/archlint.yaml", "slo: 99.99%", "slo: 99%", "LAW102", "storefront"),
    "rate limit": ("billing/archlint.yaml", "rate_limit: 900/s", "rate_limit: 240/s", "PRM121", "storefront"),
    "renamed service": ("billing/archlint.yaml", "  ledger:", "  journal:", "MAN004", "storefront"),
    "renamed system": ("stock/archlint.yaml", "name: stock", "name: inventory", "MAN004", "storefront"),
    "latency": ("stock/archlint.yaml", "p99: 100ms", "p99: 900ms", "LAW065", "storefront"),
}
HARMLESS = (
    ("shop/archlint.yaml", "share: 50%", "share: 60%"),
    ("shop/archlint.yaml", "      - {to: stock/levels, access: read, timeout: 300ms}\n", ""),
    ("billing/archlint.yaml", "replicas: 6", "replicas: 4"),
    ("billing/archlint.yaml", "  mailer:", "  postman:"),
    ("billing/archlint.yaml", "rate_limit: 900/s", "rate_limit: 260/s"),
)
CASES = [
    *(("exports", name) for name in HARMFUL),
    *((layout, name) for layout in ("checkouts", "root", "folder") for name in ("share", "renamed service")),
    ("folder", "replicas"),
]


@pytest.mark.parametrize(("layout", "name"), CASES)
def test_a_harmful_change_is_stopped_at_its_line(company, layout, name):
    file, old, new, code, owner = HARMFUL[name]
    line = company.set_up(layout).edit(file, old, new)
    stops = company.gate(file.partition("/")[0])
    finding = next(finding for finding in stops if finding["code"] == code)
    shown = file if layout == "root" else "archlint.yaml"
    assert {stop["file"] for stop in stops} == {shown}
    assert finding["line"] == line
    assert f"(owner: {owner})" in finding["message"]
    assert "shop/buy" in finding["message"]
    assert (finding["edits"][0]["file"], finding["edits"][0]["line"]) == (shown, line)


@pytest.mark.parametrize("change", HARMLESS)
def test_a_harmless_change_passes(company, change):
    company.set_up().edit(*change)
    team = change[0].partition("/")[0]
    assert company.gate(team) == []
    assert company.others("read").keys() == {*TEAMS} - {team}
    assert company.not_judged == []


def test_the_finding_names_only_the_edit_behind_it_and_a_fix_in_my_hands(company):
    company.set_up().edit("shop/archlint.yaml", "per_replica: 500/s", "per_replica: 600/s")
    company.edit(*MORE_LOAD)
    (finding,) = company.gate("shop")
    assert [edit["name"] for edit in finding["edits"]] == ["share"]
    assert finding["remedy"].startswith(
        "Revert `share` to 50%. Or ask the owner (payments) to change 'billing' first: run 8 replicas"
    )
    assert finding["related"][0]["file"] == "../company/billing.archlint.yaml"
    assert [fix["edits"] for fix in finding["fixes"]] == [[], []]
    assert "OPS010" not in json.dumps(company.report["findings"])


def test_what_a_change_sends_is_added_to_each_stated_load_on_its_way(company):
    company.set_up().edit("shop/archlint.yaml", "timeout: 300ms", "timeout: 300ms, per_request: 3")
    exposures = {finding["component"]: finding["exposure"] for finding in company.gate("shop", "--select", "LAW130")}
    assert exposures["levels"] == pytest.approx((900 + 1000) / 1600)
    assert exposures["db"] == pytest.approx((900 + 1000) / 1500)
    assert company.report["assumptions"] == []


def test_a_provider_with_a_live_manifest_is_stopped_where_it_renames(company):
    company.set_up(files={"company/app.archlint.yaml": APP})
    company.write("shop/compose.yaml", COMPOSE.replace("  web:", "  front:"))
    company.edit("shop/archlint.yaml", "  web:", "  front:")
    company.edit("shop/archlint.yaml", "entry: web", "entry: front")
    (finding,) = company.gate("shop", "--select", "LAW130")
    assert finding["message"].startswith("'app/ui' uses 'shop/web', which this change removes or renames")
    assert finding["file"] in ("archlint.yaml", "compose.yaml")


def test_a_provider_is_stopped_in_its_deployment_file(company):
    company.set_up(files={"company/app.archlint.yaml": APP})
    line = company.edit("shop/compose.yaml", "replicas: 8", "replicas: 4")  # 4 x 500/s for 500/s + 2,000/s
    (finding,) = company.gate("shop", "--select", "LAW130")
    assert (finding["file"], finding["line"]) == ("compose.yaml", line)
    assert "app/open" in finding["message"]


def test_a_lower_objective_names_the_team_whose_flow_suffers(company):
    reader = "archlint: 1\nsystem: {name: audit, owner: risk}\nservices: {reader: {calls: [billing/ledger]}}\n"
    company.set_up(files={"company/audit.archlint.yaml": reader}).edit(*HARMFUL["objective"][:3])
    (finding,) = company.gate("billing", "--select", "LAW102")
    assert "ask the owner (storefront) to change 'shop' first" in finding["remedy"]


def test_a_deleted_manifest_is_stopped_at_its_file(company):
    (company.set_up("root").root / "stock/archlint.yaml").unlink()
    assert [(stop["code"], stop["file"]) for stop in company.gate("stock")] == [("MAN004", "stock/archlint.yaml")]


@pytest.mark.parametrize("line", ["replicas: 6", "per_replica: 30/s}"])
def test_an_own_finding_is_accepted_at_its_edit_or_where_it_stays(company, line):
    company.set_up().edit(*HARMFUL["capacity"][:3])
    assert "above archlint.yaml:7:" in company.gate("billing", "--allow-new-ignores", "--select=LAW130")[0]["remedy"]
    company.edit("billing/archlint.yaml", line, f"{line}  # archlint: ignore[LAW130] agreed")
    assert company.gate("billing", "--allow-new-ignores", "--select=LAW130") == []


def test_a_change_of_both_ends_passes_from_either_folder(company):
    company.set_up("folder").edit("billing/archlint.yaml", "  ledger:", "  journal:")
    company.edit("shop/archlint.yaml", "billing/ledger", "billing/journal")
    assert "MAN004" not in codes(company.gate("billing") + company.gate("shop"))


def test_a_path_in_another_repository_counts_as_others(company):
    company.set_up("checkouts", {"shop/archlint.toml": ""}).edit(*MORE_LOAD)
    assert codes(company.gate("shop", ".", "../billing")) == ["LAW130"]
    assert list(company.others("not-read")) == ["stock"]


@pytest.mark.parametrize("layout", ["checkouts", "root"])
def test_their_acceptance_and_their_configuration_cover_nothing_that_i_add(company, layout):
    billing = BILLING.replace("replicas: 6", "replicas: 6  # archlint: ignore[LAW130] we know")
    company.set_up(layout, {"billing/archlint.yaml": billing, "billing/archlint.toml": 'ignore = ["LAW130"]\n'})
    company.edit(*MORE_LOAD)
    assert codes(company.gate("shop")) == ["LAW130"]


def test_my_configuration_decides(company):
    company.set_up("root", {"shop/archlint.toml": 'severity = {LAW130 = "info"}\n'}).edit(*MORE_LOAD)
    assert company.gate("shop") == []


def test_an_ignore_on_my_line_accepts_it_now_and_later(company):
    company.set_up().edit("shop/archlint.yaml", "share: 50%", "share: 100%  # archlint: ignore[LAW130] agreed")
    assert codes(company.gate("shop")) == ["LAW130"]
    assert company.gate("shop", "--allow-new-ignores") == []
    assert len(company.report["since"]["accepted"]) == 1
    company.commit("shop")
    assert company.audit("shop") == []


def test_fix_keeps_an_ignore_for_the_load_of_others(company):
    ignored = BILLING.replace("replicas: 6", "replicas: 2  # archlint: ignore[LAW130] until Monday")
    company.set_up(files={"billing/archlint.yaml": ignored.replace("entry: legacy", "entry: ledger, peak: 1/s")})
    assert company.run("billing", "check", "--diff").out == ""
    assert "until Monday" in company.run("billing", "check", "--diff", "--isolated").out


def test_a_removal_is_accepted_by_naming_it(company):
    company.set_up().edit("stock/archlint.yaml", "  levels:", "  counts:")
    (finding,) = company.gate("stock", "--allow-new-ignores")
    comment = "# archlint: ignore[MAN004] stock/levels: REASON"
    assert comment in finding["remedy"]
    company.edit("stock/archlint.yaml", "services:", f"{comment.replace('REASON', 'shop has moved')}\nservices:")
    assert company.gate("stock", "--allow-new-ignores") == []
    company.commit("stock")
    assert company.audit("stock") == []


def test_a_new_copy_stops_nobody(company):
    files = {"shop/archlint.toml": 'others = ["vendor"]\n', "shop/vendor/own.archlint.yaml": SHOP}
    files |= {"shop/vendor/billing.archlint.yaml": BILLING, "shop/vendor/stock.archlint.yaml": STOCK}
    company.set_up("checkouts", files).edit("shop/vendor/billing.archlint.yaml", "replicas: 6", "replicas: 1")
    company.edit("shop/vendor/stock.archlint.yaml", "  levels:", "  counts:")
    company.edit("shop/archlint.yaml", "timeout: 1s", "timeout: 2s")
    assert company.gate("shop") == []
    assert any("stock/levels" in note for note in company.report["notes"])


@pytest.mark.parametrize(("before", "after"), [("", 'others = ["../company"]'), ('others = ["../company"]', "")])
def test_a_path_counts_in_the_change_that_adds_or_drops_it(company, before, after):
    company.set_up(files={"shop/archlint.toml": before}).write("shop/archlint.toml", after)
    assert company.gate("shop") == []
    company.edit(*MORE_LOAD)
    assert codes(company.gate("shop")) == ["LAW130"]


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        (None, "wasn't read"),
        (BILLING.replace("archlint: 1", "archlint: 2"), "needs a newer archlint"),
        (BILLING.replace("replicas: 6", "warm_pool: 6"), "is invalid"),
        ("{[", "is invalid"),
    ],
)
def test_a_change_is_not_judged_without_a_linked_system(company, text, reason):
    company.set_up("checkouts").edit(*MORE_LOAD)
    company.write("billing/archlint.yaml", text or BILLING.replace("name: billing", "name: other"))
    assert company.gate("shop") == []
    assert company.not_judged == ["billing"]
    result = company.gate_text("shop", "--fail-on-not-judged")
    assert result.code == 1
    assert reason in " ".join(result.out.split())


@pytest.mark.parametrize("is_there", [False, True])
def test_a_change_is_not_judged_if_a_path_gives_nothing(company, is_there):
    company.set_up()
    shutil.rmtree(company.root / "company")
    if is_there:
        (company.root / "company").mkdir()
    company.edit("stock/archlint.yaml", "replicas: 8", "replicas: 9")
    assert company.gate("stock") == []
    assert company.not_judged == ["../company"]


@pytest.mark.parametrize("layout", ["exports", "root"])
@pytest.mark.parametrize("mistake", ["services: {board: {warm_pool: 2}}", "from: {helm: gone}"])
def test_a_broken_manifest_without_a_link_stops_nobody(company, layout, mistake):
    company.set_up(layout, {"company/hiring.archlint.yaml": f"archlint: 1\nsystem: {{name: hiring}}\n{mistake}\n"})
    company.edit("stock/archlint.yaml", "replicas: 8", "replicas: 9")
    assert company.gate("stock") == []
    assert company.not_judged == []
    # The deployment files of a copy without a link are not read.
    assert ("hiring" in company.others("not-read")) == (layout == "root" or "warm_pool" in mistake)


def test_a_pass_names_an_old_copy_and_an_unknown_technology(company):
    company.set_up().edit("company/billing.archlint.yaml", "x-exported: 2026-11-20", "x-exported: 2026-10-20")
    company.edit("company/stock.archlint.yaml", "nodes: 3", "nodes: 3\n    technology: acme-db")
    company.edit("company/stock.archlint.yaml", "x-exported: 2026-11-20", "x-exported: 2026-10-21")
    text = " ".join(company.gate_text("shop").out.split())
    assert "read: 'billing' (exported on 2026-10-20) and 'stock' (no known limits for acme-db)." in text


def test_copies_without_a_link_are_not_parsed(company, monkeypatch):
    far = STOCK.replace("name: stock", "name: far-NUMBER") + "# stock/levels\n" * 4000
    company.set_up(files={f"company/far-{n}.archlint.yaml": far.replace("NUMBER", str(n)) for n in range(5)})
    parsed = []
    load = links.load
    monkeypatch.setattr(links, "load", lambda content, name: parsed.append(name) or load(content, name))
    assert company.gate("shop") == []
    assert parsed
    assert not any("far-" in name for name in parsed)


def test_an_audit_reports_what_my_calls_cause_and_not_their_old_findings(company):
    company.set_up()
    assert company.audit("shop") == []
    assert company.report["summary"]["components"] == 1
    assert {question["system"] for question in company.report["questions"]} == {"shop"}
    company.edit(*MORE_LOAD)
    company.edit("shop/archlint.yaml", "timeout: 300ms}", NEW_CALL)
    found = [(finding["code"], finding["file"], finding["line"]) for finding in company.audit("shop")]
    assert found == [("LAW130", "archlint.yaml", 10), ("LAW120", "archlint.yaml", 15)]
    assert company.run("shop", "baseline", "write").code == 0
    assert company.audit("shop", "--baseline", ".archlint-baseline.json") == []


def test_an_audit_names_the_systems_that_it_did_not_read(company):
    company.set_up("folder").audit("shop")
    assert company.others("not-read").keys() == {"billing", "stock"}


def test_the_answers_use_other_systems_and_list_only_mine(company):
    company.set_up()

    def answer(team, *arguments):
        return company.run(team, *arguments, "--format", "json").out

    assert [flow["flow"] for flow in json.loads(answer("shop", "slo"))["flows"]] == ["shop/buy"]
    assert [system["system"] for system in json.loads(answer("shop", "cost"))["systems"]] == ["shop"]
    assert "shop/buy" in answer("billing", "impact", "--of", "ledger")
    walls = {wall["component"]: wall["at"] for wall in json.loads(answer("billing", "headroom"))["walls"][::-1]}
    assert walls["billing/ledger"] <= 600 / 250
    assert not any(name.startswith("stock/") for name in walls)


@pytest.mark.parametrize("format", ["full", "sarif", "markdown"])
def test_no_format_quotes_a_line_of_theirs(company, format):
    company.set_up("checkouts", {"billing/archlint.yaml": BILLING.replace("replicas: 6", "replicas: 6  # canary")})
    company.edit(*MORE_LOAD)
    result = company.gate_text("shop", "--format", format)
    assert result.code == 1
    assert "canary" not in result.out + result.err


def test_nothing_of_a_checkout_is_loaded_as_configuration(company):
    broken = 'rules = ["gone.yaml"]\nrequire-plugins = ["gone"]\nenv = "gone"\nbaseline = "gone"\n[['
    company.set_up("checkouts").write("shop/archlint.toml", broken)
    company.write("stock/archlint.toml", broken)
    company.edit("billing/archlint.yaml", "replicas: 6", "replicas: 2")
    assert codes(company.gate("billing")) == ["LAW130"]
    assert "LAW130" in codes(company.audit("billing"))
    company.write("shop/archlint.toml", f"others = {OTHERS['checkouts']}")
    company.write("billing/archlint.toml", broken)
    company.edit("shop/compose.yaml", "replicas: 8", "replicas: 9")
    assert company.gate("shop") == []


def test_a_checkout_cannot_name_or_link_a_file_outside_itself(company):
    company.set_up("checkouts").write("private/compose.yaml", COMPOSE.replace("web:", "canary:"))
    company.write("private/stock.yaml", STOCK)
    company.edit("shop/archlint.yaml", "from: auto", "from: {compose: ../private/compose.yaml}")
    (company.root / "stock/archlint.yaml").unlink()
    (company.root / "stock/archlint.yaml").symlink_to(company.root / "private/stock.yaml")
    company.audit("billing")
    assert company.others("read") == {}
    assert company.others("not-read").keys() >= {"shop", "../stock"}
    assert "canary" not in json.dumps(company.report)


def test_a_copy_cannot_write_to_the_terminal(company):
    billing = BILLING.replace("owner: payments", 'owner: "pay\\e[2Jments"')
    hostile = 'archlint: 1\nsystem: {name: "x\\e[2J"}\n'
    company.set_up("checkouts", {"billing/archlint.yaml": billing, "stock/x.archlint.yaml": hostile}).edit(*MORE_LOAD)
    for result in (company.gate_text("shop"), company.run("shop", "slo")):
        assert "Not read: x" in result.out + result.err
        assert "\x1b" not in result.out + result.err
