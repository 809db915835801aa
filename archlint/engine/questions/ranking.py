"""Ranks the questions of a run, and tells those that the system raises from those that would fit any system."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Container, Hashable, Iterable, Iterator, Sequence
from enum import IntEnum, auto
from functools import cache, cached_property
from itertools import chain, filterfalse, groupby, zip_longest
from typing import NamedTuple

from msgspec.structs import replace

from archlint.common.phrases import listed
from archlint.engine.findings.lazy_rows import LazyRows
from archlint.engine.findings.results import Question
from archlint.engine.running.trial_budget import FOR_QUESTIONS, TrialBudget
from archlint.knowledge.questions import RISKS, joint_questions, ordinary_answers
from archlint.manifest.field_paths import field_of, item_route, parent_of
from archlint.plugin import INFO
lazy from archlint.engine.questions.gaps import CandidateAnswer, Gaps, MissedFieldQuestion
lazy from archlint.engine.questions.trials import AnswerPlace, AnswerTrials, ConfirmedQuestion
lazy from archlint.engine.questions.wording import route_pattern

_MAX_PLACES = 5
"""The most places that one question names."""


class QuestionStage(IntEnum):
    """The ranks of questions, in order. Each rank is the reason why a question comes where it does."""

    SPECIFIC = auto()  # a declared fact points to one of the three risks, or gives it a threshold
    MORE_SPECIFIC = auto()  # an earlier one is about the same risk of the same call or component
    USUAL = auto()  # an ordinary answer gives one of the three risks, as in most systems with such a part
    THRESHOLD = auto()  # of another topic, with a value at which its finding begins
    GENERAL = auto()  # from here on, any system would get the question
    SAME_SUBJECT = auto()  # an earlier one is about the same risk of the same call or component
    OTHER_TOPIC = auto()
    INFORMATION = auto()  # its finding would be no warning
    INCLUDED = auto()  # a joint question asks for it, or an earlier one for the same field elsewhere
    OCCASIONAL = auto()  # some systems have the answer that is a risk
    RARE = auto()  # few systems have the answer that is a risk


class _Rank(NamedTuple):
    """The sort key of a confirmed question. The lowest comes first."""

    stage: QuestionStage
    turn_in_topic: int = 0
    fits_any_system: bool = False
    negated_severity: int = 0


_LATE_STAGES = {"some": QuestionStage.OCCASIONAL, "few": QuestionStage.RARE}


class Questions(LazyRows[Question]):
    """The questions of a run, the most important first."""

    def __init__(
        self, systems: Sequence[str], gaps_of: Callable[[str], Gaps], trials: Callable[[], AnswerTrials]
    ) -> None:
        super().__init__(self._all)
        self._systems = systems
        self.gaps_of = gaps_of
        self._trials = cache(trials)

    def rounds(self) -> Iterator[list[Question]]:
        """Yield the questions that the screen may show, in rounds. The trials of a round run only if it is needed."""
        asked: set[tuple[str, str]] = set()
        shown: set[tuple[str, str]] = set()
        for number, questions in enumerate(self._rounds_with_repeats()):
            new = [question for question in _merge_duplicates(questions) if question.fact not in asked]
            asked.update(question.fact for question in new)
            new = [question for question in new if not self._is_left_to_scheduler(question)]
            shown.update(map(_field_of, new))
            new = [question for question in new if not _waits_for_zones(question, shown)]
            yield [replace(question, turn=(number, position)) for position, question in enumerate(new)]

    def _rounds_with_repeats(self) -> Iterator[list[Question]]:
        """Yield the rounds of questions, the most important first. A question may appear in several rounds."""
        yield [question for question in self._basic_questions if not question.is_general]
        candidates = list(filter(_is_for_screen, self._affordable))
        risks = [candidate for candidate in candidates if _topic(candidate.answer) in RISKS]
        other_topics = [candidate for candidate in candidates if _topic(candidate.answer) not in RISKS]
        typical = list(filterfalse(_late_stage, risks))
        occasional = list(filter(_late_stage, risks))
        # The core risks: duplicates, single points of failure and hot partitions. Rarer answers must give a warning.
        yield self._giving_findings(filterfalse(_is_routine, typical))
        yield self._plans + self._giving_warnings(filterfalse(_is_routine, occasional))
        # Other topics, if most systems have the risky answer.
        yield self._giving_warnings(candidate for candidate in other_topics if candidate.raised_by == "most")
        # The routine questions on the core risks, and then whatever else this system points to.
        typical_routine = self._giving_findings(filter(_is_routine, typical))
        yield typical_routine + self._giving_warnings(filter(_is_routine, occasional))
        yield _raised_by_system(self._ranked([*typical, *other_topics]))

    def _giving_findings(self, candidates: Iterable[CandidateAnswer]) -> list[Question]:
        """Try the candidates, and return the screen's questions for those that give any finding."""
        return _rank_confirmed(self._trials().confirmed(list(candidates)))

    def _giving_warnings(self, candidates: Iterable[CandidateAnswer]) -> list[Question]:
        """Try the candidates, and return the screen's questions for those that give a warning or an error."""
        confirmed = self._trials().confirmed(list(candidates))
        return _rank_confirmed(result for result in confirmed if result.severity > INFO)

    @cached_property
    def has_untried_answers(self) -> bool:
        """Return whether the work budget left out an answer that could put a question on the screen."""
        return any(_is_for_screen(candidate) and candidate not in self._affordable for candidate in self._candidates)

    def _is_left_to_scheduler(self, question: Question) -> bool:
        """Return whether this is a general question on a draft's zones, which a scheduler or provider chooses."""
        return question.is_general and question.path.endswith(".zones") and question.system in self._drafted

    @cached_property
    def _drafted(self) -> set[str]:
        return {name for name, gaps in zip(self._systems, self._gaps, strict=True) if gaps.is_drafted}

    def _all(self) -> tuple[Question, ...]:
        """Return all questions in ranked order.

        One that the terminal shows keeps its wording and position there, so that a cached report shows the same.
        """
        on_screen = {question.fact: question for questions in self.rounds() for question in questions}
        return tuple(
            replace(
                on_screen.get(question.fact, question),
                other_paths=_with_spellings(on_screen.get(question.fact, question), question),
                codes=question.codes,
                is_general=question.is_general,
                is_of_partial_list=self.has_untried_answers,
            )
            for question in self._ranked(self._affordable)
        )

    @cached_property
    def _gaps(self) -> list[Gaps]:
        """Return the gaps of each system."""
        return [self.gaps_of(name) for name in self._systems]

    @cached_property
    def _candidates(self) -> list[CandidateAnswer]:
        """Return the candidates of all systems, in the order in which they are tried."""
        return _order_for_trials(candidate for system in self._gaps for candidate in system.candidates)

    @cached_property
    def _affordable(self) -> list[CandidateAnswer]:
        """Return the candidates that fit into the work budget for trials."""
        return list(_within_budget(self._candidates))

    @property
    def _basic_questions(self) -> list[Question]:
        """Return the questions that all else depends on: a technology, a guess, an objective, links, a load, a plan."""
        objectives = [system.objective for system in self._gaps if system.objective is not None]
        # Only ask for an SLO if no system has one.
        if len(objectives) < len(self._gaps):
            objectives = []
        calls = [system.calls for system in self._gaps if system.calls is not None]
        topics = [system.topics for system in self._gaps if system.topics is not None]
        loads = [system.load for system in self._gaps if system.load is not None]
        guesses = [system.guess for system in self._gaps if system.guess is not None]
        # Deployment files often hide a link. A hand-written manifest rarely omits one, so it is asked last.
        users = [question for system in self._gaps if system.is_drafted for question in system.users]
        links = [*calls[:1], *topics[:1], *users]
        technologies = [question for system in self._gaps for question in system.technologies]
        return [*technologies, *guesses[:1], *objectives, *links, *loads[:1], *self._plans[:1], *self._of_plugins[:1]]

    @property
    def _of_plugins(self) -> list[Question]:
        return [question for system in self._gaps for question in system.of_plugins]

    @property
    def _plans(self) -> list[Question]:
        return [question for system in self._gaps for question in system.plans]

    def _ranked(self, candidates: Sequence[CandidateAnswer]) -> tuple[Question, ...]:
        """Try these candidates, and return their questions and those that need no trial, the most important first."""
        trials = self._trials()

        # A likely risk whose trial didn't fit the budget still leads among the fields that checks missed.
        tried = {candidate.answer for candidate in self._affordable}
        untried = (candidate for candidate in self._candidates if candidate.answer not in tried)
        untried_risks = {route_pattern(candidate.paths[0]) for candidate in untried if _is_likely_core_risk(candidate)}

        confirmed = _rank_confirmed(trials.confirmed(candidates))
        missed = (field for gaps in self._gaps for field in gaps.missed)
        not_ruled_out = (
            field for field in missed if (field.question.system, field.question.path) not in trials.ruled_out
        )
        deadlines = (question for gaps in self._gaps for question in gaps.deadlines)

        questions = [*self._basic_questions, *confirmed, *self._plans, *self._of_plugins, *deadlines]
        questions += (question for gaps in self._gaps for question in gaps.users)
        questions += _each_field_once(not_ruled_out, untried_risks)
        return tuple(_merge_duplicates(_specific_first(questions)))


def rounds_of(questions: Sequence[Question]) -> Iterator[list[Question]]:
    """Yield the questions that the screen may show, in rounds. They may be those of a cached report."""
    if isinstance(questions, Questions):
        return questions.rounds()
    in_turn = sorted((question for question in questions if question.turn), key=lambda question: question.turn)
    return (list(of_round) for _, of_round in groupby(in_turn, key=lambda question: question.turn[0]))


def is_partial(questions: Sequence[Question]) -> bool:
    """Return whether questions may be missing because not all answers were tried, also for a cached report."""
    if isinstance(questions, Questions):
        return questions.has_untried_answers
    return any(question.is_of_partial_list for question in questions)


def _field_of(question: Question) -> tuple[str, str]:
    return question.system, question.path


def _raised_by_system(questions: Sequence[Question]) -> list[Question]:
    """Return the questions specific to this system, then the general ones of the same kinds that have a threshold."""
    specific = []
    general_with_threshold = []
    for question in questions:
        if not question.is_general:
            specific.append(question)
        elif question.in_short:  # the short sentence that names its threshold
            general_with_threshold.append(question)
    specific_kinds = {question.kind for question in specific}
    return specific + [question for question in general_with_threshold if question.kind in specific_kinds]


def _waits_for_zones(question: Question, shown: Container[tuple[str, str]]) -> bool:
    """Return whether a question on `domains` should wait, because one on the same component's `zones` is shown."""
    return field_of(question.path) == "domains" and (question.system, f"{parent_of(question.path)}.zones") in shown


def _is_for_screen(candidate: CandidateAnswer) -> bool:
    """Return whether the terminal report shows the candidate's question, provided its answer gives a finding."""
    fits_any_system = candidate.raised_by == "any"
    if fits_any_system and _topic(candidate.answer) not in RISKS:
        # Outside the core risks, a generic question needs a declared fact that points to it, or a threshold.
        return bool(candidate.specific) or candidate.may_have_threshold
    is_rare_answer = candidate.raised_by == "few"
    return not is_rare_answer


def _is_routine(candidate: CandidateAnswer) -> bool:
    return ordinary_answers()[candidate.answer].is_routine


def _specific_first(questions: Iterable[Question]) -> list[Question]:
    return sorted(questions, key=lambda question: question.is_general)


def _within_budget(candidates: Iterable[CandidateAnswer]) -> Iterator[CandidateAnswer]:
    """Yield the candidates, in order, whose trials still fit into the work budget."""
    # Usual answers (None) and each stage of rarer ones have separate budgets, so rare ones can't crowd them out.
    budgets = {stage: TrialBudget(FOR_QUESTIONS) for stage in (None, *_LATE_STAGES.values())}
    for candidate in candidates:
        if budgets[_late_stage(candidate)].spend(candidate.components):
            yield candidate


def _late_stage(candidate: CandidateAnswer) -> QuestionStage | None:
    """Return the stage of an answer that only some or few systems have, or None for a usual one."""
    return _LATE_STAGES.get(candidate.raised_by)


def _is_likely_core_risk(candidate: CandidateAnswer) -> bool:
    """Return whether the candidate is about a core risk that this system points to, or that most systems have."""
    answer = ordinary_answers()[candidate.answer]
    return answer.topic in RISKS and (bool(candidate.specific) or answer.raised_by == "most")


def _order_for_trials(candidates: Iterable[CandidateAnswer]) -> list[CandidateAnswer]:
    """Return each answer's best candidate, then those of other systems. The core risks come first, interleaved."""
    best: dict[int, CandidateAnswer] = {}
    of_other_systems: list[CandidateAnswer] = []
    for candidate in sorted(candidates, key=_by_answer_and_importance):
        is_best = best.setdefault(candidate.answer, candidate) is candidate
        if not is_best and _is_for_screen(candidate):
            of_other_systems.append(candidate)
    turns = Counter[str]()
    risks: list[tuple[int, CandidateAnswer]] = []
    remaining: list[CandidateAnswer] = []
    for candidate in best.values():
        topic = _topic(candidate.answer)
        if topic in RISKS and not _late_stage(candidate):
            risks.append((turns[topic], candidate))
            turns[topic] += 1
        else:
            remaining.append(candidate)
    risks.sort(key=lambda turn_and_candidate: turn_and_candidate[0])
    return [candidate for _, candidate in risks] + remaining + of_other_systems


def _by_answer_and_importance(candidate: CandidateAnswer) -> tuple[int, ...]:
    """Return a sort key: by answer, then specific ones, those with more reach and those with more places first."""
    return candidate.answer, not candidate.specific, -candidate.reach, -len(candidate.paths)


def _rank_confirmed(confirmed: Iterable[ConfirmedQuestion]) -> list[Question]:
    """Return the questions by their stage. Within a stage the topics take turns, the worst finding first."""
    ranked: list[tuple[_Rank, Question]] = []
    counts_by_topic = Counter[str]()
    asked_about: set[Hashable] = set()
    worth_asking = (result for result in confirmed if result.severity > INFO or not _late_stage(result.candidate))
    for group in _group_for_joint_questions(sorted(worth_asking, key=_urgency)):
        worst = group[0]
        topic = worst.answer.topic
        places = _places_in_turn(group)
        group_subjects = {(topic, worst.question.system, place.subject) for place in places}
        field = worst.question.system, worst.question.path
        # A question is new unless an earlier one has its field, or earlier ones cover its risk on all its subjects.
        is_new = field not in asked_about and not group_subjects <= asked_about
        stage = _stage(worst, is_new)
        fits_any_system = worst.answer.raised_by == "any"
        question = _joint_question(worst, places)
        if stage >= QuestionStage.OCCASIONAL:
            ranked.append((_Rank(stage), question))  # before those for the same field elsewhere
        else:
            ranked.append((_Rank(stage, counts_by_topic[topic], fits_any_system, -worst.severity), question))
            asked_about |= {field, *group_subjects}
            if is_new:
                counts_by_topic[topic] += 1

        # The group's other questions are covered by this one, so they rank late.
        included = [other.question for other in group[1:]]
        included += [question for other in group for question in other.elsewhere]
        ranked += [(_Rank(max(stage, QuestionStage.INCLUDED)), other) for other in included]
    ranked.sort(key=lambda rank_and_question: rank_and_question[0])
    return [replace(question, is_general=rank.stage >= QuestionStage.GENERAL) for rank, question in ranked]


def _stage(confirmed: ConfirmedQuestion, is_new: bool) -> QuestionStage:
    """Return the rank of a confirmed question. `is_new` means that no earlier one is about the same risk there."""
    if late_stage := _late_stage(confirmed.candidate):
        return late_stage
    if confirmed.severity == INFO:
        return QuestionStage.INFORMATION
    if confirmed.answer.topic not in RISKS:
        return QuestionStage.THRESHOLD if confirmed.is_specific else QuestionStage.OTHER_TOPIC
    if not is_new:
        return QuestionStage.MORE_SPECIFIC if confirmed.is_specific else QuestionStage.SAME_SUBJECT
    if confirmed.is_specific:
        return QuestionStage.SPECIFIC
    return QuestionStage.USUAL if confirmed.answer.raised_by == "most" else QuestionStage.GENERAL


def _urgency(confirmed: ConfirmedQuestion) -> tuple[int, ...]:
    """Return a sort key: warnings before info, then specific questions on a core risk, then the worst harm."""
    is_mild = confirmed.severity == INFO
    table_row = confirmed.candidate.answer
    is_general = not (confirmed.is_specific and confirmed.answer.topic in RISKS)
    if not is_general:
        return is_mild, is_general, table_row  # the table of answers has the likeliest causes first
    # A duplicate that has reached a provider, such as a charge or a mail, can't be undone.
    is_irreversible = confirmed.reaches_provider and confirmed.answer.topic == "duplicates"
    return is_mild, is_general, -confirmed.severity, not is_irreversible, table_row


def _group_for_joint_questions(worst_first: Iterable[ConfirmedQuestion]) -> Iterable[list[ConfirmedQuestion]]:
    """Return the confirmed questions in groups that can be asked as one question."""
    groups: dict[Hashable, list[ConfirmedQuestion]] = {}
    for confirmed in worst_first:
        # An answer without a joint wording forms a group of its own, by its row in the table of answers.
        group = confirmed.answer.group or confirmed.candidate.answer
        is_only_info = confirmed.severity == INFO
        key = group, confirmed.question.system, is_only_info, _late_stage(confirmed.candidate)
        groups.setdefault(key, []).append(confirmed)
    return groups.values()


def _places_in_turn(group: Sequence[ConfirmedQuestion]) -> list[AnswerPlace]:
    """Return the places of the group's answers interleaved, so that ten services don't crowd out one database."""
    in_turn = chain.from_iterable(zip_longest(*(confirmed.places for confirmed in group)))
    return [place for place in in_turn if place is not None]


def _joint_question(worst: ConfirmedQuestion, places: Sequence[AnswerPlace]) -> Question:
    """Return one question that names all these places, or the worst question alone if there is no joint wording."""
    if worst.answer.group is None or len(places) == 1:
        return worst.question
    words = joint_questions()[worst.answer.group]
    names = [f"'{place.name}'" for place in places[:_MAX_PLACES]]
    if unnamed := len(places) - len(names):
        names.append(f"{unnamed:,} more")
    text = words.text.format(names=listed(names, words.conjunction))
    return replace(
        worst.question,
        question=text,
        single_question=worst.question.question,
        other_paths=tuple(place.route for place in places[1:_MAX_PLACES]),
    )


def _topic(answer: int) -> str:
    """Return the topic, such as "duplicates", of the ordinary answer with this index."""
    return ordinary_answers()[answer].topic


def _each_field_once(missed: Iterable[MissedFieldQuestion], priority_keys: Container[str]) -> Iterator[Question]:
    """Yield one question for each missing field, by weight, at the system where it matters most.

    Fields in `priority_keys` lead, followed by those with a threshold. A question is marked as general unless its field
    has priority, or an answer to it is known to give a finding.
    """

    def order(field: MissedFieldQuestion) -> tuple[bool, bool, float, bool, str]:
        # Among equals, a question about a whole component comes before one about a single call.
        path = field.question.path
        return field.key not in priority_keys, not field.has_threshold, -field.weight, bool(item_route(path)), path

    questions_by_key: dict[str, list[Question]] = {}
    specific: set[str] = set()
    for field in sorted(missed, key=order):
        questions_by_key.setdefault(field.key, []).append(field.question)
        if field.is_specific:
            specific.add(field.key)
    for key, questions in questions_by_key.items():
        codes = tuple(sorted({code for question in questions for code in question.codes}))
        count = sum(question.count for question in questions)
        yield replace(
            questions[0], codes=codes, count=count, is_general=key not in priority_keys and key not in specific
        )


def _merge_duplicates(questions: Iterable[Question]) -> Iterable[Question]:
    """Return one question for each fact, at its first position, with the codes of all checks that need the fact."""
    by_fact: dict[tuple[str, str], Question] = {}
    for question in questions:
        first = by_fact.get(question.fact, question)
        codes = tuple(sorted({*first.codes, *question.codes}))
        asked = question if _is_better_spelling(question, first) else first
        other_paths = _with_spellings(asked, first if asked is question else question)
        by_fact[question.fact] = replace(asked, codes=codes, risk=first.risk or question.risk, other_paths=other_paths)
    return by_fact.values()


def _is_better_spelling(later: Question, first: Question) -> bool:
    """Return whether a later question on the same fact is about the field that decides more, and is as specific."""
    return bool(first.same_as and not later.same_as and later.risk) and later.is_general == first.is_general


def _with_spellings(asked: Question, same_fact: Question) -> tuple[str, ...]:
    """Return the other paths of the question that is asked, and those of a question that it replaces."""
    paths = dict.fromkeys((*asked.other_paths, same_fact.path, *same_fact.other_paths))
    return tuple(path for path in paths if path != asked.path)
