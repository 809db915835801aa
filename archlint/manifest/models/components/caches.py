"""Caches: copies that may be lost."""

from __future__ import annotations

from typing import Literal

from archlint.manifest.fields import (
    Amount,
    Bytes,
    BytesFloor,
    Duration,
    DurationFloor,
    Flag,
    FractionFloor,
    OrNone,
    Rate,
    Reference,
)
from archlint.manifest.models.base import ShortForm, Spec, stated
from archlint.manifest.models.common import PartitionKey
from archlint.manifest.models.components.storage import NodesSpec, StoreCapacitySpec, StoreLoadSpec

StampedeProtection = Literal["none", "coalescing", "lock", "early-refresh", "stale-while-revalidate"]


class CacheMemorySpec(Spec):
    """Total cache memory."""

    SHORT = ShortForm("size")

    size: BytesFloor | None = stated("Memory for entries, whole cache.")
    working_set: Bytes | None = stated("Memory that the entries in use would take.")
    limit: BytesFloor | None = stated("Memory at which one node is killed.")


class CacheSpec(NodesSpec):
    """A copy that may be lost."""

    backed_by: OrNone[Reference] | None = stated("Component that is asked on a miss.")
    holds_jobs: Flag | None = stated("Whether jobs wait in it, as those of Sidekiq or Celery do in Redis.")
    hit_ratio: FractionFloor | None = stated("Share of reads that the cache answers.")
    ttl: OrNone[Duration] | None = stated("Time until a cache entry expires.")
    ttl_jitter: OrNone[DurationFloor] | None = stated("Time over which expiries are spread. A note for people.")
    strategy: Literal["aside", "read-through", "write-through", "write-back"] | None = stated(
        "Who fills the cache, and when writes reach the store."
    )
    invalidation: Literal["none", "ttl", "explicit", "commit-log"] | None = stated(
        "What removes an entry whose source has changed."
    )
    stampede_protection: StampedeProtection | None = stated(
        "What prevents concurrent misses of one key from all reaching the store."
    )
    on_error: Literal["serve-stale", "pass-through", "drop-entry", "fail"] | None = stated(
        "What is done when the store behind the cache fails."
    )
    max_stale: OrNone[Duration] | None = stated("Longest time that a stale entry may be served.")
    memory: CacheMemorySpec | None = stated("Total cache memory.")
    load: StoreLoadSpec | None = stated("Demand on the whole cache.")
    capacity: StoreCapacitySpec | None = stated("What the whole cache can handle.")
    partition_key: PartitionKey | None = stated("How requests spread over the shards.")
    hottest_key: Rate | None = stated("Rate of reads of the hottest key.")
    regeneration: Duration | None = stated("Time to rebuild one entry.")
    keys: Amount | None = stated("Number of different keys.")
    entry_size: Bytes | None = stated("Mean size of an entry.")
    zipf: Amount | None = stated("Exponent of the Zipf distribution of reads over the keys.")
    warmup: Duration | None = stated("Time until an empty cache has its usual hit ratio.")
