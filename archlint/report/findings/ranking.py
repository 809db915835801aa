"""Orders findings for output that has no room for all of them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from typing import TYPE_CHECKING

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.priority import by_urgency, is_practice
from archlint.plugin import INFO, Trait
from archlint.records import dataclass, replace
from archlint.report.findings.folding import general_text

if TYPE_CHECKING:
    from archlint.engine.findings.results import ReportedFinding

LASTING = 5
"""The harm of lost data, and of work that is done twice."""
ROWS_OF_LASTING_HARM = 3
"""This many rows of one lasting risk keep their rank: the second repeated write may be the payment."""
SLOWER = 2
"""The harm of a risk that causes delays, but stops no flow."""


@dataclass(frozen=True, slots=True)
class Row:
    """Findings of one rule and one severity. The worst one is shown for all."""

    finding: ReportedFinding
    others: tuple[ReportedFinding, ...] = ()
    practices: tuple[Row, ...] = ()
    """The rows of other rules of its check that are shown in the same block."""

    @property
    def count(self) -> int:
        return 1 + len(self.others) + sum(row.count for row in self.practices)


def rank_findings(findings: Iterable[ReportedFinding]) -> list[Row]:
    """Return findings as rows, the worst first. Findings of one rule that differ only in names share a row.

    Further rows of a check with little harm follow the rows of other checks, so that no check fills the screen.
    Manifest errors are listed one by one: each is another mistake, and nothing is judged until all are fixed.
    """
    groups: defaultdict[tuple[object, ...], list[ReportedFinding]] = defaultdict(list)
    for finding in sorted(findings, key=by_urgency):
        groups[_risk_key(finding), general_text(finding)].append(finding)
    rows = [Row(group[0], tuple(group[1:])) for group in groups.values()]
    first_of_check = {row.finding.code: row for row in reversed(rows)}
    rows_by_risk: defaultdict[tuple[object, ...], list[Row]] = defaultdict(list)
    for row in rows:
        rows_by_risk[_risk_key(row.finding)].append(row)

    def sort_key(row: Row) -> tuple[object, ...]:
        """Return a key that sorts by urgency, with further rows of the same risk last."""
        is_further = row is not first_of_check[row.finding.code] and 0 < row.finding.harm <= SLOWER
        is_lasting = row.finding.harm >= LASTING or _is_single_store(row.finding)
        leading = rows_by_risk[_risk_key(row.finding)][: ROWS_OF_LASTING_HARM if is_lasting else 1]
        is_repeated = not any(row is other for other in leading)
        return is_repeated, *by_urgency(row.finding)[:2], is_further

    return _with_stores_before_practices(sorted(rows, key=sort_key))


def _with_stores_before_practices(rows: list[Row]) -> list[Row]:
    """Return the rows with the first single stores moved above the missing practices of pods."""
    # No call may show that a flow needs the store, so its priority can be lower than that of a probe.
    for store in [row for row in rows if _is_single_store(row.finding)][:ROWS_OF_LASTING_HARM]:
        position = next(index for index, row in enumerate(rows) if row is store or _ranks_below_store(row, store))
        others = [row for row in rows if row is not store]
        rows = [*others[:position], store, *others[position:]]
    return rows


def _ranks_below_store(row: Row, store: Row) -> bool:
    """Return whether a row is about a practice of instances, and is no more severe or certain than the store's."""
    finding = row.finding
    is_as_severe = finding.severity == store.finding.severity and finding.is_doubted >= store.finding.is_doubted
    return is_as_severe and is_practice(finding) and ".calls[" not in finding.path


def _is_single_store(finding: ReportedFinding) -> bool:
    return Trait.SINGLE_INSTANCE in finding.traits and finding.path.startswith("datastores.")


def fold_practices(rows: Iterable[Row]) -> list[Row]:
    """Return the rows with the small practices of one check, such as probes and limits of pods, in one row."""
    groups: defaultdict[object, list[Row]] = defaultdict(list)
    for index, row in enumerate(rows):
        finding = row.finding
        is_small = is_practice(finding) and bool(finding.rule) and finding.harm <= SLOWER
        groups[(finding.code, finding.severity) if is_small else index].append(row)
    folded = []
    for group in groups.values():
        first, *others = _one_row_for_each_rule(group)
        folded.append(replace(first, practices=tuple(others)))
    return folded


def _one_row_for_each_rule(rows: Iterable[Row]) -> list[Row]:
    findings_by_rule: defaultdict[str, list[ReportedFinding]] = defaultdict(list)
    for row in rows:
        findings_by_rule[row.finding.rule] += (row.finding, *row.others)
    return [Row(first, tuple(others)) for first, *others in findings_by_rule.values()]


def _risk_key(finding: ReportedFinding) -> tuple[object, ...]:
    """Return a key for one rule and one kind of subject: a single database and a single cache differ."""
    if finding.severity <= INFO:
        return finding.selector, finding.severity
    reason = finding.message if finding.code in MANIFEST_ERRORS else finding.cause
    return finding.selector, finding.severity, reason, finding.path.partition(".")[0]
