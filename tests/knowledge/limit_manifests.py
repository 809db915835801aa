"""Generates, for each limit with a measure, a manifest that passes it in the ordinary way."""

from __future__ import annotations

import json
import math
from pathlib import Path

import yaml

from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.conditions import Setting

CATALOGUE = Catalogue()
WAYS = yaml.load(Path(__file__).with_name("ordinary_ways.yaml").read_text("utf-8"), Loader=yaml.CSafeLoader)
SECTIONS = {
    "store": "datastores", "cache": "caches", "broker": "brokers", "network": "networks", "service": "services",
    "platform": "services", "external": "externals",
}  # fmt: skip
ROLE_OF_KIND = {"datastore": "store", "runtime": "service"}
MOST_GENERATED = 120
"""Of components, topics or consumers. A manifest with more takes too long to check."""

WITH_A_WAY = {measure for ways in WAYS.values() for measure in ways}
NOT_GENERATED = {
    "dns_ttl", "member_round_trip", "prepared_transactions", "replication_slots", "target_groups",
    "transaction_duration", "transaction_participants", "transaction_steps", "workloads_per_cluster",
}  # fmt: skip
"""Measures of a topology, of transactions or of thousands of services, which the one flow here does not have."""


def compared_limits():
    """Yield each limit with a measure and a figure. Of those that differ only by plan, the first stands for all."""
    seen = set()
    for limit in (limit for slug in CATALOGUE.slugs() for limit in CATALOGUE.limits(slug)):
        key = limit.name, limit.condition._replace(tier=None)
        if limit.measure and limit.provenance == "source" and math.isfinite(limit.amount) and key not in seen:
            seen.add(key)
            yield limit


def role_and_way(limit):
    kinds = [ROLE_OF_KIND.get(kind, kind) for kind in CATALOGUE.technology(limit.technology).kinds]
    for role in (*kinds, *WAYS):
        if role != "any" and limit.measure in WAYS.get(role, ()):
            return role, WAYS[role][limit.measure]
    return kinds[0], WAYS["any"][limit.measure]


def figure_beyond(limit):
    if limit.direction == "min":
        return math.ceil(limit.amount) - 1
    return math.ceil(limit.amount * 1.2) + 2


def stated_as(limit):
    """Return the fields that name the technology in the version, mode and plan of the limit."""
    technology = CATALOGUE.technology(limit.technology)
    condition = limit.condition
    fields = {"technology": limit.technology, "settings": {}}
    if condition.versions:
        versions = [way.version for way in technology.ways(Setting(condition.mode))]
        fields["technology"] += f"@{next(filter(condition.versions.admits, reversed(versions)))}"
    if condition.mode:
        fields["mode"] = condition.mode
    if condition.tier:
        fields["settings"][technology.plans.key] = condition.tier.replace("*", "5")
    if limit.if_set:
        fields["settings"][limit.key] = limit.value
    return fields


def manifest_beyond(limit):
    role, way = role_and_way(limit)
    figure = figure_beyond(limit)
    way = json.loads(json.dumps(way).replace('"$N"', str(figure)).replace("$N", str(figure)))
    counts = {way.get("many"): figure}
    own = stated_as(limit) | way.get("own", {})
    app = {"replicas": 1, "deploy": {"strategy": "recreate"}} | way.get("app", {})
    call = {"to": "it", "access": "write"} | way.get("call", {})
    sections = {"services": {"app": app, "other": way.get("behind", {})}}
    if role == "broker":
        topic = "t" * counts.get("letters", 1)
        own["topics"] = {topic: way.get("topic", {})} | {f"t{index}": {} for index in range(counts.get("topics", 0))}
        app["publishes"] = [{"to": f"it/{topic}"} | way.get("publish", {})]
        consume = {"from": f"it/{topic}"} | way.get("consume", {})
        for index in range(counts.get("consumers", way.get("consumers", 1))):
            sections["services"][f"worker{index}"] = {"consumes": [consume]} | way.get("worker", {})
    elif role == "platform":
        app["runs_on"] = ["it"]
    else:
        app["calls"] = [call | {"to": "other", "through": ["it"]} if role == "network" else call]
    if role == "service" and "consume" in way:
        own["consumes"] = [{"from": "bus/work"} | way["consume"]]
        sections["brokers"] = {"bus": {"topics": {"work": {}}}}
    twins = {f"twin{index}": stated_as(limit) for index in range(counts.get("components", 0))}
    sections.setdefault(SECTIONS[role], {}).update({"it": own} | twins)
    flows = {"use": {"entry": "app", "peak": way.get("peak", "1/s")}}
    return json.dumps({"archlint": 1, "system": {"name": "shop"}, "flows": flows} | sections)


def can_be_generated(limit):
    if limit.measure not in WITH_A_WAY or limit.name == "cloud-run/concurrency":  # stating it raises the default
        return False
    return role_and_way(limit)[1].get("many", "letters") == "letters" or limit.amount <= MOST_GENERATED


LIMITS = [limit for limit in compared_limits() if can_be_generated(limit)]
