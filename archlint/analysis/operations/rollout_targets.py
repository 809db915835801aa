"""Finds the components of a flow that receive a change, and the flows that stop if the change is bad.

A change can reach all alternatives of a call.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from archlint.analysis.availability.changes import reaches
from archlint.analysis.memo import once
from archlint.analysis.requests.graph import shared_graph
from archlint.analysis.requests.slo_scope import SloScope
from archlint.analysis.requests.started_work import work_started_by
from archlint.analysis.requests.units import restriction_of
from archlint.system.elements import Client, Component, Consume, Flow, System, stated
lazy from archlint.manifest.models.changes import ChangeSpec


def takes(spec: ChangeSpec, system: System, one: Component) -> bool:
    """Return whether the component belongs to the system and receives the change."""
    return one.system is system and reaches(spec, {one.name, f"{system.name}/{one.name}"})


def behind_entries(spec: ChangeSpec, system: System, flows: Sequence[Flow]) -> list[Component]:
    """Return the components that receive the change, among the flows' entries and all that their requests use.

    They are in the order of the flows.
    """
    return [component for component in _components_used_by(*flows) if takes(spec, system, component)]


@once
def _components_used_by(*flows: Flow) -> Iterable[Component]:
    """Return all components that the flows may use, without the networks that are only in front of an entry."""
    front_networks = {network for flow in flows for network in flow.through if not network.incoming}
    return shared_graph().needed_by(flows, with_alternatives=True, besides=front_networks)


def around_entry(spec: ChangeSpec, flow: Flow) -> list[Component]:
    """Return the change's targets that can take down the flow, although its entry doesn't depend on them.

    These are networks and clients before the entry, and consumers of the flow's messages.
    """
    return [
        *_targets_before_entry(spec, flow),
        *(worker for worker in _asynchronous_workers(flow) if takes(spec, flow.system, worker)),
    ]


@once
def _asynchronous_workers(flow: Flow) -> list[Component]:
    """Return the consumers of the flow's messages and their dependencies, if the flow has a `completion` SLO.

    Best-effort consumers are left out, and so are components that the flow's requests use anyway.
    """
    if flow.entry is None or getattr(SloScope.objective(flow), "completion", None) is None:
        return []
    work = work_started_by([(flow, flow.entry)])
    consumers = (part.consumer for part in work if isinstance(part, Consume))
    important = (consumer for consumer in consumers if stated(consumer.spec, "tier") != "best-effort")
    graph = shared_graph()
    # Skip the calls that are restricted to other flows or topics.
    used_by_consumers = graph.needed_by(
        important, with_alternatives=True, follows=lambda edge: edge.item in work or not restriction_of(edge.item)
    )
    used_by_requests = graph.needed_by([flow], with_alternatives=True)
    return [component for component in used_by_consumers if component not in used_by_requests]


def _targets_before_entry(spec: ChangeSpec, flow: Flow) -> list[Component]:
    """Return the networks and clients before the flow's entry that receive the change."""
    # Networks and clients only receive a change that lists its recipients in `consumers`.
    if spec.consumers is None or flow.entry is None:
        return []
    clients = []
    networks = list(flow.through)
    for edge in flow.entry.incoming:
        if isinstance(edge.source, Client):
            clients.append(edge.source)
            networks += getattr(edge.item, "through", ())
    used = shared_graph().needed_by(networks, with_alternatives=True)
    return [component for component in (*used, *clients) if takes(spec, flow.system, component)]


def stopped_flows(spec: ChangeSpec, system: System, flows: Iterable[Flow]) -> list[Flow]:
    """Return the flows that fail if the change takes down every component that receives it."""
    flows = tuple(flows)
    stopped = flows_failing_with(flows, tuple(behind_entries(spec, system, flows)))
    # A flow also fails if the change hits a network or client before its entry, or a consumer of its messages.
    return [flow for flow in flows if flow in stopped or around_entry(spec, flow)]


@once
def flows_failing_with(flows: tuple[Flow, ...], components: tuple[Component, ...]) -> frozenset[Flow]:
    """Return the flows that fail if these components fail together.

    The result is cached, because most classes of changes reach the same components.
    """
    return frozenset(shared_graph().stopped_flows(flows, components))


def crashed_by(spec: ChangeSpec, system: System, flows: Sequence[Flow]) -> list[Component]:
    """Return the components of the flows that receive the change and crash if it is bad."""
    around = (component for flow in flows for component in around_entry(spec, flow))
    targets = dict.fromkeys([*behind_entries(spec, system, flows), *around])
    return [target for target in targets if (spec.on_bad_input or stated(target.spec, "on_bad_input")) == "crash"]
