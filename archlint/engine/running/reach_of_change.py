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
    receiving_our_load = postorder([*own_components, *referenced], _receivers)
    downstream = set(map(full_name, receiving_our_load))

    # A change also affects our callers, those who compete with us for a dependency, and their callers.
    incoming = (edge for component in receiving_our_load for edge in component.incoming)
    from_others = (edge for edge in incoming if full_name(edge.source) not in downstream)
    competitors = [edge.source for edge in from_others if _feels_other_callers(edge)]
    upstream = map(full_name, with_callers([*own_components, *competitors]))
    reached = downstream.union(upstream)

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
    """Return whether the findings of a link can change with what others send to its target.

    Only a plain call to a single service, without retries or the like, is checked independently of other callers.
    """
    leads_to_one_service = len(edge.targets) == 1 and isinstance(edge.targets[0], Service)
    return not (leads_to_one_service and is_plain_call(edge))
