"""Imports Sloth's objectives: one file or Kubernetes object for each service."""

from __future__ import annotations

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.sources import Sources
from archlint.importers.sources.objectives.goals import flow_of, indicator_from_name, percent_as_share, state_goal
from archlint.importers.sources.objectives.indicators import Indicator, classify_events
from archlint.production.parts import Part, SourceFile


def recognises(file: SourceFile) -> bool:
    return any(_is_specification(part) for part in file.documents)


def _is_specification(part: Part) -> bool:
    if part["kind"].text() == "PrometheusServiceLevel":
        return True
    return (part["version"].text() or "").startswith("prometheus/") and part["slos"].is_list


def draft_from(sources: Sources, draft: Draft) -> None:
    for file in sources.files:
        for part in file.documents:
            if _is_specification(part):
                _draft_objectives(part["spec"] if part["spec"] else part, draft)


def _draft_objectives(part: Part, draft: Draft) -> None:
    service = part["service"].text() or ""
    for goal in part["slos"].each():
        flow = flow_of(draft, service, goal["name"].text() or "", goal.origin)
        if flow is None:
            continue
        state_goal(draft, flow, goal["objective"], percent_as_share(goal["objective"]), _classify_indicator(goal))


def _classify_indicator(goal: Part) -> Indicator:
    sli = goal["sli"]
    name = goal["name"].text() or ""
    if not sli:
        return indicator_from_name(name)
    if plugin := sli["plugin"]:  # its queries are code: only its name and those of its options say what it counts
        queries = " ".join([plugin["id"].text() or "", *(str(option.name) for option in plugin["options"].values())])
    else:
        keys = ("error_query", "errorQuery", "error_ratio_query", "errorRatioQuery", "success_query", "successQuery")
        queries = " ".join(kind.first(*keys).text() or "" for kind in sli.values())
    counts_good = any(kind.first("success_query", "successQuery") for kind in sli.values())
    return classify_events(queries, name, goal["description"].text() or "", counts_good=counts_good)


IMPORTER = Importer(
    title="a Sloth file",
    recognises=recognises,
    draft_from=draft_from,
)
