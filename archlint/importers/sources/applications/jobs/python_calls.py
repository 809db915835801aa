"""Reads the calls of a Python function: their targets, their arguments, and the handling of their errors."""

from __future__ import annotations

import ast
from collections.abc import Iterator, Sequence
from functools import cached_property

from archlint.importers.sources.applications.jobs.model import ANY_ERROR, MAX_ALIASES, Block, Handler
from archlint.importers.sources.applications.jobs.python_names import Definition, Scope, nodes_in

_CHANGES_KEYS = ("update", "setdefault")


def errors_named(node: ast.expr | None, scope: Scope) -> frozenset[str]:
    """Return the class names in an `except` clause or option: a class, a tuple, or a constant that holds one."""
    if node is None:
        return ANY_ERROR
    if (value := scope.value_of(node)) is not None:
        scope, node = value
    names = node.elts if isinstance(node, ast.Tuple | ast.List | ast.Set) else [node]
    return frozenset(scope.source(name).rpartition(".")[2] for name in names)


def retry_in(handler: ast.ExceptHandler) -> ast.Call | None:
    """Return the first `.retry()` call in an `except` clause, or None."""
    for node in nodes_in(handler):
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and node.func.attr == "retry":
            return node
    return None


class PythonFunction:
    def __init__(self, scope: Scope) -> None:
        self.scope = scope
        self.span = scope.span(scope.node)

    def calls(self) -> Iterator[PythonCall]:
        for node in nodes_in(self.scope.node):
            if isinstance(node, ast.Call):
                yield PythonCall(self, node)

    def local_value(self, name: str) -> str:
        """Return the source of the only value assigned to a local variable, or ""."""
        values = self.scope.bindings.get(name, [])
        return self.scope.source(values[0]) if len(values) == 1 else ""

    def definitions(self, name: str) -> list[str]:
        """Return the source of each binding of a name in the nearest scope that has it, except classes."""
        scope: Scope | None = self.scope
        while scope is not None and name not in scope.bindings:
            scope = scope.outer
        if scope is None:
            return []
        return [scope.source(node) for node in scope.bindings[name] if not isinstance(node, ast.ClassDef)]

    @cached_property
    def parents(self) -> dict[ast.AST, ast.AST]:
        """Return the parent of each node in the function's syntax tree."""
        return {child: node for node in ast.walk(self.scope.node) for child in ast.iter_child_nodes(node)}


class PythonCall:
    def __init__(self, function: PythonFunction, node: ast.Call) -> None:
        self._function = function
        self._scope = function.scope
        self._node = node
        self._called = self._scope.resolve(node.func)
        self.name = self._called if isinstance(self._called, str) else self._called.name
        self.span = self._scope.span(node.func)

    def target(self) -> PythonFunction | None:
        """Return the application's function that this call runs, or None."""
        if isinstance(self._called, Scope) and isinstance(self._called.node, Definition):
            return PythonFunction(self._called)
        return None

    def keywords(self) -> dict[str, str] | None:
        """Return the source of each named argument, also inside mappings, or None if there may be others."""
        return _keywords_in([*self._node.args, *self._node.keywords], self._scope, 0)

    def source(self) -> str:
        return self._scope.source(self._node)

    def blocks(self) -> Iterator[Block]:
        """Yield the later statements and the error handlers around this call, the innermost first."""
        node: ast.AST = self._node
        while (parent := self._function.parents.get(node)) is not None:
            yield self._block_of(_statements_after(node, parent))
            if isinstance(parent, ast.Try) and node in parent.body:
                yield Block(handlers=tuple(map(self._read_handler, parent.handlers)))
                yield self._block_of([*parent.orelse, *parent.finalbody])
            elif isinstance(parent, ast.With):
                yield Block(handlers=tuple(self._suppressed_by(parent)))
            node = parent

    def _block_of(self, statements: list[ast.stmt]) -> Block:
        """Return a block with the source of the statements that may fail."""
        return Block(tuple(self._scope.source(statement) for statement in statements if _may_fail(statement)))

    def _read_handler(self, clause: ast.ExceptHandler) -> Handler:
        raises = retry_in(clause) is not None or any(isinstance(node, ast.Raise) for node in nodes_in(clause))
        source = "\n".join(map(self._scope.source, clause.body))
        return Handler(errors_named(clause.type, self._scope), raises, source)

    def _suppressed_by(self, statement: ast.With) -> Iterator[Handler]:
        """Yield a handler for each error that a `with suppress(...)` swallows."""
        for item in statement.items:
            match item.context_expr:
                case ast.Call(func=ast.Name(id="suppress") | ast.Attribute(attr="suppress"), args=errors):
                    yield from (Handler(errors_named(error, self._scope)) for error in errors)


def _may_fail(statement: ast.stmt) -> bool:
    """Return whether a statement contains a call or a `raise`."""
    return any(isinstance(node, ast.Call | ast.Raise) for node in ast.walk(statement))


def _statements_after(node: ast.AST, parent: ast.AST) -> list[ast.stmt]:
    """Return the statements that follow a node in its block, or both branches if it is an `if` condition."""
    if isinstance(parent, ast.If) and node is parent.test:
        return [*parent.body, *parent.orelse]
    for _, block in ast.iter_fields(parent):
        if isinstance(node, ast.stmt) and isinstance(block, list) and node in block:
            return block[block.index(node) + 1 :]
    return []


def _keywords_in(nodes: Sequence[ast.AST], scope: Scope, depth: int) -> dict[str, str] | None:
    """Return the source of each keyword that these arguments pass, or None if one cannot be resolved."""
    keywords: dict[str, str] = {}
    for node in nodes:
        of_node = _keywords_of(node, scope, depth + 1) if depth <= MAX_ALIASES else None
        if of_node is None:
            return None
        keywords |= of_node
    return keywords


def _keywords_of(node: ast.AST, scope: Scope, depth: int) -> dict[str, str] | None:
    """Return the keywords that one argument passes, also through dicts and variables, or None if unknown."""
    match node:
        case ast.keyword(arg=None | "params" | "options"):  # `**more`, and the two mappings that a client takes
            return _keywords_in([node.value], scope, depth)
        case ast.keyword(arg=str(name)):
            return {name: scope.source(node.value)}
        case ast.Dict():
            entries = [_as_keyword(key, value) for key, value in zip(node.keys, node.values, strict=True)]
            return _keywords_in(entries, scope, depth)
        case ast.Call(func=ast.Name(id="dict")):
            return _keywords_in([*node.args, *node.keywords], scope, depth)
        case ast.Name(id=name) if name in scope.bindings:
            return _keywords_in([*scope.bindings[name], *_keys_added_to(name, scope)], scope, depth)
    return None


def _as_keyword(key: ast.expr | None, value: ast.expr) -> ast.AST:
    """Turn a dict entry into a keyword node. A computed key gives a node whose keywords are unknown."""
    # An entry without a key is `**other`.
    if key is None:
        return value
    return ast.keyword(str(key.value), value) if isinstance(key, ast.Constant) else ast.Pass()


def _keys_added_to(variable: str, scope: Scope) -> Iterator[ast.AST]:
    """Yield the keywords and mappings that item assignments, `update` and `setdefault` add to a dict variable."""
    for node in nodes_in(scope.node):
        match node:
            case ast.Assign(targets=[ast.Subscript(value=ast.Name(id=name), slice=key)]) if name == variable:
                yield _as_keyword(key, node.value)
            case ast.Call(func=ast.Attribute(value=ast.Name(id=name), attr=method)):
                if name == variable and method in _CHANGES_KEYS:
                    yield from (*node.args, *node.keywords)
