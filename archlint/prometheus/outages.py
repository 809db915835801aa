"""Finds the outages of a service that no metric counts. A service that is down counts no failures."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from archlint.prometheus.history import MINUTE, History, TimeSpan
from archlint.prometheus.matching import Matching
from archlint.prometheus.traffic import Traffic, counted_in
from archlint.queries.monitoring.promql import first_selector, rate_over
from archlint.system.elements import Service, stated

_INSTANCE_COUNTS = ("targets-up", "available-replicas", "ready-pods")
_MOST_EXAMINED = 20
_TARGETS = 'up{job!=""}'


def uncounted_outages(
    service: Service, own_traffic: Traffic | None, views: Sequence[Traffic], matching: Matching
) -> list[TimeSpan]:
    """Return the times in which the service was not up, and none of the views counted its requests.

    `own_traffic` comes from its own metrics. `views` is its traffic as counted by itself, its proxies or its callers.
    """
    # A service that scales to zero is expected to have no instances at times.
    if stated(service.spec, "replicas.min") == 0:
        return []
    history = matching.history
    instance_queries = [
        query for query in matching.series(service).named(*_INSTANCE_COUNTS) if history.exists(first_selector(query))
    ]
    down = {minute for query in instance_queries for minute in history.minutes_with(f"{query} == 0")}
    if own_traffic is not None:
        down |= _minutes_without_metrics(own_traffic, instance_queries, matching)
    outages = sorted(_spans_of(down), key=lambda outage: -outage.seconds)
    uncounted = [
        outage
        for outage in outages[:_MOST_EXAMINED]
        if not any(_covers_outage(view, outage, history) for view in views)
    ]
    # Each outage takes a few queries. If the longest ones are counted, so are the others.
    return [*uncounted, *outages[_MOST_EXAMINED:]] if uncounted else []


def _minutes_without_metrics(own_traffic: Traffic, instance_queries: Sequence[str], matching: Matching) -> set[int]:
    """Return the minutes, since its first requests, in which a service has neither requests nor instances."""
    history = matching.history
    rate = own_traffic.rate
    has_no_gaps = rate.covered >= history.window.end - rate.span.start - rate.range
    if has_no_gaps:
        return set()
    missing = set(range(history.window.end, rate.span.start + rate.range, -MINUTE))
    for source in own_traffic.sources:
        missing -= history.minutes_with(rate_over(source.rate(), rate.range))
    for query in instance_queries:
        # Require a recent sample, because Prometheus repeats a series' last value for five minutes.
        missing -= history.minutes_with(f"{query} and count(count_over_time({first_selector(query)}[{rate.range}s]))")
    # With a single scrape target, its outage can't be told from an outage of Prometheus.
    if not missing or len(history.rows(_TARGETS, matching.naming)) < 2:
        return missing
    # Ignore the minutes near a gap in all scrapes, because Prometheus itself was down then.
    return _away_from_scrape_gaps(missing, rate.range, history)


def _away_from_scrape_gaps(minutes: set[int], range_seconds: int, history: History) -> set[int]:
    """Return the minutes around which Prometheus kept scraping, for at least `range_seconds` on either side."""
    scraped = history.minutes_with(f"count(count_over_time({_TARGETS}[{range_seconds}s]))")
    margin = (range_seconds // MINUTE + 1) * MINUTE
    start = history.window.start
    end = history.window.end
    return {
        minute
        for minute in minutes
        if all(near in scraped for near in range(minute - margin, minute + margin + 1, MINUTE) if start < near <= end)
    }


def _spans_of(minutes: Iterable[int]) -> list[TimeSpan]:
    """Return a span for each run of minutes that follow each other."""
    runs: list[list[int]] = []
    for minute in sorted(minutes):
        if runs and minute == runs[-1][-1] + MINUTE:
            runs[-1].append(minute)
        else:
            runs.append([minute])
    return [TimeSpan(run[0] - MINUTE, run[-1]) for run in runs]


def _covers_outage(view: Traffic, outage: TimeSpan, history: History) -> bool:
    """Return whether this traffic metric accounts for the requests during an outage.

    It does if it shows most of them as failed, or if it still counted over half the typical number.
    """
    margin = view.rate.range
    around = TimeSpan(outage.start - margin, min(outage.end + margin, history.window.end))
    failed = counted_in(view.failed, around, history)
    requests_in_outage = counted_in(view.counted, around, history) * outage.seconds / around.seconds
    if failed > requests_in_outage / 2:
        return True
    # A service may answer although its scrapes fail. It may still have run in the first minute.
    inside = TimeSpan(outage.start + MINUTE, outage.end)
    typical_requests = history.total(view.counted) / view.rate.covered * inside.seconds
    return inside.seconds > 0 and counted_in(view.counted, inside, history) > typical_requests / 2
