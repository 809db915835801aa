"""Turns waits that a manifest does not write as calls into calls, so that one timeout calculation serves all.

These calls make no edges. Each has the place of the element that it is made from.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from archlint.manifest.fast_path.specs import section_reader
from archlint.system.elements import NONE, Cache, Call, Caller, Client, Component, Flow, Publish


def ways_in(entry: Component) -> dict[Flow, Call]:
    """Return a synthetic call for each chain of networks through which flows reach `entry`.

    The key is the first flow, by name, that uses the chain.
    """
    flows_by_networks: dict[tuple[Component, ...], list[Flow]] = {}
    for flow in entry.entered_by:
        if flow.through:
            flows_by_networks.setdefault(flow.through, []).append(flow)
    if not flows_by_networks:
        return {}
    # A real call through the same networks has more detail, so it replaces the synthetic call.
    for edge in entry.incoming:
        if isinstance(edge.item, Call):
            flows_by_networks.pop(edge.item.through, None)
    return dict(_entry_call(entry, flows) for flows in flows_by_networks.values())


def _entry_call(entry: Component, flows: list[Flow]) -> tuple[Flow, Call]:
    """Return the first of the flows by name, and a call from their users through their networks to `entry`."""
    first = min(flows, key=lambda flow: flow.name)
    users = Client(first.system, first.through[0].name, first.path, None)
    call = Call(users, first.path, _call_spec(entry, only_in=[flow.name for flow in flows]))
    call.targets = (entry,)
    call.through = first.through
    return first, call


def is_way_in(call: Call) -> bool:
    """Return whether the call is a synthetic call from the users of a flow to its entry."""
    return call.path[0] == "flows"


def way_in(flow: Flow) -> Call | None:
    """Return the synthetic call from the flow's users through its networks to its entry.

    Returns None if the flow passes no network, or if another flow or a real call represents the same networks.
    """
    return ways_in(flow.entry).get(flow) if flow.through and flow.entry is not None else None


def to_fallbacks(call: Call) -> Iterator[Call]:
    """Yield a synthetic call to each fallback of `call` that declares a timeout.

    A request waits for each of them after the call has failed.
    """
    spec = call.spec
    for position, (fallback, target) in enumerate(zip(call.fallback_steps, call.fallbacks, strict=True)):
        if target is not None and fallback.timeout not in (None, NONE, 0):
            path: tuple[str | int, ...] = (*call.path, "fallback")
            if position > 0:  # later fallbacks are listed under the first one's `then`
                path = (*path, "then", position - 1)
            inherited = {name: getattr(spec, name) for name in ("only_in", "per_request", "parallel")}
            fallback_call = Call(
                call.caller, path, _call_spec(target, timeout=fallback.timeout, **inherited), call.operation
            )
            fallback_call.targets = (target,)
            yield fallback_call


def to_broker(publish: Publish, *, unstated: bool = False) -> Call | None:
    """Return the publish as a synthetic call to its topic, or None if no request waits for the broker's answer.

    Also returns None if the publish declares no timeout, unless `unstated` is true.
    """
    spec = publish.spec
    if not publish.is_awaited or publish.topic is None or (spec.timeout is None and not unstated):
        return None
    call_spec = _call_spec(publish.topic, timeout=spec.timeout, only_in=publish.made_for)
    call = Call(publish.publisher, publish.path, call_spec, publish.operation)
    call.targets = (publish.topic,)
    return call


def implied_waits(caller: Caller) -> Iterator[Call]:
    """Yield synthetic calls for the other waits of requests: reads after cache misses, and publishes with `acks`."""
    for call in caller.calls:
        if not call.follows_request:
            continue
        target = call.target
        if isinstance(target, Cache):
            yield from _reads_after_misses(call, target)
    for publish in caller.publishes:
        waits_for_ack = publish.spec.acks and publish.is_awaited
        is_per_request = publish.spec.rate is None
        if waits_for_ack and is_per_request and publish.topic is not None:
            yield _derived_call(publish, publish.topic.broker, "write", part=1.0)


def _reads_after_misses(call: Call, cache: Cache) -> Iterator[Call]:
    """Yield the read of the backing store that follows a miss in a cache-aside cache, if there is such a read."""
    store = cache.backed_by
    hit_ratio = cache.spec.hit_ratio
    if store is None or hit_ratio is None or hit_ratio == 1:
        return
    # The latency of a read-through cache already includes its misses.
    if cache.spec.strategy not in (None, "aside") or not call.reads:
        return
    # If the caller declares a read of the datastore, that call already covers its misses.
    if not any(store in other.targets and other.may_read for other in call.caller.calls):
        read = _derived_call(call, store, "read", 1 - hit_ratio)
        read.spec.__dict__.update(parallel=call.spec.parallel)
        yield read


def _derived_call(send: Call | Publish, target: Component, access: str, part: float) -> Call:
    """Return a synthetic call to `target`, made by the fraction `part` of the requests that make `send`."""
    share = 1.0 if send.spec.share is None else send.spec.share
    per_request = 1.0 if send.spec.per_request is None else send.spec.per_request
    spec = _call_spec(target, access=access, only_in=send.made_for, share=part * share, per_request=per_request)
    caller = send.caller if isinstance(send, Call) else send.publisher
    call = Call(caller, send.path, spec, send.operation)
    call.targets = (target,)
    return call


def at_start(caller: Caller) -> Iterator[Call]:
    """Yield a synthetic call for each `depends_on` of the phase startup or recovery.

    An instance calls what it needs to start at least once.
    """
    for dependency in caller.depends_on:
        phase = dependency.spec.phase
        # A declared call in that phase has more detail, so it takes precedence.
        has_real_call = any(call.targets == dependency.targets and call.spec.phase == phase for call in caller.calls)
        if phase in ("startup", "recovery") and dependency.targets and not has_real_call:
            call = Call(caller, dependency.path, _call_spec(dependency.targets[0], phase=phase))
            call.targets = dependency.targets
            yield call


def _call_spec(target: Component, **values: Any) -> Any:
    """Return the spec of a call to `target`. `values` are already canonical, and are not validated again."""
    # Parse a minimal call to get all defaults, then overwrite its fields.
    spec = section_reader("CallSpec")({"to": "target"})
    spec.__dict__.update(values, to=target.name)
    return spec
