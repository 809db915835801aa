"""`archlint export`."""

from __future__ import annotations

import datetime
import os
from collections.abc import Container, Iterator
from pathlib import Path
from typing import Any

import click
from msgspec.structs import replace

from archlint.cli.output import is_stream, show_notes, to_stdout
from archlint.cli.parameters import date_of, output_option, paths_argument
from archlint.cli.queries import open_workspace
from archlint.cli.settings import RunSettings, configuration_options
from archlint.common.phrases import listed
from archlint.engine import exit_codes
from archlint.files.discovery import Source, is_manifest, read_source
from archlint.files.errors import NoManifestError, UsageError
from archlint.files.shell import shell_words
lazy from archlint.cli.overwrite_guard.marks import MARK_START
lazy from archlint.cli.overwrite_guard.own_files import write_manifest
lazy from archlint.cli.sources import without_manifest
lazy from archlint.engine.findings.other_systems import AcceptedRisk
lazy from archlint.engine.registration import load_registry
lazy from archlint.engine.registry.read_settings import settings_of_plugins
lazy from archlint.engine.request import Request
lazy from archlint.engine.session import run
lazy from archlint.engine.teams.copies import export_date
lazy from archlint.engine.teams.exporting import export_text, settings_left_out
lazy from archlint.engine.teams.links import DescribedSystem
lazy from archlint.engine.teams.reading import own_manifests
lazy from archlint.files.boundary import reject_link_out
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.system.elements import System


@click.command("export")
@paths_argument()
@output_option()
@click.option(
    "--today", type=date_of, metavar="DATE", envvar="ARCHLINT_TODAY", show_envvar=True,
    help="Override today's date, for example 2026-11-15.",
)  # fmt: skip
@configuration_options
@click.pass_context
def command(
    context: click.Context, /, paths: tuple[str, ...], output: str | None, today: datetime.date | None, **options: Any
) -> int:
    """Export a system as a standalone manifest that other teams can list in `others`.

    The export includes values from the deployment files, accepted risks and the date. It omits secrets, comments and
    local paths.

    Exit codes: 0 exported, 1 the manifest has errors, 2 usage error or unreadable deployment files.
    """
    if "-" in paths:
        raise UsageError("export can't read standard input; pass the path to a manifest")
    settings = RunSettings(context)
    request = Request(
        today=today or datetime.date.today(),
        paths=paths,
        configurations=settings.configurations,
        exclude=settings.exclude(),
        force_exclude=options["force_exclude"],
        technologies=settings.technologies(),
    )
    request, source = _only_manifest(request, output)
    workspace = open_workspace(context, replace(request, paths=(source.name,)), with_others=False)
    if reason := next(iter((*workspace.mistakes.gaps, *workspace.mistakes.source_errors)), ""):
        raise UsageError(f"can't export, because the deployment files don't describe a complete system: {reason}")
    (system,) = workspace.analyses.systems.values()
    checked = replace(request, paths=(source.name,), baseline=settings.baseline(), rules=settings.rules())
    accepted, gaps = _accepted_risks(checked, system.name, output)
    catalogue = workspace.analyses.knowledge
    site = workspace.mistakes.scope.sites[system.name]
    of_plugins = settings_of_plugins(load_registry(rules=checked.rules, deferred=True))
    text = export_text(system.document, request.today, catalogue, site, accepted, of_plugins)
    if output is None:
        to_stdout(text, "utf-8")
    else:
        force = options["force"] or _is_unmarked_export(output, system.name)
        write_manifest(output, text, "export", settings.read(), force)
    show_notes([*_notes(system, catalogue, of_plugins, output), *gaps])
    return exit_codes.CLEAN


def _accepted_risks(request: Request, system: str, output: str | None) -> tuple[list[AcceptedRisk], list[str]]:
    """Run the checks, and return the system's accepted risks and notes on any that may be missing."""
    request = replace(request, lists_accepted=True)
    try:
        report = run(request)
        # A pipeline may have cloned the shared folder to another place than `others` names.
        if output is not None and any(unread.is_path for unread in report.unread_systems):
            report = run(replace(request, other_paths=(os.path.dirname(os.path.abspath(output)),)))
    except UsageError as error:
        return [], [f"the export omits accepted risks because the checks couldn't run: {error}"]
    accepted = [risk for risk in report.accepted if risk.accepted_in == system]
    unread = [unread.name for unread in report.unread_systems if unread.linked_to and not unread.is_path]
    if not unread:
        return accepted, []
    return accepted, [f"the export omits risks accepted in {listed(unread, most=4)}, which archlint didn't read"]


def _only_manifest(request: Request, output: str | None) -> tuple[Request, Source]:
    """Return the request without the paths of `others`, and its manifest. Raises UsageError unless there is one."""
    try:
        request, sources = own_manifests(request)
    except NoManifestError as error:
        raise without_manifest(error) from error
    # An earlier export may lie next to its source.
    sources = [source for source in sources if not _is_same_file(source.name, output)]
    if not sources:
        raise UsageError(f"cannot write {output}: it is an input to this run; choose another path")
    if len(sources) > 1:
        names = listed([source.name for source in sources], most=4)
        command = shell_words("archlint", "export", sources[0].name)
        raise UsageError(f"can only export one system at a time, but found {names}; pick one: {command}")
    return request, sources[0]


def _is_same_file(path: str, other: str | None) -> bool:
    return other is not None and os.path.realpath(path) == os.path.realpath(other)


def _is_unmarked_export(path: str, system: str) -> bool:
    """Return whether the file is an export of this system without a mark, as from a shell redirect.

    Raises UsageError if it is an export of another system.
    """
    reject_link_out(path)
    if is_stream(path) or not os.path.isfile(path):
        return False
    earlier = DescribedSystem(read_source(Path(path)))
    if export_date(earlier.loaded.document) is None:
        return False
    if earlier.name != system:
        raise UsageError(
            f"nothing was written: {path} is an export of '{earlier.name}'. "
            "Choose another path, or overwrite it with --force"
        )
    return MARK_START not in earlier.text


def _notes(system: System, catalogue: Catalogue, of_plugins: Container[str], output: str | None) -> Iterator[str]:
    """Yield notes on what other teams won't get from this export."""
    if keys := settings_left_out(system.document, catalogue, of_plugins):
        yield f"omitted settings that no check uses or that may be sensitive: {listed(keys, most=len(keys))}"
    if output is not None and not is_manifest(os.path.basename(output)):
        yield f"archlint only finds exports in an `others` folder if they are named like {system.name}.archlint.yaml"
    if system.spec.owner is None:
        yield f"'{system.name}' doesn't set `system.owner`, so findings can't say who to contact"
    technologies = (getattr(component.spec, "technology", None) for component in system.components.values())
    if custom := sorted({name for name in technologies if name and catalogue.is_custom(name)}):
        yield (
            f"the export uses {listed(custom)} but doesn't include your custom `technologies` files; "
            "other teams need the same files to check those technologies' limits"
        )
