"""Backups that nobody has restored, that are lost together with the data, or that take too long to restore."""

from __future__ import annotations

from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.domains import WIDE, Domain
from archlint.analysis.evidence import is_unchecked, of_protection, verification_of
from archlint.analysis.formulas.thresholds import exceeds, round_down, round_up
from archlint.analysis.operations.backups import backup_of, copy_time, returns_without_restore
from archlint.analysis.operations.derived_data import has_a_source
from archlint.analysis.replication.recovery import restore_time
from archlint.analysis.requests.standbys import failover_targets
from archlint.analysis.technology import does, runs_itself
from archlint.plugin import (
    ERROR,
    INFO,
    NONE,
    WARNING,
    Broker,
    Cache,
    Clear,
    Component,
    Datastore,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Remedy,
    Trait,
    Unknown,
    check,
    edit,
    either,
    given,
    implied_edit,
    quoted_edit,
    show,
    stated,
)
from archlint.system.elements import works
lazy from archlint.analysis.operations.recovery_times import has_copy_far_away

RESTORE_SHARE = 0.8
"""The share of the RTO that a restore should take. The rest is for noticing the damage and deciding."""

SHARED_DOMAIN_KINDS = {"same-zone": "zone", "same-region": "region"}
"""The kind of domain that a backup shares with its store, for each `backup.location`."""


def states_backup(store: Component) -> bool:
    """Return whether the component has a backup, and isn't a cache that a datastore can refill."""
    is_copy = isinstance(store, Cache) and store.spec.backed_by != NONE
    return stated(store.spec, "backup") not in (None, NONE) and not is_copy


def _has_any_backup(store: Component) -> bool:
    """Return whether the store declares a backup, or its settings configure one."""
    return backup_of(store) not in (None, NONE) if isinstance(store, Datastore) else states_backup(store)


@check(
    "OPS011",
    "backup-unproven",
    severity=WARNING,
    applies=_has_any_backup,
    harm=5,
    when=1,
    causes=("system.restore-tests",),
)
def backup_unproven(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """A backup has never been tested with a restore.

    What it finds: a backup with no restore date (`backup.proven`), when the manifest declares that restores aren't
    tested (`verification.restore_test: none`) or are only tested for other datastores. A restore test counts if it
    lists this datastore or doesn't list any. If the manifest doesn't mention restores, archlint asks for the date.

    Why it matters: backups fail silently. The job writes empty files, the key is lost, the tool is the wrong version,
    or an hour of the log is missing. You only find out when you restore.

    At 3 AM: data is gone, and the latest backup is unreadable. Copy what is left before you try anything. Then look for
    other copies, such as a lagging replica, a disk snapshot or an export.

    How to fix: schedule a weekly job that restores the backup to an empty server, counts the rows and reports how long
    it took. Record the results in `backup.proven` and `backup.restore_time`.

    When it is wrong: if you have restored the backup successfully, set `backup.proven` to that date.

    Sources: GitLab, "Postmortem of database outage of January 31", 2017,
    https://about.gitlab.com/blog/2017/02/10/postmortem-of-database-outage-of-january-31/; B. Beyer, C. Jones, J.
    Petoff, N. R. Murphy (eds.), Site Reliability Engineering, 2016, chapter 26, "Data Integrity: What You Read Is What
    You Wrote", https://sre.google/sre-book/data-integrity/.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {backup: {every: 1d, location: other-region}}
        verification: {restore_test: none}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {backup: {every: 1d, location: other-region, proven: 2026-10-02}}
        verification: {restore_test: none}
    """
    if has_a_source(store):
        raise NotApplicable
    if of_protection(store, "backup").last is not None:
        return
    if not is_unchecked(store, "restore_test"):
        raise Unknown("backup.proven")
    is_never = stated(store.system.manifest.verification, "restore_test") == NONE
    lack = "has never been restored" if is_never else "isn't covered by the restore test"
    yield Finding(
        at=store,
        field="backup.proven",
        severity=WARNING,
        message=f"The backup of '{store.label}' {lack}, so it may be empty or unreadable",
        summary=(
            f"backup of '{store.label}' was never tested" if is_never else f"no restore test covers '{store.label}'"
        ),
        evidence=_size_evidence(store),
        remedy=(
            "Restore the backup to an empty server, and record the date in `backup.proven`. Then automate this test."
        ),
    )


@check(
    "OPS012",
    "backup-in-the-same-failure-domain",
    severity=ERROR,
    core=True,
    applies=states_backup,
    harm=5,
    when=1,
    traits=(Trait.LOSES_DATA,),
)
def backup_in_the_same_failure_domain(store: Datastore | Cache | Broker, analyses: Analyses) -> Iterator[Finding]:
    """One failure can destroy the data and its backup.

    What it finds: a backup stored in its datastore's only zone (`backup.location: same-zone`), or in a failure domain
    that holds all the replicas, such as a building or rack (`backup.domains`). A shared region or provider is reported
    only if the datastore has an `rpo` or `rto` for losing it. Even without such a target, a shared account is a
    warning, because one stolen login can delete both the data and the backup.

    Brokers are checked too, as are caches with no backing datastore (`backed_by: none`). If there is a replica in
    another region, the data survives losing a site, so only shared accounts and providers are reported.

    Why it matters: a fire, flood or storage system failure can destroy all the data in a building. An on-site backup
    protects you from mistakes, but not from these disasters.

    At 3 AM: the data centre is lost, and so are the backups. Look for other copies, such as a replica in another
    region, an analytics export, or the laptop of whoever tested the last restore.

    How to fix: copy the backups to another region or provider (`backup.location: other-region`), and test a restore
    from that copy.

    When it is wrong: if the data can be rebuilt from elsewhere, declare the source (`replica_of`, or a projection with
    `rebuildable: true`).

    Sources: B. Beyer, C. Jones, J. Petoff, N. R. Murphy (eds.), Site Reliability Engineering, 2016, chapter 26, "Data
    Integrity: What You Read Is What You Wrote", https://sre.google/sre-book/data-integrity/; "OVH cloud must pay
    damages for lost backup data", Blocks and Files, 2023,
    https://blocksandfiles.com/2023/03/23/ovh-cloud-must-pay-damages-for-lost-backup-data/.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {nodes: 1, zones: [eu-1a], backup: {every: 1d, location: same-zone}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {nodes: 1, zones: [eu-1a], backup: {every: 1d, location: other-region}}
    """
    if has_a_source(store):
        raise NotApplicable
    location = stated(store.spec, "backup.location")
    domains = stated(store.spec, "backup.domains")
    if location is None and domains is None:
        raise Unknown("backup.location")

    hosts = [edge.targets[0] for edge in store.outgoing if edge.kind == "runs_on" and len(edge.targets) == 1]
    store_domains = _domains_holding_all_of([store, *hosts], analyses)
    if stated(store.spec, "zones") is None and all(domain.kind != "zone" for domain in store_domains):
        if store.spec.nodes == 1 and not does(store, "shares-its-storage"):
            store_domains.append(Domain("zone", ""))  # a single node is in one zone, even if that zone isn't named
        only_zone_is_known = location == "same-zone" and domains is None
        if not store_domains and only_zone_is_known and not _has_rpo_or_rto_for(store, "region"):
            raise Unknown("zones")
    if not analyses.geography.regions(store):
        store_domains.append(Domain("region", ""))

    shared = [place for place in store_domains if _holds_backup(place, location, domains)]
    # With a replica in another region, the data survives the loss of a site.
    if has_copy_far_away(store, analyses.geography):
        shared = [place for place in shared if place.kind in ("account", "provider")]
    yield from _shared_backup_findings(store, shared)


def _shared_backup_findings(store: Datastore | Cache | Broker, shared: list[Domain]) -> Iterator[Finding]:
    """Yield at most two findings for the domains that hold both the data and its backup: a site and an account."""
    # Sharing a wide domain, such as a region, is only certainly wrong if an RPO or RTO covers its loss.
    certain = [place for place in shared if place.kind not in WIDE or _has_rpo_or_rto_for(store, place.kind)]
    # A shared account is always reported, because one stolen login can delete both.
    accounts = [place for place in shared if place.kind == "account"]
    # Moving a backup to another site leaves it in the same account, and vice versa.
    first_by_fix: dict[str, Domain] = {}
    for place in (*certain, *accounts):
        first_by_fix.setdefault("account" if place.kind == "account" else "site", place)
    for place in first_by_fix.values():
        yield _shared_backup_finding(store, place, is_certain=place in certain)


def _domains_holding_all_of(components: list[Component], analyses: Analyses) -> list[Domain]:
    """Return the failure domains that contain every instance of at least one of the components."""
    domains: list[Domain] = []
    for component in components:
        share_by_domain = analyses.single_failures.losses.shares(component)
        domains += [domain for domain, share in share_by_domain.items() if share.whole]
    return domains


def _shared_backup_finding(store: Datastore | Cache | Broker, place: Domain, *, is_certain: bool) -> Finding:
    """Return the finding for a store whose backup is in the same failure domain, `place`, which may be unnamed."""
    location = stated(store.spec, "backup.location")
    domains = stated(store.spec, "backup.domains")
    label = place.label if place.name else f"the {place.kind} of {store.label}"
    where = place.quoted_label if place.name else f"the {place.kind} of '{store.label}'"
    kind = place.kind.replace("_", " ")

    is_set_by_location = location in SHARED_DOMAIN_KINDS
    elsewhere = f"other-{place.kind if place.kind in WIDE else 'region'}"
    setting = quoted_edit(f"backup.location: {elsewhere}") if is_set_by_location else "`backup.domains`"
    if is_set_by_location and domains is not None:
        setting += ", without `backup.domains`" + implied_edit("backup.domains", "")

    common = where if place.name else f"the same {kind}"
    message = f"'{store.label}' and its backup share {common}, so losing that {kind} destroys the data permanently"
    summary = f"'{store.label}' and its backup share one {kind}"
    if location == "same-zone" and place.kind == "region":  # copies in other zones may survive the backup's zone
        message = (
            f"'{store.label}' shares a zone with its backup, so losing {where} destroys both the data and the backup"
        )
        summary = f"'{store.label}' shares a zone with its backup"
    return Finding(
        at=store,
        field="backup.location" if is_set_by_location else "backup.domains",
        severity=WARNING if store.spec.tier == "best-effort" or not is_certain else ERROR,
        message=message,
        summary=summary,
        evidence=(Evidence("shared", label), *_size_evidence(store)),
        remedy=f"Keep a copy of the backups outside {where} (" + setting + "), and test restoring from it.",
        loses_store=True,
    )


def _holds_backup(place: Domain, location: str | None, domains: Any) -> bool:
    """Return whether the backup is wholly inside the failure domain, by `backup.location` or `backup.domains`."""
    # `same-zone` shares both the zone and its region, and `same-region` only the region.
    if location in SHARED_DOMAIN_KINDS and place.kind in (SHARED_DOMAIN_KINDS[location], "region"):
        return True
    declared = domains.get(place.kind) if isinstance(domains, dict) else None
    if declared is None:
        return False
    names = declared if isinstance(declared, list) else [declared]
    return all(str(name) == place.name for name in names if name is not None)


def _has_rpo_or_rto_for(store: Datastore | Cache | Broker, kind: str) -> bool:
    """Return whether the store has an RPO or RTO for the loss of its region, account or provider (`kind`)."""
    return any(getattr(stated(store.spec, name), kind, None) is not None for name in ("rpo", "rto"))


def _size_evidence(store: Datastore | Cache | Broker) -> tuple[Evidence, ...]:
    size = stated(store.spec, "size")
    return () if size is None else (Evidence("data at stake", float(size), "B"),)


@check("OPS013", "restore-slower-than-rto", severity=ERROR, applies=_has_any_backup, harm=3, when=1)
def restore_slower_than_rto(store: Datastore | Cache | Broker, analyses: Analyses) -> Iterator[Finding]:
    """Restoring a backup takes longer than the recovery time objective (RTO).

    What it finds: a `backup.restore_time` longer than `rto.corruption`. Replicas don't help with deleted or corrupted
    data, because the mistake is replicated too. This is a warning if the datastore has only a general `rto`, which
    covers losing an instance or zone, and info if `failover.time` meets that RTO.

    A restore test's `duration` also counts as the restore time. A self-hosted datastore with no restore time gets a
    warning if its `size` can't be copied within the RTO at 10 Gbit/s per node.

    Why it matters: restores are rare, so nobody times them. A restore copies all the data and then replays the log, so
    it gets slower as the data grows.

    At 3 AM: the restore is running, and customers are asking when it will finish. For an estimate, divide the data size
    by the current throughput. Restore the most important data first, or serve an old copy in read-only mode.

    How to fix: speed up the restore with snapshots, smaller shards or parallel restores. Keep deleted data for a few
    days, so that most mistakes don't need a restore. Or raise the RTO to match the real restore time.

    When it is wrong: you have a faster way to recover the data that isn't in the manifest. The check accepts a delayed
    replica, with a `lag_p99` of 1h or more or a configured delay of 10m or more (`recovery_min_apply_delay`,
    `SOURCE_DELAY`). It also accepts `BacktrackWindow` and a projection's `rebuild_time`.

    Sources: GitLab, "Postmortem of database outage of January 31", 2017,
    https://about.gitlab.com/blog/2017/02/10/postmortem-of-database-outage-of-january-31/; Atlassian, "Post-Incident
    Review on the Atlassian April 2022 outage", 2022,
    https://www.atlassian.com/engineering/post-incident-review-april-2022-outage.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {rto: {corruption: 4h}, backup: {every: 1d, location: other-region, restore_time: 18h}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {rto: {corruption: 4h}, backup: {every: 1d, location: other-region, restore_time: 3h}}
    """
    declared_rto = stated(store.spec, "rto")
    is_general_rto = isinstance(declared_rto, float | int)
    rto = declared_rto if is_general_rto else getattr(declared_rto, "corruption", None)
    if rto is None:
        raise NotApplicable
    if returns_without_restore(store, float(rto)):
        return
    time = restore_time(store)
    if time is None:
        yield _too_large_to_restore_finding(store, None if is_general_rto else float(rto))
        return
    time = float(time)
    rto = float(rto)
    if not exceeds(time, rto):
        return
    is_stated = time == stated(store.spec, "backup.restore_time")

    # One RTO for all failures may not be meant for corruption, especially if a failover meets it.
    has_spare = stated(store.spec, "nodes") != 1 or failover_targets(store)
    failover_time = stated(store.spec, "failover.time") if has_spare and works(stated(store.spec, "failover")) else None
    failover_meets_rto = isinstance(failover_time, float) and not exceeds(failover_time, rto)
    if not is_general_rto:
        severity = ERROR
    elif failover_meets_rto:
        severity = INFO
    else:
        severity = WARNING

    clears = [Clear("backup.restore_time", rto, show(rto, "s"), severity)] if is_stated else []
    accept_outage: Remedy = ""
    # A longer `rto` for all losses would also admit a slow failover, which LAW120 then reports.
    if not is_general_rto:
        clears.append(Clear("rto.corruption", time, show(time, "s"), severity))
        longer_rto = edit("rto.corruption", round_up(time, "s").text)
        accept_outage = "Accept the longer outage: set `rto.corruption` to " + longer_rto
    yield Finding(
        at=store,
        field="backup.restore_time",
        severity=severity,
        message=(
            f"Restoring '{store.label}' takes {show(time, 's')}, but its RTO is {show(rto, 's')}. Replicas don't "
            "help when data is deleted or corrupted"
        ),
        summary=f"restoring '{store.label}' takes {show(time, 's')} (RTO {show(rto, 's')})",
        exposure=time / rto if rto else None,
        evidence=(Evidence("restore", time, "s"), Evidence("RTO", rto, "s"), *_size_evidence(store)),
        formula="restore <= RTO",
        clears=tuple(clears),
        remedy=either(_advise_faster_restore(store, rto), accept_outage),
    )


def _advise_faster_restore(store: Datastore | Cache | Broker, rto: float) -> Remedy:
    target = round_down(RESTORE_SHARE * rto, "s").text
    advice = "Use disk snapshots or a parallel restore to bring the tested `backup.restore_time` to "
    advice_with_edit = advice + edit("backup.restore_time", target) + " or less"
    tested = stated(verification_of(store, "restore_test"), "duration")
    if tested is None or tested != restore_time(store):
        return advice_with_edit
    # The restore time comes from the test's recorded duration, so that has to change too.
    duration = implied_edit("verification.restore_test.duration", target, from_top=True)
    return advice_with_edit + ". Update `duration` in `restore_test` to match" + duration


def _too_large_to_restore_finding(store: Datastore | Cache | Broker, rto: float | None) -> Finding:
    """Return a finding if copying the data back takes longer than the RTO. Otherwise raise Unknown."""
    # Providers restore faster, from snapshots.
    copy_seconds = copy_time(store) if runs_itself(store) and not does(store, "spreads-over-zones") else None
    if copy_seconds is None or rto is None or not exceeds(copy_seconds, rto):
        raise Unknown("backup.restore_time")
    return Finding(
        at=store,
        field="backup.restore_time",
        severity=WARNING,
        message=(
            f"Restoring {show(given(store.spec.size), 'B')} to '{store.label}' takes {show(copy_seconds, 's')} even "
            f"at 10 Gbit/s per node, but its RTO is {show(rto, 's')}"
        ),
        summary=f"'{store.label}' is too large to restore in {show(rto, 's')}",
        exposure=copy_seconds / rto if rto else None,
        evidence=(Evidence("restore", copy_seconds, "s"), Evidence("RTO", rto, "s"), *_size_evidence(store)),
        formula="data per node / rate <= RTO",
        remedy=either(_advise_faster_restore(store, rto)),
    )
