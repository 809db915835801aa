"""Parameters that several commands share, and how their values are read."""

from __future__ import annotations

import datetime
import os
from collections.abc import Callable
from typing import Any, TypeVar
lazy from glob import glob

import click
from msgspec import Struct

from archlint.files.errors import UsageError
from archlint.report import FORMATS
lazy from archlint.files.discovery import is_manifest
lazy from archlint.manifest.readings import day

COLOR_CHOICES = ("auto", "always", "never")
STANDARD_OUTPUT = "-"
_NO_NAME = "the name is empty; check for an unset shell variable"

F = TypeVar("F", bound=Callable[..., Any])


class Output(Struct, frozen=True):
    """A file to write; `format` is None where it is that of --format."""

    file: str
    format: str | None = None


def output_of(text: str) -> Output:
    """Parse a value of `--output`: `FILE` or `FORMAT=FILE`."""
    format, equals, file = text.partition("=")
    if text in FORMATS:
        raise click.BadParameter(
            f"`{text}` is a format, so use `--format {text}` or `-o {text}=FILE`; "
            f"for a file with that name, use ./{text}"
        )
    if not text:
        raise click.BadParameter(_NO_NAME)
    if not equals or not format.replace("-", "").isalpha():
        return Output(text)
    if format not in FORMATS:
        format_names = ", ".join(FORMATS)
        raise click.BadParameter(
            f"unknown format `{format}` (expected one of {format_names}); for a file with that name, use ./{text}"
        )
    if not file:
        raise click.BadParameter(f"missing file name after `{text}`")
    return Output(file, format)


def _expand_patterns(context: click.Context, parameter: click.Parameter, paths: tuple[str, ...]) -> tuple[str, ...]:
    """Return the paths with glob patterns expanded: those in quotes, or on Windows, which no shell expanded.

    Raises UsageError for a pattern that nothing matches.
    """
    reads_manifests = not context.params.get("source")
    return tuple(match for path in paths for match in expand_pattern(path, reads_manifests))


def expand_pattern(path: str, reads_manifests: bool = True) -> list[str]:
    """Return the paths that a glob matches; for a command that reads manifests, only those and folders, if any."""
    if not _is_pattern(path):
        return [path]
    matches = sorted(glob(path, recursive=True))
    if not matches:
        raise UsageError(f"{path}: no matching file or folder")
    places = [match for match in matches if os.path.isdir(match) or is_manifest(os.path.basename(match))]
    return places if reads_manifests and places else matches


def _is_pattern(path: str) -> bool:
    """Return whether the path has glob characters, and is neither a URL nor an existing file."""
    return any(sign in path for sign in "*?[") and "://" not in path and not os.path.lexists(path)


def paths_argument(**settings: Any) -> Callable[[F], F]:
    """Return the decorator for the PATHS argument, which expands glob patterns."""
    return click.argument("paths", nargs=-1, callback=_expand_patterns, **settings)


def date_of(text: str) -> datetime.date:
    """Parse an option's date, written YYYY-MM-DD. Raises click.BadParameter."""
    try:
        return day(text)
    except ValueError as error:
        raise click.BadParameter(f"expected a date such as 2026-11-15, got `{text}`") from error


def parse_output_file(context: click.Context, option: click.Parameter | None, file: str | None) -> str | None:
    """Return the file that `--output` names, or None for `-`. Reject an empty name and the name of a format."""
    if file == "":
        raise click.BadParameter(_NO_NAME)
    formats = next(
        (getattr(parameter.type, "choices", ()) for parameter in context.command.params if parameter.name == "format"),
        (),
    )
    # `-o json` chooses the format in kubectl and other tools.
    if file in formats:
        raise click.BadParameter(
            f"`{file}` is a format, so use `--format {file}`; for a file with that name, use ./{file}"
        )
    return None if file == STANDARD_OUTPUT else file


def output_option(help_text: str = "Write to FILE instead of standard output.") -> Callable[[F], F]:
    """Return a decorator that adds --output and --force. Write the file with `archlint.cli.reports.put`."""
    output = click.option("--output", "-o", metavar="FILE", callback=parse_output_file, help=help_text)
    force = click.option("--force", is_flag=True, help="Overwrite files even if they were written or edited by hand.")
    return lambda function: output(force(function))


def color_option() -> Callable[[F], F]:
    return click.option(
        "--color",
        type=click.Choice(COLOR_CHOICES),
        default="auto",
        help="When to use colour. `auto` respects NO_COLOR and FORCE_COLOR.",
    )


def format_option(*formats: str) -> Callable[[F], F]:
    return click.option(
        "--format", "format", type=click.Choice(formats), default=formats[0], show_default=True, help="Output format."
    )


def others_option() -> Callable[[F], F]:
    help_text = "Read other teams' systems from PATH without checking them (repeatable)."
    return click.option("--others", multiple=True, metavar="PATH", help=help_text)


def rules_option() -> Callable[[F], F]:
    return click.option("--rules", multiple=True, metavar="FILE", help="Load custom rules from FILE (repeatable).")
