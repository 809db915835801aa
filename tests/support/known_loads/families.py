"""Families of small systems with one bottleneck each, and their generator."""

from functools import partial
from random import Random

from tests.support.known_loads.resources import (
    FITS,
    HEALTHY,
    INSTANCE_LOST,
    OVERLOADED,
    ZONE_LOST,
    AutoscaledService,
    Resource,
    RetriedService,
    survivors,
)
from tests.support.known_loads.simulation import deal_messages
from tests.support.known_loads.system import IDLE, NO_HOT_KEY, ZONES, System, partition_key

# The scenario that first overloads the bottleneck, and the mean load as a share of the peak.
VARIANTS = [(ZONE_LOST, 0.9), (INSTANCE_LOST, None), (None, 0.6), (HEALTHY, 0.9), (ZONE_LOST, None), (HEALTHY, 0.6)]
UNEVEN_GROUPS = [(6, 4), (8, 3), (10, 4), (12, 5), (8, 6)]  # partitions and consumers
AUTOSCALING = {"metric": "cpu", "target": "85%", "reaction": "30s", "startup": "30s"}
FAMILIES = {}

background_service = partial(Resource, in_requests=False, behind_queue=True)


def generate(name, variant):
    """Return a system with no usage near 100%. If none matches the variant, take the busiest one that fits."""
    wanted, mean_share = VARIANTS[variant]
    usages = Random(f"{name} {variant}")
    fitting = []
    for attempt in range(500):
        system = System(Random(f"{name} {variant} {attempt // 50}"), usages.uniform(0.2, 1.6), mean_share, variant)
        FAMILIES[name](system)
        has_second_bottleneck = IDLE * system.multiple_across_limit() > FITS
        if has_second_bottleneck or is_near_limit(system.bottleneck):
            continue
        if first_overload(system.bottleneck) == wanted:
            return system
        if system.usage <= FITS:
            fitting.append(system)
    return max(fitting, key=lambda system: system.usage)


def is_near_limit(resource):
    measures = (resource.peak, resource.sustained, resource.settled)
    return any(FITS < measure(scenario) < OVERLOADED for measure in measures for scenario in resource.used)


def first_overload(resource):
    return next((scenario for scenario in resource.used if resource.peak(scenario) >= OVERLOADED), None)


def family(build):
    FAMILIES[build.__name__] = build
    return build


@family
def services(system):
    calls = system.choose([1, 2, 3])
    system.add_call(system.front, "back", "read", per_request=calls)
    system.add_service("back", system.peak * calls, system.choose(range(3, 8)), system.usage)


@family
def autoscaled_service(system, target=0.85):
    maximum = system.choose([6, 9, 12])
    kind = partial(AutoscaledService, minimum=3, maximum=maximum, target=target, zones=system.zones)
    system.add_call(system.front, "back", "read")
    back = system.add_service("back", system.peak, maximum, system.usage, kind)
    back.update(replicas={"min": 3, "max": maximum}, autoscaling=AUTOSCALING | {"target": f"{target:.0%}"})


@family
def autoscaled_to_maximum(system):
    """The peak already runs most replicas, so scaling can't make up for a loss."""
    autoscaled_service(system, target=0.5)


@family
def retries(system):
    attempts = system.choose([2, 3, 4])
    kind = partial(RetriedService, attempts=attempts)
    system.add_call(system.front, "back", "read", retries={"attempts": attempts, "on": ["any"]})
    back = system.add_service("back", system.peak, system.choose([3, 4, 6]), system.usage, kind)
    back["queue"] = {"on_full": "reject"}


@family
def pooler_connections(system):
    busy = system.peak * 0.1  # rate x hold time
    nodes = len(system.zones)
    each = round(busy / nodes / system.usage)
    system.add_pooler([system.front], {"size": 100, "hold": "100ms"}, max=each, clients=5000)
    system.record(Resource("pool", system.usage_by_scenario(busy / each, nodes), loses="pool"))


@family
def pooler_clients(system):
    """A pool opens all its connections, whatever the load."""
    nodes = survivors(len(system.zones), system.zones)
    callers = survivors(12, system.zones) | {INSTANCE_LOST: 12}
    each = round(12 * 20 / nodes[HEALTHY] / system.usage)
    reports = system.add("services", "reports", replicas=6, zones=system.zones)
    system.add_pooler([system.front, reports], 20, max=40, clients=each)
    used = {scenario: callers[scenario] * 20 / (each * left) for scenario, left in nodes.items()}
    system.record(Resource("pool", used, loses="pool", grows=False))


@family
def cache(system):
    """The hits of a lost node become misses."""
    nodes = len(system.zones) * system.choose([1, 2])
    hits = system.choose([0.5, 0.7, 0.8])
    limit = round(system.peak * (1 - hits) / system.usage)
    system.add_database(capacity={"reads": f"{limit}/s"})
    system.add_call(system.front, "memo", "read", required=False)
    fields = {"technology": "memcached", "backed_by": "db", "hit_ratio": f"{hits:.0%}", "ttl": "5m"}
    system.add("caches", "memo", nodes=nodes, shards=nodes, zones=system.zones, **fields)
    remaining = survivors(nodes, system.zones)
    used = {scenario: system.peak * (1 - hits * left / nodes) / limit for scenario, left in remaining.items()}
    system.record(Resource("db", used, loses="memo"))


@family
def primary(system):
    """A standby takes all writes after the failover time."""
    shapes = [("postgresql", 3, "quorum"), ("postgresql", 3, "async"), ("mysql", 2, "async"), ("rds", 2, "sync")]
    limit = round(system.peak / system.usage)
    system.failover_time = system.choose([20, 45, 90])
    system.add_database(*shapes[system.variant % len(shapes)], capacity={"writes": f"{limit}/s"})
    system.add_call(system.front, "db", "write")
    system.record(Resource("db", dict.fromkeys((HEALTHY, INSTANCE_LOST, ZONE_LOST), system.peak / limit), loses="db"))


def add_limited_broker(system, demand, field, unit, other_topics=()):
    """Add a broker whose nodes each provide an equal part of its capacity. Other topics get 2 x 100B per request."""
    nodes = system.choose([3, 6])
    limit = round(demand / system.usage)
    bus = system.add_kafka(nodes=nodes)
    bus["capacity"] = {field: f"{limit}{unit}"}
    for topic in other_topics:
        bus["topics"][topic] = bus["topics"]["events"]
        system.add_publish(topic, per_request=2, size="100B")
    system.add_log_consumers()
    system.resources["worker"].topics = ()
    topics = tuple(f"bus/{topic}" for topic in bus["topics"])
    system.record(Resource("bus", system.usage_by_scenario(nodes * demand / limit, nodes, ZONES), "bus", topics))


@family
def broker(system):
    add_limited_broker(system, system.peak, "rate", "/s")


@family
def topics_by_messages(system):
    add_limited_broker(system, system.peak * (1 + 2 + 2), "rate", "/s", ["audit", "clicks"])


@family
def topics_by_bytes(system):
    add_limited_broker(system, system.peak * 3 * 200, "throughput", "B/s", ["audit", "clicks"])


@family
def uneven_partitions(system):
    partitions, count = system.choose(UNEVEN_GROUPS)
    system.add_kafka(partitions)
    system.add_log_consumers(partitions, count, system.usage)


@family
def hot_key(system):
    partitions, count = system.choose([(12, 6), (12, 4), (12, 3), (24, 6), (6, 6), (8, 3), (6, 4)])
    hot = system.choose([0.05, 0.1, 0.2])
    system.add_kafka(partitions, hot)
    system.add_log_consumers(partitions, count, system.usage, hot)


@family
def autoscaled_consumers(system):
    partitions, maximum = system.choose([(12, 6), (12, 5), (10, 4), (6, 8)])
    system.add_kafka(partitions)
    worker = system.add_log_consumers(partitions, maximum, system.usage)
    worker.update(replicas={"min": 3, "max": maximum}, autoscaling=AUTOSCALING | {"metric": "queue"})


def replace_rate_with_processing_time(system, worker):
    consume = worker["consumes"][0]
    del consume["per_instance"]
    consume["processing"] = {"mean": f"{1000 / system.resources['worker'].per_consumer:.4f}ms"}


def add_batch_consumers(system, size):
    system.add_kafka()
    worker = system.add_log_consumers(12, system.choose([3, 4, 6]), system.usage)
    replace_rate_with_processing_time(system, worker)
    worker["consumes"][0]["batch"] = size
    system.resources["worker"].speedup = size


@family
def large_batches(system):
    """Only sequential processing is ever too slow."""
    add_batch_consumers(system, 50)


@family
def small_batches(system):
    """Parallel processing is too slow as well, once the load is scaled up."""
    add_batch_consumers(system, 2)
    system.overload = 2.8


@family
def two_flows(system):
    """Two flows publish for a share of their requests, and a third doesn't publish."""
    share = system.choose([0.25, 0.5])
    partitions, count = system.choose([(12, 3), (12, 4), (10, 4)])
    system.add_kafka(partitions)
    system.add_flow("upload", "front", 300)
    system.add_flow("browse", "front", 500)
    system.front = system.add_service("front", system.peak + 300 + 500)
    system.add_publish("events", share=f"{share:.0%}", **{"in": ["work"]})
    system.add_publish("events", share="80%", **{"in": ["upload"]})
    system.add_log_consumers(partitions, count, system.usage, messages=system.peak * share + 300 * 0.8)


@family
def sqs_standard(system):
    system.add_broker("sqs", {"retention": "4d"}, mode="standard")
    system.add_consumers(partial(deal_messages, 0), system.choose([3, 4, 5, 7]), system.usage)


@family
def sqs_fifo(system):
    """The hot message group is the limit while healthy. After a loss, the number of consumers may be."""
    count, hot = system.choose([(3, 0.35), (4, 0.3), (5, 0.25), (6, 0.2), (6, 0.4)])
    topic = {"retention": "4d", "ordering": "per-key", "partition_key": partition_key(hot)}
    system.add_broker("sqs", topic, mode="fifo")
    system.front["publishes"][0].update(per_request=40 / system.peak, batch=10)  # far below 300 calls per second
    system.add_consumers(partial(deal_messages, hot), count, system.usage, messages=40)


def add_kinesis(system, shards, count):
    hot = NO_HOT_KEY if system.variant % 2 else 0.1
    system.add_broker("kinesis", {"partitions": shards, "retention": "7d", "partition_key": partition_key(hot)})
    system.front["publishes"][0]["per_request"] = 200 / system.peak  # far below a shard's own limit of 1,000/s
    return system.add_log_consumers(shards, count, system.usage, hot, messages=200)


@family
def kinesis(system):
    add_kinesis(system, *system.choose(UNEVEN_GROUPS))


@family
def kinesis_lambda(system):
    """Lambda runs one instance per shard, in whichever zones are up."""
    shards = system.choose([4, 6, 10])
    worker = add_kinesis(system, shards, shards)
    replace_rate_with_processing_time(system, worker)
    worker.update(technology="lambda", replicas={"min": 0, "max": 500})
    del worker["zones"]
    system.bottleneck.used = dict.fromkeys((HEALTHY, ZONE_LOST), system.bottleneck.peak(HEALTHY))


@family
def store(system):
    system.add_call(system.add_idle_pipeline(), "db", "write")
    system.add_database(capacity={"writes": f"{system.limit_writes()}/s"})


@family
def dynamodb(system):
    system.add_call(system.add_idle_pipeline(), "db", "write")
    system.add_table(system.limit_writes())


@family
def provider(system):
    system.add_call(system.add_idle_pipeline(), "db", "write")
    system.add("externals", "db", sla="99.99%", rate_limit=f"{system.limit_writes()}/s")


def add_shared_writes(system):
    """Add writes to 'db' from both messages and requests, and return the rate that it must accept."""
    share = system.choose([0.5, 0.8])
    system.add_call(system.add_idle_pipeline(), "db", "write")
    system.add_call(system.front, "db", "write", share=f"{share:.0%}")
    return system.limit_writes(from_requests=system.peak * share)


@family
def shared_store(system):
    system.add_database(capacity={"writes": f"{add_shared_writes(system)}/s"})


@family
def shared_dynamodb(system):
    system.add_table(add_shared_writes(system))


@family
def service_behind_consumer(system):
    calls = system.choose([1, 2])
    system.add_call(system.add_idle_pipeline(), "back", "write", per_request=calls)
    system.add_service("back", system.peak * calls, system.choose([3, 4, 6]), system.usage, background_service)
    system.spare = system.peak / system.bottleneck.peak(HEALTHY)


@family
def store_behind_service(system):
    writes = system.choose([1, 2, 3])
    system.add_call(system.add_idle_pipeline(), "back", "write", per_request=2)
    back = system.add_service("back", system.peak * 2, kind=background_service)
    system.add_call(back, "db", "write", per_request=writes)
    system.add_database(capacity={"writes": f"{system.limit_writes(2 * writes)}/s"})
