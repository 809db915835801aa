"""Computes the size of the bulkhead that a fix advises."""

from __future__ import annotations

import math

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.utilisation import HEADROOM
from archlint.analysis.load.connections.callers import of_processes, time_in_bulkhead
from archlint.analysis.load.instances import rate_of_one, scale
from archlint.analysis.load.overload.breakers import FEW
from archlint.plugin import Call, Component, Known, Remedy, quoted_edit, show, stated
from archlint.system.naming import name_targets


def places_for_bursts(busy: float) -> int:
    """Return the size of a bulkhead that almost never rejects a call while `busy` calls run on average."""
    # The square-root rule for Poisson arrivals; the constant covers a small mean.
    return math.ceil(busy + 4 * math.sqrt(busy)) + 3


def limit_waiting(call: Call, most: int, analyses: Analyses) -> Remedy:
    """Return advice, without a period, to cap the call at half its caller's workers, or at what it needs if more.

    Return "" if the call needs more than `most` workers per instance.
    """
    workers = int(stated(call.caller.spec, "capacity.concurrency"))
    processes = of_processes(call.caller)
    # Leave room for twice the calls that are in flight at a healthy peak.
    needed = max(1, math.ceil(2 * _busy_in_one_instance(call, analyses)))
    half_of_workers = int(FEW * workers)
    size = max(min(half_of_workers, most), needed)
    if size > most:
        return ""
    # A library's bulkhead is per process, so divide the size if each process still gets enough.
    per_process = int(size // processes)
    if processes > 1 and per_process * processes >= needed:
        return (
            f"Add a bulkhead that allows {show(per_process, 'concurrent calls')} to {name_targets(call)} per process "
            "and rejects the rest. Declare the total per instance ("
            + quoted_edit(f"bulkhead: {{max_concurrent: {per_process * processes:.0f}}}", call)
            + ")"
        )
    counter = ", counted across all its processes," if processes > 1 else ""
    return (
        f"Add a bulkhead that caps calls to {name_targets(call)} at {size} of each instance's {workers} workers"
        f"{counter} and rejects further calls (" + quoted_edit(f"bulkhead: {{max_concurrent: {size}}}", call) + ")"
    )


def fewest_at_peak(service: Component, analyses: Analyses) -> int:
    """Return the instance count at peak, or 1 if unknown. A missing autoscaling target defaults to `HEADROOM`."""
    exact = analyses.capacity.instances_at_peak(service)
    if isinstance(exact, Known):
        return max(1, exact.value)
    scaling = scale(service)
    if not isinstance(scaling, Known):
        return 1
    rate_per_instance = rate_of_one(service)
    if not isinstance(rate_per_instance, Known):
        return max(1, scaling.value.most)
    autoscaler = replace(scaling.value, target=HEADROOM)
    peak_load = analyses.load.at_least(service)
    return max(1, autoscaler.at(peak_load, rate_per_instance.value) or 1)


def _busy_in_one_instance(call: Call, analyses: Analyses) -> float:
    """Return how many calls one instance has in flight at a healthy peak, or 0 if that is not known."""
    rate = analyses.load.of_call_at_least(call)
    if not isinstance(rate, Known) or not isinstance(scale(call.caller), Known):
        return 0.0
    return rate.value / fewest_at_peak(call.caller, analyses) * (time_in_bulkhead(call) or 0.0)
