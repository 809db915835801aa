"""Models what fails independently below an entry: copies of components, failure domains, changes, unknowns."""

from __future__ import annotations

import itertools
import math
from collections.abc import Hashable, Set
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.availability.changes import Change
from archlint.analysis.availability.domains import Domain, Share, zone_counts
from archlint.analysis.availability.downtime import share_of_one_node
from archlint.analysis.availability.element_availability import (
    PERFECT,
    USUAL_COMMON_CAUSE,
    ElementAvailabilities,
    Figure,
    View,
    of_change,
)
from archlint.analysis.availability.losses import Instance, Losses, Undecided
from archlint.analysis.availability.survival import is_own
from archlint.analysis.formulas.reliability import Placement, redundant
from archlint.analysis.memo import once
from archlint.analysis.replication.counts import least_instances
from archlint.analysis.replication.failover import spreads_itself
from archlint.analysis.replication.recovery import repair_of
from archlint.analysis.replication.redundancy import Redundancy
from archlint.analysis.requests.covers import cache_missed_before, miss_share
from archlint.analysis.requests.standbys import failover_targets
from archlint.analysis.timing.proxies import has_standby
from archlint.analysis.values import Known
from archlint.analysis.zero_values import stopping_field, zero_count_field
from archlint.common.time_units import YEAR
from archlint.manifest.field_paths import key_route
from archlint.system.elements import (
    Broker,
    Component,
    Datastore,
    Dependency,
    Element,
    External,
    Outside,
    Service,
    Topic,
    stated,
)


class Own(Struct, frozen=True):
    """A component without its dependencies: its replicas, or all of it if it has an overall availability."""

    of: Component


class Leader(Struct, frozen=True):
    """The event that a store has a leader, where only some requests need one."""

    of: Component


class Idle(Struct, frozen=True):
    """The event that a request does not need the target: it does not make the call, or a cache answers."""

    call: Element
    share: float


class RetrySuccess(Struct, frozen=True):
    """The event that a retry succeeds: with `chance` if single requests fail, and never in an outage."""

    call: Element
    target: Component
    chance: float


class Brief(Struct, frozen=True):
    """The event that an outage of a part, which has lasted `since` seconds, has not yet lasted `until`.

    Repair times are exponential, so this is independent of the outage itself and of earlier spans.
    """

    part: Failing
    since: float
    until: float


class CompletedFailover(Brief, frozen=True):
    """The event that an outage has lasted `until` seconds, so that the failover to another component is done."""


def skipping(edge: Dependency, share: float) -> tuple[Idle, ...]:
    """Return the event that a request skips the edge, in a tuple, or () if `share` is all requests."""
    if share >= 1:
        return ()
    # A caller reads the store exactly when the cache misses, so both are the same event.
    cache = None if edge.call is None else cache_missed_before(edge.call)
    return (Idle(edge.item, share),) if cache is None else (Idle(cache, miss_share(cache)),)


type _Place = tuple[Domain, ...]

_DEFAULT_INDEPENDENCE = Figure(1.0 - USUAL_COMMON_CAUSE, 1.0, 1.0, "default")

Failing = Own | Leader | Instance | Domain | Undecided

type FalliblePart = Failing | Idle | RetrySuccess | Brief | Change


class Whole(Struct, frozen=True):
    """The model of a part that has a single availability estimate."""

    figure: Figure
    domain: Domain | None = None

    domains: frozenset[object] = frozenset()

    def works(self, view: View, lost: Set[object]) -> float:
        """Return the probability that the part works. The lost domains do not change it."""
        return self.figure.at(view)


class Copies(Struct, frozen=True):
    """The model of copies of which enough must work, in the failure domains that hold some of them.

    `copy` is the availability of one copy. `common` is 1 minus the share of failures that affect all copies together.
    `takeover` is the availability that is left by the time until a new leader or a standby serves, or until a dead
    instance gets no more requests. `together` is their `own` value; with it, a single copy fails only with its
    domains.
    """

    copy: Figure
    common: Figure
    placement: Placement
    takeover: Figure
    together: Figure | None = None

    @property
    def domains(self) -> frozenset[object]:
        """Return the domains that hold some of the copies."""
        return self.placement.domains

    def works(self, view: View, lost: Set[object]) -> float:
        """Return the probability that enough copies work, given the lost domains."""
        copies_left = self.placement.left_after(lost) if lost else self.placement.copies
        common_cause_share = 1.0 - self.common.at(view)
        enough = redundant(self.placement.needed, copies_left, self.copy.at(view), common_cause_share)
        # Failovers cost time too, unless an availability for all replicas `together` already includes them.
        return enough * (self.together or self.takeover).at(view)

    def without_failures(self, lost: Set[object]) -> float:
        """Return 1 if enough copies are outside the lost domains, and otherwise 0."""
        return 1.0 if self.placement.left_after(lost) >= self.placement.needed else 0.0


class Parts:
    """The availability model of every part, each built once."""

    def __init__(self, losses: Losses, figures: ElementAvailabilities) -> None:
        self._losses = losses
        self._estimates = figures
        self._models_by_component: dict[Component, Whole | Copies | None] = {}
        self._models_by_part: dict[FalliblePart, Whole | Copies | None] = {}
        self._fatal_pairs: dict[Component, list[tuple[Domain, Domain]]] = {}
        self._unique_copies: dict[Copies, Copies] = {}
        self._placements: dict[tuple[int, int, int], Placement] = {}

    def of(self, part: FalliblePart) -> Whole | Copies | None:
        """Return the availability model of a part, or None if it is not known to fail independently."""
        if isinstance(part, Own):
            return self.own(part.of)
        if part not in self._models_by_part:
            self._models_by_part[part] = self._build_model(part)
        return self._models_by_part[part]

    def own(self, component: Component) -> Whole | Copies | None:
        """Return the availability model of a component without its dependencies, or None if it has none."""
        if component not in self._models_by_component:
            self._models_by_component[component] = self._build_component_model(component)
        return self._models_by_component[component]

    def figure_of_whole(self, part: FalliblePart) -> Figure | None:
        """Return a part's overall availability, or None if it must be computed from individual replicas."""
        model = self.of(part)
        if model is None:
            return None
        if isinstance(model, Copies):
            return model.together  # only set if the manifest declares one availability for all replicas
        return model.figure

    def is_whole(self, component: Component) -> bool:
        """Return whether the component is a black box: it has an SLO, an overall availability or unknown instances."""
        return (
            stated(component.spec, "slo.availability") is not None
            or self._estimates.whole(component) is not None
            or self._has_unknown_instances(component)
        )

    def regional_service(self, component: Component) -> Hashable | None:
        """Return a key that is equal for queues, tables or buckets that one published SLA covers; else None.

        Components with the same key fail together.
        """
        if not isinstance(component, Broker | Datastore):
            return None
        estimate = self._estimates.promised(component)
        if estimate is None or estimate.basis == "stated":
            return None  # its availability doesn't come from its provider
        if not spreads_itself(component) or component.is_replica:
            return None
        # A component that replaces another is assumed to be somewhere else.
        if any(edge.kind == "failover_to" or len(edge.targets) > 1 or edge.fallbacks for edge in component.incoming):
            return None
        return component.system, estimate, stated(component.spec, "billing.region"), *self._losses.shares(component)

    def figure_of_domain(self, domain: Domain) -> Figure | None:
        """Return the availability of a domain, or None if nothing is known about its kind."""
        usual = self._estimates.domain(domain)
        if usual is None or domain.kind != "provider":
            return usual
        # A provider fails no more often than an external whose `own` value includes it.
        own_estimates = filter(None, map(self._estimates.alone, self._externals_by_provider.get(domain, ())))
        best = max((estimate.usual for estimate in own_estimates), default=0.0)
        return usual if best <= usual.usual else Figure(best, best, max(best, usual.high), "default")

    @cached_property
    def _externals_by_provider(self) -> dict[Domain, list[Component]]:
        """Return the externals of each provider that runs nothing but externals."""
        by_provider: dict[Domain, list[Component]] = {}
        for component in self._losses.components:
            for domain, share in self._losses.shares(component).items():
                if domain.kind == "provider" and share.whole:
                    by_provider.setdefault(domain, []).append(component)
        return {
            domain: components
            for domain, components in by_provider.items()
            if all(isinstance(member, External) for member in components)
        }

    def repair(self, part: Failing) -> float | None:
        """Return the part's mean time to recovery in seconds, or None if it is unknown."""
        if isinstance(part, Domain):
            # A provider that only runs external services takes as long as the slowest of them.
            repair_times = [repair_of(external) for external in self._externals_by_provider.get(part, ())]
            if repair_times and None not in repair_times:
                return max(filter(None, repair_times), default=0.0)
            return self._estimates.usual_repair(part.kind)
        if isinstance(part, Undecided):
            return None
        if stopping_field(part.of):
            return YEAR  # without instances it never recovers, so a year is one outage
        if isinstance(part, Leader) or (isinstance(part, Own) and has_standby(part.of)):
            return self._estimates.takeover_time(part.of)
        overall = self._estimates.whole(part.of)
        # Only a managed service without nodes has an overall availability by default.
        if overall is not None and overall.basis == "default":
            return self._estimates.interruption(part.of)
        stated_repair = repair_of(part.of)
        if stated_repair is not None or overall is not None or self._has_unknown_instances(part.of):
            return stated_repair
        return self._estimates.instance_recovery(part.of) or self._estimates.usual_repair("instance")

    def _chance_outage_is_brief(self, brief: Brief) -> Figure:
        """Return the probability that an outage ends within the span, so that a cached response covers it."""
        part = brief.part
        span = brief.until - brief.since
        repair = self.repair(part)
        if repair is not None:
            # Recovery times are exponentially distributed.
            covered = -math.expm1(-span / repair) if repair else 1.0
            return Figure(covered, covered, covered, "stated")
        return self._chance_outage_of_unknown_length_is_brief(brief)

    def _chance_outage_of_unknown_length_is_brief(self, brief: Brief) -> Figure:
        """Return the probability that an outage ends within the span, as a range with the fields that would narrow it.

        At best, every outage does. At worst, outages are assumed to last as long as those of a zone.
        """
        part = brief.part
        if brief.until >= self._estimates.usual_repair("zone", longest=True):
            return PERFECT
        assert not isinstance(part, Domain)
        model = self.of(part)
        may_always_be_down = isinstance(model, Whole) and not model.figure.usual
        if may_always_be_down:
            return Figure(low=0.0, usual=0.0, high=1.0, basis="unknown", missing=(_field_route(part.of, "own.repair"),))
        span = brief.until - brief.since
        covered = -math.expm1(-span / self._estimates.usual_repair("zone"))  # exponential recovery times
        fields = part.fields if isinstance(part, Undecided) else ("own.repair",)
        missing = tuple(_field_route(part.of, field) for field in fields)
        return Figure(low=covered, usual=covered, high=1.0, basis="unknown", missing=missing)

    def _build_model(
        self, part: Leader | Instance | Domain | Undecided | Idle | RetrySuccess | Brief | Change
    ) -> Whole | Copies | None:
        """Return the availability model of any part other than `Own`."""
        if isinstance(part, RetrySuccess):
            return Whole(Figure(0.0, 0.0, part.chance, "unknown", (_field_route(part.target, "own.repair"),)))
        if isinstance(part, CompletedFailover):
            brief = self._chance_outage_is_brief(part)
            # The failover completes only if the outage isn't brief, so take the complement.
            return Whole(replace(brief, low=1.0 - brief.high, usual=1.0 - brief.usual, high=1.0 - brief.low))
        if isinstance(part, Brief):
            return Whole(self._chance_outage_is_brief(part))
        if isinstance(part, Domain):
            estimate = self.figure_of_domain(part)
            return None if estimate is None else Whole(estimate, part)
        if isinstance(part, Instance):
            return Whole(self._estimates.instance(part.of))
        if isinstance(part, Leader):
            return Whole(self._leader_estimate(part.of))
        if isinstance(part, Idle):
            idle = 1.0 - part.share
            return Whole(Figure(idle, idle, idle, "stated"))
        if isinstance(part, Change):
            return Whole(of_change(part))
        return Whole(self._undecided_estimate(part))

    def _build_component_model(self, component: Component) -> Whole | Copies | None:
        """Return the availability model of a component without its dependencies, or None if it has none."""
        if (without_instances := _estimate_from_zero_count(component)) is not None:
            return Whole(without_instances)
        overall = self._estimates.whole(component)
        if overall is not None:
            return self._copies_with_own_estimate(component) or Whole(
                self._estimate_without_domains(component, overall)
            )
        if isinstance(component, Topic) and (self._estimates.in_promise(component) or spreads_itself(component)):
            return None  # as available as its broker
        if self._has_unknown_instances(component):
            return Whole(Figure(0.0, 0.0, 1.0, "unknown", (_field_route(component, "measured.availability"),)))
        redundancy = self._losses.redundancy(component)
        if (
            not is_own(component)
            or not isinstance(redundancy, Known)
            or not redundancy.value.copies
            or _is_topic_on_single_node(component)
        ):
            return None
        copies = self._copies_model(component, redundancy.value)
        return self._unique_copies.setdefault(copies, copies)  # equal ones are solved once

    def _copies_with_own_estimate(self, component: Component) -> Copies | None:
        """Return the replica model of a component that sets `own` and runs in domains of declared availability.

        It goes down when too many of these domains do. Returns None for any other component.
        """
        own_estimate = self._estimates.alone(component)
        redundancy = self._losses.redundancy(component)
        if own_estimate is None:
            return None
        domains_with_declared_availability = self.apart_from_own(component)
        if not domains_with_declared_availability:
            return None
        team_places_replicas = is_own(component) and not spreads_itself(component)
        if not team_places_replicas:
            return None
        if not isinstance(redundancy, Known) or not redundancy.value.copies:
            return None
        together = self._estimate_without_domains(component, own_estimate)
        # The declared value already includes instance failures and failovers, so they must not count again.
        copies = replace(
            self._copies_model(component, redundancy.value), copy=PERFECT, takeover=PERFECT, together=together
        )
        return self._unique_copies.setdefault(copies, copies) if copies.domains else None

    @staticmethod
    def _has_unknown_instances(component: Component) -> bool:
        """Return whether others run the component, so that nothing is known about its instances."""
        return isinstance(component, (External, Outside)) or (
            not isinstance(component, Topic) and spreads_itself(component)
        )

    def _copies_model(self, component: Component, redundancy: Redundancy) -> Copies:
        """Return the availability model of the component's replicas, including common causes and failover time."""
        common_cause = stated(component.spec, "common_cause")
        if common_cause is None:
            independence = _DEFAULT_INDEPENDENCE
        else:
            independent_share = 1.0 - float(common_cause)
            independence = Figure(independent_share, independent_share, independent_share, "stated")
        # A node of a sharded store only counts for the share of requests that need it.
        replica_availability = self._estimates.instance(component).to_the(share_of_one_node(component))
        return Copies(
            copy=replica_availability,
            common=independence,
            placement=self._placement(component, redundancy),
            takeover=self._takeover_estimate(component, redundancy),
        )

    def _takeover_estimate(self, component: Component, redundancy: Redundancy) -> Figure:
        """Return the availability after subtracting the time to replace a failed leader or remove a dead instance."""
        if isinstance(component, Service) and not has_standby(component):
            return self._estimates.rotation(component, redundancy.copies)
        if redundancy.leader:
            needs_failover = not self._serves_reads_without_leader(component)
        else:
            needs_failover = redundancy.copies > 1 and has_standby(component)
        return self._leader_estimate(component) if needs_failover else PERFECT

    def _leader_estimate(self, store: Component) -> Figure:
        overall = self._estimates.whole(store)
        if overall is not None and overall.basis == "default":
            return PERFECT  # the estimate for a service without nodes already counts its failovers
        return self._estimates.takeover(store, lacks_successor=self._losses.lacks_successor(store))

    def _serves_reads_without_leader(self, component: Component) -> bool:
        return component in self._losses.read_groups

    @once
    def whole_domains(self, component: Component) -> tuple[Domain, ...]:
        """Return the domains whose failures are included in the component's overall availability.

        Each holds the whole component, and together they are more available than it is.
        """
        overall = self._estimates.whole(component)
        separate = self.apart_from_own(component)
        enclosing = (domain for domain, share in self._losses.shares(component).items() if share.whole)
        candidates = tuple(
            domain for domain in enclosing if self._estimates.domain(domain) is not None and domain not in separate
        )
        if overall is not None and self._joint_availability(candidates).usual > overall.usual:
            return candidates
        # Together they fail too often to fit into that availability, but an external's provider alone may still fit.
        providers = tuple(domain for domain in candidates if component in self._externals_by_provider.get(domain, ()))
        if overall is not None and self._joint_availability(providers).usual >= overall.usual:
            return providers
        return ()

    @cached_property
    def measured_places(self) -> dict[Component, list[Domain]]:
        """Map each component whose measured availability beats its domains' defaults to those domains."""
        by_component: dict[Component, list[Domain]] = {}
        for component in self._losses.components:
            estimate = self._estimates.stated(component)
            if estimate is None or estimate.basis != "measured":
                continue
            enclosing = (domain for domain, share in self._losses.shares(component).items() if share.whole)
            with_defaults = [domain for domain in enclosing if self._losses.topologies.availability(domain) is None]
            # `whole_domains` is empty if the domains' defaults allow more downtime than was measured. With a failover
            # target, the measurement may include that target, and so says nothing about these domains.
            if with_defaults and not self.whole_domains(component) and not failover_targets(component):
                by_component[component] = with_defaults
        return by_component

    def apart_from_own(self, component: Component) -> tuple[Domain, ...]:
        """Return the failure domains whose downtime comes on top of the availability in the component's `own` field.

        These are the domains that declare an availability themselves. The result is empty if `own` isn't in effect.
        """
        if self._estimates.alone(component) is None:
            return ()
        domains = []
        for domain in self._losses.shares(component):
            # The availability of an external service always includes the outages of its provider.
            if domain.kind == "provider" and isinstance(component, External):
                continue
            if self._losses.topologies.availability(domain) is not None:
                domains.append(domain)
        return tuple(domains)

    def includes_failover(self, component: Component) -> bool:
        """Return whether the component has a failover target, and a measured or contractual availability for both."""
        return self._estimates.stated(component) is not None and bool(failover_targets(component))

    @once
    def beyond_contract(self, component: Component) -> tuple[Domain, ...]:
        """Return the domains that hold the whole component, but whose outages its SLA or estimate doesn't cover."""
        overall = self._estimates.whole(component)
        if overall is None or overall.basis not in ("contract", "default") or self.includes_failover(component):
            return ()
        domains = []
        for domain, share in self._losses.shares(component).items():
            if not share.whole or domain in self.whole_domains(component):
                continue
            if domain.kind in ("zone", "region") or self._losses.topologies.availability(domain) is not None:
                domains.append(domain)
        return tuple(domains)

    def domains_beside(self, component: Component) -> tuple[Domain, ...]:
        """Return the component's failure domains that are modelled as separate parts.

        That is all of them, unless the component has one overall availability, such as a measurement or an SLA.
        """
        if self._estimates.whole(component) is None:
            return tuple(self._losses.shares(component))
        factored_out = self.whole_domains(component)
        with_declared_availability = self.apart_from_own(component)
        not_covered_by_sla = self.beyond_contract(component)
        return *factored_out, *with_declared_availability, *not_covered_by_sla

    def _estimate_without_domains(self, component: Component, overall: Figure) -> Figure:
        """Return the overall availability of the component without the failures of the domains that it includes."""
        return overall.without(self._joint_availability(self.whole_domains(component)))

    def _joint_availability(self, domains: tuple[Domain, ...]) -> Figure:
        """Return the probability that all these domains are up."""
        low = usual = high = 1.0
        for domain in domains:
            estimate = self.figure_of_domain(domain) or PERFECT
            low = low * estimate.low
            usual = usual * estimate.usual
            high = high * estimate.high
        return Figure(low, usual, high, "default")

    def _placement(self, component: Component, redundancy: Redundancy) -> Placement:
        """Return how the component's copies are divided among domains, and how many are needed."""
        # Components in the same places have the same mapping of shares, and so share one result.
        key = id(self._losses.shares(component)), redundancy.copies, redundancy.needed
        if key not in self._placements:
            self._placements[key] = Placement(redundancy.needed, self._copies_by_domains(component, redundancy.copies))
        return self._placements[key]

    def _copies_by_domains(self, component: Component, copies: int) -> tuple[tuple[frozenset[object], int], ...]:
        """Return how many copies are in each combination of the domains that hold some but not all copies.

        Zones and lists of domains are filled evenly.
        """
        shares = self._losses.shares(component)
        partial_domains = {domain for domain, share in shares.items() if self._holds_some_copies(domain, share)}
        zone_ranges, round_robins = self._places_of_copies(component.host, copies)
        # Round-robin placement repeats every `period` replicas, so visit one period and count the repeats.
        period = math.lcm(*map(len, round_robins))
        counts: dict[frozenset[object], int] = {}
        for zone_domains, copies_there in zone_ranges:
            for replica in copies_there[:period]:
                places = [zone_domains]
                places += [rotation[replica % len(rotation)] for rotation in round_robins]
                domains = frozenset(domain for place in places for domain in place if domain in partial_domains)
                repeats = len(range(replica, copies_there.stop, period))
                counts[domains] = counts.get(domains, 0) + repeats
        return tuple(counts.items())

    def leaves_too_few(self, component: Component, lost: Set[object]) -> bool:
        """Return whether the loss of these domains together leaves fewer copies than the component needs."""
        redundancy = self._losses.redundancy(component)
        if not isinstance(redundancy, Known) or not redundancy.value.copies or not is_own(component):
            return False
        return self._placement(component, redundancy.value).left_after(lost) < redundancy.value.needed

    def fatal_pairs(self, component: Component) -> list[tuple[Domain, Domain]]:
        """Return the pairs of domains, such as two zones, whose joint failure leaves too few replicas."""
        if component not in self._fatal_pairs:
            partial_domains = [domain for domain, share in self._losses.shares(component).items() if not share.whole]
            pairs = (pair for pair in itertools.combinations(partial_domains, 2) if pair[0].kind == pair[1].kind)
            self._fatal_pairs[component] = [pair for pair in pairs if self.leaves_too_few(component, set(pair))]
        return self._fatal_pairs[component]

    def movable_over(self, component: Component) -> tuple[Domain, ...]:
        """Return the zones in which a single instance may run, of which it needs one; empty for other components."""
        host = component.host
        count = least_instances(host)
        zones = zone_counts(host, 1) if isinstance(count, Known) and count.value == 1 else {}
        return tuple(Domain("zone", zone) for zone in zones) if len(zones) > 1 else ()

    def _holds_some_copies(self, domain: Domain, share: Share) -> bool:
        """Return whether the domain has a known availability, and holds only part of the component."""
        return not share.whole and self._estimates.domain(domain) is not None

    def _places_of_copies(self, host: Component, copies: int) -> tuple[list[tuple[_Place, range]], list[list[_Place]]]:
        """Return where the replicas run, as zone ranges and round-robin lists.

        If the zones' counts add up to `copies`, each zone gets a range of replica numbers. Otherwise the zones are
        filled round-robin, as is each list under `domains`.
        """
        count = least_instances(host)
        zones = zone_counts(host, count.value if isinstance(count, Known) else None)
        zone_domains = {zone: self._losses.topologies.around(host.system, zone) for zone in zones}
        counted_zones = {zone: number for zone, number in zones.items() if number}
        zone_ranges: list[tuple[_Place, range]] = []
        round_robins: list[list[_Place]] = []
        if sum(counted_zones.values()) == copies:
            first_replica = 0
            for zone, number in counted_zones.items():
                zone_ranges.append((zone_domains[zone], range(first_replica, first_replica + number)))
                first_replica += number
        else:
            zone_ranges.append(((), range(copies)))  # no replica has a fixed zone
            if zone_domains:
                round_robins.append(list(zone_domains.values()))

        stated_domains = stated(host.spec, "domains")
        if isinstance(stated_domains, dict):
            for kind, names in stated_domains.items():
                if isinstance(names, list):
                    round_robins.append([(Domain(kind, str(name)),) for name in dict.fromkeys(names)])
        return zone_ranges, round_robins

    def _undecided_estimate(self, part: Undecided) -> Figure:
        """Return the availability range for a failure that may or may not take its component down."""
        missing = tuple(_field_route(part.of, field) for field in part.fields)
        worst = self._estimate_if_loss_stops(part)
        return Figure(worst.low, worst.usual, 1.0, "unknown", missing)

    def _estimate_if_loss_stops(self, part: Undecided) -> Figure:
        """Return a component's availability in the worst case of a loss whose effect is unknown: it is an outage."""
        if part.scope == "instance":
            count = least_instances(part.of)
            return self._estimates.instance(part.of).to_the(max(1, count.value) if isinstance(count, Known) else 1)
        if part.scope in ("zone", "region"):
            return self._default_zone_and_region[part.scope]
        domains = self._losses.shares(part.of)
        return self._joint_availability(tuple(domain for domain in domains if domain.kind not in ("zone", "region")))

    @cached_property
    def _default_zone_and_region(self) -> dict[str, Figure]:
        """Return the default availability of a zone and of a region."""
        return {kind: self._estimates.domain(Domain(kind, "")) or PERFECT for kind in ("zone", "region")}


def _estimate_from_zero_count(component: Component) -> Figure | None:
    """Return the availability of a component with a count of 0 that it can't work with, or None if it has none."""
    stopped_by = stopping_field(component)
    if stopped_by and not component.has_imported(stopped_by):
        return Figure(0.0, 0.0, 0.0, "stated")
    # Something outside the files may scale an imported workload, and 0 shards or copies can only be a mistake.
    field = stopped_by or zero_count_field(component)
    return None if field is None else Figure(0.0, 0.0, 1.0, "unknown", (_field_route(component, field),))


def _is_topic_on_single_node(component: Component) -> bool:
    """Return whether the component is a topic on the only node of its broker, and so fails with that node."""
    count = least_instances(component) if isinstance(component, Topic) else None
    return isinstance(count, Known) and count.value <= 1


def _field_route(component: Component, field: str) -> str:
    """Return the dotted path of a field of the component in the manifest."""
    return f"{key_route(*component.path)}.{field}"
