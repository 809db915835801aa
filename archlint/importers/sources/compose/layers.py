"""Reads several Compose files as one, in which later files override earlier ones.

Nothing is copied: a step into a value steps into that value in each file.
"""

from __future__ import annotations

import os
import posixpath
import re
from collections.abc import Iterable, Iterator, Mapping

from archlint.files.paths import is_absolute, relative_path, with_slashes
from archlint.importers.sources.compose.interpolation import Text, interpolate, program_text
from archlint.production.parts import Origin, Part, SourceFile

RESET, OVERRIDE = "!reset", "!override"
_ONE_VARIABLE = re.compile(r"\$\{?(\w+)(?::?[-?][^{}]*)?\}?")


class Scope:
    """For each file: the variables that fill in its values, and the folder that its paths are relative to."""

    def __init__(self) -> None:
        self._variables: dict[SourceFile, Mapping[str, str]] = {}
        self.folders: dict[SourceFile, str] = {}
        self.origins: dict[str, Origin] = {}
        """Where the chosen environment sets each variable."""
        self.development_variables: set[str] = set()
        """Variables that only the developers' `.env` sets. Its hosts show connections, but its numbers are ignored."""

    def seen_from(self, file: SourceFile, path: str) -> str:
        """Convert a path that is relative to the project's folder into one relative to the folder of `file`."""
        file_folder = os.path.dirname(file.path or "")
        project_folder = relative_path(self.folders.get(file, file_folder) or ".", file_folder or ".")
        start = "" if is_absolute(path) else project_folder
        return posixpath.normpath(posixpath.join(start, with_slashes(path)))

    def origin(self, part: Part) -> Origin:
        """Return where to change a value: in the env file if one variable gives all of it, else where it is written."""
        return self.origins.get(_sole_variable(part), part.origin)

    def set_variables(self, file: SourceFile, variables: Mapping[str, str]) -> None:
        """Set the variables of a file, unless it already has some."""
        self._variables.setdefault(file, variables)

    def of(self, file: SourceFile) -> Mapping[str, str]:
        """Return the variables that fill in the values of a file."""
        return self._variables.get(file, {})

    def text(self, part: Part) -> Text | None:
        """Return the text of a scalar with its variables filled in; None if it is empty or not a scalar."""
        plain = part.text()
        return None if plain is None else interpolate(plain, self.of(part.file))

    def known(self, part: Part) -> str | None:
        """Return the text of a scalar with its variables filled in; None if it is empty or a variable has no value."""
        text = self.text(part)
        return None if text is None else text.known

    def deployed_path(self, part: Part) -> str:
        """Return a path or name with production's variables filled in. The developers' variables and `~` are gaps."""
        variables = {key: value for key, value in self.of(part.file).items() if key not in self.development_variables}
        return program_text(interpolate(re.sub("^~", "${HOME}", part.text() or ""), variables))


class Layers:
    """One value across several files, lowest layer first. If no file sets it, it is false and has no items."""

    __slots__ = ("name", "parts", "scope")

    def __init__(self, parts: Iterable[Part], scope: Scope, name: str = "") -> None:
        self.parts = tuple(_effective_layers(parts))
        self.scope = scope
        self.name = name

    def __bool__(self) -> bool:
        """Return whether any layer has a value."""
        return any(part.value is not None for part in self.parts)

    def __getitem__(self, key: str) -> Layers:
        """Return the value under `key` in all layers that have it."""
        return Layers((part[key] for part in self.parts if _has_key(part, key)), self.scope, key)

    def at(self, *keys: str) -> Layers:
        """Return the value at a path of keys, in all layers that have it."""
        layers = self
        for key in keys:
            layers = layers[key]
        return layers

    @property
    def last(self) -> Part | None:
        """Return the value of the highest layer that has one, or None. Use it for values that are not merged."""
        with_value = [part for part in self.parts if part.value is not None]
        return with_value[-1] if with_value else None

    @property
    def origin(self) -> Origin | None:
        """Return where the value of the highest layer is set, or None if no layer has it."""
        last = self.last or (self.parts[-1] if self.parts else None)
        return None if last is None else self.scope.origin(last)

    def items(self) -> Iterator[tuple[str, Layers]]:
        """Yield the entries of the merged mapping, in the order in which the files first declare them."""
        keys = dict.fromkeys(key for part in self.parts if part.is_mapping for key, _ in part.items())
        for key in keys:
            inner = self[key]
            if inner.parts:
                yield key, inner

    def each(self) -> Iterator[Part]:
        """Yield the items of the list in all layers, those of earlier files first."""
        for part in self.parts:
            yield from map(_without_tag, part.each())

    def text(self) -> Text | None:
        """Return the text of the highest layer with its variables filled in, or None."""
        last = self.last
        return None if last is None else self.scope.text(last)

    def known(self) -> str | None:
        """Return the text of a scalar, or None if a variable is missing or only the developers' `.env` gives it."""
        text = self.text()
        last = self.last
        if text is None or last is None:
            return None
        is_development_value = _sole_variable(last) in self.scope.development_variables
        return None if is_development_value else text.known

    def integer(self) -> int | None:
        """Return the value as a whole number, or None if it is unknown or is not one."""
        known = self.known()
        try:
            return None if known is None else int(known)
        except ValueError:
            return None

    def flag(self) -> bool | None:
        """Return True for "true" or "yes", False for "false" or "no", and otherwise None."""
        return {"true": True, "yes": True, "false": False, "no": False}.get((self.known() or "").lower())


def _sole_variable(part: Part) -> str:
    """Return the name of the variable that makes up the whole value, or ""."""
    match = _ONE_VARIABLE.fullmatch(part.text() or "")
    return match[1] if match else ""


def _has_key(part: Part, key: str) -> bool:
    return part.is_mapping and key in part.value


def _effective_layers(parts: Iterable[Part]) -> list[Part]:
    """Return the layers that remain after the tags `!reset` and `!override` are applied."""
    remaining: list[Part] = []
    for part in parts:
        if _has_key(part, RESET):
            remaining.clear()
        elif _has_key(part, OVERRIDE):
            remaining = [part[OVERRIDE]]
        else:
            remaining.append(_without_tag(part))
    return remaining


def _without_tag(part: Part) -> Part:
    """Return a value without its YAML tag, because Compose ignores tags other than `!reset` and `!override`."""
    # A tagged value is parsed as a mapping with one key, such as `{"!tag": value}`.
    tags = [key for key, _ in part.items() if key.startswith("!")]
    return part.with_value(part[tags[0]].value) if tags and len(part.value) == 1 else part
