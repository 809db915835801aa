"""The configuration of a unit of Terragrunt: includes, locals, inputs and dependencies. Nothing of it is run."""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Iterator, Sequence
from functools import cached_property

from archlint.importers.expanders.hcl import UNIT_FILES
from archlint.importers.expanders.hcl.disk import TOP, FileReader, absolute, path_from
from archlint.importers.expanders.hcl.environment import Environment
from archlint.importers.expanders.hcl.language.limits import MAX_MODULE_DEPTH, Budget, LimitError
from archlint.importers.expanders.hcl.language.parsing import parse
from archlint.importers.expanders.hcl.language.syntax import Block
from archlint.importers.expanders.hcl.language.texts import encode
from archlint.importers.expanders.hcl.language.values import (
    NOT_KNOWN,
    NULL,
    EvaluationError,
    OpenMap,
    Unknown,
    Value,
    as_map,
    as_text,
    within,
)
from archlint.importers.expanders.hcl.modules import Module, Modules
from archlint.importers.expanders.hcl.scope import Namespace
from archlint.importers.expanders.hcl.variable_files import VariableFiles, layered
from archlint.importers.selection.environments import names_environment
from archlint.records import dataclass


@dataclass(frozen=True, slots=True)
class Unit:
    """`outputs_of` gives those of the unit in another folder."""

    folder: str
    modules: Modules
    variable_files: VariableFiles
    budget: Budget
    environment: Environment
    outputs_of: Callable[[str], Value]


class Configuration(FileReader):
    """One file as one unit sees it. `folder` is where its functions start; `child` is what includes it."""

    def __init__(self, unit: Unit, path: str, folder: str, child: Configuration | None = None, depth: int = 0) -> None:
        super().__init__(unit.budget, unit.modules.repository, (folder, posixpath.dirname(path)))
        self.path_of_file, self._unit, self._folder, self._child, self._depth = path, unit, folder, child, depth
        self.body, self.fault = unit.modules.read(path)
        self._file = Module(None, [self.body])
        self._parents: dict[int, Configuration | None] = {}

    @property
    def source(self) -> Value:
        settings = [(file, block) for file, block in self._blocks("terraform") if "source" in block.attributes]
        return settings[-1][0]._attribute(settings[-1][1], "source") if settings else NULL

    @property
    def is_skipped(self) -> bool:
        conditions = [file._attribute(block, "if") for file, block in self._blocks("exclude")]
        return any(value.data is True for value in (self._attribute(self.body, "skip"), *conditions))

    @property
    def included(self) -> list[Configuration]:
        return [parent for _, parent in self._includes if parent is not None]

    @cached_property
    def inputs(self) -> dict[str, Value]:
        """With those of the files that it includes."""
        inputs: dict[str, Value] = {}
        for block, parent in self._includes:
            strategy = self._attribute(block, "merge_strategy").text
            if strategy != "no_merge":
                inputs = layered([inputs, OpenMap() if parent is None else parent.inputs])
        is_deep = any(self._attribute(block, "merge_strategy").text == "deep" for block, _ in self._includes)
        own = _entries(self._attribute(self.body, "inputs"))
        if isinstance(own, OpenMap) or self.fault:
            inputs = OpenMap()
        return _deeply_merged(inputs, own) if is_deep else layered([inputs, own])

    def variable_files(self) -> Iterator[dict[str, Value]]:
        """What the files of `extra_arguments` say."""
        for file, settings in self._blocks("terraform"):
            for extra in settings.of("extra_arguments"):
                for name in ("required_var_files", "optional_var_files", "arguments"):
                    yield from self._variable_files(file._attribute(extra, name), name)

    def generated(self) -> Iterator[Block]:
        """The files of Terraform that `generate` writes into the module."""
        for file, block in self._blocks("generate"):
            contents = file._attribute(block, "contents")
            if contents.text and (file._attribute(block, "path").text or "").endswith(".tf"):
                is_file = contents.origin is not None and contents.origin.file.text == contents.text
                yield (
                    self._unit.modules.parsed(contents.origin.file)[0]
                    if is_file and contents.origin
                    else parse(contents.text)[0]
                )

    def name(self, name: str) -> Value:
        if name == "local":
            known = self._file.locals
            return Value(Namespace(lambda key: self.once(known[key]) if key in known else NOT_KNOWN, known))
        if name == "dependency":
            return Value(Namespace(self._dependency))
        if name == "feature":
            return Value({block.labels[0]: Value({"value": NOT_KNOWN}) for block in self._file.of("feature")})
        if name == "include":
            return Value(Namespace(self._include))
        return NOT_KNOWN

    def call(self, name: str, arguments: Sequence[Value]) -> Value:
        if name not in _WITH_ARGUMENTS:
            place = self._place(name)
            return super().call(name, arguments) if place is None else Value(place)
        self.budget.spend(20)
        if arguments and arguments[0].is_unknown:
            return NOT_KNOWN
        first = as_text(arguments[0]) if arguments else UNIT_FILES[0]
        if name == "get_env":
            return self._variable_of_shell(first, arguments[1:])
        path = self._in_parents(first) if name == "find_in_parent_folders" else self.path(first)
        if path is None or not (name == "find_in_parent_folders" or self.repository.is_file(path)):
            if len(arguments) > 1:
                return arguments[1]
            raise EvaluationError
        if name == "find_in_parent_folders":
            return Value(absolute(path))
        if name == "read_tfvars_file":
            return encode(Value(self._unit.variable_files.values_of(path)))
        return self._other(path, posixpath.dirname(path), None).exposed

    @property
    def exposed(self) -> Value:
        """The file as `read_terragrunt_config` and `include` show it."""
        return Value(Namespace(self._part, ("locals", "inputs")))

    def _part(self, name: str) -> Value:
        if name in ("locals", "dependency"):
            return self.name("local" if name == "locals" else name)
        return Value(self.inputs) if name == "inputs" else NOT_KNOWN

    def _attribute(self, block: Block, name: str) -> Value:
        return self.once(block.attributes[name]) if name in block.attributes else NULL

    def _blocks(self, type: str) -> list[tuple[Configuration, Block]]:
        """Its own come last."""
        return [(file, block) for file in (*self.included, self) for block in file.body.of(type)]

    @property
    def _includes(self) -> list[tuple[Block, Configuration | None]]:
        """Terragrunt includes one level."""
        blocks = list(self.body.of("include")) if self._child is None else []
        for at, block in enumerate(blocks):
            if at not in self._parents:
                self._parents[at] = None
                path = self.path(self._attribute(block, "path").text or "")
                if path is not None and self.repository.is_file(path):
                    self._parents[at] = Configuration(self._unit, path, self._folder, self, self._depth)
        return [(block, self._parents[at]) for at, block in enumerate(blocks)]

    def _other(self, path: str, folder: str, child: Configuration | None) -> Configuration:
        if self._depth >= MAX_MODULE_DEPTH:
            raise LimitError(f"files of Terragrunt read each other more than {MAX_MODULE_DEPTH} deep")
        return Configuration(self._unit, path, folder, child, self._depth + 1)

    def _include(self, name: str) -> Value:
        for block, parent in self._includes:
            if parent is not None and block.labels in ((name,), ()):
                return parent.exposed if block.labels else parent._part(name)
        return NOT_KNOWN

    def _dependency(self, name: str) -> Value:
        blocks = (self._child or self)._blocks("dependency")
        for file, block in reversed(blocks):
            if block.labels == (name,) and (path := file._attribute(block, "config_path").text):
                folder = path_from(self.repository, self._folder, path)
                return NOT_KNOWN if folder is None else Value({"outputs": self._unit.outputs_of(folder)})
        return NOT_KNOWN

    def _place(self, function: str) -> str | None:
        """What the functions of paths give; None for any other function."""
        own = absolute(self._folder)
        parent = own
        if self._child is not None:
            parent = absolute(posixpath.dirname(self.path_of_file))
        elif "include" in function or "parent" in function:
            parent = next((absolute(posixpath.dirname(file.path_of_file)) for file in self.included), own)
        return {
            "get_terragrunt_dir": own,
            "get_original_terragrunt_dir": absolute(self._unit.folder),
            "get_parent_terragrunt_dir": parent,
            "path_relative_to_include": posixpath.relpath(own, parent),
            "path_relative_from_include": posixpath.relpath(parent, own),
            "get_repo_root": TOP,
            "get_path_from_repo_root": posixpath.relpath(own, TOP),
            "get_path_to_repo_root": posixpath.relpath(TOP, own),
        }.get(function)

    def _in_parents(self, name: str) -> str | None:
        folder = self._folder
        while folder:
            folder = posixpath.dirname(folder)
            path = path_from(self.repository, folder, name)
            if path is not None and (self.repository.is_file(path) or self.repository.is_folder(path)):
                return path
        return None

    def _variable_of_shell(self, name: str, default: Sequence[Value]) -> Value:
        """The real variables are never looked at, and any of them may be set where production is deployed."""
        if names_environment(name) and not (value := self._unit.environment.name).is_unknown:
            return value
        return Value(Unknown(options=tuple(default)))

    def _variable_files(self, listed: Value, kind: str) -> Iterator[dict[str, Value]]:
        before = ""
        for value in within([listed]):
            text = as_text(value) if value.is_unknown or value.text else ""
            is_file = kind != "arguments" or text.startswith("-var-file=") or before == "-var-file"
            before = text
            if not text or not is_file:
                continue
            path = None if value.is_unknown else self.path(text.removeprefix("-var-file="))
            if path is not None and self.repository.is_file(path):
                yield self._unit.variable_files.values_of(path)
            elif value.is_unknown or kind != "optional_var_files":
                yield OpenMap()


_WITH_ARGUMENTS = frozenset({"get_env", "find_in_parent_folders", "read_tfvars_file", "read_terragrunt_config"})


def _entries(value: Value) -> dict[str, Value]:
    try:
        return {} if value.data is None else as_map(value)
    except EvaluationError:
        return OpenMap()


def _deeply_merged(base: dict[str, Value], over: dict[str, Value]) -> dict[str, Value]:
    merged = layered([base, over])
    for key in base.keys() & over.keys():
        first, second = base[key].data, over[key].data
        if isinstance(first, dict) and isinstance(second, dict):
            merged[key] = over[key].holding(_deeply_merged(as_map(base[key]), as_map(over[key])))
        elif isinstance(first, list) and isinstance(second, list):
            merged[key] = over[key].holding(first + second)
    return merged
