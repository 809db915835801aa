"""Pairs the elements that a change removes with those that it adds, where only a manifest says what they are."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from functools import cache, cached_property

from archlint.engine.findings.fingerprint import COMPONENT
from archlint.gate.matching.elements import (
    CALLING_KEYS,
    NAMESPACES,
    TOPICS,
    ElementId,
    Located,
    references_in,
    target_of,
)
from archlint.gate.matching.optional import Callers
from archlint.gate.matching.renames import pair_by_words
from archlint.gate.snapshots.values import FieldValue, field_at
from archlint.manifest.text.tree import value_at

_Key = Callable[["_RevisionElements", ElementId], Hashable]
_Fact = tuple[Hashable, Hashable]
_UNPAIRED = "?"
_MIN_UNCHANGED_SHARE = 2 / 3
"""The share of fields that must stay equal for a component that becomes optional to count as renamed."""


class _RevisionElements:
    """The elements of one revision. `unpaired` are those that the other has not; `in_head` gives each its head name.

    A description of an element uses the head names, so that it is equal in both revisions.
    """

    def __init__(
        self, elements: Located, unpaired: Iterable[ElementId], in_head: Callable[[ElementId], ElementId]
    ) -> None:
        self.elements = elements
        self.unpaired = dict.fromkeys(unpaired)
        self.in_head = in_head
        self._field = cache(lambda element: field_at(*elements[element]))
        self._users: dict[ElementId, list[tuple[str, ElementId]]] = {}
        for element, (snapshot, path) in elements.items():
            for key, target in references_in(value_at(snapshot.merged, path), snapshot):
                self._users.setdefault(target, []).append((key, element))
            if element.broker:
                self._users.setdefault(element.broker, []).append((TOPICS, element))

    def kind(self, element: ElementId) -> Hashable:
        """Return what a renamed element must keep: its section, and for a datastore its technology."""
        snapshot, path = self.elements[element]
        if element.broker:
            return TOPICS
        section = path[0]
        is_component = element.namespace != section  # flows, teams and the like have their section as their namespace
        return snapshot.resolved_kind(element.name) if is_component else section

    def facts(self, element: ElementId) -> frozenset[_Fact]:
        """Return each field of an element with its value. A topic also has its broker."""
        fields = self._field(element).inner
        facts = {key: self._comparable(key, field) for key, field in fields.items() if key != TOPICS}
        if element.broker:
            facts["broker"] = self._label(element.broker)
        elif "technology" in facts:
            snapshot, _ = self.elements[element]
            _, technology = snapshot.resolved_kind(element.name)  # so that aliases of a technology are equal
            facts["technology"] = technology or facts["technology"]
        return frozenset(facts.items())

    @cached_property
    def incoming(self) -> Callers:
        return Callers(self.elements)

    def call_facts(self, element: ElementId) -> frozenset[_Fact]:
        """Return the fields of the links to an element, by caller, except for the target and `required`."""
        return frozenset(
            ((self.in_head(caller), key), self._comparable(key, field))
            for caller, link in self.incoming.links_to(element)
            for key, field in link.inner.items()
            if key != "required" and key not in CALLING_KEYS
        )

    def users(self, element: ElementId) -> frozenset[Hashable]:
        """Return how often each other element refers to this one under each key, such as `to`, in a hashable form."""
        reference_counts = Counter((key, self._label(user)) for key, user in self._users.get(element, ()))
        return frozenset(reference_counts.items())

    def dependencies(self, element: ElementId) -> set[ElementId]:
        """Return the known elements that this one refers to, under their head names."""
        return {self.in_head(target) for _, target in _references_of(self.elements, element) if target in self.elements}

    def section(self, element: ElementId) -> Hashable:
        """Return the manifest section that declares an element, such as `services`, or `topics` for a topic."""
        if element.broker:
            return TOPICS
        _, path = self.elements[element]
        return path[0]

    def callers(self, element: ElementId) -> set[tuple[str, ElementId]]:
        """Return the paired elements that call, publish to or consume this one or its topics, each with the link's key.

        Without any, return the paired elements that refer to it in another way, such as `dead_letter`.
        """
        # `_users` also lists a broker's own topics, under the key TOPICS.
        topics = [topic for key, topic in self._users.get(element, ()) if key == TOPICS]
        callers = set()
        other_users = set()
        for target in (element, *topics):
            for key, user in self._users.get(target, ()):
                if key == TOPICS or user in self.unpaired:
                    continue
                head_user = self.in_head(user)
                if key == "any_of":  # a call with alternatives counts as a plain call
                    callers.add(("to", head_user))
                elif key in CALLING_KEYS:
                    callers.add((key, head_user))
                else:
                    other_users.add((key, head_user))
        return callers or other_users

    def entry(self, element: ElementId) -> Hashable:
        """Return the entry of a flow, and None for any other element."""
        entry = self._field(element).inner.get("entry")
        return entry and self._comparable("entry", entry)

    def _comparable(self, key: str, field: FieldValue) -> Hashable:
        """Return a hashable form of a value that is equal in both revisions if only names or order differ."""
        if field.is_mapping:
            return frozenset((name, self._comparable(name, inner)) for name, inner in field.inner.items())
        if field.is_list:
            return frozenset(self._comparable(key, item) for item in field.items)
        holds_references = key in NAMESPACES
        if not holds_references:
            return field.value
        names = field.value if isinstance(field.value, tuple) else (field.value,)
        return frozenset(self._label(target_of(str(name), NAMESPACES[key], field.snapshot)) for name in names)

    def _label(self, element: ElementId) -> Hashable:
        """Return how a description refers to an element: by its head name, or only by its kind while it is unpaired."""
        if element in self.unpaired:
            return _UNPAIRED, self.kind(element)
        # A word such as `none` is no name, so it is the same in each system.
        return self.in_head(element) if element in self.elements else element.name


class SimilarityMatcher:
    """Adds to `pairs` the head element of each removed one. Where two pairings are possible, it makes neither.

    `head_element` maps a base element to its head element, using the `pairs` found so far.
    """

    def __init__(
        self,
        located: tuple[Located, Located],
        unpaired: tuple[Iterable[ElementId], Iterable[ElementId]],
        pairs: dict[ElementId, ElementId],
        head_element: Callable[[ElementId], ElementId],
    ) -> None:
        base_elements, head_elements = located
        removed, added = unpaired
        self._base = _RevisionElements(base_elements, removed, head_element)
        self._head = _RevisionElements(head_elements, added, lambda element: element)
        self._pairs = pairs

    def pair(self) -> set[ElementId]:
        """Add the pairs, and return the base elements that are paired with a successor rather than renamed."""
        paired: dict[ElementId, ElementId] = {}
        # Restart from the strongest evidence each time, because a new pair helps to identify its neighbours.
        while self._base.unpaired and self._head.unpaired:
            new_pairs = next(filter(None, self._pairs_by_heuristic()), None)
            if not new_pairs:
                break
            for base, head in new_pairs.items():
                self._pairs[base] = head
                del self._base.unpaired[base], self._head.unpaired[head]
            paired.update(new_pairs)
        return {base for base, head in paired.items() if not self._resemble(base, head)}

    def _resemble(self, base: ElementId, head: ElementId) -> bool:
        """Return whether paired elements resemble each other in name or fields, rather than only sharing callers."""
        if base.namespace != COMPONENT:  # only components are paired by their callers alone
            return True
        any_kind = None
        has_similar_name = bool(pair_by_words({base.name: any_kind}, {head.name: any_kind}))
        if has_similar_name:
            return True
        base_facts = self._base.facts(base)
        head_facts = self._head.facts(head)
        return base_facts == head_facts or (bool(base_facts & head_facts) and self._are_similar(base, head))

    def _pairs_by_heuristic(self) -> Iterator[Mapping[ElementId, ElementId]]:
        """Yield the pairs that each heuristic finds, starting with the most reliable."""
        yield self._topics_of_paired_brokers()
        # The same name, moved to another manifest. A key of None pairs nothing.
        yield self._pair_by_unique_key(lambda revision, element: None if element.broker else element.name)
        # The same fields and the same users.
        yield self._pair_similar_by_key(lambda revision, element: (revision.facts(element), revision.users(element)))
        # Flows with the same entry.
        yield self._pair_by_unique_key(lambda revision, element: revision.entry(element))
        # The same users, and similar fields.
        yield self._pair_similar_by_key(lambda revision, element: revision.users(element) or None)
        yield self._pair_by_similar_name()
        # The only element of its kind that nothing refers to, if its dependencies match.
        without_users = self._pair_by_unique_key(
            lambda revision, element: None if revision.users(element) else "unused"
        )
        yield {base: head for base, head in without_users.items() if self._share_dependencies(base, head)}
        yield self._successors()

    def _topics_of_paired_brokers(self) -> dict[ElementId, ElementId]:
        """Pair each topic of a renamed broker with the topic of the same name on the new broker."""
        followed = {
            element: self._base.in_head(element) for element in self._base.unpaired if element.broker in self._pairs
        }
        return {base: head for base, head in followed.items() if head in self._head.unpaired}

    def _pair_by_unique_key(self, key: _Key) -> dict[ElementId, ElementId]:
        """Pair the removed and added elements that are the only ones with their kind and `key`. None pairs nothing."""
        base_groups = _by_key(self._base, key)
        head_groups = _by_key(self._head, key)
        pairs = {}
        for group, removed in base_groups.items():
            added = head_groups.get(group, [])
            if len(removed) == 1 and len(added) == 1:
                pairs[removed[0]] = added[0]
        return pairs

    def _pair_similar_by_key(self, key: _Key) -> dict[ElementId, ElementId]:
        """Return the similar pairs with a unique key."""
        return {
            base: head
            for base, head in self._pair_by_unique_key(key).items()
            if self._are_similar(base, head) and self._may_pair(base, head)
        }

    def _may_pair(self, base: ElementId, head: ElementId) -> bool:
        """Return False if a required element would pair with an optional one that is not clearly the same element."""
        return not self._becomes_optional(base, head) or self._is_clear_rename(base, head)

    def _becomes_optional(self, base: ElementId, head: ElementId) -> bool:
        """Return whether the callers that required the base element only use the head one optionally."""
        if self._base.incoming.is_optional(base, self._base.unpaired):
            return False
        incoming = self._head.incoming
        if incoming.is_optional(head, self._head.unpaired):
            return True
        required_by = set(map(self._base.in_head, self._base.incoming.requiring(base)))
        optional_for = {caller for caller, _ in incoming.links_to(head)} - incoming.requiring(head)
        return bool(required_by) and required_by <= optional_for

    def _is_clear_rename(self, base: ElementId, head: ElementId) -> bool:
        """Return whether two elements have identical fields, or mostly equal ones including the calls to them."""
        if self._base.kind(base) != self._head.kind(head) or not self._resemble(base, head):
            return False
        base_facts = self._base.facts(base)
        head_facts = self._head.facts(head)
        if base_facts and base_facts == head_facts:
            return True
        base_facts |= self._base.call_facts(base)
        head_facts |= self._head.call_facts(head)
        keys = {key for key, _ in base_facts | head_facts}
        return len(base_facts & head_facts) >= _MIN_UNCHANGED_SHARE * len(keys)

    def _are_similar(self, base: ElementId, head: ElementId) -> bool:
        """Return whether the elements share at least half of the facts of the one that has fewer."""
        base_facts = self._base.facts(base)
        head_facts = self._head.facts(head)
        return 2 * len(base_facts & head_facts) >= min(len(base_facts), len(head_facts))

    def _share_dependencies(self, base: ElementId, head: ElementId) -> bool:
        """Return whether two elements are similar, and the dependencies of one include all those of the other."""
        base_targets = self._base.dependencies(base)
        head_targets = self._head.dependencies(head)
        if not base_targets or not head_targets:
            return False
        return (base_targets <= head_targets or head_targets <= base_targets) and self._are_similar(base, head)

    def _successors(self) -> dict[ElementId, ElementId]:
        """Return the components of any technology that take over all callers of a removed one in their section."""
        added = {
            element: self._head.callers(element) for element in self._head.unpaired if element.namespace == COMPONENT
        }
        candidates = []
        for base in self._base.unpaired:
            base_callers = self._base.callers(base) if base.namespace == COMPONENT else None
            if not base_callers:
                continue
            for head, head_callers in added.items():
                is_same_section = self._base.section(base) == self._head.section(head)
                if is_same_section and base_callers <= head_callers and self._may_pair(base, head):
                    candidates.append((base, head))
        # Queues of one worker have the same callers. They mostly keep their names on a new broker.
        namesakes = [(base, head) for base, head in candidates if base.route[-1] == head.route[-1]]
        return _unambiguous(namesakes) or _unambiguous(candidates)

    def _pair_by_similar_name(self) -> dict[ElementId, ElementId]:
        """Return the pairs within one system whose names share their words."""
        pairs: dict[ElementId, ElementId] = {}
        # `element[:2]` is an element's system and namespace.
        for system, namespace in dict.fromkeys(element[:2] for element in self._head.unpaired):
            removed = {
                element.name: element
                for element in self._base.unpaired
                if self._base.in_head(element)[:2] == (system, namespace)
            }
            added = {element.name: element for element in self._head.unpaired if element[:2] == (system, namespace)}
            base_kinds = {name: self._base.kind(element) for name, element in removed.items()}
            head_kinds = {name: self._head.kind(element) for name, element in added.items()}
            pairs |= {removed[base]: added[head] for base, head in pair_by_words(base_kinds, head_kinds).items()}
        return pairs


def _unambiguous(candidates: Sequence[tuple[ElementId, ElementId]]) -> dict[ElementId, ElementId]:
    """Return the pairs whose elements are in no other pair."""
    uses = Counter(element for candidate in candidates for element in candidate)
    return {base: head for base, head in candidates if uses[base] == uses[head] == 1}


def _by_key(revision: _RevisionElements, key: _Key) -> dict[Hashable, list[ElementId]]:
    """Group the unpaired elements by their kind and `key`, leaving out those whose key is None."""
    groups: dict[Hashable, list[ElementId]] = {}
    for element in revision.unpaired:
        if (value := key(revision, element)) is not None:
            groups.setdefault((revision.kind(element), value), []).append(element)
    return groups


def _references_of(elements: Located, element: ElementId) -> Iterator[tuple[str, ElementId]]:
    snapshot, path = elements[element]
    return references_in(value_at(snapshot.merged, path), snapshot)
