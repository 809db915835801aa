"""Names the keys of the edits that need a review, the riskiest first."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.gate.diff.key_edits import safe_steps_of, steps_of
from archlint.knowledge.harmless_edits import rank_of_risk
from archlint.production.safeguards import NONE, cut_of, level_of, weakened_safeguard
from archlint.production.value_edits import ValueEdit

_STEPS_SHOWN = 4
_STEPS_LEFT_OUT = ("spec", "template", "values", "valuesObject", "helm", "resource")


def edited_keys(edits: Iterable[ValueEdit]) -> tuple[str, ...]:
    """Return a label for each edited key, without its values, which may be secret."""
    labels = (_label(edit) for edit in sorted(edits, key=_rank) if steps_of(edit))
    return tuple(dict.fromkeys(labels))


def _rank(edit: ValueEdit) -> tuple[bool, int, bool]:
    """Return a sort key: a known weakening or cut, then by the key's words, then a deletion before other edits."""
    steps = steps_of(edit)
    before = level_of(edit.before) or NONE
    after = level_of(edit.after) or NONE
    is_reduction = weakened_safeguard(steps, before, after) or cut_of(steps, before, after)
    return not is_reduction, rank_of_risk(" ".join(steps[-_STEPS_SHOWN:])), not edit.is_deleted


def _label(edit: ValueEdit) -> str:
    if not (safe_steps := safe_steps_of(edit)):
        return "a secret"
    *above, key = safe_steps
    steps = [*(step for step in above if step not in _STEPS_LEFT_OUT), key][-_STEPS_SHOWN:]
    return f"`{'.'.join(steps)}`"
