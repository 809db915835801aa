"""Proves, without a draft, that a change leaves the objects of an environment as they are.

That holds if each changed file is a document, differs only in comments, or is a file of a chart whose releases in that
environment get the same values and give the same objects. In any doubt the environment is drafted.
"""

from __future__ import annotations

import os
from collections.abc import Container, Mapping
from functools import cache, cached_property

from archlint.engine.findings.results import FileVerdict
from archlint.files.discovery import shown_path
from archlint.files.inventory import Contents, EnvironmentPair, Role
from archlint.files.revision import Revision
from archlint.gate.diff.comments import changes_only_comments, is_edited, may_suppress_findings
from archlint.gate.environments.pairing import charts_around
from archlint.gate.file_coverage.unused_files import with_folders
from archlint.gate.result import EnvironmentResult
from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot
from archlint.importers.selection.environments import read_path
from archlint.importers.selection.rules import UNNAMED
from archlint.importers.survey import Survey, Surveyed, reads_charts_as_releases
from archlint.knowledge.words import word_list
from archlint.production.model import hooks_of

_FILES_OF_CHART = ("Chart.yaml", "values", f"templates{os.sep}")
"""How the paths in a chart begin that only releases read."""


class UnaffectedEnvironments:
    """Tells which additional environments need no comparison. `verdicts` are those of the `primary` environment."""

    def __init__(self, primary: EnvironmentResult, revision: Revision, verdicts: Mapping[str, FileVerdict]) -> None:
        self._primary = primary
        self._revision = revision
        self._read_by_primary = {
            path for path, verdict in verdicts.items() if verdict.status == "compared" and not verdict.note
        }
        self._surveys = cache(self._surveys_of)

    def includes(self, pair: EnvironmentPair) -> bool:
        """Return whether the environment certainly has the same objects in both revisions."""
        if pair.base != pair.head or self._revision.moved_submodules:
            return False
        if not self._edited_files:
            return True
        surveys = self._surveys(*pair.manifests)
        if surveys is None:
            return False
        base_survey, head_survey = surveys
        base = base_survey.of(pair.name, pair.names, self._files_without_effect)
        if self._may_have_hidden_effect(base, self._primary.base):
            return False
        head = head_survey.of(pair.name, pair.names, self._files_without_effect)
        # An edit can reach a release in other ways: as a value of a helmfile, or by which chart a values file fits.
        is_same = head.deployed == base.deployed and head.contents.inputs == base.contents.inputs
        return is_same and not self._may_have_hidden_effect(head, self._primary.head)

    @cached_property
    def _edited_files(self) -> set[str]:
        """Return the changed files, except documents and those in which only comments change."""
        paths = {path for path in self._revision.changed if not path.endswith(word_list("ending of a document"))}
        # A file that the primary environment doesn't read stays even then, because another one must give it a verdict.
        with_only_comment_edits = {
            path for path in paths & self._read_by_primary if changes_only_comments(path, self._revision)
        }
        return paths - with_only_comment_edits

    @cached_property
    def _files_without_effect(self) -> set[str]:
        """Return the edited files that the primary environment reads without any effect, such as an overridden default.

        The set is empty if the change alters anything that the primary environment deploys: the others then mostly
        differ too. Files that may suppress findings are left out.
        """
        if _deployed_by(self._primary.base) != _deployed_by(self._primary.head):
            return set()
        return {
            path
            for path in self._edited_files & self._read_by_primary
            if not may_suppress_findings(path, self._revision)
        }

    def _may_have_hidden_effect(self, surveyed: Surveyed, primary: RevisionSnapshot) -> bool:
        """Return whether an edited file may affect this environment in a way that its rendered objects don't show.

        That includes getting a different verdict than in the primary environment.
        """
        contents = surveyed.contents
        covered_by_rendering = set() if surveyed.has_other_formats else self._files_without_effect
        edited_inputs = self._edited_files.intersection(contents.inputs)
        if edited_inputs - covered_by_rendering:
            return True

        unread_paths = {unread.path for unread in contents.unread_inputs}
        edited_folders = {place for path in edited_inputs for place in with_folders(path)}
        if unread_paths & (self._edited_files | edited_folders):
            return True

        # The verdict on a file that no environment reads follows from the roles of the file and of its folders.
        unused_files = self._edited_files - self._read_by_primary
        places = {shown_path(place) for path in unused_files for place in with_folders(path)}
        differing_roles = _roles_at(places, contents) - _roles_at(places, primary.inventory)
        return bool(differing_roles)

    def _surveys_of(self, base_manifest: str, head_manifest: str) -> tuple[Survey, Survey] | None:
        """Return a renderer of one system's charts for each revision, or None if rendering can't rule out an effect."""
        base = self._primary.base.drafts.get(base_manifest)
        head = self._primary.head.drafts.get(head_manifest)
        if base is None or head is None or not reads_charts_as_releases(head.imported):
            return None
        if not all(_is_edit_of_chart(path, self._revision) for path in self._edited_files):
            return None
        effective_edits = self._edited_files & (self._read_by_primary - self._files_without_effect)
        if any(map(self._is_for_all_environments, effective_edits)):
            return None
        return Survey(base.imported, self._revision.tree), Survey(head.imported, self._revision.now)

    def _is_for_all_environments(self, path: str) -> bool:
        """Return whether a chart's file applies to every environment, so that rendering them can't rule any out."""
        inventory = self._primary.head.inventory
        charts_without_environment = {entry.path for entry in inventory.of("deploys") if entry.rule == UNNAMED}
        names_an_environment = read_path(self._revision.from_root(path)).label is not None
        if names_an_environment:
            return False
        return not charts_without_environment.isdisjoint(map(shown_path, with_folders(path)))


def _deployed_by(snapshot: RevisionSnapshot) -> list[object]:
    """Return the objects and hooks of a snapshot, and the values of its releases."""
    productions = [draft.production for draft in snapshot.drafts.values()]
    objects = (item.part.value for production in productions for item in (*production.objects, *hooks_of(production)))
    return [*objects, *(inputs.values.value for production in productions for inputs in production.inputs)]


def _roles_at(places: Container[str], contents: Contents) -> set[tuple[str, Role, str]]:
    """Return the path, the role and the environment of each entry for one of the places."""
    return {(entry.path, entry.role, entry.environment) for entry in contents.listed if entry.path in places}


def _is_edit_of_chart(path: str, revision: Revision) -> bool:
    """Return whether a file is the metadata, a values file or a template of a chart, in both revisions."""
    starts = tuple(os.path.join(chart, name) for chart in charts_around(path, revision) for name in _FILES_OF_CHART)
    return path.startswith(starts) and is_edited(path, revision)
