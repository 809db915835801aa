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
    return bool(shortages(usages(component, analyses.load, analyses.latencies), analyses.load, ONE_INSTANCE))


def instance_overloads(analyses: Analyses, candidates: list[Component]) -> Iterator[tuple[Component, Cascade]]:
    """Yield each candidate that stays overloaded without one instance, with the resulting state of the system."""
    for component in candidates:
        end = cascade(analyses.outages, Loss(instances=((component, 1),)))
        if component in end.failed or any(pool.server is component for pool in end.full_servers.values()):
            yield component, end


def time_with_one_lost(analyses: Analyses, component: Component) -> Ends | None:
    """Return the expected share of time in which any of the instances is down, or None if that is unknown."""
    count = analyses.capacity.most_at_peak(component)
    instance = analyses.outages.parts.figure_of_whole(Instance(component))
    if not isinstance(count, Known) or instance is None:
        return None
    down = 1 - instance.usual**count.value
    return Ends(down, down)
