"""Reads knowledge/precautions.tsv, and finds the row for an edit. The table's header describes its columns."""

from __future__ import annotations

import re
from collections.abc import Callable
from functools import cache
from typing import NamedTuple, cast

from archlint.fix import UNSPECIFIED, Harm, Precaution
from archlint.knowledge.parsing import rows_of
from archlint.manifest.field_paths import first_key

ANY = "*"
UNSET = "unset"
KEY = "key:"
"""Marks a key of a deployment file, as opposed to a manifest field."""
HARMLESS = "none"
REPLACEMENT = "replacement"
_DIRECTIONS: dict[str, Callable[[float, float], bool]] = {
    "higher": lambda now, new: new > now,
    "lower": lambda now, new: new < now,
    "over-double": lambda now, new: new > 2 * now,
}
_NUMBER = r"-?\d+(?:\.\d+)?|inf"


class PrecautionTarget(NamedTuple):
    """The edited component or resource, with the words that it matches in `technologies`, `plans` and `in`."""

    name: str
    technologies: frozenset[str]
    plans: frozenset[str] = frozenset()
    conditions: frozenset[str] = frozenset()


class Row(NamedTuple):
    technologies: str
    plans: str
    fields: str
    now: str
    new: str
    conditions: str
    harm: str
    sentence: str = ""
    source: str = ""

    def applies_to(self, target: PrecautionTarget) -> bool:
        if self.technologies != ANY and target.technologies.isdisjoint(self.technologies.split()):
            return False
        if self.plans != ANY and target.plans.isdisjoint(self.plans.split()):
            return False
        # Spaces separate alternatives, and "+" joins conditions that must all hold.
        options = (option.split("+") for option in self.conditions.split())
        return self.conditions == ANY or any(map(target.conditions.issuperset, options))

    def matches(self, now: str, new: str) -> bool:
        """Return whether the row is about a change from `now` to `new`."""
        verdicts = self._matches_now(now), self._matches_new(now, new)
        # An unknown value never shows that an edit is harmless.
        if self.harm == HARMLESS:
            return all(verdicts)
        # A row about harm also applies if a match is unknown (None).
        return False not in verdicts

    def _matches_now(self, now: str) -> bool | None:
        """Return whether the current value matches the row's pattern, or None if that value is unknown."""
        if self.now == ANY:
            return True
        return None if now == UNSPECIFIED else bool(re.fullmatch(self.now, now))

    def _matches_new(self, now: str, new: str) -> bool | None:
        """Return whether the new value matches the row's pattern or direction, or None if that is unknown."""
        if new == UNSET:
            return UNSET in self.new.split("|")
        if self.new == ANY:
            return True
        if self.new in _DIRECTIONS:
            return _changes_in_direction(self.new, now, new)
        return None if new == UNSPECIFIED else bool(re.fullmatch(self.new, new))


def _changes_in_direction(direction: str, now: str, new: str) -> bool | None:
    """Return whether a value changes in this direction, or None if that is unknown.

    `new` is either a value, or itself a direction if the edit gives no exact value.
    """
    if new in _DIRECTIONS:
        return new == direction
    if not (re.fullmatch(_NUMBER, now) and re.fullmatch(_NUMBER, new)):
        return None
    return _DIRECTIONS[direction](float(now), float(new))


@cache
def all_rows() -> list[Row]:
    return [Row(*cells) for cells in rows_of("precautions.tsv")]


@cache
def rows_by_field() -> dict[str, list[Row]]:
    by_field: dict[str, list[Row]] = {}
    for row in all_rows():
        for field in row.fields.split():
            by_field.setdefault(field, []).append(row)
    return by_field


@cache
def _harmful_rows() -> list[Row]:
    return [row for row in all_rows() if row.harm != HARMLESS]


@cache
def may_have_row(field: str) -> bool:
    """Return whether an edit at or below the field's top-level key may need a precaution."""
    return first_key(field) in _top_level_fields()


@cache
def _top_level_fields() -> frozenset[str]:
    return frozenset([field.partition(".")[0] for row in _harmful_rows() for field in row.fields.split()])


def risky_fields(target: PrecautionTarget) -> list[str]:
    """Return the target's fields for which some edit needs a precaution."""
    rows = [row for row in _harmful_rows() if row.applies_to(target)]
    return list(dict.fromkeys([field for row in rows for field in row.fields.split()]))


def find_precaution(target: PrecautionTarget, field: str, now: str, new: str, path: str) -> Precaution | None:
    """Return the precaution for changing a field from `now` to `new`, or None if there is none."""
    if now == new and new != UNSPECIFIED:
        return None
    rows = rows_by_field().get(field, ())
    row = next((row for row in rows if row.applies_to(target) and row.matches(now, new)), None)
    if row is None or row.harm == HARMLESS:
        return None
    replaces_store = row.harm == REPLACEMENT
    harm = "data-loss" if replaces_store else cast("Harm", row.harm)
    return Precaution(path, harm, row.sentence.replace("{name}", f"'{target.name}'"), row.source, replaces_store)
