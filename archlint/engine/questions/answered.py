"""Decides which fields are never asked for: those that other values settle, and those that a team can't know."""

from __future__ import annotations

from collections.abc import Callable, Container, Mapping
from functools import partial

from archlint.analysis.duplicates.harm import Harm, harm_of_call
from archlint.analysis.duplicates.resending import resend_of
from archlint.analysis.limits.slow_answers import asked_through
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.consumers import keeps_order
from archlint.analysis.load.instances import estimated_rate, zones
from archlint.analysis.load.partition_keys import key_of
from archlint.analysis.load.partitions.hot_keys import is_cached, is_spread_by_key, partitions_of
from archlint.analysis.load.partitions.key_data import lacks_largest_value, record_size, size_limits
from archlint.analysis.load.partitions.rising_keys import place_with_most_writes
from archlint.analysis.load.partitions.row_locks import lane_of_any_row
from archlint.analysis.load.rates.offered_load import Load, load_of
from archlint.analysis.load.topics.dead_letters import dead_letter_topics
from archlint.analysis.machines import has_nodes, is_managed
from archlint.analysis.operations.settable import can_be_set
from archlint.analysis.orchestration import is_scheduled
from archlint.analysis.primitives.effects import effects_of
from archlint.analysis.primitives.guards import suggested_guard
from archlint.analysis.primitives.idempotency import is_guard
from archlint.analysis.replication.counts import is_sharded, least_instances
from archlint.analysis.replication.failover import (
    fails_over_itself,
    may_lack_its_standby,
    provider_fails_over,
    spreads_itself,
)
from archlint.analysis.replication.members import has_unknown_queue_type
from archlint.analysis.replication.topology import (
    fits_topology,
)
from archlint.analysis.settings.switches import may_be_switched_off, switched_off
from archlint.analysis.technology import (
    behaves,
    dead_letters_at,
    does,
    keeps_objects,
    known_technology,
    limits_in_plan,
    mode_of,
    tier_of,
)
from archlint.analysis.timing.usual_times import usual_time
from archlint.analysis.values import Known
from archlint.engine.questions.open_loads import LOAD_FIELDS, gets_load_from_flows
from archlint.engine.questions.wording import is_consumer_only, key_name_at
from archlint.knowledge.conditions import Setting
from archlint.system.elements import (
    NONE,
    Broker,
    Cache,
    Call,
    Component,
    Consume,
    Datastore,
    Element,
    Job,
    Network,
    Publish,
    Service,
    Topic,
    stated,
)

_NODE_FIELDS = ("nodes", "replicas", "zones", "failover", "replication_factor")
_MACHINE_FIELDS = (
    "replication.factor",
    "replication.mode",
    "on_partition",
    "disk.size",
    "voters",
    "failover.scope",
    "domains",
)
_MULTI_NODE_FIELDS = ("failover", "voters", "on_partition", "replication.", "min_insync_replicas")
_PER_INSTANCE_FIELDS = ("capacity.per_replica", "capacity.concurrency", "queue", "memory.working_set", "autoscaling")
_IRRELEVANT_TO_BUCKETS = ("capacity.", "load.", "replication.", "connections.", "consistency", "growth")
_IRRELEVANT_TO_CONTROLLERS = ("capacity.", "load.", "connections.", "disk.", "size", "growth")
_IRRELEVANT_TO_CONSUMERS = ("queue", "latency.", "rate_limit")
_UPPER_BOUNDS = {
    "duration_max": ("timeout",),
    "processing.mean": ("processing.p99", "processing.p999", "timeout"),
    "processing.p99": ("processing.p999", "timeout"),
    "capacity.service_time": ("latency.p99", "latency.p999", "timeout"),
}
"""For a field, the fields of its element or component that it cannot exceed."""


def is_worth_asking(element: Element, field: str, load: Load, nodeless: Container[Component] = ()) -> bool:
    """Return whether to ask for a field: no other field answers it, and the team can know the answer.

    The `nodeless` components don't declare a technology, but probably run one without nodes.
    """
    # A check may report a field as missing although it is set, if a plain number isn't enough for the check.
    if field.isidentifier() and isinstance(getattr(element.spec, field, None), int):
        return False
    if field.startswith(_MULTI_NODE_FIELDS) and _is_lone_node(element):
        return False
    follows_from_others = _FOLLOWS_FROM_OTHERS.get(field)
    if follows_from_others is not None and follows_from_others(element):
        return False
    if field == "partition_key.hottest" and isinstance(element, Datastore) and _may_have_hot_record(element, load):
        return True
    return _team_knows(element, field, nodeless)


def is_out_of_reach(element: Element, field: str, threshold: float) -> bool:
    """Return whether another declared field caps this one at or below `threshold`, as `timeout` caps a duration."""
    specs = [owner.spec for owner in (element, element.component) if owner is not None]
    bounds = [stated(spec, bound) for spec in specs for bound in _UPPER_BOUNDS.get(field, ())]
    return any(isinstance(bound, int | float) and bound <= threshold for bound in bounds)


def _sets_any(element: Element, *fields: str) -> bool:
    """Return whether the element declares one of the fields with a value other than `none`."""
    return any(stated(element.spec, field) not in (None, NONE) for field in fields)


def has_known_speed(consume: Element) -> bool:
    """Return whether a consumer's speed is declared, directly or on a service that does nothing but consume."""
    if not isinstance(consume, Consume):
        return False
    if _sets_any(consume, "per_instance", "processing.mean", "processing.p50"):
        return True
    service = consume.consumer
    if not is_consumer_only(service):
        return False
    return usual_time(service) is not None or _sets_any(service, "capacity.per_replica")


def _has_known_rate(service: Element) -> bool:
    """Return whether the rate that a service can handle can be estimated from declared values."""
    return isinstance(service, Component) and isinstance(estimated_rate(service), Known)


def _has_known_time(service: Element) -> bool:
    """Return whether a service's time per request is set, or follows from its capacity and concurrency."""
    if isinstance(service, Component) and usual_time(service) is not None:
        return True
    return _sets_any(service, "capacity.per_replica") and _sets_any(service, "capacity.concurrency")


def _has_several_nodes(store: Element) -> bool:
    """Return whether a store's zones or replication show that it has more than one node."""
    zones = stated(store.spec, "zones")
    if zones not in (None, NONE) and len(zones) > 1:
        return True
    return _sets_any(store, "replication.mode") or _is_above_one(stated(store.spec, "replication.factor"))


def _is_lone_node(element: Element) -> bool:
    """Return whether a component, or a topic's broker, has one node and declares no failover or replication."""
    if not isinstance(element, Component) or stated(element.host.spec, "nodes") != 1:
        return False
    return not _sets_any(element.host, "failover", "replication", "replica_of")


def _has_one_busy_key(element: Element) -> bool:
    """Return whether one value of the partition key gets all the load."""
    return bool(stated(element.spec, "partition_key.hottest") == 1)


def _has_known_replication_factor(topic: Element) -> bool:
    """Return whether a topic's replication factor follows from its broker or from `min_insync_replicas`."""
    if not isinstance(topic, Topic):
        return False
    technology = known_technology(topic.broker)
    if technology is not None and "cache" in technology.kinds:
        return True  # Redis copies whole nodes, not single queues
    if has_unknown_queue_type(topic):
        return True  # the type is asked instead, because a classic queue has no replication factor
    return topic.broker.spec.nodes == 1 or _is_above_one(topic.spec.min_insync_replicas)


def _needs_no_duplicate_detection(topic: Element) -> bool:
    """Return whether no publisher sends the topic a deduplication ID, or a setting says whether it is used."""
    if not isinstance(topic, Topic) or not any(_sets_any(publish, "idempotency") for publish in topic.publishers):
        return True
    depends_on_mode = does(topic, "deduplicates-by-id") is None
    return not depends_on_mode and not may_be_switched_off(topic, "duplicate-detection")


def _is_above_one(count: object) -> bool:
    return isinstance(count, int) and count > 1


def _has_known_spread(element: Element) -> bool:
    """Return whether other fields of the partition key already tell how the load spreads over its values."""
    if not isinstance(element, Component):
        return False
    key = key_of(element)
    hot = place_with_most_writes(key)
    # A key that increases over time sends all writes to one place, unless another of its parts spreads them.
    # That is possible if the hottest share is unknown, only a lower bound (`is_least`), or assumed.
    other_part_may_spread = len(key.parts) > 1 and (hot is None or hot.is_least or bool(hot.assumes))
    if key.values == 1 or (key.rises and not other_part_may_spread):
        return True
    return _sets_any(element, "partition_key.zipf") or _has_unique_key(element)


def _cannot_rise_into_one_unit(element: Element) -> bool:
    """Return whether an increasing key can't send all writes to one partition, by key range or by time period."""
    if not isinstance(element, Component):
        return True
    key = key_of(element)
    # In sorted storage, a key that starts with something like a timestamp puts every new item in the last range.
    may_fill_last_range = key.is_in_order and (key.begins_with_rising_part or len(key.parts) == 1)
    return not may_fill_last_range and not any(part.kind == "period" for part in key.parts)


def _has_known_largest_value(store: Element) -> bool:
    """Return whether `partition_key.largest` needs no question, because no limit applies or it can be derived."""
    if not isinstance(store, Datastore) or not size_limits(store) or _has_unique_key(store):
        return True
    return not lacks_largest_value(store, load_of(store.system.workspace))


def _has_known_item_size(store: Element) -> bool:
    """Return whether a datastore's item size needs no question.

    That is so if it is known, if nothing writes, or if a write has no `payload`, which is asked for instead.
    """
    if not isinstance(store, Datastore):
        return False
    payloads = [call.spec.payload for call in calls_to(store) if call.writes]
    return record_size(store) is not None or not payloads or None in payloads


def _has_unique_key(element: Element) -> bool:
    """Return whether the partition key is also the ID by which its readers or writers recognise a duplicate."""
    key = key_name_at(element.system, (*element.path, "partition_key")) or _key_of_all_publishers(element)
    if key is None or not isinstance(element, Component):
        return False
    if isinstance(element, Topic):
        consumes = list(element.consumers)
        calls = [call for consume in consumes for call in consume.consumer.calls]
    else:
        calls = list(calls_to(element))
        consumes = [consume for call in calls if isinstance(call.caller, Service) for consume in call.caller.consumes]
    ids = [stated(consume.spec, "dedupe.by") for consume in consumes]
    ids += [stated(call.spec, "idempotency.key") for call in calls]
    return key in ids


def _key_of_all_publishers(topic: Element) -> str | None:
    keys = {publish.spec.key for publish in topic.publishers} if isinstance(topic, Topic) else set()
    return keys.pop() if len(keys) == 1 else None


def _is_only_accessed_by(access: str, store: Element) -> bool:
    """Return whether a store declares no load, and all its calls have this access."""
    if not isinstance(store, Datastore) or _sets_any(store, "load") or is_cached(store):
        return False
    return {call.access for call in calls_to(store)} == {access}


def _is_declared_harmless(call: Element) -> bool:
    """Return whether the manifest declares duplicates of this call harmless."""
    return isinstance(call, Call) and harm_of_call(call) is Harm.HARMLESS


def _may_be_guarded(call: Element) -> bool:
    """Return whether an earlier call may stop a resent request before this one. The question is then about `guard`."""
    if not isinstance(call, Call):
        return False
    # A guard only stops repeated incoming requests, not this call's own retries or a redelivered message.
    if resend_of(call) is not None or call.caller.consumes:
        return False
    return suggested_guard(call) is not None and not isinstance(call.caller, Job) and call.trigger == "request"


def _guards_nothing(call: Element) -> bool:
    """Return whether this call can't act as a duplicate guard for any later write or publish of its caller."""
    if not isinstance(call, Call) or not is_guard(call):
        return True
    sends: list[Call | Publish] = [*effects_of(call.caller), *call.caller.publishes]
    return all(suggested_guard(send) is not call for send in sends)


def _has_known_size(topic: Element) -> bool:
    """Return whether the topic has publishers, and all of them declare their message size."""
    if not isinstance(topic, Topic) or not topic.publishers:
        return False
    return all(_sets_any(publish, "size") for publish in topic.publishers)


def _has_sized_topic(publish: Element) -> bool:
    topic = publish.topic if isinstance(publish, Publish) else None
    return topic is not None and _sets_any(topic, "message_size")


def _has_no_queue_for_dead_letters(consume: Element) -> bool:
    """Return whether the broker keeps what has failed in its history, as a workflow engine does."""
    topic = consume.topic if isinstance(consume, Consume) else None
    dead_letters = None if topic is None else dead_letters_at(topic)
    return dead_letters is not None and dead_letters.to == "history"


def _has_no_failover(store: Element) -> bool:
    return not _sets_any(store, "failover")


def _is_scheduled(component: Element) -> bool:
    return isinstance(component, Component) and is_scheduled(component)


def _is_before_no_service(network: Element) -> bool:
    """Return whether the element is a network with no service behind it, so that it sees no requests."""
    return isinstance(network, Network) and not any(isinstance(target, Service) for target in asked_through(network))


def _is_kept_apart(component: Element) -> bool:
    """Return whether the instances cannot share a machine, or there aren't known to be several."""
    if not isinstance(component, Component):
        return True
    count = least_instances(component)
    if not isinstance(count, Known) or count.value < 2:
        return True
    if _sets_any(component, "scheduling.anti_affinity", "scheduling.spread"):
        return True
    # A scheduler may ignore the zones of its cluster. Elsewhere, two zones are two machines.
    return not is_scheduled(component) and len(zones(component)) > 1


def _has_no_choice_of_hosts(component: Element) -> bool:
    """Return whether a provider places the instances, or they are known not to share a host."""
    if not isinstance(component, Component) or _is_kept_apart(component):
        return True
    # Pods in several zones are asked for their anti-affinity instead.
    return is_managed(component) or len(zones(component)) > 1


def _waits_before_retries(call: Element) -> bool:
    """Return whether the call declares a base or a maximum delay for its retries."""
    return _sets_any(call, "retries.base", "retries.max")


def _has_connections_by_plan(store: Element) -> bool:
    """Return whether the datastore's plan determines its connection limit, so that only the plan is worth asking."""
    if not isinstance(store, Component):
        return False
    technology = known_technology(store)
    if technology is None or not technology.plans.names:
        return False
    setting = Setting(mode_of(store), None, tier_of(store))
    plan_limits = [limit for limit in technology.limits if limit.measure == "connections" and limit.condition.tier]
    # An undecided condition counts too, because the plan may be unknown.
    return any(limit.condition.holds(setting) is not False for limit in plan_limits)


_FOLLOWS_FROM_OTHERS: Mapping[str, Callable[[Element], bool]] = {
    **dict.fromkeys(LOAD_FIELDS, gets_load_from_flows),
    "per_instance": has_known_speed,
    "processing.mean": has_known_speed,
    "capacity.per_replica": _has_known_rate,
    "capacity.service_time": _has_known_time,
    "capacity.writes": partial(_is_only_accessed_by, "read"),
    "capacity.reads": partial(_is_only_accessed_by, "write"),
    "connections.max": _has_connections_by_plan,
    "nodes": _has_several_nodes,
    "replication_factor": _has_known_replication_factor,
    "settings.queue-type": lambda topic: not isinstance(topic, Topic) or not has_unknown_queue_type(topic),
    "settings.requiresDuplicateDetection": _needs_no_duplicate_detection,
    "settings.brokerDeduplicationEnabled": _needs_no_duplicate_detection,
    "settings.FifoQueue": _needs_no_duplicate_detection,
    "settings.FifoTopic": _needs_no_duplicate_detection,
    "mode": lambda component: isinstance(component, Component) and mode_of(component) is not None,
    "partition_key.hottest": _has_known_spread,
    "partition_key.cardinality": lambda element: _has_unique_key(element) or _has_one_busy_key(element),
    "partition_key.grows": _cannot_rise_into_one_unit,
    "partition_key.largest": _has_known_largest_value,
    "entry_size": _has_known_item_size,
    "message_size": _has_known_size,
    "retries.backoff": _waits_before_retries,
    "idempotency": lambda call: _is_declared_harmless(call) or _may_be_guarded(call),
    "guard": _guards_nothing,
    "idempotency.ttl": lambda call: not _sets_any(call, "idempotency.key"),
    "dedupe.ttl": lambda consume: not _sets_any(consume, "dedupe.by"),
    "instances": lambda consume: isinstance(consume, Consume) and behaves(consume.consumer, "runs-requests-apart"),
    "dead_letter": _has_no_queue_for_dead_letters,
    "redrive": lambda consume: not _sets_any(consume, "dead_letter"),
    "size": _has_sized_topic,
    "failover.automatic": _has_no_failover,
    "failover.time": _has_no_failover,
    "deploy.max_surge": lambda service: not stated(service.spec, "singleton"),
    "domains": _has_no_choice_of_hosts,
    "scheduling.anti_affinity": lambda component: not _is_scheduled(component) or _is_kept_apart(component),
    "scheduling.disruption_budget": lambda component: not _is_scheduled(component),
    "deploy.strategy": lambda component: not _is_scheduled(component),
    "retries": _is_before_no_service,
    "fallback.to": lambda call: stated(call.spec, "fallback.use") not in ("alternate", "queue"),
    "buffer": lambda publish: stated(publish.spec, "on_failure") != "buffer",
}
"""For a field, whether other fields of an element answer it, or rule out the answer that would be a finding."""


def _team_knows(element: Element, field: str, nodeless: Container[Component]) -> bool:
    """Return whether the field has an answer that the team decides or can look up."""
    if field.startswith("partition_key"):
        return _team_chose_a_key(element) and not _is_one_partition(element) and not _takes_dead_letters(element)
    if field.startswith(_IRRELEVANT_TO_BUCKETS) and isinstance(element, Datastore) and keeps_objects(element):
        return False
    if field.startswith(_IRRELEVANT_TO_CONTROLLERS) and _only_controls_failovers(element):
        return False
    if not can_be_set(element, field):
        return False
    if isinstance(element, Datastore | Cache | Broker | Topic) and not fits_topology(element, field):
        return False
    if field == "shards" and isinstance(element, Datastore) and mode_of(element) == "serverless":
        return False
    if field == "nodes" and _is_rented_nat_gateway(element):
        return False  # it has one in each of its zones
    if field.startswith(_IRRELEVANT_TO_CONSUMERS) and is_consumer_only(element):
        return False
    if field.startswith("capacity.") and isinstance(element, Datastore) and spreads_itself(element):
        return False  # its quotas are known
    if (
        field.startswith(_PER_INSTANCE_FIELDS)
        and isinstance(element, Component)
        and _has_no_own_instances(element, field)
    ):
        return False
    if field not in (*_NODE_FIELDS, *_MACHINE_FIELDS) or not isinstance(element, Component):
        return True

    # What remains are fields on placement, such as `nodes`, `zones` or `failover`. A host or provider may decide those.
    if _is_part_of_another(element.host):
        return False
    if field == "failover" and stated(element.spec, "kind") in ("resolver", "cdn"):
        return True  # it can fail over to a second provider
    if field == "failover" and _is_failover_known(element):
        return False
    if field == "zones" and _zones_are_decided(element):
        return False
    return not spreads_itself(element) and has_nodes(element) and element.host not in nodeless


def _is_failover_known(component: Component) -> bool:
    """Return whether a setting turns the failover off, or the technology is sure to fail over by itself."""
    if switched_off(component, "failover"):
        return True
    return fails_over_itself(component) and not may_lack_its_standby(component)


def _is_part_of_another(component: Component) -> bool:
    """Return whether the component runs inside another one, and so has no instances of its own."""
    hosts = [host for edge in component.outgoing if edge.kind == "runs_on" for host in edge.targets]
    if isinstance(component, Broker):
        # A queue in a database table, or in an application's process.
        return any(isinstance(host, Datastore) or _is_an_application(host) for host in hosts)
    if isinstance(component, Service) and component.consumes:
        # Worker threads in an application's process.
        return any(map(_is_an_application, hosts))
    return False


def _is_an_application(host: Component) -> bool:
    """Return whether the host is a service that gets requests or messages itself, unlike a machine or a cluster."""
    return isinstance(host, Service) and bool(host.entered_by or host.incoming_calls or host.consumes)


def _only_controls_failovers(store: Element) -> bool:
    """Return whether the only use of a store is to decide on failovers, which takes next to no load or data."""
    return isinstance(store, Datastore) and {edge.kind for edge in store.incoming} == {"failover_controller"}


def _is_rented_nat_gateway(element: Element) -> bool:
    return isinstance(element, Network) and "nat-gateway" in str(element.spec.technology)


def _team_chose_a_key(element: Element) -> bool:
    """Return whether the element may have a partition key that the team chose. Search indexes and buckets don't."""
    if isinstance(element, Datastore) and not _sets_any(element, "partition_key"):
        is_index = stated(element.spec, "model") == "search" or behaves(element, "asks-all-shards")
        return not is_index and not keeps_objects(element)
    if isinstance(element, Topic) and not _sets_any(element, "partition_key", "key", "partitions"):
        # Only a log has partitions by nature. A queue has keys only to keep an order.
        return is_spread_by_key(element) and (
            known_technology(element.broker) is None or _is_ordered_or_partitioned(element)
        )
    return is_spread_by_key(element)


def _is_ordered_or_partitioned(topic: Topic) -> bool:
    return keeps_order(topic) or behaves(topic, "is-read-by-partition")


def _takes_dead_letters(element: Element) -> bool:
    """Return whether the element is a dead letter topic."""
    return isinstance(element, Topic) and element in dead_letter_topics(element.system)


def _is_one_partition(store: Element) -> bool:
    """Return whether one node has all the data, and the manifest names no key that could spread it."""
    if not isinstance(store, Datastore | Cache) or _sets_any(store, "partition_key", "shards"):
        return False
    return behaves(store, "has-one-leader") and not is_sharded(store) and not partitions_of(store)


def _may_have_hot_record(store: Datastore, load: Load) -> bool:
    """Return whether a database gets more writes than one row can handle, or a bucket limits writes to one object."""
    if keeps_objects(store):
        limits = limits_in_plan(store, "hottest_key_write_rate") or limits_in_plan(store, "hottest_key_rate")
        return bool(limits and load.access_at_least(store, "writes"))
    lane = lane_of_any_row(store, load)
    return lane is not None and lane.load > lane.limit


def _zones_are_decided(component: Component) -> bool:
    """Return whether a component has one instance or one host, or is known to fail over to another zone."""
    count = stated(component.spec, "nodes") or stated(component.spec, "replicas")
    if count == 1 or isinstance(stated(component.spec, "domains.host"), str):
        return True
    if stated(component.spec, "failover.scope") in ("zone", "region"):
        return True
    return provider_fails_over(component) and stated(component.spec, "replication.mode") == "sync"


def _has_no_own_instances(component: Component, field: str) -> bool:
    """Return whether the platform starts an instance for each request, or the team sees no instance at all."""
    if behaves(component, "runs-requests-apart"):
        return True
    if isinstance(component, Cache) and field == "memory.working_set":
        return False  # even without visible instances, the data must fit the cache's plan
    return not has_nodes(component)
