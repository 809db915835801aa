"""Lists the ways to deploy, with or without a reader, and the files that belong to each."""

from __future__ import annotations

import posixpath
import re
from fnmatch import fnmatchcase
from functools import cache

from msgspec import Struct

from archlint.importers.selection.environments import words_of
from archlint.knowledge.parsing import rows_of
from archlint.knowledge.words import word_list, word_set

_UNIT_TEST = re.compile(r"(?:^|/)test[/_]|[._](?:test|spec|d|config)\.\w+$")
"""Matches tests, type declarations, and the settings of tools such as `jest.config.js`."""


class DeploymentForm(Struct, frozen=True):
    """A way to deploy. Its files have one of the `names`, the pattern `holds` in their text and `within` in their path.

    `output` is the folder next to such a file into which its tool writes files that archlint reads. A `weak` form also
    serves other tools, and counts only if nothing else deploys. `companions` is a pattern for the paths of its other
    files. For a program, `imports` is a pattern for the text of its source files.

    `scope` is `folder` if it deploys only the site or functions in its own folder, and `machines` if it sets up
    machines, which may run Compose. Without a scope, it may deploy any part of the repository.
    """

    name: str
    names: str
    holds: str = ""
    within: str = ""
    output: str = ""
    weak: str = ""
    reason: str = ""
    advice: str = ""
    companions: str = ""
    imports: str = ""
    scope: str = ""

    def project_folder(self, folder: str) -> str:
        """Return the folder of the project whose files are in `folder`: `api` for `api/.chalice`."""
        match = re.search(self.within, f"{folder}/") if self.within else None
        return folder[: match.start()] if match else folder

    def has_name(self, path: str) -> bool:
        return any(fnmatchcase(posixpath.basename(path), name) for name in self.names.split())

    def has_own_file(self, path: str, text: str) -> bool:
        """Return whether a file is recognisable as this form from its own path and text."""
        if self.has_name(path):
            return self._matches_patterns(path, text)
        return _may_be_program(self, path) and bool(re.search(self.imports, text))

    def has_file(self, path: str, folder: str, text: str) -> bool:
        """Return whether a file belongs to the deployment of this form in `folder`. Both paths are from the root."""
        if self.companions and re.search(self.companions, path):
            return True
        is_inside = not folder or path.startswith(f"{folder}/")
        if is_inside and self.has_name(path):
            return self._matches_patterns(path, text)
        # Only tools such as the CDK have an `imports` pattern. Their source code and parameter files count too.
        if not self.imports or _UNIT_TEST.search(path):
            return False
        if path.endswith(word_list("ending of source code")):
            return bool(re.search(self.imports, text)) or (is_inside and _is_in_infrastructure_folder(path, folder))
        is_data = path.endswith((".json", ".yaml", ".yml")) and _has_word(path, "file of parameters")
        return is_data and is_inside and _has_word(path, "folder of stacks")

    def _matches_patterns(self, path: str, text: str) -> bool:
        path_pattern = self.within
        content_pattern = self.holds
        return bool(re.search(path_pattern, path) and re.search(content_pattern, text))


@cache
def unread_forms() -> dict[str, DeploymentForm]:
    return {row[0]: DeploymentForm(*row) for row in rows_of("unread_forms.tsv")}


def forms_by_name(path: str) -> list[DeploymentForm]:
    """Return the deployment formats to which a file may belong, going by its path from the root.

    Files in folders such as `node_modules` have none. `weak` formats, whose files also serve other tools, are left out.
    """
    if not word_set("folder of programs").isdisjoint(path.split("/")):
        return []
    forms = (*_read_forms(), *(form for form in unread_forms().values() if not form.weak))
    return [form for form in forms if form.has_name(path) or _may_be_program(form, path)]


@cache
def _read_forms() -> list[DeploymentForm]:
    return [DeploymentForm(*row) for row in rows_of("read_forms.tsv")]


def _may_be_program(form: DeploymentForm, path: str) -> bool:
    """Return whether a file may be infrastructure code of a tool such as the CDK, going by its path."""
    is_code = bool(form.imports) and path.endswith(word_list("ending of source code")) and not _UNIT_TEST.search(path)
    return is_code and _is_in_infrastructure_folder(path, folder="")


def _is_in_infrastructure_folder(path: str, folder: str) -> bool:
    """Return whether a source file is in a usual folder for infrastructure code, such as `bin` or `lib`.

    Constants and settings there import nothing. The application's code may be in the same project folder.
    """
    inner = posixpath.dirname(path).removeprefix(folder).strip("/")
    return inner in ("", "bin", "lib", "config") or _has_word(path, "folder of stacks")


def _has_word(path: str, list_name: str) -> bool:
    """Return whether a path has a word from the named word list."""
    return not word_set(list_name).isdisjoint(words_of(path))
