"""Detects partitions, keys and queues that get a higher rate than was measured, or than their provider allows."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.limits.comparison import Breach, Comparison
from archlint.analysis.limits.figures import Term
from archlint.analysis.limits.key_ceilings import DocumentedLane, documented_lanes
from archlint.analysis.limits.partitioned_logs import keeps_partitions
from archlint.analysis.load.partitions.hot_keys import is_split_somehow, lacks_name_of_key, partitions_of
from archlint.analysis.load.partitions.lanes import Lane, stated_throughput
from archlint.analysis.load.topics.inflow import TopicInflow
from archlint.analysis.requests.links import is_dead_letter
from archlint.checks.limits.partitions.overloads import NEAR, ExceededLimit, TooFewPartitions, exceeded_limit
from archlint.plugin import Component, NotApplicable, Topic, Unknown, given

OF_ONE_KEY = frozenset(
    {
        "hottest_key_rate", "hottest_key_read_rate", "hottest_key_read_units", "hottest_key_request_units",
        "hottest_key_write_rate", "hottest_key_write_units", "key_call_rate", "key_message_rate",
        "key_write_throughput", "key_read_rate", "key_write_rate",
    }
)  # fmt: skip
THROUGHPUT = "partition_write_throughput"
READS = "partition_read_throughput"
OF_ONE_PARTITION = frozenset({"partition_message_rate", READS, THROUGHPUT})
OF_ONE_QUEUE = frozenset({"broker_operation_rate", "topic_call_rate", "topic_message_rate", "topic_write_throughput"})
OF_CALLS = frozenset({"key_call_rate", "topic_call_rate"})
BOUGHT = frozenset({"throughput_unit_egress", "throughput_unit_events", "throughput_unit_ingress"})
"""Limits of a whole broker that grow with the units that are bought for it."""

STATED = "brokers.*.capacity.partition_throughput"

_OF_KEY_OR_PARTITION = OF_ONE_KEY | OF_ONE_PARTITION
_MEASURES = _OF_KEY_OR_PARTITION | OF_ONE_QUEUE


def too_few_partitions(topic: Topic, analyses: Analyses) -> TooFewPartitions | None:
    """Return the overload if an even share of the bytes is too much for a partition, at peak or in a surge."""
    if not topic.publishers and is_dead_letter(topic):
        raise NotApplicable
    inflow = TopicInflow(analyses.load, topic)
    partitions = partitions_of(topic)
    if not partitions:
        raise Unknown("partitions", *inflow.lacks_bytes)
    if inflow.lacks_bytes and not inflow.bytes:
        raise Unknown(*inflow.lacks_bytes)
    lane = _throughput_lane(topic, analyses)
    at_peak = TooFewPartitions(
        component=topic,
        demand=lane.load / partitions,
        limit=lane.limit,
        is_firm=not isinstance(lane, DocumentedLane) or lane.bound.is_firm,
        is_certain=inflow.certain,
        lane=lane,
        partitions=partitions,
        missing=inflow.lacks_bytes,
    )
    if not at_peak.fits:
        return at_peak
    rise = analyses.surges.highest(topic)
    in_rise = replace(at_peak, demand=at_peak.demand * rise.factor, lane=lane.in_surge(*rise), rise=rise)
    if not in_rise.fits:
        return in_rise
    if not isinstance(lane, DocumentedLane) and exceeds(at_peak.exposure, NEAR):  # LIM003 has the documented ones
        return at_peak
    if inflow.lacks_bytes:
        raise Unknown(*inflow.lacks_bytes)
    return None


def _throughput_lane(topic: Topic, analyses: Analyses) -> Lane:
    """Return the lane with a partition's throughput limit: the measured limit, or else that of the catalogue."""
    documented = (lane for lane in documented_lanes(topic, analyses.measures) if lane.measure == THROUGHPUT)
    lane = stated_throughput(topic, analyses.load) or next(documented, None)
    if lane is None:
        raise Unknown(STATED)
    return lane


def exceeded_rates(component: Component, analyses: Analyses) -> Iterator[ExceededLimit]:
    """Yield the rate limits that the peak or a surge exceeds: one for each cause, separately for reads and writes."""
    comparison = analyses.measures.compare_rates(component)
    if comparison is None:
        raise NotApplicable
    if keeps_partitions(component):
        yield from _exceeded_rates_of_log(component, comparison, analyses)
        return

    compared = [breach for breach in comparison.compared if _is_rate_of_a_part(breach)]
    # If the tier is not set, use the most generous limit, and ask for the tier where it would decide.
    compared += filter(_is_of_key_or_partition, comparison.mildest)
    missing = {field for measure, fields in comparison.missing.items() if measure in _MEASURES for field in fields}
    if comparison.in_some_tier:
        undecided = comparison.beyond_some_plan_in_surge(analyses.surges.highest(component).factor)
        missing.update(breach.subject.technology.plans.field for breach in undecided)
    if not (compared or missing or any(map(_is_of_key_or_partition, comparison.in_some_tier))):
        raise NotApplicable
    if lacks_name_of_key(component):
        missing.add("partition_key.name")

    exceeded = [breach for breach in comparison.breaches if breach.level != "near" and _is_rate_of_a_part(breach)]
    at_peak = _by_cause_and_access(exceeded)
    may_be_split = is_split_somehow(component)
    for (cause, _), breaches in at_peak.items():
        # The fix has to make room for both reads and writes.
        same_cause = [breach for breach in exceeded if _cause_key(breach) == cause]
        overloads = (exceeded_limit(breach, *same_cause, may_be_split=may_be_split) for breach in breaches)
        yield max(overloads, key=_severity_key)

    # What holds at peak may still be exceeded in a surge.
    for cause_and_access, breaches in _by_cause_and_access(compared).items():
        if cause_and_access not in at_peak:
            yield from _limits_exceeded_in_surge(component, breaches, analyses)
    if missing:
        raise Unknown(*sorted(missing))


def _exceeded_rates_of_log(log: Component, comparison: Comparison, analyses: Analyses) -> Iterator[ExceededLimit]:
    """Yield the limit of a log's hottest key or reads that a surge exceeds.

    LIM106 covers the other limits in a surge. At peak, LIM001 and LIM004 report these.
    """
    compared = [
        breach
        for breach in comparison.compared
        if breach.bound.limit.measure in OF_ONE_PARTITION
        and (breach.measured.field == "partition_key" or breach.bound.limit.measure == READS)
    ]
    if not compared:
        raise NotApplicable
    yield from _limits_exceeded_in_surge(log, compared, analyses)


def _is_of_key_or_partition(breach: Breach) -> bool:
    return breach.bound.limit.measure in _OF_KEY_OR_PARTITION


def _is_rate_of_a_part(breach: Breach) -> bool:
    """Return whether the limit is a rate of one key, partition or queue, or of the units bought for a broker."""
    return breach.bound.limit.measure in _MEASURES or breach.bound.limit.id in BOUGHT


def _by_cause_and_access(breaches: list[Breach]) -> dict[tuple[str, bool], list[Breach]]:
    """Return the breaches by their cause, and by whether they limit reads."""
    groups: dict[tuple[str, bool], list[Breach]] = {}
    for breach in breaches:
        groups.setdefault((_cause_key(breach), breach.access == "reads"), []).append(breach)
    return groups


def _cause_key(breach: Breach) -> str:
    """Return a name that all breaches with the same remedy share.

    The bytes and records of a shard share a name, and so do the calls and messages of a queue.
    """
    limit = breach.bound.limit
    if limit.id in BOUGHT:
        return "units"
    return "queue" if limit.measure in OF_ONE_QUEUE else str(breach.measured.field)


def tightest_in_surge(overload: ExceededLimit, analyses: Analyses) -> Breach:
    """Return the limit with the overload's cause that the highest surge exceeds most.

    Its `sole` is false if the surge also exceeds a limit other than the reported one.
    """
    factor = analyses.surges.highest(overload.component).factor
    comparison = given(analyses.measures.compare_rates(overload.component))
    reported = overload.breach
    also_exceeded = []
    for breach in filter(_is_rate_of_a_part, (*comparison.compared, *comparison.mildest)):
        if _cause_key(breach) != _cause_key(reported) or breach.bound.limit.id == reported.bound.limit.id:
            continue
        in_surge = breach._replace(measured=breach.measured.scaled(factor))
        if exceeds(in_surge.exposure, 1):
            also_exceeded.append(in_surge)

    already_includes_surge = bool(overload.rise)
    if not already_includes_surge:
        reported = reported._replace(measured=reported.measured.scaled(factor))
    tightest = max([reported, *also_exceeded], key=lambda breach: breach.exposure)
    return tightest._replace(sole=reported.sole and not also_exceeded)


def _severity_key(overload: ExceededLimit) -> tuple[bool, bool, float]:
    """Return a sort key that is largest for the overload that should be reported."""
    # Prefer a message limit to a call limit, because batching only helps with the latter.
    return overload.is_proven, overload.breach.bound.limit.measure not in OF_CALLS, overload.exposure


def _limits_exceeded_in_surge(
    component: Component, compared: list[Breach], analyses: Analyses
) -> Iterator[ExceededLimit]:
    """Yield the limit that holds at peak, but that a surge or burst exceeds the most."""
    rise = analyses.surges.highest(component)
    worst = max(compared, key=lambda breach: breach.exposure, default=None)
    if worst is None or exceeds(worst.exposure, 1) or not exceeds(worst.exposure * rise.factor, 1):
        return
    peak = worst.measured
    surged = peak.scaled(rise.factor)._replace(
        terms=(*peak.terms, Term(rise.name, rise.factor)),
        formula=peak.formula and f"{peak.formula} x {rise.name}",
    )
    # The limit is only near at peak, but the surge exceeds it.
    if worst.level == "near":
        worst = worst._replace(level="hard" if worst.bound.limit.kind == "hard" else "quota")
    overload = exceeded_limit(worst._replace(measured=surged), may_be_split=is_split_somehow(component))
    yield replace(overload, rise=rise)
