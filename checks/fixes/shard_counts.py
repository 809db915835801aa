"""Writes a number of shards together with the mode and nodes that it needs."""

from __future__ import annotations

import math

from archlint.analysis.formulas.thresholds import round_up
from archlint.analysis.machines import is_managed
from archlint.analysis.replication.counts import LEAST_THAT_ELECT, is_sharded, nodes_to_keep_replicas
from archlint.analysis.technology import mode_of, runs
from archlint.checks.fixes.alternatives import in_brackets
from archlint.checks.fixes.zone_lists import zones_to_state
from archlint.plugin import Component, Remedy, edit, stated


def possible_shard_count(store: Component, needed: int) -> int:
    """Return the fewest shards that the store can split into and that can fail over, and no fewer than `needed`."""
    shards: int = stated(store.spec, "shards") or 1
    if 1 < shards < needed and runs(store, "elasticsearch", "opensearch"):
        # With the default `index.number_of_routing_shards`, several shards only split by a power of two.
        return int(shards * 2 ** math.ceil(math.log2(needed / shards)))
    # In a Redis Cluster, a majority of the shards' primaries elects each new one.
    return max(needed, LEAST_THAT_ELECT) if _needs_own_cluster(store) else needed


def round_shard_count(store: Component, needed: float) -> str:
    """Return a round count of at least `needed`, or the lowest possible one if the store can't have that."""
    rounded = round_up(needed)
    if not math.isfinite(needed) or possible_shard_count(store, int(rounded.value)) == rounded.value:
        return rounded.text
    return str(possible_shard_count(store, math.ceil(needed)))


def with_shard_layout(store: Component, shards: int) -> Remedy:
    """Return the clause with everything else that must change for this many shards, or ""."""
    mode = _sharded_mode(store)
    nodes = nodes_to_keep_replicas(store, shards)
    has_too_few_nodes = nodes is None and (stated(store.spec, "nodes") or shards) < shards
    if has_too_few_nodes and mode is not None:
        # In a self-hosted Redis Cluster, each shard needs a primary and a replica.
        nodes = shards * 2 if _needs_own_cluster(store) else shards
    clause: Remedy = "" if nodes is None else " on " + edit("nodes", nodes, store) + " nodes"
    fields = []
    if mode is not None and mode != mode_of(store):
        clause += f" in {mode} mode"
        fields.append(f"mode: {mode}")
        if _needs_own_cluster(store):  # no zone may hold a majority of the primaries
            fields += zones_to_state(store, LEAST_THAT_ELECT)
    return clause + in_brackets(fields, store)


def _needs_own_cluster(store: Component) -> bool:
    return _sharded_mode(store) == "cluster" and not is_managed(store)


def _sharded_mode(store: Component) -> str | None:
    """Return the mode in which the store's technology has shards, or None if it needs none."""
    mode = mode_of(store)
    if is_sharded(store):  # in any other mode, its clients choose the shard
        return mode if mode in ("cluster", "sharded") else None
    if is_managed(store):
        return "cluster" if mode == "replication" and runs(store, "elasticache") else None
    if runs(store, "redis", "valkey"):
        return "cluster"
    return "sharded" if runs(store, "mongodb") else None
