"""Moves the answers that were pasted into a manifest to their fields."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence

from archlint.editing.answer_text import newline_of, with_answer_written
from archlint.editing.typo_fixes import without_typos
from archlint.engine.findings.results import Question
from archlint.engine.live.drafts import Drafts
from archlint.engine.request import Request
from archlint.engine.texts import load_sources
from archlint.files.discovery import Source
from archlint.manifest.pasted.answers import Answer, RejectionError, in_turn, read_answer
from archlint.manifest.pasted.recognising import find_pasted
from archlint.manifest.pasted.scanning import Pasted
from archlint.manifest.text.decoding import encoded_like
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.tree import leaves
from archlint.records import dataclass

_INDENTATION = " \t\xa0"
_COMMENTS_BELOW = re.compile(r"(?:(?:\r\n|\r|\n)[ \t]*#[^\r\n]*)+")
_LINE_BREAK = re.compile(r"\A(?:\r\n|\r|\n)")


@dataclass(frozen=True, slots=True)
class Recording:
    """What `--fix` does with the text pasted into `document`.

    `rest` is the manifest without that text, and `unanswered` also has its typos corrected.
    """

    document: Document
    rest: Source
    unanswered: Source
    answered: Source
    recorded: Mapping[Pasted, Answer]
    rejected: Mapping[Pasted, RejectionError]
    has_question_text: bool


def record_answers(sources: Iterable[Source], request: Request) -> dict[Source, Recording]:
    """Return the recording for each manifest that has pasted answers."""
    recordings = {}
    for source in sources:
        document = read(source.content, source.name)
        if parts := find_pasted(document):
            recordings[source] = _record(source, document, parts, request)
    return recordings


def with_answers(sources: Iterable[Source], recordings: Mapping[Source, Recording]) -> list[Source]:
    return [recordings[source].answered if source in recordings else source for source in sources]


def without_printed_comments(recording: Recording, questions: Iterable[Question], request: Request) -> Recording:
    """Return the recording without the thresholds that were pasted along with its answers. They would go stale."""
    printed = {comment for question in questions for comment in _possible_comments(question)}
    text = recording.document.text
    for line in sorted(recording.recorded, key=lambda line: -line.start):
        below = _COMMENTS_BELOW.match(text, line.end)
        if below and " ".join(word for word in below[0].split() if word != "#") in printed:
            text = text[: line.end] + text[below.end() :]
    if text == recording.document.text:
        return recording
    source = _with_text(recording.rest, text)
    return record_answers([source], request)[source]


def _possible_comments(question: Question) -> Iterator[str]:
    for line in question.answer_lines:
        for stake in (question.in_short, question.at_stake, question.matters_at):
            yield from filter(None, (stake, line.explanation, f"{stake} {line.explanation}"))


def is_example(line: Pasted, answer: Answer, questions: Iterable[Question]) -> bool:
    """Return whether the answer contains the example that a question prints, or is a part of it."""
    fields = _fields(line.route, answer.value).items()
    for printed in (printed for question in questions for printed in question.answer_lines):
        if printed.route.startswith(line.route) or line.route.startswith(printed.route):
            parsed = read(f"value: {printed.value}".encode(), "example").data or {}
            example = _fields(printed.route, parsed.get("value")).items()
            if example <= fields or fields <= example:
                return True
    return False


def _fields(route: str, value: object) -> dict[str, object]:
    return {".".join(map(str, path)): leaf for path, leaf in leaves((route,), value)}


def _record(source: Source, document: Document, parts: Sequence[Pasted], request: Request) -> Recording:
    rest = _with_text(source, _without(document.text, parts))
    (unanswered,) = without_typos([rest], request)
    drafts = Drafts()
    (loaded,), _ = load_sources([unanswered], request, drafts)
    manifest = read(unanswered.content, source.name)
    recorded: dict[Pasted, Answer] = {}

    def record(line: Pasted) -> None:
        nonlocal manifest
        if loaded.manifest is None:
            raise RejectionError("the manifest has other errors, so fix those first")
        answer = read_answer(line, manifest, drafts.join_of(source.name))
        manifest = with_answer_written(manifest, line, answer)
        recorded[line] = answer

    rejected = in_turn(parts, record)
    if not recorded and unanswered == rest:
        return Recording(document, rest, unanswered, source, recorded, rejected, has_question_text=False)
    left = [part for part in parts if part not in recorded]
    answered = _with_text(source, _with_appended(manifest.text, left))
    return Recording(document, rest, unanswered, answered, recorded, rejected, any(not part.route for part in parts))


def _with_text(source: Source, text: str) -> Source:
    return Source(source.name, encoded_like(source.content, text))


def _without(text: str, parts: Sequence[Pasted]) -> str:
    """Return the text without the lines of these parts, and without the blank lines that they leave at its end."""
    for part in reversed(parts):
        before = text[: part.start].rstrip(_INDENTATION)
        after = text[part.end :]
        is_whole_line = before[-1:] in "\r\n"
        text = before + (_LINE_BREAK.sub("", after) if is_whole_line else after)
    content = text.rstrip()
    rest_of_last_line = text[len(content) :].splitlines(keepends=True)[:1]
    trimmed = "".join([content, *rest_of_last_line])
    # Blank lines are part of a text block that starts with `|+`.
    with_blanks, without_blanks = (read(version.encode(), "") for version in (text, trimmed))
    is_same = with_blanks.data == without_blanks.data and with_blanks.extensions == without_blanks.extensions
    return trimmed if is_same else text


def _with_appended(text: str, parts: Sequence[Pasted]) -> str:
    """Return the text followed by the parts: answers unindented, so nothing swallows them; questions as comments."""
    newline = newline_of(text)
    if parts and not text.endswith(("\r", "\n")):
        text += newline
    for part in parts:
        lines = [part.text] if part.route else [f"# {line.strip()}".rstrip() for line in part.text.splitlines()]
        text += newline.join(lines) + newline
    return text
