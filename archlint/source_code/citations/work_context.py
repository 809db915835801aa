"""Reads the code around a match of `work_in_code.tsv`, where the line alone doesn't show that it is work."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import islice

from archlint.common.name_words import words_of_name
from archlint.knowledge.words import word_set
from archlint.source_code.citations.source_files import CLOSING, OPENING, CodeFile
from archlint.source_code.citations.spans import definition_around
from archlint.source_code.syntax.comments import STRING

_LINES_BEFORE = 30
"""How far back the start of a call or an object is searched."""
_LINES_AFTER = 100
"""How far ahead the uses of a variable are searched."""
_MAX_USES = 5
_NEARBY = 200
"""Characters in front of a bracket that can name its call or variable."""
_CALLEE_BACKWARDS = re.compile(r"(?:>[^<>()=]*+<)?((?>(?:[\w$@.?!]|>-|::)*))")
"""A callee such as `this.log.info` or `fetch<Reply>`, in reversed text, which keeps the search linear."""
_ASSIGNED = re.compile(r"\s*+(?>(?:(?:export|const|let|var|val) )*)(?:\w++\.)?[$@]?(\w++)(?::[^=]++)? ?:?= ?\w*+$")
_FIRST_NAME = re.compile(r"\s*+([\w$@.:]*+)")


def is_request_option(file: CodeFile, line: int, column: int) -> bool:
    """Return whether the HTTP method at this position may be sent, and isn't just a field of a log or other record."""
    callee, variable = _destination(file.lines, line, column)
    if callee:
        return not _is_record(callee)
    if callees := list(islice(_callees_given(variable, file, line), _MAX_USES)):
        return not all(map(_is_record, callees))
    if variable:
        return not _is_record(variable)
    # What a function returns is named by that function.
    head = definition_around(file, line)
    is_returned = any("return " in file.lines[above] for above in (line, *islice(file.parents(line), 1)))
    if is_returned and head is not None:
        return not _is_record(file.lines[head].partition("(")[0])
    # Ruby's calls need no brackets.
    return not _is_record(_FIRST_NAME.findall(file.lines[line])[0])


def is_payment_service(file: CodeFile, line: int, variable: str) -> bool:
    """Return whether a C# variable's nearest declaration gives it the type of a Stripe service that moves money."""
    declaration = re.compile(rf"\b{variable} = new (?:Stripe\.)?([\w.]++)|\b(?!var )([A-Z]\w*+)\?? {variable}\b")
    # Fields may also be declared below their use.
    for code in (*reversed(file.lines[: line + 1]), *file.lines[line + 1 :]):
        if variable in code and (match := declaration.search(code)):
            return (match[1] or match[2]) in word_set("payment service in .NET")
    return False


def _destination(lines: Sequence[str], line: int, column: int) -> tuple[str, str]:
    """Return the innermost call that gets the value at a position, or else the variable that does. Others are ""."""
    variable = ""
    for bracket, before in _open_brackets(lines, line, column):
        if bracket == "{" and before.rstrip().endswith((")", "=>")):
            break  # a function's body, or another block
        callee = _CALLEE_BACKWARDS.findall(before[::-1])[0][::-1]
        if bracket == "(" and callee and callee not in word_set("constructor of a mapping"):
            return callee, ""
        if assigned := _ASSIGNED.match(before):
            variable = assigned[1]
    return "", variable


def _open_brackets(lines: Sequence[str], line: int, column: int) -> Iterator[tuple[str, str]]:
    """Yield each bracket that is open at a position, innermost first, with the code before it on its line."""
    depth = 0
    for text in reversed([*lines[max(0, line - _LINES_BEFORE) : line], lines[line][:column]]):
        code = re.sub(STRING, '""', text)
        for bracket in reversed(list(re.finditer(f"[{re.escape(OPENING + CLOSING)}]", code))):
            depth += 1 if bracket[0] in CLOSING else -1
            if depth < 0:
                depth = 0
                yield bracket[0], code[max(0, bracket.start() - _NEARBY) : bracket.start()]


def _callees_given(variable: str, file: CodeFile, line: int) -> Iterator[str]:
    """Yield the calls below a line that get the variable as an argument."""
    if not variable:
        return
    # `file.lines` has no logging calls.
    lines = [text[:_NEARBY] for text in file.text.split("\n", line + _LINES_AFTER)[line + 1 : line + _LINES_AFTER]]
    for index, text in enumerate(lines):
        use = re.search(rf"\b{variable}\b", text)
        if use and (callee := _destination(lines, index, use.start())[0]):
            yield callee


def _is_record(name: str) -> bool:
    """Return whether a callee or variable is named for keeping data, like `logRequest` but not `auditApi.request`."""
    own_words = words_of_name(re.split(r"\.|::|->", name)[-1])
    starts_as_request = not word_set("word of a request").isdisjoint(own_words[:1])
    # `fetchWithLogging` sends a request, and `requestLog` doesn't.
    if starts_as_request and word_set("word of a log").isdisjoint(own_words[1:2]):
        return False
    is_kept = "".join(own_words) in word_set("method that keeps data")
    return is_kept or not word_set("word of a log").isdisjoint(words_of_name(name))
