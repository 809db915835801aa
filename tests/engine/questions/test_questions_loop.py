"""A user who applies each fix and answers each question as printed reaches the closing line, without a circle."""

import re
from contextlib import suppress
from pathlib import Path

import pytest

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.results import AdvisedValue
from archlint.engine.running.advised_values import UnfitValueError, fields_of, with_fields
from archlint.manifest.text.reader import read
from archlint.manifest.text.writing import flow
from archlint.plugin import INFO
from archlint.report import RenderOptions, render
from archlint.report.findings.question_progress import CLOSING_LINE, ONLY_FINDINGS_LEFT, deciding_questions
from archlint.testing import lint
from tests.support.questions import quoted_values

SCREENS = Path(__file__).parents[2] / "report" / "findings" / "screens"
PLACEHOLDER = re.compile(r"\b(NEW_\w+|SECOND|THIRD|OTHER)\b")
MOST_STATES = 60
MOST_ROUNDS = 3


def with_values(text, values):
    """Return the manifest with each (path, value) written, one after the other."""
    data = read(text.encode(), "archlint.yaml").data
    for path, value in values:
        data = with_fields(data, fields_of([AdvisedValue(named(path), named(value), "")], data))
    return "".join(f"{section}: {flow(value)}\n" for section, value in data.items())


def named(text):
    return PLACEHOLDER.sub(lambda match: match[0].lower().replace("_", "-"), text)


def after_next_fix(text, report):
    """Return the manifest after the first fix with edits of the worst finding, or None if there is none."""
    risks = [finding for finding in report.unsuppressed if finding.severity > INFO]
    for finding in sorted(risks, key=lambda finding: -finding.severity):
        for alternative in finding.alternatives:
            with suppress(UnfitValueError):
                fixed = with_values(text, [(edit.path, edit.value) for edit in alternative.edits])
                if fixed != text:
                    return fixed
    return None


def answers_to(screen, choice):
    """Return the path of each question on the screen, with the value at index `choice` of those it offers."""
    entries = re.findall(r"(?m)((?:^  \S.*\n)+)((?:    .+\n)+)", screen.partition("Missing information")[2])
    return [
        (path, [value, *other_values(question)][choice])
        for question, lines in entries
        for path, value in re.findall(r"(?m)^    (\S+): (.+?)(?:  #.*)?$", lines)
    ]


def other_values(question):
    """Return the values that the question's text offers. The one for "no" is printed first, and returned last."""
    return quoted_values(" ".join(question.split()))[::-1]


def rounds_until_closed(manifest, choice):
    """Yield the answers of each screen. All fixes with edits are applied before each."""
    text = with_values(manifest, ())
    seen = []
    while text not in seen and len(seen) < MOST_STATES:
        seen.append(text)
        report = lint(text, select=None)
        assert not [finding.message for finding in report.findings if finding.code in MANIFEST_ERRORS], text
        if fixed := after_next_fix(text, report):
            text = fixed
            continue
        screen = render(report, "text", RenderOptions())
        if CLOSING_LINE in screen or ONLY_FINDINGS_LEFT in screen:  # some fixes have no edits
            return
        answers = answers_to(screen, choice)
        if answers:
            yield answers
        else:  # the screen refers to the less likely questions
            answers = [(question.path, question.example) for question in deciding_questions(report)[:1]]
        text = with_values(text, answers)
    pytest.fail(f"the advice goes in a circle at:\n{render(report, 'text', RenderOptions())}")


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("choice", [0, -1], ids=["first-choice", "last-choice"])
@pytest.mark.parametrize("name", ["chat", "invoices", "parcels", "recipes", "tickets"])
def test_fixes_and_answers_lead_to_the_closing_line(name, choice):
    rounds = list(rounds_until_closed((SCREENS / f"{name}.archlint.yaml").read_text("utf-8"), choice))
    assert 0 < len(rounds) <= MOST_ROUNDS
