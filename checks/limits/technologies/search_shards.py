"""Elasticsearch and OpenSearch: how large shards are, and how many of them a node has."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.technology import runs_on_one_of
from archlint.checks.limits.partitions.severities import severity_of
from archlint.checks.limits.partitions.sizes import ELASTICSEARCH, OPENSEARCH, overloads_of_search
from archlint.plugin import ERROR, Component, Datastore, Finding, check
lazy from archlint.checks.limits.partitions.messages import finding_of

NAMES = ELASTICSEARCH | OPENSEARCH


def is_search(component: Component) -> bool:
    return runs_on_one_of(component, NAMES)


@check("LIM140", "elasticsearch-shard-size-or-count", severity=ERROR, core=True, applies=is_search,
       subsumes=("LIM002",), mentions=("elasticsearch", "opensearch"), harm=2, when=3)  # fmt: skip
def elasticsearch_shard_size_or_count(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """A search cluster has oversized shards, or too many shards per node.

    What it finds: shards that are too large, or nodes that hold too many shards. `size` and `records` are divided by
    `shards`, the number of primary shards across all indexes. The per-node count includes both primaries and replicas.

    The first matching row sets the severity:

    | Severity | Condition | Reason |
    |---|---|---|
    | warning | the limit is a recommendation, a default or tier-specific | yours may be higher |
    | error | a declared capacity or hard limit is exceeded | requests fail or fall behind |

    - The hard limits are 2^31 - 129 documents per shard, and `cluster.max_shards_per_node` if you set it. That setting
      defaults to 1,000.
    - The recommended maximum per shard is 50 GB (OpenSearch: 50 GiB), and 200 million documents in Elasticsearch.
    - The recommended maximum per GiB of heap is 25 shards in OpenSearch, and 20 in Elasticsearch before 8.3. The heap
      size comes from `Xmx`, `ES_JAVA_OPTS` or `OPENSEARCH_JAVA_OPTS`.
    - With a routing key (`partition_key`), one shard holds the largest key's data plus a share of the rest. That key's
      size comes from `largest` or its share of the writes. `index.routing_partition_size` splits it across shards.
    - If `shards` is not set, it defaults to `index.number_of_shards` x `indexes.count`.

    Not reported: small shards, unless there are too many.

    Why it matters: each shard is searched and moved as a unit. With 200 GB shards, replacing a failed node takes hours,
    and the last replica is at risk the whole time. Each shard also uses heap, and thousands per node cause master
    timeouts. At the shard limit, you can't create indexes, so the nightly rollover fails and so do writes.

    At 3 AM: you see "this action would add [2] shards, but this cluster currently has [1000]/[1000] maximum shards
    open". Delete or close old indexes, or temporarily raise `cluster.max_shards_per_node`. If recovery is slow, raise
    `indices.recovery.max_bytes_per_sec`.

    How to fix: roll over by size, at 30 to 50 GB, instead of by day. Split large indexes, and shrink or merge small
    ones.

    When it is wrong: you have tested search and recovery at this size, or `shards` covers only one index.

    Sources: Elastic, "Size your shards", 2026,
    https://www.elastic.co/docs/deploy-manage/production-guidance/optimize-performance/size-shards; OpenSearch, "Cluster
    settings", 2026, https://docs.opensearch.org/latest/install-and-configure/configuring-opensearch/cluster-settings/;
    AWS, "Amazon OpenSearch Service Lens", AOSPERF01-BP01, 2025,
    https://docs.aws.amazon.com/wellarchitected/latest/amazon-opensearch-service-lens/aosperf01-bp01.html.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          products: {technology: elasticsearch@8, nodes: 6, size: 2TB, shards: 12, replication: {factor: 2}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          products: {technology: elasticsearch@8, nodes: 6, size: 2TB, shards: 48, replication: {factor: 2}}
    """
    for overload in overloads_of_search(store, analyses):
        yield finding_of(overload, severity_of(overload), analyses)
