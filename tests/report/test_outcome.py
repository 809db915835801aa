"""The verdict of a run, and the sentences that qualify it."""

import pytest

from archlint.engine.findings.results import Fault, FileVerdict, Since
from archlint.plugin import INFO
from archlint.report.outcome import Outcome, outcome_of

UNCHECKED = Since("main", files=(FileVerdict("a.bicep", "not-judged", "it has no reader", "describe it"),))


@pytest.mark.parametrize(
    ("outcome", "counts", "sentences"),
    [
        (Outcome("passed"), "", ["Passed."]),
        (Outcome("failed"), "2 errors", ["Failed: 2 errors."]),
        (Outcome("passed", remark="A remark."), "1 warning", ["Passed: 1 warning.", "A remark."]),
        (Outcome("failed", cause="a cause"), "", ["Failed: a cause."]),
        (Outcome("failed", cause="a cause"), "no findings", ["Failed: a cause.", "No findings."]),
    ],
)
def test_the_verdict_names_its_cause_or_else_the_counts(outcome, counts, sentences):
    assert outcome.sentences(counts) == sentences


def test_a_crashed_check_fails_the_run_at_any_level(make_report):
    report = make_report(faults=(Fault("check", "ABC001", "broke"),))
    assert outcome_of(report, "never") == Outcome("failed", cause="some checks couldn't run")


def test_info_fails_the_run_only_on_request(make_report, make_finding):
    report = make_report(make_finding(severity=INFO))
    assert outcome_of(report, "warning") == Outcome("passed")
    assert outcome_of(report, "info") == Outcome("failed", remark="Any finding fails this run.")


def test_an_unchecked_file_makes_a_pass_incomplete_but_hides_no_failure(make_report, make_finding):
    assert outcome_of(make_report(since=UNCHECKED), "error") == Outcome("incomplete")
    assert outcome_of(make_report(make_finding(), since=UNCHECKED), "error") == Outcome("failed")
