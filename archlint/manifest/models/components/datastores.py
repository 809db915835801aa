"""Datastores: the stores of record."""

from __future__ import annotations

from typing import Literal

from archlint.manifest.fields import (
    Amount,
    Bytes,
    Count,
    Duration,
    DurationFloor,
    Flag,
    Fraction,
    Label,
    OrNone,
    PositiveCount,
    Rate,
    Reference,
    Throughput,
    ZoneName,
)
from archlint.manifest.models.base import Control, ShortForm, Spec, needed, stated
from archlint.manifest.models.common import PartitionKey, PartitionKeySpec, ReconciliationSpec
from archlint.manifest.models.components.services import TenancySpec
from archlint.manifest.models.components.storage import (
    Consistency,
    NodeMemorySpec,
    NodesSpec,
    StoreCapacitySpec,
    StoreLoadSpec,
)

DataModel = Literal[
    "relational",
    "key-value",
    "document",
    "wide-column",
    "search",
    "object",
    "coordination",
    "time-series",
    "graph",
]
SchemaChange = Literal["expand-contract", "online", "offline"]
ConflictResolution = Literal["none", "last-write-wins", "version-vectors", "crdt", "merge", "application", "manual"]


class CounterSpec(Spec):
    """A number that only grows, in a column or counter of limited width."""

    SHORT = ShortForm("name")

    name: Label = needed("Which counter: a column, a sequence, the transaction ID.")
    bits: PositiveCount | None = stated("Width of the value range in bits: 31 for a signed 32-bit integer.")
    signed: Flag | None = stated("Whether one of these bits is the sign.")
    now: Amount | None = stated("Present value.")
    rate: Rate | None = stated("How fast it grows.")


class IndexKeySpec(PartitionKeySpec):
    """How the entries of an index spread over partitions."""

    share: Fraction | None = stated("Share of the writes that reach the index, if it is sparse.")


class IndexesSpec(Spec):
    """Secondary indexes."""

    SHORT = ShortForm("count")

    count: Count | None = stated("Indexes that each write must maintain.")
    global_secondary: Count | None = stated("Those partitioned by another key than the data.")
    keys: list[IndexKeySpec] | None = stated("Partition key of each of these; writes go to them too.")


class AntiEntropySpec(Control):
    """What finds and repairs copies that differ."""

    SHORT = ShortForm("every")

    every: Duration | None = stated("Time within which all data has been compared.")


class DeleteSpec(Spec):
    """What deleting does."""

    SHORT = ShortForm("mode")

    mode: Literal["hard", "soft", "tombstone"] | None = stated(
        "Whether the record is removed at once, or only marked as deleted."
    )
    retention: DurationFloor | None = stated("How long a deleted record or its mark is kept.")


class DatastoreSpec(NodesSpec):
    """A store of record."""

    model: DataModel | None = stated("Shape of the data.")
    primary: ZoneName | None = stated("Zone of the node that takes writes.")
    reads_from: Literal["primary", "replicas", "any"] | None = stated("Nodes that answer reads.")
    consistency: Consistency | None = stated("What a read may see of earlier writes.")
    load: StoreLoadSpec | None = stated("Total load on the datastore.")
    capacity: StoreCapacitySpec | None = stated("Total capacity of the datastore.")
    memory: NodeMemorySpec | None = stated("Memory per node.")
    growth: Throughput | None = stated("Data added per time: one logical copy.")
    records: Amount | None = stated("Number of records.")
    entry_size: Bytes | None = stated("Mean size of a record.")
    indexes: IndexesSpec | None = stated("Secondary indexes.")
    partition_key: PartitionKey | None = stated("How the data spreads over the shards.")
    replica_of: Reference | None = stated("Store whose copy this is.")
    counters: list[CounterSpec] | None = stated("Numbers that can run out.")
    schema_changes: SchemaChange | None = stated("How the schema is changed while the store serves.")
    conflict_resolution: ConflictResolution | None = stated("How conflicting concurrent writes are resolved.")
    anti_entropy: OrNone[AntiEntropySpec] | None = stated("What finds and repairs copies that differ.")
    delete: DeleteSpec | None = stated("What deleting does.")
    reconciliation: OrNone[ReconciliationSpec] | None = stated("What compares it with another store.")
    tenancy: OrNone[TenancySpec] | None = stated("Tenants that share the store.")
