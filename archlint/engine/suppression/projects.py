"""Finds the projects and files that a baseline names in its repository, and says which system an entry is for."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping, Sequence
from functools import cache, cached_property
from pathlib import Path

from archlint.engine.findings.fingerprint import ADDRESS_VERSION
from archlint.engine.findings.sites import Site
from archlint.engine.suppression.baseline import Entry
from archlint.engine.suppression.reach import SuppressionScope, is_inside
from archlint.files.boundary import GIT
from archlint.files.discovery import READ_AT_MOST, UNNAMED_INPUT, folders_below, is_manifest, repository_root
from archlint.files.paths import decode_paths, relative_path, with_slashes
from archlint.files.tree import Tree

_SUBMODULE = re.compile(r"^[ \t]*path[ \t]*=[ \t]*(\S[^\r\n]*)", re.MULTILINE)


class Projects:
    """The repository of a baseline file, with the `sites` of one run by system. A stored path starts at its root."""

    def __init__(self, baseline_file: str, sites: Mapping[str, Site], tree: Tree) -> None:
        self.folder = os.path.dirname(baseline_file) or os.curdir
        self.root = _root_of(self.folder, [site.project for site in sites.values()])
        self.sites = sites
        self.tree = tree
        # A baseline has many entries for few places.
        self.stored = cache(lambda path: with_slashes(relative_path(os.path.realpath(path), self.root)))
        self.located = cache(lambda stored: relative_path(os.path.join(self.root, stored), os.path.realpath(os.curdir)))
        self._read_files = cache(lambda system: frozenset(map(self.stored, sites[system].files)))

    def reach_of(self, entry: Entry) -> SuppressionScope:
        return (
            SuppressionScope(self.located(entry.project), (entry.production,)) if entry.project else SuppressionScope()
        )

    def is_for(self, entry: Entry, system: str) -> bool:
        """Return whether the entry may accept a finding of this system."""
        site = self.sites[system]
        if site.manifest == UNNAMED_INPUT and not site.source:
            return True
        if not entry.project:
            return self._may_be_for(entry, system)
        if self.is_of_project(entry, system) and entry.production == site.production and self.has_read(entry, system):
            return True
        reach = self.reach_of(entry)
        if not reach.covers(site):
            return reach.covers_production(site) and self.has_moved(entry, system)
        if self.has_read(entry, system) or not self.tree.has(self.located(entry.file)):
            return True
        # The entry's file still exists, but wasn't read for this system.
        if not site.paths:
            return bool(entry.source)  # `import` has made a manifest of the files
        return self.is_of_project(entry, system) and len(site.paths) == 1

    def is_of_project(self, entry: Entry, system: str) -> bool:
        """Return whether the entry was written for exactly the project of this system."""
        return entry.project == self.stored(self.sites[system].project)

    def has_read(self, entry: Entry, system: str) -> bool:
        """Return whether the file of the entry's finding was read for this system."""
        return entry.file in self._read_files(system)

    def has_moved(self, entry: Entry, system: str) -> bool:
        """Return whether the entry's project is now that of this system."""
        if not self.is_deleted(entry.file):
            return False
        site = self.sites[system]
        project = self.located(entry.project)
        if not entry.source and not site.source:
            return entry.system == system and not self.may_have_manifest(entry.project)
        # A `--from` project is only identified by its path, so a move is only recognised if the baseline moved too.
        has_moved_along = is_inside(site.project, self.folder) and not is_inside(project, self.folder)
        return has_moved_along and self.is_deleted(entry.project)

    def may_have_manifest(self, project: str) -> bool:
        """Return whether a stored folder has a manifest that this run has not read, or is not checked out."""
        if not self.tree.is_folder(folder := self.located(project)):
            return not self.is_deleted(project)
        names = filter(is_manifest, self.tree.entries(folder))
        read = {self.stored(site.manifest) for site in self.sites.values() if not site.source}
        return any(self.stored(os.path.join(folder, name)) not in read for name in names)

    def is_deleted(self, stored: str) -> bool:
        """Return whether a stored path is gone from the repository, and not only from this checkout."""
        if self.tree.has(self.located(stored)):
            return False
        return not any(f"{stored}/".startswith(f"{submodule}/") for submodule in self._absent_submodules)

    @cached_property
    def _absent_submodules(self) -> list[str]:
        """Return the stored paths of the submodules that are not checked out."""
        try:
            text = decode_paths(self.tree.content(os.path.join(self.root, ".gitmodules"), READ_AT_MOST))
        except OSError:
            return []
        paths = (path.strip() for path in _SUBMODULE.findall(text))
        return [path for path in paths if not os.path.exists(os.path.join(self.root, path, GIT))]

    def _may_be_for(self, entry: Entry, system: str) -> bool:
        """Return whether a baseline entry from an earlier release, which names no project, may be for this system.

        With `--from`, such an entry's system is named after its project's folder.
        """
        site = self.sites[system]
        is_drafted = bool(site.source) or entry.fingerprint.startswith(ADDRESS_VERSION)
        if entry.system == system or not site.paths or not is_drafted:
            return True
        folders = self.folders_named(entry.system)
        return not folders or any(SuppressionScope(folder).covers(site) for folder in folders)

    def folders_named(self, system: str) -> list[str]:
        """Return the folders of the repository for which `--from` gives a system this name."""
        return self._folders_by_name.get(system, [])

    @cached_property
    def _folders_by_name(self) -> dict[str, list[str]]:
        from archlint.importers.drafting.names import as_name

        folders: dict[str, list[str]] = {}
        for folder in folders_below(self.root, self.tree):
            folders.setdefault(as_name(os.path.basename(folder)), []).append(folder)
        return folders


def _root_of(baseline_folder: str, projects: Sequence[str]) -> str:
    """Return the folder that the baseline's paths are relative to.

    That is the repository root. Without git, it is the baseline's folder if that contains all projects, and otherwise
    the current folder.
    """
    for folder in (baseline_folder, os.curdir, *projects[:1]):
        root = repository_root(Path(os.path.realpath(folder)))
        if not (root / GIT).exists():
            continue
        if folder == baseline_folder or all(is_inside(project, str(root)) for project in projects):
            return str(root)
    has_all = all(is_inside(project, baseline_folder) for project in projects)
    return os.path.realpath(baseline_folder if has_all else os.curdir)
