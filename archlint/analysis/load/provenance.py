"""Tells whether a value was measured, estimated, or typed by a person."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.analysis.memo import once
from archlint.common.phrases import listed
from archlint.manifest.text.short_forms import COMPONENTS
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.system.elements import Element, Path, System
lazy from archlint.manifest.origins import ValueOrigin, origins_of

_OF_OBJECTIVES = frozenset(("changes", "operations", "own", "sla", "measured", "failover", "latency"))
"""The fields and sections from which the expected availability and latency of a flow follow."""


def was_measured(element: Element, field: str) -> bool:
    origin = _origins(element.system).get((*element.path, *field.split(".")))
    return origin is not None and origin.is_measured


def is_typed(element: Element, field: str) -> bool:
    """Return whether the field was written by hand: it is in the manifest, with no recorded origin."""
    path = (*element.path, *field.split("."))
    # Read the raw document, because the spec has default values filled in.
    return value_at(element.system.document.data, path) is not ABSENT and path not in _origins(element.system)


def estimates_behind_objectives(systems: Iterable[System]) -> list[str]:
    """Return a phrase that names the estimates from which availability and latency follow, or nothing."""
    # A path is (section, element, field, ...). Match either the section or the element's top-level field.
    paths = (path for path in _estimated_paths(systems) if _OF_OBJECTIVES.intersection((path[0], *path[2:3])))
    return _describe(paths, most=12)


def all_estimates(systems: Iterable[System]) -> list[str]:
    """Return a phrase that names the estimated values, or nothing if there are none."""
    return _describe(_estimated_paths(systems), most=100)


def _estimated_paths(systems: Iterable[System]) -> list[Path]:
    origins = (origin for system in systems for origin in _origins(system).values())
    return [origin.path for origin in origins if origin.is_estimate and not origin.is_inferred_target]


def _describe(paths: Iterable[Path], most: int) -> list[str]:
    names = list(dict.fromkeys(map(_short_name, paths)))
    return [f"an estimate of {listed(names, most=most)}"] if names else []


def _short_name(path: Path) -> str:
    """Return a path's element and outermost field, such as `store.failover` or `changes.code`."""
    start = 1 if path[0] in COMPONENTS or path[0] == "flows" else 0
    return ".".join(map(str, path[start : start + 2]))


@once
def _origins(system: System) -> dict[Path, ValueOrigin]:
    return origins_of(system.document)
