"""Finds the parts of other teams' systems that a change to ours can affect. The gate skips the rest."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping

from archlint.analysis.formulas.graph import postorder
from archlint.analysis.requests.links import links_from
from archlint.analysis.requests.paths import with_callers
from archlint.engine.findings.between_systems import accounts_of, full_name
from archlint.engine.running.plain_calls import is_plain_call
from archlint.system.elements import Call, Component, Dependency, Element, Flow, Service, System


def find_reached(systems: Mapping[str, System], used: Collection[str]) -> Callable[[Element], bool]:
    """Return a predicate for the team's own elements, and for those whose findings its changes can affect.

    `used` are the team's references in both revisions, so that both check the same elements. The predicate compares
    names, because checks also run on copies of the systems.
    """
    components = [component for system in systems.values() for component in system.components.values()]
    own_components = [component for component in components if not component.system.is_other]
    referenced = [component for component in components if full_name(component) in used]
    loaded = postorder([*own_components, *referenced], _receivers)
    downstream = set(map(full_name, loaded))
    links = (edge for component in loaded for edge in component.incoming)
    other_links = (edge for edge in links if full_name(edge.source) not in downstream)
    competing_callers = [edge.source for edge in other_links if _feels_other_callers(edge)]
    reached = downstream.union(map(full_name, with_callers([*own_components, *competing_callers])))
    # The quota of an account is reported at any of the components that use it.
    fully_checked_systems = {system.name for system in systems.values() if not system.is_other or accounts_of(system)}
    reached_systems = {name.partition("/")[0] for name in reached}

    def is_reached(element: Element) -> bool:
        if element.system.name in fully_checked_systems:
            return True
        if isinstance(element, Call) and full_name(element.caller) not in downstream:
            return any(full_name(target) in reached for target in (*element.targets, *element.fallbacks) if target)
        component = element.entry if isinstance(element, Flow) else element.component
        return element.system.name in reached_systems if component is None else full_name(component) in reached

    return is_reached


def _receivers(component: Component) -> list[Component]:
    """Return the components that get load from this one."""
    needed = (target for edge in component.outgoing for target in (*edge.targets, *edge.fallbacks) if target)
    sent_to = (target for link in links_from(component) for target in link.targets)
    return [*needed, *sent_to, *component.replicas]


def _feels_other_callers(edge: Dependency) -> bool:
    """Return whether the findings of a link can change with what others send to its target."""
    return len(edge.targets) != 1 or not isinstance(edge.targets[0], Service) or not is_plain_call(edge)
