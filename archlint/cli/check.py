"""`archlint check`."""

from __future__ import annotations

import datetime
import os
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any

import click
from msgspec.structs import replace

from archlint.cli.completion import checks
from archlint.cli.output import options_for_terminal, show_notes, to_file, to_stderr, to_stdout
from archlint.cli.parameters import (
    STANDARD_OUTPUT,
    Output,
    color_option,
    date_of,
    others_option,
    output_of,
    paths_argument,
    rules_option,
)
from archlint.cli.progress import progress
from archlint.cli.reports import ReportingCommand, delete_old, report_files
from archlint.cli.settings import RunSettings, configuration_options, settings_as_json, settings_as_text, tree_of_hook
from archlint.cli.sources import (
    choice_options,
    from_option,
    objective_for,
    objective_option,
    print_source_errors,
    with_environment,
    with_option,
    with_sources,
    without_manifest,
)
from archlint.common.notes import SETUP, Note
from archlint.common.phrases import counted
from archlint.engine import exit_codes
from archlint.files.errors import NoManifestError, UsageError
from archlint.files.hook import is_hook, is_push
from archlint.files.tree import DISK
from archlint.manifest.field_paths import route_below
from archlint.report import FORMATS, TEXT_FORMATS, RenderOptions, render
from archlint.report.style import visible
lazy from archlint.cli.editing import fixing
lazy from archlint.cli.editing.fixing import fixable_errors
lazy from archlint.cli.help_groups import OPTIONS_OF_CHECK, write_groups
lazy from archlint.cli.hints import source_of
lazy from archlint.engine.configuration.shown import settings_rows
lazy from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
lazy from archlint.engine.findings.results import Report
lazy from archlint.engine.registration import load_registry
lazy from archlint.engine.request import NO_COMPARISON, Imports, Request, Side, settings_finder
lazy from archlint.engine.session import run
lazy from archlint.engine.teams.reading import own_manifests
lazy from archlint.engine.teams.skipped_siblings import with_skipped_siblings
lazy from archlint.engine.texts import names_of
lazy from archlint.files.discovery import READ_AT_MOST, is_manifest
lazy from archlint.files.shell import shell_words
lazy from archlint.gate.configuration.base_settings import with_base_technologies
lazy from archlint.gate.request import GateOptions, GateRequest
lazy from archlint.gate.run import run_gate
lazy from archlint.gate.unrelated_change import report_of_unrelated_change
lazy from archlint.knowledge.dates import OLD_DATA
lazy from archlint.queries.changes import FlowAndCostChanges, flow_and_cost_changes
lazy from archlint.report.accepted_risks import register_as_json, register_as_text
lazy from archlint.report.findings.changed_files import unchecked_file_lines
lazy from archlint.report.findings.code_notes import change_note_lines
lazy from archlint.report.footer import fault_line
lazy from archlint.report.links import with_links

PROFILES = ("starter", "standard", "strict")
FAIL_LEVELS = ("error", "warning", "info", "never")
STANDARD_INPUT = "-"
_MAX_NOTES = 2
_HOOK_IDS: dict[str | None, str] = {"check": "archlint-changes", "gate": "archlint-gate"}

_WITH_OLD_FINDINGS = frozenset({"json", "sarif"})
"""The formats that list suppressed findings too."""
_WITH_ALL_PRODUCTIONS = frozenset({"json", "sarif", "junit"})
"""The formats that count or list the files and notes of a production, also if its objects stay the same."""


class CheckCommand(ReportingCommand):
    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Parse the arguments. Under pre-commit, the name of a manifest is a path even if it begins with a dash."""
        # pre-commit appends the files without `--`, and a hook's entry cannot end with it: its `args` come in between.
        return super().parse_args(ctx, list(map(_as_path_if_manifest, args)) if is_hook(os.environ) else args)

    def format_options(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """Write the options of `check --help` in groups."""
        records = ((max(option.opts, key=len), option.get_help_record(ctx)) for option in self.get_params(ctx))
        rows = {name: record for name, record in records if record and name.startswith("--")}
        write_groups(formatter, rows, OPTIONS_OF_CHECK, "Other options")


def _as_path_if_manifest(argument: str) -> str:
    """Prefix `./` to a manifest whose name starts with a dash, so that it isn't parsed as an option."""
    is_file = argument.startswith("-") and is_manifest(os.path.basename(argument)) and os.path.lexists(argument)
    return os.path.join(os.curdir, argument) if is_file else argument


@click.command("check", cls=CheckCommand)
@paths_argument()
@click.option(
    "--select",
    multiple=True,
    metavar="CHECKS",
    shell_complete=checks,
    help="Run only these checks: codes, names, prefixes, CORE or ALL.",
)
@click.option("--extend-select", multiple=True, metavar="CHECKS", shell_complete=checks, help="Also run these checks.")
@click.option("--ignore", multiple=True, metavar="CHECKS", shell_complete=checks, help="Skip these checks.")
@click.option(
    "--profile", type=click.Choice(PROFILES), default="standard", show_default=True,
    help="How strictly to treat fields that aren't set.",
)  # fmt: skip
@click.option(
    "--fail-on", type=click.Choice(FAIL_LEVELS), default="error", show_default=True,
    help="Exit with 1 on findings of this severity or higher.",
)  # fmt: skip
@click.option(
    "--block", multiple=True, metavar="CHECKS", shell_complete=checks,
    help="Fail only on these checks, such as CORE, and show other findings as advice.",
)  # fmt: skip
@click.option("--exit-zero", is_flag=True, help="Exit with 0 even if there are findings, like --fail-on never.")
@click.option(
    "--format", "format", type=click.Choice(tuple(FORMATS)), default="text", show_default=True,
    envvar="ARCHLINT_FORMAT", show_envvar=True, help="Report format. `full` shows every finding in detail.",
)  # fmt: skip
@click.option(
    "--output", "-o", "outputs", multiple=True, type=output_of, metavar="[FORMAT=]FILE",
    help="Write to FILE instead of standard output. FORMAT=FILE writes an extra report (repeatable).",
)  # fmt: skip
@click.option(
    "--set", "overrides", multiple=True, metavar="PATH=VALUE",
    help="Override a field for this run (repeatable).",
)  # fmt: skip
@click.option("--scale-load", metavar="FACTOR", help="Multiply the declared load, for example by 1.9x.")
@click.option(
    "--today", type=date_of, metavar="DATE", envvar="ARCHLINT_TODAY", show_envvar=True,
    help="Override today's date, for example 2026-11-15.",
)  # fmt: skip
@rules_option()
@click.option(
    "--check-timeout", type=click.FloatRange(min=0), default=30.0, show_default=True, metavar="SECONDS",
    help="Time limit per check. 0 means no limit.",
)  # fmt: skip
@click.option(
    "--no-cache", is_flag=True, envvar="ARCHLINT_NO_CACHE", show_envvar=True,
    help="Don't read or write cached results.",
)  # fmt: skip
@click.option("--baseline", metavar="FILE", help="Hide findings recorded in this baseline file.")
@click.option(
    "--new-since", metavar="REV",
    help="Report only findings that are new or worse since git revision REV.",
)  # fmt: skip
@click.option(
    "--allow-new-ignores", is_flag=True,
    help="With --new-since, let a change suppress its findings with a reason, and document existing risks.",
)  # fmt: skip
@click.option(
    "--fail-on-not-judged", is_flag=True,
    help="With --new-since, exit with 1 if a changed file is not checked or a question is open.",
)  # fmt: skip
@click.option(
    "--fix",
    is_flag=True,
    help="Record pasted answers, fix typos, complete citations, and remove unused ignores and copied values.",
)
@click.option("--diff", is_flag=True, help="Show what --fix would change, without editing any files.")
@click.option("--show-unknown", is_flag=True, help="List all questions, and the missing fields that checks need.")
@click.option("--show-accepted", is_flag=True, help="List accepted risks by affected team, then exit.")
@click.option("--statistics", is_flag=True, help="Count findings per check (text formats only).")
@click.option("--quiet", "-q", is_flag=True, help="Print only findings, and nothing if there are none.")
@click.option("--workspace", is_flag=True, help="Read all manifests in the repository.")
@others_option()
@from_option
@with_option
@objective_option
@choice_options
@click.option("--allow-empty", is_flag=True, help="Don't fail if there is nothing to check.")
@click.option("--stdin-filename", metavar="NAME", help="File name to show in reports for standard input.")
@configuration_options
@click.option("--show-settings", is_flag=True, help="Print each setting and its source, then exit.")
@click.option("--show-files", is_flag=True, help="Print the manifests that would be read, then exit.")
@color_option()
@click.pass_context
def command(context: click.Context, /, **options: Any) -> int:
    """Check the manifests in PATHS, or in the current folder.

    Pass `-` to read standard input. With --from, PATHS are deployment files or folders instead of manifests.

    Exit codes: 0 no findings at or above --fail-on, 1 findings, 2 usage error or no manifest, 3 a check couldn't run,
    130 interrupted.
    """
    settings = RunSettings(context, tree_of_hook() if options["new_since"] is None else DISK)
    return run_check(context, settings, _with_named_files, **options)


def _with_named_files(
    gate: GateRequest, source: str | None, further: tuple[str, ...], objective: str | None
) -> GateRequest:
    return replace(gate, head=with_sources(gate.head, source, further, objective_for(objective, source)))


def run_check(
    context: click.Context,
    settings: RunSettings,
    choose_inputs: Callable[[GateRequest, str | None, tuple[str, ...], str | None], GateRequest],
    /,
    paths: tuple[str, ...],
    select: tuple[str, ...],
    extend_select: tuple[str, ...],
    ignore: tuple[str, ...],
    overrides: tuple[str, ...],
    scale_load: str | None,
    today: datetime.date | None,
    check_timeout: float,
    no_cache: bool,
    new_since: str | None,
    allow_new_ignores: bool,
    fix: bool,
    diff: bool,
    show_unknown: bool,
    show_accepted: bool,
    statistics: bool,
    quiet: bool,
    workspace: bool,
    source: str | None,
    further: tuple[str, ...],
    objective: str | None,
    allow_empty: bool,
    stdin_filename: str | None,
    force_exclude: bool,
    show_settings: bool,
    show_files: bool,
    color: str,
    **configured: Any,
) -> int:
    """Run `check` with its parsed options, and return the exit code. `choose_inputs` adds the files to compare."""
    outputs = settings.outputs()
    _reject_clashing(outputs)
    if not (show_settings or show_files or show_accepted):
        delete_old(report_files(outputs), context, _configured_formats(settings, outputs))
    if stdin_filename is not None and STANDARD_INPUT not in paths:
        raise UsageError("--stdin-filename requires `-` (standard input) as a path")
    if allow_new_ignores and new_since is None:
        raise UsageError("--allow-new-ignores requires --new-since; without it, all ignores already apply")
    if show_accepted and new_since is not None:
        raise UsageError("--show-accepted lists all current accepted risks and can't be used with --new-since")
    if settings.given("fail_on_not_judged") and new_since is None:
        raise UsageError("--fail-on-not-judged requires --new-since, because it applies to changed files")
    formats = {settings.format, *(output.format for output in outputs)}
    request = Request(
        paths=settings.paths,
        select=select,
        extend_select=extend_select,
        ignore=ignore,
        block=settings.block(),
        profile=settings.given("profile"),
        overrides=overrides,
        scale_load=scale_load,
        today=today or datetime.date.today(),
        workspace=workspace,
        allow_empty=allow_empty,
        stdin=sys.stdin.buffer.read(READ_AT_MOST) if STANDARD_INPUT in paths else None,
        stdin_filename=stdin_filename,
        baseline=settings.baseline(),
        side=Side(settings.revision),
        tree=settings.revision.now if settings.revision else settings.tree,
        rules=settings.rules(),
        check_timeout=check_timeout,
        configurations=settings.configurations,
        exclude=settings.exclude(),
        force_exclude=force_exclude,
        overrides_exclude=bool(settings.given("exclude") or settings.given("isolated")),
        technologies=settings.technologies(),
        prices=settings.prices(),
        other_paths=settings.other_paths,
        tries_fixes=True,
        audits_origins=STANDARD_INPUT not in paths,
        cache=not no_cache,
        cores=None,
    )
    if show_settings or show_files:
        return _show_settings_or_files(request, settings, show_settings)
    if fix or diff:
        if source is not None or further:
            raise UsageError("--fix and --diff only edit manifests and can't be used with --from")
        uncompared = with_environment(_without_comparison(request, settings))
        marks_examples = settings.format != "text"
        if diff:
            return fixing.show_difference(uncompared, marks_examples=marks_examples)
        if fixing.fix(uncompared, marks_examples=marks_examples) and new_since is not None:
            # What git has said about the files is out of date.
            settings = RunSettings(context)
            request = replace(request, side=Side(settings.revision), configurations=settings.configurations)
    if new_since is None:
        gate = None
        request = with_sources(request, source, further, objective_for(objective, source))
    else:
        gate = _gate_request(request, context, settings, formats)
        gate = choose_inputs(gate, source, further, objective)
        request = gate.head
    if show_accepted:
        return _show_accepted(request, settings, color)
    # All other output lists or counts the older findings.
    shows_only_verdict = settings.format == "text" and not (outputs or statistics or show_unknown)
    with progress("checking"), _explaining_no_manifest():
        report = _with_skipped_siblings(run(request), request) if gate is None else _compare(gate, shows_only_verdict)
    print_source_errors(report)
    report = report.with_first_notes((*(gate.notes if gate else ()), *map(Note, settings.left_out(report))))
    if (manual := settings.manual()) is not None:
        report = with_links(report, manual)
    options = RenderOptions(
        show_unknown=show_unknown,
        color=color == "always",
        statistics=statistics,
        objective=objective,
        fix_arguments=("--workspace", *paths) if workspace else paths,
        quiet=quiet,
        fail_on=settings.fail_on,
        fixable_errors=0 if fix or quiet or formats.isdisjoint(TEXT_FORMATS) else _fixable_errors(request, report),
        value_changes=None if gate is None else partial(_changed_values, gate, report),
    )
    _write_reports(report, settings.format, outputs, options, color)
    if source is None:
        _suggest_from_option(report, request)
    elif request.stand_in is not None and os.path.isfile(manifest := os.path.normpath(request.stand_in.name)):
        show_notes([f"--from ignores {manifest}. To check both, add `from: auto` to it and run `archlint check`"])
    code = exit_codes.exit_code(report, settings.fail_on)
    if code and settings.revision is not None and settings.revision.head.is_hook:
        action = "push" if is_push(os.environ) else "commit"
        hook = _HOOK_IDS[context.command.name]
        to_stderr(f"To bypass this hook in an emergency, such as a revert: SKIP={hook} git {action}")
    return code


def _gate_request(
    request: Request, context: click.Context, settings: RunSettings, formats: set[str | None]
) -> GateRequest:
    """Return the request with the options of `--new-since`, and with the technologies of the base."""
    options = GateOptions(
        allow_new_ignores=context.params["allow_new_ignores"],
        fails_if_unchecked=settings.setting("fail-on-not-judged", "fail_on_not_judged").value,
        shows_only_new=not context.params["show_unknown"] and _WITH_OLD_FINDINGS.isdisjoint(formats),
        may_skip_environments=_WITH_ALL_PRODUCTIONS.isdisjoint(formats),
    )
    gate = GateRequest(request, options)
    if request.technologies or settings.configurations.of_run().paths("technologies"):
        return context.with_resource(with_base_technologies(gate))
    return gate


def _without_comparison(request: Request, settings: RunSettings) -> Request:
    """Return the request for only the head revision of `--new-since`."""
    if request.revision is None:
        return request
    return replace(request, side=NO_COMPARISON, configurations=settings.without_revision, imports=Imports())


def _configured_formats(settings: RunSettings, outputs: tuple[Output, ...]) -> dict[str, str]:
    """Return the format of each report file that the configuration names; empty if `--output` is given."""
    if settings.given("outputs") is not None:
        return {}
    return {output.file: output.format or settings.format for output in outputs}


def _changed_values(gate: GateRequest, report: Report) -> FlowAndCostChanges:
    assert report.since is not None
    changes = flow_and_cost_changes(gate.head, report.since)
    if gate.deployment_files is None or not gate.touches_deployment_files:
        return changes
    of_files = flow_and_cost_changes(gate.deployment_files().head, report.since)
    return replace(changes, flows=(*changes.flows, *of_files.flows), costs=(*changes.costs, *of_files.costs))


def _fixable_errors(request: Request, report: Report) -> int:
    """Return how many errors `--fix` would correct, or 0 unless the run checked manifest files as written."""
    is_as_written = request.stdin is None and request.stand_in is None and not report.assumptions
    if not is_as_written or not any(finding.code in MANIFEST_ERRORS for finding in report.findings):
        return 0
    return fixable_errors(request)


def _compare(gate: GateRequest, shows_only_verdict: bool) -> Report:
    return (report_of_unrelated_change(gate) if shows_only_verdict else None) or run_gate(gate)


@contextmanager
def _explaining_no_manifest() -> Iterator[None]:
    try:
        yield
    except NoManifestError as error:
        raise without_manifest(error) from error


def _with_skipped_siblings(report: Report, request: Request) -> Report:
    """Return the report of an audit of part of a repository, with the linked manifests that it didn't read."""
    reads_manifests = request.stand_in is None and request.stdin is None
    if request.workspace or not reads_manifests:
        return report
    if all(os.path.exists(os.path.join(place, ".git")) for place in request.places):
        return report
    return with_skipped_siblings(report, request)


def _suggest_from_option(report: Report, request: Request) -> None:
    """Print how to read a path with `--from`, if it is another tool's file and was read as a manifest."""
    # A schema error (MAN002) at the top level suggests that the file isn't a manifest at all.
    if any(finding.code == "MAN002" and not route_below(finding.path, 1) for finding in report.findings):
        for path in request.paths:
            if source := source_of(Path(path)):
                to_stderr(f"{path} is not a manifest. Try `archlint check --from {source} {shell_words(path)}`")


def _show_settings_or_files(request: Request, settings: RunSettings, show_settings: bool) -> int:
    request, _ = own_manifests(request)
    names = names_of(request)
    if not show_settings:
        to_stdout("".join(f"{visible(name)}\n" for name in names))
        return exit_codes.CLEAN
    is_json = settings.given("format") == "json"
    write = settings_as_json if is_json else settings_as_text
    registry = load_registry(rules=request.rules, source=request.revision or request.tree, deferred=True)
    text = write(settings.shown(), settings_rows(names, settings_finder(request, registry)))
    to_stdout(text, "utf-8" if is_json else None)
    return exit_codes.CLEAN


def _show_accepted(request: Request, settings: RunSettings, color: str) -> int:
    """Print the accepted risks, and any manifest errors or failed checks that make the list incomplete."""
    with progress("checking"), _explaining_no_manifest():
        report = run(replace(request, lists_accepted=True, tries_fixes=False))
    options = options_for_terminal(color, RenderOptions(quiet=True))
    if settings.given("format") == "json":
        to_stdout(register_as_json(report), "utf-8")
    else:
        to_stdout(register_as_text(report, options.columns))
    errors = replace(report, findings=tuple(found for found in report.findings if found.code in MANIFEST_ERRORS))
    if errors.findings or errors.faults:
        to_stderr(render(errors, "concise", options).rstrip())
        return exit_codes.exit_code(errors, "error")
    return exit_codes.CLEAN


def _reject_clashing(outputs: tuple[Output, ...]) -> None:
    """Raise UsageError if `--output` names a file twice, or several files without a format."""
    files = [os.path.realpath(output.file) for output in outputs]
    if len(set(files)) < len(files):
        raise UsageError("--output was given the same file twice")
    if sum(output.format is None for output in outputs) > 1:
        raise UsageError("--output takes one FILE; pass any others as FORMAT=FILE")


def _first_notes(notes: Sequence[Note]) -> Sequence[str]:
    """Return the notes on the setup, the first two others and a count of the rest, with those on one line last."""
    # A repository has many notes, and people came for the findings.
    others = sorted((note for note in notes if note.kind != SETUP), key=lambda note: note.is_on_whole_line)
    shown = [note.text for note in (*(note for note in notes if note.kind == SETUP), *others[:_MAX_NOTES])]
    if hidden_count := len(notes) - len(shown):
        shown.append(f"{counted(hidden_count, 'more note')} (`--format full` lists all)")
    return shown


def _notes_to_show(report: Report, format: str) -> Sequence[str]:
    """Return the notes to print: for a change only the new ones, and in `text` only the first few that matter."""
    notes = report.note_records if format == "full" else report.new_notes
    # Without a workload or a verdict, an importer's notes may be all that says why.
    if format == "text" and report.since is None and report.summary.has_workload and not report.summary.no_verdict:
        notes = tuple(note for note in notes if not note.is_detail)
    if format != "full" and not _may_need_ignore(report):
        notes = tuple(note for note in notes if not (note.is_detail and note.kind == SETUP))
    if format == "text" and report.inventory is not None:
        return _first_notes(notes)
    return [note.text for note in notes]


def _may_need_ignore(report: Report) -> bool:
    """Return whether the report has a warning or an error, or an ignore or a waiver that doesn't count."""
    has_refusal = (row.is_refusal for finding in report.unsuppressed for row in finding.evidence)
    return bool(report.summary.error or report.summary.warning) or any(has_refusal)


def _write_reports(
    report: Report, format: str, outputs: tuple[Output, ...], file_options: RenderOptions, color: str
) -> None:
    """Write the report to each output file and to standard output, and its notes and faults to standard error."""
    if file_options.quiet:
        report = replace(report, note_records=tuple(note for note in report.note_records if note.kind != OLD_DATA))
    show_notes(_notes_to_show(report, format))
    for output in outputs:
        if output.file != STANDARD_OUTPUT:
            to_file(output.file, render(report, output.format or format, file_options))
    stdout_output = next((output for output in outputs if output.file == STANDARD_OUTPUT), None)
    # A plain `--output FILE` replaces standard output, whereas `FORMAT=FILE` only adds a report.
    on_stdout = stdout_output is not None or all(output.format is not None for output in outputs)
    format = format if stdout_output is None else stdout_output.format or format
    # Unchecked files and notes on cited code go to standard error, unless a full text report shows them.
    has_change_notes = report.not_judged or (report.since and report.since.code_notes)
    if has_change_notes and (file_options.quiet or not on_stdout or format not in TEXT_FORMATS):
        code_lines = change_note_lines(report, lists_all=format not in ("text", "markdown"))
        to_stderr("\n".join(map(visible, (*code_lines, *unchecked_file_lines(report)))))
    if on_stdout and format in TEXT_FORMATS:
        to_stdout(render(report, format, options_for_terminal(color, file_options)))
        return
    if on_stdout:
        to_stdout(render(report, format, file_options), "utf-8")
    if report.faults:
        for fault in report.faults:
            to_stderr(fault_line(fault))
