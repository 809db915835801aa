"""Names the keys of the edits that need a review, the riskiest first."""

from __future__ import annotations

import re
from collections.abc import Iterable

from archlint.engine.gate.diff.key_edits import steps_of
from archlint.engine.gate.diff.secrets import secret_lines
from archlint.knowledge.harmless_edits import rank_of_risk
from archlint.manifest.text.credentials import holds_credentials
from archlint.production.parts import SourceFile
from archlint.production.safeguards import NONE, cut_of, level_of, weakened_safeguard
from archlint.production.value_edits import ValueEdit, has_value

_STEPS_SHOWN = 4
_STEPS_LEFT_OUT = ("spec", "template", "values", "valuesObject", "helm", "resource")
_PLAIN_KEY = re.compile(r"[\w./:@ -]{1,80}")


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
    if any(part.origin.place.line in part.file.read_with(_secret_lines) for part in edit.sides):
        return _label(edit.parent) if edit.parent and steps_of(edit.parent) else "a secret"
    # The `key` of a list item without a value may be an API key.
    items = (item for item in (edit, *edit.ancestors()) if item.is_named_item and item.sides[0].is_mapping)
    hidden = {item.path[-1] for item in items if not item.sides[0]["name"] and not has_value(item.sides[0])}
    *above, key = steps_of(edit)
    steps = [*(step for step in above if step not in _STEPS_LEFT_OUT), key][-_STEPS_SHOWN:]
    is_safe = (step not in hidden and _PLAIN_KEY.fullmatch(step) and not holds_credentials(step) for step in steps)
    return "`" + ".".join(step if safe else "*" for step, safe in zip(steps, is_safe, strict=True)) + "`"


def _secret_lines(file: SourceFile) -> set[int]:
    return secret_lines(file.text.splitlines())
