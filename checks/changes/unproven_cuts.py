"""A change whose harm depends on what no file says: the load, the data, or the other end of a connection."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.checks.changes.cuts import Cut, cut_by_deletion, cut_values
from archlint.checks.changes.losses import listed
from archlint.checks.changes.queue_names import AbandonedQueue, HalfRename, abandoned_queues, half_renames
from archlint.checks.changes.value_words import edit_in_words, key_in_words
from archlint.plugin import INFO, Trait, check, either
from archlint.production.changes import Revisions
from archlint.production.edited_fields import EditedField
from archlint.production.findings import FileFinding

_LOWER_LIMITS = {
    "capacity": "the rest can serve the peak load",
    "maximum": "it never needs more than its minimum",
    "pool": "this is enough for all threads and clients",
    "memory": "it never uses more memory",
    "disk": "its data still fits",
    "timeout": "its slowest work ends in time",
    "probe": "a slow start or a short pause does not restart it",
    "retries": "work that fails once may be lost",
    "retention": "nothing needs the older data",
    "eviction": "its clients tolerate what now happens when it is full",
    "expiry": "all of its older data may be deleted",
}
"""The conditions of the cuts that lower a limit. The Fix of another check can ask for such a cut."""
CONDITIONS = _LOWER_LIMITS | {
    "stopped": "nothing needs its work any more",
    "switched off": "nothing needs its work any more",
    "second scheduler": "it is no scheduler, or takes a lock: else each instance starts every periodic task",
    "cold start": "requests can wait for a first instance to start",
    "scaling": "it still has enough instances at peak load",
    "heap": "it never fills this, for its container has no more memory",
    "wait": "work that hangs cannot take all threads or connections",
    "liveness": "this path of the readiness probe calls no dependency, whose outage would restart all pods",
    "detection": "an instance that hangs is still replaced in time",
    "retry load": "what it calls can take the retries of an outage",
    "data path": "the data is at the new path, and on a volume",
    "mount": "the program writes its data to the new path",
    "data format": "the move of its data to the other major version is prepared",
    "alarm": "a failure is still noticed in time",
    "redundancy": "the rest tolerates the same failures",
    "backups": "the remaining backups are recent and complete enough",
    "placement": "a node can still take its pods",
    "disk place": "its disks can follow: most stay in their zone or on their node, and a new pod then never starts",
    "unmounted": "it writes nothing there that must outlast a restart",
    "snapshots": "its data may be lost at a restart, or another log keeps it",
    "order": "a deploy does not depend on the order of its steps",
    "access": "nothing that runs needs this permission",
    "network": "no call takes this path",
    "port": "the other end, which this change does not edit, uses the new port",
}
"""The condition under which a cut is safe, for each row of knowledge/cuts.tsv."""
_CONDITIONS_OF_DELETIONS = CONDITIONS | {
    "no targets": "no request takes the listener that still leads to its target group"
}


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
    another zone or node. The gate calls the file not judged, and does not fail. A lower limit that fixes a finding in
    its file is not reported. The same cuts in the fields of a manifest are reported too.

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
        summary=f"`{field.field}` of {field.owner} is cut",
        message=f"{field.text}. That is safe only if {CONDITIONS[field.name]}",
        remedy=either("Check that", f"Keep `{field.field}` as it was"),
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
                summary=f"{thing.address} is deleted",
                message=f"{thing.address} is deleted. That is safe only if {_CONDITIONS_OF_DELETIONS[name]}",
                remedy=either("Check that", f"Keep {thing.address}"),
            )


def _half_rename_finding(rename: HalfRename) -> FileFinding:
    setting = rename.setting
    others = listed(rename.behind)
    return FileFinding(
        at=setting.origin,
        about=setting.user,
        key=f"queue {rename.old}",
        rule="lost-support",
        summary=f"only {setting.component} renames `{rename.old}`",
        message=f"{setting.component} now names `{rename.new}` in place of `{rename.old}`, which is still named by "
        f"{others}. That is safe only if no message has to pass between them",
        quoted=(rename.old, rename.new),
        remedy=either(f"Rename it for {others} too", "Use both names until the old queue is empty"),
    )


def _abandoned_queue_finding(queue: AbandonedQueue) -> FileFinding:
    former = queue.former
    remaining_text = f"only {queue.remaining.component} does" if queue.remaining else "no other worker does"
    return FileFinding(
        at=former.origin,
        about=former.user,
        key=f"queue {queue.name}",
        rule="lost-support",
        is_removed=True,
        summary=f"{former.component} no longer uses `{queue.name}`",
        message=f"{former.component} no longer uses `{queue.name}`, and {remaining_text}. "
        f"That is safe only if no message has to "
        "pass through it",
        quoted=(queue.name,),
        remedy=either("Check that", "Keep it as it was"),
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
        summary=f"`{value.keys[-1]}` {edit.text}",
        message=f"`{key_in_words(value)}` of {cut.address} {edit.text}. That is safe only if {CONDITIONS[cut.name]}",
        quoted=(key_in_words(value), *edit.quoted),
        remedy=either("Check that", "Keep it as it was"),
    )
