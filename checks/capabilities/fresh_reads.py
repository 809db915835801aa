"""Requirements on what a read returns: data no older than the last write, the last read, or a time limit."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.journeys import Journey
from archlint.analysis.capabilities.places import unknown_at
from archlint.analysis.capabilities.requirements import Requirement
from archlint.analysis.capabilities.staleness import OldRead, fallback_age, old_reads
from archlint.analysis.formulas.thresholds import round_up
from archlint.analysis.replication.counts import replication_of
from archlint.checks.capabilities.breaches import Breach, Hop, Satisfied, Undetermined
from archlint.checks.capabilities.read_hops import check_store_read
from archlint.checks.fixes.primaries import from_primary
from archlint.plugin import (
    WARNING,
    Cache,
    Call,
    Clear,
    Component,
    Datastore,
    Evidence,
    Flow,
    Related,
    Remedy,
    Unknown,
    edit,
    either,
    present,
    quoted_edit,
    show,
    stated,
)
from archlint.system.naming import name_element, name_targets


def read_your_writes(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Hop]:
    """Yield the outcomes for ReadYourWrites: a breach for each read that can miss a write of the same journey.

    If a flow requires it and only reads, all its reads count.
    """
    # Where the system requires it, nothing says that the users of a read-only flow also write.
    applies = isinstance(requirement.at, Flow) or bool(journey.written()) or any(journey.topics)
    for hop in _check_reads_after_writes(journey, analyses):
        if applies or not isinstance(hop, Breach):
            yield hop
        else:
            yield Undetermined(hop.at, (), "it can return stale data to a session that wrote in another flow")


def _check_reads_after_writes(journey: Journey, analyses: Analyses) -> Iterator[Hop]:
    """Yield whether each read sees what the journey has written. If it writes nothing, all reads count."""
    written = journey.written() | set(journey.topics)
    awaited_calls = journey.awaited()
    is_read_only = not written
    written_before_response = {store for call, store in journey.writes() if call in awaited_calls}
    # A late write is one that the response doesn't wait for.
    late_writes = {store: call for call, store in journey.writes() if store not in written_before_response}
    for call, target in _strict_reads(journey):
        late_write = late_writes.get(target)
        if late_write is not None and call not in awaited_calls and late_write.caller is call.caller:
            continue  # a consumer is reading back its own writes
        stale_reads = [
            stale
            for stale in old_reads(call, analyses)
            if isinstance(stale, Unknown) or is_read_only or stale.source in written
        ]
        for stale in stale_reads:
            if isinstance(stale, Unknown):
                yield stale
            else:
                yield from _check_stale_read(stale)
        if stale_reads:
            continue
        if not isinstance(target, Datastore):
            yield check_store_read(call, target, "ReadYourWrites", analyses)
        elif late_write is not None and call in awaited_calls and _is_background_write(late_write):
            yield _late_write_breach(call, late_write)
        elif is_read_only or target in written:
            writers = (write.caller for write, store in journey.writes() if store is target)
            yield check_store_read(call, target, "ReadYourWrites", analyses, *writers)


def _is_background_write(write: Call) -> bool:
    """Return whether the write is asynchronous, or made by a message consumer."""
    return bool(write.spec.asynchronous or write.caller.consumes)


def _late_write_breach(read: Call, write: Call) -> Breach:
    """Return the breach of a read from a datastore that is only written after the response is sent."""
    return Breach(
        at=read,
        field="to",
        message=(
            f"'{read.caller.label}' reads from {name_targets(read)}, but '{write.caller.label}' only writes there "
            "after the response is sent, so users don't see their own changes right away"
        ),
        summary=f"'{read.caller.label}' may miss a user's own writes",
        remedy=either("Finish the write before responding", "Make the read wait for the session's latest write"),
        related=(Related(write, "writes later"),),
    )


def _strict_reads(journey: Journey) -> Iterator[tuple[Call, Component]]:
    """Yield (call, target) for each possible read that needs fresh data because it doesn't set `max_staleness`."""
    return ((call, target) for call, target in journey.possible_reads() if call.spec.max_staleness is None)


def _check_stale_read(stale: OldRead) -> Iterator[Hop]:
    """Yield a breach for a stale read, unless `primary_after_write` covers the lag of the replicas."""
    time_on_primary = stale.call.spec.primary_after_write
    if not time_on_primary or stale.kind not in ("replicas", "copy"):
        yield _missed_write_breach(stale)
    elif stale.age is None:
        yield unknown_at(stale.answers, "replication.lag_p99")
    elif stale.age > time_on_primary:
        lag = show(stale.age, "s")
        yield _missed_write_breach(stale)._replace(
            at=stale.call,
            field="primary_after_write",
            message=(
                f"'{stale.call.caller.label}' reads from the primary of {name_targets(stale.call)} for "
                f"{show(time_on_primary, 's')} after a write, but the replicas lag by up to {lag}, "
                "so users may still miss their own changes"
            ),
            remedy=(
                "Set `primary_after_write` to "
                + edit("primary_after_write", _time_on_primary(stale))
                + ", well above that lag."
            ),
        )
    else:
        yield Satisfied(
            stale.call, f"`primary_after_write: {show(time_on_primary, 's')}` covers the lag of {show(stale.age, 's')}"
        )


def _time_on_primary(stale: OldRead) -> str:
    """Return how long to read from the primary after a write: twice the lag, or 5s without a usable lag."""
    if not stale.age or math.isinf(stale.age):
        return "5s"
    return round_up(2 * stale.age, "s").text


def _missed_write_breach(stale: OldRead) -> Breach:
    """Return the breach of a read from a cache, replica or copy that can miss what the user has just saved."""
    caller = stale.call.caller.label
    answerer = stale.answers.label
    age = "" if stale.age is None or math.isinf(stale.age) else show(stale.age, "s")
    duration = "for that long" if age else "for a while"
    harm = f"users don't see their own changes {duration}"
    if stale.kind == "cache":
        kept_for = f"for {age}" if age else "until it is removed"
        message = f"When '{stale.source.label}' changes, '{answerer}' keeps the stale entry {kept_for}, so {harm}"
        remedy: Remedy = (
            f"Invalidate the entry on every write to '{stale.source.label}' ("
            + quoted_edit("invalidation: explicit")
            + ")."
        )
    elif stale.kind == "replicas":
        lag_text = f"lag by up to {age}" if age else "lag behind the primary"
        message = f"'{caller}' reads from replicas of {name_targets(stale.call)} that {lag_text}, so {harm}"
        remedy = (
            "After a user writes, route their reads to the primary for longer than the replication lag. "
            f"On {name_element(stale.call)}, set `primary_after_write` to "
            + edit("primary_after_write", _time_on_primary(stale), stale.call)
            + "."
        )
    else:
        lag_text = f"is up to {age} behind" if age else "lags behind"
        message = f"'{caller}' reads from '{answerer}', which {lag_text} '{stale.source.label}', so {harm}"
        remedy = f"Read directly from '{stale.source.label}' after a write in the same session."
    return Breach(
        at=stale.at,
        field="invalidation" if stale.kind == "cache" else stale.field,
        message=message,
        summary=f"'{caller}' may miss a user's own writes",
        remedy=remedy,
        evidence=(Evidence("lag", stale.age, "s"),) if age and stale.age is not None else (),
        related=() if stale.at is stale.call else (Related(stale.call, "reads here"),),
    )


def monotonic_reads(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Hop]:
    """Yield the outcomes for MonotonicReads: a breach for each read that several lagging replicas may serve."""
    for call, target in _strict_reads(journey):
        stale_reads = [
            stale for stale in old_reads(call, analyses, capability="MonotonicReads") if isinstance(stale, OldRead)
        ]
        from_several_replicas = [stale for stale in stale_reads if _answering_copy_count(stale) > 1]
        if not from_several_replicas and any(
            stale.kind == "replicas" and stale.at in (call, target) for stale in stale_reads
        ):
            yield Satisfied(target, "one replica serves all reads")
        elif not from_several_replicas:
            yield check_store_read(call, target, "MonotonicReads", analyses)
        for stale in from_several_replicas:
            lag_text = f"up to {show(stale.age, 's')}" if stale.age is not None else "different amounts"
            yield Breach(
                at=stale.at,
                field="any_of" if stale.kind == "copy" else stale.field,
                message=(
                    f"'{call.caller.label}' reads from {name_targets(call)}, and each read can go to a different "
                    f"replica. The replicas lag by {lag_text}, so a second read can return older data than the first"
                ),
                summary=f"'{call.caller.label}' may see data go back in time",
                remedy="Read from the primary (" + from_primary(stale) + ").",
                evidence=() if stale.age is None else (Evidence("lag", stale.age, "s"),),
                related=() if stale.at is call else (Related(call, "reads here"),),
            )


def _answering_copy_count(stale: OldRead) -> int:
    """Return the number of replicas that may serve the read."""
    if stale.kind == "copy":  # each target is a separate datastore
        return len(stale.call.targets)
    if stale.kind != "replicas":
        return 1
    store = stale.answers
    # A store with replicas has at least two copies.
    copies = replication_of(store).most_copies or 2
    reads_from = stale.call.spec.reads_from or stated(store.spec, "reads_from")
    return int(copies) - 1 if reads_from == "replicas" else int(copies)  # `replicas` excludes the primary


def bounded_staleness(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Hop]:
    """Yield the outcomes for BoundedStaleness: a breach for each read of data that may be older than the bound.

    A call that sets `max_staleness` is checked against that instead.
    """
    if requirement.figure is None:
        return
    for call in journey.calls:
        yield from _stale_fallback_breach(call, requirement.figure)
    for call, target in _strict_reads(journey):
        yield from _serve_stale_breach(call, target, requirement.figure)
        stale_reads = list(old_reads(call, analyses, capability="BoundedStaleness"))
        if not stale_reads:
            yield check_store_read(call, target, "BoundedStaleness", analyses)
        for stale in stale_reads:
            if isinstance(stale, Unknown):
                yield stale
            elif stale.age is None:
                yield Undetermined(stale.answers, ("replication.lag_p99",))
            elif stale.age > requirement.figure:
                yield staleness_breach(stale, requirement.figure, "the staleness bound")
            else:
                yield Satisfied(stale.answers, f"its data is up to {show(stale.age, 's')} old")


def _stale_fallback_breach(call: Call, limit: float) -> Iterator[Breach]:
    """Yield a breach if the fallback of a required call uses cached data older than `limit` seconds."""
    max_age, field = fallback_age(call)
    if max_age <= limit or call.spec.max_staleness is not None or not call.spec.required:
        return
    yield Breach(
        at=call,
        field=field,
        message=(
            f"While {name_targets(call)} is down, '{call.caller.label}' uses cached data "
            f"that is up to {show(max_age, 's')} old, "
            f"but the staleness bound is {show(limit, 's')}"
        ),
        summary=f"'{call.caller.label}' uses data older than {show(limit, 's')}",
        remedy=either(
            "Set `max_age` to " + edit(field, show(limit, "s")),
            "Declare how much staleness this call tolerates (`max_staleness`)",
        ),
    )


def _serve_stale_breach(call: Call, cache: Component, limit: float) -> Iterator[Breach]:
    """Yield a breach if the cache serves data older than `limit` seconds while its store is down."""
    max_stale = cache.spec.max_stale if isinstance(cache, Cache) and cache.spec.on_error == "serve-stale" else None
    if max_stale is None or (max_stale != "none" and max_stale <= limit):
        return
    age_text = "of any age" if max_stale == "none" else f"that is up to {show(max_stale, 's')} old"
    yield Breach(
        at=cache,
        field="max_stale",
        message=f"While its backing datastore is down, '{cache.label}' serves data {age_text}, "
        f"but the staleness bound is {show(limit, 's')}",
        summary=f"'{cache.label}' serves data older than {show(limit, 's')}",
        remedy="Set `max_stale` to " + edit("max_stale", show(limit, "s")) + ".",
        related=(Related(call, "reads here"),),
    )


def max_staleness_breaches(call: Call, analyses: Analyses) -> Iterator[Breach | Unknown]:
    """Yield a breach for each cache whose entries live longer than the `max_staleness` of the call."""
    limit = call.spec.max_staleness
    if limit is None or call.writes:
        return
    for stale in old_reads(call, analyses):
        if isinstance(stale, Unknown):
            yield stale
        elif stale.kind == "cache" and stale.age is not None and stale.age > limit:
            yield staleness_breach(stale, float(limit), "`max_staleness`")


def staleness_breach(stale: OldRead, limit: float, limit_name: str) -> Breach:
    """Return the breach of a read whose data is older than `limit` seconds. `limit_name` names the limit's source."""
    assert stale.age is not None
    age = show(stale.age, "s")
    allowed = show(limit, "s")
    caller = stale.call.caller.label
    # An entry is already `inherited` seconds old when it is cached, which leaves less for the TTL.
    ttl = limit - stale.inherited
    requirement_text = f"'{caller}' needs data no older than {allowed} ({limit_name})"
    if stale.kind == "cache":
        kept_for = "forever" if math.isinf(stale.age) else f"for {age}"
        kept_for += f" (including {show(stale.inherited, 's')} of upstream lag)" if stale.inherited else ""
        message = (
            f"'{stale.answers.label}' keeps a stale entry {kept_for} after a write to '{stale.source.label}', "
            f"but {requirement_text}"
        )
        remedy = _advise_fresher_cache(stale, ttl, allowed)
    else:
        message = f"'{stale.answers.label}' is up to {age} behind '{stale.source.label}', but {requirement_text}"
        if stale.kind == "replicas":
            message = (
                f"Reads from {name_targets(stale.call)} go to replicas that lag by up to {age}, but {requirement_text}"
            )
        source = "from the primary of" if stale.kind == "replicas" else "directly from"
        remedy = f"When the lag is above {allowed}, read {source} '{stale.source.label}' (" + from_primary(stale) + ")."
        remedy = _advise_overlapping_quorums(stale) or remedy
    return Breach(
        at=stale.at,
        field=stale.field,
        message=message,
        summary=f"'{caller}' reads data older than {allowed}",
        remedy=remedy,
        exposure=None if math.isinf(stale.age) or not limit else stale.age / limit,
        evidence=(Evidence("age", stale.age, "s"), Evidence("accepted", limit, "s")),
        formula="data age <= allowed staleness",
        clears=(Clear("ttl", ttl, show(ttl, "s"), WARNING, stale.answers),)
        if stale.kind == "cache" and ttl > 0
        else (),
        related=(Related(stale.call, "reads here", "max_staleness" if stale.call.spec.max_staleness else ""),),
    )


def _advise_fresher_cache(stale: OldRead, ttl: float, allowed: str) -> Remedy:
    """Return how to keep cached data no older than `allowed`. `ttl` is that limit minus the upstream lag."""
    if ttl >= 0:
        return either(
            f"Invalidate the entry on every write to '{stale.source.label}' ("
            + quoted_edit("invalidation: commit-log")
            + ")",
            "Set the TTL to " + edit("ttl", show(ttl, "s")),
        )
    return f"Populate '{stale.answers.label}' directly from '{stale.source.label}', and set the TTL to {allowed}."


def _advise_overlapping_quorums(stale: OldRead) -> Remedy:
    """Return the fix for a declared read quorum that doesn't overlap the write quorum, or "" for other causes."""
    replicas = replication_of(stale.answers).most_copies
    write_quorum = present(stated(stale.answers.spec, "replication.write_quorum"))
    if stale.field != "replication.read_quorum" or replicas is None or write_quorum is None:
        return ""
    quorum = edit("replication.read_quorum", int(replicas) - write_quorum + 1)
    return "Set `replication.read_quorum` to " + quorum + ", so every read reaches a replica with the latest write."


def causal_order(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Hop]:
    """Yield the outcome for CausalOrder of each read: a breach if the store shows changes in any order."""
    for call, target in journey.possible_reads():
        yield check_store_read(call, target, "CausalOrder", analyses)
