"""Reads the answer to a plugin's question from its remedy, which is plain text."""

from __future__ import annotations

import re

from archlint.engine.findings.answer_line import AnswerLine

_LEADING_VALUE = re.compile(r"`(?P<value>[^`]+)`")


def read_answer(route: str, remedy: str) -> AnswerLine:
    """Return the answer line for a remedy. Text in backticks at its start is the value to type."""
    match = _LEADING_VALUE.match(remedy)
    if match is None:
        return AnswerLine(route, explanation=remedy)
    return AnswerLine(route, match["value"], "" if match[0] == remedy else remedy)
