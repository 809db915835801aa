"""Holds the rules for what nothing uses: modules without a caller, and roots that no application applies."""

from __future__ import annotations

import posixpath
from collections import Counter
from collections.abc import Iterator
from functools import lru_cache

from archlint.importers.selection.environments import WantedEnvironment
from archlint.importers.selection.evidence import AppliedFolders, UncalledModule, Unreached, UnreachedLeader
from archlint.importers.selection.layout import Layout
from archlint.knowledge.words import word_set


def is_spare_module(layout: Layout, module: UncalledModule) -> bool:
    """Return whether an uncalled module is in a module library, while a real root module (not an example) exists."""
    # A library is a folder that contains called modules but no root module.
    libraries = set(map(posixpath.dirname, module.called)).difference(map(posixpath.dirname, module.applied), [""])
    is_library = posixpath.dirname(module.path) in libraries or _lies_in(module.path, "folder of modules")
    return is_library and not all(map(layout.purpose_of, module.applied))


def is_left_by_flux(layout: Layout, root: Unreached | UnreachedLeader) -> bool:
    """Return whether a root is in a folder that Flux manages, and so is unused because Flux does not apply it.

    The folder of the environment itself is an exception.
    """
    top_folders, environment_folders = _flux_folders(root.reach, layout.wanted)
    is_managed = root.path.partition("/")[0] in top_folders or "" in top_folders  # "" is the whole repository
    return is_managed and environment_folders.isdisjoint(_parents(root.path))


def is_applied_elsewhere(layout: Layout, root: Unreached) -> bool:
    """Return whether a root is in a folder that only other environments apply."""
    return not root.reach.foreign.isdisjoint((root.path, *_parents(root.path)))


def is_lone_base(layout: Layout, root: Unreached) -> bool:
    """Return whether a root is in a folder such as `base`, while other roots or overlays exist."""
    has_overlays = root.reach.has_roots or not all(_lies_in(top, "folder of bases") for top in root.tops)
    return has_overlays and _lies_in(root.path, "folder of bases")


def is_beside_kustomization(layout: Layout, root: Unreached) -> bool:
    """Return whether a root is a file in a folder whose kustomization does not name it."""
    return root.path not in root.reach.overlays and posixpath.dirname(root.path) in root.reach.overlays


def is_among_targets(layout: Layout, root: Unreached) -> bool:
    """Return whether a root is inside an applied folder, or near a folder with several applied ones."""
    parents = list(_parents(root.path))
    if not root.reach.targets.isdisjoint(parents):
        return True
    return not _folders_with_several_targets(root.reach).isdisjoint(parents[:2])


@lru_cache(maxsize=1)
def _flux_folders(reach: AppliedFolders, wanted: WantedEnvironment) -> tuple[set[str], set[str]]:
    """Return the top folders of Flux's targets, and the wanted environment's folders around its roots."""
    tops = {path.partition("/")[0] for paths in reach.managed.values() for path in paths}
    return tops, {parent for root in reach.managed for parent in _parents(root) if wanted.matches(parent)}


@lru_cache(maxsize=1)
def _folders_with_several_targets(reach: AppliedFolders) -> set[str]:
    return {folder for folder, count in Counter(map(posixpath.dirname, reach.targets)).items() if folder and count > 1}


def _lies_in(path: str, list_name: str) -> bool:
    """Return whether a step of the path is in the named word list."""
    return not word_set(list_name).isdisjoint(path.split("/"))


def _parents(path: str) -> Iterator[str]:
    """Yield the folders above a path, from the nearest up to the root, ""."""
    while path:
        path = posixpath.dirname(path)
        yield path
