"""Computes the measures of external providers: quotas of requests and tokens, and the wait of their clients.

archlint/knowledge/measures.py defines them.
"""

from __future__ import annotations

import math

from archlint.analysis.limits.figures import Figure, Found, MeasureFunction, MeasureTable, Subject, Term, missing_if
from archlint.analysis.limits.quotas import let_through, quota_of
from archlint.analysis.limits.slow_answers import slowest_answer
from archlint.analysis.technology import stays_open
from archlint.analysis.values import Unknown
from archlint.common.time_units import DAY, HOUR, MINUTE
from archlint.system.elements import Call, Client, External, stated


def _provider(subject: Subject) -> External:
    assert isinstance(subject.component, External)
    return subject.component


def provider_request_rate(subject: Subject) -> Found:
    """Yield the requests per second that reach a provider at peak."""
    provider = _provider(subject)
    quota = quota_of(provider)
    if quota is not None and not quota.counts_mean:
        return  # the declared limit replaces the documented one, and LIM009 compares it
    requests = subject.load.requests(provider)
    least = subject.load.at_least(provider)
    missing = requests.fields if isinstance(requests, Unknown) else ()
    if missing and not least:
        yield Unknown(*missing)
        return
    admitted = let_through(provider) if provider.spec.load is None else math.inf
    yield Figure(min(least, admitted), provider, None, "request_rate", missing=missing if least < admitted else ())


def http_request_rate(subject: Subject) -> Found:
    """Yield the requests per second that servers send to a provider at peak, except over an open stream."""
    calls = dict.fromkeys(_provider(subject).incoming_calls)
    http_calls = [call for call in calls if not isinstance(call.caller, Client) and not stays_open(call)]
    if not http_calls:
        return
    rate = sum(_rate_at_provider(subject, call)[0] for call in http_calls)
    is_stated = all(call.spec.protocol for call in http_calls)
    assumes = "" if is_stated else "the calls use HTTP. If not, set `protocol: websocket`"
    for total in provider_request_rate(subject):
        yield total if isinstance(total, Unknown) else total._replace(value=min(rate, total.value), assumes=assumes)


def requests_per_minute(subject: Subject) -> Found:
    for rate in provider_request_rate(subject):
        if isinstance(rate, Unknown):
            yield rate
        else:
            terms = (Term("requests at peak", rate.value, "/s"),)
            yield rate._replace(value=rate.value * MINUTE, means="per_minute", terms=terms, formula="requests x 60s")


def requests_per_hour(subject: Subject) -> Found:
    for rate in provider_request_rate(subject):
        if isinstance(rate, Unknown):
            yield rate
            continue
        yield rate._replace(
            value=rate.value * HOUR, means="per_hour", terms=(Term("requests at peak", rate.value, "/s"),),
            formula="requests x 1h", certain=False, assumes="the peak lasts an hour",
        )  # fmt: skip


def provider_requests_per_day(subject: Subject) -> Found:
    """Yield the requests that a provider gets on an average day."""
    provider = _provider(subject)
    quota = quota_of(provider)
    if quota is not None and quota.counts_mean:
        return
    mean = subject.load.mean_of(provider)
    least = subject.load.mean_at_least(provider)
    missing = mean.fields if isinstance(mean, Unknown) else ()
    if missing and not least:
        yield Unknown(*missing)
        return
    terms = (Term("requests on average", least, "/s"),)
    yield Figure(least * DAY, provider, None, "per_day", terms=terms, formula="requests x 24h", missing=missing)


def _tokens_per_minute(means: str, *parts: str) -> MeasureFunction:
    """Return a measure function that adds up these parts of the `tokens` of all calls in a minute at peak."""

    def measure(subject: Subject) -> Found:
        provider = _provider(subject)
        total = 0.0
        largest = 0.0
        missing: list[str] = []
        for call in dict.fromkeys(provider.incoming_calls):
            tokens = sum(stated(call.spec, f"tokens.{part}") or 0 for part in parts)
            rate, rate_missing = _rate_at_provider(subject, call)
            missing += [*rate_missing, *missing_if(not tokens, f"services.*.calls.tokens.{parts[0]}")]
            total += tokens * rate * MINUTE
            largest = max(largest, tokens)
        fields = tuple(dict.fromkeys(missing))
        if largest:
            # A request that is larger than the quota never passes, however rare it is.
            value = max(total, largest)
            yield Figure(value, provider, None, means, formula="sum of calls x tokens x 60s", missing=fields)
        elif fields:
            yield Unknown(*fields)

    return measure


def _rate_at_provider(subject: Subject, call: Call) -> tuple[float, tuple[str, ...]]:
    """Return a lower bound on a call's requests per second to the provider at peak, and the missing fields."""
    provider = _provider(subject)
    stated_peak = stated(provider.spec, "load.peak")
    if stated_peak is not None and len(set(provider.incoming_calls)) == 1:
        return float(stated_peak), ()
    exact = subject.load.of_call(call)
    least = subject.load.of_call_at_least(call)
    rate = 0.0 if isinstance(least, Unknown) else least.value / len(call.targets)
    return min(rate, let_through(provider)), exact.fields if isinstance(exact, Unknown) else ()


def answer_time(subject: Subject) -> Found:
    """Yield the provider's highest declared latency for each caller that uses the client library's default timeout."""
    provider = _provider(subject)
    slowest = slowest_answer(provider)
    if slowest is None:
        return
    callers = dict.fromkeys(call.caller for call in provider.incoming_calls if call.timeout is None)
    seconds, _ = slowest
    for caller in callers:
        yield Figure(seconds, provider, None, "answer_time", of=(caller,), owners=(caller,))


PROVIDER_MEASURES: MeasureTable = {
    "answer_time": ((External,), answer_time),
    "http_request_rate": ((External,), http_request_rate),
    "input_tokens_per_minute": ((External,), _tokens_per_minute("input_per_minute", "input")),
    "output_tokens_per_minute": ((External,), _tokens_per_minute("output_per_minute", "output")),
    "requests_per_hour": ((External,), requests_per_hour),
    "requests_per_minute": ((External,), requests_per_minute),
    "tokens_per_minute": ((External,), _tokens_per_minute("per_minute", "input", "output")),
}
"""For each measure: the kinds of component that have it, and the function that computes it."""
