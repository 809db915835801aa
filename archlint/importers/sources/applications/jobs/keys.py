"""Finds idempotency keys that change with each attempt, and so detect no duplicate."""

from __future__ import annotations

import re

from archlint.importers.sources.applications.jobs.model import MAX_ALIASES, Function
from archlint.knowledge.libraries.library import PaymentLibrary

_TEMPLATE = re.compile(r"""f?"[^"]*"|f'[^']*'""")
_PLACEHOLDER = re.compile(r"\{([^{}]+)\}")
_CONVERSION = re.compile(r"(?:str|int)\((.+)\)|(.+)(?:\.hex|\.to_s|\(\d*\)|\[:\d+\])")
_CHOICE = re.compile(r" (?:or|if|\?) |\|\|")


def changes_with_each_attempt(key: str, function: Function, library: PaymentLibrary) -> bool:
    """Return whether the source expression `key` is built from a random value or the clock.

    A random value that is only a fallback or an argument may be stored, so it does not count.
    """
    parts = {key}
    for _ in range(2 * MAX_ALIASES):  # each variable may come with a conversion
        if not parts.isdisjoint(library.changing_values):
            return True
        parts = {inner.strip() for part in parts for inner in _parts_of(part, function)}
    return False


def _parts_of(source: str, function: Function) -> list[str]:
    """Return the subexpressions that certainly go into the value of an expression.

    These are a variable's value, `a` in `f"{a}"` or `str(a)`, and both terms of `a + b`, but neither side of `a or b`.
    """
    if source.isidentifier():
        return [function.local_value(source)]
    if _TEMPLATE.fullmatch(source):
        return _PLACEHOLDER.findall(source)
    if _CHOICE.search(source):
        return []
    terms = source.split("+")
    if len(terms) > 1 and all(term.count("(") == term.count(")") for term in terms):
        return terms
    converted = _CONVERSION.fullmatch(source)
    return [converted[1] or converted[2]] if converted else []
