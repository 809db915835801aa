"""The code that a citation covers by name: the uses of a cited constant, and the constant that cited code uses."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import lru_cache

from archlint.source_code.citations.name_hints import arguments_with, has_hint
from archlint.source_code.citations.numbers import DeclaredNumber, shows
from archlint.source_code.citations.source_files import CodeFile
from archlint.source_code.citations.spans import CodeSpan, definition_around, extent_of, span_of

_ASSIGNMENT = re.compile(
    r"\s*(?P<keywords>(?:[\w<>\[\]]+\s+){0,5}?)[$@]?(?P<name>\w+)\s*(?::[^=\n]*)?=(?![=>~])\s*(?P<first>.?)"
)
_CONSTANT = re.compile(r"\b[A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+\b|\b[A-Z]{4,}\b")
_CONSTANT_KEYWORDS = frozenset({"const", "final", "readonly"})
_DECLARED_CONSTANT = r"(?:(?:\A|\n)(?:\w+ )?|static )(?:const|final|readonly) (?:[\w<>\[\]]+ )?(\w+) ?[:=]"
_MAX_DEFINITION_LINES = 3
_CLASS_KEYWORDS = ("class", "module", "trait", "record", r"\(this")
_IMPORT = re.compile(r"\s*(?:import|from|use|using|export\s*\{)\b")


def uses_of(span: CodeSpan, hints: Sequence[str], files: Iterable[CodeFile]) -> Iterator[CodeSpan]:
    """Yield the lines of these files that use the constant or variable which the span sets.

    A variable only counts if its name contains one of `hints`, such as `timeout`, or it holds a mapping or list.
    """
    assignment = _ASSIGNMENT.match(span.file.lines[span.lines.start]) if span.file.language.is_source else None
    if assignment is None or _is_keyword_argument(span):
        return
    name = assignment["name"]
    if _is_constant(assignment, span.file.indent(span.lines.start)):
        for file in files:
            is_own = file.path == span.file.path
            if file.language != span.file.language or name not in file.text:
                continue
            if not is_own and _definitions(name, file):  # that file has its own constant of this name
                continue
            yield from (use for use in _lines_with(name, file, range(len(file.lines))) if not use.overlaps(span))
    elif has_hint(name, hints) or assignment["first"] in ("{", "["):
        # A local variable can only be used in the rest of its block.
        parent = span.file.parent(span.lines.start)
        if parent is not None and any(file.path == span.file.path for file in files):
            yield from _lines_with(name, span.file, range(span.lines.stop, span.file.block(parent).stop))


def definitions_of(span: CodeSpan, numbers: Sequence[DeclaredNumber], files: Iterable[CodeFile]) -> Iterator[CodeSpan]:
    """Yield the definitions of the constants that the span uses, if they contain one of the declared numbers."""
    names = _constants_in(span) if numbers else []
    if not names:
        return
    for file in files:
        if file.language != span.file.language:
            continue
        for name in names:
            if name not in file.text:
                continue
            # A definition in the span's own file shadows those in other files.
            if file.path != span.file.path and _definitions(name, span.file):
                continue
            for definition in _definitions(name, file):
                if not definition.overlaps(span) and any(shows(definition, number) for number in numbers):
                    yield definition


def inputs_of(span: CodeSpan, hints: Sequence[str]) -> Iterator[CodeSpan]:
    """Yield the earlier assignments in the span's function that its value is computed from."""
    file = span.file
    start = definition_around(file, span.lines.start)
    tokens = span.tokens
    names = {tokens[index] for argument in arguments_with(hints, tokens) for index in argument} or set(tokens)
    for line in reversed(range(span.lines.start if start is None else start + 1, span.lines.start)):
        assignment = _ASSIGNMENT.match(file.lines[line])
        source = extent_of(file, range(line, line + 1)) if assignment and assignment["name"] in names else None
        if source and not source.overlaps(span) and not _is_keyword_argument(source):
            names.update(source.tokens)
            yield source


def may_refer_to(file: CodeFile, other: CodeFile) -> bool:
    """Return whether a source file mentions another one, its package or one of its classes."""
    folder, _, name = other.path.rpartition("/")
    stem = name.partition(".")[0]
    is_package = other.language.name == "go"
    if file.path == other.path or (is_package and file.path.rpartition("/")[0] == folder):
        return True
    module = folder.rpartition("/")[2] if is_package or stem in ("index", "__init__") else stem
    text = _plain_text(file)
    return any(word.lower().replace("_", "") in text for word in (module, *_classes_in(other)))


def is_reexported_to(file: CodeFile, other: CodeFile, files: Callable[[str], CodeFile]) -> bool:
    """Return whether a source file mentions a package, whose index file mentions another source file in it."""
    name = {"python": "__init__", "javascript": "index"}.get(other.language.name)
    folders = other.path.split("/")[:-1] if name else []
    for depth in range(len(folders), 0, -1):
        if re.search(rf"\b{re.escape(folders[depth - 1])}(?:[\"']|/index| import |\r?\n| as )", file.text):
            stem = "/".join((*folders[:depth], str(name)))
            step = other.path.split("/")[depth].partition(".")[0]
            if any(step in files(f"{stem}.{suffix}").text for suffix in other.language.suffixes):
                return True
    return False


@lru_cache(maxsize=256)
def _plain_text(file: CodeFile) -> str:
    return file.text.lower().replace("_", "")


@lru_cache(maxsize=256)
def _classes_in(file: CodeFile) -> list[str]:
    return [name for keyword in _CLASS_KEYWORDS for name in re.findall(rf"{keyword} ([A-Z]\w+)", file.text)]


def names_near_edits(old: CodeFile, new: CodeFile) -> set[str]:
    """Return the words of the lines that a change edits or deletes, and of the statements that these may continue."""
    lines = old.text.split("\n")
    removed = Counter(lines) - Counter(new.text.split("\n"))
    edited = (index for index, line in enumerate(lines) if line in removed and line.strip())
    near = {line for index in edited for line in lines[max(0, index - _MAX_DEFINITION_LINES) : index + 1]}
    return set(re.findall(r"\w+", " ".join(near)))


def may_share_constant(file: CodeFile, names: set[str]) -> bool:
    """Return whether one of the names may be a constant that the file defines or uses. Only False is certain."""
    if not file.language.is_source:
        return False
    if any(name.isupper() and _CONSTANT.fullmatch(name) and name in file.text for name in names):
        return True
    has_keyword = any(keyword in file.text for keyword in _CONSTANT_KEYWORDS)
    return has_keyword and not names.isdisjoint(re.findall(_DECLARED_CONSTANT, file.text))


def _constants_in(span: CodeSpan) -> list[str]:
    code = "\n".join(span.file.lines[span.lines.start : span.lines.stop])
    return list(dict.fromkeys(_CONSTANT.findall(code))) if span.file.language.is_source else []


def _is_constant(assignment: re.Match[str], indent: int) -> bool:
    keywords = assignment["keywords"].split()
    # In a function, `const` and `final` only declare a variable.
    is_declared = not _CONSTANT_KEYWORDS.isdisjoint(keywords) and (indent == 0 or "static" in keywords)
    return is_declared or _CONSTANT.fullmatch(assignment["name"]) is not None


def _is_keyword_argument(span: CodeSpan) -> bool:
    """Return whether an apparent assignment ends with a comma, as the argument `timeout=5,` does."""
    return span.file.lines[span.lines.stop - 1].rstrip().endswith(",")


def _definitions(name: str, file: CodeFile) -> list[CodeSpan]:
    spans = []
    for use in _lines_with(name, file):
        assignment = _ASSIGNMENT.match(file.lines[use.lines.start])
        if assignment is None or assignment["name"] != name:
            continue
        span = extent_of(file, use.lines)
        if span is not None:
            spans.append(span)
    return spans


def _lines_with(name: str, file: CodeFile, lines: range | None = None) -> Iterator[CodeSpan]:
    """Yield each line that has the name, except imports."""
    for line in range(len(file.lines)) if lines is None else lines:
        if name in file.lines[line] and name in file.tokens(line):
            parent = file.parent(line)
            if not _IMPORT.match(file.lines[line]) and (parent is None or not _IMPORT.match(file.lines[parent])):
                yield span_of(file, range(line, line + 1))
