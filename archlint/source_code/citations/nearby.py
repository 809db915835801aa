"""Chooses the files in which a name without a known type may be defined, so that no search reads all files."""

from __future__ import annotations

import posixpath
from collections.abc import Iterable
from heapq import nsmallest
from itertools import accumulate

from archlint.source_code.citations.source_files import CodeFile
from archlint.source_code.retries.neighbours import plain_words
from archlint.source_code.vocabulary import plain

_MAX_FILES = 60


def nearest_paths(file: CodeFile, code: str, paths: Iterable[str]) -> list[str]:
    """Return the paths that some `code` of a file names, then those that the file does, then its closest neighbours."""
    own_words = plain_words(code)
    words = plain_words(file.text)
    folders = list(accumulate(f"{folder}/" for folder in file.path.split("/")[:-1]))

    def distance(path: str) -> tuple[bool, bool, int, int, str]:
        name = plain(posixpath.basename(path).partition(".")[0])
        shared = sum(map(path.startswith, folders))
        return name not in own_words, name not in words, -shared, path.count("/"), path

    return nsmallest(_MAX_FILES, paths, key=distance)
