"""What a finding says would clear it does, and the value just short of it does not, or leaves no headroom."""

from __future__ import annotations

import re
from decimal import Decimal

import pytest

from archlint.engine.configuration.settings import uniform_settings
from archlint.engine.findings.results import ClearRow, Report, ReportedFinding
from archlint.engine.registration import load_registry
from archlint.engine.session import Request, check_sources
from archlint.files.discovery import Source
from archlint.plugin import Severity
from archlint.testing import Case
from tests.fixture_cases import all_cases

REGISTRY = load_registry()

_QUANTITY = re.compile(r"([0-9]+(?:\.[0-9]+)?)([^0-9]*)")


NO_HEADROOM = ("LIM003", "LAW130")
"""What reports a value that only just fits its limit."""

ABOUT_OTHER_CHECKS = ("MAN014", "MAN020")
"""These find nothing when they run alone."""


def report_of(case: Case, *overrides: str, codes: tuple[str, ...] = ()) -> Report:
    """The report of the fixture's check; only that one runs, so that no other takes a finding's place."""
    request = Request(today=case.today, overrides=overrides, check_timeout=0)
    checks = [check for check in REGISTRY.checks if check.code in (codes or (case.code,))]
    source = Source(case.manifest.name, case.manifest.read_bytes())
    return check_sources([source], request, uniform_settings(checks, case.profile), REGISTRY)


def is_left(case: Case, finding: ReportedFinding, clear: ClearRow, value: str) -> bool:
    """Whether the finding stands at the severity that the value is to clear, or above."""
    level = Severity[clear.severity.upper()]
    return any(
        (found.code, found.component, found.key) == (finding.code, finding.component, finding.key)
        and found.severity >= level
        for found in report_of(case, f"{clear.path}={value}").findings
    )


def tight(case: Case, clear: ClearRow, value: str) -> int:
    """How many figures have no headroom."""
    return len(report_of(case, f"{clear.path}={value}", codes=NO_HEADROOM).findings)


def neighbours(text: str) -> list[str]:
    """The values one step of the last digit below and above, where the text is a number with its unit."""
    quantity = _QUANTITY.fullmatch(text)
    if quantity is None:
        return []
    number = Decimal(quantity[1])
    step = Decimal(1).scaleb(int(number.as_tuple().exponent))
    return [f"{value}{quantity[2]}" for value in (number - step, number + step) if value >= 0]


def verify_clear(case: Case, finding: ReportedFinding, clear: ClearRow) -> None:
    assert not is_left(case, finding, clear, clear.value), clear
    short = neighbours(clear.value)
    if str(case) == "LAW100-risky-technology":  # a narrow miss by published SLAs alone is a question, and no pass
        assert not report_of(case, f"{clear.path}={clear.value}").not_evaluated
        (asked,) = report_of(case, f"{clear.path}={short[-1]}").not_evaluated
        assert "measured.availability" in asked.needs
    else:
        is_least = not short or any(is_left(case, finding, clear, value) for value in short)
        assert is_least or any(tight(case, clear, value) > tight(case, clear, clear.value) for value in short), clear


@pytest.mark.tier("ci")
@pytest.mark.parametrize("case", [case for case in all_cases() if case.fires], ids=str)
def test_a_clear_takes_the_finding_away_and_the_value_short_of_it_does_not(case: Case) -> None:
    findings = report_of(case).findings
    assert findings or case.code in ABOUT_OTHER_CHECKS
    for finding in findings:
        for clear in finding.clears_when:
            verify_clear(case, finding, clear)
