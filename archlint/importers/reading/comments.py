"""Comments for archlint, `# archlint: ...`, in the files of other tools."""

from __future__ import annotations

import re
from bisect import bisect_right
from collections.abc import Set
from typing import Any

import yaml
from yaml.events import ScalarEvent, StreamEndEvent

from archlint.common.yaml_loader import LOADER
from archlint.manifest.text.comments import Comment, directives_in, may_have_directives
from archlint.production.parts import SourceFile

_BLOCK_STYLES = ("|", ">")
_GO_TEMPLATE_COMMENT = re.compile(r"\{\{(?:- )?/\*( *archlint[^\r\n*]*)\*/(?: -)?\}\}(?=[ \t]*(?:[\r\n]|\Z))")
_SLASHES_BEFORE_MARK = re.compile(r"(?<!\S)//(?=[ \t]*archlint)")
_BLOCK = re.compile(r"/\*([^\r\n*]*)\*/(?=[ \t]*(?:[\r\n]|\Z))")
_KEYS_WITH_YAML = ("patch", "values")
"""Keys whose block of text is read as YAML, as in a kustomization or an Application of Argo CD."""


def comments_of(file: SourceFile) -> list[Comment]:
    """Return the `# archlint: ...` comments of a file: YAML, JSON with comments, a Go template or an env file."""
    # Rewrite Go template comments as `#` comments of the same length, so that positions stay valid.
    text = _GO_TEMPLATE_COMMENT.sub(lambda match: "#" + match[1].strip().rjust(len(match[0]) - 1), file.text)
    if not may_have_directives(text):
        return []
    starts, ends = _scalar_bounds(text)

    def in_value(index: int) -> bool:
        """Return whether the character at this index is inside a scalar, where `#` starts no comment."""
        scalar = bisect_right(starts, index) - 1
        return scalar >= 0 and index < ends[scalar]

    return directives_in(text, file.lines, in_value)


def comments_starting_at(file: SourceFile, starts: Set[int]) -> list[Comment]:
    """Return the comments for archlint in a language with `//` and `/* */`, given where all its comments start."""
    # Rewrite `//` and `/* */` comments as `#` comments of the same length, so that positions stay valid.
    characters = list(_SLASHES_BEFORE_MARK.sub("# ", file.text))  # also after another comment
    for start in starts:
        if file.text.startswith("//", start):
            characters[start : start + 2] = "# "
        elif block_comment := _BLOCK.match(file.text, start):
            content = block_comment[1].strip()
            end = block_comment.end()
            characters[start:end] = "#" + content.rjust(end - start - 1)
    return directives_in("".join(characters), file.lines, lambda index: index not in starts)


def _scalar_bounds(text: str) -> tuple[list[int], list[int]]:
    """Return the start indexes and the end indexes of the YAML scalars in a text."""
    starts: list[int] = []
    ends: list[int] = []
    next_event = LOADER(text).get_event
    previous = ""
    try:
        while not isinstance(event := next_event(), StreamEndEvent):
            if isinstance(event, ScalarEvent):
                key = previous
                previous = event.value
                is_embedded_yaml = event.style == "|" and key in _KEYS_WITH_YAML
                if is_embedded_yaml:  # a `#` in it does start a comment
                    continue
                marks: Any = event
                start = marks.start_mark.index
                # A block scalar starts after its header line, which may have a comment.
                starts.append(text.find("\n", start) if event.style in _BLOCK_STYLES else start)
                ends.append(marks.end_mark.index)
    except yaml.YAMLError:  # not YAML, such as an env file: keep the scalars found so far
        pass
    return starts, ends
