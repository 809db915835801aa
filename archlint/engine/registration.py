"""Loads the plugins and builds the registry of their checks."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache
from types import ModuleType

from msgspec import Struct, field

from archlint.engine.findings.manifest_errors import MANIFEST_ERROR_NAMES
from archlint.engine.findings.results import Fault
from archlint.engine.registry.plugins import EntryPoint, PluginError, configuration_of, find_entry_points, load_modules
from archlint.engine.registry.registry import Registry
from archlint.engine.running.deferral import deferred_checks
from archlint.files.tree import DISK
from archlint.plugin import Check
from archlint.system.extension import Extension
from archlint.version import BUILT_IN
lazy from archlint.engine.rule_files.file import with_rules
lazy from archlint.files.files import Files


def load_registry(
    entry_points: Iterable[EntryPoint] | None = None,
    rules: Sequence[str] = (),
    source: Files = DISK,
    *,
    deferred: bool = False,
) -> Registry:
    """Load the built-in checks, all plugins and the rule files, and return the registry.

    A plugin that fails becomes a fault with the name of its distribution; the others are kept. With `deferred`, a
    built-in check is imported when a run first needs it. `rules` are the paths of rule files, which are read from
    `source`. Raises UsageError if a rule file is invalid.
    """
    entries = tuple(entry_points) if entry_points is not None else find_entry_points()
    has_plugins = any(entry.distribution != BUILT_IN for entry in entries)
    registry = _load_plugins(entries, deferred) if has_plugins else _built_in_registry(entries, deferred)
    if not rules:
        return registry
    return with_rules(registry, rules, source)


@cache
def _built_in_registry(entry_points: tuple[EntryPoint, ...], deferred: bool) -> Registry:
    """Return the registry of a process without plugins, which is the same for all its runs."""
    return _load_plugins(entry_points, deferred)


def _load_plugins(entry_points: tuple[EntryPoint, ...], deferred: bool) -> Registry:
    """Return a registry of the checks of these entry points. A plugin that does not load becomes a fault."""
    owners: dict[str, EntryPoint] = {}
    plugins: list[PluginContents] = []
    faults: list[Fault] = []
    for entry in entry_points:
        try:
            is_first = entry.distribution == BUILT_IN and not owners
            plugins.append(_load_built_in_checks(entry, deferred) if is_first else _load_plugin(entry, owners))
        except PluginError as error:
            faults.append(Fault("plug-in", entry.name, str(error), entry.label))
            continue
        owners.update(dict.fromkeys(plugins[-1].keys, entry))
    return _build_registry(plugins, tuple(faults), entry_points, owners)


def registry_of(*modules: ModuleType) -> Registry:
    """Return a registry with only the checks of these modules, for the test kit. Raises PluginError for a clash."""
    return _build_registry([_collect_definitions(_TEST_ENTRY_POINT, modules, {})])


_TEST_ENTRY_POINT = EntryPoint("", "", "test", "")
_NO_OWNERS: Mapping[str, EntryPoint] = {}


class PluginContents(Struct, frozen=True):
    """What one plugin defines: checks by their code, and `x-` blocks by their name."""

    checks: dict[str, Check] = field(default_factory=dict)
    extensions: dict[str, Extension] = field(default_factory=dict)

    @property
    def keys(self) -> list[str]:
        """Return the check codes, check names and block names of this plugin. No other plugin may use them."""
        check_keys = [key for check in self.checks.values() for key in (check.code, check.name)]
        return [*check_keys, *self.extensions]


def _build_registry(
    plugins: Iterable[PluginContents],
    faults: tuple[Fault, ...] = (),
    entry_points: tuple[EntryPoint, ...] = (),
    owners: Mapping[str, EntryPoint] = _NO_OWNERS,
) -> Registry:
    checks: dict[str, Check] = {}
    extensions: dict[str, Extension] = {}
    for plugin in plugins:
        checks |= plugin.checks
        extensions |= plugin.extensions
    ordered = tuple(checks[code] for code in sorted(checks))
    by_key = {key: check for check in ordered for key in (check.code, check.name)}
    blocks = tuple(extensions[name] for name in sorted(extensions))
    return Registry(ordered, faults, entry_points, by_key, owners, blocks)


@cache
def _load_built_in_checks(entry: EntryPoint, deferred: bool) -> PluginContents:
    """Return the built-in checks. They are cached, because the test kit asks for a registry for each manifest."""
    return PluginContents(deferred_checks()) if deferred else _load_plugin(entry, _NO_OWNERS)


def _load_plugin(entry: EntryPoint, owners: Mapping[str, EntryPoint]) -> PluginContents:
    """Import a plugin and return its checks and blocks. Raises PluginError if it ships nothing, or for a clash."""
    contents = _collect_definitions(entry, load_modules(entry), owners)
    if not contents.checks and not contents.extensions and configuration_of(entry) is None:
        raise PluginError(entry, f"`{entry.value}` defines no checks; list the modules where they are defined")
    return contents


def _collect_definitions(
    entry: EntryPoint, modules: Iterable[ModuleType], owners: Mapping[str, EntryPoint]
) -> PluginContents:
    """Return the checks and blocks that the modules define. Raises PluginError if a code or a name is taken."""
    contents = PluginContents()
    definitions: dict[str, Check | Extension] = {}
    for module in modules:
        for check in checks_of(module):
            for key in (check.code, check.name):
                _reject_clash(entry, key, owners.get(key), is_duplicate=definitions.get(key) not in (None, check))
                definitions[key] = check
            contents.checks[check.code] = check
        for extension in _extensions_of(module):
            key = extension.name
            _reject_clash(entry, key, owners.get(key), is_duplicate=definitions.get(key, extension) is not extension)
            definitions[key] = extension
            contents.extensions[key] = extension
    return contents


def _reject_clash(entry: EntryPoint, key: str, owner: EntryPoint | None, is_duplicate: bool) -> None:
    """Raise PluginError if the key is reserved, belongs to another plugin, or is used twice in this plugin."""
    kind = "block" if key.startswith("x-") else "check"
    if key in MANIFEST_ERROR_NAMES:
        raise PluginError(entry, f"`{key}` is reserved by archlint")
    if owner is not None:
        raise PluginError(entry, f"`{key}` is already a {kind} in {owner.label}")
    if is_duplicate:
        raise PluginError(entry, f"`{key}` is used by two of the plugin's {kind}s")


def _extensions_of(module: ModuleType) -> Iterator[Extension]:
    """Yield the `x-` block definitions among the globals of the module."""
    return (value for value in vars(module).values() if isinstance(value, Extension))


def checks_of(module: ModuleType) -> Iterator[Check]:
    """Yield the checks that a module defines, in source order. Leave out the checks that it only imports."""
    for value in vars(module).values():
        if callable(value):
            check = vars(value).get("check") if hasattr(value, "__dict__") else None
            if isinstance(check, Check) and check.module == module.__name__:
                yield check
