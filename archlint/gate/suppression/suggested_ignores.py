"""Says what to write so that a stopped change passes in the next run.

That run also shows what the suppressed findings had replaced. So the ignores of those are named now.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterator, Sequence

from msgspec.structs import replace

from archlint.engine.findings.needed_ignores import PLACEHOLDER, IgnoreChoice, NeededIgnore, merge_ignores
from archlint.engine.findings.priority import by_urgency
from archlint.engine.findings.results import EvidenceRow, Report, ReportedFinding, Suppressed
from archlint.engine.reporting.causes import repeats_by_main_finding
from archlint.engine.suppression.marking import Suppressor, suppressed
from archlint.engine.suppression.one_cause import AcceptedCauses
from archlint.engine.suppression.shared_values import reason_for_all
from archlint.plugin import WARNING

IgnoreFinder = Callable[[ReportedFinding], NeededIgnore | None]
_SUGGESTED_IGNORE = Suppressed("inline", PLACEHOLDER, is_new=True)


class _SuppressAll:
    """Suppresses each warning and error, as if its ignore were written."""

    def suppress(self, finding: ReportedFinding) -> Suppressed | None:
        return _SUGGESTED_IGNORE if finding.severity >= WARNING and finding.suppressed is None else None

    def remembered(self, finding: ReportedFinding) -> Iterator[EvidenceRow]:
        """Yield no evidence: unlike a baseline, this suppressor has no earlier record of a finding."""
        return iter(())


def with_needed_ignores(
    report: Report, suppressors: Sequence[Suppressor], ignore_for: IgnoreFinder, edit_ignore_for: IgnoreFinder
) -> Report:
    """Return the report of one environment with the ignores that each stopping finding needs, also for what it hides.

    `suppressors` have already been applied to the report. `edit_ignore_for` returns the `this edit:` form.
    """
    # Pretend that every warning and error is ignored. That uncovers the findings that these hide.
    with_all_ignored = suppressed(report, [*suppressors, _SuppressAll()])
    blocking = [finding for finding in with_all_ignored.findings if finding.suppressed is _SUGGESTED_IGNORE]
    shown = {finding.fingerprint for finding in report.findings}
    ignores = _fewest_ignores(blocking, shown, ignore_for)

    def choice_for(risk: ReportedFinding) -> IgnoreChoice:
        lasting = ignores[risk.fingerprint]
        for_edit = edit_ignore_for(risk)
        return IgnoreChoice(lasting, _with_hidden_risk(for_edit, risk, shown) if for_edit else lasting)

    def with_ignores(finding: ReportedFinding) -> ReportedFinding:
        if finding.suppressed is not None or finding.severity < WARNING:
            return finding
        choices = tuple(choice_for(risk) for risk in _with_hidden(finding, blocking) if risk.fingerprint in ignores)
        return replace(finding, needed_ignores=tuple(choice.lasting for choice in choices), ignore_choices=choices)

    return replace(report, findings=tuple(map(with_ignores, report.findings)))


def _fewest_ignores(
    blocking: Sequence[ReportedFinding], shown: Container[str], ignore_for: IgnoreFinder
) -> dict[str, NeededIgnore]:
    """Return the ignore for each blocking finding, by fingerprint. Findings with one cause share one ignore."""
    ignores: dict[str, NeededIgnore] = {}
    ignored_causes = AcceptedCauses()
    # Root causes come first, so that their ignores can cover their consequences.
    for finding in sorted(blocking, key=lambda finding: (finding.is_consequence, by_urgency(finding))):
        if finding.needed_ignores:  # it is in another system, and has got its waiver there
            (ignores[finding.fingerprint],) = finding.needed_ignores
        elif covering := next(ignored_causes.covering(finding), None):
            ignores[finding.fingerprint] = ignores[covering.fingerprint]
        elif ignore := ignore_for(finding):
            if not ignore.subject and (reason := reason_for_all(finding, blocking)):
                ignore = replace(ignore, reason=reason)
            ignores[finding.fingerprint] = _with_hidden_risk(ignore, finding, shown)
            suppression = replace(_SUGGESTED_IGNORE, by="waiver" if ignore.waiver else "inline", reason=ignore.reason)
            ignored_causes.add(replace(finding, suppressed=suppression))
    return ignores


def _with_hidden_risk(ignore: NeededIgnore, finding: ReportedFinding, shown: Container[str]) -> NeededIgnore:
    """Return the ignore with a note on what it is for, if the user hasn't seen that finding yet."""
    if finding.fingerprint in shown:
        return ignore
    return replace(ignore, hidden=(f"{finding.selector}: {finding.message}",))


def _with_hidden(finding: ReportedFinding, stopping: Sequence[ReportedFinding]) -> list[ReportedFinding]:
    """Return the finding, then those that it hides, and those that these hide."""
    risks = [finding]
    hidden = [other for other in stopping if other.hidden_by]
    for risk in risks:  # a breadth-first search: the list grows during the loop
        place = risk.code, risk.system, risk.path
        risks += [other for other in hidden if place in other.hidden_by]
        hidden = [other for other in hidden if place not in other.hidden_by]
    return risks


def with_hints(report: Report) -> Report:
    """Return the report in which each shown finding also has the ignores and waivers that its repeats need."""
    repeats = repeats_by_main_finding(report.findings)
    repeat_ids = {id(repeat) for group in repeats.values() for repeat in group}

    def with_hint(finding: ReportedFinding) -> ReportedFinding:
        if finding.suppressed or id(finding) in repeat_ids:
            return replace(finding, needed_ignores=())
        group = (finding, *repeats.get(id(finding), ()))
        ignores = merge_ignores([ignore for member in group for ignore in member.needed_ignores])
        return replace(finding, needed_ignores=ignores)

    return replace(report, findings=tuple(map(with_hint, report.findings)))
