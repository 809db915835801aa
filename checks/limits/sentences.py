"""For each kind of figure that a limit can bound, the sentence that says how much the system uses."""

from __future__ import annotations

from collections.abc import Mapping

from archlint.analysis.limits.figures import Figure
from archlint.plugin import show

SENTENCES: Mapping[str, str] = {
    # Of any component
    "count": "{0} has {figure}",
    "count_per_node": "Each node of {0} has {figure}",
    "held": "{0} holds {figure}",
    "held_per_node": "Each node of {0} holds {figure}",
    "held_per_partition": "A partition of {0} holds {figure} on average",
    "written_per_shard": "Each shard of {0} takes in {figure}",
    "held_per_shard": "Each shard of {0} holds {figure}",
    "most": "{0} has up to {figure}",
    "stored_per_node": "Each node of {0} holds {figure}, copies included",
    # Calls
    "async_request_size": "{0} sends {figure} without waiting for an answer",
    "call_attempts": "{0} makes up to {figure}",
    "call_timeout": "{0} waits up to {figure} for an answer",
    "calls_per_request": "{0} makes up to {figure} for one request",
    "connection_hold": "{0} holds its connection for {figure}",
    "connection_idle_time": "{0} keeps idle connections for {figure}",
    "pool_size": "{0} has a pool of {figure}",
    "request_size": "{0} sends {figure} in one request",
    "response_size": "{0} gets {figure} in one response",
    "streams_at_peak": "{0} runs {figure} on one connection at peak",
    "streams_per_connection": "{0} runs {figure} on one connection",
    # Topics, queues and their consumers
    "batch_bytes": "{0} takes up to {figure} at once",
    "batch_processing_time": "{0} needs up to {figure} for one batch of {1}",
    "batch_size": "{0} takes {figure} at once",
    "broker_data_per_node": "Each node of {0} keeps up to {figure}",
    "broker_deliveries": "{0} delivers {figure:messages}",
    "broker_operations": "{0} sends and receives {figure:messages}",
    "broker_read_bytes": "{0} sends {figure} to its consumer groups",
    "consumers_per_group": "Group {0} has {figure} on {1}",
    "consumers_per_partition": "Group {0} has {2} consumers on {3} partitions of {1}, {figure} for each",
    "deliveries": "{0} allows {figure} of a message",
    "hottest_key_bytes": "The hottest key of {0} gets {figure}",
    "hottest_key_calls": "The hottest key of {0} gets {figure:calls}",
    "hottest_key_messages": "The hottest key of {0} gets {figure:messages}",
    "hottest_partition_bytes": "The hottest partition of {0} gets {figure}",
    "hottest_partition_messages": "The hottest partition of {0} gets {figure:messages}",
    "hottest_partition_reads": "The hottest partition of {0} sends {figure} to its consumers",
    "in_sync_replicas": "{0} needs {figure} in sync",
    "lease_time": "{0} holds a message for {figure}",
    "message_processing_time": "{0} needs {figure} for a message of {1}",
    "message_size": "{0} gets messages of {figure}",
    "messages_in_flight": "Group {0} has {figure} of {1} in flight",
    "node_read_bytes": "Each node of {0} sends {figure} to the consumer groups",
    "node_client_bytes": "Each node of {0} gets {figure} from clients",
    "node_bytes": "Each node of {0} gets {figure}, copies included",
    "partition_bytes": "Each partition of {0} gets {figure}",
    "partition_messages": "Each partition of {0} gets {figure:messages}",
    "partition_polls": "The readers of {0} poll each shard with {figure:calls}",
    "partition_reads": "Each partition of {0} sends {figure} to its consumers",
    "publish_batch": "{0} sends {figure} in one call",
    "queue_age": "{0} lets messages wait {figure}",
    "queue_length": "{0} lets {figure} wait",
    "topic_bytes": "{0} gets {figure}",
    "topic_call_rate": "The producers of {0} make {figure:calls}",
    "topic_messages": "{0} gets {figure:messages}",
    "topic_name_length": "The name of {0} has {figure}",
    "topic_readers": "{0} has {figure}",
    "topic_retention": "{0} keeps messages for {figure}",
    "topic_size": "{0} keeps up to {figure}, copies included",
    # Stores and their members
    "backup_retention": "{0} keeps backups for {figure}",
    "connection_limit": "{0} is set to accept {figure}",
    "connection_rate": "The callers of {0} open {figure:connections}",
    "connections": "The callers of {0} open up to {figure}",
    "connections_per_client": "One instance of {0} opens up to {figure} to {1}",
    "election_timeout": "{0} replaces a leader after {figure}",
    "entry_size": "An entry of {0} has {figure} on average",
    "entry_ttl": "{0} keeps an entry for {figure}",
    "failover_time": "{0} is expected to fail over in {figure}",
    "function_connections": "Functions and other callers of {0} open {figure} at peak",
    "hottest_key_read_units": "The hottest key of {0} uses {figure:read units}",
    "hottest_key_request_units": "The hottest key of {0} uses {figure:request units}",
    "hottest_key_write_units": "The hottest key of {0} uses {figure:write units}",
    "write_units": "{0} uses {figure:write units} at peak",
    "read_units": "{0} uses {figure:read units} at peak",
    "request_units": "{0} uses {figure:request units} at peak",
    "index_write_units": "An index of {0} uses {figure:write units} at peak",
    "delivery_rate": "{0} must deliver {figure:messages}",
    "added_to_hottest": "In {0}, the partition of the hottest key of {1} grows to {figure}",
    "held_by_hottest": "The partition of the hottest key of {0} holds {figure}",
    "held_by_index": "The largest {0} of {1} holds {figure}",
    "held_by_largest": "The largest partition of {0} holds {figure}",
    "held_by_largest_shard": "The shard of the largest key of {0} holds {figure}",
    "largest_entry": "The largest entry of {0} has {figure}",
    "reads_of_prefix": "The busiest prefix of {0} gets {figure:reads}",
    "writes_of_prefix": "The busiest prefix of {0} gets {figure:writes}",
    "writes_to_range": "The newest keys of {0} get {figure:writes}",
    "hottest_reads": "The hottest key of {0} gets {figure:reads}",
    "hottest_requests": "The hottest key of {0} gets {figure:requests}",
    "hottest_writes": "The hottest key of {0} gets {figure:writes}",
    "member_round_trip": "Members of {0} are {figure} apart",
    "prepared_transactions": "{1} runs two-phase commit ({0}) with {figure} prepared at once",
    "reads": "{0} gets {figure:reads} at peak",
    "reads_per_node": "Each node of {0} gets {figure:reads} at peak",
    "reads_per_shard": "Each shard of {0} gets {figure:reads} at peak",
    "record_size": "A record of {0} has {figure} on average",
    "replicas_per_shard": "Each shard of {0} has {figure} besides its primary",
    "replication_clients": "{0} streams its log to {figure} at once",
    "replication_factor": "{0} keeps {figure} of its data",
    "replication_lag": "The copies of {0} lag by {figure}",
    "replication_slots": "{0} keeps {figure}",
    "voters": "{0} has {figure} with a vote",
    "write_size": "{0} writes {figure} at once",
    "write_throughput": "{0} gets {figure} of writes",
    "writes": "{0} gets {figure:writes} at peak",
    "writes_per_node": "Each node of {0} gets {figure:writes} at peak",
    "writes_per_shard": "Each shard of {0} gets {figure:writes} at peak",
    # Services, functions and jobs
    "request_time": "{0} needs {figure} for an answer",
    "request_time_by_call": "{0} waits {figure} for {1} before it answers",
    "concurrent_executions": "{0} runs {figure} at once at peak",
    "connections_per_destination": "One instance of {0} opens up to {figure}",
    "drain_time": "{0} waits {figure} for requests in flight when it stops",
    "duration": "{0} runs for up to {figure}",
    "instance_concurrency": "Each instance of {0} works on {figure} at once",
    "instance_request_rate": "Each instance of {0} must serve {figure:requests}",
    "instance_resources": "{0} gives each instance {figure}",
    "latency": "The {percentile} latency of {0} is {figure}",
    "memory_share": "An instance of {0} uses {figure} of its memory",
    "memory_use": "An instance of {0} needs {figure} of memory",
    "ports": "Each instance of {0} opens {2} connections a second to {1} and uses {figure}, closed ones included",
    "request_rate": "{0} gets {figure:requests} at peak",
    "requests_per_node": "Each node of {0} gets {figure:requests} at peak",
    "shutdown_time": "{0} needs {figure} to shut down",
    "sockets_per_instance": "An instance of {0} holds up to {figure} open",
    "startup_time": "{0} takes {figure} to start",
    # Networks
    "connections_per_node": "Callers open up to {figure} to each node of {0}",
    "dns_ttl": "Resolvers cache the names of {0} for {figure}",
    "network_idle_timeout": "{0} closes connections that were idle for {figure}",
    "network_throughput": "{0} passes on {figure}",
    "network_timeout": "{0} gives up on a request after {figure}",
    "proxies": "{0} connects {figure}",
    "requests_in_flight": "{0} has {figure} in flight at peak",
    "requests_in_flight_per_node": "Each node of {0} has {figure} in flight at peak",
    "server_connections": "{0} opens up to {figure} from each node",
    "targets": "{0} has {figure} behind it",
    "upstream_wait": "{0} waits for {1}, whose {percentile} latency is {figure}",
    # Providers
    "answer_time": "{0} states no timeout for {1}, which takes {figure} for a slow answer",
    "input_per_minute": "{0} gets {figure} of input a minute at peak",
    "output_per_minute": "{0} writes {figure} of output a minute at peak",
    "per_day": "{0} gets {figure} a day",
    "per_hour": "{0} gets {figure} an hour at peak",
    "per_minute": "{0} gets {figure} a minute at peak",
    "per_month": "{0} gets {figure} a month",
    # Platforms and accounts
    "account_bytes": "{0} gets {figure} in one account and region",
    "account_component": "{0} counts as {figure}",
    "account_count": "{0} has {figure} in one account and region",
    "account_executions": "{0} runs {figure} at once in one account and region",
    "account_messages": "{0} gets {figure:messages} in one account and region",
    "account_requests": "{0} gets {figure:requests} in one account and region",
    "account_size": "{0} holds {figure} in one account and region",
    "pods_per_cluster": "{0} runs up to {figure}",
    "pods_per_node": "Each node of {0} runs up to {figure}",
    "workloads_per_cluster": "{0} runs {figure}",
    # Fields and settings
    "configured": "`{0}` of '{1}' is set to {figure}",
    "configured_option": "The `{0}` option of '{1}' is set to {figure}",
    # Transactions
    "transaction_duration": "{0} takes up to {figure}",
    "transaction_parts": "{0} has {figure}",
}
"""Templates by the meaning of a figure. `{0}`, `{1}` and so on name what the figure is of, or where it was found."""


class _Amount(str):
    """A figure as text. `{figure:writes}` says what a rate counts: `12k writes/s`."""

    __slots__ = ()

    def __format__(self, noun: str) -> str:
        number, slash, unit = self.partition("/")
        return f"{number} {noun}{slash}{unit}" if noun and slash else str(self)


def sentence(figure: Figure, amount: str) -> str:
    """Return the sentence that states the figure, with `amount` as its value."""
    names = [_display_name(part) for part in (*figure.of, figure.at)]
    # Any lower statistic is shown as a lower bound of the p99.
    percentile = "p999" if (figure.field or "").endswith("p999") else "p99"
    return SENTENCES[figure.means].format(*names, figure=_Amount(amount), percentile=percentile)


def _display_name(part: object) -> str:
    if isinstance(part, int | float):
        return show(part)
    return part if isinstance(part, str) else str(getattr(part, "label", None) or getattr(part, "name", part))
