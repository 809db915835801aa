"""Decides whether a change can harm a system that was not read. Only then does it count as not checked."""

from __future__ import annotations

from collections.abc import Container, Iterator

from archlint.engine.findings.between_systems import needed_by, senders
from archlint.engine.findings.fingerprint import COMPONENT, Route, route_steps
from archlint.engine.findings.places import route_of
from archlint.gate.diff.fields import ChangedField, overlap
from archlint.gate.matching.elements import element_at
from archlint.system.elements import Component, Dependency, Element, Outside, Service, System, stated
lazy from archlint.engine.findings.other_systems import UnreadSystem
lazy from archlint.gate.diff.classified_edits import ClassifiedEdit, ClassifiedEdits
lazy from archlint.gate.matching.systems import SystemPair

_LABELS = frozenset({"description", "owner", "tags", "documented", "origins"})
_SENDING_FIELDS = ("load", "operations", "rate_limit", "reconnect", "requests_per_start", "retries", "settings")
"""The fields of a service, next to its links, that decide what it sends."""
_INSTANCE_FIELDS = ("replicas", "capacity")
"""They count too where each instance has its own connections, timer or consumers."""
_CAPACITY_FIELDS = frozenset({"replicas", "nodes", "partitions", "capacity", "connections", "rate_limit", "retention"})
"""The fields whose users may suffer if they are lowered."""


def may_harm(edits: ClassifiedEdits, unread: UnreadSystem) -> bool:
    """Return whether the change alters traffic to the unread system, or removes or weakens something that it uses."""
    for pair in edits.pairs:
        changes = [edit for edit in edits.of(pair) if _matters_at_run_time(edit)]
        if unread.is_path:  # a whole file or folder is unread, so it may hold any system
            is_harmful = bool(changes) or bool(_lost_elements(pair))
        else:
            is_harmful = _alters_a_link(pair, changes, unread) or _takes_away(pair, changes, unread)
        if is_harmful:
            return True
    return False


def _matters_at_run_time(edit: ClassifiedEdit) -> bool:
    """Return whether the edit changes a value that matters at run time, unlike a label, an origin or a waiver."""
    return edit.change.has_other_value and _LABELS.isdisjoint(edit.owner.keys) and edit.change.route[0] != "waivers"


def _alters_a_link(pair: SystemPair, changes: list[ClassifiedEdit], unread: UnreadSystem) -> bool:
    """Return whether an edit touches a field that determines traffic to the unread system, in either revision."""
    routes = list(_routes_towards(pair.head.system, unread)) if pair.head else []
    routes += map(pair.moved, _routes_towards(pair.base.system, unread) if pair.base else ())
    return any(overlap(edit.change.route, route) for edit in changes for route in routes)


def _routes_towards(system: System | None, unread: UnreadSystem) -> Iterator[Route]:
    """Yield the routes of the fields in `system` that determine its traffic to the unread system."""
    if not system:
        return
    for edge in system.dependencies:
        providers = (*edge.targets, *filter(None, edge.fallbacks))
        if not any(_leads_to(provider, edge, unread) for provider in providers):
            continue
        if edge.item is not edge.source:
            yield _route(edge.item)
        is_consumer = edge.kind == "consume"
        # Each instance has its own consumers, connection pool and timer, so the instance count matters for those.
        if is_consumer or stated(edge.item.spec, "pool") or stated(edge.item.spec, "every"):
            for field in _INSTANCE_FIELDS:
                yield (*_route(edge.source), field)
        if is_consumer:
            continue
        for sender in senders(edge.source):
            if sender.system is system:
                yield from _routes_of_sender(sender)


def _leads_to(target: Component, edge: Dependency, unread: UnreadSystem) -> bool:
    """Return whether the target is in the unread system or on the way there, or is a topic that it consumes."""
    name = target.name if isinstance(target, Outside) else f"{target.system.name}/{target.name}"
    if name.partition("/")[0] in (unread.name, *unread.reached_through):
        return True
    return edge.kind == "publish" and name in (unread.uses or ())


def _routes_of_sender(sender: Component) -> Iterator[Route]:
    """Yield the routes of what brings work to the component, and of its fields that decide how much it passes on."""
    yield from map(_route, sender.entered_by)
    incoming = (edge for edge in sender.incoming if edge.source.system is sender.system)
    yield from (_route(edge.item) for edge in incoming if edge.kind in ("call", "publish"))
    if isinstance(sender, Service):
        yield from map(_route, sender.consumes)
        yield from ((*_route(sender), field) for field in _SENDING_FIELDS)
    else:
        # This route overlaps every edit of the component.
        yield _route(sender)


def _route(element: Element) -> Route:
    return route_steps(route_of(element))


def _takes_away(pair: SystemPair, changes: list[ClassifiedEdit], unread: UnreadSystem) -> bool:
    """Return whether the change removes or renames an element that the system uses, or cuts what that element needs."""
    if pair.base is None or pair.base.system is None:
        return False
    components = pair.base.system.components
    used = [name for name in components if unread.uses is None or f"{pair.base_name}/{name}" in unread.uses]
    if not _lost_elements(pair).isdisjoint(used):
        return True
    needed = {pair.renamed(component.name) for name in used for component in needed_by(components[name])}
    return any(_weakens_any(edit, needed) for edit in changes)


def _lost_elements(pair: SystemPair) -> set[str]:
    """Return the names of the components and topics that other systems can no longer reach under their base name."""
    elements = (
        element
        for element in pair.pairing.base_elements
        if (element.system, element.namespace) == (pair.base_name, COMPONENT)
    )
    return {element.name for element in elements if element not in pair.pairing.head_elements}


def _weakens_any(edit: ClassifiedEdit, components: Container[str]) -> bool:
    """Return whether the edit lowers the capacity of one of these components, or has any classified effect on it."""
    element = element_at(edit.pair.name, edit.change.route)
    if element is None or element.name not in components:
        return False
    is_capacity_field = not _CAPACITY_FIELDS.isdisjoint(edit.owner.keys[:1])
    return edit.effect is not None or (is_capacity_field and any(map(_is_lowered, edit.change.leaves())))


def _is_lowered(change: ChangedField) -> bool:
    """Return whether a number is reduced, removed, or replaced by something that isn't a number."""
    base = change.base.value if change.base else None
    head = change.head.value if change.head else None
    return isinstance(base, int | float) and (not isinstance(head, int | float) or head < base)
