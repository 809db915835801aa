"""Changes to the text of a file that leave every other byte as it is."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from msgspec import Struct

from archlint.files.discovery import Source
from archlint.manifest.text.decoding import decode, encoded_like
from archlint.manifest.text.problems import On, Path, Place
from archlint.manifest.text.reader import Document
from archlint.manifest.text.spans import Lines


class Edit(Struct, frozen=True, order=True):
    """Replace the characters of a file from `start` to before `end` with `text`."""

    file: str
    start: int
    end: int
    text: str


def span_of(place: Place, lines: Lines) -> tuple[int, int]:
    """Return a place as its start and end index in the text."""
    return lines.begin(place.line) + place.column - 1, lines.begin(place.end_line) + place.end_column - 1


def span_of_word(word: str, document: Document, path: Path, on: On = "value") -> tuple[int, int] | None:
    """Return the start and end index of the key or value at `path`, without quotes.

    None if the text there is not exactly `word`, as with escapes.
    """
    spans = document.spans
    # A short form, `calls: [ledger]`, is written at the item's own path.
    place = spans.written_place(path, on) or spans.written_place(path[:-1], on)
    if place is None:
        return None
    start, end = span_of(place, spans.lines)
    if document.text[start:end] in (f'"{word}"', f"'{word}'"):
        return start + 1, end - 1
    return (start, end) if document.text[start:end] == word else None


def edited(text: str, edits: Iterable[Edit]) -> str:
    """Return the text with the edits applied. If edits overlap, the first one wins."""
    parts, position = [], 0
    for edit in sorted(set(edits)):
        if edit.start >= position:
            parts += [text[position : edit.start], edit.text]
            position = edit.end
    return "".join([*parts, text[position:]])


def joined(edits: Sequence[Edit], text: str) -> Edit:
    """Combine edits, which must be in text order, into a single edit."""
    start = edits[0].start
    end = edits[-1].end
    return Edit(edits[0].file, start, end, edited(text[:end], edits)[start:])


def with_edits(source: Source, edits: Iterable[Edit]) -> Source:
    """Apply the edits that belong to this file, keeping its encoding."""
    own_edits = [edit for edit in edits if edit.file == source.name]
    if not own_edits:
        return source
    return Source(source.name, encoded_like(source.content, edited(decode(source.content)[0], own_edits)))
