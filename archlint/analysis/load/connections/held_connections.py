"""Finds connections to a store that a caller holds while it waits for another component."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import NONE, Call, Component, Datastore, External, Service, stated


class HeldConnection(NamedTuple):
    """A database connection that `call` holds for `hold` seconds, long enough to span the remote call `other`.

    `own` is the time spent in the database and `elsewhere` is the latency of `other`, both in seconds.
    """

    call: Call
    other: Call
    hold: float
    own: float
    elsewhere: float


def held_across_calls(store: Datastore, calls: Iterable[Call]) -> tuple[HeldConnection | None, set[str]]:
    """Return the longest-held connection that spans a remote call, or None, and the fields needed to check the rest."""
    held_connections: list[HeldConnection] = []
    missing: set[str] = set()
    for call in calls:
        remote_calls = _remote_calls_of_request(call)
        if not remote_calls or call.spec.pool == NONE:
            continue
        hold = stated(call.spec, "pool.hold")
        store_time = _time_of_one_access(store)
        if hold is None or store_time is None:
            missing.update(("services.*.calls.pool.hold",) if hold is None else ("latency.mean",))
            continue
        store_time *= max(1.0, call.spec.per_request)
        if not exceeds(hold, store_time):
            continue
        for remote_call in remote_calls:
            elsewhere = _lowest_target_latency(remote_call)
            if isinstance(elsewhere, Unknown):
                missing.update(elsewhere.fields)
            # The hold time is long enough to cover both the queries and this remote call.
            elif not exceeds(store_time + elsewhere.value, hold):
                held_connections.append(HeldConnection(call, remote_call, hold, store_time, elsewhere.value))
    return max(held_connections, key=lambda connection: connection.hold, default=None), missing


def _remote_calls_of_request(call: Call) -> list[Call]:
    """Return the other calls of the same request to services and externals, which may answer slowly."""
    return [
        other
        for other in call.caller.calls
        if other is not call
        and other.follows_request
        and other.targets
        and all(isinstance(target, Service | External) for target in other.targets)
        and (not call.operation or not other.operation or call.operation == other.operation)
    ]


def _time_of_one_access(store: Datastore) -> float | None:
    """Return the datastore's mean latency in seconds, or a percentile as a conservative substitute, or None."""
    for statistic in ("mean", "p50", "p99"):
        seconds: float | None = stated(store.spec, f"latency.{statistic}")
        if seconds:
            return seconds
    return None


def _lowest_target_latency(call: Call) -> Known[float] | Unknown:
    """Return the latency of the call's fastest target in seconds, or Unknown unless all targets declare one."""
    times = [_stated_latency(target) for target in call.targets]
    known = [time for time in times if time is not None]
    return Known(min(known)) if known and len(known) == len(times) else Unknown("services.*.latency.mean")


def _stated_latency(target: Component) -> float | None:
    fields = ("latency.mean", "latency.p50", "latency.p99", "measured.latency_p99", "sla.latency_p99")
    times = (stated(target.spec, field) for field in fields)
    return next((float(seconds) for seconds in times if seconds not in (None, NONE)), None)
