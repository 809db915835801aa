"""The rows of `grammars.tsv` and `syntax_roles.tsv`: how the languages that archlint parses differ."""

from __future__ import annotations

from functools import cache
from typing import NamedTuple

from archlint.knowledge.parsing import rows_of


class Grammar(NamedTuple):
    name: str
    module: str
    function: str
    bare_unit: float
    traits: frozenset[str]


def grammar_of(file: str) -> Grammar | None:
    return grammars_by_suffix().get(file.rpartition(".")[2].lower())


@cache
def grammars_by_suffix() -> dict[str, Grammar]:
    return {
        suffix: Grammar(name, module, function, float(unit), frozenset(traits.split()))
        for name, suffixes, module, function, unit, traits in rows_of("grammars.tsv")
        for suffix in suffixes.split()
    }


@cache
def roles_of(grammar: Grammar) -> dict[str, str]:
    """Return the role of each node type."""
    rows = (row for row in rows_of("syntax_roles.tsv") if grammar.name in row[0].split())
    return {node_type: role for _, role, node_types in rows for node_type in node_types.split()}
