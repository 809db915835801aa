"""Lists the folders of a tree, so that a cached search for some names does not depend on files with other names."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from functools import cache
from hashlib import sha256
from unicodedata import normalize
from zlib import crc32

from msgspec import Struct

from archlint.files.links import may_name_a_folder, target_in_text
from archlint.files.tree import Tree

ListedName = tuple[str, str, bool]
"""A folder, a name in it, and whether that is a folder itself and no link."""


def name_bucket(name: str) -> str:
    """Return a 16-bit hash of a file name, as four hex digits: too short to reveal the name.

    Names that differ only in letter case or Unicode form get the same hash, because a file system may treat them as
    one.
    """
    return f"{crc32(normalize('NFC', name).casefold().encode(errors='replace')) % 0x10000:04x}"


class _Walk(Struct, frozen=True):
    """The files below a folder. `paths` are in the same order, with forward slashes."""

    files: list[ListedName]
    paths: list[str]


class Listings:
    """A cache of folder listings. Each folder is listed once, so a search and its record see the same names."""

    def __init__(self, tree: Tree) -> None:
        self.entries = cache(tree.entries)
        self.is_folder = cache(tree.is_folder)
        self._tree = tree
        self._text_links: dict[str, bool] = {}
        self._buckets: dict[str, dict[str, list[str]]] = {}
        self._walks: dict[tuple[str, ...], _Walk] = {}

    def entry(self, path: str, _: str) -> object:
        """Return whether the path is listed as a real folder (None if not listed), and whether it leads to a folder.

        The listed name must match exactly, even if the file system ignores letter case.
        """
        folder, name = os.path.split(path)
        return [self.entries(folder).get(name), self.is_folder(path)]

    def is_link_as_text(self, path: str, _: str) -> bool:
        """Return whether a file seems to be a link that git has checked out as text."""
        if path not in self._text_links:
            self._text_links[path] = target_in_text(path, self._tree) is not None
        return self._text_links[path]

    def may_link_to_folder(self, folder: str, name: str) -> bool:
        """Return whether a listed file is a link of either kind, with a name that a folder may have."""
        if not name or not may_name_a_folder(name):
            return False
        path = os.path.join(folder, name)
        return self._tree.is_link(path) or self.is_link_as_text(path, "")

    def links_below(self, folder: str, question: str) -> str:
        """Return a digest of the links at any depth that may lead to folders. `question` is as for `names_below`."""
        _, walk = self._pattern_and_walk(folder, question)
        return self._digest([file for file in walk.files if self.may_link_to_folder(*file[:2])])

    def links_in(self, folder: str, _: str) -> str:
        """Return a digest of the links directly in a folder that may lead to folders."""
        files = (name for name, is_folder in self.entries(folder).items() if not is_folder)
        return self._digest([(folder, name, False) for name in files if self.may_link_to_folder(folder, name)])

    def names_like(self, folder: str, bucket: str) -> list[str]:
        """Return the names in a folder whose `name_bucket` is `bucket`."""
        if folder not in self._buckets:
            buckets: dict[str, list[str]] = {}
            for name in self.entries(folder):
                buckets.setdefault(name_bucket(name), []).append(name)
            self._buckets[folder] = buckets
        return self._buckets[folder].get(bucket, [])

    def names_in(self, folder: str, pattern: str) -> str:
        """Return a digest of the folder's entries that match the regular expression. Folder names end in a slash."""
        matches = re.compile(pattern).match
        entries = self.entries(folder).items()
        return self._digest(
            [(folder, name, is_folder) for name, is_folder in entries if matches(name + "/" * is_folder)]
        )

    def names_below(self, folder: str, question: str) -> str:
        """Return a digest of the files at any depth whose names match a regular expression.

        `question` is the expression, followed by the folders to skip, each after a NUL.
        """
        pattern, walk = self._pattern_and_walk(folder, question)
        matches = re.compile(pattern).match
        # An empty name marks an unreadable folder, which may hide a match.
        return self._digest(
            [(parent, name, is_folder) for parent, name, is_folder in walk.files if matches(name) or not name]
        )

    def paths_below(self, folder: str, question: str) -> str:
        """Return a digest of the files at any depth whose absolute paths match a regular expression.

        The paths have forward slashes. `question` is as for `names_below`.
        """
        pattern, walk = self._pattern_and_walk(folder, question)
        matches = re.compile(pattern).match
        files = zip(walk.files, walk.paths, strict=True)
        # An entry with an empty name marks an unreadable folder, which may hide a match.
        return self._digest([file for file, path in files if matches(path) or not file[1]])

    def _pattern_and_walk(self, folder: str, question: str) -> tuple[str, _Walk]:
        """Split a query into its regular expression and the folders to skip, which NULs separate.

        Return the expression, and the cached list of the other files below `folder`.
        """
        pattern, *skipped = question.split("\0")
        if (key := (folder, *skipped)) not in self._walks:
            files = list(self._walk(folder, set(skipped)))
            paths = [f"{parent.rstrip(os.sep)}/{name}".replace(os.sep, "/") for parent, name, _ in files]
            self._walks[key] = _Walk(files, paths)
        return pattern, self._walks[key]

    def _walk(self, top: str, skipped: set[str]) -> Iterator[ListedName]:
        """Yield each file below `top`, outside of the `skipped` folders. An unreadable folder yields an empty name."""
        waiting = [top]
        while waiting:
            try:
                entries = self.entries(folder := waiting.pop())
            except OSError:
                entries = {"": False}
            yield from ((folder, name, False) for name, is_folder in entries.items() if not is_folder)
            subfolders = (os.path.join(folder, name) for name, is_folder in entries.items() if is_folder)
            waiting += (path for path in subfolders if path not in skipped)

    def _digest(self, entries: list[ListedName]) -> str:
        """Return a SHA-256 of the entries, and of whether each leads to a folder."""
        leads_to_folder = [self.is_folder(os.path.join(folder, name)) for folder, name, _ in entries]
        return sha256(ascii((entries, leads_to_folder)).encode()).hexdigest()
