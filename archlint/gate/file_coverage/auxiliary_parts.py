"""Decides when a change to an auxiliary part, such as a private link, still needs a review."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence, Set

from archlint.files.inventory import UnreadInput
from archlint.gate.diff.lines import ChangedFile, without_comment
from archlint.gate.result import EnvironmentResult
from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot

_SWITCHED_OFF = re.compile(r"""(?i)[:=]\s*["']?(?:false|0|null|\[\]|\{\})["']?\s*(?:[,}]|$)""")


def lost_parts(comparisons: Iterable[EnvironmentResult]) -> set[str]:
    """Return the names of the auxiliary parts that an environment loses, and of the secrets that it newly lacks."""
    names: set[str] = set()
    for comparison in comparisons:
        base = list(_auxiliary_inputs(comparison.base))
        head = list(_auxiliary_inputs(comparison.head))
        removed = _count_by_name(base) - _count_by_name(head)
        # A rejected input is one that the deployment tool fails on too, such as a missing file of secrets.
        newly_missing = _count_by_name(unread for unread in head if unread.is_rejected) - _count_by_name(base)
        names.update(removed, newly_missing)
    return names


def reduced_parts(
    base_parts: Sequence[UnreadInput],
    head_parts: Sequence[UnreadInput],
    deleted: Set[int],
    written: Set[int],
    file: ChangedFile,
) -> Iterator[str]:
    """Yield the names of the auxiliary parts whose settings an edit of this file deletes or switches off."""
    names = {unread.name for unread in base_parts if unread.is_auxiliary and not unread.is_secret}
    for name in names.intersection(unread.name for unread in head_parts):
        base_lines = [file.base[line - 1] for line in _lines_of_part(name, base_parts, deleted)]
        head_lines = [file.head[line - 1] for line in _lines_of_part(name, head_parts, written)]
        if len(head_lines) < len(base_lines) or _count_switched_off(head_lines) > _count_switched_off(base_lines):
            yield name


def _lines_of_part(name: str, inputs: Iterable[UnreadInput], lines: Set[int]) -> set[int]:
    """Return those `lines` that belong to the named part. A part without line numbers covers the whole file."""
    return {line for unread in inputs if unread.name == name for line in unread.lines or lines if line in lines}


def _count_switched_off(lines: Iterable[str]) -> int:
    return sum(len(_SWITCHED_OFF.findall(without_comment(line))) for line in lines)


def _auxiliary_inputs(snapshot: RevisionSnapshot) -> Iterator[UnreadInput]:
    return (
        unread
        for unread in (*snapshot.inventory.unread_inputs, *inputs_of_named_sources(snapshot))
        if unread.is_auxiliary
    )


def inputs_of_named_sources(snapshot: RevisionSnapshot) -> Iterator[UnreadInput]:
    """Yield the unread inputs of the drafts that have no inventory, because their sources need no search."""
    for draft in snapshot.drafts.values():
        if draft.inventory is None:
            yield from draft.imported.unread_inputs


def _count_by_name(inputs: Iterable[UnreadInput]) -> Counter[str]:
    """Count the instances of each part, so that moving one to another file changes nothing."""
    instances = {(unread.name, unread.declared_in, unread.instance) for unread in inputs}
    return Counter(name for name, _, _ in instances)
