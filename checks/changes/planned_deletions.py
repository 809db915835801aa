"""A plan of Terraform that deletes stored data."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.checks.changes.leftovers import is_short_lived
from archlint.checks.changes.losses import consequences, impact_of, loses_data, needed_by
from archlint.checks.summaries import fitting
from archlint.plugin import INFO, WARNING, Trait, Unknown, check
from archlint.production.findings import FileFinding
from archlint.production.model import Production
from archlint.production.naming import short_list
from archlint.production.stores import store_at


@check("CHG002", "plan-destroys-store", severity=WARNING, harm=5, when=3, traits=(Trait.LOSES_DATA,))
def plan_destroys_store(production: Production) -> Iterator[FileFinding]:
    """A plan of Terraform deletes or replaces a store.

    What it finds: in what `terraform show -json PLAN` prints, a database, table, bucket, queue, stream, disk, log
    group, key or certificate with the action `delete`. It needs no `--new-since`. The types of other providers than
    AWS, Google and Azure count by their last word, such as `_database` or `_volume`. A log group that keeps a week or
    less is information.

    Why it matters: one `-/+` among a hundred lines of a plan is easy to miss, and a pipeline applies it.

    At 3 AM: the application finds no data. Stop its writes, and restore the last snapshot or backup.

    How to fix: keep the old value of the attribute that the finding names, or add a `moved` or `removed` block.

    When it is wrong: you mean to delete it. A resource that the plan only forgets or updates is not reported.
    A plan that has failed, or that defers changes, is not evaluated.

    Sources: Terraform, JSON output format: https://developer.hashicorp.com/terraform/internals/json-format

    Risky:
        archlint: 1
        system: {name: shop}
        from: {terraform: plan.json}
        --- # plan.json
        {"format_version": "1.2", "planned_values": {}, "resource_changes": [
          {"type": "aws_sqs_queue", "name": "orders", "change": {"actions": ["delete"]}}]}

    Safe:
        archlint: 1
        system: {name: shop}
        from: {terraform: plan.json}
        --- # plan.json
        {"format_version": "1.2", "planned_values": {}, "resource_changes": [
          {"type": "aws_sqs_queue", "name": "orders", "change": {"actions": ["forget"]}}]}
    """
    for deletion in production.planned:
        resource, store = deletion.resource, store_at(deletion.resource.address)
        if store is None or not loses_data(resource, store, "Delete"):
            continue
        if store.kind == "certificate" and resource.creates_first:
            continue
        names = short_list([f"`{name}`" for name in deletion.attributes])
        action = f"deletes the {store.noun} '{resource.address}'"
        if deletion.is_replaced:
            action += " and recreates it empty"
            action += f", because of the change to {names}" if names else ""
        verb = "replaces" if deletion.is_replaced else "deletes"
        remedy = (
            f"Revert {names}." if names else "Don't apply this plan. Add a `moved` or `removed` block to keep the data."
        )
        yield FileFinding(
            at=resource.origin,
            about=resource.address,
            severity=INFO if is_short_lived(resource, store) else None,
            summary=fitting(f"the Terraform plan {verb} '{resource.label}'", f"the plan {verb} '{resource.label}'"),
            message=f"The Terraform plan {action}{consequences(resource, store, 'Delete', production)}"
            f"{needed_by(impact_of(resource.address, production))}",
            quoted=tuple(deletion.attributes),
            remedy=remedy,
        )
    if production.is_plan_partial:
        raise Unknown("a complete plan")
