"""Finds the paths that a configuration names outside its repository."""

from __future__ import annotations

import os
from collections.abc import Iterator
from typing import Literal

from archlint.engine.configuration.file import ConfigurationFile, Mistake
from archlint.engine.configuration.keys import FORMATS, KEYS, Key
from archlint.files.boundary import why_outside
from archlint.files.paths import with_slashes
from archlint.manifest.text.problems import Path

_HINT = "this is only allowed in a configuration passed with --config"


def places_outside(file: ConfigurationFile) -> Iterator[Mistake]:
    """Yield a mistake for each path in the configuration that leads outside its repository.

    The values must have the right types. Yield nothing for a personal configuration, which may name any path.
    """
    if file.root is None:
        return
    for key in KEYS:
        if not key.names:
            continue
        for path, key_or_value, text in _strings_in(key, file.data.get(key.name)):
            place: str | None = text
            if key.names == "pattern":
                place = _escaping_path(text)
            elif key.names == "report":
                place = _report_file(text)
            reason = None if place is None else why_outside(file.located(place), file.root)
            if reason is not None:
                yield Mistake(path, f"`{key.name}` refers to `{text}`, which {reason}; {_HINT}", key_or_value)


def _strings_in(key: Key, value: object) -> Iterator[tuple[Path, Literal["key", "value"], str]]:
    """Yield the path, "key" or "value", and the text of each string in a value, or of each name in a table."""
    if isinstance(value, str):
        yield (key.name,), "value", value
    elif isinstance(value, dict):
        yield from (((key.name, name), "key", name) for name in value)
    elif isinstance(value, list):
        yield from (((key.name, index), "value", text) for index, text in enumerate(value))


def _report_file(report: str) -> str:
    """Return FILE of `FILE` or `FORMAT=FILE`."""
    format, _, file = report.partition("=")
    return file if format in FORMATS else report


def _escaping_path(pattern: str) -> str | None:
    """Return the pattern as a path if it contains `..` or starts at `~`, else None.

    Any other pattern stays below the folder of its configuration, as all should.
    """
    text = with_slashes(pattern).removeprefix("!")
    if text == "~" or text.startswith("~/"):
        return text
    parts = text.strip("/").split("/")
    return os.path.join(*parts) if os.pardir in parts else None
