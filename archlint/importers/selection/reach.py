"""The rules for what nothing reaches: modules without a caller, and roots that the applications leave alone."""

from __future__ import annotations

import posixpath
from collections import Counter
from collections.abc import Iterator
from functools import lru_cache

from archlint.importers.selection.environments import Wanted
from archlint.importers.selection.evidence import Reach, UncalledModule, Unreached, UnreachedLeader
from archlint.importers.selection.layout import Layout
from archlint.knowledge.words import word_set


def is_spare(layout: Layout, module: UncalledModule) -> bool:
    """It lies among modules, and something else is applied that is no example."""
    libraries = set(map(posixpath.dirname, module.called)).difference(map(posixpath.dirname, module.applied), [""])
    is_library = posixpath.dirname(module.path) in libraries or _lies_in(module.path, "folder of modules")
    return is_library and not all(map(layout.purpose_of, module.applied))


def is_left_by_flux(layout: Layout, root: Unreached | UnreachedLeader) -> bool:
    """Where Flux manages itself, it applies all that runs from its folders, but for that of the environment."""
    tops, homes = _of_flux(root.reach, layout.wanted)
    return not tops.isdisjoint((root.path.partition("/")[0], "")) and homes.isdisjoint(_parents(root.path))


def is_applied_elsewhere(layout: Layout, root: Unreached) -> bool:
    return not root.reach.foreign.isdisjoint((root.path, *_parents(root.path)))


def is_lone_base(layout: Layout, root: Unreached) -> bool:
    has_overlays = root.reach.has_roots or not all(_lies_in(top, "folder of bases") for top in root.tops)
    return has_overlays and _lies_in(root.path, "folder of bases")


def is_beside_kustomization(layout: Layout, root: Unreached) -> bool:
    return root.path not in root.reach.overlays and posixpath.dirname(root.path) in root.reach.overlays


def is_among_targets(layout: Layout, root: Unreached) -> bool:
    parents = list(_parents(root.path))
    return not (root.reach.targets.isdisjoint(parents) and _holders(root.reach).isdisjoint(parents[:2]))


@lru_cache(maxsize=1)
def _of_flux(reach: Reach, wanted: Wanted) -> tuple[set[str], set[str]]:
    """The outermost folders of its targets, and those of the environment around its roots."""
    tops = {path.partition("/")[0] for paths in reach.managed.values() for path in paths}
    return tops, {parent for root in reach.managed for parent in _parents(root) if wanted.matches(parent)}


@lru_cache(maxsize=1)
def _holders(reach: Reach) -> set[str]:
    """The folders with several targets."""
    return {folder for folder, count in Counter(map(posixpath.dirname, reach.targets)).items() if folder and count > 1}


def _lies_in(path: str, words: str) -> bool:
    return not word_set(words).isdisjoint(path.split("/"))


def _parents(path: str) -> Iterator[str]:
    while path:
        yield (path := posixpath.dirname(path))
