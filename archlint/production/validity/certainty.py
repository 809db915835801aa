"""Decides how sure it is that a new schema fault breaks the deploy."""

from __future__ import annotations

from collections.abc import Iterator
from difflib import get_close_matches
from enum import Enum, auto

from archlint.common.name_words import words_of_name
from archlint.knowledge.deployment_schemas import CLOSED, Shape, is_field_of_any
from archlint.production.changes import Revisions
from archlint.production.objects import Object
from archlint.production.validity.new_faults import Edited
from archlint.production.validity.shapes import Fault, Node, Problem
from archlint.production.validity.validated import Validated

_TYPO_SIMILARITY = 0.8


class Certainty(Enum):
    SURE = auto()
    LIKELY = auto()
    """Something outside the files, or a newer version of the platform, may make it valid."""
    UNLIKELY = auto()


def certainty_of(fault: Fault, edit: Edited, revisions: Revisions) -> Certainty:
    old, new = edit
    if fault.problem is Problem.UNKNOWN_FIELD:
        certainty = _of_unknown_field(fault.node, edit)
    elif fault.problem is Problem.MISSING:
        certainty = _of_missing_field(fault, edit, revisions)
    else:
        certainty = Certainty.LIKELY if _may_be_overridden(fault.node, edit) else Certainty.SURE
    # A change that makes a broken file readable may only reveal an old mistake.
    is_revealed = old is None and new.file.name in revisions.before.unread
    return Certainty.LIKELY if is_revealed and certainty is Certainty.SURE else certainty


def former_place(field: Node, edit: Edited) -> Node | None:
    """Return where the base had an unknown field, if the change moved it from a place where it was valid."""
    old, new = edit
    before = list(_valid_uses(field, old)) if old else []
    after = [node.steps for node in _valid_uses(field, new)]
    if len(after) >= len(before):
        return None
    return next((node for node in before if node.steps not in after), before[0])


def similar_field(field: Node) -> str | None:
    """Return the field that an unknown one may be a misspelling of."""
    assert field.parent is not None
    unused = {key.lower(): key for key in _shape_around(field).fields if not field.parent.part[key]}
    matches = get_close_matches(str(field.part.name).lower(), unused, n=1, cutoff=_TYPO_SIMILARITY)
    return unused[matches[0]] if matches else None


def _shape_around(field: Node) -> Shape:
    assert field.parent is not None
    assert field.parent.shape is not None
    return field.parent.shape


def _valid_uses(field: Node, document: Validated) -> Iterator[Node]:
    return (node for node in document.nodes if node.part.name == field.part.name and not node.is_unknown_field)


def _may_be_overridden(node: Node, edit: Edited) -> bool:
    """Return whether a value is a word from a chart's values that `--set` may replace, such as `set_by_ci`."""
    old, new = edit
    value = node.part.value
    is_word = isinstance(value, str) and not any(map(str.isdigit, value)) and " " not in value
    if not is_word or not new.is_template or node.part.file is new.file:
        return False
    return not any(known.part and known.steps == node.steps for known in (old.nodes if old else ()))


def _of_unknown_field(field: Node, edit: Edited) -> Certainty:
    _, new = edit
    holder = _shape_around(field)
    if holder.other_keys == CLOSED or former_place(field, edit):
        return Certainty.SURE
    inner_keys = {key for key, _ in field.part.items()}
    is_indented_sibling = bool(inner_keys) and inner_keys <= holder.fields.keys()
    belongs_elsewhere = is_field_of_any(str(field.part.name), in_compose=new.is_compose_file)
    return Certainty.LIKELY if is_indented_sibling or belongs_elsewhere or similar_field(field) else Certainty.UNLIKELY


def _of_missing_field(fault: Fault, edit: Edited, revisions: Revisions) -> Certainty:
    old, new = edit
    holder = fault.node
    keys = fault.detail.split("|")
    old_holders = (node for node in (old.nodes if old else ()) if node.steps == holder.steps)
    if any(node.part[key] for node in old_holders for key in keys):
        return Certainty.SURE
    if holder.shape is None and new.is_compose_file:  # a file that archlint doesn't read may have the image
        return Certainty.LIKELY
    # A template leaves the key blank if its value is only passed when the chart is installed.
    if new.is_template and any(key in holder.part.value for key in keys):
        return Certainty.LIKELY
    if old is None and isinstance(new.source, Object):
        is_patch = not {"patch", "patches"}.isdisjoint(words_of_name(new.file.name))
        if is_patch or _is_usual(fault, new.source, revisions):
            return Certainty.UNLIKELY
    return Certainty.SURE


def _is_usual(fault: Fault, item: Object, revisions: Revisions) -> bool:
    """Return whether all deployed objects of this kind lack the same field, so something must add it."""
    siblings = [Validated(sibling, revisions.before) for sibling in revisions.before.objects.of(item.kind)]
    lacks = (fault.detail, fault.node.shape)
    return bool(siblings) and all(
        any((other.detail, other.node.shape) == lacks for other in sibling.faults) for sibling in siblings
    )
