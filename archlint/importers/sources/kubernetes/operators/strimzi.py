"""Drafts Kafka as Strimzi runs it: clusters, node pools, topics, Connect, MirrorMaker and the bridge."""

from __future__ import annotations

from collections.abc import Iterator
from decimal import Decimal

from archlint.importers.drafting.addresses import named_hosts
from archlint.importers.drafting.draft import Component
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.quantities import duration, size
from archlint.importers.sources.kubernetes.amounts import amount
from archlint.importers.sources.kubernetes.operators.resource import (
    DraftContext,
    Resource,
    count,
    primary_and_copies,
    state_memory,
    state_resources,
    state_settings,
    technology,
)
from archlint.production.certainty import is_certain
from archlint.production.objects import Object, Objects
from archlint.production.parts import Origin, Part

GROUP = "kafka.strimzi.io"
KAFKA = f"Kafka.{GROUP}"
POOL = f"KafkaNodePool.{GROUP}"
TOPIC = f"KafkaTopic.{GROUP}"
CONNECT = f"KafkaConnect.{GROUP}"
MIRROR = f"KafkaMirrorMaker2.{GROUP}"
BRIDGE = f"KafkaBridge.{GROUP}"
KNOWN = frozenset({POOL, TOPIC, f"KafkaUser.{GROUP}", f"KafkaConnector.{GROUP}", f"KafkaRebalance.{GROUP}"})

_CLUSTER = "strimzi.io/cluster"
_WHILE_SCHEDULED = "DuringSchedulingIgnoredDuringExecution"
_CLEANUP = {"delete": "delete", "compact": "compact"} | dict.fromkeys(
    ("compact,delete", "delete,compact"), "compact-delete"
)


def resources_of(objects: Objects) -> Iterator[Resource]:
    """Yield a component for each Kafka cluster, its ZooKeeper, and each Connect, bridge and MirrorMaker.

    Each comes with the names of the Services that Strimzi creates for it. False means that one isn't read-only.
    """
    pools: dict[tuple[str, str], list[Object]] = {}
    for pool in objects.of(POOL):
        pools.setdefault((pool.namespace, pool.label(_CLUSTER) or ""), []).append(pool)
    for item in objects.of(KAFKA):
        services = {f"{item.name}-kafka-bootstrap": False, f"{item.name}-kafka-brokers": False}
        parts = pools.get((item.namespace, item.name), [])
        yield Resource(item, "brokers", item.name, services, _state_kafka, parts=parts)
        if count(item.spec["zookeeper"]["replicas"]):
            services = {f"{item.name}-zookeeper-client": False}
            yield Resource(item, "datastores", f"{item.name}-zookeeper", services, _state_zookeeper, "-zookeeper")
    for item in objects.of(CONNECT):
        yield Resource(item, "services", item.name, primary_and_copies(f"{item.name}-connect-api"), _state_client)
    for item in objects.of(BRIDGE):
        yield Resource(item, "services", item.name, primary_and_copies(f"{item.name}-bridge-service"), _state_client)
    for item in objects.of(MIRROR):
        yield Resource(item, "services", item.name, primary_and_copies(f"{item.name}-mirrormaker2-api"), _state_mirror)


# The cluster


def _state_kafka(resource: Resource, component: Component, around: DraftContext) -> None:
    """Set the version, mode, brokers, storage, resources, settings and placement of a Kafka cluster."""
    kafka = resource.spec["kafka"]
    version = kafka.first("version", "metadataVersion")
    slug = technology("kafka", kafka["version"].text())
    component.state("technology", slug, version.origin if version else resource.origin)
    _state_mode(resource, component, around)
    has_node_pools = bool(resource.parts)
    if has_node_pools:
        _state_pools(resource, component)
    else:
        component.state("instances", count(kafka["replicas"]), kafka["replicas"].origin)
        _state_storage(component, kafka["storage"])
        state_resources(component, kafka["resources"])
        heap = kafka["jvmOptions"]["-Xmx"]
        if heap.text():
            component.entry("settings", "-Xmx", heap.text(), heap.origin)
    state_settings(component, kafka["config"])
    _state_placement(component, kafka, resource.origin)


def _state_mode(resource: Resource, component: Component, around: DraftContext) -> None:
    """Record whether a Kafka cluster uses KRaft or ZooKeeper, and add its dependency on ZooKeeper."""
    zookeeper = resource.spec["zookeeper"]
    kraft = resource.item.annotation("strimzi.io/kraft")
    if zookeeper.is_unknown:
        return
    if zookeeper:
        component.state("mode", "zookeeper", zookeeper.origin)
        target = around.directory.named(resource.namespace, f"{resource.item.name}-zookeeper-client")
        if target is not None:
            component.depend(target.name, zookeeper.origin)
    elif kraft.text() == "enabled":
        component.state("mode", "kraft", kraft.origin)
    elif resource.parts:
        component.state("mode", "kraft", resource.parts[0].origin.noted("node pools without ZooKeeper"))


def _state_pools(resource: Resource, component: Component) -> None:
    """Set the brokers, voters, disk and resources of a Kafka cluster from its node pools."""
    brokers = [pool for pool in resource.parts if "broker" in _roles(pool)]
    voters = [pool for pool in resource.parts if "controller" in _roles(pool)]
    if all(is_certain(pool.spec["roles"]) for pool in resource.parts):
        _state_sum(component, "instances", brokers)
        _state_sum(component, "voters", voters)
    for pool in brokers:
        if component.stated("disk.size") is None:
            _state_storage(component, pool.spec["storage"])
        if component.stated("scheduling") is None:
            state_resources(component, pool.spec["resources"])


def _roles(pool: Object) -> set[str | None]:
    """Return the roles of a node pool; "broker" if it sets none."""
    return {role.text() for role in pool.spec["roles"].each()} or {"broker"}


def _state_sum(component: Component, field: str, pools: list[Object]) -> None:
    """Set `field` to the sum of the pools' replicas, if all of them are certain."""
    replica_fields = [pool.spec["replicas"] for pool in pools if count(pool.spec["replicas"]) is not None]
    if not replica_fields or not all(is_certain(pool.spec["replicas"]) for pool in pools):
        return
    origin = replica_fields[0].origin
    if len(replica_fields) > 1:
        origin = origin.noted(f"pools {' and '.join(pool.name for pool in pools)} combined")
    component.state(field, sum(part.integer() or 0 for part in replica_fields), origin)


def _state_storage(component: Component, storage: Part) -> None:
    """Set the disk size of one node to the sum of its volumes."""
    volumes = list(storage["volumes"].each()) if storage["volumes"].is_list else [storage]
    sizes = [amount(volume["size"]) for volume in volumes if volume["size"]]
    if sizes and all(sizes):
        total = sum((volume_size for volume_size in sizes if volume_size is not None), Decimal(0))
        origin = volumes[0]["size"].origin
        if len(sizes) > 1:
            origin = origin.noted(f"{len(sizes)} volumes")
        component.state("disk.size", size(int(total)), origin)


def _state_placement(component: Component, kafka: Part, origin: Origin) -> None:
    """Set the zone spread and anti-affinity of Kafka or ZooKeeper pods.

    If any `scheduling` field is set, also set the disruption budget and probes that Strimzi adds.
    """
    rack = kafka["rack"]["topologyKey"]
    if rack.text():
        component.state("scheduling.spread", "zone" if "zone" in (rack.text() or "") else None, rack.origin)
    pod = kafka["template"]["pod"]
    anti_affinity = pod["affinity"]["podAntiAffinity"]
    strengths = (
        strength for strength in ("required", "preferred") if anti_affinity[f"{strength}{_WHILE_SCHEDULED}"].is_list
    )
    component.state("scheduling.anti_affinity", next(strengths, None), anti_affinity.origin)
    if component.stated("scheduling") is None:
        return
    budget = kafka["template"]["podDisruptionBudget"]["maxUnavailable"]
    declared_count = count(budget)
    budget_origin = budget.origin if declared_count is not None else origin.noted("Strimzi's default")
    component.state("scheduling.disruption_budget.max_unavailable", count(budget, 1), budget_origin)
    for kind in ("liveness", "readiness"):
        component.item("health_check", kind, origin.noted("Strimzi probes brokers"))


def _state_zookeeper(resource: Resource, component: Component, around: DraftContext) -> None:
    """Set the nodes, storage, resources and placement of the ZooKeeper of a Kafka cluster."""
    zookeeper = resource.spec["zookeeper"]
    component.state("technology", "zookeeper", zookeeper.origin)
    component.state("instances", count(zookeeper["replicas"]), zookeeper["replicas"].origin)
    _state_storage(component, zookeeper["storage"])
    state_resources(component, zookeeper["resources"])
    _state_placement(component, zookeeper, resource.origin)


# Topics


def state_topics(objects: Objects, names: dict[tuple[str, str], str], around: DraftContext) -> list[Object]:
    """Add each KafkaTopic to its broker, and return the topics whose cluster is not in the files.

    `names` gives the broker's name by the namespace and name of its Kafka resource.
    """
    orphans = []
    for item in objects.of(TOPIC):
        broker = around.draft.find(names.get((item.namespace, item.label(_CLUSTER) or ""), ""))
        if broker is None:
            orphans.append(item)
            continue
        topic_name = item.spec["topicName"]
        name = as_name(topic_name.text() or item.name)
        if name:
            _state_topic(broker, name, item)
    return orphans


def _state_topic(broker: Component, name: str, item: Object) -> None:
    """Add a topic to the broker, with its partitions, replicas, retention, cleanup and other settings."""
    topic = broker.topic(name, item.origin)
    config = item.spec["config"]
    for field, key in (("partitions", "partitions"), ("replication_factor", "replicas")):
        if declared_count := count(item.spec[key]):
            topic.state(field, declared_count, item.spec[key].origin)
    min_insync, retention_ms, cleanup = (
        config[key] for key in ("min.insync.replicas", "retention.ms", "cleanup.policy")
    )
    topic.state("min_insync_replicas", count(min_insync), min_insync.origin)
    if (milliseconds := retention_ms.integer()) is not None:
        retention = "unlimited" if milliseconds < 0 else duration(Decimal(milliseconds) / 1000)
        topic.state("retention", retention, retention_ms.origin)
    policy = ",".join(part.strip() for part in (cleanup.text() or "").split(","))
    topic.state("cleanup", _CLEANUP.get(policy), cleanup.origin)
    for key, value in config.items():
        if key not in ("min.insync.replicas", "retention.ms", "cleanup.policy") and value.text() is not None:
            topic.entry("settings", key, value.value, value.origin)


# Kafka clients


def _state_client(resource: Resource, component: Component, around: DraftContext) -> None:
    """Set the instances and memory of a Kafka Connect or bridge, and its dependency on the cluster."""
    component.state("instances", count(resource.spec["replicas"], 1), resource.spec["replicas"].origin)
    state_memory(component, resource.spec["resources"])
    _depend_on_cluster(resource, component, resource.spec["bootstrapServers"], alias=None, around=around)


def _state_mirror(resource: Resource, component: Component, around: DraftContext) -> None:
    """Set the instances and memory of a MirrorMaker, and its dependencies on its source and target clusters."""
    component.state("instances", count(resource.spec["replicas"], 1), resource.spec["replicas"].origin)
    state_memory(component, resource.spec["resources"])
    for cluster in (*resource.spec["clusters"].each(), resource.spec["target"]):
        _depend_on_cluster(resource, component, cluster["bootstrapServers"], cluster["alias"], around)
    for mirror in resource.spec["mirrors"].each():
        source = mirror["source"]
        _depend_on_cluster(resource, component, source["bootstrapServers"], source["alias"], around)


def _depend_on_cluster(
    resource: Resource, component: Component, servers: Part, alias: Part | None, around: DraftContext
) -> None:
    """Let the component depend on the Kafka cluster that the bootstrap `servers` name.

    If the files do not describe that cluster, add a broker named after `alias`, if there is one.
    """
    for address in named_hosts(servers.text() or ""):
        target = around.directory.host(address.host, resource.namespace)
        if target is not None:
            component.depend(target.name, servers.origin)
            return
    name = as_name(alias.text() or "") if alias is not None and servers else ""
    if alias is not None and name and name != component.name:
        broker = around.draft.component("brokers", name, alias.origin)
        broker.state("technology", "kafka", servers.origin)
        component.depend(name, servers.origin)
