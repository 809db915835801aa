"""Computes the network time of a strongly consistent write: caller to leader, and leader to a quorum."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from msgspec import Struct

from archlint.analysis.formulas.tail import share_quantile
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.geography.gravity import Geography, commit_time, copies_by_region, sequential_time
from archlint.analysis.replication.counts import copies_of
from archlint.analysis.replication.members import write_quorum
from archlint.analysis.replication.writes import synchronous_replicas, waits_for_copies
from archlint.analysis.requests.objectives import Objectives
from archlint.analysis.technology import served_at
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Call, Datastore, given, stated
lazy from archlint.analysis.timing.critical_path import Path

_TimeLimit = tuple[float, str, str, float]
"""The `limit`, `limited_by`, `quantile` and `in_a_row` fields of a `StrongWrite`."""


class StrongWrite(Struct, frozen=True):
    """The network time of a write and the time that its call may take, in seconds.

    `limited_by` is "timeout", or the name of the element that has a latency SLO at the `quantile`. `in_a_row`
    writes must fit into that limit.
    """

    call: Call
    origin: str
    leader: str
    to_leader: float
    to_quorum: float
    limit: float
    limited_by: str
    quantile: str = "p99"
    in_a_row: float = 1.0

    @property
    def time(self) -> float:
        """Return the seconds on the network of all writes that one request makes in a row."""
        return self.in_a_row * (self.to_leader + self.to_quorum)


class StrongWrites:
    """The writes to one store whose copies are in several regions."""

    def __init__(self, store: Datastore, geography: Geography, objectives: Objectives | None = None) -> None:
        """Find the regions of the store's copies, of its synchronous standbys, and of its possible leaders."""
        self._objectives = objectives
        self._store = store
        self._geography = geography
        copies = copies_of(store)
        self._copies_by_region = copies_by_region(geography, store, copies.value) if isinstance(copies, Known) else {}
        primary = geography.region(stated(store.spec, "primary"))
        self._standby_regions = [
            region for replica in synchronous_replicas(store) for region in geography.regions(replica)
        ]
        if self._standby_regions and not self._copies_by_region:
            self._copies_by_region = dict.fromkeys(geography.regions(store), 1)
        self._leader_regions = [primary] if primary is not None else list(self._copies_by_region)

    @property
    def has_places(self) -> bool:
        """Return whether the region of any copy, or the primary, is known."""
        return bool(self._copies_by_region) or bool(stated(self._store.spec, "primary"))

    def of(self, call: Call) -> StrongWrite | Unknown | None:
        """Return the network time of a write from the caller's farthest region; None if all is in one region."""
        caller_regions = self._geography.regions(call.caller)
        all_regions = {*caller_regions, *self._leader_regions, *self._copies_by_region, *self._standby_regions}
        if caller_regions and len(all_regions) == 1:
            return None
        quorum = write_quorum(self._store, sum(self._copies_by_region.values()))
        limit = _tightest_time_limit(call, self._geography, self._objectives)
        if isinstance(quorum, Unknown) and self._standby_regions:
            quorum = Known(1)  # the wait for synchronous standbys is added separately
        missing = [name for value in (quorum, limit) if isinstance(value, Unknown) for name in value.fields]
        if not self._leader_regions:
            missing.append("zones")
        if call.access is None:
            missing.append("access")
        if missing or isinstance(quorum, Unknown) or isinstance(limit, Unknown):
            return Unknown(*missing)
        if caller_regions:
            return self._write_from_slowest_origin(call, caller_regions, quorum.value, limit.value)
        return self._write_from_unknown_origin(call, quorum.value, limit.value)

    def _write_from_unknown_origin(self, call: Call, quorum: int, limit: _TimeLimit) -> StrongWrite | Unknown:
        """Return the best-case write of a caller without zones if even that is too slow, and otherwise Unknown."""
        # At best, the caller is in the leader's region.
        writes = [self._write_through_leader(call, leader, leader, quorum, limit) for leader in self._leader_regions]
        late = [write for write in writes if write is not None and exceeds(write.time, write.limit)]
        return min(late, key=lambda write: write.time) if len(late) == len(writes) else Unknown("zones")

    def _write_from_slowest_origin(
        self, call: Call, origins: Mapping[str, float], quorum: int, limit: _TimeLimit
    ) -> StrongWrite | Unknown | None:
        """Return the write from the slowest origin. Without a declared primary, each origin gets its best leader."""
        worst: StrongWrite | None = None
        for origin in origins:
            writes = [
                self._write_through_leader(call, origin, leader, quorum, limit) for leader in self._leader_regions
            ]
            known_writes = [write for write in writes if write is not None]
            if len(known_writes) < len(writes):
                return Unknown("topology.links")
            best = min(known_writes, key=lambda write: write.time)
            worst = best if worst is None or best.time > worst.time else worst
        return worst

    def _write_through_leader(
        self, call: Call, origin: str, leader: str, quorum: int, limit: _TimeLimit
    ) -> StrongWrite | None:
        """Return the times of a write from `origin` through a leader region, or None if a link is unknown."""
        to_leader = self._geography.rtt(origin, leader)
        to_quorum = commit_time(self._geography, leader, self._copies_by_region, quorum)
        if to_leader is None or to_quorum is None:
            return None
        to_quorum = max([to_quorum, *(self._geography.rtt(leader, region) or 0.0 for region in self._standby_regions)])
        return StrongWrite(call, origin, leader, to_leader, to_quorum, *limit)


def waits_for_regions(path: Path, q: float, geography: Geography, objectives: Objectives) -> Iterator[float]:
    """Yield the seconds that each write on the path waits for copies in other regions, at the quantile `q`."""
    steps = path.steps if geography.spans_regions(path.entry.system) else ()
    for step in steps:
        call = step.call
        # `share_quantile` is 0 if too few requests make the call to affect this quantile.
        if not call.writes or not share_quantile(q, step.part.share):
            continue
        store = call.target and served_at(call.target)
        if isinstance(store, Datastore) and waits_for_copies(store):
            write = StrongWrites(store, geography, objectives).of(call)
            if isinstance(write, StrongWrite):
                yield write.time


def _tightest_time_limit(
    call: Call, geography: Geography, objectives: Objectives | None
) -> Known[_TimeLimit] | Unknown:
    """Return the tightest of the call's timeout and the latency SLOs of its caller.

    A limit is (seconds, what sets it, quantile name, sequential writes that must fit into it).
    """
    limits: list[_TimeLimit] = []
    in_a_row = max(1.0, sequential_time(call.spec.per_request, call.spec.parallel, 1.0))
    if call.has_timeout:
        limits.append((min(given(call.timeout), call.total_timeout), "timeout", "", 1.0))
    if objectives is not None and call.follows_request:
        # A quantile is only affected if enough requests make the call: more than 1% for a p99.
        limits += [
            (objective.seconds, objective.at.name, objective.name, in_a_row)
            for objective in objectives.latency_limits(call)
            if exceeds(objective.share, 1 - objective.q)
        ]
    caller_objective = geography.objective_of(call)
    if caller_objective is not None:
        limits.append((caller_objective.seconds, caller_objective.by.name, "p99", in_a_row))
    if not limits:
        return Unknown("timeout")

    def time_per_write(limit: _TimeLimit) -> tuple[float, _TimeLimit]:
        seconds, _, _, writes = limit
        return seconds / writes, limit

    return Known(min(limits, key=time_per_write))
