"""PostgreSQL: transaction IDs that vacuum must free in time, and sequences that run out."""

from __future__ import annotations

import datetime
import math
from collections.abc import Iterator
from dataclasses import dataclass  # noqa: TID251
from typing import Any

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds, quotient
from archlint.analysis.limits.counters import (
    LAST,
    WARNED,
    allowed_age,
    days_left,
    forced_at,
    freeze_setting,
    range_of,
    returns_by_vacuum,
    vacuum_window,
)
from archlint.analysis.limits.forecasts import forecast_for
from archlint.analysis.technology import is_postgresql
from archlint.checks.findings.forecast_evidence import forecast_evidence
from archlint.checks.limits.counters import NEAR, Times, finding_of
from archlint.common.time_units import DAY, MONTH
from archlint.plugin import (
    ERROR,
    WARNING,
    Clear,
    Datastore,
    Evidence,
    Finding,
    Unknown,
    check,
    given,
    quoted_edit,
    show,
)


@dataclass(frozen=True, slots=True)
class Vacuum(Times):
    """The options of the check, in days.

    `days` is how long freezing the largest tables takes once vacuum can run. `least` is the shortest time that vacuum
    must have.
    """

    days: float = 7.0
    least: float = 1.0


def _has_postgres_counters(store: Datastore) -> bool:
    return any(is_postgresql(store) or returns_by_vacuum(store, counter) for counter in store.spec.counters or ())


@check("LIM120", "postgres-xid-or-sequence", severity=ERROR, applies=_has_postgres_counters, options=Vacuum,
       subsumes=("LIM008",), mentions=("counters",), harm=4, when=4)  # fmt: skip
def postgres_xid_or_sequence(store: Datastore, analyses: Analyses, options: Vacuum) -> Iterator[Finding]:
    """PostgreSQL writes will fail when transaction IDs or a sequence run out.

    What it finds: transaction IDs and sequences under `counters` that are about to run out. Sequences are checked as in
    LIM008, and are always signed.

    For transaction IDs (`xid`, `datfrozenxid`, `multixact`), `now` is the age of the oldest one and `rate` is how fast
    they are used. PostgreSQL forces a vacuum at `autovacuum_freeze_max_age`, 200 million by default. Wraparound is at
    2^31.

    - Warning: the age is a quarter of the way from the forced vacuum to wraparound, which means something is blocking
      vacuum.
    - Error: the age is also within 40 million of wraparound, or less than seven days are left (option `days`).
    - Warning: IDs are used so fast that a forced vacuum has less than one day to finish (option `least`).

    Why it matters: PostgreSQL starts rejecting all writes three million transactions before wraparound. Writes resume
    only after vacuum has frozen the largest tables, which takes hours to days. In 2015, this took Sentry down for most
    of a day.

    At 3 AM: you see "database is not accepting commands that assign new transaction IDs". End old transactions
    (pg_stat_activity, pg_prepared_xacts) and drop unused replication slots. Then run a plain `VACUUM` on the tables
    with the oldest relfrozenxid, skipping index cleanup. Don't use `VACUUM FREEZE`, which does more work than is needed
    to restore writes, or `VACUUM FULL`, which needs a transaction ID and fails. For "nextval: reached maximum value of
    sequence" or "integer out of range", restart the sequence in the negative range.

    How to fix: find out what is blocking vacuum. Add autovacuum workers, and raise the cost limit on the largest
    tables. Alert on age(datfrozenxid). Migrate identity columns to bigint before half their range is used.

    When it is wrong: the oldest transaction ID belongs to a table that will be dropped.

    Sources: PostgreSQL Global Development Group, PostgreSQL Documentation, section 24.1.5, "Preventing Transaction ID
    Wraparound Failures", 2025, https://www.postgresql.org/docs/current/routine-vacuuming.html; section 8.1.1, "Integer
    Types" and 8.1.4, "Serial Types", https://www.postgresql.org/docs/current/datatype-numeric.html; D. Cramer,
    "Transaction ID Wraparound in Postgres", Sentry, 2015,
    https://blog.sentry.io/transaction-id-wraparound-in-postgres/.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {technology: postgresql@16, counters: [{name: xid, now: 1.2G, rate: 80M/day}]}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {technology: postgresql@16, counters: [{name: xid, now: 190M, rate: 80M/day}]}
    """
    missing: set[str] = set()
    for index, counter in enumerate(given(store.spec.counters)):
        if returns_by_vacuum(store, counter):  # only transaction IDs are freed again by vacuum
            outcomes = _transaction_id_findings(store, index, counter, analyses, options)
        elif is_postgresql(store):
            outcomes = _sequence_findings(store, index, counter, analyses, options)
        else:
            continue
        for outcome in outcomes:
            if isinstance(outcome, Unknown):
                missing.update(outcome.fields)
            else:
                yield replace(outcome, explains=(counter.name,), key=counter.name)
    if missing:
        raise Unknown(*missing)


Found = Iterator[Finding | Unknown]


def _sequence_findings(store: Datastore, index: int, counter: Any, analyses: Analyses, options: Vacuum) -> Found:
    """Yield a finding if the sequence runs out of values, or `Unknown` for missing fields."""
    counter_range = range_of(store, counter)
    if isinstance(counter_range, Unknown):
        yield counter_range
        return
    if counter_range.months is None and not exceeds(counter_range.used, NEAR):
        yield Unknown("counters.rate")
    remedy = (
        "Migrate the column and every column that references it to `bigint` ("
        + quoted_edit("bits: 64", under=f"counters[{index}]")
        + ")."
    )
    for finding in finding_of(store, index, counter_range, analyses, options):
        yield replace(finding, remedy=remedy)


def _transaction_id_findings(store: Datastore, index: int, counter: Any, analyses: Analyses, options: Vacuum) -> Found:
    """Yield a finding if vacuum is overdue or has too little time to free transaction IDs, or `Unknown`."""
    forced_age = forced_at(store, counter, analyses)
    age = counter.now
    rate = counter.rate
    if isinstance(forced_age, Unknown):
        yield forced_age
    elif age is not None and exceeds(float(age), allowed_age(forced_age)):
        yield _overdue_vacuum_finding(store, index, counter, forced_age, options, analyses.today)
    elif rate and vacuum_window(forced_age, float(rate)) < options.least * DAY:
        yield _short_vacuum_window_finding(store, counter, forced_age, options)
    elif missing := [f"counters.{name}" for name, value in (("now", age), ("rate", rate)) if value is None]:
        yield Unknown(*missing)


def _overdue_vacuum_finding(
    store: Datastore, index: int, counter: Any, forced_age: float, options: Vacuum, today: datetime.date
) -> Finding:
    age = float(counter.now)
    remaining_days = days_left(age, counter.rate)
    allowed = allowed_age(forced_age)
    is_soon = remaining_days < options.days or age >= WARNED
    # Close to wraparound, FREEZE only delays the recovery by doing more work than is needed.
    vacuum = "a plain `VACUUM` (without `FREEZE` or `FULL`)" if is_soon else "`VACUUM (FREEZE)`"
    forecast = forecast_for(store, remaining_days * DAY / MONTH, today)
    days_note = ""
    if math.isfinite(remaining_days) and age < LAST:
        when = forecast.when(f"on {forecast.date}" if forecast.as_of else f"in {show(remaining_days, 'days')}")
        days_note = f", which it is {forecast.projected_to('reach', 'reached')} {when}"

    evidence = [Evidence("age", age), Evidence("vacuum forced at", forced_age), Evidence("writes refused at", LAST)]
    if counter.rate:
        evidence.append(Evidence("rate", float(counter.rate), "/s"))
    if math.isfinite(remaining_days):
        evidence.append(forecast_evidence("days left", remaining_days, forecast))
    exposure_by_time = options.days / remaining_days if 0 < remaining_days < math.inf else 0.0
    return Finding(
        at=store,
        field=f"counters[{index}].now",
        severity=ERROR if is_soon else WARNING,
        message=(
            f"The oldest '{counter.name}' in '{store.label}' has reached an age of {show(age)}{forecast.as_of}, "
            f"although vacuum is forced at {show(forced_age)}. "
            f"To prevent wraparound, PostgreSQL rejects all writes at age {show(LAST)}{days_note}"
        ),
        summary=_wraparound_summary(store.label, counter.name),
        exposure=max(quotient(age, allowed), exposure_by_time),
        evidence=tuple(evidence),
        formula="days left = (2^31 - 1 - 3 million - age) / rate",
        remedy=(
            "Unblock vacuum by ending old or prepared transactions and dropping unused replication slots. Then run "
            f"{vacuum} on the oldest tables, alert on the age, and set `now` to the new age."
        ),
    )


def _short_vacuum_window_finding(store: Datastore, counter: Any, forced_age: float, options: Vacuum) -> Finding:
    rate = float(counter.rate)
    key = freeze_setting(counter)
    window = vacuum_window(forced_age, rate)
    # PostgreSQL stops writes at age `LAST`, so vacuum must start at least `options.least` days before that.
    highest_setting = math.floor(LAST - rate * options.least * DAY)
    clears: tuple[Clear, ...] = ()
    if highest_setting > 0:
        clears = (Clear(f"settings.{key}", highest_setting, str(highest_setting), WARNING),)
    return Finding(
        at=store,
        field=f"settings.{key}",
        severity=WARNING,
        message=(
            f"'{counter.name}' in '{store.label}' advances at {show(rate, '/s')}. "
            f"The forced vacuum starts at age {show(forced_age)} and has only "
            f"{show(window, 's')} to finish before PostgreSQL rejects all writes at age {show(LAST)}"
        ),
        summary=_wraparound_summary(store.label, counter.name),
        exposure=quotient(options.least * DAY, window),
        evidence=(
            Evidence("rate", rate, "/s"),
            Evidence("vacuum forced at", forced_age),
            Evidence("writes refused at", LAST),
            Evidence("time for the vacuum", window, "s"),
        ),
        formula="(2^31 - 1 - 3 million - vacuum forced at) / rate",
        clears=clears,
        remedy=f"Batch more rows into each transaction, and update `rate`. Also lower `{key}` under `settings`.",
    )


def _wraparound_summary(store: str, counter: str) -> str:
    return f"'{counter}' wraparound can block writes to '{store}'"
