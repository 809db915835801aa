"""Reads the configuration that a plugin ships, for `extend = "plugin:NAME"`."""

from __future__ import annotations

import os

from msgspec.structs import replace

from archlint.engine.configuration.file import ConfigurationFile, Mistake, read
from archlint.engine.configuration.requirements import RequirementError, missing_plugins, parse_requirement
from archlint.engine.registry.plugins import CONFIGURATION, configuration_of, find_entry_points
from archlint.files.errors import UsageError
from archlint.files.files import Files
from archlint.files.paths import with_slashes
from archlint.files.tree import DISK

PREFIX = "plugin:"
_SHIPPED_KEYS = ("rules", "technologies", "prices")
"""The keys whose paths lead into the package. All other paths and patterns are about the team's repository."""
_HOW_TO_INSTALL = "install it from its git URL or path, with pip or under `additional_dependencies` for pre-commit"


def base_in_plugin(file: ConfigurationFile, files: Files) -> ConfigurationFile:
    """Return the plugin's configuration that the file extends. Raises UsageError if there is none."""
    text = file.data["extend"]
    if text.startswith(PREFIX):
        plugin, path = _find_configuration(text.removeprefix(PREFIX), file)
    else:
        plugin = file.plugin
        path = os.path.normpath(os.path.join(os.path.dirname(file.path), with_slashes(text)))
        if not plugin or not os.path.isfile(path):
            raise _error(file, f"`{text}` is not a file{_hint_on_plugin(text)}")
    # The plugin may be in a virtual environment inside the repository, which git doesn't track.
    base = read(path, None, is_extended=True, files=files if files.is_file(path) else DISK)
    if base is None:
        raise _error(file, f"`{text}` has no [tool.archlint] table")
    shipped = {key: _located(base, base.data[key]) for key in _SHIPPED_KEYS if key in base.data}
    return replace(base, data={**base.data, **shipped}, plugin=plugin, used_in=file.folder)


def _find_configuration(requirement: str, file: ConfigurationFile) -> tuple[str, str]:
    """Return the name of the installed plugin that meets the requirement, and the path of its configuration."""
    entries = find_entry_points()
    for _, problem in missing_plugins([requirement], {entry.distribution: entry.version for entry in entries}):
        raise _error(file, f"{problem}; {_HOW_TO_INSTALL}")
    name = parse_requirement(requirement).name
    for entry in entries:
        if entry.distribution == name and (path := configuration_of(entry)):
            return name, path
    raise _error(file, f"the plugin `{name}` doesn't include {CONFIGURATION}; check its package data")


def _error(file: ConfigurationFile, message: str) -> UsageError:
    return file.error([Mistake(("extend",), message)])


def _located(file: ConfigurationFile, value: object) -> object:
    """Return the value with absolute paths. One of a wrong type stays, and is reported later."""
    if isinstance(value, list):
        return [_located(file, item) for item in value]
    return file.located(value) if isinstance(value, str) and value else value


def _hint_on_plugin(text: str) -> str:
    """Return the end of a message that says how to extend the installed plugin of this name, or ""."""
    try:
        name = parse_requirement(text).name
    except RequirementError:
        return ""
    is_installed = any(entry.distribution == name for entry in find_entry_points())
    return f"; to extend the plugin, write `{PREFIX}{text}`" if is_installed else ""
