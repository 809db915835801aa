"""Computes request latency: as components declare it, as callers see it, and along a critical path."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Mapping
from functools import cached_property

from archlint.analysis.formulas.tail import NAMES, Quantiles, leaves, one_of, quantiles_of, slow_share
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.requests.units import is_made_with
from archlint.analysis.timing.critical_path import Path, Paths
from archlint.analysis.timing.retries import Retries
from archlint.analysis.timing.retry_policy import try_limit
from archlint.analysis.timing.slow_targets import rounds, time_held, tries_of_slow
from archlint.analysis.timing.steps import DIRECT, Transit
from archlint.analysis.values import Known
from archlint.manifest.absent import present
from archlint.manifest.field_paths import key_route
from archlint.system.elements import Call, Component, Flow, System, given, is_stated, stated, works


class Latencies:
    """Latency of the flows and services of a workspace."""

    def __init__(
        self, systems: Mapping[str, System], retries: Retries, between_regions: Callable[[Call], float] = lambda _: 0.0
    ) -> None:
        """Set up the latencies. `between_regions` gives the seconds of a call's round trip."""
        self._between_regions = between_regions
        self.systems = systems
        self.retries = retries
        self._quantiles: dict[Component, Quantiles] = {}
        self._seen_by_caller: dict[Call, Quantiles] = {}

    def quantiles(self, component: Component) -> Quantiles:
        """Return the latency that the component declares."""
        if component not in self._quantiles:
            self._quantiles[component] = quantiles_of(component)
        return self._quantiles[component]

    @cached_property
    def as_promised(self) -> Latencies:
        """Return these latencies if each component that declares none is as slow as its `slo` or `sla` allows."""
        return _LatenciesAtSlo(self.systems, self.retries, self._between_regions)

    def at_entry(self, flow: Flow) -> Quantiles:
        """Return the latency that the entry declares for the flow's operation, or else for all its requests."""
        if flow.entry is None:
            return Quantiles()
        if flow.spec.operation is not None:
            operation_latency = quantiles_of(flow.entry, key_route("operations", flow.spec.operation, "latency"))
            if operation_latency.points:
                return operation_latency
        return self.quantiles(flow.entry)

    def seen_by_caller(self, call: Call) -> Quantiles:
        """Return the latency of one call: that of any of its targets, and no longer than the caller waits."""
        if call not in self._seen_by_caller:
            self._seen_by_caller[call] = self._compute_call_latency(call)
        return self._seen_by_caller[call]

    def _compute_call_latency(self, call: Call) -> Quantiles:
        longest_wait = time_held(call, self.retries)
        limit = longest_wait.value if isinstance(longest_wait, Known) else math.inf
        if not call.targets:
            return Quantiles(longest=limit)
        latency = one_of([self.quantiles(target) for target in call.targets])
        hedge = call.spec.hedge
        if is_stated(hedge) and works(hedge):
            latency = latency.hedged(hedge.after or 0.0)
        return latency.no_longer_than(limit)

    def timed_out(self, call: Call) -> float | None:
        """Return the minimum share of the call's requests in which all attempts time out, if these are independent.

        Return None if only a mean latency above the timeout shows that many do.
        """
        limit = try_limit(call)
        attempts = tries_of_slow(call)
        latency = one_of([self.quantiles(target) for target in call.targets])
        if not isinstance(limit, Known) or not isinstance(attempts, Known):
            return 0.0
        if not latency.points and exceeds(latency.mean, limit.value):
            return None
        chance_one_times_out = latency.exceeding(limit.value)
        chance_all_time_out = math.pow(chance_one_times_out, attempts.value)
        responses_per_request = leaves(call)
        return slow_share(chance_all_time_out, responses_per_request)

    def bounds(self, promiser: Flow | Component, q: float, promised: float) -> LatencyBounds:
        return LatencyBounds(self, promiser, q, promised)

    def path(self, flow: Flow) -> Path | None:
        """Return the flow's critical path, including optional calls, or None if the flow has no entry."""
        return None if flow.entry is None else self._paths.of(flow.entry, flow)

    def path_of(self, component: Component) -> Path:
        """Return the critical path of a request to the component, whatever its flow."""
        return self._paths.of(component, flow=None)

    @cached_property
    def _paths(self) -> Paths:
        systems = self.systems.values()
        entries = [flow.entry for system in systems for flow in system.flows.values() if flow.entry is not None]
        components = (component for system in systems for component in system.components.values())
        return Paths(entries, components, self.seen_by_caller, self._transit)

    def _transit(self, call: Call) -> Transit:
        """Return what the call spends on its way: the round trip between regions, and the proxies."""
        seconds = self._between_regions(call)
        if seconds or call.through:
            return Transit(seconds, self.of_proxies(call.through))
        return DIRECT

    def of_proxies(self, networks: Iterable[Component]) -> tuple[Quantiles, ...]:
        """Return the declared latency of each of the networks."""
        return tuple(map(self.quantiles, networks))

    def mean_of_others(self, call: Call) -> float:
        """Return the known mean seconds that a request making this call spends on the caller's other calls."""
        total = 0.0
        for sibling in call.caller.calls:
            in_parallel = call.spec.stage is not None and sibling.spec.stage == call.spec.stage
            if sibling is not call and not in_parallel and sibling.follows_request and is_made_with(sibling, call):
                total += float(sibling.spec.share) * rounds(sibling) * self.seen_by_caller(sibling).mean
        return total


class LatencyBounds:
    """Bounds on a flow's or service's latency at the quantile `q`, to compare with a target of `promised` seconds.

    LAW063 reports the first of these values that is too high. `slo` shows `least` and `most`.
    """

    def __init__(self, latencies: Latencies, promiser: Flow | Component, q: float, promised: float) -> None:
        self._q = q
        self._target = promised
        self._networks: dict[Component, Quantiles] = {}
        if isinstance(promiser, Flow):
            self.path = given(latencies.path(promiser))
            self._entry = latencies.at_entry(promiser)
            self._networks = {network: latencies.quantiles(network) for network in promiser.through}
        else:
            self.path = latencies.path_of(promiser)
            self._entry = latencies.quantiles(promiser)

    @property
    def largest_part(self) -> float:
        """Return a lower bound in seconds: the entry's latency or the slowest single call's, whichever is larger."""
        return max(self._entry.least(self._q), self.path.least(self._q))

    @property
    def slowest_call(self) -> Call | None:
        """Return the slowest call on the path, or None if the entry's own declared latency is at least as high."""
        exceeds_entry_latency = self.path.least(self._q) > self._entry.least(self._q)
        step = self.path.slowest(self._q) if exceeds_entry_latency else None
        return None if step is None else step.call

    @property
    def least_by_network(self) -> dict[Component, float]:
        """Return the minimum latency of each network in front of the entry, in seconds."""
        return {network: latency.least(self._q) for network, latency in self._networks.items()}

    @property
    def in_networks(self) -> float:
        """Return the seconds of all networks before the entry."""
        return Transit(proxies=tuple(self._networks.values())).at(self._q)

    @property
    def most_at_entry(self) -> float:
        """Return the upper bound in seconds from the entry's declared latency (calls included), or infinity."""
        return self._entry.most(self._q)

    @property
    def is_kept_at_entry(self) -> bool:
        """Return whether the entry's declared latency meets the target. If so, the sum of its calls is ignored."""
        return not exceeds(self.most_at_entry, self._target)

    @property
    def least_by_mean(self) -> float:
        """Return the lower bound in seconds that follows from the calls' mean latencies."""
        # If the entry's declared latency meets the target, it overrides any estimate from its calls.
        return 0.0 if self.is_kept_at_entry else self.path.least_by_mean(self._q)

    @property
    def mean_at_entry(self) -> float:
        """Return the mean seconds of all requests to the entry; 0 for the median, which may well be lower."""
        return self._entry.mean if self._q > 0.5 else 0.0

    @property
    def most_of_calls(self) -> float:
        """Return the seconds if each call is at its own quantile; infinity if one declares none."""
        # A call of unknown latency only has a timeout, which doesn't count as a latency.
        return math.inf if self.path.has_open_ends else self.path.if_slow_together(self._q)

    @property
    def least(self) -> float:
        """Return the lower bound on the latency in seconds: the highest of the individual lower bounds."""
        return max(self.largest_part, self.least_by_mean, *self.least_by_network.values())

    @property
    def mean(self) -> float:
        """Return the mean seconds of the entry, or of its calls if these take longer and it declares no quantile."""
        return max(self.mean_at_entry, self.path.mean if self.most_at_entry == math.inf else 0.0)

    @property
    def most(self) -> float:
        """Return the upper bound in seconds, including the networks in front of the entry, or infinity.

        The entry's declared latency counts, or otherwise that of its calls, but never less than the mean.
        """
        most = self.most_at_entry
        entry_latency_is_unknown = most == math.inf
        if entry_latency_is_unknown and self.path.leaves:
            most = self.most_of_calls
        return max(most, self.mean) + self.in_networks


class _LatenciesAtSlo(Latencies):
    def quantiles(self, component: Component) -> Quantiles:
        """Return the component's declared latency or, if it declares none, the latency of its `slo` or `sla`."""
        measured = super().quantiles(component)
        if measured.points:
            return measured
        points = []
        for name, q in NAMES.items():
            slo_target = present(stated(component.spec, f"slo.latency_{name}"))
            target = slo_target or stated(component.spec, f"sla.latency_{name}")
            if isinstance(target, float | int):
                points.append((q, float(target)))
        return Quantiles(tuple(points), mean=measured.mean)
