"""The places in code that a manifest cites, such as `read pay.py:54 (in charge)` or `# from pay.py:54`."""

from __future__ import annotations

import re
from collections.abc import Iterator

from msgspec import Struct

from archlint.knowledge.languages import is_source_code, language_of
from archlint.manifest.defaults import merge_defaults
from archlint.manifest.origins import ORIGINS, elements_with_origins, place_of_origin, values_named
from archlint.manifest.text.comments import all_comments
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document

_DEFINITION = r" \(in (?!(?:\w*seconds|ms|minutes|hours|days)\))(?P<definition>[\w.]{1,200})\)"
"""`(in seconds)` is a remark."""
_LINES = (
    r":(?P<first>[0-9]{1,7})(?:-(?P<last>[0-9]{1,7}))?(?![\w/])"
    rf"(?:{_DEFINITION})?(?: \(code (?P<fingerprint>[0-9a-f]{{6}})\))?"
)
_FIRST_PLACE = re.compile(rf"(?:^read[:,]?(?: from| in)?|, by|^ ?from) `?(?P<file>[^\s:,`][^:,`]{{0,300}}){_LINES}")
"""The place that directly follows the origin's keyword. Its file name may have spaces."""
PLACE = re.compile(rf"""(?<![^\s,;`"'(])(?P<file>[^\s:,;`"'(][^\s:,;`"']{{0,300}}+){_LINES}""")


class CodeCitation(Struct, frozen=True):
    """The lines `first` to `last` of a file, counted from 1 when the citation was written.

    `definition` names the function or constant that has the value.
    """

    file: str
    first: int
    last: int
    fingerprint: str = ""
    definition: str = ""

    @property
    def place(self) -> str:
        lines = f"{self.first}-{self.last}" if self.last > self.first else str(self.first)
        return f"{self.file}:{lines}"

    @property
    def short_name(self) -> str:
        """Return the definition's name without its class."""
        return self.definition.rpartition(".")[2]

    @property
    def unnamed(self) -> CodeCitation:
        """Return the citation without its definition. `--fix` adds that, so it confirms nothing."""
        return CodeCitation(self.file, self.first, self.last, self.fingerprint)

    def __str__(self) -> str:
        named = f"{self.place} (in {self.definition})" if self.definition else self.place
        return f"{named} (code {self.fingerprint})" if self.fingerprint else named


class CitedValue(Struct, frozen=True):
    """One citation in the origin `text`, at the indexes `start` to `end`. The origin covers the values at `paths`.

    `holder` and `route` say where the origin is under `origins`. For a `# from` comment, `comment_line` is its line,
    and they say where an origin would override it.
    """

    citation: CodeCitation
    text: str
    start: int
    end: int
    holder: Path
    route: str
    paths: tuple[Path, ...]
    comment_line: int = 0

    @property
    def is_read(self) -> bool:
        """Return whether the code sets the value. Otherwise it leaves the value at a default."""
        return not self.text.startswith("default")

    @property
    def has_remark(self) -> bool:
        """Return whether the origin says more than one place, such as the arithmetic behind its value."""
        return bool(self.text[self.end :].strip("`. "))

    @property
    def origin_path(self) -> Path:
        return *self.holder, ORIGINS, self.route

    def citing(self, citation: str) -> str:
        """Return the origin's text with another citation in place of this one."""
        return f"{self.text[: self.start]}{citation}{self.text[self.end :]}"


def cited_values(document: Document) -> list[CitedValue]:
    """Return each citation of a manifest as it is written. An entry under `origins` overrides a `# from` comment."""
    data = merge_defaults(document.data or {})
    values: list[CitedValue] = []
    for holder, fields in elements_with_origins(data):
        values += _citations_in_origins(holder, fields[ORIGINS], data)
    if "# from " not in document.text or document.data is None:
        return values
    overridden = {(holder, route) for holder, fields in elements_with_origins(data) for route in fields[ORIGINS]}
    from_comments = [
        value for value in _citations_in_comments(document) if (value.holder, value.route) not in overridden
    ]
    return values + from_comments


def citation_of(match: re.Match[str]) -> CodeCitation:
    """Build a citation from a match of `PLACE`."""
    first = int(match["first"])
    last = max(first, int(match["last"] or first))
    return CodeCitation(match["file"], first, last, match["fingerprint"] or "", match["definition"] or "")


def _citations_in_origins(holder: Path, origins: dict[object, object], data: dict[str, object]) -> Iterator[CitedValue]:
    for route, text in origins.items():
        if not isinstance(route, str) or not isinstance(text, str) or not text.startswith(("read", "default")):
            continue
        matches = list(_places_in(text, is_explicit=text.startswith("read")))
        if matches and (paths := tuple(values_named(route, holder, data))):
            for match in matches:
                yield CitedValue(citation_of(match), text, match.start("file"), match.end(), holder, route, paths)


def _citations_in_comments(document: Document) -> Iterator[CitedValue]:
    """Yield the citations in `# from FILE:LINE` comments that follow a field of a component or flow."""
    assert document.data is not None
    for comment in all_comments(document):
        if comment.alone or not comment.text.startswith(" from "):
            continue
        path = document.spans.path_on(comment.place.line)
        if path is None or len(path) < 3 or ORIGINS in path:
            continue
        text = "read" + comment.text.removeprefix(" from")
        holder, route = place_of_origin(path, document.data)
        for match in _places_in(text, is_explicit=False):
            start = match.start("file")
            yield CitedValue(citation_of(match), text, start, match.end(), holder, route, (path,), comment.place.line)


def _places_in(text: str, *, is_explicit: bool) -> Iterator[re.Match[str]]:
    """Yield each `FILE:LINE` in an origin's text that cites code.

    `is_explicit` means that the text is a `read` entry under `origins`, whose first place may be in any kind of file.
    Other places are filtered by file type, because `archlint import` cites deployment files in comments and defaults,
    and a remark may contain a `HOST:PORT`.
    """
    first = _FIRST_PLACE.search(text)
    if first and (is_explicit or is_source_code(first["file"])):
        yield first
    for match in PLACE.finditer(text, first.end() if first else 0):
        language = language_of(match["file"])
        if language.is_source or (is_explicit and language.suffixes):
            yield match
