"""Cassandra and ScyllaDB: how large partitions are."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.technology import runs_on_one_of
from archlint.checks.limits.partitions.fixes import for_large_partitions
from archlint.checks.limits.partitions.messages import finding_of
from archlint.checks.limits.partitions.severities import severity_of
from archlint.checks.limits.partitions.sizes import beyond_documented_size, large_partitions
from archlint.plugin import ERROR, Component, Datastore, Finding, check

NAMES = frozenset({"cassandra", "scylladb"})


def is_wide_column(component: Component) -> bool:
    return runs_on_one_of(component, NAMES)


@check(
    "LIM160",
    "cassandra-partition-size",
    severity=ERROR,
    core=True,
    applies=is_wide_column,
    subsumes=("LIM004",),
    mentions=("cassandra", "scylladb"),
    harm=2,
    when=4,
)
def cassandra_partition_size(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """A Cassandra or ScyllaDB table has oversized partitions.

    What it finds: partitions that hold too much data or too many records. Dividing `size` and `records` by
    `partition_key.cardinality` gives the average partition, which is a lower bound for the largest.

    The first matching row sets the severity:

    | Severity | Condition | Reason |
    |---|---|---|
    | warning | the limit is a recommendation, a default or tier-specific | yours may be higher |
    | error | a declared capacity or hard limit is exceeded | requests fail or fall behind |

    - The hard limit is 2^31 values per partition. Each record has at least one value.
    - The recommended maximum is 100 MB and 100,000 records for Cassandra, and 1,000 MiB for ScyllaDB. The largest key
      (`partition_key.largest`) is checked against this too.
    - If `largest` is not set, the hottest key's share of the data is assumed to equal its share of the load, unless the
      load is nearly all reads.
    - Unless both `size` and `growth` are set, partition size is projected over `default_time_to_live`, or one year. The
      projection uses `growth` if set, and otherwise the `payload` or `entry_size` of each write. A declared `largest`
      is assumed to grow as fast as an average partition.
    - With a key name such as `tenant + day`, a partition holds one period's data, unless `grows` is `none`. A date that
      may not be that of the write, such as `due_date`, needs `grows: each-period`.

    If a table sets none of `largest`, `hottest` and `cardinality`, archlint asks for the missing information instead of
    reporting a finding.

    Why it matters: each replica stores the whole partition, so larger partitions need more memory for reads,
    compaction, repair and streaming. The nodes that hold them get more load than the rest, and adding nodes doesn't
    help.

    At 3 AM: the log shows "Writing large partition", the partition's replicas pause, and reads for one key time out.
    Add a limit to queries for that key, stop any running repair, and find out what is writing to it.

    How to fix: add a bucket to the partition key, such as a day or a hash, to cap partitions at 10 to 100 MB. Or expire
    old data with a TTL.

    When it is wrong: the declared size covers several tables, but the key belongs to only one of them.

    Sources: DataStax, "Calculating partition size", 2016,
    https://docs.datastax.com/en/cassandra_win/2.2/cassandra/planning/planPlanningPartitionSize.html; DataStax, "CQL
    limits", 2025, https://docs.datastax.com/en/cql/hcd/reference/cql-limits.html; ScyllaDB source, config.cc
    (compaction_large_partition_warning_threshold_mb), 2026,
    https://github.com/scylladb/scylladb/blob/f4a4091ca28efb8c06c3422fdaac1d2f02e5614f/db/config.cc.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          events: {technology: cassandra, size: 2TB, records: 1G, partition_key: {name: device, cardinality: 4k}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          events: {technology: cassandra, size: 2TB, records: 1G, partition_key: {name: device, cardinality: 9M}}
    """
    if overload := large_partitions(store, analyses):
        finding = finding_of(overload, severity_of(overload), analyses)
        # Below the hard limit is a recommended size, which the fix has to meet too.
        yield replace(
            finding, remedy=for_large_partitions(beyond_documented_size(store, analyses) or overload, analyses.load)
        )
