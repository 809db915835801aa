"""Follows requests to all the work that they start: over calls, topics and consumers."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.analysis.requests.units import ANY_ORIGIN, Step, Unit, first_unit, units_at, units_of
from archlint.records import NamedTuple
from archlint.system.elements import Call, Component, Consume, Element, Flow, Topic, given


class Reached(NamedTuple):
    """A part of the work that `cause` starts. `is_later` means that no request waits for it."""

    cause: Element
    is_later: bool


def work_started_by(starts: Iterable[tuple[Element, Component]]) -> dict[Element, Reached]:
    """Return the components, calls, publishes and consumes that work reaches, each with its nearest cause.

    Each start is a cause, such as a flow, and the component that gets its requests. Timers and calls that may be left
    out are no part of the work, nor is what a best-effort component does with work that others send.
    """
    firsts: list[tuple[Element, Unit]] = []
    for cause, entry in starts:
        # A component that is its own cause also needs the messages that it consumes.
        firsts += ((cause, unit) for unit in (units_at(entry) if cause is entry else [first_unit(entry)]))
    if not firsts:
        return {}
    units = units_of(firsts[0][1].component.system)
    entries = {unit.component for cause, unit in firsts if isinstance(cause, Flow)}
    at_unit: dict[Unit, Reached] = {}
    work: dict[Element, Reached] = {}

    def arrive(unit: Unit, reached: Reached) -> None:
        at_unit[unit] = reached
        work.setdefault(unit.component, reached)
        if isinstance(unit.via, Consume) and unit.via.topic is not None:
            work.setdefault(unit.via, reached)
            work.setdefault(unit.via.topic, Reached(reached.cause, is_later=False))

    def is_part_of_work(step: Step) -> bool:
        source = step.source.component
        if step.kind != "link" or (source not in entries and getattr(source.spec, "tier", None) == "best-effort"):
            return False
        return not isinstance(step.item, Call) or must_be_done(step.item)

    for cause, unit in firsts:
        if unit not in at_unit:
            arrive(unit, Reached(cause, is_later=unit.consume is not None))
    for step, origins in units.walk(firsts, is_part_of_work):
        cause, is_later = at_unit[step.source]
        if step.origins != ANY_ORIGIN and not step.origins & units.origins.of(cause):
            cause = given(units.origins.named(origins)[0])
        reached = Reached(cause, is_later or _is_not_awaited(step.item))
        if step.item is not None:
            work.setdefault(step.item, reached)
        if step.end not in at_unit:
            arrive(step.end, reached)
    return work


def must_be_done(call: Call) -> bool:
    """Return whether a request needs the call, at once or after it has waited in the queue of its fallback."""
    return call.spec.required or any(isinstance(fallback, Topic) for fallback in call.fallbacks)


def _is_not_awaited(item: Element | None) -> bool:
    if isinstance(item, Call):
        return bool(item.spec.asynchronous) or not item.spec.required
    return isinstance(item, Consume)
