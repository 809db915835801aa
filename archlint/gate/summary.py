"""Says what a change does in one environment, besides adding findings: what is worse, fixed or no longer checked."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import cache

from msgspec.structs import replace

from archlint.engine.findings.lazy_rows import LazyRows
from archlint.engine.findings.results import Report, ReportedFinding, Suppressed, UncheckedFinding
from archlint.engine.reporting.causes import distinct_findings
from archlint.gate.cautions.listing import cautions_of
from archlint.gate.deciding.fixed_findings import FixedFindings
from archlint.gate.deciding.new_findings import SUPPRESSOR_NAME, NewFindings
from archlint.gate.deciding.reasons import RAISES_STAKES, REACHES_MORE_FLOWS, only_raises_stakes
from archlint.gate.result import ChangeSummary
from archlint.gate.suppression.waiver_dates import WaiverDates
from archlint.plugin import WARNING
lazy from archlint.gate.deciding.capacity_pressure import CapacityPressure
lazy from archlint.gate.head_findings import HeadFindings
lazy from archlint.gate.revision_pair import RevisionPair

_MAX_HIDING_EDITS = 2


def summarise(head: HeadFindings, report: Report) -> ChangeSummary:
    """Return the summary of a change. In `report`, the findings that are not new are already suppressed."""
    new_findings = head.new_findings
    change = new_findings.change
    revealed = tuple(_listed_findings(report, new_findings))
    waivers = WaiverDates(change)
    fixed = (finding for finding in _fixed_findings(head, revealed) if not waivers.is_about_prolonged(finding))
    cautioned = {caution.precaution.path for caution in head.cautions}
    return ChangeSummary(
        worse=frozenset(
            change.matching.base_finding_of.keys() & {finding.fingerprint for finding in report.unsuppressed}
        ),
        fixed=distinct_findings(fixed),
        revealed=revealed,
        documented=tuple(
            _as_documented(finding, change) for finding in revealed if new_findings.is_documented(finding)
        ),
        no_longer_checked=tuple(_unchecked_findings(change)),
        edits=LazyRows(change.edit_list.all),
        named_edits=tuple(edit for edit in change.edit_list.named() if edit.path not in cautioned),
        has_same_systems=change.base.has_systems_of(change.head),
        cut_off=frozenset(_callers_of_lost_hosts(head)),
        prolonged_waivers=tuple(waivers.prolonged),
        expired_waivers=tuple(waivers.expired),
        cautions=(*head.cautions, *cautions_of(change, head.report)),
        code_notes=head.code_notes,
    )


def _listed_findings(report: Report, new_findings: NewFindings) -> Iterator[ReportedFinding]:
    """Yield the findings that don't block, but that a reviewer should hear of."""
    for finding in report.findings:
        suppression = finding.suppressed
        if suppression is None or suppression.is_new:
            continue
        if suppression.by == SUPPRESSOR_NAME:
            reason = new_findings.why_not_new(finding)
            if reason is not None and reason.is_listed:
                yield finding
        elif only_raises_stakes(finding, new_findings.change):
            yield replace(finding, suppressed=Suppressed(SUPPRESSOR_NAME, RAISES_STAKES))
        elif suppression.by != "baseline" and new_findings.has_new_harm(finding):
            yield replace(finding, suppressed=Suppressed(SUPPRESSOR_NAME, REACHES_MORE_FLOWS))


def _as_documented(finding: ReportedFinding, change: RevisionPair) -> ReportedFinding:
    """Return a documented finding as reports show it: unsuppressed, and with the edits that reveal it."""
    shown = replace(finding, suppressed=None, needed_ignores=())
    # `matching` copies a first manifest and measurements into the base, so their findings have no edit to show.
    has_edits = finding.severity >= WARNING and not change.matching.existed_before(finding)
    return change.with_edits(shown) if has_edits else shown


def _unchecked_findings(change: RevisionPair) -> Iterator[UncheckedFinding]:
    """Yield the base warnings and errors that are only gone because a value was removed or relaxed."""
    fixed = change.analysis(FixedFindings)
    restored = fixed.gone_with_deleted_or_relaxed
    missing_a_value = {finding.fingerprint for finding in fixed.no_longer_checked}
    unchecked = missing_a_value.union(restored)
    gone = [finding for finding in change.matching.unmatched_base if finding.fingerprint in unchecked]
    for finding in distinct_findings(finding for finding in gone if finding.severity >= WARNING):
        with_base_values = restored.get(finding.fingerprint)
        edits = change.edits_that_remove_finding(with_base_values) if with_base_values else ()
        # A finding without harm is a mistake in the manifest, which deleting its line really fixes.
        if edits and not finding.harm:
            continue
        listed = tuple(edit for edit, _ in change.edit_list.grouped(edits))
        yield UncheckedFinding(finding, listed[:_MAX_HIDING_EDITS], finding.fingerprint in missing_a_value)


def _callers_of_lost_hosts(head: HeadFindings) -> Iterator[tuple[str, str]]:
    """Yield the system and name of each component that calls a host which the change removes."""
    findings = head.report.findings
    systems = {finding.system for finding in findings if finding.address and finding.address.type == "host"}
    for pair in map(head.new_findings.change.matching.pair, systems):
        yield from ((pair.name, component) for component in pair.callers_of_lost_hosts())


def _fixed_findings(head: HeadFindings, revealed: Sequence[ReportedFinding]) -> Iterator[ReportedFinding]:
    """Yield the repaired base findings whose risk hasn't only taken another form.

    It has if the component gets an equally severe finding, or if less capacity or more load silences the check.
    """
    change = head.new_findings.change
    repaired = _repaired_findings(change)
    if not repaired:
        return
    replacements = _possible_replacements(head, revealed)
    by_component = _by_component(replacements, change)
    # Findings on the change itself are left out, because `is_fixed` has already considered their weakenings.
    risks = [finding for finding in replacements if finding.code not in change.codes_of_changes]
    pressure_in = cache(lambda system: CapacityPressure(change.causes(system), risks))
    for finding in repaired:
        pair = change.matching.pair_of(finding)
        pressure = pressure_in(pair.name)
        nearby = (
            *by_component[pair.name, finding.component],
            *by_component[pair.name, pair.renamed(finding.component)],
        )
        is_replaced = any(
            other.severity >= finding.severity and not pressure.separates(other, finding) for other in nearby
        )
        if not is_replaced and not pressure.hides(finding, pair):
            yield finding


def _repaired_findings(change: RevisionPair) -> list[ReportedFinding]:
    """Return the base findings that are gone because of a repair, and not because of a rename or reordering."""
    # The findings in a renamed system's former export only move to its new one, so they aren't fixed.
    renamed = {name for names in change.context.request.others.renamed for name in names}
    gone = (finding for finding in change.matching.unmatched_base if finding.system not in renamed)
    fixed = change.analysis(FixedFindings)
    return [finding for finding in gone if not change.differs_only_by_form(finding) and fixed.is_fixed(finding)]


def _possible_replacements(head: HeadFindings, revealed: Sequence[ReportedFinding]) -> list[ReportedFinding]:
    """Return the new findings, suppressed or not, and the `revealed` ones that don't remain from a partial fix."""
    new_findings = head.new_findings
    # Suppressing a new finding doesn't repair the one that it replaces.
    suppressed = (finding for finding in head.report.findings if finding.suppressed and new_findings.is_new(finding))
    listed = (
        finding for finding in revealed if (reason := new_findings.why_not_new(finding)) and not reason.is_rest_of_fixed
    )
    return [*new_findings.among(head.report), *suppressed, *listed]


def _by_component(
    findings: Iterable[ReportedFinding], change: RevisionPair
) -> defaultdict[tuple[str, str], list[ReportedFinding]]:
    """Group the findings by system and component.

    If the base only had a placeholder for a component, as for an unresolved `count`, list them under that too.
    """
    groups = defaultdict(list)
    for finding in findings:
        groups[finding.system, finding.component].append(finding)
        if placeholder := change.matching.pair(finding.system).decided.get(finding.component):
            groups[finding.system, placeholder].append(finding)
    return groups
