"""What protects against a write that is repeated. `duplicates/verdicts.py` holds these against the cause."""

from __future__ import annotations

from archlint.analysis.protections.model import Condition, Gap, Protection

_CALLS = ("PRM070",)
_MESSAGES = ("PRM072",)
_EXPIRY = ("PRM071",)

HAS_FAILED = Gap(
    "failed",
    Condition.TRUTH,
    "it failed when last observed",
    "{protection} failed when last observed",
)
ID_CHANGES = Gap(
    "ID changes",
    Condition.CAUSE,
    "the ID changes on every attempt, like a receipt handle",
    "each attempt gets a new '{key}'",
    "'{key}' changes on every attempt, judging by its name",
)
NO_ID = Gap(
    "no ID",
    Condition.TRUTH,
    "the ID is set to `none`",
    "the ID is set to `none`",
)
ID_OF_BROKER = Gap(
    "ID of the broker",
    Condition.CAUSE,
    "the broker generates the ID, and the message can be republished",
    "a message gets a new '{key}' when '{publisher}' republishes it",
    "the broker generates '{key}', judging by its name",
)
EXPIRES = Gap(
    "expires",
    Condition.DURATION,
    "the key or ID expires before the last duplicate can arrive",
    "so a late {repeat} is {outcome}",
)
TAKES_NO_KEY = Gap(
    "takes no key",
    Condition.TARGET,
    "the target supports neither keys nor conditional writes, like SMTP",
    "{target} doesn't support idempotency keys",
)
OTHER_PROVIDER = Gap(
    "other provider",
    Condition.TARGET,
    "the next attempt goes to a different provider or datastore",
    "neither can see the other's writes",
)
OTHER_KEY = Gap(
    "other key",
    Condition.TARGET,
    "the write falls back to a queue whose consumer sends a different key",
    "'{consumer}' resends it with the key '{other}' instead of '{key}'",
    "'{other}' and '{key}' have different values, judging by their names",
)
KEYS_IN_MEMORY = Gap(
    "keys in memory",
    Condition.DURATION,
    "keys are kept only in memory (`durability: memory`, `appendonly: no`, or a cache that sets neither field)",
    "{store} loses its in-memory keys in a crash",
)
KEYS_ARE_EVICTED = Gap(
    "keys are evicted",
    Condition.DURATION,
    "keys can be evicted (an evicting `maxmemory-policy`, or a cache that doesn't set a policy)",
    "{store} may evict stored keys at any time",
)
KEYS_LOST_IN_FAILOVER = Gap(
    "keys lost in a failover",
    Condition.INDEPENDENCE,
    "the datastore holding the keys fails over to an asynchronous replica",
    "{store} replicates asynchronously and loses the newest keys in a failover",
)
SEVERAL_LEADERS = Gap(
    "several leaders",
    Condition.SHARE,
    "the datastore has several leaders that accept writes independently",
    "each leader of {store} accepts writes without checking with the others",
)
KEY_NOT_SAVED = Gap(
    "not saved first",
    Condition.ORDER,
    "the target calls a provider with `idempotency: none` before storing anything",
    "'{service}' doesn't store the key before it writes to {target} with `idempotency: none`",
)
UNSAFE_WRITE_BEHIND = Gap(
    "unsafe write behind",
    Condition.TRUTH,
    "the request triggers a downstream write with `idempotency: none`",
    "'{service}' in turn writes to {target} with `idempotency: none`",
)
CONCURRENT_ATTEMPTS = Gap(
    "tries at once",
    Condition.CAUSE,
    "hedging sends a provider the same write concurrently, and duplicates are harmful",
    "each concurrent attempt finds that the write hasn't happened yet",
)
STATED_HARMFUL = Gap(
    "stated harmful",
    Condition.TRUTH,
    "the write is marked `duplicates: harmful`",
    "duplicate writes to {target} are declared harmful",
)

GUARD_IS_LATE = Gap(
    "late",
    Condition.ORDER,
    "the guard runs after the write, or in the same `stage`",
    "the idempotency key isn't stored in {store} before this write",
)
GUARD_IS_NOT_AWAITED = Gap(
    "not waited for",
    Condition.ORDER,
    "the guard call is `async`, is not `required`, or has a `fallback`",
    "the request can continue without waiting for the duplicate check in {store}",
)
GUARD_IS_PARTIAL = Gap(
    "some requests",
    Condition.SHARE,
    "only some of the requests make the guard call",
    "only some of these requests store their key in {store}",
)
GUARD_IN_SEVERAL_STORES = Gap(
    "several stores",
    Condition.TARGET,
    "keys are spread over several datastores, or over several nodes of an embedded database such as SQLite",
    "{store} doesn't keep all keys in one place and may miss a repeated key",
)
QUORUMS_MISS = Gap(
    "quorums miss",
    Condition.SHARE,
    "read and write quorums don't overlap, and the guard doesn't use `compare-and-set`",
    "the duplicate check may read a replica of {store} that doesn't have the key",
)
GUARD_IS_NOT_STATED = Gap(
    "not stated",
    Condition.ORDER,
    "the guard is only implied by the call order, and the later write sets `idempotency: none`",
    "'{caller}' may continue after {store} reports a duplicate key (no `guard` is declared)",
)
GUARD_HAS_NO_KEY = Gap(
    "no key",
    Condition.TRUTH,
    "the guard call goes to a provider, or declares neither a key nor `compare-and-set`",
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
    "the broker isn't known to support deduplication IDs, like Kafka or an SQS standard queue",
    "'{broker}' isn't known to support deduplication IDs",
)
DETECTION_IS_OFF = Gap(
    "switched off",
    Condition.TRUTH,
    "a setting turns the broker's duplicate detection off, such as `requiresDuplicateDetection: false`",
    "`{setting}` turns duplicate detection off for '{topic}'",
)
CALL_IS_REPEATED = Gap(
    "repeated call",
    Condition.CAUSE,
    "the call that follows the duplicate check has its own retries",
    "{protection} catches duplicate {arrival}s but not retries of this call",
)
LOWER_LAYER_RETRIES = Gap(
    "lower layer",
    Condition.SHARE,
    "one of the retry `layers` also retries other failures",
    "a lower retry layer resends it",
)
RETRIES_LOST_CONNECTIONS = Gap(
    "lost connections",
    Condition.TRUTH,
    "nginx retries writes (`retries.writes`), because its `error` condition includes connections lost after sending",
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
    "it locks only one row or key",
    "the '{lock}' lock covers one {scope} rather than the whole run",
)
LOCK_ENDS_EARLY = Gap(
    "lock ends early",
    Condition.DURATION,
    "its `ttl` expires before the run ends, or it is released within the start time's `jitter`",
    "the '{lock}' lock lasts only {lifetime} and another instance can start {delay} later",
)
LOCK_IS_LOST = Gap(
    "lock is lost",
    Condition.DURATION,
    "it has no `fencing`, and its `store` is declared to evict keys or lose them in a crash or failover",
    "the '{lock}' lock can be lost ({reason})",
)
TAKEN_IN_TURN = Gap(
    "taken in turn",
    Condition.CAUSE,
    "it isn't a leader election, `hold` is shorter than the service's timer interval, and `idempotency` is `none`",
    "the '{lock}' lock is released after {hold} and each instance acquires it in turn",
)
NO_LOCK_NAMED = Gap(
    "no lock named",
    Condition.TRUTH,
    "the write sets `idempotency: none`, and no lock is declared",
    "`singleton: false` is set and no lock is declared",
)

BEYOND_SAVED_IDS = Gap(
    "write elsewhere",
    Condition.TARGET,
    "a write is `async`, or goes to a provider, service or second datastore",
    "it can crash after the write but before storing the message ID",
)
WORK_IS_NOT_REPEATABLE = Gap(
    "write states none",
    Condition.TRUTH,
    "a write sets `idempotency: none`, and either isn't to a datastore or is harmful to repeat",
    "its handler isn't fully idempotent",
)
BROKER_CANNOT = Gap(
    "broker cannot",
    Condition.TRUTH,
    "the broker can't provide that delivery guarantee",
    "{technology} can't provide `delivery: {delivery}` for this topic",
)
CONSUMER_ASKS_AGAIN = Gap(
    "consumer asks again",
    Condition.TRUTH,
    "the consumer sets `max_deliveries` above 1, or `commit: after-work`",
    "{field} causes redelivery despite `delivery: at-most-once`",
)
PUBLISHED_AGAIN = Gap(
    "published again",
    Condition.CAUSE,
    "messages can be republished by a restarted job, a relay or a producer with `idempotent: false`",
    "'{publisher}' republishes them {moment}",
)
EACH_INSTANCE_GETS_IT = Gap(
    "broadcast",
    Condition.SHARE,
    "several instances each receive every message (`broadcast`)",
    "each of its {instances} instances gets every message",
)
READ_FROM_START = Gap(
    "replay",
    Condition.CAUSE,
    "the consumer replays the topic from the beginning (`replay`)",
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
    "dead-lettered messages are resent (`redrive`), or the consumer also reads the dead-letter queue",
    "dead-lettered messages are sent back to it",
)
STORED_COPY = Gap(
    "stored copy",
    Condition.CAUSE,
    "the broker can deliver a duplicate anyway, like an SQS standard queue",
    "'{broker}' can redeliver a message regardless of `max_deliveries`",
)
LOG_COUNTS_NOTHING = Gap(
    "log",
    Condition.CAUSE,
    "the broker is log-based, and the consumer commits after processing",
    "a log-based broker doesn't count deliveries and redelivers after a crash",
)
NOT_ALL_CONSUMERS = Gap(
    "not all consumers",
    Condition.SHARE,
    "any consumer lacks `dedupe` or uses a broker-generated ID",
    "not all consumers of {queue} deduplicate by the sender's key",
)

RECORD_IN_A_CACHE = Gap(
    "cache",
    Condition.DURATION,
    "the write has no key and goes to a cache, search index or best-effort datastore",
    "{store} isn't a system of record",
)
RECORD_IS_NOT_AWAITED = Gap(
    "record not waited for",
    Condition.ORDER,
    "the write is `async`, is not `required`, has a `fallback`, or is made by only some of the requests",
    "not every request waits for the write to {store}",
)
RECORD_OF_SOMETHING_ELSE = Gap(
    "other store",
    Condition.CAUSE,
    "the write sets `idempotency: natural`, and the result goes to a different datastore",
    "the earlier write to {store} declares no ID for this operation",
    "the earlier write to {store} doesn't record this operation. If it does, set its `idempotency.key`",
)

KEY = Protection(
    "Idempotency key",
    "`idempotency: {key: ...}` on the call or its transaction step",
    "The target skips writes whose key it has already seen",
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
    "Conditional write",
    "`idempotency: compare-and-set`",
    "The target rejects the write if its condition no longer holds",
    (*_CALLS, *_MESSAGES),
    (TAKES_NO_KEY, OTHER_PROVIDER, SEVERAL_LEADERS, KEY_NOT_SAVED),
    facts=("calls.idempotency=compare-and-set",),
)
NATURAL = Protection(
    "Naturally idempotent write",
    "`idempotency: natural`",
    "A second write changes nothing, or the caller first checks whether it already happened",
    (*_CALLS, *_MESSAGES),
    (UNSAFE_WRITE_BEHIND, OTHER_PROVIDER, CONCURRENT_ATTEMPTS),
    facts=("calls.idempotency=natural",),
)
READ = Protection(
    "Read-only call",
    "`access: read`",
    "The call changes nothing",
    _CALLS,
    (UNSAFE_WRITE_BEHIND,),
)
REPLACING_TARGET = Protection(
    "Target that overwrites",
    "a cache of derived data or an object store, with `idempotency` not set",
    "The second write overwrites the first. For a bucket, archlint asks whether it reuses the object name",
    (*_CALLS, *_MESSAGES),
    (STATED_HARMFUL,),
)
REPEATABLE_SERVICE = Protection(
    "Idempotent service",
    "`natural` or `compare-and-set` on all its writes",
    "A second request changes nothing",
    (*_CALLS, *_MESSAGES),
    (STATED_HARMFUL, UNSAFE_WRITE_BEHIND),
)
SAFE_RETRIES = Protection(
    "Retrying only unprocessed requests",
    "`retries.on` with only `connect` or 429, or the single retry from MongoDB's `retryWrites`",
    "The first attempt had no effect",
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
    "Duplicate guard",
    "`guard: true` on an earlier datastore write that has a key or `compare-and-set`",
    "A repeated request, message or job run ends at the guard and skips the later writes",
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
    "Shared transaction",
    "both datastores as `steps` in `transactions`, with `protocol: local` or `2pc`",
    "The write is rolled back when the other write's idempotency key is rejected",
    (*_CALLS, *_MESSAGES),
    (NO_JOINT_COMMIT,),
)
DEDUPLICATION_ID = Protection(
    "Deduplication ID",
    "`idempotency: {key: ...}` on a `publishes` entry",
    "The broker drops republished messages, but may still deliver a message twice",
    (*_CALLS, *_EXPIRY, *_MESSAGES),
    (TAKES_NO_MESSAGE_ID, ID_CHANGES, EXPIRES, HAS_FAILED, DETECTION_IS_OFF),
)
LOCK = Protection(
    "Lock",
    "the caller is in the lock's `holders`",
    "Only one instance runs the timer",
    _CALLS,
    (LOCK_IN_EACH_PLACE, LOCK_OF_ONE_RECORD, LOCK_ENDS_EARLY, LOCK_IS_LOST, TAKEN_IN_TURN, HAS_FAILED),
)
SINGLETON = Protection(
    "Singleton scheduler",
    "`singleton`",
    "OPS098 checks the instance count, unless `singleton` is `false`",
    _CALLS,
    (NO_LOCK_NAMED,),
)
SAVED_IDS = Protection(
    "Stored message IDs",
    "`dedupe` with `by`, or `compare-and-set`",
    "Writes to one datastore commit together with the ID, and duplicate notifications are rare",
    (*_CALLS, *_EXPIRY, *_MESSAGES),
    (BEYOND_SAVED_IDS, CALL_IS_REPEATED, SEVERAL_LEADERS, NO_ID, ID_CHANGES, ID_OF_BROKER, EXPIRES, HAS_FAILED),
)
REPEATABLE_WORK = Protection(
    "Idempotent handler",
    "`dedupe: natural`",
    "A second delivery changes nothing",
    _MESSAGES,
    (WORK_IS_NOT_REPEATABLE,),
    facts=("consumes.dedupe=natural",),
)
AT_MOST_ONCE = Protection(
    "At-most-once delivery",
    "`delivery: at-most-once`, auto-ack or QoS 0",
    "The broker never redelivers a message",
    _MESSAGES,
    (BROKER_CANNOT, CONSUMER_ASKS_AGAIN, PUBLISHED_AGAIN, EACH_INSTANCE_GETS_IT, READ_FROM_START),
    facts=("topics.delivery=at-most-once", "consumes.commit=before-work"),
)
ONE_DELIVERY = Protection(
    "Single delivery attempt",
    "`max_deliveries: 1`",
    "A failed message isn't redelivered",
    _MESSAGES,
    (SENT_BACK, STORED_COPY, LOG_COUNTS_NOTHING, PUBLISHED_AGAIN, EACH_INSTANCE_GETS_IT, READ_FROM_START),
)
EXACTLY_ONCE = Protection(
    "Broker transaction",
    "`delivery: exactly-once`, `exactly_once_v2` or `via: transaction`",
    "The consumer's offset and its output to the broker commit together",
    _MESSAGES,
    (BROKER_CANNOT, BEYOND_BROKER, PUBLISHED_AGAIN),
)
EARLIER_RECORD = Protection(
    "Record before the side effect",
    "an earlier write in the request that goes to a datastore or has a key",
    "The next attempt can see that the operation has started",
    ("PRM073",),
    (RECORD_IN_A_CACHE, RECORD_IS_NOT_AWAITED, RECORD_OF_SOMETHING_ELSE),
)
CONSUMERS_SKIP = Protection(
    "Downstream deduplication",
    "`dedupe` on all consumers of the target",
    "The finding is reported as info",
    _CALLS,
    (NOT_ALL_CONSUMERS,),
)
HARMLESS = Protection(
    "Harmless duplicates",
    "`duplicates: harmless`",
    "The finding is reported as info",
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
