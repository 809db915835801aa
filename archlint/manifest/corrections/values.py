"""Guesses the valid value that an invalid value means."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.manifest.corrections import quantities
from archlint.manifest.corrections.examples import needed_keys
from archlint.manifest.corrections.slots import SchemaNode
from archlint.manifest.fields import Text
from archlint.manifest.grammar import Dimension, decimal
from archlint.manifest.spelling import letters, only_spelling, respelt_quantity
from archlint.manifest.text.credentials import holds_credentials

_YES = ("true", "yes", "on", "enabled")
_NO = ("false", "no", "off", "disabled")
_NOTHING = (*_NO, "none", "never", "nil", "null")
_UNLIMITED = ("unlimited", "unbounded", "infinite", "infinity", "inf", "forever", "indefinite", "-1")
_BOUNDS = re.compile(r"([0-9]+) *(?:-|\.\.|to) *([0-9]+)")
_THOUSANDTHS = re.compile(r"([0-9]+)m")
"""Kubernetes counts processors in thousandths."""
_NINES = re.compile(r"9[0-9]\.[0-9]{1,10}|99")
"""A number that is a percentage: as a fraction it is too large, and nobody declares such a latency."""
_NUMBER = re.compile(r"(?=.*[1-9])[0-9]{1,20}(\.[0-9]{1,20})?")
"""A number above 0 without a unit."""
_MOST_DAYS_OR_MINUTES = 1000
_LONGEST_TEXT = 200
_SHORTEST_PREFIX = 3


class ValueGuess(Struct, frozen=True):
    """A valid value. It is certain if nothing else can be meant; `other` is a second reading, such as `30ms`."""

    value: object
    is_certain: bool = False
    other: object = None


def guess(slot: SchemaNode, value: object) -> ValueGuess | None:
    """Return the valid value that `value` most likely means for the schema node `slot`, or None."""
    if slot.accepts(value):
        return ValueGuess(value, is_certain=True)
    return next((candidate for candidate in _candidates(slot, value) if slot.accepts(candidate.value)), None)


def as_name(text: str) -> str:
    """Return the text as a valid name, or an empty text if it holds a credential."""
    # A credential could not be recognised and hidden once it is spelt as a name.
    return "" if holds_credentials(text) else re.sub(r"[^A-Za-z0-9._-]+", "-", text).strip("-._")


def _candidates(slot: SchemaNode, value: object) -> Iterator[ValueGuess]:
    """Yield guesses of what an invalid value means, the most likely first. Not all of them are valid."""
    if isinstance(value, dict):
        yield from _guesses_from_mapping(slot, value)
    elif isinstance(value, list):
        yield from _guesses_from_list(slot, value)
    elif len(str(value)) <= _LONGEST_TEXT and not holds_credentials(str(value)):
        yield from _guesses_from_scalar(slot, value)


def _guesses_from_mapping(slot: SchemaNode, mapping: dict[str, object]) -> Iterator[ValueGuess]:
    """Yield the mapping with each of its values corrected, or `[]` for `{}` where a list is expected."""
    if slot.list_item and not mapping:
        yield ValueGuess([])
    if mapping.keys() <= slot.fields.keys():
        guesses = {key: inner for key, value in mapping.items() if (inner := guess(slot.fields[key], value))}
        if len(guesses) == len(mapping):
            is_certain = all(inner.is_certain for inner in guesses.values())
            yield ValueGuess({key: inner.value for key, inner in guesses.items()}, is_certain)


def _guesses_from_list(slot: SchemaNode, items: list[object]) -> Iterator[ValueGuess]:
    """Yield valid values that a list may mean: a corrected list, a mapping of names, `none` or its first item."""
    if slot.list_item:
        guesses = []
        for item in items:
            corrected = guess(slot.list_item, item)
            if corrected is None:
                return
            guesses.append(corrected)
        yield ValueGuess([inner.value for inner in guesses], is_certain=all(inner.is_certain for inner in guesses))
    elif slot.named_item:
        by_name: dict[str, object] = {as_name(item): {} for item in items if isinstance(item, str)}
        yield ValueGuess(by_name or items, is_certain=not items)
    elif not items:
        yield ValueGuess("none")
        yield ValueGuess({})
    elif len(items) == 1 or slot.is_reference:
        first = guess(slot, items[0])
        if first:
            yield ValueGuess(first.value)


def _guesses_from_scalar(slot: SchemaNode, value: object) -> Iterator[ValueGuess]:
    """Yield what an invalid scalar may mean, the most likely first. The caller discards invalid guesses."""
    word = str(value).strip().lower()
    if slot.is_flag and word in (*_YES, *_NO, "none"):
        yield ValueGuess(word in _YES, is_certain=word != "none")
    if word in _UNLIMITED:
        # In some tools, -1 means the default.
        yield from (ValueGuess(choice, is_certain=word != "-1") for choice in ("unlimited", "unbounded"))
    if word in _NOTHING:
        yield ValueGuess("none", is_certain=word in (*_NO, "none") and "none" in slot.choices)
        return
    if word in _YES:
        return  # `yes` or `on` doesn't say which value is meant

    yield from _guess_choice(slot, str(value))
    yield from _guess_quantity(slot, value)
    yield from _guess_text(slot, value)
    # Try it as a mapping's short form (`pool: 5`), then spelt out (`pool: {size: 5}`).
    if slot.main_field and (main := guess(slot.main_field, value)):
        yield main
        yield ValueGuess({slot.main_field.route[-1]: main.value})
    yield from _guess_field(slot, value)
    if isinstance(value, str):
        yield from _guesses_from_comma_separated(slot, value)


def _guesses_from_comma_separated(slot: SchemaNode, text: str) -> Iterator[ValueGuess]:
    """Yield a text such as `a, b` as a list or a mapping of names, if the field takes one."""
    if item := slot.list_item:
        items: list[object] = [part.strip() for part in text.split(",")]
        # References and choices are validated once they're in a list, but other text may mean something else.
        is_checked = bool(item.choices) or (item.main_field or item).is_reference
        for listed in _guesses_from_list(slot, items):
            yield replace(listed, is_certain=listed.is_certain and is_checked)
    elif slot.named_item:
        yield from _guesses_from_list(slot, [*text.split(",")])


def _guess_choice(slot: SchemaNode, text: str) -> Iterator[ValueGuess]:
    """Yield the field's valid choices that the text misspells, abbreviates or extends."""
    if choice := only_spelling(text, slot.choices):
        yield ValueGuess(choice, is_certain=True)
    if re.fullmatch(r"5[0-9][0-9]", text):
        yield ValueGuess("5xx")
    # `exp` for `exponential`, `synchronous` for `sync`.
    word = letters(text)
    shortened = [choice for choice in slot.choices if letters(choice).startswith(word)]
    longer = [choice for choice in slot.choices if word.startswith(letters(choice)) and choice != "none"]
    if len(word) >= _SHORTEST_PREFIX and len(shortened + longer) == 1:
        yield ValueGuess((shortened + longer)[0])


def _guess_quantity(slot: SchemaNode, value: object) -> Iterator[ValueGuess]:
    """Yield the valid quantities that the value may mean, with a unit added or respelt."""
    if isinstance(value, str) and (respelt := respelt_quantity(value, slot.dimensions)):
        yield ValueGuess(respelt, is_certain=True)
    if slot.kind == "cpu" and (thousandths := _THOUSANDTHS.fullmatch(str(value))):
        yield ValueGuess(int(thousandths[1]) / 1000, is_certain=True)
    if slot.kind == "availability" and _NINES.fullmatch(str(value)):
        yield ValueGuess(f"{value}%", is_certain=True)
    if "duration" in slot.dimensions and isinstance(value, str) and (exact := quantities.exact_duration(value)):
        yield ValueGuess(exact, is_certain=True)
    for dimension in slot.dimensions:
        if _NUMBER.fullmatch(str(value)):
            yield from _guess_unit(slot, float(str(value)), dimension)
        elif isinstance(value, str):
            yield from (ValueGuess(reading) for reading in quantities.readings(value, dimension) if reading is not None)


def _guess_unit(slot: SchemaNode, number: float, dimension: Dimension) -> Iterator[ValueGuess]:
    """Yield a bare number with its most likely unit, and with the runner-up as the alternative."""
    if dimension == "duration":
        readings = [decimal(number) + unit for unit in _duration_units(slot, number)]
    else:
        readings = quantities.with_units(number, dimension)
    valid = list(filter(slot.accepts, readings))
    if valid:
        yield ValueGuess(valid[0], other=valid[1] if len(valid) > 1 else None)
    elif dimension in ("count", "amount"):
        # A count has no unit to add, so round it up to a whole number.
        yield ValueGuess(math.ceil(number))


def _duration_units(slot: SchemaNode, number: float) -> tuple[str, str]:
    """Return the two most likely units for a duration written as a bare number, best first."""
    if number < _MOST_DAYS_OR_MINUTES:
        if slot.kind == "retention":
            return "d", "h"
        if slot.route[-2:] == ("backup", "every"):
            return "h", "d"
        if {"rto", "rpo", "restore_time"} & set(slot.route):
            return "m", "s"
    is_short = any(step.startswith(("latency", "processing", "service_time", "lag")) for step in slot.route)
    is_of_call = "calls" in slot.route and slot.kind != "ttl" and number >= 100
    # Long times in seconds are multiples of 60, such as 3600 and 86400, but rarely of 1000.
    return ("ms", "s") if is_short or is_of_call or number % 1000 == 0 else ("s", "ms")


def _guess_text(slot: SchemaNode, value: object) -> Iterator[ValueGuess]:
    """Yield the value as a string, a technology or a valid name, if the field accepts text."""
    if slot.note(Text) is None:
        return
    if not isinstance(value, str):
        # Quoting a number makes it text, but hardly the name of a component or technology.
        if not slot.is_reference and slot.kind != "technology":
            yield ValueGuess(str(value))
    elif slot.kind == "technology":
        technology = _as_technology(value)
        yield ValueGuess(technology, is_certain=technology == value.lower())
    elif "://" not in value:
        # Respell each part of a name or of `broker/topic`. A URL is neither.
        yield ValueGuess("/".join(as_name(part) for part in value.strip("/").split("/")))


def _as_technology(text: str) -> str:
    """Return `Postgres 15` and `postgres:15` as `postgres@15`."""
    version_separator = r"(?<![\s:])[\s:]+v?(?=[0-9][\w.-]*$)"  # spaces or a colon, and any `v`, before a final number
    name, _, version = re.sub(version_separator, "@", text.strip()).partition("@")
    slug = re.sub(r"[^a-z0-9+._-]+", "-", name.lower()).strip("-")
    return f"{slug}@{version}" if version else slug


def _guess_field(slot: SchemaNode, value: object) -> Iterator[ValueGuess]:
    """Yield the value as one field of the expected mapping: `db: postgresql` is `db: {technology: postgresql}`."""
    if slot.model is None:
        return
    # A range such as `2-5` sets two fields.
    if {"min", "max"} <= slot.fields.keys() and (bounds := _BOUNDS.fullmatch(str(value))):
        yield ValueGuess({"min": int(bounds[1]), "max": int(bounds[2])}, is_certain=True)
    non_inherited = slot.model.__annotations__
    non_text_keys = [key for key in slot.fields if key in non_inherited and slot.fields[key].note(Text) is None]
    if "technology" in slot.fields and isinstance(value, str):
        candidate_keys = ["technology"]
    else:
        candidate_keys = needed_keys(slot) or non_text_keys

    for key in candidate_keys:
        if slot.fields[key].accepts(value):
            yield ValueGuess({key: value})
    # As a last resort, correct the value so that it fits the first candidate.
    if candidate_keys and (corrected := guess(slot.fields[candidate_keys[0]], value)):
        yield ValueGuess({candidate_keys[0]: corrected.value})
