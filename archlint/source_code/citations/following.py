"""Follows a span of code into another revision, through shifts, formatting, renames and moves."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from functools import cache

from msgspec import Struct

from archlint.knowledge.languages import language_of
from archlint.source_code.citations.alignment import Alignment
from archlint.source_code.citations.snapshots import Snapshot
from archlint.source_code.citations.source_files import CodeFile, Unreadable
from archlint.source_code.citations.spans import MAX_EXTENT, CodeSpan, definition_around, extent_of, overlap, span_of

_DISTINCTIVE_TOKENS = 9
"""Shorter code, such as `timeout = 5`, is only recognised together with its parent line."""
_BRACKETS = str.maketrans("", "", "(){}")


class FollowedSpan(Struct, frozen=True):
    """What becomes of the span `old`. `new` is None if it is gone, and `file` is then where it would be.

    `alignment` pairs the lines around it. There is none if the code is the same, or `file` has a problem.
    """

    old: CodeSpan
    file: CodeFile
    new: CodeSpan | None = None
    alignment: Alignment | None = None
    is_same: bool = False

    @property
    def line(self) -> int:
        """Return the new line of the code, or the line that now stands in its place. Lines count from 1."""
        if self.new is not None:
            return self.new.lines.start + 1
        if self.alignment is None:
            return self.old.lines.start + 1
        return min(self.alignment.region(self.old.lines).start + 1, len(self.file.text.rstrip("\n").split("\n")))


class Follower:
    """Follows code from the files of `old` to those of `new`. `destinations` lists the paths that code may move to."""

    def __init__(self, old: Snapshot, new: Snapshot, destinations: Callable[[], Iterable[str]]) -> None:
        self._old = old
        self._new = new
        self._destinations = cache(lambda: list(destinations()))
        self._align = cache(Alignment)
        self._successor = cache(self._find_successor)

    def follow(self, span: CodeSpan) -> FollowedSpan:
        """Return where the span's code is in the new files: unchanged, moved, edited or deleted."""
        file = self._successor(span.file)
        if file.content == span.file.content:
            return _unchanged_at(span, file, span.lines)
        if file.problem not in (None, Unreadable.MISSING):
            return FollowedSpan(span, file)
        if by_key := _by_key_path(span, file):
            return by_key
        # This finds most spans without computing a diff.
        if lines := _only_copy(span, file):
            return _unchanged_at(span, file, lines)
        alignment = None if file.problem else self._align(span.file, file)
        if alignment and (same := _in_place(span, alignment)):
            return same
        # An argument that leaves its call hasn't moved, even if another call gets the same one.
        keeps_parent = alignment is not None and span.file.parent(span.lines.start) in alignment.unchanged
        if not (keeps_parent and _needs_parent_line(span)) and (moved := self._moved(span, file)):
            return moved
        return _edited(span, alignment) if alignment else FollowedSpan(span, file)

    def _find_successor(self, old: CodeFile) -> CodeFile:
        """Return the file at the same path, or else the added file that has most of the old one's lines."""
        file = self._new(old.path)
        if file.problem is not Unreadable.MISSING:
            return file
        lines = set(old.signatures) - {""}
        shared = {other: len(lines.intersection(other.signatures)) for other in self._files_like(old)}
        similar = (other for other, count in shared.items() if 2 * count > len(lines))
        added = (other for other in similar if self._old(other.path).problem is Unreadable.MISSING)
        return max(added, key=shared.__getitem__, default=file)

    def _files_like(self, old: CodeFile) -> Iterator[CodeFile]:
        """Yield the readable files in the same language that code may have moved to."""
        paths = (path for path in self._destinations() if language_of(path) == old.language)
        return (file for file in map(self._new, paths) if not file.problem)

    def _moved(self, span: CodeSpan, file: CodeFile) -> FollowedSpan | None:
        """Return where the span or its enclosing definition has moved, in this file or another, or None."""
        definition = _head_of_definition(span)
        parent = _parents(span.file, span.lines.start)[:1]
        # As a cheap filter, only search other files that contain the code's longest word.
        words = [_longest_word(part) for part in (span, definition) if part]
        others = (other for other in self._files_like(span.file) if other.path != file.path)
        files = [file, *(other for other in others if any(word in other.text for word in words))]
        files = [other for other in files if not other.problem]
        for other in files:
            old_version = span.file if other is file else self._old(other.path)
            for lines in self._new_occurrences(span, old_version, other):
                if not _needs_parent_line(span) or _parents(other, lines.start)[:1] == parent:
                    return _unchanged_at(span, other, lines)
        if definition is None:
            return None
        if not file.problem and _in_place(definition, self._align(span.file, file)):
            return None
        return self._moved_with_definition(span, definition, file, files)

    def _moved_with_definition(
        self, span: CodeSpan, definition: CodeSpan, file: CodeFile, candidates: list[CodeFile]
    ) -> FollowedSpan | None:
        """Find where the span's enclosing definition has moved, and return what became of the span in it, or None.

        `file` is the new version of the span's own file.
        """
        for other in candidates:
            old_version = span.file if other is file else self._old(other.path)
            for lines in self._new_occurrences(definition, old_version, other):
                old_block = span.file.block(definition.lines.start)
                new_block = other.block(lines.start)
                alignment = Alignment(span.file, other, old_block, new_block)
                return _in_place(span, alignment) or _edited(span, alignment)
        return None

    def _new_occurrences(self, span: CodeSpan, before: CodeFile, file: CodeFile) -> Iterator[range]:
        """Yield each occurrence of the span's code that `file` has gained since `before`, ignoring existing copies."""
        places = list(file.find(span.signature))
        existing_copies = 0
        for old_lines in before.find(span.signature):
            is_span_itself = before is span.file and overlap(old_lines, span.lines)
            if not is_span_itself:
                existing_copies += 1
        if len(places) > existing_copies:
            added = set(self._align(before, file).added)
            yield from (lines for lines in places if not added.isdisjoint(lines))


def _unchanged_at(span: CodeSpan, file: CodeFile, lines: range) -> FollowedSpan:
    return FollowedSpan(span, file, CodeSpan(file, lines, span.signature), is_same=True)


def _by_key_path(span: CodeSpan, file: CodeFile) -> FollowedSpan | None:
    """Return the setting with the same key path, if both versions have only one. The lines of settings repeat."""
    if file.language.name not in ("yaml", "json", "ini") or len(span.code_lines) > 1:
        return None
    path = _key_path(span.file, span.lines.start)
    old_lines = _lines_at(path, span.file)
    new_lines = _lines_at(path, file)
    if len(old_lines) != 1 or len(new_lines) != 1:
        return None
    lines = range(new_lines[0], new_lines[0] + 1)
    new = extent_of(file, lines)
    if new is None or span.signature in (new.signature, file.signatures[lines.start]):
        return _unchanged_at(span, file, lines)
    return FollowedSpan(span, file, new, Alignment(span.file, file, span.lines, new.lines))


def _lines_at(path: list[str], file: CodeFile) -> list[int]:
    starts = f"{path[0]}:", f"{path[0]}="
    lines = (line for line, signature in enumerate(file.signatures) if signature.startswith(starts))
    return [line for line in lines if _key_path(file, line) == path]


def _key_path(file: CodeFile, line: int) -> list[str]:
    """Return a setting's key, the lines of its parents, and its `[section]`."""
    above = reversed(file.signatures[:line]) if file.language.name == "ini" else ()
    section = next((signature for signature in above if signature.startswith("[")), "")
    return [re.split("[:=]", file.signatures[line])[0], *_parents(file, line), section]


def _only_copy(span: CodeSpan, file: CodeFile) -> range | None:
    """Return the span's new lines if its code is unique in both versions and has the same parents, or None."""
    places = list(file.find(span.signature))
    if len(places) != 1 or len(list(span.file.find(span.signature))) != 1:
        return None
    return places[0] if _parents(file, places[0].start) == _parents(span.file, span.lines.start) else None


def _parents(file: CodeFile, line: int) -> list[str]:
    """Return the normalised code of each line that opens a block around `line`, innermost first."""
    return [file.signatures[parent] for parent in file.parents(line)]


def _in_place(span: CodeSpan, alignment: Alignment) -> FollowedSpan | None:
    """Return the span if it's unchanged between the same neighbouring lines, or None."""
    file = alignment.new
    region = alignment.region(span.lines)
    expected = region.start
    parent = span.file.parent(span.lines.start)
    if parent is not None and parent in alignment.unchanged and _needs_parent_line(span):
        region = file.block(alignment.unchanged[parent])  # arguments may be reordered
    places = [lines for lines in file.find(span.signature) if overlap(lines, region)]
    # A match that is already paired with another old line is only a duplicate of the code.
    taken = {new for old, new in alignment.unchanged.items() if old not in span.lines}
    places = [lines for lines in places if not taken.issuperset(file.code_lines(lines))]
    if places:
        return _unchanged_at(span, file, min(places, key=lambda lines: abs(lines.start - expected)))
    return None


def _edited(span: CodeSpan, alignment: Alignment) -> FollowedSpan:
    """Return the lines that an edited span has become. The result has no new span if they were all deleted."""
    file = alignment.new
    first_and_last_lines = {*span.code_lines[:MAX_EXTENT], *span.code_lines[-MAX_EXTENT:]}
    new_lines = [new for new in map(alignment.counterpart, first_and_last_lines) if new is not None]
    new_lines += (alignment.unchanged[line] for line in span.code_lines if line in alignment.unchanged)
    # A hunk that lies wholly inside the span counts even if its new lines don't resemble the old ones.
    for hunk in alignment.hunks_in(span.lines):
        replaced = span.file.code_lines(hunk.old)
        if replaced and span.lines.start <= replaced[0] and replaced[-1] < span.lines.stop:
            new_lines += _replacing(replaced, file.code_lines(hunk.new), alignment)
    new = extent_of(file, range(min(new_lines), max(new_lines) + 1)) if new_lines else None
    # Formatters also add and remove brackets.
    is_same = new is not None and new.signature.translate(_BRACKETS) == span.signature.translate(_BRACKETS)
    return FollowedSpan(span, file, new, alignment, is_same)


def _replacing(replaced: list[int], new_lines: list[int], alignment: Alignment) -> list[int]:
    """Return the run of a hunk's new lines that corresponds to the `replaced` lines, and is equally long.

    The hunk's other new lines were added next to the code.
    """
    start = 0
    for offset, old_line in enumerate(replaced[:MAX_EXTENT]):
        new_line = alignment.counterpart(old_line)
        if new_line is not None:  # align the run with the first line that has a counterpart
            start = max(0, new_lines.index(new_line) - offset)
            break
    return new_lines[start : start + len(replaced)]


def _needs_parent_line(span: CodeSpan) -> bool:
    """Return whether the span only has a meaning below its parent line: it is an argument, or very short."""
    return is_argument(span) or len(span.tokens) < _DISTINCTIVE_TOKENS


def is_argument(span: CodeSpan) -> bool:
    """Return whether the span continues a call, a literal or a chain that starts on an earlier line."""
    file = span.file
    above = file.code_lines(range(max(0, span.lines.start - MAX_EXTENT), span.lines.start))
    follows_separator = bool(above) and file.lines[above[-1]].rstrip().endswith(("(", "[", ",", "."))
    ends_with_comma = file.lines[span.lines.stop - 1].rstrip().endswith(",")
    return follows_separator or ends_with_comma or span.signature.startswith((".", "->"))


def _head_of_definition(span: CodeSpan) -> CodeSpan | None:
    line = definition_around(span.file, span.lines.start)
    return None if line is None else span_of(span.file, range(line, line + 1))


def _longest_word(span: CodeSpan) -> str:
    return max(re.findall(r"\w+", " ".join(span.tokens)), key=len, default="")
