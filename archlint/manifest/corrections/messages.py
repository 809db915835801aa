"""Messages about a wrong key or value, and the advice where no line of the same mapping corrects it."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache

from msgspec.structs import replace

from archlint.common.phrases import listed
from archlint.manifest import units, wording
from archlint.manifest.corrections.examples import example
from archlint.manifest.corrections.meanings import FieldMeaning, KeyInContext, meaning_of_key, similar_fields
from archlint.manifest.corrections.slots import ANY_NAME, MANIFEST, SchemaNode
from archlint.manifest.corrections.values import guess
from archlint.manifest.fast_path.specs import Deviation, reader
from archlint.manifest.field_paths import ELEMENT_NAME
from archlint.manifest.fields import Text
from archlint.manifest.models.base import Control
from archlint.manifest.readings import WrongFormError
from archlint.manifest.shapes import is_item
from archlint.manifest.text.credentials import holds_credentials
from archlint.manifest.text.problems import Path, Problem, UnitAdvice
from archlint.manifest.text.writing import flow
from archlint.manifest.units import UnitError
from archlint.manifest.wording import plain

VERSION = 1
"""The version of the language that this release reads."""
ONE_TARGET_MESSAGE = "a call needs exactly one of `to` and `any_of`"
_PLACE_BY_KIND = {
    "calls": "in each `calls` entry it applies to",
    "consumes": "in each `consumes` entry it applies to",
    "publishes": "in each `publishes` entry it applies to",
    "topics": "on each topic it applies to, under the broker's `topics`",
    "externals": "on the component being called",
}
_OWNER_BY_KIND = {
    "calls": " on an outgoing call",
    "consumes": " on a consumer",
    "publishes": " on a producer",
    "topics": " on the topic",
}
_SINGULAR = {
    "changes": "change type",
    "consumes": "consumer",
    "depends_on": "dependency",
    "externals": "external service",
    "measured": "measurement",
    "no_effect": "`no_effect` entry",
    "publishes": "producer",
    "then": "fallback",
}
_MAX_LISTED_FIELDS = 10
_MAX_SIMILAR_FIELDS = 2


def describe_path(path: Path) -> str:
    """Return what is at `path` in words: "a service", "a call", or its key, "`retries`"."""
    if not path:
        return "the manifest"
    if not is_item(path):
        return f"`{path[-1]}`"
    kind = next(part for part in reversed(path[:-1]) if isinstance(part, str))
    singular = _SINGULAR.get(kind) or kind.removesuffix("s").replace("_", " ")
    return f"{'an' if singular[0] in 'aeiou' else 'a'} {singular}"


def unknown_key(holder: Path, key: str) -> str:
    """Return the message that a key is not a field of its mapping."""
    return f"unknown field `{key}` in {describe_path(holder)}" if holder else f"unknown section `{key}`"


def unknown_step(holder: Path, key: str) -> str:
    """Return the message about an unknown key in a route, with the field that it probably means."""
    slot = MANIFEST.below(holder)
    # The lookup needs a value and a route has none, so 1 serves as a dummy.
    meaning = meaning_of_key(KeyInContext(slot, key, value=1)) if slot else None
    if meaning is None or not meaning.route or meaning.start is not slot:
        return unknown_key(holder, key)
    return f"{unknown_key(holder, key)}; did you mean `{'.'.join(map(str, meaning.route))}`?"


def no_such_field(holder: SchemaNode, key: str) -> str:
    """Return the Fix of a key for which no field is known. The language may still have one by another name."""
    name = key if ELEMENT_NAME.fullmatch(key) and not holds_credentials(key) else "NAME"
    fields = [holder.fields[field] for field in similar_fields(holder, key)]
    similar = [f"You may mean something like {_valid_lines(field)}. {field.summary}".strip() for field in fields]
    # Suggestions add nothing if the hint lists the mapping's fields anyway.
    is_helpful = 0 < len(similar) <= _MAX_SIMILAR_FIELDS and not _listed_fields(holder)
    suggestions = " ".join(similar) if is_helpful else ""
    fallback = f"If no field fits, remove the key or rename it to `x-{name}` to keep it as a custom field."
    return " ".join(filter(None, (suggestions, _where_fields_are(holder), fallback)))


@cache
def _where_fields_are(holder: SchemaNode) -> str:
    """Return a sentence with the fields of a mapping, or with the command that lists them."""
    if holder is MANIFEST:
        return "Run `archlint explain manifest` to list the valid sections."
    if fields := _listed_fields(holder):
        return f"Main fields, with example values: {'; '.join(map(_valid_lines, fields))}."
    route = ".".join(step for step in holder.route if step != ANY_NAME)
    return f"Run `archlint explain {route}` to list the valid fields."


def _listed_fields(holder: SchemaNode) -> list[SchemaNode]:
    """Return the fields of a small mapping that fit in a message; an empty list for a large mapping."""
    generic_fields = Control.model_fields  # inherited from the base model
    fields = [field for name, field in holder.fields.items() if name not in generic_fields]
    if len(fields) > _MAX_LISTED_FIELDS:
        return []
    return [field for field in fields if not field.named_item and not _has_unnamed_mappings(field)]


def _has_unnamed_mappings(field: SchemaNode) -> bool:
    """Return whether the field is a list of mappings that have no `name` field."""
    item = field.list_item
    return item is not None and bool(item.fields) and "name" not in item.fields


def _valid_lines(field: SchemaNode) -> str:
    """Return `key: example` for a field, or all of its valid choices.

    A field name alone would leave the user to guess a value.
    """
    key = field.route[-1]
    item = field.list_item or field
    if field.list_item and "name" in item.fields:
        return f"`{_line((key,), [{'name': 'NAME'}])}`"
    scalar = item.main_field or item  # a mapping is shown in its short form
    is_free_text = scalar.note(Text) and not scalar.choices and not scalar.dimensions
    if is_free_text:
        placeholder = ["NAME"] if field.list_item else "NAME"
        return f"`{_line((key,), placeholder)}`"

    is_enumeration = len(scalar.choices) >= 2 and not scalar.takes_single_value
    if not is_enumeration:
        return f"`{_line((key,), example(field))}`"

    first, *others = scalar.choices
    first_line = _line((key,), [first] if field.list_item else first)
    return listed([f"`{text}`" for text in (first_line, *others)], "or")


def condition(meaning: FieldMeaning) -> str:
    """Return the opening of a guessed fix, "You may mean ... If so", or "" if the meaning isn't a guess."""
    if not meaning.is_guess:
        return ""
    owner = _OWNER_BY_KIND.get(meaning.start.kind, "")
    suggestion = f"You may mean `{'.'.join(map(str, meaning.route))}`{owner}. {meaning.slot.summary}".strip()
    return f"{suggestion} If so"


def nearest_field(meaning: FieldMeaning) -> str:
    """Return the Fix of a key whose nearest field cannot take its value."""
    is_nested = len(meaning.route) > 1
    line = f"`{_line(meaning.route, example(meaning.slot))}`" if is_nested else _valid_lines(meaning.slot)
    field = f"You may mean `{'.'.join(map(str, meaning.route))}`. {meaning.slot.summary}".strip()
    return f"{field} If so, write your own value, such as {line}. Otherwise remove it."


def choice_of_words(slot: SchemaNode) -> str | None:
    """Return the fix that lists a field's valid choices, or None if the field isn't limited to choices."""
    field = slot.main_field or slot
    if len(field.choices) < 2 or field.takes_single_value:
        return None
    start = "" if slot.is_item else f"{slot.kind}: "
    lines = listed([f"`{start}{word}`" for word in dict.fromkeys((*field.choices, *slot.choices))], "or")
    return " ".join(filter(None, (f"Choose {lines}.", field.summary, "If none applies, remove it.")))


def meaning_of_field(slot: SchemaNode) -> str:
    """Return what a field is for, to follow an example: the user may have meant something else."""
    fields = _where_fields_are(slot) if slot.fields else ""
    return " ".join(filter(None, (slot.summary, fields)))


def _line(route: Path, value: object) -> str:
    """Return one line of YAML that sets the value at `route`, such as `pool: {size: 5}`."""
    for step in reversed(route):
        value = {step: value}
    return flow(value)[1:-1]


def advice(meaning: FieldMeaning) -> str:
    """Return the Fix of an entry that belongs to other elements, or for which the table has only a note."""
    if not meaning.route:
        return meaning.note
    corrected = guess(meaning.slot, meaning.value)
    value = example(meaning.slot) if corrected is None else corrected.value
    line = line_elsewhere(replace(meaning, value=value))
    if corrected is None:
        line = f"something like {line}"
    if meaning.is_guess:
        return f"Remove it here. {condition(meaning)}, set {line}. {meaning.note}".strip()
    return f"Remove it here and set {line}. {meaning.note}".strip()


def line_elsewhere(meaning: FieldMeaning) -> str:
    """Return a suggested line that belongs on other elements, followed by where to put it."""
    kind = meaning.start.kind
    place = _PLACE_BY_KIND.get(kind, f"on each `{kind}` entry it applies to")
    return f"`{_line(meaning.route, meaning.value)}` {place}"


def stated_twice(target: Path) -> str:
    return f"`{target[-1]}` is set twice, so keep only the correct value."


def left_out(keys: Sequence[str]) -> str:
    """Return the sentence that names the keys of a block that its replacement drops."""
    return f"This drops {listed([f'`{key}`' for key in keys], 'and')}." if keys else ""


def wrong_value(slot: SchemaNode, value: object, written: Path, meant: Path) -> Problem:
    """Return the problem that says what a field takes and what is written instead."""
    label = describe_path(meant) if slot.is_item and slot.fields else wording.label(meant)
    error = _parse_error(slot, value)
    if meant == ("archlint",):
        message = f"unsupported manifest format version; `archlint` must be {VERSION}, got {plain(value)}"
    elif isinstance(error, UnitError) and error.example:
        message = f"{label}: {error.fault}"  # the hint has a better example
    elif error is not None:
        message = f"{label}: {error}"
    else:
        message = f"{label} must be {listed(_alternatives(slot), 'or')}, got {_invalid_value_in_words(slot, value)}"
    if isinstance(error, UnitError) and error.kind == "unit":
        # For an amount of money, such as `30 USD/month`, only the Fix shows what to write.
        values = tuple(suggested for suggested in error.values if " " not in suggested)
        advice = UnitAdvice(values, f"{label}: {error.fault}")
        return Problem("MAN005", message, written, unit_advice=advice)
    return Problem("MAN002", message, written)


def _parse_error(slot: SchemaNode, value: object) -> ValueError | None:
    """Return the error from parsing a quantity or date, or None if the value isn't meant as one."""
    starts_with_digit = str(value).lstrip("-")[:1].isdigit()
    if isinstance(value, bool | dict | list):
        return None
    has_other_forms = slot.choices or slot.main_field
    if has_other_forms and not starts_with_digit:
        return None
    try:
        reader((slot.main_field or slot).plan)(value)
    except Deviation, KeyError, WrongFormError:
        return None  # another kind of value altogether, not a malformed quantity
    except ValueError as error:
        return error
    return None


def _invalid_value_in_words(slot: SchemaNode, value: object) -> str:
    """Describe an invalid value for a message: a list by its length, and a wrong choice as the word itself."""
    is_wrong_choice = len((slot.main_field or slot).choices) > 1 and isinstance(value, str) and value.strip()
    if isinstance(value, list) and slot.list_item:
        return f"a list of {len(value)}"
    return f"`{wording.shortened(value)}`" if is_wrong_choice else plain(value)


def _alternatives(slot: SchemaNode) -> list[str]:
    """Return the kinds of values that a place takes, in words."""
    kinds = _alternatives(slot.main_field) if slot.main_field else []
    # A short form with an offset takes only whole numbers: `retries: 2` means 3 attempts.
    if slot.model and slot.model.SHORT and slot.model.SHORT.added:
        kinds = ["a count"]
    kinds += [units.noun(dimension) for dimension in slot.dimensions[:1]]
    if text := slot.note(Text):
        kinds.append(text.what)
    elif slot.is_flag:
        kinds.append("true or false")
    elif slot.plan == ("date",):
        kinds.append("a date (YYYY-MM-DD)")
    elif slot.plan == ("setting",):
        kinds.append("a string, a number, true or false")
    kinds += [f"`{choice}`" for choice in slot.choices]
    if slot.list_item:
        required_length = 0
        if slot.plan[0] == "list":
            _kind, _item_plan, required_length, _max_length = slot.plan
        kinds.append(f"a list of {required_length}" if required_length else "a list")
    if slot.named_item:
        kinds.append("a mapping of names")
    if slot.fields:
        kinds.append("a mapping")
    return list(dict.fromkeys(kinds))
