"""Limits the existing ignores and waivers to what they covered in the base, and follows those that move or end."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from msgspec.structs import replace

from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.findings.results import (
    EvidenceRow,
    FindingRemark,
    Report,
    ReportedFinding,
    Suppressed,
    with_remarks,
)
from archlint.engine.suppression.admission import SHARED_COMMENT_ROW, is_filled_in, not_counted_row
from archlint.engine.suppression.marking import deciding_suppression
from archlint.engine.suppression.one_cause import AcceptedCauses
from archlint.gate.suppression.diff import SuppressionDiff
from archlint.gate.suppression.new_ignores import ChangeSuppressions
from archlint.plugin import INFO, Trait
lazy from archlint.gate.deciding.new_findings import NewFindings
lazy from archlint.gate.matching.findings import FindingMatches


def with_existing_suppressions(report: Report, new_findings: NewFindings) -> Report:
    """Return the report in which an existing ignore or waiver only suppresses what wouldn't be new without it."""
    matched = _MatchedSuppressions(report, new_findings)
    findings = tuple(map(matched.decided, report.findings))
    subsumed = tuple(map(matched.decided, report.subsumed))
    # A finding that has lost its own suppression may have the cause of one that the change accepts.
    accepted = (finding for finding in (*findings, *subsumed) if finding.suppressed and finding.suppressed.is_new)
    causes = AcceptedCauses(accepted)
    findings = tuple(map(causes.extend_to, findings))
    subsumed = tuple(causes.extend_to(finding) if finding.hidden_by else finding for finding in subsumed)
    change = new_findings.change
    findings = _with_unused_as_info(findings, change.base.report, change.matching_as_written)
    return replace(report, findings=findings, subsumed=subsumed)


class _MatchedSuppressions:
    """Decides which of the ignores and waivers that match a finding in the head still suppress it."""

    def __init__(self, report: Report, new_findings: NewFindings) -> None:
        self._new_findings = new_findings
        self._change = new_findings.change
        self._is_allowed = self._change.context.options.allow_new_ignores
        self._diff = self._change.analysis(SuppressionDiff)
        self._suggestions = ChangeSuppressions(report, new_findings)

    def decided(self, finding: ReportedFinding) -> ReportedFinding:
        if hidden := finding.suppressed_if_shown:
            is_kept = not self._new_findings.is_new(finding) or self._covering(finding, hidden)
            finding = finding if is_kept else replace(finding, suppressed_if_shown=None)
        suppression = finding.suppressed
        if suppression is None:
            return finding
        if not self._new_findings.is_new(finding) and not self._new_findings.is_documented(finding):
            return replace(finding, suppressed=self._as_in_base(finding, suppression))
        if covering := self._covering(finding, suppression):
            return replace(finding, suppressed=covering)
        shown = replace(finding, suppressed=None)
        return self._with_refusal(shown, suppression) if self._new_findings.is_new(finding) else shown

    def _covering(self, finding: ReportedFinding, suppression: Suppressed) -> Suppressed | None:
        """Return the match that the change adds, or else the waiver that records the finding's level, or None."""
        matches = suppression.with_others
        added = [replace(match, is_new=True) for match in matches if self._accepts(match, finding)]
        recorded = [match for match in matches if self._new_findings.is_within_level(finding, match)]
        return deciding_suppression(added or recorded)

    def _accepts(self, match: Suppressed, finding: ReportedFinding) -> bool:
        return self._is_added(match, finding) and self._refusal_of(match, finding) is None

    def _is_added(self, match: Suppressed, finding: ReportedFinding) -> bool:
        """Return whether the change writes this ignore or waiver, or gives it another reason or level."""
        is_new = match.is_new and not self._had_it_in_base(finding, match)
        if match.by == "waiver":
            return is_new
        # `is_new` only says that the base had no such comment for this element. It misses a rewritten reason, and
        # is also set for an old comment that reaches a new element or environment.
        file, line = match.comment
        if file in self._change.context.changed and any(ignore.line == line for ignore in self._diff.new_ignores(file)):
            return True
        return is_new and not self._diff.is_in_base(file, line)

    def _refusal_of(self, added: Suppressed, finding: ReportedFinding) -> EvidenceRow | None:
        """Return why an ignore or a waiver that the change adds doesn't count, or None if it does."""
        if not self._is_allowed:
            return not_counted_row("ignored", "not-allowed")
        if added.by == "inline" and not is_filled_in(added.reason or ""):
            return not_counted_row("ignored", "not-exact")
        return SHARED_COMMENT_ROW if self._suggestions.losses.is_for_other_stores(added, finding) else None

    def _had_it_in_base(self, finding: ReportedFinding, match: Suppressed) -> bool:
        """Return whether the finding had this suppression already, perhaps at another place or until another date."""
        in_base = self._base_suppression(finding)
        earlier = in_base.with_others if in_base else ()
        return any((other.by, other.reason, other.at) == (match.by, match.reason, match.at) for other in earlier)

    def _base_suppression(self, finding: ReportedFinding) -> Suppressed | None:
        base_finding = self._change.matching_as_written.base_finding_of.get(finding.fingerprint)
        return base_finding.suppressed if base_finding else None

    def _as_in_base(self, finding: ReportedFinding, suppression: Suppressed) -> Suppressed:
        """Return an existing finding's base suppression if its ignore comment only seems new, and else `suppression`.

        That is so if the comment has moved, or was added at another place with the same cause.
        """
        in_base = self._base_suppression(finding)
        if in_base is None or suppression.by != "inline" or not suppression.is_new:
            return suppression
        return in_base if suppression.is_extended or self._had_it_in_base(finding, suppression) else suppression

    def _with_refusal(self, finding: ReportedFinding, suppression: Suppressed) -> ReportedFinding:
        """Return a new finding with the reason why its ignores and waivers don't suppress it."""
        added = (match for match in suppression.with_others if self._is_added(match, finding))
        if row := next((self._refusal_of(match, finding) for match in added), None):
            return replace(finding, evidence=(*finding.evidence, row))
        return self._with_outgrown(finding, suppression)

    def _with_outgrown(self, finding: ReportedFinding, suppression: Suppressed) -> ReportedFinding:
        """Return the finding with how far its existing suppression reaches, and how to renew that."""
        base = self._change.context.revision.revision
        label = "waived" if suppression.by == "waiver" else "ignored"
        text = f"only for the risk that existed at {base}"
        row = EvidenceRow(label, f"only for what had this risk at {base}", "", text, is_refusal=True)
        finding = replace(finding, evidence=(*finding.evidence, row))
        needed = self._suggestions.needed_ignore(finding)
        if needed is None or needed.waiver or needed.subject:
            return finding
        file, line = suppression.comment
        advice = f"Rewriting the reason of the ignore comment at {file}:{line} also accepts it"
        if suppression.by == "waiver":
            advice = "Rewriting the waiver's reason also accepts it, if its `path` names one element"
        return with_remarks(finding, FindingRemark(advice, is_way_out=True))


def _suppressed_at_other_component(finding: ReportedFinding, matching: FindingMatches) -> ReportedFinding | None:
    """Return the suppressed base finding on the same failure domain, if it was reported at another component."""
    base_finding = matching.base_finding_of.get(finding.fingerprint) if Trait.FAILURE_DOMAIN in finding.traits else None
    return (
        base_finding
        if base_finding is not None
        and base_finding.suppressed is not None
        and base_finding.component != finding.component
        else None
    )


def _newly_unused(findings: Iterable[ReportedFinding], matching: FindingMatches) -> list[ReportedFinding]:
    """Return the findings on ignores and waivers that the change leaves unused."""
    unused = (finding for finding in findings if Trait.UNUSED_ACCEPTANCE in finding.traits)
    return [finding for finding in unused if finding.fingerprint not in matching.base_finding_of]


def _with_unused_as_info(
    findings: Sequence[ReportedFinding], base_report: Report, matching: FindingMatches
) -> tuple[ReportedFinding, ...]:
    """Downgrade the findings on newly unused ignores and waivers to info, if their risk is gone or has moved."""
    unused = _newly_unused(findings, matching)
    if not unused:
        return tuple(findings)
    at_other_components = filter(None, (_suppressed_at_other_component(finding, matching) for finding in findings))
    gone_or_moved = (*_no_longer_suppressed(base_report, matching), *at_other_components)
    # An ignore or waiver may name a check, or a finding's key such as a limit.
    obsolete_names = {name for base_finding in gone_or_moved for name in (*base_finding.names, base_finding.key)}
    lowered = {id(finding) for finding in unused if suppressed_name(finding) in obsolete_names}
    return tuple(replace(finding, severity=INFO) if id(finding) in lowered else finding for finding in findings)


def _no_longer_suppressed(base_report: Report, matching: FindingMatches) -> Iterator[ReportedFinding]:
    """Yield the suppressed findings that are gone, or whose subject has another name or manifest now."""
    suppressed = (
        base_finding
        for base_finding in base_report.findings
        if base_finding.suppressed and base_finding.suppressed.by in ("inline", "waiver")
    )
    for base_finding in (*suppressed, *base_report.subsumed):
        place = base_finding.system, route_steps(base_finding.path)
        if (
            matching.is_gone(base_finding)
            or matching.has_moved(base_finding)
            or matching.pairing.moved(*place) != place
        ):
            yield base_finding


def suppressed_name(unused: ReportedFinding) -> str:
    """Return the check or limit that an unused ignore or waiver names, given the finding that reports it."""
    # A waiver's route ends with its check, followed by `#2` for a second waiver of that check.
    return unused.key or route_steps(unused.path)[-1].partition("#")[0]
