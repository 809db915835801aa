"""For each kind of value that a limit can apply to, the sentence that says how much the system uses."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec import Struct

from archlint.common.phrases import upper_first
from archlint.plugin import Call, show
from archlint.system.naming import name_element
lazy from archlint.analysis.limits.figures import Figure

SENTENCES: Mapping[str, str] = {
    # Of any component
    "count": "{0} has {figure}",
    "count_per_node": "Each node of {0} has {figure}",
    "held": "{0} holds {figure}",
    "held_per_node": "Each node of {0} holds {figure}",
    "held_per_partition": "The average partition of {0} holds {figure}",
    "written_per_shard": "Each shard of {0} receives {figure}",
    "held_per_shard": "Each shard of {0} holds {figure}",
    "most": "{0} has up to {figure}",
    "stored_per_node": "Each node of {0} holds {figure} including replicas",
    # Calls
    "async_request_size": "{0} sends {figure} per asynchronous request",
    "call_attempts": "{0} makes up to {figure}",
    "call_timeout": "{0} waits up to {figure} for a response",
    "calls_per_request": "{0} sends up to {figure} for each request it handles",
    "connection_hold": "{0} holds its connection for {figure}",
    "connection_idle_time": "{0} keeps idle connections open for {figure}",
    "pool_size": "{0} has a pool of {figure}",
    "request_size": "{0} sends {figure} in one request",
    "response_size": "{0} returns {figure} in one response",
    "streams_at_peak": "{0} multiplexes {figure} on one connection at peak",
    "streams_per_connection": "{0} multiplexes {figure} on one connection",
    # Topics, queues and their consumers
    "batch_bytes": "{0} fetches up to {figure} per batch",
    "batch_processing_time": "{0} takes up to {figure} to process a batch from {1}",
    "batch_size": "{0} fetches {figure} per batch",
    "broker_data_per_node": "Each node of {0} retains up to {figure}",
    "broker_deliveries": "{0} delivers {figure:messages}",
    "broker_operations": "{0} sends and receives {figure:messages}",
    "broker_read_bytes": "{0} sends {figure} to its consumer groups",
    "consumers_per_group": "Consumer group '{0}' has {figure} on {1}",
    "consumers_per_partition": (
        "Group '{0}' has {2} consumers for {3} partitions of {1}. That is {figure} per partition"
    ),
    "deliveries": "{0} allows {figure} per message",
    "hottest_key_bytes": "The hottest key in {0} receives {figure}",
    "hottest_key_calls": "The hottest key in {0} receives {figure:calls}",
    "hottest_key_messages": "The hottest key in {0} receives {figure:messages}",
    "hottest_partition_bytes": "The hottest partition of {0} receives {figure}",
    "hottest_partition_messages": "The hottest partition of {0} receives {figure:messages}",
    "hottest_partition_reads": "The hottest partition of {0} sends {figure} to its consumers",
    "in_sync_replicas": "{0} requires {figure} to be in sync",
    "lease_time": "{0} locks each message for {figure}",
    "message_processing_time": "{0} takes {figure} to process a message from {1}",
    "message_size": "{0} receives messages of {figure}",
    "messages_in_flight": "Consumer group '{0}' has {figure} from {1} in flight",
    "node_read_bytes": "Each node of {0} sends {figure} to consumer groups",
    "node_client_bytes": "Each node of {0} receives {figure} from clients",
    "node_bytes": "Each node of {0} receives {figure} including replication",
    "partition_bytes": "Each partition of {0} receives {figure}",
    "partition_messages": "Each partition of {0} receives {figure:messages}",
    "partition_polls": "Consumers of {0} make {figure:polling calls} per shard",
    "partition_reads": "Each partition of {0} sends {figure} to its consumers",
    "publish_batch": "A producer sends {figure} to {0} in one call",
    "queue_age": "{0} queues messages for {figure}",
    "queue_length": "{0} can queue {figure}",
    "topic_bytes": "{0} receives {figure}",
    "topic_call_rate": "Producers make {figure:calls} to {0}",
    "topic_messages": "{0} receives {figure:messages}",
    "topic_name_length": "The name of '{0}' is {figure} long",
    "topic_readers": "{0} has {figure}",
    "topic_retention": "{0} retains messages for {figure}",
    "topic_size": "{0} retains up to {figure} including replicas",
    # Stores and their members
    "backup_retention": "{0} retains backups for {figure}",
    "connection_limit": "{0} is set to accept {figure}",
    "connection_rate": "Clients open {figure:connections} to {0}",
    "connections": "Clients open up to {figure} to {0}",
    "connections_per_client": "One instance of {0} opens up to {figure} to {1}",
    "election_timeout": "{0} elects a new leader after {figure}",
    "entry_size": "The average entry in {0} is {figure}",
    "entry_ttl": "{0} has a TTL of {figure}",
    "failover_time": "{0} is expected to fail over in {figure}",
    "function_connections": "Functions and other clients open {figure} to {0} at peak",
    "hottest_key_read_units": "The hottest key in {0} uses {figure:read units}",
    "hottest_key_request_units": "The hottest key in {0} uses {figure:request units}",
    "hottest_key_write_units": "The hottest key in {0} uses {figure:write units}",
    "write_units": "{0} uses {figure:write units} at peak",
    "read_units": "{0} uses {figure:read units} at peak",
    "request_units": "{0} uses {figure:request units} at peak",
    "index_write_units": "An index on {0} uses {figure:write units} at peak",
    "delivery_rate": "{0} must deliver {figure:messages}",
    "added_to_hottest": "Over {0}, the hottest key's partition in {1} is projected to grow to {figure}",
    "held_by_hottest": "The hottest key's partition in {0} holds {figure}",
    "held_by_index": "The largest '{0}' partition of {1} holds {figure}",
    "held_by_largest": "The largest partition of {0} holds {figure}",
    "held_by_largest_shard": "The shard with the largest key in {0} holds {figure}",
    "largest_entry": "The largest entry in {0} is {figure}",
    "reads_of_prefix": "The busiest prefix in {0} receives {figure:reads}",
    "writes_of_prefix": "The busiest prefix in {0} receives {figure:writes}",
    "writes_to_range": "The newest keys in {0} receive {figure:writes}",
    "hottest_reads": "The hottest key in {0} receives {figure:reads}",
    "hottest_requests": "The hottest key in {0} receives {figure:requests}",
    "hottest_writes": "The hottest key in {0} receives {figure:writes}",
    "member_round_trip": "The round-trip time between members of {0} is {figure}",
    "prepared_transactions": "Two-phase commit for {0} keeps {figure} in the prepared state on {1}",
    "prepared_without_timeout": "A step of {0} has no timeout, so any number of transactions can stay prepared on {1}",
    "reads": "{0} receives {figure:reads} at peak",
    "reads_per_node": "Each node of {0} receives {figure:reads} at peak",
    "reads_per_shard": "Each shard of {0} receives {figure:reads} at peak",
    "record_size": "The average record in {0} is {figure}",
    "replicas_per_shard": "Each shard of {0} has {figure} besides its primary",
    "replication_clients": "{0} streams its replication log to {figure} at once",
    "replication_factor": "{0} keeps {figure} of its data",
    "replication_lag": "{0} has a replication lag of {figure}",
    "replication_slots": "{0} uses {figure}",
    "voters": "{0} has {figure} that can vote",
    "write_size": "{0} sends {figure} in one write",
    "write_throughput": "{0} receives {figure} of writes",
    "writes": "{0} receives {figure:writes} at peak",
    "writes_per_node": "Each node of {0} receives {figure:writes} at peak",
    "writes_per_shard": "Each shard of {0} receives {figure:writes} at peak",
    # Services, functions and jobs
    "request_time": "{0} takes {figure} to respond",
    "request_time_by_call": "{0} waits {figure} for {1} before responding",
    "concurrent_executions": "{0} runs {figure} concurrently at peak",
    "connections_per_destination": "{0} opens up to {figure} per instance",
    "drain_time": "{0} waits {figure} for in-flight requests on shutdown",
    "duration": "{0} runs for up to {figure}",
    "instance_concurrency": "Each instance of {0} handles {figure} concurrently",
    "instance_request_rate": "Each instance of {0} must serve {figure:requests}",
    "instance_resources": "{0} allocates {figure} per instance",
    "latency": "The {percentile} latency of {0} is {figure}",
    "memory_share": "An instance of {0} uses {figure} of its memory",
    "memory_use": "An instance of {0} needs {figure} of memory",
    "ports": (
        "Each instance of {0} opens {2} connections per second to {1}. That adds up to {figure} including TIME_WAIT"
    ),
    "request_rate": "{0} receives {figure:requests} at peak",
    "requests_per_node": "Each node of {0} receives {figure:requests} at peak",
    "shutdown_time": "{0} needs {figure} to shut down",
    "sockets_per_instance": "An instance of {0} holds up to {figure} open",
    "startup_time": "{0} takes {figure} to start",
    # Networks
    "connections_per_node": "Clients open up to {figure} to each node of {0}",
    "dns_ttl": "Resolvers cache the DNS records of '{0}' for {figure}",
    "network_idle_timeout": "{0} closes idle connections after {figure}",
    "network_throughput": "{0} carries {figure}",
    "network_timeout": "{0} times out requests after {figure}",
    "proxies": "{0} has {figure}",
    "requests_in_flight": "{0} has {figure} in flight at peak",
    "requests_in_flight_per_node": "Each node of {0} has {figure} in flight at peak",
    "server_connections": "{0} opens up to {figure} from each node",
    "targets": "{0} has {figure} behind it",
    "upstream_wait": "{0} forwards requests to {1}, whose {percentile} latency is {figure}",
    # Providers
    "answer_time": "{0} doesn't set a timeout for {1}. A slow response takes {figure}",
    "input_per_minute": "{0} receives {figure} of input per minute at peak",
    "output_per_minute": "{0} generates {figure} of output per minute at peak",
    "per_day": "{0} receives {figure} per day",
    "per_hour": "{0} receives {figure} per hour at peak",
    "per_minute": "{0} receives {figure} per minute at peak",
    "per_month": "{0} receives {figure} per month",
    # Platforms and accounts
    "account_bytes": "Your {0} resources in one account and region receive {figure}",
    "account_component": "{0} counts as {figure}",
    "account_count": "Your {0} resources in one account and region add up to {figure}",
    "account_executions": "Your {0} resources in one account and region run {figure} concurrently",
    "account_messages": "Your {0} resources in one account and region receive {figure:messages}",
    "account_requests": "Your {0} resources in one account and region receive {figure:requests}",
    "account_size": "Your {0} resources in one account and region hold {figure}",
    "pods_per_cluster": "{0} runs up to {figure}",
    "pods_per_node": "Each node of {0} runs up to {figure}",
    "workloads_per_cluster": "{0} runs {figure}",
    # Fields and settings
    "configured": "{1} sets `{0}` to {figure}",
    "configured_option": "{1} sets the `{0}` option to {figure}",
    # Transactions
    "transaction_duration": "Transaction {0} takes up to {figure}",
    "transaction_parts": "Transaction {0} has {figure}",
}
"""Templates by the meaning of a value. `{0}`, `{1}` and so on name what was measured, or where it was found."""


class _Amount(Struct, frozen=True):
    """A value as text. `{figure:writes}` says what a rate counts: `12k writes/s`."""

    text: str

    def __format__(self, noun: str) -> str:
        return rate_with_noun(self.text, noun)


def rate_with_noun(rate: str, noun: str) -> str:
    """Return a rate such as `12k/s` with what it counts: `12k writes/s`. Other amounts stay as they are."""
    number, slash, unit = rate.partition("/")
    return f"{number} {noun}{slash}{unit}" if noun and slash else rate


def sentence(measured: Figure, amount: str) -> str:
    """Return the sentence that describes the measurement, with `amount` as its value."""
    names = [_display_name(part) for part in (*measured.of, measured.at)]
    # Any lower statistic is shown as a lower bound of the p99.
    percentile = "p999" if (measured.field or "").endswith("p999") else "p99"
    return upper_first(SENTENCES[measured.means].format(*names, figure=_Amount(amount), percentile=percentile))


def _display_name(part: object) -> str:
    """Return an element's name in quotes. Text stays as it is, because not all of it is a name."""
    if isinstance(part, int | float):
        return show(part)
    if isinstance(part, str):
        return part
    if isinstance(part, Call):
        return name_element(part)
    name = getattr(part, "label", None) or getattr(part, "name", part)
    return f"'{name}'"
