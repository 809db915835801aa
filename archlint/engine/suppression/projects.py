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
lazy from archlint.importers.drafting.names import as_name

_SUBMODULE = re.compile(r"^[ \t]*path[ \t]*=[ \t]*(\S[^\r\n]*)", re.MULTILINE)


class Projects:
    """The repository of a baseline file, with the `sites` of one run by system. A stored path starts at its root."""

    def __init__(self, baseline_file: str, sites: Mapping[str, Site], tree: Tree) -> None:
        self.folder = os.path.dirname(baseline_file) or os.curdir
        self.root = _root_of(self.folder, [site.project for site in sites.values()])
        self.sites = sites
        self.tree = tree
        # These are cached, because a baseline has many entries for few paths.
        self.stored = cache(lambda path: with_slashes(relative_path(os.path.realpath(path), self.root)))
        """Converts a path from the current folder to one from the root, as the baseline stores it."""
        self.located = cache(lambda stored: relative_path(os.path.join(self.root, stored), os.path.realpath(os.curdir)))
        """The reverse of `stored`."""
        self._read_files = cache(lambda system: frozenset(map(self.stored, sites[system].files)))

    def reach_of(self, entry: Entry) -> SuppressionScope:
        return (
            SuppressionScope(self.located(entry.project), (entry.production,)) if entry.project else SuppressionScope()
        )

    def is_for(self, entry: Entry, system: str) -> bool:
        """Return whether the entry may accept a finding of this system."""
        site = self.sites[system]
        if site.manifest == UNNAMED_INPUT and not site.source:
            return True  # a manifest from standard input has no location to compare
        if not entry.project:  # written by an earlier release
            return self._old_entry_may_be_for(entry, system)
        is_same_deployment = self.is_of_project(entry, system) and entry.production == site.production
        if is_same_deployment and self.has_read(entry, system):
            return True
        scope = self.reach_of(entry)
        if scope.covers(site):
            return self._may_own_file_of(entry, system)
        return scope.covers_production(site) and self.has_moved(entry, system)

    def _may_own_file_of(self, entry: Entry, system: str) -> bool:
        """Return whether the file of the entry's finding may belong to this system, now or formerly."""
        if self.has_read(entry, system) or not self.tree.has(self.located(entry.file)):
            return True
        # The file still exists, but wasn't read for this system.
        deployment_paths = self.sites[system].paths
        if not deployment_paths:
            # An entry with a `source` was written with `--from`. `archlint import` has since made this manifest.
            return bool(entry.source)
        return self.is_of_project(entry, system) and len(deployment_paths) == 1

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
        former_project = self.located(entry.project)
        both_have_manifests = not entry.source and not site.source
        if both_have_manifests:
            return entry.system == system and not self.may_have_manifest(entry.project)
        # A `--from` project is only identified by its path, so a move is only recognised if the baseline moved too.
        has_baseline_moved_too = is_inside(site.project, self.folder) and not is_inside(former_project, self.folder)
        return has_baseline_moved_too and self.is_deleted(entry.project)

    def may_have_manifest(self, project: str) -> bool:
        """Return whether a stored folder has a manifest that this run has not read, or is not checked out."""
        folder = self.located(project)
        if not self.tree.is_folder(folder):
            return not self.is_deleted(project)
        manifest_names = filter(is_manifest, self.tree.entries(folder))
        # A site with a `source` was read with `--from`, and has no manifest file.
        read_manifests = {self.stored(site.manifest) for site in self.sites.values() if not site.source}
        return any(self.stored(os.path.join(folder, name)) not in read_manifests for name in manifest_names)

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

    def _old_entry_may_be_for(self, entry: Entry, system: str) -> bool:
        """Return whether a baseline entry from an earlier release, which names no project, may be for this system.

        With `--from`, such an entry's system is named after its project's folder.
        """
        site = self.sites[system]
        was_imported = bool(site.source) or entry.fingerprint.startswith(ADDRESS_VERSION)
        may_be_named_after_folder = bool(site.paths) and was_imported
        if entry.system == system or not may_be_named_after_folder:
            return True
        # The names differ, so reject the entry if it is named after the folder of another project.
        folders = self.folders_named(entry.system)
        return not folders or any(SuppressionScope(folder).covers(site) for folder in folders)

    def folders_named(self, system: str) -> list[str]:
        """Return the folders of the repository for which `--from` gives a system this name."""
        return self._folders_by_name.get(system, [])

    @cached_property
    def _folders_by_name(self) -> dict[str, list[str]]:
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
