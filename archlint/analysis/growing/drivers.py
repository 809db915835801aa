"""Lists the loads that may drive the use of a resource, and the multiples at which replicas start."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.growing.growing_analyses import GrowingAnalyses
from archlint.analysis.limits.ceilings import Use, use_of
from archlint.analysis.limits.kept_data import Kept, kept_by
from archlint.analysis.load.instances import Scale, rate_of_one, scale
from archlint.analysis.load.topics.inflow import TopicInflow
from archlint.analysis.technology import receivers
from archlint.analysis.usage.resources import held_by_requests, share_used
from archlint.analysis.values import Known
from archlint.system.elements import Broker, Cache, Call, Component, Datastore, Element, Network, System, Topic, stated

APART = 1.002
"""Replicas that start within this factor of load of each other count as one step."""

Driver = Callable[[Analyses], float]


def drivers_of(element: Element) -> Iterator[Driver]:
    """Yield functions that each measure a load which may drive the element's use, the most probable first.

    These are a system's cost or a call's rate, then the component's utilisation, writes and reads, and last its
    handled, arriving and mean requests, and the bytes that topics get and keep. An unknown value counts as 0.
    """
    component = element.component
    if isinstance(element, System):
        yield lambda analyses: analyses.costs.of(element).least
    if isinstance(element, Call):
        yield lambda analyses: getattr(analyses.load.of_call_at_least(element), "value", 0.0)
    if component is None:
        return
    if isinstance(component, Datastore | Cache | Broker | Network):
        yield lambda analyses: share_used(component, analyses.load, analyses.latencies) or 0.0
    if isinstance(component, Datastore | Cache):
        yield lambda analyses: analyses.load.access_at_least(component, "writes")
        yield lambda analyses: analyses.load.access_at_least(component, "reads")
    parts = receivers(component)
    yield lambda analyses: sum(map(analyses.load.at_least, parts))
    yield lambda analyses: sum(analyses.load.solution.arriving[part].total.value for part in parts)
    yield lambda analyses: sum(getattr(analyses.load.mean_of(part), "value", 0.0) for part in parts)
    if isinstance(component, Broker | Topic):
        topics = [part for part in parts if isinstance(part, Topic)]
        yield lambda analyses: sum(TopicInflow(analyses.load, topic).bytes for topic in topics)
        yield lambda analyses: sum(_retained_bytes(topic, analyses) for topic in topics)


def _retained_bytes(topic: Topic, analyses: Analyses) -> float:
    subject = analyses.measures.subject(topic)
    kept = None if subject is None else kept_by(subject)
    return kept.bytes if isinstance(kept, Kept) else 0.0


def utilisations(component: Component, analyses: Analyses) -> dict[object, float]:
    """Return the used share of each of the component's pools, declared ceilings and documented limits."""
    held = held_by_requests(component, analyses.load, analyses.latencies)
    shares: dict[object, float] = {usage.element: usage.used for usage in held if usage.resource == "pool"}
    for position, ceiling in enumerate(stated(component.spec, "ceilings") or ()):
        use = use_of(component, ceiling, analyses)
        if isinstance(use, Use) and ceiling.max:
            shares[position] = use.at_most / ceiling.max
    comparison = analyses.measures.compare(component)
    for compared in (*comparison.compared, *comparison.mildest) if comparison else ():
        shares[compared.bound.limit.id, compared.measured.at, compared.measured.field] = compared.exposure
    return shares


def replica_steps(component: Component | None, growing: GrowingAnalyses) -> list[float]:
    """Return the load multiples at which autoscaling adds a replica, up to the highest multiple analysed.

    The multiple above which the request rate is fully known is a step too, because the replica count then is.
    """
    if component is None:
        return []
    size = scale(component)
    rate = rate_of_one(component)
    if not isinstance(size, Known) or not isinstance(rate, Known):
        return []
    target_rate = rate.value * (size.value.target or 0.0)
    requests = growing.at_peak.handled(component).part("total")
    steps = [requests.known_above]
    for count in scaling_counts(size.value) if target_rate else ():
        multiple = requests.line.passes(count * target_rate)
        if not multiple < growing.top:
            break
        steps.append(multiple)
    return sorted(multiple for multiple in steps if 0 < multiple < growing.top)


def scaling_counts(size: Scale) -> Iterator[int]:
    """Yield the replica counts from which autoscaling can add another."""
    count = size.least
    while count < size.most:
        yield count
        # Skip ahead geometrically, so that a large fleet has few steps.
        count = max(count + 1, int(count * APART))
