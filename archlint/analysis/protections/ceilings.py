"""What protects against a partition that is beyond its ceiling. `analysis/load/plausibility.py` judges each."""

from __future__ import annotations

from archlint.analysis.protections.model import Condition, Gap, Protection

BELOW_EVEN_SHARE = Gap(
    "below an even share",
    Condition.TRUTH,
    "it is less than 1 / `cardinality`",
    "the declared {stated} share is impossible, because a cardinality of {values} puts at least {least} on one key",
)
BELOW_ZIPF = Gap(
    "below its distribution",
    Condition.TRUTH,
    "it is less than half of what `zipf` gives",
    "`hottest: {stated}` contradicts `zipf`, which implies {least}",
)
KEY_ONLY_GROWS = Gap(
    "only grows",
    Condition.TRUTH,
    "the key `grows`, and its `name` has no further field, as `tenant + day` has",
    "`hottest: {stated}` can't apply to writes, because '{key}' is a single, monotonically increasing field",
    "'{key}' isn't a composite key, judging by its name",
)
RISING_PART_FIRST = Gap(
    "begins with what rises",
    Condition.CAUSE,
    "keys are kept in order, and the first part of the `name` is the one that `grows`",
    "`hottest: {stated}` doesn't help, because keys are stored in sorted order and this one starts with '{first}'",
)
SPLIT_AFTER_RISING_PART = Gap(
    "after what rises",
    Condition.CAUSE,
    "keys are kept in order, and the `name` has the salt after the part that `grows`",
    "a suffix doesn't spread the writes, because keys are stored in sorted order and this one starts with '{first}'",
)
KEY_OF_MESSAGES = Gap(
    "key of its messages",
    Condition.TRUTH,
    "its writes come from a topic with a key of the same name, where one value gets more",
    "the writes come from '{topic}', where one '{key}' value has {share} of the messages",
)
OTHER_KEY = Gap(
    "another key",
    Condition.TARGET,
    "all publishers of the topic state another `key` than its `name`",
    "the declared distribution is for '{described}', but all publishers partition by {used}",
    "'{described}' and {used} are different keys, judging by their names",
)
SPLIT_BREAKS_ORDER = Gap(
    "order forbids it",
    Condition.ORDER,
    "the topic states an `ordering`, which a split would break",
    "splitting the key doesn't help, because `ordering` keeps each key's messages together",
)
SPLIT_TOO_SMALL = Gap(
    "too small",
    Condition.SHARE,
    "one part is still too much",
    "splitting the key {parts} ways isn't enough",
)
SPLIT_WITHOUT_FIGURE = Gap(
    "no figure",
    Condition.SHARE,
    "only a pattern such as `key-salting` states it",
    "`patterns` says the key is split, but not across how many partitions",
)
FEWER_CONSUMERS = Gap(
    "fewer consumers",
    Condition.CAUSE,
    "fewer consumers read them",
    "{consumers} consumers share the {partitions} partitions, so adding partitions won't help",
)
IDLE_CONSUMERS = Gap(
    "no partition",
    Condition.TARGET,
    "they have no partition",
    "only {active} of the {consumers} consumers can be assigned a partition",
)
FEW_SEQUENCES = Gap(
    "few sequences",
    Condition.ORDER,
    "the order or the few values of the key let fewer work at once",
    "with {limit}, adding consumers won't help",
)
CONSUMERS_THROTTLED = Gap(
    "throttled",
    Condition.INDEPENDENCE,
    "the `rate_limit` of their service admits less",
    "the `rate_limit` of '{consumer}' allows only {admitted}",
)
QUEUE_IS_FULL = Gap(
    "queue is full",
    Condition.DURATION,
    "the queue cannot hold that backlog",
    "'{topic}' holds only {length} messages",
)
UNEVEN_CONSUMERS = Gap(
    "uneven",
    Condition.SHARE,
    "the partitions of a log do not divide evenly among them",
    "{consumers} consumers can't share {partitions} partitions evenly, so one reads {most}",
)
SERVICE_TOO_SLOW = Gap(
    "service too slow",
    Condition.INDEPENDENCE,
    "the replicas of their service handle less, or must share that with other topics",
    "the replicas of '{consumer}' can handle only {served} across all of its consumers",
)
THREADS_IN_ORDER = Gap(
    "one key in order",
    Condition.ORDER,
    "the messages of one key must keep their order",
    "messages with the same key are processed sequentially ({time} each), so adding threads won't help",
)
RATE_BEYOND_SLOTS = Gap(
    "beyond its slots",
    Condition.TRUTH,
    "it is more than the messages in work at once / their time",
    "the declared {stated} isn't achievable with a concurrency of {slots} and {time} per message",
)
RATE_BEYOND_CALLS = Gap(
    "beyond its calls",
    Condition.TRUTH,
    "it is more than `capacity.concurrency` / the time of the calls that each message waits for",
    "the declared {stated} isn't achievable with a concurrency of {slots}, "
    "because each message spends {time} waiting on calls",
)
BATCH_IN_ORDER = Gap(
    "batch in order",
    Condition.ORDER,
    "the messages of one key must keep their order, and no `per_instance` shows that a batch is faster",
    "messages with the same key are processed sequentially ({time} each), even within a batch",
)
CACHE_BYPASSED = Gap(
    "bypassed",
    Condition.SHARE,
    "reads go to the store directly",
    "only {share} of reads go through the cache '{cache}'",
)
CACHE_MISSES = Gap(
    "misses",
    Condition.SHARE,
    "the misses, or the `load` that the store states, are still too much",
    "these reads get through despite the cache '{cache}'",
)
CACHE_PASSES_WRITES = Gap(
    "writes",
    Condition.CAUSE,
    "the load is writes",
    "the cache '{cache}' doesn't absorb writes",
)
NEAR_CACHE_LEAVES_TOO_MUCH = Gap(
    "too much is left",
    Condition.SHARE,
    "the stated `hottest_key` is still too much",
    "this load remains even with the declared `patterns`",
)
PEAK_REFUSED = Gap(
    "refuses the peak",
    Condition.SHARE,
    "it refuses a part of the stated peak",
    "only the rate limit on '{limiter}' holds back this load, by rejecting {refused} of peak traffic",
)
SENDERS_SEND_MORE = Gap(
    "senders send more",
    Condition.TRUTH,
    "it is not measured, and its senders surely send more",
    "'{component}' declares `{field}: {stated}`, but upstream components send it {sent}",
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
