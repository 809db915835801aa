"""Computes the size of the bulkhead that a fix advises."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.breakers import FEW
from archlint.analysis.load.callers import of_processes, time_in_bulkhead
from archlint.plugin import Call, Known, stated


def places_for_bursts(busy: float) -> int:
    """Return the places of a bulkhead that almost never rejects a call while `busy` calls run on average."""
    # The square-root rule for Poisson arrivals; the constant covers a small mean.
    return math.ceil(busy + 4 * math.sqrt(busy)) + 3


def limit_waiting(call: Call, most: int, analyses: Analyses) -> str:
    """Return the instruction to give the call half of its caller's slots, or what it needs, without a period.

    Return "" if the call needs more than `most` slots of an instance.
    """
    slots = int(stated(call.caller.spec, "capacity.concurrency"))
    size = max(min(int(FEW * slots), most), math.ceil(2 * _busy_in_one_instance(call, analyses)), 1)
    if size > most:
        return ""
    advice = (
        f"Let only {size} of the {slots} slots of an instance wait for {call.called}, "
        f"and reject further calls (`bulkhead: {{max_concurrent: {size}}}`)"
    )
    # The bulkhead of a library counts inside one process.
    if of_processes(call.caller) > 1:
        advice += ". Count the calls of all its processes together, as with a shared semaphore or a local proxy"
    return advice


def _busy_in_one_instance(call: Call, analyses: Analyses) -> float:
    """Return how many calls one instance has in flight at a healthy peak, or 0 if that is not known."""
    rate = analyses.load.of_call_at_least(call)
    count = analyses.capacity.most_at_peak(call.caller)
    if not isinstance(rate, Known) or not isinstance(count, Known):
        return 0.0
    return rate.value / max(1, count.value) * (time_in_bulkhead(call) or 0.0)
