"""The CAP theorem without a partition: the time that strong consistency over regions takes."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_least, exceeds
from archlint.analysis.ownership import calls_of_teams
from archlint.analysis.replication.partitions import STRONG
from archlint.analysis.replication.writes import waits_for_copies
from archlint.checks.findings.default_round_trips import with_default_round_trips
from archlint.checks.fixes.alternatives import quoted_on_each
from archlint.checks.fixes.async_calls import answer_is_needed
from archlint.plugin import (
    ERROR,
    WARNING,
    Clear,
    Datastore,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Related,
    Remedy,
    Trait,
    Unknown,
    check,
    either,
    need,
    show,
    stated,
)
lazy from archlint.analysis.replication.strong_writes import StrongWrite, StrongWrites


@check(
    "LAW012",
    "cross-region-strong-consistency-budget",
    severity=ERROR,
    mentions=("topology",),
    harm=2,
    when=4,
    traits=(Trait.SLOWS_REQUESTS,),
)
@with_default_round_trips
def cross_region_strong_consistency_budget(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """A strongly consistent cross-region write exceeds its timeout or latency SLO.

    What it finds: writes to a linearizable, serializable or synchronously replicated datastore whose network time
    exceeds their `timeout` or the caller's latency SLO.

    Network time is the round trip from the caller to the leader, plus the round trip from the leader to the voters that
    must acknowledge the write. Those are `write_quorum` voters, all synchronous replicas (`sync`), one replica
    (`semi-sync`) or a majority. For a latency SLO, all writes in a request are added up (`per_request`). Without a
    `primary`, the check assumes the best leader location for each caller.

    Why it matters: the speed of light sets a limit that no tuning can change. A majority across three continents adds
    100 ms or more to every write and every retry.

    At 3 AM: nothing is down, but every write has timed out since the leader moved to another region. Move the leader
    back.

    How to fix: place a quorum of voters near the leader, and the leader near the services that write to it. Keep data
    in the same region as its users. Or take the write off the request path.

    When it is wrong: the link's round-trip time was measured on a different network path.

    Sources: D. Abadi, "Consistency tradeoffs in modern distributed database system design" (PACELC), IEEE Computer
    45(2), 2012; Corbett and others, "Spanner: Google's globally distributed database", OSDI 2012, section 5.

    Risky:
        archlint: 1
        system: {name: shop}
        topology:
          regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}, asia: {zones: [asia-a]}}
          links: [{between: [eu, us], rtt: 75ms}, {between: [eu, asia], rtt: 180ms}, {between: [us, asia], rtt: 150ms}]
        services:
          checkout: {zones: [eu-a], calls: [{to: ledger, access: write, timeout: 50ms}]}
        datastores:
          ledger:
            nodes: 3
            zones: [eu-a, us-a, asia-a]
            primary: eu-a
            consistency: linearizable
            replication: {mode: quorum, factor: 3}

    Safe:
        archlint: 1
        system: {name: shop}
        topology:
          regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}, asia: {zones: [asia-a]}}
          links: [{between: [eu, us], rtt: 75ms}, {between: [eu, asia], rtt: 180ms}, {between: [us, asia], rtt: 150ms}]
        services:
          checkout: {zones: [eu-a], calls: [{to: ledger, access: write, timeout: 200ms}]}
        datastores:
          ledger:
            nodes: 3
            zones: [eu-a, us-a, asia-a]
            primary: eu-a
            consistency: linearizable
            replication: {mode: quorum, factor: 3}
    """
    calls = store.incoming_calls
    calls = list(dict.fromkeys((*calls, *calls_of_teams(store))))  # and those through a pooler
    writes_wait = waits_for_copies(store)
    is_weak = not writes_wait and stated(store.spec, "consistency") not in (None, *STRONG)
    if not analyses.geography.spans_regions(store.system) or not calls or is_weak:
        raise NotApplicable
    writes = StrongWrites(store, analyses.geography, analyses.objectives)
    if not writes.has_places:
        raise Unknown("zones")
    late_writes = list[StrongWrite]()
    missing_fields = list[str]()
    for call in calls:
        write = writes.of(call) if call.may_write else None
        if isinstance(write, Unknown):
            missing_fields.extend(write.fields)
        elif write is not None and exceeds(write.time, write.limit):
            late_writes.append(write)
    if not late_writes:
        if missing_fields:
            raise Unknown(*missing_fields)
        return
    if not writes_wait:
        need(store, "consistency")
    yield _slow_write_finding(store, late_writes)


def _slow_write_finding(store: Datastore, late_writes: list[StrongWrite]) -> Finding:
    # Report the write that exceeds its limit by the largest factor. The caller's name breaks ties.
    worst = min(
        late_writes, key=lambda write: (-write.time / write.limit if write.limit else 0.0, write.call.caller.label)
    )
    time = show(worst.time, "s")
    limit = show(worst.limit, "s")
    timed_out = worst.limited_by == "timeout"
    allowed = f"the {limit} timeout" if timed_out else f"the {limit} {worst.quantile} target for '{worst.limited_by}'"
    if worst.in_a_row == 1:
        subject = "A write"
        spends = "spends"
        takes = f"a write to '{store.label}' takes"
    else:
        subject = f"{show(worst.in_a_row)} sequential writes"
        spends = "spend"
        takes = f"writes to '{store.label}' take"
    timeout = at_least(worst.time, "s")
    return Finding(
        at=store,
        field="replication.members" if stated(store.spec, "replication.members") is not None else "zones",
        message=(
            f"{subject} from '{worst.call.caller.label}' to '{store.label}' {spends} {time} on the network, "
            f"which exceeds {allowed}. The round trip from '{worst.origin}' to the leader in '{worst.leader}' takes "
            f"{show(worst.to_leader, 's')}, and reaching a quorum takes {show(worst.to_quorum, 's')}"
        ),
        summary=f"{takes} {time} (limit {limit})",
        exposure=worst.time / worst.limit if worst.limit else None,
        evidence=(
            Evidence("caller to leader", worst.to_leader, "s"),
            Evidence("leader to quorum", worst.to_quorum, "s"),
            Evidence("time on the network", worst.time, "s"),
            Evidence("timeout" if timed_out else f"{worst.quantile} of {worst.limited_by}", worst.limit, "s"),
        ),
        formula="round trip to the leader + round trip from the leader to the slowest required voter",
        clears=(Clear("timeout", timeout.value, timeout.text, WARNING, at=worst.call),)
        if len(late_writes) == 1 and timed_out
        else (),
        remedy=either(
            "Place a quorum of voters near the leader, and the leader near its writers (`zones`)",
            _advise_later_writes(late_writes),
        ),
        related=tuple(
            Related(write.call, f"spends {show(write.time, 's')} on the network", "timeout") for write in late_writes
        ),
    )


def _advise_later_writes(late_writes: list[StrongWrite]) -> Remedy:
    """Return advice to make the writes asynchronous, or "" if one would still time out or its result is needed."""
    if any(write.limited_by == "timeout" or answer_is_needed(write.call) for write in late_writes):
        return ""
    statement = quoted_on_each("async: true", [write.call for write in late_writes])
    return "Take the write off the request path (" + statement + ")"
