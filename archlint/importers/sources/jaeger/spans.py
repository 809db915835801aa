"""Reads spans from the JSON of Jaeger, OpenTelemetry (also Tempo) and Zipkin."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from msgspec import Struct

from archlint.production.parts import Origin, Part

Key = tuple[str, str]
"""The trace id and span id of a span."""

_READ_TAGS = frozenset(
    {
        "span.kind", "error", "otel.status_code", "peer.service", "server.address", "net.peer.name", "peer.hostname",
        "peer.address", "net.sock.peer.name", "http.host", "http.url", "url.full", "http.method", "http.request.method",
        "rpc.system", "rpc.system.name", "upstream_cluster.name", "upstream_cluster", "istio.canonical_service",
        "istio.namespace", "db.system", "db.system.name", "db.type", "db.name", "db.namespace", "db.instance",
        "db.operation", "db.operation.name", "db.statement", "db.query.text", "messaging.system",
        "messaging.destination.name", "messaging.destination.template", "messaging.destination",
        "message_bus.destination", "messaging.destination.temporary", "messaging.destination.anonymous",
        "messaging.temp_destination", "messaging.operation", "messaging.operation.type", "messaging.operation.name",
        "messaging.consumer.group.name", "messaging.kafka.consumer.group", "messaging.consumer_group",
        "sql.query", "kafka.topic", "rabbit.queue", "rabbit.exchange", "rabbit.routing_key", "jms.queue", "jms.topic",
        "messaging.rabbitmq.destination.routing_key", "messaging.rabbitmq.routing_key",
    }
)  # fmt: skip
_KINDS = frozendict({"1": "internal", "2": "server", "3": "client", "4": "producer", "5": "consumer"})


class Span(Struct):
    """One span. `parent` is None for the root of a trace. `shared` marks a server span with its client's id."""

    key: Key
    parent: Key | None
    links: tuple[Key, ...]
    service: str
    kind: str
    tags: Mapping[str, str]
    seconds: float | None
    failed: bool
    follows: bool
    shared: bool
    origin: Origin

    def tag(self, *keys: str) -> str | None:
        """Return the value of the first of these tags that the span has, or None."""
        return next((self.tags[key] for key in keys if self.tags.get(key)), None)


def jaeger_traces(part: Part) -> Iterator[Part]:
    """Yield the traces in a response of Jaeger, in a list, or in a document that is a single trace."""
    listed = part["data"] if part["data"].is_list else part
    for trace in (part,) if part["spans"].is_list else listed.each():
        if trace["spans"].is_list and trace["processes"].is_mapping:
            yield trace


def read_jaeger_spans(part: Part) -> Iterator[Span]:
    for trace in jaeger_traces(part):
        service_by_process = {key: process["serviceName"].text() or "" for key, process in trace["processes"].items()}
        for span in trace["spans"].each():
            service = service_by_process.get(span["processID"].text() or "") or span["process"]["serviceName"].text()
            if service and span["spanID"]:
                yield _read_jaeger_span(span, service)


def _read_jaeger_span(span: Part, service: str) -> Span:
    tags = _select_tags((tag["key"].text(), tag["value"]) for tag in span["tags"].each())
    trace = span["traceID"].text() or ""
    references = [
        (reference["refType"].text() or "CHILD_OF", _key_of_reference(reference, "traceID", "spanID", trace))
        for reference in span["references"].each()
    ]
    parent = next((key for kind, key in references if kind == "CHILD_OF"), None)
    # Without a CHILD_OF reference, the span follows asynchronously from its first reference.
    follows = parent is None and bool(references)
    if follows:
        parent = references[0][1]
    if parent is None and (id := span["parentSpanID"].text()) not in (None, "0"):
        parent = (trace, str(id))
    duration = span["duration"].number()
    return Span(
        key=(trace, span["spanID"].text() or ""),
        parent=parent,
        links=tuple(key for _, key in references if key != parent),
        service=service,
        kind=(tags.get("span.kind") or "").lower(),
        tags=tags,
        seconds=duration / 1e6 if duration is not None else None,
        failed=_has_error_tag(tags),
        follows=follows,
        shared=False,
        origin=span.origin,
    )


def open_telemetry_resources(part: Part) -> Iterator[Part]:
    """Yield the resource spans in a file of the OpenTelemetry collector, of Tempo or of Jaeger's newer API."""
    for holder in (part, part["trace"], part["result"], part["data"]):
        for key in ("resourceSpans", "resource_spans", "batches"):
            yield from holder[key].each()
    for entry in part.each():
        yield from entry["resourceSpans"].each()


def read_open_telemetry_spans(part: Part) -> Iterator[Span]:
    for resource in open_telemetry_resources(part):
        attributes = _select_tags(_attributes(resource["resource"]), {"service.name"})
        service = attributes.get("service.name")
        scopes = resource.first("scopeSpans", "scope_spans", "instrumentationLibrarySpans")
        for span in (span for scope in scopes.each() for span in scope["spans"].each()):
            if service and span.first("spanId", "span_id"):
                yield _read_open_telemetry_span(span, service)


def _read_open_telemetry_span(span: Part, service: str) -> Span:
    tags = _select_tags(_attributes(span))
    trace = span.first("traceId", "trace_id").text() or ""
    parent = span.first("parentSpanId", "parent_span_id").text()
    kind = span["kind"].text() or ""
    start, end = (span.first(f"{word}TimeUnixNano", f"{word}_time_unix_nano").integer() for word in ("start", "end"))
    return Span(
        key=(trace, span.first("spanId", "span_id").text() or ""),
        parent=(trace, parent) if parent and parent.strip("0") else None,
        links=tuple(_key_of_reference(link, "traceId", "spanId", trace) for link in span["links"].each()),
        service=service,
        kind=_KINDS.get(kind) or kind.removeprefix("SPAN_KIND_").lower(),
        tags=tags,
        seconds=(end - start) / 1e9 if start and end and end >= start else None,
        failed=_has_error_tag(tags) or (span["status"]["code"].text() or "") in ("2", "STATUS_CODE_ERROR"),
        follows=False,
        shared=False,
        origin=span.origin,
    )


def zipkin_spans(part: Part) -> Iterator[Part]:
    """Yield the raw spans of a Zipkin trace, or of a list of traces."""
    for entry in part.each():
        for span in entry.each() if entry.is_list else (entry,):
            if span["traceId"] and span["id"] and span["localEndpoint"].is_mapping:
                yield span


def read_zipkin_spans(part: Part) -> Iterator[Span]:
    for span in zipkin_spans(part):
        service = span["localEndpoint"]["serviceName"].text()
        if service:
            yield _read_zipkin_span(span, service)


def _read_zipkin_span(span: Part, service: str) -> Span:
    tags = _select_tags(span["tags"].items())
    remote = span["remoteEndpoint"]["serviceName"].text()
    if remote:
        tags = {**tags, "peer.service": remote}
    trace = span["traceId"].text() or ""
    parent = span["parentId"].text()
    duration = span["duration"].number()
    return Span(
        key=(trace, span["id"].text() or ""),
        parent=(trace, parent) if parent else None,
        links=(),
        service=service,
        kind=(span["kind"].text() or "").lower(),
        tags=tags,
        seconds=duration / 1e6 if duration is not None else None,
        failed=bool(span["tags"]["error"]),
        follows=False,
        shared=span["shared"].flag() is True,
        origin=span.origin,
    )


def _key_of_reference(reference: Part, trace_field: str, span_field: str, default_trace: str) -> Key:
    """Return the trace id and span id that a reference points to."""
    return reference[trace_field].text() or default_trace, reference[span_field].text() or ""


def _attributes(part: Part) -> Iterator[tuple[str | None, Part]]:
    """Yield the key and the unwrapped value of each OpenTelemetry attribute."""
    for attribute in part["attributes"].each():
        value = attribute["value"]
        yield (
            attribute["key"].text(),
            value.first("stringValue", "intValue", "boolValue", "doubleValue", "string_value", "int_value"),
        )


def _select_tags(
    pairs: Iterator[tuple[str | None, Part]], keys: frozenset[str] | set[str] = _READ_TAGS
) -> dict[str, str]:
    """Return the text of each tag whose key is in `keys`."""
    tags = {}
    for key, value in pairs:
        if key is None:
            continue
        if key in keys and (text := value.text()) is not None:
            tags[key] = text
    return tags


def _has_error_tag(tags: Mapping[str, str]) -> bool:
    return (tags.get("error") or "false").lower() != "false" or tags.get("otel.status_code") == "ERROR"
