"""Work that many instances start in the same second."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds, round_up
from archlint.analysis.load.instances import greatest
from archlint.analysis.load.overload.surges import TOGETHER, Herd, Reached, reached_by
from archlint.analysis.timing.retry_policy import thins_out, try_limit
from archlint.plugin import (
    ERROR,
    NONE,
    WARNING,
    Call,
    Client,
    Evidence,
    Finding,
    Job,
    Known,
    NotApplicable,
    Related,
    Service,
    Unknown,
    check,
    given,
    quoted_edit,
    show,
    stated,
)

DEFAULT_DEADLINE = 5.0
"""Seconds that a caller waits for an answer if it has no timeout."""


def _starts_on_a_timer(call: Call) -> bool:
    return isinstance(call.caller, Job) or call.spec.every is not None


@check(
    "OPS038",
    "synchronised-work",
    severity=ERROR,
    applies=_starts_on_a_timer,
    mentions=("every", "at"),
    harm=3,
    when=4,
    causes=("target.polls",),
)
def synchronised_work(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """Many instances run a scheduled task in the same second and overload a dependency (thundering herd).

    What it finds: scheduled calls that start on many instances at once. These come from jobs that run at a fixed time
    (`at`) on several `replicas`, or from periodic jobs and calls (`every`) whose `jitter` is `none`. They all arrive
    within one second, or within the declared `jitter`, on top of the average load. The burst is reported if the target
    can't serve it before the callers time out (`timeout`, or 5s if not set).

    This is an error if the target can't keep up even with all its replicas, and a warning if it would have to autoscale
    first. It is also only a warning if callers retry with jitter, and their backoff grows to at least 30s and is long
    enough for the burst to be served. LAW136 reports clients that all return at once after an outage.

    Why it matters: 20,000 machines that poll once an hour average a harmless 6 requests per second. If they all poll on
    the hour, 20,000 requests arrive at once.

    At 3 AM: errors start at :00 and end by :01, every hour. Compare the timing with your job schedules.

    How to fix: add a random delay before each run (`jitter`), or derive each instance's start minute from its name.

    When it is wrong: if the instances started at different times and stay staggered, set `jitter` to that spread.

    Sources: B. Beyer and others, "Site Reliability Engineering", 2016, chapter 24, "Distributed Periodic Scheduling
    with Cron" (large numbers of jobs at the same time), https://sre.google/sre-book/distributed-periodic-scheduling/.

    Risky:
        archlint: 1
        system: {name: fleet}
        services: {registry: {replicas: 4, capacity: {per_replica: 300/s}}}
        jobs:
          inventory: {every: 1h, at: "0 * * * *", replicas: 20000, calls: [{to: registry, timeout: 5s}]}

    Safe:
        archlint: 1
        system: {name: fleet}
        services: {registry: {replicas: 4, capacity: {per_replica: 300/s}}}
        jobs:
          inventory: {every: 1h, at: "0 * * * *", jitter: 10m, replicas: 20000, calls: [{to: registry, timeout: 5s}]}
    """
    herd = _herd(call)
    if isinstance(herd, Unknown):
        raise herd
    period = _period(call)
    if period is not None and herd.value.spread >= period:
        return  # the calls are spread evenly, and the mean load already includes them
    limit = try_limit(call)
    deadline = limit.value if isinstance(limit, Known) and limit.value < math.inf else DEFAULT_DEADLINE
    reached = list(reached_by({call: herd.value}, analyses.load))
    # `target.now` is the capacity before autoscaling reacts.
    overloaded = [target for target in reached if target.now and exceeds(_longest_wait(herd.value, target), deadline)]
    if overloaded:
        worst = max(overloaded, key=lambda target: target.rate / target.now)
        yield _herd_overload_finding(call, herd.value, worst, deadline)
    elif not reached:
        raise Unknown("services.*.capacity.per_replica")


def _period(call: Call) -> float | None:
    """Return the seconds between two starts of the call, or None if `every` isn't set."""
    period = stated(call.caller.spec, "every") if isinstance(call.caller, Job) else call.spec.every
    return None if period is None else float(period)


def _herd(call: Call) -> Known[Herd] | Unknown:
    """Return the calls that all instances of the caller start together, or Unknown if a field is missing.

    Raises NotApplicable for a job that no clock starts in several instances at once.
    """
    owner = call.caller
    if isinstance(owner, Job):
        is_aligned = owner.spec.at is not None or NONE in (owner.spec.jitter, call.spec.jitter)
        if not is_aligned or (owner.spec.replicas or 1) <= 1:
            raise NotApplicable
        spread = owner.spec.jitter if owner.spec.jitter is not None else call.spec.jitter
        return Known(_make_herd(call, given(owner.spec.replicas), spread))
    if call.spec.jitter is None:
        return Unknown("jitter")
    if isinstance(owner, Client):
        members = owner.spec.concurrent
        return (
            Unknown("clients.*.concurrent") if members is None else Known(_make_herd(call, members, call.spec.jitter))
        )
    count = greatest(owner) if isinstance(owner, Service) else Known(1)
    return count if isinstance(count, Unknown) else Known(_make_herd(call, count.value, call.spec.jitter))


def _make_herd(call: Call, members: float, jitter: object) -> Herd:
    """Return the herd of `members` instances that make the call within `jitter` seconds."""
    # Before it has an answer, an instance sends only its parallel calls.
    at_once = min(float(call.spec.per_request), float(call.spec.parallel))
    spread = float(jitter) if isinstance(jitter, float | int) else 0.0
    requests_per_member = at_once * float(call.spec.share)
    shortest_spread = TOGETHER
    return Herd(call, float(members), requests_per_member, max(shortest_spread, spread))


def _longest_wait(herd: Herd, reached: Reached) -> float:
    """Return the seconds that the last request of a herd waits, because requests arrive faster than they are served."""
    capacity = reached.now
    backlog_seconds_per_second = max(0.0, reached.rate / capacity - 1)
    return herd.spread * backlog_seconds_per_second


def _herd_overload_finding(call: Call, herd: Herd, worst: Reached, deadline: float) -> Finding:
    """Return the finding for a thundering herd. `worst` is its most overloaded target, and `deadline` is in seconds."""
    current_capacity = worst.now
    autoscaled_capacity = worst.most
    exceeds_maximum = exceeds(worst.rate, autoscaled_capacity)
    target = worst.component
    served = autoscaled_capacity if exceeds_maximum else current_capacity

    # Spread over this time, the herd takes half of the capacity and leaves the rest to the other load.
    safe_spread = 2 * herd.members * herd.requests / current_capacity
    advised_jitter = round_up(min(safe_spread, _period(call) or math.inf), "s")
    element = call.caller if isinstance(call.caller, Job) else call
    retries_spread_out = served and thins_out(call, herd.members * herd.requests / served)
    return Finding(
        at=element,
        field="jitter",
        severity=ERROR if exceeds_maximum and not retries_spread_out else WARNING,
        message=(
            f"{show(herd.members)} instances of '{call.caller.label}' start within {show(herd.spread, 's')}, so "
            f"the request rate to '{target.label}' reaches {show(worst.rate, '/s')}. It can only serve "
            f"{show(served, '/s')}, so the last callers would wait {show(_longest_wait(herd, worst), 's')}, longer "
            f"than their {show(deadline, 's')} timeout"
        ),
        summary=f"thundering herd of {show(worst.rate, '/s')} on '{target.label}'",
        exposure=worst.rate / current_capacity,
        evidence=(
            Evidence("instances", herd.members),
            Evidence("time over which they spread", herd.spread, "s"),
            Evidence(f"load of {target.label} with them", worst.rate, "/s"),
            Evidence("capacity", current_capacity, "/s"),
        ),
        formula="load = instances x calls at once / spread + mean load",
        remedy=(
            f"Delay each instance by a random time of up to {advised_jitter.text} ("
            + quoted_edit(f"jitter: {advised_jitter.text}")
            + ")."
        ),
        related=(Related(target, f"can serve {show(served, '/s')}", "capacity"),),
    )
