"""Finds the edits of the other parts of a cited key or check: its marker, its error, and the uses of its key."""

from __future__ import annotations

from collections.abc import Container, Hashable, Iterator, Sequence

from archlint.source_code.references.cited_code import ChangedReference, CitedCode, root_of
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.syntax.statements import (
    assigned_names,
    has_same_statements,
    own_nodes,
    shape_of,
    sources_of,
    statements_in,
    variables_in,
)
from archlint.source_code.tracing.terms import property_name
from archlint.source_code.vocabulary import has_part, has_verb, has_word, plain, words_in


def lost_errors(cited: CitedCode) -> Iterator[ChangedReference]:
    """Yield each method of a called class that raises less often. A trace may follow it without seeing the check."""
    for old in cited.difference.removed if cited.key is not None else ():
        classes = old.module.classes
        if old is cited.home or not old.is_function or not any(map(cited.home.mentions, classes)):
            continue
        new = cited.successor(old) if any(root_of(call) in classes for call in cited.calls) else None
        if new and _count_throws(new) < _count_throws(old):
            yield ChangedReference(None, new.place)


def _count_throws(definition: CodeDefinition) -> int:
    return sum((node.kind, node.name) == ("exit", "throw") for node in definition.node.walk())


def edited_markers(cited: CitedCode) -> Iterator[ChangedReference]:
    """Yield the cited function or a helper if it sets a field that the check tests, and may stop doing so.

    Example: an edit deletes `order.state = "paid"`, and the cited check is `if order.state == "paid"`.
    """
    functions = _edited_home_and_helpers(cited)
    if not functions or cited.key is None:
        return
    for field in _tested_fields(cited):
        yield from _edited_writers(field, functions, cited)


def _edited_home_and_helpers(cited: CitedCode) -> list[CodeDefinition]:
    """Return the base's edited functions that are the cited one, or that it may call."""
    home = cited.home
    functions = (old for old in cited.difference.removed if old.is_function)
    return [old for old in functions if old is home or _may_use(home, old)]


def _edited_writers(field: str, functions: Sequence[CodeDefinition], cited: CitedCode) -> Iterator[ChangedReference]:
    """Yield each of these functions that loses a write of a field, and each helper that writes it and is edited."""
    # If the total doesn't fall, a write may only have moved to another function.
    is_write_lost = _total_writes(field, cited.difference.removed) > _total_writes(field, cited.difference.added)
    for old in functions:
        if not _count_writes(field, old):
            continue
        new = cited.successor(old)
        if is_write_lost and _writes_less_often(field, old, new):
            yield ChangedReference(None, (new or old).place)
        elif new and _is_edited_helper(old, new, cited.home):
            yield ChangedReference(old, new.place)


def _total_writes(field: str, definitions: Sequence[CodeDefinition]) -> int:
    return sum(_count_writes(field, definition) for definition in definitions)


def _writes_less_often(field: str, old: CodeDefinition, new: CodeDefinition | None) -> bool:
    return new is None or _count_writes(field, new) < _count_writes(field, old)


def _is_edited_helper(old: CodeDefinition, new: CodeDefinition, home: CodeDefinition) -> bool:
    """Return whether a function other than the cited one changes in more than its logging."""
    return old is not home and not has_same_statements(old.node, new.node)


def _may_use(user: CodeDefinition, function: CodeDefinition) -> bool:
    """Return whether a definition names a function's class, or the function unless that is as common as `call`."""
    # Each Go method names its own type, which doesn't mean that it calls all of the type's methods.
    is_in_other_class = function.owner not in ("", user.owner)
    if is_in_other_class and user.mentions(function.owner):
        return True
    is_clear = function.module is user.module or not is_in_other_class or len(words_in(function.name)) > 1
    return is_clear and user.mentions(function.name)


def _tested_fields(cited: CitedCode) -> list[str]:
    """Return the fields and texts in a cited test, such as `state` and `paid` in `order.state == "paid"`."""
    nodes: list[SyntaxNode] = []
    for test in cited.tests:
        nodes += test.walk()
    names = (property_name(node.name) for node in _fields_and_texts(nodes))
    return list(dict.fromkeys(name for name in names if name))


def _fields_and_texts(nodes: Sequence[SyntaxNode]) -> list[SyntaxNode]:
    """Return the getters, and then the members and texts. Of `self.order.state`, only the last member counts."""
    getters = filter(_is_getter, nodes)
    members_and_texts = [node for node in nodes if node.kind in ("member", "text")]
    owners = [node.children[0] for node in nodes if node.kind == "member"]
    return [node for node in (*getters, *members_and_texts) if node not in owners]


def _is_getter(node: SyntaxNode) -> bool:
    """Return whether a node is a call without arguments, such as `order.getState()`."""
    return node.kind == "call" and len(node.children) == 1


def _count_writes(field: str, definition: CodeDefinition) -> int:
    """Return how often a definition assigns a field, or has it as the name of an option.

    Examples for `state`: `order.state = "paid"` and `order.update(state="paid")`.
    """
    if definition.is_rejected or all(property_name(word) != field for word in definition.words):
        return 0

    def has_field(target: SyntaxNode) -> bool:
        return any(node.kind != "name" and property_name(node.name) == field for node in target.walk())

    return sum(has_field(node.children[0]) for node in definition.node.walk() if node.kind in ("assign", "pair"))


def edited_key_statements(cited: CitedCode) -> Iterator[ChangedReference]:
    """Yield an edit of another statement that uses the key or the lookup's result. `key_uses.py` does that by trace."""
    home = cited.home
    new = cited.successor(home) if cited.key is not None and home in cited.difference.removed else None
    if new is None:
        return
    keys = set(map(shape_of, _keys_of(cited)))
    results = {name for node in cited.nodes for name in assigned_names(node)}

    def is_use(statement: SyntaxNode) -> bool:
        tests_result = statement.kind == "if" and any(node.name in results for node in own_nodes(statement))
        return tests_result or _has_key(statement, keys)

    is_use_lost = any(map(is_use, _statements_only_in(home, new)))
    added = _statements_only_in(new, home)
    suspects = [node for node in added if (is_use(node) if is_use_lost else _may_change_key(node, keys))]
    if is_use_lost or suspects:
        yield ChangedReference(None, (new.module.path, suspects[0].line) if suspects else new.place)


def _statements_only_in(definition: CodeDefinition, other: CodeDefinition) -> list[SyntaxNode]:
    shapes = set(map(shape_of, statements_in(other.node)))
    statements = (statement for statement in statements_in(definition.node) if statement is not definition.node)
    return [statement for statement in statements if shape_of(statement) not in shapes]


def _keys_of(cited: CitedCode) -> list[SyntaxNode]:
    """Return the variables and fields that the key may be, or be built from."""
    values = (node for node in cited.nodes if node.kind in ("name", "member"))
    keys = [node for node in values if _is_named_like_key(node, cited.key or "")]
    sources = sources_of([*cited.settings, *keys], cited.home.node, has_records=False)
    variables = variables_in(cited.home.node)
    return [*keys, *(node for node in sources if node.kind == "name" and node.name in variables)]


def _is_named_like_key(node: SyntaxNode, declared: str) -> bool:
    with_owner = "".join(owner.name for owner in node.children) + node.name  # `order.id` for `order_id`
    last_word = "".join(words_in(node.name)[-1:])
    is_typical = has_part("key", node.name) or (last_word != "id" and has_word("possible key", last_word))
    return is_typical or plain(declared) in (plain(node.name), plain(with_owner))


def _has_key(statement: SyntaxNode, keys: Container[Hashable]) -> bool:
    return any(shape_of(node) in keys for node in own_nodes(statement) if node.kind in ("name", "member"))


def _may_change_key(statement: SyntaxNode, keys: Container[Hashable]) -> bool:
    """Return whether a new statement assigns the key, calls an object behind it, or deletes something by it.

    Examples: `key = other`, `cache.delete(key)`, or `order.reload()` after `order = load()` and `key = f(order)`.
    """
    for node in own_nodes(statement):
        if node.kind in ("assign", "call") and shape_of(node.children[0]) in keys:
            return node.kind == "assign" or node is statement
        if node.kind == "call" and has_verb("unsets", node.name) and _has_key(node, keys):
            return True
    return False
