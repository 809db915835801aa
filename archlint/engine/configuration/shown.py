"""Builds the rows of `--show-settings`: each setting of the manifests, and where it comes from."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any

from archlint.engine.configuration.search import Configuration, ConfiguredValue
from archlint.engine.configuration.settings import DEFAULT_PROFILE, CommandLine, SettingsFinder, matching_ignores
from archlint.engine.registry.selection import Layer

Row = tuple[str, Any, str]
"""A key, its value, and where the value came from."""

COMMAND_LINE = "command line"
DEFAULT = "default"


def settings_rows(names: Iterable[str], finder: SettingsFinder) -> list[tuple[list[str], list[Row]]]:
    """Return the named manifests in groups with the same settings and origins, each group with its rows."""
    # The finder makes each Settings from one configuration, so the same object has the same origins.
    groups: dict[int, list[str]] = {}
    for name in names:
        groups.setdefault(id(finder(name)), []).append(name)
    return [(group, list(_rows_for_manifest(group[0], finder))) for group in groups.values()]


def _rows_for_manifest(name: str, finder: SettingsFinder) -> Iterator[Row]:
    """Yield the key, value and origin of each setting of one manifest, then the checks that run."""
    settings = finder(name)
    configuration = finder.configuration_of(name)
    yield from _selection_rows(configuration, finder.command_line.layer)
    for setting in matching_ignores(configuration, name):
        yield _row(setting)
    yield _profile_row(configuration, finder.command_line)
    for key in ("severity", "checks"):
        for setting in configuration.entries(key).values():
            yield from _leaf_rows(setting)
    yield "checks that run", [check.code for check in settings.checks], "all of the above"
    if settings.left_out:
        yield "rules left out", sorted(map("/".join, settings.left_out)), "all of the above"


def _profile_row(configuration: Configuration, command_line: CommandLine) -> Row:
    if command_line.profile is not None:
        return "profile", command_line.profile, COMMAND_LINE
    setting = configuration.stated("profile")
    return ("profile", DEFAULT_PROFILE, DEFAULT) if setting is None else _row(setting)


def _selection_rows(configuration: Configuration, command_line: Layer) -> Iterator[Row]:
    """Yield the row of the `select` that wins, then a row for `extend-select` and `ignore` of every layer."""
    if command_line.select is not None:
        yield "select", list(command_line.select), COMMAND_LINE
    elif lists := configuration.lists("select"):
        yield from map(_row, lists)
    else:
        yield "select", [], DEFAULT
    for key, from_command_line in (("extend-select", command_line.extend_select), ("ignore", command_line.ignore)):
        for file in configuration.files:
            if key in file.data:
                yield _row(ConfiguredValue(file.data[key], file, (key,)))
        if from_command_line:
            yield key, list(from_command_line), COMMAND_LINE


def _leaf_rows(setting: ConfiguredValue) -> Iterator[Row]:
    """Yield a row for each value in a nested table that is not a table itself."""
    if not isinstance(setting.value, dict):
        yield _row(setting)
        return
    for name, value in setting.value.items():
        yield from _leaf_rows(ConfiguredValue(value, setting.file, (*setting.path, name)))


def _row(setting: ConfiguredValue) -> Row:
    """Return the dotted key, the value and the origin of a declared value."""
    return ".".join(map(_quote_key, setting.path)), setting.value, setting.origin


def _quote_key(part: object) -> str:
    """Return a part of a TOML key, in quotes unless it has only letters, digits, `-` and `_`."""
    text = str(part)
    return text if text.replace("-", "").replace("_", "").isalnum() else f'"{text}"'
