from __future__ import annotations

from textwrap import dedent
from typing import TYPE_CHECKING

from archlint.engine.findings.results import (
    ClearRow,
    Fault,
    MissingFields,
    NotEvaluated,
    Report,
    ReportedFinding,
    Suppressed,
)
from archlint.plugin import Severity
from archlint.report import RenderOptions, render

if TYPE_CHECKING:
    from tests.report.conftest import MakeFinding, MakeReport

PLAIN = RenderOptions()


def full(report: Report, options: RenderOptions = PLAIN) -> str:
    return render(report, "full", options)


def test_a_finding_shows_its_line_its_arithmetic_and_its_remedy(
    make_report: MakeReport, rich_finding: ReportedFinding
) -> None:
    assert full(make_report(rich_finding)) == dedent("""\
        shop.archlint.yaml:5:5: error ABC001 too-few-slots
          checkout needs 1,000 slots at peak, its 12 replicas hold 768.
          5 |     replicas: 12
            |     ^^^^^^^^^^^^
          Fix: Raise `replicas` to 16.
          Field: services.checkout.replicas
          Evidence:
            demand: 1,000 slots
            supply: 768 slots
          Formula: demand = peak × service time = 10k/s × 100ms
          Clears when:
            services.checkout.replicas = 16
            services.checkout.capacity.service_time = 76ms
          Related: the peak is stated here (shop.archlint.yaml:6:5)
          See: https://example.org/ABC001

        1 error in 1 file, 14 components
        Ran 30 checks as of 2026-11-15.
        Failed.
        """)


def test_nothing_found_still_says_what_was_looked_at(make_report: MakeReport) -> None:
    assert full(make_report()) == dedent("""\
        no findings in 1 file, 14 components
        Ran 30 checks as of 2026-11-15.
        Passed.
        """)


def test_values_that_clear_different_severities_say_which(make_report: MakeReport, make_finding: MakeFinding) -> None:
    rows = (ClearRow("services.checkout.replicas", "16", "error"), ClearRow("load.peak", "7k/s", "warning"))
    text = full(make_report(make_finding(clears_when=rows)))
    assert "    services.checkout.replicas = 16 (clears the error)\n" in text
    assert "    load.peak = 7k/s (clears the warning)\n" in text


def test_an_unproven_finding_names_what_is_not_stated(make_report: MakeReport, make_finding: MakeFinding) -> None:
    missing = MissingFields("shop", "checkout", ("load.peak", "latency.mean"))
    text = full(make_report(make_finding(unproven=True, missing_fields=(missing,))))
    assert "  Can't verify that 'checkout' is safe without `latency.mean` and `load.peak`.\n" in text
    assert "  Needed by ABC001.\n" in text


def test_a_place_beyond_the_known_text_has_no_excerpt(make_report: MakeReport, make_finding: MakeFinding) -> None:
    text = full(make_report(make_finding(at=(99, 1, 2)), make_finding(file="other.yaml")))
    assert "^" not in text
    assert "other.yaml:5:5: error" in text


def test_lines_break_at_lf_crlf_and_cr_only(make_report: MakeReport, make_finding: MakeFinding) -> None:
    source = "\ufeffa: \u2028\r\nb: \x0c\rc: 3\nd: 4"
    text = full(make_report(make_finding(at=(4, 1, 2)), sources={"shop.archlint.yaml": source}))
    assert "4 | d: 4\n    | ^^^^\n" in text


def test_suppressed_findings_are_counted_and_left_out(make_report: MakeReport, make_finding: MakeFinding) -> None:
    text = full(make_report(make_finding(suppressed=Suppressed("inline", "known"))))
    assert text.startswith("no findings in 1 file")
    assert "30 checks as of 2026-11-15; 1 finding suppressed." in text


def test_assumptions_and_faults_are_named_before_the_counts(make_report: MakeReport) -> None:
    faults = (
        Fault("check", "ABC001", "failed on service `a`: ZeroDivisionError: division by zero"),
        Fault("plug-in", "own", "ImportError: no module", "archlint-own 1.2"),
    )
    assert full(make_report(assumptions=("services.a.replicas=3",), faults=faults)).startswith(
        "assumed: services.a.replicas=3\n"
        "fault: check ABC001 failed: failed on service `a`: ZeroDivisionError: division by zero\n"
        "fault: plugin own from archlint-own 1.2 failed: ImportError: no module\n"
        "no findings in"
    )


def test_what_could_not_be_judged_is_one_line_that_names_components(
    make_report: MakeReport, unknowns: tuple[NotEvaluated, ...]
) -> None:
    line = "Not checked: peak load ('basket', 'search'), timeouts (search -> index)"
    assert f"\n{line}. `--show-unknown` lists all.\n" in full(
        make_report(not_evaluated=unknowns), RenderOptions(columns=200)
    )


def test_show_unknown_lists_each_component_with_each_field_once(
    make_report: MakeReport, unknowns: tuple[NotEvaluated, ...]
) -> None:
    assert (
        "Not checked, because these fields are missing:\n"
        "  basket: `load.peak`\n"
        "  search: `calls[index].timeout`, `latency`,\n"
        "    `load.peak`, `odd_field`\n"
    ) in full(make_report(not_evaluated=unknowns), RenderOptions(show_unknown=True, columns=50))


def test_color_wraps_whole_words_and_changes_no_text(make_report: MakeReport, rich_finding: ReportedFinding) -> None:
    import re

    colored = full(make_report(rich_finding), RenderOptions(color=True))
    assert colored.startswith("\x1b[1mshop.archlint.yaml:5:5:\x1b[0m \x1b[1;31merror ABC001\x1b[0m ")
    assert re.sub("\x1b\\[[0-9;]*m", "", colored) == full(make_report(rich_finding))


def test_text_of_a_manifest_cannot_act_on_the_terminal(make_report: MakeReport, make_finding: MakeFinding) -> None:
    source = 'a: "\x1b]0;title\x07"\n'
    finding = make_finding(message="`\x1b[2J\n\u202e` is odd", at=(1, 1, 2))
    text = full(make_report(finding, sources={"shop.archlint.yaml": source}))
    assert "`\\x1b[2J \\u202e` is odd" in text
    assert "\x1b" not in text
    assert "\x07" not in text


def test_infos_are_counted_in_words(make_report: MakeReport, make_finding: MakeFinding) -> None:
    findings = [make_finding(severity=level) for level in (Severity.INFO, Severity.INFO, Severity.WARNING)]
    assert "\n1 warning, 2 info in 1 file, 14 components\n" in full(make_report(*findings))
