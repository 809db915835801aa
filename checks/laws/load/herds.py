"""Herds: callers that all start or reconnect at the same time, when an outage ends."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds, round_up
from archlint.analysis.load.instances import is_estimated
from archlint.analysis.load.overload.mitigations import limits_calls, overrun, refuses_excess
from archlint.analysis.load.overload.surge_paths import request_edges
from archlint.analysis.load.overload.surges import STARTING, Herd, Reached, herds_of, needed_by, reached_by
from archlint.analysis.load.rate_limits import rate_limit
from archlint.analysis.timing.retry_policy import thins_out, try_limit
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    WARNING,
    Call,
    Client,
    Component,
    Evidence,
    Finding,
    Known,
    NotApplicable,
    Related,
    Service,
    Trait,
    Unknown,
    check,
    edit,
    is_stated,
    show,
)

DEFAULT_WAIT = 5.0
"""Seconds that a caller without a timeout waits for its first response. After that, its user gives up."""


def _calls_at_start(component: Component) -> bool:
    """Return whether the component is a client that declares how it starts, or a service that calls when it starts."""
    if isinstance(component, Client):
        return component.spec.requests_per_start is not None or component.spec.reconnect is not None
    return isinstance(component, Service) and any(
        edge.phase in STARTING for edge in component.outgoing if edge.kind in ("call", "depends_on")
    )


@check(
    "LAW136",
    "recovery-herd",
    severity=ERROR,
    applies=_calls_at_start,
    mentions=("requests_per_start", "reconnect", "phase"),
    harm=4,
    when=1,
    traits=(Trait.MARGIN,),
)
def recovery_herd(caller: Component, analyses: Analyses) -> Iterator[Finding]:
    """After an outage, all clients reconnect at once and overload the system again.

    What it finds: A thundering herd. Its load is `concurrent` x `requests_per_start` (default: 1), spread over
    `reconnect.within` or `reconnect.jitter` (at least 1s), plus the mean load. A service's instances count as clients
    if they call or depend on something when they start (`phase: startup` or `recovery`, spread by `jitter`). The check
    follows these requests downstream.

    It is an error if a component can't keep up even with all its replicas, so that the last requests wait longer than
    their timeout (5s if not set). It is only a warning in any of these cases:

    - The component can keep up at full scale, but not with the replicas running at mean load.
    - It is reached through a call with `required: false`.
    - Callers retry with jitter, and their backoff grows to at least 30s and at least the time needed to serve them all.

    Nothing is reported if the component or an upstream rate limit rejects the excess, and callers retry with backoff
    and jitter. The same applies if intermediate services call it through a `bulkhead` or with `adaptive_concurrency`.

    Why it matters: Just as the system recovers, a thundering herd of reconnecting clients sends several times the
    normal peak load. The overload drops connections, so all clients reconnect again.

    At 3 AM: The root cause is fixed, but the service fails again seconds after each restart. Add a rate limit at the
    edge to admit a small share of clients, and raise it gradually.

    How to fix: Add jitter to spread reconnects over several minutes (`reconnect.jitter`). Make fewer requests at
    startup, or serve them from a cache. Shed excess load, and configure clients to retry with backoff and jitter.

    When it is wrong: Only some clients lose their connection in an outage.

    Sources: Synadia, NATS documentation, "Avoiding the Thundering Herd",
    https://docs.nats.io/developing-with-nats/reconnect/random; L. Kleinrock, Queueing Systems, Volume 1: Theory, 1975,
    chapter 2 (stability).

    Risky:
        archlint: 1
        system: {name: chat}
        clients:
          app:
            concurrent: 200k
            requests_per_start: 2
            reconnect: {within: 10s}
            calls: [{to: sessions, access: read, rate: 500/s}]
        services:
          sessions: {replicas: 10, capacity: {per_replica: 200/s}}

    Safe:
        archlint: 1
        system: {name: chat}
        clients:
          app:
            concurrent: 200k
            requests_per_start: 2
            reconnect: {within: 10s, jitter: 5m}
            calls: [{to: sessions, access: read, rate: 500/s}]
        services:
          sessions: {replicas: 10, capacity: {per_replica: 200/s}}
    """
    estimates = list(herds_of(caller))
    herds = {estimate.value.call: estimate.value for estimate in estimates if isinstance(estimate, Known)}
    reached = list(reached_by(herds, analyses.load))
    if worst := _worst_overload(caller, herds, reached):
        yield worst
        # A client has one `reconnect.jitter`, but each startup call of a service needs its own `jitter`.
        other_calls = [] if isinstance(caller, Client) else [call for call in herds if call is not worst.at]
        for call in other_calls:
            alone = {call: herds[call]}
            if finding := _worst_overload(caller, alone, reached_by(alone, analyses.load)):
                yield finding
        return
    if isinstance(caller, Service) and not reached and all(call.spec.phase not in STARTING for call in caller.calls):
        raise NotApplicable  # only a startup order is declared, without any startup calls
    missing = [name for estimate in estimates if isinstance(estimate, Unknown) for name in estimate.fields]
    if missing or not reached:
        raise Unknown(*(missing or ["services.*.capacity.per_replica"]))


def _longest_wait(reached: Reached, herds: dict[Call, Herd]) -> float:
    """Return how many seconds the last request of the herd waits for the reached component."""
    # The herd arrives over `spread` seconds, and the capacity before autoscaling (`now`) may need longer to serve it.
    spread = max(herd.spread for herd in herds.values())
    return spread * max(0.0, reached.rate / reached.now - 1)


def _shortest_timeout(herds: dict[Call, Herd]) -> float:
    limits = (try_limit(call) for call in herds)
    return min(limit.value if isinstance(limit, Known) and limit.value < math.inf else DEFAULT_WAIT for limit in limits)


def _is_held_back(reached: Reached, herds: dict[Call, Herd]) -> bool:
    """Return whether the herd's excess is rejected, and every caller retries later with backoff and jitter.

    The reached component may reject it, or a limit in front of it.
    """
    limit = rate_limit(reached.component)
    max_capacity = reached.most
    rejects_excess = refuses_excess(reached.component) and (limit is None or not exceeds(limit, max_capacity))
    if not rejects_excess and exceeds(reached.admitted, max_capacity):
        return False
    return all(_spreads_retries(herd) for herd in herds.values())


def _is_shielded(reached: Reached, herds: dict[Call, Herd]) -> bool:
    """Return whether every caller of the reached component limits its calls in flight to what it can serve."""
    uses = [edge.item for edge in request_edges(reached.component)]
    # A limit in each member of the herd does not limit their sum.
    limited_calls = [call for call in uses if isinstance(call, Call) and call not in herds and limits_calls(call)]
    all_are_limited = bool(uses) and len(limited_calls) == len(uses)
    return all_are_limited and not overrun(limited_calls, capacity=reached.most)


def _spreads_retries(herd: Herd) -> bool:
    """Return whether the herd retries with a growing backoff and with jitter."""
    policy = herd.call.spec.retries
    return is_stated(policy) and policy.backoff not in (None, "none", "fixed") and policy.jitter not in (None, "none")


def _worst_overload(caller: Component, herds: dict[Call, Herd], reached: Iterable[Reached]) -> Finding | None:
    """Return the finding for the target that these herds overload most, or None."""
    exposed = [target for target in reached if not _is_held_back(target, herds) and not _is_shielded(target, herds)]
    overloaded = []
    for target in exposed:
        capacity_before_scaling = target.now
        if capacity_before_scaling and exceeds(_longest_wait(target, herds), _shortest_timeout(herds)):
            overloaded.append(target)
    if not overloaded:
        return None

    # Prefer a target that the callers can't do without, then the highest ratio of load to capacity.
    needed_components = needed_by(herds)
    worst = max(overloaded, key=lambda target: (target.component in needed_components, target.rate / target.now))
    finding = _herd_finding(caller, herds, worst)
    if worst.component in needed_components:
        return finding
    return replace(finding, severity=WARNING, harm=2)  # ranks as a slowdown, not an outage


def _herd_finding(caller: Component, herds: dict[Call, Herd], worst: Reached) -> Finding:
    """Return the finding that a thundering herd overloads a target.

    `worst.now` is the target's capacity before autoscaling, and `worst.most` its capacity with all replicas.
    """
    largest_herd = max(herds.values(), key=lambda herd: herd.rate)
    members = largest_herd.members
    rate = sum(herd.rate for herd in herds.values())
    exceeds_max_capacity = exceeds(worst.rate, worst.most)
    target = worst.component
    is_client = isinstance(caller, Client)
    is_declared_call = largest_herd.call in largest_herd.call.caller.calls
    mean = worst.mean if worst.mean < worst.now else 0.0  # jitter spreads only the herd
    needed_spread = round_up(largest_herd.spread * (worst.rate - mean) / (worst.now - mean), "s")
    field = "reconnect.jitter" if is_client else "jitter"
    spread = edit(field, needed_spread.text) if is_declared_call else manual_step(needed_spread.text)
    callers = f"'{caller.label}' {'clients' if is_client else 'instances'}"
    served = show(worst.most if exceeds_max_capacity else worst.now, "/s") + (
        "" if exceeds_max_capacity else " until autoscaling adds replicas"
    )
    is_temporary = all(worst.most and thins_out(call, largest_herd.spread * worst.rate / worst.most) for call in herds)
    return Finding(
        at=caller if is_client else largest_herd.call,
        field=field if is_declared_call else "",
        severity=ERROR if exceeds_max_capacity and not is_estimated(target) and not is_temporary else WARNING,
        summary=f"a thundering herd overloads '{target.label}'",
        message=(
            f"After an outage, {show(members)} {callers} come back within {show(largest_herd.spread, 's')} and send "
            f"requests at {show(rate, '/s')} (a thundering herd). Together with average traffic, that brings the load "
            f"on '{target.label}' to {show(worst.rate, '/s')}, but it can serve only {served}"
        ),
        exposure=worst.rate / worst.now if worst.now else None,
        evidence=(
            Evidence("callers", members),
            Evidence("requests of each", sum(herd.requests for herd in herds.values())),
            Evidence("time over which they spread", largest_herd.spread, "s"),
            Evidence(f"load of {target.label} with them", worst.rate, "/s"),
            Evidence("capacity before autoscaling", worst.now, "/s"),
            Evidence("capacity with all replicas", worst.most, "/s"),
        ),
        formula="load = callers x requests per caller / jitter window + mean load",
        remedy=(
            "Add a random delay of up to "
            + spread
            + f" before each caller's first request (`{field}`{'' if is_declared_call else ' on the call'})."
        ),
        related=(Related(target, f"serves {show(worst.now, '/s')}", "capacity"),),
    )
