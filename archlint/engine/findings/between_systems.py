"""Relates a finding to linked systems: who owns its subject, whose flows need it, and which link leads there."""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping

from archlint.analysis.formulas.graph import postorder
from archlint.engine.findings.fingerprint import COMPONENT, route_steps
from archlint.engine.findings.places import route_of
from archlint.engine.findings.results import ReportedFinding
from archlint.system.elements import Component, Element, Flow, Outside, System, Topic, stated
from archlint.system.workspace import Workspace
lazy from archlint.analysis.requests.units import starts_of, units_of


def subject_of(finding: ReportedFinding, workspace: Workspace) -> Component | Flow | None:
    """Return the component or flow that a finding is about, or None if it is about a whole system."""
    system = workspace.systems.get(finding.system)
    if system is None:
        return None
    route = route_steps(finding.path)
    if route[0] == "flows" and route[1:]:
        return system.flows.get(route[1])
    return system.components.get(finding.component)


def target_in_other_system(finding: ReportedFinding, component: Component) -> Component | None:
    """Return the target of the link that a finding points at, if that target is in another system."""
    for edge in component.outgoing:
        if edge.item is not component and f"{finding.path}.".startswith(f"{route_of(edge.item)}."):
            return next((target for target in edge.targets if target.system is not component.system), None)
    return None


def full_name(element: Element) -> str:
    return f"{element.system.name}/{element.name}"


def owner_of(system: System, element: Element | None = None) -> str:
    """Return the team that owns the element or else its system, with its contact; "" if none is set."""
    owner = getattr(element and element.spec, "owner", None) or system.spec.owner or ""
    team = system.teams.get(owner)
    contact = team.spec.contact if team else None
    return f"{owner} at {contact}" if contact else owner


def declared_regions(system: System) -> Mapping[str, object]:
    return stated(system.manifest, "topology.regions") or {}


def accounts_of(system: System) -> set[str]:
    """Return the accounts that the system's regions and components use. Systems in one account share its quotas."""
    specs = (*declared_regions(system).values(), *(component.spec for component in system.components.values()))
    return {str(account) for spec in specs if (account := stated(spec, "domains.account"))}


def senders(component: Component) -> list[Component]:
    """Return the component and all whose requests or messages reach it, the nearest first."""
    reached = [component]
    seen = {component}
    # Breadth-first search: `reached` grows during the loop.
    for target in reached:
        for source in _direct_senders(target):
            if source not in seen:
                seen.add(source)
                reached.append(source)
    return reached


def _direct_senders(target: Component) -> Iterator[Component]:
    """Yield the components that send to the target. A topic sends to its consumers, against the dependency."""
    yield from (edge.source for edge in target.incoming if edge.kind != "consume")
    yield from (edge.targets[0] for edge in target.outgoing if edge.kind == "consume")


def needed_by(subject: Component | Flow) -> list[Component]:
    """Return all components that the component or flow depends on, with itself or its entry."""
    start = [subject] if isinstance(subject, Component) else filter(None, (subject.entry, *subject.through))
    return postorder(start, lambda component: (target for edge in component.outgoing for target in edge.targets))


def flows_through(subject: Component | Flow) -> list[Flow]:
    """Return the flows that reach the subject, those with an objective first."""
    if isinstance(subject, Flow):
        return [subject]
    units = units_of(subject.system)
    upstream = dict.fromkeys(flow for component in senders(subject) for flow in component.entered_by)
    # A call with `in` is only made for some of the flows upstream.
    arrivals = (origins for step, origins in units.walk(starts_of(upstream)) if step.end.component is subject)
    flows = {*subject.entered_by, *(flow for origins in arrivals for flow in units.flows_in(origins))}
    return sorted(flows, key=lambda flow: (flow.spec.slo is None, full_name(flow)))


def users_of(component: Component) -> list[Component]:
    """Return the components of other systems that use the component, directly or not."""
    users = postorder([component], lambda target: (edge.source for edge in target.incoming))
    return [user for user in reversed(users) if user.system is not component.system and not isinstance(user, Topic)]


def link_towards(subject: Component | Flow, own: Container[str]) -> Element | None:
    """Return the nearest call, publish or flow of an own system that leads to the subject, or None if none does."""
    return next((way for way in ways_towards(subject) if way.system.name in own), None)


def ways_towards(subject: Component | Flow | None) -> Iterator[Element]:
    """Yield the flows, calls and publishes by which requests or messages reach the subject."""
    for target in senders(subject) if isinstance(subject, Component) else ():
        yield from (edge.item for edge in target.incoming)
        yield from target.entered_by


def may_affect_other_systems(system: System, route: str) -> bool:
    """Return whether the component or flow of a route sends to another system, or is used by one.

    A line of `defaults`, or one that belongs to no part, may be about any component.
    """
    section, *steps = route_steps(route)
    name = steps[0] if steps else ""
    if section == "defaults" or (section, name) == ("system", ""):
        return any(map(_is_linked_to_others, system.components.values()))
    subject = system.flows.get(name) if section == "flows" else system.components.get(name)
    return subject is not None and section in ("flows", COMPONENT) and _is_linked_to_others(subject)


def _is_linked_to_others(subject: Component | Flow) -> bool:
    """Return whether the subject depends on another system, sends messages to one, or is used by one."""
    system = subject.system
    for dependency in needed_by(subject):
        is_in_unread_system = isinstance(dependency, Outside) and "/" in dependency.name
        if dependency.system is not system or is_in_unread_system:
            return True
        if isinstance(dependency, Topic) and any(edge.source.system is not system for edge in dependency.incoming):
            return True
    return isinstance(subject, Component) and bool(users_of(subject))


def routes_around(subject: Component | Flow, system: str) -> list[tuple[str, ...]]:
    """Return the routes of the system's components and flows that send to the subject, or that the subject needs."""
    components = [*(senders(subject) if isinstance(subject, Component) else ()), *needed_by(subject)]
    routes = [(COMPONENT, part.name.partition("/")[0]) for part in components if part.system.name == system]
    return [*routes, *(("flows", flow.name) for flow in flows_through(subject) if flow.system.name == system)]
