"""Writes the advice for a flow that a dependency limits: work without it, measure it, or promise less."""

from __future__ import annotations

from archlint.analysis.duplicates.harm import Harm, harm_of_call
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.technology import keeps_objects, runs
from archlint.checks.alternatives import quoted_on_each
from archlint.fix import manual_step
from archlint.plugin import Call, Component, External, Flow, Remedy, edit, stated

_USUAL_OBJECTIVES = (99.999, 99.995, 99.99, 99.95, 99.9, 99.5, 99, 98, 95, 90)
"""The percentages that people promise, the highest first."""


def work_without(dependency: Component, flow: str) -> Remedy:
    """Return the advice to let the flow work without the dependency, with no final period.

    Only the team knows whether an old or a late answer will do, so the advice starts with that condition.
    """
    name = dependency.short_label
    calls = [call for call in dependency.incoming_calls if _is_made_for(call, flow)] or dependency.incoming_calls
    writes = [call for call in calls if call.writes]
    if isinstance(dependency, External) and any(harm_of_call(write) is Harm.HARMFUL for write in writes):
        return manual_step(
            f"If {flow} must work while {name} is down, add a second provider under `externals`, "
            f"and replace `to` on the call by `any_of: [{name}, SECOND]` with `retries: {{on: [connect]}}`"
        )
    if writes and not keeps_objects(dependency):
        return manual_step(f"If {flow} can answer before {name} has the write, {_queue_the_write(writes[0])}")
    if not calls:
        needs = [edge.item for edge in dependency.incoming if edge.kind == "depends_on"]
        if not needs:  # it is behind a cache, or something runs on it
            return f"If {flow} can answer without {name}, let it continue while that is down"
        optional = quoted_on_each("required: false", needs)
        return (
            f"If {flow} can answer without {name}, let it continue while that is down ("
            + optional
            + " under `depends_on`)"
        )
    if all(call.reads for call in calls):
        return (
            f"If an old answer of {name} is safe for {flow}, use the last one while {name} is down ("
            + quoted_on_each("fallback: {use: cached}", calls)
            + " on the call)"
        )
    return (
        f"If {flow} can answer without {name}, leave that part out while it is down ("
        + quoted_on_each("fallback: degrade", calls)
        + " on the call)"
    )


def _is_made_for(call: Call, flow: str) -> bool:
    return call.is_required and (not call.made_for or flow in call.made_for)


def _queue_the_write(call: Call) -> str:
    """Return the instruction to keep a write in a new queue, on a broker of the system that keeps it on disk."""
    queue = f"{call.called.replace('/', '-')}-writes"
    sender = f"a consumer that sends the queued writes to {call.called} when it is back"
    for broker in call.system.brokers.values():
        if broker.spec.topics and not _is_volatile(broker) and broker is not call.target:
            fallback = f"fallback: {{use: queue, to: {broker.name}/{queue}}}"
            return f"queue the write (`{fallback}` on the call). Add that topic, and {sender}"
    return f"queue the write (`fallback: {{use: queue, to: {queue}}}` on the call). Add that broker, and {sender}"


def _is_volatile(broker: Component) -> bool:
    return runs(broker, "redis", "valkey") or stated(broker.spec, "durability.acknowledged_after") == "memory"


def measure_instead_of_sla(service: str) -> Remedy:
    """Return the advice to state what a managed service delivers, with no final period."""
    # Nobody buys a second S3. Its SLA only says what is refunded.
    return manual_step(
        f"Look up in your monitoring how available {service} really is (usually above its SLA), "
        f"and state your figure on {service}, as in `measured: {{availability: 99.99%}}`"
    )


def lower_objective(flow: Flow, availability: float) -> Remedy:
    """Return the advice to promise the highest usual objective that this availability meets, with no final period."""
    reachable = (percent for percent in _USUAL_OBJECTIVES if not exceeds(100 - 100 * availability, 100 - percent))
    percent = next(reachable, None)
    target = "" if percent is None else " to " + edit("slo.availability", f"{percent}%", flow)
    return f"Lower the objective of {flow.name}" + target + " (`slo`)"
