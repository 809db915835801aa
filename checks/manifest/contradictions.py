"""Values in one manifest that can't all be true."""

from __future__ import annotations

from itertools import pairwise
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.measurements import measured_availability
from archlint.analysis.formulas.tail import quantiles_of
from archlint.analysis.formulas.thresholds import at_least
from archlint.analysis.limits.filling import declares_redundancy
from archlint.analysis.limits.partitioned_logs import acks
from archlint.analysis.load.overload.mitigations import hides_failures, hides_slow_answers
from archlint.analysis.primitives.message_loss import is_disposable
from archlint.analysis.requests.kinds import in_sequence
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.technology import does, is_home_made, known_technology
from archlint.analysis.zero_values import impossible_zeros
from archlint.common.phrases import listed_names
from archlint.fix import joined, named_edit
from archlint.plugin import (
    ERROR,
    NONE,
    WARNING,
    Broker,
    Cache,
    Call,
    Caller,
    Component,
    Datastore,
    Evidence,
    Finding,
    Flow,
    Iterator,
    Publish,
    Related,
    Remedy,
    Service,
    Severity,
    System,
    Topic,
    check,
    edit,
    quoted_edit,
    show,
    stated,
)
from archlint.system.elements import key_route
from archlint.system.naming import name_element
lazy from archlint.analysis.availability.lost_writes import rpo_of
lazy from archlint.analysis.replication.unmet import unmet_declarations

TOLERANCE = 1.1
"""Two measured values may differ by this factor before one of them must be wrong."""

HEARTBEATS = 10
"""Heartbeats in one election timeout, as the defaults of etcd have it."""

_PERCENTILES = ("p50", "p90", "p95", "p99", "p999")
MEASURE_AGAIN = "Measure both values again and update the manifest."


class Contradiction(Struct, frozen=True):
    """The field to correct, the problem in words, the conflicting values, and the fix."""

    field: str
    problem: str
    evidence: tuple[Evidence, ...] = ()
    remedy: Remedy = MEASURE_AGAIN
    severity: Severity = ERROR
    loses_messages: bool = False


@check("MAN031", "figures-contradict", severity=ERROR, harm=0, when=1)
def figures_contradict(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Two fields contradict each other, so results that use them are wrong.

    What it finds: pairs of fields that cannot both be true:

    - percentiles in the wrong order (p50 above p99), a minimum above its maximum, or an average load above the peak
    - `capacity.per_replica` above 1.1 x concurrency / service_time
    - a mean latency or service time below the mean time a request spends waiting for its calls
    - more replicas than nodes, or per-zone counts that don't add up to the instance count
    - `scheduling.requests` above `scheduling.limits`
    - replication or failover that the `technology` can't provide (a warning), such as `replication: sync` on Redis or
      replicas on Memcached. Other checks use the true value. LIM150 covers classic RabbitMQ queues
    - a primary outside the datastore's zones
    - an `own` availability that contradicts `own.failures` and `own.repair`, or is below the measured availability
    - `last-write-wins` in a datastore that is declared linearizable
    - a cached fallback on a write
    - `consumers: none` on a topic that a service of the same system consumes
    - `acks: none` or `on_failure: drop` without a `reconciliation`, on a topic that guarantees delivery (a warning);
      `acks: none` also contradicts a broker's `rpo: 0s`
    - a `consensus.heartbeat` at least as long as the `election_timeout` (a warning)
    - more topic replicas than nodes, or a publisher's `size` above the topic's `message_size` (warnings)
    - `operations` whose shares add up to more than 100% (a warning)
    - an asynchronous call that must outlive the request but inherits its deadline
    - a 0 that nothing can work with, such as `partitions: 0` or `shards: 0` (a warning)
    - no instances (`nodes: 0`, or `replicas: 0` without autoscaling) of a component that has a `load.peak`, or that a
      flow or a running component needs (a warning)

    Why it matters: other checks rely on these fields. At least one of the two values is wrong, and so is every result
    based on it.

    At 3 AM: the dashboard and the manifest disagree, and no one knows which one the system was built for.

    How to fix: measure both values again and update the manifest.

    When it is wrong: the two values were measured under different traffic or at different times.

    Sources: for per_replica: J. D. C. Little, Operations Research 9(3), 1961; for linearizability and last write
    wins: M. Kleppmann, Designing Data-Intensive Applications, 2017, chapters 5 and 9.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            latency: {p50: 80ms, p99: 60ms}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            latency: {p50: 60ms, p99: 60ms}
    """
    for component in system.components.values():
        for contradiction in _component_contradictions(component):
            yield _contradiction_finding(component, contradiction)
    for flow in system.flows.values():
        for contradiction in (*_objective_contradictions(flow.spec, "slo"), *_load_contradictions(flow.spec, "")):
            yield _contradiction_finding(flow, contradiction)
    for call in system.calls:
        for contradiction in _call_contradictions(call):
            yield _contradiction_finding(call, contradiction)
    for consume in system.consumes:
        for contradiction in _percentile_contradictions(consume.spec.processing, "processing.", _PERCENTILES):
            yield _contradiction_finding(consume, replace(contradiction, severity=WARNING))
    for publish in system.publishes:
        for contradiction in (
            *_inverted_bounds(publish.spec, "mean", "rate", "/s"),
            *_lost_messages(publish, analyses),
            *_size_contradictions(publish),
        ):
            yield _contradiction_finding(publish, contradiction)
    for element, field in impossible_zeros(system):
        problem = f"`{field}` is 0, but must be above 0 to handle any work, so checks that use it may miss risks"
        remedy = f"Set `{field}` to its real value. If 0 means unlimited or unknown, remove the field."
        yield _contradiction_finding(element, Contradiction(field, problem, remedy=remedy, severity=WARNING))


def _contradiction_finding(element: Any, contradiction: Contradiction) -> Finding:
    name = name_element(element) if isinstance(element, Component | Call | Flow) else f"'{element.name}'"
    return Finding(
        at=element,
        field=contradiction.field,
        message=f"Conflicting values for {name}: {contradiction.problem}",
        summary=f"inconsistent `{contradiction.field}` on {name}",
        severity=contradiction.severity,
        evidence=contradiction.evidence,
        remedy=contradiction.remedy,
        # A lost message is a risk of the system, which a required guarantee reports at the same field.
        caused_by=Related(element, "loses messages", contradiction.field) if contradiction.loses_messages else None,
    )


def _component_contradictions(component: Component) -> Iterator[Contradiction]:
    spec = component.spec
    if (latency := getattr(spec, "latency", None)) is not None:
        yield from _percentile_contradictions(latency, "latency.", _PERCENTILES)
    if getattr(spec, "slo", None) is not None:
        yield from _objective_contradictions(spec, "slo")
    if getattr(spec, "load", None) is not None:
        yield from _load_contradictions(spec, "load")
        yield from _inverted_bounds(spec, "load.reads_mean", "load.reads", "/s")
        yield from _inverted_bounds(spec, "load.writes_mean", "load.writes", "/s")
    if getattr(spec, "scheduling", None) is not None:
        yield from _inverted_bounds(spec, "scheduling.requests.cpu", "scheduling.limits.cpu", "")
        yield from _inverted_bounds(spec, "scheduling.requests.memory", "scheduling.limits.memory", "B")
    for name, operation in (getattr(spec, "operations", None) or {}).items():
        yield from _percentile_contradictions(
            operation.latency, key_route("operations", name, "latency") + ".", _PERCENTILES
        )
    if isinstance(component, Service):
        yield from _replica_contradictions(component)
        yield from _throughput_contradictions(component)
        yield from _share_contradictions(component)
    if isinstance(component, Datastore | Cache | Broker):
        yield from _store_count_contradictions(component)
        yield from _heartbeat_contradictions(component)
    if isinstance(component, Topic):
        yield from _copy_contradictions(component)
        yield from _consumer_contradictions(component)
    if declares_redundancy(component):
        yield from _technology_contradictions(component)
    if isinstance(component, Datastore):
        yield from _consistency_contradictions(component)
    if isinstance(component, Caller):
        yield from _mean_latency_contradictions(component)
    yield from _zone_count_contradictions(component)
    yield from _own_availability_contradictions(component)


def _inverted_bounds(spec: object, lower: str, upper: str, unit: str) -> Iterator[Contradiction]:
    """Yield a contradiction if the field `lower` has a larger value than the field `upper`."""
    lower_value = stated(spec, lower)
    upper_value = stated(spec, upper)
    if isinstance(lower_value, int | float) and isinstance(upper_value, int | float) and lower_value > upper_value:
        yield Contradiction(
            lower,
            f"`{lower}` ({show(lower_value, unit)}) is above `{upper}` ({show(upper_value, unit)})",
            (Evidence(lower, lower_value, unit), Evidence(upper, upper_value, unit)),
            "Correct one of the two values.",
        )


def _percentile_contradictions(latency: Any, prefix: str, names: tuple[str, ...]) -> Iterator[Contradiction]:
    """Yield a contradiction for each percentile that is above the next higher one."""
    percentiles = [(name, value) for name in names if (value := getattr(latency, name, None)) is not None]
    for (low, low_value), (high, high_value) in pairwise(percentiles):
        if low_value > high_value:
            yield Contradiction(
                prefix + low,
                f"{low} ({show(low_value, 's')}) is above {high} ({show(high_value, 's')})",
                (Evidence(low, low_value, "s"), Evidence(high, high_value, "s")),
            )


def _objective_contradictions(spec: object, field: str) -> Iterator[Contradiction]:
    """Yield a contradiction for each latency percentile of an SLO that is above the next higher one."""
    slo = getattr(spec, field, None)
    if slo is None or slo == NONE:
        return
    names = ("latency_p50", "latency_p90", "latency_p95", "latency_p99", "latency_p999")
    yield from _percentile_contradictions(slo, f"{field}.", names)


def _load_contradictions(spec: object, field: str) -> Iterator[Contradiction]:
    """Yield a contradiction if the 30-day mean is above the peak minute, or the busiest second is below it."""
    # A flow has its rates directly in its spec, and passes no `field`.
    load = getattr(spec, field, None) if field else spec
    prefix = f"{field}." if field else ""
    mean = getattr(load, "mean", None)
    peak = getattr(load, "peak", None)
    burst = getattr(load, "burst", None)
    if mean is not None and peak is not None and mean > peak:
        yield Contradiction(
            f"{prefix}mean",
            f"the mean load ({show(mean, '/s')}) is above the peak ({show(peak, '/s')})",
            (Evidence("mean", mean, "/s"), Evidence("peak", peak, "/s")),
        )
    if burst is not None and peak is not None and burst < peak:
        yield Contradiction(
            f"{prefix}burst",
            f"the rate in the busiest second ({show(burst, '/s')}) is below "
            f"the rate in the busiest minute ({show(peak, '/s')})",
            (Evidence("burst", burst, "/s"), Evidence("peak", peak, "/s")),
        )


def _replica_contradictions(service: Service) -> Iterator[Contradiction]:
    """Yield a contradiction if `replicas.min` is above `replicas.max`."""
    if isinstance(service.spec.replicas, int):
        return
    minimum = stated(service.spec, "replicas.min")
    maximum = stated(service.spec, "replicas.max")
    if minimum is not None and maximum is not None and minimum > maximum:
        yield Contradiction(
            "replicas.min",
            f"the minimum is {show(minimum, 'replicas')}, but the maximum is {maximum}",
            (Evidence("min", minimum), Evidence("max", maximum)),
            "Set " + named_edit("replicas.min", maximum) + " or less.",
        )


def _throughput_contradictions(service: Service) -> Iterator[Contradiction]:
    """Yield a contradiction if `per_replica` is more than its workers can serve: concurrency / service_time."""
    capacity = service.spec.capacity
    if capacity is None or capacity.per_replica is None or capacity.concurrency is None or not capacity.service_time:
        return
    possible_rate = capacity.concurrency / capacity.service_time
    if capacity.per_replica > TOLERANCE * possible_rate:
        yield Contradiction(
            "capacity.per_replica",
            f"a replica can't serve the declared {show(capacity.per_replica, '/s')}, "
            "because its concurrency only allows "
            f"{show(possible_rate, '/s')} "
            f"({show(capacity.concurrency)} at a time / {show(capacity.service_time, 's')} per request)",
            (
                Evidence("per_replica", capacity.per_replica, "/s"),
                Evidence("concurrency / service_time", possible_rate, "/s"),
            ),
        )


def _store_count_contradictions(store: Datastore | Cache | Broker) -> Iterator[Contradiction]:
    """Yield a contradiction if replicas exceed nodes, a quorum exceeds replicas, or reserved connections the limit."""
    nodes = store.spec.nodes
    factor = stated(store.spec, "replication.factor")
    if isinstance(factor, int) and nodes is not None and factor > nodes and not does(store, "shares-its-storage"):
        yield Contradiction(
            "replication.factor",
            f"{factor} replicas don't fit on {show(nodes, 'nodes')}",
            (Evidence("factor", factor), Evidence("nodes", nodes)),
            "Set `replication.factor` to " + edit("replication.factor", nodes) + " or less.",
        )
    if isinstance(factor, int):
        for quorum in ("write_quorum", "read_quorum"):
            size = stated(store.spec, f"replication.{quorum}")
            if isinstance(size, int) and size > factor:
                yield Contradiction(
                    f"replication.{quorum}",
                    f"a quorum of {size} is impossible with {show(factor, 'replicas')}",
                    (Evidence(quorum, size), Evidence("factor", factor)),
                    f"Set `replication.{quorum}` to " + edit(f"replication.{quorum}", factor) + " or less.",
                )
    reserve = stated(store.spec, "connections.reserve")
    maximum = stated(store.spec, "connections.max")
    if reserve is not None and maximum is not None and reserve > maximum:
        yield Contradiction(
            "connections.reserve",
            f"{show(reserve, 'connections')} are reserved, but the maximum is {maximum}",
            (Evidence("reserve", reserve), Evidence("max", maximum)),
            f"Set `connections.reserve` below {maximum}.",
        )


def _copy_contradictions(topic: Topic) -> Iterator[Contradiction]:
    """Yield a contradiction if a topic has more replicas than its broker has nodes. LIM101 covers Kafka."""
    copies = topic.spec.replication_factor
    nodes = topic.broker.spec.nodes
    if copies is not None and nodes is not None and copies > nodes and does(topic, "keeps-partitions") is False:
        yield Contradiction(
            "replication_factor",
            f"{copies} replicas don't fit on {show(nodes, 'nodes')}",
            (Evidence("replication_factor", copies), Evidence("nodes", nodes)),
            "Set `replication_factor` to " + edit("replication_factor", nodes) + " or less.",
            WARNING,
        )


def _technology_contradictions(component: Component) -> Iterator[Contradiction]:
    """Yield a contradiction for each handwritten declaration that the component's technology can't meet."""
    for unmet in unmet_declarations(component):
        path = next(iter(unmet.true_values))
        technology = known_technology(component)
        if technology is None or component.has_imported(key_route(*path)):
            continue
        edits = (named_edit(key_route(*path), value) for path, value in unmet.true_values.items())
        correction = "Set " + joined(" and ", edits)
        yield Contradiction(
            key_route(*path),
            f"its `{path[0]}` doesn't hold, because {technology.name} {unmet.because}",
            remedy=correction + ". " + unmet.alternative + "." if unmet.alternative else correction + ".",
            severity=WARNING,
        )


def _consumer_contradictions(topic: Topic) -> Iterator[Contradiction]:
    """Yield a contradiction if a topic declares that it has no consumers, but its own system consumes it."""
    if topic.spec.consumers != NONE:
        return
    if names := [consume.consumer.label for consume in topic.consumers if consume.system is topic.system]:
        yield Contradiction(
            "consumers",
            f"it sets `consumers: none`, but is consumed by {listed_names(dict.fromkeys(names))}",
            remedy="Remove `consumers` from the topic.",
        )


def _heartbeat_contradictions(store: Datastore | Cache | Broker) -> Iterator[Contradiction]:
    """Yield a contradiction if the followers replace a healthy leader before its next heartbeat."""
    heartbeat = stated(store.spec, "consensus.heartbeat")
    timeout = stated(store.spec, "consensus.election_timeout")
    if heartbeat is not None and timeout is not None and heartbeat >= timeout:
        yield Contradiction(
            "consensus.heartbeat",
            f"the leader sends a heartbeat every {show(heartbeat, 's')}, "
            f"but the election timeout is only {show(timeout, 's')}",
            (Evidence("heartbeat", heartbeat, "s"), Evidence("election timeout", timeout, "s")),
            "Set `consensus.heartbeat` to " + edit("consensus.heartbeat", show(timeout / HEARTBEATS, "s")) + ".",
            WARNING,
        )


def _share_contradictions(service: Service) -> Iterator[Contradiction]:
    """Yield a contradiction if the shares of the service's operations add up to clearly more than 100%."""
    total = sum(operation.share or 0.0 for operation in service.operations.values())
    if total > TOLERANCE:
        yield Contradiction(
            "operations",
            f"the `share` values of its operations add up to {show(total, 'fraction')}",
            (Evidence("sum of the shares", total, "fraction"),),
            "Correct the `share` of each operation.",
            WARNING,
        )


def _consistency_contradictions(store: Datastore) -> Iterator[Contradiction]:
    """Yield a contradiction for last-write-wins with strong consistency, or a primary outside the store's zones."""
    spec = store.spec
    if spec.conflict_resolution == "last-write-wins" and spec.consistency in ("linearizable", "serializable"):
        yield Contradiction(
            "conflict_resolution",
            f"it can't be {spec.consistency}, because last-write-wins drops acknowledged writes",
            remedy="Change `conflict_resolution`, or lower `consistency`.",
        )
    zones = stated(spec, "zones")
    if spec.primary is not None and zones is not None and zones != NONE and spec.primary not in zones:
        yield Contradiction(
            "primary",
            f"the primary is in '{spec.primary}', which isn't listed in `zones`",
            remedy=f"Add '{spec.primary}' to `zones`, or correct `primary`.",
        )


def _own_availability_contradictions(component: Component) -> Iterator[Contradiction]:
    """Yield a contradiction if `own.availability` does not fit failures x repair, or is below the measured one."""
    own_spec = getattr(component.spec, "own", None)
    if own_spec is None:
        return
    availability = own_spec.availability
    downtime_share = None
    if own_spec.failures is not None and own_spec.repair is not None:
        downtime_share = float(own_spec.failures * own_spec.repair)
    if availability is not None and downtime_share is not None and not _roughly_equal(downtime_share, 1 - availability):
        yield Contradiction(
            "own.availability",
            f"its own availability is {show(availability, 'fraction')}, but its failure rate and recovery time imply "
            f"{show(1 - downtime_share, 'fraction')}",
            (
                Evidence("availability", availability, "fraction"),
                Evidence("1 - failures x repair", 1 - downtime_share, "fraction"),
            ),
            "Set only two of `availability`, `failures` and `repair`. The third is derived from them.",
        )

    availability_alone = availability
    if availability is None and downtime_share is not None:
        availability_alone = 1 - downtime_share
    measured = measured_availability(component)
    # With its dependencies, a component is no more available than alone.
    if (
        availability_alone is not None
        and isinstance(measured, float)
        and (1 - availability_alone) > TOLERANCE * (1 - measured)
    ):
        yield Contradiction(
            "own.availability" if availability is not None else "own.failures",
            f"its measured availability, including dependencies, is {show(measured, 'fraction')}, "
            "but its own availability is only "
            f"{show(availability_alone, 'fraction')}",
            (Evidence("measured", measured, "fraction"), Evidence("own", availability_alone, "fraction")),
            "Correct `own` or `measured`. Dependencies can only lower availability.",
        )


def _roughly_equal(first: float, second: float) -> bool:
    ratio = (first or 1e-12) / (second or 1e-12)  # avoids dividing by zero, and makes two zeros equal
    return 1 / TOLERANCE <= ratio <= TOLERANCE


def _zone_count_contradictions(component: Component) -> Iterator[Contradiction]:
    """Yield a contradiction if the counts by zone do not add up to the fixed number of instances and standbys."""
    zones = stated(component.spec, "zones")
    if not isinstance(zones, dict):
        return
    field = "replicas" if isinstance(component, Service) else "nodes"
    count = stated(component.spec, field)
    total = sum(zones.values())
    standbys = stated(component.spec, "failover.standbys")
    if isinstance(count, int) and total != count + (standbys if isinstance(standbys, int) else 0):
        yield Contradiction(
            field,
            f"it has {show(count, field)}, but the counts in `zones` add up to {total}",
            (Evidence(field, count), Evidence("in zones", total)),
            "Correct the total or the counts in `zones`.",
        )


def _mean_latency_contradictions(caller: Caller) -> Iterator[Contradiction]:
    """Yield a contradiction if the mean latency or service time is less than the time spent waiting for calls."""
    # A request occupies a worker while it waits for its calls, and its latency includes that time.
    waits = {call: seconds for call in caller.calls if (seconds := _mean_wait(call))}
    total = in_sequence(waits)
    for field, name in (("latency.mean", "mean latency"), ("capacity.service_time", "service time")):
        stated_time = stated(caller.spec, field)
        if stated_time is not None and stated_time * TOLERANCE < total:
            names = listed_names(call.targets[0].name for call in waits)
            yield Contradiction(
                field,
                f"its {name} is {show(stated_time, 's')}, but its requests wait {show(total, 's')} for {names}",
                (Evidence(name, stated_time, "s"), Evidence("sum of the means it waits for", total, "s")),
                f"Set `{field}` to "
                + edit(field, at_least(total, "s").text)
                + " or more, because it includes the time spent waiting for calls.",
            )
            return


def _mean_wait(call: Call) -> float:
    """Return a lower bound for the seconds that a request waits for this call, as a mean over all requests.

    It is 0 if the caller doesn't wait for slow responses, because the target's mean includes those.
    """
    ends_early = hides_slow_answers(call) or (hides_failures(call) and call.has_timeout)
    if call.target is None or restriction_of(call) or not call.follows_request or ends_early:
        return 0.0
    latency = quantiles_of(call.target)
    median = latency.least(0.5)
    mean = max(latency.mean, median / 2)  # half of the responses take the median or longer
    calls_in_sequence = call.spec.share * call.spec.per_request / max(1, call.spec.parallel)
    return calls_in_sequence * mean


def _call_contradictions(call: Call) -> Iterator[Contradiction]:
    spec = call.spec
    if call.writes and stated(spec, "fallback.use") == "cached":
        yield Contradiction(
            "fallback.use",
            "a failed write falls back to a cached response, so the write is lost",
            remedy="Use a queue as the fallback for this write.",
        )
    if spec.asynchronous and spec.deadline == "propagated":
        yield Contradiction(
            "deadline",
            "this asynchronous call must outlive the request, but inherits its deadline",
            remedy="Set " + quoted_edit("deadline: own") + " for this call.",
        )
    if spec.retries is not None and spec.retries != NONE:
        yield from _retry_contradictions(spec.retries, spec.timeout)


def _lost_messages(publish: Publish, analyses: Analyses) -> Iterator[Contradiction]:
    """Yield a contradiction if the publisher can silently lose messages, despite a topic or broker guarantee."""
    topic = publish.topic
    if topic is None or publish.spec.reconciliation not in (None, NONE):
        return
    guarantees_delivery = topic.spec.delivery in ("at-least-once", "exactly-once")
    if not (guarantees_delivery or _must_not_lose_messages(topic)) or is_disposable(topic, publish.publisher):
        return
    name = publish.publisher.label
    guarantee = f"but the topic declares `delivery: {topic.spec.delivery}`"
    if not guarantees_delivery:
        guarantee = f"but '{topic.broker.label}' must not lose any (`rpo: 0s`)"
    acknowledgement = acks(publish, analyses)
    if acknowledgement is not None and acknowledgement.value == NONE:
        problem = f"'{name}' doesn't wait for acknowledgements and silently loses messages, {guarantee}"
        yield Contradiction(
            "acks",
            problem,
            remedy="Wait for the acknowledgement (" + quoted_edit("acks: all") + ").",
            severity=WARNING,
            loses_messages=True,
        )
    # An RPO is about what the broker has accepted.
    if publish.spec.on_failure == "drop" and guarantees_delivery:
        problem = f"'{name}' drops messages while the broker is down, {guarantee}"
        remedy = "Buffer messages until the broker is back (" + quoted_edit("on_failure: buffer") + ")."
        yield Contradiction("on_failure", problem, remedy=remedy, severity=WARNING, loses_messages=True)


def _size_contradictions(publish: Publish) -> Iterator[Contradiction]:
    """Yield a contradiction if the publisher's `size` exceeds the topic's `message_size`."""
    size = publish.spec.size
    topic = publish.topic
    if size is None or topic is None or topic.spec.message_size is None:
        return
    # For a known technology, the larger size is checked against that technology's limit instead.
    if size > TOLERANCE * topic.spec.message_size and is_home_made(topic):
        yield Contradiction(
            "size",
            f"published messages are {show(size, 'B')}, "
            f"but the topic's largest message is {show(topic.spec.message_size, 'B')}",
            (Evidence("size", size, "B"), Evidence("message_size", topic.spec.message_size, "B")),
            "Correct `size` or the topic's `message_size`.",
            WARNING,
        )


def _must_not_lose_messages(topic: Topic) -> bool:
    """Return whether the broker has an RPO of zero, and the topic doesn't declare a weaker `delivery`."""
    if topic.broker.spec.rpo is None or topic.spec.delivery is not None:
        return False
    return rpo_of(topic.broker, "instance") == 0


def _retry_contradictions(policy: Any, call_timeout: Any) -> Iterator[Contradiction]:
    """Yield a contradiction if the initial backoff exceeds the maximum, or an attempt's timeout exceeds the call's."""
    base = policy.base
    longest = policy.max
    if isinstance(base, float) and isinstance(longest, float) and base > longest:
        yield Contradiction(
            "retries.base",
            f"the initial retry backoff ({show(base, 's')}) is above the maximum backoff ({show(longest, 's')})",
            (Evidence("base", base, "s"), Evidence("max", longest, "s")),
            "Set `retries.base` to " + edit("retries.base", show(longest, "s")) + " or less.",
        )
    try_timeout = policy.per_try_timeout
    if isinstance(try_timeout, float) and isinstance(call_timeout, float) and try_timeout > call_timeout > 0:
        yield Contradiction(
            "retries.per_try_timeout",
            f"one attempt can take {show(try_timeout, 's')}, "
            f"but the whole call times out after {show(call_timeout, 's')}",
            (Evidence("per_try_timeout", try_timeout, "s"), Evidence("timeout", call_timeout, "s")),
            "Set `retries.per_try_timeout` to "
            + edit("retries.per_try_timeout", show(call_timeout, "s"))
            + " or less.",
        )
