"""Imports JSON traces from Jaeger, OpenTelemetry, Tempo and Zipkin, and dependency lists derived from traces.

The draft lists the observed calls to services, datastores and brokers. It has no rates, because a trace shows how long
one request took, not how many there are.
"""

from __future__ import annotations

from collections.abc import Iterator

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.observed import ObservedGraph
from archlint.importers.drafting.sources import Sources
from archlint.importers.sources.jaeger.drafting import Tracing
from archlint.importers.sources.jaeger.spans import (
    Span,
    jaeger_traces,
    open_telemetry_resources,
    read_jaeger_spans,
    read_open_telemetry_spans,
    read_zipkin_spans,
    zipkin_spans,
)
from archlint.production.parts import Part, SourceFile

_SAMPLE_SIZE = 5


def recognises(file: SourceFile) -> bool:
    return any(_has_spans(part) or _has_dependencies(part) for part in file.documents)


def _has_spans(part: Part) -> bool:
    return (
        next(jaeger_traces(part), None) is not None
        or any(map(_has_scope_spans, open_telemetry_resources(part)))
        or next(zipkin_spans(part), None) is not None
    )


def _has_scope_spans(resource: Part) -> bool:
    return resource.first("scopeSpans", "scope_spans", "instrumentationLibrarySpans").is_list


def _dependency_list(part: Part) -> Part:
    """Return the list under `data` or `dependencies`, or else the document itself."""
    return next((part[key] for key in ("data", "dependencies") if part[key].is_list), part)


def _has_dependencies(part: Part) -> bool:
    """Return whether a document lists parents, children and call counts. An empty list could come from any tool."""
    listed = _dependency_list(part)
    first = [listed[index] for index in range(_SAMPLE_SIZE) if listed[index]]
    return bool(first) and all(
        entry["parent"].text() and entry["child"].text() and entry["callCount"].integer() is not None for entry in first
    )


def _spans_of_any_format(part: Part) -> Iterator[Span]:
    yield from read_jaeger_spans(part)
    yield from read_open_telemetry_spans(part)
    yield from read_zipkin_spans(part)


def draft_from(sources: Sources, draft: Draft) -> None:
    graph = ObservedGraph()
    spans: list[Span] = []
    for part in (part for file in sources.files for part in file.documents):
        if _has_dependencies(part):
            _add_dependencies(part, graph)
        else:
            spans += _spans_of_any_format(part)
    tracing = Tracing(spans, graph, draft)
    tracing.read()
    graph.draft(draft)
    tracing.draft_messages()


def _add_dependencies(part: Part, graph: ObservedGraph) -> None:
    for entry in _dependency_list(part).each():
        parent = entry["parent"]
        child = entry["child"]
        source = graph.add(parent.text() or "", parent.origin)
        target = graph.add(child.text() or "", child.origin)
        if source and target:
            graph.call(source, target, child.origin)


IMPORTER = Importer(
    title="a trace or service dependency export",
    recognises=recognises,
    draft_from=draft_from,
    is_partial=True,
)
