"""Analyses a Celery `retry()` outside `except`, which repeats earlier steps although they have succeeded."""

from __future__ import annotations

import ast
from collections.abc import Iterator


def steps_before(retry: ast.Call, parents: dict[ast.AST, ast.AST]) -> Iterator[ast.stmt]:
    """Yield the statements that run in every attempt, and whose result doesn't affect whether the task retries.

    A retry that depends on the result of a payment may be meant for one that has failed.
    """
    # Walk backwards from the retry, collecting the names that its conditions depend on.
    condition_names: set[str] = set()
    node: ast.AST = retry
    while (parent := parents.get(node)) is not None:
        for statement in reversed(_earlier_siblings(node, parent)):
            feeds_a_condition = bool(condition_names & _names_outside_arguments(statement))
            if feeds_a_condition:
                condition_names |= {name.id for name in ast.walk(statement) if isinstance(name, ast.Name)}
            elif _may_return_or_raise(statement):  # such as `if charge.paid: return`, a condition of all that follows
                condition_names |= _names_outside_arguments(statement)
            else:
                may_be_skipped = any(isinstance(inner, ast.If | ast.For) for inner in ast.walk(statement))
                if not may_be_skipped:
                    yield statement
        # Stop at any other parent, such as the function itself, a loop or an `except` clause.
        if not isinstance(parent, ast.If | ast.With | ast.Try | ast.Raise | ast.Return | ast.Expr):
            return
        if isinstance(parent, ast.If):
            condition_names |= _names_outside_arguments(parent.test)
        node = parent


def _may_return_or_raise(statement: ast.stmt) -> bool:
    return any(isinstance(node, ast.Return | ast.Raise) for node in ast.walk(statement))


def _earlier_siblings(node: ast.AST, parent: ast.AST) -> list[ast.stmt]:
    for _, block in ast.iter_fields(parent):
        if isinstance(node, ast.stmt) and isinstance(block, list) and node in block:
            return block[: block.index(node)]
    return []


def _names_outside_arguments(node: ast.AST) -> set[str]:
    """Return the names that a node reads or sets, without those in the arguments of calls."""
    if isinstance(node, ast.Name):
        return {node.id}
    children = [node.func] if isinstance(node, ast.Call) else ast.iter_child_nodes(node)
    return {name for child in children for name in _names_outside_arguments(child)}
