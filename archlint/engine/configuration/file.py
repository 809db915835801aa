"""Reads one configuration file, and reports its mistakes with their places."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Mapping
from typing import Any, Literal
lazy import tomllib

from msgspec import Struct
from msgspec.structs import replace

from archlint.engine.findings.manifest_errors import NOT_YAML
from archlint.files.boundary import why_outside
from archlint.files.discovery import shown_path
from archlint.files.errors import UsageError
from archlint.files.paths import with_slashes
from archlint.files.tree import DISK
from archlint.manifest.text.problems import Path, Place, Problem
lazy from archlint.files.files import Files
lazy from archlint.manifest.text.decoding import encoding_of
lazy from archlint.manifest.text.toml_places import places_in
lazy from archlint.manifest.text.typos import invisible_near

NAMES = ("archlint.toml", ".archlint.toml")
PYPROJECT = "pyproject.toml"
TABLE = ("tool", "archlint")
"""The table of pyproject.toml that configures archlint."""

_TOML_POSITION = r" \(at line (?P<line>\d+), column (?P<column>\d+)\)$"


class Mistake(Struct, frozen=True):
    """What is wrong with the key, or with the value, of a path in a configuration."""

    path: Path
    message: str
    on: Literal["key", "value"] = "value"


class ConfigurationFile(Struct, frozen=True):
    """A parsed configuration file. `path` is absolute, and `data` is the content of the TOML table `table`.

    `root` is the root of the file's repository, and all paths that the file names must be inside it. It is None for a
    user's personal configuration. `is_quoted` tells whether messages may show lines of the file. `label` is shown
    before the name of a file that is not read from the disk. A file that a `plugin` ships is `used_in` the folder of
    the configuration that extends it.
    """

    path: str
    text: str
    table: tuple[str, ...]
    data: Mapping[str, Any]
    root: str | None
    is_quoted: bool
    label: str = ""
    plugin: str = ""
    used_in: str = ""

    @property
    def name(self) -> str:
        """Return the name of the file as messages show it."""
        return self.label + shown_path(self.path)

    @property
    def folder(self) -> str:
        """Return the folder at which the paths and globs of the file start."""
        return self.used_in or os.path.dirname(self.path)

    def located(self, relative: str) -> str:
        """Return the absolute form of a path that the file names. It is relative to the folder of the file."""
        return os.path.normpath(os.path.join(self.folder, os.path.expanduser(with_slashes(relative))))

    def place(self, path: Path, key_or_value: Literal["key", "value"] = "value") -> Place:
        """Return the line and column of the key or the value at `path`, or of its nearest ancestor in the file."""
        places = places_in(self.text)
        full_path: Path = (*self.table, *path)
        while full_path and full_path not in places:
            full_path = full_path[:-1]
        if not full_path:
            return Place(1, 1, 1, 1)
        return places[full_path].key if key_or_value == "key" else places[full_path].value

    def origin(self, path: Path) -> str:
        """Return `file:line:column` of the key at `path`."""
        place = self.place(path, "key")
        return f"{self.name}:{place.line}:{place.column}"

    def error(self, mistakes: Iterable[Mistake]) -> UsageError:
        """Return one error that lists these mistakes with their places, in the order of the file."""
        placed = sorted((self.place(mistake.path, mistake.on), mistake.message) for mistake in mistakes)
        return _build_error(self.name, self.text if self.is_quoted else "", placed)


def read(path: str, root: str | None, is_extended: bool = False, files: Files = DISK) -> ConfigurationFile | None:
    """Read and parse a configuration file. Return None for a pyproject.toml without `[tool.archlint]`.

    `root` is as in ConfigurationFile. Raises UsageError for invalid TOML, and for a file that cannot be read or is
    outside `root`.
    """
    reason = None if root is None else why_outside(path, root)
    if reason is not None:
        raise UsageError(f"{shown_path(path)} {reason}; if this is intended, pass it with --config")
    name = files.label + shown_path(path)
    try:
        content = files.content(path)
    except OSError as error:
        raise UsageError(f"{name}: cannot be read: {error.strerror}") from error
    is_pyproject = os.path.basename(path) == PYPROJECT
    if is_pyproject and TABLE[-1].encode() not in content:
        return None  # it doesn't configure archlint, so don't report its syntax errors
    # `extend` may name any file, even one with secrets. Quote it only if it has the name of a configuration.
    is_quoted = not is_extended or os.path.basename(os.path.realpath(path)) in (*NAMES, PYPROJECT)
    text, data = _parse(name, content, is_quoted)
    if not is_pyproject:
        return ConfigurationFile(path, text, (), data, root, is_quoted, files.label)
    tool = data.get(TABLE[0])
    if not isinstance(tool, dict) or TABLE[1] not in tool:
        return None
    empty_file = ConfigurationFile(path, text, TABLE, {}, root, is_quoted, files.label)
    if not isinstance(tool[TABLE[1]], dict):
        raise empty_file.error([Mistake((), "`tool.archlint` must be a table", "key")])
    return replace(empty_file, data=tool[TABLE[1]])


def _parse(name: str, content: bytes, is_quoted: bool) -> tuple[str, dict[str, Any]]:
    """Return the decoded text and the parsed TOML. Raises UsageError if the content is not UTF-8 or not TOML."""
    try:
        text = content.decode(encoding_of(content)).replace("\r\n", "\n")
    except UnicodeDecodeError as error:
        line = content.count(b"\n", 0, error.start) + 1
        raise UsageError(f"{name}:{line}:1: invalid UTF-8") from error
    try:
        return text, tomllib.loads(text)
    except RecursionError as error:
        raise UsageError(f"{name}: nested too deeply") from error
    except ValueError as error:
        raise _syntax_error(name, text, str(error), is_quoted) from error


def _syntax_error(name: str, text: str, message: str, is_quoted: bool) -> UsageError:
    """Turn the error message of tomllib into a UsageError with line and column."""
    position = re.search(_TOML_POSITION, message)
    if position is not None:
        line = int(position["line"])
        column = int(position["column"])
    else:  # "(at end of document)"
        line = text.count("\n") + 1
        column = len(text) - (text.rfind("\n") + 1) + 1
    reason = message[: position.start()] if position else message.removesuffix(" (at end of document)")
    place = Place(line, column, line, column + 1)
    return _build_error(name, text if is_quoted else "", [(place, f"invalid TOML: {reason[:1].lower()}{reason[1:]}")])


def _build_error(name: str, text: str, placed_messages: Iterable[tuple[Place, str]]) -> UsageError:
    """Return a UsageError with the messages, each with its place and an excerpt of `text`."""
    messages: list[str] = []
    lines: list[str] = []
    for given_place, given_message in placed_messages:
        problem = invisible_near(Problem(NOT_YAML, given_message, (), place=given_place), text)
        place = problem.place or given_place
        message = problem.message
        messages.append(f"{name}:{place.line}:{place.column}: {message}")
        lines += [f"error: {messages[-1]}", *_excerpt(text, place)]
    return UsageError("\n".join(messages), lines)


def _excerpt(text: str, place: Place) -> list[str]:
    """Return the line of a place and a line of carets below it, or [] if the line is empty or too long to help."""
    lines = text.split("\n")
    line = lines[place.line - 1] if place.line <= len(lines) else ""
    if not line.strip() or len(line) > 160:
        return []
    end = place.end_column if place.end_line == place.line else len(line) + 1
    margin = f"{place.line:>4}"
    indent = "".join("\t" if character == "\t" else " " for character in line[: place.column - 1])
    return [f"{margin} | {line}", f"{'':>4} | {indent}{'^' * max(1, end - place.column)}"]
