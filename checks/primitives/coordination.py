"""Checks of consensus, locks and the order of messages."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.guaranteed import Capability, Missing, has_one_consumer, missing
from archlint.analysis.duplicates.harm import harm_of_call
from archlint.analysis.geography.gravity import Geography
from archlint.analysis.limits.partitioned_logs import default
from archlint.analysis.load.connections.callers import clients_of
from archlint.analysis.primitives.commits import commits_at_once
from archlint.analysis.primitives.messages import is_spread_at_random, sequences_of
from archlint.analysis.settings.configuration import time
from archlint.analysis.technology import behaves, is_relational, runs
from archlint.checks.findings.assumed_defaults import default_trait_if
from archlint.checks.findings.default_round_trips import with_default_round_trips
from archlint.checks.fixes.alternatives import quoted_on_each, with_alternative
from archlint.plugin import (
    ERROR,
    NONE,
    WARNING,
    Broker,
    Cache,
    Call,
    Clear,
    Component,
    Datastore,
    Evidence,
    Finding,
    Iterator,
    Known,
    Lock,
    NotApplicable,
    Publish,
    Related,
    Remedy,
    Rise,
    Topic,
    Trait,
    Unknown,
    check,
    edit,
    quoted_edit,
    show,
    stated,
)

MIN_ROUND_TRIPS = 10
"""Round trips that an election timeout lasts at least, as etcd's makers advise."""


def _election_timeout(store: Component, analyses: Analyses) -> float | None:
    """Return the election timeout in seconds, from its field, ZooKeeper or etcd settings, or etcd's default."""
    timeout = stated(store.spec, "consensus.election_timeout")
    if timeout is not None:
        return float(timeout)
    millisecond = 1e-3
    if runs(store, "zookeeper"):
        tick = analyses.measures.setting(store, "tickTime", "ZOO_TICK_TIME")
        sync_limit = analyses.measures.setting(store, "syncLimit", "ZOO_SYNC_LIMIT")
        if not tick or not sync_limit:
            return None
        tick_seconds = time(tick.value, unit=millisecond) or 0
        tick_count = time(sync_limit.value) or 0
        return tick_seconds * tick_count or None
    if not runs(store, "etcd"):
        return None
    configured = analyses.measures.setting(store, _ELECTION)
    etcd_default = default(store, _ELECTION, analyses)
    if configured is not None:
        return time(configured.value, unit=millisecond)
    return float(etcd_default.value) if isinstance(etcd_default, Known) else None


_ELECTION = "election-timeout"


def _voting_regions(store: Component, geography: Geography) -> set[str]:
    """Return the regions of the store's members that vote for a leader. A copy without a vote may be far away."""
    members = stated(store.spec, "replication.members")
    if not isinstance(members, list):
        return set(geography.regions(store))
    homes = {geography.region(member.zone) or member.region for member in members if member.votes is not False}
    homes.add(geography.region(stated(store.spec, "primary")))
    if all(member.votes is not False for member in members):
        homes.update(geography.regions(store))
    return {home for home in homes if home is not None}


_EXPIRE_AND_FENCE = (
    "Add a TTL that the lock holder must renew ("
    + quoted_edit("ttl: 1m")
    + "), and use fencing tokens to reject writes from a previous holder ("
    + quoted_edit("fencing: true")
    + ")."
)


@check(
    "PRM051",
    "election-timeout-against-rtt",
    severity=WARNING,
    states=("consensus", "technology"),
    mentions=("consensus", "etcd", "zookeeper"),
    harm=3,
    when=1,
)
@with_default_round_trips
def election_timeout_against_rtt(store: Datastore | Broker, analyses: Analyses) -> Iterator[Finding]:
    """The election timeout is too short for cross-region latency, so healthy leaders are replaced.

    What it finds: an `election_timeout` shorter than ten round trips between the regions of a datastore's voting nodes.
    If the field is not set, the check uses etcd's own setting (1s by default), MongoDB's `electionTimeoutMillis`,
    Kafka's `controller.quorum.fetch.timeout.ms` or ZooKeeper's `tickTime` x `syncLimit`.

    Why it matters: brief network congestion looks like a dead leader. Each election pauses writes and solves nothing,
    because the new leader is just as far away.

    At 3 AM: the log repeatedly shows "leader changed", and writes fail for a few seconds each time. Raise the election
    timeout on all nodes.

    How to fix: set the heartbeat interval to about one round trip, and the election timeout to ten round trips.

    When it is wrong: all voting nodes are in one region. Set `votes: false` on the other `members`.

    Sources: etcd documentation, "Tuning", https://etcd.io/docs/v3.6/tuning/: the election timeout should be at least
    ten times the round trip.

    Risky:
        archlint: 1
        system: {name: shop}
        topology:
          regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}}
          links: [{between: [eu, us], rtt: 150ms}]
        datastores: {locks: {nodes: 3, zones: [eu-a, us-a], consensus: {election_timeout: 1s}}}

    Safe:
        archlint: 1
        system: {name: shop}
        topology:
          regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}}
          links: [{between: [eu, us], rtt: 100ms}]
        datastores: {locks: {nodes: 3, zones: [eu-a, us-a], consensus: {election_timeout: 1s}}}
    """
    timeout = _election_timeout(store, analyses)
    geography = analyses.geography
    regions = sorted(_voting_regions(store, geography))
    if timeout is None or len(regions) < 2:
        raise NotApplicable
    trips = [geography.rtt(region, other) for region in regions for other in regions if region < other]
    known_trips = [trip for trip in trips if trip is not None]
    if not known_trips:
        raise Unknown("topology.links")
    needed = MIN_ROUND_TRIPS * max(known_trips)
    if timeout >= needed * (1 - 1e-9):
        return
    yield Finding(
        at=store,
        field="consensus.election_timeout",
        message=(
            f"'{store.label}' has an election timeout of {show(timeout, 's')}, but a round trip between its nodes "
            f"takes {show(max(known_trips), 's')}, so network congestion can be mistaken for a dead leader"
        ),
        summary=f"'{store.label}' may replace a healthy leader",
        exposure=needed / timeout if timeout else None,
        evidence=(Evidence("election timeout", timeout, "s"), Evidence("round trip", max(known_trips), "s")),
        formula="election timeout >= 10 x round trip",
        clears=(Clear("consensus.election_timeout", needed, show(needed, "s"), WARNING),),
        remedy=(
            "Set `election_timeout` to "
            + edit("consensus.election_timeout", show(needed, "s"))
            + " or more on all nodes."
        ),
    )


@check(
    "PRM131",
    "lock-without-timeout-or-fencing",
    severity=ERROR,
    core=("two-holders",),
    rules={
        "no-expiry": "a lock that stays held after its holder crashes",
        "two-holders": "a lock whose previous holder can still write",
    },
    harm=5,
    when=3,
    rises=(Rise(2, WARNING, ERROR),),
    traits=(Trait.DELAYS_WORK,),
)
def lock_without_timeout_or_fencing(lock: Lock, analyses: Analyses) -> Iterator[Finding]:
    """A lock can stay held forever, or have two holders at once.

    What it finds: a lock with either of these problems:

    - It never expires (`ttl: none`), and its holders wait indefinitely (`timeout: none`). Where a lock is an ordinary
      record, as in Redis, DynamoDB, Cosmos DB or an object store, it stays held regardless of `timeout`.
    - It expires (`ttl`), but the previous holder can still write (`fencing: false`). This drops to a warning if the
      holders' `duplicates` are harmless or they write `best-effort` data.

    Locks in relational databases, Consul, ZooKeeper and Hazelcast need no `ttl`, because they end with the holder's
    session. A Consul session ends when its health checks fail, and by default those cover only the node.

    Holders need no `fencing` if all their writes use `compare-and-set` or only populate a cache.

    Why it matters: without a TTL, a crashed holder keeps the lock forever and blocks everyone. Without fencing, a
    holder that stalls on garbage collection or a slow disk resumes writing after another process has taken the lock.

    At 3 AM: if all workers are waiting for a holder that no longer exists, delete the lock. If data was written twice,
    check the holders' logs for a pause a few seconds earlier.

    How to fix: set a `ttl`, and use fencing tokens so that the datastore rejects writes from a previous holder
    (`fencing: true`).

    When it is wrong: the lock is only an optimisation, and doing the work twice is harmless. Omit `fencing`.

    Sources: M. Kleppmann, "How to do distributed locking", 2016,
    https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html.

    Risky:
        archlint: 1
        system: {name: shop}
        locks: {billing-run: {ttl: 30s, fencing: false}}

    Safe:
        archlint: 1
        system: {name: shop}
        locks: {billing-run: {ttl: 30s, fencing: true}}
    """
    ttl = lock.spec.ttl
    timeout = lock.spec.timeout
    fencing = lock.spec.fencing
    store = lock.system.components.get(str(lock.spec.store))
    ends_with_session = store is not None and _has_session_locks(store)
    outlives_holder = store is not None and _keeps_abandoned_locks(store)
    if ttl == "none" and outlives_holder and timeout != "none":
        yield Finding(
            at=lock,
            field="ttl",
            message=(
                f"The '{lock.name}' lock never expires (`ttl: none`). If its holder crashes, "
                f"it stays locked in '{lock.spec.store}' and nobody else can acquire it"
            ),
            summary=f"a crash leaves '{lock.name}' locked forever",
            severity=WARNING,
            remedy=_EXPIRE_AND_FENCE,
            rule="no-expiry",
            related=(Related(lock, "its datastore doesn't detect a crashed holder", "store"),),
        )
    elif ttl == "none" and timeout == "none" and not ends_with_session:
        yield Finding(
            at=lock,
            field="ttl",
            message=f"The '{lock.name}' lock is never released if its holder crashes, so everyone else waits forever",
            summary=f"a crash leaves '{lock.name}' locked forever",
            severity=WARNING,
            remedy=_EXPIRE_AND_FENCE,
            rule="no-expiry",
            related=(Related(lock, "has no acquire timeout", "timeout"),),
        )
    elif isinstance(ttl, int | float) and fencing is False and not _writes_on_condition(lock):
        yield Finding(
            at=lock,
            field="fencing",
            message=(
                f"The '{lock.name}' lock expires after {show(ttl, 's')} even if its holder is only paused. "
                "When that holder resumes, it keeps writing alongside the new one"
            ),
            summary=f"'{lock.name}' lock can have two holders",
            rule="two-holders",
            affects=(),
            severity=WARNING if _only_saves_work(lock) else None,
            remedy=(
                "Issue an increasing fencing token to each holder, "
                "and have the datastore reject writes with an older token (" + quoted_edit("fencing: true") + ")."
            ),
            evidence=(Evidence("ttl", ttl, "s"),),
            related=(Related(lock, "sets the lock TTL", "ttl"),),
        )


def _writes_under(lock: Lock) -> list[Call]:
    """Return the calls that the lock's holders may write with, except those that only write the lock itself."""
    writes = []
    for name in lock.spec.holders or ():
        holder = lock.system.components.get(name)
        for call in getattr(holder, "calls", ()):
            if not call.may_write:
                continue
            only_writes_lock = call.name == lock.spec.store and not _fills_a_cache(call)
            if not only_writes_lock:
                writes.append(call)
    return writes


def _only_saves_work(lock: Lock) -> bool:
    """Return whether two lock holders are mostly harmless, causing a duplicate notification or best-effort write."""
    writes = _writes_under(lock)
    return bool(writes) and all(harm_of_call(call).is_slight for call in writes)


def _has_session_locks(store: Component) -> bool:
    return is_relational(store) or behaves(store, "has-session-locks")


def _keeps_abandoned_locks(store: Component) -> bool:
    """Return whether a lock in the store is known to be an ordinary record, which outlives its holder."""
    if behaves(store, "keeps-abandoned-locks"):
        return True
    # A file system may have its own locks, which end with a lease.
    if _has_session_locks(store) or behaves(store, "is-a-file-system"):
        return False
    return commits_at_once(store)


def _writes_on_condition(lock: Lock) -> bool:
    """Return whether each write under the lock is a compare-and-set or fills a cache, so that fencing is needless."""
    writes = _writes_under(lock)
    return bool(writes) and all(call.spec.idempotency == "compare-and-set" or _fills_a_cache(call) for call in writes)


def _fills_a_cache(call: Call) -> bool:
    """Return whether the call goes to a cache whose backing store the caller calls too, and so fills the cache."""
    cache = call.target
    if not isinstance(cache, Cache) or cache.spec.strategy in ("write-through", "write-back"):
        return False
    return any(cache.backed_by in other.targets for other in call.caller.calls)


@check("PRM060", "order-claimed-not-provided", severity=ERROR, states=("ordering",), harm=4, when=4)
def order_claimed_not_provided(topic: Topic, analyses: Analyses) -> Iterator[Finding]:
    """A topic declares a message ordering that it can't guarantee.

    What it finds: `ordering: total` with several partitions, or `ordering: per-key` with `key: none`. It also reports
    an ordering that the technology doesn't provide as configured, such as on an Amazon SQS standard queue.

    Why it matters: consumers rely on the declared ordering. Tests miss the problem because they don't trigger retries.

    At 3 AM: events arrive out of order, such as "paid" before "created". Sort them by a sequence number from the
    producer, and drop any that are older than the current state.

    How to fix: use a single partition, or use the same key for messages that must stay in order. Change the setting
    shown in the finding.

    When it is wrong: there is only one producer and one consumer, and each handles one message at a time.

    Sources: Apache Kafka documentation, "Design", https://kafka.apache.org/documentation/#design; `archlint explain
    TECHNOLOGY` links to each technology's docs.

    Risky:
        archlint: 1
        system: {name: shop}
        brokers: {events: {technology: kafka@3.9, topics: {moves: {partitions: 12, ordering: total}}}}

    Safe:
        archlint: 1
        system: {name: shop}
        brokers: {events: {technology: kafka@3.9, topics: {moves: {partitions: 12, ordering: per-key}}}}
    """
    ordering = topic.spec.ordering
    partitions = sequences_of(topic)
    if ordering not in ("total", "per-key"):
        raise NotApplicable
    has_single_consumer = len(topic.consumers) < 2 and has_one_consumer(topic, unstated=True)
    capability: Capability = "TotalOrder" if ordering == "total" else "PerKeyOrder"
    # Find out whether the broker's technology breaks this ordering, by design, by default or by a setting.
    technology_gap = missing(topic, capability, "messages", analyses, *clients_of(topic), alone=has_single_consumer)
    if ordering == "total" and partitions is not None and partitions > 1:
        yield _broken_order_finding(
            topic, f"messages are only ordered within each of its {partitions} partitions", "partitions"
        )
    elif ordering == "per-key" and is_spread_at_random(topic):
        yield _broken_order_finding(topic, "messages have no key to order them by (`key: none`)", "key")
    elif technology_gap is not None and technology_gap.said is None:  # no declared setting causes it
        yield _technology_order_finding(topic, technology_gap)
    if technology_gap is not None:
        yield from (_technology_order_finding(topic, gap) for gap in technology_gap.declared)


def _technology_order_finding(topic: Topic, gap: Missing) -> Finding:
    """Return the finding for a topic whose technology doesn't keep the declared order, for the reason in `gap`."""
    cause_text = f" ({gap.cause})" if gap.cause else ""
    consequence = gap.otherwise
    finding = _broken_order_finding(topic, f"in {gap.technology}, {consequence}{cause_text}", field="", gap=gap)
    assumes = f"the default ordering behaviour of {gap.technology}" if gap.is_default else ""
    return replace(finding, assumes=assumes, traits=default_trait_if(gap.is_default))


def _advise_order(topic: Topic, field: str) -> Remedy:
    """Return advice, without a period, to preserve message order. `field` is the topic field that breaks it."""
    if field == "partitions":
        return "Use the same key for messages that must stay in order, and declare " + quoted_edit("ordering: per-key")
    if field != "key":
        return "Use a topic that preserves order, such as a FIFO queue"
    senders: list[Publish | Topic] = [topic, *topic.publishers]
    key = quoted_on_each("key: record_id", (sender for sender in senders if sender.spec.key == NONE))
    return "Use the same key, such as the record ID, for messages that must stay in order (" + key + ")"


def _broken_order_finding(topic: Topic, reason: str, field: str, gap: Missing | None = None) -> Finding:
    ordering = topic.spec.ordering
    keep_order = gap.remedy if gap is not None and gap.fix is not None else _advise_order(topic, field) + "."
    return Finding(
        at=topic,
        field="ordering",
        message=f"'{topic.label}' declares `ordering: {ordering}`, but {reason}",
        summary=f"'{topic.label}' can deliver out of order",
        remedy=with_alternative(
            keep_order,
            "Drop the ordering guarantee if no consumer needs it (" + quoted_edit("ordering: none") + ")",
        ),
        related=(Related(topic, "breaks ordering", field),) if field else (),
    )
