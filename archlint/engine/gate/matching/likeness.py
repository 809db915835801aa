"""Pairs the parts that a change removes with those that it adds, where only a manifest says what they are."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from functools import cache, cached_property

from archlint.engine.findings.fingerprint import COMPONENT
from archlint.engine.gate.matching.elements import (
    CALLING_KEYS,
    NAMESPACES,
    TOPICS,
    ElementId,
    Located,
    references_in,
    target_of,
)
from archlint.engine.gate.matching.optional import Callers
from archlint.engine.gate.matching.renames import pair_by_words
from archlint.engine.gate.snapshots.values import FieldValue, field_at
from archlint.manifest.text.tree import value_at

_Key = Callable[["_RevisionElements", ElementId], Hashable]
_Fact = tuple[Hashable, Hashable]
_UNPAIRED = "?"
_MIN_UNCHANGED_SHARE = 2 / 3
"""The share of fields that must stay equal for a component that becomes optional to count as renamed."""


class _RevisionElements:
    """The parts of one revision. `unpaired` are those that the other has not; `in_head` gives a part its head name.

    A description of a part uses the new names, so that it is equal in both revisions.
    """

    def __init__(
        self, parts: Located, unpaired: Iterable[ElementId], in_head: Callable[[ElementId], ElementId]
    ) -> None:
        self.parts = parts
        self.unpaired = dict.fromkeys(unpaired)
        self.in_head = in_head
        self._field = cache(lambda part: field_at(*parts[part]))
        self._users: dict[ElementId, list[tuple[str, ElementId]]] = {}
        for part, (snapshot, path) in parts.items():
            for key, target in references_in(value_at(snapshot.merged, path), snapshot):
                self._users.setdefault(target, []).append((key, part))
            if part.broker:
                self._users.setdefault(part.broker, []).append((TOPICS, part))

    def kind(self, part: ElementId) -> Hashable:
        """Return what a renamed part must keep: its section, and for a datastore its technology."""
        snapshot, path = self.parts[part]
        if part.broker:
            return TOPICS
        section = path[0]
        is_component = part.namespace != section  # flows, teams and the like have their section as their namespace
        return snapshot.resolved_kind(part.name) if is_component else section

    def facts(self, part: ElementId) -> frozenset[_Fact]:
        """Return each field of a part with its value. A topic also has its broker."""
        fields = self._field(part).inner
        facts = {key: self._comparable(key, field) for key, field in fields.items() if key != TOPICS}
        if part.broker:
            facts["broker"] = self._label(part.broker)
        elif "technology" in facts:
            snapshot, _ = self.parts[part]
            _, technology = snapshot.resolved_kind(part.name)  # so that aliases of a technology are equal
            facts["technology"] = technology or facts["technology"]
        return frozenset(facts.items())

    @cached_property
    def incoming(self) -> Callers:
        return Callers(self.parts)

    def call_facts(self, part: ElementId) -> frozenset[_Fact]:
        """Return the fields of the links to a part, by caller, except for the target and `required`."""
        return frozenset(
            ((self.in_head(caller), key), self._comparable(key, field))
            for caller, link in self.incoming.links_to(part)
            for key, field in link.inner.items()
            if key != "required" and key not in CALLING_KEYS
        )

    def users(self, part: ElementId) -> frozenset[Hashable]:
        """Return how often each other part refers to this one under each key, such as `to`, in a hashable form."""
        reference_counts = Counter((key, self._label(user)) for key, user in self._users.get(part, ()))
        return frozenset(reference_counts.items())

    def dependencies(self, part: ElementId) -> set[ElementId]:
        """Return the known parts that this one refers to, under their head names."""
        return {self.in_head(target) for _, target in _references_of(self.parts, part) if target in self.parts}

    def section(self, part: ElementId) -> Hashable:
        """Return the manifest section that declares a part, such as `services`, or `topics` for a topic."""
        if part.broker:
            return TOPICS
        _, path = self.parts[part]
        return path[0]

    def callers(self, part: ElementId) -> set[tuple[str, ElementId]]:
        """Return the paired parts that call, publish to or consume this part or its topics, each with the link's key.

        Without any, return the paired parts that refer to it in another way, such as `dead_letter`.
        """
        # `_users` also lists a broker's own topics, under the key TOPICS.
        topics = [topic for key, topic in self._users.get(part, ()) if key == TOPICS]
        callers = set()
        other_users = set()
        for target in (part, *topics):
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

    def entry(self, part: ElementId) -> Hashable:
        """Return the entry of a flow, and None for any other part."""
        entry = self._field(part).inner.get("entry")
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

    def _label(self, part: ElementId) -> Hashable:
        """Return how a description refers to a part: by its head name, or only by its kind while it is unpaired."""
        if part in self.unpaired:
            return _UNPAIRED, self.kind(part)
        # A word such as `none` is no name, so it is the same in each system.
        return self.in_head(part) if part in self.parts else part.name


class SimilarityMatcher:
    """Adds to `pairs` the new part of each removed one. Where two pairings are possible, it makes neither.

    `new_part` maps a base part to its head part, using the `pairs` found so far.
    """

    def __init__(
        self,
        snapshots: tuple[Located, Located],
        unpaired: tuple[Iterable[ElementId], Iterable[ElementId]],
        pairs: dict[ElementId, ElementId],
        new_part: Callable[[ElementId], ElementId],
    ) -> None:
        base_parts, head_parts = snapshots
        removed, added = unpaired
        self._old = _RevisionElements(base_parts, removed, new_part)
        self._new = _RevisionElements(head_parts, added, lambda part: part)
        self._pairs = pairs

    def pair(self) -> set[ElementId]:
        """Add the pairs, and return the old parts that are paired with a successor rather than renamed."""
        paired: dict[ElementId, ElementId] = {}
        # Restart from the strongest evidence each time, because a new pair helps to identify its neighbours.
        while self._old.unpaired and self._new.unpaired:
            new_pairs = next(filter(None, self._pairs_by_heuristic()), None)
            if not new_pairs:
                break
            for base, head in new_pairs.items():
                self._pairs[base] = head
                del self._old.unpaired[base], self._new.unpaired[head]
            paired.update(new_pairs)
        return {base for base, head in paired.items() if not self._resemble(base, head)}

    def _resemble(self, old: ElementId, new: ElementId) -> bool:
        """Return whether two paired parts resemble each other in name or fields, rather than only sharing callers."""
        if old.namespace != COMPONENT:  # only components are paired by their callers alone
            return True
        any_kind = None
        has_similar_name = bool(pair_by_words({old.name: any_kind}, {new.name: any_kind}))
        if has_similar_name:
            return True
        before = self._old.facts(old)
        after = self._new.facts(new)
        return before == after or (bool(before & after) and self._are_similar(old, new))

    def _pairs_by_heuristic(self) -> Iterator[Mapping[ElementId, ElementId]]:
        """Yield the pairs that each heuristic finds, starting with the most reliable."""
        yield self._topics_of_paired_brokers()
        # The same name, moved to another manifest. A key of None pairs nothing.
        yield self._pair_by_unique_key(lambda snapshot, part: None if part.broker else part.name)
        # The same fields and the same users.
        yield self._pair_similar_by_key(lambda snapshot, part: (snapshot.facts(part), snapshot.users(part)))
        # Flows with the same entry.
        yield self._pair_by_unique_key(lambda snapshot, part: snapshot.entry(part))
        # The same users, and similar fields.
        yield self._pair_similar_by_key(lambda snapshot, part: snapshot.users(part) or None)
        yield self._pair_by_similar_name()
        # The only part of its kind that nothing refers to, if its dependencies match.
        without_users = self._pair_by_unique_key(lambda snapshot, part: None if snapshot.users(part) else "unused")
        yield {base: head for base, head in without_users.items() if self._share_dependencies(base, head)}
        yield self._successors()

    def _topics_of_paired_brokers(self) -> dict[ElementId, ElementId]:
        """Pair each topic of a renamed broker with the topic of the same name on the new broker."""
        followed = {part: self._old.in_head(part) for part in self._old.unpaired if part.broker in self._pairs}
        return {base: head for base, head in followed.items() if head in self._new.unpaired}

    def _pair_by_unique_key(self, key: _Key) -> dict[ElementId, ElementId]:
        """Pair the removed and added parts that are the only ones with their kind and `key`. None pairs nothing."""
        base = _by_key(self._old, key)
        head = _by_key(self._new, key)
        pairs = {}
        for group, removed in base.items():
            added = head.get(group, [])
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
        """Return False if a required part would pair with an optional one that is not clearly the same part."""
        return not self._becomes_optional(base, head) or self._is_clear_rename(base, head)

    def _becomes_optional(self, base: ElementId, head: ElementId) -> bool:
        """Return whether the callers that required the old part only use the new one optionally."""
        if self._old.incoming.is_optional(base, self._old.unpaired):
            return False
        incoming = self._new.incoming
        if incoming.is_optional(head, self._new.unpaired):
            return True
        required_by = set(map(self._old.in_head, self._old.incoming.requiring(base)))
        optional_for = {caller for caller, _ in incoming.links_to(head)} - incoming.requiring(head)
        return bool(required_by) and required_by <= optional_for

    def _is_clear_rename(self, old: ElementId, new: ElementId) -> bool:
        """Return whether two parts have identical fields, or mostly equal ones when the calls to them are included."""
        if self._old.kind(old) != self._new.kind(new) or not self._resemble(old, new):
            return False
        before = self._old.facts(old)
        after = self._new.facts(new)
        if before and before == after:
            return True
        before |= self._old.call_facts(old)
        after |= self._new.call_facts(new)
        keys = {key for key, _ in before | after}
        return len(before & after) >= _MIN_UNCHANGED_SHARE * len(keys)

    def _are_similar(self, old: ElementId, new: ElementId) -> bool:
        """Return whether the parts share at least half of the facts of the one that has fewer."""
        before = self._old.facts(old)
        after = self._new.facts(new)
        return 2 * len(before & after) >= min(len(before), len(after))

    def _share_dependencies(self, old: ElementId, new: ElementId) -> bool:
        """Return whether two parts are similar, and the dependencies of one include all those of the other."""
        before = self._old.dependencies(old)
        after = self._new.dependencies(new)
        if not before or not after:
            return False
        return (before <= after or after <= before) and self._are_similar(old, new)

    def _successors(self) -> dict[ElementId, ElementId]:
        """Return the components of any technology that take over all callers of a removed one in their section."""
        added = {part: self._new.callers(part) for part in self._new.unpaired if part.namespace == COMPONENT}
        candidates = []
        for base in self._old.unpaired:
            base_callers = self._old.callers(base) if base.namespace == COMPONENT else None
            if not base_callers:
                continue
            for head, head_callers in added.items():
                is_same_section = self._old.section(base) == self._new.section(head)
                if is_same_section and base_callers <= head_callers and self._may_pair(base, head):
                    candidates.append((base, head))
        # Queues of one worker have the same callers. They mostly keep their names on a new broker.
        namesakes = [(base, head) for base, head in candidates if base.route[-1] == head.route[-1]]
        return _unambiguous(namesakes) or _unambiguous(candidates)

    def _pair_by_similar_name(self) -> dict[ElementId, ElementId]:
        """Return the pairs within one system whose names share their words."""
        pairs: dict[ElementId, ElementId] = {}
        # `part[:2]` is a part's system and namespace.
        for system, namespace in dict.fromkeys(part[:2] for part in self._new.unpaired):
            removed = {
                part.name: part for part in self._old.unpaired if self._old.in_head(part)[:2] == (system, namespace)
            }
            added = {part.name: part for part in self._new.unpaired if part[:2] == (system, namespace)}
            base_kinds = {name: self._old.kind(part) for name, part in removed.items()}
            head_kinds = {name: self._new.kind(part) for name, part in added.items()}
            pairs |= {removed[base]: added[head] for base, head in pair_by_words(base_kinds, head_kinds).items()}
        return pairs


def _unambiguous(candidates: Sequence[tuple[ElementId, ElementId]]) -> dict[ElementId, ElementId]:
    """Return the pairs whose parts are in no other pair."""
    uses = Counter(part for candidate in candidates for part in candidate)
    return {base: head for base, head in candidates if uses[base] == uses[head] == 1}


def _by_key(snapshot: _RevisionElements, key: _Key) -> dict[Hashable, list[ElementId]]:
    """Group the unpaired parts by their kind and `key`, leaving out those whose key is None."""
    groups: dict[Hashable, list[ElementId]] = {}
    for part in snapshot.unpaired:
        if (value := key(snapshot, part)) is not None:
            groups.setdefault((snapshot.kind(part), value), []).append(part)
    return groups


def _references_of(parts: Located, part: ElementId) -> Iterator[tuple[str, ElementId]]:
    snapshot, path = parts[part]
    return references_in(value_at(snapshot.merged, path), snapshot)
