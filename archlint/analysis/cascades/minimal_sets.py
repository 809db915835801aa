"""Finds the minimal sets of one or two losses that stop a flow, and the share of time that they last.

The single losses are those of `SingleFailures`: both follow the same requirements. A topic fails with its broker. A
manifest doesn't say which requests make a call with a `share`, so the share that fails is a range.
"""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Callable, Collection, Container, Iterable, Iterator, Mapping, Sequence, Set
from functools import cache, partial
from itertools import groupby
from typing import NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.availability.domains import Domain
from archlint.analysis.cascades.cached_answers import AfterExpiry, CachedAnswers
from archlint.analysis.cascades.cascade import Cascade, Loss, OutageModel, cascade, has_capacities
from archlint.analysis.cascades.lost_time import Ends, LostTimes
from archlint.analysis.cascades.paths import FailingPaths
from archlint.analysis.cascades.stopping import Element, SharedFate, Stopping
from archlint.analysis.cascades.transitions import cached_for, failing_over
from archlint.analysis.cascades.workers import start_of
from archlint.analysis.formulas.graph import postorder
from archlint.analysis.formulas.structure import all_stopped, any_stopped
from archlint.analysis.replication.failover import fails_over_within_region
from archlint.analysis.requests.covers import cache_missed_before
from archlint.analysis.requests.graph import reach
from archlint.analysis.requests.paths import Entry, share_of
from archlint.analysis.requests.standbys import failover_targets
from archlint.system.elements import Cache, Component, Flow, Outside, stated

type _LossSet = tuple[Element, ...]

type _FullImpact = tuple[float, float | None, float | None]
type _Impact = float | _FullImpact
"""The `share`, `least` and `uncovered` of `Stops`, or only the share if the others have their defaults."""

type _Stopped = dict[Component, dict[None, tuple[float, float]]]
"""The smallest and largest failing share of each component's requests, in the form of `all_stopped`."""

SHARES = 20_000
"""The budget for exact shares of requests, in visited components. Beyond it, the widest path counts."""

RARE = 1e-9
"""A share of time or of requests that is practically zero."""

WORK = 6_000
"""The budget for following cascades of single losses, in visited components."""
WORK_BESIDE = WORK // 10
"""The same budget if overloads are only a part of the answer."""


class Stops(Struct, frozen=True):
    """The effect of a loss on an entry: at most `share` of its requests fail.

    `by` is the component that fails next, if moved load is the cause. `least` is the share that fails in any case, if
    that is smaller. `uncovered` is the part of the loss's time in which no cached response is left, or None if the
    length of an outage isn't set. With `until_failover`, it is the part before a failover has ended. With
    `reads_replicas`, it leaves out the time in which only the store's leader is missing.
    """

    entry: Flow | Component
    share: float
    by: Component | None = None
    least: float | None = None
    uncovered: float | None = 1.0
    until_failover: bool = False
    reads_replicas: bool = False


class FailureSet(Struct, frozen=True):
    """Losses that stop flows together, but not alone. `down` is their share of time, or None if unknown.

    It includes the downtime of `domains`, which hold nothing but the lost component.
    """

    elements: tuple[Element, ...]
    stops: tuple[Stops, ...]
    down: Ends | None
    domains: tuple[Domain, ...] = ()


class FailureSets(Struct, frozen=True):
    """All failure sets of a run.

    `without_pairs` has the entries with too many parts to try all pairs. `followed` says whether all cascades were
    followed.
    """

    sets: tuple[FailureSet, ...]
    without_pairs: tuple[Flow | Component, ...]
    followed: bool


class _EntrySets(NamedTuple):
    """The single losses and pairs that stop one entry. `is_complete` says whether all pairs were tried."""

    singles: Mapping[_LossSet, _Impact]
    pairs: Mapping[_LossSet, _Impact]
    is_complete: bool


def failure_sets(figures: OutageModel, entries: Sequence[Flow | Component]) -> FailureSets:
    """Return all minimal sets of one or two losses that stop one of the entries."""
    leaders = {entry: figures.losses.leaders_used_by(entry) for entry in entries}
    all_leaders = frozenset[Component]().union(*leaders.values())
    work_per_entry = SHARES // max(1, len(entries))
    sets = MinimalSets(figures, SharedFate(figures), work_per_entry, all_leaders)
    stops_by_set, too_large = _direct_stops(sets, entries)

    # An entry that only reads a store's replicas keeps working while just the leader is down.
    for store in figures.losses.read_groups:
        if stops := stops_by_set.get((store,)):
            part = sets.times.share_for_reads(store)
            stops_by_set[(store,)] = [
                stop if store in leaders[stop.entry] else _for_reader(stop, part) for stop in stops
            ]
    _add_failovers(figures, sets, stops_by_set)
    followed = _add_cascades(figures, entries, sets.fates, stops_by_set, times=sets.times)
    all_sets = (
        FailureSet(elements, stops, sets.times.together(elements), sets.times.included_domains(elements))
        for elements, stops in _with_shared_tuples(stops_by_set)
    )
    return FailureSets(tuple(all_sets), tuple(too_large), followed)


def _direct_stops(sets: MinimalSets, entries: Sequence[Entry]) -> tuple[dict[_LossSet, list[Stops]], list[Entry]]:
    """Return the effects of each single loss and pair on the entries, and the entries with too many pairs to try."""
    stops_by_set: dict[_LossSet, list[Stops]] = defaultdict(list)
    pairs_by_entry = {}
    too_large = []
    for entry in entries:
        singles, pairs, is_complete = sets.of(entry)
        pairs_by_entry[entry] = pairs
        _add_stops(stops_by_set, [entry], singles)
        if not is_complete:
            too_large.append(entry)
    # Entries may share one mapping of ten thousand pairs, so process it once for all of them.
    for _, group in groupby(entries, key=lambda entry: id(pairs_by_entry[entry])):
        sharing_pairs = list(group)
        _add_stops(stops_by_set, sharing_pairs, pairs_by_entry[sharing_pairs[0]])
    return stops_by_set, too_large


def _for_reader(stop: Stops, part: float) -> Stops:
    """Return the effect on an entry that only reads replicas, and so only sees this `part` of the downtime."""
    affected_time = stop.uncovered  # a share of the downtime, or None if unknown
    if affected_time:
        affected_time *= part
    return replace(stop, uncovered=affected_time, reads_replicas=True)


def _add_failovers(model: OutageModel, sets: MinimalSets, stops_by_set: dict[_LossSet, list[Stops]]) -> None:
    """Count each loss only until its failover ends, and add the domains whose loss needs a manual failover."""
    for component in [component for component in model.losses.components if (component,) in stops_by_set]:
        stops = stops_by_set[(component,)]
        targets = failover_targets(component)
        _add_domains_with_manual_failover(model, sets, stops_by_set, component)
        if not targets or model.parts.includes_failover(component):
            continue
        del stops_by_set[(component,)]
        _add_further_stops(stops_by_set, (component,), stops, sets.times.until_failover(component, component))
        # Losing both the component and its only failover target lasts for the whole outage.
        if len(targets) == 1:
            stopped_alone = {stop.entry for stop in stops_by_set.get(targets, ())}
            pair = tuple(sorted((component, *targets), key=lambda member: member.label))
            needing_either = [stop for stop in stops if stop.entry not in stopped_alone]
            _add_further_stops(stops_by_set, pair, needing_either, duration_share=1.0)


def _add_domains_with_manual_failover(
    model: OutageModel, sets: MinimalSets, stops_by_set: dict[_LossSet, list[Stops]], component: Component
) -> None:
    """Record that losing a domain has the same effects as losing the component, until someone fails it over."""
    stops = stops_by_set[(component,)]
    for domain in _places_of_manual_failover(model, component):
        is_merged_with_component = sets.fates.of(domain) is not domain
        if is_merged_with_component:
            continue
        loses_all_replicas = model.losses.shares(component)[domain].whole
        waiting = [stop for stop in stops if loses_all_replicas or not stop.reads_replicas]
        _add_further_stops(stops_by_set, (domain,), waiting, sets.times.until_failover(domain, component))


def _places_of_manual_failover(model: OutageModel, component: Component) -> Iterator[Domain]:
    """Yield the domains whose failure keeps the component down until someone fails it over manually."""
    if stated(component.spec, "failover.automatic") is not False:
        return
    for domain in model.losses.shares(component):
        end = cascade(model, loss_of((domain,)), follow=False)
        is_switched = component in failing_over(model, end) and not fails_over_within_region(component, domain.kind)
        if end.answers.is_down(component) or is_switched:
            yield domain


def _add_further_stops(
    stops_by_set: dict[_LossSet, list[Stops]], elements: _LossSet, stops: Iterable[Stops], duration_share: float | None
) -> None:
    """Record that losing `elements` has the effects `stops`, skipping the entries that already have one.

    `duration_share` is the share of the outage that they last: below 1 if a failover ends them, and None if unknown.
    """
    recorded_entries = {stop.entry for stop in stops_by_set.get(elements, ())}
    for stop in stops:
        if stop.entry in recorded_entries:
            continue
        affected_time = None if duration_share is None or stop.uncovered is None else duration_share * stop.uncovered
        stops_by_set[elements].append(replace(stop, uncovered=affected_time, until_failover=duration_share != 1))


def _add_stops(
    stops_by_set: dict[_LossSet, list[Stops]], entries: Sequence[Entry], sets: Mapping[_LossSet, _Impact]
) -> None:
    """Add to `stops_by_set` the effect of each of the sets on each of the entries."""
    stops: dict[_Impact, list[Stops]] = {}
    for elements, impact in sets.items():
        if impact not in stops:
            stops[impact] = [_make_stops(entry, impact) for entry in entries]
        stops_by_set[elements] += stops[impact]


def _make_stops(entry: Entry, impact: _Impact) -> Stops:
    if not isinstance(impact, tuple):
        return Stops(entry, impact)
    share, least, uncovered = impact
    return Stops(entry, share, least=least, uncovered=uncovered)


def _with_shared_tuples(stops_by_set: Mapping[_LossSet, list[Stops]]) -> Iterator[tuple[_LossSet, tuple[Stops, ...]]]:
    """Yield each set with its stops. Neighbours with equal stops share one tuple, so it is processed once."""
    previous = list[Stops]()
    shared = tuple[Stops, ...]()
    for elements, stops in stops_by_set.items():
        if stops != previous:
            previous = stops
            shared = tuple(stops)
        yield elements, shared


class MinimalSets:
    """Finds the minimal sets of each entry of a run. `work` is each entry's part of the budget `SHARES`."""

    def __init__(
        self, figures: OutageModel, fates: SharedFate, work: int, leaders: Set[Component] = frozenset()
    ) -> None:
        self.fates = fates
        self.times = LostTimes(figures, fates, leaders)
        self._at_once = Stopping(figures, fates)
        self._work = work
        self._cached = CachedAnswers(figures.losses)
        self._later: dict[float, Stopping] = {}
        self._cached_impact_after = cache(partial(_impact_after, self.times))
        self._singleton: Callable[[Element], _LossSet] = cache(lambda element: (element,))

    def singles(self, entry: Entry) -> dict[Element, float]:
        """Return the elements whose loss alone stops requests of the entry at once, each with the largest share."""
        return self._single_losses(self._at_once, entry)

    def singles_later(self, entry: Entry) -> dict[Element, float]:
        """Return the share of requests that each single loss stops once caches have expired; empty without any."""
        return self._single_losses(self._stopping_after(math.inf), entry) if self._cached.ages(entry) else {}

    def singles_after_expiry(self, entry: Entry) -> dict[Element, AfterExpiry]:
        """Return the share of requests that each single loss stops once caches have expired, and when that starts."""
        later = self.singles_later(entry)
        if not later:
            return {}
        earliest = self._cached.ages(entry)[0]
        exposed_at = self._cached.asked(entry, earliest)
        return {element: AfterExpiry(share, exposed_at.get(element, earliest)) for element, share in later.items()}

    def of(self, entry: Entry) -> _EntrySets:
        """Return the single losses and pairs that stop the entry, at once or when cached responses expire."""
        sets = self._sets_at(self._at_once, entry)
        ages = self._cached.ages(entry)
        if not ages:
            return sets
        exposed_at = self._cached.asked(entry, earliest=ages[0])
        if len(ages) * len(exposed_at) > self._work:
            # Solving for each cache age is too slow. Solve once with all caches expired, and count each loss from the
            # time at which requests first reach it.
            later = self._sets_at(self._stopping_after(math.inf), entry)
            return self._with_later_sets(sets, later, exposed_at, age=ages[0])
        for age in ages:
            are_all_expired = age == ages[-1]
            later = self._sets_at(self._stopping_after(math.inf if are_all_expired else age), entry)
            sets = self._with_later_sets(sets, later, exposed_at={}, age=age)
        return sets

    def _with_later_sets(
        self, early: _EntrySets, later: _EntrySets, exposed_at: Mapping[Element, float], age: float
    ) -> _EntrySets:
        """Merge the single losses and the pairs from later in an outage into the early ones."""
        return _EntrySets(
            self._merge_later_sets(early.singles, later.singles, exposed_at, age),
            self._merge_later_sets(early.pairs, later.pairs, exposed_at, age),
            early.is_complete and later.is_complete,
        )

    def _merge_later_sets(
        self,
        early: Mapping[_LossSet, _Impact],
        later: Mapping[_LossSet, _Impact],
        exposed_at: Mapping[Element, float],
        age: float,
    ) -> Mapping[_LossSet, _Impact]:
        """Return the early sets, plus those that stop more requests once cached responses have expired.

        `exposed_at` has the time at which requests reach each element. All other elements are reached at `age`.
        """
        if early == later:
            return early
        merged = dict(early)
        for elements, impact in later.items():
            early_impact = merged.get(elements)
            if early_impact is not None:
                early_share, _, _ = _full_impact(early_impact)
                later_share, _, _ = _full_impact(impact)
                if early_share >= later_share:
                    continue
            since = exposed_at.get(elements[0], age)
            if len(elements) > 1:
                since = max(since, exposed_at.get(elements[1], age))
            stop = self._cached_impact_after(elements, impact, since)
            if stop is not None:
                merged[elements] = stop if early_impact is None else _combine_impacts(_full_impact(early_impact), stop)
        return merged

    def _single_losses(self, stopping: Stopping, entry: Entry) -> dict[Element, float]:
        """Return the elements whose loss alone stops requests of the entry, with exact shares if time allows."""
        approximate_shares = stopping.singles(entry)
        if not self._needs_exact_shares(stopping, entry, len(approximate_shares)):
            return approximate_shares
        shares = (
            (element, failing_between(stopping.figures, entry, (element,)).high) for element in approximate_shares
        )
        return {element: share for element, share in shares if share > 0}

    def _sets_at(self, stopping: Stopping, entry: Entry) -> _EntrySets:
        """Return the single losses and pairs that stop the entry at the moment that `stopping` describes."""
        approximate_shares = stopping.singles(entry)
        pairs = stopping.pairs(entry, approximate_shares)
        # Key each single loss by a tuple of one element, to match the pairs.
        singles = dict(zip(map(self._singleton, approximate_shares), approximate_shares.values(), strict=True))
        sets = _EntrySets(singles, pairs or {}, is_complete=pairs is not None)
        if not self._needs_exact_shares(stopping, entry, len(sets.singles) + len(sets.pairs)):
            return sets
        exact = partial(_exact_impacts, stopping.figures, entry)
        return _EntrySets(dict(exact(sets.singles)), dict(exact(sets.pairs)), sets.is_complete)

    def _needs_exact_shares(self, stopping: Stopping, entry: Entry, set_count: int) -> bool:
        """Return whether to compute exactly which share of requests each of the entry's failure sets stops.

        The quick estimate is only inexact if some requests skip a call.
        """
        is_too_costly = set_count**2 > self._work
        if is_too_costly:
            return False
        reached = reach([start_of(entry)], stopping.figures.losses.graph)
        return any(share_of(edge, flow=None) < 1 for component in reached for edge in component.outgoing)

    def _stopping_after(self, seconds: float) -> Stopping:
        """Return the solver for the moment `seconds` into an outage."""
        if seconds not in self._later:
            model = self._at_once.figures
            # `without` caches failure rates for the start of the outage, so the copy needs an empty one.
            later = replace(model, losses=model.losses.after(seconds), without={})
            self._later[seconds] = Stopping(later, self.fates)
        return self._later[seconds]


def _exact_impacts(
    model: OutageModel, entry: Entry, sets: Mapping[_LossSet, _Impact]
) -> Iterator[tuple[_LossSet, _Impact]]:
    """Yield each set that fails some requests of the entry, with the range of the share that fails."""
    for elements, approximate_impact in sets.items():
        failing = failing_between(model, entry, elements)
        if failing.high > 0:
            # An impact is (largest failing share, smallest if different, share of the outage's duration).
            yield elements, (failing.high, failing.low if failing.low < failing.high else None, 1.0)
        elif len(elements) == 1 and isinstance(elements[0], Component) and failover_targets(elements[0]):
            yield elements, approximate_impact  # requests fail until the failover has ended


def _full_impact(impact: _Impact) -> _FullImpact:
    """Return (largest failing share, smallest if different, affected share of the outage's duration).

    A bare number is an exact failing share that lasts for the whole outage.
    """
    return impact if isinstance(impact, tuple) else (impact, None, 1.0)


def _impact_after(times: LostTimes, elements: _LossSet, impact: _Impact, since: float) -> _FullImpact | None:
    """Return the impact of a set that counts only after `since` seconds; None if it almost never lasts so long."""
    share, least_share, _ = _full_impact(impact)
    late_share_of_downtime = times.longer_than(elements, since)
    return (
        (share, least_share, late_share_of_downtime)
        if late_share_of_downtime is None or late_share_of_downtime > RARE
        else None
    )


def _combine_impacts(first: _FullImpact, later: _FullImpact) -> _FullImpact:
    """Return one impact for a loss that fails some requests early in an outage, and more of them later."""
    early_share, _, early_duration = first
    later_share, least, later_duration = later
    if early_duration is None or later_duration is None:
        return first
    # Scale the duration so that share x duration equals the failed requests of both phases.
    return (
        later_share,
        least,
        (early_share * early_duration + (later_share - early_share) * later_duration) / later_share,
    )


def overloading(figures: OutageModel, entries: Sequence[Flow], fates: SharedFate) -> Iterator[tuple[Element, Stops]]:
    """Yield the single losses that overload the survivors, each with a flow that it stops."""
    stops_by_set: dict[_LossSet, list[Stops]] = {}
    _add_cascades(figures, entries, fates, stops_by_set, WORK_BESIDE)
    return ((element, stop) for (element,), stops in stops_by_set.items() for stop in stops)


def has_untried_overloads(model: OutageModel, fates: SharedFate) -> bool:
    """Return whether the work budget skips a loss that may overload others: of a domain, or one that shifts load."""
    _, rest = _split_by_budget(model, fates, WORK_BESIDE)
    return any(isinstance(element, Domain) or _moves_load(element) for element in rest)


def loss_of(elements: Sequence[Element]) -> Loss:
    components = tuple(element for element in elements if isinstance(element, Component))
    return Loss(components, frozenset(element for element in elements if isinstance(element, Domain)))


def failing_without(figures: OutageModel, entry: Flow | Component, elements: Sequence[Element]) -> float:
    """Return the share of the entry's requests that fail when the elements are lost, ignoring overloads."""
    loss = loss_of(elements)
    rates_by_loss = figures.without
    if loss not in rates_by_loss:
        rates_by_loss[loss] = cascade(figures, loss, follow=False).answers
    return rates_by_loss[loss].failing(entry)


def failing_between(
    figures: OutageModel, entry: Flow | Component, elements: Sequence[Element], shared: _Stopped | None = None
) -> Ends:
    """Return the smallest and largest share of the entry's requests that fail when the elements are lost.

    The ends differ because the same or different requests may make the calls with a `share`. `shared` caches results
    for other entries that ask for the same elements.
    """
    independent = failing_without(figures, entry, elements)
    if not 0 < independent < 1:
        return Ends(independent, independent)
    bounds = _failing_share_bounds(figures, entry, elements, shared)
    least, most = bounds or (independent, independent)
    if most - least < RARE:
        return Ends(independent, independent)
    return Ends(min(least, independent), max(most, independent))


def _failing_share_bounds(
    model: OutageModel, entry: Entry, elements: Sequence[Element], shared: _Stopped | None
) -> tuple[float, float] | None:
    """Propagate the smallest and largest failing share from the lost elements up to the entry; None if none arrives.

    Results that hold for all flows are read from `shared`, and added to it.
    """
    answers = model.without[loss_of(elements)]  # cached by `failing_without`
    start, flow = start_of(entry)
    stopped: _Stopped = dict(shared or {})

    @cache
    def needs(component: Component) -> list[tuple[tuple[Component, ...], float]]:
        """Return the providers and the share of requests of each edge whose providers are all affected."""
        affected = []
        for edge in model.losses.graph.out_of(component, flow, entered=component is start):
            if edge.call is not None and cache_missed_before(edge.call):
                continue  # these requests already count as the cache's misses
            providers = model.losses.provider_components(edge)
            if all(provider in answers.touched for provider in providers):
                affected.append((providers, min(1.0, answers.share(edge, flow if component is start else None))))
        return affected

    def unsolved_providers(component: Component) -> Iterator[Component]:
        return (provider for providers, _ in needs(component) for provider in providers if provider not in stopped)

    for node in postorder([start], unsolved_providers):
        edge_shares = (
            any_stopped([stopped.get(provider, {}) for provider in providers], share)
            for providers, share in needs(node)
        )
        is_gone = answers.is_down(node) and answers.failing(node) >= 1
        # Results map each loss to its (smallest, largest) failing share. The only loss here has the key None.
        stopped[node] = {None: (1.0, 1.0)} if is_gone else all_stopped(edge_shares)
        dependencies = (provider for providers, _ in needs(node) for provider in providers)
        if shared is not None and node not in answers.differing and all(map(shared.__contains__, dependencies)):
            shared[node] = stopped[node]  # never caches a cycle, which each entry cuts at a different point
    return stopped[start].get(None)


def _add_cascades(
    model: OutageModel,
    entries: Sequence[Flow | Component],
    fates: SharedFate,
    stops_by_set: dict[_LossSet, list[Stops]],
    work: int = WORK,
    times: LostTimes | None = None,
) -> bool:
    """Add the single losses that stop a flow by the load that they move. Return whether all losses were tried.

    With `times`, the requests that fail once cached responses have expired count too.
    """
    tried, rest = _split_by_budget(model, fates, work)
    for element in tried:
        end = cascade(model, loss_of((element,)))
        if not end.failed:
            continue
        stops = {stop.entry: stop for stop in stops_by_set.get((element,), ())}
        paths = FailingPaths(end.answers)
        shares = ((entry, end.answers.failing(entry)) for entry in entries)
        worse = {
            entry: Stops(entry, share, _overload_behind(model, end, paths, entry))
            for entry, share in shares
            if share > _immediate_share(stops.get(entry)) + 1e-6
            and share > failing_without(model, entry, (element,)) + 1e-6
        }
        if worse and times is not None:
            late_share = partial(times.longer_than, (element,))
            worse = {stop.entry: stop for stop in with_expiry(model, end, worse.values(), late_share)}
        if worse:
            stops_by_set[(element,)] = list((stops | worse).values())
            _drop_pairs_with(stops_by_set, element, worse)
    return not rest


def with_expiry(
    model: OutageModel, end: Cascade, stops: Collection[Stops], late_share: Callable[[float], float | None]
) -> Iterator[Stops]:
    """Yield the effects of an overload, including the requests that fail once cached responses have expired.

    `late_share` returns the part of the downtime that comes after so many seconds of an outage, if that is known.
    """
    age = max((age for _, age in cached_for(model, end) if age < math.inf), default=0.0)
    late_time = late_share(age) if age and any(stop.share < 1 for stop in stops) else None
    if late_time is None or late_time <= RARE:
        yield from stops
        return
    later = cascade(model, replace(end.loss, age=age)).answers
    for stop in stops:
        late_failing = max(stop.share, later.failing(stop.entry))
        share, _, affected_time = _combine_impacts(_full_impact(stop.share), (late_failing, None, late_time))
        yield replace(stop, share=share, uncovered=affected_time)


def _overload_behind(model: OutageModel, end: Cascade, paths: FailingPaths, entry: Entry) -> Component:
    """Return the overloaded component that takes down the entry, preferring one not overloaded by retries."""
    first, *others = end.failed
    if not others:
        return first
    root_cause = paths.of(entry)[-1]
    overload = end.overloaded.get(root_cause)
    if overload is not None and not overload.includes_retries:
        return overload.component
    # Otherwise, blame the first failed component that the entry's requests pass.
    reached = {*reach([start_of(entry)], model.losses.graph), *getattr(entry, "through", ())}
    return next(filter(reached.__contains__, end.failed), first)


def _split_by_budget(model: OutageModel, fates: SharedFate, work: int) -> tuple[list[Element], list[Element]]:
    """Return the losses whose cascades fit the budget, and the others. Both are empty if nothing can overload."""
    if not has_capacities(model):
        return [], []
    components = [
        component
        for component in model.losses.components
        if component.host is component and not isinstance(component, Outside)
    ]
    domains = dict.fromkeys(
        domain
        for component in components
        for domain in model.losses.shares(component)
        if isinstance(fates.of(domain), Domain)
    )
    # Domains and components whose load moves elsewhere are the likeliest to overload something, so try them first.
    elements: list[Element] = [*domains, *sorted(components, key=lambda component: not _moves_load(component))]
    max_losses = work // max(1, len(components))
    return elements[:max_losses], elements[max_losses:]


def _immediate_share(stop: Stops | None) -> float:
    """Return the share of requests that fails from the first moment of the loss, or else 0."""
    if stop is None:
        return 0.0
    lasts_whole_outage = stop.uncovered == 1
    return stop.share if lasts_whole_outage else 0.0


def _drop_pairs_with(stops_by_set: dict[_LossSet, list[Stops]], element: Element, entries: Container[Entry]) -> None:
    """Remove these entries from the pairs that contain the element, because the element alone stops them."""
    for elements in [pair for pair in stops_by_set if len(pair) > 1 and element in pair]:
        stops_by_set[elements] = [stop for stop in stops_by_set[elements] if stop.entry not in entries]
        if not stops_by_set[elements]:
            del stops_by_set[elements]


def _moves_load(component: Component) -> bool:
    """Return whether the component's load goes to another component while it is down."""
    if isinstance(component, Cache) or failover_targets(component):
        return True
    return any(len(edge.targets) > 1 or edge.fallbacks for edge in component.incoming)
