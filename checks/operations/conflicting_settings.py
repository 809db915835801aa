"""Settings of one resource or object that its platform rejects together."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.precautions.table import PrecautionTarget
from archlint.fix import capitalised
from archlint.plugin import WARNING, Unknown, check
from archlint.production.conflicts import Constraint, Settings, has_constraints, settings_of
from archlint.production.findings import CautionedFinding, FileFinding
from archlint.production.model import Production
from archlint.production.objects import Object
from archlint.production.resources import Resource


@check("OPS117", "conflicting-settings", severity=WARNING, applies=has_constraints, harm=3, when=3)
def conflicting_settings(deployed: Object | Resource, production: Production) -> Iterator[FileFinding]:
    """A resource combines settings that its platform rejects.

    What it finds: redundancy, scaling and rollout settings that conflict in Terraform, CloudFormation, Kubernetes or
    Compose files. For example:

    - a Multi-AZ RDS instance with a pinned availability zone
    - Cloud SQL for MySQL with high availability but no binary log
    - high availability on an instance size that doesn't support it
    - a node count that doesn't match the listed zones or subnets
    - a Deployment with both the `Recreate` strategy and `rollingUpdate`

    Why it matters: the deploy fails, so you don't get the redundancy that the file declares. Some conflicts are only
    rejected on creation, so they go unnoticed until you rebuild after a disaster. And once an RDS instance has failed
    over, Terraform plans to replace it to restore the pinned zone.

    At 3 AM: a deploy or restore fails with a validation error. Correct the setting, and check that the plan replaces
    nothing before you apply it.

    How to fix: change the setting shown in the finding.

    When it is wrong: the provider has lifted the restriction, or a pipeline overrides one of the values. Attributes in
    `ignore_changes` aren't checked. Nor is a pinned zone in a plan or state, because these show the current zone.

    Sources: Amazon RDS API model, `CreateDBInstance`, https://github.com/boto/botocore; and those in
    `archlint/knowledge/setting_conflicts.tsv`.

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # main.tf
        resource "aws_db_instance" "orders" {
          engine            = "postgres"
          multi_az          = true
          availability_zone = "eu-west-1a"
        }

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # main.tf
        resource "aws_db_instance" "orders" {
          engine                  = "postgres"
          multi_az                = true
          backup_retention_period = 7
        }
    """
    settings = settings_of(deployed)
    applicable = [row for row in settings.constraints if row.is_reported and settings.applies(row)]
    broken_by_key: dict[str, Constraint] = {}
    unknown_keys = []
    for constraint in applicable:
        holds = settings.holds(constraint.required)
        if holds is False:
            broken_by_key[constraint.required.key] = constraint
        elif holds is None:
            unknown_keys.append(constraint.required.key)
    for constraint in broken_by_key.values():
        yield _conflict_finding(deployed, settings, constraint)
    if unknown_keys and not broken_by_key and settings.is_complete:
        raise Unknown(settings.spelling(unknown_keys[0]))


def _conflict_finding(deployed: Object | Resource, settings: Settings, constraint: Constraint) -> FileFinding:
    """Return the finding for a setting that is missing or has the wrong value, given another setting."""
    name = deployed.name if isinstance(deployed, Object) else deployed.label
    key = constraint.required.key
    other_key = next(other for other in constraint.keys if other != key)
    other = settings.part(other_key)
    wrong = settings.part(key)  # falsy if the required setting is absent

    correction = settings.correction(constraint)
    further_changes = list(settings.companions({key: correction.value}))
    target = PrecautionTarget(name, frozenset([deployed.address.type]), conditions=frozenset([deployed.address.format]))
    problem = f"conflicting `{other.name}` and `{wrong.name}`" if wrong else f"`{other.name}` without `{wrong.name}`"
    sentences = [f"{correction.instruction}.", *(step.as_companion for step in further_changes)]
    precautions = [step.precaution(target, "") for step in (correction, *further_changes)]
    return CautionedFinding(
        at=(wrong or other).origin,
        summary=f"'{name}' has {problem}",
        message=f"'{name}' has {problem}. A deploy can fail, because {constraint.reason}",
        remedy=capitalised(" ".join(sentences)),
        precautions=tuple(precaution for precaution in precautions if precaution),
        related=((other.origin, "conflicts with this setting"),) if wrong else (),
        key=key,
    )
