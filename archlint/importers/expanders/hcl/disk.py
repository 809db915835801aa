"""The HCL functions that read files. They see the repository under the name `TOP`, and nothing else."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Sequence
from fnmatch import fnmatchcase
from functools import lru_cache

from archlint.files.paths import is_absolute, with_slashes
from archlint.importers.expanders.hcl.language.expressions import Evaluator
from archlint.importers.expanders.hcl.language.limits import Budget, check_size
from archlint.importers.expanders.hcl.language.parsing import parse_template
from archlint.importers.expanders.hcl.language.texts import is_yaml
from archlint.importers.expanders.hcl.language.values import (
    NOT_KNOWN,
    EvaluationError,
    OpenMap,
    SetOf,
    Value,
    as_map,
    as_text,
    unknown_from,
)
from archlint.importers.selection.repository import Repository
from archlint.production.parts import Origin

TOP = "/repository"
"""The absolute path of the repository as HCL sees it, so that no name depends on where it is checked out."""
_CHOICE = re.compile(r"\{([^{}]*)\}")
_parse_template_cached = lru_cache(maxsize=256)(parse_template)


def absolute(path: str) -> str:
    """Return a repository path as the absolute path that HCL sees, below `TOP`."""
    return posixpath.normpath(f"{TOP}/{path}")


def path_from(repository: Repository, folder: str, path: str) -> str | None:
    """Return the repository path of `path` relative to `folder`, or None if it leaves the repository.

    It is also None inside `.git`, where the tokens of a pipeline are.
    """
    start = "" if is_absolute(path) else absolute(folder)
    full_path = posixpath.normpath(posixpath.join(start, with_slashes(path)))
    is_in_repository = f"{full_path}/".startswith(f"{TOP}/")  # HCL sees the repository root as `TOP`
    if not is_in_repository or ".git" in full_path.lower().split("/"):
        return None
    is_valid_path = "\0" not in full_path and len(full_path) <= 4096
    if not is_valid_path:
        return None
    if posixpath.isabs(path):
        return repository.resolve("", full_path[len(TOP) + 1 :])
    # Below the starting folder, cutting off the prefix gives the relative path.
    if start and full_path.startswith(f"{start}/"):
        return repository.resolve(folder, full_path[len(start) + 1 :])
    return repository.resolve(folder, posixpath.relpath(full_path, absolute(folder)))


def path_among(repository: Repository, folders: Sequence[str], text: str) -> str | None:
    """Return the repository path of `text` from the first folder that has such a file, else from the first."""
    paths = [path_from(repository, folder, text) for folder in folders]
    return next((path for path in paths if path is not None and repository.is_file(path)), paths[0])


class FileReader(Evaluator):
    """An evaluator that has the file functions. Relative paths start in its `folders`."""

    def __init__(self, budget: Budget, repository: Repository, folders: Sequence[str]) -> None:
        super().__init__(budget)
        self.repository = repository
        self.folders = folders

    def call(self, name: str, arguments: Sequence[Value]) -> Value:
        """Return the result of an HCL function, including those that read files, such as `file` and `fileset`."""
        if name not in _ARGUMENT_COUNTS:
            return super().call(name, arguments)
        if len(arguments) != _ARGUMENT_COUNTS[name]:
            raise EvaluationError
        if arguments[0].is_unknown:
            self.budget.has_unknown_path = True
            return unknown_from(*arguments)
        self.budget.spend(20)
        text = as_text(arguments[0])
        match name:
            case "abspath":
                return Value(posixpath.normpath(posixpath.join(absolute(self.folders[0]), with_slashes(text))))
            case "fileexists":
                path = self.path(text)
                return NOT_KNOWN if path is None else Value(self.repository.is_file(path))
            case "fileset":
                return self._fileset(text, arguments[1])
            case "templatefile":
                template = self.file(text)
                return self.rendered(template, arguments[1]).at(template.origin if is_yaml(text) else None)
            case "templatestring":
                return self.rendered(*arguments)
        return self.file(text)

    def path(self, text: str) -> str | None:
        """Return the repository path that a path in HCL means, or None if it is outside."""
        return path_among(self.repository, self.folders, text)

    def file(self, text: str) -> Value:
        """Return a file's text, or an unknown value if it is outside or unreadable.

        Raises EvaluationError if missing.
        """
        path = self.path(text)
        if path is not None and not self.repository.is_file(path):
            raise EvaluationError
        file = None if path is None else self.repository.file(path)
        return NOT_KNOWN if file is None else Value(file.text, Origin(file, 0, 0))

    def rendered(self, template: Value, variables: Value) -> Value:
        """Return a template text evaluated with the variables, or an unknown value if either is unknown."""
        if template.text is None or variables.is_unknown:
            return unknown_from(variables)
        self.budget.spend(template.size)
        names = as_map(variables)
        return _Template(self, isinstance(names, OpenMap)).evaluate(_parse_template_cached(template.text), names)

    def _fileset(self, folder: str, pattern: Value) -> Value:
        """Return the set of the files below a folder that match a glob, as HCL's `fileset` does."""
        if pattern.text is None:
            return NOT_KNOWN
        steps = pattern.text.split("/")
        # The folders before the first wildcard decide where the search starts.
        literal_count = next((index for index, step in enumerate(steps) if set(step) & set("*?[{")), len(steps) - 1)
        start_folder = path_from(self.repository, self.folders[0], posixpath.join(folder, *steps[:literal_count]))
        if start_folder is None:
            return NOT_KNOWN
        patterns = [choice.split("/") for choice in _expand_braces("/".join(steps[literal_count:]))]
        matches = []
        spans_subfolders = literal_count < len(steps) - 1 or "**" in steps[-1]
        paths = self.repository.below(start_folder) if spans_subfolders else self.repository.files_in(start_folder)
        for path in paths:
            names = path.removeprefix(f"{start_folder}/").split("/")
            self.budget.spend(len(patterns) * len(steps))
            if any(_matches_fileset_glob(names, choice) for choice in patterns):
                matches.append(posixpath.normpath("/".join([*steps[:literal_count], *names])))
        return Value(SetOf(map(Value, sorted(matches))))


_ARGUMENT_COUNTS = {"abspath": 1, "file": 1, "fileexists": 1, "fileset": 2, "templatefile": 2, "templatestring": 2}


class _Template(FileReader):
    """An evaluator for a template, which sees only the variables that it is given."""

    def __init__(self, outer: FileReader, is_open: bool) -> None:
        super().__init__(outer.budget, outer.repository, outer.folders)
        self._is_open = is_open

    def name(self, name: str) -> Value:
        """Return an unknown value for a variable that was not given, or raise EvaluationError if all are known."""
        if not self._is_open:
            raise EvaluationError
        return NOT_KNOWN


def _expand_braces(pattern: str) -> list[str]:
    """Return the patterns that a glob with braces means: `*.{yml,yaml}` gives two."""
    choices = [""]
    for index, piece in enumerate(_CHOICE.split(pattern)):
        # The pieces alternate between literal text and the contents of braces.
        options = piece.split(",") if index % 2 else [piece]
        check_size(len(choices) * len(options) * len(pattern))
        choices = [start + option for start in choices for option in options]
    return choices


def _matches_fileset_glob(names: Sequence[str], steps: Sequence[str]) -> bool:
    """Return whether the parts of a path match the parts of a glob, in which `**` means any number of folders."""
    # How many names the steps so far can have consumed.
    reached = {0}
    for step in steps:
        if step == "**":
            reached = set(range(min(reached, default=len(names) + 1), len(names) + 1))
        else:
            reached = {index + 1 for index in reached if index < len(names) and fnmatchcase(names[index], step)}
    return len(names) in reached
