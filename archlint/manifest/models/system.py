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
        """Reject a boolean, and return any other value unchanged."""
        if isinstance(value, bool):
            raise PydanticKnownError("literal_error", {"expected": "1"})
        return value

    def __get_pydantic_core_schema__(self, source: object, handler: GetCoreSchemaHandler) -> CoreSchema:
        return core_schema.no_info_before_validator_function(self.validate, handler(source))


LanguageVersion = Annotated[Literal[1], VersionNumber()]
AsOf = Date


class SystemSpec(Spec):
    """The system's name and system-wide settings."""

    SHORT = ShortForm("name")

    name: Name = needed("System name, which other manifests use to refer to it.")
    description: Label | None = stated("What the system is for. Informational only.")
    owner: Label | None = stated("Team that owns the system.")
    domain: Label | None = stated("Business domain, such as payments. Determines the consistency required.")
    tier: Tier | None = stated("Business criticality.")
    users: Amount | None = stated("Number of active users. Determines the scale tier.")
    growth: Growth | None = stated("Monthly load growth.")
    budget: MoneyFloor | None = stated("Monthly cost budget.")
    billing: BillingSpec | None = stated("Billing provider and region, and billable items not tied to a component.")
    requires: list[Label] | None = stated("Capabilities the system needs, by catalogue name.")
    pattern: list[Name] | None = stated("System patterns it implements.")
    surge: Multiple | None = stated("Multiple of peak load that every flow must survive.")
    slo: OrNone[SloSpec] | None = stated("Default SLO for flows that don't set one.")
    tags: list[Label] | None = stated("Free-form labels. Informational only.")
    origins: Origins | None = stated("Source of each value, by path: read, default, measured or estimated.")
