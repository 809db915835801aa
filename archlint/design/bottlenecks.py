"""Finds the part of a design that is full first: as `headroom` does, and after the loss of a zone or region."""

from __future__ import annotations

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.losses import domains_in_use
from archlint.analysis.cascades.loss import Loss
from archlint.analysis.cascades.transitions import fullest_after
from archlint.engine.request import Request
from archlint.queries.bottlenecks import RESOURCES
from archlint.queries.bottlenecks.all_limits import all_limits
from archlint.queries.bottlenecks.capacity_limit import LimitBuilder
from archlint.queries.bottlenecks.sweep import Sweep

MULTIPLES = (10.0, 1e4)
"""The multiples of the peak up to which a bottleneck is searched, in turn. The smallest machine may be nearly idle."""


class Bottleneck(Struct, frozen=True):
    """The first component to saturate, and the multiple of peak load at which it does."""

    part: str
    times: float


def bottleneck(analyses: Analyses, request: Request) -> Bottleneck | None:
    """Return the first limit that `headroom` finds in the manifest of a design, or None. It ignores the budget."""
    for multiple in MULTIPLES:
        sweep = Sweep(analyses, request, RESOURCES.keys() - {"DEC004"}, multiple)
        if limits := all_limits(sweep, LimitBuilder(sweep.today), zone_loss=False):
            return Bottleneck(limits[0].component, limits[0].at)
    return None


def bottleneck_after_loss(analyses: Analyses, kind: str) -> Bottleneck | None:
    """Return the component that saturates first, at full scale, after the worst loss of one zone or region.

    `kind` is "zone" or "region". If there is only one of them, nothing is lost.
    """
    outages = analyses.outages
    places = {domain for domain in domains_in_use(outages.losses) if domain.kind == kind}
    losses = [Loss()]
    if len(places) > 1:
        losses = [Loss(domains=frozenset({place})) for place in places]
    bottlenecks = []
    for loss in losses:
        if fullest := fullest_after(outages, loss):
            usage, component = fullest
            if usage:
                bottlenecks.append(Bottleneck(component.label, 1 / usage))
    return min(bottlenecks, key=lambda candidate: (candidate.times, candidate.part), default=None)
