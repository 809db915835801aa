"""A system as a graph to draw: components, who calls whom, groups, how busy each is, and how many findings it has."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Container, Iterable, Iterator, Mapping
from itertools import pairwise
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.instances import scale
from archlint.analysis.load.rates.known_load import is_assumed
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.usage.resources import share_used, throughput_used
from archlint.analysis.values import Known
from archlint.engine.findings.results import Report, ReportedFinding
from archlint.engine.reporting.causes import distinct_findings
from archlint.plugin import ERROR, WARNING
from archlint.system.elements import Broker, Call, Caller, Client, Component, Dependency, DependsOn, Outside, Topic
lazy from archlint.queries.bottlenecks import CapacityLimit
lazy from archlint.queries.headroom import Headroom

type Kind = Literal["call", "message", "fallback", "needs"]
type By = Literal["team", "zone", "none"]

USERS, OUTSIDE = "users", "outside"
"""The groups of the system's callers, and of the services that others run for it."""

NO_TEAM, NO_ZONE = "no team stated", "no zone stated"
GROUP_TITLES = {NO_TEAM: "owner not set", NO_ZONE: "zone not set"}
"""What diagrams call these groups. JSON keeps the keys, because scripts compare them."""


class GraphNode(Struct, frozen=True):
    """A component. `used` is the peak utilisation of its busiest declared resource, or None if none is declared.

    `rate` is the known requests per second at peak. `deployed_in` is what contains it in the deployment files.
    `runs_on` lists its hosts, which aren't drawn as edges. `assumed` means that `used` or `rate` is based on a load or
    capacity that isn't declared.
    """

    name: str
    kind: str
    group: str
    used: float | None
    errors: int
    warnings: int
    state: str | None = None
    rate: float | None = None
    deployed_in: tuple[str, ...] = ()
    runs_on: tuple[str, ...] = ()
    assumed: bool = False
    _at_max_replicas: bool = False

    @property
    def at_max_replicas(self) -> bool:
        """Return whether `used` is that of an autoscaled service at its maximum replicas."""
        return self._at_max_replicas


class Line(Struct, frozen=True):
    """A dependency between two components, by name.

    `optional` means `required: false`, and `asynchronous` means `async: true`. If there are several calls between the
    two, the one most critical to a request is used.
    """

    source: str
    target: str
    kind: Kind
    optional: bool = False
    asynchronous: bool = False

    @property
    def style(self) -> str:
        """Return how the line is drawn: `async`, `optional`, or else its kind."""
        if self.asynchronous:
            return "async"
        return "optional" if self.optional else self.kind


class Graph(Struct, frozen=True):
    """The components in manifest order, with users first and externally run components last."""

    title: str
    parts: tuple[GraphNode, ...]
    lines: tuple[Line, ...]
    assumptions: tuple[str, ...] = ()


def graph(analyses: Analyses, by: By = "team", around: Component | None = None) -> Graph:
    """Return the graph of all components, or of those next to `around`. Topics are drawn as their broker."""
    components = [
        component
        for system in analyses.systems.values()
        for component in system.components.values()
        if not isinstance(component, Topic)
    ]
    lines = _strongest(_runtime_lines(components))
    joined = {(line.source, line.target) for line in lines}
    # Add other dependencies only between components that have no runtime line.
    lines += _strongest(line for line in _other_lines(components) if (line.source, line.target) not in joined)
    if around is not None:
        nearby = _neighbourhood(around, components, lines)
        components = [component for component in components if component.label in nearby]
        lines = tuple(line for line in lines if line.source in nearby and line.target in nearby)
    parts = [_node(analyses.with_default_load, component, by) for component in components]
    parts.sort(key=lambda part: (part.group != USERS, part.group == OUTSIDE))  # users first, outside last
    return Graph(" and ".join(analyses.systems), tuple(parts), lines)


def _neighbourhood(around: Component, components: Iterable[Component], lines: Iterable[Line]) -> set[str]:
    """Return the labels of a component and of those that share a line with it, host it or run on it."""
    name = (around.broker if isinstance(around, Topic) else around).label
    pairs = [(line.source, line.target) for line in lines]
    pairs += ((component.label, host) for component in components for host in _hosts(component))
    return {name, *(end for pair in pairs if name in pair for end in pair)}


def _node(analyses: Analyses, component: Component, by: By) -> GraphNode:
    """Return a component as a node of the graph, without its counts of findings."""
    used = share_used(component, analyses.load, analyses.latencies)
    layers = component.system.document.layers
    group = _group(analyses, component, by)
    deployed_in = () if layers is None else layers.deployed_in.get(component.name, ())
    return GraphNode(
        component.label,
        component.kind,
        group,
        used=used,
        errors=0,
        warnings=0,
        rate=_rate(analyses.load, component),
        deployed_in=deployed_in,
        runs_on=_hosts(component),
        assumed=_has_assumed_load(component, analyses),
        _at_max_replicas=used is not None and is_at_max_replicas(component, used, analyses),
    )


def _has_assumed_load(component: Component, analyses: Analyses) -> bool:
    """Return whether default rates add to the load of a component, or of a broker's topics."""
    declared = analyses.without_default_load.load
    return any(is_assumed(receiver, analyses.load, declared) for receiver in receivers_of(component))


def is_at_max_replicas(component: Component, used: float, analyses: Analyses) -> bool:
    """Return whether `used`, the usage of one of the component's resources, counts an autoscaler's maximum replicas."""
    size = scale(component)
    if not isinstance(size, Known) or size.value.is_fixed:
        return False
    running = analyses.capacity.instances_at_peak(component)
    if not isinstance(running, Known) or running.value == size.value.most:
        return True
    # Workers and pools count the replicas that run at peak, but throughput counts the maximum.
    return math.isclose(used, throughput_used(component, analyses.load) or 0.0)


def subgraph_of_group(whole: Graph, group: str) -> Graph:
    """Return the graph of a group's members, their lines, and the components at the other ends."""
    members = {part.name for part in whole.parts if part.group == group}
    lines = []
    connected: set[str] = set()
    for line in whole.lines:
        if line.source in members or line.target in members:
            lines.append(line)
            connected.update((line.source, line.target))
    neighbours = connected - members
    member_nodes = [node for node in whole.parts if node.name in members]
    neighbour_nodes = [replace(node, group="other groups") for node in whole.parts if node.name in neighbours]
    return replace(whole, title=group, parts=(*member_nodes, *neighbour_nodes), lines=tuple(lines))


def with_finding_counts(drawn: Graph, report: Report) -> Graph:
    """Return the graph with each part's errors and warnings."""
    names = {part.name for part in drawn.parts}
    counts = {
        severity: Counter(
            part_of(finding, names) for finding in distinct_findings(report.findings) if finding.severity == severity
        )
        for severity in (ERROR, WARNING)
    }
    parts = (
        replace(part, errors=counts[ERROR][part.name], warnings=counts[WARNING][part.name]) for part in drawn.parts
    )
    return replace(drawn, parts=tuple(parts))


def with_usage_of_limits(drawn: Graph, headroom: Headroom) -> Graph:
    """Return the graph with each node's usage raised to that of its most used limit in `headroom`."""
    limits = headroom.limits_by_component({part.name for part in drawn.parts})
    parts = (_with_usage(part, limits.get(part.name, ()), headroom.autoscaled) for part in drawn.parts)
    return replace(drawn, parts=tuple(parts))


def _with_usage(part: GraphNode, limits: Iterable[CapacityLimit], autoscaled: Container[str]) -> GraphNode:
    """Return the node with the peak usage of its most used limit, unless its own usage is higher."""
    fullest = max(limits, key=lambda limit: limit.used_at_peak or 0.0, default=None)
    if fullest is None or fullest.used_at_peak is None or fullest.used_at_peak < (part.used or 0.0):
        return part
    if exceeds(fullest.used_at_peak, part.used or 0.0):
        part = replace(part, _at_max_replicas=part.name in autoscaled and fullest.is_of_throughput)
    return replace(part, used=fullest.used_at_peak, assumed=part.assumed or fullest.is_from_benchmarks)


def with_group_titles(drawn: Graph) -> Graph:
    """Return the graph with the group names that diagrams show."""
    parts = (replace(part, group=GROUP_TITLES.get(part.group, part.group)) for part in drawn.parts)
    return replace(drawn, parts=tuple(parts))


def with_states(drawn: Graph, states: Mapping[str, str]) -> Graph:
    """Return the graph with the state of each component during a failure."""
    return replace(drawn, parts=tuple(replace(part, state=states.get(part.name)) for part in drawn.parts))


def part_of(finding: ReportedFinding, names: Container[str]) -> str:
    """Return the name of the graph part that a finding is about. A topic counts as its broker."""
    name = (finding.component or "").partition("/")[0]
    qualified = f"{finding.system}/{name}"
    return qualified if qualified in names else name


def _strongest(lines: Iterable[Line]) -> tuple[Line, ...]:
    """Return one line of each kind between two components: required before optional, and optional before async."""
    by_ends: dict[tuple[str, str, Kind], list[Line]] = {}
    for line in lines:
        by_ends.setdefault((line.source, line.target, line.kind), []).append(line)
    return tuple(min(group, key=lambda line: (line.asynchronous, line.optional)) for group in by_ends.values())


def _runtime_lines(components: Iterable[Component]) -> Iterator[Line]:
    """Yield a line for each runtime dependency and each consumed topic."""
    for component in components:
        for edge in component.outgoing:
            if edge.phase == "runtime":
                yield from _dependency_lines(edge)
        if not isinstance(component, Caller):
            continue
        for consume in component.consumes:
            if consume.topic is not None:
                yield Line(consume.topic.broker.label, component.label, "message")


def _other_lines(components: Iterable[Component]) -> Iterator[Line]:
    """Yield lines from a flow's networks to its entry, and to dependencies outside of requests, such as at start."""
    for component in components:
        for flow in component.entered_by:
            for before, after in pairwise((*flow.through, component)):
                yield from _line_between(before, after, "call")
        for edge in component.outgoing:
            if edge.phase != "runtime":
                yield from (replace(line, kind="needs") for line in _dependency_lines(edge))


def _dependency_lines(edge: Dependency) -> Iterator[Line]:
    """Yield the lines from a dependency's source to its targets and fallbacks."""
    # Messages are drawn from the producer to the broker, and from there to the consumer. Hosts get no lines.
    if edge.kind in ("consume", "dead_letter", "topic", "runs_on"):
        return
    kinds: dict[str, Kind] = {"call": "call", "publish": "message", "backed_by": "fallback"}
    for target in edge.targets:
        if not isinstance(target, Outside):
            yield from (
                _with_flags(line, edge) for line in _line_between(edge.source, target, kinds.get(edge.kind, "needs"))
            )
    for fallback in edge.fallbacks:
        if fallback is not None:
            yield from _line_between(edge.source, fallback, "fallback")


def _with_flags(line: Line, edge: Dependency) -> Line:
    """Return the line marked optional or asynchronous, as its dependency declares."""
    item = edge.item
    if not isinstance(item, Call | DependsOn):
        return line
    is_async = isinstance(item, Call) and item.spec.asynchronous
    return Line(line.source, line.target, line.kind, optional=not item.spec.required, asynchronous=is_async)


def _line_between(source: Component, target: Component, kind: Kind) -> Iterator[Line]:
    """Yield the line from one component to another, unless both are the same node. A topic counts as its broker."""
    source_label = (source.broker if isinstance(source, Topic) else source).label
    target_label = (target.broker if isinstance(target, Topic) else target).label
    if source_label != target_label:
        yield Line(source_label, target_label, kind)


def _hosts(component: Component) -> tuple[str, ...]:
    return tuple(host.label for edge in component.outgoing if edge.kind == "runs_on" for host in edge.targets)


def _group(analyses: Analyses, component: Component, by: By) -> str:
    """Return the group in which a component is drawn: users, outside, its team or else its host, or its zones."""
    if by == "none":
        return ""
    if component.kind in ("external", "client"):
        return USERS if component.kind == "client" else OUTSIDE
    if by == "team":
        is_host = any(edge.kind == "runs_on" for edge in component.incoming)
        place = component.label if is_host else " and ".join(_hosts(component))
        return analyses.ownership.on_call(component) or (f"on {place}" if place else NO_TEAM)
    shares = analyses.single_failures.losses.shares(component)
    zones = [domain.name for domain in shares if domain.kind == "zone"]
    return ", ".join(zones) or NO_ZONE


def _rate(load: Load, component: Component) -> float | None:
    """Return the requests a second that a component gets or a client sends, or None if not fully known."""
    if isinstance(component, Client):
        sent = [load.of_call(call) for call in component.calls]
        known = [rate.value for rate in sent if isinstance(rate, Known)]
        return sum(known) if known and len(known) == len(sent) else None
    rates = []
    for receiver in receivers_of(component):
        handled = load.solution.handled.get(receiver)
        if handled is None or not handled.total.value:
            continue
        if not handled.total.complete:
            return None
        rates.append(handled.total.value)
    return sum(rates) if rates else None


def receivers_of(component: Component) -> tuple[Component, ...]:
    """Return the components whose load is shown as this one's: itself, and a broker's topics."""
    return (component, *component.topics.values()) if isinstance(component, Broker) else (component,)
