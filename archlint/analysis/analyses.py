"""Gives checks access to the analyses of a run's systems. Each is computed once, on first use."""

from __future__ import annotations

import datetime
from collections.abc import Iterator, Mapping
from functools import cached_property, partial

lazy from archlint.analysis.availability.budget_owners import BudgetOwners
lazy from archlint.analysis.availability.cuts import SingleFailures
lazy from archlint.analysis.availability.expiring_protections import ExpiringProtections
lazy from archlint.analysis.availability.flow_availability import Availability
lazy from archlint.analysis.availability.planes import DataPath
lazy from archlint.analysis.availability.recovery_cycles import RecoveryCycles
lazy from archlint.analysis.cascades.cascade import OutageModel
lazy from archlint.analysis.cascades.fallback_load import TakenOver
lazy from archlint.analysis.cascades.further_load import further_overloads
lazy from archlint.analysis.costs.system_costs import Costs
lazy from archlint.analysis.geography.call_chains import CallChains
lazy from archlint.analysis.geography.gravity import Geography
lazy from archlint.analysis.geography.round_trips import longest_round_trip
lazy from archlint.analysis.geography.transfer import Transfers
lazy from archlint.analysis.geography.typical_round_trips import TypicalGeography
lazy from archlint.analysis.limits.comparison import Measures
lazy from archlint.analysis.limits.throughput import throughput_limits
lazy from archlint.analysis.load.capacity import Capacity, ThroughputLimit, may_have_throughput_limits
lazy from archlint.analysis.load.overload.amplification import Amplification
lazy from archlint.analysis.load.overload.surge_paths import SurgePaths
lazy from archlint.analysis.load.overload.surges import Surges
lazy from archlint.analysis.load.rates.coinciding_peaks import CoincidingPeaks
lazy from archlint.analysis.load.rates.known_load import NeverIdleLoad, with_defaults
lazy from archlint.analysis.load.rates.offered_load import Load, load_of
lazy from archlint.analysis.load.topics.dead_letters import DeadLetters
lazy from archlint.analysis.operations.buffers import time_until_full
lazy from archlint.analysis.ownership import Ownership
lazy from archlint.analysis.replication.counts import Replication, replication_of
lazy from archlint.analysis.requests.graph import RequestGraph
lazy from archlint.analysis.requests.objectives import Objectives
lazy from archlint.analysis.requests.related_systems import related_systems
lazy from archlint.analysis.requests.slo_scope import SloScope
lazy from archlint.analysis.requests.tiers import Tiers
lazy from archlint.analysis.timing.latency import Latencies
lazy from archlint.analysis.timing.retries import Retries
lazy from archlint.analysis.timing.slow_targets import SlowWork
lazy from archlint.analysis.uses import Uses
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.system.elements import Component, Element, Send, System, Topic

STEADY = frozenset({"geography", "latencies", "objectives", "promises", "retries", "surge_paths"})
"""The analyses that do not depend on load. All others are computed again for each load."""


class Analyses:
    """The analyses passed to every manifest check.

    `systems` has the run's systems by name. `knowledge` is the read-only technology catalogue. `today` is the date used
    to compute ages.
    """

    def __init__(self, systems: Mapping[str, System], knowledge: Catalogue, today: datetime.date) -> None:
        self.systems = systems
        self.knowledge = knowledge
        self.today = today
        self._declared: Analyses | None = None

    @property
    def own_systems(self) -> list[System]:
        """Return the systems that the run checks, which excludes other teams' systems."""
        return [system for system in self.systems.values() if not system.is_other]

    def under(self, load: Load) -> Analyses:
        """Return the analyses of the same systems at a different load.

        Load-independent analyses that have already been computed are reused.
        """
        analyses = Analyses(self.systems, self.knowledge, self.today)
        vars(analyses).update({name: analysis for name, analysis in vars(self).items() if name in STEADY})
        analyses.load = load
        return analyses

    @cached_property
    def with_default_load(self) -> Analyses:
        """Return the analyses at the peak load that all analysis commands use, which includes default rates."""
        load = with_defaults(self.load)
        if load is self.load or not (load.shares or load.forwards or load.for_each_message or self.load.open_links):
            return self
        analyses = self.under(load)
        analyses._declared = self
        # Neither depends on load, and `among_related` shares availability between systems.
        analyses.single_failures = self.single_failures
        analyses.availability = self.availability
        return analyses

    @property
    def without_default_load(self) -> Analyses:
        """Return the analyses at the declared load, which shows whether a result rests on a default."""
        return self._declared or self

    def among_related(self, system: System) -> Analyses:
        """Return the analyses of just this system and those linked to it by references.

        Use it to divide a work budget without letting unrelated systems affect the result. What any system declares
        about shared locations and providers still applies.
        """
        if self._declared is not None:
            return self._declared.among_related(system).with_default_load
        return self._analyses_by_related_system[system]

    @cached_property
    def _analyses_by_related_system(self) -> dict[System, Analyses]:
        """Map each system to the analyses of the group of systems that it is linked to by references."""
        by_system = {}
        for systems in related_systems(self.systems):
            analyses = self
            if len(systems) < len(self.systems):
                analyses = Analyses(systems, self.knowledge, self.today)
                # Locations and providers are shared, so what unrelated systems declare about them still applies.
                analyses.geography = self.geography
                analyses.availability = self.availability
            by_system.update(dict.fromkeys(systems.values(), analyses))
        return by_system

    @cached_property
    def load(self) -> Load:
        """Return the analysis of each component's declared and derived load."""
        return load_of(self.systems)

    @cached_property
    def capacity(self) -> Capacity:
        """Return the analysis of how many instances run at a load, where they run, and what they can serve."""
        return Capacity(self.load, self._throughput_limits)

    def _throughput_limits(self, component: Component) -> Iterator[ThroughputLimit]:
        # Most components have none, and the comparison with the catalogue takes long to import.
        if may_have_throughput_limits(component, self.knowledge):
            yield from throughput_limits(component, self._never_idle_measures)

    @cached_property
    def _never_idle_measures(self) -> Measures:
        return self.measures.under(self.under(NeverIdleLoad(self.load)))

    @cached_property
    def promises(self) -> SloScope:
        """Return the analysis of which components serve a flow with an SLO, or are critical themselves."""
        return SloScope(self.systems)

    @property
    def requests(self) -> RequestGraph:
        """Return the graph of what flows depend on, and what goes down when components fail."""
        return self.promises.graph

    def replication(self, store: Component) -> Replication:
        """Return the nodes, shards, replicas and voters of a datastore or cache."""
        return replication_of(store)

    @cached_property
    def single_failures(self) -> SingleFailures:
        """Return the analysis of which single instances and failure domains can take down a flow with an SLO."""
        return SingleFailures(self.systems, self.promises, self.knowledge)

    @cached_property
    def lapses(self) -> ExpiringProtections:
        """Return the analysis of single failures that outlast a cached response, a cache or a buffer."""
        return ExpiringProtections(self.single_failures, self._time_to_fill)

    def _time_to_fill(self, send: Send, topic: Topic) -> float | None:
        return time_until_full(send, topic, self.load)

    @cached_property
    def availability(self) -> Availability:
        """Return the analysis of each flow's expected availability, and of the parts that lower it most."""
        return Availability(self.single_failures.losses, self.promises, self.knowledge)

    @cached_property
    def recovery_cycles(self) -> RecoveryCycles:
        """Return the analysis of cycles of components that need each other to recover."""
        return RecoveryCycles(self.single_failures.losses)

    @cached_property
    def data_path(self) -> DataPath:
        """Return the analysis of where requests depend on a control plane."""
        return DataPath(self.systems, self.promises)

    @cached_property
    def budget_owners(self) -> BudgetOwners:
        """Return the analysis of dependencies, changes and single failures that alone use most of an error budget."""
        return BudgetOwners(self.availability, self.single_failures)

    @cached_property
    def retries(self) -> Retries:
        """Return the analysis of how long calls are retried, and how long their idempotency keys must last."""
        return Retries(self.systems)

    @cached_property
    def slow_work(self) -> SlowWork:
        """Return the analysis of how long services keep working after their callers have given up."""
        return SlowWork(self.retries)

    @cached_property
    def objectives(self) -> Objectives:
        """Return the analysis of the SLOs that flows impose on the components along their paths."""
        return Objectives(self.promises)

    @cached_property
    def latencies(self) -> Latencies:
        """Return the analysis of how long the calls of a flow take, when healthy and while something is slow."""
        if not self._has_regions:
            return Latencies(self.systems, self.retries)
        return Latencies(self.systems, self.retries, partial(longest_round_trip, self.geography))

    @cached_property
    def surges(self) -> Surges:
        """Return the analysis of how far surges exceed the peak load."""
        return Surges(self.load, self.surge_paths)

    @cached_property
    def surge_paths(self) -> SurgePaths:
        """Return the analysis of the paths that a surge takes."""
        return SurgePaths(self.systems)

    @cached_property
    def amplification(self) -> Amplification:
        """Return the analysis of how retries add load to a failing component, and whether it recovers."""
        return Amplification(self.systems, self.capacity, self.retries)

    @cached_property
    def outages(self) -> OutageModel:
        """Return the model that `cascade` uses to follow a failure through the system."""
        return OutageModel(
            self.single_failures.losses, self.availability.parts, self.capacity, self.retries, self.amplification
        )

    @cached_property
    def further_overloads(self) -> Mapping[Component, TakenOver]:
        """Return the components that a failure overloads downstream of a fallback, or through several fallbacks."""
        return further_overloads(self.load, lambda: self.outages)

    @cached_property
    def measures(self) -> Measures:
        """Return the manifest values that are compared with technology limits."""
        return Measures(self)

    @cached_property
    def geography(self) -> Geography:
        """Return the regions, the zones, the links between them, and where components run."""
        return Geography(self.systems)

    @cached_property
    def _has_regions(self) -> bool:
        return any(system.manifest.topology for system in self.systems.values())

    @cached_property
    def _typical(self) -> tuple[Analyses, TypicalGeography] | None:
        """Return these analyses with default round trips between cloud regions, or None with only one region."""
        losses = self.single_failures.losses
        regions_by_component = {
            component: [domain.name for domain in losses.shares(component) if domain.kind == "region"]
            for component in losses.components
        }
        if not self._has_regions and len({name for names in regions_by_component.values() for name in names}) < 2:
            return None
        geography = TypicalGeography(self.geography, regions_by_component)
        typical = Analyses(self.systems, self.knowledge, self.today)
        typical.geography = geography
        typical._has_regions = True
        typical.load = self.load
        return typical, geography

    @cached_property
    def call_chains(self) -> CallChains:
        """Return the analysis of a request's total cross-region time, over all the services it passes through."""
        return CallChains(self.geography)

    def time_between_regions(self, promiser: Element, quantile: str) -> float:
        """Return a request's minimum cross-region time in seconds (`CallChains.least_time`).

        Returns 0 without a topology, or if nothing spans regions.
        """
        spans_regions = self._has_regions and self.geography.spans_regions(promiser.system)
        return self.call_chains.least_time(promiser, quantile) if spans_regions else 0.0

    @cached_property
    def transfers(self) -> Transfers:
        """Return the analysis of the data that each system moves between regions and zones, and its cost."""
        return Transfers(self.systems, self.geography, self.load, self.knowledge)

    @cached_property
    def costs(self) -> Costs:
        """Return the analysis of what each system costs a month, by component and flow."""
        analyses = self.with_default_load
        return Costs(self.systems, self.knowledge, analyses.load, analyses.transfers)

    @cached_property
    def tiers(self) -> Tiers:
        """Return the analysis of which components the critical components need."""
        return Tiers(self.systems)

    @cached_property
    def ownership(self) -> Ownership:
        """Return the analysis of which team owns each component."""
        return Ownership(self.systems)

    @cached_property
    def dead_letters(self) -> DeadLetters:
        """Return the analysis of which topics hold messages that could not be handled."""
        return DeadLetters(self.systems)

    @cached_property
    def uses(self) -> Uses:
        """Return the analysis of which components nothing uses."""
        return Uses(self.systems, self.dead_letters.topics)

    @cached_property
    def coinciding_peaks(self) -> CoincidingPeaks:
        """Return the analysis of how much derived load arrives even if the peaks of callers do not coincide."""
        return CoincidingPeaks(self.systems, self.load.stated_terms)


def with_typical_round_trips(
    analyses: Analyses, system: System
) -> tuple[Analyses, dict[tuple[str, str], float]] | None:
    """Return the analyses with default round trips between cloud regions, and those that concern the system.

    Return None if they add nothing to the declared topology.
    """
    if analyses._typical is None:
        return None
    typical, geography = analyses._typical
    if not geography.spans_regions(system):
        return None
    default_round_trips = geography.defaults_around(system)
    if not default_round_trips and not geography.adds_places:
        return None
    return typical, default_round_trips
