"""Claims that a component works while a dependency is down or slow."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.evidence import Evidence, latest, of_control, of_protection, of_rehearsals
from archlint.engine.findings.priority import reach
from archlint.plugin import show
from archlint.queries.obligations.criteria import caller_condition
from archlint.queries.obligations.limits import PassCriteria, latency_text
from archlint.queries.obligations.model import TRIALS, Obligation, with_experiment_dates
from archlint.system.elements import NONE, Call, Client, Component, DependsOn, System, stated

USUAL_WINDOW = 30.0
"""Seconds in which a breaker without a `window` should open."""
USUAL_DELAY, DEFAULT_FAIL_FAST_SECONDS = 10.0, 1.0
"""Seconds, for a call without a timeout: the delay added to its target, and the limit for failing fast."""
FAIL_FAST_PERCENTILE = 95.0
"""The percent of requests that must fail fast: an open breaker lets a few through to test the target."""


def dependency_claims(system: System, analyses: Analyses) -> Iterator[Obligation]:
    """Yield the obligations that components work while a dependency is slow or lost."""
    for call in system.calls:
        if call.targets and not isinstance(call.caller, Client):
            yield from _slow_target_claims(call, analyses)
            yield from _lost_target_claims(call, analyses)
    for component in system.components.values():
        for needed in component.depends_on:
            yield from _lost_target_claims(needed, analyses)


def _slow_target_claims(call: Call, analyses: Analyses) -> Iterator[Obligation]:
    """Yield the obligation that a caller stays fast while its target is slow, if it has a breaker or bulkhead."""
    control = next(
        (name for name in ("circuit_breaker", "bulkhead") if stated(call.spec, name) not in (None, NONE)), ""
    )
    if not control:
        return
    caller = call.caller
    target = call.targets[0]
    timeout = call.timeout if call.has_timeout else None
    delay = USUAL_DELAY if timeout is None else timeout * 2
    passes, missing, limits = _slow_target_condition(call, control, timeout, delay, analyses)
    yield Obligation(
        claim=f"'{caller.label}' stays fast while '{target.label}' is slow",
        method=f"add {show(delay, 's')} of latency to '{target.label}' for 5m",
        passes=passes,
        trial=TRIALS["dependency-latency"],
        target=target.name,
        at=call,
        field=f"{control}.proven",
        reach=reach(caller, analyses.objectives),  # a slow optional dependency still ties up workers
        evidence=_slowness_evidence(call, control),
        missing=missing,
        limits=limits,
    )


def _slow_target_condition(
    call: Call, control: str, timeout: float | None, delay: float, analyses: Analyses
) -> tuple[str, tuple[str, ...], PassCriteria | None]:
    """Return when a test that delays the call's target passes: (text, fields missing for it, numeric criteria).

    `control` is the safeguard under test: "circuit_breaker" or "bulkhead".
    """
    window = stated(call.spec, "circuit_breaker.window")
    opens_after = float(window) if isinstance(window, float | int) else USUAL_WINDOW
    passes, missing, limits = caller_condition(call, analyses)
    limits = replace(limits, delay=delay)
    latency_targets = [seconds for _, seconds in limits.latencies]

    if call.is_required and not _claims_a_fallback(call) and len(call.targets) == 1:
        # Requests that need the target can't succeed, so test only that the failure is contained.
        target = call.targets[0]
        if control == "bulkhead":
            return f"with the bulkhead full, only requests that need '{target.label}' fail", (), None
        fail_within = min([timeout or DEFAULT_FAIL_FAST_SECONDS, *latency_targets[-1:]])
        latency = latency_text(FAIL_FAST_PERCENTILE, fail_within)
        passes = f"after {show(opens_after, 's')}, requests that need '{target.label}' fail fast ({latency})"
        limits = PassCriteria(
            success=FAIL_FAST_PERCENTILE / 100,
            latencies=((FAIL_FAST_PERCENTILE, fail_within),),
            after=opens_after,
            may_fail=True,
            delay=delay,
        )
        return passes, (), limits

    if control == "circuit_breaker" and any((timeout or delay) >= seconds for seconds in latency_targets):
        # Until the breaker opens, requests wait longer than the latency target.
        return f"after {show(opens_after, 's')}, {passes}", missing, replace(limits, after=opens_after)
    return passes, missing, limits


def _slowness_evidence(call: Call, control: str) -> Evidence:
    """Return the past tests that show how a control handles a slow target."""
    evidence = of_protection(call, control)
    # A recorded loss of the target opens a breaker too, but shows nothing about slow answers.
    is_from_another_experiment = evidence.fingerprint and evidence.by != control
    if is_from_another_experiment:
        latency_tests = of_rehearsals(call.system, "dependency-latency", call.targets[0])
        dates_on_control = of_control(stated(call.spec, control), control)
        return latest(dates_on_control, *latency_tests)
    return evidence


def _claims_a_fallback(dependency: Call | DependsOn) -> bool:
    """Return whether a dependency declares a fallback, even one that failed its last test."""
    steps = dependency.fallback_steps
    return bool(steps) and steps[0].use != NONE


def _lost_target_claims(item: Call | DependsOn, analyses: Analyses) -> Iterator[Obligation]:
    """Yield an obligation to work without each target, if the dependency is optional or has an alternative.

    A fallback, a second target and `required: false` all make this claim.
    """
    if not (_claims_a_fallback(item) or item.spec.required is False or len(item.targets) > 1):
        return
    passes, missing, limits = caller_condition(item, analyses)
    is_manual = any(step.automatic is False for step in item.fallback_steps[:1])
    switch = f", and switch '{item.owner.label}' to its fallback" if is_manual else ""
    passes = f"after the switch, {passes}" if is_manual else passes
    for target in item.targets:
        claim = Obligation(
            claim=f"'{item.owner.label}' keeps working without '{target.label}'",
            method=f"block all calls to '{target.label}' for 5m{switch}",
            passes=passes,
            trial=TRIALS["dependency-loss"],
            target=target.name,
            at=item,
            field="fallback.proven",
            reach=reach(item.owner, analyses.objectives),
            evidence=latest(
                of_control(item.spec.fallback, "fallback"), *of_rehearsals(item.system, "dependency-loss", target)
            ),
            missing=missing,
            limits=None if is_manual else limits,
        )
        if item.spec.phase == "startup":
            claim = _as_claim_of_a_start(claim, item.owner, target)
        # `fallback.proven` can hold the test date for one target. Other dates go under `verification.experiments`.
        has_own_date_field = _claims_a_fallback(item) and len(item.targets) == 1
        yield claim if has_own_date_field else with_experiment_dates(claim)


def _as_claim_of_a_start(claim: Obligation, owner: Component, target: Component) -> Obligation:
    """Return the claim that a component starts without the target. Its requests may still need the target."""
    return replace(
        claim,
        claim=f"'{owner.label}' starts without '{target.label}'",
        method=f"start a new '{owner.label}' instance with its calls to '{target.label}' blocked",
        passes="the instance starts and keeps running",
        missing=(),
        limits=None,
    )
