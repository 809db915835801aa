"""Works out the settings of a manifest. The command line overrides the configuration, which overrides the defaults."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Iterator, Mapping

from msgspec import Struct, field

from archlint.common.records import compare_without
from archlint.engine.configuration.file import Mistake
from archlint.engine.configuration.search import NO_CONFIGURATION, Configuration, Configurations, ConfiguredValue
from archlint.engine.findings.manifest_errors import MANIFEST_ERROR_NAMES
from archlint.engine.registry.registry import Registry
from archlint.engine.registry.selection import (
    ALL,
    Layer,
    best_selector_weight,
    omitted_checks,
    rules_left_out,
    selected,
    selector_problem,
    selector_weight,
    validate_selectors,
)
from archlint.files.errors import UsageError
from archlint.plugin import Check, Options, Severity, given
lazy from archlint.engine.configuration.options import options_of
lazy from archlint.engine.configuration.requirements import missing_plugins
lazy from archlint.engine.running.profiles import PROFILES
lazy from archlint.files.gitignore import configured_rules

DEFAULT_PROFILE = "standard"


class CommandLine(Struct, frozen=True):
    """The selectors and the profile on the command line. `profile` is None if it is not given."""

    layer: Layer = field(default_factory=Layer)
    profile: str | None = None

    def known_to(self, registry: Registry) -> CommandLine:
        """Return the command line without the selectors that match no check of the registry."""

        def known(selectors: Iterable[str]) -> tuple[str, ...]:
            return tuple(selector for selector in selectors if not selector_problem(selector, registry))

        select = None if self.layer.select is None else known(self.layer.select)
        return CommandLine(Layer(select, known(self.layer.extend_select), known(self.layer.ignore)), self.profile)


@compare_without("codes")
class Settings(Struct, frozen=True):
    """The checks, profile, options and severities for one manifest.

    `options` are by code, and `severities` by code and rule; both hold only what is configured. The empty rule means
    findings without a rule. `left_out` are the rules of `checks` that are not selected. `omitted_subjects` are
    the subjects of the checks that a `select` leaves out, but that nobody has ignored.
    """

    checks: tuple[Check, ...]
    profile: str = DEFAULT_PROFILE
    options: Mapping[str, Options] = field(default_factory=dict)
    severities: Mapping[tuple[str, str], Severity] = field(default_factory=dict)
    left_out: frozenset[tuple[str, str]] = frozenset()
    omitted_subjects: frozenset[str] = frozenset()
    codes: frozenset[str] = frozenset()

    def __post_init__(self) -> None:
        object.__setattr__(self, "codes", frozenset(check.code for check in self.checks))

    def selects(self, code: str, rule: str) -> bool:
        """Return whether the check runs and this rule of it is not left out."""
        return (code, rule) not in self.left_out and code in self.codes


SettingsOf = Callable[[str], Settings]
"""Returns the settings of a manifest, given its file name. Manifests with equal settings get the same object."""


def uniform_settings(checks: Iterable[Check], profile: str = DEFAULT_PROFILE) -> SettingsOf:
    """Return a SettingsOf that gives every manifest these checks and this profile."""
    settings = Settings(tuple(checks), profile)
    return lambda name: settings


class SettingsFinder:
    """A SettingsOf that uses the command line and the configuration of each manifest."""

    def __init__(
        self,
        registry: Registry,
        command_line: CommandLine,
        configurations: Configurations | None,
        settings_from: Iterable[tuple[str, str]] = (),
    ) -> None:
        """Create the finder. `settings_from` pairs a file with the manifest whose settings it gets."""
        if command_line.profile is not None and command_line.profile not in PROFILES:
            raise UsageError(f"unknown profile `{command_line.profile}`; expected one of {', '.join(PROFILES)}")
        validate_selectors(command_line.layer.selectors, registry)  # even if there is no manifest
        self._registry = registry
        self.command_line = command_line
        self._configurations = configurations
        self._settings_from = dict(settings_from)
        self._cached_settings: dict[tuple[int, tuple[str, ...]], Settings] = {}
        self._verified: dict[int, Configuration] = {}

    def configuration_of(self, name: str) -> Configuration:
        """Return the configuration that applies to the manifest with this file name."""
        name = self._settings_from.get(name, name)
        return NO_CONFIGURATION if self._configurations is None else self._configurations.of_manifest(name)

    def __call__(self, name: str) -> Settings:
        """Return the settings of the named manifest. Raises UsageError for unknown selectors or invalid options."""
        return self.under(self.configuration_of(name), name)

    def under(self, configuration: Configuration, name: str) -> Settings:
        """Return the settings that a configuration gives the named manifest."""
        if id(configuration) not in self._verified:
            self._verified[id(configuration)] = configuration  # held, so that its id stays its own
            verify(configuration, self._registry)
        entries = matching_ignores(configuration, self._settings_from.get(name, name))
        ignored = tuple(selector for setting in entries for selector in setting.value)
        key = (id(configuration), ignored)
        if key not in self._cached_settings:
            self._cached_settings[key] = self._build_settings(configuration, ignored)
        return self._cached_settings[key]

    def _build_settings(self, configuration: Configuration, ignored: tuple[str, ...]) -> Settings:
        """Combine the configuration, the manifest's `per-file-ignores` and the command line into Settings."""
        layers = [*layers_of(configuration), Layer(ignore=ignored), self.command_line.layer]
        profile = configuration.stated("profile")
        checks = selected(self._registry, layers)
        return Settings(
            checks=checks,
            left_out=rules_left_out(checks, layers),
            omitted_subjects=frozenset(check.subject for check in omitted_checks(self._registry, layers)),
            profile=self.command_line.profile or (profile.value if profile else DEFAULT_PROFILE),
            options=_merge_options(configuration, self._registry),
            severities=_configured_severities(configuration, self._registry),
        )


def layers_of(configuration: Configuration) -> list[Layer]:
    """Return one layer of selectors for each file of the configuration, the extended files first."""
    layers = []
    of_plugins: list[Layer] = []
    for file in configuration.files:
        layer = Layer(
            select=tuple(file.data["select"]) if "select" in file.data else None,
            extend_select=tuple(file.data.get("extend-select", ())),
            ignore=tuple(file.data.get("ignore", ())),
        )
        if file.plugin:
            of_plugins.append(layer)
        elif layer.select is not None and of_plugins:
            # A team's `select` replaces earlier selections, except a plugin's. So clear the selection, apply the
            # plugins' layers again, and add the team's selectors on top.
            layers += [Layer(select=()), *of_plugins]
            layer = Layer(extend_select=(*layer.select, *layer.extend_select), ignore=layer.ignore)
        layers.append(layer)
    return layers


def matching_ignores(configuration: Configuration, name: str) -> list[ConfiguredValue]:
    """Return the entries of `per-file-ignores` that match the named manifest.

    A pattern is relative to the folder of its file.
    """
    entries = configuration.entries("per-file-ignores")
    if not entries:
        return []
    path = os.path.abspath(name)
    return [
        setting
        for pattern, setting in entries.items()
        if configured_rules(setting.file.folder, [pattern]).matches(path)
    ]


def verify(configuration: Configuration, registry: Registry) -> None:
    """Raise UsageError for selectors and options that the checks in the registry do not know."""
    for file in configuration.files:
        mistakes = list(_selector_and_option_mistakes(Configuration((file,)), registry))
        if mistakes:
            raise file.error(mistakes)


def fits_registry(configuration: Configuration, registry: Registry) -> bool:
    """Return whether the checks in the registry know all selectors and options of the configuration."""
    single_files = (Configuration((file,)) for file in configuration.files)
    return not any(list(_selector_and_option_mistakes(file, registry)) for file in single_files)


def verify_required_plugins(configuration: Configuration, registry: Registry) -> None:
    """Raise UsageError if a plugin in `require-plugins` is missing or has a wrong version."""
    for setting in configuration.lists("require-plugins"):
        installed = {entry.distribution: entry.version for entry in registry.entry_points}
        missing = missing_plugins(setting.value, installed)
        if mistakes := [Mistake(("require-plugins", index), text) for index, text in missing]:
            raise setting.file.error(mistakes)


def _selector_and_option_mistakes(configuration: Configuration, registry: Registry) -> Iterator[Mistake]:
    """Yield the mistakes in the selectors, severities and options of a configuration that has one file."""
    for key in ("select", "extend-select", "ignore", "block"):
        setting = configuration.stated(key)
        if setting:
            yield from _unknown_selectors(setting, registry)
    if (block := configuration.stated("block")) and not block.value:
        yield Mistake(block.path, '`block` needs at least one selector; to block nothing, set `fail-on = "never"`')
    for setting in configuration.entries("per-file-ignores").values():
        yield from _unknown_selectors(setting, registry)
    for selector, setting in configuration.entries("severity").items():
        problem = selector_problem(selector, registry) or _fixed_severity_problem(selector, registry)
        if problem:
            yield Mistake(setting.path, problem, "key")
    yield from _option_mistakes(configuration, registry)


def _unknown_selectors(setting: ConfiguredValue, registry: Registry) -> Iterator[Mistake]:
    """Yield a mistake for each selector in the list that matches no check."""
    for index, selector in enumerate(setting.value):
        problem = selector_problem(selector, registry)
        if problem:
            yield Mistake((*setting.path, index), problem)


def _fixed_severity_problem(selector: str, registry: Registry) -> str | None:
    """Return an error message if the selector matches only manifest errors, whose severity is fixed; else None."""
    matches_check = any(selector_weight(check, selector) is not None for check in registry.checks)
    if matches_check or selector == ALL or registry.find_rule(selector):
        return None
    return f"`{selector}` is a manifest error, so its severity can't be changed"


def _option_mistakes(configuration: Configuration, registry: Registry) -> Iterator[Mistake]:
    """Yield the mistakes in the `checks` table: unknown checks, checks named twice, and invalid options."""
    entries = configuration.entries("checks")
    if not entries:
        return
    seen: dict[str, str] = {}
    for name, setting in entries.items():
        check = registry.find(name)
        if check is None:
            yield Mistake(setting.path, _unknown_check_message(name, registry), "key")
        elif check.code in seen:
            yield Mistake(
                setting.path, f"`{seen[check.code]}` and `{name}` are the same check; keep only one table", "key"
            )
        else:
            seen[check.code] = name
            for mistake in options_of(check, setting.value)[1]:
                key_or_value = mistake.on if mistake.path else "key"
                yield Mistake((*setting.path, *mistake.path), mistake.message, key_or_value)


def _unknown_check_message(name: str, registry: Registry) -> str:
    """Return the message for a name in the `checks` table that is no check."""
    if name in MANIFEST_ERROR_NAMES:
        return f"`{name}` has no options"
    suggestion = registry.suggest(name)
    return f"unknown check `{name}`" + (f"; did you mean `{suggestion}`?" if suggestion else "")


def _merge_options(configuration: Configuration, registry: Registry) -> dict[str, Options]:
    """Return each check's options by code, merged from all files option by option. `verify` must have passed.

    Raises UsageError if the merged options are invalid together.
    """
    merged: dict[str, dict[str, object]] = {}
    last_table: dict[str, ConfiguredValue] = {}
    for file in configuration.files:
        for name, setting in Configuration((file,)).entries("checks").items():
            code = given(registry.find(name)).code
            values = {option.replace("-", "_"): value for option, value in setting.value.items()}
            merged[code] = {**merged.get(code, {}), **values}
            last_table[code] = setting
    if not merged:
        return {}
    options_by_code: dict[str, Options] = {}
    for code, values in merged.items():
        options, mistakes = options_of(given(registry.find(code)), values)
        if options is None:
            raise last_table[code].error("; ".join(mistake.message for mistake in mistakes))
        options_by_code[code] = options
    return options_by_code


def _configured_severities(configuration: Configuration, registry: Registry) -> dict[tuple[str, str], Severity]:
    """Return the configured severity for each (code, rule). The longest matching selector decides.

    Of equally long selectors, such as a code and a slug, the last wins: that of the extending file, or the later line.
    """
    entries = configuration.entries("severity")
    if not entries:
        return {}
    severities: dict[tuple[str, str], Severity] = {}
    rules = ((check, rule) for check in registry.checks for rule in ("", *check.rules))
    for check, rule in rules:
        longest = best_selector_weight(check, entries, rule)
        for selector, setting in entries.items():
            if longest is not None and selector_weight(check, selector, rule) == longest:
                severities[check.code, rule] = Severity[setting.value.upper()]
    return severities
