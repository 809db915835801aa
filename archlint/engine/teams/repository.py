"""The manifests of the repository around a change: which it touches, which it removes, and those in other folders."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from functools import cached_property
from pathlib import Path

from archlint.engine.findings.other_systems import RemovedSystem
from archlint.engine.request import Request
from archlint.engine.teams.links import DescribedSystem
from archlint.files.discovery import Source, is_discovered, read_source
from archlint.files.live_manifests import is_live
from archlint.files.paths import relative_path
lazy from archlint.files.base_manifests import read_base_manifests
lazy from archlint.files.gitignore import TrackedExclusion


class RepositoryManifests:
    """Relates the `own` manifests of a run to the rest of their repository. Without `--new-since` all is empty."""

    def __init__(self, request: Request, own: Sequence[DescribedSystem]) -> None:
        self._request = request
        self._revision = request.revision
        self._own = own
        self._own_paths = {os.path.realpath(manifest.file) for manifest in own}
        self._changed = frozenset(request.revision.changed if request.revision else ())

    @cached_property
    def _base_manifests(self) -> list[DescribedSystem]:
        """Return all manifests of the base revision."""
        return list(map(DescribedSystem, self._read_base(below_places=False)))

    def _read_base(self, *, below_places: bool) -> Sequence[Source]:
        """Return the base revision's manifests: all, or with `below_places` only those in the run's paths."""
        if self._revision is None or not self._revision.commit:
            return ()
        places = self._request.places
        return read_base_manifests(self._revision, places, self._request.exclude, files=(), below_places=below_places)

    @cached_property
    def own_in_base(self) -> list[DescribedSystem]:
        """Return the base versions of the team's manifests that the change edits, moves or deletes."""
        files = {source.name for source in self._read_base(below_places=True)}
        return [
            old for old in self._base_manifests if old.file in files and os.path.realpath(old.file) in self._changed
        ]

    @cached_property
    def siblings(self) -> list[DescribedSystem]:
        """Return the manifests of the repository that the run does not name, as they are now."""
        if self._revision is None:
            return []
        # Unchanged manifests are taken from the base revision.
        siblings = [
            DescribedSystem(Source(relative_path(old.file), old.source.content))
            for old in self._base_manifests
            if os.path.realpath(old.file) not in self._own_paths and os.path.realpath(old.file) not in self._changed
        ]
        # Added and edited ones are read from the head.
        tree = self._request.tree
        exclusion = TrackedExclusion(self._request.exclude)
        for path in sorted(self._changed - self._own_paths):
            is_manifest = (
                is_discovered(self._revision.from_root(path)) and tree.is_file(path) and not tree.is_link(path)
            )
            if is_manifest and not exclusion.leaves_out_path_or_parent(path):
                siblings.append(DescribedSystem(read_source(Path(path), tree)))
        return siblings

    def is_touched(self, manifest: DescribedSystem) -> bool:
        """Return whether the change edits the manifest, or a file in the folder of a live one. A copy never counts."""
        if self._revision is None or manifest.source.is_other:
            return False
        path = os.path.realpath(manifest.file)
        is_from_stdin = self._request.stdin is not None  # git can't tell whether that text is edited
        if path in self._changed or is_from_stdin:
            return True
        return os.path.dirname(path) in self._touched_folders and is_live(manifest.source)

    @cached_property
    def _touched_folders(self) -> set[str]:
        """Return for each changed file the nearest folder above it that has a manifest."""
        manifests = (*self._own, *self.siblings)
        manifest_folders = {os.path.dirname(os.path.realpath(manifest.file)) for manifest in manifests}
        touched = set()
        for path in self._changed:
            parents = map(str, Path(path).parents)
            touched.add(next((parent for parent in parents if parent in manifest_folders), ""))
        return touched

    def versions(self, manifest: DescribedSystem) -> list[DescribedSystem]:
        """Return the manifest, and each edited or deleted base manifest that has the same system name or file."""
        return [manifest, *(old for old in self.own_in_base if manifest.name == old.name or manifest.file == old.file)]

    def base_files_of(self, manifests: Sequence[DescribedSystem]) -> frozenset[str]:
        """Return the base revision's files of the systems that enter the run as copies."""
        names = {manifest.name for manifest in manifests}
        return frozenset(old.file for old in self._base_manifests if old.name in names)

    def removed_systems(self, manifests: Sequence[DescribedSystem]) -> Iterator[RemovedSystem]:
        """Yield the team's systems that the change removes or renames, if a manifest still refers to them."""
        # A manifest whose name can't be read may still describe the system.
        if not self.own_in_base or any(manifest.stated_name is None for manifest in self._own):
            return
        names = {manifest.name for manifest in (*self._own, *self.siblings)}
        for old in self.own_in_base:
            if old.name not in names and any(manifest.refers_to(old.name) for manifest in manifests):
                names.add(old.name)
                empty_manifest = f'archlint: 1\nsystem: {{name: "{old.name}"}}\n'
                yield RemovedSystem(
                    old.name, Source(f"{old.file} (removed)", empty_manifest.encode(), is_other=True), old.source
                )
