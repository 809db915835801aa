"""A plan of Terraform that deletes stored data."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.checks.changes.leftovers import is_short_lived
from archlint.checks.changes.losses import consequences, impact_of, loses_data, needed_by
from archlint.plugin import INFO, WARNING, Trait, Unknown, check
from archlint.production.findings import FileFinding
from archlint.production.model import Production
from archlint.production.naming import short_list
from archlint.production.stores import store_at


@check("CHG002", "plan-destroys-store", severity=WARNING, core=True, harm=5, when=3, traits=(Trait.LOSES_DATA,))
def plan_destroys_store(production: Production) -> Iterator[FileFinding]:
    """A Terraform plan deletes or replaces a datastore.

    What it finds: a `delete` action on a database, table, bucket, queue, stream, disk, log group, key or certificate in
    the output of `terraform show -json PLAN`. This check doesn't need `--new-since`.

    - For providers other than AWS, Google and Azure, resource types are recognised by their suffix, such as `_database`
      or `_volume`.
    - A log group with a retention of a week or less is reported as info.
    - Resources that the plan only forgets or updates are not reported.
    - A plan that failed or has deferred changes is not checked.

    Why it matters: one `-/+` in a hundred-line plan is easy to miss, and the pipeline then applies it.

    At 3 AM: the application finds no data. Stop its writes, and restore the latest snapshot or backup.

    How to fix: revert the attribute shown in the finding, or add a `moved` or `removed` block.

    When it is wrong: the deletion is intentional.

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
        resource = deletion.resource
        store = store_at(deletion.resource.address)
        if store is None or not loses_data(resource, store, "Delete"):
            continue
        # A certificate that is created before the old one is deleted is only renewed.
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
            summary=f"the Terraform plan {verb} '{resource.label}'",
            message=f"The Terraform plan {action}{consequences(resource, store, 'Delete', production)}"
            f"{needed_by(impact_of(resource.address, production))}",
            quoted=tuple(deletion.attributes),
            remedy=remedy,
        )
    if production.is_plan_partial:
        raise Unknown("a complete plan")
