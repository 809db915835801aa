"""Arithmetic with `none` or a division by zero fails a built-in check. `none` still ends a plugin's check quietly."""

import ast
import json
from pathlib import Path

import pytest

from archlint.analysis.values import unless_undecided
from archlint.checks.capabilities import service_levels
from archlint.checks.laws.load import littles_law
from archlint.engine.running.outcomes import Outcomes
from archlint.engine.running.visiting import SubjectGroups, Visit
from archlint.manifest.absent import AbsentOperand
from archlint.manifest.loading import load
from archlint.plugin import NONE, WARNING, Check, NotApplicable, Unknown, given
from archlint.system.workspace import link

ROOT = Path(__file__).resolve().parents[3]
HEAD = "archlint: 1\nsystem: {name: shop}\n"


def not_applicable():
    raise NotApplicable


@pytest.mark.parametrize("in_applies", [False, True])
@pytest.mark.parametrize(
    ("compute", "fails_built_in", "fails_plugin"),
    [
        (lambda: NONE * 2, True, False),
        (lambda: given(NONE), True, False),
        (lambda: 1 / 0, True, True),
        (not_applicable, False, False),
    ],
)
def test_which_exceptions_fail_a_check(compute, fails_built_in, fails_plugin, in_applies):
    (system,) = link([load(HEAD.encode(), "a.yaml")]).systems.values()

    def fails(module):
        check = Check(
            code="ACM001",
            name="computes",
            severity=WARNING,
            subject="System",
            function=lambda subject, analyses: compute(),
            applies=(lambda subject: compute()) if in_applies else None,
            module=module,
        )
        visit = Visit(check, None, None, Outcomes())
        visit.all(SubjectGroups([system], [check]))
        return bool(visit.failure)

    assert (fails("archlint.checks.example"), fails("acme")) == (fails_built_in, fails_plugin)


def test_none_is_no_failure_of_a_custom_rule(archlint, tmp_path):
    rule = {"code": "ACM001", "name": "slow", "select": "Call", "condition": "call.pool.size * 2 < 9", "message": "big"}
    rules = tmp_path / "rules.yaml"
    rules.write_text(json.dumps({"rules": [rule]}), encoding="utf-8")
    manifest = HEAD + "services: {web: {calls: [{to: api, pool: none}]}, api: {}}"
    result = archlint("check", "-", "--rules", rules, "--select", "ACM001", "--format", "json", stdin=manifest.encode())
    assert (result.code, [finding["code"] for finding in json.loads(result.out)["findings"]]) == (0, ["ACM001"])


def test_a_failed_requirement_hides_no_other(archlint, monkeypatch):
    monkeypatch.setattr(service_levels, "high_availability", lambda *arguments: NONE * 2)
    manifest = """
services: {profile: {calls: [{to: accounts, access: write}, {to: accounts, access: read}]}}
datastores: {accounts: {nodes: 3, replication: {mode: async, lag_p99: 800ms}, reads_from: replicas}}
flows: {edit: {entry: profile, requires: [HighAvailability, ReadYourWrites]}}
"""
    result = archlint("check", "-", "--select", "CAP010", "--format", "json", stdin=(HEAD + manifest).encode())
    assert (result.code, [finding["code"] for finding in json.loads(result.out)["findings"]]) == (3, ["CAP010"])


@pytest.mark.tier("ci")
def test_headroom_reports_a_failed_check(archlint, monkeypatch):
    manifest = ROOT / "fixtures" / "checks" / "LAW020" / "risky.yaml"
    assert archlint("headroom", manifest).code == 0
    monkeypatch.setattr(littles_law, "need", lambda *arguments: NONE * 2)
    result = archlint("headroom", manifest, "--format", "json")
    answer = json.loads(result.out)
    assert "LAW020" in [fault["name"] for fault in answer["faults"]]
    assert answer["not_compared"]
    assert [archlint(command, manifest).code for command in ("headroom", "cost", "graph", "report")] == [3] * 4


def test_a_block_that_may_be_undecided_still_fails_on_none():
    with unless_undecided():
        raise NotApplicable
    with unless_undecided():
        raise Unknown("load")
    with pytest.raises(AbsentOperand), unless_undecided():
        float(NONE)


def swallows_none(node):
    if isinstance(node, ast.Try):
        caught = " ".join(ast.unparse(handler.type) for handler in node.handlers)
        before, found, _ = caught.partition("NotApplicable")
        return bool(found) and "AbsentOperand" not in before
    return isinstance(node, ast.withitem) and "NotApplicable" in ast.unparse(node)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("folder", ["checks", "archlint/analysis", "archlint/queries"])
def test_no_handler_of_not_applicable_swallows_none(folder):
    texts = {file: file.read_text(encoding="utf-8") for file in (ROOT / folder).rglob("*.py")}
    trees = {file: ast.parse(text) for file, text in texts.items() if "NotApplicable" in text}
    assert [file for file, tree in trees.items() if any(map(swallows_none, ast.walk(tree)))] == []
