"""Imports Pyrra's objectives, which are Kubernetes objects, one in each file."""

from __future__ import annotations

import re

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.quantities import seconds_of
from archlint.importers.drafting.sources import Sources
from archlint.importers.sources.objectives.goals import flow_of, percent_as_share, state_goal, state_window
from archlint.importers.sources.objectives.indicators import Indicator, Latency, classify_events
from archlint.production.parts import Part, SourceFile

_SERVICE = re.compile(r'\b(?:service|service_name|job|app|grpc_service|handler_service)\s*=~?\s*"([^"]+)"')


def recognises(file: SourceFile) -> bool:
    return any(_is_objective(part) for part in file.documents)


def _is_objective(part: Part) -> bool:
    return part["kind"].text() == "ServiceLevelObjective" and bool(part.at("spec", "indicator"))


def draft_from(sources: Sources, draft: Draft) -> None:
    for file in sources.files:
        for part in file.documents:
            if _is_objective(part):
                _draft_objective(part, draft)


def _draft_objective(part: Part, draft: Draft) -> None:
    spec = part["spec"]
    name = part.at("metadata", "name")
    # `indicator` has a single key, such as `ratio` or `latency`.
    kind = next(spec["indicator"].values(), spec["indicator"])
    total_query = kind.at("total", "metric").text() or kind["metric"].text() or ""
    service_label = part.at("metadata", "labels", "pyrra.dev/service").text()
    service_in_query = _SERVICE.search(total_query)
    service = service_label or (service_in_query[1] if service_in_query else name.text() or "")
    flow = flow_of(draft, service, name.text() or "", name.origin)
    if flow is None:
        return
    indicator = _classify_indicator(kind, name.text() or "", spec["description"].text() or "")
    if state_goal(draft, flow, spec["target"], percent_as_share(spec["target"]), indicator):
        state_window(draft, flow, spec["window"].text(), spec["window"].origin)


def _classify_indicator(kind: Part, name: str, description: str) -> Indicator:
    """Classify an indicator. `kind` is its `ratio`, `latency`, `latencyNative` or `bool_gauge` part."""
    if limit := seconds_of(kind["latency"].text() or ""):
        return Latency(float(limit))
    if str(kind.name).startswith("latency"):
        return classify_events(kind.at("success", "metric").text() or "", "latency")
    if kind.name == "ratio":
        # The classifier goes by words, so add `errors` to tell it that this metric counts failures.
        return classify_events(f"errors({kind.at('errors', 'metric').text() or ''})", name, description)
    return classify_events(kind["metric"].text() or "", name, description, counts_good=True)


IMPORTER = Importer(
    title="a Pyrra file",
    recognises=recognises,
    draft_from=draft_from,
)
