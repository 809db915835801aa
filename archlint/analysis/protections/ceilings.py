"""What protects against a partition that is beyond its ceiling. `analysis/load/plausibility.py` judges each."""

from __future__ import annotations

from archlint.analysis.protections.model import Condition, Gap, Protection

BELOW_EVEN_SHARE = Gap(
    "below an even share",
    Condition.TRUTH,
    "it is less than 1 / `cardinality`",
    "a hottest key with {stated} cannot be true, since one of {values} values gets at least {least}",
)
BELOW_ZIPF = Gap(
    "below its distribution",
    Condition.TRUTH,
    "it is less than half of what `zipf` gives",
    "`hottest: {stated}` contradicts `zipf`, which gives {least}",
)
KEY_ONLY_GROWS = Gap(
    "only grows",
    Condition.TRUTH,
    "the key `grows`, and its `name` has no further field, as `tenant + day` has",
    "`hottest: {stated}` cannot hold for the writes, since {key} is one field that grows",
    "by its name, {key} has no further field",
)
RISING_PART_FIRST = Gap(
    "begins with what rises",
    Condition.CAUSE,
    "keys are kept in order, and the first part of the `name` is the one that `grows`",
    "`hottest: {stated}` does not help, since keys are kept in order and this one begins with {first}",
)
SPLIT_AFTER_RISING_PART = Gap(
    "after what rises",
    Condition.CAUSE,
    "keys are kept in order, and the `name` has the salt after the part that `grows`",
    "a suffix does not spread the writes, since keys are kept in order and this one begins with {first}",
)
KEY_OF_MESSAGES = Gap(
    "key of its messages",
    Condition.TRUTH,
    "its writes come from a topic with a key of the same name, where one value gets more",
    "its writes come from the messages of {topic}, of which one {key} has {share}",
)
OTHER_KEY = Gap(
    "another key",
    Condition.TARGET,
    "all publishers of the topic state another `key` than its `name`",
    "its figures are those of {described}, but all its publishers choose the partition by {used}",
    "by their names, {described} and {used} are different keys",
)
SPLIT_BREAKS_ORDER = Gap(
    "order forbids it",
    Condition.ORDER,
    "the topic states an `ordering`, which a split would break",
    "a split does not count, since `ordering` keeps the messages of a key together",
)
SPLIT_TOO_SMALL = Gap(
    "too small",
    Condition.SHARE,
    "one part is still too much",
    "a split into {parts} keys is not enough",
)
SPLIT_WITHOUT_FIGURE = Gap(
    "no figure",
    Condition.SHARE,
    "only a pattern such as `key-salting` states it",
    "a pattern splits the key, but nothing states over how many partitions",
)
FEWER_CONSUMERS = Gap(
    "fewer consumers",
    Condition.CAUSE,
    "fewer consumers read them",
    "{consumers} consumers share its {partitions} partitions, so more partitions do not help",
)
IDLE_CONSUMERS = Gap(
    "no partition",
    Condition.TARGET,
    "they have no partition",
    "only {active} of its {consumers} consumers have a partition",
)
FEW_SEQUENCES = Gap(
    "few sequences",
    Condition.ORDER,
    "the order or the few values of the key let fewer work at once",
    "with {limit}, more consumers do not help",
)
CONSUMERS_THROTTLED = Gap(
    "throttled",
    Condition.INDEPENDENCE,
    "the `rate_limit` of their service admits less",
    "the `rate_limit` of {consumer} admits only {admitted}",
)
QUEUE_IS_FULL = Gap(
    "queue is full",
    Condition.DURATION,
    "the queue cannot hold that backlog",
    "{topic} holds only {length} messages",
)
UNEVEN_CONSUMERS = Gap(
    "uneven",
    Condition.SHARE,
    "the partitions of a log do not divide evenly among them",
    "{consumers} consumers cannot share {partitions} partitions evenly, so one reads {most}",
)
SERVICE_TOO_SLOW = Gap(
    "service too slow",
    Condition.INDEPENDENCE,
    "the replicas of their service handle less, or must share that with other topics",
    "all its consumers share the {served} that the replicas of {consumer} handle",
)
THREADS_IN_ORDER = Gap(
    "one key in order",
    Condition.ORDER,
    "the messages of one key must keep their order",
    "the messages of a key are handled in sequence, {time} each, so more threads do not help",
)
RATE_BEYOND_SLOTS = Gap(
    "beyond its slots",
    Condition.TRUTH,
    "it is more than the messages in work at once / their time",
    "the stated {stated} cannot be reached with {slots} at once and {time} for each",
)
RATE_BEYOND_CALLS = Gap(
    "beyond its calls",
    Condition.TRUTH,
    "it is more than `capacity.concurrency` / the time of the calls that each message waits for",
    "the stated {stated} cannot be reached with {slots} at once, since each message waits {time} for its calls",
)
BATCH_IN_ORDER = Gap(
    "batch in order",
    Condition.ORDER,
    "the messages of one key must keep their order, and no `per_instance` shows that a batch is faster",
    "the messages of a key are handled in sequence, {time} each, also in a batch",
)
CACHE_BYPASSED = Gap(
    "bypassed",
    Condition.SHARE,
    "reads go to the store directly",
    "only {share} of the reads pass the cache {cache}",
)
CACHE_MISSES = Gap(
    "misses",
    Condition.SHARE,
    "the misses, or the `load` that the store states, are still too much",
    "these reads arrive although {cache} is in front of it",
)
CACHE_PASSES_WRITES = Gap(
    "writes",
    Condition.CAUSE,
    "the load is writes",
    "the cache {cache} passes each write on",
)
NEAR_CACHE_LEAVES_TOO_MUCH = Gap(
    "too much is left",
    Condition.SHARE,
    "the stated `hottest_key` is still too much",
    "that is what is left in spite of its patterns",
)
PEAK_REFUSED = Gap(
    "refuses the peak",
    Condition.SHARE,
    "it refuses a part of the stated peak",
    "only the rate limit of {limiter} keeps that load away, and it refuses {refused} of the peak",
)
SENDERS_SEND_MORE = Gap(
    "senders send more",
    Condition.TRUTH,
    "it is not measured, and its senders surely send more",
    "{component} states `{field}: {stated}`, but its senders send {sent}",
)

_OF_KEYS = ("LAW080", "LIM170")
_OF_LOAD = ("LAW080", "LAW083", "LAW133", "LIM106", "LIM170")

SPREAD_KEY = Protection(
    "a key that spreads",
    "`partition_key.hottest`, or `zipf`",
    "the busiest partition gets that share of the load, and an even part of the rest",
    _OF_KEYS,
    (BELOW_EVEN_SHARE, BELOW_ZIPF, KEY_ONLY_GROWS, RISING_PART_FIRST, KEY_OF_MESSAGES, OTHER_KEY),
)
SPLIT_KEY = Protection(
    "a split key",
    "`partition_key.split`",
    "each hot value is split, and each part gets an equal share of its load",
    _OF_KEYS,
    (SPLIT_TOO_SMALL, SPLIT_BREAKS_ORDER, SPLIT_AFTER_RISING_PART, SPLIT_WITHOUT_FIGURE),
    facts=("datastores.partition_key.split", "topics.partition_key.split"),
)
HASHED_KEY = Protection(
    "a hashed key",
    "`partition_key.hashed`",
    "values that rise with each write spread evenly; one hot value stays in one place",
    ("LAW080",),
)
SPARSE_INDEX = Protection(
    "a sparse index",
    "`share` of a key in `indexes.keys`",
    "the index gets only that share of the writes",
    _OF_KEYS,
)
SMALL_VALUES = Protection(
    "a key with small values",
    "`partition_key.largest`, or `grows: each-period` with the period in the `name`",
    "the largest partition holds that size, or what is added in one period",
    ("LIM140", "LIM160"),
)
MANY_VALUES = Protection(
    "a key with many values",
    "`partition_key.cardinality`",
    "the data, and keys of equal load, spread over that many values",
    ("LAW082", "LIM160"),
)
MORE_PARTITIONS = Protection(
    "more partitions",
    "`partitions`, `shards`",
    "they divide the load of all other keys, and never that of one key",
    ("LAW080", "LIM106", "LIM140", "LIM170"),
    (FEWER_CONSUMERS,),
)
ON_DEMAND = Protection(
    "a stream that splits its shards",
    "`mode: on-demand`",
    "an even load always fits, and one key still has one shard",
    ("LIM170",),
)
MEASURED_CAPACITY = Protection(
    "a measured capacity",
    "`capacity` of a store, `capacity.partition_throughput` of a broker",
    "it replaces a recommendation, and never a hard limit",
    ("LAW080", "LIM106"),
    facts=("brokers.capacity.partition_throughput",),
)
MORE_CONSUMERS = Protection(
    "more consumers",
    "`instances`, `replicas`",
    "they share the messages, each with partitions or keys of its own",
    ("LAW133",),
    (IDLE_CONSUMERS, UNEVEN_CONSUMERS, FEW_SEQUENCES, CONSUMERS_THROTTLED, SERVICE_TOO_SLOW),
)
MORE_THREADS = Protection(
    "more threads",
    "`capacity.concurrency`",
    "a consumer works on that many messages at once",
    ("LAW080", "LAW133"),
    (THREADS_IN_ORDER,),
)
FASTER_CONSUMER = Protection(
    "a faster consumer",
    "`per_instance`, `capacity.per_replica`",
    "one consumer handles that rate",
    ("LAW080", "LAW133"),
    (RATE_BEYOND_SLOTS, RATE_BEYOND_CALLS),
    facts=("consumes.per_instance", "services.capacity.per_replica"),
)
CONSUMER_BATCHES = Protection(
    "batches of a consumer",
    "`batch` with `per_instance`",
    "at best a whole batch takes the time of one message; without `per_instance`, it may run in sequence",
    ("LAW080", "LAW133"),
    (BATCH_IN_ORDER,),
    facts=("consumes.batch.delay",),
)
PRODUCER_BATCHES = Protection(
    "batches of a producer",
    "`batch` of a publish, `AggregationEnabled` at all producers",
    "fewer calls or records count, and as many bytes",
    ("LIM170",),
)
ALLOWED_LAG = Protection(
    "messages that may wait",
    "`max_lag`, and a mean that fits",
    "the backlog of one hour of peak, or of the run of a job, may be that late",
    ("LAW133",),
    (QUEUE_IS_FULL,),
    facts=("flows.mean", "publishes.mean", "services.load.mean", "topics.load.mean"),
)
CACHE = Protection(
    "a cache",
    "`backed_by`, `hit_ratio`",
    "the store gets only the misses of the reads that pass it",
    _OF_KEYS,
    (CACHE_BYPASSED, CACHE_MISSES, CACHE_PASSES_WRITES),
)
NEAR_CACHE = Protection(
    "a copy of the hot key elsewhere",
    "`near-cache`, `local-cache`, `client-side-caching`, `hot-key-replication` or `key-splitting` in `patterns`",
    "the node gets only the reads that `hottest_key` states, and without it that is the question",
    ("LAW083",),
    (NEAR_CACHE_LEAVES_TOO_MUCH,),
)
RATE_LIMIT = Protection(
    "a rate limit",
    "`rate_limit` of a service, in total or for each instance",
    "it keeps a surge away, and lets its own `burst` through",
    _OF_LOAD,
    (PEAK_REFUSED,),
)
STATED_LOAD = Protection(
    "a stated load",
    "`load`, or `share` of a call",
    "it counts in place of all that the callers get",
    _OF_LOAD,
    (SENDERS_SEND_MORE,),
    facts=("calls.share",),
)
LONGER_RUN = Protection(
    "a longer run of a job",
    "`duration_max`",
    "the calls and messages of a run spread over that time, or without it over the period",
    ("LAW080", "LIM009", "LIM170"),
)
READ_REPLICAS = Protection(
    "reads from replicas",
    "`reads_from: replicas`",
    "their connections go to the replicas, and are compared with the limit there",
    ("LIM002",),
    facts=("calls.reads_from=replicas", "datastores.reads_from=replicas"),
)

PROTECTIONS: tuple[Protection, ...] = (
    SPREAD_KEY,
    SPLIT_KEY,
    HASHED_KEY,
    SPARSE_INDEX,
    MANY_VALUES,
    SMALL_VALUES,
    MORE_PARTITIONS,
    ON_DEMAND,
    MEASURED_CAPACITY,
    MORE_CONSUMERS,
    MORE_THREADS,
    FASTER_CONSUMER,
    CONSUMER_BATCHES,
    PRODUCER_BATCHES,
    ALLOWED_LAG,
    CACHE,
    NEAR_CACHE,
    RATE_LIMIT,
    STATED_LOAD,
    LONGER_RUN,
    READ_REPLICAS,
)
