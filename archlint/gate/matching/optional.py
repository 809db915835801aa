"""Defines which links and components are optional. An optional one never succeeds a required one."""

from __future__ import annotations

from collections.abc import Container, Iterator

from archlint.gate.matching.elements import CALLING_KEYS, ElementId, Located, references_in
from archlint.gate.snapshots.values import FieldValue, field_at
from archlint.manifest.models import EDGE_KEYS


def is_optional(link: FieldValue) -> bool:
    """Return whether a call or dependency has `required: false`, directly or from `defaults`."""
    required = link.inner.get("required")
    return required is not None and required.value is False


class Callers:
    """The callers of each component in one revision. A flow counts as a caller of its entry and its networks."""

    def __init__(self, elements: Located) -> None:
        self._links: dict[ElementId, list[tuple[ElementId, FieldValue]]] = {}
        for caller, (snapshot, path) in elements.items():
            field = field_at(snapshot, path)
            links = (field,) if caller.namespace == "flows" else _links_in(field)
            for link in links:
                for target in _targets_of(link):
                    self._links.setdefault(target, []).append((caller, link))

    def links_to(self, element: ElementId) -> list[tuple[ElementId, FieldValue]]:
        """Return each link to a component, with its caller."""
        return self._links.get(element, [])

    def requiring(self, element: ElementId) -> set[ElementId]:
        """Return the callers with a required link to a component."""
        return {caller for caller, link in self.links_to(element) if not is_optional(link)}

    def is_optional(self, element: ElementId, through: Container[ElementId]) -> bool:
        """Return whether every path to a component has an optional link. Only callers in `through` are followed."""
        # Walk up the required links. Reaching an element without callers, or not in `through`, shows a required path.
        seen = {element}
        pending = [element]
        for current in pending:
            if current not in through or not self.links_to(current):
                return False
            callers = self.requiring(current) - seen
            seen |= callers
            pending += callers
        # A cycle of required links that nothing else calls isn't optional.
        return any(is_optional(link) for current in seen for _, link in self.links_to(current))


def _links_in(holder: FieldValue) -> Iterator[FieldValue]:
    for key, field in holder.inner.items():
        if key in EDGE_KEYS:
            yield from field.items
        elif key == "operations":
            for operation in field.inner.values():
                yield from _links_in(operation)


def _targets_of(link: FieldValue) -> Iterator[ElementId]:
    """Yield the components that a link or flow uses. Using a topic also uses its broker."""
    for key, target in references_in(link.data, link.snapshot):
        if key in CALLING_KEYS:
            yield target
            if target.broker:
                yield target.broker
