"""Finds the lines that a change adds, edits and deletes."""

from __future__ import annotations

import re
from collections.abc import Container, Iterator, Sequence
from difflib import SequenceMatcher
from functools import cached_property
from itertools import takewhile
from typing import NamedTuple

from archlint.common.phrases import common_prefix_length
from archlint.files.boundary import reject_link_out
from archlint.files.errors import UsageError
from archlint.gate.diff.secrets import secret_lines
from archlint.knowledge.words import word_set
from archlint.manifest.text.credentials import names_a_secret
from archlint.manifest.text.decoding import decode_text
from archlint.production.parts import ReadOnce
lazy from archlint.files.revision import Difference
lazy from archlint.files.tree import Tree

TEMPLATE_CODE = re.compile(r"\{\{|\{%|<%|#@")
"""Go, Jinja, ERB and ytt run such code also in a comment."""
_MAX_FILE_BYTES = 16 * 1024 * 1024
_MAX_LINE_LENGTH = 4000
_LINE_END = re.compile(r"\r\n|\r|\n")
_COMMENT = re.compile(r"(?:^|\s)(?:#(?!\{)|//).*")  # `#{` starts a pipeline token
_IGNORE_LINE = re.compile(r"[\s#/*{-]*archlint: ignore\[")
_KEY_END = re.compile("[:=]")
_PLACE = re.compile(r"[a-z/][a-z0-9/-]{0,62}")
NUMBER_OR_BOOLEAN = re.compile(r"-?\d[\d.]{0,11}[A-Za-z%/]{0,4}|true|false")

_SWITCH = re.compile(r"[A-Za-z]{1,40}=(?:true|false)")


class FileHunk(NamedTuple):
    """The lines of a file's base, and those of its head that replace them."""

    file: str
    base: range
    head: range

    def has(self, file: str, line: int) -> bool:
        """Return whether an edit at this head line is in the hunk. A deletion is placed next to where it was."""
        return file == self.file and (line in self.head if self.head else 0 <= self.head.stop - line <= 1)


class ChangedFile(ReadOnce):
    """The base and head lines of one file. Lines count from 1. A file is empty in a revision that does not have it."""

    def __init__(self, name: str, revision: Difference) -> None:
        self.name = name
        self.base = _read_lines(name, revision.tree)
        self.head = _read_lines(name, revision.now)

    @cached_property
    def replaced(self) -> dict[int, range]:
        """Return for each head line that the change writes the range of base lines that it replaces."""
        return {line: base for base, head in self._hunks for line in head}

    @cached_property
    def deleted(self) -> dict[int, int]:
        """Return for each base line that is deleted or replaced the head line that takes its place, or the nearest."""
        nearest: dict[int, int] = {}
        for base, head in self._hunks:
            # Adding an ignore comment must not move the edit.
            code = [line for line in head if not _IGNORE_LINE.match(self.head[line - 1])]
            if code:
                nearest |= zip(base, self._successors(base, code), strict=True)
            else:
                nearest |= dict.fromkeys(base, max(1, min(head.stop, len(self.head))))
        return nearest

    def _successors(self, base: range, head: Sequence[int]) -> Iterator[int]:
        """Yield for each base line of a hunk the head line with the same key, or else the one at its position."""
        for _, start, end, head_start, head_end in self._key_matcher(base, head).get_opcodes():
            is_line_by_line = end - start == head_end - head_start
            first = head[min(head_start, len(head) - 1)]
            yield from head[head_start:head_end] if is_line_by_line else [first] * (end - start)

    @cached_property
    def base_secrets(self) -> set[int]:
        """Return the numbers of the base lines that are inside a secret."""
        return secret_lines(self.base)

    @cached_property
    def head_secrets(self) -> set[int]:
        """Return the numbers of the head lines that are inside a secret."""
        return secret_lines(self.head)

    def place_of_base_line(self, line: int) -> tuple[str, int]:
        """Return the file whose `base` has this line of the base revision, and the line's number there."""
        return self.name, line

    def is_changed(self, line: int) -> bool:
        """Return whether the change writes this line of the head file, or deletes lines there."""
        return line in self.replaced or line in self.deleted.values()

    def share_hunk(self, first: int, second: int) -> bool:
        """Return whether the edits at two head lines are in one block of changed lines."""
        # A deletion is placed on the line after its block.
        return any(head.start <= min(first, second) and max(first, second) <= head.stop for _, head in self._hunks)

    def hunk_at(self, base_line: int) -> range:
        """Return the range of base lines that are deleted or replaced together with this base line."""
        return self._hunk_by_base_line[base_line]

    @cached_property
    def _hunk_by_base_line(self) -> dict[int, range]:
        return {line: base for base, _ in self._hunks for line in base}

    def block_at(self, line: int) -> range:
        """Return the range of a line in the head file and of the deeper indented lines that follow it."""
        depth = _indentation(self.head[line - 1]) if line <= len(self.head) else 0
        inner = takewhile(lambda text: not text.strip() or _indentation(text) > depth, self.head[line:])
        return range(line, line + 1 + len(list(inner)))

    @property
    def revertible_hunks(self) -> Iterator[FileHunk]:
        """Yield the smallest blocks that can be reverted alone: single lines if they are edited in place."""
        for base, head in (block for hunk in self._hunks for block in self._blocks_by_key(*hunk)):
            if len(base) != len(head):
                yield FileHunk(self.name, base, head)
                continue
            for old, new in zip(base, head, strict=True):
                yield FileHunk(self.name, range(old, old + 1), range(new, new + 1))

    def _blocks_by_key(self, base: range, head: range) -> Iterator[tuple[range, range]]:
        """Yield the parts of a hunk, so that lines which keep their key are apart from added and deleted ones."""
        for _, start, end, head_start, head_end in self._key_matcher(base, head).get_opcodes():
            yield base[start:end], head[head_start:head_end]

    def _key_matcher(self, base: range, head: Sequence[int]) -> SequenceMatcher[str]:
        base_keys = [_KEY_END.split(self.base[line - 1], 1)[0] for line in base]
        head_keys = [_KEY_END.split(self.head[line - 1], 1)[0] for line in head]
        return SequenceMatcher(None, base_keys, head_keys)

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


def without_comment(line: str) -> str:
    """Return the line without its `#` or `//` comment, cut to a maximum length."""
    return _COMMENT.sub("", line[:_MAX_LINE_LENGTH])


def _indentation(text: str) -> int:
    return len(text) - len(text.lstrip())


def safe_to_show(key: str, value: str, public: Container[str] = ()) -> str:
    """Return the value if it is a number, a flag, a location or already public, and "" if it may be a secret."""
    is_place = key in word_set("key of a place") and _PLACE.fullmatch(value)
    is_plain = NUMBER_OR_BOOLEAN.fullmatch(value) or _SWITCH.fullmatch(value)
    return value if (is_plain or is_place or value in public) and not names_a_secret(key) else ""


def _read_lines(name: str, tree: Tree) -> list[str]:
    """Return the lines of a file in a tree, or [] if it is absent or cannot be read."""
    try:
        reject_link_out(name, tree)
        text = decode_text(tree.content(name, _MAX_FILE_BYTES))[0] if tree.is_file(name) else ""
    except OSError, UsageError:  # git may lack an object that no reader needs
        return []
    return _LINE_END.split(text.rstrip("\r\n")) if text else []
