"""Folds similar notes, so that a screen shows each kind once."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence

from msgspec.structs import replace

from archlint.common.phrases import first_few
from archlint.importers.drafting.draft import Draft, Remark

_UNFOLDED = 2
_IDENTIFIER = re.compile(r"\w[-_./:@]\w|\d|[a-z][A-Z]")
"""Matches a name from the user's files that is no plain word, such as `orders-db` or `SealedSecret`."""
_UNREAD_INPUT_KINDS = ("skipped ", "unread-location", "unread-ref", "refused-field")
"""How the kinds of note start that may be the only word on a file or a value which wasn't read."""


def is_detail(remark: Remark) -> bool:
    """Return whether a note only says how one line was read. Others are about an option, a setting or a whole file."""
    return remark.origin is not None and not remark.kind.startswith(_UNREAD_INPUT_KINDS)


def fold_notes(remarks: Iterable[Remark], components: Collection[str]) -> list[Remark]:
    """Replace three or more notes of one kind with the first of them and their count. All errors stay.

    A label that is a plain word and names no component, such as `Certificate`, gets a fold of its own.
    """
    groups: dict[object, list[Remark]] = {}
    for remark in dict.fromkeys(remarks):
        groups.setdefault(_fold_key(remark, components), []).append(remark)
    shown = []
    for first, *others in groups.values():
        if len(others) < _UNFOLDED:
            shown += [first, *others]
        else:
            shown.append(replace(first, folded=len(others)))
    return shown


def _fold_key(remark: Remark, components: Collection[str]) -> object:
    """Return the key by which similar notes are grouped: their kind, or else their message. Errors aren't grouped.

    A label that is a plain word, such as `Certificate`, gets its own group. A name such as `orders-db` doesn't.
    """
    if remark.level == "error":
        return remark
    is_plain_word = remark.label not in components and not _IDENTIFIER.search(remark.label)
    return remark.kind or remark.message, remark.label if is_plain_word else ""


def first_subjects(names: Sequence[object], most: int = 5) -> list[object]:
    """Return the first `most` names as the subjects of a note, followed by "..." if there are more."""
    return [*names[:most], "..."] if len(names) > most else list(names)


def join_names(names: Sequence[str], most: int = 5) -> str:
    """Return the first `most` names joined by commas, followed by "and N more" if there are more."""
    return first_few(names, most)


def note_unresolved_hosts(draft: Draft) -> None:
    """Add one note that lists the settings whose hosts the files do not describe."""
    if settings := list(draft.unresolved_hosts):
        message = f"ignored calls to hosts that aren't defined in these files: {join_names(settings)}"
        subjects = first_subjects(settings)
        draft.note(message, draft.unresolved_hosts[settings[0]], kind="unresolved-hosts", subjects=subjects)


def undefined_dependency(component: str, target: object) -> str:
    return f"'{component}' depends on '{target}', which isn't defined in any file, so the dependency is ignored"
