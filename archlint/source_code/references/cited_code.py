"""What cited lines set, call and depend on, from their syntax alone."""

from __future__ import annotations

import posixpath
from collections.abc import Sequence
from functools import cached_property
from typing import NamedTuple

from archlint.source_code.entries import counterpart
from archlint.source_code.syntax.differences import CodeDifference
from archlint.source_code.syntax.modules import CodeDefinition, ParsedModule
from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.syntax.statements import assigned_names, own_nodes, sources_of, statements_at
from archlint.source_code.tracing.terms import CodeLine
from archlint.source_code.vocabulary import has_verb, is_named, plain, words_in

_COMMON_VERBS = ("writes", "reads", "fetches", "sets")


class ChangedReference(NamedTuple):
    """An edit that may show at `place` in the head. A trace covers it if it follows `definition` of the base."""

    definition: CodeDefinition | None
    place: CodeLine | None


class CitedCode:
    """The `lines` of `home` that set a value, whose typical names contain one of `signs`. May raise UNVERIFIABLE.

    `key` is the name that the manifest gives the key of a safeguard, and None for any other value.
    """

    def __init__(
        self, home: CodeDefinition, lines: range, signs: Sequence[str], key: str | None, difference: CodeDifference
    ) -> None:
        self.home = home
        self.lines = lines
        self.key = key
        self.difference = difference
        self._signs = tuple(map(plain, signs))

    @cached_property
    def statements(self) -> list[SyntaxNode]:
        return statements_at(self.lines, self.home.node)

    @cached_property
    def nodes(self) -> list[SyntaxNode]:
        return [node for statement in self.statements for node in own_nodes(statement)]

    @property
    def calls(self) -> list[SyntaxNode]:
        return [node for node in self.nodes if node.kind == "call"]

    @property
    def tests(self) -> list[SyntaxNode]:
        """Return the conditions of a cited check."""
        return [node.children[0] for node in self.statements if node.kind == "if" and self.key is not None]

    @cached_property
    def settings(self) -> list[SyntaxNode]:
        """Return the values that the cited lines set under a typical name, as `timeout=wait` does."""
        cited = [node for node in self.nodes if node.line in self.lines]
        pairs = filter(self._is_typical_pair, cited)
        setters = filter(self._is_typical_setter, cited)
        values: list[SyntaxNode] = []
        for node in (*pairs, *setters):
            values += node.children[1:]
        return values

    def _is_typical_pair(self, node: SyntaxNode) -> bool:
        """Return whether a node is a named argument or an entry whose key has a sign: `timeout=wait`."""
        return node.kind == "pair" and any(map(self.has_sign, node.children[0].walk()))

    def _is_typical_setter(self, node: SyntaxNode) -> bool:
        """Return whether a node is a call whose name has a sign: `client.setTimeout(wait)`."""
        return node.kind == "call" and self.has_sign(node)

    @cached_property
    def providers(self) -> list[SyntaxNode]:
        """Return the calls and constants that compute the value, or answer the cited check.

        Example: `backoff(BASE)` and `BASE` for `post(url, timeout=wait)` after `wait = backoff(BASE)`.
        """
        sources = sources_of(self._values_and_tests(), self.home.node, has_records=False)
        calls = [node for node in sources if node.kind == "call" and not is_named("same value", node.name)]
        constants = filter(self._is_constant_or_import, sources)
        setters = filter(self.has_sign, self.calls)
        return [*calls, *constants, *setters]

    @cached_property
    def inputs(self) -> list[SyntaxNode]:
        """Return all that a safeguard is computed from in its own function. A cited call may be the check itself."""
        roots = self._values_and_tests()
        if self.tests:  # what is assigned behind the tests doesn't decide them
            last_line = max(node.line for test in self.tests for node in test.walk())
            roots = [root for root in roots if root.line <= last_line]
        elif not self.settings:
            roots = [*roots, *self.calls]
        return sources_of(roots, self.home.node)

    @property
    def checking_nodes(self) -> list[SyntaxNode]:
        """Return the nodes of each `try` that has cited code, whose insert and handler are one check."""
        blocks = (node for node in self.home.node.walk() if node.kind == "try")
        cited = (block for block in blocks if any(node.line in self.lines for node in block.walk()))
        return sources_of([*self.nodes, *cited], self.home.node)

    def _values_and_tests(self) -> list[SyntaxNode]:
        """Return the settings, or else the cited conditions, their variables and what the cited lines assign."""
        tests = self.tests
        if self.settings and not tests:
            return self.settings
        # A check such as `if known.is_paid` depends on what loaded `known`.
        tested: list[SyntaxNode] = []
        for test in tests:
            tested += (node for node in test.walk() if node.kind == "name")
        return [*tests, *tested, *self._assigned_values()]

    def _assigned_values(self) -> list[SyntaxNode]:
        """Return what the cited lines assign to variables: `find(key)` in `known = find(key)`."""
        return [node.children[1] for node in self.nodes if assigned_names(node) and node.line in self.lines]

    def _is_constant_or_import(self, node: SyntaxNode) -> bool:
        if node.kind not in ("name", "member"):
            return False
        return node.name.isupper() or node.name in self.home.module.imports

    def has_sign(self, node: SyntaxNode) -> bool:
        return any(sign in plain(node.name) for sign in self._signs)

    def successor(self, old: CodeDefinition) -> CodeDefinition | None:
        return counterpart(old, self.difference.before, self.difference.after, self.difference.paths)

    def may_mean(self, use: SyntaxNode, definition: CodeDefinition, user: ParsedModule) -> bool:
        """Return whether a call or a name in the file `user` may mean a definition of that name."""
        module = definition.module
        receiver = use.children[0] if use.children else use
        if receiver.kind == "name" and receiver.name in user.imports and not definition.owner:
            # `stripe.NewClient` isn't the application's `NewClient`.
            return module.path in self.difference.before.paths_for(user, receiver.name)
        if user.path == module.path or not is_common(definition.name):
            return True
        # Many classes have a `create`, so the user must also name this one, its file or its interface.
        text = user.text.lower().replace("_", "").replace("-", "")
        owners = (definition.owner, stem_of(module.path), *module.bases.get(definition.owner, ()))
        return any(owner and plain(owner) in text for owner in owners)


def is_common(name: str) -> bool:
    """Return whether many classes have a method of this name, such as `create` or `equals`."""
    if is_named("method of any object", name):
        return True
    return len(words_in(name)) == 1 and any(has_verb(kind, name) for kind in _COMMON_VERBS)


def stem_of(path: str) -> str:
    return posixpath.basename(path).partition(".")[0]


def root_of(call: SyntaxNode) -> str:
    """Return `http` for `http.post()`, and `fetch` for `fetch()`."""
    receiver = call.children[0]
    return call.name if receiver.kind == "empty" else receiver.name
