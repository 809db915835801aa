"""Looks up the effect of a manifest edit: a weaker safeguard, a relaxed load or SLO, a deleted fact, or none."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache
from typing import Any, NamedTuple

from msgspec import Struct

from archlint.gate.diff.fields import SETTINGS, ChangedField
from archlint.gate.diff.owners import owner_of
from archlint.gate.snapshots.values import FieldValue, as_text, element_at
from archlint.knowledge.parsing import rows_of
from archlint.manifest.text.tree import ABSENT
from archlint.manifest.units import parse_quantity
from archlint.system.elements import Component
lazy from archlint.analysis.precautions.state import current_value, table_field
lazy from archlint.engine.findings.listed_edits import EffectKind
lazy from archlint.production.safeguards import UNSET, cut_of, given_safeguard, level_of_text, weakened_safeguard

_LOOK_UPS = ("change", "strained", "unasked", "fact", "observed")
"""The kinds of row that answer other questions about an edit, and aren't reported."""
_NOT_SET = "-"
_WORST_VALUES = {"0": 0, "1": 1, "off": False}
_SET = "set"
_ABSENT_LEVEL = "absent"


class _EffectRow(NamedTuple):
    """A row of knowledge/manifest_edits.tsv. `number` is its place there."""

    number: int
    kind: Any
    name: str
    before: str
    after: str
    worst: str


class EditEffect(Struct, frozen=True):
    """What an edit means. `name` is that of its row: the safeguard, the cut, or what is relaxed.

    For a deleted safeguard, `worst` has the worst-case values to check instead, by their keys below the field.
    """

    kind: EffectKind
    name: str = ""
    worst: tuple[tuple[tuple[str, ...], Any], ...] = ()


def effect_of(change: ChangedField) -> EditEffect | None:
    """Return the effect that knowledge/manifest_edits.tsv gives to an edit, or None if the edit is neutral."""
    kind, keys = _owner_and_keys(change)
    if keys[:1] == (SETTINGS,):
        return _effect_of_setting(change, keys[1:])
    if change.base is not None and change.head is None:
        return _effect_of_deletion(change.base, kind, keys)
    rows: list[_EffectRow] = []
    for inner_keys, base, head in _values_compared(change):
        rows += _fitting_rows(kind, (*keys, *inner_keys), base, head)
    # Rows sort by position, and the first wins.
    row = min((row for row in rows if row.kind not in _LOOK_UPS), default=None)
    return EditEffect(row.kind, row.name) if row else None


def pressure_of(change: ChangedField) -> str | None:
    """Return "capacity" if the edit of a single value lowers one, "load" if it raises one, and otherwise None."""
    rows = _fitting_rows(*_owner_and_keys(change), _level(change.base), _level(change.head))
    return next((row.name for row in rows if row.kind == "strained"), None)


def safeguards_in(change: ChangedField) -> set[str]:
    """Return the names of the safeguards in the new value. An unnamed safeguard goes by its field's path."""
    kind, keys = _owner_and_keys(change)
    if change.head is None:
        return set()
    if keys[:1] == (SETTINGS,):
        safeguard = given_safeguard(keys[1:], level_of_text(as_text(change.head.data)))
        return {safeguard} if safeguard else set()
    safeguards = _safeguard_rows(change.head, kind, keys)
    # manifest_edits.tsv describes edits, so a safeguard is a value whose removal has the effect "weakened".
    return {row.name or ".".join((*keys, *below)) for row, below, _ in safeguards if row.kind == "weakened"}


def worst_value(field: FieldValue) -> object:
    """Return the value that disables a safeguard, such as `none`, or None if the field isn't a safeguard."""
    owner = owner_of(field.path)
    rows = (row for row, below, _ in _safeguard_rows(field, owner.kind, owner.keys) if not below)
    return next((_worst_value(row, field) for row in rows), None)


def is_never_documentation(change: ChangedField) -> bool:
    """Return whether giving an unset field this value adds work or overrides a safe default."""
    rows = _fitting_rows(*_owner_and_keys(change), _ABSENT_LEVEL, _level(change.head))
    # manifest_edits.tsv marks these as "change". Any other first value only documents what production has.
    return any(row.kind == "change" for row in rows)


def is_fact(change: ChangedField) -> bool:
    """Return whether the new value describes production: a load, a measurement, or a first value for a blank."""
    head = change.head
    if head is None or head.is_whole:
        return False
    is_measured = head.origin is not None and head.origin.is_measured
    if _is_inside_row("fact", change) or (is_measured and is_observed(change)):
        return True
    return change.base is None and not is_never_documentation(change)


def is_observed(change: ChangedField) -> bool:
    """Return whether the new value is a load, latency or size, which a team measures and doesn't configure."""
    return change.head is not None and change.head.is_number and _is_inside_row("observed", change)


def _is_inside_row(row_kind: str, change: ChangedField) -> bool:
    """Return whether a row of this kind lists the edited field, or a mapping around it."""
    kind, keys = _owner_and_keys(change)
    return any(row.kind == row_kind for length in range(len(keys)) for row in _rows_for(kind, keys[: length + 1]))


def may_raise_questions(change: ChangedField) -> bool:
    """Return whether the edit is worth asking about: it may affect duplicates, single points or hot partitions."""
    kind, keys = _owner_and_keys(change)
    field = change.either
    if change.head_location is None:
        return False
    # A removed element leaves nothing to ask about, and a value removed from deployment files has its own report.
    if change.head is None and (field.is_whole or field.snapshot.is_drafted(field.path)):
        return False
    is_exempt_field = any(row.kind in ("note", "unasked") for row in _rows_for(kind, keys[:1]))
    return not is_exempt_field


def _owner_and_keys(change: ChangedField) -> tuple[str, tuple[str, ...]]:
    owner = owner_of(change.location.path)
    return owner.kind, owner.keys


def _values_compared(change: ChangedField) -> Iterator[tuple[tuple[str, ...], Any, Any]]:
    """Yield (keys below the field, base value, head value) for the edited field itself.

    If `none` replaces a mapping, also yield that for each value that the mapping had.
    """
    head = _level(change.head)
    yield (), _level(change.base), head
    if change.base is not None and change.base.is_mapping and head == "none":
        yield from ((keys, _level(leaf), head) for keys, leaf in change.base.leaves())


def _effect_of_deletion(base: FieldValue, kind: str, keys: tuple[str, ...]) -> EditEffect | None:
    """Return the effect of deleting a field, with the worst-case values of any safeguards in it."""
    is_only_descriptive = any(row.kind == "note" for row in _rows_for(kind, keys))
    if is_only_descriptive:
        return None
    safeguards = list(_safeguard_rows(base, kind, keys))
    # A "deleted" row marks a field whose safeguards only protect that field, so nothing gets weaker without it.
    if not safeguards or any(row.kind == "deleted" for row in _rows_for(kind, keys)):
        return EditEffect("deleted")
    row = min(row for row, _, _ in safeguards)
    # A row for the deleted field itself takes precedence over rows for the values inside it.
    outermost = [(entry, inner_keys, field) for entry, inner_keys, field in safeguards if not inner_keys] or safeguards
    # Reversed, so that the first row for each value wins.
    worst = {inner_keys: _worst_value(entry, field) for entry, inner_keys, field in reversed(outermost)}
    return EditEffect(row.kind, row.name, tuple(worst.items()))


def _safeguard_rows(
    field: FieldValue, kind: str, keys: tuple[str, ...]
) -> Iterator[tuple[_EffectRow, tuple[str, ...], FieldValue]]:
    """Yield the table row, the relative keys and the value of each safeguard at or inside `field`.

    A row of manifest_edits.tsv describes a safeguard if it has a `worst` value, which disables it.
    """
    inner = field.leaves() if field.is_mapping else ()
    for below, value in (((), field), *inner):
        for row in _rows_for(kind, (*keys, *below)):
            if row.worst and _fits(row.before, _level(value), relative_to=ABSENT):
                yield row, below, value


def _worst_value(row: _EffectRow, field: FieldValue) -> Any:
    # For a collection such as `zones`, "1" means keeping only its first item.
    if row.worst == "1" and isinstance(field.data, list | dict):
        return list(field.data)[:1]
    return _WORST_VALUES.get(row.worst, row.worst)


def _effect_of_setting(change: ChangedField, keys: tuple[str, ...]) -> EditEffect | None:
    """Return a setting's effect according to the tables for deployment files. A deleted setting's value is unknown."""
    base = level_of_text(as_text(change.base.data) if change.base else _default_of_setting(change))
    head = level_of_text(as_text(change.head.data)) if change.head else None
    if safeguard := weakened_safeguard(keys, base, head):
        return EditEffect("weakened", safeguard)
    if head is None:
        return EditEffect("deleted")
    # A default has its own unit, so it can't be compared with a size or a duration.
    cut = cut_of(keys, base, head) if change.base else None
    return EditEffect("cut", cut) if cut else None


def _default_of_setting(change: ChangedField) -> str:
    """Return the default of the base's technology that a first setting overrides, or "unset" if none is known."""
    location = change.base_location or change.location
    owner = owner_of(location.path)
    component = element_at(location.snapshot, owner.path)
    if not isinstance(component, Component):
        return UNSET
    return current_value(component, component, table_field(owner.keys, component))


def _level(field: FieldValue | None) -> Any:
    """Return a value in the notation of manifest_edits.tsv: "absent", "set", "on", "off" or the value itself."""
    if field is None:
        return _ABSENT_LEVEL
    if field.is_mapping or field.is_list:
        return _SET
    return {True: "on", False: "off"}[field.value] if isinstance(field.value, bool) else field.value


def _fitting_rows(kind: str, keys: tuple[str, ...], base: Any, head: Any) -> Iterator[_EffectRow]:
    """Return the field's rows of manifest_edits.tsv whose patterns match its old and its new value."""
    return (
        row
        for row in _rows_for(kind, keys)
        if _fits(row.before, base, relative_to=ABSENT) and _fits(row.after, head, relative_to=base)
    )


def _fits(pattern: str, level: Any, relative_to: Any) -> bool:
    """Return whether a value matches one of the alternatives in `a|b`. One such as `less` refers to `relative_to`."""
    return any(_fits_one(alternative, level, relative_to) for alternative in pattern.split("|"))


def _fits_one(word: str, level: Any, base: Any) -> bool:
    """Return whether a value matches one pattern of manifest_edits.tsv. Relative patterns compare it with `base`."""
    if word == "any":
        return level not in ("none", _ABSENT_LEVEL)
    if word == "other":
        if isinstance(level, tuple):  # a list only counts as different if it loses an item
            return not set(base) <= set(level)
        return bool(level != base)
    number = _number(level)
    if number is None:
        return bool(word == level)
    if word[0] in "<>":  # such as `>=7d` or `<=1d`
        limit = parse_quantity(word[2:], "duration")
        return number >= limit if word[0] == ">" else number <= limit
    if word in ("less", "more") or word[0] in "/*":  # such as `/4` or `*4`
        return _compares(word, number, _number(base))
    ranges = {"several": number >= 2, "some": number > 0, "part": number < 1, "0": number == 0, "1": number == 1}
    return ranges.get(word, False)


def _compares(word: str, number: float, base: float | None) -> bool:
    """Return whether a number matches `less`, `more`, `/N` (N times smaller) or `*N` (N times larger) than `base`."""
    if base is None:
        return False
    if word == "less":
        return number < base
    if word == "more":
        return number > base
    factor = int(word[1:])
    if word.startswith("/"):
        return number * factor <= base
    return number >= base * factor


def _number(level: Any) -> float | None:
    """Return the level as a number, which is the length for a list, or None if it isn't numeric."""
    if isinstance(level, tuple):
        return len(level)
    return level if isinstance(level, int | float) else None


def _rows_for(kind: str, keys: tuple[str, ...]) -> list[_EffectRow]:
    """Return the table's rows for a field, including those with a `*` as last key or a `kind:` prefix."""
    routes = (".".join(keys), ".".join((*keys[:-1], "*")))
    rows = _rows_by_field()
    return sorted(row for route in routes for name in (route, f"{kind}:{route}") for row in rows.get(name, ()))


@cache
def _rows_by_field() -> dict[str, list[_EffectRow]]:
    rows: dict[str, list[_EffectRow]] = {}
    for number, cells in enumerate(rows_of("manifest_edits.tsv")):
        kind, name, fields, base, head, worst = ("" if cell == _NOT_SET else cell for cell in cells)
        for field in fields.split():
            rows.setdefault(field, []).append(_EffectRow(number, kind, name, base, head, worst))
    return rows
