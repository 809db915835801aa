"""Finds the edits of the code that calls a cited function, or reads a cited setting."""

from __future__ import annotations

from collections.abc import Container, Hashable, Iterator, Sequence
from functools import cached_property

from archlint.source_code.entries import counterpart
from archlint.source_code.references.cited_code import ChangedReference, CitedCode
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.syntax.statements import assigned_names, exits_of, shape_of, sources_of, variables_in
from archlint.source_code.tracing.parameters import parameter_name
from archlint.source_code.vocabulary import has_verb, is_named, words_in


def edited_callers(cited: CitedCode) -> list[CodeDefinition]:
    """Return the base's edited definitions that mention the cited one."""
    home = cited.home
    return [old for old in cited.difference.removed if old is not home and home.name and old.mentions(home.name)]


def edited_reactions(cited: CitedCode) -> Iterator[ChangedReference]:
    """Yield each caller that no longer calls a cited check, or that passes on its result or its errors differently."""
    calls = _Calls(cited)
    for old in edited_callers(cited):
        new = cited.successor(old)
        if new and not calls.reactions_in(old) <= calls.reactions_in(new):
            # If the call is gone, a trace may find it in a helper. But it may not take the call for a check.
            yield ChangedReference(None if new.mentions(cited.home.name) else old, new.place)


def has_new_tests(caller: CodeDefinition, cited: CitedCode) -> bool:
    """Return whether a caller now branches differently on the cited function's result."""
    calls = _Calls(cited)
    new = cited.successor(caller)
    return new is None or calls.tests_in(caller) != calls.tests_in(new)


def edited_users(cited: CitedCode) -> Iterator[ChangedReference]:
    home = cited.home
    users = edited_callers(cited)
    if not home.is_function:
        yield from _lost_reads(cited, users)
        return
    calls = _Calls(cited)
    for old in users:
        yield from calls.edited_in(old)
    for new in cited.difference.added if cited.key is not None and home.name else ():
        if new.name != home.name and new.mentions(home.name):
            yield from calls.added_without_key(new)


def _lost_reads(cited: CitedCode, users: Sequence[CodeDefinition]) -> Iterator[ChangedReference]:
    """Yield each user that reads a cited constant or field less often. A name of one word may be any other."""
    name = cited.home.name
    if not users or len(words_in(name)) <= 1:
        return
    before = sum(old.source.count(name) for old in cited.difference.removed)
    after = sum(new.source.count(name) for new in cited.difference.added)
    for old in users if after < before else ():
        new = cited.successor(old)
        if new and new.source.count(name) < old.source.count(name):
            yield ChangedReference(old, new.place)


class _Calls:
    """The calls of a cited function."""

    def __init__(self, cited: CitedCode) -> None:
        self._cited = cited

    def edited_in(self, old: CodeDefinition) -> Iterator[ChangedReference]:
        """Yield each call that builds a needed argument differently, and a caller that uses the result differently."""
        old_calls = self._calls_in(old)
        new = self._cited.successor(old) if old_calls else None
        if new is None:
            return
        known = {self._inputs_of(call, old) for call in old_calls}
        calls = self._calls_in(new)
        inputs = {call: self._inputs_of(call, new) for call in calls}
        if not known <= set(inputs.values()):  # a further call is no edit
            edited = (call for call in calls if inputs[call] not in known)
            yield from (ChangedReference(old, (new.module.path, call.line)) for call in edited)
        place = (new.module.path, calls[0].line) if calls else new.place
        if self._cited.key is not None and not self.tests_in(old) <= self.tests_in(new):
            yield ChangedReference(old, place)
        is_returned = self._cited.key is None and any(node.kind == "exit" for node in self._cited.statements)
        if is_returned and calls and _calculations_with(old_calls, old) != _calculations_with(calls, new):
            yield ChangedReference(None, place)  # a reader may stop at a default, although its trace goes on

    def tests_in(self, caller: CodeDefinition) -> set[Hashable]:
        return _tests_of(self._calls_in(caller), caller)

    def reactions_in(self, caller: CodeDefinition) -> set[Hashable]:
        """Return the errors of each call after which the caller goes on, and each `return` with its result."""
        calls = self._calls_in(caller)
        results = _result_variables(calls, caller)
        nodes = list(caller.node.walk())
        reactions: set[Hashable] = set()
        for call in calls:
            around = (node for node in nodes if node.kind == "try" and _contains_call(node.children[0], [call]))
            narrow = (node for node in around if not _writes_after(call, node.children[0]))
            handlers = (catch for node in narrow for catch in node.children[2:])
            reactions.add(frozenset(catch.name for catch in handlers if not exits_of(catch.children[0])))
        for node in nodes:
            if node.kind == "exit" and (_contains_call(node, calls) or _reads_variable(node, results)):
                reactions.add((node.name, *(part.name for part in node.walk() if part.kind == "operation")))
        return reactions

    def added_without_key(self, new: CodeDefinition) -> Iterator[ChangedReference]:
        """Yield a new call that passes null, the time or a random value where the key comes from."""
        difference = self._cited.difference
        old = counterpart(new, difference.after, difference.before, difference.paths)
        calls = self._calls_without_key(new)
        if len(calls) > (len(self._calls_without_key(old)) if old else 0):
            yield ChangedReference(old, (new.module.path, calls[-1].line))

    def _calls_without_key(self, caller: CodeDefinition) -> list[SyntaxNode]:
        return [call for call in self._calls_in(caller) if any(map(_is_no_key, self._needed_arguments(call)))]

    @property
    def _parameters(self) -> Sequence[SyntaxNode]:
        return self._cited.home.node.children[0].children

    @cached_property
    def _needed_names(self) -> set[str]:
        """Return the variables that the value may be computed from.

        Example: `wait` and `seconds` for `post(url, timeout=wait)` after `wait = seconds * 2`.
        """
        sources = sources_of(_value_nodes(self._cited), self._cited.home.node)
        return {node.name for node in sources if node.kind == "name"}

    def _calls_in(self, caller: CodeDefinition) -> list[SyntaxNode]:
        """Return the calls in a definition that may mean the cited function, by their names and arguments."""
        home = self._cited.home
        namesakes = (node for node in caller.node.walk() if node.kind == "call" and node.name == home.name)
        calls = [call for call in namesakes if self._cited.may_mean(call, home, caller.module)]
        return _fitting_calls(calls, self._parameters)

    def _needed_arguments(self, call: SyntaxNode) -> list[SyntaxNode]:
        """Return the arguments of a call that the value may be computed from."""
        names = list(map(parameter_name, self._parameters))
        needed = [any(node.name in self._needed_names for node in parameter.walk()) for parameter in self._parameters]
        positional = [argument for argument, is_needed in zip(_positional(call), needed, strict=False) if is_needed]
        pairs = (argument for argument in call.children[1:] if argument.kind == "pair")
        unneeded = {name for name, is_needed in zip(names, needed, strict=True) if not is_needed}
        named = [pair.children[1] for pair in pairs if pair.children[0].name not in unneeded]
        return [*positional, *named] if any(needed) else []

    def _inputs_of(self, call: SyntaxNode, caller: CodeDefinition) -> frozenset[str]:
        """Return the names and literals behind the needed arguments, without the caller's own variables."""
        variables = variables_in(caller.node)
        sources = sources_of(self._needed_arguments(call), caller.node)
        return frozenset(node.name for node in sources if node.kind != "name" or node.name not in variables) - {""}


def _value_nodes(cited: CitedCode) -> list[SyntaxNode]:
    """Return the nodes of the cited statements that may hold the value.

    Example: `wait` and `**options` in `post(url, timeout=wait, **options)`. Without a setting, any variable counts.
    """
    if cited.settings:
        spreads = [node for node in cited.nodes if node.kind == "spread"]
        return [*cited.settings, *spreads]
    names = [node for node in cited.nodes if node.kind == "name"]
    on_cited_lines = [node for node in names if node.line in cited.lines]
    return on_cited_lines or names  # a line of a query has no variable


def _fitting_calls(calls: list[SyntaxNode], parameters: Sequence[SyntaxNode]) -> list[SyntaxNode]:
    """Return the calls without too many positional arguments: `pay(a)` but not `pay(a, b)` for `def pay(order)`."""
    takes_any = any(parameter.kind in ("spread", "collection") for parameter in parameters)
    if takes_any:
        return calls
    return [call for call in calls if len(_positional(call)) <= len(parameters)]


def _tests_of(calls: Sequence[SyntaxNode], caller: CodeDefinition) -> set[Hashable]:
    """Return the operators and exits of each branch on the result of these calls.

    Example: `if not claim(key): return`, or `if not is_new: return` after `is_new = claim(key)`.
    """
    results = _result_variables(calls, caller)
    tests: set[Hashable] = set()
    for node in caller.node.walk():
        if node.kind != "if":
            continue
        condition = node.children[0]
        if _contains_call(condition, calls) or _reads_variable(condition, results):
            tests.add(_operators_and_exits(node))
    return tests


def _result_variables(calls: Sequence[SyntaxNode], caller: CodeDefinition) -> set[str]:
    """Return the variables whose assignments contain one of these calls."""
    results: set[str] = set()
    for node in caller.node.walk():
        names = assigned_names(node)
        if names and _contains_call(node, calls):
            results.update(names)
    return results


def _writes_after(call: SyntaxNode, block: SyntaxNode) -> bool:
    return any(node.kind == "call" and node.line > call.line and has_verb("writes", node.name) for node in block.walk())


def _contains_call(node: SyntaxNode, calls: Sequence[SyntaxNode]) -> bool:
    return any(part in calls for part in node.walk())


def _reads_variable(node: SyntaxNode, variables: Container[str]) -> bool:
    return any(part.kind == "name" and part.name in variables for part in node.walk())


def _operators_and_exits(branch: SyntaxNode) -> Hashable:
    """Return the operators in the condition of an `if`, and how each of its arms leaves."""
    condition, *arms = branch.children
    operators = tuple(node.name for node in condition.walk() if node.kind == "operation")
    exits = [tuple(exits_of(arm)) for arm in arms]
    return (operators, *exits)


def _calculations_with(calls: Sequence[SyntaxNode], caller: CodeDefinition) -> set[Hashable]:
    """Return each calculation with the result of these calls, such as `size() + 4`."""
    operations = (node for node in caller.node.walk() if node.kind == "operation" and node.name in ("+", "-", "*", "/"))
    return {shape_of(node) for node in operations if any(operand in calls for operand in node.children)}


def _positional(call: SyntaxNode) -> list[SyntaxNode]:
    return [argument for argument in call.children[1:] if argument.kind != "pair"]


def _is_no_key(argument: SyntaxNode) -> bool:
    """Return whether an argument is null or differs on each call, such as `None`, `uuid4()` or `Date.now()`."""
    calls = [(node.name, node.children[0].name) for node in argument.walk() if node.kind == "call"]
    is_generated = any(is_named("random", *call) or is_named("clock", *call) for call in calls)
    return is_generated or (argument.kind, argument.name) == ("constant", "null")
