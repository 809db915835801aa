"""Finds the harmful writes that a retry or a redelivery duplicates only after a change."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING

from archlint.analysis.duplicates.repeated_writes import RepeatedWrites
from archlint.analysis.formulas.thresholds import TOLERANCE, exceeds
from archlint.analysis.load.rates.send_counts import comparable_totals, count_per_request
from archlint.analysis.technology import slug_of

if TYPE_CHECKING:
    from archlint.system.elements import Call, Element

_Counts = Mapping["Call", float]
"""How often one repeat makes each write, on average."""


def added_writes(
    before: RepeatedWrites, old_subjects: Sequence[Element], after: RepeatedWrites, subject: Element
) -> list[Call]:
    """Return one write for each target that `subject` now duplicates more harmful writes to.

    Writes that only move from one target to another don't count.
    """
    harmful = _added_among(RepeatedWrites.harmful_of, before, old_subjects, after, subject)
    # Serious writes are also compared alone, because removing a milder write doesn't make up for adding one.
    serious = _added_among(RepeatedWrites.serious_of, before, old_subjects, after, subject)
    return _one_per_target([*harmful, *serious])


def _added_among(
    select: Callable[[RepeatedWrites, Element], list[Call]],
    before: RepeatedWrites,
    old_subjects: Sequence[Element],
    after: RepeatedWrites,
    subject: Element,
) -> list[Call]:
    """Return one harmful write for each target that gets more of them. `select` says which writes are harmful.

    Return none if other targets lose at least as many, because the writes have then only moved.
    """
    harmful = select(after, subject)
    old_harmful = list(dict.fromkeys(call for old in old_subjects for call in select(before, old)))
    if _are_unchanged(old_harmful, harmful):
        return []
    old_counts = _counts(before, old_subjects)
    all_counts = _counts(after, [subject])
    counts = {write: all_counts[write] for write in harmful}
    added = []
    gained = 0.0
    lost = 0.0
    for write in _one_per_target([*harmful, *old_harmful]):
        new = _to_target_of(write, counts)
        # Compare with all old writes, because one that only now declares its harm was duplicated before too.
        old = _to_target_of(write, old_counts)
        if gain := _gain(old, new):
            added.append(write)
            gained += gain
        old_harmful_counts = {call: count for call, count in old.items() if call in old_harmful}
        old_total, total = comparable_totals(old_harmful_counts, new)
        lost += max(0.0, old_total - total)
    return added if exceeds(gained, lost) else []


def _gain(old: _Counts, new: _Counts) -> float:
    """Return how much the writes to one target grow, or 0 if the same writes are only made for more requests."""
    old_total, total = comparable_totals(old, new)
    # Totals are averages per request: going from 0.3 to 0.8 is still one write, but going to 1.2 adds a second.
    old_whole_writes = math.ceil(old_total - TOLERANCE)
    has_one_more = len(new) > len(old) or exceeds(total, old_whole_writes)
    return total - old_total if has_one_more and exceeds(total, old_total) else 0.0


def _are_unchanged(old_writes: Sequence[Call], writes: Sequence[Call]) -> bool:
    return len(old_writes) == len(writes) and all(
        _has_same_target(old, new) and count_per_request(old) == count_per_request(new)
        for old, new in zip(old_writes, writes, strict=True)
    )


def _counts(writes: RepeatedWrites, subjects: Iterable[Element]) -> _Counts:
    """Return how often one retry or redelivery makes each write, taking the highest count among the subjects."""
    highest: dict[Call, float] = defaultdict(float)
    for subject in subjects:
        counts = writes.counts_of(subject)
        for write in writes.all_of(subject):
            highest[write] = max(highest[write], counts[write])
    return highest


def _one_per_target(writes: Iterable[Call]) -> list[Call]:
    distinct: list[Call] = []
    for write in writes:
        if not any(_has_same_target(write, other) for other in distinct):
            distinct.append(write)
    return distinct


def _to_target_of(write: Call, counts: _Counts) -> _Counts:
    return {other: count for other, count in counts.items() if _has_same_target(write, other)}


def _has_same_target(write: Call, other: Call) -> bool:
    """Return whether two writes have targets of the same names and technologies. An unknown technology fits any."""
    if [target.name for target in write.targets] != [target.name for target in other.targets]:
        return False
    technologies = zip(map(slug_of, write.targets), map(slug_of, other.targets), strict=True)
    return all(first == second or not first or not second for first, second in technologies)
