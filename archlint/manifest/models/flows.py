"""Flows: user journeys and what is promised for each."""

from __future__ import annotations

from archlint.manifest.fields import Flag, Label, Multiple, Name, OrNone, Rate, Reference
from archlint.manifest.models.base import ShortForm, Spec, needed, stated
from archlint.manifest.models.calls import RetriesSpec
from archlint.manifest.models.common import Origins, SloSpec, Tier


class FlowSpec(Spec):
    """A user journey."""

    SHORT = ShortForm("entry")

    description: Label | None = stated("What the user does. A note for people.")
    owner: Label | None = stated("Team that owns the flow.")
    tier: Tier | None = stated("Business criticality.")
    entry: Reference = needed("First component that the flow calls.")
    through: list[Reference] | None = stated("Networks that its requests pass before the entry, in order.")
    operation: Name | None = stated("Operation of the entry that it uses.")
    peak: Rate | None = stated("Request rate in the busiest minute of 30 days, excluding retries.")
    mean: Rate | None = stated("Mean of first requests over 30 days.")
    burst: Rate | None = stated("Highest one-second rate.")
    surge: Multiple | None = stated("Multiple of the peak that the flow must survive; overrides `system.surge`.")
    retries: OrNone[RetriesSpec] | None = stated(
        "Retries by the flow's client, such as a user, an app or a webhook provider."
    )
    slo: OrNone[SloSpec] | None = stated("The flow's SLO.")
    requires: list[Label] | None = stated(
        "Capabilities that every step of the journey must keep, such as ReadYourWrites."
    )
    transactional: Flag | None = stated("Whether its writes must all happen, or none.")
    origins: Origins | None = stated("Where its figures are from, by route: read, default, measured or estimated.")
