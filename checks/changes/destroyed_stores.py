"""A change that deletes stored data, or replaces its store by an empty one."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.common.phrases import as_sentence
from archlint.plugin import WARNING, Trait, check, either
from archlint.production.changes import Change, Revisions
from archlint.production.edited_fields import EditedField
from archlint.production.findings import FileFinding
from archlint.production.objects import Object
from archlint.production.resources import Resource
lazy from archlint.checks.changes.store_findings import findings_in_files


@check("CHG001", "store-destroyed", severity=WARNING, core=True, harm=5, when=3, traits=(Trait.LOSES_DATA,))
def store_destroyed(change: Change[Object | Resource] | EditedField, revisions: Revisions) -> Iterator[FileFinding]:
    """A change deletes stored data, or replaces a datastore with an empty one.

    What it finds: changes that destroy a database, table, bucket, queue, stream, disk, log group, key or certificate.
    With `--new-since`, it reports:

    - a resource that is removed from the files, or that Flux or Argo CD no longer apply. It isn't reported if they are
      known not to prune it
    - a Namespace that Flux or Argo CD prune while it holds data
    - a resource whose address changes without a `moved` block (a new label, key or logical ID, or a switch from `count`
      to `for_each`)
    - an attribute change that forces replacement, such as a different KMS key, region or project. A newly added
      attribute counts if its default is known
    - a PersistentVolumeClaim, StatefulSet or Compose data mount whose name, namespace or host folder changes
    - a datastore or broker that switches to a new, empty PersistentVolumeClaim
    - a new image or version that is documented to reject the data on its volume, such as an older Elasticsearch
    - a new image that keeps its data outside the mounted volume, or another `subPath` on the data mount
    - a disk that shrinks
    - in a manifest, a new `partition_key` on a table whose key can't be changed, or another edit that replaces a
      datastore, broker or topic, such as making an SQS queue FIFO. A cache only counts with `backed_by: none` or
      `holds_jobs`

    Two cases are reported as info: a log group with a retention of a week or less, and a dead-letter queue that is
    deleted along with its source. A manifest doesn't deploy anything, so a datastore that is renamed or removed there
    is only listed.

    Why it matters: the edit looks harmless, such as fixing a typo in a label or renaming the master user. But the
    deploy deletes the datastore and creates an empty one. The finding shows whether a copy of the data survives and
    which flows go down.

    At 3 AM: the application starts and finds no data. Stop its writes, restore the latest snapshot or backup, and point
    the application at the restored data.

    How to fix: add a `moved` block, or keep the old name or value. To stop managing a datastore without deleting it,
    use a `removed` block with `destroy = false`, or deploy `DeletionPolicy: Retain` first. If the deletion is
    intentional, suppress the finding.

    When it is wrong: the state was moved manually, or the datastore or its old version was never deployed. Also,
    OpenTofu 1.11 keeps a module when `count = 1` is added or removed, whereas Terraform doesn't.

    The check can also miss deletions. It can't see unknown values, anything in a registry module beyond its main
    resources, or rare replacements that only certain values trigger. CHG002 covers all of these by reading a Terraform
    plan.

    Sources: `createOnlyProperties` in the CloudFormation schemas, plans from the Terraform AWS provider, and `ForceNew`
    in the Google and Azure providers. archlint/knowledge/replacements.tsv lists the source for each resource type,
    unreadable_data.tsv for each version, and data_paths.tsv for each image.

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # main.tf, before
        resource "aws_sqs_queue" "ordrs" { name = "orders" }
        --- # main.tf
        resource "aws_sqs_queue" "orders" { name = "orders" }

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # main.tf, before
        resource "aws_sqs_queue" "ordrs" { name = "orders" }
        --- # main.tf
        resource "aws_sqs_queue" "orders" { name = "orders" }
        moved {
          from = aws_sqs_queue.ordrs
          to   = aws_sqs_queue.orders
        }
    """
    if not isinstance(change, EditedField):
        yield from findings_in_files(change, revisions)
    elif change.effect == "replaced" and change.shown:
        yield FileFinding(
            at=change.at,
            summary=f"{change.owner} will be recreated empty",
            message=f"{change.text}. {as_sentence(change.shown).removesuffix('.')}",
            remedy=either(f"Revert `{change.field}`", "Add its replacement under a new name, and migrate the data"),
        )
    elif change.effect == "replaced":  # a new partition key
        yield FileFinding(
            at=change.at,
            summary=f"new partition key for {change.owner} needs a new table",
            message=f"{change.text}. The key can't be changed in place, so all data must be copied to a new table",
            remedy=either(
                "Create a second table with the new key, migrate the data, then remove the old table",
                f"Keep the old key (`{change.before}`)",
            ),
        )
