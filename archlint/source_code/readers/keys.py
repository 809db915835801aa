"""Finds the cited idempotency key in a trace, and decides what another revision does to it."""

from __future__ import annotations

from collections.abc import Callable, Container, Hashable, Iterator
from functools import cached_property

from archlint.source_code.readers.arguments import PassedValue, calls_reached, chain_end, merged_over, values_reaching
from archlint.source_code.readers.matching import TracePair, paired
from archlint.source_code.readers.outcomes import EditOutcome, Extent, Happening, Standing
from archlint.source_code.readers.sent_key import SentKey, is_empty, is_free_data, is_only_without, main_key
from archlint.source_code.readers.stability import changing_terms, ingredients_of, is_record
from archlint.source_code.tracing.calls import is_retry
from archlint.source_code.tracing.conditions import Condition
from archlint.source_code.tracing.terms import LITERALS, NOTHING, SELF, SETUP, CodeLine, Term, property_name
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_part, has_verb, has_word, is_named, plain, words_in


def read_keys(trace: CodeTrace, cited: Container[CodeLine] | None) -> list[KeyReading]:
    """Return the keys that the cited lines set, compute or send. `idempotency_key` is preferred to `request_id`."""
    if not any(has_part("key", definition.source) for definition in trace.followed):
        return []
    if cited is None:
        return _first_found(trace, _is_clear_key, _is_key)
    calls = [step for step in trace.steps if step.term.place in cited]
    sent = {passed.holder for step in calls for passed in values_reaching(step, trace)}
    return _first_found(
        trace,
        lambda passed: _is_clear_key(passed) and passed.holder.place in cited,
        lambda passed: _is_clear_key(passed) and _is_cited(passed, trace, cited),
        lambda passed: _is_key(passed) and _is_cited(passed, trace, cited),
        lambda passed: _is_clear_key(passed) and passed.holder in sent,
    )


def read_unclear_keys(trace: CodeTrace, cited: Container[CodeLine] | None) -> list[KeyReading]:
    """Return a cited key that is passed by position, or under a name such as `reference`."""
    if cited is None:
        return []

    def is_in_key_variable(passed: PassedValue) -> bool:
        variables = trace.variables.get(passed.value, ())
        is_named_so = _is_clear_name(passed.value.name) or any(_is_clear_name(name) for name, _ in variables)
        is_there = any(line in cited for line in (*(line for _, line in variables), *trace.uses.get(passed.value, ())))
        is_key_there = is_there and any(words_in(name)[-1:] in (("key",), ("token",)) for name, _ in variables)
        return is_key_there or (is_named_so and _is_cited(passed, trace, cited))

    def is_possible_key(passed: PassedValue) -> bool:
        last_word = "".join(words_in(passed.labels[-1])[-1:])
        return passed.holder.place in cited and not passed.is_positional and has_word("possible key", last_word)

    if readings := _first_found(trace, is_in_key_variable):
        return readings
    names = {passed.name for _, keys in calls_reached(trace, is_possible_key) for passed in keys}
    return _first_found(trace, is_possible_key) if len(names) == 1 else []


def _first_found(trace: CodeTrace, *searches: Callable[[PassedValue], bool]) -> list[KeyReading]:
    reached = next(filter(None, (calls_reached(trace, is_wanted) for is_wanted in searches)), [])
    # A call that only looks the key up belongs to a duplicate check.
    return [KeyReading(trace, write, main_key(keys)) for write, keys in reached if not _is_lookup(write.term)]


def _is_lookup(call: Term) -> bool:
    return call.kind == "call" and has_verb("looks up", call.name)


def _is_cited(passed: PassedValue, trace: CodeTrace, cited: Container[CodeLine]) -> bool:
    lines = trace.lines_of([passed.holder, *ingredients_of(passed.value, trace)])
    return any(line in cited for line in (*lines, *trace.uses.get(passed.value, ())))


def _is_clear_key(passed: PassedValue) -> bool:
    return _is_key(passed) and _is_clear_name(passed.name)


def _is_clear_name(name: str) -> bool:
    return "idempoten" in name.lower()


def _is_key(passed: PassedValue) -> bool:
    return has_part("key", passed.name) and not is_free_data(passed)


class KeyReading(SentKey):
    """A key that can be compared with another revision."""

    why_unproven = "archlint can't show that every attempt sends the same key"

    @cached_property
    def _recipe(self) -> Hashable:
        """Return what the key is built from, in a form that a refactoring doesn't change."""
        keys = [tuple(_described(value, self.trace)) for _, value in self._cases]
        results = (frozenset(self._results_behind(condition)) for condition, _ in self._cases)
        is_shared = any(SETUP in term.scopes for key in self.keys for term, _ in changing_terms(key, self.trace))
        is_plain = len(set(keys)) == 1 and all(term.kind != "choice" for term in self.terms)
        return keys[0] if is_plain else frozenset(zip(keys, results, strict=True)), is_shared

    def _results_behind(self, condition: Condition) -> Iterator[Hashable]:
        """Yield each deciding test, with whether the condition requires it to be true, and to be false."""
        implies = self.trace.conditions.implies
        for test in self._deciding_tests:
            is_true = self.trace.conditions.test(self.trace.tests.index(test))
            yield tuple(_described(test, self.trace)), implies(condition, is_true), implies(condition, -is_true)

    def compare(self, head: CodeTrace) -> EditOutcome:
        pair = paired(self.trace, head)
        write = pair.replacement(self.step, lambda step: self._key_of(step, head) is not None)
        if write is None:
            return EditOutcome(Standing.UNKNOWN, Happening.CALL_GONE, terms=[step.term for step in pair.added])
        return pair.compare_calls(self.step, write, lambda step: self._compare_write(step, pair))

    def _key_of(self, write: Step, head: CodeTrace) -> KeyReading | None:
        """Return this key's counterpart on a write of the head."""
        others = {passed.name for passed in values_reaching(self.step, self.trace)}
        for step in (write, chain_end(write, head)):
            values = values_reaching(step, head)
            keys = list(filter(self._is_namesake, values))
            if not keys or not _is_clear_name(self._passed.name):
                keys = [new for new in values if new.name not in others and _is_clear_key(new)] or keys
            if not keys and (self._passed.is_positional or step.term is head.result):
                equal = (new for new in values if new.value.spelling == self._passed.value.spelling)
                keys = [new for new in equal if not is_free_data(new)]
            if keys:
                return KeyReading(head, step, main_key(keys))
        return None

    def _compare_write(self, write: Step, pair: TracePair) -> EditOutcome:
        new = self._key_of(write, pair.head)
        if new is None:
            if self._is_call_for_null_key(write, pair):
                return EditOutcome(Standing.HOLDS)
            return pair.without_value(write, self.signs, Happening.NO_KEY)
        if new._passed.name == self._passed.name and _payloads(new._passed) - _payloads(self._passed):
            return new._outcome(Standing.BROKEN, Happening.KEY_IN_PAYLOAD)
        if fault := self._new_fault(new):
            return fault
        if self.check().standing is Standing.BROKEN and new.check().standing is Standing.HOLDS:
            return new.check()
        if new._recipe != self._recipe or new._reassignments() > self._reassignments():
            return new._outcome(Standing.UNKNOWN, Happening.KEY_INPUTS)
        if self._needs_key() and not new._needs_key():
            return new._outcome(Standing.UNKNOWN, Happening.KEY_ON_SOME_PATHS)
        has_new_detour = not new._passed.detours <= self._passed.detours
        if has_new_detour or self._is_sent_differently(new) or new._other_uses() != self._other_uses():
            return new._outcome(Standing.UNKNOWN, Happening.KEY_MOVED)
        return merged_over(self._sent, new._sent, new.place) or new._outcome(Standing.HOLDS)

    def _is_call_for_null_key(self, write: Step, pair: TracePair) -> bool:
        """Return whether a write is the second one in `if key: send(key) else: send()`."""
        calls = filter(None, (pair.successor(self.step), *pair.copies(self.step)))
        readings = filter(None, (self._key_of(call, pair.head) for call in calls))
        return is_only_without((key for reading in readings for key in reading.keys), write.condition, pair.head)

    def _new_fault(self, new: KeyReading) -> EditOutcome | None:
        for fault in new._faults:
            old = [other for other in self._faults if other.happening is fault.happening]
            if not old or all(other.standing < fault.standing for other in old):
                return fault
            was_outside_retry = all(other.extent is Extent.RERUNS for other in old)
            is_newly_retried = self.check().standing < new.check().standing == Standing.BROKEN
            if fault.extent is Extent.ALL and (was_outside_retry or is_newly_retried):
                return EditOutcome(new.check().standing, Happening.MADE_IN_RETRY, fault.place, fault.lines)
        return None

    def _needs_key(self) -> bool:
        """Return whether the write can't happen with a null key, as after `if not key: raise`."""
        trace = self.trace
        tested = {test.identity for test in trace.tests_in(self.step.condition)}
        keys = (key for key in self.keys if key.identity in tested)
        return any(trace.conditions.implies(self.step.condition, trace.truth(key)) for key in keys)

    def _reassignments(self) -> int:
        """Return how many other values the key's variables get, if a retry may see them."""
        if not any(map(is_retry, self.step.term.scopes)):
            return 0
        variables = self.trace.variables
        names = {name for key in self.keys for name, _ in variables.get(key, ())}
        others = (value for value in variables if value not in self.terms and value.kind != "collection")
        return sum(name in names for value in others for name, _ in variables[value])

    def _other_uses(self) -> tuple[bool, list[bool]]:
        """Return whether a hook deletes the key, and whether each recursive call passes it on."""
        terms = [step.term for step in self.trace.steps]
        is_deleted = any(
            term.kind == "pair" and _is_clear_name(term.label) and is_empty(term.parts[1]) for term in terms
        )
        calls = (term for term in terms if term.name == self.trace.entry.name and term.receiver in (NOTHING, SELF))
        return is_deleted, [not set(self.terms).isdisjoint(call.walk()) for call in calls if call.kind == "call"]

    def _is_sent_differently(self, new: KeyReading) -> bool:
        """Return whether the key has another name, or has moved between a request's options and its payload."""
        if new.step.term is new.trace.result and len(new._passed.labels) == 1:
            return False
        labels = {self._passed.labels[-1].lower(), new._passed.labels[-1].lower()}
        if new._passed.name != self._passed.name or (len(labels) > 1 and "-" in "".join(labels)):
            return True
        if _payloads(new._passed) != _payloads(self._passed):
            return True
        return not new._neighbours().isdisjoint(self._neighbours(is_same_argument=False))

    def _neighbours(self, *, is_same_argument: bool = True) -> set[str]:
        """Return the names in the same argument of the write as the key, or those in its other arguments."""
        arguments = self.step.term.arguments
        mappings = [arguments, *(argument.parts for argument in arguments if argument.kind == "collection")]
        if all(self._passed.holder not in items for items in mappings):
            return set()
        chosen = (items for items in mappings if (self._passed.holder in items) == is_same_argument)
        return {plain(item.label) for items in chosen for item in items if item.kind == "pair"}


def _payloads(passed: PassedValue) -> set[str]:
    return {plain(label) for label in passed.labels[:-1] if is_named("payload", label)}


def _described(value: Term, trace: CodeTrace) -> Iterator[Hashable]:
    """Yield a value's ingredients without repeats. A loaded record is described by the parameters that select it."""
    random = [term for term, happening in changing_terms(value, trace) if happening is Happening.RANDOM]
    seen = {inner.spelling for term in random for inner in term.walk()}
    yield bool(random)  # any generator is as good as another
    for term in ingredients_of(value, trace):
        if term.spelling not in seen and term.kind not in ("carried", "choice", "pending", "collection"):
            seen.add(term.spelling)
            yield term.name if term.kind in (*LITERALS, "operation") else property_name(term.name)
            if is_record(term):
                inputs = (inner for inner in term.walk() if "input" in (inner.kind, inner.receiver.kind))
                yield frozenset(inner.spelling for inner in inputs if inner.kind != "call")
                yield term.receiver.name
