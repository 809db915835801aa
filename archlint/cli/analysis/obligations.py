"""`archlint obligations`."""

from __future__ import annotations

import os
import sys
from typing import Any

import click

from archlint.cli.output import show_notes, to_stderr, to_stdout, use_color
from archlint.cli.parameters import STANDARD_OUTPUT, format_option
from archlint.cli.queries import answer_exit_code, gate_options, open_workspace, query_options
from archlint.cli.reports import put, reject_output
from archlint.engine import exit_codes
from archlint.files.errors import UsageError
lazy from archlint.cli.analysis.experiments import record, write
lazy from archlint.plugin import Severity
lazy from archlint.queries.obligations.answer import rows
lazy from archlint.queries.obligations.claims import all_claims
lazy from archlint.queries.obligations.failing import left_out_note, split_failing
lazy from archlint.queries.obligations.guarantees import guarantees
lazy from archlint.queries.obligations.history import with_changes
lazy from archlint.report.pages.guarantees import as_text as hops_as_text
lazy from archlint.report.pages.obligations import as_json, as_text

LEVELS = {"failed": "error", "stale": "warning", "never": "info"}
"""The severity of each state that --fail-on names."""


@click.command("obligations")
@query_options
@gate_options(
    "`failed` (or `error`): a test failed. `stale` (or `warning`): also if the last test is too old. "
    "`never` (or `info`): also if something was never tested.",
    click.Choice((*LEVELS, *LEVELS.values())),
)
@click.option("--guarantees", "by_hop", is_flag=True, help="Show whether each required guarantee holds.")
@click.option("--write", "folder", metavar="DIR", help="Write Chaos Toolkit and k6 experiments to DIR.")
@click.option(
    "--record", "results", multiple=True, metavar="FILE",
    help="Read test dates from a Chaos Toolkit journal or a k6 summary (repeatable).",
)  # fmt: skip
@click.option("--apply", "is_applied", is_flag=True, help="With --record, write the dates to the manifests.")
@format_option("text", "json")
@click.pass_context
def command(
    context: click.Context,
    /,
    fail_on: str | None,
    by_hop: bool,
    folder: str | None,
    results: tuple[str, ...],
    is_applied: bool,
    force: bool,
    format: str,
    **given: Any,
) -> int:
    """List what needs testing, such as failovers and restores, and which tests failed or are out of date.

    An obligation is a claim in the manifest that only a test can prove. Each comes with an experiment, pass criteria
    and an effort estimate. Record the test date as `proven` if it passed, or as `failed` if it didn't.

    Here `--fail-on never` means "fail on anything never tested", not "never fail" as in other commands. It is the
    strictest level. To report without failing, omit --fail-on or add --exit-zero.
    """
    _reject_wrong_options(folder, results, is_applied, fail_on)
    output = given["output"]
    if is_applied or folder is not None:
        reject_output(output)
    prints_report = by_hop or output is not None or format == "json" or (folder is None and not results)
    # Keep status messages off standard output when the report goes there.
    print_status = to_stderr if prints_report and output is None else to_stdout
    if results:
        record(results, is_applied, context, print_status)
        if not (prints_report or folder or fail_on):
            return exit_codes.CLEAN
    workspace = open_workspace(context)
    today = workspace.analyses.today
    possible, failing = split_failing(all_claims(workspace.analyses), workspace.analyses)
    answer = rows(with_changes(possible), today)
    show_notes([left_out_note(failing)] if failing else [])
    if folder is not None:
        print_status(write(folder, answer, workspace, force))
    if format == "json":
        put(as_json(answer, today, workspace.assumptions, guarantees(workspace.analyses)), output)
    elif prints_report:
        color = output is None and use_color(given["color"], sys.stdout, os.environ)
        required = guarantees(workspace.analyses)
        put(
            hops_as_text(required, color=color) if by_hop else as_text(answer, today, guarantees=required, color=color),
            output,
        )
    levels = [LEVELS[row.state.value] for row in answer if row.state.value in LEVELS]
    worst = max((Severity[level.upper()] for level in levels), default=None)
    return answer_exit_code(context, workspace.mistakes, worst, level=LEVELS.get(fail_on or ""))


def _reject_wrong_options(folder: str | None, results: tuple[str, ...], is_applied: bool, fail_on: str | None) -> None:
    if folder in ("", STANDARD_OUTPUT):
        raise UsageError("--write requires a folder, because it writes one file per experiment")
    if is_applied and not results:
        raise UsageError("--apply requires --record FILE")
    if results and fail_on and not is_applied:
        raise UsageError("--fail-on with --record requires --apply, because it checks the updated manifest")
