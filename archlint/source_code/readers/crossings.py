"""Finds the calls that another revision moves across a duplicate check, whatever they are called."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from archlint.source_code.budget import spend
from archlint.source_code.readers.checks import DuplicateCheck, possible_results
from archlint.source_code.readers.effects import effects_in
from archlint.source_code.readers.fields import is_known_field
from archlint.source_code.readers.key_uses import looked_up_keys
from archlint.source_code.readers.markers import may_write, store_of
from archlint.source_code.readers.matching import TracePair, terms_in
from archlint.source_code.tracing.calls import is_logging, joins_actions
from archlint.source_code.tracing.terms import NOTHING, SELF, Term
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_verb, is_named


class Crossings:
    def __init__(self, check: DuplicateCheck, pair: TracePair) -> None:
        self._check = check
        self._pair = pair
        self._base = pair.base
        self._head = pair.head
        self._keys = {key.spelling for key in looked_up_keys([query.term for query in check.queries])}
        self._work = [step for step in check.guarded_effects if step not in check.markers]
        self._given = {term.spelling for step in self._work for term in terms_in(step.term.arguments)}
        self._protected = possible_results(check.writes[0], pair.base, check.tests)
        kept = {step.term.spelling for step in (*pair.head.steps, *pair.head.elided)}
        self._actions = [step for step in self._work if not self._may_be_field(step, pair.base)]
        gone = (step for step in self._work if not pair.successor(step) and step.term.spelling not in kept)
        self.gone = [step for step in gone if not self._is_field(step, pair.base)]
        """The guarded calls that the head's trace no longer has."""

    def moved(self) -> Iterator[Term]:
        """Yield the head's calls that have left the check's protection, or that no longer prepare its lookup."""
        old_calls = (*self._base.steps, *self._base.elided)
        predecessors = {self._pair.successor(old): old for old in old_calls}
        twins: dict[int, list[Step]] = {}
        for old in old_calls:
            twins.setdefault(old.term.spelling, []).append(old)
        for new in effects_in(self._head):
            # Equal calls in two branches can't be told apart.
            originals = twins.get(new.term.spelling) or ([predecessors[new]] if new in predecessors else [])
            if originals:
                is_moved = self._is_exposed(new, originals) or self._no_longer_prepares(new, originals)
            else:
                is_moved = not self._is_behind_check(new) and self._may_do_guarded_work(new)
            if is_moved and not self._is_field(new, self._head) and not self._is_newly_logged(new):
                yield new.term

    def _rows(self, steps: Iterable[Step], trace: CodeTrace) -> set[int]:
        return {row for step in steps for row in possible_results(step, trace, self._check.tests)}

    def _is_behind_check(self, new: Step) -> bool:
        return self._rows([new], self._head) <= self._protected and not self._overtaken_queries(new)

    def _overtaken_queries(self, new: Step) -> list[Step]:
        """Return the base's queries that come after a call in the head, such as an insert in the same `try`."""
        successors = ((query, self._pair.successor(query)) for query in self._check.queries)
        return [query for query, later in successors if later and later is not new and new.order <= later.order]

    def _is_exposed(self, new: Step, originals: Sequence[Step]) -> bool:
        """Return whether a call now runs for a result of the check that used to prevent it, or before its lookup."""
        if not self._rows([new], self._head) <= self._rows(originals, self._base) | self._protected:
            return True
        if not all(old in self._check.guarded_effects for old in originals):
            return False
        return any(query.order < originals[0].order for query in self._overtaken_queries(new))

    def _no_longer_prepares(self, new: Step, originals: Sequence[Step]) -> bool:
        """Return whether a call that may lock or reload the checked record has moved below the check.

        Example: `order.refresh()` or `hold(order.id)`. Moving `mailer.welcome(address)` there is a repair.
        """
        old = originals[0]
        if len(originals) > 1 or old.order > self._check.writes[0].order or has_verb("writes", old.term.name):
            return False
        looked_up = {term.spelling for term in terms_in(self._check.lookups)}
        if old in self._check.queries or not _values_of(old.term.arguments) <= looked_up:
            return False
        if old not in self._check.guarded_effects and self._is_behind_check(new):
            return len(self._rows([old], self._base)) > len(self._protected)
        later = (query for query in self._check.queries if old.order <= query.order and self._pair.successor(query))
        return not set(later) <= set(self._overtaken_queries(new))

    def _may_do_guarded_work(self, new: Step) -> bool:
        """Return whether a new call may replace a guarded one, or has the client or the data of one."""
        if self.gone:
            return True
        spend(len(self._work))
        call = new.term
        if self._may_be_field(new, self._head):
            return any(old.term.name == call.name for old in self._work)
        work = [step.term for step in self._actions]
        if any(_has_same_client(old, call) for old in work):
            return True
        is_lookup = has_verb("reads", call.name) and not may_write(new) and not joins_actions(call.name)
        is_on_checked_store = any(_has_same_receiver(query.term, call) for query in self._check.queries)
        return not is_lookup and not is_on_checked_store and any(self._gets_data_of(old, call) for old in work)

    def _gets_data_of(self, old: Term, new: Term) -> bool:
        """Return whether a call gets a value that another gets, or its record. A key only counts if that is all."""
        values = _values_of(old.arguments)
        values = values - self._keys or values
        values |= {term.receiver.spelling for term in terms_in(old.arguments) if term.spelling in values}
        return not values.isdisjoint(_values_of(new.parts))

    def _is_newly_logged(self, new: Step) -> bool:
        """Return whether a new log line has what is used like a field, and all guarded calls of that name stay."""
        logs = (step.term for step in self._head.elided if is_logging(step.term))
        value = self._head.elided.get(new, NOTHING)
        if value in self._head.variables or value not in terms_in(logs) or not self._may_be_field(new, self._head):
            return False
        protected = (step for step in effects_in(self._head) if self._is_behind_check(step))
        kept = sum(step.term.name == new.term.name for step in protected)
        return kept >= sum(old.term.name == new.term.name for old in self._work)

    def _is_field(self, step: Step, trace: CodeTrace) -> bool:
        return self._may_be_field(step, trace) and is_known_field(step.term, trace)

    def _may_be_field(self, step: Step, trace: CodeTrace) -> bool:
        """Return whether a call is used like a record's field, in a language where that is a call.

        Example: `cents = order.total()`, if `cents` is then given to a guarded call other than the marker.
        """
        value = trace.elided.get(step)
        if value is None or step.is_statement or step.term.arguments:
            return False
        if "accessors" not in trace.entry.module.grammar.traits:
            return False
        if value not in trace.variables and not trace.is_tested_or_returned(value):
            return True  # it is an operand of a call that is compared itself
        *_, root = value.chain()
        is_of_record = root.kind in ("input", "item") or any(owner.kind == "call" for owner in value.chain())
        return is_of_record and value.spelling in self._given


def _has_same_receiver(old: Term, new: Term) -> bool:
    return old.receiver.kind in ("name", "member") and old.receiver.spelling == new.receiver.spelling


def _has_same_client(old: Term, new: Term) -> bool:
    return old.receiver not in (NOTHING, SELF) and store_of(old) == store_of(new)


def _values_of(operands: Sequence[Term]) -> set[int]:
    """Return the spellings of the data among these operands, also in literals, without contexts and connections."""
    values = looked_up_keys([Term("call", parts=[NOTHING, *operands])])
    return {value.spelling for value in values if not is_named("response", value.name)}
