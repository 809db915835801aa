"""Experiments of `archlint obligations`: written to a folder, and their results recorded in manifests."""

from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path

import click
from msgspec.structs import replace

from archlint.cli.output import show_notes, to_stderr
from archlint.cli.queries import manifests_of, open_workspace, request_of
from archlint.common.phrases import counted
from archlint.files.boundary import reject_link_out, root_of, why_outside
from archlint.files.errors import UsageError
from archlint.manifest.field_paths import parent_of
lazy from archlint.cli.editing.writing import save_edits
lazy from archlint.cli.overwrite_guard.own_files import GeneratedFolder
lazy from archlint.editing.experiment_results import recorded
lazy from archlint.editing.lines import difference
lazy from archlint.engine.loading import LoadedWorkspace, load_workspace
lazy from archlint.engine.request import Request
lazy from archlint.files.discovery import read_source
lazy from archlint.manifest.loading import load
lazy from archlint.manifest.text.decoding import decode_lossy
lazy from archlint.queries.experiments.folder import files
lazy from archlint.queries.experiments.load_results import results_of_summary
lazy from archlint.queries.experiments.results import ExperimentResult, ExperimentRun, results_of_journal
lazy from archlint.queries.obligations.answer import ObligationRow, rows
lazy from archlint.queries.obligations.claims import all_claims


def write(path: str, answer: list[ObligationRow], workspace: LoadedWorkspace, force: bool) -> str:
    """Write the experiments to a folder, and return the line for the user. Edited experiments are not replaced."""
    folder = GeneratedFolder(path, "obligations", manifests_of(workspace), force)
    texts = files(answer, workspace.analyses)
    # Experiments are made to be adapted by hand.
    edited = folder.write(texts, keep=texts)
    if edited:
        shown_names = ", ".join(edited[:3]) + (" ..." if len(edited) > 3 else "")
        why = "that may have manual edits and may be out of date"
        show_notes([f"kept {counted(len(edited), 'file')} {why}: {shown_names}; use --force to overwrite"])
    return f"wrote {len(texts) - len(edited)} files to {path}; start with {folder.index}\n"


def record(files: tuple[str, ...], is_applied: bool, context: click.Context, say: Callable[[str], None]) -> None:
    """Read the results of experiments, show how each manifest would change, and write it if `is_applied`."""
    request = request_of(context)
    if request.stand_in is not None:
        raise UsageError("--record edits a manifest and can't be used with --from")
    results_by_manifest: dict[str, list[ExperimentResult]] = {}
    for name in files:
        reject_link_out(name)
        content = read_source(Path(name)).content
        run = ExperimentRun(decode_lossy(content), name)
        manifest = _manifest_of(run, request, context)
        claims = _claims_of(manifest, request, context)
        read_results = results_of_journal if run.is_journal else results_of_summary
        results = read_results(run, claims, request.today)
        results_by_manifest.setdefault(manifest, []).extend(results)
    for manifest, results in results_by_manifest.items():
        _record_in_manifest(manifest, results, is_applied, say)


def _record_in_manifest(
    file: str, results: list[ExperimentResult], is_applied: bool, say: Callable[[str], None]
) -> None:
    """Show the diff that records these results in one manifest, and write it if `is_applied`."""
    reject_link_out(file)
    source = read_source(Path(file))
    document = load(source.content, source.name).document
    text, unrecorded = recorded(document, results)
    say(difference(file, document.text, text))
    for result in unrecorded:
        outcome = "passed" if result.works else "failed"
        route = parent_of(result.path)
        to_stderr(f"`{route}` {outcome} on {result.date}, but the manifest has no matching entry; add it by hand")
    if is_applied and text != document.text:
        save_edits({file: text})
    elif text != document.text:
        to_stderr(f"dry run; use --apply to update {file}")


def _manifest_of(run: ExperimentRun, request: Request, context: click.Context) -> str:
    """Return the path of the manifest that a test run belongs to."""
    if run.manifest is None:
        manifests = manifests_of(open_workspace(context, request))
        if len(manifests) != 1:
            raise UsageError("the summary doesn't say which system was tested; pass that system's manifest")
        return manifests[0]
    # The experiments may have been written in another folder, or on another machine.
    same_name = [path for path in request.paths if Path(path).name == Path(run.manifest).name]
    if len(same_name) == 1:
        return same_name[0]
    _reject_outside(run.manifest, run.name)
    return run.manifest


def _claims_of(manifest: str, request: Request, context: click.Context) -> list[ObligationRow]:
    """Return the claims of one manifest, as `--write` computes them."""
    # Flows in the other manifests of the run may set the limits of these claims.
    workspace = load_workspace(replace(request, paths=(*(request.paths or (os.curdir,)), manifest)))
    if workspace.mistakes.findings:  # they may be in another manifest, so retry with this one alone
        workspace = open_workspace(context, replace(request, paths=(manifest,), workspace=False))
    claims = rows(all_claims(workspace.analyses), request.today)
    return [row for row in claims if os.path.realpath(row.file) == os.path.realpath(manifest)]


def _reject_outside(manifest: str, name: str) -> None:
    """Raise UsageError if a results file names a manifest outside of the repository."""
    # Results may come with a stranger's repository, and name any file.
    reason = why_outside(manifest, root_of(os.curdir))
    if reason is not None:
        raise UsageError(f"{name} refers to `{manifest}`, which {reason}; record it in that manifest's repository")
