"""Merges the comparisons of several productions into one report. Only results are merged, never drafts."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.engine.findings.lazy_rows import LazyRows
from archlint.engine.findings.results import Report, ReportedFinding, Since, Suppressed
from archlint.engine.gate.deciding.change import ComparedProduction
from archlint.engine.gate.deciding.new_findings import SUPPRESSOR_NAME
from archlint.engine.suppression.marking import with_findings
from archlint.files.inventory import ProductionPair
from archlint.importers.selection.environments import production_of
from archlint.notes import Note
from archlint.phrases import listed_names
from archlint.plugin import ERROR, INFO, Trait
from archlint.records import replace

FurtherComparison = tuple[ProductionPair, ComparedProduction]


def merge_productions(first: ComparedProduction, name: str, others: Sequence[FurtherComparison]) -> Report:
    """Return the report of the first production, called `name`, with the results of the `others` added.

    Equal findings appear once, and name the productions that have them.
    """
    report = first.report
    named_findings = list(_findings_of_first(report, name, others))
    for pair, other in others:
        named_findings += ((pair.name, finding) for finding in _new_findings_of(pair, other, first))
        report = _with_results_of(report, pair, other.report)
    reports = [first.report, *(other.report for _, other in others)]
    merged = _merge_equal_findings(named_findings)
    return with_findings(report, (finding for finding in merged if not _is_used_elsewhere(finding, reports)))


def with_environments(report: Report, names: Sequence[str]) -> Report:
    """Return the report with these productions listed as read, and no longer as other environments."""
    inventory = report.inventory
    if inventory is None:
        return report
    added = [name for name in dict.fromkeys(names) if name not in inventory.environments]
    others = tuple(name for name in inventory.other_environments if name not in added)
    inventory = replace(inventory, environments=(*inventory.environments, *added), other_environments=others)
    return replace(report, inventory=inventory)


def results_of_further(report: Report) -> list[object]:
    """Return the findings, notes and errors that an additional environment contributes to the merged report."""
    since = report.since
    assert since is not None
    findings = (*report.unsuppressed, *report.newly_accepted, *since.fixed, *since.revealed, *since.accepted_worse)
    return [*map(_equality_key, findings), *report.new_notes, *report.faults, *report.source_error_records]


def _findings_of_first(
    report: Report, name: str, others: Sequence[FurtherComparison]
) -> Iterator[tuple[str, ReportedFinding]]:
    """Yield the findings of the first production's report, each with the name of the production that it is about.

    The first draft may include files that only another environment deploys, so its findings can belong to that one.
    """
    for finding in report.findings:
        if finding.suppressed is not None:
            yield name, finding
            continue
        reading = [(pair, other) for pair, other in others if finding.file in other.report.sources]
        owners = [(pair, other) for pair, other in reading if production_of(finding.file, pair.names) == pair.name]
        if not owners:
            yield name, finding
            continue
        pair, other = owners[0]
        if _is_accepted_in(other.report, finding):
            continue
        if finding.address is not None:
            continue  # a check of deployment files, which the other production runs itself
        # Only the first production is checked with load, so its findings are kept. But it may mistake another one's
        # values file for a separate release, so drop info findings on components that the other doesn't have.
        component_exists = any(finding.component in draft.addresses for draft in other.after.drafts.values())
        if component_exists or finding.severity > INFO:
            yield pair.name, finding


def _is_accepted_in(report: Report, finding: ReportedFinding) -> bool:
    """Return whether a waiver or a baseline for the production of this report accepts a finding of the first draft."""
    return any(
        accepted.suppressed.by in ("waiver", "baseline") and accepted.severity >= finding.severity
        for accepted in report.findings
        if accepted.suppressed and accepted.order == finding.order
    )


def _new_findings_of(
    pair: ProductionPair, other: ComparedProduction, first: ComparedProduction
) -> Iterator[ReportedFinding]:
    """Yield the findings that the change adds, accepts or reveals in a further production."""
    yield from other.report.since.revealed if other.report.since else ()
    for finding in (*other.report.unsuppressed, *other.report.newly_accepted):
        # How well the manifest fits is reported only for the first production.
        if finding.file in pair.manifests and not finding.harm:
            continue
        if pair.before is None and _is_inherited(finding, first.before.report):
            yield replace(
                finding, suppressed=Suppressed(SUPPRESSOR_NAME, "the existing production environment has it too")
            )
        else:
            yield finding


def _is_inherited(finding: ReportedFinding, base: Report) -> bool:
    """Return whether the first production already had this finding of a new production, at least as severe.

    A new region inherits what the team lives with in the first, except for an error in another file. It does not
    inherit an ignore or a waiver: that is a decision on the place that it was made for.
    """
    return any(
        (old.selector, old.component) == (finding.selector, finding.component)
        and old.severity >= finding.severity
        and (finding.severity < ERROR or old.file == finding.file)
        for old in base.unsuppressed
    )


def _merge_equal_findings(named_findings: Sequence[tuple[str, ReportedFinding]]) -> Iterator[ReportedFinding]:
    """Yield equal findings of several productions once, with the names of these productions in the message."""
    equal: dict[object, tuple[ReportedFinding, list[str]]] = {}
    for name, finding in named_findings:
        key = _equality_key(finding), finding.suppressed
        first, names = equal.get(key, (finding, []))
        # In each production it may hide other findings, or share the ignore of another place.
        needed = tuple(dict.fromkeys((*first.needed_ignores, *finding.needed_ignores)))
        equal[key] = replace(first, needed_ignores=needed), [*names, name]
    first_production_by_cause: dict[object, str] = {}
    for finding, names in equal.values():
        if finding.suppressed is not None:
            yield finding
            continue
        # Findings with one cause are shown together. Routes repeat across productions, so a prefix keeps them apart.
        production = names[0]
        causes = []
        for cause in finding.causes:
            first_production = first_production_by_cause.setdefault(cause, production)
            causes.append(cause if first_production == production else (production, *cause))
        production_names = list(dict.fromkeys(filter(None, names)))
        where = f" (in {listed_names(production_names)})" if production_names else ""
        yield replace(finding, causes=tuple(causes), message=finding.message + where)


def _equality_key(finding: ReportedFinding) -> tuple[object, ...]:
    """Return a key that is equal for findings with the same place, key, severity and message."""
    return *finding.order, finding.system, finding.key, finding.severity, finding.message


def _is_used_elsewhere(finding: ReportedFinding, reports: Sequence[Report]) -> bool:
    """Return whether the finding reports an unused ignore or waiver that another production does use."""
    if Trait.UNUSED_ACCEPTANCE not in finding.traits:
        return False
    position_and_code = finding.order[:4]
    for report in reports:
        if finding.file not in report.sources:
            continue
        is_unused_there = any(other.order[:4] == position_and_code for other in report.findings)
        if not is_unused_there:
            return True
    return False


def _with_results_of(report: Report, pair: ProductionPair, other: Report) -> Report:
    """Return the report with everything of a further production's report added, except its findings."""
    assert report.since is not None
    assert other.since is not None
    is_paired = pair.before is not None and pair.after is not None
    notes = other.new_notes if is_paired else ()
    files = report.summary.files + len(other.sources.keys() - report.sources.keys())
    components = report.summary.components + other.summary.components
    return replace(
        report,
        summary=replace(report.summary, files=files, components=components) if pair.after else report.summary,
        since=_merge_since(report.since, other.since) if is_paired else report.since,
        sources={**other.sources, **report.sources},
        note_records=tuple(dict.fromkeys((*report.note_records, *notes))),
        faults=tuple(dict.fromkeys((*report.faults, *other.faults))),
        source_error_records=tuple(dict.fromkeys((*report.source_error_records, *_new_errors(other, report)))),
    )


def _new_errors(other: Report, first: Report) -> list[Note]:
    """Return the file errors of a further production that are not already notes of the first.

    A file that was broken before is such a note, even if a new production reads it.
    """
    return [error for error in other.source_error_records if error not in first.note_records]


def _merge_since(since: Since, other: Since) -> Since:
    """Combine two productions' summaries of a change. Manifest edits are shared, so only the first's are kept."""
    return replace(
        since,
        worse=since.worse | other.worse,
        fixed=_union(since.fixed, other.fixed),
        revealed=_union(since.revealed, other.revealed),
        documented=_union(since.documented, other.documented),
        accepted_worse=_union(since.accepted_worse, other.accepted_worse),
        cautions=tuple(dict.fromkeys((*since.cautions, *other.cautions))),
        edits=LazyRows(lambda: dict.fromkeys((*since.edits, *(edit for edit in other.edits if not edit.is_stated)))),
    )


def _union(first: Sequence[ReportedFinding], second: Sequence[ReportedFinding]) -> tuple[ReportedFinding, ...]:
    """Return the findings of both sequences, with equal ones only once."""
    return tuple({_equality_key(finding): finding for finding in (*first, *second)}.values())
