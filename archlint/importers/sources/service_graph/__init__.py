"""Imports observed traffic from Kiali graphs, and from OpenTelemetry and Istio service graph metrics.

An observed rate is the mean over the observation window, so it is neither the monthly peak nor the monthly mean. It
becomes a comment on the call, and only sets the load if the window is at least a month.
"""

from __future__ import annotations

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.observed import ObservedGraph
from archlint.importers.drafting.sources import Sources
from archlint.importers.sources.service_graph.kiali import is_kiali, read_kiali
from archlint.importers.sources.service_graph.metrics import (
    is_export,
    is_exposition,
    is_query_response,
    read_series,
    series_in_export,
    series_in_exposition,
    series_in_response,
)
from archlint.production.parts import SourceFile


def recognises(file: SourceFile) -> bool:
    return is_exposition(file) or any(
        is_kiali(part) or is_query_response(part) or is_export(part) for part in file.documents
    )


def draft_from(sources: Sources, draft: Draft) -> None:
    graph = ObservedGraph()
    for file in sources.files:
        if is_exposition(file):
            read_series(series_in_exposition(file), graph, draft)
            continue
        for part in file.documents:
            if is_kiali(part):
                read_kiali(part, graph, draft)
            elif is_query_response(part):
                read_series(series_in_response(part), graph, draft)
            else:
                read_series(series_in_export(part), graph, draft)
    graph.draft(draft)


IMPORTER = Importer(
    title="a service graph (from Kiali, or from OpenTelemetry or Istio metrics)",
    recognises=recognises,
    draft_from=draft_from,
    is_partial=True,
)
