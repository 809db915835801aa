"""Options and steps shared by the commands that read the files of other tools."""

from __future__ import annotations

import datetime
import os
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import click
from msgspec.structs import replace

from archlint.cli.output import to_stderr
from archlint.engine import exit_codes
from archlint.files.errors import NoManifestError, UsageError
from archlint.files.paths import with_slashes
from archlint.files.tree import DISK, Tree
from archlint.report.style import visible
lazy from archlint.cli.hints import hints
lazy from archlint.cli.settings import configurations_for
lazy from archlint.editing.questions import Question, ask, check_draft, first_questions, with_gaps_accepted
lazy from archlint.engine.configuration.search import Configurations
lazy from archlint.engine.findings.results import Report
lazy from archlint.engine.live.choice import configured_choice
lazy from archlint.engine.request import FromFiles, Request, with_files
lazy from archlint.files.boundary import reject_link_out
lazy from archlint.files.revision import Revision
lazy from archlint.importers import PROMETHEUS
lazy from archlint.importers.importing import Imported, SourceRequest
lazy from archlint.importers.selection.record import Choice
lazy from archlint.manifest.units import UnitError, parse_fraction
lazy from archlint.queries.drafted import ignored_in_files
lazy from archlint.report.inventory import full_lines, what_was_not_read

STANDARD_INPUT = "-"

from_option = click.option(
    "--from", "source", metavar="SOURCE",
    help="Read deployment files instead of a manifest. SOURCE is auto, or a type such as helm or compose.",
)  # fmt: skip
with_option = click.option(
    "--with", "further", multiple=True, metavar="SOURCE=PATH", help="Also read files of another type (repeatable)."
)


objective_option = click.option(
    "--objective", callback=lambda _context, _option, text: _parse_objective(text), metavar="PERCENT",
    help="Availability SLO for each imported entry point, such as 99.9%.",
)  # fmt: skip


_CHOICES = (
    click.option("--env", metavar="NAME", help="Environment to read (default: production)."),
    click.option("--values", multiple=True, metavar="FILE", type=click.Path(exists=True, dir_okay=False),
                 help="Helm values file (repeatable)."),
    click.option("--var-file", multiple=True, metavar="FILE", type=click.Path(exists=True, dir_okay=False),
                 help="Terraform or Cloud Foundry variables file (repeatable)."),
    click.option("--charts", multiple=True, metavar="FOLDER", type=click.Path(exists=True),
                 help="Remote charts downloaded with `helm pull` (repeatable)."),
)  # fmt: skip
_CHOICES_OF_FILES = ("values", "var_file", "charts")
CHOICES = ("env", *_CHOICES_OF_FILES)
"""The parameters of `choice_options`."""


def choice_options[F: Callable[..., Any]](function: F) -> F:
    """Add --env, --values, --var-file and --charts to a command."""
    for option in reversed(_CHOICES):
        function = option(function)
    return function


def chosen_for(paths: Sequence[str], revision: Revision | None = None, configured_in: str | None = None) -> Choice:
    """Return which environment, values and charts to import: the command's options over the configuration.

    With a revision, this uses the configuration that applies to the change. It is that of the absolute folder
    `configured_in`, or else of the current one.
    """
    options = click.get_current_context().params
    environment = _chosen_environment()
    for path in (*options["values"], *options["var_file"], *options["charts"]):
        reject_link_out(path)
    places = [path for path in paths if path != STANDARD_INPUT and os.path.exists(path)] or ["."]
    choice = configured_choice(configurations_for(options, places, revision).of_folder(configured_in or os.getcwd()))
    return replace(
        choice,
        environment=environment or choice.environment,
        further_environments=() if environment else choice.further_environments,
        values=options["values"],
        var_files=options["var_file"],
        charts=options["charts"],
    )


def _chosen_environment() -> str | None:
    """Return the name that --env gives, or None. Raises UsageError for a list."""
    name: str | None = click.get_current_context().params["env"]
    if name and "," in name:
        raise UsageError(
            '--env takes one name; run once per environment, or set `env = ["a", "b"]` in the configuration'
        )
    return with_slashes(name) if name else None


def _parse_objective(text: str | None) -> str | None:
    """Return --objective as a manifest writes it, with `%`. Raises UsageError unless it is below 100%."""
    if text is None:
        return None
    percentage = text if text.endswith("%") else f"{text}%"
    try:
        if parse_fraction(percentage) < 1:
            return percentage
    except UnitError:
        pass
    raise UsageError(f"--objective {text}: expected a percentage below 100%, such as 99.9%")


def without_manifest(error: NoManifestError) -> click.exceptions.Exit:
    """Print that there is no manifest and which commands to try, and return the exit for wrong usage."""
    to_stderr("\n".join([*error.lines, *hints(Path(error.places[0]))]))
    return click.exceptions.Exit(exit_codes.USAGE)


def objective_for(objective: str | None, source: str | None) -> str | None:
    """Return the objective unchanged. Raises UsageError if an option that needs --from is given without it."""
    if objective is not None and source is None:
        raise UsageError("--objective requires --from; in a manifest, set `slo` on each flow instead")
    options = click.get_current_context().params
    if source is None and (name := next((name for name in _CHOICES_OF_FILES if options[name]), None)):
        raise UsageError(f"--{name.replace('_', '-')} requires --from; in a live manifest, set it under `from`")
    return objective


def requested_sources(source: str | None, paths: tuple[str, ...], further: tuple[str, ...]) -> list[SourceRequest]:
    """Return the sources of a command line: the first with its paths, and each `--with SOURCE=PATH`."""
    if source is None:
        raise UsageError("--with requires --from SOURCE")
    sources = [SourceRequest(source, paths)]
    for text in further:
        name, equals, path = text.partition("=")
        if not equals or not path or "://" in name:
            raise UsageError(
                f"--with {'URL' if '://' in text else text}: expected SOURCE=PATH, such as backstage=catalog-info.yaml"
            )
        sources.append(SourceRequest(name, (path,)))
    if any("://" in path for requested in sources if requested.source != PROMETHEUS for path in requested.paths):
        raise UsageError("only the prometheus source accepts a URL; the others read files")
    return sources


def print_import_notes(imported: Imported) -> None:
    """Print the remarks and the inventory of an import to standard error."""
    for remark in imported.shown_remarks:
        to_stderr(visible(str(remark)))
    if not imported.components:
        to_stderr("note: no components found in the input files")
    print_inventory(imported)


def print_inventory(imported: Imported) -> None:
    """Print which environment was read, and what was not read, to standard error."""
    if imported.inventory:
        for line in what_was_not_read(imported.inventory):
            to_stderr(line)


def drafted_text(imported: Imported) -> str:
    """Return the text of a draft, with the most useful questions in its heading."""
    inventory = full_lines(imported.inventory) if imported.inventory else []
    if not imported.components:
        return imported.text((), inventory)
    bare_text = imported.text()
    report = check_draft(bare_text, "draft", datetime.date(2000, 1, 1))
    return with_gaps_accepted(
        imported.text(first_questions(report), inventory),
        bare_text,
        report,
        imported.configured,
        ignored_in_files(imported, report.today),
    )


def questions_about(imported: Imported) -> tuple[Question, ...]:
    """Return the questions about the fields that a draft does not set."""
    return ask(imported.text(), "draft", datetime.date(2000, 1, 1)) if imported.components else ()


def with_sources(
    request: Request,
    source: str | None,
    further: tuple[str, ...],
    objective: str | None,
    configured_in: str | None = None,
) -> Request:
    """Return the request changed to read the files that --from and --with name, instead of manifests.

    Without them, --env chooses what live manifests read.
    """
    if source is None and not further:
        return with_environment(request)
    if request.workspace:
        raise UsageError("--workspace only applies to manifests and can't be used with --from")
    if request.other_paths:
        raise UsageError("--others requires a manifest that names your system; create one with `archlint init --live`")
    sources = requested_sources(source, request.paths or (".",), further)
    choice = chosen_for(request.paths, request.revision, configured_in)
    return with_files(request, FromFiles(tuple(sources), objective, choice))


def with_environment(request: Request) -> Request:
    """Return the request in which live manifests read the environment of --env."""
    return replace(request, environment=_chosen_environment())


def print_source_errors(report: Report) -> None:
    """Print the deployment files that could not be read to standard error."""
    for error in report.source_errors:
        to_stderr(visible(error))


def print_gaps(report: Report) -> None:
    """Print the files that the analysis couldn't read. Raises UsageError if a whole system is missing."""
    print_source_errors(report)
    if report.inventory is not None and (report.gaps or report.inventory.of("unread")):
        for line in what_was_not_read(report.inventory):
            to_stderr(line)
    if report.gaps:
        raise UsageError(f"can't analyse the system: {report.gaps[0]}")


def live_request(manifest: str, tree: Tree = DISK) -> Request:
    """Return the request that joins one manifest with its deployment files, for `drift` and `import --into`."""
    configurations = Configurations(os.environ.get("ARCHLINT_CONFIG"), places=[manifest], files=tree)
    exclude = configurations.of_run().exclusion()
    return Request(datetime.date.today(), configurations=configurations, exclude=exclude, tree=tree)
