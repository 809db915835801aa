"""The files that one importer gets."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import TypeVar

from msgspec import Struct, field

from archlint.files.boundary import repository_of, root_of, why_outside
from archlint.files.paths import relative_path, with_slashes
from archlint.importers.drafting.draft import Draft
from archlint.importers.selection.evidence import Member
from archlint.importers.selection.files import Files
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.record import Inventory
from archlint.importers.selection.repository import Repository
from archlint.production.parts import Origin, SourceError, SourceFile

T = TypeVar("T")


class Sources(Struct):
    """The files of one source, and the only way for an importer to open a further one."""

    files: list[SourceFile]
    folders: tuple[str, ...]
    opened: Files
    inventory: Inventory
    draft: Draft
    named: list[SourceFile] = field(default_factory=list)
    """Those of the files that were given by name, rather than found in a folder."""
    searched: list[Repository] = field(default_factory=list)

    def others_in(self, things: Iterable[tuple[SourceFile, T]], member_of: Callable[[T, str], Member]) -> list[T]:
        """Return the resources or objects that belong to another environment.

        `things` pairs each with its file, and `member_of` describes one for the selection rules. Anything in a file
        that the user named is never excluded.
        """
        excluded: list[T] = []
        things = [(file, thing) for file, thing in things if file.path and file not in self.named]
        for repository in self.searched:
            if not repository.chooses:
                continue
            paths = {file: repository.path_of(file) for file in dict(things)}
            by_member = {
                member_of(thing, paths[file]): thing for file, thing in things if repository.holds(paths[file])
            }
            kept = set(repository.keep(by_member))
            excluded += (thing for member, thing in by_member.items() if member not in kept)
        return excluded

    def skip(self, gap: Gap, note_at: Origin | None = None) -> None:
        """Record a part of production that was not read. The gap's path is the name of a file.

        Only a search that chooses production lists its gaps. Other imports get a note at `note_at` instead.
        """
        tree = self.opened.tree
        self.inventory.add_gap(gap, tree.real(gap.path), tree)
        if note_at and not any(repository.chooses for repository in self.searched):
            message = f"a {gap.form} wasn't fully read because {gap.reason}. To include it, {gap.advice}"
            self.draft.note(message, note_at, kind=f"skipped {gap.form}")

    def allows(self, file: SourceFile) -> bool:
        """Return whether the configuration allows reading a file that another file includes."""
        return not file.path or all(repository.allows(repository.path_of(file)) for repository in self.searched)

    def beside(self, path: str, file: SourceFile) -> SourceFile:
        """Open the file at a path relative to `file`.

        Raises SourceError if it is missing, or is outside the given folders or the repository of `file`.
        """
        folder = os.path.dirname(file.path or "")
        full_path = _joined(folder, path)
        tree = self.opened.tree
        if all(why_outside(full_path, root, tree) for root in self.folders):
            raise SourceError(
                file.name, f"`{path}` is outside the input folder; pass a folder that contains both files"
            )
        repository = repository_of(folder, tree)
        reason = None if repository is None else why_outside(full_path, repository, tree)
        if reason is not None:
            raise SourceError(file.name, f"`{path}` {reason}")
        return self.opened.regular(Path(full_path))

    def path_beside(self, path: str, file: SourceFile) -> str | None:
        """Return the full path of an existing file in the given folders, without opening it; otherwise None."""
        full_path = _joined(os.path.dirname(file.path or ""), path)
        tree = self.opened.tree
        is_inside = not all(why_outside(full_path, root, tree) for root in self.folders)
        return full_path if is_inside and tree.is_file(full_path) else None

    def path_of(self, file: SourceFile) -> str:
        """Return a file's path from the root of its repository, which is the same in each checkout."""
        if file.path is None:
            return ""
        tree = self.opened.tree
        given_folder = next((folder for folder in self.folders if not why_outside(file.path, folder, tree)), None)
        root = root_of(os.path.dirname(file.path), given_folder, tree)
        return relative_path(tree.real(file.path), root)


def _joined(folder: str, path: str) -> str:
    return os.path.normpath(os.path.join(folder, with_slashes(path)))


def report(draft: Draft, error: SourceError) -> None:
    """Add a reading error to the draft, with its place."""
    draft.error(str(error), file=error.file, place=error.place)
