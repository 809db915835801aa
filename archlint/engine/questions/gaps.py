"""Finds a system's unset fields that are worth a question: those that checks need, or that have a typical answer."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from functools import cache, cached_property
from itertools import islice, starmap

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.analysis.memo import remembering
from archlint.analysis.operations.derived_data import fills_again
from archlint.analysis.technology import runs
from archlint.engine.findings.answer_line import AnswerLine
from archlint.engine.findings.lazy_rows import LazyRows
from archlint.engine.findings.places import concrete_path
from archlint.engine.findings.priority import reach
from archlint.engine.findings.results import Question
from archlint.engine.findings.scope import Unevaluated
from archlint.engine.questions.answered import has_known_speed, is_worth_asking
from archlint.engine.questions.capacities import needed_capacity
from archlint.engine.questions.open_loads import LOAD_FIELDS, open_loads, publishes_without_share
from archlint.engine.questions.scope import QuestionScope, unrelated_components
from archlint.engine.questions.specific import elements_pointing_to_risk
from archlint.engine.questions.technologies import likely_technologies, question_on_technology
from archlint.engine.questions.unlikely import is_typical_at, needs_no_objective
from archlint.engine.questions.wording import question_at, route_pattern, stated_at
from archlint.engine.running.subjects import subjects_of
from archlint.knowledge.questions import FieldQuestion, OrdinaryAnswer, field_questions, ordinary_answers
from archlint.manifest.absent import present
from archlint.manifest.field_paths import FieldPathError, field_keys, first_key, format_route, parse_route, resolve
from archlint.manifest.models import SECTIONS
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.plugin import Check, Trait
from archlint.system.elements import (
    NONE,
    Call,
    Component,
    Consume,
    Datastore,
    Element,
    Path,
    Service,
    System,
    Topic,
    stated,
)
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.engine.live.joining import JoinedManifest
lazy from archlint.engine.questions.deadlines import questions_on_deadlines
lazy from archlint.engine.questions.missing_users import MissingUser, likely_user, missing_users, missing_users_of
lazy from archlint.engine.questions.plans import questions_on_plans
lazy from archlint.engine.questions.scheduled_tasks import likely_schedulers

_MAX_CANDIDATES = 100
"""Among at most this many components without a field, the question names the most important."""
_LIST_FIELDS = ("ceilings", "counters")
"""Lists for which a check names a field of the items, but not the item."""
_WHERE_TO_FIND_CALLS = "addresses in the configuration, or traces"
_UNCHECKED_DEPENDENCY = "A flow may have a dependency that hasn't been checked."
_OVERLOADED = "The topic may receive more messages than its partitions or consumers can handle."
_UNTIL_DECLARED = "Until the call is declared, archlint can't tell that a flow depends on it."
_CALLER = FieldQuestion(
    kind="caller",
    text="which service calls {name}?",
    found=_WHERE_TO_FIND_CALLS,
    example="",
    stake=_UNCHECKED_DEPENDENCY,
    harm=3,
    when=2,
    who="code",
    explanation="Change the caller if needed.",
)
_CALLEES = FieldQuestion(
    kind="callees",
    text="what does {name} call?",
    found=_WHERE_TO_FIND_CALLS,
    example="",
    stake=_UNCHECKED_DEPENDENCY,
    harm=5,
    when=4,
    who="code",
    explanation="List every dependency.",
)
_MAY_WARN_SOONER = "Warnings may start above that threshold."
_IF_USED = "If not, list the topics that it does use. If so:"
_IF_USED_BY_ANY = "If another service does, use its name. {} If this one does:"
_SAME = "SAME or "
_OBJECTIVE = "flows.*.slo.availability"


class MissedFieldQuestion(Struct, frozen=True):
    """A field that checks missed, at the component where it matters most. `key` is the same in all systems.

    `has_threshold` means that the question names the value at which its finding begins. `is_specific` means that a
    value of this system is beyond that value for one of the answers.
    """

    key: str
    question: Question
    weight: float
    has_threshold: bool = False
    is_specific: bool = False


class CandidateAnswer(Struct, frozen=True):
    """The unset places at which one ordinary answer can be tried, the most important first.

    `answer` is its index in `ordinary_answers()`. `partner` has the answer that is tried together with it. `specific`
    are the paths at which a declared fact in this system points to the risk. `value` is the answer, as YAML.
    `may_have_threshold` means that its question may name the value at which the finding begins.
    `raised_by` is that of the answer, or `few` where this system makes the answer unlikely.
    """

    answer: int
    file: str
    components: int
    paths: tuple[tuple[str | int, ...], ...]
    reach: int
    partner: CandidateAnswer | None = None
    specific: tuple[tuple[str | int, ...], ...] = ()
    value: str = ""
    may_have_threshold: bool = False
    raised_by: str = ""

    @property
    def with_partner(self) -> tuple[CandidateAnswer, ...]:
        """Return this candidate, and its partner if it has one."""
        return (self,) if self.partner is None else (self, self.partner)


class Gaps(Struct, frozen=True):
    """All that one system does not set and that can become a question.

    `objective` asks for an objective if no flow has one. `calls` asks what an entry without dependencies calls.
    `topics` asks who publishes and consumes, if the files only show that a service needs the broker.
    `users` ask for each other missing publisher, consumer or writer.
    `load` asks for the peak of a flow if nothing has a load.
    `plans` ask for the plans that decide whether a declared value fits.
    `deadlines` ask how late the work of each flow with a consumer may end.
    `technologies` ask for the technology of each component that is named after one.
    `guess` asks for the guessed call or value that decides the worst risk.
    """

    objective: Question | None
    calls: Question | None
    missed: Sequence[MissedFieldQuestion]
    candidates: tuple[CandidateAnswer, ...]
    topics: Question | None = None
    load: Question | None = None
    plans: tuple[Question, ...] = ()
    deadlines: tuple[Question, ...] = ()
    guess: Question | None = None
    of_plugins: tuple[Question, ...] = ()
    is_drafted: bool = False
    users: Sequence[Question] = ()
    technologies: tuple[Question, ...] = ()


class _MissedField(Struct):
    """One missed field of one kind of component, at the component that matters most."""

    path: Path
    reach: int
    codes: set[str] = field(default_factory=set)
    count: int = 1


class GapFinder:
    """Finds the gaps of one system. `checks` are those that ran, `unused` is what nothing calls.

    `draft` has its deployment files, if any were read. `only` limits the elements.
    """

    def __init__(
        self,
        system: System,
        unknown: Unevaluated,
        analyses: Analyses,
        checks: Sequence[Check],
        unused: Sequence[Element],
        draft: JoinedManifest | None,
        only: Container[Element] | None = None,
    ) -> None:
        self._system = system
        self._unevaluated = unknown
        self._analyses = analyses
        self._checks = checks
        self._codes = {check.code for check in checks}
        self._codes_of_unused = [check.code for check in checks if Trait.UNUSED_COMPONENT in check.traits]
        self._draft = draft
        not_production = draft.not_production if draft else set()
        if draft and draft.named and only is None:
            not_production = {*not_production, *unrelated_components(system, [*map(draft.joined_name, draft.unnamed)])}
        self._scope = QuestionScope(system, not_production, only, draft.state_stores if draft else ())
        self._max_places = _MAX_CANDIDATES if only is None else None
        self._codes_of_topics = [check.code for check in checks if check.asks == "consumes"]
        self._flows = list(filter(self._scope.includes, system.flows.values()))
        components = (element for element in filter(self._scope.includes, unused) if isinstance(element, Component))
        self._unused = [component for component in components if not isinstance(component, Topic)]
        self._nodeless: Container[Component] = ()
        self._reach = cache(lambda element: reach(element, analyses.objectives))
        self._importance = cache(lambda element: (self._reach(element), _keeps_data(element)))

    def gaps(self) -> Gaps:
        """Return the system's missed fields, the places where answers can be tried, and its basic questions."""
        with remembering():
            likely = likely_technologies(filter(self._scope.includes, self._system.components.values()))
            # Nobody is asked for the nodes of what is probably a service without any.
            self._nodeless = {part for part, guess in likely.items() if guess.technology.machines == "none"}
            return Gaps(
                technologies=tuple(starmap(question_on_technology, likely.items())),
                objective=self._question_on_objective(),
                calls=self._question_on_calls(),
                missed=LazyRows(self._missed_fields),  # lazy, because the first round of questions doesn't use them
                candidates=self._candidates(),
                topics=self._question_on_topics(),
                load=self._question_on_load(),
                plans=self._questions_on_plans(),
                deadlines=self._questions_on_deadlines(),
                is_drafted=self._system.drafted,
                users=LazyRows(self._questions_on_users),
            )

    def typical_risks(self) -> list[CandidateAnswer]:
        """Return the typical answers to try for duplicates, single points of failure and hot partitions.

        An answer that "any" system could give is limited to its `specific` paths, where a declared fact points to the
        risk.
        """
        with remembering():
            candidates = self._candidates(only_typical_risks=True)
        # Two bad answers at once aren't typical.
        unpaired = (candidate for candidate in candidates if candidate.partner is None)
        return [
            replace(candidate, paths=candidate.specific) if candidate.raised_by == "any" else candidate
            for candidate in unpaired
        ]

    def _missed_fields(self) -> list[MissedFieldQuestion]:
        with remembering():
            return list(self._missed())

    def _missed(self) -> Iterator[MissedFieldQuestion]:
        """Yield the questions on fields that checks missed, on ambiguous loads, and on an unused component."""
        yield from self._questions_on_missed_fields()
        yield from self._questions_on_ambiguous_loads()
        if callee := self._likeliest_callee():
            yield self._question_on_caller(callee)

    def _missed_by_route(self) -> dict[str, _MissedField]:
        """Return the fields that checks missed, by a route pattern such as `services.*.replicas`."""
        by_route: dict[str, _MissedField] = {}
        for (code, fields), elements in self._unevaluated.items():
            included = list(filter(self._scope.includes, elements))
            for name in fields:
                self._add_missed(by_route, code, name, included)
                if name in LOAD_FIELDS:  # a load may be unknown because an upstream publish has no `share`
                    self._add_missed(by_route, code, "share", publishes_without_share(included, self._analyses.load))
                if name == "per_instance":  # with a time per message, only the concurrency is missing
                    self._add_missed(by_route, code, "capacity.concurrency", _timed_consumers(included))
        by_route.pop(_OBJECTIVE, None)  # the SLO has a question of its own
        return by_route

    def _questions_on_missed_fields(self) -> Iterator[MissedFieldQuestion]:
        """Yield a question for each missed field. One on capacity also names the minimum that serves the peak."""
        for route, place in self._missed_by_route().items():
            words = field_questions()[route]
            if minimum := needed_capacity(self._system, place.path, self._analyses):
                words = replace(minimum.applied_to(words), stake=f"{minimum.sentence} {_MAY_WARN_SOONER}")
            question = question_at(self._system, place.path, words, place.reach, place.codes, place.count)
            yield MissedFieldQuestion(route, question, _weight(words, place.reach), has_threshold=minimum is not None)

    def _questions_on_ambiguous_loads(self) -> Iterator[MissedFieldQuestion]:
        """Yield a question for each field that would settle a load, such as whether a call reads or writes."""
        for load in open_loads(self._system, self._analyses, self._checks):
            if not self._scope.includes(load.at):
                continue
            path = concrete_path(load.at, load.field)
            importance = self._reach(load.at)
            question = question_at(self._system, path, load.words, importance, load.codes)
            question = replace(question, in_short=question.matters_at)
            weight = _weight(load.words, importance)
            yield MissedFieldQuestion(
                route_pattern(path), question, weight, has_threshold=True, is_specific=load.is_specific
            )

    def _question_on_caller(self, callee: Component) -> MissedFieldQuestion:
        """Return the question which service calls an unused component."""
        words = replace(_CALLER, example=f"[{callee.name}]")
        question = question_at(
            self._system, callee.path, words, reach=1, codes=self._codes_of_unused, count=len(self._unused)
        )
        if caller := likely_user(callee):
            route = format_route((*caller.path, "calls"), self._system.document.data)
            line = AnswerLine(route, words.example, words.explanation)
        else:
            line = AnswerLine(question.path, explanation="Add its caller under `services`, or remove it.")
        question = replace(question, answer_lines=(line,), at_stake=_UNTIL_DECLARED)
        return MissedFieldQuestion(words.kind, question, _weight(words, reach=1))

    def _add_missed(self, by_route: dict[str, _MissedField], code: str, name: str, elements: Sequence[Element]) -> None:
        """Record that a check missed a field of these elements, at the most important element of each kind.

        `by_route` has one entry for each route pattern, such as `services.*.replicas`.
        """
        for same_kind in _by_kind(elements):
            path = _path_of_field(same_kind[0], name)
            if "*" in path:  # the field of any component
                continue
            route = route_pattern(path)
            if route not in field_questions():
                continue
            # A check that misses the field of a neighbour may name it at an element that sets it.
            without_field = (element for element in islice(same_kind, _MAX_CANDIDATES) if not _is_set(element, name))
            load = self._analyses.load
            candidates = [element for element in without_field if is_worth_asking(element, name, load, self._nodeless)]
            if not candidates:
                continue
            element = max(candidates, key=self._importance)
            entry = by_route.setdefault(route, _MissedField(_path_of_field(element, name), self._reach(element)))
            if self._reach(element) > entry.reach:
                entry.path = _path_of_field(element, name)
                entry.reach = self._reach(element)
            entry.codes.add(code)
            entry.count = max(entry.count, len(same_kind))

    def _candidates(self, *, only_typical_risks: bool = False) -> tuple[CandidateAnswer, ...]:
        """Return a candidate for each ordinary answer that can be tried. Paired answers become one candidate."""
        candidates: dict[int, CandidateAnswer] = {}
        for position, answer in enumerate(ordinary_answers()):
            if only_typical_risks and not answer.is_typical_risk:
                continue
            if not answer.is_paired:
                if candidate := self._candidate(position, answer):
                    candidates[position] = candidate
                continue
            # A paired answer is only tried together with the row above it, so both must apply.
            first = candidates.pop(position - 1, None)
            if first and (partner := self._candidate(position, answer)):
                candidates[position - 1] = replace(first, partner=partner)
        return tuple(candidates.values())

    def _candidate(self, position: int, answer: OrdinaryAnswer) -> CandidateAnswer | None:
        """Return the places at which this answer can be tried, or None if there are none or its checks do not run."""
        if not any(code in self._codes for code in answer.codes):
            return None
        if answer.topic == "overload" and not self._has_load:
            return None  # nothing can be overloaded without a load
        places = list(islice(self._open_places(answer), self._max_places))
        # Once the manifest answers a one-off question anywhere, it gets the lowest rank for the other places.
        is_rare = answer.is_asked_once and self._has_written(answer)
        if places and answer.field == "singleton":
            services, has_sign = likely_schedulers([element for element, _ in places], self._draft)
            places = [(element, path) for element, path in places if element in services]
            is_rare = not has_sign
        if not places:
            return None
        places.sort(key=lambda place: self._importance(place[0]), reverse=True)
        specific_elements = elements_pointing_to_risk(answer, [element for element, _ in places])
        return CandidateAnswer(
            answer=position,
            file=self._system.document.name,
            components=len(self._system.components),
            paths=tuple(path for _, path in places),
            reach=self._reach(places[0][0]),
            specific=tuple(path for element, path in places if element in specific_elements),
            value=self._value_of(answer),
            may_have_threshold=self._may_have_threshold(answer, [path for _, path in places]),
            raised_by="few" if is_rare else answer.raised_by,
        )

    def _has_written(self, answer: OrdinaryAnswer) -> bool:
        """Return whether the manifest sets the answer's field anywhere. Deployment files answer no question."""
        document = self._system.document
        drafted = document.layers.drafted if document.layers else {}
        elements = _elements(self._system, answer.subject)
        paths = (
            (*element.path, answer.field) for element in elements if stated(element.spec, answer.field) is not None
        )
        return any(path not in drafted for path in paths)

    def _may_have_threshold(self, answer: OrdinaryAnswer, paths: Sequence[Path]) -> bool:
        """Return whether the question may be able to name the value at which a finding begins."""
        if answer.topic == "partition" or answer.risky_side:
            return True
        return any(needed_capacity(self._system, path, self._analyses) for path in paths)

    def _value_of(self, answer: OrdinaryAnswer) -> str:
        """Return the answer to try, as YAML.

        For `SAME or X`, copy the field from another element, with a list cut to its first item. Use X if none sets it.
        """
        if not answer.value.startswith(_SAME):
            return answer.value
        paths = ((*element.path, answer.field) for element in _elements(self._system, answer.subject))
        values = [value for path in paths if (value := stated_at(self._system.document, path))]
        if not values:
            return answer.value.removeprefix(_SAME)
        # An element with one zone shows best where others may be too.
        value = min(reversed(values), key=lambda value: len(value) if isinstance(value, list) else 1)
        return json.dumps(value[:1] if isinstance(value, list) else value)

    def _open_places(self, answer: OrdinaryAnswer) -> Iterator[tuple[Element, Path]]:
        """Yield each element, with the path of its unset field, at which the answer can be tried."""
        load = self._analyses.load
        questions = field_questions(answer.variant)
        for element in filter(self._scope.includes, self._elements_to_try(answer)):
            if not _runs(element, answer.technologies):
                continue
            if not is_worth_asking(element, answer.field, load, self._nodeless) or not is_typical_at(element, answer):
                continue
            for path in self._unset_paths(element, answer.field):
                if route_pattern(path) in questions:
                    yield element, path

    def _unset_paths(self, element: Element, field: str) -> Iterable[Path]:
        """Return the paths at which the element leaves this field unset. An empty mapping counts as unset."""
        # The name of a setting may have dots.
        steps = field_keys(field)
        path = (*element.path, *steps)
        value = value_at(self._system.document.data, path)
        if value == {}:
            return [path]
        if steps[0] == "settings":  # free-form keys, so the document is checked instead of the spec
            return [path] if value in (None, ABSENT) else ()
        return _open_paths(element.path, element.spec, field)

    @cached_property
    def _has_load(self) -> bool:
        """Return whether any component of the system has a load."""
        load = self._analyses.load
        components = self._system.components.values()
        return any(stated(component.spec, "load") or load.at_least(component) for component in components)

    def _elements_to_try(self, answer: OrdinaryAnswer) -> Iterable[Element]:
        """Return the elements on which one of the answer's checks missed its field; all if it is always tried."""
        elements = _elements(self._system, answer.subject)
        if answer.is_always_tried:
            return elements
        unchecked: set[Element] = set()
        for code in answer.codes:
            for missing_field, subjects in self._missed_by_check.get(code, ()):
                if missing_field.endswith(f".{answer.field}"):
                    return elements  # a derived value doesn't say which element lacks the field
                if missing_field == answer.field:
                    unchecked.update(subjects)
        if not unchecked:
            return ()
        return (element for element in elements if element in unchecked)

    @cached_property
    def _missed_by_check(self) -> Mapping[str, list[tuple[str, Sequence[Element]]]]:
        """Return by code each field that the check missed, with the subjects that it could not evaluate."""
        missed: dict[str, list[tuple[str, Sequence[Element]]]] = defaultdict(list)
        for (code, fields), elements in self._unevaluated.items():
            missed[code] += [(name, elements) for name in fields]
        return missed

    def _likeliest_callee(self) -> Component | None:
        """Return the unused component that is most likely called, or None. Prefer a service that calls nothing."""
        return min(
            self._unused, key=lambda unused: (not isinstance(unused, Service), bool(unused.outgoing)), default=None
        )

    def _question_on_calls(self) -> Question | None:
        """Return the question what an entry calls, if it calls nothing while other components are unused."""
        entries = (flow.entry for flow in self._flows if isinstance(flow.entry, Service))
        isolated = (entry for entry in entries if not entry.outgoing and entry.system is self._system)
        isolated_entry = next((entry for entry in isolated if not _is_set(entry, "calls")), None)
        if isolated_entry is None or (callee := self._likeliest_callee()) is None:
            return None
        words = replace(_CALLEES, example=f"[{callee.name}]")
        question = question_at(
            self._system, (*isolated_entry.path, "calls"), words, reach=2, codes=self._codes_of_unused
        )
        return replace(question, at_stake=_UNTIL_DECLARED)

    def _question_on_topics(self) -> Question | None:
        """Return the question whether the busiest service that needs a broker uses a topic that has no known use."""
        if not self._likely_users:
            return None
        service, missing = self._likely_users[0]
        topic = missing.component
        links = missing.role.links
        verb = "consume from" if links == "consumes" else "publish to"
        text = f"does {{name}} {verb} '{topic.name}'?"
        where_to_find = "code: producers and consumers"
        kind = f"{links} {topic.name}"
        words = FieldQuestion(
            kind, text, where_to_find, f"[{topic.name}]", _OVERLOADED, harm=3, when=4, who="code", explanation=_IF_USED
        )
        if self._has_manifest:
            words = replace(words, explanation=_IF_USED_BY_ANY.format(missing.answer_for_nobody))
        path = (*service.path, links)
        question = question_at(
            self._system, path, words, reach=2, codes=self._codes_of_topics, count=len(self._likely_users)
        )
        return replace(question, at_stake="If so, archlint can check its load against the topic's limits.")

    @cached_property
    def _likely_users(self) -> list[tuple[Service, MissingUser]]:
        """Return the services that may be a topic's missing publisher or consumer, the busiest first."""
        topics = filter(self._scope.includes, self._system.topics.values())
        unexplained = [(service, topic) for topic in topics for service in _unexplained_users(topic)]
        if not unexplained or not self._codes_of_topics:
            return []
        users = []
        missing_by_topic: dict[Topic, list[MissingUser]] = {}
        for service, topic in unexplained:
            if topic not in missing_by_topic:
                missing_by_topic[topic] = missing_users_of(topic, self._draft)
            missing = missing_by_topic[topic]
            is_explained = any(user.shown is service for user in missing)
            unknown = [user for user in missing if user.shown is None]
            if unknown and not is_explained and topic not in self._analyses.dead_letters.topics:
                users.append((service, unknown[0]))
        return sorted(users, key=lambda pair: self._analyses.load.at_least(pair[0]), reverse=True)

    def _questions_on_users(self) -> tuple[Question, ...]:
        """Return a question for each missing publisher, consumer or writer that nothing else reports."""
        if not self._codes_of_unused or not self._has_manifest or not _may_lack_users(self._system):
            return ()
        # `_question_on_topics` asks about the first.
        already_asked = [missing for _, missing in self._likely_users[:1]]
        questions = []
        with remembering():
            all_missing = list(missing_users(self._system, self._analyses, self._draft))
        for missing in all_missing:
            is_reported_as_unused = not self._system.drafted and not self._analyses.uses.of(missing.component)
            if self._scope.includes(missing.component) and not is_reported_as_unused and missing not in already_asked:
                questions.append(missing.question(self._codes_of_unused))
        return tuple(questions)

    @property
    def _has_manifest(self) -> bool:
        """Return whether there is a manifest to record answers in."""
        layers = self._system.document.layers
        return layers is None or not layers.is_all_imported

    def _questions_on_plans(self) -> tuple[Question, ...]:
        """Return the questions on providers' pricing plans. A plan is a setting, so a check must have missed one."""
        missed_codes = {
            code for code, fields in self._unevaluated if any(name.startswith("settings.") for name in fields)
        }
        checks = [check for check in self._checks if check.code in missed_codes]
        if not checks:
            return ()
        return tuple(questions_on_plans(self._system, self._analyses, checks))

    def _questions_on_deadlines(self) -> tuple[Question, ...]:
        codes = [check.code for check in self._checks if check.asks == "slo.completion"]
        if not codes or not self._system.consumes:
            return ()
        return tuple(questions_on_deadlines(self._system, self._analyses, codes))

    def _question_on_load(self) -> Question | None:
        """Return the question for the peak of the most important flow, or None if something has a load."""
        flows = [flow for flow in self._flows if flow.entry is not None and flow.spec.peak is None]
        if not flows or self._has_load:
            return None
        path = (*max(flows, key=self._reach).path, "peak")
        question = question_at(self._system, path, field_questions()[route_pattern(path)], reach=2, count=len(flows))
        return replace(question, at_stake="Without a peak load, archlint can't check capacity or limits.")

    def _question_on_objective(self) -> Question | None:
        """Return the question for an availability objective, or None if a flow already has an objective."""
        system = self._system
        slo_scope = self._analyses.promises
        if any(flow.entry is not None and slo_scope.objective(flow) is not None for flow in system.flows.values()):
            return None
        flow = next(iter(self._flows), None)
        path: Path = ("flows",) if flow is None else (*flow.path, "slo", "availability")
        words = field_questions()[route_pattern(path)]
        count = max(1, len(system.flows))
        if flow is None:
            example = f"{{entry: {self._likely_entry()}, slo: 99.9%}}"
            question = question_at(system, path, replace(words, example=f"{{main: {example}}}"), reach=2, count=count)
            # A pasted `flows: ...` would be valid as it is, so `--fix` couldn't flag its example values.
            line = AnswerLine("flows.main", example if system.components else "")  # a flow needs an entry
            question = replace(question, answer_lines=(line,))
        else:
            question = question_at(system, path, words, reach=2, count=count)
        if present(system.spec.slo) is not None:
            at_stake = "Until a flow sets `entry`, archlint can't tell which components users depend on."
        else:
            at_stake = "Without an SLO, single points of failure are only reported as info."
        is_general = needs_no_objective(system)
        return replace(question, at_stake=at_stake, in_short=at_stake, is_general=is_general)

    def _likely_entry(self) -> str:
        """Return the service with the most dependencies that no other service calls, or else any component."""
        services = filter(self._scope.includes, self._system.services.values())
        entry = max(filter(_may_be_entry, services), key=lambda service: len(service.outgoing), default=None)
        names = (*self._system.services, *self._system.components, "SERVICE")
        return names[0] if entry is None else entry.name


def _timed_consumers(elements: Iterable[Element]) -> list[Component]:
    """Return the services of the `consumes` entries whose speed isn't asked for, because their time is declared."""
    consumes = (element for element in elements if isinstance(element, Consume))
    return [consume.consumer for consume in consumes if has_known_speed(consume)]


def _may_be_entry(service: Service) -> bool:
    return not service.consumes and not any(isinstance(call.caller, Service) for call in service.incoming_calls)


def _weight(words: FieldQuestion, reach: int) -> float:
    """Return how important a question is, from its reach, its harm and how soon the harm comes."""
    return reach + (words.harm + words.when) / 4


def _by_kind(elements: Iterable[Element]) -> Iterable[list[Element]]:
    """Return the elements in groups of the same class and section."""
    # A call of a client and one of a service are asked for different things.
    kinds: dict[tuple[type[Element], object], list[Element]] = {}
    for element in elements:
        kinds.setdefault((type(element), element.path[:1]), []).append(element)
    return kinds.values()


def _may_lack_users(system: System) -> bool:
    """Return whether the system has a workload, and a topic or datastore that isn't plainly in use."""
    topics_are_used = all(topic.publishers and topic.consumers for topic in system.topics.values())
    stores_are_used = all(any(call.may_write for call in store.incoming_calls) for store in system.datastores.values())
    return system.has_workload and not (topics_are_used and stores_are_used)


def _unexplained_users(topic: Topic) -> Iterator[Service]:
    """Yield the imported services that need a topic's broker, but neither publish nor consume there."""
    if topic.publishers and topic.consumers:
        return
    for edge in (*topic.incoming, *topic.broker.incoming):
        service = edge.source
        if edge.kind != "depends_on" or not isinstance(service, Service):
            continue
        if service.system is not topic.system or not service.is_imported:
            continue
        used_topics = [publish.topic for publish in service.publishes] + [consume.topic for consume in service.consumes]
        uses_broker = any(used is not None and used.broker is topic.broker for used in used_topics)
        if not uses_broker:
            yield service


def _elements(system: System, subject: str) -> Iterable[Element]:
    """Return the subjects of a kind that checks visit, or the items of a section that has none, such as `changes`."""
    if subject not in SECTIONS:
        return subjects_of(system, subject)
    return (Element(system, name, (subject, name), spec) for name, spec in getattr(system.manifest, subject).items())


def _runs(element: Element, technologies: Sequence[str]) -> bool:
    """Return whether the element's component, topic or target runs one of the technologies. True if none is given."""
    components = (element.component, getattr(element, "topic", None), getattr(element, "target", None))
    return not technologies or any(runs(component, *technologies) for component in filter(None, components))


def _open_paths(path: Path, spec: object, name: str) -> Iterator[Path]:
    """Yield each path at which the field is unset, and not inside a `none`. `*` means each item of a list."""
    field, wildcard, item_field = name.partition(".*.")
    value = stated(spec, field)
    if not wildcard:
        if value is None:
            yield (*path, *field.split("."))
    elif value not in (None, NONE):
        for index, item in enumerate(value):
            yield from _open_paths((*path, *field.split("."), index), item, item_field)


def _keeps_data(element: Element) -> bool:
    """Return whether the element is a store of record, or a call to one. Questions matter most there."""
    stores = element.targets if isinstance(element, Call) else (element,)
    return any(isinstance(store, Datastore) and not fills_again(store) for store in stores)


def _is_set(element: Element, name: str) -> bool:
    """Return whether the manifest has a value for a field that a check missed."""
    value = stated_at(element.system.document, _path_of_field(element, name))
    if name == "technology":
        return "@" in str(value)  # the check may miss only the version
    return value is not None


def _path_of_field(element: Element, name: str) -> Path:
    """Return the path of a field that a check missed.

    It is relative to the element, unless it starts with a section.
    """
    first, _, rest = name.partition(".")
    if first in _LIST_FIELDS and rest.isidentifier():
        items = enumerate(getattr(element.spec, first, None) or ())
        # The check doesn't name the list item, so take the first one without the field.
        item_index = next((index for index, item in items if stated(item, rest) is None), 0)
        return (*element.path, first, item_index, rest)
    if first_key(name) not in SECTIONS:
        return concrete_path(element, name)
    try:
        return resolve(parse_route(name), element.system.document.data, absent=True)
    except FieldPathError:
        return tuple(name.split("."))
