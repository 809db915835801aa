"""The CAP theorem in a failover: acknowledged writes that the new leader does not have."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.lost_writes import (
    Store,
    has_failover,
    lag_of,
    losses_without_a_current_copy,
    rpo_of,
    standby_of,
)
from archlint.analysis.formulas.thresholds import exceeds, round_down, round_up
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.operations.derived_data import fills_again, has_a_source
from archlint.analysis.primitives.message_loss import holds_only_disposable, must_be_kept
from archlint.analysis.replication.failover import provider_fails_over
from archlint.analysis.replication.members import replication_mode
from archlint.analysis.technology import behaves
from archlint.checks.fixes.replication import advise_synchronous_writes
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Datastore,
    Element,
    Evidence,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Remedy,
    Severity,
    Trait,
    Unknown,
    check,
    edit,
    either,
    given,
    need,
    present,
    quoted_edit,
    show,
    stated,
)
from archlint.system.elements import Broker, Cache
lazy from archlint.analysis.capabilities.guaranteed import missing
lazy from archlint.analysis.capabilities.unreplicated_commits import (
    gap_in_default_write_concern,
    gap_in_synchronous_replication,
)
lazy from archlint.checks.fixes.spare_replicas import advise_spare_replica_first
lazy from archlint.checks.laws.failures.local_acknowledgements import local_acknowledgement_findings


def _must_keep_writes(store: Store) -> bool:
    """Return whether the check applies: to a datastore, an asynchronous broker, or a cache with an RPO or jobs."""
    if isinstance(store, Broker):
        return replication_mode(store) == "async"
    return isinstance(store, Datastore) or store.spec.rpo is not None or bool(store.spec.holds_jobs)


@check(
    "LAW013",
    "failover-loses-writes",
    severity=ERROR,
    core=True,
    applies=_must_keep_writes,
    harm=5,
    when=2,
    purpose="To avoid losing writes in a failover",
    traits=(Trait.LOSES_DATA,),
)
def failover_loses_writes(store: Datastore | Cache | Broker, analyses: Analyses) -> Iterator[Finding]:
    """A failover loses acknowledged writes.

    What it finds: a datastore, or a cache with an `rpo`, whose failover can promote an asynchronous replica. That means
    `mode: async` on the datastore, its members or its replica in `failover.to`. The data loss equals the replication
    lag (`lag_p99`, capped by `failover.max_lag`).

    - It is an error if the lag exceeds the recovery point objective (RPO) for that kind of failure, and a warning if no
      RPO is set.
    - It is info if only a manual cross-region failover loses writes and no RPO covers it, because few systems replicate
      synchronously across regions. It is also info for a system of record that sets neither its lag nor an `rpo`.
    - An asynchronously replicated broker, or a cache with `holds_jobs`, loses accepted messages. Without an `rpo`, that
      is a warning if `tier: critical`, a required guarantee or the domain shows that the loss is harmful. Otherwise it
      is info.
    - With an RPO of 0, it is an error if a setting lets the primary commit without its synchronous standby, and a
      warning if a default does. MySQL and MariaDB stop waiting after the semi-synchronous timeout, 10s by default.
      Patroni stops waiting unless it has `synchronous_mode_strict`. MongoDB with two data nodes and an arbiter defaults
      to `w: 1`.
    - It is a warning if one zone or region has as many replicas as a write waits for, and its RPO is 0 or below the
      lag. That covers a semi-synchronous standby next to the primary, now or after a failover, and a write quorum.
    - An isolated leader that isn't fenced (`fencing: false`) accepts writes until the new leader is ready. It is a
      warning if lag + `failover.time` exceeds the RPO.

    If no mode is set, a declared lag implies `async`. So do Redis or Valkey replicas, and `write_quorum: 1` with an
    elected leader. Settings such as Patroni's `synchronous_mode` also determine the mode. Managed datastores, Patroni
    and Redis Sentinel fail over even if `failover` is not set.

    The check passes if the lag is within the RPO, or if a synchronous replica survives every failure in
    `failover.scope`. A single `rpo` value covers instance and zone failures. For a region outage, set `rpo.region`.

    Why it matters: the writes were acknowledged, so clients never resend them. Customers notice missing data, or the
    lost writes conflict with newer data when the old leader returns.

    At 3 AM: the failover worked, but the last few seconds of orders are missing. Preserve the old leader's disk,
    because it has the only copy.

    How to fix: make writes wait for a replica, and promote only one that has them. Self-hosted PostgreSQL needs two
    standbys with `ANY 1`, because commits block while a lone synchronous standby is down. So do MySQL and MariaDB,
    once their timeout is out of reach. A promoted standby must wait too, so set `synchronous_standby_names` on every
    node. In MySQL and MariaDB, enable the source side at each promotion, and never on a standby. Limit the lag
    (`max_lag`) and fence the old leader. Redis doesn't replicate synchronously, so keep important data in a database.
    If some data loss is acceptable, set `rpo` to that amount. Don't let clients cancel a commit that waits for a
    standby: PostgreSQL then reports success with only a warning, and a failover can lose that write.

    When it is wrong: the lag at peak is far below the declared p99, or clients keep their writes until they are
    replicated.

    Sources: GitHub, "October 21 post-incident analysis", 2018,
    https://github.blog/2018-10-30-oct21-post-incident-analysis/; M. Kleppmann, "Designing Data-Intensive Applications",
    2017, chapter 5 (handling node outages).

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger:
            nodes: 3
            replication: {mode: async, factor: 3, lag_p99: 3s}
            failover: {automatic: true, scope: zone, fencing: true}
            rpo: {instance: 1s, zone: 1s}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger:
            nodes: 3
            replication: {mode: async, factor: 3, lag_p99: 500ms}
            failover: {automatic: true, scope: zone, fencing: true}
            rpo: {instance: 1s, zone: 1s}
    """
    if not has_failover(store):
        # The standby is still what a recovery starts from.
        has_findings = False
        for finding in _synchronous_replication_findings(store, [], analyses):
            has_findings = True
            yield finding
        if not has_findings:
            raise NotApplicable
        return
    lossy_failures = losses_without_a_current_copy(store, analyses.geography)
    if isinstance(lossy_failures, Unknown):
        yield from _synchronous_replication_findings(store, [], analyses)
        raise lossy_failures
    if "instance" not in lossy_failures:
        yield from _synchronous_replication_findings(store, lossy_failures, analyses)
    if not lossy_failures:
        return
    if not isinstance(store, Datastore) and store.spec.rpo is None:
        yield from _lost_message_findings(store)
        return
    yield from _lag_findings(store, lossy_failures, analyses)


def _lag_findings(store: Store, lossy_failures: list[str], analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if a failover loses more writes than the RPO allows, or any writes if there is no RPO.

    `lossy_failures` are the kinds of failure, such as "zone", that leave no up-to-date replica.
    """
    lag = lag_of(store)
    rpos = {kind: rpo for kind in lossy_failures if (rpo := rpo_of(store, kind)) is not None}
    # Check the kind of failure with the strictest RPO. On a tie, prefer an explicit RPO to an implied one.
    kind = min(rpos, key=lambda name: (rpos[name], _is_rpo_implied(store, name))) if rpos else lossy_failures[0]
    rpo = rpos.get(kind)
    if isinstance(lag, Unknown) and (rpo == 0 or _may_lose_unnoticed(store)):
        yield _lost_writes_finding(store, kind, lag=None, rpo=rpo, analyses=analyses)
        if rpo == 0:  # any lag is too much, so don't ask for it
            return
    lag_seconds = need(store, lag)
    stated_rpo = store.spec.rpo
    if rpo is None and isinstance(stated_rpo, float | int) and not exceeds(lag_seconds, stated_rpo):
        return  # data loss that is acceptable for a zone failure is acceptable for a region failure too
    if lag_seconds and (rpo is None or exceeds(lag_seconds, rpo)):
        yield _lost_writes_finding(store, kind, lag_seconds, rpo, analyses)
    elif rpo is not None and not provider_fails_over(store):
        yield from _unfenced_leader_findings(store, lag_seconds, rpo, analyses)


def _synchronous_replication_findings(store: Store, lossy_failures: list[str], analyses: Analyses) -> Iterator[Finding]:
    """Yield the ways in which writes that seem to wait for a replica break the RPO, other than `lossy_failures`."""
    if finding := _unreplicated_commits_finding(store, analyses):
        yield finding
    if rpo_of(store, "zone") is not None:
        yield from local_acknowledgement_findings(store, lossy_failures, analyses)


def _unreplicated_commits_finding(store: Store, analyses: Analyses) -> Finding | None:
    """Return a finding if the RPO is 0, but a setting lets the primary acknowledge writes without its standby."""
    if rpo_of(store, "instance") != 0:
        return None
    gap = gap_in_synchronous_replication(store, analyses) or gap_in_default_write_concern(store, analyses)
    if gap is None:
        return None
    crash_gap = missing(store, "DurableWrite", "writes", analyses)
    if crash_gap is not None and crash_gap.said is not None and crash_gap.key == gap.key:
        return None  # the same declared setting also loses writes in a crash, which PRM140 reports
    return Finding(
        at=store,
        field="replication" if gap.is_default else gap.field,
        severity=WARNING if gap.is_default else ERROR,
        message=f"'{store.label}' must not lose any writes (RPO 0), but with {gap.cause}, {gap.otherwise}",
        summary=f"'{store.label}' can commit without a replica",
        evidence=(Evidence("RPO", 0, "s"),),
        remedy=gap.remedy + advise_spare_replica_first(store, gap.changes),
        related=(Related(store, "allows no data loss", "rpo"),),
        key="unreplicated commits",
        when=1 if gap.is_default else None,  # 1 is less urgent, as the replicas must fall behind first
    )


def _may_lose_unnoticed(store: Store) -> bool:
    """Return whether the store holds the only copy of its writes, and no `rpo` shows that a loss is accepted."""
    if not isinstance(store, Datastore) or store.spec.rpo is not None or store.spec.tier == "best-effort":
        return False
    return not fills_again(store) and not has_a_source(store) and any(call.may_write for call in calls_to(store))


def _lost_message_findings(queue: Broker | Cache) -> Iterator[Finding]:
    """Yield the finding that a failover loses accepted messages or jobs, unless all of them are disposable."""
    # Every acknowledged message must be processed, so any lag is too much. It only decides how many are lost.
    if holds_only_disposable(queue):
        return
    contents = "messages" if isinstance(queue, Broker) else "jobs"
    yield Finding(
        at=queue,
        field="replication.mode",
        severity=WARNING if must_be_kept(queue) else INFO,
        message=(
            f"'{queue.label}' acknowledges {contents} before replicating them, "
            f"so a failover loses any unreplicated {contents} and the senders see no error"
        ),
        summary=f"'{queue.label}' loses {contents} on failover",
        remedy=_lost_messages_remedy(queue, contents),
        related=(Related(queue, "defines the failover", "failover"),),
    )


def _lost_messages_remedy(queue: Broker | Cache, contents: str) -> Remedy:
    if not behaves(queue, "replicates-asynchronously"):
        return either(advise_synchronous_writes(queue), _advise_stating_rpo(queue))
    # An outbox does not help: it forgets a message as soon as the queue has accepted it.
    return (
        f"Store {contents} you can't afford to lose in a database until they are processed, "
        "and periodically resend missing ones. "
        f"Then declare the acceptable data loss on '{queue.label}' ("
        + quoted_edit(f"rpo: {_tolerable_loss(queue)}")
        + ")."
    )


def _tolerable_loss(store: Store) -> str:
    """Return an RPO that the store meets with a margin, as manifest text such as "5s"."""
    lag = lag_of(store)
    return round_up(2 * lag.value, "s").text if isinstance(lag, Known) and lag.value else "5s"


def _advise_stating_rpo(store: Store) -> Remedy:
    return (
        f"Accept the loss by setting an RPO on '{store.label}' ("
        + quoted_edit(f"rpo: {_tolerable_loss(store)}", store)
        + ")"
    )


def _is_rpo_implied(store: Store, kind: str) -> bool:
    """Return whether the RPO for this kind of failure is unset, and only inherited from the region's RPO."""
    # The finding should then name the region.
    return kind != "region" and all(getattr(store.spec.rpo, name, None) is None for name in (kind, "zone"))


def _unfenced_leader_findings(store: Store, lag: float, rpo: float, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if an isolated leader that is not fenced can lose more writes than the RPO allows."""
    # A dead leader accepts no writes. An isolated leader does, until the new leader is ready.
    fencing = stated(store.spec, "failover.fencing")
    time = present(stated(store.spec, "failover.time"))
    if fencing is True:
        return
    if fencing is False and time is None:
        raise Unknown("failover.time")
    if exceeds(lag + float(time or 0.0), rpo):
        if fencing is None:
            raise Unknown("failover.fencing")
        yield _lost_writes_finding(
            store, lost_scope=None, lag=lag, rpo=rpo, analyses=analyses, unfenced=float(given(time))
        )


def _lost_writes_finding(
    store: Store,
    lost_scope: str | None,
    lag: float | None,
    rpo: float | None,
    analyses: Analyses,
    *,
    unfenced: float = 0.0,
) -> Finding:
    """Return the finding that a failover loses writes. Times are in seconds, and None if they are not known.

    `lost_scope` is what fails, such as "zone", or None if the leader is only isolated. `unfenced` is how long the old
    leader still accepts writes.
    """
    writes = None if isinstance(store, Broker) else analyses.load.writes(store)
    lost_seconds = None if lag is None else lag + unfenced
    evidence = _loss_time_evidence(lag, unfenced, lost_seconds, rpo)
    count_note = ""
    if lost_seconds is not None and isinstance(writes, Known) and writes.value:
        evidence.append(Evidence("writes lost", writes.value * lost_seconds))
        count_note = f" ({show(writes.value * lost_seconds, 'writes')} at peak)"
    if lost_seconds is None:
        amount = "any writes that haven't been replicated yet"
        extent = "recent"
    else:
        amount = f"the last {show(lost_seconds or 0.0, 's')} of writes{count_note}"
        extent = f"{show(lost_seconds, 's')} of"
    missing_rpo_note = "not set" if store.spec.rpo is None else "set only for other kinds of failure"
    failure = f"after losing one {lost_scope}" if lost_scope else "without fencing an isolated leader"
    severity = _severity_of_lost_writes(store, lost_scope, lag, rpo, is_unfenced=bool(unfenced))
    standby = standby_of(store)
    replica = store if standby is None else standby
    mode_field = "replication.mode" if stated(replica.spec, "replication.members") is None else "replication.members"
    return Finding(
        at=store if unfenced else replica,
        field="failover.fencing" if unfenced else mode_field,
        severity=severity,
        message=(
            f"When '{store.label}' fails over {failure}, it loses {amount}. "
            f"Its RPO (acceptable data loss) is {missing_rpo_note if rpo is None else show(rpo, 's')}"
        ),
        summary=f"'{store.label}' loses {extent} writes on failover",
        exposure=lost_seconds / rpo if lost_seconds is not None and rpo else None,
        evidence=tuple(evidence),
        formula="loss = replication lag, plus failover time if an isolated leader isn't fenced",
        remedy=_lost_writes_remedy(store, rpo, is_unfenced=bool(unfenced)),
        related=(Related(store, "defines the failover", "failover"),),
        # A shared placeholder cause lets reports merge the findings of all stores without an RPO.
        caused_by=Related(Element(store.system, "rpo", ("datastores",), None), "set no RPO") if rpo is None else None,
    )


def _loss_time_evidence(
    lag: float | None, unfenced: float, lost_seconds: float | None, rpo: float | None
) -> list[Evidence]:
    evidence = [] if lag is None else [Evidence("lag", lag, "s")]
    if unfenced:
        evidence.append(Evidence("until the new leader is ready", unfenced, "s"))
    if lost_seconds is not None:
        evidence.append(Evidence("loss", lost_seconds, "s"))
    if rpo is not None:
        evidence.append(Evidence("RPO", rpo, "s"))
    return evidence


def _severity_of_lost_writes(
    store: Store, lost_scope: str | None, lag: float | None, rpo: float | None, *, is_unfenced: bool
) -> Severity:
    """Return ERROR only if replication lag alone breaks the RPO, and otherwise WARNING or INFO."""
    is_manual_region_failover = lost_scope == "region" and stated(store.spec, "failover.automatic") is False
    if rpo is None:
        return INFO if lag is None or is_manual_region_failover else WARNING
    return WARNING if is_unfenced else ERROR


def _lost_writes_remedy(store: Store, rpo: float | None, *, is_unfenced: bool) -> Remedy:
    if is_unfenced:
        return "Fence the old leader before the new one accepts writes (" + quoted_edit("failover.fencing: true") + ")."
    safe_writes = advise_synchronous_writes(store)
    if rpo is None:
        return either(safe_writes, _advise_stating_rpo(store))
    if rpo == 0:
        return either(safe_writes)
    max_lag = round_down(rpo, "s").text
    promote = (
        f"Set `failover.max_lag` on '{store.label}' to "
        + edit("failover.max_lag", max_lag, store)
        + ", so only a replica within the RPO is promoted"
    )
    return either(safe_writes, promote)
