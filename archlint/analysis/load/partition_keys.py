"""Represents a partition key: its parts, its placement and its distribution.

`key_of` builds it from what a manifest states and from the technology. `rising_keys.py` has its share of the writes.
"""

from __future__ import annotations

from typing import Literal, NamedTuple

from msgspec import Struct

from archlint.analysis.load.key_names import KeyPart, name_of_key, names_current_period, parts_of
from archlint.analysis.load.plausibility import EffectiveValue, HottestShare, Split, believe, states_order
from archlint.analysis.memo import once
from archlint.analysis.protections.model import Shortfall
from archlint.analysis.settings.meanings import counts_for
from archlint.analysis.technology import behaves, keeps_objects, known_technology, served_at
from archlint.system.elements import Component, Datastore, present, stated
lazy from archlint.analysis.formulas.skew import hottest_share
lazy from archlint.manifest.models.common import PartitionKeySpec

OWN_KEY = "partition_key"

_STEEP_ZIPF = 1.5
"""From this exponent on, the number of values hardly matters: the first has 41% among 100, and 38% among all."""
_MANY_VALUES = 1e9


class HotKey(NamedTuple):
    """A key value, and the share of the load that it sends to one partition regardless of the partition count.

    `stated_by` is the field that the share is derived from; `cardinality` only gives a lower bound. If the key is
    split, `share` is for one of its `parts`. `shortfalls` explain why a lower declared share was overridden. If `share`
    exceeds `stated_share`, which follows from the manifest alone, `assumes` describes the assumption behind it.
    """

    share: float
    field: str = OWN_KEY
    stated_by: str = "hottest"
    parts: float = 1
    shortfalls: tuple[Shortfall, ...] = ()
    assumes: str = ""
    stated_share: float = 0.0

    @property
    def is_least(self) -> bool:
        """Return whether the share is only a lower bound, because it follows from the number of keys."""
        return self.stated_by == "cardinality" and self.share < 1

    @property
    def place(self) -> str:
        """Return the route of the field from which the share follows, such as `partition_key.hottest`."""
        return f"{self.field}.{self.stated_by}"

    def resting_on(self, assumes: str, stated_share: float) -> HotKey:
        """Return a copy that depends on an assumption. `stated_share` is the unsplit share without that assumption."""
        return self._replace(assumes=assumes, stated_share=stated_share / self.parts)


class Key(Struct, frozen=True, kw_only=True):
    """The key in `field` of a datastore, cache, topic or index. An undeclared key has no name or distribution.

    With `is_in_order`, neighbouring values are stored together; else they are hashed. `hottest` is the share of
    accesses of the most frequent value, and `largest` the bytes of the largest, both before the `split`.
    `share_of_writes` is the part of the writes that an index gets.
    """

    field: str
    name: str | None
    parts: tuple[KeyPart, ...]
    is_in_order: bool
    grows: Literal["each-write", "each-period", "none"] | None
    values: float | None
    hottest: EffectiveValue | None
    states_hottest: bool
    largest: float | None
    split: EffectiveValue
    share_of_writes: float | None

    @property
    def is_of_index(self) -> bool:
        return self.field != OWN_KEY

    @property
    def rises(self) -> bool:
        return self.grows in ("each-write", "each-period")

    @property
    def count(self) -> float | None:
        """Return the number of distinct keys (cardinality x split), or None if the cardinality isn't set."""
        return self.values * self.split.value if self.values else None

    @property
    def holds_one_period(self) -> bool:
        """Return whether a value only gets one period's data, as `grows` says, or else the name."""
        if self.grows is not None:
            return self.grows == "each-period"
        return self.period_in_name is not None and names_current_period(self.name or "")

    @property
    def period(self) -> float | None:
        """Return the seconds after which the key has new values; None if it has none, or the name doesn't say when."""
        return self.period_in_name if self.holds_one_period else None

    @property
    def period_in_name(self) -> float | None:
        return min((part.seconds for part in self.parts if part.seconds), default=None)

    @property
    def may_rise(self) -> bool:
        """Return whether the key's name includes a time, but `grows` isn't set."""
        return self.grows is None and any(part.is_time for part in self.parts)

    @property
    def begins_with_rising_part(self) -> bool:
        """Return whether the first part is the one that would increase: a time, or an ID in a key with no time."""
        if not self.parts or self.parts[0].is_time:
            return True
        return self.parts[0].kind == "id" and not any(part.is_time for part in self.parts)

    @property
    def spreading_parts(self) -> list[KeyPart]:
        """Return the non-time parts of a composite key, which may spread simultaneous writes over many values."""
        return [part for part in self.parts if not part.is_time] if len(self.parts) > 1 else []

    @property
    def has_salt_after_rising_part(self) -> bool:
        return self.rises and self.begins_with_rising_part and any(part.kind == "salt" for part in self.parts[1:])

    def of_accesses(self) -> HotKey | None:
        """Return the most accessed value with its declared share, or an even share as a lower bound, or None."""
        if self.hottest is not None:
            return self._with_sparse_index(self.after_split(self.hottest, "hottest"))
        if self.values is not None and self.values >= 1:
            return self.after_split(EffectiveValue(1 / self.values), "cardinality")
        return None

    def after_split(self, share: EffectiveValue, stated_by: str) -> HotKey:
        """Return the hot key for a value's `share` of the load, divided by the key's `split`.

        `stated_by` is the field that the share comes from.
        """
        shortfalls = tuple(believed.shortfall for believed in (share, self.split) if believed.shortfall is not None)
        of_part = share.value / self.split.value
        return HotKey(of_part, self.field, stated_by, self.split.value, shortfalls, stated_share=of_part)

    def _with_sparse_index(self, hot: HotKey) -> HotKey:
        """Return the hot key, noting an assumption if the index may be sparse.

        An impossibly low `hottest` has been raised by now. It could still be right if only some writes reach the index.
        """
        if not self.may_be_sparse or self.hottest is None:
            return hot
        return hot.resting_on(
            "every write updates the index. If the index is sparse, set its `share`", stated_share=0.0
        )

    @property
    def may_be_sparse(self) -> bool:
        """Return whether an index declares a lower `hottest` than is possible if each write reaches it."""
        is_too_low = self.hottest is not None and self.hottest.shortfall is not None
        return self.is_of_index and self.share_of_writes is None and is_too_low


def key_of(component: Component, field: str = OWN_KEY) -> Key:
    """Return the component's partition key, or the key of the index in this field."""
    return keys_of(component)[field]


@once
def keys_of(component: Component) -> dict[str, Key]:
    """Return the component's partition key and the keys of its indexes, by field."""
    written = {OWN_KEY: getattr(component.spec, OWN_KEY, None)}
    for position, key in enumerate(stated(component.spec, "indexes.keys") or ()):
        written[f"indexes.keys[{position}]"] = key
    return {field: _build_key(component, field, key) for field, key in written.items()}


@once
def _keeps_keys_in_order(component: Component) -> bool:
    """Return whether the component's technology stores neighbouring keys together, unless they are hashed."""
    technology = known_technology(component)
    limits = () if technology is None else technology.limits
    has_limit_on_rising_keys = any(limit.measure == "sequential_write_rate" for limit in limits)
    return splits_by_range(component) or keeps_objects(component) or has_limit_on_rising_keys


def splits_by_range(component: Component) -> bool:
    """Return whether the component's technology partitions its data by ranges of keys."""
    return behaves(served_at(component), "splits-by-range")


def _build_key(component: Component, field: str, written: PartitionKeySpec | str | None) -> Key:
    name = name_of_key(written)
    key_spec = None if isinstance(written, str) else written
    return Key(
        field=field,
        name=name,
        parts=parts_of(name) if name else (),
        is_in_order=_is_in_order(component, stated(key_spec, "hashed")),
        grows=stated(key_spec, "grows"),
        values=stated(key_spec, "cardinality"),
        hottest=hottest_share_of(key_spec),
        states_hottest=stated(key_spec, "hottest") is not None,
        largest=stated(key_spec, "largest"),
        split=believe(Split(_stated_split(component, field, key_spec), states_order(component.spec))),
        share_of_writes=stated(key_spec, "share"),
    )


def _is_in_order(component: Component, is_hashed: bool | None) -> bool:
    """Return whether a datastore keeps its keys sorted. If `hashed` isn't set, its technology decides."""
    if is_hashed is None:
        return isinstance(component, Datastore) and _keeps_keys_in_order(component)
    return not is_hashed and isinstance(component, Datastore)


def _stated_split(component: Component, field: str, key_spec: PartitionKeySpec | None) -> int:
    """Return how many parts each key value is split into, from the key or a datastore setting. The default is 1."""
    split: int | None = present(stated(key_spec, "split"))
    if split is None and field == OWN_KEY and isinstance(component, Datastore) and component.spec.settings:
        split = max(counts_for("key-split", component), default=None)
    return split or 1


def hottest_share_of(key_spec: PartitionKeySpec | None) -> EffectiveValue | None:
    """Return the hottest value's share before any split, as declared or derived from `zipf`, or None."""
    share = stated(key_spec, "hottest")
    values = stated(key_spec, "cardinality")
    exponent = stated(key_spec, "zipf")
    by_zipf = None
    if exponent is not None and (values or exponent >= _STEEP_ZIPF):
        by_zipf = hottest_share(values or _MANY_VALUES, exponent)
    if share is None:
        return None if by_zipf is None else EffectiveValue(by_zipf)
    return believe(HottestShare(float(share), values, by_zipf))
