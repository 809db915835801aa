"""Which folders are applied on their own: root modules of Terraform, and units of Terragrunt."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator
from functools import cached_property, partial
from itertools import count

from archlint.importers.drafting.names import as_name
from archlint.importers.expanders.hcl import MODULE_FILES, UNIT_FILES
from archlint.importers.expanders.hcl.deployment import Deployment
from archlint.importers.expanders.hcl.environment import Environment, spelling_in
from archlint.importers.expanders.hcl.language.limits import Budget
from archlint.importers.expanders.hcl.language.values import NOT_KNOWN, OpenMap, Value, as_text, plain, within
from archlint.importers.expanders.hcl.modules import Module, Modules
from archlint.importers.expanders.hcl.scope import Inputs, Scope
from archlint.importers.expanders.hcl.sources import ModuleSources
from archlint.importers.expanders.hcl.terragrunt import Configuration, Unit
from archlint.importers.expanders.hcl.variable_files import VariableFiles, layered
from archlint.importers.selection.candidates import Evidence
from archlint.importers.selection.environments import names_environment
from archlint.importers.selection.evidence import UncalledModule
from archlint.importers.selection.repository import Repository
from archlint.knowledge.words import word_set
from archlint.production.parts import Origin, SourceError

ROOT, UNIT = "Terraform root module", "Terragrunt unit"
_LIBRARIES = word_set("folder of modules")
_STATE_KEYS = ("key", "prefix")


class Roots:
    def __init__(self, repository: Repository) -> None:
        self.repository, self.budget, self.modules = repository, Budget(), Modules(repository)
        self._sources = ModuleSources(self.modules)
        folders = dict.fromkeys(map(posixpath.dirname, repository.named(*MODULE_FILES)))
        self._folders = list(filter(self._is_module, folders))
        self._units = {posixpath.dirname(path): path for path in repository.named(*UNIT_FILES)}
        self._variable_files = VariableFiles(self.modules, {*self._folders, *self._units}, self.budget)
        given = repository.given(repository.inventory.choice.var_files)
        for file in given if self._folders or self._units else ():
            if file.name.endswith((".tfvars", ".tfvars.json")) and (fault := self.modules.parsed(file)[1]):
                raise SourceError(file.name, fault)
        self._given = layered(map(self._variable_files.values_in, given)) if given else None
        self._ids = (f"{as_name(repository.shown(repository.folder))}:hcl:{number:07}" for number in count())
        self._stacks = repository.named("atmos.yaml")
        self._configurations: dict[str, Configuration] = {}
        self._scopes: dict[str, Scope | None] = {}
        self.wanted: list[str] = []
        """The folders of the wanted environment. All others are recorded."""
        self.wanted = self._wanted()

    def form_of(self, folder: str) -> str:
        return UNIT if folder in self._units else ROOT

    def searched(self, folder: str) -> str:
        """From the folder that was given."""
        return posixpath.relpath(f"/{folder}", f"/{self.repository.folder}")

    def _wanted(self) -> list[str]:
        units = self._applied_units()
        called = {self._sources.folder(unit, self._configuration(unit).source) for unit in units if self._is_real(unit)}
        called.update(callee for folder in self._folders if self._is_real(folder) for callee in self._callees(folder))
        free = [folder for folder in self._folders if folder not in called and folder not in units]
        applied = {*units, *filter(self._shows_use, free)}
        callees = set(filter(None, called))
        uncalled = (UncalledModule(own, "Terraform module", callees, applied) for own in free if own not in applied)
        kept = applied.union(module.path for module in self.repository.keep(uncalled))
        roots = [folder for folder in free if folder in kept]
        units = [unit for unit in units if not self._configuration(unit).is_skipped]
        evidence = Evidence(self._contents)
        return [*self.repository.select(roots, ROOT, evidence), *self.repository.select(units, UNIT, evidence)]

    def scope(self, folder: str) -> Scope | None:
        """None for a unit whose module cannot be read."""
        if folder not in self._scopes:
            self._scopes[folder] = None
            self._scopes[folder] = self._of_unit(folder) if folder in self._units else self._of_root(folder)
        return self._scopes[folder]

    def _is_module(self, folder: str) -> bool:
        """A folder with declarations of variables alone, which others link to, is none."""
        module = self.modules.module(folder)
        return bool(module.faults) or any(key[0] not in ("variable", "provider") for key in module.blocks)

    def _contents(self, folder: str) -> set[str]:
        if folder in self._units and (source := self._configuration(folder).source).data is not None:
            return {self._sources.folder(folder, source) or str(plain(source)).partition("?")[0]}
        return self.modules.module(folder).addresses

    def _is_real(self, folder: str) -> bool:
        """An example that calls a module does not make that any less the root of its repository."""
        return self.repository.purpose_of(folder) is None

    def _callees(self, folder: str) -> Iterator[str | None]:
        for block in self.modules.module(folder).of("module"):
            if (callee := self._sources.folder(folder, Value(block.text("source")))) != folder:
                yield callee

    def _shows_use(self, folder: str) -> bool:
        module = self.modules.module(folder)
        has_provider = _LIBRARIES.isdisjoint(folder.split("/")) and module.of("provider")
        return bool(module.backends or has_provider or self._variable_files.automatic(folder))

    def _applied_units(self) -> list[str]:
        """A file that others include is no unit."""
        configurations = {folder: self._configuration(folder) for folder in self._units}
        included = {file.path_of_file for own in configurations.values() for file in own.included}
        return [
            folder
            for folder, own in configurations.items()
            if own.path_of_file not in included
            and (own.source.data is not None or own.fault or self.modules.paths_in(folder))
        ]

    def _configuration(self, folder: str) -> Configuration:
        if folder not in self._configurations:
            environment = self._environment(folder, [self._units[folder]])
            unit = Unit(folder, self.modules, self._variable_files, self.budget, environment, self._outputs_of)
            self._configurations[folder] = Configuration(unit, self._units[folder], folder)
        return self._configurations[folder]

    def _environment(self, folder: str, files: list[str]) -> Environment:
        paths = [folder, *files, *self.modules.paths_in(folder)]
        if folder in self._units:
            return Environment(self.repository, paths, lambda: self._spelling_anywhere)
        return Environment(self.repository, paths, partial(self._spelling_of_callees, folder))

    @cached_property
    def _spelling_anywhere(self) -> str | None:
        return spelling_in(self.repository, self.repository.named("*.hcl", *MODULE_FILES))

    def _spelling_of_callees(self, folder: str) -> str | None:
        folders = [folder]
        for caller in folders:
            folders += [callee for callee in dict.fromkeys(self._callees(caller)) if callee and callee not in folders]
        return spelling_in(self.repository, [path for callee in folders[1:] for path in self.modules.paths_in(callee)])

    def _of_root(self, folder: str) -> Scope | None:
        module = self.modules.module(folder)
        paths = self._variable_files.automatic(folder)
        paths += self._variable_files.chosen(folder, module) if self._given is None else []
        values = self._variable_files.values(paths)
        self._variable_files.tell_faults(paths)
        for path in self._stacks if self._given is None else ():
            self.repository.unread(
                path, "Atmos configuration", "its stacks set variables", "give them with `--var-file`"
            )
            values = OpenMap(values)
        return self._scope(folder, module, values, self._environment(folder, paths), self.modules.paths_in(folder))

    def _of_unit(self, folder: str) -> Scope | None:
        own = self._configuration(folder)
        if own.fault:
            self.repository.unread(own.path_of_file, UNIT, own.fault)
        environment = self._environment(folder, [own.path_of_file])
        name, deployment = posixpath.basename(folder), self._deployment((folder,), environment)
        is_here = own.source.data is None
        module = (
            self.modules.module(folder) if is_here else deployment.module(name, folder, own.source, own.path_of_file)
        )
        if module is None:
            return None
        # Terragrunt copies the files of the unit next to those of the module.
        parts = [module] if module.folder == folder else [module, self.modules.module(folder)]
        bodies = [*(body for part in parts for body in part.bodies), *own.generated()]
        whole = Module(module.folder, bodies, [fault for part in parts for fault in part.faults])
        automatic = [
            path for part in parts if part.folder is not None for path in self._variable_files.automatic(part.folder)
        ]
        values = layered([own.inputs, self._variable_files.values(automatic), *own.variable_files()])
        return self._scope(folder, whole, values, environment, [own.path_of_file])

    def _scope(
        self, folder: str, module: Module, values: dict[str, Value], environment: Environment, paths: list[str]
    ) -> Scope | None:
        file = next(filter(None, map(self.repository.file, paths)), None)
        if file is None:
            self.repository.unread(paths[0] if paths else folder, self.form_of(folder), "none of its files can be read")
            return None
        passed = self.repository.pipelines.terraform_variables if self._given is None else ()
        hidden = {name: NOT_KNOWN for name in module.variables if name in passed and not names_environment(name)}
        values = layered([hidden, values, self._given or {}])
        inputs = Inputs({name: partial(values.__getitem__, name) for name in values}, isinstance(values, OpenMap))
        folders = (folder,) if module.folder is None else (module.folder, folder)
        source = self._configuration(folder).source.origin if folder in self._units else None
        origin = source if source is not None and source.file is file else Origin(file, 0, 0)
        return Scope(self._deployment(folders, environment), module, inputs, origin)

    def _deployment(self, folders: tuple[str, ...], environment: Environment) -> Deployment:
        return Deployment(self.repository, self._sources, self.budget, folders, environment, self._ids, self._state)

    def _outputs_of(self, folder: str) -> Value:
        scope = self.scope(folder) if folder in self._units and folder in self.wanted else None
        return NOT_KNOWN if scope is None else scope.outputs

    def _state(self, config: Value) -> Value:
        """The outputs of the only root module whose backend has the key that a `terraform_remote_state` names."""
        named = {as_text(value) for value in within([config]) if value.text}
        folders = [folder for key, folder in self._states if key in named]
        scope = self.scope(folders[0]) if len(folders) == 1 else None
        return NOT_KNOWN if scope is None else scope.outputs

    @cached_property
    def _states(self) -> list[tuple[str, str]]:
        backends = ((folder, block) for folder in self.wanted for block in self.modules.module(folder).backends)
        return [(key, folder) for folder, block in backends for name in _STATE_KEYS if (key := block.text(name))]
