"""Lists the statements of a definition, and what its variables are computed from. Nothing here follows a call."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator

from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.vocabulary import has_verb, is_logger, is_named


def statements_in(definition: SyntaxNode) -> Iterator[SyntaxNode]:
    """Yield the definition, and each statement in it at any depth that does more than log."""
    yield definition
    for block in (node for node in definition.walk() if node.kind == "block"):
        yield from (statement for statement in block.children if not _is_logging(statement))


def _is_logging(statement: SyntaxNode) -> bool:
    if statement.kind != "call":
        return False
    receiver = statement.children[0]
    if receiver.kind == "empty":
        return is_named("prints", statement.name)
    return has_verb("logs", statement.name) and any(is_logger(node.name) for node in receiver.walk())


def own_nodes(statement: SyntaxNode) -> Iterator[SyntaxNode]:
    """Yield a statement's nodes, without the statements in its blocks."""
    pending = [statement]
    while pending:
        node = pending.pop()
        yield node
        pending += () if node.kind == "block" else reversed(node.children)


def statements_at(lines: range, definition: SyntaxNode) -> list[SyntaxNode]:
    def is_there(node: SyntaxNode) -> bool:
        last_line = node.line + node.name.count("\n") if node.kind == "text" else node.line  # as in a long query
        return node.line < lines.stop and lines.start <= last_line and node.kind not in ("block", "empty")

    return [statement for statement in statements_in(definition) if any(map(is_there, own_nodes(statement)))]


def shape_of(statement: SyntaxNode) -> Hashable:
    """Return what identifies a statement regardless of formatting. Of its blocks, only the exits count."""
    return tuple(map(_label_of, own_nodes(statement)))


def has_same_statements(old: SyntaxNode, new: SyntaxNode) -> bool:
    """Return whether two definitions only differ in their logging."""
    return outline_of(old) == outline_of(new)


def outline_of(definition: SyntaxNode) -> Hashable:
    """Return what identifies a definition regardless of its formatting and logging."""
    # The size of each block tells which statements are in it.
    blocks = (node for node in definition.walk() if node.kind == "block")
    sizes = [sum(not _is_logging(statement) for statement in block.children) for block in blocks]
    return (*map(shape_of, statements_in(definition)), *sizes)


def _label_of(node: SyntaxNode) -> Hashable:
    if node.kind == "block":
        return tuple(exits_of(node))
    name = node.name.partition(" ")[0] if node.kind == "name" else node.name  # a switch's subject has its offset
    return node.kind, name, len(node.children)


def exits_of(node: SyntaxNode) -> list[str]:
    """Return how a block, or the only statement of a branch, leaves."""
    if node.kind == "block":
        return [name for statement in node.children for name in exits_of(statement)]
    return [node.name] if node.kind == "exit" else []


def assigned_names(node: SyntaxNode) -> list[str]:
    """Return the variables that a node assigns, except an error."""
    if node.kind not in ("assign", "declare"):
        return []
    target = node.children[0]
    items = target.walk() if target.kind == "collection" else [target]
    return [item.name for item in items if item.kind == "name" and not is_named("error", item.name)]


def variables_in(definition: SyntaxNode) -> set[str]:
    return {name for node in definition.walk() for name in assigned_names(node)}


def sources_of(nodes: Iterable[SyntaxNode], definition: SyntaxNode, *, has_records: bool = True) -> list[SyntaxNode]:
    """Return the nodes, their parts, and all that the definition assigns to the variables among them.

    Without `has_records`, `order.id` doesn't lead on to what loaded `order`.
    """
    values: dict[str, list[SyntaxNode]] = {}
    for node in definition.walk():
        for name in assigned_names(node):
            values.setdefault(name, []).append(node.children[1])
    sources = []
    pending = list(nodes)
    while pending:
        node = pending.pop()
        sources.append(node)
        pending += values.pop(node.name, ()) if node.kind == "name" else ()
        pending += node.children if has_records or node.kind != "member" else ()
    return sources
