"""Computes how long requests wait while some components hang.

A call to a hung component waits until its timeout. So do the callers above it, up to their own timeouts.
"""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping

from msgspec import Struct, field

from archlint.analysis.cascades.answers import FailureRates
from archlint.analysis.cascades.held_slots import holds_a_slot, is_bounded
from archlint.analysis.cascades.occupancy import FullPool
from archlint.analysis.formulas.graph import postorder
from archlint.analysis.requests.graph import RequestGraph
from archlint.analysis.requests.kinds import stages
from archlint.analysis.requests.paths import share_of
from archlint.analysis.technology import served_at
from archlint.analysis.timing.proxies import default_wait
from archlint.analysis.timing.retry_policy import path_limit, request_limit, try_limit
from archlint.analysis.timing.slow_targets import rounds, time_waited
from archlint.analysis.values import Known
from archlint.system.elements import Cache, Call, Component, Dependency, Flow, Topic, given, works
lazy from archlint.analysis.load.capacity import Capacity
lazy from archlint.analysis.timing.retries import Retries

type Wait = Mapping[float, float]
"""The share of requests by the seconds that they wait."""

NO_WAIT: Wait = {0.0: 1.0}
MOST_TIMES = 32
"""The most different waits that are kept. Beyond it, the longer waits are merged at their mean."""


class DelaySources(Struct, frozen=True):
    """What makes calls wait.

    With `down`, the components that are down hang. `shares` has the share of hung instances of other components.
    `pools` has the full pool that each call waits for. With `unstated`, a call that declares no timeout has none;
    without, its wait is 0. `servers` has, by call, the pooler or store that has too few connections.
    """

    down: bool = True
    shares: Mapping[Component, float] = field(default_factory=dict)
    pools: Mapping[Call, FullPool] = field(default_factory=dict)
    unstated: bool = False
    servers: Mapping[Call, FullPool] = field(default_factory=dict)


def mean(wait: Wait) -> float:
    """Return the mean wait in seconds."""
    return math.fsum(seconds * share for seconds, share in wait.items())


class Delays:
    """The waits of the requests of one flow, or of any flow. By default, all that is down in `answers` hangs.

    `of_call` has the wait of each waiting call, per request that makes the call and has a connection. `unknown` has the
    calls that declare no time limit. If `shared` gives the waits of any flow, these two and `of_component` have only
    what differs from flow to flow.
    """

    def __init__(
        self,
        answers: FailureRates,
        ways: RequestGraph,
        capacity: Capacity,
        retries: Retries,
        flow: Flow | None,
        shared: Delays | None = None,
        hanging: DelaySources | None = None,
    ) -> None:
        self._hanging = hanging or DelaySources()
        self._answers = answers
        self._graph = ways
        self._capacity = capacity
        self._retries = retries
        self.flow = flow
        self._entry = None if flow is None else flow.entry
        self._shared = shared
        self.of_component: dict[Component, Wait] = {}
        self.of_call: dict[Call, Wait] = {}
        self.unknown: list[Call] = []
        starts = answers.callers if self._entry is None else (self._entry,)
        for component in postorder(self._without_shared(starts), self._next_to_solve):
            self.of_component[component] = self._compute_wait(component)

    def for_flow(self, flow: Flow | None) -> Delays:
        """Return one flow's waits, reusing those that all flows share. For None, return the shared waits."""
        if flow is None:
            return self
        return Delays(
            self._answers, self._graph, self._capacity, self._retries, flow, shared=self, hanging=self._hanging
        )

    def wait(self, component: Component) -> Wait:
        """Return the component's distribution of waits, as a mapping from seconds to the share of requests."""
        if self._shared is not None and component not in self._answers.differing:
            return self._shared.wait(component)
        return self.of_component.get(component, NO_WAIT)

    def called(self, component: Component) -> Iterator[Component]:
        """Yield the components that a request to this one may wait for: targets of `calls`, or a cache's store."""
        if isinstance(component, Cache) and component.backed_by in self._answers.callers:
            yield given(component.backed_by)
        yield from (target for call, _ in self.calls(component) for target in call.targets)

    def calls(self, component: Component) -> Iterator[tuple[Call, Dependency]]:
        """Yield the calls that a request to the component may have to wait for, each with its edge.

        Calls that a bulkhead or circuit breaker rejects quickly are left out.
        """
        if self._answers.is_down(component):
            return
        for edge in self._graph.out_of(component, self.flow, entered=component is self._entry):
            call = self._graph.awaited_on(edge)
            if call is None or not holds_a_slot(call):
                continue
            leads_to_loss = any(hop in self._answers.callers for hop in (*edge.targets, *call.through))
            is_queued = call in self._hanging.pools or call in self._hanging.servers
            if (leads_to_loss or is_queued) and not is_bounded(call, self._capacity):
                yield call, edge

    def share(self, edge: Dependency) -> float:
        """Return the share of the requests to the edge's source that take the edge."""
        return min(1.0, share_of(edge, self.flow if edge.source is self._entry else None))

    def hangs(self, call: Call) -> bool:
        """Return whether the call's own targets, a network on its way or its broker hang, not only their callees."""
        intermediaries = (*call.through, *(target.broker for target in call.targets if isinstance(target, Topic)))
        return self._hanging.down and (all(map(self._is_hung, call.targets)) or any(map(self._is_hung, intermediaries)))

    def _is_hung(self, target: Component) -> bool:
        """Return whether the target is down, or something that it runs on or depends on without a call."""
        return any(map(self._answers.is_down, postorder((target,), self._hosts_and_hard_dependencies)))

    def _hosts_and_hard_dependencies(self, component: Component) -> Iterator[Component]:
        """Yield what the component runs on or depends on without a call, unless something takes over for that."""
        for edge in self._graph.out_of(component, None, entered=False):
            if edge.kind in ("runs_on", "depends_on") and edge.hard and len(edge.targets) == 1:
                yield from (host for host in edge.targets if not self._answers.taking_over(host))

    def of_admitted(self, call: Call) -> Wait:
        """Return the wait of the requests that make the call, and that neither a bulkhead nor a pool holds back."""
        if self.hangs(call):
            return self._wait_of_hung_call(call)
        wait = _add_pool_wait(self._wait_from_targets(call), self._hanging.servers.get(call))
        hung_share = self._hung_share_of_call(call)
        if not hung_share:
            return wait
        # A hung call has a single wait time, which is the mapping's only key.
        (hung_wait,) = self._wait_of_hung_call(call)
        attempt_timeout = try_limit(call)
        if isinstance(attempt_timeout, Known) and hung_share < 1:
            # A retry may reach a healthy instance, after 1 / (1 - hung_share) timeouts on average.
            hung_wait = min(hung_wait, attempt_timeout.value * rounds(call) / (1 - hung_share))
        other_waits = [(seconds, share * (1 - hung_share)) for seconds, share in wait.items()]
        return _merge_waits([(hung_wait, hung_share), *other_waits])

    def _hung_share_of_call(self, call: Call) -> float:
        """Return the share of the call's attempts that hang, at one of its targets or at a network on the way."""
        share = max([self._hung_share(call, hop) for hop in (*call.targets, *call.through)], default=0.0)
        # Without outlier ejection, each hung target keeps getting its share of the calls.
        if self._hanging.down and len(call.targets) > 1 and not works(call.spec.outlier_ejection):
            hung_targets = sum(map(self._is_hung, call.targets))
            return max(share, hung_targets / len(call.targets))
        return share

    def _hung_share(self, call: Call, target: Component) -> float:
        """Return the share of attempts that hang at the target, on hung instances or on cache misses."""
        store = target.backed_by if isinstance(target, Cache) else None
        if store is not None and self._hanging.down and self._is_hung(store) and _waits_for_misses(call):
            return self._miss_share(target)
        return self._hanging.shares.get(served_at(target), 0.0) / len(call.targets)

    def _miss_share(self, cache: Component) -> float:
        return next(self._answers.share(edge, None) for edge in cache.outgoing if edge.kind == "backed_by")

    def _next_to_solve(self, component: Component) -> Iterable[Component]:
        """Return the components that this one waits for and whose waits are not shared with other flows."""
        return self._without_shared(self.called(component))

    def _without_shared(self, components: Iterable[Component]) -> Iterable[Component]:
        """Return the components whose waits must be computed, because they can't be reused from those of all flows."""
        if self._shared is None:
            return components
        flow_specific = self._answers.differing
        return filter(flow_specific.__contains__, components)

    def _compute_wait(self, component: Component) -> Wait:
        """Return the wait of a request to the component, and record the wait of each of its calls."""
        if isinstance(component, Cache) and component.backed_by is not None:
            return _wait_of_share(self.wait(component.backed_by), self._miss_share(component))
        waits: dict[Call, Wait] = {}
        for call, edge in self.calls(component):
            wait = self.of_admitted(call)
            self.of_call[call] = wait
            waits[call] = _wait_of_share(_add_pool_wait(wait, self._hanging.pools.get(call)), self.share(edge))
        total = NO_WAIT
        # A stage's calls run in parallel, so its slowest one counts. The stages' waits add up.
        for stage in stages(waits):
            slowest = max((waits[call] for call in stage), key=mean)
            total = _merge_waits(
                (elapsed + seconds, elapsed_share * share)
                for elapsed, elapsed_share in total.items()
                for seconds, share in slowest.items()
            )
        return total

    def _wait_of_hung_call(self, call: Call) -> Wait:
        """Return the wait of a call whose target hangs: its time limit, plus that of each fallback that hangs too.

        All requests wait equally long, so the result maps one number of seconds to a share of 1.
        """
        limit = time_waited(call, self._retries)
        if not isinstance(limit, Known):
            limit = try_limit(call)  # at least one attempt
        if not isinstance(limit, Known):
            self.unknown.append(call)
            default_proxy_timeout, _proxy = default_wait(call)
            limit_of_proxy = min(default_proxy_timeout, path_limit(call))
            unset_means_no_timeout = self._hanging.unstated
            return {limit_of_proxy: 1.0} if unset_means_no_timeout else NO_WAIT
        seconds = limit.value
        for spec, fallback in zip(call.fallback_steps, call.fallbacks, strict=True):
            if fallback is None or not self._is_hung(fallback):
                break
            seconds += spec.timeout if isinstance(spec.timeout, float) else 0.0
        return {seconds: 1.0}

    def _wait_from_targets(self, call: Call) -> Wait:
        """Return the wait that the call inherits from its targets. If one attempt times out, all of them do."""
        attempt_timeout = try_limit(call)
        total_limit = time_waited(call, self._retries)
        limit = attempt_timeout.value if isinstance(attempt_timeout, Known) else math.inf
        longest = total_limit.value if isinstance(total_limit, Known) else limit * rounds(call)
        working = [target for target in call.targets if not self._answers.is_down(target)]
        if not working or not _waits_for_misses(call):
            return NO_WAIT
        waits = []
        for target in working:
            target_limit = request_limit(target)
            for seconds, share in self.wait(target).items():
                one_attempt = min(seconds, target_limit)
                waited = longest if one_attempt > limit else min(longest, one_attempt * rounds(call))
                waits.append((waited, share / len(working)))
        return _merge_waits(waits)


def _waits_for_misses(call: Call) -> bool:
    """Return whether the call also waits for cache misses. It doesn't if the caller reads the store itself."""
    cache = call.target
    return not isinstance(cache, Cache) or not any(cache.backed_by in sibling.targets for sibling in call.caller.calls)


def _wait_of_share(wait: Wait, share: float) -> Wait:
    """Return the wait of all requests, if only this share of them has the wait and the rest has none."""
    return _merge_waits([(0.0, 1 - share), *((seconds, part * share) for seconds, part in wait.items())])


def _add_pool_wait(wait: Wait, pool: FullPool | None) -> Wait:
    """Return the wait with a full pool in front: all wait for a connection, and some then for the answer."""
    if pool is None:
        return wait
    wait_for_answer = _wait_of_share(wait, 1 - pool.refused)
    return _merge_waits((pool.wait + seconds, share) for seconds, share in wait_for_answer.items())


def _merge_waits(parts: Iterable[tuple[float, float]]) -> Wait:
    """Return a Wait from pairs of seconds and share, with at most MOST_TIMES different times."""
    shares: defaultdict[float, float] = defaultdict(float)
    for seconds, share in parts:
        if share > 0:
            shares[seconds] += share
    if len(shares) > MOST_TIMES:
        # Merge the longest waits into one, at their mean.
        longest = {seconds: shares.pop(seconds) for seconds in sorted(shares)[MOST_TIMES - 1 :]}
        shares[mean(longest) / sum(longest.values())] += sum(longest.values())
    return shares
