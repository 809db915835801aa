"""Finds the folders that are applied on their own: Terraform root modules and Terragrunt units."""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from archlint.importers.expanders.hcl import MODULE_FILES, UNIT_FILES
from archlint.importers.expanders.hcl.environment import allowed_environments, plain_words_in, spelling_in
from archlint.importers.expanders.hcl.language.limits import Budget
from archlint.importers.expanders.hcl.language.values import GAP, as_plain_data
from archlint.importers.expanders.hcl.modules import Modules
from archlint.importers.expanders.hcl.root_scopes import ROOT, UNIT, RootScopes, TerraformSurvey
from archlint.importers.expanders.hcl.sources import possible_sources
from archlint.importers.expanders.hcl.variable_files import VariableFileOwners
from archlint.importers.selection.candidates import Evidence
from archlint.importers.selection.environments import read_path
from archlint.importers.selection.evidence import RestrictedToEnvironments, UncalledModule
from archlint.importers.selection.repository import Repository
from archlint.knowledge.words import word_set

_LIBRARIES = word_set("folder of modules")
_STATE_KEYS = ("key", "prefix")


class TerraformRoots:
    """The root modules and units of a repository. `survey` has those of the wanted environment; others are recorded."""

    def __init__(self, repository: Repository) -> None:
        self.repository = repository
        self.budget = Budget()
        self.modules = Modules(repository)
        folders = dict.fromkeys(map(posixpath.dirname, repository.named(*MODULE_FILES)))
        self._folders = list(filter(self._is_module, folders))
        self._units = {posixpath.dirname(path): path for path in repository.named(*UNIT_FILES)}
        environment_spelling = (
            spelling_in(repository, repository.named("*.hcl", *MODULE_FILES)) if self._units else None
        )
        owners = VariableFileOwners.among(repository, {*self._folders, *self._units})
        # Choosing the roots already evaluates HCL, so start with a partial survey and complete it afterwards.
        survey = TerraformSurvey(self._units, owners, tuple(repository.named("atmos.yaml")), environment_spelling)
        self._scopes = RootScopes(self.modules, survey, self.budget)
        self._possible_callees = self._find_possible_callees()
        wanted = tuple(self._wanted_folders())
        uses_pipeline_variables = wanted and not repository.inventory.choice.var_files
        pipeline_variables = tuple(sorted(repository.pipelines.terraform_variables)) if uses_pipeline_variables else ()
        self.survey = replace(
            survey,
            wanted=wanted,
            states=tuple(self._state_keys(wanted)),
            passed=pipeline_variables,
            possible_callees=self._possible_callees,
        )

    def _wanted_folders(self) -> list[str]:
        """Return the folders of the root modules and units that deploy the wanted environment.

        A root module is one that no other module or unit calls. The selection rules then drop unused library modules
        and other environments.
        """
        units = self._applied_units()
        roots = self._root_modules(units)
        units = [unit for unit in units if not self._scopes.configuration(unit).is_skipped]
        evidence = Evidence(self._contents, variables=self._plain_words)
        roots = self.repository.select(roots, ROOT, evidence)
        restricted = (
            RestrictedToEnvironments(folder, ROOT, allowed_environments(self.modules.module(folder)))
            for folder in roots
        )
        roots = [root.path for root in self.repository.keep(restricted)]
        return [*roots, *self.repository.select(units, UNIT, evidence)]

    def _root_modules(self, units: list[str]) -> list[str]:
        """Return the modules that nothing calls, without those that selection takes for unused libraries."""
        called = self._called_folders(units)
        uncalled = [folder for folder in self._folders if folder not in called and folder not in units]
        applied = {*units, *filter(self._seems_applied, uncalled)}
        callees = {folder for folder in called if folder}
        doubtful = (
            UncalledModule(folder, "Terraform module", callees, applied) for folder in uncalled if folder not in applied
        )
        accepted = applied.union(module.path for module in self.repository.keep(doubtful))
        return [folder for folder in uncalled if folder in accepted]

    def _called_folders(self, units: list[str]) -> set[str | None]:
        """Return the folders that units and modules call, ignoring calls from tests. None is a remote module."""
        called: set[str | None] = set(self._possible_callees)
        for unit in filter(self._is_deployable, units):
            called.add(self._scopes.sources.folder(unit, self._scopes.configuration(unit).source))
        for caller in filter(self._is_deployable, self._folders):
            for callee in self._scopes.sources.callees(caller):
                if not self._is_test_or_copy_of(caller, callee):
                    called.add(callee)
        symlink_targets = {self.repository.real(folder) for folder in called if folder}
        return called | symlink_targets

    def _find_possible_callees(self) -> tuple[str, ...]:
        """Return the modules that a source with variables may name. Their defaults say nothing about production."""
        callers = filter(self._is_deployable, self._folders)
        calls = {(caller, callee) for caller in callers for callee in self._matches_of_sources(caller)}
        # Modules that may call each other, such as those of two environments, are both roots.
        return tuple(sorted({callee for caller, callee in calls if (callee, caller) not in calls}))

    def _matches_of_sources(self, caller: str) -> Iterator[str]:
        sources = self._scopes.sources
        for block, source in sources.calls(caller):
            for text in (text for text in possible_sources(source) if GAP in text):
                names_a_folder = any(map(str.isalnum, text))
                for folder in sources.matches(caller, block, text, self._folders):
                    is_root = self.modules.module(folder).backends if names_a_folder else self._seems_applied(folder)
                    if not is_root:
                        yield folder

    def _is_module(self, folder: str) -> bool:
        """Return whether a folder has blocks other than variables and providers, or has a file that can't be parsed."""
        module = self.modules.module(folder)
        return bool(module.faults) or any(key[0] not in ("variable", "provider") for key in module.blocks)

    def _contents(self, folder: str) -> set[str]:
        """Return what a folder deploys, to compare it with others: a unit's module source, else its addresses."""
        if folder in self._units and (source := self._scopes.configuration(folder).source).data is not None:
            if local_folder := self._scopes.sources.folder(folder, source):
                return {local_folder}
            address_without_ref, _, _ = str(as_plain_data(source)).partition("?")
            return {address_without_ref}
        return self.modules.module(folder).addresses

    def _plain_words(self, folder: str) -> dict[str, str]:
        """Return the variables that a root module or unit sets to a single word, with that word."""
        if folder in self._units:
            return plain_words_in(self.repository, [self._units[folder]])
        automatic = self._scopes.variable_files.automatic(folder)
        in_module = plain_words_in(self.repository, self.modules.paths_in(folder))
        return in_module | plain_words_in(self.repository, automatic)

    def _is_deployable(self, folder: str) -> bool:
        """Return whether a folder is meant to be deployed, and not for examples, tests or the like."""
        # A module that only an example calls may still be the root of its repository.
        return self.repository.purpose_of(folder) is None

    def _is_test_or_copy_of(self, caller: str, callee: str) -> bool:
        """Return whether the caller only tests or copies a production root, as `infra-dev` does next to `infra`."""
        environment = read_path(self.repository.name_of(caller)).label
        if environment is None or self.repository.is_wanted(caller):
            return False
        is_copy = bool(self.repository.stage_of(caller)) and caller.startswith(callee)
        return is_copy or (environment.kind == "test" and self._seems_applied(callee))

    def _seems_applied(self, folder: str) -> bool:
        """Return whether a module has a sign of being a root: a backend, a provider, or automatic variable files."""
        module = self.modules.module(folder)
        # Under a folder such as `modules`, a provider block is no sign of a root.
        has_provider = _LIBRARIES.isdisjoint(folder.split("/")) and module.of("provider")
        return bool(module.backends or has_provider or self._scopes.variable_files.automatic(folder))

    def _applied_units(self) -> list[str]:
        """Return the folders of the Terragrunt units that have a module and that no other unit includes."""
        configurations = {folder: self._scopes.configuration(folder) for folder in self._units}
        included = {file.path_of_file for configuration in configurations.values() for file in configuration.included}
        return [
            folder
            for folder, configuration in configurations.items()
            if configuration.path_of_file not in included
            and (configuration.source.data is not None or configuration.fault or self.modules.paths_in(folder))
        ]

    def _state_keys(self, folders: Iterable[str]) -> Iterator[tuple[str, str]]:
        """Yield each state key or prefix in the backends of these folders, with its folder."""
        for folder in folders:
            for block in self.modules.module(folder).backends:
                for name in _STATE_KEYS:
                    if key := block.text(name):
                        yield key, folder
