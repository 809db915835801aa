"""Fills in typical round-trip times between known cloud regions that no link describes.

They are a default: they may raise a warning, but never show that a target is met. So `Analyses.geography` has only
declared times, and these are a second reading.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import cached_property
from itertools import combinations

from archlint.analysis.geography.gravity import Geography, Shares
from archlint.knowledge.planning.places import known_regions, region_of, round_trip
from archlint.system.elements import Component, System


class TypicalGeography(Geography):
    """A geography in which cloud regions without a declared round trip have their typical one.

    It also knows the regions that no topology lists. `placed` has the regions of each component, from its zone names,
    `domains` or `region`.
    """

    def __init__(self, declared: Geography, placed: Mapping[Component, Sequence[str]]) -> None:
        super().__init__(declared.systems)
        self._declared = declared
        self._inferred_regions = placed

    @cached_property
    def _region_by_place(self) -> dict[str, str]:
        """Return the region of each zone or region: as declared, or else inferred from its name."""
        regions = dict(self._declared._region_by_place)
        for component, names in self._inferred_regions.items():
            for place in (*names, *self.zones(component)):
                if region_of(place) in names:
                    regions.setdefault(place, region_of(place))
        return regions

    @cached_property
    def adds_places(self) -> bool:
        """Return whether a region was inferred for any component that the declared topology doesn't place."""
        return any(
            names and not self._declared.regions(component) for component, names in self._inferred_regions.items()
        )

    def regions(self, component: Component) -> Shares:
        names = self._inferred_regions.get(component, ())
        return super().regions(component) or {name: 1 / len(names) for name in names}

    def _regions_known_to(self, component: Component) -> list[str]:
        return [*super()._regions_known_to(component), *self._inferred_regions.get(component, ())]

    def rtt(self, one: str, other: str) -> float | None:
        declared = super().rtt(one, other)
        return self._default_rtt(one, other) if declared is None else declared

    def defaults_around(self, system: System) -> dict[tuple[str, str], float]:
        """Return the typical seconds for each pair of the system's regions that has no declared round trip."""
        defaults = {}
        for one, other in combinations(sorted(self._regions_around(system)), 2):
            if super().rtt(one, other) is None and (seconds := self._default_rtt(one, other)):
                defaults[one, other] = seconds
        return defaults

    def _default_rtt(self, one: str, other: str) -> float | None:
        if one in self._cloud_regions and other in self._cloud_regions:
            return round_trip(self._cloud_regions[one], self._cloud_regions[other])
        return None

    @cached_property
    def _cloud_regions(self) -> dict[str, str]:
        """Return the provider's name for each region that its own name, or else one of its zones, identifies."""
        regions: dict[str, str] = {}
        for place, region in self._region_by_place.items():
            name = region_of(place.lower())
            if name in known_regions():
                regions.setdefault(region, name)
        return regions
