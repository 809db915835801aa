"""Tells the user which pasted answers `--fix` records, and which it doesn't."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise

from archlint.common.phrases import counted
from archlint.editing.pasting import Recording, unchanged_examples
from archlint.engine.findings.results import Question
from archlint.manifest.loading import without_secrets
from archlint.manifest.origins import RATE_ONLY
from archlint.manifest.pasted.answers import UnwritableError
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.problems import Problem
from archlint.manifest.text.writing import flow


def describe_recording(recording: Recording, questions: Sequence[Question], *, is_saved: bool) -> Iterator[str]:
    """Yield a line for each pasted answer. Those that equal the example of one of the `questions` are marked."""
    verb = "recorded" if is_saved else "would record"
    name = recording.document.name
    examples = set(unchanged_examples(recording, questions))
    if recording.recorded:
        yield f"{verb} {counted(len(recording.recorded), 'answer')} in {name}:"
    for line, answer in recording.recorded.items():
        flag = "  (same as the example; check that it's true)" if line in examples else ""
        yield without_credentials(f"  {line.route}: {flow(answer.as_typed(answer.value))}") + flag
    if any(answer.adds_origin for answer in recording.recorded.values()):
        yield f"note: {name}: added `{RATE_ONLY}` under `origins`, so an inferred call adds no load until it has a rate"
    for line, rejection in recording.rejected.items():
        if is_saved and not isinstance(rejection, UnwritableError):
            continue  # the check that follows reports it
        reason = without_secrets(Problem("MAN002", rejection.reason, rejection.path)).message
        yield f"note: {name}: skipped the answer for `{without_credentials(line.route)}`: {reason}"
    for comment in recording.dropped:
        text = " ".join(word for word in comment.text.split() if word != "#")
        yield f"note: {name}: dropped a comment that was copied from the report: {text}"
    yield from (without_credentials(f"note: {name}: {note}") for note in _notes_on_other_lines(recording))


def _notes_on_other_lines(recording: Recording) -> Iterator[str]:
    """Yield notes on pasted lines that aren't answers, and so were skipped or kept as comments."""
    for part in recording.parts:
        if part.is_stray:
            yield f"skipped a line that isn't an answer: {part.text}"
    if recording.changes_file and any(part.is_report_text for part in recording.parts):
        yield "the text around the answers is kept as comments at the end, which you can delete"
    # An unindented line straight after an answer may have been meant to continue it.
    for answer, part in pairwise(recording.parts):
        is_at_margin_below = recording.document.text[answer.end : part.start] in ("\n", "\r\n")
        if answer in recording.recorded and part.is_report_text and is_at_margin_below:
            yield f"this line is kept as a comment, not as part of `{answer.route}`: {part.text}"
