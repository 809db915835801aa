"""Resolves the variables of `serverless.yml`, such as `${self:custom.size}` and `${file(config.yml):size, 10}`.

Nothing is run, and no environment or account is queried: such a variable gets its fallback, or is unknown.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator

from archlint.importers.reading.expanded import placed
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Part, SourceError, SourceFile

MAX_STEPS = 200_000
"""The limit for one service of values that are visited, plus hundreds of characters that are written."""
MAX_DEPTH = 120

_START = re.compile(r"\$\{\s*[A-Za-z]\w*(?:\(|:(?!:))")
"""The start of a variable. It does not match CloudFormation's `${AWS::Region}` and `${Queue.Arn}`."""
_SOURCE = re.compile(r"([A-Za-z]\w*)(?:\((.*?)\))?(?::(.*))?", re.DOTALL)
_SIGNS = re.compile(r"""[{}(),'"]""")
_STAGE_OPTION = re.compile(r"(?:(?:sls|serverless|app|deploy|node)_)?(?:stage|env|environment)", re.IGNORECASE)
_DATA_SUFFIXES = (".yml", ".yaml", ".json")

Open = Callable[[str], SourceFile]
"""Returns a file by its path from the folder of the service. Raises SourceError."""


class Variables:
    """Fills in the variables of one service for one stage. A value keeps the origin that its variable leads to."""

    def __init__(self, service: Part, stage: str, open_file: Open) -> None:
        self._service, self._stage, self._open_file = service, stage, open_file
        self._steps = 0

    def filled(self, part: Part, depth: int = 0) -> Part:
        """Return the part with all variables filled in, at any depth.

        Raises SourceError if variables refer to each other, or expand to too much.
        """
        part = self._resolve_text(part, depth)
        if part.is_mapping:
            fields = {key: self.filled(child, depth + 1) for key, child in part.items()}
            return part.with_value(placed(fields, part.origin).value)
        if part.is_list:
            return part.with_value(placed([self.filled(item, depth + 1) for item in part.each()], part.origin).value)
        return part

    def at(self, start: Part, path: str, depth: int = 0) -> Part:
        """Return the value at a path such as `a.b.0`. Variables on the way are resolved, those inside it are not."""
        part = self._resolve_text(start, depth)
        for key in filter(None, path.split(".")):
            step = part[int(key)] if part.is_list and key.isdecimal() else part[key.strip()]
            part = self._resolve_text(step, depth)
        return part

    def _count_work(self, steps: int, depth: int) -> None:
        """Count steps of work, and raise SourceError if the total or the depth is over its limit."""
        self._steps += steps
        if self._steps > MAX_STEPS or depth > MAX_DEPTH:
            raise SourceError(self._service.file.name, "its variables are circular or too large to expand")

    def _resolve_text(self, part: Part, depth: int) -> Part:
        """Return a text with its variables filled in.

        A text that is a single variable becomes its value, of any type.
        """
        self._count_work(1, depth)
        text = part.value
        if not isinstance(text, str) or "${" not in text:
            return part
        pieces, index = [], 0
        while opening := _START.search(text, index):
            *commas, end = _source_ends(text, opening.start() + 2)
            starts = (opening.start() + 1, *commas)
            sources = [text[start + 1 : stop].strip() for start, stop in zip(starts, (*commas, end), strict=True)]
            value = self._first_with_value(sources, part, depth + 3)
            if text[opening.start() : end + 1] == text.strip():
                return value
            pieces += [text[index : opening.start()], "" if value.value == "" else value.text() or UNKNOWN_TEXT]
            self._count_work(len(pieces[-1]) // 100, depth)
            index = end + 1
        return part.with_value("".join([*pieces, text[index:]]))

    def _first_with_value(self, sources: list[str], place: Part, depth: int) -> Part:
        """Return the value of the first of a variable's comma-separated sources that has one, or an unknown value."""
        for source in sources:
            if source[:1] in ("'", '"'):
                return self._resolve_text(place.with_value(source[1:-1]), depth)
            if source == "null":
                return place.with_value(None)
            if source in ("true", "false") or place.with_value(source).number() is not None:
                return place.with_value(source)
            if source.startswith("${"):
                value = self._resolve_text(place.with_value(source), depth)
            else:
                value = self._resolve_source(self._resolve_text(place.with_value(source), depth).value, place, depth)
            if value:
                return value
        return place.with_value(UNKNOWN)

    def _resolve_source(self, source: str, place: Part, depth: int) -> Part:
        """Return the value of one source, such as `self:a.b`. Without a value, the next source is tried."""
        match = _SOURCE.fullmatch(source)
        kind, argument, path = (text.strip() for text in match.groups("")) if match else ("", "", "")
        if (kind, path) in (("sls", "stage"), ("self", "provider.stage")):
            return place.with_value(self._stage)
        if kind in ("opt", "env") and _STAGE_OPTION.fullmatch(path):
            return place.with_value(self._stage)
        if kind in ("self", "file", "param") and UNKNOWN_TEXT in source:
            return place.with_value(UNKNOWN)
        if kind == "self":
            value = self.at(self._service, path, depth)
            return (value["name"] or value) if path == "service" else value
        if kind == "file":
            return self._in_file(argument.strip("'\""), path, place, depth)
        if kind == "param":
            tables = (
                table for stage in (self._stage, "default") for table in (f"stages.{stage}.params", f"params.{stage}")
            )
            return next(
                filter(None, (self.at(self._service, f"{table}.{path}", depth) for table in tables)),
                place.with_value(None),
            )
        if kind == "cf" and UNKNOWN_TEXT not in path:
            return placed({"Fn::ImportValue": path}, place.origin)
        if kind == "strToBool":
            return place.with_value({"1": "true", "0": "false"}.get(argument, argument.lower()))
        return place.with_value(None)

    def _in_file(self, name: str, path: str, place: Part, depth: int) -> Part:
        """Return the value at a path in a YAML or JSON file.

        It is unknown for a script, and absent for a missing file.
        """
        if not name.endswith(_DATA_SUFFIXES):
            return place.with_value(UNKNOWN)
        try:
            documents = self._open_file(name).documents
        except SourceError:
            documents = ()
        return self.at(documents[0], path, depth) if documents else place.with_value(None)


def _source_ends(text: str, start: int) -> Iterator[int]:
    """Yield the index of each comma between a variable's sources, then of its closing brace or the text's end."""
    level, quote = 0, ""
    for match in _SIGNS.finditer(text, start):
        sign = match[0]
        if quote or sign in "'\"":
            quote = "" if sign == quote else quote or sign
        elif sign == "}" and level == 0:
            yield match.start()
            return
        elif sign == "," and level == 0:
            yield match.start()
        else:
            level += (sign in "{(") - (sign in "})")
    yield len(text)
