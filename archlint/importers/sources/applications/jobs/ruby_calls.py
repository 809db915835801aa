"""Reads the calls of a Ruby method: their targets, their arguments, and the handling of their errors."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cached_property

from tree_sitter import Node

from archlint.importers.sources.applications.jobs.model import ANY_ERROR, MAX_ALIASES, Block, Handler, Span
from archlint.importers.sources.applications.jobs.ruby_classes import (
    CONSTANTS,
    RubyClass,
    RubyClasses,
    arguments_of,
    children_of,
    field_of,
    nodes_in,
    source_of,
)

RAISES_AGAIN = re.compile(r"(?<![.\w])(?:raise|fail|retry_job)\b(?![!?])")
_STATEMENT_LISTS = ("body_statement", "begin", "then", "else", "do", "block_body")
_ASSIGNMENTS = ("assignment", "operator_assignment")
_VARIABLES = ("identifier", "instance_variable")
_SERVICE_OBJECT_METHODS = ("call", "call!", "run", "run!", "execute", "perform")
"""By convention, such a method of a class makes an instance, and calls the method of the same name."""
_RUNS_A_JOB_INLINE = ("perform_now", "perform_inline", "perform_sync")
_KEEPS_KEYS = ("merge", "compact", "freeze")


def find_method(classes: RubyClasses, receiver: RubyClass, name: str, *, is_static: bool) -> RubyMethod | None:
    """Return the method that a call of `name` on a class or its instance runs, or None."""
    # Methods are keyed by (name, is_static). Some calls on a class end up in an instance method.
    keys = [(name, is_static)]
    if is_static and name in _SERVICE_OBJECT_METHODS:  # by convention, `Charge.call` runs `Charge.new.call`
        keys.append((name.rstrip("!"), False))
    if is_static and name in _RUNS_A_JOB_INLINE:
        keys.append(("perform", False))
    if is_static and receiver.node.type == "module":  # `extend self` and `module_function`
        keys.append((name, False))
    for ancestor in classes.ancestors(receiver):
        for key in keys:
            if key in ancestor.methods:
                return RubyMethod(classes, receiver, ancestor, key)
    return None


def errors_named(names: list[Node]) -> frozenset[str]:
    """Return the last part of each constant among the nodes, as the names of error classes."""
    return frozenset(source_of(name).rpartition(":")[2] for name in names if name.type in CONSTANTS)


def _hash_key(node: Node | None) -> str:
    """Return a symbol or string key without its colon or quotes."""
    return source_of(node).strip(":\"'")


class RubyMethod:
    """A method that `owner` defines, as it runs for the class `receiver`."""

    def __init__(self, classes: RubyClasses, receiver: RubyClass, owner: RubyClass, key: tuple[str, bool]) -> None:
        self.classes = classes
        self.receiver = receiver
        self.owner = owner
        self.node = owner.methods[key]
        self.is_static = key[1]
        self.span = owner.span(self.node)

    def calls(self) -> Iterator[RubyCall]:
        for node in nodes_in(self.node):
            if self.is_call(node):
                yield RubyCall(self, node)

    def is_call(self, node: Node) -> bool:
        """Return whether a node is a call. A bare word is one, unless it is a variable or part of another call."""
        if node.type != "identifier" or node.parent is None:
            return node.type == "call"
        is_name = node in (node.parent.child_by_field_name("method"), node.parent.child_by_field_name("name"))
        return not is_name and source_of(node) not in self._parameters and source_of(node) not in self._assignments

    def local_value(self, name: str) -> str:
        """Return the source of the only value assigned to a local variable, or ""."""
        values = self._assignments.get(name, [])
        return source_of(values[0]) if len(values) == 1 and name not in self._parameters else ""

    def definitions(self, name: str) -> list[str]:
        """Return the source of what gives a name its value: local assignments, a method or an instance variable."""
        if name in self._parameters or name in self._assignments:
            return [source_of(value) for value in self._assignments.get(name, ())]
        method = self.sibling(name)
        return [source_of(value) for value in ([method.node] if method else self._instance_variable_values(name))]

    def sibling(self, name: str) -> RubyMethod | None:
        """Return the method of this name on the same receiver, or None."""
        return find_method(self.classes, self.receiver, name, is_static=self.is_static)

    @cached_property
    def _parameters(self) -> set[str]:
        """Return the names of the parameters of the method and of its blocks."""
        lists = (node for node in nodes_in(self.node) if node.type.endswith("_parameters"))
        return {field_of(name, "name") or source_of(name) for names in lists for name in children_of(names)}

    @cached_property
    def _assignments(self) -> dict[str, list[Node]]:
        return _assignments_in(self.node)

    def _instance_variable_values(self, name: str) -> list[Node]:
        """Return the values that the methods of the class assign to `@name`."""
        variable = f"@{name.lstrip('@')}"
        methods = (method for method in self.owner.methods.values() if variable in source_of(method))
        return [value for method in methods for value in _assignments_in(method).get(variable, ())]

    def value_of(self, node: Node) -> tuple[RubyMethod, Node] | None:
        """Return a variable's only value, or a sibling method's result, with the method that contains it, or None."""
        # An assignment, such as `@client ||= Client.new`, has the value of its right side.
        if node.type in _ASSIGNMENTS:
            return self, node.named_children[-1]
        name = source_of(node)
        if node.type == "call" and not field_of(node, "receiver"):
            name = field_of(node, "method")
        elif node.type not in _VARIABLES or name in self._parameters:
            return None
        if name not in self._assignments and (method := self.sibling(name)) is not None:
            body = method.node.child_by_field_name("body")
            # A method returns its last expression, unless an explicit `return` leaves it earlier.
            if body is None or "return " in source_of(body):
                return None
            last_expression = children_of(body)[-1] if body.type == "body_statement" else body
            return method, last_expression
        values = self._assignments.get(name) or self._instance_variable_values(name)
        return (self, values[0]) if len(values) == 1 else None

    def path_of(self, node: Node | None, depth: int = 0) -> tuple[str, ...]:
        """Return the names in a call chain, such as `("Stripe::Charge", "create")`.

        The chain must start at a constant or `self`. Otherwise the result is empty.
        """
        if node is None or node.type == "self":
            return ("self",)
        if depth > MAX_ALIASES:
            return ()
        if node.type in CONSTANTS:
            assigned = self.owner.constants.get(source_of(node))
            return self.path_of(assigned, depth + 1) if assigned else (source_of(node),)
        # A receiver is replaced by its value, as `client` is in `client.create`. The outermost call keeps its name.
        if depth > 0 and (value := self.value_of(node)) is not None:
            method, expression = value
            return method.path_of(expression, depth + 1)
        if not self.is_call(node):
            return ()
        receiver = self.path_of(node.child_by_field_name("receiver"), depth + 1)
        return (*receiver, field_of(node, "method") or source_of(node)) if receiver else ()

    def keywords_in(self, nodes: list[Node], depth: int = 0) -> dict[str, str] | None:
        """Return the source of each hash key that these arguments pass, or None if one cannot be resolved."""
        keywords: dict[str, str] = {}
        for node in nodes:
            of_node = self._keywords_of(node, depth + 1) if depth <= MAX_ALIASES else None
            if of_node is None:
                return None
            keywords |= of_node
        return keywords

    def _keywords_of(self, node: Node, depth: int) -> dict[str, str] | None:
        """Return the hash keys that one argument passes, also through variables and `merge`, or None if unknown."""
        if node.type == "pair":
            key = _hash_key(node.child_by_field_name("key"))
            return {key: field_of(node, "value") or key}
        if node.type == "string" or source_of(node).startswith(("ENV[", "ENV.")):
            return {}  # Stripe accepts an API key in place of the options
        if node.type in ("hash", "hash_splat_argument") and source_of(node) != "**":
            return self.keywords_in(children_of(node), depth)
        if field_of(node, "method") in _KEEPS_KEYS:
            return self.keywords_in([node.named_children[0], *arguments_of(node)], depth)
        value = self.value_of(node)
        if value is None:
            return None
        method, expression = value
        initial = method.keywords_in([expression], depth)
        added = self._keys_added_to(source_of(node), depth)
        return None if initial is None or added is None else initial | added

    def _keys_added_to(self, variable: str, depth: int) -> dict[str, str] | None:
        """Return the keys that `merge!`, `update`, `store` and `[]=` add to a hash variable, or None if unknown."""
        merged: list[Node] = []
        for node in nodes_in(self.node):
            if field_of(node, "method") in ("merge!", "update", "store") and field_of(node, "receiver") == variable:
                merged += arguments_of(node)
        added = self.keywords_in(merged, depth)
        for target, values in self._assignments.items():
            if added is not None and target.startswith(f"{variable}["):
                key = target.removeprefix(variable).strip("[]:\"'")  # `amount` in `params[:amount]`
                added[key] = source_of(values[0])
        return added


def _assignments_in(method: Node) -> dict[str, list[Node]]:
    """Return the values that a method assigns, by the source of their target."""
    assigned: dict[str, list[Node]] = {}
    for node in nodes_in(method):
        if node.type in _ASSIGNMENTS:
            assigned.setdefault(field_of(node, "left"), []).append(node.named_children[-1])
    return assigned


class RubyCall:
    def __init__(self, method: RubyMethod, node: Node) -> None:
        self._method = method
        self._node = node
        self._path = method.path_of(node)
        self.name = ".".join(self._path).removeprefix("::").replace("::", ".")
        self.span = Span(method.owner.text, node.start_byte, (node.child_by_field_name("method") or node).end_byte)

    def target(self) -> RubyMethod | None:
        """Return the application's method that this call runs, or None."""
        method = self._method
        if not self._path:
            return None
        start, *between, name = self._path
        # Only `Class.method` and `Class.new.method` have a known receiver.
        if between not in ([], ["new"]):
            return None
        if start == "self":
            return find_method(method.classes, method.receiver, name, is_static=method.is_static and not between)
        receiver = method.classes.find(start, method.owner.scopes)
        return find_method(method.classes, receiver, name, is_static=not between) if receiver else None

    def keywords(self) -> dict[str, str] | None:
        """Return the source of each named argument, also inside hashes, or None if there may be others."""
        return self._method.keywords_in(arguments_of(self._node))

    def source(self) -> str:
        return source_of(self._node)

    def blocks(self) -> Iterator[Block]:
        """Yield the later statements and the `rescue` clauses around this call, the innermost first."""
        node = self._node
        while node != self._method.node and node.parent is not None:
            yield self._block_around(node, node.parent)
            node = node.parent

    def _block_around(self, node: Node, parent: Node) -> Block:
        """Return the statements that may fail and the `rescue` clauses that follow a node in its parent."""
        # `charge rescue nil` swallows every error.
        if parent.type == "rescue_modifier":
            return Block(handlers=(Handler(ANY_ERROR),))
        is_condition = parent.type in ("if", "unless") and node == parent.child_by_field_name("condition")
        if parent.type not in _STATEMENT_LISTS and not is_condition:
            return Block()
        following = [sibling for sibling in children_of(parent) if sibling.start_byte >= node.end_byte]
        later = tuple(
            source_of(sibling) for sibling in following if sibling.type != "rescue" and self._may_fail(sibling)
        )
        if node.type in ("rescue", "else"):  # sibling `rescue` clauses don't catch errors raised here
            return Block(later)
        return Block(later, tuple(_read_rescue_clause(sibling) for sibling in following if sibling.type == "rescue"))

    def _may_fail(self, statement: Node) -> bool:
        """Return whether a statement contains a call."""
        return any(map(self._method.is_call, (statement, *nodes_in(statement))))


def _read_rescue_clause(clause: Node) -> Handler:
    errors = errors_named(children_of(clause.child_by_field_name("exceptions"))) or ANY_ERROR
    raises = any(node.type == "identifier" and RAISES_AGAIN.match(source_of(node)) for node in nodes_in(clause))
    return Handler(errors, raises, source_of(clause))
