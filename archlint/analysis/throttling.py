"""Adds the rate limits of the catalogue and of hot shards to the limits that hold back a consumer."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from archlint.analysis.analyses import Analyses
from archlint.analysis.limits.comparison import Measures
from archlint.analysis.limits.measures.units import relative_units
from archlint.analysis.load.partitions.hot_keys import hot_key, is_partitioned, partitions_of
from archlint.analysis.load.partitions.lanes import lanes_of
from archlint.analysis.load.rates.known_load import with_defaults
from archlint.analysis.usage.drain import Drain, Limit, WorkPerMessage, drain
from archlint.records import replace
from archlint.system.elements import Component, Consume, Datastore

_NOT_OF_SENDERS = ("connection_rate", "delivery_rate", "partition_read_calls", "partition_read_throughput")
"""Rates whose limit doesn't slow down a caller or publisher."""


def drain_of(consume: Consume, analyses: Analyses, *, at_peak: bool) -> Drain:
    """Return how fast the consumer's backlog drains.

    A call that may be made once per batch is assumed to be made per message, except in the best-case rate.
    """

    def drain_in(scenario: Analyses) -> Drain:
        return drain(consume, scenario.load, analyses.latencies, partial(_ceilings, scenario.measures), at_peak=at_peak)

    declared = drain_in(analyses)
    if not any(map(analyses.load.traffic.may_be_for_batch, consume.consumer.calls)):
        return declared
    per_message = drain_in(analyses.under(with_defaults(analyses.load)))
    return replace(declared, rate=per_message.rate, limited_by=per_message.limited_by)


def _ceilings(measures: Measures, component: Component, work: WorkPerMessage) -> Iterator[tuple[str, Limit]]:
    """Yield the catalogue rate limits and hot-shard limits that a consumer's work meets, by kind of access."""
    yield from _catalogue_limits(measures, component, work)
    if not isinstance(component, Datastore) or not is_partitioned(component):
        return
    # A lane is a kind of load, such as reads or writes, that has a limit per shard.
    lanes, _ = lanes_of(component, measures.load)
    for lane in lanes:
        shard = lane.busiest(hot_key(component, of_writes=lane.is_of_writes), partitions_of(component))
        access = lane.access.replace("requests", "total")
        utilisation = shard.share * lane.load / lane.limit
        per_message = _utilisation_per_message(measures, component, work, access, utilisation)
        yield access, Limit(utilisation, per_message, is_firm=False)


def _catalogue_limits(measures: Measures, component: Component, work: WorkPerMessage) -> Iterator[tuple[str, Limit]]:
    """Yield each rate limit of the component's technology that throttles senders, with the access that it counts."""
    comparison = measures.compare_rates(component)
    if comparison is None:
        return
    for compared in comparison.compared:
        measure = compared.bound.limit.measure or ""
        if not compared.is_enforced_rate or measure in _NOT_OF_SENDERS:
            continue
        # A call with larger items than the others counts as more than one request.
        calls = (call for call in work.calls if call.target is component)
        extra_requests = sum(work.calls[call] * (relative_units(compared.subject, measure, call) - 1) for call in calls)
        is_firm = compared.bound.is_firm and compared.measured.certain and not compared.measured.assumes
        access = compared.access or "total"
        utilisation = compared.exposure
        per_message = _utilisation_per_message(measures, component, work, access, utilisation, extra_requests)
        yield access, Limit(utilisation, per_message, is_firm)


def _utilisation_per_message(
    measures: Measures,
    component: Component,
    work: WorkPerMessage,
    access: str,
    utilisation: float,
    extra_requests: float = 0.0,
) -> float:
    """Return the share of a limit that one message per second uses, given its `utilisation` by all requests."""
    request_rate = measures.load.solution.handled[component].part(access).value
    requests_per_message = work.amounts[component].part(access).value + extra_requests
    return utilisation * requests_per_message / request_rate if request_rate and requests_per_message else 0.0
