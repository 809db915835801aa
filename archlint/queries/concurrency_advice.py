"""Advises how a caller keeps workers free while a dependency hangs: a shorter timeout, or a bulkhead.

Both stay in place when the dependency recovers, so a value must not cut off healthy calls.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import NamedTuple

from msgspec.structs import replace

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
from archlint.system.elements import Call, Component, given, present, stated
from archlint.system.naming import name_element, name_targets


class Advice(NamedTuple):
    """A value for a field of the call, and how to say it."""

    field: str
    value: str
    text: str


def concurrency_advice(
    analyses: Analyses, shortage: OutOfSlots, loss: Loss, trials: OverrideTrials | None
) -> str | None:
    """Return advice that stops a hanging call from using all of its caller's workers, or None if values are missing.

    The advice has a number only if the healthy latency is declared, and a trial shows that it works and is harmless.
    """
    (call,) = shortage.calls
    rate = analyses.load.of_call(call)
    attempts = tries_of_slow(call)
    if not isinstance(rate, Known) or not isinstance(attempts, Known) or call.timeout is None or not rate.value:
        return None
    caller = call.caller.label
    healthy = [analyses.latencies.as_promised.quantiles(target) for target in call.targets]
    healthy = [_latency_or_hold_time(quantiles, call) for quantiles in healthy]
    if not healthy or not all(latency.points or latency.mean for latency in healthy):
        return _timeout_advice_without_number(call)

    call_rate = requests_making(call, rate.value) * rounds(call)
    if shortage.pools:
        timeouts = _acquire_timeout_advice(shortage, healthy)
    else:
        timeouts = _timeout_advice(call, _workers_for_waiting(shortage), call_rate * attempts.value, healthy)
    for advice in (*timeouts, *_bulkhead_advice(call, shortage, call_rate, healthy)):
        if trials is not None and _passes_trial(advice, call, loss, trials):
            return advice.text
    calls = f"calls from '{caller}' to {name_targets(call)}"
    return f"if most {calls} hang, fail them immediately (feature flag or `circuit_breaker`) to free workers"


def _passes_trial(advice: Advice, call: Call, loss: Loss, trials: OverrideTrials) -> bool:
    """Return whether applying the advice causes no new finding, and leaves the caller free workers after the loss."""
    override = f"{call.system.name}:{route_of(call, advice.field)}={advice.value}"
    return trials.harms(override) == [] and _has_free_workers(trials.analyses(override), call, loss)


def _timeout_advice_without_number(call: Call) -> str:
    """Return advice to set or lower the timeout of a call whose healthy latency is not known."""
    subject = f"the timeout on {name_element(call)}"
    change = f"lower {subject} from {show(given(call.timeout), 's')}" if call.has_timeout else f"set {subject}"
    return f"{change} to just above its normal latency. For a suggested value, set `latency` on {name_targets(call)}"


def _workers_for_waiting(shortage: OutOfSlots, share: float = FEW) -> float:
    """Return how many workers waiting calls may hold: at most `share` of them, leaving room for bursts."""
    total_workers = shortage.slots
    busy_with_other_work = shortage.other
    return min(share * total_workers, HEADROOM * total_workers - busy_with_other_work)


def _latency_or_hold_time(latency: Quantiles, call: Call) -> Quantiles:
    """Return the declared latency, or otherwise the connection hold time as an upper bound."""
    hold = present(stated(call.spec, "pool.hold"))
    return latency if latency.points or latency.mean or not hold else replace(latency, mean=float(hold))


def _acquire_timeout_advice(shortage: OutOfSlots, healthy: list[Quantiles]) -> Iterator[Advice]:
    """Yield a pool acquire timeout that leaves enough workers free, rounded to one significant digit.

    Yield nothing if healthy calls wait longer than that for a connection (Erlang C).
    """
    pool = shortage.pools[0]
    per_replica = stated(shortage.component.spec, "capacity.concurrency")
    # Little's law: rate x wait requests queue for the pool, and each of them holds a worker.
    max_wait = (_workers_for_waiting(shortage) - pool.size) / pool.rate
    instances = shortage.slots / per_replica
    if 0 < max_wait < pool.wait:
        limit = rounded_down(max_wait, digits=1)
        queue = MMc(pool.rate / instances, _mean_latency(healthy), round(pool.size / instances))
        if queue.utilisation < 1 and queue.wait_quantile(1 - CUT) <= limit:
            text = f"limit the connection wait on {name_element(pool.call)} to {show(limit, 's')}"
            yield Advice("pool.acquire_timeout", f"{limit * 1000:f}ms", f"{text} (`pool.acquire_timeout`)")


def _mean_latency(healthy: list[Quantiles]) -> float:
    """Return the largest mean latency among the targets, in seconds."""
    means = []
    for latency in healthy:
        if latency.mean:
            means.append(latency.mean)
        else:
            # Treat the last declared quantile as the median of an exponential distribution.
            _, seconds = latency.points[-1]
            means.append(seconds / math.log(2))
    return max(means)


def _timeout_advice(call: Call, max_workers: float, attempt_rate: float, healthy: list[Quantiles]) -> Iterator[Advice]:
    """Yield a rounded timeout at which hanging attempts hold at most `max_workers`, unless healthy calls are slower."""
    max_timeout = max_workers / attempt_rate
    current = call.timeout or math.inf
    if not 0 < max_timeout < current:
        return
    limit = rounded_down(max_timeout, digits=1)
    if limit >= max(map(slowest_healthy, healthy)):
        subject = name_element(call)
        new_value = f"{show(limit, 's')} (which ties up {show(attempt_rate * limit, 'workers')})"
        change = (
            f"set the timeout on {subject}"
            if current == math.inf
            else f"lower the timeout on {subject} from {show(current, 's')}"
        )
        yield Advice(call.timeout_field, f"{limit * 1000:f}ms", f"{change} to {new_value}")


def _bulkhead_advice(call: Call, shortage: OutOfSlots, call_rate: float, healthy: list[Quantiles]) -> Iterator[Advice]:
    """Yield a bulkhead size that healthy calls almost never fill (Erlang B). Half the workers is tried first."""
    per_replica = stated(call.caller.spec, "capacity.concurrency")
    total_workers = shortage.slots
    if not isinstance(per_replica, float | int) or not total_workers:
        return
    in_flight_per_replica = call_rate * _mean_latency(healthy) * per_replica / total_workers
    worker_shares = (FEW, HEADROOM)  # half, then three quarters
    max_rejected_share = CUT
    for share in worker_shares:
        size = int(_workers_for_waiting(shortage, share) / total_workers * per_replica + 1e-9)
        if size > 0 and erlang_b(size, in_flight_per_replica) <= max_rejected_share:
            text = f"limit {name_element(call)} to {size} concurrent requests per replica (`bulkhead`)"
            yield Advice("bulkhead", f"{{max_concurrent: {size}}}", text)
            return


def _has_free_workers(changed: Analyses, call: Call, loss: Loss) -> bool:
    """Return whether the caller still has free workers when the changed system has the same failure."""

    def counterpart(component: Component) -> Component:
        """Return the component of the same name in the changed system."""
        return changed.systems[component.system.name].components[component.name]

    instances = tuple((counterpart(part), count) for part, count in loss.instances)
    zones_hit = tuple((counterpart(part), count) for part, count in loss.zones_hit)
    components = tuple(map(counterpart, loss.components))
    changed_loss = replace(loss, components=components, instances=instances, zones_hit=zones_hit)
    end = cascade(changed.outages, replace(changed_loss, pending=tuple(map(counterpart, loss.pending))))
    full = (*end.out_of_slots, *if_hanging(changed.outages, end).out_of_slots)
    return call.caller.label not in (service.label for service in full)
