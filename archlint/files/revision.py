"""A repository at the commit that a change is compared with.

`--new-since` reads from it the things that a change must not decide itself.
"""

from __future__ import annotations

import copy
import errno
import os
import posixpath
from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import cached_property
from itertools import accumulate
from pathlib import Path
from typing import Protocol

from archlint.files.checkout import Checkout
from archlint.files.discovery import is_discovered
from archlint.files.errors import UsageError
from archlint.files.git import HEAD, LINK, SUBMODULE, Blob, Repository, reject_invalid_revision, repository_around
from archlint.files.hook import base_of_hook, base_of_push, commit_of_hook, is_hook, is_push
from archlint.files.newer import HeadRevision
from archlint.files.overlay import File, Node, Overlay, differing_paths
from archlint.files.tree import Tree

_MAX_LINKS = 8
_ATTRIBUTES = ".gitattributes"
_SHORT_COMMIT_LENGTH = 10
_MAX_COMPARED_BYTES = 64 * 1024 * 1024
"""No reader takes a larger file."""


class Difference(Protocol):
    """The base `tree` and the head, `now`. `changed` are the absolute paths of the files that differ."""

    @property
    def revision(self) -> str: ...
    @property
    def commit(self) -> str: ...
    @property
    def name(self) -> str: ...
    @property
    def tree(self) -> Tree: ...
    @property
    def now(self) -> Tree: ...
    @property
    def changed(self) -> Sequence[str]: ...
    def __hash__(self) -> int: ...


class Revision:
    """The files of a commit, by their paths in the working tree. Files outside the repository are read from disk.

    `revision` is its name for people, and `head` is what it is compared with. Where there is no older state, as before
    the first commit, `commit` is empty and the files are those of `head`. `merged` are the commits whose findings the
    change takes over; None means those that are being merged into HEAD.
    """

    def __init__(self, revision: str, commit: str, head: HeadRevision, merged: Sequence[str] | None = ()) -> None:
        self.revision = revision
        self.commit = commit
        self.head = head
        self.label = f"{revision}:"
        self._merged = merged
        self._checkout = head.checkout
        self.repository = head.checkout.repository
        blobs = self._checkout.blobs(commit).values() if commit else ()
        self._blobs = {blob.path: blob for blob in blobs if blob.mode != SUBMODULE}
        self._submodules = {blob.path: blob.id for blob in blobs if blob.mode == SUBMODULE}
        links = [blob for blob in self._blobs.values() if blob.mode == LINK]
        targets = map(os.fsdecode, self.repository.contents(links))
        self._link_targets = dict(zip((link.path for link in links), targets, strict=True))
        self._cached_contents: dict[str, bytes] = {}

    @property
    def name(self) -> str:
        """Return the revision and its short commit id, for messages."""
        return f"{self.revision} ({self.commit[:_SHORT_COMMIT_LENGTH] or 'no commit yet'})"

    @property
    def now(self) -> Tree:
        """Return the files of the head."""
        return self.head.tree

    @cached_property
    def tree(self) -> Overlay:
        """Return the commit as a tree, for the readers of other tools' files. It includes files that git ignores."""
        head_nodes = self.now.nodes if isinstance(self.now, Overlay) else {}
        if not self.commit:
            return Overlay(head_nodes, self.label)
        sparse = self.head.sparse
        nodes = {**sparse.nodes, **self._nodes} if sparse else dict(self._nodes)
        # The base text of a filtered file, as under git-crypt, is unreadable. Use the head's instead.
        for path in filter(self.now.is_file, self.filtered):
            nodes.pop(path, None)
            if path in head_nodes:
                nodes[path] = head_nodes[path]
        return Overlay(nodes, self.label)

    @property
    def _nodes(self) -> Mapping[str, Node]:
        """Return what the commit has at each absolute path where the working tree may differ."""
        return self._checkout.nodes_at(self.commit) if self.commit else self.head.nodes

    @cached_property
    def _differing(self) -> list[str]:
        """Return the absolute paths where the two sides may differ."""
        return differing_paths(self._nodes, self.head.nodes)

    @cached_property
    def filtered(self) -> dict[str, str]:
        """Return the changed files whose base text only a git filter could give, each with the filter's name.

        A filter is a program, so archlint runs none, and `tree` has these files as they are now.
        """
        edited = {}  # maps a path from the root to the absolute one
        for path in self._differing:
            node = self._nodes.get(path, self.head.nodes.get(path))
            if isinstance(node, File):
                edited[self._relative_path(path)] = path
        tracked = [relative for relative in edited if relative is not None and relative in self._blobs]
        filters = self.repository.filters(tracked)
        if not filters:
            return {}
        # A change must not hide its edits by adding a filter, so the base's `.gitattributes` must already name it.
        old_attributes = b"\n".join(
            self.contents([path for path in self._blobs if path.endswith(_ATTRIBUTES)]).values()
        )
        has_same_attributes = not any(path.endswith(_ATTRIBUTES) for path in self._differing)
        return {
            edited[path]: name
            for path, name in filters.items()
            if has_same_attributes or os.fsencode(f"={name}") in old_attributes
        }

    @cached_property
    def moved_submodules(self) -> list[str]:
        """Return the absolute paths of the submodules whose commit has changed and that are not checked out."""
        old = self._submodules
        new = self.head.submodules
        moved = (path for path in sorted(old | new) if old.get(path) != new.get(path))
        return [self._checkout.location(path) for path in moved if not self._checkout.is_checked_out(path)]

    @property
    def not_fetched(self) -> Sequence[str]:
        """Return the paths from the root that a sparse, partial clone does not have. Neither side has them."""
        return self.head.sparse.not_fetched if self.head.sparse else ()

    @cached_property
    def changed(self) -> list[str]:
        """Return the absolute paths of the files and links that are added, changed or deleted."""
        return [path for path in self._differing if path in self.filtered or self._differs(path)]

    def _differs(self, path: str) -> bool:
        """Return whether the file or link at this path differs between the two sides."""
        old = self.tree
        new = self.now
        has_link = old.real(path) != new.real(path) or old.is_link(path)  # it may lead out of the repository
        if old.is_file(path) and new.is_file(path) and not has_link:
            try:
                return old.content(path, _MAX_COMPARED_BYTES) != new.content(path, _MAX_COMPARED_BYTES)
            except OSError, UsageError:  # the reader that needs the file reports the error
                return True
        # Only paths that may differ get here, so any other file counts as changed, as does a redirected link.
        return old.is_file(path) or new.is_file(path) or old.real(path) != new.real(path)

    @property
    def may_be_empty(self) -> bool:
        """Return whether finding nothing to check is expected, rather than a usage error.

        A partial clone may not have the files. And a pushed branch that is not checked out may be `gh-pages`.
        """
        if self.not_fetched:
            return True
        commit = self.head.commit
        # It isn't expected for the working tree, or if the base revision had a manifest.
        if not commit or any(map(is_discovered, self.paths)):
            return False
        return commit != self._checkout.resolve(HEAD)

    def with_contents(self, contents: Mapping[str, bytes]) -> Revision:
        """Return this revision with other bytes in some of its files. The same files count as changed."""
        real = {self.tree.real(path): content for path, content in contents.items()}
        other = copy.copy(self)
        # `changed` is cached, so fix it before the contents differ.
        other.changed = self.changed
        other.tree = Overlay({**self.tree.nodes, **{path: File.with_content(real[path]) for path in real}}, self.label)
        other._cached_contents = self._cached_contents | {self.from_root(path): real[path] for path in real}
        return other

    def other_parents(self) -> list[Revision]:
        """Return a revision for each commit that the change merges in. Their findings don't count as new."""
        commits = self._checkout.merge_heads if self._merged is None else self._merged
        return [Revision(commit, commit, self.head) for commit in commits]

    @cached_property
    def paths(self) -> Sequence[str]:
        """Return the paths from the root of all files of the commit, and of its submodules that are checked out."""
        return self._checkout.paths_at(self.commit) if self.commit else ()

    def target(self, path: str) -> str | None:
        """Return the file that a path from the root leads to through the commit's links, or None if there is none."""
        for _ in range(_MAX_LINKS):
            if path not in self._link_targets:
                return path if path in self._blobs or self._is_in_submodule(path) else None
            path = posixpath.normpath(posixpath.join(posixpath.dirname(path), self._link_targets[path]))
        return None

    def _is_in_submodule(self, path: str) -> bool:
        """Return whether a submodule has a file at this path from the root. A link there does not count."""
        if not any(path.startswith(f"{submodule}/") for submodule in self._submodules):
            return False
        location = self._checkout.location(path)
        return self.tree.real(location) == location and self.tree.is_file(location)

    def contents(self, paths: Collection[str]) -> Mapping[str, bytes]:
        """Return the bytes of files by their paths from the root, all read at once."""
        missing = [path for path in paths if path not in self._cached_contents]
        blobs = [self._blobs[path] for path in missing if path in self._blobs]
        self._cached_contents |= _contents_by_path(blobs, self.repository)
        for path in missing:
            if path not in self._blobs:
                self._cached_contents[path] = self.tree.content(self._checkout.location(path))
        return {path: self._cached_contents[path] for path in paths}

    def holds(self, path: str) -> bool:
        """Return whether the commit has this file or folder, or a submodule that contains it.

        A path outside of the repository counts too, because it has not changed.
        """
        relative = self._relative_path_of_real(self.tree.real(path))
        steps = accumulate((relative or "").split("/"), posixpath.join)
        return (
            relative in (None, ".")
            or relative in self._committed_paths
            or any(step in self._submodules for step in steps)
        )

    def from_root(self, path: str) -> str:
        """Return an absolute path without links as a path from the repository's root, with forward slashes."""
        # The names of the folders above the repository must not affect any result.
        return path.removeprefix(str(self.repository.root)).replace(os.sep, "/").lstrip("/")

    def lacks(self, path: str) -> bool:
        """Return whether a file is missing from the commit, and only visible in `tree` because git ignores it.

        A fetched chart archive doesn't count.
        """
        return not self.holds(path) and self.tree.is_file(path) and not path.endswith(".tgz")

    @cached_property
    def _committed_paths(self) -> set[str]:
        """Return the paths of the commit's files and submodules, and of all their parent folders."""
        paths = (*self._blobs, *self._submodules)
        return {step for path in paths for step in accumulate(path.split("/"), posixpath.join)}

    def is_file(self, path: str) -> bool:
        """Return whether the commit has a file at this path. For a path outside of the repository, ask the disk."""
        relative = self._relative_path(path)
        return self.head.with_untracked.is_file(path) if relative is None else self.target(relative) is not None

    def content(self, path: str, at_most: int = -1) -> bytes:
        """Return the first `at_most` bytes of a file in the commit, or all for -1. Raises OSError if it is missing."""
        relative = self._relative_path(path)
        if relative is None:
            return self.head.with_untracked.content(path, at_most)
        file = self.target(relative)
        if file is None:
            raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), path)
        # A repository may have many configuration files with this name, so read them all in one git call.
        name = posixpath.basename(file)
        namesakes = [other for other in self._blobs if posixpath.basename(other) == name]
        return self.contents({file, *namesakes})[file][: None if at_most < 0 else at_most]

    def _relative_path(self, path: str) -> str | None:
        """Return the path from the repository's root, or None if it lies outside or there is no commit yet."""
        folder, name = os.path.split(os.path.abspath(path))
        return self._relative_path_of_real(os.path.join(os.path.realpath(folder), name))

    def _relative_path_of_real(self, real: str) -> str | None:
        """Return a resolved path relative to the root, or None if it lies outside or there is no commit yet."""
        # Not `relpath`: on Windows it raises for a path on another drive.
        root = os.path.join(self.repository.root, "")
        if not self.commit or not os.path.normcase(real + os.sep).startswith(os.path.normcase(root)):
            return None
        return real[len(root) :].replace(os.sep, "/") or "."


def revision_of(name: str, places: Iterable[str]) -> Revision:
    """Return the named revision of the repository that contains all places.

    Raises UsageError if the places are in several repositories, or if git cannot find the revision.
    """
    reject_invalid_revision(name)
    repository = only_repository_around(places)
    checkout = Checkout(repository)
    # Under pre-commit, the environment names the commits to compare. An empty head means the working tree.
    head_commit = commit_of_hook(repository, os.environ)
    in_hook = name == HEAD and is_hook(os.environ)
    if in_hook and is_push(os.environ):
        return _before_push(checkout, head_commit)
    if in_hook:
        name = base_of_hook(repository, os.environ)
    if name != HEAD:
        name = _local_or_remote(checkout, name)
    is_before_first_commit = name == HEAD and not checkout.head
    base = "" if is_before_first_commit else checkout.base(name, head_commit)
    # Only the working tree can be in the middle of a merge. None makes `Revision` ask git for the merge heads.
    may_be_merging = name == HEAD and not head_commit
    return Revision(name, base, HeadRevision(checkout, head_commit, in_hook, base), None if may_be_merging else ())


def only_repository_around(places: Iterable[str]) -> Repository:
    """Return the repository that contains the places. Raises UsageError if they are in several."""
    folders = (_nearest_folder(Path(os.path.realpath(place))) for place in places)
    repository, *others = dict.fromkeys(map(repository_around, folders))
    if others:
        raise UsageError("--new-since requires all paths to be in the same repository")
    return repository


def _local_or_remote(checkout: Checkout, name: str) -> str:
    """Return the name, or `origin/main` for a `main` that only one remote has. A clone in CI has no local one."""
    # A tag with the branch's name doesn't count.
    if checkout.repository.has(f"refs/heads/{name}"):
        return name
    names = checkout.repository.in_remotes(name)
    return names[0] if len(names) == 1 else name


def _before_push(checkout: Checkout, pushed: str) -> Revision:
    """Return what the remote branch has before a push, to be compared with the `pushed` commit."""
    repository = checkout.repository
    # No merge base: a forced push also takes away what only the remote has.
    base = repository.resolve(name) if (name := base_of_push(os.environ)) else ""
    # What a merge or a rebase has brought from any remote is not the work of this push.
    brought = repository.published_ancestors(pushed, base) if base else []
    head = HeadRevision(checkout, pushed, is_hook=True, base=base)
    return Revision(base[:_SHORT_COMMIT_LENGTH] or "the remote", base, head, brought)


def _nearest_folder(path: Path) -> Path:
    """Return the path if it is a folder, else its nearest parent that exists."""
    # The name given to standard input does not have to exist.
    return next(folder for folder in (path, *path.parents) if folder.is_dir())


def _contents_by_path(blobs: list[Blob], repository: Repository) -> dict[str, bytes]:
    return dict(zip((blob.path for blob in blobs), repository.contents(blobs), strict=True))
