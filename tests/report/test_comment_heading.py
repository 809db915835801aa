"""The Markdown report and the command that posts it agree on which report is worth no comment."""

import pytest

from archlint.report import RenderOptions, render
from archlint.report.comment_heading import HEADING_START, QUIET_HEADINGS


@pytest.mark.parametrize(
    "heading", ["### archlint: passed, nothing to report", "### archlint: passed, no findings in 1 file, 3 components"]
)
def test_released_headings_are_still_recognised(heading):
    assert heading.startswith(HEADING_START)
    assert heading.startswith(QUIET_HEADINGS)


@pytest.mark.parametrize(("gaps", "is_quiet"), [((), True), (("nothing was read",), False)])
def test_an_audit_without_findings_is_quiet_only_if_it_passes(make_report, gaps, is_quiet):
    assert render(make_report(gaps=gaps), "markdown", RenderOptions()).startswith(QUIET_HEADINGS) == is_quiet
