"""The shell function `observe`: it sends the requests of a user, and exits as soon as they miss the limits.

A pause would not do: Chaos Toolkit stops only between two activities. A request that curl gives up at a latency limit
may still have succeeded, so each limit gets requests of its own, and successes are counted with a long timeout.
"""

from __future__ import annotations

import math

from archlint.queries.obligations.limits import PassCriteria

ABORTED = 3
"""The exit status of a step that saw the limits missed."""
TIMEOUT = 5.0
"""Seconds after which a request counts as failed, unless a latency target is near that."""
MISSES = 3
"""Enough requests are sent that the limit allows three misses. A system ten times worse then hardly ever passes."""
MOST_REQUESTS = 100_000
"""The most requests for one limit. They are sent in sequence, so more would take hours."""
BREAKER_RATE = 10
"""Requests a second, so that a breaker sees enough of them to open."""
LONGEST = 3600
"""Seconds after which an experiment gives up without a result."""

_SEND_REQUESTS_SCRIPT = (
    'ask() { sent=0; while [ "$sent" -lt "$1" ]; do sent=$((sent + 1)); curl "$flags" -o /dev/null -m "$2" "$url"; '
    "case $?:$3 in 0:*) ;; 28:slow) left=$((left - 1));; *) failures=$((failures - 1));; esac; "
    f'[ "$left" -ge 0 ] && [ "$failures" -ge 0 ] || exit {ABORTED}; done; }}; '
)
"""ask COUNT TIMEOUT [slow]: `left` slow answers and `failures` errors are still allowed. 28 is curl's timeout."""

_COUNT_FAILURES_SCRIPT = (
    "observe() { command -v curl || exit 1; plan; left=0; start=$(date +%s); sent=0; "
    'while [ "$(date +%s)" -lt $((start + after)) ]; do curl -s -o /dev/null -m "$timeout" "$url"; '
    f"sent=$((sent + 1)); [ $((sent % {BREAKER_RATE})) != 0 ] || sleep 1; done; "
    'while [ "$rounds" -gt 0 ]; do rounds=$((rounds - 1)); last=$(date +%s); round; '
    f'[ "$last" -lt $((start + after + {LONGEST})) ] || {{ echo "too slow to send all requests" >&2; exit 1; }}; '
    '[ "$(date +%s)" != "$last" ] || sleep 1; done; }; '
)
"""Requests in the first seconds do not count. Then come rounds of at least a second."""

_TIME_OUTAGE_SCRIPT = (
    "observe() { command -v curl || exit 1; plan; bad=0; last=$(date +%s); end=$((last + outage + seconds)); "
    'while [ "$last" -lt "$end" ] || [ "$failed" != 0 ]; do sleep 1; curl "$flags" -o /dev/null -m "$timeout" "$url"; '
    'failed=$?; now=$(date +%s); [ "$failed" = 0 ] || bad=$((bad + now - last)); last=$now; '
    f'[ "$bad" -le "$outage" ] || exit {ABORTED}; done; }}; '
)
"""Sums the seconds in which requests fail: a provider starts a failover when it likes."""


def observe(limits: PassCriteria, seconds: int) -> str:
    """Return shell functions that monitor `url` for `seconds`, after the grace period in `limits`."""
    if limits.outage is not None:
        return plan(limits, seconds) + _TIME_OUTAGE_SCRIPT
    return plan(limits, seconds) + _SEND_REQUESTS_SCRIPT + _COUNT_FAILURES_SCRIPT


def plan(limits: PassCriteria, seconds: int) -> str:
    """Return shell functions that hold the experiment's thresholds, and say how many requests each round sends.

    A journal only counts as proof if it contains this code unchanged.
    """
    # With `-f`, curl treats an HTTP error status as a failure.
    common = f"flags={'-s' if limits.may_fail else '-sf'}; timeout={timeout(limits):g}"
    if limits.outage is not None:
        return f"plan() {{ {common}; outage={math.floor(limits.outage)}; seconds={seconds}; }}; "
    # One round runs per second. `slowN` is how many slow responses latency limit N still allows. The shell function
    # `ask COUNT TIMEOUT slow` sends requests, and subtracts the slow ones from `left`.
    budgets, request_commands, latency_requests = [], [], 0
    for number, (percentile, limit) in enumerate(limits.latencies):
        count = _per_round(percentile / 100, seconds)
        budgets.append(f"slow{number}={_allowed_misses(percentile / 100, count * seconds)}; ")
        request_commands.append(f"left=$slow{number}; ask {count} {limit:g} slow; slow{number}=$left; ")
        latency_requests += count

    # Further requests test the success rate. If errors are expected, send enough to open a circuit breaker.
    count = max(_per_round(limits.success, seconds), BREAKER_RATE if limits.may_fail else 0)
    allowed_failures = _allowed_misses(limits.success, (count + latency_requests) * seconds)
    return (
        f"plan() {{ {common}; after={math.floor(limits.after)}; rounds={seconds}; failures={allowed_failures}; "
        f'{"".join(budgets)}}}; round() {{ {"".join(request_commands)}ask {count} "$timeout"; }}; '
    )


def timeout(limits: PassCriteria) -> float:
    """Return the seconds after which a request of the experiment counts as failed.

    That is twice the highest latency limit, and at least `TIMEOUT`. An allowed outage caps it, but not below 1s.
    """
    usual = max([TIMEOUT, *(2 * limit for _, limit in limits.latencies)])
    return usual if limits.outage is None else max(1.0, min(usual, limits.outage))


def can_show(limits: PassCriteria) -> bool:
    """Return whether enough requests can be sent to tell the target success rate from 100%."""
    return limits.success == 1 or _allowed_misses(limits.success, MOST_REQUESTS) >= 1


def _per_round(share: float, rounds: int) -> int:
    """Return the requests per round that give the whole experiment an allowance of `MISSES` bad requests.

    `share` is the share of requests that must be good. For 0.99, that takes 300 requests in total.
    """
    needed = rounds if share >= 1 else min(MISSES / (1 - share), MOST_REQUESTS)
    return max(1, math.ceil(needed / rounds - 1e-6))


def _allowed_misses(share: float, requests: int) -> int:
    """Return how many of `requests` may miss a limit that `share` of them must meet."""
    return math.floor((1 - share) * requests + 1e-6)
