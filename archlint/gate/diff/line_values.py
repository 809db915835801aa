"""Reads keys and values from single lines: the fallback for templates, programs and texts that no parser reads."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from archlint.gate.diff.lines import TEMPLATE_CODE, ChangedFile, without_comment
from archlint.production.parts import Fields, Part
from archlint.production.value_edits import NAME_KEYS, VALUE_KEYS, ValueEdit
lazy from archlint.importers.reading.files import ParsedFile

HEADING = ""
"""The key under which `assignments_on` returns the name of the mapping or block that a line opens."""
_ASSIGNMENT = re.compile(
    r"""(?:^[\s-]*(?:export )?|[{,]\s*)["']?([A-Za-z_][\w./-]*)["']?\s*(?::\s|=(?!=))\s*"""
    r"""("[^"]*"|'[^']*'|\{\{.*|(?![\s{]|\[\s{0,9}\{)(?:\$\{[^{}]*\}|[^,}])+)"""
)
_HEADING = re.compile(r"""\s*(?:\w+\s+)?(?:"[\w-]+"\s+)?"?([A-Za-z_][\w./-]*)"?\s*+(?:[:=]?\s*\{(?!\{)|:\s*$)""")
"""Matches a line that opens a block, such as `web:` or `module "db" {`."""
_KEY_AND_REST = re.compile(r"""[\s-]*+(?:export )?["']?([A-Za-z_][\w./-]*+)["']?\s*+(?::\s|:$|=)\s*+(.*)""")
_PLAIN_VALUE = re.compile(r"""(?:"[^"]*"|'[^']*'|[\w@./:-][\w@./: -]*)[,;]?""")
_NAMED = re.compile(rf"""^[\s{{-]*(?:variable\s+|"?(?:{"|".join(NAME_KEYS)})"?\s*[:=]\s*)["']?([\w.-]+)""")
_NAMED_ABOVE = {**dict.fromkeys(VALUE_KEYS, _NAMED), "default": _NAMED, "Default": _HEADING}
"""Generic keys, each with the pattern that finds their real name in a line above."""


class ComputedValue(NamedTuple):
    """A value that is computed, such as `var.size`. `text` is empty if nothing is known about it."""

    text: str
    is_in_code: bool = False
    """Whether its line may do more than set it."""


def assignments_on(lines: Sequence[str], line: int) -> dict[str, str]:
    """Return each `key: value` or `key = value` on a line, also in braces, and the block that it opens as HEADING."""
    text = without_comment(lines[line - 1]) if line <= len(lines) else ""
    values: dict[str, str] = {}
    for key, value in _ASSIGNMENT.findall(text):
        name = key
        if key in VALUE_KEYS and not values.keys().isdisjoint(NAME_KEYS):  # as in `{name: POOL, value: 5}`
            name = next(values[name_key] for name_key in NAME_KEYS if name_key in values)
        elif key in _NAMED_ABOVE:
            # A generic key such as `default` takes its name from this line or one just above it.
            matches = map(_NAMED_ABOVE[key].match, reversed(lines[max(0, line - 7) : line]))
            name = next((match[1] for match in matches if match), key)
        values[name] = value.strip(" \t\"'")
    if heading := _HEADING.match(text):
        values[HEADING] = heading[1]
    return values


def edits_on_lines(file: ChangedFile, base_lines: Iterable[int], head_lines: Iterable[int]) -> list[ValueEdit]:
    """Return an edit for each value on these lines. One that keeps its text counts, as it may move into a condition."""
    unpaired: dict[tuple[str, ...], list[Part]] = {}
    for path, part in _values_on(file.name, file.base, base_lines):
        unpaired.setdefault(path, []).append(part)
    edits = []
    for path, part in _values_on(file.name, file.head, head_lines):
        before = unpaired[path].pop(0) if unpaired.get(path) else part.with_value(None)
        edits.append(ValueEdit(before, part, path, path, is_added=not before))
    for path, parts in unpaired.items():
        edits += (ValueEdit(part, part.with_value(None), path, path, is_deleted=True) for part in parts)
    return edits


def _values_on(name: str, lines: Sequence[str], numbers: Iterable[int]) -> Iterator[tuple[tuple[str, ...], Part]]:
    """Yield the path and value of each assignment and block on these lines. Any other code has an empty path."""
    file = ParsedFile(name, "\n".join(lines))
    starts = [0, *(match.end() for match in re.finditer("\n", file.text))]
    # The name of a variable belongs to the path of the value below it.
    value_lines = (number + 1 if _names_next_value(lines, number) else number for number in numbers)
    for number in dict.fromkeys(value_lines):
        text = lines[number - 1]
        is_comment = not without_comment(text).strip() and not text.startswith("#!")
        if is_comment and not TEMPLATE_CODE.search(text):
            continue
        span = (starts[number - 1], starts[number - 1] + len(text))
        code = Part(file, ComputedValue(text.strip(), is_in_code=True), span, span)
        values = assignments_on(lines, number)
        if not values:
            yield (), code
        above = [*filter(None, map(_name_of_block, reversed(lines_above(lines, number))))]
        for key, value in values.items():
            if key == HEADING:
                yield (*above, value), code.with_value(Fields())
                continue
            path = (*above,) if above[-1:] == [key] and _key_on(text) != key else (*above, key)
            yield path, code.with_value(value if _is_plain(text) else ComputedValue(value, is_in_code=True))


def _names_next_value(lines: Sequence[str], number: int) -> bool:
    pair = lines[number - 1 : number + 1]
    return len(pair) == 2 and _key_on(pair[0]) in NAME_KEYS and _key_on(pair[1]) in VALUE_KEYS and _is_plain(pair[0])


def _key_on(line: str) -> str | None:
    match = _KEY_AND_REST.fullmatch(without_comment(line).rstrip())
    return match[1] if match else None


def _is_plain(line: str) -> bool:
    """Return whether the line only assigns a literal value."""
    match = _KEY_AND_REST.fullmatch(without_comment(line).rstrip())
    return bool(match and _PLAIN_VALUE.fullmatch(match[2])) and not TEMPLATE_CODE.search(line)


def _name_of_block(line: str) -> str | None:
    """Return the key on a line that opens a block, or the name of the list item that it starts."""
    key = _key_on(line)
    return assignments_on([line], 1).get(key) if key in NAME_KEYS and _is_plain(line) else key


def lines_above(lines: Sequence[str], number: int) -> list[str]:
    """Return the lines that open the blocks around a line, as their indentation shows, the innermost first."""
    above = []
    depth = _depth(lines[number - 1])
    for index in reversed(range(number - 1)):
        if depth == 0:
            break
        text = lines[index]
        is_code = text.strip() and not text.lstrip().startswith(("#", "//", "{{", "{%", "<%"))
        if is_code and _depth(text) < depth:
            depth = _depth(text)
            above.append(text)
    return above


def _depth(line: str) -> int:
    # YAML allows the dash of an item directly below its key.
    return len(line) - len(line.lstrip()) + line.lstrip().startswith("- ")
