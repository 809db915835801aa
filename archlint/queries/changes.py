"""What a change does to the cost of each system, and to the availability, first limit and cost of each flow."""

from __future__ import annotations

from collections.abc import Container, Iterable, Mapping, Sequence

from archlint.analysis.costs.system_costs import FlowCost
from archlint.engine.findings.listed_edits import ListedEdit
from archlint.engine.findings.results import Since
from archlint.engine.linting import load_and_link
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.engine.session import both_sides
from archlint.engine.trials import Linked
from archlint.files.discovery import Source
from archlint.files.inventory import ProductionPair
from archlint.queries.bottlenecks import CapacityLimit
from archlint.queries.cost_change import Bill, CostChange, bill_of
from archlint.queries.headroom import MAX_MULTIPLE, headroom
from archlint.queries.slo import Promised, objectives
from archlint.records import dataclass, replace
from archlint.system.elements import System


@dataclass(frozen=True, slots=True)
class FlowSummary:
    """A flow on one side. `wall` breaks first as load grows; `cost` is None where it is not known.

    `measured`: whether any load and capacity on its way is known. `is_cut`: the change takes away a host that it
    calls, which its figures then leave out.
    """

    promised: Promised
    wall: CapacityLimit | None
    cost: FlowCost | None
    measured: bool = True
    is_cut: bool = False


@dataclass(frozen=True, slots=True)
class FlowChange:
    """None where the flow is not there on that side."""

    flow: str
    before: FlowSummary | None
    after: FlowSummary | None


@dataclass(frozen=True, slots=True)
class ChangedFigures:
    """The flows of both sides, those first that are there now, and the cost of each system that is there now."""

    flows: tuple[FlowChange, ...]
    costs: tuple[CostChange, ...]


def changed_figures(request: Request, since: Since) -> ChangedFigures:
    """Return the figures of flows and the costs of systems, before and after a change.

    Flows come only from the first production, whose load a manifest states.
    """
    old, new = both_sides(replace(request, productions=since.displaced))
    before = _analyse_side(*old, ())
    after = _analyse_side(*new, since.cut_off)
    before = _with_new_names(before, since.edits)
    costs = _cost_changes(before, after)
    flows = []
    for key in dict.fromkeys((*after.flows, *before.flows)):
        system = key[0]
        summary = after.flows.get(key) or before.flows[key]
        if all(side.is_whole or system in side.bills for side in (before, after)):
            change = FlowChange(summary.promised.flow, before.flows.get(key), after.flows.get(key))
            flows.append(_without_false_saving(change, costs.get(system)))
    others = (_cost_of_production(request, pair) for pair in since.other_productions)
    return ChangedFigures(tuple(flows), (*costs.values(), *filter(None, others)))


def _with_new_names(before: _Side, edits: Iterable[ListedEdit]) -> _Side:
    """Return the older side with each renamed system, flow and component under its new name."""
    renames = [edit for edit in edits if edit.kind == "renamed"]
    systems = {str(edit.before): edit.system for edit in renames if edit.noun == "system"}
    names = {}
    for edit in renames:
        system, _, name = str(edit.before).partition("/") if edit.has_moved else (edit.system, "", str(edit.before))
        names[edit.noun == "flow", systems.get(system, system), name] = edit.system, edit.owner
    flows = {}
    for (old_system, name), flow in before.flows.items():
        system = systems.get(old_system, old_system)
        wall = flow.wall
        if wall is not None and (new := names.get((False, system, wall.component))):
            wall = replace(wall, component="/".join(new).removeprefix(f"{system}/"))
        flows[names.get((True, system, name), (system, name))] = replace(flow, wall=wall)
    bills = {systems.get(system, system): bill for system, bill in before.bills.items()}
    return replace(before, flows=flows, bills=bills)


def _cost_of_production(request: Request, pair: ProductionPair) -> CostChange | None:
    """Return the cost of a further production before and after, or None if its manifest cannot be read now."""
    old, new = both_sides(replace(request, productions=(pair,), allow_empty=True, overrides=(), scale_load=None))
    nothing = Bill(0, 0, {}, ())
    before = nothing if pair.before is None else _bill(*old, pair.manifests)
    after = nothing if pair.after is None else _bill(*new, pair.manifests)
    return None if after is None else CostChange(pair.name, before, after)


def _bill(request: Request, sources: Sequence[Source], manifests: Container[str]) -> Bill | None:
    """Return the monthly bill of the first system in `manifests`, or None if none can be read."""
    linked = load_and_link(
        [source for source in sources if source.name in manifests], request, load_registry(deferred=True)
    )
    system = next(iter(linked.analyses.systems.values()), None)
    return None if system is None else bill_of(linked.analyses.costs.of(system), _unread_parts(linked, system))


def _cost_changes(before: _Side, after: _Side) -> dict[str, CostChange]:
    """Return the cost before and after the change for each current system."""
    changes = {}
    for system, bill in after.bills.items():
        old_bill = before.bills.get(system)
        changes[system] = CostChange(system if len(after.bills) > 1 else "", old_bill, bill)
    return changes


def _without_false_saving(change: FlowChange, system: CostChange | None) -> FlowChange:
    """Drop the new cost of a flow where it may have fallen only because a price is missing."""
    if change.before is None or change.after is None or system is None:
        return change
    old = change.before.cost
    new = change.after.cost
    if old and new and new.month < old.month and system.new_gaps:
        return replace(change, after=replace(change.after, cost=None))
    return change


@dataclass(frozen=True, slots=True)
class _Side:
    """`flows` by system and name, because labels change with the number of systems. `is_whole`: all could be read."""

    flows: Mapping[tuple[str, str], FlowSummary]
    bills: Mapping[str, Bill]
    is_whole: bool = True


def _analyse_side(request: Request, sources: Sequence[Source], cut_off: Container[tuple[str, str]]) -> _Side:
    """Return the flow summaries and bills of one revision. `cut_off` has the callers of removed hosts."""
    if not sources:
        return _Side({}, {})
    linked = load_and_link(sources, request, load_registry(deferred=True))
    analyses = linked.analyses
    room = headroom(analyses, request, MAX_MULTIPLE)
    systems = tuple(analyses.systems)
    bills = {}
    costs: dict[tuple[str, str], FlowCost] = {}
    for priced in map(analyses.costs.of, analyses.own_systems):
        bills[priced.system.name] = bill_of(priced, _unread_parts(linked, priced.system))
        costs |= {(priced.system.name, cost.flow.name): cost for cost in analyses.costs.of_flows(priced) if cost.month}
    flows = {}
    for promised in objectives(analyses).flows:
        system, _, name = promised.flow.partition("/") if len(systems) > 1 else (systems[0], "", promised.flow)
        walls = (wall for wall in room.limits if promised.flow in wall.flows)
        wall = next((replace(wall, component=wall.component.removeprefix(f"{system}/")) for wall in walls), None)
        flows[system, name] = FlowSummary(promised, wall, costs.get((system, name)), promised.flow in room.measured)
    for linked_system in analyses.systems.values():
        if callers := [
            component for name, component in linked_system.components.items() if (linked_system.name, name) in cut_off
        ]:
            cut = (
                (linked_system.name, flow.name)
                for flow in analyses.requests.stopped_flows(linked_system.flows.values(), callers)
            )
            flows |= {key: replace(flows[key], is_cut=True) for key in cut if key in flows}
    return _Side(flows, bills, len(systems) == len(sources))


def _unread_parts(linked: Linked, system: System) -> list[str]:
    """Return the names of the deployment files and modules of a system that were not read."""
    draft = linked.drafts.of.get(system.document.name)
    if draft is None or draft.inventory is None:
        return []
    return [entry.subject or entry.path for entry in draft.inventory.of("unread")]
