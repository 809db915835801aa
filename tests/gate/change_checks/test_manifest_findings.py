"""The gate says what a change does to a manifest, and judges it: saying less is no way to pass."""

from __future__ import annotations

import json
import re
from pathlib import Path

import jsonschema
import pytest

from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import codes

pytestmark = pytest.mark.usefixtures("repository")

SHOP = """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 100/s, slo: 99.5%}
services:
  web:
    replicas: 4
    zones: [a, b]
    capacity: {per_replica: 80/s}
    calls:
      - {to: orders, access: read, timeout: 1s}
      - {to: orders, access: write, timeout: 1s, idempotency: natural}
      - to: cards
        access: write
        timeout: 2s
        retries: {attempts: 2, backoff: exponential, jitter: full}
        idempotency: {key: order_id}
    publishes: [{to: events/placed, via: outbox, acks: all}]
  mailer:
    replicas: 2
    consumes: [{from: events/placed, dedupe: natural, max_deliveries: 5, dead_letter: events/failed}]
datastores:
  orders:
    technology: postgresql
    nodes: 3
    replication: sync
    failover: {automatic: true}
    connections: 200
    backup: {every: 1d, retention: 14d, point_in_time: 5m}
  carts: {technology: dynamodb, partition_key: cart_id}
brokers:
  events:
    technology: kafka
    nodes: 3
    topics:
      placed: {partitions: 6, replication_factor: 3, min_insync_replicas: 2, retention: 7d}
      failed: {retention: 14d}
externals:
  cards: {duplicates: harmful, sla: 99.95%}
"""
FILE = "archlint.yaml"
BACKUP = "    backup: {every: 1d, retention: 14d, point_in_time: 5m}\n"
KEY = "        idempotency: {key: order_id}\n"
SEARCH = ("    publishes:", "      - {to: search, access: read, timeout: 1s}\n    publishes:")
SCREEN = ("check", "--new-since", "HEAD", "--fail-on", "warning")


def change(*replacements: tuple[str, str], base: str = SHOP) -> None:
    commit({FILE: base})
    for old, new in replacements:
        edit(FILE, old, new)


def edits(gate) -> list[tuple]:
    keys = ("kind", "owner", "field", "before", "after")
    return [tuple(map(listed.get, keys)) for listed in gate.report["since"]["edits"]]


def screen(archlint, *options: str) -> str:
    return " ".join(archlint(*SCREEN, *options).out.split())


WEAKENINGS = {
    "one replica": (" replicas: 2", " replicas: 1", "services.mailer.replicas"),
    "a minimum of one": (" replicas: 2", " replicas: {min: 1, max: 4}", "services.mailer.replicas.min"),
    "no replicas stated": ("    replicas: 2\n", "", "services.mailer.replicas"),
    "no zones stated": ("    zones: [a, b]\n", "", "services.web.zones"),
    "no backup stated": (BACKUP, "", "datastores.orders.backup"),
    "no point in time": ("point_in_time: 5m", "point_in_time: none", "datastores.orders.backup.point_in_time"),
    "backups of one day": ("retention: 14d, p", "retention: 1d, p", "datastores.orders.backup.retention"),
    "async replication": ("replication: sync", "replication: async", "datastores.orders.replication.mode"),
    "no failover stated": ("    failover: {automatic: true}\n", "", "datastores.orders.failover"),
    "no dead letters stated": (
        ", dead_letter: events/failed",
        "",
        "services.mailer.consumes[events/placed].dead_letter",
    ),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", WEAKENINGS)
def test_a_weakened_or_deleted_safeguard_stops_the_change_once(gate, name):
    old, new, path = WEAKENINGS[name]
    change((old, new))
    (finding,) = gate()
    assert (finding["code"], finding["path"]) == ("CHG007", path)
    assert [listed["effect"] for listed in gate.report["since"]["edits"] if listed["path"] == path] == ["weakened"]


def test_a_deleted_safeguard_says_what_none_would_show(gate):
    change((", dedupe: natural", ""))
    (finding,) = gate()
    assert finding["code"] == "CHG007"
    assert "(was natural). If that means `dedupe: none`, the change adds this risk: 'mailer'" in finding["message"]


def test_a_deleted_safeguard_that_nothing_needs_is_named(archlint):
    change((", idempotency: natural", ""))
    assert screen(archlint) == (
        "Deleted: `idempotency` on 'web' -> 'orders' is no longer set (was natural) (archlint.yaml:12). "
        "Passed: no new findings since HEAD."
    )


SAME_FACTS = {
    "units": [("peak: 100/s", "peak: 6000/m"), ("retention: 7d", "retention: 1w"), ("timeout: 2s", "timeout: 2000ms")],
    "long forms": [("slo: 99.5%", "slo: {availability: 99.5%}"), (" replicas: 2", " replicas: {min: 2, max: 2}")],
    "a key as a mapping": [("partition_key: cart_id", "partition_key: {name: cart_id}")],
    "a setting": [("connections: 200", "settings: {max_connections: 200}")],
    "what holds anyway": [("access: read,", "access: read, required: true, share: 100%,")],
    "the order of names": [("[a, b]", "[b, a]")],
    "the order of two calls to one store": [
        ("      - {to: orders, access: read, timeout: 1s}\n", ""),
        ("      - to: cards", "      - {to: orders, access: read, timeout: 1s}\n      - to: cards"),
    ],
    "defaults": [(", timeout: 1s", ""), ("flows:", "defaults: {call: {timeout: 1s}}\nflows:")],
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", SAME_FACTS)
def test_another_spelling_is_no_edit(gate, name):
    change(*SAME_FACTS[name])
    assert gate() == []
    assert edits(gate) == []


HARMLESS = {
    "an autoscaler": [("replicas: 4", "replicas: {min: 4, max: 12}")],
    "more replicas": [("replicas: 4", "replicas: 6")],
    "another timeout": [("timeout: 2s", "timeout: 3s")],
    "a new tag": [("  mailer:\n", "  mailer:\n    tags: [mail]\n")],
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", HARMLESS)
def test_an_ordinary_commit_stays_one_line(archlint, name):
    change(*HARMLESS[name])
    assert archlint(*SCREEN).out == "Passed: no new findings since HEAD.\n"


@pytest.mark.tier("ci")
def test_a_safeguard_may_move_to_another_field(gate):
    change((", dead_letter: events/failed", ""), ("retention: 7d}", "retention: 7d, dead_letter: events/failed}"))
    assert gate() == []


@pytest.mark.tier("ci")
def test_a_provider_may_bring_its_own_copies_but_no_backup(gate):
    own = "    nodes: 3\n    replication: sync\n    failover: {automatic: true}\n    connections: 200\n"
    change(("technology: postgresql", "technology: spanner"), (own, ""))
    assert gate() == []
    edit(FILE, BACKUP, "")
    assert [finding["path"] for finding in gate()] == ["datastores.orders.backup"]
    write({FILE: SHOP.replace("technology: postgresql", "technology: mysql").replace(own, "")})
    assert "CHG007" in codes(gate())


@pytest.mark.tier("ci")
def test_a_setting_is_judged_as_in_deployment_files(gate):
    change(("fsync: true", "fsync: false"), base=SHOP.replace("connections: 200", "settings: {fsync: true}"))
    assert [finding["path"] for finding in gate()] == ["datastores.orders.settings.fsync"]


@pytest.mark.tier("ci")
def test_a_weaker_default_is_one_finding_that_names_whom_it_reaches(gate):
    base = (
        SHOP.replace("    replicas: 4\n", "").replace("    replicas: 2\n", "") + "defaults: {service: {replicas: 4}}\n"
    )
    change(("defaults: {service: {replicas: 4}}\n", ""), base=base)
    (finding,) = gate()
    assert finding["message"].startswith("`replicas` on 'web' and 'mailer' is no longer set (was 4)")
    assert len(edits(gate)) == 1


@pytest.mark.tier("ci")
def test_a_cut_is_information(gate):
    change(("every: 1d", "every: 7d"))
    assert gate() == []
    assert [(found["code"], found["severity"]) for found in gate.report["findings"] if not found["suppressed"]] == [
        ("CHG008", "info")
    ]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("technology", "found"), [("dynamodb", ["CHG001"]), ("cosmos-db", ["CHG001"]), ("mongodb", [])]
)
def test_another_partition_key_may_need_a_new_table(gate, technology, found):
    change(("cart_id", "user_id"), base=SHOP.replace("dynamodb", technology))
    assert codes(gate()) == found


@pytest.mark.tier("ci")
def test_a_weakening_can_be_accepted_as_its_fix_says(gate):
    change((BACKUP, ""))
    (finding,) = gate("--allow-new-ignores")
    comment = finding["remedy"].split("`")[-2].replace("REASON", "the platform team takes the backups")
    edit(FILE, "datastores:\n", f"{comment}\ndatastores:\n")
    assert gate("--allow-new-ignores") == []
    assert codes(gate()) == ["CHG007"]


TERRAFORM = 'resource "aws_db_instance" "orders" {\n  engine = "postgres"\n  %s\n}\n'
SAME_EDITS = {
    "history": ("backup_retention_period = 14", "backup_retention_period = 1", "14d, p", "1d, p", ["CHG007"]),
    "less history": ("backup_retention_period = 14", "backup_retention_period = 7", "14d, p", "7d, p", []),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", SAME_EDITS)
def test_the_same_edit_gets_the_same_verdict_in_terraform(gate, name):
    base, head, old_field, new_field, expected = SAME_EDITS[name]
    change((old_field, new_field))
    assert codes(gate()) == expected
    commit({"infra/main.tf": TERRAFORM % base})
    write({"infra/main.tf": TERRAFORM % head})
    assert codes(gate("--from", "auto", "infra")) == expected


RETRIED = ("access: write, timeout: 1s, idempotency: natural", "access: write, timeout: 1s, retries: 2")
EXCUSES = {
    # 2 x 80/s cannot serve 200/s.
    "load": ([("replicas: 4", "replicas: 2")], ("peak: 200/s", "peak: 20/s")),
    "deleted load": ([("replicas: 4", "replicas: 2")], ("peak: 200/s, ", "")),
    "share": ([("peak: 200/s", "peak: 300/s")], ("      - to: cards\n", "      - to: cards\n        share: 1%\n")),
    "capacity": ([("replicas: 4", "replicas: 2")], ("per_replica: 80/s", "per_replica: 800/s")),
    "harm": ([("{key: order_id}", "none")], ("duplicates: harmful", "duplicates: harmless")),
}


@pytest.mark.parametrize("name", EXCUSES)
def test_a_change_does_not_excuse_itself(gate, archlint, name):
    risk, excuse = EXCUSES[name]
    limited = SHOP.replace("sla: 99.95%}", "sla: 99.95%, rate_limit: 280/s}")
    change(excuse, base=limited.replace("peak: 100/s", "peak: 200/s"))
    assert gate() == []
    assert re.search(
        r"(Lowered|Declared harmless|Deleted): `.*? \(archlint.yaml:\d+\)|is no longer checked: `", screen(archlint)
    )
    edit(FILE, *risk[0])
    assert "CHG091" in codes(gate())


@pytest.mark.tier("ci")
def test_the_finding_names_the_edit_that_hides_the_risk(gate):
    base = SHOP.replace("peak: 100/s", "peak: 200/s")
    change(("replicas: 4", "replicas: 2"), ("99.5%", "99%"), ("peak: 200/s", "peak: 20/s"), base=base)
    assert [finding["path"] for finding in gate()] == ["flows.buy.peak"]


MEASURED = "slo: 99.5%, origins: {peak: measured 2026-12-01 over 28d}}"


@pytest.mark.tier("ci")
def test_a_measured_figure_holds_for_both_revisions(gate, archlint):
    change(("peak: 100/s", "peak: 900/s"))
    assert "LAW130" in codes(gate())
    edit(FILE, "slo: 99.5%}", MEASURED)
    assert gate() == []
    assert (
        "Measured: `peak` on flow 'buy' changes from 100/s to 900/s (measured 2026-12-01 over 28d) (archlint.yaml:4)."
    ) in screen(archlint)
    edit(FILE, "replicas: 4", "replicas: 2")
    assert "LAW130" in codes(gate())


@pytest.mark.tier("ci")
def test_only_a_new_measurement_of_a_figure_counts(gate):
    base = SHOP.replace("peak: 100/s", "peak: 200/s")
    smaller = ("replicas: 4", "replicas: 2"), ("peak: 200/s", "peak: 20/s")
    change(*smaller, ("slo: 99.5%}", MEASURED), base=base)
    assert gate() == []
    change(*smaller, base=base.replace("slo: 99.5%}", MEASURED))
    assert codes(gate()) == ["CHG091"]


OVERLOADED = SHOP.replace("peak: 100/s", "peak: 400/s")
HIDING = {
    "a deleted peak": ("peak: 400/s, ", "", "flows.buy.peak"),
    "a lower peak": ("peak: 400/s", "peak: 40/s", "flows.buy.peak"),
    "a higher capacity": ("per_replica: 80/s", "per_replica: 800/s", "services.web.capacity.per_replica"),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", HIDING)
def test_a_finding_that_goes_with_a_relaxed_fact_is_no_longer_judged(gate, archlint, name):
    old, new, path = HIDING[name]
    change((old, new), base=OVERLOADED)
    assert gate() == []
    assert gate.report["since"]["fixed"] == []
    assert ("LAW130", [path]) in [(lost["code"], lost["edits"]) for lost in gate.report["since"]["no_longer_judged"]]
    assert f"LAW130 is no longer checked: `{path.split('.', 2)[2]}` on" in screen(archlint)


def test_a_repair_next_to_a_deletion_is_fixed(gate):
    change(("replicas: 4", "replicas: 12"), ("    connections: 200\n", ""), base=OVERLOADED)
    assert gate() == []
    assert "LAW130" in codes(gate.report["since"]["fixed"])


UNSAFE = SHOP.replace(KEY, "        idempotency: none\n")
IGNORED = SHOP.replace(KEY, "        idempotency: none  # archlint: ignore[PRM070] finance refunds doubles\n")
WAIVER = "waivers: [{check: PRM070, path: services.web, reason: refunds, owner: finance, until: 2030-01-01}]\n"


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("base", "code"), [(IGNORED, "MAN014"), (UNSAFE + WAIVER, "MAN011")], ids=["ignore", "waiver"])
def test_what_a_repair_leaves_unused_is_information(gate, base, code):
    change(("idempotency: none", "idempotency: {key: order_id}"), base=base)
    assert gate() == []
    assert [found["severity"] for found in gate.report["findings"] if found["code"] == code] == ["info"]


@pytest.mark.tier("ci")
def test_an_ignore_that_moves_with_the_layout_is_not_accepted_again(gate):
    call = SHOP[SHOP.index("      - to: cards") : SHOP.index("    publishes")]
    one_line = "      - {to: cards, access: write, timeout: 2s, retries: 1, idempotency: none}"
    comment = "  # archlint: ignore[PRM070] finance refunds doubles\n"
    commit({FILE: SHOP.replace(call, one_line + comment)})
    block = one_line.replace("{", "").replace("}", "").replace(", ", "\n        ")
    write({FILE: SHOP.replace(call, block + comment)})
    assert gate("--allow-new-ignores") == []
    assert gate.report["since"]["accepted"] == []


@pytest.mark.tier("ci")
def test_a_deleted_field_says_what_the_language_puts_in_its_place(archlint):
    change((", required: false", ""), base=SHOP.replace("access: read", "access: read, required: false"))
    assert "`required` on 'web' -> 'orders' is no longer set (was false), so it defaults to true" in screen(archlint)


@pytest.mark.tier("ci")
def test_to_call_a_fact_a_guess_is_no_way_to_hide_a_risk(gate, archlint):
    base = SHOP.replace(*SEARCH).replace("  mailer:", "  search: {replicas: 2}\n  mailer:").replace("99.5%", "99.9%")
    change(("    replicas: 4\n", '    replicas: 4\n    origins: {"calls[search].to": estimated}\n'), base=base)
    assert "`to` on 'web' -> 'search' is still search, but `origins` now says `estimated`" in screen(archlint)
    edit(FILE, "search: {replicas: 2}", "search: {replicas: 1}")
    assert codes(gate()) == ["LAW120"]


@pytest.mark.tier("ci")
def test_a_second_target_deletes_no_fact(archlint, gate):
    change(("- to: cards", "- any_of: [cards, bank]"), ("externals:\n", "externals:\n  bank: {duplicates: harmful}\n"))
    assert "Deleted" not in screen(archlint)
    gate()
    assert ("added", "web -> cards or bank", "any_of", None, "[cards, bank]") in edits(gate)


@pytest.mark.tier("ci")
def test_an_emptied_list_deletes_each_item(gate):
    guard = "{action: remove-servers, on: [web], limit: none, minimum: none}"
    change((guard, ""), base=f"{SHOP}guards: [{guard}]\n")
    assert gate() == []
    assert gate.report["since"]["fixed"] == []
    assert [edit["kind"] for edit in gate.report["since"]["edits"]] == ["gone"]


@pytest.mark.tier("ci")
def test_a_weakening_that_a_fix_asks_for_passes(gate):
    timer = "  clock: {replicas: 3, singleton: true}\n  mailer:"
    change(("replicas: 3, singleton", "replicas: 1, singleton"), base=SHOP.replace("  mailer:", timer))
    assert gate() == []
    assert gate.report["since"]["fixed"]


@pytest.mark.tier("ci")
def test_a_fix_excuses_no_weakening_in_another_system(gate):
    timer = "archlint: 1\nsystem: {name: timer}\nservices:\n  clock: {replicas: 3, singleton: true}\n"
    watch = "archlint: 1\nsystem: {name: watch}\nservices:\n  clock: {replicas: 3}\n"
    commit({"timer/archlint.yaml": timer, "watch/archlint.yaml": watch})
    edit("timer/archlint.yaml", "replicas: 3", "replicas: 1")
    edit("watch/archlint.yaml", "replicas: 3", "replicas: 1")
    assert [(finding["code"], finding["file"]) for finding in gate()] == [("CHG007", "watch/archlint.yaml")]


@pytest.mark.tier("ci")
def test_a_fix_is_followed_in_any_form_of_its_value(gate):
    timer = "  clock: {replicas: {min: 2, max: 3}, singleton: true}\n  mailer:"
    change(("{min: 2, max: 3}", "{min: 1, max: 1}"), base=SHOP.replace("  mailer:", timer))
    assert gate() == []


@pytest.mark.tier("ci")
def test_an_ignore_that_was_never_used_is_still_a_warning(gate):
    change(("replicas: 4", "replicas: 4  # archlint: ignore[PRM070] why not"))
    assert codes(gate()) == ["MAN014"]


@pytest.mark.tier("ci")
def test_a_new_protection_whose_source_is_unchanged_is_named(archlint):
    base = UNSAFE.replace(
        "    replicas: 4\n", '    replicas: 4\n    origins: {"calls[cards].idempotency": read app/pay.py:1}\n'
    )
    write({"app/pay.py": "charge()\n"})
    change(("idempotency: none", "idempotency: {key: order_id}"), base=base)
    assert "but its source app/pay.py didn't change (archlint.yaml:18)." in screen(archlint)
    write({"app/pay.py": "charge(key=order_id)\n"})
    assert screen(archlint) == "Passed: 1 finding fixed since HEAD."


RENAMES = {
    "service": ("web", "storefront"),
    "store": ("orders", "ledger"),
    "flow": ("buy", "purchase"),
    "topic": ("placed", "ordered"),
    "broker": ("events", "bus"),
    "system": ("shop", "store"),
}
RISKY = IGNORED.replace("peak: 100/s", "peak: 400/s").replace(
    "replication_factor: 3, min_insync_replicas: 2", "replication_factor: 1"
)


@pytest.mark.parametrize("name", RENAMES)
def test_a_renamed_subject_keeps_its_findings_and_suppressions(gate, name):
    old, new = RENAMES[name]
    change((old, new), base=RISKY)
    assert gate("--allow-new-ignores") == []
    since = gate.report["since"]
    assert (since["fixed"], since["accepted"]) == ([], [])
    ((kind, _, _, base, head),) = edits(gate)
    assert (kind, base.split("/")[-1], head.split("/")[-1]) == ("renamed", old, new)
    assert [found["suppressed"]["by"] for found in gate.report["findings"] if found["code"] == "PRM070"] == ["inline"]


@pytest.mark.tier("ci")
def test_a_flow_and_a_service_of_one_name_are_two_elements(gate):
    change(("  web:\n", "  front:\n"), ("entry: web", "entry: front"), base=RISKY.replace("buy", "web"))
    assert gate() == []
    assert edits(gate) == [("renamed", "front", "", "web", "front")]


@pytest.mark.tier("ci")
def test_a_rename_hides_no_weakening(gate):
    change(("orders", "ledger"), (BACKUP, ""))
    assert [finding["path"] for finding in gate()] == ["datastores.ledger.backup"]


@pytest.mark.tier("ci")
def test_where_two_pairings_are_possible_neither_is_made(gate):
    job = "  %s: {every: 1h, calls: [{to: orders, access: read, timeout: 1m}]}\n"
    change((job % "report", job % "export" + job % "digest"), base=f"{SHOP}jobs:\n{job % 'report'}")
    gate()
    assert [(kind, owner) for kind, owner, *_ in edits(gate) if "->" not in owner] == [
        ("added", "export"),
        ("added", "digest"),
        ("gone", "report"),
    ]


@pytest.mark.tier("ci")
def test_a_component_that_moves_to_another_manifest_is_the_same(gate):
    base = SHOP.replace(BACKUP, "    backup: none\n")
    store = base[base.index("  orders:\n") : base.index("  carts:")]
    change((store, ""), ("to: orders", "to: data/orders"), base=base)
    write({"data/archlint.yaml": f"archlint: 1\nsystem: {{name: data}}\ndatastores:\n{store}"})
    assert gate() == []
    assert edits(gate) == [("added", "data", "", None, None), ("renamed", "orders", "", "shop/orders", "data/orders")]
    edit("data/archlint.yaml", "    failover: {automatic: true}\n", "")
    assert [(finding["file"], finding["code"]) for finding in gate()] == [("data/archlint.yaml", "CHG007")]


@pytest.mark.tier("ci")
def test_a_manifest_outside_the_run_is_not_removed(gate):
    write({"other/archlint.yaml": SHOP.replace("shop", "other"), "own/archlint.yaml": SHOP})
    commit({})
    edit("own/archlint.yaml", "replicas: 4", "replicas: 5")
    assert gate("own") == []
    assert edits(gate) == [("changed", "web", "replicas", "4", "5")]


@pytest.mark.tier("ci")
def test_a_retired_feature_passes_and_fixes_nothing(gate):
    base = SHOP.replace("flows:\n", "flows:\n  admin: {entry: office, peak: 1/s, slo: 99.9%}\n")
    base = base.replace("services:\n", "services:\n  office: {replicas: 1}\n")
    commit({FILE: base})
    write({FILE: SHOP})
    assert gate() == []
    assert gate.report["since"]["fixed"] == []
    assert [(kind, owner) for kind, owner, *_ in edits(gate)] == [("gone", "flow admin"), ("gone", "office")]


LIVE = """\
archlint: 1
from: auto
system: {name: shop}
flows: {buy: {entry: web, peak: 400/s}}
services:
  web: {capacity: {per_replica: 200/s}, x-team: shop}
datastores:
  legacy: {deployed: elsewhere, nodes: 2, backup: {every: 1d}}
"""
COMPOSE = "services:\n  web: {image: 'web:1', deploy: {replicas: %d}}\n"


@pytest.mark.tier("ci")
def test_a_live_manifest_and_its_files_share_the_list_and_the_checks(gate):
    commit({FILE: LIVE, "compose.yaml": COMPOSE % 8})
    write({"compose.yaml": COMPOSE % 2})
    edit(FILE, "peak: 400/s", "peak: 40/s")
    edit(FILE, ", backup: {every: 1d}", "")
    assert sorted(codes(gate())) == ["CHG007", "CHG091"]
    assert [(listed["field"], listed["file"]) for listed in gate.report["since"]["edits"]] == [
        ("peak", FILE),
        ("replicas", "compose.yaml"),
        ("backup", FILE),
    ]


@pytest.mark.tier("ci")
def test_the_json_has_each_edit_with_its_values_and_its_line(gate):
    change(
        ("replicas: 4", "replicas: 6"), ("    connections: 200\n", ""), ("peak: 100/s", "peak: 100/s, tier: critical")
    )
    gate(questions=True)
    schema = Path(__file__).parents[3] / "schemas" / "report.schema.json"
    jsonschema.validate(gate.report, json.loads(schema.read_text("utf-8")))
    keys = ("kind", "path", "before", "after", "line", "effect")
    assert [tuple(map(listed.get, keys)) for listed in gate.report["since"]["edits"]] == [
        ("added", "flows.buy.tier", None, "critical", 4, None),
        ("changed", "services.web.replicas", "4", "6", 7, None),
        ("gone", "datastores.orders.connections", "{max: 200}", None, 28, "deleted"),
    ]


@pytest.mark.tier("ci")
@pytest.mark.parametrize("format", ["text", "markdown", "json"])
def test_no_edit_shows_a_secret(archlint, format):
    settings = "settings: {password: %s, url: 'postgres://app:%s@db/orders'}"
    base = SHOP.replace("connections: 200", settings % ("hunter2x", "hunter2x"))
    change(("hunter2x", "sw0rdfish"), ("carts: {", "carts: {settings: {token: sw0rdfish}, "), base=base)
    edit(FILE, "externals:\n", "externals:\n  mail: {settings: {api_key: sw0rdfish}}\n")
    result = archlint(*SCREEN, "--format", format)
    assert "hunter2x" not in result.out + result.err
    assert "sw0rdfish" not in result.out + result.err


@pytest.mark.tier("ci")
@pytest.mark.parametrize("broken", ["services: [", "services: {web: {replicas: many}}", "services: 7"])
def test_a_broken_manifest_has_no_edits(gate, broken):
    commit({FILE: SHOP})
    write({FILE: f"archlint: 1\nsystem: {{name: shop}}\n{broken}\n"})
    assert {code[:5] for code in codes(gate())} == {"MAN00"}
    assert edits(gate) == []
    git("commit", "--all", "-m", "broken")
    write({FILE: SHOP})
    assert not any(code.startswith("CHG") for code in codes(gate()))


def comment(archlint) -> str:
    return archlint(*SCREEN, "--format", "markdown").out


@pytest.mark.tier("ci")
def test_the_comment_reads_like_a_plan(archlint):
    service = "  search: {replicas: 3, calls: [{to: orders, access: read, timeout: 500ms}]}\n  mailer:"
    change(SEARCH, ("  mailer:", service), ("99.5%", "99%"))
    blocks = comment(archlint).split("\n\n")
    assert blocks[:3] == [
        "### archlint: passed, no new findings",
        "**Notable edits**",
        "- Lowered: `slo.availability` on flow 'buy' changes from 99.5% to 99% (`archlint.yaml:4`).",
    ]
    assert blocks[blocks.index("**Edits (1 service and 2 calls added, 1 SLO lowered)**") + 1].splitlines() == [
        "- Added: call 'web' -&gt; 'search' (`access: read, timeout: 1s`) (`archlint.yaml:18`).",
        "- Added: service 'search' (`replicas: 3`) (`archlint.yaml:20`).",
        "- Added: call 'search' -&gt; 'orders' (`access: read, timeout: 500ms`) (`archlint.yaml:20`).",
    ]
    (picture,) = (block for block in blocks if block.startswith("```mermaid"))
    assert picture.splitlines()[2:7] == [
        '  n0["search (added)"]:::added',
        '  n1["web"]',
        '  n2["orders"]',
        "  n1 == added ==> n0",
        "  n0 == added ==> n2",
    ]
    (table,) = (block for block in blocks if block.startswith("| Flow"))
    assert table.startswith("| Flow | SLO | Availability |")
    assert "| buy | 99.5% → 99% |" in table


@pytest.mark.tier("ci")
def test_the_comment_has_no_row_or_picture_that_says_nothing(archlint):
    change(("buy", "purchase"))
    text = comment(archlint)
    assert "Renamed: flow 'buy' is now 'purchase'" in text
    assert "| Flow" not in text
    assert "mermaid" not in text


@pytest.mark.tier("ci")
def test_a_change_of_500_edits_fits_a_comment(archlint):
    services = "".join(
        f"  a-service-with-a-long-name-{number}: {{replicas: 1, tier: critical, calls: [{{to: cards, access: write, "
        "retries: 3, idempotency: none, timeout: none}]}\n"
        for number in range(300)
    )
    change(("  mailer:", f"{services}  mailer:"))
    text = comment(archlint)
    assert len(text) < 65_000
    assert "300 services and 300 calls added" in text
    assert len([line for line in text.splitlines() if line.startswith("  n") and "==>" not in line]) == 12
    assert text.endswith("</sub>\n\n</details>\n")
