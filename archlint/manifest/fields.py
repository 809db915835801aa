"""Field types of the manifest's models: quantities, names, dates, and unions by the kind of a YAML node.

A range (`800..1500/s`) counts as its worst end. Plain names (`Rate`) are demands, of which the
high end is worst. Names that end in `Floor` are capacities and SLOs, of which the low end is.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from datetime import date
from typing import Annotated, Any, Literal, TypeVar, get_args, get_origin

from msgspec import Struct

# pydantic would import the plug-ins of every installed distribution into this process.
os.environ["PYDANTIC_DISABLE_PLUGINS"] = "__all__"

from pydantic import BaseModel, GetCoreSchemaHandler, GetJsonSchemaHandler
from pydantic_core import PydanticCustomError, core_schema
from pydantic_core.core_schema import CoreSchema

from archlint.manifest import readings, units
from archlint.manifest.field_paths import ELEMENT_NAME
from archlint.manifest.readings import Share as Share  # the models' own name of the type
from archlint.manifest.units import Dimension, Worst

ErrorType = Literal["archlint_unit", "archlint_value"]
UNIT_ERROR: ErrorType = "archlint_unit"
"""The error type of a missing or wrong unit (MAN005)."""
VALUE_ERROR: ErrorType = "archlint_value"
"""The error type of every other value that our own types reject (MAN002)."""

JsonSchema = dict[str, Any]


def validation_error(message: str, kind: ErrorType = VALUE_ERROR) -> PydanticCustomError:
    """Return the error that a validator raises for an invalid value."""
    # Pass the message as context, so that pydantic doesn't treat its braces as placeholders.
    return PydanticCustomError(kind, "{problem}", {"problem": message})


def _as_pydantic_error(error: ValueError) -> PydanticCustomError:
    return validation_error(str(error), UNIT_ERROR if getattr(error, "kind", None) == "unit" else VALUE_ERROR)


class Quantity(Struct, frozen=True):
    """Annotation: a quantity of one dimension, or of the first of several that reads it."""

    dimensions: tuple[Dimension, ...]
    worst: Worst = "high"
    least: float = 0.0

    def read(self, value: object) -> float:
        """Return the value as a number in its canonical unit. Raises ValueError if it is invalid."""
        return readings.quantity(value, self.dimensions, self.worst, self.least)

    def validate(self, value: object) -> float:
        """Return the value as a number in its canonical unit. Raises PydanticCustomError if it is invalid."""
        try:
            return self.read(value)
        except ValueError as error:
            raise _as_pydantic_error(error) from None

    def __get_pydantic_core_schema__(self, source: object, handler: GetCoreSchemaHandler) -> CoreSchema:
        return core_schema.no_info_plain_validator_function(self.validate)

    def __get_pydantic_json_schema__(self, schema: CoreSchema, handler: GetJsonSchemaHandler) -> JsonSchema:
        arms: list[JsonSchema] = []
        for dimension in self.dimensions:
            arms += _json_schema_alternatives(dimension, self.least)
        return {"anyOf": arms, "examples": [units.example(self.dimensions[0])]}


class Whole(Quantity, frozen=True):
    """Annotation: a whole number, read as an int."""

    def read(self, value: object) -> int:
        return readings.whole(value, self.least)


class CountOrShare(Quantity, frozen=True):
    """Annotation: a count of instances (an int) or a percentage of them (a Share)."""

    def read(self, value: object) -> int | Share:
        share_dimension = self.dimensions[1]  # the first is that of the count
        return readings.count_or_share(value, self.worst, share_dimension)


class OrUnbounded(Quantity, frozen=True):
    """Annotation: a quantity, or a `word` that is read as infinity."""

    word: str = "unbounded"

    def read(self, value: object) -> float:
        return readings.bound(value, self.dimensions, self.worst, self.word)

    def __get_pydantic_json_schema__(self, schema: CoreSchema, handler: GetJsonSchemaHandler) -> JsonSchema:
        arms = Quantity.__get_pydantic_json_schema__(self, schema, handler)
        return {**arms, "anyOf": [*arms["anyOf"], {"const": self.word}]}


def _json_schema_alternatives(dimension: Dimension, least: float) -> list[JsonSchema]:
    """Return the JSON Schema of each form in which a quantity of this dimension can be written."""
    text: JsonSchema = {"type": "string", "pattern": units.pattern(dimension)}
    if dimension in ("count", "amount"):
        number = "integer" if dimension == "count" else "number"
        return [{"type": number, "minimum": int(least) if least == int(least) else least}, text]
    return [text, {"const": 0}]


Duration = Annotated[float, Quantity(("duration",))]
DurationFloor = Annotated[float, Quantity(("duration",), "low")]
Lifetime = Annotated[float, OrUnbounded(("duration",), "low", word="unlimited")]
Rate = Annotated[float, Quantity(("rate",))]
RateFloor = Annotated[float, Quantity(("rate",), "low")]
Bytes = Annotated[float, Quantity(("bytes",))]
BytesFloor = Annotated[float, Quantity(("bytes",), "low")]
Throughput = Annotated[float, Quantity(("throughput",))]
ThroughputFloor = Annotated[float, Quantity(("throughput",), "low")]
Fraction = Annotated[float, Quantity(("fraction",))]
FractionFloor = Annotated[float, Quantity(("fraction",), "low")]
Percentage = Annotated[float, Quantity(("percentage",))]
"""Unlike a fraction, it may be above 100%."""
Multiple = Annotated[float, Quantity(("multiple",))]
Money = Annotated[float, Quantity(("money",))]
MoneyFloor = Annotated[float, Quantity(("money",), "low")]
TransferPrice = Annotated[float, Quantity(("transfer_price",))]
Growth = Annotated[float, Quantity(("growth",))]
Amount = Annotated[float, Quantity(("amount",))]
AmountFloor = Annotated[float, Quantity(("amount",), "low")]
Bound = Annotated[float, OrUnbounded(("amount",), "low")]
Count = Annotated[int, Whole(("count",))]
PositiveCount = Annotated[int, Whole(("count",), least=1)]
InstancesOrShare = Annotated[int | Share, CountOrShare(("count", "fraction"))]
InstancesOrPercentage = Annotated[int | Share, CountOrShare(("count", "percentage"))]
_ANY_DIMENSION: tuple[Dimension, ...] = ("amount", "bytes", "rate", "duration", "throughput", "fraction")
Figure = Annotated[float, Quantity(_ANY_DIMENSION)]
"""A quantity whose dimension depends on what it describes."""
FigureFloor = Annotated[float, Quantity(_ANY_DIMENSION, "low")]


class Text(Struct, frozen=True):
    """Annotation: text that matches a pattern; `what` says in words what it takes."""

    pattern: str
    what: str
    example: str

    def __get_pydantic_core_schema__(self, source: object, handler: GetCoreSchemaHandler) -> CoreSchema:
        return core_schema.custom_error_schema(
            core_schema.str_schema(pattern=self.pattern, strict=True),
            custom_error_type=VALUE_ERROR,
            custom_error_message=f"expected {self.what}",
        )

    def __get_pydantic_json_schema__(self, schema: CoreSchema, handler: GetJsonSchemaHandler) -> JsonSchema:
        return {"type": "string", "pattern": self.pattern, "examples": [self.example]}


_NAME = ELEMENT_NAME.pattern
Label = Annotated[str, Text(r"\S", "a non-empty string", "text")]
"""Any text that is not empty."""
Name = Annotated[
    str,
    Text(
        f"^{_NAME}$",
        "a name (letters, digits, `.`, `_` and `-`)",
        "checkout",
    ),
]


class TextOrNumber(Text, frozen=True):
    """Annotation: such a text, or a whole number, which is read as its digits."""

    def __get_pydantic_core_schema__(self, source: object, handler: GetCoreSchemaHandler) -> CoreSchema:
        text = Text.__get_pydantic_core_schema__(self, source, handler)
        return core_schema.no_info_before_validator_function(readings.digits_of_number, text)

    def __get_pydantic_json_schema__(self, schema: CoreSchema, handler: GetJsonSchemaHandler) -> JsonSchema:
        return {"anyOf": [Text.__get_pydantic_json_schema__(self, schema, handler), {"type": "integer", "minimum": 0}]}


ZoneName = Annotated[str, TextOrNumber(f"^{_NAME}$", "a name (letters, digits, `.`, `_` and `-`)", "zone-a")]
"""Azure calls its zones 1, 2 and 3."""
OriginText = Annotated[
    str,
    Text(
        "^(read|default|measured|estimated)([ ,:].*)?$",
        "a string starting with `read`, `default`, `measured` or `estimated`",
        "estimated",
    ),
]
WorkName = Annotated[str, Text(f"^{_NAME}(/{_NAME}){{0,2}}$", "a flow, operation or topic name", "buy")]
Reference = Annotated[
    str,
    Text(
        f"^{_NAME}(/{_NAME}){{0,2}}$",
        "a component name",
        "ledger",
    ),
]
Slug = Annotated[
    str,
    Text(
        "^[a-z0-9][a-z0-9+._-]*(@[A-Za-z0-9][A-Za-z0-9._-]*)?$",
        "a lower-case name with an optional `@version`",
        "postgresql@16",
    ),
]
_OCTET = "(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])"
AddressRange = Annotated[
    str,
    Text(
        rf"^(({_OCTET}\.){{3}}{_OCTET})?/(3[0-2]|[12]?[0-9])$",
        "an IPv4 CIDR block such as 10.0.0.0/16, or just its prefix length",
        "10.0.0.0/16",
    ),
]


class _Flag:
    """Annotation: true or false, never a word for them."""

    def __get_pydantic_core_schema__(self, source: object, handler: GetCoreSchemaHandler) -> CoreSchema:
        return core_schema.custom_error_schema(
            core_schema.bool_schema(strict=True),
            custom_error_type=VALUE_ERROR,
            custom_error_message="expected true or false",
        )

    def __get_pydantic_json_schema__(self, schema: CoreSchema, handler: GetJsonSchemaHandler) -> JsonSchema:
        return {"type": "boolean"}


Flag = Annotated[bool, _Flag()]

_DATE = "^[0-9]{4}-[0-9]{2}-[0-9]{2}$"


class _Date:
    """Annotation: a calendar date, written YYYY-MM-DD."""

    @staticmethod
    def validate(value: object) -> date:
        try:
            return readings.day(value)
        except ValueError as error:
            raise _as_pydantic_error(error) from None

    def __get_pydantic_core_schema__(self, source: object, handler: GetCoreSchemaHandler) -> CoreSchema:
        return core_schema.no_info_plain_validator_function(self.validate)

    def __get_pydantic_json_schema__(self, schema: CoreSchema, handler: GetJsonSchemaHandler) -> JsonSchema:
        return {"type": "string", "format": "date", "pattern": _DATE, "examples": ["2026-11-15"]}


Date = Annotated[date, _Date()]


class _Setting:
    """Annotation: a scalar as the technology's own configuration has it."""

    @staticmethod
    def validate(value: object) -> str | int | float | bool:
        try:
            return readings.setting(value)
        except ValueError as error:
            raise _as_pydantic_error(error) from None

    def __get_pydantic_core_schema__(self, source: object, handler: GetCoreSchemaHandler) -> CoreSchema:
        return core_schema.no_info_plain_validator_function(self.validate)

    def __get_pydantic_json_schema__(self, schema: CoreSchema, handler: GetJsonSchemaHandler) -> JsonSchema:
        return {"type": ["string", "number", "boolean"]}


Setting = Annotated[str | int | float | bool, _Setting()]


class ByKind:
    """Annotation of a union: the kind of the YAML node alone decides which alternative reads it.

    So a wrong value gives one error, about the alternative that was meant. The tags begin with `@`: they appear in
    pydantic's loc and are not part of the path.
    """

    def __get_pydantic_core_schema__(self, source: object, handler: GetCoreSchemaHandler) -> CoreSchema:
        arms = get_args(source)
        words = tuple(word for arm in arms if get_origin(arm) is Literal for word in get_args(arm))
        choices: dict[str, CoreSchema] = {
            tag_of(arm): handler.generate_schema(arm) for arm in arms if get_origin(arm) is not Literal
        }
        if words:
            choices["@word"] = core_schema.literal_schema(list(words))
        return core_schema.tagged_union_schema(
            choices,
            discriminator=readings.chooser(frozenset(choices), frozenset(words), holds_text(arms)),
            custom_error_type=VALUE_ERROR,
            custom_error_message=_union_error_message(arms, words),
        )

    def __get_pydantic_json_schema__(self, schema: CoreSchema, handler: GetJsonSchemaHandler) -> JsonSchema:
        json_schema: JsonSchema = dict(handler(schema))
        arms = json_schema.pop("oneOf", None)
        json_schema.pop("discriminator", None)
        return json_schema if arms is None else {**json_schema, "anyOf": arms}


def tag_of(arm: object) -> str:
    """Return the kind of YAML node that an alternative of a union reads: `@mapping`, `@list` or `@scalar`."""
    bare_type = get_args(arm)[0] if get_origin(arm) is Annotated else arm
    origin = get_origin(bare_type) or bare_type
    if isinstance(origin, type) and issubclass(origin, BaseModel | Mapping):
        return "@mapping"
    return "@list" if origin is list else "@scalar"


def holds_text(arms: tuple[object, ...]) -> bool:
    """Return whether any alternative of a union takes text."""
    return any(isinstance(annotation, Text) for arm in arms for annotation in get_args(arm)[1:])


def _union_error_message(arms: tuple[object, ...], words: tuple[str, ...]) -> str:
    """Return the message that lists the forms that a union takes, as in "write a mapping or `none`"."""
    kinds = {"@mapping": "a mapping", "@list": "a list"}
    options = [kinds.get(tag_of(arm)) or _scalar_type_in_words(arm) for arm in arms if get_origin(arm) is not Literal]
    options += [f"`{word}`" for word in words]
    return "expected " + " or ".join(", ".join(options).rsplit(", ", 1))


def _scalar_type_in_words(arm: object) -> str:
    for annotation in get_args(arm)[1:]:
        if isinstance(annotation, Quantity):
            dimension = annotation.dimensions[0]
            return f"{units.noun(dimension)} such as {units.example(dimension)}"
    return "true or false" if get_args(arm)[:1] == (bool,) else "a string"


_T = TypeVar("_T")
_U = TypeVar("_U")
_Absent = Literal["none"]
OrNone = Annotated[_T | _Absent, ByKind()]
"""A thing, or the word `none`, which states that it is absent."""
Either = Annotated[_T | _U, ByKind()]
"""One of two kinds of node, such as a number or a mapping."""
EitherOrNone = Annotated[_T | _U | _Absent, ByKind()]
