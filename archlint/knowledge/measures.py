"""Two closed tables: the manifest quantities (measures) that limits may bound, and the units to write them in."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal, NamedTuple

Dimension = Literal["bytes", "seconds", "per_second", "bytes_per_second", "fraction", "money", "count"]


Subject = Literal[
    "account",
    "broker",
    "call",
    "consume",
    "network",
    "platform",
    "provider",
    "service",
    "store",
    "topic",
    "transaction",
]
"""`store` is a datastore or a cache; `service` a service or a job; `platform` what others name in `runs_on`;
`provider` an external; `account` all components of one technology in one account and one region, added up."""


class Unit(NamedTuple):
    """A unit a catalogue may write; `amount * factor` is in the canonical unit of the dimension."""

    name: str
    dimension: Dimension
    factor: float


class Measure(NamedTuple):
    """A quantity of one kind of subject, computed from a manifest, in the canonical unit of its dimension.

    `subject` is what the quantity describes. `archlint/analysis/limits/measures/` computes the values.
    """

    name: str
    subject: Subject
    dimension: Dimension
    description: str


_FACTORS: Mapping[Dimension, Mapping[str, float]] = {
    "bytes": {
        "bytes": 1, "kB": 1e3, "MB": 1e6, "GB": 1e9, "TB": 1e12, "PB": 1e15,
        "KiB": 2**10, "MiB": 2**20, "GiB": 2**30, "TiB": 2**40, "PiB": 2**50,
    },
    "seconds": {"us": 1e-6, "ms": 1e-3, "s": 1, "min": 60, "h": 3600, "d": 86400},
    "per_second": {
        **dict.fromkeys(
            (
                "calls/s", "connections/s", "events/s", "executions/s", "messages/s", "operations/s", "packets/s",
                "queries/s", "reads/s", "records/s", "requests/s", "transactions/s", "units/s", "writes/s",
            ),
            1,
        ),
        **dict.fromkeys(("operations/min", "requests/min"), 1 / 60),
    },
    "bytes_per_second": {
        "B/s": 1, "kB/s": 1e3, "MB/s": 1e6, "GB/s": 1e9, "KiB/s": 2**10, "MiB/s": 2**20, "GiB/s": 2**30,
        "Mbit/s": 1.25e5, "Gbit/s": 1.25e8, "MB/min": 1e6 / 60,
    },
    "fraction": {"%": 0.01},
    "money": {"USD/month": 1, "USD/GB": 1},
    "count": dict.fromkeys(
        (
            "accounts", "arguments", "attempts", "attributes", "brokers", "buckets", "channels", "characters",
            "clients", "clusters", "columns", "connections", "consumers", "containers", "databases", "deliveries",
            "documents", "endpoints", "entries", "events", "executions", "fields", "file descriptors", "files",
            "functions", "groups", "indexes", "instances", "items", "keys", "labels", "layers", "levels", "listeners",
            "load balancers", "locks", "members", "messages", "namespaces", "nodes", "objects", "operations",
            "parameters", "participants", "partitions", "parts", "pods", "ports", "processes", "proxies", "queries",
            "queues", "reads", "records", "regions", "relations", "replicas", "requests", "retries", "routes", "rows",
            "rules", "schemas", "servers", "services", "sessions", "shards", "slots", "statements", "steps", "streams",
            "subscriptions", "tables", "targets", "tasks", "threads", "tokens", "topics", "transactions", "units",
            "users", "values", "vCPUs", "versions", "views", "watchers", "workers", "workloads", "writes", "zones",
        ),
        1,
    ),
}  # fmt: skip

UNITS: Mapping[str, Unit] = frozendict(
    {
        name: Unit(name, dimension, float(factor))
        for dimension, factors in _FACTORS.items()
        for name, factor in factors.items()
    }
)

_SINGULAR = {"entries": "entry", "processes": "process", "proxies": "proxy", "queries": "query", "indexes": "index"}


def singular(unit: str) -> str:
    """Return the singular of a unit that counts things. Units of other dimensions stay as they are."""
    if unit not in UNITS or UNITS[unit].dimension != "count":
        return unit
    return _SINGULAR.get(unit, unit.removesuffix("s"))


_ROWS: tuple[tuple[str, Subject, Dimension, str], ...] = (
    # Brokers
    ("brokers", "broker", "count", "the number of broker nodes"),
    ("voters", "broker", "count",
     "voting members of a consensus group: `voters`, falling back to `nodes` for a datastore"),
    ("partitions_per_cluster", "broker", "count",
     "sum of `partitions` over the broker's topics; replicas are not counted"),
    ("partition_replicas_per_broker", "broker", "count",
     "sum over topics of partitions x replication factor, divided by the broker's nodes, rounded up"),
    ("topics_per_cluster", "broker", "count", "the number of topics, queues or streams on the broker"),
    ("broker_write_throughput", "broker", "bytes_per_second", "sum of rate x size over all publishes to the broker"),
    ("broker_client_throughput_per_node", "broker", "bytes_per_second",
     "client traffic to each node (broker_write_throughput / nodes)"),
    ("broker_read_throughput", "broker", "bytes_per_second",
     "total traffic to consumers (rate x size x consumer groups, summed over topics)"),
    ("broker_operation_rate", "broker", "per_second",
     "messages sent and received: rate x (1 + consumer groups), summed over topics"),
    ("broker_fan_out_rate", "broker", "per_second",
     "rate x consumer groups, summed over topics, if that exceeds broker_message_rate"),
    ("broker_read_throughput_per_node", "broker", "bytes_per_second",
     "traffic from each node to consumers (rate x size x consumer groups / nodes, summed over topics)"),
    ("broker_write_throughput_per_node", "broker", "bytes_per_second",
     "inbound traffic per node (broker_write_throughput x replication factor / nodes)"),
    ("broker_message_rate", "broker", "per_second", "the total rate of all publishes to the broker"),
    ("broker_data_per_node", "broker", "bytes", "sum of topic_size over the topics, divided by the nodes"),
    # Topics, queues and streams
    ("partitions_per_topic", "topic", "count", "`partitions` of the topic"),
    ("replication_factor", "topic", "count",
     "replicas per record, including the primary: a topic's `replication_factor` or a datastore's "
     "`replication.factor`"),
    ("in_sync_replicas", "topic", "count", "`min_insync_replicas` of the topic"),
    ("topic_name_length", "topic", "count", "the length of the topic name, in characters"),
    ("message_size", "topic", "bytes", "each publish `size` and the topic's `message_size`, before compression"),
    ("topic_message_rate", "topic", "per_second", "the topic's total publish rate, or its `load.peak`"),
    ("delivery_rate", "topic", "per_second", "the mean incoming message rate, or the peak rate if the mean is unknown"),
    ("messages_per_day", "topic", "count", "mean message rate x 24 h, using the peak rate if the mean is unknown"),
    ("topic_call_rate", "topic", "per_second",
     "send calls (rate / `batch`, summed over the topic's publishes). Assumes one message per call by default"),
    ("topic_write_throughput", "topic", "bytes_per_second", "sum of rate x size over the topic's publishes"),
    ("partition_write_throughput", "topic", "bytes_per_second",
     "topic_write_throughput / partitions, or the hottest key's share if `partition_key` declares a larger one"),
    ("partition_message_rate", "topic", "per_second", "topic_message_rate, split as in partition_write_throughput"),
    ("partition_read_throughput", "topic", "bytes_per_second",
     "outbound traffic per partition (partition_write_throughput x polling consumer groups)"),
    ("partition_read_calls", "topic", "per_second",
     "one call per second for each polling consumer group. With broadcast, each instance counts as a group"),
    ("dedicated_readers", "topic", "count", "consumer groups that use push delivery instead of polling"),
    ("key_message_rate", "topic", "per_second",
     "the rate for one message group or ordering key (topic_message_rate x the hottest key's share)"),
    ("key_call_rate", "topic", "per_second", "topic_call_rate x share of the hottest key"),
    ("key_write_throughput", "topic", "bytes_per_second", "topic_write_throughput x share of the hottest key"),
    ("topic_retention", "topic", "seconds", "the topic's `retention`, or otherwise its `max_age`"),
    ("topic_size", "topic", "bytes", "sum of rate x size x retention, times the replication factor"),
    ("publish_batch_size", "topic", "count", "`batch` of each publish: messages sent in one call"),
    ("publish_batch_bytes", "topic", "bytes", "publish_batch_size x message size"),
    ("queue_length", "topic", "count", "the maximum number of queued messages (the topic's `max_length`)"),
    ("queue_age", "topic", "seconds", "`max_age` of the topic: how long a message may wait"),
    ("messages_in_flight", "topic", "count",
     "messages received but not yet acknowledged (rate x processing time), for the consumer group with the most"),
    ("consumer_groups", "topic", "count", "consumer groups, subscriptions or targets that read the topic"),
    ("topic_consumers", "topic", "count", "consumers in all groups, at maximum scale"),
    # Consumers
    ("consumers_per_group", "consume", "count", "instances in the consumer group, at maximum scale"),
    ("consumers_per_partition", "consume", "count",
     "instances in the consumer group at maximum scale, divided by the topic's partitions"),
    ("batch_size", "consume", "count", "messages received at once (the consumer's `batch`)"),
    ("batch_bytes", "consume", "bytes", "bytes delivered at once (batch_size x message_size)"),
    ("batch_processing_time", "consume", "seconds",
     "`processing.mean` x `batch`, using the technology's default if `batch` is not set"),
    ("message_processing_time", "consume", "seconds", "the longest time under `processing`"),
    ("lease_time", "consume", "seconds", "the consumer's `lease` (visibility timeout or ack deadline)"),
    ("deliveries", "consume", "count", "`max_deliveries` of the consumer"),
    # Datastores and caches
    ("members", "store", "count", "the datastore's nodes, including witnesses and learners"),
    ("replicas_per_shard", "store", "count",
     "nodes per shard excluding the primary (nodes / shards - 1), plus datastores that are a `replica_of` this one"),
    ("shards", "store", "count", "the datastore's `shards`"),
    ("shards_per_node", "store", "count", "shards x replication factor, divided by nodes, rounded up"),
    ("total_size", "store", "bytes", "the datastore's total `size`, before replication"),
    ("data_size", "store", "bytes",
     "total_size for a datastore. For a cache, `memory.working_set` or otherwise `memory.size`"),
    ("database_size", "store", "bytes", "data per shard before replication (`size` / `shards`)"),
    ("size_per_node", "store", "bytes", "data per node before replication (`size` / nodes)"),
    ("stored_per_node", "store", "bytes", "disk usage per node (`size` x replication factor / nodes)"),
    ("records", "store", "count", "`records` of a datastore, `keys` of a cache"),
    ("records_per_shard", "store", "count", "`records` divided by `shards`"),
    ("keys_per_node", "store", "count", "`records` (`keys` for a cache) divided by nodes"),
    ("item_collection_size", "store", "bytes",
     "partition_size, if there is a local index (`indexes.count` exceeds `indexes.global_secondary`)"),
    ("partition_size", "store", "bytes",
     "data under the largest key. This is `partition_key.largest`, or the key's share of writes x either `size` or "
     "the data added per period. It is at least `size` / `cardinality`"),
    ("records_per_partition", "store", "count", "records under the largest key, calculated as in partition_size"),
    ("item_size", "store", "bytes",
     "each write's `payload`, a cache's `entry_size`, and the mean record size (size / records)"),
    ("indexes", "store", "count", "the datastore's `indexes.count`"),
    ("global_indexes", "store", "count", "the datastore's `indexes.global_secondary`"),
    ("memory_size", "store", "bytes", "`memory.size` of the whole cache divided by its nodes"),
    ("connections", "store", "count",
     "connections to the primary, or to each node of a cache or broker. This is pool size x processes x instances for "
     "all callers, at maximum scale plus deploy surge. A pooler's connections replace those of its callers. A "
     "function that doesn't set replicas counts one per concurrent execution. If the manifest declares a limit, "
     "LAW022 checks that instead"),
    ("connection_rate", "store", "per_second", "the peak rate of calls that each open a new connection (`pool: none`)"),
    ("transaction_time", "store", "seconds", "each write's `pool.hold`, or otherwise the datastore's `latency.p99`"),
    ("calls_taken_per_request", "store", "count",
     "`per_request_max` (or otherwise `per_request`) of each call to the datastore"),
    ("connection_limit", "store", "count", "the configured `connections.max` of the datastore or network"),
    ("connections_per_client", "store", "count",
     "the most connections from one caller instance (pool size x processes)"),
    ("clients", "store", "count",
     "instances of all callers (for a broker, publishers and consumers), at maximum scale plus deploy surge"),
    ("clients_per_node", "store", "count", "clients divided by nodes, rounded up"),
    ("write_rate", "store", "per_second", "the component's total peak write rate"),
    ("writes_per_day", "store", "count", "mean write rate x 24 h, using the peak rate if the mean is unknown"),
    ("write_rate_per_shard", "store", "per_second",
     "write_rate / `shards` (prefixes or tablets, 1 by default), or write_rate x the hottest key's share"),
    ("sequential_write_rate", "store", "per_second",
     "peak writes to the end of one key range, if a datastore or index key `grows`"),
    ("write_rate_per_node", "store", "per_second", "write_rate divided by nodes"),
    ("read_rate", "store", "per_second", "the component's total peak read rate"),
    ("reads_per_day", "store", "count", "mean read rate x 24 h, using the peak rate if the mean is unknown"),
    ("read_rate_per_shard", "store", "per_second", "read_rate / `shards` (1 by default)"),
    ("read_rate_per_node", "store", "per_second", "read_rate divided by nodes"),
    ("request_rate", "store", "per_second",
     "the component's total peak request rate (reads plus writes for a datastore). If an external sets `rate_limit`, "
     "LIM009 checks that instead"),
    ("request_rate_per_node", "store", "per_second", "request_rate divided by nodes (or maximum replicas)"),
    ("hottest_key_rate", "store", "per_second",
     "peak requests for the hottest key: a cache's `hottest_key`, or otherwise request_rate x that key's share"),
    ("hottest_key_write_rate", "store", "per_second", "writes to one record (peak writes x the hottest key's share)"),
    ("hottest_key_read_rate", "store", "per_second", "reads of one record (peak reads x the hottest key's share)"),
    ("key_write_rate", "store", "per_second", "peak writes to a single value of a datastore or index key"),
    ("key_read_rate", "store", "per_second", "peak reads of all records with the same key value"),
    ("shard_key_size", "store", "bytes", "partition_size, for a datastore with several shards"),
    ("write_units", "store", "per_second", "peak writes x size in KiB, rounded up"),
    ("index_write_units", "store", "per_second", "writes at peak, if each one changes the index"),
    ("read_units", "store", "per_second",
     "peak reads x size in 4 KiB blocks (rounded up), halved unless reads are consistent, minus index read units"),
    ("request_units", "store", "per_second",
     "request units per region, for all writes and the region's share of reads"),
    ("hottest_key_write_units", "store", "per_second",
     "peak writes x size in KiB (rounded up) x the hottest key's share. Defaults to an even share, as a lower bound"),
    ("hottest_key_read_units", "store", "per_second",
     "peak reads x size in 4 KiB blocks (rounded up) x the hottest key's share, halved unless reads are consistent"),
    ("hottest_key_request_units", "store", "per_second",
     "(read units + write units) x the hottest key's share. Units depend on size, and consistent reads cost double"),
    ("write_throughput", "store", "bytes_per_second", "sum of rate x payload over the calls that write"),
    ("write_throughput_per_shard", "store", "bytes_per_second", "write_throughput / `shards` (1 by default)"),
    ("replication_clients", "store", "count",
     "the primary's standbys (nodes - 1 per shard), plus distinct change data capture (CDC) readers"),
    ("replication_slots", "store", "count",
     "distinct change data capture (CDC) readers, plus standbys that use a replication slot according to `settings`"),
    ("prepared_transactions", "store", "count",
     "concurrent in-doubt two-phase transactions on this datastore (rate x duration), or 1 if such a transaction has "
     "no declared rate"),
    ("member_round_trip", "store", "seconds", "the longest round-trip time between any two members' locations"),
    ("replication_lag", "store", "seconds", "the datastore's `replication.lag_p99`"),
    ("failover_time", "store", "seconds", "`failover.time`, for which the limit is a minimum (`direction: min`)"),
    ("election_timeout", "store", "seconds", "`consensus.election_timeout`"),
    ("backup_retention", "store", "seconds", "`backup.retention`"),
    ("entry_ttl", "store", "seconds", "`ttl` of a cache"),
    # Services, functions and jobs
    ("instances", "service", "count", "maximum replicas plus deploy surge"),
    ("instance_concurrency", "service", "count", "concurrent requests per instance (`capacity.concurrency`)"),
    ("instance_request_rate", "service", "per_second", "requests per instance (peak rate / maximum instances)"),
    ("concurrent_executions", "service", "count",
     "total peak rate x mean latency (for a consumer, rate x processing time). Also applies to datastores and "
     "externals"),
    ("response_time", "service", "seconds", "the highest declared latency, if a flow or caller waits for the response"),
    ("execution_time", "service", "seconds",
     "a service's `latency.p99`, a job's `duration_max`, or a consumer's processing time x batch"),
    ("service_request_rate", "service", "per_second", "the component's total peak request rate, excluding retries"),
    ("requests_per_day", "service", "count",
     "mean request rate x 24 h, using the peak rate if the mean is unknown. Also applies to datastores. For an "
     "external, only the mean is used, and only if it declares no daily `rate_limit`"),
    ("requests_per_month", "service", "count", "requests_per_day x 30"),
    ("instance_memory", "service", "bytes",
     "memory per replica: `memory.limit`, falling back to `scheduling.limits.memory` and then memory_use"),
    ("instance_cpu", "service", "count", "CPU per replica: `scheduling.limits.cpu`, or otherwise `requests.cpu`"),
    ("memory_share", "service", "fraction",
     "(working_set + per_request x concurrency) / memory.limit of one instance"),
    ("sockets_per_instance", "service", "count",
     "the maximum file descriptors in use (concurrency + queue depth + outbound pool sizes x processes)"),
    ("connections_per_destination", "service", "count",
     "connections from one instance to one target (pool size x processes). With `connections.reuse: false`, it is the "
     "rate per instance x 60 s (ports in TIME_WAIT)"),
    ("pool_size", "call", "count", "each outbound call's `pool.size`, per process"),
    ("tenants", "service", "count", "`tenancy.tenants` of the component"),
    ("startup_time", "service", "seconds", "`startup` of the service"),
    ("drain_time", "service", "seconds", "`deploy.drain` of the service"),
    ("replicas", "service", "count", "maximum replicas, excluding deploy surge"),
    ("memory_use", "service", "bytes",
     "memory to serve one request (`memory.working_set` + `memory.per_request`), or `memory.limit` if that is higher"),
    ("calls_made_per_request", "service", "count",
     "`per_request_max` (or otherwise `per_request`), summed over calls to services and externals"),
    # Hosting
    ("request_time", "service", "seconds",
     "`latency.p99` of each service that handles requests, or otherwise of the slowest target it waits for"),
    ("background_time", "service", "seconds", "a job's `duration_max`, or a consumer's processing time x batch"),
    ("shutdown_time", "service", "seconds",
     "`deploy.shutdown`, or otherwise processing time x batch. If `deploy.drain` is set, OPS096 checks that instead"),
    # Calls: of each call to the component, of those that pass it (networks), or that speak the `protocol`
    ("request_size", "call", "bytes", "`payload` of the call"),
    ("response_size", "call", "bytes", "`response` of the call"),
    ("async_request_size", "call", "bytes", "`payload` of an `async` call"),
    ("call_timeout", "call", "seconds", "`timeout` of the call"),
    ("call_attempts", "call", "count", "the call's `retries.attempts`, including the first attempt"),
    ("streams_per_connection", "call", "count",
     "requests in flight per connection: `connections.streams`, or otherwise rate x latency / connections"),
    ("connection_idle_time", "call", "seconds", "`connections.idle_timeout` of the call, or a shorter `lifetime`"),
    # Providers: the externals
    ("http_request_rate", "provider", "per_second",
     "peak calls from services and jobs, excluding those over an open stream"),
    ("requests_per_minute", "provider", "count", "request_rate x 60 s"),
    ("requests_per_hour", "provider", "count", "request_rate x 1 h"),
    ("tokens_per_minute", "provider", "count",
     "rate x `tokens` (input and output) x 60 s, summed over calls. It is at least the tokens in one request"),
    ("input_tokens_per_minute", "provider", "count", "tokens_per_minute, counting only `tokens.input`"),
    ("output_tokens_per_minute", "provider", "count", "tokens_per_minute, counting only `tokens.output`"),
    ("answer_time", "provider", "seconds", "the external's `latency.p99`, if a call to it doesn't set `timeout`"),
    # Networks: balancers, gateways, proxies, resolvers, poolers, meshes
    ("network_throughput", "network", "bytes_per_second",
     "rate x (payload + response), summed over calls through the network"),
    ("network_timeout", "network", "seconds", "the network's `timeout` for in-flight requests"),
    ("network_idle_timeout", "network", "seconds", "`idle_timeout` of the network"),
    ("upstream_wait", "network", "seconds", "`latency.p99` of each upstream target that the network waits for"),
    ("keyed_request_rate", "network", "per_second", "requests at peak, if each one has an API key"),
    ("route_request_rate", "network", "per_second", "requests at peak for the busiest target or operation"),
    ("requests_in_flight", "network", "count", "rate x mean latency, summed over calls through the network"),
    ("requests_in_flight_per_node", "network", "count", "requests_in_flight divided by nodes"),
    ("client_connections", "network", "count",
     "inbound connections from callers (pools x processes x instances) and `concurrent` clients"),
    ("client_connections_per_node", "network", "count", "client_connections divided by nodes, rounded up"),
    ("server_connections", "network", "count", "connections that each pooler node opens (`connections.max`)"),
    ("targets", "network", "count", "instances behind the network, at maximum scale plus deploy surge"),
    ("target_groups", "network", "count", "distinct components behind the network"),
    ("proxies", "network", "count", "mesh sidecars, one per instance that makes or receives calls through the mesh"),
    ("dns_ttl", "network", "seconds", "`operations.dns.ttl` of the system, for a resolver"),
    # Platforms: what other components run on
    ("nodes_per_cluster", "platform", "count", "`replicas` or `nodes` of the platform"),
    ("pods_per_cluster", "platform", "count",
     "instances of all components on the platform, at maximum scale plus deploy surge"),
    ("pods_per_node", "platform", "count", "pods_per_cluster divided by the platform's nodes, rounded up"),
    ("pods_per_workload", "platform", "count", "the highest instance count of any component on the platform"),
    ("workloads_per_cluster", "platform", "count", "components that run on the platform"),
    # Accounts: all components of one technology in one account (`domains.account`) and one region
    ("account_components", "account", "count", "instances, clusters, functions or queues that use the technology"),
    ("account_nodes", "account", "count", "total nodes or maximum replicas of components that use the technology"),
    ("account_topics", "account", "count", "topics of the technology's brokers"),
    ("account_partitions", "account", "count", "total partitions (shards) on the technology's brokers"),
    ("account_message_rate", "account", "per_second", "total broker_message_rate per account and region"),
    ("account_write_throughput", "account", "bytes_per_second", "total broker_write_throughput per account and region"),
    ("account_concurrent_executions", "account", "count", "total concurrent_executions per account and region"),
    ("account_request_rate", "account", "per_second", "total request_rate per account and region"),
    ("account_size", "account", "bytes", "sum of total_size per account and region"),
    # Transactions
    ("transaction_participants", "transaction", "count",
     "distinct participants in each transaction that the component orchestrates or takes part in. If several use the "
     "same technology, only the first is reported"),
    ("transaction_steps", "transaction", "count",
     "steps in each transaction that the component orchestrates or takes part in"),
    ("transaction_duration", "transaction", "seconds",
     "sum of the step timeouts in each transaction that the component orchestrates or takes part in"),
)  # fmt: skip

MEASURES: Mapping[str, Measure] = frozendict({row[0]: Measure(*row) for row in _ROWS})

_OF_READS = (
    "hottest_key_read_rate", "hottest_key_read_units", "key_read_rate", "read_rate", "read_rate_per_node",
    "read_rate_per_shard", "read_units", "reads_per_day",
)  # fmt: skip
_OF_WRITES = (
    "hottest_key_write_rate", "hottest_key_write_units", "index_write_units", "item_collection_size", "item_size",
    "key_write_rate", "partition_size", "sequential_write_rate", "write_rate", "write_rate_per_node",
    "write_rate_per_shard", "write_throughput", "write_throughput_per_shard", "write_units", "writes_per_day",
)  # fmt: skip

ACCESS_OF_MEASURE: Mapping[str, str] = frozendict(
    dict.fromkeys(_OF_READS, "reads") | dict.fromkeys(_OF_WRITES, "writes")
)
"""The measures that only "reads" or only "writes" can raise. A topic has none, because a message needs both."""
