"""Event sourcing and checkpoints: state that is computed from a log."""

from __future__ import annotations

from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.limits.partitioned_logs import is_compacted
from archlint.analysis.limits.retention import retention_of
from archlint.analysis.operations.backups import backup_of, is_saved_otherwise
from archlint.checks.findings.assumed_harm import assume_data_matters
from archlint.checks.findings.counts import edit_count
from archlint.checks.patterns.parts import find_component
from archlint.fix import manual_step
from archlint.plugin import (
    WARNING,
    Cache,
    Clear,
    Component,
    Datastore,
    Element,
    Evidence,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Remedy,
    System,
    Topic,
    Unknown,
    check,
    either,
    given,
    quoted_edit,
    show,
    stated,
)
from archlint.system.elements import key_route, patterns_of
from archlint.system.sections import Projection, Snapshot
lazy from archlint.analysis.primitives.messages import forgets_consumed_messages
lazy from archlint.system.sections import SnapshotSpec


@check(
    "PAT040",
    "events-without-schema-versions",
    severity=WARNING,
    subsumes=("LAW113",),
    mentions=("replay", "projections"),
    harm=4,
    when=3,
    causes=("broker.schemas",),
)
def events_without_schema_versions(topic: Topic, analyses: Analyses) -> Iterator[Finding]:
    """A replay can fail on old events, because they have no schema version.

    What it finds: a topic that is replayed from the beginning (by a consumer with `replay: true`, or a rebuildable
    projection) and whose messages are declared as unversioned. That means `schema: none`, or `versioned: false` without
    a schema registry. `compatibility: none` also counts as unversioned, unless `versioned` is true.

    Why it matters: events outlive the code that wrote them. After a schema change, the next rebuild fails on the first
    old event, and you typically rebuild only when something is already broken.

    At 3 AM: you rebuild a broken view, and the rebuild fails halfway. Keep the old view. Deploy a consumer version that
    can read the old events, and run it up to the schema change.

    How to fix: include the schema version in each event (`schema: {versioned: true}`), and convert old events on read.

    When it is wrong: the schema never changed.

    Sources: G. Young, "Versioning in an Event Sourced System", 2017; M. Fowler, "Event Sourcing", 2005,
    https://martinfowler.com/eaaDev/EventSourcing.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {totals: {consumes: [{from: events/orders, replay: true}]}}
        brokers: {events: {topics: {orders: {schema: none}}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {totals: {consumes: [{from: events/orders, replay: true}]}}
        brokers: {events: {topics: {orders: {schema: {versioned: true}}}}}
    """
    schema = topic.spec.message_schema
    registry_checks_changes = stated(schema, "registry") and stated(schema, "compatibility") != "none"
    versioned = stated(schema, "versioned")
    allows_breaking_changes = versioned is None and stated(schema, "compatibility") == "none"
    unversioned = schema == "none" or allows_breaking_changes or (versioned is False and not registry_checks_changes)
    readers: list[Element] = [consume for consume in topic.consumers if consume.spec.replay]
    readers += [projection for projection in Projection.all_in(topic.system) if _is_rebuilt(projection, topic)]
    if not readers:
        raise NotApplicable
    if schema is None:
        raise Unknown("schema")
    if unversioned:
        name = readers[0].component.label if readers[0].component is not None else readers[0].name
        yield Finding(
            at=topic,
            field="schema",
            message=(
                f"'{name}' replays '{topic.label}' from the beginning, but the events have no schema version, so a "
                "rebuild fails at the first event with an older schema"
            ),
            summary=f"unversioned events can break '{topic.label}' replays",
            remedy=(
                "Add a schema version to each event ("
                + quoted_edit("schema: {versioned: true}")
                + "), and convert old events on read."
            ),
            related=(Related(readers[0], "replays these events"),),
        )


def _is_rebuilt(projection: Projection, topic: Topic) -> bool:
    """Return whether the projection has the topic as its source, and is declared or implied to be rebuildable."""
    spec = projection.spec
    if spec.source != topic.name:
        return False
    if spec.rebuildable is not None:
        return bool(spec.rebuildable)
    return bool(spec.rebuild_time) or "event-sourcing" in patterns_of(topic.system)


def _has_snapshots(system: System) -> bool:
    return bool(system.manifest.snapshots)


@check("PAT041", "no-snapshots", severity=WARNING, applies=_has_snapshots, mentions=("snapshots",), harm=2, when=2)
def no_snapshots(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A restart replays all events, which takes longer than the RTO.

    What it finds: a snapshot with `every: none` and no `every_events`, where a full replay (`events` / `replay_rate`)
    exceeds the component's recovery time objective (`rto`). If `events` is not set, the check uses a datastore's
    `records`, or the number of messages a topic receives within its retention. For a projection, it uses the source.

    Services have no `rto`, so set `of` to the datastore or topic that holds the service's state. If a replica takes
    over in time (`failover.time`), only `rto.corruption` is checked.

    Why it matters: the history grows, so each restart takes longer.

    At 3 AM: the service has restarted and isn't responding, because it is replaying events. Don't restart it again, or
    the replay will start over.

    How to fix: take regular snapshots, and replay only the events since the latest one.

    When it is wrong: another instance serves traffic during the replay.

    Sources: Microsoft, "Event Sourcing pattern", Azure Architecture Center,
    https://learn.microsoft.com/en-us/azure/architecture/patterns/event-sourcing.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores: {accounts: {rto: 10m}}
        snapshots: {accounts-state: {of: accounts, every: none, events: 90M, replay_rate: 20k/s}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores: {accounts: {rto: 10m}}
        snapshots: {accounts-state: {of: accounts, every: none, events: 9M, replay_rate: 20k/s}}
    """
    missing = []
    for snapshot in Snapshot.all_in(system):
        spec = snapshot.spec
        component = find_component(system, snapshot.spec.of)
        rto = None if component is None else _rto_for_replay(component)
        may_take_snapshots = spec.every != "none" or spec.every_events
        if may_take_snapshots or not spec.replay_rate or rto is None or component is None:
            continue
        events = spec.events or _least_event_count(component, analyses)
        if not events and spec.events is None:
            missing.append(key_route("snapshots", snapshot.name, "events"))
        time = events / spec.replay_rate
        if time > rto:
            yield Finding(
                at=snapshot,
                field="every",
                message=(
                    f"'{component.label}' has no snapshots, so a restart replays {show(events, 'events')}. That takes "
                    f"{show(time, 's')}, but its recovery time objective (`rto`) is {show(rto, 's')}"
                ),
                summary=f"'{component.label}' has no snapshots, so replay takes {show(time, 's')}",
                exposure=time / rto if rto else None,
                evidence=(
                    Evidence("events", events),
                    Evidence("replay rate", spec.replay_rate, "/s"),
                    Evidence("rto", rto, "s"),
                ),
                formula="events / replay rate <= rto",
                remedy="Take snapshots often enough that the remaining events replay within the RTO (set `every`).",
                related=(Related(component, "sets the RTO", "rto"),),
            )
    if missing:
        raise Unknown(*missing)


def _least_event_count(component: Component, analyses: Analyses) -> float:
    """Return a lower bound for the events to replay: those within a topic's retention, or one per record of a store."""
    if not isinstance(component, Topic):
        return max(
            float(stated(component.spec, "records") or 0),
            sum(_least_event_count(log, analyses) for log in _source_topics(component)),
        )
    retention = retention_of(component, analyses.measures)
    if retention is None or not isinstance(retention.value, int | float) or is_compacted(component, analyses.measures):
        return 0.0
    return analyses.load.mean_of_topic_at_least(component) * retention.value


def _source_topics(component: Component) -> list[Topic]:
    """Return the topics from which projections build the state of the component."""
    names = dict.fromkeys(
        projection.source
        for projection in component.system.manifest.projections.values()
        if projection.to == component.name
    )
    return [component.system.topics[name] for name in names if name in component.system.topics]


def _rto_for_replay(component: Component) -> float | None:
    """Return the shortest RTO, in seconds, for a failure that needs a replay, or None. A topic has its broker's."""
    spec = component.host.spec
    rto: Any = stated(spec, "rto")
    is_single_rto = isinstance(rto, int | float)
    rtos = [rto] if is_single_rto else [getattr(rto, scope, None) for scope in ("instance", "host", "rack", "zone")]
    failover_time = None if isinstance(component, Topic) else stated(spec, "failover.time")
    # A standby that takes over within the RTO needs no replay, unless the state is corrupt.
    if isinstance(failover_time, float):
        rtos = [time for time in rtos if time is not None and time < failover_time]
    rtos.append(getattr(rto, "corruption", None))
    return min((float(time) for time in rtos if time is not None), default=None)


@check(
    "PAT120",
    "checkpoint-interval-over-rto",
    severity=WARNING,
    applies=_has_snapshots,
    mentions=("snapshots",),
    harm=2,
    when=2,
)
def checkpoint_interval_over_rto(system: System, analyses: Analyses) -> Iterator[Finding]:
    """The replay from the last checkpoint takes longer than the RTO.

    What it finds: a snapshot whose worst-case recovery time (`restore_time` + `every_events` / `replay_rate`) exceeds
    the component's recovery time objective (`rto`). The worst case is a restart just before the next checkpoint.

    The event count can also be derived from `every` and the mean message or write rate, or the peak rate if no mean is
    set. A topic uses its broker's `rto`. If a replica takes over in time (`failover.time`), only `rto.corruption` is
    checked.

    Why it matters: a recovery test run just after a checkpoint passes, but a real restart can take many times longer.

    At 3 AM: the service is still replaying events. To estimate how long it will take, divide the number of events since
    the checkpoint by the replay rate.

    How to fix: write a checkpoint at least every (`rto` - `restore_time`) x `replay_rate` events.

    When it is wrong: another instance serves traffic during the replay.

    Sources: J. W. Young, "A First Order Approximation to the Optimum Checkpoint Interval", Communications of the ACM
    17(9), 1974.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores: {accounts: {rto: 60s}}
        snapshots: {accounts-state: {of: accounts, every_events: 3M, replay_rate: 20k/s, restore_time: 10s}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores: {accounts: {rto: 60s}}
        snapshots: {accounts-state: {of: accounts, every_events: 1M, replay_rate: 20k/s, restore_time: 10s}}
    """
    for snapshot in Snapshot.all_in(system):
        spec = snapshot.spec
        component = find_component(system, snapshot.spec.of)
        if component is None:
            continue
        rto = _rto_for_replay(component)
        events, rate_note = _events_between_checkpoints(spec, component, analyses)
        if rto is None:
            continue
        if not events or not spec.replay_rate:
            # The replay time is unknown, but loading the checkpoint may be too slow by itself.
            if spec.every != "none" and (spec.restore_time or 0) > rto:
                yield _slow_checkpoint_load_finding(snapshot, component, rto)
            continue
        load_time = float(spec.restore_time or 0)
        time = load_time + events / spec.replay_rate
        if time <= rto:
            continue

        max_events = int((rto - load_time) * spec.replay_rate)
        loading = f"{show(load_time, 's')} to load, " if load_time else ""
        is_triggered_by_time = events != spec.every_events
        clears: tuple[Clear, ...] = ()
        remedy: Remedy = "Speed up checkpoint loading."
        if max_events > 0:
            interval = edit_count("every_events", max_events, "events")
            remedy = "Write a checkpoint every " + interval + " (`every_events`)."
            if not is_triggered_by_time:
                clears = (Clear("every_events", max_events, str(max_events), WARNING, snapshot),)
        yield Finding(
            at=snapshot,
            field="every" if is_triggered_by_time else "every_events",
            message=(
                f"If '{component.label}' restarts just before a checkpoint, recovery takes {show(time, 's')} "
                f"({loading}{show(events, 'events')} to replay{rate_note}), but its recovery time objective (`rto`) is "
                f"{show(rto, 's')}"
            ),
            summary=f"'{component.label}' can take {show(time, 's')} to restart, over its RTO",
            exposure=time / rto if rto else None,
            evidence=(
                Evidence("load", load_time, "s"),
                Evidence("events", events),
                Evidence("replay rate", spec.replay_rate, "/s"),
                Evidence("rto", rto, "s"),
            ),
            formula="restore time + events / replay rate <= rto",
            clears=clears,
            remedy=remedy,
            related=(Related(component, "sets the RTO", "rto"),),
        )


def _slow_checkpoint_load_finding(snapshot: Snapshot, component: Component, rto: float) -> Finding:
    time = given(snapshot.spec.restore_time)
    return Finding(
        at=snapshot,
        field="restore_time",
        message=(
            f"After a restart, '{component.label}' takes {show(time, 's')} to load its checkpoint before replay even "
            f"starts, but its recovery time objective (`rto`) is {show(rto, 's')}"
        ),
        summary=f"'{component.label}' checkpoint takes {show(time, 's')} to load",
        exposure=time / rto if rto else None,
        evidence=(Evidence("load", time, "s"), Evidence("rto", rto, "s")),
        remedy="Speed up checkpoint loading, or keep a standby with the state already loaded (`failover`).",
        related=(Related(component, "sets the RTO", "rto"),),
    )


def _events_between_checkpoints(spec: SnapshotSpec, component: Component, analyses: Analyses) -> tuple[float, str]:
    """Return the number of events between two checkpoints, by count or by time, whichever comes first.

    The second value is a phrase for the message if the number is an upper bound, from the peak rate.
    """
    load = analyses.load
    candidates = [(float(spec.every_events), "")] if spec.every_events else []
    if isinstance(spec.every, int | float):
        mean = load.mean_of_topic(component) if isinstance(component, Topic) else load.mean_part(component, "writes")
        peak = load.of_topic(component) if isinstance(component, Topic) else load.writes(component)
        if isinstance(mean, Known) and mean.value:
            candidates.append((mean.value * spec.every, ""))
        elif isinstance(peak, Known) and peak.value:
            candidates.append((peak.value * spec.every, " at the peak rate"))
        elif rate := sum(load.mean_of_topic_at_least(log) for log in _source_topics(component)):
            candidates.append((rate * spec.every, ""))
    return min(candidates, default=(0.0, ""))


def _has_projections(system: System) -> bool:
    return bool(system.manifest.projections)


@check(
    "PAT042",
    "projection-not-rebuildable",
    severity=WARNING,
    core=True,
    applies=_has_projections,
    mentions=("projections",),
    harm=4,
    when=2,
)
def projection_not_rebuildable(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A read model that cannot be rebuilt has no backup either.

    What it finds: a projection with `rebuildable: false` whose target has no backup (`backup: none`, or disabled in its
    settings). A cache that sets neither `backup` nor `backed_by` is reported too. A replica's backup or a bucket's
    `versioning` counts as a backup.

    Why it matters: read models often go unprotected because they are derived data. If you can't rebuild one, losing it
    is permanent.

    At 3 AM: the read model is corrupted, and you can neither restore nor rebuild it. Stop all writes to it.

    How to fix: retain the source events and set up a working rebuild job (`rebuildable: true`). Or back up the read
    model.

    When it is wrong: the data is disposable. Set `tier: best-effort` on the target.

    Sources: Microsoft, "CQRS pattern", Azure Architecture Center,
    https://learn.microsoft.com/en-us/azure/architecture/patterns/cqrs.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores: {orders: {}, history: {backup: none}}
        projections: {order-history: {from: orders, to: history, rebuildable: false}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores: {orders: {}, history: {backup: {every: 1d}}}
        projections: {order-history: {from: orders, to: history, rebuildable: false}}
    """
    for projection in Projection.all_in(system):
        target = find_component(system, projection.spec.to)
        if projection.spec.rebuildable is not False or target is None:
            continue
        if stated(target.spec, "tier") != "best-effort" and _has_no_backup(target):
            reason = "is only a cache" if isinstance(target, Cache) else "has no backup"
            source = f"'{projection.spec.source}'" if projection.spec.source else "its source"
            yield Finding(
                at=projection,
                field="rebuildable",
                message=f"'{target.label}' {reason} and can't be rebuilt from {source}, so any data loss is permanent",
                summary=f"'{target.label}' can't be rebuilt or restored",
                also_assumes=assume_data_matters(target),
                remedy=_recovery_remedy(system.topics.get(str(projection.spec.source))),
                related=(Related(target, reason, "" if isinstance(target, Cache) else "backup"),),
            )


def _recovery_remedy(source: Topic | None) -> Remedy:
    """Return the ways to recover a read model. A source that forgets its messages allows no rebuild."""
    backup = "Back up the data that can't be rebuilt (`backup`)"
    if source is None or not forgets_consumed_messages(source):
        return either(
            "Make the projection rebuildable, and test a rebuild (" + quoted_edit("rebuildable: true") + ")", backup
        )
    new_source = f"Replace '{source.short_label}' with a log that keeps all events, and test a rebuild from it"
    return either(backup, manual_step(f"{new_source} (`rebuildable: true`)"))


def _has_no_backup(target: Component) -> bool:
    """Return whether the component is known to have no backup. A cache with no backing store has none by default."""
    if isinstance(target, Datastore):
        return backup_of(target) == "none" and not is_saved_otherwise(target)
    backup = stated(target.spec, "backup")
    return backup == "none" or (backup is None and isinstance(target, Cache) and target.backed_by is None)
