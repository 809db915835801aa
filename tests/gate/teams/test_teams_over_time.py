"""The life of a company: teams join, rename and leave, and accept risks in each other's systems."""

from __future__ import annotations

import json
import re

import pytest

from archlint.engine import system_checks
from archlint.engine.teams import reading
from tests.support.teams import BILLING, SHOP, STOCK, codes

pytestmark = pytest.mark.tier("ci")


PUBLISH = "    publishes: [{to: billing/bus/orders, rate: 100/s, size: 2kB}]\n"
ACCEPTED = "share: 100%  # archlint: ignore[LAW130] payments adds replicas"
NEW_TEAM = """\
archlint: 1
system: {name: food, owner: kitchen}
flows: {order: {entry: menu, peak: 100/s, slo: 99%}}
services:
  menu:
    replicas: 1
    calls: [{to: stock/levels, access: read, timeout: 300ms}]
"""


def publish(company, team):
    assert company.run(team, "export", "-o", f"../company/{team}.archlint.yaml").code == 0


def accept_overload(company):
    company.set_up().edit("shop/archlint.yaml", "share: 50%", ACCEPTED)
    company.commit("shop")
    publish(company, "shop")


def register(company, folder):
    return json.loads(company.run(folder, "check", "--show-accepted", "--format", "json").out)["accepted"]


@pytest.mark.parametrize("layout", ["exports", "root"])
def test_the_last_publisher_of_another_team_is_stopped_until_it_accepts(company, layout):
    line = company.set_up(layout).edit("shop/archlint.yaml", PUBLISH, "")
    (finding,) = company.gate("shop", "--allow-new-ignores")
    assert (finding["code"], finding["file"].rpartition("/")[2]) == ("CHG009", "archlint.yaml")
    assert finding["line"] in (line - 1, line)
    assert "'billing/mailer' (owner: payments)" in finding["message"]
    comment = re.search("`(# archlint: ignore.*?)`", finding["remedy"])[1].replace("REASON", "mails have ended")
    company.edit("shop/archlint.yaml", "services:", f"{comment}\nservices:")
    assert company.gate("shop", "--allow-new-ignores") == []


@pytest.mark.parametrize("topic", ["sales: {partitions: 2}", "sales:\n        partitions: 2", "other: {partitions: 9}"])
def test_a_topic_of_two_teams_is_not_renamed_or_replaced_in_silence(company, topic):
    billing = BILLING.replace("[{from: bus/orders}]", "[]").replace("{partitions: 2}", "\n        partitions: 2")
    company.set_up(files={"billing/archlint.yaml": billing})
    company.edit("billing/archlint.yaml", "orders: \n        partitions: 2", topic)
    (finding,) = company.gate("billing")
    assert "'shop/web' uses 'billing/bus/orders'" in finding["message"]
    assert finding["line"] == billing[: billing.index("orders:")].count("\n") + 1


def test_a_publisher_may_stop_while_another_goes_on(company):
    other = STOCK.replace("    latency:", "    publishes: [{to: billing/bus/orders, rate: 1/s}]\n    latency:")
    company.set_up(files={"stock/archlint.yaml": other}).edit("shop/archlint.yaml", PUBLISH, "")
    assert company.gate("shop") == []


def test_a_publisher_may_move_to_a_topic_that_its_consumer_reads_too(company):
    billing = BILLING.replace("[{from: bus/orders}]", "[bus/orders, bus/sales]") + "      sales: {partitions: 2}\n"
    company.set_up(files={"billing/archlint.yaml": billing}).edit("shop/archlint.yaml", "bus/orders", "bus/sales")
    assert company.gate("shop") == []


def test_a_team_that_nobody_needs_may_leave(company):
    company.set_up(files={"shop/archlint.yaml": SHOP.replace(PUBLISH, "")})
    (company.root / "shop/archlint.yaml").unlink()
    assert company.gate("shop") == []


def test_a_team_that_others_call_is_stopped_when_it_leaves(company):
    company.set_up()
    (company.root / "stock/archlint.yaml").unlink()
    assert codes(company.gate("stock")) == ["MAN004"]


def test_a_team_that_leaves_as_the_last_publisher_is_stopped(company):
    company.set_up()
    (company.root / "shop/archlint.yaml").unlink()
    assert "CHG009" in codes(company.gate("shop"))


@pytest.mark.parametrize(("group", "expected"), [("mail", ["LAW055"]), ("counts", [])])
def test_joining_the_consumer_group_of_another_team_is_stopped(company, group, expected):
    billing = BILLING.replace("{from: bus/orders}", "{from: bus/orders, group: mail}")
    company.set_up(files={"billing/archlint.yaml": billing})
    consumer = f"  counter: {{replicas: 2, consumes: [{{from: billing/bus/orders, group: {group}}}]}}\ndatastores:"
    company.edit("stock/archlint.yaml", "datastores:", consumer)
    assert codes(company.gate("stock")) == expected


@pytest.mark.parametrize(("peak", "expected"), [("100/s", False), ("3000/s", True)])
def test_a_first_manifest_excuses_only_its_own_system(company, peak, expected):
    company.set_up().write("food/archlint.toml", 'others = ["../company"]\n')
    company.commit("food")
    company.write("food/archlint.yaml", NEW_TEAM.replace("100/s", peak))
    stops = company.gate("food", "--allow-new-ignores")
    assert ("LAW130" in codes(stops)) == bool(stops) == expected
    assert all("This risk is in system 'stock'" in finding["message"] for finding in stops)


def test_a_first_manifest_excuses_the_duplicates_of_its_own_consumer(company):
    company.set_up().write("food/archlint.toml", 'others = ["../company"]\n')
    company.commit("food")
    links = "consumes: [{from: billing/bus/orders, dedupe: none}]\n    calls: [{to: db, access: write}]"
    company.write("food/archlint.yaml", re.sub("calls: .*", links, NEW_TEAM) + "datastores: {db: {}}\n")
    assert "PRM072" in codes(company.audit("food"))
    assert company.gate("food", "--allow-new-ignores") == []


@pytest.mark.parametrize("is_live", [False, True])
@pytest.mark.parametrize(
    ("link", "code"),
    [
        ("calls: [{to: stock/levels, access: read, per_request: 30, timeout: 300ms}]", "LAW130"),
        ("calls: [{to: billing/ledger, access: write, timeout: 1s, retries: 3}]", "PRM070"),
        ("consumes: [{from: billing/bus/orders, group: mail}]", "LAW055"),
    ],
)
def test_a_first_manifest_does_not_excuse_what_it_does_to_others(company, link, code, is_live):
    billing = BILLING.replace("{from: bus/orders}", "{from: bus/orders, group: mail}")
    company.set_up(files={"billing/archlint.yaml": billing}).write("food/archlint.toml", 'others = ["../company"]\n')
    company.write("food/compose.yaml", "services: {menu: {image: 'example/menu:1'}}\n")
    company.commit("food")
    text = re.sub("calls: .*", link, NEW_TEAM) + ("from: auto\n" if is_live else "")
    company.write("food/archlint.yaml", text.replace("    replicas: 1\n", ""))
    assert code in codes(company.gate("food", "--allow-new-ignores"))


@pytest.mark.parametrize("layout", ["exports", "root", "folder"])
def test_a_topic_may_be_offered_before_its_user(company, layout):
    company.set_up(layout).edit(
        "billing/archlint.yaml", "      orders:", "      refunds: {partitions: 2}\n      orders:"
    )
    assert company.gate("billing") == []
    assert [finding["severity"] for finding in company.report["findings"] if finding["code"] == "MAN010"] == ["info"]


@pytest.mark.parametrize(
    ("file", "old", "new", "is_judged"),
    [
        ("README.md", "", "shop", True),
        ("compose.yaml", "replicas: 8", "replicas: 9", True),
        ("archlint.yaml", "timeout: 300ms", "timeout: 400ms", True),  # the call to stock
        ("archlint.yaml", "        share: 50%", "        share: 50%\n        description: the books", True),
        ("archlint.yaml", "timeout: 1s", "timeout: 1s\n        retries: 3", False),
        ("archlint.yaml", "peak: 500/s", "peak: 510/s", False),
        ("archlint.yaml", PUBLISH, "", False),
    ],
)
def test_a_missing_export_matters_only_to_what_its_link_carries(company, file, old, new, is_judged):
    company.set_up(files={"shop/README.md": ""})
    (company.root / "company/billing.archlint.yaml").unlink()
    company.edit(f"shop/{file}", old, new)
    company.gate("shop")
    assert company.not_judged == ([] if is_judged else ["billing"])


@pytest.mark.parametrize(
    ("old", "new", "is_judged"),
    [
        ("replicas: 8", "replicas: 9", True),
        ("replicas: 8", "replicas: 2", False),
        ("  levels:", "  counts:", False),
        ("name: stock", "name: inventory", False),
    ],
)
def test_the_broken_export_of_a_caller_matters_to_what_takes_something_away(company, old, new, is_judged):
    company.set_up().edit("company/shop.archlint.yaml", "  web:\n", "  web:\n    warm_pool: 2\n")
    company.edit("stock/archlint.yaml", old, new)
    company.gate("stock")
    assert company.not_judged == ([] if is_judged else ["shop"])


def test_a_broken_export_is_not_linked_by_a_broker_or_a_text_with_my_name(company):
    text = """\
archlint: 1
system: {name: hiring}
services: {board: {warm_pool: 2, description: like stock/levels, publishes: [stock/jobs]}}
brokers: {stock: {topics: {jobs: {}}}}
"""
    company.set_up(files={"company/hiring.archlint.yaml": text}).edit("stock/archlint.yaml", "  levels:", "  counts:")
    company.gate("stock")
    assert company.not_judged == []


@pytest.mark.parametrize(("name", "is_judged"), [("billing", True), ("billing-new", False)])
def test_of_two_files_for_a_system_the_one_with_its_name_counts(company, name, is_judged):
    company.set_up().write("company/a-billing.archlint.yaml", BILLING.replace("replicas: 6", "replicas: 60"))
    (company.root / "company/billing.archlint.yaml").rename(company.root / f"company/{name}.archlint.yaml")
    company.edit("shop/archlint.yaml", "share: 50%", "share: 100%")
    assert codes(company.gate("shop")) == (["LAW130"] if is_judged else [])
    assert company.not_judged == ([] if is_judged else ["billing"])
    assert "a-billing.archlint.yaml" in json.dumps(company.report)


def test_a_finding_on_a_topic_names_its_consumers_too(company):
    consumer = "  counter: {replicas: 2, consumes: [{from: billing/bus/orders, max_lag: 2d}]}\ndatastores:"
    billing = BILLING.replace("{partitions: 2}", "{partitions: 2, retention: 7d}")
    company.set_up(
        files={"stock/archlint.yaml": STOCK.replace("datastores:", consumer), "billing/archlint.yaml": billing}
    )
    company.edit("billing/archlint.yaml", "retention: 7d", "retention: 1d")
    (finding,) = (finding for finding in company.gate("billing") if finding["code"] == "PRM032")
    assert "warehouse" in finding["message"]


@pytest.mark.parametrize(("calls", "expected"), [("per_request: 4", ["LAW130"]), ("per_request: 3", [])])
def test_a_measured_load_does_not_include_the_change(company, calls, expected):
    text = """\
archlint: 1
system: {name: parcels}
flows: {scan: {entry: scanner, peak: 200/s}}
services:
  scanner: {replicas: 4, calls: [{to: events, per_request: 2, timeout: 300ms}]}
  events: {replicas: 8, capacity: {per_replica: 100/s}, load: {peak: 600/s}, origins: {load.peak: measured 2026-11-01}}
"""
    company.write("parcels/archlint.yaml", text)
    company.commit("parcels")
    company.edit("parcels/archlint.yaml", "per_request: 2", calls)
    assert codes(company.gate("parcels")) == expected


def test_an_ignore_in_a_deployment_file_accepts_and_is_exported(company):
    shop = SHOP.replace("{to: stock/levels, access: read,", "{to: stock/db, access: read, pool: 10, documented: true,")
    stock = STOCK.replace("{nodes: 3,", "{technology: postgresql, connections: 200, nodes: 3,")
    company.set_up(files={"shop/archlint.yaml": shop, "stock/archlint.yaml": stock})
    company.edit("shop/compose.yaml", "replicas: 8", "replicas: 30")
    assert codes(company.gate("shop")) == ["LAW022"]
    company.edit("shop/compose.yaml", "replicas: 30", "replicas: 30  # archlint: ignore[LAW022] a pooler comes")
    assert company.gate("shop", "--allow-new-ignores") == []
    assert {"LAW022", "MAN014"}.isdisjoint(codes(company.audit("shop")))
    assert "a pooler comes" in company.run("shop", "export").out


def test_an_accepted_risk_reaches_its_owner_and_suppresses_nothing_there(company):
    accept_overload(company)
    assert "'storefront' accepted 1 risk in 'billing'" in company.run("billing", "check").out
    (finding,) = (finding for finding in company.audit("billing") if finding["code"] == "LAW130")
    assert "payments adds replicas" in finding["message"]
    company.edit("billing/archlint.yaml", "replicas: 6", "replicas: 12")
    assert "accepted" not in company.run("billing", "check").out


def test_an_export_that_powershell_has_saved_keeps_its_accepted_risks(company):
    accept_overload(company)
    export = company.root / "company/shop.archlint.yaml"
    export.write_text(export.read_text(encoding="utf-8"), encoding="utf-16", newline="\r\n")
    assert "'storefront' accepted 1 risk in 'billing'" in company.run("billing", "check").out


@pytest.mark.parametrize("folder", ["company", "billing", "shop"])
def test_the_register_says_who_is_at_risk_and_who_accepted(company, folder):
    accept_overload(company)
    (risk,) = register(company, folder)
    expected = {"check": "LAW130", "system": "billing", "team": "payments", "owner": "storefront", "by": "ignore"}
    assert expected.items() <= risk.items()
    assert (risk["reason"], risk["until"]) == ("payments adds replicas", "")
    assert risk["at"] == pytest.approx(risk["exposure"], rel=0.01)
    assert company.run(folder, "check", "--show-accepted").out.startswith("Risks in billing (owner: payments):\n")


@pytest.mark.parametrize("layout", ["root", "checkouts"])
def test_the_register_needs_no_export(company, layout):
    shop = (
        SHOP.replace("from: auto\n", "")
        .replace("share: 50%", ACCEPTED)
        .replace("  web:\n", "  web:\n    replicas: 8\n")
    )
    company.set_up(layout, {"shop/archlint.yaml": shop})
    risks = register(company, "" if layout == "root" else "billing")
    assert [(risk["accepted_in"], risk["system"]) for risk in risks] == [("shop", "billing")]


def test_an_export_has_what_a_baseline_accepts(company):
    company.set_up().edit("shop/archlint.yaml", "share: 50%", "share: 100%")
    company.write("shop/archlint.toml", 'others = ["../company"]\nbaseline = "known.json"\n')
    assert company.run("shop", "baseline", "write", "--reason", "since the migration").code == 0
    publish(company, "shop")
    risks = [(risk["check"], risk["by"], risk["reason"]) for risk in register(company, "billing")]
    assert ("LAW130", "baseline", "since the migration") in risks


def test_what_a_provider_accepts_for_its_caller_reaches_that_caller(company):
    company.set_up().edit("stock/archlint.yaml", "p99: 100ms}", "p99: 900ms}  # archlint: ignore[LAW065] a slow disk")
    assert company.gate("stock", "--allow-new-ignores") == []
    publish(company, "stock")
    assert [(risk["system"], risk["reason"]) for risk in register(company, "shop")] == [("shop", "a slow disk")]


@pytest.mark.tier("ci", one_in=2)
@pytest.mark.parametrize("edit", [("share: 100%", "rate: 650/s"), ("peak: 500/s", "peak: 650/s")])
def test_an_accepted_risk_that_grows_is_stopped_until_the_printed_waiver_is_there(company, edit):
    accept_overload(company)
    company.edit("shop/archlint.yaml", "rate: 100/s", "rate: 101/s")
    assert company.gate("shop") == []
    company.edit("shop/archlint.yaml", *edit)
    overloads = (found for found in company.gate("shop", "--allow-new-ignores") if found["code"] == "LAW130")
    (finding,) = (found for found in overloads if found["message"].startswith("'billing/ledger'"))
    waiver = re.search(r"`(- \{check: LAW130/high-load, .*? at: .*?\})`", finding["remedy"])[1]

    def stops(*options):
        return [found for found in company.gate("shop", *options) if found["fingerprint"] == finding["fingerprint"]]

    company.edit("shop/archlint.yaml", "flows:", f"waivers:\n  {waiver}\nflows:")
    assert stops("--allow-new-ignores")
    company.edit("shop/archlint.yaml", "REASON", "agreed again")
    assert stops()
    assert not stops("--allow-new-ignores")
    assert "MAN011" not in codes(company.report["findings"])
    company.commit("shop")
    assert [risk["by"] for risk in register(company, "shop") if risk["check"] == "LAW130"] == ["waiver"]
    company.edit("shop/archlint.yaml", "650/s", "700/s")
    assert not stops()
    company.commit("shop")
    company.edit("shop/archlint.yaml", "700/s", "750/s")  # a small step, and 15% above what the waiver accepts
    assert stops()


@pytest.mark.parametrize("entries", ["7", "[7, {check: LAW130}]", "[{check: [a], system: billing, at: high}]"])
def test_malformed_entries_of_an_export_stop_nobody(company, entries):
    company.set_up().edit("company/shop.archlint.yaml", "services:", f"x-accepted: {entries}\nservices:")
    assert company.run("billing", "check", "--show-accepted").code == 0


def test_the_register_is_not_whole_with_a_broken_manifest(company):
    company.set_up().edit("company/shop.archlint.yaml", "  web:\n", "  web:\n    warm_pool: 2\n")
    result = company.run("company", "check", "--show-accepted")
    assert result.code == 1
    assert "warm_pool" in result.err


def test_a_system_is_renamed_by_the_steps_of_the_manual(company):
    accepted = "  legacy:\n    replicas: 1  # archlint: ignore[LAW120] it goes soon"
    billing = BILLING.replace("  legacy:\n    replicas: 1", accepted)
    shop = SHOP.replace("timeout: 1s", "timeout: 1s\n        retries: 3\n      - {to: billing/books, access: read}")
    company.set_up(files={"billing/archlint.yaml": billing, "shop/archlint.yaml": shop})
    assert {"PRM070", "LAW111"} <= set(codes(company.audit("shop")))
    company.edit("billing/archlint.yaml", "name: billing", "name: money")
    assert company.run("billing", "export", "-o", "../company/money.archlint.yaml").code == 0
    assert set(codes(company.gate("billing"))) == {"MAN004"}
    company.write("shop/archlint.yaml", shop.replace("billing/", "money/"))
    assert company.gate("shop") == []
    assert company.report["since"]["fixed"] == []
    publish(company, "shop")
    assert company.gate("billing") == []
    assert company.not_judged == []


def test_a_change_that_drops_others_is_named(company):
    company.set_up().write("shop/archlint.toml", "")
    assert "no longer reads other teams' systems" in company.gate_text("shop").out


def test_a_change_of_no_system_reads_no_export(company, monkeypatch):
    company.set_up().write("shop/README.md", "shop")
    monkeypatch.setattr(reading, "manifests_in", None)
    assert company.gate("shop") == []


def test_the_gate_leaves_out_what_only_shares_a_provider(company, monkeypatch):
    company.set_up(files={"company/food.archlint.yaml": NEW_TEAM}).edit(
        "shop/archlint.yaml", "peak: 500/s", "peak: 510/s"
    )
    filters = []
    run_checks = system_checks.run_checks

    def recording(checks, systems, *arguments, only=None, **options):
        filters.extend((component, only) for system in systems for component in system.components.values())
        return run_checks(checks, systems, *arguments, only=only, **options)

    monkeypatch.setattr(system_checks, "run_checks", recording)
    assert company.gate("shop") == []
    visited = {component.label for component, only in filters if only and only(component)}
    assert {"stock/levels", "stock/db", "billing/mailer"} <= visited
    assert "food/menu" not in visited
