"""Finds where work goes if names do not show it: a moved call, a new provider, a split or a merge.

`ElementPairing` says which elements are the same, one to one. What is left over is followed here, along the links.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cached_property

from archlint.engine.findings.fingerprint import COMPONENT
from archlint.gate.matching.elements import ElementId, target_of
from archlint.gate.matching.items import equal_values
from archlint.gate.matching.links import ComparedLink, LinkDiff
from archlint.gate.matching.optional import Callers
lazy from archlint.gate.matching.pairing import ElementPairing
lazy from archlint.gate.snapshots.values import FieldValue

_ROLES = {"datastores": "data", "caches": "data", "brokers": "messages", "networks": "traffic"}
"""A link moves only between targets of one role. Services, jobs, externals and unknown elements share the rest."""


class Moves:
    """The moved links of a change, and the components that take over work. Elements have their head names."""

    def __init__(self, pairing: ElementPairing) -> None:
        self._pairing = pairing
        self.links = LinkDiff(pairing)
        self.base_elements = {pairing.head_element(base): base for base in pairing.base_elements}
        self.moved_links: dict[ComparedLink, ComparedLink] = {}
        """The head link that each lost link is now."""
        self.successors: dict[ElementId, list[ElementId]] = {}
        """The components that get work of each base component."""
        self._rejected_as_optional: dict[tuple[ComparedLink, ComparedLink], None] = {}
        self._follow_entries()
        # Start with the strongest evidence, because each step only sees the links that are still unmatched.
        self._follow_links(self._has_other_source)
        self._follow_links(self._is_behind_new_service)
        self._follow_links(self._has_other_target)
        self._follow_links(self._is_same_work_at_successor)
        self._follow_links(self._goes_to_provider)
        self._follow_new_stores()
        self._follow_dropped_stores()

    def optional_substitutes(self) -> Iterator[tuple[ComparedLink, ComparedLink]]:
        """Yield each required link without a successor, with an optional link that may handle the same data."""
        moved = set(self.moved_links.values())
        for base, head in self._rejected_as_optional:
            if base in self.moved_links or head in moved:
                continue
            are_to_stores = self._is_to_store(base) and self._is_to_store(head)
            if base.targets == head.targets or are_to_stores or (base.is_write and head.is_write):
                yield base, head

    def _allowed_successors(self, base: ComparedLink, candidates: Iterable[ComparedLink]) -> list[ComparedLink]:
        """Return the candidates that may succeed a link, and record those rejected for being optional."""
        admitted = []
        for head in candidates:
            if head.may_succeed(base) and not self._source_becomes_optional(base, head):
                admitted.append(head)
            else:
                self._rejected_as_optional[base, head] = None
        return admitted

    def _source_becomes_optional(self, base: ComparedLink, head: ComparedLink) -> bool:
        """Return whether pairing two links would make an added optional component succeed a removed required one."""
        if not self.is_removed(base.source):
            return False
        return head.source in self._added_optional and self.base_elements[base.source] not in self._removed_optional

    @cached_property
    def _added_optional(self) -> set[ElementId]:
        """Return the added components that are only reached through a link with `required: false`."""
        added = set(filter(self.is_added, self._pairing.head_elements))
        callers = Callers(self._pairing.head_elements)
        return {element for element in added if callers.is_optional(element, added)}

    @cached_property
    def _removed_optional(self) -> set[ElementId]:
        """Return the removed components that were only reached through a link with `required: false`."""
        removed = {base for element, base in self.base_elements.items() if self.is_removed(element)}
        callers = Callers(self._pairing.base_elements)
        return {element for element in removed if callers.is_optional(element, removed)}

    def _follow_entries(self) -> None:
        """Follow each flow that now enters at another component."""
        pairing = self._pairing
        for flow, base_flow in pairing.base_element_of.items():
            if flow.namespace == "flows":
                base = _entry_of(pairing.base_field(base_flow))
                head = _entry_of(pairing.head_field(flow))
                if base and head:
                    self._add_successor(pairing.head_element(base), head)

    def _follow_links(self, may_be_same: Callable[[ComparedLink, ComparedLink], bool]) -> None:
        """Pair the lost links with the gained links that may be the same, and note who takes over from whom."""
        gained = self._unmatched_gained_links()
        candidates = {
            base: self._allowed_successors(
                base, (link for link in gained if link.key == base.key and may_be_same(base, link))
            )
            for base in self.links.lost
            if base not in self.moved_links
        }
        best_matches = {}
        for base, links in candidates.items():
            best = _most_similar(base, links)
            if len(best) == 1:
                best_matches[base] = best[0]
        self._record_possible_successors(candidates, best_matches)
        self._record_moved_links(best_matches)

    def _record_possible_successors(
        self, candidates: dict[ComparedLink, list[ComparedLink]], best_matches: dict[ComparedLink, ComparedLink]
    ) -> None:
        """Record that each lost link's candidates may take over its work, unless both have a different best match."""
        claimed = set(best_matches.values())
        for base, links in candidates.items():
            for link in links:
                both_match_others = base in best_matches and link != best_matches[base] and link in claimed
                if not both_match_others:
                    self._add_successors(base, link)

    def _record_moved_links(self, best_matches: dict[ComparedLink, ComparedLink]) -> None:
        """Record that each lost link has moved to its best match among the gained links."""
        for base, link in best_matches.items():
            moves_to_provider = base.targets != link.targets and self._section(link.target) == "externals"
            if moves_to_provider:
                # Several services or datastores can merge into one, but a provider only replaces its closest match.
                rivals = [rival for rival in best_matches if best_matches[rival] == link]
                if base not in _most_similar(link, rivals):
                    continue
            self.moved_links[base] = link

    def _unmatched_gained_links(self) -> list[ComparedLink]:
        """Return the gained links that aren't matched with a lost link yet."""
        moved = set(self.moved_links.values())
        return [link for link in self.links.gained if link not in moved]

    def _has_other_source(self, base: ComparedLink, head: ComparedLink) -> bool:
        """Return whether `head` may be `base` moved to another caller, because its targets and access are the same."""
        return base.targets == head.targets and base.has_access_of(head)

    def _is_behind_new_service(self, base: ComparedLink, head: ComparedLink) -> bool:
        """Return whether `caller -> target` became `caller -> new service -> new target`, with `head` as last hop."""
        section = self._section(base.target)
        if section == "services" or section != self._section(head.target):
            return False
        if not base.has_access_of(head):
            return False
        if not self.is_added(head.source) or not self.is_added(head.target):
            return False
        return any(link.source == base.source and head.source in link.targets for link in self.links.gained)

    def _has_other_target(self, base: ComparedLink, head: ComparedLink) -> bool:
        """Return whether `head` may be `base` redirected, because the same caller uses it for the same purpose."""
        return base.source == head.source and self._has_same_role(base, head)

    def _is_same_work_at_successor(self, base: ComparedLink, head: ComparedLink) -> bool:
        """Return whether `head` serves the purpose of `base`, from a component that took over work from its caller."""
        return head.source in self.successors.get(base.source, ()) and self._has_same_role(base, head)

    def _goes_to_provider(self, base: ComparedLink, head: ComparedLink) -> bool:
        """Return whether the same caller may now use a provider or another system in place of the base target."""
        # A component of an unchanged manifest, and so of another system, has the section "".
        is_outside = self._section(head.target) in ("externals", "")
        return is_outside and base.source == head.source and base.has_access_of(head)

    def _has_same_role(self, base: ComparedLink, head: ComparedLink) -> bool:
        """Return whether both targets serve the same purpose, such as data or messages, with compatible access."""
        base_role = _ROLES.get(self._section(base.target), "")
        head_role = _ROLES.get(self._section(head.target), "")
        if base_role != head_role:
            return False
        # One link that reads and writes may replace two, but a read does not do the work of a write.
        return base.has_access_of(head) or head.field.data["access"] != "read"

    def _follow_new_stores(self) -> None:
        """Record the added targets that take over work when a service is split.

        If `billing` is split off `shop` with a new database, that takes over from the one that `shop` still uses.
        """
        for link in self._unmatched_gained_links():
            if not self.is_added(link.target):
                continue
            for base in self.links.base:
                if (
                    base.key == link.key
                    and self._is_same_work_at_successor(base, link)
                    and self._allowed_successors(base, [link])
                ):
                    self._add_successors(base, link)

    def _follow_dropped_stores(self) -> None:
        """Follow a removed datastore's work to one that its callers already used. Such a merge adds no link."""
        dropped = [
            link for link in self.links.lost if link.target not in self.successors and self.is_removed(link.target)
        ]
        for base in dropped:
            if not self._is_to_store(base):
                continue
            remaining = [link for link in self.links.head if link.source == base.source and self._is_to_store(link)]
            candidates = [link for link in remaining if _kind_of_target(link) == _kind_of_target(base)]
            # A datastore with another technology only counts if it is the caller's only one.
            if not candidates and len(remaining) == 1:
                candidates = remaining
            for link in self._allowed_successors(base, candidates):
                self._add_successors(base, link)

    def _is_to_store(self, link: ComparedLink) -> bool:
        return self._section(link.target) == "datastores"

    def _add_successors(self, base: ComparedLink, head: ComparedLink) -> None:
        """Record that the caller and the target of `head` take over work from those of `base`."""
        self._add_successor(base.source, head.source)
        for target in base.targets:
            if target not in head.targets:
                self._add_successor(target, head.target)

    def _add_successor(self, base: ElementId, head: ElementId) -> None:
        """Record that `head` takes over work from `base`. For two topics, record the same for their brokers."""
        if base != head and head not in self.successors.setdefault(base, []):
            self.successors[base].append(head)
        if base.broker and head.broker:
            self._add_successor(base.broker, head.broker)

    def _section(self, element: ElementId) -> str:
        """Return the section of a component in either revision, or "" if it is in a manifest that is unchanged."""
        if element.broker:
            return "brokers"
        located = self._pairing.head_elements.get(element) or self._pairing.base_elements.get(
            self.base_elements.get(element, element)
        )
        if not located:
            return ""
        _, path = located
        return str(path[0])

    def is_added(self, element: ElementId) -> bool:
        return element in self._pairing.head_elements and element not in self.base_elements

    def is_removed(self, element: ElementId) -> bool:
        return element in self.base_elements and element not in self._pairing.head_elements


def _most_similar(link: ComparedLink, others: Sequence[ComparedLink]) -> list[ComparedLink]:
    """Return those of the other links that have the most values in common with this one."""
    scores = {other: equal_values(link.field, other.field) for other in others}
    most = max(scores.values(), default=0)
    return [other for other in others if scores[other] == most]


def _entry_of(flow: FieldValue) -> ElementId | None:
    entry = flow.inner.get("entry")
    is_declared = entry is not None and not flow.snapshot.is_drafted(entry.path)
    return target_of(str(entry.data), COMPONENT, flow.snapshot) if entry and is_declared else None


def _kind_of_target(link: ComparedLink) -> object:
    """Return the section and the technology of the link's target, in the link's own revision."""
    return link.field.snapshot.resolved_kind(str(link.field.data.get("to")))
