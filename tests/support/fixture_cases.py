"""The fixtures of the built-in checks, read once for all tests of a process."""

from functools import cache
from pathlib import Path
from typing import NamedTuple

from archlint.testing import _NEXT_FILE, Case, cases
from tests.support.paths import ROOT


@cache
def all_cases() -> tuple[Case, ...]:
    return tuple(cases(ROOT / "fixtures" / "checks"))


class FixtureParts(NamedTuple):
    manifest: str
    files: dict[str, str]
    base_files: dict[str, str]
    """The files that differ in the base revision."""


def parts_of(fixture: Path) -> FixtureParts:
    """Return a fixture's manifest, and the files that follow it after `--- # NAME`."""
    pieces = _NEXT_FILE.split(fixture.read_bytes())
    manifest, *rest = (piece and piece.decode(errors="replace") for piece in pieces)  # one fixture is in Latin-1
    parts = FixtureParts(manifest, {}, {})
    for name, is_base, text in zip(rest[::3], rest[1::3], rest[2::3], strict=True):
        (parts.base_files if is_base else parts.files)[name] = text
    return parts
