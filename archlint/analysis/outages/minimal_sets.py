"""Minimal sets of failures: which one or two losses stop a flow, and how much of the time they last.

The losses of one are those of `SingleFailures`: both follow the same requirements. A topic has the fate of its broker.
What two losses have in common is seldom stated, so their time has two ends: with independent failures, and with the
largest share of common causes that IEC 61508-6 knows. Which requests make a call with a `share` is not stated either:
what fails has two ends too.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache, partial
from typing import TYPE_CHECKING, TypeAlias

from archlint.analysis.failures.domains import Domain, host_of
from archlint.analysis.failures.element_availability import USUAL_COMMON_CAUSE
from archlint.analysis.failures.leaders import Led
from archlint.analysis.failures.losses import Node
from archlint.analysis.failures.parts import Brief, Copies, Own
from archlint.analysis.failures.survival import stand_ins
from archlint.analysis.formulas.graph import postorder
from archlint.analysis.formulas.reliability import redundant
from archlint.analysis.formulas.requirements import Requirements
from archlint.analysis.formulas.structure import all_stopped, any_stopped
from archlint.analysis.load.paths import alternatives, reach, share_of
from archlint.analysis.outages.cascade import Loss, cascade
from archlint.analysis.outages.workers import start_of
from archlint.records import dataclass, replace
from archlint.system.elements import Cache, Component, Flow, Outside, stated

if TYPE_CHECKING:
    from archlint.analysis.outages.cascade import Figures

Element: TypeAlias = Component | Domain

MOST_FOR_PAIRS = 250
"""Parts with alternatives, of one flow, up to which all pairs are tried."""

SHARES = 20_000
"""Components that are gone through for exact shares of requests; beyond it the widest path counts."""

RARE = 1e-9
"""A part of the time or of the requests that is as good as none."""

WORK = 6_000
"""Components that are gone through while cascades of single losses are followed."""


@dataclass(frozen=True, slots=True)
class Ends:
    """A share of time with independent failures, and with common causes; or a share of requests, least and most."""

    low: float
    high: float


@dataclass(frozen=True, slots=True)
class Stops:
    """That a flow stops, or a share of its requests at most; `by`: who fails in turn, where the load does it.

    `least`: the share that fails in any case, where it is smaller. `uncovered`: the part of the time of the loss in
    which no cached answer is left; None where the length of an outage is not stated.
    """

    entry: Flow | Component
    share: float
    by: Component | None = None
    least: float | None = None
    uncovered: float | None = 1.0


@dataclass(frozen=True, slots=True)
class FailureSet:
    """Losses that together stop flows, and none of them alone. `down`: None where an availability is not known."""

    elements: tuple[Element, ...]
    stops: tuple[Stops, ...]
    down: Ends | None


@dataclass(frozen=True, slots=True)
class FailureSets:
    """`without_pairs`: flows with too many parts to try all pairs. `followed`: whether all cascades were followed."""

    sets: tuple[FailureSet, ...]
    without_pairs: tuple[Flow | Component, ...]
    followed: bool


def failure_sets(figures: Figures, entries: Sequence[Flow | Component]) -> FailureSets:
    """All minimal sets of one and two losses that stop an entry."""
    found: dict[tuple[Element, ...], list[Stops]] = {}
    large = []
    fates = Fates(figures)
    longer_than = cache(partial(_longer_than, figures, fates))
    for entry in entries:
        stops, is_complete = _stops(figures, entry, fates, SHARES // len(entries), longer_than)
        if not is_complete:
            large.append(entry)
        for elements, stop in stops.items():
            found.setdefault(elements, []).append(stop)
    followed = _add_cascades(figures, entries, fates, found)
    sets = (FailureSet(elements, tuple(stops), _down(figures, elements, fates)) for elements, stops in found.items())
    return FailureSets(tuple(sets), tuple(large), followed)


def single_losses(figures: Figures, entry: Flow | Component, fates: Fates, work: int) -> dict[Element, float]:
    """What stops requests of the entry alone and at once, with the largest share of them."""
    singles, _ = _of_entry(figures, entry, fates, most=-1)
    return {element: ends.high for (element,), ends in _exact(figures, entry, singles, work)}


def single_losses_later(figures: Figures, entry: Flow | Component, fates: Fates, work: int) -> dict[Element, float]:
    """The same once all cached answers have expired; empty where the entry uses none."""
    ages, _ = _ages_below(figures, entry)
    return single_losses(_after(figures, ages[-1]), entry, fates, work) if ages else {}


def _stops(
    figures: Figures, entry: Flow | Component, fates: Fates, work: int, longer_than: Callable[..., float | None]
) -> tuple[dict[tuple[Element, ...], Stops], bool]:
    """What stops the entry at once, or when cached answers expire; and whether all pairs were tried.

    A large system is not solved for each `max_age`: a loss counts from the time at which requests first reach it.
    """
    found: dict[tuple[Element, ...], Stops] = {}
    is_complete = True
    ages, asked = _ages_below(figures, entry)
    is_large = len(ages) * len(asked) > work
    for age in (None, *(ages[-1:] if is_large else ages)):
        then = figures if age is None else _after(figures, age)
        singles, pairs = _of_entry(then, entry, fates)
        is_complete = is_complete and pairs is not None
        for elements, ends in _exact(then, entry, [*singles, *(pairs or ())], work):
            if elements in found and found[elements].share >= ends.high:
                continue
            since = max(ages[0], *(asked.get(one, 0.0) for one in elements)) if is_large and age is not None else age
            uncovered = 1.0 if since is None else longer_than(elements, since)
            stop = Stops(entry, ends.high, None, ends.low if ends.low < ends.high else None, uncovered)
            if uncovered is None or uncovered > RARE:
                found[elements] = _joined(found[elements], stop) if elements in found else stop
    return found, is_complete


def _joined(first: Stops, later: Stops) -> Stops:
    """Some requests fail early in an outage, and more of them later."""
    if first.uncovered is None or later.uncovered is None:
        return first
    lost = first.share * first.uncovered + (later.share - first.share) * later.uncovered
    return replace(later, uncovered=lost / later.share)


def _after(figures: Figures, seconds: float) -> Figures:
    return replace(figures, losses=figures.losses.after(seconds), without={})


def _ages_below(figures: Figures, entry: Flow | Component) -> tuple[list[float], dict[Element, float]]:
    """The `max_age` of the cached answers that requests of the entry may get, the smallest first.

    And for each element the seconds of an outage after which no cached answer stands between requests and it.
    """
    losses, (start, flow) = figures.losses, start_of(entry)
    ages: set[float] = set()
    asked: dict[Component, float] = {}
    waiting = {0.0: [start]} if losses.bridges else {}
    while waiting:
        now = min(waiting)
        for component in waiting[now]:
            if component in asked:
                continue
            asked[component] = now
            for edge in losses.ways.out_of(component, flow, entered=component is start):
                if (bridge := losses.bridges.get(edge)) is None:
                    waiting[now] += alternatives(edge)
                else:
                    ages.add(bridge.max_age)
                    waiting.setdefault(max(now, bridge.max_age), []).extend(bridge.others)
        del waiting[now]
    earliest = _with_domains(figures, {component: -seconds for component, seconds in asked.items()})
    return sorted(ages), {element: -seconds for element, seconds in earliest.items()}


def _longer_than(figures: Figures, fates: Fates, elements: Sequence[Element], seconds: float) -> float | None:
    """The part of their time together in which all of the elements have been down for longer than that."""
    each = [_one_longer_than(figures, element, fates, seconds) for element in elements]
    return 0.0 if 0 in each else None if None in each else math.prod(filter(None, each))


def _one_longer_than(figures: Figures, element: Element, fates: Fates, seconds: float) -> float | None:
    """A component fails itself, and with the domains that hold nothing else: each for its own time."""
    if isinstance(element, Domain) and figures.parts.figure_of_domain(element) is None:
        return None
    domains = () if isinstance(element, Domain) else _domains_of_its_own(figures, element, fates)
    weighted = []
    for one in (element, *domains):
        brief = figures.parts.figure_of_whole(Brief(one if isinstance(one, Domain) else Own(one), 0.0, seconds))
        if brief is None or brief.missing:
            return None
        down = time_lost(figures, one)
        weighted.append((0.0 if down is None else down.low, 1.0 - brief.usual))
    total = math.fsum(down for down, _ in weighted)
    return math.fsum(down * part for down, part in weighted) / total if total else weighted[0][1]


def overloading(figures: Figures, entries: Sequence[Flow], fates: Fates) -> Iterator[tuple[Element, Stops]]:
    """Single losses that overload what is left, with the flows that they stop."""
    found: dict[tuple[Element, ...], list[Stops]] = {}
    _add_cascades(figures, entries, fates, found, WORK // 10)
    return ((element, stop) for (element,), stops in found.items() for stop in stops)


_Shares: TypeAlias = list[tuple[tuple[Element, ...], float]]


def loss_of(elements: Sequence[Element]) -> Loss:
    components = tuple(one for one in elements if isinstance(one, Component))
    return Loss(components, frozenset(one for one in elements if isinstance(one, Domain)))


def failing_without(figures: Figures, entry: Flow | Component, elements: Sequence[Element]) -> float:
    """The share of requests that need one of the elements, whatever the survivors can serve."""
    loss = loss_of(elements)
    if loss not in figures.without:
        figures.without[loss] = cascade(figures, loss, follow=False).answers
    return figures.without[loss].failing(entry)


def _exact(
    figures: Figures, entry: Flow | Component, sets: _Shares, work: int
) -> list[tuple[tuple[Element, ...], Ends]]:
    """Where only some requests make a call, the widest path is not the share that fails."""
    reached = {} if len(sets) ** 2 > work else reach([start_of(entry)], figures.losses.ways)
    if all(share_of(edge, None) >= 1 for component in reached for edge in component.outgoing):
        return [(elements, Ends(share, share)) for elements, share in sets]
    shares = ((elements, failing_between(figures, entry, elements)) for elements, _ in sets)
    return [(elements, ends) for elements, ends in shares if ends.high > 0]


def failing_between(figures: Figures, entry: Flow | Component, elements: Sequence[Element]) -> Ends:
    """The share of requests that need one of the elements: if the same make all calls with a `share`, if others do."""
    usual = failing_without(figures, entry, elements)
    if not 0 < usual < 1:
        return Ends(usual, usual)
    answers, (start, flow) = figures.without[loss_of(elements)], start_of(entry)

    def needs(component: Component) -> Iterator[tuple[tuple[Component, ...], float]]:
        for edge in figures.losses.ways.out_of(component, flow, entered=component is start):
            able = tuple(one.of if isinstance(one, Led) else one for one in figures.losses.able(edge))
            if all(one in answers.touched for one in able):
                yield able, min(1.0, share_of(edge, flow if component is start else None))

    stopped: dict[Component, dict[None, tuple[float, float]]] = {}
    for one in postorder([start], lambda component: (other for able, _ in needs(component) for other in able)):
        each = (any_stopped([stopped.get(other, {}) for other in able], share) for able, share in needs(one))
        is_gone = answers.is_down(one) and answers.failing(one) >= 1
        stopped[one] = {None: (1.0, 1.0)} if is_gone else all_stopped(each)
    least, most = stopped[start].get(None, (usual, usual))
    return Ends(usual, usual) if most - least < RARE else Ends(min(least, usual), max(most, usual))


class Fates:
    """What is always lost together is one: a topic and its broker, a provider and the only component that it runs.

    A zone with a stated availability keeps its name: the manifest tells its failures apart.
    """

    def __init__(self, figures: Figures) -> None:
        held: dict[Domain, list[Component]] = {}
        for component in figures.losses.components:
            if host_of(component) is component:
                for domain in figures.losses.shares(component):
                    held.setdefault(domain, []).append(component)
        self._only = {
            domain: found[0]
            for domain, found in held.items()
            if len(found) == 1 and domain.kind != "region" and figures.losses.topologies.availability(domain) is None
        }
        self._losses = figures.losses

    def of(self, element: Element) -> Element:
        if isinstance(element, Component):
            return host_of(element)
        only = self._only.get(element)
        return only if only is not None and self._losses.shares(only)[element].whole else element


def _of_entry(
    figures: Figures, entry: Flow | Component, fates: Fates, most: int = MOST_FOR_PAIRS
) -> tuple[_Shares, _Shares | None]:
    """The single losses, and the pairs (None where there are too many)."""
    losses = figures.losses
    start, flow = start_of(entry)
    reached = reach([(one, flow) for one in (start, *(flow.through if flow else ()))], losses.ways)
    requirements = losses.requirements_of(flow) if flow is not None else losses.requirements
    shares = _with_domains(figures, {component: way.share for component, way in reached.items()})
    for component in reached:
        for other in _others_below(requirements, component):
            shares.setdefault(other, shares[component])
    candidates: list[Node] = list(shares)
    critical = dict.fromkeys([start, *requirements.critical_elements(entry, candidates)])
    singles = {fates.of(node): shares[node] for node in critical if isinstance(node, Component | Domain)}
    spare = _with_alternatives(requirements, entry) if most >= 0 else ()
    rest = [node for node in spare if node in shares and fates.of(node) not in singles]
    if len(rest) > most:
        return [((one,), share) for one, share in singles.items()], None
    pairs: dict[tuple[Element, ...], float] = {}
    for first, second in requirements.critical_pairs(entry, rest) if len(rest) > 1 else ():
        if isinstance(first, Component | Domain) and isinstance(second, Component | Domain):
            pair = tuple(sorted({fates.of(first), fates.of(second)}, key=lambda one: one.label))
            if len(pair) > 1:
                pairs.setdefault(pair, min(shares[first], shares[second]))
    for domains, share in _pairs_of_domains(figures, reached, singles):
        pairs.setdefault(domains, share)
    return [((one,), share) for one, share in singles.items()], list(pairs.items())


def _with_domains(figures: Figures, values: Mapping[Component, float]) -> dict[Element, float]:
    """Each domain gets the largest value of what it holds."""
    found: dict[Element, float] = {}
    largest: dict[int, float] = {}  # components in the same places have one mapping
    for component, value in values.items():
        found[component], places = value, figures.losses.shares(component)
        if value > largest.get(id(places), -math.inf):
            largest[id(places)] = value
            found.update({domain: max(value, found.get(domain, value)) for domain in places})
    return found


def _others_below(requirements: Requirements[Node], component: Component) -> Iterator[Component]:
    """What the structure names besides what requests reach: what takes over, a store behind a cache."""
    for group in requirements.groups(component):
        yield from (node for node in group.alternatives if isinstance(node, Component))


def _with_alternatives(requirements: Requirements[Node], entry: Node) -> list[Node]:
    """All below the groups that have a spare alternative: only these matter in pairs."""
    found: dict[Node, None] = {}
    seen, waiting = {entry: None}, [entry]
    for node in waiting:
        for group in requirements.groups(node):
            for other in group.alternatives:
                if group.spare or node in found:
                    if other not in found:
                        found[other] = None
                        waiting.append(other)
                elif other not in seen:
                    seen[other] = None
                    waiting.append(other)
    return list(found)


def _pairs_of_domains(
    figures: Figures, reached: Iterable[Component], singles: dict[Element, float]
) -> Iterator[tuple[tuple[Element, ...], float]]:
    """Two domains that together leave too few copies of a component without which the flow stops."""
    for component in reached:
        if component not in singles:
            continue
        for first, second in figures.parts.fatal_pairs(component):
            if first not in singles and second not in singles:
                yield (first, second), singles[component]


def _add_cascades(
    figures: Figures,
    entries: Sequence[Flow | Component],
    fates: Fates,
    found: dict[tuple[Element, ...], list[Stops]],
    work: int = WORK,
) -> bool:
    """The single losses that stop a flow by the load that they move; whether all were followed."""
    components = [one for one in figures.losses.components if host_of(one) is one and not isinstance(one, Outside)]
    domains = dict.fromkeys(
        domain for one in components for domain in figures.losses.shares(one) if isinstance(fates.of(domain), Domain)
    )
    elements: list[Element] = [*domains, *sorted(components, key=lambda one: not _moves_load(one))]
    room = work // max(1, len(components))
    for element in elements[:room]:
        end = cascade(figures, loss_of((element,)))
        if not end.overloaded:
            continue
        stops = {stop.entry: stop for stop in found.get((element,), ())}
        by = next(iter(end.overloaded))
        for entry in entries:
            share = end.answers.failing(entry)
            if share > _at_once(stops.get(entry)) + 1e-6:
                stops[entry] = Stops(entry, share, by)
                found[(element,)] = list(stops.values())
                _drop_larger(found, element, entry)
    return len(elements) <= room


def _at_once(stop: Stops | None) -> float:
    return stop.share if stop is not None and stop.uncovered == 1 else 0.0


def _drop_larger(found: dict[tuple[Element, ...], list[Stops]], element: Element, entry: Flow | Component) -> None:
    for elements in [pair for pair in found if len(pair) > 1 and element in pair]:
        found[elements] = [stop for stop in found[elements] if stop.entry is not entry]
        if not found[elements]:
            del found[elements]


def _moves_load(component: Component) -> bool:
    """Whether something else is asked while the component is down."""
    if isinstance(component, Cache) or stand_ins(component):
        return True
    return any(len(edge.targets) > 1 or edge.stand_ins for edge in component.incoming)


def _down(figures: Figures, elements: tuple[Element, ...], fates: Fates) -> Ends | None:
    """The share of time in which all of the elements are lost together."""
    each = [_with_its_domains(figures, element, fates) for element in elements]
    if any(one is None for one in each):
        return None
    known = [one for one in each if one is not None]
    if len(known) == 1:
        return known[0]
    cause = stated_common_cause(figures, elements)
    low, high = ([getattr(one, end) for one in known] for end in ("low", "high"))
    return Ends(all_lost(low, cause or 0.0), all_lost(high, USUAL_COMMON_CAUSE if cause is None else cause))


def all_lost(times: Sequence[float], common_cause: float) -> float:
    """The share of time without any of several parts, by the beta-factor model."""
    return common_cause * min(times) + math.prod((1 - common_cause) * time for time in times)


def stated_common_cause(figures: Figures, elements: Sequence[Element]) -> float | None:
    """The largest that the components state; of domains, those spread over them. None unless all of them state one."""
    losses = figures.losses
    components = [one for one in elements if isinstance(one, Component)] or (
        host_of(one) for one in losses.components if all(domain in losses.shares(one) for domain in elements)
    )
    found = []
    for component in components:
        if (cause := stated(component.spec, "common_cause")) is None:
            return None
        found.append(float(cause))
    return max(found, default=None)


def _with_its_domains(figures: Figures, element: Element, fates: Fates) -> Ends | None:
    """A component also fails with the domains that hold nothing else."""
    found = time_lost(figures, element)
    if found is None or isinstance(element, Domain):
        return found
    around = map(figures.parts.figure_of_domain, _domains_of_its_own(figures, element, fates))
    up = math.prod(figure.usual for figure in around if figure is not None)
    return Ends(1 - (1 - found.low) * up, 1 - (1 - found.high) * up)


def _domains_of_its_own(figures: Figures, component: Component, fates: Fates) -> list[Domain]:
    """Those with a figure."""
    alone = (domain for domain in figures.parts.domains_beside(component) if fates.of(domain) is component)
    return [domain for domain in alone if figures.parts.figure_of_domain(domain) is not None]


def time_lost(figures: Figures, element: Element) -> Ends | None:
    """The share of time in which the element itself is down; None where that is not known."""
    if isinstance(element, Domain):
        figure = figures.parts.figure_of_domain(element)
        return None if figure is None else Ends(1 - figure.usual, 1 - figure.usual)
    part = figures.parts.of(Own(element))
    if (figure := figures.parts.figure_of_whole(Own(element))) is not None:
        return None if figure.basis == "unknown" else Ends(1 - figure.usual, 1 - figure.usual)
    if not isinstance(part, Copies):
        return None
    needed, copies, each = part.placement.needed, part.placement.copies, part.copy.usual
    causes = (0.0, USUAL_COMMON_CAUSE) if part.common.basis == "default" else (1.0 - part.common.usual,) * 2
    low, high = sorted(1.0 - redundant(needed, copies, each, cause) * part.takeover.usual for cause in causes)
    return Ends(low, high)
