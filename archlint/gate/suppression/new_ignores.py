"""Applies the ignores and waivers that a change adds for findings of the checks of changes.

The subject of such a finding may be deleted, and so have no line for a comment. Neither has one in JSON, or in another
system. The ignore may therefore be in any file that the change touches, if its reason names the subject. Such an ignore
or waiver holds only for the change that adds it.
"""

from __future__ import annotations

import datetime
import os
import re
from collections.abc import Iterable, Iterator
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.needed_ignores import PLACEHOLDER, WITHOUT_HASH_COMMENTS, NeededIgnore
from archlint.engine.findings.priority import loses_stored_data, store_of
from archlint.engine.findings.results import EvidenceRow, Report, ReportedFinding, Suppressed
from archlint.engine.findings.sites import Site
from archlint.engine.running.subjects import ACCEPTANCE_SUBJECTS
from archlint.engine.running.worse import has_worsened
from archlint.engine.suppression.admission import (
    SHARED_COMMENT_ROW,
    name_in_its_file,
    not_counted_row,
    pattern_of,
    subject_name,
)
from archlint.engine.suppression.shared_values import takes_no_comment
from archlint.engine.suppression.worsened_findings import exposure_text, is_worse_for_gate
from archlint.gate.suppression.diff import SuppressionDiff
from archlint.manifest.text.credentials import without_credentials
from archlint.plugin import Trait
lazy from archlint.engine.suppression.reach import SuppressionScope, is_inside, reach_of_file
lazy from archlint.gate.deciding.new_findings import NewFindings
lazy from archlint.gate.suppression.data_loss import NewLosses
lazy from archlint.manifest.text.writing import scalar
lazy from archlint.system.elements import System

_ADVISED_TERM = datetime.timedelta(days=90)


class _NewSuppression(Struct, frozen=True):
    """An ignore or a waiver that the change adds. `lines` has the file and line that a comment acts on."""

    checks: tuple[str, ...]
    text: str
    suppression: Suppressed
    file: str
    lines: tuple[tuple[str, int], ...] = ()
    environments: tuple[str, ...] = ()


class ChangeSuppressions:
    """The ignores and waivers that a change adds for the checks of changes, as a Suppressor."""

    def __init__(self, report: Report, new_findings: NewFindings) -> None:
        change = new_findings.change
        self._change = change
        self._report = report
        self._new_findings = new_findings
        self._today = change.context.request.today
        self._is_allowed = change.context.options.allow_new_ignores
        self._diff = change.analysis(SuppressionDiff)
        self._codes_of_change_checks = change.codes_of_changes

    @cached_property
    def losses(self) -> NewLosses:
        return NewLosses(self._report, self._new_findings)

    def suppress(self, finding: ReportedFinding) -> Suppressed | None:
        """Return how a new ignore or waiver with a reason suppresses the finding. None without --allow-new-ignores."""
        if not self._is_allowed:
            return None
        for added in self._added_for(finding):
            if _has_reason(added, finding) and not self._is_for_other_stores(added, finding):
                return _redact_reason(added.suppression, finding)
        return None

    def remembered(self, finding: ReportedFinding) -> Iterator[EvidenceRow]:
        """Yield an evidence row if a new ignore or waiver names the finding but does not count."""
        added = list(self._added_for(finding))
        if not added:
            return
        if not self._is_allowed:
            yield not_counted_row("ignored", "not-allowed")
        elif all(self._is_for_other_stores(suppression, finding) for suppression in added):
            yield SHARED_COMMENT_ROW
        else:
            yield not_counted_row("ignored", "not-exact")

    def _is_for_other_stores(self, added: _NewSuppression, finding: ReportedFinding) -> bool:
        return any(self.losses.is_for_other_stores(added.suppression, finding, line) for line in added.lines)

    def needed_ignore(self, finding: ReportedFinding) -> NeededIgnore | None:
        """Return the ignore or waiver that would suppress a new finding, or None if no ignore can."""
        if not self._is_allowed or not self._can_be_ignored(finding):
            return None
        if waiver := self._waiver_for_worse(finding):
            return waiver
        # An ignore that names its subject may go in any changed file, so it needs no line.
        if finding.code in self._codes_of_change_checks or self._has_no_own_line(finding):
            needs_name = finding.is_removed or self.losses.is_shared(finding, (finding.file, finding.place.line))
            line = 0 if needs_name else finding.place.line
            return NeededIgnore((finding.selector,), finding.file, line, subject=subject_name(finding))
        if not takes_no_comment(finding) and (place := self._unshared_line(finding)):
            return NeededIgnore((finding.selector,), *place)
        return NeededIgnore((finding.selector,), subject=name_in_its_file(finding))

    def _unshared_line(self, finding: ReportedFinding) -> tuple[str, int] | None:
        """Return the line for the finding's ignore, or None if each line would accept another store's loss too."""
        line = self._line_for_ignore(finding)
        return self.losses.own_line(finding) if self.losses.is_shared(finding, line) else line

    def _waiver_for_worse(self, finding: ReportedFinding) -> NeededIgnore | None:
        """Return the waiver for a finding that got worse, if it has a level to record and a manifest to hold it."""
        base = self._change.matching.base_finding_of.get(finding.fingerprint)
        if base is None or finding.exposure is None or not is_worse_for_gate(finding, base):
            return None
        head = self._change.matching.pair(finding.system).head
        is_in_other_system = finding.elsewhere and not finding.ignorable_at
        names_one_element = len(route_steps(finding.path)) > 1  # or else a new waiver doesn't count
        if is_in_other_system or not names_one_element or not (head and head.is_written and head.system):
            return None
        site = self._change.head.report.scope.sites[finding.system]
        environment = (site.production or "production") if site.other_productions else ""
        return needed_waiver(finding, head.system, finding.path, self._today, environment)

    def _can_be_ignored(self, finding: ReportedFinding) -> bool:
        if finding.code in MANIFEST_ERRORS:
            # The only manifest error that can be ignored is one that the change causes in another team's system.
            return bool(finding.elsewhere)
        return Trait.NOT_IGNORABLE not in finding.traits and finding.code not in self._codes_of_checks_on_suppressions

    @cached_property
    def _codes_of_checks_on_suppressions(self) -> frozenset[str]:
        return self._change.head.report.codes_visiting(*ACCEPTANCE_SUBJECTS)

    def _line_for_ignore(self, finding: ReportedFinding) -> tuple[str, int]:
        """Return the file and line above which an ignore suppresses the finding, and as few others as possible."""
        # A finding that affects another team was moved to its edit. An ignore at its original line holds in later runs.
        if finding.elsewhere and finding.ignorable_at:
            return finding.ignorable_at[0]
        finding_line = finding.file, finding.place.line
        # In Terraform, prefer a line that the change edits: an ignore inside a module would cover its old callers too.
        for file, line in (finding_line, *finding.ignorable_at):
            is_hcl = file.endswith((".tf", ".tofu", ".hcl"))
            if is_hcl and line in self._change.context.file(file).replaced:
                return file, line
        return finding_line

    def _has_no_own_line(self, finding: ReportedFinding) -> bool:
        """Return whether the finding has moved from another system to a deleted line, or is a broken reference."""
        is_from_other_system = finding.elsewhere and not finding.ignorable_at
        if not is_from_other_system:
            return False
        is_broken_reference = not finding.harm  # a manifest error has no harm score
        if is_broken_reference:
            return True
        written_lines = self._change.context.file(finding.file).replaced
        return finding.place.line not in written_lines

    def _added_for(self, finding: ReportedFinding) -> Iterator[_NewSuppression]:
        """Yield the new ignores and waivers of the finding's check that are on its line or name its subject."""
        # These findings may have no line for a comment. All others are left to ordinary ignores and waivers.
        may_be_named = finding.code in self._codes_of_change_checks or finding.elsewhere or _is_named_by_file(finding)
        for added in self._added if may_be_named else self._naming_store_of(finding):
            is_on_line = not finding.is_removed and (finding.file, finding.place.line) in added.lines
            if finding.names.isdisjoint(added.checks):
                continue
            accepted_exposure = added.suppression.at
            if has_worsened(finding.exposure, accepted_exposure):
                continue
            if added.suppression.by == "inline" and Trait.NOT_IGNORABLE in finding.traits:
                continue
            if is_on_line or (_subject_pattern(finding).search(added.text) and self._reaches(added, finding)):
                yield added

    def _naming_store_of(self, finding: ReportedFinding) -> Iterator[_NewSuppression]:
        """Yield the new comments that name the store of a data loss, which may share all its lines with another."""
        for added in self._added if loses_stored_data(finding) else ():
            if added.suppression.by == "inline" and store_of(finding) in self.losses.named_in(added.text):
                yield added

    def _reaches(self, added: _NewSuppression, finding: ReportedFinding) -> bool:
        """Return whether an ignore or a waiver is for the finding's project and environment. Names repeat in others."""
        if added.file == finding.file and not added.environments:
            return True
        report = self._change.head.report
        sites = report.scope.own_sites
        site = sites.get(report.deciding_system(finding))
        if site is None:  # the change has removed its system
            return True
        if _owner_of(added.file, site, sites.values()) is not site:
            return False
        is_waiver = added.suppression.by == "waiver"
        reach = SuppressionScope(productions=added.environments) if is_waiver else reach_of_file(added.file, site)
        return reach.covers(site)

    @cached_property
    def _added(self) -> list[_NewSuppression]:
        """Return all ignore comments and waivers that the change adds."""
        return [*self._new_comments(), *self._new_waivers()]

    def _new_comments(self) -> Iterator[_NewSuppression]:
        for name in self._change.context.changed:
            for ignore in self._diff.new_ignores(name):
                suppression = Suppressed("inline", ignore.reason, is_new=True)
                yield _NewSuppression(ignore.names, ignore.reason, suppression, name, ((name, ignore.acts_on),))

    def _new_waivers(self) -> Iterator[_NewSuppression]:
        for system, snapshot in self._change.head.system_snapshots.items():
            if system not in self._change.head.report.scope.systems:
                continue
            for waiver in self._diff.valid_new_waivers(system):
                reason = str(waiver.get("reason", ""))
                suppression = Suppressed("waiver", reason, str(waiver["until"]), is_new=True, at=waiver.get("at"))
                text = f"{waiver.get('path', '')} {reason}"
                environments = tuple(waiver.get("productions", ()))
                checks = (str(waiver["check"]),)
                yield _NewSuppression(checks, text, suppression, snapshot.document.name, (), environments)


def needed_waiver(
    finding: ReportedFinding, system: System, route: str, today: datetime.date, environment: str = ""
) -> NeededIgnore:
    """Return the waiver at a route of the system that accepts the finding as it is now, and no worse."""
    fields = [f"check: {finding.selector}", f"path: {scalar(route)}"]
    if finding.exposure is not None:
        fields.append(f"at: {exposure_text(finding.exposure)}")
    if environment:
        fields.append(f"productions: [{scalar(environment)}]")
    fields += [f"owner: {scalar(system.spec.owner or system.name)}", f"until: {today + _ADVISED_TERM}"]
    waiver = "{" + ", ".join((*fields, f"reason: {PLACEHOLDER}")) + "}"
    return NeededIgnore((finding.selector,), system.document.name, waiver=waiver)


def _owner_of(file: str, site: Site, sites: Iterable[Site]) -> Site:
    """Return the site that a file belongs to: `site` if that reads it, and otherwise the nearest enclosing project."""
    if file in site.files:
        return site
    around = [other for other in (site, *sites) if is_inside(file, other.project)]
    return max(around, key=lambda other: (file in other.files, len(os.path.realpath(other.project))), default=site)


def _is_named_by_file(finding: ReportedFinding) -> bool:
    return finding.excerpt is not None and finding.file.endswith(WITHOUT_HASH_COMMENTS)


def _subject_pattern(finding: ReportedFinding) -> re.Pattern[str]:
    """Return a pattern that finds the finding's address or route as a whole name in a text."""
    names = [subject_name(finding), finding.path]
    if _is_named_by_file(finding) or loses_stored_data(finding):
        names.append(name_in_its_file(finding))
    return pattern_of(names)


def _has_reason(added: _NewSuppression, finding: ReportedFinding) -> bool:
    """Return whether the text of an ignore or a waiver says more than the subject's name and the placeholder."""
    return re.findall(r"\w+", _subject_pattern(finding).sub("", added.text)) not in ([], [PLACEHOLDER])


def _redact_reason(suppression: Suppressed, finding: ReportedFinding) -> Suppressed:
    """Return the suppression without credentials in its reason."""
    # Redact the parts around the subject's name separately: the reason after `db_password:` is no password.
    pieces = _subject_pattern(finding).split(suppression.reason or "")  # includes the names themselves
    return replace(suppression, reason="".join(map(without_credentials, pieces)))
