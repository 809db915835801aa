"""Gives the readers of `source_code` an application's files, without loading a parser before one is needed."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from archlint.importers.sources.applications.application import LibraryUse
from archlint.importers.sources.applications.code import Code
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import Origin
from archlint.source_code.retries.signs import has_sign
lazy from archlint.source_code.retries.application import ApplicationCode
lazy from archlint.source_code.tracing.terms import CodeLine

_HEADER_MAP = re.compile(r"@HeaderMap|@RequestHeader \w*(?:Map|Headers)\b")
"""A parameter through which the caller may pass any header."""


def parsed_code(code: Code, commands: Sequence[str] = ()) -> ApplicationCode:
    """Return the code for the parser. It reads through the importer's folder, so the draft cache notices edits."""
    return ApplicationCode(code.parser_language, code.paths, lambda path: code.files.text(path).text, commands)


def mentions_key(code: str) -> bool:
    return "idempoten" in code.lower() or has_sign("certain key", code)


def declares_keys(interface: Text, annotations: Sequence[str]) -> bool:
    """Return whether a Java interface, or each of its methods with one of these annotations, declares a key."""
    head, _, body = interface.code.rpartition(" interface ")
    if mentions_key(head.rpartition(";")[2]):
        return True
    methods = (method for method in body.split(";") if any(word in method for word in annotations))
    return all(mentions_key(method) or _HEADER_MAP.search(method) for method in methods)


def origin_of_line(code: Code, place: CodeLine) -> Origin:
    """Return the origin of a line, without its indentation."""
    path, index = place
    text = code.files.text(path)
    lines = text.text.split("\n")
    line_start = sum(len(line) + 1 for line in lines[:index])
    line = lines[index]
    return text.origin(line_start + len(line) - len(line.lstrip()), line_start + len(line.rstrip()))


def line_of_client(route: LibraryUse) -> CodeLine | None:
    """Return the line of a route's call or client, or None if that is not in one of its source files."""
    text = next((text for text in route.sources or () if text.file is route.origin.file), None)
    return None if text is None else (text.name, route.origin.place.line - 1)


def lines_of_writes(route: LibraryUse) -> list[CodeLine]:
    """Return the lines at which a route may write: its own call, or each line with one of its library's keywords."""
    if route.library.calls == "python-sites" and (call := line_of_client(route)):
        return [call]
    return [place for text in dict.fromkeys(route.sources or ()) for place in _lines_with(route.library.writes, text)]


def _lines_with(words: Sequence[str], text: Text) -> Iterator[CodeLine]:
    for index, line in enumerate(text.code.split("\n")):
        if any(word in line for word in words):
            yield text.name, index
