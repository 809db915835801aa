"""Finds and loads plugins: the entry points of the group `archlint.checks`. Finding them imports nothing.

The files are read directly because `importlib.metadata` would add 50 ms to each run.
"""

from __future__ import annotations

import importlib
import os
import re
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path
from types import ModuleType
from typing import Any
lazy from importlib.util import find_spec

from msgspec import Struct

from archlint.version import BUILT_IN, PLUGIN_API

GROUP = "archlint.checks"
CONFIGURATION = "archlint.toml"
"""The file with the settings that a plugin ships, at the top of its package."""

_REFERENCE = r"(?P<module>[\w.]+)\s*(?::\s*(?P<attribute>[\w.]+)\s*)?(?:\[.*\]\s*)?"
"""`module:attribute [extras]`, as the specification of entry points has it; extras are obsolete."""


class EntryPoint(Struct, frozen=True, order=True):
    """One line of a distribution's entry_points.txt; `value` is `module` or `module:attribute`."""

    distribution: str
    version: str
    name: str
    value: str

    @property
    def label(self) -> str:
        """Return the name and the version of the distribution, for messages."""
        return f"{self.distribution} {self.version}".strip()

    @property
    def package(self) -> str:
        """Return the top-level package that `value` refers to, or "" if `value` is invalid."""
        reference = re.fullmatch(_REFERENCE, self.value)
        return reference["module"].partition(".")[0] if reference else ""


class PluginError(Exception):
    """A plugin that does not load. The message is for the user, and `entry` is the plugin."""

    def __init__(self, entry: EntryPoint, message: str) -> None:
        super().__init__(message)
        self.entry = entry


def find_entry_points(search_path: Iterable[str] | None = None) -> tuple[EntryPoint, ...]:
    """Return the entry points of all installed plugins, sorted, with the built-in checks first."""
    entry_points: dict[tuple[str, str], EntryPoint] = {}
    for folder in search_path if search_path is not None else sys.path:
        for entry in _entry_points_in_folder(folder or "."):
            # If a distribution is on the path twice, the first wins, as for imports.
            entry_points.setdefault((entry.distribution, entry.name), entry)
    # Built-in checks come first, so that a clash is reported for the plugin.
    return tuple(sorted(entry_points.values(), key=lambda entry: (entry.distribution != BUILT_IN, entry)))


def _entry_points_in_folder(folder: str) -> Iterator[EntryPoint]:
    """Yield the `archlint.checks` entry points of the distributions that are installed in the folder."""
    try:
        with os.scandir(folder) as entries:
            metadata_paths = sorted(entry.path for entry in entries if entry.name.endswith((".dist-info", ".egg-info")))
    except OSError:
        return
    for path in metadata_paths:
        try:
            with open(f"{path}/entry_points.txt", "rb", buffering=0) as file:
                text = file.read().decode(errors="replace")
        except OSError:
            continue
        if GROUP in text:
            distribution, version = _name_and_version(Path(path))
            for name, value in _parse_entry_points(text):
                yield EntryPoint(distribution, version, name, value)


def _parse_entry_points(text: str) -> Iterator[tuple[str, str]]:
    """Yield the name and value of each line under `[archlint.checks]`, as leniently as `importlib.metadata`."""
    section = ""
    for line in map(str.strip, text.splitlines()):
        if line.startswith("[") and line.endswith("]"):
            section = line[1:-1]
        elif section == GROUP and line and not line.startswith("#"):
            name, _, value = line.partition("=")
            yield name.strip(), value.strip()


def _name_and_version(metadata: Path) -> tuple[str, str]:
    """Return the normalised name and the version of a distribution, given its metadata folder."""
    name, _, version = metadata.name.removesuffix(".dist-info").removesuffix(".egg-info").partition("-")
    # Normalise as package indexes do, so that two spellings of a folder are one distribution.
    return re.sub(r"[-_.]+", "-", name).lower(), version or _version_from_pkg_info(metadata)


def _version_from_pkg_info(metadata: Path) -> str:
    """Return the version in the folder's PKG-INFO, or "" if there is none.

    The metadata folder of an editable installation has no version in its name.
    """
    try:
        text = (metadata / "PKG-INFO").read_text(encoding="utf-8", errors="replace")
    except OSError:
        return ""
    match = re.search(r"^Version: *(.+)$", text, re.MULTILINE)
    return match[1].strip() if match else ""


def configuration_of(entry: EntryPoint) -> str | None:
    """Return the path of the configuration in the plugin's package, or None. This runs none of its code."""
    spec = find_spec(entry.package) if entry.package else None
    folders = spec.submodule_search_locations if spec else None
    paths = (os.path.abspath(os.path.join(folder, CONFIGURATION)) for folder in folders or ())
    return next(filter(os.path.isfile, paths), None)


def load_modules(entry: EntryPoint) -> tuple[ModuleType, ...]:
    """Import and return the modules that an entry point names: one module of checks, or a tuple of module names.

    Raises PluginError for anything that the import raises, even for a call of `sys.exit`.
    """
    reference = re.fullmatch(_REFERENCE, entry.value)
    if reference is None:
        raise PluginError(entry, f"invalid entry point `{entry.value}`; expected `module` or `module:attribute`")
    try:
        target: Any = importlib.import_module(reference["module"])
        for attribute in filter(None, (reference["attribute"] or "").split(".")):
            target = getattr(target, attribute)
        modules = tuple(map(_import_if_name, (target,) if isinstance(target, str | ModuleType) else target))
    except (Exception, SystemExit) as error:
        raise PluginError(entry, f"{type(error).__name__}: {error}") from error
    for module in modules:
        _reject_incompatible_api(entry, module)
    return modules


def _reject_incompatible_api(entry: EntryPoint, module: ModuleType) -> None:
    """Raise PluginError if the module's `api_version` is malformed, or this archlint does not support it."""
    required = getattr(module, "api_version", PLUGIN_API)
    try:
        major, minor = map(int, str(required).split("."))
    except ValueError:
        raise PluginError(entry, f"expected a plugin API version such as {PLUGIN_API}, got `{required}`") from None
    supported = tuple(map(int, PLUGIN_API.split(".")))
    if major != supported[0] or minor > supported[1]:
        message = f"`{module.__name__}` requires plugin API {required}, but this archlint provides {PLUGIN_API}"
        raise PluginError(entry, message)


def _import_if_name(module_or_name: object) -> ModuleType:
    """Return the module, and import it first if a name is given. Raises TypeError for anything else."""
    module = importlib.import_module(module_or_name) if isinstance(module_or_name, str) else module_or_name
    if not isinstance(module, ModuleType):
        raise TypeError(f"expected a module or module name, got {module!r}")
    return module
