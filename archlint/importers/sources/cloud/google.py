"""Drafts the resources of Google Cloud."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping

from archlint.importers.drafting.declared import RENEWED_LEASE
from archlint.importers.drafting.draft import INSTANCES, Component, Draft, Statement
from archlint.importers.drafting.quantities import duration, seconds_of, share, size
from archlint.importers.drafting.resources import Cloud, Resource, topic_name
from archlint.importers.sources.cloud.aws_events import draft_cron_job
from archlint.importers.sources.cloud.backup_plans import may_be_in_plan
from archlint.importers.sources.cloud.facts import (
    DAY,
    GIB,
    MIB,
    state_bounds,
    state_count,
    state_function_runtime,
    state_machine_size,
    state_managed_by,
    state_per_instance,
    state_seconds,
    state_setting,
    state_size,
    state_tier,
    state_zones,
)
from archlint.importers.sources.cloud.topics import consume, topic_of
from archlint.manifest.grammar import BYTES
from archlint.production.certainty import is_certain
from archlint.production.values import Value

_ENGINES = {"POSTGRES": "postgresql", "MYSQL": "mysql", "SQLSERVER": "sqlserver"}
_MULTI_REGIONS = frozenset({"US", "EU", "ASIA", "NAM4", "EUR4", "EUR5", "EUR7", "EUR8", "ASIA1"})
_MEMORY = re.compile(r"(\d+(?:\.\d+)?)(Ki|Mi|Gi|Ti|k|K|M|G|T)?")
_ZONE = re.compile(r".*-[a-z]$")
_ROUTE_ATTRIBUTES: Mapping[str, tuple[str, ...]] = {
    "google_compute_global_forwarding_rule": ("target", "backend_service"),
    "google_compute_forwarding_rule": ("target", "backend_service"),
    "google_compute_target_https_proxy": ("url_map",),
    "google_compute_target_http_proxy": ("url_map",),
    "google_compute_target_tcp_proxy": ("backend_service",),
    "google_compute_target_ssl_proxy": ("backend_service",),
    "google_compute_region_target_https_proxy": ("url_map",),
    "google_compute_region_target_http_proxy": ("url_map",),
    "google_compute_url_map": ("default_service", "path_matcher", "host_rule"),
    "google_compute_region_url_map": ("default_service", "path_matcher", "host_rule"),
    "google_compute_backend_service": ("backend",),
    "google_compute_region_backend_service": ("backend",),
    "google_compute_backend_bucket": ("bucket_name",),
    "google_compute_region_network_endpoint_group": ("cloud_run", "cloud_function", "app_engine"),
}
"""The resource types that pass requests on, each with the attributes that name its targets."""
_ATTACHED: Mapping[str, tuple[str, str]] = {
    "google_container_node_pool": ("cluster", "google_container_cluster"),
    "google_compute_autoscaler": ("target", "google_compute_instance_group_manager"),
    "google_compute_region_autoscaler": ("target", "google_compute_region_instance_group_manager"),
}
REGIONAL_ZONES = 3
"""Zones that a regional cluster of GKE has nodes in, unless it names them."""
_SUBSCRIPTION = "google_pubsub_subscription"
_WORKLOAD_SECTIONS = ("services", "jobs")


def prepare(cloud: Cloud) -> None:
    """Attach node pools and autoscalers to what they configure, and record the dead letter topics."""
    for type, (name, parent_type) in _ATTACHED.items():
        for resource in cloud.of(type):
            reference = resource.get(name)
            for parent in cloud.reached(reference, parent_type) or cloud.called(reference, parent_type):
                cloud.attach(parent, resource)
    for subscription in cloud.of(_SUBSCRIPTION):
        policy = subscription.at("dead_letter_policy")
        cloud.dead_letters.update(policy.get("dead_letter_topic").targets())


def _state_cloud_sql(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the engine, standby, edition, size, connection limit and backups of a Cloud SQL instance."""
    version = resource.get("database_version")
    settings = resource.at("settings")
    # The version looks like `MYSQL_8_0`.
    engine, _, number = (version.text() or "").partition("_")
    component.state("mode", _ENGINES.get(engine), version.origin)
    component.state("model", "relational", resource.origin)
    digits = re.match(r"\d+(_\d+)?", number)
    component.state("technology", f"cloud-sql@{digits[0].replace('_', '.')}" if digits else "cloud-sql", version.origin)

    source = cloud.single(resource.get("master_instance_name"), "google_sql_database_instance")
    if source is not None and source.component is not None:
        component.state("replica_of", source.component.name, resource.get("master_instance_name").origin)
    _state_sql_standby(settings.get("availability_type"), component)

    edition = {"ENTERPRISE": "enterprise", "ENTERPRISE_PLUS": "enterprise-plus"}.get(
        settings.get("edition").text() or ""
    )
    state_tier(component, edition, settings.get("edition").origin)
    state_size(component, "disk.size", settings.get("disk_size"), GIB)
    state_machine_size(component, "machine_type", [settings.get("tier")])
    for flag in settings.get("database_flags").blocks():
        if (name := flag.get("name").text() or "") in ("max_connections", "max_allowed_packet"):
            state_setting(component, name, flag.get("value"))

    _state_sql_backup(settings.at("backup_configuration"), component)
    is_primary = resource.is_unset("master_instance_name", "clone") and settings.part.is_mapping
    if is_primary and _has_no_backups(settings) and not may_be_in_plan(resource, cloud):
        component.state("backup", "none", settings.origin.based_on("default of Terraform"))


def _state_sql_standby(availability: Value, component: Component) -> None:
    """Set two instances with automatic failover for a regional Cloud SQL instance, and one for a zonal one."""
    if availability.text() == "REGIONAL":
        component.state(INSTANCES, 2, availability.origin)
        component.state(
            "replication", {"mode": "sync", "factor": 2}, availability.origin.noted("a standby in another zone")
        )
        component.state("failover", {"automatic": True, "scope": "zone"}, availability.origin)
    elif availability.text() == "ZONAL":
        component.state(INSTANCES, 1, availability.origin)


def _has_no_backups(settings: Value) -> bool:
    """Return whether the settings of a Cloud SQL instance certainly have no `backup_configuration`."""
    configuration = settings.part["backup_configuration"]
    return is_certain(configuration) and not configuration.value


def _state_sql_backup(backup: Value, component: Component) -> None:
    """Set the backups of a Cloud SQL instance from its `backup_configuration`."""
    enabled = backup.get("enabled")
    if enabled.flag():
        component.state("backup.every", "1d", enabled.origin)
        if backup.get("point_in_time_recovery_enabled").flag() or backup.get("binary_log_enabled").flag():
            component.state("backup.point_in_time", "5m", enabled.origin.noted("logs are kept"))
        retained = backup.at("backup_retention_settings").get("retained_backups")
        if (retained.integer() or 0) > 0:
            component.state("backup.retention", duration((retained.integer() or 0) * DAY), retained.origin)
    elif enabled.flag() is False:
        component.state("backup", "none", enabled.origin)


def _state_spanner(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Record whether a Spanner instance is regional, and its nodes or processing units."""
    component.state("model", "relational", resource.origin)
    config = (resource.get("config").text() or "").rpartition("/")[2]
    if config:
        mode = "regional" if config.startswith("regional-") else "multi-region"
        component.state("mode", mode, resource.get("config").origin)
    state_count(component, INSTANCES, resource.get("num_nodes"), 1)
    units = resource.get("processing_units")
    if (units.integer() or 0) >= 1000 and component.stated(INSTANCES) is None:
        component.state(
            INSTANCES, (units.integer() or 0) // 1000, units.origin.noted("1,000 processing units per node")
        )
    state_setting(component, "processing_units", units)


def _state_bigtable(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the nodes, zones, storage type and replication of a Bigtable instance."""
    component.state("model", "wide-column", resource.origin)
    clusters = list(resource.get("cluster").blocks())
    sizes = [cluster.get("num_nodes").integer() for cluster in clusters]
    if clusters and all(sizes):
        component.state(INSTANCES, sum(number or 0 for number in sizes), clusters[0].get("num_nodes").origin)
    zones = [cluster.get("zone").text() for cluster in clusters]
    if clusters and all(zones):
        component.state("zones", sorted({zone for zone in zones if zone}), clusters[0].get("zone").origin)
    kind = clusters[0].get("storage_type") if clusters else resource.get("cluster")
    component.state("mode", (kind.text() or "").lower() or None, kind.origin)
    if len(clusters) > 1:
        state_tier(component, "multi-cluster", clusters[1].origin)
        component.state("replication", {"mode": "multi-leader", "factor": len(clusters)}, clusters[1].origin)


def _state_firestore(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Record whether a Firestore database is regional, and its point-in-time recovery."""
    component.state("model", "document", resource.origin)
    location = resource.get("location_id")
    if location.text():
        component.state("mode", "regional" if "-" in (location.text() or "") else "multi-region", location.origin)
    recovery = resource.get("point_in_time_recovery_enablement")
    if recovery.text() == "POINT_IN_TIME_RECOVERY_ENABLED":
        origin = recovery.origin.noted("restores to any minute in the last seven days")
        component.state("backup", {"point_in_time": "1m", "retention": "7d"}, origin)


def _state_bucket(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Record whether a Cloud Storage bucket is regional, and its versioning."""
    component.state("model", "object", resource.origin)
    location = resource.get("location")
    if location.text():
        is_multi = (location.text() or "").upper() in _MULTI_REGIONS
        component.state("mode", "multi-region" if is_multi else "regional", location.origin)
    if resource.at("versioning").get("enabled").flag():
        component.entry("settings", "versioning", "enabled", resource.at("versioning").get("enabled").origin)


def _state_memorystore(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the version, nodes, shards, memory, zone and backups of a Memorystore for Redis or Valkey."""
    version = resource.get("redis_version", "engine_version")
    match = re.match(r"(REDIS|VALKEY)_(\d+(?:_\d+)?)", version.text() or "")
    if match:
        engine, release = match.groups()
        component.state("technology", f"{engine.lower()}@{release.replace('_', '.')}", version.origin)
    state_managed_by(component, "memorystore", resource.origin)
    _state_memorystore_tier(resource, component)
    state_size(component, "memory.size", resource.get("memory_size_gb"), GIB)
    _state_memorystore_shards(resource, component)
    zones = resource.at("zone_distribution_config")
    if zones.get("mode").text() == "SINGLE_ZONE":
        state_zones(component, zones.get("zone"))
    if backups := resource.at("automated_backup_config"):
        component.state("backup.every", "1d", backups.origin)
        _state_duration(component, "backup.retention", backups.get("retention"))


def _state_memorystore_tier(resource: Resource, component: Component) -> None:
    """Set one node for the basic tier, or a primary with replicas and failover for the standard tier."""
    tier = resource.get("tier")
    replicas = resource.get("replica_count")
    if tier.text() == "BASIC":
        component.state(INSTANCES, 1, tier.origin)
    elif tier.text() == "STANDARD_HA":
        mode = resource.get("read_replicas_mode")
        default_replicas = 2 if mode.text() == "READ_REPLICAS_ENABLED" else 1
        is_hidden = replicas.is_hidden or (mode.is_hidden and not replicas)
        nodes = None if is_hidden else 1 + (replicas.integer() or default_replicas)
        component.state(INSTANCES, nodes, (replicas or tier).origin)
        component.state("failover.automatic", True, tier.origin)


def _state_memorystore_shards(resource: Resource, component: Component) -> None:
    """Set the shards, nodes and failover of a Memorystore that declares a `shard_count`."""
    shards = resource.get("shard_count")
    shard_count = shards.integer() or 0
    if shard_count <= 0:
        return
    if resource.get("mode").text() != "CLUSTER_DISABLED":
        component.state("shards", shard_count, shards.origin)
        component.state("mode", "cluster", shards.origin)
    replicas = resource.get("replica_count")
    replicas_per_shard = replicas.integer()
    if replicas_per_shard is not None:
        component.state(INSTANCES, shard_count * (1 + replicas_per_shard), replicas.origin)
    if replicas_per_shard:
        component.state("failover.automatic", True, replicas.origin)


def _state_memcached(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the nodes, total memory and zones of a Memorystore for Memcached."""
    nodes = resource.get("node_count")
    node_memory = resource.at("node_config").get("memory_size_mb")
    state_count(component, INSTANCES, nodes, 1)
    if nodes.integer() and node_memory.integer():
        component.state(
            "memory.size", size((nodes.integer() or 0) * (node_memory.integer() or 0) * MIB), node_memory.origin
        )
    state_zones(component, resource.get("zones"))


def _state_pubsub_topic(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Add a Pub/Sub topic with its retention."""
    topic = component.topic(topic_name(resource), resource.origin)
    _state_duration(topic, "retention", resource.get("message_retention_duration"))


def _state_duration(statement: Statement, field: str, value: Value) -> None:
    """Set `field` from a duration text such as "600s", if it is not zero."""
    seconds = seconds_of(value.text() or "")
    if seconds:
        statement.state(field, duration(seconds), value.origin)


def _state_task_queue(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Add the one topic of a Cloud Tasks queue, with its retry settings."""
    topic = component.topic(topic_name(resource), resource.origin)
    for key in ("max_attempts", "max_retry_duration", "min_backoff", "max_backoff", "max_doublings"):
        value = resource.at("retry_config").get(key)
        number = value.integer()
        setting = value.text() if number is None else number
        if value.is_hidden:
            topic.entry("settings", key, "unknown", value.origin)
        elif setting is not None:
            topic.entry("settings", key, setting, value.origin)
        elif key == "max_attempts" and resource.is_complete:
            topic.entry("settings", key, 100, resource.origin.noted("the default of Cloud Tasks"))


def _relate_subscription(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Let the push endpoint of a Pub/Sub subscription consume its topic.

    For a pull subscription without a known consumer and without a dead letter policy, set `dead_letter: none` on the
    topic.
    """
    for _, component in cloud.components(resource.at("push_config").get("push_endpoint")):
        consume_subscription(component, resource, cloud)
    topic = cloud.single(resource.get("topic"), "google_pubsub_topic")
    has_consumer = any(other.component is not None for other in cloud.users_of(resource))
    if topic is None or topic.component is None:
        return
    is_pulled = all(resource.is_unset(key) for key in ("push_config", "bigquery_config", "cloud_storage_config"))
    is_dead_letter_topic = topic.id in cloud.dead_letters
    lacks_dead_letter = not is_dead_letter_topic and resource.is_unset("dead_letter_policy")
    if is_pulled and lacks_dead_letter and not has_consumer:
        drafted_topic = topic.component.topic(topic_name(topic), topic.origin)  # its consumer is elsewhere
        drafted_topic.state("dead_letter", "none", resource.origin.noted("no dead-letter policy"))


def consume_subscription(component: Component, subscription: Resource, cloud: Cloud) -> None:
    """Let the component consume the topic of a Pub/Sub subscription, with its lease and dead letter policy."""
    topic = cloud.single(subscription.get("topic"), "google_pubsub_topic")
    item = consume(component, topic, subscription.origin, cloud) if topic is not None else None
    if item is not None and component.section == "services":
        state_subscription(item, subscription, cloud)


def subscriptions_of(topic: Resource, cloud: Cloud) -> dict[str, Resource]:
    """Return the subscriptions of a Pub/Sub topic by name, except those that export to BigQuery or a bucket."""
    return {
        _subscription_name(subscription): subscription
        for subscription in cloud.of(_SUBSCRIPTION)
        if cloud.single(subscription.get("topic"), topic.type) is topic
        and not subscription.get("bigquery_config", "cloud_storage_config")
    }


def _subscription_name(subscription: Resource) -> str:
    return subscription.get("name").text() or subscription.label


def state_subscription(item: Statement, subscription: Resource, cloud: Cloud) -> None:
    """Set the group, lease and dead letter policy of a Pub/Sub subscription on a consumer."""
    item.state("group", _subscription_name(subscription), subscription.origin)
    is_first_lease = item.stated("lease") is None
    state_seconds(item, "lease", subscription.get("ack_deadline_seconds"))
    # Client libraries extend a pull subscription's lease, so set it again with a note that says so.
    if is_first_lease and subscription.is_unset("push_config") and (lease := item.leaf("lease")):
        item.retract("lease")
        item.state("lease", lease.value, lease.origin.noted(RENEWED_LEASE))
    policy = subscription.at("dead_letter_policy")
    state_count(item, "max_deliveries", policy.get("max_delivery_attempts"), 1)
    for dead_letter_topic in cloud.reached(policy.get("dead_letter_topic"), "google_pubsub_topic"):
        if dead_letter_topic.component is not None:
            item.state("dead_letter", topic_of(dead_letter_topic), policy.get("dead_letter_topic").origin)
    if subscription.is_unset("dead_letter_policy"):
        item.state("dead_letter", "none", subscription.origin.noted("no dead-letter policy"))


def _relate_pubsub_consumer(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Let a service or function consume the subscriptions that its settings name, and the topic of its trigger."""
    # A publisher is found by its permission instead.
    if resource.component is None:
        return
    for place in ("template", "service_config", "environment_variables"):
        for subscription in cloud.reached(resource.get(place), _SUBSCRIPTION):
            consume_subscription(resource.component, subscription, cloud)
    trigger = resource.at("event_trigger")
    for topic in cloud.reached(trigger.get("resource", "pubsub_topic") or trigger, "google_pubsub_topic"):
        consume(resource.component, topic, resource.origin, cloud)


def _relate_publisher_role(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Let the services and jobs whose account has the publisher role on a Pub/Sub topic publish to it."""
    if resource.get("role").text() != "roles/pubsub.publisher":
        return
    accounts = {account.id for account in cloud.reached(resource.get("member", "members"), "google_service_account")}
    if not accounts:
        return
    for topic in cloud.reached(resource.get("topic"), "google_pubsub_topic"):
        if topic.component is None:
            continue
        for service in cloud:
            if service.component is None or service.component.section not in _WORKLOAD_SECTIONS:
                continue
            service_account = (
                service.get("service_account_email")
                or service.at("template", "spec").get("service_account_name")
                or service.at("template").get("service_account")
                or service.at("template", "template").get("service_account")
                or service.at("service_config").get("service_account_email")
            )
            if accounts & {account.id for account in cloud.reached(service_account, "google_service_account")}:
                service.component.item("publishes", topic_of(topic), resource.origin)


def _state_cloud_run_service(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the instance bounds, concurrency, timeout and memory of a Cloud Run service."""
    template = resource.at("template")
    spec = template.at("spec") if template.get("spec") else template
    state_tier(component, "services", resource.origin)
    _state_cloud_run_instances(resource, component, template)
    state_count(
        component, "capacity.concurrency", spec.get("container_concurrency", "max_instance_request_concurrency"), 1
    )
    timeout = spec.get("timeout_seconds", "timeout")
    seconds = timeout.integer() or seconds_of(timeout.text() or "")
    if seconds:
        component.entry("settings", "timeoutSeconds", int(seconds), timeout.origin)
    for container in list(spec.get("containers").blocks())[:1]:
        _state_memory_limit(component, container.at("resources").at("limits").get("memory"))


def _state_cloud_run_instances(resource: Resource, component: Component, template: Value) -> None:
    """Set the manual instance count of a Cloud Run service, or else its autoscaling bounds."""
    scaling = template.at("scaling")
    annotations = template.at("metadata").at("annotations")
    revision_min = scaling.get("min_instance_count") or annotations.get("autoscaling.knative.dev/minScale")
    revision_max = scaling.get("max_instance_count") or annotations.get("autoscaling.knative.dev/maxScale")
    # Service-level scaling applies across all revisions, in addition to each revision's own bounds.
    service_scaling = resource.at("scaling")
    fixed = service_scaling.get("manual_instance_count")
    if service_scaling.get("scaling_mode").text() == "MANUAL" and fixed.integer() is not None:
        state_count(component, INSTANCES, fixed)
    else:
        _state_scaling(
            component,
            [service_scaling.get("min_instance_count"), revision_min],
            [service_scaling.get("max_instance_count"), revision_max],
        )


def _state_worker_pool(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the instances and memory of a Cloud Run worker pool."""
    scaling = resource.at("scaling")
    mode = scaling.get("scaling_mode")
    if mode.text() == "AUTOMATIC":
        _state_scaling(component, [scaling.get("min_instance_count")], [scaling.get("max_instance_count")])
    elif not mode.is_hidden:
        state_count(component, INSTANCES, scaling.get("manual_instance_count"))
    _state_memory_limit(component, resource.at("template", "containers", "resources", "limits").get("memory"))


def _relate_worker_pool(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Mark a Cloud Run worker pool as a worker, and let it consume the subscriptions that it names."""
    if resource.component is not None:
        draft.workers.add(resource.component.name)
    _relate_pubsub_consumer(resource, cloud, draft)


def _state_cloud_run_job(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the parallel tasks and the task timeout of a Cloud Run job."""
    state_tier(component, "jobs", resource.origin)
    execution = resource.at("template")
    tasks = execution.get("task_count")
    parallel = execution.get("parallelism")
    if not parallel.is_hidden:
        state_count(component, INSTANCES, parallel if parallel.integer() else tasks, 1)
    timeout = execution.at("template").get("timeout")
    if seconds := seconds_of(timeout.text() or ""):  # per task attempt, so it doesn't limit the whole run
        component.entry("settings", "taskTimeout", int(seconds), timeout.origin)


def _state_scaling(component: Component, lower: list[Value], upper: list[Value]) -> None:
    """Set the narrowest instance bounds: the highest of `lower` and the lowest of `upper`."""
    # Looking up an empty key gives an absent value.
    absent = upper[0].get("")
    minimum = max(filter(None, lower), key=lambda value: value.integer() or 0, default=absent)
    # A Terraform state has 0 for a maximum that is not set.
    maximum = min(filter(Value.integer, upper), key=lambda value: value.integer() or 0, default=absent)
    if maximum and (minimum.integer() or 0) > (maximum.integer() or 0):
        minimum = maximum
    state_bounds(component, minimum, maximum)


def _state_memory_limit(component: Component, value: Value) -> None:
    """Set the memory limit from a quantity such as "512Mi"."""
    match = _MEMORY.fullmatch(value.text() or "")
    if match:
        amount, prefix = match.groups(default="")
        unit = "kB" if prefix == "K" else f"{prefix}B"
        component.state("memory.limit", size(float(amount) * float(BYTES[unit])), value.origin)


def _state_function(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the instance bounds, concurrency, memory, timeout and runtime of a Cloud Function."""
    config = resource.at("service_config") if resource.get("service_config") else resource.body
    minimum = config.get("min_instance_count", "min_instances")
    maximum = config.get("max_instance_count", "max_instances")
    _state_scaling(component, [minimum], [maximum])
    state_count(component, "capacity.concurrency", config.get("max_instance_request_concurrency"), 2)
    state_size(component, "memory.limit", config.get("available_memory_mb"), MIB)
    _state_memory_limit(component, config.get("available_memory"))
    state_setting(component, "timeoutSeconds", config.get("timeout_seconds", "timeout"))
    if resource.type == "google_cloudfunctions_function":  # its limits are lower
        component.entry("settings", "generation", "1st-gen", resource.origin)
    runtime = resource.get("runtime") or resource.at("build_config").get("runtime")
    state_function_runtime(component, "cloud-functions", runtime)
    component.state("description", resource.get("description").text(), resource.get("description").origin)


def _state_gke_cluster(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the tier, zones, machine type, spot use and node count of a GKE cluster."""
    location = resource.get("location")
    if resource.get("enable_autopilot").flag():
        state_tier(component, "autopilot", resource.get("enable_autopilot").origin)
    elif location.text():
        state_tier(component, "zonal" if _ZONE.fullmatch(location.text() or "") else "regional", location.origin)

    zones = zones_of(resource)
    pools = pools_of(resource, cloud)
    added_pools = [pool for pool in pools if pool is not resource.body]  # the cluster's body is its default pool
    pool_zones = [set(pool.get("node_locations").texts()) or zones for pool in added_pools] or [zones]
    if all(pool_zones):
        component.state("zones", sorted(set().union(*pool_zones)), (resource.get("node_locations") or location).origin)

    configs = [pool.at("node_config") for pool in pools]
    state_machine_size(component, "machine_type", [config.get("machine_type") for config in configs])
    if configs and all(config.get("spot").flag() or config.get("preemptible").flag() for config in configs):
        component.state("spot", "only", pools[0].get("node_config").origin)
    if zones or location.text():
        _state_gke_nodes(resource, component, pools, len(zones) or REGIONAL_ZONES, cloud)


def _state_gke_nodes(
    cluster: Resource, component: Component, pools: list[Value], zone_count: int, cloud: Cloud
) -> None:
    """Set the minimum and maximum node count over all pools, if the number of pools and their sizes are known."""
    pool_resources = cloud.attached(cluster, "google_container_node_pool")
    if not pools or not all(resource.is_counted for resource in pool_resources):
        return
    total = {"min": 0, "max": 0}
    for pool in pools:
        bounds = nodes_of(pool, zone_count, is_default=pool is cluster.body)
        if bounds is None:
            return
        minimum, maximum = bounds
        total["min"] += minimum
        total["max"] += maximum
    origin = pool_resources[0].origin if pool_resources else cluster.origin
    component.state(INSTANCES, total, origin.noted("total nodes across all pools and zones"))


def zones_of(cluster: Resource) -> set[str]:
    """Return the zones that a GKE cluster names for its nodes."""
    # A zonal cluster lists only its additional zones under `node_locations`.
    location = cluster.get("location").text() or ""
    return {*cluster.get("node_locations").texts(), *([location] if _ZONE.fullmatch(location) else [])}


def pools_of(cluster: Resource, cloud: Cloud) -> list[Value]:
    """Return the bodies of a GKE cluster's node pools. For the default pool, that is the cluster's own body."""
    inline = list(cluster.get("node_pool").blocks())
    pools = [pool.body for pool in cloud.attached(cluster, "google_container_node_pool")] or inline
    has_default_pool = (
        not cluster.get("remove_default_node_pool").flag() and cluster.get("initial_node_count").integer()
    )
    return [*pools, cluster.body] if has_default_pool and not inline else pools


def nodes_of(pool: Value, zones: int, is_default: bool) -> tuple[int, int] | None:
    """Return the minimum and maximum of nodes of a GKE pool over all its zones, or None if they are unknown."""
    if not is_default:  # any pool but the cluster's default one may have its own zones
        zones = len(pool.get("node_locations").texts()) or zones
    scaling = pool.at("autoscaling")
    if scaling.is_hidden or any(value.is_hidden for key, value in scaling.items() if key.endswith("node_count")):
        return None
    # The counts are for each zone, except those whose names start with `total_`.
    for prefix, multiplier in (("total_", 1), ("", zones)):
        if maximum := scaling.get(f"{prefix}max_node_count").integer():
            return (scaling.get(f"{prefix}min_node_count").integer() or 0) * multiplier, maximum * multiplier
    count = pool.get("node_count", "initial_node_count").integer()
    return None if count is None else (count * zones, count * zones)


def _state_instance_group(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the size, autoscaling and zones of a managed instance group."""
    scalers = cloud.attached(resource, "google_compute_autoscaler", "google_compute_region_autoscaler")
    for scaler in scalers:
        policy = scaler.at("autoscaling_policy")
        state_bounds(component, policy.get("min_replicas"), policy.get("max_replicas"))
        target = policy.at("cpu_utilization").get("target")
        if target.number() and 0 < (target.number() or 0) <= 1:
            component.state("autoscaling.metric", "cpu", target.origin)
            component.state("autoscaling.target", share(target.number() or 0), target.origin)
    if not scalers:
        state_count(component, INSTANCES, resource.get("target_size"))
    state_zones(component, resource.get("distribution_policy_zones"))
    if resource.type == "google_compute_instance_group_manager":
        state_zones(component, resource.get("zone"))


def _state_instances(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the count, machine type and zones of Compute Engine instances."""
    bodies = [resource.body, *resource.others]
    component.state(INSTANCES, len(bodies) if resource.is_counted else None, resource.origin)
    state_machine_size(component, "machine_type", [body.get("machine_type") for body in bodies])
    state_per_instance(component, "zones", [body.get("zone") for body in bodies])


def _route_balancer_part(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Route a part of a Google load balancer, such as a URL map, to the next parts or components that it names."""
    for name in _ROUTE_ATTRIBUTES[resource.type]:
        for target in cloud.reached(resource.get(name)):
            if target.type in _ROUTE_ATTRIBUTES or target.component is not None:
                cloud.lead(resource, target, resource.get(name).origin)


def _relate_scheduler_job(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Give a Cloud Scheduler job's schedule to the job that it starts, or else add a job that calls its targets."""
    if resource.get("paused").flag():
        return
    called = [resource.at("http_target").get("uri"), resource.at("app_engine_http_target")]
    published = resource.at("pubsub_target").get("topic_name")
    for _, component in cloud.components(called[0]):
        if component.section == "jobs" and component.stated("at") is None:
            component.state("at", resource.get("schedule").text(), resource.get("schedule").origin)
            return
    draft_cron_job(resource, resource.get("schedule"), [*called, published], cloud, draft)


DETAILS: Mapping[str, Callable[[Resource, Component, Cloud], None]] = {
    "google_sql_database_instance": _state_cloud_sql,
    "google_spanner_instance": _state_spanner,
    "google_bigtable_instance": _state_bigtable,
    "google_firestore_database": _state_firestore,
    "google_storage_bucket": _state_bucket,
    "google_redis_instance": _state_memorystore,
    "google_redis_cluster": _state_memorystore,
    "google_memorystore_instance": _state_memorystore,
    "google_memcache_instance": _state_memcached,
    "google_pubsub_topic": _state_pubsub_topic,
    "google_cloud_tasks_queue": _state_task_queue,
    "google_cloud_run_service": _state_cloud_run_service,
    "google_cloud_run_v2_service": _state_cloud_run_service,
    "google_cloud_run_v2_worker_pool": _state_worker_pool,
    "google_cloud_run_v2_job": _state_cloud_run_job,
    "google_cloudfunctions_function": _state_function,
    "google_cloudfunctions2_function": _state_function,
    "google_container_cluster": _state_gke_cluster,
    "google_compute_instance_group_manager": _state_instance_group,
    "google_compute_region_instance_group_manager": _state_instance_group,
    "google_compute_instance": _state_instances,
}
RELATIONS: Mapping[str, Callable[[Resource, Cloud, Draft], None]] = {
    _SUBSCRIPTION: _relate_subscription,
    "google_pubsub_topic_iam_member": _relate_publisher_role,
    "google_pubsub_topic_iam_binding": _relate_publisher_role,
    "google_cloud_scheduler_job": _relate_scheduler_job,
    "google_cloud_run_v2_worker_pool": _relate_worker_pool,
    **dict.fromkeys(
        (
            "google_cloud_run_service", "google_cloud_run_v2_service", "google_cloudfunctions_function",
            "google_cloudfunctions2_function",
        ),
        _relate_pubsub_consumer,
    ),
    **dict.fromkeys(_ROUTE_ATTRIBUTES, _route_balancer_part),
}  # fmt: skip
