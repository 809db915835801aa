"""The files of a folder that builds workloads: its packages, and its own source."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable
from fnmatch import fnmatchcase, translate
from functools import cached_property

from archlint.importers.selection.folder import Folder
from archlint.importers.selection.purposes import purpose_of
from archlint.importers.sources.applications import dependencies
from archlint.importers.sources.applications.dependencies import Package
from archlint.importers.sources.applications.texts import FileText, Text
from archlint.knowledge.libraries.building import languages
from archlint.knowledge.words import word_set

_NOT_SERVED = word_set("folder of code that is not served")
_TEST = re.compile(r"^(?:test_|conftest\.|tests?\.)|[._](?:test|spec|min|d)\.\w{1,4}$")
_PROJECT = re.compile(r'<ProjectReference\s{1,9}Include="([^"\n]{1,300})"')
_MOST_FILES = 8000


class Files:
    """Each file is read once."""

    def __init__(self, folder: Folder) -> None:
        self.folder = folder
        self._texts: dict[str, Text] = {}
        self._codes: dict[tuple[str, str], Code] = {}

    def code(self, folder: str, language: str) -> Code:
        return self._codes.setdefault((folder, language), Code(self, folder, language))

    def text(self, path: str) -> Text:
        if path not in self._texts:
            self._texts[path] = FileText(self.folder, path)
        return self._texts[path]

    def at(self, folder: str, path: str) -> Text | None:
        found = self.folder.resolve(folder, path)
        return self.text(found) if found is not None and self.folder.is_file(found) else None


class Code:
    """The part of a folder that is written in one language."""

    def __init__(self, files: Files, folder: str, language: str) -> None:
        self.files, self.folder, self.language = files, folder, language
        self._with: dict[str, list[Text]] = {}

    @cached_property
    def paths(self) -> list[str]:
        """Without tests, examples and the code of others; with the projects of .NET that it refers to."""
        folders, paths = [self.folder], list[str]()
        for folder in folders:
            own = [path for path in self.files.folder.below(folder) if _is_own(path[len(folder) + bool(folder) :])]
            paths += own
            for path in (path for path in own if path.endswith(".csproj")):
                for project in _PROJECT.findall(self.files.text(path).text):
                    other = self.files.folder.resolve(posixpath.dirname(path), project.replace("\\", "/"))
                    if other and other not in paths and (inside := posixpath.dirname(other)) not in folders:
                        folders.append(inside)
        return list(dict.fromkeys(paths))

    @cached_property
    def packages(self) -> dict[str, Package]:
        """Modules of Maven, Gradle and .NET below the folder count too."""
        has_modules = self.language in ("java", "dotnet")
        lists = posixpath.join(self.folder, "requirements/")
        paths = (p for p in self.paths if has_modules or posixpath.dirname(p) == self.folder or p.startswith(lists))
        own = [path for path in paths if dependencies.language_of(path) == self.language and "test" not in path[-24:]]
        return dependencies.packages_in([self.files.text(path) for path in own])

    def package(self, patterns: Iterable[str]) -> Package | None:
        fitting = (name for pattern in patterns for name in self.packages if fnmatchcase(name, pattern))
        return next((self.packages[name] for name in fitting), None)

    @cached_property
    def sources(self) -> list[Text] | None:
        """None where there are too many to search."""
        fits = re.compile("|".join(map(translate, languages()[self.language].sources))).match
        paths = [path for path in self.paths if fits(posixpath.basename(path))]
        return [self.files.text(path) for path in paths] if len(paths) <= _MOST_FILES else None

    def having(self, words: Iterable[str]) -> list[Text]:
        """The sources in which one of the words stands outside of comments."""
        found: dict[Text, None] = {}
        for word in words:
            if word not in self._with:
                self._with[word] = [text for text in self.sources or () if word in text.text and word in text.code]
            found |= dict.fromkeys(self._with[word])
        return list(found)

    def ending(self, *endings: str) -> list[Text]:
        """The files whose paths end so, the shortest path first."""
        paths = [path for path in self.paths if any(f"/{path}".endswith(f"/{ending}") for ending in endings)]
        return [self.files.text(path) for path in sorted(paths, key=len)]


def _is_own(path: str) -> bool:
    """The packages of Java have any names: only the folders above them tell."""
    outer, _, _ = f"/{path}".partition("/src/main/")
    *folders, _ = outer.split("/") if outer == f"/{path}" else [*outer.split("/"), ""]
    is_aside = purpose_of("/".join(folders)) is not None or not _NOT_SERVED.isdisjoint(folders)
    return not is_aside and not _TEST.search(posixpath.basename(path))
