"""Finds text that looks as if it was copied from a report. The file doesn't have to be valid YAML.

Lines are classified by their shape, never by the report's wording.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.manifest.models import SECTIONS
from archlint.manifest.pasted.spaces import SPACES, with_plain_spaces
from archlint.manifest.spelling import only_spelling
lazy from archlint.manifest.pasted.wrapping import valid_readings

_LINE = re.compile(rf"[^\s{SPACES}][^\r\n]*")
_BREAK = re.compile(r"\r\n|\r|\n")
_STEP = r'(?:\.[\w*-]++|\[(?:"(?:[^"\\]|\\.)*"|[^\]\s"])*\])'
_ANSWER = re.compile(rf"(?P<route>(?P<section>\w++){_STEP}+)(?:\s*+[:=]|\s|$)")
_WHOLE_SECTION = re.compile(r"(?P<route>flows|guards):(?=\s+[\[{])")
"""The questions for these sections have a path without a dot."""
_CODE_SPAN = re.compile(r"`([^`]+: [^`]+)`\.?\s*")
_BEFORE_APPENDED = re.compile(r"[^#]*?(?:[^\s:,{\[#-]\s{2,}+|[}\]])(?=[a-z]+\.)")
"""A last line without a line break, up to an answer that was appended to it."""
_DOTTED_KEY = re.compile(rf"[\w-]*+{_STEP}+:\s")
_YAML = re.compile(r"""- |---|[\[\]{}"]|(?:[^\s:]+|'[^']*'):(?:\s|$)|\w[\w ]*: [^\s`]*[^\s.`]$""")
_LOCATION = re.compile(r"\S+:\d+(?::\d+)?: ")
_PROSE = re.compile(
    r"""(?:[A-Z][^\s:]*|'[^']+'\S*|`[^`]+`\S*|\d+)\ [\w'`(|]  # a sentence, a count or a line of source code
    |(?:-\ )?[A-Z][a-z]+:\ \S+\ \S                            # a label and its sentence
    |-\ (?:\*\*|\w+\ [\w'`])                                  # a bullet
    |\S+:\ `                                                  # no YAML value starts with a backtick
    |[a-z][^:#\ ]*+\ [^:#]*[.?](?:\ |$)                       # the end of a sentence
    """,
    re.VERBOSE,
)
_PROSE_AT_MARGIN = re.compile(r"[A-Z`*$>(]|<[^<]|\[[A-Z]+\] |- \w|[\w-]+: [^\s\[{]+ \S+ \S|.*(?:archlint|\.\.\.)")
"""A heading, a verdict, markup, a note, a command or a hook's status."""
_QUOTED_OR_COMMENT = re.compile(r"""(?<![\w\\])"(?>(?:[^"\\]|\\.)*)"|(?<![\w'])'(?>(?:[^']|'')*)'|(?<!\S)#[^\r\n]*""")
_TEXT_INDENT = 2
"""The column of a report's sentences."""


class PastedLine(Struct, frozen=True):
    """An answer, or without a `route` another line among the answers. `start` is its index in the file.

    `value` is all that follows the colon, including comments and further lines. A line that is neither an answer nor
    a report's text is *stray*.
    """

    start: int
    column: int
    text: str
    route: str = ""
    value: str = ""
    is_report_text: bool = False

    @property
    def end(self) -> int:
        return self.start + len(self.text)

    @property
    def is_stray(self) -> bool:
        """Return whether the line is neither an answer, which has a route, nor text copied from a report."""
        return not self.route and not self.is_report_text


def scan(text: str) -> tuple[list[PastedLine], list[PastedLine]]:
    """Return the unindented answers in the middle of the file, and the block at its end that may be pasted.

    That block may start with lines that belong to the manifest.
    """
    unindented: list[PastedLine] = []
    tail: list[PastedLine] = []
    paragraph_start = ""  # the first line after the last blank line or answer
    previous_end = 0
    for line in _lines(text):
        previous = tail[-1] if tail else None
        gap = text[previous_end : line.start]
        previous_end = line.end
        if previous is None or previous.route or _follows_blank_line(gap) or _LOCATION.match(line.text):
            paragraph_start = line.text
        if previous and (extended_previous := _continued(previous, gap, line)):
            tail[-1] = extended_previous
        elif part := _classified(line, previous, gap, paragraph_start):
            tail.append(part)
        else:
            # This line belongs to the manifest, so the block so far isn't the file's end. Keep only its unindented
            # answers, and start a new block.
            unindented += [part for part in tail if "." in part.route and not part.column]
            tail = _appended_answer(line)
    return unindented, tail


def can_start_paste(part: PastedLine) -> bool:
    """Return whether the line looks pasted on its own, and not like a mistake in the manifest's last line."""
    looks_like_answer = part.route or _DOTTED_KEY.match(part.text)
    if looks_like_answer or _is_prose(part):
        return True
    is_unindented = part.column == 0
    return is_unindented and not _YAML.match(part.text)


def gaps_around(text: str, parts: Sequence[PastedLine]) -> list[str]:
    """Return the text before, between and after the parts. Adjoining blank lines and comments get plain spaces."""
    starts = [0, *(part.end for part in parts)]
    ends = [*(part.start for part in parts), len(text)]
    return [_with_plain_ending(text[start:end]) for start, end in zip(starts, ends, strict=True)]


def blanked(text: str, parts: Sequence[PastedLine]) -> str:
    """Return the text with spaces in place of the parts, so that everything else keeps its position."""
    if not parts:
        return text
    blanks = [re.sub(r"[^\r\n]", " ", part.text) for part in parts]
    return "".join(gap + blank for gap, blank in zip(gaps_around(text, parts), [*blanks, ""], strict=True))


def _with_plain_ending(gap: str) -> str:
    """Return the text with ordinary spaces as the indentation of its trailing blank and comment lines."""
    content_end = max((line.start + len(line.text.rstrip(SPACES)) for line in _lines(gap)), default=0)
    indentation = rf"(?<![^\r\n])[{SPACES}]+"  # any kind of space at the start of a line
    ending = re.sub(indentation, lambda indent: " " * len(indent[0]), gap[content_end:])
    return gap[:content_end] + ending


def _lines(text: str) -> Iterator[PastedLine]:
    """Yield each line that is neither blank nor a comment, without its indentation."""
    end = 0
    for match in _LINE.finditer(text):
        indent = _BREAK.split(text[end : match.start()])[-1]
        end = match.end()
        if not match[0].startswith("#"):
            yield PastedLine(match.start(), len(indent), match[0])


def _follows_blank_line(gap: str) -> bool:
    """Return whether the line above is blank. `gap` holds the blanks and comments since the last line of content."""
    lines_between = _BREAK.split(gap)[1:-1]
    return bool(lines_between) and "#" not in lines_between[-1]


def _classified(line: PastedLine, previous: PastedLine | None, gap: str, paragraph: str) -> PastedLine | None:
    """Return the line marked as an answer, report text or a stray line, or None if it belongs to the manifest.

    `gap` is the text between `previous` and this line, and `paragraph` is the first line of the current paragraph.
    """
    is_adjacent = not _follows_blank_line(gap)
    follows_report_text = previous is not None and is_adjacent and previous.is_report_text
    is_in_finding = follows_report_text and bool(_LOCATION.match(paragraph))
    report_text = replace(line, is_report_text=True)
    if answer := _as_answer(line):
        # A finding lists the values that would clear it as `path = value`. These are not answers.
        has_separator = re.match(r"\s*:|=", line.text.removeprefix(answer.route))
        is_under_question = "?" in paragraph
        is_quoted = follows_report_text and not is_under_question and not has_separator
        return report_text if is_quoted else answer

    # Lines with the shape of manifest content belong to the manifest, unless a report quotes them.
    if _starts_section(line) or _appended_answer(line):
        is_quoted = is_in_finding or (follows_report_text and "`" in line.text)
        return report_text if is_quoted else None
    if previous and _is_nested_in_stray(line, previous):
        return None

    # The others are report text if they are prose, or the wrapped end of prose or of a comment.
    if is_in_finding or _is_prose(line):
        return report_text
    if not _YAML.match(line.text):
        has_comment_above = "#" in gap or (previous is not None and " #" in previous.value)
        is_continuation = follows_report_text or (is_adjacent and has_comment_above)
        return report_text if is_continuation else line
    if previous and follows_report_text and _is_wrapped_text(line, previous):
        return report_text
    return line if _can_be_stray(line, previous) else None


def _is_wrapped_text(line: PastedLine, previous: PastedLine) -> bool:
    """Return whether a line that looks like YAML, such as "so:", is more of the text above it."""
    if "`" in line.text:
        return True  # reports quote code in backticks
    if line.column > _TEXT_INDENT or _DOTTED_KEY.match(line.text):
        return False  # indented deeper than a report's sentences, or shaped like an answer
    is_mid_sentence = " " in previous.text and not previous.text.rstrip().endswith(".")
    is_unindented = line.column == 0  # where a terminal continues a wrapped line
    return is_mid_sentence or is_unindented


def _is_prose(line: PastedLine) -> bool:
    text = with_plain_spaces(line.text)
    if line.column > _TEXT_INDENT and _YAML.fullmatch(text):  # a setting, such as `Max Pool Size: 10`
        return False
    return bool(_PROSE.match(text) or _LOCATION.match(text) or (not line.column and _PROSE_AT_MARGIN.match(text)))


def _starts_section(line: PastedLine) -> bool:
    key, colon, _ = line.text.partition(":")
    return bool(colon) and not line.column and (key in SECTIONS or key.startswith("x-"))


def _is_nested_in_stray(line: PastedLine, previous: PastedLine) -> bool:
    """Return whether the line is indented under an unrecognised line that opens a YAML block, such as `key: |`."""
    opens_block = previous.text.rstrip().endswith((":", "|", ">", "|-", ">-"))
    return previous.is_stray and opens_block and line.column > previous.column


def _can_be_stray(line: PastedLine, previous: PastedLine | None) -> bool:
    """Return whether a line of YAML may be a mistyped answer, rather than more of the manifest."""
    if _DOTTED_KEY.match(line.text):
        return True
    if previous is None:  # nothing pasted comes before it
        return False
    if line.column == 0:
        return True
    # An indented line counts only where an answer would be: below an indented question, or aligned with an answer.
    if previous.is_stray:
        return False
    if previous.is_report_text:
        return previous.column > 0
    return line.column == previous.column


def _as_answer(line: PastedLine) -> PastedLine | None:
    """Return the line split into a route and a value if it has the form of an answer, or None.

    An answer looks like `services.web.replicas: 2` or `flows: {...}`, and may be in backticks.
    """
    span = _CODE_SPAN.fullmatch(line.text)
    text = with_plain_spaces(span[1] if span else line.text)
    match = _ANSWER.match(text)
    if match and match["section"] == "archlint":  # a file name
        return None
    if match and match["section"] not in SECTIONS:
        # Accept a misspelt section, as in `servces.web.replicas`, only in a route of three or more steps.
        is_typo = match["route"].count(".") > 1 and only_spelling(match["section"], SECTIONS)
        if not is_typo:
            return None
    match = match or _WHOLE_SECTION.match(text)
    return PastedLine(line.start, line.column, line.text, match["route"], text[match.end() :]) if match else None


def _appended_answer(line: PastedLine) -> list[PastedLine]:
    """Return the answer, if any, that was pasted onto the end of a manifest line with no line break."""
    before = _BEFORE_APPENDED.match(line.text)
    if before is None:
        return []
    width = before.end()
    answer = _as_answer(PastedLine(line.start + width, line.column + width, line.text[width:]))
    return [answer] if answer else []


def _continued(part: PastedLine, gap: str, line: PastedLine) -> PastedLine | None:
    """Return `part` extended by the line if that continues its path or value, or None."""
    if _as_answer(line):
        return None
    text = part.text + gap + line.text
    # A terminal may wrap inside the path: `services.web.rep` on one line, and `licas: 2` on the next.
    is_cut_in_path = _BREAK.fullmatch(gap) and not re.search(r"[\s:=]", part.text) and not _starts_section(line)
    rest_of_path = r"(?![A-Z])[^\s:]*:"  # a word and its colon, but not a label such as `Fix:`
    if is_cut_in_path and re.match(rest_of_path, line.text):
        answer = _as_answer(replace(part, text=part.text + line.text))
        return replace(answer, text=text) if answer else None

    is_answer = bool(part.route)
    if not is_answer or _starts_section(line):
        return None
    extended = replace(part, text=text, value=with_plain_spaces(part.value + gap + line.text))
    return extended if _continues_value(part, gap, line, extended.value) else None


def _continues_value(answer: PastedLine, gap: str, line: PastedLine, longer_value: str) -> bool:
    """Return whether the line is more of the answer's value. `longer_value` is the value with the line added."""
    is_deeper = line.column > answer.column
    is_next_line = len(_BREAK.findall(gap)) == 1
    is_prose = line.column <= _TEXT_INDENT and _is_prose(line)
    if _has_unclosed_delimiter(answer.value):
        closes_delimiter = not _has_unclosed_delimiter(longer_value)
        return closes_delimiter or ((is_deeper or is_next_line) and not is_prose)

    first_line = re.split(r"[#\r\n]", answer.value)[0].strip()
    is_block_scalar = first_line.startswith(("|", ">"))
    starts_below_key = not first_line and not is_prose
    if is_deeper and (is_block_scalar or starts_below_key):
        return True

    # What remains is a value that a terminal wrapped. A gap or a comment would have ended it.
    if not is_next_line or " #" in answer.value:
        return False
    if is_prose and valid_readings(answer.route, "any free text"):
        return False  # any line would fit this field, so fitting proves nothing
    if is_prose and valid_readings(answer.route, answer.value):
        return False  # the value is complete without the line
    return bool(valid_readings(answer.route, longer_value))


def _has_unclosed_delimiter(value: str) -> bool:
    """Return whether a quote or a bracket of the value isn't closed."""
    bare = _QUOTED_OR_COMMENT.sub("", value).lstrip()
    if bare.startswith(("[", "{")):
        return sum(map(bare.count, "[{")) > sum(map(bare.count, "]}"))
    return bare.startswith(("'", '"'))
