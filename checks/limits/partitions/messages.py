"""Writes the finding about a full partition: one for each cause."""

from __future__ import annotations

import math
from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_least
from archlint.analysis.limits.key_ceilings import DocumentedLane
from archlint.analysis.load.partition_keys import HotKey, key_of
from archlint.analysis.load.partitions.busiest_units import fewest_units
from archlint.analysis.load.partitions.hot_keys import (
    assumed_shards,
    hot_key,
    partitions_of,
    shortfall_of_cache,
    shortfalls_of_key,
)
from archlint.analysis.load.partitions.key_data import largest_shard
from archlint.analysis.load.partitions.lanes import Lane
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.protections.model import Shortfall
from archlint.checks.findings.access_traits import access_traits
from archlint.checks.findings.nominal_exposure import nominal_evidence
from archlint.checks.fixes.split_keys import asking_for_split, with_shortfalls
from archlint.checks.limits.limit_findings import bare_value, breach_clears, figure_of, plain_finding_of, source_of
from archlint.checks.limits.partitions import fixes
from archlint.checks.limits.partitions.clearing_shares import cooler_key_clears
from archlint.checks.limits.partitions.keys import FEW
from archlint.checks.limits.partitions.overloads import (
    NEAR,
    ExceededLimit,
    HotPartition,
    HotRow,
    LargePartitions,
    Overload,
    PinnedQueue,
    SkewedKey,
    StickyPartition,
    TooFewPartitions,
    TooFewValues,
    TooLittleHeap,
)
from archlint.checks.limits.partitions.rates import (
    BOUGHT,
    OF_CALLS,
    OF_ONE_KEY,
    OF_ONE_QUEUE,
    THROUGHPUT,
    tightest_in_surge,
)
from archlint.checks.limits.sentences import rate_with_noun
from archlint.common.phrases import upper_first
from archlint.plugin import (
    WARNING,
    Citation,
    Clear,
    Component,
    Element,
    Evidence,
    Finding,
    Severity,
    Topic,
    either,
    given,
    show,
    stated,
)
lazy from archlint.checks.limits.partitions.pinned_queue_findings import pinned_queue_finding

_WHY_HOT = {"grows": "All new writes go to the latest key value", "cardinality": "The key has only one value"}
_ADVICE_ON_PARTITIONS = tuple(
    f"{slug}/{limit}" for slug in ("cassandra", "scylladb") for limit in ("partition_size", "values_per_partition")
)


def finding_of(overload: Overload, severity: Severity, analyses: Analyses) -> Finding:
    finding = _finding_by_cause(overload, severity, analyses)
    traits = access_traits(lane.access for lane in _full_lanes_of_store(overload))
    finding = replace(finding, severity=severity, traits=finding.traits + traits, affects=_affected_by(overload))
    finding = with_shortfalls(finding, _shortfalls(overload, analyses))
    return asking_for_split(finding) if overload.may_be_split else finding


def _affected_by(overload: Overload) -> tuple[Element, ...] | None:
    """Return the consumers if only they fall behind, nothing if the peak may fit, and otherwise None."""
    if overload.rise is not None or isinstance(overload, SkewedKey | TooFewValues):
        return ()
    if isinstance(overload, StickyPartition) and isinstance(overload.component, Topic):
        return tuple(overload.component.consumers)
    if isinstance(overload, HotPartition | TooFewPartitions):
        consumes = [lane.consume for lane in (overload.lane, *overload.full_lanes)]
        return tuple(filter(None, consumes)) if all(consumes) else None
    return None


def _full_lanes_of_store(overload: Overload) -> tuple[Lane, ...]:
    """Return each kind of load, such as reads or writes, that overloads a datastore's partition. Topics have none."""
    if isinstance(overload.component, Topic) or not isinstance(overload, HotPartition | HotRow | TooFewPartitions):
        return ()
    return overload.lane, *overload.full_lanes


def _shortfalls(overload: Overload, analyses: Analyses) -> Iterator[Shortfall | None]:
    """Yield the reasons why the overloaded partition's declared protections aren't enough."""
    component = overload.component
    match overload:
        case HotPartition(lane=lane):
            yield from shortfalls_of_key(component, overload.key)
            yield lane.shortfall
            yield overload.few_consumers
            yield shortfall_of_cache(component, analyses.load, of_reads=lane.access != "writes")
        case SkewedKey() | HotRow():
            yield from shortfalls_of_key(component, overload.key)
        case TooFewValues() | PinnedQueue():
            yield from shortfalls_of_key(component, hot_key(component, of_writes=False))
        case ExceededLimit(breach=breach) if (breach.measured.field or "").startswith(("partition_key", "indexes")):
            measure = breach.bound.limit.measure or ""
            yield from shortfalls_of_key(component, hot_key(component, of_writes="read" not in measure))
            if "read" in measure or "write" in measure:
                yield shortfall_of_cache(component, analyses.load, of_reads="read" in measure)


def _finding_by_cause(overload: Overload, severity: Severity, analyses: Analyses) -> Finding:
    match overload:
        case HotPartition():
            return _move_to_key_field(_hot_partition_finding(overload, severity, analyses), overload.key)
        case HotRow():
            return _move_to_key_field(_hot_row_finding(overload, analyses.load), overload.key)
        case StickyPartition():
            return _sticky_partition_finding(overload)
        case PinnedQueue(component=Topic() as topic):
            return pinned_queue_finding(overload, topic, analyses)
        case SkewedKey():
            return _move_to_key_field(_skewed_key_finding(overload, severity, analyses), overload.key)
        case TooFewValues():
            return _too_few_values_finding(overload, analyses.load)
        case TooFewPartitions(component=Topic()):
            return _too_few_partitions_finding(overload, analyses)
        case TooFewPartitions():
            return _flooded_shards_finding(overload)
        case ExceededLimit():
            return _exceeded_limit_finding(overload, analyses)
        case LargePartitions(what="records"):
            return _too_many_records_finding(overload, severity, analyses.load)
        case LargePartitions(what="documents"):
            return _too_many_documents_finding(overload, severity)
        case LargePartitions() if overload.shard is not None:
            return _largest_shard_finding(overload)
        case LargePartitions():
            return _large_shards_finding(overload, severity, analyses.load)
        case TooLittleHeap():
            return _too_little_heap_finding(overload)
    raise TypeError(f"{type(overload).__name__} has no message")


def _move_to_key_field(finding: Finding, key: HotKey) -> Finding:
    """Point the finding at the field that implies the hot key's share, and add that reason to the message."""
    if key.place == finding.field:
        return finding
    sentences = [finding.message]
    if key.is_least:
        sentences.append("The key has so few values that one must get at least this share")
    elif key.stated_by in _WHY_HOT:
        sentences.append(_WHY_HOT[key.stated_by])
    if key.field != "partition_key":
        sentences.append("This key belongs to a secondary index")
    return replace(finding, field=key.place, message=". ".join(sentences))


def _describe_hot_key(component: Component, key: HotKey) -> str:
    """Return what receives the load: the hottest key, or the last range of an ever-increasing key."""
    stated_key = key_of(component, key.field)
    is_range = key.stated_by == "grows" and stated_key.is_in_order and stated_key.grows == "each-write"
    return f"The {'last key range' if is_range else 'hottest key'} in '{component.label}'"


def _describe_load(lane: Lane, load: float) -> str:
    """Return the load with what it counts and when it occurs, such as "2k writes/s during a surge"."""
    rate = show(load, lane.unit)
    if lane.unit == "/s":
        rate = rate_with_noun(rate, lane.access)
    return f"{rate} during a {lane.surge}" if lane.surge else rate


def _hot_key_summary(name: str, share: str) -> str:
    return f"hot key in '{name}' gets {share} of the load"


def _key_assumption(key: HotKey) -> tuple[str, ...]:
    return (key.assumes,) if key.assumes else ()


def _limit_citation(lane: Lane) -> Citation | None:
    return source_of(lane.bound) if isinstance(lane, DocumentedLane) else None


def _is_recommended(lane: Lane) -> bool:
    return isinstance(lane, DocumentedLane) and lane.bound.limit.kind == "recommended"


def _hot_partition_finding(overload: HotPartition, severity: Severity, analyses: Analyses) -> Finding:
    name = overload.component.label
    lane = overload.lane
    share = overload.key.share
    return Finding(
        at=overload.component,
        field="partition_key.hottest",
        summary=_hot_key_summary(name, show(share, "fraction")),
        message=(
            f"{_describe_hot_key(overload.component, overload.key)} receives {_describe_load(lane, share * lane.load)} "
            f"({show(share, 'fraction')} of {show(lane.load, lane.unit)})"
            f"{_compare_with_partition_limit(overload)}{_describe_fullest(overload)}"
        ),
        exposure=(overload.fullest or overload).exposure,
        evidence=(
            Evidence("share of the hottest key", share, "fraction"),
            *_evidence_of_lane(overload),
            *_nominal_evidence(overload.fullest or overload),
        ),
        formula=_load_formula(overload.fullest or overload),
        clears=cooler_key_clears(overload, severity, analyses),
        assumes=lane.assumes,
        also_assumes=_key_assumption(overload.key),
        source=_limit_citation(lane),
        remedy=fixes.for_hot_partition(overload, analyses),
        concerns=() if lane.consume is None else (overload.component, lane.consume),
    )


def _nominal_evidence(unit: HotPartition) -> tuple[Evidence, ...]:
    """Return evidence of the exposure if partitions were divided evenly, where consumers read several each."""
    if not unit.few_consumers:
        return ()
    return nominal_evidence(unit.lane.of_partition(unit.key.share, unit.partitions) / unit.limit, unit.exposure)


def _hot_row_finding(overload: HotRow, load: Load) -> Finding:
    name = overload.component.label
    lane = overload.lane
    share = overload.key.share
    return Finding(
        at=overload.component,
        field="partition_key.hottest",
        summary=f"a hot row in '{name}' gets {_describe_load(lane, overload.demand)}",
        message=(
            f"The hottest row in '{name}' receives {_describe_load(lane, overload.demand)} "
            f"({show(share, 'fraction')} of {show(lane.load, '/s')}), but can only handle {show(lane.limit, '/s')}. "
            "Each write holds the row lock until it commits, so the others have to wait"
        ),
        exposure=None if overload.may_have_many_rows else overload.exposure,
        evidence=(
            Evidence("share of the hottest key", share, "fraction"),
            Evidence("writes to the row", overload.demand, "/s"),
            Evidence("limit of a row", lane.limit, "/s"),
        ),
        formula="writes x hottest key share, compared with 1 / lock hold time",
        assumes=lane.assumes,
        remedy=fixes.for_hot_row(overload, load),
        key="row",
    )


def _sticky_partition_finding(overload: StickyPartition) -> Finding:
    run = overload.run
    name = overload.component.label
    wait = show(overload.demand, "s")
    producer = run.publish.publisher.label
    return Finding(
        at=overload.component,
        field="key",
        summary=f"messages in '{name}' wait {wait} on one partition",
        message=(
            f"'{producer}' publishes without a key, so {show(run.messages, 'messages')} in a row go to the same "
            f"partition of '{name}'. One '{run.consume.consumer.label}' consumer gets them all while others are idle, "
            f"so the last message waits {wait}"
        ),
        exposure=overload.exposure,
        evidence=(
            Evidence("messages in a row", run.messages),
            Evidence("wait of the last", overload.demand, "s"),
            Evidence("longest wait", overload.limit, "s"),
        ),
        formula="batch.size / size x (1 / consumer rate - 1 / rate)",
        assumes=f"'{producer}' uses the Java producer's default partitioner",
        remedy=fixes.for_sticky_partition(overload),
        key="sticky",
    )


def _compare_with_partition_limit(overload: HotPartition) -> str:
    """Return the text, with its leading punctuation, that compares the hot key's load with its partition's limit."""
    limit = show(overload.limit, overload.lane.unit)
    consumer = overload.lane.consumer
    if not overload.with_other_keys:
        return f", but {_describe_serving_part(overload, limit)}"
    demand = show(overload.demand, overload.lane.unit)
    if overload.few_consumers:
        return f". Including other keys, one '{consumer}' consumer receives {demand} and can handle {limit}"
    capacity = f"the {limit} that one '{consumer}' consumer can handle" if consumer else f"its {limit} capacity"
    comparison = f"over {NEAR:.0%} of" if overload.fits else "more than"
    return f". Including other keys, its partition receives {demand}, which is {comparison} {capacity}"


def _describe_fullest(overload: HotPartition) -> str:
    """Return the sentence, with its leading punctuation, on the load behind the exposure; "" if it is already given."""
    fullest = overload.fullest
    if fullest is None:
        return ""
    lane = fullest.lane
    unit = f"one '{lane.consumer}' consumer" if lane.consumer else "its partition"
    if fullest.with_other_keys and not overload.with_other_keys:
        unit = f"including other keys, {unit}"
    usage = f"{fullest.exposure:.0%} of {show(fullest.limit, lane.unit)}"
    return f". {upper_first(unit)} receives {_describe_load(lane, fullest.demand)} ({usage})"


def _load_formula(overload: HotPartition) -> str:
    if not overload.with_other_keys:
        return "key load = load x hottest key share"
    if overload.few_consumers:
        return "consumer load = load x (hottest key share + remaining share x busiest consumer's share of partitions)"
    return "partition load = load x (hottest key share + remaining share / partitions)"


def _describe_serving_part(overload: HotPartition, limit: str) -> str:
    """Return what serves the key and its limit, such as "one node can only handle 1k/s"."""
    if overload.lane.consumer and overload.lane.is_of_key:
        return f"'{overload.lane.consumer}' can only handle {limit} per key"
    if overload.lane.consumer:
        return f"the one '{overload.lane.consumer}' consumer that reads this key can only handle {limit}"
    if overload.partitions > 1:
        return f"each of the {show(overload.partitions, 'partitions')} can only handle {limit}"
    return f"one {'partition' if isinstance(overload.component, Topic) else 'node'} can only handle {limit}"


def _evidence_of_lane(overload: HotPartition | TooFewPartitions) -> tuple[Evidence, ...]:
    lane = overload.lane
    name = f"{lane.access} in a {lane.surge}" if lane.surge else lane.access
    return (
        Evidence(name, lane.load, lane.unit),
        *_evidence_of_partitions(overload),
        Evidence("limit of a partition", lane.limit, lane.unit),
    )


def _evidence_of_partitions(overload: HotPartition | TooFewPartitions) -> tuple[Evidence, ...]:
    """Return the number of partitions, and of consumers if fewer of them share the load."""
    if isinstance(overload, HotPartition) and overload.few_consumers:
        partitions = partitions_of(overload.component) or overload.partitions
        return Evidence("partitions", partitions), Evidence("consumers", overload.partitions)
    return (Evidence("partitions", overload.partitions),)


def _skewed_key_finding(overload: SkewedKey, severity: Severity, analyses: Analyses) -> Finding:
    name = overload.component.label
    share = show(overload.demand, "fraction")
    fair = 1 / overload.count
    effect = "so one partition becomes the bottleneck"
    if overload.count >= FEW:
        parts = show(overload.count, overload.parts)
        effect = f"more than twice an even share across {parts} ({show(fair, 'fraction')} each)"
    return Finding(
        at=overload.component,
        field="partition_key.hottest",
        summary=_hot_key_summary(name, share),
        message=f"{_describe_hot_key(overload.component, overload.key)} receives {share} of the load, {effect}",
        exposure=overload.exposure,
        evidence=(
            Evidence("share of the hottest key", overload.demand, "fraction"),
            Evidence(overload.parts, overload.count),
            Evidence("fair share", fair, "fraction"),
        ),
        formula="exposure = hottest key share x partitions / 2" if overload.count >= FEW else "",
        clears=cooler_key_clears(overload, severity, analyses),
        assumes=assumed_shards(overload.component),
        also_assumes=_key_assumption(overload.key),
        remedy=fixes.for_skewed_key(overload, analyses.load),
        harm=2,
    )


def _too_few_values_finding(overload: TooFewValues, load: Load) -> Finding:
    component = overload.component
    field = "partitions" if isinstance(component, Topic) else "shards"
    parts = field if stated(component.spec, field) else "node groups"
    values = fixes.values_needed(overload)
    clears = (Clear("partition_key.cardinality", values, str(values), WARNING),)
    return Finding(
        at=component,
        field="partition_key.cardinality",
        summary=(
            f"'{component.label}' has only {show(overload.limit, 'key values')} for {show(overload.partitions, field)}"
        ),
        message=(
            f"The partition key of '{component.label}' has only {show(overload.limit, 'values')} for "
            f"{show(overload.partitions, parts)}. An even distribution needs at least {show(overload.demand, 'values')}"
        ),
        exposure=overload.exposure if overload.limit else None,
        evidence=(
            Evidence("values of the key", overload.limit),
            Evidence("partitions", overload.partitions),
            Evidence("values that fill them evenly", overload.demand),
        ),
        formula="4 P ln P",
        clears=() if overload.has_known_limit else clears,
        remedy=fixes.for_too_few_values(overload, load),
    )


def _too_few_partitions_finding(overload: TooFewPartitions, analyses: Analyses) -> Finding:
    topic = overload.component
    demand = show(overload.demand, "B/s")
    limit = show(overload.limit, "B/s")
    when = f"during a {overload.rise.name}" if overload.rise else "at peak"
    capacity = f"the recommended maximum of {limit}" if _is_recommended(overload.lane) else f"its {limit} capacity"
    comparison = f"over {NEAR:.0%} of" if overload.fits else "more than"
    return Finding(
        at=topic,
        field="partitions",
        message=(
            f"Each partition of '{topic.label}' receives {_bound_in_words(overload)}{demand} {when}, "
            f"which is {comparison} {capacity}. The topic has {show(overload.partitions, 'partitions')}"
        ),
        source=_limit_citation(overload.lane),
        also_assumes=_even_keys_assumption(overload),
        summary=f"'{topic.label}' gets {demand} per partition (limit {limit})",
        exposure=overload.exposure,
        evidence=(
            Evidence("bytes in", overload.lane.load, "B/s"),
            Evidence("partitions", overload.partitions),
            Evidence("bytes into one", overload.demand, "B/s"),
            Evidence("limit of one", overload.limit, "B/s"),
        ),
        formula="sum of rate x size / partitions",
        clears=_clears_of_partitions(overload, analyses),
        remedy=fixes.for_too_few_partitions(overload, analyses),
        explains=analyses.measures.limit_names(topic, THROUGHPUT) or (THROUGHPUT,),
    )


def _clears_of_partitions(overload: TooFewPartitions, analyses: Analyses) -> tuple[Clear, ...]:
    if overload.missing or not overload.lane.limit:
        return ()
    lane = overload.lane
    surged = lane if lane.surge else lane.in_surge(*analyses.surges.highest(overload.component))
    needed = surged.load / lane.limit
    # The fix leaves headroom. Under a documented limit, this finding already ends where the load fits.
    if not isinstance(lane, DocumentedLane):
        needed = max(needed, fixes.partitions_needed(lane).value)
    fewest = at_least(needed)
    return (Clear("partitions", fewest.value, fewest.text, WARNING),)


def _even_keys_assumption(overload: Overload) -> tuple[str, ...]:
    """Return the assumption behind an even load, unless the manifest declares how the keys spread."""
    key = hot_key(overload.component)
    return ("keys are evenly distributed",) if key is None or key.is_least else ()


def _bound_in_words(overload: TooFewPartitions) -> str:
    """Return "at least " if the load may be higher, "up to " if it may be lower, or else ""."""
    if overload.missing:
        return "at least "
    return "" if overload.is_certain else "up to "


def _flooded_shards_finding(overload: TooFewPartitions) -> Finding:
    name = overload.component.label
    lane = overload.lane
    return Finding(
        at=overload.component,
        field=lane.field,
        summary=f"a burst overloads the shards of '{name}'",
        message=(
            f"'{name}' receives {_describe_load(lane, lane.load)}. Even without a hot key, each of its "
            f"{show(overload.partitions, 'shards')} gets {show(overload.demand, lane.unit)} but can only handle "
            f"{show(overload.limit, lane.unit)}"
        ),
        exposure=overload.exposure,
        evidence=_evidence_of_lane(overload),
        formula="partition load >= load / partitions",
        remedy=fixes.for_flooded_shards(overload),
    )


def _exceeded_limit_finding(overload: ExceededLimit, analyses: Analyses) -> Finding:
    """Return the finding about an exceeded documented limit, with a summary and remedy that fit a partition."""
    breach = overload.breach
    name = overload.component.label
    finding = plain_finding_of(breach, analyses.today, overload.same_cause)
    finding = replace(
        finding, explains=tuple(related_breach.bound.limit.name for related_breach in overload.same_cause)
    )
    match breach.bound.limit.measure:
        case "shards_per_node":
            summary = f"'{name}' has too many shards ({show(overload.demand)} per node)"
            return replace(finding, summary=summary, remedy=fixes.for_too_many_shards(overload), key="count")
        case "partition_size" | "records_per_partition":
            limit = bare_value(breach, overload.limit)
            summary = f"'{name}' has partitions of {figure_of(breach, overload.demand)} (limit {limit})"
            return replace(finding, summary=summary, remedy=fixes.for_large_partitions(overload, analyses.load), key="")
    return _adapt_for_exceeded_rate(finding, overload, analyses)


def _adapt_for_exceeded_rate(finding: Finding, overload: ExceededLimit, analyses: Analyses) -> Finding:
    """Return the finding with the message, remedy and assumptions for an exceeded rate of a key, partition or queue."""
    breach = overload.breach
    used = bare_value(breach, overload.demand)
    limit = bare_value(breach, breach.bound.amount)
    part = _describe_full_part(overload)
    summary = f"{part} exceeds its rate limit ({used} > {limit})"
    message = finding.message
    remedy = fixes.for_exceeded_rate(overload, analyses)
    if rise := overload.rise:
        message = f"During a {rise.name} to {show(rise.factor)}x the load, {message[:1].lower()}{message[1:]}"
        summary = f"{part} exceeds its {limit} rate limit in a {rise.name}"
    assumed = _even_keys_assumption(overload) if breach.measured.field == "partitions" else ()
    if breach.bound.limit.measure in OF_CALLS and not overload.is_certain:
        assumed += ("one message per call, because `batch` is not set",)
    concerns = tuple(dict.fromkeys(related_breach.measured.at for related_breach in overload.same_cause))
    finding = replace(finding, clears=tuple(breach_clears(tightest_in_surge(overload, analyses))))
    return replace(finding, message=message, summary=summary, remedy=remedy, also_assumes=assumed, concerns=concerns)


def _describe_full_part(overload: ExceededLimit) -> str:
    """Return the part that is over its limit, such as "a key in 'orders'" or "a partition of 'orders'"."""
    name = overload.component.label
    limit = overload.breach.bound.limit
    is_of_throughput_units = limit.id in BOUGHT
    if limit.measure in OF_ONE_QUEUE or is_of_throughput_units:
        return f"'{name}'"
    if (overload.breach.measured.field or "").startswith("indexes"):
        return f"an index key in '{name}'"
    return f"a key in '{name}'" if limit.measure in OF_ONE_KEY else f"a partition of '{name}'"


def _fewest_partitions_clear(overload: LargePartitions, field: str, severity: Severity) -> Clear:
    fewest = math.ceil(overload.total / overload.limit)
    return Clear(field, fewest, str(fewest), severity)


def _too_many_records_finding(overload: LargePartitions, severity: Severity, load: Load) -> Finding:
    name = overload.component.label
    most = show(overload.limit, "values")
    return Finding(
        at=overload.component,
        field="partition_key",
        message=(
            f"The average partition of '{name}' holds {show(overload.demand, 'records')}, "
            f"each with at least one value, but a partition can only hold {most}"
        ),
        summary=f"'{name}' has too many records per partition",
        exposure=overload.exposure,
        evidence=(
            Evidence("records", overload.total),
            Evidence("partition keys", overload.partitions),
            Evidence("records per partition", overload.demand),
            Evidence("values at most", overload.limit),
        ),
        formula="records / partition keys",
        clears=(_fewest_partitions_clear(overload, "partition_key.cardinality", severity),),
        remedy=fixes.for_large_partitions(overload, load),
        explains=_ADVICE_ON_PARTITIONS,
    )


def _too_many_documents_finding(overload: LargePartitions, severity: Severity) -> Finding:
    name = overload.component.label
    most = show(overload.limit)
    limit = f", but Lucene accepts at most {most}" if overload.is_firm else f", above the recommended {most}"
    return Finding(
        at=overload.component,
        field="shards",
        message=f"The average shard of '{name}' holds {show(overload.demand, 'documents')}{limit}",
        summary=f"'{name}' has too many documents per shard",
        exposure=overload.exposure,
        evidence=(
            Evidence("documents", overload.total),
            Evidence("shards", overload.partitions),
            Evidence("documents of a shard", overload.demand),
            Evidence("at most", overload.limit),
        ),
        formula="documents / shards",
        clears=(_fewest_partitions_clear(overload, "shards", severity),),
        remedy=fixes.for_large_shards(overload),
        key="documents",
    )


def _smaller_shards_clears(overload: LargePartitions, severity: Severity, load: Load) -> Iterator[Clear]:
    """Yield the shard count with which even the shard of the largest key fits, if there is one."""
    count = fewest_units(overload.limit / overload.total, largest_shard(overload.component, load).of_key)
    if count < math.inf:
        fewest = at_least(count)
        yield Clear("shards", fewest.value, fewest.text, severity)


def _large_shards_finding(overload: LargePartitions, severity: Severity, load: Load) -> Finding:
    name = overload.component.label
    size = show(overload.demand, "B")
    most = show(overload.limit, "B")
    return Finding(
        at=overload.component,
        field="shards",
        message=(
            f"The average shard of '{name}' holds {size}, above the {most} recommended for fast searches and recovery"
        ),
        summary=f"'{name}' has {size} shards (limit {most})",
        exposure=overload.exposure,
        evidence=(
            Evidence("data", overload.total, "B"),
            Evidence("shards", overload.partitions),
            Evidence("size of a shard", overload.demand, "B"),
            Evidence("recommended at most", overload.limit, "B"),
        ),
        formula="data / shards",
        clears=tuple(_smaller_shards_clears(overload, severity, load)),
        remedy=fixes.for_large_shards(overload),
        key="size",
    )


def _largest_shard_finding(overload: LargePartitions) -> Finding:
    name = overload.component.label
    key = given(given(overload.shard).key)
    size = show(overload.demand, "B")
    most = show(overload.limit, "B")
    return Finding(
        at=overload.component,
        field=key.place,
        message=(
            f"The largest key in '{name}' holds {show(key.share * overload.total, 'B')}. Including other keys, "
            f"its shard holds {size}, above the {most} recommended for fast searches and recovery"
        ),
        summary=f"'{name}' has a shard of {size} (limit {most})",
        exposure=overload.exposure,
        evidence=(
            Evidence("data", overload.total, "B"),
            Evidence("share of the largest key", key.share, "fraction"),
            Evidence("shards", overload.partitions),
            Evidence("size of its shard", overload.demand, "B"),
            Evidence("recommended at most", overload.limit, "B"),
        ),
        formula="data x (largest key share + remaining share / shards)",
        assumes=key.assumes,
        remedy=fixes.for_large_shards(overload),
        key="size",
    )


def _too_little_heap_finding(overload: TooLittleHeap) -> Finding:
    name = overload.component.label
    return Finding(
        at=overload.component,
        field="shards",
        message=(
            f"Each node of '{name}' holds {show(overload.demand, 'shards')} including replicas, with "
            f"{show(overload.heap, 'GiB')} of heap. The recommended maximum is {show(overload.per_gibibyte)} shards "
            "per GiB of heap"
        ),
        summary=f"'{name}' has too many shards ({show(overload.demand)} per node)",
        exposure=overload.exposure,
        evidence=(
            Evidence("shards per node", overload.demand),
            Evidence("heap in GiB", overload.heap),
            Evidence("shards per GiB", overload.per_gibibyte),
        ),
        formula="shards per node / heap",
        remedy=fixes.for_too_many_shards(overload),
        key="heap",
    )


def finding_of_other_key(topic: Component, shortfall: Shortfall) -> Finding:
    """Return the finding that a topic's `partition_key` doesn't describe the key that its publishers use."""
    return Finding(
        at=topic,
        field="partition_key.name",
        severity=WARNING,
        message=f"Can't verify that the partitions of '{topic.label}' are evenly loaded. "
        + upper_first(shortfall.reason),
        summary="`partition_key` doesn't match the publishers' key",
        also_assumes=shortfall.assumes,
        remedy=either(
            "Update `partition_key` to describe the key the publishers use",
            "Change the publishers' `key` to match `partition_key`",
        ),
        affects=(),
    )
