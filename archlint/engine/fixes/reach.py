"""Finds what a changed value can affect. A trial checks only that, so its time depends on the change alone."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator

from archlint.analysis.formulas.graph import postorder
from archlint.analysis.requests.paths import with_callers
from archlint.analysis.technology import technology_of
from archlint.system.elements import Broker, Call, Caller, Component, Element, Network, Path, System, Topic


def find_affected(system: System, changed: Collection[Path]) -> Callable[[Element], bool]:
    """Return a predicate: whether an element may get other findings when the fields at these paths change.

    Load flows down from a component. Delay and failure flow up from all components that get this load. The predicate
    compares names, because checks also run on copies of the system.
    """
    by_path = {component.path: component for component in system.components.values()}
    if any(path[:2] not in by_path for path in changed):  # a flow, a lock, or the system itself
        return lambda _: True
    loaded = postorder([by_path[path[:2]] for path in changed], _load_receivers)
    downstream = _names(loaded)
    upstream = with_callers(loaded)
    affected = _names([*upstream, *_networks_before(upstream), *_with_same_technology(loaded, system)])

    def is_affected(element: Element) -> bool:
        """Return whether the change may reach the element. An element without a component is always affected."""
        if element.component is None:
            return True
        name = element.component.system.name, element.component.name
        if isinstance(element, Call) and name not in downstream:
            # The caller's load is unchanged, so only its calls to affected components can differ.
            ends = [*element.targets, *element.through, *filter(None, element.fallbacks)]
            return not affected.isdisjoint(_names(ends))
        return name in affected

    return is_affected


def _load_receivers(component: Component) -> Iterator[Component]:
    """Yield the components that get load from this one, or through it, such as targets, replicas and consumers."""
    for edge in component.outgoing:
        yield from edge.targets
        yield from filter(None, edge.fallbacks)
    yield from component.replicas
    if isinstance(component, Network):
        callers = (other for other in component.system.components.values() if isinstance(other, Caller))
        passing = (call for caller in callers for call in caller.calls if component in call.through)
        yield from (target for call in passing for target in call.targets)
    if isinstance(component, Broker):
        yield from component.topics.values()
    if isinstance(component, Topic):
        yield from (consume.consumer for consume in component.consumers)


def _networks_before(components: Iterable[Component]) -> Iterator[Component]:
    """Yield the networks, such as gateways, that flows and calls pass through to reach these components."""
    # No edge leads from a gateway to the service behind it, but the gateway's checks read that service.
    for component in components:
        for flow in component.entered_by:
            yield from flow.through
        for call in component.incoming_calls:
            yield from call.through


def _with_same_technology(components: Iterable[Component], system: System) -> Iterator[Component]:
    """Return the system's components that use the same technology as one of these, and so may share a quota."""
    # The quota of an account is reported at only one of the components that use it.
    technologies = {technology_of(component) for component in components} - {None}
    return (component for component in system.components.values() if technology_of(component) in technologies)


def _names(components: Iterable[Component]) -> set[tuple[str, str]]:
    """Return the system name and the name of each component."""
    return {(component.system.name, component.name) for component in components}
