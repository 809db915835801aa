"""What a loss does to the flows of a run, who fails in turn, whom to call, and what to do first."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator
from functools import cache
from typing import Literal, TypeAlias

from archlint.analysis.analyses import Analyses
from archlint.analysis.failures.downtime import YEAR, Budget
from archlint.analysis.failures.leaders import Led
from archlint.analysis.load.paths import Entry, entries_of_draft, reach
from archlint.analysis.outages.answers import Answers
from archlint.analysis.outages.cascade import Cascade, Loss, OutOfSlots, answers_after, cascade, delays_of, if_hanging
from archlint.analysis.outages.delays import NO_WAIT
from archlint.analysis.outages.expiry import Expired, in_time
from archlint.analysis.outages.minimal_sets import FailureSet, failing_between, failure_sets
from archlint.analysis.outages.transitions import running_short
from archlint.analysis.outages.workers import consumers_behind, edges_of, start_of
from archlint.analysis.values import Known
from archlint.plugin import show
from archlint.queries.impact_notes import notes, of_overload
from archlint.queries.response import cold_caches, first_steps, owners
from archlint.records import dataclass
from archlint.system.elements import Call, Client, Component, Element, Flow, Publish, Topic, stated

State: TypeAlias = Literal["down", "partly down", "at risk", "degraded", "slower", "late", "untouched"]
STATES: tuple[State, ...] = ("down", "partly down", "at risk", "degraded", "slower", "late", "untouched")
"""The worst first."""

QUIET = ("late", "untouched")
"""States in which users notice nothing yet."""

SLIGHT = 1e-6
"""Shares of requests below it are rounding."""


@dataclass(frozen=True, slots=True)
class Affected:
    """A flow after the loss. Shares are of its requests, `rate` is per second at peak, times are in seconds.

    `path`: the components from the entry to what stops answering. `budget_used`: error budget that an hour uses.
    `failing` takes calls with a `share` as independent; `at_most` fail if different requests make them.
    """

    flow: str
    state: State
    failing: float
    reduced: float
    rate: float | None
    path: tuple[str, ...]
    reason: str
    budget_used: float | None
    budget_gone: float | None
    at_most: float


@dataclass(frozen=True, slots=True)
class Failed:
    """A component that fails in turn: `refused` is the share of requests that it no longer answers."""

    component: str
    cause: Literal["overload", "slots"]
    demand: float
    capacity: float
    refused: float
    reason: str


@dataclass(frozen=True, slots=True)
class HitClient:
    """A client, and the share of its requests that fail."""

    client: str
    failing: float


@dataclass(frozen=True, slots=True)
class Impact:
    """`call`: teams that own what is lost, or what needs it. `leave`: what must not be restarted now, and why."""

    lost: tuple[str, ...]
    slow: bool
    flows: tuple[Affected, ...]
    failed: tuple[Failed, ...]
    call: tuple[str, ...]
    first: tuple[str, ...]
    leave: tuple[str, ...]
    notes: tuple[str, ...]
    assumptions: tuple[str, ...] = ()
    clients: tuple[HitClient, ...] = ()


def impact(analyses: Analyses, loss: Loss) -> Impact:
    """What the loss of components and domains does."""
    return _impact(analyses, cascade(analyses.outages, loss))


def _impact(analyses: Analyses, found: Cascade) -> Impact:
    loss = found.loss
    waiting = if_hanging(analyses.outages, found)
    view = _View(analyses, found, waiting)
    seen = {entry: view.of(entry) for entry in entries(analyses)}
    flows = sorted(seen.values(), key=lambda one: (STATES.index(one.state), -one.failing))
    failed = tuple(_failed(found))
    return Impact(
        lost=labels(loss),
        slow=loss.slow,
        flows=tuple(flows),
        failed=failed,
        call=tuple(owners(analyses, found)),
        first=tuple(first_steps(analyses, found, waiting, at_risk=any(one.state == "at risk" for one in flows))),
        leave=tuple(cold_caches(analyses, found, (entry for entry, one in seen.items() if one.state not in QUIET))),
        notes=tuple(notes(analyses, found)),
        clients=tuple(_clients(found)),
    )


def states(analyses: Analyses, loss: Loss) -> dict[str, str]:
    """What becomes of each component that a loss touches: it is down, or some or all of its answers fail."""
    return _states(cascade(analyses.outages, loss))


def impact_and_states(analyses: Analyses, loss: Loss) -> tuple[Impact, dict[str, str]]:
    """Both of one cascade."""
    found = cascade(analyses.outages, loss)
    return _impact(analyses, found), _states(found)


def _states(end: Cascade) -> dict[str, str]:
    found = {}
    for component in end.answers.touched:
        failing = end.answers.failing(component)
        if end.answers.is_down(component):
            found[component.label] = "down"
        elif failing > SLIGHT:
            found[component.label] = "failing" if failing > 1 - SLIGHT else f"{100 * failing:.0f}% fail"
    return found


def entries(analyses: Analyses) -> list[Flow | Component]:
    """The flows of all systems; where a system has none, the components that users enter."""
    found: list[Flow | Component] = []
    for system in analyses.systems.values():
        flows = [flow for flow in system.flows.values() if flow.entry is not None]
        found.extend(flows or entries_of_draft(system))
    return found


def labels(loss: Loss) -> tuple[str, ...]:
    domains = sorted(loss.domains, key=lambda domain: (domain.kind, domain.name))
    return (*(one.label for one in loss.components), *(domain.label for domain in domains))


class _View:
    """The end of a cascade as the users of each flow see it."""

    def __init__(self, analyses: Analyses, found: Cascade, waiting: Cascade) -> None:
        self._analyses = analyses
        self._found = found
        self._waiting = waiting
        figures = analyses.outages
        self._short = {one.element: one for one in running_short(figures, found, analyses.latencies)}
        able, self._full = figures.losses.able, found.answers
        if any(able(edge, fully=True) != able(edge) for one in found.answers.touched for edge in one.incoming):
            self._full = answers_after(figures, found.loss, found.refused, fully=True)

    def of(self, entry: Flow | Component) -> Affected:
        answers, full, expired = self._found.answers, self._full, list[Expired]()
        if self._found.loss.slow and start_of(entry)[0] in answers.callers:
            timely, expired = in_time(self._analyses.outages, self._found, entry)
            if expired:  # else the answers that all flows share are the same
                answers, (full, _) = timely, in_time(self._analyses.outages, self._found, entry, fully=True)
        failing = answers.failing(entry)
        reduced = full.failing(entry) if failing < 1 else 1.0
        state, path, reason = self._state(entry, failing, reduced, self._waiting.answers.failing(entry))
        if failing > self._found.answers.failing(entry) + SLIGHT:
            path, reason = _names(self._slowest(entry)[1]), _of_expiry(expired[0])
        budget = Budget.of_flow(entry) if isinstance(entry, Flow) else None
        rate = _rate(self._analyses, entry)
        allowed = None if budget is None else budget.in_window
        return Affected(
            flow=entry.label,
            state=state,
            failing=failing,
            reduced=max(0.0, reduced - failing),
            rate=rate,
            path=path,
            reason=reason,
            budget_used=None if budget is None else 3600 * failing,
            budget_gone=None if allowed is None or failing <= SLIGHT else allowed / failing,
            at_most=self._at_most(entry, failing),
        )

    def _at_most(self, entry: Flow | Component, failing: float) -> float:
        if not SLIGHT < failing < 1 - SLIGHT:
            return failing
        down = (one for one, share in self._found.refused.items() if share >= 1)
        return max(failing, failing_between(self._analyses.outages, entry, (*down, *self._found.loss.domains)).high)

    def _state(
        self, entry: Flow | Component, failing: float, reduced: float, at_risk: float
    ) -> tuple[State, tuple[str, ...], str]:
        answers = self._found.answers
        if failing > SLIGHT:
            path = _path(self._analyses, entry, answers)
            return (
                ("down" if failing > 1 - SLIGHT else "partly down"),
                _names(_to_cause(path, self._found)),
                self._why(path),
            )
        if at_risk > failing + SLIGHT:
            path = _path(self._analyses, entry, self._waiting.answers)
            held = next((self._waiting.out_of_slots[one] for one in path if one in self._waiting.out_of_slots), None)
            return "at risk", _names(path), "" if held is None else f"if they hang, {_of_slots(held)}"
        short = sorted(self._shortages(entry), key=lambda one: STATES.index(one[0]))
        if short and short[0][0] == "at risk":
            return short[0]
        if reduced > SLIGHT:
            return "degraded", _names(_path(self._analyses, entry, self._full, fully=True)), "answers are reduced"
        if self._found.loss.slow:
            seconds, path = self._slowest(entry)
            if len(path) > 1 and answers.is_down(path[-1]):
                wait = f" up to {show(seconds, 's')}" if seconds else ""
                return "slower", _names(path), f"requests wait{wait} for {path[-1].label}"
        covered = _covered(self._analyses, entry, answers)
        if covered is not None:
            return "slower", (covered[0].label, covered[1].label), f"{covered[1].label} is asked instead"
        return _of_messages(self._analyses, entry, answers) or (short[0] if short else ("untouched", (), ""))

    def _shortages(self, entry: Entry) -> Iterator[tuple[State, tuple[str, ...], str]]:
        """What LAW027 reports, as far as the flow uses it."""
        if not self._short:
            return
        ways, start = self._analyses.outages.losses.ways, start_of(entry)
        needed, used = reach([start], ways), list[Element]([start[0]])
        for edge in edges_of(entry, ways):
            used += (edge.item, *edge.targets, *(one for to in edge.targets for one in getattr(to, "consumers", ())))
        for one in (self._short[element] for element in used if element in self._short):
            service, share = one.element.component, show(one.used(without_a_zone=True), "fraction")
            assert service is not None
            waits = one.resource == "consumers" or service not in needed
            yield (
                "late" if waits else "at risk",
                (service.label,),
                f"{service.label} needs {share} of its {one.resource} at peak",
            )

    def _slowest(self, entry: Entry) -> tuple[float, list[Component]]:
        """The longest wait of a request, and the way to what it waits for."""
        start, flow = start_of(entry)
        delays, path = delays_of(self._analyses.outages, self._found.answers, flow), [start]
        while calls := [call for call, _ in delays.calls(path[-1]) if call.targets[0] not in path]:
            path.append(max(calls, key=lambda call: (max(delays.of_call[call]), delays.hangs(call))).targets[0])
        return max(delays.of_component.get(start, NO_WAIT)), path

    def _why(self, path: list[Component]) -> str:
        last = path[-1] if path else None
        over = None if last is None else self._found.overloaded.get(last)
        if over is not None:
            return of_overload(over.component, over.use.load, over.use.capacity)
        held = None if last is None else self._found.out_of_slots.get(last)
        return "" if held is None else _of_slots(held)


def _rate(analyses: Analyses, entry: Flow | Component) -> float | None:
    if isinstance(entry, Flow):
        return None if entry.spec.peak is None else float(entry.spec.peak)
    load = analyses.load.requests(entry)
    return load.value if isinstance(load, Known) else None


def _names(path: Iterable[Component]) -> tuple[str, ...]:
    return tuple(one.label for one in path)


def _out_of(
    analyses: Analyses, component: Component, entry: Flow | Component, *, fully: bool = False
) -> Iterator[tuple[Component, ...]]:
    """What can do the work of each edge that a request may take; `fully`: so that the answer is not reduced."""
    losses, flow = analyses.outages.losses, entry if isinstance(entry, Flow) else None
    start = entry.entry if isinstance(entry, Flow) else entry
    for edge in losses.ways.out_of(component, flow, entered=component is start):
        able = tuple(one.of if isinstance(one, Led) else one for one in losses.able(edge, fully=fully))
        if able:
            yield able


def _path(analyses: Analyses, entry: Flow | Component, answers: Answers, *, fully: bool = False) -> list[Component]:
    """From the entry to the component that does not answer, by what every step cannot do without."""
    before = (one for one in getattr(entry, "through", ()) if answers.failing(one) > SLIGHT)
    component: Component | None = next(before, start_of(entry)[0])
    path: list[Component] = []
    while component is not None and component not in path:
        path.append(component)
        if answers.is_down(component):
            break
        failing = [
            (answers.none_of(able), -position, able[0])
            for position, able in enumerate(_out_of(analyses, component, entry, fully=fully))
            if able[0] not in path
        ]
        worst = max(failing, default=(0.0, 0, None), key=lambda row: row[:2])
        component = worst[2] if worst[0] > SLIGHT else None
    return path


def _to_cause(path: list[Component], end: Cascade) -> list[Component]:
    """From a service without slots on to what it waits for."""
    path = list(path)
    while (held := end.out_of_slots.get(path[-1])) is not None and held.calls[0].targets[0] not in path:
        path.append(held.calls[0].targets[0])
    return path


def _covered(analyses: Analyses, entry: Flow | Component, answers: Answers) -> tuple[Component, Component] | None:
    """A component on the path that does not answer, and the one that is asked instead."""
    start = entry.entry if isinstance(entry, Flow) else entry
    seen = {start: None}
    for component in (waiting := [start]):
        if component is None or component not in answers.touched:
            continue
        for able in _out_of(analyses, component, entry, fully=True):
            if answers.failing(able[0]) > SLIGHT and len(able) > 1:
                return able[0], next((one for one in able[1:] if answers.failing(one) < 1 - SLIGHT), able[1])
            new = [one for one in able if one not in seen]
            seen.update(dict.fromkeys(new))
            waiting.extend(new)
    return None


def _of_messages(analyses: Analyses, entry: Entry, answers: Answers) -> tuple[State, tuple[str, ...], str] | None:
    """Where work stops that the flow leaves for later."""
    if not any(
        isinstance(one, Topic) or getattr(one, "consumes", ()) or one is start_of(entry)[0] for one in answers.callers
    ):
        return None
    for edge in edges_of(entry, analyses.outages.losses.ways):
        item, target = edge.item, edge.targets[0]
        queued = isinstance(item, Call) and stated(item.spec, "fallback.use") == "queue"
        if (queued or isinstance(item, Publish)) and answers.none_of(edge.targets) > SLIGHT:
            path = _names((edge.source, target))
            if isinstance(item, Publish) and item.spec.on_failure == "drop":
                return "degraded", path, f"{edge.source.label} drops its messages to {target.label}"
            return "late", path, f"messages wait in {edge.source.label} for {target.label}"
        for consumer in consumers_behind(edge):
            if answers.failing(consumer) > SLIGHT:
                path = _names((edge.source, target, *_path(analyses, consumer, answers)))
                return "late", path, f"messages wait for {consumer.label}"
    return None


def _of_expiry(one: Expired) -> str:
    if one.limit is None or one.takes == math.inf:
        return f"{one.component.label} waits forever"
    who = "clients wait" if one.call is None else f"{one.call.caller.label} waits"
    return f"{one.component.label} answers after {show(one.takes, 's')}, {who} {show(one.limit, 's')}"


def _failed(found: Cascade) -> Iterator[Failed]:
    for over in found.overloaded.values():
        use = over.use
        text = of_overload(over.component, use.load, use.capacity)
        yield Failed(over.component.label, "overload", use.load, use.capacity, over.refused, text)
    for held in found.out_of_slots.values():
        demand = held.slots if held.waiting == math.inf else held.waiting
        yield Failed(held.component.label, "slots", demand, held.slots, 1.0, _of_slots(held))


def _of_slots(held: OutOfSlots) -> str:
    """Whose calls wait, and where there is no room for them."""
    called = " and ".join(dict.fromkeys(call.called for call in held.calls))
    if held.waiting == math.inf:
        return f"calls to {called} never end, and hold all {show(held.slots, 'slots')} of {held.component.label}"
    return f"calls to {called} need {show(held.waiting, 'slots')}; {held.component.label} has {show(held.slots)}"


def _clients(found: Cascade) -> Iterator[HitClient]:
    for one in found.answers.touched:
        if isinstance(one, Client) and found.answers.failing(one) > SLIGHT:
            yield HitClient(one.label, found.answers.failing(one))


@dataclass(frozen=True, slots=True)
class Stopped:
    """A flow that a set of failures stops; `failing` is the largest share of its requests that may fail.

    `at_least`: the share that fails in any case, where calls with a `share` make it smaller.
    """

    flow: str
    failing: float
    by_load_on: str | None
    at_least: float | None = None


@dataclass(frozen=True, slots=True)
class RankedSet:
    """Failures that together stop flows. Seconds a year: with independent failures, and with common causes.

    `budget`: the same as shares of the error budget of the flow that loses most; None without an objective.
    """

    lost: tuple[str, ...]
    flows: tuple[Stopped, ...]
    down: tuple[float, float] | None
    budget: tuple[float, float] | None


@dataclass(frozen=True, slots=True)
class Ranking:
    """Every minimal set of one and two failures, the most expected error budget first."""

    sets: tuple[RankedSet, ...]
    notes: tuple[str, ...]
    assumptions: tuple[str, ...] = ()


def ranking(analyses: Analyses, of: Flow | Component | None = None) -> Ranking:
    """What stops flows; with `of` only that flow."""
    found = failure_sets(analyses.outages, entries(analyses) if of is None else [of])
    budget_of = cache(Budget.of_flow)
    sets = sorted((_ranked(one, budget_of) for one in found.sets), key=_order)
    remarks = [f"{entry.label} has too many alternatives to try all pairs" for entry in found.without_pairs]
    if any(stop.uncovered != 1 for one in found.sets for stop in one.stops):
        remarks.append("behind a cached answer, only the time after its `max_age` counts")
    if not found.followed:
        remarks.append("the system is large: the load that a loss moves was followed for zones, hosts and caches first")
    return Ranking(tuple(sets), tuple(remarks))


def _order(one: RankedSet) -> tuple[float, float, int, tuple[str, ...]]:
    """Without a figure after those with one, single failures first."""
    budget, down = one.budget or (-1.0, -1.0), one.down or (-1.0, -1.0)
    return -budget[0], -down[0], len(one.lost), one.lost


def _ranked(found: FailureSet, budget_of: Callable[[Flow], Budget | None]) -> RankedSet:
    down = None if found.down is None else (found.down.low * YEAR, found.down.high * YEAR)
    spent = []
    for stop in found.stops:
        budget = budget_of(stop.entry) if isinstance(stop.entry, Flow) else None
        if budget is not None and budget.in_year and down is not None and stop.uncovered is not None:
            least, part = stop.share if stop.least is None else stop.least, stop.uncovered / budget.in_year
            spent.append((down[0] * least * part, down[1] * stop.share * part))
    flows = (Stopped(s.entry.label, s.share, None if s.by is None else s.by.label, s.least) for s in found.stops)
    felt = max((stop.uncovered for stop in found.stops if stop.uncovered is not None), default=None)
    return RankedSet(
        lost=tuple(one.label for one in found.elements),
        flows=tuple(flows),
        down=None if down is None or felt is None else (down[0] * felt, down[1] * felt),
        budget=max(spent, default=None),
    )
