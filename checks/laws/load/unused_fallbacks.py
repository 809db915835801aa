"""Writes the removal of a component that only the fallbacks of some calls use, for a fix that replaces them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Set

from archlint.analysis.load.topics.dead_letters import dead_letter_topics
from archlint.analysis.memo import once
from archlint.plugin import Broker, Call, Component, Element, Fix, System, Topic, implied_edit
from archlint.system.mentions import mentions


def is_only_fallback_of(component: Component, calls: Set[Call]) -> bool:
    """Return whether only these calls' fallbacks use the component, so it can be removed along with them."""
    # Removing a component with dependencies could leave those unused too.
    if component.is_imported or (component.outgoing and not isinstance(component, Topic)):
        return False
    return component in _fallback_users(component.system) and not _has_other_use(component, calls)


def removal_of(component: Component, calls: Set[Call]) -> Fix:
    """Return the component's quoted name, with the edit that removes it.

    If it is the only topic of an otherwise unused broker, the broker is removed instead.
    """
    host = component.host
    if isinstance(host, Broker) and len(host.topics) == 1 and not _has_other_use(host, calls):
        component = host
    name = f"'{component.short_label}'"
    # Remove the whole mapping if it would be left empty.
    section = str(component.path[0])
    if isinstance(component, Topic) and len(component.broker.topics) == 1:
        return name + implied_edit("topics", "", component.broker)
    if not isinstance(component, Topic) and len(getattr(component.system, section)) == 1:
        return name + implied_edit(section, "", component, from_top=True)
    return name + implied_edit("", "", component)  # no field and no value: remove the component itself


def _has_other_use(component: Component, calls: Set[Call]) -> bool:
    """Return whether anything names the component, except the fallbacks of these calls and its own topics."""
    system = component.system
    if component.entered_by or component.name in _named_without_edge(system):
        return True
    fallback_users = _fallback_users(system).get(component, set())
    if not fallback_users.issubset(calls):
        return True
    edges = (edge for edge in component.incoming if edge.source.host is not component)
    return any(edge.item not in calls or component in edge.targets for edge in edges)


@once
def _fallback_users(system: System) -> dict[Component, set[Element]]:
    """Map each fallback to the elements that use it, including optional calls, whose fallbacks have no edge."""
    users = defaultdict(set)
    for edge in system.dependencies:
        for fallback in filter(None, getattr(edge.item, "fallbacks", ())):
            users[fallback].add(edge.item)
    return dict(users)


@once
def _named_without_edge(system: System) -> set[str]:
    names = {mention.reference for mention in mentions(system)}
    return names | {topic.name for topic in dead_letter_topics(system)}
