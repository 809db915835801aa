"""The fixtures of the built-in checks, read once for all tests of a process."""

from functools import cache

from archlint.testing import Case, cases
from tests.support.paths import ROOT


@cache
def all_cases() -> tuple[Case, ...]:
    return tuple(cases(ROOT / "fixtures" / "checks"))
