"""Finds the inputs of a well-known module that archlint's built-in model of it reads, and reports the others."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import cache

from archlint.importers.expanders.hcl.language import syntax
from archlint.importers.expanders.hcl.modules import Module
from archlint.importers.expanders.hcl.sources import our_modules
from archlint.importers.reading.extents import Extent
from archlint.importers.selection.gaps import Gap

_ALL = "*"


def modelled_inputs(stand_in: Module, names: Iterable[str]) -> tuple[str, ...]:
    """Return those of the given inputs that a stand-in reads. One that runs and stores nothing needs none of them."""
    read = _inputs_of_module(stand_in)
    return tuple(name for name in names if name in read or _ALL in read or not stand_in.addresses)


def gap_of_stand_in(name: str, path: str, lines: Extent, advice: str) -> Gap:
    """Return the gap for the lines with a module's version and the inputs that its stand-in drops."""
    reason = f"module '{name}' is not in this repository, and archlint only knows its main inputs"
    return Gap(path, "", reason, advice, name=name, fed_by=lines, is_modelled=True)


def _inputs_of(block: syntax.Block) -> set[str]:
    """Return the variables that a block uses, with `_ALL` if it passes them all to a resource."""
    names = {name for attribute in block.attributes.values() for name in _variables_in(attribute.expression)}
    if block.type == "module" and _ALL in names:
        names = (names - {_ALL}) | _inputs_of_known(block.text("source") or "")
    return names.union(*map(_inputs_of, block.blocks))


@cache
def _inputs_of_known(source: str) -> frozenset[str]:
    return _inputs_of_module(our_modules("known").get(source) or our_modules("likely")[source])


def _inputs_of_module(module: Module) -> frozenset[str]:
    return frozenset(name for body in module.bodies for name in _inputs_of(body))


def _variables_in(expression: syntax.Expression) -> Iterator[str]:
    match expression:
        case syntax.Index(syntax.Name("var"), syntax.Literal(str(name))):
            yield name
        case syntax.Name("var"):
            yield _ALL
        case _:
            for part in syntax.parts_of(expression):
                yield from _variables_in(part)
