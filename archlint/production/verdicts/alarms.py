"""Finds CloudWatch alarms that do not work and, where the files hold all alarms, what is left unwatched."""

from __future__ import annotations

from collections.abc import Iterator
from fnmatch import fnmatchcase
from typing import Generic

from msgspec import Struct

from archlint.analysis.operations.alarms import Flaw, failed_notification, missing_data, unreachable_threshold
from archlint.manifest.fast_path.specs import spec_of
from archlint.production.monitoring import Alarm, Monitoring, R, Series
from archlint.production.resources import Resource

_COMPOSITES = ("aws_cloudwatch_composite_alarm", "AWS::CloudWatch::CompositeAlarm")
_RDS_EVENT_SUBSCRIPTIONS = ("aws_db_event_subscription", "AWS::RDS::EventSubscription")
NOTIFYING = 0.75
"""If this share of alarms has an action, one without is an exception. Some teams route all alarms by EventBridge."""
SEVERAL = 3
"""With this many alarms, the files are assumed to hold the monitoring.

A single alarm only restarts a machine, or watches costs.
"""


class BrokenAlarm(Struct, frozen=True):
    """An alarm with a flaw. `series` has the facts that show the flaw."""

    resource: Resource
    series: Series
    flaw: Flaw


class AlarmVerdicts(Generic[R]):
    """The broken alarms of one source, and the queues and disks that no working alarm watches."""

    def __init__(self, monitoring: Monitoring[R]) -> None:
        self._monitoring = monitoring
        without_action = _without_action(monitoring)
        self.broken: list[BrokenAlarm] = []
        self._working_series: list[Series] = []
        for alarm in monitoring.alarms:
            broken = _find_flaw(alarm, alarm.resource.id in without_action)
            if broken is None or broken.series.spec.action == "missing":  # someone may still watch it
                self._working_series += alarm.series
            if broken is not None:
                self.broken.append(broken)

    def unwatched_queues(self) -> list[R]:
        """Return the unread dead letter queues that no working alarm watches; none if that is not certain."""
        are_all_alarms_read = self._monitoring.is_whole
        if not are_all_alarms_read:
            return []
        watched_ids: set[str] = set()
        for series in self._working_series:
            metric = series.spec.metric or "*"  # an unknown metric may be any
            if not metric.startswith(("AWS/SQS/", "*")):
                continue
            # An alarm whose queue is unknown could be watching any of them.
            if series.dimensions is None:
                return []
            if "QueueName" in series.named:
                watched = series.named["QueueName"]
                if watched is None:
                    return []
                watched_ids.add(watched.id)
        # Whatever its metric, an alarm also watches each resource that its dimensions refer to.
        for series in self._working_series:
            watched_ids.update(series.values["dimensions"].targets())
        return [queue for queue in self._monitoring.dead_letters if queue.id not in watched_ids]

    def unwatched_disks(self) -> Iterator[R]:
        """Yield the RDS instances with a fixed disk size whose free storage no alarm watches, if that is certain."""
        monitoring = self._monitoring
        on_disks = [
            series
            for series in self._working_series
            if fnmatchcase("AWS/RDS/FreeStorageSpace", series.spec.metric or "*")
        ]
        watched = [series.named.get("DBInstanceIdentifier") for series in on_disks]
        # With only a few alarms, apart from those for autoscaling, the monitoring is probably defined elsewhere.
        has_all_alarms = monitoring.is_whole and sum(not alarm.scales for alarm in monitoring.alarms) >= SEVERAL
        # An alarm whose metric or database is not known may be on any disk.
        if not has_all_alarms or not all(watched):
            return
        if monitoring.of(*_RDS_EVENT_SUBSCRIPTIONS):  # RDS events also report low storage
            return
        for database in monitoring.of("aws_db_instance"):
            is_fixed = database.is_unset("max_allocated_storage") or database.get("max_allocated_storage").number() == 0
            if is_fixed and database.get("allocated_storage") and database not in watched:
                yield database


def _without_action(monitoring: Monitoring[Resource]) -> set[str]:
    """Return the ids of the alarms that have no action and that nothing uses, if most other alarms have an action."""
    actions = ("alarm_actions", "ok_actions", "insufficient_data_actions")
    actionless = [alarm for alarm in monitoring.alarms if alarm.resource.is_unset(*actions)]
    # An EventBridge rule or a composite alarm can notify on behalf of alarms that have no action.
    patterns = (repr(rule.get("event_pattern").part.value) for rule in monitoring.of("aws_cloudwatch_event_rule"))
    is_routed = any("aws.cloudwatch" in pattern for pattern in patterns) or monitoring.of(*_COMPOSITES)
    if is_routed or len(actionless) > (1 - NOTIFYING) * len(monitoring.alarms):
        return set()
    return {alarm.resource.id for alarm in actionless if not alarm.is_used}


def _find_flaw(alarm: Alarm, has_no_action: bool) -> BrokenAlarm | None:
    """Return the alarm with its flaw (no data, an unreachable threshold, a failed notification), or None."""
    resource = alarm.resource
    missing = alarm.resource.get("treat_missing_data")
    if not alarm.series:
        return None
    is_enabled = resource.is_unset("actions_enabled") or resource.get("actions_enabled").flag()
    if not is_enabled:  # that is on purpose
        return None
    # An alarm that treats missing data as a breach would fire all day, so its data is not missing.
    may_lack_data = not missing.is_hidden and missing.text() != "breaching"
    flaws = [
        (missing_data(metric.spec) if may_lack_data else None) or unreachable_threshold(metric.spec)
        for metric in alarm.series
    ]
    # An alarm on several metrics is only broken if all of them are.
    if all(flaws) and flaws[0] is not None:
        return BrokenAlarm(resource, alarm.series[0], flaws[0])
    return _notification_flaw(alarm, has_no_action)


def _notification_flaw(alarm: Alarm, has_no_action: bool) -> BrokenAlarm | None:
    """Return the alarm as broken if it has no action, or can't publish to any of its topics; otherwise None."""
    resource = alarm.resource
    # CloudWatch can't publish to a topic that is encrypted with an AWS managed key.
    first_key = next(iter(alarm.managed_keys), None)
    if all(alarm.managed_keys) and first_key:
        alarm_fields = {"on": alarm.series[0].spec.on, "action": "refused"}
        faulty_value = first_key
    else:
        alarm_fields = {"action": "missing" if has_no_action else None}
        faulty_value = resource.get("alarm_actions")
    series = Series(spec_of("AlarmSpec", alarm_fields), {"action": faulty_value})
    flaw = failed_notification(series.spec)
    return None if flaw is None else BrokenAlarm(resource, series, flaw)
