"""Pairs the steps of two revisions' traces, and finds the unknown code that the second adds."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence, Set
from functools import cached_property
from itertools import islice, product

from msgspec.structs import replace

from archlint.source_code.budget import spend, trace_cache
from archlint.source_code.readers.outcomes import EditOutcome, Happening, Standing, worst_of
from archlint.source_code.readers.quantities import quantity_of
from archlint.source_code.tracing.calls import is_computing, is_sending
from archlint.source_code.tracing.terms import CALLS, LITERALS, NOTHING, SELF, Term
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_verb, has_word, is_named, plain

_MAX_COMPARED_TERMS = 80
_MAX_NAMESAKES = 60
_UNRESOLVED_KINDS = ("name", "input", "member", "call", "new")


class TracePair:
    def __init__(self, base: CodeTrace, head: CodeTrace) -> None:
        self.base = base
        self.head = head
        self._successors: dict[Step, Step] = {}
        self._copies: dict[Step, list[Step]] = {}
        self.added: list[Step] = []
        """The steps of the head that succeed none of the base."""
        old_steps = _by_name(base)
        for name, new_steps in _by_name(head).items():
            self._pair(old_steps.get(name, []), new_steps)
        elided: dict[int, list[Step]] = {}
        for step in reversed(head.elided):
            elided.setdefault(step.term.spelling, []).append(step)
        for step in base.elided:
            if twins := elided.get(step.term.spelling):
                self._successors[step] = twins.pop()

    def _pair(self, old_steps: list[Step], new_steps: list[Step]) -> None:
        """Pair steps of one name, the most similar first."""
        pairs = list(zip(old_steps, new_steps, strict=False))
        is_same = [step.term.spelling for step in old_steps] == [step.term.spelling for step in new_steps]
        if not is_same and len(pairs) <= _MAX_NAMESAKES:
            spend(len(old_steps) * len(new_steps))
            pairs = sorted(product(old_steps, new_steps), key=lambda pair: -_similarity(*pair))
        unpaired = dict.fromkeys(new_steps)
        for old, new in pairs:
            if old not in self._successors and new in unpaired:
                self._successors[old] = new
                del unpaired[new]
        for new in unpaired:
            self.added.append(new)
            original = next((old for old, other in pairs if other is new), None)
            if original and original.owner.spelling == new.owner.spelling:
                self._copies.setdefault(original, []).append(new)

    def successor(self, step: Step) -> Step | None:
        return self._successors.get(step)

    def replacement(self, step: Step, fits: Callable[[Step], bool]) -> Step | None:
        """Return a step's successor, or else a new step that `fits`, or another request of the same client."""
        if step in self._successors:
            return self._successors[step]
        requests = [new for new in self.added if is_sending(new.term)]
        fitting = filter(fits, requests if is_sending(step.term) else self.added)
        same_client = (
            new for new in requests if new.owner is not NOTHING and new.owner.spelling == step.owner.spelling
        )
        return next(fitting, None) or next(same_client, None)

    def copies(self, step: Step) -> list[Step]:
        """Return the further calls of the same method that the head adds."""
        return self._copies.get(step, [])

    def compare_calls(self, old: Step, new: Step, compare: Callable[[Step], EditOutcome]) -> EditOutcome:
        """Return the worst outcome of a call's successor and of its copies."""
        outcomes = [replace(compare(new), target=new.term.place)]
        if helpers := self._new_helpers_on(new):
            lines = [helper.place for helper in helpers]
            outcomes.append(
                replace(
                    outcomes[0], standing=Standing.UNKNOWN, happening=Happening.OVERRIDDEN, lines=lines, terms=helpers
                )
            )
        for copy in self.copies(old):
            outcome = compare(copy)
            if outcome.standing is not Standing.HOLDS and not self.is_same_call(old, copy):
                outcome = EditOutcome(Standing.UNKNOWN, Happening.NEW_CALL, outcomes[0].place, [copy.term.place])
            outcomes.append(outcome)
        return worst_of(outcomes)

    def _new_helpers_on(self, call: Step) -> list[Term]:
        """Return the new, unknown functions that get a call's request or options before it, and may change them.

        Example: `adjust(headers)` between `headers = {...}` and `post(url, headers=headers)`.
        """
        carriers = call.term.walk(self._carriers_in)
        objects = {
            term for term in carriers if term.kind == "collection" or (term.kind in CALLS and term in self.head.changes)
        }
        steps = (step for step in self.added if step.is_statement and step.order < call.order)
        helpers = (
            step.term
            for step in steps
            if (step.owner in (NOTHING, SELF) or _may_merge(step, objects)) and not has_verb("reads", step.term.name)
        )
        return [helper for helper in helpers if not objects.isdisjoint(helper.arguments)]

    def is_same_call(self, old: Step, copy: Step) -> bool:
        """Return whether a copy sends what the old call did, so that it is another path of that call."""
        return bool(copy.term.arguments) and _names_in(copy.term) <= _names_in(old.term)

    def new_helpers(self) -> list[Term]:
        """Return the added calls of unknown code that may do anything: plain functions, and calls for their effect."""
        return [step.term for step in self.added if _may_do_anything(step) and self._has_new_name(step.term)]

    def without_value(self, step: Step, signs: Sequence[str], happening: Happening) -> EditOutcome:
        """Return the outcome for a call that has lost a value, which is certain unless new code may provide it."""
        # These are the terms that may bring a value to the call. The walk starts with the call itself.
        carriers = list(step.term.walk(self._carriers_in))[1:]
        new = [term for term in carriers if term.kind in _UNRESOLVED_KINDS and self._has_new_name(term)]
        harmless = _harmless_terms(carriers)
        doubts = [term for term in new if term not in harmless and _may_be_options(term)]
        doubts += self._new_helpers_affecting(step, carriers)
        doubts += self._new_setters(signs, carriers)
        if doubts:
            return EditOutcome(Standing.UNKNOWN, Happening.UNRESOLVED, None, [step.term.place], [*doubts, *new])
        return EditOutcome(Standing.BROKEN, happening, None, [step.term.place], new)

    def _new_helpers_affecting(self, call: Step, carriers: Sequence[Term]) -> Iterator[Term]:
        """Yield the new helpers that wrap a call, or that get one of its objects in another statement.

        Examples: `with limits():` around the call, and `configure(request)` before `client.send(request)`.
        """
        objects = {term.identity for term in carriers if term.kind not in LITERALS}
        wrappers = {scope.place for scope in call.term.scopes}
        for helper in self.new_helpers():
            is_given_request = any(argument.identity in objects for argument in helper.arguments)
            is_part_of_call = helper is call.term or helper in carriers
            if helper.place in wrappers or (is_given_request and not is_part_of_call):
                yield helper

    def _new_setters(self, signs: Sequence[str], carriers: Sequence[Term]) -> Iterator[Term]:
        """Yield the added steps outside a call that are named like its value, such as a global default.

        Example: `socket.setdefaulttimeout(5)`, for the sign "timeout".
        """
        for step in self.added:
            term = step.term
            if term is self.head.result or term in carriers:
                continue
            has_sign = any(sign in plain(term.label) for sign in signs)
            if has_sign and not has_word("partial timeout", term.label):
                yield term

    def _has_new_name(self, term: Term) -> bool:
        return plain(term.name) not in self._base_names

    def _carriers_in(self, term: Term) -> Iterator[Term]:
        if term.kind == "pair":
            yield from term.parts[1:] if has_word("options", term.label) else ()
        elif term.kind != "template" and not (term.arguments and term.arguments[0].name.count("-")):
            yield from term.parts
        elif term.kind in CALLS:  # it sets a header, whose value carries nothing else
            yield term.receiver
        yield from (step.term for step in self.head.changes.get(term.identity, ()) if step.term.kind == "pair")

    @cached_property
    def _base_names(self) -> set[str]:
        return {plain(term.name) for term in all_terms(self.base)}


def _may_merge(step: Step, objects: Set[Term]) -> bool:
    """Return whether a module's function gets one of the objects and then more, like `tools.blend(options, extra)`."""
    arguments = step.term.arguments
    return step.owner.kind == "name" and len(arguments) > 1 and arguments[0] in objects and not is_sending(step.term)


def _may_do_anything(step: Step) -> bool:
    """Return whether a step calls a plain function or an own method, or ignores its result, and isn't a computation.

    Examples: `options = configure(client)` and `client.configure(options)`, but not `digest = sha256(body)`.
    """
    if step.term.kind != "call" or is_computing(step.term):
        return False
    return step.owner in (NOTHING, SELF) or step.is_statement


def _harmless_terms(carriers: Sequence[Term]) -> set[Term]:
    """Return the terms that can't hide a value: those of empty options, and of known numbers.

    Examples: `context.Background()` and `Duration.ofSeconds(5)`.
    """
    harmless: set[Term] = set()
    for term in carriers:
        if is_named("empty option", term.name):
            harmless.update(term.chain())
        if quantity_of(term):
            harmless.update(term.walk())
    return harmless


def _may_be_options(term: Term) -> bool:
    """Return whether a new term may be a client or its options, rather than a step of a builder or a record's field.

    Examples: `defaults` and `config.options`, but not `order.total`.
    """
    if term.kind == "new":
        return has_word("middleware", term.name)
    return term.receiver in (NOTHING, SELF) or has_word("options", term.name) or has_word("middleware", term.name)


@trace_cache(64)
def paired(base: CodeTrace, head: CodeTrace) -> TracePair:
    return TracePair(base, head)


def all_terms(trace: CodeTrace) -> Iterator[Term]:
    return terms_in([*(step.term for step in trace.steps), *trace.tests])


def terms_in(terms: Iterable[Term]) -> Iterator[Term]:
    return islice(Term("collection", parts=terms).walk(), 1, None)


def overlap_of(first: Set[object], second: Set[object]) -> float:
    """Return the share of their members that two sets have in common."""
    return len(first & second) / (len(first | second) or 1)


def _by_name(trace: CodeTrace) -> dict[str, list[Step]]:
    steps: dict[str, list[Step]] = {}
    for step in trace.steps:
        name = f"{step.term.kind} {plain(step.term.label)}"
        steps.setdefault("" if step.term is trace.result else name, []).append(step)
    return steps


def _similarity(old: Step, new: Step) -> float:
    return (old.owner.name == new.owner.name) + overlap_of(_names_in(old.term), _names_in(new.term))


@trace_cache(1024)
def _names_in(term: Term) -> frozenset[str]:
    return frozenset(inner.name for inner in islice(term.walk(), _MAX_COMPARED_TERMS))
