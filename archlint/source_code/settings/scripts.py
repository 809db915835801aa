"""Runs the statements of a file from top to bottom, and records what they assign. Calls are not followed."""

from __future__ import annotations

import re

from archlint.source_code.settings.expressions import Evaluator
from archlint.source_code.settings.values import Evaluated
from archlint.source_code.syntax.nodes import EMPTY, SyntaxNode

_MAX_SEARCHED = 5000


class Script(Evaluator):
    def run(self, *statements: SyntaxNode, is_certain: bool = True) -> None:
        """Evaluate statements. Unless it `is_certain` that they run, the values that they assign are unknown."""
        for statement in statements:
            parts = statement.children
            if statement.kind in ("assign", "declare"):
                self._run_assignment(statement, is_certain=is_certain)
            elif statement.kind == "if":
                self._run_branches(statement, is_certain=is_certain)
            elif statement.kind in ("block", "opaque", "switch", "with"):
                self.run(*parts, is_certain=is_certain)
            elif statement.kind == "try":
                self.run(parts[0], is_certain=is_certain)
                self.run(*parts[2:], is_certain=False)
            elif statement.kind in ("loop", "each"):
                self.run(parts[-1], is_certain=False)
            elif statement.kind == "unparsed":
                self.names |= {word.name: Evaluated() for word in parts if _may_assign(statement, word)}
            else:
                self.run_other(statement, is_certain=is_certain)

    def run_other(self, statement: SyntaxNode, *, is_certain: bool) -> None:
        """Evaluate a statement whose meaning depends on the kind of file, such as a call or an import."""

    def assign(self, target: SyntaxNode, evaluated: Evaluated) -> None:
        if target.kind == "name":
            self.names[target.name] = evaluated

    def _run_branches(self, branch: SyntaxNode, *, is_certain: bool) -> None:
        while branch.kind == "if":  # a long chain of `elif` is too deep for a recursion
            condition, then, otherwise = branch.children
            holds = self.of(condition).truth
            is_certain = is_certain and holds is not None
            self.run(EMPTY if holds is False else then, is_certain=is_certain)
            branch = EMPTY if holds else otherwise
        self.run(branch, is_certain=is_certain)

    def _run_assignment(self, statement: SyntaxNode, *, is_certain: bool) -> None:
        target, value = statement.children
        if value.kind == "empty":  # only a type is declared
            return
        if value.kind == "assign":  # `a = b = 5`
            self.run(value, is_certain=is_certain)
        while value.kind == "assign":
            value = value.children[1]
        if statement.name:  # `+=` or `||=`
            value = SyntaxNode("operation", statement.name, (target, value))
        # All values are evaluated before any is assigned, as in `a, b = b, a`.
        pairs = _unpacked(target, value if is_certain else EMPTY)
        results = [(name, self.at_place(node, name)) for name, node in pairs]
        for name, evaluated in results:
            self.assign(name, evaluated)


def _unpacked(target: SyntaxNode, value: SyntaxNode) -> list[tuple[SyntaxNode, SyntaxNode]]:
    """Return each target of an assignment with its value, which is EMPTY if it isn't written out."""
    if target.kind != "collection":
        return [(target, value)]
    if value.kind == "collection" and len(value.children) == len(target.children):
        return list(zip(target.children, value.children, strict=True))
    return [(name, EMPTY) for name in target.children]


def _may_assign(unparsed: SyntaxNode, word: SyntaxNode) -> bool:
    is_long = len(unparsed.name) > _MAX_SEARCHED
    return is_long or word is unparsed.children[0] or re.search(f"{word.name}=(?!=)", unparsed.name) is not None
