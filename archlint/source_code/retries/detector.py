"""Finds the writes of an application that a retry can duplicate."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from enum import StrEnum
from itertools import chain

from msgspec import Struct
from msgspec.structs import replace

from archlint.knowledge.retries import PaymentProvider
from archlint.source_code.budget import RunBudget
from archlint.source_code.retries.application import ApplicationCode
from archlint.source_code.retries.attempts import AttemptTracer
from archlint.source_code.retries.callers import CallerSearch, CallRoute, may_repeat
from archlint.source_code.retries.failures import AttemptFailure, failures_of_write, later_failures
from archlint.source_code.retries.following import follow_definition
from archlint.source_code.retries.jobs import go, node, php, python, ruby
from archlint.source_code.retries.jobs.in_file import unread_options
from archlint.source_code.retries.jobs.options import Job, JobOption, OptionReader
from archlint.source_code.retries.loops import recursions, retry_loops
from archlint.source_code.retries.payments import provider_of
from archlint.source_code.retries.precautions import NextAttempt, asks_provider
from archlint.source_code.retries.propagation import Propagation, retries_after_success
from archlint.source_code.retries.rules import ALL_ERRORS, RetryRule
from archlint.source_code.retries.saves import failed_attempts
from archlint.source_code.retries.wrappers import wrapping_retries
from archlint.source_code.retries.writes import TracedWrite, is_exposed, is_open, writes_in
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.syntax.nodes import UNVERIFIABLE
from archlint.source_code.tracing.calls import is_sending
from archlint.source_code.tracing.terms import NOTHING, CodeLine, Term
from archlint.source_code.tracing.trace import Step
from archlint.source_code.vocabulary import has_verb, has_word

_MAX_CALLS = 7
_MAX_TRACES = 500
"""Large payment applications need about 200."""
_JOB_MODULES = {"python": python, "ruby": ruby, "javascript": node, "typescript": node, "php": php, "go": go}


class Doubt(StrEnum):
    """What can't be evaluated, so that a write may or may not be duplicated."""

    GUARD = "guard"
    RETRY = "retry-option"
    EFFECT = "effect"
    OPTION = "job-option"


class RetriedWrite(Struct, frozen=True):
    """A call at `place` in `function`, which the job or function `unit` repeats.

    `does` describes a payment, and is empty for another write. `renewed_at` is where its key gets a new value in each
    attempt, or None if it has no key. `queue` is the ID of the job's library. `files` are all that were traced.
    The job has up to `retries`, each after `delay` seconds or as the technology `backoff_of` waits. None is unknown.
    `options` are the job's unknown options and its timeouts, if the write is only listed for those.
    """

    place: CodeLine
    function: str
    provider: PaymentProvider | None
    does: str
    renewed_at: CodeLine | None
    unit: str
    retried_at: CodeLine
    reason: str
    queue: str
    files: frozenset[str]
    retries: float | None
    delay: float | None
    duration: float | None  # replaces `retries`
    backoff_of: str
    doubt: Doubt | None
    options: tuple[JobOption, ...] = ()


class RetriedWrites(Struct, frozen=True):
    """The `writes` that were found, and the definitions that can't be parsed or are too complex to follow.

    The `doubtful` ones may be protected, so they only need a review. `in_jobs` are the writes that would be duplicated
    if their job were retried, whether or not it is.
    """

    writes: tuple[RetriedWrite, ...]
    doubtful: tuple[RetriedWrite, ...]
    unfollowed: tuple[CodeLine, ...]
    in_jobs: tuple[RetriedWrite, ...]


def retried_writes(
    code: ApplicationCode, focus: Collection[str] | None = None, *, reads_options: bool = False
) -> RetriedWrites:
    """Return each write once for each job or function that repeats it.

    With a `focus`, it may leave out the writes whose retries don't pass through one of those files.
    Only with `reads_options`, it fills `in_jobs`.
    """
    callers = CallerSearch(code, focus)
    search = _WriteSearch(code, reads_options=reads_options)
    routes = list(callers.possible_writes())
    for _ in range(_MAX_CALLS):
        exposed = [route for route in routes if not callers.is_dead_end(route) and search.is_exposed(route)]
        routes = callers.callers_of(exposed)
    return search.finish()


class _WriteSearch:
    """Traces each route once, and again at the end if it may retry and has gained other ways to a write."""

    def __init__(self, code: ApplicationCode, *, reads_options: bool) -> None:
        self._code = code
        self._reads_options = reads_options
        self._in_jobs: dict[tuple[CodeLine, str], RetriedWrite] = {}
        self._budget = RunBudget()
        self._found: dict[tuple[CodeLine, CodeLine, str, str], RetriedWrite] = {}
        self._traced: set[tuple[CodeDefinition, frozenset[str]]] = set()
        self._exposed: set[CodeDefinition] = set()
        self._unfollowed: set[CodeDefinition] = set()
        self._grown: dict[CodeDefinition, CallRoute] = {}

    def is_exposed(self, route: CallRoute) -> bool:
        """Return whether a retry in a caller of the route may duplicate a write."""
        callees = frozenset(filter(route.entry.mentions, route.names))
        if route.entry in self._exposed or (route.entry, callees) in self._traced:
            self._grown[route.entry] = route
        elif len(self._traced) >= _MAX_TRACES:
            self._unfollowed.add(route.entry)
        elif route.entry not in self._unfollowed:
            self._traced.add((route.entry, callees))
            self._grown.pop(route.entry, None)
            self._trace(route)
        return route.entry in self._exposed

    def finish(self) -> RetriedWrites:
        for route in self._grown.values():
            if may_repeat(route.entry, self._code):
                self._trace(route)
        found = [self._found[key] for key in sorted(self._found)]
        writes = tuple(write for write in found if not write.doubt)
        doubtful = tuple(write for write in found if write.doubt)
        unfollowed = tuple(sorted(entry.place for entry in self._unfollowed))
        in_jobs = tuple(self._in_jobs[key] for key in sorted(self._in_jobs))
        return RetriedWrites(writes, doubtful, unfollowed, in_jobs)

    def _trace(self, route: CallRoute) -> None:
        tracer = None
        try:
            with self._budget.for_one_citation():
                tracer = follow_definition(route.entry, self._code, _deciding_terms, route.files, route.names)
                for write in _retried_in(tracer):
                    key = write.place, write.retried_at, write.queue and write.unit, write.doubt or ""
                    self._found.setdefault(key, write)
                if is_exposed(tracer):
                    self._exposed.add(route.entry)
        except UNVERIFIABLE:
            self._unfollowed.add(route.entry)
        if tracer and self._reads_options:
            for write in self._writes_with_options(tracer):
                self._in_jobs.setdefault((write.place, write.unit), write)

    def _writes_with_options(self, tracer: AttemptTracer) -> list[RetriedWrite]:
        duplicated = {write.place for write in self._found.values() if not write.doubt}
        # Code that enqueues the job may be too complex, which must not cost the results of the job's own trace.
        try:
            with self._budget.for_one_citation():
                writes = list(_at_stake_in_job(tracer, duplicated))
        except UNVERIFIABLE:
            return list(_at_stake_in_unread_job(tracer))
        # If the job's retries can't be evaluated, no option is known.
        return list(_at_stake_in_unread_job(tracer)) if writes and tracer.trace.entry in self._unfollowed else writes


def _at_stake_in_unread_job(tracer: AttemptTracer) -> Iterator[RetriedWrite]:
    entry = tracer.trace.entry
    options = tuple(unread_options(entry.owner or entry.name, entry.module.path, tracer.code))
    for write in writes_in(tracer):
        renewed_at = write.key.renewed_in(None, ()) if write.key else None
        if renewed_at or not write.key:
            yield replace(_result(write, RetryRule(entry.place, ""), renewed_at, Doubt.OPTION, tracer), options=options)


def _at_stake_in_job(tracer: AttemptTracer, duplicated: Collection[CodeLine]) -> Iterator[RetriedWrite]:
    """Yield the writes that an option would duplicate if it retried their job after any error."""
    entry = tracer.trace.entry
    jobs = _JOB_MODULES.get(entry.module.grammar.name)
    for write in writes_in(tracer):
        job: Job | None = jobs.job_around(write.step, tracer) if jobs else None
        if job is None:
            continue
        rule = RetryRule(entry.place, "", job.library, job.scope, ALL_ERRORS, job=job.name)
        renewed_at = write.key.renewed_in(rule.scope, job.library.counters) if write.key else None
        if (write.key and not renewed_at) or _is_repeated(write, rule, tracer) is False:
            continue
        options = list(OptionReader(job.library, tracer.code).of_job(job, entry))
        timeouts = [option for option in options if option.is_timeout]
        if timeouts and write.step.term.place not in duplicated and _retries_timeout(write, job, options, tracer):
            timeouts = [replace(option, is_known=False) for option in timeouts]
        unknown = (option for option in options if not option.is_known)
        yield replace(_result(write, rule, renewed_at, Doubt.OPTION, tracer), options=(*unknown, *timeouts))


def _retries_timeout(write: TracedWrite, job: Job, options: list[JobOption], tracer: AttemptTracer) -> bool:
    """Return whether a job may run again if it is stopped for taking too long."""
    entry = tracer.trace.entry
    paths = {entry.module.path, *(option.place[0] for option in options)}
    texts = [tracer.code.read(path).lower() for path in paths if path]
    if any(word.lower() in text for word in job.library.after_timeout for text in texts):
        return True
    rules = _JOB_MODULES[entry.module.grammar.name].job_retries(write.step, tracer)
    return any(rule.errors == ALL_ERRORS for rule in rules)


def _retried_in(tracer: AttemptTracer) -> Iterator[RetriedWrite]:
    for write in writes_in(tracer):
        doubtful = []
        for rule in _rules_around(write, tracer):
            counters = rule.library.counters if rule.library else ()
            renewed_at = write.key.renewed_in(rule.scope, counters) if write.key else None
            is_repeated = _is_repeated(write, rule, tracer) if renewed_at or not write.key else False
            if is_repeated is False:
                continue
            doubts = {Doubt.GUARD: not is_repeated, Doubt.RETRY: rule.is_doubtful, Doubt.EFFECT: write.is_doubtful}
            result = _result(write, rule, renewed_at, next(filter(doubts.get, doubts), None), tracer)
            if not result.doubt:
                yield result
                break
            doubtful.append(result)
        else:
            yield from doubtful[:1]


def _deciding_terms(tracer: AttemptTracer) -> Iterator[Term]:
    """Yield the terms that may hide a key, a client, a retry or a guard in a helper that wasn't followed."""
    trace = tracer.trace
    for step in trace.steps:
        is_keyed = is_sending(step.term) and any(has_word("options", term.label) for term in step.term.arguments)
        if is_keyed or (step.term.kind == "call" and provider_of(step.term, tracer.code)):
            yield from (term for value in step.term.arguments if is_open(value, trace) for term in value.walk())
    writes = writes_in(tracer)
    for write in writes:
        yield from _terms_of_retries(write, tracer)
        yield from write.key.terms if write.key else _terms_of_precautions(write, tracer)
    if writes:
        yield from (test for test in trace.tests if any(has_word("outcome", term.name) for term in test.arguments))
        yield from (term for term in trace.unresolved if has_word("retry", term.name) or has_word("error", term.name))


def _terms_of_retries(write: TracedWrite, tracer: AttemptTracer) -> Iterator[Term]:
    scopes = write.step.term.scopes
    yield from (term for scope in scopes for term in scope.walk() if not python.is_task(term))
    # A wrapper is recorded after its callback, as a new term.
    wrappers = {(scope.name, scope.place) for scope in scopes if not python.is_task(scope)}
    yield from (term for term in tracer.trace.unresolved if (term.name, term.place) in wrappers)


def _terms_of_precautions(write: TracedWrite, tracer: AttemptTracer) -> Iterator[Term]:
    """Yield the terms of a payment's guards, and of its amount, which may come from the balance."""
    for term in write.step.term.walk():
        if term.kind == "pair" and term.label.lower() == "amount":
            yield from term.walk()
    for test in tracer.trace.tests_in(write.step.condition):
        yield from test.chain()
    calls = (step.term for step in tracer.trace.steps if step.is_statement)  # a handler may reset a marker
    yield from (call for call in calls if has_verb("changes a state", call.name) or call.name.endswith("!"))


def _rules_around(write: TracedWrite, tracer: AttemptTracer) -> Iterator[RetryRule]:
    yield from retry_loops(write, tracer)
    yield from wrapping_retries(write.step.term, tracer)
    yield from recursions(write, tracer)
    if jobs := _JOB_MODULES.get(tracer.trace.entry.module.grammar.name):
        yield from jobs.job_retries(write.step, tracer)


def _is_repeated(write: TracedWrite, rule: RetryRule, tracer: AttemptTracer) -> bool | None:
    """Return whether the rule can run the write again after it was applied, or None if a guard may prevent that."""
    if asks_provider(write, rule, tracer):
        return False
    is_repeated: bool | None = False
    for failure in _retried_failures(write.step, rule, tracer):
        for attempt in failed_attempts(write.step, failure, rule, tracer):
            reaches_write = NextAttempt(attempt).reaches_write()
            if reaches_write:
                return True
            if reaches_write is None:
                is_repeated = None
    return is_repeated


def _retried_failures(write: Step, rule: RetryRule, tracer: AttemptTracer) -> Iterator[AttemptFailure]:
    propagation = Propagation(rule, tracer)
    for failure in chain(failures_of_write(write, tracer), later_failures(write, rule, tracer)):
        yield from propagation.retries_after(failure)
    if retries_after_success(write, rule, tracer.trace):
        yield AttemptFailure(NOTHING, frozenset(), rule.again, rule.order or 0, (), ())


def _result(
    write: TracedWrite, rule: RetryRule, renewed_at: CodeLine | None, doubt: Doubt | None, tracer: AttemptTracer
) -> RetriedWrite:
    call = write.step.term
    path, line = call.place
    followed = tracer.trace.followed
    functions = (found.name for found in followed if found.module.path == path and line in found.lines)
    return RetriedWrite(
        place=call.place,
        function=max(functions, default=""),
        provider=write.provider,
        does=write.payment.does if write.payment else "",
        renewed_at=renewed_at,
        unit=rule.job or tracer.trace.entry.full_name,
        retried_at=rule.place,
        reason=rule.reason,
        queue=rule.library.id if rule.job and rule.library else "",
        files=frozenset(found.module.path for found in followed),
        retries=rule.retries or (rule.library.default_retries if rule.library else None),
        delay=rule.delay,
        duration=rule.duration,
        backoff_of=rule.backoff_of or (rule.library.id if rule.library else ""),
        doubt=doubt,
    )
