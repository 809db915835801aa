"""Finds the migrations of a change that drop a cited index or constraint by name."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from archlint.knowledge.languages import is_source_code, language_of
from archlint.manifest.citations import CitedValue
from archlint.source_code.citations.following import FollowedSpan
from archlint.source_code.citations.locating import Locator, LostReason
from archlint.source_code.citations.production_code import is_test
from archlint.source_code.citations.snapshots import Snapshot
from archlint.source_code.citations.spans import CodeSpan, extent_of
from archlint.source_code.citations.touched import CodeVerdict, EditedCitation

DROP = re.compile(r"(?i)(?:drop|remove|delete)[ _]*+(?:unique|index|constraint|key\b|primary)")
_CONSTRAINT = r"(?i)unique|index|constraint|primary"
_NAME_IN_SQL = r"""(?i)\b(?:index|constraint|key)\s+(?:concurrently\s+)?(?:if not exists\s+)?["`\[]?(?!on\b)(\w+)"""
_NAME_IN_CODE = r"""(?i)(?:\b(?:index_?|constraint_?|hasdatabase)?name|\bmap)["']?\s*(?:=>|[:=(])\s*["':]?(\w+)"""
_NAME_BY_POSITION = (
    r"""(?:create_(?:index|unique_constraint)\(\s*|->(?:unique|index)\((?:\[[^\]]*\]|[^,\[]*),\s*)["'](\w+)"""
)
_TYPICAL_NAME = r"(?i)\b((?:ix|idx|uq|ux|uk|uniq|unique|index)_\w+|\w+_(?:idx|uniq|unique|index))\b"


def may_declare_constraints(path: str, base_files: Snapshot, head_files: Snapshot) -> bool:
    """Return whether a changed file may be a model, a schema or a migration with a constraint."""
    is_code = is_source_code(path) or path.endswith((".sql", ".prisma"))
    if not is_code or is_test(path):
        return False
    return any(
        re.search(rf"{_CONSTRAINT}|@id\b|OneToOne|AlterField", files(path).text) for files in (base_files, head_files)
    )


def added_drops(path: str, base_files: Snapshot, head_files: Snapshot) -> Iterator[CodeSpan]:
    """Yield the statements that a change adds to a file, and that drop an index or a constraint."""
    if not language_of(path).suffixes or not DROP.search(head_files(path).text) or is_test(path):
        return
    file = head_files(path)
    for line, code in enumerate(file.lines):
        span = extent_of(file, range(line, line + 1)) if DROP.search(code) else None
        if span and not any(base_files(path).find(span.signature)):
            yield span


def dropped_constraints(value: CitedValue, base: Locator, drops: Sequence[CodeSpan]) -> Iterator[EditedCitation]:
    """Yield an edit for the first of the drops that names the cited index or constraint."""
    located = base.locate(value) if drops else LostReason.NO_CODE
    span = None if isinstance(located, LostReason) else located.new
    if span is None or not re.search(_CONSTRAINT, span.signature):
        return
    code = "\n".join(span.file.lines[span.lines.start : span.lines.stop])
    patterns = _NAME_IN_SQL, _NAME_IN_CODE, _NAME_BY_POSITION, _TYPICAL_NAME
    names = {name.lower() for pattern in patterns for name in re.findall(pattern, code)}
    for drop in drops:
        # The migration that creates it also drops it, when it is rolled back.
        if drop.file.path != span.file.path and not names.isdisjoint(map(str.lower, drop.tokens)):
            verdict = CodeVerdict(value.paths[0], "this migration drops its index or constraint", span=span)
            yield EditedCitation(value, span, FollowedSpan(span, drop.file, drop), is_related=True, verdict=verdict)
            return
