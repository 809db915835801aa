"""What the default screen of a report asks."""

from archlint.report import RenderOptions
from archlint.report.findings.questions import choose_questions


def first_questions(report):
    """Return the questions of a screen that has all its room for them."""
    return list(choose_questions(report, RenderOptions()).questions)
