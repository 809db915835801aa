"""Reads Kiali's graph in JSON. Workloads, application versions and services of one name become one component."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from msgspec import Struct

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.observed import ObservedGraph, is_outside
from archlint.importers.drafting.quantities import duration, rate
from archlint.production.parts import Part

_MONTH = 30 * 86_400
_UNKNOWN = ("", "unknown", None)
_PROTOCOLS = ("http", "grpc", "tcp")
_REQUEST_PROTOCOLS = ("http", "grpc")
"""Protocols whose rates count requests. The rates of other protocols count bytes."""


class Node(Struct, frozen=True):
    """A node of the graph. `where` is its namespace. `is_service` means that traffic only passes through it."""

    name: str
    where: str
    part: Part
    is_service: bool
    host: str | None


def is_kiali(part: Part) -> bool:
    nodes = part["elements"]["nodes"]
    return bool(part["graphType"].text()) and nodes.is_list and all(node["data"]["nodeType"] for node in nodes.each())


def read_kiali(part: Part, graph: ObservedGraph, draft: Draft) -> None:
    _Kiali(part, graph, draft).read()


class _Kiali:
    def __init__(self, part: Part, graph: ObservedGraph, draft: Draft) -> None:
        self._part = part
        self._graph = graph
        self._draft = draft
        self._waypoints: dict[str, None] = {}
        self._nodes = dict(self._known_nodes())
        self._ambiguous_names = self._names_in_several_namespaces()
        self._component_names = {(node.name, node.where): self._component_name(node) for node in self._nodes.values()}
        self._edges = [edge["data"] for edge in part["elements"]["edges"].each()]
        self._seconds = part["duration"].integer() or 0
        self._requests: dict[tuple[str, str], float] = {}

    def read(self) -> None:
        """Add the components, calls, observed rates and loads of Kiali's graph."""
        backends = self._workloads_behind_services()
        for id, node in self._nodes.items():
            if id not in backends:
                self._graph.add(
                    self._component_name(node), node.part.origin, "externals" if _is_external(node) else "services"
                )
        for edge in self._edges:
            self._add_calls_of_edge(edge, backends)
        for pair, requests in self._requests.items():
            self._graph.calls[pair].note = f"{rate(round(requests, 2))} over {duration(self._seconds)}"
        self._add_mean_loads(backends)

    def _add_calls_of_edge(self, edge: Part, backends: Mapping[str, list[str]]) -> None:
        """Add the calls of one edge. `backends` maps each service node to the workloads that get its calls."""
        source = edge["source"].text() or ""
        target = edge["target"].text() or ""
        if source not in self._nodes:
            return
        caller = self._nodes[source]
        if source not in backends:  # a service node only passes traffic on
            target_ids = backends.get(target, [target])
            callees = dict.fromkeys(self._component_name(self._nodes[id]) for id in target_ids if id in self._nodes)
            for callee in callees:
                self._add_call(self._component_name(caller), callee, edge, is_only=len(callees) == 1)
        if target in self._waypoints:
            self._add_calls_through_waypoint(caller, edge)

    # -- nodes

    def _known_nodes(self) -> Iterator[tuple[str, Node]]:
        """Yield the id and node of each live workload or service, and record the waypoints."""
        for entry in self._part["elements"]["nodes"].each():
            attributes = entry["data"]
            id = attributes["id"].text() or ""
            kind = attributes["nodeType"].text()
            if attributes["isWaypoint"].flag():
                self._waypoints[id] = None
            elif kind in ("box", "unknown") or attributes["isEgressCluster"] or attributes["isDead"].flag():
                continue
            elif (node := _read_node(attributes, kind or "")) is not None:
                yield id, node

    def _names_in_several_namespaces(self) -> frozenset[str]:
        namespaces: dict[str, set[str]] = {}
        for node in self._nodes.values():
            namespaces.setdefault(node.name, set()).update({node.where} - {""})
        return frozenset(name for name, spaces in namespaces.items() if len(spaces) > 1)

    def _component_name(self, node: Node) -> str:
        """Return a node's name, with its namespace as a prefix if the name is ambiguous."""
        return as_name(f"{node.where}-{node.name}" if node.name in self._ambiguous_names and node.where else node.name)

    def _workloads_behind_services(self) -> Mapping[str, list[str]]:
        """Return the ids of the workloads behind each service node. Such service nodes are not components."""
        backends: dict[str, list[str]] = {}
        for edge in self._edges:
            source = edge["source"].text() or ""
            target = edge["target"].text() or ""
            if source not in self._nodes or target not in self._nodes:
                continue
            if self._nodes[source].is_service and not self._nodes[target].is_service:
                backends.setdefault(source, []).append(target)
        return backends

    # -- edges

    def _add_call(self, caller: str, called: str, edge: Part, is_only: bool) -> None:
        """Add the call of an edge, and count its request rate if the callee is the edge's only target."""
        if caller == called:
            return
        protocol = edge["traffic"]["protocol"].text() or ""
        self._graph.call(caller, called, edge.origin, protocol if protocol in _PROTOCOLS else None)
        requests = edge["traffic"]["rates"][protocol].number()
        # If a service leads to several components, their shares of the rate are unknown.
        if protocol in _REQUEST_PROTOCOLS and requests and is_only and self._seconds > 0:
            self._requests[caller, called] = self._requests.get((caller, called), 0.0) + requests

    def _add_calls_through_waypoint(self, caller: Node, edge: Part) -> None:
        """Add a call to each host that a waypoint answered for on this edge."""
        for response in edge["traffic"]["responses"].values():
            for host in (key for key, _ in response["hosts"].items()):
                # A host is `name.namespace.svc...:port`. A bare name is in the caller's namespace.
                name, _, rest = host.partition(":")[0].partition(".")
                namespace = rest.split(".")[0] or caller.where
                called = self._component_names.get((name, namespace))
                if called is not None and called != self._component_name(caller):
                    self._graph.call(self._component_name(caller), called, edge.origin)

    # -- loads

    def _add_mean_loads(self, backends: Mapping[str, list[str]]) -> None:
        """Set each component's mean load to its observed rate, if the graph covers at least a month."""
        if self._seconds < _MONTH:
            return
        totals: dict[str, float] = {}
        for id, node in self._nodes.items():
            if id not in backends:
                for traffic in node.part["traffic"].each():
                    for protocol in _REQUEST_PROTOCOLS:
                        requests = traffic["rates"][f"{protocol}In"].number()
                        if requests:
                            totals[self._component_name(node)] = totals.get(self._component_name(node), 0.0) + requests
        for name, total in totals.items():
            component = self._graph.components[name]
            component.facts["load.mean"] = rate(round(total, 2)), component.origin


def _read_node(attributes: Part, kind: str) -> Node | None:
    """Return a graph node, named after its app, service or workload, or None if all three are unknown."""
    names = (attributes[key].text() for key in ("app", "service", "workload"))
    name = next((text for text in names if text not in _UNKNOWN), None)
    if name is None:
        return None
    entry = attributes["isServiceEntry"]
    hosts = [host for part in entry["hosts"].each() if (host := part.text())]
    host = next(iter(hosts), name if kind == "service" else None)
    namespace = attributes["namespace"].text() or ""
    return Node(
        name,
        where=namespace if namespace not in _UNKNOWN else "",
        part=attributes,
        is_service=kind in ("service", "aggregate"),
        host=host,
    )


def _is_external(node: Node) -> bool:
    """Return whether a node is outside the mesh, by its service entry or else by its host name."""
    entry = node.part["isServiceEntry"]
    location = (entry["location"].text() or entry.text() or "").upper()
    # The names of the mesh's own services have no dots.
    return location == "MESH_EXTERNAL" or (location != "MESH_INTERNAL" and is_outside(node.host or ""))
