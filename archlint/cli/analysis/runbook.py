"""`archlint runbook`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import click

from archlint.cli.output import show_notes, to_stdout
from archlint.cli.parameters import format_option
from archlint.cli.queries import manifests_of, open_workspace, query_options, request_of
from archlint.cli.reports import put
from archlint.cli.settings import RunSettings
from archlint.common.phrases import listed_names
from archlint.engine import exit_codes
from archlint.files.errors import UsageError
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.cli.overwrite_guard.own_files import INDEX, GeneratedFolder
lazy from archlint.queries.monitoring.unwatched import unwatched_components, unwatched_objectives
lazy from archlint.queries.runbook.alerts import alert_rules
lazy from archlint.queries.runbook.model import RunbookPage
lazy from archlint.queries.runbook.pages import pages
lazy from archlint.report.pages.runbook import as_json, as_markdown, files
lazy from archlint.system.elements import Client, Topic

MAX_LISTED_NAMES = 8


@click.command("runbook")
@query_options
@click.option("--of", "names", multiple=True, metavar="NAME", help="Show this component's full page (repeatable).")
@format_option("markdown", "json")
@click.pass_context
def command(context: click.Context, /, names: tuple[str, ...], format: str, force: bool, **given: Any) -> int:
    """Write an on-call runbook for each component: impact, diagnosis, safe actions, and what to avoid.

    By default, prints the start of each page. With --output FOLDER, writes a full page per component, an index by log
    message (README.md), and Prometheus alert rules that link to the pages (alerts.yaml). Files that were written or
    edited by hand are only overwritten with --force.
    """
    request = request_of(context)
    workspace = open_workspace(context, request)
    today = workspace.analyses.today
    mapping = RunSettings(context).metrics(workspace.analyses.systems.values())
    answer = pages(workspace.analyses, request, mapping, names)
    _reject_unknown(names, answer, workspace.analyses)
    folder = given["output"]
    if format == "json":
        put(as_json(answer, today), folder)
    elif folder is None:
        put(as_markdown(answer, today, is_whole=bool(names)), None)
    else:
        texts = files(answer, alert_rules(answer, workspace.analyses, mapping), today)
        _write_runbook(GeneratedFolder(folder, "runbook", manifests_of(workspace), force), texts, is_part=bool(names))
        labels = {page.name for page in answer}
        show_notes(
            unwatched_objectives(
                workspace.analyses, mapping, lambda flow: bool(flow.entry and flow.entry.label in labels)
            )
        )
        show_notes(unwatched_components(workspace.analyses, mapping, labels))
    return exit_codes.CLEAN


def _reject_unknown(names: Sequence[str], answer: Sequence[RunbookPage], analyses: Analyses) -> None:
    """Raise UsageError if `--of` names an unknown component, or if there is no page at all."""
    page_names = {name for page in answer for name in (page.name, page.name.rpartition("/")[2])}
    unknown = [name for name in names if name not in page_names]
    if answer and not unknown:
        return
    components = (component for system in analyses.systems.values() for component in system.components.values())
    component_names = sorted({component.name for component in components if not isinstance(component, Client | Topic)})
    if not component_names:
        raise UsageError("the manifest has no components to write a runbook for; add one under `services`")
    shown_names = ", ".join(component_names[:MAX_LISTED_NAMES]) + (
        " ..." if len(component_names) > MAX_LISTED_NAMES else ""
    )
    raise UsageError(f"unknown component {listed_names(unknown)}; expected one of {shown_names}")


def _write_runbook(folder: GeneratedFolder, texts: Mapping[str, str], is_part: bool) -> None:
    """Write the pages, the index and the alerts to the folder, and print a summary."""
    pages = {name: text for name, text in texts.items() if name.endswith(".md") and name != INDEX}
    # An index and alerts for some components must not replace those for all.
    summary_files = [name for name in texts if name not in pages]
    covers_other_pages = is_part and any(folder.named_in(name) - set(texts) for name in summary_files)
    folder.write(pages if covers_other_pages else texts)
    if covers_other_pages:
        show_notes(["the index and alerts also cover other pages, so they weren't updated; omit --of to update them"])
    to_stdout(f"wrote {len(pages)} page{'s' * (len(pages) != 1)} to {folder.path}; start with {folder.index}\n")
