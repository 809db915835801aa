"""Finds the classes and modules of a Ruby application. A file is parsed when one of its names is first needed."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cached_property

import tree_sitter_ruby
from tree_sitter import Language, Node, Parser

from archlint.importers.sources.applications.code import Code
from archlint.importers.sources.applications.jobs.model import Span
from archlint.importers.sources.applications.texts import Text

CONSTANTS = ("constant", "scope_resolution")
_DEFINED = re.compile(r"\b(?:class|module) ([\w:]{1,200})")
_NOT_ASCII = re.compile(r"[^\x00-\x7f]")
_DEFINITIONS = ("class", "module", "method", "singleton_method")


def source_of(node: Node | None) -> str:
    return node.text.decode() if node is not None and node.text else ""


def field_of(node: Node, name: str) -> str:
    """Return the source of a node's named field, or ""."""
    return source_of(node.child_by_field_name(name))


def children_of(node: Node | None) -> list[Node]:
    """Return the named children of a node, without comments."""
    return [child for child in node.named_children if child.type != "comment"] if node is not None else []


def arguments_of(call: Node) -> list[Node]:
    return children_of(call.child_by_field_name("arguments"))


def nodes_in(root: Node) -> Iterator[Node]:
    """Yield the nodes below `root` in text order. Inner classes and methods are yielded but not entered."""
    waiting = root.named_children[::-1]
    while waiting:
        node = waiting.pop()
        yield node
        if node.type not in _DEFINITIONS:
            waiting += node.named_children[::-1]


class RubyClass:
    """One `class` or `module` statement. `scopes` are its full name and those of the enclosing classes."""

    def __init__(self, text: Text, node: Node, scopes: tuple[str, ...]) -> None:
        self.text = text
        self.node = node
        self.scopes = scopes
        self.name = scopes[0]

    def span(self, node: Node) -> Span:
        return Span(self.text, node.start_byte, node.end_byte)

    @cached_property
    def _body_nodes(self) -> list[Node]:
        return list(nodes_in(self.node))

    @cached_property
    def methods(self) -> dict[tuple[str, bool], Node]:
        """Return the method definitions, by name and by whether they are class methods."""
        methods = {}
        for node in self._body_nodes:
            if node.type in ("method", "singleton_method"):
                holder = node.parent.parent if node.parent else None
                is_static = node.type == "singleton_method" or (holder is not None and holder.type == "singleton_class")
                methods[field_of(node, "name"), is_static] = node
        return methods

    @cached_property
    def constants(self) -> dict[str, Node]:
        """Return the value of each assignment in the class body, by name."""
        return {
            field_of(node, "left"): node.named_children[-1] for node in self._body_nodes if node.type == "assignment"
        }

    def macros(self, *names: str) -> list[Node]:
        """Return the calls of these names outside methods, such as `include`, also in a concern's `included` block."""
        return [node for node in self._body_nodes if node.type == "call" and field_of(node, "method") in names]

    @cached_property
    def parents(self) -> list[Node]:
        """Return the name nodes of the included modules, followed by that of the superclass."""
        modules = [name for call in self.macros("include", "prepend") for name in arguments_of(call)]
        return [*reversed(modules), *children_of(self.node.child_by_field_name("superclass"))]


class RubyClasses:
    def __init__(self, code: Code) -> None:
        self._parser = Parser(Language(tree_sitter_ruby.language()))
        self._parsed: dict[Text, list[RubyClass]] = {}
        self._files_by_class_name: dict[str, list[Text]] = {}
        for text in code.sources or ():
            for name in _DEFINED.findall(text.text):
                self._files_by_class_name.setdefault(name.rpartition(":")[2], []).append(text)

    def defined_in(self, text: Text) -> list[RubyClass]:
        """Return the classes and modules that a file defines."""
        if text not in self._parsed:
            self._parsed[text] = list(self._parse_classes(text))
        return self._parsed[text]

    def _parse_classes(self, text: Text) -> Iterator[RubyClass]:
        """Yield each class and module of a file, including nested ones, with a full name such as `Billing::Job`."""
        # With one byte for each character, the offsets of the parser are indexes of the text.
        root = self._parser.parse(_NOT_ASCII.sub("x", text.text).encode()).root_node
        waiting: list[tuple[Node, tuple[str, ...]]] = [(root, ())]
        for holder, outer_scopes in waiting:
            for node in nodes_in(holder):
                if node.type in ("class", "module"):
                    own_name = field_of(node, "name").removeprefix("::")
                    full_name = f"{outer_scopes[0]}::{own_name}" if outer_scopes else own_name
                    scopes = (full_name, *outer_scopes)  # the innermost first
                    waiting.append((node, scopes))
                    yield RubyClass(text, node, scopes)

    def find(self, name: str, scopes: tuple[str, ...]) -> RubyClass | None:
        """Look up a class as Ruby does, from the innermost scope outwards. Return None if it is not defined."""
        files = self._files_by_class_name.get(name.rpartition(":")[2], ())
        defined = [ruby_class for text in files for ruby_class in self.defined_in(text)]
        for full_name in (*(f"{scope}::{name}" for scope in scopes), name.removeprefix("::")):
            statements = [ruby_class for ruby_class in defined if ruby_class.name == full_name]
            if statements:  # other files open a class only to use it as a namespace
                return max(statements, key=lambda statement: len(statement.methods))
        return None

    def ancestors(self, start: RubyClass) -> list[RubyClass]:
        """Return a class, followed by its modules and superclasses in the application, the nearest first."""
        ancestors = [start]
        for ancestor in ancestors:
            for name in ancestor.parents:
                parent = self.find(source_of(name), ancestor.scopes)
                if parent is ancestor:  # `class ApplicationJob < ApplicationJob` inside a module
                    parent = self.find(source_of(name), ())
                if parent is not None and parent not in ancestors:
                    ancestors.append(parent)
        return ancestors
