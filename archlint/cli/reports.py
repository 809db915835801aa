"""Commands whose `--output` is a report: the file is absent until this run has written it whole.

Somebody may have committed a report. After a run that fails, a pipeline must not take it for the new one.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence

import click

from archlint.cli.output import delete_old_report, options_for_terminal, to_file, to_stdout
from archlint.cli.parameters import STANDARD_OUTPUT, Output, output_of, parse_output_file
from archlint.report import RenderOptions
lazy from archlint.cli.overwrite_guard.inputs import is_input, reject_inputs
lazy from archlint.cli.overwrite_guard.old_reports import reject_other_file
lazy from archlint.report.analysis.encoding import as_json


class ReportingCommand(click.Command):
    """A command that first deletes its old report files, even if the rest of the command line is invalid."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Parse the arguments, and delete the old report files that they name, also if parsing fails."""
        original_args = list(args)
        try:
            rest = super().parse_args(ctx, args)
        except click.UsageError:
            self._delete_named_reports(original_args)
            raise
        if not (ctx.params.get("show_settings") or ctx.params.get("show_files")):
            delete_old(report_files(ctx.params.get("outputs") or ctx.params.get("output")), ctx)
        return rest

    def _delete_named_reports(self, arguments: list[str]) -> None:
        """Delete the report files that the arguments name, even if the arguments are otherwise wrong."""
        lenient = click.Context(self, resilient_parsing=True, ignore_unknown_options=True, allow_extra_args=True)
        options, _, _ = self.make_parser(lenient).parse_args(arguments)
        outputs = options.get("outputs") or options.get("output")
        try:
            if isinstance(outputs, list):
                files = report_files(map(output_of, outputs))
            else:
                files = report_files(parse_output_file(lenient, None, outputs) if isinstance(outputs, str) else None)
        except click.BadParameter:
            return
        for file in files:
            if not is_input(file, options):
                delete_old_report(file)


def put(text: str, output: str | None, *, json: bool = False) -> None:
    """Write a report to the file of --output, or to standard output."""
    if output is not None:
        reject_inputs([output], click.get_current_context())
        to_file(output, text)
    else:
        to_stdout(text, "utf-8" if json else None)


def put_answer[T](context: click.Context, kind: str, answer: T, as_text: Callable[[T, RenderOptions], str]) -> None:
    """Write the result of an analysis command as JSON, or as text with the same colour and width rules as `check`."""
    output = context.params["output"]
    color = context.params["color"]
    if context.params["format"] == "json":
        put(as_json(kind, answer), output, json=True)
    elif output is None:
        put(as_text(answer, options_for_terminal(color)), None)
    else:
        put(as_text(answer, RenderOptions(color=color == "always")), output)


def delete_old(files: Sequence[str], context: click.Context, configured: Mapping[str, str] | None = None) -> None:
    """Delete the old report files.

    Raises UsageError, and deletes none, if the run reads one of them, or a configured one is not a report. `configured`
    has the format of each file that a configuration names.
    """
    if files:
        reject_inputs(files, context)
        for file in files:
            if configured and file in configured:
                reject_other_file(file, configured[file])
    for file in files:
        delete_old_report(file)


def report_files(outputs: Iterable[Output] | str | None) -> list[str]:
    """Return the files that the values of `--output` name, without standard output."""
    if outputs is None or isinstance(outputs, str):
        return [outputs] if outputs else []
    return [output.file for output in outputs if output.file != STANDARD_OUTPUT]
