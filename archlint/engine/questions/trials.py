"""Tries an ordinary answer on a copy of a system, to see which finding it would give.

Only the checks that read the answer run, and only on that system. The work is counted, so a run stays fast and a slow
machine asks the same questions.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cached_property, partial

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.duplicates.harm import harm_of_call
from archlint.analysis.duplicates.second_runs import runner_of
from archlint.analysis.load.key_names import parts_of
from archlint.analysis.memo import remembering
from archlint.engine.findings.places import route_of
from archlint.engine.findings.results import Question, ReportedFinding
from archlint.engine.questions.answered import is_out_of_reach
from archlint.engine.questions.attribution import all_answers_behind, answers_behind
from archlint.engine.questions.capacities import needed_capacity
from archlint.engine.questions.examples import Stake
from archlint.engine.questions.first_warnings import first_warnings, may_warn_sooner
from archlint.engine.questions.stakes import ONE_KEY, ONE_PERIOD, stake_of, threshold_of
from archlint.engine.questions.unlikely import is_unlikely
from archlint.engine.questions.wording import key_name_at, label_at, question_at, route_pattern, stated_at
from archlint.engine.reporting.building import code_system_and_route
from archlint.engine.running.worse import Size, is_worse
from archlint.engine.trials import LinkedManifests, run_named_checks
from archlint.knowledge.questions import RISKS, OrdinaryAnswer, field_questions, ordinary_answers
from archlint.manifest.field_paths import format_route
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.tree import TreeCopy
from archlint.plugin import INFO, WARNING, Check, Severity, Trait
from archlint.system.elements import Call, Component, Consume, Element, External, Job, Path, System, stated
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.engine.configuration.settings import SettingsOf
lazy from archlint.engine.questions.gaps import CandidateAnswer
lazy from archlint.engine.questions.thresholds import thresholds_in
lazy from archlint.engine.running.outcomes import Outcomes, Raised


class AnswerPlace(Struct, frozen=True):
    """Where a field can be set: its route, its component's name, and what its finding is about."""

    route: str
    name: str
    subject: Path


class ConfirmedQuestion(Struct, frozen=True):
    """A question whose ordinary answer gives a new finding.

    `places` are all places at which the answer gives an equally bad finding, the question's place first.
    `reaches_provider` means that the harm is at a provider. `is_specific` means that a declared fact points to the
    risk, or gives the question its threshold. `elsewhere` are the questions for all further places, and for a paired
    field.
    """

    question: Question
    candidate: CandidateAnswer
    severity: Severity
    is_specific: bool
    places: tuple[AnswerPlace, ...]
    reaches_provider: bool
    elsewhere: tuple[Question, ...] = ()

    @property
    def answer(self) -> OrdinaryAnswer:
        return ordinary_answers()[self.candidate.answer]


class AnswerTrials:
    """Tries ordinary answers on copies of systems.

    `findings` are those of the run. `link` links one document alone. `ruled_out` has the system and route of
    each field whose trial showed that declared values keep it harmless.
    """

    def __init__(
        self,
        document_of: Callable[[str], Document],
        link: Callable[[Document], LinkedManifests],
        settings_of: SettingsOf,
        findings: Iterable[ReportedFinding],
    ) -> None:
        self._document_of = document_of
        self._link = link
        self._settings_of = settings_of
        self._findings = findings
        self._thresholds_by_file: dict[str, Mapping[Path, Stake | None]] = {}
        self._results: dict[CandidateAnswer, ConfirmedQuestion | None] = {}
        self._stricter_stakes: dict[CandidateAnswer, Mapping[Path, Stake]] = {}
        self.ruled_out: set[tuple[str, str]] = set()

    def confirmed(self, candidates: Sequence[CandidateAnswer]) -> list[ConfirmedQuestion]:
        """Try the candidates, and return the questions whose answer gives a new finding. Each is tried only once."""
        for candidate in candidates:
            if candidate not in self._results:
                self._results[candidate] = self._try_candidate(candidate)
        return [confirmed for candidate in candidates if (confirmed := self._results[candidate])]

    def blocking(
        self, candidate: CandidateAnswer, reverted: Callable[[Document], Document] | None
    ) -> dict[Path, Question]:
        """Return the places at which the answer would block a change, each with its question.

        `reverted` undoes the change. If it is given, risks that the answer also causes without the change don't count.
        """
        analyses, outcomes = self._run_checks(candidate)
        serious = ((raised, path) for raised, path in self._causes(candidate, outcomes) if _is_serious_risk(raised))
        causes = [cause for cause in serious if self._is_likely(candidate, cause, analyses)]
        if causes and reverted:
            already_at_risk = self._routes_at_risk_in_base(candidate, reverted)
            causes = [(raised, path) for raised, path in causes if route_of(raised.finding.at) not in already_at_risk]
        self._stricter_stakes[candidate] = self._first_warnings(candidate, causes, analyses)
        questions: dict[Path, Question] = {}
        for raised, path in causes:
            stake = self._stake(candidate, (raised, path), analyses)
            questions.setdefault(path, self._question(candidate, raised.finding.at.system, path, raised.reach, stake))
        return questions

    def _routes_at_risk_in_base(self, candidate: CandidateAnswer, reverted: Callable[[Document], Document]) -> set[str]:
        """Return the routes of the elements at which the answer causes a serious risk even without the change."""
        answered = _with_answers(self._document_of(candidate.file), [candidate])
        before = run_named_checks(self._link(reverted(answered)), self._checks(candidate), self._settings_of)
        return {route_of(old.finding.at) for old in (*before.raised, *before.subsumed) if _is_serious_risk(old)}

    def _run_checks(self, candidate: CandidateAnswer) -> tuple[Analyses, Outcomes]:
        """Run a candidate's checks on a copy of its system with the answer, and return the analyses and outcomes."""
        copy = self._link(_with_answers(self._document_of(candidate.file), candidate.with_partner))
        return copy.analyses, run_named_checks(copy, self._checks(candidate), self._settings_of)

    def _checks(self, candidate: CandidateAnswer) -> list[Check]:
        """Return the selected checks that read the answer of the candidate, or of its partner."""
        codes = {code for part in candidate.with_partner for code in ordinary_answers()[part.answer].codes}
        return [check for check in self._settings_of(candidate.file).checks if check.code in codes]

    def _try_candidate(self, candidate: CandidateAnswer) -> ConfirmedQuestion | None:
        """Run the trial of one candidate, and return its question if the answer matters, else None."""
        analyses, outcomes = self._run_checks(candidate)
        causes = list(self._causes(candidate, outcomes))
        # The first cause decides the question's wording, so lead with harmful writes and risks that declared facts
        # point to.
        if ordinary_answers()[candidate.answer].field in ("access", "idempotency"):
            causes = _ranked_by_harm(causes)
        causes.sort(key=lambda cause: _is_specific_risk(cause, candidate), reverse=True)
        system = next(iter(analyses.systems.values()))
        self._stricter_stakes[candidate] = self._first_warnings(candidate, causes, analyses)
        confirmed = [self._confirm_by_finding(candidate, causes, analyses)] if causes else []
        # A named partition key may be worth a question even without a new finding.
        confirmed += self._confirm_by_named_keys(candidate, system)
        if not confirmed:
            return self._confirm_by_named_period(candidate, system)
        first, *others = confirmed
        return replace(first, elsewhere=(*first.elsewhere, *(other.question for other in others)))

    def _first_warnings(
        self, candidate: CandidateAnswer, causes: Sequence[tuple[Raised, Path]], analyses: Analyses
    ) -> Mapping[Path, Stake]:
        """Return stakes with stricter thresholds for the paths at which another check warns sooner."""
        stakes = {path: self._stake(candidate, (raised, path), analyses) for raised, path in reversed(causes)}
        return first_warnings(candidate, stakes, partial(self._findings_with, candidate))

    def _findings_with(self, candidate: CandidateAnswer, answers: Iterable[CandidateAnswer]) -> Iterator[Raised]:
        """Return the new findings that the answers cause in the candidate's checks and in any that warn sooner."""
        copy = self._link(_with_answers(self._document_of(candidate.file), answers))
        own_codes = {check.code for check in self._checks(candidate)}
        selected = self._settings_of(candidate.file).checks
        checks = [check for check in selected if check.code in own_codes or may_warn_sooner(check)]
        outcomes = run_named_checks(copy, checks, self._settings_of)
        return filter(self._is_new, (*outcomes.raised, *outcomes.subsumed))

    def _confirm_by_finding(
        self, candidate: CandidateAnswer, causes: Sequence[tuple[Raised, Path]], analyses: Analyses
    ) -> ConfirmedQuestion:
        """Build the confirmed question from the first likely finding in `causes`, or the first if none is likely."""
        answer = ordinary_answers()[candidate.answer]
        likely = next((cause for cause in causes if self._is_likely(candidate, cause, analyses)), None)
        raised, path = likely or causes[0]
        severity = raised.severity
        if candidate.partner and answers_behind(raised, candidate.partner.paths):
            severity = min(severity, WARNING)  # two bad answers at once are less likely than one
        stake = self._stake(candidate, (raised, path), analyses)
        question = self._question(candidate, raised.finding.at.system, path, raised.reach, stake)

        # An answer with a `group` has a joint question that names all equally bad places.
        equally_bad = [(other, other_path) for other, other_path in causes if other.severity >= min(severity, WARNING)]
        places = _places(equally_bad if answer.group else [(raised, path)])
        has_threshold = stake.least is not None or stake.most is not None
        is_specific = likely is not None and (has_threshold or path in candidate.specific)
        reaches_provider = _calls_provider(raised.finding.at)

        # Important questions are asked for all components at once, because each would otherwise take its own round.
        is_core_risk = answer.topic in RISKS
        is_likely_here = answer.raised_by == "most" or (is_specific and answer.raised_by == "any")
        asks_everywhere = is_core_risk or is_likely_here
        elsewhere = tuple(self._questions_elsewhere(candidate, causes, path, analyses)) if asks_everywhere else ()
        return ConfirmedQuestion(question, candidate, severity, is_specific, places, reaches_provider, elsewhere)

    def _questions_elsewhere(
        self, candidate: CandidateAnswer, causes: Sequence[tuple[Raised, Path]], first: Path, analyses: Analyses
    ) -> Iterator[Question]:
        """Yield a question for each other place whose answer gives a finding, and for the fields of the partner.

        The partner is a second answer that only gives the finding together with this one.
        """
        asked = {first}
        answer = ordinary_answers()[candidate.answer]
        is_common_core_risk = answer.topic in RISKS and candidate.raised_by not in ("some", "few")
        min_severity = INFO if is_common_core_risk else WARNING
        for raised, path in causes:
            if raised.severity < min_severity:
                continue
            system = raised.finding.at.system
            if path not in asked:
                asked.add(path)
                stake = self._stake(candidate, (raised, path), analyses)
                yield self._question(candidate, system, path, raised.reach, stake)
            partner = candidate.partner
            if not partner:
                continue
            for partner_path in answers_behind(raised, partner.paths):
                if partner_path not in asked:
                    asked.add(partner_path)
                    # No threshold holds for this answer alone.
                    stake = stake_of(ordinary_answers()[partner.answer], raised.finding, partner_path, analyses)
                    yield self._question(partner, system, partner_path, raised.reach, stake)

    def _stake(self, candidate: CandidateAnswer, cause: tuple[Raised, Path], analyses: Analyses) -> Stake:
        """Return what is at stake: a partition or capacity threshold if there is one, or else the answer's own text."""
        answer = ordinary_answers()[candidate.answer]
        raised, path = cause
        threshold = self._thresholds(candidate.file).get(path) if answer.topic == "partition" else None
        threshold = threshold or needed_capacity(raised.finding.at.system, path, analyses)
        return threshold or stake_of(answer, raised.finding, path, analyses)

    def _is_likely(self, candidate: CandidateAnswer, cause: tuple[Raised, Path], analyses: Analyses) -> bool:
        """Return whether the real value at the cause's path may plausibly exceed the threshold of its finding."""
        raised, path = cause
        return not is_unlikely(raised.finding.at.system, path, self._stake(candidate, cause, analyses), analyses)

    def _confirm_by_named_keys(self, candidate: CandidateAnswer, system: System) -> list[ConfirmedQuestion]:
        """Return a question for the hottest value of each named partition key that is not known to fit.

        Without a load or a limit no answer gives a finding, yet the key may be hot.
        """
        answer = ordinary_answers()[candidate.answer]
        if answer.field != "partition_key.hottest" or candidate.partner:
            return []
        confirmed = []
        for path in candidate.paths:
            if key_name_at(system, path) is None or self._has_finding_on_key(system, path):
                continue
            # None means that no answer reaches the limit. A key without a known limit gets a general sentence.
            if stake := self._thresholds(candidate.file).get(path, ONE_KEY):
                confirmed.append(self._confirmed_on_key(candidate, system, path, stake))
        return confirmed

    def _confirm_by_named_period(self, candidate: CandidateAnswer, system: System) -> ConfirmedQuestion | None:
        """Return a question on `partition_key.grows` for a key that has a finding and a time period in its name."""
        if ordinary_answers()[candidate.answer].field != "partition_key.grows":
            return None
        for path in candidate.paths:
            parts = parts_of(key_name_at(system, path) or "")
            if any(part.kind == "period" for part in parts) and self._has_finding_on_key(system, path):
                return self._confirmed_on_key(candidate, system, path, ONE_PERIOD)
        return None

    def _confirmed_on_key(
        self, candidate: CandidateAnswer, system: System, path: Path, stake: Stake
    ) -> ConfirmedQuestion:
        """Return a question on a field of `partition_key`, ranked as if its answer had given a warning."""
        question = self._question(candidate, system, path, candidate.reach, stake)
        component_path = path[:-2]
        place = AnswerPlace(question.path, label_at(system, path), subject=component_path)
        return ConfirmedQuestion(
            question, candidate, WARNING, is_specific=True, places=(place,), reaches_provider=False
        )

    def _has_finding_on_key(self, system: System, path: Path) -> bool:
        """Return whether the run already has a finding on the partition key that the path leads into."""
        key = _route(system, path[:-1])
        return any(name == system.name and route.startswith(key) for _, name, route in self._existing_severities)

    def _question(self, candidate: CandidateAnswer, system: System, path: Path, reach: int, stake: Stake) -> Question:
        """Return the question for the field at `path`, with the candidate's checks and with what is at stake."""
        codes = [check.code for check in self._checks(candidate)]
        stake = self._stricter_stakes.get(candidate, {}).get(path, stake)
        answer = ordinary_answers()[candidate.answer]
        words = stake.applied_to(field_questions(answer.variant)[route_pattern(path)])
        question = question_at(system, path, words, reach, codes, len(candidate.paths))
        risk = answer.topic if answer.topic in RISKS else ""
        threshold = stake.threshold_for(words.example)
        in_short = threshold.sentence if threshold else ""
        return replace(question, at_stake=stake.sentence, in_short=in_short, threshold=threshold, risk=risk)

    def _causes(self, candidate: CandidateAnswer, outcomes: Outcomes) -> Iterator[tuple[Raised, Path]]:
        """Yield each new finding with the path of an answer that led to it, the worst first."""
        answer = ordinary_answers()[candidate.answer]
        # All components in one zone or on one host share one finding.
        paths_behind = all_answers_behind if answer.field in ("zones", "domains") else answers_behind
        for raised in sorted(filter(self._is_new, outcomes.raised), key=_urgency, reverse=True):
            element = raised.finding.at
            threshold = threshold_of(answer, raised.finding)
            for path in paths_behind(raised, candidate.paths):
                if threshold is not None and is_out_of_reach(element, answer.field, threshold):
                    self.ruled_out.add((element.system.name, _route(element.system, path)))
                else:
                    yield raised, path

    def _thresholds(self, file: str) -> Mapping[Path, Stake | None]:
        """Return the threshold for each partition limit that depends on an unset field, keyed by that field's path."""
        if file not in self._thresholds_by_file:
            analyses = self._link(self._document_of(file)).analyses
            with remembering():
                self._thresholds_by_file[file] = thresholds_in(analyses)
        return self._thresholds_by_file[file]

    def _is_new(self, raised: Raised) -> bool:
        """Return whether the run has no such finding, or has it only as info while this is at least a warning."""
        before = self._existing_severities.get(code_system_and_route(raised))
        # An existing warning already makes the question redundant, so cap the severity and ignore the exposure.
        return before is None or is_worse(Size(min(raised.severity, WARNING)), Size(before))

    @cached_property
    def _existing_severities(self) -> dict[tuple[str, str, str], Severity]:
        """Return the highest severity of the findings of the run, by code, system and route."""
        severities: dict[tuple[str, str, str], Severity] = {}
        for finding in self._findings:
            key = finding.code, finding.system, finding.path
            # A finding that is mild because of an assumed value stays mild whatever the answer, so it can't be new.
            severity = WARNING if finding.assumes and finding.origins else finding.severity
            severities[key] = max(severities.get(key, INFO), severity)
        return severities


def _with_answers(document: Document, candidates: Iterable[CandidateAnswer]) -> Document:
    """Return a copy of the document with the ordinary answer of each candidate at all its paths."""
    tree = TreeCopy(document.data or {})
    for candidate in candidates:
        value = (read(f"value: {candidate.value}".encode(), "answer").data or {})["value"]
        for path in candidate.paths:
            # Expand the short form `partition_key: NAME`, so that adding a field keeps the name.
            if path[-2] == "partition_key" and isinstance(name := stated_at(document, path[:-1]), str):
                tree.put((*path[:-1], "name"), name)
            tree.put(path, value)
    return replace(document, data=tree.data)


def _ranked_by_harm(causes: Iterable[tuple[Raised, Path]]) -> list[tuple[Raised, Path]]:
    """Return the causes with notifications last. A scheduled write that may be harmful ranks as a warning."""
    serious = []
    slight = []
    with remembering():
        for raised, path in causes:
            call = raised.finding.at
            if isinstance(call, Call) and harm_of_call(call).is_slight:
                slight.append((raised, path))
            elif isinstance(call, Call) and raised.severity == INFO and runner_of(call):
                serious.append((replace(raised, finding=replace(raised.finding, severity=WARNING)), path))
            else:
                serious.append((raised, path))
    return [*serious, *slight]


def _is_serious_risk(raised: Raised) -> bool:
    """Return whether the finding is a warning or an error, and more than a missing practice."""
    traits = (*raised.check.traits, *raised.finding.traits)
    # While nothing uses a topic or table, nobody can know how its keys are spread.
    if Trait.PARTITION_LOAD in traits and _is_unused(raised.finding.at):
        return False
    return raised.severity >= WARNING and Trait.PRACTICE not in traits


def _is_unused(element: Element) -> bool:
    return isinstance(element, Component) and not (
        element.incoming or element.entered_by or stated(element.spec, "load")
    )


def _urgency(raised: Raised) -> tuple[float, ...]:
    """Return a sort key that is highest for the worst finding."""
    finding = raised.finding
    harm = raised.check.harm if finding.harm is None else finding.harm
    return raised.severity, raised.reach, harm, _calls_provider(finding.at), raised.dependants, finding.exposure or 0.0


def _calls_provider(element: Element) -> bool:
    """Return whether the element is a call to a provider, or a consumer or job that makes one.

    Harm at a provider is the hardest to repair.
    """
    worker = element.component if isinstance(element, Consume | Job) else None
    edges = (element,) if worker is None else (edge.item for edge in worker.outgoing)
    return any(isinstance(edge, Call) and isinstance(edge.target, External) for edge in edges)


def _is_specific_risk(cause: tuple[Raised, Path], candidate: CandidateAnswer) -> bool:
    """Return whether the finding is at least a warning, and its answer is at one of the candidate's specific paths."""
    raised, path = cause
    return raised.severity > INFO and path in candidate.specific


def _places(causes: Iterable[tuple[Raised, Path]]) -> tuple[AnswerPlace, ...]:
    """Return one `AnswerPlace` for each distinct path among the causes, in their order."""
    places: dict[Path, AnswerPlace] = {}
    for raised, path in causes:
        if path not in places:
            system = raised.finding.at.system
            places[path] = AnswerPlace(_route(system, path), label_at(system, path), raised.finding.at.path)
    return tuple(places.values())


def _route(system: System, path: Path) -> str:
    return format_route(path, system.document.data, system.ordinals)
