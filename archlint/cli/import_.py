"""`archlint import`."""

from __future__ import annotations

import json
import sys
from contextlib import nullcontext
from pathlib import Path

import click

from archlint.cli.monitoring import monitoring_options, split_files_and_monitoring
from archlint.cli.output import show_notes, to_stderr, to_stdout
from archlint.cli.parameters import format_option, output_option, paths_argument
from archlint.cli.progress import progress
from archlint.cli.reports import put
from archlint.cli.sources import (
    STANDARD_INPUT,
    choice_options,
    chosen_for,
    drafted_text,
    live_request,
    objective_option,
    print_import_notes,
    questions_about,
    requested_sources,
    with_option,
)
from archlint.engine import exit_codes
from archlint.files.errors import UsageError
from archlint.importers import SOURCES
lazy from archlint.cli.editing.writing import save_edits
lazy from archlint.cli.overwrite_guard.own_files import write_manifest
lazy from archlint.drift.run import contradictions
lazy from archlint.editing.lines import difference
lazy from archlint.editing.live_values import merged_under
lazy from archlint.editing.merging import MergeError, MergeResult, merge
lazy from archlint.engine.live.joining import fit_draft_to_manifest
lazy from archlint.engine.request import Request
lazy from archlint.engine.texts import join_with_files
lazy from archlint.files.boundary import reject_link_out
lazy from archlint.files.discovery import read_source
lazy from archlint.importers.importing import Imported, import_sources
lazy from archlint.manifest.field_paths import format_route
lazy from archlint.manifest.loading import Loaded, load
lazy from archlint.prometheus.run import Monitoring
lazy from archlint.prometheus.updating import updated
lazy from archlint.report.inventory import as_data
lazy from archlint.report.style import visible

_EPILOG = "Sources: auto (detects the type), " + ", ".join(f"{name} ({title})" for name, (_, title) in SOURCES.items())
_EPILOG += ", prometheus (metrics from a server URL)"


@click.command("import", epilog=_EPILOG)
@click.argument("source", metavar="SOURCE")
@paths_argument(required=True, metavar="PATH...")
@with_option
@click.option("--into", metavar="MANIFEST", help="Show what would be added to an existing manifest.")
@click.option(
    "--write",
    "is_written",
    is_flag=True,
    help="With --into, update the manifest. Existing values are only replaced by measurements.",
)
@click.option("--name", help="Name of the system (default: taken from the source or folder).")
@objective_option
@choice_options
@monitoring_options
@format_option("text", "json")
@output_option()
def command(
    source: str,
    paths: tuple[str, ...],
    further: tuple[str, ...],
    into: str | None,
    is_written: bool,
    name: str | None,
    objective: str | None,
    format: str,
    output: str | None,
    force: bool,
    **_choices: object,
) -> int:
    """Generate a manifest from existing files, or fill one in from Prometheus metrics.

    Each field records where it came from. Fields that the files don't set are omitted and listed as questions.

    Exit codes: 0 imported, 1 a file couldn't be read, 2 usage error or server error.
    """
    if is_written and into is None:
        raise UsageError("--write requires --into MANIFEST")
    if into is not None and (format != "text" or output is not None):
        raise UsageError("--into prints a diff to standard output and can't be used with --format or --output")
    stdin = sys.stdin.buffer.read() if STANDARD_INPUT in paths else None
    files, monitoring = split_files_and_monitoring(requested_sources(source, paths, further), [into] if into else [])
    if into is not None and not files:
        return _merge_into_manifest(None, monitoring, into, is_written)
    observed = monitoring.draft_components if monitoring and not files else None
    # A manifest that exists has flows of its own, or asks for them.
    with nullcontext() if observed else progress("importing"):
        imported = import_sources(
            files, name, stdin, flows=into is None, objective=objective, choice=chosen_for(paths), observed=observed
        )
    print_import_notes(imported)
    if into is not None:
        return _merge_into_manifest(imported, monitoring, into, is_written)
    if monitoring is not None:
        imported = imported.with_body(_with_measurements(imported.body, "draft", monitoring))
    text = _as_json(imported) if format == "json" else drafted_text(imported)
    if output is None or format == "json":
        put(text, output, "json" if format == "json" else "yaml")
    else:
        used = {origin.file.path for origin in imported.finished.origins.values()}
        write_manifest(output, text, "import", filter(None, used), force)
    return exit_codes.FINDINGS if imported.errors else exit_codes.CLEAN


def _with_measurements(text: str, name: str, monitoring: Monitoring, request: Request | None = None) -> Loaded:
    """Return the manifest with the values that the monitoring server has for it. Raises UsageError if it has none."""
    manifest = load(text.encode(), name)
    if manifest.manifest is None:
        raise UsageError(f"can't measure {name} because the manifest is invalid: {manifest.problems[0].message}")
    try:
        with progress(monitoring.progress_line):
            update = updated(manifest, monitoring, request)
    except MergeError as error:
        raise UsageError(str(error)) from error
    show_notes(update.notes)
    if not update.measured:
        raise UsageError("no metrics match any component, so nothing was measured")
    return update.manifest


def _merge_into_manifest(imported: Imported | None, monitoring: Monitoring | None, into: str, is_written: bool) -> int:
    """Show what an import or monitoring adds to a manifest, write it if `is_written`, and return the exit code."""
    reject_link_out(into)
    source = read_source(Path(into))
    loaded = load(source.content, source.name)
    if loaded.manifest is None:
        raise UsageError(f"{source.name} is not a valid manifest: {loaded.problems[0].message} (see `archlint check`)")
    request = live_request(into)
    joined, draft = join_with_files(loaded, request)
    try:
        if imported is not None and draft is not None:
            merged = merged_under(loaded, joined.document, fit_draft_to_manifest(loaded.document, imported))
        else:
            merged = merge(loaded.document, imported.finished, {}) if imported else MergeResult(loaded.document.text)
    except MergeError as error:
        raise UsageError(str(error)) from error
    text = (
        _with_measurements(merged.text, source.name, monitoring, request).document.text if monitoring else merged.text
    )
    to_stdout(difference(source.name, loaded.document.text, text))
    if merged.left_out:
        routes = ", ".join(merged.left_out)
        to_stderr(visible(f"note: skipped paths that {source.name} shares through a YAML alias: {routes}"))
    if imported:
        for line in contradictions(loaded, imported):
            to_stderr(visible(line))
    if is_written and text != loaded.document.text:
        save_edits({into: text})
    elif text != loaded.document.text:
        to_stderr(f"dry run; use --write to add this to {source.name}")
    return exit_codes.FINDINGS if imported and imported.errors else exit_codes.CLEAN


def _as_json(imported: Imported) -> str:
    """Return the draft as JSON, with the origin of each field, the open questions and the remarks."""
    manifest = imported.finished.data
    fields = [
        {"path": format_route(path, manifest), "file": origin.file.name, "line": origin.place.line, "note": origin.note}
        for path, origin in imported.finished.origins.items()
        if origin.file.name
    ]
    questions = [
        {
            "route": question.route,
            "field": question.field,
            "unlocks": question.unlocks,
            "checks": list(question.checks),
            "components": list(question.components),
        }
        for question in questions_about(imported)
    ]
    remarks = [
        {"level": remark.level, "message": remark.message, "file": remark.as_note().where}
        for remark in imported.remarks
    ]
    report = {"version": 1, "manifest": manifest, "origins": fields, "questions": questions, "remarks": remarks}
    if imported.inventory is not None:
        report["inventory"] = as_data(imported.inventory)
    return json.dumps(report, indent=2, ensure_ascii=False) + "\n"
