"""What a change does to the cost of each system, and to the availability, first limit and cost of each flow."""

from __future__ import annotations

from collections.abc import Container, Iterable, Mapping, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.costs.system_costs import FlowCost
from archlint.engine.findings.listed_edits import ListedEdit
from archlint.engine.findings.results import Since
from archlint.engine.linting import load_and_link
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.engine.trials import LinkedManifests
from archlint.files.discovery import Source
from archlint.files.inventory import EnvironmentPair
from archlint.gate.snapshot_inputs import base_and_head_inputs
from archlint.queries.bottlenecks import CapacityLimit
from archlint.queries.cost_change import Bill, CostChange, bill_of
from archlint.queries.headroom import MAX_MULTIPLE, headroom
from archlint.queries.slo import FlowSloResult, objectives
from archlint.system.elements import System


class FlowSummary(Struct, frozen=True):
    """A flow in one revision. `bottleneck` is its lowest limit, and `cost` is None if unknown.

    `measured` is true if any load and capacity along its path is known. `is_cut` means the change removes a host that
    it calls, so its results exclude that host.
    """

    slo: FlowSloResult
    bottleneck: CapacityLimit | None
    cost: FlowCost | None
    measured: bool = True
    is_cut: bool = False


class FlowChange(Struct, frozen=True):
    """A flow before and after a change. A summary is None if that revision doesn't have the flow."""

    flow: str
    before: FlowSummary | None
    after: FlowSummary | None


class FlowAndCostChanges(Struct, frozen=True):
    """The flows of both revisions, with removed ones last, and the cost of each system in the head revision."""

    flows: tuple[FlowChange, ...]
    costs: tuple[CostChange, ...]


def flow_and_cost_changes(request: Request, since: Since) -> FlowAndCostChanges:
    """Return each flow's results and each system's cost, before and after a change.

    Flows come only from the first production environment, whose load the manifest declares.
    """
    base, head = base_and_head_inputs(request.with_side(environments=since.primary_overrides))
    before = _analyse_revision(*base, cut_off=())
    after = _analyse_revision(*head, since.cut_off)
    before = _with_new_names(before, since.edits)
    costs = _cost_changes(before, after)
    flows = []
    for key in dict.fromkeys((*after.flows, *before.flows)):
        system, _ = key
        summary = after.flows.get(key) or before.flows[key]
        # Skip a system that couldn't be read, or its flows would look added or removed.
        if all(revision.is_whole or system in revision.bills for revision in (before, after)):
            change = FlowChange(summary.slo.flow, before.flows.get(key), after.flows.get(key))
            flows.append(_without_false_saving(change, costs.get(system)))
    other_environments = (_cost_of_production(request, pair) for pair in since.additional_environments)
    return FlowAndCostChanges(tuple(flows), (*costs.values(), *filter(None, other_environments)))


def _with_new_names(before: _RevisionResults, edits: Iterable[ListedEdit]) -> _RevisionResults:
    """Return the base revision's results with each renamed system, flow and component under its new name."""
    renames = [edit for edit in edits if edit.kind == "renamed"]
    system_names = {str(edit.before): edit.system for edit in renames if edit.noun == "system"}
    flow_names = _new_names([edit for edit in renames if edit.noun == "flow"], system_names)
    component_names = _new_names([edit for edit in renames if edit.noun != "flow"], system_names)

    flows = {}
    for (old_system, name), flow in before.flows.items():
        system = system_names.get(old_system, old_system)
        bottleneck = flow.bottleneck
        if bottleneck is not None and (system, bottleneck.component) in component_names:
            label = "/".join(component_names[system, bottleneck.component])
            bottleneck = replace(bottleneck, component=label.removeprefix(f"{system}/"))
        new_key = flow_names.get((system, name), (system, name))
        flows[new_key] = replace(flow, bottleneck=bottleneck)
    bills = {system_names.get(system, system): bill for system, bill in before.bills.items()}
    return replace(before, flows=flows, bills=bills)


def _new_names(
    renames: Iterable[ListedEdit], system_names: Mapping[str, str]
) -> dict[tuple[str, str], tuple[str, str]]:
    """Map (system, old name) to (new system, new name) for each rename. Renamed systems go by `system_names`."""
    names = {}
    for edit in renames:
        system = edit.system
        old_name = str(edit.before)
        new_name = edit.owner
        if edit.has_moved:  # the old name includes the system that it came from
            system, _, old_name = old_name.partition("/")
        names[system_names.get(system, system), old_name] = edit.system, new_name
    return names


def _cost_of_production(request: Request, pair: EnvironmentPair) -> CostChange | None:
    """Return the cost change in another production environment, or None if its head manifest can't be read."""
    plain_request = replace(request, allow_empty=True, overrides=(), scale_load=None)
    base, head = base_and_head_inputs(plain_request.with_side(environments=(pair,)))
    empty_bill = Bill(0, 0, {}, ())
    before = empty_bill if pair.base is None else _bill(*base, pair.manifests)
    after = empty_bill if pair.head is None else _bill(*head, pair.manifests)
    return None if after is None else CostChange(pair.name, before, after)


def _bill(request: Request, sources: Sequence[Source], manifests: Container[str]) -> Bill | None:
    """Return the monthly bill of the first system in `manifests`, or None if none can be read."""
    linked = load_and_link(
        [source for source in sources if source.name in manifests], request, load_registry(deferred=True)
    )
    system = next(iter(linked.analyses.systems.values()), None)
    return None if system is None else bill_of(linked.analyses.costs.of(system), _unread_parts(linked, system))


def _cost_changes(before: _RevisionResults, after: _RevisionResults) -> dict[str, CostChange]:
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


class _RevisionResults(Struct, frozen=True):
    """The flows and bills of one revision. `is_whole` is true if all manifests could be read.

    `flows` is keyed by system and name, because labels change with the number of systems.
    """

    flows: Mapping[tuple[str, str], FlowSummary]
    bills: Mapping[str, Bill]
    is_whole: bool = True


def _analyse_revision(
    request: Request, sources: Sequence[Source], cut_off: Container[tuple[str, str]]
) -> _RevisionResults:
    """Return the flow summaries and bills of one revision. `cut_off` has the callers of removed hosts."""
    if not sources:
        return _RevisionResults({}, {})
    linked = load_and_link(sources, request, load_registry(deferred=True))
    analyses = linked.analyses
    capacity = headroom(analyses, request, MAX_MULTIPLE)
    systems = tuple(analyses.systems)

    bills = {}
    costs: dict[tuple[str, str], FlowCost] = {}
    for priced in map(analyses.costs.of, analyses.own_systems):
        bills[priced.system.name] = bill_of(priced, _unread_parts(linked, priced.system))
        costs |= {(priced.system.name, cost.flow.name): cost for cost in analyses.costs.of_flows(priced) if cost.month}

    flows = {}
    for result in objectives(analyses).flows:
        system = systems[0]
        name = result.flow
        if len(systems) > 1:  # labels then have the form `system/name`
            system, _, name = result.flow.partition("/")
        bottleneck = next((limit for limit in capacity.limits if limit.is_bottleneck_of(result.flow)), None)
        if bottleneck is not None:
            bottleneck = replace(bottleneck, component=bottleneck.component.removeprefix(f"{system}/"))
        flows[system, name] = FlowSummary(
            result, bottleneck, costs.get((system, name)), result.flow in capacity.measured
        )
    _mark_cut_flows(flows, analyses, cut_off)
    return _RevisionResults(flows, bills, is_whole=len(systems) == len(sources))


def _mark_cut_flows(
    flows: dict[tuple[str, str], FlowSummary], analyses: Analyses, cut_off: Container[tuple[str, str]]
) -> None:
    """Set `is_cut` on the flows that need a caller of a removed host. `cut_off` has those callers as (system, name)."""
    for linked_system in analyses.systems.values():
        system = linked_system.name
        callers = [component for name, component in linked_system.components.items() if (system, name) in cut_off]
        if not callers:
            continue
        for flow in analyses.requests.stopped_flows(linked_system.flows.values(), callers):
            key = system, flow.name
            if key in flows:
                flows[key] = replace(flows[key], is_cut=True)


def _unread_parts(linked: LinkedManifests, system: System) -> list[str]:
    """Return the names of the deployment files and modules of a system that were not read."""
    draft = linked.drafts.of.get(system.document.name)
    if draft is None or draft.inventory is None:
        return []
    return [entry.subject or entry.path for entry in draft.inventory.of("unread")]
