"""Folds similar notes, so that a screen shows each kind once."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence

from archlint.importers.drafting.draft import Draft, Remark
from archlint.phrases import first_few
from archlint.records import replace

_UNFOLDED = 2
_WORDS_COMPARED = 6
"""The first plain words of a note show its kind; later ones differ by singular and plural."""
_QUOTED = re.compile(r"`[^`]*`")
_NAME = re.compile(r"\w[-_./:@]\w|\d|[a-z][A-Z]")


def fold_notes(remarks: Iterable[Remark], names: Collection[str], kept: Collection[str] = ()) -> list[Remark]:
    """Replace notes that differ only in names and figures with the first of them and their count.

    All errors stay, and so do the messages in `kept`.
    """
    groups: dict[object, list[Remark]] = {}
    for remark in dict.fromkeys(remarks):
        stays = remark.level == "error" or remark.message in kept
        groups.setdefault(remark if stays else _wording(remark.message, names), []).append(remark)
    shown = []
    for first, *others in groups.values():
        if len(others) < _UNFOLDED:
            shown += [first, *others]
        else:
            shown.append(replace(first, message=f"{first.message} (and {len(others):,} more like it)"))
    return shown


def _wording(message: str, names: Collection[str]) -> tuple[str, ...]:
    """Return the first plain words of a message, without names, numbers and quoted text."""
    words = (word.strip(",;:()") for word in _QUOTED.sub("", message).split())
    return tuple(word for word in words if word not in names and not _NAME.search(word))[:_WORDS_COMPARED]


def join_names(names: Sequence[str], most: int = 5) -> str:
    """Return the first `most` names joined by commas, followed by "and N more" if there are more."""
    return first_few(names, most, group_digits=False)


def note_unresolved_hosts(draft: Draft) -> None:
    """Add one note that lists the settings whose hosts the files do not describe."""
    if settings := list(draft.unresolved_hosts):
        message = f"calls to hosts that these files do not describe are left out: {join_names(settings)}"
        draft.note(message, draft.unresolved_hosts[settings[0]])
