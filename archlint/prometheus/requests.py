"""Measures the load, service time and latency of components, the load of flows, and growth."""

from __future__ import annotations

import math
import statistics
from collections.abc import Iterator, Mapping, Sequence

from msgspec.structs import replace

from archlint.common.time_units import MONTH
from archlint.prometheus.availability import callee_availability, service_availability
from archlint.prometheus.figures import TOLERANCE, MetricValue, manifest_value
from archlint.prometheus.history import DAY, HOUR, History
from archlint.prometheus.matching import Matching
from archlint.prometheus.routes import note_mixed_flows, note_probes, probes_of
from archlint.prometheus.traffic import (
    Traffic,
    attempts_per_request,
    basis_of,
    counted_at_peak,
    failure_share,
    mean_time,
    measure_mean,
    measure_peak,
    percentiles,
    reject_unshared_workers,
    traffic_of,
    with_data,
)
from archlint.prometheus.unmatched import note_own_metrics
from archlint.queries.monitoring.series import Requests, Series
from archlint.system.elements import NONE, Call, Component, Element, External, Flow, Service, System, stated
from archlint.system.naming import name_element

MANY_FAILURES = 0.03
"""Above this share of failures, retries change a rate by more than the uncertainty of its measurement."""
_WEEK = 7

Callers = Mapping[str, Sequence[Requests]]
"""The calls to one component, by the names of its callers."""


def attempts_of(call: Call) -> int | None:
    """Return a call's declared number of attempts, 1 for `retries: none`, or None if it isn't set."""
    attempts = stated(call.spec, "retries.attempts")
    if attempts == NONE:
        return 1
    return attempts if isinstance(attempts, int) else None


class RequestMeasurer:
    """Measures the requests that components and flows get.

    `served` is the traffic of each measured component and flow, including retries. `counted` are the components that
    have request metrics, even if these do not cover all their load. `sources` are those metrics, if they show requests.
    """

    def __init__(self, matching: Matching) -> None:
        self._matching = matching
        self._history = matching.history
        self.served: dict[Element, Traffic] = {}
        self.counted: set[Component] = set()
        self.sources: dict[Component, list[Requests]] = {}

    def of_server(self, component: Component, callers: Callers) -> Iterator[MetricValue]:
        """Yield the measurements of a service or network and of the flows that enter it. Raises AmbiguousError.

        If the component has no request metrics, they come from the metrics of its callers.
        """
        series = self._matching.series(component)
        consumes = isinstance(component, Service) and bool(component.consumes)
        if consumes and not component.incoming_calls and not component.entered_by:
            return  # a pure consumer's only requests are health probes
        sources = with_data(series.possibly_served(), series, self._matching)
        traffic = traffic_of(sources, self._history)
        if sources:
            reject_unshared_workers(sources[0], series, self._history)
            note_probes(component, traffic.sources[0] if traffic else sources[0], self._matching)
        if traffic is None:
            self._note_if_only_probes(series, sources)
            yield from self.of_callee(component, callers)
            return
        self.counted.add(component)
        # Conventions may share a counter, and differ in their histograms.
        self.sources[component] = [source for source in sources if source.counted == traffic.sources[0].counted]
        yield from self._server_load(component, traffic, consumes=consumes)
        if isinstance(component, Service):
            yield from self._service_measurements(component, traffic, sources, list(callers.values()))

    def _server_load(self, component: Component, traffic: Traffic, *, consumes: bool) -> Iterator[MetricValue]:
        """Yield the load of a component and of the flows that enter it. `consumes` says that it also gets messages."""
        convention = traffic.sources[0].convention
        is_counted_at_gateway = convention.counted_by == "gateway"
        has_internal_callers = any(isinstance(call.caller, Service) for call in component.incoming_calls)
        # Skip the load if the metrics miss part of it: internal calls that bypass the gateway, or messages.
        if not (is_counted_at_gateway and has_internal_callers) and not consumes:
            self.served[component] = traffic
            yield from self._load(component, "load.", traffic)
        if convention.from_spans:
            self._matching.note(
                f"the load on '{component.name}' was measured from spans, so it is too low if you sample traces"
            )
        yield from self._flow_measurements(
            component, traffic, is_only_from_flows=is_counted_at_gateway or not has_internal_callers
        )

    def _note_if_only_probes(self, series: Series, sources: Sequence[Requests]) -> None:
        """Record and note a component that has no traffic, if it does have request metrics or probes."""
        component = series.component
        if sources or any(probes_of(source, self._history) for source in series.served()):
            self.counted.add(component)
            self._matching.note_of(
                "no load was measured for {} because the metrics show no requests other than probes",
                f"'{component.name}'",
            )

    def of_callee(self, component: Component, callers: Callers) -> Iterator[MetricValue]:
        """Yield the load, latency and availability of a component from the metrics of its callers.

        The load is known only if all callers count their calls.
        """
        traffics = list(filter(None, (traffic_of(sources, self._history) for sources in callers.values())))
        if not traffics:
            return
        has_all_callers = not component.entered_by and all(
            call.caller.name in callers for call in component.incoming_calls
        )
        gets_only_calls = isinstance(component, External) or (isinstance(component, Service) and not component.consumes)
        if has_all_callers and gets_only_calls:
            yield from self._load_by_callers(component, traffics)
        if component.name not in component.system.networks:
            busiest = max(traffics, key=lambda traffic: traffic.rate.peak)
            yield from self._latency(component, busiest.sources, busiest, service_time=0)
            if availability := callee_availability(component, traffics, self._matching):
                yield availability

    def _service_measurements(
        self, service: Service, traffic: Traffic, sources: Sequence[Requests], callers: Sequence[Sequence[Requests]]
    ) -> Iterator[MetricValue]:
        """Yield the service time, latency and availability of a service."""
        server_sources = [source for source in sources if source.convention.counted_by == "server"]
        proxies = [source for source in sources if source.convention.counted_by != "server"]
        service_time = mean_time(service, "capacity.service_time", server_sources, traffic, self._history)
        if service_time is not None:
            yield service_time
        elif not server_sources:
            self._matching.note(
                f"the only timings for '{service.name}' come from a proxy and include queueing. "
                "Set its `capacity.service_time` by hand"
            )
            if all(source.convention.counted_by == "gateway" for source in sources):
                note_own_metrics(service, self._matching)
        # Latency includes queueing, so it is measured outside the service: at a proxy, or else at the busiest caller.
        latency_sources: Sequence[Requests] = proxies
        if callers and not proxies:
            latency_sources = max(callers, key=lambda calls: self._history.total(calls[0].rate()))
        yield from self._latency(
            service, latency_sources, traffic, _measured_value(service_time) if service_time else 0
        )
        if availability := service_availability(service, traffic, self.served, self._matching):
            yield availability

    def _latency(
        self, component: Component, sources: Sequence[Requests], traffic: Traffic, service_time: float
    ) -> Iterator[MetricValue]:
        """Yield the mean and the percentiles of the latency at the peak, from the first source that has times.

        A mean below `service_time` does not describe all requests, so it is left out.
        """
        for source in (source.successful() for source in sources):
            mean = mean_time(component, "latency.mean", [source], traffic, self._history)
            if mean is not None:
                if _measured_value(mean) >= service_time:
                    yield mean
                yield from percentiles(component, source, traffic, self._history)
                return

    def _flow_measurements(
        self, entry: Component, traffic: Traffic, *, is_only_from_flows: bool
    ) -> Iterator[MetricValue]:
        """Yield the load of each flow that enters at this component, and note the flows that cannot be told apart.

        `is_only_from_flows` says that all of the traffic comes from flows.
        """
        series = self._matching.series(entry)
        unmeasured = list[Flow]()
        for flow in entry.entered_by:
            flow_traffic: Traffic | None = None
            has_own_matchers = bool(series.of_flow(flow))
            if has_own_matchers:
                flow_traffic = traffic_of(
                    with_data(series.possibly_served(flow), series, self._matching), self._history
                )
            elif is_only_from_flows and len(entry.entered_by) == 1 and flow.spec.operation is None:
                flow_traffic = traffic
            if flow_traffic is None:
                unmeasured.append(flow)
                continue
            self.served[flow] = flow_traffic
            yield from self._load(flow, prefix="", traffic=flow_traffic)
        note_mixed_flows(entry, unmeasured, traffic.sources[0], self._matching)

    def _load(self, element: Element, prefix: str, traffic: Traffic) -> Iterator[MetricValue]:
        """Yield the peak and mean load without retries. `prefix` goes before the field names `peak` and `mean`."""
        history = self._history
        at_peak, on_average = self._mean_attempts(element, [traffic]) if isinstance(element, Component) else (1, 1)
        for measurement in (
            measure_peak(element, f"{prefix}peak", traffic.rate, history, at_peak),
            measure_mean(element, f"{prefix}mean", traffic.counted, traffic.rate, history, on_average),
        ):
            # Traces may be sampled, so a load from spans is only a lower bound.
            yield replace(measurement, high=math.inf) if traffic.sources[0].convention.from_spans else measurement

    def _load_by_callers(self, component: Component, traffics: Sequence[Traffic]) -> Iterator[MetricValue]:
        """Yield the peak and mean load of a component as the sum of its callers' traffic."""
        if len(traffics) == 1:
            yield from self._load(component, "load.", traffics[0])
            return
        query = f"sum({' or '.join(f'rate({traffic.sources[0].counted}[5m])' for traffic in traffics)})"
        if rate := self._history.rate(query):
            at_peak, on_average = self._mean_attempts(component, traffics)
            yield measure_peak(component, "load.peak", rate, self._history, at_peak)
            yield measure_mean(component, "load.mean", query, rate, self._history, on_average)

    def _mean_attempts(self, component: Component, traffics: Sequence[Traffic]) -> tuple[float, float]:
        """Return the attempts per original request at the peak and on average, for the caller that retries least."""
        calls = component.incoming_calls
        history = self._history
        if component.entered_by or not calls:
            return 1, 1
        failure_rate = failure_share(traffics, history)
        attempts = min(attempts_of(call) or 1 for call in calls)
        if failure_rate > MANY_FAILURES:
            call_with_unset_retries = next((call for call in calls if attempts_of(call) is None), None)
            if call_with_unset_retries:
                self._matching.note(
                    f"{failure_rate:.0%} of calls to '{component.name}' fail, and its load includes every attempt. "
                    f"Set `retries` on {name_element(call_with_unset_retries)} (`none` if it doesn't retry)"
                )
        if attempts == 1:
            return 1, 1
        failed = sum(counted_at_peak(traffic.failed, traffic, history) for traffic in traffics)
        peak_failure_rate = failed / max(
            1, sum(counted_at_peak(traffic.counted, traffic, history) for traffic in traffics)
        )
        return attempts_per_request(peak_failure_rate, attempts), attempts_per_request(failure_rate, attempts)

    def growth(self, system: System) -> MetricValue | None:
        """Return the monthly growth of the load of all entry services together, or None with too little data.

        Each of the last seven days is compared with the same weekday, some weeks earlier.
        """
        entries = [
            self.served[service]
            for service in system.services.values()
            if service in self.served and (service.entered_by or not service.incoming_calls)
        ]
        requests_by_days_ago = _requests_by_day(entries, self._history)
        whole_weeks = (max(requests_by_days_ago, default=0) + 1) // _WEEK
        weeks_apart = whole_weeks - 1
        days_apart = weeks_apart * _WEEK
        ratios = [
            requests_by_days_ago[day] / requests_by_days_ago[day + days_apart]
            for day in range(_WEEK)
            if requests_by_days_ago.get(day) and requests_by_days_ago.get(day + days_apart)
        ]
        missing_weekdays = _WEEK - len(ratios)
        if weeks_apart < 1 or missing_weekdays > 2:
            return None

        monthly = sorted(ratio ** (MONTH / DAY / days_apart) - 1 for ratio in ratios)
        growth = round(max(0, statistics.median(monthly)), 3)
        # The range of the daily estimates, without the highest and the lowest, gives the uncertainty.
        spread = max(TOLERANCE * growth, (monthly[-2] - monthly[1]) / 2, 0.01)
        query = self._history.total_query(" + ".join(f"({traffic.counted})" for traffic in entries))
        basis = basis_of(
            query, len(requests_by_days_ago) * DAY, self._history, f"the last week compared with {days_apart}d earlier"
        )
        return MetricValue(system, "growth", manifest_value(growth, "growth"), growth - spread, growth + spread, basis)


def _requests_by_day(entries: Sequence[Traffic], history: History) -> dict[int, float]:
    """Return the requests of each day on which all entries have data in every hour. Day 0 is the last day."""
    hourly = [history.hourly(traffic.counted) for traffic in entries]
    days = {}
    for day in range(history.window.seconds // DAY if hourly else 0):
        hours = range(history.window.end - day * DAY, history.window.end - (day + 1) * DAY, -HOUR)
        if all(hour in counts for counts in hourly for hour in hours):
            days[day] = sum(counts[hour] for counts in hourly for hour in hours)
    return days


def _measured_value(measurement: MetricValue) -> float:
    """Return the measured value of a quantity: the geometric mean of its low and high bounds."""
    return math.sqrt(measurement.low * measurement.high)
