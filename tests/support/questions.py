"""What the default screen of a report asks."""

import re

from msgspec.structs import replace

from archlint.report.findings.question_choice import choose_questions


def first_questions(report):
    """Return the questions of a screen that has all its room for them."""
    return choose_questions(report).questions


def raised_questions(report):
    """Return those of the first questions that something in this system points to."""
    return [question for question in first_questions(report) if not question.is_general]


def is_asked(question, report):
    """Return whether the screen would ask this question, if it were the only one."""
    return bool(first_questions(replace(report, questions=[replace(question, turn=(0, 0))])))


def quoted_values(explanation):
    """Return what is in backticks, except for the name of another field to set."""
    return [value for verb, value in re.findall("(set )?`([^`]*)`", explanation) if not verb]
