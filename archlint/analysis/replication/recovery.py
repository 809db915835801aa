"""Computes how long a component is down after a loss, as far as the manifest declares it. Times are seconds."""

from __future__ import annotations

from typing import Any, Literal

from msgspec import Struct

from archlint.analysis.evidence import verification_of
from archlint.analysis.protections.single_points import TOO_FEW_VOTERS
from archlint.analysis.replication.counts import keeps_data, replication_of
from archlint.analysis.replication.failover import has_two_failovers
from archlint.analysis.replication.redundancy import redundancy
from archlint.analysis.requests.covers import cover_of_failover
from archlint.analysis.technology import logical_stores
from archlint.analysis.values import Known, assumed
from archlint.system.elements import NONE, Broker, Component, Datastore, System, stated

RESPONSE = ("monitoring.detection", "response.acknowledge", "response.mitigate")
"""The fields under `operations` of one manual recovery, from the failure to its end."""

MANUAL_REPAIR = 3600.0
"""Seconds that people are assumed to need: to be woken, to find the cause and to repair it. A rule of thumb."""

WITHIN_REGION = "failover.within_region"

SMALL_LOSSES = ("instance", "host", "rack", "zone")
"""The losses that an `rto` without a class of failure applies to."""


class RecoveryTime(Struct, frozen=True):
    """The least time until a component serves again, and the field that declares it. If `manual`, people must act."""

    seconds: float
    by: Literal["restart", "failover", "restore", "repair", "rto"]
    field: str
    manual: bool = False


def failover_time(component: Component) -> RecoveryTime | None:
    """Return the time until another node or the `failover.to` component serves; None without a failover or time.

    Without `failover.time`, a manual failover takes as long as people need to respond.
    """
    automatic = stated(component.spec, "failover.automatic")
    time = _stated_seconds(component.spec, "failover.time")
    if time is not None:
        return RecoveryTime(time, "failover", "failover.time", manual=automatic is False)
    response = response_time(component.system) if automatic is False else None
    return None if response is None else RecoveryTime(response, "failover", "operations.response", manual=True)


def node_failover_time(component: Component) -> RecoveryTime | None:
    """Return the time until another node replaces a lost one. With two failovers, use the in-region one."""
    if not has_two_failovers(component):
        return failover_time(component)
    time = _stated_seconds(component.spec, WITHIN_REGION)
    return None if time is None else RecoveryTime(time, "failover", WITHIN_REGION)


def recovery_time(component: Component, lost: str = "instance") -> RecoveryTime | None:
    """Return the time until a stopped component serves again if nothing takes over, or None if not set.

    `lost` is "instance" or the kind of a failure domain. The longest declared time counts. A store with one copy that
    declares no time for this loss is restored from its backup.
    """
    return max(_stated_times(component, lost), key=lambda time: time.seconds, default=None)


def time_without_failover(component: Component) -> Known[float]:
    """Return the seconds until a lost node serves again if nothing takes over: as declared, else a manual repair.

    An RTO is only a target, so it doesn't count.
    """
    times = [time.seconds for time in _stated_times(component, "instance", with_rto=False)]
    seconds = max(times) if times else response_time(component.system)
    return assumed(MANUAL_REPAIR, "a manual recovery") if seconds is None else Known(seconds)


def declared_rto(component: Component, lost: str) -> RecoveryTime | None:
    """Return the RTO that the component declares for this kind of loss, or None."""
    fields = [f"rto.{lost}"]
    if lost == "instance":
        fields.append("rto.host")  # an instance is lost with its host
    if lost in SMALL_LOSSES:
        fields.append("rto")
    for field in fields:
        time = _stated_seconds(component.spec, field)
        if time is not None:
            return RecoveryTime(time, "rto", field)
    return None


def _stated_times(component: Component, lost: str, *, with_rto: bool = True) -> list[RecoveryTime]:
    """Return all recovery times that the component declares for this kind of loss: RTO, repair, restore, restart."""
    rto = declared_rto(component, lost) if with_rto else None
    times = [] if rto is None else [rto]
    if lost not in ("instance", "host"):
        return times
    repair = repair_of(component)
    if repair is not None:
        times.append(RecoveryTime(repair, "repair", "own.repair"))
    has_one_copy = isinstance(component, Datastore | Broker) and replication_of(component).most_copies == 1
    if has_one_copy and not times and (restore := restore_time(component)) is not None:
        times.append(RecoveryTime(restore, "restore", "backup.restore_time", manual=True))
    if lost == "instance" and (failover := _failover_without_spare(component)) is not None:
        times.append(failover)
    if lost == "instance" and (restart := restart_time(component)) is not None:
        times.append(RecoveryTime(restart, "restart", "startup"))
    return times


def has_no_spare_member(store: Component) -> bool:
    """Return whether the store has several members, but can't serve or elect a leader after losing one."""
    if not keeps_data(store) or stated(store.spec, "failover.to"):
        return False
    members = redundancy(store)
    if not isinstance(members, Known) or members.value.copies < 2:
        return False
    flaw = cover_of_failover(store).flaw
    return members.value.needed == members.value.copies or (flaw is not None and flaw.gap is TOO_FEW_VOTERS)


def _failover_without_spare(store: Component) -> RecoveryTime | None:
    """Return the failover time of a store that every lost member takes down, because its outage lasts that long."""
    failover = node_failover_time(store)
    return failover if failover is not None and has_no_spare_member(store) else None


def response_time(system: System) -> float | None:
    """Return the minimum seconds of a manual recovery: the sum of the `RESPONSE` fields that are set, or None."""
    stated_times = [
        time for field in RESPONSE if (time := _stated_seconds(system.manifest.operations, field)) is not None
    ]
    return sum(stated_times) if stated_times else None


def restore_time(store: Component) -> float | None:
    """Return the longest declared restore time: of the store, of a logical store on it, or of the last test."""
    test = verification_of(store, "restore_test")
    times = [_stated_seconds(restored.spec, "backup.restore_time") for restored in (store, *logical_stores(store))]
    # A test of several stores only shows how long the slowest one takes.
    tested_stores = stated(test, "on") or store.system.datastores
    if len(tested_stores) == 1:
        times.append(_stated_seconds(test, "duration"))
    return max((time for time in times if time is not None), default=None)


def restart_time(component: Component) -> float | None:
    """Return the seconds until an orchestrator has replaced an instance: liveness detection plus start-up.

    Return None unless the manifest declares all these values.
    """
    probe = _liveness_probe(component)
    if probe is None or probe.interval is None or probe.failures is None:
        return None
    field = "autoscaling.startup" if stated(component.spec, "startup") is None else "startup"
    startup = _stated_seconds(component.spec, field)
    return None if startup is None else float(probe.interval) * float(probe.failures) + startup


def repair_of(component: Component) -> float | None:
    """Return the component's repair time in seconds: declared, or derived from its availability and failure rate."""
    own_spec = getattr(component.spec, "own", None)
    if own_spec is None:
        return None
    if own_spec.repair is not None:
        return float(own_spec.repair)
    if own_spec.availability is None or not own_spec.failures:
        return None
    return float((1 - own_spec.availability) / own_spec.failures)


def _liveness_probe(component: Component) -> Any:
    probes = stated(component.spec, "health_check")
    if probes is None or probes == NONE:
        return None
    probes = probes if isinstance(probes, list) else [probes]
    return next((probe for probe in probes if probe.kind == "liveness"), None)


def _stated_seconds(spec: object, field: str) -> float | None:
    value = stated(spec, field)
    return float(value) if isinstance(value, (float, int)) else None
