"""Tells an edit of a call's data from one that may add a safeguard, or that changes its target, method or retries."""

from __future__ import annotations

import re
from collections.abc import Callable, Hashable, Iterator

from archlint.source_code.syntax.modules import ParsedModule
from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.syntax.statements import own_nodes, shape_of, statements_at
from archlint.source_code.vocabulary import has_verb, has_word, is_named, plain, words_in

_WRAPPERS = ("assign", "declare", "await", "exit", "opaque")
_LITERALS = ("collection", "new")
_KEPT_WORDS = ("target", "retry", "options")


def outline_at(module: ParsedModule, lines: range, may_be_safeguard: Callable[[str], bool]) -> list[Hashable]:
    """Return the statements on these lines without the data of their calls. May raise UNVERIFIABLE.

    `post(url, json={"to": a}, timeout=5)` and `post(url, json={"to": b, "cc": c})` have the same outline, unless
    `may_be_safeguard` is true for `timeout`.
    """
    outliner = _Outliner(may_be_safeguard)
    statements = (statement for home in module.definitions_at(lines) for statement in statements_at(lines, home.node))
    return list(map(outliner.statement, statements))


class _Outliner:
    def __init__(self, may_be_safeguard: Callable[[str], bool]) -> None:
        self._may_be_safeguard = may_be_safeguard

    def statement(self, statement: SyntaxNode) -> Hashable:
        call = statement
        while call.kind in _WRAPPERS and call.children:
            call = call.children[-1]
        if call.kind not in ("call", "new"):
            return shape_of(statement)
        signs = frozenset(node.name for node in own_nodes(call) if self._may_be_safeguard(node.name))
        return self._chain(call), signs

    def _matters(self, label: str) -> bool:
        is_kept = is_named("payload", label) or any(has_word(kind, label) for kind in _KEPT_WORDS)
        return is_kept or self._may_be_safeguard(label)

    def _chain(self, node: SyntaxNode) -> Hashable:
        """Return a call with its receivers, without the steps of a builder that only set data."""
        if node.kind not in ("call", "new"):
            return shape_of(node)
        receiver = node.children[0]
        is_setter = receiver.kind in ("call", "new") and len(node.children) == 2 and _sets_a_field(node.name)
        if is_setter and not self._matters(node.name):
            return self._chain(receiver)
        return self._chain(receiver), node.name, tuple(self._arguments(node))

    def _arguments(self, call: SyntaxNode) -> Iterator[Hashable]:
        # The first argument is the target, after any context or HTTP method.
        has_target = False
        for argument in call.children[1:]:
            if argument.kind in ("pair", "spread", "collection"):
                yield from self._fields(argument)
            elif argument.kind == "new" or (argument.kind == "call" and has_verb("builds", argument.name)):
                yield self._chain(argument)
            elif insert := _insert_without_columns(argument):
                yield insert
            elif not has_target or any(self._is_option(node) for node in own_nodes(argument)):
                yield shape_of(argument)
            else:
                yield "data"
            has_target = has_target or not any(map(_precedes_target, own_nodes(argument)))

    def _is_option(self, node: SyntaxNode) -> bool:
        return node.kind != "text" and self._matters(node.name) and not is_named("payload", node.name)

    def _fields(self, node: SyntaxNode) -> Iterator[Hashable]:
        """Yield the fields of a literal that are more than data. A spread or a computed name may be anything."""
        label = _label_of(node) if node.kind == "pair" else ""
        if node.kind == "spread" or label is None:
            yield shape_of(node)
        elif node.kind in _LITERALS:
            for item in node.children:
                yield from self._fields(item)
        elif node.kind == "pair":
            value = node.children[1]
            is_mapping = value.kind in _LITERALS and any(item.kind == "pair" for item in value.children)
            is_container = has_word("options", label) or is_named("payload", label)
            if is_mapping and (is_container or not self._matters(label)):
                yield from self._fields(value)
            elif self._matters(label):
                yield label, self._chain(value) if is_container else shape_of(value)


def _label_of(pair: SyntaxNode) -> str | None:
    """Return the name of a field, or None if it is computed."""
    key = pair.children[0]
    parts = key.children if key.kind == "template" else [key]
    return "".join(part.name for part in parts) if all(part.kind == "text" for part in parts) else None


def _insert_without_columns(argument: SyntaxNode) -> str:
    """Return `INSERT INTO t VALUES` for an SQL insert, whose columns are data. Return "" for anything else."""
    parts = argument.children if argument.kind == "template" else [argument]
    text = " ".join(part.name for part in parts if part.kind == "text")
    return " ".join(re.sub(r"\([^()]*\)", " ", text).split()) if text.lstrip().lower().startswith("insert into") else ""


def _precedes_target(node: SyntaxNode) -> bool:
    """Return whether a node is a context or an HTTP method, as in `NewRequest(ctx, http.MethodPost, url)`."""
    is_method = node.kind != "call" and has_verb("http", plain(node.name).removeprefix("method"))
    return is_method or is_named("cancellation", node.name) or node.name == "context"


def _sets_a_field(name: str) -> bool:
    return len(words_in(name)) > 1 and words_in(name)[0] in ("set", "with", "add", "put")
