"""Finds settings in code without a syntax tree: Kotlin, Scala, Groovy, Elixir, JSON, ERB, and syntax errors."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.knowledge.grammars import grammars_by_suffix
from archlint.source_code.settings.mentions import Form, Mention
from archlint.source_code.syntax.comments import STRING
from archlint.source_code.syntax.nodes import EMPTY, SyntaxNode
lazy from archlint.source_code.syntax.whole_file import FileTree

_MARK = re.compile(r"""[(\[{)\]},;\n]|"[^"\n]{0,300}"|'[^'\n]{0,300}'""")
_AFTER_NAME = re.compile(
    r"""["']?[ \t]{0,40}(?:(?P<ASSIGNED>(?:: ?\w{1,20}[ \t]{0,40})?:?=(?![=>]))|(?P<KEY>:(?!:)|=>)"""
    r"|(?P<CALLED>\()|(?P<FOLLOWED>,))\s{0,80}"
)
_SPREAD = re.compile(r",\s{0,80}(?:\.\.\.|\*\*|\*:)")
_MERGE_CALL = re.compile(r"[mM]erge\(\s{0,80}%?[\[{][^\]}]{0,400}\Z")
_CHAINED_MERGE = re.compile(r"\s{0,80}(?:(?:\|> ?\w{1,20})?\.merge\b|\+ |<< )")
_MAX_LENGTH = 4000


def parse_expression(code: str, suffix: str = "rb") -> SyntaxNode:
    """Return the tree of one expression or named argument.

    Ruby's grammar accepts the literals, operators and calls of all languages that have no grammar here.
    """
    tree = FileTree("", f"[{code[:_MAX_LENGTH]}\n]", grammars_by_suffix()[suffix])
    items = () if tree.root.has_error else tree.node.children[0].children
    return items[0] if len(items) == 1 else EMPTY


def expression_end(text: str, start: int, stops: str = ",;\n") -> int:
    """Return the offset at which the expression at `start` ends: at one of `stops` or its closing bracket."""
    depth = 0
    for match in _MARK.finditer(text, start, start + _MAX_LENGTH):
        mark = match[0]
        if mark in "([{":
            depth += 1
        elif mark in ")]}":
            depth -= 1
        if depth < 0 or (depth == 0 and mark in stops):
            return match.start()
    return min(len(text), start + _MAX_LENGTH)


def string_in_line(code: str, offset: int) -> tuple[int, int] | None:
    """Return the span of the string around an offset, or None."""
    line_start = max(code.rfind("\n", 0, offset) + 1, offset - _MAX_LENGTH)
    strings = re.compile(STRING).finditer(code, line_start, offset + _MAX_LENGTH)
    nearest = next((string for string in strings if string.end() > offset), None)
    return nearest.span() if nearest and nearest.start() < offset else None


def mention_in_text(code: str, start: int, end: int) -> Mention:
    """Return the mention of the name in a span. The punctuation after it decides the form."""
    after = _AFTER_NAME.match(code, end)
    may_be_key = code[start:end].isupper() or code.startswith(("'", '"'), end)
    if after is None or (after["FOLLOWED"] and not may_be_key):
        return Mention(start)
    form = Form[str(after.lastgroup)]
    span = (after.end(), expression_end(code, after.end(), "" if form is Form.CALLED else ",;\n"))
    if _is_merged_over(code, start, span[1]):
        return Mention(start, form, (), span)
    return Mention(start, form, tuple(_arguments(code[slice(*span)])), span)


def _is_merged_over(code: str, start: int, end: int) -> bool:
    """Return whether something is spread or merged after the entry in a span, as in `merge([size: 5], extra)`."""
    closing = expression_end(code, end, "")
    if _SPREAD.search(code, end, closing):
        return True
    is_first_operand = code.startswith(",", closing + 1) and _MERGE_CALL.search(code, max(start - 400, 0), start)
    return bool(is_first_operand or _CHAINED_MERGE.match(code, closing + 1))


def _arguments(code: str) -> Iterator[SyntaxNode]:
    start = 0
    while code[start:].strip():
        end = expression_end(code, start, ",")
        node = parse_expression(code[start:end])
        yield SyntaxNode("pair", "", node.children) if node.kind == "assign" else node  # Kotlin's `name = "stock"`
        start = end + 1
