"""Decides whether another revision still holds the locks and transactions around a duplicate check."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator, Sequence

from archlint.source_code.budget import spend, trace_cache
from archlint.source_code.readers.checks import DuplicateCheck, possible_results
from archlint.source_code.readers.effects import effects_in
from archlint.source_code.readers.markers import is_claim, locks_row, lookup_terms, meaning_of
from archlint.source_code.readers.matching import TracePair
from archlint.source_code.tracing.calls import is_call_named, is_inert, is_retry
from archlint.source_code.tracing.conditions import NEVER
from archlint.source_code.tracing.terms import DETACHED, NOTHING, SELF, SETUP, Term
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_verb, has_word, is_named, plain, words_in

Method = tuple[int, str]
"""The spelling of a call's receiver, and its plain name."""


def lock_words(step: Step, trace: CodeTrace) -> set[str]:
    """Return the words of the locks and transactions around a step, or taken before it.

    Example: "transaction" and "atomic" inside `with transaction.atomic():`, and "lock" after `order.lock()`.
    """
    calls = [earlier.term for earlier in _lock_statements(trace) if earlier.order < step.order]
    names = (term.name for outer in (*calls, *step.term.scopes) for term in outer.chain())
    return {word for name in names for word in words_in(name) if has_word("lock", word)}


@trace_cache(64)
def _lock_statements(trace: CodeTrace) -> list[Step]:
    def is_named_so(name: str) -> bool:
        is_payment = has_verb("writes", name) and not has_word("mutex", name)  # `create_transaction`
        return has_word("acquires", name) or (has_word("lock", name) and not is_payment)

    statements = (step for step in trace.steps if step.is_statement and is_named_so(step.term.name))
    return [step for step in statements if not _has_callback(step.term)]


class Locks:
    """The calls in one trace that may take or release a lock. `cleanups` are known to end whatever the code began."""

    def __init__(self, trace: CodeTrace, cleanups: set[Method]) -> None:
        self._trace = trace
        self._cleanups = cleanups
        self._resources = {receiver for receiver, _ in cleanups} - {NOTHING.spelling, SELF.spelling}
        calls = [step for step in effects_in(trace) if not _has_callback(step.term)]
        spend(len(calls))
        self.acquisitions = [step for step in calls if self._may_acquire(step)]
        results = (trace.elided.get(step, step.term) for step in self.acquisitions)
        self._handles = {name for result in results for name, _ in trace.variables.get(result, ())}
        self.releases = [step for step in calls if step not in self.acquisitions and self._may_release(step.term)]

    def _may_acquire(self, step: Step) -> bool:
        call = step.term
        if _is_named_as_release(call) or _method_of(call) in self._cleanups:
            return False
        if has_word("acquires", call.name) or is_named("begins a transaction", call.name):
            return True
        if call.receiver.spelling in self._resources:
            return step.is_statement and not has_verb("writes", call.name)
        return (has_verb("waits", call.name) or is_claim(call) or _has_locking_sql(call)) and _is_on_lock(
            call, self._trace
        )

    def _may_release(self, call: Term) -> bool:
        """Return whether a call may end a lock or a transaction. On a lock, any unknown method may."""
        is_handle = call.receiver is NOTHING and call.name in self._handles
        if is_handle or _is_named_as_release(call) or _method_of(call) in self._cleanups:
            return True
        is_on_resource = call.receiver.spelling in self._resources or call.receiver in call.scopes
        return _is_on_lock(call, self._trace) or (is_on_resource and not call.arguments)

    def taken_before(self, step: Step) -> list[Step]:
        """Return the acquisitions that precede a step on each path."""
        implies = self._trace.conditions.implies
        return [taken for taken in _before(step, self.acquisitions) if implies(step.condition, taken.condition)]

    def blocks_around(self, step: Step) -> list[Term]:
        return [scope for scope in step.term.scopes if _is_lock(scope, self._trace)]

    def released_before(self, step: Step) -> list[Term]:
        """Return the releases that precede a step on any path."""
        both = self._trace.conditions.both
        return [call.term for call in _before(step, self.releases) if both(call.condition, step.condition) != NEVER]


def new_releases(old: Step, before: Locks, new: Step, after: Locks) -> list[Term]:
    """Return the calls that may release a lock before a step, and that didn't precede it in the base."""
    releases = after.released_before(new)
    added = Counter(map(_method_of, releases)) - Counter(map(_method_of, before.released_before(old)))
    return [release for release in releases if _method_of(release) in added]


class LockEdit:
    """Compares what is held during an unchanged check, and during the calls and markers around it."""

    def __init__(self, check: DuplicateCheck, pair: TracePair, kept_tests: Sequence[Term]) -> None:
        self._check = check
        self._pair = pair
        self._old_reads = _reads_of(check.own_tests, pair.base)
        self._new_reads = _reads_of(kept_tests, pair.head)
        self._cleanups = _cleanups_of(check)
        self._before = Locks(pair.base, self._cleanups)
        self._after = Locks(pair.head, self._cleanups)

    def unlocked(self) -> Iterator[Term]:
        """Yield the head's steps that may have lost a lock, and the calls that may release it too early."""
        check = self._check
        for old in dict.fromkeys((*check.queries, *check.writes, *check.markers, *effects_in(check.trace))):
            new = self._pair.successor(old)
            if new is None or self._only_handles_lock(old):
                continue
            is_held = self._is_held(old)
            for release in new_releases(old, self._before, new, self._after):
                if is_held or self._ends_resource(release):
                    yield release
            if self._loses_lock(old, new) or self._leaves_block(old, new) or (is_held and self._is_detached(old, new)):
                yield new.term

    def _only_handles_lock(self, old: Step) -> bool:
        """Return whether a step only takes or releases a lock, unlike a guarded `escrow.release(amount)`."""
        if old in self._check.queries or old not in (*self._before.acquisitions, *self._before.releases):
            return False
        return old not in self._check.guarded_effects or _is_on_lock(old.term, self._pair.base)

    def _is_held(self, old: Step) -> bool:
        """Return whether the base may run a step under any lock or transaction."""
        base = self._pair.base
        if self._cleanups or self._before.taken_before(old) or any(map(locks_row, self._check.lookups)):
            return True
        return bool(lock_words(old, base)) or any(_may_be_lock(scope, base) for scope in old.term.scopes)

    def _ends_resource(self, release: Term) -> bool:
        """Return whether a release is on the result of an unknown call that precedes the check, such as a lease."""
        earlier = _before(self._check.writes[0], effects_in(self._pair.base))
        unguarded = (step for step in earlier if step not in self._check.guarded_effects)
        return any(step.term.spelling == release.receiver.spelling for step in unguarded)

    def _loses_lock(self, old: Step, new: Step) -> bool:
        """Return whether a step has fewer locks, or other ones. A block may replace a pair of calls, or the reverse."""
        if not lock_words(old, self._pair.base) <= lock_words(new, self._pair.head):
            return True
        old_calls = _identities([step.term for step in self._before.taken_before(old)])
        new_calls = _identities([step.term for step in self._after.taken_before(new)])
        old_blocks = _identities(self._before.blocks_around(old))
        new_blocks = _identities(self._after.blocks_around(new))
        if len(new_calls | new_blocks) < len(old_calls | old_blocks):
            return True
        return _replaces(old_calls, new_calls) or _replaces(old_blocks, new_blocks)

    def _leaves_block(self, old: Step, new: Step) -> bool:
        """Return whether a block no longer spans the lookup and a step. Any unknown block may be a lock.

        Example: one `with guard(id):` becomes two, with the check in the first and the write in the second.
        """
        before = _shared_blocks(self._old_reads, old, self._pair.base)
        lost = before - _shared_blocks(self._new_reads, new, self._pair.head)
        is_taken_by_call = len(self._after.taken_before(new)) > len(self._before.taken_before(old))
        return bool(lost) and not (is_taken_by_call and self._is_taken_before_check(new))

    def _is_taken_before_check(self, new: Step) -> bool:
        tests = self._check.tests
        rows = (possible_results(taken, self._pair.head, tests) for taken in self._after.taken_before(new))
        return all(len(found) == 2 ** len(tests) for found in rows)

    def _is_detached(self, old: Step, new: Step) -> bool:
        """Return whether the code no longer waits for a call, which can then outlast the lock."""
        if old.term in self._pair.base.awaited:
            return new.term not in self._pair.head.awaited
        return DETACHED in new.term.scopes and DETACHED not in old.term.scopes


def _before(step: Step, calls: Sequence[Step]) -> list[Step]:
    spend(len(calls))
    return [call for call in calls if call.order <= step.order and call is not step]


def _method_of(call: Term) -> Method:
    return call.receiver.spelling, plain(call.name)


def _identities(locks: Sequence[Term]) -> set[Hashable]:
    """Return which lock each call or block takes."""
    return {(plain(lock.name), *(meaning_of(part) for part in lock.parts if part.kind != "callback")) for lock in locks}


def _replaces(old: set[Hashable], new: set[Hashable]) -> bool:
    return bool(old - new) and bool(new - old)


def _cleanups_of(check: DuplicateCheck) -> set[Method]:
    """Return the calls that may end what an earlier call began, and that also run for a duplicate, as a release does.

    Example: `gate.leave()` in a `finally`, after `gate.join()` above the check.
    """
    trace = check.trace
    write = check.writes[0]
    earlier = _before(write, effects_in(trace))
    on_path = [step for step in earlier if trace.conditions.both(step.condition, write.condition) != NEVER]
    openers = [step for step in on_path if step not in check.guarded_effects and step not in check.queries]
    rows: dict[Method, set[int]] = {}
    for step in effects_in(trace):
        spend(len(openers))
        if step.is_statement and any(_may_end(opener, step.term, trace) for opener in openers):
            rows.setdefault(_method_of(step.term), set()).update(possible_results(step, trace, check.tests))
    others = {_method_of(step.term) for step in (*on_path, write, *check.markers)}
    return {method for method, found in rows.items() if len(found) == 2 ** len(check.tests)} - others


def _may_end(opener: Step, call: Term, trace: CodeTrace) -> bool:
    """Return whether a call is on an earlier call's result, or on its receiver with no other arguments."""
    value = trace.elided.get(opener, opener.term)
    if any(name == call.name for name, _ in trace.variables.get(value, ())):
        return True
    given = {term.spelling for term in (value, *opener.term.arguments)}
    if not given.issuperset(argument.spelling for argument in call.arguments):
        return False
    return call.receiver.spelling in (value.spelling, opener.term.receiver.spelling)


def _has_callback(call: Term) -> bool:
    """Return whether a call runs a function. A lock that is given one is only held inside it."""
    return any(part.kind == "callback" for part in call.parts)


def _has_locking_sql(call: Term) -> bool:
    """Return whether a call is given a statement that takes a lock, such as `SELECT pg_advisory_lock(1)`."""
    return any(" " in text.name and has_word("acquires", text.name) for text in call.arguments if text.kind == "text")


def _is_on_lock(call: Term, trace: CodeTrace) -> bool:
    return any(_is_lock(term, trace) for term in (call, *call.parts))


def _is_lock(term: Term, trace: CodeTrace) -> bool:
    """Return whether a term, one of its receivers or its variable is named like a lock, or is the key of one."""
    names = [part.name for part in (term.parts if term.kind == "template" else term.chain())]
    names += (name for name, _ in trace.variables.get(term, ()))
    return any(has_word("mutex", name) for name in names)


def _is_named_as_release(call: Term) -> bool:
    """Return whether a call is such as `unlock()`, `execute("COMMIT")` or `flock($file, LOCK_UN)`."""
    options = (argument.name for argument in call.arguments if argument.kind in ("text", "name"))
    return any(has_word("releases", name) for name in (call.name, *options))


def _reads_of(tests: Sequence[Term], trace: CodeTrace) -> list[Term]:
    """Return the calls and fields that the tests examine."""
    reads: list[Term] = []
    for test in tests:
        terms = [term for term in lookup_terms(test, trace) if SETUP not in term.scopes]
        owners = {term.receiver for term in terms}
        reads += (term for term in terms if term.kind == "call" or (term.kind == "member" and term not in owners))
    return reads


def _shared_blocks(reads: Sequence[Term], step: Step, trace: CodeTrace) -> set[tuple[int, str]]:
    """Return each read with the name of each block that is around both it and a step, and that may be a lock."""
    blocks = [scope for scope in step.term.scopes if _may_be_lock(scope, trace)]
    return {(meaning_of(read), plain(block.name)) for read in reads for block in blocks if block in read.scopes}


def _may_be_lock(scope: Term, trace: CodeTrace) -> bool:
    if _is_lock(scope, trace) or has_word("lock", scope.name):
        return True
    if scope.kind == "loop" or is_named("loop with a block", scope.name) or is_retry(scope):
        return False
    return not (scope is DETACHED or scope in trace.decorators or is_inert(scope) or is_call_named("only reads", scope))
