"""Writes the finding about a field or setting whose value is above a hard limit."""

from __future__ import annotations

from archlint.analysis.limits.comparison import Breach
from archlint.analysis.limits.configured_values import CONFIGURED_OPTION
from archlint.checks.limits.limit_findings import (
    advise_larger_plan,
    allowed,
    evidence_of,
    field_of,
    figure_of,
    highest_allowed,
    severity_of,
    source_of,
    use,
)
from archlint.fix import manual_step
from archlint.plugin import Finding, Remedy, edit, either, stated


def configured_value_finding(breach: Breach) -> Finding:
    owner = breach.measured.at
    name = str(breach.measured.of[0])
    return Finding(
        at=owner,
        field=field_of(breach),
        severity=severity_of(breach),
        message=f"{use(breach)}, but {allowed(breach)}, so the value is rejected or never reached",
        source=source_of(breach.bound),
        summary=f"'{owner.name}' sets {name} above the {figure_of(breach, breach.bound.amount)} limit",
        exposure=breach.exposure,
        evidence=tuple(evidence_of(breach)),
        remedy=either(_advise_lower_value(breach, name), advise_larger_plan(breach)),
        key=breach.bound.limit.name,
    )


def _advise_lower_value(breach: Breach, name: str) -> Remedy:
    value = _highest_value(breach, name)
    if breach.measured.means == CONFIGURED_OPTION:  # an edit would replace the other options too
        return manual_step(f"Lower `{name}` to {value} or less")
    return f"Lower `{name}` to " + edit(field_of(breach), value, breach.measured.at) + " or less"


def _highest_value(breach: Breach, name: str) -> str:
    """Return the limit in the notation of the current value: a bare number, seconds, or a value with a unit."""
    relation = breach.measured.relation
    settings = stated(breach.measured.at.spec, "settings") or {}
    written = str(settings.get(name))
    if relation is not None and written.isdecimal():
        limit_in_unit_of_setting = relation.at(breach.bound.amount)
        # Round first, so that a floating-point 99.9999 isn't cut to 99.
        return str(int(round(limit_in_unit_of_setting, 3)))
    if written.endswith("s") and written[:-1].isdecimal():  # Google's APIs take no other unit
        return f"{breach.bound.amount:.0f}s"
    return highest_allowed(breach)
