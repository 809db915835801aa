"""The limits that a component declares under `ceilings`: threads, descriptors, tables and so on."""

from __future__ import annotations

from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds, round_up
from archlint.analysis.limits.ceilings import INSTANCES, NEAR, Use, growth_of_use, use_of
from archlint.analysis.limits.forecasts import forecast_for
from archlint.analysis.limits.growth import SOON, months_to_horizon
from archlint.analysis.load.instances import instances_field
from archlint.checks.findings.forecast_evidence import forecast_evidence
from archlint.checks.fixes.purposes import WITHIN_LIMIT
from archlint.plugin import (
    ERROR,
    WARNING,
    Component,
    Evidence,
    Finding,
    Iterator,
    Remedy,
    Trait,
    Unknown,
    check,
    edit,
    show,
    stated,
)


def _has_ceilings(component: Component) -> bool:
    return bool(getattr(component.spec, "ceilings", None))


@check(
    "LIM007",
    "own-ceiling-exceeded",
    severity=ERROR,
    states=("ceilings",),
    applies=_has_ceilings,
    mentions=("ceilings",),
    harm=3,
    when=3,
    traits=(Trait.GROWS_WITH_LOAD, Trait.SHARED_BUDGET),
    purpose=WITHIN_LIMIT,
)
def own_ceiling_exceeded(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A component can hit a custom limit, such as threads or open files.

    What it finds: a `ceilings` entry whose `use` exceeds its `max` at maximum scale. This is an error above `max`, and
    a warning above 80% of it.

    `use` is the usage measured at the scale given in `at`. It grows linearly from there, or quadratically with
    `scale: quadratic`. Depending on `grows_with`, maximum scale is the maximum instance count plus the deploy surge,
    peak load x `system.surge`, or the data `size`. For any other `grows_with`, the current `use` is checked. LIM005
    reports ceilings that future growth will reach.

    Why it matters: these limits don't appear on dashboards, and all instances hit them at the same time. Scaling out is
    often the trigger.

    At 3 AM: someone added capacity, and now the whole fleet is failing. Remove the new instances first, then look for
    the cause.

    How to fix: raise the limit, reduce usage per instance, or cap scaling before the limit is reached. If usage grows
    quadratically, split the system into cells.

    When it is wrong: usage doesn't grow the way the entry declares.

    Sources: Amazon Web Services, "Summary of the Amazon Kinesis event in the Northern Virginia (US-EAST-1) Region",
    2020, https://aws.amazon.com/message/11201/.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          front:
            replicas: {min: 20, max: 80}
            ceilings: [{name: descriptors, max: 1024, use: 400, at: 20, grows_with: instances}]

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          front:
            replicas: {min: 20, max: 80}
            ceilings: [{name: descriptors, max: 8192, use: 400, at: 20, grows_with: instances}]
    """
    missing: set[str] = set()
    for index, ceiling in enumerate(stated(component.spec, "ceilings")):
        use = use_of(component, ceiling, analyses)
        if isinstance(use, Unknown):
            missing.update(use.fields)
        elif exceeds(use.at_most, NEAR * float(ceiling.max)):
            yield _ceiling_finding(component, index, ceiling, use, analyses)
    if missing:
        raise Unknown(*missing)


_UNITS = {"bytes": "B", "rate": "/s", "duration": "s", "throughput": "B/s", "fraction": "fraction"}
_EFFECTS_AT_CEILING = {"crash": "crashes", "isolate": "is cut off from its peers", "reject": "rejects new work"}


def _unit_of(ceiling: Any) -> str:
    """Return the unit symbol of the ceiling's `max`, or else of its `use`. Plain numbers give ""."""
    dimension_of_use = getattr(ceiling.use, "dimension", "")
    dimension = getattr(ceiling.max, "dimension", dimension_of_use)
    return _UNITS.get(dimension, "")


def growing_ceilings(component: Component, analyses: Analyses, horizon: float) -> Iterator[Finding | Unknown | None]:
    """Yield a LIM005 result for each ceiling that has headroom today, but whose usage is growing.

    That is a finding if the ceiling is reached within `horizon` months, None if it is not, or `Unknown`.
    """
    for index, ceiling in enumerate(stated(component.spec, "ceilings")):
        growth = growth_of_use(component, ceiling)
        use = use_of(component, ceiling, analyses)
        used = float(ceiling.use or 0) if isinstance(use, Unknown) else use.at_most
        maximum = float(ceiling.max)
        if growth is None or not used or exceeds(used, NEAR * maximum):
            continue
        if isinstance(growth, Unknown):
            yield growth
            continue
        power = 2 if ceiling.scale == "quadratic" else 1
        growth_until_full = (maximum / used) ** (1 / power)
        forecast = forecast_for(component, growth.months_to(growth_until_full), analyses.today)
        if not forecast.is_within(horizon):
            yield None
            continue
        used_later = used * growth.factor_after(forecast.months_passed + horizon) ** power
        unit = _unit_of(ceiling)
        rate = show(growth.rate, "fraction")
        yield Finding(
            at=component,
            field=f"ceilings[{index}].max",
            message=(
                f"'{component.label}' uses {show(used, unit)} of {show(maximum, unit)} ({ceiling.name})"
                f"{forecast.as_of}. With {ceiling.grows_with} growing by {rate} per month, "
                f"it {forecast.reaches('the limit')}"
            ),
            summary=f"'{component.label}' " + forecast.reaches(f"its {ceiling.name} limit"),
            exposure=used_later / maximum,
            evidence=(
                Evidence("growth a month", growth.rate, "fraction"),
                forecast_evidence("months until reached", forecast.months, forecast),
            ),
            remedy=_advise_higher_ceiling(index, ceiling.name, used_later, unit) + f" {forecast.deadline}.",
            key=ceiling.name,
            when=0 if forecast.months > SOON else None,  # a distant date ranks last
        )


def _advise_higher_ceiling(index: int, name: str, used: float, unit: str) -> Remedy:
    return (
        f"Raise the '{name}' limit to " + edit(f"ceilings[{index}].max", round_up(used / NEAR, unit).text) + " (`max`)"
    )


def _growth_in_a_year(component: Component, ceiling: Any, analyses: Analyses) -> float:
    """Return the factor by which the use grows until a year from today; 1 if no growth is declared."""
    growth = growth_of_use(component, ceiling)
    if growth is None or isinstance(growth, Unknown):
        return 1.0
    power = 2 if ceiling.scale == "quadratic" else 1
    return max(1.0, growth.factor_after(months_to_horizon(component, analyses.today, 12))) ** power


def _ceiling_finding(component: Component, index: int, ceiling: Any, use: Use, analyses: Analyses) -> Finding:
    maximum = float(ceiling.max)
    name = component.label
    unit = _unit_of(ceiling)
    usage_of_limit = f"{show(use.at_most, unit)} of {show(maximum, unit)}"
    is_scaled_up = use.factor != 1
    usage = f"reaches {show(use.at_most, unit)} at maximum scale" if is_scaled_up else f"is {show(use.at_most, unit)}"
    message = f"The '{ceiling.name}' limit on '{name}' is {show(maximum, unit)}, and usage {usage}"
    if not exceeds(use.at_most, maximum):
        message += f" (over {NEAR:.0%} of the limit)"
    if ceiling.on_reach in _EFFECTS_AT_CEILING:
        message += f". Above {show(maximum, unit)}, '{name}' {_EFFECTS_AT_CEILING[ceiling.on_reach]}"
    resource = f"({ceiling.name})" if unit else ceiling.name
    summary = f"'{name}' {'can reach' if is_scaled_up else 'uses'} {usage_of_limit}"
    scale = f"`{instances_field(component)}`" if (ceiling.grows_with or "").lower() in INSTANCES else "the load"
    use_less = f"cap {scale}" if is_scaled_up else "reduce usage (`use`)"
    in_a_year = use.at_most * _growth_in_a_year(component, ceiling, analyses)
    exponent = "^2" if ceiling.scale == "quadratic" else ""
    return Finding(
        at=component,
        field=f"ceilings[{index}].max",
        severity=ERROR if exceeds(use.at_most, maximum) else WARNING,
        message=message,
        summary=f"{summary} {resource}",
        exposure=use.at_most / maximum if maximum else None,
        evidence=(
            Evidence("in use", use.today, unit),
            *(Evidence(term.name, term.value, term.unit) for term in use.terms),
            *((Evidence("in use at most", use.at_most, unit),) if is_scaled_up else ()),
            Evidence("ceiling", maximum, unit),
        ),
        formula=f"usage x (maximum scale / measured scale){exponent}" if is_scaled_up else "",
        remedy=_advise_higher_ceiling(index, ceiling.name, in_a_year, unit) + f". If you can't, {use_less}.",
        key=ceiling.name,
    )
