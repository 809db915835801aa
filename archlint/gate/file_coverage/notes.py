"""The notes of the gate: how a change affects the way it is checked, and which notes are not new."""

from __future__ import annotations

import os
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence

from msgspec.structs import replace

from archlint.analysis.requests.slo_scope import uses_default_slo
from archlint.common.notes import SETUP, Note
from archlint.common.phrases import first_few
from archlint.engine.configuration.search import Configuration
from archlint.engine.findings.results import FileVerdict, Report
from archlint.engine.reporting.building import system_name_in
from archlint.engine.request import Request
from archlint.files.base_manifests import read_base_manifests
from archlint.files.discovery import Source, shown_path
from archlint.files.revision import Revision
from archlint.manifest.loading import load
from archlint.plugin import WARNING
lazy from archlint.files.files import Files
lazy from archlint.gate.context import GateContext
lazy from archlint.gate.result import EnvironmentResult
lazy from archlint.gate.revision_pair import RevisionPair

_MAX_NAMED_FILES = 3


def gate_notes(context: GateContext[Revision], report: Report, policy: Sequence[str]) -> Iterator[str]:
    """Yield notes on a missing first commit, a changed configuration, and manifests that are gone.

    `policy` is the result of `changed_policy`.
    """
    revision = context.revision
    request = context.request
    if not revision.commit:
        yield "there is no commit to compare with yet, so no finding counts as new"
    taken_from_head = request.configurations.taken_from_head if request.configurations else ()
    from_base = [path for path in policy if path not in taken_from_head]
    if changed := [*from_base, *_changed_files(revision, [request.baseline] if request.baseline else [])]:
        names = ", ".join(shown_path(path) for path in changed)
        yield f"{names} changed since {revision.name}, but the old version applies until this is merged"
    if request.stand_in is None:
        for manifest in vanished_manifests(context, report):
            yield f"{manifest.name} was checked at {revision.name} but is no longer checked"


def notes_on_default_slo(compared: EnvironmentResult) -> Iterator[Note]:
    """Yield a note for each manifest whose new warnings or errors may rest on the gate's default SLO."""
    default = compared.head.request.side.default_slo
    names = {finding.system for finding in compared.report.unsuppressed if finding.severity >= WARNING}
    for system in compared.head.analyses.own_systems if default and names else ():
        if system.name in names and uses_default_slo(system):
            yield Note(f"where {system.document.name} sets no SLO, the gate assumes {default}", kind=SETUP)


def notes_on(verdicts: Iterable[FileVerdict]) -> list[Note]:
    """Return one note for each reason why files pass although no check has read their edits."""
    files_by_reason: dict[str, list[str]] = {}
    for verdict in verdicts:
        if verdict.note:
            files_by_reason.setdefault(verdict.note, []).append(verdict.file)
    return [Note(f"{first_few(files, _MAX_NAMED_FILES)}: {reason}") for reason, files in files_by_reason.items()]


def changed_policy(context: GateContext[Revision]) -> list[str]:
    """Return the paths of the configurations and rule files that differ. Their base versions check the change."""
    revision = context.revision
    request = context.request
    changed: list[str] = []
    if (base_configurations := request.configurations) is not None:
        head_configurations = base_configurations.at(revision.head.with_untracked)
        manifests = (source.name for source in context.sources if not source.is_other)
        pairs = [(head_configurations.of_run(), base_configurations.of_run())]
        pairs += ((head_configurations.of_manifest(name), base_configurations.of_manifest(name)) for name in manifests)
        changed += (path for head, base in pairs for path in _changed_configuration_files(head, base))
    rules = (path for path in request.rules if not _is_installed(path, revision, request))
    return list(dict.fromkeys((*changed, *_changed_files(revision, rules))))


def _changed_files(revision: Revision, paths: Iterable[str]) -> list[str]:
    return [path for path in paths if _content(path, revision.head.with_untracked) != _content(path, revision)]


def _is_installed(path: str, revision: Revision, request: Request) -> bool:
    """Return whether the file is an untracked part of a plugin, as in a virtual environment in the repository."""
    files = request.configurations.of_run().files if request.configurations else ()
    folders = tuple(os.path.join(os.path.dirname(file.path), "") for file in files if file.plugin)
    return path.startswith(folders) and not revision.is_file(path)


def vanished_manifests(context: GateContext[Revision], report: Report) -> Iterator[Source]:
    """Yield the base manifests that are renamed, ignored by git or deleted, unless another now has their system."""
    request = context.request
    names = {source.name for source in context.sources} | request.others.replaced
    described = report.scope.named or report.scope.systems
    for manifest in read_base_manifests(context.revision, request.places, request.exclude, (), below_places=True):
        if (
            manifest.name not in names
            and system_name_in(load(manifest.content, manifest.name).document.data) not in described
        ):
            yield manifest


def _changed_configuration_files(head: Configuration, base: Configuration) -> Iterator[str]:
    """Yield the paths of the configuration files whose settings differ, or that only one revision has."""
    head_settings = {file.path: file.data for file in head.files}
    base_settings = {file.path: file.data for file in base.files}
    plugin_paths = {file.path for file in (*head.files, *base.files) if file.plugin}
    for path in head_settings | base_settings:
        is_in_both = path in head_settings and path in base_settings
        # A plugin's file is added or removed by an `extend` line, and the file with that line is reported instead.
        if path in plugin_paths and not is_in_both:
            continue
        if head_settings.get(path) != base_settings.get(path):
            yield path


def _content(path: str, files: Files) -> bytes | None:
    """Return the content of a file with git's line ends, or None if it cannot be read."""
    try:
        # With `core.autocrlf`, the disk has other line ends than the commit.
        return files.content(os.path.abspath(path)).replace(b"\r\n", b"\n")
    except OSError:
        return None


def existing_notes(report: Report, change: RevisionPair) -> frozenset[Note]:
    """Return the report's notes that the base revision had too.

    A note counts as the same even if its line, its count, its file or the name of its component has changed.
    """
    base_report = change.base.report
    # A manifest that goes live reads files that the base had too, but didn't read.
    of_importers = (note for note in change.documented_base.report.note_records if note.is_detail)
    base_notes = (*base_report.note_records, *base_report.source_error_records, *of_importers)
    base_identities = set(map(_identity_in_file, base_notes))
    head_identities = set(map(_identity_in_file, report.note_records))
    # Only a note that has left its place can have moved. The same note on a second file is new.
    vanished = [note for note in base_notes if _identity_in_file(note) not in head_identities]
    pairs = map(change.matching.pair, report.scope.systems)
    moved = {_identity(_renamed(note, pair.renamed)) for pair in pairs for note in vanished}
    return frozenset(
        note for note in report.note_records if _identity_in_file(note) in base_identities or _identity(note) in moved
    )


def _identity(note: Note) -> Hashable:
    """Return what a note is about, without its line and its counts."""
    content = note.message if note.subjects is None else (note.kind, note.subjects)
    # A line can move to another file. Any other note is about the file itself.
    file = "" if note.is_on_whole_line else note.file
    summarises_several_notes = bool(note.folded)
    return content, file, summarises_several_notes


def _identity_in_file(note: Note) -> Hashable:
    return note.file, _identity(note)


def _renamed(note: Note, rename: Callable[[str], str]) -> Note:
    """Return a note of the base revision with today's component names in its path and subjects."""
    subjects = None if note.subjects is None else tuple(map(rename, note.subjects))
    return replace(note, file=rename(note.file), subjects=subjects)
