"""The verdict of a run, and the sentences that qualify it."""

from pathlib import Path

import pytest

from archlint.cli.overwrite_guard.old_reports import is_report
from archlint.engine.findings.results import Fault, FileVerdict, Since
from archlint.plugin import INFO
from archlint.report.verdict import Verdict, verdict_of

UNCHECKED = Since("main", files=(FileVerdict("a.bicep", "not-judged", "it has no reader", "describe it"),))


@pytest.mark.parametrize(
    ("verdict", "counts", "sentences"),
    [
        (Verdict("passed"), "", ["Passed."]),
        (Verdict("failed"), "2 errors", ["Failed: 2 errors."]),
        (Verdict("passed", remark="A remark."), "1 warning", ["Passed: 1 warning.", "A remark."]),
        (Verdict("failed", cause="a cause"), "", ["Failed: a cause."]),
        (Verdict("failed", cause="a cause"), "no findings", ["Failed: a cause.", "No findings."]),
    ],
)
def test_the_verdict_names_its_cause_or_else_the_counts(verdict, counts, sentences):
    assert verdict.sentences(counts) == sentences


def test_a_crashed_check_fails_the_run_at_any_level(make_report):
    report = make_report(faults=(Fault("check", "ABC001", "broke"),))
    assert verdict_of(report, "never") == Verdict("failed", cause="some checks couldn't run")


def test_info_fails_the_run_only_on_request(make_report, make_finding):
    report = make_report(make_finding(severity=INFO))
    assert verdict_of(report, "warning") == Verdict("passed")
    assert verdict_of(report, "info") == Verdict("failed", remark="Any finding fails this run.")


def test_an_unchecked_file_makes_a_pass_incomplete_but_hides_no_failure(make_report, make_finding):
    assert verdict_of(make_report(since=UNCHECKED), "error") == Verdict("incomplete")
    assert verdict_of(make_report(make_finding(), since=UNCHECKED), "error") == Verdict("failed")


QUEUE = 'resource "aws_sqs_queue" "events" {\n  name = "events"\n}\n'
AUDIT = ("check", "--from", "auto", ".")


@pytest.fixture
def partly_read(tmp_path, monkeypatch):
    (tmp_path / "shop/billing").mkdir(parents=True)
    monkeypatch.chdir(tmp_path / "shop")
    Path("main.tf").write_text(QUEUE)
    Path("billing/main.bicep").write_text("param location string\n")


@pytest.mark.parametrize("format", ["text", "concise", "full", "grouped", "markdown"])
def test_an_audit_with_an_unread_part_is_incomplete(archlint, partly_read, format):
    result = archlint(*AUDIT, "--format", format)
    assert result.code == 0
    assert "incomplete" in result.out.lower()
    assert "passed" not in result.out.lower()
    assert "billing" in result.out
    assert is_report(result.out, format)


@pytest.mark.tier("ci")
def test_a_live_manifest_is_incomplete_in_html_and_from_the_cache(archlint, partly_read, tmp_path, monkeypatch):
    monkeypatch.delenv("ARCHLINT_NO_CACHE")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    assert archlint("init", "--live").code == 0
    first = archlint("check")
    assert "Incomplete" in first.out
    assert archlint("check").out == first.out
    archlint("report", "-o", "review.html")
    page = Path("review.html").read_text(encoding="utf-8")
    assert "billing" in page.partition("Incomplete")[2].partition("</p>")[0]


def test_an_unread_part_hides_no_failure(archlint, partly_read):
    result = archlint(*AUDIT, "--fail-on", "info")
    assert result.code == 1
    assert "Incomplete" not in result.out


@pytest.mark.parametrize("folder", ["staging", "examples", "tests"])
def test_an_unread_part_outside_production_passes(archlint, partly_read, folder):
    Path("billing").rename(folder)
    assert "Passed" in archlint(*AUDIT).out


def test_an_excluded_part_passes(archlint, partly_read):
    assert "Passed" in archlint(*AUDIT, "--exclude", "billing").out
