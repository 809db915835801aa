"""Reports what a change hides from archlint: parts that are no longer read, and removed manifest facts."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence

from archlint.engine.findings.priority import by_urgency
from archlint.engine.findings.results import ReportedFinding
from archlint.engine.reporting.causes import distinct_findings
from archlint.gate.change_checks.runs import ChangeCheckRun, line_origin, run_change_checks
from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot, system_of
from archlint.plugin import Severity
from archlint.production.blind_spots import LessStated, LostPart
from archlint.production.parts import Origin
lazy from archlint.gate.revision_pair import RevisionPair


def hidden_risks(change: RevisionPair) -> Iterator[ChangeCheckRun]:
    """Yield the runs of the checks of lost parts, and of removed manifest facts."""
    for manifest, system, file, subject in (*_lost_parts(change), *change.analysis(_removed_facts)):
        yield run_change_checks(change, (subject,), system, manifest, file)


def hiding_manifests(change: RevisionPair) -> set[str]:
    """Return the manifests that `hidden_risks` reports because their removed facts hide a finding."""
    return {manifest for manifest, *_ in change.analysis(_removed_facts)}


def _lost_parts(change: RevisionPair) -> Iterator[tuple[str, str, str, LostPart]]:
    """Yield the manifest, system, path and subject for each part of production that is no longer read."""
    for name, draft in change.head.drafts.items():
        coverage = change.coverage_diff(system_of(draft))
        for entry in {entry.path: entry for entry in coverage.lost}.values():
            origin = first_edit(change, _changed_file_in(entry.path, change.context.changed))
            part = LostPart(origin, entry.path, entry.reason, entry.advice, entry.is_rejected, tuple(coverage.vanished))
            yield name, system_of(draft), entry.path, part


def _changed_file_in(part: str, changed: Sequence[str]) -> str:
    """Return a changed file inside the part, or the part itself if there is none."""
    folder = os.path.join(os.path.realpath(part), "")
    inside = (name for name in changed if f"{os.path.realpath(name)}{os.sep}".startswith(folder))
    # A hidden file, such as `.terraform.lock.hcl`, is the last choice.
    return min(inside, key=lambda name: os.path.basename(name).startswith("."), default=part)


def _removed_facts(change: RevisionPair) -> list[tuple[str, str, str, LessStated]]:
    """Return the manifest, system, file and subject for each live manifest whose removed facts hide findings.

    The facts are loads, SLOs and limits, which `head_with_base_loads_and_slos` puts back into the head.
    """
    if (with_loads_and_slos := change.copies.head_with_base_loads_and_slos) is None:
        return []
    hidden = _hidden_findings(change, with_loads_and_slos)
    report = change.head.report
    removed = []
    for name, draft in with_loads_and_slos.drafts.items():
        system = system_of(draft)
        messages = tuple(finding.message for finding in hidden if finding.system == system)
        is_broken = name in report.sources and system not in report.scope.systems
        if messages and not is_broken:
            removed.append((name, system, name, LessStated(first_edit(change, name), messages)))
    return removed


def _hidden_findings(change: RevisionPair, with_loads_and_slos: RevisionSnapshot) -> list[ReportedFinding]:
    """Return the warnings and errors that vanish, or become info, without the facts that the change removes."""
    # A rewritten manifest has lost its ignore comments, so take the suppressed findings from the base revision.
    suppressed = {finding.fingerprint for finding in change.base.report.findings if finding.suppressed}
    matching = change.match(with_loads_and_slos, change.head)
    info_fingerprints = (
        finding.fingerprint for finding in change.head.report.findings if finding.severity < Severity.WARNING
    )
    downgraded = filter(None, map(matching.base_finding_of.get, info_fingerprints))
    hidden = distinct_findings(
        finding
        for finding in (*matching.unmatched_base, *downgraded)
        if finding.harm and finding.severity >= Severity.WARNING and finding.fingerprint not in suppressed
    )
    # An orphan is a component that no file deploys. Deleting it from the manifest hides no risk.
    deleted_orphans = with_loads_and_slos.orphans - change.head.orphans
    return sorted((finding for finding in hidden if finding.component not in deleted_orphans), key=by_urgency)


def first_edit(change: RevisionPair, name: str) -> Origin:
    """Return the start of the first changed line of a file, or of line 1 if none has changed."""
    file = change.context.file(name)
    return line_origin(change, name, min((*file.replaced, *file.deleted.values()), default=1))
