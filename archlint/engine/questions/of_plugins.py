"""Turns the findings of plugins with `question=True` into questions."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from archlint.engine.findings.answer_line import AnswerLine
from archlint.engine.findings.places import place_of_field, route_of
from archlint.engine.findings.priority import priority
from archlint.engine.findings.results import Question
from archlint.manifest.text.credentials import without_credentials
lazy from archlint.engine.running.outcomes import Raised


def questions_of_plugins(asked: Iterable[Raised]) -> Iterator[Question]:
    """Yield one question for each check and field, in the words of its first finding."""
    groups: dict[tuple[str, str], list[Raised]] = {}
    for raised in asked:
        groups.setdefault((raised.check.code, raised.finding.unstated or raised.finding.field), []).append(raised)
    for (code, field), (first, *others) in groups.items():
        finding = first.finding
        route = route_of(finding.at, field)
        value, explanation = _value_and_explanation(without_credentials(str(finding.remedy)) or "Set this field:")
        yield Question(
            file=finding.at.system.document.name,
            line=place_of_field(finding.at, field).line,
            system=finding.at.system.name,
            path=route,
            question=without_credentials(finding.message),
            example="",
            codes=(code,),
            count=1 + len(others),
            priority=priority(first.check.harm, first.check.when, 1),
            kind=f"{code} {field}",
            who="person",
            other_paths=tuple(route_of(other.finding.at, field) for other in others),
            answer_lines=(AnswerLine(route, value, explanation),),
        )


def _value_and_explanation(remedy: str) -> tuple[str, str]:
    """Return the value to type, which is in backticks at the start, and its explanation. Either may be empty."""
    match = re.match(r"`(?P<value>[^`]+)`", remedy)
    if match is None:
        return "", remedy
    return match["value"], "" if match[0] == remedy else remedy
