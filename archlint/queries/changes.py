"""What a change does to each flow: its availability, the chance to keep its promise, when it gives, and its cost."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from archlint.engine.linting import Linked, linked_from
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.engine.session import both_sides
from archlint.engine.sources.discovery import Source
from archlint.production.changes import Revisions
from archlint.production.references import broken_references
from archlint.queries.cost import cost
from archlint.queries.headroom import headroom
from archlint.queries.slo import Promised, objectives
from archlint.queries.walls import CapacityLimit
from archlint.records import dataclass, replace

TO = 10.0
"""The multiple of the load up to which limits are looked for."""


@dataclass(frozen=True, slots=True)
class FlowSummary:
    """A flow on one side. `wall` breaks first as load grows; `cost` is in USD a month.

    `measured`: whether any load and capacity on its way is known. `is_cut`: the change takes away a host that it
    calls, which its figures then leave out.
    """

    promised: Promised
    wall: CapacityLimit | None
    cost: float | None
    measured: bool = True
    is_cut: bool = False


@dataclass(frozen=True, slots=True)
class FlowChange:
    """None where the flow is not there on that side."""

    flow: str
    before: FlowSummary | None
    after: FlowSummary | None


def flow_changes(request: Request) -> tuple[FlowChange, ...]:
    """The flows of both sides, those first that are there now."""
    sides = [_side(*side) for side in both_sides(request)]
    before, cut = sides[0].flows, set(_cut_flows(*sides))
    after = {key: replace(summary, is_cut=key in cut) for key, summary in sides[1].flows.items()}
    return tuple(
        FlowChange((after.get(key) or before[key]).promised.flow, before.get(key), after.get(key))
        for key in dict.fromkeys((*after, *before))
        if all(side.is_whole or key[0] in side.systems for side in sides)
    )


@dataclass(frozen=True, slots=True)
class _Side:
    """`flows` by system and name, because labels change with the number of systems. `is_whole`: all could be read."""

    flows: Mapping[tuple[str, str], FlowSummary]
    systems: tuple[str, ...] = ()
    is_whole: bool = True
    linked: Linked | None = None


def _cut_flows(before: _Side, after: _Side) -> Iterator[tuple[str, str]]:
    if before.linked is None or after.linked is None:
        return
    old, analyses = before.linked.drafts.of, after.linked.analyses
    for system in analyses.systems.values():
        if (draft := after.linked.drafts.of.get(system.document.name)) and system.document.name in old:
            broken = broken_references(Revisions(old[system.document.name].production, draft.production))
            users = {reference.user for reference in broken if reference.kind == "host"}
            callers = [own for name, own in system.components.items() if draft.addresses.get(name) in users]
            flows = analyses.requests.stopped_flows(system.flows.values(), callers) if callers else ()
            yield from ((system.name, flow.name) for flow in flows)


def _side(request: Request, sources: Sequence[Source]) -> _Side:
    if not sources:
        return _Side({})
    linked = linked_from(sources, request, load_registry(deferred=True))
    analyses = linked.analyses
    room, systems = headroom(analyses, request, TO), tuple(analyses.systems)
    costs = {(system.system, flow.flow): flow.month for system in cost(analyses).systems for flow in system.flows}
    flows = {}
    for one in objectives(analyses).flows:
        system, _, name = one.flow.partition("/") if len(systems) > 1 else (systems[0], "", one.flow)
        walls = (wall for wall in room.walls if one.flow in wall.flows)
        wall = next((replace(wall, component=wall.component.removeprefix(f"{system}/")) for wall in walls), None)
        flows[system, name] = FlowSummary(one, wall, costs.get((system, name)) or None, one.flow in room.measured)
    return _Side(flows, systems, len(systems) == len(sources), linked)
