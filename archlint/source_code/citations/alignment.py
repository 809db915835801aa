"""Pairs the lines of two versions of some code."""

from __future__ import annotations

from difflib import SequenceMatcher
from functools import cached_property
from typing import NamedTuple

from archlint.source_code.citations.source_files import CodeFile
from archlint.source_code.citations.spans import overlap

_SIMILAR = 0.6
_MAX_COMPARED_LINES = 300
"""In a longer hunk, a similar line is a coincidence."""
_MAX_COMPARED_TOKENS = 200
_MAX_TRIED_LINES = 3


class Hunk(NamedTuple):
    """Old lines and the new lines that replace them. Either may be empty."""

    old: range
    new: range


class Alignment:
    """The differences between `old_lines` of one file and `new_lines` of another. The default is all lines."""

    def __init__(
        self, old: CodeFile, new: CodeFile, old_lines: range | None = None, new_lines: range | None = None
    ) -> None:
        self.old = old
        self.new = new
        self._old_lines = old.code_lines(old_lines or range(len(old.lines)))
        self._new_lines = new.code_lines(new_lines or range(len(new.lines)))

    @cached_property
    def unchanged(self) -> dict[int, int]:
        """Map each unchanged line of code from its old number to its new one, in ascending order."""
        old = [self.old.signatures[line] for line in self._old_lines]
        new = [self.new.signatures[line] for line in self._new_lines]
        pairs: dict[int, int] = {}
        for old_start, new_start, size in SequenceMatcher(None, old, new).get_matching_blocks():
            new_lines = self._new_lines[new_start : new_start + size]
            pairs.update(zip(self._old_lines[old_start : old_start + size], new_lines, strict=True))
        return pairs

    @cached_property
    def hunks(self) -> list[Hunk]:
        """Return the runs of changed code between the unchanged lines."""
        old_start = min(self._old_lines, default=0)
        new_start = min(self._new_lines, default=0)
        # A final pair just past both ends closes the last hunk.
        ends = max(self._old_lines, default=-1) + 1, max(self._new_lines, default=-1) + 1
        hunks = []
        for old_line, new_line in (*self.unchanged.items(), ends):
            if old_line > old_start or new_line > new_start:
                hunk = Hunk(range(old_start, old_line), range(new_start, new_line))
                if self.old.code_lines(hunk.old) or self.new.code_lines(hunk.new):
                    hunks.append(hunk)
            old_start = old_line + 1
            new_start = new_line + 1
        return hunks

    @cached_property
    def added(self) -> list[int]:
        """Return the new lines of code that are added or edited."""
        kept = set(self.unchanged.values())
        return [line for line in self._new_lines if line not in kept]

    def hunks_in(self, old_lines: range) -> list[Hunk]:
        return [hunk for hunk in self.hunks if overlap(hunk.old, old_lines)]

    def region(self, old_lines: range) -> range:
        """Return the range of new lines that corresponds to these old lines, including whole hunks that they touch."""
        places = [hunk.new for hunk in self.hunks_in(old_lines)]
        places += (range(new, new + 1) for new in map(self.unchanged.get, old_lines) if new is not None)
        return range(min(place.start for place in places), max(place.stop for place in places))

    def counterpart(self, old_line: int) -> int | None:
        """Return the new number of an old line of code, even if it was edited, or None if it was deleted."""
        if old_line in self.unchanged:
            return self.unchanged[old_line]
        hunk = next(iter(self.hunks_in(range(old_line, old_line + 1))), None)
        if hunk is None:
            return None
        candidates = self.new.code_lines(hunk.new)[:_MAX_COMPARED_LINES]
        scores = {line: self._similarity(old_line, line) for line in candidates}
        best = sorted(candidates, key=lambda line: -scores[line])[:_MAX_TRIED_LINES]
        similar = (line for line in best if scores[line] >= _SIMILAR)
        return next((line for line in similar if not self._is_edit_of_neighbour(line, old_line, hunk)), None)

    def _is_edit_of_neighbour(self, new_line: int, old_line: int, hunk: Hunk) -> bool:
        """Return whether another old line of the hunk is more like the new line."""
        # A much longer line may be several old lines joined by a formatter, so they can all share it.
        is_joined = len(self.new.tokens(new_line)) > 2 * len(self.old.tokens(old_line))
        rivals = self.old.code_lines(hunk.old)[:_MAX_COMPARED_LINES]
        similarity = self._similarity(old_line, new_line)
        return not is_joined and any(self._similarity(rival, new_line) > similarity for rival in rivals)

    def _similarity(self, old_line: int, new_line: int) -> float:
        """Return the share of tokens that two lines have in common. A formatter may have joined or split either."""
        old = _comparable(self.old.tokens(old_line))
        new = _comparable(self.new.tokens(new_line))
        shorter, longer = sorted((old, new), key=len)
        matcher = SequenceMatcher(None, shorter, longer, autojunk=False)
        run = matcher.find_longest_match()
        similarity = matcher.ratio()
        # A much shorter line may be a piece of the longer one, if the common run starts it and includes a name.
        starts_shorter_line = run.a == 0 and run.size > 1
        has_name = starts_shorter_line and any(token[0].isalpha() for token in shorter[: run.size])
        if has_name and len(longer) > 2 * len(shorter):
            similarity = max(similarity, run.size / len(shorter))
        # Two assignments to the same name always count as similar.
        name = _assigned_name(old)
        if name and name == _assigned_name(new):
            return max(similarity, _SIMILAR)
        return similarity


def _assigned_name(tokens: list[str]) -> list[str]:
    """Return the tokens before the `=` or `:` of a line, or [] if it has none."""
    return next((tokens[:index] for index, token in enumerate(tokens) if token in ("=", ":")), [])


def _comparable(tokens: list[str]) -> list[str]:
    return [token for token in tokens[:_MAX_COMPARED_TOKENS] if token != ","]
