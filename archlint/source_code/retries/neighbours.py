"""Finds the files that a source file may use, from its words and their paths. It loads no parser."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterable, Iterator
from functools import cache, cached_property

from archlint.knowledge.languages import is_source_code
from archlint.source_code.retries.signs import has_sign, may_retry, may_write, stem_of
from archlint.source_code.vocabulary import plain

_CONDITION = re.compile(r"(?m)(?:\b(?:if|elif|elsif|unless|and|or|not)\b|&&|\|\|).*+|= [\w$.>!?-]++(?:\(\))?;?$")
"""A test, a line of a longer one, or the assignment of a member that may be tested later."""


class FileNeighbours:
    def __init__(self, paths: Iterable[str], read: Callable[[str], str]) -> None:
        self._read = read
        self._paths_by_name: dict[str, list[str]] = {}
        for path in filter(is_source_code, paths):
            self._paths_by_name.setdefault(_plain_name(import_name(path)), []).append(path)
        self.used_by = cache(self._find_used)
        self._implementations = cache(lambda path: tuple(self._find_implementations(path)))
        self._folders_with = cache(self._group_by_folder)
        self._may_write = cache(lambda path: may_write(read(path)))

    def writes_near(self, path: str) -> set[str]:
        """Return the files with a possible write that a retry may reach through this file."""
        near = {path, *self.used_by(path)}
        # A route has at most three files, so only the retry itself is two files away.
        if may_retry(self._read(path)):
            near.update(*map(self.used_by, self.used_by(path)))
        return set(filter(self._may_write, near))

    def writes_behind(self, path: str) -> set[str]:
        """Return the files with a possible write that may implement this file's interface."""
        return set(filter(self._may_write, self._implementations(path)))

    def writes_using(self, path: str) -> set[str]:
        """Return the files with a possible write that may use this file. It reads all files."""
        writing = (other for paths in self._paths_by_name.values() for other in paths if self._may_write(other))
        return {other for other in writing if path in self.used_by(other)}

    def routes_testing(self, names: set[str]) -> set[str]:
        """Return the files near a possible write that have one of these plain names in a test. It reads all files."""
        return {path for path, words in self._tested_on_routes if names & words and self.writes_near(path)}

    def having(self, word: str) -> Iterator[str]:
        return (path for path in self._paths_if_writing if word in self._read(path))

    @cached_property
    def _tested_on_routes(self) -> list[tuple[str, set[str]]]:
        routes = (path for path in self._paths_if_writing if self._may_write(path) or may_retry(self._read(path)))
        return [(path, tested_words(self._read(path))) for path in routes]

    @cached_property
    def _paths_if_writing(self) -> list[str]:
        """Return all paths, or none if no file has a possible write."""
        paths = [path for paths in self._paths_by_name.values() for path in paths]
        return paths if any(map(self._may_write, paths)) else []

    def _find_used(self, path: str) -> frozenset[str]:
        words = plain_words(self._read(path))
        if path.endswith(".go"):  # the files of a package need no import
            words.add(_plain_name(import_name(path)))
        used = [found for name in words.intersection(self._paths_by_name) for found in self._named(name, path, words)]
        return frozenset(used).union(*map(self._implementations, used))

    def _named(self, name: str, user: str, words: set[str]) -> list[str]:
        """Return the files of this name. Of several, those count whose folder the user mentions or is in."""
        folders = self._folders_with(name)
        near = [paths for folder, word, paths in folders if user.startswith(folder) or word in words]
        return [path for paths in near for path in paths] or self._paths_by_name[name]

    def _group_by_folder(self, name: str) -> list[tuple[str, str, list[str]]]:
        """Return each folder with files of this name, the folder's own plain name, and those files."""
        folders: dict[str, list[str]] = {}
        for path in self._paths_by_name[name]:
            folders.setdefault(posixpath.dirname(path), []).append(path)
        return [(folder, plain(posixpath.basename(folder)), paths) for folder, paths in folders.items()]

    def _find_implementations(self, path: str) -> Iterator[str]:
        """Yield the files that may implement this file's interface: those named after it, or after a provider."""
        name = import_name(path)
        if any(f"{keyword} {name}" in self._read(path) for keyword in ("interface", "abstract class")):
            own_name = _plain_name(re.sub("^I(?=[A-Z])|Interface$", "", name))
            for other, paths in self._paths_by_name.items():
                if own_name in other or has_sign("payment provider", other):
                    yield from paths


def import_name(path: str) -> str:
    """Return the name under which other files use a file: `billing` for `billing.service.ts` or `billing/index.js`."""
    return posixpath.basename(posixpath.dirname(path)) if path.endswith(".go") else stem_of(path).partition(".")[0]


def tested_words(code: str) -> set[str]:
    return plain_words(" ".join(_CONDITION.findall(code)))


def plain_words(code: str) -> set[str]:
    return set(re.findall(r"\w+", _plain_name(code)))


def _plain_name(text: str) -> str:
    return text.lower().replace("_", "").replace("-", "")
