"""Decides whether `--values` or `--var-file` replaces the files that a search finds, or adds to them."""

from __future__ import annotations

import os
import posixpath
from collections.abc import Iterable, Mapping, Set

from archlint.importers.selection.environments import read_path
from archlint.importers.selection.layout import Layout
from archlint.importers.selection.record import Inventory
from archlint.knowledge.auxiliary_parts import is_auxiliary
from archlint.manifest.text.credentials import names_a_secret


def is_secret_or_release(key: str) -> bool:
    """Return whether a key names a value that repositories leave out on purpose: a secret or an image tag."""
    return names_a_secret(key) or is_auxiliary("value", key)


def replaces_search(given: Mapping[str, Set[str]], found: Mapping[str, Set[str]], layout: Layout) -> bool:
    """Return whether the files of `--values` or `--var-file` replace those found in the repository.

    `given` and `found` map each file's path to the keys that it sets. A given file replaces them, and is recorded, if
    it is for another environment or overrides one of their keys. Secrets and image tags don't count.
    """
    wanted_paths = [path for path in found if path not in given and not _is_for_other_environment(path, layout)]
    found_keys = {key for path in wanted_paths for key in found[path]}
    for path, keys in given.items():
        # The folders of a file from elsewhere say nothing about its environment.
        is_other_environment = _is_for_other_environment(path if path in found else posixpath.basename(path), layout)
        if _has_settings(keys if is_other_environment else keys & found_keys):
            layout.inventory.replacing_files.add(path)
            return True
    # Without files for the wanted environment in the repository, only the given ones are left to read.
    return not wanted_paths


def given_files_choose_production(inventory: Inventory) -> bool:
    """Return whether the files of `--values` or `--var-file` select one production.

    They do if they replace the repository's own files, or if one is clearly named for an environment.
    """
    names = map(os.path.basename, (*inventory.choice.values, *inventory.choice.var_files))
    labels = (read_path(name).label for name in names if not is_auxiliary("file", name))
    return bool(inventory.replacing_files) or any(label is not None and label.is_certain for label in labels)


def _has_settings(keys: Iterable[str]) -> bool:
    return not all(map(is_secret_or_release, keys))


def _is_for_other_environment(path: str, layout: Layout) -> bool:
    label = read_path(layout.name_of(path)).label
    return label is not None and label.is_usual and not layout.is_wanted(path)
