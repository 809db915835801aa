"""Advice on partition keys, and the reasons why a key's declared protections aren't enough."""

from __future__ import annotations

import json
import math
import re
from collections.abc import Iterable

from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import round_up
from archlint.analysis.load.partition_keys import Key, key_of
from archlint.analysis.load.partitions.hot_keys import hot_key, is_split_somehow, shortfalls_of_key
from archlint.analysis.protections.model import Shortfall, assumed_by
from archlint.common.phrases import upper_first
from archlint.fix import Alternative, FieldEdit, in_lower_case
from archlint.plugin import (
    ERROR,
    NONE,
    WARNING,
    Component,
    Finding,
    Fix,
    Remedy,
    Topic,
    either,
    implied_edit,
    quoted_edit,
    show,
    stated,
)

ASK = "Declare how many sub-keys the hottest key is split into (`partition_key.split`). If that isn't enough,"
_NO_SPLIT = "the key isn't split"


def unless_split(finding: Finding, component: Component) -> Finding:
    """Add why the key doesn't spread load. If a pattern splits the key, also cap the severity at a warning."""
    finding = with_shortfalls(finding, shortfalls_of_key(component, hot_key(component)))
    if not is_split_somehow(component):
        return finding
    return replace(asking_for_split(finding), severity=WARNING if finding.severity is ERROR else finding.severity)


def with_shortfalls(finding: Finding, shortfalls: Iterable[Shortfall | None]) -> Finding:
    """Return the finding with the reason of each protection that falls short at the end of its message."""
    known = [shortfall for shortfall in shortfalls if shortfall is not None]
    reasons = dict.fromkeys(upper_first(shortfall.reason) for shortfall in known)
    assumptions = (*finding.also_assumes, *assumed_by(*known))
    return replace(finding, message=". ".join((finding.message, *reasons)), also_assumes=assumptions)


def asking_for_split(finding: Finding) -> Finding:
    """Return the finding with the assumption that the key is not split, and a remedy that asks for the split."""
    return replace(
        finding,
        also_assumes=(*finding.also_assumes, _NO_SPLIT),
        clears=(),
        remedy=f"{ASK} " + in_lower_case(finding.remedy),
    )


def finer_key_than(key: Key) -> str:
    """Return the words for a better key than today's, such as "a more granular key than 'tenant'"."""
    return f"a more granular key than '{key.name}'" if key.name else "a more granular key"


def quoted_name(name: str) -> str:
    """Return the key's name, quoted if a YAML flow mapping requires it."""
    return name if re.fullmatch(r"[A-Za-z_][\w +-]*", name) else json.dumps(name)


def replace_key(component: Component, fields: str, *, name: str = "NEW_KEY", key: Key | None = None) -> Remedy:
    """Return the instruction to declare a new key with these `fields`, such as `hottest: 5%`.

    It replaces the whole entry, because the old key's values don't apply to the new one.
    """
    written = quoted_name(name)
    if key is not None and key.is_of_index:
        # A sparse index gets only a share of the writes, which stays the same with the new key.
        sparse = "" if key.share_of_writes is None else f", share: {show(key.share_of_writes, 'fraction')}"
        entry = f"{{name: {written}, {fields}{sparse}}}"
        change = Fix((Alternative(f"`{entry}`", (FieldEdit(key.field, entry, component, replaces=True),)),))
        return "Replace the index's entry in `indexes.keys` with " + change
    statement = quoted_edit(f"partition_key: {{name: {written}, {fields}}}", component, replaces=True)
    advice = "Replace the old key with " + statement
    senders = (component, *component.publishers) if isinstance(component, Topic) else ()
    with_key = [sender for sender in senders if stated(sender.spec, "key") not in (None, NONE)]
    if with_key:
        advice += ", and update every `key` field to match"
    for sender in with_key:
        advice += implied_edit("key", written, sender)
    return advice


def advise_more_values(component: Component, values: float) -> Remedy:
    """Return the advice to use a key with at least this many values, without its period."""
    enough = round_up(values)
    advice = f"Use {finer_key_than(key_of(component))} (such as an ID) with at least {show(enough.value, 'values')}. "
    return advice + replace_key(component, f"cardinality: {enough.text}")


def copies_of_entry(cache: Component, excess: float) -> Remedy:
    """Return the fix for an entry of a cache that is read `excess` times as often as it may be."""
    parts, statement = split_of_entry(cache, excess)
    return either(
        "Cache the hottest keys in the callers for a second, and set `hottest_key` to the remaining read rate",
        f"Copy each hot entry to {parts} keys and read one at random (" + statement + ")",
    )


def split_of_entry(cache: Component, excess: float) -> tuple[int, Remedy]:
    """Return into how many keys an entry with `excess` times its limit must be split, and how to declare that."""
    parts = max(2, math.ceil(excess)) * int(key_of(cache).split.value)
    return parts, quoted_edit(f"partition_key.split: {parts}", cache)
