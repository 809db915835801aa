"""Finds where work goes if names do not show it: a moved call, a new provider, a split or a merge.

`Pairing` says which parts are the same, one to one. What is left over is followed here, along the links.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from functools import cached_property
from typing import TYPE_CHECKING

from archlint.engine.comparing.matching.items import equal_values
from archlint.engine.comparing.matching.links import Link, Links
from archlint.engine.comparing.matching.parts import Part, part_at, target_of
from archlint.engine.findings.fingerprint import COMPONENT, Route
from archlint.records import dataclass

if TYPE_CHECKING:
    from archlint.engine.comparing.loading.values import Field
    from archlint.engine.comparing.matching.pairing import Pairing

Place = tuple[str, Route]
"""A system, and a route in it."""
_ROLES = {"datastores": "data", "caches": "data", "brokers": "messages", "networks": "traffic"}
"""A link moves only between targets of one role. Services, jobs, externals and unknown parts share the rest."""


@dataclass(frozen=True, slots=True)
class Takeover:
    """A component or link that does work of an older one. `route` is that of the newer, in `system`.

    `is_successor` means that it takes the place of the older. Else it has only a part of the work, or may have it.
    With `only_keys`, no other fields are compared.
    """

    system: str
    route: Route
    old: Field
    new: Field
    is_successor: bool
    only_keys: frozenset[str] | None = None


class Takeovers:
    """The moved links of a change, and the components that take over work. Parts have their newer names."""

    def __init__(self, pairing: Pairing) -> None:
        self._pairing = pairing
        self._links = Links(pairing)
        self._old_parts = {pairing.new_part(old): old for old in pairing.old_parts}
        self._moved_links: dict[Link, Link] = {}
        """The newer link that each lost link is now."""
        self._takers: dict[Part, list[Part]] = {}
        """The components that get work of each older component."""
        self._follow_entries()
        # The surest sign first. Each step has only the links that those before it have left.
        self._follow_links(self._has_other_holder)
        self._follow_links(self._is_behind_new_service)
        self._follow_links(self._has_other_target)
        self._follow_links(self._has_other_ends)
        self._follow_links(self._goes_to_provider)
        self._follow_new_stores()
        self._follow_dropped_stores()

    def all(self) -> Iterator[Takeover]:
        """Yield each component and link with the older one whose safeguards it should have."""
        for old, takers in self._takers.items():
            yield from filter(None, (self._of_component(old, taker) for taker in takers))
        for link in self._links.new:
            for old_link in self._models_of(link):
                is_same = self._moved_links.get(old_link) == link
                yield Takeover(link.system, link.route, old_link.field, link.field, is_same)

    def successor_of(self, system: str, route: Route) -> Place | None:
        """Return where the subject of a route is now, if its link has moved or its component is replaced."""
        if old := self._moved_link_at(system, route):
            return _place_in(self._moved_links[old], old, route)
        part = part_at(system, route)
        return _place_in(self._replaced[part], part, route) if part and part in self._replaced else None

    def heirs_of(self, system: str, route: Route) -> list[Place]:
        """Return where else the subject of a route may be: in what has a part of its work, or leads to it now."""
        if old := self._moved_link_at(system, route):
            return [_place_in(hop, old, route) for hop in self._links.gained if self._leads_to(hop, old)]
        part = part_at(system, route)
        return [_place_in(taker, part, route) for taker in self._takers.get(part, ())] if part else []

    def _moved_link_at(self, system: str, route: Route) -> Link | None:
        links = (link for link in self._moved_links if link.system == system)
        return next((link for link in links if route[: len(link.route)] == link.route), None)

    @cached_property
    def _replaced(self) -> dict[Part, Part]:
        """Return the component that has all the work of each older one which is removed, or has lost all callers."""
        left = {target for link in self._links.lost for target in link.targets}
        left -= {target for link in self._links.new for target in link.targets}
        return {
            old: takers[0]
            for old, takers in self._takers.items()
            if len(takers) == 1 and (old in left or self._is_removed(old))
        }

    @cached_property
    def names(self) -> set[str]:
        """Return the names of the components that give or take work."""
        parts = (part for old, takers in self._takers.items() for part in (old, *takers))
        return {word for part in parts for word in part.name.split("/")}

    def _follow_entries(self) -> None:
        """Follow each flow that now enters at another component."""
        pairing = self._pairing
        for flow, old_flow in pairing.former.items():
            if flow.namespace == "flows":
                old, new = _entry_of(pairing.old_field(old_flow)), _entry_of(pairing.new_field(flow))
                if old and new:
                    self._add_taker(pairing.new_part(old), new)

    def _follow_links(self, may_be_same: Callable[[Link, Link], bool]) -> None:
        """Pair the lost links with the gained links that may be the same, and note who takes over from whom."""
        gained = [link for link in self._links.gained if link not in self._moved_links.values()]
        candidates = {
            old: [link for link in gained if link.key == old.key and may_be_same(old, link)]
            for old in self._links.lost
            if old not in self._moved_links
        }
        nearest = {old: link for old, links in candidates.items() if (link := _nearest(old, links))}
        for old, links in candidates.items():
            # A link that has an older one of its own is no second candidate.
            for link in links:
                if link == nearest.get(old) or old not in nearest or link not in nearest.values():
                    self._add_takers(old, link)
        for old, link in nearest.items():
            rivals = [other for other in nearest if nearest[other] == link]
            if old.targets == link.targets or old == _nearest(link, rivals):
                self._moved_links[old] = link

    def _has_other_holder(self, old: Link, new: Link) -> bool:
        return old.targets == new.targets and old.has_access_of(new)

    def _is_behind_new_service(self, old: Link, new: Link) -> bool:
        """Return whether the older holder now calls a new service, which has a new store or provider in its place."""
        sections = {self._section(link.targets[0]) for link in (old, new)}
        if len(sections) > 1 or "services" in sections or not old.has_access_of(new):
            return False
        hops = (link for link in self._links.gained if link.holder == old.holder and new.holder in link.targets)
        return self._is_added(new.holder) and self._is_added(new.targets[0]) and any(hops)

    def _has_other_target(self, old: Link, new: Link) -> bool:
        return old.holder == new.holder and self._has_same_role(old, new)

    def _has_other_ends(self, old: Link, new: Link) -> bool:
        return new.holder in self._takers.get(old.holder, ()) and self._has_same_role(old, new)

    def _goes_to_provider(self, old: Link, new: Link) -> bool:
        """Return whether a provider, or another system, may now do what a store did."""
        is_outside = self._section(new.targets[0]) in ("externals", "")
        return is_outside and old.holder == new.holder and old.has_access_of(new)

    def _has_same_role(self, old: Link, new: Link) -> bool:
        roles = (_ROLES.get(self._section(link.targets[0]), "") for link in (old, new))
        # One link that reads and writes may replace two, but a read does not do the work of a write.
        return len(set(roles)) == 1 and (old.has_access_of(new) or new.field.data["access"] != "read")

    def _follow_new_stores(self) -> None:
        """Follow the work of a split service to new targets, while the rest of the service keeps the old ones."""
        unexplained = (link for link in self._links.gained if link not in self._moved_links.values())
        for link in [link for link in unexplained if self._is_added(link.targets[0])]:
            for old in self._links.old:
                if old.key == link.key and self._has_other_ends(old, link):
                    self._add_takers(old, link)

    def _follow_dropped_stores(self) -> None:
        """Follow a removed store to the stores that its callers already had: a merge adds no link there."""
        dropped = (link for link in self._links.lost if link.targets[0] not in self._takers)
        for old in [link for link in dropped if self._is_removed(link.targets[0])]:
            store = self._pairing.old_field(self._old_parts[old.targets[0]])
            for link in self._links.new if store.path[0] == "datastores" else ():
                if link.holder == old.holder and _kind_of_target(link) == _kind_of_target(old):
                    self._add_takers(old, link)

    def _add_takers(self, old: Link, new: Link) -> None:
        self._add_taker(old.holder, new.holder)
        for target in old.targets:
            if target not in new.targets:
                self._add_taker(target, new.targets[0])

    def _add_taker(self, old: Part, new: Part) -> None:
        if old != new and new not in self._takers.setdefault(old, []):
            self._takers[old].append(new)
        if old.broker and new.broker:
            self._add_taker(old.broker, new.broker)

    def _of_component(self, old: Part, taker: Part) -> Takeover | None:
        """Return the takeover between two components of one section that manifests state, or else None."""
        if old not in self._old_parts or taker not in self._pairing.new_parts:
            return None
        before = self._pairing.old_field(self._old_parts[old])
        after = self._pairing.new_field(taker)
        if before.path[0] != after.path[0] or any(field.version.is_drafted(field.path) for field in (before, after)):
            return None
        # What only gains a link of a component that stays, is what it was.
        if not self._is_added(taker) and old not in self._replaced and not self._is_used_first(taker):
            return None
        is_successor = old in self._replaced and self._is_removed(old) and self._is_added(taker)
        return Takeover(taker.system, taker.route, before, after, is_successor)

    def _models_of(self, link: Link) -> Iterator[Link]:
        """Yield the older links whose work this link does, or may do."""
        if same := [old for old, new in self._moved_links.items() if new == link]:
            yield from same
            return
        is_gained = link in self._links.gained
        for old in self._links.old if is_gained else self._links.lost:
            if old.key != link.key or not (is_gained or old not in self._moved_links):
                continue
            has_holder = link.holder in (old.holder, *self._takers.get(old.holder, ()))
            has_target = link.targets[0] in (*old.targets, *self._takers.get(old.targets[0], ()))
            is_other = (old.holder, old.targets) != (link.holder, link.targets)
            if has_holder and has_target and is_other and old.has_access_of(link):
                yield old
            elif is_gained and self._leads_to(link, old):
                yield old

    def _leads_to(self, hop: Link, old: Link) -> bool:
        """Return whether a new link leads from the holder of a moved link to its new holder."""
        moved = self._moved_links.get(old)
        return moved is not None and hop.holder == old.holder and moved.holder in hop.targets

    def _section(self, part: Part) -> str:
        """Return the section of a component in either revision, or "" if it is in a manifest that is unchanged."""
        if part.broker:
            return "brokers"
        located = self._pairing.new_parts.get(part) or self._pairing.old_parts.get(self._old_parts.get(part, part))
        return str(located[1][0]) if located else ""

    def _is_added(self, part: Part) -> bool:
        return part in self._pairing.new_parts and part not in self._old_parts

    def _is_removed(self, part: Part) -> bool:
        return part in self._old_parts and part not in self._pairing.new_parts

    def _is_used_first(self, part: Part) -> bool:
        """Return whether no link had the component at either end before."""
        return not any(part in (link.holder, *link.targets) for link in self._links.old)


def _place_in(new: Link | Part, old: Link | Part, route: Route) -> Place:
    """Return the place in `new` that a route has in `old`."""
    return new.system, (*new.route, *route[len(old.route) :])


def _nearest(link: Link, others: Iterable[Link]) -> Link | None:
    """Return the link that has the most values in common with this one, or None if several have."""
    by_score: dict[float, list[Link]] = {}
    for other in others:
        by_score.setdefault(equal_values(link.field, other.field), []).append(other)
    best = by_score[max(by_score)] if by_score else []
    return best[0] if len(best) == 1 else None


def _entry_of(flow: Field) -> Part | None:
    entry = flow.inner.get("entry")
    is_stated = entry is not None and not flow.version.is_drafted(entry.path)
    return target_of(str(entry.data), COMPONENT, flow.version) if entry and is_stated else None


def _kind_of_target(link: Link) -> object:
    """Return the section and the technology of the link's target, in the link's own revision."""
    return link.field.version.kinds.get(str(link.field.data.get("to")))
