"""Drafts the stores and caches of AWS: databases, tables, buckets, file systems and search domains."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from archlint.importers.drafting.draft import INSTANCES, Component, Draft
from archlint.importers.drafting.quantities import duration
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.sources.cloud.amounts import state_ceiling
from archlint.importers.sources.cloud.backup_plans import may_be_in_plan
from archlint.importers.sources.cloud.facts import (
    DAY,
    GIB,
    state_count,
    state_instance_zones,
    state_managed_by,
    state_parameters,
    state_setting,
    state_size,
    state_technology,
    state_tier,
    state_zones,
)
from archlint.production.certainty import is_certain
from archlint.production.parts import Origin
from archlint.production.values import Value

_ENGINES = ("postgresql", "mysql", "mariadb", "sqlserver", "oracle")
_CLUSTER_BY_INSTANCE_TYPE = frozendict(
    {
        "aws_rds_cluster_instance": "aws_rds_cluster",
        "aws_docdb_cluster_instance": "aws_docdb_cluster",
        "aws_neptune_cluster_instance": "aws_neptune_cluster",
    }
)
_SHARDED_BY = (
    "num_node_groups", "node_group_configuration", "global_replication_group_id", "snapshot_name", "snapshot_arns",
)  # fmt: skip
"""Without all of these, a group of ElastiCache has one shard."""
_PARAMETER_GROUPS = ("aws_db_parameter_group", "aws_rds_cluster_parameter_group", "aws_elasticache_parameter_group")
_REPLICA_SOURCE = ("replicate_source_db", "source_db_instance_identifier", "SourceDBInstanceIdentifier")
_IDENTIFIER = ("identifier", "DBInstanceIdentifier")
_DAILY_BACKUP_NOTE = "automated backups: daily, with logs every five minutes"


def prepare(cloud: Cloud) -> None:
    """Merge cluster instances, bucket settings, EFS access points and table replicas into their parent resources."""
    for resource in cloud.of(*_CLUSTER_BY_INSTANCE_TYPE, "aws_db_instance"):
        cluster = cloud.single(resource.get("cluster_identifier", "db_cluster_identifier"), *_CLUSTERS)
        if cluster is not None:
            _merge_into_cluster(resource, cluster, cloud)
    for setting in cloud.of("aws_s3_bucket_versioning", "aws_s3_bucket_replication_configuration"):
        parent_bucket = cloud.single(setting.get("bucket"), "aws_s3_bucket")
        if parent_bucket is not None:
            parent_bucket.others.append(setting.body)
    for point in cloud.of("aws_efs_access_point"):
        for file_system in cloud.reached(point.get("file_system_id"), "aws_efs_file_system"):
            cloud.stand_for(point.id, file_system.id)
    for resource in cloud.of("aws_dynamodb_table_replica"):
        table = cloud.single(resource.get("global_table_arn"), "aws_dynamodb_table")
        if table is not None:
            table.others.append(resource.body)


def _merge_into_cluster(resource: Resource, cluster: Resource, cloud: Cloud) -> None:
    """Make a database instance a member of its cluster, instead of a component of its own."""
    cloud.stand_for(resource.id, cluster.id)
    resource.count = 0  # so that it gets no component
    # The cluster's size is only known if the count of each of its instance resources is.
    is_first_member = not cluster.others
    cluster.is_counted = resource.is_counted and (cluster.is_counted or is_first_member)
    cluster.counted_at = cluster.counted_at or resource.counted_at
    cluster.others.extend([resource.body, *resource.others])


_CLUSTERS = ("aws_rds_cluster", "aws_docdb_cluster", "aws_neptune_cluster")


def _engine_slug(text: str) -> str | None:
    """Return the technology of an RDS or Aurora engine name, such as "postgresql", or None if it is unknown."""
    text = text.lower().removeprefix("aurora-")
    # Spell both `postgres` and `postgresql` as `postgresql`.
    text = text.replace("postgres", "postgresql").replace("postgresqlql", "postgresql")
    if text == "aurora":  # the original, MySQL-compatible engine
        return "mysql"
    return next((engine for engine in _ENGINES if text.startswith(engine)), None)


def _state_rds_instance(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the engine, standby, zone, size, backups, replica source and parameters of an RDS instance."""
    engine = resource.get("engine")
    mode = _engine_slug(engine.text() or "")
    component.state("model", "relational", resource.origin)
    component.state("mode", mode, engine.origin)
    state_technology(component, "rds", resource.get("engine_version") or engine)
    is_multi_az = resource.get("multi_az", "MultiAZ").flag()
    is_unset = resource.is_unset("multi_az", "MultiAZ")
    _state_multi_az(component, False if is_unset else is_multi_az, resource, is_unset)
    zone = resource.get("availability_zone")
    if zone.text() and not is_multi_az:
        state_zones(component, zone)
    state_size(component, "disk.size", resource.get("allocated_storage"), GIB)
    state_setting(component, "instance_class", resource.get("instance_class", "DBInstanceClass"))
    _state_rds_backup(resource, component, cloud)
    _state_unsafe_deletion(resource, component, cloud)
    source_reference = resource.get(*_REPLICA_SOURCE)
    source = cloud.single(source_reference) or _database_by_identifier(source_reference, cloud)
    if source is not None and source.component is not None and source is not resource:
        component.state("replica_of", source.component.name, source_reference.origin)
    groups = cloud.reached(resource.get("parameter_group_name", "DBParameterGroupName"), *_PARAMETER_GROUPS)
    state_parameters(component, mode or "", groups)


def _database_by_identifier(reference: Value, cloud: Cloud) -> Resource | None:
    """Return the only RDS instance with this identifier, which may be the end of an ARN, or None."""
    name = (reference.template() or "").rpartition(":")[2]
    matches = [
        database for database in cloud.of("aws_db_instance") if name and database.get(*_IDENTIFIER).text() == name
    ]
    return matches[0] if len(matches) == 1 else None


def _state_multi_az(component: Component, is_multi_az: bool | None, resource: Resource, is_default: bool) -> None:
    """Set two instances with automatic failover for Multi-AZ, one instance without it, and nothing if unknown."""
    multi_az = resource.get("multi_az", "MultiAZ")
    if is_multi_az:
        component.state(INSTANCES, 2, multi_az.origin)
        component.state(
            "replication", {"mode": "sync", "factor": 2}, multi_az.origin.noted("a standby in another zone")
        )
        component.state("failover", {"automatic": True, "scope": "zone"}, multi_az.origin)
        state_tier(component, "multi-az", multi_az.origin)
    elif is_multi_az is False:
        origin = resource.origin.noted("no MultiAZ: one instance") if is_default else multi_az.origin
        component.state(INSTANCES, 1, origin)
        state_tier(component, "single-az", origin)


def _may_be_replica(resource: Resource) -> bool:
    """Return whether a database names a source to replicate.

    The source then has the data and the backups, even if it is in another region or repository.
    """
    written = resource.body.part.value if resource.body.part.is_mapping else {}
    return any(written.get(name) not in (None, "") for name in _REPLICA_SOURCE)


def _state_rds_backup(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the automated backups of an RDS database, or `none` if they are kept for 0 days and no plan saves it."""
    retention = resource.get("backup_retention_period")
    day_count = retention.integer()
    if not day_count and _may_be_replica(resource):
        return
    if day_count is None:
        if resource.is_complete and not retention:
            _state_daily_backup(component, days=1, origin=resource.origin.noted("kept for one day by default"))
    elif day_count > 0:
        _state_daily_backup(component, day_count, retention.origin.noted(_DAILY_BACKUP_NOTE))
    elif day_count == 0 and not may_be_in_plan(resource, cloud):
        # A value without its own position was filled in as Terraform's default.
        is_default = retention.origin == resource.body.origin
        component.state(
            "backup", "none", retention.origin.based_on("default of Terraform") if is_default else retention.origin
        )


def _state_unsafe_deletion(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Record the settings that let Terraform destroy a database without leaving a snapshot or backup."""
    skips_snapshot = resource.get("skip_final_snapshot")
    protected = resource.get("deletion_protection")
    is_unprotected = resource.prevents_destroy is False and (
        protected.flag() is False or resource.is_unset("deletion_protection")
    )
    # By default the automated backups are deleted with the database.
    deletes_backups = resource.get("delete_automated_backups").flag() or resource.is_unset("delete_automated_backups")
    if (
        skips_snapshot.flag()
        and is_unprotected
        and deletes_backups
        and not _may_be_replica(resource)
        and not may_be_in_plan(resource, cloud)
    ):
        component.entry("settings", "skip_final_snapshot", True, skips_snapshot.origin)
        component.entry("settings", "deletion_protection", False, protected.origin if protected else resource.origin)


def _state_unsafe_replacement(resource: Resource, component: Component) -> None:
    """Record that CloudFormation would delete a datastore on replacement, although it retains it on removal."""
    policies = resource.policies
    if policies is None or policies.get("UpdateReplacePolicy"):
        return
    may_be_protected = not resource.is_unset("deletion_protection_enabled")
    if may_be_protected:
        return
    if (deletion_policy := policies.get("DeletionPolicy")).text() in ("Retain", "RetainExceptOnCreate"):
        state_setting(component, "DeletionPolicy", deletion_policy)
        component.entry(
            "settings", "UpdateReplacePolicy", "Delete", deletion_policy.origin.without("UpdateReplacePolicy")
        )


def _state_daily_backup(component: Component, days: int, origin: Origin) -> None:
    """Set daily backups, with point-in-time recovery to five minutes, that are kept for `days`."""
    component.state("backup", {"every": "1d", "point_in_time": "5m", "retention": duration(days * DAY)}, origin)


def _state_db_cluster(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the engine, nodes, zones, backups and parameters of an RDS, Aurora, DocumentDB or Neptune cluster."""
    engine = resource.get("engine")
    engine_name = engine.text() or ""
    is_aurora = resource.type == "aws_rds_cluster" and (engine_name.startswith("aurora") or not engine_name)
    component.state("mode", _engine_slug(engine_name) if resource.type == "aws_rds_cluster" else None, engine.origin)
    if is_aurora:
        state_technology(component, "aurora", resource.get("engine_version") or engine)
    elif resource.type == "aws_rds_cluster":
        state_technology(component, "rds", resource.get("engine_version") or engine)
        state_tier(component, "multi-az-cluster", engine.origin)
        component.state(INSTANCES, 3, engine.origin.noted("a Multi-AZ cluster: one writer, two readers"))
    elif resource.type == "aws_docdb_cluster" and resource.get("engine_version"):
        state_technology(component, "documentdb", resource.get("engine_version"))
    if resource.type == "aws_rds_cluster":
        component.state("model", "relational", resource.origin)
    _state_cluster_instances(resource, component, cloud)
    _state_rds_backup(resource, component, cloud)
    _state_unsafe_deletion(resource, component, cloud)
    groups = cloud.reached(resource.get("db_cluster_parameter_group_name"), *_PARAMETER_GROUPS)
    state_parameters(component, _engine_slug(engine_name) or "", groups)


def _state_cluster_instances(cluster: Resource, component: Component, cloud: Cloud) -> None:
    """Set a database cluster's instance class and, if its size is known, its node count, failover and zones."""
    members = cluster.others  # the bodies of its instance resources
    if not members:
        return
    state_setting(component, "instance_class", members[0].get("instance_class", "DBInstanceClass"))
    autoscaled_readers = _fewest_readers(cluster, cloud) if cluster.is_counted else None
    if autoscaled_readers is None:
        return

    nodes = max(len(members), 1 + autoscaled_readers)
    are_all_declared = nodes == len(members)
    origin = members[0].origin
    if cluster.counted_at is not None and are_all_declared:  # point at Terraform's `count` or `for_each`
        origin = cluster.counted_at.also_at(origin)
    component.state(INSTANCES, nodes, origin)
    if nodes > 1:
        component.state("failover.automatic", True, members[0].origin.noted("a reader takes over"))

    zones = {member.get("availability_zone").text() or "" for member in members}
    if are_all_declared and all(zones):
        component.state("zones", sorted(zones), members[0].get("availability_zone").origin)


def _fewest_readers(cluster: Resource, cloud: Cloud) -> int | None:
    """Return the minimum of readers that autoscaling keeps in a cluster: 0 without autoscaling, None if hidden.

    No resource describes these readers.
    """
    for target in cloud.of("aws_appautoscaling_target"):
        scaled = target.get("resource_id")
        if cluster.id in scaled.targets() or scaled.text() == f"cluster:{cluster.physical}":
            least = target.get("min_capacity")
            return None if least.is_hidden else least.integer() or 0
    return 0


def _state_dynamodb_table(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the billing mode, capacity, backups, keys, indexes and replicas of a DynamoDB table."""
    component.state("model", "key-value", resource.origin)
    _state_table_capacity(resource, component)
    _state_table_recovery(resource, component, cloud)
    _state_unsafe_replacement(resource, component)
    global_indexes = resource.get("global_secondary_index", "global_secondary_indexes")
    if count := len(list(global_indexes.blocks())):
        component.state("indexes.global_secondary", count, global_indexes.origin)
    _state_partition_keys(resource, component, global_indexes)
    replicas = resource.get("replica", "replicas")
    # CloudFormation's `Replicas` includes the table's own region, but Terraform's `replica` doesn't.
    unlisted_home_region = 0 if resource.get("replicas") else 1
    separate_replicas = len(resource.others)
    region_count = len(list(replicas.blocks())) + separate_replicas + unlisted_home_region
    if region_count > 1:
        state_tier(component, "global", replicas.origin)
        component.state("replication", {"mode": "multi-leader", "factor": region_count}, replicas.origin)


def _state_table_capacity(resource: Resource, component: Component) -> None:
    """Set the billing mode of a DynamoDB table, and its capacity units if they are provisioned."""
    mode = resource.get("billing_mode")
    mode_name = {"PAY_PER_REQUEST": "on-demand", "PROVISIONED": "provisioned"}.get(mode.text() or "")
    if mode_name is None and resource.is_complete and not mode:
        mode_name = "provisioned" if resource.get("provisioned_throughput") else "on-demand"
    component.state("mode", mode_name, mode.origin)
    if mode_name == "provisioned":
        throughput = resource.at("provisioned_throughput")
        for key, attribute in (("ReadCapacityUnits", "read_capacity"), ("WriteCapacityUnits", "write_capacity")):
            value = resource.get(attribute) or throughput.get(key)
            state_ceiling(component, key, [value])


def _state_table_recovery(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the point-in-time recovery of a DynamoDB table, or `none` if it is off and the table needs it."""
    table = resource.at("replicas") or resource.body  # a global table of CloudFormation sets it for each region
    recovery = table.get("point_in_time_recovery", "point_in_time_recovery_specification").block()
    enabled = recovery.get("enabled", "point_in_time_recovery_enabled")
    if enabled.flag():
        origin = enabled.origin.noted("restores to any second in the last 35 days, up to five minutes ago")
        days = recovery.get("recovery_period_in_days").integer() or 35
        component.state("backup", {"point_in_time": "5m", "retention": duration(days * DAY)}, origin)
    elif enabled.flag() is False or (resource.is_complete and not recovery):
        expires = resource.get("ttl", "time_to_live_specification").block().get("enabled").flag()
        # Data that expires and the locks of Terraform need no backup. A plan of AWS Backup may save the table.
        if not (expires or resource.get("hash_key").text() == "LockID" or may_be_in_plan(resource, cloud)):
            component.state("backup.point_in_time", "none", enabled.origin if enabled else resource.origin)


def _state_partition_keys(resource: Resource, component: Component, global_indexes: Value) -> None:
    """Set the partition key of a DynamoDB table, and the key and projection of each global index."""
    if key := _hash_key(resource.body):
        component.state("partition_key", key.text(), key.origin)
    projections: dict[str, list[Value]] = {}
    for index in global_indexes.blocks():
        key = _hash_key(index)
        if name := key.text():
            component.item("indexes.keys", name, key.origin)
            projection = index.get("projection_type") or index.get("projection").block().get("projection_type")
            projections.setdefault(name, []).append(projection)
    for name, values in projections.items():
        _state_projection(component, name, values)


def _state_projection(component: Component, key: str, projections: list[Value]) -> None:
    """Set the widest projection of the indexes with this key, unless the size of their entries stays unknown."""
    whole_items = [projection for projection in projections if projection.text() == "ALL"]
    if whole_items:
        component.entry("settings", f"ProjectionType.{key}", "ALL", whole_items[0].origin)
    elif all(projection.text() == "KEYS_ONLY" for projection in projections):
        component.entry("settings", f"ProjectionType.{key}", "KEYS_ONLY", projections[0].origin)


def _hash_key(table: Value) -> Value:
    """Return the name of the partition key of a DynamoDB table or index."""
    schema = (key for key in table.get("key_schema").blocks() if key.get("key_type").text() == "HASH")
    return next((key.get("attribute_name") for key in schema), table.get("hash_key"))


def _state_bucket(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the versioning of an S3 bucket, and mark the buckets that it replicates to as its replicas."""
    component.state("model", "object", resource.origin)
    # Terraform may declare these settings in separate resources, whose bodies are in `others`.
    for body in (resource.body, *resource.others):
        rules = (body.at("replication_configuration") or body).get("rule", "rules")
        is_off = {rule.get("status").text() for rule in rules.blocks()} == {"Disabled"}
        if not is_off:
            for _, replica in cloud.components(rules):
                # With two-way replication, only record the first direction.
                if replica is not component and component.stated("replica_of") != replica.name:
                    replica.state("replica_of", component.name, rules.origin)
        versioning = body.get("versioning", "versioning_configuration").block()
        enabled = versioning.get("enabled", "status")
        if enabled.flag() or enabled.text() == "Enabled":
            component.entry("settings", "versioning", "enabled", enabled.origin)


def _state_file_system(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the zone, tier, throughput mode and stack policies of an EFS file system."""
    _state_unsafe_replacement(resource, component)
    zone = resource.get("availability_zone_name")
    if zone.text():
        state_zones(component, zone)
    if (zone and not zone.part.is_unknown) or resource.is_unset("availability_zone_name"):
        state_tier(component, "one-zone" if zone else "regional", zone.origin if zone else resource.origin)
    mode = resource.get("throughput_mode")
    component.state("mode", (mode.text() or "").lower() or None, mode.origin)


def _state_search_domain(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the version, nodes, dedicated masters and disk size of an OpenSearch or Elasticsearch domain."""
    version = resource.get("engine_version", "elasticsearch_version")
    # The version looks like `OpenSearch_2.11` or `7.10`.
    slug, _, number = (version.text() or "").rpartition("_")
    engine = {"Elasticsearch": "elasticsearch", "OpenSearch": "opensearch"}.get(slug)
    default_engine = "elasticsearch" if resource.type == "aws_elasticsearch_domain" else "opensearch"
    component.state(
        "technology", f"{engine or default_engine}@{number}" if number[:1].isdigit() else default_engine, version.origin
    )
    state_managed_by(component, "amazon-opensearch", resource.origin)
    component.state("model", "search", resource.origin)
    cluster = resource.get("cluster_config", "elasticsearch_cluster_config").block()
    state_count(component, INSTANCES, cluster.get("instance_count"), 1)
    if cluster.get("dedicated_master_enabled").flag():
        state_count(component, "replication.voters", cluster.get("dedicated_master_count"), 1)
    if resource.at("ebs_options").get("ebs_enabled").flag() is not False:
        state_size(component, "disk.size", resource.at("ebs_options").get("volume_size"), GIB)


def _state_replication_group(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the version, shards, nodes, failover, zones and backups of an ElastiCache replication group."""
    state_technology(component, "elasticache", resource.get("engine_version") or resource.get("engine"))
    _state_cache_topology(resource, component)
    state_setting(component, "node_type", resource.get("node_type", "cache_node_type"))
    failover = resource.get("automatic_failover_enabled")
    if failover.flag() is not None:
        component.state("failover.automatic", failover.flag(), failover.origin)
    if resource.get("multi_az_enabled", "MultiAZEnabled").flag():
        state_tier(component, "multi-az", resource.get("multi_az_enabled", "MultiAZEnabled").origin)
    state_zones(component, resource.get("preferred_cache_cluster_azs", "PreferredCacheClusterAZs"))
    _state_cache_parameters(resource, component, cloud)
    _state_snapshots(resource, component)


def _state_cache_topology(resource: Resource, component: Component) -> None:
    """Set the mode, shards and nodes of a replication group from its shard count, node count or list of shards."""
    shards, replicas = _shards_and_replicas(resource)
    nodes = resource.get("num_cache_clusters", "number_cache_clusters")
    has_one_shard = not shards and not nodes and resource.is_unset(*_SHARDED_BY)
    shard_count = shards.integer() or 0
    node_count = nodes.integer() or 0
    replicas_per_shard = replicas.integer()
    if shard_count > 1 and replicas_per_shard is not None:
        component.state("mode", "cluster", shards.origin)
        component.state("shards", shard_count, shards.origin)
        component.state(INSTANCES, shard_count * (1 + replicas_per_shard), replicas.origin)
    elif node_count > 0:
        component.state("mode", "replication", nodes.origin)
        component.state(INSTANCES, node_count, nodes.origin)
    elif (shard_count == 1 or has_one_shard) and replicas_per_shard is not None:
        component.state("mode", "replication", (shards or replicas).origin)
        component.state(INSTANCES, 1 + replicas_per_shard, replicas.origin)
    else:
        _state_listed_shards(resource.get("node_group_configuration"), replicas, component)


def _state_listed_shards(shards: Value, default_replicas: Value, component: Component) -> None:
    """Set the shard and node counts from a list of shards, each of which may have its own number of replicas."""
    replica_counts = [(shard.get("replica_count") or default_replicas).integer() for shard in shards.blocks()]
    if not replica_counts or None in replica_counts or not is_certain(shards.part):
        return
    if len(replica_counts) > 1:
        component.state("mode", "cluster", shards.origin)
        component.state("shards", len(replica_counts), shards.origin)
    else:
        component.state("mode", "replication", shards.origin)
    primaries = len(replica_counts)
    component.state(INSTANCES, primaries + sum(count or 0 for count in replica_counts), shards.origin)


def _state_cache_parameters(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the Redis settings from the parameter group of an ElastiCache resource."""
    reference = resource.get("parameter_group_name", "cache_parameter_group_name")
    groups = cloud.reached(reference, *_PARAMETER_GROUPS) or cloud.called(reference, "aws_elasticache_parameter_group")
    state_parameters(component, "redis", groups)


def _shards_and_replicas(resource: Resource) -> tuple[Value, Value]:
    """Return the values for the number of shards and the replicas per shard of an ElastiCache group."""
    legacy_block = resource.at("cluster_mode")
    shards = resource.get("num_node_groups") or legacy_block.get("num_node_groups")
    replicas = resource.get("replicas_per_node_group") or legacy_block.get("replicas_per_node_group")
    return shards, replicas


def _state_snapshots(resource: Resource, component: Component) -> None:
    """Set the daily snapshots of an ElastiCache resource as its backup, if it keeps any."""
    days = resource.get("snapshot_retention_limit")
    if (days.integer() or 0) > 0:
        component.state("backup", {"every": "1d", "retention": duration((days.integer() or 0) * DAY)}, days.origin)


def _state_cache_cluster(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the engine, nodes, zones, parameters and backups of an ElastiCache cluster."""
    engine = resource.get("engine")
    state_technology(component, "elasticache", resource.get("engine_version") or engine)
    component.state("mode", "memcached" if engine.text() == "memcached" else None, engine.origin)
    state_count(component, INSTANCES, resource.get("num_cache_nodes"), 1)
    state_setting(component, "node_type", resource.get("node_type", "cache_node_type"))
    zones = resource.get("preferred_availability_zones") or resource.get("availability_zone")
    if zones.text() != "Multiple":  # what AWS reports for nodes in several zones
        state_zones(component, zones)
    if engine.text() == "memcached" and not zones:
        _state_az_mode(resource, component)
    _state_cache_parameters(resource, component, cloud)
    _state_snapshots(resource, component)


def _state_az_mode(cluster: Resource, component: Component) -> None:
    """Set the Single-AZ tier of a Memcached cluster whose nodes all run in one zone, which is the default."""
    mode = cluster.get("az_mode", "AZMode")
    if mode.text() == "single-az":
        state_tier(component, "single-az", mode.origin)
    elif cluster.is_unset("az_mode", "AZMode", "preferred_availability_zones"):
        state_tier(component, "single-az", cluster.origin.based_on("default of AWS"))


def _state_serverless(resource: Resource, component: Component, cloud: Cloud) -> None:
    component.state("mode", "serverless", resource.origin)


def _state_memorydb(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the shard and node counts of a MemoryDB cluster."""
    shards = resource.get("num_shards")
    replicas = resource.get("num_replicas_per_shard")
    shard_count = shards.integer()
    replicas_per_shard = replicas.integer()
    if shard_count and replicas_per_shard is not None:
        component.state("shards", shard_count, shards.origin)
        component.state(INSTANCES, shard_count * (1 + replicas_per_shard), replicas.origin)


def _state_dax(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the node count and zones of a DAX cluster."""
    state_count(component, INSTANCES, resource.get("replication_factor"), 1)
    state_zones(component, resource.get("availability_zones"))


def _state_redshift(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the node count and snapshot retention of a Redshift cluster."""
    if resource.get("cluster_type").text() == "single-node":
        component.state(INSTANCES, 1, resource.get("cluster_type").origin)
    else:
        state_count(component, INSTANCES, resource.get("number_of_nodes"), 1)
    days = resource.get("automated_snapshot_retention_period")
    if (days.integer() or 0) > 0:
        component.state("backup.retention", duration((days.integer() or 0) * DAY), days.origin)


def _relate_db_proxy(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Let an RDS proxy depend on the database behind it."""
    proxy = cloud.single(resource.get("db_proxy_name", "DBProxyName"), "aws_db_proxy")
    reference = resource.get("db_instance_identifier", "DBInstanceIdentifiers")
    reference = reference or resource.get("db_cluster_identifier", "DBClusterIdentifiers")
    for _, store in cloud.components(reference):
        if proxy is not None and proxy.component is not None:
            proxy.component.depend(store.name, resource.origin)


def _no_relation(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Do nothing: this resource is read with the resource that it belongs to."""


def _state_nat_zone(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the zone of a NAT gateway from its subnet."""
    state_instance_zones(component, [resource.get("subnet_id")], cloud)


DETAILS: Mapping[str, Callable[[Resource, Component, Cloud], None]] = {
    "aws_db_instance": _state_rds_instance,
    "aws_rds_cluster": _state_db_cluster,
    "aws_docdb_cluster": _state_db_cluster,
    "aws_neptune_cluster": _state_db_cluster,
    "aws_dynamodb_table": _state_dynamodb_table,
    "aws_s3_bucket": _state_bucket,
    "aws_efs_file_system": _state_file_system,
    "aws_opensearch_domain": _state_search_domain,
    "aws_elasticsearch_domain": _state_search_domain,
    "aws_elasticache_replication_group": _state_replication_group,
    "aws_elasticache_cluster": _state_cache_cluster,
    "aws_elasticache_serverless_cache": _state_serverless,
    "aws_redshiftserverless_workgroup": _state_serverless,
    "aws_memorydb_cluster": _state_memorydb,
    "aws_dax_cluster": _state_dax,
    "aws_redshift_cluster": _state_redshift,
    "aws_nat_gateway": _state_nat_zone,
}
RELATIONS: Mapping[str, Callable[[Resource, Cloud, Draft], None]] = {
    "aws_db_proxy_target": _relate_db_proxy,
    "aws_db_proxy_default_target_group": _no_relation,
    **dict.fromkeys(_CLUSTER_BY_INSTANCE_TYPE, _no_relation),
}
