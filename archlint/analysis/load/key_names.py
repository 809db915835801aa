"""Reads what the name of a partition key says: which parts it has, and of which kind each is."""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Literal, NamedTuple

from archlint.common.name_words import words_of_name
from archlint.common.time_units import DAY, HOUR, MINUTE, WEEK
from archlint.system.elements import NONE, stated

PartKind = Literal["id", "category", "sequence", "period", "salt"]

PERIODS = {"year": 365 * DAY, "month": 30 * DAY, "week": WEEK, "day": DAY, "hour": HOUR, "minute": MINUTE}
"""The seconds of each period that a key may have, the longest first."""
_PERIODS_BY_WORD = {
    **PERIODS,
    **{f"{word}s": seconds for word, seconds in PERIODS.items()},
    "yearly": PERIODS["year"], "monthly": PERIODS["month"], "yyyymm": PERIODS["month"], "weekly": WEEK, "daily": DAY,
    "date": DAY, "yyyymmdd": DAY, "hourly": HOUR, "yyyymmddhh": HOUR,
}  # fmt: skip
_OF_PERIOD = frozenset({*_PERIODS_BY_WORD, "bucket", "period", "window"})
_OF_SEQUENCE = frozenset({"at", "created", "datetime", "seq", "sequence", "serial", "time", "timestamp", "ts", "utc"})
_OF_TIME = _OF_PERIOD | _OF_SEQUENCE
_OF_SALT = frozenset({"hash", "hashed", "md", "prefix", "random", "salt", "shard", "slot", "suffix"})
_OF_CATEGORY = frozenset(
    {
        "account", "category", "channel", "client", "cluster", "country", "customer", "device", "host", "merchant",
        "metric", "node", "org", "region", "seller", "sensor", "series", "service", "shop", "site", "state", "station",
        "status", "store", "symbol", "tenant", "type", "user", "vehicle",
    }
)  # fmt: skip
"""Words for the data's owner or type. New records don't concentrate on the newest value of such a key."""
_OF_RECORD = frozenset(
    {
        "booking", "business", "creation", "current", "entry", "event", "ingest", "ingestion", "invoice", "log",
        "message", "order", "partition", "payment", "reading", "receipt", "record", "sale", "sales", "trade",
        "transaction",
    }
)  # fmt: skip
"""Words with which a period is still that of the write: `order_date`, unlike `birth_date` or `day_of_week`."""
_BESIDE_CURRENT_PERIOD = _OF_TIME | _OF_CATEGORY | _OF_RECORD | {"id"}
_BETWEEN_PARTS = re.compile(r"[+,#:|/]|\band\b")
_COUNT_OF_PERIODS = re.compile(r"(\d{1,6})[ _-]?(?:year|month|week|day|hour|minute)", re.IGNORECASE)


class KeyPart(NamedTuple):
    """One field of a key. `seconds` is the length of a period, if its name says that."""

    name: str
    kind: PartKind
    seconds: float | None = None

    @property
    def is_time(self) -> bool:
        return self.kind in ("sequence", "period")


def name_of_key(key: object) -> str | None:
    """Return the name of a partition key in its short or its long form, or None."""
    name = key if isinstance(key, str) else stated(key, "name")
    return None if name in (None, NONE) else str(name)


def without_spelling(name: str) -> str:
    """Return a form of the name that is equal for `tenant`, `tenantId` and `tenant_id`."""
    return _letters(name).removesuffix("id")


def may_be_same_key(first: str, second: str) -> bool:
    """Return whether one name holds the other, as in `order`, `orderId` and `tenant + order_id`."""
    shorter, longer = sorted(map(_letters, (first, second)), key=len)
    return (shorter.removesuffix("id") or shorter) in longer


def lists_its_parts(name: str) -> bool:
    """Return whether the name has explicit separators, as in `tenant + day`. The parts of `tenant_day` are a guess."""
    return len(_listed_fields(name)) > 1


def names_current_period(name: str) -> bool:
    """Return whether a field of the key is the period in which a record is written, as in `shop + day`."""
    periods = (field for field in _listed_fields(name) if _seconds_of_period(field))
    return any(_BESIDE_CURRENT_PERIOD.issuperset(words_of_name(field, digits="drop")) for field in periods)


@lru_cache(maxsize=1024)
def parts_of(name: str) -> tuple[KeyPart, ...]:
    """Return a key's parts in order. `tenant + day` and `device_day` have two parts, and `order_date` has one."""
    fields = _listed_fields(name)
    parts = [_part(field) for field in fields] if len(fields) > 1 else _parts_of_one_word(name)
    # In `bucket + timestamp`, the bucket is a salt that spreads writes, not a time period.
    if len(parts) > 1 and parts[-1].is_time and set(words_of_name(parts[0].name, digits="drop")) - {"id"} == {"bucket"}:
        parts[0] = KeyPart(parts[0].name, "salt")
    return tuple(parts)


def _listed_fields(name: str) -> list[str]:
    return [field.strip(" ()[]") for field in _BETWEEN_PARTS.split(name) if _letters(field)]


def _parts_of_one_word(name: str) -> list[KeyPart]:
    """Split a name without separators into a time and an owner (`device_day`), or return it as a single part."""
    words = [word for word in words_of_name(name, digits="drop") if word != "of"]
    time_words = [word for word in words if word in _OF_TIME]
    other_words = [word for word in words if word not in _OF_TIME]
    # One other word may only say which time it is, as in `order_date`.
    names_an_owner = len(other_words) > 1 or not (_OF_CATEGORY | _OF_SALT | {"id"}).isdisjoint(other_words)
    if not time_words or not names_an_owner:
        return [_part(name)]
    parts = [_part("_".join(other_words)), _part("_".join(time_words))]
    return parts[::-1] if words[0] in _OF_TIME else parts


def _part(name: str) -> KeyPart:
    words = set(words_of_name(name, digits="drop"))
    if words & _OF_SALT:
        return KeyPart(name, "salt")
    if words & _OF_PERIOD:
        return KeyPart(name, "period", _seconds_of_period(name))
    if words & _OF_SEQUENCE:
        return KeyPart(name, "sequence")
    return KeyPart(name, "category" if words & _OF_CATEGORY else "id")


def _seconds_of_period(name: str) -> float | None:
    """Return the length of the shortest period that the name has, such as `day` or `10 days`, or None."""
    lengths = [_PERIODS_BY_WORD[word] for word in words_of_name(name, digits="drop") if word in _PERIODS_BY_WORD]
    if not lengths:
        return None
    count = _COUNT_OF_PERIODS.search(name)
    return min(lengths) * (max(1, int(count[1])) if count else 1)


def _letters(name: str) -> str:
    return re.sub(r"[\W_]", "", name.lower())
