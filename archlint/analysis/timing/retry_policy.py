"""Reads the timeout and retries of one call: its attempts, the time limit of each, and the waits between them."""

from __future__ import annotations

import math
from collections.abc import Sequence
from functools import lru_cache
from typing import Any

from archlint.analysis.memo import once
from archlint.analysis.requests.kinds import consumes_causing
from archlint.analysis.requests.units import may_be_for
from archlint.analysis.technology import does, limits_in_plan
from archlint.analysis.timing.balancers import attempts_through_balancers, balancer_of
from archlint.analysis.timing.proxies import default_wait, longest_wait
from archlint.analysis.values import Derived, Known, Unknown, combine
from archlint.system.elements import NONE, Call, Component, Send, Service, given, present, stated
lazy from archlint.manifest.models.calls import RetriesSpec, RetryLayerSpec

UNLIMITED = "unlimited"

AMBIGUOUS = frozenset({"any", "timeout", "5xx", "reset"})
"""Failures after which the caller cannot know whether the target did the work. A refused connection and a
`429` are answers: nothing was done."""

AFTER_A_WHOLE_TRY = frozenset({"any", "timeout"})
"""Failures that a slow target causes, each after the time limit of an attempt."""

_SIGNS_OF_RETRIES = ("attempts", "on", "backoff", "base", "max", "jitter", "budget", "layers")

ONE_TRY = Known(1.0)
NO_ATTEMPTS = Unknown("retries.attempts")
NO_TIMEOUT = Unknown("services.*.calls.*.timeout")

DECORRELATED = 3.0
"""Growth of the largest wait under decorrelated jitter: each is drawn from base to three times the last."""

LONG_WAIT = 30.0
"""From this many seconds between attempts, a caller that keeps trying adds little load."""


def longest_waits(
    attempts: float, backoff: str, base: float, longest: float | None = None, jitter: str | None = None
) -> float:
    """Return the largest sum of the backoff waits for this many `attempts`, in the unit of `base`.

    The waits are base, base, base (fixed), base, 2 base, 3 base (linear) or base, 2 base, 4 base
    (exponential), none above `longest`. Full and equal jitter only shorten a wait, so the largest counts.
    Decorrelated jitter draws each wait from base to three times the last. Source: M. Brooker, "Exponential
    Backoff and Jitter", AWS Architecture Blog, 2015.
    """
    waits = attempts - 1
    cap = math.inf if longest is None else longest
    if backoff == NONE or waits <= 0 or base <= 0 or cap <= 0:
        return 0.0
    if jitter == "decorrelated":
        return _capped_geometric_sum(waits, DECORRELATED * base, DECORRELATED, cap)
    if backoff == "linear":
        return _capped_arithmetic_sum(waits, base, cap)
    if backoff == "exponential":
        return _capped_geometric_sum(waits, base, 2.0, cap)
    return waits * min(base, cap)


def _capped_geometric_sum(terms: float, first: float, ratio: float, cap: float) -> float:
    """Return first + first x ratio + ..., with each term at most `cap`, in closed form: `terms` may be huge."""
    if first >= cap:
        return terms * cap
    terms_until_cap = math.ceil((math.log(cap) - math.log(first)) / math.log(ratio)) if cap < math.inf else math.inf
    uncapped_terms = min(terms, terms_until_cap)
    if uncapped_terms * math.log(ratio) > 700:  # beyond what a float holds
        return terms * cap
    uncapped_sum = first * (math.pow(ratio, uncapped_terms) - 1) / (ratio - 1)
    return uncapped_sum + _sum_of_capped_terms(terms - uncapped_terms, cap)


def _capped_arithmetic_sum(terms: float, step: float, cap: float) -> float:
    """Return step + 2 step + ..., with each of the `terms` at most `cap`."""
    terms_until_cap = cap / step
    uncapped_terms = terms if terms_until_cap >= terms else float(math.floor(terms_until_cap))
    return step * uncapped_terms * (uncapped_terms + 1) / 2 + _sum_of_capped_terms(terms - uncapped_terms, cap)


def _sum_of_capped_terms(terms: float, cap: float) -> float:
    """Return terms x cap, or 0 without terms even if `cap` is infinite."""
    return terms * cap if terms > 0 else 0.0


def longest_duration(attempts: float, one_try: float, waits: float, deadline: float = math.inf) -> float:
    """Return attempts x the time of an attempt + the waits, capped by a deadline that ends the call."""
    total = math.inf if attempts == math.inf else attempts * one_try + waits
    return min(total, deadline)


def is_retried(call: Call) -> bool:
    """Return whether the manifest declares retries of the call. A policy without `attempts` counts as retries."""
    policy = call.spec.retries
    if policy is None or policy == NONE or leaves_retries_open(call):
        return False
    return policy.attempts != 1 or bool(layers_below(call))


def leaves_retries_open(call: Call) -> bool:
    """Return whether nothing says if the call is retried. A timeout per attempt alone doesn't."""
    policy = call.spec.retries
    if policy is None:
        return True
    if policy == NONE or policy.per_try_timeout is None:
        return False
    return all(getattr(policy, field) is None for field in _SIGNS_OF_RETRIES)


def layers_below(call: Call) -> Sequence[RetryLayerSpec]:
    """Return the lower retry layers that repeat each attempt of the caller, within its timeout."""
    policy = present(call.spec.retries)
    if policy is not None and policy.layers:
        return [layer for layer in policy.layers if layer.attempts > 1]
    return ()


def retried_on(call: Call) -> Sequence[str]:
    """Return the failures after which the call's policy, or a lower layer, retries; `any` if one names none."""
    policy = present(call.spec.retries)
    below = layers_below(call)
    if policy is None or leaves_retries_open(call):
        return ()
    # A policy with one attempt retries nothing itself, so only its lower layers count.
    layers: Sequence[RetriesSpec | RetryLayerSpec] = below if below and policy.attempts == 1 else (policy, *below)
    failures: list[str] = []
    for layer in layers:
        failures += ("any",) if layer.on is None else layer.on
    return list(dict.fromkeys(failures))


@once
def retries_timeouts(call: Call) -> bool:
    """Return whether the call is retried after a timeout. A policy that names no failures covers all of them."""
    return is_retried(call) and not AFTER_A_WHOLE_TRY.isdisjoint(retried_on(call))


def retries_errors(call: Call) -> bool:
    """Return whether the call is retried after its target has failed. A `429` or a conflict is no failure."""
    return is_retried(call) and not {"429", "conflict"}.issuperset(retried_on(call))


def backs_off(call: Call) -> bool:
    """Return whether the call's retries use exponential backoff with a base that is not 0."""
    return bool(stated(call.spec, "retries.backoff") == "exponential" and stated(call.spec, "retries.base") != 0)


def gets_rare(call: Call) -> bool:
    """Return whether the waits between the call's attempts grow to `LONG_WAIT`."""
    return _widest_wait(call) >= LONG_WAIT


def _widest_wait(call: Call) -> float:
    """Return the `max` of an exponential backoff in seconds, or the sum of its waits if that is smaller.

    Return 0 if neither is set, or the call does not back off.
    """
    policy = call.spec.retries
    longest = stated(policy, "max")
    attempt_count = stated(policy, "attempts")
    bounds = [longest] if isinstance(longest, float | int) else []
    if isinstance(attempt_count, int) and stated(policy, "base"):
        bounds.append(total_wait(policy, attempt_count))
    return min(bounds, default=0.0) if backs_off(call) else 0.0


def thins_out(call: Call, needed: float) -> bool:
    """Return whether backoff and jitter spread simultaneous retries over the `needed` seconds to serve them all."""
    return _widest_wait(call) >= max(LONG_WAIT, needed) and stated(call.spec, "retries.jitter") not in (None, NONE)


def total_wait(policy: Any, count: int) -> float:
    """Return the largest total seconds of the waits between `count` attempts, or 0 if no wait is set."""
    if policy.backoff in (None, "none") or policy.base is None:
        return 0.0
    return longest_waits(count, policy.backoff, policy.base, policy.max, policy.jitter)


def attempts(call: Call) -> Derived[float]:
    """Return the call's total attempts, including the first: 1 for `retries: none`, infinite if unlimited."""
    policy = call.spec.retries
    if policy == NONE:
        return ONE_TRY
    count = None if policy is None else policy.attempts
    if count is None:
        return NO_ATTEMPTS
    return _cached_known(math.inf if count == UNLIMITED else float(count))


@once
def try_limit(call: Call) -> Derived[float]:
    """Return the seconds after which one attempt ends: by the caller's timeout, or earlier by a network's.

    Infinite if the timeout is declared to be absent and no network declares one.
    """
    caller_limit = own_limit(call)
    network_limit = path_limit(call)
    if network_limit == math.inf:
        return caller_limit
    return _cached_known(network_limit if isinstance(caller_limit, Unknown) else min(caller_limit.value, network_limit))


def longest_try(call: Call) -> Derived[float]:
    """Return the longest that the caller waits for one attempt: `try_limit`, capped by the defaults of proxies.

    A balancer that retries timeouts makes the caller wait for all its attempts.
    """
    limit = try_limit(call)
    if not call.through or not isinstance(limit, Known):
        return limit
    proxy_timeout, _ = default_wait(call)
    per_attempt = min(limit.value, proxy_timeout)
    balancer = balancer_of(call)
    if balancer is None or per_attempt < balancer.timeout:
        return _cached_known(per_attempt)
    all_balancer_attempts = per_attempt * attempts_through_balancers(call, ("timeout",))
    other_network_timeouts = (longest_wait(network) for network in call.through if network is not balancer.network)
    return _cached_known(min(all_balancer_attempts, call.timeout or math.inf, *other_network_timeouts))


def given_up_after(call: Call) -> tuple[float, Component] | None:
    """Return the seconds after which an attempt is abandoned, and the component that ends it; None if unknown."""
    limit = try_limit(call)
    proxy_timeout, proxy = default_wait(call)
    if isinstance(limit, Known) and limit.value <= proxy_timeout:
        return limit.value, first_to_give_up(call)
    return (proxy_timeout, proxy) if proxy_timeout < math.inf else None


def own_limit(call: Call) -> Derived[float]:
    """Return the seconds after which the caller itself gives up one attempt."""
    timeout = call.timeout
    return Unknown("timeout") if timeout is None else _cached_known(timeout)


def request_limit(component: Component) -> float:
    """Return the seconds after which a service itself ends a request, or infinity if it declares no such limit."""
    limit = present(component.spec.timeout) if isinstance(component, Service) else None
    return limit or math.inf


def escapes_request_limit(send: Send) -> bool:
    """Return whether a server also makes the call or publish in a background job, which its `timeout` doesn't end."""
    owner = send.owner
    if not isinstance(owner, Service) or not owner.consumes or request_limit(owner) == math.inf:
        return False
    # The `timeout` of a worker, a function or a job runner is the time limit of one job.
    gets_requests = bool(owner.entered_by or owner.incoming_calls)
    if not gets_requests or limits_in_plan(owner, "execution_time"):
        return False
    return bool(consumes_causing(send))


def request_limit_on(send: Send) -> float:
    """Return the `request_limit` of the sender, or infinity if only its background jobs make the call or publish."""
    if escapes_request_limit(send) and not may_be_for(send, consume=None):
        return math.inf
    return request_limit(send.owner)


def limit_on_call(call: Call) -> float:
    """Return the seconds after which the caller's own request timeout ends the call, or infinity.

    The timeout of a serverless function ends the function, but none of its calls.
    """
    limit = request_limit_on(call)
    is_function_timeout = limit < math.inf and does(call.caller, "cuts-off-runs")
    return math.inf if is_function_timeout else limit


def path_limit(call: Call) -> float:
    """Return the seconds after which a network on the call's path ends a request, or infinity if none declares it."""
    if not call.through:
        return math.inf
    limits = (stated(network.spec, "timeout") for network in call.through)
    return min((float(limit) for limit in limits if isinstance(limit, float | int)), default=math.inf)


def first_to_give_up(call: Call) -> Component:
    """Return the component that ends an attempt: the caller, or a network on the path with a shorter time limit."""
    limit = path_limit(call)
    caller_limit = own_limit(call)
    if limit == math.inf or (isinstance(caller_limit, Known) and caller_limit.value <= limit):
        return call.caller
    return next(network for network in call.through if stated(network.spec, "timeout") == limit)


@lru_cache
def _cached_known(value: float) -> Known[float]:
    return Known(value)


@once
def waits(call: Call) -> Derived[float]:
    """Return the largest sum of the waits between the attempts of a call, in seconds."""
    attempt_count = attempts(call)
    policy = call.spec.retries
    if policy is None or policy == NONE or policy.backoff == NONE or attempt_count == ONE_TRY:
        return Known(0.0)
    missing = [name for name in ("backoff", "base") if getattr(policy, name) is None]
    if missing:
        return Unknown(*(f"retries.{name}" for name in missing))
    backoff = given(policy.backoff)
    base = given(policy.base)
    return combine(lambda count: longest_waits(count, backoff, base, policy.max, policy.jitter), attempt_count)


def has_deadline(call: Call) -> bool:
    """Return whether the call propagates the deadline of its request, so that the deadline ends the call."""
    return call.spec.deadline == "propagated" and call.follows_request
