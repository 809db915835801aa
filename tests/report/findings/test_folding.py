from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from archlint.engine.findings.grouping import general_fix
from archlint.engine.findings.results import ReportedFinding, Suppressed
from archlint.plugin import Severity
from archlint.report import RenderOptions, render
from archlint.report.findings.folding import fold_findings, named_place
from archlint.report.findings.ranking import rank_findings

if TYPE_CHECKING:
    from tests.report.conftest import MakeFinding, MakeReport


def alike(make_finding: MakeFinding, count: int, **changes: object) -> list[ReportedFinding]:
    given = {"cause": "timeout not stated", "severity": Severity.WARNING, **changes}
    return [make_finding(at=(n + 1, 1, 2), message=f"call {n} has no timeout", **given) for n in range(count)]


def test_ten_findings_of_one_cause_are_all_shown(make_finding: MakeFinding) -> None:
    assert [fold.others for fold in fold_findings(alike(make_finding, 10))] == [()] * 10


def test_eleven_fold_into_the_first(make_finding: MakeFinding) -> None:
    findings = alike(make_finding, 11)
    (fold,) = fold_findings(findings)
    assert fold.finding is findings[0]
    assert fold.others == tuple(findings[1:])


def test_findings_without_a_cause_never_fold(make_finding: MakeFinding) -> None:
    assert len(fold_findings(alike(make_finding, 30, cause=""))) == 30


def test_causes_codes_and_severities_fold_apart(make_finding: MakeFinding) -> None:
    findings = [
        *alike(make_finding, 6),
        *alike(make_finding, 6, cause="other"),
        *alike(make_finding, 6, code="ABC009"),
        *alike(make_finding, 6, severity=Severity.ERROR),
    ]
    assert len(fold_findings(findings)) == 24


def test_suppressed_findings_do_not_count(make_finding: MakeFinding) -> None:
    findings = alike(make_finding, 10) + alike(make_finding, 5, suppressed=Suppressed("waiver"))
    assert len(fold_findings(findings)) == 10


def test_each_text_format_shows_the_count_and_the_first_places(
    make_report: MakeReport, make_finding: MakeFinding
) -> None:
    report = make_report(*alike(make_finding, 14))
    places = ", ".join(f"shop.archlint.yaml:{line}:1 (checkout)" for line in range(2, 7))
    for format in ("full", "concise", "grouped"):
        text = render(report, format, RenderOptions())
        assert text.count("has no timeout") == 1
        assert f"13 more with the same cause: {places} and 8 more" in " ".join(text.split())
        assert "\n14 warnings in 1 file" in text


def test_json_has_them_all(make_report: MakeReport, make_finding: MakeFinding) -> None:
    text = render(make_report(*alike(make_finding, 14)), "json", RenderOptions())
    assert text.count("has no timeout") == 14


def test_only_findings_with_one_fix_fold(make_finding: MakeFinding) -> None:
    assert len(fold_findings([*alike(make_finding, 6, hint="Run 2."), *alike(make_finding, 6, hint="Run 3.")])) == 12


def test_a_folded_call_names_its_target(make_finding: MakeFinding) -> None:
    finding = make_finding(path="services.checkout.calls[stripe#2].timeout")
    assert named_place(finding).endswith(" (checkout -> stripe)")


def test_another_risk_of_the_same_cause_is_named_and_keeps_its_fix_in_full(
    make_report: MakeReport, make_finding: MakeFinding
) -> None:
    first = make_finding(causes=(("probe",),), hint="Add a probe.")
    second = make_finding(
        causes=(("probe",),), code="ABC009", severity=Severity.WARNING, message="no timeout", hint="Add a timeout."
    )
    report = make_report(first, second)
    assert "  Fix: Add a probe.\n  Also ABC009 (warning) at shop.archlint.yaml:5: no timeout\n" in render(
        report, "text", RenderOptions()
    )
    assert "Add a timeout" in render(report, "full", RenderOptions())


def test_a_second_case_of_lasting_harm_comes_before_milder_risks(make_finding: MakeFinding) -> None:
    twice = [make_finding(harm=5, priority=12, hint=f"Send {target} a key.") for target in ("ledger", "bank")]
    single = make_finding(code="ABC009", harm=3, priority=10)
    assert [finding.harm for finding in rank_findings([single, *twice])] == [5, 5, 3]


@pytest.mark.parametrize(
    ("remedy", "general"),
    [
        ("web calls web-2 and use-web", "* calls * and use-*"),
        ("cobweb, web_1 and webweb are not web", "cobweb, web_1 and webweb are not *"),
    ],
)
def test_a_general_fix_masks_only_whole_words_of_a_name(make_finding: MakeFinding, remedy: str, general: str) -> None:
    assert general_fix(make_finding(component="web", hint=remedy)) == general
