"""Finds the loads below the peak at which a loss overloads an autoscaled service.

Fewer replicas run then, so a loss can take a larger share of them: a zone holds 2 of 6 replicas, but also 2 of 4.
"""

from __future__ import annotations

from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import fewest
from archlint.analysis.load.instances import possible_zones, scale
from archlint.analysis.technology import behaves
from archlint.analysis.usage.model import Growth, Usage
from archlint.analysis.usage.survivors import Outage, Scenario, survivors
from archlint.analysis.values import Known
from archlint.system.elements import Service, given, stated


def at_highest_overload(healthy: Usage, loss: Scenario) -> Usage:
    """Return the healthy usage at the highest load, up to the peak, at which the loss overloads it; else at peak."""
    growth = _growth_in(healthy, loss)
    if growth is None or _after(healthy, loss).is_overloaded:
        return healthy

    def is_safe_from(count: int) -> bool:
        return not any(_after(usage, loss).is_overloaded for usage in _one_round(healthy, count))

    safe_from = fewest(is_safe_from, growth.size.least) or 0
    if safe_from <= max(1, growth.size.least):
        return healthy
    below_peak = healthy.at_multiple(growth.top_of(safe_from - 1))
    # With no replica left, it is down. If it is too small with all of them, the loss isn't the cause.
    return below_peak if _after(below_peak, loss).serving and not below_peak.is_overloaded else healthy


def at_fullest(healthy: Usage, loss: Scenario) -> Usage:
    """Return the healthy usage at the load, up to the peak, at which the loss leaves the survivors fullest."""
    growth = _growth_in(healthy, loss)
    if growth is None:
        return healthy
    with_survivor = fewest(lambda count: survivors(growth.service, count, loss) > 0, growth.size.least)
    lower = [] if with_survivor is None else _one_round(healthy, with_survivor)
    return max((healthy, *lower), key=lambda usage: round(_after(usage, loss).used, 9))


def loses_only_replica(service: Service, loss: Scenario) -> bool:
    """Return whether the loss may take the one replica that autoscaling leaves at low load, but not all of them."""
    size = scale(service)
    if not isinstance(size, Known) or size.value.least > 1 or behaves(service, "spreads-over-zones"):
        return False
    return 0 < survivors(service, size.value.most, loss) < size.value.most


def _growth_in(usage: Usage, loss: Scenario) -> Growth | None:
    """Return how the usage's replicas follow the load, or None if they don't or the loss only applies at peak."""
    growth = usage.growth
    if growth is None or not growth.requests or not usage.peak:
        return None
    # Several lost instances, such as those on one host, are counted among the replicas at peak.
    loses_several = isinstance(loss, Outage) and dict(loss.gone).get(growth.service, 0) > 1
    return None if loses_several else growth


def _one_round(healthy: Usage, first: int) -> list[Usage]:
    """Return the usage at the highest load of each replica count below the peak's, for one round of the zones.

    The spread evens out with each round, so a later round is never worse.
    """
    growth = given(healthy.growth)
    weights = stated(growth.service.spec, "zones")
    length = sum(weights.values()) if isinstance(weights, dict) else len(possible_zones(growth.service))
    counts = range(max(1, first), min(max(1, first) + max(1, length), healthy.running))
    return [healthy.at_multiple(growth.top_of(count)) for count in counts]


def _after(healthy: Usage, loss: Scenario) -> Usage:
    return replace(healthy, serving=survivors(given(healthy.growth).service, healthy.running, loss))
