"""Finds the folders of a manifest's own application, in a repository that deploys several."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from pathlib import PurePath

from msgspec import Struct

from archlint.engine.live.evidence import (
    NAME,
    TECHNOLOGY,
    Candidate,
    declared_components,
    deployed_components,
    signs_of,
)
from archlint.engine.live.joining import JoinedManifest
from archlint.importers.importing import Imported
from archlint.manifest.layers import DEPLOYED
from archlint.manifest.names import normal

_MIN_APPLICATIONS = 3
"""With fewer, the folders are more likely the parts of one system."""


class Scope(Struct, frozen=True):
    """The `folders` to read for a manifest; empty to read everything.

    If it is unclear which application is the manifest's, `options` has the folders of all, the likeliest first.
    `crossed` are the other applications that components would be linked to if everything were read.
    """

    folders: tuple[str, ...] = ()
    crossed: tuple[str, ...] = ()
    options: tuple[str, ...] = ()


class _Application(Struct, frozen=True):
    folder: PurePath
    home: PurePath
    """The chart or folder in `folder` that defines its components."""
    parts: list[Candidate]

    @property
    def services(self) -> set[str]:
        return {part.name for part in self.parts if part.section == "services" and not part.is_tool}

    def count_of(self, names: Collection[str]) -> int:
        return sum(part.name in names for part in self.parts)


def scope_of(joined: JoinedManifest) -> Scope:
    """Return what a manifest should read, given its join with all the deployment files."""
    stated = joined.manifest.data or {}
    components = declared_components(stated).values()
    declared = [part for part in components if part.section != "networks" and DEPLOYED not in part.fields]
    applications = _applications(joined.imported)
    linked = _linked_names(joined)
    ranked = sorted(applications, key=lambda application: -_explained(application, declared))

    own = _named_folders(joined, applications) or _explaining_folder(ranked, declared)
    rest = [application for application in ranked if not any(map(application.home.is_relative_to, own))]
    # The manifest describes these too: shared datastores, or services that have a folder each.
    described = [application for application in rest if _is_described(application, linked, declared)]
    foreign = [application for application in rest if application not in described and application.services]
    if own:
        crossed = tuple(application.folder.as_posix() for application in foreign if application.count_of(linked))
        shared = [application for application in rest if _may_be_shared(application, own, joined)]
        folders = {*own, *(application.folder for application in (*described, *shared))}
        return (
            Scope(tuple(sorted(map(PurePath.as_posix, folders))), crossed) if crossed or len(foreign) > 1 else Scope()
        )
    whole = [application for application in foreign if len(application.parts) > 1]
    is_mostly_described = 2 * sum(application.count_of(linked) for application in described) > len(declared)
    is_small_part = sum(len(application.parts) for application in whole) > 2 * len(declared)
    if declared and len(whole) >= _MIN_APPLICATIONS and is_small_part and not is_mostly_described:
        return Scope(options=tuple(application.folder.as_posix() for application in whole))
    return Scope()


def files_of(imported: Imported, folders: Collection[str]) -> set[str]:
    """Return the files that set values for the components which these folders define."""
    origins = imported.finished.origins
    inside = {
        path
        for path, origin in origins.items()
        if len(path) == 2 and path[0] not in ("clients", "flows", "networks")
        if any(map(PurePath(origin.file.name).is_relative_to, folders))
    }
    # A call may have its origin in the target's application.
    return {origin.file.name for path, origin in origins.items() if path[:2] in inside and "calls" not in path}


def _linked_names(joined: JoinedManifest) -> set[str]:
    """Return the drafted components that the manifest names, or would be linked to."""
    certain = {orphan.likely for orphan in joined.layers.orphans if orphan.is_certain}
    return certain | (deployed_components(joined.imported).keys() - set(joined.unnamed))


def _applications(imported: Imported) -> list[_Application]:
    """Group the deployed components by the widest folder that has only those of their own folder."""
    by_folder: dict[PurePath, list[Candidate]] = {}
    for part in deployed_components(imported).values():
        origin = imported.finished.origins.get((part.section, part.name))
        if origin and part.section != "networks":
            steps = PurePath(origin.file.name).parent.parts
            chart = steps[: steps.index("templates")] if "templates" in steps else steps
            by_folder.setdefault(PurePath(*chart), []).append(part)
    return [_Application(_widest(folder, by_folder), folder, parts) for folder, parts in by_folder.items()]


def _widest(folder: PurePath, folders: Iterable[PurePath]) -> PurePath:
    """Return the outermost folder around this one that has none of the others, so that it includes any overlays."""
    others = [other for other in folders if other != folder]
    free = [parent for parent in folder.parents if not any(other.is_relative_to(parent) for other in others)]
    return free[-1] if free else folder


def _named_folders(joined: JoinedManifest, applications: list[_Application]) -> set[PurePath]:
    """Return the folders that have the system's name, or else those that only deploy to a namespace of that name."""
    imported = joined.imported
    name = normal(joined.system_name)
    # A chart counts even if it rendered nothing, because it may only lack its values.
    paths = [PurePath(entry.path) for entry in imported.inventory.of("deploys")] if imported.inventory else []
    paths += [PurePath(file.name).parent for file in imported.drawn_from]
    named = {folder for path in paths for folder in (path, *path.parents) if normal(folder.name) == name}
    if outermost := {folder for folder in named if named.isdisjoint(folder.parents)}:
        return outermost
    in_namespace = {part for part, address in imported.addresses.items() if normal(address.scope) == name}
    return {found.folder for found in applications if found.count_of(in_namespace) == len(found.parts)}


def _explaining_folder(ranked: list[_Application], declared: list[Candidate]) -> set[PurePath]:
    """Return the folder of the application that explains most of the manifest, and more of it than any other."""
    if not ranked:
        return set()
    best, *runner_up = (_explained(application, declared) for application in ranked[:2])
    return {ranked[0].folder} if best > max(*runner_up, len(declared) / 2, 1) else set()


def _explained(application: _Application, declared: list[Candidate]) -> int:
    """Return how many declared components have their name or technology in different parts of the application."""
    free = list(application.parts)
    for component in declared:
        for part in free:
            signs = signs_of(component, part) or {}
            if max(signs.get(NAME, 0), signs.get(TECHNOLOGY, 0)) >= 4:
                free.remove(part)
                break
    return len(application.parts) - len(free)


def _may_be_shared(application: _Application, own: set[PurePath], joined: JoinedManifest) -> bool:
    """Return whether it is infrastructure that the manifest may use. A folder beside its own is another application."""
    guesses = {orphan.likely for orphan in joined.layers.orphans}
    is_sibling = any(application.folder.parent == folder.parent for folder in own if folder.parent.name)
    return not application.services and not is_sibling and application.count_of(guesses) > 0


def _is_described(application: _Application, linked: set[str], declared: list[Candidate]) -> bool:
    """Return whether the manifest names all services of the application, or has a component named after it."""
    is_named = any(normal(part.name) == normal(application.folder.name) for part in declared)
    return is_named or (application.count_of(linked) > 0 and application.services <= linked)
