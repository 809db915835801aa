"""Says what a moved link, a split or a merge must keep, and where its base findings go."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property

from msgspec import Struct

from archlint.engine.findings.fingerprint import Route
from archlint.gate.matching.elements import ElementId, element_at
from archlint.gate.matching.links import ComparedLink
from archlint.gate.matching.moves import Moves
lazy from archlint.gate.matching.pairing import ElementPairing
lazy from archlint.gate.snapshots.values import FieldValue

Place = tuple[str, Route]
"""A system, and a route in it."""


class Successor(Struct, frozen=True):
    """A component or link (`head`, at `route` in `system`) that takes over work from one in the base (`base`).

    `is_full` means that it replaces the base one. Otherwise it takes, or may take, only part of the work.
    With `only_keys`, no other fields are compared.
    """

    system: str
    route: Route
    base: FieldValue
    head: FieldValue
    is_full: bool
    only_keys: frozenset[str] | None = None


class Successors:
    """What takes over from what in a change. Elements have their head names."""

    def __init__(self, pairing: ElementPairing) -> None:
        self._pairing = pairing
        self._moves = Moves(pairing)
        self._gained = set(self._moves.links.gained)

    def all(self) -> Iterator[Successor]:
        """Yield each component and link with the predecessor whose safeguards it should have."""
        for base, successors in self._moves.successors.items():
            yield from filter(None, (self._component_successor(base, successor) for successor in successors))
        for link in self._moves.links.head:
            for base_link in self._predecessors_of(link):
                is_same = self._moves.moved_links.get(base_link) == link
                yield Successor(link.system, link.route, base_link.field, link.field, is_same)
        # These inherit nothing, but `required: false` must not hide a dropped safeguard from the reviewer.
        for base_link, link in self._moves.optional_substitutes():
            yield Successor(link.system, link.route, base_link.field, link.field, is_full=False)
            if base_link.target != link.target and (fields := self._comparable_fields(base_link.target, link.target)):
                yield Successor(link.target.system, link.target.route, *fields, is_full=False)

    def replacements(self) -> Iterator[tuple[ElementId, ElementId, FieldValue]]:
        """Yield each replaced component, its replacement, and the field to report it at."""
        links = {link.target: link for link in reversed(self._moves.links.head)}
        for base, head in self._replaced.items():
            if head in self._pairing.head_elements:
                yield base, head, self._pairing.head_field(head)
            elif head in links:  # it is declared in a manifest that the change doesn't touch
                yield base, head, links[head].field

    def full_successor_of(self, system: str, route: Route) -> Place | None:
        """Return where the subject of a route is now, if its link has moved or its component is replaced."""
        if base := self._moved_link_at(system, route):
            return _place_in(self._moves.moved_links[base], base, route)
        element = element_at(system, route)
        return _place_in(self._replaced[element], element, route) if element and element in self._replaced else None

    def partial_successors_of(self, system: str, route: Route) -> list[Place]:
        """Return the places that a route's findings may move to when its element's work is split.

        For a moved link, these are in the new links from its old caller to its new one. For a component, they are in
        each component that takes over some of its work.
        """
        if base := self._moved_link_at(system, route):
            hops = (hop for hop in self._moves.links.gained if self._leads_to(hop, base))
            return [_place_in(hop, base, route) for hop in hops if hop.may_succeed(base)]
        element = element_at(system, route)
        return (
            [_place_in(successor, element, route) for successor in self._moves.successors.get(element, ())]
            if element
            else []
        )

    def _moved_link_at(self, system: str, route: Route) -> ComparedLink | None:
        links = (link for link in self._moves.moved_links if link.system == system)
        return next((link for link in links if route[: len(link.route)] == link.route), None)

    @cached_property
    def _replaced(self) -> dict[ElementId, ElementId]:
        """Map each component that is removed or has lost all callers to the single one that takes all its work."""
        without_callers = {target for link in self._moves.links.lost for target in link.targets}
        without_callers -= {target for link in self._moves.links.head for target in link.targets}
        return {
            base: successors[0]
            for base, successors in self._moves.successors.items()
            if len(successors) == 1 and (base in without_callers or self._moves.is_removed(base))
        }

    @cached_property
    def names(self) -> set[str]:
        """Return the names of the components that give or take work."""
        elements = (element for base, successors in self._moves.successors.items() for element in (base, *successors))
        return {word for element in elements for word in element.name.split("/")}

    def _comparable_fields(self, base: ElementId, successor: ElementId) -> tuple[FieldValue, FieldValue] | None:
        """Return the fields of two components if manifests declare both in the same section."""
        if base not in self._moves.base_elements or successor not in self._pairing.head_elements:
            return None
        base_field = self._pairing.base_field(self._moves.base_elements[base])
        head_field = self._pairing.head_field(successor)
        if base_field.path[0] != head_field.path[0] or any(
            field.snapshot.is_drafted(field.path) for field in (base_field, head_field)
        ):
            return None
        return base_field, head_field

    def _component_successor(self, base: ElementId, successor: ElementId) -> Successor | None:
        """Return the record that `successor` gets work from `base`, or None if their safeguards aren't compared."""
        fields = self._comparable_fields(base, successor)
        if fields is None:
            return None
        # A component that was already in use isn't compared with one that remains, just for gaining a link from it.
        if not self._moves.is_added(successor) and base not in self._replaced and not self._was_unlinked(successor):
            return None
        is_full = base in self._replaced and self._moves.is_removed(base) and self._moves.is_added(successor)
        return Successor(successor.system, successor.route, *fields, is_full)

    def _predecessors_of(self, link: ComparedLink) -> list[ComparedLink]:
        """Return the base links whose work this link does, or may do."""
        if same := [base_link for base_link, head in self._moves.moved_links.items() if head == link]:
            return same
        if link in self._gained:
            return [
                base_link
                for base_link in self._moves.links.base
                if self._has_work_of(link, base_link) or self._leads_to(link, base_link)
            ]
        # In a merge, a link that stays gets the work of one that goes.
        return [
            base_link
            for base_link in self._moves.links.lost
            if base_link not in self._moves.moved_links and self._has_work_of(link, base_link)
        ]

    def _has_work_of(self, link: ComparedLink, base: ComparedLink) -> bool:
        """Return whether `link` may do the work of a different base link, with each end the same or its successor."""
        if link.key != base.key or (link.source, link.targets) == (base.source, base.targets):
            return False
        has_source = link.source in (base.source, *self._moves.successors.get(base.source, ()))
        has_target = link.target in (*base.targets, *self._moves.successors.get(base.target, ()))
        return has_source and has_target and link.has_access_of(base)

    def _leads_to(self, hop: ComparedLink, base: ComparedLink) -> bool:
        """Return whether a new link leads from the source of a moved link to its new source."""
        moved = self._moves.moved_links.get(base)
        return moved is not None and hop.source == base.source and moved.source in hop.targets

    def _was_unlinked(self, element: ElementId) -> bool:
        """Return whether no link had the component at either end before."""
        return not any(element in (link.source, *link.targets) for link in self._moves.links.base)


def _place_in(head: ComparedLink | ElementId, base: ComparedLink | ElementId, route: Route) -> Place:
    """Return the system and route that result from replacing the prefix `base.route` with `head.route`."""
    return head.system, (*head.route, *route[len(base.route) :])
