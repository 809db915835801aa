"""Suggests which deployed component a manifest means by a name that the deployment files don't have."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from difflib import get_close_matches
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.name_words import words_of_name
from archlint.engine.live.doubts import outside_production
from archlint.importers.drafting.technologies import is_known_tool
from archlint.importers.importing import Imported
from archlint.importers.selection.environments import stage_in
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.layers import Orphan
from archlint.manifest.matching import Matching, components_of
from archlint.manifest.references import references
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import value_at

_STORES = ("datastores", "caches", "brokers")
_PRODUCTION_WORDS = frozenset({"prod", "production"})
_MAX_SUGGESTED = 3
_MAX_UNRELATED = 10
"""Among more components than this, those that only have the right section aren't worth naming."""


class _Candidate(Struct, frozen=True):
    """A component of the manifest or of the draft, with what shows whether two are the same."""

    name: str
    section: str
    words: tuple[str, ...]
    lineage: tuple[str, ...]
    """Its technology and those that it is a variant of; empty if that is unknown."""

    @property
    def is_store(self) -> bool:
        return self.section in _STORES

    def has_name_of(self, other: _Candidate) -> bool:
        return f"-{'-'.join(other.words)}-" in f"-{'-'.join(self.words)}-"

    def has_technology_of(self, other: _Candidate) -> bool:
        return not set(self.lineage).isdisjoint(other.lineage)

    def may_be(self, other: _Candidate) -> bool:
        """Return whether both are workloads, or both are stores whose technologies don't differ."""
        if self.is_store and other.is_store:
            return not self.lineage or not other.lineage or self.has_technology_of(other)
        return self.is_store == other.is_store


def with_suggestions(stated: dict[str, Any], matching: Matching, imported: Imported) -> tuple[Orphan, ...]:
    """Return the manifest's unmatched components, each with the deployed ones that it may be."""
    suggester = _Suggester(stated, matching, imported)
    matches = {orphan.path: suggester.matches(orphan.path) for orphan in matching.orphans if not orphan.is_left_out}
    certain = _one_to_one(matches)
    # Two lines that name the same workload couldn't both be pasted.
    taken = set(certain.values())
    orphans = []
    for orphan in matching.orphans:
        if name := certain.get(orphan.path):
            orphans.append(replace(orphan, near=(name,), likely=name, is_certain=True))
            continue
        similar = [*matches.get(orphan.path, ()), *suggester.similar(orphan.path)]
        likely = next((name for name in similar if name not in taken), "")
        taken.add(likely)
        names = dict.fromkeys(filter(None, (likely, *similar, *suggester.remote(orphan.path))))
        near = [name for name in names if name not in certain.values()]
        orphans.append(replace(orphan, near=tuple(near[:_MAX_SUGGESTED]), likely=likely))
    return tuple(orphans)


def _one_to_one(matches: Mapping[Path, Sequence[str]]) -> dict[Path, str]:
    """Return the name of each component that has only one match left, unless it is also another's only one."""
    pairs: dict[Path, str] = {}
    while True:
        left = {path: set(names).difference(pairs.values()) for path, names in matches.items() if path not in pairs}
        single = {path: names.pop() for path, names in left.items() if len(names) == 1}
        claims = Counter(single.values())
        found = {path: name for path, name in single.items() if claims[name] == 1}
        if not found:
            return pairs
        pairs |= found


class _Suggester:
    """Compares the unmatched components of a manifest with the unmatched ones of its draft."""

    def __init__(self, stated: dict[str, Any], matching: Matching, imported: Imported) -> None:
        self._catalogue = Catalogue()
        self._is_production = imported.inventory is None or imported.inventory.is_production
        self._linked = set(matching.names)
        self._neutral_words = _PRODUCTION_WORDS.union(_words(stated["system"]["name"]))
        self._orphans = {
            orphan.path: self._candidate(orphan.name, str(orphan.path[0]), value_at(stated, orphan.path))
            for orphan in matching.orphans
        }
        draft = imported.loaded.document.data or {}
        names = set(matching.unmatched) - outside_production(imported)
        self._drafted = [
            self._candidate(name, section, fields)
            for section, name, fields in components_of(draft)
            if name in names and section not in ("clients", "externals")
        ]
        images = {program.component: program.image for program in imported.production.programs}
        self._tools = {name for name in names if is_known_tool(name, images.get(name, ""))}
        self._links = _links_in(draft)
        drafted_names = {name: drafted for drafted, name in matching.names.items()}
        self._declared_links = {
            (drafted_names.get(user, user), drafted_names.get(target, target)) for user, target in _links_in(stated)
        }
        self._named = {path: self._with_name_of(orphan) for path, orphan in self._orphans.items()}
        self._resembling = {path: self._with_similar_name(orphan) for path, orphan in self._orphans.items()}

    def _candidate(self, name: str, section: str, fields: Mapping[str, Any]) -> _Candidate:
        technology = fields.get("technology") or self._catalogue.resolve(name) or ""
        is_known = technology and self._catalogue.resolve(technology)
        lineage = self._catalogue.running(technology, fields.get("mode")).lineage if is_known else ()
        return _Candidate(name, section, _words(name), lineage)

    def _options(self, orphan: _Candidate) -> list[_Candidate]:
        """Return the drafted components of the right kind. A platform's tools only count for such a tool."""
        is_tool = is_known_tool(orphan.name, "")
        parts = (part for part in self._drafted if part.may_be(orphan) and (is_tool or part.name not in self._tools))
        return [part for part in parts if not self._is_of_another_stage(part, orphan)]

    def _is_of_another_stage(self, part: _Candidate, orphan: _Candidate) -> bool:
        """Return whether its name starts with a stage that isn't the one being read, as in `staging-web`."""
        return self._is_production and any(stage_in(word) for word in part.words[:1] if word not in orphan.words)

    def _with_name_of(self, orphan: _Candidate) -> list[_Candidate]:
        return [
            part
            for part in self._options(orphan)
            if part.has_name_of(orphan) and (part.is_store or part.section == orphan.section)
        ]

    def _with_similar_name(self, orphan: _Candidate) -> list[_Candidate]:
        options = self._options(orphan)
        close = get_close_matches(orphan.name, [part.name for part in options], _MAX_SUGGESTED, cutoff=0.75)
        return [part for part in options if part.name in close or "".join(orphan.words) in "".join(part.words)]

    def matches(self, path: Path) -> list[str]:
        """Return the components that have its name in theirs, and the stores of its technology, the best first."""
        orphan = self._orphans[path]
        stores = [part for part in self._options(orphan) if part.is_store and part.has_technology_of(orphan)]
        for parts in (self._named[path], stores):
            if own := [part for part in parts if not self._is_of_another_application(part, path)]:
                return self._best_first(own, path)
        return []

    def similar(self, path: Path) -> list[str]:
        """Return the components whose name resembles its own, that have its technology, or else its neighbours."""
        orphan = self._orphans[path]
        options = [part for part in self._options(orphan) if not self._is_of_another_application(part, path)]
        parts = [part for part in options if part in self._resembling[path] or part.has_technology_of(orphan)]
        return self._best_first(parts or [part for part in options if self._shares_neighbour(part, path)], path)

    def _shares_neighbour(self, part: _Candidate, path: Path) -> bool:
        """Return whether the files link the component to one that the manifest links its own to, in the same way."""
        callers = {user for user, target in self._declared_links if target == path[1]} & self._linked
        targets = {target for user, target in self._declared_links if user == path[1]} & self._linked
        links = {(user, part.name) for user in callers} | {(part.name, target) for target in targets}
        return not links.isdisjoint(self._links)

    def remote(self, path: Path) -> list[str]:
        """Return the last resorts: namesakes in other applications, or else the few components of its section."""
        orphan = self._orphans[path]
        if self._named[path] or self.similar(path):
            return self._best_first(self._named[path], path)
        parts = self._options(orphan)
        if orphan.is_store:  # the manifest may be wrong about the technology of a store that its caller uses
            parts = [part for part in self._drafted if self._shares_neighbour(part, path)] or parts
        names = [part.name for part in parts if part.section == orphan.section]
        link_counts = Counter(name for link in self._links for name in link)
        names = sorted(filter(link_counts.get, names), key=lambda name: -link_counts[name]) or names
        return names if len(names) <= _MAX_UNRELATED else []

    def _best_first(self, parts: Sequence[_Candidate], path: Path) -> list[str]:
        """Return the names, first those that share words with the system and its other components."""
        own_words = self._neutral_words.union(*map(_words, self._linked)) - set(self._orphans[path].words)
        ranked = sorted(parts, key=lambda part: (-len(own_words.intersection(part.words)), len(part.name)))
        return [part.name for part in ranked]

    def _is_of_another_application(self, part: _Candidate, path: Path) -> bool:
        """Return whether the component belongs with workloads that the manifest doesn't mention.

        For example, only `keycloak` uses `keycloak-postgresql`, and `sentry-worker` runs beside `sentry-relay`.
        """
        others = (parts for other, parts in self._resembling.items() if other != path)
        siblings = self._linked.union(other.name for parts in others for other in parts) - {part.name}
        family = _family(part.name)
        own_families = {_family(name) for name in (*siblings, self._orphans[path].name)} | self._neutral_words
        if not siblings or family in own_families:
            return False
        users = {user for user, target in self._links if target == part.name}
        if part.is_store and users:
            return users.isdisjoint(siblings)
        workloads = (other for other in self._drafted if other != part and not other.is_store)
        return any(_family(other.name) == family for other in workloads)


def _links_in(data: dict[str, Any]) -> set[tuple[str, str]]:
    """Return the name of each workload, paired with that of each component that it refers to."""
    return {
        (str(path[1]), text.partition("/")[0])
        for kind, path, text in references(data)
        if kind == "component" and path[0] in ("services", "jobs")
    }


def _family(name: str) -> str:
    """Return the word that the parts of one application start with, such as `sentry` in `prod-sentry-worker`."""
    return next((word for word in _words(name) if word not in _PRODUCTION_WORDS), "")


def _words(name: str) -> tuple[str, ...]:
    """Return the words of a name without a final s, so that `workers` matches `worker`."""
    return tuple(word.removesuffix("s") for word in words_of_name(name, digits="attach"))
