"""Decides which workload takes over the traffic of another, as in a blue/green switch.

A workload *takes over* if it runs and gets all the traffic that the other one had, and none is left for that one.
Workers have no visible traffic, so one takes over if the same change starts it, and it does the same work.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.name_words import words_of_name
from archlint.knowledge.words import word_set
from archlint.production.identity import Address

Sources = frozenset[Address]


class Backend(Struct, frozen=True):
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


class Switch(Struct, frozen=True):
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
        """Return each move of all traffic to another backend, as in a blue-green deployment."""
        return [
            Switch(self.before[old], self.after[new], old_standby=self.before.get(new), new_standby=self.after.get(old))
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
        switched_now = self._successors.keys()
        switched_earlier = (backend.address for backend in self.stopped if self._copies_serving_its_traffic(backend))
        return {*switched_now, *switched_earlier}

    @cached_property
    def takeovers(self) -> list[tuple[Backend, Backend]]:
        """Return (old, new) for each backend whose traffic another takes over.

        That happens in a switch, or when a backend stops and leaves the traffic that it shared to a single copy.
        """
        pairs = [(switch.old, switch.new) for switch in self.switches]
        for backend in self.stopped:
            is_paired = backend.address in self._successors
            if is_paired:
                continue
            old = self.before[backend.address]
            copies = self._copies_serving_its_traffic(backend)
            if len(copies) == 1 and self._had_main_share(old, copies[0]):
                pairs.append((old, copies[0]))
        return pairs

    @cached_property
    def awaiting_switch(self) -> dict[str, Backend]:
        """Map each component that was started but has no traffic yet (green) to the backend it may replace (blue)."""
        predecessors = {}
        for backend in self.started:
            has_traffic = self._head_sources(backend)
            if has_traffic:
                continue
            for active in self._active_copies(backend):
                old = self.before.get(active.address)
                if old and old.component != backend.component:
                    predecessors[backend.component] = old
        return predecessors

    def _base_sources(self, old: Backend) -> set[Address]:
        """Return a backend's active traffic sources in the base revision, each replaced by its successor, if any."""
        sources = (old.callers | old.pools) - self._idle_before
        return {self._successors.get(source, source) for source in sources}

    def _head_sources(self, new: Backend) -> Sources:
        """Return a backend's active traffic sources in the head revision."""
        # Callers keep sending to a stopped backend. Its `pools` (topics, and callers with an alternative) do not.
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
        """Yield the backends that were idle and may have taken over the traffic of `old`.

        `standby` is `old` in the head revision, or None if it was deleted.
        """
        if standby and self._head_sources(standby):  # its remaining traffic may only come from preview routes
            yield from self._successors_despite_previews(old, standby)
            return

        old_still_running = standby if standby and not standby.is_stopped else None
        old_sources = self._base_sources(old)
        services_left = old.selectors - old_still_running.selectors if old_still_running else old.selectors
        may_be_worker = not old_sources and not services_left
        if may_be_worker:
            if not old_still_running:
                yield from self._started_workers(old, standby)
            return

        for new in self.after.values():
            if new.is_stopped or new.address in self._successors.values():
                continue
            if old_still_running and old_still_running.component == new.component:  # these versions share the traffic
                continue
            if old_sources:
                took_traffic = old_sources <= self._head_sources(new)
            else:  # without known callers, the Services show where the traffic goes
                took_traffic = not services_left.isdisjoint(new.selectors)
            switch = Switch(old, new, self.before.get(new.address), standby)
            if took_traffic and self._was_idle(switch) and _is_plausible(switch):
                yield new

    def _started_workers(self, old: Backend, standby: Backend | None) -> Iterator[Backend]:
        """Yield the workers that the change starts, and that do the work of the stopped or deleted worker `old`."""
        # `standby` is `old` in the head revision, or None if it was deleted. A worker that is added in place of a
        # deleted one is a rename, not a switch.
        added = [new for address, new in self.after.items() if address not in self.before] if standby else []
        switched_names = [backend.address.name for backend in (*self.stopped, *self.started, *added)]
        for new in (*self.started, *added):
            if new.is_stopped or new.address in self._successors.values():
                continue
            is_worker = not self._head_sources(new)  # nothing is known to send it traffic
            if is_worker and _do_same_work(old, new, switched_names):
                yield new

    def _successors_despite_previews(self, old: Backend, standby: Backend) -> Iterator[Backend]:
        """Yield the started copies of `old` that take over its live routes, although `old` keeps some other routes.

        `standby` is `old` in the head revision. Its routes count as previews if it has no more routes, and no other
        callers, than the copy had while it was idle.
        """
        moved_routes = old.routes - standby.routes
        if not moved_routes or not standby.is_stopped:
            return
        for new in self.started:
            new_in_base = self.before[new.address]
            keeps_only_previews = (
                len(standby.routes) <= len(new_in_base.routes) and standby.callers <= new_in_base.callers
            )
            if keeps_only_previews and moved_routes <= new.routes and _run_same_program(old, new):
                yield new

    def _was_idle(self, switch: Switch) -> bool:
        """Return whether the switch's new backend had no traffic in the base revision."""
        new_in_base = switch.old_standby
        if new_in_base is None or new_in_base.is_stopped:
            return True
        if new_in_base.component == switch.old.component:  # running versions of one component share its traffic
            return False
        if self._base_sources(new_in_base):
            return False
        # Having no known sources only shows that it was idle if the old backend had some, or if it joins a Service.
        joined_services = switch.new.selectors - new_in_base.selectors
        return bool(self._base_sources(switch.old) or joined_services)

    def _copies_serving_its_traffic(self, stopped: Backend) -> list[Backend]:
        """Return the running copies of a stopped backend that have all its traffic, even if they had it before."""
        if self._head_sources(stopped):
            return []
        traffic = self._base_sources(self.before[stopped.address]) - self._idle_after
        return [twin for twin in self._active_copies(stopped) if traffic <= self._head_sources(twin)]

    def _active_copies(self, idle: Backend) -> Iterator[Backend]:
        """Yield the backends in use that are versions of the same component, or run the same program."""
        for other in self.after.values():
            if other is idle or other.is_stopped:
                continue
            if other.component == idle.component:
                yield other
                continue
            is_behind_same_services = other.selectors and other.selectors >= idle.selectors
            is_in_use = self._head_sources(other) or is_behind_same_services
            if is_in_use and _run_same_program(idle, other):
                yield other

    def _had_main_share(self, old: Backend, twin: Backend) -> bool:
        """Return whether `old` shared its traffic with the twin, and was more than a canary."""
        old_twin = self.before.get(twin.address, twin)
        active_sources = self._base_sources(old) - self._idle_after
        shared_services = old.selectors & old_twin.selectors
        was_canary = (old.replicas or 0) < (old_twin.replicas or 0)
        return bool(active_sources or shared_services) and not was_canary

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
    # A standby is the new backend before the switch, or the old one after it. One at 0 replicas suggests blue-green.
    standbys = [standby for standby in (switch.old_standby, switch.new_standby) if standby]
    if any(standby.is_stopped for standby in standbys):
        return True
    # Traffic also moves between unlike services that both keep running, such as to a maintenance page and back.
    both_keep_running = len(standbys) == 2
    return are_similar if both_keep_running else _run_same_program(old, new)


def _run_same_program(first: Backend, second: Backend) -> bool:
    if not first.program or first.program != second.program:
        return False
    return _role_settings(first) == _role_settings(second)


def _do_same_work(old: Backend, new: Backend, switched_names: Sequence[str]) -> bool:
    """Return whether two workers are copies: same scope, similar names, and the same program and settings.

    Their variables may differ in the release, and in which of the other switched workloads (`api-blue`) they name.
    """
    if old.address.scope != new.address.scope or _words(old.component).isdisjoint(_words(new.component)):
        return False
    if not old.program or (old.program, old.configuration) != (new.program, new.configuration):
        return False
    others = set(switched_names) - {old.address.name, new.address.name}  # a worker's own name may select its job
    return _job_settings(old, others) == _job_settings(new, others)


def _job_settings(backend: Backend, switched_names: set[str]) -> dict[str, list[str]]:
    """Return the words in each environment variable that may select a worker's job, for comparing two workers.

    Telemetry variables are ignored. So are `switched_names`, the workloads (such as `api-blue`) that switch with it.
    """
    return {
        name: [word for word in re.findall(r"[\w-]+", value) if word not in switched_names]
        for name, value in _role_variables(backend)
        if word_set("telemetry in a setting").isdisjoint(_words(name))
    }


def _role_variables(backend: Backend) -> list[tuple[str, str]]:
    """Return the environment variables that may select what a backend does: all but those that name a release."""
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
