"""Finds the variable files that a root module is applied with, and reads their values."""

from __future__ import annotations

import posixpath
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from msgspec import Struct

from archlint.importers.expanders.hcl.language.expressions import Evaluator
from archlint.importers.expanders.hcl.language.limits import Budget, LimitError
from archlint.importers.expanders.hcl.language.values import NOT_KNOWN, OpenMap, Value, value_of_part
from archlint.importers.expanders.hcl.modules import Module, Modules, terraform_rejects
from archlint.importers.selection.environments import names_environment, read_path, words_of
from archlint.importers.selection.evidence import RestrictedToEnvironments
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.given_values import replaces_search
from archlint.importers.selection.purposes import purpose_of
from archlint.importers.selection.repository import Repository
from archlint.knowledge.auxiliary_parts import is_auxiliary
from archlint.knowledge.words import word_set
from archlint.production.parts import SourceError, SourceFile

VARIABLE_FILES = ("*.tfvars", "*.tfvars.json")
_AUTOMATIC = (".auto.tfvars", ".auto.tfvars.json")
_FOR_ALL = word_set("variables for all environments")
_NOT_VALUES = word_set("variable file without values")
_LEVELS_UP = 3


class _Constants(Evaluator):
    """An evaluator for variable files, in which every name is unknown."""

    def name(self, name: str) -> Value:
        """Return an unknown value: a variable file cannot refer to anything."""
        return NOT_KNOWN


class VariableFileOwners(Struct, frozen=True):
    """The module or unit that each variable file belongs to.

    `of` maps each file to the nearest such folder above it. `names` are the words of the names of these folders.
    """

    of: Mapping[str, str | None]
    names: Collection[tuple[str, ...]]

    @classmethod
    def among(cls, repository: Repository, folders: Collection[str]) -> VariableFileOwners:
        """Return the owner of each variable file of the repository: the nearest of these folders above it."""
        owners = {}
        for path in repository.named(*VARIABLE_FILES):
            last_words = _words_of_path(path)[-3:]
            holds_values = _NOT_VALUES.isdisjoint(last_words)
            if holds_values:
                owners[path] = next((parent for parent in _parent_folders(path) if parent in folders), None)
        folder_names = sorted(words_of(posixpath.basename(folder)) for folder in folders)
        return cls(of=owners, names=dict.fromkeys(folder_names))


class VariableFiles:
    def __init__(self, modules: Modules, owners: VariableFileOwners, budget: Budget) -> None:
        self._modules = modules
        self._repository = modules.repository
        self._owners = owners.of
        self._module_names = owners.names
        self._constants = _Constants(budget)

    def automatic(self, folder: str) -> list[str]:
        """Return the variable files in a folder that Terraform reads automatically, in its order."""
        paths = self._repository.files_in(folder)
        default_files = [
            path for path in paths if posixpath.basename(path) in ("terraform.tfvars", "terraform.tfvars.json")
        ]
        return list(
            filter(self._repository.allows, default_files + [path for path in paths if path.endswith(_AUTOMATIC)])
        )

    def chosen(self, folder: str, module: Module) -> list[str]:
        """Return a root module's variable files for all environments, then those for the wanted environment.

        The nearest folder that has any for the wanted environment wins.
        """
        paths = self._by_names(folder, module)
        self._repository.add_inferred(paths)
        return paths

    def _by_names(self, folder: str, module: Module) -> list[str]:
        automatic = self.automatic(folder)
        own_files = [path for path, owner in self._owners.items() if owner == folder and path not in automatic]
        files_per_parent = (
            [path for path, owner in self._owners.items() if owner in (None, parent) and _lies_in(path, parent)]
            for parent in list(_parent_folders(folder))[:_LEVELS_UP]
        )
        # Collected nearest first and returned in reverse, because later files win.
        shared: dict[str, None] = {}
        for paths in (own_files, *files_per_parent):
            is_own = paths is own_files
            fitting = [path for path in paths if self._is_for(path, folder, module, is_own=is_own)]
            shared.update((path, None) for path in fitting if _is_shared(path))
            specific = [path for path in fitting if path not in shared and self._may_be_for_production(path)]
            # Without automatic files, one of the module's own files will do even if it isn't named for the environment.
            best = self._repository.choose(specific, or_any=is_own and not automatic)
            if best is not None:
                return [*reversed(shared), *_with_companions(best, specific)]
        return list(reversed(shared))

    def below_given(self, given: Sequence[SourceFile], folder: str, module: Module) -> list[str]:
        """Return the readable variable files to apply before the `given` files of `--var-file`.

        There are none if the given files replace the repository's, which is decided by comparing the variables they
        set.
        """
        owners = (None, folder, *_parent_folders(folder))
        automatic = self.automatic(folder)
        paths = (path for path, owner in self._owners.items() if owner in owners and path not in automatic)
        found_keys = {path: self.values_of(path).keys() & module.variables for path in paths}
        given_keys = {self._repository.path_of(file): self.values_in(file).keys() for file in given}
        if replaces_search(given_keys, found_keys, self._repository):
            return []
        return [path for path in self.chosen(folder, module) if not self._modules.read(path)[1]]

    def _may_be_for_production(self, path: str) -> bool:
        """Return False if a file's contents select a non-production environment while its name shows none."""
        if read_path(self._repository.name_of(path)).label is not None:
            return True
        environments = [value.text or "" for name, value in self.values_of(path).items() if names_environment(name)]
        return self._repository.keeps(RestrictedToEnvironments(path, "Terraform variable file", environments))

    def _is_for(self, path: str, folder: str, module: Module, *, is_own: bool) -> bool:
        """Return whether a variable file may be meant for the root module in a folder. `is_own`: it lies below it."""
        relative_path = posixpath.relpath(f"/{path}", f"/{folder}")
        is_test_or_example = purpose_of(relative_path) and not self._repository.is_stated(path)
        if is_test_or_example or not self._repository.allows(path):
            return False
        if is_own:
            return True
        # In a folder that several root modules share, a file may be named after one of them.
        folder_words = set(map(words_of, folder.split("/")))
        is_for_other_root = any(
            words in self._module_names and words not in folder_words for words in read_path(path).rest
        )
        if is_for_other_root:
            return False
        variables_in_file = self.values_of(path).keys()
        return not variables_in_file.isdisjoint(module.variables)

    def values(self, paths: Iterable[str]) -> dict[str, Value]:
        """Return the merged values of variable files. Later files win."""
        return layered(map(self.values_of, paths))

    def report_faults(self, paths: Iterable[str]) -> None:
        """Record each of these variable files that cannot be read or parsed."""
        for path in paths:
            if fault := self._modules.read(path)[1]:
                is_invalid = terraform_rejects(self._repository, path)
                is_secret = not is_invalid and is_auxiliary("file", posixpath.basename(path))
                advice = "replace it with a readable copy before the check"
                self._repository.skip(
                    Gap(path, "variable file", fault, advice, is_rejected=is_invalid, is_secret=is_secret)
                )

    def values_of(self, path: str) -> dict[str, Value]:
        """Return the values of a variable file. If it cannot be read, return an open map: it may set any variable."""
        try:
            return self.values_in(self._repository.open(path))
        except SourceError:
            return OpenMap()

    def values_in(self, file: SourceFile) -> dict[str, Value]:
        """Return the values of an open variable file, as an open map if it has a fault."""
        body, fault = self._modules.parsed(file)
        if file.name.endswith(".json") and not fault:
            try:
                return {name: value_of_part(part) for document in file.documents for name, part in document.items()}
            except LimitError as error:
                self._constants.budget.exceeded[str(error)] = None
                return OpenMap()
        values = ((name, self._constants.once(attribute)) for name, attribute in body.attributes.items())
        return OpenMap(values) if fault else dict(values)


def layered(layers: Iterable[dict[str, Value]]) -> dict[str, Value]:
    """Return the layers merged, with later values winning. The result is open if any layer is."""
    values: dict[str, Value] = {}
    for layer in layers:
        # An unreadable layer is assumed to hold secrets, and to change nothing that is set before it.
        if isinstance(layer, OpenMap):
            values = OpenMap(values)
        values.update(layer)
    return values


def _parent_folders(path: str) -> Iterator[str]:
    """Yield the folders above a path, from the nearest up to the root, which is an empty string."""
    while path:
        path = posixpath.dirname(path)
        yield path


def _lies_in(path: str, folder: str) -> bool:
    return not folder or path.startswith(f"{folder}/")


def _words_of_path(path: str) -> list[str]:
    return [word for step in path.split("/") for word in words_of(step)]


def _is_shared(path: str) -> bool:
    """Return whether a variable file's name says that it is for all environments."""
    return read_path(path).label is None and not _FOR_ALL.isdisjoint(words_of(posixpath.basename(path)))


def _with_companions(best: str, paths: Sequence[str]) -> list[str]:
    """Return the chosen file, after the other files of the same environment in its folder."""
    label = read_path(best).label
    folder = posixpath.dirname(best)
    siblings = [path for path in paths if path != best and posixpath.dirname(path) == folder]
    return [*(path for path in siblings if label is not None and read_path(path).label == label), best]
