"""Says what to write so that a stopped change passes in the next run.

That run also shows what the accepted findings had replaced. So the ignores of those are named now.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence

from archlint.engine.acceptance.admission import PLACEHOLDER
from archlint.engine.acceptance.one_cause import AcceptedCauses
from archlint.engine.acceptance.suppression import Suppressor, suppressed
from archlint.engine.findings.priority import by_urgency
from archlint.engine.findings.results import EvidenceRow, NeededIgnore, Report, ReportedFinding, Suppressed
from archlint.engine.reporting.causes import distinct_findings
from archlint.plugin import WARNING
from archlint.records import replace

IgnoreFinder = Callable[[ReportedFinding], NeededIgnore | None]
_TO_WRITE = Suppressed("inline", PLACEHOLDER, is_new=True)


class _AcceptAll:
    """A Suppressor that accepts each warning and error, as if its ignore were written."""

    def suppress(self, finding: ReportedFinding) -> Suppressed | None:
        return _TO_WRITE if finding.severity >= WARNING and finding.suppressed is None else None

    def remembered(self, finding: ReportedFinding) -> Iterator[EvidenceRow]:
        return iter(())


def with_needed_ignores(report: Report, suppressors: Sequence[Suppressor], ignore_for: IgnoreFinder) -> Report:
    """Return the report of one production with the ignores that each stopping finding needs, also for what it hides.

    `suppressors` have already been applied to the report.
    """
    accepted = suppressed(report, [*suppressors, _AcceptAll()])
    stopping = [finding for finding in accepted.findings if finding.suppressed is _TO_WRITE]
    ignores = _fewest_ignores(stopping, ignore_for)

    def with_ignores(finding: ReportedFinding) -> ReportedFinding:
        if finding.suppressed is not None or finding.severity < WARNING:
            return finding
        risks = _with_hidden(finding, stopping)
        needed = tuple(filter(None, (ignores.get(risk.fingerprint) for risk in risks)))
        return replace(finding, needed_ignores=needed, how_to_accept=_joined(risk.how_to_accept for risk in risks))

    return replace(report, findings=tuple(map(with_ignores, report.findings)))


def _fewest_ignores(stopping: Iterable[ReportedFinding], ignore_for: IgnoreFinder) -> dict[str, NeededIgnore]:
    """Return the ignore that accepts each finding, by fingerprint. The places of one cause share that of the worst."""
    ignores: dict[str, NeededIgnore] = {}
    causes = AcceptedCauses()
    for finding in sorted(stopping, key=lambda finding: (finding.is_consequence, by_urgency(finding))):
        if finding.how_to_accept:  # it needs a waiver
            continue
        if covering := next(causes.covering(finding), None):
            ignores[finding.fingerprint] = ignores[covering.fingerprint]
        elif ignore := ignore_for(finding):
            ignores[finding.fingerprint] = ignore
            causes.add(finding)
    return ignores


def _with_hidden(finding: ReportedFinding, stopping: Sequence[ReportedFinding]) -> list[ReportedFinding]:
    """Return the finding, then those that it hides, and those that these hide."""
    risks = [finding]
    hidden = [other for other in stopping if other.hidden_by]
    for risk in risks:
        place = risk.code, risk.system, risk.path
        risks += [other for other in hidden if place in other.hidden_by]
        hidden = [other for other in hidden if place not in other.hidden_by]
    return risks


def with_hints(report: Report) -> Report:
    """Return the report with the sentences on how to accept each shown finding, together with its repeats."""
    hints = {_identity(shown): _hint((shown, *shown.repeats)) for shown in distinct_findings(report.findings)}

    def with_hint(finding: ReportedFinding) -> ReportedFinding:
        hint = "" if finding.suppressed else hints.get(_identity(finding), "")
        return replace(finding, needed_ignores=(), how_to_accept=hint, remedy=_joined((finding.remedy, hint)))

    return replace(report, findings=tuple(map(with_hint, report.findings)))


def _identity(finding: ReportedFinding) -> tuple[object, ...]:
    """Return what tells the findings of a report apart. Several productions may have one fingerprint."""
    return finding.fingerprint, finding.order, finding.message


def _hint(findings: Sequence[ReportedFinding]) -> str:
    """Return the sentences with all ignores and waivers that the findings need. Each place gets one comment."""
    ignores = [ignore for finding in findings for ignore in finding.needed_ignores]
    lines = {(ignore.file, ignore.line) for ignore in ignores if not ignore.subject}
    selectors: dict[NeededIgnore, dict[str, None]] = {}
    for ignore in ignores:
        is_at_line = (ignore.file, ignore.line) in lines
        place = NeededIgnore("", ignore.file, ignore.line) if is_at_line else NeededIgnore("", subject=ignore.subject)
        selectors.setdefault(place, {})[ignore.selector] = None
    comments = ", and ".join(_placed_comment(place, names) for place, names in selectors.items())
    waivers = (finding.how_to_accept for finding in findings if finding.severity >= WARNING)
    return _joined((f"To accept it, write {comments}." if comments else "", *waivers))


def _placed_comment(place: NeededIgnore, selectors: Iterable[str]) -> str:
    start = f"# archlint: ignore[{','.join(selectors)}]"
    if place.subject:
        return f"in a file that this change touches: `{start} {place.subject}: {PLACEHOLDER}`"
    return f"above {place.file}:{place.line}: `{start} {PLACEHOLDER}`"


def _joined(sentences: Iterable[str]) -> str:
    return " ".join(filter(None, dict.fromkeys(sentences)))
