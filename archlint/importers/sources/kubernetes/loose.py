"""Handles autoscalers and disruption budgets whose kind, namespace or target is hidden by a placeholder."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.production.certainty import is_certain, may_select
from archlint.production.objects import Objects
from archlint.production.parts import UNKNOWN, Part


def mark_possible_targets_unknown(documents: Iterable[Part], objects: Objects) -> None:
    """Mark as uncertain each workload that an autoscaler or disruption budget with placeholders may apply to.

    Its spec becomes open, which means that it may have more settings than the file shows. An autoscaler, which has a
    scale target, also makes its replicas unknown.
    """
    for document in filter(_is_uncertain_scaler_or_budget, documents):
        scale_target = document["spec"]["scaleTargetRef"]
        budget_selector = document["spec"]["selector"]["matchLabels"]
        for item in (item for item in objects if item.spec["template"].is_mapping):
            if _is_resolved_normally(document, item.part):
                continue
            if scale_target and (not is_certain(scale_target["name"]) or scale_target["name"].text() == item.name):
                item.spec.value.put("replicas", item.spec["replicas"].with_value(UNKNOWN))
                item.spec.value.is_open = True
            elif not scale_target and may_select(budget_selector, item.spec["template"]["metadata"]["labels"]):
                item.spec.value.is_open = True


def _is_uncertain_scaler_or_budget(document: Part) -> bool:
    """Return whether a document is an autoscaler or budget whose namespace, kind or target is not certain."""
    spec = document["spec"].value
    if not isinstance(spec, dict) or spec.keys().isdisjoint(("scaleTargetRef", "minAvailable", "maxUnavailable")):
        return False
    return not all(map(is_certain, (document["metadata"]["namespace"], *_identifying_fields(document))))


def _identifying_fields(document: Part) -> tuple[Part, ...]:
    """Return the `apiVersion` and `kind` of a document, and the kind and name of its scale target if it has one."""
    fields = document["apiVersion"], document["kind"]
    if not document["spec"].value.get("scaleTargetRef"):
        return fields
    target = document["spec"]["scaleTargetRef"]
    return (*fields, target["kind"], target["name"])


def _is_resolved_normally(document: Part, workload: Part) -> bool:
    """Return whether the usual matching can pair the autoscaler or budget with workloads of this one's namespace."""
    # The same placeholder in both is assumed to be the same namespace.
    namespace, workload_namespace = (part["metadata"]["namespace"] for part in (document, workload))
    return all(map(is_certain, _identifying_fields(document))) and namespace.text() == workload_namespace.text()
