"""Says what a moved link, a split or a merge must keep, and where its old findings go."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property
from typing import TYPE_CHECKING

from archlint.engine.findings.fingerprint import Route
from archlint.engine.gate.matching.links import ComparedLink
from archlint.engine.gate.matching.moves import Moves
from archlint.engine.gate.matching.parts import SystemPart, part_at
from archlint.records import dataclass

if TYPE_CHECKING:
    from archlint.engine.gate.loading.values import Field
    from archlint.engine.gate.matching.pairing import Pairing

Place = tuple[str, Route]
"""A system, and a route in it."""


@dataclass(frozen=True, slots=True)
class Takeover:
    """A component or link (`new`, at `route` in `system`) that takes over work from one in the base (`old`).

    `is_successor` means that it replaces the old one. Otherwise it takes, or may take, only part of the work.
    With `only_keys`, no other fields are compared.
    """

    system: str
    route: Route
    old: Field
    new: Field
    is_successor: bool
    only_keys: frozenset[str] | None = None


class Takeovers:
    """What takes over from what in a change. Parts have their new names."""

    def __init__(self, pairing: Pairing) -> None:
        self._pairing = pairing
        self._moves = Moves(pairing)
        self._gained = set(self._moves.links.gained)

    def all(self) -> Iterator[Takeover]:
        """Yield each component and link with the predecessor whose safeguards it should have."""
        for old, takers in self._moves.takers.items():
            yield from filter(None, (self._component_takeover(old, taker) for taker in takers))
        for link in self._moves.links.new:
            for old_link in self._predecessors_of(link):
                is_same = self._moves.moved_links.get(old_link) == link
                yield Takeover(link.system, link.route, old_link.field, link.field, is_same)
        # These inherit nothing, but `required: false` must not hide a dropped safeguard from the reviewer.
        for old_link, link in self._moves.optional_substitutes():
            yield Takeover(link.system, link.route, old_link.field, link.field, is_successor=False)
            if old_link.target != link.target and (fields := self._comparable_fields(old_link.target, link.target)):
                yield Takeover(link.target.system, link.target.route, *fields, is_successor=False)

    def replacements(self) -> Iterator[tuple[SystemPart, SystemPart, Field]]:
        """Yield each replaced component, its replacement, and the field to report it at."""
        links = {link.target: link for link in reversed(self._moves.links.new)}
        for old, new in self._replaced.items():
            if new in self._pairing.new_parts:
                yield old, new, self._pairing.new_field(new)
            elif new in links:  # it is declared in a manifest that the change doesn't touch
                yield old, new, links[new].field

    def successor_of(self, system: str, route: Route) -> Place | None:
        """Return where the subject of a route is now, if its link has moved or its component is replaced."""
        if old := self._moved_link_at(system, route):
            return _place_in(self._moves.moved_links[old], old, route)
        part = part_at(system, route)
        return _place_in(self._replaced[part], part, route) if part and part in self._replaced else None

    def heirs_of(self, system: str, route: Route) -> list[Place]:
        """Return the places that a route's findings may move to when its element's work is split.

        For a moved link, these are in the new links from its old caller to its new one. For a component, they are in
        each component that takes over some of its work.
        """
        if old := self._moved_link_at(system, route):
            hops = (hop for hop in self._moves.links.gained if self._leads_to(hop, old))
            return [_place_in(hop, old, route) for hop in hops if hop.may_succeed(old)]
        part = part_at(system, route)
        return [_place_in(taker, part, route) for taker in self._moves.takers.get(part, ())] if part else []

    def _moved_link_at(self, system: str, route: Route) -> ComparedLink | None:
        links = (link for link in self._moves.moved_links if link.system == system)
        return next((link for link in links if route[: len(link.route)] == link.route), None)

    @cached_property
    def _replaced(self) -> dict[SystemPart, SystemPart]:
        """Map each component that is removed or has lost all callers to the single one that takes all its work."""
        without_callers = {target for link in self._moves.links.lost for target in link.targets}
        without_callers -= {target for link in self._moves.links.new for target in link.targets}
        return {
            old: takers[0]
            for old, takers in self._moves.takers.items()
            if len(takers) == 1 and (old in without_callers or self._moves.is_removed(old))
        }

    @cached_property
    def names(self) -> set[str]:
        """Return the names of the components that give or take work."""
        parts = (part for old, takers in self._moves.takers.items() for part in (old, *takers))
        return {word for part in parts for word in part.name.split("/")}

    def _comparable_fields(self, old: SystemPart, taker: SystemPart) -> tuple[Field, Field] | None:
        """Return the fields of two components if manifests declare both in the same section."""
        if old not in self._moves.old_parts or taker not in self._pairing.new_parts:
            return None
        before = self._pairing.old_field(self._moves.old_parts[old])
        after = self._pairing.new_field(taker)
        if before.path[0] != after.path[0] or any(field.version.is_drafted(field.path) for field in (before, after)):
            return None
        return before, after

    def _component_takeover(self, old: SystemPart, taker: SystemPart) -> Takeover | None:
        """Return the record that `taker` gets work from `old`, or None if their safeguards shouldn't be compared."""
        fields = self._comparable_fields(old, taker)
        if fields is None:
            return None
        # A component that was already in use isn't compared with one that remains, just for gaining a link from it.
        if not self._moves.is_added(taker) and old not in self._replaced and not self._was_unlinked(taker):
            return None
        is_successor = old in self._replaced and self._moves.is_removed(old) and self._moves.is_added(taker)
        return Takeover(taker.system, taker.route, *fields, is_successor)

    def _predecessors_of(self, link: ComparedLink) -> list[ComparedLink]:
        """Return the base links whose work this link does, or may do."""
        if same := [old for old, new in self._moves.moved_links.items() if new == link]:
            return same
        if link in self._gained:
            return [old for old in self._moves.links.old if self._has_work_of(link, old) or self._leads_to(link, old)]
        # In a merge, a link that stays gets the work of one that goes.
        return [
            old for old in self._moves.links.lost if old not in self._moves.moved_links and self._has_work_of(link, old)
        ]

    def _has_work_of(self, link: ComparedLink, old: ComparedLink) -> bool:
        """Return whether `link` may do the work of a different base link, with each end the same or its successor."""
        if link.key != old.key or (link.holder, link.targets) == (old.holder, old.targets):
            return False
        has_holder = link.holder in (old.holder, *self._moves.takers.get(old.holder, ()))
        has_target = link.target in (*old.targets, *self._moves.takers.get(old.target, ()))
        return has_holder and has_target and link.has_access_of(old)

    def _leads_to(self, hop: ComparedLink, old: ComparedLink) -> bool:
        """Return whether a new link leads from the holder of a moved link to its new holder."""
        moved = self._moves.moved_links.get(old)
        return moved is not None and hop.holder == old.holder and moved.holder in hop.targets

    def _was_unlinked(self, part: SystemPart) -> bool:
        """Return whether no link had the component at either end before."""
        return not any(part in (link.holder, *link.targets) for link in self._moves.links.old)


def _place_in(new: ComparedLink | SystemPart, old: ComparedLink | SystemPart, route: Route) -> Place:
    """Return the system and route that result from replacing the prefix `old.route` with `new.route`."""
    return new.system, (*new.route, *route[len(old.route) :])
