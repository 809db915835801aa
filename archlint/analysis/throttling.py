"""Gives a consumer's drain rate under both readings of a call that may be made once per batch."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.usage.drain import Drain, drain
from archlint.system.elements import Consume


def drain_of(consume: Consume, analyses: Analyses, *, at_peak: bool) -> Drain:
    """Return how fast the consumer's backlog drains.

    A call that may be made once per batch is assumed to be made per message, except in the best-case rate.
    """
    declared = drain(consume, analyses.capacity, analyses.latencies, at_peak=at_peak)
    if not any(map(analyses.load.traffic.may_be_for_batch, consume.consumer.calls)):
        return declared
    per_message = drain(consume, analyses.with_default_load.capacity, analyses.latencies, at_peak=at_peak)
    return replace(declared, rate=per_message.rate, limited_by=per_message.limited_by)
