"""Resolves names in Python source: to a module, class or function of the application, or to a library's name."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from functools import cached_property
from io import StringIO
from itertools import accumulate

from archlint.importers.sources.applications.code import Code
from archlint.importers.sources.applications.formats.expressions import parse
from archlint.importers.sources.applications.formats.python import module_file
from archlint.importers.sources.applications.jobs.model import MAX_ALIASES, Span
from archlint.importers.sources.applications.texts import Text

Definition = ast.FunctionDef | ast.AsyncFunctionDef
_MAX_STEPS = 3 * MAX_ALIASES
"""An alias takes a step for its name, its attribute and its call."""


def nodes_in(root: ast.AST) -> Iterator[ast.AST]:
    """Yield the nodes below `root` in text order. Inner classes and functions are yielded but not entered."""
    waiting = list(ast.iter_child_nodes(root))[::-1]
    while waiting:
        node = waiting.pop()
        yield node
        if not isinstance(node, Definition | ast.ClassDef):
            waiting += list(ast.iter_child_nodes(node))[::-1]


class PythonModules:
    def __init__(self, code: Code) -> None:
        self._code = code
        self._parsed: dict[Text, Scope] = {}
        self._files: dict[tuple[str, Text | None, int], Text | None] = {}

    def of(self, text: Text) -> Scope:
        """Return the parsed module of a file as a scope."""
        if text not in self._parsed:
            self._parsed[text] = Scope(self, text, parse(text.text) or ast.Module([], []), None)
        return self._parsed[text]

    def named(self, dotted: str, importer: Text, level: int = 0) -> Scope | None:
        """Return the application's module that an import refers to, or None."""
        # An installed package wins over a file of the same name in some folder.
        if not level and dotted in self._code.packages:
            return None
        key = dotted, importer if level else None, level
        if key not in self._files:
            self._files[key] = module_file(self._code, *key)
        text = self._files[key]
        return self.of(text) if text is not None else None


class Scope:
    """A module, a class or a function. An instance is treated as its class."""

    def __init__(self, modules: PythonModules, text: Text, node: ast.AST, outer: Scope | None) -> None:
        self._modules = modules
        self.text = text
        self.node = node
        self.outer = outer
        self.name: str = getattr(node, "name", "")
        self._inner: dict[ast.AST, Scope] = {}

    def inner(self, node: ast.AST) -> Scope:
        """Return the scope of a class or function that is defined in this scope."""
        return self._inner.setdefault(node, Scope(self._modules, self.text, node, self))

    @cached_property
    def _line_starts(self) -> list[int]:
        """Return the offset at which each line of the file starts. Inner scopes share the list of their module."""
        if self.outer is not None:
            return self.outer._line_starts
        return [0, *accumulate(map(len, StringIO(self.text.text, newline="")))]

    def _offset(self, line: int, column: int) -> int:
        """Return the character offset of a line and column. Python's parser counts columns in bytes."""
        start = self._line_starts[line - 1]
        return start + len(self.text.text[start : start + column].encode()[:column].decode(errors="ignore"))

    def span(self, node: ast.AST) -> Span:
        assert isinstance(node, ast.expr | ast.stmt | ast.arg)
        end = self._offset(node.end_lineno or node.lineno, node.end_col_offset or 0)
        return Span(self.text, self._offset(node.lineno, node.col_offset), end)

    def source(self, node: ast.AST) -> str:
        """Return the source text of a node."""
        span = self.span(node)
        return self.text.text[span.start : span.end]

    @cached_property
    def bindings(self) -> dict[str, list[ast.AST]]:
        """Return the assigned values, imports, definitions and parameters of this scope, by name."""
        bindings: dict[str, list[ast.AST]] = {}
        for node in nodes_in(self.node):
            for name, value in self._bound_by(node):
                bindings.setdefault(name, []).append(value)
        return bindings

    def _bound_by(self, node: ast.AST) -> Iterator[tuple[str, ast.AST]]:
        """Yield each name that a node binds, with its value or definition."""
        match node:
            case (
                ast.Assign(targets=[target, *_], value=value) | ast.AnnAssign(target=target, value=ast.expr() as value)
            ):
                yield self.source(target), value
            case ast.AugAssign(target=target, value=value) | ast.For(target=target, iter=value):
                yield self.source(target), value
            case ast.Import() | ast.ImportFrom():
                yield from ((_bound_name(alias), node) for alias in node.names)
            case ast.arg(arg=name) | ast.FunctionDef(name=name) | ast.AsyncFunctionDef(name=name):
                yield name, node
            case ast.ClassDef(name=name):
                yield name, node

    def _scope_that_binds(self, name: str) -> Scope | None:
        """Return the nearest scope that binds a name, or None. A method does not see the names of its class."""
        scope: Scope | None = self
        while scope is not None:
            if name in scope.bindings and (scope is self or not isinstance(scope.node, ast.ClassDef)):
                return scope
            scope = scope.outer
        return None

    def value_of(self, node: ast.AST) -> tuple[Scope, ast.expr] | None:
        """Return the scope and value of a variable that this file assigns exactly once, or None."""
        if isinstance(node, ast.Name) and (holder := self._scope_that_binds(node.id)) is not None:
            value, *others = holder.bindings[node.id]
            if isinstance(value, ast.expr) and not others:
                return holder, value
        return None

    def resolve(self, node: ast.AST, steps: int = 0) -> Scope | str:
        """Return the application's scope that an expression refers to, or a library's dotted name, or ""."""
        if steps > _MAX_STEPS:
            return ""
        match node:
            case ast.Name(id="self" | "cls") if self.outer is not None and isinstance(self.outer.node, ast.ClassDef):
                return self.outer
            case ast.Name(id=name) if (holder := self._scope_that_binds(name)) is not None:
                return holder._resolve_binding(name, steps + 1)
            case ast.Attribute(value=value, attr=name):
                owner = self.resolve(value, steps + 1)
                if isinstance(owner, Scope):
                    return owner.member(name, steps + 1)
                return self._module_or_name(f"{owner}.{name}") if owner else ""
            case ast.Call(func=function):
                called = self.resolve(function, steps + 1)
                # An instance is treated as its class. What one of the application's functions returns is unknown.
                return called if isinstance(called, str) or isinstance(called.node, ast.ClassDef) else ""
        return ""

    def member(self, name: str, steps: int = 0) -> Scope | str:
        """Resolve an attribute to a scope of the application or a library's dotted name, or "" if it is unknown.

        It may be bound in the class or module, in a base class, as `self.name` in `__init__`, or be a submodule.
        """
        # A function has no members: `task.delay` does not run it in this job.
        if isinstance(self.node, Definition) or steps > _MAX_STEPS:
            return ""
        for scope in self.ancestors(steps):
            if name in scope.bindings:
                return scope._resolve_binding(name, steps + 1)
            for constructor in map(scope.inner, scope.bindings.get("__init__", ())):
                if f"self.{name}" in constructor.bindings:
                    return constructor._resolve_binding(f"self.{name}", steps + 1)
        is_package = self.outer is None and self.text.name.endswith("__init__.py")
        return (self._modules.named(name, self.text, level=1) or "") if is_package else ""

    def ancestors(self, steps: int = 0) -> list[Scope]:
        """Return this scope, followed by its base classes in the application."""
        ancestors = [self]
        for scope in ancestors:
            if isinstance(scope.node, ast.ClassDef):
                for base in scope.node.bases:
                    # A base class uses up several steps of the recursion limit, so that circular inheritance ends soon.
                    parent = (scope.outer or scope).resolve(base, steps + MAX_ALIASES)
                    if isinstance(parent, Scope) and parent not in ancestors:
                        ancestors.append(parent)
        return ancestors

    def _resolve_binding(self, name: str, steps: int) -> Scope | str:
        """Resolve a name that this scope binds. Return "" if it is bound several times."""
        node, *others = self.bindings[name]
        if isinstance(node, ast.Import | ast.ImportFrom):
            return self._resolve_import(name, node, steps)
        if others:
            return ""
        return self.inner(node) if isinstance(node, Definition | ast.ClassDef) else self.resolve(node, steps)

    def _resolve_import(self, name: str, statement: ast.Import | ast.ImportFrom, steps: int) -> Scope | str:
        """Resolve an imported name to a scope of the application or a library's dotted name, or "" if it is unknown."""
        alias = next(alias for alias in statement.names if _bound_name(alias) == name)
        if isinstance(statement, ast.Import):
            return self._module_or_name(alias.name if alias.asname else name)
        module = self._modules.named(statement.module or "", self.text, statement.level)
        if module is not None and module is not self:
            return module.member(alias.name, steps + 1)
        # The name may be a submodule, as in `from . import tasks`, or belong to a library.
        dotted = f"{statement.module or ''}.{alias.name}".lstrip(".")
        if statement.level:
            return self._modules.named(dotted, self.text, statement.level) or ""
        return self._module_or_name(dotted)

    def _module_or_name(self, dotted: str) -> Scope | str:
        """Return the application's module of this dotted name, or else the name itself."""
        return self._modules.named(dotted, self.text) or dotted


def _bound_name(alias: ast.alias) -> str:
    return alias.asname or alias.name.partition(".")[0]
