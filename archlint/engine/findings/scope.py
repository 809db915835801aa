"""Records what a run could evaluate. Outside that scope, the absence of a finding means nothing."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import groupby
from operator import attrgetter

from msgspec import Struct, field

from archlint.engine.findings.sites import Site
from archlint.manifest.field_paths import format_route
from archlint.plugin import Element, System

Unevaluated = Mapping[tuple[str, tuple[str, ...]], Sequence[Element]]


class Scope(Struct, frozen=True):
    """The codes of the checks that ran, and the names of the systems with valid manifests.

    `codes_of` has the codes for each system, whose settings may differ. `named` has all system names in the files of
    the run, or is None if a name cannot be read. `unevaluated` holds the subjects that checks could not evaluate, by
    code and missing fields. `routes` holds the same for systems that are not linked in this run: system names and
    routes, by code. `sites` has the project and the production of each system.
    """

    codes: frozenset[str] = frozenset()
    systems: frozenset[str] = frozenset()
    named: frozenset[str] | None = None
    unevaluated: Unevaluated = field(default_factory=dict)
    codes_of: Mapping[str, frozenset[str]] = field(default_factory=dict)
    routes: Mapping[str, Sequence[tuple[str, Sequence[str]]]] = field(default_factory=dict)
    sites: Mapping[str, Site] = field(default_factory=dict)

    def has_checked(self, code: str, system: str) -> bool:
        """Return whether the system's manifest is valid and the check ran on it."""
        return system in self.systems and code in self.codes_of.get(system, self.codes)

    @property
    def own_sites(self) -> dict[str, Site]:
        """Return the sites without those of other teams' systems."""
        return {system: site for system, site in self.sites.items() if not site.is_other}

    def undecided(self, codes: Collection[str]) -> Iterator[tuple[str, str, str]]:
        """Yield the code, system and route of each subject that these checks could not evaluate.

        The route is "" if the subject is the system itself.
        """
        for (code, _), elements in self.unevaluated.items():
            if code in codes:
                for element in elements:
                    yield code, element.system.name, subject_route(element)
        for code in self.routes.keys() & codes:
            yield from ((code, system, route) for system, routes in self.routes[code] for route in routes)


def group_by_system(unevaluated: Unevaluated) -> Mapping[System, Unevaluated]:
    """Split the unevaluated subjects by the system that they belong to."""
    grouped: dict[System, dict[tuple[str, tuple[str, ...]], list[Element]]] = {}
    for group, elements in unevaluated.items():
        for system, system_elements in groupby(elements, attrgetter("system")):
            grouped.setdefault(system, {}).setdefault(group, []).extend(system_elements)
    return grouped


def subject_route(element: Element) -> str:
    """Return the route of an element, or "" for a system."""
    if isinstance(element, System):
        return ""
    return format_route(element.path, element.system.document.data, element.system.ordinals)


def includes_folder(paths: Iterable[str], folder: str) -> bool:
    """Return whether one of the paths is the folder, or a folder above it."""
    real_folder = os.path.join(os.path.realpath(folder), "")
    return any(real_folder.startswith(os.path.join(os.path.realpath(path), "")) for path in paths)
