"""Assembles the sections of a design's manifest, and drafts its system, topology, flows and operations."""

from __future__ import annotations

import itertools
from collections.abc import Iterator

from archlint.design.assumed import Assumed
from archlint.design.drafting.buckets import jobs
from archlint.design.drafting.entries import (
    CONNECTION_LIFETIME,
    balancer_zones,
    clients,
    connection_rate,
    networks,
    networks_of_flow,
)
from archlint.design.drafting.fields import (
    MEASURE,
    Fields,
    flows_of,
    mark_if_assumed,
    mean_value,
    peak_value,
    team_names,
)
from archlint.design.drafting.indexes import projections
from archlint.design.drafting.messages import brokers
from archlint.design.drafting.protection import with_protection
from archlint.design.drafting.services import services
from archlint.design.drafting.stores import caches, datastores
from archlint.design.plan import Plan
from archlint.design.quantities import amount, exact, written, written_share
from archlint.design.requirements import External
from archlint.design.workload import objective_of
from archlint.knowledge.planning.places import region_of


def manifest_of(plan: Plan) -> Fields:
    """Return the sections of the plan's manifest, in the usual order of a manifest."""
    operators = int(sum(share for _, share in plan.staff_tasks) / len(team_names(plan)))
    size = Assumed(6 + operators, "a typical small team" + (", plus operations staff" if operators else ""))
    team = {"size": size, "on_call": True}
    sections = {
        "archlint": 1,
        "system": _system_section(plan),
        "teams": dict.fromkeys(team_names(plan), team),
        "topology": _topology_section(plan),
        "clients": clients(plan),
        "networks": dict(networks(plan)),
        "services": dict(services(plan)),
        "datastores": dict(datastores(plan)),
        "caches": caches(plan),
        "brokers": brokers(plan),
        "externals": {external.name: _external_fields(external) for external in plan.asked.externals},
        "jobs": jobs(plan),
        "projections": projections(plan),
        "flows": dict(_flows(plan)),
        "changes": {"code": _CHANGES},
        "operations": _operations_section(plan),
    }
    return {name: section for name, section in with_protection(plan, sections).items() if section}


def _system_section(plan: Plan) -> Fields:
    requirements = plan.asked
    fields: Fields = {"name": requirements.name}
    if requirements.domain is not None:
        fields["domain"] = requirements.domain
    fields["growth"] = mark_if_assumed(plan, written(plan.load.growth, "growth"), "growth")
    if requirements.users is not None:
        fields["users"] = amount(requirements.users)
    if requirements.budget is not None:
        fields["budget"] = exact(requirements.budget, "money")
    if requirements.requires:
        fields["requires"] = list(requirements.requires)
    if requirements.surge is not None:
        fields["surge"] = exact(max(1.0, requirements.surge), "multiple")
    return fields


def _topology_section(plan: Plan) -> Fields:
    regions = {region: {"zones": _zones_in_region(plan, region)} for region in plan.layout.regions}
    links = list(_links(plan))
    return {"regions": regions, "links": links} if links else {"regions": regions}


def _zones_in_region(plan: Plan, region: str) -> list[str]:
    return [zone for zone in balancer_zones(plan) if region_of(zone) == region]


def _links(plan: Plan) -> Iterator[Assumed]:
    """Yield the assumed round trip time and transfer price between each pair of zones and each pair of regions."""
    offers = plan.offers
    zone_price = f"{1e9 * offers.between_zones:g} USD/GB"
    region_price = f"{1e9 * offers.price(None, 'to-region'):g} USD/GB"
    for region in plan.layout.regions:
        for ends in itertools.combinations(_zones_in_region(plan, region), 2):
            yield Assumed({"between": ends, "rtt": "1ms", "price": zone_price}, "typical between zones; list price")
    for ends in itertools.combinations(plan.layout.regions, 2):
        link = {"between": ends, "rtt": written(offers.round_trip(*ends), "duration"), "price": region_price}
        yield Assumed(link, "cloudping.co, 2023, or your `round_trips`; list price")


def _external_fields(external: External) -> Fields:
    p99 = exact(external.p99, "duration")
    measured = {
        "availability": Assumed("99.9%", MEASURE)
        if external.availability is None
        else written_share(external.availability),
        "latency_p99": Assumed(p99, MEASURE) if external.latency_p99 is None else p99,
    }
    fields: Fields = {"provider": external.name, "measured": measured}
    if external.rate_limit is not None:
        fields["rate_limit"] = exact(external.rate_limit, "rate")
    return fields | {"cost": Assumed("none", "the budget excludes third-party fees")}


def _flows(plan: Plan) -> Iterator[tuple[str, Fields]]:
    """Yield the name and manifest fields of each flow, and of `connect` if there is a gateway."""
    for name, rate in flows_of(plan).items():
        yield name, _flow(plan, networks_of_flow(plan, name), rate)
    if plan.gateway is not None:
        at_gateway = {"entry": "gateway", "peak": connection_rate(plan)}
        yield "connect", _flow(plan, ["edge"], plan.load.connections / CONNECTION_LIFETIME) | at_gateway


def _flow(plan: Plan, through: list[str], rate: float) -> Fields:
    """Return the manifest fields of a flow with this peak rate that enters at `api`, with the required SLO."""
    objective = objective_of(plan.asked)
    latency = plan.asked.latency_p99
    slo = {} if objective is None else {"availability": f"{100 * objective:.10g}%"}
    if latency is not None:
        slo["latency_p99"] = exact(latency, "duration")
    return {
        "entry": "api",
        **({"through": through} if through else {}),
        "peak": peak_value(plan, rate),
        "mean": mean_value(plan, rate),
        **({"slo": {**slo, "window": "30d"}} if slo else {}),
    }


_DORA = "DORA, Accelerate State of DevOps 2024: elite teams"
_CHANGES = {
    "per": Assumed("1/day", _DORA),
    "failure_rate": Assumed("5%", _DORA),
    "restore": Assumed("15m", "an automatic rollback; measure it"),
    "scope": "region",
    "steps": ["1%", "10%", "50%"],
    "bake": "15m",
    "rollback": "automatic",
    "validated": True,
}


def _operations_section(plan: Plan) -> Fields:
    source = "assumes an alert and an on-call response within an hour; set your own times"
    detection = Assumed("10s" if "RealTimeMetrics" in plan.load.needs else "2m", source)
    signals = ["latency", "traffic", "errors", "saturation"]
    if "DistributedTracing" in plan.load.needs:
        signals.append("traces")
    return {
        "monitoring": {"signals": signals, "out_of_band": True, "detection": detection},
        "response": Assumed({"acknowledge": "5m", "mitigate": "30m"}, source),
        "alerts": {"slo_burn": True, "runbooks": True},
        **({"dns": {"ttl": "10s"}} if plan.layout.is_multi_region else {}),
    }
