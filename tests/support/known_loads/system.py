"""Builds a manifest together with the true usage of its resources."""

import json
import math
from collections import defaultdict
from functools import partial

from tests.support.known_loads.resources import HEALTHY, ZONE_LOST, Consumers, Resource, survivors
from tests.support.known_loads.simulation import deal_partitions

ZONES = ["a", "b", "c"]
IDLE = 0.1  # the usage of everything but the bottleneck
NO_HOT_KEY = 0.0001


def partition_key(hot):
    return {"name": "account", "cardinality": 10**7, "hottest": f"{hot:.2%}"}


class System:
    """Starts as the 'work' flow into the 'front' service. A family adds a bottleneck with the healthy usage `usage`."""

    def __init__(self, random, usage, mean_share, variant):
        self.choose = random.choice
        self.variant = variant
        self.usage = usage
        self.overload = 1.4  # the sustained usage to which the test scales a bottleneck that fits
        self.mean_share = mean_share
        self.zones = ZONES[: self.choose([2, 3])]
        self.peak = self.choose([200, 400, 600, 900])
        self.sections = defaultdict(dict)
        self.resources = {}
        self.failover_time = None
        self.spare = math.inf  # messages per second that the consumers' dependencies can take
        self.slo = self.add_flow("work", "front", self.peak)["slo"]
        self.front = self.add_service("front", self.peak)

    @property
    def bottleneck(self):
        """Return the resource that was added last."""
        return list(self.resources.values())[-1]

    def multiple_across_limit(self):
        """Return a load multiple that overloads a bottleneck that fits, or relieves one that doesn't."""
        usage = self.bottleneck.peak(HEALTHY)
        if usage > 1:
            return round(0.6 / usage, 2)
        return round(self.overload / (usage * (self.mean_share or 1)), 2)

    def manifest(self):
        topology = {"regions": {"us-east-1": {"provider": "aws", "zones": ZONES}}}
        return json.dumps({"archlint": 1, "system": {"name": "sample"}, "topology": topology, **self.sections})

    def record(self, resource):
        if not resource.in_requests:
            resource.mean_share = self.mean_share or 1
        self.resources[resource.component] = resource

    def usage_by_scenario(self, busy, instances, zones=None):
        """Return the usage of instances that share enough work to keep `busy` of them fully occupied."""
        return {scenario: busy / left for scenario, left in survivors(instances, zones or self.zones).items()}

    def add(self, section, name, **fields):
        self.sections[section][name] = fields
        return fields

    def add_flow(self, name, entry, peak):
        flow = self.add("flows", name, entry=entry, peak=f"{peak:g}/s", slo={"availability": "99.9%"})
        if self.mean_share:
            flow["mean"] = f"{peak * self.mean_share:g}/s"
        return flow

    def add_service(self, name, load, replicas=6, usage=IDLE, kind=Resource):
        each = round(load / replicas / usage)
        self.record(kind(name, self.usage_by_scenario(load / each, replicas), loses=name))
        return self.add("services", name, replicas=replicas, zones=self.zones, capacity={"per_replica": f"{each}/s"})

    def add_call(self, caller, target, access, **fields):
        call = {"to": target, "access": access, "timeout": "1s", "idempotency": "natural"}
        caller.setdefault("calls", []).append(call | fields)

    def add_database(self, technology="postgresql", nodes=2, replication="async", **fields):
        fields["failover"] = {"automatic": True, "time": f"{self.failover_time or 30}s"}
        fields["zones"] = ZONES[:nodes]
        self.add("datastores", "db", technology=technology, nodes=nodes, replication=replication, **fields)

    def add_table(self, writes):
        size = self.choose([1, 2])  # a write costs one unit per KiB
        settings = {"WriteCapacityUnits": writes * size}
        self.add("datastores", "db", technology="dynamodb", entry_size=f"{size}KiB", settings=settings)

    def add_pooler(self, callers, pool, **connections):
        self.add_database(connections=5000)
        fields = {"technology": "pgbouncer", "pool_mode": "transaction", "connections": connections}
        self.add("networks", "pool", kind="pooler", nodes=len(self.zones), zones=self.zones, **fields)
        for caller in callers:
            self.add_call(caller, "db", "write", through=["pool"], pool=pool)
            caller["deploy"] = {"max_surge": 0, "max_unavailable": 1}
        del self.resources["front"]  # its pool is now a second limit

    def add_publish(self, topic, **fields):
        self.front.setdefault("publishes", []).append({"to": f"bus/{topic}", "size": "200B", "acks": "all", **fields})

    def add_broker(self, technology, topic, **fields):
        """Add 'bus/events', which gets one message per request."""
        self.add_publish("events", per_request=1)
        return self.add("brokers", "bus", technology=technology, topics={"events": topic}, **fields)

    def add_kafka(self, partitions=12, hot=NO_HOT_KEY, nodes=3):
        topic = {"partitions": partitions, "replication_factor": 3, "min_insync_replicas": 2, "retention": "7d"}
        topic["partition_key"] = partition_key(hot)
        return self.add_broker("kafka", topic, mode="kraft", nodes=nodes, zones=ZONES)

    def add_consumers(self, deal, count, usage, messages=None):
        """Add the 'worker' service. `deal` returns the shares of the messages for a number of consumers."""
        messages = messages or self.peak
        arrivals = [messages * share for share in deal(count)]
        each = round(max(arrivals) / usage, 1)
        used = {scenario: messages * max(deal(left)) / each for scenario, left in survivors(count, self.zones).items()}
        self.record(Consumers("worker", used, "worker", ("bus/events", "bus"), arrivals=arrivals, per_consumer=each))
        self.slo["completion"] = "6h"
        consume = {"from": "bus/events", "per_instance": f"{each}/s", "dedupe": "natural"}
        return self.add("services", "worker", replicas=count, zones=self.zones, consumes=[consume])

    def add_log_consumers(self, partitions=12, count=6, usage=IDLE, hot=NO_HOT_KEY, messages=None):
        deal = partial(deal_partitions, partitions, hot)
        worker = self.add_consumers(deal, count, usage, messages)
        worker["consumes"][0]["group"] = "workers"
        self.resources["worker"].speedup = max(deal(count)) / max(deal(count, hot_consumer=-1))
        return worker

    def add_idle_pipeline(self):
        self.add_kafka()
        return self.add_log_consumers()

    def limit_writes(self, per_message=1, from_requests=0):
        """Make 'db' the bottleneck behind the consumers, and return the write rate that it must accept."""
        writes = self.peak * per_message + from_requests
        limit = round(writes / self.usage)
        used = dict.fromkeys((HEALTHY, ZONE_LOST), writes / limit)
        self.record(Resource("db", used, in_requests=from_requests > 0, behind_queue=True))
        self.spare = max(0, limit - from_requests) / per_message
        return limit
