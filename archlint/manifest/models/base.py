"""What all models of the manifest share."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from msgspec import Struct
from pydantic import BaseModel, ConfigDict, Field, GetCoreSchemaHandler
from pydantic_core import CoreSchema

from archlint.manifest.fields import Date, Name


class ShortForm(Struct, frozen=True):
    """The main field of a mapping, whose value may stand in place of the mapping: `pool: 5` is `pool: {size: 5}`.

    A protection whose main field is free text has none: `idempotency: no` must not become a key.
    """

    key: str
    added: int = 0  # to a whole number: clients count retries, `attempts` counts the first attempt too


class Spec(BaseModel):
    """One mapping of the manifest. A field that is None isn't set, and an explicit null is rejected."""

    model_config = ConfigDict(frozen=True, extra="forbid", strict=True, defer_build=True)

    SHORT: ClassVar[ShortForm | None] = None
    SHORT_WORDS: ClassVar[Mapping[str, Mapping[str, str]]] = {}
    """By field, the words that are read as another word."""

    @classmethod
    def __get_pydantic_core_schema__(cls, source: Any, handler: GetCoreSchemaHandler) -> CoreSchema:
        schema = handler(source)
        _reject_null(schema)
        return schema


def _reject_null(schema: Any) -> None:
    """Remove the null alternative from each optional field. It exists only for the type checker."""
    while schema["type"] != "model-fields":
        schema = schema["schema"]
    for field in schema["fields"].values():
        default = field["schema"]
        if default["type"] == "default" and default["schema"]["type"] == "nullable":
            default["schema"] = default["schema"]["schema"]


def stated(description: str, *, alias: str | None = None) -> Any:
    """Declare an optional field. If it is left out, its value is unknown."""
    return Field(default=None, alias=alias, description=description)


def needed(description: str, *, alias: str | None = None) -> Any:
    """Declare a required field."""
    return Field(alias=alias, description=description)


def assumed(default: object, description: str, *, alias: str | None = None) -> Any:
    """Declare a field with a default. The default is part of the language, never a guess."""
    return Field(default=default, alias=alias, description=description)


class Control(Spec):
    """A safeguard, which carries more weight once it has been tested."""

    proven: Date | None = stated("Date it last worked in a test or an incident.")
    failed: Date | None = stated("Date it last failed. Only a later `proven` date overrides this.")
    fingerprint: Name | None = stated("Hash of the `proven` claim, written by `archlint obligations --record`.")
