"""Finds the definitions of Argo CD's config management plugins, and the folders that they discover."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Iterator, Sequence
from fnmatch import fnmatchcase

from msgspec import Struct

from archlint.importers.expanders.gitops.values import inline_values
from archlint.importers.expanders.globs import matches_path_glob
from archlint.production.parts import Part

FILE_NAME = re.compile(r"(?<![\w./*-])[\w./*-]{1,300}\.\w+")
_KIND = "ConfigManagementPlugin"
_LEGACY_PLUGINS_KEY = "configManagementPlugins"
"""The key of `argocd-cm` under which older versions of Argo CD define plugins."""


class ArgoPlugin(Struct, frozen=True):
    name: str
    spec: Part

    def has_name(self, name: str) -> bool:
        return name in (self.name, f"{self.name}-{self.spec['version'].text()}")

    def discovers(self, files: Sequence[str]) -> bool | None:
        """Return whether it applies to a folder with these relative paths, or None if only running it would tell."""
        rule = self.spec["discover"]
        if glob := rule["fileName"].text() or rule["find"]["glob"].text():
            glob = posixpath.normpath(glob)
            return any(matches_path_glob(file, form) for file in files for form in (glob, glob.replace("**/", "")))
        if not rule["find"]["command"]:
            return False
        # The command isn't run, so guess from the file names that it mentions.
        command = " ".join(word.text() or "" for word in nested_parts([rule["find"]]))
        names = [posixpath.basename(name) for name in FILE_NAME.findall(command) if not name.endswith((".sh", ".py"))]
        if not names:
            return None
        return any(fnmatchcase(posixpath.basename(file), name) for file in files for name in names)


def plugins_in(documents: Iterable[Part]) -> Iterator[ArgoPlugin]:
    """Yield the plugins that are defined as objects, in ConfigMaps, or in the values of Argo CD's chart."""
    for part in nested_parts(documents):
        text = part.text() or ""
        if part["kind"].text() == _KIND:
            yield ArgoPlugin(part["metadata"]["name"].text() or "", part["spec"])
        elif part.name == "cmp":
            # Argo CD's chart lists config management plugins under `cmp.plugins`.
            yield from (ArgoPlugin(name, spec) for name, spec in part["plugins"].items())
        elif part.name == _LEGACY_PLUGINS_KEY:
            yield from (ArgoPlugin(spec["name"].text() or "", spec) for spec in inline_values(part).each())
        elif (_KIND in text or "cmp:" in text) and (embedded := inline_values(part)).is_mapping:
            yield from plugins_in([embedded])


def nested_parts(parts: Iterable[Part]) -> Iterator[Part]:
    """Yield the parts and all that they contain. A collection that an alias repeats is entered once."""
    waiting = list(parts)
    entered: set[int] = set()
    while waiting:
        part = waiting.pop()
        yield part
        if id(part.value) not in entered:
            entered.add(id(part.value))
            waiting += (*part.values(), *part.each())
