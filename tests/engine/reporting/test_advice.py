"""With `--block`, all checks run, but only the selected ones and manifest errors can fail the run."""

import json
from pathlib import Path

import jsonschema
import pytest

from archlint.cli.overwrite_guard.old_reports import is_report
from archlint.report import FORMATS
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.shop import CHART
from tests.support.paths import ROOT

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

MANIFEST = """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 100/s, slo: 99.9%}
services:
  web:
    replicas: 3
    calls:
      - {to: cards, access: write, timeout: 2s}
      - {to: legacy, access: read, timeout: 1s}
  legacy: {replicas: 1}  # an existing core risk
externals:
  cards: {}
"""
NO_TIMEOUT = ("timeout: 1s", "timeout: none")
ONE_REPLICA = ("replicas: 3", "replicas: 1")
GATE = ("check", "--new-since", "HEAD", "--fail-on", "warning", "--allow-new-ignores")
CORE = ("--block", "CORE")


def change(*edits, base=MANIFEST, configuration=None):
    commit({"archlint.yaml": base} | ({"archlint.toml": configuration} if configuration else {}))
    for old, new in edits:
        edit("archlint.yaml", old, new)


def outcome(archlint, *arguments):
    """Return the exit code, and whether each code with a shown warning or error is advice."""
    result = archlint(*arguments, "--format", "json")
    shown = [found for found in json.loads(result.out)["findings"] if not found["suppressed"]]
    return result.code, {found["code"]: found.get("advice", False) for found in shown if found["severity"] != "info"}


@pytest.mark.parametrize(
    ("edits", "options", "expected"),
    [
        ([NO_TIMEOUT], (), (1, {"PRM092": False})),
        ([NO_TIMEOUT], CORE, (0, {"PRM092": True})),
        ([NO_TIMEOUT, ONE_REPLICA], CORE, (1, {"PRM092": True, "LAW120": False})),
        ([NO_TIMEOUT], ("--block", "CORE,no-timeout"), (1, {"PRM092": False})),
        ([NO_TIMEOUT], (*CORE, "--block", "PRM"), (1, {"PRM092": False})),
        ([NO_TIMEOUT], ("--block", "ALL"), (1, {"PRM092": False})),
        ([ONE_REPLICA], (*CORE, "--fail-on", "error"), (0, {"LAW120": False})),
        ([ONE_REPLICA], (*CORE, "--exit-zero"), (0, {"LAW120": False})),
        ([("to: cards", "to: nothing")], ("--block", "KUB"), (1, {"MAN004": False})),
    ],
)
def test_only_selected_findings_fail_the_gate(archlint, edits, options, expected):
    change(*edits)
    assert outcome(archlint, *GATE, *options) == expected


def test_an_audit_has_the_same_findings_with_and_without_block(archlint):
    change(NO_TIMEOUT, ("legacy: {replicas: 1}", "legacy: {replicas: 3}"))
    assert outcome(archlint, "check", "--fail-on", "warning") == (1, {"PRM092": False})
    assert outcome(archlint, "check", "--fail-on", "warning", *CORE) == (0, {"PRM092": True})


@pytest.mark.parametrize("format", sorted(FORMATS))
def test_each_format_marks_advice(archlint, format):
    change(NO_TIMEOUT)
    result = archlint(*GATE, *CORE, "--format", format)
    assert result.code == 0
    assert "advice" in result.out.lower()
    assert "ignore[PRM092" not in result.out
    assert is_report(result.out, format)


def test_the_verdict_counts_blocking_edits_and_these_come_first(archlint):
    change(NO_TIMEOUT, ONE_REPLICA, ("replicas: 1\n", "replicas: 1\n    capacity: {per_replica: 50/s}\n"))
    text = archlint(*GATE, *CORE).out
    comment = archlint(*GATE, *CORE, "--format", "markdown").out
    report = json.loads(archlint(*GATE, *CORE, "--format", "json").out)
    jsonschema.validate(report, json.loads((ROOT / "schemas/report.schema.json").read_text(encoding="utf-8")))
    assert report["summary"]["advice"] == 1
    assert "1 blocking edit" in text.splitlines()[-1]
    assert "1 blocking edit" in comment.splitlines()[0]
    assert text.index("LAW120") < text.index("PRM092")
    assert comment.index("LAW120") < comment.index(": Advice: ") < comment.index("PRM092")


def test_the_printed_ignore_unblocks_and_leaves_the_advice(archlint):
    change(NO_TIMEOUT, ("replicas: 3", "replicas: 1  # archlint: ignore[LAW120] it restarts quickly"))
    assert outcome(archlint, *GATE, *CORE) == (0, {"PRM092": True})


# A finding that is shown in place of a selected one.

GUARANTEE = ("slo: 99.9%", "slo: 99.9%, requires: [ExactlyOnceEffect]")
UNSAFE_RETRY = ("timeout: 2s", "timeout: 2s, retries: {attempts: 2, backoff: exponential}, idempotency: none")


def test_a_subsumed_core_risk_still_blocks(archlint):
    change(UNSAFE_RETRY, base=MANIFEST.replace(*GUARANTEE))
    assert outcome(archlint, *GATE, *CORE) == (1, {"CAP010": False})
    assert outcome(archlint, *GATE, "--block", "KUB") == (0, {"CAP010": True})
    assert outcome(archlint, "check", "--block", "PRM070")[0] == 1


def test_a_subsumed_core_risk_that_is_not_new_does_not_block(archlint):
    change(GUARANTEE, base=MANIFEST.replace(*UNSAFE_RETRY))
    # Without `--allow-new-ignores`, declaring the guarantee counts as a change.
    assert outcome(archlint, *GATE[:-1], *CORE) == (0, {"CAP010": True})


def test_a_weakening_blocks_even_if_an_unselected_check_reports_its_edit(archlint):
    commit(CHART)
    edit("chart/templates/web.yaml", "  selector:", "  strategy: {type: RollingUpdate}\n  selector:")
    commit({})
    edit("chart/templates/web.yaml", "RollingUpdate", "Recreate")
    gate = (*GATE, "--from", "auto", "--objective", "99.9%")
    assert outcome(archlint, *gate, "--select", "CORE") == (1, {"CHG007": False})
    assert outcome(archlint, *gate, *CORE) == (1, {"OPS092": False})
    assert outcome(archlint, *gate, "--block", "LAW") == (0, {"OPS092": True})


# The configuration.


def test_the_key_comes_from_the_base_commit(archlint):
    change(NO_TIMEOUT)
    write({"archlint.toml": 'block = ["CORE"]\n'})
    result = archlint(*GATE, "--format", "json")
    assert result.code == 1
    assert len(json.loads(result.out)["since"]["switched_off"]) == 1


@pytest.mark.parametrize(("head", "is_listed"), [("", False), ('block = ["ALL"]', False), ('block = ["KUB"]', True)])
def test_only_a_narrower_key_is_listed(archlint, head, is_listed):
    change(NO_TIMEOUT, configuration='block = ["CORE"]\n')
    write({"archlint.toml": head})
    result = archlint(*GATE, "--format", "json")
    assert result.code == 0
    assert bool(json.loads(result.out)["since"]["switched_off"]) == is_listed


def test_the_option_replaces_the_key(archlint):
    change(NO_TIMEOUT, configuration='block = ["CORE"]\n')
    assert archlint(*GATE, "--block", "PRM092").code == 1


@pytest.mark.parametrize("broken", ["selct = []", 'block = ["CORR"]'])
def test_repairing_the_configuration_cannot_narrow_the_key(archlint, broken):
    change(ONE_REPLICA, configuration=broken)
    write({"archlint.toml": 'block = ["KUB"]\n'})
    assert archlint(*GATE).code == 1


@pytest.mark.parametrize("selectors", ["", ",", "core", "LAW999"])
def test_an_invalid_option_is_a_usage_error_even_for_an_unrelated_change(archlint, selectors):
    change()
    write({"README.md": "Hello.\n"})
    assert archlint(*GATE, "--block", selectors).code == 2


@pytest.mark.parametrize("value", ["[]", '["CORR"]', '"CORE"'])
def test_an_invalid_key_is_reported_at_its_line(archlint, value):
    write({"archlint.yaml": MANIFEST, "archlint.toml": f"block = {value}\n"})
    result = archlint("check")
    assert result.code == 2
    assert "archlint.toml:1:" in result.err


def test_unchecked_files_keep_their_exit_code(archlint):
    change()
    write(CHART)
    assert archlint(*GATE, *CORE).code == 0
    assert archlint(*GATE, *CORE, "--fail-on-not-judged").code == 1


@pytest.mark.parametrize(("core", "exit_code"), [("true", 1), ("false", 0)])
def test_a_custom_rule_can_join_core(archlint, core, exit_code):
    rule = f"code: COR101, name: big, select: Service, condition: instances.least < 8, message: big, core: {core}"
    Path("rules.yaml").write_text(f"rules: [{{{rule}}}]", encoding="utf-8")
    change(("replicas: 3", "replicas: 8"), configuration='rules = "rules.yaml"\n')
    assert archlint(*GATE, *CORE).code == exit_code
    assert archlint(*GATE, "--block", "COR").code == 1
