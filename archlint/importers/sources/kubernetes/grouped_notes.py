"""Writes one note about several objects."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.notes import first_subjects, join_names
from archlint.production.naming import name_object
from archlint.production.objects import Object


def note_objects(draft: Draft, items: Sequence[Object], singular: str, plural: str) -> None:
    """Add one note: `Service 'a' <singular>` for one object, `2 Service objects ('a', 'b') <plural>` for several."""
    if len(items) == 1:
        message = f"{name_object(items[0])} {singular}"
        draft.note(message, items[0].origin, kind=singular, subjects=items, label=items[0].name)
    elif items:
        kinds = {item.plain_kind for item in items}
        names = join_names([f"'{item.name}'" if len(kinds) == 1 else name_object(item) for item in items])
        shared_kind = f" {items[0].plain_kind}" if len(kinds) == 1 else ""
        message = f"{len(items)}{shared_kind} objects ({names}) {plural}"
        draft.note(message, items[0].origin, kind=plural, subjects=first_subjects(items))
