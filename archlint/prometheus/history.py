"""Queries values over a window, day by day.

Maxima and means are computed here, because long ranges on the server hide gaps.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property, partial
from itertools import pairwise

from msgspec import Struct
from msgspec.structs import replace

from archlint.knowledge.metrics.mapping import MetricMapping
from archlint.prometheus.client import Client, Labels, Points, TimedOutError, TooLargeError
from archlint.prometheus.spelling import Spelling
from archlint.prometheus.spikes import Spike, highest_spike
from archlint.queries.monitoring.promql import (
    MATCHER,
    accepts,
    as_difference,
    first_selector,
    increase_over,
    matchers_of,
    metric_of,
    rate_over,
)

MINUTE, HOUR, DAY = 60, 3_600, 86_400
_RATE_STEP, _LEVEL_STEP, _FINE_STEP = 30, 300, 5
_SHORT_DATA_SECONDS = 3 * HOUR
"""Data that covers no more than this is queried again in fine steps."""
_HALVINGS = 5
_HIGHEST_BACKLOGS = 3
_SECONDS_AROUND_PEAK = HOUR // 2
_LONGEST_FALL = 10 * MINUTE
"""A counter may show a false value for so long before it continues."""
_SCRAPE_INTERVALS = (1, 5, 10, 15, 20, 30, 60, 120, 300)

Row = frozenset[tuple[str, str]]
"""Some labels of a series."""


class TimeSpan(Struct, frozen=True):
    """A time range in Unix time. `start` is not part of it."""

    start: int
    end: int

    @property
    def seconds(self) -> int:
        return self.end - self.start

    def has(self, timestamp: int) -> bool:
        return self.start < timestamp <= self.end

    def without(self, gaps: Iterable[TimeSpan]) -> list[TimeSpan]:
        """Return the parts of the span that lie in none of the gaps."""
        parts = []
        start = self.start
        for gap in sorted(gaps, key=lambda gap: gap.start):
            parts.append(TimeSpan(start, min(gap.start, self.end)))
            start = max(start, gap.end)
        return [part for part in (*parts, TimeSpan(start, self.end)) if part.seconds > 0]


class Rate(Struct, frozen=True):
    """A counter over the window. `covered` seconds of `span` have data; two samples are `interval` seconds apart."""

    query: str
    span: TimeSpan
    covered: float
    interval: int
    peak: float
    peak_at: int

    @property
    def range(self) -> int:
        """Return the seconds of the range in the rate's query, which follow from the scrape interval."""
        return _range_for(self.interval)


class Backlog(Struct, frozen=True):
    """The waiting messages of one queue or partition, and the rate at which they leave, every `step` seconds."""

    waiting: Points
    rates: Points
    step: int
    is_fine: bool = False


class History:
    def __init__(self, client: Client, window: TimeSpan, mapping: MetricMapping) -> None:
        self.client = client
        self.window = window
        self._mapping = mapping
        self.jumps: dict[str, list[TimeSpan]] = {}
        """By selector, the times in which a counter jumps without events. No peak and no total includes them."""
        self._totals: dict[tuple[str, tuple[TimeSpan, ...]], dict[Row, Points]] = {}
        self._minutes: dict[str, set[int]] = {}
        self._newest_day_by_selector: dict[str, TimeSpan | None] = {}
        self._rates: dict[str, Rate | None] = {}
        self._levels: dict[str, tuple[Points, float]] = {}
        self._values: dict[tuple[str, str, TimeSpan], list[str]] = {}
        self._timeouts: set[tuple[str, int]] = set()
        """The metric of each query that has timed out, and how many halvings it had left."""

    @cached_property
    def _stored_by_day(self) -> dict[TimeSpan, frozenset[str]]:
        """Return the metric names, as the server stores them, for each day of the window, newest first."""
        start = self.window.start
        days = [TimeSpan(max(start, end - DAY), end) for end in range(self.window.end, start, -DAY)]
        names = self.client.each(lambda day: frozenset(self.client.names(day.start, day.end)), days)
        return dict(zip(days, names, strict=True))

    @property
    def last_day(self) -> TimeSpan:
        """Return the newest day of the window."""
        return next(iter(self._stored_by_day))

    @cached_property
    def spelling(self) -> Spelling:
        """Return the translator between the metric names in queries and the names that the server stores."""
        days = reversed(self._stored_by_day.items())
        return Spelling(
            self.client, {name: (day.start, day.end) for day, names in days for name in names}, self._mapping
        )

    @cached_property
    def _names_by_day(self) -> dict[TimeSpan, frozenset[str]]:
        """Return the metric names, as queries write them, for each day of the window."""
        return {day: self._query_names(stored) for day, stored in self._stored_by_day.items()}

    def _query_names(self, stored: Iterable[str]) -> frozenset[str]:
        """Return the names that queries use for these stored metrics."""
        return frozenset(plain for name in stored for plain in self.spelling.plain(name))

    @cached_property
    def names(self) -> frozenset[str]:
        """Return the names of all metrics in the window, as queries write them."""
        return frozenset().union(*self._names_by_day.values())

    def exists(self, selector: str) -> bool:
        """Return whether the index has a series for the selector on any day of the window."""
        return any(self._days_with(selector))

    def _days_with(self, selector: str) -> Iterator[TimeSpan]:
        """Yield the days on which the index has a series for the selector, newest first."""
        # Servers limit the time range of one request, so each day is queried alone.
        days = self._days_with_metric(selector)
        newest = days[:1]
        earlier = days[1:]
        yield from (day for day in newest if self.names_of(selector, day))
        # Most callers stop at the first match, so only prefilter the older days when they are needed.
        yield from (day for day in self._possible_days(selector, earlier) if self.names_of(selector, day))

    def _possible_days(self, selector: str, days: Sequence[TimeSpan]) -> Sequence[TimeSpan]:
        """Return the days that remain after dropping those on which no label value fits the selector."""
        is_stored_under_other_name = self.spelling.selectors(selector) != [selector]
        if is_stored_under_other_name:
            return days
        metric = metric_of(selector)
        # Most selectors match nothing. The values of a label show that for all of them, with one request a day.
        for matcher in MATCHER.finditer(selector):
            # Only a matcher that requires its label to be present can rule out a day.
            if accepts(matcher, "") is False:
                values = self.client.each(partial(self._label_values, matcher["label"], metric), days)
                pairs = zip(days, values, strict=True)
                # `accepts` returns None if it can't tell, which keeps the day.
                days = [
                    day
                    for day, day_values in pairs
                    if any(accepts(matcher, value) is not False for value in day_values)
                ]
        return days

    def _label_values(self, label: str, selector: str, day: TimeSpan) -> list[str]:
        """Return the values of a label on one day, from the index. `selector` has the names that the server stores."""
        if (key := (label, selector, day)) not in self._values:
            self._values[key] = self.client.values(label, day.start, day.end, selector)
        return self._values[key]

    def names_of(self, selector: str, day: TimeSpan) -> frozenset[str]:
        """Return the names of the metrics that match a selector on one day, as queries write them."""
        selectors = self.spelling.selectors(selector)
        return self._query_names(name for stored in selectors for name in self._label_values("__name__", stored, day))

    def labels_of(self, selector: str) -> list[str]:
        """Return the label names of a selector's series, on the newest day with data."""
        day = self.newest_day(selector)
        stored = self.spelling.selectors(selector)[0]
        labels = self.client.labels(day.start, day.end, stored) if day else []
        return [label.replace(".", "_") for label in labels if label != "__name__"]

    def values_of(self, label: str, selector: str) -> list[str]:
        """Return the sorted values of a label in a selector's series, on the newest day with data."""
        return sorted(value for row in self.rows(selector, [label]) for name, value in row if name == label)

    def newest_day(self, selector: str) -> TimeSpan | None:
        """Return the last day on which the selector has a sample, or None."""
        if selector not in self._newest_day_by_selector:
            self.rows(selector, labels=())  # this caches the day
        return self._newest_day_by_selector[selector]

    def rows(self, selector: str, labels: Iterable[str]) -> set[Row]:
        """Return the combinations of values that these labels have in a selector's series, on its newest day.

        That day is cached for the selector, as None if no day has data.
        """
        if selector in self._newest_day_by_selector:
            cached_day = self._newest_day_by_selector[selector]
            days: Iterable[TimeSpan] = [cached_day] if cached_day else []
        else:
            days = self._days_with(selector)
        query = f"count by ({', '.join(dict.fromkeys(labels))}) (count_over_time({selector}[{self.tile}s]))"
        self._newest_day_by_selector[selector] = None
        for day in days:
            if rows := {frozenset(row.items()) for row, points in self._series(query, day, self.tile) if points}:
                self._newest_day_by_selector[selector] = day
                return rows
        return set()

    def rate(self, query: str) -> Rate | None:
        """Return the peak and the coverage of a sum of rates over the window, or None without data. It is cached.

        The peak is the highest mean of one minute, as far as the samples show it.
        """
        if query not in self._rates:
            self._rates[query] = self._measure_rate(query)
        return self._rates[query]

    def _measure_rate(self, query: str) -> Rate | None:
        """Query the peak and the coverage of a sum of rates over the window. Return None without data."""
        day = self.newest_day(first_selector(query))
        if day is None:
            return None
        scrape_interval = self._scrape_interval(first_selector(query), day)
        range_seconds = _range_for(scrape_interval)
        rate_query = rate_over(query, range_seconds)
        points, step = self._sample(rate_query, _RATE_STEP, self._days_with_metric(query))
        if not points:
            return None

        covered = self._covered_seconds(points, step, lingering=range_seconds - 2 * scrape_interval)
        span = TimeSpan(min(points) - step, max(points))

        points = self._without_jumps(query, points, step, scrape_interval)
        if not points:
            return None
        # A range that begins before the window would count requests from outside of it.
        inside = [timestamp for timestamp in points if timestamp - range_seconds + scrape_interval >= self.window.start]
        peak_at = max(inside or points, key=points.__getitem__)
        return Rate(rate_query, span, covered, scrape_interval, points[peak_at], peak_at)

    def _without_jumps(self, query: str, points: Points, step: int, interval: int) -> Points:
        """Return a rate's points without false peaks from counter jumps, and with finer samples around the real peak.

        Each jump is recorded in `jumps`. `step` is the spacing of the points and `interval` the scrape interval, in
        seconds.
        """
        seconds = _range_for(interval)
        points = _outside(points, self._jumps_of(query))
        while points:
            refined = points
            if step > _FINE_STEP:
                refined = points | self._fine_points_around_peak(query, points, seconds)
            spike = highest_spike(refined, seconds)
            if spike is None:
                return refined
            is_jump = spike.is_huge_step(refined, seconds - interval) or self._is_false_restart(query, spike, seconds)
            if not is_jump:
                return refined
            # Include the following scrape, in which a counter that dipped returns to its real value.
            jump = TimeSpan(spike.first - seconds, spike.last + interval + _FINE_STEP)
            self.jumps.setdefault(first_selector(query), []).append(jump)
            points = _outside(points, [jump])
        return points

    def _fine_points_around_peak(self, query: str, points: Points, seconds: int) -> Points:
        """Sample a rate over `seconds` again in fine steps around its highest point, leaving out known jumps."""
        highest_at = max(points, key=points.__getitem__)
        around = TimeSpan(highest_at - seconds, min(highest_at + seconds, self.window.end))
        fine_points = self._points(rate_over(query, seconds), [around], _FINE_STEP)
        return _outside(fine_points, self._jumps_of(query))

    def _is_false_restart(self, query: str, spike: Spike, seconds: int) -> bool:
        """Return whether a spike comes from a brief dip in the counter, which Prometheus mistakes for a reset.

        `seconds` is the range of the rate query.
        """
        if not spike.is_sudden(seconds):
            return False
        for lookback in (seconds, _LONGEST_FALL):
            # An earlier jump must not explain this spike too.
            span = TimeSpan(spike.first - lookback, spike.last).without(self._jumps_of(query))[-1]
            counted = sum(count for _, count in self._increase(query, span))
            net_change = sum(count for _, count in self._increase(as_difference(query), span))
            if spike.is_false_restart(span.seconds, counted, net_change):
                return True
        return False

    def _jumps_of(self, query: str) -> tuple[TimeSpan, ...]:
        """Return the known counter jumps that affect a query. All of a program's counters jump together."""
        matchers = matchers_of(query)
        return tuple(
            jump for selector, jumps in self.jumps.items() if matchers_of(selector) <= matchers for jump in jumps
        )

    def minutes_with(self, query: str) -> set[int]:
        """Return the ends of the minutes of the window in which a query has a value."""
        if query not in self._minutes:
            self._minutes[query] = set(self._points(query, self._days_with_metric(query), MINUTE))
        return self._minutes[query]

    def levels(self, query: str) -> tuple[Points, float]:
        """Return the points of a gauge over the window, and the seconds that have data."""
        if query not in self._levels:
            points, step = self._sample(query, _LEVEL_STEP, self._days_with_metric(query))
            self._levels[query] = points, self._covered_seconds(points, step, lingering=0)
        return self._levels[query]

    def newest_levels(self, query: str) -> tuple[Points, float, TimeSpan]:
        """Return the points of a gauge on its newest day, the seconds that have data, and that day."""
        day = self.newest_day(first_selector(query))
        points, step = self._sample(query, MINUTE, [day] if day else [])
        return points, self._covered_seconds(points, step, lingering=0), day or self.window

    def backlogs(self, waiting: str, leaving: Rate) -> tuple[list[Backlog], float]:
        """Return the backlogs of the queues that the query `waiting` selects, and the seconds that have data.

        They are sampled in coarse steps over the window, and again scrape by scrape around the highest values.
        """
        step = MINUTE if self.window.seconds <= DAY else _LEVEL_STEP
        # Ranges shorter than the step would leave out what happens between them.
        backlogs = self._sample_backlogs(
            waiting, leaving, step, max(step, leaving.range), self._days_with_metric(waiting)
        )
        covered = self._covered_seconds(
            {timestamp: 0 for backlog in backlogs for timestamp in backlog.waiting}, step, lingering=0
        )

        fine_step = min(step, max(leaving.interval, _FINE_STEP))
        maximum_per_step = self._points(
            f"max(max_over_time(({waiting})[{step}s:{fine_step}s]))", self._days_with_metric(waiting), step
        )
        fine_range = max(fine_step, 2 * leaving.interval + 1)  # a rate needs two scrapes
        for span in self._spans_around_peaks(maximum_per_step):
            fine_backlogs = self._sample_backlogs(waiting, leaving, fine_step, fine_range, [span])
            backlogs += [replace(backlog, is_fine=True) for backlog in fine_backlogs]
        return backlogs, covered

    def _spans_around_peaks(self, points: Points) -> Iterator[TimeSpan]:
        """Yield a time span around each of the few highest non-zero points, ignoring points in earlier spans."""
        for _ in range(_HIGHEST_BACKLOGS):
            peak_at = max(points, key=points.__getitem__, default=0)
            if not points.get(peak_at):
                break
            start = max(peak_at - _SECONDS_AROUND_PEAK, self.window.start)
            end = min(peak_at + _SECONDS_AROUND_PEAK, self.window.end)
            yield TimeSpan(start, end)
            points = {timestamp: value for timestamp, value in points.items() if not start <= timestamp <= end}

    def _sample_backlogs(
        self, waiting: str, leaving: Rate, step: int, seconds: int, days: Sequence[TimeSpan]
    ) -> list[Backlog]:
        """Return each queue's backlog on these days, every `step` seconds, with rates over a range of `seconds`."""
        rates = self._points_by_labels(leaving.query.replace(f"[{leaving.range}s]", f"[{seconds}s]"), step, days)
        return [
            Backlog(points, rates.get(row, {}), step)
            for row, points in self._points_by_labels(waiting, step, days).items()
        ]

    def _points_by_labels(self, query: str, step: int, days: Sequence[TimeSpan]) -> dict[Row, Points]:
        """Return the points of each series of a query on these days, by the labels of the series."""
        rows: dict[Row, Points] = {}
        for series in self.client.each(lambda day: self._series(query, day, step), days):
            for labels, points in series:
                rows.setdefault(frozenset(labels.items()), {}).update(points)
        return rows

    def hourly(self, query: str) -> Points:
        """Return how many events a sum of rates has counted in each hour of the window."""
        return {hour: count for points in self._hourly_by_labels(query).values() for hour, count in points.items()}

    def _hourly_by_labels(self, query: str) -> dict[Row, Points]:
        """Return how many events each series of a rate query has counted in each hour. It is cached."""
        jumps = self._jumps_of(query)
        if (query, jumps) not in self._totals:
            rows = self._points_by_labels(increase_over(query, self.tile), self.tile, self._days_with_metric(query))
            for end in range(self.window.end, self.window.start, -self.tile):
                hour = TimeSpan(end - self.tile, end)
                # Recount each hour that contains a counter jump.
                if hour.without(jumps) != [hour]:
                    counts = self.counted_in(query, hour)
                    for row, points in rows.items():
                        points[end] = sum(count for labels, count in counts if frozenset(labels.items()) == row)
            self._totals[query, jumps] = rows
        return self._totals[query, jumps]

    def totals_by(self, label: str, selector: str) -> dict[str, float]:
        """Return the increase of a counter over the window, for each value of a label.

        The `[5m]` rate is only a template, which is rewritten to count the events in each hour.
        """
        rows = self._hourly_by_labels(f"sum by ({label}) (rate({selector}[5m]))")
        return {dict(row).get(label, ""): math.fsum(points.values()) for row, points in rows.items()}

    def total(self, query: str) -> float:
        """Return how many events a sum of rates has counted in the whole window."""
        return math.fsum(self.hourly(query).values())

    def total_query(self, query: str) -> str:
        """Return the query that `total` sends for a sum of rates: its increase over one `tile`."""
        return increase_over(query, self.tile)

    def counted_in(self, query: str, span: TimeSpan) -> list[tuple[Labels, float]]:
        """Return the labels of each series of a rate query, and how many events it counted in the span.

        Counter jumps are cut out, and the rest is scaled up to compensate. A series appears once per remaining part.
        """
        parts = span.without(self._jumps_of(query))
        seconds = sum(part.seconds for part in parts)
        return [
            (labels, count * (span.seconds / seconds))
            for part in parts
            for labels, count in self._increase(query, part)
        ]

    def _increase(self, query: str, span: TimeSpan) -> list[tuple[Labels, float]]:
        """Return the labels of each series of a rate query, and its increase in the span as the server gives it."""
        # One evaluation at the end covers the whole span.
        last_minute = TimeSpan(span.end - MINUTE, span.end)
        series = self._series(increase_over(query, span.seconds), last_minute, step=MINUTE, halvings=0)
        return [(labels, value) for labels, points in series for value in points.values()]

    @property
    def tile(self) -> int:
        """Return the step in seconds that divides the window: an hour, or else the whole window."""
        # A window of more than a day has whole hours.
        seconds = self.window.seconds
        return HOUR if seconds % HOUR == 0 else seconds

    def _days_with_metric(self, query: str) -> list[TimeSpan]:
        """Return the days on which the server has the metric of the query."""
        metric = metric_of(query)
        return [day for day, names in self._names_by_day.items() if metric in names]

    def _scrape_interval(self, selector: str, day: TimeSpan) -> int:
        """Return the scrape interval in seconds, estimated from the most samples that a series has in five minutes."""
        step = min(2 * MINUTE, day.seconds)
        samples = max(self._points(f"max(count_over_time({selector}[5m]))", [day], step).values(), default=1)
        # Pick the common interval that is closest, by ratio, to 300s / samples.
        return min(_SCRAPE_INTERVALS, key=lambda interval: abs(math.log(interval * max(samples, 1) / 300)))

    def _sample(self, query: str, step: int, days: Sequence[TimeSpan]) -> tuple[Points, int]:
        """Return the points of a query and their step. Data that covers only a short time is sampled in fine steps."""
        step = min(step, self.window.seconds)
        points = self._points(query, days, step)
        if not points or max(points) - min(points) > _SHORT_DATA_SECONDS:
            return points, step
        span = TimeSpan(max(min(points) - 2 * step, self.window.start), min(max(points) + step, self.window.end))
        return self._points(query, [span], _FINE_STEP), _FINE_STEP

    def _covered_seconds(self, points: Points, step: int, lingering: int) -> float:
        """Return the seconds that have data. A rate still has a value for `lingering` seconds after its data ends."""
        if not points:
            return 0
        # The extra time after the window makes missing data at its end count as a gap.
        times = [*sorted(points), self.window.end + step]
        gap_count = sum(later - earlier > step for earlier, later in pairwise(times))
        seconds = len(points) * step - gap_count * lingering
        return min(self.window.seconds, max(step, seconds))

    def _points(self, query: str, days: Sequence[TimeSpan], step: int) -> Points:
        """Return the values of a query on these days by Unix time, with all its series merged."""
        series_by_day = self.client.each(lambda day: self._series(query, day, step), reversed(days))
        return {
            timestamp: value for series in series_by_day for _, points in series for timestamp, value in points.items()
        }

    def _series(self, query: str, span: TimeSpan, step: int, halvings: int = _HALVINGS) -> list[tuple[Labels, Points]]:
        """Return the series of a query over a span. If it is too large or too slow, query each half of the span."""
        steps = max(1, span.seconds // step)
        can_halve = halvings > 0 and steps > 1
        attempt = metric_of(query), halvings
        # If this metric has already timed out at this span size on another day, split at once instead of waiting again.
        if not can_halve or attempt not in self._timeouts:
            try:
                return self.client.series(self.spelling.query(query), span.end - (steps - 1) * step, span.end, step)
            except TooLargeError as error:
                if not can_halve:
                    raise
                if isinstance(error, TimedOutError):
                    self._timeouts.add(attempt)
        middle = span.end - steps // 2 * step
        halves = (TimeSpan(span.start, middle), TimeSpan(middle, span.end))
        return [series for half in halves for series in self._series(query, half, step, halvings - 1)]


def _outside(points: Points, spans: Sequence[TimeSpan]) -> Points:
    """Return the points that lie in none of the spans."""
    for span in spans:
        points = {timestamp: value for timestamp, value in points.items() if not span.has(timestamp)}
    return points


def _range_for(interval: int) -> int:
    """Return the seconds of the range that a rate query needs at this scrape interval.

    That is the shortest range whose samples are a minute apart, and that has two samples even if a scrape is late.
    """
    return max(MINUTE + interval, 2 * interval + 10)
