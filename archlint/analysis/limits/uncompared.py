"""Finds settings that cap a load, but that no check can compare with the load. `check` and `headroom` name them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from archlint.analysis.limits.figures import Figure
from archlint.analysis.limits.growth import WITH_LOAD
from archlint.analysis.settings.configuration import named_setting
from archlint.system.elements import Component, Datastore, External, stated
lazy from archlint.analysis.limits.comparison import Measures

ESTIMATES = (
    "iops", "provisioned_iops", "max_capacity", "processing_units", "provisioned_throughput_in_mibps",
    "sku_name", "sku",
)  # fmt: skip
"""Settings of stores that cap throughput, at a number of requests that depends on the queries."""

_PART_CAPS = (
    ("lowestRequestUnits", "request_units", "the smallest container"),
    ("LowestThrottlingRateLimit", "route_request_rate", "the most throttled route"),
)
"""Settings that cap one part of a component, each with the measure of the whole and the name of the part."""


class PartCeiling(NamedTuple):
    """The cap of a part whose own load is unknown. The part is full above `share` of its component's load."""

    part: str
    share: float
    rate: float | None = None  # requests a second, where the vendor documents them


def uncompared_settings(component: Component, measures: Measures) -> Iterator[str]:
    """Yield the settings that cap throughput but can't be compared with the load.

    These are sizing settings such as IOPS, if no `capacity` is declared, and limits whose value is unreadable.
    """
    if isinstance(component, Datastore) and component.spec.capacity is None:
        estimate = named_setting(component, *ESTIMATES)
        if estimate is not None:
            yield estimate.key
    comparison = measures.compare(component)
    if comparison is None:
        return
    missing = {field for measure, fields in comparison.missing.items() if measure in WITH_LOAD for field in fields}
    yield from (key for key in stated(component.spec, "settings") or () if f"settings.{key}" in missing)


def _documented_parts(component: Component, measures: Measures) -> Iterator[PartCeiling]:
    """Yield each part of a provider, such as one endpoint, that has a documented rate of its own."""
    rates = [measured.value for measured in measures.of(component, "request_rate") if isinstance(measured, Figure)]
    for limit in measures.limits_of_parts(component) if any(rates) else ():
        yield PartCeiling(f"one {limit.scope}", limit.amount / max(rates), limit.amount)


def part_ceilings(component: Component, measures: Measures) -> Iterator[PartCeiling]:
    """Yield each capped part of the component (a container, a route), with the share of the load that fills it."""
    if isinstance(component, External):
        yield from _documented_parts(component, measures)
    for key, measure, part in _PART_CAPS:
        setting = named_setting(component, key)
        if setting is None or not isinstance(setting.value, int | float):
            continue
        for measured in measures.of(component, measure):
            if isinstance(measured, Figure):
                yield PartCeiling(part, setting.value / measured.value)
