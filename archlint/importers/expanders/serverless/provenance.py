"""Traces unresolved Serverless variables to the values and files that they may read."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from fnmatch import fnmatchcase

from archlint.importers.expanders.serverless.files import DATA_SUFFIXES
from archlint.importers.expanders.serverless.variables import Service, Variables, split_source
from archlint.importers.reading.expanded import placed
from archlint.production.certainty import is_certain
from archlint.production.parts import UNKNOWN_TEXT, Origin, Part, SourceError, SourceFile


class Tracer(Variables):
    """Resolves variables again, and records what they read. An unknown key or file name may be any."""

    def __init__(self, service: Service, stage: str) -> None:
        super().__init__(service, stage)
        self._source = service
        self._inputs: dict[Origin, Part] = {}

    def unresolved_in(self, sections: Iterable[Part]) -> dict[Origin, list[Part]]:
        """Return the inputs of each unresolved value in sections whose variables are filled in."""
        unresolved = {leaf.origin: leaf for section in sections for leaf in _leaves(section) if not is_certain(leaf)}
        return {origin: self.inputs_of(_as_written(leaf)) for origin, leaf in unresolved.items()}

    def inputs_of(self, part: Part) -> list[Part]:
        """Return the scalars that a part depends on: its own, and all that its `${...}` variables may refer to."""
        self._inputs = {}
        try:
            self._record_inputs(part, 0)
        except SourceError:  # circular or too large, so anything in the file may be an input
            return [*self._inputs.values(), _whole_file_as_part(self._source.file)]
        return list(self._inputs.values())

    def _record_inputs(self, part: Part, depth: int) -> None:
        """Record each new scalar of a part as an input. Resolving its variables records what they read in turn."""
        for leaf in _leaves(part):
            self._count_work(1, depth)
            if leaf.origin not in self._inputs:
                self._inputs[leaf.origin] = leaf
                self._resolve_text(leaf, depth + 1)

    def _resolve_source(self, source: str, place: Part, depth: int) -> Part:
        """Resolve a source such as `self:a.b`, and record each entry that it may read. An unknown piece matches any."""
        kind, argument, path = split_source(source.replace(UNKNOWN_TEXT, "*"))
        for root in self._roots(kind, argument.strip("'\"")):
            for entry in self._entries_at(root, path, depth):
                self._record_inputs(entry, depth)
        return super()._resolve_source(source, place, depth)

    def _roots(self, kind: str, file_pattern: str) -> Iterator[Part]:
        """Yield the data in which a `${self:...}`, `${param:...}` or `${file(...):...}` variable looks up its path.

        A file that is a script can't be searched, so all of it is recorded as an input instead.
        """
        if kind == "self":
            yield self._service
        elif kind == "param":
            yield from (self.at(self._service, table) for table in self._parameter_tables)
            if self._composed:
                yield self._composed.parameters
        elif kind == "file":
            for file in self._source.files_like(file_pattern):
                if file.name.endswith(DATA_SUFFIXES):
                    yield from file.documents[:1]
                else:
                    script = _whole_file_as_part(file)
                    self._inputs[script.origin] = script

    def _entries_at(self, root: Part, path: str, depth: int) -> list[Part]:
        """Return the entries that a path with wildcards matches."""
        entries = [root]
        for key in filter(None, path.split(".")):
            parents = [self._resolve_text(entry, depth + 1) for entry in entries]
            children = (child for parent in parents for child in (*parent.values(), *parent.each()))
            entries = [child for child in children if fnmatchcase(str(child.name), key.strip())]
        return entries


def _leaves(part: Part) -> Iterator[Part]:
    if part.is_mapping or part.is_list:
        for child in (*part.values(), *part.each()):
            yield from _leaves(child)
    elif part:
        yield part


def _as_written(part: Part) -> Part:
    origin = part.value_origin
    return part.with_value(origin.file.text[origin.start : origin.end].strip("'\""))


def _whole_file_as_part(file: SourceFile) -> Part:
    return placed(file.text, Origin(file, 0, len(file.text)))
