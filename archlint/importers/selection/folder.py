"""Walks a searched folder once, and gives access to its files.

This is the only way for expanders and importers to reach the tree of files, and it never leaves the repository. Paths
are relative to the root of the repository, with forward slashes; the root itself is "".

A link to a folder acts like that folder. But a search finds each folder under one name: it enters a link only if it
would else miss the folder, or take it for another environment. A file always has the name of its real folder.
"""

from __future__ import annotations

import os
import posixpath
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from fnmatch import translate
from functools import cache, cached_property
from itertools import compress
from pathlib import Path

from msgspec import Struct, field

from archlint.files.boundary import GIT, is_second_worktree, root_of, why_outside
from archlint.files.discovery import display_name, is_lock_or_metadata_file
from archlint.files.gitignore import Rules
from archlint.files.paths import is_absolute, relative_path, with_slashes
from archlint.importers.reading.files import MAX_BYTES
from archlint.importers.selection.files import Files, NoTextError
from archlint.importers.selection.links import LOOPS, TOO_MANY, FolderLinks
from archlint.knowledge.words import word_set
from archlint.production.parts import Part, SourceError, SourceFile

_NEVER_ENTERED = word_set("folder of programs")
_EXTENSION_GLOB = re.compile(r"\*\.[\w.]+")
_PATH = re.compile(r"[\w.@/-]{1,300}")
_MAX_LINKED_FOLDERS = 10_000
"""Links can double the number of folders at each level."""


class _Listing(Struct, frozen=True):
    """The paths in a folder. `links` lead to folders. A link that is not followed is among the `files`."""

    files: list[str] = field(default_factory=list)
    folders: list[str] = field(default_factory=list)
    links: list[str] = field(default_factory=list)


def _is_link_as_text(path: str, text: str) -> bool:
    """Return whether a file's whole text is a path that looks like the target of a symbolic link.

    Such a path leads upwards, or to a file of the same kind.
    """
    name = posixpath.basename(path)
    if len(text) > 300 or not _PATH.fullmatch(text):
        return False
    if text.startswith("../"):
        return True
    _, extension = posixpath.splitext(name)
    if extension:
        return text.endswith(extension)
    return text.startswith(f"{name}.")  # as in `Dockerfile` -> `Dockerfile.prod`


@cache
def shell_globs_to_regex(patterns: tuple[str, ...]) -> str:
    """Combine shell patterns into one regular expression."""
    endings = [re.escape(pattern[2:]) for pattern in patterns if _EXTENSION_GLOB.fullmatch(pattern)]
    expressions = [translate(pattern) for pattern in patterns if not _EXTENSION_GLOB.fullmatch(pattern)]
    if endings:  # together, so that a name is scanned once
        expressions.append(rf"(?s:.*\.(?:{'|'.join(endings)}))\Z")
    return "|".join(expressions)


def with_name(paths: Iterable[str], expression: str) -> list[str]:
    """Return the paths whose file names match a regular expression."""
    fits = re.compile(expression).match
    return [path for path in paths if fits(path.rpartition("/")[2])]


class Folder:
    """A searched folder. `named_as` is its path as the user gave it. Hidden folders count only `with_hidden`."""

    def __init__(self, folder: str, opened: Files, exclude: Sequence[Rules], *, with_hidden: bool) -> None:
        self.tree = opened.tree
        self.memory = opened.memory
        self.root = root_of(folder, tree=self.tree)
        self.left_out: dict[str, None] = {}
        """A line for each link that leads out of the repository."""
        self.closed: list[SourceError] = []
        """Folders that cannot be read."""
        self.named_as = folder
        self.opened = opened
        self.exclude = exclude
        self._with_hidden = with_hidden
        self.links = FolderLinks(self.root, self.tree)
        self.unfollowed: dict[str, str] = {}
        """The links in the listed folders that are not followed, each with the reason."""
        self._listings: dict[str, _Listing] = {}
        self._linked_folder_count = 0
        self._search_tops: dict[str, None] = {}
        """The real folders in which the search begins: the searched one, and those behind the links that it enters."""
        self._skipped: set[str] = set()
        self._outside: dict[str, str | None] = {}
        self._read: dict[str, SourceFile] = {}
        self.folder = self._relative(self.tree.real(folder))

    @cached_property
    def _walked(self) -> tuple[str, ...]:
        """Return all files below the folder, sorted.

        Only the symlinks become a dependency of the cached result here. Each search records the files that it matches.
        """
        self._search_tops[self.folder] = None
        paths = tuple(self._walk(self.folder, self._searched_in))
        self._record_below("links_below", "")
        return paths

    def _searched_in(self, folder: str) -> tuple[Sequence[str], Sequence[str]]:
        """Return the files of a folder, and the subfolders and links that a search enters."""
        listing = self._listing(folder)
        links = list(filter(self._is_entered, listing.links))
        self._search_tops.update(dict.fromkeys(map(self.links.followed, links)))
        return listing.files, [*listing.folders, *links]

    def _is_entered(self, link: str) -> bool:
        """Return whether a search follows a symlink to a folder, and so finds its files under the link's name.

        It does if it would otherwise miss the target, or if the link gives it another role, as `prod -> staging` does.
        """
        if not self.holds(link) or self.links.loops(link):
            return False
        return not self.holds(self.links.followed(link)) or self.links.gives_other_role(link)

    @cached_property
    def _file_names(self) -> list[str]:
        return [path.rpartition("/")[2] for path in self._walked]

    @cached_property
    def _skipped_folders(self) -> list[str]:
        return sorted(map(self._absolute, self._skipped))

    @property
    def files(self) -> Sequence[str]:
        """Return all files below the folder, sorted.

        Prefer `named`: any new file invalidates a result that used this.
        """
        return self.named("*")

    def named(self, *patterns: str) -> list[str]:
        """Return the files below the folder whose names match one of these shell patterns."""
        expression = shell_globs_to_regex(patterns)
        paths = self._record_search("names_below", expression)
        return list(compress(paths, map(re.compile(expression).match, self._file_names)))

    def matching(self, expression: str) -> list[str]:
        """Return the files whose paths start with a match of this regular expression."""
        root = re.escape(self._absolute("").replace(os.sep, "/"))
        all_paths = self._record_search("paths_below", f"{root}(?:{expression})")
        return list(filter(re.compile(expression).match, all_paths))

    def _record_search(self, question: str, pattern: str) -> Sequence[str]:
        """Record a search as a dependency of the cached result, and return all files for the caller to filter."""
        paths = self._walked
        self._record_below(question, pattern)
        return paths

    def _record_below(self, question: str, pattern: str) -> None:
        """Record a query over all searched files, so that the cached result is dropped if its answer changes.

        `question` names the query, such as `names_below`, and `pattern` is its regular expression.
        """
        for top in self._search_tops:
            # Behind a link, files have other paths than those that the pattern is for.
            asked = "" if question == "paths_below" and top != self.folder else pattern
            # A query has one text argument, so the folders to skip follow the pattern, separated by NUL.
            argument = "\0".join((asked, *self._skipped_folders))
            self.tree.answer((question, self._absolute(top), argument))

    def has_file(self, fits: Callable[[str], bool]) -> bool:
        """Return whether the path of some file below the folder passes the test `fits`."""
        first_match = next(filter(fits, self._walked), None)
        # With a match, the cached result depends on that file alone. Without one, it depends on all files.
        return any(map(fits, self.files)) if first_match is None else self.is_file(first_match)

    def files_in(self, folder: str, *patterns: str) -> list[str]:
        """Return the paths of the files directly in a folder: all, or those whose names match a shell pattern."""
        expression = shell_globs_to_regex(patterns)
        self._record_read("names_in", folder, folder, expression)
        return with_name(self._listing(folder).files, expression)

    def folders_in(self, folder: str) -> tuple[str, ...]:
        """Return the paths of the direct subfolders of a folder, with the links that a search enters."""
        self._record_read("names_in", folder, path=folder, pattern="(?s).*/")  # only the names of folders end in `/`
        self._record_read("links_in", folder, folder, "")
        listing = self._listing(folder)
        return *listing.folders, *filter(self._is_entered, listing.links)

    def below(self, folder: str) -> Iterator[str]:
        """Yield the paths of all files in a folder, at any depth, also behind links."""
        return self._walk(folder, self._all_in)

    def _all_in(self, folder: str) -> tuple[Sequence[str], Sequence[str]]:
        """Return the files of a folder, and its subfolders with all links to folders."""
        self._record_read("links_in", folder, folder, "")
        listing = self._listing(folder)
        return self.files_in(folder), [*listing.folders, *listing.links]

    @staticmethod
    def _walk(folder: str, listing: Callable[[str], tuple[Sequence[str], Sequence[str]]]) -> Iterator[str]:
        """Yield all files in a folder depth first, with `listing` to get each folder's files and subfolders."""
        waiting = [folder]
        while waiting:
            files, folders = listing(waiting.pop())
            yield from files
            waiting += reversed(folders)

    def _record_read(self, question: str, folder: str, path: str, pattern: str) -> None:
        """Record a file system query about a path, so that the cached result is dropped if its answer changes.

        `question` names the query, such as `names_in`. Nothing is recorded unless `folder` exists.
        """
        if self.is_folder(folder):
            # A query about the folder itself is about its contents, so a symlink to it is followed.
            place = self.links.followed(path) if path == folder else path
            self.tree.answer((question, self._absolute(place), pattern))

    def resolve(self, folder: str, path: str) -> str | None:
        """Return the path that a relative path leads to from a folder, or None if it leaves the repository.

        The path does not have to exist. A backslash in it separates folders. Its folders have the names under which a
        search finds them.
        """
        relative = posixpath.normpath(with_slashes(path))
        joined = posixpath.normpath(posixpath.join(self._start_of(folder, relative), relative))
        if is_absolute(path) or is_absolute(joined) or joined.partition("/")[0] == ".." or self._why_outside(joined):
            return None
        return "" if joined == "." else self._as_searched(joined)

    def _start_of(self, folder: str, path: str) -> str:
        """Return the folder from which to resolve a relative path.

        If the path's `..` steps climb out of a symlink, that is the real folder, because they lead to its parents.
        """
        above = folder
        for _ in range(path.split("/").count("..")):
            if self.links.is_link(above):
                return self.links.followed(folder)
            above = posixpath.dirname(above)
        return folder

    def _as_searched(self, path: str) -> str:
        """Return the path under which a search finds a file: symlinks that searches skip are resolved."""
        if self.links.followed(path) == path:
            return path
        searched = ""
        for name in path.split("/"):
            searched = posixpath.join(searched, name)
            if self.links.is_link(searched) and not self._is_entered(searched):
                searched = self.links.followed(searched)
        return searched

    def real(self, path: str) -> str:
        """Return a repository path with its links resolved."""
        return self._relative(self.location(path))

    def location(self, path: str) -> str:
        """Return the absolute path with links resolved, which is how a revision identifies changed files."""
        return self.tree.real(self._absolute(self.links.followed(path)))

    def holds(self, path: str) -> bool:
        """Return whether a path is below the searched folder."""
        if self.folder:
            return path.startswith(f"{self.folder}/")
        return not path.startswith("../") and not os.path.splitdrive(path)[0]

    def is_file(self, path: str) -> bool:
        folder = posixpath.dirname(path)
        self._record_read("entry", folder, path, "")
        return path in self._listing(folder).files and path not in self.unfollowed

    def is_folder(self, path: str) -> bool:
        return not self._why_outside(path) and self.tree.is_folder(self._absolute(self.links.followed(path)))

    def is_absent(self, path: str, names: Sequence[str] = ()) -> bool:
        """Return whether a path certainly does not exist, or is a folder with none of the `names`.

        An excluded path is not absent. Neither is one in an empty folder, which is a submodule that is not checked out.
        """
        nearest_existing = path
        while nearest_existing and not self.tree.has(self._absolute(nearest_existing)):
            nearest_existing = posixpath.dirname(nearest_existing)
        self._record_read("names_in", nearest_existing, nearest_existing, "")
        entries = self._entries(nearest_existing)
        if not entries:
            return False
        is_missing = nearest_existing != path
        return is_missing or entries.keys().isdisjoint(names)

    def file(self, path: str) -> SourceFile | None:
        """Return the file at a path, or None if it is missing, outside the repository, encrypted or no text."""
        try:
            return self.open(path)
        except SourceError:
            return None

    def open(self, path: str) -> SourceFile:
        """Return the file at a path, or raise SourceError with the cause."""
        if reason := self._why_outside(path):
            self.left_out[f"skipped {self.shown(path)} because it {reason}"] = None
            raise SourceError(self.shown(path), reason)
        if path in self.unfollowed:
            raise SourceError(self.shown(path), self.unfollowed[path])
        if path not in self._read:
            file = self.opened.regular(self._path_to_open(path))
            if _is_link_as_text(path, file.text):
                file = self._follow_text_link(path, file.text)
            self._read[path] = file
        return self._read[path]

    def _follow_text_link(self, path: str, link: str) -> SourceFile:
        """Open the target of a link that git checked out as a text file, as it does without `core.symlinks`."""
        target = self.resolve(posixpath.dirname(path), link)
        file = self.opened.regular(self._path_to_open(target)) if target and self.is_file(target) else None
        if target is None or file is None or _is_link_as_text(target, file.text):
            raise NoTextError(
                self.shown(path), "it is a symlink that git checked out as plain text; enable `core.symlinks`"
            )
        return file

    def content(self, path: str, at_most: int = MAX_BYTES) -> bytes:
        """Return the raw bytes of a file, such as an archive, or no bytes if it cannot be read."""
        if self._why_outside(path) or not self.tree.is_file(self._absolute(path)):
            return b""
        try:
            return self.tree.content(self._absolute(path), at_most)
        except OSError:
            return b""

    def documents(self, path: str) -> tuple[Part, ...]:
        """Return the documents of a YAML or JSON file, or none if it cannot be read."""
        try:
            return self.open(path).documents
        except SourceError:
            return ()

    def path_of(self, file: SourceFile) -> str:
        """Return the repository path of a file that `file` or `open` returned."""
        return self._relative(self.tree.real(file.path or self.named_as))

    def given(self, names: Sequence[str]) -> list[SourceFile]:
        """Open the files of `--values` or `--var-file`, which may be anywhere. Raises SourceError."""
        return [self.opened.open(Path(name)) for name in names]

    def shown(self, path: str) -> str:
        """Return a path as reports show it."""
        return display_name(self._spelled(path))

    def searched(self, path: str) -> str:
        """Return a path relative to the searched folder. A user who names `staging/` wants it read."""
        return "" if path == self.folder else path.removeprefix(f"{self.folder}/")

    def _listing(self, folder: str) -> _Listing:
        """Return a folder's cached listing, without hidden folders, excluded entries and tool files."""
        if folder not in self._listings:
            listing = _Listing()
            self._listings[folder] = listing
            real_folder = self.links.followed(folder)
            if real_folder != folder:
                self._linked_folder_count += 1
            absolute = self._absolute(real_folder)
            folder_as_typed = os.path.abspath(self._spelled(folder))
            entries = self._entries(folder)
            # Another git worktree inside the repository would repeat all its files.
            if GIT in entries and folder not in ("", self.folder) and is_second_worktree(self._absolute(folder)):
                self._skipped.add(folder)
                entries = {}
            for name, is_folder in entries.items():
                path = posixpath.join(folder, name)
                is_hidden = is_folder and name.startswith(".") and not self._with_hidden
                is_tool_file = is_lock_or_metadata_file(name) or name in _NEVER_ENTERED
                if is_hidden or is_tool_file or self._excludes(folder_as_typed, name, is_folder):
                    if is_folder:
                        self._skipped.add(path)
                elif is_folder:
                    listing.folders.append(path)
                elif self._may_link_to_folder(absolute, name):
                    self._add_link(listing, path, folder_as_typed)
                else:
                    listing.files.append(path)
        return self._listings[folder]

    def _may_link_to_folder(self, folder: str, name: str) -> bool:
        listings = self.tree.listings
        return listings.may_link_to_folder(folder, name) or listings.is_folder(os.path.join(folder, name))

    def _add_link(self, listing: _Listing, path: str, spelled_folder: str) -> None:
        """Add a symlink to a listing. A usable link to a folder goes into `links`, and one to a file into `files`.

        A link with a fault, such as a broken one, is listed as a file and recorded as not followed. Hidden and excluded
        links are left out, unless they lead to a file.
        """
        name = posixpath.basename(path)
        is_to_folder = self.links.is_link(path)
        fault = self._fault_of_link_to_folder(path) if is_to_folder else self.links.fault_of(path)
        is_hidden = name.startswith(".") and not self._with_hidden
        if not is_to_folder and not fault:
            listing.files.append(path)
        elif is_hidden or self._excludes(spelled_folder, name, is_folder=True):
            return
        elif fault:
            self.unfollowed[path] = fault
            listing.files.append(path)
        else:
            listing.links.append(path)

    def _fault_of_link_to_folder(self, path: str) -> str | None:
        if self.links.loops(path):
            return LOOPS
        return TOO_MANY if self._linked_folder_count > _MAX_LINKED_FOLDERS else None

    def _entries(self, folder: str) -> dict[str, bool]:
        """Return the names in a folder, each with whether it is a folder. Record a folder that cannot be read."""
        if not self.is_folder(folder):
            return {}
        try:
            return self.tree.listings.entries(self._absolute(self.links.followed(folder)))
        except OSError as error:
            self.closed.append(SourceError(self.shown(folder), f"can't read the folder: {error.strerror}"))
            return {}

    def _excludes(self, folder: str, name: str, is_folder: bool) -> bool:
        """Return whether the configuration or `--exclude` excludes an entry.

        `.gitignore` does not count, because it often lists files that are generated for deployment.
        """
        return any(rules.verdict(os.path.join(folder, name), is_folder) for rules in self.exclude)

    def _why_outside(self, path: str) -> str | None:
        """Return why a path leads outside the repository, or None if it does not."""
        if path not in self._outside:
            self._outside[path] = why_outside(self._absolute(path), self.root, self.tree)
        return self._outside[path]

    def _absolute(self, path: str) -> str:
        """Return the absolute native path, following the links in its parent folders."""
        return os.path.join(self.root, self.links.place_of(path).replace("/", os.sep))

    def _path_to_open(self, path: str) -> Path:
        return self._spelled(self.links.place_of(path))

    def _spelled(self, path: str) -> Path:
        """Return a repository path with the searched folder written as the user typed it."""
        if path == self.folder or not self.folder or path.startswith(f"{self.folder}/"):
            return Path(self.named_as, self.searched(path))
        return Path(self._absolute(path))

    def _relative(self, real: str) -> str:
        """Return an absolute path relative to the root of the repository, with forward slashes."""
        root = self._absolute("")
        path = real[len(root) :].replace(os.sep, "/") if real.startswith(root) else relative_path(real, self.root)
        return "" if path == "." else path
