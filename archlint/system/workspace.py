"""All systems of one run, linked with each other."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.common.phrases import listed
from archlint.manifest.loading import Loaded, as_corrected
from archlint.manifest.manifest import reads_files
from archlint.manifest.text.problems import Problem, Related
from archlint.system.build import build_system
from archlint.system.dependencies import join_replicas
from archlint.system.elements import System
from archlint.system.implied_calls import implied_waits
from archlint.system.linking import link_backends, link_system
from archlint.system.references import Directory
from archlint.system.spellings import add_publishes_of_calls
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.manifest.text.reader import Document


class Workspace(Struct):
    """The systems by name, and the problems that linking found, by file name.

    `absent` are the names of the systems that references lead to, and that are not part of the run.
    """

    systems: dict[str, System] = field(default_factory=dict)
    problems: dict[str, list[Problem]] = field(default_factory=dict)
    absent: set[str] = field(default_factory=set)


def link(files: Sequence[Loaded], technologies: Catalogue | None = None) -> Workspace:
    """Build the systems of all manifests of a run, and resolve the references in and between them.

    An invalid file contributes only the names that can be read in it. Technologies are looked up in `technologies`, or
    else in the built-in catalogue.
    """
    workspace = Workspace(problems={loaded.document.name: [] for loaded in files})
    directory = Directory(workspace.systems, absent=workspace.absent)
    documents_by_name: dict[str, Document] = {}
    clashing_systems: list[System] = []
    for loaded in files:
        document = loaded.document
        problems = workspace.problems[loaded.document.name]
        name = _system_name(document)
        if name in documents_by_name:
            problems.append(_duplicate_system_problem(name, documents_by_name[name]))
            continue
        documents_by_name[name] = document
        system, clashes = _build_if_valid(loaded, workspace.systems, technologies)
        problems.extend(clashes)
        if system is not None and not clashes:
            workspace.systems[name] = system
            continue
        # Other systems may still refer to its names. If it imports deployment files, any name is possible (None).
        directory.unread[name] = (
            None if reads_files(document.data) else frozenset(_possible_component_names(document.data))
        )
        if system is not None:
            clashing_systems.append(system)
        else:
            problems.extend(_problems_after_corrections(document, technologies))
    _link_valid_systems(workspace, directory)
    # A system with duplicate names isn't checked, but its unknown references are still reported.
    for system in clashing_systems:
        workspace.problems[system.document.name].extend(link_system(system, _isolated_directory(system, directory)))
    return workspace


def _link_valid_systems(workspace: Workspace, directory: Directory) -> None:
    """Resolve references and add edges. Systems refer to each other, so each pass covers all before the next."""
    for system in workspace.systems.values():
        link_backends(system, directory)
    for system in workspace.systems.values():
        workspace.problems[system.document.name].extend(link_system(system, directory))
    for system in workspace.systems.values():
        join_replicas(system)
        add_publishes_of_calls(system)
        for service in system.services.values():
            service.implied_waits = tuple(implied_waits(service))


def _problems_after_corrections(document: Document, technologies: Catalogue | None) -> Iterator[Problem]:
    """Yield an invalid manifest's reference and technology errors from a corrected copy, to save a second run."""
    corrected = as_corrected(document)
    if corrected is None:
        return
    loaded, tree = corrected
    system, clashes = _build_if_valid(loaded, {}, technologies)
    assert system is not None
    references = link_system(system, Directory({system.name: system}))
    for problem in (*clashes, *references, *_unknown_technologies(system, technologies)):
        # Skip problems inside placeholder values that a correction inserted.
        is_in_placeholder = any(problem.path[:length] in tree.examples for length in range(len(problem.path) + 1))
        if not is_in_placeholder:
            path = tree.written_path(problem.path)
            place = tree.document.spans.place_of(path, problem.on)
            yield replace(problem, path=path, place=place, correction=None)  # its path leads into the corrected tree


def _unknown_technologies(system: System, technologies: Catalogue | None) -> Iterator[Problem]:
    """Yield what the check MAN015 would report, because no check runs on an invalid manifest."""
    catalogue = technologies or Catalogue()
    for component in system.components.values():
        technology = getattr(component.spec, "technology", None)
        if technology and not catalogue.recognises(technology):
            message, remedy = unknown_technology_words(technology, catalogue.similar(technology))
            yield Problem("MAN015", message, (*component.path, "technology"), hint=remedy)


def _system_name(document: Document) -> str:
    """Return the name of the file's system. If it cannot be read, return a name that no system can have."""
    system = document.data.get("system") if document.data is not None else None
    name = system.get("name") if isinstance(system, dict) else None
    return name if isinstance(name, str) else f"/{document.name}"


def _build_if_valid(
    loaded: Loaded, systems: Mapping[str, System], technologies: Catalogue | None
) -> tuple[System | None, list[Problem]]:
    """Return the unlinked system of a file and its duplicate names; the system is None if the file is not valid."""
    if loaded.manifest is None:
        return None, []
    return build_system(loaded.document, loaded.manifest, systems, technologies)


def _isolated_directory(system: System, directory: Directory) -> Directory:
    """Return a directory in which `system` knows the other systems by their component names only.

    It is for a system that is not checked: its references must resolve, but it must add no edges to other systems.
    """
    others: dict[str, frozenset[str] | None] = {
        name: frozenset(other.components) for name, other in directory.systems.items()
    }
    return Directory({system.name: system}, others | directory.unread)


def _duplicate_system_problem(name: str, first_document: Document) -> Problem:
    first_place = first_document.spans.place_of(("system", "name"), on="value")
    return Problem(
        code="MAN003",
        message=f"duplicate system name '{name}'; first defined in {first_document.name}",
        path=("system", "name"),
        related=(Related(f"'{name}' is first defined here", first_place, first_document.name),),
    )


def _possible_component_names(data: dict[str, Any] | None) -> Iterator[str]:
    """Yield every key of an invalid manifest that may be the name of a component or topic."""
    for section, items in (data or {}).items():
        if not isinstance(items, dict):
            continue
        for key, item in items.items():
            yield key
            topics = item.get("topics") if section == "brokers" and isinstance(item, dict) else None
            if isinstance(topics, dict):
                yield from (f"{key}/{topic}" for topic in topics)


def unknown_technology_words(name: str, nearest: Sequence[str]) -> tuple[str, str]:
    """Return the message and the Fix for a technology that the catalogue does not have."""
    message = f"`{name}` is not a known technology, so its limits aren't checked"
    if not nearest:
        return message, (
            "Declare its limits with `rate_limit` or `ceilings` on the component. "
            "Or define it in a technology file, and list that file's folder under `technologies` in the configuration."
        )
    names = listed([f"`{slug}`" for slug in nearest], "or")
    remedy = (
        f"If it is a typo, write `technology: {nearest[0]}`. Run `archlint catalog technologies` to list all names."
    )
    return f"{message}; did you mean {names}?", remedy
