"""Computes how large writes make the partition of a store's hottest key, where no stated size and growth show that."""

from __future__ import annotations

from archlint.analysis.limits.figures import Figure, Subject, Term
from archlint.analysis.load.callers import calls_to
from archlint.analysis.load.hot_keys import hot_key_of_data
from archlint.analysis.load.key_names import name_of_key, names_a_time, period_of
from archlint.analysis.settings.meanings import seconds_in, setting_for
from archlint.analysis.values import Known
from archlint.manifest.units import format_duration
from archlint.records import NamedTuple
from archlint.system.elements import Component, stated
from archlint.time_units import DAY

LONGEST_GROWTH = 365 * DAY
"""The seconds for which a partition is followed, if neither its key nor a retention ends its growth sooner."""


class _Inflow(NamedTuple):
    """The bytes a second that are added to a store, and what that `assumes`."""

    rate: float
    assumes: str = ""


def added_to_partition(subject: Subject) -> Figure | None:
    """Return the bytes that the hottest key gets while its partition grows, or None if that is not known."""
    store = subject.component
    seconds = _time_of_growth(store)
    key = None if seconds is None else hot_key_of_data(store)
    inflow = None if key is None else _inflow(subject)
    if seconds is None or key is None or inflow is None:
        return None
    return Figure(
        inflow.rate * key.share * seconds, store, "partition_key", "added_to_hottest",
        of=(format_duration(seconds),),
        terms=(
            Term("data added", inflow.rate, "B/s"),
            Term("share of the hottest key", key.share, "fraction"),
            Term("time in which it grows", seconds, "s"),
        ),
        formula="data added x share of the hottest key x time",
        certain=False,
        assumes=inflow.assumes or key.assumes or "its share of the data is that of the load",
    )  # fmt: skip


def _time_of_growth(store: Component) -> float | None:
    """Return the seconds for which one partition grows; None if that is not known, or is stated as a growth."""
    key = stated(store.spec, "partition_key")
    name = name_of_key(key) or ""
    grows = stated(key, "grows")
    if key is None or grows == "each-write":
        return None
    retention = _retention(store)
    if grows == "each-period" or (grows is None and names_a_time(name)):
        period = period_of(name)
        return None if period is None else min(period, retention)
    # From a stated size and its `growth`, the limits tell when the partition is full.
    is_forecast = all(stated(store.spec, field) is not None for field in ("size", "growth"))
    return None if is_forecast else retention


def _retention(store: Component) -> float:
    """Return the seconds after which the store deletes data, at most a year. 0 and -1 switch that off."""
    seconds = seconds_in(setting_for("data-retention", store)) or 0.0
    return seconds if 0 < seconds < LONGEST_GROWTH else LONGEST_GROWTH


def _inflow(subject: Subject) -> _Inflow | None:
    """Return the stated growth of the store, else what its writes add; None if neither is known."""
    store = subject.component
    growth = stated(store.spec, "growth")
    if growth is not None:
        return _Inflow(float(growth))
    if stated(store.spec, "records") is not None:
        return None  # the writes may replace these
    at_peak = sum(_bytes_added(subject))
    writes = subject.load.access_at_least(store, "writes")
    if not at_peak or not writes:
        return None
    mean = subject.load.mean_part(store, "writes")
    if isinstance(mean, Known):
        return _Inflow(at_peak * mean.value / writes, "each write adds its `payload` (else state `growth`)")
    return _Inflow(at_peak, "each write adds its `payload`, always at the peak rate (else state `growth`)")


def _bytes_added(subject: Subject) -> list[float]:
    """Return the bytes a second at peak of each write that is not known to replace a record."""
    added = []
    for call in calls_to(subject.component):
        if call.writes and call.spec.payload and call.spec.idempotency != "compare-and-set":
            rate = subject.load.of_call_at_least(call)
            added.append(rate.value * call.spec.payload if isinstance(rate, Known) else 0.0)
    return added
