"""Chooses the fixes that the block of an edit offers, and the one way to accept it."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Sequence

from msgspec import Struct

from archlint.common.phrases import lower_first, with_full_stop
from archlint.engine.findings.grouping import kind_of_fix
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.needed_ignores import NeededIgnore, merge_ignores
from archlint.engine.findings.priority import is_data_loss
from archlint.engine.running.subjects import CHANGE_SUBJECTS, CODE_SUBJECTS
from archlint.fix import with_cautions
from archlint.plugin import WARNING, Trait
from archlint.report.findings.fix_choices import Choice, choices_of, shared_advice
lazy from archlint.engine.findings.listed_edits import WrittenEdit
lazy from archlint.engine.findings.results import Caution, Report, ReportedFinding
lazy from archlint.knowledge.subjects import subjects_by_field

_MOST_WORDS_BESIDE_REVERT = 50
_MOST_FIXES = 4
_LOAD_SUBJECTS = ("peak load", "capacity")
_LASTING_HARMS = ("irreversible", "data-loss")


class Item(Struct, frozen=True):
    """A paragraph of a block, with the colour of its `role`. A nested one belongs to the item before it.

    `to_paste` is one line for the user's files, and `snippet` are several. Neither is ever wrapped.
    """

    text: str
    role: str = ""
    is_nested: bool = False
    to_paste: str = ""
    snippet: tuple[str, ...] = ()


class BlockFixes:
    """The fixes for one blocked edit in `file`. The first of its `findings` leads, and its heading names `edits`."""

    def __init__(
        self,
        report: Report,
        findings: Sequence[ReportedFinding],
        edits: Sequence[WrittenEdit],
        file: str,
        cautions: Iterable[Caution],
    ) -> None:
        lead = findings[0]
        self._report = report
        self._has_other_data_loss = any(map(is_data_loss, findings[1:]))
        self._lead = lead
        self._edits = edits
        self._file = file
        self._shown_cautions = {caution.precaution.text for caution in cautions}
        self._is_about_edit = lead.code in report.codes_visiting(*CHANGE_SUBJECTS) or lead.code in MANIFEST_ERRORS
        self._is_about_code = lead.code in report.codes_visiting(*CODE_SUBJECTS)
        self._offered: set[Hashable] = {kind_of_fix(lead)}
        self.reverts = self._can_revert()
        self._choices = self._first_choices()
        self.offers_first_fix = bool(self._choices) and self._choices[:1] == _without_reverts(lead)[:1]
        self.offers_choice = self.reverts + len(self._choices) > 1

    def _can_revert(self) -> bool:
        lead = self._lead
        if not lead.edits or not all(edit.can_be_reverted for edit in self._edits):
            return False
        if self._is_edit_extended_by_other_fix():
            return False
        # A finding about an edit may have a better fix, such as a `moved` block.
        return not self._is_about_edit or any(fix.is_revert for fix in lead.alternatives[:1])

    def _is_edit_extended_by_other_fix(self) -> bool:
        """Return whether another block's fix sets an edited line, as more load needs even more replicas."""
        places = {f"{edit.file}:{edit.line}" for edit in self._edits}
        others = (other for other in self._report.unsuppressed if other.group != self._lead.group)
        of_facts = (other for other in others if other.severity >= WARNING and _follows_from_fact(other))
        return any(choice.place in places for other in of_facts for choice in _without_reverts(other)[:1])

    def _first_choices(self) -> list[Choice]:
        """Return the lead's fixes, apart from a revert."""
        if not self.reverts:
            return choices_of(self._lead)[:2] if self._is_about_edit else _first_and_reversible(self._lead)
        # A fix for the lead alone, such as recreating a workload, could be what loses the data.
        if self._has_other_data_loss and not is_data_loss(self._lead):
            return []
        choices = _without_reverts(self._lead)
        # Whoever needs the edit must learn how to keep it, even if that takes many words.
        return [*filter(self._is_short, choices), *choices][:1]

    def _is_short(self, choice: Choice) -> bool:
        return len(self._text_of(choice).split()) <= _MOST_WORDS_BESIDE_REVERT

    def _text_of(self, choice: Choice) -> str:
        """Return a fix with its cautions, except those that the block already has for the edit."""
        precautions = [item for item in choice.precautions if item.text not in self._shown_cautions]
        return with_cautions(with_full_stop(choice.text), precautions)

    def of_lead(self) -> Iterator[Item]:
        if self.reverts:
            remainder = " The existing risk then remains." if is_worse(self._lead) else ""
            yield Item(f"Fix: {_revert_text(self._edits)}{remainder}", "help")
        yield from self._items(self._lead, self._choices, follows_revert=self.reverts)
        # Such a fix has the fewest replicas that survive a failure, which may be fewer than before the edit.
        if self.reverts and self._choices and Trait.SINGLE_INSTANCE in self._lead.traits and self._has_unknown_load():
            yield Item("Peak load wasn't checked.", is_nested=True)

    def _has_unknown_load(self) -> bool:
        """Return whether the lead's component lacks a value that a check of its capacity needs."""
        component = self._lead.system, self._lead.component
        entries = (entry for entry in self._report.missing_fields if (entry.system, entry.owner) == component)
        return any(subjects_by_field().get(field) in _LOAD_SUBJECTS for entry in entries for field in entry.fields)

    def of_other(self, finding: ReportedFinding) -> Iterator[Item]:
        """Yield the fix of a further finding, unless a revert or an earlier fix stands for it."""
        kind = kind_of_fix(finding)
        if not self.reverts and kind not in self._offered and len(self._offered) < _MOST_FIXES:
            self._offered.add(kind)
            yield from self._items(finding, _first_and_reversible(finding), is_nested=True)

    def acceptance_of_code(self) -> Iterator[Item]:
        """Yield the last choice of a finding on cited code, which updates the manifest. No comment can accept it."""
        for choice in choices_of(self._lead)[2:] if self._is_about_code else ():
            yield Item(f"To accept the risk: {lower_first(choice.full_text)} Then suppress the new finding.", "help")

    def _items(
        self, finding: ReportedFinding, choices: Sequence[Choice], follows_revert: bool = False, is_nested: bool = False
    ) -> Iterator[Item]:
        for number, choice in enumerate(choices, start=follows_revert):
            text = self._text_of(choice)
            if choice.place and choice.place.rpartition(":")[0] != self._file:
                text = f"In {choice.place}, {lower_first(text)}"
            start = f"Or {lower_first(text)}" if number else f"Fix: {text}"
            yield Item(start, "help", is_nested or number > 0, snippet=choice.snippet)
        if choices and (advice := shared_advice(finding)):
            yield Item(advice, "help", is_nested=True)


def is_worse(finding: ReportedFinding) -> bool:
    """Return whether the base commit has the finding at a lower level, so that accepting it takes a waiver."""
    return any(choice.lasting.waiver for choice in finding.ignore_choices[:1])


def _follows_from_fact(finding: ReportedFinding) -> bool:
    return any(edit.written.is_fact for edit in finding.edits)


def _without_reverts(finding: ReportedFinding) -> list[Choice]:
    return [choice for choice in choices_of(finding) if not choice.is_revert]


def _first_and_reversible(finding: ReportedFinding) -> list[Choice]:
    """Return a finding's first fix that keeps the edit. If that can't be undone, add the first one that can."""
    choices = _without_reverts(finding) or choices_of(finding)
    reversible = [choice for choice in choices if all(item.harm not in _LASTING_HARMS for item in choice.precautions)]
    return list(dict.fromkeys((*choices[:1], *reversible[:1])))


def _revert_text(edits: Sequence[WrittenEdit]) -> str:
    first, *others = edits
    if others:
        return "Revert these edits."
    if first.kind == "changed" and first.before and "`" not in first.before:
        return f"Revert to `{first.before}`."
    return "Revert the removal." if first.kind == "gone" else "Revert the edit."


def acceptance_items(findings: Sequence[ReportedFinding], place: tuple[str, int]) -> Iterator[Item]:
    """Yield the fewest comments and waivers that accept the findings of the edit at `place`."""
    choices = [choice for finding in findings for choice in finding.ignore_choices]
    lasting = merge_ignores([choice.lasting for choice in choices])
    for_edit = (
        *merge_ignores([choice.for_edit for choice in choices if choice.for_edit != choice.lasting]),
        *merge_ignores([choice.lasting for choice in choices if choice.for_edit == choice.lasting]),
    )
    fewest = for_edit if len(for_edit) < len(lasting) else lasting
    ignores = sorted(fewest, key=lambda ignore: bool(ignore.waiver))
    takes_comment = any(finding.group and finding.group.takes_comment for finding in findings)
    for number, ignore in enumerate(ignores):
        start = "To accept the higher level, add" if ignore.waiver else "To accept the risk, add"
        where = _where(ignore, place, takes_comment)
        to_paste = f"- {ignore.waiver}" if ignore.waiver else ignore.comment
        yield Item(f"{'Also add' if number else start} {where}:", "help", to_paste=to_paste)
        yield from (Item(f"This also accepts {risk}.", is_nested=True) for risk in ignore.hidden)


def _where(ignore: NeededIgnore, place: tuple[str, int], takes_comment: bool) -> str:
    if ignore.waiver:
        return f"under `waivers` in {ignore.file}"
    works_anywhere = not ignore.line
    is_here = takes_comment if works_anywhere else (ignore.file, ignore.line) == place
    return "above this line" if is_here else ignore.where
