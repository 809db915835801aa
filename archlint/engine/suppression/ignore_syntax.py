"""Parses the text of an ignore comment: `ignore[LAW121, single-zone] reason`."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from msgspec import Struct

from archlint.engine.findings.needed_ignores import THIS_EDIT
from archlint.engine.findings.results import ReportedFinding
from archlint.engine.suppression.targets import shortened
from archlint.manifest.text.comments import MARK
from archlint.system.suppressions import Mistake

_DIRECTIVE = re.compile(r"ignore\[([^\[\]]*)\](.*)")
_SYNTAX_REMEDY = "Write `# archlint: ignore[CODE, ...] reason`."
_FOR_EDIT = re.compile(rf"(?i){THIS_EDIT}[ \t]*:[ \t]*")
_SEPARATORS = " \t:;,-–—"
_IN_ANY_LANGUAGE = re.compile(r"(?<!\S)(?:#|//|(?:\{\{(?:- )?)?/\*)[ \t]*+archlint:[ \t]*+(ignore\[.*)")
_END_OF_COMMENT = re.compile(r"\*/(?: -)?(?:\}\})?\Z")
_COMMENT_MARKS = ("#", "//", "/*", "{{/*", "{{- /*")


class ParsedIgnore(Struct, frozen=True):
    """The names and the reason in an ignore comment, or what is wrong with it. The reason may hold credentials."""

    names: tuple[str, ...] = ()
    reason: str = ""
    mistake: Mistake | None = None
    is_for_edit: bool = False
    """Whether it says `this edit:`, which isn't part of the reason."""


class WrittenIgnore(Struct, frozen=True):
    """An ignore comment in any file. `text` is the rest of its `line`. It acts on the line `acts_on`."""

    text: str
    names: tuple[str, ...]
    reason: str
    line: int
    acts_on: int
    is_for_edit: bool = False

    def is_for(self, finding: ReportedFinding) -> bool:
        """Return whether it names the check of the finding."""
        return not finding.names.isdisjoint(self.names)


def parse_ignore(text: str, mark: str = MARK) -> ParsedIgnore:
    """Return the names and the reason in the text after the mark of an archlint comment, or its mistake."""
    if mark != MARK:
        return ParsedIgnore(
            mistake=Mistake(f"An archlint comment must start with `{MARK}`, not `{mark}`", _SYNTAX_REMEDY)
        )
    match = _DIRECTIVE.fullmatch(text)
    if match is None:
        return ParsedIgnore(mistake=_syntax_mistake(text))
    in_brackets, after_brackets = match.groups()
    names = tuple(dict.fromkeys(name.strip() for name in in_brackets.split(",") if name.strip()))
    if not names:
        return ParsedIgnore(mistake=Mistake("The ignore comment doesn't list any checks", _SYNTAX_REMEDY))
    if after_brackets.startswith("[") or MARK in after_brackets:
        message = f"`{shortened(text)}` has more than one ignore"
        return ParsedIgnore(mistake=Mistake(message, "List all checks in one pair of brackets."))
    reason = after_brackets.lstrip(_SEPARATORS)
    if scope := _FOR_EDIT.match(reason):
        return ParsedIgnore(names, reason[scope.end() :], is_for_edit=True)
    return ParsedIgnore(names, reason)


def written_ignores(lines: Sequence[str]) -> Iterator[WrittenIgnore]:
    """Yield the valid ignores in the lines of a file whose language is not known. Lines count from 1."""
    for number, line in enumerate(lines, 1):
        match = _IN_ANY_LANGUAGE.search(line.rstrip()) if MARK in line else None
        if match is None:
            continue
        parsed = parse_ignore(_END_OF_COMMENT.sub("", match[1]).rstrip())
        if parsed.names:
            # An ignore after code acts on its own line. One on a line of its own acts on the next line of code.
            acts_on = number
            while acts_on <= len(lines) and _is_blank_or_comment(lines[acts_on - 1]):
                acts_on += 1
            yield WrittenIgnore(match[0], parsed.names, parsed.reason, number, acts_on, parsed.is_for_edit)


def _is_blank_or_comment(line: str) -> bool:
    return not line.strip() or line.lstrip().startswith(_COMMENT_MARKS)


def _syntax_mistake(text: str) -> Mistake:
    """Return the mistake that explains why the comment isn't a valid `ignore[...]`."""
    if not text:
        return Mistake(f"Expected a directive after `{MARK}`", _SYNTAX_REMEDY)
    if not re.match(r"ignore(?![\w-])", text):
        return Mistake(f"Unknown archlint directive `{shortened(text)}`", _SYNTAX_REMEDY)
    if re.match(r"ignore[ \t]+\[", text):
        return Mistake("Unexpected space between `ignore` and `[`", "Remove the space.")
    if text.startswith("ignore["):
        if "]" in text:
            return Mistake("The ignore comment has nested brackets", "Use one pair of brackets.")
        return Mistake("The ignore comment has no closing bracket", "Add the closing bracket.")
    return Mistake("Expected a check code or name in brackets after `ignore`", _SYNTAX_REMEDY)
