"""Decides which of a workload's names may identify a known product."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.importers.drafting.technologies import Names, is_from_vendor, names_of_built, products_named
from archlint.importers.selection.repository import Repository
from archlint.production.programs import Build
lazy from archlint.importers.sources.applications.built_images import built_image


def identifying_names(
    names: Names,
    command: Sequence[str],
    ports: Sequence[int | None],
    repositories: Sequence[Repository],
    build: Build | None = None,
) -> Names:
    """Return a workload's names as they are if its image is pulled, and otherwise those that its build confirms."""
    is_pulled = build is None and (not names.image or is_from_vendor(names.image))
    if is_pulled or not products_named(names):
        return names
    built = built_image(names.image, build, repositories)
    return names if built is None else names_of_built(names, built, command, ports)
