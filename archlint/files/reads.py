"""Records what a reader asks of a tree. Another tree that gives the same answers gives the same result."""

from __future__ import annotations

import os
from collections.abc import Callable
from functools import cache
from hashlib import sha256
from typing import Any, TypeVar

from archlint.files.listings import Listings, name_bucket
from archlint.files.overlay import Overlay, differing_paths
from archlint.files.tree import DISK, Kind, Tree

T = TypeVar("T")
_NO_ARGUMENT = 0
"""The last item of a `Read` whose method only takes a path."""
Read = tuple[str, str, int | str]
"""A method of `Tree`, a path, and for `content` how many bytes at most; or a method of `Listings` and its arguments.

The path of `content` has no links.
"""


class Recording(Tree):
    """A tree that records each read and its answer.

    `answers` are in the order in which they were given. They hold digests of files, not their contents.
    """

    def __init__(self, tree: Tree) -> None:
        self.tree = tree
        self.label = tree.label
        self.answers: dict[Read, Any] = {}
        self.listings: Listings = tree.listings if isinstance(tree, Recording) else Listings(tree)
        """Reads through this are not recorded, so callers must record the names that they use with `answer`."""
        self._real: dict[str, str] = {}
        self.is_repeatable = True
        """False once it has read a pipe or a device, or something that changed meanwhile."""

    def holds_for(self, tree: Tree) -> bool:
        """Return whether `tree` gives the same answer to every recorded read."""
        other = Recording(tree)
        reads = filter(_may_differ((tree, self.tree)), self.answers)
        return self.is_repeatable and all(other.answer(read) == self.answers[read] for read in reads)

    def real(self, path: str) -> str:
        """Return the absolute path with links resolved, and record the reads that this needs."""
        if path not in self._real:
            location = self._with_real_folder(path)
            is_resolved = location is not None and not self.answer(("is_link", location, _NO_ARGUMENT))
            self._real[path] = (
                location if location and is_resolved else self.answer(("real", location or path, _NO_ARGUMENT))
            )
        return self._real[path]

    def kind(self, path: str) -> Kind | None:
        """Return and record whether the path leads to a file, a folder or something else; None if nothing is there."""
        return self.answer(("kind", self._with_real_folder(path) or path, _NO_ARGUMENT))  # type: ignore[no-any-return]

    def is_link(self, path: str) -> bool:
        return self.answer(("is_link", self._with_real_folder(path) or path, _NO_ARGUMENT))  # type: ignore[no-any-return]

    def _with_real_folder(self, path: str) -> str | None:
        """Return the path with the links in its folders resolved, or None if only the tree can resolve it."""
        folder, _, name = path.rpartition("/")
        if os.name != "posix" or name in ("", ".", "..") or "\0" in path or ".." in folder or not folder.strip("/"):
            return None
        # The folder is resolved once for all files in it.
        return f"{self.real(folder).rstrip('/')}/{name}"

    def entries(self, folder: str) -> dict[str, bool]:
        """Return and record the names in a folder, each with whether it is a folder and not a link."""
        if isinstance(recorded := self.answers.get(("entries", folder, _NO_ARGUMENT)), dict):
            return recorded
        return self._call_and_record(("entries", folder, _NO_ARGUMENT), lambda: self.tree.entries(folder))

    def content(self, path: str, at_most: int = -1) -> bytes:
        """Return the first `at_most` bytes of a file, or all for -1, and record their digest."""
        self.is_repeatable &= self.kind(path) != "other"
        return self._call_and_record(("content", self.real(path), at_most), lambda: self.tree.content(path, at_most))

    def answer(self, read: Read) -> Any:
        """Return the recorded answer to a read, after asking the tree if the read is new.

        The answer is a digest for a file's content and an errno for an error. A pipe or a device is not read.
        """
        if read not in self.answers:
            self.answers[read] = self.tree.answer(read) if isinstance(self.tree, Recording) else self._ask_tree(*read)
        return self.answers[read]

    def _ask_tree(self, method: str, path: str, detail: int | str) -> object:
        """Perform a read and return the answer to record: a digest for a file's content, an errno for an error."""
        try:
            # A string is the argument of a `Listings` query. `Tree` reads have a byte limit, or 0.
            if isinstance(detail, str):
                return getattr(self.listings, method)(path, detail)
            if method != "content":
                return getattr(self.tree, method)(path)
            return "other" if self.tree.kind(path) == "other" else _digest_if_bytes(self.tree.content(path, detail))
        except OSError as error:
            return error.errno

    def _call_and_record(self, read: Read, ask: Callable[[], T]) -> T:
        """Return the result of `ask`, and record it as the answer to `read`. An OSError is recorded and raised."""
        try:
            result = ask()
        except OSError as error:
            self._record(read, error.errno)
            raise
        self._record(read, _digest_if_bytes(result))
        return result

    def _record(self, read: Read, answer: object) -> None:
        """Record an answer. If the same read had another answer before, the recording is no longer repeatable."""
        self.is_repeatable &= self.answers.setdefault(read, answer) == answer


def without_absent_names(recording: Recording) -> dict[Read, object]:
    """Return the recorded answers, rewritten so that they name only paths that exist."""
    # A reader tries many texts as paths, and one of them may be a password.
    probe = Recording(recording.tree)
    probe.answers = dict(recording.answers)

    exists = cache(probe.has)
    cwd = os.getcwd()
    answers: dict[Read, object] = {}
    for read, answer in recording.answers.items():
        folder = os.path.join(cwd, read[1])
        name = None
        while not exists(folder) and folder != os.path.dirname(folder):
            folder, name = os.path.split(folder)
        if name is None:
            answers[read] = answer
        else:
            # A missing path stays missing while no similar name appears in the nearest existing folder.
            similar = "names_like", folder, name_bucket(name)
            answers[similar] = probe.answer(similar)
    return answers


def _may_differ(trees: tuple[Tree, Tree]) -> Callable[[Read], bool]:
    """Return a predicate that says whether the two trees may answer a read differently.

    If they differ only in file contents, just the reads of those files need to be repeated.
    """
    if not all(tree is DISK or isinstance(tree, Overlay) for tree in trees):
        return lambda _: True
    first, second = trees
    first_nodes = first.nodes if isinstance(first, Overlay) else {}
    second_nodes = second.nodes if isinstance(second, Overlay) else {}
    changed = tuple(differing_paths(first_nodes, second_nodes))
    has_other_names = any(
        first.kind(path) != second.kind(path) or first.is_link(path) or second.is_link(path) for path in changed
    )

    def may_differ(read: Read) -> bool:
        method, path, _ = read
        return path.startswith(changed) if method == "content" else has_other_names

    return may_differ


def _digest_if_bytes(answer: object) -> object:
    return sha256(answer).digest() if isinstance(answer, bytes) else answer
