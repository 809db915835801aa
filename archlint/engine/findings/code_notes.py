"""What a report says about cited code and new work, apart from findings."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from archlint.production.blind_spots import OriginsLine
from archlint.production.cited_code import Protection

CodeNoteKind = Literal[
    "changed",
    "replaced",
    "removed",
    "unreadable",
    "new-work",
    "no-code",
    "no-number",
    "no-history",
    "confirmed",
    "dropped",
    "missing",
]


class CitingValue(Struct, frozen=True):
    """A value that cites code: its `path`, its name in reports, and the `file` and `line` that declare it."""

    path: str
    label: str
    file: str
    line: int


class CodeNote(Struct, frozen=True):
    """One place in code, and the `values` that cite it. It holds no text of that code, which may be a secret.

    `detail` is the kind of new work, why a file is unreadable, or the places of missing code.
    `numbers` are a replaced number and its replacement.
    `origin_lines` confirm the code when they are pasted. `is_untried` means that its trial couldn't finish.
    `happening` says what an edit does to a verified value. With `updates_value`, the lines set a new number instead.
    `is_unrelated` means that the change has nothing to do with the missing code. `why_watched` is a clause that says
    why the values are only watched.
    """

    kind: CodeNoteKind
    file: str
    line: int
    values: tuple[CitingValue, ...] = ()
    detail: str = ""
    numbers: tuple[str, ...] = ()
    origin_lines: tuple[OriginsLine, ...] = ()
    is_untried: bool = False
    happening: str = ""
    updates_value: bool = False
    is_unrelated: bool = False
    why_watched: str = ""

    @property
    def needs_review(self) -> bool:
        """Return whether the author has neither confirmed the code nor deleted its origin."""
        return self.kind not in ("confirmed", "dropped") and not self.is_unrelated

    @property
    def annotated(self) -> tuple[str, int]:
        """Return the file and line at which a pull request shows the note: in the manifest, if the code isn't there."""
        # On a note with values, `detail` says why the code's file is unreadable.
        has_no_code_to_show = bool(self.detail) or self.kind in ("no-code", "no-number", "dropped")
        if self.values and has_no_code_to_show:
            manifest_value = self.values[0]
            return manifest_value.file, manifest_value.line
        return self.file, self.line


def merged_notes(notes: Iterable[CodeNote]) -> tuple[CodeNote, ...]:
    """Return one note for each place and kind, with all its values. Notes to review come first, in file order."""
    merged: dict[CodeNote, CodeNote] = {}
    for note in notes:
        key = replace(note, values=(), origin_lines=())
        first = merged.get(key, key)
        values = tuple(dict.fromkeys((*first.values, *note.values)))
        lines = tuple(dict.fromkeys((*first.origin_lines, *note.origin_lines)))
        merged[key] = replace(note, values=values, origin_lines=lines)
    return tuple(
        sorted(merged.values(), key=lambda note: (not note.needs_review, not note.values, note.file, note.line))
    )


class WatchedValue(Struct, frozen=True):
    """A `value` whose code at `line` of `file` is only watched. `reason` is a clause."""

    value: CitingValue
    file: str
    line: int
    reason: str


class OriginAudit(Struct, frozen=True):
    """The `notes` on the citations that are stale or can't be verified, out of `total`. `counts` are of origins."""

    total: int
    notes: tuple[CodeNote, ...]
    counts: tuple[tuple[Protection, int], ...]
    watched: tuple[WatchedValue, ...]
