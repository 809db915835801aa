"""The text fallback: decides whether an edit deletes or disables a safeguard's code, while its work stays."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from archlint.knowledge.words import word_set
from archlint.manifest.text.problems import Path
from archlint.production.cited_code import CodeEdit
from archlint.source_code.citations.alignment import Alignment
from archlint.source_code.citations.following import FollowedSpan, is_argument
from archlint.source_code.citations.name_hints import ASSIGNING, arguments_with, has_hint, is_set_by_name, name_hints_of
from archlint.source_code.citations.numbers import declared_numbers, shows
from archlint.source_code.citations.spans import MAX_EXTENT, CodeSpan, span_of

_FOLLOWING_LINES = 3


def cut_of(followed: FollowedSpan, path: Path, value: object, *, is_on_call: bool) -> CodeEdit | None:
    """Return how an edit breaks the safeguard at `path`, such as "removed", or None if it may still hold.

    With `is_on_call`, the safeguard belongs to a call or publish, whose own statement may be what is cited.
    """
    hints = name_hints_of(path)
    # If the code never used the field's usual names, such as `timeout`, their absence proves nothing.
    if not has_hint(followed.old.signature, hints):
        hints = ()
    if followed.alignment is None or _is_removed_with_its_work(
        followed, followed.alignment, hints, is_on_call=is_on_call
    ):
        return None
    if hints and _is_set_elsewhere(followed, followed.alignment, hints):
        return None
    if followed.new is None:
        return "removed"
    # The safeguard holds as long as its declared number is still in the code.
    numbers = [
        number for number in declared_numbers(path, value) if number.path == path and shows(followed.old, number)
    ]
    if any(shows(followed.new, number) for number in numbers):
        return None
    return _cut_of_arguments(followed.old, followed.new, hints, has_number=bool(numbers)) if hints else None


def _is_removed_with_its_work(
    followed: FollowedSpan, alignment: Alignment, hints: Sequence[str], *, is_on_call: bool
) -> bool:
    """Return whether the code that a safeguard protects is gone too.

    That is its enclosing call or function, the call on its own line, or else the statements after it. `hints` are the
    safeguard's usual names in code, such as `timeout`.
    """
    old = followed.old
    parent = old.file.parent(old.lines.start)
    is_dropped = followed.new is None or (bool(hints) and not has_hint(followed.new.signature, hints))
    if is_dropped and parent is not None and _protects_parent(old, parent) and alignment.counterpart(parent) is None:
        return True
    if is_argument(old):
        return False
    callee = _protected_callee(old.tokens, hints) if hints or is_on_call else ""
    if callee:
        return followed.new is None or callee not in followed.new.tokens
    return followed.new is None and _are_guarded_lines_deleted(old, parent, alignment)


def _are_guarded_lines_deleted(guard: CodeSpan, parent: int | None, alignment: Alignment) -> bool:
    """Return whether the next few statements in a guard's block, which it protects, were all deleted."""
    file = guard.file
    block_end = len(file.lines) if parent is None else file.block(parent).stop
    following = file.code_lines(range(guard.lines.stop, block_end))
    # Lines with only brackets or `end` aren't statements.
    statements = [line for line in following if _words(file.tokens(line)) - {"end"}][:_FOLLOWING_LINES]
    if not statements or _is_top_level_setting(guard):
        return False
    return all(alignment.counterpart(line) is None for line in statements)


def _protects_parent(span: CodeSpan, parent: int) -> bool:
    """Return whether the parent line is a call, function or mapping that the span protects, not just an `if`."""
    return span.file.tokens(parent)[0] not in word_set("code that tests")


def _is_top_level_setting(span: CodeSpan) -> bool:
    """Return whether the span is a top-level setting, which doesn't guard the lines that follow it."""
    return not span.file.language.is_source or span.file.indent(span.lines.start) == 0


def _protected_callee(tokens: Sequence[str], hints: Sequence[str]) -> str:
    """Return the function that a statement calls with the safeguard as an argument.

    Return "" if the statement is the safeguard itself, as a guard or `socket.settimeout(5)` is.
    """
    if "(" not in tokens[1:] or tokens[0] in word_set("code that tests"):
        return ""
    bracket = tokens.index("(", 1)
    argument = next(arguments_with(hints, tokens), None)
    if argument is not None and (argument.start < bracket or is_set_by_name(tokens, argument.start)):
        return ""
    is_decorator = tokens[0] == "@"
    return "" if is_decorator and argument is None else tokens[bracket - 1]


def _is_set_elsewhere(followed: FollowedSpan, alignment: Alignment, hints: Sequence[str]) -> bool:
    """Return whether the setting moved from the span to new code nearby, or to a helper that the span now calls."""
    new = followed.new
    if new is not None and has_hint(new.signature, hints):
        return False
    uses_new_names = new is not None and bool(_words(new.tokens) - _words(followed.old.tokens))
    # What follows deleted code may be blank, or belong to the next function.
    place = new.lines.start if new else max(alignment.new.code_lines(range(followed.line - 1)), default=0)
    function = _outermost_parent(alignment, place)
    statement = alignment.new.block(place) if new else range(0)
    # Look for an added line that enables the setting: nearby in the same function, at the top level, or anywhere if the
    # span now uses new names, which may be a helper.
    for line in alignment.added:
        is_near = line in statement or abs(line - place) <= MAX_EXTENT
        is_near = is_near and _outermost_parent(alignment, line) == function
        is_top_level = alignment.new.indent(line) == 0
        tokens = span_of(alignment.new, range(line, line + 1)).tokens
        if (uses_new_names or is_near or is_top_level) and _enabled_arguments(tokens, hints):
            return True
    return False


def _outermost_parent(alignment: Alignment, line: int) -> int:
    return min(alignment.new.parents(line), default=line)


def _cut_of_arguments(old: CodeSpan, new: CodeSpan, hints: Sequence[str], *, has_number: bool) -> CodeEdit | None:
    """Return "weakened" or "removed" if an edit disables an argument that sets the safeguard, or None."""
    before = _enabled_arguments(old.tokens, hints)
    after = _enabled_arguments(new.tokens, hints)
    # If one of several timeouts remains, it may be the declared one, unless the edit dropped the declared number.
    if after and not has_number:
        return None
    if len(after) >= len(before):
        return None
    return "weakened" if has_hint(new.signature, hints) else "removed"


def _enabled_arguments(tokens: Sequence[str], hints: Sequence[str]) -> list[Sequence[str]]:
    """Return the arguments with one of the hints, except those set to nothing, like `timeout=None`."""
    arguments = (tokens[argument.start : argument.stop] for argument in arguments_with(hints, tokens))
    return [argument for argument in arguments if not _is_disabled(argument)]


def _is_disabled(argument: Sequence[str]) -> bool:
    """Return whether an argument's tokens set it to an empty value, as in `timeout=None`."""
    start = next((index for index, token in enumerate(argument) if token in (*ASSIGNING, ",", "(")), None)
    if start is None:
        return False
    value = _words(argument[start:])
    is_call_without_arguments = argument[start] == "(" and not value
    return value <= word_set("code without a value") and not is_call_without_arguments


def _words(tokens: Iterable[str]) -> set[str]:
    return {token for token in tokens if token[0].isalnum() or token[0] == "_"}
