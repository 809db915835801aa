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

    def under(reading: Analyses) -> Drain:
        return drain(consume, reading.load, analyses.latencies, partial(_ceilings, reading.measures), at_peak=at_peak)

    declared = under(analyses)
    if not any(map(analyses.load.traffic.may_be_for_batch, consume.consumer.calls)):
        return declared
    per_message = under(analyses.under(with_defaults(analyses.load)))
    return replace(declared, rate=per_message.rate, limited_by=per_message.limited_by)


def _ceilings(measures: Measures, component: Component, work: WorkPerMessage) -> Iterator[tuple[str, Limit]]:
    """Yield the catalogue rate limits and hot-shard limits that a consumer's work meets, by kind of access."""

    def limit(access: str, used: float, extra_requests: float = 0.0, *, is_firm: bool) -> tuple[str, Limit]:
        requests = measures.load.solution.handled[component].part(access).value
        per_message = work.amounts[component].part(access).value + extra_requests
        used_per_message = used * per_message / requests if requests and per_message else 0.0
        return access, Limit(used, used_per_message, is_firm)

    comparison = measures.compare_rates(component)
    if comparison is not None:
        for compared in comparison.compared:
            measure = compared.bound.limit.measure or ""
            if compared.is_enforced_rate and measure not in _NOT_OF_SENDERS:
                # A call with larger items than the others counts as more than one request.
                calls = (call for call in work.calls if call.target is component)
                extra_requests = sum(
                    work.calls[call] * (relative_units(compared.subject, measure, call) - 1) for call in calls
                )
                is_firm = compared.bound.is_firm and compared.measured.certain and not compared.measured.assumes
                yield limit(compared.access or "total", compared.exposure, extra_requests, is_firm=is_firm)
    if isinstance(component, Datastore) and is_partitioned(component):
        for lane in lanes_of(component, measures.load)[0]:
            shard = lane.busiest(hot_key(component, of_writes=lane.is_of_writes), partitions_of(component))
            yield limit(lane.access.replace("requests", "total"), shard.share * lane.load / lane.limit, is_firm=False)
