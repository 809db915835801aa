"""The variables and fields that custom rules and plugin checks may refer to, and the type of each."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from archlint.common.phrases import did_you_mean
from archlint.manifest.fast_path.compiled import MODELS

Plans = tuple[Any, ...]
"""The types that a place may hold, as `manifest.compiled` describes them. The language may allow several."""

ITEM = "[]"
"""The step to the items of a list."""

ANYTHING: Plans = (("anything",),)
COMPONENTS = ("Service", "Datastore", "Cache", "Broker", "Topic", "External", "Network", "Client", "Job")
ITEMS = ("Call", "Publish", "Consume")
OTHERS = ("System", "Flow", "Transaction", "Lock")
SELECTABLE = ("Component", *COMPONENTS, *ITEMS, *OTHERS)
"""What a rule may select."""


_UNITS = {
    "duration": "s",
    "rate": "/s",
    "bytes": "B",
    "throughput": "B/s",
    "fraction": "fraction",
    "multiple": "x",
    "money": "USD/month",
}


def variables(select: str) -> dict[str, Plans]:
    """Return the variables of a rule that selects this kind of element, each with its types."""
    types_by_name = {
        select.lower(): plans_of(select),
        "system": plans_of("System"),
        "options": ANYTHING,
        "today": (("text",),),
    }
    if select in ("Component", *COMPONENTS):
        types_by_name |= {
            "instances": (("derived", {"least": (("whole",),), "most": (("whole",),)}),),
            "zones": (("list", ("text",)),),
            "peak": (("quantity", ("rate",)),),
        }
    for name, kind in _RELATED.get(select, {}).items():
        types_by_name[name] = (("elements", kind),) if name == "targets" else plans_of(kind)
    return types_by_name


_RELATED = {
    "Call": {"caller": "Component", "targets": "Component"},
    "Publish": {"publisher": "Component", "topic": "Topic"},
    "Consume": {"consumer": "Component", "topic": "Topic"},
    "Topic": {"broker": "Broker"},
    "Flow": {"entry": "Component"},
}


def plans_of(kind: str) -> Plans:
    """Return the types of an element of this kind. "Component" gives one type for each kind of component."""
    kinds = COMPONENTS if kind == "Component" else (kind,)
    return tuple(("element", f"{name}Spec") for name in kinds)


def step(plans: Plans, name: str) -> Plans:
    """Return the types of a field, a key or (for ITEM) the items of a value of these types; () if there is none."""
    return tuple(inner_plan for plan in plans for inner_plan in _step_into(plan, name))


def _step_into(plan: Any, name: str) -> Iterable[Any]:
    """Return the types of a field, a key or the items of a value of one type.

    A type (`plan`) is a tuple that starts with its kind: `("by kind", arms)` is a union, `("model", name)` a record,
    `("derived", fields)` a computed one, `("named", key, value)` a mapping, and `("list", item)` a list.
    """
    kind = plan[0]
    if kind in ("anything", "setting"):
        return (plan,)
    if kind == "by kind":
        return step(tuple(arm for _, arm in plan[1]), name)
    if kind in ("model", "element"):
        fields, _, _ = MODELS[plan[1]]
        declared = [field_type for key, _, field_type in fields if key == name]
        if kind == "element" and not declared:
            # Every element also has a name and a kind, and may have `x-` blocks.
            if name in ("name", "kind"):
                return (("text",),)
            if name.startswith("x-"):
                return ANYTHING
        return declared
    if kind == "derived":
        return plan[1].get(name, ())  # type: ignore[no-any-return]
    if kind == "named":
        return (("text",),) if name == ITEM else (plan[2],)
    if kind == "elements":
        return plans_of(plan[1]) if name == ITEM else ()
    if kind == "list":
        return (plan[1],) if name == ITEM else ()
    return ()


def unknown_field(plans: Plans, parts: Sequence[str]) -> tuple[int, str] | None:
    """Return the index of the first step that these types do not have, and a suggestion; None if all exist."""
    for index, part in enumerate(parts):
        following = step(plans, part)
        if not following:
            return index, did_you_mean(part, sorted(set(names(plans))))
        plans = following
    return None


def names(plans: Plans) -> Iterator[str]:
    """Yield the names of the fields that values of these types have."""
    for kind, *details in plans:
        if kind in ("model", "element"):
            model_name = details[0]
            fields, _, _ = MODELS[model_name]
            yield from (key for key, _, _ in fields)
        elif kind == "by kind":
            union_arms = details[0]
            yield from names(tuple(arm for _, arm in union_arms))
        elif kind == "derived":
            computed_fields = details[0]
            yield from computed_fields


def unit_of(plans: Plans, parts: Sequence[str]) -> str:
    """Return the canonical unit of the field at these steps, or "" if it has no unit or may have several."""
    for part in parts:
        plans = step(plans, part)
    units = set(_units(plans))
    return units.pop() if len(units) == 1 else ""


def _units(plans: Plans) -> Iterator[str]:
    """Yield the canonical unit of each numeric type, or "" for a type without one unit."""
    for kind, *details in plans:
        if kind == "by kind":
            union_arms = details[0]
            yield from _units(tuple(arm for _, arm in union_arms))
        elif kind in ("quantity", "bound"):
            dimensions = details[0]  # such as ("duration",)
            yield _UNITS.get(dimensions[0], "") if len(dimensions) == 1 else ""
        elif kind in ("whole", "count or share"):
            yield ""
