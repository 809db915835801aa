"""Reads the configuration of a Terragrunt unit: includes, locals, inputs and dependencies. Nothing is run."""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Iterator, Sequence
from functools import cached_property

from msgspec import Struct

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
    Namespace,
    OpenMap,
    Unknown,
    Value,
    as_map,
    as_text,
    walk_values,
)
from archlint.importers.expanders.hcl.modules import Module, Modules
from archlint.importers.expanders.hcl.variable_files import VariableFiles, layered
from archlint.importers.selection.environments import names_environment

READ_CONFIG = "read_terragrunt_config"


class TerragruntUnit(Struct, frozen=True):
    """The context of one unit. `outputs_of` returns the outputs of the unit in another folder."""

    folder: str
    modules: Modules
    variable_files: VariableFiles
    budget: Budget
    environment: Environment
    outputs_of: Callable[[str], Value]


class TerragruntFile(FileReader):
    """One Terragrunt file as one unit sees it.

    Its functions start in `folder`. `child` is the file that includes it.
    """

    def __init__(
        self, unit: TerragruntUnit, path: str, folder: str, child: TerragruntFile | None = None, depth: int = 0
    ) -> None:
        super().__init__(unit.budget, unit.modules.repository, (folder, posixpath.dirname(path)))
        self.path_of_file = path
        self._unit = unit
        self._folder = folder
        self._included_by = child
        self._depth = depth
        self.body, self.fault = unit.modules.read(path)
        self._file = Module(None, [self.body])
        self._parents: dict[int, TerragruntFile | None] = {}

    @property
    def source(self) -> Value:
        """Return `terraform.source`, from this file or else from an included one, or null."""
        for file, block in reversed(self._blocks("terraform")):
            if "source" in block.attributes:
                return file._attribute(block, "source")
        return NULL

    @property
    def is_skipped(self) -> bool:
        """Return whether `skip` or an `exclude` block switches the unit off."""
        conditions = [file._attribute(block, "if") for file, block in self._blocks("exclude")]
        return any(value.data is True for value in (self._attribute(self.body, "skip"), *conditions))

    @property
    def included(self) -> list[TerragruntFile]:
        """Return the included files that were found."""
        return [parent for _, parent in self._includes if parent is not None]

    @cached_property
    def inputs(self) -> dict[str, Value]:
        """Return the unit's inputs, merged with those of the files that it includes."""
        inputs: dict[str, Value] = {}
        for block, parent in self._includes:
            strategy = self._attribute(block, "merge_strategy").text
            if strategy != "no_merge":
                inputs = layered([inputs, OpenMap() if parent is None else parent.inputs])
        is_deep = any(self._attribute(block, "merge_strategy").text == "deep" for block, _ in self._includes)
        own_inputs = _entries(self._attribute(self.body, "inputs"))
        # Unknown inputs of the unit may override any inherited value.
        if isinstance(own_inputs, OpenMap) or self.fault:
            inputs = OpenMap()
        return _deeply_merged(inputs, own_inputs) if is_deep else layered([inputs, own_inputs])

    @property
    def written_inputs(self) -> tuple[Value, ...]:
        """Return the `inputs` of the included files and of this one, before they are merged."""
        inputs = []
        for block, parent in self._includes:
            unknown_file = self._unknown_file(block) if parent is None else None
            if unknown_file is not None:
                # The include's path is unknown, so record the lookup `unknown_file["inputs"]` for later tracing.
                inputs.append(unknown_file.derived("index", candidates=[unknown_file], key=Value("inputs")))
        inputs += [file._attribute(file.body, "inputs") for file in (*self.included, self)]
        return tuple(inputs)

    def _unknown_file(self, include: Block) -> Value | None:
        """Return the unknown content of an included file, or None if its path is known."""
        path = self._attribute(include, "path")
        return NOT_KNOWN.derived(READ_CONFIG, path) if path.is_unknown else None

    def variable_files(self) -> Iterator[dict[str, Value]]:
        """Yield the values of each variable file that `extra_arguments` names."""
        for file, settings in self._blocks("terraform"):
            for extra in settings.of("extra_arguments"):
                for name in ("required_var_files", "optional_var_files", "arguments"):
                    yield from self._variable_files(file._attribute(extra, name), name)

    def generated(self) -> Iterator[Block]:
        """Yield the body of each Terraform file that a `generate` block writes into the module."""
        for file, block in self._blocks("generate"):
            contents = file._attribute(block, "contents")
            if contents.text and (file._attribute(block, "path").text or "").endswith(".tf"):
                if contents.origin is not None and contents.origin.file.text == contents.text:
                    body, _ = self._unit.modules.parsed(contents.origin.file)  # a whole file, so its values get origins
                else:
                    body, _ = parse(contents.text)
                yield body

    def name(self, name: str) -> Value:
        """Return the value of `local`, `dependency`, `feature` or `include`. Any other name is unknown."""
        if name == "local":
            attributes = self._file.locals
            return Value(
                Namespace(lambda key: self.once(attributes[key]) if key in attributes else NOT_KNOWN, attributes)
            )
        if name == "dependency":
            return Value(Namespace(self._dependency))
        if name == "feature":
            return Value({block.labels[0]: Value({"value": NOT_KNOWN}) for block in self._file.of("feature")})
        if name == "include":
            return Value(Namespace(self._include))
        return NOT_KNOWN

    def call(self, name: str, arguments: Sequence[Value]) -> Value:
        """Return the result of a function, including Terragrunt's, such as `find_in_parent_folders`."""
        if name not in _WITH_ARGUMENTS:
            folder = self._path_function_result(name)
            return super().call(name, arguments) if folder is None else Value(folder)
        self.budget.spend(20)
        if arguments and arguments[0].is_unknown:
            self.budget.has_unknown_path |= name != "get_env"
            return NOT_KNOWN
        # Without an argument, `find_in_parent_folders` looks for `terragrunt.hcl`.
        argument = as_text(arguments[0]) if arguments else UNIT_FILES[0]
        if name == "get_env":
            return self._get_env(argument, arguments[1:])
        result = self._call_file_function(name, argument)
        if result is not None:
            return result
        if len(arguments) > 1:
            return arguments[1]  # the fallback for a missing file
        raise EvaluationError

    def _call_file_function(self, function: str, file_name: str) -> Value | None:
        """Return the result of a Terragrunt function that finds or reads a file, or None if the file is missing."""
        if function == "find_in_parent_folders":
            path = self._find_in_parent_folders(file_name)
            return None if path is None else Value(absolute(path))
        path = self.path(file_name)
        if path is None or not self.repository.is_file(path):
            return None
        if function == "read_tfvars_file":
            return encode(Value(self._unit.variable_files.values_of(path)))
        return self._read_other_file(path, posixpath.dirname(path), child=None).exposed

    @property
    def exposed(self) -> Value:
        """Return the file as the object that `read_terragrunt_config` and `include` show."""
        return Value(Namespace(self._exposed_attribute, ("locals", "inputs")))

    def _exposed_attribute(self, name: str) -> Value:
        """Return the file's `locals`, `dependency` or `inputs`. Any other name is unknown."""
        if name in ("locals", "dependency"):
            return self.name("local" if name == "locals" else name)
        return Value(self.inputs) if name == "inputs" else NOT_KNOWN

    def _attribute(self, block: Block, name: str) -> Value:
        """Return the value of a block's attribute as this file evaluates it, or null if it is not set."""
        return self.once(block.attributes[name]) if name in block.attributes else NULL

    def _blocks(self, type: str) -> list[tuple[TerragruntFile, Block]]:
        """Return the blocks of a type, each with its file: first from the included files, then from this one."""
        return [(file, block) for file in (*self.included, self) for block in file.body.of(type)]

    @property
    def _includes(self) -> list[tuple[Block, TerragruntFile | None]]:
        """Return each `include` block with its file, or with None if that is not found."""
        # Terragrunt includes only one level.
        blocks = list(self.body.of("include")) if self._included_by is None else []
        for index, block in enumerate(blocks):
            if index not in self._parents:
                self._parents[index] = None  # ends the recursion if the path refers to an include
                written_path = self._attribute(block, "path")
                self.budget.has_unknown_path |= written_path.is_unknown
                path = self.path(written_path.text or "")
                if path is not None and self.repository.is_file(path):
                    self._parents[index] = TerragruntFile(self._unit, path, self._folder, self, self._depth)
        return [(block, self._parents[index]) for index, block in enumerate(blocks)]

    def _read_other_file(self, path: str, folder: str, child: TerragruntFile | None) -> TerragruntFile:
        """Return another Terragrunt file for this unit. Raises LimitError if files read each other too deeply."""
        if self._depth >= MAX_MODULE_DEPTH:
            raise LimitError(f"Terragrunt file references are nested more than {MAX_MODULE_DEPTH} levels deep")
        return TerragruntFile(self._unit, path, folder, child, self._depth + 1)

    def _include(self, name: str) -> Value:
        """Return `include.NAME`: the included file with that label, or that attribute of an unnamed one."""
        for block, parent in self._includes:
            if block.labels == (name,):
                if parent is None:
                    return self._unknown_file(block) or NOT_KNOWN
                return parent.exposed
            if not block.labels and parent is not None:
                return parent._exposed_attribute(name)
        return NOT_KNOWN

    def _dependency(self, name: str) -> Value:
        """Return the value of `dependency.NAME`, with the outputs of that unit, or an unknown value."""
        blocks = (self._included_by or self)._blocks("dependency")
        for file, block in reversed(blocks):
            if block.labels == (name,) and (path := file._attribute(block, "config_path").text):
                folder = path_from(self.repository, self._folder, path)
                return NOT_KNOWN if folder is None else Value({"outputs": self._unit.outputs_of(folder)})
        return NOT_KNOWN

    def _path_function_result(self, function: str) -> str | None:
        """Return the result of a path function such as `get_terragrunt_dir`, or None for any other function."""
        match function:
            case "get_terragrunt_dir":
                return absolute(self._folder)
            case "get_original_terragrunt_dir":
                return absolute(self._unit.folder)
            case "get_parent_terragrunt_dir":
                return self._parent_folder()
            case "path_relative_to_include":
                return posixpath.relpath(absolute(self._folder), self._parent_folder())
            case "path_relative_from_include":
                return posixpath.relpath(self._parent_folder(), absolute(self._folder))
            case "get_repo_root":
                return TOP
            case "get_path_from_repo_root":
                return posixpath.relpath(absolute(self._folder), TOP)
            case "get_path_to_repo_root":
                return posixpath.relpath(TOP, absolute(self._folder))
        return None

    def _parent_folder(self) -> str:
        """Return the absolute folder of the included file, or the unit's if it includes none."""
        files = self.included if self._included_by is None else [self]
        return absolute(posixpath.dirname(files[0].path_of_file) if files else self._folder)

    def _find_in_parent_folders(self, name: str) -> str | None:
        """Return the path of the nearest file or folder with this name above the unit, or None."""
        folder = self._folder
        while folder:
            folder = posixpath.dirname(folder)
            path = path_from(self.repository, folder, name)
            if path is not None and (self.repository.is_file(path) or self.repository.is_folder(path)):
                return path
        return None

    def _get_env(self, name: str, default: Sequence[Value]) -> Value:
        """Return the result of `get_env`: the wanted environment if the variable names that, else an unknown value."""
        if names_environment(name) and not (value := self._unit.environment.name).is_unknown:
            return value
        # The real variables are never read, and any of them may be set where production is deployed.
        return Value(Unknown(options=tuple(default)))

    def _variable_files(self, arguments: Value, list_name: str) -> Iterator[dict[str, Value]]:
        """Yield the values of each variable file in one list of `extra_arguments`, or an open map if it is unknown."""
        previous_argument = ""
        for value in walk_values([arguments]):
            text = as_text(value) if value.is_unknown or value.text else ""
            # `*_var_files` list only paths. `arguments` has them as `-var-file=PATH` or `-var-file PATH`.
            is_file = list_name != "arguments" or text.startswith("-var-file=") or previous_argument == "-var-file"
            previous_argument = text
            if not text or not is_file:
                continue
            path = None if value.is_unknown else self.path(text.removeprefix("-var-file="))
            if path is not None and self.repository.is_file(path):
                yield self._unit.variable_files.values_of(path)
            elif value.is_unknown or list_name != "optional_var_files":
                yield OpenMap()


_WITH_ARGUMENTS = frozenset({"get_env", "find_in_parent_folders", "read_tfvars_file", READ_CONFIG})


def _entries(value: Value) -> dict[str, Value]:
    """Return the entries of a map: none for null, and an open map for anything else."""
    try:
        return {} if value.data is None else as_map(value)
    except EvaluationError:
        return OpenMap()


def _deeply_merged(base: dict[str, Value], override: dict[str, Value]) -> dict[str, Value]:
    """Return two maps merged at any depth. Lists are concatenated, and otherwise `override` wins."""
    merged = layered([base, override])
    for key in base.keys() & override.keys():
        first = base[key].data
        second = override[key].data
        if isinstance(first, dict) and isinstance(second, dict):
            merged[key] = override[key].holding(_deeply_merged(as_map(base[key]), as_map(override[key])))
        elif isinstance(first, list) and isinstance(second, list):
            merged[key] = override[key].holding(first + second)
    return merged
