"""Lists where a Terraform block assigns its keys, including those whose value is null."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.importers.expanders.hcl.language.syntax import Block, Expression, Literal, ObjectOf, parts_of
from archlint.importers.expanders.hcl.modules import Modules
from archlint.production.parts import Origin

KeyPath = tuple[str, ...]
Assignment = tuple[KeyPath, Origin]


def assignments_from(place: Origin) -> list[Assignment]:
    """Return each assignment from this place to the end of its top-level block, in file order.

    The `for_each` of a dynamic block counts as an assignment to that block and to each key in it.
    """
    body, _ = Modules.parsed(place.file)
    blocks = [block for block in body.blocks if block.origin and block.origin.start <= place.start]
    if not blocks:
        return []
    later = ((path, origin) for path, origin in _in_block(blocks[-1], ()) if origin.start >= place.start)
    return sorted(later, key=lambda assignment: assignment[1].start)


def _in_block(block: Block, path: KeyPath) -> Iterator[Assignment]:
    """Yield the key path and origin of each attribute and object entry in a block, at any depth."""
    for key, attribute in block.attributes.items():
        if attribute.origin:
            yield (*path, key), attribute.origin
        yield from _in_expression(attribute.expression, (*path, key))
    for nested in block.blocks:
        if nested.type == "dynamic":
            yield from _in_dynamic_block(nested, (*path, *nested.labels))
        else:
            yield from _in_block(nested, (*path, nested.type))


def _in_dynamic_block(block: Block, path: KeyPath) -> Iterator[Assignment]:
    """Yield the assignments in a `dynamic` block.

    Its `for_each` decides whether the block exists, so it also counts as an assignment to the block and to each key.
    """
    inside = [assignment for content in block.of("content") for assignment in _in_block(content, path)]
    for_each = block.attributes.get("for_each")
    if for_each and for_each.origin:
        yield path, for_each.origin
        yield from ((inner_path, for_each.origin) for inner_path, _ in inside)
    yield from inside


def _in_expression(expression: Expression, path: KeyPath) -> Iterator[Assignment]:
    """Yield the entries of the objects in an expression."""
    pending = [expression]  # a long chain of operators is too deep for recursion
    while pending:
        part = pending.pop()
        if not isinstance(part, ObjectOf):
            pending += parts_of(part)
            continue
        for key, value, origin in part.entries:
            if isinstance(key, Literal) and origin:
                entry_path = (*path, str(key.data))
                yield entry_path, origin
                yield from _in_expression(value, entry_path)
