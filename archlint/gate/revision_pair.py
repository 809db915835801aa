"""The base and the head of a change, with the matches and edits between them. Nothing here decides what is new."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import cache, cached_property
from typing import Final, NamedTuple, TypeVar, cast

from msgspec.structs import replace

from archlint.engine.findings.fingerprint import Route, route_steps
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.running.subjects import CHANGE_SUBJECTS, CODE_SUBJECTS
from archlint.gate.diff.classified_edits import ClassifiedEdit, ClassifiedEdits
from archlint.gate.diff.coverage_diff import CoverageDiff
from archlint.gate.diff.listing import EditList
from archlint.gate.matching.findings import FindingMatches
from archlint.gate.matching.pairing import ElementPairing
from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot, system_of
from archlint.manifest.text.tree import value_at
from archlint.version import BUILT_IN
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.files.revision import Difference
lazy from archlint.gate.attribution.causes import CauseFinder
lazy from archlint.gate.attribution.file_trials import FileTrials
lazy from archlint.gate.attribution.moved_files import files_with_moves
lazy from archlint.gate.attribution.reverting import LinkWithOthers, RevertTrials
lazy from archlint.gate.context import GateContext
lazy from archlint.gate.diff.lines import ChangedFile
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.snapshots.added_loads import JoinedSystems
lazy from archlint.gate.snapshots.rewriting import Rewrite

_MOST_TRIED = 20
_Analysis = TypeVar("_Analysis")
_CheckCopy = Callable[[Sequence["Rewrite"]], "RevisionSnapshot | None"]


class EditedCopies(NamedTuple):
    """Copies of the snapshots that show what a finding depends on. A copy is None if it isn't needed."""

    base_with_head_entries: RevisionSnapshot | None = None
    """The documented base, with the entries of flows that the head guesses."""
    head_with_base_loads_and_slos: RevisionSnapshot | None = None
    """The head with the loads, objectives and limits that the change removes from a live manifest."""
    head_with_base_values: RevisionSnapshot | None = None
    """The head with the base value of each manifest field that the change deletes or relaxes."""


class RevisionPair:
    """The base and head of a change, the edits between them, and edited copies of both.

    Copies of the base get the facts that the change only documents, because production already had those risks.
    Copies of the head get back the values that the change removes, because that hides a risk without fixing it.
    """

    def __init__(
        self,
        context: GateContext[Difference],
        edits: ClassifiedEdits,
        documented_base: RevisionSnapshot,
        base_with: _CheckCopy,
        head_with: _CheckCopy,
        copies: EditedCopies,
        joined: JoinedSystems | None = None,
    ) -> None:
        self.context: Final = context
        self.edits: Final = edits
        self.base: Final = edits.pairing.base
        self.head: Final = edits.pairing.head
        self.documented_base: Final = documented_base
        """With a first live manifest, a new `from` and newly measured values. Without any, it is the base."""
        self.base_with: Final = base_with
        """Checks the documented base with further values."""
        self.head_with: Final = head_with
        self.copies: Final = copies
        self.joined: Final = joined
        """The systems that references join with the changed ones, if the run has several."""
        self.codes_of_changes: Final = self.head.report.codes_visiting(*CHANGE_SUBJECTS)
        self.edit_list: Final = EditList(edits, context.revision, context.file)

        self.match: Final = cache(self._match)
        self.matching: Final = self.match(documented_base, self.head)
        """With the documented base, so what the change only documents counts as existing."""
        self.matching_as_written: Final = self.match(self.base, self.head)
        """With the base as it is in git."""
        # Both take the name of a system.
        self.causes: Final = cache(self.find_causes)
        self.coverage_diff: Final = cache(
            lambda name: CoverageDiff(self.matching.pair(name), context.file, context.changed)
        )
        self._causes_across_moves = cache(self._find_causes_across_moves)
        self._analyses: dict[object, object] = {}

    def with_other_head(self, trial: RevisionSnapshot) -> RevisionPair:
        """Return the same base paired with `trial`, an edited copy of the head."""
        edits = ClassifiedEdits(ElementPairing(self.base, trial), self.context.options, is_primary=False)
        return RevisionPair(self.context, edits, self.documented_base, self.base_with, self.head_with, EditedCopies())

    def analysis(self, analyse: Callable[[RevisionPair], _Analysis]) -> _Analysis:
        """Return `analyse(self)`. It is computed once, so all rules share it."""
        if analyse not in self._analyses:
            self._analyses[analyse] = analyse(self)
        return cast("_Analysis", self._analyses[analyse])

    def _match(self, base: RevisionSnapshot, head: RevisionSnapshot) -> FindingMatches:
        """Match the findings of any two snapshots."""
        is_as_written = base is self.base and head is self.head
        return FindingMatches(base, head, self.edits.pairing if is_as_written else None)

    @property
    def drafted_systems(self) -> list[SystemPair]:
        """Return the systems that the head drafts from deployment files."""
        return [self.matching.pair(system_of(draft)) for draft in self.head.drafts.values()]

    def find_causes(self, system: str, link: LinkWithOthers | None = None) -> CauseFinder:
        """Return the edits of one system, in the changed files that a draft has read. `link` is for their trials."""
        context = self.context
        trials = RevertTrials(self.matching, system, context.request, context.settings_of, link)
        return self._cause_finder(system, context.file, trials)

    def _find_causes_across_moves(self, system: str) -> CauseFinder:
        """Return the edits of one system, without those that only move text to another file."""
        causes: CauseFinder = self.causes(system)
        moved = self._files_with_moves
        if not moved:
            return causes
        return self._cause_finder(system, lambda name: moved.get(name) or self.context.file(name), causes.reverting)

    def _cause_finder(self, system: str, file: Callable[[str], ChangedFile], trials: RevertTrials) -> CauseFinder:
        pair = self.matching.pair(system)
        return CauseFinder(pair, self.edits.diff, file, self._changed_inputs, trials, lambda: self._file_trials)

    @cached_property
    def _file_trials(self) -> FileTrials:
        return FileTrials(self.context, self.head)

    @cached_property
    def _changed_inputs(self) -> list[str]:
        """Return the changed files that a draft has read."""
        drafts = (*self.base.drafts.values(), *self.head.drafts.values())
        read_files = {name for draft in drafts for name in draft.files}
        return [name for name in self.context.changed if name in read_files]

    @cached_property
    def _files_with_moves(self) -> dict[str, ChangedFile]:
        context = self.context
        manifests = {source.name for source in (*self.base.sources, *self.head.sources)}
        names = list(dict.fromkeys((*self._changed_inputs, *(name for name in context.changed if name in manifests))))
        growth = [len(file.head) - len(file.base) for file in map(context.file, names)]
        may_move = min(growth, default=0) < 0 < max(growth, default=0)
        return files_with_moves(names, context.file) if may_move else {}

    def differs_only_by_form(self, finding: ReportedFinding) -> bool:
        """Return whether a built-in check's risk comes or goes in a change that only renames or reformats.

        The system is then the same, and the check has only broken a tie differently.
        """
        if not finding.harm or not self.edits.has_same_facts:
            return False
        # A plugin's check may depend on names, or on its own `x-` blocks.
        rules = (rule for rule in self.head.report.rules if rule.definition.code == finding.code)
        return all(rule.distribution == BUILT_IN for rule in rules)

    def edits_that_remove_finding(self, finding: ReportedFinding) -> list[ClassifiedEdit]:
        """Return the edits that hide this finding by deleting or relaxing a value.

        Each edit is reverted alone, nearest first, to see if the finding returns. If none does, return the nearest.
        """
        edits = self.edits.deleted_or_relaxed
        if len(edits) == 1:
            return edits
        route = route_steps(finding.path)
        nearest = sorted(edits, key=lambda edit: _distance(edit, route))[:_MOST_TRIED]
        removing = [
            edit for edit in nearest if self.causes(edit.pair.name).reverting.has_with_base_value(edit.change, finding)
        ]
        return removing or nearest[:1]

    def with_edits(self, finding: ReportedFinding) -> ReportedFinding:
        """Return an unsuppressed finding with the edits that it follows from."""
        if finding.suppressed is not None or finding.code in MANIFEST_ERRORS or finding.edits or finding.elsewhere:
            return finding
        is_of_change = finding.code in self.codes_of_changes
        is_about_source_code = is_of_change and finding.code in self.head.report.codes_visiting(*CODE_SUBJECTS)
        if is_about_source_code:
            return finding  # an edit would quote the source code, which may hold a secret
        # What is added or removed has no other version, however similar some text in another file is.
        has_one_side = finding.is_removed or self.matching.pair(finding.system).is_added(finding.component)
        causes = self.causes if has_one_side else self._causes_across_moves
        edits = causes(finding.system).to_show(finding, is_of_change=is_of_change)
        return replace(finding, edits=edits)


def _distance(edit: ClassifiedEdit, route: Route) -> tuple[bool, bool]:
    """Return a sort key: edits of the route's part or of a flow that enters it first, with weakenings last on a tie."""
    # The first two steps of a path or route are a section and a name. Only a flow has an `entry`.
    entry = value_at(edit.change.location.snapshot.merged, (*edit.change.location.path[:2], "entry"))
    is_near = edit.change.route[:2] == route[:2] or (entry,) == route[1:2]
    return not is_near, edit.has_effect("weakened")
