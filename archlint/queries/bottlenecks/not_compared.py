"""Ceilings that are not ranked, because a value is missing or the ceiling is only an estimate."""

from __future__ import annotations

import math
from collections.abc import Iterator

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.growing.open_ceilings import OpenCeiling, OpenCeilings
from archlint.analysis.load.rates.known_load import assumed_load
from archlint.analysis.load.rates.offered_load import Load
from archlint.engine.findings.places import route_of
from archlint.engine.questions.thresholds import condition_of
from archlint.engine.reporting.uncompared_ceilings import uncompared_ceilings
from archlint.system.elements import Component, Consume, stated

_TYPICAL_VALUES = {"key": 0.5, "share": 1.0, "time": 0.1, "size": 2048.0, "rate": 10.0}
"""A typical number for each kind of missing value. These are only used to sort the rows."""


class OpenLimit(Struct, frozen=True):
    """`component` is saturated if `condition` holds. Set `field` to find out.

    `threshold` is the condition's value: a fraction, seconds, bytes or a rate. `loaded` is true if it has load.
    """

    component: str
    field: str
    threshold: float
    condition: str
    loaded: bool


def open_limits(analyses: Analyses, to: float, *, zone_loss: bool = False) -> list[OpenLimit]:
    """Return the ceilings that depend on a missing value, starting with the most likely to be reached.

    A ceiling on one key or on writes is omitted if it holds even when it gets all of the load, multiplied by `to`.
    """
    ceilings = OpenCeilings(analyses, zone_loss=zone_loss)
    all_open = [ceiling for component in _all_components(analyses) for ceiling in ceilings.of(component)]
    load = assumed_load(analyses.load, for_each_message=True)
    reachable = []
    for ceiling in all_open:
        is_size_of_key = ceiling.missing == "key" and ceiling.unit == "B"
        if is_size_of_key:  # it is reported separately, and doesn't grow with the load
            continue
        gets_unknown_share = ceiling.missing in ("key", "writes")
        if not gets_unknown_share or ceiling.load * to > ceiling.limit:
            reachable.append(ceiling)
    return [
        OpenLimit(
            ceiling.component.label,
            route_of(ceiling.at, ceiling.field),
            ceiling.threshold,
            _condition(ceiling, load, zone_loss=zone_loss),
            loaded=bool(ceiling.load or load.at_least(ceiling.component)),
        )
        for ceiling in sorted(reachable, key=_typical_headroom)
        if math.isfinite(ceiling.threshold) and not _is_fast_enough(ceiling)
    ]


def _condition(ceiling: OpenCeiling, load: Load, *, zone_loss: bool) -> str:
    """Describe when a ceiling is reached, with a caveat if that ignores the requested zone loss."""
    condition = condition_of(ceiling)
    if ceiling.missing == "key alone" and ceiling.unit == "B/s" and load.at_least(ceiling.component):
        condition += " (its message size is unknown)"
    counts_all_instances = ceiling.missing in ("key", "rate", "time")
    return f"{condition}, even with all zones up" if zone_loss and counts_all_instances else condition


def _is_fast_enough(ceiling: OpenCeiling) -> bool:
    """Return whether a consumer's `service_time` lets it keep up, even with one message at a time."""
    if ceiling.missing != "rate" or not isinstance(ceiling.at, Consume):
        return False
    seconds = stated(ceiling.at.consumer.spec, "capacity.service_time")
    needed_rate = ceiling.threshold
    return isinstance(seconds, float | int) and seconds * needed_rate <= 1


def _typical_headroom(ceiling: OpenCeiling) -> float:
    """Return the ratio of capacity to demand, assuming a typical number for the missing value.

    `ceiling.missing` is the kind of value that isn't set, and `threshold` is the value that would reach the limit.
    """
    # These have no typical value, so they sort last.
    if ceiling.missing in ("key alone", "largest"):
        return math.inf
    if ceiling.missing == "writes":  # assume that every request writes
        return ceiling.limit / ceiling.load
    typical = _TYPICAL_VALUES[ceiling.missing]
    # For a consumer's rate, higher is better. For the other values, lower is better.
    return typical / ceiling.threshold if ceiling.missing == "rate" else ceiling.threshold / typical


def not_compared(analyses: Analyses, to: float) -> Iterator[str]:
    """Yield a phrase for each limit that no check compares with the load, up to `to` times today's peak."""
    for system in analyses.systems.values():
        yield from uncompared_ceilings(system, analyses, to)


def assumed_loads(analyses: Analyses) -> Iterator[str]:
    """Return in words the loads that `check` and `headroom` only assume."""
    load = assumed_load(analyses.load, for_each_message=True)
    return load.assumptions(load.at_least)


def _all_components(analyses: Analyses) -> Iterator[Component]:
    return (component for system in analyses.systems.values() for component in system.components.values())
