"""Lays out a change's findings with one block per edit. The terminal and the comment both print these blocks."""

from __future__ import annotations

import re
from collections.abc import Hashable, Iterable, Iterator, Sequence
from typing import NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.phrases import abridged, counted, listed, listed_fields, with_full_stop
from archlint.common.time_units import MINUTE
from archlint.engine.exit_codes import fails_run
from archlint.engine.findings.grouping import similarity_key
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.priority import by_urgency, is_data_loss, kind_of_harm
from archlint.engine.reporting.causes import is_about_a_timeout
from archlint.engine.running.subjects import CHANGE_SUBJECTS
from archlint.manifest.grammar import decimal
from archlint.plugin import INFO, Trait
from archlint.report.findings.core_risks import worst_core_risks
from archlint.report.findings.edit_fixes import BlockFixes, Item, acceptance_items, is_worse
from archlint.report.findings.folding import (
    MOST_PLACES,
    Fold,
    affected_sentences,
    first_values,
    fold_by,
    needed_remarks,
    split_by_fix,
    subject_of,
)
from archlint.report.findings.ranking import UNKNOWN_TECHNOLOGY, worst_of_each_check
from archlint.report.verdict import verdict_of
lazy from archlint.engine.findings.listed_edits import WrittenEdit
lazy from archlint.engine.findings.results import AdvisedValue, Caution, Report, ReportedFinding

_BLOCKED = "Blocked"
_RISK = "Risk"
_ADVICE = "Advice"
_NOTE = "Note"
_MOST_NOT_BLOCKING = 3
_MOST_NAMED = 4
_PER_MINUTE = re.compile(r"(?<![^ (])(?P<number>\d+(?:\.\d+)?)(?P<noun> [a-z]+)?/m\b")
_PER_SECOND = re.compile(r"\dk?(?: [a-z]+)?/s\b")


class Block(Struct, frozen=True):
    """What a report says about one edit. Advice and notes have only a `title`.

    It is about `edits`, `cautions` and `components` (by system and name), so no other line repeats these.
    """

    file: str
    line: int
    label: str
    title: str
    items: tuple[Item, ...] = ()
    edits: tuple[WrittenEdit, ...] = ()
    cautions: tuple[Caution, ...] = ()
    components: frozenset[tuple[str, str]] = frozenset()
    has_finding_as_title: bool = False

    @property
    def is_blocked(self) -> bool:
        return self.label == _BLOCKED

    @property
    def is_one_line(self) -> bool:
        return self.label in (_ADVICE, _NOTE)


class ChangeFindings(NamedTuple):
    """The new findings of a change: a block for each edit, and the manifest errors and unproven findings."""

    blocks: Sequence[Block]
    without_block: Sequence[ReportedFinding]

    @property
    def in_full(self) -> list[Block]:
        return [block for block in self.blocks if not block.is_one_line]

    @property
    def in_one_line(self) -> list[Block]:
        return [block for block in self.blocks if block.is_one_line]


def split_findings(report: Report, fail_on: str) -> ChangeFindings:
    findings = report.unsuppressed
    blocks = _edit_blocks(report, [finding for finding in findings if not _has_no_block(finding)], fail_on)
    return ChangeFindings(blocks, list(filter(_has_no_block, findings)))


def _has_no_block(finding: ReportedFinding) -> bool:
    # An edit that breaks another team's reference is a manifest error too, but can be reverted or accepted.
    return finding.unproven or (finding.code in MANIFEST_ERRORS and not finding.elsewhere)


def blocking_edit_count(report: Report, findings: ChangeFindings, fail_on: str) -> str:
    """Return text such as "2 blocking edits", or "" unless such edits are all that fails the run."""
    has_other_cause = verdict_of(report, fail_on).cause or any(
        fails_run(finding, fail_on) for finding in findings.without_block
    )
    count = sum(block.is_blocked for block in findings.blocks)
    return counted(count, "blocking edit") if count and not has_other_cause else ""


def _edit_blocks(report: Report, findings: Sequence[ReportedFinding], fail_on: str) -> list[Block]:
    """Return a block for each edit behind these new findings: those that block first, then the worst first."""
    if not findings:
        return []
    layout = _Layout(report, fail_on)
    groups: dict[tuple[str, int], list[ReportedFinding]] = {}
    for finding in sorted(layout.worth_showing(findings), key=layout.lead_first):
        group = finding.group
        groups.setdefault((group.file, group.line) if group else (finding.file, finding.place.line), []).append(finding)
    return [layout.block(members) for members in sorted(groups.values(), key=layout.worst_first)]


class _Layout:
    def __init__(self, report: Report, fail_on: str) -> None:
        self._report = report
        # A trial run blocks nothing, but should show the blocks that a team will get.
        self._fail_on = "warning" if fail_on == "never" else fail_on
        self._label = _RISK if fail_on == "never" else _BLOCKED
        self._of_changes = report.codes_visiting(*CHANGE_SUBJECTS)
        self._places_of_fixes: dict[frozenset[AdvisedValue], tuple[str, int]] = {}

    def _blocks(self, finding: ReportedFinding) -> bool:
        return fails_run(finding, self._fail_on)

    def worth_showing(self, findings: Sequence[ReportedFinding]) -> Iterator[ReportedFinding]:
        """Yield all findings except `info` ones that are about neither an edit nor a core risk."""
        core_risks = set(map(id, worst_core_risks(finding for finding in findings if finding.severity == INFO)))
        for finding in findings:
            if finding.severity > INFO or self._blocks(finding):
                yield finding
            elif finding.code in self._of_changes:
                if not self._is_listed_as_unchecked(finding):
                    yield finding
            # An unknown technology disables its limits and defaults, so it is shown if there is a manifest to correct.
            elif id(finding) in core_risks or (finding.code == UNKNOWN_TECHNOLOGY and not self._report.drafted):
                yield finding

    def _is_listed_as_unchecked(self, finding: ReportedFinding) -> bool:
        """Return whether the "Not checked" line of the edited file says what the finding does."""
        return any(verdict.finding == finding.fingerprint for verdict in self._report.unchecked_files)

    def lead_first(self, finding: ReportedFinding) -> tuple[object, ...]:
        """Return the sort key that puts an edit's most direct consequence first."""
        # Severity alone would put a slow dependency ahead of "only 1 replica".
        directness = self._is_weakening(finding), not finding.is_on_edited_field, kind_of_harm(finding)
        return not self._blocks(finding), finding.severity == INFO, *directness, by_urgency(finding)

    def worst_first(self, findings: Sequence[ReportedFinding]) -> tuple[object, ...]:
        return min((not self._blocks(finding), -finding.severity, by_urgency(finding)) for finding in findings)

    def _is_weakening(self, finding: ReportedFinding) -> bool:
        return finding.code in self._of_changes and Trait.WEAKENING in finding.traits

    def block(self, findings: Sequence[ReportedFinding]) -> Block:
        """Return the block for the findings of one edit, of which the first leads."""
        lead = findings[0]
        blocking = list(filter(self._blocks, findings))
        edits = _edits_behind(blocking or findings)
        file, line = (edits[0].file, edits[0].line) if lead.edits else (lead.file, lead.place.line)
        needs_heading = bool(lead.edits) and not self._tells_its_edit(lead)
        left_out = self._left_out(edits[0]) if needs_heading and blocking else ""
        heading = edits[0].text + left_out + _also_edited(edits) if needs_heading else ""
        if not blocking:
            risks = self._in_one_sentence(findings)
            label = _ADVICE if lead.severity > INFO else _NOTE
            return Block(file, line, label, f"{heading}: {risks}" if heading else risks, edits=edits[:1])
        cautions = self._cautions_on(edits)
        message, *items = self._items(findings, edits, cautions, (file, line))
        components = frozenset((finding.system, finding.component) for finding in blocking)
        block = Block(file, line, self._label, heading, (message, *items), edits, cautions, components)
        if heading:
            return block
        title = f"{message.text.removesuffix('.')}{_also_edited(edits)}." if edits[1:] else message.text
        return replace(block, title=title, items=tuple(items), has_finding_as_title=True)

    def _left_out(self, added: WrittenEdit) -> str:
        """Return " (not carried over: `zones`)" for an element that takes over work without these safeguards, or ""."""
        named = self._report.since.named_edits if self._report.since else ()
        fields = [edit.field for edit in named if edit.is_not_carried_over and added.covers(edit.file, edit.path)]
        return f" (not carried over: {listed_fields(dict.fromkeys(fields))})" if fields else ""

    def _tells_its_edit(self, finding: ReportedFinding) -> bool:
        """Return whether the finding's message already names the edited key, as its author wrote it."""
        if finding.code not in self._of_changes:
            return False
        is_about_manifest_field = finding.key == finding.path
        edit = finding.edits[0].written
        name = edit.after if edit.kind == "renamed" else edit.key
        return is_about_manifest_field or (bool(name) and name in finding.quoted)

    def _items(
        self,
        findings: Sequence[ReportedFinding],
        edits: Sequence[WrittenEdit],
        cautions: Sequence[Caution],
        place: tuple[str, int],
    ) -> Iterator[Item]:
        """Yield what follows the heading of a blocked edit, starting with the lead's message."""
        blocking = list(filter(self._blocks, findings))
        lead, *folds = _fold_similar(blocking)
        fixes = BlockFixes(self._report, blocking, edits, place[0], cautions)
        _, of_timeouts = split_by_fix([lead.finding], [fold.finding for fold in folds], shows_fixes=not fixes.reverts)
        others = [fold for fold in folds if not any(fold.finding is finding for finding in of_timeouts)]
        message = f"{_in_one_unit(lead.finding.message)} [{lead.finding.code}]"
        if is_worse(lead.finding):
            message = f"This existing risk gets worse. {message}"
        # Denying an assumption may be a further way out, so all are shown if there is only one fix.
        assumptions = lead.finding.deciding_assumptions if fixes.offers_choice else lead.finding.assumptions
        yield Item(_with_caveats(message, lead, assumptions))
        yield from map(Item, affected_sentences(blocking))
        caution_items = [Item(caution.precaution.sentence, "caution") for caution in cautions]
        # A revert fixes all findings, so it follows them. Otherwise each has its own fix.
        if not fixes.reverts:
            yield from (*caution_items, *fixes.of_lead())
        for fold in others:
            # An inferred call that the lead names isn't repeated.
            unnamed = [text for text in fold.finding.deciding_assumptions if text != lead.finding.inferred_call]
            yield Item(f"Also: {_with_caveats(self._in_short(fold.finding), fold, unnamed)}")
            yield from fixes.of_other(fold.finding)
        if of_timeouts:
            # Every check that the suggested ignore names is among them.
            risks = map(self._in_short, worst_of_each_check(of_timeouts))
            yield Item(f"Same cause: {with_full_stop('; '.join(risks))}")
        if not_blocking := [finding for finding in findings if not self._blocks(finding)]:
            yield Item(f"Also, not blocking: {self._in_one_sentence(not_blocking)}")
        if fixes.reverts:
            yield from (*caution_items, *self._revert_and_other_fix(lead.finding, fixes, place))
        yield from map(Item, dict.fromkeys((*_ways_out(blocking), *_refusals(blocking))))
        yield from fixes.acceptance_of_code()
        yield from acceptance_items(blocking, place)

    def _revert_and_other_fix(self, lead: ReportedFinding, fixes: BlockFixes, place: tuple[str, int]) -> list[Item]:
        """Return the lead's fixes. Timeouts that an earlier block advises are not listed again."""
        revert, *others = fixes.of_lead()
        values = frozenset(first_values(lead)) if fixes.offers_first_fix and is_about_a_timeout(lead) else frozenset()
        first_place = self._places_of_fixes.setdefault(values, place) if values else place
        if first_place == place:
            return [revert, *others]
        file, line = first_place
        return [revert, Item(f"Or make the changes listed for {file}:{line}.", "help", is_nested=True)]

    def _in_short(self, finding: ReportedFinding) -> str:
        """Return a finding's summary and code, or its message if only that says what happens."""
        # Nobody should accept "has no volume" or "has only 1 node" without reading what follows from it.
        is_grave = self._blocks(finding) and (is_data_loss(finding) or Trait.SINGLE_INSTANCE in finding.traits)
        needs_message = is_grave or finding.code in self._of_changes or finding.code == UNKNOWN_TECHNOLOGY
        text = finding.message if needs_message else finding.summary or finding.message
        return f"{_in_one_unit(text)} [{finding.code}]"

    def _in_one_sentence(self, findings: Sequence[ReportedFinding]) -> str:
        """Return the first few findings in short, with a count of the others, and what qualifies the first."""
        summaries = list(dict.fromkeys(map(self._in_short, findings)))
        shown = summaries[:_MOST_NOT_BLOCKING]
        if rest := summaries[_MOST_NOT_BLOCKING:]:
            shown.append(f"and {counted(len(rest), 'more finding')}")
        return " ".join([with_full_stop("; ".join(shown)), *needed_remarks(findings[0]), *affected_sentences(findings)])

    def _cautions_on(self, edits: Iterable[WrittenEdit]) -> tuple[Caution, ...]:
        lines = {(edit.file, edit.line) for edit in edits}
        cautions = self._report.since.cautions if self._report.since else ()
        return tuple(caution for caution in cautions if (caution.file, caution.line) in lines)


def _edits_behind(findings: Sequence[ReportedFinding]) -> tuple[WrittenEdit, ...]:
    """Return each edit that causes one of the findings or adjoins such an edit, the lead's first."""
    edits = [written for finding in findings for edit in finding.edits for written in edit.written_on_line]
    edits += [edit for finding in findings if finding.group for edit in finding.group.neighbours]
    distinct: dict[Hashable, WrittenEdit] = {}
    for edit in edits:
        if not any(other.covers(edit.file, edit.path) for other in distinct.values()):
            distinct.setdefault((edit.file, edit.line, edit.subject), edit)
    return tuple(distinct.values())


def _also_edited(edits: Sequence[WrittenEdit]) -> str:
    """Return " (also edited: `zones`)" for the edits after the first, or "" if there are none."""
    first, *others = edits
    names = []
    for edit in others:
        has_same_owner = edit.key and (edit.owner, edit.block, edit.file) == (first.owner, first.block, first.file)
        name = f"`{edit.key}`" if has_same_owner else edit.subject or f"'{edit.after}'"
        is_nearby = has_same_owner or (edit.file, edit.line) == (first.file, first.line)
        names.append(name if is_nearby else f"{name} at {edit.file}:{edit.line}")
    return f" (also edited: {abridged(names, _MOST_NAMED)})" if names else ""


def _fold_similar(findings: Iterable[ReportedFinding]) -> list[Fold]:
    """Return the findings in their order. Those of one rule that differ only in names are one fold."""
    return fold_by(findings, similarity_key)


def _with_caveats(text: str, fold: Fold, assumptions: Iterable[str]) -> str:
    """Return a finding's text with the other subjects that have it, its remarks, and these assumptions."""
    finding = fold.finding
    sentences = [f"{text}."]
    others = dict.fromkeys(subject_of(other, is_quoted=True) for other in fold.others)
    if subjects := [subject for subject in others if subject not in (subject_of(finding, is_quoted=True), "")]:
        sentences.append(f"The same goes for {listed(subjects, most=MOST_PLACES)}.")
    sentences += needed_remarks(finding)
    return " ".join([*sentences, *(f"Assumes {assumption}." for assumption in assumptions)])


def _in_one_unit(text: str) -> str:
    """Return the text with all its rates per second, if it has some per second and some per minute."""

    def per_second(rate: re.Match[str]) -> str:
        return f"{decimal(float(rate['number']) / MINUTE, 3)}{rate['noun'] or ''}/s"

    # Each number gets its shortest spelling, so 15.5/s is 930/m, which is hard to compare with 10/s.
    return _PER_MINUTE.sub(per_second, text) if _PER_SECOND.search(text) else text


def _ways_out(findings: Iterable[ReportedFinding]) -> Iterator[str]:
    return (f"{remark.text}." for finding in findings for remark in finding.remark_records if remark.is_way_out)


def _refusals(findings: Iterable[ReportedFinding]) -> Iterator[str]:
    """Yield why an ignore or a waiver doesn't count."""
    for finding in findings:
        yield from (f"{finding.code} is {row.name} {row.text}." for row in finding.evidence if row.is_refusal)
