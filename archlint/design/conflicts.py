"""Explains why no design is possible: the fewest constraints that conflict, and how each could be relaxed."""

from __future__ import annotations

import math
from bisect import bisect_left
from collections.abc import Callable, Sequence
from functools import reduce

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.phrases import counted
from archlint.design.quantities import exact, exact_share, money, rounded_duration, rounded_up, written, written_share
from archlint.design.requirements import Requirements
from archlint.design.search import Search

Searching = Callable[[Requirements], Search]


class Clash(Struct, frozen=True):
    """Constraints that cannot be met together. Without any one of `named`, `within` has a design.

    `others` take part, but dropping one of them alone does not help, because another constraint asks for the same.
    `further` have a separate conflict. `within` are the requirements without `further`.
    """

    named: tuple[str, ...]
    others: tuple[str, ...]
    further: tuple[str, ...]
    within: Requirements


def smallest_clash(requirements: Requirements, constraints: Sequence[str], search: Searching) -> Clash:
    """Return a minimal set of constraints that conflict, found by dropping one constraint at a time.

    That is the deletion filter (Chinneck and Dravnieks, 1991).
    """

    def without(names: Sequence[str]) -> Requirements:
        """Return the requirements without these constraints."""
        return reduce(Requirements.without, names, requirements)

    # A constraint whose removal alone makes a design possible is in every such set.
    decisive = [constraint for constraint in constraints if search(without([constraint])).is_possible()]
    dropped: list[str] = []
    for constraint in constraints:
        if constraint not in decisive and not search(without([*dropped, constraint])).is_possible():
            dropped.append(constraint)
    needed = tuple(constraint for constraint in constraints if constraint not in (*decisive, *dropped))
    if decisive:
        return Clash(tuple(decisive), needed, (), requirements)
    # There are several separate conflicts. Put back each dropped constraint that isn't part of one.
    for constraint in tuple(dropped):
        fewer = [other for other in dropped if other != constraint]
        if all(search(without([*fewer, name])).is_possible() for name in needed):
            dropped = fewer
    return Clash(needed, (), tuple(dropped), without(dropped))


def possible_if_relaxed(constraint: str, requirements: Requirements, search: Searching) -> str:
    """Return what is possible if one constraint is relaxed and all others hold, such as "2s is possible".

    The text is empty if there is no suggestion. A number is rounded so that it can be used as a requirement.
    """
    relaxed = search(requirements.without(constraint))
    if constraint == "objective":
        return _highest_possible_objective(relaxed, search)
    if constraint == "busiest_key":
        return _highest_possible_key_share(requirements, search)
    if constraint in ("latency_p99", "rpo", "rto"):
        name = constraint.removeprefix("latency_")
        plan = relaxed.first(lambda candidate: float(getattr(candidate, name)))
        return "" if plan is None else f"{rounded_duration(getattr(plan, name))} is possible"
    best = relaxed.cheapest()
    if best is None:
        return ""
    if constraint == "budget":
        return f"{money(math.ceil(rounded_up(best.score.usd, 3)))}/month is possible"
    if constraint == "externals":
        later = replace(
            requirements, externals=tuple(replace(external, later=True) for external in requirements.externals)
        )
        return "set `later: true` to call via a queue" if requirements.peak and search(later).is_possible() else ""
    if constraint == "surge":
        return (
            "set `excess: wait` or `excess: shed`" if search(replace(requirements, excess="shed")).is_possible() else ""
        )
    if constraint == "data":
        return "" if requirements.files or requirements.cold else "set `files` or `cold`"
    layout = best.plan.layout
    if constraint in ("regions", "zones"):
        return f"use {counted(len(layout.regions), 'region')} with {counted(layout.zones, 'zone')}"
    return f"drop it and use {best.plan.choice.store.name}"


_USUAL_OBJECTIVES = (0.99999, 0.99995, 0.9999, 0.9995, 0.999, 0.995, 0.99, 0.95)


def _highest_possible_objective(relaxed: Search, search: Searching) -> str:
    """Return a sentence with the highest usual availability objective that a design meets, or "" for none."""
    possible = (
        objective
        for objective in _USUAL_OBJECTIVES
        if search(replace(relaxed.asked, objective=objective)).is_possible()
    )
    return next((f"{written_share(objective)} is possible" for objective in possible), "")


_USUAL_SHARES = tuple(digit / 10**places for places in range(1, 7) for digit in (5, 2, 1))


def _highest_possible_key_share(requirements: Requirements, search: Searching) -> str:
    """Return a sentence with the highest round share of the busiest key that a design takes, or "" for none."""
    shares = [share for share in _USUAL_SHARES if share < (requirements.busiest_key or 0.0)]
    # The shares are in descending order, so a binary search finds the highest one that works.
    first = bisect_left(shares, True, key=lambda share: search(replace(requirements, busiest_key=share)).is_possible())
    return f"{written_share(shares[first])} is possible" if first < len(shares) else ""


def format_constraint(requirements: Requirements, constraint: str, budget_unit: str = "USD/month") -> str:
    """Return the value of a constraint as people write it."""
    if constraint.startswith("requires."):
        return constraint.removeprefix("requires.")
    value = getattr(requirements, constraint)
    if constraint in ("latency_p99", "rpo", "rto"):
        return exact(value, "duration")
    if constraint == "objective":
        return written_share(value)
    if constraint == "busiest_key":
        return exact_share(value)
    if constraint == "budget":
        return f"{value:,.0f} {budget_unit}"
    if constraint == "data":
        return exact(value, "bytes")
    if constraint == "surge":
        return written(value, "multiple")
    if constraint == "externals":
        return ", ".join(external.name for external in value)
    return ", ".join(value) if isinstance(value, tuple) else str(value)
