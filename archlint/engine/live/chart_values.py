"""Finds the values that make a well-known Helm chart's workload survive the loss of a pod."""

from __future__ import annotations

from collections.abc import Mapping

from archlint.engine.findings.fix_steps import FixStep
from archlint.engine.live.instructions import Instruction, is_reached
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.technology import ChartFacts, ChartLayout
from archlint.production.parts import Part

_NO_FAILOVER = "This chart doesn't support failover, so use an operator or a managed service."


def redundancy_instruction(mark: Part, slug: str, pods: int, setter: str) -> Instruction:
    """Return the chart values to change to get failover across at least `pods` pods. It is empty if unknown.

    `mark` is the workload's `KNOWN_CHART`, and `setter` the key that counts its pods today.
    """
    chart = _chart_of(mark, slug)
    if chart is None:
        return Instruction()
    values = {route: part.text() or "" for route, part in mark["values"].items()}
    current = chart.layout_for(values)
    if not mark["has_keys"].value:
        can_scale = current.fails_over and setter and pods
        return Instruction("Set {steps}.", (FixStep(setter, str(pods)),)) if can_scale else Instruction()
    layouts = [layout for layout in chart.layouts if layout.fails_over]
    if not layouts:
        return Instruction(_NO_FAILOVER)
    # Prefer the current layout, and then the one that needs the fewest changes.
    target = min(layouts, key=lambda layout: (layout != current, len(_switches(chart, layout, values))))
    changes = _switches(chart, target, values) | _counts(target, values, pods)
    changes |= {
        route: value for route, value in target.needs.items() if not is_reached((values | changes)[route], value)
    }
    if not changes:
        return Instruction()
    prefix = mark["prefix"].text() or ""
    steps = tuple(FixStep(prefix + route, value) for route, value in changes.items())
    described = ("chart-volumes",) if target.new_volumes and target != current else ()
    return Instruction("Set {steps} in the chart values.", steps, described=described)


def _chart_of(mark: Part, slug: str) -> ChartFacts | None:
    """Return the chart that the mark names, or None if the workload runs another technology, such as its proxy."""
    technology = Catalogue().technology(slug)
    if not technology:
        return None
    for chart in technology.charts:
        if mark["name"].text() in chart.names and mark["publisher"].text() == chart.publisher:
            return chart
    return None


def _switches(chart: ChartFacts, target: ChartLayout, values: Mapping[str, str]) -> dict[str, str]:
    """Return the values to change so that the chart has this layout."""
    # A layout of a single pod may come first, and would win.
    wanted = {route: chart.defaults[route] for layout in chart.layouts if not layout.counts for route in layout.when}
    wanted.update(target.when)
    return {route: value for route, value in wanted.items() if values[route] != value}


def _counts(layout: ChartLayout, values: Mapping[str, str], pods: int) -> dict[str, str]:
    """Return the counts to raise. Each role that has pods needs enough of its own, such as masters and data nodes."""
    roles = [route for route in layout.counts if values[route] != "0"] or layout.counts[:1]
    count = str(max(1, pods - layout.fixed))
    return {route: count for route in roles if not is_reached(values[route], count)}
