"""Reads YAML with placeholders of Jinja, ERB or Go templates. Nothing is run: each placeholder makes one value unknown.

Lines under a condition or in a loop are unknown, unless they are a whole document. A placeholder that is alone on its
line may add anything, so the mappings and lists around it are open.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Any

from archlint.importers.reading.extents import Extent, extent_of_span
from archlint.importers.reading.rewritten import Edit, read_edited
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Fields, Items, Origin, Part, SourceFile, Span

TEMPLATE_ENDINGS = ("j2", "jinja", "jinja2", "erb", "tpl", "tmpl", "template", "gotmpl", "envsubst")
"""The suffixes that follow `.yaml` in the name of a template."""

_START = re.compile(r"\{\{|\{%|\{#|<%")
_CLOSER_BY_OPENER = {"{{": "}}", "{%": "%}", "{#": "#}", "<%": "%>"}
_MAX_TAG_LENGTH = 2000
_MAX_PLACEHOLDERS = 2000
_WORD = re.compile(r"[\w$]+|\S")
_OPENS = frozenset({"if", "unless", "for", "range", "with", "case", "macro", "define"})
_BRANCHES = frozenset({"else", "elif", "elsif", "when"})
_CLOSES = frozenset({"end", "endif", "endfor", "endwith", "endmacro", "}"})


def has_placeholders(text: str) -> bool:
    return next(_placeholder_spans(text), None) is not None


def read_template(file: SourceFile) -> tuple[Part, ...]:
    """Return the documents of a file, with `UNKNOWN` for each placeholder. Raises SourceError if it is not YAML."""
    return read_template_with_gaps(file)[0]


def read_template_with_gaps(file: SourceFile) -> tuple[tuple[Part, ...], Extent]:
    """Return the documents as `read_template` does, and the lines whose output is unknown.

    These are conditions, loops and holes. A hole is a tag on a line of its own, which may print anything.
    """
    template = _Template(file.text)
    unknown_spans = [*template.dropped, *((hole, hole) for hole in template.holes)]
    documents = read_edited(file, template.edits)
    whole_document_blocks: list[Span] = []
    ends = [document.value_origin.start for document in documents[1:]] + [len(file.text)]
    for document, end in zip(documents, ends, strict=False):
        start = document.value_origin.start
        # A block around a whole document doesn't make its values unknown.
        enclosing = _blocks_around(document, template.blocks)
        overlapping = [(opens, closes) for opens, closes in template.blocks if opens < end and start < closes]
        inner_blocks = [block for block in overlapping if block not in enclosing]
        _mark_unknown(document.value, inner_blocks, [hole for hole in template.holes if start < hole < end], seen=set())
        unknown_spans += inner_blocks
        whole_document_blocks += enclosing
    origins = (Origin(file, *span) for span in unknown_spans if span not in whole_document_blocks)
    return documents, frozenset().union(*map(extent_of_span, origins))


def _blocks_around(document: Part, blocks: Sequence[Span]) -> list[Span]:
    """Return the blocks that enclose all top-level entries of a document."""
    entry_starts = _child_starts(document.value)
    if not entry_starts:
        return []
    return [(start, end) for start, end in blocks if start <= min(entry_starts) and max(entry_starts) < end]


def _placeholder_spans(text: str) -> Iterator[Span]:
    """Yield the span of each template tag, except Jinja and Go tags on a YAML comment line."""
    index = 0
    while opening := _START.search(text, index):
        start, index = opening.span()
        end = text.find(_CLOSER_BY_OPENER[opening[0]], index, index + _MAX_TAG_LENGTH)
        line = text[max(0, start - _MAX_TAG_LENGTH) : start].rpartition("\n")[2]
        is_shell_length = opening[0] == "{#" and line.endswith("$")  # as in `${#name}`
        is_commented_out = opening[0] != "<%" and line.lstrip().startswith("#")
        if end < 0 or is_shell_length or is_commented_out:
            continue
        if opening[0] == "{{" and line.endswith("$"):  # include the `$` of `${{ ... }}`
            start -= 1
        index = end + 2
        yield start, index


def _tag_role(tag: str) -> str:
    """Return what a template tag does: `opens`, `branches` or `closes` a block, `prints`, or is `silent`."""
    words = _WORD.findall(tag.removeprefix("$")[2:-2].strip("-+~ \t\r\n")) or [""]
    is_go = tag.endswith("}}")
    is_comment = tag.startswith(("{#", "<%#")) or words[:2] == ["/", "*"]
    is_go_assignment = is_go and words[1:3] == [":", "="]
    if is_comment or is_go_assignment:
        return "silent"
    keyword = words[0]
    if keyword in _OPENS:
        return "opens"
    has_ruby_block = "do" in words or words[-1] == "|"  # as in `hosts.each { |host|`
    if tag.startswith("<%") and has_ruby_block and words[-1] != "end":
        return "opens"
    if keyword in _BRANCHES:
        return "branches"
    if keyword in _CLOSES:
        return "closes"
    if is_go or keyword in ("=", "include"):
        return "prints"
    return "silent"


class _Template:
    """The edits that turn a template into YAML. Only the first branch of each condition is kept."""

    def __init__(self, text: str) -> None:
        self.edits: list[Edit] = []
        self.blocks: list[Span] = []
        """Lines under a condition or in a loop."""
        self.holes: list[int] = []
        """Where lines may be added."""
        self.dropped: list[Span] = []
        """The branches after the first."""
        self._text = text
        self._open_blocks: list[tuple[int, int | None]] = []
        """The start of each block that has not ended, and of its second branch."""
        for _, (start, end) in zip(range(_MAX_PLACEHOLDERS), _placeholder_spans(text), strict=False):
            self._add_tag(start, end)

    def _add_tag(self, start: int, end: int) -> None:
        """Record the edit, block or hole that results from the template tag between `start` and `end`."""
        role = _tag_role(self._text[start:end])
        if role == "opens":
            self._open_blocks.append((start, None))
        elif role == "branches" and self._open_blocks and self._open_blocks[-1][1] is None:
            block_start, _ = self._open_blocks[-1]
            self._open_blocks[-1] = block_start, start  # its second branch starts here
        elif role == "closes" and self._open_blocks:
            self._close_block(*self._open_blocks.pop(), end)
            return
        # A printing tag alone on its line may insert whole lines (a hole). Elsewhere it is one unknown value.
        is_hole = role == "prints" and self._starts_line(start) and self._ends_line(end)
        if is_hole:
            self.holes.append(start)
        self.edits.append((start, end, UNKNOWN_TEXT if role == "prints" and not is_hole else ""))

    def _close_block(self, start: int, else_start: int | None, end: int) -> None:
        """Record a finished block and remove its other branches. A block within one line becomes an unknown value."""
        if "\n" not in self._text[start:end] and not self._starts_line(start):
            self._replace(start, end, UNKNOWN_TEXT)
            return
        self.blocks.append((start, end))
        if else_start is None:
            delimiter = self._text[start : start + 2]
            closing_tag_start = self._text.rindex(delimiter, start, end)
            self._replace(closing_tag_start, end, "")
        else:
            self._replace(else_start, end, "")
            # The dropped branches may add lines at this position.
            self.holes.append(else_start)
            self.dropped.append((else_start, end))

    def _replace(self, start: int, end: int, text: str) -> None:
        """Add an edit that replaces a span with `text`, and absorb the earlier edits that overlap the span."""
        while self.edits and self.edits[-1][1] > start:
            start = min(start, self.edits.pop()[0])
        self.edits.append((start, end, text))

    def _starts_line(self, index: int) -> bool:
        """Return whether only spaces or other template tags come before `index` on its line."""
        before = self._text[max(0, index - _MAX_TAG_LENGTH) : index].rpartition("\n")[2].strip()
        return not before or (
            before.startswith(tuple(_CLOSER_BY_OPENER)) and before.endswith(tuple(_CLOSER_BY_OPENER.values()))
        )

    def _ends_line(self, index: int) -> bool:
        """Return whether only spaces, a comment or other template tags follow `index` on its line."""
        after = self._text[index : index + _MAX_TAG_LENGTH].partition("\n")[0].strip()
        # With a `: ` after them, the tags are part of a YAML key.
        return not after or after.startswith("#") or (after.startswith(tuple(_CLOSER_BY_OPENER)) and ": " not in after)


def _child_starts(value: object) -> list[int]:
    """Return the start index of each key of a mapping or item of a list, or an empty list for a scalar."""
    if isinstance(value, Fields):
        return [start for start, _ in value.keys_at.values()]
    return [start for start, _ in value.values_at] if isinstance(value, Items) else []


def _mark_unknown(value: object, blocks: Sequence[Span], holes: list[int], seen: set[int]) -> list[int]:
    """Mark the values inside conditions and loops (`blocks`) as unknown, and collections with holes as open.

    A hole is a position at which the template may insert lines. Return the holes after the last entry, because they may
    also belong to the parent. `seen` has the ids of the collections already visited.
    """
    if not isinstance(value, Fields | Items) or not value or id(value) in seen:
        return holes
    seen.add(id(value))
    starts = _child_starts(value)
    entries: Any = value
    keys = list(entries if isinstance(value, Fields) else range(len(value)))
    may_have_more_entries = any(hole < starts[0] for hole in holes)
    trailing_holes = []
    for key, start, end in zip(keys, starts, [*starts[1:], None], strict=True):
        entry_holes = [hole for hole in holes if start < hole and (end is None or hole < end)]
        child = entries[key]
        is_inside_block = any(block_start <= start < block_end for block_start, block_end in blocks)
        is_filled_by_hole = child is None and bool(entry_holes)
        if is_inside_block or is_filled_by_hole:
            entries[key] = UNKNOWN
            trailing_holes = entry_holes
        else:
            trailing_holes = _mark_unknown(child, blocks, entry_holes, seen)
        may_have_more_entries = may_have_more_entries or bool(trailing_holes)
    if may_have_more_entries and isinstance(value, Fields):
        value.is_open = True
    elif may_have_more_entries and isinstance(value, Items):
        value.append(UNKNOWN)
        value.values_at.append(value.values_at[-1])
    return trailing_holes
