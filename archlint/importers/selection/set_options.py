"""Decides which `--set` options of a repository's scripts belong to a Helm release in the wanted environment."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence

from msgspec import Struct

from archlint.importers.selection.environments import WantedEnvironment, cluster_in, read_path
from archlint.importers.selection.script_environments import (
    environments_of,
    environments_of_branch,
    has_condition_key,
    has_variable,
    is_in_unclear_branch,
    names_around,
    names_of_file,
    names_on,
)
from archlint.importers.selection.scripts import DRY_RUN, INSTALLS

_ARGUMENT = r"(?:\$\{\{[^{}]{0,200}\}\}|\S)+"
_GROUPED = r"""\$\{\{[^{}]{0,200}\}\}|\$\([^()]{0,200}\)|(?P<quote>["'])(?![\s,])(?:(?!--).){0,500}?(?P=quote)"""
_SET = re.compile(rf"""(?<![\w-])--set(?:-string|-json|-literal)?["',]*[\s=]+(?P<argument>(?:{_GROUPED}|\S)+)""")
_NEXT_KEY = re.compile(r"(?<!\\),(?=[^,=]{1,200}=)")
_PLAIN_KEY = re.compile(r"[\w-]{1,100}(?:\.[\w-]{1,100}){0,10}")
_VALUES_FILE = re.compile(r"""\s(?:-f|--values)[ =]["']?(?:\.|\$[\w{}]{1,100})?["']?/?([\w./-]{1,300})""")
_DESTINATION = re.compile(rf"(?:\b(?:upgrade|install)(?: +-[\w-]+)*|\s-n|--namespace)[ =]+({_ARGUMENT})")
"""Matches a release's name or namespace."""
_SELECTION = re.compile(rf"\s(?:-f|--values|--kube-?context|--kubeconfig)[ =]+({_ARGUMENT})")


class SetOption(Struct, frozen=True):
    """A `--set key=text` in the script at `path`. It is not certain if its command may deploy another environment."""

    key: str
    text: str
    path: str
    is_certain: bool


class _Command(Struct, frozen=True):
    """A command that installs a chart. `text` is its line without the `--set` options."""

    path: str
    index: int
    text: str

    @property
    def values_files(self) -> list[str]:
        return _VALUES_FILE.findall(self.text)

    def passes(self, file: str) -> bool:
        """Return whether it passes a values file by its path from the root or from the script's folder."""
        folder = posixpath.dirname(self.path)
        return any(file in (argument, posixpath.join(folder, argument)) for argument in self.values_files)


def keys_set_by(line: str) -> Iterator[tuple[str, str]]:
    """Yield the key and text of each value that the `--set` options on a line give, without quotes."""
    for option in _SET.finditer(line):
        for pair in _NEXT_KEY.split(re.sub("[\"']", "", option["argument"]).rstrip(";")):
            key, _, text = pair.partition("=")
            yield key, text


class SetOptions:
    """The `--set` options for one release. `scripts` has the lines of each script, and `files` are its values files."""

    def __init__(
        self,
        scripts: Mapping[str, Sequence[str]],
        wanted: WantedEnvironment,
        chart: str = "",
        files: Sequence[str] = (),
    ) -> None:
        self._scripts = scripts
        self._chart = re.compile(rf"(?<![\w-]){re.escape(chart)}(?![\w-])")
        self._files = files
        self._wanted = wanted

    def __iter__(self) -> Iterator[SetOption]:
        """Yield the options of the commands that may deploy the wanted environment."""
        environments = {command: self._environments(command) for command in self._commands()}
        possible = [
            command
            for command, named in environments.items()
            if (not named or self._wanted.kind in named) and not self._is_for_another_release(command)
        ]
        is_alone = len({self._scripts[command.path][command.index].strip() for command in possible}) == 1
        for command in possible:
            is_certain = environments[command] == {self._wanted.kind} or (is_alone and self._is_plain(command))
            if self._is_in_unclear_branch(command.path, command.index):
                is_certain = is_certain and self._wanted.kind in self._kinds(self._arguments(command))
            for key, text in keys_set_by(self._scripts[command.path][command.index]):
                if _PLAIN_KEY.fullmatch(key):
                    yield SetOption(key, text, command.path, is_certain)

    def is_for_others(self, path: str, index: int) -> bool:
        """Return whether a line of a script is clearly for other environments than the wanted one."""
        named = self._environments(_Command(path, index, _SET.sub("", self._scripts[path][index])))
        return bool(named) and self._wanted.kind not in named

    def _is_in_unclear_branch(self, path: str, index: int) -> bool:
        return is_in_unclear_branch(self._scripts[path], index, self._kinds)

    def _commands(self) -> Iterator[_Command]:
        """Yield the commands that deploy, and name the chart or one of its values files."""
        for path, lines in self._scripts.items():
            for index, line in enumerate(lines):
                if ("--set" in line or INSTALLS.search(line)) and not DRY_RUN.search(line):
                    command = _Command(path, index, _SET.sub("", line))
                    if self._chart.search(command.text) or any(map(command.passes, self._files)):
                        yield command

    def _environments(self, command: _Command) -> set[str]:
        """Return the environments that a command and its blocks name, or else its file, or else its callers."""
        named = self._kinds(self._names(command)) | environments_of_branch(_DESTINATION.findall(command.text))
        return (
            named
            or self._kinds(names_of_file(command.path, self._scripts[command.path]))
            or self._environments_of_callers(command.path)
        )

    def _environments_of_callers(self, script: str) -> set[str]:
        """Return the environments of the lines that run a script, or none unless each names one."""
        call = re.compile(rf"(?<![\w-]){re.escape(script)}(?![\w./-])")
        kinds: set[str] = set()
        for path, lines in self._scripts.items():
            for index, line in enumerate(lines):
                if path != script and script in line and call.search(line):
                    named = self._kinds([*names_on(line), *names_around(lines, index)])
                    named = named or self._kinds(names_of_file(path, lines))
                    if not named or (self._wanted.kind in named and self._is_in_unclear_branch(path, index)):
                        return set()
                    kinds |= named
        return kinds

    def _names(self, command: _Command) -> list[str]:
        return [*self._arguments(command), *names_around(self._scripts[command.path], command.index)]

    def _arguments(self, command: _Command) -> list[str]:
        # The chart may be named like an environment, as `live-preview` is.
        return [name for name in names_on(command.text) if not self._chart.fullmatch(posixpath.basename(name))]

    def _kinds(self, names: Sequence[str]) -> set[str]:
        kinds = environments_of(names)
        is_named_by_user = any(map(self._wanted.is_named_by, names))
        return kinds | {self._wanted.kind} if is_named_by_user else kinds

    def _is_for_another_release(self, command: _Command) -> bool:
        """Return whether a command names another region or values file of the wanted kind, such as `prod-us`."""
        own_files = list(filter(self._wanted.matches, self._files))
        passed = [posixpath.basename(file) for file in command.values_files if self._wanted.matches(file)]
        if own_files and passed and not any(posixpath.basename(file) in passed for file in own_files):
            return True
        own_regions = set(filter(None, map(cluster_in, own_files)))
        regions = set(filter(None, map(cluster_in, filter(self._wanted.matches, self._names(command)))))
        return bool(own_regions and regions) and own_regions.isdisjoint(regions) and not passed

    def _is_plain(self, command: _Command) -> bool:
        """Return whether a command passes the release's values, and nothing in it can select an environment."""
        selectors = [*_DESTINATION.findall(command.text), *map(posixpath.basename, _SELECTION.findall(command.text))]
        label = read_path(command.path).label
        if any(map(has_variable, selectors)) or (label and label.is_certain):
            return False
        if has_condition_key(self._scripts[command.path], command.index):
            return False
        if any(read_path(name).label for name in self._names(command)):
            return False
        passed = {posixpath.basename(file) for file in command.values_files} - {"values.yaml"}
        return passed == {posixpath.basename(file) for file in self._files} - {"values.yaml"}
