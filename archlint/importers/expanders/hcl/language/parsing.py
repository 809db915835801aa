"""Parses text into the syntax tree. This is the only module that knows tree-sitter."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import cache, partial

import tree_sitter_hcl
from tree_sitter import Language, Node, Parser

from archlint.importers.expanders.hcl.language.limits import MAX_NESTING
from archlint.importers.expanders.hcl.language.operators import Token, parse_operators
from archlint.importers.expanders.hcl.language.syntax import (
    SPLAT_ITEM,
    Attribute,
    Block,
    Broken,
    Call,
    Expression,
    For,
    Index,
    ListOf,
    Literal,
    Name,
    ObjectOf,
    Splat,
)
from archlint.importers.expanders.hcl.language.templates import Marker, template_of, unescaped
from archlint.importers.expanders.hcl.language.values import EvaluationError, normalized_number
from archlint.importers.reading.tokens import mask_tokens
from archlint.production.parts import Origin, SourceFile

_NOT_ASCII = re.compile(r"[^\x01-\x7f]")
_PLAIN_STRINGS = re.compile(r'^(?>(?:[\w \t=:,.(\[\]-]*+"[^"\\{*\r\n]*+")+)', re.MULTILINE)
"""A line's leading strings, up to anything that may start or end an escape, an interpolation or a block comment."""
_LINE_END = re.compile(r"[ \t]*+(?:[\r\n#}]|//|/\*|\Z)")
_END = "END_OF_TEMPLATE_0"
_OPERATOR_NODES = frozenset({"expression", "operation", "binary_operation", "unary_operation", "conditional"})
_WRAPPERS = frozenset({"literal_value", "collection_value", "for_expr", "template_expr"})
_TEMPLATES = ("string_lit", "quoted_template", "heredoc_template")
_ACCESS_NODES = frozenset({"get_attr", "index", "splat"})
_DIRECTIVES = {
    "template_interpolation": "value", "template_if_intro": "if", "template_else_intro": "else",
    "template_if_end": "end", "template_for_start": "for", "template_for_end": "end",
}  # fmt: skip


@cache
def _parser() -> Parser:
    """Return the shared tree-sitter parser for HCL."""
    return Parser(Language(tree_sitter_hcl.language()))


def _tree(text: str) -> Node:
    """Return the root node of the tree-sitter tree of a text."""
    if "#{" in text:
        text = mask_tokens(text)
    # The parser gets one byte for each character, so that its offsets are indexes of the text.
    source = _NOT_ASCII.sub("x", text) + "\n"
    # The grammar builds a node for each character of a string, but skips spaces. Values are read from the text.
    root = _parser().parse(_PLAIN_STRINGS.sub(_blank_strings, source).encode()).root_node
    # After a syntax error, such as an unclosed quote, what was blanked may be code.
    return _parser().parse(source.encode()).root_node if root.has_error else root


def _blank_strings(match: re.Match[str]) -> str:
    """Return the matched text with spaces in place of the content of its strings."""
    pieces = match[0].split('"')
    pieces[1::2] = [" " * len(content) for content in pieces[1::2]]
    return '"'.join(pieces)


def comment_starts(text: str) -> Iterator[int]:
    """Yield the index at which each comment in an HCL text starts."""
    waiting = [_tree(text)]
    while waiting:
        node = waiting.pop()
        if node.type == "comment":
            yield node.start_byte
        elif node.type not in _TEMPLATES:
            waiting += node.children


def parse(text: str, file: SourceFile | None = None) -> tuple[Block, int | None]:
    """Return the blocks and attributes of a text, and the index of its first syntax error or None."""
    root = _tree(text)
    body = _Reader(text, file).block(root, depth=0)
    if not root.has_error:
        return body, None
    return body, min(_first_error(root), len(text))


def parse_expression(text: str) -> Expression:
    """Return the expression that a text holds, or Broken if it has a syntax error."""
    body, error = parse(f"x = {text}")
    return body.attributes["x"].expression if error is None and "x" in body.attributes else Broken()


def parse_template(text: str) -> Expression:
    """Return the expression of a template file's content, or of a string in the JSON syntax."""
    if "${" not in text and "%{" not in text:
        return Literal(text)
    # The parser only reads whole files, so wrap the text in a heredoc.
    body, error = parse(f"x = <<{_END}\n{text}\n{_END}")
    return body.attributes["x"].expression if error is None and "x" in body.attributes else Broken()


def _first_error(node: Node) -> int:
    """Return the index of the first syntax error below a node."""
    while not node.is_error and (faulty_child := next((child for child in node.children if child.has_error), None)):
        node = faulty_child
    return node.start_byte


def _children_of_type(node: Node, *types: str) -> list[Node]:
    return [child for child in node.children if child.type in types]


class _Reader:
    """Converts the nodes of tree-sitter to the syntax tree."""

    def __init__(self, text: str, file: SourceFile | None) -> None:
        self._text = text
        self._file = file

    def block(self, node: Node, depth: int) -> Block:
        """Return the Block of a block node or of a whole file. It is open if a part of it cannot be parsed."""
        heading = _children_of_type(node, "identifier", "string_lit") if node.type == "block" else []
        if heading:
            type, *labels = [self._text_of(word).strip('"') for word in heading]
            block = Block(type, tuple(labels), self._origin(heading[0], heading[-1]))
        else:
            block = Block(type="", labels=(), origin=None)
        block.is_open = depth > MAX_NESTING or node.is_error or (node.type == "block" and node.has_error)
        children = [] if depth > MAX_NESTING else list(node.children)
        # The list grows: a body adds its children, and an error node adds the blocks that survived in it.
        for child in children:
            if child.type in ("body", "ERROR"):
                children += child.children if child.type == "body" else _children_of_type(child, "block", "body")
                block.is_open |= child.is_error
            elif child.type == "attribute":
                key = child.children[0]
                block.attributes[self._text_of(key)] = Attribute(
                    self._origin(key, key), partial(self._attribute_expression, child)
                )
            elif child.type == "block":
                block.blocks.append(self.block(child, depth + 1))
        return block

    def _text_of(self, node: Node) -> str:
        return self._text[node.start_byte : node.end_byte]

    def _origin(self, first: Node, last: Node) -> Origin | None:
        """Return the origin from the first to the last node, or None if the text has no file."""
        return None if self._file is None else Origin(self._file, first.start_byte, last.end_byte)

    def _attribute_expression(self, attribute: Node) -> Expression:
        """Return the expression of an attribute node, or Broken if it has a syntax error."""
        # The parser may end an attribute before an error, as after the 1 of `1 +`.
        is_whole = not attribute.has_error and _LINE_END.match(self._text, attribute.end_byte)
        return self._child_expressions(attribute, 0)[0] if is_whole else Broken()

    def _child_expressions(self, node: Node, depth: int) -> list[Expression]:
        return [self._expression(child, depth + 1) for child in _children_of_type(node, "expression")]

    def _expression(self, node: Node, depth: int) -> Expression:
        """Return the expression of a node, or Broken if it is nested too deeply."""
        if depth > MAX_NESTING:
            return Broken()
        # The grammar does not nest operators as HCL does, so they are put in a row and combined again.
        tokens: list[Token] = []
        waiting = [node]
        type = node.type  # tree-sitter builds a new string on each access
        while waiting:
            node = waiting.pop()
            previous_type = type
            type = node.type
            # In `a[*].b[*].c`, the second splat applies to each item of the first.
            if previous_type == type == "splat" and isinstance(last := tokens[-1], Splat):
                tokens[-1] = Splat(last.source, self._apply_step(last.each, node, depth))
            elif type == "(":
                # The content of parentheses becomes a single operand.
                while (child := waiting.pop()).type != ")":
                    if child.type == "expression":
                        tokens.append(self._expression(child, depth + 1))
            elif type in _OPERATOR_NODES or type in _WRAPPERS:
                waiting += reversed(node.children)
            elif type in _ACCESS_NODES and not isinstance(tokens[-1], str):
                # `.name`, `[key]` and `[*]` attach to the operand before them.
                tokens[-1] = self._apply_step(tokens[-1], node, depth)
            elif type != "comment":
                # An unnamed node is an operator, and its type is its sign.
                tokens.append(self._term(node, depth) if node.is_named else type)
        return parse_operators(tokens)

    def _apply_step(self, source: Expression, node: Node, depth: int) -> Expression:
        """Return `source` followed by the attribute access, index or splat of a node."""
        last_child = node.children[-1]
        if node.type == "get_attr":
            return Index(source, Literal(self._text_of(last_child)))
        if last_child.type == "legacy_index":  # `list.0`
            return Index(source, Literal(self._text_of(last_child)[1:].strip()))
        if last_child.type == "new_index":
            return Index(source, self._child_expressions(last_child, depth)[0], in_brackets=True)
        # What remains is a splat, `.*` or `[*]`, whose node also holds the steps after it.
        steps = _children_of_type(last_child, *_ACCESS_NODES)
        # After `.*`, an index in brackets applies to the whole result, not to each item.
        bracket_positions = [position for position, step in enumerate(steps) if step.children[-1].type == "new_index"]
        per_item_count = bracket_positions[0] if bracket_positions and last_child.type == "attr_splat" else len(steps)
        per_item: Expression = Name(SPLAT_ITEM)
        for step in steps[:per_item_count]:
            per_item = self._apply_step(per_item, step, depth)
        source = Splat(source, per_item)
        for step in steps[per_item_count:]:
            source = self._apply_step(source, step, depth)
        return source

    def _term(self, node: Node, depth: int) -> Expression:
        """Return the expression of an operand: a name, literal, template, list, object, call or `for`."""
        match node.type:
            case "variable_expr":
                return Name(self._text_of(node))
            case "numeric_lit":
                return _number(self._text_of(node))
            case "bool_lit" | "null_lit":
                return Literal({"true": True, "false": False}.get(self._text_of(node)))
            case type if type in _TEMPLATES:
                return self._template(node, depth)
            case "tuple":
                return ListOf(tuple(self._child_expressions(node, depth)))
            case "object":
                return ObjectOf(
                    tuple(self._object_entry(entry, depth) for entry in _children_of_type(node, "object_elem"))
                )
            case "function_call":
                argument_lists = _children_of_type(node, "function_arguments")
                arguments = tuple(self._child_expressions(argument_lists[0], depth)) if argument_lists else ()
                has_ellipsis = bool(argument_lists and _children_of_type(argument_lists[0], "ellipsis"))
                return Call(self._text_of(node.children[0]), arguments, expands=has_ellipsis)
            case "for_tuple_expr" | "for_object_expr":
                return self._for_expression(node, depth)
        return Broken()

    def _object_entry(self, node: Node, depth: int) -> tuple[Expression, Expression, Origin | None]:
        """Return the key, the value and the origin of one entry of an object."""
        key, value = self._child_expressions(node, depth)
        key_node = node.children[0]
        # A bare name is a literal key. Only `(name)` is evaluated.
        if isinstance(key, Name) and not self._text_of(key_node).startswith("("):
            key = Literal(key.name)
        return key, value, self._origin(key_node, key_node)

    def _for_expression(self, node: Node, depth: int) -> Expression:
        intro = _children_of_type(node, "for_intro")[0]
        *key, value = self._child_expressions(node, depth)  # only `{for ... : key => value}` has a key
        if_clauses = _children_of_type(node, "for_cond")
        condition = self._child_expressions(if_clauses[0], depth)[0] if if_clauses else None
        source = self._child_expressions(intro, depth)[0]
        groups = bool(_children_of_type(node, "ellipsis"))
        return For(self._loop_names(intro), source, value, key[0] if key else None, condition, groups)

    def _loop_names(self, node: Node) -> tuple[str, str]:
        """Return the names of a loop's key, which may be empty, and of its item."""
        names = [self._text_of(child) for child in _children_of_type(node, "identifier")]
        key_name = names[-2] if len(names) > 1 else ""
        item_name = names[-1] if names else ""
        return key_name, item_name

    def _template(self, node: Node, depth: int) -> Expression:
        """Return the expression of a quoted string or a heredoc."""
        start = node.start_byte + 1
        end = node.end_byte - 1
        is_heredoc = node.type == "heredoc_template"
        if is_heredoc:
            # The body is the lines between the opening and closing markers.
            end = self._text.rfind("\n", start, end) + 1
            start = self._text.find("\n", start) + 1
            if self._text_of(node.children[-1]).strip() == _END:
                end -= 1  # `parse_template` added this line break
        elif "{" not in self._text[start:end]:  # most strings have no interpolation
            return Literal(unescaped(self._text[start:end], is_heredoc))
        # The grammar drops white space next to interpolations, so the text is taken from between them.
        pieces: list[str | Marker] = []
        for child in _marker_nodes(node.children):
            pieces += [unescaped(self._text[start : child.start_byte], is_heredoc), self._marker(child, depth)]
            start = child.end_byte
        pieces.append(unescaped(self._text[start:end], is_heredoc))
        return template_of(pieces, self._text.startswith("<<-", node.start_byte))

    def _marker(self, node: Node, depth: int) -> Marker:
        """Return the Marker of a `${...}` or `%{...}` node."""
        text = self._text_of(node)
        expression = next(iter(self._child_expressions(node, depth)), Broken())
        return Marker(
            _DIRECTIVES[node.type],
            expression,
            self._loop_names(node),
            strips_before=text[2:3] == "~",
            strips_after=text[-2:-1] == "~",
        )


def _marker_nodes(nodes: Sequence[Node]) -> Iterator[Node]:
    """Yield the `${...}` and `%{...}` nodes of a template in order, including those inside directives."""
    waiting = list(reversed(nodes))
    while waiting:
        node = waiting.pop()
        if node.type in _DIRECTIVES:
            yield node
        elif node.type in ("template_directive", "template_if", "template_for"):
            waiting += reversed(node.children)


def _number(text: str) -> Expression:
    """Return the literal of a number's text, or Broken if it is invalid or too large."""
    try:
        return Literal(int(text) if text.isdigit() and len(text) < 40 else normalized_number(float(text)))
    except ValueError, EvaluationError:
        return Broken()
