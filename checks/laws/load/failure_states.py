"""What components can serve while another component is down or being replaced."""

from __future__ import annotations

import math
from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.fallback_load import TakenOver, taken_over
from archlint.analysis.cascades.limits import Use
from archlint.analysis.formulas.thresholds import NEAR, at_least, exceeds, fewest, round_up
from archlint.analysis.limits.slow_answers import slowest_answer
from archlint.analysis.load.instances import estimated_rate, greatest, instances_field, is_estimated
from archlint.analysis.operations.deploys import ROLLING
from archlint.analysis.orchestration import is_scheduled
from archlint.checks.fixes.alternatives import advise_higher_limit, quoted_on_each
from archlint.checks.fixes.replica_counts import scale_to
from archlint.checks.fixes.timeouts import with_margin
from archlint.fix import joined, manual_step
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Clear,
    Component,
    Evidence,
    External,
    Finding,
    Known,
    NotApplicable,
    Related,
    Remedy,
    Service,
    Topic,
    Trait,
    check,
    edit,
    either,
    given,
    need,
    quoted_edit,
    show,
    stated,
)
lazy from archlint.checks.laws.load.unused_fallbacks import is_only_fallback_of, removal_of


def _may_take_over(component: Component) -> bool:
    """Return whether the component gets the load of another one that fails, as a fallback, alternative or standby."""
    return any(
        component in edge.fallbacks or len(edge.targets) > 1 or edge.kind == "failover_to"
        for edge in component.incoming
    )


def _may_be_overloaded(component: Component) -> bool:
    """Return whether the component may take over for another one, or declares a capacity or rate limit."""
    return _may_take_over(component) or any(getattr(component.spec, name, None) for name in ("capacity", "rate_limit"))


@check(
    "LAW137",
    "failure-state-overload",
    severity=ERROR,
    applies=_may_be_overloaded,
    mentions=("any_of", "fallback", "failover.to"),
    harm=3,
    when=2,
    traits=(Trait.GROWS_WITH_LOAD, Trait.MARGIN, Trait.DELAYS_WORK),
)
def failure_state_overload(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """When one component fails, its load overloads the component that takes over.

    What it finds: a fallback, remaining alternative or failover target that can't handle its own peak load plus the
    load from the failed component. Its capacity is replicas x per-replica throughput, `capacity` or a rate limit.
    Provisioned units, quotas, hot keys and locks count too, and make at most a warning.

    - Exceeding that capacity is an error.
    - It is a warning if the component rejects the excess (`load_shedding`, `rate_limit`) and so keeps serving the rest,
      or if it has no load of its own.
    - It is info if the component has no load of its own and replaces an external service, which is no worse than
      relying on that service alone. It is also info if the rejected calls are optional or have another fallback.

    The check follows the extra load to the fallback's own dependencies. It also simulates failures of dependencies that
    several targets share. It tries up to 50 of these in a system of 100 components, and up to 5 in a system of 1,000.
    PRM112 reports the load that a cache failure puts on its datastore.

    Why it matters: an overloaded fallback turns one outage into a cascading failure, because its regular callers fail
    too.

    At 3 AM: a dependency fails, its fallback works for a minute, and then both are down. Disable the fallback for the
    least important callers until the dependency recovers.

    How to fix: size the fallback for the full load. Alternatively, return a cached or default value, or shed the load
    that exceeds the fallback's capacity.

    When it is wrong: callers send only some of their requests to the fallback, or it is scaled up before they switch.

    Sources: J. Gabrielson, "Avoiding fallback in distributed systems", Amazon Builders' Library, 2019,
    https://aws.amazon.com/builders-library/avoiding-fallback-in-distributed-systems/; B. Beyer et al., Site Reliability
    Engineering, 2016, chapter 22 (cascading failures), https://sre.google/sre-book/addressing-cascading-failures/

    Risky:
        archlint: 1
        system: {name: films}
        services:
          home:
            load: {peak: 900/s}
            calls: [{to: personal, fallback: {use: alternate, to: popular}}]
          personal: {replicas: 9, capacity: {per_replica: 150/s}}
          popular: {replicas: 2, capacity: {per_replica: 300/s}}

    Safe:
        archlint: 1
        system: {name: films}
        services:
          home:
            load: {peak: 900/s}
            calls: [{to: personal, fallback: {use: alternate, to: popular}}]
          personal: {replicas: 9, capacity: {per_replica: 150/s}}
          popular: {replicas: 4, capacity: {per_replica: 300/s}}
    """
    if (indirect_overload := analyses.further_overloads.get(component)) is not None:
        yield _overload_finding(
            component, indirect_overload, f"'{component.label}' is overloaded if '{indirect_overload.lost.label}' fails"
        )
        return
    if not _may_take_over(component):
        raise NotApplicable
    takeovers = taken_over(component, analyses.load, analyses.capacity.limits_of(component))
    if not takeovers:
        need(component, analyses.load.requests(component))
        raise NotApplicable
    overloading = [takeover for takeover in takeovers if takeover.overloads]
    for takeover in overloading:
        summary = f"'{component.label}' can't absorb the load of '{takeover.lost.label}'"
        yield replace(_overload_finding(component, takeover, summary), concerns=(component, takeover.lost))
    if overloading:
        return
    is_load_fully_known = analyses.load.solution.handled[component].total.complete
    if not is_load_fully_known:
        need(component, analyses.load.requests(component))


def _is_harmless(component: Component, takeover: TakenOver) -> bool:
    """Return whether the overloaded component only rejects calls that are optional or have a further fallback."""
    rejects_excess = takeover.refuses
    has_load_of_its_own = bool(takeover.before)
    if not rejects_excess or has_load_of_its_own or not takeover.calls:
        return False
    return all(not call.spec.required or component in call.fallbacks[:-1] for call in takeover.calls)


def _overload_finding(component: Component, takeover: TakenOver, summary: str) -> Finding:
    name = component.label
    lost = takeover.lost.label
    use = takeover.use
    if isinstance(component, Topic) and len(component.broker.topics) > 1:
        name = component.broker.label  # the load is that of all its topics
    load = show(use.load, "/s")
    capacity = show(use.capacity, "/s")
    usual_load = show(takeover.before, "/s")
    effect = "it rejects the rest" if takeover.refuses else "it fails too"
    severity = WARNING if takeover.refuses or use.limit or is_estimated(component) else ERROR
    if not takeover.before:  # it is a pure standby, so overloading it is no worse than having none
        severity = INFO if isinstance(takeover.lost, External) else WARNING
    alternative = _advise_default_answer(component, takeover.lost)
    if _is_harmless(component, takeover):
        severity, alternative = INFO, "Accept the degraded responses"
        effect += ". Its callers then return degraded responses"
    return Finding(
        at=component,
        field=use.limit.setting if use.limit else _capacity_field(component),
        severity=severity,
        message=(
            f"If '{lost}' fails, the load on '{name}' rises from {usual_load} to {load}. It can serve only {capacity}, "
            f"so {effect}"
        ),
        summary=summary,
        exposure=use.load / use.capacity if use.capacity else None,
        evidence=(
            Evidence("load at peak", takeover.before, "/s"),
            Evidence("load after the failure", use.load, "/s"),
            Evidence("capacity", use.capacity, "/s"),
        ),
        formula="load after the failure = peak load + load moved from the failed component",
        remedy=either(_advise_more_capacity(component, use), alternative),
        related=tuple(Related(call, "is rerouted after the failure", "fallback") for call in takeover.calls[:3]),
        affects=(component, *takeover.calls),
    )


def _advise_more_capacity(component: Component, use: Use) -> Remedy:
    """Return the instruction to let the component serve this load with headroom, with the new values if known."""
    if use.limit is not None:
        return advise_higher_limit(component, use.limit.setting, use.capacity, use.load)
    field = _capacity_field(component)
    rate = round_up(use.load / NEAR, "/s")
    what = f"`{field}` on" if field else "the capacity of"
    advice = f"Raise {what} '{component.short_label}' to handle "
    if isinstance(component, External) and isinstance(stated(component.spec, field), float):
        return advice + edit(field, rate.text)

    scale_factor = rate.value / use.capacity if use.capacity else 0.0
    max_replicas = greatest(component) if isinstance(component, Service) else None
    if scale_factor and isinstance(max_replicas, Known):
        replicas = int(at_least(max_replicas.value * use.share / NEAR).value)
        return scale_to(component, replicas) + f", so it can serve {show(use.load, '/s')} with headroom"

    # Otherwise scale up the declared capacities. Those of a topic are its broker's.
    owner = component.host if isinstance(component, Topic) else component
    # Reads and writes share a store, so both capacities grow alike.
    fields = ["capacity.reads", "capacity.writes"]
    if isinstance(component, Topic):
        fields = [use.field]
    needed = {name: scale_factor * (stated(owner.spec, name) or 0.0) for name in fields}
    unit = "B/s" if use.field == "capacity.throughput" else "/s"
    edits = [quoted_edit(f"{name}: {round_up(new, unit).text}", owner) for name, new in needed.items() if new]
    if not edits:
        return advice + manual_step(rate.text)
    place = "" if owner is component else f" on '{owner.label}'"
    return advice + f"{rate.text} (" + joined(", ", edits) + f"{place})"


def _advise_default_answer(component: Component, lost: Component) -> Remedy:
    """Return the instruction to replace the fallbacks that move the load to the component, or "" if none does."""
    calls = [call for call in lost.incoming_calls if any(call.fallbacks)]
    if not calls:
        return ""
    degrade = quoted_on_each("fallback: {use: degrade}", calls, replaces=True)
    advice = "Fall back to a default response (" + degrade + f" on the call to '{lost.label}')"
    # A declared `load` implies users outside the manifest, so don't advise removing the component.
    if stated(component.spec, "load") is not None or not is_only_fallback_of(component, set(calls)):
        return advice
    return advice + ". Then remove " + removal_of(component, set(calls)) + ", which nothing else in the manifest uses"


def _capacity_field(component: Component) -> str:
    if isinstance(component, Service):
        return instances_field(component)
    return {"external": "rate_limit", "topic": ""}.get(component.kind, "capacity")


def _deploy_stops_replicas_first(service: Service) -> bool:
    """Return whether a deploy may stop old replicas before new ones are ready, which is the Kubernetes default."""
    deploy = given(service.spec.deploy)
    if deploy.max_unavailable is not None or deploy.strategy == "recreate":
        return True
    return deploy.strategy in (None, "rolling") and is_scheduled(service)


@check(
    "LAW139",
    "capacity-during-deploy",
    severity=ERROR,
    applies=lambda service: service.spec.deploy is not None,
    mentions=("deploy",),
    subsumes=("OPS092",),
    harm=3,
    when=3,
    causes=("component.capacity",),
    traits=(Trait.GROWS_WITH_LOAD, Trait.MARGIN),
)
def capacity_during_deploy(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """During a deploy, the remaining instances can't handle the load.

    What it finds: a service where (replicas at peak - `deploy.max_unavailable`) x per-replica throughput is below peak
    load. A percentage is rounded down, and defaults to 25% for a rolling `deploy` on Kubernetes. `strategy: recreate`
    stops all replicas, and `blue-green` stops none.

    - Error: even the mean load (`load.mean`) is too much, so requests fail during every deploy.
    - Warning: requests fail only during a deploy at peak.
    - Warning: `deploy.drain` is shorter than an operation's p99 latency.

    OPS092 reports `recreate` if no capacity is declared. LAW022 reports the extra connections that a deploy opens.

    Why it matters: deploys happen every day, so they are the most common cause of reduced capacity.

    At 3 AM: errors start and stop with a rollout, even though the new version is healthy. Pause the rollout, add
    replicas, then continue.

    How to fix: set `max_unavailable` to 0, and start new instances before stopping old ones (`max_surge`). Or run one
    more replica.

    When it is wrong: you never deploy near the peak.

    Sources: Kubernetes documentation, "Deployments" (max unavailable, max surge, recreate), 2025,
    https://kubernetes.io/docs/concepts/workloads/controllers/deployment/

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 4, load: {peak: 350/s}, capacity: {per_replica: 100/s}, deploy: {max_unavailable: 1}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 5, load: {peak: 350/s}, capacity: {per_replica: 100/s}, deploy: {max_unavailable: 1}}
    """
    yield from _short_drain_findings(service)
    if _deploy_stops_replicas_first(service):
        yield from _deploy_capacity_findings(service, analyses)
    elif given(service.spec.deploy).drain is None:
        raise NotApplicable


def _short_drain_findings(service: Service) -> Iterator[Finding]:
    """Yield a finding if a deploy stops an old instance before its slowest requests have ended."""
    drain = stated(service.spec, "deploy.drain")
    longest, _ = slowest_answer(service) or (0.0, "")
    allowed = 0.0 if drain == "none" else drain
    if allowed is None or not exceeds(longest, allowed):
        return
    needed_drain = at_least(longest, "s")
    yield Finding(
        at=service,
        field="deploy.drain",
        severity=WARNING,
        message=(
            f"A deploy stops old '{service.label}' instances after {show(allowed, 's')} of draining, but requests take "
            f"up to {show(longest, 's')}, so in-flight requests fail"
        ),
        summary=f"'{service.label}' drops requests during deploys",
        exposure=longest / allowed if allowed else None,
        evidence=(Evidence("drain", allowed, "s"), Evidence("slow request", longest, "s")),
        formula="drain >= latency of the slowest operation, up to its p99",
        clears=(Clear("deploy.drain", needed_drain.value, needed_drain.text, WARNING),),
        remedy=either(
            "Set `deploy.drain` to " + edit("deploy.drain", at_least(with_margin(longest), "s").text),
            "Move long-running work to a queue",
        ),
    )


def _deploy_capacity_findings(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if the replicas that remain during a deploy cannot serve the peak."""
    peak = analyses.load.requests(service)
    least_load = analyses.load.at_least(service)
    count, rate, load = need(
        service,
        analyses.capacity.most_at_peak(service),
        estimated_rate(service),
        Known(least_load) if least_load else peak,
    )
    if analyses.load.only_consumes(service) or exceeds(load, count * rate):
        raise NotApplicable  # messages wait; LAW130 reports too little capacity at all times
    replicas_left = count - _unavailable_in_deploy(service, count)
    if not exceeds(load, replicas_left * rate):
        # The values above may be only bounds, so passing requires the exact ones.
        need(service, peak, analyses.capacity.instances_at_peak(service))
        return

    mean = analyses.load.mean_of(service)
    exceeds_mean = isinstance(mean, Known) and exceeds(mean.value, replicas_left * rate)
    # Search from the current replica count up to about ten times as many.
    needed_replicas = fewest(
        lambda replicas: not exceeds(load, (replicas - _unavailable_in_deploy(service, replicas)) * rate),
        count,
        10 * count + 10,
    )
    is_fixed = isinstance(stated(service.spec, "replicas"), int) and isinstance(peak, Known)
    field = "strategy" if given(service.spec.deploy).strategy == "recreate" else "max_unavailable"
    clears: tuple[Clear, ...] = ()
    if is_fixed and needed_replicas is not None:
        clears = (Clear("replicas", needed_replicas, str(needed_replicas), WARNING),)
    yield Finding(
        at=service,
        field=f"deploy.{field}",
        severity=ERROR if exceeds_mean and not is_estimated(service) else WARNING,
        message=(
            f"During a deploy, '{service.label}' is down to {replicas_left} of {show(count, 'replicas')} and can serve "
            f"{show(replicas_left * rate, '/s')}, but its load is "
            f"{'' if isinstance(peak, Known) else 'at least '}{show(load, '/s')} at peak"
            + (f" and {show(mean.value, '/s')} on average" if exceeds_mean and isinstance(mean, Known) else "")
        ),
        summary=f"'{service.label}' lacks capacity during deploys",
        exposure=load / (replicas_left * rate) if replicas_left else None,
        evidence=(
            Evidence("peak load", load, "/s"),
            Evidence("replicas at peak", count),
            Evidence("replicas during a deploy", replicas_left),
            Evidence("rate of one replica", rate, "/s"),
        ),
        formula="capacity = (replicas at peak - max_unavailable) x rate per replica",
        clears=clears,
        remedy=_advise_starting_first(is_recreated=field == "strategy"),
    )


def _advise_starting_first(*, is_recreated: bool) -> Remedy:
    """Return advice to deploy so that new instances start before old ones stop."""
    if is_recreated:
        rolling = quoted_edit("deploy: {strategy: rolling, max_unavailable: 0}")
        return "Start new instances before old ones stop (" + rolling + ")."
    unavailable = edit("deploy.max_unavailable", 0)
    extra = edit("deploy.max_surge", 1)
    return "Set `deploy.max_unavailable` to " + unavailable + " and `deploy.max_surge` to " + extra + " or more."


def _unavailable_in_deploy(service: Service, count: int) -> int:
    """Return how many of `count` instances are unavailable during a deploy."""
    deploy = given(service.spec.deploy)
    if deploy.strategy == "recreate":
        return count
    max_unavailable = ROLLING if deploy.max_unavailable is None else deploy.max_unavailable
    if deploy.strategy == "blue-green":
        return 0
    if isinstance(max_unavailable, int):
        return min(count, max_unavailable)
    share = float(max_unavailable)
    return min(count, math.floor(count * share + 1e-9))
