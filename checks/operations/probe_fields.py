"""Names a probe in a sentence, and its fields for the edits of a Fix."""

from __future__ import annotations

from archlint.plugin import Component, stated


def field_of_probe(component: Component, probe: object) -> str:
    """Return `health_check`, or `health_check[1]` for one of several probes."""
    probes = stated(component.spec, "health_check")
    if not isinstance(probes, list):
        return "health_check"
    return next((f"health_check[{index}]" for index, other in enumerate(probes) if other is probe), "health_check")


def name_probe(kind: str | None) -> str:
    return "load balancer health check" if kind in (None, "balancer") else f"{kind} probe"
