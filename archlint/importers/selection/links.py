"""Follows the links to folders that stay inside a repository. Paths are from its root, with forward slashes."""

from __future__ import annotations

import os
import posixpath
from itertools import accumulate

from archlint.files.boundary import root_of, why_outside
from archlint.files.links import target_in_text
from archlint.files.paths import relative_path
from archlint.files.reads import Recording
from archlint.importers.selection.environments import read_path
from archlint.importers.selection.purposes import purpose_of
from archlint.knowledge.words import word_list

LEAVES = "it is a symlink that points outside the repository"
BROKEN = "it is a broken symlink"
LOOPS = "it is a symlink to one of its parent folders"
TOO_MANY = "the repository has too many symlinked folders"
LINK_ADVICE = "point the symlink to a folder in this repository"
_MAX_CHAIN = 40


def folder_behind_text_link(path: str, tree: Recording) -> str | None:
    """Return the folder that a path of the user leads to, if it is a link that git checked out as text; else None."""
    if tree.is_link(path) or not tree.is_file(path):
        return None
    root = root_of(os.path.dirname(path) or os.curdir, tree=tree)
    links = FolderLinks(root, tree)
    link = relative_path(tree.real(path), root)
    return relative_path(os.path.join(root, links.followed(link))) if links.is_link(link) else None


class FolderLinks:
    """The links to folders below `root`, whether they are real links or text files."""

    def __init__(self, root: str, tree: Recording) -> None:
        self._root = root
        self._tree = tree
        self._followed: dict[str, str] = {"": ""}
        self._faults: dict[str, str] = {}
        self._chain_length = 0

    def followed(self, path: str) -> str:
        """Return the path with each link to a folder replaced by that folder. Other links stay."""
        if path not in self._followed:
            if posixpath.isabs(path):
                return path
            folder, _, last_name = path.rpartition("/")
            # If the parent is known to pass through no link, only the last step needs resolving.
            is_in_real_folder = self._followed.get(folder) == folder
            place = folder if is_in_real_folder else ""
            for name in [last_name] if is_in_real_folder else path.split("/"):
                place = self._follow(posixpath.join(place, name))
            self._followed[path] = place
        return self._followed[path]

    def place_of(self, path: str) -> str:
        """Return where a file or link itself lies: the path with the links above it followed."""
        folder, _, name = path.rpartition("/")
        real_folder = self.followed(folder)
        return path if real_folder == folder else posixpath.join(real_folder, name)

    def is_link(self, path: str) -> bool:
        """Return whether the path is a link to a folder of the repository."""
        fully_resolved = self.followed(path)
        only_parents_resolved = self.place_of(path)
        return fully_resolved != only_parents_resolved

    def on_the_way(self, path: str) -> list[str]:
        """Return the links to folders that lead to a file."""
        if self.place_of(path) == path:
            return []
        *folder_names, _ = path.split("/")
        parents = accumulate(folder_names, posixpath.join)  # `a`, `a/b`, ...
        return list(filter(self.is_link, parents))

    def fault_of(self, path: str) -> str | None:
        """Return why a link leads to nothing in the repository. Return None if it does, or if the path is no link."""
        return self._faults.get(self.followed(path))

    def loops(self, link: str) -> bool:
        """Return whether a walk that enters this link would come to it again."""
        target = self.followed(link)
        steps = link.split("/")
        real_parents = (self.followed("/".join(steps[:length])) for length in range(len(steps)))
        points_at_root = not target
        return points_at_root or any(f"{folder}/".startswith(f"{target}/") for folder in real_parents)

    def gives_other_role(self, link: str) -> bool:
        """Return whether a symlink named for one environment points at another, or at an example or test folder.

        For example, `prod -> staging` makes the staging files part of production.
        """
        label = read_path(link).label
        if label is None:
            return False
        target = self.followed(link)
        target_label = read_path(target).label
        return purpose_of(target) is not None or (target_label is not None and target_label.kind != label.kind)

    def _follow(self, place: str) -> str:
        """Return the folder that a link leads to, or else `place` itself. Its parent folders must be resolved."""
        if place not in self._followed:
            self._followed[place] = place  # ends the recursion if links form a cycle
            target = self._target_of(place)
            if target is not None:
                self._followed[place] = self._folder_or_link(place, target)
        return self._followed[place]

    def _target_of(self, place: str) -> str | None:
        """Return the path that a link names, which may begin with `..`. Return None if the place is no link."""
        folder, name = posixpath.split(place)
        if name in ("", ".", "..") or "\0" in name or self._is_outside(folder):
            return None
        path = self._absolute(place)
        if self._tree.is_link(path):
            return relative_path(self._tree.real(path), self._root)
        # Without `core.symlinks`, git checks out a link as a text file that contains its target.
        if name.endswith(word_list("ending of a deployment file")) or not self._tree.is_file(path):
            return None
        # Asked first, so that a cached result does not depend on the content of a file that is no link.
        if not self._tree.answer(("is_link_as_text", path, "")):
            return None
        text = target_in_text(path, self._tree)
        return None if text is None else posixpath.normpath(posixpath.join(folder, text))

    def _folder_or_link(self, link: str, target: str) -> str:
        """Return the folder that a link resolves to, or else the link's own path.

        Record a fault if the link is broken or leaves the repository.
        """
        if self._is_outside(target):
            self._faults[link] = LEAVES
            return link
        if self._chain_length < _MAX_CHAIN:
            self._chain_length += 1
            target = self.followed("" if target == "." else target)
            self._chain_length -= 1
        if self._tree.is_folder(self._absolute(target)):
            return target
        if target == link or target in self._faults or not self._tree.is_file(self._absolute(target)):
            self._faults[link] = self._faults.get(target, BROKEN)
        return link

    def _is_outside(self, path: str) -> bool:
        if posixpath.isabs(path) or path.partition("/")[0] == "..":
            return True
        return why_outside(self._absolute(path), self._root, self._tree) is not None

    def _absolute(self, path: str) -> str:
        return os.path.join(self._root, path.replace("/", os.sep)) if path else self._root
