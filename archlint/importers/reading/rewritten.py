"""Reads YAML from an edited, embedded or rendered text, with positions that still point into the original file."""

from __future__ import annotations

import re
from bisect import bisect_right
from collections.abc import Callable, Iterable
from itertools import accumulate
lazy from difflib import SequenceMatcher

from archlint.importers.reading.files import ParsedFile
from archlint.importers.reading.yaml_tree import read_yaml
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Fields, Items, Origin, Part, SourceError, SourceFile, Span

Edit = tuple[int, int, str]
"""The start and the end of a piece of text, and what replaces it."""
_HOLE = re.compile(rf"^([ \t]*+){UNKNOWN_TEXT}[ \t\r]*+$", re.MULTILINE)
_MAX_MATCHED_LINES = 3000
"""How many lines of a text are matched with its template. Matching takes quadratic time."""


def read_edited(file: SourceFile, edits: Iterable[Edit]) -> tuple[Part, ...]:
    """Return the documents of a file after edits, which are in order and do not overlap. Raises SourceError."""
    pieces: list[str] = []
    # For each piece: its start in the edited text, and its span in the file.
    starts = [0]
    originals = [(0, len(file.text))]
    copied_to = 0
    edited_length = 0
    for start, end, replacement in edits:
        unchanged = file.text[copied_to:start]
        pieces += [unchanged, replacement]
        edited_length += start - copied_to
        # The replacement maps to the span that it replaces.
        starts.append(edited_length)
        originals.append((start, end))
        edited_length += len(replacement)
        # What follows maps to the rest of the file.
        starts.append(edited_length)
        originals.append((end, len(file.text)))
        copied_to = end

    def original_index(index: int) -> int:
        """Return the index in the file for an index in the edited text."""
        piece = bisect_right(starts, index) - 1
        original_start, original_end = originals[piece]
        return min(original_start + index - starts[piece], original_end)

    return read_text(
        "".join(pieces) + file.text[copied_to:], file, lambda span: (original_index(span[0]), original_index(span[1]))
    )


def embedded(part: Part) -> tuple[Part, ...]:
    """Return the YAML documents inside a string value, such as an inline patch. Raises SourceError.

    In a literal block each value keeps its line. Otherwise all values point at `part`.
    """
    if not isinstance(part.value, str):
        return ()
    block = part.value_origin
    key = part.origin
    lines = part.value.split("\n")
    source_lines = block.file.text[block.start : block.end].split("\n")
    # For each line: its start in the embedded text, and in the file.
    starts = []
    originals = []
    index = 0
    original = block.start + len(source_lines[0]) + 1
    for line, source_line in zip(lines, source_lines[1:], strict=False):
        if not source_line.rstrip("\r").endswith(line):
            break
        starts.append(index)
        originals.append(original + len(source_line.rstrip("\r")) - len(line))
        index += len(line) + 1
        original += len(source_line) + 1
    # The lines don't match the file's, so this isn't a literal block.
    if index < len(part.value.rstrip()) or not starts:
        return read_text(part.value, key.file, lambda _: (key.start, key.end))

    def original_index(index: int) -> int:
        """Return the index in the file for an index in the embedded text."""
        line_index = bisect_right(starts, index) - 1
        return min(originals[line_index] + index - starts[line_index], block.end)

    return read_text(part.value, block.file, lambda span: (original_index(span[0]), original_index(span[1])))


def read_rendered(text: str, origin: Origin) -> tuple[Part, ...]:
    """Return the documents of a text that was rendered from the template lines at `origin`. Raises SourceError.

    A value points at the template line with its key. A value that was filled in points at the line before. An unknown
    line makes its mapping open.
    """
    file = origin.file
    if text.strip() == UNKNOWN_TEXT:
        raise SourceError(file.name, "its content is unknown")
    if text == file.text:
        return read_text(text, file, lambda span: span)
    # A wholly unknown line becomes an entry with an unknown key, so that the text still parses.
    lines = _HOLE.sub(rf"\1{UNKNOWN_TEXT}: {UNKNOWN_TEXT}", text).splitlines(keepends=True)
    template_lines = file.text[origin.start :].splitlines(keepends=True)[: min(3 * len(lines), _MAX_MATCHED_LINES)]
    matched = _align_by_keys(lines[:_MAX_MATCHED_LINES], template_lines)
    # For each rendered line: the template line of the nearest match at or above it.
    last_matched = list(accumulate((matched.get(number, 0) for number in range(len(lines) + 1)), max))
    starts = [0, *accumulate(map(len, lines))]
    template_starts = [0, *accumulate(map(len, template_lines))]

    def original_index(index: int) -> int:
        """Return the index in the template's file for an index in the rendered text."""
        line_index = bisect_right(starts, index) - 1
        if line_index not in matched:
            return origin.start + template_starts[last_matched[line_index]]
        line = template_lines[matched[line_index]]
        rendered_indent = len(lines[line_index]) - len(lines[line_index].lstrip())
        template_indent = len(line) - len(line.lstrip())
        column = index - starts[line_index] - rendered_indent + template_indent
        return origin.start + template_starts[matched[line_index]] + max(0, min(column, len(line.rstrip())))

    return read_text("".join(lines), file, lambda span: (original_index(span[0]), original_index(span[1])))


def _align_by_keys(lines: list[str], template_lines: list[str]) -> dict[int, int]:
    """Map the index of each rendered line to that of the template line with the same YAML key, if there is one."""
    keys = [line.partition(":")[0].strip() for line in lines]
    template_keys = [line.partition(":")[0].strip() for line in template_lines]
    blocks = SequenceMatcher(None, keys, template_keys).get_matching_blocks()
    return {start + offset: template_start + offset for start, template_start, size in blocks for offset in range(size)}


def read_text(text: str, file: SourceFile, place: Callable[[Span], Span]) -> tuple[Part, ...]:
    """Return the YAML documents of `text`, with each span mapped into `file` by `place`.

    Raises a SourceError that quotes nothing of the text.
    """
    try:
        documents = read_yaml(ParsedFile(file.name, text))
    except SourceError:
        raise SourceError(file.name, "it isn't valid YAML") from None
    seen: set[int] = set()

    def relocate(value: object) -> object:
        """Map the spans inside a value in place, and return the value with placeholder texts made `UNKNOWN`."""
        if isinstance(value, Fields) and id(value) not in seen:
            seen.add(id(value))
            for key, child in value.items():
                value[key] = relocate(child)
                value.keys_at[key] = place(value.keys_at[key])
                value.values_at[key] = place(value.values_at[key])
            value.is_open = any(UNKNOWN_TEXT in key for key in value)
        elif isinstance(value, Items) and id(value) not in seen:
            seen.add(id(value))
            value.values_at = list(map(place, value.values_at))
            value[:] = map(relocate, value)
        return UNKNOWN if value == UNKNOWN_TEXT else value

    relocated = []
    for part in documents:
        key = part.origin
        whole = part.value_origin
        relocated.append(Part(file, relocate(part.value), place((key.start, key.end)), place((whole.start, whole.end))))
    return tuple(relocated)
