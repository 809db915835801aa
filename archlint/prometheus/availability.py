"""Measures an availability: the worst that a service, its proxies and its callers saw."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress

from msgspec.structs import replace

from archlint.analysis.availability.measurements import FIELD, strictest_objective
from archlint.prometheus.edges import calls_to
from archlint.prometheus.figures import (
    SCRAPE_TOLERANCE,
    TOLERANCE,
    MetricValue,
    format_time,
    format_window,
    may_be_chance,
)
from archlint.prometheus.history import History
from archlint.prometheus.matching import AmbiguousError, Matching, setting_line
from archlint.prometheus.outages import uncounted_outages
from archlint.prometheus.routes import is_misleading
from archlint.prometheus.traffic import Traffic, availability, failure_share, traffic_of, with_data
from archlint.prometheus.unmatched import status_matcher
from archlint.queries.monitoring.promql import with_matchers
from archlint.queries.monitoring.series import Requests
from archlint.system.elements import Component, Element, Service, stated


def service_availability(
    service: Service, own_traffic: Traffic, served: Mapping[Element, Traffic], matching: Matching
) -> MetricValue | None:
    """Return the lowest availability that a service, its proxies or its callers saw, or None with a note.

    A view is the service's traffic as one of them counts it. `served` has the traffic of each component and flow.
    """
    history = matching.history
    views = _views_showing_failures(service, own_traffic, matching)
    if not views:
        return None
    worst = _worst(views, history)
    measurement = _certain_availability(service, [worst], matching)
    if measurement is None or _misses_an_outage(service, own_traffic, views, failure_share([worst], history), matching):
        return None
    # An outage affects every flow, so only the failures that the service counts itself can be specific to one flow.
    own_measurement = availability(service, views[:1], history) or measurement
    if is_misleading(own_measurement, own_traffic, served, matching):
        return None
    if worst is own_traffic:
        return measurement
    return replace(
        measurement, basis=replace(measurement.basis, remark=f"counted by a {worst.sources[0].convention.counted_by}")
    )


def _views_showing_failures(service: Service, own_traffic: Traffic, matching: Matching) -> list[Traffic]:
    """Return the service's traffic as counted by itself, its proxies and its callers, where labels identify failures.

    If its own metrics qualify, they come first, and outside counts with too few failures to be reliable are dropped.
    """
    history = matching.history
    # Only totals are compared, so reuse the service's rate instead of querying one for each source.
    outside_views = [
        Traffic((source,), own_traffic.rate) for source in _seen_from_outside(service, own_traffic, matching)
    ]
    views = [view for view in outside_views if not _missing_status_label(view, history)]
    if _shows_failures(service, own_traffic, matching):
        views = [own_traffic, *(view for view in views if not _may_be_chance(service, [view], history))]
    return views


def callee_availability(component: Component, callers: Sequence[Traffic], matching: Matching) -> MetricValue | None:
    """Return the availability of a component from the metrics of its callers, or None with a note."""
    if not _shows_failures(component, callers[0], matching):
        return None
    failing = failure_share(callers, matching.history)
    if isinstance(component, Service) and _misses_an_outage(
        component, own_traffic=None, views=callers, failing=failing, matching=matching
    ):
        return None
    return _certain_availability(component, callers, matching)


def _seen_from_outside(service: Service, own_traffic: Traffic, matching: Matching) -> Iterator[Requests]:
    """Yield the requests to a service as its proxies, gateways and callers count them."""
    series = matching.series(service)
    # Try every metric convention, even if the user configured one, because another may reveal an outage.
    for convention in matching.mapping.conventions:
        if convention.counted_by in ("proxy", "gateway") and convention.name != own_traffic.sources[0].convention.name:
            with suppress(AmbiguousError):
                yield from with_data(series.as_callee(convention), series, matching)[:1]
    yield from calls_to(service, matching)


def _worst(views: Sequence[Traffic], history: History) -> Traffic:
    """Return the traffic with the highest failure rate. The first one wins unless another is clearly worse."""
    worst = views[0]
    for view in views[1:]:
        threshold = failure_share([worst], history) * SCRAPE_TOLERANCE
        if failure_share([view], history) <= threshold:
            continue
        # Query the full rate and compare again, because totals don't reveal missing data or counter jumps.
        traffic = traffic_of(view.sources, history)
        if traffic is not None and failure_share([traffic], history) > threshold:
            worst = traffic
    return worst


def _misses_an_outage(
    service: Service, own_traffic: Traffic | None, views: Sequence[Traffic], failing: float, matching: Matching
) -> bool:
    """Return whether the service had downtime that the failure rate `failing` doesn't reflect. If so, note it."""
    outages = uncounted_outages(service, own_traffic, views, matching)
    seconds = sum(outage.seconds for outage in outages)
    if seconds <= TOLERANCE * failing * matching.history.window.seconds:
        return False
    first = format_time(min(outage.start for outage in outages))
    advice = "Scrape its ingress or its callers"
    if stated(service.spec, FIELD) is not None:
        advice += ", and remove the current value from the manifest"
    matching.note(
        f"skipped `{FIELD}` for '{service.name}' because it was down or had no metrics for "
        f"{format_window(seconds)} (first at {first}), and no caller counted the failures. {advice}"
    )
    return True


def _missing_status_label(traffic: Traffic, history: History) -> str:
    """Return a label that would show failures and that the requests do not have, or an empty string."""
    source = traffic.sources[0]
    labels = source.status_labels()
    return next((label for label in labels if not history.exists(with_matchers(source.counted, f'{label}!=""'))), "")


def _shows_failures(component: Component, traffic: Traffic, matching: Matching) -> bool:
    """Return whether the requests have the labels that show failures. If not, note how to count them."""
    label = _missing_status_label(traffic, matching.history)
    if label:
        advice = "No other label identifies failures, so its availability wasn't measured"
        if failed := status_matcher(traffic.sources[0].counted, matching.history):
            advice = f"To count failures, set: {setting_line(component.name, 'failed', failed)}"
        matching.note(f"the request metrics for '{component.name}' have no `{label}` label. {advice}")
    return not label


def _certain_availability(component: Component, traffics: Sequence[Traffic], matching: Matching) -> MetricValue | None:
    """Return the availability in this traffic, or None with a note if too few requests failed to tell it."""
    if _may_be_chance(component, traffics, matching.history):
        failures, requests = _failures_and_requests(traffics, matching.history)
        matching.note(
            f"{failures} of {requests:,} requests to '{component.name}' failed, which is too few to measure "
            "its `availability`. Use a longer --window"
        )
        return None
    return availability(component, traffics, matching.history)


def _may_be_chance(component: Component, traffics: Sequence[Traffic], history: History) -> bool:
    """Return whether there are too few failures to tell if the system's strictest SLO is met."""
    return may_be_chance(*_failures_and_requests(traffics, history), strictest_objective(component.system))


def _failures_and_requests(traffics: Sequence[Traffic], history: History) -> tuple[int, int]:
    failures = sum(history.total(traffic.failed) for traffic in traffics)
    requests = sum(history.total(traffic.counted) for traffic in traffics)
    return round(failures), round(requests)
