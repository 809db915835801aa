"""Edits that add or remove comments and line breaks, and change no value."""

from __future__ import annotations

import re
from bisect import bisect_right
from collections.abc import Collection, Iterable, Iterator

from archlint.editing.edits import Edit, span_of
from archlint.manifest.text.comments import all_comments
from archlint.manifest.text.problems import Place
from archlint.manifest.text.reader import Document
from archlint.manifest.text.spans import newline_of

_NAMES = re.compile(r"(?<=\[)[^\[\]]*(?=\])")
_LINE = re.compile(r"(?P<lead>(?P<indent> *)(?:- +)*)[^\r\n]*")
_END_OF_LINE = re.compile(r"[ \t]*(?:\r\n|\r|\n)?")


def comment_above(document: Document, number: int, *comments: str) -> Edit:
    line = _line(document, number)
    text = "".join(line["indent"] + comment + newline_of(document.text, line.start()) for comment in comments)
    return Edit(document.name, line.start(), line.start(), text)


def comment_after(document: Document, number: int, comment: str) -> Edit:
    end = _line(document, number).end()
    return Edit(document.name, end, end, f"  {comment}")


def with_names(ignore: str, names: Iterable[str]) -> str:
    """Return the text of an ignore with these names in its brackets."""
    return _NAMES.sub(lambda _: ", ".join(names), ignore, count=1)


def ignore_removal(document: Document, place: Place, unused: Collection[str]) -> Edit:
    """Return the edit that removes names from an ignore, or the whole comment if none is left."""
    text = document.text
    start, end = span_of(place, document.spans.lines)
    name_list = _NAMES.search(text, start, end)
    names = [name.strip() for name in name_list[0].split(",")] if name_list else []
    remaining = [name for name in names if name and name not in unused]
    if name_list and remaining:
        return Edit(document.name, *name_list.span(), ", ".join(remaining))
    line_start = document.spans.lines.begin(place.line)
    if code := text[line_start:start].rstrip(" \t"):
        return Edit(document.name, line_start + len(code), end, "")
    line_end = _END_OF_LINE.match(text, end)
    return Edit(document.name, line_start, line_end.end() if line_end else end, "")


def line_breaks(document: Document, number: int, pairs: Iterable[tuple[Place, Place]]) -> Iterator[Edit]:
    """Yield edits that split line `number`, inside its brackets, between each pair of places.

    A trailing comment stays on the first line.
    """
    line = _line(document, number)
    text = document.text
    breaks = sorted({index for pair in pairs if (index := _break_between(document, line.start(), *sorted(pair)))})
    comment = next((comment for comment in all_comments(document) if comment.place.line == number), None)
    trailing_comment = ""
    if comment and breaks:
        code = line[0][: comment.place.column - 1].rstrip()
        trailing_comment = line[0][len(code) :]
        # Cut the comment off here. The first break writes it again.
        yield Edit(document.name, line.start() + len(code), line.end(), "")
    continuation = newline_of(text, line.start()) + " " * (len(line["lead"]) + 2)
    for index in breaks:
        start = line.start() + len(text[line.start() : index].rstrip())
        yield Edit(document.name, start, index, trailing_comment + continuation)
        trailing_comment = ""


def _break_between(document: Document, line_start: int, left: Place, right: Place) -> int | None:
    """Return the index at which to break a line so that `left` and `right` are on separate lines, or None.

    That is the start of the least nested bracketed entry between them. The last one wins a tie.
    """
    starts = document.spans.nodes.starts
    first = bisect_right(starts, line_start + left.column - 1)
    last = bisect_right(starts, line_start + right.column - 1)
    depths = {}
    for start in starts[first:last]:
        before = document.text[line_start:start].rstrip()
        if before.endswith((",", "[", "{")):
            depths[start] = sum(map(before.count, "[{")) - sum(map(before.count, "]}"))
    return min(reversed(depths), key=depths.__getitem__, default=None)


def _line(document: Document, number: int) -> re.Match[str]:
    line = _LINE.match(document.text, document.spans.lines.begin(number))
    assert line is not None
    return line
