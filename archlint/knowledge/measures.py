"""Two closed tables: the measures that limits may bound, and the units in which they may be written."""

from __future__ import annotations

from collections.abc import Mapping
from types import MappingProxyType
from typing import Literal

from archlint.records import NamedTuple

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

    `subject` is what the figure describes. `archlint/analysis/limits/measures/` computes the figures.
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

UNITS: Mapping[str, Unit] = MappingProxyType(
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
    ("brokers", "broker", "count", "nodes of the broker"),
    ("voters", "broker", "count",
     "members whose votes make a quorum: `voters`, for a datastore else `nodes`, of what runs a consensus"),
    ("partitions_per_cluster", "broker", "count",
     "sum of `partitions` over the broker's topics; replicas are not counted"),
    ("partition_replicas_per_broker", "broker", "count",
     "sum over topics of partitions x replication factor, divided by the broker's nodes, rounded up"),
    ("topics_per_cluster", "broker", "count", "topics (queues, streams) of the broker"),
    ("broker_write_throughput", "broker", "bytes_per_second", "sum of rate x size over all publishes, whole broker"),
    ("broker_client_throughput_per_node", "broker", "bytes_per_second",
     "broker_write_throughput divided by the nodes: what clients send to each node"),
    ("broker_read_throughput", "broker", "bytes_per_second",
     "sum over topics of rate x size x consumer groups: what the whole broker sends to consumers"),
    ("broker_operation_rate", "broker", "per_second",
     "sum over topics of rate x (1 + consumer groups): messages that are sent and received"),
    ("broker_fan_out_rate", "broker", "per_second",
     "sum over topics of rate x consumer groups, where that is more than broker_message_rate"),
    ("broker_read_throughput_per_node", "broker", "bytes_per_second",
     "sum over topics of rate x size x consumer groups, divided by the nodes: what each node sends to consumers"),
    ("broker_write_throughput_per_node", "broker", "bytes_per_second",
     "broker_write_throughput x replication factor divided by the nodes: what each node takes in"),
    ("broker_message_rate", "broker", "per_second", "sum of the rates of all publishes, whole broker"),
    ("broker_data_per_node", "broker", "bytes", "sum of topic_size over the topics, divided by the nodes"),
    # Topics, queues and streams
    ("partitions_per_topic", "topic", "count", "`partitions` of the topic"),
    ("replication_factor", "topic", "count",
     "copies of each record, the first included: `replication_factor` of a topic, `replication.factor` of a store"),
    ("in_sync_replicas", "topic", "count", "`min_insync_replicas` of the topic"),
    ("topic_name_length", "topic", "count", "characters of the topic's name"),
    ("message_size", "topic", "bytes",
     "largest `size` of a publish to the topic or its `message_size`, before compression"),
    ("topic_message_rate", "topic", "per_second", "sum of the rates of the topic's publishes, or its `load.peak`"),
    ("delivery_rate", "topic", "per_second", "messages in on average; at peak where no mean is known"),
    ("messages_per_day", "topic", "count", "mean messages x 24 h; those at peak where no mean is known"),
    ("topic_call_rate", "topic", "per_second",
     "sum of rate / `batch` of the topic's publishes: calls that send; one message each unless stated"),
    ("topic_write_throughput", "topic", "bytes_per_second", "sum of rate x size over the topic's publishes"),
    ("partition_write_throughput", "topic", "bytes_per_second",
     "topic_write_throughput divided by the partitions; or times the share of the hottest key where "
     "`partition_key` states one and it is larger"),
    ("partition_message_rate", "topic", "per_second",
     "topic_message_rate, shared out as in partition_write_throughput"),
    ("partition_read_throughput", "topic", "bytes_per_second",
     "partition_write_throughput x consumer groups that poll: what one partition gives out"),
    ("partition_read_calls", "topic", "per_second",
     "consumer groups that poll, once a second each; in a broadcast, each instance is a group"),
    ("dedicated_readers", "topic", "count", "consumer groups that do not poll, because messages are pushed to them"),
    ("key_message_rate", "topic", "per_second",
     "topic_message_rate x share of the hottest key: one message group or ordering key"),
    ("key_call_rate", "topic", "per_second", "topic_call_rate x share of the hottest key"),
    ("key_write_throughput", "topic", "bytes_per_second", "topic_write_throughput x share of the hottest key"),
    ("topic_retention", "topic", "seconds", "`retention` of the topic, or else its `max_age`"),
    ("topic_size", "topic", "bytes", "sum of rate x size x retention, times the replication factor"),
    ("publish_batch_size", "topic", "count", "`batch` of each publish: messages sent in one call"),
    ("publish_batch_bytes", "topic", "bytes", "publish_batch_size x the size of a message"),
    ("queue_length", "topic", "count", "`max_length` of the topic: messages that may wait"),
    ("queue_age", "topic", "seconds", "`max_age` of the topic: how long a message may wait"),
    ("messages_in_flight", "topic", "count",
     "messages taken and not yet acknowledged, most of one consumer group: rate x processing time"),
    ("consumer_groups", "topic", "count", "consumer groups that read the topic: subscriptions, targets"),
    ("topic_consumers", "topic", "count", "consumers of all groups at their maximum"),
    # Consumers
    ("consumers_per_group", "consume", "count", "instances of the consumer group at their maximum"),
    ("consumers_per_partition", "consume", "count",
     "instances of the group at their maximum, divided by the topic's partitions"),
    ("batch_size", "consume", "count", "`batch` of the consumer: messages taken at once"),
    ("batch_bytes", "consume", "bytes", "batch_size x message_size: what is handed over at once"),
    ("batch_processing_time", "consume", "seconds",
     "`processing.mean` x `batch`; the technology's default batch where none is stated"),
    ("message_processing_time", "consume", "seconds", "the longest time under `processing`"),
    ("lease_time", "consume", "seconds", "`lease` of the consumer: visibility timeout, ack deadline"),
    ("deliveries", "consume", "count", "`max_deliveries` of the consumer"),
    # Datastores and caches
    ("members", "store", "count", "nodes of the store, witnesses and learners included"),
    ("replicas_per_shard", "store", "count",
     "nodes of one shard without the one that takes writes: nodes / shards - 1, and stores that are `replica_of` it"),
    ("shards", "store", "count", "`shards` of the store"),
    ("shards_per_node", "store", "count", "shards x replication factor, divided by nodes, rounded up"),
    ("total_size", "store", "bytes", "`size` of the whole store, one logical copy"),
    ("data_size", "store", "bytes", "total_size of a datastore; `memory.working_set`, else `memory.size`, of a cache"),
    ("database_size", "store", "bytes", "`size`, one logical copy, divided by `shards`: what one shard holds"),
    ("size_per_node", "store", "bytes", "`size`, one logical copy, divided by nodes"),
    ("stored_per_node", "store", "bytes", "`size` x replication factor, divided by nodes: bytes on the disks of one"),
    ("records", "store", "count", "`records` of a datastore, `keys` of a cache"),
    ("records_per_shard", "store", "count", "`records` divided by `shards`"),
    ("keys_per_node", "store", "count", "`records` (of a cache `keys`) divided by nodes"),
    ("item_collection_size", "store", "bytes",
     "partition_size, where `indexes.count` is above `indexes.global_secondary`: with a local index"),
    ("partition_size", "store", "bytes",
     "data under the largest key: `partition_key.largest`, or its share of the writes x `size` or x what a period "
     "adds; at least `size` divided by `cardinality`"),
    ("records_per_partition", "store", "count", "records under the largest key, found as in partition_size"),
    ("item_size", "store", "bytes",
     "`payload` of each call that writes; `entry_size` of a cache; for each store also size / records, a mean"),
    ("indexes", "store", "count", "`indexes.count` of the store"),
    ("global_indexes", "store", "count", "`indexes.global_secondary` of the store"),
    ("memory_size", "store", "bytes", "`memory.size` of the whole cache divided by its nodes"),
    ("connections", "store", "count",
     "connections at the node that takes writes: pool size x processes x instances over all callers, at "
     "their maximum and with the deploy surge; a pooler's own in place of those of its callers; one for each "
     "run at once of a function that states no replicas. Of a cache or "
     "broker: at each node. Not where a limit is stated (LAW022)"),
    ("connection_rate", "store", "per_second", "calls at peak that open a new connection each: `pool: none`"),
    ("transaction_time", "store", "seconds", "`pool.hold` of each call that writes; else `latency.p99` of the store"),
    ("calls_taken_per_request", "store", "count", "`per_request_max`, else `per_request`, of each call to the store"),
    ("connection_limit", "store", "count", "`connections.max` of the store or network: what it is set to accept"),
    ("connections_per_client", "store", "count", "largest pool size x processes of one instance of a caller"),
    ("clients", "store", "count",
     "instances of all callers, of a broker all publishers and consumers, at their maximum, with the deploy surge"),
    ("clients_per_node", "store", "count", "clients divided by nodes, rounded up"),
    ("write_rate", "store", "per_second", "writes at peak, whole component"),
    ("writes_per_day", "store", "count", "mean writes x 24 h; those at peak where no mean is known"),
    ("write_rate_per_shard", "store", "per_second",
     "write_rate divided by `shards` (prefixes, tablets), or by 1; or times the share of the hottest key"),
    ("sequential_write_rate", "store", "per_second",
     "writes at peak that go to the end of one range, where a key of the store or of an index `grows`"),
    ("write_rate_per_node", "store", "per_second", "write_rate divided by nodes"),
    ("read_rate", "store", "per_second", "reads at peak, whole component"),
    ("reads_per_day", "store", "count", "mean reads x 24 h; those at peak where no mean is known"),
    ("read_rate_per_shard", "store", "per_second", "read_rate divided by `shards`, or by 1"),
    ("read_rate_per_node", "store", "per_second", "read_rate divided by nodes"),
    ("request_rate", "store", "per_second",
     "requests at peak, whole component: reads and writes of a store; of a network or service, what it gets; "
     "of an external too, unless it states its `rate_limit` (LIM009)"),
    ("request_rate_per_node", "store", "per_second", "request_rate divided by nodes (replicas at their maximum)"),
    ("hottest_key_rate", "store", "per_second",
     "requests at peak for the hottest key: `hottest_key` of a cache, else request_rate x hottest share"),
    ("hottest_key_write_rate", "store", "per_second", "writes at peak x share of the hottest key: one record"),
    ("hottest_key_read_rate", "store", "per_second", "reads at peak x share of the hottest key: one record"),
    ("key_write_rate", "store", "per_second", "writes at peak to one value of a key of the store or an index"),
    ("key_read_rate", "store", "per_second", "reads at peak of all records under one value of the key"),
    ("shard_key_size", "store", "bytes", "as partition_size, of a store with several shards"),
    ("write_units", "store", "per_second", "writes at peak x KiB begun of each"),
    ("index_write_units", "store", "per_second", "writes at peak, if each one changes the index"),
    ("read_units", "store", "per_second",
     "reads at peak x 4 KiB begun of each, half of that unless reads are consistent, less the units of indexes"),
    ("request_units", "store", "per_second", "of one region: all writes and its part of the reads, x units of each"),
    ("hottest_key_write_units", "store", "per_second",
     "writes at peak x KiB begun of each x share of the hottest key; of no stated share, an even one at least"),
    ("hottest_key_read_units", "store", "per_second",
     "reads at peak x 4 KiB begun of each, half of that unless reads are consistent, x share of the hottest key"),
    ("hottest_key_request_units", "store", "per_second",
     "(reads x their units by size, twice that where they are consistent, + writes x their units by size) x share of "
     "the hottest key"),
    ("write_throughput", "store", "bytes_per_second", "sum of rate x payload over the calls that write"),
    ("write_throughput_per_shard", "store", "bytes_per_second", "write_throughput divided by `shards`, or by 1"),
    ("replication_clients", "store", "count",
     "at the node that takes writes: standbys (nodes - 1 in each shard) plus distinct change-data readers"),
    ("replication_slots", "store", "count",
     "distinct change-data readers, plus the standbys that keep a slot according to `settings`"),
    ("prepared_transactions", "store", "count",
     "two-phase transactions with this store as a participant, in doubt at once: rate x duration; "
     "1 where a two-phase transaction exists and its rate is not stated"),
    ("member_round_trip", "store", "seconds", "largest round trip between the places of two members"),
    ("replication_lag", "store", "seconds", "`replication.lag_p99` of the store"),
    ("failover_time", "store", "seconds", "`failover.time`: bound from below (`direction: min`)"),
    ("election_timeout", "store", "seconds", "`consensus.election_timeout`"),
    ("backup_retention", "store", "seconds", "`backup.retention`"),
    ("entry_ttl", "store", "seconds", "`ttl` of a cache"),
    # Services, functions and jobs
    ("instances", "service", "count", "replicas at their maximum and with the deploy surge"),
    ("instance_concurrency", "service", "count", "`capacity.concurrency`: requests that one instance works on at once"),
    ("instance_request_rate", "service", "per_second", "peak divided by the most instances: what one must serve"),
    ("concurrent_executions", "service", "count",
     "peak x mean latency (for what consumes: rate x processing time), whole component; of stores and externals too"),
    ("response_time", "service", "seconds", "the slowest stated latency, if a flow or a caller waits for the answer"),
    ("execution_time", "service", "seconds",
     "`latency.p99` of the service; `duration_max` of a job; for what consumes, processing time x batch"),
    ("service_request_rate", "service", "per_second", "first requests at peak, whole component"),
    ("requests_per_day", "service", "count",
     "mean requests x 24 h, of stores too; those at peak where no mean is known. Of an external only the mean, "
     "unless it states a `rate_limit` for a day"),
    ("requests_per_month", "service", "count", "requests_per_day x 30"),
    ("instance_memory", "service", "bytes",
     "`memory.limit` (else `scheduling.limits.memory`, else memory_use) of one replica"),
    ("instance_cpu", "service", "count", "`scheduling.limits.cpu` (else `requests.cpu`) of one replica"),
    ("memory_share", "service", "fraction",
     "(working_set + per_request x concurrency) / memory.limit of one instance"),
    ("sockets_per_instance", "service", "count",
     "at most: concurrency + queue depth + the pools of the calls x processes: file descriptors in use"),
    ("connections_per_destination", "service", "count",
     "connections of one instance to one target: pool size x processes; without reuse (`connections.reuse: false`) "
     "rate of one instance x 60 s (ports in TIME_WAIT)"),
    ("pool_size", "call", "count", "`pool.size` of each call of the service, per process"),
    ("tenants", "service", "count", "`tenancy.tenants` of the component"),
    ("startup_time", "service", "seconds", "`startup` of the service"),
    ("drain_time", "service", "seconds", "`deploy.drain` of the service"),
    ("replicas", "service", "count", "replicas at their maximum, without the deploy surge"),
    ("memory_use", "service", "bytes",
     "`memory.working_set` + `memory.per_request`: an instance with one request; `memory.limit` if that is more"),
    ("calls_made_per_request", "service", "count",
     "sum of `per_request_max`, else `per_request`, over its calls to services and externals"),
    # Hosting
    ("request_time", "service", "seconds",
     "`latency.p99` of each service that answers requests; else that of the slowest target that it waits for"),
    ("background_time", "service", "seconds", "`duration_max` of a job; for what consumes, processing time x batch"),
    ("shutdown_time", "service", "seconds",
     "`deploy.shutdown`, else processing time x batch. Not where `deploy.drain` is stated (OPS096)"),
    # Calls: of each call to the component, of those that pass it (networks), or that speak the `protocol`
    ("request_size", "call", "bytes", "`payload` of the call"),
    ("response_size", "call", "bytes", "`response` of the call"),
    ("async_request_size", "call", "bytes", "`payload` of a call that is `async`"),
    ("call_timeout", "call", "seconds", "`timeout` of the call"),
    ("call_attempts", "call", "count", "`retries.attempts` of the call, the first try included"),
    ("streams_per_connection", "call", "count",
     "requests in flight on one connection: `connections.streams`, else rate x latency / connections"),
    ("connection_idle_time", "call", "seconds", "`connections.idle_timeout` of the call, or a shorter `lifetime`"),
    # Providers: the externals
    ("http_request_rate", "provider", "per_second", "calls of services and jobs at peak, except over an open stream"),
    ("requests_per_minute", "provider", "count", "request_rate x 60 s"),
    ("requests_per_hour", "provider", "count", "request_rate x 1 h"),
    ("tokens_per_minute", "provider", "count",
     "sum of rate x `tokens` (input and output) x 60 s over the calls; at least those of one request"),
    ("input_tokens_per_minute", "provider", "count", "as tokens_per_minute, of `tokens.input`"),
    ("output_tokens_per_minute", "provider", "count", "as tokens_per_minute, of `tokens.output`"),
    ("answer_time", "provider", "seconds", "`latency.p99` of the external, if a call to it states no `timeout`"),
    # Networks: balancers, gateways, proxies, resolvers, poolers, meshes
    ("network_throughput", "network", "bytes_per_second", "sum of rate x (payload + response) of the calls that pass"),
    ("network_timeout", "network", "seconds", "`timeout` of the network: when it gives up a request in flight"),
    ("network_idle_timeout", "network", "seconds", "`idle_timeout` of the network"),
    ("upstream_wait", "network", "seconds", "`latency.p99` of each target of the calls that pass: what it waits for"),
    ("keyed_request_rate", "network", "per_second", "requests at peak, if each one has an API key"),
    ("route_request_rate", "network", "per_second", "requests at peak for the busiest target or operation"),
    ("requests_in_flight", "network", "count", "rate x mean latency of the calls that pass, whole network"),
    ("requests_in_flight_per_node", "network", "count", "requests_in_flight divided by nodes"),
    ("client_connections", "network", "count",
     "connections that callers open to it: pools x processes x instances, `concurrent` clients"),
    ("client_connections_per_node", "network", "count", "client_connections divided by nodes, rounded up"),
    ("server_connections", "network", "count", "`connections.max` of a pooler: what each node opens"),
    ("targets", "network", "count", "instances, at their maximum and with the deploy surge, behind the network"),
    ("target_groups", "network", "count", "distinct components behind the network"),
    ("proxies", "network", "count", "instances of all that calls through it join: the sidecars of a mesh"),
    ("dns_ttl", "network", "seconds", "`operations.dns.ttl` of the system, for a resolver"),
    # Platforms: what other components run on
    ("nodes_per_cluster", "platform", "count", "`replicas` or `nodes` of the platform"),
    ("pods_per_cluster", "platform", "count",
     "instances of all that runs on it, at their maximum and with the deploy surge"),
    ("pods_per_node", "platform", "count", "pods_per_cluster divided by the platform's nodes, rounded up"),
    ("pods_per_workload", "platform", "count", "most instances of one component that runs on it"),
    ("workloads_per_cluster", "platform", "count", "components that run on it"),
    # Accounts: all components of one technology in one account (`domains.account`) and one region
    ("account_components", "account", "count", "components of the technology: instances, clusters, functions, queues"),
    ("account_nodes", "account", "count", "their nodes or replicas at most, added up"),
    ("account_topics", "account", "count", "topics of the technology's brokers"),
    ("account_partitions", "account", "count", "partitions (shards) of those topics"),
    ("account_message_rate", "account", "per_second", "broker_message_rate, added up"),
    ("account_write_throughput", "account", "bytes_per_second", "broker_write_throughput, added up"),
    ("account_concurrent_executions", "account", "count", "concurrent_executions, added up"),
    ("account_request_rate", "account", "per_second", "request_rate, added up"),
    ("account_size", "account", "bytes", "total_size, added up"),
    # Transactions
    ("transaction_participants", "transaction", "count",
     "distinct components that take part, of each transaction that the component orchestrates or takes part in; "
     "the first of those that run one technology tells for all"),
    ("transaction_steps", "transaction", "count", "steps of each such transaction"),
    ("transaction_duration", "transaction", "seconds", "sum of the timeouts of the steps of each such transaction"),
)  # fmt: skip

MEASURES: Mapping[str, Measure] = MappingProxyType({row[0]: Measure(*row) for row in _ROWS})
