"""Finds the pools, workers and consumers that run short after a loss."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.cascade import Cascade
from archlint.analysis.cascades.loss import Loss
from archlint.analysis.cascades.transitions import down_at_low_load, shortages_in
from archlint.analysis.usage.model import Usage, resource_title
from archlint.plugin import show
from archlint.system.elements import NONE, Component, Element, Service, given, stated


def shortages(analyses: Analyses, end: Cascade) -> dict[Element, str]:
    """Return in words the worst shortage of each element after a cascade."""
    short = (usage for _, usage in shortages_in(analyses.outages, end, analyses.latencies))
    texts: dict[Element, str] = {
        service: f"'{service.label}' may lose its only replica at low load (`replicas.min`)"
        for service in down_at_low_load(analyses.outages, end)
    }
    for usage in sorted(short, key=lambda usage: usage.used):  # an element's fullest resource overwrites the others
        elements: Sequence[Element] = usage.consumes or (usage.element,)
        if usage.resource == "replicas" and not usage.consumes and isinstance(usage.element, Service):
            elements = (usage.element, *usage.element.consumes)
        for element in elements:
            texts[element] = _usage_text(usage, end.loss)
    return texts


def scaling_text(component: Component, loss: Loss) -> str:
    """Return " before autoscaling" or " after autoscaling" for a service's capacity, or "" if it doesn't scale."""
    is_fixed = stated(component.spec, "replicas.max") in (None, stated(component.spec, "replicas.min"))
    if is_fixed or stated(component.spec, "autoscaling") == NONE:
        return ""
    return " after autoscaling" if loss.scales(component) else " before autoscaling"


def _usage_text(usage: Usage, loss: Loss) -> str:
    component = given(usage.element.component)
    name = component.label
    peak = show(usage.used_at_peak, "fraction")
    sustained = show(usage.used, "fraction")
    resource = "capacity" if usage.resource in ("consumers", "rate") else resource_title(usage.resource)
    text = f"'{name}' needs {peak} of its {resource} {usage.when}"
    if usage.is_uneven:
        text = f"the busiest '{name}' consumer needs {peak} of its capacity at peak"
    # Without `growth`, the usage is computed at full scale.
    text += scaling_text(component, replace(loss, unscaled=usage.growth is not None))
    return text if sustained == peak else f"{text} ({sustained} sustained)"
