"""Services that other companies or teams run."""

from __future__ import annotations

from archlint.manifest.fields import Flag, Label, Name, OrNone, RateFloor
from archlint.manifest.models.base import ShortForm, Spec, stated
from archlint.manifest.models.common import ComponentSpec, LatencySpec, LoadSpec, RateLimit, SloSpec


class ExternalCapacitySpec(Spec):
    """What the external service can handle."""

    SHORT = ShortForm("rate")

    rate: RateFloor | None = stated("Requests that it serves, for this system.")


class ExternalSpec(ComponentSpec):
    """A service that another company or team runs."""

    provider: Label | None = stated("Who runs it.")
    region: Name | None = stated("Region that it is called in.")
    contract: Flag | None = stated("Whether a contract binds its provider. A note for people.")
    rate_limit: RateLimit | None = stated("The provider's rate limit for this system.")
    latency: LatencySpec | None = stated("Latency seen by callers.")
    load: LoadSpec | None = stated("Demand of this system on it.")
    capacity: ExternalCapacitySpec | None = stated("What it can handle, where it states no rate limit.")
    slo: OrNone[SloSpec] | None = stated("The provider's non-contractual SLO.")
