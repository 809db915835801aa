"""Tells from text alone which functions of a file may lead to a write. Names are lower case, without underscores."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence, Set
from functools import lru_cache
from itertools import islice

from archlint.source_code.citations.source_files import CodeFile
from archlint.source_code.retries.neighbours import import_name, plain_words
from archlint.source_code.retries.signs import has_payment_call, has_sign
from archlint.source_code.vocabulary import is_named

_CONTAINER = re.compile(r"\s*(?:\w+ +){0,3}(?:class|module|namespace|trait) |\s*\{\s*$")
_CONTINUATION = re.compile(r"\s*(?:\} *)?(?:rescue|ensure|except|catch|finally|else|elif|elsif)\b|\s*+\},")
_FUNCTION = re.compile(r"\b(?:def|func|function) ++(?:self\.|\([^()\n]*+\) *+)?(\w+)")
_OTHER_NAME = re.compile(r"\b(?:as|import) +(\w+)|\b(\w++)[?!]? *+(?:[=:;(])")
"""An alias, a variable, a field or a method without a keyword."""
_RUBY_NAME = re.compile(r"\A\s*+(?:(\w+) =|(?:scope|alias|alias_method|delegate) :?(\w+))")
_CONSTANT = r"\A[\w ]{0,80}?\b([A-Z][A-Z_]++) ?[:=]"
_PREDICATE = re.compile(
    r"(?i:stat(?:e|us))|\b(?:[bB]ool(?:ean)?|[tT]rue|[fF]alse)\b|\bdef \w++\?|\b(?i:is|has|can|may|should|needs)[A-Z_]"
    rf"|\breturn\b.{{0,200}}?(?:[!=]=|\b(?:not|in|is)\b| !)|{_CONSTANT}"
)
_MAX_PREDICATE_LINES = 15
_MAX_USERS = 5
_LAYOUT = re.compile(r"""[\s'",;()]""")
_REMEMBERED_FILES = 4096
_REMEMBERED_DEFINITIONS = 65_536


@lru_cache(_REMEMBERED_FILES)
def writing_names(file: CodeFile) -> frozenset[str]:
    """Return the names of a file's definitions that may pay or send an idempotency key."""
    writing = (code for code in _definitions_in(file) if has_payment_call(code) or has_sign("certain key", code))
    return frozenset(name for code in writing for name in _declared_names(code, file))


def entry_names(file: CodeFile, targets: Set[str]) -> set[str]:
    """Return the names by which other files may reach the targets through this one."""
    names = set(targets).union(*(_declared_names(code, file) for code in _callers_in(file, targets)))
    # Ruby has no imports that rename a function, and a model's name is everywhere. But it runs some methods by class.
    if file.language.name != "ruby" or any(name == "perform" or is_named("service object", name) for name in names):
        names |= plain_words(import_name(file.path))
    return names


def edits_caller(old: CodeFile, new: CodeFile, targets: Set[str]) -> bool:
    """Return whether an edit is in a definition that may lead to the targets, or that such a one uses."""
    return _has_own_caller(old, new, targets) or _has_own_caller(new, old, targets)


def _has_own_caller(file: CodeFile, other: CodeFile, targets: Set[str]) -> bool:
    callers = _callers_in(file, targets)
    used = set().union(*map(_words_of, callers))
    helpers = (code for code in _definitions_in(file) if not used.isdisjoint(_declared_names(code, file)))
    return not set(_definitions_in(other)).issuperset((*callers, *helpers))


@lru_cache(_REMEMBERED_FILES)
def edited_definitions(file: CodeFile, other: CodeFile) -> Sequence[str]:
    """Return the code of each definition that `file` has, and `other` doesn't have in any layout."""
    kept = {_LAYOUT.sub("", code) for code in _definitions_in(other)}
    return [code for code in _definitions_in(file) if _LAYOUT.sub("", code) not in kept]


def names_leading_to(file: CodeFile, definitions: Iterable[str]) -> set[str]:
    """Return the names of some definitions of a file, and of those that use them."""
    names = _names_of(definitions, file)
    return names | _names_of(_callers_in(file, names), file)


def guarding_names(old: CodeFile, new: CodeFile, using: Callable[[str], Iterable[CodeFile]]) -> set[str]:
    """Return the names by which a guard may reach an edited constant, or a short function that returns a flag.

    `using` returns the files that have a constant's name.
    """
    edited = list(filter(_is_short, edited_definitions(old, new)))
    predicates = filter(_PREDICATE.search, (*edited, *edited_definitions(new, old)))
    names = _names_of(edited, old) & _names_of(predicates, old)
    constants = (name for code in edited for name in re.findall(_CONSTANT, code))
    files = [old, *(file for name in constants for file in islice(using(name), _MAX_USERS))] if names else []
    return names.union(*(_names_of(filter(_is_short, _callers_in(file, names)), file) for file in files))


def _is_short(code: str) -> bool:
    return code.count("\n") < _MAX_PREDICATE_LINES


def _names_of(definitions: Iterable[str], file: CodeFile) -> set[str]:
    return {name for code in definitions for name in _own_names(code, file)}


def _own_names(code: str, file: CodeFile) -> Set[str]:
    """Return the names in the head of a definition, without those of its calls and variables."""
    head = next((line for line in code.split("\n") if not line.lstrip().startswith(("@", "[", "#["))), "")
    return _declared_names(head, file) or plain_words(" ".join(head.split()[-1:]))


def _callers_in(file: CodeFile, targets: Set[str]) -> list[str]:
    names = set(targets)
    waiting = {code: _words_of(code) for code in _definitions_in(file)}
    callers: list[str] = []
    while found := [code for code, words in waiting.items() if not names.isdisjoint(words)]:
        callers += found
        for code in found:
            del waiting[code]
            names |= _declared_names(code, file)
    return callers


@lru_cache(_REMEMBERED_DEFINITIONS)
def _words_of(code: str) -> Set[str]:
    return plain_words(code)


@lru_cache(_REMEMBERED_DEFINITIONS)
def _declared_names(code: str, file: CodeFile) -> Set[str]:
    """Return the names that other code may use for a definition."""
    other = _RUBY_NAME if file.language.name == "ruby" else _OTHER_NAME
    names = _FUNCTION.findall(code) or map("".join, other.findall(code))
    return plain_words(" ".join(names))


@lru_cache(_REMEMBERED_FILES)
def _definitions_in(file: CodeFile) -> list[str]:
    """Return the code of each function with its decorators, and of each statement outside a function."""
    definitions: list[str] = []
    line = 0
    while line < len(file.lines):
        # A class is split into its members.
        is_one_line = not file.signatures[line] or _CONTAINER.match(file.lines[line])
        end = line + 1 if is_one_line else file.block(line).stop
        code = "\n".join(filter(str.strip, file.lines[line:end]))
        if definitions and _CONTINUATION.match(code):
            definitions[-1] += f"\n{code}"
        elif code:
            definitions.append(code)
        line = end
    return definitions
