"""Detects partitions and shards that hold too much, and nodes that hold too many of them."""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import Literal

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.partition_keys import key_of
from archlint.analysis.load.partitions.key_data import largest_shard, largest_values
from archlint.analysis.settings.meanings import bytes_in, setting_for
from archlint.analysis.technology import release_of, runs_on_one_of
from archlint.checks.limits.partitions.overloads import LargePartitions, Overload, TooLittleHeap, exceeded_limit
from archlint.plugin import Datastore, NotApplicable, Unknown, need, stated

ELASTICSEARCH = frozenset({"elasticsearch"})
OPENSEARCH = frozenset({"opensearch"})

CELLS = 2**31
"""Values that a partition of Cassandra can hold."""

DOCUMENTS = 2_147_483_519
"""The most documents that a shard, an index of Lucene, can hold: 2^31 - 129."""

GIBIBYTE = 2**30
HEAP_OF_SHARDS_UNTIL = (8, 3)
"""From this release of Elasticsearch on, indexes and fields use the heap, and shards hardly do."""


def large_partitions(store: Datastore, analyses: Analyses) -> Overload | None:
    """Return the worst overload that too few partition keys cause in a wide-column store, or None."""
    beyond_documented = beyond_documented_size(store, analyses)
    average_key = next((data for data in largest_values(store, analyses.load) if data.origin == "mean"), None)
    key_count = key_of(store).count
    # Each key is one partition. Cassandra's hard limit on the cells in it outranks the documented sizes.
    if (
        average_key
        and key_count
        and (overload := _oversized_partitions(store, "records", key_count, CELLS, is_firm=True))
    ):
        return replace(overload, data=average_key, is_certain=not average_key.assumes)
    if beyond_documented:
        return beyond_documented
    fields = ("partition_key.cardinality", "records", "size")
    if missing := [field for field in fields if not stated(store.spec, field)]:
        raise Unknown(*missing)
    return None


def beyond_documented_size(store: Datastore, analyses: Analyses) -> Overload | None:
    """Return the overload of the documented limit on a partition that is exceeded most, or None."""
    comparison = analyses.measures.compare(store)
    if comparison is None:
        raise NotApplicable
    measures = ("partition_size", "records_per_partition")
    breaches = [breach for breach in comparison.breaches if breach.bound.limit.measure in measures]
    return exceeded_limit(max(breaches, key=lambda breach: breach.exposure), *breaches) if breaches else None


def _oversized_partitions(
    store: Datastore,
    quantity: Literal["bytes", "documents", "records"],
    partitions: float,
    limit: float,
    *,
    is_firm: bool,
) -> LargePartitions | None:
    """Return the overload if the store's size or records per partition exceed the limit, otherwise None."""
    total = stated(store.spec, "size" if quantity == "bytes" else "records")
    if total is None or not exceeds(total / partitions, limit):
        return None
    return LargePartitions(
        component=store,
        demand=total / partitions,
        limit=limit,
        is_firm=is_firm,
        what=quantity,
        total=total,
        partitions=partitions,
    )


def overloads_of_search(store: Datastore, analyses: Analyses) -> Iterator[Overload]:
    """Yield the overloads of a search cluster: shards that are too large, and too many shards.

    A field that one of the two tests is missing does not stop the other test.
    """
    missing: list[str] = []
    for detect in (_large_shards, _too_many_shards):
        try:
            if overload := detect(store, analyses):
                yield overload
        except Unknown as unknown:
            missing += unknown.fields
    if missing:
        raise Unknown(*missing)


def _large_shards(store: Datastore, analyses: Analyses) -> Overload | None:
    """Return the first limit that a search cluster's average shard exceeds, or else that of its largest key."""
    shards = need(store, "shards")
    if not shards:
        raise NotApplicable
    if overload := _oversized_partitions(store, "documents", shards, limit=DOCUMENTS, is_firm=True):
        return overload
    recommended_bytes = recommended_shard_size(store, analyses)
    if overload := _oversized_partitions(store, "bytes", shards, recommended_bytes, is_firm=False):
        return overload
    recommended_documents = _catalogue_limit(store, "documents_per_shard", analyses)
    if overload := _oversized_partitions(store, "documents", shards, recommended_documents, is_firm=False):
        return overload
    need(store, "size")  # without it, the shards aren't known to fit
    return _shard_of_largest_key(store, shards, analyses)


def _shard_of_largest_key(store: Datastore, shards: int, analyses: Analyses) -> LargePartitions | None:
    """Return the overload if the shard that holds the largest routing value exceeds the recommended size."""
    shard = largest_shard(store, analyses.load)
    total = stated(store.spec, "size")
    limit = recommended_shard_size(store, analyses)
    if not exceeds(total * shard.share, limit):
        return None
    return LargePartitions(
        component=store,
        demand=total * shard.share,
        limit=limit,
        is_firm=False,
        what="bytes",
        total=total,
        partitions=shards,
        shard=shard,
    )


def recommended_shard_size(store: Datastore, analyses: Analyses) -> float:
    return _catalogue_limit(store, "shard_size", analyses)


def _catalogue_limit(store: Datastore, name: str, analyses: Analyses) -> float:
    """Return this limit of a search cluster, or infinity if an organisation's catalogue leaves it out."""
    slug = "elasticsearch" if runs_on_one_of(store, ELASTICSEARCH) else "opensearch"
    return next((limit.amount for limit in analyses.knowledge.limits(f"{slug}/{name}")), math.inf)


def _too_many_shards(store: Datastore, analyses: Analyses) -> Overload | None:
    comparison = analyses.measures.compare(store)
    for breach in comparison.breaches if comparison else ():
        if breach.bound.limit.measure == "shards_per_node" and breach.level == "quota":
            return exceeded_limit(breach)
    shards = next(iter(analyses.measures.of(store, "shards_per_node")), None)
    if isinstance(shards, Unknown):
        raise shards
    if shards is None:
        return None
    heap = _heap_in_gibibytes(store)
    per_gibibyte = _shards_per_gibibyte(store)
    if heap is not None and per_gibibyte is not None and exceeds(shards.value, per_gibibyte * heap):
        return TooLittleHeap(
            component=store,
            demand=shards.value,
            limit=per_gibibyte * heap,
            is_firm=False,
            heap=heap,
            per_gibibyte=per_gibibyte,
        )
    if shards.missing:
        raise Unknown(*shards.missing)
    return None


def _shards_per_gibibyte(store: Datastore) -> float | None:
    """Return how many shards one GiB of heap holds, or None if the release has no such rule."""
    if runs_on_one_of(store, OPENSEARCH):
        return 25.0
    release = release_of(store)
    if release is None or release == (8,):  # a bare "8" may be before or after the change
        return None
    major_and_minor = (*release, 0)[:2]
    return 20.0 if major_and_minor < HEAP_OF_SHARDS_UNTIL else None


def _heap_in_gibibytes(store: Datastore) -> float | None:
    amount = bytes_in(setting_for("memory-ceiling", store))
    return None if amount is None else amount / GIBIBYTE
