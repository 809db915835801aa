"""Puts the edits of a file on the lines of its head revision, as the texts that a report can name."""

from __future__ import annotations

from collections.abc import Container, Iterator
from itertools import starmap
from typing import NamedTuple

from msgspec import Struct

from archlint.common.records import compare_without
from archlint.gate.diff.key_edits import edits_in, lines_of, steps_of
from archlint.gate.diff.line_values import HEADING, ComputedValue, assignments_on, edits_on_lines
from archlint.gate.diff.lines import NUMBER_OR_BOOLEAN, ChangedFile
from archlint.production.parts import Part
from archlint.production.value_edits import ValueEdit

_MAX_HUNK_LINES = 40
"""In a longer hunk, a key does not tell which base line a head line replaces."""
_DEFAULTS = ("default", "Default")


@compare_without("source")
class ChangedValue(Struct, frozen=True):
    """A key whose value differs. `line` is in the head file. A revision that does not have the key has None."""

    line: int
    key: str
    base: str | None
    head: str | None
    is_secret: bool = False
    source: ValueEdit | None = None
    """The edit in the file's tree of values, which has the full path."""

    @property
    def column(self) -> int:
        """Return the column of the key, in the head unless it is removed, or 0 if that isn't known."""
        return self.source.sides[-1].origin.place.column if self.source else 0


class _Written(NamedTuple):
    """One side of an edit, on a changed line."""

    line: int
    key: str
    text: str
    source: ValueEdit


def values_by_line(file: ChangedFile) -> dict[int, list[ChangedValue]]:
    """Return the changed values, by their line in the head file."""
    return file.read_with(_values_by_line)


def has_new_content(file: ChangedFile, line: int) -> bool:
    """Return whether a line is added or changes a number or boolean, which is more than a syntax fix."""
    is_added = line in file.replaced and not file.replaced[line]  # it replaces an empty range of base lines
    return is_added or any(
        NUMBER_OR_BOOLEAN.fullmatch(value.base or "") and NUMBER_OR_BOOLEAN.fullmatch(value.head or "")
        for value in values_by_line(file).get(line, ())
    )


def _values_by_line(file: ChangedFile) -> dict[int, list[ChangedValue]]:
    by_line: dict[int, list[ChangedValue]] = {}
    for old, new in starmap(_without_false_rename, _with_renamed_blocks(file)):
        written = new or old
        assert written is not None
        is_secret = bool(old and old.line in file.base_secrets) or bool(new and new.line in file.head_secrets)
        line = new.line if new else file.deleted[written.line]
        value = ChangedValue(line, written.key, old and old.text, new and new.text, is_secret, written.source)
        if value.base != value.head:
            by_line.setdefault(line, []).append(value)
    return dict(sorted(by_line.items()))


def _without_false_rename(old: _Written | None, new: _Written | None) -> tuple[_Written | None, _Written | None]:
    """Return both sides as values of their key if only one is a block, whose text is that key and not a value."""
    if old is None or new is None or (old.key == HEADING) == (new.key == HEADING):
        return old, new
    if old.key == HEADING:
        return old._replace(key=new.key, text=""), new
    return old, new._replace(key=old.key, text="")


def _with_renamed_blocks(file: ChangedFile) -> Iterator[tuple[_Written | None, _Written | None]]:
    """Yield (old, new) for each edit. A value whose path changes with a key above it is paired within its hunk."""
    edits = [_sides_of(edit, file) for edit in _edits_by_line(file)]
    deleted: dict[tuple[range, str], list[_Written]] = {}
    for old, new in edits:
        if old and not new:
            deleted.setdefault((file.hunk_at(old.line), old.key), []).append(old)
    for old, new in edits:
        if new is None:
            continue
        hunk = file.replaced[new.line]
        candidates = [] if old else deleted.get((hunk, new.key), [])
        near = [candidate for candidate in candidates if _takes_place_of(new, candidate, file)]
        same = [candidate for candidate in candidates if candidate.text == new.text]
        if former := next(iter(same or near), None):
            candidates.remove(former)
        if former and not same and len(hunk) > _MAX_HUNK_LINES:
            former = former._replace(text="")
        yield old or former, new
    yield from ((old, None) for olds in deleted.values() for old in olds)


def _takes_place_of(new: _Written, old: _Written, file: ChangedFile) -> bool:
    return file.deleted[old.line] == new.line and not (new.key == HEADING and starts_next_block(new.source, old.source))


def starts_next_block(added: ValueEdit | None, removed: ValueEdit | None) -> bool:
    """Return whether a key is nested less deeply than a removed one, like a new service after another's `volumes`."""
    return added is not None and removed is not None and len(added.path) < len(removed.path)


def _edits_by_line(file: ChangedFile) -> Iterator[ValueEdit]:
    """Yield the edits of the file. A text or expression of several lines has an edit for each changed line."""
    for edit in edits_in(file):
        if any(part.is_mapping or part.is_list for part in edit.sides) or max(map(len, map(lines_of, edit.sides))) < 2:
            yield edit
            continue
        base_lines = () if edit.is_added else (line for line in lines_of(edit.before) if line in file.deleted)
        head_lines = () if edit.is_deleted else (line for line in lines_of(edit.after) if line in file.replaced)
        yield from edits_on_lines(file, base_lines, head_lines)


def _sides_of(edit: ValueEdit, file: ChangedFile) -> tuple[_Written | None, _Written | None]:
    old = None if edit.is_added else _written(edit, edit.before, file.base, file.deleted)
    new = None if edit.is_deleted else _written(edit, edit.after, file.head, file.replaced)
    return old, new


def _written(edit: ValueEdit, part: Part, lines: list[str], changed: Container[int]) -> _Written | None:
    """Return a side of an edit, or None if its line is unchanged, or only has a block that another line names."""
    line = part.origin.place.line
    if line not in changed:
        return None
    *above, key = steps_of(edit) or ["the line"]
    if part.is_mapping or part.is_list:
        return _Written(line, HEADING, key, edit) if assignments_on(lines, line).get(HEADING) == key else None
    text = part.value.text if isinstance(part.value, ComputedValue) else part.text()
    return _Written(line, above[-1] if above and key in _DEFAULTS else key, text or "", edit)
