"""Decides which workload takes over the traffic of another, as in a blue/green switch.

A workload *takes over* if it runs and gets all the traffic that the other one had, and none is left for that one.
Workers have no visible traffic, so one takes over if the same change starts it, and it does the same work.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cached_property

from archlint.knowledge.words import word_set
from archlint.name_words import words_of_name
from archlint.production.identity import Address
from archlint.records import dataclass, replace

Sources = frozenset[Address]


@dataclass(frozen=True, slots=True)
class Backend:
    """A service in one revision, or one of its versions, with the sources of its traffic."""

    address: Address
    component: str
    is_stopped: bool
    """Whether it is fixed at 0 replicas."""
    callers: Sources = frozenset()
    """The components, flows and routes that keep sending to it after it stops."""
    pools: Sources = frozenset()
    """The sources that only use it while it runs: topics, and callers with an alternative."""
    selectors: Sources = frozenset()
    """The Kubernetes Services or target groups that it is behind. They may have no traffic."""
    routes: Sources = frozenset()
    """The single rules of Ingresses and routes that lead to it."""
    replicas: int | None = None
    image: str = ""
    program: tuple[object, ...] = ()
    """Its image, command and ports, or nothing if the image is unknown."""
    variables: tuple[tuple[str, str], ...] = ()
    configuration: tuple[object, ...] = ()
    """Its mounts and the sources of its unknown variables, which may give it another job."""


@dataclass(frozen=True, slots=True)
class Switch:
    """A move of all traffic from `old` to `new`, which had none.

    `old_standby` is `new` in the base revision, and `new_standby` is `old` in the head revision, if they exist there.
    """

    old: Backend
    new: Backend
    old_standby: Backend | None
    new_standby: Backend | None


class TrafficChange:
    """The backends of two revisions. `new_address` follows renames, and both mappings use the head's addresses."""

    def __init__(
        self, before: Sequence[Backend], after: Sequence[Backend], new_address: Callable[[Address], Address]
    ) -> None:
        self.before = {new_address(backend.address): _with_new_sources(backend, new_address) for backend in before}
        self.after = {backend.address: backend for backend in after}
        self._idle_before = {address for address, backend in self.before.items() if backend.is_stopped}
        self._idle_after = {address for address, backend in self.after.items() if backend.is_stopped}
        self._successors: dict[Address, Address] = {}
        # A switch leaves a caller idle, which can reveal the switch of the services behind it.
        while found := self._next_successors():
            self._successors |= found
            self._idle_before.update(found.values())
            self._idle_after.update(found)

    @cached_property
    def switches(self) -> list[Switch]:
        return [
            Switch(self.before[old], self.after[new], self.before.get(new), self.after.get(old))
            for old, new in self._successors.items()
        ]

    @cached_property
    def stopped(self) -> list[Backend]:
        """Return the backends that the change scales to 0."""
        remaining = (backend for address, backend in self.after.items() if address in self.before)
        return [backend for backend in remaining if backend.is_stopped and not self.before[backend.address].is_stopped]

    @cached_property
    def started(self) -> list[Backend]:
        """Return the backends that the change scales up from 0."""
        remaining = (backend for address, backend in self.after.items() if address in self.before)
        return [backend for backend in remaining if self.before[backend.address].is_stopped and not backend.is_stopped]

    @cached_property
    def unavailable(self) -> list[Backend]:
        """Return the backends that are scaled to 0 without a takeover, or are at 0 and get another one's traffic."""
        idle = (
            backend for backend in self.after.values() if backend.is_stopped and backend.address not in self.retired
        )
        return [backend for backend in idle if backend in self.stopped or self._gets_moved_traffic(backend)]

    @cached_property
    def retired(self) -> set[Address]:
        """Return the workloads whose traffic another has taken over, in this change or an earlier one."""
        return {*self._successors, *(backend.address for backend in self.stopped if self._serving_twins(backend))}

    @cached_property
    def takeovers(self) -> list[tuple[Backend, Backend]]:
        """Return each old backend with the new one that must keep its safeguards."""
        pairs = [(switch.old, switch.new) for switch in self.switches]
        for backend in self.stopped:
            old = self.before[backend.address]
            twins = [] if backend.address in self._successors else self._serving_twins(backend)
            if len(twins) == 1 and self._had_main_share(old, twins[0]):
                pairs.append((old, twins[0]))
        return pairs

    @cached_property
    def awaiting_switch(self) -> dict[str, Backend]:
        """Return the old backend that each started copy may take over from, by the copy's component."""
        idle = (backend for backend in self.started if not self._new_traffic(backend))
        pairs = ((backend, self.before.get(twin.address)) for backend in idle for twin in self._twins(backend))
        return {backend.component: old for backend, old in pairs if old and old.component != backend.component}

    def _old_traffic(self, old: Backend) -> set[Address]:
        """Return a backend's active traffic sources in the base revision, each replaced by its successor, if any."""
        sources = (old.callers | old.pools) - self._idle_before
        return {self._successors.get(source, source) for source in sources}

    def _new_traffic(self, new: Backend) -> Sources:
        """Return a backend's active traffic sources in the head revision."""
        return (new.callers if new.is_stopped else new.callers | new.pools) - self._idle_after

    def _next_successors(self) -> dict[Address, Address]:
        """Return new takeovers as {old address: successor}, where each is the other's unique best match."""
        scores = {
            (address, new.address): _similarity(old, new)
            for address, old in self.before.items()
            if address not in self._idle_before and address not in self._successors
            for new in self._candidates(old, self.after.get(address))
        }
        return dict(pair for pair in scores if _is_best(pair, scores))

    def _candidates(self, old: Backend, standby: Backend | None) -> Iterator[Backend]:
        """Yield the backends that were idle and take over from `old`, which has become `standby`."""
        if standby and self._new_traffic(standby):
            yield from self._successors_despite_previews(old, standby)
            return
        running = standby if standby and not standby.is_stopped else None
        traffic = self._old_traffic(old)
        lost_selectors = old.selectors - running.selectors if running else old.selectors
        if not traffic and not lost_selectors:
            if not running:
                yield from self._started_workers(old, standby)
            return
        for new in self.after.values():
            if new.is_stopped or new.address in self._successors.values():
                continue
            if running and running.component == new.component:  # these versions share the traffic
                continue
            # Without known callers, the Services show where the traffic goes.
            has_traffic = traffic <= self._new_traffic(new) if traffic else not lost_selectors.isdisjoint(new.selectors)
            switch = Switch(old, new, self.before.get(new.address), standby)
            if has_traffic and self._was_idle(switch) and _is_plausible(switch):
                yield new

    def _started_workers(self, old: Backend, standby: Backend | None) -> Iterator[Backend]:
        """Yield the workers that the change starts, and that do the work of the stopped or deleted worker `old`."""
        # Deleting one and adding another is a rename, not a switch.
        added = [new for address, new in self.after.items() if address not in self.before] if standby else []
        switched_names = [backend.address.name for backend in (*self.stopped, *self.started, *added)]
        for new in (*self.started, *added):
            if new.is_stopped or new.address in self._successors.values():
                continue
            is_worker = not self._new_traffic(new)
            if is_worker and _do_same_work(old, new, switched_names):
                yield new

    def _successors_despite_previews(self, old: Backend, standby: Backend) -> Iterator[Backend]:
        """Yield the started twins that take over a route of `old`, where the idle twin keeps only preview routes."""
        moved = old.routes - standby.routes
        if not moved or not standby.is_stopped:
            return
        for new in self.started:
            idle = self.before[new.address]
            keeps_only_previews = len(standby.routes) <= len(idle.routes) and standby.callers <= idle.callers
            if keeps_only_previews and moved <= new.routes and _run_same_program(old, new):
                yield new

    def _was_idle(self, switch: Switch) -> bool:
        """Return whether the switch's new backend had no traffic in the base revision."""
        standby = switch.old_standby
        if standby is None or standby.is_stopped:
            return True
        if standby.component == switch.old.component or self._old_traffic(standby):
            return False
        return bool(self._old_traffic(switch.old) or switch.new.selectors - standby.selectors)

    def _serving_twins(self, stopped: Backend) -> list[Backend]:
        """Return the running copies of a stopped backend that have all its traffic, even if they had it before."""
        if self._new_traffic(stopped):
            return []
        traffic = self._old_traffic(self.before[stopped.address]) - self._idle_after
        return [twin for twin in self._twins(stopped) if traffic <= self._new_traffic(twin)]

    def _twins(self, idle: Backend) -> Iterator[Backend]:
        """Yield the backends in use that are versions of the same component, or run the same program."""
        for other in self.after.values():
            if other is idle or other.is_stopped:
                continue
            if other.component == idle.component:
                yield other
                continue
            is_behind_same_services = other.selectors and other.selectors >= idle.selectors
            is_in_use = self._new_traffic(other) or is_behind_same_services
            if is_in_use and _run_same_program(idle, other):
                yield other

    def _had_main_share(self, old: Backend, twin: Backend) -> bool:
        """Return whether `old` shared its traffic with the twin, and was more than a canary."""
        old_twin = self.before.get(twin.address, twin)
        had_traffic = bool(self._old_traffic(old) - self._idle_after or old.selectors & old_twin.selectors)
        return had_traffic and (old.replicas or 0) >= (old_twin.replicas or 0)

    def _gets_moved_traffic(self, stopped: Backend) -> bool:
        """Return whether a stopped backend gains callers from a backend that was running in the base revision."""
        old = self.before.get(stopped.address)
        gained = stopped.callers - old.callers if old else stopped.callers
        if not gained:
            return False
        for address, other in self.before.items():
            now = self.after.get(address)
            lost = other.callers - now.callers if now else other.callers
            if not other.is_stopped and (other.component == stopped.component or gained & lost):
                return True
        return False


def _with_new_sources(backend: Backend, new_address: Callable[[Address], Address]) -> Backend:
    return replace(
        backend,
        callers=frozenset(map(new_address, backend.callers)),
        pools=frozenset(map(new_address, backend.pools)),
        selectors=frozenset(map(new_address, backend.selectors)),
    )


def _is_plausible(switch: Switch) -> bool:
    """Return whether the two backends have more in common than a caller.

    A shared caller isn't enough, because a gateway may drop one route and add an unrelated one.
    """
    old = switch.old
    new = switch.new
    are_similar = any(_similarity(old, new))
    if old.image and new.image and not are_similar:
        return False
    standbys = [standby for standby in (switch.old_standby, switch.new_standby) if standby]
    if any(standby.is_stopped for standby in standbys):
        return True
    # Traffic also moves between unlike services that both keep running, such as to a maintenance page and back.
    return are_similar if len(standbys) == 2 else _run_same_program(old, new)


def _run_same_program(first: Backend, second: Backend) -> bool:
    if not first.program or first.program != second.program:
        return False
    return _role_settings(first) == _role_settings(second)


def _do_same_work(old: Backend, new: Backend, switched_names: Sequence[str]) -> bool:
    """Return whether two workers are twins.

    No traffic can confirm that, so they may only differ in their release and in which switched workloads they name.
    """
    if old.address.scope != new.address.scope or _words(old.component).isdisjoint(_words(new.component)):
        return False
    if not old.program or (old.program, old.configuration) != (new.program, new.configuration):
        return False
    others = set(switched_names) - {old.address.name, new.address.name}  # a worker's own name may select its job
    return _job_settings(old, others) == _job_settings(new, others)


def _job_settings(backend: Backend, switched_names: set[str]) -> dict[str, list[str]]:
    """Return the names in each variable that may decide a job, except those of the other switched workloads."""
    return {
        name: [word for word in re.findall(r"[\w-]+", value) if word not in switched_names]
        for name, value in _role_variables(backend)
        if word_set("telemetry in a setting").isdisjoint(_words(name))
    }


def _role_variables(backend: Backend) -> list[tuple[str, str]]:
    release_words = word_set("release in a setting")
    return [(name, value) for name, value in backend.variables if release_words.isdisjoint(_words(name))]


def _role_settings(backend: Backend) -> dict[str, set[str]]:
    """Return the words of the variables that may give one image different jobs, as `ROLE=worker` does."""
    settings = {}
    for name, value in _role_variables(backend):
        words = _words(value)
        # Ignore words from the workload's own name, such as "blue" in the address of another service.
        settings[name] = words - _words(backend.address.name) if len(words) > 1 else words
    return settings


def _similarity(old: Backend, new: Backend) -> tuple[int, ...]:
    """Return what two backends have in common, the strongest evidence first."""
    shared_words = _words(old.component) & _words(new.component)
    has_same_image = bool(old.image) and old.image == new.image
    return len(old.selectors & new.selectors), _run_same_program(old, new), has_same_image, len(shared_words)


def _words(text: str) -> set[str]:
    return set(words_of_name(text, digits="attach", camel_case=False))


def _is_best(pair: tuple[Address, Address], scores: Mapping[tuple[Address, Address], tuple[int, ...]]) -> bool:
    """Return whether the pair scores higher than every other pair that includes one of its backends."""
    rivals = (other for other in scores if other != pair and not set(other).isdisjoint(pair))
    return all(scores[rival] < scores[pair] for rival in rivals)
