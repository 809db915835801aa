"""Describes the overloads of a cascade, and selects those that are worth reporting."""

from __future__ import annotations

from collections.abc import Container, Iterator
from itertools import takewhile

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.cascade import Cascade, Loss, Overloaded
from archlint.analysis.cascades.limits import Use
from archlint.analysis.cascades.paths import SLIGHT
from archlint.analysis.cascades.workers import Needed
from archlint.analysis.operations.outage_timeline import Timeline
from archlint.common.phrases import listed_names
from archlint.plugin import show
from archlint.queries.impact_shortages import scaling_text
from archlint.queries.ranking import entries
from archlint.system.elements import Component


def incidental_overloads(analyses: Analyses, end: Cascade) -> set[Component]:
    """Return the components that only retries overload, and that no failing flow needs.

    A load with retries is an upper bound, so it is only worth acting on if it keeps a flow down.
    """
    retried = {component for component, overload in end.overloaded.items() if overload.is_by_retries}
    if not retried:
        return retried
    failing = [entry for entry in entries(analyses) if end.answers.failing(entry) > SLIGHT]
    networks_in_front = (network for entry in failing for network in getattr(entry, "through", ()))
    return retried.difference(Needed(analyses.outages.losses.graph, among=retried).by(failing), networks_in_front)


def reported_overloads(analyses: Analyses, end: Cascade) -> list[Overloaded]:
    incidental = incidental_overloads(analyses, end)
    return [overload for component, overload in end.overloaded.items() if component not in incidental]


def passing_overloads(analyses: Analyses, course: Timeline, named: Container[str]) -> list[str]:
    """Return in words the overloads that automatic recovery ends, except those of the components already `named`."""
    early = takewhile(lambda moment: moment.end is not course.lasting, course.moments)
    texts = {
        overload.component: overload_text(overload, moment.end.loss)
        for moment in early
        for overload in reported_overloads(analyses, moment.end)
    }
    passing = (part for part in texts if part not in course.lasting.overloaded)
    return [texts[part] for part in passing if part.label not in named]


def overload_notes(analyses: Analyses, end: Cascade) -> Iterator[str]:
    """Yield notes on components that were overloaded before retries or the cascade, and on loads without retries."""
    attempts = analyses.outages.amplification.of_errors
    without_retries = [
        component.label
        for component, overload in end.overloaded.items()
        if not overload.final.includes_retries and any(attempts(call) > 1 for call in component.incoming_calls)
    ]
    for overload in end.overloaded.values():
        # `later` is the same overload at the end of the cascade, if retries or other failures have changed its load.
        if overload.later and not overload.includes_retries:
            when = "before any retry" if overload.later.includes_retries else "before the failure spreads"
            usage = f"{_load_text(overload.use)} against {_capacity_text(overload.use)}"
            yield f"'{overload.component.label}' is overloaded {when}, with {usage}"
    if without_retries:
        yield f"The load on {listed_names(without_retries, most=3)} excludes the retries that follow the overload"


def overload_text(overload: Overloaded, loss: Loss) -> str:
    """Return in words how much load a component gets during a failure, and how much it can serve."""
    use = overload.final.use
    load = _load_text(use)
    before = show(overload.before, "/s")
    # For a store with both reads and writes, the earlier load may count the other kind, so it isn't comparable.
    has_reads_and_writes = bool(use.taken or overload.use.taken)
    if not has_reads_and_writes and 0 < overload.before < use.load and before != load:
        load += f" (up from {before})"
    if overload.final.includes_retries:
        load += ", including retries,"
    capacity = _capacity_text(use) + scaling_text(overload.component, loss)
    return f"'{overload.component.label}' receives {load} but can serve {capacity}"


def _load_text(use: Use) -> str:
    rate = show(use.load, "/s")
    has_reads_and_writes = bool(use.taken)
    return f"{rate} of {use.kind}" if has_reads_and_writes else rate


def _capacity_text(use: Use) -> str:
    rate = show(use.capacity, "/s")
    is_shared = bool(use.taken)
    return f"{rate} alongside its other load" if is_shared else rate
