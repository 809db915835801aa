"""Merges the comparisons of several environments into one report. Only results are merged, never drafts."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from typing import Any

from msgspec.structs import replace

from archlint.common.name_words import words_of_name
from archlint.common.notes import Note
from archlint.common.phrases import listed_names
from archlint.engine.findings.lazy_rows import LazyRows
from archlint.engine.findings.listed_edits import ListedEdit
from archlint.engine.findings.results import Report, ReportedFinding, Suppressed, UncheckedFinding
from archlint.engine.live.other_production import states_load
from archlint.engine.suppression.marking import with_findings
from archlint.files.discovery import Source
from archlint.files.inventory import EnvironmentPair
from archlint.gate.deciding.new_findings import SUPPRESSOR_NAME
from archlint.gate.matching.findings import FindingMatches
from archlint.gate.result import AdditionalResult, ChangeSummary, ComparedEnvironments, EnvironmentResult, GateResult
from archlint.importers.selection.environments import is_place, production_of
from archlint.manifest.text.reader import read
from archlint.plugin import ERROR, INFO, Trait


def merge(environments: ComparedEnvironments, sources: Sequence[Source]) -> GateResult:
    """Return the result of the primary environment with those of the additional ones.

    Equal findings appear once, and name the environments that have them.
    """
    primary = environments.primary
    additional = environments.additional
    primary_overrides = tuple(pair for pair in environments.pairs if pair.is_primary)
    report = primary.report
    summary = primary.summary
    for pair, other in additional:
        is_paired = pair.base is not None and pair.head is not None
        report = _with_results_of(report, pair, other.report, other.new_notes if is_paired else ())
        if is_paired:
            summary = _merge_summaries(summary, other.summary)
    if environments.pairs or additional:
        name = _primary_name(environments.default, primary_overrides)
        report = with_findings(report, _merged_findings(primary, name, additional))
    report = _with_environments(report, environments.read).with_notes(map(Note, _notes_on_load(additional, sources)))
    touched = tuple(pair for pair, _ in additional if pair.name)
    return GateResult(report, summary, primary_overrides=primary_overrides, additional_environments=touched)


def _merged_findings(
    primary: EnvironmentResult, name: str, others: Sequence[AdditionalResult]
) -> list[ReportedFinding]:
    """Return the findings of the primary environment, called `name`, and what the change adds in the `others`."""
    named_findings = list(_findings_of_primary(primary.report, name, others))
    for pair, other in others:
        named_findings += ((pair.name, finding) for finding in _new_findings_of(pair, other, primary))
    reports = [primary.report, *(other.report for _, other in others)]
    return [finding for finding in _merge_equal_findings(named_findings) if not _is_used_elsewhere(finding, reports)]


def _primary_name(default: EnvironmentResult, primary_overrides: Sequence[EnvironmentPair]) -> str:
    """Return the name of the primary environment, or "" if it is the only one or the run has several systems.

    `primary_overrides` has the pair compared in place of the default, if the revisions chose different environments.
    """
    by_system = default.report.inventory.productions if default.report.inventory else ()
    if len(by_system) != 1:
        return ""
    if primary_overrides:
        return primary_overrides[0].name
    return by_system[0].first if by_system[0].others else ""


def _notes_on_load(others: Sequence[AdditionalResult], sources: Sequence[Source]) -> Iterator[str]:
    """Yield a note for each manifest whose load was left out when additional environments were checked."""
    for source in sources:
        names = [pair.head for pair, _ in others if pair.head and source.name in pair.manifests]
        if names and states_load(read(source.content, source.name).data or {}):
            yield f"checked {listed_names(names)} without load, as the load in {source.name} is for one environment"


def _with_environments(report: Report, names: Sequence[str]) -> Report:
    """Return the report with these environments listed as read, and no longer as other environments."""
    inventory = report.inventory
    if inventory is None:
        return report
    added = [name for name in dict.fromkeys(names) if name not in inventory.environments]
    others = tuple(name for name in inventory.other_environments if name not in added)
    inventory = replace(inventory, environments=(*inventory.environments, *added), other_environments=others)
    return replace(report, inventory=inventory)


def contribution_of(result: EnvironmentResult) -> list[object]:
    """Return the findings, notes and errors that an additional environment contributes to the merged report."""
    report = result.report
    summary = result.summary
    findings = (
        *report.unsuppressed,
        *report.newly_accepted,
        *summary.fixed,
        *summary.revealed,
        *(unchecked.finding for unchecked in summary.no_longer_checked),
    )
    return [*map(_equality_key, findings), *result.new_notes, *report.faults, *report.source_error_records]


def _findings_of_primary(
    report: Report, name: str, others: Sequence[AdditionalResult]
) -> Iterator[tuple[str, ReportedFinding]]:
    """Yield the findings of the primary environment's report, each with the name of the environment that it is about.

    The primary draft may include files that only another environment deploys, so its findings can belong to that one.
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
        if _is_suppressed_in(other.report, finding):
            continue
        if finding.address is not None:
            continue  # a check of deployment files, which the other environment runs itself
        # Only the primary environment is checked with load, so its findings are kept. But it may mistake another one's
        # values file for a separate release, so drop info findings on components that the other doesn't have.
        component_exists = any(finding.component in draft.addresses for draft in other.head.drafts.values())
        if component_exists or finding.severity > INFO:
            yield pair.name, finding


def _is_suppressed_in(report: Report, finding: ReportedFinding) -> bool:
    """Return whether a waiver or a baseline for this report's environment suppresses a finding of the primary one."""
    return any(
        other.suppressed.by in ("waiver", "baseline") and other.severity >= finding.severity
        for other in report.findings
        if other.suppressed and other.order == finding.order
    )


def _new_findings_of(
    pair: EnvironmentPair, other: EnvironmentResult, primary: EnvironmentResult
) -> Iterator[ReportedFinding]:
    """Yield the findings that the change adds, suppresses or reveals in an additional environment."""
    yield from other.summary.revealed
    is_new_environment = pair.base is None
    for finding in (*other.report.unsuppressed, *other.report.newly_accepted):
        # How well the manifest fits is reported only for the primary environment.
        if finding.file in pair.manifests and not finding.harm:
            continue
        if is_new_environment and _is_inherited(finding, primary.change.match(primary.base, other.head)):
            yield replace(
                finding, suppressed=Suppressed(SUPPRESSOR_NAME, "the existing production environment has it too")
            )
        else:
            yield finding


def _is_inherited(finding: ReportedFinding, matching: FindingMatches) -> bool:
    """Return whether the primary environment already had this finding of a new environment, at least as severe.

    A new region inherits what the team lives with in the primary one, except for an error in another file. It does not
    inherit an ignore or a waiver: that is a decision on the place that it was made for.
    """
    # The regions may name one resource differently, as in `digests_eu` and `digests_us`.
    counterparts = (other for other in matching.unmatched_base if _without_region(other) == _without_region(finding))
    existing = matching.base_finding_of.get(finding.fingerprint) or next(counterparts, None)
    if existing is None or existing.suppressed or existing.severity < finding.severity:
        return False
    return finding.severity < ERROR or existing.file == finding.file


def _without_region(finding: ReportedFinding) -> list[str]:
    """Return the words that say what a finding is about, except those that name a region."""
    words = words_of_name(f"{finding.selector} {finding.path} {finding.key}")
    # A lone number or letter may tell two queues of one region apart.
    return [word for word in words if len(word) == 1 or word.isdigit() or not is_place(word)]


def _merge_equal_findings(named_findings: Sequence[tuple[str, ReportedFinding]]) -> Iterator[ReportedFinding]:
    """Yield equal findings of several environments once, with the names of these environments in the message."""
    equal: dict[object, tuple[ReportedFinding, list[str]]] = {}
    for name, finding in named_findings:
        key = _equality_key(finding), finding.suppressed
        merged, names = equal.get(key, (finding, []))
        # In each environment it may hide other findings, or share the ignore of another place.
        needed = tuple(dict.fromkeys((*merged.needed_ignores, *finding.needed_ignores)))
        choices = tuple(dict.fromkeys((*merged.ignore_choices, *finding.ignore_choices)))
        equal[key] = replace(merged, needed_ignores=needed, ignore_choices=choices), [*names, name]
    earliest_by_cause: dict[object, str] = {}
    for finding, names in equal.values():
        if finding.suppressed is not None:
            yield finding
            continue
        # Findings with one cause are shown together. Routes repeat across environments, so a prefix keeps them apart.
        environment = names[0]
        causes = []
        for cause in finding.causes:
            earliest = earliest_by_cause.setdefault(cause, environment)
            causes.append(cause if earliest == environment else (environment, *cause))
        environments = list(dict.fromkeys(filter(None, names)))
        where = f" (in {listed_names(environments)})" if environments else ""
        yield replace(finding, causes=tuple(causes), message=finding.message + where)


def _equality_key(finding: ReportedFinding) -> tuple[object, ...]:
    """Return a key that is equal for findings with the same place, key, severity and message."""
    return *finding.order, finding.system, finding.key, finding.severity, finding.message


def _is_used_elsewhere(finding: ReportedFinding, reports: Sequence[Report]) -> bool:
    """Return whether the finding reports an unused ignore or waiver that another environment does use."""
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


def _with_results_of(report: Report, pair: EnvironmentPair, other: Report, notes: Sequence[Note]) -> Report:
    """Return the report with these notes, and with the files, faults and errors of an additional environment."""
    files = report.summary.files + len(other.sources.keys() - report.sources.keys())
    components = report.summary.components + other.summary.components
    return replace(
        report,
        summary=replace(report.summary, files=files, components=components) if pair.head else report.summary,
        sources={**other.sources, **report.sources},
        note_records=tuple(dict.fromkeys((*report.note_records, *notes))),
        faults=tuple(dict.fromkeys((*report.faults, *other.faults))),
        source_error_records=tuple(dict.fromkeys((*report.source_error_records, *_new_errors(other, report)))),
    )


def _new_errors(other: Report, primary: Report) -> list[Note]:
    """Return the file errors of an additional environment that are not already notes of the primary one.

    A file that was broken before is such a note, even if a new environment reads it.
    """
    return [error for error in other.source_error_records if error not in primary.note_records]


def _merge_summaries(primary: ChangeSummary, other: ChangeSummary) -> ChangeSummary:
    fields = {name: rule(getattr(primary, name), getattr(other, name)) for name, rule in MERGE_RULES.items()}
    return ChangeSummary(**fields)


def _primary_only(primary: object, other: object) -> object:
    return primary


def distinct[T: Hashable](primary: Sequence[T], other: Sequence[T]) -> tuple[T, ...]:
    return tuple(dict.fromkeys((*primary, *other)))


def _merge_edits(primary: Sequence[ListedEdit], other: Sequence[ListedEdit]) -> Sequence[ListedEdit]:
    """Return the edits of both environments. Those of manifests are shared, so only the primary's are kept."""
    return LazyRows(lambda: dict.fromkeys((*primary, *(edit for edit in other if not edit.is_stated))))


def _union(primary: Sequence[ReportedFinding], other: Sequence[ReportedFinding]) -> tuple[ReportedFinding, ...]:
    """Return the findings of both sequences, with equal ones only once."""
    return tuple({_equality_key(finding): finding for finding in (*primary, *other)}.values())


def _union_of_unchecked(
    primary: Sequence[UncheckedFinding], other: Sequence[UncheckedFinding]
) -> tuple[UncheckedFinding, ...]:
    return tuple({_equality_key(unchecked.finding): unchecked for unchecked in (*primary, *other)}.values())


MERGE_RULES: Mapping[str, Callable[[Any, Any], Any]] = {
    "worse": frozenset.union,
    "fixed": _union,
    "revealed": _union,
    "documented": _union,
    "no_longer_checked": _union_of_unchecked,
    "cautions": distinct,
    "edits": _merge_edits,
    # Flows and other teams' systems are only compared for the primary environment.
    "cut_off": _primary_only,
    "has_same_systems": _primary_only,
    # All environments share the manifests and the code.
    "named_edits": _primary_only,
    "prolonged_waivers": _primary_only,
    "expired_waivers": _primary_only,
    "code_notes": _primary_only,
    # An additional environment only contributes its new notes.
    "base_notes": _primary_only,
}
"""How each field of `ChangeSummary` is merged."""
