"""Finds the manifests in the given paths and reads them."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterable, Iterator
from functools import lru_cache
from pathlib import Path

from msgspec import Struct

from archlint.files.boundary import GIT, contains, is_second_worktree, reject_link_out, root_of, why_outside
from archlint.files.errors import UsageError
from archlint.files.paths import relative_path
from archlint.files.tree import DISK, Tree
lazy from archlint.files.gitignore import Exclusion

SUFFIXES = ("archlint.yaml", "archlint.yml")
_ENDINGS = tuple(f".{suffix}" for suffix in SUFFIXES)
PROPERTIES_FILE = r"(?:application|bootstrap)(?:-([\w.-]{1,60}))?\.(?:properties|ya?ml)"
"""Its group is the profile."""
READ_AT_MOST = 16 * 1024 * 1024 + 1
"""Bytes: one more than a manifest may have, so that the reader sees that it is too large."""

_NEVER_ENTERED = frozenset({"node_modules", "__pycache__", "venv"})
STANDARD_INPUT = "-"
UNNAMED_INPUT = "<stdin>"


class Source(Struct, frozen=True):
    """One manifest's bytes under the name that reports use (a relative path with forward slashes)."""

    name: str
    content: bytes
    is_other: bool = False
    """Whether it is another team's: it is read, but not checked."""


def may_cite_code(source: Source) -> bool:
    """Return whether the team's own manifest may cite source code in an origin, such as `read pay.py:54`.

    This is a quick text search, so True may be a false positive.
    """
    content = source.content.replace(b"\0", b"")  # UTF-16 has zeros in between
    if source.is_other or (b"origins" not in content and b"# from " not in content):
        return False
    return re.search(rb"(?:read|, by|# from)\b[^#]{0,600}?:\d", content) is not None


def is_manifest(name: str) -> bool:
    """Return whether a file is named `archlint.yaml` or `*.archlint.yaml`, or the same with `.yml`."""
    return f".{name}".endswith(_ENDINGS) and not is_lock_or_metadata_file(name)


def is_properties_file(name: str) -> bool:
    """Return whether a file is named like the settings of Spring Boot or Quarkus, such as `application-prod.yml`."""
    return name.startswith(("application", "bootstrap")) and re.fullmatch(PROPERTIES_FILE, name) is not None


def is_lock_or_metadata_file(name: str) -> bool:
    """Return whether an editor or the operating system created this file next to a user's file.

    `.#a.yaml` is Emacs's lock, a broken link. `._a.yaml` is macOS's metadata of `a.yaml`. `~$a.yaml` is Office's lock.
    Others, such as `a.yaml~`, `#a.yaml#` and `.a.yaml.swp`, have endings that no search matches.
    """
    return name.startswith((".#", "._", "~$"))


NoteCallback = Callable[[str], None]
"""A callback that gets a line about a file that a search skips and that the user may expect to be read."""


def ignore_note(text: str) -> None:
    """Discard the note. This is the default `NoteCallback`."""


def discover(
    paths: Iterable[Path], exclusion: Exclusion | None = None, note: NoteCallback = ignore_note, tree: Tree = DISK
) -> list[Path]:
    """Return the manifests of the paths: each named file, and the manifests below each folder at any depth.

    The list is sorted and has each file once, however many links lead to it. `exclusion` applies only below folders. A
    manifest in a folder that links out of the repository is skipped, and `note` gets a line about it. Raises UsageError
    for a path that does not exist or that itself leads out of the repository.
    """
    by_real_path: dict[str, Path] = {}
    for path in paths:
        require_existing(path, tree)
        reject_link_out(path, tree)
        for manifest in _manifests_below(path, exclusion, note, tree) if tree.is_folder(str(path)) else (path,):
            by_real_path.setdefault(tree.real(str(manifest)), manifest)
    return sorted(by_real_path.values(), key=os.path.abspath)


def searched_paths(paths: Iterable[str], stdin_filename: str | None) -> list[str]:
    """Return the paths in which a run looks for manifests, or the current folder if there are none.

    `-` is replaced by `stdin_filename`, which does not have to exist.
    """
    return [(stdin_filename or ".") if path == STANDARD_INPUT else path for path in paths] or ["."]


def require_existing(path: Path, tree: Tree = DISK) -> None:
    """Raise UsageError if the path does not exist."""
    if not tree.has(os.fspath(path)):
        raise UsageError(f"{path}: no such file or folder")


def without_excluded(paths: Iterable[Path], exclusion: Exclusion, tree: Tree = DISK) -> list[Path]:
    """Return the paths that are not excluded and lie in no excluded folder. Raises UsageError for a missing path."""
    included = []
    for path in paths:
        require_existing(path, tree)
        if not exclusion.leaves_out_path_or_parent(os.path.abspath(path)):
            included.append(path)
    return included


def is_discovered(path: str) -> bool:
    """Return whether a search of a folder finds the file at `path` (relative, with forward slashes)."""
    *folders, name = path.split("/")
    return is_manifest(name) and not any(_is_skipped_folder(folder) for folder in folders)


def folders_below(folder: str, tree: Tree = DISK) -> Iterator[str]:
    """Yield a folder, and each folder below it that a search enters."""
    waiting = [folder]
    while waiting:
        current = waiting.pop()
        yield current
        names = (name for name, is_folder in _entries(current, tree).items() if is_folder)
        waiting += (os.path.join(current, name) for name in names if not _is_skipped_folder(name))


def _is_skipped_folder(folder: str) -> bool:
    """Return whether a search never enters a folder of this name: a hidden one, or one like `node_modules`."""
    return folder.startswith(".") or folder in _NEVER_ENTERED


def _manifests_below(folder: Path, exclusion: Exclusion | None, note: NoteCallback, tree: Tree) -> Iterator[Path]:
    """Yield the manifests at any depth below a folder. `note` gets a line for each unsafe link or special file."""
    top = str(folder)
    waiting = [(top, os.path.abspath(top))]
    while waiting:
        spelled, absolute = waiting.pop()
        entries = _entries(spelled, tree)
        if GIT in entries and spelled != top and is_second_worktree(absolute):
            continue
        subfolders = []
        for name, is_folder in entries.items():
            is_skipped = _is_skipped_folder(name) if is_folder else not is_manifest(name)
            if is_skipped:
                continue
            path = os.path.join(spelled, name)
            location = os.path.join(absolute, name)
            if exclusion is not None and exclusion.leaves_out(location, is_folder):
                continue
            if is_folder:
                subfolders.append((path, location))
            elif reason := _why_left_out(path, top, tree):
                note(f"skipped {display_name(Path(path))} because it {reason}")
            elif not tree.is_folder(path):
                yield Path(path)
        waiting += reversed(subfolders)


def _entries(folder: str, tree: Tree) -> dict[str, bool]:
    try:
        return tree.entries(folder)
    except OSError as error:
        raise UsageError(f"{folder}: cannot be read: {error.strerror}") from error


def _why_left_out(path: str, searched: str, tree: Tree) -> str | None:
    """Return why a link or special file may not be read as a manifest, or None if it may."""
    if tree.is_file(path) and not tree.is_link(path):
        return None
    reason = why_outside(path, root_of(os.path.dirname(path), searched, tree), tree)
    if reason is None and tree.is_file(path) and not tree.real(path).endswith((".yaml", ".yml")):
        return "is a symlink to a non-YAML file"  # `.env`, say, whose lines a report would show as mistakes
    return reason


def read_source(path: Path, tree: Tree = DISK) -> Source:
    """Return a manifest's name and up to READ_AT_MOST of its bytes. Raises UsageError if it cannot be read."""
    try:
        return Source(display_name(path), tree.content(str(path), READ_AT_MOST))
    except OSError as error:
        raise UsageError(f"{path}: cannot be read: {error.strerror}") from error


def display_name(path: Path) -> str:
    """Return the path as reports show it: printable, and relative if it is in the current folder's repository."""
    return _cached_display_name(str(path), os.getcwd())


def shown_path(path: str) -> str:
    """Return the `display_name` of a path that is given as a text."""
    return _cached_display_name(str(Path(path)), os.getcwd())


@lru_cache(maxsize=8192)
def _cached_display_name(path: str, current_folder: str) -> str:
    absolute = os.path.abspath(path)
    prefix = os.path.join(current_folder, "")
    if os.path.normcase(absolute + os.sep).startswith(os.path.normcase(prefix)):
        path = absolute[len(prefix) :] or "."
    # Git gives absolute paths and a search relative ones, but a file must have one name.
    elif contains(str(repository_root(Path(current_folder))), absolute):
        path = relative_path(absolute, current_folder)
    return os.fsencode(path.replace(os.sep, "/")).decode("utf-8", "replace")


def repository_root(start: Path) -> Path:
    """Return the nearest folder at or above `start` that has a `.git`, or `start` if there is none."""
    folder = Path(os.path.abspath(start))
    for candidate in (folder, *folder.parents):
        if (candidate / ".git").exists():
            return candidate
    return folder


def repository_paths(names: Iterable[str]) -> dict[str, str]:
    """Map each file name to its path from the root of the repository around the current folder.

    Links are resolved. A file outside the repository keeps its name. Without a repository, the current folder is the
    root.
    """
    root = os.path.join(os.path.realpath(repository_root(Path())), "")
    paths = {name: os.path.realpath(name) for name in names}
    return {
        name: Path(path.removeprefix(root)).as_posix() if path.startswith(root) else name
        for name, path in paths.items()
    }
