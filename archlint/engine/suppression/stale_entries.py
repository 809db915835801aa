"""Decides why a baseline entry has no finding: the finding is gone, or the run did not check it."""

from __future__ import annotations

import os
from collections.abc import Callable
from functools import cache, cached_property
from pathlib import Path
from typing import Literal

from msgspec import Struct

from archlint.engine.findings.fingerprint import COMPONENT, route_steps
from archlint.engine.findings.results import Report
from archlint.engine.findings.scope import includes_folder
from archlint.engine.findings.sites import Site
from archlint.engine.reporting.building import system_name_in
from archlint.engine.suppression.baseline import Baseline, Entry
from archlint.engine.suppression.baseline_match import BaselineMatch
from archlint.engine.suppression.reach import is_inside
from archlint.engine.suppression.undecided import UnevaluatedPlaces
from archlint.files.discovery import discover, read_source
from archlint.files.tree import DISK, Tree
from archlint.manifest.text.reader import read
lazy from archlint.importers.selection.environments import is_same_production, production_of

UncheckedPart = Literal["project", "production", "file", "check"]
"""The part of an entry's scope that a run did not check."""


class Search(Struct, frozen=True):
    """How a run has looked for findings. `roots` are the paths that it searched."""

    roots: tuple[str, ...] = ()
    tree: Tree = DISK
    is_narrowed: bool = False
    """Whether `--exclude` leaves something out this once."""
    selects: Callable[[str, str], bool] = lambda file, code: True
    """Returns whether the configuration selects a check for a file."""
    report_on: Callable[[str | None], Report | None] = lambda environment: None
    """Returns the report of the same run on another environment, or None if that cannot be read."""

    def covers(self, folder: str) -> bool:
        return not self.is_narrowed and includes_folder(self.roots, folder)


class Absences:
    """The entries of a baseline that have no finding in a report. `match` has the others."""

    def __init__(self, baseline: Baseline, report: Report, search: Search) -> None:
        is_whole_folder_read = search.covers(os.path.dirname(baseline.file))
        self.match = BaselineMatch(baseline, report, search.tree, is_whole=is_whole_folder_read)
        self._projects = self.match.projects
        self._scope = report.scope
        self._is_drafted = report.drafted
        self._search = search
        self._manifests_linked_to_unread_systems = {
            file for unread in report.unread_systems for file in unread.linked_to
        }
        self._unevaluated_places_of = cache(
            lambda code: UnevaluatedPlaces((system, route) for _, system, route in report.scope.undecided([code]))
        )
        self._in_environment = cache(self._absences_in)

    def unchecked_part(self, entry: Entry) -> UncheckedPart | None:
        """Return the part of an unmatched entry's scope that wasn't checked, or None if its finding is really gone."""
        system = self._system_of(entry)
        if system is None:
            if not self._is_project_deleted(entry):
                return "project"
            return None if entry.code in self._scope.codes else "check"
        site = self._projects.sites[system]
        was_production_read = self._projects.reach_of(entry).covers_production(site)
        if not was_production_read and not self._is_production_deleted(entry, site):
            return "production"
        if part := self._unchecked_in(entry, system):
            return part

        # An entry from an earlier release names no project or production, so it may be for any environment.
        if not entry.project and not self._is_gone_elsewhere(entry, system):
            return "production"
        return None

    def may_seem_milder(self, entry: Entry, system: str) -> bool:
        """Return whether the run that wrote the entry may have known more of the system than this one."""
        return self._is_partly_read(system) or self._lacks_objective(entry, system)

    def _lacks_objective(self, entry: Entry, system: str) -> bool:
        """Return whether the entry was written with `--objective`, and this `--from` run doesn't pass one."""
        site = self._projects.sites[system]
        return bool(entry.objective and site.source and not site.objective)

    def _is_partly_read(self, system: str) -> bool:
        """Return whether another run may read more of this system."""
        site = self._projects.sites[system]
        if site.manifest in self._manifests_linked_to_unread_systems:
            return True
        reads_deployment_files = bool(site.paths)
        return reads_deployment_files and (self._search.is_narrowed or bool(site.missing_parts))

    def _system_of(self, entry: Entry) -> str | None:
        """Return the name of the run's system that the entry was written for, or None if there is none.

        It must be the same project, read from the same sources.
        """
        # A `--from` run has a single system, whose name is only that of its folder.
        system = next(iter(self._projects.sites), "") if self._is_drafted else entry.system
        if system not in self._scope.systems or system not in self._projects.sites:
            return None
        if not entry.project:  # written by an earlier release
            return system if self._can_only_be_for(entry, system) else None

        source = self._projects.sites[system].source
        is_included_in_auto = bool(entry.source) and source == "auto"
        if entry.source != source and not is_included_in_auto:
            return None
        is_same_project = self._projects.is_of_project(entry, system) or self._projects.has_moved(entry, system)
        return system if is_same_project else None

    def _can_only_be_for(self, entry: Entry, system: str) -> bool:
        """Return whether a baseline entry without a project can only have been written for this system."""
        site = self._projects.sites[system]
        has_written_manifest = not site.source
        if has_written_manifest:
            return True
        if entry.system in self._names_in_manifests:
            return False
        # `--from` names a system after its folder, so any folder with that name may have produced the entry.
        folders = self._projects.folders_named(entry.system)
        if entry.system == system:
            return all(is_inside(folder, os.path.dirname(site.manifest) or os.curdir) for folder in folders)
        # If no folder has the name, it was that of the repository's root in another checkout.
        return not folders and self._search.covers(self._projects.root)

    @cached_property
    def _names_in_manifests(self) -> set[str | None]:
        """Return the names of the systems of all manifests in the repository."""
        tree = self._search.tree
        sources = (read_source(path, tree) for path in discover([Path(self._projects.root)], tree=tree))
        return {system_name_in(read(source.content, source.name).data) for source in sources}

    def _is_project_deleted(self, entry: Entry) -> bool:
        """Return whether the run searched where the entry's project used to be, and can tell that it is gone."""
        projects = self._projects
        was_imported = bool(entry.source)  # by `--from`, without a manifest
        if was_imported:
            return self._search.covers(projects.located(entry.project)) and projects.is_deleted(entry.project)

        # The entry came from a manifest, so only a run that read the name in every manifest can tell.
        declared_systems = self._scope.named
        if self._is_drafted or declared_systems is None:
            return False
        if not entry.project:  # an earlier release recorded only the system's name
            is_name_gone = entry.system not in declared_systems and not projects.folders_named(entry.system)
            return is_name_gone and self._search.covers(projects.folder)

        has_invalid_manifest = entry.system in declared_systems and entry.system not in self._scope.systems
        is_searched = self._search.covers(projects.located(entry.project))
        return is_searched and not has_invalid_manifest and not projects.may_have_manifest(entry.project)

    def _is_production_deleted(self, entry: Entry, site: Site) -> bool:
        """Return whether the repository no longer has the entry's production, nor its file."""
        is_unrestricted_run = not self._search.is_narrowed and site.is_default
        if not is_unrestricted_run or not self._projects.is_deleted(entry.file):
            return False
        is_named_after_production = production_of(entry.file, [entry.production]) is not None
        if not is_named_after_production:
            return False
        return not any(is_same_production(entry.production, name) for name in site.other_environments)

    def _unchecked_in(self, entry: Entry, system: str) -> UncheckedPart | None:
        """Return "file" or "check" if the run didn't cover the entry's file or check in this system, or else None."""
        if not self._was_evaluated(entry, system):
            return "check"
        site = self._projects.sites[system]
        if site.manifest in self._manifests_linked_to_unread_systems:
            return "file"
        is_plain_manifest = not site.paths
        if is_plain_manifest:
            return None if self._projects.is_for(entry, system) else "file"
        return self._unchecked_in_deployment_files(entry, system)

    def _was_evaluated(self, entry: Entry, system: str) -> bool:
        """Return whether the entry's check ran on the system, with all the values that it needs at that route."""
        if not self._scope.has_checked(entry.code, system):
            return False
        if self._unevaluated_places_of(entry.code).touches(system, entry.route):
            return False
        return not self._lacks_objective(entry, system)

    def _unchecked_in_deployment_files(self, entry: Entry, system: str) -> UncheckedPart | None:
        """Return "file" if the entry may need an unread file, "check" if its check is off for its file, or None."""
        site = self._projects.sites[system]
        if entry.file and not self._projects.has_read(entry, system):
            return None if self._is_file_deleted(entry, site) else "file"
        if self._is_partly_read(system) and not _needs_only_fully_read_component(entry, site):
            return "file"
        if entry.file and not self._search.selects(self._projects.located(entry.file), entry.code):
            return "check"
        return None

    def _is_file_deleted(self, entry: Entry, site: Site) -> bool:
        """Return whether the entry's file was really deleted.

        It may only seem so because it belongs to one of the `missing_parts`, such as a module that isn't downloaded.
        """
        if not self._projects.is_deleted(entry.file):
            return False
        file = self._projects.located(entry.file)
        is_in_searched_paths = any(is_inside(file, path) for path in site.paths)
        if not is_in_searched_paths:
            return not site.missing_parts  # any of them may have included the file
        tree = self._search.tree
        incomplete_folders = (part if tree.is_folder(part) else os.path.dirname(part) for part in site.missing_parts)
        return not any(is_inside(file, folder or os.curdir) for folder in incomplete_folders)

    def _is_gone_elsewhere(self, entry: Entry, system: str) -> bool:
        """Return whether no other environment has the finding of an entry that names no production."""
        site = self._projects.sites[system]
        environments: list[str | None] = list(site.other_environments)
        if not site.is_default:
            environments.append(None)  # the default environment
        for environment in environments:
            other_run = self._in_environment(environment)
            if other_run is None or system not in other_run._scope.systems:
                return False  # an environment that can't be checked may still have the finding
            is_still_found = entry.identity in other_run.match.used
            if is_still_found or other_run._unchecked_in(entry, system):
                return False
        return True

    def _absences_in(self, environment: str | None) -> Absences | None:
        """Repeat the run on another environment, and return its unmatched entries, or None if it can't be read."""
        report = self._search.report_on(environment)
        return None if report is None else Absences(self.match.baseline, report, self._search)


def _needs_only_fully_read_component(entry: Entry, site: Site) -> bool:
    """Return whether the entry's finding depends on only one component, all of whose files were read.

    A finding with an exposure doesn't count, because a load or connection count is summed over neighbours.
    """
    steps = route_steps(entry.route)
    is_of_component = steps[0] == COMPONENT and len(steps) > 1 and steps[1] in site.whole_components
    return is_of_component and entry.exposure is None
