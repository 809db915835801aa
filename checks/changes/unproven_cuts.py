"""A change whose harm depends on what no file says: the load, the data, or the other end of a connection."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.checks.changes.cuts import Cut, cut_by_deletion, cut_values
from archlint.checks.changes.queue_names import AbandonedQueue, HalfRename, abandoned_queues, half_renames
from archlint.checks.changes.value_words import edit_in_words, key_in_words
from archlint.checks.summaries import fitting
from archlint.plugin import INFO, Trait, check, either
from archlint.production.changes import Revisions
from archlint.production.edited_fields import EditedField
from archlint.production.findings import FileFinding
from archlint.production.naming import name_address, name_list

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
    "data format": "you have prepared the data migration between these major versions",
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
_CONFIRM = "Verify this before you deploy"


@check(
    "CHG008",
    "unproven-cut",
    severity=INFO,
    harm=3,
    when=3,
    rules={"lower-limit": "a limit that falls sharply", "lost-support": "what is stopped, deleted or moved"},
    traits=(Trait.WEAKENING,),
)
def unproven_cut(change: Revisions | EditedField) -> Iterator[FileFinding]:
    """A change cuts or stops something, and the files do not show that production can do without it.

    What it finds: with `--new-since`, scaling to 0 and a paused schedule or trigger; a timeout, pool, maximum, machine
    or retention that falls to a quarter, or memory to a third; a new expiry of all data; a deleted scaling rule, alert
    rule or network path; a port, or the name of a queue or topic, that changes or goes at one end; another data folder
    or major version of a database; a service that `count`, `for_each` or a condition removes, or whose listener stays;
    a second instance of what may be a scheduler; a backup job that runs much less often; a pod with disks that moves to
    another zone or node. The gate reports the file as not checked, and does not fail. A lower limit that fixes a
    finding in its file is not reported. The same cuts in the fields of a manifest are reported too.

    Why it matters: the same edit is a saving in one system and an outage in another. The load, the data or the code
    decides, so a reviewer has to.

    At 3 AM: timeouts, restarts or a backlog have started with a deploy. Go back to the old value.

    How to fix: check the condition that the finding names. To stop such changes, raise this check to a warning.

    When it is wrong: you have measured it, or a manifest states the load and other checks have judged it. Or the key
    means something else, for only its name is judged.

    Sources: archlint/knowledge/cuts.tsv has the keys and the factors, and manifest_edits.tsv the fields of a manifest.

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
        summary=fitting(
            f"`{field.field}` change on {field.owner} may be unsafe", f"`{field.field}` change may be unsafe"
        ),
        message=f"{field.text}. That is safe only if {CONDITIONS[field.name]}",
        remedy=either(_CONFIRM, f"Revert `{field.field}`"),
    )


def _findings_in_files(revisions: Revisions) -> Iterator[FileFinding]:
    yield from map(_cut_finding, cut_values(revisions))
    yield from map(_half_rename_finding, half_renames(revisions))
    yield from map(_abandoned_queue_finding, abandoned_queues(revisions))
    for thing in revisions.deleted:
        if name := cut_by_deletion(thing, revisions):
            yield FileFinding(
                at=thing.origin,
                about=thing.address,
                rule="lost-support",
                is_removed=True,
                summary=fitting(f"{name_address(thing.address)} is deleted", f"'{thing.address.name}' is deleted"),
                message=f"This change deletes {name_address(thing.address)}. "
                f"That is safe only if {_CONDITIONS_OF_DELETIONS[name]}",
                remedy=either(_CONFIRM, f"Restore {name_address(thing.address)}"),
            )


def _half_rename_finding(rename: HalfRename) -> FileFinding:
    setting = rename.setting
    others = name_list(rename.behind)
    return FileFinding(
        at=setting.origin,
        about=setting.user,
        key=f"queue {rename.old}",
        rule="lost-support",
        summary=fitting(
            f"queue '{rename.old}' is renamed only in '{setting.component}'",
            f"'{rename.old}' is renamed at one end only",
        ),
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
        summary=fitting(
            f"'{former.component}' no longer uses queue '{queue.name}'", f"'{former.component}' stops using a queue"
        ),
        message=f"'{former.component}' no longer uses queue '{queue.name}', and {remaining_text}. "
        "That is safe only if no messages need to go through that queue",
        quoted=(queue.name,),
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
        summary=fitting(
            f"`{value.keys[-1]}` on '{cut.address.name or cut.address.scope}' {edit.text}",
            f"`{value.keys[-1]}` {edit.text}",
        ),
        message=f"`{key_in_words(value)}` on {name_address(cut.address)} {edit.text}. "
        f"That is safe only if {CONDITIONS[cut.name]}",
        quoted=(key_in_words(value), *edit.quoted),
        remedy=either(_CONFIRM, "Revert the change"),
    )
