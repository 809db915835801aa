"""Suggests which deployed component a manifest means by a name that the deployment files don't have."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from itertools import product
from typing import Any

from msgspec.structs import replace

from archlint.engine.live.evidence import (
    NAME,
    Candidate,
    Signs,
    declared_components,
    deployed_components,
    links_in,
    references_of_workloads,
    signs_of,
    words,
)
from archlint.importers.importing import Imported
from archlint.importers.selection.environments import stage_in
from archlint.manifest.layers import Layers, Orphan
from archlint.manifest.matching import Matching

_PRODUCTION_WORDS = frozenset({"prod", "production"})
_CALLS = "calls"
_CALL_WEIGHT = 2
_DEAD_LETTER_WEIGHT = 3
_MIN_SCORE = 2
_MIN_FOREIGN_SCORE = 5.5
"""A workload that seems to belong to another application needs at least the component's name."""

Pair = tuple[str, str]
"""The name of a component in the manifest, and that of a deployed one."""


def with_suggestions(layers: Layers, stated: dict[str, Any], matching: Matching, imported: Imported) -> Layers:
    """Return the layers with the best guess for each unmatched component, and the deployed ones that are left."""
    suggester = _Suggester(stated, matching, imported)
    # A guess may put a link in doubt, but must not settle one by ruling out its rivals.
    before_guessing = suggester.certain()
    suggester.assign()
    certain = {name: part for name, part in suggester.certain().items() if before_guessing.get(name) == part}
    orphans: list[Orphan] = []
    for orphan in (*matching.orphans, *matching.unmatched_networks):
        name = str(orphan.path[1])
        if likely := suggester.guesses.get(name):
            is_certain = certain.get(name) == likely
            orphans.append(replace(orphan, likely=likely, is_certain=is_certain, signs=suggester.reasons(name)))
        elif orphan in matching.orphans:
            orphans.append(replace(orphan, queues=suggester.queues_of(name)))
    return replace(layers, orphans=tuple(orphans), unclaimed=suggester.unclaimed())


def _one_to_one(matches: Mapping[str, set[str]]) -> dict[str, str]:
    """Return the name of each component that has only one match left, unless it is also another's only one."""
    pairs: dict[str, str] = {}
    while True:
        left = {name: parts.difference(pairs.values()) for name, parts in matches.items() if name not in pairs}
        single = {name: parts.pop() for name, parts in left.items() if len(parts) == 1}
        claims = Counter(single.values())
        found = {name: part for name, part in single.items() if claims[part] == 1}
        if not found:
            return pairs
        pairs |= found


class _Suggester:
    """Pairs the unmatched components of a manifest one-to-one with the unmatched ones of its draft."""

    def __init__(self, stated: dict[str, Any], matching: Matching, imported: Imported) -> None:
        self.guesses: dict[str, str] = {}
        self._queue_guesses: dict[str, str] = {}
        """The guess for each `broker/topic` whose broker is several in the files."""
        declared = declared_components(stated)
        orphans = (orphan for orphan in (*matching.orphans, *matching.unmatched_networks) if not orphan.is_left_out)
        names = (str(orphan.path[1]) for orphan in orphans)
        self._orphans = {name: declared[name] for name in names if name in declared}
        deployed = deployed_components(imported)
        for name in matching.displaced.keys() & deployed.keys():
            if deployed[name].is_doubted:  # its name would outweigh the signs for the workload that production runs
                del deployed[name]
        self._parts = {name: deployed[name] for name in matching.unmatched if name in deployed}
        self._linked = set(matching.names)
        self._deployed_names = {name: part_name for part_name, name in matching.names.items()}
        self._neutral_words = _PRODUCTION_WORDS.union(words(stated["system"]["name"]))
        self._is_production = imported.inventory is None or imported.inventory.is_production
        self._links = links_in(imported.loaded.document.data or {})
        self._declared_links = links_in(stated)
        self._declared_references = references_of_workloads(stated)
        topics = (topic for part in deployed.values() for topic in part.fields.get("topics", {}).values())
        self._dead_letter_queues = {str(topic.get("dead_letter")).partition("/")[0] for topic in topics}
        self._signs: dict[Pair, Signs] = {
            (name, part.name): signs
            for name, orphan in self._orphans.items()
            for part in self._parts.values()
            if not self._is_of_another_stage(part, orphan) and (signs := signs_of(orphan, part)) is not None
        }
        for part_name, name in matching.names.items():
            self._add_calls((name, part_name))

    def assign(self) -> None:
        """Fill `guesses`, the best pair first. Each pair is a sign for those of its callers and targets."""
        while pair := self._best_pair() or self._last_pair():
            self.guesses[pair[0]] = pair[1]
            self._add_calls(pair)
        self._assign_queues()

    def queues_of(self, name: str) -> tuple[tuple[str, str], ...]:
        """Return each topic of a broker that seems to be a queue of its own, with that queue."""
        topics = self._orphans[name].fields.get("topics", ()) if name in self._orphans else ()
        guesses = ((topic, self._queue_guesses.get(f"{name}/{topic}")) for topic in topics)
        return tuple((topic, queue) for topic, queue in guesses if queue)

    def certain(self) -> dict[str, str]:
        """Return the workload of each component whose name or technology has only one reading."""
        return _one_to_one({name: self._readings(orphan) for name, orphan in self._orphans.items()})

    def reasons(self, name: str) -> tuple[str, ...]:
        """Return the signs for a component's guess that are worth naming."""
        return tuple(sign for sign, weight in self._signs[name, self.guesses[name]].items() if weight >= _MIN_SCORE)

    def unclaimed(self) -> tuple[tuple[str, str], ...]:
        """Return the name and kind of each deployed component that nothing was paired with, the likeliest first."""
        best: dict[str, float] = {}
        for pair in sorted(self._signs, key=self._score):
            best[pair[1]] = self._score(pair)
        taken = {*self.guesses.values(), *self._queue_guesses.values()}
        parts = (part for part in self._parts.values() if part.name not in taken)
        ranked = sorted(parts, key=lambda part: (part.name not in best, -best.get(part.name, 0), part.is_tool))
        return tuple((part.name, _kind(part)) for part in ranked if part.section != "networks" or part.name in best)

    def _assign_queues(self) -> None:
        """Guess a queue for each topic of the brokers that have several, and got no guess."""
        queues = [part for part in self._parts.values() if part.is_queue and part.name not in self.guesses.values()]
        scores: dict[Pair, float] = {}
        for name, broker in self._orphans.items():
            topics = broker.fields.get("topics", ())
            if name not in self.guesses and len(topics) > 1:
                for topic, queue in product(topics, queues):
                    scores[f"{name}/{topic}", queue.name] = self._queue_score(broker, topic, queue)
        for reference, queue_name in sorted(scores, key=lambda pair: (-scores[pair], len(pair[1]))):
            is_open = reference not in self._queue_guesses and queue_name not in self._queue_guesses.values()
            if is_open and scores[reference, queue_name] >= _MIN_SCORE:
                self._queue_guesses[reference] = queue_name

    def _queue_score(self, broker: Candidate, topic: str, queue: Candidate) -> float:
        """Return the weight of the signs, in its name and its users, that a topic is this queue."""
        alone = replace(broker, name=topic, words=words(topic), fields={})
        signs = signs_of(alone, queue)
        # A dead letter queue has the name of its source in its own.
        is_dead_letter = queue.name in self._dead_letter_queues
        if signs is None or self._is_of_another_stage(queue, alone):
            return 0
        deployed_names = self._deployed_names | self.guesses
        users = (name for name, reference in self._declared_references if reference == f"{broker.name}/{topic}")
        shared_users = sum((deployed_names.get(name), queue.name) in self._links for name in users)
        return signs.get(NAME, 0) + _CALL_WEIGHT * shared_users - _DEAD_LETTER_WEIGHT * is_dead_letter

    def _score(self, pair: Pair) -> float:
        return sum(self._signs[pair].values())

    def _rank(self, pair: Pair) -> tuple[bool, float, int, int]:
        """Return a key that sorts the best pair first. A job is only paired with a service if no job fits."""
        orphan = self._orphans[pair[0]]
        part = self._parts[pair[1]]
        is_other_kind = orphan.section != part.section and not (orphan.is_store and part.is_store)
        other_words = set(part.words) - set(orphan.words) - self._neutral_words
        return is_other_kind, part.is_doubted - self._score(pair), len(other_words), len(part.name)

    def _open_pairs(self) -> list[Pair]:
        taken = set(self.guesses.values())
        return [pair for pair in self._signs if pair[0] not in self.guesses and pair[1] not in taken]

    def _best_pair(self) -> Pair | None:
        pairs = sorted((pair for pair in self._open_pairs() if self._score(pair) >= _MIN_SCORE), key=self._rank)
        for is_other_kind in (False, True):
            of_kind = [pair for pair in pairs if self._rank(pair)[0] == is_other_kind]
            own = (pair for pair in of_kind if not self._is_of_another_application(pair))
            named = (pair for pair in of_kind if self._score(pair) >= _MIN_FOREIGN_SCORE)
            if best := next(own, None) or next(named, None):
                return best
        return None

    def _last_pair(self) -> Pair | None:
        """Return a component and a workload that fit each other better than anything else, however weak the signs."""
        pairs = [pair for pair in self._open_pairs() if self._score(pair) >= 0]
        pairs = sorted((pair for pair in pairs if not self._is_of_another_application(pair)), key=self._rank)
        for pair in pairs:
            rivals = (other for other in pairs if other != pair and (other[0] == pair[0] or other[1] == pair[1]))
            if all(self._score(rival) < self._score(pair) for rival in rivals):
                return pair
        return None

    def _add_calls(self, pair: Pair) -> None:
        """Add a sign to each pair that both the manifest and the files link to this one, in the same direction."""
        for side in (0, 1):
            names = [link[1 - side] for link in self._declared_links if link[side] == pair[0]]
            parts = [link[1 - side] for link in self._links if link[side] == pair[1]]
            for neighbour in self._signs.keys() & {(name, part) for name in names for part in parts}:
                signs = self._signs[neighbour]
                signs[_CALLS] = signs.get(_CALLS, 0) + _CALL_WEIGHT

    def _readings(self, orphan: Candidate) -> set[str]:
        """Return the components of its kind that have its name in theirs, or else those of a store's technology."""
        pairs = (pair for pair in self._signs if pair[0] == orphan.name and self._score(pair) >= _MIN_SCORE)
        parts = [self._parts[pair[1]] for pair in pairs if not self._is_of_another_application(pair)]
        parts = [part for part in parts if part.section == orphan.section or (part.is_store and orphan.is_store)]
        parts = [part for part in parts if not part.is_doubted]
        if not orphan.is_tool:
            parts = [part for part in parts if not part.is_tool_by_role or part.words == orphan.words]
        named = {part.name for part in parts if part.has_name_of(orphan)}
        if named or orphan.section in ("services", "jobs"):
            return named
        return {part.name for part in parts if part.has_technology_of(orphan)}

    def _is_of_another_stage(self, part: Candidate, orphan: Candidate) -> bool:
        """Return whether its name starts with a stage that isn't the one being read, as in `staging-web`."""
        return self._is_production and any(stage_in(word) for word in part.words[:1] if word not in orphan.words)

    def _is_of_another_application(self, pair: Pair) -> bool:
        """Return whether the deployed component belongs with workloads that the manifest doesn't mention.

        For example, only `keycloak` uses `keycloak-postgresql`, and `sentry-worker` runs beside `sentry-relay`.
        """
        name, part_name = pair
        siblings = self._linked.union(self.guesses.values()) - {part_name, self.guesses.get(name)}
        family = _family(part_name)
        own_families = {*map(_family, (*siblings, name)), *self._neutral_words}
        if not siblings or family in own_families:
            return False
        users = {user for user, target in self._links if target == part_name}
        if self._parts[part_name].is_store and users:
            return own_families.isdisjoint(map(_family, users))
        if _CALLS in self._signs[pair]:
            return False
        services = (part for part in self._parts.values() if part.section == "services" and part.name != part_name)
        return any(_family(service.name) == family for service in services)


def _kind(part: Candidate) -> str:
    """Return what a report says to tell a deployed component from the others; empty for a plain service."""
    if part.section == "jobs":
        return "job"
    technology = part.fields.get("technology", "").partition("@")[0]
    return "" if technology in part.name else str(technology)


def _family(name: str) -> str:
    """Return the word that the parts of one application start with, such as `sentry` in `prod-sentry-worker`."""
    return next((word for word in words(name) if word not in _PRODUCTION_WORDS), "")
