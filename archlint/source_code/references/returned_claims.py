"""Finds the edits of how a cited claim or lookup tells its callers about a duplicate."""

from __future__ import annotations

from collections.abc import Container, Hashable, Iterator, Sequence
from functools import cached_property

from archlint.source_code.readers.guards import read_guards
from archlint.source_code.readers.markers import is_claim, markers_of, may_write
from archlint.source_code.references.callers import edited_callers, edited_reactions, has_new_tests
from archlint.source_code.references.cited_code import ChangedReference, CitedCode
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.syntax.statements import exits_of
from archlint.source_code.tracing.conditions import ALWAYS, Condition
from archlint.source_code.tracing.terms import CALLS, Term
from archlint.source_code.tracing.trace import CodeTrace
from archlint.source_code.tracing.tracer import trace_of
from archlint.source_code.vocabulary import has_verb

_MAX_TESTS = 8
_ACCESSES = ("writes", "loads", "fetches", "looks up", "stores")
_FLAGS = ("true", "false")


class ReturnedClaim:
    """The function around a cited safeguard, whose callers may decide by its result whether they write.

    Example: `try: insert(key)`, then `return True`, and `except Duplicate: return False`.
    """

    def __init__(self, cited: CitedCode, traced: Container[object], *, is_read: bool) -> None:
        self._cited = cited
        self._traced = traced
        self._is_read = is_read
        self._lines = {(cited.home.module.path, node.line) for node in cited.nodes if node.name}

    @cached_property
    def _trace(self) -> CodeTrace:
        return trace_of(self._cited.home, self._cited.difference.before, frozenset())

    @cached_property
    def _is_check(self) -> bool:
        """Return whether it may be a check, unlike a key that a provider checks."""
        if self._cited.key is None or not self._cited.home.is_function:
            return False
        if self._cited.tests or not (self._is_read or self._cited.settings):
            return True
        calls = [step.term for step in self._trace.steps if self._is_cited(step.term)]
        is_inserting = not self._cited.settings and any(has_verb("inserts", call.name) for call in calls)
        return is_inserting or any(map(is_claim, calls)) or bool(read_guards(self._trace, self._lines))

    @cached_property
    def is_for_callers(self) -> bool:
        """Return whether it is a check that protects no write of its own function."""
        if not self._is_check:
            return False
        steps = self._trace.steps
        own = [step for step in steps if step.term.place in self._lines]
        if not any(has_verb(kind, step.term.name) for step in own for kind in _ACCESSES):
            # The cited lines only build the request that a later call sends.
            own += [step for step in steps if step not in own and self._is_cited(step.term)][:1]
        markers = markers_of([term for step in own for term in step.term.chain()], self._trace)
        later = steps[own[0].order :] if own else steps
        writes = (step for step in later if may_write(step) and has_verb("writes", step.term.name))
        return all(step in markers or step in own for step in writes)

    def _is_cited(self, term: Term) -> bool:
        if term.kind == "raises":
            return term.place in self._lines or any(self._is_cited(step.term) for step in self._trace.tried[term])
        return any(part.place in self._lines for part in term.walk())

    @cached_property
    def _tests(self) -> list[Term]:
        list(_results(self._trace))  # a returned value only becomes a test once its truth is needed
        tests = {_label_of(test): test for test in self._trace.tests if self._is_cited(test)}
        return list(tests.values())[:_MAX_TESTS]

    def edits(self) -> Iterator[ChangedReference]:
        """Yield the function if it answers differently, and each caller that treats its answer differently."""
        callers = edited_callers(self._cited)
        # A trace from a caller that is adapted to it shows whether both still agree.
        if not any(caller in self._traced and has_new_tests(caller, self._cited) for caller in callers):
            yield from self._edited_answers()
        if callers and self.is_for_callers:
            yield from edited_reactions(self._cited)

    def _edited_answers(self) -> Iterator[ChangedReference]:
        cited = self._cited
        home = cited.home
        names = {old.name for old in cited.difference.removed if old is home or home.mentions(old.name)}
        new = cited.successor(home) if names and self._is_check else None
        if new is None:
            return
        head = trace_of(new, cited.difference.after, frozenset(), self._trace.parameters)
        before = _answers(self._trace, self._tests)
        after = _answers(head, self._tests)
        if self.is_for_callers:
            is_changed = before != after or _hides_errors(self._trace, head)
        else:  # the function does the work too, so only a flag that turns into its opposite counts
            is_changed = any((row, place, not value) in after - before for row, place, value in before - after)
            is_changed = is_changed and _returns_flags(self._trace)
        if is_changed:
            yield ChangedReference(None, (new.module.path, _first_new_line(home, new)))


def _answers(trace: CodeTrace, tests: Sequence[Term]) -> set[tuple[int, Hashable, Hashable]]:
    """Return each row of the tests' truth table with each part of the result, and a value that it can have there."""
    results = list(_results(trace))
    bits = {_label_of(test): bit for bit, test in enumerate(tests)}
    columns = {number: bits[_label_of(test)] for number, test in enumerate(trace.tests) if _label_of(test) in bits}
    answers = set()
    for place, value, condition in results:
        answers |= {(row, place, value) for row in trace.conditions.possible_rows(condition, columns, len(tests))}
    return answers


def _label_of(test: Term) -> Hashable:
    """Return what identifies a test without the arguments of its calls, whose edits the readers explain."""
    terms = test.walk(lambda term: term.parts[:1] if term.kind in CALLS else term.parts)
    return tuple((term.kind, term.name) for term in terms)


def _results(trace: CodeTrace) -> Iterator[tuple[Hashable, Hashable, Condition]]:
    """Yield each part of the result with a value and its condition. Of a computed value, only its truth counts."""
    both = trace.conditions.both
    pending: list[tuple[Hashable, Term, Condition]] = [((), value, ALWAYS) for value in trace.result.parts[1:]]
    while pending:
        place, term, condition = pending.pop()
        if term.kind == "choice":
            pending.append((place, term.parts[0], both(condition, term.condition)))
            pending.append((place, term.parts[1], both(condition, -term.condition)))
        elif term.kind == "collection" and term.parts:
            labels = (part.label if part.kind == "pair" else index for index, part in enumerate(term.parts))
            pending += (((place, label), part, condition) for label, part in zip(labels, term.parts, strict=True))
        elif term.kind in ("pair", "pending"):
            pending.append((place, term.parts[-1], condition))
        elif _is_named_value(term):
            yield place, term.spelling, condition
        else:
            yield place, True, both(condition, trace.truth(term))
            yield place, False, both(condition, -trace.truth(term))


def _is_named_value(term: Term) -> bool:
    """Return whether a value is like `"duplicate"`, `Claim.TAKEN` or `Result.of(false)`."""
    is_fixed = all(part.kind not in ("input", "self", "raises") for part in term.walk())
    is_message = term.kind in CALLS and any(part.kind == "text" for part in term.arguments)
    return is_fixed and not is_message and term.kind != "constant"


def _returns_flags(trace: CodeTrace) -> bool:
    values = trace.result.walk(lambda term: term.parts if term.kind in ("pair", "choice", "collection") else ())
    return any(value.kind == "constant" and value.name in _FLAGS for value in values)


def _hides_errors(base: CodeTrace, head: CodeTrace) -> bool:
    """Return whether the head raises less often, or has a handler that doesn't raise for further errors."""
    before, after = ([node for found in trace.followed for node in found.node.walk()] for trace in (base, head))
    return _count_throws(after) < _count_throws(before) or not _handled_errors(after) <= _handled_errors(before)


def _count_throws(nodes: Sequence[SyntaxNode]) -> int:
    return sum((node.kind, node.name) == ("exit", "throw") for node in nodes)


def _handled_errors(nodes: Sequence[SyntaxNode]) -> set[str]:
    return {node.name for node in nodes if node.kind == "catch" and "throw" not in exits_of(node.children[0])}


def _first_new_line(old: CodeDefinition, new: CodeDefinition) -> int:
    """Return the first line of `new` that differs from `old`."""
    pairs = zip(old.text.split("\n"), new.text.split("\n"), strict=False)
    offset = next((index for index, (before, after) in enumerate(pairs) if before.strip() != after.strip()), 0)
    return new.last_line - new.text.count("\n") + offset
