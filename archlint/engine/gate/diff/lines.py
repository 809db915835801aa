"""Finds the lines that a change adds, edits and deletes."""

from __future__ import annotations

import re
from collections.abc import Container, Iterator, Sequence
from difflib import SequenceMatcher
from functools import cached_property
from itertools import takewhile
from operator import eq
from typing import TYPE_CHECKING

from archlint.engine.gate.diff.secrets import secret_lines
from archlint.files.boundary import reject_link_out
from archlint.files.errors import UsageError
from archlint.knowledge.words import word_set
from archlint.manifest.text.credentials import names_a_secret
from archlint.manifest.text.decoding import decode_text
from archlint.records import dataclass, replace

if TYPE_CHECKING:
    from archlint.files.revision import Difference
    from archlint.files.tree import Tree

HEADING = ""
"""The key under which `assignments_on` returns the name of the mapping or block that a line opens."""
_MAX_FILE_BYTES = 16 * 1024 * 1024
_MAX_HUNK_LINES = 40
"""In a longer hunk, a key does not tell which base line a head line replaces."""
_MAX_LINE_LENGTH = 4000
_MAX_HEADING_DISTANCE = 200
_LINE_END = re.compile(r"\r\n|\r|\n")
_COMMENT = re.compile(r"(?:^|\s)(?:#(?!\{)|//).*")  # `#{` starts a pipeline token
_IGNORE_LINE = re.compile(r"[\s#/*{-]*archlint: ignore\[")
_ASSIGNMENT = re.compile(
    r"""(?:^[\s-]*|[{,]\s*)["']?([A-Za-z_][\w./-]*)["']?\s*(?::\s|=(?!=))\s*"""
    r"""("[^"]*"|'[^']*'|\{\{.*|(?![\s{]|\[\s{0,9}\{)(?:\$\{[^{}]*\}|[^,}])+)"""
)
_HEADING = re.compile(r"""\s*(?:\w+\s+)?(?:"[\w-]+"\s+)?"?([A-Za-z_][\w./-]*)"?\s*+(?:[:=]?\s*\{(?!\{)|:\s*$)""")
"""Matches a line that opens a block, such as `web:` or `module "db" {`."""
_NAMED = re.compile(r"""^[\s{-]*(?:variable\s+|name:\s*|"?ParameterKey"?:\s*)["']?([\w.-]+)""")
_NAMED_ABOVE = {"value": _NAMED, "default": _NAMED, "ParameterValue": _NAMED, "Default": _HEADING}
"""Generic keys, each with the pattern that finds their real name in a line above."""
_PLACE = re.compile(r"[a-z/][a-z0-9/-]{0,62}")
_NUMBER_OR_BOOLEAN = re.compile(r"-?\d[\d.]{0,11}[A-Za-z%/]{0,4}|true|false")

_SWITCH = re.compile(r"[A-Za-z]{1,40}=(?:true|false)")


@dataclass(frozen=True, slots=True)
class ChangedValue:
    """A key whose value differs. `line` is in the head file. A revision that does not have the key has None."""

    line: int
    key: str
    base: str | None
    head: str | None
    is_secret: bool = False


class ChangedFile:
    """The base and head lines of one file. Lines count from 1. A file is empty in a revision that does not have it."""

    def __init__(self, name: str, revision: Difference) -> None:
        self.base = _read_lines(name, revision.tree)
        self.head = _read_lines(name, revision.now)

    @cached_property
    def replaced(self) -> dict[int, range]:
        """Return for each head line that the change writes the range of base lines that it replaces."""
        return {line: base for base, head in self._hunks for line in head}

    @cached_property
    def deleted(self) -> dict[int, int]:
        """Return for each base line that is deleted or replaced the nearest line in the head file."""
        nearest: dict[int, int] = {}
        for base, head in self._hunks:
            nearest |= dict.fromkeys(base, self._first_code_line(head))
        return nearest

    def _first_code_line(self, hunk: range) -> int:
        """Return the hunk's first line that isn't an ignore comment, so that adding one doesn't move the edit."""
        line = next((line for line in hunk if not _IGNORE_LINE.match(self.head[line - 1])), hunk.stop)
        return max(1, min(line, len(self.head)))

    @cached_property
    def values(self) -> dict[int, list[ChangedValue]]:
        """Return the changed values, by their line in the head file."""
        by_line: dict[int, list[ChangedValue]] = {}
        for base, head in self._hunks:
            secret_keys = {
                key for line in self.base_secrets.intersection(base) for key in assignments_on(self.base, line)
            }
            for value in self._values_in_hunk(base, head):
                was_secret = value.base is not None and value.key in secret_keys
                is_secret = value.head is not None and value.line in self._head_secrets
                by_line.setdefault(value.line, []).append(replace(value, is_secret=was_secret or is_secret))
        return by_line

    @cached_property
    def base_secrets(self) -> set[int]:
        """Return the numbers of the base lines that are inside a secret."""
        return secret_lines(self.base)

    @cached_property
    def _head_secrets(self) -> set[int]:
        """Return the numbers of the head lines that are inside a secret."""
        return secret_lines(self.head)

    def is_changed(self, line: int) -> bool:
        """Return whether the change writes this line of the head file, or deletes lines there."""
        return line in self.replaced or line in self.deleted.values()

    def has_new_content(self, line: int) -> bool:
        """Return whether a line is added or changes a number or boolean, which is more than a syntax fix."""
        is_added = line in self.replaced and not self.replaced[line]  # it replaces an empty range of base lines
        if is_added:
            return True
        values = self.values.get(line, ())
        return any(
            _NUMBER_OR_BOOLEAN.fullmatch(value.base or "") and _NUMBER_OR_BOOLEAN.fullmatch(value.head or "")
            for value in values
        )

    def hunk_at(self, base_line: int) -> range:
        """Return the range of base lines that are deleted or replaced together with this base line."""
        return self._hunk_by_base_line[base_line]

    @cached_property
    def _hunk_by_base_line(self) -> dict[int, range]:
        return {line: base for base, _ in self._hunks for line in base}

    def base_headings_above(self, base_line: int) -> list[str]:
        """Return the names of the mappings and blocks around a base line, the innermost first."""
        headings = []
        depth = _indentation(self.base[base_line - 1])
        for line in range(base_line - 1, max(0, base_line - _MAX_HEADING_DISTANCE), -1):
            text = self.base[line - 1]
            if text.strip() and _indentation(text) < depth:
                depth = _indentation(text)
                headings.append(assignments_on(self.base, line).get(HEADING, ""))
        return headings

    def block_at(self, line: int) -> range:
        """Return the range of a line in the head file and of the deeper indented lines that follow it."""
        depth = _indentation(self.head[line - 1]) if line <= len(self.head) else 0
        inner = takewhile(lambda text: not text.strip() or _indentation(text) > depth, self.head[line:])
        return range(line, line + 1 + len(list(inner)))

    def _values_in_hunk(self, base: range, head: range) -> Iterator[ChangedValue]:
        """Yield the values that differ in one hunk. Any other difference outside comments counts as one value."""
        base_assignments = [(key, value) for number in base for key, value in assignments_on(self.base, number).items()]
        head_assignments = [
            (number, key, value) for number in head for key, value in assignments_on(self.head, number).items()
        ]
        head_pairs = {(key, value) for _, key, value in head_assignments}
        unchanged = head_pairs.intersection(base_assignments)
        removed = [pair for pair in base_assignments if pair not in unchanged]
        added = [(line, key, value) for line, key, value in head_assignments if (key, value) not in unchanged]
        yield from self._paired_values(removed, added, base, head)

        base_code = _code_without_spaces(self.base, base)
        head_code = _code_without_spaces(self.head, head)
        if base_code != head_code and head_pairs == set(base_assignments):
            yield ChangedValue(
                head.start if head else self.deleted[base.start], "the line", base_code or None, head_code or None
            )

    def _paired_values(
        self, removed: list[tuple[str, str]], added: list[tuple[int, str, str]], base: range, head: range
    ) -> Iterator[ChangedValue]:
        """Yield each added value of a hunk with the first removed one of the same key, then the other removed ones."""
        unpaired: dict[str, list[str]] = {}
        for key, value in removed:
            unpaired.setdefault(key, []).append(value)
        for line, key, value in added:
            base_value = None
            # All block names share the key HEADING, so they only pair up if the hunk keeps its length.
            if unpaired.get(key) and (key != HEADING or len(base) == len(head)):
                base_value = unpaired[key].pop(0)
                if len(base) > _MAX_HUNK_LINES:
                    base_value = ""  # in a long hunk, the same key may belong to an unrelated line
            yield ChangedValue(line, key, base_value, value)
        for key, values in unpaired.items():
            yield from (ChangedValue(self.deleted[base.start], key, base=value, head=None) for value in values)

    @cached_property
    def _hunks(self) -> list[tuple[range, range]]:
        """Return the range of base lines and the range of head lines of each block that differs."""
        # Equal ends are left out: the search for equal blocks is slow on long files.
        start = common_prefix_length(self.base, self.head)
        end = common_prefix_length(self.base[start:][::-1], self.head[start:][::-1])
        base = self.base[start : len(self.base) - end]
        head = self.head[start : len(self.head) - end]
        first = start + 1
        blocks = SequenceMatcher(None, base, head).get_opcodes()
        return [
            (range(first + base_start, first + base_end), range(first + head_start, first + head_end))
            for kind, base_start, base_end, head_start, head_end in blocks
            if kind != "equal"
        ]


def assignments_on(lines: list[str], line: int) -> dict[str, str]:
    """Return each `key: value` or `key = value` on a line, also in braces, and the block that it opens as HEADING."""
    text = without_comment(lines[line - 1]) if line <= len(lines) else ""
    values: dict[str, str] = {}
    for key, value in _ASSIGNMENT.findall(text):
        name = key
        if key == "value" and "name" in values:  # as in `{name: POOL, value: 5}`
            name = values["name"]
        elif key in _NAMED_ABOVE:
            # A generic key such as `default` takes its name from this line or one just above it.
            for nearby_line in reversed(lines[max(0, line - 7) : line]):
                if match := _NAMED_ABOVE[key].match(nearby_line):
                    name = match[1]
                    break
        values[name] = value.strip(" \t\"'")
    if heading := _HEADING.match(text):
        values[HEADING] = heading[1]
    return values


def without_comment(line: str) -> str:
    """Return the line without its `#` or `//` comment, cut to a maximum length."""
    return _COMMENT.sub("", line[:_MAX_LINE_LENGTH])


def _indentation(text: str) -> int:
    return len(text) - len(text.lstrip())


def _code_without_spaces(lines: list[str], hunk: range) -> str:
    """Return the text of these lines without comments and white space."""
    return "".join(word for number in hunk for word in _COMMENT.sub("", lines[number - 1]).split())


def safe_to_show(key: str, value: str, public: Container[str] = ()) -> str:
    """Return the value if it is a number, a flag, a location or already public, and "" if it may be a secret."""
    is_place = key in word_set("key of a place") and _PLACE.fullmatch(value)
    is_plain = _NUMBER_OR_BOOLEAN.fullmatch(value) or _SWITCH.fullmatch(value)
    return value if (is_plain or is_place or value in public) and not names_a_secret(key) else ""


def common_prefix_length(first: Sequence[str], second: Sequence[str]) -> int:
    return sum(takewhile(bool, map(eq, first, second)))


def _read_lines(name: str, tree: Tree) -> list[str]:
    """Return the lines of a file in a tree, or [] if it is absent or cannot be read."""
    try:
        reject_link_out(name, tree)
        text = decode_text(tree.content(name, _MAX_FILE_BYTES))[0] if tree.is_file(name) else ""
    except (OSError, UsageError):  # git may lack an object that no reader needs
        return []
    return _LINE_END.split(text.rstrip("\r\n")) if text else []
