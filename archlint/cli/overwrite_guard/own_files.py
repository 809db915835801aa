"""Writes generated files with archlint's mark, and never over the work of a user, unless forced."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from enum import Enum

from archlint.cli.output import is_stream, show_notes, to_file, to_files
from archlint.cli.overwrite_guard.marks import checksum, mark_of, marked
from archlint.cli.overwrite_guard.unmarked import is_earlier_output
from archlint.files.boundary import reject_link_out, root_of
from archlint.files.discovery import READ_AT_MOST
from archlint.files.errors import UsageError
from archlint.files.paths import relative_path
from archlint.manifest.text.decoding import decode_lossy

INDEX = "README.md"
MAX_LISTED_FILES = 3
_INDEXED_ENDINGS = (".md", ".json", ".js")
"""Endings of the files that an index lists."""
_FORMATS_BY_ENDING = {".md": "markdown", ".json": "json", ".js": "javascript", ".yaml": "yaml"}
_ANSWER = " -o"
"""Follows the command in the mark of an answer. Answers may replace each other, but no manifest or file of a folder."""


class Author(Enum):
    """Who wrote the file at a path. The value describes the file, for the message that it is not replaced."""

    NOBODY = "is empty"
    ARCHLINT = "is unchanged since archlint wrote it"
    EDITOR = "was edited after archlint wrote it"
    OTHER = "may have been written by hand"

    @property
    def is_user(self) -> bool:
        """Return whether a person wrote or edited the file."""
        return self in (Author.EDITOR, Author.OTHER)


def write_answer(path: str, text: str, command: str, format: str, force: bool) -> None:
    """Write what a command would print to a file, with archlint's mark. Raises UsageError for a user's file."""
    if is_stream(path):
        to_file(path, text)
    elif _is_step_summary(path):
        to_file(path, _read_text(path) + text)
    else:
        if not force:
            reject_user_file(path, text, command)
        to_file(path, marked(text, command + _ANSWER, format))


def reject_user_file(path: str, text: str, command: str) -> None:
    """Raise UsageError if `write_answer` would replace a file that a user wrote or edited."""
    if not _is_step_summary(path):
        _reject_user_files({path: author_of(path, command + _ANSWER, text)})


def write_manifest(path: str, text: str, command: str, inputs: Iterable[str], force: bool) -> None:
    """Write a manifest with archlint's mark.

    Raises UsageError for a file that a user wrote or edited, unless `force`, and always for one of `inputs`.
    """
    _reject_inputs([path], inputs)
    if not force:
        _reject_user_files({path: author_of(path, command, text)})
    to_files({path: marked(text, command)})


class GeneratedFolder:
    """A folder in which `command` writes files and their index. With `force` it replaces any other file."""

    def __init__(self, path: str, command: str, manifests: Sequence[str], force: bool) -> None:
        reject_link_out(path)
        if os.path.lexists(path) and not os.path.isdir(path):
            raise UsageError(f"cannot write to {path}: not a folder")
        self.path = path
        self.command = command
        self.force = force
        self.index = os.path.join(path, INDEX)
        self._inputs = manifests
        self._root = root_of(os.curdir)
        self._manifests = sorted(relative_path(os.path.realpath(name), self._root) for name in manifests)

    def write(self, texts: Mapping[str, str], keep: Iterable[str] = ()) -> list[str]:
        """Write all files, by name, or none: raises UsageError if one would replace the work of a user.

        Files named in `keep` stay in that case, and are returned. A new index removes the files that only the old
        one listed.
        """
        authors = {name: author_of(self._path(name), self.command, text) for name, text in texts.items()}
        user_files = [] if self.force else [name for name in keep if authors[name].is_user]
        names_by_path = {self._path(name): name for name in texts if name not in user_files}
        _reject_inputs(names_by_path, self._inputs)
        old_index_files = self.named_in(INDEX)
        if not self.force:
            _reject_user_files({path: authors[name] for path, name in names_by_path.items()})
            if INDEX in texts:
                self._reject_other_manifests()
        to_files({path: self._with_mark(name, texts[name]) for path, name in names_by_path.items()})
        if INDEX in texts:
            show_notes(self._remove_outdated(texts, old_index_files))
        return user_files

    def named_in(self, name: str) -> set[str]:
        """Return the names of the files that one file of the folder mentions."""
        return {
            word for word in re.findall(r"[\w.-]+", _read_text(self._path(name))) if word.endswith(_INDEXED_ENDINGS)
        }

    def _leftover_files(self, names: Iterable[str]) -> dict[str, Author]:
        """Return the author of each file that the command once wrote here, except `names`."""
        try:
            other_names = sorted(set(os.listdir(self.path)) - set(names))
        except OSError:
            return {}
        authors = {}
        for name in other_names:
            path = self._path(name)
            if name.endswith(_INDEXED_ENDINGS) and os.path.isfile(path) and not os.path.islink(path):
                authors[name] = author_of(path, self.command)
        return {name: author for name, author in authors.items() if author not in (Author.NOBODY, Author.OTHER)}

    def _path(self, name: str) -> str:
        """Return the path of a file in the folder."""
        return os.path.join(self.path, name)

    def _with_mark(self, name: str, text: str) -> str:
        """Return a file's text with archlint's mark. The mark of the index also names the manifests."""
        sources = [path.replace(os.sep, "/") for path in self._manifests] if name == INDEX else []
        return marked(text, self.command, _FORMATS_BY_ENDING[os.path.splitext(name)[1]], sources)

    def _reject_other_manifests(self) -> None:
        """Raise UsageError if the folder's index was written from a manifest that this run does not read."""
        mark = mark_of(_read_text(self.index))
        if mark is None:
            return
        for name in mark.manifests:
            if os.path.normpath(name) not in self._manifests and os.path.isfile(os.path.join(self._root, name)):
                raise UsageError(
                    f"nothing was written: {self.path} has files generated from {name}, which isn't part of this run. "
                    "Pass that manifest too, choose another folder, or overwrite them with --force"
                )

    def _remove_outdated(self, names: Iterable[str], old_index_files: set[str]) -> Iterator[str]:
        """Remove outdated files that are known to be unedited, and yield a note on each outdated file."""
        for name, author in self._leftover_files(names).items():
            path = self._path(name)
            if author is Author.ARCHLINT and name in old_index_files:  # a copy that somebody made was never listed
                with suppress(OSError):
                    os.unlink(path)
                    yield f"removed {path}, which no longer matches anything in the manifests"
                    continue
            yield f"{path} is out of date and no longer in the index; delete it unless you need it"


def author_of(path: str, command: str, new_text: str = "") -> Author:
    """Return who wrote the file: archlint or a person.

    A file without a mark counts as unedited if it equals `new_text`, or is an earlier answer in JSON or HTML.
    """
    text = _read_text(path, len(new_text))
    if not text.strip():
        return Author.NOBODY
    mark = mark_of(text)
    is_own_mark = mark is not None and _may_replace(command, mark.command)
    if mark is not None and is_own_mark and mark.is_intact:
        return Author.ARCHLINT
    if new_text and checksum(text) == checksum(new_text):
        return Author.ARCHLINT
    if mark is None and command.endswith(_ANSWER) and is_earlier_output(text, new_text):
        return Author.ARCHLINT
    return Author.EDITOR if is_own_mark else Author.OTHER


def _may_replace(command: str, earlier_command: str) -> bool:
    return command == earlier_command or (command.endswith(_ANSWER) and earlier_command.endswith(_ANSWER))


def _is_step_summary(path: str) -> bool:
    """Return whether the path is the summary of a GitHub Actions step, to which each program appends its part."""
    return path == os.environ.get("GITHUB_STEP_SUMMARY")


def _read_text(path: str, expected_size: int = 0) -> str:
    """Return a file's text; empty if there is no file. A file that is not read in full will count as a user's."""
    reject_link_out(path)
    if is_stream(path) or not os.path.isfile(path):
        return ""
    try:
        with open(path, "rb") as stream:
            content = stream.read(4 * max(READ_AT_MOST, expected_size))
    except OSError as error:
        return str(error)
    return decode_lossy(content)


def _reject_inputs(paths: Iterable[str], inputs: Iterable[str]) -> None:
    """Raise UsageError if one of the paths to write is an input of the run."""
    input_paths = {os.path.realpath(path) for path in inputs}
    for path in paths:
        if os.path.realpath(path) in input_paths:
            raise UsageError(f"cannot write {path}: it is an input to this run; choose another path")


def _reject_user_files(authors: Mapping[str, Author]) -> None:
    """Raise UsageError if a person wrote or edited any of these files."""
    reasons = [f"{path} {author.value}" for path, author in authors.items() if author.is_user]
    if reasons:
        more = f", and {len(reasons) - MAX_LISTED_FILES} more" if len(reasons) > MAX_LISTED_FILES else ""
        raise UsageError(
            f"nothing was written: {', '.join(reasons[:MAX_LISTED_FILES])}{more}. "
            f"Choose another path, or overwrite {'it' if len(reasons) == 1 else 'them'} with --force"
        )
