"""Splits a report into one part for each file, and joins such parts again."""

from __future__ import annotations

import datetime
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache

from msgspec import Struct

from archlint.common.notes import Note
from archlint.engine.findings.results import (
    Fault,
    MissingFields,
    NotEvaluated,
    Report,
    ReportedFinding,
    Summary,
    UnknownLimits,
)
from archlint.engine.findings.scope import Scope, group_by_system, subject_route
from archlint.engine.findings.sites import Site
from archlint.engine.questions.gaps import Gaps
from archlint.engine.questions.ranking import Questions
from archlint.engine.reporting.building import quotable_text, system_name_in
from archlint.engine.reporting.causes import recount_findings
from archlint.engine.reporting.uncompared_ceilings import uncompared_ceilings, unknown_limits
from archlint.engine.running.missing_fields import missing_fields
from archlint.engine.system_checks import SystemChecker, all_checks
from archlint.manifest.text.decoding import decode
lazy from archlint.engine.configuration.settings import SettingsOf
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.engine.trials import LinkedManifests
lazy from archlint.files.discovery import Source
lazy from archlint.plugin import System

Admitted = tuple[tuple[tuple[str, ...], str], ...]
"""Ignores and waivers, each with whether it counted."""
_NO_GAPS = Gaps(None, None, (), ())
"""Nobody is asked about the system of another team."""


class SystemResult(Struct, frozen=True):
    """The results of the checks for one system, other than findings.

    `unevaluated` has codes, missing fields and the routes of the subjects.
    The components, limits and workloads of another team's system do not count.
    """

    system: str
    sound: bool
    components: int
    clear: int
    fired: int
    unevaluated: tuple[tuple[str, tuple[str, ...], tuple[str, ...]], ...]
    gaps: Gaps
    admitted: Admitted
    uncompared_ceilings: tuple[str, ...]
    unknown_limits: tuple[UnknownLimits, ...]
    missing_fields: tuple[MissingFields, ...]
    has_workload: bool
    dated_facts: tuple[str, ...]


class ReportPart(Struct, frozen=True):
    """The share of one file in a report. `verdict` is None if the file has no system that can be checked.

    `name` is the name of the file's system. `ties` are the other files that its findings are in, or act on.
    """

    file: str
    name: str | None
    findings: tuple[ReportedFinding, ...]
    subsumed: tuple[ReportedFinding, ...]
    verdict: SystemResult | None
    ties: tuple[str, ...]
    faults: tuple[Fault, ...]
    notes: tuple[Note, ...]


def parts_of(
    report: Report,
    linked: LinkedManifests,
    checker: SystemChecker,
    settings_of: SettingsOf,
    admitted: Admitted,
    files: set[str],
) -> Iterator[ReportPart]:
    """Yield one part of the report for each of the checked `files`."""
    findings = _group_by_file(report.findings)
    subsumed = _group_by_file(report.subsumed)
    systems = {system.document.name: system for system in linked.workspace.systems.values()}
    unevaluated = group_by_system(report.scope.unevaluated)
    route = cache(subject_route)
    questions = report.questions
    assert isinstance(questions, Questions)

    def result_of(system: System) -> SystemResult:
        """Return a system's results other than findings. Most don't count for another team's system."""
        groups = unevaluated.get(system, {}).items()
        is_own = not system.is_other
        return SystemResult(
            system=system.name,
            sound=system.name in report.scope.systems,
            components=len(system.components) if is_own else 0,
            clear=checker.clear_in[system],
            fired=checker.fired_in[system],
            unevaluated=tuple((code, needs, tuple(map(route, elements))) for (code, needs), elements in groups),
            gaps=questions.gaps_of(system.name) if is_own else _NO_GAPS,
            admitted=tuple((identity, standing) for identity, standing in admitted if identity[1] == system.name),
            uncompared_ceilings=tuple(uncompared_ceilings(system, linked.analyses)) if is_own else (),
            unknown_limits=tuple(unknown_limits(system, linked.analyses)) if is_own else (),
            missing_fields=tuple(missing_fields(unevaluated.get(system, {}))),
            has_workload=is_own and system.has_workload,
            dated_facts=linked.dated_facts([system], settings_of) if is_own else (),
        )

    for document in (loaded.document for loaded in linked.files if loaded.document.name in files):
        system = systems.get(document.name)
        verdict = None if system is None else result_of(system)
        ties = tuple(sorted(other.document.name for source, other in checker.ties if source is system))
        file = document.name
        name = system_name_in(document.data)
        notes = tuple(note for note in report.note_records if note.file == file)
        yield ReportPart(file, name, tuple(findings[file]), tuple(subsumed[file]), verdict, ties, report.faults, notes)


def _group_by_file(findings: Iterable[ReportedFinding]) -> dict[str, list[ReportedFinding]]:
    groups: dict[str, list[ReportedFinding]] = defaultdict(list)
    for finding in findings:
        groups[finding.file].append(finding)
    return groups


def join_parts(
    parts: Sequence[ReportPart],
    sources: Sequence[Source],
    today: datetime.date,
    settings_of: SettingsOf,
    registry: Registry,
) -> Report:
    """Return the report that one run over all files would give, but without questions.

    `parts` must be in the order of `sources`.
    """
    checks = all_checks(settings_of(source.name) for source in sources)
    findings = tuple(finding for part in sorted(parts, key=lambda part: part.file) for finding in part.findings)
    verdicts = [part.verdict for part in parts if part.verdict is not None]
    not_evaluated = tuple(_merge_not_evaluated(verdicts, {check.code: check.name for check in checks}))
    summary = Summary(
        files=len(parts),
        components=sum(verdict.components for verdict in verdicts),
        checks=len(checks),
        clear=sum(verdict.clear for verdict in verdicts),
        fired=sum(verdict.fired for verdict in verdicts),
        not_evaluated=sum(group.count for group in not_evaluated),
        has_workload=any(verdict.has_workload for verdict in verdicts),
    )
    faults = {(fault.kind, fault.name): fault for part in reversed(parts) for fault in part.faults}
    return Report(
        findings=findings,
        not_evaluated=not_evaluated,
        summary=recount_findings(summary, findings),
        today=today,
        faults=tuple(faults.values()),
        sources={source.name: quotable_text(decode(source.content)[0]) for source in sources},
        rules=registry.rules(checks),
        scope=_merge_scopes(parts, frozenset(check.code for check in checks), settings_of, sources),
        note_records=tuple(note for part in parts for note in part.notes),
        subsumed=tuple(finding for part in parts for finding in part.subsumed),
        uncompared_ceilings=tuple(ceiling for verdict in verdicts for ceiling in verdict.uncompared_ceilings),
        unknown_limits=tuple(entry for verdict in verdicts for entry in verdict.unknown_limits),
        missing_fields=tuple(missing for verdict in verdicts for missing in verdict.missing_fields),
        dated_facts=tuple(sorted({fact for verdict in verdicts for fact in verdict.dated_facts})),
    )


def _merge_not_evaluated(verdicts: Iterable[SystemResult], names: Mapping[str, str]) -> Iterator[NotEvaluated]:
    """Yield one entry for each check and set of missing fields, with the subjects of all systems."""
    groups: dict[tuple[str, tuple[str, ...]], list[str]] = defaultdict(list)
    for verdict in verdicts:
        for code, needs, routes in verdict.unevaluated:
            groups[code, needs] += [route or "system" for route in routes]
    for (code, needs), subjects in sorted(groups.items()):
        yield NotEvaluated(code, names[code], needs, len(subjects), tuple(subjects))


def _merge_scopes(
    parts: Sequence[ReportPart], codes: frozenset[str], settings_of: SettingsOf, sources: Sequence[Source]
) -> Scope:
    """Return the scope of the whole run, built from its parts."""
    copies = {source.name for source in sources if source.is_other}
    verdicts = {part.file: part.verdict for part in parts if part.verdict is not None}
    routes: dict[str, list[tuple[str, Sequence[str]]]] = defaultdict(list)
    for verdict in verdicts.values():
        for code, _, subjects in verdict.unevaluated:
            routes[code].append((verdict.system, subjects))
    names = [part.name for part in parts if part.name is not None]
    return Scope(
        codes=codes,
        systems=frozenset(verdict.system for verdict in verdicts.values() if verdict.sound),
        named=frozenset(names) if len(names) == len(parts) else None,
        codes_of={
            verdict.system: frozenset(check.code for check in settings_of(file).checks)
            for file, verdict in verdicts.items()
        },
        routes=routes,
        sites={verdict.system: Site.of_manifest(file, file in copies) for file, verdict in verdicts.items()},
    )
