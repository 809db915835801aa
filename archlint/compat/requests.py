"""Released functions whose facts are now properties of calls, or methods of `RequestGraph`."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator

from archlint.analysis.load.overload.mitigations import refuses_excess
from archlint.analysis.requests.graph import RequestGraph
from archlint.system.elements import Call, Component

CHAIN, CALLERS = 8, 50
"""The bounds that the way back to the entry of a flow once had. They bound nothing now."""

FEW = 16
"""The number of edges from which they were once found by an index."""


def follows_request(call: Call) -> bool:
    """Return `call.follows_request`: whether the call is made because of a request."""
    return call.follows_request


def is_awaited(call: Call) -> bool:
    return call.is_awaited


def is_hard(call: Call) -> bool:
    """Return `call.is_hard`: whether a request fails if the call fails."""
    return call.is_hard


def may_change(call: Call) -> bool:
    """Return whether the call may write."""
    return call.may_write


def hard_closure(entries: list[Component]) -> dict[Component, None]:
    """Return the components that the entries need, directly or indirectly, as an ordered set."""
    return dict.fromkeys(hard_walk(entries))


def hard_walk(entries: Iterable[Component], besides: Container[Component] = ()) -> Iterator[Component]:
    """Yield the components that the entries need, without passing those in `besides`."""
    return iter(RequestGraph().needed_by(entries, besides=besides))


def needing(components: Iterable[Component]) -> set[Component]:
    """Return these components, and all components whose requests fail with one of them."""
    return set(RequestGraph().dependants(components))


def used_by(entries: Iterable[Component], besides: Container[Component] = ()) -> Iterator[Component]:
    """Yield the components that the entries need or use as alternatives, without passing those in `besides`."""
    return iter(RequestGraph().needed_by(entries, besides=besides, with_alternatives=True))


def nearest_of(components: Iterable[Component]) -> dict[Component, Component]:
    """Return these components and their dependants, each with the nearest of these components that it uses."""
    return RequestGraph().dependants(components, with_alternatives=True)


def stopped_with(components: Iterable[Component]) -> set[Component]:
    """Return these components, and all that have no alternative left when they fail together."""
    return RequestGraph().stopped_by(components)


def rejects_excess(store: Component) -> bool:
    """Return whether a datastore rejects requests beyond its capacity."""
    return refuses_excess(store)
