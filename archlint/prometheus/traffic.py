"""Counted requests, and the measurements that follow from them: load, failures, and times at the peak."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise

from msgspec import Struct
from msgspec.structs import replace

from archlint.manifest.grammar import decimal
from archlint.prometheus.figures import TOLERANCE, MeasurementBasis, MetricValue, proportion, quantity
from archlint.prometheus.history import HOUR, MINUTE, History, Rate, TimeSpan
from archlint.prometheus.matching import AmbiguousError, Matching
from archlint.queries.monitoring.promql import first_selector, increase_over, negate, with_matchers
from archlint.queries.monitoring.series import Requests, Series, first_of
from archlint.system.elements import Element

ENOUGH_REQUESTS = 1_000
"""Enough requests for a mean that is right to 3%, and for ten requests above the 99th percentile."""
_PERCENTILES = {"p50": 0.5, "p90": 0.9, "p99": 0.99}
_MIN_ADDED_SHARE = 0.1
"""A second metric of the same requests is used too if it adds at least this share of time with data."""


class Traffic(Struct, frozen=True):
    """The measured requests of a component or flow.

    `sources` count the same requests at different times, such as before and after a metric was renamed.
    """

    sources: tuple[Requests, ...]
    rate: Rate

    @property
    def counted(self) -> str:
        """Return the query for the rate of all requests."""
        return _first_above_zero([source.rate() for source in self.sources])

    @property
    def failed(self) -> str:
        """Return the query for the rate of the failed requests."""
        return _first_above_zero([source.failure_rate() for source in self.sources])

    @property
    def busiest(self) -> TimeSpan:
        return busiest_span(self.rate)


def busiest_span(rate: Rate) -> TimeSpan:
    """Return the time span that ends at the peak and has enough requests for a mean, at most an hour."""
    seconds = min(HOUR, max(rate.range, ENOUGH_REQUESTS / max(rate.peak, 1e-9)))
    return TimeSpan(rate.peak_at - math.ceil(seconds), rate.peak_at)


def _first_above_zero(queries: Sequence[str]) -> str:
    """Return a query that takes, at each time, the first of the queries that is above 0."""
    # A series may report 0 as its data ends. For two queries, this gives `(a) > 0 or b or a`.
    return first_of([*(f"({query}) > 0" for query in queries[:-1]), *queries[-1:], *queries[:-1]])


def with_data(candidates: Iterable[Requests], series: Series, matching: Matching) -> list[Requests]:
    """Return the candidates that have data, narrowed so that they count nothing twice.

    Raises AmbiguousError if the first candidate with data is ambiguous.
    """
    sources: list[Requests] = []
    for requests in candidates:
        try:
            narrowing = matching.narrowing(requests.counted, series)
        except AmbiguousError:
            if not sources:
                raise
            continue
        if narrowing is not None:
            sources.append(_without_unused_probe_matchers(requests, matching.history).narrowed(narrowing))
    return sources


def reject_unshared_workers(source: Requests, series: Series, history: History) -> None:
    """Raise AmbiguousError if each scrape of a service shows the counters of only one of its workers."""
    # Each jump from the counter of one worker to that of another looks like a restart.
    for query in series.named("unshared-workers"):
        if history.exists(first_selector(query)) and history.total(query.replace("$requests", source.counted)):
            raise AmbiguousError(
                f"couldn't measure '{series.component.name}' because each scrape sees only one worker, which also "
                "makes its alerts inaccurate. Enable multiprocess or cluster mode in its metrics library, "
                "or scrape each worker"
            )


def _without_unused_probe_matchers(requests: Requests, history: History) -> Requests:
    """Return the requests without the matchers for probes that no series has."""
    # Each origin shows the query, so keep it short.
    matchers = requests.probe_matchers()
    everything = requests.without(matchers).counted
    return requests.without(
        matcher for matcher in matchers if not history.exists(with_matchers(everything, negate(matcher)))
    )


def traffic_of(sources: Sequence[Requests], history: History) -> Traffic | None:
    """Return the traffic from the first source that has requests, or None.

    Other sources of the same kind cover the time in which the first has no data. They are never added up.
    """
    traffic: Traffic | None = None
    for source in sources:
        if traffic is None:
            rate = history.rate(source.rate())
            traffic = Traffic((source,), rate) if rate is not None and rate.peak > 0 else None
        elif (
            _source_kind(source) == _source_kind(traffic.sources[0])
            and traffic.rate.covered < (1 - _MIN_ADDED_SHARE) * history.window.seconds
        ):
            traffic = _extend_traffic(traffic, source, history.rate(source.rate()))
    return traffic


def _source_kind(source: Requests) -> tuple[str, bool]:
    """Return who counts these requests, and whether they are counted from spans."""
    return source.convention.counted_by, source.convention.from_spans


def _extend_traffic(traffic: Traffic, source: Requests, other_rate: Rate | None) -> Traffic:
    """Return the traffic with another source added, or unchanged if that source adds too little time with data."""
    known_rate = traffic.rate
    if other_rate is None:
        return traffic
    span = TimeSpan(min(known_rate.span.start, other_rate.span.start), max(known_rate.span.end, other_rate.span.end))
    # Estimate the seconds of data that the new source has outside the known span.
    added = other_rate.covered * min(1, (span.seconds - known_rate.span.seconds) / other_rate.span.seconds)
    if added < _MIN_ADDED_SHARE * known_rate.covered:
        return traffic
    busier = max(known_rate, other_rate, key=lambda rate: rate.peak)
    rate = replace(
        busier, query=first_of((known_rate.query, other_rate.query)), span=span, covered=known_rate.covered + added
    )
    return Traffic((*traffic.sources, source), rate)


def basis_of(query: str, covered: float, history: History, remark: str = "") -> MeasurementBasis:
    """Return the basis of a measurement: the query over the whole window, of which `covered` seconds have data."""
    return MeasurementBasis(query, history.window.end, history.window.seconds, covered, remark)


def measure_peak(element: Element, field: str, rate: Rate, history: History, attempts: float = 1) -> MetricValue:
    """Return the peak of a rate, divided by the `attempts` per original request."""
    is_coarse = rate.interval >= MINUTE
    remarks = [f"a lower bound, scraped every {rate.interval}s"] if is_coarse else []
    remarks += _retry_remarks(attempts)
    basis = basis_of(rate.query, rate.covered, history, ", ".join(remarks))
    measurement = quantity(element, field, rate.peak / attempts, "rate", basis, events=rate.peak * MINUTE)
    # A one-minute burst may be averaged over two scrape intervals, so the real peak may be that much higher.
    return replace(measurement, high=measurement.high * 2 * rate.interval / MINUTE) if is_coarse else measurement


def measure_mean(
    element: Element, field: str, query: str, rate: Rate, history: History, attempts: float = 1
) -> MetricValue:
    """Return the mean of a rate over the time that has data, divided by the `attempts` per original request."""
    total = history.total(query)
    basis = basis_of(history.total_query(query), rate.covered, history, "".join(_retry_remarks(attempts)))
    return quantity(element, field, min(total / rate.covered, rate.peak) / attempts, "rate", basis, total)


def _retry_remarks(attempts: float) -> list[str]:
    """Return the remark that a value was divided by the attempts per request, or [] if there were no retries."""
    return [f"divided by {attempts:.2f} attempts per request"] if round(attempts, 2) > 1 else []


def attempts_per_request(failing: float, attempts: int) -> float:
    """Return the expected attempts per request, if each fails with probability `failing`, up to `attempts`."""
    failing = min(failing, 1)
    return float(attempts) if failing == 1 else (1 - failing**attempts) / (1 - failing)


def availability(element: Element, traffics: Sequence[Traffic], history: History) -> MetricValue | None:
    """Return the share of successful attempts in all this traffic, or None without requests."""
    total = sum(history.total(traffic.counted) for traffic in traffics)
    failed = sum(history.total(traffic.failed) for traffic in traffics)
    if total < 1:
        return None
    busiest = max(traffics, key=lambda traffic: history.total(traffic.counted))
    query = history.total_query(f"1 - ({busiest.failed}) / ({busiest.counted})")
    remark = f"across {len(traffics)} callers" if len(traffics) > 1 else ""
    basis = basis_of(query, busiest.rate.covered, history, remark)
    return proportion(element, "measured.availability", total - failed, total, basis)


def failure_share(traffics: Sequence[Traffic], history: History) -> float:
    """Return the share of failed attempts in all this traffic."""
    failed = sum(history.total(traffic.failed) for traffic in traffics)
    if not failed:
        return failed
    attempts = sum(history.total(traffic.counted) for traffic in traffics)
    return failed / max(1, attempts)


def counted_in(query: str, span: TimeSpan, history: History) -> float:
    """Return how many events all series of a rate query counted in a span."""
    return sum(count for _, count in history.counted_in(query, span))


def counted_at_peak(query: str, traffic: Traffic, history: History) -> float:
    """Return how many events a rate query counted in the busiest span of the traffic."""
    return counted_in(query, traffic.busiest, history)


def mean_time(
    element: Element, field: str, sources: Iterable[Requests], traffic: Traffic, history: History
) -> MetricValue | None:
    """Return the mean request time at the traffic's peak, from the first source that timed requests, or None."""
    for source in sources:
        count = counted_at_peak(source.timed_rate(), traffic, history)
        if count >= 1 and (spent := counted_at_peak(source.time_rate(), traffic, history)):
            basis = _basis_at_peak(f"{source.time_rate()} / {source.timed_rate()}", traffic, history)
            return quantity(element, field, spent / count / source.per_second, "duration", basis, count)
    return None


def percentiles(element: Element, source: Requests, traffic: Traffic, history: History) -> Iterator[MetricValue]:
    """Yield the p50, p90 and p99 of the latency at the traffic's peak, each as the range of its bucket.

    A percentile is left out if it lies above the last bound, or if less than one request lies above it.
    """
    counts = _cumulative_bucket_counts(source, traffic.busiest, history)
    total = counts.get(math.inf, 0)
    basis = _basis_at_peak(source.bucket_rates(), traffic, history)
    for name, share in _PERCENTILES.items():
        buckets = ((lower, upper) for lower, upper in pairwise([0, *sorted(counts)]) if counts[upper] >= share * total)
        low, high = next(buckets, (0, math.inf))
        if total * (1 - share) >= 1 and high < math.inf:
            unit, factor = ("s", 1) if low >= 1 else ("ms", 1000)
            value = f"{decimal(low * factor, 6)}..{decimal(high * factor, 6)}{unit}"
            # Widen the range, because native histogram buckets are narrower than the normal weekly variation.
            margin = (1 + TOLERANCE) ** 2
            yield MetricValue(
                element, f"latency.{name}", value, min(low, high / margin), max(high, low * margin), basis
            )


def _cumulative_bucket_counts(source: Requests, span: TimeSpan, history: History) -> dict[float, float]:
    """Return how many requests in the span took at most each bucket bound, by that bound in seconds."""
    counted = history.counted_in(source.bucket_rates(), span)
    counts: dict[float, float] = {}
    for labels, count in counted:
        bound = _float_or_nan(labels.get("le", "")) / source.per_second
        if bound > 0:
            # An upgrade may respell a bound from "1" to "1.0", so add up the series of one bucket.
            counts[bound] = counts.get(bound, 0) + count
    return counts


def _float_or_nan(text: str) -> float:
    try:
        return float(text)
    except ValueError:
        return math.nan


def _basis_at_peak(query: str, traffic: Traffic, history: History) -> MeasurementBasis:
    """Return the query and time coverage for a value that is measured in the traffic's busiest span."""
    return basis_of(increase_over(query, traffic.busiest.seconds), traffic.rate.covered, history, "at peak")
