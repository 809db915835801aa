"""Reads a number where it is used, and compares it with the declared one."""

from __future__ import annotations

import math
from collections.abc import Callable, Container, Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.knowledge.languages import TIME_SCALES
from archlint.source_code.readers.arguments import (
    PassedValue,
    calls_reached,
    chain_end,
    in_effect,
    merged_over,
    values_reaching,
)
from archlint.source_code.readers.matching import TracePair, paired, terms_in
from archlint.source_code.readers.number_forms import (
    ROUNDS,
    bounds_in,
    is_attribute,
    is_in_payload,
    is_known,
    is_operand,
    is_unlimited,
    names_of,
    part_bounded,
    running_races,
    wrappers_with,
)
from archlint.source_code.readers.outcomes import EditOutcome, Happening, Standing, worst_of
from archlint.source_code.readers.quantities import CodeQuantity, alternatives_of, quantity_of
from archlint.source_code.tracing.calls import is_sending
from archlint.source_code.tracing.terms import CodeLine, Term
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_word, is_named, plain, time_units, words_in


class NumberReader(Struct, frozen=True):
    """Looks for a number that is `declared`, in seconds if it `is_duration`. `signs` are parts of its typical names.

    With `counts_first_attempt`, 3 retries in code are 4. With `may_differ`, the only number with such a name on the
    cited lines is read even if it has another value.
    """

    declared: float
    is_duration: bool
    signs: tuple[str, ...]
    counts_first_attempt: bool = False
    may_differ: bool = False

    def __call__(self, trace: CodeTrace, cited: Container[CodeLine] | None) -> list[NumberReading]:
        """Return the readings of the number on the `cited` lines, or anywhere in the trace if that is None."""
        readings = self._read(trace, cited, needs_sign=True, needs_value=True)
        if not readings and self.may_differ:
            readings = self._read_by_name_alone(trace, cited)
        if not readings and cited is not None:
            readings = self._read_by_value_alone(trace, cited)
        return readings

    def _read_by_name_alone(self, trace: CodeTrace, cited: Container[CodeLine] | None) -> list[NumberReading]:
        """Return the readings of the numbers with a typical name, if they are all equal.

        Example: the 10 of `post(url, timeout=10)`, although a timeout of 5 seconds is declared.
        """
        readings = self._read(trace, cited, needs_sign=True, needs_value=False)
        numbers = {reading.number for reading in readings}
        return readings if len(numbers) == 1 else []

    def _read_by_value_alone(self, trace: CodeTrace, cited: Container[CodeLine]) -> list[NumberReading]:
        """Return the readings of the declared number under any name, if they all come from the same literals.

        Example: the 5 of `fetch(url, 5)`, if a timeout of 5 seconds is declared.
        """
        readings = self._read(trace, cited, needs_sign=False, needs_value=True)
        literals: set[frozenset[Term]] = set()
        for reading in readings:
            literals.add(frozenset(term for term in reading.terms if term.kind == "number"))
        # Two equal numbers on a line, neither with a typical name, can't be told apart.
        return readings if len(literals) == 1 else []

    def _read(
        self, trace: CodeTrace, cited: Container[CodeLine] | None, *, needs_sign: bool, needs_value: bool
    ) -> list[NumberReading]:
        """Return the cited numbers that are in effect. They may need a typical name, the declared value, or both."""

        def is_wanted(passed: PassedValue) -> bool:
            if needs_sign and not self.has_sign(passed, trace):
                return False
            if not _is_cited_number(passed, trace, cited):
                return False
            return not needs_value or self.conversion(passed, trace) is not None

        readings: list[NumberReading] = []
        for step, values in self._steps_given(is_wanted, trace):
            readings += (NumberReading(self, trace, step, passed) for passed in _last_of_each_name(values))
        return [reading for reading in readings if reading.is_in_effect]

    def _steps_given(
        self, is_wanted: Callable[[PassedValue], bool], trace: CodeTrace
    ) -> list[tuple[Step, list[PassedValue]]]:
        """Return the steps that get wanted values, with those values: bounds, or else a wrapper, or else calls."""
        bounds = [(step, [passed]) for step, passed in bounds_in(trace) if is_wanted(passed)]
        # A count of attempts belongs to its decorator or wrapper, whichever calls are inside.
        wrappers = [] if self.is_duration else wrappers_with(is_wanted, trace)
        return bounds or wrappers or calls_reached(trace, is_wanted)

    def has_sign(self, passed: PassedValue, trace: CodeTrace) -> bool:
        names = [*passed.labels[-2:], *(name for name, _ in trace.variables.get(passed.value, ()))]
        if "timeout" in self.signs and is_named("takes a timeout", passed.name):
            return True
        is_time = any(has_word("waiting", name) for name in names)
        if is_time and not self.is_duration:  # `retry_delay` is no count of retries
            return False
        return any(plain(sign) in plain(name) for sign in self.signs for name in names)

    def typical_conversion(self, passed: PassedValue, trace: CodeTrace) -> tuple[float, int]:
        """Return the factor and offset that a setting's name and language suggest for a bare number."""
        if not self.is_duration:
            return 1, int(self.counts_first_attempt and "retr" in passed.name and "attempts" not in passed.name)
        units = [time_units()[word] for word in words_in(passed.labels[-1]) if word in time_units()]
        return units[-1] if units else trace.entry.module.grammar.bare_unit, 0

    def conversion(self, passed: PassedValue, trace: CodeTrace) -> tuple[float, int] | None:
        """Return a factor and offset that give the declared number, or None if there are none."""
        quantity = quantity_of(passed.value)
        if quantity is None or (quantity.is_duration and not self.is_duration):
            return None
        conversions = [self.typical_conversion(passed, trace)]
        if self.is_duration and time_units().keys().isdisjoint(words_in(passed.labels[-1])):
            conversions += ((scale, 0) for scale in TIME_SCALES)
        elif self.counts_first_attempt and passed.labels != (ROUNDS,):
            conversions += ((1, 0), (1, 1))  # libraries disagree on whether the first attempt counts
        return next((found for found in conversions if math.isclose(_converted(quantity, found), self.declared)), None)


class NumberReading:
    """The number that is `passed` to a `step`."""

    why_unproven = "the call may also get another number, or read it in another unit"

    def __init__(self, reader: NumberReader, trace: CodeTrace, step: Step, passed: PassedValue) -> None:
        quantity = quantity_of(passed.value)
        assert quantity is not None
        self.trace = trace
        self.place = passed.holder.place
        self.target = step.term.place
        self.terms: Sequence[Term] = list(passed.value.walk())
        self.signs: Sequence[str] = tuple(map(plain, reader.signs)) or (passed.name,)
        self.clarity = 1
        self.is_sent = is_sending(step.term)
        self.keys: Sequence[Term] = ()
        self.compared_steps: Sequence[Step] = [step]
        self._reader = reader
        self.step = step
        self._passed = passed
        self._quantity = quantity
        self._conversion = reader.conversion(passed, trace) or reader.typical_conversion(passed, trace)
        self.number = _converted(quantity, self._conversion)

    def check(self) -> EditOutcome:
        lines = self.trace.lines_of(self.terms)
        if not math.isclose(self.number, self._reader.declared):
            numbers = self._reader.declared, self.number
            labels = names_of(self._passed, self.trace)
            return EditOutcome(Standing.BROKEN, Happening.OTHER_NUMBER, self.place, lines, (), numbers, labels=labels)
        is_sole = all(quantity_of(value) == self._quantity for value in self._values_in_base())
        has_other_unit = self._conversion != self._reader.typical_conversion(self._passed, self.trace)
        is_certain = is_sole and not self._passed.overrides and not (has_other_unit and self._passed.name == "timeout")
        return EditOutcome(Standing.HOLDS if is_certain else Standing.UNKNOWN, None, self.place, lines)

    @property
    def is_in_effect(self) -> bool:
        """Return whether the step can get this number, and not only one that overrides it."""
        return self._passed.value in self._values_in_base()

    def _at_same_position(self, namesakes: list[PassedValue]) -> list[PassedValue]:
        """Return the positional arguments that stand where this one does, or else all."""
        mine = self._passed
        return [passed for passed in namesakes if mine.is_positional and passed.position == mine.position] or namesakes

    def _values_in_base(self) -> list[Term]:
        rivals = self._rivals(self.step, self.trace) or [self._passed]
        namesakes = [passed for passed in rivals if passed.name == self._passed.name]
        return [
            value for _, value in in_effect(self._at_same_position(namesakes) or [self._passed], self.step, self.trace)
        ]

    def _rivals(self, step: Step, trace: CodeTrace) -> list[PassedValue]:
        """Return the values on a step that may set the same thing as this one."""
        rivals = [passed for passed in values_reaching(step, trace) if self._is_rival(passed, step, trace)]
        if not self.is_sent:
            rivals = self._without_siblings(rivals)
        return _without_wrapping_values(rivals, step, trace)

    def _is_rival(self, passed: PassedValue, step: Step, trace: CodeTrace) -> bool:
        """Return whether a value is named like this one, and has the same role.

        Example: `timeout=5` has no rival in `connect_timeout=2`, or in `json={"timeout": 9}`.
        """
        mine = self._passed
        if not self._has_similar_name(passed, step, trace):
            return False
        if part_bounded(passed) != part_bounded(mine) or is_operand(passed, trace):
            return False
        return is_in_payload(passed) == is_in_payload(mine)

    def _has_similar_name(self, passed: PassedValue, step: Step, trace: CodeTrace) -> bool:
        """Return whether a value has this one's name or a typical one, or is the result, whose name doesn't matter."""
        mine = self._passed
        # An item is named after its position, which says nothing about an item of another list.
        is_in_other_list = passed.name.isdigit() and passed.labels != mine.labels
        is_namesake = passed.name == mine.name and not is_in_other_list
        is_result = step.term is trace.result and len(passed.labels) == len(mine.labels) == 1
        return is_namesake or is_result or self._reader.has_sign(passed, trace)

    def _without_siblings(self, rivals: list[PassedValue]) -> list[PassedValue]:
        """Return the rivals at this one's path in a mapping, or else those at a path that the base doesn't have.

        A mapping of settings may have a `timeout` for each of several clients.
        Example: `{"mail": {"timeout": 5}, "search": {"timeout": 2}}`.
        """
        path = self._passed.labels
        old_paths = {passed.labels for passed in values_reaching(self.step, self.trace)}
        at_same_path = [passed for passed in rivals if passed.labels == path]
        if at_same_path:
            return at_same_path
        return [passed for passed in rivals if passed.labels not in old_paths]

    def compare(self, head: CodeTrace) -> EditOutcome:
        if any(step is self.step and bound.labels == self._passed.labels for step, bound in bounds_in(self.trace)):
            return self._compare_bound(head)
        pair = paired(self.trace, head)
        step = pair.replacement(self.step, lambda new: bool(self._rivals(new, head)))
        if step is None:  # a wrapper is gone, but what it limited may remain
            inner = (other for other in self.trace.steps if self._wraps(other))
            step = next(filter(None, map(pair.successor, inner)), None)
        if step is None:
            return EditOutcome(Standing.UNKNOWN, Happening.CALL_GONE, terms=[new.term for new in pair.added])
        return pair.compare_calls(self.step, step, lambda new: self._compare_step(new, pair))

    def _wraps(self, other: Step) -> bool:
        """Return whether this number's step is a wrapper around another, as in `wait_for(fetch(url), 5)`."""
        wrapper = self.step.term
        is_given = is_named("takes a timeout", wrapper.name) and other.term in wrapper.arguments[:1]
        return (is_given and not quantity_of(other.term)) or wrapper in other.term.scopes

    def _compare_bound(self, head: CodeTrace) -> EditOutcome:
        old = [step for step, passed in bounds_in(self.trace) if passed.labels == self._passed.labels]
        new = [passed for _, passed in bounds_in(head) if passed.labels == self._passed.labels]
        if len(old) != len(new):
            return EditOutcome(Standing.UNKNOWN, Happening.NUMBER_MOVED)
        passed = new[old.index(self.step)]
        return self._compare_value(passed.value, passed, head)

    def _compare_step(self, step: Step, pair: TracePair) -> EditOutcome:
        head = pair.head
        if not self._rivals(step, head):
            step = chain_end(step, head)
        other_names = {passed.name for passed in self._rivals(self.step, self.trace)} - {self._passed.name}
        rivals = self._rivals(step, head)
        rivals = [passed for passed in rivals if passed.name not in other_names] or rivals
        if not self.is_sent and running_races(self.trace) != running_races(head):
            return EditOutcome(Standing.UNKNOWN, Happening.NUMBER_MOVED, step.term.place, [step.term.place])
        if not self.is_sent and (override := next(self._new_overrides(step, pair), None)):
            return EditOutcome(Standing.UNKNOWN, Happening.OVERRIDDEN, step.term.place, [override.holder.place])
        if not rivals:
            return self._without_number(step, pair)
        names = list(dict.fromkeys(passed.name for passed in rivals))
        if self._passed.name in names and not self._reader.is_duration:
            names = [self._passed.name]  # another count is a further layer, and overrides nothing
        outcomes = [self._compare_namesakes([new for new in rivals if new.name == name], step, head) for name in names]
        worst = worst_of(outcomes)
        # It isn't known which of two different settings wins.
        is_split = any(outcome.standing is not worst.standing for outcome in outcomes)
        if is_split or (worst.standing is Standing.BROKEN and self._has_new_setter(pair)):
            return replace(worst, standing=Standing.UNKNOWN, happening=Happening.NUMBER_MOVED)
        return worst

    def _new_overrides(self, step: Step, pair: TracePair) -> Iterator[PassedValue]:
        """Yield each other number that a new, later statement gives a setting with this one's name.

        Example: the 60 of a new `client.timeout = 60` after `client = Client(timeout=5)`.
        """
        for added in pair.added:
            if added.order <= step.order or is_sending(added.term):
                continue
            for passed in values_reaching(added, pair.head):
                is_namesake = passed.name.endswith(self._passed.name)
                is_on_other_line = passed.holder.place != step.term.place
                if is_namesake and is_on_other_line and quantity_of(passed.value) not in (None, self._quantity):
                    yield passed

    def _has_new_setter(self, pair: TracePair) -> bool:
        """Return whether the head passes this number to a new statement, such as `socket.settimeout(5)`."""
        calls = (
            step.term for step in pair.added if step.is_statement and not has_word("partial timeout", step.term.name)
        )
        setters = (call for call in calls if any(sign in plain(call.name) for sign in self.signs))
        return any(quantity_of(argument) == self._quantity for call in setters for argument in call.arguments)

    def _without_number(self, step: Step, pair: TracePair) -> EditOutcome:
        old_names = {passed.name for passed in values_reaching(self.step, self.trace)}
        waiting = (new for new in pair.added if step.term in new.term.walk())  # as `future.get(5, SECONDS)` is
        for passed in (passed for new in (step, *waiting) for passed in values_reaching(new, pair.head)):
            is_elsewhere = is_in_payload(passed) or part_bounded(passed) or is_operand(passed, pair.head)
            is_new = passed.name not in old_names or passed.name == self._passed.name
            if is_new and not is_elsewhere and quantity_of(passed.value) == self._quantity:
                return EditOutcome(Standing.UNKNOWN, Happening.NUMBER_MOVED, passed.holder.place, [passed.holder.place])
        return pair.without_value(step, self.signs, Happening.NO_NUMBER)

    def _compare_namesakes(self, namesakes: list[PassedValue], step: Step, head: CodeTrace) -> EditOutcome:
        mine = self._passed
        namesakes = self._at_same_position(namesakes)
        values = [value for _, value in in_effect(namesakes, step, head)]
        others = {value.spelling for value in self._values_in_base() if value.spelling != mine.value.spelling}
        values = [value for value in values if value.spelling not in others] or [namesakes[0].value]
        if is_attribute(mine, self.trace):  # it may not override a new argument of the constructor
            old = {passed.value.spelling for passed in self._rivals(self.step, self.trace)}
            for new in namesakes:
                if new.value.spelling not in old and new.value not in values:
                    return EditOutcome(
                        Standing.UNKNOWN, Happening.OVERRIDDEN, namesakes[-1].holder.place, [new.holder.place]
                    )
        passed_with = {passed.value: passed for passed in namesakes}
        outcomes = [self._compare_value(value, passed_with.get(value, namesakes[-1]), head) for value in values]
        effective = [new for new in namesakes if new.value in values]
        doubt = merged_over([mine, *self._rivals(self.step, self.trace)], effective, namesakes[-1].holder.place)
        return worst_of([*outcomes, doubt] if doubt else outcomes)

    def _compare_value(self, value: Term, passed: PassedValue, head: CodeTrace, depth: int = 4) -> EditOutcome:
        terms = list(terms_in([value]))
        lines = [passed.holder.place, *head.lines_of(terms)]
        holding = EditOutcome(Standing.HOLDS, None, passed.holder.place, lines, terms, labels=names_of(passed, head))
        quantity = quantity_of(value)
        if is_unlimited(value) or (quantity and quantity.value <= 0 < self.number and "timeout" in self._reader.signs):
            return replace(holding, standing=Standing.BROKEN, happening=Happening.NO_NUMBER)
        if quantity is None and depth and (alternatives := alternatives_of(value)):
            return worst_of([self._compare_value(part, passed, head, depth - 1) for part in alternatives])
        if quantity is None:
            return replace(holding, standing=Standing.UNKNOWN, happening=Happening.NUMBER_UNKNOWN)
        has_unit = not time_units().keys().isdisjoint(words_in(passed.labels[-1]) + words_in(self._passed.labels[-1]))
        is_same_setting = passed.name == self._passed.name or (passed.holder is head.result and not has_unit)
        number = _converted(
            quantity, self._conversion if is_same_setting else self._reader.typical_conversion(passed, head)
        )
        if not math.isclose(number, self.number) and not math.isclose(number, self._reader.declared):
            numbers = self.number, number
            return replace(holding, standing=Standing.BROKEN, happening=Happening.OTHER_NUMBER, numbers=numbers)
        if quantity.is_default and self._overrides(terms) - self._overrides(self.terms):
            return replace(holding, standing=Standing.UNKNOWN, happening=Happening.NUMBER_UNKNOWN)
        if self._may_be_ignored(passed, head):
            return replace(holding, standing=Standing.UNKNOWN, happening=Happening.NUMBER_MOVED)
        return holding

    @staticmethod
    def _overrides(terms: Sequence[Term]) -> set[str]:
        """Return the names of the variables and settings that may replace a default."""
        return {term.name for term in terms if term.kind in ("text", "member") and not quantity_of(term)}

    def _may_be_ignored(self, passed: PassedValue, head: CodeTrace) -> bool:
        """Return whether the number is now an option or an attribute that the library may not read."""
        mine = self._passed
        if passed.detours - mine.detours:
            return True
        if passed.is_positional or passed.holder is head.result:
            return False
        was_other_option = mine.is_positional and len(mine.labels) > 1 and passed.labels[-1] not in mine.labels[:-1]
        if passed.name != mine.name or was_other_option:
            return True
        # A constructor may use its argument at once, as one that opens a socket does.
        was_argument = any(mine.holder in step.term.arguments for step in self.trace.steps)
        return was_argument and is_attribute(passed, head)


def _is_cited_number(passed: PassedValue, trace: CodeTrace, cited: Container[CodeLine] | None) -> bool:
    """Return whether a value is a whole quantity that a cited line computes, names or uses. None cites all lines."""
    if quantity_of(passed.value) is None or is_operand(passed, trace):
        return False
    lines = trace.lines_of([passed.holder, *passed.value.walk()])
    lines += trace.uses.get(passed.value, ())
    return cited is None or any(line in cited for line in lines)


def _last_of_each_name(values: Sequence[PassedValue]) -> list[PassedValue]:
    """Return the last value of each name. One such as `connect_timeout` only counts if none limits the whole call."""
    whole = [passed for passed in values if not part_bounded(passed)]
    by_name = {passed.name: passed for passed in whole or values}
    return list(by_name.values())


def _without_wrapping_values(rivals: Sequence[PassedValue], step: Step, trace: CodeTrace) -> list[PassedValue]:
    """Return the rivals without the unknown values that only wrap a known one, or stand beside it.

    Of `timeout=Timeout(5)` it keeps the 5, and of `WithTimeout(ctx, 5)` too.
    """
    partial = filter(part_bounded, values_reaching(step, trace))
    holders = {passed.holder for passed in (*rivals, *partial) if is_known(passed.value)}
    kept: list[PassedValue] = []
    for passed in rivals:
        is_beside_known = passed.holder in holders
        wraps_known = not holders.isdisjoint((*passed.value.chain(), *passed.value.parts))
        if is_known(passed.value) or not (is_beside_known or wraps_known):
            kept.append(passed)
    return kept


def _converted(quantity: CodeQuantity, conversion: tuple[float, int]) -> float:
    factor, offset = conversion
    return quantity.value if quantity.is_duration else quantity.value * factor + offset
