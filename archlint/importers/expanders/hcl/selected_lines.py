"""Finds the lines that a lookup selects in a Terragrunt or variable file, without evaluating that file."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.importers.expanders.hcl.language import syntax
from archlint.importers.expanders.hcl.language.values import ONLY_KEYS
from archlint.importers.expanders.hcl.modules import Module, Modules
from archlint.importers.expanders.hcl.provenance import Lookup
from archlint.importers.reading.extents import Extent, extent_of_block, extent_of_files
from archlint.production.parts import Origin, SourceFile

_Entry = tuple[syntax.Expression, Origin | None]


def extent_in_hcl(file: SourceFile, lookup: Lookup) -> Extent:
    """Return the lines of the entries that a lookup may select, and of the locals that these use."""
    body, fault = Modules.parsed(file)
    if fault:
        return extent_of_files([file.path])
    unvisited_locals = Module(None, [body]).locals
    if lookup[:1] == ("locals",):
        keys_in_locals = lookup[1:] or (None,)  # None matches any key
        entries = list(_selected(_as_object(unvisited_locals), origin=None, lookup=keys_in_locals))
    else:
        entries = list(_selected(_as_object(body.attributes), origin=None, lookup=lookup))
    # The list grows, so that locals used by other locals are followed too.
    for expression, _ in entries:
        for name in _locals_in(expression):
            if attribute := unvisited_locals.pop(name, None):
                entries.append((attribute.expression, attribute.origin))
    return frozenset(line for _, origin in entries if origin for line in extent_of_block(origin))


def _as_object(attributes: dict[str, syntax.Attribute]) -> syntax.ObjectOf:
    entries = ((syntax.Literal(name), attribute.expression, attribute.origin) for name, attribute in attributes.items())
    return syntax.ObjectOf(tuple(entries))


def _selected(expression: syntax.Expression, origin: Origin | None, lookup: Lookup) -> Iterator[_Entry]:
    """Yield the nested entries of an object that a lookup may select. A computed key may match anything."""
    if not lookup or not isinstance(expression, syntax.ObjectOf):
        yield expression, origin
        return
    for key, value, entry_origin in expression.entries:
        # None is an unknown key and `ONLY_KEYS` stands for all keys, so both match every entry.
        if not isinstance(key, syntax.Literal) or lookup[0] in (None, ONLY_KEYS, key.data):
            yield from _selected(value, entry_origin or origin, lookup[1:])


def _locals_in(expression: syntax.Expression) -> Iterator[str]:
    match expression:
        case syntax.Index(source=syntax.Name(name="local"), key=syntax.Literal(data=str(name))):
            yield name
    for part in syntax.parts_of(expression):
        yield from _locals_in(part)
