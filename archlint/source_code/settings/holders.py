"""Finds the mapping that a setting is written in, together with what is spread or merged around it."""

from __future__ import annotations

from bisect import bisect_right
from typing import NamedTuple

from archlint.source_code.merges import Merge, merge_named
from archlint.source_code.syntax.nodes import EMPTY, SyntaxNode

_COMBINING = ("|", "and", "or")


class Holder(NamedTuple):
    """The outermost `mapping` around a key or a name, which is under the keys `path` in it.

    It `is_merged` if it has a spread or a merge. `variable` is the name that it is assigned to, if any.
    If it only reaches a call through an unknown merge, `merged_for` names that call: `open` in `open(blend(it, b))`.
    """

    mapping: SyntaxNode = EMPTY
    path: tuple[str, ...] = ()
    is_merged: bool = False
    variable: str = ""
    merged_for: str = ""


def merge_of(call: SyntaxNode) -> Merge | None:
    if call.kind != "call":
        return None
    receiver = call.children[0]
    return merge_named(call.name, None if receiver.kind == "empty" else receiver.name)


def may_merge(call: SyntaxNode) -> bool:
    """Return whether a call is a merge, or gets a mapping and something that isn't written out: `blend({a: 1}, b)`."""
    arguments = call.children[1:] if call.kind == "call" else ()
    has_unknown = any(argument.kind in ("name", "member", "index", "call", "spread") for argument in arguments)
    return merge_of(call) is not None or (has_unknown and any(argument.name == "{" for argument in arguments))


def has_merge(node: SyntaxNode) -> bool:
    return may_merge(node) or any(inner.kind == "spread" or merge_of(inner) for inner in node.walk())


def written_key(node: SyntaxNode) -> str:
    """Return `KEY` for each of `KEY`, `"KEY"`, `config.KEY` and `config["KEY"]`."""
    return written_key(node.children[-1]) if node.kind in ("index", "template") and node.children else node.name


class Statement:
    """A statement, whose nodes can be found by their offsets."""

    def __init__(self, root: SyntaxNode) -> None:
        self._parents = {child: node for node in root.walk() for child in node.children}
        leaves = (node for node in self._parents if not node.children and node is not EMPTY)
        self._leaves = sorted(leaves, key=lambda node: node.start)

    def _leaf_at(self, offset: int) -> SyntaxNode:
        index = bisect_right(self._leaves, offset, key=lambda node: node.start)
        return self._leaves[index - 1] if index else EMPTY

    def holder_at(self, offset: int) -> Holder:
        """Return the holder of the key or the name at an offset.

        Example: for `max` in `options = {pool: {max: 4}, ...extra}`, the whole literal and the path `pool`, `max`.
        """
        node = self._leaf_at(offset)
        path: tuple[str, ...] = ()
        is_merged = False
        while parent := self._parents.get(node):
            if parent.kind == "pair":
                path = (written_key(parent.children[0]), *path)
            elif parent.kind == "spread" or merge_of(parent) or (parent.kind == "operation" and parent.name == "|"):
                is_merged = True
            elif node.kind in ("pair", "spread"):  # a literal, or the named arguments of a call
                entries = tuple(item for item in parent.children if item.kind in ("pair", "spread"))
                is_merged = is_merged or any(item.kind == "spread" for item in entries)
                if parent.name != "{":
                    return Holder(SyntaxNode("collection", "{", entries), path, is_merged)
            elif not _passes_on(parent, node):
                break
            node = parent
        target = parent.children[0] if parent and parent.kind in ("assign", "declare") else EMPTY
        outer = self._parents.get(parent, EMPTY) if parent and may_merge(parent) else EMPTY
        merged_for = outer.name if outer.kind in ("call", "new") and parent is not outer.children[0] else ""
        return Holder(node, path, is_merged, target.name if target.kind == "name" else "", merged_for)

    def change_at(self, offset: int) -> SyntaxNode | None:
        """Return a mapping with what the statement writes into the variable at an offset, or None.

        Examples: `extra` for `options.merge!(extra)`, and `{max: 5}` for `options.max = 5`.
        """
        variable = self._leaf_at(offset)
        parent = self._parents.get(variable, EMPTY)
        merge = merge_of(parent)
        if merge and merge.is_in_place and not merge.first_wins:
            target, *sources = parent.children[not merge.is_method :]
            spreads = tuple(item if item.kind == "pair" else SyntaxNode("spread", "", (item,)) for item in sources)
            return SyntaxNode("collection", "{", spreads) if target is variable else None
        outer = self._parents.get(parent, EMPTY)
        if parent.kind not in ("member", "index") or outer.kind != "assign" or parent is not outer.children[0]:
            return None
        key = parent.children[1] if parent.kind == "index" else SyntaxNode("text", parent.name)
        # A key that isn't written out may be any.
        entry = SyntaxNode("pair" if key.kind in ("text", "template") else "spread", "", (key, outer.children[1]))
        return SyntaxNode("collection", "{", (entry,))


def _passes_on(parent: SyntaxNode, child: SyntaxNode) -> bool:
    """Return whether a node may have the value of its child, as `ready && options` and a quoted key do."""
    if parent.kind == "if":
        return child is not parent.children[0]
    return parent.kind == "template" or (parent.kind == "operation" and parent.name in _COMBINING)
