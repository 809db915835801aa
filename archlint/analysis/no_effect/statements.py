"""The conditions of rows that ask what the manifest states: fields, names, and kinds of component or technology."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from archlint.analysis.no_effect.fact import FactWithoutEffect
from archlint.analysis.technology import known_technology
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.system.elements import NONE, Call, stated


def _states(fact: FactWithoutEffect, *fields: str) -> bool:
    return any(stated(fact.element.spec, field) not in (None, NONE) for field in fields)


def _is_next_to(fact: FactWithoutEffect, key: str) -> bool:
    """Return whether the mapping that holds the fact also has this key."""
    element = fact.element
    return value_at(element.system.document.data, (*element.path, *fact.path[:-1], key)) is not ABSENT


def _has_word(fact: FactWithoutEffect, field: str, word: str) -> bool:
    return bool(stated(fact.element.spec, field) == word)


def _is_above(fact: FactWithoutEffect, other: str) -> bool:
    """Return whether the value of the fact is above that of another field of its element."""
    return bool(stated(fact.element.spec, fact.field) > stated(fact.element.spec, other))


def _names_one_of(fact: FactWithoutEffect, *kinds: str) -> bool:
    """Return whether the field's value refers to a component of one of these kinds."""
    return fact.named is not None and fact.named.kind in kinds


def _names_another_kind(fact: FactWithoutEffect, *kinds: str) -> bool:
    """Return whether the field's value refers to a component of none of these kinds."""
    return fact.named is not None and fact.named.kind not in kinds


def _is_among(fact: FactWithoutEffect, *groups: str) -> bool:
    """Return whether the value names one of the "flows", "operations" or "calls" that `groups` selects.

    For a component outside the run, the names are unknown, so any value matches.
    """
    element = fact.element
    owner = element.component
    if owner is not None and owner.spec is None:
        return True
    names = {
        "flows": element.system.flows,
        "operations": owner.operations if owner else (),
        "calls": [call.name for call in getattr(owner, "calls", ())],
    }
    return any(fact.value in names[group] for group in groups)


def _runs_only_as(fact: FactWithoutEffect, *kinds: str) -> bool:
    """Return whether the technology has checked limits, and can only be one of these component kinds, such as cache."""
    component = fact.element.component
    technology = None if component is None else known_technology(component)
    return technology is not None and technology.has_compared_limits and set(technology.kinds) <= set(kinds)


def _has_known_technology(fact: FactWithoutEffect) -> bool:
    component = fact.element.component
    return component is not None and known_technology(component) is not None


def _has_limit_on(fact: FactWithoutEffect, *measures: str) -> bool:
    """Return whether the technology of the component has a limit on one of these measures."""
    component = fact.element.component
    technology = None if component is None else known_technology(component)
    return technology is not None and any(limit.measure in measures for limit in technology.limits)


def _target_limits(fact: FactWithoutEffect, *measures: str) -> bool:
    """Return whether a target of the call has a limit on one of these measures, or is outside the run."""
    assert isinstance(fact.element, Call)
    for target in fact.element.targets:
        technology = known_technology(target)
        limits = () if technology is None else technology.limits
        if target.spec is None or any(limit.measure in measures for limit in limits):
            return True
    return False


def _shares_a_disk(fact: FactWithoutEffect) -> bool:
    """Return whether the component declares `disk.shared_with`, or another component lists it there."""
    system = fact.element.system
    sharing = (stated(store.spec, "disk.shared_with") or () for store in system.components.values())
    return _states(fact, "disk.shared_with") or any(fact.element.name in names for names in sharing)


CONDITIONS: Mapping[str, Callable[..., bool]] = {
    "states": _states,
    "next-to": _is_next_to,
    "is": _has_word,
    "above": _is_above,
    "names": _names_one_of,
    "names-none-of": _names_another_kind,
    "among": _is_among,
    "has-known-technology": _has_known_technology,
    "has-limit-on": _has_limit_on,
    "runs-only-as": _runs_only_as,
    "target-limits": _target_limits,
    "shares-a-disk": _shares_a_disk,
}
