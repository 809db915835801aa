"""Turns an outcome into a doubt if edited code that the trace doesn't follow may provide or override the value."""

from __future__ import annotations

import re
from collections.abc import Sequence

from msgspec.structs import replace

from archlint.source_code.entries import counterpart
from archlint.source_code.readers.outcomes import CodeReading, EditOutcome, Happening, Standing
from archlint.source_code.syntax.differences import CodeDifference
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.syntax.statements import has_same_statements
from archlint.source_code.tracing.terms import NOTHING
from archlint.source_code.tracing.trace import CodeTrace
from archlint.source_code.vocabulary import has_word, plain


def with_untraced_edits(
    outcome: EditOutcome, reading: CodeReading, head: CodeTrace, difference: CodeDifference
) -> EditOutcome:
    """Return the outcome, or a doubt if an edit outside the head's trace may provide or override the value."""
    untraced = [edited for edited in difference.added if edited not in head.followed]
    gaining = [edited for edited in untraced if _gains_signs(edited, reading, difference)]
    is_lost = outcome.standing is Standing.BROKEN and outcome.place is None
    if is_lost and _may_have_moved(reading, gaining, head):
        return replace(outcome, standing=Standing.UNKNOWN, happening=Happening.UNRESOLVED)

    overrides = _edited_unresolved_members(reading, untraced, difference)
    overrides += _edits_around_class_setting(reading, gaining, head)
    overrides += _new_homes_of(outcome.lost_calls, untraced, head, difference)
    return _with_overrides(outcome, overrides, reading, head)


def _may_have_moved(reading: CodeReading, gaining: Sequence[CodeDefinition], head: CodeTrace) -> bool:
    """Return whether a lost value may now be in one of the `gaining` definitions, or be applied indirectly."""
    if any(_is_related(edited, head) or _is_shared(edited) for edited in gaining):
        return True
    return _may_be_applied_indirectly(reading, head)


def _edited_unresolved_members(
    reading: CodeReading, untraced: Sequence[CodeDefinition], difference: CodeDifference
) -> list[CodeDefinition]:
    """Return each edited method or setting that the value may depend on, through an object whose class isn't known.

    Example: the method `key_for` of any class, if the key is `builder.key_for(order)` and `builder` is a parameter.
    """
    unresolved = {term.name for term in reading.terms if term in reading.trace.unresolved}
    members = (edited for edited in untraced if _is_method_or_class_constant(edited))
    namesakes = (edited for edited in members if edited.name in unresolved)
    return [edited for edited in namesakes if not _differs_only_in_logging(edited, difference)]


def _is_method_or_class_constant(definition: CodeDefinition) -> bool:
    if not definition.owner:
        return False
    return definition.is_function or definition.name.isupper()


def _edits_around_class_setting(
    reading: CodeReading, gaining: Sequence[CodeDefinition], head: CodeTrace
) -> list[CodeDefinition]:
    """Return the `gaining` definitions that may override a setting of a class, which only a framework reads."""
    if reading.is_sent or not reading.trace.entry.owner:
        return []
    return [edited for edited in gaining if _is_related(edited, head)]


def _with_overrides(
    outcome: EditOutcome, overrides: Sequence[CodeDefinition], reading: CodeReading, head: CodeTrace
) -> EditOutcome:
    """Return the outcome, or a doubt if it holds but one of the `overrides` or a changed import may affect it."""
    if outcome.standing is not Standing.HOLDS:
        return outcome
    if overrides:
        lines = [(overrides[0].module.path, line) for line in overrides[0].lines]
        return replace(outcome, standing=Standing.UNKNOWN, happening=Happening.OVERRIDDEN, lines=lines)
    if _imports_another_helper(reading, head):
        return replace(outcome, standing=Standing.UNKNOWN, happening=Happening.OVERRIDDEN)
    return outcome


def _differs_only_in_logging(edited: CodeDefinition, difference: CodeDifference) -> bool:
    old = counterpart(edited, difference.after, difference.before, ())
    if old is None or old.full_name != edited.full_name or old.is_rejected or edited.is_rejected:
        return False
    return has_same_statements(old.node, edited.node)


def _imports_another_helper(reading: CodeReading, head: CodeTrace) -> bool:
    """Return whether an unknown function that the value depends on now comes from another module.

    Example: `from keys import key_for` becomes `from tokens import key_for`.
    """

    def source_of(name: str, trace: CodeTrace) -> str:
        imported = trace.entry.module.imports.get(name)
        return imported.path.rpartition("/")[2].removeprefix("node:") if imported else ""

    names = (term.name for term in reading.terms if term.kind == "call" and term.receiver is NOTHING)
    return any(len({source_of(name, reading.trace), source_of(name, head)} - {""}) > 1 for name in names)


def _gains_signs(edited: CodeDefinition, reading: CodeReading, difference: CodeDifference) -> bool:
    count = _count_signs(edited, reading)
    old = counterpart(edited, difference.after, difference.before, ()) if count else None
    return count > (_count_signs(old, reading) if old else 0)


def _new_homes_of(
    calls: Sequence[str], untraced: Sequence[CodeDefinition], head: CodeTrace, difference: CodeDifference
) -> list[CodeDefinition]:
    """Return the definitions that these calls may have moved to, other than those that the trace calls itself."""
    homes = (edited for edited in untraced if _gains_call(edited, calls, difference))
    return [home for home in homes if all(step.term.name != home.name for step in head.steps)]


def _gains_call(edited: CodeDefinition, names: Sequence[str], difference: CodeDifference) -> bool:
    mentioned = [name for name in names if edited.mentions(name)]
    old = counterpart(edited, difference.after, difference.before, ()) if mentioned else None
    return any(edited.source.count(name) > (old.source.count(name) if old else 0) for name in mentioned)


def _count_signs(definition: CodeDefinition, reading: CodeReading) -> int:
    words = re.findall(r"[\w-]+", definition.source)
    return sum(plain(sign) in plain(word) for word in words for sign in reading.signs)


def _is_related(edited: CodeDefinition, trace: CodeTrace) -> bool:
    """Return whether a definition is a top-level statement, or mentions a traced function or its class."""
    names = (name for followed in trace.followed for name in (followed.name, followed.owner) if name)
    return not edited.name or any(map(edited.mentions, names))


def _is_shared(edited: CodeDefinition) -> bool:
    """Return whether a definition may set up a client for other code.

    Examples: `client = Client(timeout=5)` at the top of a file, a constructor, or a function `retry_middleware`.
    """
    return not edited.is_function or edited.is_constructor or has_word("middleware", edited.full_name)


def _may_be_applied_indirectly(reading: CodeReading, head: CodeTrace) -> bool:
    """Return whether a value that no longer reaches its call is still there, along with new higher-order code."""
    base = reading.trace
    old_count = sum(_count_signs(definition, reading) for definition in base.followed)
    is_still_there = sum(_count_signs(definition, reading) for definition in head.followed) >= old_count
    return is_still_there and head.indirections > base.indirections
