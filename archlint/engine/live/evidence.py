"""Weighs the signs that a component of a manifest and a deployed one are the same."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from difflib import SequenceMatcher
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.name_words import words_of_name
from archlint.engine.live.doubts import outside_production
from archlint.engine.live.values import ROUTING_KINDS
from archlint.importers import DEPLOYED
from archlint.importers.drafting.technologies import is_known_tool
from archlint.importers.importing import Imported
from archlint.importers.selection.environments import stage_in
from archlint.importers.sources.cloud.topics import queue_names
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.matching import STORES, components_of
from archlint.manifest.references import references

NAME = "name"
TECHNOLOGY = "technology"
Signs = dict[str, float]
"""The weight of each sign, by what a report calls it. A negative one speaks against the pair."""

_MISSPELT = 0.75
_SIMILAR = 0.55
"""The shares of letters that two names must have in common."""


class Candidate(Struct, frozen=True):
    """A component of the manifest or of the draft, with what shows whether two are the same."""

    name: str
    section: str
    fields: Mapping[str, Any]
    words: tuple[str, ...]
    technology: str
    """Without its version; empty if it isn't set."""
    lineage: tuple[str, ...]
    """Its technology and those that it is a variant of; empty if the catalogue doesn't have it."""
    image: tuple[str, ...] = ()
    """The words of its image's name."""
    is_tool: bool = False
    is_tool_by_role: bool = False
    """Whether only the last word of its name suggests a tool, as `exporter` does. A team's own may have it too."""
    is_queue: bool = False
    """Whether it is a broker that can only have one topic."""
    fronts: tuple[tuple[str, ...], ...] = ()
    """The words of each network that routes calls to it."""
    is_doubted: bool = False
    """Whether its file may not be what production gets."""
    is_entry: bool = False
    takes_requests: bool | None = None

    @property
    def is_store(self) -> bool:
        return self.section in STORES

    @property
    def count(self) -> object:
        return self.fields.get("replicas", self.fields.get("nodes"))

    def has_name_of(self, other: Candidate) -> bool:
        """Return whether adjacent words of its name spell the other's, as in `shop-jobs-db` for `jobsdb`."""
        own = words_of_name(self.name, digits="attach")
        spellings = {"".join(own[start:end]).removesuffix("s") for end in range(len(own) + 1) for start in range(end)}
        is_joined = "".join(words_of_name(other.name, digits="attach")).removesuffix("s") in spellings
        return is_joined or f"-{'-'.join(other.words)}-" in f"-{'-'.join(self.words)}-"

    def has_technology_of(self, other: Candidate) -> bool:
        """Return whether it has the other's technology, or else its name or image ends with that."""
        if not set(self.lineage).isdisjoint(other.lineage):
            return True
        technology = words(other.technology)
        own = (words(self.technology),) if self.technology else (self.words, self.image)
        return bool(technology) and any(name[-len(technology) :] == technology for name in own)


def words(name: str) -> tuple[str, ...]:
    """Return the words of a name without a final s, so that `workers` matches `worker`."""
    return tuple(word.removesuffix("s") for word in words_of_name(name, digits="attach"))


def links_in(data: dict[str, Any]) -> set[tuple[str, str]]:
    """Return the name of each workload, paired with that of each component that it refers to."""
    return {(name, reference.partition("/")[0]) for name, reference in references_of_workloads(data)}


def references_of_workloads(data: dict[str, Any]) -> set[tuple[str, str]]:
    """Return the name of each workload, paired with each of its references to a component or topic."""
    return {
        (str(path[1]), text)
        for kind, path, text in references(data)
        if kind == "component" and path[0] in ("services", "jobs")
    }


def declared_components(stated: dict[str, Any]) -> dict[str, Candidate]:
    """Return the manifest's components that a file may deploy, by name."""
    entries = {flow.get("entry") for flow in stated.get("flows", {}).values()}
    called = entries | {target for _, target in links_in(stated)}
    declared = {}
    for part in _candidates(stated):
        is_worker = "consumes" in part.fields and part.name not in called
        declared[part.name] = replace(
            part,
            is_tool=is_known_tool(part.name, ""),
            is_entry=part.name in entries,
            takes_requests=part.name in called if is_worker or part.name in called else None,
        )
    return declared


def deployed_components(imported: Imported) -> dict[str, Candidate]:
    """Return the drafted components that run in production, by name. An API description, for one, deploys nothing."""
    programs = {program.component: program for program in imported.production.programs}
    doubted = outside_production(imported)
    left_out = {path[1] for path in imported.finished.stand_ins}.union(filter(stage_in, doubted))
    entries = set(imported.entries)
    draft = imported.loaded.document.data or {}
    queues = queue_names(imported.addresses, imported.production)
    fronts = _networks_by_target(draft)
    deployed = {}
    for part in _candidates(draft):
        if part.name in left_out or imported.source_of.get(part.name) not in DEPLOYED:
            continue
        program = programs.get(part.name)
        image = program.image if program else ""
        selected = part.fields.get("scheduling", {}).get("selected")
        takes_requests = None
        if part.name in entries or selected is True or (selected is None and program and program.ports):
            takes_requests = True
        elif selected is not None or "consumes" in part.fields:
            takes_requests = False
        image_name = image.partition("@")[0].rpartition("/")[2].partition(":")[0]
        is_tool = is_known_tool(part.name, image)
        deployed[part.name] = replace(
            part,
            image=words(image_name),
            is_tool=is_tool,
            is_tool_by_role=is_tool and not _names_a_product(part.name) and not _names_a_product(image_name),
            is_queue=part.name in queues,
            fronts=tuple(map(words, fronts.get(part.name, ()))),
            is_doubted=part.name in doubted,
            is_entry=part.name in entries,
            takes_requests=takes_requests,
        )
    return deployed


def _networks_by_target(data: dict[str, Any]) -> dict[str, list[str]]:
    networks: dict[str, list[str]] = {}
    for _, _, fields in components_of(data):
        for call in fields.get("calls", ()):
            networks.setdefault(call.get("to", ""), []).extend(call.get("through", ()))
    return networks


def _names_a_product(name: str) -> bool:
    """Return whether a name has that of a tool or technology, as `redis-exporter` has and `csv-exporter` hasn't."""
    own = words_of_name(name, digits="attach")
    return any(is_known_tool(word, "") or Catalogue().resolve(word) for word in own)


def _candidates(data: dict[str, Any]) -> Iterator[Candidate]:
    catalogue = Catalogue()
    for section, name, fields in components_of(data):
        if section in ("clients", "externals"):
            continue
        technology = fields.get("technology") or catalogue.resolve(name) or ""
        is_known = technology and catalogue.resolve(technology)
        lineage = catalogue.running(technology, fields.get("mode")).lineage if is_known else ()
        yield Candidate(name, section, fields, words(name), technology.partition("@")[0], lineage)


def signs_of(declared: Candidate, part: Candidate) -> Signs | None:
    """Return the signs that the deployed `part` is the declared component, or None if it can't be."""
    if part.is_queue and len(declared.fields.get("topics", ())) > 1:
        return None
    signs = _signs_in_name(declared, part)
    if part.has_technology_of(declared):
        signs[TECHNOLOGY] = 4
    elif declared.lineage and part.lineage:
        signs[TECHNOLOGY] = -3
    if not _is_of_its_kind(declared, part, signs):
        return None
    if declared.words in part.fronts:
        signs["route"] = 2
    if declared.count is not None and part.count is not None:
        # Most workloads have one replica, so that says little.
        weight = 0.5 if part.count == 1 else 2
        signs["replicas"] = weight if declared.count == part.count else -1
    if "every" in declared.fields and declared.fields["every"] == part.fields.get("every"):
        signs["schedule"] = 2
    if declared.section == part.section == "services":
        signs |= _signs_in_role(declared, part)
    return signs


def _signs_in_name(declared: Candidate, part: Candidate) -> Signs:
    if part.has_name_of(declared):
        return {NAME: 6}
    # `deployed` may hold the name that the workload had before.
    names = (declared.name, declared.fields.get("deployed", declared.name))
    likeness = max(SequenceMatcher(None, name, part.name).ratio() for name in names)
    if likeness >= _MISSPELT or "".join(declared.words) in "".join(part.words):
        return {NAME: 4}
    if set(declared.words) <= set(part.image):
        return {"image": 3}
    own_words = {word for name in names for word in words(name)}
    if not own_words.isdisjoint(part.words):
        return {NAME: 2}
    return {NAME: 1} if likeness >= _SIMILAR else {}


def _is_of_its_kind(declared: Candidate, part: Candidate, signs: Signs) -> bool:
    technology = signs.get(TECHNOLOGY, 0)
    has_name = signs.get(NAME, 0) > 2
    if "networks" in (declared.section, part.section):
        kinds = {declared.fields.get("kind"), part.fields.get("kind")} - {None}
        is_namesake = has_name and technology == 0 and (len(kinds) < 2 or kinds == set(ROUTING_KINDS))
        return declared.section == part.section and (technology > 0 or is_namesake)
    may_be_own = part.words == declared.words or (part.is_tool_by_role and part.has_name_of(declared))
    if part.is_tool and not declared.is_tool and not may_be_own and technology <= 0:
        return False
    if declared.is_store and part.is_store:
        return technology >= 0
    if declared.is_store or part.is_store:  # a store whose image isn't known is drafted as a service
        return technology > 0 and "services" in (declared.section, part.section)
    return declared.section == part.section or has_name


def _signs_in_role(declared: Candidate, part: Candidate) -> Signs:
    if declared.is_entry and part.is_entry:
        return {"entry point": 2}
    if declared.takes_requests is None or part.takes_requests is None:
        return {}
    if declared.takes_requests != part.takes_requests:
        return {"role": -2}
    return {"role": 0.5 if part.takes_requests else 2}
