"""Finds the configuration for a folder: the nearest file, and the files that it extends."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from typing import Any

from msgspec import Struct

from archlint.engine.configuration.file import NAMES, PYPROJECT, ConfigurationFile, Mistake, read
from archlint.files.boundary import repository_with, root_of, why_outside
from archlint.files.discovery import shown_path
from archlint.files.errors import UsageError
from archlint.files.tree import DISK
from archlint.manifest.text.problems import Path
from archlint.version import VERSION
lazy from archlint.engine.configuration.keys import mistakes
lazy from archlint.engine.configuration.outside import places_outside
lazy from archlint.engine.configuration.packaged import base_in_plugin
lazy from archlint.engine.configuration.requirements import RequirementError, satisfies
lazy from archlint.files.files import Files
lazy from archlint.files.gitignore import Rules, configured_rules


class ConfiguredValue(Struct, frozen=True):
    """A value in a configuration, with its `file` and its `path` in the settings of that file."""

    value: Any
    file: ConfigurationFile
    path: Path

    @property
    def texts(self) -> list[str]:
        """Return the value of a key that takes one text or a list, as a list."""
        return [self.value] if isinstance(self.value, str) else self.value

    @property
    def origin(self) -> str:
        """Return `file:line:column` of the value's key."""
        return self.file.origin(self.path)

    def located(self, relative: str) -> str:
        """Return the absolute form of a path in the value. It is relative to the folder of the file that sets it."""
        return self.file.located(relative)

    def error(self, message: str, *subpath: str | int) -> UsageError:
        """Return an error with this message, placed at the value or at `subpath` inside it."""
        return self.file.error([Mistake((*self.path, *subpath), message)])


class Configuration(Struct, frozen=True):
    """The files that apply; each extends the file before it. Empty if nothing is configured."""

    files: tuple[ConfigurationFile, ...] = ()

    def stated(self, key: str) -> ConfiguredValue | None:
        """Return the value of a key in the last file that sets it, or None if no file does."""
        for file in reversed(self.files):
            if key in file.data:
                return ConfiguredValue(file.data[key], file, (key,))
        return None

    def lists(self, key: str) -> list[ConfiguredValue]:
        """Return the values of a key whose lists add up: those of plugins, then that of the last other file."""
        values = [ConfiguredValue(file.data[key], file, (key,)) for file in self.files if key in file.data]
        team_values = [setting for setting in values if not setting.file.plugin]
        return [*(setting for setting in values if setting.file.plugin), *team_values[-1:]]

    def texts(self, key: str) -> tuple[str, ...]:
        """Return the strings in the `lists` of a key."""
        return tuple(text for setting in self.lists(key) for text in setting.texts)

    def paths(self, key: str) -> list[str]:
        """Return the absolute paths in the `lists` of a key, each once."""
        return list(dict.fromkeys(setting.located(text) for setting in self.lists(key) for text in setting.texts))

    def exclusion(self) -> tuple[Rules, ...]:
        """Return the patterns of `exclude` as rules. The team's own decide first."""
        lists = reversed(self.lists("exclude"))
        return tuple(rules for setting in lists for rules in exclusion(setting.value, setting.file.folder))

    def entries(self, key: str) -> dict[str, ConfiguredValue]:
        """Return the entries of a table from all files. A later file replaces an entry of the same name."""
        entries: dict[str, ConfiguredValue] = {}
        for file in self.files:
            for name, value in file.data.get(key, {}).items():
                entries.pop(name, None)
                entries[name] = ConfiguredValue(value, file, (key, name))
        return entries


NO_CONFIGURATION = Configuration()


class Configurations:
    """Finds the configuration of each folder. It reads each file once, and searches each folder once.

    `only` is a file that applies everywhere, even if another is nearer. With `isolated`, no file is read. `places` are
    the paths that the run reads. A configuration outside their repositories is personal, and may name any path.
    """

    def __init__(
        self, only: str | None = None, isolated: bool = False, places: Iterable[str] = (), files: Files = DISK
    ) -> None:
        self._explicit_file = only
        self._isolated = isolated
        self._places = (os.curdir, *places)
        self._files = files
        self._by_folder: dict[str, Configuration] = {}
        self.left_out: list[str] = []
        """Lines on files that may configure archlint and are not read."""
        self.taken_from_head: set[str] = set()
        """The paths of the files that the gate takes from the head revision, because the base's fail to load."""

    @cached_property
    def _fixed_configuration(self) -> Configuration | None:
        """Return the configuration that `only` or `isolated` sets for all folders, or None if it is searched for."""
        if self._isolated:
            return NO_CONFIGURATION
        return None if self._explicit_file is None else self._load_named_file(self._explicit_file)

    def at(self, files: Files) -> Configurations:
        """Return a finder with the same options that reads from other files, such as those of a base revision."""
        return Configurations(self._explicit_file, self._isolated, self._places, files)

    def of_run(self) -> Configuration:
        """Return the configuration of the current folder."""
        return self.of_folder(os.getcwd())

    def of_manifest(self, name: str) -> Configuration:
        """Return the nearest configuration above the manifest with this file name."""
        return self.of_folder(os.path.dirname(os.path.abspath(name)))

    def of_folder(self, folder: str) -> Configuration:
        """Return the nearest configuration at or above an absolute folder, up to the root of its repository.

        Raises UsageError for a configuration with mistakes.
        """
        if self._fixed_configuration is not None:
            return self._fixed_configuration
        searched: list[str] = []
        configuration: Configuration | None = None
        while configuration is None:
            configuration = self._by_folder.get(folder)
            if configuration is None:
                searched.append(folder)
                configuration = self._load_from_folder(folder)
                parent = os.path.dirname(folder)
                if configuration is None and (parent == folder or os.path.exists(os.path.join(folder, ".git"))):
                    configuration = NO_CONFIGURATION
                folder = parent
        self._by_folder.update(dict.fromkeys(searched, configuration))
        return configuration

    def _load_named_file(self, path: str) -> Configuration:
        """Load the configuration that the user names. It is empty if a base revision does not have that file."""
        absolute_path = os.path.abspath(path)
        is_base_revision = bool(self._files.label)  # files on disk have no label
        if is_base_revision and not self._files.is_file(absolute_path):
            return NO_CONFIGURATION  # the change adds it
        file = read(absolute_path, repository_with(absolute_path, self._places), files=self._files)
        if file is None:
            raise UsageError(f"{shown_path(path)}: missing [tool.archlint] table")
        return self._with_extended_files(file)

    def _load_from_folder(self, folder: str) -> Configuration | None:
        """Return the configuration in the folder itself, or None. Raises UsageError if the folder has two."""
        paths = [os.path.join(folder, name) for name in (*NAMES, PYPROJECT)]
        files = []
        for path in paths:
            if not self._files.is_file(path) or self._is_left_out(path):
                continue
            file = read(path, root_of(folder), files=self._files)
            if file is not None:
                files.append(file)
        if len(files) > 1:
            names = " and ".join(file.name for file in files)
            raise UsageError(f"{names} both configure archlint for the same folder; keep only one")
        return self._with_extended_files(files[0]) if files else None

    def _is_left_out(self, path: str) -> bool:
        """Return whether the path is a pyproject.toml that links outside the repository, and note it in `left_out`."""
        reason = why_outside(path, root_of(os.path.dirname(path))) if os.path.islink(path) else None
        if reason is None or os.path.basename(path) != PYPROJECT:
            return False
        # This is no error, because most such files do not configure archlint.
        self.left_out.append(f"skipped {shown_path(path)} because it {reason}")
        return True

    def _with_extended_files(self, file: ConfigurationFile) -> Configuration:
        """Return the configuration of a file and of all files that it extends.

        Raises UsageError for a mistake or a cycle.
        Selectors and options are not validated here, because that needs the checks.
        """
        files = [file]
        while (base := self._read_base_file(files[-1])) is not None:
            if any(base.path == earlier.path for earlier in files):
                raise files[-1].error([Mistake(("extend",), f"{files[-1].name} extends itself through {base.name}")])
            files.append(base)
        return Configuration(tuple(reversed(files)))

    def _read_base_file(self, file: ConfigurationFile) -> ConfigurationFile | None:
        """Validate the file, and return the file that its `extend` names, or None if it extends none."""
        _reject_mistakes(file)
        if "extend" not in file.data:
            return None
        setting = ConfiguredValue(file.data["extend"], file, ("extend",))
        path = setting.located(setting.value)
        if file.plugin or not self._files.is_file(path):
            return base_in_plugin(file, self._files)
        base = read(path, file.root or repository_with(path, self._places), is_extended=True, files=self._files)
        if base is None:
            raise setting.error(f"`{setting.value}` has no [tool.archlint] table")
        return base


def exclusion(patterns: Sequence[str], folder: str) -> tuple[Rules, ...]:
    """Return gitignore-style rules for these patterns, relative to the folder."""
    if not patterns:
        return ()
    return (configured_rules(folder, patterns),)


def _reject_mistakes(file: ConfigurationFile) -> None:
    """Raise UsageError for an unmet required version, a wrong key or type, or a path outside the repository."""
    # The version comes first, because it explains a key that this version does not know.
    problems = list(_version_mistakes(file)) or list(mistakes(file.data)) or list(places_outside(file))
    if problems:
        raise file.error(problems)


def _version_mistakes(file: ConfigurationFile) -> Iterator[Mistake]:
    """Yield a mistake if `required-version` is invalid, or this version of archlint does not meet it."""
    required = file.data.get("required-version")
    # Skip a file of a base revision: the change that brings another version replaces its requirement.
    is_from_base_revision = bool(file.label)
    if not isinstance(required, str) or not required or is_from_base_revision:
        return
    try:
        if not satisfies(VERSION, required):
            yield Mistake(("required-version",), f"requires archlint {required}, but {VERSION} is installed")
    except RequirementError as error:
        yield Mistake(("required-version",), str(error))
