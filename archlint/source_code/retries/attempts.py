"""Traces code, and also records what happens after a failure: its handlers, throws and the next round of each loop."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from msgspec import Struct
from msgspec.structs import replace

from archlint.source_code.retries.application import ApplicationCode
from archlint.source_code.retries.signs import has_retry_loop
from archlint.source_code.syntax.codebase import NameUse
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.syntax.nodes import EMPTY, SyntaxNode, UnverifiableError
from archlint.source_code.tracing.conditions import ALWAYS, Condition
from archlint.source_code.tracing.terms import NOTHING, Term
from archlint.source_code.tracing.trace import Step
from archlint.source_code.tracing.tracer import Closure, Tracer
from archlint.source_code.vocabulary import has_verb, has_word, is_named

_MAX_DETOURS = 2
_JUMPS = frozenset({"return", "break", "continue", "next", "throw", "raise", "goto"})
_CAUGHT = Term("name", "error")


class Throw(Struct, frozen=True):
    """An error that is raised if `condition` is true, before the step `order`."""

    value: Term
    condition: Condition
    order: int
    scopes: tuple[Term, ...]
    tries: tuple[TryBlock, ...]


class CatchClause(Struct, frozen=True):
    """A handler for these classes, or for all if there are none. `raised` is its test in the trace."""

    classes: frozenset[str]
    raised: Term
    entered: Condition
    accepts: Condition


class TryBlock:
    def __init__(self, body: SyntaxNode, scopes: tuple[Term, ...]) -> None:
        self.body = body
        self.scopes = scopes
        self.clauses: list[CatchClause] = []
        self.cleanup: list[Step] = []


class NextRound(Struct, frozen=True):
    """A loop runs again if its body `continues` and its `test` is true. `is_named` if its head mentions attempts."""

    continues: Condition
    test: Condition
    is_named: bool


class AttemptTracer(Tracer):
    def __init__(
        self, entry: CodeDefinition, code: ApplicationCode, visible: frozenset[str], only: frozenset[str] | None
    ) -> None:
        super().__init__(entry, code, visible, only)
        self.code = code
        self.throws: list[Throw] = []
        self.rounds: dict[Term, NextRound] = {}
        self.tries_around: dict[Term, tuple[TryBlock, ...]] = {}
        """The `try` blocks around each call, the innermost first."""
        self.results: dict[Term, Term] = {}
        """What the first function that is passed to a call returns."""
        self.recursions: dict[Term, str] = {}
        """The name of each function that calls itself, by its scope. The scope's parts are its arguments."""
        self._detours = 0
        self._tries: tuple[TryBlock, ...] = ()
        self._starting: TryBlock | None = None
        self._cleanups: dict[SyntaxNode, TryBlock] = {}

    def verdict_of(self, predicate: Term) -> Condition:
        """Return the condition under which a function returns true for an error."""
        if predicate.kind == "callback":
            return self.trace.truth(predicate.parts[0])
        with self._aside():
            self.memory.path = ALWAYS
            return self.trace.truth(self._invoke(self._closures[predicate], [_CAUGHT]))

    @contextmanager
    def _aside(self) -> Iterator[None]:
        """Evaluate code without making it a part of the attempt."""
        path = self.memory.path
        steps = len(self.trace.steps)
        throws = len(self.throws)
        yield
        self.memory.path = path
        del self.trace.steps[steps:]
        del self.throws[throws:]

    def _value_of(self, definitions: Sequence[CodeDefinition], receiver: Term, node: SyntaxNode) -> Term | None:
        # A loaded record has its own values. Its model only declares their columns and defaults.
        is_field = not definitions[-1].is_function and not definitions[-1].name.isupper()
        is_loaded = receiver.kind in ("call", "item", "input")
        return None if is_field and is_loaded else super()._value_of(definitions, receiver, node)

    def _visit_unparsed(self, node: SyntaxNode) -> Term:
        # A finding blocks, so the statement must be unable to add a key, save a marker or end the retry.
        if any(word.name in _JUMPS or word.name in self.frame.variables for word in node.children):
            raise UnverifiableError(self.place(node))
        return super()._visit_unparsed(node)

    # Errors

    def _visit_exit(self, node: SyntaxNode) -> Term:
        value = super()._visit_exit(node)
        if node.name == "throw":
            condition, error = self._thrown.pop()  # `propagation.py` finds its handler
            self.throws.append(Throw(error, condition, len(self.trace.steps), self.memory.scopes, self._tries))
        return value

    def _follow_try(self, node: SyntaxNode) -> Term:
        body, cleanup, *catches = node.children
        start = self.memory.path
        block = self._starting = TryBlock(body, self.memory.scopes)
        first_test = len(self.trace.tests)
        first_retry = len(self.frame.exits["retry"])
        self._cleanups[cleanup] = block
        value = super()._follow_try(node)
        for catch, raised in zip(catches, self.trace.tests[first_test:], strict=False):
            with self._aside():
                self.memory.path = self._conditions.both(start, self.trace.truth(raised))
                block.clauses.append(self._clause(catch, raised))
        if retries := self.frame.exits["retry"][first_retry:]:
            del self.frame.exits["retry"][first_retry:]
            with self._aside():
                self.memory.path = retries[0][0]
                self.memory.join(retries)
                self.rounds[block.scopes[-1] if block.scopes else NOTHING] = NextRound(self.memory.path, ALWAYS, True)
        return value

    def follow(self, node: SyntaxNode, condition: Condition) -> tuple[Condition, Term]:
        outer = self._tries
        if self._starting and node is self._starting.body:
            self._tries = self._starting, *outer
            self._starting = None
        first_step = len(self.trace.steps)
        ended = super().follow(node, condition)
        if node is not EMPTY and node in self._cleanups:
            self._cleanups[node].cleanup = self.trace.steps[first_step:]
        self._tries = outer
        return ended

    def _clause(self, catch: SyntaxNode, raised: Term) -> CatchClause:
        entered = self.memory.path
        _, *filters = catch.children
        accepts = self.trace.truth(self.visit(filters[0])) if filters else ALWAYS
        # A name may be a constant that lists the classes.
        values = (self._look_up(NOTHING, name, catch) for name in catch.name.split())
        return CatchClause(frozenset(name for value in values for name in class_names(value)), raised, entered, accepts)

    def _visit_with(self, node: SyntaxNode) -> Term:
        resource, body = node.children
        if resource.name != "suppress":
            return super()._visit_with(node)
        return self.visit(_try(body, " ".join(error.name for error in resource.children), EMPTY))

    # Loops

    @contextmanager
    def _repeating(self, node: SyntaxNode, *, is_retry: bool) -> Iterator[None]:
        *head, _ = node.children
        is_named_so = any(has_word("retry", inner.name) for part in head for inner in part.walk())
        with super()._repeating(node, is_retry=is_retry):
            yield
            with self._aside():
                self.memory.join(self.frame.exits["continue"])
                continues = self.memory.path
                has_test = node.kind == "loop" and head[0] is not EMPTY
                test = self.trace.truth(self.visit(head[0])) if has_test else ALWAYS
            self.rounds[self.memory.scopes[-1]] = NextRound(continues, test, is_named_so)

    # Calls

    def _visit_call(self, node: SyntaxNode) -> Term:
        receiver, *arguments = node.children
        if not arguments or arguments[-1].kind != "function":
            return super()._visit_call(node)
        parameters, body, _ = arguments[-1].children
        if node.name == "catch" and receiver is not EMPTY:
            error = SyntaxNode("name", _CAUGHT.name, (), node.line)
            return self.visit(_try(receiver, "", SyntaxNode("call", "call", (arguments[-1], error), node.line)))
        if self.frame.has_trait("bare-calls") and is_named("loop with a block", node.name):
            items = SyntaxNode("call", node.name, node.children[:-1], node.line)
            return self.visit(SyntaxNode("each", "", (next(iter(parameters.children), EMPTY), items, body), node.line))
        return super()._visit_call(node)

    def _record(self, call: Term, node: SyntaxNode, *, is_statement: bool) -> Term:
        self.tries_around[call] = self._tries
        value = super()._record(call, node, is_statement=is_statement)
        # The functions in `Policy.Handle<T>(e => ...).WaitAndRetry(3, n => ...)` don't give the call's result.
        is_policy = value is not call and any(is_named("starts a policy", term.name) for term in call.chain())
        return self.trace.steps[-1].term if is_policy and not has_verb("writes", call.name) else value

    def _call_back(self, argument: Term, call: Term) -> Term:
        callback = super()._call_back(argument, call)
        if callback.kind == "callback":
            self.results.setdefault(call, callback.parts[0])
        return callback

    def _invoke(self, closure: Closure, arguments: Sequence[Term]) -> Term:
        """Follow a function, through a retry decorator of the application if it has one."""
        parameters, body, modifiers = closure.node.children
        caller = self.frame
        self.frame = closure.frame
        decorator = next(filter(self._is_own_retry, modifiers.children), None)
        wrapper = None
        if decorator:
            others = SyntaxNode("collection", "", tuple(node for node in modifiers.children if node is not decorator))
            wrapper = self._decorated(SyntaxNode("function", "", (parameters, body, others)), decorator)
        self.frame = caller
        if wrapper or not _calls_itself(closure):
            return super()._invoke(wrapper or closure, arguments)
        definition = closure.frame.definition
        scope = self.memory.term("loop", "recursion", arguments, definition.place)
        self.recursions[scope] = definition.name
        with self.inside(scope):
            return super()._invoke(closure, arguments)

    def _can_invoke(self, closure: Closure) -> bool:
        # In a large model class, short helpers call hundreds of others.
        is_too_deep = self._is_detour(closure) and self._detours >= _MAX_DETOURS
        return not is_too_deep and super()._can_invoke(closure)

    def _is_detour(self, closure: Closure) -> bool:
        definition = closure.frame.definition
        is_named_helper = definition.is_function and closure.node is definition.node and not definition.is_constructor
        return is_named_helper and self._only is not None and definition.name not in self._only

    def _call_helper(self, closure: Closure, arguments: Sequence[Term], node: SyntaxNode) -> Term:
        outer = self._detours
        self._detours += self._is_detour(closure)
        result = super()._call_helper(closure, arguments, node)
        self._detours = outer
        return result

    def _use(self, receiver: Term, name: str) -> NameUse:
        use = super()._use(receiver, name)
        if receiver.kind != "call" or not is_named("finds a record", receiver.name):
            return use
        *_, model = receiver.chain()
        return replace(use, qualifier=model.name) if _is_capitalised(model) else use  # `Wallet.find(id)` is a `Wallet`

    def _is_own_retry(self, modifier: SyntaxNode) -> bool:
        found = self._definitions(NOTHING, modifier.name) if modifier.kind == "call" else ()
        functions = [definition for definition in found if definition.is_function]
        return any(has_word("retry", modifier.name) or has_retry_loop(function.text) for function in functions)

    def _decorated(self, function: SyntaxNode, decorator: SyntaxNode) -> Closure | None:
        if "(" in self.code.line_at(self.place(decorator)):
            application = SyntaxNode("call", "call", (decorator, function), decorator.line)
        else:
            application = SyntaxNode("call", decorator.name, (EMPTY, function), decorator.line)
        return self._closures.get(self.visit(application))


def _calls_itself(closure: Closure) -> bool:
    definition = closure.frame.definition
    if not definition.is_function or definition.text.count(definition.name) < 2 or closure.node is not definition.node:
        return False
    return any(node.kind == "call" and node.name == definition.name for node in closure.node.children[1].walk())


def _try(body: SyntaxNode, classes: str, handler: SyntaxNode) -> SyntaxNode:
    return SyntaxNode("try", "", (body, EMPTY, SyntaxNode("catch", classes, (handler,), body.line)), body.line)


def class_names(value: Term) -> frozenset[str]:
    """Return the classes that a value names or creates, each by the last part of its name."""

    def parts_of(term: Term) -> Sequence[Term]:
        if term.kind in ("callback", "pair", "new"):
            return ()
        return term.arguments if _is_capitalised(term) else term.parts

    return frozenset(term.name for term in value.walk(parts_of) if _is_capitalised(term))


def _is_capitalised(term: Term) -> bool:
    return term.kind != "text" and re.match("[A-Z]", term.name) is not None
