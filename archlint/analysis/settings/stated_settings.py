"""Finds the settings that components state for a technology, under any name that it has for them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from itertools import pairwise

from archlint.analysis.settings.configuration import Setting, Value
lazy from archlint.knowledge.keys import plain, spellings
lazy from archlint.knowledge.technology import Technology, index_keys
lazy from archlint.system.elements import Element

_OPTIONS = r"(?:^|\s)(?:-c\s*|--|-D)([A-Za-z][\w.-]*)=(\S+)"
"""Settings inside a setting, as in `PGOPTIONS: -c lock_timeout=5s` or `JAVA_OPTS: -Dkey=value`."""

_PAIRS = r"(?:^|[\s,;])([A-Za-z][\w.-]*)\s*=\s*([^\s,;]+)"
"""The same without a dash, as in `database_flags: max_connections=500,lock_timeout=5s`."""

_JVM_OPTIONS = {"-Xmx": r"(?:-Xmx|-XX:MaxHeapSize=)(\d\w*)", "MaxRAMPercentage": r"-XX:MaxRAMPercentage=([\d.]+)"}

_SEPARATOR = re.compile(r"[=\s]|-Xmx")
"""Comes before the value of each option."""


class StatedSettings:
    """The settings of each element, by the keys of a technology. Each element is read once in a run."""

    def __init__(self) -> None:
        self._read: dict[tuple[Element, str], Mapping[str, Setting]] = {}

    def of(self, owner: Element, technology: Technology) -> Mapping[str, Setting]:
        """Return the owner's settings by the catalogue's keys, or by normalised name if the catalogue has no key."""
        stated = getattr(owner.spec, "settings", None)
        if not stated:
            return {}
        if (owner, technology.slug) not in self._read:
            self._read[owner, technology.slug] = _index_settings(stated, technology)
        return self._read[owner, technology.slug]

    def find(self, owner: Element, technology: Technology, *keys: str) -> Setting | None:
        """Return the owner's setting for the first of the keys that is set, or None."""
        settings = self.of(owner, technology)
        if not settings:
            return None
        return next((settings[name] for key in keys for name in (key, plain(key)) if name in settings), None)


def _index_settings(stated: Mapping[str, Value], technology: Technology) -> Mapping[str, Setting]:
    """Return the declared settings under every key and spelling that they may mean."""
    catalogue_keys = index_keys(technology)
    # A setting under its own key wins over one under another name.
    by_key = {name: Setting(name, value) for name, value in stated.items()}
    for name, key, value in with_options(stated):
        catalogue_key = catalogue_keys.find(key)
        # An alias may count in a different unit than the key that it stands for.
        unit = catalogue_key.unit if catalogue_key is not None and key != catalogue_key.key else None
        setting = Setting(name, value, unit)
        if catalogue_key is not None:
            by_key.setdefault(catalogue_key.key, setting)
        for spelling in spellings(key, technology.variables):
            by_key.setdefault(spelling, setting)
    return by_key


def with_options(stated: Mapping[str, Value]) -> Iterator[tuple[str, str, Value]]:
    """Yield each setting, and each option inside a setting's text, as (name in the manifest, key, value)."""
    for name, value in stated.items():
        yield name, name, value
        if isinstance(value, str) and _SEPARATOR.search(value):
            yield from ((name, key, inner) for key, inner in re.findall(_OPTIONS, value))
            yield from ((name, key, inner.strip("\"'")) for key, inner in re.findall(_PAIRS, value))
            yield from ((name, key, inner) for key, inner in _command_line_options(value))


def _command_line_options(line: str) -> Iterator[tuple[str, str]]:
    """Yield the options and values that spaces separate, as in `redis-server --save 60 1` or `-I 4m`."""
    for word, following in pairwise(line.split()):
        if len(word) == 2 and word.startswith("-"):
            yield word, following
    for option, pattern in _JVM_OPTIONS.items():
        if values := re.findall(pattern, line):
            yield option, values[-1]  # the JVM uses the last one
    for argument in f" {line}".split(" --")[1:]:
        key, _, value = argument.partition(" ")
        if value and "=" not in key:
            yield key, value.partition(" -")[0].strip(" \"'")
