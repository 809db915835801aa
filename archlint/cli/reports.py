"""Writes the file of `--output`.

A findings report of `check` or `gate` is absent until this run has written it whole: somebody may have committed one,
and after a run that fails, a pipeline must not take it for the new one. Other commands use `put`, which leaves the old
file until the new one is ready, and keeps a user's file.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence

import click

from archlint.cli.output import delete_old_report, options_for_terminal, to_stdout
from archlint.cli.parameters import STANDARD_OUTPUT, Output, output_of
from archlint.report import RenderOptions
lazy from archlint.cli.overwrite_guard.inputs import is_input, reject_inputs
lazy from archlint.cli.overwrite_guard.old_reports import reject_other_file
lazy from archlint.cli.overwrite_guard.own_files import reject_user_file, write_answer
lazy from archlint.report.analysis.encoding import as_json

_UTF8_FORMATS = ("json", "json-schema", "yaml")
"""The formats that don't use the terminal's encoding on standard output."""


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
            delete_old(report_files(ctx.params["outputs"]), ctx)
        return rest

    def _delete_named_reports(self, arguments: list[str]) -> None:
        """Delete the report files that the arguments name, even if the arguments are otherwise wrong."""
        lenient = click.Context(self, resilient_parsing=True, ignore_unknown_options=True, allow_extra_args=True)
        options, _, _ = self.make_parser(lenient).parse_args(arguments)
        outputs = options.get("outputs")
        try:
            files = report_files(map(output_of, outputs if isinstance(outputs, list) else ()))
        except click.BadParameter:
            return
        for file in files:
            if not is_input(file, options):
                delete_old_report(file)


def put(text: str, output: str | None, format: str | None = None) -> None:
    """Write a command's result to the file of --output, or to standard output. `format` defaults to that of --format.

    Raises UsageError for an input of the run, and without --force for a file that a user wrote or edited.
    """
    context = click.get_current_context()
    text_format = format or context.params["format"]
    if output is None:
        to_stdout(text, "utf-8" if text_format in _UTF8_FORMATS else None)
    else:
        reject_inputs([output], context)
        write_answer(output, text, _command_name(context), text_format, context.params["force"])


def reject_output(output: str | None, text: str = "") -> None:
    """Raise UsageError if `put` would. A command calls this before it changes any other file."""
    if output is None:
        return
    context = click.get_current_context()
    reject_inputs([output], context)
    if not context.params["force"]:
        reject_user_file(output, text, _command_name(context))


def _command_name(context: click.Context) -> str:
    """Return the name of the top-level command, such as `baseline` for `baseline check`."""
    return context.find_root().invoked_subcommand or str(context.command.name)


def put_answer[T](context: click.Context, kind: str, answer: T, as_text: Callable[[T, RenderOptions], str]) -> None:
    """Write the result of an analysis command as JSON, or as text with the same colour and width rules as `check`."""
    output = context.params["output"]
    color = context.params["color"]
    if context.params["format"] == "json":
        put(as_json(kind, answer), output)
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


def report_files(outputs: Iterable[Output]) -> list[str]:
    """Return the files that the values of `--output` name, without standard output."""
    return [output.file for output in outputs if output.file != STANDARD_OUTPUT]
