"""Finds the comments and docstrings of a file: in its syntax tree, or by a lexer if its language has no grammar."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from functools import cache
from itertools import islice

from archlint.knowledge.grammars import Grammar, grammar_of
from archlint.knowledge.languages import Language, language_of
lazy from archlint.source_code.syntax.whole_file import FileTree

Span = tuple[int, int]

STRING = r"""(?:"(?:[^"\\\n]+|\\.)*"?|'(?:[^'\\\n]+|\\.)*'?|`[^`\n]*`?)"""
"""A string without its closing quote ends with its line, which keeps the search linear."""
LONG_STRING = r'''"""[\s\S]*?(?:"""|\Z)|''' + r"""'''[\s\S]*?(?:'''|\Z)"""
_COMMENTS = {
    "#": r"#(?<!\S#)(?![\[{]).*",  # not an attribute of PHP, nor an interpolation of Ruby
    "//": r"//(?<![:\\]//).*",  # not a URL, nor the end of a regular expression
    "--": r"--.*",
    "/*": r"/\*(?<![\w*]/\*)[\s\S]*?(?:\*/|\Z)",  # not a glob
    "/* /*": r"/\*(?>/\*[\s\S]*?(?:\*/|\Z)|[\s\S])*?(?:\*/|\Z)",  # with comments inside it
    "<!--": r"<!--[\s\S]*?(?:-->|\Z)",
    "=begin": r"=begin(?<![^\n]=begin)[\s\S]*?(?:\n=end|\Z)",
}
_DOCSTRING = '"""'
_BEFORE_A_VALUE = "([{,=+%\\"
_NESTING_COMMENTS = (".kt", ".scala", ".rs", ".swift")
_MAX_MARKS = 5000
"""Grammars take quadratic time for a long run of comments, so a file with more of their marks gets the lexer."""


def comment_spans(path: str, text: str) -> Iterator[Span]:
    """Yield the start and end of each comment and docstring."""
    language = language_of(path)
    # A `/*` that nothing closes is part of a literal.
    head, end, tail = text.rpartition("*/")
    text = head + end + tail.replace("/*", "/_")
    if grammar := grammar_of(path):
        pattern = "|".join(map(re.escape, language.comment_marks)).replace(_DOCSTRING, f"{_DOCSTRING}|'''")
        marks = [mark.start() for mark in islice(re.finditer(pattern, text), _MAX_MARKS)]
        if 0 < len(marks) < _MAX_MARKS:
            return _parsed_comments(path, text, grammar, marks)
    if path.endswith(_NESTING_COMMENTS):
        language = language._replace(comment_marks=("//", "/* /*"))
    return lexed_comments(text, language)


def blank_comments(path: str, text: str) -> str:
    """Return the text with spaces in place of its comments, so that offsets stay the same."""
    return without_spans(text, comment_spans(path, text), " ")


def without_spans(text: str, spans: Iterable[Span], filler: str = "", line_break: str = "\n") -> str:
    """Return the text with `filler` for each character in the spans, and `line_break` for each of their line breaks."""
    parts: list[str] = []
    position = 0
    for start, end in spans:
        parts += (text[position:start], line_break.join(filler * len(line) for line in text[start:end].split("\n")))
        position = end
    return "".join([*parts, text[position:]])


def _parsed_comments(path: str, text: str, grammar: Grammar, marks: Iterable[int]) -> Iterator[Span]:
    tree = FileTree(path, text, grammar)
    position = 0
    for mark in marks:
        if mark >= position and (comment := tree.comment_at(mark)):
            position = comment.end_byte
            yield comment.start_byte, position


def lexed_comments(text: str, language: Language) -> Iterator[Span]:
    """Yield what looks like a comment or docstring. Regular expressions and multi-line literals can mislead this."""
    for match in _code_until_comment(language).finditer(text):
        is_string = match[1].startswith(("'", '"'))
        if match[1] and (not is_string or (_DOCSTRING in language.comment_marks and _starts_statement(match))):
            yield match.span(1)


@cache
def _code_until_comment(language: Language) -> re.Pattern[str]:
    """Return a pattern for code with its short strings. Its group is the comment or long string that ends the code."""
    marks = [mark for mark in language.comment_marks if mark in _COMMENTS]
    ends = "|".join((LONG_STRING, *(_COMMENTS[mark] for mark in marks)))
    starts = re.escape("".join(mark[0] for mark in marks))
    plain_code = rf"""[^"'`{starts}]+"""
    short_string_or_character = rf"(?!{ends})(?:{STRING}|.)"
    return re.compile(rf"(?:{plain_code}|{short_string_or_character})*({ends}|\Z)")


def _starts_statement(match: re.Match[str]) -> bool:
    """Return whether a long string is a statement of its own, like a docstring, and not a value such as a query."""
    string_start = match.start(1)
    before = match.string[max(0, string_start - 200) : string_start]
    _, _, same_line = before.rpartition("\n")
    if same_line.strip():
        return False
    continues_expression = before.rstrip().endswith(tuple(_BEFORE_A_VALUE))
    return not continues_expression
