"""Finds the part of a design that is full first: as `headroom` does, and after the loss of a zone or region."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.loss import Loss
from archlint.analysis.cascades.transitions import fullest_after
from archlint.engine.request import Request
from archlint.queries.bottlenecks import RESOURCES
from archlint.queries.bottlenecks.all_limits import all_limits
from archlint.queries.bottlenecks.capacity_limit import LimitBuilder
from archlint.queries.bottlenecks.sweep import Sweep
from archlint.records import dataclass

MULTIPLES = (10.0, 1e4)
"""The multiples of the peak up to which a bottleneck is searched, in turn. The smallest machine may be nearly idle."""


@dataclass(frozen=True, slots=True)
class Bottleneck:
    """The first component to saturate, and the multiple of peak load at which it does."""

    part: str
    times: float


def bottleneck(analyses: Analyses, request: Request) -> Bottleneck | None:
    """Return the first limit that `headroom` finds in the manifest of a design, or None. A budget is no part."""
    for multiple in MULTIPLES:
        sweep = Sweep(analyses, request, RESOURCES.keys() - {"DEC004"}, multiple)
        if walls := all_limits(sweep, LimitBuilder(sweep.today), zone_loss=False):
            return Bottleneck(walls[0].component, walls[0].at)
    return None


def bottleneck_after_loss(analyses: Analyses, kind: str) -> Bottleneck | None:
    """Return the part that is full first at full scale without any one zone or region, as `impact` counts it.

    `kind` is "zone" or "region". If there is only one of them, nothing is lost.
    """
    figures = analyses.outages
    domains = {domain for component in figures.losses.components for domain in figures.losses.shares(component)}
    places = [domain for domain in domains if domain.kind == kind]
    losses = [Loss(domains=frozenset({place})) for place in places] if len(places) > 1 else [Loss()]
    fullest = filter(None, (fullest_after(figures, loss) for loss in losses))
    parts = (Bottleneck(component.label, 1 / share) for share, component in fullest if share)
    return min(parts, key=lambda part: (part.times, part.part), default=None)
