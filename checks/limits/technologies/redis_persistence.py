"""Redis and Valkey: what a crash loses, compared with the RPO."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.limits.crash_loss import (
    IN_MEMORY,
    SYNCED,
    CrashLoss,
    crash_loss,
    objective_for,
    scopes_without_copy,
)
from archlint.analysis.machines import is_managed
from archlint.analysis.settings.configuration import named_setting
from archlint.analysis.technology import mode_of
from archlint.checks.findings.assumed_defaults import default_trait_if
from archlint.checks.findings.assumed_harm import assume_data_matters, traits_for
from archlint.checks.fixes.settings import set_settings
from archlint.checks.limits.technologies.redis_memory import is_redis
from archlint.plugin import (
    ERROR,
    NONE,
    WARNING,
    Broker,
    Cache,
    Clear,
    Component,
    Datastore,
    Evidence,
    Finding,
    NotApplicable,
    Related,
    Remedy,
    Trait,
    Unknown,
    check,
    edit,
    implied_edit,
    show,
    stated,
)


@check(
    "LIM131",
    "redis-persistence-against-rpo",
    severity=ERROR,
    core=True,
    applies=is_redis,
    mentions=("redis", "valkey"),
    harm=5,
    when=2,
    traits=(Trait.LOSES_DATA,),
)
def redis_persistence_against_rpo(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A Redis crash loses more data than the RPO allows.

    What it finds: a datastore that writes to disk less often than its recovery point objective (`rpo`) requires, and is
    either unreplicated or has all its replicas in one zone. A crash loses:

    - with `appendonly`: nothing (`appendfsync always`), 1 s (everysec, the default) or 30 s (no);
    - with snapshots only: the time between them, 60 s to 1 h by default (`save`);
    - without persistence: all data. ElastiCache has no append-only file. Memorystore and Azure save nothing by default.

    This is an error if even the best-case loss exceeds the RPO, and a warning if only the worst case does. Nothing is
    reported if a `backup` meets the RPO. A datastore that sets `durability` instead of these settings is not checked.
    LAW013 checks replicas in multiple zones.

    If `rpo` is not set, a broker or a cache with `holds_jobs` gets a warning when it has no replication and no
    append-only file. A broker is exempt if all its topics have `delivery: at-most-once`, as with Pub/Sub, because it
    stores no jobs.

    With Sentinel, a datastore or job queue that turns off all persistence gets a warning. A primary that restarts
    before the failover comes back empty, and its replicas copy that. `restart: none` avoids this.

    Why it matters: when an in-memory datastore crashes, it loses everything since its last write to disk. By default,
    that can be an hour of data, and nothing reports the loss.

    At 3 AM: Redis is killed and restarts within seconds, but with hour-old data. Clients see old carts and reuse old
    counter values. Back up the data file before the next restart, and replay the lost writes from their source.

    How to fix: set `appendonly yes`. If you can't afford to lose any writes, set `appendfsync always`, or use a
    datastore that persists each write before acknowledging it. Replicas in other zones protect against a single node
    crash.

    When it is wrong: all the data can be rebuilt from another source. Declare the component as a cache, or set a longer
    `rpo`.

    Sources: Redis, "Redis persistence", 2026,
    https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/; Redis source, redis.conf (save,
    appendonly, appendfsync), 2024,
    https://github.com/redis/redis/blob/4f8cdc2a1ea53e42955af758aabffee67cb455dd/redis.conf.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          carts: {technology: redis@7, nodes: 1, rpo: 10s, settings: {appendonly: "no", save: "900 1"}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          carts: {technology: redis@7, nodes: 1, rpo: 10s, settings: {appendonly: "yes", appendfsync: everysec}}
    """
    rpo = stated(component.spec, "rpo")
    if finding := _emptied_replicas_finding(component, analyses):
        yield finding
        if rpo is None or not scopes_without_copy(component):  # otherwise, a lost zone may also break the RPO
            return
    if rpo is None and _holds_jobs(component):
        yield from _lost_jobs_findings(component, analyses)
        return
    if stated(component.spec, "replica_of") is not None or (rpo is None and isinstance(component, Cache)):
        raise NotApplicable

    # What is on disk only matters in failures that take down every replica, such as the loss of their zone.
    loss = crash_loss(component, analyses)
    scopes = scopes_without_copy(component)
    if isinstance(loss, Unknown):
        raise loss
    uses_default_persistence = not loss.said
    if uses_default_persistence and stated(component.spec, "durability") is not None:
        raise NotApplicable
    if rpo is None:
        raise Unknown("rpo")
    if isinstance(scopes, Unknown):
        raise scopes
    if not scopes:
        raise NotApplicable

    rpo_by_scope = {scope: time for scope in scopes if (time := objective_for(rpo, scope)) is not None}
    if not rpo_by_scope:
        raise Unknown(f"rpo.{scopes[0]}")
    scope = min(rpo_by_scope, key=lambda name: rpo_by_scope[name])
    backup_interval = stated(component.spec, "backup.every")
    worst_loss = min(loss.most, backup_interval) if isinstance(backup_interval, float) else loss.most
    if exceeds(worst_loss, rpo_by_scope[scope]):
        yield _crash_loss_finding(component, loss, rpo_by_scope[scope], scope, analyses)


def _emptied_replicas_finding(store: Component, analyses: Analyses) -> Finding | None:
    """Return a finding if Sentinel's primary can restart without any data, and keep its role."""
    if mode_of(store) != "sentinel" or is_managed(store) or stated(store.spec, "restart") == NONE:
        return None
    is_disposable = not isinstance(store, Datastore) and not _holds_jobs(store) and stated(store.spec, "rpo") is None
    loss = crash_loss(store, analyses)
    if is_disposable or stated(store.spec, "tier") == "best-effort" or isinstance(loss, Unknown) or not loss.is_total:
        return None
    scopes = scopes_without_copy(store)
    if not isinstance(scopes, Unknown) and "instance" in scopes:
        return None  # it has no replica to empty
    return Finding(
        at=store,
        field="settings.save",
        severity=WARNING,
        message=(
            f"'{store.label}' has no persistence. If its primary restarts before Sentinel fails over, it comes back "
            "empty and every replica deletes its data too"
        ),
        summary=f"a quick restart empties every '{store.label}' replica",
        remedy=_persistence_remedy(store, loss, SYNCED["everysec"]),
        key="quick restart",
    )


def _holds_jobs(component: Component) -> bool:
    if isinstance(component, Broker):
        return {topic.spec.delivery for topic in component.topics.values()} != {"at-most-once"}
    return bool(stated(component.spec, "holds_jobs"))


def _lost_jobs_findings(queue: Component, analyses: Analyses) -> Iterator[Finding]:
    """Yield a warning if a crash loses queued jobs, because there is no replica and no append-only file."""
    loss = crash_loss(queue, analyses)
    scopes = scopes_without_copy(queue)
    if isinstance(loss, Unknown):
        raise loss
    # `how` is the `appendfsync` policy, so it is only set if there is an append-only file.
    if loss.how or not loss.most or stated(queue.spec, "tier") == "best-effort":
        return
    if isinstance(scopes, Unknown):
        raise scopes
    if "instance" not in scopes:
        return

    has_no_volume = stated(queue.spec, "disk.persistent") is False and not loss.managed and loss.key != IN_MEMORY
    yield Finding(
        at=queue,
        field="nodes" if loss.key == IN_MEMORY else f"settings.{loss.key}",
        severity=WARNING,
        assumes="" if loss.said else f"the default `{loss.key}` setting",
        message=f"'{queue.label}' holds the only copy of a job queue. {_describe_lost_jobs(loss, has_no_volume)}",
        summary=f"'{queue.label}' loses queued jobs in a crash",
        remedy=_persistence_remedy(queue, loss, SYNCED["everysec"]),
        related=(Related(queue, "holds jobs", "holds_jobs"),) if isinstance(queue, Cache) else (),
        unstated="" if loss.said else f"settings.{loss.key}",
        also_assumes=assume_data_matters(queue),
        traits=traits_for(assume_data_matters(queue)) + default_trait_if(not loss.said),
        cause="jobs in memory",
        caused_by=Related(queue, "has no persistent volume", "disk.persistent") if has_no_volume else None,
        mistake=True,
        harm=4,
    )


def _describe_lost_jobs(loss: CrashLoss, has_no_volume: bool) -> str:
    """Return the sentence that says which jobs are lost, and why."""
    if loss.is_total:
        return f"A crash loses all queued jobs, because {_describe_persistence(loss)}"
    if has_no_volume:
        return "It has no persistent volume for its snapshots, so replacing its container loses all queued jobs"
    return f"A crash loses the jobs queued since the last snapshot, because {_describe_persistence(loss)}"


def _crash_loss_finding(
    component: Component, loss: CrashLoss, allowed: float, scope: str, analyses: Analyses
) -> Finding:
    """Return the finding that a crash loses more than the `allowed` seconds of writes."""
    is_declared = loss.said
    rests_on_default = not is_declared and loss.key != IN_MEMORY
    is_certain = exceeds(loss.least, allowed)
    lost = loss.least if is_certain else loss.most
    name = component.label
    rpo = show(allowed, "s")
    cause = _describe_persistence(loss)
    loss_bounds = (Evidence("lost at least", loss.least, "s"), Evidence("lost at most", loss.most, "s"))
    amount = "all its data" if loss.is_total else f"up to {show(loss.most, 's')} of writes"
    short_amount = "all data" if loss.is_total else f"{show(loss.most, 's')} of writes"
    failure = f"{'an' if scope == 'instance' else 'a'} {scope} fails"
    return Finding(
        at=component,
        field="replication.factor" if loss.key == IN_MEMORY else f"settings.{loss.key}",
        severity=ERROR if is_certain else WARNING,
        assumes=f"the default `{loss.key}` setting" if rests_on_default else "",
        traits=default_trait_if(rests_on_default),
        message=f"'{name}' has an RPO of {rpo} but loses {amount} if {failure}, because {cause}",
        summary=f"'{name}' can lose {short_amount} in a crash (RPO {rpo})",
        exposure=lost / allowed if allowed and not loss.is_total else None,
        evidence=(
            *(() if loss.is_total else loss_bounds),
            Evidence("RPO", allowed, "s"),
            Evidence("persistence", cause),
        ),
        formula="lost in a crash > RPO",
        clears=tuple(_persistence_clears(component, loss, allowed, analyses)),
        remedy=_persistence_remedy(component, loss, allowed),
        unstated="" if is_declared else f"settings.{loss.key}",
    )


def _persistence_remedy(component: Component, loss: CrashLoss, allowed: float) -> Remedy:
    if loss.key == IN_MEMORY or loss.managed:
        return _replica_remedy(component)
    current_fsync_policy = loss.how
    values = {"appendonly": "yes"}
    if allowed < SYNCED["everysec"]:
        values["appendfsync"] = "always"
    elif current_fsync_policy or named_setting(component, "appendfsync"):
        values["appendfsync"] = "everysec"
    advice = "Write an append-only file (AOF) to a persistent disk: " + set_settings(component, values)
    if stated(component.spec, "durability.acknowledged_after") == "memory":
        return advice + ", and remove `durability`, which no longer applies." + implied_edit("durability", "")
    return advice + "."


def _replica_remedy(component: Component) -> Remedy:
    """Return the advice for a managed service, whose provider decides what is written to disk."""
    nodes = 2 * (stated(component.spec, "shards") or 1)
    if (stated(component.spec, "nodes") or 0) >= nodes:
        return f"Run a replica of '{component.label}' in another zone, with automatic failover (`zones`)."
    return (
        "Add a replica in another zone, with automatic failover: set `nodes` to "
        + edit("nodes", nodes)
        + ", and list both `zones`."
    )


def _describe_persistence(loss: CrashLoss) -> str:
    """Return the clause that says which persistence setting causes the loss."""
    is_declared = loss.said
    fsync_policy = loss.how
    if loss.key == IN_MEMORY:
        return "the service keeps data in memory only"
    default_note = "" if is_declared else " by default"
    if loss.is_total and loss.managed:
        return f"persistence is off{default_note}"
    if loss.is_total:
        return "neither `appendonly` nor `save` writes anything to disk"
    if fsync_policy:
        return f"`appendfsync` is {fsync_policy}{default_note}"
    longest = f" to {show(loss.most, 's')}" if loss.most > loss.least else ""
    return f"{'' if is_declared else 'by default '}it saves a snapshot only every {show(loss.least, 's')}{longest}"


def _persistence_clears(component: Component, loss: CrashLoss, allowed: float, analyses: Analyses) -> Iterator[Clear]:
    """Yield the `appendfsync` or `appendonly` setting that would meet the RPO."""
    uses_defaults = not loss.said
    provider_decides = loss.managed or loss.key == IN_MEMORY
    if uses_defaults or provider_decides:
        return
    if loss.key == "appendfsync":
        sync_policy = "everysec" if allowed >= SYNCED["everysec"] else "always"
        yield Clear("settings.appendfsync", sync_policy, sync_policy, WARNING)
        return
    sync = analyses.measures.setting(component, "appendfsync")
    sync_interval = SYNCED.get("everysec" if sync is None else str(sync.value).lower())
    if sync_interval is not None and sync_interval <= allowed:
        yield Clear("settings.appendonly", "yes", "yes", WARNING)
