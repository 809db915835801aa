"""Drafts the datastores and brokers of operators whose resources set little more than counts and sizes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from msgspec import Struct

from archlint.analysis.settings.configuration import size
from archlint.importers.drafting.draft import Component, Section
from archlint.importers.drafting.startup import last_heap
from archlint.importers.sources.kubernetes.amounts import amount
from archlint.importers.sources.kubernetes.members import may_lead
from archlint.importers.sources.kubernetes.operators.resource import (
    DraftContext,
    Resource,
    count,
    state_memory,
    state_no_backup,
    state_settings,
    state_size,
    technology,
)
from archlint.production.certainty import is_certain
from archlint.production.objects import Objects
from archlint.production.parts import Part

EACH = "*"
"""A step of a path that goes to every item of a list."""

KeyPath = tuple[str, ...]


class OperatorSchema(Struct, frozen=True):
    """The paths of the settings in one kind of resource.

    `services` and `replica_services` are the names of the Services for the primary and for replicas, with `{}` for the
    resource's name. `default_nodes` is the operator's default number of nodes.
    """

    section: Section
    slug: str
    nodes: KeyPath
    services: KeyPath = ("{}",)
    disk: KeyPath = ()
    version: KeyPath = ("version",)
    settings: KeyPath = ()
    default_nodes: int | None = None
    replica_services: KeyPath = ()
    roles: KeyPath = ()
    backup: KeyPath = ()
    """The path of its backup settings."""
    sentinels: KeyPath = ()
    """The path of the number of Sentinels, which promote a replica."""


_JVM_VARIABLES = ("ES_JAVA_OPTS", "OPENSEARCH_JAVA_OPTS")
_CLAIM = ("volumeClaimTemplates", EACH, "spec", "resources", "requests", "storage")
_DISK = ("resources", "requests", "storage")

SHAPES: Mapping[str, OperatorSchema] = frozendict(
    {
        "RabbitmqCluster.rabbitmq.com": OperatorSchema(
            "brokers",
            "rabbitmq",
            ("replicas",),
            ("{}", "{}-nodes"),
            ("persistence", "storage"),
            ("image",),
            default_nodes=1,
        ),
        "RedisFailover.databases.spotahome.com": OperatorSchema(
            "caches",
            "redis",
            ("redis", "replicas"),
            ("rfr-{}", "rfs-{}", "rfrm-{}"),
            version=("redis", "image"),
            disk=("redis", "storage", "persistentVolumeClaim", "spec", *_DISK),
            replica_services=("rfrs-{}",),
            sentinels=("sentinel", "replicas"),
            default_nodes=3,
        ),
        **{
            f"{kind}.redis.redis.opstreelabs.in": OperatorSchema(
                "caches",
                "redis",
                nodes,
                ("{}", "{}-master", "{}-leader"),
                version=("kubernetesConfig", "image"),
                disk=("storage", "volumeClaimTemplate", "spec", *_DISK),
                replica_services=("{}-replica", "{}-follower"),
                sentinels=("sentinel", "size"),
                default_nodes=default_nodes,
            )
            for kind, nodes, default_nodes in (
                ("Redis", (), 1),
                ("RedisCluster", ("clusterSize",), None),
                ("RedisReplication", ("clusterSize",), None),
            )
        },
        "Prometheus.monitoring.coreos.com": OperatorSchema(
            "datastores",
            "prometheus",
            ("replicas",),
            ("prometheus-operated", "prometheus-{}"),
            ("storage", "volumeClaimTemplate", "spec", *_DISK),
            default_nodes=1,
        ),
        "Dragonfly.dragonflydb.io": OperatorSchema("caches", "dragonfly", ("replicas",), version=("image",)),
        "Elasticsearch.elasticsearch.k8s.elastic.co": OperatorSchema(
            "datastores",
            "elasticsearch",
            ("nodeSets", EACH, "count"),
            ("{}-es-http", "{}-es-transport"),
            ("nodeSets", EACH, *_CLAIM),
            roles=("config", "node.roles"),
        ),
        "OpenSearchCluster.opensearch.opster.io": OperatorSchema(
            "datastores",
            "opensearch",
            ("nodePools", EACH, "replicas"),
            disk=("nodePools", EACH, "diskSize"),
            version=("general", "version"),
            roles=("roles",),
        ),
        "MongoDBCommunity.mongodbcommunity.mongodb.com": OperatorSchema(
            "datastores",
            "mongodb",
            ("members",),
            ("{}-svc",),
            ("statefulSet", "spec", *_CLAIM),
            settings=("additionalMongodConfig",),
        ),
        "PerconaServerMongoDB.psmdb.percona.com": OperatorSchema(
            "datastores",
            "mongodb",
            ("replsets", EACH, "size"),
            ("{}-rs0", "{}-mongos"),
            version=("image",),
            disk=("replsets", EACH, "volumeSpec", "persistentVolumeClaim", *_DISK),
            backup=("backup",),
        ),
        "PerconaXtraDBCluster.pxc.percona.com": OperatorSchema(
            "datastores",
            "mysql",
            ("pxc", "size"),
            ("{}-pxc", "{}-haproxy", "{}-proxysql"),
            version=("pxc", "image"),
            disk=("pxc", "volumeSpec", "persistentVolumeClaim", *_DISK),
            replica_services=("{}-haproxy-replicas",),
            backup=("backup",),
        ),
        "InnoDBCluster.mysql.oracle.com": OperatorSchema(
            "datastores",
            "mysql",
            ("instances",),
            disk=("datadirVolumeClaimTemplate", *_DISK),
            backup=("backupSchedules",),
        ),
        "MariaDB.k8s.mariadb.com": OperatorSchema(
            "datastores",
            "mariadb",
            ("replicas",),
            ("{}", "{}-primary"),
            ("storage", "size"),
            ("image",),
            default_nodes=1,
            replica_services=("{}-secondary",),
        ),
        "PostgresCluster.postgres-operator.crunchydata.com": OperatorSchema(
            "datastores",
            "postgresql",
            ("instances", EACH, "replicas"),
            ("{}-ha", "{}-primary", "{}-pgbouncer"),
            ("instances", EACH, "dataVolumeClaimSpec", *_DISK),
            ("postgresVersion",),
            ("patroni", "dynamicConfiguration", "postgresql", "parameters"),
            replica_services=("{}-replicas",),
        ),
        "CassandraDatacenter.cassandra.datastax.com": OperatorSchema(
            "datastores",
            "cassandra",
            ("size",),
            ("{}-service", "{}-all-pods-service"),
            ("storageConfig", "cassandraDataVolumeClaimSpec", *_DISK),
            ("serverVersion",),
            settings=("config", "cassandra-yaml"),
        ),
        "ScyllaCluster.scylla.scylladb.com": OperatorSchema(
            "datastores",
            "scylladb",
            ("datacenter", "racks", EACH, "members"),
            ("{}-client",),
            ("datacenter", "racks", EACH, "storage", "capacity"),
        ),
        "CrdbCluster.crdb.cockroachlabs.com": OperatorSchema(
            "datastores",
            "cockroachdb",
            ("nodes",),
            ("{}-public", "{}"),
            ("dataStore", "pvc", "spec", *_DISK),
            ("cockroachDBVersion",),
        ),
        "ZookeeperCluster.zookeeper.pravega.io": OperatorSchema(
            "datastores",
            "zookeeper",
            ("replicas",),
            ("{}-client", "{}-headless"),
            ("persistence", "spec", *_DISK),
            ("image", "tag"),
        ),
    }
)

KIBANA = "Kibana.kibana.k8s.elastic.co"


def resources_of(objects: Objects) -> Iterator[Resource]:
    """Yield a component for each custom resource of a kind in `SHAPES`, and for each Kibana."""
    for kind, shape in SHAPES.items():
        for item in objects.of(kind):
            # Map each Service name to whether it leads to read-only replicas.
            services = {name_pattern.format(item.name): False for name_pattern in shape.services}
            services |= {name_pattern.format(item.name): True for name_pattern in shape.replica_services}
            yield Resource(item, shape.section, item.name, services, _state_store)
    for item in objects.of(KIBANA):
        yield Resource(item, "services", item.name, {f"{item.name}-kb-http": False}, _state_kibana)


def _state_store(resource: Resource, component: Component, around: DraftContext) -> None:
    """Set the technology, nodes, disk, failover, settings, backup and voters of a resource, by its `OperatorSchema`."""
    shape = SHAPES[resource.item.kind]
    spec = resource.spec
    version = _first_value_at(spec, shape.version)
    version_or_image_tag = (version.text() or "").rpartition(":")[2]
    component.state(
        "technology", technology(shape.slug, version_or_image_tag), version.origin if version else resource.origin
    )
    if not shape.nodes or all(map(is_certain, _values_at(spec, shape.nodes))):
        _state_nodes(resource, component, shape)
    absent = spec["-"]  # no resource has this key
    state_size(component, _first_value_at(spec, shape.disk) if shape.disk else absent)
    if shape.sentinels and (sentinels := spec.at(*shape.sentinels[:-1])).is_mapping:
        component.state("failover.automatic", True, sentinels.origin.noted("a sentinel promotes a replica"))
        component.state("mode", "sentinel", sentinels.origin)
        voters = spec.at(*shape.sentinels)
        component.state("replication.voters", count(voters) or None, voters.origin)
    if shape.settings:
        state_settings(component, spec.at(*shape.settings))
    if shape.backup:
        state_no_backup(resource, component, around, spec.at(*shape.backup))
    if shape.roles:  # a search cluster, whose `nodes` path starts at its list of node sets
        node_sets = spec[shape.nodes[0]]
        if is_certain(node_sets):
            _state_voters(component, node_sets, shape)
            _state_heap(component, node_sets)


def _state_heap(component: Component, sets: Part) -> None:
    """Set the heap and memory limit of the search node set whose heap takes the largest share of its limit."""
    candidates = []
    for node_set in sets.each():
        # Elastic's operator has a pod template. OpenSearch's has the same fields on the set.
        containers = node_set.at("podTemplate", "spec", "containers").each()
        node = next((container for container in containers if container["name"].text() == "elasticsearch"), node_set)
        variables = [entry["value"] for entry in node["env"].each() if entry["name"].text() in _JVM_VARIABLES]
        heap = last_heap((options.text() or "", options.origin) for options in (node["jvm"], *variables))
        limit = amount(node.at("resources", "limits", "memory"))
        if heap and limit:
            heap_size, _ = heap
            share_of_limit = (size(heap_size) or 0) / float(limit)
            candidates.append((share_of_limit, heap, node["resources"]))
    if candidates:
        _, heap, resources = max(candidates, key=lambda candidate: candidate[0])
        component.entry("settings", "-Xmx", *heap)
        state_memory(component, resources)


def _state_voters(component: Component, sets: Part, shape: OperatorSchema) -> None:
    """Record how many nodes of a search cluster may be its master, if that is not all of them."""
    voting = [node_set for node_set in sets.each() if _may_lead(node_set.at(*shape.roles))]
    if voting and len(voting) < len(list(sets.each())):
        count_key = shape.nodes[-1]
        voters = sum(count(node_set[count_key], 1) or 0 for node_set in voting)
        component.state("replication.voters", voters or None, voting[0].origin)


def _may_lead(roles: Part) -> bool:
    """Return whether a node set of a search cluster may be master. Without a list of roles, it may."""
    return not roles.is_list or may_lead(" ".join(role.text() or "" for role in roles.each()))


def _state_nodes(resource: Resource, component: Component, shape: OperatorSchema) -> None:
    """Set the instances of a resource to the sum of its node sets, or else to the operator's default."""
    spec = resource.spec
    # A node set without a count has one member.
    default_per_set = 1 if EACH in shape.nodes else None
    counts = []
    origins = []
    if shape.nodes:
        for part in _values_at(spec, shape.nodes):
            number = count(part) if part else default_per_set
            if number is not None:
                counts.append(number)
                origins.append(part.origin)
    if not counts:
        if shape.default_nodes is not None:
            component.state("instances", shape.default_nodes, resource.origin.noted("the operator's default"))
    elif resource.item.plain_kind == "RedisCluster":
        _state_shards(component, spec, counts[0])
    elif len(counts) == 1:
        component.state("instances", counts[0], origins[0])
    else:
        component.state("instances", sum(counts), origins[0].noted(f"total of {len(counts)} sets"))
        if spec["sharding"]["enabled"].flag():  # each MongoDB replica set is a shard
            component.state("shards", len(counts), spec["sharding"]["enabled"].origin)


def _state_shards(component: Component, spec: Part, size: int) -> None:
    """Set the instances and shards of a Redis cluster."""
    # `clusterSize` counts the leaders, and as many followers, unless these set their own numbers.
    leaders, followers = (count(spec[role]["replicas"], size) for role in ("redisLeader", "redisFollower"))
    if leaders is None or followers is None:
        return
    origin = spec["clusterSize"].origin
    component.state("instances", leaders + followers, origin.noted("leaders and followers"))
    component.state("shards", leaders or None, origin)
    component.state("mode", "cluster", origin)


def _values_at(part: Part, path: KeyPath) -> Iterator[Part]:
    """Yield the values at a path in which the step `EACH` goes to every item of a list."""
    if not path:
        yield part
        return
    step, *rest = path
    for inner in part.each() if step == EACH and not part.is_unknown else (part[step],):
        yield from _values_at(inner, tuple(rest))


def _first_value_at(part: Part, path: KeyPath) -> Part:
    """Return the first value that is set at a path, or an absent value."""
    # No resource has the key "-", so looking it up gives an absent value.
    return next((candidate for candidate in _values_at(part, path) if candidate), part["-"])


def _state_kibana(resource: Resource, component: Component, around: DraftContext) -> None:
    """Set the instances of a Kibana, and add its call to Elasticsearch."""
    component.state("instances", count(resource.spec["count"]), resource.spec["count"].origin)
    reference = resource.spec["elasticsearchRef"]["name"]
    target = around.directory.named(resource.namespace, f"{reference.text()}-es-http")
    if target is not None:
        component.call_without_rate(target.name, reference.origin)
