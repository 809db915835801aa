"""Options and steps shared by the commands that answer questions: impact, slo, headroom, obligations."""

from __future__ import annotations

import datetime
import os
import re
import shlex
import sys
from collections.abc import Callable, Iterator
from typing import Any

import click
from msgspec.structs import replace

from archlint.cli.output import to_stderr
from archlint.cli.parameters import color_option, date_of, others_option, output_option, paths_argument
from archlint.cli.progress import progress
from archlint.cli.settings import RunSettings, configuration_options
from archlint.cli.sources import (
    choice_options,
    from_option,
    objective_for,
    objective_option,
    print_gaps,
    with_option,
    with_sources,
    without_manifest,
)
from archlint.engine import exit_codes
from archlint.engine.configuration.keys import FAIL_LEVELS
from archlint.files.boundary import reject_link_out
from archlint.files.errors import NoManifestError, UsageError
lazy from archlint.analysis.zero_values import impossible_zeros
lazy from archlint.engine.findings.places import route_of
lazy from archlint.engine.findings.results import Fault, Report
lazy from archlint.engine.loading import LoadedWorkspace, load_workspace
lazy from archlint.engine.request import Request
lazy from archlint.files.discovery import READ_AT_MOST
lazy from archlint.plugin import Severity
lazy from archlint.report import RenderOptions, render
lazy from archlint.report.footer import fault_line, other_system_lines
lazy from archlint.report.style import visible

STANDARD_INPUT = "-"
_NAME = re.compile(r"\w[\w.:/-]*(?<!\.yaml)(?<!\.yml)(?<!\.json)(?<!/)")


_OPTIONS = (
    paths_argument(),
    click.option(
        "--set", "overrides", multiple=True, metavar="PATH=VALUE", help="Override a field for this run (repeatable)."
    ),
    click.option("--scale-load", metavar="FACTOR", help="Multiply the declared load, for example by 1.9x."),
    click.option(
        "--today", type=date_of, metavar="DATE", envvar="ARCHLINT_TODAY", show_envvar=True,
        help="Override today's date, for example 2026-11-15.",
    ),
    click.option("--workspace", is_flag=True, help="Read all manifests in the repository."),
    others_option(),
    from_option,
    with_option,
    objective_option,
    choice_options,
    output_option(),
    configuration_options,
    color_option(),
)  # fmt: skip


def _reject_links_out(context: click.Context, option: click.Parameter, files: tuple[str, ...]) -> tuple[str, ...]:
    """Return the files unchanged. Raises UsageError if one is a link that leads out of its repository."""
    for file in files:
        reject_link_out(file)
    return files


prices_option = click.option(
    "--prices",
    multiple=True,
    callback=_reject_links_out,
    metavar="FILE",
    help="Use custom prices and capacities from FILE (repeatable).",
)


def gate_options[F: Callable[..., Any]](meaning: str, kind: Any = None, metavar: str | None = None) -> Callable[[F], F]:
    """Return a decorator that adds --fail-on and --exit-zero to a command.

    The `fail-on` of a configuration is about findings, and does not count here.
    """
    level = click.option(
        "--fail-on", type=kind or click.Choice(FAIL_LEVELS), metavar=metavar, help=f"When to exit with 1. {meaning}"
    )
    exit_zero = click.option("--exit-zero", is_flag=True, help="Exit with 0 regardless of --fail-on.")
    return lambda function: level(exit_zero(function))


def answer_exit_code(
    context: click.Context,
    report: Report,
    worst: Severity | None = None,
    level: str | None = None,
    *,
    faults: tuple[Fault, ...] = (),
) -> int:
    """Return the exit code of an answer whose severity is `worst`, and print the checks and plugins that failed.

    `faults` are the checks that failed while the answer was computed.
    """
    report = replace(report, faults=tuple(dict.fromkeys((*report.faults, *faults))))
    if report.faults:
        for fault in report.faults:
            to_stderr(fault_line(fault))
        return exit_codes.exit_code(report)
    level = level or context.params.get("fail_on") or "never"
    if level == "never" or context.params["exit_zero"]:
        return exit_codes.CLEAN
    fails = worst is not None and worst >= Severity[level.upper()]
    return exit_codes.FINDINGS if fails or report.source_errors else exit_codes.CLEAN


def query_options[F: Callable[..., Any]](function: F) -> F:
    """Add PATHS and the shared options, such as --set, --from and --output, to a command."""
    for option in reversed(_OPTIONS):
        function = option(function)
    return function


def request_of(context: click.Context) -> Request:
    """Build the engine's request from the command line and the configuration."""
    options = context.params
    _reject_name_as_path(context)
    settings = RunSettings(context)
    request = Request(
        today=options["today"] or datetime.date.today(),
        paths=options["paths"],
        overrides=options["overrides"],
        scale_load=options["scale_load"],
        workspace=options["workspace"],
        stdin=sys.stdin.buffer.read(READ_AT_MOST) if STANDARD_INPUT in options["paths"] else None,
        configurations=settings.configurations,
        exclude=settings.exclude(),
        force_exclude=options["force_exclude"],
        technologies=settings.technologies(),
        prices=settings.prices(),
        other_paths=settings.other_paths,
    )
    return with_sources(
        request, options["source"], options["further"], objective_for(options["objective"], options["source"])
    )


def _reject_name_as_path(context: click.Context) -> None:
    """Raise UsageError with the right command if a missing path may be the name of a component or flow."""
    flags = (flag for parameter in context.command.params for flag in parameter.opts)
    option = next((flag for flag in flags if flag in ("--of", "--around")), None)
    paths = context.params["paths"]
    name = next((path for path in paths if _NAME.fullmatch(path) and not os.path.lexists(path)), None)
    if option is None or name is None:
        return
    arguments = shlex.join([*(path for path in paths if os.path.lexists(path)), option, name])
    raise UsageError(f"{name}: no such file or folder; to select it by name, run `{context.command_path} {arguments}`")


def open_workspace(
    context: click.Context, request: Request | None = None, *, with_others: bool = True
) -> LoadedWorkspace:
    """Load the systems that the command line names. If a manifest has mistakes, print them and end the command.

    The exit code is then 1, or 2 if nothing of a system could be read.
    """
    try:
        request = request or request_of(context)
        with progress("reading"):
            workspace = load_workspace(request, with_others=with_others)
    except NoManifestError as error:
        raise without_manifest(error) from error
    if workspace.mistakes.findings:
        to_stderr(render(workspace.mistakes, "text", RenderOptions()))
        raise click.exceptions.Exit(exit_codes.USAGE if workspace.mistakes.gaps else exit_codes.FINDINGS)
    print_gaps(workspace.mistakes)
    for line in other_system_lines(workspace.mistakes):
        to_stderr(visible(line))
    for line in _zero_value_warnings(workspace):
        to_stderr(visible(line))
    return workspace


def _zero_value_warnings(workspace: LoadedWorkspace) -> Iterator[str]:
    """Yield a warning for each 0 that nothing can work with, because no analysis of that system can be trusted."""
    for system in workspace.analyses.own_systems:
        for element, field in impossible_zeros(system):
            yield f"warning: `{route_of(element, field)}` is 0, which handles no work, so these results may be wrong"


def manifests_of(workspace: LoadedWorkspace) -> list[str]:
    """Return the file name of each system's manifest."""
    return [system.document.name for system in workspace.analyses.own_systems]
