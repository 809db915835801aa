"""Why code runs again, and after which errors."""

from __future__ import annotations

import math
import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain

from msgspec import Struct
from msgspec.structs import replace

from archlint.knowledge.retries import RetryLibrary
from archlint.source_code.readers.quantities import quantity_of
from archlint.source_code.retries.application import ApplicationCode
from archlint.source_code.retries.attempts import AttemptTracer, class_names
from archlint.source_code.retries.following import terms_of
from archlint.source_code.retries.payments import is_one_of
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.tracing.calls import is_call_named
from archlint.source_code.tracing.conditions import ALWAYS, NEVER, Condition
from archlint.source_code.tracing.terms import LITERALS, NOTHING, SELF, CodeLine, Term


class ErrorFilter(Struct, frozen=True):
    """Selects the errors of these classes, or of all if there are none, for which `condition` is true."""

    classes: frozenset[str] = frozenset()
    condition: Condition = ALWAYS


ALL_ERRORS = (ErrorFilter(),)


class RetryRule(Struct, frozen=True):
    """Repeats the code in `scope`, or else the whole trace.

    It does so after `errors` that leave that code and aren't `excluded`, and whenever `again` is true. If a call asks
    for the retry, `order` is its step. `job` names the job that is retried, up to `retries` times and after `delay`
    seconds each. None is the default of the technology `backoff_of`, or else of the library. It `is_doubtful` if an
    option that may disable it can't be evaluated. With `again_raises`, asking for the retry throws an error.
    """

    place: CodeLine
    reason: str
    library: RetryLibrary | None = None
    scope: Term | None = None
    errors: tuple[ErrorFilter, ...] = ()
    excluded: tuple[ErrorFilter, ...] = ()
    again: Condition = NEVER
    order: int | None = None
    job: str = ""
    again_raises: bool = False
    retries: float | None = None
    delay: float | None = None
    duration: float | None = None  # seconds within which each failure is retried, instead of `retries` times
    backoff_of: str = ""
    is_doubtful: bool = False

    def covers(self, scopes: tuple[Term, ...]) -> bool:
        return self.scope is None or self.scope in scopes

    def is_ended_by(self, call: Term) -> bool:
        """Return whether a call gives the job up, as Laravel's `$this->fail()` does."""
        # A BullMQ worker gets its job as the parameter of a callback.
        is_on_job = call.receiver is SELF or call.receiver.name == "job" or call.receiver.parts == (NOTHING,)
        return is_on_job and self.library is not None and call.name in self.library.ends

    def limited_by(self, limits: Sequence[Term], *, counts_first: bool = False) -> Iterator[RetryRule]:
        """Yield the rule with the first of these limits, if there is one, unless that leaves a single attempt."""
        limit = limits[0] if limits else None
        if limit is None or limit.name == "true":
            yield self
            return
        # `setting or 3` has a default. In other choices, both values count.
        is_choice = limit.kind == "choice" and all(part.kind in LITERALS for part in limit.parts)
        counts = [self._retries_of(value, counts_first) for value in (limit.parts if is_choice else [limit])]
        if any(count != 0 for count in counts):
            yield replace(self, retries=counts[0], is_doubtful=self.is_doubtful or not all(counts))

    def _retries_of(self, limit: Term, counts_first: bool) -> float | None:
        """Return how many retries a limit allows, or None if that isn't known."""
        if self.library and limit.name in self.library.unlimited:
            return math.inf
        quantity = quantity_of(limit)
        count = quantity.value if quantity else count_of(limit)
        if count is None:
            return 0 if limit.kind == "constant" and limit.name != "true" else None
        return max(count - counts_first, 0)

    def delayed_by(self, delays: Sequence[Term], unit: float = 1) -> RetryRule:
        """Return the rule with the first of these delays, if that is a known time."""
        quantity = quantity_of(delays[0]) if delays else None
        return replace(self, delay=quantity.value * unit) if quantity else self


def class_filters(values: Iterable[Term]) -> tuple[ErrorFilter, ...]:
    """Return a filter for the classes that these values name, if they name any."""
    classes = frozenset(name for value in values for name in class_names(value))
    return (ErrorFilter(classes),) if classes else ()


def values_of(options: Iterable[str], terms: Iterable[Term]) -> list[Term]:
    """Return the values of these options, at any depth in the terms."""
    pairs = (inner for term in terms for inner in term.walk() if inner.kind == "pair")
    return [pair.parts[1] for pair in pairs if is_one_of(pair.label, options)]


def own_values_of(options: Iterable[str], arguments: Iterable[Term]) -> list[Term]:
    """Return the values of these options, except for those inside another option, as in `labels={"retry": 0}`."""

    def parts_of(term: Term) -> Sequence[Term]:
        return () if term.kind == "pair" else term.parts

    pairs = (inner for term in arguments for inner in term.walk(parts_of) if inner.kind == "pair")
    return [pair.parts[1] for pair in pairs if is_one_of(pair.label, options)]


def count_of(value: Term) -> int | None:
    """Return a literal count, or the default of a configurable one, or None.

    Example: the 3 of `os.getenv("RETRIES", 3)`.
    """
    if value.kind == "choice":
        return next((count for count in map(count_of, value.parts) if count is not None), None)
    if is_call_named("has default", value) and len(value.arguments) > 1:
        return count_of(value.arguments[-1])
    is_number = value.kind in ("number", "text") and value.name.isdecimal() and len(value.name) < 10
    return int(value.name) if is_number else None


def limits_in(options: Sequence[str], arguments: Sequence[Term]) -> list[Term]:
    """Return the values of these options, or else the arguments that may hold them unseen."""
    literals = (argument.parts if argument.kind == "collection" else [argument] for argument in arguments)
    items = chain.from_iterable(literals)
    unseen = [item for item in items if item.kind not in ("pair", "callback", *LITERALS)]
    return own_values_of(options, arguments) or unseen


def limits_at_enqueues(job: str, library: RetryLibrary, code: ApplicationCode) -> Iterator[list[Term]]:
    """Yield the retry limit of each place that enqueues a job. It is empty where the job's own applies."""
    sites = list(_calls_on(job, library.enqueues_with, code))
    yield from (limits_in(library.retries, site.arguments) for site in sites)
    receiver = rf"(?:[^#\n]*?\b{re.escape(job)}\s*+\.|[ \t]*+(?:self\.(?:class\.)?)?)"
    plain_call = re.compile(rf"(?m)^{receiver}(?:{'|'.join(library.enqueues)})\b")
    is_scheduled = any(job in text for text in code.settings.values())
    if not sites or is_scheduled or any(plain_call.search(code.read(path)) for path in code.having(job)):
        yield []


def _calls_on(job: str, methods: Sequence[str], code: ApplicationCode) -> Iterator[Term]:
    """Yield the calls of these methods that name a job, or that its own class makes.

    Example: `ChargeJob.set(retry: 0)`, or `set(retry: 0)` inside `ChargeJob`.
    """
    for user in definitions_using(job, code):
        if not any(map(user.mentions, methods)):
            continue
        for call in terms_of(user, code):
            if call.name in methods and _is_call_on(job, call, user):
                yield call


def definitions_using(job: str, code: ApplicationCode) -> Iterator[CodeDefinition]:
    """Yield the definitions that belong to a job's class, or mention the job."""
    for module in filter(None, map(code.module, code.having(job))):
        for definition in module.definitions:
            if definition.owner == job or definition.mentions(job):
                yield definition


def _is_call_on(job: str, call: Term, caller: CodeDefinition) -> bool:
    if call.receiver.kind == "function":  # a function of the same file has no name in the trace
        return True
    if caller.owner == job and call.receiver in (NOTHING, SELF):
        return True
    return any(term.name == job for term in call.walk())


def requested_retries(tracer: AttemptTracer, library: RetryLibrary, job: str) -> Iterator[tuple[RetryRule, Term]]:
    """Yield each call by which a job asks to run again, such as `self.retry()`, after its rule."""
    for step in tracer.trace.steps:
        call = step.term
        is_on_job = call.receiver in (NOTHING, SELF) or call.receiver.kind in ("function", "input")
        if call.name in library.again and is_on_job:
            reason = f"retried by `{call.name}()`"
            yield RetryRule(call.place, reason, library, again=step.condition, order=step.order, job=job), call
