"""Reads the rates that a provider allows, with the period over which it counts them."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple, Protocol

from archlint.analysis.load.rate_limits import rate_limit
from archlint.analysis.values import Known, Unknown
from archlint.common.time_units import DAY, HOUR, MINUTE, MONTH, WEEK, YEAR
from archlint.system.elements import Call, Element, External, stated

_RATE_UNIT = re.compile(r"/\s*([a-zA-Z]+)\s*$")
_PERIODS: Mapping[str, tuple[str, float]] = {
    "m": ("minute", MINUTE), "min": ("minute", MINUTE), "minute": ("minute", MINUTE),
    "h": ("hour", HOUR), "hour": ("hour", HOUR),
    "d": ("day", DAY), "day": ("day", DAY), "week": ("week", WEEK),
    "month": ("month", MONTH), "year": ("year", YEAR),
}  # fmt: skip
"""The periods in which a manifest writes a quota. Quotas of a second or a minute are compared with the peak."""


class Quota(NamedTuple):
    """A quota of `rate` a second, declared in `field`. It is counted over a `period` of so many `seconds`."""

    rate: float
    field: str
    period: str = "second"
    seconds: float = 1.0

    @property
    def counts_mean(self) -> bool:
        """Return whether the period is so long that the mean rate decides, and not the peak."""
        # From a day on, the mean rate decides: one busy minute does not use up the quota.
        return self.seconds >= DAY


def quota_of(external: External) -> Quota | None:
    """Return the lower of an external's rate limit and its capacity, or None."""
    return min(quotas_of(external), key=lambda quota: quota.rate, default=None)


def quotas_of(external: External) -> list[Quota]:
    """Return an external's rate limit and its capacity, if they are set.

    A limit on something smaller than the system does not count.
    """
    is_short_form = isinstance(stated(external.spec, "rate_limit"), int | float)
    rates = {
        "rate_limit" if is_short_form else "rate_limit.rate": rate_limit(external),
        "capacity.rate": stated(external.spec, "capacity.rate"),
    }
    return [_quota_with_period(external, float(rate), field) for field, rate in rates.items() if rate is not None]


def _quota_with_period(external: External, rate: float, field: str) -> Quota:
    """Return the quota, with the period in which the manifest writes the field."""
    period, seconds = _PERIODS.get(written_period(external, *field.split(".")), ("second", 1.0))
    return Quota(rate, field, period, seconds)


def written_period(element: Element, *steps: str) -> str:
    """Return the unit of time in which the manifest writes a field, such as `min` of `500/min`; "" if it has none."""
    written = _raw_value_at(element.system.document.data, (*element.path, *steps))
    unit = _RATE_UNIT.search(written) if isinstance(written, str) else None
    return "" if unit is None else unit[1]


def _raw_value_at(data: Any, path: Sequence[object]) -> object:
    """Return the unparsed value at a path in the manifest's data, or None."""
    for step in path:
        data = data.get(step) if isinstance(data, Mapping) else None
    return data


class HasMeans(Protocol):
    """An object that knows how often a call is made on average."""

    def mean_of_call(self, call: Call) -> Known[float] | Unknown: ...


def mean_requests(external: External, means: HasMeans) -> tuple[float, tuple[str, ...]]:
    """Return a lower bound on the mean requests per second to an external over 30 days, and the missing fields."""
    stated_mean = stated(external.spec, "load.mean")
    if stated_mean is not None:
        return float(stated_mean), ()
    calls = external.incoming_calls
    rates = [means.mean_of_call(call) for call in dict.fromkeys(calls)]
    missing = dict.fromkeys(name for rate in rates if isinstance(rate, Unknown) for name in rate.fields)
    return sum(rate.value for rate in rates if isinstance(rate, Known)), tuple(missing)


def let_through(external: External) -> float:
    """Return the lowest rate limit of the networks that all requests to the external pass; infinity if none."""
    paths = [set(edge.item.through) if isinstance(edge.item, Call) else set() for edge in external.incoming]
    rates = map(rate_limit, set.intersection(*paths) if paths else ())
    return min((rate for rate in rates if rate is not None), default=math.inf)
