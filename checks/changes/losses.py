"""What the deletion of a store costs: whether a copy is left, what blocks the deletion, and which flows stop."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.checks.changes.differences import attribute
from archlint.production.changes import Revisions
from archlint.production.identity import CLOUDFORMATION, Address
from archlint.production.model import Impact, Production
from archlint.production.naming import MAX_NAMED, name_list
from archlint.production.resources import Resource
from archlint.production.stores import Store
from archlint.system.naming import name_flows

DELETION, REPLACEMENT = "DeletionPolicy", "UpdateReplacePolicy"
_SNAPSHOT_BY_DEFAULT = ("aws_db_instance", "aws_rds_cluster")
_WITH_FINAL_SNAPSHOT = (*_SNAPSHOT_BY_DEFAULT, "aws_docdb_cluster", "aws_neptune_cluster", "aws_redshift_cluster")
_WITHOUT_BACKUPS = ("certificate", "key", "secret resource", "queue", "topic", "stream", "log group")


def policy_of(resource: Resource, name: str) -> str | None:
    """Return the resource's CloudFormation policy `name`, such as "Delete" or "Retain", or None if it is unknown.

    If the policy isn't set, its default is returned.
    """
    declared = resource.policies.get(name) if resource.policies is not None else None
    if declared:
        return declared.text()
    takes_snapshot = name == DELETION and resource.address.format == CLOUDFORMATION
    return "Snapshot" if takes_snapshot and resource.type in _SNAPSHOT_BY_DEFAULT else "Delete"


def loses_data(resource: Resource, store: Store, policy: str | None) -> bool:
    """Return whether deleting the resource loses data: it is certainly not retained, and isn't a replica."""
    is_kept = resource.get("skip_destroy").flag() or resource.get("deletion_policy").text() == "ABANDON"
    return policy in ("Delete", "Snapshot") and not is_kept and not any(map(resource.get, store.copy_of))


def is_on(resource: Resource, safeguard: str, default: bool) -> bool | None:
    """Return whether the resource's safeguard is switched on, or None if that is not known."""
    value = attribute(resource, safeguard)
    if value is None or value.is_hidden:
        return None
    # Only the last word counts, as in `DELETE_PROTECTION_ENABLED`.
    word = (value.text() or "").rpartition("_")[2].lower()
    return word in ("true", "active", "enabled", "protected") if value else default


def spelled(resource: Resource, name: str) -> str:
    """Return the attribute's name as the resource's file spells it."""
    value = attribute(resource, name)
    return str(value.part.name) if value else name


def store_summary(store: Store, name: str, event: str) -> str:
    """Return a summary such as "queue 'orders' will be deleted"."""
    return f"{store.noun} '{name}' {event}"


def consequences(resource: Resource, store: Store, policy: str | None, production: Production) -> str:
    """Return the sentences on what blocks a deletion and which copies remain, each with ". " in front."""
    impact = impact_of(resource.address, production)
    active_safeguards = [
        spelled(resource, name) for name, default in store.safeguards.items() if is_on(resource, name, default)
    ]
    blocker = [f"While `{active_safeguards[0]}` is on, the deploy fails instead"] if active_safeguards else []
    sentences = (*blocker, *_describe_remaining_copies(resource, store, policy, impact))
    return "".join(f". {sentence}" for sentence in sentences)


def impact_of(address: Address, production: Production) -> Impact:
    return Impact() if production.impact is None else production.impact(address)


def _describe_remaining_copies(resource: Resource, store: Store, policy: str | None, impact: Impact) -> Iterator[str]:
    """Yield the sentence that says whether a snapshot or backup outlives the store."""
    skip_snapshot = resource.get("skip_final_snapshot")
    is_of_rds = resource.type in _WITH_FINAL_SNAPSHOT
    if policy == "Snapshot" or _requests_final_snapshot(resource):
        yield "A final snapshot is taken"
    elif is_of_rds and (skip_snapshot.flag() or resource.address.format == CLOUDFORMATION):
        keeps_backups = resource.get("delete_automated_backups").flag() is False
        outcome = "but automated backups are kept" if keeps_backups else "and automated backups are deleted too"
        yield f"No final snapshot is taken, {outcome}"
    elif impact.has_backup:
        yield "A backup is declared, but check that it survives the deletion"
    elif store.kind not in _WITHOUT_BACKUPS:
        yield "No backup is declared"


def _requests_final_snapshot(resource: Resource) -> bool:
    """Return whether the resource enables a final snapshot, or names one and certainly doesn't skip it."""
    if resource.get("final_snapshot").flag():
        return True
    if not resource.get("final_snapshot_identifier"):
        return False
    skip_snapshot = resource.get("skip_final_snapshot")
    return not (skip_snapshot.flag() or skip_snapshot.is_hidden)


def describe_dependants(old: Address, revisions: Revisions) -> str:
    """Return a sentence on the flows or users that need the thing, with ". " in front, or "" if none is known."""
    # Take the flows from the head revision: a change that deletes a store has usually moved its users away too.
    flows = impact_of(revisions.new_address(old), revisions.after).flows
    return needed_by(Impact(flows, impact_of(old, revisions.before).users))


def needed_by(impact: Impact) -> str:
    """Return a sentence to append that names the flows that go down, or else the dependants, or ""."""
    if impact.flows:
        return f". Losing this resource takes down {name_flows(impact.flows, MAX_NAMED)}"
    return f". This resource was used by {name_list(impact.users)}" if impact.users else ""
