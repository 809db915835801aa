"""Interprets `measured.availability` and `own`.

Where no request failed, a measurement is a range up to 100%. Its lower end only says how many requests were counted: it
can show that an SLO is met, and never that one is broken.
"""

from __future__ import annotations

from archlint.analysis.memo import once
from archlint.manifest.absent import present
from archlint.manifest.units import Ranged
from archlint.system.elements import Component, System, stated

FIELD = "measured.availability"


def measured_availability(component: Component) -> float | None:
    """Return the measured availability, or None if nothing was measured or only a lower bound is known."""
    value = stated(component.spec, FIELD)
    if not isinstance(value, int | float) or availability_bound(component) is not None:
        return None
    return float(value)


def own_availability(component: Component) -> float | None:
    """Return the availability that `own` declares for all replicas together, without dependencies, or None."""
    own_spec = getattr(component.spec, "own", None)
    if own_spec is None:
        return None
    if own_spec.availability is not None:
        return float(own_spec.availability)
    if own_spec.failures is None or own_spec.repair is None:
        return None
    return max(0.0, 1.0 - float(own_spec.failures * own_spec.repair))


def availability_bound(component: Component) -> float | None:
    """Return the lower end of a measured availability in which no request failed; None for any other."""
    value = stated(component.spec, FIELD)
    if isinstance(value, Ranged) and value.low < value.high == 1:
        return value.low
    return None


def has_too_few_requests(component: Component) -> bool:
    """Return whether no request failed, but so few were counted that an SLO may still be missed."""
    bound = availability_bound(component)
    return bound is not None and bound < strictest_objective(component.system)


@once
def strictest_objective(system: System) -> float:
    """Return the highest availability SLO of the system, its flows and its components; 0 without any."""
    holders = (system, *system.flows.values(), *system.components.values())
    return max(float(present(stated(holder.spec, "slo.availability")) or 0) for holder in holders)
