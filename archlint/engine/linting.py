"""Turns the texts of manifests into a Report: reads, links, analyses, checks, and applies ignores and waivers."""

from __future__ import annotations

from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from functools import cache, partial
from typing import NamedTuple

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.common.notes import Note
from archlint.engine.configuration.settings import SettingsOf
from archlint.engine.findings.results import Report
from archlint.engine.findings.scope import group_by_system
from archlint.engine.live.drafts import Drafts
from archlint.engine.registry.registry import Registry
from archlint.engine.reporting.building import build_report
from archlint.engine.request import Request
from archlint.engine.running.mentions import may_accept_findings
from archlint.engine.running.outcomes import Outcomes
from archlint.engine.running.subjects import ACCEPTANCE_SUBJECTS
from archlint.engine.suppression.admission import Admits, admit_all
from archlint.engine.system_checks import SystemChecker
from archlint.engine.texts import load_sources, validate_extension_blocks
from archlint.engine.trials import LinkedManifests, TrialScope, analyses_without_values, link_alone, link_files
from archlint.files.discovery import Source
from archlint.files.errors import UsageError
from archlint.files.log import stage
from archlint.knowledge.catalogue import Catalogue, CatalogueError, catalogue_with
from archlint.manifest.field_paths import first_key
from archlint.manifest.models import SECTIONS
from archlint.plugin import Trait
from archlint.system.elements import Element, System
lazy from archlint.engine.live.joining import JoinedManifest
lazy from archlint.engine.live.stages import LiveSystem
lazy from archlint.engine.questions.gaps import GapFinder, Gaps
lazy from archlint.engine.questions.guesses import question_on_guess
lazy from archlint.engine.questions.of_plugins import questions_of_plugins
lazy from archlint.engine.questions.ranking import Questions
lazy from archlint.engine.questions.trials import AnswerTrials
lazy from archlint.engine.reporting.possible_fixes import with_possible_fixes
lazy from archlint.engine.reporting.uncompared_ceilings import uncompared_ceilings, unknown_limits
lazy from archlint.engine.reporting.unused_components import with_offers_as_info
lazy from archlint.engine.running.reach_of_change import find_reached
lazy from archlint.engine.suppression.manifest import apply_ignores_and_waivers
lazy from archlint.engine.suppression.targets import Targets
lazy from archlint.manifest.pasted.recognising import notes_on_swallowed
lazy from archlint.manifest.text.reader import Document
lazy from archlint.manifest.unread_parts import notes_on_unread_parts

_TAIL_LENGTH = 2_000


class CheckedRevision(NamedTuple):
    """A report as the checks left it, with its input. `linked` is None if the systems were checked in parts."""

    report: Report
    sources: Sequence[Source]
    request: Request
    linked: LinkedManifests | None

    @property
    def drafts(self) -> Mapping[str, JoinedManifest]:
        return {} if self.linked is None else self.linked.drafts.of


def load_and_link(sources: Sequence[Source], request: Request, registry: Registry) -> LinkedManifests:
    """Read and validate the manifests, and link them into systems."""
    drafts = Drafts()
    with stage("read"):
        loaded, assumptions = load_sources(sources, request, drafts)
        files, faults = validate_extension_blocks(loaded, registry)
    with stage("link"):
        linked = link_files(files, request, load_catalogue(request))
    return replace(linked, assumptions=assumptions, faults=faults, drafts=drafts)


def check_sources(
    sources: Sequence[Source],
    request: Request,
    settings_of: SettingsOf,
    registry: Registry,
    admits: Admits = admit_all,
) -> Report:
    """Check manifests whose texts are already read. `admits` decides which ignores and waivers count."""
    return check_linked(load_and_link(sources, request, registry), request, settings_of, registry, admits)[0]


def check_linked(
    linked: LinkedManifests,
    request: Request,
    settings_of: SettingsOf,
    registry: Registry,
    admits: Admits,
    only: Container[str] | None = None,
    trial: TrialScope | None = None,
) -> tuple[Report, SystemChecker]:
    """Run all stages on linked systems, from the checks to ignores and waivers. Return the report and the checker.

    With `only`, just the systems of these files are checked; the others are context. A `trial` does not check the
    objects and resources of deployment files.
    """
    checked = linked.as_checked(settings_of, registry)
    analyses = linked.analyses
    systems = [system for system in analyses.systems.values() if only is None or system.document.name in only]
    analyses_without = partial(analyses_without_values, analyses)
    checker = SystemChecker(
        systems,
        settings_of,
        analyses,
        request.check_timeout,
        registry.distributions,
        analyses_without,
        is_affected=trial.is_affected if trial else None,
        is_reached=_reach_of_change(analyses, request),
    )
    live_systems = list(_live_systems(linked, request, settings_of, registry))

    with stage("run"):
        checks = [check for check in checked.checks if check.subject not in ACCEPTANCE_SUBJECTS]
        outcomes = checker.run([check for check in checks if trial is None or check.code in trial.codes])
        outcomes = _without_unknowns_of_others(outcomes, systems)
        outcomes = with_offers_as_info(outcomes, request.others.has_teams, settings_of)
        outcomes = with_possible_fixes(outcomes)
        report = build_report(checked, outcomes, (*registry.faults, *linked.faults))
        # Only systems give questions: no manifest can answer for an unknown value of an object.
        report = _add_questions(report, outcomes, linked, settings_of)
        if trial is None:
            report = _add_caveats(report, systems, linked, settings_of, registry)
        file_outcomes = {system: Outcomes() if trial else system.check_files() for system in live_systems}
    with stage("identify"):  # before findings move, because equal ones are numbered in the order of the draft
        report = linked.drafts.add_sites(report)
        for system in live_systems:
            report = system.identify(report)
    with stage("place"):
        for system in live_systems:
            report = system.place(report, file_outcomes[system])
    with stage("ignore"):  # after all are placed: a comment acts on a line, and two systems may share a file
        for system in live_systems:
            report = system.ignore(report, admits, analyses.systems, linked.drafts.ignores)
    report = linked.drafts.add_coverage(report, request.allow_empty)
    with stage("accept"):  # last: only now is it known which ignores and waivers of manifests are unused
        if any(map(may_accept_findings, systems)):
            targets = Targets(registry, analyses.knowledge, settings_of)
            report = apply_ignores_and_waivers(report, checked, targets, checker.run, admits)
    return report, checker


def _add_caveats(
    report: Report, systems: Sequence[System], linked: LinkedManifests, settings_of: SettingsOf, registry: Registry
) -> Report:
    """Add notes on manifest text that has no effect, the limits that weren't checked, and facts that have a date."""
    report = report.with_notes(_notes_on_blocks(linked, registry))
    report = report.with_notes(_notes_on_swallowed_answers(linked))
    own_systems = [system for system in systems if not system.is_other]
    ceilings = [ceiling for system in own_systems for ceiling in uncompared_ceilings(system, linked.analyses)]
    unknown = [entry for system in own_systems for entry in unknown_limits(system, linked.analyses)]
    report = replace(report, uncompared_ceilings=tuple(ceilings), unknown_limits=tuple(unknown))
    return replace(report, dated_facts=linked.dated_facts(own_systems, settings_of))


def _notes_on_blocks(linked: LinkedManifests, registry: Registry) -> Iterator[Note]:
    """Yield the notes on the `x-` keys of the own manifests that may be meant as components."""
    for document in (file.document for file in linked.files):
        if document.extensions and not document.is_other:
            yield from notes_on_unread_parts(document, registry.owners)


def _notes_on_swallowed_answers(linked: LinkedManifests) -> Iterator[Note]:
    """Yield a note for each answer pasted at the end of a manifest that YAML reads as part of the entry above."""
    for file in linked.files:
        if file.manifest is not None and not file.document.is_other and _may_end_with_answer(file.document.text):
            yield from notes_on_swallowed(file.document)


def _may_end_with_answer(text: str) -> bool:
    """Return whether one of the last lines starts like a pasted answer, such as `services.web.replicas: 2`.

    This cheap test lets most runs skip the full search.
    """
    starts = [first_key(line.lstrip()) for line in text[-_TAIL_LENGTH:].splitlines()]
    return not SECTIONS.keys().isdisjoint(starts)


def _reach_of_change(analyses: Analyses, request: Request) -> Callable[[Element], bool] | None:
    """Return which elements the gate checks among other teams' systems, or None if a run checks all."""
    if request.revision is None or not request.others.copies:
        return None
    return find_reached(analyses.systems, request.others.used)


def _without_unknowns_of_others(outcomes: Outcomes, systems: Sequence[System]) -> Outcomes:
    """Return the outcomes without the subjects in other teams' systems that could not be evaluated."""
    if not any(system.is_other for system in systems):
        return outcomes
    unknown = Outcomes().unknown
    for group, elements in outcomes.unknown.items():
        if own_elements := [element for element in elements if not element.system.is_other]:
            unknown[group] = own_elements
    return replace(outcomes, unknown=unknown)


def _live_systems(
    linked: LinkedManifests, request: Request, settings_of: SettingsOf, registry: Registry
) -> Iterator[LiveSystem]:
    """Yield a LiveSystem for each manifest that is joined with deployment files."""
    for draft in linked.drafts.of.values():
        yield LiveSystem(draft, request, settings_of, registry)


def _add_questions(report: Report, outcomes: Outcomes, linked: LinkedManifests, settings_of: SettingsOf) -> Report:
    """Return the report with the questions for fields that checks need and the manifests do not set."""
    analyses = linked.analyses
    documents = {file.document.name: file.document for file in linked.files}
    trials = partial(answer_trials, report, documents.__getitem__, analyses.knowledge, settings_of)
    questions = Questions(
        [system.name for system in analyses.own_systems], _gap_finder(outcomes, linked, settings_of), trials
    )
    return replace(report, questions=questions)


def _gap_finder(outcomes: Outcomes, linked: LinkedManifests, settings_of: SettingsOf) -> Callable[[str], Gaps]:
    """Return a function that finds the unset fields of a system, given its name."""
    analyses = linked.analyses
    unknown = cache(lambda: group_by_system(outcomes.unknown))
    uncalled = [raised.finding.at for raised in outcomes.raised if Trait.UNUSED_COMPONENT in raised.check.traits]
    doubtful = [raised for raised in outcomes.raised if raised.deciding_guess]

    def gaps_of(name: str) -> Gaps:
        system = analyses.systems[name]
        unused = [element for element in uncalled if element.system is system]
        checks = settings_of(system.document.name).checks
        draft = linked.drafts.of.get(system.document.name)
        gaps = GapFinder(system, unknown().get(system, {}), analyses, checks, unused, draft).gaps()
        if asked := [raised for raised in outcomes.asked if raised.finding.at.system is system]:
            gaps = replace(gaps, of_plugins=tuple(questions_of_plugins(asked)))
        if not doubtful:
            return gaps
        return replace(gaps, guess=question_on_guess(system, doubtful))

    return gaps_of


def answer_trials(
    report: Report, document_of: Callable[[str], Document], catalogue: Catalogue, settings_of: SettingsOf
) -> AnswerTrials:
    """Return the object that tries out answers to the questions of the report."""
    link = partial(link_alone, catalogue=catalogue, today=report.today, known={})
    return AnswerTrials(document_of, link, settings_of, report.with_subsumed)


def load_catalogue(request: Request) -> Catalogue:
    """Return the catalogue with the organisation's technologies and prices. Raises UsageError if any is invalid."""
    catalogue = catalogue_with(request.technologies, request.prices)
    try:
        catalogue.verify()
    except CatalogueError as error:
        raise UsageError(str(error)) from error
    return catalogue
