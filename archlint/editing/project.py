"""The manifests of an editor, saved or not, and the answers to the editor's requests."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import cached_property, lru_cache
from pathlib import Path

from msgspec.structs import replace

from archlint.editing import values
from archlint.editing.edits import Edit, edited
from archlint.editing.figures import hover_lines
from archlint.editing.fixes import Fix, fixes_of_answers, fixes_of_copies, fixes_of_ignores, fixes_of_typos
from archlint.editing.merging import MergeError
from archlint.editing.names import Occurrence, Symbol, definitions, occurrences, system_of
from archlint.engine.findings.results import RelatedPlace, Report, ReportedFinding
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.engine.texts import read_sources
from archlint.files.discovery import Source, read_source
from archlint.files.errors import UsageError
from archlint.manifest.field_paths import ELEMENT_NAME
from archlint.manifest.layers import DEPLOYED, ELSEWHERE
from archlint.manifest.loading import load
from archlint.manifest.manifest import reads_files
from archlint.manifest.names import normal
from archlint.manifest.references import Kind, references
from archlint.manifest.text.decoding import decode_text
from archlint.manifest.text.problems import Path as TreePath
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.manifest.wording import not_a_name

_BEING_TYPED = re.compile(r"[A-Za-z0-9._/-]{0,200}\Z")
_CURSOR = "name-at-the-cursor"
_CLOSERS = ("", "}", "]", "}]", "]}", "}}", ": {}")
"""The endings that a line may still need while it is typed."""


@lru_cache(maxsize=2048)
def _parse_cached(source: Source) -> Document:
    return read(source.content, source.name)


@lru_cache(maxsize=2048)
def _occurrences(source: Source) -> list[Occurrence]:
    """Return the names that occur in a manifest. The result is cached."""
    return occurrences(_parse_cached(source))


class Project:
    """One state of all manifests; an `index` counts characters. Raises UsageError as the command line would."""

    def __init__(self, request: Request) -> None:
        self._request = request
        self._sources = {source.name: source for source in read_sources(request)}
        self._texts: dict[str, str] = {}

    def document(self, file: str) -> Document | None:
        """Return the parsed manifest of this file name; None for any other file."""
        return _parse_cached(self._sources[file]) if file in self._sources else None

    def text(self, file: str) -> str:
        """Return the current text of a manifest, or the saved text of a deployment file."""
        if (document := self.document(file)) is not None:
            return document.text
        if file not in self._texts:
            self._texts[file] = ""
            with suppress(UsageError):
                self._texts[file] = decode_text(read_source(Path(file)).content)[0] if os.path.isfile(file) else ""
        return self._texts[file]

    def at_component(self, finding: ReportedFinding) -> ReportedFinding | None:
        """Return a copy of a deployment file's finding, placed at its component in the live manifest; else None."""
        if finding.file in self._sources:
            return None
        for document in map(_parse_cached, self._sources.values()):
            if system_of(document) != finding.system:
                continue
            path = dict(definitions(document)).get(Symbol(finding.system, "component", finding.component))
            if path is not None:
                related = RelatedPlace(finding.file, finding.place, "set in this file"), *finding.related
                return replace(finding, file=document.name, place=document.spans.nearest(path)[1], related=related)
        return None

    @cached_property
    def report(self) -> Report:
        """Run the checks once, and return the report."""
        return run(self._request)

    @cached_property
    def fixes(self) -> list[Fix]:
        """Return all automatic fixes: of pasted answers, typos, copied values and unused ignores."""
        sources = self._sources.values()
        request = self._request
        report = self.report
        return [
            *fixes_of_answers(map(_parse_cached, sources), request),
            *fixes_of_typos(sources, request),
            *fixes_of_copies(sources, request, report),
            *fixes_of_ignores(report),
        ]

    def name_at(self, file: str, index: int) -> Occurrence | None:
        """Return the name at a character index of a manifest, or None."""
        names = _occurrences(self._sources[file]) if file in self._sources else []
        return next((name for name in names if name.start <= index <= name.end), None)

    def uses_of(self, symbol: Symbol) -> list[Occurrence]:
        """Return all occurrences of a symbol in all manifests, including its definition."""
        word = symbol.name.rpartition("/")[2]
        sources = [source for source in self._sources.values() if word in _parse_cached(source).text]
        return [name for source in sources for name in _occurrences(source) if name.symbol == symbol]

    def hover(self, symbol: Symbol) -> list[str]:
        """Return the hover lines of a component or flow."""
        return hover_lines(symbol, load_workspace(self._request).analyses)

    def renaming(self, symbol: Symbol, name: str) -> list[Edit]:
        """Return the edits that rename a symbol in all manifests.

        Raises UsageError if a manifest would be invalid afterwards, or a use may be missed.
        """
        uses = self.uses_of(symbol)
        _, _, old_name = symbol.name.rpartition("/")
        manifests = map(_parse_cached, self._sources.values())
        defining = next((manifest for manifest in manifests if system_of(manifest) == symbol.system), None)
        drafted = dict(self._drafted_symbols(defining)) if defining else {}
        self._verify_renaming(symbol, name, uses, drafted)

        edits = [Edit(use.file, use.start, use.end, name) for use in uses]
        if defining is None or symbol not in drafted or name == old_name:
            return edits
        # The deployment files keep the old name, so the component needs `deployed` to stay linked to them.
        section = dict(definitions(defining)).get(symbol, drafted[symbol])[0]
        if value_at(defining.data, (section, old_name, DEPLOYED)) is not ABSENT:
            return edits
        return [
            *(edit for edit in edits if edit.file != defining.name),
            _deployed_as(old_name, defining, edits, (section, name)),
        ]

    def _verify_renaming(
        self, symbol: Symbol, name: str, uses: Sequence[Occurrence], drafted: dict[Symbol, TreePath]
    ) -> None:
        """Raise UsageError if the symbol can't get this name. `drafted` are the symbols of the deployment files."""
        broker, slash, old_name = symbol.name.rpartition("/")
        new_symbol = Symbol(name if symbol.kind == "system" else symbol.system, symbol.kind, broker + slash + name)
        if slash and symbol in drafted:
            raise UsageError(f"the topic '{symbol.name}' is defined in the deployment files; rename it there")
        if symbol not in drafted and not any(use.is_definition for use in uses):
            raise UsageError(f"no manifest in this folder defines '{symbol.name}'")
        # YAML must read the name as a string, which rules out names such as `true` and `12`.
        if not ELEMENT_NAME.fullmatch(name) or name == "none" or read(f"a: {name}".encode(), "").data != {"a": name}:
            raise UsageError(not_a_name(name))
        if name != old_name and (new_symbol in drafted or any(use.is_definition for use in self.uses_of(new_symbol))):
            raise UsageError(f"a {symbol.kind} named '{name}' already exists")
        for document in map(_parse_cached, self._sources.values()):
            if document.data is None and old_name in document.text:
                raise UsageError(f"{document.name} can't be read and may refer to '{old_name}'; fix it first")

    def _drafted_symbols(self, manifest: Document) -> Iterator[tuple[Symbol, TreePath]]:
        """Yield the components and topics of a live manifest's files, under the names that the manifest gives them.

        A component's `deployed` field has its name in the files. Those with `deployed: none` are left out.
        """
        if not reads_files(manifest.data):
            return
        by_deployed_name: dict[str, tuple[str, object]] = {}
        for symbol, path in definitions(manifest):
            deployed = value_at(manifest.data, (*path, DEPLOYED))
            if symbol.kind == "component":
                name_in_files = symbol.name if deployed in (ABSENT, ELSEWHERE, "none") else str(deployed)
                by_deployed_name[normal(name_in_files)] = symbol.name, deployed
        last_import = self._request.imports.last.get(manifest.name)  # the manifest may be invalid by now
        for symbol, path in definitions(replace(manifest, data=last_import.finished.data if last_import else {})):
            component, slash, topic = symbol.name.partition("/")
            name, deployed = by_deployed_name.get(normal(component), (component, None))
            if symbol.kind == "component" and deployed != "none":
                yield Symbol(system_of(manifest), "component", name + slash + topic), path

    def completions(self, file: str, index: int) -> tuple[int, list[str]]:
        """Return where the name before the cursor begins, and the names that are allowed there."""
        document = self.document(file)
        text = document.text if document else ""
        typed = _BEING_TYPED.search(text, max(0, index - 200), index)
        start = typed.start() if typed else index
        # Put a marker at the cursor, and try each way to close the unfinished line until it parses.
        for closer in _CLOSERS:
            marked = read(f"{text[:start]}{_CURSOR}{closer}{text[index:]}".encode(), file)
            for kind, path, value in references(marked.data or {}):
                if _CURSOR in value:
                    is_messaging = not {"publishes", "consumes", "dead_letter"}.isdisjoint(path)
                    wants_topics = is_messaging and "against" not in path
                    own_name = path[1:2]  # an element doesn't refer to itself
                    names = list(self._reference_candidates(kind, marked, excluded=own_name, wants_topics=wants_topics))
                    return start, names
            if names := self._undeclared_drafted_names(marked):
                return start, names
        return start, []

    def _undeclared_drafted_names(self, marked: Document) -> list[str]:
        """Return the imported names that the manifest lacks, if the cursor is at a component's name or `deployed`.

        `marked` is the manifest with `_CURSOR` in place of the name that is being typed.
        """
        declared = {symbol: path for symbol, path in definitions(marked) if symbol.kind == "component"}
        undeclared = {
            drafted.name: path
            for drafted, path in self._drafted_symbols(marked)
            if drafted not in declared and len(path) == 2
        }
        for path in declared.values():
            if value_at(marked.data, (*path, DEPLOYED)) == _CURSOR:
                own_section = path[0]
                same_section_first = sorted(undeclared, key=lambda name: undeclared[name][0] != own_section)
                return [*same_section_first, ELSEWHERE, "none"]
        sections_at_cursor = [
            key
            for key, content in (marked.data or {}).items()
            if content == _CURSOR or (key, _CURSOR) in declared.values()
        ]
        return [name for name, path in undeclared.items() if path[0] in sections_at_cursor]

    def _reference_candidates(
        self, kind: Kind, document: Document, excluded: Sequence[object], wants_topics: bool
    ) -> Iterator[str]:
        """Yield the names that a reference in `document` may use, apart from the local names in `excluded`."""
        wants_topics = wants_topics and kind == "component"
        for name in self._names_defined_in(document, kind, wants_topics):
            if name not in excluded:
                yield name
        if kind != "component":  # only components can be referenced from another system
            return
        for source in self._sources.values():
            if source.name != document.name:
                other = _parse_cached(source)
                yield from (f"{system_of(other)}/{name}" for name in self._names_defined_in(other, kind, wants_topics))

    def _names_defined_in(self, document: Document, kind: Kind, wants_topics: bool) -> Iterator[str]:
        """Yield the names of this kind in a manifest and its deployment files, except clients."""
        paths = dict(self._drafted_symbols(document)) | dict(definitions(document))
        for symbol, path in paths.items():
            is_topic = "/" in symbol.name
            if symbol.kind == kind and is_topic == wants_topics and path[0] != "clients":
                yield symbol.name


def _deployed_as(name: str, manifest: Document, edits: Sequence[Edit], component: TreePath) -> Edit:
    """Return one edit that renames a component and adds `deployed`, because the files keep the old name."""
    renamed = load(
        edited(manifest.text, [edit for edit in edits if edit.file == manifest.name]).encode(), manifest.name
    )
    try:
        with_deployed = values.edited(renamed, {(*component, DEPLOYED): name})
    except MergeError as error:
        raise UsageError(str(error)) from error
    if with_deployed.left_out:
        raise UsageError(f"'{name}' shares its fields through a YAML alias; add `deployed: {name}` by hand")
    return Edit(manifest.name, 0, len(manifest.text), with_deployed.manifest.document.text)
