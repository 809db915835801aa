"""A change that weakens a safeguard: fewer copies or zones, no backups, no protection."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.plugin import WARNING, Trait, Unknown, check, either
from archlint.production.changes import Revisions, base_backup_jobs, traffic_of
from archlint.production.edited_fields import EditedField
from archlint.production.findings import CautionedFinding, FileFinding, key_in_file
from archlint.production.identity import COMPOSE, TERRAFORM
from archlint.production.naming import name_address, short_list
from archlint.production.objects import Object
from archlint.production.resources import Resource
lazy from archlint.checks.changes import guarded
lazy from archlint.checks.changes.lost_backups import LostBackup, lost_backups
lazy from archlint.checks.changes.schema_changes import schema_changes
lazy from archlint.checks.changes.unknown_safeguards import edited_unknown_safeguards
lazy from archlint.checks.changes.value_words import edit_in_words, key_in_words
lazy from archlint.checks.changes.weakenings import Weakening, provides_safeguard, weakenings
lazy from archlint.production.safeguards import NONE, SCHEMA, SET, type_of, weakened_safeguard
lazy from archlint.production.schema_wipes import NewWipe
lazy from archlint.production.stores import store_at

HARMS = {
    "copies": "a single failure takes it down",
    "minimum": "a single failure at low load causes an outage",
    "standby": "there is no standby to fail over to",
    "replication": "a single node failure can lose data",
    "zones": "a single zone outage can take it down",
    "regions": "no other region has a copy of its data",
    "failover": "nothing takes over after a failure",
    "spread": "all replicas can land on one node or in one zone",
    "backups": "you lose the ability to restore data from those backups",
    "history": "corruption found days later can't be rolled back",
    "versions": "overwritten or deleted data is lost immediately",
    "persistence": "its data is lost on restart",
    "budget": "node drains can evict all pods at once",
    "rollout": "a deploy can stop all instances at once",
    "rollback": "a failed deploy is no longer rolled back",
    "readiness": "pods receive traffic before they are ready",
    "health": "an unresponsive instance stays in service",
    "start": "a slow-starting instance is killed before it is ready",
    "restart": "it stays down after a crash",
    "time limit": "a hung run is never stopped",
    "spot": "the cloud provider can reclaim its instances at any time",
    "growth": "writes fail once the disk is full",
    "durability": "a crash can lose or corrupt acknowledged writes",
    "alarm": "the alarm no longer notifies anyone",
    "redelivery": "a message that fails once is never retried",
    "backlog": "messages are lost if the consumer is down for minutes",
    "shutdown": "every deploy interrupts in-flight work",
    "dead letters": "messages that keep failing no longer go to a dead-letter queue",
    "outbox": "a crash between the database write and the publish loses the message",
    "schema": "the application can drop tables or columns, with their data, when it starts",
    "protection": "one bad deploy can delete it",
}
"""The harm of weakening each safeguard of knowledge/safeguards.tsv and manifest_edits.tsv."""
_DATA_SAFEGUARDS = frozenset(
    {"backups", "history", "versions", "persistence", "durability", "replication", "backlog", "schema", "protection"}
)
"""The safeguards without which stored data can be lost."""
_NOTIFICATION_TYPES = ("_sns_topic", "_action_group", "_notification_channel", "_resource_group")
"""The types of resources that an alarm refers to, but does not watch."""
_KEYS_OF_VOLUMES = ("persistentVolumeClaim", "mounts", "volumes")


@check("CHG007", "safeguard-weakened", severity=WARNING, core=True, harm=3, when=3, traits=(Trait.WEAKENING,))
def safeguard_weakened(change: Revisions | EditedField) -> Iterator[FileFinding]:
    """A change weakens a safeguard.

    What it finds: with `--new-since`, any of these edits:

    - reducing a replica count or minimum from 2 or more to 1
    - setting backup retention or `minAvailable` to 0
    - disabling or deleting zone redundancy, failover, backups, versioning or persistence
    - deleting, suspending or scaling to 0 a job or schedule that backs up a datastore, unless another backup replaces
      it or the datastore is deleted too
    - disabling or deleting a disruption budget, readiness probe, health check or connection draining
    - disabling or deleting a dead-letter queue, outbox, alarm or protection setting
    - changing a health check command so that it can't fail (`NONE`, `exit 0`, `|| true`)
    - deleting a CronJob's `activeDeadlineSeconds`
    - cutting a grace period to a few seconds
    - moving to spot instances
    - overriding a safe default with a first setting, such as `fsync: off`
    - making Hibernate, Spring Data Cassandra, TypeORM, Flyway or Liquibase drop or rebuild the schema, also in a new
      workload: by a variable, an argument, `SPRING_APPLICATION_JSON`, a properties file, or activating a profile

    It compares the evaluated values of all objects and resources, and the values passed to charts and modules outside
    the repository. A deleted line counts if its default is known. Each edited line gets one warning, or none if another
    new warning already covers the edit. If a safeguard is unknown in both revisions, an edit of anything that it is
    computed from makes the verdict "Incomplete".

    Manifest fields are checked the same way. A safeguard that is removed from the manifest is treated as `none` or as a
    single replica, unless a new technology has it built in. If one component or call replaces another, the two are
    compared.

    Not reported: replica counts that an autoscaler overrides, disabled components, and schema settings that are
    overridden, in an inactive profile or for an in-memory database. CHG008 covers scaling to 0 and lowered limits.

    Why it matters: the deploy succeeds, and nothing looks different until you need the safeguard. Edits like these are
    often meant for another environment, or left over from a test.

    At 3 AM: a routine failure has caused an outage or data loss. Look up when this value last changed.

    How to fix: keep the old value. If you are dropping the safeguard on purpose, suppress the finding with a reason.

    When it is wrong: keys are matched by name only, so the key may mean something different to its chart, module or
    operator. Also, after a line is deleted, the cloud provider may keep the old value until the resource is recreated.

    Sources: the tables in archlint/knowledge: safeguards.tsv (keys), attribute_defaults.tsv (defaults),
    manifest_edits.tsv (manifest fields), backup_signs.tsv (backup jobs) and brought_safeguards.tsv (safeguards built
    into each technology).

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # main.tf, before
        resource "aws_elasticache_replication_group" "carts" { snapshot_retention_limit = 7 }
        --- # main.tf
        resource "aws_elasticache_replication_group" "carts" { snapshot_retention_limit = 0 }

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # main.tf, before
        resource "aws_elasticache_replication_group" "carts" { snapshot_retention_limit = 7 }
        --- # main.tf
        resource "aws_elasticache_replication_group" "carts" { snapshot_retention_limit = 5 }
    """
    if isinstance(change, Revisions):
        yield from _findings_in_files(change)
    elif change.effect == "weakened":
        yield _field_finding(change)


def _field_finding(field: EditedField) -> FileFinding:
    """Return the finding for a manifest edit that weakens the safeguard `field.name`.

    A deleted field is checked as if it had the value `field.worst`. `field.shown` describes the resulting risk.
    """
    if field.is_deleted:
        condition = f"If that means {field.worst}" if field.worst else "If it was removed in production too"
        harm = HARMS.get(field.name, f"the change adds this risk: {field.shown}")
        message = f"{field.text}. {condition}, {harm}"
        remedy = f"Restore `{field.field}`, or set it to the value that production uses now."
    else:
        message = f"{field.text}, so {HARMS.get(field.name, field.shown)}"
        remedy = f"Revert `{field.field}`."
    summary = _summary(field.field, field.owner)
    return FileFinding(at=field.at, summary=summary, message=message, remedy=remedy, traits=_traits_of(field.name))


def _traits_of(safeguard: str) -> tuple[Trait, ...]:
    return (Trait.IRREVERSIBLE,) if safeguard in _DATA_SAFEGUARDS else ()


def _summary(key: str, owner: str) -> str:
    return f"`{key}` change makes {owner} less resilient"


def _findings_in_files(revisions: Revisions) -> Iterator[FileFinding]:
    jobs = {job.thing.address for job in base_backup_jobs(revisions)}
    if jobs:
        yield from (_backup_finding(loss) for loss in lost_backups(revisions) if loss.is_certain)
    for thing in revisions.deleted:
        if thing.address not in jobs:
            yield from _deleted_safeguard_findings(thing, revisions)
    schemas = schema_changes(revisions)
    all_weakenings = [
        weakening
        for weakening in weakenings(revisions)
        if weakening.safeguard != SCHEMA or schemas.keeps_weakening(weakening.value)
    ]
    certain_edits = (weakening.value for weakening in all_weakenings if weakening.is_certain)
    yield from map(_wipe_finding, schemas.unreported(certain_edits, is_certain=True))
    yield from (_weakening_finding(weakening, revisions) for weakening in all_weakenings if weakening.is_certain)
    # An uncertain weakening makes the result unknown, unless that safeguard is already reported there.
    # For example, a deleted block has no known default, but the switch inside it does.
    reported = {(weakening.address, weakening.safeguard) for weakening in all_weakenings if weakening.is_certain}
    undecided = (
        weakening.value for weakening in all_weakenings if (weakening.address, weakening.safeguard) not in reported
    )
    unknown = {key_in_file(value.keys[-1], value.before.origin) for value in undecided}
    unknown.update(edited_unknown_safeguards(revisions))
    if unknown:
        raise Unknown(*sorted(unknown))


def _wipe_finding(wipe: NewWipe) -> FileFinding:
    key = wipe.setting.key
    value = wipe.setting.value
    return FileFinding(
        at=value.origin,
        about=wipe.address,
        key=key,
        traits=_traits_of(SCHEMA),
        summary=f"`{key}` can wipe the schema of '{wipe.address.name}'",
        message=f"`{key}` is now {value.text} for {name_address(wipe.address)}, so {HARMS[SCHEMA]}",
        quoted=(key, value.text),
        remedy=either("Revert the change", f"Set `{key}` only in a profile that production doesn't activate"),
    )


def _backup_finding(loss: LostBackup) -> FileFinding:
    return FileFinding(
        at=loss.at,
        about=loss.address,
        key="backup",
        traits=_traits_of("backups"),
        is_removed=loss.is_removed,
        summary=f"{name_address(loss.address)} no longer takes backups",
        message=f"This change {loss.event}, so {HARMS['backups']}",
        quoted=loss.quoted,
        remedy=either("Revert the change", "Add another backup of the datastore in the same change"),
    )


def _weakening_finding(weakening: Weakening, revisions: Revisions) -> FileFinding:
    value = weakening.value
    address = weakening.address
    name = key_in_words(value)
    edit = edit_in_words(address, value)
    message = f"`{name}` on {name_address(address)} {edit.text}, so {HARMS[weakening.safeguard]}"
    remedy = f"Revert `{name}`."
    former = next((old.address for old, new in traffic_of(revisions).takeovers if new.address == address), None)
    if former:
        message += f". This is compared with {name_address(former)}, whose traffic it takes over"
        remedy = f"Set `{name}` as it was on {name_address(former)}."
    if weakening.is_by_name:
        unread = "module or provider" if address.format == TERRAFORM else "chart"
        message += f". This is inferred from the key name, because archlint didn't read the {unread}"
    key = ".".join(value.keys)
    is_of_volume = address.type == "volume" or key.endswith(_KEYS_OF_VOLUMES)
    return CautionedFinding(
        at=value.after.origin,
        about=address,
        key=key,
        traits=(Trait.LOST_VOLUME,) if is_of_volume else _traits_of(weakening.safeguard),
        summary=_summary(name, f"'{address.name}'" if address.name else name_address(address)),
        message=message,
        quoted=(name, *edit.quoted),
        is_fixed_by_revert=not former,
        remedy=remedy,
    )


def _deleted_safeguard_findings(guard: Object | Resource, revisions: Revisions) -> Iterator[FileFinding]:
    """Yield a finding if a safeguard, such as a disruption budget, is deleted while what it protects remains."""
    if isinstance(guard, Resource) and guard.address.format == COMPOSE:
        yield from _lost_volume_findings(guard, revisions)
        return
    # safeguards.tsv lists a deletion as its type changing from "set" to "none".
    safeguard = weakened_safeguard([type_of(guard.address)], before=SET, after=NONE)
    if safeguard is None or guarded.may_remain(guard, revisions):
        return
    exposed: Sequence[Object | Resource]
    if isinstance(guard, Object):
        exposed = _exposed_objects(guard, revisions)
    else:
        exposed = _exposed_resources(guard, safeguard, revisions)
    if exposed:
        deleted = name_address(guard.address)
        names = short_list([name_address(thing.address) for thing in exposed])
        yield FileFinding(
            at=guard.origin,
            about=guard.address,
            is_removed=True,
            traits=_traits_of(safeguard),
            summary=f"{deleted} is deleted",
            message=f"This change deletes {deleted} but keeps {names}, so {HARMS[safeguard]}",
            remedy=f"Restore {deleted}.",
        )


def _lost_volume_findings(volume: Resource, revisions: Revisions) -> Iterator[FileFinding]:
    """Yield a finding if a Compose service loses a writable named volume, and gets no other."""
    if not volume.get("name") or volume.get("read_only") or revisions.is_out_of_sight(volume):
        return
    address = revisions.moved(volume.address)
    changes = [change for change in revisions.resources if change.after and change.address.scope == address.scope]
    service_changes = [change for change in changes if change.address.name == address.name]
    gains_mount = any(change.before is None for change in service_changes)
    if service_changes and not gains_mount:
        yield FileFinding(
            at=volume.origin,
            about=volume.address,
            traits=(Trait.LOST_VOLUME,),
            is_removed=True,
            summary=f"'{volume.label}' loses a persistent volume",
            message=f"'{volume.label}' no longer has a volume at `{address.key}`, "
            "so data written there is lost on every deploy",
            remedy="Restore the volume.",
        )


def _exposed_objects(guard: Object, revisions: Revisions) -> list[Object]:
    """Return the objects that the deleted `guard` protected, and that nothing else of its kind protects.

    Workloads with one replica are left out.
    """
    if guard.plain_kind.endswith(("Backup", "Snapshot")) and not guard.spec["schedule"]:  # one run, not a schedule
        return []
    after = revisions.after
    still_protected = set()
    for other_guard in after.objects.of(guard.kind):
        still_protected |= {item.address for item in guarded.guarded_objects(other_guard, after)}
    unprotected = (item for item in guarded.guarded_objects(guard, after) if item.address not in still_protected)
    return [item for item in unprotected if not guarded.has_one_replica(item, after)]


def _exposed_resources(guard: Resource, safeguard: str, revisions: Revisions) -> list[Resource]:
    """Return the remaining resources that lose this safeguard when `guard` is deleted.

    The list is empty if a resource that `guard` refers to is deleted too, or if something replaces `guard`.
    """
    is_suspended = guard.at("versioning_configuration", "status").text() not in (None, "Enabled")
    if is_suspended or guard.type.endswith("_snapshot"):
        return []  # suspended versioning and a one-off snapshot give no ongoing protection
    if guarded.is_replaced(guard, revisions):
        return []
    remaining = guarded.remaining_resources(guard, revisions) or []
    if safeguard == "alarm":
        notifies = guard.get("alarm_actions", "action", "notification_channels").part.value
        if not notifies:
            return []
        return [resource for resource in remaining if not resource.type.endswith(_NOTIFICATION_TYPES)]
    # A backup selection refers to its plan and role as well as its stores, and only to those if it selects by tag.
    stores = [resource for resource in remaining if store_at(resource.address)]
    if not stores:
        return remaining
    return [store for store in stores if not provides_safeguard(store.body.part, safeguard)]
