"""The heading of a Markdown report, for the code that writes it and the code that recognises the file."""

HEADING_START = "### archlint: "
PASSED = "passed"
NEEDS_REVIEW = "needs review"
NOTHING_TO_REPORT = "nothing to report"
NO_FINDINGS_IN = "no findings in "


def comment_heading(verdict: str, counts: str) -> str:
    return f"{HEADING_START}{verdict}, {counts}"


QUIET_HEADINGS = (comment_heading(PASSED, NOTHING_TO_REPORT), comment_heading(PASSED, NO_FINDINGS_IN))
"""A report that starts with one of these gets no new comment."""
