"""The gate's terminal report and comment have one block per edit."""

from __future__ import annotations

import json

import pytest

from archlint.cli.overwrite_guard.old_reports import is_report
from tests.support.gate.by_edit import (
    ALLOW,
    GATE,
    LIBRARY,
    MANIFEST,
    TWO_WRITERS,
    blocks_in,
    comments_in,
    paste_comments,
)
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import FILES
from tests.support.gate.shop import CHART, LIVE, SOUND

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

SALES = """\
archlint: 1
system: {name: sales, owner: sales-team}
flows:
  buy: {entry: till, peak: 60/s, slo: 99.9%}
services:
  till: {replicas: 3, publishes: [{to: bus/sold, rate: 60/s}]}
  prices: {replicas: 3}
brokers:
  bus:
    technology: kafka
    topics:
      sold:
        partitions: 12
        partition_key: sale_id
"""
DEPOT = """\
archlint: 1
system: {name: depot, owner: depot-team}
flows:
  quote: {entry: front, peak: 5/s, slo: 99.9%}
  track: {entry: front, peak: 5/s, slo: 99.9%}
services:
  front: {replicas: 3, calls: [{to: sales/prices, in: [quote], access: read, timeout: 1s}]}
  packer: {replicas: 12, consumes: [{from: sales/bus/sold, per_instance: 10/s}]}
"""
HOT_KEY = ("partition_key: sale_id", "partition_key: {name: branch, cardinality: 3, hottest: 60%}")


@pytest.fixture
def report(archlint):
    def run(*options: str, format: str = "text") -> str:
        text = archlint(*GATE, ALLOW, "--format", format, *options).out
        assert is_report(text, format), text
        return text

    return run


def library_with(*edits: tuple[str, str], base: str = LIBRARY) -> None:
    commit({MANIFEST: base})
    for old, new in edits:
        edit(MANIFEST, old, new)


def remedies(report) -> dict[str, str]:
    findings = json.loads(report(format="json"))["findings"]
    members = (member for finding in findings for member in (finding, *finding.get("repeats", ())))
    return {member["code"]: member["remedy"] for member in members if not member["suppressed"]}


def test_one_edit_is_one_block_with_its_most_direct_consequence_first(report):
    library_with(("replicas: 6", "replicas: 1"))
    text = report()
    (block,) = blocks_in(text)
    assert block.startswith("archlint.yaml:8: Blocked: `replicas` on 'desk' changes from 6 to 1 ")
    assert block.index("[LAW130]") < block.index("[LAW120]") < block.index("[LAW024]") < block.index("Revert to `6`")
    assert text.splitlines()[-1].startswith("Failed: 1 blocking edit since HEAD.")
    assert "Weakened" not in text


def test_the_comment_has_the_same_block_and_folds_the_other_fixes(report):
    library_with(("replicas: 6", "replicas: 1"))
    visible, _, folded = report(format="markdown").partition("<details>")
    heading, _, block = visible.partition("\n\n")
    assert heading == "### archlint: failed, 1 blocking edit"
    plain = block.replace("\\", "").replace("**", "").replace("`archlint.yaml:8`", "archlint.yaml:8")
    assert [word for word in plain.split() if word != "-"] == blocks_in(report())[0].split()
    assert "bulkhead" in folded
    assert "bulkhead" in report(format="full")


@pytest.mark.parametrize(
    ("change", "heading"),
    [
        (("pool: 10", "pool: 50"), "`pool` on 'desk' -> 'loans' changes from 10 to 50"),
        (("per_replica: 80/s,", "per_replica: 20/s,"), "`capacity.per_replica` on 'desk' changes from 80/s to 20/s"),
        (("pool: 10", "pool: 10, retries: 3, idempotency: none"), "`retries` on 'desk' -> 'loans' is set to 3"),
        (
            ("    failover: {automatic: true, time: 30s}\n", "    failover: none\n"),
            "`failover` on 'loans' changes from",
        ),
        (("    backup: {every: 1d, point_in_time: 5m, retention: 14d}\n", ""), "`backup` on 'loans' is no longer set"),
        (("desk, peak: 200/s", "desk, peak: 900/s"), "`peak` on flow 'borrow' changes from 200/s to 900/s"),
    ],
)
def test_the_heading_has_the_key_as_written_and_the_printed_comment_accepts_the_edit(archlint, report, change, heading):
    library_with(change)
    text = report()
    (block,) = blocks_in(text)
    assert f"Blocked: {heading}" in block
    assert len(comments_in(text)) == 1
    paste_comments(text)
    assert archlint(*GATE, ALLOW).code == 0


def test_independent_edits_have_their_own_blocks(archlint, report):
    library_with(("replicas: 5", "replicas: 1"), ("pool: 10", "pool: 50"))
    text = report()
    assert sorted(block.split(": ")[0] for block in blocks_in(text)) == ["archlint.yaml:12", "archlint.yaml:14"]
    assert "Failed: 2 blocking edits" in text
    paste_comments(text)
    assert archlint(*GATE, ALLOW).code == 0


def test_adjacent_edits_that_weaken_the_same_component_are_one_block(report):
    library_with(
        ("nodes: 2\n    zones: [a, b]\n    failover: {automatic: true, time: 30s}", "nodes: 1\n    zones: [a]")
    )
    text = report()
    (block,) = blocks_in(text)
    assert "(also edited: `failover`, `zones`)" in block
    assert "Fix: Revert these edits." in block
    assert "Not blocking" not in text


def test_two_causes_on_one_line_are_both_named(report):
    library_with(("timeout: 300ms, required: false", "timeout: 2s, required: false, per_request: 2"))
    (block,) = blocks_in(report())
    assert "`timeout`" in block.partition("[LAW")[0]
    assert "`per_request`" in block.partition("[LAW")[0]


def test_a_harmless_neighbour_is_not_reverted(report):
    library_with(("postgresql@16\n    nodes: 2", "postgresql@17\n    nodes: 1"), ("[a, b]", "[a]"))
    assert "technology" not in blocks_in(report())[0]


@pytest.mark.parametrize(
    "change",
    [
        ("desk, peak: 200/s", "desk, peak: 900/s"),
        ("per_replica: 80/s,", "per_replica: 20/s,"),
    ],
)
@pytest.mark.parametrize("format", ["text", "markdown", "full", "json"])
def test_a_load_or_a_measurement_is_never_reverted(report, change, format):
    library_with(change)
    text = report(format=format)
    assert "LAW130" in text
    assert "revert" not in text.lower()


def test_a_measured_value_that_overloads_another_team_is_never_reverted(report):
    sales = SALES.replace("prices: {replicas: 3}", "prices: {replicas: 3, capacity: {per_replica: 1/s}}")
    commit({"sales/archlint.yaml": sales, "depot/archlint.yaml": DEPOT.replace("1s}]", "1s, share: 5%}]")})
    edit("depot/archlint.yaml", "5%}]", """100%}], origins: {"calls[sales/prices].share": "measured 2026-12-01"}""")
    text = report(format="full")
    assert "LAW130" in text
    assert "revert" not in text.lower()


def test_a_trial_run_shows_the_block_without_saying_that_it_blocks(archlint):
    library_with(("replicas: 6", "replicas: 1"))
    result = archlint(*GATE, "--exit-zero")
    assert result.out.startswith("archlint.yaml:8: Risk: `replicas` on 'desk'")
    assert (result.code, "Fix: Revert" in result.out, "blocking edit" in result.out) == (0, True, False)


def test_an_irreversible_fix_has_a_reversible_one_beside_it(report):
    worker = "  packer: {replicas: 12, consumes: [{from: bus/sold, per_instance: 10/s}]}\n"
    library_with(("rate: 60/s", "rate: 400/s"), base=SALES.replace("brokers:", f"{worker}brokers:"))
    (block,) = blocks_in(report())
    assert block.index("can't be undone") < block.index(" Or ") < block.index("`max_lag`")


def test_a_caution_about_the_edit_is_in_its_block_once(report):
    library_with(HOT_KEY, base=SALES)
    text = report()
    assert text.count("can overtake") == blocks_in(text)[0].count("can overtake") == 1


def test_rates_in_one_message_have_one_unit(report):
    worker = "  packer: {replicas: 4, consumes: [{from: bus/sold, per_instance: 10/s}]}\n"
    base = SALES.replace("brokers:", f"{worker}brokers:").replace("60/s", "20/s").replace("12\n", "6\n")
    library_with(("sale_id", "{name: branch, cardinality: 4, hottest: 70%}"), base=base)
    # The hottest key's 14/s, and a quarter of the other 6/s.
    assert "15.5 messages/s (155% of 10/s)" in blocks_in(report())[0]


def test_advice_is_one_line_and_follows_the_blocked_edits(report):
    library_with(("pool: 10", "pool: 50"))
    passed = " ".join(report("--block", "CORE").split())
    assert passed.startswith("archlint.yaml:12: Advice: `pool` on 'desk' -> 'loans' changes from 10 to 50: ")
    assert "Fix:" not in passed
    edit(MANIFEST, "replicas: 5", "replicas: 1")
    failed = report("--block", "CORE")
    assert failed.index(": Blocked:") < failed.index("\nNot blocking\n") < failed.index(": Advice:")
    assert "Failed: 1 blocking edit" in failed


def test_a_fix_goes_to_the_team_that_owns_its_line(report):
    commit({"sales/archlint.yaml": SALES, "depot/archlint.yaml": DEPOT})
    edit("sales/archlint.yaml", *HOT_KEY)
    (block,) = blocks_in(report())
    assert "Affects 'depot' (owner: depot-team), and the 'sales/buy' flow." in block
    assert "Revert to `sale_id`" in block
    fixes = remedies(report)
    assert fixes["LAW080"].startswith("Use a more granular key")
    assert "Ask the owner (depot-team) for the change in 'depot'" in fixes["LAW080"]
    assert fixes["LAW133"].startswith("Revert `partition_key` to sale_id. Or partition messages")


def test_only_the_flows_that_reach_a_component_are_affected(report):
    commit({"sales/archlint.yaml": SALES, "depot/archlint.yaml": DEPOT})
    edit("sales/archlint.yaml", "prices: {replicas: 3}", "prices: {replicas: 1}")
    text = report(format="json")
    assert "This affects the 'depot/quote' flow in 'depot'" in text
    assert "'depot/track'" not in "".join(finding["message"] for finding in json.loads(text)["findings"])


def test_a_flow_that_reads_a_datastore_through_another_team_is_affected(report):
    prices = "prices: {replicas: 3, calls: [{to: tariffs, access: read, timeout: 100ms}]}"
    tariffs = "datastores:\n  tariffs: {nodes: 3, failover: {automatic: true, time: 10s}}\n"
    sales = SALES.replace("prices: {replicas: 3}", prices) + tariffs
    commit({"sales/archlint.yaml": sales, "depot/archlint.yaml": DEPOT})
    edit("sales/archlint.yaml", "nodes: 3", "nodes: 1")
    assert "Affects 'depot' (owner: depot-team), and the 'depot/quote' flow." in blocks_in(report())[0]


def test_a_chart_value_has_its_full_path_in_every_format(report):
    template = CHART["chart/templates/web.yaml"].replace(".Values.replicaCount", ".Values.web.scale.count")
    values = "image: shop/web:1\nweb:\n  scale:\n    count: 6\n"
    commit(CHART | {MANIFEST: LIVE, "chart/values.yaml": values, "chart/templates/web.yaml": template})
    edit("chart/values.yaml", "count: 6", "count: 1")
    assert blocks_in(report())[0].startswith("chart/values.yaml:4: Blocked: `web.scale.count` changes from 6 to 1 ")
    assert all("web.scale.count was 6" in report(format=format) for format in ("full", "github", "gitlab"))


def test_a_new_override_is_reverted_by_the_key_that_its_author_wrote(report):
    template = CHART["chart/templates/web.yaml"].replace(
        "  selector:", "  strategy: {type: {{ .Values.how }}}\n  selector:"
    )
    values = CHART["chart/values.yaml"] + "how: RollingUpdate\n"
    files = {"chart/values.yaml": values, "chart/values-prod.yaml": "replicaCount: 6\n"}
    commit(CHART | files | {MANIFEST: LIVE, "chart/templates/web.yaml": template})
    write({"chart/values-prod.yaml": "replicaCount: 6\nhow: Recreate\n"})
    (block,) = blocks_in(report())
    assert block.startswith("chart/values-prod.yaml:2: Blocked: `how` ")
    assert "Fix: Revert the edit." in block


def test_the_printed_moved_block_repairs_a_rename(archlint, report):
    commit({"main.tf": SOUND.replace("  deletion_protection     = true\n", "")})
    edit("main.tf", '"orders"', '"sales"')
    lines = report(*FILES).splitlines()
    start = lines.index("    moved {")
    write({"moved.tf": "\n".join(lines[start : start + 4]) + "\n"})
    assert archlint(*GATE, *FILES).code == 0


@pytest.mark.parametrize("format", ["text", "markdown"])
def test_a_heading_shows_no_secret(report, format):
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: web}\nstringData:\n  pin: '4711'\n"
    template = CHART["chart/templates/web.yaml"].replace(
        "{{ .Values.replicaCount }}", "{{ if .Values.token }}6{{ else }}1{{ end }}"
    )
    values = "image: shop/web:1\ntoken: hunter2hunter2\n"
    files = {"chart/values.yaml": values, "chart/templates/web.yaml": template, "chart/templates/secret.yaml": secret}
    commit(CHART | {MANIFEST: LIVE} | files)
    edit("chart/values.yaml", "hunter2hunter2", '""')
    text = report(format=format)
    assert "Blocked: `token` " in text
    assert "hunter2" not in text


def test_a_users_text_in_a_heading_stays_text(report):
    hostile = "'<img src=x> **b** @all'"
    library_with(("partition_key: sale_id", f"partition_key: {{name: {hostile}, cardinality: 3}}"), base=SALES)
    heading = report(format="markdown").split("\n\n")[1].splitlines()[0]
    assert "Blocked: `partition_key`" in heading
    assert not any(markup in heading for markup in ("<img", "**b", "@all"))


def test_a_new_service_is_not_blamed_on_the_key_that_its_neighbour_lost(report):
    start = "services:\n  db:\n    image: postgres:16\n    restart: always\n"
    commit({"compose.prod.yaml": start + "    volumes:\n      - data:/var/lib/postgresql/data\nvolumes: {data: {}}\n"})
    write({"compose.prod.yaml": start + "  docs:\n    image: mongo:7\n    restart: always\nvolumes: {data: {}}\n"})
    (block,) = (block for block in blocks_in(report(*FILES)) if "'docs' has no persistent volume" in block)
    assert "Blocked: `services.docs` is added" in block
    assert "Revert" not in block


def test_a_long_fix_is_offered_if_no_other_keeps_the_edit(report):
    library_with(("attempts: 1", "attempts: 3, backoff: exponential, base: 100ms, jitter: full"), base=TWO_WRITERS)
    (block,) = blocks_in(report())
    assert block.index("Fix: Revert") < block.index("`idempotency: {key: request_id}`")


def test_no_revert_undoes_what_the_fix_for_a_higher_load_needs(report):
    library_with(("desk, peak: 200/s", "desk, peak: 2400/s"), ("replicas: 6", "replicas: 25"))
    blocks = blocks_in(report())
    (for_load,) = (block for block in blocks if "Blocked: `peak`" in block)
    (for_replicas,) = (block for block in blocks if "Blocked: `replicas`" in block)
    assert "replicas of 'desk'" in for_load
    assert "Revert" not in for_replicas
    assert "`pool.size`" in for_replicas


def test_a_key_of_a_new_top_level_section_is_named(report):
    commit({MANIFEST: "archlint: 1\nsystem: {name: library}\n"})
    write({MANIFEST: LIBRARY + "operations: {monitoring: {signals: [latency]}}\n"})
    assert "Blocked: `monitoring` on 'operations' " in report("--fail-on", "info")
