"""A view of the disk with some files replaced, such as those that differ from a commit."""

from __future__ import annotations

import errno
import os
import unicodedata
from collections.abc import Callable, Mapping
from pathlib import PurePath

from msgspec import Struct

from archlint.files.tree import DISK, Kind, Tree

_MAX_LINKS = 40


class Link(Struct, frozen=True):
    target: str


class File(Struct, frozen=True):
    read: Callable[[int], bytes]
    """Takes the maximum number of bytes to return, or -1 for all."""

    @classmethod
    def with_content(cls, content: bytes) -> File:
        return cls(lambda at_most: content[: None if at_most < 0 else at_most])


class Folder(Struct, frozen=True):
    """A folder with the entries that the disk has there, and the replaced nodes below it."""


Node = Link | File | Folder | None
"""None means that nothing is there, whatever the disk has."""


class Overlay(Tree):
    """The disk with `nodes` laid over it. Their keys are absolute paths whose folders are not links."""

    def __init__(self, nodes: Mapping[str, Node], label: str = "") -> None:
        self.nodes = nodes
        self.label = label
        self._nodes_by_folder: dict[str, dict[str, Node]] = {}
        for path, node in nodes.items():
            folder, name = os.path.split(path)
            self._nodes_by_folder.setdefault(folder, {})[name] = node
        self._spellings: dict[str, list[str]] = {}
        folders = (str(above) for folder in self._nodes_by_folder for above in (folder, *PurePath(folder).parents))
        for known_path in dict.fromkeys((*nodes, *folders)):
            self._spellings.setdefault(_fold_case_and_unicode(known_path), []).append(known_path)
        self._real: dict[str, str] = {}
        self._shows_disk_cache: dict[str, bool] = {}

    def real(self, path: str) -> str:
        """Return the absolute path with links resolved, those of the overlay too. Raises ValueError for a NUL."""
        if "\0" in path:
            raise ValueError("embedded null byte")
        return self._real.get(path) or self._resolve_links(os.path.join(os.getcwd(), path), _MAX_LINKS)

    def kind(self, path: str) -> Kind | None:
        """Return whether the path leads to a file, a folder or something else, or None if nothing is there."""
        if "\0" in path:
            return None
        real = self.real(path)
        if self._comes_from_disk(real):
            return DISK.kind(real)
        node = self.nodes.get(real)
        if isinstance(node, File):
            return "file"
        return "folder" if isinstance(node, Folder) else None

    def is_link(self, path: str) -> bool:
        folder, name = os.path.split(path)
        return self._link_target(self._spelling_in_nodes(os.path.join(self.real(folder), name))) is not None

    def entries(self, folder: str) -> dict[str, bool]:
        """Return the sorted names in a folder, each with whether it is a folder and not a link. Raises OSError."""
        real = self.real(folder)
        if not self.is_folder(real):
            raise _not_found_error(folder)
        replaced = self._nodes_by_folder.get(real, {})
        listing = DISK.entries(real) if DISK.is_folder(real) and DISK.real(real) == real else {}
        if replaced:
            listing = {
                os.path.basename(self._spelling_in_nodes(os.path.join(real, name))): listing[name] for name in listing
            }
        listing |= {name: isinstance(node, Folder) for name, node in replaced.items()}
        # A node of None hides the entry on the disk.
        return {name: listing[name] for name in sorted(listing) if replaced.get(name, True) is not None}

    def content(self, path: str, at_most: int = -1) -> bytes:
        """Return the first `at_most` bytes of a file, or all for -1. Raises OSError."""
        real = self.real(path)
        if self._comes_from_disk(real):
            return DISK.content(real, at_most)
        node = self.nodes.get(real)
        if not isinstance(node, File):
            raise _not_found_error(path)
        return node.read(at_most)

    def _spelling_in_nodes(self, location: str) -> str:
        """Return the path as `nodes` spells it, or unchanged if no node has that name on this file system."""
        # macOS and Windows treat another letter case or Unicode form as the same name.
        spellings = self._spellings.get(_fold_case_and_unicode(location), ())
        if location in spellings:
            return location
        return next((other for other in spellings if _is_same_name_on_disk(location, other)), location)

    def _comes_from_disk(self, location: str) -> bool:
        """Return whether the overlay leaves this path as it is on the disk."""
        return location not in self.nodes and self._shows_disk(os.path.dirname(location))

    def _shows_disk(self, folder: str) -> bool:
        """Return whether the disk's entries in this folder are visible through the overlay."""
        if folder not in self._shows_disk_cache:
            if folder in self.nodes:
                self._shows_disk_cache[folder] = isinstance(self.nodes[folder], Folder) and not DISK.is_link(folder)
            else:
                parent = os.path.dirname(folder)
                self._shows_disk_cache[folder] = parent == folder or self._shows_disk(parent)
        return self._shows_disk_cache[folder]

    def _link_target(self, location: str) -> str | None:
        """Return the target of a link, or None if the path is not a link."""
        if self._comes_from_disk(location):
            return os.readlink(location) if DISK.is_link(location) else None
        node = self.nodes.get(location)
        return node.target if isinstance(node, Link) else None

    def _resolve_links(self, path: str, links_left: int) -> str:
        """Return the absolute path with its links resolved, following at most `links_left` in a chain."""
        folder, name = os.path.split(path)
        if folder == path:
            return path
        if path not in self._real:
            folder = self._resolve_links(folder, links_left)
            location = self._spelling_in_nodes(os.path.normpath(os.path.join(folder, name)))
            self._real[path] = location  # ends the recursion if links form a cycle
            if links_left and (target := self._link_target(location)) is not None:
                self._real[path] = self._resolve_links(os.path.join(folder, target), links_left - 1)
        return self._real[path]


def differing_paths(first: Mapping[str, Node], second: Mapping[str, Node]) -> list[str]:
    """Return the paths where two overlays have other nodes, or where only one has a node."""
    paths = dict.fromkeys((*first, *second))
    return [path for path in paths if path not in first or path not in second or first[path] != second[path]]


def _fold_case_and_unicode(path: str) -> str:
    return unicodedata.normalize("NFC", path).casefold()


def _is_same_name_on_disk(path: str, other: str) -> bool:
    """Return whether the file system treats two different spellings as the same name."""
    # For a deleted file, the nearest existing folder shows how the file system behaves.
    if not os.path.lexists(path) and not os.path.lexists(other):
        path = next((str(folder) for folder in PurePath(other).parents if os.path.isdir(folder)), "")
        other = path.swapcase()
    try:
        return path != other and os.path.samestat(os.lstat(path), os.lstat(other))
    except OSError:
        return False


def _not_found_error(path: str) -> OSError:
    return FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), path)
