"""Computes what the other instances of a component can serve when one is lost."""

from __future__ import annotations

import math

from archlint.analysis.cascades.supplies import Supply, request_rate_supply, supplies
from archlint.analysis.load.consumers import consumers, sharing
from archlint.analysis.load.instances import greatest, possible_zones
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.timing.latency import Latencies
from archlint.analysis.values import Known
from archlint.records import replace
from archlint.system.elements import Component, Consume


def has_several_in_one_place(component: Component) -> bool:
    """Return whether the loss of an instance, not of a zone, is the case to check for the component's capacity.

    The component must be in at most one zone. It must consume messages, or have several instances and a capacity or
    pool.
    """
    calls = getattr(component, "calls", ())
    if getattr(component, "consumes", ()):
        return len(possible_zones(component)) < 2
    if getattr(component.spec, "capacity", None) is None and all(call.spec.pool is None for call in calls):
        return False
    most = greatest(component)
    return isinstance(most, Known) and most.value > 1 and len(possible_zones(component)) < 2


def without_one_instance(component: Component, load: Load, latencies: Latencies) -> list[Supply]:
    """Return the component's supplies, each with `left` set to what remains after one instance is lost."""
    all_supplies = [*request_rate_supply(component, load), *supplies(component, load, latencies)]
    return [replace(supply, left=_count_after_one_lost(supply)) for supply in all_supplies]


def _count_after_one_lost(supply: Supply) -> float:
    """Return how many instances or consumers of the supply are left after one replica is lost."""
    consume = supply.element
    if not isinstance(consume, Consume):
        return supply.count - 1
    # A replica may run several consumers, and consumers that had no partition take over.
    counts = [(consumers(member), greatest(member.consumer)) for member in sharing(consume)]
    known_counts = [
        (count.value, getattr(most, "value", count.value)) for count, most in counts if isinstance(count, Known)
    ]
    if len(known_counts) < len(counts):
        return supply.count
    lost = max(math.ceil(count / max(1, replicas)) for count, replicas in known_counts)
    return min(supply.count, sum(count for count, _ in known_counts) - lost)
