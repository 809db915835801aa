"""Pairs the parts that a change removes with those that it adds, where only a manifest says what they are."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from functools import cache, cached_property

from archlint.engine.findings.fingerprint import COMPONENT
from archlint.engine.gate.loading.values import Field, field_at
from archlint.engine.gate.matching.optional import Callers
from archlint.engine.gate.matching.parts import (
    CALLING_KEYS,
    NAMESPACES,
    TOPICS,
    Located,
    SystemPart,
    references_in,
    target_of,
)
from archlint.engine.gate.matching.renames import pair_by_words
from archlint.manifest.text.tree import value_at

_Key = Callable[["_RevisionParts", SystemPart], Hashable]
_Fact = tuple[Hashable, Hashable]
_UNPAIRED = "?"
_MIN_UNCHANGED_SHARE = 2 / 3
"""The share of fields that must stay equal for a component that becomes optional to count as renamed."""


class _RevisionParts:
    """The parts of one revision. `unpaired` are those that the other has not; `in_head` gives a part its head name.

    A description of a part uses the new names, so that it is equal in both revisions.
    """

    def __init__(
        self, parts: Located, unpaired: Iterable[SystemPart], in_head: Callable[[SystemPart], SystemPart]
    ) -> None:
        self.parts = parts
        self.unpaired = dict.fromkeys(unpaired)
        self.in_head = in_head
        self._field = cache(lambda part: field_at(*parts[part]))
        self._users: dict[SystemPart, list[tuple[str, SystemPart]]] = {}
        for part, (version, path) in parts.items():
            for key, target in references_in(value_at(version.merged, path), version):
                self._users.setdefault(target, []).append((key, part))
            if part.broker:
                self._users.setdefault(part.broker, []).append((TOPICS, part))

    def kind(self, part: SystemPart) -> Hashable:
        """Return what a renamed part must keep: its section, and for a datastore its technology."""
        version, path = self.parts[part]
        if part.broker:
            return TOPICS
        section = path[0]
        is_component = part.namespace != section  # flows, teams and the like have their section as their namespace
        return version.resolved_kind(part.name) if is_component else section

    def facts(self, part: SystemPart) -> frozenset[_Fact]:
        """Return each field of a part with its value. A topic also has its broker."""
        fields = self._field(part).inner
        facts = {key: self._comparable(key, field) for key, field in fields.items() if key != TOPICS}
        if part.broker:
            facts["broker"] = self._label(part.broker)
        elif "technology" in facts:
            version, _ = self.parts[part]
            _, technology = version.resolved_kind(part.name)  # so that aliases of a technology are equal
            facts["technology"] = technology or facts["technology"]
        return frozenset(facts.items())

    @cached_property
    def incoming(self) -> Callers:
        return Callers(self.parts)

    def call_facts(self, part: SystemPart) -> frozenset[_Fact]:
        """Return the fields of the links to a part, by caller, except for the target and `required`."""
        return frozenset(
            ((self.in_head(caller), key), self._comparable(key, field))
            for caller, link in self.incoming.links_to(part)
            for key, field in link.inner.items()
            if key != "required" and key not in CALLING_KEYS
        )

    def users(self, part: SystemPart) -> frozenset[Hashable]:
        """Return how often each other part refers to this one under each key, such as `to`, in a hashable form."""
        reference_counts = Counter((key, self._label(user)) for key, user in self._users.get(part, ()))
        return frozenset(reference_counts.items())

    def dependencies(self, part: SystemPart) -> set[SystemPart]:
        """Return the known parts that this one refers to, under their head names."""
        return {self.in_head(target) for _, target in _references_of(self.parts, part) if target in self.parts}

    def section(self, part: SystemPart) -> Hashable:
        """Return the manifest section that declares a part, such as `services`, or `topics` for a topic."""
        if part.broker:
            return TOPICS
        _, path = self.parts[part]
        return path[0]

    def callers(self, part: SystemPart) -> set[tuple[str, SystemPart]]:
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

    def entry(self, part: SystemPart) -> Hashable:
        """Return the entry of a flow, and None for any other part."""
        entry = self._field(part).inner.get("entry")
        return entry and self._comparable("entry", entry)

    def _comparable(self, key: str, field: Field) -> Hashable:
        """Return a hashable form of a value that is equal in both revisions if only names or order differ."""
        if field.is_mapping:
            return frozenset((name, self._comparable(name, inner)) for name, inner in field.inner.items())
        if field.is_list:
            return frozenset(self._comparable(key, item) for item in field.items)
        holds_references = key in NAMESPACES
        if not holds_references:
            return field.value
        names = field.value if isinstance(field.value, tuple) else (field.value,)
        return frozenset(self._label(target_of(str(name), NAMESPACES[key], field.version)) for name in names)

    def _label(self, part: SystemPart) -> Hashable:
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
        sides: tuple[Located, Located],
        unpaired: tuple[Iterable[SystemPart], Iterable[SystemPart]],
        pairs: dict[SystemPart, SystemPart],
        new_part: Callable[[SystemPart], SystemPart],
    ) -> None:
        base_parts, head_parts = sides
        removed, added = unpaired
        self._old = _RevisionParts(base_parts, removed, new_part)
        self._new = _RevisionParts(head_parts, added, lambda part: part)
        self._pairs = pairs

    def pair(self) -> set[SystemPart]:
        """Add the pairs, and return the old parts that are paired with a successor rather than renamed."""
        paired: dict[SystemPart, SystemPart] = {}
        # Restart from the strongest evidence each time, because a new pair helps to identify its neighbours.
        while self._old.unpaired and self._new.unpaired:
            new_pairs = next(filter(None, self._pairs_by_heuristic()), None)
            if not new_pairs:
                break
            for old, new in new_pairs.items():
                self._pairs[old] = new
                del self._old.unpaired[old], self._new.unpaired[new]
            paired.update(new_pairs)
        return {old for old, new in paired.items() if not self._resemble(old, new)}

    def _resemble(self, old: SystemPart, new: SystemPart) -> bool:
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

    def _pairs_by_heuristic(self) -> Iterator[Mapping[SystemPart, SystemPart]]:
        """Yield the pairs that each heuristic finds, starting with the most reliable."""
        yield self._topics_of_paired_brokers()
        # The same name, moved to another manifest. A key of None pairs nothing.
        yield self._pair_by_unique_key(lambda side, part: None if part.broker else part.name)
        # The same fields and the same users.
        yield self._pair_similar_by_key(lambda side, part: (side.facts(part), side.users(part)))
        # Flows with the same entry.
        yield self._pair_by_unique_key(lambda side, part: side.entry(part))
        # The same users, and similar fields.
        yield self._pair_similar_by_key(lambda side, part: side.users(part) or None)
        yield self._pair_by_similar_name()
        # The only part of its kind that nothing refers to, if its dependencies match.
        without_users = self._pair_by_unique_key(lambda side, part: None if side.users(part) else "unused")
        yield {old: new for old, new in without_users.items() if self._share_dependencies(old, new)}
        yield self._successors()

    def _topics_of_paired_brokers(self) -> dict[SystemPart, SystemPart]:
        """Pair each topic of a renamed broker with the topic of the same name on the new broker."""
        followed = {part: self._old.in_head(part) for part in self._old.unpaired if part.broker in self._pairs}
        return {old: new for old, new in followed.items() if new in self._new.unpaired}

    def _pair_by_unique_key(self, key: _Key) -> dict[SystemPart, SystemPart]:
        """Pair the removed and added parts that are the only ones with their kind and `key`. None pairs nothing."""
        old = _by_key(self._old, key)
        new = _by_key(self._new, key)
        pairs = {}
        for group, removed in old.items():
            added = new.get(group, [])
            if len(removed) == 1 and len(added) == 1:
                pairs[removed[0]] = added[0]
        return pairs

    def _pair_similar_by_key(self, key: _Key) -> dict[SystemPart, SystemPart]:
        """Return the similar pairs with a unique key."""
        return {
            old: new
            for old, new in self._pair_by_unique_key(key).items()
            if self._are_similar(old, new) and self._may_pair(old, new)
        }

    def _may_pair(self, old: SystemPart, new: SystemPart) -> bool:
        """Return False if a required part would pair with an optional one that is not clearly the same part."""
        return not self._becomes_optional(old, new) or self._is_clear_rename(old, new)

    def _becomes_optional(self, old: SystemPart, new: SystemPart) -> bool:
        """Return whether the callers that required the old part only use the new one optionally."""
        if self._old.incoming.is_optional(old, self._old.unpaired):
            return False
        incoming = self._new.incoming
        if incoming.is_optional(new, self._new.unpaired):
            return True
        required_by = set(map(self._old.in_head, self._old.incoming.requiring(old)))
        optional_for = {caller for caller, _ in incoming.links_to(new)} - incoming.requiring(new)
        return bool(required_by) and required_by <= optional_for

    def _is_clear_rename(self, old: SystemPart, new: SystemPart) -> bool:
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

    def _are_similar(self, old: SystemPart, new: SystemPart) -> bool:
        """Return whether the parts share at least half of the facts of the one that has fewer."""
        before = self._old.facts(old)
        after = self._new.facts(new)
        return 2 * len(before & after) >= min(len(before), len(after))

    def _share_dependencies(self, old: SystemPart, new: SystemPart) -> bool:
        """Return whether two parts are similar, and the dependencies of one include all those of the other."""
        before = self._old.dependencies(old)
        after = self._new.dependencies(new)
        if not before or not after:
            return False
        return (before <= after or after <= before) and self._are_similar(old, new)

    def _successors(self) -> dict[SystemPart, SystemPart]:
        """Return the components of any technology that take over all callers of a removed one in their section."""
        added = {part: self._new.callers(part) for part in self._new.unpaired if part.namespace == COMPONENT}
        candidates = []
        for old in self._old.unpaired:
            old_callers = self._old.callers(old) if old.namespace == COMPONENT else None
            if not old_callers:
                continue
            for new, new_callers in added.items():
                is_same_section = self._old.section(old) == self._new.section(new)
                if is_same_section and old_callers <= new_callers and self._may_pair(old, new):
                    candidates.append((old, new))
        # Queues of one worker have the same callers. They mostly keep their names on a new broker.
        namesakes = [(old, new) for old, new in candidates if old.route[-1] == new.route[-1]]
        return _unambiguous(namesakes) or _unambiguous(candidates)

    def _pair_by_similar_name(self) -> dict[SystemPart, SystemPart]:
        """Return the pairs within one system whose names share their words."""
        pairs: dict[SystemPart, SystemPart] = {}
        # `part[:2]` is a part's system and namespace.
        for system, namespace in dict.fromkeys(part[:2] for part in self._new.unpaired):
            removed = {
                part.name: part for part in self._old.unpaired if self._old.in_head(part)[:2] == (system, namespace)
            }
            added = {part.name: part for part in self._new.unpaired if part[:2] == (system, namespace)}
            old_kinds = {name: self._old.kind(part) for name, part in removed.items()}
            new_kinds = {name: self._new.kind(part) for name, part in added.items()}
            pairs |= {removed[old]: added[new] for old, new in pair_by_words(old_kinds, new_kinds).items()}
        return pairs


def _unambiguous(candidates: Sequence[tuple[SystemPart, SystemPart]]) -> dict[SystemPart, SystemPart]:
    """Return the pairs whose parts are in no other pair."""
    uses = Counter(part for candidate in candidates for part in candidate)
    return {old: new for old, new in candidates if uses[old] == uses[new] == 1}


def _by_key(side: _RevisionParts, key: _Key) -> dict[Hashable, list[SystemPart]]:
    """Group the unpaired parts by their kind and `key`, leaving out those whose key is None."""
    groups: dict[Hashable, list[SystemPart]] = {}
    for part in side.unpaired:
        if (value := key(side, part)) is not None:
            groups.setdefault((side.kind(part), value), []).append(part)
    return groups


def _references_of(parts: Located, part: SystemPart) -> Iterator[tuple[str, SystemPart]]:
    version, path = parts[part]
    return references_in(value_at(version.merged, path), version)
