"""Finds the lines and files that feed the skipped services and includes of a Compose project."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Container, Iterable, Iterator

from archlint.importers.drafting.sources import Sources
from archlint.importers.expanders.possible_files import possible_files
from archlint.importers.reading.extents import Extent, extent_of_files, extent_of_span, extent_of_values
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.compose.folders import OVERRIDES
from archlint.importers.sources.compose.interpolation import UNKNOWN
from archlint.importers.sources.compose.layers import Scope
from archlint.importers.sources.compose.volumes import volume_of
from archlint.knowledge.words import word_list
from archlint.production.parts import Part, SourceFile

_VARIABLE = re.compile(r"\$\{?(\w+)")
_RELEASE_KEYS = ("image", "build")


class UnreadInputs:
    """Collects the inputs of one skipped part. `read` are the Compose files that the project compares anyway."""

    def __init__(self, sources: Sources, scope: Scope, read: Container[SourceFile]) -> None:
        self._sources = sources
        self._scope = scope
        self._read = read
        self._visited: set[str] = set()

    def of_service(self, layers: Iterable[Part]) -> Extent:
        """Return a service's lines except its image, with its variables, env files and mounted configuration."""
        lines: set[tuple[str, int]] = set()
        for layer in layers:
            lines |= extent_of_span(layer.origin)
            lines |= self.of_values([part for key, part in layer.items() if key not in _RELEASE_KEYS])
            mounts = (item.with_value(volume_of(item).source) for item in layer["volumes"].each())
            files = [*self._files_at(_paths_in(layer["env_file"]))]
            for repository, path in self._files_at(mount for mount in mounts if "$" not in mount.value):
                if path.endswith((*word_list("ending of a deployment file"), ".cnf", ".ini")):
                    files.append((repository, path))
            lines |= extent_of_files(repository.location(path) for repository, path in files)
        return frozenset(lines)

    def of_values(self, parts: list[Part]) -> Extent:
        """Return the lines of the parts, and those of the env files that set their variables."""
        origins = self._scope.origins
        names = (name for part in parts for name in _VARIABLE.findall(str(part.value)) if name in origins)
        return extent_of_values(parts).union(*(extent_of_span(origins[name]) for name in names))

    def of_references(self, references: Part) -> Extent:
        """Return the lines that affect the services of the files that an `include` or `extends.file` may name."""
        lines: set[tuple[str, int]] = set()
        waiting = [references]
        for reference in waiting:  # the list grows as nested references are found
            lines |= self.of_values([reference])
            for document in self._new_documents(reference):
                lines |= self.of_service(document["services"].values())
                lines |= self.of_values([document["volumes"], document["configs"]])
                waiting.append(document["include"])
                waiting += (service["extends"]["file"] for service in document["services"].values())
        return frozenset(lines)

    def _new_documents(self, reference: Part) -> Iterator[Part]:
        """Yield the Compose documents that a reference may name, unless they were visited or the project reads them."""
        for repository, path in self._files_at(_paths_in(reference)):
            if path in self._visited or not path.endswith((".yaml", ".yml")) or posixpath.basename(path) in OVERRIDES:
                continue
            self._visited.add(path)
            for document in repository.documents(path):
                if document.file not in self._read and (document["services"].is_mapping or document["include"]):
                    inherited_variables = self._scope.of(reference.file)
                    self._scope.set_variables(document.file, inherited_variables)
                    yield document

    def _files_at(self, names: Iterable[Part]) -> Iterator[tuple[Repository, str]]:
        """Yield the files that these paths may name. An unset variable may have any value."""
        for name in names:
            text = self._scope.text(name)
            if text is None or "://" in text.value:
                continue
            pattern = self._scope.seen_from(name.file, text.value.replace(UNKNOWN, "*"))
            for repository in self._sources.searched:
                glob = repository.resolve(posixpath.dirname(repository.path_of(name.file)), pattern)
                yield from ((repository, path) for path in possible_files(repository, glob))


def _paths_in(part: Part) -> Iterator[Part]:
    """Yield the paths of an `include` or `env_file`, in their short and long forms."""
    for item in (part, *part.each()):
        path = item["path"] if item.is_mapping else item
        yield from (path, *path.each())
