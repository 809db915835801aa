"""Resolves an import such as `@shared/units` through the `paths` of the nearest `tsconfig.json`."""

from __future__ import annotations

import json
import posixpath
import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any

CONFIG_NAMES = ("tsconfig.json", "jsconfig.json")
_MAX_FILES = 10
_STRING = r'("(?>(?:[^"\\\n]|\\.)*)"?)'
_COMMENT = re.compile(rf"{_STRING}|//.*|/\*[\s\S]*?(?:\*/|\Z)")
_TRAILING_COMMA = re.compile(rf"{_STRING}|,(?=\s*+[\]}}])")

PathAliases = Mapping[str, list[str]]
"""The paths from the root that each pattern stands for. Both may have one `*`."""


def aliases_in(config: str, read: Callable[[str], str]) -> PathAliases:
    """Return the aliases of a configuration file, which may inherit `paths` and `baseUrl`."""
    options = list(_compiler_options(config, read))
    bases = (posixpath.join(folder, str(found["baseUrl"])) for folder, found in options if "baseUrl" in found)
    base = next(bases, None)
    for folder, found in options:
        if isinstance(found.get("paths"), dict):
            start = folder if base is None else base
            patterns = {pattern: targets for pattern, targets in found["paths"].items() if isinstance(targets, list)}
            return {pattern: [posixpath.join(start, str(path)) for path in patterns[pattern]] for pattern in patterns}
    return {}


def aliased_paths(imported: str, aliases: PathAliases) -> list[str]:
    """Return the paths that an import stands for. As in TypeScript, an exact match wins, then the longest prefix."""
    if imported in aliases:
        return aliases[imported]
    for pattern in sorted(aliases, key=lambda pattern: -pattern.find("*")):
        prefix, star, suffix = pattern.partition("*")
        if star and imported.startswith(prefix) and imported.endswith(suffix):
            rest = imported.removeprefix(prefix).removesuffix(suffix)
            return [path.replace("*", rest) for path in aliases[pattern]]
    return []


def _compiler_options(config: str, read: Callable[[str], str]) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield the folder and options of a file, and then of those that it extends. The first to set an option wins."""
    pending = [config]
    for _ in range(_MAX_FILES):
        if not pending:
            return
        path = pending.pop()
        folder = posixpath.dirname(path)
        data = _parsed(read(path))
        if isinstance(data.get("compilerOptions"), dict):
            yield folder, data["compilerOptions"]
        extends = data.get("extends")
        names = map(str, extends if isinstance(extends, list) else [extends])
        files = (f"{name.removesuffix('.json')}.json" for name in names if name.startswith("."))
        pending += (posixpath.normpath(posixpath.join(folder, file)) for file in files)


def _parsed(text: str) -> dict[str, Any]:
    try:
        data = json.loads(_TRAILING_COMMA.sub(r"\1", _COMMENT.sub(r"\1", text)))
    except ValueError, RecursionError:  # names behind its aliases stay unresolved, and are reported so
        return {}
    return data if isinstance(data, dict) else {}
