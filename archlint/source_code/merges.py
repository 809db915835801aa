"""Tells from its name how a call merges mappings."""

from __future__ import annotations

from typing import NamedTuple

from archlint.source_code.vocabulary import is_named, plain


class Merge(NamedTuple):
    """The operands are a call's arguments, after its receiver if it `is_method`. The last wins, unless `first_wins`.

    With `is_in_place`, it changes its first operand.
    """

    is_method: bool
    first_wins: bool
    is_deep: bool
    is_in_place: bool


def merge_named(name: str, receiver: str | None) -> Merge | None:
    """Return what a call does, or None if it is no merge. `receiver` is its receiver's name, or None without one."""
    is_utility = receiver in ("_", "$") or is_named("merging library", receiver or "")
    is_update = receiver is not None and is_named("merges into receiver", name)
    is_method = is_update or (receiver is not None and not is_utility)
    changes_argument = not is_method and is_named("merges into argument", name, receiver or "")
    if not (is_update or changes_argument or is_named("merges", name)):
        return None
    # Lodash's `merge` is recursive, unlike Ruby's.
    is_deep = "deep" in plain(name) or "recursive" in plain(name) or (plain(name) == "merge" and not is_method)
    is_in_place = is_update or changes_argument or name.endswith("!")
    return Merge(is_method, is_named("merges beneath", name), is_deep, is_in_place)
