"""Finds the names of systems, components, topics, teams, flows and locks in the text of manifests."""

from __future__ import annotations

import re
from collections.abc import Iterator

from msgspec import Struct

from archlint.editing.edits import span_of_word
from archlint.manifest.field_paths import item_of
from archlint.manifest.layers import MISREAD
from archlint.manifest.models import EDGE_KEYS
from archlint.manifest.origins import ORIGINS
from archlint.manifest.references import Kind, references
from archlint.manifest.text.problems import On, Path
from archlint.manifest.text.reader import Document
from archlint.manifest.text.tree import value_at
from archlint.system.build import COMPONENT_SECTIONS

_SECTIONS: dict[str, Kind] = {"teams": "team", "flows": "flow", "locks": "lock"}
_SECTIONS |= dict.fromkeys(COMPONENT_SECTIONS, "component")
_START_OF_ROUTE = re.compile(r"(\w+)(?:\.|\[\"?)([\w-]+|(?<=\")[\w.-]+)(?:\"?\])?(?:\.topics(?:\.|\[\"?)([\w-]+))?")


class Symbol(Struct, frozen=True):
    """What a name means. A topic is a component named `broker/topic`."""

    system: str
    kind: Kind
    name: str


class Occurrence(Struct, frozen=True):
    """One use or definition of a name, from `start` to before `end`. For a topic, only the part after the broker."""

    symbol: Symbol
    file: str
    start: int
    end: int
    is_definition: bool = False


def system_of(document: Document) -> str:
    """Return the name of the document's system, or an empty text."""
    name = value_at(document.data, ("system", "name"))
    return name if isinstance(name, str) else ""


def definitions(document: Document) -> Iterator[tuple[Symbol, Path]]:
    """Yield each component, topic, team, flow and lock that the document defines, with its path."""
    system = system_of(document)
    for section, kind in _SECTIONS.items():
        for name in _keys(document, (section,)):
            yield Symbol(system, kind, name), (section, name)
            if section == "brokers":
                for topic in _keys(document, (section, name, "topics")):
                    yield Symbol(system, kind, f"{name}/{topic}"), (section, name, "topics", topic)


def _keys(document: Document, path: Path) -> list[str]:
    """Return the keys of the mapping at a path; empty if there is no mapping."""
    mapping = value_at(document.data, path)
    return [str(name) for name in mapping] if isinstance(mapping, dict) else []


def occurrences(document: Document) -> list[Occurrence]:
    """Return every definition and use of a name in the document, with its position."""
    return list(dict.fromkeys(_OccurrenceFinder(document).all()))


class _OccurrenceFinder:
    def __init__(self, document: Document) -> None:
        self._document = document
        self._system = system_of(document)
        self._defined = dict(definitions(document))

    def all(self) -> Iterator[Occurrence]:
        """Yield every definition and use of a name: in keys, in references and in routes."""
        if span := self._span(("system", "name"), self._system):
            yield Occurrence(
                Symbol(self._system, "system", self._system), self._document.name, *span, is_definition=True
            )
        for symbol, path in self._defined.items():
            if span := self._span(path, str(path[-1]), "key"):
                yield Occurrence(symbol, self._document.name, *span, is_definition=True)
        for kind, path, text in references(self._document.data or {}):
            if span := self._span(path, text):
                yield from self._names_in_reference(kind, text, span[0])
        for route, start in self._routes():
            yield from self._names_in_route(route, start)

    def _span(self, path: Path, word: str, on: On = "value") -> tuple[int, int] | None:
        """Return the start and end index of the word that is written at a path, or None."""
        return span_of_word(word, self._document, path, on)

    def _names_in_reference(self, kind: Kind, text: str, start: int) -> Iterator[Occurrence]:
        """Yield an occurrence for each name in a reference, such as the three of `system/broker/topic`."""
        if kind != "component":
            for word in re.finditer(r"[^\s,;|&+/]+", text):
                if (symbol := Symbol(self._system, kind, word[0])) in self._defined:
                    yield Occurrence(symbol, self._document.name, start + word.start(), start + word.end())
            return
        system = self._system
        parts = text.split("/")
        is_local = Symbol(system, kind, text) in self._defined
        # `a/b` is a topic if `a` is a local component. Otherwise, as in `a/b/c`, it starts with a system's name.
        if len(parts) > 1 and not is_local and (len(parts) > 2 or Symbol(system, kind, parts[0]) not in self._defined):
            system = parts.pop(0)
            yield Occurrence(Symbol(system, "system", system), self._document.name, start, start + len(system))
            start += len(system) + 1
        for count, part in enumerate(parts, 1):
            symbol = Symbol(system, kind, "/".join(parts[:count]))
            yield Occurrence(symbol, self._document.name, start, start + len(part))
            start += len(part) + 1

    def _routes(self) -> Iterator[tuple[str, int]]:
        """Yield each route in waivers, `origins` and `misread`, with the index at which it begins."""
        waivers = value_at(self._document.data, ("waivers",))
        if isinstance(waivers, list):
            for index in range(len(waivers)):
                route = value_at(waivers, (index, "path"))
                if isinstance(route, str) and (span := self._span(("waivers", index, "path"), route)):
                    yield route, span[0]
        for path in self._defined.values():
            for route in _keys(self._document, (*path, ORIGINS)):
                if span := self._span((*path, ORIGINS, route), route, "key"):
                    yield route, span[0]
            misread = value_at(self._document.data, (*path, MISREAD))
            if isinstance(misread, list):
                for index, route in enumerate(misread):
                    if span := self._span((*path, MISREAD, index), str(route)):
                        yield str(route), span[0]

    def _names_in_route(self, route: str, start: int) -> Iterator[Occurrence]:
        """Yield an occurrence for each name in a route, such as `services.api.calls[db]`."""
        head = _START_OF_ROUTE.match(route)
        if head and head[1] in _SECTIONS:
            # The pattern's groups are the section (1), the element (2) and an optional topic (3).
            section, element, topic = head.groups()
            for group, name in ((2, element), (3, f"{element}/{topic}")):
                symbol = Symbol(self._system, _SECTIONS[section], name)
                if symbol in self._defined:
                    yield Occurrence(symbol, self._document.name, start + head.start(group), start + head.end(group))
        link = item_of(route, EDGE_KEYS)
        if link is not None and link.name != "*":
            yield from self._names_in_reference("component", link.name, start + link.name_offset)
