"""Gives the analyses of a run at another multiple of its load. What does not depend on load is shared."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from functools import cached_property, lru_cache

from archlint.analysis.analyses import STEADY, Analyses
from archlint.analysis.growing.load_curves import LoadCurves
from archlint.analysis.load.capacity import Capacity
from archlint.analysis.load.rates.coinciding_peaks import CoincidingPeaks
from archlint.analysis.load.rates.demand import DemandedLoad, LoadProtections, has_partitions
from archlint.analysis.load.rates.known_load import LowerBoundLoad, as_whole_solution, assumed_load, partly_known
from archlint.analysis.load.rates.offered_load import Load, handled, handled_on_average, states_mean, states_peak
from archlint.analysis.load.rates.propagation import Handled, Solution
from archlint.analysis.memo import LazyMapping
from archlint.manifest.load_multiplier import LoadMultiplier
from archlint.system.elements import Component
lazy from archlint.analysis.limits.comparison import Measures


class GrowingAnalyses:
    """The analyses of a run at any multiple up to `top`. The systems of `today` must follow the multiplier."""

    def __init__(self, today: Analyses, dial: LoadMultiplier, top: float) -> None:
        self.today = today
        self._multiplier = dial
        self.top = top
        self._load_independent_analyses = {name: getattr(today, name) for name in STEADY}
        # Several checks ask for the same multiple.
        self._demanded_load_at = lru_cache(maxsize=32)(self._solve_demanded_load)

    @contextmanager
    def at(self, multiple: float) -> Iterator[Analyses]:
        """Give the analyses at this multiple of the load, for a `with` block.

        They are valid only inside the block, because all multiples share the elements.
        """
        with self._multiplier.at(multiple):
            yield self.today if multiple == 1 else self._under(_GrownLoad(self, multiple))

    @contextmanager
    def known_part_at(self, multiple: float) -> Iterator[Analyses]:
        """Give the analyses at this multiple, like `at`, but treat the known part of each load as the whole load."""
        with self._multiplier.at(multiple):
            yield self._under(_KnownGrownLoad(self, multiple))

    @contextmanager
    def demanded_at(self, multiple: float) -> Iterator[Analyses | None]:
        """Give the analyses at this multiple, ignoring rate limits and declared loads that understate the demand.

        Give None if there are none to ignore.
        """
        with self._multiplier.at(multiple):
            demanded = self._demanded_load_at(multiple)
            yield None if demanded is None else self._under(demanded)

    def _under(self, load: Load) -> Analyses:
        """Return the analyses for another load, reusing today's cached ones that don't depend on load."""
        analyses = _GrownAnalyses(self.today, load)
        vars(analyses).update(self._load_independent_analyses)
        return analyses

    @cached_property
    def behind_hidden(self) -> set[Component]:
        """Return the partitioned components behind a rate limit or declared `load` that understates the demand.

        Both today's load and the highest multiple are checked.
        """
        components: set[Component] = set()
        for multiple in (1.0, self.top):
            with self._multiplier.at(multiple):
                demanded = self._demanded_load_at(multiple)
                if demanded is not None:
                    components.update(filter(has_partitions, demanded.behind_hidden()))
        return components

    def _solve_demanded_load(self, multiple: float) -> DemandedLoad | None:
        with self.at(multiple) as analyses:
            return self._protections.demanded_load(analyses.load)

    @cached_property
    def _protections(self) -> LoadProtections:
        """Return the analysis that finds rate limits and declared loads below the real demand."""
        # The defaults of publishes and forwards are the same at each multiple.
        systems = self.today.systems
        return LoadProtections(assumed_load(Load(systems)), CoincidingPeaks(systems))

    @cached_property
    def partly_known(self) -> set[Component]:
        """Return the components of which only a part of today's load is known."""
        with self.at(1) as today:
            return partly_known(today.load)

    @cached_property
    def at_peak(self) -> LoadCurves:
        """Return the curves of each component's peak load."""
        traffic = self.today.load.new_traffic(on_average=False)
        return LoadCurves(traffic, handled, states_peak, self._multiplier, self.top)

    @cached_property
    def on_average(self) -> LoadCurves:
        """Return the curves of each component's mean load."""
        traffic = self.today.load.new_traffic(on_average=True)
        return LoadCurves(traffic, handled_on_average, states_mean, self._multiplier, self.top)


class _GrownAnalyses(Analyses):
    """Today's analyses with another load."""

    def __init__(self, today: Analyses, load: Load) -> None:
        self._today = today
        super().__init__(today.systems, today.knowledge, today.today)
        self.load = load

    @cached_property
    def capacity(self) -> Capacity:
        return self._today.capacity.under(self.load, self._throughput_limits)

    @cached_property
    def measures(self) -> Measures:
        return self._today.measures.under(self)


class _GrownLoad(Load):
    """The load at one multiple, read from the load curves."""

    def __init__(self, growing: GrowingAnalyses, multiple: float) -> None:
        today = growing.today.load
        super().__init__(today.systems)
        self._growing = growing
        self._multiple = multiple
        self._map = today._map
        self._states_means = today._states_means

    @cached_property
    def _solved(self) -> Solution:
        """Return each component's peak load at this multiple."""
        return _solution_at(self._growing.at_peak, handled, self._multiple)

    @cached_property
    def _on_average(self) -> Solution:
        return _solution_at(self._growing.on_average, handled_on_average, self._multiple)


class _KnownGrownLoad(_GrownLoad, LowerBoundLoad):
    """The load at one multiple, with each known part treated as the whole load."""

    @cached_property
    def _solved(self) -> Solution:
        """Return each component's peak load at this multiple, treating a partly known load as complete."""
        return as_whole_solution(_solution_at(self._growing.at_peak, handled, self._multiple))


def _solution_at(curves: LoadCurves, rule: Handled, multiple: float) -> Solution:
    """Return the arriving and handled load of each component at this multiple, computed on demand."""
    arriving = LazyMapping(curves.arriving, lambda component: curves.arriving[component].at(multiple))
    return Solution(arriving, LazyMapping(arriving, lambda component: rule(component, arriving[component])))
