"""Tells the code that runs in production from tests, scripts, front ends and vendored code, by its path."""

from __future__ import annotations

import re
from collections.abc import Iterable
from functools import cache

from msgspec import Struct

from archlint.knowledge.languages import language_of
from archlint.knowledge.words import word_set

_FOLDER_LISTS = (
    "folder/tests",
    "folder/examples",
    "folder/development",
    "folder/vendored",
    "folder of code that is not served",
    "folder of code that runs once",
    "folder of programs",
)
_TEST_OR_GENERATED = re.compile(
    r"^(?:test_|conftest|mock_)|(?:[._-](?:test|spec|mock|min|gen|pb|d)|Tests?|IT|Spec)\.\w+$"
)
_JAVA_PACKAGES = re.compile(r"(?:^|/)(?:src/main/(?:java|kotlin)|com|org)/")
_FRONT_END_SUFFIXES = (".jsx", ".tsx")


class ProductionCode(Struct, frozen=True):
    """The paths of code that runs in production. The `cited_folders` count, although their names suggest otherwise."""

    cited_folders: frozenset[str] = frozenset()

    @classmethod
    def around(cls, cited_paths: Iterable[str]) -> ProductionCode:
        folders = frozenset(folder for path in cited_paths for folder in _folders(path))
        return cls(folders & (_non_production_folders() | word_set("folder of a front end")))

    def __contains__(self, path: str) -> bool:
        folders = _folders(_above_java_packages(path)) - self.cited_folders
        return folders.isdisjoint(_non_production_folders()) and not _TEST_OR_GENERATED.search(path.rpartition("/")[2])

    def is_front_end(self, path: str) -> bool:
        """Return whether a JavaScript file is browser code, by its suffix or by a folder without cited code."""
        if language_of(path).name != "javascript":
            return False
        folders = _folders(path) - self.cited_folders
        return path.endswith(_FRONT_END_SUFFIXES) or not folders.isdisjoint(word_set("folder of a front end"))


def is_test(path: str) -> bool:
    is_in_tests = not _folders(path).isdisjoint(word_set("folder/tests"))
    return is_in_tests or _TEST_OR_GENERATED.search(path.rpartition("/")[2]) is not None


def _above_java_packages(path: str) -> str:
    """Return the path without its Java package, which may have any name, such as `com/example`."""
    packages = _JAVA_PACKAGES.search(path) if language_of(path).name == "jvm" else None
    return path[: packages.end()] if packages else path


def _folders(path: str) -> set[str]:
    return set(path.lower().replace("\\", "/").split("/")[:-1])


@cache
def _non_production_folders() -> frozenset[str]:
    return frozenset(word.lower() for name in _FOLDER_LISTS for word in word_set(name))
