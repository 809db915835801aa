"""Writes verdicts on deployed files into a draft, so that the drafted manifest gets the same findings."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.importers.drafting.draft import Component, Draft, Statement
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.resources import Resource, topic_name
from archlint.importers.drafting.safe_text import may_be_copied
from archlint.manifest.fast_path.compiled import MODELS
from archlint.production.parts import Origin
from archlint.production.verdicts import NoEffect
from archlint.production.verdicts.alarms import AlarmVerdicts, BrokenAlarm


def state_verdicts(component: Component, verdicts: Iterable[NoEffect]) -> None:
    """Set a `no_effect` entry for each ineffective setting. If several share a name, the first wins."""
    for verdict in verdicts:
        # A variable that the program never reads doesn't belong in `settings`.
        if verdict.because == "not-read":
            component.retract_entries("settings", verdict.origin)
        if may_be_copied("no_effect", verdict.name):
            entry = component.mapping("no_effect", verdict.name, verdict.origin)
            for field in ("because", "instead", "meant_for"):
                entry.state(field, getattr(verdict, field), verdict.origin, default=True)


def state_alarms(draft: Draft, verdicts: AlarmVerdicts[Resource]) -> None:
    """Record the broken alarms, and the queues and disks that no alarm watches."""
    _state_broken_alarms(draft, verdicts.broken)
    for queue in verdicts.unwatched_queues():
        if queue.component is not None:
            origin = queue.origin.noted("no alarm watches it")
            queue.component.topic(topic_name(queue), queue.origin).state("alert", False, origin)
    for database in verdicts.unwatched_disks():
        if database.component is not None:
            origin = database.get("allocated_storage").origin
            max_storage = database.get("max_allocated_storage")
            database.component.state("disk.alert_at", "none", origin.without("an alarm on FreeStorageSpace"))
            # A maximum of 0 means that storage autoscaling is off.
            database.component.entry(
                "settings", "MaxAllocatedStorage", 0, max_storage.origin if max_storage else origin
            )


def _state_broken_alarms(draft: Draft, alarms: Iterable[BrokenAlarm]) -> None:
    """Add each broken alarm to `operations.alarms`, with a number after its name if that is taken."""
    names: dict[object, str] = {}
    for broken in alarms:
        resource = broken.resource
        # Instances of one block with the same flaw become one entry.
        key = (str(resource.origin), broken.flaw, broken.series.spec.on)
        if key in names:
            continue
        name = as_name(resource.label).replace(".", "-") or "alarm"
        if name in names.values():
            name = f"{name}-{len(names) + 1}"
        names[key] = name
        draft.production.alarms.setdefault(name, resource.address)
        _state_alarm(draft.top.mapping("operations", "alarms", resource.origin), name, broken)


def _origin_of_dimension(broken: BrokenAlarm, dimension: str) -> Origin:
    """Return the origin of an alarm's dimension. For a wrong name, include CloudFormation's separate `Name` line."""
    origin = (broken.series.dimensions or {})[dimension].origin
    if dimension != broken.flaw.wrong_name:
        return origin
    names = (pair.get("Name") for pair in broken.series.values["dimensions"].blocks())
    return next((name.origin.also_at(origin) for name in names if name.text() == dimension), origin)


def _state_alarm(alarms: Statement, name: str, broken: BrokenAlarm) -> None:
    """Draft a broken alarm under `name`, with each field of the manifest's `AlarmSpec` and its origin."""
    series = broken.series
    field_definitions = MODELS["AlarmSpec"][0]
    for field, *_ in field_definitions:
        source_value = series.values.get(field)
        spec_value = getattr(series.spec, field)
        origin = source_value.origin if source_value else broken.resource.origin
        if field == "dimensions" and spec_value is not None:
            entry = alarms.mapping(name, field, origin)
            for dimension, form in spec_value.items():
                entry.state(dimension, form, _origin_of_dimension(broken, dimension))
        else:
            alarms.state(f"{name}.{field}", spec_value, origin)
