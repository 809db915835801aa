"""Requirements on writes: all readers see them at once, and they are isolated from each other."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.guaranteed import Answer, answer_of
from archlint.analysis.capabilities.journeys import Journey, transactions_of
from archlint.analysis.capabilities.requirements import Requirement
from archlint.analysis.capabilities.staleness import OldRead, old_reads, reads_replicas
from archlint.analysis.capabilities.traits import has_trait
from archlint.analysis.primitives.commits import shortfall_of_commit
from archlint.analysis.replication.writes import agrees_on_each_write
from archlint.checks.capabilities.breaches import (
    Breach,
    Hop,
    Satisfied,
    Undetermined,
    check_by_technology,
    with_settings_remedy,
)
from archlint.checks.capabilities.durable_writes import check_failover, external_write_hops
from archlint.checks.capabilities.read_hops import single_node_reason
from archlint.checks.fixes.primaries import from_primary
from archlint.plugin import (
    ERROR,
    Cache,
    Call,
    Component,
    Datastore,
    Evidence,
    Flow,
    Related,
    quoted_edit,
    show,
    stated,
)
from archlint.system.naming import name_targets

_LEVELS_WITH_LAG = frozenset({"eventual", "bounded", "session", "causal"})
_ISOLATED_LEVELS = frozenset({"serializable", "linearizable"})


def linearizable_write(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Hop]:
    """Yield the outcomes for LinearizableWrite: a breach where some readers see a write before others."""
    strict_reads = [(call, store) for call, store in journey.reads() if call.spec.max_staleness is None]
    accesses = list(_first_writes(journey))
    if not accesses and isinstance(requirement.at, Flow):  # it only reads, and must see the writes of others
        accesses = [(call, store) for call, store in strict_reads if isinstance(store, Datastore)]
    written = {store for _, store in accesses}
    for call, store in accesses:
        reads = [read for read, target in strict_reads if target is store]
        # If the journey doesn't read the store, the writer stands in for the reader.
        for reader in reads or [call]:
            yield _check_linearizability(store, call, reader, analyses)
        if call.may_write:
            yield from check_failover(store, call, analyses)
    yield from external_write_hops(journey)
    yield from _check_reads_of_copies(strict_reads, written, analyses)


def _check_reads_of_copies(
    strict_reads: list[tuple[Call, Component]], written: set[Datastore], analyses: Analyses
) -> Iterator[Hop]:
    """Yield an outcome for each read from a cache or lagging replica of a `written` store."""
    for call, target in strict_reads:
        if isinstance(target, Cache) and target.backed_by in written:
            yield Undetermined(target, (), "a cache and its datastore aren't updated atomically")
        for stale in old_reads(call, analyses, capability="LinearizableWrite"):
            if isinstance(stale, OldRead) and stale.kind == "cache" and stale.source in written:
                yield _stale_cache_breach(call, stale)
            elif isinstance(stale, OldRead) and stale.kind in ("replicas", "copy") and stale.source in written:
                lag_text = f"up to {show(stale.age, 's')} " if stale.age is not None else ""
                yield Breach(
                    at=stale.at,
                    field=stale.field,
                    message=f"'{call.caller.label}' reads from replicas of {name_targets(call)} that are "
                    f"{lag_text}behind, so some reads still return the old value",
                    summary=f"'{call.caller.label}' may read stale data",
                    remedy="Read from the primary (" + from_primary(stale) + ").",
                    evidence=() if stale.age is None else (Evidence("lag", stale.age, "s"),),
                    related=() if stale.at is call else (Related(call, "reads here"),),
                )


def _stale_cache_breach(call: Call, stale: OldRead) -> Breach:
    duration = (
        "until it is removed" if stale.age is None or stale.age == float("inf") else f"for {show(stale.age, 's')}"
    )
    return Breach(
        at=call,
        field="to",
        message=f"'{call.caller.label}' reads from the cache '{stale.answers.label}'. After a write, "
        f"the cache keeps the old value {duration}",
        summary=f"'{call.caller.label}' may read stale data",
        remedy=f"Read directly from '{stale.source.label}' wherever you need the latest write.",
        severity=ERROR,
        related=(Related(stale.at, "cache entry lifetime", stale.field),),
    )


def _first_writes(journey: Journey) -> Iterator[tuple[Call, Datastore]]:
    """Yield each written datastore with its first writing call, and again for each writer that has settings.

    Writes that the request does not wait for, as those of consumers, count only if there are no others.
    """
    first: dict[tuple[Datastore, str], Call] = {}
    awaited = journey.awaited()
    writes = [(call, store) for call, store in journey.commits() if isinstance(store, Datastore)]
    awaited_writes = [(call, store) for call, store in writes if call in awaited]
    for call, store in awaited_writes or writes:
        # Writers without settings of their own share one entry.
        writer = call.caller.label if stated(call.caller.spec, "settings") else ""
        first.setdefault((store, writer), call)
    return ((call, store) for (store, _), call in first.items())


def _check_linearizability(store: Datastore, call: Call, read: Call, analyses: Analyses) -> Hop:
    """Return whether the store shows the write of `call` to `read` at once, and loses no concurrent write."""
    summary = f"'{store.label}' may lose or hide a write"
    access = Related(call, "reads here" if call.reads else "writes here")
    is_compare_and_set = call.spec.idempotency == "compare-and-set"
    consistency = store.spec.consistency
    overridden_settings = ("serial_consistency",) if is_compare_and_set else ()
    answer = answer_of(
        store, "LinearizableWrite", "writes", analyses, read.caller, call.caller, settled=overridden_settings
    )
    if consistency in _LEVELS_WITH_LAG:
        breach = Breach(
            at=store,
            field="consistency",
            message=f"Some readers of '{store.label}' see a write before others do (`consistency: {consistency}`)",
            summary=f"'{store.label}' isn't linearizable",
            remedy=(
                "Send reads and writes through the leader or a majority quorum, and set "
                + quoted_edit("consistency: linearizable")
                + "."
            ),
            severity=ERROR,
            related=(access,),
        )
        return with_settings_remedy(breach, answer)
    if (leader_conflict := multi_leader_breach(store, call, answer, analyses)) is not None:
        return leader_conflict
    if store.spec.conflict_resolution == "last-write-wins" and not is_compare_and_set:
        return Breach(
            at=store,
            field="conflict_resolution",
            message=f"'{store.label}' uses last-write-wins, "
            "so it acknowledges two concurrent writes but keeps only the later one",
            summary=summary,
            remedy=(
                "Use conditional writes (compare-and-set), "
                "or route all writes for a record to one node (`replication.mode`)."
            ),
            severity=ERROR,
            related=(access,),
        )
    return _check_technology_linearizability(store, read, answer, access, analyses)


def _check_technology_linearizability(
    store: Datastore, read: Call, answer: Answer, access: Related, analyses: Analyses
) -> Hop:
    """Return whether the store's technology makes `read` linearizable. `answer` is what it guarantees for writes."""
    consistency = store.spec.consistency
    summary = f"'{store.label}' isn't linearizable"
    claimed = consistency == "linearizable"
    if not answer.lost and reads_replicas(read, store) and read.may_read:
        answer = answer_of(store, "LinearizableWrite", "replica-reads", analyses, read.caller)
        answer = answer._replace(lost=())  # the reads of copies are reported with their lag
    hop = check_by_technology(answer, store, summary, access, field="consistency", claimed=claimed)
    if isinstance(hop, Undetermined) and not answer.undecided and (reason := single_node_reason(read, store, analyses)):
        return Satisfied(store, reason)
    if consistency is not None and not claimed and answer.lost and answer.lost[0].is_default:
        # The store declares an isolation level, so it may not be running with default settings.
        return Undetermined(store, (f"settings.{answer.lost[0].key}",))
    return hop


def multi_leader_breach(store: Datastore, call: Call, answer: Answer, analyses: Analyses) -> Breach | None:
    """Return a breach if several leaders of the datastore accept writes without coordinating.

    Conditional writes, idempotency keys and transactions don't work across such leaders.
    """
    if not has_trait(store, "leaders", analyses) or agrees_on_each_write(store):
        return None
    if "leaders" in answer.despite:  # a setting makes up for having several leaders
        return None
    return Breach(
        at=store,
        field="replication.mode",
        message=f"Several nodes of '{store.label}' accept writes, "
        "so two conflicting writes to one record are both acknowledged",
        summary=f"'{store.label}' may lose or hide a write",
        remedy="Route all writes for a record to one node (`replication.mode`).",
        severity=ERROR,
        related=(Related(call, "reads here" if call.reads else "writes here"),),
    )


def serializable_transaction(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Hop]:
    """Yield the outcomes for SerializableTransaction: breaches for weak isolation, reads of copies, and sagas."""
    yield from _check_isolation_levels(journey, analyses)
    yield from _check_separate_commits(journey)
    yield from external_write_hops(journey)
    yield from _check_replica_reads(journey, analyses)
    yield from _saga_breaches(journey)


def _check_isolation_levels(journey: Journey, analyses: Analyses) -> Iterator[Hop]:
    """Yield whether each written store isolates transactions, by its `consistency`, leaders and technology."""
    for call, store in _first_writes(journey):
        consistency = store.spec.consistency
        writer = Related(call, "writes here")
        summary = f"weak transaction isolation in '{store.label}'"
        answer = answer_of(store, "SerializableTransaction", "writes", analyses, call.caller)
        if consistency is not None and consistency not in _ISOLATED_LEVELS:
            breach = Breach(
                at=store,
                field="consistency",
                message=(
                    f"'{store.label}' doesn't fully isolate transactions (`consistency: {consistency}`), "
                    "so one can act on data that another has just changed"
                ),
                summary=summary,
                remedy="Use the serializable isolation level, and retry aborted transactions.",
                severity=ERROR,
                related=(writer,),
            )
            yield with_settings_remedy(breach, answer)
            continue
        leader_conflict = None if answer.lost else multi_leader_breach(store, call, answer, analyses)
        # Linearizability only covers a single record, so it doesn't prove that transactions are isolated.
        if consistency == "linearizable" and answer.lost and answer.lost[0].is_default:
            yield Undetermined(store, (f"settings.{answer.lost[0].key}",))
            continue
        yield leader_conflict or check_by_technology(
            answer, store, summary, writer, field="consistency", claimed=consistency is not None
        )


def _check_separate_commits(journey: Journey) -> Iterator[Hop]:
    """Yield `Undetermined` if the journey writes to several stores without an atomic commit."""
    stores = [store for _, store in _first_writes(journey)]
    atomic_transactions = [
        transaction
        for transaction in transactions_of(journey)
        if transaction.spec.protocol not in (None, "saga") and shortfall_of_commit(transaction) is None
    ]
    if len(stores) > 1 and not atomic_transactions:
        yield Undetermined(stores[1], (), f"it commits separately from '{stores[0].label}'")


def _check_replica_reads(journey: Journey, analyses: Analyses) -> Iterator[Hop]:
    """Yield whether a transaction can read stale data from a replica of a store that the journey writes."""
    written = journey.written()
    for call, target in journey.reads():
        if call.spec.max_staleness is not None:
            continue
        if target in written and reads_replicas(call, target):
            answer = answer_of(target, "SerializableTransaction", "replica-reads", analyses, call.caller)
            if answer.given:  # the technology serializes replica reads too
                continue
            if not list(old_reads(call, analyses)):
                summary = f"'{call.caller.label}' may act on stale data"
                claimed = stated(target.spec, "consistency") in _ISOLATED_LEVELS
                yield check_by_technology(
                    answer, target, summary, field="reads_from" if not claimed else "consistency", claimed=claimed
                )
        for stale in old_reads(call, analyses):
            if isinstance(stale, OldRead) and stale.kind in ("replicas", "copy") and stale.source in written:
                yield Breach(
                    at=stale.at,
                    field=stale.field,
                    message=f"'{call.caller.label}' reads from replicas of {name_targets(call)}, "
                    "so its transactions see stale data",
                    summary=f"'{call.caller.label}' may act on stale data",
                    remedy="Read from the primary in transactions (" + from_primary(stale) + ").",
                    related=() if stale.at is call else (Related(call, "reads here"),),
                )


def _saga_breaches(journey: Journey) -> Iterator[Hop]:
    """Yield a breach for each saga whose steps run on more than one component."""
    for transaction in transactions_of(journey):
        if transaction.spec.protocol == "saga" and len({step.on for step in transaction.spec.steps or ()}) > 1:
            yield Breach(
                at=transaction,
                field="protocol",
                message=f"The saga '{transaction.name}' commits its steps one by one, "
                "so other requests see its intermediate state",
                summary=f"saga '{transaction.name}' exposes partial state",
                remedy="Mark in-progress records as pending so other requests skip them, "
                "or keep the data in one datastore.",
            )
