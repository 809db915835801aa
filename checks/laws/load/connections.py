"""Connections: how fast new ones open, and which side closes an idle one first."""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import dataclass  # noqa: TID251

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, at_least, at_most, quotient, round_down
from archlint.analysis.load.connections.callers import connects_each_time, reuses_ports
from archlint.analysis.machines import is_managed
from archlint.analysis.technology import does
from archlint.analysis.timing.balancers import as_balancer
from archlint.analysis.timing.proxies import idle_timeout
from archlint.analysis.timing.retry_policy import is_retried, retried_on
from archlint.analysis.usage.resources import up_to_peak
from archlint.plugin import (
    INFO,
    WARNING,
    Call,
    Clear,
    Element,
    Evidence,
    Finding,
    Flow,
    Network,
    NotApplicable,
    Options,
    Related,
    Remedy,
    Service,
    Trait,
    Unknown,
    check,
    edit,
    either,
    need,
    quoted_edit,
    show,
    stated,
)
from archlint.system.implied_calls import way_in
from archlint.system.naming import name_element, name_targets

IDLE = "connections.idle_timeout"


@dataclass(frozen=True, slots=True)
class Ports(Options):
    """The options for ports: how many an instance has for one address, and how long a closed one stays taken.

    `time_wait` is in seconds. The defaults are those of Linux.
    """

    ephemeral_ports: int = 28232
    time_wait: float = 60.0

    @property
    def new_connections(self) -> float:
        """Return how many connections per second an instance can open before it runs out of ports."""
        return self.ephemeral_ports / self.time_wait if self.time_wait else math.inf


def _has_connection_settings(call: Call | Flow) -> bool:
    """Return whether the call or flow declares enough about its connections or idle timeouts to be checked."""
    if isinstance(call, Flow):
        ends = (*call.through, call.entry) if call.through and call.entry is not None else ()
        return any(stated(end.spec, "idle_timeout") is not None for end in ends)
    if call.spec.phase == "runtime" and connects_each_time(call):
        return True
    if call.spec.phase != "runtime" or (call.spec.connections is None and not call.through):
        return False
    settings = (call.spec.connections, *(stated(end.spec, "idle_timeout") for end in (*call.through, *call.targets)))
    return any(setting is not None for setting in settings)


@check(
    "LAW026",
    "connection-churn",
    severity=WARNING,
    applies=_has_connection_settings,
    options=Ports,
    mentions=("connections", "through", "pool"),
    harm=2,
    when=4,
    causes=("target.connections",),
    traits=(Trait.GROWS_WITH_LOAD,),
)
def connection_churn(call_or_flow: Call | Flow, analyses: Analyses, options: Ports) -> Iterator[Finding]:
    """Calls fail because ports run out or idle connections close too early.

    What it finds: Two connection problems.

    - Port exhaustion: an instance opens more connections in 60s than it has ephemeral ports (28,232 on Linux). This
      applies to calls with `connections: {reuse: false}` or only `pool: none`. A closed connection holds its port for
      60s, unless the caller's `settings` include `net.ipv4.tcp_tw_reuse: 1`.
    - Idle timeout mismatch: a server closes idle connections before its client does, or at the same time. The call's
      `connections.idle_timeout` (or `connections.lifetime`, if shorter) is compared with the `idle_timeout` of the
      target and of each network on the path. A flow's networks are compared with its entry point in the same way. An
      ALB or NLB uses its default if none is set.

    A mismatch isn't reported if the call retries on `reset` or on all failures. Equal timeouts behind a load balancer
    that retries resets are reported as info.

    Why it matters: When no port is free, calls fail immediately with "cannot assign requested address", even though
    everything looks idle. When the server closes idle connections first, some requests are sent on a closing connection
    and fail for no visible reason.

    At 3 AM: One host has tens of thousands of sockets in TIME_WAIT, or sporadic 502 errors appear at night when traffic
    is low. Reuse connections, and raise the server's idle timeout above its load balancer's.

    How to fix: Reuse connections. Set the shortest idle timeout on the client, and a longer one at each hop towards the
    server.

    When it is wrong: The calls go to many addresses, and the port limit applies to each address separately.

    Sources: J. D. C. Little, "A Proof for the Queuing Formula L = lambda W", Operations Research 9(3), 1961; IETF,
    RFC 9293, section 3.6 (TIME-WAIT), 2022; Linux kernel documentation, ip_local_port_range,
    https://docs.kernel.org/networking/ip-sysctl.html; Amazon Web Services, "Troubleshoot your Application Load
    Balancers" (HTTP 502), 2024.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web:
            replicas: 2
            load: {peak: 1000/s}
            calls: [{to: stock, access: read, connections: {reuse: false}}]
          stock: {}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web:
            replicas: 3
            load: {peak: 1000/s}
            calls: [{to: stock, access: read, connections: {reuse: false}}]
          stock: {}
    """
    call = way_in(call_or_flow) if isinstance(call_or_flow, Flow) else call_or_flow
    if call is None:
        raise NotApplicable
    yield from _idle_timeout_findings(call)
    if connects_each_time(call) and not reuses_ports(call.caller):
        yield from _port_exhaustion_findings(call, analyses, options)
    missing = [name for pair in _connections_on_path(call) for name in pair.missing]
    if missing:
        raise Unknown(*missing)


def _port_exhaustion_findings(call: Call, analyses: Analyses, options: Ports) -> Iterator[Finding]:
    rate, count = need(call, analyses.load.of_call(call), analyses.capacity.most_at_peak(call.caller))
    ports_per_call = options.time_wait / max(1, len(call.targets))
    usage = up_to_peak(call, rate * ports_per_call, options.ephemeral_ports, max(1, count), analyses.load)
    rate_per_instance = rate * usage.multiple / usage.running
    ports_taken = rate_per_instance * ports_per_call
    if ports_taken <= options.ephemeral_ports:
        # The instance count above is an upper bound, so passing requires the exact one.
        need(call, analyses.capacity.instances_at_peak(call.caller))
        return
    yield Finding(
        at=call,
        field="connections.reuse",
        summary=f"'{call.caller.label}' runs out of ephemeral ports",
        message=(
            f"Each '{call.caller.label}' instance calls {name_targets(call)} at {show(rate_per_instance, '/s')} with a "
            f"new connection per call. That ties up {show(ports_taken, 'ephemeral ports')}, but only "
            f"{show(options.ephemeral_ports)} are available"
        ),
        exposure=quotient(ports_taken, options.ephemeral_ports),
        evidence=(
            Evidence("new connections of an instance", rate_per_instance, "/s"),
            Evidence("time that a port is taken", options.time_wait, "s"),
            Evidence("ports taken", ports_taken),
            Evidence("ephemeral ports", options.ephemeral_ports),
        ),
        formula="ports in use = new connections per second per instance x TIME_WAIT duration",
        clears=(Clear("connections.reuse", 1, "true", WARNING),),
        remedy="Reuse connections (" + quoted_edit("connections.reuse: true") + ").",
    )


FORWARDING_KINDS = frozenset({"backbone", "firewall", "nat", "resolver", "vpn"})
"""Kinds of networks that track a connection between others and open none."""


class _Connection(Struct, frozen=True):
    """The two ends of one connection, with their idle timeouts in seconds."""

    client: Element
    client_timeout: float | None
    server: Element
    server_timeout: float | None

    @property
    def missing(self) -> tuple[str, ...]:
        """Return the path of the server's idle timeout field, if only the client sets one."""
        if self.client_timeout is None or self.server_timeout is not None:
            return ()
        return (f"{self.server.path[0]}.*.idle_timeout",)


def _connections_on_path(call: Call) -> Iterator[_Connection]:
    """Yield each connection between the caller, the networks that the call passes and its targets."""
    client: Element = call
    client_timeout = _timeout_seconds(stated(call.spec, IDLE))
    lifetime = _timeout_seconds(stated(call.spec, "connections.lifetime"))
    if lifetime is not None:
        # A connection can't be idle for longer than its lifetime.
        client_timeout = lifetime if client_timeout is None else min(client_timeout, lifetime)
    # A network becomes the next hop's client, unless it only forwards connections or has no idle timeout.
    for network in call.through:
        server_timeout = _timeout_seconds(idle_timeout(network))
        if server_timeout is not None:
            yield _Connection(client, client_timeout, network, server_timeout)
            if stated(network.spec, "kind") not in FORWARDING_KINDS and not does(network, "forwards-connections"):
                client, client_timeout = network, server_timeout
    for target in call.targets:
        if isinstance(target, Service):
            yield _Connection(client, client_timeout, target, _timeout_seconds(stated(target.spec, "idle_timeout")))


def _timeout_seconds(value: float | str | None) -> float | None:
    """Return a timeout in seconds: infinity for "none", and None if it is unset."""
    if value == "none":
        return math.inf
    return None if value is None else float(value)


def _idle_timeout_findings(call: Call) -> Iterator[Finding]:
    """Yield a finding for each server on the path that closes idle connections no later than its client."""
    if _retries_resets(call):
        return
    for connection in _connections_on_path(call):
        client = connection.client
        client_timeout = connection.client_timeout
        server = connection.server
        server_timeout = connection.server_timeout
        if client_timeout is None or server_timeout is None:
            continue
        if server_timeout > client_timeout or client_timeout == server_timeout == math.inf:
            continue
        name = call.caller.label if client is call else client.name
        client_text = (
            "never closes them" if client_timeout == math.inf else f"keeps them open for {show(client_timeout, 's')}"
        )
        yield Finding(
            at=server,
            field="idle_timeout",
            severity=INFO if server_timeout == client_timeout and _balancer_retries_resets(client) else None,
            summary=f"'{server.name}' closes connections '{name}' still uses",
            message=(
                f"'{server.name}' closes idle connections after {show(server_timeout, 's')}, but '{name}' "
                f"{client_text}. Some requests fail because they reuse a connection just as it closes"
            ),
            exposure=client_timeout / server_timeout if server_timeout and client_timeout < math.inf else None,
            evidence=(
                Evidence("client's idle timeout", client_timeout, "s"),
                Evidence("server's idle timeout", server_timeout, "s"),
            ),
            formula="server's idle timeout > client's idle timeout",
            clears=tuple(_shorter_timeout_clears(call, client, server_timeout)),
            remedy=_idle_remedy(call, client, client_timeout, server, server_timeout),
            related=(Related(client, "opens the connection", _idle_timeout_field(call, client)),),
            key=name,
        )


def _balancer_retries_resets(client: Element) -> bool:
    balancer = as_balancer(client) if isinstance(client, Network) else None
    return balancer is not None and balancer.retries_on("reset", writes=False)


def _retries_resets(call: Call) -> bool:
    return is_retried(call) and not {"reset", "any"}.isdisjoint(retried_on(call))


def _idle_timeout_field(call: Call, client: Element) -> str:
    return IDLE if client is call else "idle_timeout"


def _idle_remedy(call: Call, client: Element, client_timeout: float, server: Element, server_timeout: float) -> Remedy:
    """Return the advice that lets the client close an idle connection before the server does."""
    client_name = name_element(call) if client is call else f"'{client.name}'"
    limit = round_down(server_timeout * NEAR, "s").text
    shorter = f"Set `{_idle_timeout_field(call, client)}` on {client_name} to " + edit(
        _idle_timeout_field(call, client), limit, client
    )
    # The timeout of a network is often fixed, and affects all that passes it.
    if client_timeout == math.inf or not isinstance(server, Service):
        return either(shorter)
    longer = f"Set `idle_timeout` on '{server.name}' to " + edit(
        "idle_timeout", at_least(client_timeout / NEAR, "s").text, server
    )
    if not isinstance(client, Network):
        return either(shorter, longer)
    # A managed load balancer also ends slow requests after its idle timeout, so don't advise shortening it.
    return either(longer, "" if is_managed(client) else shorter)


def _shorter_timeout_clears(call: Call, client: Element, server_timeout: float) -> Iterator[Clear]:
    """Yield an idle timeout for the client that is just below the server's."""
    shorter_timeout = at_most(server_timeout * 0.999, "s")
    if server_timeout < math.inf and shorter_timeout.value > 0:
        yield Clear(_idle_timeout_field(call, client), shorter_timeout.value, shorter_timeout.text, WARNING, at=client)
