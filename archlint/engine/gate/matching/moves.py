"""Finds where work goes if names do not show it: a moved call, a new provider, a split or a merge.

`Pairing` says which parts are the same, one to one. What is left over is followed here, along the links.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cached_property
from typing import TYPE_CHECKING

from archlint.engine.findings.fingerprint import COMPONENT
from archlint.engine.gate.matching.items import equal_values
from archlint.engine.gate.matching.links import ComparedLink, Links
from archlint.engine.gate.matching.optional import Callers
from archlint.engine.gate.matching.parts import SystemPart, target_of

if TYPE_CHECKING:
    from archlint.engine.gate.loading.values import Field
    from archlint.engine.gate.matching.pairing import Pairing

_ROLES = {"datastores": "data", "caches": "data", "brokers": "messages", "networks": "traffic"}
"""A link moves only between targets of one role. Services, jobs, externals and unknown parts share the rest."""


class Moves:
    """The moved links of a change, and the components that take over work. Parts have their new names."""

    def __init__(self, pairing: Pairing) -> None:
        self._pairing = pairing
        self.links = Links(pairing)
        self.old_parts = {pairing.new_part(old): old for old in pairing.old_parts}
        self.moved_links: dict[ComparedLink, ComparedLink] = {}
        """The head link that each lost link is now."""
        self.takers: dict[SystemPart, list[SystemPart]] = {}
        """The components that get work of each base component."""
        self._rejected_as_optional: dict[tuple[ComparedLink, ComparedLink], None] = {}
        self._follow_entries()
        # Start with the strongest evidence, because each step only sees the links that are still unmatched.
        self._follow_links(self._has_other_holder)
        self._follow_links(self._is_behind_new_service)
        self._follow_links(self._has_other_target)
        self._follow_links(self._is_same_work_at_successor)
        self._follow_links(self._goes_to_provider)
        self._follow_new_stores()
        self._follow_dropped_stores()

    def optional_substitutes(self) -> Iterator[tuple[ComparedLink, ComparedLink]]:
        """Yield each required link without a successor, with an optional link that may handle the same data."""
        moved = set(self.moved_links.values())
        for old, new in self._rejected_as_optional:
            if old in self.moved_links or new in moved:
                continue
            are_to_stores = self._is_to_store(old) and self._is_to_store(new)
            if old.targets == new.targets or are_to_stores or (old.is_write and new.is_write):
                yield old, new

    def _allowed_successors(self, old: ComparedLink, candidates: Iterable[ComparedLink]) -> list[ComparedLink]:
        """Return the candidates that may succeed a link, and record those rejected for being optional."""
        admitted = []
        for new in candidates:
            if new.may_succeed(old) and not self._holder_becomes_optional(old, new):
                admitted.append(new)
            else:
                self._rejected_as_optional[old, new] = None
        return admitted

    def _holder_becomes_optional(self, old: ComparedLink, new: ComparedLink) -> bool:
        """Return whether pairing two links would make an added optional component succeed a removed required one."""
        if not self.is_removed(old.holder):
            return False
        return new.holder in self._added_optional and self.old_parts[old.holder] not in self._removed_optional

    @cached_property
    def _added_optional(self) -> set[SystemPart]:
        """Return the added components that are only reached through a link with `required: false`."""
        added = set(filter(self.is_added, self._pairing.new_parts))
        callers = Callers(self._pairing.new_parts)
        return {part for part in added if callers.is_optional(part, added)}

    @cached_property
    def _removed_optional(self) -> set[SystemPart]:
        """Return the removed components that were only reached through a link with `required: false`."""
        removed = {old for part, old in self.old_parts.items() if self.is_removed(part)}
        callers = Callers(self._pairing.old_parts)
        return {part for part in removed if callers.is_optional(part, removed)}

    def _follow_entries(self) -> None:
        """Follow each flow that now enters at another component."""
        pairing = self._pairing
        for flow, old_flow in pairing.former.items():
            if flow.namespace == "flows":
                old = _entry_of(pairing.old_field(old_flow))
                new = _entry_of(pairing.new_field(flow))
                if old and new:
                    self._add_taker(pairing.new_part(old), new)

    def _follow_links(self, may_be_same: Callable[[ComparedLink, ComparedLink], bool]) -> None:
        """Pair the lost links with the gained links that may be the same, and note who takes over from whom."""
        gained = self._unmatched_gained_links()
        candidates = {
            old: self._allowed_successors(
                old, (link for link in gained if link.key == old.key and may_be_same(old, link))
            )
            for old in self.links.lost
            if old not in self.moved_links
        }
        best_matches = {}
        for old, links in candidates.items():
            best = _most_similar(old, links)
            if len(best) == 1:
                best_matches[old] = best[0]
        self._record_possible_takers(candidates, best_matches)
        self._record_moved_links(best_matches)

    def _record_possible_takers(
        self, candidates: dict[ComparedLink, list[ComparedLink]], best_matches: dict[ComparedLink, ComparedLink]
    ) -> None:
        """Record that each lost link's candidates may take over its work, unless both have a different best match."""
        claimed = set(best_matches.values())
        for old, links in candidates.items():
            for link in links:
                both_match_others = old in best_matches and link != best_matches[old] and link in claimed
                if not both_match_others:
                    self._add_takers(old, link)

    def _record_moved_links(self, best_matches: dict[ComparedLink, ComparedLink]) -> None:
        """Record that each lost link has moved to its best match among the gained links."""
        for old, link in best_matches.items():
            moves_to_provider = old.targets != link.targets and self._section(link.target) == "externals"
            if moves_to_provider:
                # Several services or datastores can merge into one, but a provider only replaces its closest match.
                rivals = [rival for rival in best_matches if best_matches[rival] == link]
                if old not in _most_similar(link, rivals):
                    continue
            self.moved_links[old] = link

    def _unmatched_gained_links(self) -> list[ComparedLink]:
        """Return the gained links that aren't matched with a lost link yet."""
        moved = set(self.moved_links.values())
        return [link for link in self.links.gained if link not in moved]

    def _has_other_holder(self, old: ComparedLink, new: ComparedLink) -> bool:
        """Return whether `new` may be `old` moved to another caller, because its targets and access are the same."""
        return old.targets == new.targets and old.has_access_of(new)

    def _is_behind_new_service(self, old: ComparedLink, new: ComparedLink) -> bool:
        """Return whether `caller -> target` became `caller -> new service -> new target`, with `new` as last hop."""
        section = self._section(old.target)
        if section == "services" or section != self._section(new.target):
            return False
        if not old.has_access_of(new):
            return False
        if not self.is_added(new.holder) or not self.is_added(new.target):
            return False
        return any(link.holder == old.holder and new.holder in link.targets for link in self.links.gained)

    def _has_other_target(self, old: ComparedLink, new: ComparedLink) -> bool:
        """Return whether `new` may be `old` redirected, because the same caller uses it for the same purpose."""
        return old.holder == new.holder and self._has_same_role(old, new)

    def _is_same_work_at_successor(self, old: ComparedLink, new: ComparedLink) -> bool:
        """Return whether `new` serves the purpose of `old`, from a component that took over work from its caller."""
        return new.holder in self.takers.get(old.holder, ()) and self._has_same_role(old, new)

    def _goes_to_provider(self, old: ComparedLink, new: ComparedLink) -> bool:
        """Return whether the same caller may now use a provider or another system in place of the old target."""
        # A component of an unchanged manifest, and so of another system, has the section "".
        is_outside = self._section(new.target) in ("externals", "")
        return is_outside and old.holder == new.holder and old.has_access_of(new)

    def _has_same_role(self, old: ComparedLink, new: ComparedLink) -> bool:
        """Return whether both targets serve the same purpose, such as data or messages, with compatible access."""
        old_role = _ROLES.get(self._section(old.target), "")
        new_role = _ROLES.get(self._section(new.target), "")
        if old_role != new_role:
            return False
        # One link that reads and writes may replace two, but a read does not do the work of a write.
        return old.has_access_of(new) or new.field.data["access"] != "read"

    def _follow_new_stores(self) -> None:
        """Record the added targets that take over work when a service is split.

        If `billing` is split off `shop` with a new database, that takes over from the one that `shop` still uses.
        """
        for link in self._unmatched_gained_links():
            if not self.is_added(link.target):
                continue
            for old in self.links.old:
                if (
                    old.key == link.key
                    and self._is_same_work_at_successor(old, link)
                    and self._allowed_successors(old, [link])
                ):
                    self._add_takers(old, link)

    def _follow_dropped_stores(self) -> None:
        """Follow a removed datastore's work to one that its callers already used. Such a merge adds no link."""
        dropped = [link for link in self.links.lost if link.target not in self.takers and self.is_removed(link.target)]
        for old in dropped:
            if not self._is_to_store(old):
                continue
            remaining = [link for link in self.links.new if link.holder == old.holder and self._is_to_store(link)]
            candidates = [link for link in remaining if _kind_of_target(link) == _kind_of_target(old)]
            # A datastore with another technology only counts if it is the caller's only one.
            if not candidates and len(remaining) == 1:
                candidates = remaining
            for link in self._allowed_successors(old, candidates):
                self._add_takers(old, link)

    def _is_to_store(self, link: ComparedLink) -> bool:
        return self._section(link.target) == "datastores"

    def _add_takers(self, old: ComparedLink, new: ComparedLink) -> None:
        """Record that the caller and the target of `new` take over work from those of `old`."""
        self._add_taker(old.holder, new.holder)
        for target in old.targets:
            if target not in new.targets:
                self._add_taker(target, new.target)

    def _add_taker(self, old: SystemPart, new: SystemPart) -> None:
        """Record that `new` takes over work from `old`. For two topics, record the same for their brokers."""
        if old != new and new not in self.takers.setdefault(old, []):
            self.takers[old].append(new)
        if old.broker and new.broker:
            self._add_taker(old.broker, new.broker)

    def _section(self, part: SystemPart) -> str:
        """Return the section of a component in either revision, or "" if it is in a manifest that is unchanged."""
        if part.broker:
            return "brokers"
        located = self._pairing.new_parts.get(part) or self._pairing.old_parts.get(self.old_parts.get(part, part))
        if not located:
            return ""
        _, path = located
        return str(path[0])

    def is_added(self, part: SystemPart) -> bool:
        return part in self._pairing.new_parts and part not in self.old_parts

    def is_removed(self, part: SystemPart) -> bool:
        return part in self.old_parts and part not in self._pairing.new_parts


def _most_similar(link: ComparedLink, others: Sequence[ComparedLink]) -> list[ComparedLink]:
    """Return those of the other links that have the most values in common with this one."""
    scores = {other: equal_values(link.field, other.field) for other in others}
    most = max(scores.values(), default=0)
    return [other for other in others if scores[other] == most]


def _entry_of(flow: Field) -> SystemPart | None:
    entry = flow.inner.get("entry")
    is_declared = entry is not None and not flow.version.is_drafted(entry.path)
    return target_of(str(entry.data), COMPONENT, flow.version) if entry and is_declared else None


def _kind_of_target(link: ComparedLink) -> object:
    """Return the section and the technology of the link's target, in the link's own revision."""
    return link.field.version.resolved_kind(str(link.field.data.get("to")))
