"""The manifests of a change that cite code."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property
from typing import NamedTuple

from archlint.files.discovery import may_cite_code, shown_path
from archlint.gate.change_checks.runs import unquoted_origin
from archlint.gate.code.values import fields_citing
from archlint.source_code.citations.change import code_change_of
from archlint.source_code.citations.following import FollowedSpan
from archlint.source_code.citations.locating import Locator
from archlint.source_code.citations.source_files import CodeFile, Unreadable
lazy from archlint.engine.findings.results import Report
lazy from archlint.gate.deciding.new_findings import NewFindings
lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot
lazy from archlint.gate.snapshots.system_snapshot import SystemSnapshot
lazy from archlint.gate.snapshots.values import FieldValue
lazy from archlint.manifest.citations import CitedValue
lazy from archlint.production.parts import Origin
lazy from archlint.source_code.citations.spans import CodeSpan


class CitingManifest(NamedTuple):
    """A valid manifest in one revision, and its citations."""

    snapshot: SystemSnapshot
    locator: Locator

    def values_covering(self, field: FieldValue) -> list[CitedValue]:
        """Return the citations of the field, of a value inside it, or of the mapping around it."""
        return [
            value
            for value in self.locator.values
            for other in fields_citing(value, self.snapshot)
            if other.path[: len(field.path)] == field.path[: len(other.path)]
        ]


class CitingManifests:
    """Both revisions of the run's own manifests that cite code, and how that `code` changes.

    `report` has the findings on the head and on the change, except those on code.
    """

    def __init__(self, new_findings: NewFindings, report: Report) -> None:
        change = new_findings.change
        self.change = change
        self.new_findings = new_findings
        self.report = report
        self.code = code_change_of(change.context.revision)
        outside = change.base.outside_of(change.head)
        base_snapshots = (
            snapshot for snapshot in _citing_snapshots(change.base) if snapshot.document.name not in outside
        )
        self.base = [
            CitingManifest(snapshot, self.code.base_citations(snapshot.manifest)) for snapshot in base_snapshots
        ]
        head_snapshots = _citing_snapshots(change.head)
        self.head = {
            snapshot.name: CitingManifest(snapshot, self.code.head_citations(snapshot.manifest))
            for snapshot in head_snapshots
        }

    @property
    def own_names(self) -> list[str]:
        """Return the file names of all the run's own manifests, including those that cite nothing."""
        return [source.name for source in self.change.head.written if not source.is_other]

    @cached_property
    def _base_places(self) -> set[tuple[str, str]]:
        return {_field_and_place(value) for citing in self.base for value in citing.locator.values}

    def is_new(self, value: CitedValue) -> bool:
        """Return whether the change cites this place for this field. Adding a fingerprint doesn't count."""
        return _field_and_place(value) not in self._base_places

    def new_citations(self) -> Iterator[tuple[CodeSpan, list[FieldValue]]]:
        """Yield the code of each citation that the change adds, with the fields that cite it."""
        for head in self.head.values():
            for value in filter(self.is_new, head.locator.values):
                located = head.locator.locate(value)
                if isinstance(located, FollowedSpan) and located.new is not None:
                    yield located.new, fields_citing(value, head.snapshot)

    def now_citing(self, field: FieldValue) -> list[CitedValue]:
        """Return the citations that cover a field of the head revision."""
        head = self.head.get(field.snapshot.name)
        return head.values_covering(field) if head else []

    def is_checked(self, subject: type, snapshot: SystemSnapshot) -> bool:
        """Return whether a check of this subject is selected for a manifest."""
        checks = self.change.context.settings_of(snapshot.document.name).checks
        return any(check.subject == subject.__name__ for check in checks)

    def is_omitted(self, subject: type, snapshot: SystemSnapshot) -> bool:
        """Return whether `select` leaves out a check of this subject that the team hasn't disabled."""
        return subject.__name__ in self.change.context.settings_of(snapshot.document.name).omitted_subjects

    def shown(self, path: str) -> str:
        """Return how reports name the file at a path from the root."""
        return shown_path(f"{self.code.root}/{path}")

    def shown_citation(self, value: CitedValue, file: CodeFile) -> str:
        """Return how reports name a cited file. One outside the repository keeps the name that it is cited by."""
        return value.citation.file if file.problem is Unreadable.OUTSIDE else self.shown(file.path)

    def origin_at(self, path: str, line: int) -> Origin:
        return unquoted_origin(self.shown(path), line)


def _field_and_place(value: CitedValue) -> tuple[str, str]:
    """Return a key that identifies a citation across revisions: its field, and the place that it cites."""
    # Keep only `.timeout` of `calls[db].timeout`, because the name in brackets changes with a rename.
    return value.route.rpartition("]")[2], value.citation.place


def _citing_snapshots(revision_snapshot: RevisionSnapshot) -> Iterator[SystemSnapshot]:
    snapshots = map(revision_snapshot.system_snapshot_of, filter(may_cite_code, revision_snapshot.written))
    return (snapshot for snapshot in snapshots if snapshot.system is not None)
