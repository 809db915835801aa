"""Counters that run out of values: sequences, identifiers, columns of limited width."""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import dataclass  # noqa: TID251

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.limits.counters import CounterRange, counts_only_signed, range_of, returns_by_vacuum
from archlint.analysis.limits.forecasts import Forecast, forecast_for
from archlint.checks.findings.forecast_evidence import forecast_evidence
from archlint.checks.findings.harms import OUTAGE
from archlint.common.time_units import DAY, MONTH
from archlint.plugin import (
    ERROR,
    WARNING,
    Clear,
    Datastore,
    Evidence,
    Finding,
    Options,
    Unknown,
    check,
    given,
    quoted_edit,
    show,
)

NEAR = 0.8
"""Share of the range from which a counter is reported, whatever its rate."""

_DAY_IN_MONTHS = DAY / MONTH
"""The end of a counter does not have to be known more exactly than this."""


@dataclass(frozen=True, slots=True)
class Times(Options):
    """The options of the check, in months: `lead` is the time to widen a counter, `months` is how far to look ahead."""

    lead: float = 6.0
    months: float = 24.0


def _has_counters(store: Datastore) -> bool:
    return bool(store.spec.counters)


@check(
    "LIM008",
    "counter-exhaustion",
    severity=ERROR,
    applies=_has_counters,
    options=Times,
    mentions=("counters",),
    harm=4,
    when=4,
)
def counter_exhaustion(store: Datastore, analyses: Analyses, options: Times) -> Iterator[Finding]:
    """A counter or ID column is running out of values, so inserts will fail.

    What it finds: a `counters` entry that is approaching its maximum value, 2^bits - 1. A `signed` counter has one bit
    fewer. The time until it overflows is (maximum - `now`) / `rate`, counted from the date of the measurement.

    - Error: less than six months are left (option `lead`). Widening a column of a large table can take that long.
    - Warning: less than two years are left (option `months`), or more than 80% of the range is used.

    LIM120 checks PostgreSQL counters and transaction IDs.

    Why it matters: once the counter overflows, every insert fails until you widen the column, which rewrites the table.

    At 3 AM: you see "integer out of range" or "Duplicate entry for key PRIMARY". The quickest fix is to restart the
    sequence in the unused negative range.

    How to fix: migrate to 64 bits while there is still time. Add a new column, backfill it, then swap the two columns.

    When it is wrong: the counter wraps around to zero by design. Omit it from the manifest.

    Sources: PostgreSQL Global Development Group, PostgreSQL Documentation, section 8.1, "Numeric Types", 2025,
    https://www.postgresql.org/docs/current/datatype-numeric.html.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {counters: [{name: line.id, bits: 31, now: 1.9G, rate: 2M/day}]}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {counters: [{name: line.id, bits: 63, now: 1.9G, rate: 2M/day}]}
    """
    missing: set[str] = set()
    for index, counter in enumerate(given(store.spec.counters)):
        if returns_by_vacuum(store, counter):
            continue
        counter_range = range_of(store, counter)
        if isinstance(counter_range, Unknown):
            missing.update(counter_range.fields)
            # If the counter runs out too soon even when starting from 0, its current value isn't needed.
            from_zero = range_of(store, counter, now_if_unknown=0.0)
            if not isinstance(from_zero, Unknown):
                findings = finding_of(store, index, from_zero, analyses, options)
                yield from (replace(finding, assumes="the counter is at 0 (`now` is not set)") for finding in findings)
        elif counter_range.months is None and not exceeds(counter_range.used, NEAR):
            missing.add("counters.rate")
        else:
            yield from finding_of(store, index, counter_range, analyses, options)
    if missing:
        raise Unknown(*missing)


def finding_of(
    store: Datastore, index: int, counter: CounterRange, analyses: Analyses, options: Times
) -> Iterator[Finding]:
    """Yield a finding if the counter runs out within the horizon or has used most of its range."""
    forecast = forecast_for(store, math.inf if counter.months is None else counter.months, analyses.today)
    months_left = max(0.0, forecast.months - forecast.months_passed)
    is_soon = exceeds(options.lead, months_left) or counter.left == 0
    if not is_soon and not exceeds(options.months, months_left) and not exceeds(counter.used, NEAR):
        return
    needed_range = max(
        counter.now + (counter.rate or 0.0) * MONTH * (options.months + forecast.months_passed), counter.now / NEAR
    )
    yield Finding(
        at=store,
        field=f"counters[{index}].bits",
        severity=ERROR if is_soon else WARNING,
        when=None if is_soon else 0,
        message=_exhaustion_message(store, counter, forecast, show(options.lead, "months") if is_soon else ""),
        summary=f"'{counter.name}' in '{store.label}' has used {min(counter.used, 1):.0%} of its range",
        exposure=max(counter.used, options.months / max(months_left, _DAY_IN_MONTHS)),
        evidence=tuple(_counter_evidence(counter, forecast, months_left, options)),
        formula="(last - now) / rate",
        clears=tuple(_bit_width_clears(store, index, needed_range)),
        remedy=(
            f"Migrate '{counter.name}' and every column that references it to 64 bits ("
            + quoted_edit("bits: 64", under=f"counters[{index}]")
            + ")."
        ),
        key=counter.name,
        harm=OUTAGE if months_left <= 1 or counter.left == 0 else None,
    )


def _exhaustion_message(store: Datastore, counter: CounterRange, forecast: Forecast, lead: str) -> str:
    """Return the message. `lead` is the time that a migration takes, or "" if there is enough time left for one."""
    name = f"'{counter.name}' in '{store.label}'"
    last = show(counter.last)
    if counter.left == 0:
        return f"{name} has run out of values (maximum {last}), so inserts fail"
    used = f"{name} has used {counter.used:.0%} of its {last} values{forecast.as_of}"
    if not lead and exceeds(counter.used, NEAR):
        used += f" (flagged above {NEAR:.0%})"
    if forecast.date is None:
        return used
    when = forecast.when(f"on {forecast.date}")
    migration = f", and migrating to a wider type takes {lead}" if lead else ""
    return f"{used}. Inserts are {forecast.projected_to('start', 'started')} failing {when}{migration}"


def _counter_evidence(
    counter: CounterRange, forecast: Forecast, months_left: float, options: Times
) -> Iterator[Evidence]:
    yield Evidence("now", counter.now)
    yield Evidence("last value", counter.last)
    if counter.rate is not None:
        yield Evidence("rate", counter.rate, "/s")
    if forecast.date:
        yield forecast_evidence("ends on", str(forecast.date), forecast)
        yield forecast_evidence("months left", months_left, forecast)
        yield Evidence("months to widen it", options.lead)


def _bit_width_clears(store: Datastore, index: int, needed: float) -> Iterator[Clear]:
    """Yield the number of bits with which the counter can reach the `needed` value."""
    signed = given(store.spec.counters)[index].signed or counts_only_signed(store)
    bits = math.ceil(math.log2(needed + 2)) + (1 if signed else 0)
    yield Clear(f"counters[{index}].bits", bits, str(bits), WARNING)
