"""The system as a whole."""

from __future__ import annotations

from typing import Annotated, ClassVar, Literal

from pydantic import GetCoreSchemaHandler
from pydantic_core import CoreSchema, PydanticKnownError, core_schema

from archlint.manifest.fields import Amount, Date, Growth, Label, MoneyFloor, Multiple, Name, OrNone
from archlint.manifest.models.base import ShortForm, Spec, needed, stated
from archlint.manifest.models.common import BillingSpec, Origins, SloSpec, Tier


class VersionNumber:
    """Annotation: `1.0` is the version 1 and `true` is none, though Python holds them all equal."""

    spellings: ClassVar[dict[float, int]] = {1.0: 1}

    @staticmethod
    def validate(value: object) -> object:
        """Refuse a boolean, and return any other value unchanged."""
        if isinstance(value, bool):
            raise PydanticKnownError("literal_error", {"expected": "1"})
        return value

    def __get_pydantic_core_schema__(self, source: object, handler: GetCoreSchemaHandler) -> CoreSchema:
        return core_schema.no_info_before_validator_function(self.validate, handler(source))


LanguageVersion = Annotated[Literal[1], VersionNumber()]
AsOf = Date


class SystemSpec(Spec):
    """What the manifest describes."""

    SHORT = ShortForm("name")

    name: Name = needed("Name of the system, by which other manifests refer to it.")
    description: Label | None = stated("What the system is for, in a sentence. A note for people.")
    owner: Label | None = stated("Team that owns the system.")
    domain: Label | None = stated("What it is about, such as payments; decides the consistency that it needs.")
    tier: Tier | None = stated("Business criticality.")
    users: Amount | None = stated("Active users: the scale tier.")
    growth: Growth | None = stated("Growth of the load per month.")
    budget: MoneyFloor | None = stated("What the system may cost per month.")
    billing: BillingSpec | None = stated("Where it is billed, and what it rents that belongs to no component.")
    requires: list[Label] | None = stated("Capabilities that the system needs, by their names in the catalogue.")
    pattern: list[Name] | None = stated("System patterns that it follows.")
    surge: Multiple | None = stated("Multiple of its peak that every flow must survive.")
    slo: OrNone[SloSpec] | None = stated("Default SLO for flows that don't set one.")
    tags: list[Label] | None = stated("Free-form labels. A note for people.")
    origins: Origins | None = stated("Where its figures are from, by route: read, default, measured or estimated.")
