"""Writes the citation of a span."""

from __future__ import annotations

import posixpath

from archlint.manifest.citations import CitedValue, CodeCitation
from archlint.source_code.citations.locating import Locator
from archlint.source_code.citations.spans import MAX_EXTENT, CodeSpan, span_of


def citation_for(span: CodeSpan, value: CitedValue, locator: Locator) -> CodeCitation:
    """Return the citation with a fingerprint that a value needs for the lines of this span."""
    file = value.citation.file
    if locator.file_of(value).path != span.file.path:
        file = path_from_manifest(span.file.path, locator)
    # One line number is enough, unless a range was cited or the code is longer than one line implies.
    is_range = value.citation.last > value.citation.first or len(span.lines) > MAX_EXTENT
    first = span.lines.start + 1
    return CodeCitation(file, first, span.lines.stop if is_range else first, span_of(span.file, span.lines).fingerprint)


def path_from_manifest(path: str, locator: Locator) -> str:
    """Return how a manifest cites a file: from its own folder if the file is in there, else from the root."""
    return path.removeprefix(f"{posixpath.dirname(locator.path)}/")
