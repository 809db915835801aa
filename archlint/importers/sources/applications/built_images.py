"""Finds out whether a repository builds an image that is named like a known product, and from what."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.importers.drafting.technologies import BuiltImage
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.applications.dockerfile import read_image
from archlint.importers.sources.applications.folders import Folders
from archlint.importers.sources.applications.texts import FileText
from archlint.production.programs import Build


def built_image(image: str, build: Build | None, repositories: Sequence[Repository]) -> BuiltImage | None:
    """Return what the Dockerfile of an image shows, or None if the image is pulled. `build` is the workload's own."""
    for repository in repositories:
        folders = Folders(repository, ())
        source = folders.of_build(build) if build else folders.of_namesake(image)
        if source is None:
            continue
        has_own_code = folders.has_dependency_file(source.folder)
        if source.dockerfile is None:
            return BuiltImage(has_own_code=has_own_code)
        stage = read_image(FileText(repository, source.dockerfile), source.target, build.arguments if build else {})
        command = tuple(word.text for word in (*(stage.entrypoint or ()), *(stage.command or ())))
        return BuiltImage(stage.base, command, has_own_code)
    # Without its folder, only a local build under a name of the team's choice shows that the image is the team's.
    is_named_local_build = build is not None and ":" not in build.context and bool(image)
    return BuiltImage() if is_named_local_build else None
