"""Compares a sample's fixes with a table in `fixtures/sweeps/` of those that a sweep can't try."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import cache
from typing import NamedTuple

from tests.support.paths import ROOT

EVERYWHERE = "everywhere"


class SeenFix(NamedTuple):
    code: str
    path: str
    text: str
    is_tried: bool


class ListedFix(NamedTuple):
    """The fixes of a check that contain `words`. `sample` has one. `scope` is `EVERYWHERE` or a path in it."""

    code: str
    words: str
    sample: str
    scope: str
    reason: str

    def covers(self, sample: str, fix: SeenFix) -> bool:
        is_in_scope = self.scope == EVERYWHERE or (sample, fix.path) == (self.sample, self.scope)
        return is_in_scope and fix.code == self.code and self.words in fix.text


@cache
def listed_fixes(table: str) -> tuple[ListedFix, ...]:
    lines = (ROOT / "fixtures" / "sweeps" / table).read_text("utf-8").splitlines()
    rows = tuple(ListedFix(*line.split("\t")) for line in lines if not line.startswith("#"))
    assert [row for row in rows if not all(row)] == []
    return rows


def table_mismatches(table: str, sample: str, fixes: Iterable[SeenFix]) -> Iterator[str]:
    """Yield each untried fix without a row, each tried fix with one, and each of the sample's rows without a fix."""
    used_rows = set()
    for fix in fixes:
        rows = {row for row in listed_fixes(table) if row.covers(sample, fix)}
        used_rows |= rows
        if fix.is_tried and rows:
            yield f"{sample}: {fix.code} at {fix.path} is tried, but {table} lists it: {fix.text}"
        elif not fix.is_tried and not rows:
            yield f"{sample}: {fix.code} at {fix.path} is not tried, and {table} doesn't list it: {fix.text}"
    for row in listed_fixes(table):
        if row.sample == sample and row not in used_rows:
            yield f"{sample}: {table} lists a {row.code} fix that the sample doesn't have: {row.words}"
