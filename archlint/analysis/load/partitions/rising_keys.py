"""Finds the share of the writes that the newest value of a key gets, or its last range.

Which part of a key rises is read from its name. Where that is a guess, it never lowers a share: the share then says
what it `assumes`.
"""

from __future__ import annotations

from archlint.analysis.load.key_names import KeyPart, lists_its_parts
from archlint.analysis.load.partition_keys import HotKey, Key
from archlint.analysis.load.plausibility import EffectiveValue, GrowingKey, believe
from archlint.analysis.protections.ceilings import SPLIT_AFTER_RISING_PART


def value_with_most_writes(key: Key) -> HotKey | None:
    """Return the value that gets the most writes, or None. All writes of a period have the same date."""
    newest = _newest_value(key) if key.grows == "each-period" else None
    return newest or key.of_accesses()


def place_with_most_writes(key: Key) -> HotKey | None:
    """Return the most written value or range, or None. In sorted storage, new values all go to the last range."""
    if not key.is_in_order or not key.rises:
        return value_with_most_writes(key)
    if key.begins_with_rising_part and len(key.parts) > 1:
        return _last_range(key)
    return _newest_value(key) or key.of_accesses()


def unproven_part(key: Key) -> KeyPart | None:
    """Return the part of an increasing key that may spread its writes, such as `device` in `device_day`.

    Return None if the manifest settles the question: it sets `hottest`, the key sorts all writes into the last range,
    or it shows that the part spreads them.
    """
    candidates = key.spreading_parts
    if key.split.value > 1:  # `split` already accounts for the salt
        candidates = [part for part in candidates if part.kind != "salt"]
    writes_to_last_range = key.is_in_order and key.begins_with_rising_part
    if not candidates or not key.rises:
        return None
    if key.states_hottest or writes_to_last_range or _is_spread_by(candidates, key):
        return None
    return candidates[0]


def may_be_hashed(key: Key) -> bool:
    """Return whether a sorted, increasing key has a name that suggests a hash, such as `hashed _id`."""
    return key.is_in_order and key.grows == "each-write" and [part.kind for part in key.parts] == ["salt"]


def _newest_value(key: Key) -> HotKey | None:
    """Return an increasing key's newest value with its share of writes.

    Return None if another part spreads the writes, or `hottest` already declares about 100%.
    """
    all_writes = key.after_split(EffectiveValue(1.0), stated_by="grows")
    if may_be_hashed(key):
        return all_writes.resting_on(f"'{key.name}' is stored in sorted order. If not, set `hashed`", stated_share=0.0)
    if key.hottest is not None and key.states_hottest:
        # Trust `hottest` if another part may explain it. An unnamed key with a period may have such a part.
        is_spread = bool(key.spreading_parts) or (key.name is None and key.grows == "each-period")
        return None if is_spread else _despite_hottest(key, key.hottest)
    if part := unproven_part(key):
        field = "split" if part.kind == "salt" else "hottest"
        return all_writes.resting_on(f"all writes have the same '{part.name}'. If not, set `{field}`", stated_share=0.0)
    # A salt with a declared `split` is already counted in `all_writes`.
    spreading_parts = [part for part in key.spreading_parts if part.kind != "salt" or key.split.value == 1]
    return None if spreading_parts else all_writes


def _is_spread_by(parts: list[KeyPart], key: Key) -> bool:
    """Return whether the manifest shows that these parts of an increasing key spread simultaneous writes.

    The name must list its parts, as in `tenant + day`. The key must also either combine a period with a real field (not
    just a salt), or declare its distribution or cardinality.
    """
    if not lists_its_parts(key.name or ""):
        return False
    has_period = key.grows == "each-period" and any(part.kind == "period" for part in key.parts)
    return (has_period and any(part.kind != "salt" for part in parts)) or key.of_accesses() is not None


def _despite_hottest(key: Key, hottest: EffectiveValue) -> HotKey | None:
    """Override a single-field increasing key's `hottest` share with 100%. Return None if it is already about that."""
    newest = believe(GrowingKey(hottest.value, key.name or key.field))
    if newest.shortfall is None:
        return None
    whole = f"'{key.name}' is the whole key" if key.name else "the key has one field"
    assumes = f"{whole}. If not, list the key's fields, as in `name: tenant + day`"
    return key.after_split(newest, stated_by="grows").resting_on(assumes, hottest.value)


def _last_range(key: Key) -> HotKey:
    """Return the share of writes that go to the last range, for a sorted key such as `timestamp + device`.

    That is all of them, even if `hottest` declares less. A `split` divides it, unless its salt follows the timestamp.
    """
    first = key.parts[0].name
    assumes = f"the key starts with '{first}', which keeps increasing. If not, list the key's fields in order"
    # A salt after the increasing part doesn't help, because all new keys still sort to the end.
    if key.has_salt_after_rising_part and key.split.value > 1:
        shortfall = SPLIT_AFTER_RISING_PART.shortfall(first=first)
        return HotKey(1.0, key.field, "grows", shortfalls=(shortfall,)).resting_on(assumes, 0.0)
    if key.hottest is None:
        return key.after_split(EffectiveValue(1.0), stated_by="grows")
    newest = believe(GrowingKey(key.hottest.value, key.name or "", first))
    return key.after_split(newest, stated_by="grows").resting_on(assumes, key.hottest.value)
