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
    values = {key: part.text() or "" for key, part in mark["values"].items()}
    current = chart.layout_for(values)
    if not mark["has_keys"].value:
        # This version of the chart may not have the catalogue's keys, so only the key in use can be advised.
        can_scale = current.fails_over and setter and pods
        return Instruction("Set {steps}.", (FixStep(setter, str(pods)),)) if can_scale else Instruction()
    layouts = [layout for layout in chart.layouts if layout.fails_over]
    if not layouts:
        return Instruction(_NO_FAILOVER)
    # Prefer the current layout, and then the one that needs the fewest changes.
    target = min(layouts, key=lambda layout: (layout != current, len(_layout_changes(chart, layout, values))))
    changes = _layout_changes(chart, target, values) | _count_changes(target, values, pods)
    planned = values | changes
    changes |= {key: value for key, value in target.needs.items() if not is_reached(planned[key], value)}
    if not changes:
        return Instruction()
    prefix = mark["prefix"].text() or ""
    steps = tuple(FixStep(prefix + key, value) for key, value in changes.items())
    # This selects the precaution that switching layouts leaves the old volumes behind.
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


def _layout_changes(chart: ChartFacts, target: ChartLayout, values: Mapping[str, str]) -> dict[str, str]:
    """Return the values to change so that the chart has this layout."""
    # The first layout whose `when` values match applies, so reset those that would select a single-pod layout.
    single_pod_layouts = [layout for layout in chart.layouts if not layout.counts]
    wanted = {key: chart.defaults[key] for layout in single_pod_layouts for key in layout.when}
    wanted.update(target.when)
    return {key: value for key, value in wanted.items() if values[key] != value}


def _count_changes(layout: ChartLayout, values: Mapping[str, str], pods: int) -> dict[str, str]:
    """Return the chart values to raise for at least `pods` pods in each role, such as masters and data nodes."""
    keys_in_use = [key for key in layout.counts if values[key] != "0"] or layout.counts[:1]
    uncounted_pods = layout.fixed  # such as a primary next to its counted replicas
    count = str(max(1, pods - uncounted_pods))
    return {key: count for key in keys_in_use if not is_reached(values[key], count)}
