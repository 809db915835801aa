"""Finds the harmful writes that a retry or a redelivery duplicates only after a change."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence

from archlint.analysis.duplicates.repeated_writes import RepeatedWrites
from archlint.analysis.formulas.thresholds import TOLERANCE, exceeds
from archlint.analysis.load.rates.send_counts import comparable_totals, count_per_request
from archlint.analysis.technology import slug_of
lazy from archlint.system.elements import Call, Element

_Counts = Mapping["Call", float]
"""How often one repeat makes each write, on average."""


def added_writes(
    base: RepeatedWrites, base_subjects: Sequence[Element], head: RepeatedWrites, subject: Element
) -> list[Call]:
    """Return one write for each target that `subject` now duplicates more harmful writes to.

    Writes that only move from one target to another don't count.
    """
    harmful = _added_among(RepeatedWrites.harmful_of, base, base_subjects, head, subject)
    # Serious writes are also compared alone, because removing a milder write doesn't make up for adding one.
    serious = _added_among(RepeatedWrites.serious_of, base, base_subjects, head, subject)
    return _one_per_target([*harmful, *serious])


def _added_among(
    select: Callable[[RepeatedWrites, Element], list[Call]],
    base: RepeatedWrites,
    base_subjects: Sequence[Element],
    head: RepeatedWrites,
    subject: Element,
) -> list[Call]:
    """Return one harmful write for each target that gets more of them. `select` says which writes are harmful.

    Return none if other targets lose at least as many, because the writes have then only moved.
    """
    harmful = select(head, subject)
    base_harmful = list(dict.fromkeys(call for in_base in base_subjects for call in select(base, in_base)))
    if _are_unchanged(base_harmful, harmful):
        return []
    base_counts = _counts(base, base_subjects)
    all_counts = _counts(head, [subject])
    counts = {write: all_counts[write] for write in harmful}
    added = []
    gained = 0.0
    lost = 0.0
    for write in _one_per_target([*harmful, *base_harmful]):
        in_head = _to_target_of(write, counts)
        # Compare with all base writes, because one that only now declares its harm was duplicated before too.
        in_base = _to_target_of(write, base_counts)
        if gain := _gain(in_base, in_head):
            added.append(write)
            gained += gain
        base_harmful_counts = {call: count for call, count in in_base.items() if call in base_harmful}
        base_total, total = comparable_totals(base_harmful_counts, in_head)
        lost += max(0.0, base_total - total)
    return added if exceeds(gained, lost) else []


def _gain(base: _Counts, head: _Counts) -> float:
    """Return how much the writes to one target grow, or 0 if the same writes are only made for more requests."""
    base_total, total = comparable_totals(base, head)
    # Totals are averages per request: going from 0.3 to 0.8 is still one write, but going to 1.2 adds a second.
    base_whole_writes = math.ceil(base_total - TOLERANCE)
    has_one_more = len(head) > len(base) or exceeds(total, base_whole_writes)
    return total - base_total if has_one_more and exceeds(total, base_total) else 0.0


def _are_unchanged(base_writes: Sequence[Call], writes: Sequence[Call]) -> bool:
    return len(base_writes) == len(writes) and all(
        _has_same_target(base, head) and count_per_request(base) == count_per_request(head)
        for base, head in zip(base_writes, writes, strict=True)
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
