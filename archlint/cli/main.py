"""The entry of the command line: commands are imported when they are called, errors become exit codes."""

from __future__ import annotations

import errno
import io
import os
import sys
from collections.abc import Sequence
from contextlib import suppress
from importlib import import_module
from typing import NoReturn
lazy from traceback import walk_tb

import click
lazy from click.shell_completion import shell_complete

from archlint.cli.debug_log import debug_log
from archlint.cli.output import discard, is_closed_pipe, to_stderr
from archlint.common.process import exit_at_once, without_garbage_collection
from archlint.engine import exit_codes
from archlint.files.errors import UsageError
from archlint.report.style import visible
from archlint.version import BUILT_IN, VERSION
lazy from archlint.cli.crash import crash_report
lazy from archlint.cli.dependencies import broken_dependency
lazy from archlint.cli.help_groups import COMMAND_GROUPS, write_groups
lazy from archlint.common.phrases import did_you_mean
lazy from archlint.engine.registry.plugins import find_entry_points
lazy from archlint.knowledge.errors import CatalogueError
lazy from archlint.manifest.text.credentials import without_credentials

COMMANDS: dict[str, tuple[str, str]] = {
    "check": ("archlint.cli.check", "Find what will break in a repository or manifest."),
    "gate": ("archlint.cli.gate", "Block a change that adds a risk."),
    "impact": ("archlint.cli.analysis.impact", "Show the blast radius of a failure, and who to call."),
    "slo": ("archlint.cli.analysis.slo", "Show whether SLOs are met, and what causes downtime."),
    "headroom": ("archlint.cli.analysis.headroom", "Show the bottlenecks, and when you will reach them."),
    "cost": ("archlint.cli.analysis.cost", "Show what each component and flow costs."),
    "design": ("archlint.cli.analysis.design", "Design a system from its requirements."),
    "graph": ("archlint.cli.analysis.graph", "Draw the system, with load and findings."),
    "report": ("archlint.cli.analysis.report", "Write an HTML report for an architecture review."),
    "baseline": ("archlint.cli.baseline", "Record existing findings, to report only new or worse ones."),
    "obligations": ("archlint.cli.analysis.obligations", "List what needs testing, and which tests are out of date."),
    "runbook": ("archlint.cli.analysis.runbook", "Write an on-call runbook for each component."),
    "explain": ("archlint.cli.explain", "Explain a check, field, term, recipe, technology or limit."),
    "catalog": ("archlint.cli.catalog", "List all checks, limits, laws or technologies."),
    "plugins": ("archlint.cli.plugins", "List installed plugins."),
    "init": ("archlint.cli.init", "Create a starter manifest."),
    "import": ("archlint.cli.import_", "Generate a manifest from existing files."),
    "export": ("archlint.cli.export", "Export a system as a single manifest for other teams."),
    "drift": ("archlint.cli.drift", "Compare a manifest with deployment files."),
    "lsp": ("archlint.cli.editing.lsp", "Start the language server for editors."),
    "schema": ("archlint.cli.schema", "Print a JSON Schema."),
}
"""Each command with the module that defines it as `command`, and its line in the help."""

COMPLETION = "_ARCHLINT_COMPLETE"
"""The variable that a shell sets when it asks how to complete a line."""
_NO_SPACE = (errno.ENOSPC, errno.EDQUOT, errno.EFBIG)


class LazyGroup(click.Group):
    """Knows its commands by name; `--help` and `--version` import none of them."""

    def list_commands(self, ctx: click.Context) -> list[str]:
        return list(COMMANDS)

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        if cmd_name not in COMMANDS:
            return None
        command: click.Command = import_module(COMMANDS[cmd_name][0]).command
        return command

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        if args and args[0] not in COMMANDS and not args[0].startswith("-"):
            raise click.UsageError(f"unknown command `{args[0]}`{_suggestion(args[0])}", ctx)
        return super().resolve_command(ctx, args)

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        rows = {name: (name, summary) for name, (_, summary) in COMMANDS.items()}
        write_groups(formatter, rows, COMMAND_GROUPS, "Other commands")


def _suggestion(name: str) -> str:
    """Return the end of the message for an unknown command: the closest command, or the list of all."""
    return did_you_mean(name, COMMANDS) or f"; expected one of {', '.join(COMMANDS)}"


def _show_version(context: click.Context, option: click.Parameter, is_requested: bool) -> None:
    """Print the versions of archlint and its plugins, without importing any plugin, and exit."""
    if not is_requested or context.resilient_parsing:
        return
    plugin_labels = dict.fromkeys(entry.label for entry in find_entry_points() if entry.distribution != BUILT_IN)
    for label in (f"archlint {VERSION}", *plugin_labels):
        click.echo(label)
    context.exit()


@click.group(cls=LazyGroup, context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100})
@click.option(
    "--version", is_flag=True, is_eager=True, expose_value=False, callback=_show_version,
    help="Show the versions of archlint and its plugins.",
)  # fmt: skip
def group() -> None:
    """A linter for architecture. Shows what will break in a system, at what threshold, and how to fix it.

    \b
    Get started in a repository:
      archlint init                 create a manifest that describes your system
      archlint check                find its risks
      archlint gate                 block a change that adds a risk
      archlint check --from auto    check your deployment files instead
    """


def main(arguments: Sequence[str]) -> int:
    """Run one command and return its exit code. Every exception becomes a message and an exit code."""
    try:
        with debug_log():
            return _dispatch(arguments)
    except KeyboardInterrupt, click.Abort:
        return exit_codes.INTERRUPTED
    except click.ClickException as error:
        shown = io.StringIO()
        error.show(shown)
        to_stderr(shown.getvalue())
        return exit_codes.USAGE
    except UsageError as error:
        return _report_usage_error(error, arguments)
    except Exception as error:
        # `archlint --help | head`. The same error from any other code is a fault, and must not pass a gate.
        if is_closed_pipe(error) and _is_from_echo(error):
            discard(sys.stdout)
            return exit_codes.CLEAN
        if _is_folder_gone():
            return _usage_error("error: the current folder no longer exists; change to one that does")
        if isinstance(error, OSError) and error.errno in _NO_SPACE:
            return _usage_error(f"error: cannot write the output: {error.strerror}")
        if isinstance(error, CatalogueError):  # files are read on first use, so any command can meet an invalid one
            return _report_usage_error(UsageError(str(error)), arguments)
        if message := broken_dependency(error):
            return _usage_error(visible(f"error: {message}"))
        to_stderr(crash_report(error, arguments))
        return exit_codes.INTERNAL


def _report_usage_error(error: UsageError, arguments: Sequence[str]) -> int:
    return _usage_error(*(visible(_redact_error(line, arguments)) for line in error.lines))


def _redact_error(line: str, arguments: Sequence[str]) -> str:
    """Return an error line without credentials. The path in "error: auth: no such file" isn't a secret's key."""
    labels = {f"error: {argument}: " for argument in arguments}
    return without_credentials(line, is_public=lambda name: line[: name.end()] in labels)


def _usage_error(*lines: str) -> int:
    """Print the lines to standard error, and return the exit code for wrong usage."""
    with suppress(OSError):  # standard error may be on the same full disk
        to_stderr("\n".join(lines))
    return exit_codes.USAGE


def _is_from_echo(error: Exception) -> bool:
    """Return whether the error arose while click printed a text, such as the help."""
    return any(frame.f_code is click.echo.__code__ for frame, _ in walk_tb(error.__traceback__))


def _is_folder_gone() -> bool:
    """Return whether the current folder was deleted, as by a change of branch in another window."""
    try:
        os.getcwd()
    except OSError:
        return True
    return False


def _dispatch(arguments: Sequence[str]) -> int:
    """Run the command or the shell completion that is asked for, and return its exit code."""
    if instruction := os.environ.get(COMPLETION):
        return shell_complete(group, {}, "archlint", COMPLETION, instruction)
    # Not through click's `main`, which turns a broken pipe into exit code 1 before a caller can see it.
    try:
        with group.make_context("archlint", list(arguments)) as context:
            code = group.invoke(context)
    except click.exceptions.Exit as stop:
        return stop.exit_code
    return code if isinstance(code, int) else exit_codes.CLEAN


def _restart_in_utf8_mode() -> None:
    """Restart Python in UTF-8 mode if it encodes file names as ASCII."""
    # UTF-8 mode is the default, but `PYTHONUTF8=0` turns it off. With ASCII, Python cannot open a name with an accent.
    if sys.getfilesystemencoding() == "ascii" and "utf8" not in sys._xoptions:
        with suppress(OSError):
            os.execv(sys.executable, [sys.executable, "-X", "utf8", *sys.orig_argv[1:]])


def run() -> NoReturn:
    """Run the installed `archlint` command, and end the process with its exit code."""
    _restart_in_utf8_mode()
    for name, mode in (("stdin", "r"), ("stdout", "w"), ("stderr", "w")):
        if getattr(sys, name) is None:  # closed, as some schedulers start programs
            setattr(sys, name, open(os.devnull, mode, encoding="utf-8"))  # noqa: SIM115 - for the whole process
    with without_garbage_collection():
        exit_at_once(main(sys.argv[1:]))
