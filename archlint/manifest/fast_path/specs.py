"""Reads a valid manifest without pydantic, by the plans that are generated from the models.

`compiled.py` says for each model which keys it takes and how each value is read. A value that does not fit its plan
raises Deviation, UnitError or another ValueError, or KeyError. The models then word the problem. Classes and readers
are made on first use, since few files use most of the language.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from functools import cache, partial
from typing import Any

from archlint.manifest import readings
from archlint.manifest.absent import NONE
from archlint.manifest.fast_path.compiled import MODELS, TYPES
from archlint.manifest.readings import chooser
from archlint.manifest.units import parse_quantity
lazy from archlint.manifest.text.credentials import without_credentials

_SEPARATORS = frozenset("\x1c\x1d\x1e\x1f")
"""Characters that are white space in Python, but not in the patterns of the models."""

Plan = tuple[Any, ...]
"""How a value is read: a key of `_READER_FACTORIES` and the factory's arguments, all of them constants."""
Reader = Callable[[Any], Any]

_FREE_TEXT: Plan = ("text", r"\S")


class Deviation(ValueError):  # noqa: N818 - no error of the user: the models say what it is
    """A value of the manifest does not fit its plan."""


class Spec:
    """One immutable mapping of a manifest, with the attributes of its model.

    An instance holds the declared values, and its class holds the defaults.
    """

    FIELDS: tuple[str, ...] = ()

    def __setattr__(self, name: str, value: object) -> None:
        raise AttributeError(f"a manifest is never changed: `{name}` of {type(self).__name__}")

    def __delattr__(self, name: str) -> None:
        # A spec is immutable, so raise the same error as for an assignment.
        self.__setattr__(name, None)

    def __eq__(self, other: object) -> bool:
        return type(self) is type(other) and self._values() == other._values()

    def __hash__(self) -> int:
        return hash(self._values())

    def __repr__(self) -> str:
        stated = ", ".join(f"{name}={value!r}" for name, value in vars(self).items())
        return f"{type(self).__name__}({stated})"

    def _values(self) -> tuple[object, ...]:
        """Return the values of all fields, defaults included."""
        return tuple(getattr(self, name) for name in self.FIELDS)

    def _complete(self) -> None:
        """Do what the model's validator does after the fields are read. Most models have no validator."""


class CallSpec(Spec):
    """The code of the model of a call: its validator and its property, without the fields."""

    to: Any
    any_of: Any

    @property
    def targets(self) -> tuple[str, ...]:
        """Return all components that can answer the call, in the order of the manifest."""
        return tuple(self.any_of) if self.any_of is not None else (str(self.to),)

    def _complete(self) -> None:
        """Require exactly one of `to` and `any_of`, and turn `to: {any_of: ...}` into `any_of`."""
        if (self.to is None) == (self.any_of is None):
            raise Deviation
        if isinstance(self.to, Spec):
            vars(self).update(to=None, any_of=vars(self.to)["any_of"])


BASES: dict[str, type[Spec]] = {"CallSpec": CallSpec}
"""The base class of a compiled class, for each model that has validators or properties."""


def section_reader(type_name: str) -> Reader:
    """Return the function that reads one item of a section whose model, or type, has this name."""
    return _model_reader(type_name) if type_name in MODELS else reader(TYPES[type_name])


def can_read(plan: Plan, value: object) -> bool:
    try:
        reader(plan)(value)
    except ValueError, KeyError:
        return False
    return True


@cache
def reader(plan: Plan) -> Reader:
    """Return the function that validates and converts a value according to the plan."""
    kind, *arguments = plan
    return _READER_FACTORIES[kind](*arguments)


class _Fields(dict[str, tuple[str, Reader]]):
    """The attribute name and the reader of each field, by its key. An unknown key raises KeyError."""

    def __init__(self, model: str, plans: tuple[tuple[str, str, Plan], ...]) -> None:
        super().__init__()
        self._model = model
        self._plans = {key: (name, plan) for key, name, plan in plans}

    def __missing__(self, key: str) -> tuple[str, Reader]:
        """Make the field's reader on first use, and return it with the attribute name."""
        name, plan = self._plans[key]
        read = reader(plan)
        if _has_free_text(plan) and not _names_places(self._model, key):
            read = partial(_read_without_secrets, read)
        self[key] = (name, read)
        return name, read


def _has_free_text(plan: Plan) -> bool:
    """Return whether the plan accepts arbitrary text, or a list of it. Names and nested models don't count."""
    kind = plan[0]
    if kind == "by kind":  # a union
        alternatives = plan[1]
        return any(_has_free_text(alternative) for _tag, alternative in alternatives)
    if kind == "list":
        item_plan = plan[1]
        return _has_free_text(item_plan)
    return plan == _FREE_TEXT


def _names_places(model: str, key: str) -> bool:
    """Return whether the field identifies files or elements, so that redacting it would break the lookup."""
    if model == "WaiverSpec":
        return key in ("check", "path", "productions")
    return model == "FromSpec" or key == "misread"


def _read_without_secrets(read: Reader, stated: Any) -> Any:
    """Read a value and redact its credentials, so that no command can print them."""
    value = read(stated)
    if type(value) is list:
        return [without_credentials(item) if type(item) is str else item for item in value]
    return without_credentials(value) if type(value) is str and value is not NONE else value


@cache
def _spec_class(name: str) -> Any:
    """Create the Spec class for the model of this name, with its defaults as class attributes."""
    plans, _, defaults = MODELS[name]
    names = tuple(attribute for _, attribute, _ in plans)
    attributes = {**dict.fromkeys(names), **dict(defaults), "FIELDS": names, "__module__": __name__}
    return type(name, (BASES.get(name, Spec),), attributes)


def spec_of(model: str, values: Mapping[str, object]) -> Any:
    """Return a spec of the named model with these values, which are in canonical units. Nothing is validated."""
    spec = object.__new__(_spec_class(model))
    vars(spec).update(values)
    return spec


@cache
def _model_reader(name: str) -> Reader:
    """Return a function that reads a mapping into a spec of the named model."""
    plans, required, _ = MODELS[name]
    base = BASES.get(name, Spec)
    spec_class = _spec_class(name)
    field_readers = _Fields(name, plans)
    new = object.__new__
    validate_model = None if base is Spec else base._complete

    def read(value: Any) -> Any:
        if type(value) is not dict:
            raise Deviation
        spec = new(spec_class)
        values = spec.__dict__
        for key, stated in value.items():
            attribute, read_field = field_readers[key]
            values[attribute] = read_field(stated)
        for attribute in required:
            values[attribute]  # raises KeyError if it's missing
        if validate_model:
            validate_model(spec)
        return spec

    return read


def _quantity_reader(dimensions: Any, worst: Any, least: float) -> Reader:
    if len(dimensions) == 1 and not least:
        return lambda value: parse_quantity(value, dimensions[0], worst)
    return partial(readings.quantity, dimensions=dimensions, worst=worst, least=least)


def _text_or_number_reader(pattern: str) -> Reader:
    read_text = _text_reader(pattern)
    return lambda value: read_text(readings.digits_of_number(value))


def _text_reader(pattern: str) -> Reader:
    """Return a function that accepts only text that matches the pattern."""
    if pattern == r"\S":
        return _read_non_blank_text
    # Not `$`, which allows a line feed after the end in Python and none in the models.
    matches = re.compile(pattern.removeprefix("^").removesuffix("$")).fullmatch

    def read(value: Any) -> Any:
        if type(value) is str and matches(value):
            return value
        raise Deviation

    return read


def _read_non_blank_text(value: Any) -> Any:
    # Python counts four ASCII separator characters as white space. Pydantic doesn't, and both must agree.
    if type(value) is str and value and (not value.isspace() or not _SEPARATORS.isdisjoint(value)):
        return value
    raise Deviation


def _word_reader(words: tuple[Any, ...], spellings: tuple[tuple[Any, Any], ...]) -> Reader:
    """Return a function that accepts one of `words`, or another spelling of one, and returns the word."""
    # The type is part of the key, because `True == 1` in Python.
    # A plain "none" is replaced by the equal `NONE` object, which guards against its use as a number.
    allowed = {(type(word), word): NONE if word == NONE else word for word in words}
    allowed.update({(type(spelling), spelling): word for spelling, word in spellings})

    def read(value: Any) -> Any:
        if isinstance(value, (dict, list)):
            raise Deviation
        return allowed[type(value), value]

    return read


def _flag_reader() -> Reader:
    def read(value: Any) -> Any:
        if value is True or value is False:
            return value
        raise Deviation

    return read


def _list_reader(item: Plan, min_length: int, max_length: int | None) -> Reader:
    read_item = reader(item)

    def read(value: Any) -> Any:
        if type(value) is not list or len(value) < min_length or (max_length is not None and len(value) > max_length):
            raise Deviation
        return [read_item(stated) for stated in value]

    return read


def _named_items_reader(key: Plan, item: Plan) -> Reader:
    """Return a function that reads a mapping of names, with one plan for the keys and one for the items."""
    read_key = reader(key)
    read_item = reader(item)

    def read(value: Any) -> Any:
        if type(value) is not dict:
            raise Deviation
        return {read_key(name): read_item(stated) for name, stated in value.items()}

    return read


def _union_reader(arms: tuple[tuple[str, Plan], ...], takes_text: bool) -> Reader:
    """Return a function that reads a union with the alternative that fits the kind of the value."""
    readers = {tag: reader(plan) for tag, plan in arms}
    # The alternative for fixed choices, such as `none`, has the plan ("word", choices, spellings).
    words = next((plan[1] for tag, plan in arms if tag == "@word"), ())
    choose = chooser(frozenset(readers), frozenset(words), takes_text)

    def read(value: Any) -> Any:
        tag = "@mapping" if type(value) is dict else choose(value)
        return readers[tag](value)  # type: ignore[index]  # None is a KeyError

    return read


_READER_FACTORIES: dict[str, Callable[..., Reader]] = {
    "model": _model_reader,
    "quantity": _quantity_reader,
    "bound": lambda dimensions, worst, word: partial(readings.bound, dimensions=dimensions, worst=worst, word=word),
    "whole": lambda least: lambda value: readings.whole(value, least),
    "count or share": lambda worst, dimension: partial(readings.count_or_share, worst=worst, dimension=dimension),
    "text": _text_reader,
    "text or number": _text_or_number_reader,
    "word": _word_reader,
    "flag": _flag_reader,
    "date": lambda: readings.day,
    "setting": lambda: readings.setting,
    "list": _list_reader,
    "named": _named_items_reader,
    "by kind": _union_reader,
}
