"""The `markdown` format: for a comment on a pull request, or the summary of a step in a pipeline."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from html import escape
from typing import TYPE_CHECKING

from archlint.engine.findings.priority import by_urgency
from archlint.report.closing import all_notes, counted, counts_line, fault_line, outcome, scope_line
from archlint.report.findings.folding import Fold, fold_findings
from archlint.report.findings.not_checked import HEADING, missing_field_lines, not_checked_line
from archlint.report.findings.notes import grounds, reasons
from archlint.report.style import visible

if TYPE_CHECKING:
    from archlint.engine.findings.listed_edits import ListedEdit
    from archlint.engine.findings.results import Report, ReportedFinding, Since
    from archlint.report import RenderOptions

LARGEST_COMMENT = 64_000
LARGEST_TABLE = 24_000
LARGEST_EDITS = 10_000
LARGEST_FLOWS = 4_000
LARGEST_DETAILS = 24_000
LARGEST_UNKNOWN = 6_000
LARGEST_ACCEPTED = 6_000
LARGEST_NOT_JUDGED = 3_000
LARGEST_FIXED = 2_000
"""Characters: a comment on GitHub has room for 65,536."""

_CODE = re.compile("(`[^`]+`)")
_MARKUP = re.compile(r"([\\`*_\[\]~|$#])")
_URL = re.compile(r"(\bhttps?://[\w.~:/?#@!$&*+,;=%-]*[\w/=])")
_MENTION = re.compile(r"@(?=\w)")


def render(report: Report, options: RenderOptions) -> str:
    folds = sorted(fold_findings(report.findings), key=lambda fold: by_urgency(fold.finding))
    notes = [f"Note: {text_of(note)}" for note in all_notes(report)]
    is_change = report.since is not None
    opening = [
        *_heading_blocks(report, options),
        *(f"**{text_of(fault_line(fault))}**" for fault in report.faults),
        *(() if is_change else notes),
        *_table(folds, report),
        *_not_judged_block(report),
        *_change_blocks(report, options),
        *(_cut_notes(notes) if is_change else ()),  # a reviewer came for the change
    ]
    ending = [
        *_not_checked_block(report, options.show_unknown),
        *(f"Assumed: {text_of(assumption)}" for assumption in report.assumptions),
        f"<sub>{escape(scope_line(report))}</sub>",
        f"**{text_of(outcome(report, options.fail_on))}**",
    ]
    room = LARGEST_COMMENT - sum(len(block) + 2 for block in (*opening, *ending))
    return "\n\n".join([*opening, *_details(folds, report, min(room, LARGEST_DETAILS)), *ending]) + "\n"


def _heading_blocks(report: Report, options: RenderOptions) -> Iterator[str]:
    """Yield the heading and, for a change, its verdict and one line on its edits."""
    if report.since is None:
        yield f"### archlint: {counts_line(report.summary)}"
        return
    from archlint.report.findings.changes import headline
    from archlint.report.findings.edits import summary_line

    yield f"### archlint: {text_of(headline(report, report.since))}"
    verdict = f"**{text_of(outcome(report, options.fail_on))}**"
    yield f"{verdict} {text_of(summary_line(report.since.edits))}." if report.since.edits else verdict


def _cut_notes(notes: list[str]) -> list[str]:
    shown = list(_blocks_that_fit(LARGEST_NOT_JUDGED, notes))
    return shown if len(shown) == len(notes) else [*shown, f"And {counted(len(notes) - len(shown), 'more note')}."]


def _not_judged_block(report: Report) -> Iterator[str]:
    """Yield the list of the changed files that were not judged, if there are any."""
    items = [
        f"- {code_of(report.location_of(verdict.file))}: {text_of(verdict.reason)}; {text_of(verdict.advice)}."
        for verdict in report.not_judged
    ]
    if items:
        yield "\n".join(["**Not judged**", "", *_cut_list(LARGEST_NOT_JUDGED, items)])


def _change_blocks(report: Report, options: RenderOptions) -> Iterator[str]:
    """Yield what became of the findings, then the edits, then what these do to costs and flows."""
    if report.since is not None:
        yield from _older_finding_blocks(report, report.since)
        yield from _edit_blocks(report, report.since)
        yield from _figure_blocks(options)


def _edit_blocks(report: Report, since: Since) -> Iterator[str]:
    """Yield the list of edits, the weakenings first, and a collapsed picture of what comes and goes."""
    from archlint.report.findings.change_picture import picture_of
    from archlint.report.findings.changes import deletion_lines
    from archlint.report.findings.edits import by_importance

    if items := [_edit_item(edit, report) for edit in by_importance(since.edits)]:
        yield "\n".join(["**Edits**", "", *_cut_list(LARGEST_EDITS, items)])
    yield from map(text_of, deletion_lines(since))
    picture, left_out = picture_of(since.edits)
    if picture:
        more = [f"The picture leaves out {counted(left_out, 'component')}.", ""] if left_out else []
        lines = ["<details>", "<summary>What comes and goes</summary>", "", "```mermaid", picture, "```", ""]
        yield "\n".join([*lines, *more, "</details>"])


def _edit_item(edit: ListedEdit, report: Report) -> str:
    from archlint.report.findings.edits import label_of, sentence_of

    label = f"**{label_of(edit)}**" if edit.effect else label_of(edit)
    return f"- {label}: {text_of(sentence_of(edit))} ({code_of(f'{report.location_of(edit.file)}:{edit.line}')})"


def _figure_blocks(options: RenderOptions) -> Iterator[str]:
    """Yield the lines on cost, and the table of the flows whose figures change."""
    if options.figures is None:
        return
    from archlint.report.findings.cost_change import cost_lines
    from archlint.report.findings.flow_table import flow_table

    figures = options.figures()
    yield from map(text_of, cost_lines(figures.costs))
    if table := flow_table(figures.flows):
        heads, *rows = (f"| {' | '.join(_escape_bars(text_of(cell)) for cell in row)} |" for row in table)
        yield "\n".join([heads, "|" + " --- |" * len(table[0]), *_blocks_that_fit(LARGEST_FLOWS, rows)])


def _older_finding_blocks(report: Report, since: Since) -> Iterator[str]:
    """Yield what a change accepts, then collapsed lists of what it fixes and reveals."""
    from archlint.report.findings.changes import (
        accepted_by_change,
        accepted_worse,
        revealed_findings,
        unjudged_lines,
        waiver_lines,
    )

    if risks := accepted_by_change(report):
        rows = (f"{_list_item(finding, report)}<br>Reason: {text_of(reason)}" for finding, reason in risks)
        yield "\n".join(["**Accepted in this change**", "", *_cut_list(LARGEST_ACCEPTED, list(rows))])
    if waivers := [f"- {text_of(line)}" for line in waiver_lines(report, since)]:
        yield "\n".join(["**Waivers**", "", *_cut_list(LARGEST_NOT_JUDGED, waivers)])
    if switched_off := [f"- {text_of(sentence)}." for sentence in since.switched_off]:
        yield "\n".join(["**Checked less from now on**", "", *_cut_list(LARGEST_NOT_JUDGED, switched_off)])
    if worse := [_list_item(finding, report) for finding in accepted_worse(since)]:
        yield "\n".join(["**Accepted earlier, and now worse**", "", *_cut_list(LARGEST_FIXED, worse)])
    if unjudged := [f"- {text_of(line)}" for line in unjudged_lines(since)]:
        yield "\n".join(["**No longer judged**", "", *_cut_list(LARGEST_FIXED, unjudged)])
    fixed = [f"- {finding.code} {text_of(finding.full_message)}" for finding in since.fixed]
    older = [f"{_list_item(finding, report)} ({text_of(reason)})" for finding, reason in revealed_findings(since)]
    for items, label in ((fixed, "fixed"), (older, "shown for the first time, but not caused by this change")):
        if items:
            summary = f"<summary>{counted(len(items), 'finding')} {label}</summary>"
            yield "\n".join(["<details>", summary, "", *_cut_list(LARGEST_FIXED, items), "", "</details>"])


def _list_item(finding: ReportedFinding, report: Report) -> str:
    place = code_of(f"{report.location_of(finding.file)}:{finding.place.line}")
    return f"- {finding.severity.label} {finding.selector} at {place}: {text_of(finding.full_message)}"


def _cut_list(budget: int, items: list[str]) -> list[str]:
    """Return the items that fit in `budget` characters, and a last item that counts the others."""
    shown = list(_blocks_that_fit(budget, items))
    return shown if len(shown) == len(items) else [*shown, f"- and {len(items) - len(shown):,} more"]


def _table(folds: list[Fold], report: Report) -> Iterator[str]:
    """Yield the table of findings, and a note if some did not fit."""
    if not folds:
        return
    rows = list(_blocks_that_fit(LARGEST_TABLE, (_table_row(fold, report) for fold in folds)))
    yield "\n".join(["| Severity | Place | Code | Finding |", "| --- | --- | --- | --- |", *rows])
    if len(rows) < len(folds):
        yield f"The table leaves out {counted(len(folds) - len(rows), 'finding')}, none worse than these."


def _table_row(fold: Fold, report: Report) -> str:
    finding = fold.finding
    more = f" ({len(fold.others):,} more with the same cause)" if fold.others else ""
    is_worse = report.since is not None and finding.fingerprint in report.since.worse
    cells = (
        finding.severity.label + (", worse" if is_worse else ""),
        code_of(f"{report.location_of(finding.file)}:{finding.place.line}"),
        f"{finding.code} {finding.name}",
        "<br>".join([text_of(finding.message) + more, *map(text_of, _below_message(finding))]),
    )
    return f"| {' | '.join(_escape_bars(cell) for cell in cells)} |"


def _below_message(finding: ReportedFinding) -> Iterator[str]:
    """Yield the lines below a finding's message: edits, Fix, remarks, assumptions and source."""
    yield from (f"Changed: {edit.text}" for edit in finding.edits)
    if finding.remedy:
        yield f"Fix: {finding.remedy}"
    yield from finding.remarks
    yield from (f"{label.capitalize()}: {text}" for label, text in grounds(finding))


def _details(folds: list[Fold], report: Report, budget: int) -> Iterator[str]:
    """Yield a collapsed section with the figures of the findings that fit in `budget` characters."""
    if folds and budget > 0:
        blocks = _blocks_that_fit(budget, (_detail_block(fold, report) for fold in folds))
        yield "\n\n".join(["<details>\n<summary>Figures</summary>", *blocks, "</details>"])


def _detail_block(fold: Fold, report: Report) -> str:
    """Return a finding's code and message, with its details as a list."""
    finding = fold.finding
    items = (f"- {text_of(label)}: {text}" for label, text in _detail_items(fold, report))
    return "\n".join((f"**{finding.code}** {text_of(finding.message)}", "", *items))


def _detail_items(fold: Fold, report: Report) -> Iterator[tuple[str, str]]:
    """Yield a label and markdown text for each detail of a finding, such as its place and figures."""
    finding = fold.finding
    yield "at", " ".join(code_of(text) for text in (_place(finding, report), finding.path) if text)
    yield from ((label, text_of(text)) for label, text in reasons(finding))
    for other in finding.related:
        where = code_of(f"{report.location_of(other.file)}:{other.place.line}:{other.place.column}")
        yield "related", f"{text_of(other.message)} ({where})"
    if fold.others:
        yield "also", text_of(fold.places)
    if finding.rule:
        yield "rule", code_of(finding.selector)
    if finding.url:
        yield "see", f"<{finding.url}>"


def _place(finding: ReportedFinding, report: Report) -> str:
    """Return the place of a finding as `file:line:column`."""
    return f"{report.location_of(finding.file)}:{finding.place.line}:{finding.place.column}"


def _not_checked_block(report: Report, show_unknown: bool) -> Iterator[str]:
    """Yield what could not be checked: in one line, or with `show_unknown` as a list of missing fields."""
    entries = [f"- {text_of(line)}" for line in missing_field_lines(report)] if show_unknown else []
    if entries:
        yield "\n".join([f"{HEADING}:", "", *_cut_list(LARGEST_UNKNOWN, entries)])
    elif summary := not_checked_line(report):
        yield text_of(summary)


def _blocks_that_fit(budget: int, blocks: Iterable[str]) -> Iterator[str]:
    """Yield the first blocks that together fit in `budget` characters, and always the first."""
    length = 0
    for block in blocks:
        if length and length + len(block) > budget:
            return
        length += len(block)
        yield block


def text_of(text: str) -> str:
    """Return plain text as markdown: text in backticks stays code, and all other markup is escaped."""
    parts = _CODE.split(visible(text))
    return "".join(part if index % 2 else _escape_except_urls(part) for index, part in enumerate(parts))


def code_of(text: str) -> str:
    """Return text as inline code. A backtick would end the code, so it becomes an apostrophe."""
    return f"`{visible(text).replace('`', chr(39))}`"


def _escape_except_urls(text: str) -> str:
    parts = _URL.split(text)
    return "".join(_autolink(part) if index % 2 else _escape_markup(part) for index, part in enumerate(parts))


def _autolink(url: str) -> str:
    """Return a URL, in angle brackets if it has characters that markdown would need escaped."""
    # Hosts turn a bare URL into a link and keep its escapes in the address. In angle brackets it needs none.
    return url if _escape_markup(url) == url else f"<{url}>"


def _escape_markup(text: str) -> str:
    """Escape markdown, HTML and @mentions, so that the text shows as it is and notifies nobody."""
    return _MENTION.sub("@<!-- -->", escape(_MARKUP.sub(r"\\\1", text), quote=False))


def _escape_bars(text: str) -> str:
    """Escape each `|` that is not escaped yet: it would end a table cell, even inside code."""
    return re.sub(r"(?<!\\)\|", r"\\|", text)
