"""Runs tree-sitter. A grammar is only imported when a file needs it."""

from __future__ import annotations

from functools import cache
from importlib import import_module

from tree_sitter import Language, Node, Parser, Tree

from archlint.knowledge.grammars import Grammar

_last_parsed: dict[tuple[str, Grammar], tuple[bytes, Tree]] = {}
_REMEMBERED_FILES = 16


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
    if len(_last_parsed) >= _REMEMBERED_FILES:
        _last_parsed.clear()
    if not tree.root_node.has_error:
        _last_parsed[key] = code, tree
    return tree.root_node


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
