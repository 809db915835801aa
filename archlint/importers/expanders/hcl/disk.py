"""The functions that read files. They see the repository under the name `TOP`, and nothing else."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Sequence
from fnmatch import fnmatchcase
from functools import lru_cache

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
_template = lru_cache(maxsize=256)(parse_template)


def absolute(path: str) -> str:
    return posixpath.normpath(f"{TOP}/{path}")


def path_from(repository: Repository, folder: str, path: str) -> str | None:
    """None for a path that leaves the repository, or enters `.git`, where the tokens of a pipeline are."""
    whole = posixpath.normpath(posixpath.join(absolute(folder), path))
    if (
        not f"{whole}/".startswith(f"{TOP}/")
        or ".git" in whole.lower().split("/")
        or "\0" in whole
        or len(whole) > 4096
    ):
        return None
    return repository.resolve("", whole[len(TOP) + 1 :])


def path_among(repository: Repository, folders: Sequence[str], text: str) -> str | None:
    """From the first of the folders that has such a file, else from the first."""
    paths = [path_from(repository, folder, text) for folder in folders]
    return next((path for path in paths if path is not None and repository.is_file(path)), paths[0])


class FileReader(Evaluator):
    """An evaluator with the functions of files. Relative paths start in its `folders`."""

    def __init__(self, budget: Budget, repository: Repository, folders: Sequence[str]) -> None:
        super().__init__(budget)
        self.repository, self.folders = repository, folders

    def call(self, name: str, arguments: Sequence[Value]) -> Value:
        if name not in _ARGUMENTS:
            return super().call(name, arguments)
        if len(arguments) != _ARGUMENTS[name]:
            raise EvaluationError
        if arguments[0].is_unknown:
            return unknown_from(*arguments)
        self.budget.spend(20)
        text = as_text(arguments[0])
        match name:
            case "abspath":
                return Value(posixpath.normpath(posixpath.join(absolute(self.folders[0]), text)))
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
        return path_among(self.repository, self.folders, text)

    def file(self, text: str) -> Value:
        """What lies outside, or cannot be read, is unknown."""
        path = self.path(text)
        if path is not None and not self.repository.is_file(path):
            raise EvaluationError
        file = None if path is None else self.repository.file(path)
        return NOT_KNOWN if file is None else Value(file.text, Origin(file, 0, 0))

    def rendered(self, template: Value, variables: Value) -> Value:
        if template.text is None or variables.is_unknown:
            return unknown_from(variables)
        self.budget.spend(template.size)
        names = as_map(variables)
        return _Template(self, isinstance(names, OpenMap)).evaluate(_template(template.text), names)

    def _fileset(self, folder: str, pattern: Value) -> Value:
        if pattern.text is None:
            return NOT_KNOWN
        steps = pattern.text.split("/")
        fixed = next((at for at, step in enumerate(steps) if set(step) & set("*?[{")), len(steps) - 1)
        top = path_from(self.repository, self.folders[0], posixpath.join(folder, *steps[:fixed]))
        if top is None:
            return NOT_KNOWN
        patterns = [choice.split("/") for choice in _choices("/".join(steps[fixed:]))]
        found = []
        for path in (
            self.repository.below(top) if fixed < len(steps) - 1 or "**" in steps[-1] else self.repository.files_in(top)
        ):
            names = path.removeprefix(f"{top}/").split("/")
            self.budget.spend(len(patterns) * len(steps))
            if any(_fits(names, choice) for choice in patterns):
                found.append(posixpath.normpath("/".join([*steps[:fixed], *names])))
        return Value(SetOf(map(Value, sorted(found))))


_ARGUMENTS = {"abspath": 1, "file": 1, "fileexists": 1, "fileset": 2, "templatefile": 2, "templatestring": 2}


class _Template(FileReader):
    """A template sees only the variables that it is given."""

    def __init__(self, outer: FileReader, is_open: bool) -> None:
        super().__init__(outer.budget, outer.repository, outer.folders)
        self._is_open = is_open

    def name(self, name: str) -> Value:
        if not self._is_open:
            raise EvaluationError
        return NOT_KNOWN


def _choices(pattern: str) -> list[str]:
    """`*.{yml,yaml}` as two patterns."""
    choices = [""]
    for at, piece in enumerate(_CHOICE.split(pattern)):
        options = piece.split(",") if at % 2 else [piece]
        check_size(len(choices) * len(options) * len(pattern))
        choices = [start + option for start in choices for option in options]
    return choices


def _fits(names: Sequence[str], steps: Sequence[str]) -> bool:
    reached = {0}
    for step in steps:
        if step == "**":
            reached = set(range(min(reached, default=len(names) + 1), len(names) + 1))
        else:
            reached = {at + 1 for at in reached if at < len(names) and fnmatchcase(names[at], step)}
    return len(names) in reached
