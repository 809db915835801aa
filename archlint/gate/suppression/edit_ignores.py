"""Applies `ignore[CODES] this edit: reason`, which accepts the listed checks' findings of the edit below it."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from msgspec.structs import replace

from archlint.engine.findings.needed_ignores import PLACEHOLDER, THIS_EDIT, NeededIgnore
from archlint.engine.findings.priority import loses_stored_data, store_of
from archlint.engine.findings.results import EvidenceRow, ReportedFinding, Suppressed
from archlint.engine.suppression.admission import OWN_COMMENT_NEEDED, not_counted_row
from archlint.gate.suppression.diff import SuppressionDiff
from archlint.manifest.text.credentials import without_credentials
from archlint.plugin import WARNING
lazy from archlint.engine.findings.listed_edits import EditGroup
lazy from archlint.engine.suppression.ignore_syntax import WrittenIgnore
lazy from archlint.gate.deciding.edit_groups import EditGroups
lazy from archlint.gate.revision_pair import RevisionPair


class EditIgnores:
    """The `this edit:` comments that a change adds, as a Suppressor.

    `lasting_ignore` returns the ignore or waiver that a finding would need otherwise.
    """

    def __init__(
        self, groups: EditGroups, change: RevisionPair, lasting_ignore: Callable[[ReportedFinding], NeededIgnore | None]
    ) -> None:
        self._groups = groups
        self._diff = change.analysis(SuppressionDiff)
        self._is_allowed = change.context.options.allow_new_ignores
        self._lasting_ignore = lasting_ignore

    def suppress(self, finding: ReportedFinding) -> Suppressed | None:
        ignore = next(filter(_has_reason, self._ignores_for(finding)), None)
        if ignore is None or not self._is_allowed or self._why_rejected(finding):
            return None
        return Suppressed("inline", without_credentials(ignore.reason), is_new=True, is_for_edit=True)

    def remembered(self, finding: ReportedFinding) -> Iterator[EvidenceRow]:
        """Yield an evidence row if a comment on the finding's edit lists its check, but doesn't count."""
        if not any(self._ignores_for(finding)):
            return
        if not self._is_allowed:
            yield not_counted_row("ignored", "not-allowed")
        elif reason := self._why_rejected(finding):
            text = f"for this edit, but {reason}"
            yield EvidenceRow("ignored", text, "", text, is_refusal=True)
        else:
            yield not_counted_row("ignored", "not-exact")

    def needed_ignore(self, finding: ReportedFinding) -> NeededIgnore | None:
        """Return the `this edit:` comment that would suppress the finding, or None if none can."""
        group = self._groups.find(finding)
        if group is None or not group.takes_comment or self._why_rejected(finding):
            return None
        return NeededIgnore((finding.selector,), group.file, group.line, reason=f"{THIS_EDIT}: {PLACEHOLDER}")

    def _ignores_for(self, finding: ReportedFinding) -> Iterator[WrittenIgnore]:
        """Yield the new comments on the finding's edit that list its check."""
        group = self._groups.find(finding)
        if group is None or finding.severity < WARNING:
            return
        for ignore in self._diff.new_edit_ignores(group.file):
            # A deletion is placed on the line that follows it, which may be blank.
            lines = range(ignore.line, ignore.acts_on + 1)
            if ignore.is_for(finding) and self._groups.group_edited_in(group.file, lines) is group:
                yield ignore

    def _why_rejected(self, finding: ReportedFinding) -> str:
        """Return why no comment on its edit can accept the finding, or "" if one can."""
        # A finding in another team's system already has the waiver that it needs.
        lasting = next(iter(finding.needed_ignores), None) or self._lasting_ignore(replace(finding, suppressed=None))
        if lasting is None:
            return "no ignore comment can suppress it"
        if lasting.waiver:
            return "a risk that got worse needs a waiver, which records its level"
        group = self._groups.find(finding)
        if group is not None and loses_stored_data(finding) and len(self._stores_at_risk(group)) > 1:
            return OWN_COMMENT_NEEDED
        return ""

    def _stores_at_risk(self, group: EditGroup) -> set[tuple[str, str]]:
        return set(map(store_of, filter(loses_stored_data, self._groups.members(group))))


def _has_reason(ignore: WrittenIgnore) -> bool:
    return ignore.reason not in ("", PLACEHOLDER)
