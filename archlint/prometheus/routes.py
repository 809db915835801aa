"""Finds which routes of a service are probes, which belong to a flow, and which fail."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from archlint.analysis.requests.slo_scope import SloScope
from archlint.common.phrases import closest_name
from archlint.prometheus.figures import MetricValue, proportion
from archlint.prometheus.history import History
from archlint.prometheus.matching import MAX_LISTED, Matching, setting_line, toml_line
from archlint.prometheus.traffic import Traffic, availability
from archlint.queries.monitoring.promql import escape_for_string, negate, one_of, with_matchers
from archlint.queries.monitoring.series import Requests
from archlint.system.elements import Component, Element, Flow, stated

_ONLY_METHOD = re.compile("(HTTP )?[A-Z]+")
"""The name of a span whose route is not known."""
_ID = re.compile(r"(?<=/)(\d++|[\da-fA-F-]{24,36})(?![^/])")


def routes_of(source: Requests, history: History) -> tuple[str, list[str]]:
    """Return the label that holds the routes of these requests and its values, or empty ones without such a label."""
    labels = source.convention.routes
    rows = [dict(row) for row in history.rows(source.counted, labels)] if labels else []
    label = next((label for label in labels if any(label in row for row in rows)), "")
    return label, sorted({row[label] for row in rows if label in row})


def note_probes(component: Component, source: Requests, matching: Matching) -> None:
    """Note the probes that are left out of the load, and the routes that count although they look like probes."""
    label, routes = routes_of(source, matching.history)
    configured_labels = matching.series(component).setting("labels")
    has_no_route = all(map(_ONLY_METHOD.fullmatch, routes))
    # A negative matcher (`!=` or `!~`) in the user's labels may already exclude the probes.
    if source.convention.routes and has_no_route and "!" not in configured_labels:
        matching.note_of(
            "the request metrics for {} have no route label, so probes count as load", f"'{component.name}'"
        )
    for probe in probes_of(source, matching.history):
        matching.note_of("excluded probes and scrapes from the load: {}", f"{probe} on '{component.name}'")
    _note_ids_in_routes(component, routes, matching)
    if possible_probes := [route for route in routes if re.fullmatch(matching.mapping.probes["doubtful"], route)]:
        exclusion = negate(one_of(label, possible_probes))
        labels = f"{configured_labels}, {exclusion}" if configured_labels else exclusion
        line = setting_line(component.name, "labels", labels)
        matching.note(
            f"the load on '{component.name}' includes {', '.join(possible_probes)}. To exclude probes, set: {line}"
        )


def _note_ids_in_routes(component: Component, routes: list[str], matching: Matching) -> None:
    """Add a note if many route labels are raw paths, such as `/items/7`, instead of templates."""
    if len(with_ids := list(filter(_ID.search, routes))) > MAX_LISTED:
        matching.note(
            f"the route labels for '{component.name}' contain IDs, such as {with_ids[0]}. `rate()` misses the first "
            "request in each series, so the load is too low and alerts miss failures. "
            "Configure its metrics library to label requests by route template"
        )


def probes_of(source: Requests, history: History) -> list[str]:
    """Return the label values, such as routes, of the requests that are left out as probes."""
    matchers = source.probe_matchers()
    probes = []
    for exclusion in dict.fromkeys(matchers):
        # Invert each exclusion, such as `route!="/health"`, to select the requests that it removes.
        label, _, _ = exclusion.partition("!")
        excluded_requests = with_matchers(source.without(matchers).counted, negate(exclusion))
        probes += history.values_of(label, excluded_requests)
    return probes


def note_mixed_flows(entry: Component, flows: list[Flow], source: Requests, matching: Matching) -> None:
    """Note for each flow that its requests cannot be told from the others of its entry, and how to match them."""
    label, paths = routes_of(source, matching.history)
    routes = {_ID.sub("*", path): path for path in paths}
    for flow in flows[:MAX_LISTED]:
        if routes:
            similar = closest_name(flow.spec.operation or flow.name, routes, similarity=0.7)
            advice = "" if similar else f"Its routes are {', '.join(list(routes)[:MAX_LISTED])}. "
            matcher = route_matcher(label, routes[similar] if similar else "ROUTE")
            advice += f"To select the flow's requests, set: {toml_line(('flows', flow.name), matcher)}"
        else:
            advice = f"The metrics have no recognised route label, so set one in `metrics.flows.{flow.name}`"
        matching.note(f"can't separate the '{flow.name}' flow from other requests to '{entry.name}'. {advice}")


def route_matcher(label: str, path: str) -> str:
    """Return a matcher for a route, in which any id in the path is a wildcard."""
    # Some libraries record the path instead of the route: `/items/7` is one request of a flow.
    if not _ID.search(path):
        return one_of(label, [path])
    return f'{label}=~"{_ID.sub("[^/]+", escape_for_string(path, is_pattern=True))}"'


def is_misleading(
    overall: MetricValue, traffic: Traffic, served: Mapping[Element, Traffic], matching: Matching
) -> bool:
    """Return whether a service's overall availability would wrongly pass or fail a flow's SLO. If so, note it."""
    service = overall.element
    history = matching.history
    flows = _flows_through(service) if isinstance(service, Component) else []
    objectives = {flow: objective for flow in flows if (objective := stated(SloScope.objective(flow), "availability"))}
    if len(flows) < 2:
        return False
    by_flow_or_route: dict[str, MetricValue] = {}
    misleads = False
    for flow, objective in objectives.items():
        if flow.entry is service and flow in served:
            flow_measurement = availability(service, [served[flow]], history)
            relevant = {flow.name: flow_measurement} if flow_measurement else {}
        elif _midpoint(overall) < objective:
            # The flow isn't measured separately, and may use only the routes that meet its SLO.
            relevant = dict(_availability_by_route(overall, traffic, history))
        else:
            continue
        by_flow_or_route |= relevant
        misleads |= any(_disagree(part, overall, objective) for part in relevant.values())
    if misleads:
        _note_varying_availability(overall, by_flow_or_route, matching)
    return misleads


def _note_varying_availability(overall: MetricValue, parts: Mapping[str, MetricValue], matching: Matching) -> None:
    """Note that a service's overall availability is skipped, and list the worst of its flows or routes (`parts`)."""
    service = overall.element
    worst = sorted(parts, key=lambda name: _midpoint(parts[name]))[:MAX_LISTED]
    details = ", ".join(f"{name} {parts[name].value}" for name in worst)
    message = (
        f"skipped `{overall.field}` for '{service.name}' because the overall {overall.value} would apply to every "
        f"flow, but it varies by request type ({details})"
    )
    if stated(service.spec, overall.field) is not None:
        message += ". Remove the current value from the manifest"
    matching.note(message)


def _disagree(part: MetricValue, overall: MetricValue, objective: float) -> bool:
    """Return whether the two availabilities differ clearly, and only one of them meets the objective."""
    overall_value = _midpoint(overall)
    if part.low <= overall_value <= part.high:
        return False
    return (_midpoint(part) >= objective) != (overall_value >= objective)


def _midpoint(measurement: MetricValue) -> float:
    return (measurement.low + measurement.high) / 2


def _availability_by_route(
    overall: MetricValue, traffic: Traffic, history: History
) -> Iterator[tuple[str, MetricValue]]:
    """Yield each route with its availability. Yield nothing if the failures have no route label."""
    source = traffic.sources[0]
    label, _ = routes_of(source, history)
    failed = history.totals_by(label, source.failed) if label else {}
    if failed:
        for route, count in history.totals_by(label, source.counted).items():
            if count >= 1:
                yield (
                    route,
                    proportion(overall.element, overall.field, count - failed.get(route, 0), count, overall.basis),
                )


def _flows_through(service: Component) -> list[Flow]:
    """Return the flows that enter the service, or that reach it through calls."""
    flows = list[Flow]()
    reached = [service]
    for component in reached:
        flows += component.entered_by
        for call in component.incoming_calls:
            if call.in_flows:
                flows += call.in_flows
            elif call.caller not in reached:
                reached.append(call.caller)
    return list(dict.fromkeys(flows))
