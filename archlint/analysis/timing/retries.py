"""Computes how long retries last: for one call, under its callers' deadlines, and with one idempotency key."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cached_property

from msgspec import Struct

from archlint.analysis.formulas.graph import Graph, postorder, strongly_connected_components
from archlint.analysis.memo import once
from archlint.analysis.requests.kinds import consumes_causing, may_cause, may_lead_to
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.timing.retry_policy import (
    NO_TIMEOUT,
    UNLIMITED,
    attempts,
    has_deadline,
    limit_on_call,
    longest_duration,
    request_limit,
    request_limit_on,
    try_limit,
    waits,
)
from archlint.analysis.values import Derived, Known, Unknown, combine, gather
from archlint.system.elements import NONE, Call, Component, Consume, System, Topic, given
lazy from archlint.analysis.timing.caller_deadlines import caller_deadlines
lazy from archlint.analysis.timing.library_defaults import retry_schedule


class _CallOnly(Struct, frozen=True):
    """A graph node for a call without the calls that cause it."""

    call: Call


class Retries:
    """The retry horizons of the calls and idempotency keys of a workspace, in seconds."""

    def __init__(self, systems: Mapping[str, System]) -> None:
        self.systems = systems

    def horizon(self, call: Call) -> Derived[float]:
        """Return the maximum seconds from the call's first attempt to the end of its last, which may be infinite.

        An unknown propagated deadline is ignored, so the result is then an upper bound.
        """
        attempt_count = attempts(call)
        attempt_timeout = try_limit(call)
        cap = self.cap(call)
        limit = cap.value if isinstance(cap, Known) else math.inf
        with_backoff = combine(longest_duration, attempt_count, attempt_timeout, waits(call))
        if isinstance(with_backoff, Known):
            return Known(min(with_backoff.value, limit), "derived", with_backoff.sources)
        # The backoff isn't needed if the attempts alone reach the limit.
        without_backoff = combine(
            lambda count, time: longest_duration(count, time, waits=0.0), attempt_count, attempt_timeout
        )
        if isinstance(without_backoff, Known) and without_backoff.value >= limit:
            return Known(limit, "derived", without_backoff.sources)
        return with_backoff

    def least_horizon(self, call: Call) -> float:
        """Return a lower bound of the horizon, counting unset or infinite timeouts and unset waits as 0."""
        whole = self._repeat_horizon(call)
        if isinstance(whole, Known):
            return whole.value
        attempt_count = _known_or_zero(attempts(call)) or 1.0
        limit = _known_or_zero(try_limit(call))
        attempt_timeout = limit if limit < math.inf else 0.0
        return longest_duration(
            attempt_count, attempt_timeout, _known_or_zero(waits(call)), _known_or_zero(self.cap(call))
        )

    @once
    def _repeat_horizon(self, call: Call) -> Derived[float]:
        """Return the seconds over which the call can be retried."""
        horizon = self.horizon(call)
        # An attempt that never ends is not sent again, so only the waits count.
        if _known_or_zero(horizon) == math.inf:
            return combine(
                lambda attempt_count: longest_duration(attempt_count, one_try=0.0, waits=_known_or_zero(waits(call))),
                attempts(call),
            )
        return horizon

    @once
    def cap(self, call: Call) -> Derived[float]:
        """Return the time limit for all attempts together: a total timeout, or the end of the caller's request.

        The limit is infinite if there is none, and unknown if a propagated deadline is unknown.
        """
        limit = min(call.total_timeout, limit_on_call(call)) if call.follows_request else call.total_timeout
        if not has_deadline(call):
            return Known(limit, "derived")
        return combine(lambda deadline: min(limit, deadline), self.deadline_of(call))

    def deadline_of(self, call: Call) -> Derived[float]:
        """Return the longest upstream deadline, in seconds, among the requests that can lead to this call."""
        caller = call.caller
        if caller.consumes:  # nobody waits for a message
            return Known(request_limit_on(call), "derived")
        if not restriction_of(call):
            return self.caller_deadline(caller)
        # Only some flows or operations make the call, so only the incoming calls for those count.
        incoming = caller.incoming_calls
        limits = [self._attempt_deadline(outer) for outer in incoming if may_cause(outer, call)]
        if len(limits) == len(incoming):
            return self.caller_deadline(caller)
        if not limits or any(isinstance(limit, Unknown) for limit in limits):
            return NO_TIMEOUT
        longest_upstream = max(map(_known_or_zero, limits))
        return Known(min(longest_upstream, request_limit(caller)), "derived")

    def _attempt_deadline(self, call: Call) -> Derived[float]:
        """Return how long the caller waits for one attempt: its timeout, or its own deadline if that is propagated."""
        timeout = Known(math.inf) if call.spec.asynchronous else try_limit(call)
        if not has_deadline(call):
            return timeout
        inherited = self.caller_deadline(call.caller)
        return combine(min, timeout, inherited) if isinstance(timeout, Known) else inherited

    def caller_deadline(self, component: Component) -> Derived[float]:
        """Return the longest time that a caller waits for the component's response.

        This is the largest time limit of an attempt among its callers, each capped by the deadline that its own caller
        propagates. It is infinite if nobody waits: for clients, jobs, messages and asynchronous calls.
        """
        return self._caller_deadlines.get(component, NO_TIMEOUT)

    def is_endless(self, component: Component) -> bool:
        """Return whether some caller certainly waits for the component forever."""
        deadline = self.caller_deadline(component)
        return isinstance(deadline, Known) and deadline.value == math.inf

    def key_horizon(self, call: Call) -> Derived[float]:
        """Return the maximum seconds over which the call can repeat one idempotency key.

        This is the horizon of the outermost caller that passes on the same key (matched by name), plus redeliveries of
        the messages that trigger such a caller. It is unknown if the call doesn't set a key.
        """
        return self._key_horizons.get(call) or Unknown("idempotency.key")

    def least_key_horizon(self, call: Call) -> float:
        """Return a lower bound on the seconds over which the call can repeat one idempotency key."""
        horizon = self._least_key_horizons.get(call)
        return horizon.value if isinstance(horizon, Known) else 0.0

    @cached_property
    def _caller_deadlines(self) -> dict[Component, Derived[float]]:
        return caller_deadlines(self.systems)

    @cached_property
    def _key_horizons(self) -> dict[object, Derived[float]]:
        """Return for each call the seconds over which it, or a call upstream, can repeat an idempotency key."""
        return self._propagate_horizons(self._own_horizon)

    @cached_property
    def _least_key_horizons(self) -> dict[object, Derived[float]]:
        """Return for each call a lower bound on the seconds over which its idempotency key can be repeated."""
        return self._propagate_horizons(self._least_own_horizon)

    @cached_property
    def _key_graph_order(self) -> list[tuple[list[object], list[object]]]:
        """Return each strongly connected group of the idempotency key graph with its callers' nodes, callers first.

        The nodes are the calls with keys, and the pairs of (component, key) between them.
        """
        graph: Graph[object] = Graph()
        for system in self.systems.values():
            for call in system.calls:
                key = key_of(call)
                if key is None:
                    continue
                # Edges point upstream, to where the key comes from.
                if restriction_of(call):
                    # Only some requests make this call, so link it directly to the upstream calls of those.
                    graph.add_edge(call, call)  # adds the node, even if there are none
                    for outer in self._calls_passing_key(call):
                        graph.add_edge(call, _CallOnly(outer))
                else:
                    graph.add_edge(call, (call.caller, key))
                for target in call.targets:
                    graph.add_edge((target, key), call)
        return [
            (members, [node for member in members for node in graph.successors(member)])
            for members in strongly_connected_components(graph)
        ]

    def _calls_passing_key(self, call: Call) -> Iterable[Call]:
        """Return the upstream calls that pass the same idempotency key on to this call, over any number of hops.

        Only some flows or operations make the call, so upstream calls that belong to others are left out.
        """

        def direct_callers(inner: Call) -> Iterator[Call]:
            """Yield the calls one hop before `inner` that have the same key, and whose requests can get to `call`."""
            for outer in inner.caller.incoming_calls:
                if key_of(outer) == key_of(call) and may_lead_to(outer, inner, call):
                    yield outer

        return postorder(list(direct_callers(call)), direct_callers)

    def _propagate_horizons(self, horizon_of: Callable[[object], Derived[float]]) -> dict[object, Derived[float]]:
        """Return for each node the longest retry period among itself and all calls that pass its idempotency key on."""
        horizons: dict[object, Derived[float]] = {}
        for members, callers in self._key_graph_order:
            calls = (node.call if isinstance(node, _CallOnly) else node for node in members)
            own_horizons = list(map(horizon_of, calls))
            upstream_horizons = [horizons[node] for node in callers if node in horizons]
            longest = combine(lambda *times: max(times), *own_horizons, *upstream_horizons)
            horizons.update(dict.fromkeys(members, longest))  # the members of a cycle share one value
        return horizons

    def _own_horizon(self, node: object) -> Derived[float]:
        """Return the call's retry horizon plus the longest redelivery of a message that causes it; 0 for no call."""
        if not isinstance(node, Call):
            return Known(0.0)
        redeliveries = [redelivery(consume) for consume in consumes_causing(node)] or [Known(0.0)]
        return combine(lambda horizon, times: horizon + max(times), self._repeat_horizon(node), gather(redeliveries))

    def _least_own_horizon(self, node: object) -> Derived[float]:
        """Return a call's retry period plus its longest message redelivery, counting unknown times as 0."""
        if not isinstance(node, Call):
            return Known(0.0)
        longest_redelivery = max(
            (_known_or_zero(redelivery(consume)) for consume in consumes_causing(node)), default=0.0
        )
        return Known(self.least_horizon(node) + longest_redelivery)


def _known_or_zero(time: Derived[float]) -> float:
    return time.value if isinstance(time, Known) else 0.0


def key_of(call: Call) -> str | None:
    """Return the name of the call's idempotency key, or None if it declares none."""
    return getattr(call.spec.idempotency, "key", None)


@once
def redelivery(consume: Consume) -> Derived[float]:
    """Return the longest time from the first to the last delivery of one message, in seconds.

    This is max_deliveries x lease plus the delays between them, or the topic's retention if deliveries are unlimited.
    The retention of the dead letter topic is added if its messages are redriven.
    """
    return combine(
        lambda deliveries, dead_letters: deliveries + dead_letters,
        _time_until_dead_letter(consume),
        _time_in_dead_letters(consume),
    )


def _time_until_dead_letter(consume: Consume) -> Derived[float]:
    """Return the seconds that all deliveries of one failing message take."""
    max_deliveries = consume.spec.max_deliveries
    lease = consume.spec.lease
    if lease is None and consume.spec.retry_delay is not None:
        lease = 0.0  # the consumer reports a failure, and waits for no lease
    if max_deliveries == 1:
        return Known(0.0)
    if max_deliveries == "unlimited":
        return _retention(consume.topic)
    values_by_field = {"consumes.*.max_deliveries": max_deliveries, "consumes.*.lease": lease}
    missing = [name for name, value in values_by_field.items() if value is None]
    return (
        Unknown(*missing)
        if missing
        else Known(time_of_deliveries(consume, given(max_deliveries), given(lease)), "derived")
    )


def time_of_deliveries(consume: Consume, count: int, lease: float) -> float:
    """Return the seconds that `count` failed deliveries of one message take."""
    delay = consume.spec.retry_delay
    if not delay:
        return count * lease
    # The longest delay may be the last step of a known backoff, whose earlier steps are shorter.
    schedule = retry_schedule(consume.consumer, consume, count)
    return count * lease + ((count - 1) * delay if schedule is None else schedule.seconds_of(count))


def _time_in_dead_letters(consume: Consume) -> Derived[float]:
    """Return how long a message can wait in the dead letter topic before it is redriven, or 0 without redrive."""
    letters = consume.spec.dead_letter
    redrive = consume.spec.redrive
    if letters is None or letters == NONE or redrive is False:
        return Known(0.0)
    return Unknown("consumes.*.redrive") if redrive is None else _retention(consume.dead_letter)


def _retention(topic: Topic | None) -> Derived[float]:
    """Return the seconds that a message can stay in the topic."""
    retention: float | str | None = None if topic is None else topic.spec.retention
    # A queue without history drops messages by age, or never.
    if retention == NONE and topic is not None:
        retention = topic.spec.max_age or UNLIMITED
    if retention is None:
        return Unknown("brokers.*.topics.*.retention")
    return Known(math.inf if retention == UNLIMITED else float(retention))
