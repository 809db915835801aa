"""What is known of a change before any finding is called new: its matches, edits, lost parts and repairs."""

from __future__ import annotations

from functools import cache, cached_property
from typing import TYPE_CHECKING

from archlint.engine.findings.fingerprint import Route, route_steps
from archlint.engine.gate.deciding.fixed_findings import Repairs
from archlint.engine.gate.deciding.lost_parts import LostParts
from archlint.engine.gate.edits.classified_edits import ClassifiedEdit
from archlint.engine.gate.edits.edited_sides import BaseAndHead
from archlint.engine.gate.edits.lines import ChangedFile
from archlint.engine.gate.edits.listing import EditList
from archlint.engine.gate.loading.sides import CheckedRevision
from archlint.engine.gate.loading.values import as_text, long_form
from archlint.engine.gate.matching.findings import Matching
from archlint.engine.running.subjects import CHANGE_SUBJECTS
from archlint.files.discovery import shown_path
from archlint.manifest.text.short_forms import long_form_at
from archlint.manifest.text.tree import value_at
from archlint.plugin import WARNING, Trait
from archlint.records import dataclass
from archlint.version import BUILT_IN

if TYPE_CHECKING:
    from archlint.engine.configuration.settings import SettingsOf
    from archlint.engine.findings.other_systems import UnreadSystem
    from archlint.engine.findings.results import AdvisedValue, FileVerdict, Report, ReportedFinding
    from archlint.engine.gate.deciding.documented_risks import DocumentedRisks
    from archlint.engine.gate.edits.causes import Edits
    from archlint.engine.gate.edits.reverting import LinkWithOthers
    from archlint.engine.gate.loading.rewriting import FieldLocation
    from archlint.engine.gate.matching.systems import SystemPair
    from archlint.engine.request import Request
    from archlint.files.revision import Difference
    from archlint.manifest.text.problems import Path as FieldPath

_MOST_TRIED = 20


@dataclass(frozen=True, slots=True)
class ComparedProduction:
    """One production before and after a change, and the report in which only what is new counts."""

    report: Report
    before: CheckedRevision
    after: CheckedRevision
    systems: tuple[SystemPair, ...]
    """The systems that the head revision drafts."""
    needed: tuple[UnreadSystem, ...] = ()
    """The systems that were not read, and that the change may harm."""
    unfollowed: tuple[FileVerdict, ...] = ()
    """The manifests in which added load was not followed to its end, and the files whose citations were not."""
    unanswered: tuple[FileVerdict, ...] = ()
    """The files whose edits raise questions."""


class CheckedChange:
    """Both checked sides of a change, with the matches, edits, lost parts and repairs between them.

    `matching` compares the head revision with `before_with_new_facts` (see `BaseAndHead`), and `matching_as_written`
    with the unedited base. `parts` and `edits` take a system's name, and `file` takes a file's name.
    """

    def __init__(self, revision: Difference, sides: BaseAndHead, request: Request, settings_of: SettingsOf) -> None:
        self.revision = revision
        self.sides = sides
        self.before = sides.before
        self.after = sides.after
        self.request = request
        self.settings_of = settings_of

        # Match the head's findings with those of the base, and of each edited copy of the base.
        self.matching_as_written = Matching(sides.before, sides.after, sides.edits.pairing)
        self.matching = self.matching_as_written
        if sides.before_with_new_facts is not sides.before:
            self.matching = Matching(sides.before_with_new_facts, sides.after)
        with_entries = sides.before_with_new_entries
        self.matching_with_new_entries = Matching(with_entries, sides.after) if with_entries else None

        # What the change edits. Files and systems are only compared when they are first asked for.
        self.file = cache(lambda name: ChangedFile(name, revision))
        self.edit_list = EditList(sides.edits, revision, self.file)
        self.changed = [shown_path(path) for path in revision.changed]
        self.parts = cache(lambda system: LostParts(self.matching.pair(system), self.file, self.changed))
        self.edits = cache(self.find_edits)
        self.codes_of_changes = self.after.report.codes_visiting(*CHANGE_SUBJECTS)
        self.repairs = Repairs(sides, self.matching, self.edits, self.parts, self._weakened_in_manifests)

        had_manifests = request.others.replaced or any(not source.is_other for source in sides.before.sources)
        self.adds_first_manifest = not had_manifests and request.allow_new_ignores
        self.in_other_parents: set[str] = set()
        """In a merge, the fingerprints of the findings that are not new for another parent."""

    @cached_property
    def documented_risks(self) -> DocumentedRisks | None:
        """Return the old risks that newly set manifest fields only reveal, or None if no manifest is edited."""
        edited = self.sides.edits.pairs_with_edited_manifest
        if not edited:
            return None
        from archlint.engine.gate.deciding.documented_risks import DocumentedRisks

        changes = {self.matching.pair(pair.name): self.edits(pair.name).differences for pair in edited}
        return DocumentedRisks(self.sides, changes, self.request, self.revision)

    @cached_property
    def newly_unused(self) -> set[tuple[str, str]]:
        """Return the system and name of each component that is unused in the head, but wasn't in the base."""
        unused = (finding for finding in self.after.report.findings if Trait.UNUSED_COMPONENT in finding.traits)
        return {(finding.system, finding.component) for finding in unused if not self.matching.existed_before(finding)}

    def find_edits(self, system: str, link: LinkWithOthers | None = None) -> Edits:
        """Return the edits of one system, in the changed files that a draft has read. `link` is for their trials."""
        from archlint.engine.gate.edits.causes import Edits
        from archlint.engine.gate.edits.reverting import RevertTrials

        pair = self.matching.pair(system)
        read_files = {
            name for side in (self.before, self.after) for draft in side.drafts.values() for name in draft.files
        }
        changed = [name for name in self.changed if name in read_files]
        trials = RevertTrials(self.matching, system, self.request, self.settings_of, link)
        return Edits(pair, self.file, changed, trials)

    def differs_only_by_form(self, finding: ReportedFinding) -> bool:
        """Return whether a built-in check's risk comes or goes in a change that only renames or reformats.

        The system is then the same, and the check has only broken a tie differently.
        """
        if not finding.harm or not self.sides.edits.has_same_facts:
            return False
        # A plugin's check may depend on names, or on its own `x-` blocks.
        rules = (rule for rule in self.after.report.rules if rule.definition.code == finding.code)
        return all(rule.distribution == BUILT_IN for rule in rules)

    def edits_that_remove_finding(self, finding: ReportedFinding) -> list[ClassifiedEdit]:
        """Return the edits that hide this finding by deleting or relaxing a value.

        Each edit is reverted alone, nearest first, to see if the finding returns. If none does, return the nearest.
        """
        edits = self.sides.edits.deleted_or_eased
        if len(edits) == 1:
            return edits
        route = route_steps(finding.path)
        nearest = sorted(edits, key=lambda edit: _distance(edit, route))[:_MOST_TRIED]
        removing = [
            edit for edit in nearest if self.edits(edit.pair.name).reverting.has_with_old_value(edit.change, finding)
        ]
        return removing or nearest[:1]

    def is_advised(self, edit: ClassifiedEdit) -> bool:
        """Return whether the edit applies the suggested fix of a warning or error that is now gone."""
        location = edit.change.old_location
        new = edit.change.new
        # A new partition key needs a new table, also if a Fix asked for it.
        if location is None or new is None or new.is_mapping or edit.has_effect("replaced"):
            return False
        advised = (value for old in self.matching.gone if old.severity >= WARNING for value in old.advised)
        return any(_has_same_effect(value, location, new.data) for value in advised)

    def _weakened_in_manifests(self) -> set[tuple[str, str]]:
        """Return the system and name of each component or topic whose declared safeguards the change weakens."""
        edits = (
            edit for edit in self.sides.edits.declared if edit.has_effect("weakened") and not self.is_advised(edit)
        )
        return {(edit.pair.name, edit.component) for edit in edits}


def _has_same_effect(advised: AdvisedValue, location: FieldLocation, data: object) -> bool:
    """Return whether writing `data` at this base location sets any field to the value that the fix advised."""
    from archlint.engine.running.advised_values import UnfitValueError, fields_of

    if advised.file != location.version.document.name:
        return False
    try:
        ((path, advised_data),) = fields_of([advised], location.version.merged).items()
    except UnfitValueError:
        return False
    advised_values = _single_values(path, long_form_at(path, advised_data))
    written_values = _single_values(location.path, data)
    return not advised_values.isdisjoint(written_values)


def _single_values(path: FieldPath, data: object) -> set[tuple[FieldPath, str]]:
    """Return the path and the text of each single value in the data. `replicas: 1` has two, `min` and `max`."""
    fields = long_form(path[-1], data)
    if not isinstance(fields, dict):
        return {(path, as_text(data))}
    return {value for key, inner in fields.items() for value in _single_values((*path, key), inner)}


def _distance(edit: ClassifiedEdit, route: Route) -> tuple[bool, bool]:
    """Return a sort key: edits of the route's part or of a flow that enters it first, with weakenings last on a tie."""
    # The first two steps of a path or route are a section and a name. Only a flow has an `entry`.
    entry = value_at(edit.change.location.version.merged, (*edit.change.location.path[:2], "entry"))
    is_near = edit.change.route[:2] == route[:2] or (entry,) == route[1:2]
    return not is_near, edit.has_effect("weakened")
