"""Reports changes whose safety depends on facts outside the files: the load, the data or a connection's other end."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import chain

from archlint.plugin import INFO, Trait, check, either
from archlint.production.changes import Revisions, base_backup_jobs
from archlint.production.edited_fields import EditedField
from archlint.production.findings import FileFinding
from archlint.production.naming import name_address, name_list
from archlint.production.objects import Object
lazy from archlint.checks.changes.cuts import Cut, cut_by_deletion, cut_values
lazy from archlint.checks.changes.lost_backups import LostBackup, lost_backups
lazy from archlint.checks.changes.queue_names import AbandonedQueue, HalfRename, abandoned_queues, half_renames
lazy from archlint.checks.changes.schema_changes import schema_changes
lazy from archlint.checks.changes.value_words import edit_in_words, key_in_words
lazy from archlint.checks.changes.volumes import may_lose_data, unproven_mount_edit
lazy from archlint.checks.changes.weakenings import weakenings
lazy from archlint.production.resources import Resource
lazy from archlint.production.safeguards import SCHEMA
lazy from archlint.production.schema_wipes import NewWipe

_LOWER_LIMITS = {
    "capacity": "the remaining capacity can handle peak load",
    "maximum": "it never needs to scale above its minimum",
    "pool": "the new limit is enough for all threads and clients",
    "memory": "memory usage stays within the new limit",
    "disk": "the data still fits",
    "timeout": "the slowest operations still finish in time",
    "probe": "a slow start or a short pause won't trigger a restart",
    "retries": "you can afford to lose work that fails on its first attempt",
    "retention": "nothing needs the older data",
    "eviction": "clients can handle the new eviction behaviour when memory is full",
    "expiry": "you can afford to lose all the older data",
}
"""The conditions of the cuts that lower a limit. The Fix of another check can ask for such a cut."""
CONDITIONS = _LOWER_LIMITS | {
    "stopped": "nothing depends on it any more",
    "switched off": "nothing depends on it any more",
    "second scheduler": "it uses a lock or isn't a scheduler. Otherwise every instance runs every periodic task",
    "cold start": "requests can tolerate a cold start",
    "scaling": "there are still enough instances at peak load",
    "heap": "the process never uses that much, because it would hit the container's memory limit",
    "wait": "hung operations can't use up all threads or connections",
    "liveness": "this endpoint, which the readiness probe also uses, doesn't call any dependency. "
    "Otherwise a dependency outage restarts all pods",
    "detection": "a hung instance is still replaced in time",
    "retry load": "its dependencies can handle the extra retries during an outage",
    "data path": "the new path is on a volume and already holds the data",
    "mount": "the application writes its data to the new path",
    "node name": "RabbitMQ can start empty, because it stores its data under its node name",
    "safeguard": "something else prevents the overload or the duplicates that it did",
    "schema": "it doesn't drop or rebuild tables whose data you need",
    "alarm": "failures are still detected in time",
    "redundancy": "the system can still survive the same failures as before",
    "backups": "the remaining backups are recent and complete enough",
    "placement": "the pods can still be scheduled on a node",
    "disk place": "its volumes can move too. Most are tied to a zone or node, in which case new pods never start",
    "unmounted": "nothing written to the unmounted path has to survive a restart",
    "snapshots": "the data is also persisted in a log, or you can afford to lose it on restart",
    "order": "the deploy steps can run in any order",
    "access": "no running workload needs this permission",
    "network": "no traffic uses this network path",
    "port": "the other end of the connection already uses the new port. This change only updates one end",
}
"""The condition under which a cut is safe, for each row of knowledge/cuts.tsv."""
_CONDITIONS_OF_DELETIONS = CONDITIONS | {
    "no targets": "no traffic reaches the listener that still forwards to its target group"
}
_CONDITIONS_OF_EDITS = CONDITIONS | {
    "major version": "you have prepared the data migration between these major versions",
    "skipped version": "its vendor supports this upgrade. Usually each minor version must run in turn",
    "downgrade": "the older version can read the data that the newer one wrote",
    "unknown version": "the new version can read the data of the one that runs now",
    "other image": "the new image or engine finds the existing data, and can read it",
    "other variant": "the new variant has the same extensions and sorts text in the same order",
}
"""Adds the condition for each doubt about a store's new image or version."""
_CONFIRM = "Verify this before you deploy"


@check(
    "CHG008",
    "unproven-cut",
    severity=INFO,
    core=True,
    harm=3,
    when=3,
    rules={"lower-limit": "a sharply reduced limit", "lost-support": "a resource that is stopped, deleted or moved"},
    traits=(Trait.WEAKENING,),
)
def unproven_cut(change: Revisions | EditedField) -> Iterator[FileFinding]:
    """A change reduces or stops something that production may still need.

    What it finds: edits that can't be verified as safe from the files alone. With `--new-since`, it reports:

    - scaling to 0, unless another workload has taken over the traffic. If a flow still needs it, CHG009 blocks instead
    - pausing a schedule or trigger
    - cutting a timeout, pool, maximum, machine size or retention to a quarter, or memory to a third
    - adding an expiry that applies to all data
    - deleting a scaling rule, alert rule or network path
    - changing or removing a port, queue name or topic name at only one end
    - any new image or engine version of a datastore, cache or broker, except a rebuild, a mirror, or a patch or minor
      upgrade that its vendor doesn't count as major. CHG001 blocks those that are known to strand the data
    - changing a database's data directory, or removing or moving a writable mount in Compose
    - removing a service through `count`, `for_each` or a condition, or removing it but keeping its listener
    - no longer applying a volume claim, a database or their Namespace, if it isn't known whether the deploy prunes
    - adding a second instance of something that may be a scheduler
    - running a backup job much less often, editing what it backs up, or stopping one that may have a successor
    - moving a pod with disks to another zone or node
    - a setting that drops or rebuilds a schema, if the files don't show whether production uses it

    The same edits to manifest fields are reported too. The gate (the check of a change against its base commit) lists
    the file as not checked and doesn't block the change. Lowering a limit isn't reported if it fixes a finding in the
    same file.

    Why it matters: the same edit saves money in one system and causes an outage in another. The outcome depends on the
    load, data or code, so a reviewer has to decide.

    At 3 AM: timeouts, restarts or a backlog started right after a deploy. Revert to the old value.

    How to fix: verify the condition given in the finding. To block such changes, raise this check's severity to
    warning.

    When it is wrong: you have measured the effect, or a manifest declares the load and other checks have already
    covered it. Keys are matched by name only, so a key may also mean something different in your setup.

    Sources: archlint/knowledge/cuts.tsv lists the keys and thresholds, and manifest_edits.tsv lists the manifest
    fields. store_versions.tsv says how vendors number their releases.

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # main.tf, before
        resource "aws_lambda_function" "export" { timeout = 600 }
        --- # main.tf
        resource "aws_lambda_function" "export" { timeout = 30 }

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # main.tf, before
        resource "aws_lambda_function" "export" { timeout = 600 }
        --- # main.tf
        resource "aws_lambda_function" "export" { timeout = 300 }
    """
    if isinstance(change, Revisions):
        yield from _findings_in_files(change)
    elif change.effect == "cut":
        yield _field_finding(change)


def _field_finding(field: EditedField) -> FileFinding:
    is_lower_limit = field.name in _LOWER_LIMITS
    return FileFinding(
        at=field.at,
        rule="lower-limit" if is_lower_limit else "lost-support",
        traits=(Trait.LOWERED_LIMIT,) if is_lower_limit else (),
        summary=f"`{field.field}` change on {field.owner} may be unsafe",
        message=f"{field.text}. That is safe only if {CONDITIONS[field.name]}",
        remedy=either(_CONFIRM, f"Revert `{field.field}`"),
    )


def _findings_in_files(revisions: Revisions) -> Iterator[FileFinding]:
    schemas = schema_changes(revisions)
    cuts = [cut for cut in cut_values(revisions) if cut.name != SCHEMA or schemas.keeps_cut(cut.value)]
    yield from map(_cut_finding, cuts)
    blocked = (weakening.value for weakening in weakenings(revisions) if weakening.is_certain)
    yield from map(_wipe_finding, schemas.unreported(chain((cut.value for cut in cuts), blocked), is_certain=False))
    if base_backup_jobs(revisions):
        yield from (_backup_finding(loss) for loss in lost_backups(revisions) if not loss.is_certain)
    yield from map(_half_rename_finding, half_renames(revisions))
    yield from map(_abandoned_queue_finding, abandoned_queues(revisions))
    for change in revisions.resources:
        if (old := change.before) and (edit := unproven_mount_edit(old, change.after, revisions)):
            yield _mount_finding(old, change.after, edit)
    for thing in revisions.deleted:
        if isinstance(thing, Object) and may_lose_data(thing, revisions):
            yield _dropped_store_finding(thing)
        elif name := cut_by_deletion(thing, revisions):
            yield FileFinding(
                at=thing.origin,
                about=thing.address,
                rule="lost-support",
                is_removed=True,
                summary=f"{name_address(thing.address)} is deleted",
                message=f"This change deletes {name_address(thing.address)}. "
                f"That is safe only if {_CONDITIONS_OF_DELETIONS[name]}",
                remedy=either(_CONFIRM, f"Restore {name_address(thing.address)}"),
            )


def _wipe_finding(wipe: NewWipe) -> FileFinding:
    key = wipe.setting.key
    value = wipe.setting.value
    quoted = (key, value.text) if value.is_known else (key,)
    shown = value.text if value.is_known else "an unknown value"
    return FileFinding(
        at=value.origin,
        about=wipe.address,
        key=key,
        rule="lost-support",
        summary=f"`{key}` may wipe the schema of '{wipe.address.name}'",
        message=f"`{key}` may now be {shown} for {name_address(wipe.address)}. "
        "That is safe only if production doesn't use this value, or can afford to lose its tables",
        quoted=quoted,
        remedy=either(_CONFIRM, "Revert the change"),
    )


def _dropped_store_finding(item: Object) -> FileFinding:
    name = name_address(item.address)
    return FileFinding(
        at=item.origin,
        about=item.address,
        rule="lost-support",
        is_removed=True,
        summary=f"{name} is no longer applied",
        message=f"This change stops applying {name}. That is safe only if your deploy doesn't prune it, "
        "or you can afford to lose its data",
        remedy=either(_CONFIRM, f"Apply {name} again"),
    )


def _backup_finding(loss: LostBackup) -> FileFinding:
    return FileFinding(
        at=loss.at,
        about=loss.address,
        key="backup",
        rule="lost-support",
        is_removed=loss.is_removed,
        summary=f"{name_address(loss.address)} may back up less data",
        message=f"This change {loss.event}. That is safe only if {CONDITIONS['backups']}",
        quoted=loss.quoted,
        remedy=either(_CONFIRM, "Revert the change"),
    )


def _half_rename_finding(rename: HalfRename) -> FileFinding:
    setting = rename.setting
    others = name_list(rename.behind)
    return FileFinding(
        at=setting.origin,
        about=setting.user,
        key=f"queue {rename.old}",
        rule="lost-support",
        summary=f"queue '{rename.old}' is renamed only in '{setting.component}'",
        message=f"'{setting.component}' switches from queue '{rename.old}' to '{rename.new}', but the old name is "
        f"still used by {others}. That is safe only if they don't need to exchange messages",
        quoted=(rename.old, rename.new),
        remedy=either(f"Rename the queue in {others} too", "Use both names until the old queue is empty"),
    )


def _abandoned_queue_finding(queue: AbandonedQueue) -> FileFinding:
    former = queue.former
    remaining_text = f"only '{queue.remaining.component}' still does" if queue.remaining else "no other worker does"
    return FileFinding(
        at=former.origin,
        about=former.user,
        key=f"queue {queue.name}",
        rule="lost-support",
        is_removed=True,
        summary=f"'{former.component}' no longer uses queue '{queue.name}'",
        message=f"'{former.component}' no longer uses queue '{queue.name}', and {remaining_text}. "
        "That is safe only if no messages need to go through that queue",
        quoted=(queue.name,),
        remedy=either(_CONFIRM, "Revert the change"),
    )


def _mount_finding(old: Resource, new: Resource | None, edit: str) -> FileFinding:
    return FileFinding(
        at=(new or old).origin,
        about=(new or old).address,
        rule="lost-support",
        is_removed=new is None,
        summary=f"mount `{old.address.key}` of '{old.label}' {edit}",
        message=f"The mount `{old.address.key}` of '{old.label}' {edit}. "
        "That is safe only if the service can still read and write all the files that it needs",
        remedy=either(_CONFIRM, "Revert the change"),
    )


def _cut_finding(cut: Cut) -> FileFinding:
    value = cut.value
    edit = edit_in_words(cut.address, value)
    lowers_limit = cut.name in _LOWER_LIMITS
    return FileFinding(
        at=value.after.origin,
        about=cut.address,
        key=".".join(value.keys),
        rule="lower-limit" if lowers_limit else "lost-support",
        traits=(Trait.LOWERED_LIMIT,) if lowers_limit else (),
        summary=f"`{value.keys[-1]}` on '{cut.address.name or cut.address.scope}' {edit.text}",
        message=f"`{key_in_words(value)}` on {name_address(cut.address)} {edit.text}. "
        f"That is safe only if {_CONDITIONS_OF_EDITS[cut.name]}",
        quoted=(key_in_words(value), *edit.quoted),
        remedy=either(_CONFIRM, "Revert the change"),
    )
