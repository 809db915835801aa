"""Finds the fields in a plugin check's `needs` and `states` that no manifest can set."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.common.phrases import did_you_mean
from archlint.engine.registry.field_types import ITEM, SELECTABLE, Plans, names, plans_of, step
from archlint.manifest.field_paths import field_keys
from archlint.plugin import Check
from archlint.system.elements import ATTRIBUTES

_KEYS_BY_ATTRIBUTE = {attribute: key for key, attribute in ATTRIBUTES.items()}
_SPEC_KINDS = {kind: kind for kind in (*SELECTABLE, "Waiver")} | {"Evaluation": "System"}


def reason_never_run(check: Check) -> str:
    """Return why no subject can satisfy the check's `needs` and `states`, or "" if one can."""
    # A call's spec computes `targets`, so `needs` finds it although no manifest sets it.
    needs = [field for field in check.needs if field != "targets" or "Call" not in check.subject]
    if problems := field_problems(check, "needs", needs):
        return problems[0]
    # A subject must set all of `needs`, but only one of `states`.
    problems = field_problems(check, "states", check.states)
    return problems[0] if problems and len(problems) == len(check.states) else ""


def field_problems(check: Check, argument: str, fields: Iterable[str]) -> list[str]:
    """Return a message for each of the fields that none of the check's subjects has."""
    kinds = [_SPEC_KINDS[kind] for kind in check.subject.split(" | ") if kind in _SPEC_KINDS]
    plans = tuple(("model", model) for kind in kinds for _, model in plans_of(kind))
    return [
        f"`{argument}` lists `{field}`, but {problem}"
        for field in fields
        if (problem := _path_problem(field, plans, check.subject))
    ]


def _path_problem(field: str, plans: Plans, parent: str) -> str:
    """Return why values of the types `plans` can't have this dotted field, or "" if they can."""
    for key in field_keys(field):
        if key == "*":
            return "wildcards aren't supported. Use `applies` instead"
        following = step(plans, key) or step(plans, _KEYS_BY_ATTRIBUTE.get(key, key))
        if not following:
            return _unknown_key_problem(key, plans, parent)
        plans = following
        parent = key
    return ""


def _unknown_key_problem(key: str, plans: Plans, parent: str) -> str:
    if key.startswith("x-"):
        return "custom fields aren't supported there. Read the block in the check instead"
    if "[" in key or step(plans, ITEM):
        return "a path can't lead through a list. Use `applies`, or visit the list's items"
    return f"`{parent}` has no field `{key}`{did_you_mean(key, sorted(set(names(plans))))}"
