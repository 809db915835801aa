"""Each citation and each run has a step budget, after which a value is only watched and the report says so."""

import gc
import json

import pytest

from archlint.source_code import budget
from archlint.source_code.budget import RunBudget, limited_to, spend
from archlint.source_code.syntax.nodes import UnverifiableError
from archlint.source_code.tracing.trace import CodeTrace
from tests.support.code_edits import READERS, query_at, verifier_for
from tests.support.gate.cited_code import outcome, start
from tests.support.gate.one_call import manifest_citing
from tests.support.gate.repository import commit, edit


def spend_in_parts(parts):
    """Return how many parts of 60 steps fail, if each may take 50."""
    failures = 0
    for _ in range(parts):
        try:
            with limited_to(50):
                spend(60)
        except UnverifiableError:
            failures += 1
    return failures


def test_an_inner_limit_counts_towards_the_outer_one():
    with limited_to(200):
        assert spend_in_parts(3) == 3
    with pytest.raises(UnverifiableError), limited_to(200):
        spend_in_parts(4)


def test_old_traces_are_freed_without_the_collector(monkeypatch):
    def traces():
        return sum(isinstance(found, CodeTrace) for found in gc.get_objects())

    monkeypatch.setattr(budget, "_KEPT_STEPS", 0)
    files = {"a.py": "def pay(order):\n    post(u, idempotency_key=order.id)\n"}
    run = RunBudget()
    gc.disable()
    try:
        counts = []
        for _ in range(5):
            with run.for_one_citation():
                assert verifier_for(files, files).read(query_at(files, "a.py:2", READERS["key"]))
            counts.append(traces())
    finally:
        gc.enable()
    assert counts[-1] <= counts[1]


@pytest.mark.tier("ci")
@pytest.mark.usefixtures("repository")
@pytest.mark.parametrize(("limit", "verified"), [("CITATION_STEPS", 0), ("RUN_STEPS", 1)])
def test_a_value_beyond_the_budget_is_watched(archlint, monkeypatch, limit, verified):
    start()
    monkeypatch.setattr(budget, limit, 5)
    report = json.loads(archlint("check", "--format", "json").out)
    assert report["cited_values"]["verified"] == verified
    assert ["step" in value["reason"] for value in report["watched_values"]] == [True] * (4 - verified)
    edit("pay.py", "order.total", "order.sum")
    assert outcome(archlint) == {"changed"}
    assert "step" in archlint("check", "--new-since", "HEAD").out


NESTINGS = {
    "blocks": ("{", "}"),
    "branches": ("if (a) {", "}"),
    "calls": ("f(", ")"),
    "classes": ("class A { b() {", "}}"),
}


@pytest.mark.tier("ci", one_in=2)
@pytest.mark.usefixtures("repository")
@pytest.mark.parametrize("is_inside", [False, True])
@pytest.mark.parametrize("nesting", NESTINGS)
def test_deep_nesting_neither_crashes_nor_hides_a_cut(archlint, nesting, is_inside):
    opening, closing = NESTINGS[nesting]
    deep = f"{opening}\n" * 1200 + f"{closing}\n" * 1200
    code = "function pay(key) {\n  post(url, {idempotencyKey: key});\n" + (
        f"{deep}}}\n" if is_inside else f"}}\n{deep}"
    )
    commit({"pay.js": code, "archlint.yaml": manifest_citing("idempotency: {key: id}", "pay.js:2")})
    assert archlint("check", "--fix").code in (0, 1)
    edit("pay.js", ", {idempotencyKey: key}", "")
    assert outcome(archlint)
