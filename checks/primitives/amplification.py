"""Retries of several layers multiply the load of a failing component."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.retry_storms import MUCH, Hit, judge
from archlint.analysis.load.overload.amplification import (
    ENDLESS,
    REPORTED,
    Amplification,
    Overload,
    Storm,
    reconnects_calmly,
)
from archlint.analysis.load.overload.mitigations import confines_retries, is_shed
from archlint.analysis.memo import once
from archlint.analysis.operations.settable import can_be_set
from archlint.analysis.timing.balancers import assumed_of, attempts_through_balancers, balancer_of, most_behind
from archlint.analysis.timing.retry_policy import LONG_WAIT, attempts, backs_off, is_retried, retries_errors
from archlint.checks.findings.assumed_defaults import default_trait_if
from archlint.checks.primitives.retries import (
    is_patient,
    is_retried_at_run_time,
    may_retry_forever,
    severity_of_unlimited,
)
from archlint.common.phrases import listed
from archlint.fix import joined
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Call,
    Clear,
    Component,
    Evidence,
    Finding,
    Flow,
    Known,
    NotApplicable,
    Related,
    Remedy,
    Service,
    Trait,
    Unknown,
    check,
    implied_edit,
    need,
    quoted_edit,
    show,
    stated,
)
from archlint.system.elements import present
from archlint.system.naming import name_element, name_targets

SEVERITY = {"trapped": ERROR, "by chance": WARNING, "many tries": WARNING, None: WARNING}

USUAL_ATTEMPTS = 6
"""The attempts that are common practice for one layer with backoff and jitter: the first and five retries."""
WEBHOOK_ATTEMPTS = 30
"""Up to this many attempts, a sender with no declared backoff may be a provider that spreads them over days."""


def _may_multiply(call_or_flow: Call | Flow) -> bool:
    """Return whether the call is retried at run time, or a balancer on the way retries timeouts or 5xx errors."""
    if isinstance(call_or_flow, Call) and is_retried_at_run_time(call_or_flow):
        return True
    balancer = balancer_of(call_or_flow)
    return balancer is not None and (balancer.retries_on("timeout") or balancer.retries_on("5xx"))


@check(
    "PRM083",
    "retry-amplification",
    severity=ERROR,
    applies=_may_multiply,
    mentions=("retries", "through", "technology.network"),
    hides=("PRM082", "PRM084"),
    harm=4,
    when=2,
    causes=("call.retries", "target.retries"),
)
def retry_amplification(subject: Call | Flow, analyses: Analyses) -> Iterator[Finding]:
    """Retries multiply the load on a failing service, so it can't recover.

    What it finds: retries that turn one request into many attempts when a component fails. The total is the product of
    min(attempts, 1 + budget) across all upstream retry layers, including clients, load balancers and `retries.layers`.

    A layer counts if the failure reaches it (through a required call with no fallback, in the same flow) and it retries
    that kind of failure. In the innermost layer, retries on `conflict` count too. A client that reconnects with
    exponential backoff and jitter doesn't count.

    When estimating load, unlimited `attempts` with no other bound count as 100, unless PRM082 reports them as an error.
    For a load balancer, only attempts that start while its caller is still waiting count. Users are assumed to wait
    30s.

    - Error: peak load x attempts reaches the component's capacity, and its queue can hold requests long after callers
      time out. The overload then outlasts the original fault.
    - Warning: as above, but the queue wait is only slightly longer than the timeout.
    - Warning: one request turns into more than four attempts.

    The last warning drops to info if any of these is true:

    - The call runs on a timer (so no request is blocked), and either uses exponential backoff with jitter or waits at
      least a quarter of its interval between attempts.
    - A client, worker or `async` call backs off to 30s or more, and the layers below it make at most four attempts.
    - The call retries only conflicts.
    - There is a single layer, with at most six attempts, backoff and jitter.
    - The path has a `bulkhead`, load shedding or a rate limit. The layers above it back off exponentially, and those
      below it make at most four attempts.

    A `bulkhead` or `pool` caps the rate at instances x size / timeout. A queue that sets only `depth` is assumed to
    have no `timeout`. The finding points to the innermost layer without a retry budget.

    Nothing is reported if:

    - the queue wait is shorter than the timeout
    - the component rejects excess load, or can serve all the attempts
    - retries are bounded by a retry budget, an adaptive concurrency limit, a propagated deadline, or a circuit breaker
      that sees enough calls to trip

    Why it matters: three layers with three attempts each turn one request into 27. A component that was slow for a
    second gets 27 times its normal load, so every request times out and is retried again. This retry storm is a
    metastable failure, meaning that it continues until you reduce the load.

    At 3 AM: the original fault is long gone, but the component is still overloaded with more requests than users are
    sending. A restart doesn't help. Disable retries, or throttle traffic to 10% and ramp it up once requests stop
    timing out.

    How to fix: retry in only one layer, with a 10% retry budget. Propagate deadlines, keep the queue wait shorter than
    the callers' timeout, and add a circuit breaker.

    When it is wrong: the innermost layer fails fast with a non-retryable error, so the layers above it don't retry.

    Sources: N. Bronson et al., "Metastable Failures in Distributed Systems", HotOS 2021; L. Huang et al., "Metastable
    Failures in the Wild", OSDI 2022; B. Beyer et al. (ed.), "Site Reliability Engineering", chapter 22 (3 retries at
    3 layers make 64 attempts), O'Reilly, 2016.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web:
            load: {peak: 400/s}
            calls: [{to: stock, access: read, timeout: 500ms, retries: {attempts: 3, backoff: fixed, base: 50ms}}]
          stock:
            replicas: 10
            capacity: {per_replica: 100/s}
            queue: unbounded

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web:
            load: {peak: 400/s}
            calls:
              - to: stock
                access: read
                timeout: 500ms
                retries: {attempts: 3, backoff: exponential, base: 50ms, jitter: full, budget: 10%}
          stock:
            replicas: 10
            capacity: {per_replica: 100/s}
            queue: {depth: 20}
    """
    amplification = analyses.amplification
    # A flow is checked as the call by which its requests enter the system.
    call = amplification.ways_in.get(subject) if isinstance(subject, Flow) else subject
    if call is None or not (is_retried(call) or call in amplification.storms):
        raise NotApplicable
    is_endless = is_retried(call) and need(call, attempts(call)) and _is_endless(call, analyses)
    # PRM082 already reports these unlimited retries as an error.
    if is_endless and severity_of_unlimited(call, analyses) == ERROR:
        raise NotApplicable

    hits = [judge(target, storm, amplification) for target, storm in amplification.storms.get(call, ())]
    reportable = []
    for hit in hits:
        is_harmless = hit.verdict is None
        if is_harmless or _is_reported_further_in(hit, call, amplification):
            continue
        # PRM082 reports the number of unlimited attempts, so only an overloaded target is news.
        overloads_target = hit.verdict != "many tries"
        if overloads_target or not is_endless:
            reportable.append(hit)
    if reportable:
        worst = max(reportable, key=lambda hit: (SEVERITY[hit.verdict], hit.exposure))
        yield _amplification_finding(subject, call, worst, analyses)
        return
    missing = [name for hit in hits for name in hit.missing]
    if missing:
        raise Unknown(*missing)


def _is_endless(call: Call, analyses: Analyses) -> bool:
    """Return whether the call's retries have no limit on attempts, total time or budget, although they need one.

    PRM082 reports such a call, with the load that it causes.
    """
    limits = (attempts(call), analyses.retries.cap(call))
    unbounded = all(isinstance(limit, Known) and limit.value == math.inf for limit in limits)
    return unbounded and _has_no_budget(call) and not may_retry_forever(call, analyses)


def _is_reported_further_in(hit: Hit, call: Call, amplification: Amplification) -> bool:
    """Return whether a layer closer to the target already reports the amplification, including this layer's."""
    # The other verdicts mean that this target is overloaded, which is always reported.
    if hit.verdict != "many tries":
        return False
    for target, storm in amplification.storms_within.get(call, ()):
        if _retries_only_conflicts(storm):
            continue
        is_harmful = judge(target, storm, amplification).verdict is not None
        if is_harmful:
            return True
    return False


def _amplification_finding(subject: Call | Flow, call: Call, hit: Hit, analyses: Analyses) -> Finding:
    """Return the finding for a retry storm.

    The verdict "many tries" only means high amplification. The others mean that the target is also overloaded.
    """
    amplification = analyses.amplification
    storm = hit.storm
    overload = hit.overload if hit.verdict != "many tries" else None

    factors = amplification.factors(storm)
    factors_text = " x ".join("unlimited" if factor == math.inf else show(factor) for factor in factors)
    layers_text = " across retry layers" if len(factors) > 1 else ""
    is_endless = _has_no_end(storm, amplification)
    multiple_text = "without limit" if is_endless else f"up to {show(storm.tries)}x"
    attempt_count = storm.tries if overload is None else overload.tries

    other_layers = tuple(layer for layer in storm.layers if layer is not call and is_retried(layer))
    balancers = _retrying_balancers(storm)
    multiplying: list[Call | Component] = [*other_layers, *balancers]

    remedy = _advise_fewer_retries(call, other_layers, list(balancers))
    if overload is not None and isinstance(hit.target, Service):
        remedy += f" In '{hit.target.label}', drop queued requests whose callers have timed out (`queue.timeout`)."

    assumed_count = _instance_count_assumption(storm)
    assumed_retries = _balancer_retry_assumption(balancers, overload)
    # A target that is saturated without retries hides the storm. But a balancer makes more attempts on more replicas.
    masking_traits = (Trait.MARGIN, Trait.MASKED_BY_NEIGHBOURS) if overload is not None and not balancers else ()
    if is_retried(call):
        field = "retries.budget"
    elif call.through:
        field = "through"
    else:
        field = "retries"
    return Finding(
        at=subject,
        field=field,
        severity=INFO if hit.verdict == "many tries" and _is_gentle(storm, analyses) else SEVERITY[hit.verdict],
        message=(
            f"Retries multiply the load from '{call.caller.label}' to {name_targets(call)} "
            f"({factors_text} attempts{layers_text}). {_consequence(hit, overload, is_endless=is_endless)}"
        ),
        summary=f"retries multiply load on '{hit.target.label}' {multiple_text}",
        exposure=hit.exposure,
        evidence=(
            _attempts_evidence(attempt_count, is_endless=is_endless),
            *(_overload_evidence(overload) if overload is not None else ()),
        ),
        formula=(
            "amplification = product of min(attempts, 1 + budget); "
            "no recovery if peak x amplification >= capacity and wait > timeout"
        ),
        clears=tuple(_clears(call, hit, overload, amplification)),
        remedy=remedy,
        related=(
            *(Related(layer, "this call is retried too", "retries.attempts") for layer in other_layers),
            *(Related(balancer, "retries failed requests", "retries") for balancer in balancers),
        ),
        concerns=(subject, *other_layers),
        shares=tuple(f"retries of {layer.label}" for layer in multiplying),
        assumes=assumed_count or assumed_retries,
        traits=(*default_trait_if(bool(assumed_retries) and not assumed_count), *masking_traits),
    )


def _advise_fewer_retries(call: Call, other_layers: tuple[Call, ...], balancers: list[Component]) -> Remedy:
    """Return advice to give each retrying call a budget, or to allow two attempts where no budget can be set."""
    if not is_retried(call):  # the retries come from a load balancer on the way
        balancer = balancers[0]
        return (
            f"Limit '{balancer.label}' to two attempts per request"
            + implied_edit("retries.attempts", "2", balancer)
            + " (`retries.attempts`)."
        )
    if not can_be_set(call, "retries.budget"):
        return f"Limit {name_element(call)} to two attempts (" + quoted_edit("retries.attempts: 2", call) + ")."
    remedy = (
        f"Add a retry budget that limits {name_element(call)} to 10% extra load ("
        + quoted_edit("retries.budget: 10%", call)
        + ")."
    )
    if other_layers:
        names = listed([name_element(layer) for layer in other_layers])
        budgets = [implied_edit("retries.budget", "10%", layer) for layer in other_layers]
        remedy += f" Do the same for {names}." + joined("", budgets)
    return remedy


def _has_no_end(storm: Storm, amplification: Amplification) -> bool:
    """Return whether any layer of the retry storm makes unlimited attempts."""
    return math.inf in amplification.factors(storm)


def _attempts_evidence(attempt_count: float, *, is_endless: bool) -> Evidence:
    return (
        Evidence("tries of a request", "unlimited")
        if is_endless
        else Evidence("tries of a request", attempt_count, "x")
    )


def _retrying_balancers(storm: Storm) -> dict[Component, int]:
    """Return the load balancers in the retry storm that retry, each with its number of attempts."""
    attempts_by_balancer = {}
    for layer in storm.layers:
        balancer = balancer_of(layer)
        count = attempts_through_balancers(layer, REPORTED)
        if balancer is not None and count > 1:
            attempts_by_balancer[balancer.network] = count
    return attempts_by_balancer


def _instance_count_assumption(storm: Storm) -> str:
    """Return "many instances of X" if a load balancer retries on every instance and their count is unknown, or ""."""
    for layer in storm.layers:
        retries_on_every_instance = attempts_through_balancers(layer, REPORTED) == ENDLESS
        if not retries_on_every_instance:
            continue
        instance_count = most_behind(layer)
        if instance_count is None:
            return f"many instances of {name_targets(layer)}"
    return ""


def _balancer_retry_assumption(balancers: dict[Component, int], overload: Overload | None) -> str:
    """Return the text of an assumed retry setting of a balancer.

    Return "" if nothing is assumed, or the declared retries alone overload the target.
    """
    assumed = {
        balancer: text for balancer in balancers if (text := assumed_of(balancer, "retries.attempts", "retries.on"))
    }
    if overload is not None:
        assumed_factor = math.prod(balancers[balancer] for balancer in assumed)
        if overload.demand / assumed_factor >= overload.capacity:
            return ""
    return next(iter(assumed.values()), "")


@once  # every layer of the storm needs the same result
def _is_gentle(storm: Storm, analyses: Analyses) -> bool:
    """Return whether a retry storm is mostly harmless.

    That is the case if only conflicts are retried, a limit bounds the load, or one layer spreads its attempts over
    time.
    """
    amplification = analyses.amplification
    if _retries_only_conflicts(storm) or _is_bounded(storm, amplification):
        return True

    innermost = storm.layers[0]
    outermost = storm.layers[-1]
    # Background work spreads its own retries over time, so only the layers inside it add load.
    if outermost is not innermost and is_patient(outermost, analyses):
        attempts_of_inner_layers = storm.tries / amplification.relayed(outermost)
        return attempts_of_inner_layers <= MUCH
    has_one_multiplier = len(amplification.factors(storm)) == 1
    if has_one_multiplier and _keeps_its_pace(innermost):
        return True
    return len(storm.layers) == 1 and _only_layer_spreads_attempts(storm, analyses)


def _only_layer_spreads_attempts(storm: Storm, analyses: Analyses) -> bool:
    """Return whether the one retrying call of a storm spreads its attempts out with exponential backoff.

    Unless it is background work that can wait, it also needs jitter and a moderate number of attempts.
    """
    call = storm.layers[0]
    if stated(call.spec, "retries.backoff") != "exponential":
        return False
    if is_patient(call, analyses):
        return True
    makes_few_attempts = backs_off(call) and storm.tries <= USUAL_ATTEMPTS
    is_common_practice = makes_few_attempts and len(analyses.amplification.factors(storm)) == 1
    is_bounded_timer = call.spec.every is not None and storm.tries < ENDLESS
    return (is_common_practice or is_bounded_timer) and stated(call.spec, "retries.jitter") not in (None, "none")


def _keeps_its_pace(call: Call) -> bool:
    """Return whether a periodic call waits so long between retries that they at most quadruple its rate."""
    period = call.spec.every
    first_backoff = stated(call.spec, "retries.base")
    has_waits = stated(call.spec, "retries.backoff") != "none"
    if period is None or first_backoff is None or not has_waits:
        return False
    tolerated_multiple = MUCH
    return bool(period <= tolerated_multiple * first_backoff)


def _is_bounded(storm: Storm, amplification: Amplification) -> bool:
    """Return whether some call in the chain caps the retry load, by limiting concurrent retries or being shed.

    The calls between it and the target must multiply a request by at most `MUCH` (4), and all retrying calls from it
    outwards must back off.
    """
    attempts_below = 1.0
    calls_from_target_outwards = dict.fromkeys((storm.call, *storm.layers))
    for call in calls_from_target_outwards:
        if attempts_below <= MUCH and (confines_retries(call) or is_shed(call)):
            position = 0 if call is storm.call else storm.layers.index(call)
            return all(map(backs_off, storm.layers[position:]))
        attempts_below *= _attempts_in_storm(call, storm, amplification)
    return False


def _attempts_in_storm(call: Call, storm: Storm, amplification: Amplification) -> float:
    """Return the attempts per request that one call of the chain makes during the retry storm."""
    # The innermost call sees the slow target itself. The calls further out see only the errors that are passed on.
    is_innermost = call is storm.call
    return amplification.own(call) if is_innermost else amplification.relayed(call)


def _retries_only_conflicts(storm: Storm) -> bool:
    """Return whether the lowest layer repeats only conflicts, so that a failing target causes no retries."""
    innermost_call_is_retried = storm.layers[:1] == (storm.call,)
    # A retried call that doesn't retry errors can only be retrying write conflicts.
    return innermost_call_is_retried and not retries_errors(storm.call)


def _consequence(hit: Hit, overload: Overload | None, *, is_endless: bool) -> str:
    """Return the part of the message that says what the retries do to the target."""
    target = hit.target.label
    if overload is None:
        when = f"'{target}' has write conflicts" if _retries_only_conflicts(hit.storm) else f"'{target}' fails"
        calls_text = "an unlimited number of calls" if is_endless else f"up to {show(hit.storm.tries, 'calls')}"
        return f"When {when}, it receives {calls_text} for each original request"
    outcome = "can't recover" if hit.verdict == "trapped" else "recovers only by chance"
    wait = "forever" if overload.longest_wait == math.inf else f"up to {show(overload.longest_wait, 's')}"
    or_more = " or more" if is_endless else ""
    return (
        f"In a retry storm, '{target}' receives requests at {show(overload.demand, '/s')}{or_more} "
        f"but can serve only {show(overload.capacity, '/s')}. "
        f"Requests wait {wait} and callers time out after {show(overload.timeout, 's')}, so '{target}' {outcome}"
    )


def _overload_evidence(overload: Overload) -> tuple[Evidence, ...]:
    return (
        Evidence("peak load", overload.load, "/s"),
        Evidence("with all tries", overload.demand, "/s"),
        Evidence("capacity", overload.capacity, "/s"),
        Evidence("longest wait", overload.longest_wait, "s"),
        Evidence("timeout", overload.timeout, "s"),
    )


def _clears(call: Call, hit: Hit, overload: Overload | None, amplification: Amplification) -> Iterator[Clear]:
    """Yield a lower `retries.attempts` for this call, if that change alone clears the finding."""
    current = attempts(call)
    factor = _attempts_in_storm(call, hit.storm, amplification)
    if not isinstance(current, Known) or factor != current.value:
        return  # `attempts` alone doesn't decide this call's factor

    rounding_error = 1e-9
    other_factors = hit.storm.tries / factor
    if overload is None:
        # Without an overload, the finding only needs the total to drop to `MUCH` attempts per request.
        max_attempts = math.floor(MUCH / other_factors + rounding_error)
    elif overload.tries == hit.storm.tries:
        attempts_at_capacity = overload.capacity / overload.load / other_factors
        max_attempts = math.ceil(attempts_at_capacity - rounding_error) - 1
    else:
        return  # the overload doesn't follow from this storm's attempts alone
    if 1 <= max_attempts < current.value:
        yield Clear("retries.attempts", max_attempts, str(max_attempts), SEVERITY[hit.verdict])


def _has_no_budget(sender: Call | Flow) -> bool:
    """Return whether a call that is retried at run time, or a flow with unusually many attempts, has no budget."""
    is_repeated = (
        is_retried_at_run_time(sender) if isinstance(sender, Call) else _attempts_of_flow(sender) > USUAL_ATTEMPTS
    )
    return is_repeated and stated(sender.spec, "retries.budget") in (None, "none")


def _attempts_of_flow(flow: Flow) -> float:
    """Return how many attempts the flow's sender makes per request across its retry layers, or 1 if undeclared."""
    policy = present(flow.spec.retries)
    if policy is None or policy.attempts is None:
        return 1.0
    attempt_count = math.inf if policy.attempts == "unlimited" else float(policy.attempts)
    unbudgeted_layers = [layer for layer in policy.layers or () if layer.budget in (None, "none")]
    return attempt_count * math.prod(layer.attempts for layer in unbudgeted_layers)


def _flow_findings(flow: Flow) -> Iterator[Finding]:
    """Yield a finding if the flow's sender makes many attempts, and no declared backoff spreads them out."""
    attempt_count = _attempts_of_flow(flow)
    backoff = stated(flow.spec, "retries.backoff")
    wait = max(stated(flow.spec, "retries.base") or 0.0, stated(flow.spec, "retries.max") or 0.0)
    is_quick = backoff == "none" or 0 < wait < 1
    if flow.entry is None or backoff == "exponential" or wait >= LONG_WAIT:
        return
    # The sender may be a webhook provider, which spreads this many attempts over days.
    if not is_quick and attempt_count <= WEBHOOK_ATTEMPTS:
        return
    times = "indefinitely" if attempt_count == math.inf else f"up to {show(attempt_count, 'times')}"
    yield Finding(
        at=flow,
        field="retries.backoff",
        severity=WARNING if is_quick else INFO,
        message=(
            f"Clients of the '{flow.label}' flow try each request {times}, and no exponential backoff is declared. "
            f"While '{flow.entry.label}' is failing, these attempts multiply its load"
        ),
        summary=f"'{flow.label}' clients try a request {times}",
        exposure=None if attempt_count == math.inf else attempt_count / MUCH,
        evidence=(_attempts_evidence(attempt_count, is_endless=attempt_count == math.inf),),
        remedy="Use exponential backoff in the client (" + quoted_edit("retries.backoff: exponential") + ").",
    )


@check(
    "PRM084",
    "no-retry-budget",
    severity=WARNING,
    states=("retries",),
    applies=_has_no_budget,
    harm=2,
    when=2,
    causes=("call.retries", "target.retries"),
    traits=(Trait.PRACTICE,),
)
def no_retry_budget(call: Call | Flow, analyses: Analyses) -> Iterator[Finding]:
    """Without a retry budget, one request can turn into more than four attempts.

    What it finds: a retried call without `retries.budget`, on a path whose retry layers together turn one request into
    more than four attempts. If this overloads a component, PRM083 reports it instead. A single layer with a few
    attempts needs no budget, and neither does a client that reconnects with exponential backoff and jitter.

    A flow's `retries` are checked too, unless they use exponential backoff or delays of at least 30s. With delays under
    a second, more than six attempts is a warning. With longer or unknown delays, more than 30 attempts is reported as
    info.

    Why it matters: `attempts` limits retries per request, while a budget limits them across all requests. When every
    call fails, three attempts triple the load, but a 10% budget caps it at 1.1 times normal.

    At 3 AM: a service slows down and then gets several times its normal load. Disable retries in its callers.

    How to fix: set `retries.budget: 10%`, which is enough to cover occasional failures.

    When it is wrong: the client library has a retry budget by default (Finagle, Linkerd, gRPC retry throttling).
    Declare it in the manifest.

    Sources: B. Beyer et al. (ed.), "Site Reliability Engineering", chapter 21 ("Deciding to Retry"), O'Reilly, 2016;
    M. Brooker, "Timeouts, retries, and backoff with jitter", Amazon Builders' Library, 2019.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web:
            load: {peak: 100/s}
            calls: [{to: stock, access: read, timeout: 500ms, retries: {attempts: 5, budget: none}}]
          stock:
            replicas: 2
            capacity: {per_replica: 100/s}
            queue: {depth: 20, timeout: 100ms}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web:
            load: {peak: 100/s}
            calls: [{to: stock, access: read, timeout: 500ms, retries: {attempts: 3, budget: none}}]
          stock:
            replicas: 2
            capacity: {per_replica: 100/s}
            queue: {depth: 20, timeout: 100ms}
    """
    if isinstance(call, Flow):
        yield from _flow_findings(call)
        return
    need(call, attempts(call))
    # PRM082 reports unlimited retries, and a client that reconnects with backoff and jitter needs no budget.
    if _is_endless(call, analyses) or reconnects_calmly(call):
        raise NotApplicable
    storms = [storm for storm in analyses.amplification.through(call) if storm.tries > MUCH]
    if not storms:
        return

    attempt_count = analyses.amplification.most_through(call)
    is_endless = any(_has_no_end(storm, analyses.amplification) for storm in storms)
    attempts_text = "an unlimited number of attempts" if is_endless else show(attempt_count, "attempts")
    times_text = "indefinitely" if is_endless else f"up to {show(attempt_count, 'times')}"
    budget = stated(call.spec, "retries.budget")
    caller = call.caller.label
    target = name_targets(call)
    budget_text = "with no retry budget" if budget else "and declares no retry budget"
    layers = dict.fromkeys(layer for storm in storms for layer in storm.layers)
    yield Finding(
        at=call,
        field="retries.budget",
        message=f"'{caller}' retries calls to {target} {budget_text}, so one request can turn into {attempts_text}",
        summary=f"'{caller}' tries {target} {times_text}",
        severity=INFO if all(_is_gentle(storm, analyses) for storm in storms) else None,
        unstated="" if budget else "retries.budget",
        exposure=attempt_count / MUCH,
        evidence=(_attempts_evidence(attempt_count, is_endless=is_endless),),
        formula="amplification = product of min(attempts, 1 + budget) over all layers",
        remedy="Add a retry budget to cap the extra load at 10% (" + quoted_edit("retries.budget: 10%") + ").",
        shares=tuple(dict.fromkeys(f"retries of {layer.label}" for layer in layers)),
    )
