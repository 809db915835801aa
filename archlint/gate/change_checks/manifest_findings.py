"""Checks manifest edits for weakened or deleted safeguards, and for removed values that hide a risk."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from msgspec.structs import replace

from archlint.common.phrases import common_prefix_length
from archlint.engine.findings.fingerprint import fingerprint, route_steps
from archlint.engine.findings.priority import loses_stored_data
from archlint.engine.findings.results import Edit, ReportedFinding
from archlint.gate.attribution.edit_words import edit_of_listed
from archlint.gate.change_checks.hidden_findings import hiding_manifests
from archlint.gate.change_checks.runs import ChangeCheckRun, line_origin, run_change_checks
from archlint.gate.deciding.advised import only_applies_fixes
from archlint.gate.diff.effects import EditEffect
from archlint.gate.diff.fields import rollback_of
from archlint.gate.snapshots.values import as_text
from archlint.production.blind_spots import LessStated, OriginsLine
from archlint.production.changes import Revisions
from archlint.production.edited_fields import EditedField
from archlint.production.model import Production
lazy from archlint.engine.findings.listed_edits import ListedEdit
lazy from archlint.fix import Precaution
lazy from archlint.gate.deciding.new_findings import NewFindings
lazy from archlint.gate.diff.classified_edits import ClassifiedEdit
lazy from archlint.gate.diff.origin_lines import measurable_values, measured_origin_lines

_Group = tuple["ListedEdit", list["ClassifiedEdit"]]


class ManifestFindings:
    """Runs the checks of changes on the manifest edits of a change."""

    def __init__(self, new_findings: NewFindings) -> None:
        self._new_findings = new_findings
        self._change = new_findings.change
        self._edits = new_findings.change.edits

    def runs(self) -> list[ChangeCheckRun]:
        return [*self.on_edited_fields(), *self._on_hidden_risks()]

    def on_edited_fields(self) -> Iterator[ChangeCheckRun]:
        """Yield a run for each edit that weakens a safeguard, cuts a limit or replaces a key."""
        risky_edits = [edit for edit in self._edits.declared if edit.has_effect("weakened", "cut", "replaced")]
        groups = self._change.edit_list.grouped(risky_edits)
        risk_messages = self._risks_with_worst_values(groups)
        for listed, edits in groups:
            # A safeguard without a name in manifest_edits.tsv is only reported if disabling it would cause a finding.
            is_unnamed_safeguard = listed.effect == "weakened" and not listed.effect_name
            if is_unnamed_safeguard and listed not in risk_messages:
                continue
            yield from self._runs_on_group(listed, edits, risk_messages.get(listed, ""))

    def _runs_on_group(self, listed: ListedEdit, edits: Sequence[ClassifiedEdit], shown: str) -> list[ChangeCheckRun]:
        """Return one run for the edits of one line, or one for each store if they risk data."""
        no_deployment_files = Revisions(Production(), Production())
        run = self._run_checks_on(listed, edits[0], self._subject(listed, edits[0], shown), no_deployment_files)
        if len(edits) == 1 or not any(map(loses_stored_data, run.findings)):
            return [run]
        alone = (group for edit in edits for group in self._change.edit_list.grouped([edit]))
        return [run for group in alone for run in self._runs_on_group(*group, shown)]

    def _subject(self, listed: ListedEdit, edit: ClassifiedEdit, shown: str) -> EditedField:
        """Return the edit as a subject for checks. `shown` is the message that its worst value causes, or ""."""
        assert edit.effect is not None
        worst = ", ".join(f"`{'.'.join((listed.field, *keys))}: {as_text(data)}`" for keys, data in edit.effect.worst)
        return EditedField(
            at=line_origin(self._change, listed.file, listed.line),
            effect=edit.effect.kind,
            name=edit.effect.name,
            field=listed.field,
            owner=listed.owners,
            text=listed.text,
            before=listed.before or "",
            is_deleted=listed.after is None,
            worst=worst,
            shown=shown,
        )

    def _risks_with_worst_values(self, groups: Sequence[_Group]) -> dict[ListedEdit, str]:
        """Return the message of the worst new finding that each deleted safeguard would give with its worst value.

        Named safeguards are skipped, because deleting one is reported anyway.
        """
        deletions = [(listed, members) for listed, members in groups if listed.after is None and not listed.effect_name]
        deleted_or_relaxed = {edit.change for edit in self._edits.deleted_or_relaxed}
        edits = [edit for _, members in deletions for edit in members if edit.change in deleted_or_relaxed]
        if not edits:
            return {}
        messages: dict[ListedEdit, str] = {}
        for finding in self._findings_with_worst_values(edits):
            nearness = [max(_nearness(edit, finding) for edit in members) for _, members in deletions]
            nearest_deletion, _ = deletions[nearness.index(max(nearness))]
            messages.setdefault(nearest_deletion, finding.message)
        return messages

    def _findings_with_worst_values(self, deletions: Sequence[ClassifiedEdit]) -> Iterator[ReportedFinding]:
        """Yield the new findings that appear if these safeguards are disabled, but not with their base values."""
        change = self._change
        with_worst_values = change.head_with(self._edits.base_values(worst=deletions))
        if with_worst_values is None or change.copies.head_with_base_values is None:
            return
        base_to_worst = change.match(change.copies.head_with_base_values, with_worst_values)
        for finding in self._new_findings.only_in_trial(with_worst_values):
            if not base_to_worst.existed_before(finding):
                yield finding

    def _on_hidden_risks(self) -> Iterator[ChangeCheckRun]:
        """Yield a run for each edit that hides a risk which the same change adds.

        Such a risk appears once deleted and relaxed values are restored.
        """
        change = self._change
        messages: dict[ListedEdit, list[str]] = {}
        hiding: dict[ListedEdit, list[ClassifiedEdit]] = {}
        with_base_values = change.copies.head_with_base_values
        if not with_base_values:
            return
        for finding in self._new_findings.only_in_trial(with_base_values):
            edits = change.edits_that_remove_finding(finding)
            listed, _ = change.edit_list.grouped(edits)[0]
            messages.setdefault(listed, []).append(finding.message)
            hiding.setdefault(listed, []).extend(edits)
        # A fix may remove one value and set another, which together leave no risk.
        if not hiding or only_applies_fixes(change):
            return
        for listed, origins in self._origin_lines(hiding):
            if listed.file not in hiding_manifests(change):  # those are already reported
                at = line_origin(change, listed.file, listed.line)
                subject = LessStated(at, tuple(messages[listed]), listed.text, origins)
                yield self._run_checks_on(listed, hiding[listed][0], subject)

    def _origin_lines(
        self, hiding: Mapping[ListedEdit, Sequence[ClassifiedEdit]]
    ) -> Iterator[tuple[ListedEdit, tuple[OriginsLine, ...]]]:
        """Yield each edit that hides a risk, with the `origins` lines that would declare its values as measured.

        The gate accepts a measurement. An edit that can't be one, such as a lower SLO, gets no lines.
        """
        blamed = {edit.change: edit for edits in hiding.values() for edit in edits}
        measurable = filter(measurable_values, self._edits.deleted_or_relaxed)
        unblamed = [edit for edit in measurable if edit.change not in blamed]
        # The other relaxed values may hide a risk together. They then need lines too, or would block the next run.
        if not self._hide_a_risk(unblamed):
            unblamed = []
        for listed, edits in hiding.items():
            values = measurable_values(*edits, *unblamed) if measurable_values(edits[0]) else []
            yield listed, measured_origin_lines(values, self._change.context.request.today)

    def _hide_a_risk(self, edits: Sequence[ClassifiedEdit]) -> bool:
        """Return whether reverting these edits together reveals a new warning or error."""
        reverted = self._change.head_with([rollback_of(edit.change, edit.pair) for edit in edits])
        return reverted is not None and bool(self._new_findings.only_in_trial(reverted))

    def on_replaced_store(self, edit: ClassifiedEdit, precaution: Precaution) -> ChangeCheckRun:
        """Return the run for an edit that replaces a store, as its precaution says."""
        ((listed, _),) = self._change.edit_list.grouped([edit])
        subject = self._subject(listed, replace(edit, effect=EditEffect("replaced")), precaution.text)
        return self._run_checks_on(listed, edit, subject, Revisions(Production(), Production()))

    def _run_checks_on(self, listed: ListedEdit, edit: ClassifiedEdit, *arguments: object) -> ChangeCheckRun:
        """Run the checks of changes with these arguments, and return their findings placed at the edited field."""
        snapshot = edit.change.location.snapshot
        document = snapshot.document
        # Several owners only share an edit if it comes from one line of `defaults`.
        is_in_defaults = listed.other_owners and edit.change.head is None
        path = ("defaults",) if is_in_defaults else snapshot.written_path(edit.change.location.path)
        name = listed.field or listed.owner
        shown_edit = Edit(listed.file, listed.line, name, listed.before or "", details=edit_of_listed(listed))
        run = run_change_checks(self._change, arguments, edit.pair.name, document.name, listed.path)
        return run.with_findings(
            replace(
                finding,
                file=document.name,
                place=document.spans.place_of(path, "key"),
                excerpt=None,
                path=listed.path,
                component=edit.component,
                fingerprint=fingerprint(finding.code, edit.pair.name, listed.path, listed.field),
                edits=(shown_edit,),
            )
            for finding in run.findings
        )


def _nearness(edit: ClassifiedEdit, finding: ReportedFinding) -> int:
    """Return how many steps the route of an edit shares with the nearest field that the finding or its Fix names."""
    routes = (finding.path, *(value.path for value in finding.advised))
    return max(common_prefix_length(edit.change.route, route_steps(route)) for route in routes)
