"""The `markdown` format for a change: blocked edits, questions and review items are visible, and the rest is folded."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cached_property

from archlint.common.notes import SETUP
from archlint.common.phrases import as_sentence, counted, listed
from archlint.engine.exit_codes import CLEAN, exit_code
from archlint.plugin import INFO
from archlint.report.comment_heading import NOTHING_TO_REPORT, PASSED
from archlint.report.findings.changed_files import unchecked_file_lines, unused_lines
from archlint.report.findings.comment_change import flow_blocks, picture_blocks
from archlint.report.findings.comment_text import code_of, cut, first_that_fit, size_of, titled_list
from archlint.report.findings.edit_blocks import Block, blocking_edit_count, split_findings
from archlint.report.findings.edits import by_importance, edit_line, needs_review, summary_line, untold_edits
from archlint.report.findings.folding import fold_similar
from archlint.report.findings.gate_summary import (
    NOT_BLOCKING,
    change_counts,
    change_lines,
    code_lines,
    coverage_gaps,
    not_shown_sentences,
    revealed_lines,
)
from archlint.report.findings.markdown import (
    ROOM_FOR_A_LIST,
    ROOM_FOR_A_SHORT_LIST,
    ROOM_FOR_FINDINGS,
    Comment,
    FoldSection,
    fold,
    parts_that_fit,
)
from archlint.report.footer import environment_suffix, other_system_lines, unread_system_lines
from archlint.report.style import visible
lazy from archlint.engine.findings.results import Report, Since
lazy from archlint.queries.changes import FlowAndCostChanges
lazy from archlint.report import RenderOptions
lazy from archlint.report.findings.cost_change import cost_lines, is_large_increase
lazy from archlint.report.findings.edit_fixes import Item
lazy from archlint.report.findings.questions import CHANGE_HEADING, how_to_answer

_ROOM_FOR_CODE = 6_000
_ROOM_FOR_A_BLOCK = 14_000
"""Characters."""
_MORE_CODE = "{:,} more places in the code (`--format concise` lists all)."
_EDITS_IN_ONE_LINE = 3
_DECREASING_FILE_LIMITS = (500, 50, 5)
_REVEALED = "Newly reported, but not blocking"


def render(report: Report, options: RenderOptions) -> str:
    assert report.since is not None
    return "\n\n".join(_ChangeComment(report, options, report.since).blocks()) + "\n"


class _ChangeComment(Comment):
    """The comment on a change. It leaves out what the change does not touch."""

    def __init__(self, report: Report, options: RenderOptions, since: Since) -> None:
        super().__init__(report, options)
        self.since = since
        self.by_edit = split_findings(report, options.fail_on)
        self.has_failed = exit_code(report, options.fail_on) != CLEAN
        untold = untold_edits(since.edits, report, self.by_edit.blocks)
        self.edits_to_review = [edit for edit in untold if needs_review(edit)]
        self.other_edits = [edit for edit in by_importance(since.edits) if edit not in self.edits_to_review]

    def blocks(self) -> list[str]:
        shown = [
            *self.faults(),
            *self._unchecked_files(),
            *self._blocking(),
            *self._questions(),
            *titled_list(self._review_title(), self._review_items(), ROOM_FOR_A_LIST),
            *self._cost_lines(is_large=True),
            *self.notes(self._new_notes()),
            *(self.not_checked() if self.options.show_unknown else ()),
        ]
        if self.verdict.status == PASSED and not shown:
            return self._two_lines()
        start = [self.heading(self._counts()), *self._reason(), *shown]
        title = "Details and other fixes" if self.groups or self.since.documented else "Details"
        return [*start, *self._fold(title, self._parts(), used=size_of(start))]

    def _reason(self) -> list[str]:
        """Return what qualifies the verdict. That warnings fail the run is clear from the blocked edits."""
        reason = as_sentence(self.report.summary.no_verdict or self.verdict.cause)
        if not reason and not self.has_failed:
            reason = self.verdict.remark
        return [self.writer.text(reason)] if reason else []

    def _fold(self, title: str, parts: Sequence[FoldSection], used: int) -> list[str]:
        """Return the collapsed section with the parts that fit, what is missing, and the footer."""
        not_checked = [] if self.options.show_unknown else self.not_checked()
        end = FoldSection("", [*not_checked, self.small(self._footer())])
        return fold(title, [*parts_that_fit(parts, used + size_of(end.blocks)), end])

    def _two_lines(self) -> list[str]:
        """Return the short comment for a passing change with nothing to review: a heading and one expandable line."""
        since = self.since
        footer = self.small(self._footer())
        parts = self._parts()
        if not parts:
            # `archlint.cli.comment` writes no comment with this heading.
            line = "No files changed." if since.is_same else "No new findings."
            return [self.heading(NOTHING_TO_REPORT), f"{line} {footer}"]
        heading = self.heading(self._counts())
        has_only_a_few_edits = len(parts) == 1 and 0 < len(self.other_edits) <= _EDITS_IN_ONE_LINE
        if has_only_a_few_edits:
            return [heading, " ".join([*self._other_edit_lines(), footer])]
        title = summary_line(since.edits) or listed([part.name for part in parts])
        return [heading, *self._fold(title, parts, used=0)]

    def _counts(self) -> str:
        """Return text such as `1 blocking edit`, or `2 new findings, 1 fixed`."""
        gaps = coverage_gaps(self.report, self.since)
        if edits := blocking_edit_count(self.report, self.by_edit, self.options.fail_on):
            return ", ".join([edits, *gaps])
        counts = change_counts(self.report, self.since, [group.finding for group in self.groups])
        return self.with_advice(", ".join([*counts, *gaps]) or "no new findings")

    def _blocking(self) -> list[str]:
        """Return the manifest errors and unproven findings, then as many blocked edits as fit."""
        blocks = self.findings.blocks(fold_similar(self.by_edit.without_block), ROOM_FOR_FINDINGS)
        room = max(ROOM_FOR_FINDINGS - size_of(blocks), ROOM_FOR_A_SHORT_LIST)
        blocked = self.by_edit.in_full
        edits = list(first_that_fit(room, map(self._blocked_edit, blocked)))
        if rest := blocked[len(edits) :]:
            edits.append(f"Not shown: {counted(len(rest), 'more edit')} (`--format text` lists all).")
        return [*blocks, *edits]

    def _blocked_edit(self, block: Block) -> str:
        start = self._place_and_label(block)
        title = self.writer.text(block.title)
        heading = f"**{start}** {title}" if block.has_finding_as_title else f"**{start} {title}**"
        rest = "- and {:,} more (`--format text` lists all)"
        return "\n".join([heading, *cut(_ROOM_FOR_A_BLOCK, list(map(self._item, block.items)), rest)])

    def _place_and_label(self, block: Block) -> str:
        return f"{self.writer.place(block.file, block.line)}: {block.label}:"

    def _item(self, item: Item) -> str:
        indent = "  " if item.is_nested else ""
        to_paste = f" {code_of(item.to_paste)}" if item.to_paste else ""
        lines = [f"{indent}- {self.writer.text(item.text)}{to_paste}"]
        if item.snippet:
            lines += (f"{indent}  {line}" for line in ("```", *map(visible, item.snippet), "```"))
        return "\n".join(lines)

    def _review_title(self) -> str:
        if self.has_failed:
            return NOT_BLOCKING
        # "Needs review" is also a verdict, so it would contradict a title that says "passed".
        return "Notable edits" if self.verdict.status == PASSED else "Needs review"

    def _review_items(self) -> list[str]:
        """Return the lines on code and on what a reviewer decides, then the edits that only have advice."""
        text = self.writer.text
        code = cut(_ROOM_FOR_CODE, list(map(text, code_lines(self.report, lists_all=False))), _MORE_CODE)
        notes = change_lines(self.report, self.since, self.by_edit.blocks, self.edits_to_review)
        advice = (f"{self._place_and_label(block)} {text(block.title)}" for block in self.by_edit.in_one_line)
        return [*code, *map(text, notes), *advice]

    def _unchecked_files(self) -> list[str]:
        """Return a paragraph for each reason why files were not checked, with as many names as fit."""
        max_reasons = len(self.report.not_judged)
        for most_files in _DECREASING_FILE_LIMITS:
            lines = [self.writer.text(line) for line in unchecked_file_lines(self.report, max_reasons, most_files)]
            if size_of(lines) <= ROOM_FOR_A_LIST:
                break
        return cut(
            ROOM_FOR_A_LIST,
            lines,
            rest="More files were not checked, for {:,} other reasons (`--format concise` lists all).",
        )

    def _questions(self) -> list[str]:
        questions = self.report.open_questions
        if not questions:
            return []
        items = [self.writer.text(question.with_answer) for question in questions]
        how = self.writer.text(how_to_answer(self.report, questions, self.options))
        return [*titled_list(CHANGE_HEADING, items, ROOM_FOR_A_LIST), how]

    def _new_notes(self) -> list[str]:
        report = self.report
        notes = [note.text for note in report.new_notes if note.kind != SETUP]
        return [*unused_lines(report), *unread_system_lines(report), *notes]

    @cached_property
    def _value_changes(self) -> FlowAndCostChanges | None:
        return self.options.value_changes() if self.options.value_changes else None

    def _cost_lines(self, *, is_large: bool) -> list[str]:
        """Return the lines on the large cost increases, or those on the other changes of cost."""
        if self._value_changes is None:
            return []
        costs = (cost for cost in self._value_changes.costs if is_large_increase(cost) == is_large)
        return [self.writer.text(line) for line in cost_lines(costs)]

    def _parts(self) -> list[FoldSection]:
        """Return the non-empty sections of the collapsed part of the comment."""
        since = self.since
        fixed = [self.writer.text(f"{finding.selector}: {finding.message}.") for finding in since.fixed]
        revealed = list(map(self.writer.text, revealed_lines(since)))
        flows = flow_blocks(self._value_changes.flows) if self._value_changes else []
        edits_title = f"Edits ({summary_line(since.edits)})"
        parts = [
            FoldSection("findings", self._findings_in_full()),
            FoldSection("edits", titled_list(edits_title, self._other_edit_lines(), ROOM_FOR_A_LIST)),
            FoldSection("a diagram", picture_blocks(since)),
            FoldSection(counted(len(fixed), "fixed finding"), titled_list("Fixed", fixed, ROOM_FOR_A_SHORT_LIST)),
            FoldSection(
                counted(len(revealed), "non-blocking finding"), titled_list(_REVEALED, revealed, ROOM_FOR_A_SHORT_LIST)
            ),
            FoldSection("details", [*self._cost_lines(is_large=False), *flows, *self.finding_details()]),
        ]
        return [part for part in parts if part.blocks]

    def _findings_in_full(self) -> list[str]:
        """Return the new findings that the blocks shorten, and the existing risks, each with all its fixes."""
        shown_in_full = set(map(id, self.by_edit.without_block))
        new = (finding for finding in self.report.findings if id(finding) not in shown_in_full)
        documented = (finding for finding in self.since.documented if finding.severity > INFO)
        return self.findings.blocks(
            [*fold_similar(new, self.since.worse), *fold_similar(documented)], ROOM_FOR_FINDINGS
        )

    def _other_edit_lines(self) -> list[str]:
        return [self.writer.text(edit_line(edit)) for edit in self.other_edits]

    def _footer(self) -> str:
        return " ".join(self._footer_sentences())

    def _footer_sentences(self) -> Iterator[str]:
        """Yield what the change was compared with, and what the comment leaves out."""
        report = self.report
        yield f"Compared with {self.since.revision}{environment_suffix(report)}."
        # These hold for every change, so they are no reason to post a comment.
        yield from (f"Note: {note.text}." for note in report.note_records if note.kind == SETUP)
        if self.verdict.status == "incomplete":
            gaps = "Unchecked files" if report.unchecked_files else "Open questions"
            yield f"{gaps} don't block a change unless you pass `--fail-on-not-judged`."
        yield from not_shown_sentences(report, self.since)
        unread = set(unread_system_lines(report))
        yield from (line for line in other_system_lines(report) if line not in unread)
