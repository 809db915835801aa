"""Runs tree-sitter. A grammar is only imported when a file needs it."""

from __future__ import annotations

import re
from functools import cache
from importlib import import_module

from tree_sitter import Language, Node, Parser, Point, Range, Tree

from archlint.knowledge.grammars import Grammar
from archlint.source_code.syntax.lowering import error_lines

_last_parsed: dict[tuple[str, Grammar], tuple[bytes, Tree]] = {}
_REMEMBERED_FILES = 16
_MAX_PARTS = 4
_TOP_LEVEL_START = re.compile(rb"(?:\n\r?\n|\n[})\]][;)]{0,3}\r?\n)(?=[A-Za-z@])")


@cache
def language_for(grammar: Grammar) -> Language:
    return Language(getattr(import_module(grammar.module), grammar.function)())


def parse(path: str, code: bytes, grammar: Grammar) -> Node:
    """Return the root of a file's tree. Of its second revision, only the part that differs is parsed."""
    parser = Parser(language_for(grammar))
    key = path, grammar
    tree = parser.parse(code, _edited(*_last_parsed.pop(key), code)) if key in _last_parsed else None
    if tree is None or tree.root_node.has_error:  # recovery from an error depends on the old tree
        tree = parser.parse(code)
    if tree.root_node.has_error and b"&" in code and (b"</" in code or b"/>" in code):
        return _without_ampersands_in_markup(parser, code) or tree.root_node
    if len(_last_parsed) >= _REMEMBERED_FILES:
        _last_parsed.clear()
    if not tree.root_node.has_error:
        _last_parsed[key] = code, tree
    return tree.root_node


def _without_ampersands_in_markup(parser: Parser, code: bytes) -> Node | None:
    """Return the root with `|` for each `&` in the texts of JSX, or None if there is none.

    The grammars only accept an `&` there in an entity. `|` is valid wherever `&` is, so it shows where those texts are.
    """
    root = parser.parse(code.replace(b"&", b"|")).root_node
    repaired = bytearray(code)
    for match in re.finditer(b"&", code):
        token = root.descendant_for_byte_range(*match.span()) or root
        holder = token.parent.parent if token.parent and token.type == "string_fragment" else token
        if holder and holder.type in ("jsx_text", "jsx_attribute"):
            repaired[match.start()] = ord("|")
    return parser.parse(bytes(repaired)).root_node if repaired != code else None


def parse_in_parts(path: str, code: bytes, grammar: Grammar) -> list[Node]:
    """Return a file's root, or those of its parts if an error would otherwise spread to the definitions after it."""
    roots = [parse(path, code, grammar)]
    start = 0
    while roots[-1].has_error and len(roots) < _MAX_PARTS:
        line = _first_spreading_error(roots[-1])
        offset = sum(len(text) + 1 for text in code.split(b"\n")[:line])
        cut = _TOP_LEVEL_START.search(code, max(offset, start))
        if cut is None:
            break
        parts = [_parse_part(code, grammar, start, cut.end()), _parse_part(code, grammar, cut.end(), len(code))]
        if _intact_statements(parts) <= _intact_statements(roots[-1:]):
            break
        roots[-1:] = parts
        start = cut.end()
    return roots


def _first_spreading_error(root: Node) -> int:
    """Return the line of the first error in a statement that has swallowed the start of another, or else the first."""
    statements = (raw for raw in root.children if raw.has_error and _TOP_LEVEL_START.search(raw.text or b""))
    return error_lines(next(statements, root))[0]


def _intact_statements(roots: list[Node]) -> int:
    return sum(not raw.has_error for root in roots if not root.is_error for raw in root.named_children)


def _parse_part(code: bytes, grammar: Grammar, start: int, end: int) -> Node:
    """Parse whole lines of a file. The nodes have their positions in the file."""
    spans = [(0, code.find(b"\n") + 1), (start, end)] if start and code.startswith(b"<?") else [(start, end)]
    ranges = [Range(Point(code.count(b"\n", 0, a), 0), Point(code.count(b"\n", 0, b), 0), a, b) for a, b in spans]
    return Parser(language_for(grammar), included_ranges=ranges).parse(code).root_node


def _edited(old: bytes, tree: Tree, new: bytes) -> Tree:
    """Return a copy of the old tree, in which the lines from the first difference to the last are marked as edited."""
    old_lines = old.splitlines(keepends=True)
    new_lines = new.splitlines(keepends=True)
    first = _equal_lines(old_lines, new_lines)
    kept = _equal_lines(old_lines[first:][::-1], new_lines[first:][::-1])
    old_end = len(old_lines) - kept
    new_end = len(new_lines) - kept
    copy = tree.copy()
    copy.edit(
        start_byte=sum(map(len, old_lines[:first])),
        old_end_byte=sum(map(len, old_lines[:old_end])),
        new_end_byte=sum(map(len, new_lines[:new_end])),
        start_point=(first, 0),
        old_end_point=(old_end, 0),
        new_end_point=(new_end, 0),
    )
    return copy


def _equal_lines(old: list[bytes], new: list[bytes]) -> int:
    """Return how many lines are equal at the start."""
    pairs = enumerate(zip(old, new, strict=False))
    return next((index for index, (first, second) in pairs if first != second), min(len(old), len(new)))
