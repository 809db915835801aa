"""The conditions of rows that ask whether a declared load arrives, and whether a declared ceiling gets a load."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from math import inf

from archlint.analysis.load.instances import greatest
from archlint.analysis.load.rates.pace import is_started_by_requests
from archlint.analysis.memo import once
from archlint.analysis.no_effect.fact import FactWithoutEffect
from archlint.analysis.requests.units import units_of
from archlint.analysis.technology import known_technology, stays_open
from archlint.analysis.values import Unknown
from archlint.common.time_units import DAY
from archlint.system.elements import NONE, Broker, Call, Client, Component, Job, Network, Send, System, stated
from archlint.system.schedules import read_schedule

MIN_ARRIVING_SHARE = 0.8
"""A declared rate counts as arriving where at least this share of it does."""

_RATE_FIELDS = (
    "capacity.per_replica", "capacity.reads", "capacity.writes", "capacity.rate", "rate_limit", "rate_limit.rate",
)  # fmt: skip


def _is_unreached(fact: FactWithoutEffect) -> bool:
    """Return whether the component has no load, and no link or failure can bring it one."""
    component = fact.element.component
    # A draft sees only a part of the calls.
    if component is None or component.is_imported or stated(component.spec, "load") is not None:
        return False
    if not component.incoming and not isinstance(component, Network):
        return False  # nothing uses it at all, which has a finding of its own
    # Any other edge can bring a load: at a start, in a failover, or from what runs on it.
    if component.entered_by or any((edge.kind, edge.phase) != ("depends_on", "runtime") for edge in component.incoming):
        return False
    load = fact.analyses.load
    is_passed = any(component in flow.through for flow in component.system.flows.values())
    return not (is_passed or load.at_least(component) or load.traffic.links.into(component))


def _has_no_load(fact: FactWithoutEffect) -> bool:
    component = fact.element.component
    return component is not None and not fact.analyses.load.at_least(component)


def _targets_have_no_load(fact: FactWithoutEffect) -> bool:
    """Return whether some call target declares a capacity or rate limit, but no target has a known load."""
    calls = getattr(fact.element.component, "calls", ())
    targets = [target for call in calls if not stays_open(call) for target in call.targets]
    has_rate = any(_least_stated_rate(target) < inf for target in targets)
    return has_rate and not any(map(fact.analyses.load.at_least, targets))


def _does_not_arrive(fact: FactWithoutEffect, field: str) -> bool:
    """Return whether the declared rate doesn't reach a component named in `field`, and could overload it."""
    rate = stated(fact.element.spec, fact.field)
    return any(
        fact.analyses.load.at_least(component) < MIN_ARRIVING_SHARE * rate and _may_be_too_much(rate, component)
        for component in fact.named_by(field)
    )


def _does_not_pass(fact: FactWithoutEffect) -> bool:
    """Return whether clearly less than a network's declared peak reaches the components behind it.

    This only counts if one of them has a capacity limit, and not for a CDN, which answers requests itself.
    """
    network = fact.element
    assert isinstance(network, Network)
    behind = {flow.entry for flow in network.system.flows.values() if network in flow.through and flow.entry}
    behind.update(target for call in network.system.calls if network in call.through for target in call.targets)
    behind.update(network.backends)
    if network.spec.kind == "cdn" or not any(map(_has_ceiling, behind)):
        return False
    arriving = sum(map(fact.analyses.load.at_least, behind))
    return bool(arriving < MIN_ARRIVING_SHARE * (stated(network.spec, "load.peak") or 0.0))


def _may_be_too_much(rate: float, component: Component) -> bool:
    """Return whether the rate is above one that the component declares, or that its technology has as a limit."""
    technology = known_technology(component)
    limits = () if technology is None else technology.limits
    rates = [limit.amount for limit in limits if limit.bounds is not None and limit.bounds.dimension == "per_second"]
    return rate > min((_least_stated_rate(component), *rates))


def _least_stated_rate(component: Component) -> float:
    """Return the lowest rate that the component declares as a capacity or limit; infinity if it declares none."""
    rates = (stated(component.spec, field) for field in _RATE_FIELDS)
    return min((rate for rate in rates if isinstance(rate, float)), default=inf)


def _has_ceiling(component: Component) -> bool:
    """Return whether the component declares what it can handle, or its technology has limits."""
    if any(stated(component.spec, field) not in (None, NONE) for field in ("capacity", "rate_limit")):
        return True
    technology = known_technology(component)
    return technology is not None and technology.has_compared_limits


def _names_flow_elsewhere(fact: FactWithoutEffect) -> bool:
    """Return whether the value names a flow whose requests and messages never get to the sender."""
    send = fact.element
    assert isinstance(send, Send)
    flow = send.system.flows.get(str(fact.value))
    if flow is None or flow.entry is None or fact.value in send.owner.operations:
        return False
    # An imported flow may use calls that no file shows, and any flow may lead through another system.
    if flow.is_imported or _needs_other_systems(send.system):
        return False
    takes_over = any(send.owner in edge.fallbacks or edge.kind == "failover_to" for edge in send.owner.incoming)
    if takes_over or send.owner in flow.through:
        return False
    return not units_of(send.system).reaches(flow, send.owner)


@once
def _needs_other_systems(system: System) -> bool:
    """Return whether the system depends on a component of another system, or on one whose manifest isn't loaded."""
    targets = (target for edge in system.dependencies for target in edge.targets)
    return any(target.system is not system or target.spec is None for target in targets)


def _has_backend_without_load(fact: FactWithoutEffect) -> bool:
    """Return whether the fact names a network that has a backend with no known load."""
    network = fact.named
    return isinstance(network, Network) and not all(map(fact.analyses.load.at_least, network.backends))


def _sends_no_messages(fact: FactWithoutEffect) -> bool:
    """Return whether the call writes to a broker, and neither it nor its caller publishes to a topic there."""
    call = fact.element
    broker = fact.named
    if not isinstance(call, Call) or not isinstance(broker, Broker):
        return False
    # Without topics, a call may only say that the broker is needed.
    if not broker.topics:
        sends_data = call.writes or call.spec.payload
        if not sends_data or not _has_ceiling(broker):
            return False
    if call.publishes or call.reads or call.trigger in ("startup", "control"):
        return False
    # A call that isn't declared as a write may stand for the caller's consuming.
    consumes = () if call.writes else call.caller.consumes
    topic_uses = (*call.caller.publishes, *consumes)
    return not any(use.topic is not None and use.topic.broker is broker for use in topic_uses)


def _leads_to_own_pace(fact: FactWithoutEffect) -> bool:
    """Return whether the flow or call targets a job or client whose work isn't driven by requests."""
    element = fact.element
    target = element.target if isinstance(element, Call) else element.component
    if not isinstance(target, Job | Client):
        return False
    has_own_rates = bool(target.calls) and all(call.is_periodic for call in target.calls) and not target.publishes
    return has_own_rates or not is_started_by_requests(target)


def _has_other_pace(fact: FactWithoutEffect) -> bool:
    """Return whether a call's `every` implies a clearly higher rate than its `rate`."""
    call = fact.element
    assert isinstance(call, Call)
    max_instances = greatest(call.caller)
    if call.spec.rate is None or not call.spec.every or isinstance(max_instances, Unknown):
        return False
    timer_rate_with_tolerance = MIN_ARRIVING_SHARE * max_instances.value / call.spec.every
    return bool(timer_rate_with_tolerance > call.spec.rate)


def _has_other_schedule(fact: FactWithoutEffect) -> bool:
    """Return whether the job's schedule (`at`) starts it clearly more often than its interval (`every`)."""
    job = fact.element
    assert isinstance(job, Job)
    schedule = read_schedule(str(job.spec.at))
    # A time of day next to a longer interval says when in that interval it starts.
    if schedule is None or job.spec.every is None or schedule.shortest >= DAY:
        return False
    interval_with_tolerance = MIN_ARRIVING_SHARE * job.spec.every
    return bool(schedule.usual < interval_with_tolerance)


CONDITIONS: Mapping[str, Callable[..., bool]] = {
    "unreached": _is_unreached,
    "no-load": _has_no_load,
    "no-load-at-targets": _targets_have_no_load,
    "does-not-arrive-at": _does_not_arrive,
    "does-not-pass": _does_not_pass,
    "flow-elsewhere": _names_flow_elsewhere,
    "backend-without-load": _has_backend_without_load,
    "no-messages": _sends_no_messages,
    "own-pace": _leads_to_own_pace,
    "other-pace": _has_other_pace,
    "other-schedule": _has_other_schedule,
}
