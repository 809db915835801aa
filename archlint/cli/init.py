"""`archlint init`."""

from __future__ import annotations

import os
import sys
from functools import partial

import click
lazy from msgspec.structs import replace

from archlint.cli.output import to_file, to_stderr, to_stdout
from archlint.cli.progress import progress
from archlint.cli.sources import (
    choice_options,
    chosen_for,
    drafted_text,
    objective_option,
    print_import_notes,
    print_inventory,
)
from archlint.common.phrases import first_few
from archlint.engine import exit_codes
from archlint.files.errors import UsageError
from archlint.files.paths import relative_path
from archlint.files.shell import shell_words
from archlint.report.style import visible
lazy from archlint.cli.editing.going_live import FromOptions, existing_manifest, go_live, manifest_above
lazy from archlint.cli.overwrite_guard.own_files import write_answer
lazy from archlint.cli.schema import for_editors
lazy from archlint.editing.live_starter import live_starter
lazy from archlint.files.boundary import root_of, why_outside
lazy from archlint.files.starter import STARTER
lazy from archlint.importers import DEPLOYED
lazy from archlint.importers.drafting.flows import SYSTEM_OBJECTIVE
lazy from archlint.importers.drafting.names import as_name
lazy from archlint.importers.importing import AUTO, Imported, SourceRequest, import_sources
lazy from archlint.importers.selection.record import DeclaredLink
lazy from archlint.manifest.text.writing import scalar

MANIFEST = "archlint.yaml"
SCHEMA = "archlint.schema.json"
_ASSISTANT_NOTE = "note: to have a coding assistant add what is in your code, give it `archlint explain assistant`"


@click.command("init")
@click.argument("folder", default=".", type=click.Path(exists=True))
@click.option(
    "--from", "sources", multiple=True, metavar="SOURCE",
    help="Import files of this type, such as helm or compose (repeatable).",
)  # fmt: skip
@click.option("--live", is_flag=True, help="Write a manifest that reads your deployment files, or convert yours.")
@click.option("--empty", is_flag=True, help="Write an empty template, even if there are files to import.")
@click.option("--name", help="Name of the system.")
@objective_option
@choice_options
def command(
    folder: str,
    sources: tuple[str, ...],
    live: bool,
    empty: bool,
    name: str | None,
    objective: str | None,
    **_choices: object,
) -> int:
    """Create a manifest from the files in FOLDER, or a commented template if there is nothing to import.

    With --live, archlint reads your deployment files on every run, and the manifest holds only what they don't cover.
    Otherwise it copies their values into the manifest, asking first if run in a terminal.

    If there is a manifest, --live edits it in place: it sets `from`, links each component to its workload, and removes
    values that the files also set. To choose one of several manifests, pass it as FOLDER. A manifest above FOLDER is
    set to read only FOLDER. To write a second manifest there instead, add --name.

    A JSON Schema is saved next to a new manifest for editor completion.
    """
    if empty and (sources or live):
        raise UsageError(f"--empty can't be used with {'--live' if live else '--from'}")
    from_options = partial(_from_value, sources)
    if live and (manifest := _manifest_to_convert(folder, name, from_options)):
        has_options = from_options(folder, folder) != AUTO
        return go_live(manifest, folder if os.path.isdir(folder) else None, from_options, has_options, objective)
    if not os.path.isdir(folder):
        raise UsageError(f"{folder} is not a folder; to make this manifest live, add --live")
    target = os.path.normpath(os.path.join(folder, MANIFEST))
    if os.path.lexists(target):
        how = f"run `archlint import SOURCE PATH --into {shell_words(target)}`"
        raise UsageError(f"{target} already exists; to add to it, {how}")
    if live:
        text = _live_manifest_text(folder, sources, name, objective)
        to_file(target, _write_schema(folder) + text)
        if objective is None:
            to_stderr(
                "note: the manifest sets no SLO, so single points of failure are only reported as info. "
                "Add `slo: 99.9%` under `system` for the same effect as `--objective 99.9%`"
            )
        to_stdout(visible(f"wrote {target}; answer its questions, then: archlint check {shell_words(target)}") + "\n")
        to_stderr(_ASSISTANT_NOTE)
        return exit_codes.CLEAN
    return _write_copied_manifest(folder, target, sources, empty, name, objective)


def _manifest_to_convert(folder: str, name: str | None, from_options: FromOptions) -> str | None:
    """Return the manifest that `--live` edits, or None if it writes a new one."""
    manifest = existing_manifest(folder)
    if name is None:
        return manifest or manifest_above(folder, from_options)
    if manifest:
        raise UsageError(f"--name only applies to a new manifest; edit `system.name` in {manifest}")
    return None


def _live_manifest_text(folder: str, sources: tuple[str, ...], name: str | None, objective: str | None) -> str:
    """Read the deployment files in the folder, and return the text of a first live manifest for them."""
    choice = replace(chosen_for([folder]), manifest_folder=os.path.realpath(folder))
    from_value = _from_value(sources, folder, folder)
    requested = [SourceRequest(source, (folder,)) for source in sources or (AUTO,)]
    with progress("importing"):
        imported = import_sources(requested, name, objective=SYSTEM_OBJECTIVE, choice=choice)
    for remark in imported.errors:
        to_stderr(visible(str(remark)))
    print_inventory(imported)
    if not any(source in DEPLOYED for source in imported.source_of.values()):
        raise UsageError(f"no deployed components found in {folder}; run `archlint init` to create a manifest template")

    def redraft(call: DeclaredLink) -> Imported:
        """Import the files again, as if the manifest declared this call."""
        with progress("importing"):
            return import_sources(requested, name, objective=SYSTEM_OBJECTIVE, choice=replace(choice, links=(call,)))

    return live_starter(imported, from_value, objective, redraft)


def _from_value(sources: tuple[str, ...], folder: str, searched: str) -> str | dict[str, object]:
    """Return the `from` of a manifest in `folder` that reads `searched` with the command line's sources and options."""
    options = click.get_current_context().params
    path = relative_path(searched, folder)
    is_own_folder = path == os.curdir
    fields: dict[str, object] = dict.fromkeys(sources if sources or is_own_folder else (AUTO,), path)
    if options["env"]:
        fields["env"] = options["env"]
    files_by_key = {"values": options["values"], "var_files": options["var_file"], "charts": options["charts"]}
    for key, files in files_by_key.items():
        for file in files:
            if reason := why_outside(file, root_of(folder)):
                raise UsageError(f"{file} {reason}; a live manifest can only read files in its own repository")
        if files:
            fields[key] = [relative_path(file, folder) for file in files]
    if len(sources) == len(fields) == 1 and is_own_folder:  # a single source without options has a short form
        return sources[0]
    return fields or "auto"


def _write_copied_manifest(
    folder: str, target: str, sources: tuple[str, ...], empty: bool, name: str | None, objective: str | None
) -> int:
    """Write a manifest with values copied from the folder's files, or a starter. Return the exit code."""
    text = None
    if not empty:
        requested = [SourceRequest(source, (folder,)) for source in sources or (AUTO,)]
        with progress("importing"):
            imported = import_sources(requested, name, objective=objective, choice=chosen_for([folder]))
        if sources or _confirm_draft(imported):
            print_import_notes(imported)
            text = drafted_text(imported) if imported.components else None
    to_file(target, _write_schema(folder) + (text or _starter(folder, name)))
    remark = "" if text else " (a template to fill in)"
    to_stdout(visible(f"wrote {target}{remark}; next: archlint check {shell_words(target)}") + "\n")
    if text:
        to_stderr("note: this snapshot goes stale as your files change; `archlint init --live` stays in sync")
    to_stderr(_ASSISTANT_NOTE)
    return exit_codes.CLEAN


def _confirm_draft(imported: Imported) -> bool:
    """Print which files were found, and return whether to draft from them. Only prompts on a terminal."""
    for source, paths in imported.sources.items():
        to_stdout(visible(f"found {source}: {first_few(paths, 3)}") + "\n")
    if not imported.components or not (sys.stdin.isatty() and sys.stdout.isatty()):
        return True
    sources = " and ".join(imported.sources)
    return click.confirm(f"Generate {MANIFEST} from {sources}? (No creates an empty template.)", default=True)


def _starter(folder: str, name: str | None) -> str:
    """Return a valid, empty manifest with comments that say what to fill in."""
    return STARTER.format(name=scalar(as_name(name or os.path.basename(os.path.abspath(folder))) or "my-system"))


def _write_schema(folder: str) -> str:
    """Write the schema next to the manifest if it is missing, and return the comment that links an editor to it."""
    target = os.path.join(folder, SCHEMA)
    if not os.path.lexists(target):
        write_answer(target, for_editors(), "schema", "json-schema", force=False)
        to_stderr(
            f"note: {SCHEMA} is only for editors, so add it to .gitignore instead of committing it. "
            "Regenerate it with `archlint schema --draft 7`"
        )
    return f"# yaml-language-server: $schema=./{SCHEMA}\n"
