"""An idempotency key in one trace: it must reach the write on every path, and be the same on each attempt."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property

from archlint.source_code.readers.arguments import PassedValue, in_effect, values_reaching
from archlint.source_code.readers.outcomes import EditOutcome, Extent, Happening, Standing
from archlint.source_code.readers.stability import changing_terms, ingredients_of, is_stored, renewed_terms
from archlint.source_code.tracing.calls import is_building, is_computing, is_retry
from archlint.source_code.tracing.conditions import NEVER, Condition
from archlint.source_code.tracing.terms import LITERALS, NOTHING, SETUP, CodeLine, Term
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_part, has_word, is_named


class SentKey:
    """The key `passed` to a `write`."""

    def __init__(self, trace: CodeTrace, write: Step, passed: PassedValue) -> None:
        self.trace = trace
        self.place = passed.holder.place
        self.target = write.term.place
        self.signs: Sequence[str] = ("idempoten",) if passed.is_positional else ("idempoten", passed.name)
        self.clarity = 1
        self.is_sent = write.term.kind == "call" and not is_building(write.term)
        self.step = write
        self._passed = passed
        self._retries = frozenset(filter(is_retry, write.term.scopes))
        namesakes = [other for other in values_reaching(write, trace) if self._is_namesake(other)]
        effective = in_effect(namesakes, write, trace)
        cases = [case for condition, value in effective for case in self._split(condition, value)]
        self._sent = [other for other in namesakes if any(other.value is value for _, value in effective)]
        self.keys: Sequence[Term] = [value for _, value in cases if not is_empty(value)]
        self._cases = [
            (condition, value)
            for condition, value in cases
            if not is_empty(value) or not is_only_without(self.keys, condition, trace)
        ]
        self.compared_steps: Sequence[Step] = [write, *(step for step in trace.steps if step.term is passed.holder)]
        self.terms: Sequence[Term] = [term for key in self.keys for term in ingredients_of(key, trace)]

    def _is_namesake(self, other: PassedValue) -> bool:
        passed = self._passed
        if other.name != passed.name or is_free_data(other) != is_free_data(passed):
            return False
        if not passed.is_positional or not other.is_positional:
            return other.holder not in passed.value.walk()
        return other.position == passed.position and other.holder not in passed.value.walk()

    def _split(self, condition: Condition, value: Term, depth: int = 4) -> Iterator[tuple[Condition, Term]]:
        """Yield each alternative of a value, with its condition."""
        if value.kind != "choice" or not depth:
            yield condition, value
            return
        for sign, part in zip((1, -1), value.parts, strict=True):
            if (narrowed := self.trace.conditions.both(condition, sign * value.condition)) != NEVER:
                yield from self._split(narrowed, part, depth - 1)

    def _outcome(self, standing: Standing, happening: Happening | None = None) -> EditOutcome:
        lines = [self.place, *self.trace.lines_of(self.terms)]
        return EditOutcome(standing, happening, self.place, lines, self.terms)

    @cached_property
    def _deciding_tests(self) -> list[Term]:
        """Return the tests that decide which key the write gets."""
        conditions = [self.trace.conditions.given(condition, self.step.condition) for condition, _ in self._cases]
        conditions += (term.condition for term in self.terms if term.kind == "choice")
        return [test for condition in conditions for test in self.trace.tests_in(condition)]

    @property
    def _has_gap(self) -> bool:
        return len(self.keys) < len(self._cases)

    @cached_property
    def _faults(self) -> list[EditOutcome]:
        """Return each way in which the key is missing or unstable, the worst first."""
        if not self.keys:
            return [self._outcome(Standing.BROKEN, Happening.NO_KEY)]
        keys = *self.keys, *self._later_keys()
        faults = [self._instability(*found) for key in keys for found in changing_terms(key, self.trace)]
        if self._has_gap:
            # `if key: send(key)` only omits a key that the caller didn't have.
            is_optional = all(map(self._tests_presence, self._deciding_tests))
            standing = Standing.UNKNOWN if is_optional else Standing.BROKEN
            faults.append(self._outcome(standing, Happening.KEY_ON_SOME_PATHS))
        return sorted(faults, key=lambda fault: (-fault.standing, fault.extent is Extent.RERUNS))

    def _tests_presence(self, test: Term) -> bool:
        """Return whether a test only asks if one of the key's alternatives exists."""
        alternatives = (*self.keys, *(part for term in self.terms if term.kind == "choice" for part in term.parts))
        return any(term.identity == test.identity for key in alternatives for term in key.chain())

    def _later_keys(self) -> Iterator[Term]:
        """Yield what the retry sets the key to after the write, for the next attempt.

        Example: `headers["Idempotency-Key"] = uuid4()` at the end of a retry loop, if `headers` is made before it.
        """
        if not self._retries:
            return
        objects = (term for term in self.step.term.walk() if self._retries.isdisjoint(term.scopes))
        for change in (step for term in objects for step in self.trace.changes.get(term.identity, ())):
            if change.order > self.step.order and not self._retries.isdisjoint(change.term.scopes):
                values = values_reaching(change, self.trace)
                yield from (new.value for new in values if new.holder is change.term and self._is_namesake(new))

    def _instability(self, term: Term, happening: Happening) -> EditOutcome:
        is_made_once = self._client_retries() if not self._retries else self._retries.isdisjoint(term.scopes)
        extent = Extent.RERUNS if is_made_once else Extent.ALL
        is_kept = happening is not Happening.COUNTER and self._may_be_kept(term)
        lines = [self.place if happening is Happening.COUNTER else term.place]
        standing = Standing.UNKNOWN if is_kept else Standing.BROKEN
        return EditOutcome(standing, happening, self.place, lines, extent=extent)

    def _client_retries(self) -> bool:
        """Return whether the client resends the request itself, so that the key is computed only once."""
        modules = {definition.module for definition in self.trace.followed}
        is_in_chain = any(has_word("retry", term.name) for term in self.step.term.chain())
        return is_in_chain or any(has_part("client retry", module.text) for module in modules)

    def _is_memoised(self, generated: Term) -> bool:
        return any(generated in value.walk() for value in self.trace.memoised)

    def _may_be_kept(self, generated: Term) -> bool:
        """Return whether a generated value may outlive the attempt, as in `order.key or uuid4()`."""
        if SETUP in generated.scopes or self._is_memoised(generated):
            return True
        lookups = (term for term in self.terms if is_stored(term) and term.receiver is not NOTHING)
        if any(generated in argument.walk() for lookup in lookups for argument in lookup.arguments):
            return True
        is_fallback = any(map(self._tests_presence, self._deciding_tests))

        def certain_parts(term: Term) -> Sequence[Term]:
            return () if term.kind == "choice" else term.parts

        return is_fallback and not all(generated in key.walk(certain_parts) for key in self.keys)

    def renewed_in(self, retry: Term | None, counters: Sequence[str]) -> CodeLine | None:
        """Return the line that certainly gives the key a new value in each attempt, or None.

        `retry` is the scope that is repeated, or None for the whole trace. `counters` name its attempt number.
        """

        def renewal_of(key: Term) -> CodeLine | None:
            terms = renewed_terms(key, retry, counters, self.trace)
            return next((term.place for term in terms if not self._outlives(term, retry)), None)

        # If one path has a stable key, the callers may always take that one.
        renewals = list(map(renewal_of, self.keys))
        if renewals and all(renewals):
            return renewals[0]
        return next(filter(None, map(renewal_of, self._later_keys())), None)

    def _outlives(self, generated: Term, retry: Term | None) -> bool:
        # Each run of a job has a new instance, so what it memoises is lost.
        is_of_job = retry is None and generated.place[0] == self.trace.entry.module.path
        return self._may_be_kept(generated) and not (is_of_job and self._is_memoised(generated))

    def check(self) -> EditOutcome:
        """Return whether the key reaches the write on every path, and is the same on each attempt."""
        for fault in self._faults:
            if fault.extent is Extent.ALL:
                return fault if self._is_certain(fault) else self._outcome(Standing.UNKNOWN, fault.happening)
        is_unresolved = self._depends_on_unknown_code()
        is_constant = all(key.kind in LITERALS for key in self.keys)
        if not self.is_sent or is_unresolved or is_constant:
            return self._outcome(Standing.UNKNOWN)
        return self._outcome(Standing.HOLDS)

    def _is_certain(self, fault: EditOutcome) -> bool:
        if not self.keys:
            return True
        if not self._retries:  # without a retry in sight, the client may be what retries
            return False
        # A gap may be a path that needs no key.
        return fault.happening is not Happening.KEY_ON_SOME_PATHS

    def _depends_on_unknown_code(self) -> bool:
        """Return whether code that the trace doesn't follow makes the key, or may drop it on its way to the write.

        Example: `key_for(order)` from a library, but not `sha256(order.id)` or `uuid4()`.
        """
        generated = {term for key in self.keys for term, _ in changing_terms(key, self.trace)}
        calls = (term for term in self.terms if term.kind == "call" and term not in generated)
        return bool(self._passed.detours or self._passed.overrides) or not all(map(is_computing, calls))


def is_only_without(keys: Iterable[Term], condition: Condition, trace: CodeTrace) -> bool:
    """Return whether a path needs a key to be null that each caller has to pass, as the `else` of `if key` does."""
    passed = (key for key in keys if key in trace.arguments and not (key.kind == "input" and key.parts))
    tests = {test.identity for test in trace.tests_in(condition)}
    return any(key.identity in tests and trace.conditions.implies(condition, -trace.truth(key)) for key in passed)


def main_key(keys: Sequence[PassedValue]) -> PassedValue:
    """Return the key itself, rather than an argument of the function that computes it."""
    inner = {term for passed in keys for term in passed.value.walk()}
    return next((passed for passed in keys if passed.holder not in inner), keys[0])


def is_free_data(passed: PassedValue) -> bool:
    """Return whether a provider only stores a value, as it does the key in `metadata={"idempotency_key": key}`."""
    return any(is_named("free data", label) for label in (*passed.labels, passed.holder.name))


def is_empty(value: Term) -> bool:
    return value.kind == "constant" or (value.kind == "text" and not value.name)
