"""Builds the Report from the problems of manifests and the outcomes of checks: places, fingerprints and order."""

from __future__ import annotations

import datetime
import re
from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from typing import overload

from msgspec import Struct
from msgspec.structs import replace

from archlint.engine.findings.fingerprint import ADDRESS_VERSION, fingerprint, fingerprints
from archlint.engine.findings.lazy_rows import LazyRows
from archlint.engine.findings.places import Located, concrete_path, locate, place_of_field, route_of
from archlint.engine.findings.priority import MANIFEST_ERROR_PRIORITY, priority
from archlint.engine.findings.results import (
    ClearRow,
    EvidenceRow,
    Fault,
    NotEvaluated,
    RelatedPlace,
    Report,
    ReportedAlternative,
    ReportedFinding,
    Rule,
    Summary,
)
from archlint.engine.findings.scope import Scope, Unevaluated
from archlint.engine.findings.sites import Site
from archlint.engine.registry.registry import MANIFEST_ERRORS, ManifestError
from archlint.engine.reporting.alternatives import alternatives_of, file_alternatives_of, has_built_in_fixes
from archlint.engine.reporting.causes import causes_of, recount_findings, source_line_cause
from archlint.engine.reporting.redaction import (
    Redact,
    manifest_redactor,
    may_quote_credentials,
    redact_assumptions,
    redact_file_finding,
)
from archlint.engine.running.missing_fields import missing_fields, missing_fields_of
from archlint.engine.running.outcomes import Outcomes, Raised
from archlint.manifest.field_paths import Ordinals, format_route
from archlint.manifest.loading import Loaded
from archlint.manifest.text.problems import Place, Problem
from archlint.plugin import Call, Check, Component, Consume, Element, Finding, MismatchFinding, Publish, Related, System
from archlint.system.build import COMPONENT_SECTIONS
from archlint.system.workspace import Workspace
lazy from archlint.engine.configuration.settings import SettingsOf
lazy from archlint.engine.reporting.replaced_settings import without_replaced_settings
lazy from archlint.engine.running.file_checks import FilePlace, FileSubject
lazy from archlint.importers.reading.excerpts import excerpt_with_value
lazy from archlint.production.findings import CautionedFinding, FileFinding

_MANIFEST_KEY = re.compile(r"(?<![^\r\n])[\s{]{0,4}[\"']?(?:archlint|system|services|datastores)[\"']?\s{0,4}:")
_DOUBLED_NAME = re.compile(r"(?<![\w.`\[-])([\w.-]{1,200})/\1(?![\w`\]-]|\.\w)")
READABLE_DEPTH = 12
"""How many parts of a route a report shows. No field of the language is nested deeper."""


class RunInput(Struct, frozen=True):
    """The input of a run: the files, their systems, the selected checks and the assumptions."""

    files: list[Loaded]
    workspace: Workspace
    checks: Sequence[Check]
    today: datetime.date
    assumptions: tuple[str, ...] = ()
    rules: Sequence[Rule] = ()
    settings_of: SettingsOf | None = None

    def codes_of(self, name: str) -> frozenset[str]:
        """Return the codes of the checks that are selected for the named file."""
        if self.settings_of is None:
            return frozenset(check.code for check in self.checks)
        return self.settings_of(name).codes

    def problems(self, loaded: Loaded) -> Iterator[Problem]:
        """Yield the problems from reading the file, then the problems from linking it."""
        yield from loaded.problems
        yield from self.workspace.problems[loaded.document.name]


def build_report(checked: RunInput, outcomes: Outcomes, faults: Iterable[Fault] = ()) -> Report:
    """Return the Report for manifest problems and check outcomes: sorted, with fingerprints, without credentials."""
    ordinals: Ordinals = {}
    shown = [finding for loaded in checked.files for finding in _findings_of_problems(checked, loaded, ordinals)]
    shown.extend(map(_to_reported_finding, outcomes.raised))
    # Equal findings keep their order, because sorting by message would depend on the numbers in it.
    shown.sort(key=lambda finding: (*finding.order, finding.key))

    systems = checked.workspace.systems.values()
    assumptions = redact_assumptions(checked.assumptions, systems) if checked.assumptions else ()
    texts = [str(file.document.data) if file.document.layers else file.document.text for file in checked.files]
    redact = _redactor(checked) if may_quote_credentials([*texts, *checked.assumptions]) else None
    findings = _finish_findings(shown, redact=redact)
    # No format shows these, and most runs never ask for them.
    subsumed = LazyRows(
        lambda: _finish_findings(list(map(_to_reported_finding, outcomes.subsumed)), after=shown, redact=redact)
    )
    return Report(
        findings=findings,
        not_evaluated=tuple(_not_evaluated(outcomes.unknown, checked.checks)),
        summary=recount_findings(_count_work(checked, outcomes), findings),
        today=checked.today,
        assumptions=assumptions,
        faults=(*faults, *outcomes.faults),
        sources={loaded.document.name: quotable_text(loaded.document.text) for loaded in checked.files},
        rules=checked.rules,
        scope=_scope_of_run(checked, outcomes),
        subsumed=subsumed,
        missing_fields=LazyRows(partial(missing_fields, outcomes.unknown)),
    )


def _finish_findings(
    findings: Sequence[ReportedFinding], *, after: Sequence[ReportedFinding] = (), redact: Redact | None
) -> tuple[ReportedFinding, ...]:
    """Return the findings with their fingerprints and, with `redact`, without credentials.

    Findings with the same identity are numbered in order, continuing from those in `after`.
    """
    identities = ((finding.code, finding.system, finding.path, finding.key) for finding in (*after, *findings))
    digests = fingerprints(identities)[len(after) :]
    identified = (replace(finding, fingerprint=digest) for finding, digest in zip(findings, digests, strict=True))
    return tuple(map(redact, identified) if redact else identified)


def _redactor(checked: RunInput) -> Redact:
    documents = [loaded.document for loaded in checked.files]
    return manifest_redactor(checked.workspace.systems.values(), checked.checks, documents)


def quotable_text(text: str) -> str:
    """Return the text if it looks like a manifest, so that reports may show excerpts. Otherwise return ""."""
    # Another file may hold secrets, and may have been given by mistake.
    return text if _MANIFEST_KEY.search(text) is not None else ""


def _count_work(checked: RunInput, outcomes: Outcomes) -> Summary:
    """Return the counts of files, components, checks and their outcomes, without those of findings."""
    own = [system for system in checked.workspace.systems.values() if not system.is_other]
    return Summary(
        files=len(checked.files),
        components=sum(len(system.components) for system in own),
        checks=len(checked.checks),
        clear=outcomes.clear,
        fired=outcomes.fired,
        not_evaluated=outcomes.not_evaluated,
        has_workload=any(system.has_workload for system in own),
    )


def _scope_of_run(checked: RunInput, outcomes: Outcomes) -> Scope:
    """Return which checks ran on which valid systems, and what they could not evaluate."""
    invalid_files = {loaded.document.name for loaded in checked.files if any(checked.problems(loaded))}
    systems = checked.workspace.systems
    return Scope(
        codes=frozenset(check.code for check in checked.checks),
        systems=frozenset(name for name, system in systems.items() if system.document.name not in invalid_files),
        named=_system_names(loaded.document.data for loaded in checked.files),
        unevaluated=outcomes.unknown,
        codes_of={name: checked.codes_of(system.document.name) for name, system in systems.items()},
        sites={name: Site.of_manifest(system.document.name, system.is_other) for name, system in systems.items()},
    )


def _system_names(documents: Iterable[object]) -> frozenset[str] | None:
    """Return the names of the systems in the parsed manifests, or None if any name cannot be read."""
    names = [system_name_in(data) for data in documents]
    return None if None in names else frozenset(name for name in names if name is not None)


def system_name_in(data: object) -> str | None:
    """Return `system.name` of a parsed manifest that may be invalid, or None if it has no such name."""
    system = data.get("system") if isinstance(data, dict) else None
    name = system.get("name") if isinstance(system, dict) else None
    return name if isinstance(name, str) else None


def _findings_of_problems(checked: RunInput, loaded: Loaded, ordinals: Ordinals) -> Iterator[ReportedFinding]:
    """Yield a file's problems as findings. A problem with a check's code counts only if that check is selected."""
    for problem in checked.problems(loaded):
        if problem.code in MANIFEST_ERRORS:
            yield _problem_as_finding(problem, MANIFEST_ERRORS[problem.code], loaded, ordinals)
        elif problem.code in checked.codes_of(loaded.document.name):
            checks = (check for check in checked.checks if check.code == problem.code)
            yield from (_problem_as_finding(problem, check, loaded, ordinals) for check in checks)


def _problem_as_finding(
    problem: Problem, definition: ManifestError | Check, loaded: Loaded, ordinals: Ordinals
) -> ReportedFinding:
    document = loaded.document
    path = format_route(problem.path[:READABLE_DEPTH], document.data, ordinals)
    place = problem.place or document.spans.place_of(problem.path, problem.on)
    return ReportedFinding(
        code=problem.code,
        name=definition.name,
        severity=definition.severity,
        message=problem.message[:1].upper() + problem.message[1:],
        summary=problem.summary,
        file=document.name,
        place=place,
        path=path,
        component=_component_name_of(problem),
        system=system_name_in(document.data) or "",
        fingerprint="",
        hint=problem.hint or "",
        priority=MANIFEST_ERROR_PRIORITY,
        related=tuple(
            RelatedPlace(related.file or document.name, related.place, related.message) for related in problem.related
        ),
    )


def _component_name_of(problem: Problem) -> str:
    """Return the name of the component that a problem is in, or "" if it is in none."""
    # Use the path: the manifest may be too broken to have components.
    in_component = len(problem.path) > 1 and problem.path[0] in COMPONENT_SECTIONS
    return str(problem.path[1]) if in_component else ""


def code_system_and_route(raised: Raised) -> tuple[str, str, str]:
    return raised.check.code, raised.finding.at.system.name, route_of(raised.finding.at, raised.finding.field)


def _system_and_route_of_risk(raised: Raised) -> tuple[str, str]:
    """Return the system name and route of the element that a finding is about, normally the check's subject.

    If the check visited a whole system or a broker, use the element or topic that the finding points at.
    """
    visited = raised.subject
    place = raised.finding.at
    is_at_topic = isinstance(place, Component) and place.host is visited
    element = place if visited.component is None or is_at_topic else visited
    return element.system.name, route_of(element)


def _shorten_queue_names(text: str, system: System) -> str:
    """Return the text with `jobs` in place of `jobs/jobs` for the queues of a drafted system."""
    # A drafted queue is a broker with one topic of the same name.
    if "/" not in text or not system.drafted:
        return text
    return _DOUBLED_NAME.sub(lambda name: name[1] if name[0] in system.components else name[0], text)


def _to_reported_finding(raised: Raised) -> ReportedFinding:
    """Return a check's finding with its place, causes and priority. The fingerprint is still empty."""
    check = raised.check
    finding = raised.finding
    located = locate(finding.at, finding.field)
    component = finding.at.component
    harm = check.harm if finding.harm is None else finding.harm
    reported = ReportedFinding(
        code=check.code,
        name=check.name,
        severity=check.severity if finding.severity is None else finding.severity,
        message=_shorten_queue_names(finding.message, finding.at.system),
        file=located.file,
        place=located.place,
        path=located.path,
        component=component.name if component is not None else "",
        system=finding.at.system.name,
        fingerprint="",
        exposure=finding.exposure,
        evidence=LazyRows(partial(_evidence_rows, finding)) if finding.evidence else (),
        formula=finding.formula,
        clears_when=LazyRows(partial(_clear_rows, finding)) if finding.clears else (),
        unproven=bool(raised.unproven),
        needs=raised.unproven,
        missing_fields=missing_fields_of(raised.subject, raised.unproven) if raised.unproven else (),
        alternatives=LazyRows(partial(_alternatives, raised)),
        related=LazyRows(partial(_related_places, finding, located)) if finding.related else located.related,
        cause=finding.cause or (f"{finding.unstated} not stated" if finding.unstated else ""),
        key=finding.key,
        rule=finding.rule,
        hidden_by=tuple(map(code_system_and_route, raised.hidden_by)),
        replaced_by=tuple(map(code_system_and_route, raised.replaced_by)),
        subject=_system_and_route_of_risk(raised),
        summary=_shorten_queue_names(finding.summary, finding.at.system),
        harm=harm,
        unstated=finding.unstated,
        mistake=finding.mistake,
        assumes=_shorten_queue_names(finding.assumes, finding.at.system),
        also_assumes=tuple(_shorten_queue_names(text, finding.at.system) for text in finding.also_assumes),
        inferred_call=raised.inferred_call,
        source=finding.source,
        origins=raised.origins,
        causes=causes_of(raised, located),
        is_consequence=finding.caused_by is not None,
        covers=finding.covers,
        loses_store=finding.loses_store,
        lost=finding.lost,
        quoted=finding.quoted,
        dependants=raised.dependants,
        priority=priority(harm, check.when if finding.when is None else finding.when, raised.reach),
        traits=check.traits + finding.traits,
        limit_kind=check.limit_kind,
        purpose=check.purpose,
        rises=check.rises,
        limit=finding.limit,
        former_key=finding.former_key,
    )
    if isinstance(finding, MismatchFinding):
        reported = replace(reported, answer_line=finding.answer_line, hint=finding.hint)
    for configured in _configured_components(finding.at):
        reported = without_replaced_settings(reported, configured)
    return reported


def _configured_components(element: Element) -> list[Component]:
    """Return the component or topic that a finding at the element is about, and its host, if they state `settings`."""
    # Only their findings need their edits at once. Those of all others are built when they are shown.
    subject = element.topic if isinstance(element, Consume | Publish) else element
    if not isinstance(subject, Component):
        return []
    return [owner for owner in dict.fromkeys((subject, subject.host)) if getattr(owner.spec, "settings", None)]


def report_file_finding(raised: Raised, known_names: Iterable[str]) -> ReportedFinding:
    """Return the finding of a file check with its line and its fingerprint, and without credentials.

    Such a finding is about an object, a resource or a change. `known_names` are the other names that it may mention.
    """
    check = raised.check
    finding = raised.finding
    subject = finding.at
    assert isinstance(subject, FileSubject)
    origin = subject.origin
    path = subject.path or ("files", str(subject.address))
    reported = ReportedFinding(
        code=check.code,
        name=check.name,
        severity=raised.severity,
        message=finding.message,
        file=origin.file.name if origin else subject.system.document.name,
        place=origin.place if origin else Place(1, 1, 1, 1),
        path=format_route(path, {}),
        component=subject.name if path[0] in COMPONENT_SECTIONS else "",
        system=subject.system.name,
        fingerprint="",
        unproven=bool(raised.unproven),
        needs=raised.unproven,
        missing_fields=missing_fields_of(raised.subject, raised.unproven) if raised.unproven else (),
        alternatives=file_alternatives_of(finding, check),
        key=finding.key,
        rule=finding.rule,
        hidden_by=tuple(map(code_system_and_route, raised.hidden_by)),
        summary=finding.summary,
        harm=check.harm,
        priority=priority(check.harm, check.when, 1 if subject.address else 2),
        excerpt="",
        mistake=finding.mistake,
        assumes=finding.assumes,
        traits=check.traits + finding.traits,
        limit_kind=check.limit_kind,
        rises=check.rises,
    )
    ordinal = 1
    if isinstance(subject, FilePlace):
        reported = _with_file_details(reported, subject.finding, check)
        ordinal = subject.ordinal
    if origin and subject.address and not reported.is_removed:
        printed = {reported.component, subject.address.name, *reported.quoted}
        reported = replace(reported, excerpt=excerpt_with_value(origin, printed))
    return redact_file_finding(_with_file_identity(reported, subject, ordinal), check, known_names)


def _with_file_details(reported: ReportedFinding, finding: FileFinding, check: Check) -> ReportedFinding:
    """Return the reported finding with a file finding's related places, quotes, precautions and `is_removed`."""
    quoted = finding.quoted
    if not quoted and not has_built_in_fixes(check):
        quoted = _quoted_in(finding.message)
    if isinstance(finding, CautionedFinding):
        first, *others = reported.alternatives
        first = replace(first, snippet=finding.snippet, is_revert=finding.is_fixed_by_revert)
        precautions = (replace(precaution, path=reported.path) for precaution in finding.precautions)
        reported = reported.with_alternatives([first.with_precautions(precautions), *others])
    return replace(
        reported,
        related=tuple(RelatedPlace(other.file.name, other.place, text) for other, text in finding.related),
        quoted=quoted,
        is_removed=finding.is_removed,
    )


def _with_file_identity(finding: ReportedFinding, subject: FileSubject, ordinal: int) -> ReportedFinding:
    """Return the finding of a file check with its fingerprints, key and address.

    They depend on the object's address, not on the system's name. `alias` is the same fingerprint without
    `ADDRESS_VERSION`, because a baseline may have either.
    """
    # Baselines store these fingerprints and keys. The key of a subject that is no component includes its scope.
    address = subject.address
    if address is None:
        return replace(finding, key=subject.name, fingerprint=fingerprint(finding.code, "", "", subject.name))
    return replace(
        finding,
        fingerprint=fingerprint(finding.code, "", address.identity, finding.key, ordinal, ADDRESS_VERSION),
        alias=fingerprint(finding.code, "", address.identity, finding.key, ordinal),
        key=finding.key if finding.component else f"{address.scope} {finding.key}".strip(),
        causes=(source_line_cause(finding.code, finding.key, finding.file, finding.place),),
        address=address,
    )


def add_outcomes(report: Report, outcomes: Outcomes, checks: Iterable[Check]) -> Report:
    """Add the counts, faults and unevaluated subjects of a later run of checks to the report, but not its findings."""
    earlier = report.scope.unevaluated
    extended_groups = {group: [*earlier.get(group, ()), *elements] for group, elements in outcomes.unknown.items()}
    unevaluated = {**earlier, **extended_groups}
    groups = [group for group in report.not_evaluated if (group.code, group.needs) not in extended_groups]
    groups += _not_evaluated(extended_groups, checks)
    summary = report.summary
    return replace(
        report,
        not_evaluated=tuple(sorted(groups, key=lambda group: (group.code, group.needs))),
        scope=replace(report.scope, unevaluated=unevaluated),
        # A report from the cache has its missing fields, but not the subjects that they were found from.
        missing_fields=LazyRows(lambda: (*report.missing_fields, *missing_fields(outcomes.unknown))),
        faults=(*report.faults, *outcomes.faults),
        summary=replace(
            summary,
            clear=summary.clear + outcomes.clear,
            fired=summary.fired + outcomes.fired,
            not_evaluated=summary.not_evaluated + outcomes.not_evaluated,
        ),
    )


def _alternatives(raised: Raised) -> Iterable[ReportedAlternative]:
    """Return the alternatives of a finding. Those of a plugin get the short queue names that built-in ones have."""
    alternatives = alternatives_of(raised.finding, raised.check)
    if has_built_in_fixes(raised.check):
        return alternatives
    system = raised.finding.at.system
    return (replace(way, text=_shorten_queue_names(way.text, system)) for way in alternatives)


def _evidence_rows(finding: Finding) -> Iterator[EvidenceRow]:
    return (EvidenceRow(row.name, row.value, row.unit, row.text) for row in finding.evidence)


def _clear_rows(finding: Finding) -> Iterator[ClearRow]:
    """Yield the route and the value of each change that removes the finding or lowers its severity."""
    for clear in finding.clears:
        route = route_of(clear.at or finding.at, clear.field)
        yield ClearRow(route, clear.text, clear.severity.label)


def _related_places(finding: Finding, location: Located) -> Iterator[RelatedPlace]:
    """Yield the related places of the finding's location, then the related places that the check gave."""
    yield from location.related
    for related in finding.related:
        place = place_of_field(related.at, related.field)
        path = concrete_path(related.at, related.field) if related.at.system.drafted else ()
        yield RelatedPlace(related.at.system.document.name, place, _with_subject(related), path)


def _with_subject(related: Related) -> str:
    """Return a related place's text prefixed with its element, as in `browse: goes down`, unless it names it."""
    element = related.at
    name = (element.component or element).name
    if name in related.message.replace(":", " ").split() or f"'{name}'" in related.message:
        return related.message
    return f"{element.label if isinstance(element, Call) else name}: {related.message}"


def _not_evaluated(unevaluated: Unevaluated, checks: Iterable[Check]) -> Iterator[NotEvaluated]:
    """Yield one entry for each check and set of missing fields, sorted by these."""
    names = {check.code: check.name for check in checks}
    for (code, fields), elements in sorted(unevaluated.items()):
        yield NotEvaluated(code, names[code], fields, len(elements), _LazyRoutes(elements))


class _LazyRoutes(Sequence[str]):
    """The routes of elements, computed on access: a report shows at most the first few of thousands."""

    __slots__ = ("_elements",)

    def __init__(self, elements: Sequence[Element]) -> None:
        self._elements = elements

    @overload
    def __getitem__(self, index: int) -> str: ...
    @overload
    def __getitem__(self, index: slice) -> tuple[str, ...]: ...
    def __getitem__(self, index: int | slice) -> str | tuple[str, ...]:
        if isinstance(index, slice):
            return tuple(route_of(element) for element in self._elements[index])
        return route_of(self._elements[index])

    def __len__(self) -> int:
        return len(self._elements)


def _quoted_in(message: str) -> tuple[str, ...]:
    """Return what a plugin's message may quote from deployment files: texts in backticks, and addresses with dots."""
    matches = re.findall(r"`([^`]+)`|(?<![\w-])([\w-]+(?:\.[\w-]+)+)", message)
    return tuple(quoted or dotted for quoted, dotted in matches)
