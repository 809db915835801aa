"""Flows: user journeys and their SLOs."""

from __future__ import annotations

from archlint.manifest.fields import Flag, Label, Multiple, Name, OrNone, Rate, Reference
from archlint.manifest.models.base import ShortForm, Spec, needed, stated
from archlint.manifest.models.calls import RetriesSpec
from archlint.manifest.models.common import Origins, SloSpec, Tier


class FlowSpec(Spec):
    """A user journey."""

    SHORT = ShortForm("entry")

    description: Label | None = stated("What the user does. Informational only.")
    owner: Label | None = stated("Team that owns the flow.")
    tier: Tier | None = stated("Business criticality.")
    entry: Reference = needed("First component that the flow calls.")
    through: list[Reference] | None = stated("Networks that requests pass through before `entry`, in order.")
    operation: Name | None = stated("Operation that the flow calls on its `entry` component.")
    peak: Rate | None = stated("Request rate in the busiest minute of 30 days, excluding retries.")
    mean: Rate | None = stated("30-day mean request rate, excluding retries.")
    burst: Rate | None = stated("Request rate in the busiest second.")
    surge: Multiple | None = stated("Multiple of peak load that the flow must survive. Overrides `system.surge`.")
    retries: OrNone[RetriesSpec] | None = stated(
        "Retries by the flow's client, such as a user, an app or a webhook provider."
    )
    slo: OrNone[SloSpec] | None = stated("The flow's SLO.")
    requires: list[Label] | None = stated(
        "Capabilities that every step of the flow must provide, such as ReadYourWrites."
    )
    transactional: Flag | None = stated("Whether the flow's writes must be all-or-nothing.")
    origins: Origins | None = stated("Source of each value, by path: read, default, measured or estimated.")
