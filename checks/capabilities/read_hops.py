"""Checks the consistency of datastore and cache reads that don't go to a replica with a known lag."""

from __future__ import annotations

from collections.abc import Mapping

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.guaranteed import Capability, Use, answer_of, missing
from archlint.analysis.capabilities.staleness import quorums_meet, reads_replicas
from archlint.analysis.capabilities.traits import has_trait, regions_of
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.replication.consistency_levels import stated_levels
from archlint.analysis.technology import does
from archlint.checks.capabilities.breaches import (
    Breach,
    Satisfied,
    Undetermined,
    check_by_technology,
    with_settings_remedy,
)
from archlint.plugin import ERROR, Cache, Call, Component, Datastore, Related, either, quoted_edit, stated

_WEAK = frozenset({"eventual", "bounded"})
_SUMMARIES: Mapping[str, str] = {
    "ReadYourWrites": "'{caller}' may miss a user's own writes",
    "MonotonicReads": "'{caller}' may see data go back in time",
    "CausalOrder": "'{store}' may show writes out of order",
    "BoundedStaleness": "'{caller}' may read arbitrarily old data",
}


def check_store_read(
    call: Call, store: Component, capability: Capability, analyses: Analyses, *writers: Component
) -> Breach | Satisfied | Undetermined:
    """Return whether a read from the datastore breaches or satisfies the capability, or leaves it undetermined.

    That depends on the quorums, the declared `consistency`, the technology, and whether one node serves all reads.
    """
    if isinstance(store, Cache) and store.backed_by is not None:
        return _check_cache_read(store, capability)
    summary = _SUMMARIES[capability].format(caller=call.caller.label, store=store.label)
    reader = Related(call, "reads here")
    consistency = stated(store.spec, "consistency")
    from_primary = (call.spec.reads_from or stated(store.spec, "reads_from")) == "primary"
    quorums_overlap = quorums_meet(store, analyses) if isinstance(store, Datastore) else None
    use: Use = "replica-reads" if reads_replicas(call, store) else "reads"
    one_client = _is_only_client_process(call.caller, store)
    answer = answer_of(store, capability, use, analyses, call.caller, *writers, alone=one_client)

    # 1. A declared weak consistency level, or overlapping quorums, decide on their own.
    if consistency in _WEAK and capability == "CausalOrder":
        return with_settings_remedy(_causal_order_breach(store, consistency, summary, reader), answer)
    if quorums_overlap and isinstance(store, Datastore):
        return _check_quorum_read(call, store, capability, summary, analyses, *writers)
    if consistency in _WEAK and capability == "ReadYourWrites" and not from_primary:
        return with_settings_remedy(_weak_consistency_breach(store, consistency, summary, reader), answer)

    # 2. Otherwise the technology decides, unless the manifest claims a strong level.
    # Session consistency only holds if clients keep a session, which the level alone doesn't show.
    is_unproven_session = consistency == "session" and answer.undecided
    claimed = consistency is not None and consistency not in _WEAK and not is_unproven_session
    hop = check_by_technology(answer, store, summary, reader, field="consistency", claimed=claimed)
    if isinstance(hop, Breach):
        return hop
    if quorums_overlap is False and capability == "ReadYourWrites" and not claimed and not from_primary:
        return _disjoint_quorums_breach(store, summary, reader)
    if does(store, "writes-on-every-node") and not claimed:
        return Undetermined(store, ("replication.read_quorum", "replication.write_quorum"))
    if isinstance(hop, Satisfied) or answer.undecided or use != "reads":
        return hop

    # 3. If that is still open, the read is safe if one node serves both reads and writes.
    if consistency in _WEAK and not from_primary:
        return Undetermined(store, ("reads_from",))
    if (gap := missing(store, "ReadYourWrites", "reads", analyses, call.caller)) is not None:
        return Undetermined(store, ("consistency",), gap.otherwise)
    reason = single_node_reason(call, store, analyses)
    return Satisfied(store, reason) if reason else hop


def _is_only_client_process(caller: Component, store: Component) -> bool:
    """Return whether all calls to the store come from `caller`, which runs as a single process."""
    if stated(caller.spec, "replicas") != 1:
        return False
    if any(call.caller is not caller for call in calls_to(store)):
        return False
    return (stated(caller.spec, "processes") or 1) == 1


def single_node_reason(call: Call, store: Component, analyses: Analyses) -> str:
    """Return why a record's reads and writes go to the same node, or "" if they aren't known to."""
    if has_trait(store, "leaders", analyses) or does(store, "lets-each-node-vote") or reads_replicas(call, store):
        return ""
    if (call.spec.reads_from or stated(store.spec, "reads_from")) == "primary":
        return "`reads_from: primary`"
    if stated(store.spec, "nodes") == 1 or does(store, "is-embedded"):
        return "one node has all data"
    return "reads go to the primary by default" if does(store, "has-one-leader") else ""


def _check_cache_read(cache: Cache, capability: Capability) -> Satisfied | Undetermined:
    """Return whether a read from the cache satisfies the capability or leaves it undetermined."""
    # A cache keeps no order: a slow reader can put an old value back after its removal, and entries expire at different
    # times.
    if capability in ("MonotonicReads", "CausalOrder"):
        return Undetermined(cache, (), "a cache can hold a mix of stale and fresh entries")
    if cache.spec.strategy in ("write-through", "write-back"):
        return Satisfied(cache, f"`strategy: {cache.spec.strategy}`")
    if cache.spec.invalidation in (None, "ttl", "none"):
        return Satisfied(cache, "the flow doesn't write the cached data")
    if capability == "ReadYourWrites" and cache.spec.invalidation != "explicit":
        return Undetermined(
            cache, (), f"`invalidation: {cache.spec.invalidation}` evicts entries only after the response"
        )
    return Satisfied(cache, f"`invalidation: {cache.spec.invalidation}`")


def _check_quorum_read(
    call: Call, store: Datastore, capability: Capability, summary: str, analyses: Analyses, *writers: Component
) -> Breach | Satisfied | Undetermined:
    """Return whether overlapping read and write quorums provide the capability, including across regions."""
    levels = stated_levels(store, analyses) if does(store, "writes-on-every-node") else {}
    local_levels = [(name, field) for name, field in levels.values() if name.startswith("LOCAL_")]
    # A Cassandra level such as LOCAL_QUORUM waits for one region, so quorums in different regions needn't overlap.
    waits_for_every_region = any(name in ("ALL", "EACH_QUORUM") for name, _ in levels.values())
    if local_levels and len(regions_of(store)) > 1 and not waits_for_every_region:
        regions = {region for client in (call.caller, *writers) for region in regions_of(client)}
        if not regions:
            return Undetermined(call.caller, ("zones",))
        if len(regions) > 1:
            level, level_field = local_levels[0]
            return Breach(
                at=store,
                field=level_field,
                message=f"`{level}` only waits for one region of '{store.label}', "
                "so reads in another region miss writes",
                summary=summary,
                remedy=either("Read and write with `QUORUM`", "Keep each session in one region"),
                related=(Related(call, "reads here"),),
            )
    if capability == "CausalOrder":
        return Undetermined(store, ("consistency",), "quorums only order writes to a single record")
    return Satisfied(store, "every read reaches a replica with the latest write")


def _causal_order_breach(store: Component, consistency: str, summary: str, reader: Related) -> Breach:
    """Return the breach of a store whose declared `consistency` shows changes in any order."""
    return Breach(
        at=store,
        field="consistency",
        message=(
            f"'{store.label}' makes writes visible in any order (`consistency: {consistency}`), "
            "so a reader can see a write before an earlier one that it depends on"
        ),
        summary=summary,
        remedy=(
            "Pass a version token with each write, and make reads wait for that version ("
            + quoted_edit("consistency: causal")
            + ")."
        ),
        severity=ERROR,
        related=(reader,),
    )


def _weak_consistency_breach(store: Component, consistency: str, summary: str, reader: Related) -> Breach:
    """Return the breach of a store whose declared `consistency` allows old data after a write."""
    return Breach(
        at=store,
        field="consistency",
        message=(
            f"'{store.label}' may return stale data for a while after a write (`consistency: {consistency}`), "
            "so users don't see their own changes"
        ),
        summary=summary,
        remedy="Use session-consistent reads, and set " + quoted_edit("consistency: session") + " or stronger.",
        severity=ERROR,
        related=(reader,),
    )


def _disjoint_quorums_breach(store: Component, summary: str, reader: Related) -> Breach:
    return Breach(
        at=store,
        field="replication.read_quorum",
        message=f"The read and write quorums of '{store.label}' don't always overlap, "
        "so a read can miss the latest write",
        summary=summary,
        remedy="Raise the read and write quorums until their sum exceeds the replica count. "
        "For example, use a majority for both.",
        related=(reader,),
    )
