"""Which variable files a root module is applied with, and what they say."""

from __future__ import annotations

import posixpath
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from archlint.importers.expanders.hcl.language.expressions import Evaluator
from archlint.importers.expanders.hcl.language.limits import Budget, LimitError
from archlint.importers.expanders.hcl.language.values import NOT_KNOWN, OpenMap, Value, of_part
from archlint.importers.expanders.hcl.modules import Module, Modules, is_refused
from archlint.importers.selection.environments import read_path, words_of
from archlint.importers.selection.purposes import purpose_of
from archlint.importers.selection.repository import Repository
from archlint.knowledge.words import word_set
from archlint.production.parts import SourceError, SourceFile
from archlint.records import dataclass

VARIABLE_FILES = ("*.tfvars", "*.tfvars.json")
_AUTOMATIC = (".auto.tfvars", ".auto.tfvars.json")
_FOR_ALL = word_set("variables for all environments")
_NOT_VALUES = word_set("variable file without values")
_LEVELS_UP = 3


class _Constants(Evaluator):
    def name(self, name: str) -> Value:
        return NOT_KNOWN


@dataclass(frozen=True, slots=True)
class Owners:
    """`of` has each variable file, with the nearest module or unit above it. `names` are the words of these folders."""

    of: Mapping[str, str | None]
    names: Collection[tuple[str, ...]]

    @classmethod
    def among(cls, repository: Repository, folders: Collection[str]) -> Owners:
        paths = (path for path in repository.named(*VARIABLE_FILES) if _NOT_VALUES.isdisjoint(_words(path)[-3:]))
        owners = {path: next((at for at in _above(path) if at in folders), None) for path in paths}
        return cls(owners, dict.fromkeys(sorted(words_of(posixpath.basename(folder)) for folder in folders)))


class VariableFiles:
    def __init__(self, modules: Modules, owners: Owners, budget: Budget) -> None:
        self._modules, self._repository = modules, modules.repository
        self._owners, self._names = owners.of, owners.names
        self._constants = _Constants(budget)

    def automatic(self, folder: str) -> list[str]:
        """Those that Terraform reads without being told, in its order."""
        paths = self._repository.files_in(folder)
        named = [path for path in paths if posixpath.basename(path) in ("terraform.tfvars", "terraform.tfvars.json")]
        return list(filter(self._repository.allows, named + [path for path in paths if path.endswith(_AUTOMATIC)]))

    def chosen(self, folder: str, module: Module) -> list[str]:
        """Those of the wanted environment, after those for all environments. The nearest folder that has any wins."""
        automatic = self.automatic(folder)
        own = [path for path, owner in self._owners.items() if owner == folder and path not in automatic]
        nearby = (
            [path for path, owner in self._owners.items() if owner in (None, above) and _lies_in(path, above)]
            for above in list(_above(folder))[:_LEVELS_UP]
        )
        shared: dict[str, None] = {}
        for paths in (own, *nearby):
            fitting = [path for path in paths if self._is_for(path, folder, module, is_own=paths is own)]
            shared.update((path, None) for path in fitting if _is_shared(path))
            others = [path for path in fitting if path not in shared]
            if (best := self._repository.choose(others, or_any=paths is own and not automatic)) is not None:
                return [*reversed(shared), *_companions(best, others)]
        return list(reversed(shared))

    def _is_for(self, path: str, folder: str, module: Module, *, is_own: bool) -> bool:
        is_aside = purpose_of(posixpath.relpath(f"/{path}", f"/{folder}")) and not self._repository.is_stated(path)
        if is_aside or not self._repository.allows(path):
            return False
        if is_own:
            return True
        # In a folder that several root modules share, a file may be named after one of them.
        own = set(map(words_of, folder.split("/")))
        is_of_other = any(words in self._names and words not in own for words in read_path(path).rest)
        return not is_of_other and not self.values_of(path).keys().isdisjoint(module.variables)

    def values(self, paths: Iterable[str]) -> dict[str, Value]:
        return layered(map(self.values_of, paths))

    def tell_faults(self, paths: Iterable[str]) -> None:
        for path in paths:
            if fault := self._modules.read(path)[1]:
                advice = "give a readable one with `--var-file`"
                self._repository.unread(
                    path, "variable file", fault, advice, is_refused=is_refused(self._repository, path)
                )

    def values_of(self, path: str) -> dict[str, Value]:
        """A file that cannot be read may set any variable."""
        try:
            return self.values_in(self._repository.open(path))
        except SourceError:
            return OpenMap()

    def values_in(self, file: SourceFile) -> dict[str, Value]:
        body, fault = self._modules.parsed(file)
        if file.name.endswith(".json") and not fault:
            try:
                return {name: of_part(part) for document in file.documents for name, part in document.items()}
            except LimitError as error:
                self._constants.budget.exceeded[str(error)] = None
                return OpenMap()
        values = ((name, self._constants.once(attribute)) for name, attribute in body.attributes.items())
        return OpenMap(values) if fault else dict(values)


def layered(layers: Iterable[dict[str, Value]]) -> dict[str, Value]:
    """Later ones win. One that cannot be read is taken to hold secrets, and to change nothing that is set before it."""
    values: dict[str, Value] = {}
    for layer in layers:
        values = OpenMap(values) if isinstance(layer, OpenMap) else values
        values.update(layer)
    return values


def _above(path: str) -> Iterator[str]:
    while path:
        path = posixpath.dirname(path)
        yield path


def _lies_in(path: str, folder: str) -> bool:
    return not folder or path.startswith(f"{folder}/")


def _words(path: str) -> list[str]:
    return [word for step in path.split("/") for word in words_of(step)]


def _is_shared(path: str) -> bool:
    return read_path(path).label is None and not _FOR_ALL.isdisjoint(words_of(posixpath.basename(path)))


def _companions(best: str, paths: Sequence[str]) -> list[str]:
    """The chosen file, after the others of the same environment in its folder."""
    label, folder = read_path(best).label, posixpath.dirname(best)
    beside = [path for path in paths if path != best and posixpath.dirname(path) == folder]
    return [*(path for path in beside if label is not None and read_path(path).label == label), best]
