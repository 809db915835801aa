"""Advises how a caller keeps free slots while a dependency hangs: a shorter timeout, or a bulkhead.

Both stay in place when the dependency recovers, so a value must not cut off healthy calls.
"""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.cascade import Loss, OutOfSlots, cascade, if_hanging
from archlint.analysis.formulas.queueing import MMc, erlang_b
from archlint.analysis.formulas.tail import CUT, Quantiles, slowest_healthy
from archlint.analysis.formulas.utilisation import HEADROOM
from archlint.analysis.load.overload.breakers import FEW
from archlint.analysis.load.overload.waiting import requests_making
from archlint.analysis.timing.slow_targets import rounds, tries_of_slow
from archlint.analysis.values import Known
from archlint.engine.findings.places import route_of
from archlint.manifest.formatting import rounded_down
from archlint.plugin import show
from archlint.queries.trials import OverrideTrials
from archlint.records import NamedTuple, replace
from archlint.system.elements import Call, Component, given, present, stated
from archlint.system.naming import name_element, name_targets


class Advice(NamedTuple):
    """A value for a field of the call, and how to say it."""

    field: str
    value: str
    text: str


def slot_advice(analyses: Analyses, shortage: OutOfSlots, loss: Loss, trials: OverrideTrials | None) -> str | None:
    """Return advice that keeps a hanging call from using all slots of its caller, or None if figures are missing.

    The advice has a number only if the healthy latency is stated, and a trial shows that it works and does no harm.
    """
    (call,) = shortage.calls
    rate = analyses.load.of_call(call)
    tries = tries_of_slow(call)
    if not isinstance(rate, Known) or not isinstance(tries, Known) or call.timeout is None or not rate.value:
        return None
    caller = call.caller.label
    healthy = [analyses.latencies.as_promised.quantiles(target) for target in call.targets]
    healthy = [_latency_or_hold_time(quantiles, call) for quantiles in healthy]
    if not healthy or not all(latency.points or latency.mean for latency in healthy):
        return _timeout_advice_without_number(call)
    calls = requests_making(call, rate.value) * rounds(call)
    first = (
        _acquire_timeout_advice(shortage, healthy)
        if shortage.pools
        else _timeout_advice(call, _slots_for_waiting(shortage), calls * tries.value, healthy)
    )
    for advice in (*first, *_bulkhead_advice(call, shortage, calls, healthy)):
        value = f"{call.system.name}:{route_of(call, advice.field)}={advice.value}"
        if trials is not None and trials.harms(value) == [] and _has_slots(trials.analyses(value), call, loss):
            return advice.text
    return (
        f"make calls from '{caller}' to {name_targets(call)} fail fast (`circuit_breaker`). "
        "No timeout or bulkhead value is known to be safe"
    )


def _timeout_advice_without_number(call: Call) -> str:
    """Return advice to set or lower the timeout of a call whose healthy latency is not known."""
    subject = f"the timeout on {name_element(call)}"
    change = f"lower {subject} from {show(given(call.timeout), 's')}" if call.has_timeout else f"set {subject}"
    return f"{change} to just above its normal latency. For a suggested value, set `latency` on {name_targets(call)}"


def _slots_for_waiting(shortage: OutOfSlots, share: float = FEW) -> float:
    """Return how many slots waiting calls may hold: a share of all, and few enough to leave room for bursts."""
    return min(share * shortage.slots, HEADROOM * shortage.slots - shortage.other)


def _latency_or_hold_time(latency: Quantiles, call: Call) -> Quantiles:
    """Return the latency, or if none is stated the time for which the call holds its connection, as an upper bound."""
    hold = present(stated(call.spec, "pool.hold"))
    return latency if latency.points or latency.mean or not hold else replace(latency, mean=float(hold))


def _acquire_timeout_advice(shortage: OutOfSlots, healthy: list[Quantiles]) -> Iterator[Advice]:
    """Yield an acquire timeout of one digit that leaves enough slots, if it is above the healthy wait (Erlang C)."""
    pool = shortage.pools[0]
    per_replica = stated(shortage.component.spec, "capacity.concurrency")
    most = (_slots_for_waiting(shortage) - pool.size) / pool.rate
    instances = shortage.slots / per_replica
    if 0 < most < pool.wait:
        limit = rounded_down(most, 1)
        queue = MMc(pool.rate / instances, _mean_latency(healthy), round(pool.size / instances))
        if queue.utilisation < 1 and queue.wait_quantile(1 - CUT) <= limit:
            text = f"limit the connection wait on {name_element(pool.call)} to {show(limit, 's')}"
            yield Advice("pool.acquire_timeout", f"{limit * 1000:f}ms", f"{text} (`pool.acquire_timeout`)")


def _mean_latency(healthy: list[Quantiles]) -> float:
    """Return the largest mean latency of the targets in seconds, estimated from a quantile where none is stated."""
    return max(latency.mean or latency.points[-1][1] / math.log(2) for latency in healthy)


def _timeout_advice(call: Call, room: float, tries: float, healthy: list[Quantiles]) -> Iterator[Advice]:
    """Yield a timeout of one digit at which `tries` a second hold at most `room` slots, if healthy calls fit."""
    most = room / tries
    now = call.timeout or math.inf
    if not 0 < most < now:
        return
    limit = rounded_down(most, 1)
    if limit >= max(map(slowest_healthy, healthy)):
        subject = name_element(call)
        new_value = f"{show(limit, 's')} (which ties up {show(tries * limit, 'workers')})"
        change = (
            f"set the timeout on {subject}"
            if now == math.inf
            else f"lower the timeout on {subject} from {show(now, 's')}"
        )
        yield Advice(call.timeout_field, f"{limit * 1000:f}ms", f"{change} to {new_value}")


def _bulkhead_advice(call: Call, shortage: OutOfSlots, calls: float, healthy: list[Quantiles]) -> Iterator[Advice]:
    """Yield the smallest bulkhead, from half of a replica's slots, that healthy calls hardly ever fill (Erlang B)."""
    per_replica = stated(call.caller.spec, "capacity.concurrency")
    if not isinstance(per_replica, float | int) or not shortage.slots:
        return
    busy = calls * _mean_latency(healthy) * per_replica / shortage.slots
    sizes = (
        max(0, int(_slots_for_waiting(shortage, share) / shortage.slots * per_replica + 1e-9))
        for share in (FEW, HEADROOM)
    )
    if size := next((size for size in sizes if size and erlang_b(size, busy) <= CUT), 0):
        text = f"limit {name_element(call)} to {size} concurrent requests per replica (`bulkhead`)"
        yield Advice("bulkhead", f"{{max_concurrent: {size}}}", text)


def _has_slots(changed: Analyses, call: Call, loss: Loss) -> bool:
    """Return whether the caller keeps free slots in the same failure, in the changed system."""

    def counterpart(component: Component) -> Component:
        """Return the component of the same name in the changed system."""
        return changed.systems[component.system.name].components[component.name]

    instances = tuple((counterpart(part), count) for part, count in loss.instances)
    changed_loss = replace(loss, components=tuple(map(counterpart, loss.components)), instances=instances)
    end = cascade(changed.outages, replace(changed_loss, pending=tuple(map(counterpart, loss.pending))))
    full = (*end.out_of_slots, *if_hanging(changed.outages, end).out_of_slots)
    return call.caller.label not in (service.label for service in full)
