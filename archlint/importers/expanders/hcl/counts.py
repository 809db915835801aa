"""Finds the value that decides how many instances a database cluster has."""

from __future__ import annotations

from archlint.importers.expanders.hcl.instances import Body, Instance
from archlint.importers.expanders.hcl.language.expressions import NO_NAMES
from archlint.importers.expanders.hcl.language.syntax import Attribute, Block, Call, Conditional, Expression, For
from archlint.importers.expanders.hcl.language.values import Value
from archlint.importers.expanders.hcl.scope import Scope
from archlint.importers.reading.excerpts import literal_at
from archlint.production.parts import Origin

_CLUSTER = "cluster_identifier"
_KEEP_THE_SIZE = ("toset", "tolist", "tomap", "range", "length", "keys")


def place_of_count(member: Instance) -> Origin | None:
    """Return the literal to edit to add instances to this instance's database cluster, or None."""
    scope = member.scope
    if not member.type.endswith("_cluster_instance") or not isinstance(scope, Scope):
        return None
    cluster = member.body.get(_CLUSTER).links
    # The readers often have a block of their own, which may make no instance yet.
    readers = [
        block
        for block in scope.module.of("resource", labels=2)
        if block.labels[0] == member.type
        and block is not member.block
        and Body(scope, block, NO_NAMES).get(_CLUSTER).links == cluster
    ]
    places = (_literal_that_repeats(block, scope) for block in (member.block, *readers))
    return next(filter(None, places), None)


def _literal_that_repeats(block: Block, scope: Scope) -> Origin | None:
    """Return the place of the literal from which the block's `count` or `for_each` follows, or None."""
    repetition = block.attributes.get("count") or block.attributes.get("for_each")
    if repetition is None:
        return None
    origin = _deciding_place(repetition.expression, scope) or repetition.origin
    return origin if origin is not None and literal_at(origin) else None


def _deciding_place(expression: Expression, scope: Scope) -> Origin | None:
    """Return where the value is written that decides a number, or the size of a collection."""
    match expression:
        case For(source=source):
            return _deciding_place(source, scope)
        case Call(name=name, arguments=arguments) if name in _KEEP_THE_SIZE and arguments:
            # In `range(start, end)`, the second argument decides the size.
            size_argument = arguments[1] if len(arguments) > 1 else arguments[0]
            return _deciding_place(size_argument, scope)
        case Conditional():
            return _deciding_place_of_choice(expression, scope)
    return _value_of(expression, scope).origin


def _deciding_place_of_choice(choice: Conditional, scope: Scope) -> Origin | None:
    """Return where the count of a conditional's chosen branch is written.

    If that is unknown, return the condition's literal, provided that flipping it gives a higher count.

    For `var.ha ? 2 : 1`, that is the line `ha = false`.
    """
    condition = _value_of(choice.condition, scope)
    if not isinstance(condition.data, bool):
        return None
    taken, other = (choice.then, choice.otherwise) if condition.data else (choice.otherwise, choice.then)
    if origin := _deciding_place(taken, scope):
        return origin
    count = _value_of(taken, scope).data
    other_count = _value_of(other, scope).data
    is_higher = isinstance(count, int) and isinstance(other_count, int) and other_count > count
    is_switch = condition.origin is not None and literal_at(condition.origin) in ("true", "false")
    return condition.origin if is_higher and is_switch else None


def _value_of(expression: Expression, scope: Scope) -> Value:
    return scope.value_of(Attribute(None, lambda: expression))
