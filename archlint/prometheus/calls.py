"""Measures calls: how many each request makes, and the size and hold time of their connection pools."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from msgspec import Struct

from archlint.knowledge.metrics.figures import PoolMetrics, field_metric_rules
from archlint.knowledge.metrics.mapping import PER_SECOND, unit_of
from archlint.manifest.grammar import decimal
from archlint.manifest.names import normal
from archlint.prometheus.edges import Edges
from archlint.prometheus.exporters import pooler_wait
from archlint.prometheus.figures import (
    SCRAPE_TOLERANCE,
    MeasurementBasis,
    MetricValue,
    manifest_value,
    quantity,
    spread_of,
)
from archlint.prometheus.matching import Matching
from archlint.prometheus.requests import MANY_FAILURES, attempts_of
from archlint.prometheus.traffic import Traffic, attempts_per_request, basis_of
from archlint.queries.monitoring.promql import one_of
from archlint.system.elements import NONE, Call, Component, Datastore, Element, Service, stated
from archlint.system.naming import name_element


class _Pool(Struct, frozen=True):
    metrics: PoolMetrics
    matchers: str


class CallMeasurer:
    """Measures the outgoing calls of services. `served` is the traffic of components and flows, including retries."""

    def __init__(self, matching: Matching, served: Mapping[Element, Traffic], edges: Edges) -> None:
        self._matching = matching
        self._history = matching.history
        self._served = served
        self._edges = edges

    def of_caller(self, caller: Service) -> Iterator[MetricValue]:
        """Yield the pool size, hold time and frequency of each call of a service. Raises AmbiguousError."""
        pools = self._pools(caller)
        for call in caller.calls:
            # Metrics can't distinguish two calls to the same target, or two calls that share a pool.
            is_only_call_to_target = sum(other.target is call.target for other in caller.calls) == 1
            client_metrics = (
                self._edges.get((caller.name, call.target.name)) if is_only_call_to_target and call.target else None
            )
            if pool := pools.get(call):
                yield from self._pool_size(call, pool)
                checkouts = self._hold_rate_query(pool, "count")
                is_only_call_in_pool = list(pools.values()).count(pool) == 1
                hold = self._hold_time(call, pool) if is_only_call_in_pool else None
                if hold:
                    yield hold
                    # Prefer checkouts to the client's query count, because one call may run many queries.
                    yield from self._frequency(call, counted=checkouts, failed=None)
                    continue
            if client_metrics:
                yield from self._frequency(call, client_metrics[0].rate(), client_metrics[0].failure_rate())

    # -- share and per_request

    def _frequency(self, call: Call, counted: str, failed: str | None) -> Iterator[MetricValue]:
        """Yield the `share` or `per_request` of a call, without its retries, if there is enough data.

        `counted` and `failed` are the queries for the rates of all attempts and of failed attempts.
        """
        history = self._history
        requests = self._requests_that_make(call)
        hourly = history.hourly(counted) if requests else {}
        # The call's metric may be more recent than the caller's, so only compare the hours that it covers.
        first_hour = min(hourly, default=0)
        last_hour = max(hourly, default=0)
        request_count = sum(
            count
            for traffic in requests
            for hour, count in history.hourly(traffic.counted).items()
            if first_hour <= hour <= last_hour
        )
        calls = sum(hourly.values())
        if calls < 1 or request_count < 1:
            return
        failure_share = history.total(failed) / calls if failed else 0
        mean_attempts = self._attempts_per_call(call, calls, request_count, failure_share)

        query = history.total_query(f"({counted}) / ({' + '.join(traffic.counted for traffic in requests)})")
        remark = f"divided by {mean_attempts:.2f} attempts per call" if round(mean_attempts, 2) > 1 else ""
        covered = min(requests[0].rate.covered, last_hour - first_hour + history.tile)
        yield _calls_per_request(
            call, calls / request_count / mean_attempts, calls, basis_of(query, covered, history, remark)
        )

    def _attempts_per_call(self, call: Call, attempts: float, request_count: float, failure_share: float) -> float:
        """Return the mean attempts per call, from its declared retries or else from the measured counts.

        Without declared retries, failed attempts beyond one per request are assumed to be retries.
        """
        max_attempts = attempts_of(call)
        mean_attempts = attempts_per_request(failure_share, max_attempts or 1)
        if max_attempts is None and attempts > request_count:
            mean_attempts = attempts / max(request_count, attempts * (1 - failure_share))
            if failure_share > MANY_FAILURES:
                self._matching.note(
                    f"{name_element(call)} averages {attempts / request_count:.2f} attempts per request, and "
                    f"{failure_share:.0%} fail. Some may be retries, so set its `retries` (`none` if it doesn't retry)"
                )
        return mean_attempts

    def _requests_that_make(self, call: Call) -> list[Traffic]:
        """Return the traffic of the caller, or of the flows, whose requests make this call.

        The list is empty if that traffic is not known, or if messages or a timer also make the call.
        """
        caller = call.caller
        if call.trigger != "request" or caller.consumes:
            return []
        is_made_by_all_requests = not call.made_for
        if is_made_by_all_requests:
            return [self._served[caller]] if caller in self._served else []
        if call.in_operations:  # traffic isn't measured per operation
            return []
        traffics = []
        for flow in call.in_flows:
            # A flow's traffic is only measured at its entry.
            if flow.entry is not caller or flow not in self._served:
                return []
            traffics.append(self._served[flow])
        return traffics

    # -- pools

    def _pools(self, caller: Service) -> dict[Call, _Pool]:
        """Return the connection pool of each call of a service, from the first pool metrics that have data."""
        series = self._matching.series(caller)
        for metrics in field_metric_rules().pools:
            # Select the service by its usual labels, or else by an `application` label with its name.
            for matchers in series.as_caller(["$service", 'application="$name"']):
                for metric in (f"{metrics.hold}_count", metrics.size):
                    selector = f"{self._matching.metric(metric)}{{{matchers}}}"
                    extra_matchers = self._matching.narrowing(selector, series)
                    if extra_matchers is None:  # the selector has no data
                        continue
                    rows = self._history.rows(selector, [metrics.label])
                    pool_names = sorted(dict(row).get(metrics.label, "") for row in rows)
                    all_pools = _Pool(metrics, _join_matchers(matchers, extra_matchers))
                    return self._assign_pools(caller, all_pools, pool_names)
        return {}

    def _assign_pools(self, caller: Service, all_pools: _Pool, names: Sequence[str]) -> dict[Call, _Pool]:
        """Match the measured pools to calls by the name of the pool or of its store, and note the unmatched pools."""
        metrics = all_pools.metrics
        datastore_calls = [
            call for call in caller.calls if isinstance(call.target, Datastore) and call.spec.pool != NONE
        ]
        likely_pooled = [call for call in datastore_calls if call.spec.pool is not None] or datastore_calls
        # A single pool belongs to the only store, whatever its name.
        if len(names) == 1 and len({stated(call.spec, "pool.name") or call.name for call in likely_pooled}) == 1:
            return dict.fromkeys(likely_pooled, all_pools)
        pools = {}
        unmatched = dict.fromkeys(names)
        for call in datastore_calls:
            matching_names = [name for name in names if _is_pool_of(name, call)]
            if len(matching_names) == 1:
                pools[call] = _Pool(metrics, _join_matchers(all_pools.matchers, one_of(metrics.label, matching_names)))
                unmatched.pop(matching_names[0], None)
        for name in unmatched:
            self._note_unmatched_pool(caller, name)
        return pools

    def _note_unmatched_pool(self, caller: Service, name: str) -> None:
        label = f"pool '{name}'" if name else "the pool"
        setting = f"`pool: {{name: {name}}}`" if name else "`pool`"
        self._matching.note(f"{label} in '{caller.name}' doesn't match any datastore call. Add the call with {setting}")

    def _pool_size(self, call: Call, pool: _Pool) -> Iterator[MetricValue]:
        """Yield the measured `pool.size`: the newest value of the pool's size metric, if it is above 0."""
        query = f"max({self._matching.metric(pool.metrics.size)}{{{pool.matchers}}})"
        points, covered, day = self._history.newest_levels(query)
        if points and (size := round(points[max(points)])) > 0:
            yield MetricValue(
                call, "pool.size", size, size, size, MeasurementBasis(query, day.end, day.seconds, covered)
            )

    def _hold_rate_query(self, pool: _Pool, suffix: str) -> str:
        """Return the query for the rate of the `count` or the `sum` of a pool's hold time histogram."""
        return f"sum(rate({self._matching.metric(f'{pool.metrics.hold}_{suffix}')}{{{pool.matchers}}}[5m]))"

    def _hold_time(self, call: Call, pool: _Pool) -> MetricValue | None:
        """Return the measured `pool.hold`: the mean time that a call holds a connection, or None without data."""
        history = self._history
        checkouts_query = self._hold_rate_query(pool, "count")
        held_time_query = self._hold_rate_query(pool, "sum")
        count = history.total(checkouts_query)
        if count < 1 or not history.total(held_time_query):
            return None
        units_per_second = PER_SECOND[unit_of(pool.metrics.hold) or "s"]
        hold = history.total(held_time_query) / count / units_per_second

        caller_traffic = self._served.get(call.caller)
        seconds_with_checkouts = len(history.hourly(checkouts_query)) * history.tile
        covered = min(seconds_with_checkouts, caller_traffic.rate.covered if caller_traffic else float("inf"))
        basis = basis_of(history.total_query(f"{held_time_query} / {checkouts_query}"), covered, history)
        for pooler in call.through:
            hold, basis = self._without_wait(pooler, hold, basis)
        return quantity(call, "pool.hold", hold, "duration", basis, count)

    def _without_wait(self, pooler: Component, hold: float, basis: MeasurementBasis) -> tuple[float, MeasurementBasis]:
        """Return the hold time in seconds without the wait at a pooler, and the basis with a remark on that."""
        # A client holds its connection while it waits at the pooler. The pooler's wait is the mean of all its clients.
        wait = pooler_wait(pooler, self._matching)
        if wait is None or wait >= hold:
            return hold, basis
        remark = f"excluding {manifest_value(wait, 'duration')} spent waiting at '{pooler.name}'"
        return hold - wait, basis_of(basis.query, basis.covered, self._history, remark)


def _calls_per_request(call: Call, ratio: float, calls: float, basis: MeasurementBasis) -> MetricValue:
    """Express `ratio`, the measured calls per request, as either `per_request` or `share`.

    `calls` is the total number of calls, which determines the uncertainty.
    """
    # Only the product of `share` and `per_request` can be measured. Keep one as declared and solve for the
    # other: `per_request` if `share` would exceed 100%, or if every request repeats the call.
    share = call.spec.share or 1
    per_request = call.spec.per_request or 1
    every_request_repeats_call = per_request > 1 and share == 1 and ratio >= 1
    if ratio > per_request * SCRAPE_TOLERANCE or every_request_repeats_call:
        return quantity(call, "per_request", ratio / share, "amount", basis, calls)
    share = min(1, ratio / per_request)
    spread = spread_of(calls)
    value = "100%" if share * SCRAPE_TOLERANCE >= 1 else f"{decimal(100 * share, 3)}%"
    return MetricValue(call, "share", value, share / (1 + spread), share * (1 + spread), basis)


def _is_pool_of(name: str, call: Call) -> bool:
    """Return whether a measured pool belongs to a call: by the declared `pool.name`, or else by the call's name."""
    if (stated_name := stated(call.spec, "pool.name")) is not None:
        return bool(stated_name == name)
    words = "".join(letter if letter.isalnum() else "-" for letter in name.lower())
    return f"-{normal(call.name)}-" in f"-{words}-"


def _join_matchers(*matchers: str) -> str:
    return ", ".join(filter(None, matchers))
