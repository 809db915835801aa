"""Computes the measures of balancers, gateways, proxies and poolers. archlint/knowledge/measures.py defines them."""

from __future__ import annotations

from collections import defaultdict

from archlint.analysis.formulas.tail import covers_p99
from archlint.analysis.limits.figures import (
    Figure,
    Found,
    MeasureTable,
    Relation,
    Subject,
    Term,
    missing_if,
    of_field,
    ratio,
)
from archlint.analysis.limits.measures.members import connections
from archlint.analysis.limits.slow_answers import asked_through, routes_of, slow_answers
from archlint.analysis.load.connections.callers import calls_at, mean_time, most_instances
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Cache, Client, Component, External, Network, Service, stated


def upstream_wait(subject: Subject) -> Found:
    """Yield, for each target and operation behind the network, the seconds that the network must wait."""
    network = subject.component
    for target, requests in asked_through(network).items():
        answers = slow_answers(target, requests)
        if not answers:
            yield Unknown("services.*.latency.p99")
        for time, field in answers:
            _, slowest_field = answers[0]
            yield Figure(
                time, target, field, "upstream_wait", of=(network,),
                missing=missing_if(not covers_p99(slowest_field), "services.*.latency.p99"),
                relation=Relation(unit="s"), owners=(network,),
            )  # fmt: skip


def route_request_rate(subject: Subject) -> Found:
    """Yield the requests per second on the busiest route of a gateway, whose throttle counts each route alone.

    Requests for one target and operation are assumed to take one route.
    """
    load = subject.load
    network = subject.component
    flows = [flow for flow in network.system.flows.values() if network in flow.through and flow.spec.peak]
    routes: dict[object, float] = defaultdict(float)
    for flow in flows:
        routes[flow.entry, flow.spec.operation] += flow.spec.peak or 0.0
    for call in routes_of(network) or calls_at(network):
        # The flows already count the clients' requests.
        is_counted = flows and isinstance(call.caller, Client)
        if not is_counted and isinstance(rate := load.of_call_at_least(call), Known):
            routes[call.target, None] += rate.value
    total = load.requests(network)
    missing = total.fields if isinstance(total, Unknown) else ()
    if busiest := max(routes.values(), default=load.at_least(network)):
        assumes = "all these requests use the same route"
        yield Figure(busiest, network, None, "request_rate", missing=missing, assumes=assumes)
    elif missing:
        yield Unknown(*missing)


def keyed_request_rate(subject: Subject) -> Found:
    """Yield the gateway's requests per second, on the assumption that each needs an API key."""
    # API keys can be made at run time, and a method may need none. So no file proves that usage plans are full.
    network = subject.component
    total = subject.load.requests(network)
    missing = total.fields if isinstance(total, Unknown) else ()
    if rate := subject.load.at_least(network):
        assumes = "every request needs an API key, and this rate is the total across all keys"
        yield Figure(rate, network, None, "request_rate", missing=missing, assumes=assumes)
    elif missing:
        yield Unknown(*missing)


def network_throughput(subject: Subject) -> Found:
    """Yield the bytes per second of the requests and responses that pass the network."""
    load = subject.load
    network = subject.component
    total = 0.0
    missing = set[str]()
    for call in calls_at(network):
        rate = load.of_call(call)
        spec = call.spec
        missing.update(rate.fields if isinstance(rate, Unknown) else ())
        missing.update(missing_if(spec.payload is None, "services.*.calls.payload"))
        missing.update(missing_if(spec.response is None, "services.*.calls.response"))
        if isinstance(rate, Known):
            total += rate.value * ((spec.payload or 0.0) + (spec.response or 0.0))
    if total:
        yield Figure(
            total, network, "load", "network_throughput", formula="sum of rate x (payload + response)",
            missing=tuple(sorted(missing)),
        )  # fmt: skip
    elif missing:
        yield Unknown(*missing)


def requests_in_flight(subject: Subject) -> Found:
    """Yield the requests that the network holds at once, by Little's law: rate x mean latency of each target."""
    load = subject.load
    network = subject.component
    total = 0.0
    missing = set[str]()
    for call in calls_at(network):
        rate = load.of_call(call)
        targets = [target for target in call.targets if target is not network]
        mean = mean_time(targets[0]) if len(targets) == 1 else None
        missing.update(rate.fields if isinstance(rate, Unknown) else ())
        missing.update(missing_if(mean is None, "services.*.latency.mean"))
        total += rate.value * mean if isinstance(rate, Known) and mean is not None else 0.0
    if total:
        yield Figure(
            total, network, "load", "requests_in_flight",
            formula="sum of rate x mean latency of the target", missing=tuple(sorted(missing)),
        )  # fmt: skip
    elif missing:
        yield Unknown(*missing)


def targets(subject: Subject) -> Found:
    """Yield the maximum instances behind the network, over all its targets."""
    network = subject.component
    counts = [(target, most_instances(target)) for target in asked_through(network)]
    known = [(target, count.value) for target, count in counts if isinstance(count, Known)]
    missing = sorted({name for _, count in counts if isinstance(count, Unknown) for name in count.fields})
    if known:
        yield Figure(
            sum(count for _, count in known), network, "", "targets",
            terms=tuple(Term(f"of {target.label}", count) for target, count in known),
            formula="sum of max instances + deploy surge", missing=tuple(missing),
        )  # fmt: skip
    elif missing:
        yield Unknown(*missing)


def target_groups(subject: Subject) -> Found:
    """Yield the number of components behind the network."""
    targets_behind = asked_through(subject.component)
    if targets_behind:
        yield Figure(len(targets_behind), subject.component, "", "targets")


def proxies(subject: Subject) -> Found:
    """Yield the number of proxies of a mesh: one for each instance that calls or is called through it."""
    network = subject.component
    members: dict[Component, None] = {}
    for call in calls_at(network):
        members.update(dict.fromkeys((call.caller, *(target for target in call.targets if target is not network))))
    with_proxy = [member for member in members if not isinstance(member, Client)]
    counts = [most_instances(member) for member in with_proxy]
    total = sum(count.value for count in counts if isinstance(count, Known))
    missing = sorted({name for count in counts if isinstance(count, Unknown) for name in count.fields})
    if total:
        yield Figure(
            total, network, "", "proxies", formula="sum of max instances + deploy surge",
            missing=tuple(missing),
        )  # fmt: skip
    elif missing:
        yield Unknown(*missing)


def dns_ttl(subject: Subject) -> Found:
    network = subject.component
    ttl = stated(getattr(network.system.manifest, "operations", None), "dns.ttl")
    if isinstance(ttl, int | float):
        yield Figure(float(ttl), network, None, "dns_ttl", of=(network.system.name,))


_PROXIES = (Network, Service, Cache, External)
"""The sections in which a proxy or gateway may be written."""

NETWORK_MEASURES: MeasureTable = {
    "client_connections": ((Network,), connections),
    "client_connections_per_node": ((Network,), ratio(connections, "", "nodes",
                                                      "connections_per_node", whole=True)),
    "dns_ttl": ((Network,), dns_ttl),
    "network_idle_timeout": (_PROXIES, of_field("idle_timeout", "network_idle_timeout", "s")),
    "network_throughput": ((Network,), network_throughput),
    "network_timeout": (_PROXIES, of_field("timeout", "network_timeout", "s")),
    "proxies": ((Network,), proxies),
    "requests_in_flight": ((Network,), requests_in_flight),
    "requests_in_flight_per_node": ((Network,), ratio(requests_in_flight, "", "nodes", "requests_in_flight_per_node")),
    "keyed_request_rate": (_PROXIES, keyed_request_rate),
    "route_request_rate": (_PROXIES, route_request_rate),
    "server_connections": ((Network,), of_field("connections.max", "server_connections")),
    "target_groups": (_PROXIES, target_groups),
    "targets": (_PROXIES, targets),
    "upstream_wait": (_PROXIES, upstream_wait),
}  # fmt: skip
"""For each measure: the kinds of component that have it, and the function that computes it."""
