"""Hides findings that others explain: the findings of a check replace those of the checks that it subsumes."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.engine.running.outcomes import Outcomes, Raised
from archlint.system.elements import Element, Path, System
from archlint.system.traits import Trait

Place = tuple[System, Path]


def without_subsumed(outcomes: Outcomes) -> Outcomes:
    """Return the outcomes with each finding that a subsuming check explains moved to `subsumed`.

    The two findings must share an element. A finding that lists the keys which it explains leaves other keys alone. An
    `unproven` finding or one below the peak explains nothing, and a milder finding never replaces a worse one.
    """
    replacing: dict[tuple[str, Place], list[Raised]] = {}
    for raised in outcomes.raised:
        if raised.unproven or Trait.BELOW_PEAK in raised.finding.traits:
            continue
        for code in raised.check.subsumes:
            for element in elements_concerned(raised):
                replacing.setdefault((code, place_of(element)), []).append(raised)
    if not replacing:
        return outcomes
    remaining = list[Raised]()
    subsumed = list(outcomes.subsumed)
    for raised in outcomes.raised:
        code = raised.check.code
        candidates = (
            other for element in elements_concerned(raised) for other in replacing.get((code, place_of(element)), ())
        )
        explaining = tuple(other for other in candidates if _explains(other, raised))
        if not explaining:
            remaining.append(raised)
        else:
            subsumed.append(replace(raised, replaced_by=explaining))
    return replace(outcomes, raised=remaining, subsumed=subsumed)


def elements_concerned(raised: Raised) -> tuple[Element, ...]:
    """Return the elements that a finding is about: its `concerns`, or else the element that it is placed at."""
    return raised.finding.concerns or (raised.finding.at,)


def place_of(element: Element) -> Place:
    """Return the system and the path of an element, as a key that is equal for elements at the same place."""
    # Two checks may each create an element for the same place, such as a class of changes.
    return element.system, element.path


def _explains(other: Raised, raised: Raised) -> bool:
    """Return whether `other` can replace `raised`: it is at least as severe, and `explains` has its key or is empty."""
    key = raised.finding.key
    keys = other.finding.explains
    # A finding without a key is the only finding of its check on an element.
    return (not key or not keys or key in keys) and other.severity >= raised.severity
