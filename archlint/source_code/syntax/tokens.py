"""Compares code by its syntax tree, in which formatting and comments don't show."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.source_code.syntax.lowering import Lowering, text_of

if TYPE_CHECKING:
    from tree_sitter import Node

_PUNCTUATION = frozenset({",", ";", "(", ")", "{", "}", "\n", "line_continuation"})
_OPTIONAL_WRAPPERS = ("parenthesized_", "formal_parameters", "required_parameter")
"""Formatters add and remove the brackets of `(a + b)`, and of `(x) => x`."""
_QUOTES = str.maketrans("'", '"')


def tokens_of(nodes: Iterable[Node], lowering: Lowering) -> tuple[str, ...]:
    """Return each node's type and number of parts, and the text of each leaf."""
    tokens = []
    pending = list(nodes)
    while pending:
        raw = pending.pop()
        role = lowering.role(raw)
        if role == "fragment" or not raw.child_count:
            tokens.append(text_of(raw).replace("\\'", "'").replace('\\"', '"').translate(_QUOTES))
            continue
        parts = [child for child in raw.children if _has_meaning(child)]
        is_optional = role == "block" or raw.type.startswith(_OPTIONAL_WRAPPERS)
        if len(parts) != 1 or not is_optional:
            tokens.append(f"{raw.type} {len(parts)}")
        pending += parts
    return tuple(tokens)


def _has_meaning(raw: Node) -> bool:
    is_docstring = raw.type == "expression_statement" and raw.child_count == 1 and raw.children[0].type == "string"
    return raw.type not in _PUNCTUATION and "comment" not in raw.type and not is_docstring


def raw_statements(definition: Node, lowering: Lowering) -> Iterator[Node]:
    """Yield a definition, and each statement in it at any depth."""
    yield definition
    pending = [definition]
    while pending:
        raw = pending.pop()
        pending += raw.named_children
        if lowering.role(raw) in ("block", "case", "try"):
            yield from lowering.parts(raw)


def statements_on(line: int, statements: Sequence[Node]) -> list[Node]:
    """Return the statements that start on a line, or else the smallest one around it. The first has all others."""
    starting = [raw for raw in statements if raw.start_point[0] == line]
    around = [raw for raw in statements if raw.start_point[0] < line <= raw.end_point[0]]
    return starting or [min(around, key=lambda raw: raw.end_byte - raw.start_byte, default=statements[0])]
