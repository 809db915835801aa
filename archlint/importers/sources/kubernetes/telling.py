"""Writes one note about several objects."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.notes import first_subjects, join_names
from archlint.production.objects import Object


def note_objects(draft: Draft, items: Sequence[Object], singular: str, plural: str) -> None:
    """Add one note: `Service a <singular>` for one object, `3 objects <plural>: a, b, c` for several, none for none."""
    if len(items) == 1:
        draft.note(f"{items[0]} {singular}", items[0].origin, kind=singular, subjects=items, label=items[0].name)
    elif items:
        kinds = {item.plain_kind for item in items}
        names = join_names([item.name if len(kinds) == 1 else str(item) for item in items])
        of_kind = f" of kind {items[0].plain_kind}" if len(kinds) == 1 else ""
        message = f"{len(items)} objects{of_kind} {plural}: {names}"
        draft.note(message, items[0].origin, kind=plural, subjects=first_subjects(items))
