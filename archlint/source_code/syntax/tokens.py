"""Compares code by the tokens of its syntax tree, in which formatting and comments don't show."""

from __future__ import annotations

from collections.abc import Container, Hashable, Iterable, Iterator, Sequence
from itertools import pairwise

lazy from tree_sitter import Node

from archlint.source_code.syntax.lowering import WITH_STATEMENTS, Lowering, text_of

_PUNCTUATION = frozenset({",", ";", "(", ")", "{", "}", "\n", "line_continuation"})
_OPTIONAL_WRAPPERS = ("parenthesized_", "formal_parameters", "required_parameter")
"""Formatters add and remove the brackets of `(a + b)`, and of `(x) => x`."""


def token_hashes(root: Node, lowering: Lowering) -> dict[int, int]:
    """Return a hash of the tokens and the structure of each node in a tree, by the node's ID."""
    nodes = [root]
    parts_of = []
    for raw in nodes:
        is_leaf = lowering.role(raw) == "fragment" or not raw.child_count
        parts = None if is_leaf else list(filter(_has_meaning, raw.children))
        parts_of.append(parts)
        nodes += parts or ()
    hashes: dict[int, int] = {}
    for raw, parts in zip(reversed(nodes), reversed(parts_of), strict=True):
        if parts is None:
            hashes[raw.id] = hash(text_of(raw).replace("'", '"').replace('\\"', '"'))
        elif len(parts) == 1 and (lowering.role(raw) == "block" or raw.type.startswith(_OPTIONAL_WRAPPERS)):
            hashes[raw.id] = hashes[parts[0].id]
        else:
            hashes[raw.id] = hash((raw.type, *(hashes[part.id] for part in parts)))
    return hashes


def _has_meaning(raw: Node) -> bool:
    return raw.type not in _PUNCTUATION and "comment" not in raw.type and not is_docstring(raw)


def is_docstring(raw: Node) -> bool:
    return raw.type == "expression_statement" and raw.child_count == 1 and raw.children[0].type == "string"


def statement_hashes(definition: Node, lowering: Lowering, lines: Sequence[int] | None = None) -> Iterator[Hashable]:
    """Yield the hash of each statement, and of each two that follow each other. With `lines`, only of those there."""
    hashes = token_hashes(definition, lowering)
    blocks = [[definition], *_blocks_in(definition, lowering, hashes)]
    statements = [raw for block in blocks for raw in block]
    chosen = {raw.id for raw in (statements if lines is None else _statements_on(lines, statements))}
    for block in blocks:
        yield from (hashes[raw.id] for raw in block if raw.id in chosen)
        yield from ((hashes[a.id], hashes[b.id]) for a, b in pairwise(block) if a.id in chosen and b.id in chosen)


def _blocks_in(definition: Node, lowering: Lowering, hashed: Container[int]) -> Iterator[list[Node]]:
    pending = [definition]
    while pending:
        raw = pending.pop()
        children = [child for child in raw.named_children if child.id in hashed]
        pending += children
        if lowering.role(raw) in WITH_STATEMENTS:
            yield children


def _statements_on(lines: Iterable[int], statements: Sequence[Node]) -> Iterator[Node]:
    """Yield the statements that start on each line, or else the smallest one around it. The first has all others."""
    for line in lines:
        starting = [raw for raw in statements if raw.start_point[0] == line]
        around = (raw for raw in statements if raw.start_point[0] < line <= raw.end_point[0])
        yield from starting or [min(around, key=lambda raw: raw.end_byte - raw.start_byte, default=statements[0])]
