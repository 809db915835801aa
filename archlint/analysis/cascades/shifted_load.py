"""Computes where load goes after a loss: to fallbacks, to other alternatives, past a cache, into retries.

Values are differences from the healthy state: a declared load stays, plus what the loss adds to it.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping

from archlint.analysis.load.overload.amplification import REPORTED
from archlint.analysis.load.rates.known_load import AssumedLoad, AssumedTraffic, defaults_of
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.rates.propagation import Amount, RunningSum, Solution, Traffic, solve
from archlint.analysis.load.rates.traffic import beyond_misses
from archlint.analysis.requests.optional_caches import store_behind_optional_cache
from archlint.analysis.timing.balancers import attempts_through_balancers, balancer_of
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Cache, Call, Component, Flow, Publish, System, given
from archlint.system.implied_calls import ways_in
lazy from archlint.analysis.cascades.answers import FailureRates

LEAST = 1e-12
"""A share below this is rounding error."""


class ShiftedTraffic(AssumedTraffic):
    """The traffic that arrives at each component, given which components answer.

    `defaults` must be those of the healthy load, or the difference between the two would count as shifted load.
    """

    def __init__(
        self,
        systems: Mapping[str, System],
        answers: FailureRates,
        tries: Callable[[Call], float],
        refused: Mapping[Component, float] | None = None,
        is_down: Callable[[Component], bool] | None = None,
        defaults: AssumedLoad | None = None,
    ) -> None:
        super().__init__(defaults or AssumedLoad(systems, {}), on_average=False)
        self._rejected = refused or {}
        self._answers = answers
        self._is_down = is_down or answers.is_stopped
        self._attempts = tries
        self._reached: dict[Call, list[tuple[Component, float]]] = {}
        self._calls: set[Call] | None = None

    def below(self, refusing: Iterable[Component], load: Load) -> dict[Component, Traffic]:
        """Return the traffic of only those components whose load the loss may change, which are few in a large system.

        They reject requests, get retries, gain or lose a call, or are downstream of a component that does.
        """
        self.links = load.traffic.links
        calls = {call: None for component in self._answers.touched for call in _calls_reaching(component)}
        retried_entries = (
            component
            for component in self._answers.touched
            if any(self._balancer_retries(flow) for flow in component.entered_by)
        )
        changed = dict.fromkeys((*refusing, *retried_entries))
        for call in calls:
            now = self.reached(call)
            before = super().reached(call)
            if now != before:
                changed.update({target: None for target, _ in (*now, *before)})
            if call.through and self.sent(call) > 1:
                changed.update(dict.fromkeys(call.through))
        self._add_downstream(changed, load)

        # Limit `collect` to the calls and systems that send load to the changed components.
        self._calls = {*calls, *(call for component in changed for call in _calls_reaching(component))}
        self.systems = self._systems_sending_to(changed)
        return {component: traffic for component, traffic in self.collect().items() if component in changed}

    def _add_downstream(self, components: dict[Component, None], load: Load) -> None:
        """Add to the ordered set `components` all that they send load to, directly or indirectly."""
        to_visit = list(components)
        for component in to_visit:
            for receiver in self._receivers_of(component, load):
                if receiver not in components:
                    components[receiver] = None
                    to_visit.append(receiver)

    def _systems_sending_to(self, components: Collection[Component]) -> dict[str, System]:
        """Return the systems that affect the load of these components. The others can be skipped."""
        senders = {call.system for call in self._calls or ()}
        for component in components:
            for receiver in (component, *component.hosted):
                senders.add(receiver.system)
                senders.update([edge.source.system for edge in receiver.incoming])
        for flows in self._entering.values():
            for flow in flows:
                if any(network in components for network in flow.through):
                    senders.add(flow.system)
        return {name: system for name, system in self.systems.items() if system in senders}

    def _receivers_of(self, component: Component, load: Load) -> Iterator[Component]:
        """Yield the components to which this one sends load."""
        yield from load.downstream.get(component, ())
        # Rates that do not follow the component's load count too, because they end when it is down.
        for call in getattr(component, "calls", ()):
            for target, _ in (*self.reached(call), *super().reached(call)):
                yield target
            yield from call.through
        yield from (publish.topic for publish in getattr(component, "publishes", ()) if publish.topic is not None)

    def serving(self, component: Component) -> float:
        """Return the share of its requests that the component accepts: 0 if it is down."""
        return 0.0 if self._is_down(component) else 1.0 - self._rejected.get(component, 0.0)

    def constant_rate(self, item: Call | Publish) -> Known[float] | Unknown | None:
        """Return the rate of a call or publish that does not follow its owner's load; 0 if the owner is down."""
        rate = super().constant_rate(item)
        if rate is not None and self._is_down(item.owner):
            return Known(0.0, "derived")
        return rate

    def _add_call(self, call: Call, traffic: dict[Component, Traffic]) -> None:
        if self._calls is None or call in self._calls:
            super()._add_call(call, traffic)

    def reached(self, call: Call) -> list[tuple[Component, float]]:
        """Return (component, n) for each component that gets 1/n of the call's rate after the loss.

        Reads go to the replicas that are left, and to the primary after the last replica is lost.
        """
        if call in self._reached:
            return self._reached[call]
        servers: list[tuple[Component, float]] = []
        self._reached[call] = servers
        for target, weight in self.asked(call):
            is_original_target = target in call.targets  # and not a fallback or failover target
            may_use_replicas = is_original_target or call.caller.kind == "client"
            replicas = self.answering(call, target) if may_use_replicas else [target]
            if not replicas:
                continue
            working = [replica for replica in replicas if not self._is_down(replica)] or [target]
            attempts_per_call = weight
            if is_original_target:
                attempts_per_call *= beyond_misses(call)  # cache misses are already counted through the cache
            servers += ((server, len(working) / attempts_per_call) for server in working)
        return servers

    def sent(self, call: Call) -> float:
        """Return how often one call passes the networks on its way, retries after failures included.

        The caller's retries pass the networks again. A balancer's retries begin behind the balancer.
        """
        failing = self._answers.none_of(call.targets) if call.spec.retries is not None else 0.0
        attempts_by_caller = self._attempts(call) / attempts_through_balancers(call, REPORTED)
        retries_by_caller = max(0.0, attempts_by_caller - 1)
        return 1.0 + failing * retries_by_caller

    def arriving(self, flow: Flow) -> float | None:
        """Return the flow's peak rate at its entry, with the retries of its balancer."""
        peak = super().arriving(flow)
        return peak and peak * (1 + self._balancer_retries(flow))

    def _balancer_retries(self, flow: Flow) -> float:
        """Return the mean number of further attempts that a balancer makes for each request of the flow."""
        balancer = balancer_of(flow)
        if balancer is None or balancer.attempts == 1 or flow.entry not in self._answers.touched:
            return 0.0
        entry_calls = (call for call in ways_in(given(flow.entry)).values() if call.through == flow.through)
        retries_per_failure = max(map(self._attempts, entry_calls), default=1.0) - 1
        if not retries_per_failure:
            return retries_per_failure
        return retries_per_failure * self._answers.failing(flow)

    def asked(self, call: Call) -> Iterator[tuple[Component, float]]:
        """Yield the components that a call reaches, each with its mean number of attempts: targets, then fallbacks."""
        answers = self._answers
        working = [server for target in call.targets for server in self._server_for(target)]
        for target in working or self._behind_optional_cache(call):
            failing = answers.failing(target)
            retries = failing * (self._attempts(call) - 1) if failing > LEAST else 0.0
            yield target, (1 + retries) / max(1, len(working))
            rejected_share = self._rejected.get(target)
            if isinstance(target, Cache) and rejected_share:
                # Requests for the keys on lost cache nodes go to the store.
                stores = self._pass_through_store(target) or self._behind_optional_cache(call)
                yield from (
                    (store, rejected_share / max(1, len(working))) for store in stores if store not in call.fallbacks
                )
        if call.fallbacks:
            yield from self._fallback_shares(call, tried=tuple(working) or call.targets)

    def _fallback_shares(self, call: Call, tried: tuple[Component, ...]) -> Iterator[tuple[Component, float]]:
        """Yield each working fallback of the call, with the share of requests that nothing before it has answered."""
        for fallback in call.fallbacks:
            unanswered = self._answers.none_of(tried)
            if fallback is None:
                return  # this fallback needs no component, so it always answers
            if unanswered <= LEAST:
                return
            tried = (*tried, fallback)
            for server in self._server_for(fallback):
                yield server, unanswered

    def _behind_optional_cache(self, call: Call) -> list[Component]:
        """Return, in a list, the working store that the caller asks when its optional cache fails."""
        store = store_behind_optional_cache(call)
        # A declared fallback to the store is counted with the other fallbacks.
        if store is None or store in call.fallbacks or self._is_down(store):
            return []
        return [store]

    def _server_for(self, target: Component) -> tuple[Component, ...]:
        """Return the target if it is up, or else its working substitute or the store behind a cache, or nothing."""
        if not self._is_down(target):
            return (target,)
        substitutes = self._answers.taking_over(target) or self._pass_through_store(target)
        return tuple(substitute for substitute in substitutes[:1] if not self._is_down(substitute))

    @staticmethod
    def _pass_through_store(cache: Component) -> list[Component]:
        """Return, in a list, the store behind a cache with `on_error: pass-through`."""
        if isinstance(cache, Cache) and cache.spec.on_error == "pass-through" and cache.backed_by:
            return [cache.backed_by]
        return []


def _calls_reaching(component: Component) -> Iterator[Call]:
    """Yield the calls to the component, and those to the store of which it is a replica."""
    primaries = (store for edge in component.outgoing if edge.kind == "replica_of" for store in edge.targets)
    return (edge.item for store in (component, *primaries) for edge in store.incoming if isinstance(edge.item, Call))


def shifted(
    load: Load,
    answers: FailureRates,
    tries: Callable[[Call], float],
    refused: Mapping[Component, float],
    is_down: Callable[[Component], bool] | None = None,
) -> Solution:
    """Return the load that arrives at each component after a loss, and the part that it handles.

    `tries` gives how often a request makes a call whose target answers with errors. `is_down` overrides which
    components get no load.
    """
    healthy = load.solution
    is_down = is_down or answers.is_stopped
    traffic = ShiftedTraffic(load.systems, answers, tries, refused, is_down, defaults_of(load)).below(
        (*refused, *answers.down_with_domains, *answers.without_hosts), load
    )

    def handled(component: Component, arriving: Amount) -> Amount:
        if component not in traffic:
            return healthy.handled.get(component, arriving)
        if is_down(component):
            return Amount(sources=1)  # a load that is known to be zero
        return offered(healthy, component, arriving, 1.0 - refused.get(component, 0.0))

    moved = solve(traffic, handled, cut=lambda component: False)
    return Solution({**healthy.arriving, **moved.arriving}, {**healthy.handled, **moved.handled})


def offered(healthy: Solution, component: Component, arriving: Amount, accepted: float = 1.0) -> Amount:
    """Return the component's healthy load plus the change in what arrives, times the `accepted` share."""
    before = healthy.arriving.get(component)
    usual = healthy.handled.get(component)
    if before is None or usual is None:
        return arriving
    return Amount(
        _shifted_part(usual.total, arriving.total, before.total, accepted),
        _shifted_part(usual.reads, arriving.reads, before.reads, accepted),
        _shifted_part(usual.writes, arriving.writes, before.writes, accepted),
        sources=max(arriving.sources, usual.sources),
    )


def _shifted_part(usual: RunningSum, arriving: RunningSum, before: RunningSum, accepted: float) -> RunningSum:
    """Return the `usual` load plus the change in arriving load, for the `accepted` share of requests; at least 0."""
    return RunningSum(max(0.0, usual.value + arriving.value - before.value) * accepted, usual.complete)
