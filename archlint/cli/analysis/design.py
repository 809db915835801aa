"""`archlint design`."""

from __future__ import annotations

import datetime
from pathlib import Path

import click

from archlint.cli.output import to_stdout
from archlint.cli.parameters import date_of, format_option, output_option
from archlint.cli.queries import prices_option
from archlint.engine import exit_codes
from archlint.files.boundary import reject_link_out
from archlint.files.errors import UsageError
from archlint.files.shell import shell_words
lazy from archlint.cli.overwrite_guard.marks import marked
lazy from archlint.cli.overwrite_guard.own_files import write_manifest
lazy from archlint.cli.settings import nearest, prices_of, technologies_of
lazy from archlint.design.requirements import Requirements, requirements_of
lazy from archlint.design.result import design
lazy from archlint.engine.request import Request
lazy from archlint.report.analysis.design_text import commented_manifest, design_text, manifest_with_conditions
lazy from archlint.report.analysis.encoding import as_json


@click.command("design")
@click.argument("requirements", type=click.Path(exists=True, dir_okay=False))
@output_option("Write the manifest to FILE, and the reasoning to standard output.")
@click.option("--alternatives", type=click.IntRange(0, 20), default=0, metavar="N", help="Show N alternative designs.")
@format_option("manifest", "text", "json")
@prices_option
@click.option(
    "--today", type=date_of, metavar="DATE", envvar="ARCHLINT_TODAY", show_envvar=True,
    help="Override today's date, for example 2026-11-15.",
)  # fmt: skip
def command(
    requirements: str,
    output: str | None,
    force: bool,
    alternatives: int,
    format: str,
    prices: tuple[str, ...],
    today: datetime.date | None,
) -> int:
    """Design a system from REQUIREMENTS, a YAML file that can be as short as `peak: 50/s`.

    Writes a manifest that you can check, price and edit, with the reasoning in comments. `--format text` shows only
    the reasoning. If no candidate design meets every requirement, it lists the smallest set of conflicting
    requirements and exits with 1.
    """
    stated_requirements = _read_requirements(requirements)
    configuration = nearest()
    request = Request(
        today or datetime.date.today(),
        technologies=technologies_of(configuration),
        prices=tuple(map(Path, prices)) or prices_of(configuration),
    )
    answer = design(stated_requirements, request, alternatives)
    if output is not None and answer.manifest:
        inputs = [requirements, *map(str, request.prices), *(file.path for file in configuration.files)]
        write_manifest(output, manifest_with_conditions(answer), "design", inputs, force)
    if format == "json":
        to_stdout(as_json("design", answer), "utf-8")
    elif format == "manifest" and output is None and answer.manifest:
        to_stdout(marked(commented_manifest(answer), "design"))
    else:
        closing_line = ""
        if output is not None and answer.manifest:
            closing_line = f"wrote {output}; next: archlint check {shell_words(output)}\n"
        to_stdout(design_text(answer) + closing_line)
    return exit_codes.CLEAN if answer.manifest else exit_codes.FINDINGS


def _read_requirements(file: str) -> Requirements:
    """Return the requirements in a file. Raises UsageError with a line for each mistake."""
    reject_link_out(file)
    requirements, document = requirements_of(Path(file).read_bytes(), file)
    if requirements is not None:
        return requirements
    lines = [
        f"{file}:{problem.place.line}:{problem.place.column}: {problem.message}"
        if problem.place
        else f"{file}: {problem.message}"
        for problem in document.problems
    ]
    raise UsageError("\n       ".join(lines))
