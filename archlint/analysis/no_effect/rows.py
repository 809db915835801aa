"""Finds the declared facts for which a row of knowledge/no_effect.tsv holds."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from functools import cache
from typing import NamedTuple

from archlint.analysis.no_effect import arrivals, statements
from archlint.analysis.no_effect.fact import FactWithoutEffect
from archlint.analysis.no_effect.model import NoEffect
from archlint.analysis.no_effect.written import is_handwritten, values_at
from archlint.knowledge.parsing import rows_of
from archlint.manifest.field_paths import key_route
from archlint.manifest.text.tree import value_at
from archlint.system.elements import NONE, Element, Path, System
from archlint.system.mentions import section_entries
lazy from archlint.analysis.analyses import Analyses

CONDITIONS = {**statements.CONDITIONS, **arrivals.CONDITIONS}
"""By the name in a row. Each takes the fact, and the words in the brackets after that name."""

KINDS = ("service", "datastore", "cache", "broker", "topic", "external", "network", "client", "job")
_LINKS = ("entry", "call", "through", "runs_on", "backed_by", "replica_of")
"""The usual references. A manifest mentions each with the kind of component that it names."""


class Condition(NamedTuple):
    """A name in `CONDITIONS` with its arguments. `expected` is False for one that begins with `!`."""

    name: str
    arguments: tuple[str, ...]
    expected: bool

    def holds(self, fact: FactWithoutEffect) -> bool:
        return CONDITIONS[self.name](fact, *self.arguments) == self.expected


class Row(NamedTuple):
    """A `field` that has no effect in the elements of a `holder` where all `conditions` hold."""

    holder: str
    field: str
    conditions: tuple[Condition, ...]
    matters: bool
    because: str
    write: str

    @property
    def mentions(self) -> tuple[str, ...]:
        """Return keywords, at least one of which a manifest must mention for this row to apply.

        If the first condition tests the kind of a component, there is one keyword per matching kind, such as
        "call.cache" for a call to a cache. Otherwise the keyword is the end of the field's path, such as "load.peak".
        """
        condition = self.conditions[0] if self.conditions else Condition(name="", arguments=(), expected=True)
        link = "call" if (self.holder, self.field) == ("calls", "to") else self.field
        if condition.name == "runs-only-as":
            return tuple(f"{self.holder}.{kind}" for kind in condition.arguments)
        if condition.name == "names" and link in _LINKS:
            return tuple(f"{link}.{kind}" for kind in condition.arguments)
        if condition.name == "names-none-of" and link in _LINKS:
            return tuple(f"{link}.{kind}" for kind in KINDS if kind not in condition.arguments)
        return (".".join(f"{self.holder}.{self.field}".split(".")[-2:]),)


@cache
def all_rows() -> tuple[Row, ...]:
    """Return a row for each holder and field that a line of the table names."""
    rows: list[Row] = []
    for holders, fields, conditions, at_stake, reason, fix in rows_of("no_effect.tsv"):
        # "-" means that no load, limit, guarantee or risk depends on the field.
        matters = at_stake != "-"
        for holder in holders.split():
            rows += [
                Row(holder, field, _parse_conditions(conditions), matters, reason, fix) for field in fields.split()
            ]
    return tuple(rows)


@cache
def _parse_conditions(text: str) -> tuple[Condition, ...]:
    """Parse space-separated conditions such as `names(cache,job) !no-load`. A "-" means none."""
    conditions = []
    for term in () if text == "-" else text.split():
        name, _, arguments = term.removeprefix("!").removesuffix(")").partition("(")
        conditions.append(Condition(name, tuple(filter(None, arguments.split(","))), not term.startswith("!")))
    return tuple(conditions)


@cache
def _rows_by_holder(called_kinds: frozenset[str]) -> dict[str, dict[str, list[Row]]]:
    """Index the rows of no_effect.tsv by manifest section (holder) and top-level field.

    A row about call targets is left out unless it applies to one of the `called_kinds`, such as "cache".
    """
    rows: dict[str, dict[str, list[Row]]] = defaultdict(lambda: defaultdict(list))
    for row in all_rows():
        # Each call has a target, so these rows would be tried thousands of times.
        is_of_targets = (row.holder, row.field) == ("calls", "to")
        if not is_of_targets or any(f"call.{kind}" in row.mentions for kind in called_kinds):
            rows[row.holder][row.field.partition(".")[0]].append(row)
    return rows


def facts_with_a_row(system: System, analyses: Analyses) -> Iterator[NoEffect]:
    """Yield each handwritten value that matches a row of no_effect.tsv. The first matching row applies."""
    called_kinds = frozenset(target.kind for call in system.calls for target in call.targets)
    for holder, rows_by_key in _rows_by_holder(called_kinds).items():
        for element in _elements_of(system, holder):
            written = value_at(system.document.data, element.path)
            if isinstance(written, dict) and not rows_by_key.keys().isdisjoint(written):
                rows = [row for key in written if key in rows_by_key for row in rows_by_key[key]]
                yield from _facts_of_element(element, written, rows, analyses)


def _facts_of_element(element: Element, written: object, rows: list[Row], analyses: Analyses) -> Iterator[NoEffect]:
    """Yield each handwritten value in the element's raw YAML (`written`) that a row says has no effect, once."""
    reported: set[Path] = set()
    for row in rows:
        for path, value in values_at(written, tuple(row.field.split("."))):
            # An explicit `none` declares an absence, so nothing is lost by ignoring it.
            if value == NONE or path in reported:
                continue
            fact = FactWithoutEffect(element, row.field, path, value, analyses)
            holds = all(condition.holds(fact) for condition in row.conditions)
            if holds and is_handwritten(element.system, (*element.path, *path)):
                reported.add(path)
                yield _no_effect(fact, row)


def _no_effect(fact: FactWithoutEffect, row: Row) -> NoEffect:
    """Build the report of an ineffective field, filling in the row's templates for the reason and the fix."""
    referenced = fact.named if isinstance(fact.value, str) else None
    placeholders = {"value": fact.value, "kind": ""}
    if referenced:
        placeholders = {"value": referenced.name, "kind": referenced.kind}
    route = key_route(*fact.path)
    shown = row.field if isinstance(fact.value, dict) else f"{row.field}: {_as_yaml(fact.value)}"
    return NoEffect(
        fact.element, route, row.because.format(**placeholders), row.write.format(**placeholders), row.matters, shown
    )


def _as_yaml(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def _elements_of(system: System, holder: str) -> Iterable[Element]:
    """Return the elements that a holder means: a section, `topics`, or a list such as `calls` or `jobs.calls`."""
    section, _, items = holder.partition(".")
    if items:
        return (item for caller in getattr(system, section).values() for item in getattr(caller, items))
    if holder == "system":
        return (system,)
    linked: Iterable[Element] | dict[str, Element] | None = getattr(system, holder, None)
    if linked is not None:
        return linked.values() if isinstance(linked, dict) else linked
    # `System` has no elements for this section, so wrap the manifest's entries.
    entries = section_entries(holder, getattr(system.manifest, holder))
    return (Element(system, str(path[-1]), path, spec) for path, spec in entries)
