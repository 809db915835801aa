"""Imports the objectives and separate indicators of OpenSLO v1, v1alpha and v2alpha."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from archlint.importers.drafting.draft import Draft, Statement
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.sources import Sources
from archlint.importers.sources.objectives.goals import (
    flow_of,
    indicator_from_name,
    percent_as_share,
    state_goal,
    state_window,
    texts_below,
)
from archlint.importers.sources.objectives.indicators import (
    Indicator,
    Unclassified,
    classify_events,
    classify_threshold,
)
from archlint.production.parts import Part, SourceFile

_INLINE = ("indicator", "sli")
_REFERENCES = ("indicatorRef", "sliRef")
_UNITS = {"Second": "s", "Minute": "m", "Hour": "h", "Day": "d", "Week": "w", "Month": "M", "Quarter": "Q", "Year": "Y"}


def recognises(file: SourceFile) -> bool:
    return any(_is_openslo_object(part) for part in _objects(file))


def _objects(file: SourceFile) -> Iterator[Part]:
    """Yield the documents of a file, and the items of those that are lists."""
    for part in file.documents:
        yield from part.each() if part.is_list else (part,)


def _is_openslo_object(part: Part) -> bool:
    return (part["apiVersion"].text() or "").startswith("openslo")


def draft_from(sources: Sources, draft: Draft) -> None:
    objects = [part for file in sources.files for part in _objects(file) if _is_openslo_object(part)]
    indicators = {
        part.at("metadata", "name").text() or "": part["spec"] for part in objects if part["kind"].text() == "SLI"
    }
    for part in objects:
        if part["kind"].text() == "SLO":
            _draft_slo(part, indicators, draft)


def _draft_slo(part: Part, indicators: Mapping[str, Part], draft: Draft) -> None:
    spec = part["spec"]
    name = part.at("metadata", "name")
    flow = flow_of(draft, spec.first("service", "serviceRef").text() or "", name.text() or "", name.origin)
    if flow is None:
        return
    has_imported_goal = False
    for goal in spec["objectives"].each():
        target = goal.first("target", "targetPercent")
        share = percent_as_share(target) if target.name == "targetPercent" else target.number()
        holder = goal if goal.first(*_INLINE, *_REFERENCES) else spec
        has_imported_goal |= state_goal(draft, flow, target, share, _classify_indicator(part, goal, holder, indicators))
    if has_imported_goal:
        _state_time_window(draft, flow, spec)


def _classify_indicator(slo: Part, goal: Part, holder: Part, indicators: Mapping[str, Part]) -> Indicator:
    """Classify the indicator of a goal. `holder` is the part that has the indicator or refers to it."""
    reference = holder.first(*_REFERENCES).text()
    inline = holder.first(*_INLINE)
    indicator = indicators.get(reference or "") or inline["spec"] or inline
    names = (slo.at("metadata", "name").text(), reference, inline.at("metadata", "name").text())
    texts = (slo.at("spec", "description"), slo.at("metadata", "displayName"), goal["displayName"])
    name = " ".join(filter(None, names))
    description = " ".join(part.text() or "" for part in texts)
    if indicator["thresholdMetric"]:
        limit = goal["value"].number()
        if limit is None or (goal["op"].text() or "lte") not in ("lt", "lte"):
            return Unclassified("its threshold isn't an upper limit")
        return classify_threshold(_query_text(indicator["thresholdMetric"]), limit)
    if ratio := goal.first("ratioMetric", "ratioMetrics") or indicator.first("ratioMetric", "ratioMetrics"):
        query = _query_text(ratio.first("good", "bad", "raw"))
        counts_good = bool(ratio["good"]) or ratio["rawType"].text() == "success"
        return classify_events(query, name, description, counts_good=counts_good)
    if reference or inline:
        return Unclassified("its indicator isn't in these files or has no metric")
    return indicator_from_name(name)


def _query_text(metric: Part) -> str:
    """Return the query of a metric. If it is in its usual place, the name of the metric source is left out."""
    return texts_below(metric.at("metricSource", "spec") or metric["spec"] or metric["query"] or metric)


def _state_time_window(draft: Draft, flow: Statement, spec: Part) -> None:
    window = spec["timeWindow"][0] if spec["timeWindow"].is_list else spec["timeWindows"][0]
    count = window["count"]
    unit = window["unit"].text() or ""
    if count:
        state_window(draft, flow, f"{count.text()}{_UNITS.get(unit, f' {unit}')}", count.origin)
    else:
        state_window(draft, flow, window["duration"].text(), window["duration"].origin)


IMPORTER = Importer(
    title="an OpenSLO file",
    recognises=recognises,
    draft_from=draft_from,
)
