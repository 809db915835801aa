"""Turns an outcome into a doubt if edited code that the trace doesn't follow may provide or override the value."""

from __future__ import annotations

import re

from archlint.records import replace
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
    untraced = [edited for edited in difference.added if edited not in head.followed]
    gaining = [edited for edited in untraced if _gains_signs(edited, reading, difference)]
    related = [edited for edited in gaining if _is_related(edited, head)]
    is_lost = outcome.standing is Standing.BROKEN and outcome.place is None
    if is_lost and (related or any(map(_is_shared, gaining)) or _may_be_applied_indirectly(reading, head)):
        return replace(outcome, standing=Standing.UNKNOWN, happening=Happening.UNRESOLVED)
    # A method or setting that the value depends on, whose class isn't known.
    unresolved = {term.name for term in reading.terms if term in reading.trace.unresolved}
    members = (edited for edited in untraced if edited.owner and (edited.is_function or edited.name.isupper()))
    overrides = [
        edited for edited in members if edited.name in unresolved and not _differs_only_in_logging(edited, difference)
    ]
    if not reading.is_sent and reading.trace.entry.owner:
        overrides += related
    if outcome.standing is Standing.HOLDS and overrides:
        lines = [(overrides[0].module.path, line) for line in overrides[0].lines]
        return replace(outcome, standing=Standing.UNKNOWN, happening=Happening.OVERRIDDEN, lines=lines)
    if outcome.standing is Standing.HOLDS and _imports_another_helper(reading, head):
        return replace(outcome, standing=Standing.UNKNOWN, happening=Happening.OVERRIDDEN)
    return outcome


def _differs_only_in_logging(edited: CodeDefinition, difference: CodeDifference) -> bool:
    old = counterpart(edited, difference.after, difference.before, ())
    if old is None or old.full_name != edited.full_name or old.is_rejected or edited.is_rejected:
        return False
    return has_same_statements(old.node, edited.node)


def _imports_another_helper(reading: CodeReading, head: CodeTrace) -> bool:
    """Return whether an unknown function that the value depends on now comes from another module."""

    def source_of(name: str, trace: CodeTrace) -> str:
        imported = trace.entry.module.imports.get(name)
        return imported.path.rpartition("/")[2].removeprefix("node:") if imported else ""

    names = (term.name for term in reading.terms if term.kind == "call" and term.receiver is NOTHING)
    return any(len({source_of(name, reading.trace), source_of(name, head)} - {""}) > 1 for name in names)


def _gains_signs(edited: CodeDefinition, reading: CodeReading, difference: CodeDifference) -> bool:
    count = _count_signs(edited, reading)
    old = counterpart(edited, difference.after, difference.before, ()) if count else None
    return count > (_count_signs(old, reading) if old else 0)


def _count_signs(definition: CodeDefinition, reading: CodeReading) -> int:
    words = re.findall(r"[\w-]+", definition.source)
    return sum(plain(sign) in plain(word) for word in words for sign in reading.signs)


def _is_related(edited: CodeDefinition, trace: CodeTrace) -> bool:
    """Return whether a definition is a top-level statement, or mentions a traced function or its class."""
    names = (name for followed in trace.followed for name in (followed.name, followed.owner) if name)
    return not edited.name or any(map(edited.mentions, names))


def _is_shared(edited: CodeDefinition) -> bool:
    """Return whether a definition may set up a client for other code."""
    return not edited.is_function or edited.is_constructor or has_word("middleware", edited.full_name)


def _may_be_applied_indirectly(reading: CodeReading, head: CodeTrace) -> bool:
    """Return whether a value that no longer reaches its call is still there, along with new higher-order code."""
    base = reading.trace
    old_count = sum(_count_signs(definition, reading) for definition in base.followed)
    is_still_there = sum(_count_signs(definition, reading) for definition in head.followed) >= old_count
    return is_still_there and head.indirections > base.indirections
