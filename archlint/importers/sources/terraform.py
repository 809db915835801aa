"""Imports Terraform and OpenTofu: HCL, the output of `show -json` for plans and states, and state files."""

from __future__ import annotations

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.resources import Cloud
from archlint.importers.drafting.sources import Sources
from archlint.importers.expanders.hcl.evaluated import EvaluatedFile, expand
from archlint.importers.expanders.plans.plan import TITLE, Plan, layout_of
from archlint.importers.reading.extents import extent_of_values
from archlint.importers.selection.gaps import Gap
from archlint.importers.sources.cloud.drafting import draft_resources
from archlint.knowledge.words import word_list
from archlint.production.parts import SourceFile
lazy from archlint.importers.expanders.hcl.resources import add_resources

_PLAN_ADVICE = "pass the output of `terraform show -json FILE`"
_TERRAFORM_FORMATS = ("Terraform", "Terragrunt")
_MONITORING_WORDS = word_list("module that may watch a queue")
_EXPORTED_BY = {
    ".tf": "pass its folder instead",
    ".tfplan": _PLAN_ADVICE,
    ".plan": _PLAN_ADVICE,
    "tfplan": _PLAN_ADVICE,
}


def recognises(file: SourceFile) -> bool:
    return isinstance(file, EvaluatedFile) or any(layout_of(part) for part in file.documents)


def advice_on(file: SourceFile) -> str | None:
    """Return advice if the file is the log of `terraform plan -json` instead of a plan, or else None."""
    is_log = any(part["@module"].text() == "terraform.ui" for part in file.documents[:1])
    return (
        "pass the output of `terraform show -json PLAN` instead of this `terraform plan -json` log" if is_log else None
    )


def _may_define_alarms(module: str) -> bool:
    """Return whether a module's name suggests alarms. A mere dashboard alerts nobody."""
    return any(word in module for word in (("alarm", "alert") if "dashboard" in module else _MONITORING_WORDS))


def draft_from(sources: Sources, draft: Draft) -> None:
    """Draft the cloud resources of Terraform's JSON plans and states, and of evaluated `.tf` files."""
    cloud = Cloud()
    for index, part in enumerate(part for file in sources.files for part in file.documents):
        kind = layout_of(part)
        if kind is not None:
            plan = Plan(part, kind, str(index), cloud)
            plan.add()
            draft.production.planned += plan.deletions()
            # Item 0 of an empty or missing list is false, not an error.
            draft.production.has_plan |= bool(part["resource_changes"][0])
            draft.production.is_plan_partial |= bool(part["errored"].flag() or part["deferred_changes"][0])
    if evaluated := [item for file in sources.files if isinstance(file, EvaluatedFile) for item in file.resources]:
        add_resources(evaluated, cloud)
    _skip_kubernetes_resources(sources)

    # Modules that weren't read may define alarms, and are missing from the bill.
    modules = (
        entry.subject.lower() for entry in sources.inventory.entries if entry.form.startswith(_TERRAFORM_FORMATS)
    )
    cloud.may_hide_alarms = any(map(_may_define_alarms, modules))
    draft_resources(cloud, draft, sources.searched)
    unread = [skipped for skipped in sources.inventory.of("unread") if skipped.form.startswith(_TERRAFORM_FORMATS)]
    if unread and (first := next(iter(cloud), None)) is not None:
        draft.top.add("system.billing.total", "resources that were not read", len(unread), first.origin)


def _skip_kubernetes_resources(sources: Sources) -> None:
    """Record each Terraform resource that deploys to Kubernetes as unread."""
    for file in sources.files:
        if not isinstance(file, EvaluatedFile):
            continue
        for resource in file.for_cluster:
            reason = f"`{resource.type}` deploys to Kubernetes"
            advice = "use `--from auto`"
            lines = extent_of_values([resource.body])
            gap = Gap(
                resource.body.file.name,
                "Terraform resource",
                reason,
                advice,
                subject=resource.type,
                fed_by=lines,
                key=resource.label,
            )
            sources.skip(gap)


IMPORTER = Importer(
    title=TITLE,
    recognises=recognises,
    draft_from=draft_from,
    expand=expand,
    can_say=("backup", "dead_letter", "disk.alert_at", "retries", "settings"),
    exported_by=_EXPORTED_BY,
    advice_on=advice_on,
)
