"""Scheduled jobs."""

from __future__ import annotations

from archlint.manifest.fields import Count, Duration, DurationFloor, Either, Flag, Label, Name, OrNone, ZoneName
from archlint.manifest.models.base import stated
from archlint.manifest.models.calls import CallSpec, PublishSpec
from archlint.manifest.models.common import ComponentSpec
from archlint.manifest.models.scheduling import SCHEDULING, SchedulingSpec


class JobSpec(ComponentSpec):
    """Scheduled jobs."""

    every: DurationFloor | None = stated("Interval between the starts of consecutive runs.")
    at: Label | None = stated("When it starts: a time of day in quotes, or a cron expression.")
    jitter: OrNone[DurationFloor] | None = stated("Time over which starts are spread at random.")
    duration_max: Duration | None = stated("Longest time that it takes.")
    timeout: OrNone[Duration] | None = stated("Time after which a run is stopped.")
    overlap: Flag | None = stated("Whether a run may start before the last one has ended.")
    replicas: Count | None = stated("Instances that start together.")
    zones: Either[list[ZoneName], dict[Name, Count]] | None = stated("Zones that it can run in.")
    scheduling: OrNone[SchedulingSpec] | None = stated(SCHEDULING)
    calls: list[CallSpec] | None = stated("Calls that one run makes.")
    publishes: list[PublishSpec] | None = stated("Messages that one run publishes.")
