"""Drafts the way into a design: its users, the edge, the balancer, and the gateway that holds connections."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.design.assumed import Assumed
from archlint.design.drafting.fields import (
    EDGE_TEAM,
    RAISED,
    Fields,
    access_of,
    flows_of,
    mark_if_assumed,
    mean_value,
    owner,
    peak_value,
    product_fields,
    raised_limits,
    size_fields,
    timeout_of,
)
from archlint.design.plan import RECONNECT, REROUTING, Plan
from archlint.design.quantities import amount, exact, rounded_up, written
from archlint.knowledge.planning.places import zones_in

CONNECTION_LIFETIME = 1800.0
"""Seconds that a connection stays open: an estimate."""


def balancer_zones(plan: Plan) -> list[str]:
    """Return the zones of the balancer: those of the layout, plus a spare one in each region that has only one."""
    layout = plan.layout
    # A managed balancer cannot be created in one zone, so it gets a second, in which nothing else runs.
    spare = [
        next((zone for zone in zones_in(region) if zone not in layout.all_zones), None) for region in layout.regions
    ]
    return sorted((*layout.all_zones, *filter(None, spare))) if layout.zones == 1 else list(layout.all_zones)


def networks_of_flow(plan: Plan, flow: str) -> list[str]:
    """Return the names of the networks that the requests of a flow pass through."""
    names = []
    if plan.choice.edge and (flow == "read" or plan.asked.excess == "wait"):
        names.append("pages")  # the CDN caches reads, or holds the waiting room
    if not plan.choice.serverless or plan.cloud.gateway is not None:
        names.append("edge")
    return names


def clients(plan: Plan) -> Fields:
    """Return the manifest's `clients` section: the users, and the listeners that keep connections open."""
    users = {"users": {"calls": list(_user_calls(plan))}}
    if plan.gateway is None:
        return users
    time = written(RECONNECT, "duration")
    connect = {"to": "gateway", "access": "read", "timeout": "5s", "retries": "none", "protocol": "websocket"}
    listeners = {
        "concurrent": amount(plan.load.connections),
        "requests_per_start": 1,
        "reconnect": {"within": time, "jitter": time},
        "calls": [connect | {"rate": connection_rate(plan)} | size_fields(plan, "read")],
    }
    return users | {"listeners": listeners}


def connection_rate(plan: Plan) -> Assumed:
    """Return the assumed rate of new connections."""
    return Assumed(written(plan.load.connections / CONNECTION_LIFETIME, "rate"), "a connection lasts 30m; measure it")


def _user_timeout(plan: Plan) -> float:
    """Return the users' timeout in seconds: at least 1s, twice the latency target, and twice a slow write."""
    return rounded_up(max(1.0, 2 * (plan.asked.latency_p99 or 0), 2 * plan.p99 + 2 * timeout_of(plan.write)), 1)


def _user_calls(plan: Plan) -> Iterator[Fields]:
    """Yield the manifest fields of the users' calls: one for each flow, and for uploads and downloads of files."""
    load = plan.load
    for name, rate in flows_of(plan).items():
        call = {"access": access_of(name), "timeout": written(_user_timeout(plan), "duration"), "retries": "none"}
        yield {"to": "api", **call, "rate": peak_value(plan, rate, name), **size_fields(plan, name)}
    for access, key, rate in (("write", "uploads", load.uploads), ("read", "downloads", load.downloads)):
        if rate:
            call = {"to": "files", "access": access, "timeout": "30s", "retries": "none"}
            route = {"through": ["cdn"]} if access == "read" else {}
            yield (
                call
                | {"rate": mark_if_assumed(plan, exact(rate, "rate"), key)}
                | route
                | size_fields(plan, access, load.file_size, "file_size")
            )


def networks(plan: Plan) -> Iterator[tuple[str, Fields]]:
    """Yield the name and manifest fields of each network: the CDN for pages, the balancer or gateway, the CDN."""
    load = plan.load
    if plan.choice.edge:
        yield "pages", _page_cdn(plan)
    if not plan.choice.serverless:
        yield "edge", _balancer(plan) | _rate_limit_fields(plan, "shed")
    elif (gateway := plan.cloud.gateway) is not None:
        fields = {
            "description": gateway.name,
            "owner": owner(plan, EDGE_TEAM),
            "kind": "gateway",
            **product_fields(gateway),
        }
        fields["zones"] = list(plan.layout.all_zones)
        yield "edge", fields | _rate_limit_fields(plan, "shed")
    if load.downloads:
        yield "cdn", _cdn(plan, "Files", load.downloads, load.file_size)


def _rate_limit_fields(plan: Plan, excess: str) -> Fields:
    """Return a `rate_limit` at the peak if the requirements handle excess load in this way, else nothing."""
    return {"rate_limit": exact(plan.load.peak, "rate")} if plan.asked.excess == excess else {}


def _balancer(plan: Plan) -> Fields:
    """Return the manifest fields of the load balancer."""
    balancer = plan.cloud.balancer
    return {
        "description": balancer.name
        + (f" in each region, behind {plan.cloud.router}" if plan.layout.is_multi_region else ""),
        "owner": owner(plan, EDGE_TEAM),
        "kind": "balancer",
        **_balancer_billing_fields(plan),
        "tier": "critical",
        "zones": balancer_zones(plan),
        **_rerouting_fields(plan),
        **raised_limits(plan, balancer.technology, targets=(plan.service.count, "")),
        "idle_timeout": written(max(60.0, _user_timeout(plan)), "duration"),
        "health_check": {"kind": "balancer", "interval": "5s", "timeout": "2s", "failures": 2},
    }


def _rerouting_fields(plan: Plan) -> Fields:
    """Return the `failover` by which traffic moves to another region's load balancer; nothing in one region."""
    if not plan.layout.is_multi_region:
        return {}
    time = Assumed(written(REROUTING, "duration"), "rerouting to another region; test it")
    return {"failover": {"automatic": True, "time": time}}


def _balancer_billing_fields(plan: Plan) -> Fields:
    """Return the fields that name the balancer's product, with the capacity units that the provider bills."""
    load = plan.load
    balancer = plan.cloud.balancer
    open_connections = load.connections * load.mean_share
    bytes_per_second = load.peak * load.mean_share * load.record_size
    # AWS and Azure bill a unit for 3,000 or 2,500 open connections, and Azure also for 2.22 Mbit/s.
    if plan.offers.provider == "azure":
        units = max(open_connections / 2500, bytes_per_second / (2.22e6 / 8)) / len(plan.layout.regions)
        return product_fields(balancer, capacity_units=math.ceil(units))
    if plan.offers.provider == "aws" and open_connections:
        billing = {"total": {"unit for connections": math.ceil(open_connections / 3000)}}
        return product_fields(balancer) | {"billing": billing}
    return product_fields(balancer)


def _page_cdn(plan: Plan) -> Fields:
    """Return the manifest fields of the CDN that caches pages or holds the waiting room."""
    load = plan.load
    purposes = []
    if load.cdn_served_reads:
        purposes.append(f"Serves {written(load.cdn_served_reads, 'rate')} from cache, which the flows exclude")
    if plan.asked.excess == "wait":
        purposes.append("A waiting room admits users in order")
    rate = load.cdn_served_reads + (load.peak if plan.asked.excess == "wait" else load.reads)
    fields = _cdn(plan, ". ".join(purposes), rate, load.record_size) | {"zones": balancer_zones(plan)}
    return fields | _rate_limit_fields(plan, "wait")


def _cdn(plan: Plan, purpose: str, rate: float, size: float) -> Fields:
    """Return the manifest fields of a CDN that serves `rate` responses a second of `size` bytes for a `purpose`."""
    cdn = plan.cloud.cdn
    highest_rate = rate * max(plan.load.sizing_factor, plan.asked.surge or 1.0)
    return {
        "description": f"{cdn.name}. {purpose}",
        "owner": owner(plan, EDGE_TEAM),
        "kind": "cdn",
        **product_fields(cdn),
        "capacity": Assumed({"rate": written(max(250e3, 2 * highest_rate), "rate")}, RAISED),
        "load": {"peak": peak_value(plan, rate), "mean": mean_value(plan, rate)},
        **raised_limits(
            plan, cdn.technology, request_rate=(highest_rate, "/s"), data_rate=(highest_rate * size, "B/s")
        ),
    }
