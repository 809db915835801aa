"""Reads service graphs from metrics: Prometheus's text format and JSON responses, and OpenTelemetry exports."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping

from msgspec import Struct

from archlint.importers.drafting.draft import Draft, Section
from archlint.importers.drafting.observed import ObservedGraph, store_by_name
from archlint.production.parts import Origin, Part, SourceFile

_SERIES = re.compile(
    r"^(?:traces_service_graph_request_total|istio_requests_total|istio_tcp_connections_opened_total)"
    r"\{([^\n]*)\}[ \t]+(\S+)",
    re.MULTILINE,
)
_COUNTERS = ("traces_service_graph_request_total", "traces_service_graph_request")
_LABEL = re.compile(r'\b([a-zA-Z_]\w*)="((?>(?:[^"\\]|\\.)*))"?')
_END_LABELS = (
    (("client",), ("server",)),
    (
        ("source_canonical_service", "source_app", "source_workload"),
        ("destination_canonical_service", "destination_app", "destination_service_name", "destination_workload"),
    ),
)
_PLACEHOLDER_NAMES = frozenset(
    {"", "unknown", "none", "PassthroughCluster", "BlackHoleCluster", "InboundPassthroughClusterIpv4"}
)
_SAMPLE_SIZE = 20


class Series(Struct, frozen=True):
    """One series, whose labels say who calls whom. `value` is None if it is not a number."""

    labels: Mapping[str, str]
    value: float | None
    origin: Origin

    @property
    def ends(self) -> tuple[str, str] | None:
        """Return the names of caller and callee, or None if either is unknown."""
        for sources, targets in _END_LABELS:
            source = next((self.labels[name] for name in sources if self._has_real_name(name)), None)
            target = next((self.labels[name] for name in targets if self._has_real_name(name)), None)
            if source is not None and target is not None:
                return source, target
        return None

    def _has_real_name(self, name: str) -> bool:
        """Return whether the label `name` is set to more than a placeholder such as `unknown`."""
        return self.labels.get(name, "") not in _PLACEHOLDER_NAMES

    @property
    def has_ends(self) -> bool:
        """Return whether the series has a label for a caller or callee, even an unknown one, and is not a bucket."""
        if "le" in self.labels:
            return False
        return any(name in self.labels for sources, targets in _END_LABELS for name in (*sources, *targets))


def is_exposition(file: SourceFile) -> bool:
    """Return whether a file has service-graph counters in Prometheus's text format."""
    return _SERIES.search(file.text) is not None


def series_in_exposition(file: SourceFile) -> Iterator[Series]:
    for match in _SERIES.finditer(file.text):
        labels = dict(_LABEL.findall(match[1]))
        value = _parse_number(match[2])
        yield Series(labels, value, Origin(file, match.start(), match.end()))


def is_query_response(part: Part) -> bool:
    """Return whether a document is a Prometheus query response with service-graph series."""
    entries = _result_list(part)
    first = [entries[index] for index in range(_SAMPLE_SIZE) if entries[index]]
    return (
        bool(first)
        and all(entry["metric"].is_mapping for entry in first)
        and any(series.ends for series in series_in_response(part))
    )


def _result_list(part: Part) -> Part:
    """Return the series of a vector or matrix response, or else an empty part."""
    data = part["data"]
    if data["resultType"].text() in ("vector", "matrix"):
        return data["result"]
    return data["none"]  # a key that doesn't exist gives an empty part


def series_in_response(part: Part) -> Iterator[Series]:
    """Yield the series of a Prometheus response. A range gets its largest value, which shows any call at all."""
    for entry in _result_list(part).each():
        labels = {key: value.text() or "" for key, value in entry["metric"].items()}
        numbers = []
        for sample in (entry["value"], *entry["values"].each()):
            number = _parse_number(sample[1].text() or "")  # a sample is [time, value]
            if number is not None:
                numbers.append(number)
        yield Series(labels, max(numbers, default=None), entry["metric"].origin)


def series_in_export(part: Part) -> Iterator[Series]:
    """Yield the request counters in an export of the OpenTelemetry collector."""
    for resource in part["resourceMetrics"].each():
        for metric in (metric for scope in resource["scopeMetrics"].each() for metric in scope["metrics"].each()):
            if (metric["name"].text() or "") in _COUNTERS:
                for point in metric["sum"]["dataPoints"].each():
                    pairs = (
                        (attribute["key"].text(), attribute["value"]["stringValue"].text())
                        for attribute in point["attributes"].each()
                    )
                    labels = {key: value or "" for key, value in pairs if key is not None}
                    yield Series(labels, point.first("asInt", "asDouble").number(), metric["name"].origin)


def is_export(part: Part) -> bool:
    """Return whether a document is an OpenTelemetry export with service-graph counters."""
    return next(series_in_export(part), None) is not None


def _parse_number(text: str) -> float | None:
    try:
        number = float(text)
    except ValueError:
        return None
    return number if number == number else None  # NaN isn't equal to itself


def read_series(series: Iterable[Series], graph: ObservedGraph, draft: Draft) -> None:
    """Add a call to the graph for each non-zero series. Add a note on those without caller or callee."""
    incomplete = 0
    for counter in series:
        ends = counter.ends
        if ends is None:
            # A series without any caller or callee label is another metric, not an incomplete one.
            if counter.has_ends:
                incomplete += 1
        elif counter.value:
            _add_call(counter, *ends, graph)
    if incomplete:
        message = f"ignored {incomplete} series with a missing caller or callee"
        draft.note(message, kind="incomplete-series", subjects=[])


def _add_call(series: Series, client: str, server: str, graph: ObservedGraph) -> None:
    """Add the client, the server and the call of one series to the graph."""
    # `connection_type` marks an end that sends no spans itself.
    kind = series.labels.get("connection_type", "")
    store = store_by_name(server) if kind == "database" else None
    section: Section = "services"
    if kind == "database":
        section = store.section if store is not None else "datastores"
    # The client `user` is not a service.
    is_user = client == "user" and (kind == "virtual_node" or not kind)
    source = graph.add(client, series.origin, "clients" if is_user else "services")
    target = graph.add(server, series.origin, section, store.slug if store is not None else None)
    if source and target:
        protocol = series.labels.get("request_protocol") or None
        call = graph.call(source, target, series.origin, protocol if protocol in ("http", "grpc", "tcp") else None)
        if kind == "messaging_system":
            call.facts["async"] = True
