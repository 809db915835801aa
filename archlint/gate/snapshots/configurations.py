"""Chooses the configuration that checks a change: that of the base, unless the change repairs it."""

from __future__ import annotations

import os
from collections.abc import Sequence
from contextlib import suppress

from msgspec.structs import replace

from archlint.engine.configuration.file import ConfigurationFile
from archlint.engine.configuration.search import Configuration, Configurations
from archlint.files.discovery import READ_AT_MOST
from archlint.files.errors import UsageError
from archlint.files.revision import Revision
from archlint.files.tree import DISK, Tree
lazy from archlint.engine.configuration.repaired import without_added_suppressions, without_unknown_selectors
lazy from archlint.engine.configuration.settings import verify, verify_required_plugins
lazy from archlint.engine.live.choice import configured_choice
lazy from archlint.engine.registration import load_registry
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.engine.suppression.baseline_file import read_baseline
lazy from archlint.files.files import Files
lazy from archlint.importers.importing import AUTO, SourceRequest, import_sources

_KEYS_THAT_NAME_FILES = ("rules", "baseline")


class ChangeConfigurations(Configurations):
    """Finds the configurations of a base revision. A changed one must load too: it will check all later changes.

    `rules` are the rule files of the command line, which replace those of the configuration.
    """

    def __init__(
        self, only: str | None, isolated: bool, places: Sequence[str], base: Revision, rules: Sequence[str]
    ) -> None:
        super().__init__(only, isolated, places, base)
        self._head_files = base.head.with_untracked
        self._head_configurations = self.at(self._head_files)
        self._base = base
        self._rules = rules
        self._chosen_by_ids: dict[tuple[int, int], Configuration] = {}

    def of_folder(self, folder: str) -> Configuration:
        """Return the configuration that checks the change in this folder. Raises UsageError if the head's is broken."""
        head = self._head_configurations.of_folder(folder)
        try:
            base = super().of_folder(folder)
        except UsageError:
            base = None
        key = id(head), id(base)
        if key not in self._chosen_by_ids:
            self._chosen_by_ids[key] = self._choose_configuration(head, base, is_of_run=folder == os.getcwd())
        return self._chosen_by_ids[key]

    def _choose_configuration(
        self, head: Configuration, base: Configuration | None, *, is_of_run: bool
    ) -> Configuration:
        """Return the base configuration if it loads, and otherwise the head's without its new suppressions."""
        if base is not None and _contents(base, self._files) == _contents(head, self._head_files):
            return base
        # The head's configuration will check all later changes, so its errors are raised even if it isn't used now.
        self._verify_loads(head, head if is_of_run else self._head_configurations.of_run(), self._head_files)
        selects_other_environment = base is None or _environment_choice(base) != _environment_choice(head)
        if selects_other_environment:
            _verify_choice(head, self._head_files)
        if base is not None:
            with suppress(UsageError):
                self._verify_loads(base, base if is_of_run else self.of_run(), self._files)
                if selects_other_environment:
                    _verify_choice(base, self._base.tree)
                return base
        return self._fall_back_to_head(head, is_of_run=is_of_run)

    def _fall_back_to_head(self, head: Configuration, *, is_of_run: bool) -> Configuration:
        """Return the head's configuration without its new suppressions and what the base can't load. Add a note."""
        self.left_out.append(
            f"the configuration at {self._files.label.removesuffix(':')} fails to load, so the new one is used "
            "without its new suppressions"
        )
        self.taken_from_head.update(file.path for file in head.files)
        files = tuple(self._without_broken_files(without_added_suppressions(file, self._files)) for file in head.files)
        registry = self._registry(Configuration(files) if is_of_run else self.of_run(), self._files)
        return Configuration(tuple(without_unknown_selectors(file, registry) for file in files))

    def _verify_loads(self, configuration: Configuration, run_configuration: Configuration, files: Files) -> None:
        """Raise UsageError if a run with this configuration would fail on its rules, options, plugins or baseline."""
        registry = self._registry(run_configuration, files)
        verify(configuration, registry)
        verify_required_plugins(run_configuration, registry)
        for path in run_configuration.paths("baseline"):
            _load_file("baseline", path, files)

    def _registry(self, run_configuration: Configuration, files: Files) -> Registry:
        """Return the registry with the rule files of the command line, or else those of the configuration."""
        return load_registry(rules=self._rules or run_configuration.paths("rules"), source=files, deferred=True)

    def _without_broken_files(self, file: ConfigurationFile) -> ConfigurationFile:
        """Return the file without `rules`, `baseline` or `env` if what they name is broken in the base revision.

        These are read from the base revision, and the change may be their repair.
        """
        data = dict(file.data)
        for key in _KEYS_THAT_NAME_FILES:
            try:
                for path in Configuration((file,)).paths(key):
                    _load_file(key, path, self._files)
            except UsageError:
                del data[key]
        try:
            _verify_choice(Configuration((file,)), self._base.tree)
        except UsageError:
            data.pop("env", None)
        return replace(file, data=data)


def _environment_choice(configuration: Configuration) -> list[object]:
    """Return the values of `env` and `applications`, with None for one that isn't set."""
    return [setting and setting.value for setting in map(configuration.stated, ("env", "applications"))]


def _verify_choice(configuration: Configuration, tree: Tree) -> None:
    """Raise UsageError if `applications` names a missing folder, or `env` an environment that does not exist."""
    if not any(_environment_choice(configuration)):
        return
    choice = configured_choice(configuration)
    # Only an import finds the environments.
    if env := configuration.stated("env"):
        try:
            import_sources([SourceRequest(AUTO, (configuration.files[-1].folder,))], choice=choice, tree=tree)
        except UsageError as error:
            raise env.error(str(error)) from error


def _load_file(key: str, path: str, files: Files) -> None:
    """Load a rule file or a baseline, only to raise UsageError if it is broken."""
    if key == "rules":
        load_registry(rules=[path], source=files, deferred=True)
    else:
        # A baseline that the change adds is on the disk, but not in the base revision's `files`.
        read_baseline(path, load_registry(deferred=True), must_exist=not DISK.is_file(path), files=files)


def _contents(configuration: Configuration, files: Files) -> list[object]:
    """Return the settings of a configuration and the contents of the files that it names, to compare revisions."""
    paths = (path for key in _KEYS_THAT_NAME_FILES for path in configuration.paths(key))
    file_contents = [files.content(path, READ_AT_MOST) for path in paths if files.is_file(path)]
    return [*((file.path, file.data) for file in configuration.files), *file_contents]
