"""Follows requests to all the work that they start: over calls, topics and consumers."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from archlint.analysis.memo import once
from archlint.analysis.requests.links import stated_links_from
from archlint.analysis.requests.units import ANY_ORIGIN, Step, Unit, first_unit, units_at, units_of
from archlint.system.elements import Call, Caller, Component, Consume, Element, Flow, Topic, Transaction, given


class ReachedWork(NamedTuple):
    """A part of the work that `cause` starts. `is_later` means that no request waits for it."""

    cause: Element
    is_later: bool


def work_started_by(starts: Iterable[tuple[Element, Component]]) -> dict[Element, ReachedWork]:
    """Return the components, calls, publishes and consumes that work reaches, each with its nearest cause.

    Each start is a cause, such as a flow, and the component that gets its requests. Timers and calls that may be left
    out are no part of the work, nor is what a best-effort component does with work that others send.
    """
    start_units: list[tuple[Element, Unit]] = []
    for cause, entry in starts:
        # A component that is its own cause also needs the messages that it consumes.
        entry_units = units_at(entry) if cause is entry else [first_unit(entry)]
        start_units += [(cause, unit) for unit in entry_units]
    if not start_units:
        return {}
    _, any_unit = start_units[0]
    units = units_of(any_unit.component.system)
    entries = {unit.component for cause, unit in start_units if isinstance(cause, Flow)}
    at_unit: dict[Unit, ReachedWork] = {}
    work: dict[Element, ReachedWork] = {}

    def arrive(unit: Unit, reached: ReachedWork) -> None:
        """Record that the work reaches the unit's component and, for a consumer, its topic."""
        at_unit[unit] = reached
        work.setdefault(unit.component, reached)
        if isinstance(unit.via, Consume) and unit.via.topic is not None:
            work.setdefault(unit.via, reached)
            work.setdefault(unit.via.topic, ReachedWork(reached.cause, is_later=False))

    def is_part_of_work(step: Step) -> bool:
        source = step.source.component
        if source not in entries and getattr(source.spec, "tier", None) == "best-effort":
            return False
        if step.kind != "link":
            return is_background_work(step)
        return not isinstance(step.item, Call) or must_be_done(step.item)

    for cause, unit in start_units:
        if unit not in at_unit:
            arrive(unit, ReachedWork(cause, is_later=unit.consume is not None))
    for step, origins in units.walk(start_units, is_part_of_work):
        cause, is_later = at_unit[step.source]
        # If the step is restricted to other flows than the nearest cause, use one of those (origins are bit masks).
        if step.origins != ANY_ORIGIN and not step.origins & units.origins.of(cause):
            cause = given(units.origins.named(origins)[0])
        reached = ReachedWork(cause, is_later or _is_not_awaited(step.item) or is_background_work(step))
        if step.link is not None and step.item is not None:
            work.setdefault(step.item, reached)
        if step.end not in at_unit:
            arrive(step.end, reached)
    return work


def must_be_done(call: Call) -> bool:
    """Return whether a request needs the call, at once or after it has waited in the queue of its fallback."""
    return call.spec.required or any(isinstance(fallback, Topic) for fallback in call.fallbacks)


def is_background_work(step: Step) -> bool:
    """Return whether the step is a required call or a saga step that no request waits for."""
    if isinstance(step.item, Call):
        return _is_background_call(step.item)
    is_saga_step = isinstance(step.item, Transaction) or (step.link is not None and step.link.kind == "step")
    return is_saga_step and step.end.component in background_steps(step.source.component)


def gets_background_work(component: Component) -> bool:
    """Return whether a required call or a saga step reaches the component while no request waits for it."""
    if any(map(_is_background_call, component.incoming_calls)):
        return True
    return any(component in background_steps(edge.source) for edge in component.incoming if edge.kind == "transaction")


@once
def background_steps(orchestrator: Component) -> list[Component]:
    """Return the components that perform the orchestrator's asynchronous saga steps.

    Steps that are also declared as a call or a message are left out, because those say which flows take them.
    """
    edges = (edge for edge in orchestrator.outgoing if isinstance(edge.item, Transaction) and not edge.hard)
    return [edge.targets[0] for edge in edges if not _declares_work_for(orchestrator, edge.targets[0])]


def _declares_work_for(sender: Component, performer: Component) -> bool:
    """Return whether the sender declares a required write or a message that reaches the performer."""
    topics = [consume.topic for consume in performer.consumes] if isinstance(performer, Caller) else []
    for link in stated_links_from(sender):
        call = link.item
        if isinstance(call, Call) and not (call.may_write and call.spec.required and call.trigger == "request"):
            continue
        if any(target is performer or target in topics for target in link.targets):
            return True
    return False


def _is_background_call(call: Call) -> bool:
    return bool(call.spec.asynchronous and call.spec.required)


def _is_not_awaited(item: Element | None) -> bool:
    if isinstance(item, Call):
        return bool(item.spec.asynchronous) or not item.spec.required
    return isinstance(item, Consume)
