"""Reads the server's version and the variant from an image tag, or from the version of a managed engine."""

from __future__ import annotations

import re

from msgspec import Struct

from archlint.knowledge.generated.known_names import NAMES
from archlint.knowledge.words import word_set
from archlint.production.parts import UNKNOWN_TEXT

Numbers = tuple[int, ...]

_LONGEST_TAG = 128
_LARGEST_MAJOR = 9999
_COMMIT = re.compile(r"(?<![a-z\d.])(?=[a-f]{0,39}\d)[a-f\d]{7,40}(?![a-z\d.])")
_PIECE = re.compile(r"(?:([a-z]{1,128}+)[-_.]?)?(\d{1,20}+(?:[._]\d{1,20}+){0,9})|([a-z]{1,128}+)")
"""Matches numbers with the label before them, such as `pg16` or `kafka-3.7.0`, or else a word."""
_PLAIN_LABELS = ("", "v")


class Tag(Struct, frozen=True):
    """What a tag such as `2.14.2-pg16-oss-alpine` says. `version` is the server's, and empty if the tag has none.

    `bundled` has the labels and versions of what comes with the server, `systems` the words for the base image, and
    `edition` all other words.
    """

    version: Numbers = ()
    bundled: tuple[tuple[str, Numbers], ...] = ()
    systems: frozenset[str] = frozenset()
    edition: frozenset[str] = frozenset()


def parse_tag(text: str, technology: str) -> Tag:
    """Return what a tag says about a server of this technology. A pre-release or an unknown tag says nothing."""
    pieces = _PIECE.findall(_COMMIT.sub("", text[:_LONGEST_TAG].lower()))
    all_words = {label or word for label, _, word in pieces}
    if UNKNOWN_TEXT in text or not all_words.isdisjoint(word_set("pre-release")):
        return Tag()
    ignored = word_set("base of an image") | word_set("tag that keeps the data format")
    versions = [(label, numbers_of(digits)) for label, digits, _ in pieces if digits and label not in ignored]
    server = _version_of_server(versions, technology)
    if server is None:
        return Tag()
    versions.remove(server)
    label, numbers = server
    words = {label, *(word for _, _, word in pieces)}.difference(ignored, _PLAIN_LABELS)
    return Tag(
        numbers,
        bundled=tuple(versions),
        systems=word_set("base of an image") & all_words,
        edition=frozenset(word for word in words if not _names(word, technology)),
    )


def numbers_of(version: str) -> Numbers:
    return tuple(map(int, version.replace("_", ".").split(".")))


def _version_of_server(versions: list[tuple[str, Numbers]], technology: str) -> tuple[str, Numbers] | None:
    """Return the version that is labelled with the technology, or else the first, unless that is a build or a date."""
    for label, numbers in versions:
        if _names(label, technology):
            return label, numbers
    if not versions:
        return None
    label, numbers = versions[0]
    is_release = label in _PLAIN_LABELS or len(numbers) > 1
    return versions[0] if is_release and numbers[0] <= _LARGEST_MAJOR else None


def _names(word: str, technology: str) -> bool:
    name = "pg" if word == "ppg" else word  # Percona's PostgreSQL
    return name in NAMES and NAMES[name][0] == technology
