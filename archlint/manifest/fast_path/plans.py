"""Finds the plan that reads the value at a path, without pydantic."""

from __future__ import annotations

from functools import reduce

from archlint.manifest.fast_path.compiled import MODELS, TYPES
from archlint.manifest.fast_path.specs import Plan
from archlint.manifest.models import SECTIONS
from archlint.manifest.text.problems import Path


def plan_at(path: Path) -> Plan:
    """Return the plan of the value at `path`, or () if the language has no such path."""
    if not path or path[0] not in SECTIONS:
        return ()
    section = SECTIONS[str(path[0])]
    plan = TYPES.get(section.model, ("model", section.model))
    if section.shape == "list":
        plan = ("list", plan)
    elif section.shape == "named":
        plan = ("named", None, plan)
    return reduce(_plan_below, path[1:], plan)


def has_fields(plan: Plan) -> bool:
    """Return whether the plan reads a model's fields or free keys such as settings, rather than named components."""
    match _alternative(plan, "@mapping"):
        case ("model", _):
            return True
        case ("named", _, item):
            # Under free keys, models are named components, and anything else is a setting.
            return _alternative(item, "@mapping")[:1] != ("model",)
    return False


def _plan_below(plan: Plan, step: str | int) -> Plan:
    """Return the plan under one key or index, or () if nothing is allowed there."""
    tag = "@list" if isinstance(step, int) else "@mapping"
    match _alternative(plan, tag), step:
        case ("list", item, *_), int():
            return tuple(item)
        case ("named", _, item), str():  # a mapping whose keys the user chooses
            return tuple(item)
        case ("model", name), str():
            fields, _, _ = MODELS[name]
            return next((field_plan for key, _, field_plan in fields if key == step), ())
    return ()


def _alternative(plan: Plan, tag: str) -> Plan:
    """Return a union's alternative with this tag, or () if it has none. Any other plan is returned as it is."""
    if plan[:1] != ("by kind",):
        return plan
    alternatives: dict[str, Plan] = dict(plan[1])
    return alternatives.get(tag, ())
