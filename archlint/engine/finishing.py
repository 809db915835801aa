"""The last additions to a report, which an audit and the gate share."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from msgspec.structs import replace

from archlint.common.notes import Note
from archlint.engine.findings.other_systems import ACCEPTED
from archlint.files.discovery import Source, repository_paths
from archlint.files.starter import is_starter
from archlint.manifest.text.decoding import decode
lazy from archlint.engine.findings.results import Report
lazy from archlint.engine.plugin_notes import plugin_notes
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.engine.request import Request
lazy from archlint.engine.teams.accepted_risks import with_accepted_risks
lazy from archlint.engine.trials import LinkedManifests


def with_any_accepted_risks(
    report: Report, sources: Sequence[Source], request: Request, linked: LinkedManifests | None
) -> Report:
    """Return the report with the accepted risks, if they are asked for or another system may have accepted some."""
    # Search the texts first: for an export's list of accepted risks, or a linked system's ignores and waivers.
    marks = [ACCEPTED]
    if linked is not None and len(sources) > 1:
        marks += ["archlint: ignore", "waivers"]
    texts = (decode(source.content)[0] for source in sources)
    if not request.lists_accepted and not any(mark in text for text in texts for mark in marks):
        return report
    return with_accepted_risks(report, sources, linked)


def with_setup_notes(
    report: Report, of_search: Iterable[str], sources: Sequence[Source], request: Request, registry: Registry
) -> Report:
    """Return the report with notes on the search for manifests, the configuration, plugins and unedited templates.

    If all manifests are unedited `init` templates, the report gets no verdict.
    """
    notes = list(of_search)
    if request.configurations:
        notes += request.configurations.left_out
    if registry.has_plugins:
        notes += plugin_notes(registry)
    starters = [name for name, text in report.sources.items() if is_starter(text)]
    notes += (f"{name} is still the `archlint init` template; edit it to describe your system" for name in starters)
    if starters and len(starters) == sum(not source.is_other for source in sources):
        summary = replace(report.summary, read_share=0.0, no_verdict="the manifest is an unedited template")
        report = replace(report, summary=summary)
    return report.with_first_notes(map(Note, notes))


def with_locations(report: Report, more_files: Iterable[str] = ()) -> Report:
    """Return the report with the path in its repository of each file that it names, and of `more_files`."""
    return replace(report, locations=repository_paths({*_files_named_in(report), *more_files}))


def _files_named_in(report: Report) -> Iterator[str]:
    yield from report.sources
    for finding in report.findings:
        yield finding.file
        yield from (edit.file for edit in finding.edits)
        yield from (file for file, _ in finding.ignorable_at)
    yield from (note.file for note in report.code_notes)
