"""Finds the edits of the helpers that save what a cited check reads."""

from __future__ import annotations

import re
from collections.abc import Container, Iterable, Iterator

from archlint.source_code.references.cited_code import ChangedReference, CitedCode
from archlint.source_code.references.dependencies import Dependencies, Dependency, dependency_on, nodes_of
from archlint.source_code.syntax.members import members_named
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.vocabulary import has_verb, is_named, plain, words_in

_MAX_HOPS = 3
_TABLE = re.compile(r"\b(?:from|into|update)\s{1,80}[\"`]?(\w++)", re.IGNORECASE)
_TOO_COMMON = ("self", "row id", "connection", "cancellation", "no table")


def edited_marker_helpers(
    cited: CitedCode, check: Dependencies, traced: Container[object]
) -> Iterator[ChangedReference]:
    """Yield each edited helper that writes a field, a table or a store of the check, and each constant that it saves.

    Example: `settle` sets `self.state`, and the cited `if order.is_settled()` reads it.
    """
    if not cited.tests:
        return
    functions = [found for found in check.definitions if found.is_function]
    # A trace only knows a marker if it also has the whole check.
    is_check_traced = all(function in traced for function in functions)
    read = _names_in([*cited.inputs, *(node for function in functions for node in nodes_of(function))])
    edited = "".join(map(cited.difference.before.read, check.scope.edited)).lower().replace("_", "")
    has_edited_constant = any(name.isupper() for name in check.scope.names)
    if not has_edited_constant and not any(name in edited for name in read):
        return  # this spares parsing what the function calls
    later = [node for node in nodes_of(cited.home) if node.line >= cited.lines.start and node not in cited.inputs]
    for saver in _savers(later, cited.home, read, check, _MAX_HOPS):
        old = saver.definition
        if old is None or old.module.path not in check.scope.edited:
            continue
        head = cited.difference.after.module(old.module.path)
        name = old.name.rstrip("?!")
        namesakes = [*head.by_name.get(old.name, ()), *members_named(name, head)] if head else []
        successors = [dependency_on(saver.name, new) for new in namesakes if new.owner == old.owner]
        # If it is gone, its callers are edited.
        if successors and all(new.outline != saver.outline for new in successors):
            yield ChangedReference(old if is_check_traced else None, successors[0].place)


def _savers(
    nodes: Iterable[SyntaxNode], user: CodeDefinition, read: set[str], check: Dependencies, hops: int
) -> Iterator[Dependency]:
    """Yield the helpers among these nodes that write a `read` name, directly or through others."""
    calls = (node for node in nodes if node.kind == "call") if hops else ()
    for call in calls:
        for helper in check.meanings(call, user):
            function = helper.definition
            if function is None or not function.is_function or function in check.definitions:
                continue
            body = nodes_of(function)
            writes = [node for node in body if not read.isdisjoint(_written_by(node))]
            inner = list(_savers(body, function, read, check, hops - 1))
            if writes or inner:
                yield from (helper, *inner)
                yield from _constants_in(call.children[1:], user, check)
                yield from _constants_in(writes, function, check)


def _constants_in(nodes: Iterable[SyntaxNode], user: CodeDefinition, check: Dependencies) -> Iterator[Dependency]:
    parts = (part for node in nodes for part in node.walk() if part.kind in ("name", "member"))
    return (constant for part in parts if part.name.isupper() for constant in check.meanings(part, user))


def _written_by(node: SyntaxNode) -> set[str]:
    """Return the fields, tables and stores that an assignment or a call may write."""
    if node.kind == "assign":
        return _names_in(node.children[0].walk())
    if node.kind != "call" or has_verb("reads", node.name) or node.name.endswith("?"):
        return set()
    receiver, *arguments = node.children
    texts = (part for argument in arguments for part in argument.walk() if part.kind == "text")
    # `setState(...)` and `paid!` name their field.
    own = {plain(node.name)} if node.name.endswith("!") else {"".join(words_in(node.name)[1:])}
    return own | _names_in([receiver, *texts])


def _names_in(nodes: Iterable[SyntaxNode]) -> set[str]:
    """Return the plain names of the fields, variables, accessors, texts and tables among these nodes."""
    names: set[str] = set()
    for node in nodes:
        if node.kind == "text":
            names.update(_TABLE.findall(node.name) or [node.name.partition("__")[0]])
        elif node.kind in ("member", "name") or (node.kind == "call" and len(node.children) == 1):
            words = words_in(node.name)
            names.add("".join(words[1:]) if words and is_named("accessor", words[0]) else node.name)
    return {plain(name) for name in names if not any(is_named(kind, name) for kind in _TOO_COMMON)} - {""}
