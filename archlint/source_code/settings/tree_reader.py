"""Finds in a syntax tree what code does with the name at an offset."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache

from tree_sitter import Node

from archlint.source_code.settings.holders import Statement
from archlint.source_code.settings.mentions import Form, Mention
from archlint.source_code.syntax.lowering import field_of, last_name, text_of
from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.syntax.whole_file import FileTree

_ASSIGNMENTS = ("assign", "declare")
_SCOPES = ("block", "class", "function", "callback", "try")


class TreeReader:
    def __init__(self, tree: FileTree) -> None:
        self._tree = tree
        self._role = tree.lowering.role
        self._parts = tree.lowering.parts
        self._lower = tree.lowering.lower
        self._statement = cache(lambda raw: Statement(self._lower(raw)))

    def statement_at(self, offset: int) -> Statement:
        """Return the innermost statement around an offset."""
        token = self._tree.token_at(offset)
        statements = (raw for raw in _outwards(token) if not raw.parent or self._role(raw.parent) in _SCOPES)
        return self._statement(next(statements))

    def string_at(self, offset: int) -> tuple[int, int] | None:
        """Return the span of the string that has a character as text, or None. Interpolated code is not text."""
        token = self._tree.token_at(offset)
        string = token.parent if self._role(token) == "fragment" else token
        return string.byte_range if string and "string" in (self._role(string), token.type.partition("_")[0]) else None

    def is_rejected(self, offset: int) -> bool:
        """Return whether the grammar rejects the code around an offset."""
        return any(map(self._tree.lowering.is_rejected, _outwards(self._tree.token_at(offset))))

    def mention(self, start: int, end: int) -> Mention | None:
        """Return the mention of the name in a span, or None if a type or an import only declares it."""
        token = self._tree.token_at(end - 1)
        name = self._whole_name(token)
        if given := self._destructured(start, name) or self._given(start, name, last_name(token)):
            return given._replace(is_default=self._is_parameter(name))
        return None if any(self._role(raw) in ("skip", "import") for raw in _outwards(token)) else Mention(start)

    def _is_parameter(self, name: Node) -> bool:
        """Return whether a name is a parameter, or an item of a pattern. Its value is then only a default."""
        outer = name.parent.parent if name.parent else None
        return outer is not None and outer.type.endswith(("parameters", "_pattern"))

    def _whole_name(self, raw: Node) -> Node:
        """Return the largest node that only names what a token does, such as `pool.size` or `options["size"]`."""
        while (parent := raw.parent) and parent.parent and self._ends_name(parent, raw):
            raw = parent
        return raw

    def _ends_name(self, parent: Node, raw: Node) -> bool:
        role = self._role(parent)
        parts = self._parts(parent)
        if role == "call":  # Ruby's `pool.size`
            return raw == field_of(parent, "method") and raw.end_byte == parent.end_byte
        is_qualified = role in ("member", "index", "optional") or (role == "group" and raw.end_byte == parent.end_byte)
        return parts[-1:] == [raw] and (is_qualified or (role in ("group", "list", "pair", "string") and not parts[1:]))

    def _given(self, start: int, name: Node, word: str) -> Mention | None:
        """Return the mention if the code gives the name a value or arguments, or else None."""
        parent = name.parent or name
        role = self._role(parent)
        later = self._parts_after(name, parent)
        if role in (*_ASSIGNMENTS, "pair") and later:  # `size = 5` or `size: 5`
            return self._assigned(start, parent)
        if self._role(name) == "shorthand":  # JavaScript's `{ size }`
            return Mention(start, Form.KEY, self._lower(name).children[1:], name.byte_range)
        if self._has_default(parent):
            return self._listed(start, Form.ASSIGNED, later[-1:])
        if role in ("call", "new", "decorator"):
            return self._called(start, name, parent, word)
        if self._names_implicit_result(name, parent):
            return self._returned(start, parent)
        if self._may_be_key(name, parent, word):
            return self._listed(start, Form.FOLLOWED, later)
        return None

    def _parts_after(self, name: Node, parent: Node) -> list[Node]:
        return [part for part in self._parts(parent) if part.start_byte >= name.end_byte]

    def _has_default(self, raw: Node) -> bool:
        """Return whether a node is a parameter with a default, or an enum's member with a value: `size = 5`."""
        if self._role(raw) != "group":
            return False
        return bool(field_of(raw, "value")) or any(child.type == "=" for child in raw.children)

    def _called(self, start: int, name: Node, raw: Node, word: str) -> Mention | None:
        """Return the mention for `size(5)`, `new Size(5)` or `@Size(5)`, or None if the name isn't the callee."""
        call = self._lower(raw)
        if call.name != word:
            return None
        later = self._parts_after(name, raw)
        span = (later[0].start_byte, raw.end_byte) if later else (name.end_byte, name.end_byte)
        return Mention(start, Form.CALLED, call.children[1:], span)

    def _names_implicit_result(self, name: Node, parent: Node) -> bool:
        """Return whether it is the name of a function that returns its last statement: Ruby's `def size; 5; end`."""
        if self._role(parent) != "function" or "implicit-return" not in self._tree.grammar.traits:
            return False
        return name == field_of(parent, "name")

    def _returned(self, start: int, function: Node) -> Mention | None:
        """Return the mention for a function whose only statement is its value, or else None."""
        statements = self._parts(field_of(function, "body"))
        if len(statements) > 1:
            return None
        return self._listed(start, Form.ASSIGNED, statements)

    def _may_be_key(self, name: Node, parent: Node, word: str) -> bool:
        """Return whether a name may be the key of the values after it: `put("size", 5)` or `(SIZE, 5)`."""
        # A variable or a parameter before a comma is no key, but a text or a constant may be one.
        is_key = word.isupper() or text_of(name).startswith(("'", '"', ":"))
        role = self._role(parent)
        is_two_items = role == "collection" and len(self._parts(parent)) == 2
        is_entry = role in ("group", "list", "initializer") or is_two_items
        return is_key and is_entry

    def _listed(self, start: int, form: Form, values: Sequence[Node]) -> Mention | None:
        if not values:
            return None
        return Mention(start, form, tuple(map(self._lower, values)), (values[0].start_byte, values[-1].end_byte))

    def _assigned(self, start: int, raw: Node) -> Mention | None:
        """Return the mention for the target of an assignment, or for the key of a pair."""
        node = self._lower(raw)
        if node.kind not in (*_ASSIGNMENTS, "pair") or node.children[1].kind == "empty":
            return None
        is_cut_short = raw.next_sibling is not None and raw.next_sibling.is_error
        # The result of `+=` is unknown, and so is that of Ruby's `size = 5 if small`.
        is_uncertain = is_cut_short or node.name or self._role(raw.parent or raw) in ("if", "unless")
        values = () if is_uncertain else node.children[1:]
        form = Form.KEY if node.kind == "pair" else Form.ASSIGNED
        return Mention(start, form, values, self._parts(raw)[-1].byte_range)

    def _destructured(self, start: int, name: Node) -> Mention | None:
        """Return the mention for `const { SIZE = 5 } = process.env` or Go's `size, err := f()`, or else None."""
        item = name.parent if name.parent and self._role(name.parent) == "assign" else name
        pattern = item.parent
        if not pattern or not pattern.parent or self._role(pattern) not in ("collection", "list"):
            return None
        is_target = self._role(pattern.parent) in _ASSIGNMENTS and pattern == self._parts(pattern.parent)[0]
        whole = self._assigned(start, pattern.parent) if is_target else None
        if whole is None or not whole.values:
            return whole
        if self._role(name) != "shorthand":
            is_result = item == self._parts(pattern)[0] and whole.values[0].kind == "call"
            return whole if is_result else Mention(start, Form.ASSIGNED)
        value = SyntaxNode("member", text_of(name), whole.values)
        if item == name:
            return whole._replace(values=(value,))
        with_default = SyntaxNode("operation", "or", (value, self._lower(self._parts(item)[-1])))
        return whole._replace(values=(with_default,)) if whole.values[0].name == "env" else None


def _outwards(raw: Node | None) -> Iterator[Node]:
    """Yield a node, and each node around it."""
    while raw is not None:
        yield raw
        raw = raw.parent
