"""Scans the text of a CEL expression for the fields that it names.

The result is only for messages, so the scan can be simple. It tells which field doesn't exist, is unset, or is set to
`none`. Only the CEL library evaluates an expression.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from archlint.engine.registry.field_types import ITEM

_TOKEN = re.compile(
    r"""(?P<text>[rRbB]{0,2}(?:"(?>(?:[^"\\\n]|\\.)*)"?|'(?>(?:[^'\\\n]|\\.)*)'?))"""
    r"""|(?P<number>\d[\w.]*)|(?P<name>[A-Za-z_]\w*)|(?P<space>\s+|//[^\n]*)|(?P<other>.)""",
    re.DOTALL,
)
_MACROS = frozenset({"all", "exists", "exists_one", "map", "filter"})
_KEYWORDS = frozenset(
    {"true", "false", "null", "in", "int", "uint", "double", "bool", "string", "bytes", "list", "map", "type"}
    | {"duration", "timestamp", "dyn", "optional"}
)


class Chain(NamedTuple):
    """A field that an expression names: the variable `root`, the steps `parts`, and the offset of each in the text.

    `tested` means that it is the argument of `has`.
    """

    root: str
    parts: tuple[str, ...]
    places: tuple[int, ...]
    tested: bool = False

    @property
    def needed(self) -> tuple[str, ...]:
        """Return the steps that must be set to evaluate the chain: all, or for `has(...)` all but the last."""
        return self.parts[:-1] if self.tested else self.parts


class Token(NamedTuple):
    kind: str
    text: str
    start: int


def tokenize(source: str) -> list[Token]:
    """Return the tokens of a CEL expression, without white space and comments."""
    tokens = (Token(str(match.lastgroup), match.group(), match.start()) for match in _TOKEN.finditer(source))
    return [token for token in tokens if token.kind != "space"]


def with_pulse(source: str, tokens: list[Token], name: str) -> str:
    """Return the expression changed to call the function `name` for each item that a macro such as `all` visits.

    That function must return true.
    """
    inserted: list[tuple[int, str]] = []
    for index in range(1, len(tokens) - 4):
        # In `.all(item, BODY)`, the comma is 3 tokens after the macro's name, and the body follows it.
        if tokens[index].text in _MACROS and tokens[index - 1].text == "." and tokens[index + 3].text == ",":
            end = _end_of_argument(tokens, index + 4)
            inserted += [(tokens[index + 4].start, f"({name}() ? ("), (tokens[end].start, ") : null)")]
    pieces, position = [], 0
    for start, text in sorted(inserted, key=lambda insertion: insertion[0]):
        pieces += [source[position:start], text]
        position = start
    return "".join([*pieces, source[position:]])


def _end_of_argument(tokens: list[Token], index: int) -> int:
    """Return the index of the comma or bracket that ends the argument which starts at this token."""
    depth = 0
    while index < len(tokens) - 1 and (depth or tokens[index].text not in (",", ")")):
        depth += (tokens[index].text in ("(", "[", "{")) - (tokens[index].text in (")", "]", "}"))
        index += 1
    return index


def chains_of(source: str) -> Iterator[Chain]:
    """Yield the fields that an expression names.

    The variable of a macro such as `all` is replaced by its list's items.
    """
    tokens = [*tokenize(source), Token("end", "", len(source)), Token("end", "", len(source))]
    # What each macro variable stands for, or None if it iterates over a computed value.
    bound: dict[str, Chain | None] = {}
    # The list that each `filter(` iterates over, by the index of its opening bracket.
    filtered: dict[int, Chain | None] = {}
    index = 0
    while tokens[index].kind != "end":
        token = tokens[index]
        index += 1
        if token.kind != "name":
            continue
        if _follows_a_value(tokens, index - 1):
            if token.text in _MACROS and tokens[index + 1].kind == "name":
                # A macro on a call's result, as in `calls.filter(...).all(call, ...)`.
                iterated = filtered.get(_opening_bracket_index(tokens, index - 3))
                filtered[index] = iterated if token.text == "filter" else None
                bound[tokens[index + 1].text] = iterated and _items_of(iterated)
                index += 2
            continue
        if token.text in _KEYWORDS or tokens[index].text == "(":  # a function
            continue
        written, method, index = _read_chain(tokens, index - 1)
        chain = _resolve_macro_variable(written, bound)
        if method in _MACROS and tokens[index + 1].kind == "name":  # as in `service.calls.all(call, ...)`
            bound[tokens[index + 1].text] = chain and _items_of(chain)
            filtered[index] = chain if method == "filter" else None
            index += 2
        is_bare_macro_variable = not method and not written.parts and token.text in bound
        if chain is not None and not is_bare_macro_variable:
            yield chain


def _read_chain(tokens: list[Token], start: int) -> tuple[Chain, str, int]:
    """Read a variable and its fields. Return them, the method called on them or "", and the next token's index."""
    variable = tokens[start]
    is_argument_of_has = start >= 2 and tokens[start - 1].text == "(" and tokens[start - 2].text == "has"
    parts, places, end = _read_steps(tokens, start + 1, variable.start)
    method = parts.pop() if tokens[end].text == "(" and parts else ""
    return Chain(variable.text, tuple(parts), tuple(places[: len(parts) + 1]), is_argument_of_has), method, end


def _follows_a_value(tokens: list[Token], index: int) -> bool:
    """Return whether the name at this index follows `.` or `.?`, as in `f(x).name` or `x.?name`."""
    previous = tokens[index - 1].text if index else ""
    return previous == "." or (previous == "?" and index > 1 and tokens[index - 2].text == ".")


def _opening_bracket_index(tokens: list[Token], index: int) -> int:
    """Return the index of the `(` that matches the `)` at this index, or -1 if there is none."""
    depth = 0
    while index >= 0:
        depth += (tokens[index].text == ")") - (tokens[index].text == "(")
        if depth <= 0:
            return index if tokens[index].text == "(" else -1
        index -= 1
    return -1


def _read_steps(tokens: list[Token], index: int, variable_offset: int) -> tuple[list[str], list[int], int]:
    """Read the `.field` and `[key]` steps after a variable. Return them, their offsets and the next token's index.

    The offsets start with that of the variable.
    """
    parts: list[str] = []
    places = [variable_offset]
    while True:
        current = tokens[index]
        following = tokens[index + 1]
        if current.text == "." and following.kind == "name":
            parts.append(following.text)
            places.append(following.start)
            index += 2
        elif current.text == "[" and following.kind in ("text", "number") and tokens[index + 2].text == "]":
            parts.append(following.text.strip("\"'") if following.kind == "text" else ITEM)
            places.append(following.start)
            index += 3
        else:
            return parts, places, index


def _resolve_macro_variable(chain: Chain, bound: Mapping[str, Chain | None]) -> Chain | None:
    """Expand a macro's variable: in `service.calls.all(c, c.to)`, `c.to` becomes `service.calls[].to`.

    Return None if that macro runs over a computed value.
    """
    if chain.root not in bound:
        return chain
    iterated = bound[chain.root]
    if iterated is None:
        return None
    # The inserted steps aren't written here, so they all get the variable's offset.
    places = (*(chain.places[0] for _ in iterated.places), *chain.places[1:])
    return Chain(iterated.root, iterated.parts + chain.parts, places, chain.tested)


def _items_of(chain: Chain) -> Chain:
    """Return the chain with one more step, to the items of its list."""
    return Chain(chain.root, (*chain.parts, ITEM), (*chain.places, chain.places[-1]))
