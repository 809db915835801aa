"""Finds which components are used, either at run time or only by name."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import cached_property

from archlint.analysis.memo import once
from archlint.system.elements import (
    Broker,
    Caller,
    Component,
    Datastore,
    Dependency,
    External,
    Service,
    System,
    Topic,
    stated,
)
from archlint.system.mentions import Mention, mentions

_DESCRIBING_SECTIONS = frozenset({"verification", "guards", "snapshots"})
"""Sections that say something about a component without using it."""
_DESCRIBING_FIELDS = frozenset({("operations", "certificates"), ("shadow", "of")})


class Uses:
    """Components that something in the manifest uses, or that start work of their own."""

    def __init__(self, systems: Mapping[str, System], dead_letters: frozenset[Topic] = frozenset()) -> None:
        self._systems = systems
        self._dead_letters = dead_letters

    def of(self, component: Component) -> bool:
        """Return whether something in the manifest uses the component, or it starts work of its own."""
        if any(self._is_use(edge, component) for edge in component.incoming) or component in self._mentioned_components:
            return True
        if any(flow.system is component.system for flow in component.entered_by):
            return True
        if component in _passed_by_flows(component.system):
            return True
        if isinstance(component, Service | External) and _applies_changes(component):
            return True
        if isinstance(component, Service):
            return _starts_own_work(component)
        if isinstance(component, Topic):
            return bool(component.publishers or component.consumers) or component in self._dead_letters
        if isinstance(component, Broker):
            return any(self.of(topic) for topic in component.topics.values())
        return stated(component.spec, "replica_of") is not None

    def _is_use(self, edge: Dependency, component: Component) -> bool:
        """Return whether an incoming edge counts as a use: not from itself, nor from a replica that nothing uses."""
        if edge.kind != "replica_of":
            return edge.source is not component
        replica = edge.source
        is_replica_used = any(replica_edge.source is not component for replica_edge in replica.incoming)
        return is_replica_used or bool(replica.entered_by) or replica in self._mentioned_components

    @cached_property
    def _mentioned_components(self) -> frozenset[Component]:
        """Return the components that a fallback or another field of the manifest refers to as a use."""
        # The fallback of a start-up dependency or an optional call has no edge of its own.
        items = (edge.item for system in self._systems.values() for edge in system.dependencies)
        fallbacks = frozenset(
            fallback for item in items for fallback in getattr(item, "fallbacks", ()) if fallback is not None
        )
        referenced = []
        for system in self._systems.values():
            for mention in mentions(system):
                if _only_describes(mention):
                    continue
                component = _referenced_component(system, mention.reference)
                if component is not None:
                    referenced.append(component)
        return fallbacks.union(referenced)


@once
def _passed_by_flows(system: System) -> set[Component]:
    return {network for flow in system.flows.values() for network in flow.through}


def _only_describes(mention: Mention) -> bool:
    """Return whether a mention only says something about a component, without using it."""
    path = mention.path
    return (
        path[0] in _DESCRIBING_SECTIONS
        or (path[0], path[1]) in _DESCRIBING_FIELDS
        or (path[0], path[-1]) in _DESCRIBING_FIELDS
    )


def _referenced_component(system: System, reference: str) -> Component | None:
    """Return the component that `name` or `system/name` refers to, or None."""
    if reference in system.components:
        return system.components[reference]
    name, _, rest = reference.partition("/")
    other = system.workspace.get(name)
    return other.components.get(rest) if other is not None else None


def _applies_changes(tool: Component) -> bool:
    """Return whether declared changes use the tool: it is a control plane, or a class of change mentions it."""
    changes = tool.system.manifest.changes
    if changes and stated(tool.spec, "plane") == "control":
        return True
    texts = (f"{name} {change.description or ''}" for name, change in changes.items())
    return any(tool.name.lower() in re.findall(r"[\w-]+", text.lower()) for text in texts)


def _starts_own_work(service: Service) -> bool:
    """Return whether the service works without requests: it consumes, declares a load, or sends on a timer."""
    # A broker that the service depends on may have queues that the manifest does not list.
    reads_a_broker = any(isinstance(target, Broker) for edge in service.outgoing for target in edge.targets)
    if reads_a_broker or service.consumes or stated(service.spec, "load.peak") is not None:
        return True
    return (
        any(call.trigger != "request" for call in service.calls)
        or _publishes_alone(service)
        or _follows_store_changes(service)
    )


def _follows_store_changes(service: Service) -> bool:
    """Return whether the service depends on a store that it does not call, and writes elsewhere."""
    called = {target for call in service.calls for target in call.targets}
    for dependency in service.depends_on:
        if dependency.spec.phase != "runtime":
            continue
        for target in dependency.targets:
            if isinstance(target, Datastore) and target not in called:
                return any(call.writes for call in service.calls)
    return False


def _publishes_alone(caller: Caller) -> bool:
    """Return whether an uncalled caller publishes at a declared rate or to consumers, as a scheduler does."""
    topics = (target for edge in caller.outgoing if edge.item in caller.publishes for target in edge.targets)
    has_consumer = any(isinstance(topic, Topic) and topic.consumers for topic in topics)
    return has_consumer or any(publish.spec.rate is not None for publish in caller.publishes)
