"""What protects against a write that is repeated. `duplicates/verdicts.py` holds these against the cause."""

from __future__ import annotations

from archlint.analysis.protections.model import Condition, Gap, Protection

_CALLS = ("PRM070",)
_MESSAGES = ("PRM072",)
_EXPIRY = ("PRM071",)

HAS_FAILED = Gap(
    "failed",
    Condition.TRUTH,
    "it was last seen to fail",
    "{protection} failed when last observed",
)
ID_CHANGES = Gap(
    "ID changes",
    Condition.CAUSE,
    "the ID is new for each try, as a receipt handle is",
    "each attempt gets a new '{key}'",
    "'{key}' changes on every attempt, judging by its name",
)
NO_ID = Gap(
    "no ID",
    Condition.TRUTH,
    "the ID is stated as `none`",
    "the ID is set to `none`",
)
ID_OF_BROKER = Gap(
    "ID of the broker",
    Condition.CAUSE,
    "the broker gives the ID, and a message can be published again",
    "a message gets a new '{key}' when '{publisher}' republishes it",
    "the broker generates '{key}', judging by its name",
)
EXPIRES = Gap(
    "expires",
    Condition.DURATION,
    "it is forgotten before the last repeat",
    "so a late {repeat} is {outcome}",
)
TAKES_NO_KEY = Gap(
    "takes no key",
    Condition.TARGET,
    "the target takes no key and no condition, as with SMTP",
    "{target} doesn't support idempotency keys",
)
OTHER_PROVIDER = Gap(
    "other provider",
    Condition.TARGET,
    "the repeat goes to another provider or store",
    "neither can see the other's writes",
)
OTHER_KEY = Gap(
    "other key",
    Condition.TARGET,
    "the write falls back to a queue whose consumer sends another key",
    "'{consumer}' resends it with the key '{other}' instead of '{key}'",
    "'{other}' and '{key}' have different values, judging by their names",
)
KEYS_IN_MEMORY = Gap(
    "keys in memory",
    Condition.DURATION,
    "its store has `durability: memory` or `appendonly: no`, or is a cache that states neither field",
    "{store} loses its in-memory keys in a crash",
)
KEYS_ARE_EVICTED = Gap(
    "keys are evicted",
    Condition.DURATION,
    "its store has a `maxmemory-policy` that evicts them, or is a cache that states none",
    "{store} may evict stored keys at any time",
)
KEYS_LOST_IN_FAILOVER = Gap(
    "keys lost in a failover",
    Condition.INDEPENDENCE,
    "its store fails over to a copy that no write waits for",
    "{store} replicates asynchronously and loses the newest keys in a failover",
)
SEVERAL_LEADERS = Gap(
    "several leaders",
    Condition.SHARE,
    "several leaders of the store accept writes without asking each other",
    "each leader of {store} accepts writes without checking with the others",
)
KEY_NOT_SAVED = Gap(
    "not saved first",
    Condition.ORDER,
    "the target calls a provider with `idempotency: none` before it has saved anything",
    "'{service}' doesn't store the key before it writes to {target} with `idempotency: none`",
)
UNSAFE_WRITE_BEHIND = Gap(
    "unsafe write behind",
    Condition.TRUTH,
    "the request causes a write with `idempotency: none`",
    "'{service}' in turn writes to {target} with `idempotency: none`",
)
TRIES_AT_ONCE = Gap(
    "tries at once",
    Condition.CAUSE,
    "a hedge sends a harmful write to a provider twice at once",
    "each concurrent attempt finds that the write hasn't happened yet",
)
STATED_HARMFUL = Gap(
    "stated harmful",
    Condition.TRUTH,
    "`duplicates: harmful` is stated for the write",
    "duplicate writes to {target} are declared harmful",
)

GUARD_IS_LATE = Gap(
    "late",
    Condition.ORDER,
    "it comes after the write, or in the same `stage`",
    "the idempotency key isn't stored in {store} before this write",
)
GUARD_IS_NOT_AWAITED = Gap(
    "not waited for",
    Condition.ORDER,
    "it is `async`, is not `required`, or has a `fallback`",
    "the request can continue without waiting for the duplicate check in {store}",
)
GUARD_IS_PARTIAL = Gap(
    "some requests",
    Condition.SHARE,
    "only some of these requests make that call",
    "only some of these requests store their key in {store}",
)
GUARD_IN_SEVERAL_STORES = Gap(
    "several stores",
    Condition.TARGET,
    "the key goes to any of several stores, or to a library such as SQLite on several nodes",
    "{store} doesn't keep all keys in one place and may miss a repeated key",
)
QUORUMS_MISS = Gap(
    "quorums miss",
    Condition.SHARE,
    "the copies that a write and a read ask do not overlap, and it is no `compare-and-set`",
    "the duplicate check may read a replica of {store} that doesn't have the key",
)
GUARD_IS_NOT_STATED = Gap(
    "not stated",
    Condition.ORDER,
    "only the order of the calls suggests it, and the later write states `idempotency: none`",
    "'{caller}' may continue after {store} reports a duplicate key (no `guard` is declared)",
)
GUARD_HAS_NO_KEY = Gap(
    "no key",
    Condition.TRUTH,
    "its call states no key and no `compare-and-set`, or goes to a provider",
    "the `guard` call declares no key or condition that lets one of your datastores reject a duplicate",
)
NO_JOINT_COMMIT = Gap(
    "no joint commit",
    Condition.TRUTH,
    "a `local` transaction has steps on different servers",
    "a local transaction can't span {stores}",
)
TAKES_NO_MESSAGE_ID = Gap(
    "takes no ID",
    Condition.TARGET,
    "the broker is not known to take such an ID, as a standard queue of SQS or Kafka",
    "'{broker}' isn't known to support deduplication IDs",
)
CALL_IS_REPEATED = Gap(
    "repeated call",
    Condition.CAUSE,
    "the later call is itself retried",
    "{protection} catches duplicate {arrival}s but not retries of this call",
)
LOWER_LAYER_RETRIES = Gap(
    "lower layer",
    Condition.SHARE,
    "one of its `layers` retries other failures",
    "a lower retry layer resends it",
)
RETRIES_LOST_CONNECTIONS = Gap(
    "lost connections",
    Condition.TRUTH,
    "nginx repeats writes (`retries.writes`): its `error` is also a connection that is lost after the request",
    "'{balancer}' can't limit its retries to refused connections",
)

LOCK_IN_EACH_PLACE = Gap(
    "lock in each place",
    Condition.SHARE,
    "each zone, region or instance has its own lock",
    "each {place} has its own '{lock}' lock",
)
LOCK_OF_ONE_RECORD = Gap(
    "lock of one record",
    Condition.CAUSE,
    "it locks one row or key",
    "the '{lock}' lock covers one {scope} rather than the whole run",
)
LOCK_ENDS_EARLY = Gap(
    "lock ends early",
    Condition.DURATION,
    "its `ttl` ends before the run does, or it is free again within the `jitter` of the start",
    "the '{lock}' lock lasts only {lifetime} and another instance can start {delay} later",
)
LOCK_IS_LOST = Gap(
    "lock is lost",
    Condition.DURATION,
    "it has no `fencing`, and its `store` is stated to evict keys, or to lose them in a crash or a failover",
    "the '{lock}' lock can be lost ({reason})",
)
TAKEN_IN_TURN = Gap(
    "taken in turn",
    Condition.CAUSE,
    "it elects no leader, its `hold` is shorter than a service's timer, and the write states `idempotency: none`",
    "the '{lock}' lock is released after {hold} and each instance acquires it in turn",
)
NO_LOCK_NAMED = Gap(
    "no lock named",
    Condition.TRUTH,
    "the write states `idempotency: none`, and no lock is stated",
    "`singleton: false` is set and no lock is declared",
)

BEYOND_SAVED_IDS = Gap(
    "write elsewhere",
    Condition.TARGET,
    "a write goes to a provider, a service or a second store, or is `async`",
    "it can crash after the write but before storing the message ID",
)
WORK_IS_NOT_REPEATABLE = Gap(
    "write states none",
    Condition.TRUTH,
    "a write outside a store, or a harmful one, states `idempotency: none`",
    "its handler isn't fully idempotent",
)
BROKER_CANNOT = Gap(
    "broker cannot",
    Condition.TRUTH,
    "the broker cannot give that delivery",
    "{technology} can't provide `delivery: {delivery}` for this topic",
)
CONSUMER_ASKS_AGAIN = Gap(
    "consumer asks again",
    Condition.TRUTH,
    "the consumer states `max_deliveries` above 1, or `commit: after-work`",
    "{field} causes redelivery despite `delivery: at-most-once`",
)
PUBLISHED_AGAIN = Gap(
    "published again",
    Condition.CAUSE,
    "a job starts again, a relay sends them, or a producer states `idempotent: false`",
    "'{publisher}' republishes them {moment}",
)
EACH_INSTANCE_GETS_IT = Gap(
    "broadcast",
    Condition.SHARE,
    "each of several instances gets every message (`broadcast`)",
    "each of its {instances} instances gets every message",
)
READ_FROM_START = Gap(
    "replay",
    Condition.CAUSE,
    "the consumer reads the topic from its beginning (`replay`)",
    "it replays the topic from the beginning",
)
BEYOND_BROKER = Gap(
    "write outside",
    Condition.TARGET,
    "the consumer writes outside the broker",
    "exactly-once delivery covers only the broker, not reprocessing after a crash",
)
SENT_BACK = Gap(
    "redrive",
    Condition.CAUSE,
    "dead letters are sent again (`redrive`), or the consumer also reads them",
    "dead-lettered messages are sent back to it",
)
STORED_COPY = Gap(
    "stored copy",
    Condition.CAUSE,
    "the broker can deliver another stored copy, as a standard queue of SQS does",
    "'{broker}' can redeliver a message regardless of `max_deliveries`",
)
LOG_COUNTS_NOTHING = Gap(
    "log",
    Condition.CAUSE,
    "the consumer of a log commits after its work",
    "a log-based broker doesn't count deliveries and redelivers after a crash",
)
NOT_ALL_CONSUMERS = Gap(
    "not all consumers",
    Condition.SHARE,
    "one consumer has no `dedupe`, or uses an ID of the broker",
    "not all consumers of {queue} deduplicate by the sender's key",
)

RECORD_IN_A_CACHE = Gap(
    "cache",
    Condition.DURATION,
    "it has no key, and goes to a cache, a search index or a best-effort store",
    "{store} isn't a system of record",
)
RECORD_IS_NOT_AWAITED = Gap(
    "record not waited for",
    Condition.ORDER,
    "it is `async`, is not `required`, has a `fallback`, or only some of these requests make it",
    "not every request waits for the write to {store}",
)
RECORD_OF_SOMETHING_ELSE = Gap(
    "other store",
    Condition.CAUSE,
    "it states `idempotency: natural`, and the result goes to another store",
    "the earlier write to {store} declares no ID for this operation",
    "the earlier write to {store} doesn't record this operation. If it does, set its `idempotency.key`",
)

KEY = Protection(
    "an idempotency key",
    "`idempotency: {key: ...}` on the call or on its step of a transaction",
    "the target skips a write whose key it has seen",
    (*_CALLS, *_EXPIRY, *_MESSAGES),
    (
        TAKES_NO_KEY,
        OTHER_PROVIDER,
        OTHER_KEY,
        SEVERAL_LEADERS,
        KEY_NOT_SAVED,
        KEYS_IN_MEMORY,
        KEYS_ARE_EVICTED,
        KEYS_LOST_IN_FAILOVER,
        NO_ID,
        ID_CHANGES,
        ID_OF_BROKER,
        EXPIRES,
        HAS_FAILED,
    ),
    facts=("calls.idempotency.key",),
)
COMPARE_AND_SET = Protection(
    "a conditional write",
    "`idempotency: compare-and-set`",
    "the target refuses a write whose condition no longer holds",
    (*_CALLS, *_MESSAGES),
    (TAKES_NO_KEY, OTHER_PROVIDER, SEVERAL_LEADERS, KEY_NOT_SAVED),
    facts=("calls.idempotency=compare-and-set",),
)
NATURAL = Protection(
    "a write that can be repeated",
    "`idempotency: natural`",
    "a second write changes nothing, or the caller first asks whether it is done",
    (*_CALLS, *_MESSAGES),
    (UNSAFE_WRITE_BEHIND, OTHER_PROVIDER, TRIES_AT_ONCE),
    facts=("calls.idempotency=natural",),
)
READ = Protection(
    "a read",
    "`access: read`",
    "the call changes nothing",
    _CALLS,
    (UNSAFE_WRITE_BEHIND,),
)
REPLACING_TARGET = Protection(
    "a target that replaces what it has",
    "a cache of copies or an object store, and no `idempotency`",
    "the second write replaces the first",
    (*_CALLS, *_MESSAGES),
    (STATED_HARMFUL,),
)
REPEATABLE_SERVICE = Protection(
    "a service whose writes can be repeated",
    "`natural` or `compare-and-set` on all its writes",
    "a second request changes nothing",
    (*_CALLS, *_MESSAGES),
    (STATED_HARMFUL, UNSAFE_WRITE_BEHIND),
)
SAFE_RETRIES = Protection(
    "retries of what never arrived",
    "`retries.on` with only `connect` or 429, or the one retry of MongoDB's `retryWrites`",
    "the first try has done nothing",
    (*_CALLS, "LAW160"),
    (LOWER_LAYER_RETRIES, RETRIES_LOST_CONNECTIONS),
    facts=(
        "calls.retries.on=connect",
        "calls.retries.on=429",
        "networks.retries.on=connect",
        "networks.retries.on=429",
    ),
)
GUARD = Protection(
    "a guard in a store",
    "`guard: true` on an earlier write to a datastore, with a key or `compare-and-set`",
    "a request, message or run that comes again does not get to its later writes",
    (*_CALLS, *_EXPIRY, *_MESSAGES),
    (
        GUARD_IS_LATE,
        GUARD_IS_NOT_AWAITED,
        GUARD_IS_PARTIAL,
        GUARD_IN_SEVERAL_STORES,
        QUORUMS_MISS,
        GUARD_IS_NOT_STATED,
        GUARD_HAS_NO_KEY,
        CALL_IS_REPEATED,
        SEVERAL_LEADERS,
        KEYS_IN_MEMORY,
        KEYS_ARE_EVICTED,
        KEYS_LOST_IN_FAILOVER,
        EXPIRES,
        HAS_FAILED,
    ),
)
ONE_TRANSACTION = Protection(
    "a transaction with a keyed write",
    "both stores as `steps` of `transactions`, with `protocol: local` or `2pc`",
    "the write is rolled back when the key of the other is refused",
    (*_CALLS, *_MESSAGES),
    (NO_JOINT_COMMIT,),
)
DEDUPLICATION_ID = Protection(
    "a deduplication ID",
    "`idempotency: {key: ...}` on a publish",
    "the broker drops a message that is published again; it may still deliver one twice",
    (*_CALLS, *_EXPIRY, *_MESSAGES),
    (TAKES_NO_MESSAGE_ID, ID_CHANGES, EXPIRES, HAS_FAILED),
)
LOCK = Protection(
    "a lock",
    "the caller among the `holders` of a lock",
    "only one instance runs the timer",
    _CALLS,
    (LOCK_IN_EACH_PLACE, LOCK_OF_ONE_RECORD, LOCK_ENDS_EARLY, LOCK_IS_LOST, TAKEN_IN_TURN, HAS_FAILED),
)
SINGLETON = Protection(
    "a scheduler",
    "`singleton`",
    "OPS098 counts its instances, unless it is `false`",
    _CALLS,
    (NO_LOCK_NAMED,),
)
SAVED_IDS = Protection(
    "saved message IDs",
    "`dedupe` with `by`, or `compare-and-set`",
    "the writes to one store commit with the ID, and few notices are repeated",
    (*_CALLS, *_EXPIRY, *_MESSAGES),
    (BEYOND_SAVED_IDS, CALL_IS_REPEATED, SEVERAL_LEADERS, NO_ID, ID_CHANGES, ID_OF_BROKER, EXPIRES, HAS_FAILED),
)
REPEATABLE_WORK = Protection(
    "work that can be repeated",
    "`dedupe: natural`",
    "a second delivery changes nothing",
    _MESSAGES,
    (WORK_IS_NOT_REPEATABLE,),
    facts=("consumes.dedupe=natural",),
)
AT_MOST_ONCE = Protection(
    "a delivery at most once",
    "`delivery: at-most-once`, auto-ack or QoS 0",
    "the broker sends no message again",
    _MESSAGES,
    (BROKER_CANNOT, CONSUMER_ASKS_AGAIN, PUBLISHED_AGAIN, EACH_INSTANCE_GETS_IT, READ_FROM_START),
    facts=("topics.delivery=at-most-once", "consumes.commit=before-work"),
)
ONE_DELIVERY = Protection(
    "one delivery",
    "`max_deliveries: 1`",
    "a message that fails does not come again",
    _MESSAGES,
    (SENT_BACK, STORED_COPY, LOG_COUNTS_NOTHING, PUBLISHED_AGAIN, EACH_INSTANCE_GETS_IT, READ_FROM_START),
)
EXACTLY_ONCE = Protection(
    "a transaction of the broker",
    "`delivery: exactly-once`, `exactly_once_v2` or `via: transaction`",
    "the position and the results in the broker commit together",
    _MESSAGES,
    (BROKER_CANNOT, BEYOND_BROKER, PUBLISHED_AGAIN),
)
EARLIER_RECORD = Protection(
    "a record before the effect",
    "an earlier write of the request to a datastore, or one with a key",
    "the next try sees that the work has begun",
    ("PRM073",),
    (RECORD_IN_A_CACHE, RECORD_IS_NOT_AWAITED, RECORD_OF_SOMETHING_ELSE),
)
CONSUMERS_SKIP = Protection(
    "consumers that skip the duplicate",
    "`dedupe` on all consumers of the target",
    "the finding is information",
    _CALLS,
    (NOT_ALL_CONSUMERS,),
)
HARMLESS = Protection(
    "a harmless duplicate",
    "`duplicates: harmless`",
    "the finding is information",
    (*_CALLS, *_MESSAGES),
    (STATED_HARMFUL,),
    facts=(
        "calls.duplicates=harmless",
        "consumes.duplicates=harmless",
        "externals.duplicates=harmless",
        "services.duplicates=harmless",
    ),
)

PROTECTIONS = (
    KEY,
    COMPARE_AND_SET,
    NATURAL,
    READ,
    REPLACING_TARGET,
    REPEATABLE_SERVICE,
    SAFE_RETRIES,
    GUARD,
    ONE_TRANSACTION,
    DEDUPLICATION_ID,
    LOCK,
    SINGLETON,
    SAVED_IDS,
    REPEATABLE_WORK,
    AT_MOST_ONCE,
    ONE_DELIVERY,
    EXACTLY_ONCE,
    EARLIER_RECORD,
    CONSUMERS_SKIP,
    HARMLESS,
)
