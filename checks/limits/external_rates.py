"""The rate limits of external services."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.graph import postorder
from archlint.analysis.formulas.thresholds import Threshold, at_least, exceeds, round_down
from archlint.analysis.limits.quotas import Quota, let_through, mean_requests, quotas_of
from archlint.analysis.timing.retry_policy import gets_rare, retried_on
from archlint.analysis.values import Known, unless_undecided
from archlint.checks.fixes.purposes import WITHIN_LIMIT
from archlint.checks.limits.sentences import rate_with_noun
from archlint.common.time_units import MINUTE
from archlint.plugin import (
    ERROR,
    WARNING,
    Clear,
    Component,
    Evidence,
    External,
    Finding,
    Iterator,
    NotApplicable,
    Service,
    Trait,
    Unknown,
    check,
    edit,
    show,
    stated,
)
from archlint.system.elements import Dependency, Job

NEAR = 0.8
"""The share of the rate limit above which an unusually high peak gets rejected."""


def _has_rate_limit(external: External) -> bool:
    return stated(external.spec, "rate_limit") is not None or stated(external.spec, "capacity.rate") is not None


@check(
    "LIM009",
    "external-rate-limit-below-demand",
    severity=ERROR,
    applies=_has_rate_limit,
    states=("rate_limit", "capacity"),
    harm=3,
    when=4,
    traits=(Trait.GROWS_WITH_LOAD, Trait.SHARED_BUDGET, Trait.FAILS_REQUESTS),
    purpose=WITHIN_LIMIT,
)
def external_rate_limit_below_demand(external: External, analyses: Analyses) -> Iterator[Finding]:
    """Traffic to an external service exceeds its rate limit.

    What it finds: an external service whose peak load exceeds its `rate_limit` or its `capacity.rate`, whichever is
    lower. A quota for a day or longer (`50k/day`) is compared with the average load, so the other limit still applies
    to the peak. Queue consumers send at most `instances` x `per_instance`.

    - Error: the load exceeds the limit.
    - Warning: the load is above 80% of the limit.
    - Warning: the load exceeds the limit, but every call can tolerate being rejected.

    A call tolerates rejection if it is `async`, has a fallback, or comes from a job that backs off for 30s after a 429.
    A queue consumer's call does too, because the queue absorbs the peak, unless the average load is also known to
    exceed the limit.

    Nothing is reported if all calls go through a network component whose own `rate_limit` is low enough. Per-client
    limits (`per: client`) are not checked.

    Why it matters: the limit is part of your contract with the provider, so you can't raise it during an incident, and
    a deploy or failover won't help. Retries of rejected requests count towards it too.

    At 3 AM: during the busiest hour, the provider returns 429 for some of your users. Disable optional calls and turn
    off retries.

    How to fix: negotiate a higher limit before the peak. Cache or batch the requests, or send them through a
    rate-limited queue.

    When it is wrong: the limit has already been raised. Update it in the manifest.

    Sources: B. Beyer, C. Jones, J. Petoff, N. R. Murphy (eds.), Site Reliability Engineering, 2016, chapter 21,
    "Handling Overload", https://sre.google/sre-book/handling-overload/; M. Nygard, Release It!, 2nd edition, 2018,
    chapter 4, "Integration Points".

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            load: {peak: 800/s}
            calls: [{to: card-network, access: write, timeout: 1s}]
        externals:
          card-network: {rate_limit: 500/s}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            load: {peak: 800/s}
            calls: [{to: card-network, access: write, share: 40%, timeout: 1s}]
        externals:
          card-network: {rate_limit: 500/s}
    """
    quotas = sorted(quotas_of(external), key=lambda quota: quota.rate)
    if not quotas:
        raise NotApplicable
    lowest = quotas[0]
    highest = quotas[-1]
    # A daily quota doesn't limit the peak. The peak comes first, because an unknown mean ends the check.
    if lowest.counts_mean and not highest.counts_mean:
        with unless_undecided():
            yield from (replace(finding, key="peak") for finding in _quota_findings(external, highest, analyses))
    yield from _quota_findings(external, lowest, analyses)


def _quota_findings(external: External, quota: Quota, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if the traffic is near or above the quota.

    A long-term quota, such as a daily one (`counts_mean`), is compared with the mean rate, and any other with the peak.
    """
    # Upstream rate limits already keep the traffic within the quota.
    if external.spec.load is None and let_through(external) <= quota.rate:
        return
    if quota.counts_mean:
        mean = analyses.load.mean_of(external)
        rate, missing = (mean.value, ()) if isinstance(mean, Known) else mean_requests(external, analyses.transfers)
    else:
        demand = analyses.load.requests(external)
        rate = analyses.load.at_least(external)
        missing = demand.fields if isinstance(demand, Unknown) else ()
    if exceeds(rate, NEAR * quota.rate):
        backlog_drains = not quota.counts_mean and not exceeds(analyses.load.mean_at_least(external), quota.rate)
        required_edges = (
            edge for edge in external.incoming if edge.kind in ("call", "backed_by") and edge.fails_requests
        )
        fails_requests = any(
            quota.counts_mean or not _is_sent_later(edge, analyses, drains=backlog_drains) for edge in required_edges
        )
        surge = 1.0 if quota.counts_mean else analyses.surges.at(external)
        finding = _rate_limit_finding(
            external, rate, quota, surge, is_partial=bool(missing), fails_requests=fails_requests
        )
        yield replace(finding, remedy=finding.remedy + f" {_send_less(external, quota, analyses)}.")
    elif missing:
        raise Unknown(*missing)


def _send_less(external: External, quota: Quota, analyses: Analyses) -> str:
    """Return the advice for a quota that the provider does not raise, without its period."""
    callers = [call.caller for call in external.incoming_calls]
    can_wait = bool(callers) and all(_is_behind_a_queue(caller, analyses) for caller in callers)
    # A queue only evens out a peak. With more than the limit on average, it grows forever.
    can_wait = can_wait and not exceeds(analyses.load.mean_at_least(external), NEAR * quota.rate)
    if not can_wait or quota.counts_mean or quota.rate < 1 or external.is_imported:
        return (
            "If the provider declines, cache or batch the calls, "
            "and set `share` to the fraction of requests that still make the call"
        )
    limiter = f"limiter: {{kind: proxy, nodes: 2, rate_limit: {round_down(quota.rate * NEAR, '/s').text}}}"
    return (
        "If the provider declines and the peak is short, throttle the calls so messages wait in the queue. "
        f"To do that, add `{limiter}` under `networks`, and `through: [limiter]` on the call"
    )


def _is_sent_later(edge: Dependency, analyses: Analyses, *, drains: bool) -> bool:
    """Return whether a rejected call is retried later, by a job that backs off or from a queue that `drains`."""
    if isinstance(edge.source, Job) and edge.call is not None:
        backs_off_for_long = gets_rare(edge.call)
        return backs_off_for_long and not {"429", "any"}.isdisjoint(retried_on(edge.call))
    return drains and _is_behind_a_queue(edge.source, analyses)


def _is_behind_a_queue(caller: Component, analyses: Analyses) -> bool:
    """Return whether all work of the caller starts with messages, which it or its callers consume."""
    callers = postorder((caller,), lambda component: (call.caller for call in component.incoming_calls))
    for component in callers:
        if not isinstance(component, Service):
            return False
        if component.incoming_calls:
            if component.entered_by or component.spec.load:
                return False  # it also receives requests directly
        elif not analyses.load.only_consumes(component):
            return False
    return True


def _rate_limit_finding(
    external: External, rate: float, quota: Quota, surge: float, *, is_partial: bool, fails_requests: bool
) -> Finding:
    """Return the finding that the rate is near or above the quota.

    `is_partial`: some load is not known. `fails_requests`: a rejected call fails, and cannot wait in a queue.
    """
    is_exceeded = exceeds(rate, quota.rate)
    needed_quota = _quota_for_rate(rate / NEAR, quota)
    when = "on average" if quota.counts_mean else "at peak"
    limit = _format_rate(quota.rate, quota)
    load = f"{'at least ' if is_partial else ''}{_format_rate(rate, quota)}"
    message = f"'{external.label}' receives {rate_with_noun(load, 'requests')} {when}"
    if is_exceeded:
        message += f", but its rate limit is {limit}, so the excess is rejected"
    else:
        message += f", which is {rate / quota.rate:.0%} of its {limit} rate limit (flagged above {NEAR:.0%})"
    return Finding(
        at=external,
        field=quota.field,
        severity=ERROR if is_exceeded and fails_requests else WARNING,
        message=message,
        summary=f"'{external.label}' is {'over' if is_exceeded else 'near'} its rate limit ({load} of {limit})",
        exposure=rate / quota.rate if quota.rate else None,
        evidence=(Evidence(f"requests {when}", rate, "/s"), Evidence("allowed", quota.rate, "/s")),
        formula="sum of rate x share x per_request over callers, compared with the rate limit",
        clears=() if is_partial else (Clear(quota.field, needed_quota.value, needed_quota.text, WARNING),),
        remedy=(
            f"Ask the provider for a higher limit, then set `{quota.field}` to "
            + edit(quota.field, _quota_for_rate(rate * surge / NEAR, quota).text)
            + (f", enough for a surge of {show(surge, 'x')}." if surge > 1 else ".")
        ),
    )


def _format_rate(rate: float, quota: Quota) -> str:
    """Return the rate as text: per second, or per period of the quota if that is longer than a minute."""
    if quota.seconds <= MINUTE:
        return show(rate, "/s")
    return f"{show(round(rate * quota.seconds))}/{quota.period}"


def _quota_for_rate(rate: float, quota: Quota) -> Threshold:
    """Return the smallest round quota that allows the rate."""
    if quota.seconds <= MINUTE:
        return at_least(rate, "/s")
    count = at_least(rate * quota.seconds)
    return Threshold(count.value / quota.seconds, f"{count.text}/{quota.period}")
