"""What a definition does: its calls and assignments, and the tests that they depend on."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from functools import cache, cached_property, reduce

from msgspec import Struct

from archlint.source_code.syntax.codebase import Codebase, NameUse
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.tracing.calls import is_call_named
from archlint.source_code.tracing.conditions import ALWAYS, NEVER, Condition, Conditions
from archlint.source_code.tracing.simplifying import operands_of
from archlint.source_code.tracing.terms import LITERALS, NOTHING, CodeLine, Term
from archlint.source_code.vocabulary import has_verb, is_named, plain

_FALSY = ("false", "null", "0", "")
_TRUTHY = ("true", "1", "OK")
"""What a successful claim returns: a flag, a count of rows, or Redis's reply."""


class Step(Struct, frozen=True, eq=False):
    """A call into unknown code, or an assignment to a member of `owner`, whose `term` is then a pair.

    It happens if `condition` is true. `order` is its position in the trace. A statement's result isn't used.
    """

    term: Term
    owner: Term
    condition: Condition
    order: int
    is_statement: bool = False


class Branch(Struct, frozen=True):
    """An `if` or a `catch`, which is taken if `condition` is true. `lines` are those of its test and its exits.

    If it is in a helper, `calls` are the lines that led there.
    """

    condition: Condition
    lines: tuple[CodeLine, ...]
    calls: tuple[CodeLine, ...]


class CodeTrace:
    """The tracer fills this in, and readers only read it."""

    def __init__(self, entry: CodeDefinition, codebase: Codebase) -> None:
        self.entry = entry
        self.codebase = codebase
        self.conditions = Conditions()
        self.steps: list[Step] = []
        self.elided: dict[Step, Term] = {}
        """The calls that are no steps, because they look like getters, conversions or logging, each with its value.
        Each has the `order` of the next step."""
        self.decorators: set[Term] = set()
        self.branches: list[Branch] = []
        self.comparisons: list[Step] = []
        self.memoised: set[Term] = set()
        self.indirections = 0
        """How many functions are used as values, and how many constructs with calls aren't understood."""
        self.result = NOTHING
        """A pair of the entry's name and its value, which is also a step."""
        self.tests: list[Term] = []
        self.parameters: list[str] = []
        self.followed: set[CodeDefinition] = {entry}
        self.skipped: set[str] = set()
        self.unparsed: dict[CodeLine, SyntaxNode] = {}
        """The statements that the grammar rejects, and that the trace therefore leaves out."""
        self.arguments: set[Term] = set()
        """What is passed to the followed functions, also as a field of a literal."""
        self.overriding: set[Term] = set()
        """The spreads that may replace the entries before them. In Python's `f(a=1, **b)`, a second `a` is an error."""
        self.awaited: set[Term] = set()
        self.unresolved: dict[Term, NameUse] = {}
        self.changes: dict[object, list[Step]] = defaultdict(list)
        """The steps that may change an object or a part of it, by its identity."""
        self.variables: dict[Term, list[tuple[str, CodeLine]]] = defaultdict(list)
        """The names that a value is given, each with its line."""
        self.uses: dict[Term, list[CodeLine]] = defaultdict(list)
        """The lines that get a value from a variable or a helper."""
        self.helper_results: list[tuple[Term, CodeLine]] = []
        self.later_values: dict[Term, list[Term]] = {}
        """What a loop assigns to each `carried` term."""
        self.tried: dict[Term, list[Step]] = {}
        """The steps in the `try` of each `raises` term."""
        self.compared_with: dict[Term, set[str]] = defaultdict(set)
        """The literals that a value is compared with. `truth` treats null, false and 0 alike."""
        self.truth = cache(self._find_truth)
        self._test_numbers: dict[object, int] = {}

    @cached_property
    def statements_on(self) -> dict[Term, list[Step]]:
        """Return the steps that add to each local buffer, hash or literal."""
        steps = defaultdict(list)
        for step in self.steps:
            is_appending = step.is_statement and has_verb("appends", step.term.name)
            if is_appending and step.owner.kind in ("name", "nothing"):  # `Fprintf(buffer, ...)`
                steps[next(iter(step.term.arguments), NOTHING)].append(step)
            elif is_appending or (step.term.kind == "pair" and step.owner.kind == "collection"):
                for owner in step.owner.chain():
                    steps[owner].append(step)
        return steps

    def lines_of(self, terms: Iterable[Term]) -> list[CodeLine]:
        """Return the lines that compute these terms, or give them a name."""
        lines = []
        for term in terms:
            if term.kind != "input":
                lines.append(term.place)
            lines += (line for _, line in self.variables.get(term, ()))
        return [line for line in dict.fromkeys(lines) if line[0]]

    def tests_in(self, condition: Condition) -> list[Term]:
        return [self.tests[number] for number in sorted(self.conditions.tests_in(condition))]

    def is_tested_or_returned(self, value: Term) -> bool:
        return value in self._outcomes

    @cached_property
    def _outcomes(self) -> set[Term]:
        results = (*self.tests, *self.result.parts, *(result for result, _ in self.helper_results))
        holders = ("choice", "collection", "pending")
        return set(Term("choice", parts=results).walk(lambda term: term.parts if term.kind in holders else ()))

    def line_testing(self, tests: Iterable[Term]) -> CodeLine | None:
        """Return the line of the first branch that has the most of these tests, or None."""
        wanted = set(tests)
        counts = [(len(wanted.intersection(self.tests_in(branch.condition))), branch) for branch in self.branches]
        count, branch = max(counts, key=lambda counted: counted[0], default=(0, None))
        return branch.lines[0] if count and branch else None

    def _find_truth(self, term: Term) -> Condition:
        """Return the condition under which a value is true, present or not empty."""
        if term.kind in LITERALS:
            return NEVER if term.name in _FALSY else ALWAYS
        is_new_error = term.kind == "call" and plain(term.name) in ("errorf", "new")
        if term.kind in ("template", "function", "pending", "new") or is_new_error:
            return ALWAYS
        if term.kind == "choice":
            return self._choose(term.condition, *map(self.truth, term.parts))
        if term.kind == "operation":
            return self._truth_of_operation(term)
        operands = operands_of(term)
        if is_call_named("is set", term) or is_call_named("is unset", term):
            # `store.exists(id)` is a lookup, unlike `rows.exists()` and `len(rows)`.
            is_lookup = bool(term.arguments) and plain(term.name) in ("exists", "exist", "count", "any")
            if not is_lookup and (len(operands) == 1 or plain(term.name) == "equals"):
                return self._is_present(operands[-1], term) * (ALWAYS if is_call_named("is set", term) else NEVER)
        if len(operands) == 2 and is_call_named("equals", term):
            return self._equal(*operands)
        if len(operands) >= 2 and is_call_named("contains", term):
            items, item = (operands[1], operands[0]) if term.receiver is NOTHING else operands[:2]
            return self._contains(items, item, term)
        return self._test(term)

    def _is_present(self, value: Term, call: Term) -> Condition:
        if is_call_named("has size", call) and "empty-is-false" not in self.entry.module.grammar.traits:
            is_optional = plain(call.name) == "isempty" and "class-files" in self.entry.module.grammar.traits
            if not is_optional:  # in Java, it is the opposite of `isPresent`
                return self._test(Term("member", "count", [value], call.place, call.scopes))
        return self.truth(value)

    def _truth_of_operation(self, term: Term) -> Condition:
        if term.name == "not":
            return -self.truth(term.parts[0])
        if len(term.parts) != 2:
            return self._test(term)
        left, right = term.parts
        if term.name in ("==", "!="):
            return self._equal(left, right) * (ALWAYS if term.name == "==" else NEVER)
        if term.name in ("in", "not in"):
            test = Term("call", "contains", (right, left), term.place, term.scopes)
            return self._contains(right, left, test) * (ALWAYS if term.name == "in" else NEVER)
        if (term.name, right.name) in ((">", "0"), (">=", "1")):
            return self.truth(left)
        if (term.name, right.name) in (("<", "1"), ("<=", "0")):
            return -self.truth(left)
        if term.name in ("<", ">", "<=", ">="):
            parts = (left, right) if term.name in ("<", ">=") else (right, left)
            return self._test(Term("operation", "<", parts, term.place)) * (NEVER if "=" in term.name else ALWAYS)
        return self._test(term)

    def _equal(self, left: Term, right: Term) -> Condition:
        if left.identity == right.identity:
            return ALWAYS
        if left.kind in LITERALS and right.kind in LITERALS:
            return NEVER
        if left.kind in LITERALS:
            left, right = right, left
        if right.kind in LITERALS and right.name in (*_FALSY, *_TRUTHY):
            self.compared_with[left].add(right.name)
            return self.truth(left) * self.truth(right)
        if left.kind == "choice":
            tests = (Term("operation", "==", (part, right), left.place) for part in left.parts)
            return self._choose(left.condition, *map(self.truth, tests))
        return self._test(Term("operation", "==", (left, right), left.place))

    def _contains(self, items: Term, item: Term, test: Term) -> Condition:
        if items.kind != "collection" or not items.parts or items.identity in self.changes:
            return self._test(test)
        return reduce(self.conditions.either, (self._equal(item, part) for part in items.parts))

    def _choose(self, condition: Condition, if_true: Condition, if_false: Condition) -> Condition:
        both = self.conditions.both
        return self.conditions.either(both(condition, if_true), both(-condition, if_false))

    def _test(self, term: Term) -> Condition:
        if term.identity not in self._test_numbers:
            self._test_numbers[term.identity] = len(self.tests)
            self.tests.append(term)
        return self.conditions.test(self._test_numbers[term.identity])


def is_error(term: Term, trace: CodeTrace) -> bool:
    return any(is_named("error", name) for name, _ in trace.variables.get(term, ()))
