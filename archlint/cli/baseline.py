"""`archlint baseline write|check|prune`."""

from __future__ import annotations

import datetime
import os
import sys
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any

import click
from msgspec import Struct
from msgspec.structs import replace

from archlint.cli.check import PROFILES, STANDARD_INPUT
from archlint.cli.output import locked_for_update, show_notes, to_stderr
from archlint.cli.parameters import date_of, format_option, output_option, paths_argument, rules_option
from archlint.cli.reports import put, reject_output
from archlint.cli.settings import RunSettings, configuration_options
from archlint.cli.sources import (
    CHOICES,
    choice_options,
    from_option,
    objective_for,
    objective_option,
    print_source_errors,
    with_option,
    with_sources,
)
from archlint.engine import exit_codes
from archlint.files.discovery import READ_AT_MOST, repository_root
from archlint.files.errors import UsageError
from archlint.files.shell import shell_words
lazy from archlint.cli.editing.writing import save_edits, saved_text
lazy from archlint.editing.lines import with_line_ends_of
lazy from archlint.engine.exit_codes import exit_code
lazy from archlint.engine.findings.results import Report
lazy from archlint.engine.registration import load_registry
lazy from archlint.engine.request import Request, settings_finder
lazy from archlint.engine.session import run
lazy from archlint.engine.suppression.baseline import DEFAULT_FILE, Baseline
lazy from archlint.engine.suppression.baseline_file import read_baseline, render_baseline
lazy from archlint.engine.suppression.baseline_update import BaselineComparison, Update, compare, pruned, written
lazy from archlint.engine.suppression.stale_entries import Search
lazy from archlint.files.belonging import tracked_tree
lazy from archlint.report.findings.baseline_diff import as_change, as_json, as_text
lazy from archlint.report.footer import fault_line

_OPTIONS = (
    paths_argument(),
    click.option("--baseline", metavar="FILE",
                 help="Baseline file (default: the configured one, or .archlint-baseline.json)."),
    click.option("--select", multiple=True, metavar="CHECKS", help="Run only these checks."),
    click.option("--extend-select", multiple=True, metavar="CHECKS", help="Also run these checks."),
    click.option("--ignore", multiple=True, metavar="CHECKS", help="Skip these checks."),
    click.option("--profile", type=click.Choice(PROFILES), default="standard", show_default=True,
                 help="How strictly to treat fields that aren't set."),
    click.option("--today", type=date_of, metavar="DATE", envvar="ARCHLINT_TODAY", show_envvar=True,
                 help="Override today's date, for example 2026-11-15."),
    rules_option(),
    click.option("--check-timeout", type=click.FloatRange(min=0), default=30.0, show_default=True, metavar="SECONDS",
                 help="Time limit per check. 0 means no limit."),
    click.option("--workspace", is_flag=True, help="Read all manifests in the repository."),
    from_option,
    with_option,
    objective_option,
    choice_options,
    click.option("--allow-empty", is_flag=True, help="Don't fail if there is no manifest."),
    click.option("--stdin-filename", metavar="NAME", help="File name to show in reports for standard input."),
    configuration_options,
    click.option("--set", "overrides", multiple=True, hidden=True),
    click.option("--scale-load", hidden=True),
    format_option("text", "json"),
    output_option(),
)  # fmt: skip


def _run_options[F: Callable[..., Any]](function: F) -> F:
    """Add the options that all `baseline` commands share to a command."""
    for option in reversed(_OPTIONS):
        function = option(function)
    return function


@click.group("baseline")
def command() -> None:
    """Record existing findings, to report only new or worse ones.

    `archlint check --baseline FILE` hides recorded findings. A finding is reported again if its severity rises, or if
    its exposure (the size of the risk) grows more than 10% above the recorded value.
    """


@command.command("write", short_help="Record current findings in the baseline.")
@_run_options
@click.option("--reason", metavar="TEXT", help="Reason to record for entries that have none.")
@click.pass_context
def write(context: click.Context, /, reason: str | None, **given: Any) -> int:
    """Record the findings in PATHS. Entries for anything this run doesn't check are kept.

    Exit codes: 0 written, 1 written but a manifest has errors, 2 usage error, 3 not written because a check couldn't
    run.
    """
    return _update_baseline("written", _run(context, given, must_exist=False), partial(written, reason=reason))


@command.command("prune", short_help="Remove fixed findings from the baseline.")
@_run_options
@click.pass_context
def prune(context: click.Context, /, **given: Any) -> int:
    """Remove fixed findings from the baseline, leaving other entries unchanged."""
    return _update_baseline("pruned", _run(context, given), pruned)


@command.command("check", short_help="Fail if findings differ from the baseline.")
@_run_options
@click.pass_context
def check(context: click.Context, /, **given: Any) -> int:
    """Exit with 1 if a finding is new or worse than recorded, or if a recorded finding is gone."""
    run = _run(context, given)
    comparison = run.compared()
    put(_in_format(run, comparison, as_text(comparison)), run.output, run.format)
    if run.report.faults:
        return _report_faults(run.report)
    return exit_codes.CLEAN if comparison.holds else exit_codes.FINDINGS


class _BaselineRun(Struct, frozen=True):
    """A run that a baseline is compared with, and how to report that."""

    baseline: Baseline
    report: Report
    search: Search
    format: str
    output: str | None
    sources: str

    def compared(self) -> BaselineComparison:
        return compare(self.baseline, self.report, self.search)


def _read_baseline(file: str, must_exist: bool) -> Baseline:
    return read_baseline(file, load_registry(deferred=True), must_exist)


def _run(context: click.Context, options: dict[str, Any], must_exist: bool = True) -> _BaselineRun:
    """Read the baseline and run the checks. Raises UsageError."""
    for option, name in (("overrides", "--set"), ("scale_load", "--scale-load")):
        if options.pop(option):
            raise UsageError(
                f"{name} can't be used here, because a baseline records findings for the manifests as written"
            )
    # The entries of a system that a sparse checkout leaves out are not stale.
    settings = RunSettings(context, tracked_tree(os.environ))
    file = settings.baseline() or DEFAULT_FILE
    if file == STANDARD_INPUT:
        raise UsageError("the baseline must be a file, not a stream; for a file named `-`, use ./-")
    baseline = _read_baseline(file, must_exist)
    format = options.pop("format")
    output = options.pop("output")
    source = options.pop("source")
    further = options.pop("further")
    objective = objective_for(options.pop("objective"), source)
    request = with_sources(_check_request(settings, options), source, further, objective)
    report = _run_checks(request, source)
    show_notes([*settings.left_out(report), *report.notes])
    sources = _source_arguments(source, further, objective, request.paths)
    return _BaselineRun(baseline, report, _search_of(request, settings), format, output, sources)


def _search_of(request: Request, settings: RunSettings) -> Search:
    """Return the scope of the run, which decides whether an unmatched baseline entry is stale."""
    settings_of = settings_finder(request, load_registry(rules=request.rules, source=request.tree, deferred=True))
    return Search(
        roots=tuple(_roots(request)),
        tree=request.tree,
        is_narrowed=settings.given("exclude") is not None,
        selects=lambda file, code: any(check.code == code for check in settings_of(file).checks),
        report_on=partial(_report_on, request),
    )


def _report_on(request: Request, environment: str | None) -> Report | None:
    """Return the report of the request on another environment, or None if a file or a check fails there."""
    if (files := request.from_files) is None:
        request = replace(request, environment=environment)
    elif files.choice.values or files.choice.var_files:
        return None  # the other environment has files of its own, and only the user knows them
    else:
        choice = replace(files.choice, environment=environment, further_environments=())
        request = replace(request, from_files=replace(files, choice=choice))
    try:
        report = run(request)
    except UsageError:
        return None
    return None if report.source_errors or report.faults else report


def _source_arguments(
    source: str | None, further: tuple[str, ...], objective: str | None, paths: tuple[str, ...]
) -> str:
    """Return `--from`, `--env` and their related options as the user would type them; empty without these."""
    options = click.get_current_context().params
    if source is None and not options["env"]:
        return ""
    words = ["--from", source] if source else []
    words += paths
    words += [f"--with={other_source}" for other_source in further]
    if options["env"]:
        words.append(f"--env={options['env']}")
    for name in ("values", "var_file", "charts"):
        words += [f"--{name.replace('_', '-')}={file}" for file in options[name]]
    if objective:
        words += ["--objective", objective]
    return f"{shell_words(*words)} "


def _run_checks(request: Request, source: str | None) -> Report:
    """Run the checks and return the report. Raises UsageError if the run could not read all sources."""
    report = run(request)
    print_source_errors(report)
    if report.gaps:
        raise UsageError(f"{report.gaps[0]}; run `archlint check{f' --from {source}' if source else ''}` for details")
    if report.source_errors:
        raise UsageError("a baseline must cover all source files; fix the unreadable ones first")
    return report


def _check_request(settings: RunSettings, options: dict[str, Any]) -> Request:
    """Return the request that `archlint check` would make with these options, without a baseline."""
    other_options = ("baseline", "config", "isolated", "force", *CHOICES)
    fields: dict[str, Any] = {name: value for name, value in options.items() if name not in other_options}
    fields |= {
        "profile": settings.given("profile"),
        "today": options["today"] or datetime.date.today(),
        "stdin": sys.stdin.buffer.read(READ_AT_MOST) if STANDARD_INPUT in options["paths"] else None,
        "configurations": settings.configurations,
        "exclude": settings.exclude(),
        "technologies": settings.technologies(),
        "rules": settings.rules(),
        "tree": settings.tree,
    }
    return Request(**fields)


def _roots(request: Request) -> Iterator[str]:
    """Yield the paths in which the run looked for manifests."""
    for path in request.paths or (".",):
        if path != STANDARD_INPUT:
            yield path
            if request.workspace:
                yield str(repository_root(Path(path)))


def _update_baseline(action: str, run: _BaselineRun, change: Callable[[BaselineComparison], Update]) -> int:
    """Write the baseline that `change` returns, report the change, and return the exit code.

    Nothing is written if a check or a plugin failed, because its entries would be lost.
    """
    if run.report.faults:
        to_stderr(f"{run.baseline.name} was not {action} because some checks couldn't run")
        return _report_faults(run.report)
    file = run.baseline.file
    with locked_for_update(file):
        # Another process may have changed it meanwhile.
        comparison = replace(run, baseline=_read_baseline(file, must_exist=False)).compared()
        update = change(comparison)
        result = _in_format(run, comparison, as_change(action, update, comparison, run.sources))
        reject_output(run.output, result)
        save_edits({file: with_line_ends_of(saved_text(file), render_baseline(update.baseline))})
    put(result, run.output, run.format)
    return exit_codes.FINDINGS if comparison.errors else exit_codes.CLEAN


def _in_format(run: _BaselineRun, comparison: BaselineComparison, text: str) -> str:
    """Return `text`, or the comparison as JSON if that is the run's format."""
    return as_json(comparison) if run.format == "json" else text


def _report_faults(report: Report) -> int:
    """Print each check or plugin that failed, and return the exit code."""
    for fault in report.faults:
        to_stderr(fault_line(fault))
    return exit_code(report, "never")
