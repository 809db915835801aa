"""Parses a file for the readers of comments and settings, which need offsets, and the code around a syntax error."""

from __future__ import annotations

import re
from functools import cached_property

from msgspec.structs import replace
from tree_sitter import Node

from archlint.knowledge.grammars import Grammar, roles_of
from archlint.source_code.syntax.lowering import Lowering, field_of, text_of, unparsed
from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.syntax.parsing import parse
from archlint.source_code.syntax.tokens import is_docstring

_WIDE_CHARACTER = re.compile(r"[^\0-\x7f]")
_LONE_RETURN = re.compile(r"\r(?!\n)")
_OUTLAST_ERRORS = frozenset({"block", "class", "function", "if", "try", "catch", "with", "each", "loop"})
"""The roles whose other statements can still be read if they have a syntax error of their own."""


class FileTree:
    """The syntax tree of a text. Its offsets count characters, because the parser gets one byte for each."""

    def __init__(self, path: str, text: str, grammar: Grammar) -> None:
        narrow = _WIDE_CHARACTER.sub(lambda match: " " if match[0].isspace() else "x", text)
        self.root = parse(path, _LONE_RETURN.sub("\n", f"{narrow}\n").encode(), grammar)
        self.grammar = grammar
        self.lowering = _FileLowering(roles_of(grammar), text)

    @cached_property
    def node(self) -> SyntaxNode:
        """Return the file's statements as one block."""
        statements = [self.root] if self.root.is_error else self.lowering.parts(self.root)
        return SyntaxNode("block", "", tuple(map(self.lowering.lower, statements)))

    def token_at(self, offset: int) -> Node:
        return self.root.descendant_for_byte_range(offset, offset + 1) or self.root

    def comment_at(self, offset: int) -> Node | None:
        """Return the comment or docstring at an offset, or None."""
        token = self.token_at(offset)
        if "comment" in token.type:
            return token
        string = token.parent if token.type == "string_start" else None
        return string if string and string.parent and is_docstring(string.parent) else None


class _FileLowering(Lowering):
    """Also keeps Python's classes and imports, and names a collection or spread by its first token, such as `{` or `*`.

    A syntax error only costs the expression that has it.
    """

    def __init__(self, roles: dict[str, str], text: str) -> None:
        super().__init__(roles)
        self._text = text

    def is_rejected(self, raw: Node) -> bool:
        has_own_error = raw.has_error and any(child.is_error or child.is_missing for child in raw.children)
        return raw.is_error or (has_own_error and self.role(raw) not in _OUTLAST_ERRORS)

    def lower(self, raw: Node | None) -> SyntaxNode:
        if raw is None:
            return super().lower(raw)
        role = self.role(raw)
        try:
            if role in ("class", "import"):
                return self._lower_class(raw) if role == "class" else self._lower_import(raw)
            node = super().lower(raw)
        except RecursionError:
            return unparsed(raw)
        if node.kind in ("loop", "each") and (otherwise := field_of(raw, "alternative")):  # it may not run either
            return SyntaxNode("block", "", (node, SyntaxNode("loop", "", (self.lower(otherwise),))))
        has_mark = role == node.kind and role in ("collection", "spread")
        return replace(node, name=raw.children[0].type) if has_mark else node

    def _lower_class(self, raw: Node) -> SyntaxNode:
        bases = SyntaxNode("collection", "", tuple(self._children(field_of(raw, "superclasses"))))
        children = (bases, self._field(raw, "body"))
        return SyntaxNode("class", text_of(field_of(raw, "name")), children, raw.start_point[0], raw.start_byte)

    def _lower_import(self, raw: Node) -> SyntaxNode:
        module = field_of(raw, "module_name")
        names = (SyntaxNode("text", " ".join(text_of(part).split())) for part in self.parts(raw) if part != module)
        return SyntaxNode("import", text_of(module), tuple(names))

    def _lower_fragment(self, raw: Node) -> SyntaxNode:
        return SyntaxNode("text", self._text[raw.start_byte : raw.end_byte], (), raw.start_point[0], raw.start_byte)

    def _lower_call(self, raw: Node) -> SyntaxNode:
        call = super()._lower_call(raw)
        if call.name == "freeze" and call.children[0].kind != "empty":  # it returns its object
            return call.children[-1]
        is_attribute = call.kind == "call" and field_of(raw, "receiver") and not field_of(raw, "arguments", "block")
        return replace(call, kind="member") if is_attribute else call  # Ruby's `config.size`

    def _lower_group(self, raw: Node) -> SyntaxNode:
        decorated = field_of(raw, "definition")  # a function has its decorators itself
        return self.lower(decorated) if decorated else super()._lower_group(raw)
