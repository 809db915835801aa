"""Computes how measures grow with the data and the load of a system, and when they reach a limit."""

from __future__ import annotations

import datetime
import math
from typing import NamedTuple

from archlint.analysis.load.partition_keys import key_of
from archlint.analysis.values import Unknown
from archlint.common.time_units import MONTH
from archlint.system.elements import NONE, Component, Datastore, stated

SOON = 3.0
"""Months. A limit that is reached later than this is less urgent than one that fails today."""

FIXED = frozenset(
    (
        "backup_retention", "batch_size", "call_attempts", "call_timeout", "connection_idle_time", "connection_limit",
        "deliveries", "dns_ttl", "drain_time", "election_timeout", "entry_ttl", "failover_time", "in_sync_replicas",
        "instance_concurrency", "instance_cpu", "instance_memory", "lease_time", "member_round_trip",
        "network_idle_timeout", "network_timeout", "pool_size", "prepared_transactions", "queue_age", "queue_length",
        "replicas_per_shard", "replication_factor", "server_connections", "topic_name_length", "topic_retention",
        "transaction_duration", "transaction_participants", "transaction_steps", "voters",
        "partition_read_calls", "dedicated_readers", "publish_batch_size", "replicas", "shutdown_time",
        "partitions_per_topic",
    )
)  # fmt: skip
"""Measures that are chosen and do not grow, so that being near their limit is no risk."""

WITH_LOAD = frozenset(
    (
        "account_concurrent_executions", "account_message_rate", "account_request_rate", "account_write_throughput",
        "broker_data_per_node", "broker_message_rate", "broker_write_throughput", "broker_write_throughput_per_node",
        "broker_client_throughput_per_node", "broker_read_throughput_per_node", "sequential_write_rate",
        "concurrent_executions", "hottest_key_rate", "hottest_key_read_rate", "hottest_key_write_rate",
        "instance_request_rate", "key_message_rate", "key_write_throughput", "messages_in_flight",
        "network_throughput", "partition_message_rate", "partition_read_throughput", "partition_write_throughput",
        "read_rate", "read_rate_per_node", "read_rate_per_shard", "request_rate", "request_rate_per_node",
        "requests_in_flight", "requests_in_flight_per_node", "service_request_rate", "topic_message_rate",
        "topic_size", "topic_write_throughput", "write_rate", "write_rate_per_node", "write_rate_per_shard",
        "write_throughput", "write_units", "read_units", "index_write_units", "request_units", "route_request_rate",
        "delivery_rate", "keyed_request_rate", "broker_operation_rate", "broker_read_throughput",
        "requests_per_minute", "requests_per_day", "tokens_per_minute", "input_tokens_per_minute",
        "output_tokens_per_minute", "connection_rate", "requests_per_hour", "writes_per_day",
        "hottest_key_read_units", "hottest_key_request_units", "hottest_key_write_units", "key_call_rate",
        "topic_call_rate", "key_read_rate", "key_write_rate", "reads_per_day", "messages_per_day",
        "requests_per_month", "broker_fan_out_rate", "http_request_rate", "write_throughput_per_shard",
    )
)  # fmt: skip
"""Measures in proportion to the load, which grows by `system.growth` a month, compounded."""

WITH_DATA = frozenset(
    (
        "data_size", "database_size", "item_collection_size", "partition_size", "records", "records_per_partition",
        "records_per_shard", "shard_key_size", "size_per_node", "stored_per_node", "total_size",
    )
)  # fmt: skip
"""Measures in proportion to a store's `size`, to which `growth` adds as much each month."""

OF_ONE_VALUE = frozenset(("item_collection_size", "partition_size", "records_per_partition", "shard_key_size"))
"""Measures of the data under one value of a key."""

GROWING = WITH_LOAD | WITH_DATA


class Growth(NamedTuple):
    """A growth of `rate` a month: as a share of the month before if `compound`, else of today's value."""

    rate: float
    compound: bool
    field: str

    def months_to(self, factor: float) -> float:
        """Return the months until a measure has grown to `factor` times today's value; infinity if it never does."""
        if factor <= 1:
            return 0.0
        if self.rate <= 0:
            return math.inf
        return math.log(factor) / math.log1p(self.rate) if self.compound else (factor - 1) / self.rate

    def factor_after(self, months: float) -> float:
        """Return the multiple of today's value that a measure has after so many months."""
        return (1 + self.rate) ** months if self.compound else 1 + self.rate * months


def growth_of(component: Component, measure: str) -> Growth | Unknown | None:
    """Return how a measure of the component grows; None if it follows neither data nor load."""
    if measure in WITH_LOAD:
        rate = component.system.spec.growth
        return Unknown("system.growth") if rate is None else Growth(float(rate), compound=True, field="system.growth")
    if measure not in WITH_DATA or not isinstance(component, Datastore):
        return None
    if measure in OF_ONE_VALUE and key_of(component).holds_one_period:
        return None  # new data goes to new key values
    added = component.spec.growth
    size = component.spec.size
    if added is None or not size:
        return Unknown("growth" if added is None else "size")
    return Growth(float(added) * MONTH / float(size), compound=False, field="growth")


def figures_date(component: Component, today: datetime.date) -> datetime.date:
    """Return the date that a component's values describe: its `as_of`, the manifest's, or today."""
    host = component.host
    component_date = stated(host.spec, "as_of")
    manifest_date = component.system.manifest.as_of
    date = component_date if component_date is not None and component_date != NONE else manifest_date
    return date if isinstance(date, datetime.date) else today


def months_to_horizon(component: Component, today: datetime.date, horizon: float) -> float:
    """Return the months from the component's `as_of` date until `horizon` months from today."""
    return (today - figures_date(component, today)).total_seconds() / MONTH + horizon


def after(date: datetime.date, months: float) -> datetime.date | None:
    """Return the date so many months later, or None if that is beyond the calendar."""
    try:
        return date + datetime.timedelta(seconds=months * MONTH)
    except OverflowError:
        return None


def month_name(date: datetime.date) -> str:
    """Return the year and month of a date, such as 2027-04."""
    return f"{date.year}-{date.month:02d}"
