"""Commands that can destroy everything at once."""

from __future__ import annotations

import re
from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.operations.backups import backup_of, keeps_versions
from archlint.analysis.operations.derived_data import has_a_source
from archlint.analysis.settings.meanings import setting_for, switch_for
from archlint.checks.findings.assumed_harm import assume_data_matters
from archlint.checks.fixes.settings import set_settings
from archlint.common.phrases import listed_names
from archlint.plugin import (
    INFO,
    NONE,
    WARNING,
    Component,
    Datastore,
    Finding,
    Iterator,
    NotApplicable,
    System,
    Unknown,
    check,
    either,
    quoted_edit,
    stated,
)
from archlint.system.sections import Guard

BOUND_FIELDS = ("limit", "minimum")
SAFETY_FIELDS = ("dry_run", "soft")
WHOLE_RESOURCES = ("table", "volume", "disk", "cluster", "database", "db", "bucket", "instance", "node", "stack")


def _is_deleted_on_replacement_only(store: Component) -> bool:
    """Return whether `DeletionPolicy` retains the store, but `UpdateReplacePolicy` deletes it."""
    settings = stated(store.spec, "settings") or {}
    return str(settings.get("DeletionPolicy")).startswith("Retain") and settings.get("UpdateReplacePolicy") == "Delete"


@check(
    "OPS036",
    "destructive-action-unguarded",
    severity=WARNING,
    core=("deletion-protection", "replacement"),
    applies=lambda subject: (
        isinstance(subject, System)
        or bool(switch_for("skips-final-backup", subject))
        or _is_deleted_on_replacement_only(subject)
    ),
    mentions=("guards", "skip_final_snapshot", "SkipFinalSnapshot", "UpdateReplacePolicy"),
    harm=5,
    when=1,
    rules={
        "unlimited-command": "a command that can affect everything at once",
        "deletion-protection": "a datastore that one change can delete along with its backups",
        "replacement": "a retained datastore that is still deleted on replacement",
    },
)
def destructive_action_unguarded(subject: System | Datastore, analyses: Analyses) -> Iterator[Finding]:
    """One mistyped command can delete or stop everything.

    What it finds: actions in `guards` that declare a missing safeguard (`limit: none`, `minimum: none`,
    `dry_run: false` or `soft: false`) and have no other.

    Any one safeguard is enough: a `limit` below 100%, a `minimum` above 0, a `dry_run`, or `soft` deletion. For a
    datastore, `delete.mode: soft` or `versioning` also protects the records, and `deletion_protection` protects the
    datastore itself.

    It also finds databases with `skip_final_snapshot: true` and `deletion_protection: false`, because deleting one also
    deletes its automated backups. These two settings are only imported if there is no `prevent_destroy` and no AWS
    Backup plan.

    Finally, it finds datastores with `DeletionPolicy: Retain` but `UpdateReplacePolicy: Delete` (the default). This is
    reported as info if there is a backup.

    Why it matters: a tool built to remove one server or record will just as easily remove a thousand. All it takes is a
    wrong number, an empty filter or the wrong ID, and deletions reach the replicas within seconds.

    At 3 AM: capacity or data is disappearing, and the logs show a command from one of your own tools. Kill the process
    and revoke its permissions first. Then find out what it affected.

    How to fix: make the tool reject commands that remove more than a small share at once, or leave too little capacity
    for the load. Soft-delete data first, and purge it days later.

    When it is wrong: if the action needs a second person's approval, or can't affect users, add a waiver with that
    reason.

    Sources: Amazon Web Services, "Summary of the Amazon S3 Service Disruption in the Northern Virginia (US-EAST-1)
    Region", 2017, https://aws.amazon.com/message/41926/; Atlassian, "Post-Incident Review on the Atlassian April 2022
    outage", 2022, https://www.atlassian.com/engineering/post-incident-review-april-2022-outage.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 90}}
        guards: [{action: remove-servers, on: [web], limit: none}]

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 90}}
        guards: [{action: remove-servers, on: [web], limit: 10%}]
    """
    if isinstance(subject, System):
        yield from _unguarded_command_findings(subject)
    elif switch_for("skips-final-backup", subject):
        yield from _unprotected_store_findings(subject)
    elif not (switch_for("deletion-protection", subject) or has_a_source(subject)):
        yield _replacement_finding(subject)


def _replacement_finding(store: Datastore) -> Finding:
    """Return the finding for a retained store that a replacement deletes with its data."""
    may_have_backup = stated(store.spec, "backup.point_in_time") != NONE and backup_of(store) != NONE
    return Finding(
        at=store,
        field="settings.UpdateReplacePolicy",
        severity=INFO if may_have_backup else WARNING,
        message=(
            f"'{store.label}' is retained when removed from its stack, but not when replaced. A change that forces "
            "replacement, such as a new key or name, deletes it and its data"
        ),
        summary=f"replacing '{store.label}' deletes its data",
        mistake=True,
        remedy=(
            "Retain the old resource on replacement: " + set_settings(store, {"UpdateReplacePolicy": "Retain"}) + "."
        ),
        rule="replacement",
        cause="deleted when it is replaced",
    )


def _unprotected_store_findings(store: Datastore) -> Iterator[Finding]:
    """Yield a finding if the store skips its final snapshot and has no deletion protection."""
    skip_setting = setting_for("skips-final-backup", store)
    is_protected = switch_for("deletion-protection", store)
    if (
        skip_setting is None
        or store.spec.replica_of is not None
        or store.spec.tier == "best-effort"
        or has_a_source(store)
    ):
        raise NotApplicable
    if is_protected is None:
        raise Unknown("settings.deletion_protection")
    if not is_protected:
        protection = {"deletion_protection": "true", "skip_final_snapshot": "false"}
        yield Finding(
            at=store,
            field=skip_setting.field,
            message=(
                f"'{store.label}' has no deletion protection and skips its final snapshot, so any change that "
                "replaces or removes it deletes both its data and its automated backups"
            ),
            summary=f"'{store.label}' has no deletion protection",
            mistake=True,
            remedy="Enable deletion protection and the final snapshot: " + set_settings(store, protection) + ".",
            also_assumes=assume_data_matters(store),
            rule="deletion-protection",
            cause="deleted with its backups",
        )


def _unguarded_command_findings(system: System) -> Iterator[Finding]:
    """Yield a finding for each destructive command under `guards` that nothing limits."""
    guards = system.manifest.guards
    if not guards:
        raise NotApplicable
    has_unknown = False
    for index, guard in enumerate(guards):
        if _is_guarded(guard) or _is_guarded_by_targets(guard, system):
            continue
        # The command is unguarded, so any of these fields that is set must be ineffective.
        disabled_fields = [name for name in (*BOUND_FIELDS, *SAFETY_FIELDS) if stated(guard, name) is not None]
        if not disabled_fields:
            has_unknown = True
            continue
        yield _unguarded_command_finding(Guard(system, guard.action, ("guards", index), guard), disabled_fields[0])
    if has_unknown:
        raise Unknown("guards.limit")


def _is_guarded(guard: Any) -> bool:
    """Return whether the command has a limit, a minimum, a retention, a dry run or soft deletion."""
    # A float is a fraction, and an int is a count.
    limit_allows_everything = isinstance(guard.limit, float) and guard.limit >= 1
    has_limit = guard.limit not in (None, NONE) and not limit_allows_everything
    has_minimum = guard.minimum not in (None, NONE, 0)
    retains_data = bool(guard.retention) and guard.soft is not False
    return has_limit or has_minimum or retains_data or any(stated(guard, name) is True for name in SAFETY_FIELDS)


def _is_guarded_by_targets(guard: Any, system: System) -> bool:
    """Return whether the command names targets, and each of them protects its data against the command."""
    targets = [system.components.get(name) for name in guard.on or ()]
    return bool(targets) and all(target is not None and _withstands(target, guard) for target in targets)


def _withstands(target: Component, guard: Any) -> bool:
    """Return whether deletion protection, soft deletion or versioning protects the target from the command."""
    action = guard.action.lower()
    deletes = any(word in action for word in ("delet", "remove", "clean"))
    destroys = any(word in action for word in ("destroy", "terraform", "teardown", "terminate"))
    # Soft deletion and versions bring back records, but no table or volume. Deletion protection keeps only the whole
    # resource.
    whole_resource_pattern = f"({'|'.join(WHOLE_RESOURCES)})s?(?![a-z])"  # such as "table" or "volumes"
    if destroys or (deletes and re.search(whole_resource_pattern, action)):
        return bool(switch_for("deletion-protection", target))
    keeps_deleted_records = stated(target.spec, "delete.mode") == "soft" or keeps_versions(target)
    return keeps_deleted_records and guard.soft is not False and deletes


def _unguarded_command_finding(place: Guard, field: str) -> Finding:
    targets = list(place.spec.on or ())
    scope = f"all of {listed_names(targets, most=2)}" if targets else "the whole system"
    return Finding(
        at=place,
        field="limit" if field in SAFETY_FIELDS else field,
        message=(
            f"The '{place.name}' command has no safety limit, so a single run can affect {scope}"
            f"{'. It is also irreversible' if place.spec.soft is False else ''}"
        ),
        summary=f"'{place.name}' has no safety limit",
        remedy=either(
            "Limit how much a single command can delete (" + quoted_edit("limit: 5%") + ")",
            "Use soft deletion (" + quoted_edit("soft: true") + ")",
        ),
        rule="unlimited-command",
        key=place.name,
    )
