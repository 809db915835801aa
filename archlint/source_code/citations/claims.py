"""Decides which of the values behind a citation can be verified. The manifest's field selects the reader."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Literal

from msgspec import Struct

from archlint.knowledge.grammars import grammar_of
from archlint.manifest.citations import CitedValue
from archlint.manifest.grammar import DURATIONS
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import leaves, value_at
from archlint.source_code.citations.name_hints import has_hint, name_hints_of
from archlint.source_code.citations.numbers import DeclaredNumber, declared_numbers, shows
from archlint.source_code.citations.spans import CodeSpan

SAFEGUARDS = ("idempotency", "dedupe", "guard")
_NAMING_FIELDS = ("key", "by")


class CodeClaim(Struct, frozen=True):
    """A value at `path` that a reader can look for. If it `is_main`, it is what the citation is for."""

    kind: Literal["key", "guard", "number"]
    path: Path
    is_main: bool
    number: DeclaredNumber | None = None


def claims_of(value: CitedValue, data: dict[str, object]) -> list[CodeClaim]:
    if not value.is_read or len(value.paths) > 1 or grammar_of(value.citation.file) is None:
        return []
    (path,) = value.paths
    if path[-1] in _NAMING_FIELDS and path[-2] in SAFEGUARDS:
        return list(_claims_at(path[:-1], value_at(data, path[:-1]), is_main=True))[:1]
    return list(_claims_at(path, value_at(data, path), is_main=True))


def why_without_claims(value: CitedValue, data: dict[str, object]) -> str:
    """Return a clause that says why no reader looks for a value."""
    if grammar_of(value.citation.file) is None:
        return "archlint doesn't parse this type of file"
    if not value.is_read:
        return "its origin doesn't say that it was read there"
    if len(value.paths) > 1:
        return "its origin covers several values"
    if value_at(data, value.paths[0]) in ("none", False):
        return "code can't show that something is absent"
    return "it isn't a key, a duplicate check, a count or a duration"


def declared_key(value: CitedValue, data: dict[str, object]) -> str | None:
    """Return the name of a cited safeguard's key, "" if it has none, or None if the value is no safeguard."""
    for path in value.paths if value.is_read else ():
        safeguard = path[:-1] if path[-1] in _NAMING_FIELDS else path
        declared = value_at(data, safeguard)
        if safeguard[-1] in SAFEGUARDS and declared not in ("none", False):
            names = map(declared.get, _NAMING_FIELDS) if isinstance(declared, dict) else ()
            return str(next(filter(None, names), ""))
    return None


def _claims_at(path: Path, declared: object, *, is_main: bool) -> Iterator[CodeClaim]:
    if path[-1] in SAFEGUARDS and declared not in ("none", False):
        is_key = path[-1] == "idempotency" and isinstance(declared, dict)
        yield CodeClaim("key" if is_key else "guard", path, is_main)
    if isinstance(declared, dict):
        for key, inner in declared.items():
            yield from _claims_at((*path, key), inner, is_main=is_main and key in ("attempts", "size"))
    elif not isinstance(declared, list):
        numbers = (number for number in declared_numbers(path, declared) if number.unit in ("", *DURATIONS))
        yield from (CodeClaim("number", path, is_main, number) for number in numbers)


def shows_other_values(span: CodeSpan, value: CitedValue, data: dict[str, object], read: list[CodeClaim]) -> bool:
    """Return whether the cited code also sets a value that no reader has `read`, such as a retry's jitter."""
    if not any(claim.is_main for claim in read):
        return True
    for path, declared in leaves(value.paths[0], value_at(data, value.paths[0])):
        if path[-1] not in _NAMING_FIELDS and all(path != claim.path for claim in read):
            names = (*name_hints_of(path), str(path[-1]), str(declared).lower())
            is_named = has_hint(span.signature, [name for name in names if len(name) > len("none")])
            if is_named or any(shows(span, number) for number in declared_numbers(path, declared)):
                return True
    return False
