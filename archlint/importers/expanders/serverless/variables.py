"""Resolves the variables of `serverless.yml`, such as `${self:custom.size}` and `${file(config.yml):size, 10}`.

Nothing is run, and no environment or account is queried: such a variable gets its fallback, or is unknown.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.importers.expanders.serverless.files import DATA_SUFFIXES
from archlint.importers.reading.expanded import placed
from archlint.importers.reading.tokens import is_set_by_pipeline, with_tokens_unknown
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Part, PartlyKnown, SourceError, SourceFile, gaps_of

MAX_STEPS = 200_000
"""The limit for one service of values that are visited, plus hundreds of characters that are written."""
MAX_DEPTH = 120
_DEPTH_PER_VARIABLE = 3
_CHARACTERS_PER_STEP = 100

_VARIABLE_START = re.compile(r"\$\{\s*[A-Za-z]\w*(?:\(|:(?!:))")
"""The start of a variable. It does not match CloudFormation's `${AWS::Region}` and `${Queue.Arn}`."""
_SOURCE = re.compile(r"([A-Za-z]\w*)(?:\((.*?)\))?(?::(.*))?", re.DOTALL)
_SIGNS = re.compile(r"""[{}(),'"]""")
_STAGE_OPTION = re.compile(r"(?:(?:sls|serverless|app|deploy|node)_)?(?:stage|env|environment)", re.IGNORECASE)

Open = Callable[[str], SourceFile]
"""Returns a file by its path from the folder of the service. Raises SourceError."""


class Service(Struct, frozen=True):
    """A service's file or a Compose file, with all that its variables can refer to."""

    file: SourceFile
    open_file: Open
    composed: Composed | None = None
    find_files: Callable[[str], list[SourceFile]] | None = None
    """Returns the files that match a path with wildcards. None if the service's folder isn't searched."""

    def files_like(self, pattern: str) -> list[SourceFile]:
        """Return the readable files that a variable's path may mean. `*` is an unknown piece of it."""
        if self.find_files:
            return self.find_files(pattern)
        try:
            return [self.open_file(pattern)]
        except SourceError:  # a variable may name a file that only the pipeline has
            return []

    @property
    def document(self) -> Part:
        return self.file.documents[0]


class Composed(Struct, frozen=True):
    """A service's entry in the Compose file `project`. Other entries import its outputs as `${cf:STACK.Output}`."""

    project: Service
    parameters: Part
    stack: str


class Variables:
    """Fills in the variables of one service for one stage. A value keeps the origin that its variable leads to."""

    def __init__(self, service: Service, stage: str) -> None:
        self._service = service.document
        self._open_file = service.open_file
        self._composed = service.composed
        self._project = Variables(service.composed.project, stage) if service.composed else None
        self._stage = stage
        self._parameter_tables = f"stages.{stage}.params", f"params.{stage}", "stages.default.params", "params.default"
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
            part = self._resolve_text(self._child(part, key.strip()), depth)
        return part

    def _child(self, part: Part, key: str) -> Part:
        return part[int(key)] if part.is_list and key.isdecimal() else part[key]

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
        if not isinstance(text, str):
            return part
        # A pipeline token under a key such as `stage` stands for the wanted stage.
        if _STAGE_OPTION.fullmatch(str(part.name)) and is_set_by_pipeline(text):
            return part.with_value(self._stage)
        if "${" not in text:
            return with_tokens_unknown(part)
        pieces: list[Part] = []
        index = 0
        while opening := _VARIABLE_START.search(text, index):
            sources, end = _split_variable(text, opening.start())
            value = self._first_with_value(sources, part, depth + _DEPTH_PER_VARIABLE)
            if text[opening.start() : end + 1] == text.strip():
                return value
            pieces += [part.with_value(text[index : opening.start()]), value]
            self._count_work(len(_as_text(value)) // _CHARACTERS_PER_STEP, depth)
            index = end + 1
        return _joined([*pieces, part.with_value(text[index:])], part)

    def _first_with_value(self, sources: list[str], place: Part, depth: int) -> Part:
        """Return the value of the first of a variable's comma-separated sources that has one, or an unknown value."""
        for source in sources:
            if source[:1] in ("'", '"'):
                return self._resolve_text(place.with_value(source[1:-1]), depth)
            if source == "null":
                return place.with_value(None)
            if source in ("true", "false") or place.with_value(source).number() is not None:
                return place.with_value(source)
            # Fill in nested variables first, as in `self:custom.${sls:stage}`, then look the source up.
            value = self._resolve_text(place.with_value(source), depth)
            if not source.startswith("${"):
                # If the source's name includes another stack's output, it is an `Fn::Join` and can't be looked up.
                is_text = isinstance(value.value, str)
                value = self._resolve_source(value.value, place, depth) if is_text else place.with_value(UNKNOWN)
            if value:
                return value
        return place.with_value(replace(UNKNOWN, gaps=(sources[0],)))

    def _resolve_source(self, source: str, place: Part, depth: int) -> Part:
        """Return the value of one source, such as `self:a.b`. Without a value, the next source is tried."""
        kind, argument, path = split_source(source)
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
            return self._parameter(path, place, depth)
        if kind == "cf" and UNKNOWN_TEXT not in path:
            return placed({"Fn::ImportValue": path}, place.origin)
        if kind == "strToBool":
            return place.with_value({"1": "true", "0": "false"}.get(argument, argument.lower()))
        return place.with_value(None)

    def _parameter(self, name: str, place: Part, depth: int) -> Part:
        """Return the value of `${param:name}` from the service or its Compose file. It may be absent."""
        values = (self.at(self._service, f"{table}.{name}", depth) for table in self._parameter_tables)
        in_service = next(filter(None, values), place.with_value(None))
        if self._composed is None or self._project is None:
            return in_service
        from_compose = self._project.filled(self._composed.parameters[name], depth)
        if not in_service and not from_compose:
            in_project = self._project._parameter(name, place, depth)
            return self._project.filled(in_project, depth)
        if not in_service or not from_compose:
            return in_service or from_compose
        # Version 3 passes `--param`, which overrides the service's value. In version 4, the service's value wins.
        version = self.at(self._service, "frameworkVersion", depth).text() or ""
        major = version.lstrip("^~= ").partition(".")[0]
        if major == "4" or in_service.value == from_compose.value:
            return in_service
        return from_compose if major == "3" else from_compose.with_value(UNKNOWN)

    def _in_file(self, name: str, path: str, place: Part, depth: int) -> Part:
        """Return the value at a path in a YAML or JSON file.

        It is unknown for a script, and absent for a missing file.
        """
        if not name.endswith(DATA_SUFFIXES):
            return place.with_value(UNKNOWN)
        documents = self._documents_in(name)
        return self.at(documents[0], path, depth) if documents else place.with_value(None)

    def _documents_in(self, path: str) -> Sequence[Part]:
        try:
            return self._open_file(path).documents
        except SourceError:
            return ()


def split_source(source: str) -> tuple[str, str, str]:
    """Return the kind, argument and path of a source such as `file(a.yml):b.c`. Missing pieces are empty."""
    match = _SOURCE.fullmatch(source)
    kind, argument, path = match.groups("") if match else ("", "", "")
    return kind, argument.strip(), path.strip()


def _as_text(value: Part) -> str:
    if isinstance(value.value, str):
        return value.value
    return value.text() or UNKNOWN_TEXT


def _joined(pieces: Sequence[Part], place: Part) -> Part:
    """Return the pieces as one text, or as an `Fn::Join` if one of them is another stack's output."""
    text = "".join(map(_as_text, pieces))
    has_import = any(piece.is_mapping and piece["Fn::ImportValue"] for piece in pieces)
    # A text with placeholders such as `${Queue.Arn}` is for `Fn::Sub`, which only takes a text.
    if not has_import or "${" in text:
        return place.with_value(PartlyKnown(text, gaps_of(*(piece.value for piece in pieces))))
    return placed({"Fn::Join": ["", list(pieces)]}, place.origin)


def _source_ends(text: str, start: int) -> Iterator[int]:
    """Yield the index of each comma between a variable's sources, then of its closing brace or the text's end."""
    level, quote = 0, ""
    for match in _SIGNS.finditer(text, start):
        sign = match[0]
        if quote:
            if sign == quote:
                quote = ""
        elif sign in "'\"":
            quote = sign
        elif sign == "}" and level == 0:
            yield match.start()
            return
        elif sign == "," and level == 0:
            yield match.start()
        elif sign in "{(":
            level += 1
        elif sign in "})":
            level -= 1
    yield len(text)


def _split_variable(text: str, start: int) -> tuple[list[str], int]:
    """Return the sources of the `${source, fallback, ...}` at `start`, and the index of its closing brace."""
    sources = []
    source_start = start + len("${")
    ends = list(_source_ends(text, source_start))
    for end in ends:
        sources.append(text[source_start:end].strip())
        source_start = end + 1
    return sources, ends[-1]
