"""Finds the backup jobs that a change deletes or turns off, or whose coverage it edits."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from archlint.checks.changes import guarded
from archlint.checks.changes.value_pairs import changed_values
from archlint.checks.changes.weakenings import provides_safeguard
from archlint.production.changes import Change, Revisions, base_backup_jobs
from archlint.production.dumps import ANY_ENGINE, BackupJob, backup_jobs, is_datastore, store_name, text_of
from archlint.production.identity import Address
from archlint.production.naming import name_address, name_list
from archlint.production.objects import Object
from archlint.production.parts import Origin, Part
from archlint.production.resources import Resource


class LostBackup(NamedTuple):
    """An edit of the job at `address` that ends backups or, without `is_certain`, may. `event` describes it."""

    address: Address
    at: Origin
    event: str
    is_certain: bool
    is_removed: bool = False
    quoted: tuple[str, ...] = ()


def lost_backups(revisions: Revisions) -> Iterator[LostBackup]:
    """Yield an edit for each backup job that ran before the change, unless it or its successor does the same work."""
    old_jobs = {id(job.thing): job for job in base_backup_jobs(revisions) if job.stopped_by is None}
    new_jobs = {id(job.thing): job for job in backup_jobs(revisions.after)}
    changes: list[Change[Object | Resource]] = [Change(old, new) for old, new in revisions.kept_objects]
    changes += (change for change in revisions.objects if change.before is None or change.after is None)
    changes += revisions.resources
    pairs = [(old_jobs.get(id(change.before)), new_jobs.get(id(change.after)), change) for change in changes]
    successors = [new for old, new, _ in pairs if new and new.stopped_by is None and (not old or _edit_of(old, new))]
    for old, new, change in pairs:
        if old is None or (loss := _loss_of(old, new, change, revisions)) is None:
            continue
        others = [job for job in successors if job is not new and _may_share_engine(job, old)]
        if _is_retired(old, revisions) or any(_does_same_work(job, old) for job in others):
            continue
        is_doubtful = bool(others) or _may_be_retired(old, revisions) or _enables_other_backup(revisions)
        yield loss._replace(is_certain=loss.is_certain and not is_doubtful)


def _loss_of(
    old: BackupJob, new: BackupJob | None, change: Change[Object | Resource], revisions: Revisions
) -> LostBackup | None:
    """Return how the change stops or edits a job, or None. `new` is None if it is gone or no longer a backup job."""
    name = name_address(change.address)
    is_certain = bool(old.engines) and (isinstance(old.thing, Object) or old.thing.is_certain)
    if change.after is None:
        if guarded.may_remain(old.thing, revisions):
            return None
        kept = sorted(old.stores & _remaining_names(old, revisions))
        event = f"removes {name} but keeps {name_list(kept)}" if kept else f"removes {name}"
        return LostBackup(change.address, old.thing.origin, event, is_certain, is_removed=True)
    if new is not None and new.stopped_by is not None:
        key = str(new.stopped_by.name)
        # Suspending is for schedules, so it confirms what a name suggests.
        is_certain = is_certain or key == "suspend"
        return LostBackup(
            change.address, new.stopped_by.origin, f"turns off {name} with `{key}`", is_certain, quoted=(key,)
        )
    if new is None and old.sidecar and _loses_container(old.thing, change.after, revisions):
        container = old.sidecar["name"].text() or ""
        event = f"removes the backup container '{container}' from {name}"
        return LostBackup(change.address, change.after.origin, event, is_certain, quoted=(container,))
    at = _edit_of(old, new) if new else _first_edit(old.thing, change.after)
    return LostBackup(change.address, at, f"edits what {name} backs up", is_certain=False) if at else None


def _edit_of(old: BackupJob, new: BackupJob) -> Origin | None:
    """Return the place of the first edit that may change what a job backs up, or None."""
    for key, value in new.settings.items():
        if key not in old.settings or text_of(old.settings[key]) != text_of(value):
            return value.origin
    loses_something = old.settings.keys() - new.settings.keys() or old.engines - new.engines
    return new.thing.origin if loses_something else None


def _first_edit(old: Object | Resource, new: Object | Resource) -> Origin:
    edits = (edit for edit in changed_values(_body(old), _body(new)) if not edit.after.is_mapping)
    return next((edit.after.origin for edit in edits if edit.keys[-1] in ("command", "args")), new.origin)


def _loses_container(old: Object | Resource, new: Object | Resource, revisions: Revisions) -> bool:
    counts = []
    for thing, production in ((old, revisions.before), (new, revisions.after)):
        workload = production.workload_at(thing.address)
        if workload is None or not workload.shows_all_containers:
            return False
        counts.append(len([*workload.containers, *workload.pod["initContainers"].each()]))
    return counts[1] < counts[0]


def _may_share_engine(job: BackupJob, other: BackupJob) -> bool:
    is_unknown = any(not engines or ANY_ENGINE in engines for engines in (job.engines, other.engines))
    return is_unknown or not job.engines.isdisjoint(other.engines)


def _does_same_work(new: BackupJob, old: BackupJob) -> bool:
    """Return whether a job certainly backs up the datastores that the old one did."""
    # An operator or a cloud backs up whole datastores, whereas a command may dump only a part.
    if new.engines == {ANY_ENGINE} and not new.settings and old.stores:
        return old.stores <= new.stores
    return new.engines == old.engines and new.stores == old.stores and _edit_of(old, new) is None


def _is_retired(job: BackupJob, revisions: Revisions) -> bool:
    """Return whether the change also deletes all that the job backs up."""
    deleted = _deleted_with(job, revisions)
    if job.stores:
        return job.stores <= set(map(store_name, deleted)) - _remaining_names(job, revisions)
    remaining = [change.after for change in revisions.changes if change.after]
    return _has_datastore(deleted, revisions) and not _has_datastore(remaining, revisions)


def _may_be_retired(job: BackupJob, revisions: Revisions) -> bool:
    """Return whether the change deletes a datastore that may be the job's."""
    is_kept = bool(job.stores) and job.stores <= _remaining_names(job, revisions)
    return not is_kept and _has_datastore(_deleted_with(job, revisions), revisions)


def _remaining_names(job: BackupJob, revisions: Revisions) -> set[str]:
    """Return the names of what the change keeps in the job's namespace, project or root module."""
    kept = (change.before for change in revisions.changes if change.before and change.after)
    return {store_name(thing) for thing in kept if thing.address.scope == job.thing.address.scope}


def _deleted_with(job: BackupJob, revisions: Revisions) -> list[Object | Resource]:
    # A job often runs the image of a datastore. But only as a sidecar is it part of one.
    return [thing for thing in revisions.deleted if thing is not job.thing or job.sidecar]


def _has_datastore(things: Sequence[Object | Resource], revisions: Revisions) -> bool:
    links = (production.links for production in (revisions.before, revisions.after) if production.links)
    servers = {mount.user for revision in links for mount in revision.mounts}
    return any(is_datastore(thing) or thing.address in servers for thing in things)


def _enables_other_backup(revisions: Revisions) -> bool:
    """Return whether the change gives an object or resource its first backup setting."""
    for change in revisions.changes:
        had_backups = change.before is not None and provides_safeguard(_body(change.before), "backups")
        if change.after is not None and not had_backups and provides_safeguard(_body(change.after), "backups"):
            return True
    return False


def _body(thing: Object | Resource) -> Part:
    return thing.spec if isinstance(thing, Object) else thing.body.part
