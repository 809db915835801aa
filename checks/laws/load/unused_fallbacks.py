"""Writes the removal of a component that only the fallbacks of some calls use, for a Fix that replaces them."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.plugin import Broker, Call, Component, Fix, Topic, implied_edit
from archlint.system.elements import Path
from archlint.system.mentions import mentions


def is_only_fallback_of(component: Component, calls: Sequence[Call]) -> bool:
    """Return whether the component can leave the manifest with the fallbacks of these calls."""
    # What it calls might be left unused in turn.
    if component.system.drafted or (component.outgoing and not isinstance(component, Topic)):
        return False
    is_fallback = any(component in call.fallbacks for call in calls)
    return is_fallback and not _has_other_use(component, calls)


def removal_of(component: Component, calls: Sequence[Call]) -> Fix:
    """Return the name of the component with the edit that removes it. The only topic takes its unused broker along."""
    host = component.host
    if isinstance(host, Broker) and len(host.topics) == 1 and not _has_other_use(host, calls):
        component = host
    holder = component.path[:-1]
    siblings = [other for other in component.system.components.values() if other.path[:-1] == holder]
    if len(siblings) > 1:
        return component.short_label + implied_edit("", "", component)
    # An empty mapping goes too.
    if isinstance(component, Topic):
        return component.short_label + implied_edit("topics", "", component.broker)
    return component.short_label + implied_edit(str(holder[0]), "", component, from_top=True)


def _has_other_use(component: Component, calls: Sequence[Call]) -> bool:
    """Return whether anything names the component, except these calls and its own topics."""
    for edge in component.incoming:
        if edge.item not in calls and edge.source.host is not component:
            return True
    own_paths = [component.path, *(call.path for call in calls)]
    paths = (mention.path for mention in mentions(component.system) if mention.reference == component.name)
    return bool(component.entered_by) or any(not _is_below(path, own_paths) for path in paths)


def _is_below(path: Path, holders: Sequence[Path]) -> bool:
    return any(path[: len(holder)] == holder for holder in holders)
