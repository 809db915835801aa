"""Decides what another revision does to a duplicate check."""

from __future__ import annotations

from collections.abc import Container, Iterator, Sequence

from msgspec.structs import replace

from archlint.source_code.readers.checks import DuplicateCheck, possible_results
from archlint.source_code.readers.crossings import Crossings
from archlint.source_code.readers.locks import LockEdit, lock_words
from archlint.source_code.readers.marker_edits import marker_faults
from archlint.source_code.readers.markers import (
    is_claim,
    is_failure,
    locks_row,
    lookup_terms,
    may_write,
    meaning_of,
    store_of,
)
from archlint.source_code.readers.matching import TracePair, terms_in
from archlint.source_code.readers.outcomes import EditOutcome, Happening, Standing, worst_of
from archlint.source_code.readers.stability import changing_terms
from archlint.source_code.tracing.terms import CALLS, SETUP, CodeLine, Term
from archlint.source_code.tracing.trace import CodeTrace, Step, is_error
from archlint.source_code.vocabulary import has_part, has_verb, words_in


class GuardEdit:
    def __init__(self, check: DuplicateCheck, pair: TracePair) -> None:
        self._check = check
        self._pair = pair
        self._base = pair.base
        self._head = pair.head
        meanings = {meaning_of(test) for test in check.tests}
        self._kept = [test for test in pair.head.tests if meaning_of(test) in meanings]
        self._missing = [
            test for test in check.tests if all(meaning_of(test) != meaning_of(kept) for kept in self._kept)
        ]
        self._place = pair.head.line_testing(self._kept)

    def outcome(self) -> EditOutcome:
        faults = list(self._faults_of_writes())
        if not self._missing:
            faults += (self._found(*fault) for fault in marker_faults(self._check, self._pair))
            faults += self._faults_of_lookups()
        if not faults:
            return self._outcome_of_moves()
        is_only_suspected = not self._missing and not self._check.has_likely_write
        return replace(worst_of(faults), standing=Standing.UNKNOWN) if is_only_suspected else worst_of(faults)

    def _outcome_of_moves(self) -> EditOutcome:
        """Return a doubt if any call that may have an effect crosses the check, or leaves its lock."""
        if unlocked := next(LockEdit(self._check, self._pair, self._kept).unlocked(), None):
            return self._doubt(Happening.LOCK, unlocked)
        crossings = Crossings(self._check, self._pair)
        if moved := list(crossings.moved()):
            return self._doubt(Happening.CROSSING, *moved)
        return EditOutcome(Standing.HOLDS, None, self._place, lost_calls=[step.term.name for step in crossings.gone])

    def _found(self, standing: Standing, happening: Happening, terms: Sequence[Term]) -> EditOutcome:
        return EditOutcome(standing, happening, self._place, self._head.lines_of(terms), terms)

    def _doubt(self, happening: Happening, *terms: Term) -> EditOutcome:
        return self._found(Standing.UNKNOWN, happening, terms)

    def _is_protected(self, new: Step, old: Step, tests: Sequence[Term] = ()) -> bool:
        """Return whether each result of the tests that prevented the old step also prevents the new one."""
        tests = tests or self._check.tests
        return possible_results(new, self._head, tests) <= possible_results(old, self._base, tests)

    def _faults_of_writes(self) -> Iterator[EditOutcome]:
        """Yield the faults of the writes that the head keeps, removes and adds, in that order."""
        main = self._main_writes()
        yield from self._faults_of_kept_writes(main)
        added = list(filter(may_write, self._pair.added))
        gone = [write for write in main if not self._pair.successor(write)]
        if gone == main and (self._missing or not added):
            yield self._doubt(Happening.CALL_GONE)
        yield from self._faults_of_added_writes(added, main, is_any_gone=bool(gone))

    def _main_writes(self) -> list[Step]:
        """Return the writes that the check is most likely to be for."""
        check = self._check
        return [write for write in check.writes if check.weight(write) == check.weight(check.writes[0])]

    def _faults_of_kept_writes(self, main: Sequence[Step]) -> Iterator[EditOutcome]:
        for write in self._check.writes:
            new = self._pair.successor(write)
            if new is None:
                continue
            if not self._is_protected(new, write):
                yield self._unprotected(new, is_main=self._is_certainly_needed(write, main))
            elif write in main and _selectors(write, self._base) != _selectors(new, self._head):
                yield self._doubt(Happening.BYPASS, new.term)

    def _faults_of_added_writes(
        self, added: Sequence[Step], main: Sequence[Step], *, is_any_gone: bool
    ) -> Iterator[EditOutcome]:
        """Yield a fault for each added write that the check doesn't prevent, and that may do a main write's work.

        Example: a second `gateway.charge(order)`, added after the `if` block that holds the first.
        """
        stores = {store_of(write.term) for write in main}
        for step in added:
            if self._missing or self._is_protected(step, main[0]):
                continue
            originals = self._originals_of(step, main)
            if any(self._pair.is_same_call(write, step) for write in originals):
                yield self._found(Standing.BROKEN, Happening.BYPASS, [step.term])
            elif originals or is_any_gone or _writes_to_any(step.term, stores):
                yield self._doubt(Happening.NEW_CALL, step.term)

    def _originals_of(self, added: Step, writes: Sequence[Step]) -> list[Step]:
        """Return the writes whose method an added step calls once more."""
        return [write for write in writes if added in self._pair.copies(write)]

    def _is_certainly_needed(self, write: Step, main: Sequence[Step]) -> bool:
        """Return whether the check is for this step. A guess only counts if no other candidate stays protected."""
        check = self._check
        if write not in main and write not in check.markers:
            return False
        is_guess = check.has_guessed_markers if write in check.markers else check.is_guessed_write(write)
        successors = ((self._pair.successor(other), other) for other in main)
        return not is_guess or not any(new and self._is_protected(new, old) for new, old in successors)

    def _unprotected(self, write: Step, *, is_main: bool) -> EditOutcome:
        """Return why a write can now happen for a result of the check that used to prevent it."""
        check = self._check
        tests = self._head.tests_in(write.condition)
        old_meanings = {meaning_of(test) for test in self._base.tests}
        new_tests = [
            test for test in tests if meaning_of(test) not in old_meanings and not self._is_error_of_claim(test)
        ]
        if new_tests and (self._missing or self._has_lost_a_twin()):
            return self._with_other_lookup(new_tests)
        if new_tests and not set(tests).isdisjoint(self._kept):
            is_certain = is_main and not any(map(self._may_be_a_precaution, new_tests))
            return self._found(Standing.BROKEN if is_certain else Standing.UNKNOWN, Happening.BYPASS, new_tests)
        if substitutes := self._substitutes(write):
            return self._doubt(Happening.UNRESOLVED, *substitutes)
        is_partly_kept = len(possible_results(write, self._head, check.tests)) < 2 ** len(check.tests)
        lost_a_side_test = is_partly_kept and self._missing and not any(map(check.clarity_of, self._missing))
        if not is_main or lost_a_side_test:
            return self._doubt(Happening.BYPASS, write.term)
        return EditOutcome(Standing.BROKEN, Happening.NO_CHECK, None, [write.term.place])

    def _has_lost_a_twin(self) -> bool:
        """Return whether one of two equal lookups is gone, so that the kept one may not be the cited one."""
        meanings = {meaning_of(test) for test in self._check.tests}
        return sum(meaning_of(test) in meanings for test in self._base.tests) > len(self._kept)

    def _is_error_of_claim(self, test: Term) -> bool:
        """Return whether a test only asks if an unchanged claim failed, which says nothing about duplicates.

        Example: `if err != nil` after `ok, err := rdb.SetNX(ctx, key, 1, ttl).Result()`.
        """
        claims = {term.spelling for term in self._check.lookups if is_claim(term)}
        was_error = any(is_error(old, self._base) for old in self._check.tests)
        return is_error(test, self._head) and not was_error and any(term.spelling in claims for term in test.chain())

    def _may_be_a_precaution(self, test: Term) -> bool:
        """Return whether a test handles an error, or asks if the lookup's input or result is there at all."""
        lookups = {term.spelling for term in self._check.lookups if term.kind != "input"}
        inputs = {term.spelling for term in terms_in(self._check.lookups)}
        is_about_result = test.kind != "operation" and any(term.spelling in lookups for term in test.walk())
        is_about_input = any(term.spelling in inputs for term in (test, *test.arguments))
        return is_failure(test, self._head) or is_about_result or is_about_input

    def _substitutes(self, write: Step) -> list[Term]:
        """Return what may protect the write instead: a new helper before it, a key, or an insert that still raises."""
        old_names = {term.name for term in terms_in(step.term for step in self._base.steps)}
        new_terms = (term for term in write.term.walk() if term.name not in old_names)
        found = [term for term in new_terms if has_part("key", term.name) or has_part("claim", term.name)]
        if not self._missing:
            return found
        earlier = {step.term for step in self._head.steps[: write.order]}
        wrappers = {scope.place for scope in write.term.scopes}
        stores = {store_of(query.term) for query in self._check.queries} - {None}
        for helper in self._pair.new_helpers():
            is_plain_access = store_of(helper) in stores and has_verb("plain access", helper.name)
            if not is_plain_access and (helper in earlier or helper.place in wrappers):
                found.append(helper)
        if all(test.kind == "raises" for test in self._missing):
            inserts = filter(None, map(self._pair.successor, self._check.queries))
            found += (step.term for step in inserts if step.term in earlier and not is_claim(step.term))
        return found

    def _with_other_lookup(self, tests: Sequence[Term]) -> EditOutcome:
        """Return the outcome for new tests in place of the check's. Unless one is a known mistake, it is unknown."""
        lookups = [term for test in tests for term in lookup_terms(test, self._head)]
        calls = [term for term in lookups if term.kind == "call" and SETUP not in term.scopes]
        place = self._head.line_testing(tests)
        if fault := self._fault_of_changing_key(calls, place):
            return fault
        if fault := self._fault_of_lost_row_lock(lookups, calls, place):
            return fault
        if fault := self._fault_of_lost_claim(tests, calls, place):
            return fault
        arguments = (argument for call in calls for argument in call.arguments)
        terms = [*lookups, *terms_in(arguments)]
        return EditOutcome(Standing.UNKNOWN, Happening.LOOKUP, place, self._head.lines_of(terms), terms)

    def _fault_of_changing_key(self, calls: Sequence[Term], place: CodeLine | None) -> EditOutcome | None:
        """Return a fault if the lookup's key was stable, and now differs each time.

        Example: `cache.get(f"paid:{order.id}:{time.time()}")` in place of `cache.get(f"paid:{order.id}")`.
        """
        if any(_changing_keys(self._check.lookups, self._base)):
            return None
        for term, happening in _changing_keys(calls, self._head):
            return EditOutcome(Standing.BROKEN, happening, place, [term.place])
        return None

    def _fault_of_lost_row_lock(
        self, lookups: Sequence[Term], calls: Sequence[Term], place: CodeLine | None
    ) -> EditOutcome | None:
        """Return a fault if the lookup no longer locks its row, and no added step may do so.

        Example: `Order.objects.get(id=id)` in place of `Order.objects.select_for_update().get(id=id)`.
        """
        is_unlocked = any(map(locks_row, self._check.lookups)) and not any(map(locks_row, lookups))
        if is_unlocked and calls and not self._pair.added:
            return EditOutcome(Standing.BROKEN, Happening.NOT_ATOMIC, place, [calls[0].place])
        return None

    def _fault_of_lost_claim(
        self, tests: Sequence[Term], calls: Sequence[Term], place: CodeLine | None
    ) -> EditOutcome | None:
        """Return a fault if a claim's flag is no longer tested, or if a plain access has replaced the claim.

        Example: `redis.get(key)` in place of `redis.set(key, 1, nx=True)`.
        """
        claim = next(filter(is_claim, self._check.lookups), None)
        if claim is None:
            return None
        if all(self._is_record_of(claim, test) for test in tests):
            return EditOutcome(Standing.BROKEN, Happening.NO_CHECK, place, [place] if place else [])
        if self._may_still_claim(tests, calls):
            return None
        for call in calls:
            if store_of(call) == store_of(claim) and _is_plain_access(call, claim):
                return EditOutcome(Standing.BROKEN, Happening.NOT_ATOMIC, place, [call.place])
        return None

    def _may_still_claim(self, tests: Sequence[Term], calls: Sequence[Term]) -> bool:
        """Return whether the head tests for an error, which a duplicate may raise, or has another claim."""
        for test in tests:
            is_about_error = is_failure(test, self._head) or test.kind == "raises"
            if is_about_error and test.kind != "member":
                return True
        added = [step.term for step in self._pair.added]
        return any(map(is_claim, (*calls, *added)))

    def _is_record_of(self, claim: Term, test: Term) -> bool:
        """Return whether a test is on what a claim always returns, and not on the count or flag that comes with it.

        Example: `if row:` in place of `if created:`, after `row, created = Receipt.objects.get_or_create(id=id)`.
        """
        tested = {old.name for old in self._check.tests if old.kind == "member" and old.receiver is claim}
        if test.name == "0":
            return "1" in tested and test.receiver.spelling == claim.spelling
        return bool(tested) and test.spelling == claim.spelling

    def _outside_lock(self, query: Step) -> EditOutcome:
        """Return the outcome for a lookup that has lost a lock. It is a race if only the write still takes it."""
        write = self._pair.successor(self._check.writes[0])
        locks = lock_words(write, self._head) - lock_words(query, self._head) if write else set()
        is_repeated = any(step.term.name == query.term.name for step in self._pair.added)
        if locks - {"transaction", "transactional", "atomic"} and not is_repeated and not is_claim(query.term):
            return self._found(Standing.BROKEN, Happening.NOT_ATOMIC, [query.term])
        return self._doubt(Happening.LOCK, query.term)

    def _expects_another_type(self, old: Term, new: Term) -> bool:
        """Return whether a result is now compared with what it may never be, as a flag is with null.

        Example: `redis.exists(key) is not None` in place of `redis.exists(key)`.
        """
        empty_values = {"null", "false", "0"}
        before = self._base.compared_with[old] & empty_values
        added = (self._head.compared_with[new] & empty_values) - before
        is_flag = has_verb("returns a flag", old.name) or (has_verb("sets", old.name) and has_part("claim", old.name))
        return bool(added) and (bool(before) or ("null" in added) == is_flag)

    def _faults_of_lookups(self) -> Iterator[EditOutcome]:
        for query in self._check.queries:
            new = self._pair.successor(query)
            if new is None:
                continue
            if query.term in self._base.awaited and new.term not in self._head.awaited:
                # Testing the future itself always gives true.
                standing = Standing.BROKEN if new.term in self._kept else Standing.UNKNOWN
                yield self._found(standing, Happening.NOT_AWAITED, [new.term])
            elif self._expects_another_type(query.term, new.term):
                yield self._doubt(Happening.LOOKUP, new.term)
            elif _is_shared(query.owner) and not _is_shared(new.owner):
                yield self._doubt(Happening.LOOKUP, new.owner)
            elif not lock_words(query, self._base) <= lock_words(new, self._head):
                yield self._outside_lock(new)
        # If the lookup fails, the write must not go ahead now.
        write = self._check.writes[0]
        new = self._pair.successor(write)
        for test in self._base.tests_in(write.condition):
            is_about_lookup = any(query.term in test.chain() for query in self._check.queries)
            if new and is_about_lookup and is_error(test, self._base) and not self._is_protected(new, write, [test]):
                yield self._doubt(Happening.BYPASS, new.term)


def _is_shared(store: Term) -> bool:
    """Return whether a store outlives the call, unlike a set that the function creates."""
    return store.kind not in ("collection", *CALLS) or SETUP in store.scopes


def _selectors(write: Step, trace: CodeTrace) -> set[int]:
    """Return the tests that choose which record a write saves, as in `record = existing or new`."""
    choices = write.owner.walk(lambda term: term.parts if term.kind == "choice" else ())
    return {meaning_of(test) for choice in choices for test in trace.tests_in(choice.condition)}


def _writes_to_any(call: Term, stores: Container[object]) -> bool:
    return store_of(call) in stores and has_verb("writes", call.name)


def _changing_keys(calls: Sequence[Term], trace: CodeTrace) -> Iterator[tuple[Term, Happening]]:
    """Yield what makes the key of a lookup differ each time. Its other arguments may well hold the time."""
    for call in calls:
        key = next((argument for argument in call.arguments if argument.name not in ("ctx", "context")), None)
        if key is not None and key.kind in ("template", "call", "member"):
            yield from changing_terms(key, trace)
        # In `get_or_create(id=id, seen_at=now())`, each field is part of the key.
        fields = (
            argument for argument in call.arguments if argument.kind == "pair" and "create" in words_in(call.name)
        )
        for field in fields if is_claim(call) else ():
            if field.parts[1].kind != "collection" and "__" not in field.label:
                yield from changing_terms(field.parts[1], trace)


def _is_plain_access(call: Term, claim: Term) -> bool:
    """Return whether a call in place of a claim is known to be none: it has no new option that may make it one."""
    known = {term.name for term in claim.walk()}
    others = [term for term in terms_in(call.arguments) if term.kind in ("spread", "name")]
    options = (term for term in (*others, *call.receiver.chain()) if term.name not in known)
    return (has_verb("plain access", call.name) or call.name == claim.name) and not any(options)
