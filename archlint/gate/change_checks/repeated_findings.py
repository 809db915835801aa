"""Keeps only one finding for each edit that weakens a safeguard, makes a cut or loses a volume."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Container, Iterable, Iterator, Sequence

from msgspec.structs import replace

from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.findings.priority import LOSS_OF_DATA, loses_stored_data, store_of
from archlint.gate.deciding.fixed_findings import FixedFindings
from archlint.plugin import WARNING, Check, Trait
lazy from archlint.engine.findings.results import Edit, Report, ReportedFinding
lazy from archlint.engine.reporting.advice import can_block
lazy from archlint.gate.deciding.new_findings import NewFindings
lazy from archlint.gate.matching.findings import FindingMatches
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.production.identity import Address

_CLAIM = "PersistentVolumeClaim"
_Line = tuple[str, int]


def without_repeated_findings(report: Report, new_findings: NewFindings) -> Report:
    """Return the report without the weakenings, cuts and losses that repeat another finding or go with a fix."""
    change = new_findings.change
    new = [replace(finding, suppressed=None) for finding in report.findings if new_findings.is_new(finding)]
    advice = advice_among(new, report, change.context.request.block)
    replaced = _repeated_weakenings(new, lambda finding: change.with_edits(finding).edits, advice)
    for kept, repeat in _repeated_lost_consumers(new, change.codes_of_changes):
        replaced[kept.fingerprint] = (*replaced.get(kept.fingerprint, ()), repeat)
    dropped = _repairing_cuts(new, filter(change.analysis(FixedFindings).is_fixed, change.matching.unmatched_base))
    dropped.update(weakening.fingerprint for weakenings in replaced.values() for weakening in weakenings)
    remaining = [
        replace(finding, replaces=replaced[finding.fingerprint]) if finding.fingerprint in replaced else finding
        for finding in report.findings
        if finding.fingerprint not in dropped
    ]
    return replace(report, findings=tuple(_merge_lost_volumes(remaining, new, change.matching)))


def advice_among(findings: Sequence[ReportedFinding], report: Report, selectors: Sequence[str]) -> set[str]:
    """Return the fingerprints of the findings that the selectors of `--block` leave out."""
    if not selectors or not findings:
        return set()
    checks = {rule.definition.code: rule.definition for rule in report.rules if isinstance(rule.definition, Check)}
    return {finding.fingerprint for finding in findings if not can_block(finding, checks.get(finding.code), selectors)}


def _repairing_cuts(new: Iterable[ReportedFinding], fixed: Iterable[ReportedFinding]) -> set[str]:
    """Return the fingerprints of the findings on lowered limits that seem to be part of a fix.

    That is so if the same file has a fixed warning or error, as when a connection pool is made smaller.
    """
    cuts = [finding for finding in new if Trait.LOWERED_LIMIT in finding.traits]
    if not cuts:
        return set()
    repaired: set[str] = set()
    for finding in fixed:
        if finding.severity >= WARNING:
            repaired |= {finding.file, *(other.file for other in finding.related)}
    return {cut.fingerprint for cut in cuts if cut.file in repaired}


def _repeated_weakenings(
    new: Sequence[ReportedFinding], edits_of: Callable[[ReportedFinding], Sequence[Edit]], advice: set[str]
) -> dict[str, tuple[ReportedFinding, ...]]:
    """Return the weakenings and cuts whose edit another of the `new` findings reports, by that one's fingerprint.

    Suppressed findings count too: a team decides on each edit once.
    """
    weakenings = [finding for finding in new if _may_repeat(finding)]
    if not weakenings:
        return {}
    reporters: defaultdict[_Line, set[str]] = defaultdict(set)
    for finding in new:
        if not _may_repeat(finding) and finding.severity >= WARNING and finding.harm:
            for line in _edited_lines(finding, edits_of(finding)):
                reporters[line].add(finding.fingerprint)
    stores = {loss.fingerprint: store_of(loss) for loss in new if loss.component and loses_stored_data(loss)}
    replaced: dict[str, tuple[ReportedFinding, ...]] = {}
    for finding in sorted(weakenings, key=_precedence):
        edits = edits_of(finding)
        # With several edits it is unclear which caused the finding, so its own line is used.
        lines = _edited_lines(finding, edits if len(edits) == 1 else ())
        others = {fingerprint for line in lines for fingerprint in reporters[line]}
        if finding.fingerprint in stores:  # each store's data needs its own decision
            own = stores[finding.fingerprint]
            others = {fingerprint for fingerprint in others if stores.get(fingerprint, own) == own}
        if finding.severity < WARNING:  # a cut makes the verdict "Incomplete", which advice in its place wouldn't
            others -= advice
        for fingerprint in others:
            replaced[fingerprint] = (*replaced.get(fingerprint, ()), finding)
        for line in lines:
            reporters[line] |= others or {finding.fingerprint}
    return replaced


def _repeated_lost_consumers(
    new: Sequence[ReportedFinding], codes_of_changes: Container[str]
) -> Iterator[tuple[ReportedFinding, ReportedFinding]]:
    """Yield (finding to keep, its repeat) where a topic's lost consumer is also reported as having no instances."""
    findings = [finding for finding in new if Trait.NO_CONSUMER in finding.traits]
    stopped = [finding for finding in findings if finding.code not in codes_of_changes]
    for lost in (finding for finding in findings if finding.code in codes_of_changes):
        # Deployment files report a queue at its broker, and background jobs at their worker.
        names = {lost.key, f"{lost.component}/{lost.key}", lost.component}
        same = [other for other in stopped if other.system == lost.system and names & {*route_steps(other.path)}]
        if worse := next((other for other in same if other.severity > lost.severity), None):
            yield worse, lost
        else:
            yield from ((lost, other) for other in same)


def _may_repeat(finding: ReportedFinding) -> bool:
    """Return whether the finding is a weakening that can be dropped as a duplicate. One that risks data can't."""
    return Trait.WEAKENING in finding.traits and finding.harm < LOSS_OF_DATA


def _precedence(finding: ReportedFinding) -> tuple[int, bool]:
    """Return a sort key that puts the most severe findings first, and among them those on a component."""
    return -finding.severity, not finding.component


def _edited_lines(finding: ReportedFinding, edits: Iterable[Edit]) -> set[_Line]:
    """Return the file and line of each edit, or of the finding itself if there is no edit."""
    return {(edit.file, edit.line) for edit in edits} or {(finding.file, finding.place.line)}


def _merge_lost_volumes(
    findings: Sequence[ReportedFinding], new: Sequence[ReportedFinding], matching: FindingMatches
) -> Iterator[ReportedFinding]:
    """Yield the findings, keeping only one rule's `new` findings on each workload that loses its volume.

    Checks of the volume claim, the mount and the draft each report that loss. A deleted claim does further harm, so its
    finding stays. It gets the same cause, so that both are shown as one.
    """
    fingerprints = {finding.fingerprint for finding in findings}
    losses = [finding for finding in new if finding.fingerprint in fingerprints and Trait.LOST_VOLUME in finding.traits]
    workload_of = {
        finding.fingerprint: _workload_of_volume(finding, matching.pair(finding.system)) for finding in losses
    }
    rule_to_keep: dict[Address | None, str] = {}
    for finding in sorted(losses, key=_precedence_of_loss):
        if not _is_deleted_claim(finding):
            rule_to_keep.setdefault(workload_of[finding.fingerprint], finding.selector)
    for finding in findings:
        workload = workload_of.get(finding.fingerprint)
        if workload is None:
            yield finding
        elif _is_deleted_claim(finding) or finding.selector == rule_to_keep.get(workload):
            yield replace(finding, causes=(*finding.causes, (finding.system, workload.identity, "lost volume")))


def _precedence_of_loss(finding: ReportedFinding) -> tuple[bool, bool, bool]:
    """Return a sort key: findings that block first, then those on the draft, then those on a weakened safeguard."""
    is_on_draft = finding.address is None  # only findings on deployed objects have an address
    is_weakening = Trait.WEAKENING in finding.traits
    return finding.severity < WARNING, not is_on_draft, not is_weakening


def _is_deleted_claim(finding: ReportedFinding) -> bool:
    return finding.is_removed and finding.address is not None and finding.address.type == _CLAIM


def _workload_of_volume(finding: ReportedFinding, pair: SystemPair) -> Address | None:
    """Return the address of the workload that had the finding's volume, or None if that is not known."""
    address = pair.address_of(finding)
    if address is None or pair.revisions is None:
        return None
    if address.type == "volume":
        return replace(address, type="service", key=None)
    if address.type != _CLAIM:
        return address
    for workload in pair.revisions.before.workloads:
        claims = [volume["persistentVolumeClaim"]["claimName"].text() for volume in workload.pod["volumes"].each()]
        if workload.namespace == address.scope and address.name in claims:
            return pair.revisions.new_address(workload.address)
    return None
