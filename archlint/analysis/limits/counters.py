"""Analyses counters of limited width, and the transaction IDs of PostgreSQL, which vacuum frees again."""

from __future__ import annotations

import math
from typing import Any, NamedTuple

from archlint.analysis.settings.protocols import HasMeasures
from archlint.analysis.technology import behaves, is_postgresql, technology_of
from archlint.analysis.values import Unknown
from archlint.common.name_words import words_of_name
from archlint.common.time_units import DAY, MONTH
from archlint.system.elements import Component

XID = frozenset(
    {"xid", "txid", "transactionid", "transactionids", "datfrozenxid", "relfrozenxid", "maximumusedtransactionids"}
)
MULTIXACT = frozenset({"mxid", "multixact", "multixactid", "multixactids", "datminmxid"})

XID_BITS = 31
"""PostgreSQL compares its 32-bit transaction IDs modulo 2^32, so that half of them lie ahead."""

XID_STOP = 3_000_000
"""PostgreSQL stops assigning transaction IDs when this many are left."""

LAST = 2.0**XID_BITS - 1 - XID_STOP
"""Age of the oldest transaction ID at which the server rejects writes."""

WARNED = 2.0**XID_BITS - 1 - 40_000_000
"""Age from which the server itself warns at each transaction."""

FORCED = {"autovacuum_freeze_max_age": 200_000_000, "autovacuum_multixact_freeze_max_age": 400_000_000}
"""Ages at which autovacuum freezes a table even if it is switched off, by the setting, with the default."""

SLACK = 0.25
"""The share of the IDs between the forced vacuum and the end that a working vacuum may use up."""


class CounterRange(NamedTuple):
    """The range of a counter: its value `now`, its `last` possible value, and its `rate` per second."""

    name: str
    now: float
    last: float
    rate: float | None

    @property
    def left(self) -> float:
        """Return how many values the counter has left."""
        return max(0.0, self.last - self.now)

    @property
    def used(self) -> float:
        """Return the share of its range that the counter has used."""
        return self.now / self.last if self.last > 0 else math.inf

    @property
    def months(self) -> float | None:
        """Return the months from the `as_of` date until the counter overflows, or None without a rate."""
        if self.left == 0:
            return 0.0
        if self.rate is None:
            return None
        return self.left / self.rate / MONTH if self.rate else math.inf


def range_of(store: Component, counter: Any, now_if_unknown: float | None = None) -> CounterRange | Unknown:
    """Return the current and the last value of a counter of the store; Unknown without `bits` or `now`."""
    width = width_of(counter)
    now = now_if_unknown if counter.now is None else counter.now
    if width is None or now is None:
        return Unknown(*(f"counters.{name}" for name in ("bits", "now") if getattr(counter, name) is None))
    # A whole-byte width loses one bit to the sign, even if `signed` isn't set.
    if counts_only_signed(store) and not counter.signed and width % 8 == 0:
        width -= 1
    rate = None if counter.rate is None else float(counter.rate)
    return CounterRange(counter.name, float(now), 2.0**width - 1, rate)


def width_of(counter: Any) -> int | None:
    """Return the bits of a counter without its sign bit, or None if the width isn't set."""
    if counter.bits is None:
        return None
    bits = int(counter.bits)
    return bits - 1 if counter.signed else bits


def counts_only_signed(store: Component) -> bool:
    """Return whether the store has no unsigned integer types, so that 32 bits count to 2^31."""
    return behaves(store, "has-signed-integers")


def returns_by_vacuum(store: Component, counter: Any) -> bool:
    """Return whether the counter is a transaction ID of PostgreSQL, which vacuum frees again."""
    return wraps(counter) and (technology_of(store) is None or is_postgresql(store))


def wraps(counter: Any) -> bool:
    """Return whether the counter has the name of a PostgreSQL transaction ID, and at most 32 bits."""
    return (is_xid(counter) or is_multixact(counter)) and (counter.bits or 0) <= XID_BITS + 1


def is_xid(counter: Any) -> bool:
    """Return whether the counter's name is one for the transaction ID of PostgreSQL."""
    name = _normalised_name(counter.name)
    return name in XID or name.endswith("frozenxid")


def is_multixact(counter: Any) -> bool:
    """Return whether the counter's name is one for the multixact ID of PostgreSQL."""
    return _normalised_name(counter.name) in MULTIXACT


def _normalised_name(name: str) -> str:
    """Return a counter's name without separators and filler words: `oldest_xid_age` becomes "xid"."""
    # Queries and dashboards write names such as `age(datfrozenxid)`.
    words = words_of_name(name, digits="attach", camel_case=False)
    return "".join(word for word in words if word not in ("age", "max", "oldest", "pg", "wraparound"))


def freeze_setting(counter: Any) -> str:
    """Return the name of the setting that says at which age of this counter vacuum is forced."""
    return "autovacuum_multixact_freeze_max_age" if is_multixact(counter) else "autovacuum_freeze_max_age"


def forced_at(store: Component, counter: Any, analyses: HasMeasures) -> float | Unknown:
    """Return the ID age at which autovacuum is forced to freeze a table, from the settings or the default."""
    key = freeze_setting(counter)
    stated = analyses.measures.setting(store, key)
    if stated is None:
        return float(FORCED[key])
    try:
        return float(str(stated.value).replace("_", ""))
    except ValueError:
        return Unknown(stated.field)


def allowed_age(forced: float) -> float:
    """Return the highest normal ID age if vacuum starts at age `forced`, capped where the server starts warning."""
    return min(forced + SLACK * (LAST - forced), WARNED)


def days_left(age: float, rate: float | None) -> float:
    """Return the days until the server rejects writes, at `rate` transactions per second, or infinity without one."""
    return max(0.0, LAST - age) / float(rate) / DAY if rate else math.inf


def vacuum_window(forced: float, rate: float) -> float:
    """Return the seconds from the forced vacuum until the server rejects writes."""
    return (LAST - forced) / rate
