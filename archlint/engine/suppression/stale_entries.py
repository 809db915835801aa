"""Decides why a baseline entry has no finding: the finding is gone, or the run did not check it."""

from __future__ import annotations

import os
from collections.abc import Callable
from functools import cache, cached_property
from pathlib import Path
from typing import Literal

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
from archlint.records import dataclass

UncheckedPart = Literal["project", "production", "file", "check"]
"""The part of an entry's scope that a run did not check."""


@dataclass(frozen=True, slots=True)
class Search:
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
        self.match = BaselineMatch(baseline, report, search.tree, search.covers(os.path.dirname(baseline.file)))
        self._projects = self.match.projects
        self._scope = report.scope
        self._is_drafted = report.drafted
        self._search = search
        self._with_unread_neighbours = {file for unread in report.unread_systems for file in unread.linked_to}
        self._undecided = cache(lambda code: UnevaluatedPlaces(row[1:] for row in report.scope.undecided([code])))
        self._in_environment = cache(self._absences_in)

    def unchecked_part(self, entry: Entry) -> UncheckedPart | None:
        """Return the part of an unmatched entry's scope that wasn't checked, or None if its finding is really gone."""
        system = self._system_of(entry)
        if system is None:
            if not self._is_project_deleted(entry):
                return "project"
            return None if entry.code in self._scope.codes else "check"
        site = self._projects.sites[system]
        if not self._projects.reach_of(entry).covers_production(site) and not self._is_production_deleted(entry, site):
            return "production"
        if part := self._unchecked_in(entry, system):
            return part
        return None if entry.project or self._is_gone_elsewhere(entry, system) else "production"

    def may_seem_milder(self, entry: Entry, system: str) -> bool:
        """Return whether the run that wrote the entry may have known more of the system than this one."""
        return self._sees_less(system) or self._lacks_objective(entry, system)

    def _lacks_objective(self, entry: Entry, system: str) -> bool:
        site = self._projects.sites[system]
        return bool(entry.objective and site.source and not site.objective)

    def _sees_less(self, system: str) -> bool:
        """Return whether another run may read more of this system."""
        site = self._projects.sites[system]
        if site.manifest in self._with_unread_neighbours:
            return True
        return bool(site.paths) and (self._search.is_narrowed or bool(site.missing_parts))

    def _system_of(self, entry: Entry) -> str | None:
        """Return the system that the run has read in the same way as the run that wrote the entry, or None."""
        system = next(iter(self._projects.sites), "") if self._is_drafted else entry.system
        if system not in self._scope.systems or system not in self._projects.sites:
            return None
        if not entry.project:
            return system if self._is_only_origin(entry, system) else None
        source = self._projects.sites[system].source
        if entry.source != source and not (entry.source and source == "auto"):
            return None
        is_same = self._projects.is_of_project(entry, system) or self._projects.has_moved(entry, system)
        return system if is_same else None

    def _is_only_origin(self, entry: Entry, system: str) -> bool:
        """Return whether a baseline entry without a project can only have been written for this system."""
        site = self._projects.sites[system]
        if not site.source:
            return True
        if entry.system in self._names_in_manifests:
            return False
        folders = self._projects.folders_named(entry.system)
        if entry.system == system:
            return all(is_inside(folder, os.path.dirname(site.manifest) or os.curdir) for folder in folders)
        # The checkout had another name.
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
        if entry.source:
            return self._search.covers(projects.located(entry.project)) and projects.is_deleted(entry.project)
        named = self._scope.named
        if self._is_drafted or named is None:
            return False
        if not entry.project:
            is_unnamed = entry.system not in named and not projects.folders_named(entry.system)
            return is_unnamed and self._search.covers(projects.folder)
        is_broken = entry.system in named and entry.system not in self._scope.systems
        is_searched = self._search.covers(projects.located(entry.project))
        return is_searched and not is_broken and not projects.may_have_manifest(entry.project)

    def _is_production_deleted(self, entry: Entry, site: Site) -> bool:
        """Return whether the repository no longer has the entry's production, nor its file."""
        if self._search.is_narrowed or not site.is_default or not self._projects.is_deleted(entry.file):
            return False
        from archlint.importers.selection.environments import is_same_production, production_of

        is_own_file = production_of(entry.file, [entry.production]) is not None
        return is_own_file and not any(is_same_production(entry.production, name) for name in site.other_environments)

    def _unchecked_in(self, entry: Entry, system: str) -> UncheckedPart | None:
        """Return "file" or "check" if the run didn't cover the entry's file or check in this system, or else None."""
        if not self._scope.has_checked(entry.code, system) or self._undecided(entry.code).touches(system, entry.route):
            return "check"
        if self._lacks_objective(entry, system):
            return "check"
        site = self._projects.sites[system]
        if site.manifest in self._with_unread_neighbours:
            return "file"
        if not site.paths:
            return None if self._projects.is_for(entry, system) else "file"
        if not entry.file:
            return "file" if self._sees_less(system) and not _is_of_whole_component(entry, site) else None
        file = self._projects.located(entry.file)
        if not self._projects.has_read(entry, system):
            return None if self._is_file_deleted(entry, site) else "file"
        if self._sees_less(system) and not _is_of_whole_component(entry, site):
            return "file"
        return None if self._search.selects(file, entry.code) else "check"

    def _is_file_deleted(self, entry: Entry, site: Site) -> bool:
        """Return whether the entry's file is gone, and was not downloaded for a part that is missing now."""
        if not self._projects.is_deleted(entry.file):
            return False
        file = self._projects.located(entry.file)
        if not any(is_inside(file, path) for path in site.paths):
            return not site.missing_parts
        tree = self._search.tree
        folders = (part if tree.is_folder(part) else os.path.dirname(part) for part in site.missing_parts)
        return not any(is_inside(file, folder or os.curdir) for folder in folders)

    def _is_gone_elsewhere(self, entry: Entry, system: str) -> bool:
        """Return whether no other environment has the finding of an entry that names no production."""
        site = self._projects.sites[system]
        environments: list[str | None] = list(site.other_environments)
        if not site.is_default:
            environments.append(None)  # the default environment
        for environment in environments:
            other = self._in_environment(environment)
            if other is None or system not in other._scope.systems or entry.identity in other.match.used:
                return False
            if other._unchecked_in(entry, system):
                return False
        return True

    def _absences_in(self, environment: str | None) -> Absences | None:
        report = self._search.report_on(environment)
        return None if report is None else Absences(self.match.baseline, report, self._search)


def _is_of_whole_component(entry: Entry, site: Site) -> bool:
    """Return whether the entry's finding depends on only one component, all of whose files were read.

    A finding with an exposure doesn't count, because a load or connection count is summed over neighbours.
    """
    steps = route_steps(entry.route)
    is_of_component = steps[0] == COMPONENT and len(steps) > 1 and steps[1] in site.whole_components
    return is_of_component and entry.exposure is None
