"""Reads what the name of a partition key says: which fields it has, and whether one of them is a period."""

from __future__ import annotations

import re

from archlint.system.elements import NONE, stated
from archlint.time_units import DAY, HOUR, MINUTE, WEEK

_PERIODS = {
    "minute": MINUTE, "hour": HOUR, "day": DAY, "date": DAY, "week": WEEK, "month": 30 * DAY,
    "year": 365 * DAY,
}  # fmt: skip
_OF_TIME = frozenset({*_PERIODS, "at", "bucket", "created", "of", "period", "time", "timestamp", "ts", "utc", "window"})
_OWNERS = frozenset(
    {
        "account", "channel", "client", "cluster", "customer", "device", "hash", "host", "id", "merchant", "metric",
        "node", "org", "region", "salt", "seller", "sensor", "series", "service", "shard", "shop", "site", "station",
        "store", "symbol", "tenant", "type", "user", "vehicle",
    }
)  # fmt: skip
"""Words that name whose data it is. Any other word before a time may only say which time it is."""
_BETWEEN_FIELDS = re.compile(r"[+,#:|/]|\band\b")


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


def has_several_fields(name: str) -> bool:
    """Return whether the name has a field that is no time: `tenant + day` and `device_day`, but not `order_date`."""
    words = _words(name)
    if words[-1:] == ["id"] and not _BETWEEN_FIELDS.search(name) and not names_a_time(name):
        return False  # a counter, such as `order_id`
    other_words = [word for word in words if word not in _OF_TIME]
    if len(other_words) != 1:
        return bool(other_words)
    return bool(_BETWEEN_FIELDS.search(name)) or (other_words[0] in _OWNERS and names_a_time(name))


def period_of(name: str) -> float | None:
    """Return the seconds of the shortest period that the name has, such as the `day` of `tenant + day`; or None."""
    return min((_PERIODS[word] for word in _words(name) if word in _PERIODS), default=None)


def names_a_time(name: str) -> bool:
    return not _OF_TIME.isdisjoint(_words(name))


def _letters(name: str) -> str:
    return re.sub(r"[\W_]", "", name.lower())


def _words(name: str) -> list[str]:
    return [word.lower() for word in re.findall(r"[A-Z]?[a-z]+|[A-Z]+(?![a-z])", name) if word != "and"]
