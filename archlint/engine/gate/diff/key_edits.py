"""Finds the keys whose values differ between two versions of a file, without evaluating the file."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence

from archlint.engine.gate.diff.comments import TEMPLATE_CODE
from archlint.engine.gate.diff.leaves import (
    NAME_KEYS,
    VALUE_KEYS,
    ComputedValue,
    KeyedValue,
    Keys,
    Order,
    leaves_of,
    leaves_of_documents,
)
from archlint.engine.gate.diff.lines import ChangedFile, without_comment
from archlint.importers.reading.files import ParsedFile
from archlint.production.parts import SourceError
from archlint.records import NamedTuple

HCL_FILES = (".tf", ".tofu", ".tfvars", ".hcl")
_DATA_FILES = (".yaml", ".yml", ".json", ".toml")
_LINE = re.compile(r"""(?:export )?["']?([A-Za-z_][\w./-]*+)["']?\s*+(?::\s|:$|=)\s*+(.*)""")
_PLAIN_VALUE = re.compile(r"""(?:"([^"]*)"|'([^']*)'|([\w@./:-][\w@./: -]*))[,;]?""")


class KeyEdit(NamedTuple):
    """A key whose value differs. A revision that doesn't have the key has None."""

    keys: Keys
    base: KeyedValue | None
    head: KeyedValue | None

    @property
    def names(self) -> list[str]:
        return [key for key in self.keys if isinstance(key, str)]

    @property
    def values(self) -> list[object]:
        return [leaf.value for leaf in (self.base, self.head) if leaf]


def edits_in(path: str, file: ChangedFile) -> list[KeyEdit]:
    """Return the edits of a file. In a template or an unknown format, each changed line counts as one."""
    changed = [*(file.base[line - 1] for line in file.deleted), *(file.head[line - 1] for line in file.replaced)]
    # A template also runs the code in comments, which a parser drops.
    if not any(map(TEMPLATE_CODE.search, changed)):
        base = leaves_in(path, file.base)
        head = leaves_in(path, file.head)
        if base is not None and head is not None:
            return edits_between(base, head)
    base_lines = list(_leaves_on(file.base, file.deleted))
    head_lines = list(_leaves_on(file.head, file.replaced))
    return _pair_lines(base_lines, head_lines)


def leaves_in(path: str, lines: Sequence[str]) -> list[KeyedValue] | None:
    """Return the values of a YAML, JSON, TOML or HCL file, or None if it has another format or doesn't parse."""
    file = ParsedFile(path, "\n".join(lines) + "\n")
    try:
        if path.endswith(HCL_FILES):
            from archlint.engine.gate.diff.hcl_keys import hcl_document

            return list(leaves_of(hcl_document(file)))
        return list(leaves_of_documents(file.documents)) if path.endswith(_DATA_FILES) else None
    except SourceError:
        return None


def edits_between(base: Iterable[KeyedValue], head: Iterable[KeyedValue]) -> list[KeyEdit]:
    base_leaves = {leaf.keys: leaf for leaf in base}
    head_leaves = {leaf.keys: leaf for leaf in head}
    all_keys = base_leaves | head_leaves
    parents = {keys[:length] for keys in all_keys for length in range(len(keys))}
    edits = []
    for keys in all_keys:
        edit = KeyEdit(keys, base_leaves.get(keys), head_leaves.get(keys))
        # If `env: {}` gets entries, those are the edits.
        is_filled = keys in parents and all(value is None or value in ({}, []) for value in edit.values)
        if not is_filled and _differs(edit):
            edits.append(edit)
    return edits


def _differs(edit: KeyEdit) -> bool:
    if edit.base is None or edit.head is None:
        return not isinstance(edit.values[0], Order)
    base, head = edit.values
    if isinstance(base, Order) and isinstance(head, Order):
        kept = set(base.names).intersection(head.names)
        return [name for name in base.names if name in kept] != [name for name in head.names if name in kept]
    return type(base) is not type(head) or base != head


def _pair_lines(base: Sequence[KeyedValue], head: Sequence[KeyedValue]) -> list[KeyEdit]:
    """Return an edit for each changed line. One that keeps its text counts too, as it may move into a condition."""
    unpaired: dict[Keys, list[KeyedValue]] = {}
    for leaf in base:
        unpaired.setdefault(leaf.keys, []).append(leaf)
    edits = []
    for leaf in head:
        replaced = unpaired.get(leaf.keys)
        edits.append(KeyEdit(leaf.keys, replaced.pop(0) if replaced else None, leaf))
    return edits + [KeyEdit(leaf.keys, leaf, None) for leaves in unpaired.values() for leaf in leaves]


def _leaves_on(lines: Sequence[str], numbers: Iterable[int]) -> Iterator[KeyedValue]:
    """Yield the value on each of these lines, except comments. A line that isn't a plain assignment has no keys."""
    for number in numbers:
        text = lines[number - 1]
        is_comment = not without_comment(text).strip() and not text.startswith("#!")
        if is_comment and not TEMPLATE_CODE.search(text):
            continue
        own_lines = range(number, number + 1)
        assignment = _assignment_at(lines, number)
        if assignment is None:
            yield KeyedValue((), ComputedValue(text), own_lines)
            continue
        key, value, first_line = assignment
        headings = (_split_line(line) for line in reversed(lines_above(lines, first_line)))
        yield KeyedValue((*(heading[1] for heading in headings if heading), key), value, own_lines)


def _assignment_at(lines: Sequence[str], number: int) -> tuple[str, str, int] | None:
    """Return the key, value and first line of the assignment on a line. It may be `name: A` above `value: b`."""
    for first in (number, number - 1):
        name = _plain_assignment(lines, first)
        value = _plain_assignment(lines, first + 1)
        if name and value and name[0] in NAME_KEYS and value[0] in VALUE_KEYS:
            return name[1], value[1], first
    assignment = _plain_assignment(lines, number)
    return (*assignment, number) if assignment else None


def _plain_assignment(lines: Sequence[str], number: int) -> tuple[str, str] | None:
    if not 1 <= number <= len(lines) or TEMPLATE_CODE.search(lines[number - 1]):
        return None
    line = _split_line(lines[number - 1])
    value = _PLAIN_VALUE.fullmatch(line[2]) if line else None
    return (line[1], "".join(value.groups(""))) if line and value else None


def _split_line(line: str) -> re.Match[str] | None:
    return _LINE.fullmatch(without_comment(line).strip().removeprefix("- "))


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
