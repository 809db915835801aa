"""Objectives as OpenSLO v1. The limits are those that its SDK for Go validates."""

from __future__ import annotations

from archlint.analysis.requests.slo_scope import SloScope
from archlint.knowledge.metrics.mapping import MetricMapping
from archlint.queries.monitoring.objectives import Objective, distinct_names, dns_label, duration, objectives_of
from archlint.queries.monitoring.rules import is_selected
from archlint.queries.monitoring.series import Series, first_of
from archlint.report.analysis.yaml_text import as_yaml
from archlint.system.elements import Flow

HEAD = (
    "# Written by `archlint slo`. To use different metric or label names, set `metrics` in archlint.toml.\n"
    "# A latency SLO needs a histogram bucket boundary at its threshold.\n"
)
LONGEST_DESCRIPTION = 1050


def as_openslo(scope: SloScope, mapping: MetricMapping, of: Flow | None = None) -> str:
    """Return OpenSLO YAML with a document for each objective. `of` selects one flow."""
    notes, documents = [], []
    for objective, name in distinct_names(objectives_of(scope), with_system=False).items():
        if not is_selected(objective.flow, of):
            continue
        if _rounded_target(objective) < 1:
            documents.append("---\n" + as_yaml(_slo_document(objective, name, mapping)))
        else:
            notes.append(f"# note: skipped the 100% SLO of '{objective.flow.label}'; OpenSLO needs a lower target\n")
    return "".join((HEAD, *notes, *documents))


def _rounded_target(objective: Objective) -> float:
    return round(objective.target, 14)


def _slo_document(objective: Objective, name: str, mapping: MetricMapping) -> dict[str, object]:
    description = objective.flow.spec.description or f"{objective.measure} of {objective.flow.name}"
    ratio = {
        part: {"metricSource": {"type": "Prometheus", "spec": {"query": query}}}
        for part, query in _queries(objective, mapping).items()
    }
    return {
        "apiVersion": "openslo/v1",
        "kind": "SLO",
        "metadata": {"name": name},
        "spec": {
            "service": dns_label(objective.entry.name),
            "description": description[:LONGEST_DESCRIPTION],
            "indicator": {"metadata": {"name": name}, "spec": {"ratioMetric": {"counter": True, **ratio}}},
            "timeWindow": [{"duration": duration(objective.window), "isRolling": True}],
            "budgetingMethod": "Occurrences",
            "objectives": [{"displayName": name, "target": _rounded_target(objective)}],
        },
    }


def _queries(objective: Objective, mapping: MetricMapping) -> dict[str, str]:
    """Return the PromQL queries that count the good requests and all requests of an objective."""
    series = Series(objective.entry, mapping)
    limit = objective.latency
    if limit is None:
        requests = series.served(objective.flow)
        total = [f"sum({source.with_status()})" for source in requests]
        # Without any failure there is no series, so `vector(0)` stands in for it.
        failed = [f"sum({' or '.join(source.failures())}) or vector(0)" for source in requests]
        good = [f"{count} - ({failures})" for count, failures in zip(total, failed, strict=True)]
    else:
        requests = series.timed(objective.flow)
        total = [f"sum({source.timed})" for source in requests]
        good = [f"sum({source.fast(limit)})" for source in requests]
    return {"good": first_of(good), "total": first_of(total)}
