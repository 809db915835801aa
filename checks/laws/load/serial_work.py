"""Amdahl's law: work that runs one at a time limits the whole."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_least, at_most, exceeds, round_down, round_up
from archlint.analysis.load.instances import greatest, rate_of_one
from archlint.analysis.replication.writes import has_one_writer
from archlint.checks.findings.harms import OUTAGE, overload_harm
from archlint.checks.fixes.shard_counts import possible_shard_count, with_shard_layout
from archlint.plugin import (
    ERROR,
    WARNING,
    Clear,
    Datastore,
    Evidence,
    Finding,
    Iterator,
    Known,
    Lock,
    NotApplicable,
    Remedy,
    Service,
    Trait,
    Unknown,
    check,
    edit,
    either,
    implied_edit,
    need,
    quoted_edit,
    show,
    stated,
)
lazy from archlint.analysis.formulas.relief import parts_needed
lazy from archlint.analysis.formulas.scalability import greatest_speedup, instances_for_speedup, speedup
lazy from archlint.analysis.load.locks import declared_rate, rate_of_holders
lazy from archlint.analysis.load.scaling import in_cell, share_of_cell

NEAR = 0.8
"""The share of the highest reachable rate above which there is little room to grow."""

BUSY = 0.7
"""Utilisation of a lock above which waits grow fast: at 70% an M/M/1 queue waits 2.3 holds."""


LARGER_NODE = 2
"""Up to this multiple of its capacity, a fix advises a larger node before shards."""


def _is_partly_serial(service: Service) -> bool:
    return stated(service.spec, "capacity.serial_fraction") is not None


@check(
    "LAW040",
    "serial-fraction-caps-throughput",
    severity=ERROR,
    applies=_is_partly_serial,
    mentions=("serial_fraction",),
    harm=3,
    when=4,
    traits=(Trait.GROWS_WITH_LOAD, Trait.OVERLOAD),
)
def serial_fraction_caps_throughput(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Serial work caps a service's throughput, however many replicas it has.

    What it finds: Peak load above the capacity that Amdahl's law allows, which is an error. That capacity is
    per-replica throughput / (F + (1 - F) / N), where F is `capacity.serial_fraction` and N is the maximum replica
    count. No number of replicas can exceed per-replica throughput / F, and a warning starts at 80% of that limit.

    Capacity is summed across cells, because they share no serial work. For a service that only consumes messages, the
    mean message rate is used. LAW130 reports a service that only needs more replicas. LAW032 checks services that set
    `capacity.usl` or `capacity.measured`.

    Why it matters: If 5% of the work is serial, no number of replicas can deliver more than 20 times the throughput of
    one. At 20 replicas (1 / 5%), you already get only about half of what linear scaling predicts.

    At 3 AM: You doubled the replicas, but throughput didn't change, and a single lock, consumer or thread is saturated.
    Shed load. You can remove the new replicas.

    How to fix: Shorten or batch the serial step. Partition it so that each shard or cell runs its own. Or move it off
    the request path.

    When it is wrong: The serial fraction is a guess. Profile it, or measure throughput at three sizes and list the
    results under `capacity.measured`.

    Sources: G. M. Amdahl, "Validity of the single processor approach to achieving large scale computing capabilities",
    AFIPS Conference Proceedings 30, 1967, https://doi.org/10.1145/1465482.1465560.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          pricing:
            replicas: 40
            load: {peak: 1500/s}
            capacity: {per_replica: 100/s, serial_fraction: 5%}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          pricing:
            replicas: 30
            load: {peak: 1200/s}
            capacity: {per_replica: 100/s, serial_fraction: 5%}
    """
    if stated(service.spec, "capacity.usl") is not None:
        raise NotApplicable
    if stated(service.spec, "capacity.measured") is not None:
        raise NotApplicable
    offered, load = analyses.load.to_keep_up_with(service)
    when = "on average" if analyses.load.only_consumes(service) else "at peak"
    replica_rate = rate_of_one(service)
    serial = need(service, "capacity.serial_fraction")

    # Without a replica count, only Amdahl's ceiling for any number of replicas can be checked.
    if serial and isinstance(replica_rate, Known) and replica_rate.value and isinstance(greatest(service), Unknown):
        ceiling = replica_rate.value / serial / share_of_cell(service)
        if exceeds(offered, ceiling):
            yield _over_ceiling_finding(service, offered, when, ceiling)
            return

    serial, rate, max_replicas = need(service, "capacity.serial_fraction", rate_of_one(service), greatest(service))
    max_speedup = greatest_speedup(serial)
    if not rate or max_speedup is None:
        raise NotApplicable  # nothing is served yet, or no work is serial
    count = in_cell(service, max_replicas)
    cell_share = share_of_cell(service)
    capacity = rate * speedup(serial, count) / cell_share
    ceiling = rate * max_speedup / cell_share
    is_near = exceeds(offered, NEAR * ceiling)
    is_over = exceeds(offered, capacity)
    if not is_over and not is_near:
        # `offered` may be only a lower bound, so passing requires the exact load.
        need(service, load)
        return
    if not is_near and exceeds(offered, rate * count / cell_share):
        raise NotApplicable  # more replicas would be enough, which LAW130 reports

    if is_over:
        comparison = (
            f"but can serve only {show(capacity, '/s')} with {show(max_replicas, 'replicas')}. Because "
            f"{show(serial, 'fraction')} of the work is serial, no number of replicas can serve more than "
            f"{show(ceiling, '/s')}"
        )
    else:
        comparison = (
            f"more than 80% of its {show(ceiling, '/s')} ceiling. More replicas can't raise that ceiling, "
            f"because {show(serial, 'fraction')} of the work is serial. With {show(max_replicas, 'replicas')} "
            f"it can serve {show(capacity, '/s')}"
        )
    at_least_text = "" if isinstance(load, Known) else "at least "
    can_compute_fixes = isinstance(load, Known) and cell_share == 1
    yield Finding(
        at=service,
        field="capacity.serial_fraction",
        severity=ERROR if is_over else WARNING,
        summary=f"{show(serial, 'fraction')} serial work limits '{service.label}' to {show(ceiling, '/s')}",
        message=f"'{service.label}' has a load of {at_least_text}{show(offered, '/s')} {when}, {comparison}",
        exposure=offered / capacity if is_over else offered / (NEAR * ceiling),
        affects=None if is_over else (),
        evidence=(
            Evidence("peak load", offered, "/s"),
            Evidence("rate of one", rate, "/s"),
            Evidence("replicas", count),
            Evidence("serial fraction", serial, "fraction"),
            Evidence("speed-up", speedup(serial, count), "x"),
            Evidence("capacity", capacity, "/s"),
        ),
        formula="capacity per cell = rate per replica / (F + (1 - F) / N), always below rate per replica / F",
        clears=tuple(_serial_work_clears(service, serial, rate, count, offered)) if can_compute_fixes else (),
        remedy=either("Reduce the serial work (`capacity.serial_fraction`)", "Split the service into `cells`"),
        harm=overload_harm(offered / capacity) if is_over else 2,  # 2 ranks as a slowdown
    )


def _over_ceiling_finding(service: Service, offered: float, when: str, ceiling: float) -> Finding:
    """Return the finding that the load exceeds what any number of replicas can serve."""
    # The replica count isn't set, but doesn't matter here.
    serial = show(need(service, "capacity.serial_fraction"), "fraction")
    return Finding(
        at=service,
        field="capacity.serial_fraction",
        summary=f"{serial} serial work limits '{service.label}' to {show(ceiling, '/s')}",
        message=(
            f"'{service.label}' has a load of {show(offered, '/s')} {when}. Because {serial} of the work is serial, no "
            f"number of replicas can serve more than {show(ceiling, '/s')}"
        ),
        exposure=offered / ceiling,
        evidence=(Evidence("peak load", offered, "/s"), Evidence("capacity", ceiling, "/s")),
        formula="capacity per cell < rate per replica / F",
        remedy=either("Reduce the serial work (`capacity.serial_fraction`)", "Split the service into `cells`"),
        harm=overload_harm(offered / ceiling),
    )


def _serial_work_clears(service: Service, serial: float, rate: float, count: int, offered: float) -> Iterator[Clear]:
    """Yield the values that would each fix the finding: a smaller serial fraction, a lower peak or more replicas."""
    bound = greatest_speedup(serial)
    if count > 1:
        # This is Amdahl's law, solved for the serial fraction.
        fraction_that_fits = (count * rate / offered - 1) / (count - 1)
        max_fraction = min(fraction_that_fits, NEAR * rate / offered)
        if max_fraction > 0:
            share = at_most(max_fraction, "fraction")
            yield Clear("capacity.serial_fraction", share.value, share.text, WARNING)
    if stated(service.spec, "load.peak") is not None:
        capacity = rate * speedup(serial, count)
        peak = at_most(capacity if bound is None else min(capacity, NEAR * rate * bound), "/s")
        yield Clear("load.peak", peak.value, peak.text, WARNING)
    needed = instances_for_speedup(serial, offered / rate)
    if needed is not None and isinstance(stated(service.spec, "replicas"), int) and needed > count:
        is_near = bound is not None and exceeds(offered, NEAR * rate * bound)
        yield Clear("replicas", needed, str(needed), ERROR if is_near else WARNING)


@check(
    "LAW041",
    "single-writer-below-demand",
    severity=ERROR,
    subsumes=("LAW130",),
    harm=3,
    when=4,
    traits=(Trait.GROWS_WITH_LOAD, Trait.OVERLOAD, Trait.WRITE_LIMIT),
)
def single_writer_below_demand(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """Peak write load exceeds the capacity of a datastore's single writer.

    What it finds: Peak writes above `capacity.writes` on an unsharded datastore where one node takes all writes (a
    primary or replication leader). Replicas don't help, because each has to apply every write. LAW130 checks datastores
    that spread writes across their nodes.

    Why it matters: You can spread reads across replicas, but every write goes through one node. The datastore keeps
    falling behind for as long as the load lasts.

    At 3 AM: The primary's disk or log is saturated, commits take seconds and replicas lag. Pause the least important
    writes, such as imports, counters and audit records. Adding replicas makes it worse.

    How to fix: Shard by key, batch the writes, or queue those that can wait. Or reduce the number of writes.

    When it is wrong: The peak counts statements and the capacity counts transactions, or the other way round.

    Sources: G. M. Amdahl, "Validity of the single processor approach to achieving large scale computing capabilities",
    AFIPS Conference Proceedings 30, 1967; M. Kleppmann, "Designing Data-Intensive Applications", 2017, chapter 5.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger:
            replication: {mode: async, factor: 3}
            load: {writes: 9k/s}
            capacity: {writes: 8k/s}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger:
            replication: {mode: async, factor: 3}
            load: {writes: 5k/s}
            capacity: {writes: 8k/s}
    """
    is_single_writer = has_one_writer(store)
    if is_single_writer is False:
        raise NotApplicable
    load = analyses.load.writes(store)
    capacity = need(store, "capacity.writes")
    writes = load.value if isinstance(load, Known) else analyses.load.access_at_least(store, "writes")
    if not exceeds(writes, capacity):
        # `writes` may be only a lower bound, so passing requires the exact load.
        need(store, load)
        return
    if is_single_writer is None:
        raise Unknown("replication.mode")
    is_known = isinstance(load, Known)
    use_shards = _advise_shards(store, writes, capacity)
    use_larger_node = "Use a larger node, then raise `capacity.writes` to " + edit(
        "capacity.writes", round_up(writes / BUSY, "/s").text
    )
    options = (use_larger_node, use_shards) if writes <= LARGER_NODE * capacity else (use_shards, "Batch the writes")
    yield Finding(
        at=store,
        field="shards",
        summary=f"writes overload the single '{store.label}' writer node",
        message=(
            f"Writes to '{store.label}' peak at {show(writes, '/s')}{'' if is_known else ' or more'}, but they all go "
            f"to a single node that can handle only {show(capacity, '/s')}"
        ),
        exposure=writes / capacity if capacity else None,
        evidence=(Evidence("writes at peak", writes, "/s"), Evidence("capacity for writes", capacity, "/s")),
        formula="exposure = peak writes / write capacity of one node",
        clears=tuple(_writer_clears(store, writes, capacity)) if is_known else (),
        remedy=either(*options),
        harm=overload_harm(writes / capacity) if capacity else OUTAGE,
    )


def _advise_shards(store: Datastore, writes: float, capacity: float) -> Remedy:
    needed = parts_needed(writes, BUSY * capacity)
    if not needed:
        return "Shard the data by key"
    shards = possible_shard_count(store, needed)
    split = "Split the data by key into " + edit("shards", shards) + " `shards`" + with_shard_layout(store, shards)
    total = quoted_edit(f"capacity.writes: {at_most(shards * capacity, '/s').text}")
    return split + ", and declare their total capacity (" + total + ")"


def _writer_clears(store: Datastore, writes: float, capacity: float) -> Iterator[Clear]:
    needed_capacity = at_least(writes / BUSY, "/s")
    yield Clear("capacity.writes", needed_capacity.value, needed_capacity.text, WARNING)
    if stated(store.spec, "load.writes") is not None:
        allowed_writes = at_most(BUSY * capacity, "/s")
        yield Clear("load.writes", allowed_writes.value, allowed_writes.text, WARNING)


@check(
    "LAW042", "serialised-on-a-lock-or-row", severity=ERROR, core=True, harm=3, when=4, traits=(Trait.FAILS_REQUESTS,)
)
def serialised_on_a_lock_or_row(lock: Lock, analyses: Analyses) -> Iterator[Finding]:
    """Contention on a single lock or hot row limits throughput.

    What it finds: High lock utilisation (`rate` x `hold`). At 100% or more it is an error, because the queue grows for
    as long as the load lasts. Above 70% it is a warning, because waits grow quickly.

    - A per-row, per-key or per-tenant lock must set its `rate`. Other locks take it from the reservations that refer to
      them.
    - Failing that, a global or table lock held for under 1s uses the rate at which its `holders` write to its `store`.
      Reaching 100% is then only a warning.
    - Locks with `scope: leader` are ignored, because a leader holds its lock all the time.

    Why it matters: Only one request at a time can hold the lock, however many replicas there are. A hot row, such as a
    balance or a stock count, is a lock too.

    At 3 AM: Replicas have free workers, but requests are blocked, and the database shows many waiters on one row or
    key. Limit requests for it to 1 / hold time, such as 50/s for 20ms. Longer timeouts only make the queue longer.

    How to fix: Hold the lock for less time, and make no calls while holding it. Use finer-grained locks. Shard the row
    into several rows and sum them on read. Or batch the updates.

    When it is wrong: `rate` counts all keys together. It must be the rate of the hottest key.

    Sources: G. M. Amdahl, "Validity of the single processor approach to achieving large scale computing capabilities",
    AFIPS Conference Proceedings 30, 1967; L. Kleinrock, "Queueing Systems", volume 1, 1975, chapter 3.

    Risky:
        archlint: 1
        system: {name: shop}
        locks:
          stock-count: {scope: row, rate: 60/s, hold: 20ms}

    Safe:
        archlint: 1
        system: {name: shop}
        locks:
          stock-count: {scope: row, rate: 30/s, hold: 20ms}
    """
    if stated(lock.spec, "scope") == "leader":
        raise NotApplicable
    stated_rate = stated(lock.spec, "rate")
    lock_rate = declared_rate(lock)
    writes = rate_of_holders(lock, analyses.load) if isinstance(lock_rate, Unknown) else 0.0
    # The holders' writes are only assumed to take the lock, so they count only if they saturate it.
    assumed = Known(writes, "derived") if writes * (lock.spec.hold or 0.0) >= 1 else None
    rate, hold = need(lock, assumed or lock_rate, "hold")
    subject = "If every write by its holders takes the lock, the" if assumed else "The"
    utilisation = rate * hold
    if not exceeds(utilisation, BUSY):
        return
    max_hold = at_most(BUSY / rate, "s")
    max_rate = at_most(BUSY / hold, "/s")
    parts = parts_needed(utilisation, BUSY)
    yield Finding(
        at=lock,
        field="hold",
        severity=ERROR if utilisation >= 1 and not assumed else WARNING,
        summary=f"lock '{lock.name}' is at {show(utilisation, 'fraction')} utilisation",
        message=(
            f"{subject} exclusive lock '{lock.name}' reaches {show(utilisation, 'fraction')} utilisation "
            f"({show(rate, '/s')} x {show(hold, 's')} hold time)"
            f"{', so its wait queue keeps growing' if utilisation >= 1 else '. Above 70%, wait times rise sharply'}"
        ),
        exposure=utilisation,
        evidence=(
            Evidence("rate", rate, "/s"),
            Evidence("hold", hold, "s"),
            Evidence("utilisation", utilisation, "fraction"),
        ),
        formula="utilisation = rate x hold, with one server",
        clears=(
            Clear("hold", max_hold.value, max_hold.text, WARNING),
            *((Clear("rate", max_rate.value, max_rate.text, WARNING),) if stated_rate is not None else ()),
        ),
        remedy=either(
            "Do less work under the lock, to cut the hold time to "
            + edit("hold", round_down(max_hold.value, "s").text)
            + " (`hold`)",
            f"Split the protected data into {parts} parts with one lock each (`rate` is per lock)"
            + (implied_edit("rate", at_most(rate / parts, "/s").text) if parts else ""),
        ),
        harm=overload_harm(utilisation),
        affects=tuple(filter(None, map(lock.system.components.get, lock.spec.holders or ()))),
    )
