"""Imports Structurizr workspaces in JSON: the people, systems and containers of the C4 model, and instances."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator

from archlint.importers.drafting.draft import INSTANCES, Component, Draft, Section
from archlint.importers.drafting.elements import Elements, is_program
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.names import slug
from archlint.importers.drafting.sources import Sources
from archlint.importers.drafting.technologies import of_words
from archlint.importers.selection.environments import WantedEnvironment, read_path
from archlint.production.parts import Part, SourceFile

_EXPORTED_BY = {".dsl": "export it first with `structurizr export -workspace FILE -format json`"}

_CLIENT_SIDE = re.compile(r"web ?browser|mobile|desktop|\bios\b|android|single.page", re.IGNORECASE)
_SERVER_SIDE = re.compile(r"\b(api|backend|bff|gateway|server|service)$", re.IGNORECASE)
_STORE = re.compile(r"\bdatabase\b|\bschema\b|\bdata ?store\b|\bbucket\b", re.IGNORECASE)
_QUEUE = re.compile(r"\bqueue\b|\btopic\b|\bmessage (bus|broker)\b", re.IGNORECASE)
_RANGE = re.compile(r"(\d+)\s*\.\.\s*(\d+|[Nn*])")


def recognises(file: SourceFile) -> bool:
    return any(
        part["model"].is_mapping and (part["model"]["softwareSystems"].is_list or part["model"]["people"].is_list)
        for part in file.documents
    )


def draft_from(sources: Sources, draft: Draft) -> None:
    for file in sources.files:
        for workspace in file.documents:
            if workspace["model"].is_mapping and _validate(workspace, draft):
                _Workspace(workspace, draft, WantedEnvironment(sources.inventory.choice.environment)).draft()


def _validate(workspace: Part, draft: Draft) -> bool:
    """Report duplicate container names and views of unknown relationships. Return whether there are none.

    Structurizr itself rejects both.
    """
    errors = [*_repeated_names(workspace["model"]), *_unknown_relationships(workspace)]
    for message, part in errors:
        draft.error(message, part.origin)
    return not errors


def _repeated_names(model: Part) -> Iterator[tuple[str, Part]]:
    """Yield an error message and its place for each container whose name repeats within its system."""
    for system in model["softwareSystems"].each():
        names: set[str] = set()
        for container in system["containers"].each():
            name = container["name"].text() or ""
            if name in names:
                yield f"two containers in '{system['name'].text()}' are named '{name}'", container
            names.add(name)


def _unknown_relationships(workspace: Part) -> Iterator[tuple[str, Part]]:
    """Yield an error message and its place for each relationship that a view shows and the model does not have."""
    known_ids = {relation["id"].text() for relation in _all_relations(workspace["model"])}
    for views in workspace["views"].values():
        for view in views.each():
            for relation in view["relationships"].each():
                if relation["id"] and relation["id"].text() not in known_ids:
                    name = view["key"].text() or "a view"
                    yield (
                        f"{name} shows relationship {relation['id'].text()}, which isn't in the model",
                        relation,
                    )


def _all_relations(part: Part) -> Iterator[Part]:
    """Yield all relationships at or below a part of the model."""
    yield from part["relationships"].each()
    for key, inner in part.items():
        if key != "relationships" and inner.is_list:
            for element in inner.each():
                yield from _all_relations(element)


class _Workspace:
    def __init__(self, workspace: Part, draft: Draft, wanted: WantedEnvironment) -> None:
        self._wanted = wanted
        self._workspace = workspace
        self._model = workspace["model"]
        self._draft = draft
        self._elements = Elements(draft)
        self._called = {relation["destinationId"].text() for relation in _all_relations(self._model)}

    def draft(self) -> None:
        """Draft the elements of the workspace, their calls and their instance counts."""
        self._state_system_name()
        for person in self._model["people"].each():
            self._draft_element(person, "clients")
        systems = list(self._model["softwareSystems"].each())
        has_containers = any(any(system["containers"].each()) for system in systems)
        for system in systems:
            self._draft_system(system, has_containers)
        custom_elements = list(self._model["customElements"].each())
        for element in custom_elements:
            self._draft_element(element, "externals" if element["id"].text() in self._called else "services")
        for element in (*self._model["people"].each(), *systems, *custom_elements):
            self._add_relationships(element)
        self._elements.state_calls()
        self._state_instances()
        self._note_system_level_relationships(systems)

    def _note_system_level_relationships(self, systems: list[Part]) -> None:
        """Add a note for each relationship of a whole system that none of its containers repeats."""
        system_of = {
            part["id"].text(): system["id"].text()
            for system in systems
            for container in system["containers"].each()
            for part in (container, *container["components"].each())
        }
        container_level = set()
        system_level = {}
        system_ids = set(system_of.values())
        for relation in _all_relations(self._model):
            ends = [relation[end].text() for end in ("sourceId", "destinationId")]
            pair = tuple(system_of.get(id, id) for id in ends)
            if system_ids.isdisjoint(ends):
                container_level.add(pair)
            else:
                system_level[pair] = relation
        for pair, relation in system_level.items():
            if pair not in container_level:
                self._draft.note(
                    "ignored a relationship that refers to a whole system instead of one of its containers",
                    relation.origin,
                )

    def _state_system_name(self) -> None:
        """Set the name and description of the only system with containers, or else those of the workspace."""
        with_containers = [
            system for system in self._model["softwareSystems"].each() if any(system["containers"].each())
        ]
        subject = with_containers[0] if len(with_containers) == 1 else self._workspace
        self._draft.top.state("system.name", slug(subject["name"].text() or "") or None, subject["name"].origin)
        self._draft.top.state("system.description", subject["description"].text(), subject["description"].origin)

    def _draft_system(self, system: Part, model_has_containers: bool) -> None:
        """Draft the containers of a system, or the system itself if it has none."""
        containers = list(system["containers"].each())
        if not containers:
            # If other systems have containers, this one belongs to somebody else. If nothing calls it, it is a client.
            foreign_section: Section = "externals" if system["id"].text() in self._called else "clients"
            self._draft_element(system, foreign_section if model_has_containers or _is_external(system) else "services")
            return
        for container in containers:
            self._draft_container(container, system["name"].text() or "")

    def _draft_container(self, container: Part, system: str) -> None:
        """Draft a container in the section that its tags, technology and name suggest."""
        words = " ".join(filter(None, (container["technology"].text(), container["name"].text())))
        tags = container["tags"].text() or ""
        product = of_words(words)
        section: Section = "services"
        name = container["name"].text() or ""
        technology = container["technology"].text() or ""
        # A name that also has a server-side word is no evidence of a client.
        name_as_evidence = "" if _SERVER_SIDE.search(name) else name
        if _CLIENT_SIDE.search(f"{tags} {technology} {name_as_evidence}"):
            section = "clients"
        elif is_program(name, technology) and not (_STORE.search(tags) or _QUEUE.search(tags)):
            product = None  # an application only uses the product that it mentions
        elif product is not None:
            section = product.section
        elif _STORE.search(f"{tags} {words}"):
            section = "datastores"
        elif _QUEUE.search(f"{tags} {words}"):
            section = "brokers"
        component = self._draft_element(container, section, system)
        if product is not None and component is not None and section != "clients":
            component.state("technology", product.technology, container.first("technology", "name").origin)
        # Relationships of the container's inner components count as its own.
        for part in container["components"].each():
            self._elements.lift(part["id"].text() or "", container["id"].text() or "")

    def _draft_element(self, element: Part, section: Section, within: str = "") -> Component | None:
        id = element["id"].text()
        name = element["name"].text()
        if id is None or name is None:
            self._draft.note("ignored an element that is missing an ID or name", element.origin)
            return None
        component = self._elements.add(id, section, name, element.origin, within)
        component.state("description", element["description"].text(), element["description"].origin)
        return component

    def _add_relationships(self, element: Part) -> None:
        """Record the relationships of an element and of all containers and components in it.

        Relationships of a system represent those of its containers.
        """
        for relation in element["relationships"].each():
            is_async = relation["interactionStyle"].text() == "Asynchronous"
            self._elements.relate(
                relation["sourceId"].text() or element["id"].text(),
                relation["destinationId"].text(),
                relation.origin,
                description=relation["description"].text(),
                async_=True if is_async else None,
            )
        for inner in (*element["containers"].each(), *element["components"].each()):
            self._add_relationships(inner)

    def _state_instances(self) -> None:
        """Record how many instances of each container run in the only or the production environment."""
        nodes = list(self._model["deploymentNodes"].each())
        environments = dict.fromkeys(node["environment"].text() for node in nodes)
        names = {name: "-".join(name.split()) for name in environments if name}
        live = [name for name in names if self._wanted.matches(names[name])]
        # A single environment is taken for production, unless its name is a known one, such as Staging.
        is_named = any(read_path(name).label for name in names.values())
        if (len(environments) > 1 or is_named) and len(live) != 1:
            message = "ignored instance counts because they require exactly one environment named Live or Production"
            self._draft.note(message, self._model["deploymentNodes"].origin)
            return
        counts: dict[str, tuple[int, float, Part]] = {}
        for node in nodes:
            if len(environments) == 1 or node["environment"].text() in live:
                self._count_instances(node, least=1, most=1, counts=counts)
        self._state_counts(counts)

    def _state_counts(self, counts: dict[str, tuple[int, float, Part]]) -> None:
        """Set a fixed count or a range for each container, from its minimum and maximum instances."""
        for id, (least, most, instance) in counts.items():
            component = self._elements.find(id)
            if component is None or component.section == "clients":
                continue
            if least == most == 1:
                continue  # Structurizr's default, so it isn't evidence of a single instance
            if least == most or (least > 1 and component.section != "services"):  # stores have no range
                component.state(INSTANCES, least, instance.origin)
            elif most < math.inf:
                component.state("replicas", {"min": least, "max": int(most)}, instance.origin)
            elif least > 1:  # `1..N` is any number
                component.state("replicas.min", least, instance.origin)

    def _count_instances(self, node: Part, least: int, most: float, counts: dict[str, tuple[int, float, Part]]) -> None:
        """Add the minimum and maximum instances of each container in a deployment node to `counts`.

        The counts of nested nodes multiply. A count without an upper end makes the maximum infinite.
        """
        low, high = _instance_range(node["instances"])
        least = least * low
        most = most * high
        for instance in node["containerInstances"].each():
            id = instance["containerId"].text() or ""
            total_least, total_most, place = counts.get(id, (0, 0, node))
            if total_least == 0:
                place = node["instances"] or instance
            counts[id] = (total_least + least, total_most + most, place)
        for inner in node["children"].each():
            self._count_instances(inner, least, most, counts)


def _instance_range(part: Part) -> tuple[int, float]:
    """Return the minimum and maximum of a count such as `3` or `1..N`. The default is 1."""
    number = part.integer()
    if number is not None:
        return max(number, 0), max(number, 0)
    match = _RANGE.fullmatch(part.text() or "")
    if match is None:
        return (0, math.inf) if part else (1, 1)
    least = int(match[1])
    return least, int(match[2]) if match[2].isdigit() else math.inf


def _is_external(system: Part) -> bool:
    tags = (system["tags"].text() or "").lower()
    return system["location"].text() == "External" or "external" in tags or "existing" in tags


IMPORTER = Importer(
    title="a Structurizr workspace in JSON",
    recognises=recognises,
    draft_from=draft_from,
    reads=("*.json",),
    exported_by=_EXPORTED_BY,
)
