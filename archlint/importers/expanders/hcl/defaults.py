"""The providers' defaults for the attributes that the cloud importers depend on.

The source is the argument reference of each resource in the documentation of its provider. Defaults of the technology
itself, such as the timeout of a function, are in the file of that technology.
"""

from __future__ import annotations

from collections.abc import Mapping

from msgspec import Struct


class Default(Struct, frozen=True):
    """The default of an attribute. `path` leads through nested blocks. It does not apply if one of `unless` is set."""

    path: str
    value: str | int | bool
    unless: tuple[str, ...] = ()


_SHARDED = ("num_node_groups", "replicas_per_node_group", "cluster_mode", "number_cache_clusters")
_COPIED = ("replicate_source_db", "snapshot_identifier", "restore_to_point_in_time")

DEFAULTS: Mapping[str, tuple[Default, ...]] = {
    "aws_db_instance": (Default("backup_retention_period", 0, _COPIED),),
    "aws_rds_cluster": (Default("backup_retention_period", 1),),
    "aws_dynamodb_table": (Default("billing_mode", "PROVISIONED"),),
    "aws_ecs_service": (Default("desired_count", 0),),
    "aws_elasticache_replication_group": (
        Default("num_cache_clusters", 1, (*_SHARDED, "global_replication_group_id")),
        Default("automatic_failover_enabled", False, _SHARDED),
    ),
    "aws_memorydb_cluster": (Default("num_shards", 1), Default("num_replicas_per_shard", 1)),
    "aws_mq_broker": (Default("deployment_mode", "SINGLE_INSTANCE"),),
    "aws_opensearch_domain": (Default("cluster_config.instance_count", 1),),
    "aws_elasticsearch_domain": (Default("cluster_config.instance_count", 1),),
    "aws_redshift_cluster": (Default("number_of_nodes", 1), Default("automated_snapshot_retention_period", 1)),
    "google_sql_database_instance": (Default("settings.availability_type", "ZONAL", ("clone",)),),
    "google_redis_instance": (Default("tier", "BASIC"),),
    "google_memorystore_instance": (Default("replica_count", 0),),
    "azurerm_cosmosdb_account": (Default("kind", "GlobalDocumentDB"),),
    "azurerm_kubernetes_cluster": (Default("sku_tier", "Free"),),
}
