"""The results of the gate's stages, and the function that builds the report from them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from archlint.engine.findings.results import (
    Caution,
    DatedWaiver,
    Edit,
    FileVerdict,
    Report,
    ReportedFinding,
    Since,
    UncheckedFinding,
)
from archlint.files.git import HEAD
lazy from archlint.common.notes import Note
lazy from archlint.engine.findings.code_notes import CodeNote
lazy from archlint.engine.findings.listed_edits import ListedEdit
lazy from archlint.engine.findings.other_systems import UnreadSystem
lazy from archlint.files.inventory import EnvironmentPair
lazy from archlint.files.revision import Revision
lazy from archlint.gate.request import GateOptions
lazy from archlint.gate.revision_pair import RevisionPair
lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot


class ChangeSummary(NamedTuple):
    """The fields of `Since` that each environment has. `environments/merging.py` says how each is merged."""

    worse: frozenset[str] = frozenset()
    fixed: tuple[ReportedFinding, ...] = ()
    revealed: tuple[ReportedFinding, ...] = ()
    documented: tuple[ReportedFinding, ...] = ()
    no_longer_checked: tuple[UncheckedFinding, ...] = ()
    edits: Sequence[ListedEdit] = ()
    named_edits: tuple[ListedEdit, ...] = ()
    has_same_systems: bool = False
    cut_off: frozenset[tuple[str, str]] = frozenset()
    prolonged_waivers: tuple[DatedWaiver, ...] = ()
    expired_waivers: tuple[DatedWaiver, ...] = ()
    cautions: tuple[Caution, ...] = ()
    code_notes: tuple[CodeNote, ...] = ()
    base_notes: frozenset[Note] = frozenset()


class EnvironmentResult(Struct, frozen=True):
    """What a change does to one environment. The snapshots name its files, even if it shares `change` with another."""

    change: RevisionPair
    base: RevisionSnapshot
    head: RevisionSnapshot
    head_report: Report
    """All findings on the head and on the change, whether they are new or not."""
    report: Report
    """The report in which only new findings count. It has no `since` yet."""
    summary: ChangeSummary
    needed: tuple[UnreadSystem, ...]
    """The systems that were not read, and that the change may harm."""
    unchecked: tuple[FileVerdict, ...]
    """The manifests in which added load was not followed to its end, and the files whose citations were not."""
    unanswered: tuple[FileVerdict, ...]
    """The files whose edits raise questions."""

    @property
    def new_notes(self) -> list[Note]:
        return [note for note in self.report.note_records if note not in self.summary.base_notes]


AdditionalResult = tuple["EnvironmentPair", EnvironmentResult]


class ComparedEnvironments(NamedTuple):
    """The results of all environments that a change touches."""

    default: EnvironmentResult
    """Each revision has read the environment that an audit reads."""
    primary: EnvironmentResult
    """It is `default`, unless the two revisions chose different environments."""
    results: tuple[EnvironmentResult, ...]
    """The primary result, and the additional ones that have no manifest errors."""
    unchecked: tuple[FileVerdict, ...]
    """The `unchecked` files of every comparison that was made."""
    pairs: tuple[EnvironmentPair, ...] = ()
    """The environments that `default` hasn't compared, whether the change touches them or not."""
    additional: tuple[AdditionalResult, ...] = ()
    """What the additional environments contribute. A removed one only reports what is lost."""
    read: tuple[str, ...] = ()
    """The additional environments that were compared, or shown to be unaffected."""


class GateResult(NamedTuple):
    """What a change does to all environments. `report` has no `since` yet, which the other fields become."""

    report: Report
    summary: ChangeSummary
    files: tuple[FileVerdict, ...] = ()
    primary_overrides: tuple[EnvironmentPair, ...] = ()
    additional_environments: tuple[EnvironmentPair, ...] = ()
    unread_deletions: tuple[Edit, ...] = ()
    switched_off: tuple[str, ...] = ()


def build_report(result: GateResult, revision: Revision, options: GateOptions) -> Report:
    """Return the report of the gate, with its comparison to the base `revision`."""
    has_difference = revision.changed or revision.moved_submodules or result.report.assumptions
    is_same = bool(revision.commit) and not has_difference
    fields = result.summary._asdict()
    since = Since(
        revision.revision,
        no_longer_judged=fields.pop("no_longer_checked"),
        **fields,
        files=result.files,
        primary_overrides=result.primary_overrides,
        additional_environments=result.additional_environments,
        unread_deletions=result.unread_deletions,
        switched_off=result.switched_off,
        is_same=is_same,
        is_empty_hook=is_same and revision.head.is_hook and revision.revision == HEAD,
        fails_if_not_judged=options.fails_if_unchecked,
    )
    report = replace(result.report, since=since)
    # Without deployment files, the gate still has a verdict on the code.
    if options.split and options.split.has_code:
        return replace(report, summary=replace(report.summary, no_verdict=""))
    return report
