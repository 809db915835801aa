"""Computes how long a store needs to serve again after each class of failure, from the declared steps."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from msgspec import Struct

from archlint.analysis.availability.survival import REACH
from archlint.analysis.load.instances import zones
from archlint.analysis.name_servers import resolves_names
from archlint.analysis.operations.backups import returns_without_restore
from archlint.analysis.replication.failover import fails_over_within_region
from archlint.analysis.replication.recovery import WITHIN_REGION, restore_time
from archlint.analysis.technology import behaves, does
from archlint.system.elements import NONE, Component, Datastore, External, Network, System, stated
lazy from archlint.analysis.geography.gravity import Geography

FAR = ("region", "provider", "account")
"""Losses after which users need the address of another place."""

KINDS = ("instance", "host", "rack", "zone", *FAR, "corruption")

_FAILURE_SIZES = {**REACH, "rack": REACH["host"], "account": REACH["provider"]}


class Step(Struct, frozen=True):
    """A part of a recovery, in seconds; None where the manifest does not state it."""

    name: str
    field: str
    seconds: float | None


class Recovery(Struct, frozen=True):
    """The recovery time that is `promised` for a class of failure, and the steps until the store serves again.

    `by` is "failover" or "restore", and `route` is the field that sets the RTO.
    """

    kind: str
    route: str
    promised: float
    by: str
    steps: tuple[Step, ...]

    @property
    def total(self) -> float:
        """Return the seconds of all declared steps: a lower bound on the recovery time."""
        return sum(step.seconds or 0.0 for step in self.steps)

    @property
    def missing(self) -> tuple[str, ...]:
        """Return the fields of the steps whose time isn't set."""
        return tuple(step.field for step in self.steps if step.seconds is None)

    def without(self, name: str) -> float:
        """Return the seconds of all declared steps except the step with this name."""
        return sum(step.seconds or 0.0 for step in self.steps if step.name != name)


def recoveries(store: Component, geography: Geography) -> Iterator[Recovery]:
    """Yield the recovery steps for each failure class for which the datastore declares an RTO."""
    for failure, field, rto in promised_times(store):
        scope = failover_scope(store, geography)
        if failure != "corruption" and scope is not None and _FAILURE_SIZES[scope] >= _FAILURE_SIZES[failure]:
            # A plain `rto` without a failure class also applies to a failover to another region, provider or account.
            lost = scope if field == "rto" and scope in FAR else failure
            yield Recovery(lost, field, rto, "failover", tuple(_failover_steps(store, lost, geography)))
        elif _needs_restore(store, failure, rto, geography):
            yield Recovery(failure, field, rto, "restore", tuple(_restore_steps(store, failure, geography)))
        elif field == "rto" and scope is None and _needs_restore(store, "zone", rto, geography):
            # Without a failover, a plain `rto` also applies to the restore after losing a zone.
            yield Recovery("zone", field, rto, "restore", tuple(_restore_steps(store, "zone", geography)))


def rebuild_time(store: Component, geography: Geography) -> float:
    """Return the seconds of the declared steps that restore the store in another region."""
    return sum(step.seconds or 0.0 for step in _restore_steps(store, "region", geography))


def _needs_restore(store: Component, kind: str, rto: float, geography: Geography) -> bool:
    """Return whether the store must be restored from a backup after this class of failure."""
    if kind == "corruption":
        return not returns_without_restore(store, rto)
    if not isinstance(store, Datastore):
        return False
    if kind == "region":
        return not has_copy_far_away(store, geography)
    if kind in FAR:
        return True  # the whole provider or account is lost
    has_replica = any(edge.kind == "replica_of" for edge in store.incoming)
    is_in_one_zone = 1 in (store.spec.nodes, len(zones(store))) and not has_replica
    if kind != "zone" or not is_in_one_zone:
        return False
    if does(store, "shares-its-storage"):
        return False  # the storage outlives the nodes
    return restore_time(store) is not None


def has_copy_far_away(store: Component, geography: Geography) -> bool:
    """Return whether the store's nodes and replicas span regions, or its failover is declared to reach another."""
    copies = (store, *(edge.source for edge in store.incoming if edge.kind == "replica_of"))
    regions = {region for copy in copies for region in geography.regions(copy)}
    return len(regions) > 1 or failover_scope(store, geography) in FAR


def failover_scope(store: Component, geography: Geography) -> str | None:
    """Return the largest loss that the store's failover covers, such as "zone", or None without a failover.

    If no scope is set, it follows from the regions that the failover goes to.
    """
    if stated(store.spec, "failover") in (None, NONE):
        return None
    standbys = [target for edge in store.outgoing if edge.kind == "failover_to" for target in edge.targets]
    regions = {region for component in (store, *standbys) for region in geography.regions(component)}
    if scope := stated(store.spec, "failover.scope"):
        return str(scope)
    has_region_rto = stated(store.spec, "rto.region") is not None
    return "region" if len(regions) > 1 and (standbys or has_region_rto) else "zone"


def promised_times(store: Component) -> Iterator[tuple[str, str, float]]:
    """Yield the class of failure, the field and the seconds of each RTO that the store declares.

    An RTO without a class is for the loss of a zone if the failover covers that, and else of an instance.
    """
    rto = stated(store.spec, "rto")
    if rto is None or rto == NONE:
        return
    if isinstance(rto, float | int):
        yield ("zone" if _failover_covers(store, "zone") else "instance"), "rto", float(rto)
        return
    for kind in KINDS:
        time = getattr(rto, kind, None)
        if time is not None:
            yield kind, f"rto.{kind}", float(time)


def promised_elsewhere(store: Component, geography: Geography | None = None) -> Iterator[tuple[str, str, float]]:
    """Yield (failure class, field, seconds) for each RTO that needs another region, provider or account.

    An RTO without a class counts if the failover goes there.
    """
    scope = (stated(store.spec, "failover.scope") if geography is None else failover_scope(store, geography)) or ""
    for kind, field, rto in promised_times(store):
        if kind in FAR:
            yield kind, field, rto
        elif field == "rto" and scope in FAR:
            yield scope, field, rto


def _failover_covers(store: Component, kind: str) -> bool:
    if stated(store.spec, "failover") in (None, NONE):
        return False
    return _FAILURE_SIZES[stated(store.spec, "failover.scope") or "zone"] >= _FAILURE_SIZES[kind]


def _failover_steps(store: Component, kind: str, geography: Geography) -> Iterator[Step]:
    """Yield the steps of a failover after this kind of loss: any human response, the switch, and any DNS change."""
    if fails_over_within_region(store, kind):
        yield Step("failover", WITHIN_REGION, _seconds_or_none(stated(store.spec, WITHIN_REGION)))
        return
    time = _seconds_or_none(stated(store.spec, "failover.time"))
    switch = Step("failover", "failover.time", time)
    if time is None and stated(store.spec, "failover.automatic") is False:  # it cannot start before people do
        yield from (step for step in _response_steps(store.system) if step.seconds)
        if manual_time := _seconds_or_none(stated(store.system.manifest.operations, "response.mitigate")):
            switch = Step("failover", "operations.response.mitigate", manual_time)
    yield switch
    if kind in FAR:
        yield from _dns_steps(store.system, geography)


def _restore_steps(store: Component, kind: str, geography: Geography) -> Iterator[Step]:
    """Yield the steps of a restore: notice the damage, restore, replay newer events, and switch DNS if needed."""
    yield from _response_steps(store.system)
    yield Step("restore", "backup.restore_time", restore_time(store))
    replay = _replay_time(store)
    if replay:
        yield Step("replay", "snapshots.*.replay_rate", replay)
    if kind in FAR:
        yield from _dns_steps(store.system, geography)


def _response_steps(system: System) -> Iterator[Step]:
    """Yield the steps before people start to act: detection and acknowledgement."""
    for name, field in (("detection", "monitoring.detection"), ("acknowledge", "response.acknowledge")):
        yield Step(name, f"operations.{field}", _seconds_or_none(stated(system.manifest.operations, field)))


def _replay_time(store: Component) -> float:
    """Return the seconds to replay the events since the store's last snapshot, or 0 if that isn't set."""
    names = {store.name, f"{store.system.name}/{store.name}"}
    times = []
    for snapshot in store.system.manifest.snapshots.values():
        if snapshot.of not in names or not snapshot.replay_rate:
            continue
        events = snapshot.every_events or _writes_between_snapshots(store, snapshot) or snapshot.events
        if events:
            times.append(float(events) / float(snapshot.replay_rate))
    return max(times, default=0.0)


def _writes_between_snapshots(store: Component, snapshot: Any) -> float:
    """Return the number of writes between two snapshots, or 0 if the interval or the mean rate isn't set."""
    return (_seconds_or_none(snapshot.every) or 0.0) * float(stated(store.spec, "load.writes_mean") or 0.0)


def _dns_steps(system: System, geography: Geography) -> Iterator[Step]:
    """Yield the wait for the DNS TTL, if users need a new address to reach another region."""
    ttl = _seconds_or_none(stated(system.manifest.operations, "dns.ttl"))
    if ttl is not None and not keeps_its_address(system, geography):
        yield Step("DNS", "operations.dns.ttl", ttl)


def keeps_its_address(system: System, geography: Geography) -> bool:
    """Return whether users reach another region without a change in DNS.

    They do through a balancer or edge that runs in several regions, or through a provider's global network.
    """
    calls = [call for client in system.clients.values() for call in client.calls]
    if calls and all(len(call.targets) > 1 or call.fallback is not None for call in calls):
        return True  # the clients know the other address
    return any(_is_global_entry_point(component, geography) for component in system.components.values())


def _is_global_entry_point(component: Component, geography: Geography) -> bool:
    """Return whether users connect to the component under one address that serves several regions."""
    if not isinstance(component, Network | External):
        return False
    if behaves(component, "is-a-cdn") or behaves(component, "has-a-global-address"):
        return True
    if not isinstance(component, Network):
        return False
    kind = str(component.spec.kind or "").lower()
    if kind in ("backbone", "link", "nat", "pooler", "sidecar") or resolves_names(component):
        return False  # users do not connect to these
    return "anycast" in kind or kind in ("cdn", "edge", "accelerator") or len(geography.regions(component)) > 1


def _seconds_or_none(value: Any) -> float | None:
    return float(value) if isinstance(value, float | int) else None
