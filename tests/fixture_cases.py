"""The fixtures of the built-in checks, read once for all tests of a process."""

from functools import cache
from pathlib import Path

from archlint.testing import Case, cases


@cache
def all_cases() -> tuple[Case, ...]:
    return tuple(cases(Path(__file__).parents[1] / "fixtures" / "checks"))
