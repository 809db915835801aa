"""Writes the replica that a store needs on top of those that each write waits for."""

from __future__ import annotations

from collections.abc import Mapping

from archlint.analysis.load.instances import zones
from archlint.analysis.replication.awaited_copies import arbiters_of, copies_needed_with, copies_that_writes_need
from archlint.analysis.replication.counts import LEAST_THAT_ELECT, replication_of
from archlint.checks.fixes.alternatives import in_brackets
from archlint.checks.fixes.zone_lists import zones_to_state
from archlint.fix import manual_step
from archlint.plugin import Component, Known, Remedy, stated


def advise_spare_replica_first(store: Component, settings: Mapping[str, object]) -> Remedy:
    """Return advice to add a replica first if the new `settings` make writes wait for all of them, otherwise ""."""
    awaited = copies_needed_with(store, {**(stated(store.spec, "settings") or {}), **settings})
    if awaited == copies_that_writes_need(store):
        return ""  # LAW120 reports what writes already wait for
    copies = replication_of(store).most_copies
    if awaited is None or copies is None or copies > awaited.count:
        return ""
    needed = copies_with_a_spare(store, awaited.count)
    step = (
        "replace each arbiter with a data-bearing member" if arbiters_of(store) else f"keep the data on {needed} nodes"
    )
    return f" First {step}" + edit_copies(store, needed) + ", or one lost node stops all writes."


def copies_with_a_spare(store: Component, awaited: int) -> int:
    """Return how many replicas to advise if each write waits for `awaited` of them."""
    # The advice replaces each arbiter with a data-bearing member, so every voter becomes a replica.
    voters = stated(store.spec, "replication.voters") if arbiters_of(store) else 0
    return max(awaited + 1, voters)


def edit_copies(store: Component, copies: int, *other_fields: str) -> Remedy:
    """Return, in brackets, all fields that give each record at least this many replicas."""
    replication = replication_of(store)
    if (replication.most_copies or 0) >= copies:
        return in_brackets(other_fields, store)
    if stated(store.spec, "replication.members") is not None:  # the team chooses where a new member runs
        return manual_step(" (`replication.members`)", changes="nodes: higher", at=store)
    nodes = max(copies * (replication.shards or 1), stated(store.spec, "nodes") or 0)
    fields = [f"nodes: {nodes}"]
    if replication.copies_field == "replication.factor" and isinstance(replication.copies, Known):
        fields.append(f"replication.factor: {copies}")
    if len(zones(store)) > 1:  # otherwise one zone would hold the spare and a replica that writes need
        fields += zones_to_state(store, LEAST_THAT_ELECT)
    return in_brackets((*fields, *other_fields), store)
