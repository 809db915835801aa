"""The steps that replace lost data. They come last, because they can lose writes."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.operations.backups import backup_of, configured_backup
from archlint.analysis.operations.derived_data import has_a_source
from archlint.analysis.operations.platforms import offers
from archlint.analysis.replication.recovery import restore_time
from archlint.common.phrases import listed_names
from archlint.plugin import show
from archlint.queries.commands import Commands
from archlint.queries.recovery.step import NO_COST, NOT_NEEDED, ON_CALL, RecoveryStep, with_command
from archlint.system.elements import NONE, Broker, Cache, Component, Datastore, stated

_BACK_TO_OLD_COPY = "switch back to the old copy (don't delete it)"


def data_steps(component: Component, commands: Commands, owner: str) -> Iterator[RecoveryStep]:
    """Yield the steps to rebuild a store from its source, and to restore its backup."""
    if has_a_source(component):
        do = "if data is corrupted or lost and its source is healthy, rebuild it from the source as a new copy"
        yield RecoveryStep(do, command="", cost="the rebuild adds load to the source", undo=_BACK_TO_OLD_COPY, by=owner)
    yield from _restore_step(component, commands, owner)


def must_keep_data(component: Component) -> bool:
    """Return whether the component holds data that doesn't refill by itself."""
    if isinstance(component, Cache):
        return bool(component.spec.holds_jobs or component.spec.strategy == "write-back")
    return isinstance(component, Datastore | Broker) or bool(stated(component.spec, "stateful"))


def relocation_step(component: Component, place: str, owner: str, *, has_nodes_left: bool) -> RecoveryStep:
    """Return the step to run a component outside the lost zones or hosts that `place` names."""
    if not must_keep_data(component):
        cost = "it starts empty" if isinstance(component, Cache) else NO_COST
        return RecoveryStep(f"start it outside {place}", command="", cost=cost, undo=NOT_NEEDED, by=ON_CALL)
    fence = "keep its nodes there stopped" if offers(component, "shell") else "stop all writers"
    if has_nodes_left:
        action = "back up the remaining ones. Then follow its disaster recovery procedure to run on those alone"
        cost = "writes that weren't replicated to them are lost"
    else:
        action, cost = _replacement(component)
    do = f"if {place} won't be back soon, {fence} and {action}. Don't delete the old data"
    return RecoveryStep(do, command="", cost=cost, undo=_BACK_TO_OLD_COPY, by=owner, _loses_data=True)


def _replacement(component: Component) -> tuple[str, str]:
    """Return how to replace a component whose nodes are all unreachable, and what that costs."""
    if has_a_source(component):
        return "rebuild it elsewhere from its source", "the rebuild adds load to the source"
    backup = _backup(component)
    if backup is None and isinstance(component, Datastore):
        return "restore a backup elsewhere, if one exists", "you lose all writes since the backup"
    if backup in (None, NONE):
        return "start a replacement elsewhere", "it starts without its data"
    return "restore the backup elsewhere", _with_restore_time(component, "you lose all writes since the backup")


def _backup(component: Component) -> object:
    return backup_of(component) if isinstance(component, Datastore) else stated(component.spec, "backup")


def _with_restore_time(component: Component, cost: str) -> str:
    seconds = restore_time(component)
    return cost if seconds is None else f"it takes {show(seconds, 's')}, and {cost}"


def _restore_step(component: Component, commands: Commands, owner: str) -> Iterator[RecoveryStep]:
    """Yield the step to restore a backup, with a command only if it can restore to a point in time."""
    if _backup(component) in (None, NONE):
        return
    point_in_time = stated(component.spec, "backup.point_in_time")
    cost = _writes_lost_by_restore(component)
    do = "if data is corrupted or lost, stop all writers and restore the backup to a new copy"
    step = RecoveryStep(do, command="", cost=_with_restore_time(component, cost), undo=_BACK_TO_OLD_COPY, by=owner)
    is_configured = isinstance(component, Datastore) and configured_backup(component) not in (None, NONE)
    command = None
    # An unset `point_in_time` is enough if the store's settings configure backups.
    has_point_in_time = is_configured if point_in_time is None else point_in_time != NONE
    if has_point_in_time:
        command = commands.fitting("restore")
        step = with_command(commands, step, "restore")
    elif point_in_time is None and commands.knows("restore"):
        step = replace(step, needs="`backup.point_in_time`")
    work = _work_after_restore(component, commands.not_restored(command))
    yield replace(step, afterwards=step.afterwards or work, _loses_data=True)


def _writes_lost_by_restore(component: Component) -> str:
    """Return which writes a restore loses, with the time between restore points if it is declared."""
    intervals = stated(component.spec, "backup.point_in_time"), stated(component.spec, "backup.every")
    for seconds in intervals:
        if isinstance(seconds, float | int):
            return f"you lose all writes since the damage, and up to {show(seconds, 's')} before it"
    return "you lose all writes since the backup"


def _work_after_restore(store: Component, lost: list[str]) -> str:
    """Return what the new copy needs before it can replace the old one."""
    work = "check that the new copy has the same replicas, settings and access rules as the old one"
    if lost:
        work = f"recreate what the restore doesn't include: {', '.join(lost)}. Then compare all other settings"
    replicas = [edge.source.label for edge in store.incoming if edge.kind == "replica_of"]
    work += ". Point clients and deployment files at the new copy"
    return f"{work}. Rebuild {listed_names(replicas)} from the new copy" if replicas else work
