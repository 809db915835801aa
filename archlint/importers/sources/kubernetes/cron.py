"""Converts cron schedules into the intervals that a manifest writes."""

from __future__ import annotations

from archlint.importers.drafting.quantities import duration
from archlint.plugin import quantity
from archlint.system.schedules import period, read_schedule
lazy from archlint.importers.drafting.draft import Component
lazy from archlint.production.parts import Origin


def interval(schedule: str) -> str | None:
    """Return the interval of a cron schedule (`5m` for `*/5 * * * *`), or None if it is irregular."""
    period_seconds = period(schedule)
    return duration(period_seconds) if period_seconds else None


def state_backup_interval(store: Component, schedule: str, origin: Origin) -> None:
    """Set the longest gap of a backup's schedule as `backup.every`, unless another backup runs more often."""
    gaps = read_schedule(schedule)
    if gaps is None:
        return
    if store.stated("backup") == "none":  # its operator makes none
        store.retract("backup")
    if every := store.stated("backup.every"):
        if quantity(every) <= gaps.longest:
            return
        store.retract("backup.every")
    store.state("backup.every", duration(int(gaps.longest)), origin)
