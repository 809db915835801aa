"""Writes the vendor-recommended fix for a hot key, with its numbers: a split, a hash, a finer key or several rows.

Giving the hot key its own partition never helps, because that partition has the same limit.
"""

from __future__ import annotations

import math
from collections.abc import Callable

from msgspec import Struct

from archlint.analysis.formulas.thresholds import NEAR, round_down
from archlint.analysis.load.partition_keys import Key, key_of
from archlint.analysis.load.partitions.busiest_units import BusiestUnit, Relief, is_keyed_by_prefix
from archlint.analysis.load.partitions.key_data import inflow_of_hottest, retention_of, size_limits
from archlint.analysis.load.partitions.rising_keys import may_be_hashed, unproven_part
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.technology import behaves, keeps_objects, limits_in_plan
from archlint.checks.fixes.settings import quote_settings
from archlint.checks.fixes.split_keys import finer_key_than, quoted_name, replace_key
from archlint.fix import in_lower_case
from archlint.plugin import Cache, Component, Remedy, Topic, edit, either, given, implied_edit, quoted_edit, stated
lazy from archlint.analysis.formulas.skew import keys_for_even_partitions

_SHARE_OF_A_BAD_KEY = 0.5
"""A key with a value that gets more of the writes than this is the wrong key, and a suffix only postpones its limit."""
_MAX_SHARE_OF_NEW_KEY = 0.05
"""A new key is worth its migration only if it spreads well, whatever the limit would allow."""
_HEX_DIGITS = 16


def raise_count(component: Component, count: int) -> Remedy:
    """Return the sentence, with the period before it, that raises the partitions or shards to this number."""
    field = "partitions" if isinstance(component, Topic) else "shards"
    return f". Also raise `{field}` to " + edit(field, count, component)


class Hotspot(Struct, frozen=True):
    """A component's `busiest` partition, shard or row.

    `room` is the largest share of the writes (or reads, if `of_reads`) that it can handle. `more_units` writes the
    advice to add units, if that involves more than raising their count.
    """

    component: Component
    load: Load
    busiest: BusiestUnit
    room: float
    of_reads: bool = False
    more_units: Callable[[int], Remedy] | None = None

    @property
    def key(self) -> Key:
        return key_of(self.component, given(self.busiest.key).field)

    @property
    def relief(self) -> Relief:
        """Return the key split and the unit count that bring the busiest unit within its limit."""
        return self.busiest.relief(self.room, _most_partitions(self.component, self.busiest.count or 0))

    @property
    def with_more_units(self) -> Remedy:
        """Return the sentence that adds the units which the other keys need, or "" if there are enough."""
        count = self.relief.count
        if count is None or count == self.busiest.count:
            return ""
        return self.more_units(count) if self.more_units else raise_count(self.component, count)


def _most_partitions(component: Component, count: int) -> float:
    """Return the lowest limit on the partitions of a topic that allows today's count; infinity if there is none."""
    limits = limits_in_plan(component, "partitions_per_topic")
    return min((limit.amount for limit in limits if limit.kind == "hard" and limit.amount >= count), default=math.inf)


def repair_hot_key(hotspot: Hotspot) -> Remedy:
    """Return the fix for a unit that one key overloads, starting with the typical fix for this kind of store."""
    component = hotspot.component
    if statement := _advise_declaring_key(hotspot):
        return either(statement)
    if keeps_objects(component) and (hotspot.busiest.unit == "prefix" or is_keyed_by_prefix(component)):
        return _spread_over_prefixes(hotspot)
    if isinstance(component, Topic):
        return _repair_key_of_topic(hotspot, component)
    if hotspot.of_reads:
        return _repair_hot_reads(hotspot)
    if hotspot.busiest.unit == "row" and not behaves(component, "limits-whole-partitions"):
        return _repair_hot_record(hotspot)
    # The key is hot because it keeps increasing, like a timestamp.
    if hotspot.key.is_in_order and given(hotspot.busiest.key).stated_by == "grows":
        return _repair_rising_key(hotspot)
    if hotspot.key.is_of_index:
        return _repair_key_of_index(hotspot)
    if behaves(component, "asks-all-shards"):
        return either(spread_routing(component, hotspot.relief), "Route by document ID" + _without_key(hotspot))
    split = _split(hotspot, ", and merge them on read")
    is_wrong_key = hotspot.busiest.of_key > _SHARE_OF_A_BAD_KEY and not hotspot.key.rises
    return either(finer_key(hotspot), split) if is_wrong_key else either(split, finer_key(hotspot))


def _advise_declaring_key(hotspot: Hotspot) -> Remedy:
    """Return advice to declare what the key's name only suggests, such as that it is hashed.

    Return "" unless the finding depends on that being undeclared.
    """
    hot = hotspot.busiest.key
    if hot is None or hot.stated_by != "grows":
        return ""  # the key isn't considered hot for always increasing, like a timestamp
    key = hotspot.key
    if may_be_hashed(key):
        statement = quoted_edit("hashed: true", hotspot.component, under=key.field)
        return (
            "If the key is already hashed, declare that (" + statement + f" in `{key.field}`). Otherwise, hash the key"
        )
    part = unproven_part(key)
    if part is None or part.kind == "salt":  # a salt is declared with `split` instead
        return ""
    max_load_share = hotspot.relief.share * hot.parts  # before the key is split
    share = round_down(min(max_load_share, _share_that_a_partition_holds(hotspot)), "fraction").text
    statement = quoted_edit(f"hottest: {share}", hotspot.component, under=key.field)
    advice = f"If the busiest '{part.name}' value gets at most {share} of the writes, declare its share ("
    otherwise = ". If that value gets more, use a more granular key"
    return advice + statement + f" in `{key.field}`)" + hotspot.with_more_units + otherwise


def finer_key(hotspot: Hotspot) -> Remedy:
    """Return advice, without a period, to use a more granular key, so that no value overloads a partition."""
    key = hotspot.key
    max_load_share = hotspot.relief.share / (key.share_of_writes or 1.0)
    max_data_share = 1.0 if key.is_of_index else _share_that_a_partition_holds(hotspot)
    share = _share_of_new_key(min(max_load_share, max_data_share))
    is_limited_by_size = max_data_share < min(max_load_share, _MAX_SHARE_OF_NEW_KEY)
    load_or_data = "data (more won't fit in one partition)" if is_limited_by_size else "load"
    change, name = _new_key(key)
    new_key = replace_key(hotspot.component, f"hottest: {share}", name=name, key=key)
    return f"{change}, so no value gets more than {share} of the {load_or_data}. " + new_key + hotspot.with_more_units


def spread_routing(index: Component, relief: Relief) -> Remedy:
    """Return the advice to spread each routing value of a search index over several shards, without its period."""
    key = key_of(index)
    parts = relief.parts * int(key.split.value)
    shards = stated(index.spec, "shards") or 1
    needed = max(relief.count or shards, parts + 1)  # the setting must be below the number of shards
    setting = quote_settings({"index.routing_partition_size": parts}, index)
    if stated(index.spec, "partition_key.split") is not None:
        setting += implied_edit("partition_key.split", str(parts), index)
    more = raise_count(index, needed) if needed > shards else ""
    routing = f"'{key.name}'" if key.name else "routing"
    return f"Reindex so each {routing} value is spread across {parts} shards (" + setting + ")" + more


def _new_key(key: Key) -> tuple[str, str]:
    """Return the advice on how to change the key, and the new key's name (or a placeholder)."""
    if not key.rises:
        advice = "Use an ID as the index key" if key.is_of_index else f"Use {finer_key_than(key)}"
        return advice, "NEW_KEY"
    candidates = [part for part in key.parts[1:] if not part.is_time]
    if not candidates or not key.is_in_order or not key.begins_with_rising_part:
        return "Start the key with an ID or a hash", "NEW_KEY"
    prefix = min(candidates, key=lambda part: part.kind != "salt")  # prefer a salt
    other_names = [part.name for part in key.parts if part is not prefix]
    return f"Start the key with '{prefix.name}'", " + ".join([prefix.name, *other_names])


def _without_key(hotspot: Hotspot) -> Remedy:
    return ", and remove `partition_key`" + implied_edit("partition_key", "", hotspot.component)


def _split_statement(hotspot: Hotspot) -> tuple[int, Remedy]:
    """Return into how many keys the hottest value must be split, and how to declare that."""
    key = hotspot.key
    relief = hotspot.relief
    current_parts = int(given(hotspot.busiest.key).parts)
    parts = relief.parts * current_parts
    distinct_values = key.values
    if distinct_values and relief.count:
        # A key with few values needs more parts to fill all partitions evenly.
        parts = max(parts, math.ceil(keys_for_even_partitions(relief.count) / distinct_values))
    if key.is_of_index:
        statement = quoted_edit(f"split: {parts}", hotspot.component, under=key.field)
        return parts, statement + " in its `indexes.keys` entry"
    return parts, quoted_edit(f"partition_key.split: {parts}", hotspot.component)


def _split(hotspot: Hotspot, how_to_read: str = "") -> Remedy:
    parts, statement = _split_statement(hotspot)
    split = f"Split the hottest key into {parts} sub-keys by adding a suffix (" + statement + ")"
    return split + how_to_read + hotspot.with_more_units


def _repair_key_of_topic(hotspot: Hotspot, topic: Topic) -> Remedy:
    if topic.spec.ordering in ("per-key", "total"):  # a split gives up the order of the key's messages
        return finer_key(hotspot) + ". Messages are then only ordered within each new key value."
    return either(finer_key(hotspot), "If message order doesn't matter, " + in_lower_case(_split(hotspot)))


def _repair_hot_reads(hotspot: Hotspot) -> Remedy:
    copies = _split(hotspot, ". Write the value to every sub-key, and read from any one")
    if isinstance(hotspot.component, Cache):
        return either(copies, "Cache the value in each client for a second")
    if not behaves(hotspot.component, "limits-whole-partitions"):
        return either(copies)
    of_one_record = "If the reads are for one record, " + in_lower_case(copies)
    if hotspot.busiest.of_key > _SHARE_OF_A_BAD_KEY:
        return either(finer_key(hotspot), of_one_record)
    return either(of_one_record, finer_key(hotspot))


def _repair_hot_record(hotspot: Hotspot) -> Remedy:
    parts, statement = _split_statement(hotspot)
    if not keeps_objects(hotspot.component):
        split_row = (
            f"Split the hot row into {parts} rows, write to one at random and sum them on read (" + statement + ")"
        )
        return either(split_row, "Batch the updates into a single write")
    several = f"Use {parts} objects instead of one, and spread requests across them (" + statement + ")"
    name = f"{hotspot.key.name or 'key'} prefix"
    as_prefix = quoted_edit(f"partition_key.name: {quoted_name(name)}", hotspot.component)
    return either(several, "If each key value covers many objects, declare the key as a prefix (" + as_prefix + ")")


def _repair_rising_key(hotspot: Hotspot) -> Remedy:
    """Return the advice for a range-partitioned key whose new values all go to the last range."""
    key = hotspot.key
    has_hot_value = key.hottest is not None and key.hottest.value > hotspot.relief.share
    if key.grows == "each-write" and behaves(hotspot.component, "can-hash-keys") and not has_hot_value:
        hashed = quoted_edit("hashed: true", hotspot.component, under=key.field)
        advice = "Hash the key (" + hashed + f" in `{key.field}`). Range reads must then query every shard"
        return either(advice, finer_key(hotspot))
    parts, statement = _split_statement(hotspot)
    if key.has_salt_after_rising_part:
        parts = max(parts, int(key.split.value))
        change, name = _new_key(key)
        salted = replace_key(hotspot.component, f"grows: {key.grows}, split: {parts}", name=name, key=key)
        return either(f"{change}, using {parts} distinct values. " + salted + hotspot.with_more_units)
    salt = (
        f"Salt the key with {parts} prefixes, and query them all on read (" + statement + ")" + hotspot.with_more_units
    )
    # A time-based index is queried by time, so it can't simply get a different key.
    prefers_salt = key.is_of_index or any(part.kind == "salt" for part in key.parts)
    return either(salt, finer_key(hotspot)) if prefers_salt else either(finer_key(hotspot), salt)


def _repair_key_of_index(hotspot: Hotspot) -> Remedy:
    key = hotspot.key
    split = _split(hotspot, ", and merge them on read")
    if key.rises:
        return either(split, finer_key(hotspot))
    indexed_share = key.share_of_writes or 1.0
    share = round_down(indexed_share * hotspot.relief.share / hotspot.busiest.of_key, "fraction").text
    statement = quoted_edit(f"share: {share}", hotspot.component, under=key.field)
    sparse = (
        f"Use a sparse index of only the items you query, so it gets at most {share} of the writes (" + statement + ")"
    )
    return either(sparse, split) if key.may_be_sparse else either(split, sparse)


def _spread_over_prefixes(hotspot: Hotspot) -> Remedy:
    bucket = hotspot.component
    # Use enough hex digits of the hash that each prefix's share of the load fits within `room`.
    digits = max(1, math.ceil(math.log(1 / hotspot.room, _HEX_DIGITS))) if hotspot.room > 0 else 1
    prefixes = _HEX_DIGITS**digits
    statement = quoted_edit(f"partition_key: {{name: hash prefix, cardinality: {prefixes}}}", bucket, replaces=True)
    if stated(bucket.spec, "shards") is not None:
        statement += ", without `shards`" + implied_edit("shards", "", bucket)
    spread = (
        f"Start each object name with a hash to spread the objects across {prefixes:,} prefixes (" + statement + ")"
    )
    return either(spread, "Put a cache in front of the bucket" if hotspot.of_reads else "Write fewer, larger objects")


def _share_of_new_key(max_share: float) -> str:
    """Return the round share of the load that the hottest value of a new key should stay below."""
    is_binding = 0 < max_share < _MAX_SHARE_OF_NEW_KEY  # no share fits a limit of 0
    return round_down(max_share if is_binding else _MAX_SHARE_OF_NEW_KEY, "fraction").text


def _share_that_a_partition_holds(hotspot: Hotspot) -> float:
    """Return the share of the component's data that fits under one key, including expected growth."""
    store = hotspot.component
    total = stated(store.spec, "size") or 0.0
    limits = [limit.size for limit in size_limits(store) if limit.shards is None]
    if limits and (inflow := inflow_of_hottest(store, hotspot.load)):
        total += inflow.rate * retention_of(store)
    return min((NEAR * limit / total for limit in limits if total), default=1.0)
