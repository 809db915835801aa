"""Reads an HCL file as mappings and lists, so that its edits can be found like those of a YAML file."""

from __future__ import annotations

import re

from archlint.gate.diff.line_values import ComputedValue
from archlint.importers.expanders.hcl.language import syntax
from archlint.importers.expanders.hcl.language.parsing import parse
from archlint.production.parts import Fields, Items, Origin, Part, SourceError, SourceFile

_KEEP_KEYS = ("jsonencode", "yamlencode", "merge", "concat", "tomap", "tolist", "toset")
"""Functions whose result has the keys and values of their arguments."""
_LINE = re.compile(r"^(?P<indent>[ \t]*)(?P<code>.*)", re.MULTILINE)


def hcl_document(file: SourceFile) -> Part:
    """Return a file with each block under its type and labels. Raises SourceError for a syntax error."""
    body, error = parse(file.text, file)
    if error is not None:
        raise SourceError(file.name, "it isn't valid HCL")
    start = Origin(file, 0, 0)
    document = _attributes_of(body, start)
    for block in body.blocks:
        parent = document
        for key in (block.type, *block.labels):
            if not parent[key].is_mapping:
                parent.value.put(key, _part(Fields(), block.origin or start))
            parent = parent[key]
        # `locals` and `provider` may occur several times, and so may a key in them.
        for key, part in _body_of(block, start).items():
            while key in parent.value:
                key += "'"
            parent.value.put(key, part)
    return document


def _attributes_of(block: syntax.Block, fallback: Origin) -> Part:
    fields = Fields()
    for name, attribute in block.attributes.items():
        fields.put(name, _part_of(attribute.expression, attribute.origin or fallback))
    return _part(fields, block.origin or fallback)


def _body_of(block: syntax.Block, fallback: Origin) -> Part:
    """Return a block's attributes, and a list for each type of nested block."""
    body = _attributes_of(block, fallback)
    for inner in block.blocks:
        key = " ".join((inner.type, *inner.labels))
        if not body[key].is_list:
            body.value.put(key, _part(Items(), inner.origin or fallback))
        body[key].value.add(_body_of(inner, fallback))
    return body


def _part_of(expression: syntax.Expression, origin: Origin) -> Part:
    fields = Fields()
    items = Items()
    match expression:
        case syntax.Literal(data):
            return _part(data, origin)
        case syntax.ListOf(expressions):
            for item in expressions:
                items.add(_part_of(item, origin))
            return _part(items, origin)
        case syntax.Call(name, arguments, False) if name in _KEEP_KEYS:
            for index, argument in enumerate(arguments):
                fields.put(f"{name}({index})", _part_of(argument, origin))
            return _part(fields, origin)
        case syntax.ObjectOf(entries) if all(isinstance(key, syntax.Literal) for key, _, _ in entries):
            for key, value, entry_origin in entries:
                fields.put(_text_of(key, origin).strip("'"), _part_of(value, entry_origin or origin))
            return _part(fields, origin)
    return _part(ComputedValue(_text_of(expression, origin)), origin)


def _text_of(expression: syntax.Expression, origin: Origin) -> str:
    """Return a text that is equal for expressions that only differ in their formatting. Raises SourceError."""
    parts = [_text_of(part, origin) for part in syntax.parts_of(expression)]
    match expression:
        case syntax.Broken():
            raise SourceError(origin.file.name, "it isn't valid HCL")
        case syntax.Literal(data):
            return repr(data)
        case syntax.Name(name):
            return name
        case syntax.Index(key=syntax.Literal(data=str(key))):
            return f"{parts[0]}.{key}"
        case syntax.Call(name, _, expands):
            label = f"{name}..." if expands else name
        case syntax.For(names=names, key=key_expression, groups=groups):
            label = f"for{names, key_expression is None, groups}"
        case _:
            label = type(expression).__name__
    return f"{label}({', '.join(parts)})"


def _part(value: object, key: Origin) -> Part:
    """Return a part whose value spans the line of its key, and the lines that are indented below it."""
    return Part(key.file, value, (key.start, key.end), (key.start, _end_of_indented_lines(key.file.text, key.start)))


def _end_of_indented_lines(text: str, start: int) -> int:
    lines = _LINE.finditer(text, text.rfind("\n", 0, start) + 1)
    first = next(lines)
    end = first.end()
    for line in lines:
        if line["code"] and len(line["indent"]) <= len(first["indent"]):
            break
        end = line.end()
    return end
