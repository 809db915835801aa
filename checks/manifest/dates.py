"""Tests and measurements that are dated in the future."""

from __future__ import annotations

import datetime
import re

from archlint.analysis.analyses import Analyses
from archlint.analysis.evidence import dated_fields, holder_of
from archlint.plugin import WARNING, Finding, Iterator, System, check

A_DAY = datetime.timedelta(days=1)
"""Teams write the date of their own time zone, which may be ahead of the machine's."""

_MONTH_AND_DAY = re.compile(r"-(?<=[0-9]{4}-)[0-9]{2}-[0-9]{2}")
"""The part of a date after the year. A pattern that begins with a fixed character is found ten times as fast."""


@check("MAN032", "date-in-the-future", severity=WARNING, harm=0, when=1)
def date_in_the_future(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A test or measurement is dated in the future.

    What it finds: a `proven` or `as_of` date later than tomorrow. The extra day allows for time zones.

    Why it matters: the date is the evidence that a test or measurement took place. A future date is either a plan or a
    typo, so archlint can't tell how old the result is.

    At 3 AM: a failover that is marked as proven turns out never to have been tested.

    How to fix: use the actual date of the test or measurement. If it hasn't happened yet, remove the field.

    When it is wrong: the system clock is wrong. Set the date with `--today`.

    Sources: archlint's own.

    Risky:
        archlint: 1
        system: {name: shop}
        verification: {game_day: {proven: 2031-03-01}}

    Safe:
        archlint: 1
        system: {name: shop}
        verification: {game_day: {proven: 2026-09-30}}
    """
    latest = analyses.today + A_DAY
    if not _has_later_date(system.document.text, latest):
        return
    for path, day in dated_fields(system):
        if day > latest:
            yield Finding(
                at=holder_of(system, path[:-1]),
                field=str(path[-1]),
                message=(
                    f"`{path[-1]}` is {day.isoformat()}, which is in the future (today is {analyses.today.isoformat()})"
                ),
                summary=f"`{path[-1]}` is in the future ({day.isoformat()})",
                remedy="Use the actual date of the test or measurement. If it hasn't happened yet, "
                f"remove `{path[-1]}`.",
            )


def _has_later_date(text: str, latest: datetime.date) -> bool:
    """Return whether the text contains a date after `latest`."""
    # A fast pre-check: most manifests have no future dates other than certificate expiries.
    # The pattern matches `-MM-DD`, so the year is the four characters before it.
    days = (text[match.start() - 4 : match.end()] for match in _MONTH_AND_DAY.finditer(text))
    return max(days, default="") > latest.isoformat()
