"""Where a fact is written, and how far it can be trusted."""

from __future__ import annotations

from typing import Literal, NamedTuple, get_args

lazy from archlint.knowledge.reading import Record

Confidence = Literal["high", "medium", "low"]
"""Read in the source; derived from it or disputed; unverified. docs/reference/findings.md has the definitions."""
Provenance = Literal["source", "framework"]

CONFIDENCES: tuple[str, ...] = get_args(Confidence)
PROVENANCES: tuple[str, ...] = get_args(Provenance)


class Source(NamedTuple):
    title: str
    year: int
    url: str | None = None
    author: str | None = None
    place: str | None = None  # page or section


def build_source(record: Record) -> Source:
    url = record.optional_text("url")
    if url is not None and not url.startswith(("https://", "http://")):
        record.fail(f"expected an HTTP or HTTPS URL, got `{url}`", "url")
    source = Source(
        record.text("title"), record.year("year"), url, record.optional_text("author"),
        record.optional_text("place"),
    )  # fmt: skip
    record.done()
    return source
