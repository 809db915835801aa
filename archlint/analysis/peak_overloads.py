"""Finds what is overloaded at the peak load that `headroom` and `cost` use, which includes assumed rates."""

from __future__ import annotations

from collections.abc import Container, Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.limits import use_at_peak
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.rates.known_load import assumed_load
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.requests.started_work import work_started_by
from archlint.analysis.usage.consumers import consumer_usage, has_hot_key
from archlint.records import dataclass
from archlint.system.elements import Component, Flow, Topic, given


@dataclass(frozen=True, slots=True)
class PeakOverload:
    """An overloaded component of a flow. `is_in_background` means that no request waits for it."""

    component: str
    used: float
    is_assumed: bool
    is_in_background: bool
    is_hot_partition: bool


class PeakOverloads:
    """The overloads of related systems that affect only background work, or that depend on an assumed load."""

    def __init__(self, analyses: Analyses) -> None:
        """Find the utilisation of each overloaded component: under the declared load, and with default rates added."""
        self._declared = dict(_overloaded(analyses.load))
        assumed = assumed_load(analyses.load, for_each_message=True)
        has_assumptions = assumed.shares or assumed.forwards or assumed.for_each_message
        self._usage = dict(_overloaded(assumed)) if has_assumptions else self._declared

    def of(self, flow: Flow, needed: Container[object]) -> Iterator[PeakOverload]:
        """Yield the overloads in the flow's background work, and those of its dependencies that rest on assumed rates.

        The highest utilisation comes first. `needed` holds the hard dependencies of the flow's requests.
        """
        work = work_started_by([(flow, given(flow.entry))]) if self._usage else {}
        brokers = {part.broker for part in work if isinstance(part, Topic)}
        for component, utilisation in sorted(self._usage.items(), key=lambda pair: -pair[1]):
            is_assumed = component not in self._declared
            is_topic = isinstance(component, Topic)
            is_needed = component in needed and not is_topic
            is_asynchronous = component in brokers or (component in work and (is_topic or work[component].is_later))
            is_in_background = is_asynchronous and not is_needed
            if is_in_background or (is_needed and is_assumed):
                yield PeakOverload(
                    component.label, utilisation, is_assumed, is_in_background, is_hot_partition=is_topic
                )


def _overloaded(load: Load) -> Iterator[tuple[Component, float]]:
    usage = ((component, _peak_usage(component, load)) for component in load.solution.handled)
    return ((component, utilisation) for component, utilisation in usage if exceeds(utilisation, 1.0))


def _peak_usage(component: Component, load: Load) -> float:
    """Return the share of its capacity that a component or a topic's hot partition uses, or 0 if unknown."""
    if isinstance(component, Topic):
        groups = (consumer_usage(consume, load) for consume in component.consumers if has_hot_key(consume))
        return max((group.used_at_peak for group in groups if group is not None and group.limit), default=0.0)
    use = use_at_peak(component, load)
    return 0.0 if use is None else use.total_share
