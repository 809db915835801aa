"""Dates that are projected from a declared value and its growth, and the words that every command uses for them."""

from __future__ import annotations

import datetime
from typing import NamedTuple

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.limits.growth import after, figures_date, month_name
from archlint.common.time_units import MONTH
from archlint.system.elements import Component

MAX_DATED_YEARS = 2
"""A growth rate rarely holds for longer, so a later forecast gets no date."""

DISTANT = f"more than {MAX_DATED_YEARS} years"


class Forecast(NamedTuple):
    """A limit is reached so many `months` after `since`, the date of the declared values. Infinity means never."""

    since: datetime.date
    months: float
    today: datetime.date

    @property
    def months_passed(self) -> float:
        return (self.today - self.since).total_seconds() / MONTH

    @property
    def date(self) -> datetime.date | None:
        return after(self.since, self.months)

    @property
    def month(self) -> str | None:
        """Return the month as YYYY-MM, however distant, for machine formats. Text for people uses `when`."""
        return None if self.date is None else month_name(self.date)

    @property
    def is_past(self) -> bool:
        return self.months < self.months_passed

    @property
    def is_distant(self) -> bool:
        return not self.is_within(12 * MAX_DATED_YEARS)

    def is_within(self, horizon: float) -> bool:
        """Return whether the limit is reached at most `horizon` months from today."""
        return self.date is not None and not exceeds(self.months, self.months_passed + horizon)

    def when(self, precise: str = "") -> str:
        """Return "in more than 2 years" for a distant forecast, and otherwise the `precise` text or "in 2027-04"."""
        if self.is_distant:
            return f"in {DISTANT}"
        return precise or f"in {self.month}"

    def projected_to(self, verb: str, participle: str) -> str:
        """Return "projected to reach", or "projected to have reached" if the date has passed."""
        return f"projected to have {participle}" if self.is_past else f"projected to {verb}"

    def reaches(self, limit: str) -> str:
        """Return a predicate such as "is projected to reach its limit in 2027-04"."""
        return f"is {self.projected_to('reach', 'reached')} {limit} {self.when()}"

    @property
    def as_of(self) -> str:
        """Return " as of 2026-12-01" to follow a declared value, or "" if the value is today's."""
        return "" if self.since == self.today else f" as of {self.since}"

    @property
    def deadline(self) -> str:
        """Return by when to act, such as "before 2027-04"."""
        if self.is_past:
            return "as soon as possible"
        return "before the limit is reached" if self.is_distant else f"before {self.month}"


def forecast_for(component: Component, months: float, today: datetime.date) -> Forecast:
    """Return the forecast for a limit that is reached so many months after the component's `as_of`."""
    return Forecast(figures_date(component, today), months, today)
