"""Follows a span of code into another revision, through shifts, formatting, renames and moves."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from functools import cache

from archlint.citations.alignment import Alignment
from archlint.citations.snapshots import Snapshot
from archlint.citations.source_files import CodeFile, Unreadable
from archlint.citations.spans import MAX_EXTENT, CodeSpan, definition_around, extent_of, overlap, span_of
from archlint.knowledge.languages import language_of
from archlint.records import dataclass

_DISTINCTIVE_TOKENS = 9
"""Shorter code, such as `timeout = 5`, is only recognised together with its parent line."""
_BRACKETS = str.maketrans("", "", "(){}")


@dataclass(frozen=True, slots=True)
class Followed:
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

    def follow(self, span: CodeSpan) -> Followed:
        file = self._successor(span.file)
        if file.content == span.file.content:
            return _same(span, file, span.lines)
        if file.problem not in (None, Unreadable.MISSING):
            return Followed(span, file)
        if lines := _only_copy(span, file):
            return _same(span, file, lines)
        alignment = None if file.problem else self._align(span.file, file)
        if alignment and (same := _in_place(span, alignment)):
            return same
        # An argument that leaves its call hasn't moved, even if another call gets the same one.
        keeps_parent = alignment is not None and span.file.parent(span.lines.start) in alignment.unchanged
        if not (keeps_parent and _is_bound(span)) and (moved := self._moved(span, file)):
            return moved
        return _edited(span, alignment) if alignment else Followed(span, file)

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
        paths = (path for path in self._destinations() if language_of(path) == old.language)
        return (file for file in map(self._new, paths) if not file.problem)

    def _moved(self, span: CodeSpan, file: CodeFile) -> Followed | None:
        """Return the span where it, or the definition around it, newly appears in this file or another."""
        definition = _head_of_definition(span)
        parent = _parents(span.file, span.lines.start)[:1]
        words = [_longest_word(part) for part in (span, definition) if part]
        others = (other for other in self._files_like(span.file) if other.path != file.path)
        files = [file, *(other for other in others if any(word in other.text for word in words))]
        files = [other for other in files if not other.problem]
        for other in files:
            for lines in self._arrivals(span, span.file if other is file else self._old(other.path), other):
                if not _is_bound(span) or _parents(other, lines.start)[:1] == parent:
                    return _same(span, other, lines)
        if definition is None or (not file.problem and _in_place(definition, self._align(span.file, file))):
            return None
        # The code was edited on the way, so compare the two versions of its definition.
        for other in files:
            for lines in self._arrivals(definition, span.file if other is file else self._old(other.path), other):
                blocks = span.file.block(definition.lines.start), other.block(lines.start)
                alignment = Alignment(span.file, other, *blocks)
                return _in_place(span, alignment) or _edited(span, alignment)
        return None

    def _arrivals(self, span: CodeSpan, before: CodeFile, file: CodeFile) -> Iterator[range]:
        """Yield the places of the span's code that `file` has gained since `before`. An older twin is no successor."""
        places = list(file.find(span.signature))
        twins = sum(before is not span.file or not overlap(lines, span.lines) for lines in before.find(span.signature))
        if len(places) > twins:
            added = set(self._align(before, file).added)
            yield from (lines for lines in places if not added.isdisjoint(lines))


def _same(span: CodeSpan, file: CodeFile, lines: range) -> Followed:
    return Followed(span, file, CodeSpan(file, lines, span.signature), is_same=True)


def _only_copy(span: CodeSpan, file: CodeFile) -> range | None:
    """Return the lines of code that is unique in both versions, and has the same parents. Most need no diff then."""
    places = list(file.find(span.signature))
    if len(places) != 1 or len(list(span.file.find(span.signature))) != 1:
        return None
    return places[0] if _parents(file, places[0].start) == _parents(span.file, span.lines.start) else None


def _parents(file: CodeFile, line: int) -> list[str]:
    return [file.signatures[parent] for parent in file.parents(line)]


def _in_place(span: CodeSpan, alignment: Alignment) -> Followed | None:
    """Return the span where its old neighbours are now, or None if its code isn't there."""
    file = alignment.new
    region = alignment.region(span.lines)
    expected = region.start
    parent = span.file.parent(span.lines.start)
    if parent is not None and parent in alignment.unchanged and _is_bound(span):
        region = file.block(alignment.unchanged[parent])  # arguments may be reordered
    places = [lines for lines in file.find(span.signature) if overlap(lines, region)]
    # A line that another old line accounts for is a twin.
    taken = {new for old, new in alignment.unchanged.items() if old not in span.lines}
    places = [lines for lines in places if not taken.issuperset(file.code_lines(lines))]
    if places:
        return _same(span, file, min(places, key=lambda lines: abs(lines.start - expected)))
    return None


def _edited(span: CodeSpan, alignment: Alignment) -> Followed:
    """Return the span with what is left of it, if anything."""
    file = alignment.new
    ends = {*span.code_lines[:MAX_EXTENT], *span.code_lines[-MAX_EXTENT:]}
    lines = [new for new in map(alignment.counterpart, ends) if new is not None]
    lines += (alignment.unchanged[line] for line in span.code_lines if line in alignment.unchanged)
    for hunk in alignment.hunks_in(span.lines):
        replaced = span.file.code_lines(hunk.old)
        if replaced and span.lines.start <= replaced[0] and replaced[-1] < span.lines.stop:
            lines += _replacing(replaced, file.code_lines(hunk.new), alignment)
    new = extent_of(file, range(min(lines), max(lines) + 1)) if lines else None
    # Formatters also add and remove brackets.
    is_same = new is not None and new.signature.translate(_BRACKETS) == span.signature.translate(_BRACKETS)
    return Followed(span, file, new, alignment, is_same)


def _replacing(replaced: list[int], new_lines: list[int], alignment: Alignment) -> list[int]:
    """Return as many of a hunk's new lines as it replaces. The others were added beside the code."""
    counterparts = map(alignment.counterpart, replaced[:MAX_EXTENT])
    starts = (new_lines.index(line) - index for index, line in enumerate(counterparts) if line is not None)
    start = max(0, next(starts, 0))
    return new_lines[start : start + len(replaced)]


def _is_bound(span: CodeSpan) -> bool:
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
