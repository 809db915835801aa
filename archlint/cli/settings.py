"""The settings of a run: the command line over the environment over the configuration over the defaults."""

from __future__ import annotations

import json
import os
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

import click
from click.core import ParameterSource
from msgspec import Struct

from archlint.cli.parameters import STANDARD_OUTPUT, Output, output_of
from archlint.engine.configuration.search import Configuration, Configurations, ConfiguredValue, exclusion
from archlint.files.discovery import repository_root, searched_paths, shown_path
from archlint.files.errors import UsageError
from archlint.files.hook import is_hook
from archlint.files.tree import DISK, Tree
lazy from archlint.cli.output import show_notes
lazy from archlint.engine.configuration.keys import KEYS
lazy from archlint.engine.configuration.metrics import metrics_of
lazy from archlint.engine.findings.results import Report
lazy from archlint.engine.registry.selection import split_selectors
lazy from archlint.files.belonging import tracked_tree
lazy from archlint.files.boundary import reject_link_out, why_outside
lazy from archlint.files.gitignore import Rules
lazy from archlint.files.revision import Revision, revision_of
lazy from archlint.gate.snapshots.configurations import ChangeConfigurations
lazy from archlint.knowledge.metrics.mapping import MetricMapping
lazy from archlint.queries.monitoring.series import unused_names
lazy from archlint.system.elements import System

COMMAND_LINE = "command line"
DEFAULT = "default"
_CURRENT_KEYS = ("format", "output", "technologies", "prices")
"""Keys that --new-since reads from today's configuration: they do not decide findings, or both sides share them.

`with_base_technologies` then replaces the technologies that the base knows.
"""
_ADDED_KEYS = ("block", "rules", "technologies", "prices", "exclude", "others", "require-plugins")
"""Keys whose lists add to those of a plugin."""
_DECIDING_KEYS = ("fail-on", "block", "fail-on-not-judged", "baseline", "require-plugins")
"""Keys that decide the verdict, and that only the configuration of the current folder can set."""

_OPTIONS = (
    click.option("--config", metavar="FILE", envvar="ARCHLINT_CONFIG", show_envvar=True,
                 help="Use this configuration file for all manifests."),
    click.option("--isolated", is_flag=True, help="Ignore all configuration files."),
    click.option("--exclude", multiple=True, metavar="GLOB",
                 help="Skip files that match this .gitignore-style pattern (repeatable)."),
    click.option("--force-exclude", is_flag=True, help="Skip excluded files even if they are listed in PATHS."),
)  # fmt: skip


def configuration_options[F: Callable[..., Any]](function: F) -> F:
    """Add --config, --isolated, --exclude and --force-exclude to a command."""
    for option in reversed(_OPTIONS):
        function = option(function)
    return function


class Setting(Struct, frozen=True):
    """A setting's value and its source. `stated` is only set if it comes from a configuration file."""

    value: Any
    source: str = DEFAULT
    stated: ConfiguredValue | None = None

    @property
    def origin(self) -> str:
        """Return where the value came from: a place in a configuration, a variable, the command line or "default"."""
        return self.source if self.stated is None else self.stated.origin


class RunSettings:
    """The settings of a whole run. Every method raises UsageError for an invalid value in a configuration.

    `tree` has the files of a run without `--new-since`, and `without_revision` its configurations.
    """

    def __init__(self, context: click.Context, tree: Tree = DISK) -> None:
        self.paths, elsewhere = _split_by_repository(context.params)
        self.other_paths: tuple[str, ...] = (*context.params.get("others", ()), *elsewhere)
        options = {**context.params, "paths": self.paths}
        self._context = context
        self.revision = _revision(options)
        self.tree = tree
        # With --new-since, settings that decide the verdict come from the compared revision, and the rest from the
        # current files. Otherwise both configurations are the same.
        self.without_revision = configurations_for(options, _searched_paths(options)).at(tree)
        self._current_config = self.without_revision.of_run()
        self.configurations = self.without_revision
        if self.revision is not None:
            self.configurations = configurations_for(options, _searched_paths(options), self.revision)
        self._verdict_config = self.configurations.of_run()

    def _stated(self, key: str) -> ConfiguredValue | None:
        """Return what the configuration sets for a key, or None.

        With --new-since, a key that decides findings is read from the configuration of that revision.
        """
        return (self._current_config if key in _CURRENT_KEYS else self._verdict_config).stated(key)

    def setting(self, key: str, parameter: str | None = None) -> Setting:
        """Return a key's value and source: the command line, the environment, the configuration or the default.

        `parameter` is the name of the key's option, if it differs.
        """
        name = parameter or key
        value = self._context.params.get(name)
        source = self._context.get_parameter_source(name)
        if source is ParameterSource.COMMANDLINE:
            return Setting(value, COMMAND_LINE)
        if source is ParameterSource.ENVIRONMENT:
            return Setting(value, f"ARCHLINT_{key.upper()}")
        stated = self._stated(key)
        return Setting(value) if stated is None else Setting(stated.value, stated=stated)

    def given(self, parameter: str) -> Any:
        """Return a parameter's value if the command line or the environment sets it, else None."""
        source = self._context.get_parameter_source(parameter)
        is_stated = source in (ParameterSource.COMMANDLINE, ParameterSource.ENVIRONMENT)
        return self._context.params[parameter] if is_stated else None

    @property
    def format(self) -> str:
        """Return the name of the report format."""
        return str(self.setting("format").value)

    @property
    def fail_on(self) -> str:
        """Return the lowest severity that fails the run, or `never`."""
        return str(self._fail_on.value or "error")  # `report` has no such option, and so no default

    @property
    def _fail_on(self) -> Setting:
        """Return the setting `fail-on` with its source. --exit-zero makes it `never`."""
        if self._context.params.get("exit_zero"):
            return Setting("never", COMMAND_LINE)
        return self.setting("fail-on", "fail_on")

    def block(self) -> tuple[str, ...]:
        """Return the selectors of the checks whose findings can fail the run, or () if all can."""
        options = self.given("block")
        if options is None:
            return self._verdict_config.texts("block") or self._context.params.get("block", ())
        # An unset variable in a CI script must not switch the gate off, or make it stricter.
        if selectors := split_selectors(options):
            return selectors
        raise UsageError("--block needs at least one selector, such as CORE; to block nothing, use --exit-zero")

    def outputs(self) -> tuple[Output, ...]:
        """Return the report files to write, from the command line or the configuration."""
        setting = self.setting("output", "outputs")
        stated = setting.stated
        if stated is None:
            return tuple(setting.value)
        return tuple(_configured_output(stated, text, *below) for text, below in _texts_with_paths(stated))

    def baseline(self) -> str | None:
        """Return the path of the baseline file, or None."""
        setting = self.setting("baseline")
        return setting.value if setting.stated is None else setting.stated.located(setting.value)

    def manual(self) -> str | None:
        """Return the URL of the manual that findings link to, or None. Raises UsageError if it is not http or https."""
        stated = self._current_config.stated("manual")
        if stated is None:
            return None
        if not str(stated.value).startswith(("https://", "http://")):
            raise UsageError(f"{stated.origin}: `manual` must be a URL starting with https://")
        return str(stated.value)

    def exclude(self) -> tuple[Rules, ...]:
        """Return the gitignore-style rules for the files to skip."""
        setting = self.setting("exclude")
        if setting.stated is None:  # not from a configuration file
            return exclusion(setting.value, os.getcwd())
        return self._verdict_config.exclusion()

    def technologies(self) -> tuple[Path, ...]:
        """Return the configured folders of custom technologies."""
        return technologies_of(self._current_config)

    def prices(self) -> tuple[Path, ...]:
        """Return the price files of the command line, or else those of the configuration."""
        return tuple(map(Path, self._context.params.get("prices") or ())) or prices_of(self._current_config)

    def metrics(self, systems: Collection[System]) -> MetricMapping:
        """Return the configured mapping of metrics, and print a note for each name that fits none of the systems."""
        mapping = metrics_of(self._current_config)
        show_notes(unused_names(mapping, systems))
        return mapping

    def rules(self) -> tuple[str, ...]:
        """Return the files of custom rules, from the command line or the configuration."""
        setting = self.setting("rules")
        return tuple(setting.value or ()) if setting.stated is None else rules_of(self._verdict_config)

    def read(self) -> Iterator[str]:
        """Yield the paths of the files that configure the run: configurations, rules and the baseline."""
        yield from (file.path for file in self._current_config.files)
        yield from self.rules()
        if (baseline := self.baseline()) is not None:
            yield baseline

    def left_out(self, report: Report) -> Iterator[str]:
        """Yield a note for each project configuration whose verdict settings, such as `fail-on`, this run ignores."""
        manifests = (site.manifest for site in report.scope.own_sites.values())
        own_files = {file.path for file in self._verdict_config.files}
        keys_by_file: dict[str, set[str]] = {}
        configurations = map(self.configurations.of_manifest, manifests)
        distinct = {id(configuration): configuration for configuration in configurations}
        for configuration in distinct.values():
            for stated in filter(None, map(configuration.stated, _DECIDING_KEYS)):
                if stated.file.path not in own_files and not self._is_in_effect(stated):
                    keys_by_file.setdefault(stated.file.path, set()).add(f"`{stated.path[0]}`")
        for file, keys in keys_by_file.items():
            names = ", ".join(sorted(keys))
            yield f"this run ignores {names} in {shown_path(file)}; run archlint from that project's folder instead"

    def _is_in_effect(self, stated: ConfiguredValue) -> bool:
        """Return whether this run has the value that a configuration sets for one of `_DECIDING_KEYS`."""
        key = str(stated.path[0])
        if key == "baseline":
            baseline = self.baseline()
            return baseline is not None and os.path.abspath(baseline) == stated.located(stated.value)
        if key == "block":
            return set(stated.value) == set(self.block())
        if key == "require-plugins":
            return set(stated.value) <= set(self.setting(key).value or ())
        parameter = key.replace("-", "_")
        # The key is irrelevant to a command that lacks the option.
        return parameter not in self._context.params or bool(self.setting(key, parameter).value == stated.value)

    def shown(self) -> Iterator[tuple[str, Any, str]]:
        """Yield each key of the run with its value and the value's origin, for --show-settings."""
        run_keys = [key.name for key in KEYS if key.of == "run"]
        for key in run_keys:
            parameter = "outputs" if key == "output" else key.replace("-", "_")
            setting = self._fail_on if key == "fail-on" else self.setting(key, parameter)
            value = setting.value
            if key == "output" and setting.stated is None:
                value = [f"{output.format}={output.file}" if output.format else output.file for output in setting.value]
            # These lists accumulate, so also show the earlier ones. The last is the setting itself.
            if setting.stated is not None and key in _ADDED_KEYS:
                configuration = self._current_config if key in _CURRENT_KEYS else self._verdict_config
                yield from ((key, stated.value, stated.origin) for stated in configuration.lists(key)[:-1])
            yield key, value if value is not None else [], setting.origin


def tree_of_hook() -> Tree:
    """Return the files that pre-commit is checking when run as a hook, and otherwise those on disk."""
    if not is_hook(os.environ):
        return DISK
    return tracked_tree(os.environ)


def configurations_for(
    options: Mapping[str, Any], places: list[str], revision: Revision | None = None
) -> Configurations:
    """Return the configurations that a command's options select; with a revision, those that apply to the change."""
    config_file = options.get("config") or os.environ.get("ARCHLINT_CONFIG") or None
    isolated = bool(options.get("isolated"))
    if revision is None:
        return Configurations(config_file, isolated, places)
    return ChangeConfigurations(config_file, isolated, places, revision, options.get("rules") or ())


def _split_by_repository(options: Mapping[str, Any]) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Split the paths into those in the repository being compared and the rest, which count as `--others`.

    That repository is the current one if it contains any of the paths, and otherwise the first path's.
    """
    paths = tuple(options.get("paths") or ())
    if options.get("new_since") is None or options.get("source") is not None or not all(map(os.path.exists, paths)):
        return paths, ()
    roots = {path: repository_root(Path(os.path.realpath(path))) for path in paths}
    here = repository_root(Path(os.path.realpath(os.curdir)))
    root = here if here in roots.values() else next(iter(roots.values()), here)
    return tuple(path for path in paths if roots[path] == root), tuple(path for path in paths if roots[path] != root)


def _searched_paths(options: Mapping[str, Any]) -> list[str]:
    """Return the paths that the run reads, according to the command's options."""
    return searched_paths(options.get("paths", ()), options.get("stdin_filename"))


def _revision(options: Mapping[str, Any]) -> Revision | None:
    """Return the git revision of --new-since, or None."""
    if options.get("new_since") is None:
        return None
    return revision_of(options["new_since"], _searched_paths(options))


def nearest() -> Configuration:
    """Return the configuration of the current folder, or that in ARCHLINT_CONFIG."""
    return Configurations(os.environ.get("ARCHLINT_CONFIG")).of_run()


def technologies_of(configuration: Configuration) -> tuple[Path, ...]:
    """Return the folders of custom technologies that the configuration names."""
    folders = []
    for stated in configuration.lists("technologies"):
        for text, item_path in _texts_with_paths(stated):
            folders.append(_configured_folder(stated, text, *item_path))
    return tuple(folders)


def prices_of(configuration: Configuration) -> tuple[Path, ...]:
    """Return the price files that the configuration names."""
    return tuple(map(Path, configuration.paths("prices")))


def rules_of(configuration: Configuration) -> tuple[str, ...]:
    """Return the files of custom rules that the configuration names."""
    return tuple(configuration.paths("rules"))


def _texts_with_paths(stated: ConfiguredValue) -> Iterator[tuple[str, tuple[int, ...]]]:
    """Yield (string, path within the setting) for a setting that is a string or a list of strings."""
    if isinstance(stated.value, str):
        yield stated.value, ()
    else:
        yield from ((text, (index,)) for index, text in enumerate(stated.value))


def _configured_output(stated: ConfiguredValue, text: str, *below: int) -> Output:
    """Return a configured `output`, with its file relative to the configuration."""
    try:
        output = output_of(text)
    except click.BadParameter as error:
        raise stated.error(error.message, *below) from error
    return output if output.file == STANDARD_OUTPUT else Output(stated.located(output.file), output.format)


def _configured_folder(stated: ConfiguredValue, text: str, *below: int) -> Path:
    """Return the path of a configured folder. Raises an error if it is missing, or has a link out of the repository."""
    path = Path(stated.located(text))
    if not path.is_dir():
        raise stated.error(f"`{text}` is not a folder", *below)
    for file in sorted(path.glob("*.y*ml")):
        if file.is_symlink():
            _reject_outside(stated, file, *below)
    return path


def _reject_outside(stated: ConfiguredValue, file: Path, *below: int) -> None:
    """Raise an error if a link in a configured folder leads out of the repository."""
    root = stated.file.root
    reason = None if root is None else why_outside(str(file), root)
    if reason is not None:
        raise stated.error(f"`{file.name}` in this folder {reason}", *below)
    reject_link_out(file)


def settings_as_text(run: Iterable[tuple[str, Any, str]], manifests: Iterable[tuple[list[str], Any]]) -> str:
    """Return the settings of the run, then each set of manifest settings with the manifests that it is for."""
    lines = ["# run settings", *_setting_lines(run)]
    for names, settings in manifests:
        lines += ["", *(f"# {name}" for name in names), *_setting_lines(settings)]
    return "\n".join(lines) + "\n"


def _setting_lines(settings: Iterable[tuple[str, Any, str]]) -> Iterator[str]:
    """Yield `key = value  # origin` for each setting."""
    for key, value, origin in settings:
        yield f"{key} = {json.dumps(value, ensure_ascii=False)}  # {origin}"


def settings_as_json(run: Iterable[tuple[str, Any, str]], manifests: Iterable[tuple[list[str], Any]]) -> str:
    document = {
        "version": 1,
        "run": _settings_as_rows(run),
        "manifests": [{"files": names, "settings": _settings_as_rows(settings)} for names, settings in manifests],
    }
    return json.dumps(document, indent=1, ensure_ascii=False) + "\n"


def _settings_as_rows(settings: Iterable[tuple[str, Any, str]]) -> list[dict[str, Any]]:
    return [{"key": key, "value": value, "origin": origin} for key, value, origin in settings]
