"""The findings of the `markdown` format: each with its Fix and the ignores that accept it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from archlint.common.phrases import counted, listed, with_full_stop
from archlint.engine.findings.grouping import kind_of_fix
from archlint.report.findings.comment_text import Writer, bullets, code_of, cut, first_that_fit, size_of
from archlint.report.findings.fix_choices import CHOOSE_ONE, choices_of, shared_advice
from archlint.report.findings.folding import (
    Fold,
    fold_repeats,
    repeats_of_timeouts,
    same_cause_sentence,
    subjects_by_place,
)
from archlint.report.findings.notes import calculation
lazy from archlint.engine.findings.needed_ignores import NeededIgnore
lazy from archlint.engine.findings.results import RelatedPlace, Report, ReportedFinding

_ROOM_FOR_WHOLE_FINDINGS = 20_000
_ROOM_FOR_CAUSES = 1_000
_ROOM_FOR_PLACES = 2_000
_ROOM_FOR_REPEATS = 3_000
_ROOM_FOR_LINES_TO_IGNORE = 10_000
_ROOM_FOR_IGNORES = 14_000
"""Characters."""


class Findings:
    """Writes the findings of one report. A group of similar findings is shown as one."""

    def __init__(self, report: Report, writer: Writer) -> None:
        self._writer = writer
        self._worse = report.since.worse if report.since else frozenset()

    def blocks(self, groups: Sequence[Fold], room: int) -> list[str]:
        """Return the groups in `room` characters.

        The first groups are shown in full. Further ones get a line each, and the last are counted.
        """
        blocks = list(first_that_fit(min(room, _ROOM_FOR_WHOLE_FINDINGS), map(self._full_block, groups)))
        rest = groups[len(blocks) :]
        if lines := list(first_that_fit(room - size_of(blocks), map(self._line, rest))):
            blocks.append(f"Other findings:\n\n{bullets(lines)}")
        if left_out := len(rest) - len(lines):
            count = counted(left_out, "finding")
            blocks.append(f"{count} not shown, none more severe than these (`--format concise` lists all).")
        return blocks

    def _full_block(self, group: Fold) -> str:
        """Return a finding's title and message, followed by bullets for its cause, fix, repeats and suppression."""
        finding = group.finding
        text = self._writer.text
        items = self._cause_sentences(group)
        if group.others:
            items.append(f"Also at {self._named_places(group.others)}.")
        items += (text(with_full_stop(remark)) for remark in finding.remarks)
        items += (text(f"Assumes: {assumption}.") for assumption in finding.assumptions)
        items += self._fix_items(finding)
        items += (text(f"This finding is {row.name} {row.text}.") for row in finding.evidence if row.is_refusal)
        items += self._repeats(group, with_fixes=True)
        items += self._ways_to_accept(group)
        return f"{self._title(finding)}: {text(with_full_stop(finding.message))}\n{bullets(items)}".rstrip()

    def _fix_items(self, finding: ReportedFinding) -> Iterator[str]:
        """Yield the fix as a list item, with a nested item for each choice if there are several."""
        text = self._writer.text
        choices = [choice.full_text for choice in choices_of(finding)]
        if len(choices) > 1:
            yield "\n  - ".join([CHOOSE_ONE, *map(text, choices)])
        elif choices:
            yield text(f"Fix: {choices[0]}")
        if advice := shared_advice(finding):
            yield text(advice)

    def _line(self, group: Fold) -> str:
        return self.summary(group, *self._cause_sentences(group), *self._ways_to_accept(group))

    def summary(self, group: Fold, *sentences: str) -> str:
        """Return the group and these sentences as one list item, with a nested item for each separate repeat."""
        finding = group.finding
        more = f" (also in {counted(len(group.others), 'other place')})" if group.others else ""
        summary = self._writer.text(with_full_stop((finding.summary or finding.message) + more))
        line = " ".join([f"{self._title(finding)}: {summary}", *sentences])
        return "\n  - ".join([line, *self._repeats(group, with_fixes=False)])

    def _repeats(self, group: Fold, *, with_fixes: bool) -> list[str]:
        """Return a list item for each same-cause finding that may need its own fix. Similar fixes are shown once."""
        items = []
        shown_fixes = {kind_of_fix(group.finding)}
        for fold in fold_repeats(group):
            repeat = fold.finding
            text = with_full_stop(repeat.summary or repeat.message)
            if with_fixes and repeat.remedy and (kind := kind_of_fix(repeat)) not in shown_fixes:
                shown_fixes.add(kind)
                text = f"{with_full_stop(repeat.message)} Fix: {repeat.remedy}"
            rule = self._writer.text(f"{repeat.selector} ({repeat.severity.label})")
            places = self._named_places([repeat, *fold.others])
            items.append(f"Also {rule} at {places}: {self._writer.text(text)}")
        if sentence := same_cause_sentence(repeats_of_timeouts([group.finding, *group.others], shows_fixes=True)):
            items.append(self._writer.text(sentence))
        return cut(_ROOM_FOR_REPEATS, items)

    def _title(self, finding: ReportedFinding) -> str:
        worse = ", now worse" if finding.fingerprint in self._worse else ""
        return f"**{finding.severity.label}{worse}** {self._place(finding)} {self._writer.text(finding.selector)}"

    def _place(self, finding: ReportedFinding) -> str:
        return self._writer.place(finding.file, finding.place.line)

    def _named_places(self, findings: Sequence[ReportedFinding]) -> str:
        subjects = subjects_by_place(findings, self._place)
        places = [f"{place} ({self._writer.text(names)})" if names else place for place, names in subjects.items()]
        return ", ".join(cut(_ROOM_FOR_PLACES, places))

    def _ways_to_accept(self, group: Fold) -> list[str]:
        """Return sentences on how to suppress the group's findings. Lines that need the same comment share one."""
        text = self._writer.text
        places_by_comment: dict[str, dict[str, None]] = {}
        other_advice: dict[str, None] = {}
        for finding in (group.finding, *group.others):
            if ignore := _single_line_ignore(finding):
                places_by_comment.setdefault(ignore.comment, {})[text(f"{ignore.file}:{ignore.line}")] = None
            elif finding.how_to_accept:
                other_advice[text(finding.how_to_accept)] = None
        sentences = []
        for comment, places in places_by_comment.items():
            lines = listed(cut(_ROOM_FOR_LINES_TO_IGNORE, list(places), rest="{:,} more"))
            each_of = "each of " if len(places) > 1 else ""
            sentences.append(f"To suppress it, add this above {each_of}{lines}: {code_of(comment)}.")
        return cut(_ROOM_FOR_IGNORES, [*sentences, *other_advice])

    def _cause_sentences(self, group: Fold) -> list[str]:
        edits = dict.fromkeys(edit.text for finding in (group.finding, *group.others) for edit in finding.edits)
        causes = cut(_ROOM_FOR_CAUSES, list(map(self._writer.text, edits)))
        return [f"Changed: {'; '.join(causes)}."] if causes else []

    def details(self, group: Fold) -> Iterator[str]:
        """Yield a block with the finding's evidence, related places and source, if it has any."""
        finding = group.finding
        text = self._writer.text
        already_shown = {(row.name, row.text) for row in finding.evidence if row.is_refusal}
        items = [
            text(f"{label}: {value}") for label, value in calculation(finding) if (label, value) not in already_shown
        ]
        # The finding itself names its repeats.
        named = {(repeat.file, repeat.place) for repeat in (*finding.repeats, *group.others)}
        related = (other for other in finding.related if (other.file, other.place) not in named)
        items += map(text, _related_items(related))
        if finding.source is not None:
            items.append(text(f"source: {finding.source.text}"))
        if finding.url:
            items.append(f"see: <{finding.url}>")
        if items:
            title = f"**{text(finding.selector)}** {text(finding.name)} at {self._place(finding)}"
            route = f" {code_of(finding.path)}" if finding.path else ""
            yield f"{title}{route}\n{bullets(items)}"


def _related_items(related: Iterable[RelatedPlace]) -> Iterator[str]:
    """Yield an item for each distinct message of the related places, with all the lines that it is about."""
    places_by_message: dict[str, dict[str, None]] = {}
    for other in related:
        places_by_message.setdefault(other.message, {})[f"{other.file}:{other.place.line}"] = None
    for message, places in places_by_message.items():
        yield f"related: {message} ({', '.join(places)})"


def _single_line_ignore(finding: ReportedFinding) -> NeededIgnore | None:
    """Return the finding's ignore if one comment above a line is all that it needs."""
    if len(finding.needed_ignores) != 1:
        return None
    (ignore,) = finding.needed_ignores
    if ignore.subject or ignore.waiver:  # neither is tied to a line
        return None
    if ignore.hidden:  # it also covers findings that only appear once this one is suppressed
        return None
    return ignore
