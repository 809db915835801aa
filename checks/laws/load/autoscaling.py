"""Autoscaling that adds enough instances, but too late."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds, quotient
from archlint.analysis.load.instances import estimated_rate, scale
from archlint.analysis.timing.retry_policy import given_up_after
from archlint.fix import named_edit
from archlint.plugin import (
    NONE,
    WARNING,
    Clear,
    Evidence,
    Finding,
    Known,
    NotApplicable,
    Service,
    Trait,
    Unknown,
    check,
    either,
    need,
    show,
    stated,
)
from archlint.system.implied_calls import ways_in

LONGEST_WAIT = 60.0
"""The longest wait of a request in seconds if no timeout is known: the default of nginx and of AWS load balancers."""


def _has_autoscaling(service: Service) -> bool:
    size = scale(service)
    return (
        isinstance(size, Known) and not size.value.is_fixed and stated(service.spec, "autoscaling") not in (None, NONE)
    )


@check(
    "LAW138",
    "autoscaling-cannot-deliver",
    severity=WARNING,
    states=("autoscaling",),
    applies=_has_autoscaling,
    mentions=("autoscaling",),
    harm=2,
    when=4,
    traits=(Trait.MARGIN,),
    purpose="To keep requests from piling up while new replicas start",
)
def autoscaling_cannot_deliver(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Requests fail during a traffic surge before autoscaling catches up.

    What it finds: a declared surge (`flows.*.surge` or `system.surge`) that exceeds the capacity of the replicas
    running at peak. `autoscaling.target` determines how many those are. New replicas arrive after
    `autoscaling.reaction` + `startup`, and excess requests queue until then. The surge is reported if they overflow the
    existing replicas' queues:

    - With `queue.depth`, a queue holds that many requests, capped at what can be served within `queue.timeout`.
    - With `queue: none`, it holds nothing.
    - Otherwise it holds what can be served before a timeout, or within 60s if no timeout is known.

    Nothing is reported for scaling by `schedule`. Load shedding doesn't clear the finding, because rejected requests
    still fail. LAW135 reports a surge that even the maximum replica count can't handle.

    Why it matters: traffic from a campaign or push notification arrives in seconds, but new instances take minutes.
    Even if the autoscaling maximum is high enough, requests fail until those instances are ready.

    At 3 AM: errors start with a traffic spike and stop a few minutes later. Raise the minimum replica count before the
    next planned event.

    How to fix: raise `replicas.min` before planned events. Lower `autoscaling.target` to leave more headroom. Speed up
    instance startup, or scale on in-flight requests instead of a metric averaged over minutes.

    When it is wrong: traffic ramps up slowly enough for new instances to start in time.

    Sources: Kubernetes documentation, "Horizontal Pod Autoscaling" (how often it looks, and the readiness of new pods),
    2025, https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/; B. Beyer et al., "Site Reliability
    Engineering", chapter 22 (start slowly, keep room), O'Reilly, 2016, https://sre.google/sre-book/addressing-cascading-failures/

    Risky:
        archlint: 1
        system: {name: shop, surge: 3x}
        services:
          web:
            replicas: {min: 4, max: 20}
            autoscaling: {metric: cpu, target: 50%, reaction: 60s, startup: 60s}
            load: {peak: 300/s}
            capacity: {per_replica: 100/s}
            queue: {depth: 100}

    Safe:
        archlint: 1
        system: {name: shop, surge: 3x}
        services:
          web:
            replicas: {min: 9, max: 20}
            autoscaling: {metric: cpu, target: 50%, reaction: 60s, startup: 60s}
            load: {peak: 300/s}
            capacity: {per_replica: 100/s}
            queue: {depth: 100}
    """
    factor = analyses.surges.at(service)
    if factor <= 1 or stated(service.spec, "autoscaling.metric") == "schedule" or analyses.load.only_consumes(service):
        raise NotApplicable
    load, rate, size = need(service, analyses.load.requests(service), estimated_rate(service), scale(service))
    count = size.at(load, rate)
    max_count = size.most
    if count is None:
        raise Unknown("autoscaling.target")
    if exceeds(load * factor, max_count * rate):
        raise NotApplicable  # LAW135 reports that even the maximum replica count is too low
    if not exceeds(load * factor, count * rate):
        return

    # New replicas serve only after the autoscaler has reacted and they have started.
    startup_field = (
        "startup"
        if service.spec.startup and stated(service.spec, "autoscaling.startup") is None
        else "autoscaling.startup"
    )
    delay_fields = ("autoscaling.reaction", startup_field)
    delay = sum(stated(service.spec, field) or 0.0 for field in delay_fields)
    if not delay:
        delay = sum(need(service, *delay_fields))  # raises if the fields are unset rather than zero

    # Until then, the excess requests must fit in the queues.
    known_depth = _effective_queue_depth(service, rate, analyses)
    queue_depth = known_depth.value if isinstance(known_depth, Known) else rate * LONGEST_WAIT
    waiting = (load * factor - count * rate) * delay
    total_depth = queue_depth * count
    if not exceeds(waiting, total_depth):
        # Passing requires declared values, not the fallbacks used above.
        need(service, known_depth, *delay_fields)
        return

    queue_text = (
        f"the queues hold only {show(total_depth)}"
        if isinstance(known_depth, Known)
        else f"it serves only {show(total_depth)} per minute"
    )
    absorbed_per_replica = rate + queue_depth / delay
    needed_replicas = math.ceil(load * factor / absorbed_per_replica - 1e-9)
    yield Finding(
        at=service,
        field="replicas.min",
        summary=f"'{service.label}' scales too slowly for a surge",
        message=(
            f"A surge of {show(factor, 'x')} raises the load on '{service.label}' to {show(load * factor, '/s')}. "
            f"It can serve {show(count * rate, '/s')} with {show(count, 'replicas')} and needs {show(delay, 's')} to "
            f"scale up. By then {show(waiting, 'requests')} are waiting, but "
            f"{queue_text if total_depth else 'there is no queue'}"
        ),
        exposure=quotient(load * factor, count * rate + total_depth / delay),
        evidence=(
            Evidence("load in the surge", load * factor, "/s"),
            Evidence("replicas at peak", count),
            Evidence("rate of one replica", rate, "/s"),
            Evidence("time until new replicas serve", delay, "s"),
            Evidence("places in their queues", total_depth),
        ),
        formula="(peak load x surge - replicas x rate per replica) x (reaction + startup) > replicas x queue depth",
        clears=(Clear("replicas.min", needed_replicas, str(needed_replicas), WARNING),)
        if needed_replicas <= max_count
        else (),
        remedy=either(
            "Set " + named_edit("replicas.min", needed_replicas) + " ahead of planned events",
            "Reduce instance startup time",
        ),
    )


def _effective_queue_depth(service: Service, rate: float, analyses: Analyses) -> Known[float] | Unknown:
    """Return how many requests can wait in one replica.

    That is its queue depth, or as many as it serves before they time out.
    """
    queue = stated(service.spec, "queue")
    depth = stated(service.spec, "queue.depth")
    if queue == NONE:
        return Known(0.0)
    is_unbounded = queue == "unbounded" or depth == math.inf
    if depth is not None and not is_unbounded:
        return Known(min(float(depth), rate * (stated(service.spec, "queue.timeout") or math.inf)))
    deadline = analyses.retries.caller_deadline(service)
    caller_timeout = deadline.value if isinstance(deadline, Known) else math.inf
    longest_wait = stated(service.spec, "queue.timeout") or caller_timeout
    if longest_wait == math.inf:
        entry_timeouts = filter(None, map(given_up_after, ways_in(service).values()))
        longest_wait = max((seconds for seconds, _ in entry_timeouts), default=math.inf)
    if is_unbounded and longest_wait == math.inf:
        raise NotApplicable  # LAW132 reports unbounded queues
    return Unknown("queue.depth") if longest_wait == math.inf else Known(rate * longest_wait)
