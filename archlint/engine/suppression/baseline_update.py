"""Compares a baseline with a run, and brings it up to date. Only entries that the run has checked can change."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec import Struct
from msgspec.structs import replace

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.results import Report, ReportedFinding
from archlint.engine.suppression.baseline import Baseline, Entry, baseline_of, round_exposure
from archlint.engine.suppression.baseline_match import BaselineMatch, key_to_store, renewed
from archlint.engine.suppression.raised_severities import may_have_risen
from archlint.engine.suppression.stale_entries import Absences, Search, UncheckedPart
from archlint.engine.suppression.worsened_findings import AcceptedLevel


class BaselineComparison(Struct, frozen=True):
    """The differences between a baseline and the findings of a run.

    `missing` are findings without an entry. `outgrown` are findings that are worse than their entry. `stale` are
    entries whose finding is gone. `unchecked` are the other entries without a finding, each with what the run did not
    check. `errors` are manifest errors, which no baseline accepts.
    """

    report: Report
    absences: Absences
    missing: tuple[ReportedFinding, ...]
    outgrown: tuple[ReportedFinding, ...]
    stale: tuple[Entry, ...]
    unchecked: Mapping[Entry, UncheckedPart]
    errors: tuple[ReportedFinding, ...]

    @property
    def match(self) -> BaselineMatch:
        return self.absences.match

    @property
    def baseline(self) -> Baseline:
        return self.match.baseline

    @property
    def holds(self) -> bool:
        """Return whether the baseline is up to date: nothing is missing, outgrown or stale, and there is no error."""
        return not (self.missing or self.outgrown or self.stale or self.errors)


class Update(Struct, frozen=True):
    """A baseline after `write` or `prune`, and how many of its entries are new or changed."""

    baseline: Baseline
    added: int
    changed: int
    removed: int


def compare(baseline: Baseline, report: Report, search: Search | None = None) -> BaselineComparison:
    """Return the differences between a baseline and the report of a run without that baseline.

    A finding that an ignore or a waiver suppresses needs no entry, but keeps one.
    """
    absences = Absences(baseline, report, search or Search())
    match = absences.match
    absent = [entry for entry in baseline.entries.values() if entry.identity not in match.used]
    parts = {entry: absences.unchecked_part(entry) for entry in absent}
    unaccepted = [finding for finding in _acceptable_findings(report) if match.suppress(finding) is None]
    return BaselineComparison(
        report,
        absences,
        missing=tuple(finding for finding in unaccepted if not match.entries_of(finding)),
        outgrown=tuple(finding for finding in unaccepted if match.entries_of(finding)),
        stale=tuple(entry for entry, part in parts.items() if part is None),
        unchecked={entry: part for entry, part in parts.items() if part is not None},
        errors=tuple(finding for finding in report.findings if finding.code in MANIFEST_ERRORS),
    )


def written(comparison: BaselineComparison, reason: str | None = None) -> Update:
    """Return the baseline with the run's findings in place of the entries that the run has checked.

    Existing reasons stay. `reason` is for the entries that have none.
    """
    match = comparison.match
    report = comparison.report
    entries = [_entry_for(finding, comparison, reason) for finding in _acceptable_findings(report)]
    # A finding that another one hides gets no new entry, but keeps an existing one.
    shown_keys = {(finding.system, finding.fingerprint) for finding in report.findings}
    for hidden in report.subsumed:
        if (hidden.system, hidden.fingerprint) in shown_keys:
            continue
        if entry := match.entry_of(hidden):
            entries.append(_with_location(entry, hidden, comparison))
    return _update(comparison, entries, added=len(comparison.missing))


def pruned(comparison: BaselineComparison) -> Update:
    """Return the baseline without the entries whose findings are gone."""
    findings = comparison.report.with_subsumed
    entries = [renewed(entry, finding) for finding in findings for entry in comparison.match.entries_of(finding)]
    return _update(comparison, entries, added=0)


def _update(comparison: BaselineComparison, entries: list[Entry], added: int) -> Update:
    """Return the update that leaves these entries in the baseline, plus those that the run did not check."""
    before = comparison.baseline
    after = baseline_of([*comparison.unchecked, *entries], before.file)
    added_or_changed = sum(before.entries.get(identity) != entry for identity, entry in after.entries.items())
    removed = len(before.entries) + added - len(after.entries)
    return Update(after, added=added, changed=added_or_changed - added, removed=removed)


def _acceptable_findings(report: Report) -> list[ReportedFinding]:
    """Return the findings that a baseline can accept, which excludes suppressed ones and manifest errors."""
    return [
        finding for finding in report.findings if finding.suppressed is None and finding.code not in MANIFEST_ERRORS
    ]


def _entry_for(finding: ReportedFinding, comparison: BaselineComparison, reason: str | None) -> Entry:
    """Return the baseline entry for a finding. The reason of an old entry wins over `reason`."""
    match = comparison.match
    old = match.entry_of(finding)
    old_reasons = (entry.reason for entry in (old, *match.entries_of(finding)) if entry and entry.reason)
    reason = next(old_reasons, reason)
    system = comparison.report.deciding_system(finding)
    # If this run read less of the system, the finding may only seem milder, so keep the accepted level.
    if old and comparison.absences.may_seem_milder(old, system) and not old.accepted.outgrown_by(finding):
        return _with_location(replace(old, reason=reason), finding, comparison)
    entry = Entry(
        fingerprint=finding.fingerprint,
        code=finding.code,
        system=finding.system,
        route=finding.path,
        severity=finding.severity,
        exposure=round_exposure(finding.exposure),
        reason=reason,
        key=key_to_store(finding),
        limit=AcceptedLevel.of(finding).limit,
        may_have_risen=may_have_risen(finding.rises, finding.severity),
    )
    return _with_location(entry, finding, comparison)


def _with_location(entry: Entry, finding: ReportedFinding, comparison: BaselineComparison) -> Entry:
    """Return the entry with the project, the production and the file of its finding."""
    projects = comparison.match.projects
    system = comparison.report.deciding_system(finding)
    site = projects.sites[system]
    return replace(
        entry,
        system=system,
        project=projects.stored(site.project),
        production=site.production,
        source=site.source,
        # `--objective` only applies to a `--from` run, which is one with a `source`.
        objective=(site.objective or entry.objective) if site.source else "",
        file=projects.stored(finding.file),
    )
