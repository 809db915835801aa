"""Groups a change's new findings by the edit that causes them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cached_property

from msgspec.structs import replace

from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.findings.listed_edits import EditGroup, WrittenEdit
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.gate.attribution.edit_words import edit_of_listed
from archlint.plugin import WARNING, Trait
lazy from archlint.engine.findings.results import Report, ReportedFinding
lazy from archlint.gate.diff.comment_lines import lines_that_take_comments
lazy from archlint.gate.revision_pair import RevisionPair

Line = tuple[str, int]
_WEAKENING_EFFECTS = ("weakened", "cut", "deleted")


class EditGroups:
    """The new findings of one environment, by the line of their first edit, or else by their own line.

    Suppressed and hidden findings count too, so that adding an ignore comment doesn't change the groups.
    """

    def __init__(self, report: Report, change: RevisionPair, is_new: Callable[[ReportedFinding], bool]) -> None:
        self._change = change
        hidden = (finding for finding in report.subsumed if finding.hidden_by)
        new = [finding for finding in (*report.findings, *hidden) if _is_grouped(finding, is_new)]
        # Finding an edit spends the budget for trials, so the findings that will be shown go first.
        new.sort(key=lambda finding: finding.suppressed is not None)
        self._findings = {_id(finding): self._change.with_edits(replace(finding, suppressed=None)) for finding in new}
        self._by_line: dict[Line, list[ReportedFinding]] = defaultdict(list)
        for finding in self._findings.values():
            self._by_line[_line_of(finding)].append(finding)
        self._group_lines = {line: self._line_of_group(line) for line in self._by_line}

    def with_group(self, finding: ReportedFinding) -> ReportedFinding:
        """Return an unsuppressed new finding with its edits and its group. Any other is returned as it is."""
        group = self.find(finding)
        if group is None or finding.suppressed is not None:
            return finding
        edits = self._findings[_id(finding)].edits
        return replace(finding, edits=edits, group=group, is_on_edited_field=self._is_on_edited_field(finding))

    def find(self, finding: ReportedFinding) -> EditGroup | None:
        """Return the group of a finding, or None if it isn't new."""
        member = self._findings.get(_id(finding))
        return self._groups[self._group_lines[_line_of(member)]] if member else None

    def members(self, group: EditGroup) -> list[ReportedFinding]:
        return self._members[group.file, group.line]

    def group_edited_in(self, file: str, lines: range) -> EditGroup | None:
        """Return the group of the first edit on these lines, or None if they have none."""
        groups = (self._groups_by_edited_line.get((file, line)) for line in lines)
        return next(filter(None, groups), None)

    @cached_property
    def _members(self) -> dict[Line, list[ReportedFinding]]:
        members: dict[Line, list[ReportedFinding]] = defaultdict(list)
        for line, findings in self._by_line.items():
            members[self._group_lines[line]] += findings
        return members

    @cached_property
    def _groups(self) -> dict[Line, EditGroup]:
        with_comments = set(self._lines_that_take_comments())
        return {
            line: EditGroup(*line, tuple(self._neighbours(line, findings)), takes_comment=line in with_comments)
            for line, findings in self._members.items()
        }

    def _lines_that_take_comments(self) -> Iterator[Line]:
        context = self._change.context
        edited: dict[str, list[int]] = defaultdict(list)
        for (file, line), findings in self._members.items():
            if file in context.changed and any(finding.edits for finding in findings):
                edited[file].append(line)
        manifests = {source.name for source in context.sources}
        for file, lines in edited.items():
            if file in manifests:
                yield from ((file, line) for line in lines)
                continue
            yield from ((file, line) for line in lines_that_take_comments(context.file(file), lines))

    @cached_property
    def _groups_by_edited_line(self) -> dict[Line, EditGroup]:
        groups = {(edit.file, edit.line): group for group in self._groups.values() for edit in group.neighbours}
        for line, findings in self._by_line.items():
            if any(finding.edits for finding in findings):
                groups[line] = self._groups[self._group_lines[line]]
        return groups

    def _line_of_group(self, line: Line) -> Line:
        """Return the line itself, or that of a neighbour with a risk if this edit only weakens the same component."""
        findings = self._by_line[line]
        if line in self._lines_with_risks or not all(finding.edits and finding.component for finding in findings):
            return line
        components = _components(findings)
        neighbours = (other for other in self._lines_with_risks if self._are_adjacent(line, other))
        return next((other for other in neighbours if components <= _components(self._by_line[other])), line)

    @cached_property
    def _lines_with_risks(self) -> dict[Line, None]:
        """Return the edited lines with a warning or an error that is more than a weakened safeguard, in order."""
        return dict.fromkeys(line for line in sorted(self._by_line) if any(map(_is_risk, self._by_line[line])))

    def _neighbours(self, line: Line, findings: Sequence[ReportedFinding]) -> Iterator[WrittenEdit]:
        """Yield the manifest edits next to a line that weaken the same owner, and have no group of their own."""
        owners = {edit.written.owner for finding in findings for edit in finding.edits[:1]}
        for edit in self._weakening_edits if line in self._lines_with_risks else ():
            place = edit.file, edit.line
            has_other_group = self._group_lines.get(place, line) != line
            if edit.owner in owners and not has_other_group and self._are_adjacent(line, place):
                yield edit

    @cached_property
    def _weakening_edits(self) -> list[WrittenEdit]:
        named = self._change.edit_list.named()
        return [edit_of_listed(edit) for edit in named if edit.effect in _WEAKENING_EFFECTS and not edit.former_owner]

    def _are_adjacent(self, first: Line, second: Line) -> bool:
        return first[0] == second[0] and self._change.context.file(first[0]).share_hunk(first[1], second[1])

    def _is_on_edited_field(self, finding: ReportedFinding) -> bool:
        if finding.code in self._change.codes_of_changes or finding.address is not None:
            return True
        route = route_steps(finding.path)
        # A route of two steps is a whole component, which any of its edits would touch.
        return len(route) > 2 and not finding.elsewhere and self._change.causes(finding.system).touches(route)


def _is_grouped(finding: ReportedFinding, is_new: Callable[[ReportedFinding], bool]) -> bool:
    if finding.code in MANIFEST_ERRORS:
        return bool(finding.elsewhere)  # a reference of another team that an edit breaks
    return is_new(finding)


def _id(finding: ReportedFinding) -> object:
    return finding.fingerprint, finding.order


def _line_of(finding: ReportedFinding) -> Line:
    if finding.edits:
        return finding.edits[0].file, finding.edits[0].line
    return finding.file, finding.place.line


def _components(findings: Iterable[ReportedFinding]) -> set[tuple[str, str]]:
    return {(finding.system, finding.component) for finding in findings}


def _is_risk(finding: ReportedFinding) -> bool:
    return bool(finding.edits) and finding.severity >= WARNING and Trait.WEAKENING not in finding.traits
