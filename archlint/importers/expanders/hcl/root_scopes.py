"""Prepares a root module or a Terragrunt unit for evaluation, with its inputs."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Mapping
from functools import partial

from msgspec import Struct

from archlint.importers.expanders.hcl.deployment import Deployment
from archlint.importers.expanders.hcl.environment import Environment, spelling_in
from archlint.importers.expanders.hcl.language.limits import Budget
from archlint.importers.expanders.hcl.language.values import NOT_KNOWN, OpenMap, Value, as_text, walk_values
from archlint.importers.expanders.hcl.modules import Module, Modules
from archlint.importers.expanders.hcl.scope import ModuleInputs, Scope
from archlint.importers.expanders.hcl.sources import ModuleSources
from archlint.importers.expanders.hcl.terragrunt import TerragruntFile, TerragruntUnit
from archlint.importers.expanders.hcl.variable_files import VariableFileOwners, VariableFiles, layered
from archlint.importers.selection.environments import names_environment
from archlint.importers.selection.gaps import Gap
from archlint.production.parts import Origin, SourceError, SourceFile

ROOT, UNIT = "Terraform root module", "Terragrunt unit"
_KEYS_OF_CALL = ("inputs", "terraform", "source", "include")
"""What a unit calls its module with, the most telling first."""
_KEY_OF_CALL = re.compile(r"^(inputs|terraform|include)\b|^[ \t]+(source)\b", re.MULTILINE)


class TerraformSurvey(Struct, frozen=True):
    """All that one root module may know of the whole repository."""

    units: Mapping[str, str]
    """The file of each folder that has a unit."""
    owners: VariableFileOwners
    stacks: tuple[str, ...]
    """The configurations of Atmos."""
    spelling: str | None
    """How most files spell the wanted environment, if there are units."""
    wanted: tuple[str, ...] = ()
    states: tuple[tuple[str, str], ...] = ()
    """The key in the backend of each wanted root module, and its folder."""
    passed: tuple[str, ...] = ()
    """The variables that pipelines set."""
    possible_callees: tuple[str, ...] = ()
    """The modules that a `source` with variables may name."""

    def form_of(self, folder: str) -> str:
        """Return what messages call a folder: "Terragrunt unit" or "Terraform root module"."""
        return UNIT if folder in self.units else ROOT


class RootScopes:
    """The scopes of a repository's root modules and units. Raises SourceError for an unreadable `--var-file`."""

    def __init__(self, modules: Modules, survey: TerraformSurvey, budget: Budget) -> None:
        self.repository = modules.repository
        self.modules = modules
        self.survey = survey
        self.budget = budget
        self.sources = ModuleSources(modules, survey.possible_callees)
        self.variable_files = VariableFiles(modules, survey.owners, budget)
        var_files = self.repository.given(self.repository.inventory.choice.var_files)
        has_terraform = bool(survey.owners.names)
        for file in var_files:
            if has_terraform and file.name.endswith((".tfvars", ".tfvars.json")):
                _, fault = modules.parsed(file)
                if fault:
                    raise SourceError(file.name, fault)
        self._var_files = var_files
        self._var_file_values = layered(map(self.variable_files.values_in, var_files)) if var_files else None
        self._configurations: dict[str, TerragruntFile] = {}
        self._scopes: dict[str, Scope | None] = {}

    def scope(self, folder: str) -> Scope | None:
        """Return the cached scope of a root module or unit, or None if its module cannot be read."""
        if folder not in self._scopes:
            self._scopes[folder] = None  # ends the recursion if roots depend on each other
            self._scopes[folder] = self._unit_scope(folder) if folder in self.survey.units else self._root_scope(folder)
        return self._scopes[folder]

    def configuration(self, folder: str) -> TerragruntFile:
        """Return the cached Terragrunt configuration of the unit in a folder."""
        if folder not in self._configurations:
            environment = self._environment(folder, [self.survey.units[folder]])
            unit = TerragruntUnit(folder, self.modules, self.variable_files, self.budget, environment, self._outputs_of)
            self._configurations[folder] = TerragruntFile(unit, self.survey.units[folder], folder)
        return self._configurations[folder]

    def _environment(self, folder: str, files: list[str]) -> Environment:
        """Return the wanted environment as the root module or unit in a folder spells it, with these extra files."""
        paths = [folder, *files, *self.modules.paths_in(folder)]
        if folder in self.survey.units:
            return Environment(self.repository, paths, lambda: self.survey.spelling)
        return Environment(self.repository, paths, partial(self._spelling_of_callees, folder))

    def _spelling_of_callees(self, folder: str) -> str | None:
        """Return how the modules that a folder calls, at any depth, spell the wanted environment, or None."""
        return spelling_in(self.repository, self.sources.files_reached_from(self.sources.callees(folder)))

    def _root_scope(self, folder: str) -> Scope | None:
        """Return the scope of a Terraform root module with the values of its variable files, or None if unreadable."""
        module = self.modules.module(folder)
        paths = self.variable_files.automatic(folder)
        # Choosing opens other environments' files too, which must not count as production's inputs.
        with self.repository.opening_inputs(are_inputs=False):
            if self._var_files:
                paths += self.variable_files.below_given(self._var_files, folder, module)
            else:
                paths += self.variable_files.chosen(folder, module)
        values = self.variable_files.values(paths)
        self.variable_files.report_faults(paths)
        # Atmos stacks aren't read, so without `--var-file` any variable may have a value from there.
        if self._var_file_values is None:
            for path in self.survey.stacks:
                self.repository.skip(
                    Gap(path, "Atmos configuration", "its stacks set variables", "pass the variables with `--var-file`")
                )
                values = OpenMap(values)
        return self._new_scope(folder, module, values, self._environment(folder, paths), self.modules.paths_in(folder))

    def _unit_scope(self, folder: str) -> Scope | None:
        """Return the scope of a Terragrunt unit's module with its inputs, or None if the module cannot be read."""
        configuration = self.configuration(folder)
        if configuration.fault:
            self.repository.skip(Gap(configuration.path_of_file, UNIT, configuration.fault))
        environment = self._environment(folder, [configuration.path_of_file])
        name = posixpath.basename(folder)
        deployment = self._deployment((folder,), environment)
        has_no_source = configuration.source.data is None
        module = (
            self.modules.module(folder)
            if has_no_source
            else deployment.module(name, folder, configuration.source, configuration.path_of_file)
        )
        if module is None:
            return None
        # Terragrunt copies the files of the unit next to those of the module.
        source_modules = [module] if module.folder == folder else [module, self.modules.module(folder)]
        bodies = [*(body for source in source_modules for body in source.bodies), *configuration.generated()]
        combined = Module(module.folder, bodies, [fault for source in source_modules for fault in source.faults])
        automatic_var_files = [
            path
            for source in source_modules
            if source.folder is not None
            for path in self.variable_files.automatic(source.folder)
        ]
        values = layered(
            [configuration.inputs, self.variable_files.values(automatic_var_files), *configuration.variable_files()]
        )
        return self._new_scope(folder, combined, values, environment, [configuration.path_of_file])

    def _new_scope(
        self, folder: str, module: Module, values: dict[str, Value], environment: Environment, paths: list[str]
    ) -> Scope | None:
        """Return a root scope for a module with these variables, or None if none of `paths` can be read."""
        file = next(filter(None, map(self.repository.file, paths)), None)
        if file is None:
            self.repository.skip(
                Gap(paths[0] if paths else folder, self.survey.form_of(folder), "none of its files can be read")
            )
            return None
        inputs = self._root_inputs(folder, module, values)
        search_folders = (folder,) if module.folder is None else (module.folder, folder)

        # A Terragrunt unit is located at its `source` if its own file sets that, and anything else at the file's start.
        source = self.configuration(folder).source.origin if folder in self.survey.units else None
        origin = source if source is not None and source.file is file else Origin(file, 0, 0)
        scope = Scope(self._deployment(search_folders, environment), module, inputs, origin)
        calls_module_in_other_folder = module.folder not in (None, folder)
        if calls_module_in_other_folder:
            scope.call_origins = _call_of_unit(file)
        return scope

    def _root_inputs(self, folder: str, module: Module, values: dict[str, Value]) -> ModuleInputs:
        """Return a root's inputs: unknown for what pipelines set, overridden by `values` and then by `--var-file`."""
        set_by_pipelines = {
            name: NOT_KNOWN.derived("var", Value(name))
            for name in self.survey.passed
            if name in module.variables and not names_environment(name)
        }
        values = layered([set_by_pipelines, values, self._var_file_values or {}])
        sources = self.configuration(folder).written_inputs if folder in self.survey.units else ()
        getters = {name: partial(values.__getitem__, name) for name in values}
        return ModuleInputs(getters, is_open=isinstance(values, OpenMap), sources=sources)

    def _deployment(self, folders: tuple[str, ...], environment: Environment) -> Deployment:
        """Return the context that all modules of one root share."""
        return Deployment(self.repository, self.sources, self.budget, folders, environment, self._remote_state_outputs)

    def _outputs_of(self, folder: str) -> Value:
        """Return the outputs of the wanted Terragrunt unit in a folder, or an unknown value."""
        scope = self.scope(folder) if folder in self.survey.units and folder in self.survey.wanted else None
        return NOT_KNOWN if scope is None else scope.outputs

    def _remote_state_outputs(self, config: Value) -> Value:
        """Return the outputs of the only root module whose backend key a `terraform_remote_state` names, or unknown."""
        texts = {as_text(value) for value in walk_values([config]) if value.text}
        folders = [folder for key, folder in self.survey.states if key in texts]
        scope = self.scope(folders[0]) if len(folders) == 1 else None
        return NOT_KNOWN if scope is None else scope.outputs


def _call_of_unit(file: SourceFile) -> tuple[Origin, ...]:
    """Return where a Terragrunt unit calls its module, as a tuple of at most one origin.

    The origin is the most relevant key, such as `inputs`. The other keys of the call are its aliases.
    """
    origins_by_key: dict[str, list[Origin]] = {key: [] for key in _KEYS_OF_CALL}  # most relevant first
    for match in _KEY_OF_CALL.finditer(file.text):
        top_level_key, nested_key = match.groups()
        key = top_level_key or nested_key
        origins_by_key[key].append(Origin(file, match.end() - len(key), match.end()))
    ranked = [origin for origins in origins_by_key.values() for origin in origins]
    if not ranked:
        return ()
    best, *aliases = ranked
    return (best.also_at(*aliases),)
