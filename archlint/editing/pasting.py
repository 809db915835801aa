"""Moves the answers that were pasted into a manifest to their fields."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.editing.answer_text import with_answers_written
from archlint.editing.typo_fixes import without_typos
from archlint.engine.findings.results import Question
from archlint.engine.live.drafts import Drafts
from archlint.engine.request import Request
from archlint.engine.texts import load_sources
from archlint.files.discovery import Source
from archlint.manifest.pasted.answers import AnswerRecorder, PastedAnswer, RejectionError, UnwritableError
from archlint.manifest.pasted.recognising import find_pasted
from archlint.manifest.pasted.scanning import PastedLine, gaps_around
from archlint.manifest.pasted.spaces import SPACES
from archlint.manifest.text.comments import MARK, may_have_directives
from archlint.manifest.text.decoding import decode, encoded_like
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.spans import newline_of
from archlint.manifest.text.tree import leaves

_COMMENTS_BELOW = re.compile(rf"(?:(?:\r\n|\r|\n)[{SPACES}]*#[^\r\n]*)+")
_IGNORES_ABOVE = re.compile(rf"(?<![^\r\n])(?>(?:[{SPACES}]*+# *{MARK}[^\r\n]*+[\r\n]++)+)[{SPACES}]*+")
_LINE_BREAK = re.compile(r"\A(?:\r\n|\r|\n)")
_ONLY_COMMENTS = re.compile(r"\A(?>(?:\s*+#[^\r\n]*+)+)\s*+\Z")


class Recording(Struct, frozen=True):
    """What `--fix` does with the `parts` pasted into `document`.

    `rest` is the manifest without them, `unanswered` also has its typos corrected, and `answered` also has the
    `recorded` answers. `dropped` are the comments that a report printed below these answers.
    """

    document: Document
    parts: Sequence[PastedLine]
    rest: Source
    unanswered: Source
    answered: Source
    recorded: Mapping[PastedLine, PastedAnswer]
    rejected: Mapping[PastedLine, RejectionError]
    dropped: Sequence[PastedLine]

    @property
    def changes_file(self) -> bool:
        has_corrected_typos = self.unanswered != self.rest
        return bool(self.recorded) or has_corrected_typos

    @property
    def result(self) -> Source:
        """Return the manifest with its answers, followed by the parts that weren't recorded."""
        if not self.changes_file:
            return _with_text(self.rest, self.document.text)
        left = [part for part in self.parts if part not in self.recorded]
        return _with_text(self.rest, _with_appended(decode(self.answered.content)[0], left))


def record_answers(sources: Iterable[Source], request: Request) -> dict[Source, Recording]:
    """Return the recording for each manifest that has pasted answers."""
    recordings = {}
    for source in sources:
        document = read(source.content, source.name)
        if parts := find_pasted(document):
            recordings[source] = _record(source, document, _with_ignores_above(parts, document.text), request)
    return recordings


def without_printed_comments(recording: Recording, questions: Iterable[Question], request: Request) -> Recording:
    """Drop the comments below the answers that were only copied from a report, because they would go stale."""
    printed = {comment for question in questions for comment in _possible_comments(question)}
    dropped = []
    for line in recording.recorded:
        below = _COMMENTS_BELOW.match(recording.document.text, line.end)
        if not below:
            continue
        comment_lines = below.group()
        comment_text = " ".join(word for word in comment_lines.split() if word != "#")
        if comment_text in printed:
            start = line.end + comment_lines.index("#")
            dropped.append(PastedLine(start, 0, recording.document.text[start : below.end()]))
    return _record(recording.rest, recording.document, recording.parts, request, dropped) if dropped else recording


def _possible_comments(question: Question) -> Iterator[str]:
    """Yield each comment that a report may print below one of the question's answer lines."""
    for line in question.answer_lines:
        for stake in (question.in_short, question.at_stake, question.matters_at):
            yield from filter(None, (stake, line.explanation, f"{stake} {line.explanation}"))


def unchanged_examples(recording: Recording, questions: Iterable[Question]) -> Iterator[PastedLine]:
    """Yield the answers that were pasted with their question's example values unchanged."""
    examples_by_field: dict[str, list[dict[str, object]]] = {}
    for question in questions:
        if question.file != recording.document.name:
            continue
        for printed in question.answer_lines:
            parsed = read(f"value: {printed.value}".encode(), "example").data or {}
            example = _fields(printed.route, parsed.get("value"))
            for field in example:
                examples_by_field.setdefault(field, []).append(example)
    for line, answer in recording.recorded.items():
        fields = _fields(line.route, answer.value).items()
        examples = (example.items() for field, _ in fields for example in examples_by_field.get(field, ()))
        # Either may be a subset of the other, because the user may have added or deleted fields.
        if any(example <= fields or fields <= example for example in examples):
            yield line


def _fields(route: str, value: object) -> dict[str, object]:
    """Flatten the value at `route` into a mapping from dotted paths to scalars."""
    return {".".join(map(str, path)): leaf for path, leaf in leaves((route,), value)}


def _with_ignores_above(parts: Sequence[PastedLine], text: str) -> list[PastedLine]:
    """Extend each answer to include the ignore comments directly above it, so that they move with it."""
    ignores_by_end = {match.end(): match[0].lstrip(SPACES) for match in _IGNORES_ABOVE.finditer(text)}
    extended = []
    for part in parts:
        above = ignores_by_end.get(part.start, "") if part.route else ""
        comments = "".join(f"\n {line.strip(SPACES)}" for line in above.splitlines())
        extended.append(
            replace(part, start=part.start - len(above), text=above + part.text, value=part.value + comments)
        )
    return extended


def _record(
    source: Source,
    document: Document,
    parts: Sequence[PastedLine],
    request: Request,
    dropped: Sequence[PastedLine] = (),
) -> Recording:
    """Cut the pasted lines and `dropped` comments from a manifest, fix its typos, and record the answers."""
    rest = _with_text(source, _without(document.text, sorted([*parts, *dropped], key=lambda part: part.start)))
    (unanswered,) = without_typos([rest], request)
    drafts = Drafts()
    (loaded,), _ = load_sources([unanswered], request, drafts)
    if loaded.manifest is None:
        rejection: RejectionError = UnwritableError("the manifest has other errors, so fix those first")
        rejected = {part: rejection for part in parts if part.route}
        return Recording(
            document, parts, rest, unanswered, answered=unanswered, recorded={}, rejected=rejected, dropped=dropped
        )
    recorder = AnswerRecorder(read(unanswered.content, source.name), drafts.join_of(source.name), with_answers_written)
    rejected = recorder.record(parts)
    answered = _with_text(source, recorder.manifest.text)
    return Recording(document, parts, rest, unanswered, answered, recorder.recorded, rejected, dropped)


def _with_text(source: Source, text: str) -> Source:
    return Source(source.name, encoded_like(source.content, text))


def _without(text: str, parts: Sequence[PastedLine]) -> str:
    """Return the text without the lines of these parts, and without the blank lines that they leave at its end."""
    first, *gaps = gaps_around(text, parts)
    kept = [first.rstrip(" ")]
    for gap in gaps:
        is_whole_line = kept[-1][-1:] in "\r\n"
        after = _LINE_BREAK.sub("", gap) if is_whole_line else gap
        # A text block at the end of the manifest would swallow an indented comment.
        if _ONLY_COMMENTS.match(after):
            after = re.sub(r"(?<![^\r\n]) +", "", after)  # unindent each line
        kept.append(after.rstrip(" "))
    return _without_final_blank_lines("".join(kept))


def _without_final_blank_lines(text: str) -> str:
    """Return the text without the blank lines at its end, unless they belong to a value."""
    content = text.rstrip()
    rest_of_last_line = text[len(content) :].splitlines(keepends=True)[:1]
    trimmed = "".join([content, *rest_of_last_line])
    # Blank lines are part of a text block that starts with `|+`.
    with_blanks, without_blanks = (read(version.encode(), "") for version in (text, trimmed))
    is_same = with_blanks.data == without_blanks.data and with_blanks.extensions == without_blanks.extensions
    return trimmed if is_same else text


def _with_appended(text: str, parts: Sequence[PastedLine]) -> str:
    """Append the lines unindented, so that YAML can't read them as part of the last value."""
    newline = newline_of(text)
    if parts and not text.endswith(("\r", "\n")):
        text += newline
    return text + "".join((_as_comment(part.text) if part.is_report_text else part.text) + newline for part in parts)


def _as_comment(line: str) -> str:
    comment = f"# {line}".rstrip()
    # A report may quote an ignore comment, which must not take effect here.
    return comment.replace("#", "##") if may_have_directives(comment) else comment
