"""Writes the advice for a flow that a dependency limits: work without it, measure it, or lower the SLO."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from archlint.analysis.duplicates.harm import Harm, harm_of_call
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.technology import keeps_objects, runs
from archlint.checks.fixes.alternatives import quoted_on_each
from archlint.common.phrases import listed_names
from archlint.fix import joined, manual_step
from archlint.plugin import Call, Component, External, Flow, Remedy, edit, stated
from archlint.system.naming import name_targets
lazy from archlint.analysis.name_servers import looks_like_dns

_CACHED = "fallback: {use: cached}"
_DEGRADE = "fallback: degrade"

_USUAL_OBJECTIVES = (99.999, 99.995, 99.99, 99.95, 99.9, 99.5, 99, 98, 95, 90)
"""Common availability SLOs in percent, highest first."""


def work_without(dependency: Component, flow: str) -> Remedy:
    """Return the advice to let the flow work without the dependency, with no final period.

    Only the team knows whether a stale or delayed response is acceptable, so the advice starts with that condition.
    """
    name = dependency.short_label
    calls = _calls_for(dependency, flow)
    if manual_fallbacks := [call for call in calls if stated(call.spec, "fallback.automatic") is False]:
        return _switch_automatically(manual_fallbacks, name)
    writes = [call for call in calls if call.writes]
    if isinstance(dependency, External) and any(harm_of_call(write) is Harm.HARMFUL for write in writes):
        return manual_step(
            f"If '{flow}' must work while '{name}' is down, add a second provider under `externals`. "
            f"On the call, replace `to` with `any_of: [{name}, SECOND]` and set `retries: {{on: [connect]}}`",
            changes="retries.on: [connect]",
            at=writes[0],
        )
    if writes and not keeps_objects(dependency):
        return manual_step(f"If '{flow}' doesn't need to wait for '{name}', {_queue_the_write(writes[0])}")
    if looks_like_dns(dependency):
        return _second_dns_provider(dependency, "on the call" if calls else "under `depends_on`")
    if not calls:
        return _continue_without(dependency, flow)
    if all(call.reads for call in calls):
        return (
            f"If '{flow}' can tolerate stale data, serve cached responses while '{name}' is down ("
            + quoted_on_each(_CACHED, calls)
            + " on the call)"
        )
    return (
        f"If '{flow}' can work without '{name}', return a degraded response during an outage ("
        + quoted_on_each(_DEGRADE, calls)
        + " on the call)"
    )


def _second_dns_provider(dependency: Component, place: str) -> Remedy:
    return manual_step(
        f"Add a second DNS provider with the same records as '{dependency.short_label}', and list it under `externals` "
        f"(`fallback: {{use: alternate, to: SECOND}}` {place})"
    )


def _continue_without(dependency: Component, flow: str) -> Remedy:
    """Return the advice for a dependency that is needed without a call."""
    advice = f"If '{flow}' can work without '{dependency.short_label}', make the dependency optional"
    needs = [edge.item for edge in dependency.incoming if edge.kind == "depends_on"]
    if not needs:  # it is behind a cache, or something runs on it
        return advice
    otherwise = ". If not, add a second provider as its `fallback`" if isinstance(dependency, External) else ""
    return advice + " (" + quoted_on_each("required: false", needs) + " under `depends_on`)" + otherwise


def _switch_automatically(calls: Sequence[Call], name: str) -> Remedy:
    """Return the advice for calls whose fallback someone must switch on."""
    advice = f"Automate the manual fallback in '{calls[0].caller.label}', as requests fail until someone switches over"
    second = calls[0].fallback
    # A write that has timed out may be done, so the second provider must not get it too.
    if second is not None and any(call.may_write for call in calls):
        any_of = f"`any_of: [{name}, {second.short_label}]`, and set `retries: {{on: [connect]}}`"
        return manual_step(
            f"{advice}. Replace `to` and `fallback` with {any_of}", changes="retries.on: [connect]", at=calls[0]
        )
    return advice + " (" + quoted_on_each("fallback.automatic: true", calls) + " on the call)"


def work_without_enough(
    dependencies: Sequence[Component], flow: str, is_enough: Callable[[Sequence[Component]], bool]
) -> Remedy:
    """Return advice to add a fallback for the first dependency, and for as many others as the SLO requires.

    `is_enough` tells whether the flow meets its SLO once the given dependencies have fallbacks.
    """
    first, *others = dependencies
    advice = work_without(first, flow)
    if not _takes_a_fallback(first, flow) or is_enough([first]):
        return advice
    candidates = [other for other in others if _takes_a_fallback(other, flow)]
    for count in range(1, len(candidates) + 1):
        if is_enough([first, *candidates[:count]]):
            return advice + ". That alone isn't enough, so also set " + _fallbacks(candidates[:count], flow)
    return advice


def _takes_a_fallback(dependency: Component, flow: str) -> bool:
    """Return whether a cached or degraded response can replace the dependency: the flow calls it, but never writes."""
    calls = _calls_for(dependency, flow)
    return bool(calls) and not any(call.writes for call in calls) and not looks_like_dns(dependency)


def _fallbacks(dependencies: Sequence[Component], flow: str) -> Remedy:
    """Return a phrase such as "`fallback: degrade` on each call to 'tax' and 'fraud'", with its edits."""
    by_statement: dict[str, list[Component]] = {}
    for dependency in dependencies:
        only_reads = all(call.reads for call in _calls_for(dependency, flow))
        by_statement.setdefault(_CACHED if only_reads else _DEGRADE, []).append(dependency)
    phrases = []
    for statement, targets in by_statement.items():
        calls = [call for target in targets for call in _calls_for(target, flow)]
        names = listed_names([target.short_label for target in targets])
        phrases.append(quoted_on_each(statement, calls) + " on each call to " + names)
    return joined(", and ", phrases)


def _calls_for(dependency: Component, flow: str) -> Sequence[Call]:
    """Return the calls to the dependency that the flow needs, or else all calls to it."""
    return [call for call in dependency.incoming_calls if _is_made_for(call, flow)] or dependency.incoming_calls


def _is_made_for(call: Call, flow: str) -> bool:
    return call.is_required and (not restriction_of(call) or flow in restriction_of(call))


def _queue_the_write(call: Call) -> str:
    """Return advice to queue the write on an existing durable broker, or on a new broker if there is none."""
    queue = f"{call.called.replace('/', '-')}-writes"
    sender = f"a consumer that replays the writes when {name_targets(call)} recovers"
    for broker in call.system.brokers.values():
        if broker.spec.topics and not _is_volatile(broker) and broker is not call.target:
            fallback = f"fallback: {{use: queue, to: {broker.name}/{queue}}}"
            return f"queue the write (`{fallback}` on the call). Add that topic and {sender}"
    return f"queue the write (`fallback: {{use: queue, to: {queue}}}` on the call). Add that broker and {sender}"


def _is_volatile(broker: Component) -> bool:
    return runs(broker, "redis", "valkey") or stated(broker.spec, "durability.acknowledged_after") == "memory"


def measure_instead_of_sla(service: str) -> Remedy:
    """Return advice to declare a service's measured availability, with no final period. `service` is quoted."""
    # A second provider isn't realistic for a service like S3, and its SLA only defines refunds.
    return manual_step(
        f"Check your monitoring for the actual availability of {service}, which is usually above its SLA. "
        f"Then declare it on {service}, for example `measured: {{availability: 99.99%}}`"
    )


def lower_objective(flow: Flow, availability: float) -> Remedy:
    """Return advice to adopt the highest common SLO that this availability meets, with no final period."""
    reachable = (percent for percent in _USUAL_OBJECTIVES if not exceeds(100 - 100 * availability, 100 - percent))
    percent = next(reachable, None)
    target = "" if percent is None else " to " + edit("slo.availability", f"{percent}%", flow)
    return f"Lower the '{flow.name}' SLO" + target + " (`slo`)"
