"""Matches a function's parameters with the arguments of a call, and with its parameters in another revision."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.tracing.terms import Term


def parameter_name(parameter: SyntaxNode) -> str:
    """Return a parameter's name, or "" for a pattern."""
    while parameter.kind in ("assign", "spread") and parameter.children:
        parameter = parameter.children[0]
    return parameter.name


def names_in_base(names: Sequence[str], base_names: Sequence[str]) -> list[str]:
    """Return the names of parameters, with each renamed one replaced by its name in the base revision."""
    dropped = iter([name for name in base_names if name not in names])
    return [name if name in base_names else next(dropped, name) for name in names]


def matched_arguments(parameters: Sequence[SyntaxNode], arguments: Sequence[Term]) -> list[Term | None]:
    """Return the argument for each parameter, or None where the call has none."""
    names = list(map(parameter_name, parameters))
    named = {argument.label: argument.parts[1] for argument in arguments if argument.kind == "pair"}
    unmatched = [argument for argument in arguments if argument.kind == "pair" and argument.label not in names]
    spreads = [argument for argument in arguments if argument.kind == "spread"]
    positional = [argument for argument in arguments if argument.kind not in ("pair", "spread")]
    has_rest = any(parameter.kind == "spread" for parameter in parameters)
    if unmatched and not has_rest:  # Ruby passes them as one hash
        positional.append(Term("collection", "", unmatched, unmatched[0].place))
    values: list[Term | None] = []
    for parameter, name in zip(parameters, names, strict=True):
        if parameter.kind == "spread":
            values.append(Term("collection", "", [*positional, *unmatched, *spreads]))
            positional = []
        elif name in named:
            values.append(named[name])
        elif positional:
            values.append(positional.pop(0))
        else:
            values.append(Term("member", name, spreads[:1]) if spreads else None)
    return values
