"""Tells the user which pasted answers `--fix` records, and which it doesn't."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.editing.pasting import Recording, is_example
from archlint.engine.findings.results import Question
from archlint.manifest.loading import without_secrets
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.problems import Problem
from archlint.manifest.text.writing import flow
from archlint.phrases import counted


def describe_recording(recording: Recording, questions: Sequence[Question], verb: str) -> Iterator[str]:
    """Yield a line for each pasted answer. `questions` are those of the manifests without these answers."""
    name = recording.document.name
    asked = [question for question in questions if question.file == name]
    if recording.recorded:
        yield f"{verb} {counted(len(recording.recorded), 'answer')} in {name}:"
    for line, answer in recording.recorded.items():
        flag = "  (same as the example; check that it's true)" if is_example(line, answer, asked) else ""
        yield without_credentials(f"  {line.route}: {flow(answer.value)}") + flag
    for line, rejection in recording.rejected.items():
        reason = without_secrets(Problem("MAN002", rejection.reason, rejection.path)).message
        yield f"note: {name}: skipped the answer for `{without_credentials(line.route)}`: {reason}"
    if recording.has_question_text:
        yield f"note: {name}: the pasted question text is kept as comments at the end, which you can delete"
