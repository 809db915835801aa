"""Finds the named values that reach a call: through its arguments, its client, a builder or a wrapper around it."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import pairwise, takewhile

from msgspec import Struct
from msgspec.structs import replace

from archlint.source_code.budget import TRACE_STEPS, limited_to, spend, trace_cache
from archlint.source_code.readers.outcomes import EditOutcome, Happening, Standing
from archlint.source_code.tracing.calls import is_building, is_computing, is_sending
from archlint.source_code.tracing.conditions import ALWAYS, NEVER, Condition
from archlint.source_code.tracing.memory import changed_objects
from archlint.source_code.tracing.simplifying import template
from archlint.source_code.tracing.spreads import entries_in, merge_of, merged_by
from archlint.source_code.tracing.terms import CALLS, NOTHING, NULL, SELF, SETUP, CodeLine, Term
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_verb, has_word, is_named, plain, time_units, words_in

_COPIES_PER_STEP = 8
_REQUEST_KEYS = frozenset({"url", "method", "headers", "json"})
_HEADER_LINE = re.compile(r"(\w+(?:-\w+)+): ?(.*)")


class PassedValue(Struct, frozen=True):
    """A `value` that `holder` sets if `condition` is true. `labels` are its name and those of the mappings around it.

    A positional argument is named after its callee. `detours` name the unknown code that it has passed through.
    `overrides` are the mappings that are merged over it, and that can't be evaluated.
    """

    labels: tuple[str, ...]
    value: Term
    holder: Term
    condition: Condition = ALWAYS
    is_positional: bool = False
    detours: frozenset[str] = frozenset()
    overrides: tuple[Term, ...] = ()

    @property
    def position(self) -> int:
        return self.holder.parts.index(self.value) if self.value in self.holder.parts else 0

    @property
    def name(self) -> str:
        """Return its plain name, in which `setTimeout` equals `timeout`."""
        words = words_in(self.labels[-1])
        return "".join(words[1:] if len(words) > 1 and words[0] in ("set", "with") else words)


@trace_cache(4096)
def values_reaching(step: Step, trace: CodeTrace) -> list[PassedValue]:
    """Return the values that reach a step. A later one overrides an earlier one of the same name."""
    search = _Search(step, trace)
    wrappers = filter(_applies_inside, step.term.scopes)
    with limited_to(TRACE_STEPS):  # choices can double the values on each line
        values = [passed for term in (*wrappers, step.term) for passed in search.values_in(term, True)]
    return [passed for passed in values if not trace.conditions.implies(step.condition, -passed.condition)]


def _applies_inside(scope: Term) -> bool:
    """Return whether a wrapper's values apply to all calls in it. Those of `with Client(...)` only apply to its own."""
    if scope.kind not in CALLS:
        return False
    if "timeout" in words_in(scope.name) or any(argument.kind == "function" for argument in scope.arguments):
        return True
    return not is_building(scope) and not is_sending(scope)


def calls_reached(trace: CodeTrace, is_wanted: Callable[[PassedValue], bool]) -> list[tuple[Step, list[PassedValue]]]:
    """Return the steps that the wanted values are meant for, each with those values.

    These are the first calls that send something. Failing that, they are other calls, the result, or any other step.
    """
    verdicts: dict[object, bool] = {}

    def is_chosen(passed: PassedValue) -> bool:
        key = passed.holder, passed.value, passed.labels
        if key not in verdicts:
            verdicts[key] = is_wanted(passed)
        return verdicts[key]

    ranks: tuple[Callable[[Term], bool], ...] = (
        is_sending,
        lambda term: _may_send(term) and term.receiver.name not in ("", *trace.entry.module.imports),
        _may_send,
        lambda term: term.kind == "call" and bool(term.arguments) and not _is_setter(term) and not is_computing(term),
        lambda term: term is trace.result,
        lambda term: True,
    )
    for has_rank in ranks:
        reached: dict[Term, tuple[Step, list[PassedValue]]] = {}
        for step in trace.steps:
            values = list(filter(is_chosen, values_reaching(step, trace))) if has_rank(step.term) else []
            if values and reached.keys().isdisjoint(step.term.walk()):
                reached[step.term] = step, values
        if reached:
            return list(reached.values())
    return []


def in_effect(values: Sequence[PassedValue], step: Step, trace: CodeTrace) -> list[tuple[Condition, Term]]:
    """Return what a step gets from values that override each other, by condition. It gets NULL where none is set."""
    both = trace.conditions.both
    remaining = step.condition
    cases = []
    for passed in reversed(values):
        cases.append((both(remaining, passed.condition), passed.value))
        remaining = both(remaining, -passed.condition)
    return [(condition, value) for condition, value in (*cases, (remaining, NULL)) if condition != NEVER]


def chain_end(step: Step, trace: CodeTrace) -> Step:
    """Return the last step of the call chain that a step is in, because a fluent request is set up after its verb."""
    for later in trace.steps[step.order + 1 :]:
        is_next = later.term.receiver is step.term and step.term not in trace.variables
        is_pending = step.term in later.term.arguments and step.term not in trace.awaited
        if is_next or (is_pending and is_named("takes a timeout", later.term.name)):
            step = later
    return step


def _may_send(call: Term) -> bool:
    is_on_client = call.receiver.kind in ("name", "input") and "timeout" not in words_in(call.name)
    return (
        call.kind == "call" and not (is_building(call) or is_computing(call)) and (is_on_client or not _is_setter(call))
    )


def _is_setter(call: Term) -> bool:
    return has_verb("sets", call.name) or "timeout" in words_in(call.name)


class _Search:
    def __init__(self, step: Step, trace: CodeTrace) -> None:
        self._step = step
        self._trace = trace
        self._found: dict[tuple[Term, bool], list[PassedValue]] = {}

    def values_in(self, term: Term, is_receiver: bool = False) -> list[PassedValue]:
        if (term, is_receiver) not in self._found:
            self._found[term, is_receiver] = []  # an object may be stored in itself
            values = list(dict.fromkeys(self._initial_values(term, is_receiver)))
            if values and term is not self._step.term and _is_detour(term):
                values = [replace(passed, detours=passed.detours | {plain(term.name)}) for passed in values]
            for change in self._trace.changes.get(term.identity, ()):
                if change.order < self._step.order or SETUP in change.term.scopes:
                    values = self._after(change, term, values)
            spend(1 + len(values))
            self._found[term, is_receiver] = values
        return self._found[term, is_receiver]

    def _initial_values(self, term: Term, is_receiver: bool) -> Iterator[PassedValue]:
        if is_named("drops options", term.name):
            return
        if term.kind in CALLS:
            if is_receiver or not is_sending(term) or has_verb("builds", term.receiver.name):
                # What built a request is part of it, unlike what fetched its data.
                inherited = self.values_in(term.receiver, is_receiver or is_building(term))
                spreads = [argument for argument in term.arguments if argument.kind == "spread"]
                yield from self._under(inherited, [*spreads, *_request_options(term)], is_deep=True)
                yield from self._set_by(term) if is_receiver else self._through_unknown_call(term)
        elif term.kind == "pair":
            yield from self._set_by(term)
        elif term.kind == "member":
            if is_receiver or _passes_options(term):
                yield from self.values_in(term.receiver, is_receiver)
        elif term.kind == "choice":
            for sign, part in zip((1, -1), term.parts, strict=True):
                yield from self._nested(self.values_in(part, is_receiver), (), sign * term.condition)
        elif term.kind == "template":
            if term.parts[0].kind == "text" and (header := _HEADER_LINE.fullmatch(term.parts[0].name)):
                yield PassedValue((header[1],), template([Term("text", header[2]), *term.parts[1:]], term.place), term)
        else:
            for position, part in enumerate(term.parts[term.kind == "callback" :]):
                if term.kind == "collection" and part.kind not in ("pair", "spread"):
                    yield PassedValue((str(position),), part, term, is_positional=True)
                yield from self._values_of_item(part, term)

    def _values_of_item(self, item: Term, owner: Term) -> list[PassedValue]:
        """Return the values in an entry or an argument, as the spreads after it leave them."""
        values = self.values_in(item)
        if not values or item.kind not in ("pair", "spread"):
            return values
        later = owner.parts[owner.parts.index(item) + 1 :]
        return self._under(values, [part for part in later if part in self._trace.overriding])

    def _through_unknown_call(self, call: Term) -> list[PassedValue]:
        """Return what a call's arguments set. It may merge them in any order, as `tools.combine(a, b)` may."""
        values = list(self._set_by(call))
        mappings = [argument for argument in call.arguments if argument.kind == "collection"]
        if call.kind != "call" or not mappings:
            return values
        others = [argument for argument in call.arguments if argument.kind != "pair" and not self.values_in(argument)]
        return self._under(values, others, is_deep=True)

    def _under(
        self,
        values: list[PassedValue],
        sources: Sequence[Term],
        labels: tuple[str, ...] = (),
        condition: Condition = ALWAYS,
        *,
        is_deep: bool = False,
    ) -> list[PassedValue]:
        """Return what is left of some values once `sources` are merged into the mapping at `labels`."""
        for source in sources if values else ():
            for when, entry in entries_in(source, self._trace, condition):
                spend(len(values) // _COPIES_PER_STEP)
                if entry.kind != "pair":
                    values = [_with_override(old, entry, labels) for old in values]
                elif not is_deep:
                    values = self._replaced(values, (*labels, entry.label), when)
        return values

    def _replaced(self, values: list[PassedValue], labels: tuple[str, ...], condition: Condition) -> list[PassedValue]:
        """Return the values, of which those in the mapping at `labels` are lost if the condition is true."""
        return [self._nested([old], (), -condition)[0] if _is_inside(old, labels) else old for old in values]

    def _set_by(self, term: Term) -> Iterator[PassedValue]:
        """Yield what a pair or the arguments of a call set."""
        if term.kind == "pair":
            yield PassedValue((term.label,), term.parts[1], term)
            yield from self._nested(self.values_in(term.parts[1]), (term.label,))
            return
        arguments = term.arguments
        if arguments and has_verb("unsets", term.name) and arguments[0].kind == "text":
            yield PassedValue((arguments[0].name,), NULL, term)
            return
        for argument, following in pairwise((*arguments, NULL)):
            if following is not NULL and _is_label(argument) and following.kind != "pair":
                yield PassedValue((argument.name,), following, term)
            elif argument.kind not in ("pair", "spread", "callback", "function", "collection") and not _is_unit(
                argument
            ):
                value = (
                    Term("operation", "*", (argument, following), argument.place) if _is_unit(following) else argument
                )
                yield PassedValue((term.name,), value, term, is_positional=True)
            yield from self._values_of_item(argument, term)

    def _after(self, change: Step, changed: Term, values: list[PassedValue]) -> list[PassedValue]:
        """Return an object's values after an assignment to it, or a call of one of its setters."""
        labels = _labels_by_object(change)[changed.identity]
        is_cleared = change.term.kind == "call" and change.term.name.lower() == "clear"
        if is_cleared or (change.term.kind == "pair" and change.term.label):
            replaced = labels if is_cleared else (*labels, change.term.label)
            values = self._replaced(values, replaced, change.condition)
        merge = merge_of(change.term)
        values = self._under(values, merged_by(change), labels, change.condition, is_deep=bool(merge and merge.is_deep))
        # In `setTimeout(() => controller.abort(), 5000)`, the controller gets the timer's values.
        chained = takewhile(lambda term: words_in(term.name)[:1] == ("with",), change.term.receiver.chain())
        sources = change.term.scopes[-1:] if change.term.name == "abort" else (*chained, change.term)
        spend(len(values) // _COPIES_PER_STEP)
        added = (passed for source in sources for passed in self._set_by(source))
        new = self._nested(added, labels, change.condition)
        return [*new, *values] if merge and merge.first_wins else [*values, *new]

    def _nested(
        self, values: Iterable[PassedValue], labels: tuple[str, ...], condition: Condition = ALWAYS
    ) -> list[PassedValue]:
        if not labels and condition == ALWAYS:
            return list(values)
        both = self._trace.conditions.both
        return [
            PassedValue(
                (*labels, *old.labels),
                old.value,
                old.holder,
                both(old.condition, condition),
                old.is_positional,
                old.detours,
                old.overrides,
            )
            for old in values
        ]


def _request_options(call: Term) -> Iterator[Term]:
    """Yield the mappings in which a request may override its client's settings, unlike in its body.

    Example: the last one of `client.post(url, {...order}, {...extra})`.
    """
    first = 2 if has_word("write method", call.name) else 1
    for position, argument in enumerate(call.arguments if is_sending(call) else ()):
        if argument.kind != "collection":
            continue
        keys = (part.label for part in argument.parts if part.kind == "pair")
        if position >= first or any(key in _REQUEST_KEYS for key in keys):
            yield argument


def _is_inside(passed: PassedValue, labels: tuple[str, ...]) -> bool:
    return passed.labels[:-1][: len(labels)] == labels


def _with_override(passed: PassedValue, source: Term, labels: tuple[str, ...]) -> PassedValue:
    if source in passed.overrides or not _is_inside(passed, labels):
        return passed
    return replace(passed, overrides=(*passed.overrides, source))


def merged_over(old: Sequence[PassedValue], new: Sequence[PassedValue], place: CodeLine) -> EditOutcome | None:
    """Return a doubt if the head merges a further mapping over a value and that can't be evaluated, or else None."""
    known = {source.spelling for passed in old for source in passed.overrides}
    sources = [source for passed in new for source in passed.overrides if source.spelling not in known]
    if not sources:
        return None
    terms = [term for source in sources for term in source.walk()]
    return EditOutcome(Standing.UNKNOWN, Happening.MERGED_OVER, place, [place, sources[0].place], terms)


@trace_cache(4096)
def _labels_by_object(change: Step) -> dict[object, tuple[str, ...]]:
    """Return the members that lead from each object that a step changes to the place of that change."""
    paths: dict[object, tuple[str, ...]] = {}
    labels: tuple[str, ...] = ()
    for owner in changed_objects(change):
        paths.setdefault(owner.identity, labels)
        labels = (owner.name, *labels) if owner.kind == "member" else labels
    return paths


def _passes_options(member: Term) -> bool:
    """Return whether a member stands for its object, as a result or a step of a builder does, and is no plain field."""
    owner = member.receiver
    is_in_builder = owner.kind == "call" and (_is_setter(owner) or is_building(owner))
    return is_in_builder or member.name == "0" or has_word("passes options", member.name)


def _is_detour(term: Term) -> bool:
    """Return whether a term may drop the values that go into it, as a filter or an unknown helper may."""
    if term.kind == "carried":  # a later attempt may use another object
        return True
    if term.kind not in ("call", "member") or _is_setter(term) or is_building(term):
        return False
    return term.receiver.kind == "collection" or term.receiver in (NOTHING, SELF)


def _is_label(argument: Term) -> bool:
    """Return whether an argument names the next one, as in `set("Idempotency-Key", key)`."""
    if argument.kind == "text":
        return re.fullmatch(r"[A-Za-z][\w-]*", argument.name) is not None
    return argument.kind in ("name", "member") and argument.name.startswith("CURLOPT_")


def _is_unit(argument: Term) -> bool:
    return argument.kind in ("name", "member") and argument.name.isupper() and plain(argument.name) in time_units()
