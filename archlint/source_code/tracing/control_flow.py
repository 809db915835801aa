"""The part of the tracer that follows blocks, branches, loops and exceptions."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from archlint.source_code.budget import spend
from archlint.source_code.syntax.nodes import EMPTY, SyntaxNode
from archlint.source_code.tracing.conditions import NEVER, Condition
from archlint.source_code.tracing.memory import CallFrame, TraceMemory, Writes
from archlint.source_code.tracing.terms import DETACHED, NOTHING, NULL, CodeLine, Term
from archlint.source_code.tracing.trace import Branch, CodeTrace
from archlint.source_code.vocabulary import has_word

_STEPS_PER_NODE = 5


class ControlFlow:
    """`visit` calls the method named after a node's kind. It follows both arms of a branch, and a loop once."""

    def __init__(self, trace: CodeTrace) -> None:
        self.trace = trace
        self.memory = TraceMemory(self.trace)
        self.frame = CallFrame(trace.entry)
        self.statement = EMPTY
        self.calls: list[CodeLine] = []
        self._conditions = self.trace.conditions
        self._thrown: Writes = []

    def visit(self, node: SyntaxNode) -> Term:
        spend(_STEPS_PER_NODE)
        value: Term = getattr(self, f"_visit_{node.kind}", self._visit_other)(node)
        return value

    def bind(self, target: SyntaxNode, value: Term, *, is_new: bool = True) -> None:
        """Assign a value to a variable, a member or a pattern."""
        raise NotImplementedError

    def place(self, node: SyntaxNode) -> CodeLine:
        return self.frame.definition.module.path, node.line

    def term(self, kind: str, node: SyntaxNode, *parts: Term, name: str = "") -> Term:
        return self.memory.term(kind, name, parts, self.place(node))

    @contextmanager
    def inside(self, *scopes: Term) -> Iterator[None]:
        outer = self.memory.scopes
        self.memory.scopes = *outer, *scopes
        yield
        self.memory.scopes = outer

    def _visit_other(self, node: SyntaxNode) -> Term:
        return self.term(node.kind, node, *map(self.visit, node.children), name=node.name)

    def _visit_opaque(self, node: SyntaxNode) -> Term:
        # A declaration with a type is opaque too, but has no control flow.
        if all(child.kind != "declare" for child in node.children):
            self.trace.indirections += any(child.kind == "call" for child in node.walk())
        return self._visit_other(node)

    def _visit_unparsed(self, node: SyntaxNode) -> Term:
        self.trace.unparsed[self.place(node)] = node
        return self.term("opaque", node, name=node.name)

    def _visit_empty(self, _: SyntaxNode) -> Term:
        return NOTHING

    def _visit_block(self, node: SyntaxNode) -> Term:
        outer = self.frame.variables
        if self.frame.has_trait("block-scope"):
            self.frame.variables = outer.new_child()
        value = NULL
        # Functions may be declared below their use.
        for statement in sorted(node.children, key=lambda child: child.kind != "function" or not child.name):
            if self.memory.path == NEVER:
                break
            self.statement = statement.children[0] if statement.kind == "await" else statement
            value = self.visit(statement)
        self.frame.variables = outer
        return value

    def _visit_exit(self, node: SyntaxNode) -> Term:
        value = self.visit(node.children[0])
        ended = self._thrown if node.name == "throw" else self.frame.exits[node.name]
        ended.append((self.memory.path, NULL if value is NOTHING else value))
        self.memory.path = NEVER
        return NULL

    def _visit_if(self, node: SyntaxNode) -> Term:
        test, then, otherwise = node.children
        is_statement = node is self.statement
        condition = self.trace.truth(self.visit(test))
        self._add_branch(condition, node, *test.walk(), *_exits_in(then), *_exits_in(otherwise))
        start = self.memory.path
        ends = []
        for taken, arm in ((condition, then), (-condition, otherwise)):
            self.statement = arm if is_statement else EMPTY
            ends.append(self.follow(arm, self._conditions.both(start, taken)))
        self.memory.join(ends)
        return self.memory.value_of(ends)

    def follow(self, node: SyntaxNode, condition: Condition) -> tuple[Condition, Term]:
        """Visit a node on the path with this condition. Return the path at its end, and its value."""
        self.memory.path = condition
        value = NULL if condition == NEVER or node is EMPTY else self.visit(node)
        return self.memory.path, value

    def short_circuit(self, operator: str, left: Term, right: SyntaxNode) -> Term:
        """Return the value of `left and right` or `left or right`."""
        start = self.memory.path
        needs_right = self.trace.truth(left) * (1 if operator == "and" else -1)
        _, value = self.follow(right, self._conditions.both(start, needs_right))
        self.memory.join([(self._conditions.both(start, -needs_right), left)])
        if right.kind == "exit":
            self._add_branch(needs_right, right)
        return self.memory.choice(needs_right, value, left)

    def _add_branch(self, condition: Condition, *nodes: SyntaxNode) -> None:
        lines = dict.fromkeys(self.place(node) for node in nodes if node is not EMPTY)
        self.trace.branches.append(Branch(condition, tuple(lines), tuple(self.calls)))

    @contextmanager
    def _catching(self, *exits: str) -> Iterator[None]:
        """Resume the paths that end with these exits, after the code inside."""
        outer = self.frame.exits
        self.frame.exits = outer | {name: [] for name in exits}
        yield
        self.memory.join(ended for name in exits for ended in self.frame.exits[name])
        self.frame.exits = outer

    def _visit_switch(self, node: SyntaxNode) -> Term:
        with self._catching("break"):
            return self._visit_block(node)

    def _visit_with(self, node: SyntaxNode) -> Term:
        resource = self.visit(node.children[0])
        scope = self.term("call", node, NOTHING, resource, name=node.name) if has_word("lock", node.name) else resource
        with self.inside(scope):
            return self.visit(node.children[1])

    def _visit_detached(self, node: SyntaxNode) -> Term:
        self.statement = node.children[0]
        with self.inside(DETACHED):
            return self.visit(self.statement)

    def _visit_deferred(self, node: SyntaxNode) -> Term:
        self.frame.deferred.append((node.children[0], self.memory.path, self.frame.variables))
        return NULL

    def run_deferred(self) -> None:
        """Follow the statements that the current function has deferred, the last first."""
        end = self.memory.path
        for statement, path, variables in reversed(self.frame.deferred):
            self.frame.variables = variables
            self.statement = statement
            self.follow(statement, path)
        self.memory.path = end

    def _visit_loop(self, node: SyntaxNode) -> Term:
        test, body = node.children
        with self._repeating(node, is_retry=_names_a_retry(test) or not _counts_items(test)):
            self.visit(test)
            self.visit(body)
        return NULL

    def _visit_round(self, node: SyntaxNode) -> Term:
        with self._catching("continue"):
            return self.visit(node.children[0])

    def _visit_each(self, node: SyntaxNode) -> Term:
        target, source, body = node.children
        items = self.visit(source)
        is_count = items.kind == "number" or (items.name in ("range", "..", "...") and not _counts_items(source))
        with self._repeating(node, is_retry=is_count or _names_a_retry(target) or _names_a_retry(source)):
            self.bind(target, self.term("item", node, items))
            self.visit(body)
        return NULL

    @contextmanager
    def _repeating(self, node: SyntaxNode, *, is_retry: bool) -> Iterator[None]:
        start = self.memory.path
        scope = self.term("loop", node, name="retry" if is_retry else "items")
        with self.inside(scope), self._catching("break", "continue"), self.carrying(node):
            yield
        if self.memory.path == NEVER and node.kind == "each":  # there may be no items
            self.memory.path = start

    @contextmanager
    def carrying(self, node: SyntaxNode) -> Iterator[None]:
        """Mark the existing variables that repeated code assigns, because its next round sees their new values."""
        targets = (inner.children[0] for inner in node.walk() if inner.kind == "assign")
        names = dict.fromkeys(target.name for target in targets if target.kind == "name")
        carried = []
        for writes in filter(None, map(self.frame.variables.get, names)):
            term = self.term("carried", node, self.memory.value_of(writes))
            writes.append((self.memory.path, term))
            carried.append((term, writes, len(writes)))
        yield
        for term, writes, start in carried:
            self.trace.later_values[term] = [value for _, value in writes[start:]]

    def _visit_try(self, node: SyntaxNode) -> Term:
        exits = (inner for catch in node.children[2:] for inner in catch.walk() if inner.kind == "exit")
        if not any(inner.name == "retry" for inner in exits):
            return self._follow_try(node)
        with self.inside(self.term("loop", node, name="retry")), self.carrying(node):
            return self._follow_try(node)

    def _follow_try(self, node: SyntaxNode) -> Term:
        body, cleanup, *catches = node.children
        start = self.memory.path
        errors = [self.term("raises", catch, name=catch.name) for catch in catches]
        no_error = start
        for error in errors:
            no_error = self._conditions.both(no_error, -self.trace.truth(error))
        first_step = len(self.trace.steps)
        first_thrown = len(self._thrown)
        ends = [self.follow(body, no_error)]
        thrown = self._thrown[first_thrown:]
        self.trace.tried |= dict.fromkeys(errors, self.trace.steps[first_step:])
        for catch, error in zip(catches, errors, strict=True):
            self._add_branch(self.trace.truth(error), *catch.walk(), node)
            self.memory.path = self._conditions.both(start, self.trace.truth(error))
            self.memory.join((path, value) for path, value in thrown if _catches(catch, value))
            ends.append(self.follow(catch.children[0], self.memory.path))
        self.follow(cleanup, start)
        self.memory.path = NEVER
        self.memory.join(ends)
        return self.memory.value_of(ends)


def _exits_in(arm: SyntaxNode) -> Iterator[SyntaxNode]:
    if arm.kind == "exit":
        yield arm
    elif arm.kind == "block":
        for statement in arm.children:
            yield from _exits_in(statement)


def _catches(catch: SyntaxNode, error: Term) -> bool:
    types = set(catch.name.split())
    return not types or not types.isdisjoint((error.name, "Exception", "Throwable", "StandardError"))


def _names_a_retry(node: SyntaxNode) -> bool:
    return any(has_word("retry", inner.name) for inner in node.walk())


def _counts_items(node: SyntaxNode) -> bool:
    """Return whether a loop's head depends on the size of a collection, or asks for its next item."""
    return any(has_word("items", inner.name) for inner in node.walk())
