"""`info` findings on the core risks keep a line beside warnings, on the screen and in the comment."""

import re

import pytest

from archlint.plugin import INFO, WARNING, Trait
from archlint.report import RenderOptions, render

SINGLE = {"code": "ABC002", "traits": (Trait.SINGLE_INSTANCE,)}


@pytest.fixture(params=["text", "markdown"])
def visible_codes(request, make_finding, make_report):
    def codes(*entries):
        findings = [
            make_finding(**{"severity": INFO, "harm": 3, "message": f"risk {line}", "at": (line, 1, 2), **entry})
            for line, entry in enumerate(entries, 1)
        ]
        report = make_report(make_finding(severity=WARNING, harm=3), *findings)
        visible = render(report, request.param, RenderOptions()).partition("<details>")[0]
        return re.findall(r"(?:info|Also)\b.*?([A-Z]{3}\d{3})", visible)

    return codes


@pytest.mark.parametrize("entry", [SINGLE, {"code": "PRM072"}, {"code": "ABC002", "traits": (Trait.PARTITION_LOAD,)}])
def test_only_a_core_risk_that_does_harm_gets_a_line(visible_codes, entry):
    assert visible_codes(entry, {"code": "ABC003"}, {**entry, "harm": 0}) == [entry["code"]]


def test_five_are_shown_and_one_check_does_not_take_all_lines(visible_codes):
    assert visible_codes(*[SINGLE] * 7, {"code": "PRM072", "harm": 1}) == [*["ABC002"] * 4, "PRM072"]


def test_other_information_with_the_same_cause_does_not_hide_it(visible_codes):
    cause = {"causes": (("db",),)}
    assert visible_codes({"code": "ABC003", "harm": 4, **cause}, {**SINGLE, **cause}) == ["ABC003", "ABC002"]
