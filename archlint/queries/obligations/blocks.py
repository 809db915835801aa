"""Claims of the capabilities that a manifest requires and the patterns that it declares, with the proof of each."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.requirements import Requirement, stated_labels
from archlint.engine.findings.priority import reach
from archlint.plugin import show
from archlint.queries.obligations.criteria import flow_condition, user_condition
from archlint.queries.obligations.model import TRIALS, Obligation, with_experiment_dates
from archlint.system.elements import (
    NONE,
    Component,
    System,
    given,
    stated,
)

PASSES: Mapping[str, str] = {
    "BoundedStaleness": "none of 10,000 reads is more than {time} stale",
    "FaultTolerance": "no acknowledged write is lost, and requests succeed with {count} of the nodes down",
    "EventualConsistency": "no records differ once the replicas have caught up",
    "SubMillisecondRead": "p99 < 1ms at peak",
    "PredictableTail": "p99 < 10 x p50 on each of 7 days",
    "ElasticScale": "10x the nodes serve at least 8x the load",
    "HorizontalScale": "2x the nodes serve at least 1.6x the load",
    "ConstantTime": "requests take at most 1.2x as long with 10x the data",
    "RealTimeMetrics": "the failure is visible within 1m",
    "DistributedTracing": "99% of sampled traces have no gaps",
}
CHECKED_BY_SLO = frozenset({"HighAvailability", "GracefulDegradation", "ElasticCapacity", "MultiTenancy"})
"""Capabilities that hold if the flow meets its SLO."""
NO_VIOLATION = "there are no violations in 10,000 operations"


def block_claims(system: System, analyses: Analyses) -> Iterator[Obligation]:
    """Yield an obligation for each required capability and each declared pattern of a system."""
    for label in stated_labels(system):
        if isinstance(label, Requirement) and (block := analyses.knowledge.block(label.capability)) is not None:
            yield with_experiment_dates(
                Obligation(
                    claim=f"'{label.at.name}' provides {given(label.at.spec.requires)[label.index]}",
                    method="; ".join(block.proof),
                    passes=_pass_condition(label, analyses),
                    trial=TRIALS["capability"],
                    target=f"{label.capability}-{label.at.name}",
                    at=label.at,
                    field="requires",
                    reach=2,
                )
            )
    for component in system.components.values():
        for name in stated(component.spec, "patterns") or ():
            block = analyses.knowledge.block(f"pattern/{name}") or analyses.knowledge.block(name)
            if block is not None and not _has_specific_claim(block.id, component):
                yield with_experiment_dates(
                    Obligation(
                        claim=f"the `{name}` pattern works in '{component.label}'",
                        method="; ".join(block.proof),
                        passes=f"all results are correct, and {user_condition(component, analyses)[0]}",
                        trial=TRIALS["pattern"],
                        target=f"{block.id}-{component.name}",
                        at=component,
                        field="patterns",
                        reach=reach(component, analyses.objectives),
                    )
                )


def _pass_condition(required: Requirement, analyses: Analyses) -> str:
    """Return the condition under which the test of a required capability has passed, in words."""
    flows = [flow for flow in analyses.promises.flows if required.at in (flow, flow.system)]
    if required.capability in CHECKED_BY_SLO:
        return flow_condition(flows[0]) if flows else "no user requests fail"
    parameter = required.figure or 1
    return PASSES.get(required.capability, NO_VIOLATION).format(time=show(parameter, "s"), count=show(parameter))


def _has_specific_claim(pattern: str, component: Component) -> bool:
    """Return whether the component's fields configure the pattern, so that a more specific claim covers it."""
    shown = {
        "outbox": any(publish.is_relayed for publish in getattr(component, "publishes", ())),
        "bulkhead": any(call.spec.bulkhead not in (None, NONE) for call in getattr(component, "calls", ())),
        "saga": bool(component.system.transactions),
    }
    return shown.get(pattern, False)
