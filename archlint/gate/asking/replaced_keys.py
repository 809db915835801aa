"""Asks again for the values that described a partition key which the change replaces."""

from __future__ import annotations

import datetime
from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.questions.wording import question_at, route_pattern
from archlint.gate.diff.declared_values import with_other_key
from archlint.gate.diff.fields import ChangedField
from archlint.gate.snapshots.values import FieldValue, field_at
from archlint.knowledge.questions import field_questions, ordinary_answers
lazy from archlint.engine.findings.results import Question
lazy from archlint.gate.diff.origin_lines import measured_origin_lines

_KEY_STATISTICS = ("hottest", "cardinality")


def questions_on_keys(edits: Sequence[ChangedField], today: datetime.date) -> Iterator[tuple[Question, ChangedField]]:
    """Yield a question and the edit for each `hottest` or `cardinality` that stays when its partition key changes."""
    for edit in edits:
        for value in _kept_values(edit, edits):
            if route_pattern(value.path) in field_questions():
                yield _question(value, today), edit


def _kept_values(edit: ChangedField, edits: Sequence[ChangedField]) -> list[FieldValue]:
    """Return the `hottest` and `cardinality` values that stay unedited although `edit` replaces their key."""
    if edit.base is None:
        return _copied_to_new_index(edit, edits)
    component = with_other_key(edit)
    key = field_at(edit.either.snapshot, component.path).inner.get("partition_key") if component else None
    if key is None:
        return []
    edited = [other.head.path for other in edits if other.head]
    values = (value for name, value in key.inner.items() if name in _KEY_STATISTICS)
    return [value for value in values if not any(value.path[: len(path)] == path for path in edited)]


def _copied_to_new_index(added: ChangedField, edits: Sequence[ChangedField]) -> list[FieldValue]:
    """Return the `hottest` and `cardinality` values that an added index copies from a removed one."""
    if added.route[-3:-1] != ("indexes", "keys"):
        return []
    # Changing an index's key appears as one removed and one added item of the same list.
    removed_values = set()
    for edit in edits:
        is_removed_sibling = edit.head is None and edit.route[:-1] == added.route[:-1]
        if not is_removed_sibling:
            continue
        for name, value in edit.either.inner.items():
            if name in _KEY_STATISTICS:
                removed_values.add(_identity(value))
    added_fields = added.either.inner.items()
    return [value for name, value in added_fields if name in _KEY_STATISTICS and _identity(value) in removed_values]


def _identity(value: FieldValue) -> tuple[object, ...]:
    """Return a field's key, value and origin, which are all equal in an unedited copy."""
    return value.path[-1], value.value, value.origin and value.origin.text


def _question(value: FieldValue, today: datetime.date) -> Question:
    """Return the question whether a value that described the old key also holds for the new one."""
    system = value.snapshot.system
    assert system is not None
    answers = (answer for answer in ordinary_answers() if answer.field.endswith(_KEY_STATISTICS))
    codes = {code for answer in answers for code in answer.codes}
    wording = field_questions()[route_pattern(value.path)]
    highest_importance = 2
    question = question_at(system, value.path, wording, reach=highest_importance, codes=codes)

    # The user confirms the unchanged value by declaring it as measured today.
    unchanged = ChangedField(route_steps(question.path), base=value, head=value, base_location=None, head_location=None)
    (origin,) = measured_origin_lines([unchanged], today)
    doubt = (
        f"`{value.path[-1]}: {value.text}` described the old key. "
        f"If it holds for the new key too, paste `{origin.text}` instead of a value."
    )
    return replace(question, at_stake=doubt, in_short=doubt, risk="partition")
