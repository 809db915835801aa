"""Output formats for findings, analysis results, diagrams and pages.

For findings, start at `render` and `FORMATS` below. Each format is rendered from a `Report` alone, and imported on
demand.

- `findings/` has one module per format, and the parts that formats share. With `--new-since`, `gate_text.py` and
  `gate_comment.py` replace its `text.py` and `markdown.py`.
- `analysis/` renders the results of analysis commands as text and JSON, and writes OpenSLO and Prometheus rule files.
- `diagram/` lays out system diagrams and draws them as SVG. It also writes Mermaid and Graphviz.
- `html/` renders a review of systems as a single page that works offline.
- `pages/` renders reference pages and listings, such as those of `explain` and `catalog`, and the output of `runbook`
  and `obligations`.

The modules at the top:

- `verdict.py` decides whether a run passed, and why. `footer.py` writes the end of a report.
- `inventory.py` describes what was and wasn't read, and `accepted_risks.py` writes the register of `--show-accepted`.
- `style.py` has colours and escapes, and `links.py` links findings to a team's own copy of the manual.
- `comment_heading.py` has a Markdown report's heading, for the code that writes it and the code that recognises it.
"""

from __future__ import annotations

from collections.abc import Callable
from importlib import import_module

from msgspec import Struct

from archlint.report.style import without_line_commands
lazy from archlint.engine.findings.results import Report
lazy from archlint.queries.changes import FlowAndCostChanges
lazy from archlint.report.findings.strict_warnings import with_unproven_joined

FORMATS: dict[str, str] = {
    "text": "archlint.report.findings.text",
    "full": "archlint.report.findings.full",
    "concise": "archlint.report.findings.concise",
    "grouped": "archlint.report.findings.grouped",
    "json": "archlint.report.findings.json_report",
    "sarif": "archlint.report.findings.sarif",
    "junit": "archlint.report.findings.junit",
    "github": "archlint.report.findings.github",
    "gitlab": "archlint.report.findings.gitlab",
    "markdown": "archlint.report.findings.markdown",
}
"""The public name of each format and the module whose `render(report, options)` writes it."""

TEXT_FORMATS = ("text", "full", "concise", "grouped")
STATISTICS = "archlint.report.findings.statistics"
_FORMATS_FOR_CHANGES = {
    "text": "archlint.report.findings.gate_text",
    "markdown": "archlint.report.findings.gate_comment",
}
"""With `--new-since`, these formats are organised by edit."""


class RenderOptions(Struct, frozen=True):
    """Options for the output of a report.

    `ascii`: print ASCII only. `columns`: where lines wrap. `fail_on`: the severity that fails the run.
    `value_changes` returns what changed for each flow and system since the base commit, for the formats that show it.
    `quiet`: text formats print only findings and faults. `statistics`: text formats count the findings of each check
    and do not list them. `fixable_errors`: how many errors `--fix` would correct. `objective`: that of `--objective`.
    `fix_arguments`: what `archlint check --fix` needs to find the same manifests.
    """

    show_unknown: bool = False
    color: bool = False
    ascii: bool = False
    columns: int = 100
    fail_on: str = "error"
    statistics: bool = False
    quiet: bool = False
    fixable_errors: int = 0
    value_changes: Callable[[], FlowAndCostChanges] | None = None
    objective: str | None = None
    fix_arguments: tuple[str, ...] = ()


def render(report: Report, format: str, options: RenderOptions) -> str:
    """Return the report in a format. Output that is not empty ends with a newline.

    Raises KeyError for an unknown format.
    """
    modules = FORMATS if report.since is None else FORMATS | _FORMATS_FOR_CHANGES
    module = STATISTICS if options.statistics and format in TEXT_FORMATS else modules[format]
    # Formats for people merge a component's "can't verify" findings into one.
    if module != STATISTICS and format in (*TEXT_FORMATS, "markdown"):
        report = with_unproven_joined(report)
    text: str = import_module(module).render(report, options)
    if format == "github":  # only this format may contain workflow commands for GitHub Actions
        return text
    return without_line_commands(text)
