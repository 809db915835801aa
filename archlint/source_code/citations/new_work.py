"""Finds the jobs, schedules, retries and provider writes that a change adds to the code."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Hashable, Iterator, Sequence
from enum import StrEnum
from functools import cache
from itertools import islice
from typing import NamedTuple

from archlint.knowledge.languages import Language
from archlint.knowledge.parsing import rows_of
from archlint.knowledge.words import word_set
from archlint.source_code.citations.job_files import is_job_by_name
from archlint.source_code.citations.pairing import unpaired
from archlint.source_code.citations.source_files import CodeFile, Unreadable, decorators_start
from archlint.source_code.citations.spans import CodeSpan, extent_of, is_definition, overlap
from archlint.source_code.citations.work_context import is_payment_service, is_request_option
from archlint.source_code.syntax.comments import STRING

_MAX_LINE_LENGTH = 500
"""Longer lines are data or minified code."""
_MAX_MATCHES = 2000
"""Only generated code has more in one file."""
_JSON = "json"


class WorkKind(StrEnum):
    """The kinds of `work_in_code.tsv`, and a job's unknown option."""

    JOB = "job"
    SCHEDULE = "schedule"
    RETRY = "retry"
    WRITE = "write"
    PAYMENT = "payment"
    OPTION = "option"


class WorkInCode(NamedTuple):
    """Work on a `line` of a file, counted from 0. A citation of any of the `lines` covers it."""

    kind: WorkKind
    file: CodeFile
    line: int
    lines: range

    def is_cited_by(self, span: CodeSpan) -> bool:
        return span.file.path == self.file.path and overlap(span.lines, self.lines)


def added_work(changes: Sequence[tuple[CodeFile, CodeFile]]) -> list[WorkInCode]:
    """Return the work that these files gain, each given before and after. Work that is moved or edited isn't new."""
    may_add = any(_may_add_work(old, new) for old, new in changes)
    added = [work for _, new in changes for work in work_in(new)] if may_add else []
    files = [new for _, new in changes]
    new_jobs = [new for old, new in changes if old.problem is Unreadable.MISSING and is_job_by_name(new, files)]
    if not added and not new_jobs:
        return []
    removed = [work for old, _ in changes for work in work_in(old)]
    # Pair new work with old work by these keys, strictest first. Whatever stays unpaired is new.
    keys: tuple[Callable[[WorkInCode], Hashable], ...] = (
        lambda work: (work.kind, work.file.path, _identity(work), _neighbours(work)),
        lambda work: (work.kind, work.file.path, _identity(work)),
        lambda work: (work.kind, _identity(work)),
        lambda work: (work.kind, work.file.path),
        # Refactoring often rewrites a call or its retry in another file.
        lambda work: work.kind if work.kind in (WorkKind.WRITE, WorkKind.RETRY) else work,
    )
    with_known_jobs = {work.file for work in added if work.kind in (WorkKind.JOB, WorkKind.SCHEDULE)}
    added = unpaired(added, removed, keys)
    # A new file that is named like a job counts as one, even if no pattern matches its code.
    for file in new_jobs:
        if file not in with_known_jobs and not _is_moved(file, changes):
            added.append(_whole_file_as_job(file))
    return sorted(added, key=lambda work: (work.file.path, work.line, work.kind))


def _identity(work: WorkInCode) -> tuple[str, str]:
    """Return the work's own line, and the function or class that it marks. All jobs may have the same decorator."""
    file = work.file
    definitions = (file.signatures[line].partition("(")[0] for line in work.lines if is_definition(file, line))
    return file.signatures[work.line], next(definitions, "") if work.kind is WorkKind.JOB else ""


def _neighbours(work: WorkInCode) -> tuple[str, ...]:
    """Return the work's line and those next to it, which tell apart entries with the same schedule."""
    return tuple(work.file.signatures[max(0, work.line - 1) : work.line + 2])


def work_in(file: CodeFile) -> list[WorkInCode]:
    """Return the jobs, schedules, retries, writes and payments in a file, at most one of each kind per line of code."""
    patterns = _patterns_for_file(file)
    if not patterns:
        return []
    matches = islice(_matches(patterns, _searched_lines(file), file.language), _MAX_MATCHES)
    # A line of minified JSON can have several schedules.
    is_json = file.language.name == _JSON
    places = dict.fromkeys(
        (kind, line, match.pos if is_json else 0) for kind, line, match in matches if _fits_context(match, file, line)
    )
    return [WorkInCode(kind, file, line, _covering_lines(kind, file, line)) for kind, line, _ in places]


def _searched_lines(file: CodeFile) -> list[str]:
    """Return the lines without comments and logging. Minified JSON is kept whole, which `file.lines` shortens."""
    if file.language.name != _JSON:
        return file.lines
    pairs = zip(file.lines, file.text.split("\n"), strict=True)
    return [whole if len(code) > _MAX_LINE_LENGTH else code for code, whole in pairs]


def _fits_context(match: re.Match[str], file: CodeFile, line: int) -> bool:
    """Return whether the code around a match meets the condition of its pattern's named group, if it has one."""
    if match.lastgroup == "option":
        return is_request_option(file, line, match.start())
    if match.lastgroup == "service":
        return is_payment_service(file, line, match["service"])
    return True


class _WorkPattern(NamedTuple):
    kind: WorkKind
    line_words: tuple[str, ...]
    file_words: tuple[str, ...]
    pattern: str


def _may_add_work(old: CodeFile, new: CodeFile) -> bool:
    """Return whether a file may gain work. This is cheap: only False is certain."""
    patterns = _patterns_for_file(new)
    added_lines = Counter(new.text.split("\n")) - Counter(old.text.split("\n"))
    return any(_matches(patterns, list(added_lines), new.language))


def _matches(
    rows: Sequence[_WorkPattern], lines: Sequence[str], language: Language
) -> Iterator[tuple[WorkKind, int, re.Match[str]]]:
    """Yield the kind, the line's index and the match, wherever a row matches."""
    text = "\n".join(lines).lower()
    lowered = text.split("\n")
    for row in rows:
        words = [word for word in row.line_words if word in text]
        candidates = {index for word in words for index, line in enumerate(lowered) if word in line}
        for index in sorted(candidates):
            for match in _matches_in_line(re.compile(row.pattern), lines[index], language):
                yield row.kind, index, match


def _matches_in_line(pattern: re.Pattern[str], line: str, language: Language) -> Iterator[re.Match[str]]:
    """Yield the matches in a line of code, or those at the start of a string in a line of JSON."""
    if language.name == _JSON:
        yield from filter(None, (pattern.match(line, *string.span()) for string in re.finditer(STRING, line)))
    elif len(line) <= _MAX_LINE_LENGTH:
        yield from pattern.finditer(line)


def _patterns_for_file(file: CodeFile) -> list[_WorkPattern]:
    """Return the patterns for the file's language, without those whose `file_words` it doesn't contain."""
    if file.language.name == _JSON and _is_data_without_schedules(file.path):
        return []
    lowered = file.text.lower()
    return [row for row in _patterns_for_language(file.language) if any(word in lowered for word in row.file_words)]


def _is_data_without_schedules(path: str) -> bool:
    """Return whether a JSON file's folder or name marks it as a lock file, translation, fixture or schema."""
    *folders, name = path.lower().split("/")
    return not word_set("name of data without schedules").isdisjoint((*folders, *re.split(r"[._-]", name)))


@cache
def _patterns_for_language(language: Language) -> list[_WorkPattern]:
    """Parse the rows of `work_in_code.tsv` for a language. There, "*" is all source code, and "-" is any file."""
    names = {language.name, "*"} if language.is_source else {language.name}
    return [
        _WorkPattern(WorkKind(kind), tuple(line_words.split("|")), tuple(file_words.strip("-").split("|")), pattern)
        for kind, languages, line_words, file_words, pattern in rows_of("work_in_code.tsv")
        if not names.isdisjoint(languages.split())
    ]


def _covering_lines(kind: WorkKind, file: CodeFile, line: int) -> range:
    """Return the statement on a line. For a job or retry, return all the code that it repeats."""
    if kind not in (WorkKind.JOB, WorkKind.RETRY, WorkKind.SCHEDULE) or not file.language.is_source:
        statement = extent_of(file, range(line, line + 1))
        return range(line, max(statement.lines.stop if statement else 0, file.block(line).stop))
    block = file.block(line)
    around = _definitions_around(file, line)
    # `include Sidekiq::Job` and `self.retry()` are about the class or function that they are in.
    is_one_line = len(file.code_lines(block)) == 1
    if is_one_line and around and kind is not WorkKind.SCHEDULE:
        return around[0]
    return block


def _definitions_around(file: CodeFile, line: int) -> list[range]:
    """Return the lines of each function or class around a line, with its decorators. The innermost comes first."""
    heads = (parent for parent in file.parents(line) if is_definition(file, parent) or file.indent(parent) == 0)
    return [range(decorators_start(file, head), file.block(head).stop) for head in heads]


def _is_moved(file: CodeFile, changes: Sequence[tuple[CodeFile, CodeFile]]) -> bool:
    """Return whether most of a new file's lines are removed from other files."""
    removed = {line for old, new in changes for line in set(old.signatures) - set(new.signatures)}
    lines = set(file.signatures) - {""}
    return 2 * len(lines & removed) > len(lines)


def _whole_file_as_job(file: CodeFile) -> WorkInCode:
    lines = range(len(file.lines))
    code_lines = file.code_lines(lines)
    return WorkInCode(
        WorkKind.JOB, file, next((line for line in code_lines if is_definition(file, line)), code_lines[0]), lines
    )
