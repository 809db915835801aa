"""What a loss does to the flows of a run, who fails in turn, whom to call, and what to do first."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator
from typing import ClassVar, Literal

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.domains import LabelParts, label_parts
from archlint.analysis.cascades.cascade import Cascade, Loss, if_hanging
from archlint.analysis.cascades.loss import loses_instances
from archlint.analysis.cascades.occupancy import FullPool
from archlint.analysis.cascades.paths import SLIGHT
from archlint.analysis.operations.outage_timeline import Moment, Timeline, if_unrepaired, outage_after, timeline
from archlint.analysis.requests.paths import Entry
from archlint.analysis.unhandled_messages import Unhandled, unhandled_in
from archlint.analysis.values import Known
from archlint.plugin import show
from archlint.queries.assumed_loads import assumed_loads_behind
from archlint.queries.impact_flows import (
    FAILING,
    QUIET,
    STATES,
    ejection_text,
    flow_states,
    pool_text,
    worker_shortage_text,
)
from archlint.queries.impact_flows import AffectedFlow as AffectedFlow
from archlint.queries.impact_losses import LostMessages, idle_consumers, lost_messages
from archlint.queries.impact_messages import missed_completions
from archlint.queries.impact_notes import components_under_load, further_notes, key_notes
from archlint.queries.impact_overloads import incidental_overloads, overload_text, passing_overloads
from archlint.queries.impact_shortages import shortages
from archlint.queries.impact_steps import action_text, key_steps, ordered_actions
from archlint.queries.impact_timeline import Cause, Stage, causes, overall_state, stages
from archlint.queries.incident_response import cold_caches, containment_steps, owners
from archlint.queries.recovery.component import pause_steps
from archlint.queries.recovery.outage import has_runbook, outage_steps
from archlint.queries.trials import OverrideTrials
from archlint.system.elements import Client, Component, Consume, Job, given


class CascadingFailure(Struct, frozen=True):
    """A component hit by a cascading failure. `rejected` is the share of requests it can no longer serve."""

    JSON_KEYS: ClassVar[dict[str, str]] = {"rejected": "refused"}

    component: str
    cause: Literal["overload", "slots", "pool", "ejection"]
    demand: float
    capacity: float
    rejected: float
    reason: str
    _is_incidental: bool = False

    @property
    def is_incidental(self) -> bool:
        """Return whether only retries overload the component, and no failing flow needs it."""
        return self._is_incidental


class HitClient(Struct, frozen=True):
    """A client, and the share of its requests that fail."""

    client: str
    failing: float


class Impact(Struct, frozen=True):
    """The blast radius of a failure.

    `call` lists the teams that own the lost components or their dependents. `leave` says what must not be restarted
    now, and why. `flows` and `failed` describe the state after all automatic reactions. `timeline` covers the stages
    before and after that, and is empty if no flow changes state.

    `causes` lists what keeps flows down, and `jobs` lists the jobs that fail. `messages` covers unprocessed messages,
    earliest deadline first, and `lost_messages` covers those lost immediately. `idle_consumers` describes the consumers
    that receive nothing because their broker is down. `behind` names those that stop, or can't keep up.
    """

    lost: tuple[str, ...]
    slow: bool
    flows: tuple[AffectedFlow, ...]
    failed: tuple[CascadingFailure, ...]
    call: tuple[str, ...]
    first: tuple[str, ...]
    leave: tuple[str, ...]
    notes: tuple[str, ...]
    assumptions: tuple[str, ...] = ()
    clients: tuple[HitClient, ...] = ()
    timeline: tuple[Stage, ...] = ()
    causes: tuple[Cause, ...] = ()
    jobs: tuple[str, ...] = ()
    messages: tuple[Unhandled, ...] = ()
    lost_messages: tuple[LostMessages, ...] = ()
    idle_consumers: tuple[str, ...] = ()
    _contacts: tuple[str, ...] = ()
    _containment: tuple[str, ...] = ()
    _runbooks: tuple[str, ...] = ()
    _lost_labels: tuple[LabelParts, ...] = ()
    _key_steps: tuple[str, ...] = ()
    _key_notes: tuple[str, ...] = ()
    behind: tuple[str, ...] = ()
    _deadlines: tuple[tuple[float, str], ...] = ()
    _assumed_loads: tuple[str, ...] = ()
    _is_assumed: bool = False

    @property
    def assumed_loads(self) -> tuple[str, ...]:
        """Return in words the default rates that the result rests on."""
        return self._assumed_loads

    @property
    def is_assumed(self) -> bool:
        """Return whether flows only stay down because of a load that is assumed."""
        return self._is_assumed

    @property
    def key_failures(self) -> list[CascadingFailure]:
        """Return those of the `failed` components that a short report shows."""
        causes = {flow.path[-1] for flow in self.flows if flow.path}
        return [failed for failed in self.failed if not failed.is_incidental or failed.component in causes]

    @property
    def deadlines(self) -> tuple[tuple[float, str], ...]:
        """Return the `notes` on work that waits outside a topic for too long, each with its time in seconds."""
        return self._deadlines

    @property
    def key_steps(self) -> tuple[str, ...]:
        """Return the few steps of `first` that a short report shows."""
        return self._key_steps

    @property
    def key_notes(self) -> tuple[str, ...]:
        """Return the `notes` that a short report must show."""
        return self._key_notes

    @property
    def lost_labels(self) -> tuple[LabelParts, ...]:
        return self._lost_labels

    @property
    def contacts(self) -> dict[str, str]:
        """Return how to reach each team in `call`, or "" if that isn't declared."""
        return dict(zip(self.call, self._contacts, strict=True))

    @property
    def containment(self) -> tuple[str, ...]:
        """Return the steps in `first` that end or prevent a cascade."""
        return self._containment

    @property
    def runbooks(self) -> tuple[str, ...]:
        """Return the components whose runbook pages have more on the steps in `first`."""
        return self._runbooks

    @property
    def failing_at_any_time(self) -> list[AffectedFlow]:
        in_stages = (flow for stage in self.timeline for flow in stage.flows)
        return [flow for flow in (*self.flows, *in_stages) if flow.state in FAILING]

    @property
    def budgets_last(self) -> dict[str, float]:
        """Return the seconds that each failing flow's error budget lasts at its worst failure rate, shortest first."""
        times = ((flow.budget_lasts, flow.flow) for flow in self.failing_at_any_time if flow.budget_lasts is not None)
        shortest: dict[str, float] = {}
        for seconds, name in sorted(times, key=lambda time: time[0]):
            shortest.setdefault(name, seconds)
        return shortest


def impact(analyses: Analyses, loss: Loss, trials: OverrideTrials | None = None) -> Impact:
    """Return the effect of losing components and domains. Without `trials`, advice suggests no values."""
    analyses = analyses.with_default_load
    return _impact_of_timeline(analyses, loss, timeline(analyses.outages, loss), trials)


def _impact_of_timeline(analyses: Analyses, loss: Loss, outage: Timeline, trials: OverrideTrials | None) -> Impact:
    """Return the impact of a loss from its computed timeline."""
    cascade = outage.lasting
    if_calls_hang = if_hanging(analyses.outages, cascade)
    settled_states = flow_states(analyses, cascade, if_calls_hang)
    moments = [
        (moment, settled_states if moment.end is cascade else flow_states(analyses, moment.end, moment.end))
        for moment in outage.moments
    ]
    overall_states = _overall_states(analyses, settled_states, moments, outage)

    at_risk = any(flow.state == "at risk" or flow.risk for flow in settled_states.values())
    unhandled = unhandled_in(analyses, outage)
    stopped = _with_stopped_instances(analyses, loss, cascade)
    short = shortages(analyses, cascade)
    lagging = {element.consumer.label: short[element] for element in short if isinstance(element, Consume)}
    cause_by_component = dict(causes(analyses, cascade, settled_states))
    to_restore = [*cause_by_component, *_awaited_components(cascade, overall_states.values())]
    too_small = [given(element.component) for element in short]
    containment = tuple(containment_steps(analyses, cascade, if_calls_hang, trials, too_small, at_risk=at_risk))
    steps = outage_steps(analyses, outage, to_restore)
    with_steps = steps or dict.fromkeys(component.host for component in loss.components)
    actions = ordered_actions(outage, steps, _pauses(cascade, unhandled), containment, trials)

    noticed_by_users = (entry for entry, flow in overall_states.items() if flow.state not in QUIET)
    contacts = owners(analyses, cascade, [event.component for event in outage.events])
    explained = {flow.reason for entry, flow in settled_states.items() if overall_states[entry].state != "at risk"}
    lag_notes = [reason for reason in dict.fromkeys(lagging.values()) if reason not in explained]
    deadlines = () if unhandled else tuple(missed_completions(analyses, _waiting_flows(cascade, settled_states)))
    assumed_loads = assumed_loads_behind(analyses, components_under_load(analyses, outage, unhandled))
    always_shown = (*(text for _, text in deadlines), *key_notes(analyses, outage, assumed_loads))
    labels = _loss_labels(loss)
    changes = tuple(replace(stage, flows=_worst_first(stage.flows)) for stage in stages(moments))
    named_causes = {flow.path[-1] for stage in changes for flow in stage.flows if flow.path}
    passing = [f"At first, {text}" for text in passing_overloads(analyses, outage, named_causes)]
    return Impact(
        lost=tuple(map("".join, labels)),
        slow=loss.slow,
        flows=_worst_first(overall_states.values()),
        failed=tuple(_secondary_failures(analyses, cascade)),
        call=tuple(contacts),
        first=tuple(action_text([action]) for action in actions),
        leave=tuple(cold_caches(analyses, cascade, noticed_by_users)),
        notes=(*always_shown, *lag_notes, *passing, *further_notes(analyses, outage, unhandled)),
        clients=tuple(_failing_clients(analyses, cascade)),
        timeline=changes,
        causes=tuple(cause_by_component.values()),
        jobs=tuple(_failing_jobs(cascade)),
        messages=tuple(unhandled),
        lost_messages=() if loss.slow else tuple(lost_messages(stopped)),
        idle_consumers=tuple(idle_consumers(stopped, cascade.answers)),
        _lost_labels=labels,
        _contacts=tuple(contacts.values()),
        _containment=tuple(action.do for action in containment),
        _runbooks=tuple(component.label for component in with_steps if has_runbook(component)),
        _key_steps=key_steps(actions),
        _key_notes=always_shown,
        _deadlines=deadlines,
        behind=tuple(dict.fromkeys((*(messages.consumer for messages in unhandled), *lagging))),
        _assumed_loads=tuple(assumed_loads),
        _is_assumed=_any_fails(settled_states) and bool(cascade.failed) and _survives_declared_load(analyses, loss),
    )


def _any_fails(states: dict[Entry, AffectedFlow]) -> bool:
    return any(flow.state in FAILING for flow in states.values())


def _survives_declared_load(analyses: Analyses, loss: Loss) -> bool:
    """Return whether the analyses include default rates, and no flow stays down without these."""
    declared = analyses.without_default_load
    if declared is analyses:
        return False
    end = outage_after(declared.outages, loss)
    return not _any_fails(flow_states(declared, end, end))


def _waiting_flows(end: Cascade, states: dict[Entry, AffectedFlow]) -> set[str]:
    """Return the flows whose background work waits for a component that is down."""
    down = {component.label for component in end.answers.touched if end.answers.failing(component) >= 1}
    return {flow.flow for flow in states.values() if flow.state == "late" and not down.isdisjoint(flow.path[-1:])}


def _with_stopped_instances(analyses: Analyses, loss: Loss, end: Cascade) -> list[Component]:
    """Return the components that lose some or all of their instances, also with a failure domain."""
    in_domains = (part for part in end.answers.touched if loses_instances(analyses.outages, loss, part))
    return list(dict.fromkeys((*loss.components, *dict(loss.instances), *in_domains)))


def _overall_states(
    analyses: Analyses,
    settled_states: dict[Entry, AffectedFlow],
    moments: list[tuple[Moment, dict[Entry, AffectedFlow]]],
    course: Timeline,
) -> dict[Entry, AffectedFlow]:
    """Return each flow's state over the whole outage, up to the point where a person intervenes."""
    before_intervention = [(moment, by_entry) for moment, by_entry in moments if moment.by != "person"]
    uncertain = (event for event in course.events if event.automatic is None)
    unrepaired = {event: if_unrepaired(analyses.outages, course.lasting, event) for event in uncertain}
    states = {}
    for entry, flow in settled_states.items():
        in_doubt = [event for event, answers in unrepaired.items() if answers.failing(entry) > SLIGHT]
        states[entry] = overall_state(flow, [(moment, flows[entry]) for moment, flows in before_intervention], in_doubt)
    return states


def _pauses(end: Cascade, unhandled: list[Unhandled]) -> list[str]:
    """Return the steps that save messages while a whole component is down or slow."""
    lost = [component.label for component in (*end.loss.components, *end.answers.down_with_domains)]
    return [step.do for step in pause_steps(unhandled, lost)] if lost else []


def _awaited_components(end: Cascade, flows: Iterable[AffectedFlow]) -> list[Component]:
    """Return the lost components that make a flow late, or that it will soon fail without."""
    awaited = {flow.path[-1] for flow in flows if flow.state in ("late", "at risk") and flow.path}
    return [lost for lost in (*end.loss.components, *end.answers.down_with_domains) if lost.label in awaited]


def _worst_first(flows: Iterable[AffectedFlow]) -> tuple[AffectedFlow, ...]:
    return tuple(sorted(flows, key=lambda flow: (STATES.index(flow.state), -flow.failing)))


def impact_and_states(analyses: Analyses, loss: Loss, trials: OverrideTrials) -> tuple[Impact, dict[str, str]]:
    """Return the impact of a loss and the states of its components, computing the cascade only once."""
    analyses = analyses.with_default_load
    course = timeline(analyses.outages, loss)
    return _impact_of_timeline(analyses, loss, course, trials), _component_states(course.lasting)


def _component_states(end: Cascade) -> dict[str, str]:
    """Return "down", "failing" or "N% fail" for each affected component of a cascade, by label."""
    by_label = {}
    for component in end.answers.touched:
        failing = end.answers.failing(component)
        if end.answers.is_down(component):
            by_label[component.label] = "down"
        elif failing > SLIGHT:
            by_label[component.label] = "failing" if failing > 1 - SLIGHT else f"{100 * failing:.0f}% fail"
    return by_label


def _loss_labels(loss: Loss) -> tuple[LabelParts, ...]:
    """Return a label for each lost component, group of instances and domain."""
    domains = sorted(loss.domains, key=lambda domain: (domain.kind, domain.name))
    instances = ((f"{show(count, 'instances')} of ", component.label) for component, count in loss.instances)
    return (*map(label_parts, loss.components), *instances, *map(label_parts, domains))


def _secondary_failures(analyses: Analyses, cascade: Cascade) -> Iterator[CascadingFailure]:
    """Yield the components that the failure cascades to, by overload, a full pool, ejection or worker exhaustion.

    Calls that hang have an infinite demand, which is reported as the whole capacity.
    """
    incidental = incidental_overloads(analyses, cascade)
    for part, overload in cascade.overloaded.items():
        use = overload.final.use
        text = overload_text(overload, cascade.loss)
        yield CascadingFailure(
            part.label, "overload", use.load, use.capacity, overload.refused, text, _is_incidental=part in incidental
        )
    pools = (pool for pool in cascade.full_pools.values() if _stops_healthy_calls(pool, cascade))
    # Report a pooler once, even if several calls share it.
    for pool in {pool.server or pool.call: pool for pool in pools}.values():
        demand = pool.size if pool.demand == math.inf else pool.demand
        yield CascadingFailure(
            (pool.server or pool.call.caller).label, "pool", demand, pool.size, pool.refused, pool_text(pool)
        )
    for ejection in cascade.ejected.values():
        yield CascadingFailure(
            ejection.component.label,
            "ejection",
            demand=ejection.late,
            capacity=0.0,
            rejected=ejection.refused,
            reason=ejection_text(ejection),
        )
    for shortage in cascade.out_of_slots.values():
        demand = shortage.slots if shortage.waiting == math.inf else shortage.waiting
        yield CascadingFailure(
            shortage.component.label, "slots", demand, shortage.slots, shortage.refused, worker_shortage_text(shortage)
        )


def _stops_healthy_calls(pool: FullPool, cascade: Cascade) -> bool:
    """Return whether a full pool also serves a target that is not down. Otherwise it adds nothing new."""
    return any(not cascade.answers.is_down(target) for _, target in pool.routes)


def _failing_jobs(cascade: Cascade) -> Iterator[str]:
    """Yield the labels of the jobs whose runs fail although the jobs themselves are not down."""
    jobs = (part for part in cascade.answers.touched if isinstance(part, Job) and not cascade.answers.is_down(part))
    return (job.label for job in jobs if cascade.answers.failing(job) > SLIGHT)


def _failing_clients(analyses: Analyses, cascade: Cascade) -> Iterator[HitClient]:
    for part in cascade.answers.touched:
        if isinstance(part, Client) and (share := _failing_share_of_client(part, analyses, cascade)) > SLIGHT:
            yield HitClient(part.label, share)


def _failing_share_of_client(client: Client, analyses: Analyses, cascade: Cascade) -> float:
    """Return the share of a client's requests that fail, weighting its calls by rate if all rates are known."""
    answers = cascade.answers
    rates = {call: rate.value for call in client.calls if isinstance(rate := analyses.load.of_call(call), Known)}
    can_weight = len(rates) >= 2 and len(rates) >= len(client.calls) and sum(rates.values()) != 0
    if not can_weight:
        return answers.failing(client)
    success_shares = dict.fromkeys(rates, 1.0)
    for edge in client.outgoing:
        if edge.item not in success_shares or not edge.fails_requests:
            continue
        if providers := analyses.outages.losses.provider_components(edge):
            share_unanswered = answers.none_of(providers)
            success_shares[edge.item] *= 1 - share_unanswered
    failing = sum(rate * (1 - success_shares[call]) for call, rate in rates.items())
    return min(failing / sum(rates.values()), answers.failing(client))
