"""etcd: how many members vote, and how much the database may hold."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.quorums import crashes_tolerated as crashes_survived
from archlint.analysis.formulas.quorums import majority
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.settings.configuration import size
from archlint.analysis.technology import runs_on_one_of
from archlint.analysis.values import Unknown
from archlint.checks.fixes.settings import set_settings
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Citation,
    Clear,
    Component,
    Datastore,
    Evidence,
    Finding,
    NotApplicable,
    check,
    edit,
    show,
    stated,
)
lazy from archlint.analysis.limits.comparison import Breach
lazy from archlint.analysis.limits.stated_limits import Bound
lazy from archlint.checks.limits.limit_findings import bare_value, figure_of, finding_of, source_of

NAMES = frozenset({"etcd"})

FEWEST, MOST = 3, 7
"""The fewest members that tolerate a failure, and the most that the project recommends."""

QUOTA_KEY = "quota-backend-bytes"
LARGEST_QUOTA = 8 * 2**30
"""Bytes; etcd warns at its start where the quota is set above it."""


def is_etcd(component: Component) -> bool:
    return runs_on_one_of(component, NAMES)


@check(
    "LIM110",
    "etcd-members",
    severity=WARNING,
    core=("too-few",),
    rules={
        "too-few": "a cluster that can't survive the loss of one member",
        "too-many": "a cluster with an even number of members, or more than seven",
    },
    applies=is_etcd,
    subsumes=("LAW151", "LIM004"),
    mentions=("etcd",),
    harm=3,
    when=2,
)
def etcd_members(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """An etcd cluster has too few, too many or an even number of members.

    What it finds: a cluster with one or two voting members, an even number, or more than seven. The count comes from
    `replication.voters`, the voting `replication.members`, or otherwise `nodes`. Learners don't vote.

    Nine members are reported as info, because they tolerate more failures and only slow down writes. LAW151 and LIM004
    are not reported for the same members.

    Why it matters: with one or two members, a single machine failure blocks all writes. Four members tolerate no more
    failures than three, and add another machine that can fail. With more than seven, each write waits for at least five
    members.

    At 3 AM: a network partition splits an even-sized cluster in half, so neither side has a quorum. Everything that
    keeps its state in etcd is read-only. Restore the link or restart a member. Using `--force-new-cluster` on a lagging
    member loses writes.

    How to fix: run three members, or five to tolerate two failures, each in its own failure domain. If you have an even
    number and no spare failure domain, remove one member.

    When it is wrong: a member is currently being replaced, or this is a test cluster.

    Sources: etcd authors, "Frequently asked questions" (why an odd number of members; what is the maximum cluster
    size), etcd 3.7 documentation, 2026, https://etcd.io/docs/v3.7/faq/.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          config: {technology: etcd@3.5, nodes: 4, size: 90MiB}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          config: {technology: etcd@3.5, nodes: 3, size: 90MiB}
    """
    voters = next(iter(analyses.measures.of(store, "voters")), None)
    if voters is None:
        raise NotApplicable
    if isinstance(voters, Unknown):
        raise voters
    members = int(voters.value)
    recommended, reason, exposure = _recommended_members(members)
    if recommended == members:
        return
    field = str(voters.field)
    advice = _recommended_member_limit(store, analyses) if members > MOST else None
    # Nine members, the next odd count above the recommended maximum, is only a trade-off.
    severity = INFO if members == MOST + 2 else WARNING
    count = edit(field, recommended)
    if stated(store.spec, field) != members:
        count = manual_step(show(recommended), changes="nodes: higher" if recommended > members else "nodes: lower")
    yield Finding(
        at=store,
        field=field,
        severity=severity,
        message=f"'{store.label}' has {_format_voters(members)}. {reason}",
        source=_citation_of(advice),
        summary=f"'{store.label}' has {_format_voters(members)} ({recommended} recommended)",
        exposure=exposure,
        evidence=(
            Evidence("members that vote", members),
            Evidence("majority", majority(members)),
            Evidence("losses survived", crashes_survived(members)),
            Evidence(f"losses survived by {recommended}", crashes_survived(recommended)),
            *(() if advice is None else (Evidence("source", str(advice.limit.source.url)),)),
        ),
        formula="majority = floor(n / 2) + 1; tolerated failures = n - majority",
        clears=() if field == "replication.members" else (Clear(field, recommended, str(recommended), severity),),
        remedy="Run " + count + " voting members, each in its own failure domain.",
        rule="too-many" if crashes_survived(members) else "too-few",
        explains=("etcd/members", "etcd/members_minimum"),
    )


def _format_voters(members: int) -> str:
    return show(members, "voting member" if members == 1 else "voting members")


def _recommended_member_limit(store: Datastore, analyses: Analyses) -> Bound | None:
    """Return the catalogue's limit on the number of members, or None."""
    bounds = analyses.measures.limits_on(store, "voters")
    return next((bound for bound in bounds if bound.limit.id == "members"), None)


def _citation_of(advice: Bound | None) -> Citation | None:
    return None if advice is None else source_of(advice)


def _recommended_members(members: int) -> tuple[int, str, float | None]:
    """Return a sound number of members, what is wrong with the given number, and the exposure."""
    survived = show(crashes_survived(members), "failures")
    if members < FEWEST:
        failure = "it fails" if members == 1 else "either fails"
        reason = f"If {failure}, all writes stop. It takes {FEWEST} members to tolerate a failure"
        return FEWEST, reason, FEWEST / max(members, 1)
    if members > MOST:
        wait_reason = f"Every write waits for {show(majority(members))} of them. The recommended maximum is {MOST}"
        return MOST, wait_reason, members / MOST
    if members % 2 == 0:
        fewer = members - 1
        reason = f"It tolerates only {survived}, the same as with {show(fewer)} members"
        return fewer, f"{reason}, and an even network split leaves neither side with a quorum", None
    return members, "", None


@check(
    "LIM111",
    "etcd-database-size",
    severity=ERROR,
    applies=is_etcd,
    subsumes=("LIM002", "LIM004"),
    mentions=("etcd",),
    harm=4,
    when=4,
)
def etcd_database_size(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """An etcd database exceeds its quota, or is too large to recover quickly.

    What it finds: a `size` above the storage quota, at which point etcd rejects writes. The quota is 2 GiB unless you
    override it with `settings: {quota-backend-bytes: ...}` or `limits`.

    - Error: the size exceeds a quota set in the manifest.
    - Warning: the size exceeds the default quota.
    - Warning: the size or quota is above etcd's recommended maximum of 8 GiB.

    LIM002 and LIM004 are not reported for the same size. LIM003 and LIM005 report a database that is approaching its
    quota.

    Why it matters: as soon as one member exceeds its quota, it raises an alarm and the whole cluster accepts only reads
    and deletes. Anything that depends on it, such as a Kubernetes control plane, can no longer make changes. A database
    of many gigabytes also slows down snapshots and startup, so members fall behind.

    At 3 AM: you see "mvcc: database space exceeded". To restore writes, compact the history, defragment the members one
    at a time, and disarm the alarm (`etcdctl alarm disarm`). Deleting keys alone doesn't free any space.

    How to fix: set `auto-compaction-retention` and defragment regularly. Move large or frequently updated data, such as
    events, to a separate cluster. Raise the quota to at most 8 GiB, and provision the same amount of memory.

    When it is wrong: the declared size comes from a database file that has never been defragmented.

    Sources: etcd authors, "System limits" and "Maintenance" (space quota), etcd 3.7 documentation, 2026,
    https://etcd.io/docs/v3.7/dev-guide/limit/, https://etcd.io/docs/v3.7/op-guide/maintenance/.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          config: {technology: etcd@3.5, nodes: 3, size: 3GiB}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          config: {technology: etcd@3.5, nodes: 3, size: 3GiB, settings: {quota-backend-bytes: 6GiB}}
    """
    comparison = analyses.measures.compare(store)
    if comparison is None:
        raise NotApplicable
    breaches = [breach for breach in comparison.breaches if breach.bound.limit.measure == "database_size"]
    for breach in breaches:
        if breach.level != "near":
            yield _database_size_finding(breach, analyses)
    if not any(breach.level == "beyond" for breach in breaches):
        yield from _large_quota_findings(store, analyses)
    if store.spec.size is None:
        raise Unknown("size")


def _database_size_finding(breach: Breach, analyses: Analyses) -> Finding:
    """Return the finding of LIM002 or LIM004 for this breach, with a remedy that is specific to etcd."""
    rejects_writes = breach.level == "quota"
    finding = finding_of(breach, analyses.today)
    size = figure_of(breach, breach.measured.value)
    limit = bare_value(breach, breach.bound.amount)
    return replace(
        finding,
        summary=f"'{breach.subject.component.label}' holds {size} (etcd limit {limit})",
        key="",
        clears=finding.clears if rejects_writes else (),  # a smaller database leaves the large quota
        explains=("etcd/database_size", "etcd/database_size_maximum"),
        remedy="Compact the history, then defragment one member at a time, because defragmenting blocks the member. "
        + (
            "As a temporary fix, "
            + set_settings(breach.subject.component, {QUOTA_KEY: "8GiB"})
            + ". Finally, run `etcdctl alarm disarm` to allow writes again."
            if rejects_writes
            else "Move large or frequently changed data to another datastore, and update `size`."
        ),
    )


def _large_quota_findings(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """Yield a warning if the configured quota is above the 8 GiB that etcd recommends."""
    setting = analyses.measures.setting(store, QUOTA_KEY)
    quota = None if setting is None else size(setting.value)
    if setting is None or quota is None or not exceeds(quota, LARGEST_QUOTA):
        return
    yield Finding(
        at=store,
        field=setting.field,
        severity=WARNING,
        message=(
            f"'{store.label}' can grow to {show(quota, 'B')}, but etcd recommends at most {show(LARGEST_QUOTA, 'B')} "
            "and logs a warning at startup"
        ),
        summary=f"'{store.label}' can grow to {show(quota, 'B')} (etcd max {show(LARGEST_QUOTA, 'B')})",
        exposure=quota / LARGEST_QUOTA,
        evidence=(Evidence("quota", quota, "B"), Evidence("largest quota recommended", LARGEST_QUOTA, "B")),
        formula="quota / recommended maximum",
        clears=(Clear(setting.field, LARGEST_QUOTA, "8GiB", WARNING),),
        remedy="Move the excess data to a second cluster, and " + set_settings(store, {QUOTA_KEY: "8GiB"}) + ".",
        key="quota",
    )
