"""Finds the edits that may affect cited code from outside its lines, by names alone. They never block.

This is the safety net for what a trace doesn't follow: imports, wrappers, helpers and callers.
"""

from __future__ import annotations

import posixpath
from collections.abc import Hashable, Iterator, Sequence
from functools import cached_property

from archlint.records import NamedTuple
from archlint.source_code.entries import counterpart
from archlint.source_code.syntax.differences import CodeDifference
from archlint.source_code.syntax.modules import CodeDefinition, ParsedModule
from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.syntax.statements import (
    assigned_names,
    exits_of,
    has_same_statements,
    own_nodes,
    shape_of,
    sources_of,
    statements_at,
    statements_in,
)
from archlint.source_code.tracing.parameters import parameter_name
from archlint.source_code.tracing.terms import CodeLine, property_name
from archlint.source_code.vocabulary import has_part, has_verb, has_word, is_named, plain, words_in


class ChangedReference(NamedTuple):
    """An edit that shows at `place` in the head. A trace covers it if it follows `definition` of the base."""

    definition: CodeDefinition | None
    place: CodeLine


class CitedCode:
    """The `lines` of `home` that set a value, whose typical names contain one of `signs`. May raise UNVERIFIABLE.

    `key` is the name that the manifest gives the key of a safeguard, and None for any other value.
    """

    def __init__(
        self, home: CodeDefinition, lines: range, signs: Sequence[str], key: str | None, difference: CodeDifference
    ) -> None:
        self._home = home
        self._lines = lines
        self._signs = tuple(map(plain, signs))
        self._key = key
        self._difference = difference

    def changed_references(self) -> Iterator[ChangedReference]:
        home = self._home
        for old in (edited for edited in self._difference.removed if edited is not home):
            if old.name and (home.mentions(old.name) or self._imported_as(old)):
                yield from self._edited_helper(old)
            if home.name and old.mentions(home.name):
                yield from self._edited_caller(old) if home.is_function else self._edited_user_of_setting(old)
            if self._key is not None:
                yield from self._class_that_raises_less(old)
        if self._key is not None:
            yield from self._edited_markers()
        for new in self._difference.added:
            if self._key is not None and home.name and new.name != home.name and new.mentions(home.name):
                yield from self._new_calls_without_key(new)
        yield from self._edited_imports()

    def _successor(self, old: CodeDefinition) -> CodeDefinition | None:
        return counterpart(old, self._difference.before, self._difference.after, self._difference.paths)

    def _has_sign(self, node: SyntaxNode) -> bool:
        return any(sign in plain(node.name) for sign in self._signs)

    # What the cited lines depend on

    @cached_property
    def _statements(self) -> list[SyntaxNode]:
        return statements_at(self._lines, self._home.node)

    @cached_property
    def _nodes(self) -> list[SyntaxNode]:
        return [node for statement in self._statements for node in own_nodes(statement)]

    @cached_property
    def _callees(self) -> set[str]:
        return {node.name for node in self._nodes if node.kind == "call"}

    @cached_property
    def _settings(self) -> list[SyntaxNode]:
        """Return the values that the cited lines set under a typical name, as `timeout=wait` does."""
        cited = [node for node in self._nodes if node.line in self._lines]
        pairs = (node for node in cited if node.kind == "pair" and any(map(self._has_sign, node.children[0].walk())))
        setters = (node for node in cited if node.kind == "call" and self._has_sign(node))
        return [value for node in (*pairs, *setters) for value in node.children[1:]]

    @cached_property
    def _needed_names(self) -> set[str]:
        """Return the variables that the value may be computed from."""
        leaves = [node for node in self._nodes if node.line in self._lines and node.kind == "name"]
        spreads = [node for node in self._nodes if node.kind == "spread"]
        nodes = [*self._settings, *spreads] if self._settings else leaves
        return {node.name for node in sources_of(nodes, self._home.node) if node.kind == "name"}

    @cached_property
    def _providers(self) -> list[SyntaxNode]:
        """Return the calls and constants that compute the value, or answer the cited check."""
        tests = [node.children[0] for node in self._statements if node.kind == "if" and self._key is not None]
        results = [node.children[1] for node in self._nodes if assigned_names(node) and node.line in self._lines]
        # A check such as `if known.is_paid` depends on what loaded `known`.
        tested = [node for test in tests for node in test.walk() if node.kind == "name"]
        nodes = self._settings if self._settings and not tests else [*tests, *tested, *results]
        sources = sources_of(nodes, self._home.node, has_records=False)
        calls = [node for node in sources if node.kind == "call" and not is_named("same value", node.name)]
        names = (node for node in sources if node.kind in ("name", "member"))
        constants = [node for node in names if node.name.isupper() or node.name in self._home.module.imports]
        return [*calls, *constants, *(node for node in self._nodes if node.kind == "call" and self._has_sign(node))]

    # Imports and helpers

    def _edited_imports(self) -> Iterator[ChangedReference]:
        """Yield the cited function if what it calls now comes from another module, or has no import and is a global."""
        old = self._home.module
        head = self._difference.after.module(old.path)
        if head is None:
            return
        moved = {name for definition in self._difference.added for name in (definition.name, definition.owner)}
        edited = {name for name in old.imports if _source_of(name, old) != _source_of(name, head)} - moved
        new = self._successor(self._home) if any(map(self._home.mentions, edited)) else None
        if new is None:
            return
        cited = edited.intersection(_root_of(node) for node in self._nodes if node.kind == "call")
        calls = (node for node in new.node.walk() if node.kind == "call" and _root_of(node) in cited)
        yield from (ChangedReference(None, (old.path, call.line)) for call in calls)

    def _imported_as(self, definition: CodeDefinition) -> set[str]:
        """Return the other names under which the cited file may import a definition, as for a default export."""
        is_default = definition.name == _stem_of(definition.module.path)
        return {
            alias
            for alias, imported in self._home.module.imports.items()
            if imported.name == definition.name or (is_default and definition.name == _stem_of(imported.path))
        }

    def _edited_helper(self, old: CodeDefinition) -> Iterator[ChangedReference]:
        """Yield a function or constant that provides the value, or a wrapper that now mentions it less often."""
        aliases = self._imported_as(old)
        names = {old.name, *aliases}
        providers = [node for node in self._providers if node.name in names]
        if (not providers and names.isdisjoint(self._callees)) or not (new := self._successor(old)):
            return
        if any(aliases or self._may_mean(node, old, self._home.module) for node in providers):
            if not has_same_statements(old.node, new.node):
                yield ChangedReference(old, new.place)
        elif old.is_function and self._count_signs(new) < self._count_signs(old):
            yield ChangedReference(old, new.place)

    def _class_that_raises_less(self, old: CodeDefinition) -> Iterator[ChangedReference]:
        """Yield a method of a class that the cited lines call. A trace may follow it without seeing the check in it."""
        classes = old.module.classes
        if not old.is_function or not any(map(self._home.mentions, classes)):
            return
        is_called = any(_root_of(node) in classes for node in self._nodes if node.kind == "call")
        new = self._successor(old) if is_called else None
        if new and _count_throws(new) < _count_throws(old):
            yield ChangedReference(None, new.place)

    def _edited_markers(self) -> Iterator[ChangedReference]:
        """Yield the cited function or a helper if it sets a field that the check tests, and may stop doing so."""
        home = self._home
        near = [old for old in self._difference.removed if old.is_function and (old is home or self._is_used(old))]
        for field in self._tested_fields if near else ():
            setting = [old for old in near if _count_writes(field, old)]
            removed = sum(_count_writes(field, old) for old in self._difference.removed)
            is_set_less = removed > sum(_count_writes(field, new) for new in self._difference.added)
            for old in setting:
                new = self._successor(old) or old
                if is_set_less and (new is old or _count_writes(field, new) < _count_writes(field, old)):
                    yield ChangedReference(None, new.place)
                elif old is not home and not has_same_statements(old.node, new.node):
                    yield ChangedReference(old, new.place)

    def _is_used(self, definition: CodeDefinition) -> bool:
        """Return whether the cited function names a definition's class, or the definition unless that may be any."""
        home = self._home
        is_clear = definition.module is home.module or not definition.owner or len(words_in(definition.name)) > 1
        return (is_clear and home.mentions(definition.name)) or (
            bool(definition.owner) and home.mentions(definition.owner)
        )

    @cached_property
    def _tested_fields(self) -> list[str]:
        """Return the fields and texts in a cited test, such as `state` and `paid` in `order.state == "paid"`."""
        tests = (statement.children[0] for statement in self._statements if statement.kind == "if")
        nodes = [node for test in tests for node in test.walk()]
        owners = [node.children[0] for node in nodes if node.kind == "member"]
        fields = (node for node in nodes if node.kind in ("member", "text") or len(node.children) == 1)
        return list(dict.fromkeys(property_name(node.name) for node in fields if node.name and node not in owners))

    def _edited_user_of_setting(self, old: CodeDefinition) -> Iterator[ChangedReference]:
        """Yield a function that reads a cited constant or field less often. One of a single word may be any."""
        name = self._home.name
        new = self._successor(old) if len(words_in(name)) > 1 else None
        before = sum(edited.source.count(name) for edited in self._difference.removed)
        after = sum(edited.source.count(name) for edited in self._difference.added)
        if new and after < before and new.source.count(name) < old.source.count(name):
            yield ChangedReference(old, new.place)

    def _may_mean(self, use: SyntaxNode, definition: CodeDefinition, user: ParsedModule) -> bool:
        """Return whether a call or a name in the file `user` may mean a definition of that name."""
        module = definition.module
        receiver = use.children[0] if use.children else use
        if receiver.kind == "name" and receiver.name in user.imports and not definition.owner:
            # `stripe.NewClient` isn't the application's `NewClient`.
            return module.path in self._difference.before.paths_for(user, receiver.name)
        if user is module or not _is_common(definition.name):
            return True
        text = user.text.lower().replace("_", "").replace("-", "")
        owners = (definition.owner, _stem_of(module.path), *module.bases.get(definition.owner, ()))
        return any(owner and plain(owner) in text for owner in owners)

    def _count_signs(self, definition: CodeDefinition) -> int:
        return sum(self._has_sign(node) for node in definition.node.walk() if node.kind != "text")

    # Callers

    @cached_property
    def _parameters(self) -> list[SyntaxNode]:
        return list(self._home.node.children[0].children) if self._home.is_function else []

    def _calls_in(self, caller: CodeDefinition) -> list[SyntaxNode]:
        home = self._home
        namesakes = (node for node in caller.node.walk() if node.kind == "call" and node.name == home.name)
        calls = [call for call in namesakes if home.is_function and self._may_mean(call, home, caller.module)]
        takes_any = any(parameter.kind in ("spread", "collection") for parameter in self._parameters)
        return [call for call in calls if takes_any or len(_positional(call)) <= len(self._parameters)]

    def _needed_arguments(self, call: SyntaxNode) -> list[SyntaxNode]:
        """Return the arguments of a call of the cited function that the value may be computed from."""
        names = list(map(parameter_name, self._parameters))
        needed = [any(node.name in self._needed_names for node in parameter.walk()) for parameter in self._parameters]
        positional = [argument for argument, is_needed in zip(_positional(call), needed, strict=False) if is_needed]
        pairs = (argument for argument in call.children[1:] if argument.kind == "pair")
        unneeded = {name for name, is_needed in zip(names, needed, strict=True) if not is_needed}
        named = [pair.children[1] for pair in pairs if pair.children[0].name not in unneeded]
        return [*positional, *named] if any(needed) else []

    def _inputs_of(self, call: SyntaxNode, caller: CodeDefinition) -> frozenset[str]:
        """Return the names and literals behind the needed arguments, without the caller's own variables."""
        variables = {name for node in caller.node.walk() for name in assigned_names(node)}
        sources = sources_of(self._needed_arguments(call), caller.node)
        return frozenset(
            node.name for node in sources if node.name and not (node.kind == "name" and node.name in variables)
        )

    def _edited_caller(self, old: CodeDefinition) -> Iterator[ChangedReference]:
        """Yield each call that builds a needed argument differently, and a caller that ignores the result now."""
        old_calls = self._calls_in(old)
        new = self._successor(old) if old_calls else None
        if new is None:
            return
        known = {self._inputs_of(call, old) for call in old_calls}
        calls = self._calls_in(new)
        # A further call is left to `_new_calls_without_key`.
        if not known <= {self._inputs_of(call, new) for call in calls}:
            edited = (call for call in calls if self._inputs_of(call, new) not in known)
            yield from (ChangedReference(old, (new.module.path, call.line)) for call in edited)
        if self._key is not None and not self._tests_of_result(old) <= self._tests_of_result(new):
            yield ChangedReference(old, (new.module.path, calls[0].line) if calls else new.place)

    def _tests_of_result(self, caller: CodeDefinition) -> set[Hashable]:
        """Return the operators and exits of each branch on the cited function's result."""
        calls = self._calls_in(caller)
        results = {name for node in caller.node.walk() for name in assigned_names(node) if _has_any(node, calls)}
        tests: set[Hashable] = set()
        for test, *arms in (node.children for node in caller.node.walk() if node.kind == "if"):
            if _has_any(test, calls) or any(node.kind == "name" and node.name in results for node in test.walk()):
                operators = tuple(node.name for node in test.walk() if node.kind == "operation")
                tests.add((operators, *(tuple(exits_of(arm)) for arm in arms)))
        return tests

    def _new_calls_without_key(self, new: CodeDefinition) -> Iterator[ChangedReference]:
        """Yield each added call that passes null, the time or a random value where the key comes from."""
        old = counterpart(new, self._difference.after, self._difference.before, self._difference.paths)

        def unsafe_calls(caller: CodeDefinition) -> list[SyntaxNode]:
            return [call for call in self._calls_in(caller) if any(map(_is_no_key, self._needed_arguments(call)))]

        calls = unsafe_calls(new)
        if len(calls) > (len(unsafe_calls(old)) if old else 0):
            yield ChangedReference(old, (new.module.path, calls[-1].line))

    # The cited function itself

    def edited_key_statements(self) -> Iterator[ChangedReference]:
        """Yield the edits of the other statements that use a safeguard's key or result. A reader explains those."""
        home = self._home
        new = self._successor(home) if self._key is not None and home in self._difference.removed else None
        if new is None:
            return
        old_shapes = {shape_of(statement) for statement in statements_in(home.node)}
        new_shapes = {shape_of(statement) for statement in statements_in(new.node)}
        added = [statement for statement in statements_in(new.node) if shape_of(statement) not in old_shapes]
        lost = [statement for statement in statements_in(home.node) if shape_of(statement) not in new_shapes]
        lost = [statement for statement in lost if statement is not home.node and self._uses_key(statement)]
        suspects = list(filter(self._uses_key if lost else self._may_change_key, added))
        if lost or suspects:
            yield ChangedReference(None, (new.module.path, suspects[0].line) if suspects else new.place)

    @cached_property
    def _keys(self) -> list[SyntaxNode]:
        """Return the variables and fields that the key may be, or be built from."""
        cited = [node for node in self._nodes if node.kind in ("name", "member") and self._is_named_like_key(node)]
        sources = sources_of([*self._settings, *cited], self._home.node, has_records=False)
        variables = {name for node in self._home.node.walk() for name in assigned_names(node)}
        return [*cited, *(node for node in sources if node.kind == "name" and node.name in variables)]

    def _is_named_like_key(self, node: SyntaxNode) -> bool:
        last_word = "".join(words_in(node.name)[-1:])
        is_declared = plain(self._key or "") in (
            plain(node.name),
            "".join(plain(part.name) for part in reversed(list(node.walk()))),
        )
        return is_declared or has_part("key", node.name) or (last_word != "id" and has_word("possible key", last_word))

    def _uses_key(self, statement: SyntaxNode) -> bool:
        shapes = set(map(shape_of, self._keys))
        results = {name for node in self._nodes for name in assigned_names(node)} if statement.kind == "if" else set()
        values = (node for node in own_nodes(statement) if node.kind in ("name", "member"))
        return any(node.name in results or shape_of(node) in shapes for node in values)

    def _may_change_key(self, statement: SyntaxNode) -> bool:
        """Return whether a new statement assigns the key, calls an object behind it, or deletes something by it."""
        shapes = set(map(shape_of, self._keys))
        for node in own_nodes(statement):
            if node.kind in ("assign", "call") and shape_of(node.children[0]) in shapes:
                return node.kind == "assign" or node is statement
            if node.kind == "call" and has_verb("unsets", node.name) and self._uses_key(node):
                return True
        return False


def _is_common(name: str) -> bool:
    """Return whether many classes have a method of this name, as with `create`. It then needs its class or file."""
    return len(words_in(name)) == 1 and any(has_verb(kind, name) for kind in ("writes", "reads", "fetches", "sets"))


def _count_writes(field: str, definition: CodeDefinition) -> int:
    """Return how often a definition assigns a field, or has it as the name of an option."""
    if definition.is_rejected or not any(property_name(word) == field for word in definition.words):
        return 0
    targets = (node.children[0] for node in definition.node.walk() if node.kind in ("assign", "pair"))
    return sum(
        any(node.kind != "name" and property_name(node.name) == field for node in target.walk()) for target in targets
    )


def _count_throws(definition: CodeDefinition) -> int:
    return sum((node.kind, node.name) == ("exit", "throw") for node in definition.node.walk())


def _source_of(name: str, module: ParsedModule) -> str | None:
    imported = module.imports.get(name)
    return _stem_of(imported.path.removeprefix("node:")) if imported else None


def _root_of(call: SyntaxNode) -> str:
    """Return `http` for `http.post()`, and `fetch` for `fetch()`."""
    receiver = call.children[0]
    return call.name if receiver.kind == "empty" else receiver.name


def _stem_of(path: str) -> str:
    return posixpath.basename(path).partition(".")[0]


def _positional(call: SyntaxNode) -> list[SyntaxNode]:
    return [argument for argument in call.children[1:] if argument.kind != "pair"]


def _has_any(node: SyntaxNode, wanted: Sequence[SyntaxNode]) -> bool:
    return any(part in wanted for part in node.walk())


def _is_no_key(argument: SyntaxNode) -> bool:
    calls = (node for node in argument.walk() if node.kind == "call")
    is_generated = any(
        is_named(kind, call.name, call.children[0].name) for call in calls for kind in ("random", "clock")
    )
    return is_generated or (argument.kind, argument.name) == ("constant", "null")
