"""Reads the YAML of the catalogue as checked values. Each error has its file and place."""

from __future__ import annotations

import stat
from collections.abc import Callable, Collection, Iterator, Mapping
from pathlib import Path
from typing import Any, NoReturn

import yaml

from archlint.common.yaml_loader import LOADER
from archlint.knowledge.errors import CatalogueError
from archlint.knowledge.parsing import parse

Steps = tuple[str | int, ...]

_MAX_BYTES = 1 << 20


class Record:
    """A mapping of a catalogue file, read field by field. A key that is never read is reported as unknown.

    Each method raises CatalogueError for a value of the wrong type, or for a required field that is missing.
    """

    __slots__ = ("_asked", "_data", "_document", "_steps")

    def __init__(self, document: CatalogueFile, data: Mapping[str, Any], steps: Steps) -> None:
        self._document = document
        self._data = data
        self._steps = steps
        self._asked: set[str] = set()

    def text(self, name: str) -> str:
        """Return a required field that is a non-empty text."""
        value = self.optional_text(name)
        return self._fail_as_missing(name) if value is None else value

    def optional_text(self, name: str) -> str | None:
        value = self._take(name)
        if value is not None and (not isinstance(value, str) or not value.strip()):
            self.fail(f"`{name}` must be a non-empty string", name)
        return value

    def is_word(self, name: str, word: str) -> bool:
        return bool(self._take(name) == word)

    def number(self, name: str) -> float:
        """Return a required field that is a finite number, not negative."""
        value = self.optional_number(name)
        return self._fail_as_missing(name) if value is None else value

    def optional_number(self, name: str) -> float | None:
        value = self._take(name)
        if value is None:
            return None
        if isinstance(value, bool) or not isinstance(value, int | float) or not 0 <= value < float("inf"):
            self.fail(f"`{name}` must be a non-negative number", name)
        return float(value)

    def year(self, name: str) -> int:
        """Return a required field that is a year from 1900 to 2100."""
        value = self._take(name)
        if isinstance(value, bool) or not isinstance(value, int) or not 1900 <= value <= 2100:
            self.fail(f"`{name}` must be a year", name)
        return value

    def flag(self, name: str, *, default: bool = False) -> bool:
        """Return a boolean field, or `default` if it is missing."""
        value = self._take(name)
        if value is not None and not isinstance(value, bool):
            self.fail(f"`{name}` must be true or false", name)
        return default if value is None else value

    def scalar(self, name: str) -> float | str | bool:
        """Return a required field that is a text, a number or a boolean."""
        value = self._take(name)
        if not isinstance(value, str | int | float | bool):
            self.fail(f"`{name}` must be a string, number or boolean", name)
        return value

    def choice(self, name: str, allowed: Collection[str], default: str | None = None) -> Any:
        """Return a field that is one of `allowed`. It is required unless there is a default.

        The type is Any because each caller's Literal equals its `allowed`.
        """
        value = self.optional_text(name)
        if value is None:
            return default if default is not None else self._fail_as_missing(name)
        if value not in allowed:
            self.fail(f"invalid value `{value}` for `{name}`; expected one of {', '.join(sorted(allowed))}", name)
        return value

    def texts(self, name: str) -> tuple[str, ...]:
        """Return a field that is a list of texts; empty if it is missing."""
        value = self._take(name)
        if value is None:
            return ()
        if not isinstance(value, list) or not all(isinstance(item, str) for item in value):
            self.fail(f"`{name}` must be a list of strings", name)
        return tuple(value)

    def counts(self, name: str) -> tuple[int, ...]:
        """Return a field that is a list of whole numbers; empty if it is missing."""
        value = self._take(name)
        if value is None:
            return ()
        if not isinstance(value, list) or not all(type(item) is int and item >= 0 for item in value):
            self.fail(f"`{name}` must be a list of whole numbers", name)
        return tuple(value)

    def numbers(self, name: str) -> tuple[float, ...]:
        """Return a field that is a list of at least one positive number."""
        value = self._take(name) or None
        if not isinstance(value, list) or not all(type(item) in (int, float) and item > 0 for item in value):
            self.fail(f"`{name}` must be a list of positive numbers", name)
        return tuple(map(float, value))

    def choices(self, name: str, allowed: Collection[str]) -> Any:
        """Return a required field that lists at least one of `allowed`. The type is Any, as for `choice`."""
        values = self.texts(name) or self._fail_as_missing(name)
        for value in values:
            if value not in allowed:
                self.fail(f"invalid value `{value}` for `{name}`; expected one of {', '.join(sorted(allowed))}", name)
        return values

    def record(self, name: str) -> Record:
        """Return a required field that is a mapping."""
        value = self.optional_record(name)
        return self._fail_as_missing(name) if value is None else value

    def optional_record(self, name: str) -> Record | None:
        value = self._take(name)
        return None if value is None else self._document.record(value, (*self._steps, name))

    def records(self, name: str) -> Iterator[Record]:
        """Yield the mappings of a field that is a list; none if it is missing."""
        value = self._take(name)
        if value is not None and not isinstance(value, list):
            self.fail(f"`{name}` must be a list", name)
        for index, item in enumerate(value or ()):
            yield self._document.record(item, (*self._steps, name, index))

    def names(self) -> tuple[str, ...]:
        """Return the keys in the order of the file, without `x-` keys."""
        return tuple(key for key in self._data if not key.startswith("x-"))

    def done(self) -> None:
        """Raise CatalogueError if the mapping has a key that was never read."""
        for key in self._data:
            if key not in self._asked and not key.startswith("x-"):
                self.fail(f"unknown field `{key}`; expected one of {', '.join(sorted(self._asked))}", key)

    def fail(self, message: str, name: str | None = None) -> NoReturn:
        """Raise CatalogueError at the field `name`, or at the mapping itself."""
        self._document.fail(message, self._steps if name is None else (*self._steps, name))

    def _take(self, name: str) -> Any:
        """Mark a field as read, and return its value or None. An explicit null is an error."""
        self._asked.add(name)
        value = self._data.get(name)
        if value is None and name in self._data:
            self.fail(f"`{name}` is empty", name)
        return value

    def _fail_as_missing(self, name: str) -> NoReturn:
        self.fail(f"`{name}` is missing")


class CatalogueFile:
    """One parsed file of the catalogue, which knows the place of each value.

    `read` may supply the data without parsing. It returns None if the text has to be parsed.
    """

    def __init__(self, file: Path, read: Callable[[Path, str], Any] | None = None) -> None:
        self._file = file
        self._text = _read_text(file)
        self._data = None if read is None else read(file, self._text)
        if self._data is None:
            self._parse()

    def _parse(self) -> None:
        """Parse the text into `_data`. Raises CatalogueError if it is not valid YAML."""
        file = self._file
        try:
            self._data = parse(self._text)
        except (yaml.YAMLError, ValueError, RecursionError, TypeError) as error:
            raise _syntax_error(file, error, self._text) from error

    @property
    def data(self) -> Any:
        return self._data

    def root(self) -> Record:
        """Return the record of a file that is a mapping."""
        return self.record(self._data, ())

    def rows(self) -> Iterator[Record]:
        """Yield the records of a file that is a list."""
        if not isinstance(self._data, list):
            self.fail("the file must be a list", ())
        for index, item in enumerate(self._data):
            yield self.record(item, (index,))

    def record(self, value: object, steps: Steps) -> Record:
        """Return the value at `steps` as a Record. Raises CatalogueError if it is not a mapping with text keys."""
        if not isinstance(value, dict) or not {str}.issuperset(map(type, value)):
            self.fail("expected a mapping with string keys", steps)
        return Record(self, value, steps)

    def fail(self, message: str, steps: Steps) -> NoReturn:
        """Raise CatalogueError with the line and column of the value at `steps`."""
        node = self._node(steps)
        if node is None:  # a file of comments only
            raise CatalogueError(self._file, message)
        raise CatalogueError(self._file, message, node.start_mark.line + 1, node.start_mark.column + 1)

    def _node(self, steps: Steps) -> yaml.Node | None:
        """Return the YAML node at `steps`, or its nearest written ancestor. Only an error needs the nodes."""
        node = yaml.compose(self._text, Loader=LOADER)
        for step in steps:
            child = _child(node, step)
            if child is None:
                break
            node = child
        return node


def _child(node: yaml.Node | None, step: str | int) -> yaml.Node | None:
    """Return the YAML node under a key or index, or None."""
    if isinstance(node, yaml.SequenceNode) and isinstance(step, int):
        child: yaml.Node = node.value[step]
        return child
    if isinstance(node, yaml.MappingNode):
        return next((value for key, value in node.value if key.value == step), None)
    return None


def _read_text(file: Path) -> str:
    """Return a file's text. Raises CatalogueError if it is unreadable, empty, not UTF-8, or larger than 1 MiB."""
    try:
        status = file.stat()
        if not stat.S_ISREG(status.st_mode):
            raise CatalogueError(file, "not a file")
        if status.st_size > _MAX_BYTES:
            raise CatalogueError(file, "the file exceeds 1 MiB")
        text = file.read_text(encoding="utf-8")
    except OSError as error:
        raise CatalogueError(file, f"cannot be read: {error.strerror or error}") from error
    except UnicodeDecodeError as error:
        valid_start = error.object[: error.start].decode("utf-8")
        raise CatalogueError(file, "invalid UTF-8", *_place_after(valid_start)) from error
    if not text.strip():
        raise CatalogueError(file, "the file is empty")
    return text


def _place_after(text: str) -> tuple[int, int]:
    """Return the line and column of the character that follows a text."""
    return text.count("\n") + 1, len(text) - text.rfind("\n")


def _syntax_error(file: Path, error: Exception, text: str) -> CatalogueError:
    if isinstance(error, yaml.reader.ReaderError):
        return CatalogueError(file, f"invalid YAML: {error.reason}", *_place_after(text[: error.position]))
    mark = getattr(error, "problem_mark", None)
    message = getattr(error, "problem", None) or str(error) or type(error).__name__
    if mark is None:
        return CatalogueError(file, f"invalid YAML: {message}")
    return CatalogueError(file, f"invalid YAML: {message}", mark.line + 1, mark.column + 1)
