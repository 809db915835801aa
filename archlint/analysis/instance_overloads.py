"""Finds the components that are overloaded at peak when they lose one instance."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.losses import Instance
from archlint.analysis.cascades.cascade import Cascade, Loss, cascade, has_capacities
from archlint.analysis.cascades.lost_time import Ends
from archlint.analysis.usage.resources import shortages, usages
from archlint.analysis.usage.survivors import ONE_INSTANCE
from archlint.analysis.values import Known
from archlint.system.elements import Component


def without_spare_instance(analyses: Analyses) -> list[Component]:
    """Return the components with several instances that need all of them at peak."""
    if not has_capacities(analyses.outages):
        return []
    return [component for component in analyses.outages.losses.components if _lacks_spare(analyses, component)]


def _lacks_spare(analyses: Analyses, component: Component) -> bool:
    count = analyses.capacity.most_at_peak(component)
    return isinstance(count, Known) and count.value > 1 and needs_every_instance(analyses, component)


def needs_every_instance(analyses: Analyses, component: Component) -> bool:
    """Return whether losing one instance leaves the component short of any resource at peak."""
    return bool(shortages(usages(component, analyses.load, analyses.latencies), analyses.load, ONE_INSTANCE))


def instance_overloads(analyses: Analyses, candidates: list[Component]) -> Iterator[tuple[Component, Cascade]]:
    """Yield each candidate that stays overloaded without one instance, with the resulting state of the system."""
    for component in candidates:
        final_state = cascade(analyses.outages, Loss(instances=((component, 1),)))
        full_pools = final_state.full_servers.values()
        if component in final_state.failed or any(pool.server is component for pool in full_pools):
            yield component, final_state


def time_with_one_lost(analyses: Analyses, component: Component) -> Ends | None:
    """Return the expected share of time in which any of the instances is down, or None if that is unknown."""
    count = analyses.capacity.most_at_peak(component)
    instance = analyses.outages.parts.figure_of_whole(Instance(component))
    if not isinstance(count, Known) or instance is None:
        return None
    availability_of_one = instance.usual
    any_down = 1 - availability_of_one**count.value
    return Ends(any_down, any_down)
