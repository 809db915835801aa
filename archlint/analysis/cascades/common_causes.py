"""Computes what a flow loses in addition if its copies, zones and alternatives do not fail independently.

Each redundant group adds the extra time that it is wholly down in the beta-factor model, times the share of requests
that then fail.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping

from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.element_availability import USUAL_COMMON_CAUSE
from archlint.analysis.availability.flow_availability import FlowAvailability
from archlint.analysis.availability.parts import Copies, Own
from archlint.analysis.cascades.cascade import OutageModel
from archlint.analysis.cascades.lost_time import all_lost, stated_common_cause, time_lost
from archlint.analysis.cascades.stopping import Element
from archlint.analysis.requests.paths import alternatives, is_on_path, share_of
from archlint.analysis.requests.standbys import failover_targets
from archlint.system.elements import Component, Dependency, Flow


class CommonCauses:
    """The extra unavailability from common-cause failures, for the flows of a run."""

    def __init__(self, figures: OutageModel) -> None:
        self._model = figures
        self._alternative_groups: dict[Component, dict[Dependency, tuple[Component, ...]]] = {}
        for component in figures.losses.components:
            for edge in component.outgoing:
                providers: list[Component] = []
                for target in alternatives(edge):
                    providers += (target, *failover_targets(target))
                group = tuple(dict.fromkeys(providers))
                if len(group) > 1:
                    self._alternative_groups.setdefault(component, {})[edge] = group

    def lost(self, found: FlowAvailability, needed: Mapping[Element, float]) -> float:
        """Return the extra share of a flow's requests that fails through common causes.

        `found` is the flow's availability. `needed` has the flow's single points of failure, with the share of requests
        that each stops.
        """
        counted = {part.of: None for part in found.parts if isinstance(part, Own)}
        added = self._lost_by_copies(found, counted, needed) | self._lost_by_alternatives(found.flow, counted, needed)
        return math.fsum(added.values())

    def _lost_by_copies(
        self, availability: FlowAvailability, components: Iterable[Component], stopped_shares: Mapping[Element, float]
    ) -> dict[object, float]:
        """Return the extra failing share for each component's instances, and for each kind of failure domain.

        `stopped_shares` has the share of the flow's requests that fail without each single point of failure.
        """
        model = self._model
        extra_shares = dict[object, float]()
        # Components with the same replicas in the same domains share one result.
        by_placement: dict[tuple[int, int], list[tuple[str | None, float]]] = {}
        for component in filter(stopped_shares.__contains__, components):
            placement = id(model.parts.own(component)), id(model.losses.shares(component))
            if placement not in by_placement:
                by_placement[placement] = list(
                    _extra_downtime_of_copies(model, component, stopped_shares, availability.common_causes)
                )
            for kind, extra in by_placement[placement]:
                # A kind of None means the component's own instances.
                key = kind or component
                extra_shares[key] = max(extra_shares.get(key, 0.0), stopped_shares[component] * extra)
        return extra_shares

    def _lost_by_alternatives(
        self, flow: Flow, used: Mapping[Component, None], stopped_shares: Mapping[Element, float]
    ) -> dict[object, float]:
        """Return the extra failing share for each group of alternative targets on the flow's path.

        `stopped_shares` has the share of the flow's requests that fail without each single point of failure.
        """
        model = self._model
        added = dict[object, float]()
        for component in filter(stopped_shares.__contains__, self._alternative_groups):
            for edge, group in self._alternative_groups[component].items():
                # Skip groups with a member that the flow doesn't use, or that is already a single point of failure.
                if not all(member in used and member not in stopped_shares for member in group):
                    continue
                if is_on_path(edge, flow, entered=component is flow.entry):
                    cause = stated_common_cause(model, group)
                    extra = _extra_downtime_of_group(model, group, USUAL_COMMON_CAUSE if cause is None else cause)
                    key = frozenset(group)
                    added[key] = max(added.get(key, 0.0), stopped_shares[component] * share_of(edge, None) * extra)
        return added


def _extra_downtime_of_copies(
    model: OutageModel,
    component: Component,
    stopped_shares: Mapping[Element, float],
    causes: Mapping[frozenset[Domain], float],
) -> Iterator[tuple[str | None, float]]:
    """Yield the extra downtime share of the component's instances (None), and of each kind of domain it spans.

    Domains are keyed by kind, because one cause hits the zones of all components. The declared `causes` are already
    part of the availability.
    """
    replicas = model.parts.own(component)
    downtime = time_lost(model, component)
    if not isinstance(replicas, Copies) or downtime is None:
        return
    # The downtime ranges from independent failures to the largest share of common causes.
    yield None, downtime.high - downtime.low
    largest_common_cause = 1 - replicas.common.low
    spread = [domain for domain in model.losses.shares(component) if domain in replicas.domains]
    for kind in dict.fromkeys(domain.kind for domain in spread):
        group: tuple[Domain, ...] = tuple(domain for domain in spread if domain.kind == kind)
        stopped_by_one_domain = max(stopped_shares.get(domain, 0.0) for domain in group)
        if len(group) > 1:
            stated_cause = max((cause for domains, cause in causes.items() if domains.issuperset(group)), default=0.0)
            worst_case = _extra_downtime_of_group(model, group, largest_common_cause)
            declared = _extra_downtime_of_group(model, group, stated_cause)
            yield kind, (1 - stopped_by_one_domain) * (worst_case - declared)


def _extra_downtime_of_group(model: OutageModel, group: tuple[Element, ...], cause: float) -> float:
    """Return how much the common-cause share `cause` adds to the time in which the whole group is down."""
    times = [ends.high for member in group if (ends := time_lost(model, member)) is not None]
    return max(0.0, all_lost(times, cause) - all_lost(times, 0.0)) if len(times) == len(group) else 0.0
