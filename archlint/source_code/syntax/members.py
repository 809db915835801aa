"""Finds the fields and methods that a file declares other than by a definition of their own."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Container, Hashable, Iterator
from functools import lru_cache

from tree_sitter import Node

from archlint.source_code.budget import spend
from archlint.source_code.syntax.lowering import field_of, last_name, text_of
from archlint.source_code.syntax.modules import CodeDefinition, ParsedModule
from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.vocabulary import is_named

_REMEMBERED_NAMES = 512
_FUNCTIONS = ("function", "callback")
_EXTENDED_CLASS = re.compile(r"(?:Object\.\w{1,20}\()?([A-Z]\w*+)\.")


class DeclaredField(CodeDefinition):
    """A whole declaration, with its type, modifiers, annotations and tags."""

    @property
    def outline(self) -> Hashable:
        """Return its tokens, without access modifiers and the options that only describe it."""
        tokens = []
        pending = [self._raw]
        while pending:
            raw = pending.pop()
            key = field_of(raw, "key", "name") if raw != self._raw else None
            if "comment" in raw.type or (self.module.lowering.role(raw) == "pair" and _only_describes(key)):
                continue
            pending += raw.children
            tokens += [] if raw.children else re.findall(r"""[^\s,;()"'@]++""", text_of(raw))
        return tuple(token for token in tokens if not is_named("access modifier", token))


def _only_describes(option: Node | None) -> bool:
    return is_named("describes a field", text_of(option))


@lru_cache(_REMEMBERED_NAMES)
def members_named(name: str, module: ParsedModule) -> list[CodeDefinition]:
    """Return the fields of a name, and the methods that the module's `definitions` lack.

    Examples: `paid: Date` in a literal, `schema.methods.paid = function () {}` and `define_method(:paid) { }`.
    """
    pattern = rf"\b{re.escape(name)}\b".encode()
    starts = [match.start() for match in re.finditer(pattern, module.text.encode(errors="replace"))]
    spend(len(starts))
    nodes = (root.named_descendant_for_byte_range(start, start + 1) for start in starts for root in module.roots)
    leaves = (leaf for leaf in nodes if leaf and not leaf.named_child_count and text_of(leaf).strip(":?!") == name)
    return list(filter(None, (_member_at(leaf, name, module) for leaf in leaves)))


def _member_at(leaf: Node, name: str, module: ParsedModule) -> CodeDefinition | None:
    role = module.lowering.role
    around = list(_ancestors(leaf))
    if method := _method_at(leaf, around, module):
        full_name = text_of(leaf).lstrip(":")
        if any(found.last_line == method.end_point[0] for found in module.by_name.get(full_name, ())):
            return None
        return CodeDefinition(module, method, _owner_of(around, module), full_name, is_function=True)
    if name.isupper() or any(role(raw) == "function" and field_of(raw, "name") for raw in around):
        return None
    field = _field_at(leaf, around, module)
    return DeclaredField(module, field, _owner_of(around, module), name) if field else None


def _ancestors(raw: Node) -> Iterator[Node]:
    while raw.parent is not None:
        raw = raw.parent
        yield raw


def _method_at(leaf: Node, around: list[Node], module: ParsedModule) -> Node | None:
    """Return the function that a name is given to: by its head, an assignment, a key, or as a call's first argument."""
    role = module.lowering.role
    for raw in around[:3]:
        target = field_of(raw, "left", "key", "name", "property")
        if target is None or target.end_byte != leaf.end_byte:
            continue
        if role(raw) == "function":
            return raw if field_of(raw, "body") else None
        value = module.lowering.parts(raw)[-1]
        if role(raw) in ("assign", "pair") and role(value) == "function":
            return value
    if role(leaf) not in ("string", "fragment"):
        return None
    # The function may be in a later call of the chain, as in `virtual("paid").get(function () {})`.
    calls = [raw for raw in around[:6] if role(raw) == "call"]
    if not calls or not is_named("declares a method", last_name(field_of(calls[0], "function", "method", "name"))):
        return None
    for call in calls:
        parts = (*call.named_children, *module.lowering.parts(field_of(call, "arguments")))
        if function := next((part for part in parts if role(part) in _FUNCTIONS), None):
            return function
    return None


def _field_at(leaf: Node, around: list[Node], module: ParsedModule) -> Node | None:
    role = module.lowering.role
    for index, raw in enumerate(around[:2]):
        target = field_of(raw, "left", "key", "name", "property")
        if target is None or target.end_byte != leaf.end_byte:
            continue
        if raw.type == "field_declaration":  # of a Go struct
            return raw
        if role(raw) == "pair" and any(_declares_fields(outer) for outer in around[index + 1 : index + 4]):
            return raw
        if role(raw) in ("assign", "declare"):
            # The member of a class is a child of its body.
            outer = around[index : index + 5]
            members = (member for member, owner in zip(outer, outer[2:], strict=False) if role(owner) == "class")
            return next(members, None)
    return None


def _declares_fields(call: Node) -> bool:
    return is_named("declares fields", last_name(field_of(call, "function", "constructor")))


def _owner_of(around: list[Node], module: ParsedModule) -> str:
    """Return the class around a member, or the one that its statement extends, or else the name of its file."""
    for raw in around:
        is_class = module.lowering.role(raw) == "class" or raw.type in ("class", "type_spec")
        if is_class and (name := last_name(field_of(raw, "name"))):
            return name
    extended = _EXTENDED_CLASS.match(text_of(around[-2])) if len(around) > 1 else None
    return extended[1] if extended else posixpath.basename(module.path).partition(".")[0]


def schema_fields(definition: CodeDefinition) -> tuple[SyntaxNode, ...]:
    """Return the fields of a variable such as `schema = new Schema({paid: Date})`, or none for any other."""
    if definition.is_function or definition.is_rejected or definition.node.kind not in ("assign", "declare"):
        return ()
    value = definition.node.children[1]
    if value.kind not in ("call", "new") or not is_named("declares fields", value.name):
        return ()
    literal = next((argument for argument in value.children[1:] if argument.kind == "collection"), None)
    return tuple(field for field in literal.children if field.kind == "pair") if literal else ()


def outline_without_fields(schema: CodeDefinition, kept: Container[str]) -> Hashable:
    """Return what identifies a schema, regardless of its fields other than the `kept` ones."""
    others = (field for field in schema_fields(schema) if field.children[0].name not in kept)
    ignored = {node for field in others for node in field.walk()}
    return tuple((node.kind, node.name) for node in schema.node.walk() if node not in ignored)
