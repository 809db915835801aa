"""Finds comments, above all those for archlint: `# archlint: ...`. Their content is parsed elsewhere."""

from __future__ import annotations

import re
from bisect import bisect_right
from collections.abc import Callable, Iterator

from msgspec import Struct

from archlint.manifest.text.problems import Place
from archlint.manifest.text.reader import Document
from archlint.manifest.text.spans import Lines, SpanIndex

MARK = "archlint:"

_CANDIDATE = re.compile(
    r"#(?<!\S#)[ \t]*(archlint[ \t]*:|(?i:archlint[ \t]*+:?[ \t]*+(?=ignore[ \t]*\[)))[ \t]*([^\r\n]*)"
)
"""Also matches misspelt directives, which would otherwise be ignored without a message."""
_COMMENT = re.compile(r"(?<![^\s])#")
_COMMENTED_OUT_CODE = re.compile(r"""#[ \t]*+(?:-[ \t]|[\w."'/-]++[ \t]*+(?::\s|=|\{|"))""")
"""Matches a comment that starts like a line of YAML or HCL."""
_OTHER_TOOL_DIRECTIVE = re.compile(
    r"#[ \t]*+(?i:[\w-]*(?:ignore|lint|semgrep|scan)|no(?:qa|sec|sonar)|pragma|renovate)\b"
)
"""Matches the comments of other tools that also start like that, such as `# tflint-ignore: rule`."""
_FROM_HASH_TO_LINE_END = re.compile(r"#([^\r\n]*)")


class Comment(Struct, frozen=True):
    """A comment. `text` is what follows `mark`; `alone` is a line with nothing but comments.

    In a comment for archlint, `mark` is MARK, or what somebody wrote for it.
    """

    text: str
    place: Place
    alone: bool
    mark: str = MARK


def may_have_directives(text: str) -> bool:
    """Return whether the text may have a comment for archlint. This is a cheap test: only False is certain."""
    return _CANDIDATE.search(text) is not None


def directives(document: Document) -> list[Comment]:
    """Return the comments that begin with `archlint:`, in order; none if the manifest could not be read."""
    if document.data is None:
        return []
    spans = document.spans
    return directives_in(document.text, spans.lines, lambda index: _is_in_scalar(index, spans))


def all_comments(document: Document) -> Iterator[Comment]:
    """Yield each comment of a manifest that could be read, with `#` as its mark."""
    text = document.text
    lines = document.spans.lines
    position = 0
    while match := _FROM_HASH_TO_LINE_END.search(text, position):
        if _is_in_scalar(match.start(), document.spans):
            position = match.start() + 1
            continue
        place = lines.place(*match.span())
        is_alone = not text[lines.begin(place.line) : match.start()].strip()
        yield Comment(match[1].rstrip(), place, is_alone, "#")
        position = match.end()


def commented_line(comment: Comment, document: Document) -> int | None:
    """Return the line that a comment applies to: its own, or for a standalone comment the next line of YAML."""
    if not comment.alone:
        return comment.place.line
    spans = document.spans
    comment_start = spans.lines.begin(comment.place.line) + comment.place.column - 1
    next_node = bisect_right(spans.nodes.starts, comment_start)
    if next_node == len(spans.nodes.starts):
        return None
    line, _ = spans.lines.position(spans.nodes.starts[next_node])
    return line


def directives_in(text: str, lines: Lines, in_scalar: Callable[[int], bool]) -> list[Comment]:
    """Return the `archlint:` comments of any YAML text.

    `in_scalar` says whether the character at an index is part of a value.
    """
    comments = (_comment_of_match(candidate, text, lines, in_scalar) for candidate in _CANDIDATE.finditer(text))
    return [comment for comment in comments if comment is not None]


def _comment_of_match(
    candidate: re.Match[str], text: str, lines: Lines, in_scalar: Callable[[int], bool]
) -> Comment | None:
    """Return the directive for a match, even if it follows another comment, or None if it's inside a value."""
    start = candidate.start()
    line_start = lines.begin(lines.position(start)[0])
    hash_signs = (mark.start() for mark in _COMMENT.finditer(text, line_start, start + 1))
    comment_start = next((mark for mark in hash_signs if not in_scalar(mark)), None)
    if comment_start is None:
        return None
    is_alone = not text[line_start:comment_start].strip()
    # An ignore that is commented out with its line must not act on the next one.
    follows_other_comment = comment_start < start
    if (
        follows_other_comment
        and is_alone
        and _COMMENTED_OUT_CODE.match(text, comment_start)
        and not _OTHER_TOOL_DIRECTIVE.match(text, comment_start)
    ):
        return None
    prefix, directive = candidate.groups()  # `archlint:`, and what follows it
    end = start + len(candidate[0].rstrip())
    return Comment(directive.rstrip(), lines.place(start, end), is_alone, prefix.rstrip())


def _is_in_scalar(index: int, spans: SpanIndex) -> bool:
    """Return whether the character at an index is part of a scalar."""
    # Only the last node that begins before the index can contain it.
    node = bisect_right(spans.nodes.starts, index) - 1
    is_collection = node in spans.nodes.extents
    if node < 0 or is_collection:
        return False
    start, end = spans.extent(node)
    # A block scalar's header line may end in a comment, so only the lines below it count.
    if spans.text[start : start + 1] in ("|", ">"):
        header = spans.lines.position(start)[0]
        return spans.lines.position(index)[0] > header and index < spans.nodes.ends[node]
    return start <= index < end
