"""Checks and answers ask the models for what these own. They do not read its fields and decide again."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]

OWNED = {
    "access": "Call.reads, writes, may_read, may_write",
    "only_in": "requests.units",
    "hard": "Dependency.fails_requests, or RequestGraph",
    "per_try_timeout": "Call.timeout, timeout_field, total_timeout",
    "factor": "replication.counts.replication_of, copies_of",
    "reserve": "limits.connections.connection_limit",
    "stage": "requests.kinds.stages",
    "adaptive_concurrency": "load.mitigations.adapts, limits_calls",
    "bulkhead": "load.mitigations.limits_calls, limit_in_flight",
    "load_shedding": "load.mitigations.sheds_load, refuses_excess",
}
"""Each field with what to ask in its place."""

EXCEPTIONS = {
    ("archlint/queries/obligations/safeguards.py", "access"): "means `operations.access`, another field",
    ("archlint/queries/obligations/blocks.py", "bulkhead"): "lists the controls that must be proven",
    ("checks/laws/failures/zone_loss.py", "load_shedding"): "asks which requests are shed, and for the test of that",
    ("checks/laws/load/concurrency.py", "bulkhead"): "advises its size",
    ("checks/manifest/contradictions.py", "factor"): "compares it with `nodes`",
    ("checks/manifest/contradictions.py", "reserve"): "compares it with `max`",
    ("checks/manifest/contradictions.py", "per_try_timeout"): "compares it with `timeout`",
    ("checks/patterns/parallel_work.py", "bulkhead"): "reports one that is too large",
    ("checks/primitives/bulkheads.py", "bulkhead"): "reports one that is too small",
    ("checks/primitives/rate_limits.py", "load_shedding"): "reports `none`",
    ("checks/primitives/side_effects.py", "stage"): "asks for the order of two calls",
}
"""Modules whose subject is the field itself. This list may only shrink."""


def fields_read(source: str) -> Iterator[str]:
    """As attributes of a `spec`, and as routes that `stated` or `getattr` follow in one."""
    if not any(field in source for field in OWNED):
        return
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Attribute):
            if node.attr not in OWNED:
                continue
            if node.attr in ("hard", "only_in", "per_try_timeout") or ast.unparse(node.value).endswith("spec"):
                yield node.attr
        elif (
            isinstance(node, ast.Call) and getattr(node.func, "id", "") in ("stated", "getattr") and len(node.args) > 1
        ):
            route = node.args[1]
            if ast.unparse(node.args[0]).endswith("spec") and isinstance(route, ast.Constant):
                yield from route.value.split(".")


@pytest.mark.tier("ci")
def test_only_the_exceptions_read_a_field_that_a_model_owns() -> None:
    files = [file for folder in ("checks", "archlint/queries") for file in (ROOT / folder).rglob("*.py")]
    found = {
        (file.relative_to(ROOT).as_posix(), field)
        for file in files
        for field in fields_read(file.read_text(encoding="utf-8"))
        if field in OWNED
    }
    assert [f"{file} reads {field}: ask {OWNED[field]}" for file, field in sorted(found - EXCEPTIONS.keys())] == []
    assert EXCEPTIONS.keys() - found == set(), "remove these exceptions"


@pytest.mark.parametrize(
    "code",
    ['call.spec.access == "read"', "spec.only_in", "edge.hard", 'stated(call.spec, "retries.per_try_timeout")'],
)
def test_each_way_to_read_one_is_seen(code: str) -> None:
    assert OWNED.keys() & set(fields_read(code))
