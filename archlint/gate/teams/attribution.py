"""Reports what a change adds in any system at the edit behind it, and drops what only lies in another team's."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache, cached_property

from msgspec.structs import replace

from archlint.common.notes import Note
from archlint.engine.findings.between_systems import link_towards, routes_around, subject_of
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.places import place_of_field, route_of
from archlint.engine.findings.results import (
    Edit,
    FindingRemark,
    RelatedPlace,
    Report,
    ReportedAlternative,
    ReportedFinding,
    with_remarks,
)
from archlint.engine.suppression.marking import with_findings
from archlint.engine.suppression.worsened_findings import has_less_exposure, is_worse_for_gate
from archlint.engine.teams.moving import is_their_own_matter, moved, remark_on_other_teams, with_other_teams
from archlint.engine.teams.own_suppressions import waivers_of, ways_between
from archlint.gate.attribution.rollback_advice import rollback_of_edit
from archlint.gate.suppression.new_ignores import needed_waiver
from archlint.gate.teams.broken_references import broken_by_change, reference_of, removal_edits
from archlint.gate.teams.own_waivers import find_suppressing_waiver
from archlint.manifest.text.problems import Place
from archlint.plugin import WARNING
from archlint.system.elements import Component, Element
lazy from archlint.gate.deciding.new_findings import NewFindings
lazy from archlint.gate.snapshots.added_loads import JoinedSystems


class CrossSystemAttribution:
    """The systems that a change edits, among those that references join with them."""

    def __init__(self, new_findings: NewFindings, joined: JoinedSystems) -> None:
        change = new_findings.change
        self._change = change
        self._new_findings = new_findings
        self._joined = joined
        self._others = change.context.request.others
        self._other_teams_files = {source.name for source in change.head.sources if source.is_other}
        self._joint_edits = cache(lambda system: change.find_causes(system, joined.link_with))

    def is_always_new(self, finding: ReportedFinding) -> bool:
        """Return whether the change answers for a finding in another system, although that system already had it."""
        return self._newly_takes_down_edited_system(finding) or self._outgrows_a_waiver(finding)

    def without_suppressions_of_others(self, report: Report) -> Report:
        """Return the report in which no other system suppresses a risk that the change adds to it."""
        findings = (
            replace(finding, suppressed=None) if self._is_suppressed_by_others(finding) else finding
            for finding in report.findings
        )
        return replace(report, findings=tuple(findings))

    def _is_suppressed_by_others(self, finding: ReportedFinding) -> bool:
        """Return whether a suppression in an unchanged system hides a risk that this change adds or worsens."""
        if finding.suppressed is None:
            return False
        if self.is_always_new(finding):
            return True
        return not self._change.matching.existed_before(finding) and self._is_unchanged(finding.system)

    def _outgrows_a_waiver(self, finding: ReportedFinding) -> bool:
        """Return whether a risk in another system now exceeds the `at` of an author's waiver, by any amount."""
        base_finding = self._change.matching.base_finding_of.get(finding.fingerprint)
        if (
            base_finding is None
            or not has_less_exposure(base_finding, finding)
            or not self._is_unchanged(finding.system)
        ):
            return False
        today = self._change.context.request.today
        return any(
            any(waivers_of(base_finding, connecting, today)) and not any(waivers_of(finding, connecting, today))
            for connecting in self._connecting_elements(finding)
        )

    def _connecting_elements(self, finding: ReportedFinding) -> list[list[Element]]:
        """Return for each edited system its flows, links and components that are connected to the finding's subject."""
        workspace = self._joined.head.workspace
        # A finding without harm is only about a manifest, so nothing leads to it.
        subject = subject_of(finding, workspace) if finding.harm else None
        return [ways_between(workspace.systems[author], subject) for author in self._edited_systems]

    def _newly_takes_down_edited_system(self, finding: ReportedFinding) -> bool:
        """Return whether an existing outage finding in another system now also affects a system that the change edits.

        To their team it is no worse. But the change has added the dependency.
        """
        base_finding = self._change.matching.base_finding_of.get(finding.fingerprint)
        if base_finding is None or not finding.lost or finding.severity < WARNING or not self._others.joined:
            return False
        # An outage finding's related places show what it takes down, so a new file there is a newly affected system.
        gained = {place.file for place in finding.related} - {place.file for place in base_finding.related}
        # A manifest that has only moved has no base file of its name.
        edited = gained & self._others.touched & self._change.base.report.sources.keys()
        return bool(edited) and self._is_unchanged(finding.system)

    def attributed(self, report: Report) -> Report:
        """Return the report with each new finding at its author's line, and without the others' existing findings."""
        placed = filter(None, map(self._place_for_author, report.findings))
        # A finding that is still in another team's export doesn't follow from this change.
        findings = [finding for finding in placed if finding.file not in self._other_teams_files]
        notes = dict.fromkeys((*report.note_records, *filter(None, map(self._note_on_existing_error, report.findings))))
        subsumed = tuple(self._place_hidden(report))
        return replace(with_findings(report, findings), note_records=tuple(notes), subsumed=subsumed)

    def _place_hidden(self, report: Report) -> Iterator[ReportedFinding]:
        """Yield the subsumed findings. Those that an ignore can uncover are placed as the shown ones are."""
        for finding in report.subsumed:
            placed = self._place_for_author(finding) if finding.hidden_by else finding
            if placed is None:
                continue
            if placed.file in self._other_teams_files:  # still in another team's export, so no ignore should uncover it
                placed = replace(placed, hidden_by=())
            yield placed

    @cached_property
    def _files(self) -> dict[str, str]:
        """Return the manifest of each system in the head revision."""
        return {name: snapshot.document.name for name, snapshot in self._change.head.system_snapshots.items()}

    def _is_unchanged(self, system: str) -> bool:
        """Return whether the change leaves the system as it is."""
        file = self._files.get(system)
        return file in self._other_teams_files or (
            file not in self._others.touched and not self._change.causes(system).fields
        )

    @cached_property
    def _edited_systems(self) -> list[str]:
        return [name for name in self._joined.head.workspace.systems if not self._is_unchanged(name)]

    @cached_property
    def _edited_manifests(self) -> set[str]:
        return {self._files[name] for name in self._edited_systems}

    def _place_for_author(self, finding: ReportedFinding) -> ReportedFinding | None:
        """Return the finding moved to the edit that causes it, if needed, or None if it only concerns another team."""
        if finding.code in MANIFEST_ERRORS:
            return None if self._is_excused(finding) else self._at_removal(finding)
        if finding.suppressed or not self._follows_from_change(finding):
            return finding
        if not self._is_joined(finding.system):
            return self._with_added_load(finding)
        if finding.address is None and finding.code in self._change.codes_of_changes:  # already at its edit
            return finding
        if not self._is_unchanged(finding.system):
            return self._in_edited_system(self._with_added_load(finding))
        return self._place_from_unchanged_system(finding)

    def _place_from_unchanged_system(self, finding: ReportedFinding) -> ReportedFinding | None:
        """Return an unchanged system's new finding at the edit behind it, or None if no caller can cause it."""
        is_from_file_check = finding.address is not None
        if is_from_file_check:  # such a check only reads the files of its own system
            return finding
        if is_their_own_matter(finding) and not self._puts_own_data_at_risk(finding):
            return None
        # It is not for the author to renew another team's suppression.
        remarks = tuple(remark for remark in finding.remark_records if not remark.is_way_out)
        return self._move_to_cause(self._with_added_load(replace(finding, remark_records=remarks)))

    def _follows_from_change(self, finding: ReportedFinding) -> bool:
        """Return whether the finding is new, or is documented in another system and so needs the author's line."""
        is_documented = self._new_findings.is_documented(finding) and self._is_unchanged(finding.system)
        return is_documented or self._new_findings.is_new(finding)

    def _puts_own_data_at_risk(self, finding: ReportedFinding) -> bool:
        """Return whether the finding spreads to a flow, and an edited system writes directly to its datastore."""
        store = subject_of(finding, self._joined.head.workspace)
        if not isinstance(store, Component) or not self._change.matching.has_blocking_new_harm(finding):
            return False
        return any(call.writes and call.system.name in self._edited_systems for call in store.incoming_calls)

    def _is_joined(self, system: str) -> bool:
        """Return whether the system is valid, and references join it with one that the change edits."""
        is_near = self._files.get(system) in self._others.joined
        return is_near and system in self._joined.head.workspace.systems and bool(self._edited_systems)

    def _with_added_load(self, finding: ReportedFinding) -> ReportedFinding:
        loads = (load for load in self._joined.added_loads if load.system == finding.system)
        remarks = [FindingRemark(load.remark, is_detail=True) for load in loads if load.component == finding.component]
        return with_remarks(finding, *remarks)

    def _in_edited_system(self, finding: ReportedFinding) -> ReportedFinding:
        """Return a finding on an edited system with the edits behind it, moving it if they are in another system."""
        is_design_risk = finding.harm and finding.address is None  # not from a check of manifests or deployment files
        if is_design_risk:
            if edits := self._proven_edits(finding, [finding.system]):
                finding = replace(finding, edits=edits)
            elif edits := self._proven_edits(
                finding, [name for name in self._edited_systems if name != finding.system]
            ):
                return self._move_to_edits(finding, edits)
        workspace = self._joined.head.workspace
        finding = with_other_teams(finding, workspace, self._edited_manifests)
        edited_lines = [(edit.file, edit.line) for edit in finding.edits]
        is_away_from_its_edits = edited_lines and (finding.file, finding.place.line) not in edited_lines
        if is_away_from_its_edits and remark_on_other_teams(finding, workspace):
            return self._at_own_edit(finding)
        return finding

    def _at_own_edit(self, finding: ReportedFinding) -> ReportedFinding:
        """Move a finding that affects another system to its first edit. Its ignore comment belongs at the old place."""
        edit = finding.edits[0]
        return replace(
            finding,
            file=edit.file,
            place=_place_of(edit, self._change.context.file(edit.file).head),
            # None shows the whole line, which is only safe in a manifest.
            excerpt=None if edit.file in self._edited_manifests else "",
            elsewhere=f"{finding.system}/{finding.component}",
            related=(RelatedPlace(finding.file, finding.place, "a full check reports it here"), *finding.related),
            ignorable_at=((finding.file, finding.place.line),),
        )

    def _move_to_cause(self, finding: ReportedFinding) -> ReportedFinding:
        """Move a finding in an unchanged system to the edits that cause it, or else to the author's nearest link."""
        if edits := self._proven_edits(finding, self._edited_systems) or self._nearest_edits(finding):
            return self._move_to_edits(finding, edits)
        # A new system has no edits, and neither has a run with `--set`.
        workspace = self._joined.head.workspace
        subject = subject_of(finding, workspace)
        link = (subject and link_towards(subject, self._edited_systems)) or workspace.systems[self._edited_systems[0]]
        file = link.system.document.name
        return self._apply_own_suppressions(
            moved(finding, file, place_of_field(link, ""), workspace, self._edited_manifests)
        )

    def _proven_edits(self, finding: ReportedFinding, systems: Sequence[str]) -> tuple[Edit, ...]:
        """Return the edits of these systems without which the finding is gone or milder."""
        return tuple(edit for system in systems for edit in self._joint_edits(system).proven_causes(finding))

    def _nearest_edits(self, finding: ReportedFinding) -> tuple[Edit, ...]:
        """Return the edits upstream or downstream of the finding's subject, or failing that, the first edits."""
        subject = subject_of(finding, self._joined.head.workspace)
        for is_near in (True, False):
            for system in self._edited_systems:
                # The empty route matches every edit.
                routes = routes_around(subject, system) if subject and is_near else [()]
                if edits := self._change.causes(system).at_routes(routes, finding):
                    return edits
        return ()

    def _move_to_edits(self, finding: ReportedFinding, edits: Sequence[Edit], own_fix: str = "") -> ReportedFinding:
        """Move the finding to its first edit. Its fix starts with `own_fix`, or else with reverting the edit."""
        edit = edits[0]
        place = _place_of(edit, self._change.context.file(edit.file).head)
        workspace = self._joined.head.workspace
        first_fix = ReportedAlternative(own_fix) if own_fix else rollback_of_edit(edit)
        finding = moved(finding, edit.file, place, workspace, self._edited_manifests, first_fix)
        return self._apply_own_suppressions(replace(finding, edits=tuple(edits)))

    def _apply_own_suppressions(self, finding: ReportedFinding) -> ReportedFinding:
        """Return the finding suppressed by an edited system's waiver. If it has grown, add the waiver that it needs."""
        change = self._change
        elements_by_system = self._connecting_elements(finding)
        for elements in elements_by_system:
            if suppression := find_suppressing_waiver(finding, elements, self._new_findings):
                return replace(finding, suppressed=suppression)
        element = next((element for elements in elements_by_system for element in elements), None)
        base_finding = change.matching.base_finding_of.get(finding.fingerprint)
        has_grown = (
            base_finding is not None and base_finding.severity >= WARNING and is_worse_for_gate(finding, base_finding)
        )
        if element is not None and (has_grown or self._outgrows_a_waiver(finding)):
            waiver = needed_waiver(finding, element.system, route_of(element), change.context.request.today)
            return replace(finding, needed_ignores=(waiver,))
        return finding

    def _is_excused(self, error: ReportedFinding) -> bool:
        """Return whether a manifest error existed, and is another team's or a reference that their change broke."""
        if not self._change.matching.existed_before(error):
            return False
        return self._is_unchanged(error.system) or reference_of(error, self._change.head) is not None

    def _note_on_existing_error(self, finding: ReportedFinding) -> Note | None:
        """Return the note that replaces an excused error of a manifest in the repository, or None."""
        if (
            finding.code not in MANIFEST_ERRORS
            or finding.file in self._other_teams_files
            or not self._is_excused(finding)
        ):
            return None
        return Note(f"{finding.message} (this error predates the change)", finding.file, finding.place.line)

    def _at_removal(self, error: ReportedFinding) -> ReportedFinding:
        """Move an error on a cross-system reference to the edit that breaks it. Return any other error unchanged."""
        reference = reference_of(error, self._change.head)
        if reference is None or error.system not in self._joined.head.workspace.systems:
            return error
        edits = removal_edits(error, reference, self._change, self._others)
        if not edits:
            return error
        finding, own_fix = broken_by_change(error, reference)
        return replace(self._move_to_edits(finding, edits, own_fix), elsewhere=reference.text)


def _place_of(edit: Edit, lines: Sequence[str]) -> Place:
    """Return the place of the edit's key in its line, or else that of the line's text."""
    text = "".join(lines[edit.line - 1 : edit.line])
    key = edit.name.rpartition(".")[2]
    start = text.find(f"{key}:") if text.count(f"{key}:") == 1 else -1
    if start >= 0:
        return Place(edit.line, start + 1, edit.line, start + len(key) + 1)
    indent = len(text) - len(text.lstrip())
    return Place(edit.line, indent + 1, edit.line, max(indent, len(text.partition(" #")[0].rstrip())) + 1)
