"""Computes how often a call or publish is made: for each request of its owner, or at a pace of its own."""

from __future__ import annotations

import math
from typing import NamedTuple

from archlint.analysis.load.instances import scale
from archlint.analysis.memo import once
from archlint.analysis.requests.links import is_cached
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Call, Client, Component, Job, Publish, Service, stated
from archlint.system.schedules import schedule_of, usual_gap
lazy from archlint.manifest.models.calls import CallSpec, PublishSpec

NOT_AT_PEAK = frozenset({"startup", "recovery", "deploy"})
"""Phases whose calls aren't caused by requests. They only add load if they set a rate."""


def has_rate_and_share(item: Call | Publish) -> bool:
    """Return whether the item is a publish whose `rate` gives its peak, while its share still gives its mean."""
    is_of_requests = isinstance(item, Publish) and isinstance(item.owner, Service)
    return is_of_requests and item.spec.rate is not None and stated_per_request(item.spec) is not None


def has_timer_and_share(call: Call) -> bool:
    """Return whether a periodic call sets `share`, which may mean that requests make the call too."""
    spec = call.spec
    if spec.every is None or spec.rate is not None or spec.share == 1 or spec.phase != "runtime":
        return False
    return isinstance(call.caller, Service) and gets_requests(call.caller)


@once
def gets_requests(service: Component) -> bool:
    """Return whether a flow enters the service, a cache asks it, or something is known to call it at peak."""
    calls = (call for call in service.incoming_calls if service in call.targets and not call.is_inferred)
    return bool(service.entered_by) or not all(map(is_off_peak, calls)) or is_cached(service)


def is_started_by_requests(owner: Component) -> bool:
    """Return whether a client, or a job without a schedule, works once for each request that is sent to it."""
    is_entered_by_flow_with_rate = any(
        flow.spec.peak is not None or flow.spec.mean is not None for flow in owner.entered_by
    )
    if not isinstance(owner, Job):
        return is_entered_by_flow_with_rate and isinstance(owner, Client)
    has_schedule = owner.spec.every is not None or owner.spec.at is not None
    if has_schedule:
        return False
    # Calls at start-up, in a recovery or in a deploy don't count as requests.
    return is_entered_by_flow_with_rate or not all(map(is_off_peak, owner.incoming_calls))


def is_for_requests_alone(call: Call) -> bool:
    """Return whether only a service's requests trigger the call, with no `in`, timer, fixed rate or messages."""
    caller = call.caller
    spec = call.spec
    if restriction_of(call) or caller.consumes or spec.phase != "runtime" or call.is_inferred:
        return False
    return spec.rate is None and spec.every is None and isinstance(caller, Service)


def is_rate_of_clients(call: Call) -> bool:
    """Return whether clients make the call at their own rate, so a flow at its target counts the same requests."""
    return isinstance(call.caller, Client) and (call.is_periodic or not is_started_by_requests(call.caller))


def stated_or_default_per_request(item: Call | Publish) -> float | None:
    """Return how often one request makes the call or publish; None if unknown.

    A publish without a rate or share sends one message per request, if it is clear which requests are meant: those of
    its operation or flow, or those of the only flow into a service that does nothing else.
    """
    if item.is_inferred:
        return None
    stated_count = stated_per_request(item.spec)
    if stated_count is not None or item.spec.rate is not None:
        return stated_count
    owner = item.owner
    only_publishes = (
        isinstance(owner, Service) and len(owner.entered_by) == len(owner.publishes) == 1 and not owner.calls
    )
    if isinstance(item, Publish) and item.spec.mean is not None:
        # If the flow's mean differs from the publish's mean, there isn't one message per request.
        return 1.0 if only_publishes and owner.entered_by[0].spec.mean in (None, item.spec.mean) else None
    return 1.0 if only_publishes else count_of_named_work(item)


def count_of_named_work(item: Call | Publish) -> float | None:
    """Return share x per_request. If neither is set, return 1 for an item tied to specific work, otherwise None.

    Specific work is an operation, flow or topic.
    """
    if item.is_inferred:
        return None
    count = stated_per_request(item.spec)
    return 1.0 if count is None and item.made_for else count


def stated_per_request(spec: CallSpec | PublishSpec) -> float | None:
    """Return share x per_request, or None if neither is set.

    Both have defaults in a call, so None is only for a publish.
    """
    if spec.share is None and spec.per_request is None:
        return None
    share = 1.0 if spec.share is None else float(spec.share)
    return share * (1.0 if spec.per_request is None else float(spec.per_request))


def is_off_peak(call: Call) -> bool:
    """Return whether the call belongs to a start, a recovery or a deploy, and declares no rate of its own."""
    return call.spec.phase in NOT_AT_PEAK and not call.is_periodic


def periodic_rate(item: Call | Publish) -> Known[float] | Unknown | None:
    """Return the rate per second of a call or publish that no request causes; None if requests cause it.

    Such an item has a `rate` or `every`, or belongs to a job or a client that no request starts. `rate` is for the
    whole owner, and `every` for each of its instances. A control call that declares neither has an unknown rate.
    """
    if isinstance(item, Publish):
        if item.call is not None:
            return part_for_one_target(periodic_rate(item.call), item.call)
        if item.spec.rate is not None:
            return Known(item.spec.rate)
        return _rate_of_job(item.owner, stated_per_request(item.spec))
    spec = item.spec
    owner = item.owner
    if spec.rate is not None:
        return Known(float(spec.rate) * calls_per_request(spec), "derived")
    if spec.every:
        count = _instances_with_timer(owner)
        if isinstance(count, Unknown):
            return count
        return Known(count.value * calls_per_request(spec) / float(spec.every), "derived")
    if spec.phase == "control" or is_rate_of_clients(item):
        return Unknown("rate")
    return _rate_of_job(owner, count_of_named_work(item)) if isinstance(owner, Job) else None


def mean_of_periodic(item: Call | Publish, periodic: Known[float] | Unknown) -> Known[float] | Unknown:
    """Convert the peak rate of a timer, job or declared `rate` to its long-term mean."""
    if item.spec.rate is not None:
        is_only_a_peak = isinstance(item, Publish) or isinstance(item.owner, Client)
        return Unknown("load.mean") if is_only_a_peak else periodic
    has_own_timer = isinstance(item, Call) and item.is_periodic
    if has_own_timer or not isinstance(item.owner, Job):
        return periodic
    schedule = schedule_of(item.owner)
    if schedule is None or schedule.usual == schedule.mean or isinstance(periodic, Unknown):
        return periodic
    # A job that pauses, such as at weekends, has a longer mean interval between runs than its usual one.
    return Known(periodic.value * schedule.usual / schedule.mean, "derived")


def part_for_one_target[Rate: Known[float] | Unknown | None](rate: Rate, call: Call) -> Rate | Known[float]:
    """Return the part of a call's rate that each of its alternative targets gets."""
    return Known(rate.value / len(call.targets), "derived") if isinstance(rate, Known) else rate


def calls_per_request(spec: CallSpec) -> float:
    return float(spec.share) * float(spec.per_request)


def _rate_of_job(owner: Component, per_run: float | None) -> Known[float] | Unknown | None:
    """Return a job's rate averaged over the typical interval between runs, or None if it isn't a scheduled job.

    `per_run` is how many calls or messages each instance sends in a run.
    """
    if not isinstance(owner, Job) or is_started_by_requests(owner):
        return None
    period = usual_gap(owner)
    if per_run is None or not period:
        return Unknown("rate")
    return Known(float(owner.spec.replicas or 1) * per_run / float(period), "derived")


class JobBurst(NamedTuple):
    """The calls or messages a second of a job while it runs, and for how many `seconds` it does."""

    rate: float
    seconds: float


def run_of(item: Call | Publish) -> JobBurst | None:
    """Return the minimum rate of a job's call or publish during a run.

    Return None if the item has its own rate, or if the run's duration is unknown.
    """
    job = item.owner
    if not isinstance(job, Job) or item.spec.rate is not None or is_started_by_requests(job):
        return None
    call = item if isinstance(item, Call) else item.call
    if call is not None and (call.is_periodic or call.spec.phase == "control"):
        return None
    sends_per_run = stated_per_request(item.spec)
    duration_limits = [
        limit for limit in (job.spec.duration_max, job.spec.timeout) if isinstance(limit, float) and limit
    ]
    if sends_per_run is None or not duration_limits or item.is_inferred:
        return None
    instances = job.spec.replicas or 1
    # Jitter spreads the starts of several instances. One instance only starts later.
    spread = job.spec.jitter if instances > 1 and isinstance(job.spec.jitter, float) else 0.0
    run_duration = min(duration_limits) + spread
    time_until_next_run = usual_gap(job) or math.inf
    seconds = min(run_duration, time_until_next_run)
    return JobBurst(rate=instances * sends_per_run / seconds, seconds=seconds) if seconds < math.inf else None


def _instances_with_timer(owner: Component) -> Known[float] | Unknown:
    """Return how many instances or clients each make a periodic call; the maximum for a service that scales."""
    if isinstance(owner, Job):
        return Known(float(owner.spec.replicas or 1))
    if isinstance(owner, Client):
        population = stated(owner.spec, "concurrent")
        return Unknown("rate") if population is None else Known(float(population))
    size = scale(owner)
    return size if isinstance(size, Unknown) else Known(float(size.value.most), "derived")
