"""What protects against a single point of failure. `requests/covers.py` holds each against a loss."""

from __future__ import annotations

from archlint.analysis.protections.model import Condition, Gap, Protection

NEEDS_THE_LOST = Gap(
    "needs what is lost",
    Condition.INDEPENDENCE,
    "it needs what is lost: a store, a host, or a network that the call passes",
    "{name} also depends on {lost}",
)
ENDS_EARLY = Gap(
    "ends early",
    Condition.DURATION,
    "it ends before the instance, host or zone has recovered",
    "{name} covers only {lasts} of an outage that lasts {outage}",
)
FEW_HITS = Gap(
    "few hits",
    Condition.SHARE,
    "the `hit_ratio` of the cache is below 100%: its misses fail",
    "{name} serves only {share} of reads",
)
NEEDS_A_SWITCH = Gap(
    "manual switch",
    Condition.DURATION,
    "it states `automatic: false`: requests fail until someone switches",
    "switching to {name} is a manual step",
)
HAS_FAILED = Gap("failed", Condition.TRUTH, "it has `failed`, and was not `proven` since", "{name} failed on {date}")
RUNS_NOTHING = Gap(
    "no instance",
    Condition.TRUTH,
    "it has `to: none`, a store with `nodes: 0`, or `replicas: 0` without autoscaling",
    "{name} has no running instance",
)
LEADS_BACK = Gap(
    "leads back",
    Condition.INDEPENDENCE,
    "it is the caller itself",
    "{name} loops back to the same call",
)
STORE_HAS_NO_LOCK = Gap(
    "lock",
    Condition.CAUSE,
    "the cache is also the `store` of a lock",
    "'{cache}' also holds the '{lock}' lock, which `pass-through` doesn't cover",
)
STORE_HAS_NO_JOBS = Gap(
    "jobs",
    Condition.CAUSE,
    "a broker `runs_on` the cache, or it `holds_jobs` and a caller writes",
    "'{cache}' also takes writes that `pass-through` can't send to its backing datastore",
)
STORE_LACKS_WRITES = Gap(
    "write-back",
    Condition.INDEPENDENCE,
    "the cache acknowledges writes before its store has them (`write-back`)",
    "the newest writes exist only in '{cache}' (`write-back`), so `pass-through` won't find them in the datastore",
)
NOTHING_BEHIND = Gap(
    "no store",
    Condition.TARGET,
    "no store is behind it (`backed_by`)",
    "'{cache}' is set to pass requests through, but declares no backing datastore",
)
STORE_HAS_NO_NODE = Gap(
    "no node", Condition.TRUTH, "`to` is a store with `nodes: 0`", "the failover target '{standby}' has no nodes"
)
TOO_FEW_VOTERS = Gap(
    "too few voters",
    Condition.INDEPENDENCE,
    "Redis has 2 nodes with Sentinel, or 1 or 2 shards as a cluster, and states no further `replication.voters`",
    "failover needs a majority vote, and with only {voters} there is no majority once the leader is down",
)
TWO_CONTROLLERS = Gap(
    "two controllers",
    Condition.INDEPENDENCE,
    "Kafka has 2 nodes in KRaft mode, and states no further `voters`",
    "`voters` is not set, so its 2 nodes are assumed to be the controllers, and a majority of 2 needs both",
)
WAITS_FOR_ALL = Gap(
    "waits for all",
    Condition.INDEPENDENCE,
    "its settings leave a write no spare copy: `synchronous_standby_names`, `w`, `min-replicas-to-write`",
    "`{setting}` makes each write wait for every eligible replica",
)
EMBEDDED = Gap(
    "embedded",
    Condition.TRUTH,
    "the store is a library such as SQLite, gets writes, and states no `replication`",
    "'{store}' is an embedded database, so each node has only its own writes",
)
QUEUE_REFUSES = Gap(
    "queue refuses",
    Condition.DURATION,
    "the queue is full before the recovery, and then refuses what a request publishes",
    "'{topic}' fills up after {lasts} and then rejects messages",
)
QUEUE_DROPS = Gap(
    "queue drops",
    Condition.DURATION,
    "the queue is full before the recovery, and then drops messages that may not be lost",
    "'{topic}' fills up after {lasts} and then drops messages",
)
MESSAGES_EXPIRE = Gap(
    "messages expire",
    Condition.DURATION,
    "`max_age` or `retention` ends before the recovery, and the messages may not be lost",
    "messages in '{topic}' expire after {lasts}",
)
TAKES_NO_WRITE = Gap(
    "write",
    Condition.CAUSE,
    "the cache passes writes on (`write-through`), and a caller writes",
    "serving stale entries from '{cache}' doesn't help writes",
)
ANSWERS_NO_READ = Gap(
    "read", Condition.CAUSE, "the call reads: a queue gives no answer", "{name} is a queue, which can't serve reads"
)
DROPS_A_WRITE = Gap(
    "dropped write",
    Condition.CAUSE,
    "it drops a write to a datastore, also behind a service, in a `transactional` flow or under DurableWrite",
    "{name} drops a write, but the '{flow}' flow must not lose any",
)
NO_FULL_ANSWER = Gap(
    "no full answer",
    Condition.CAUSE,
    "the flow promises `full_answers`",
    "a fallback returns only a degraded response, but the SLO for '{flow}' requires {share} full responses",
)
SMALLER_SCOPE = Gap(
    "smaller scope",
    Condition.CAUSE,
    "its `scope` is smaller than the loss",
    "{name} covers only the loss of one {scope}",
)
NO_PROMOTION = Gap(
    "no promotion",
    Condition.TRUTH,
    "the copies lag more (`lag_p99`) than its `max_lag` allows",
    "its replicas lag by up to {lag}, and `failover.max_lag` blocks promotion above {allowed}",
)
COMMON_CAUSE = Gap(
    "common cause",
    Condition.INDEPENDENCE,
    "most failures hit all instances at once (`common_cause`)",
    "{share} of its failures hit all instances at once",
)
ALONE_IN_CELL = Gap(
    "alone in a cell",
    Condition.SHARE,
    "there are fewer than two for each of its `cells`",
    "one of its {cells} cells has only one instance",
)
STAYS_IN_ROTATION = Gap(
    "stays in rotation",
    Condition.SHARE,
    "their balancer states `health_check: none`, and neither ejects nor retries",
    "'{balancer}' keeps sending requests to a dead instance",
)
UNCOPIED_STATE = Gap(
    "internal topic",
    Condition.TARGET,
    "Kafka keeps one copy of the offsets of its consumers, or of the state of its transactions",
    "it keeps only one replica of {state}",
)
TOO_LATE = Gap(
    "too late",
    Condition.DURATION,
    "the recovery takes longer than a `completion` or `max_lag` allows",
    "messages wait for {wait}, but `{field}` allows only {allowed}",
)
UNMEASURED_RECOVERY = Gap(
    "unmeasured recovery",
    Condition.TRUTH,
    "one stated recovery takes longer than the measured downtime of a year",
    "its measured availability is too high to include even one {recovery} recovery",
)

_INSTANCE = ("LAW120",)
_ANY_LOSS = ("LAW120", "LAW121", "LAW124")
_SLOW_FAILOVER = ("LAW123",)
_LOST_QUORUM = ("LAW152",)

SECOND_INSTANCE = Protection(
    "second instance",
    "2 or more `replicas` or `nodes`, also as the minimum of autoscaling; or `failover.standbys`",
    "the others serve. LAW028 judges their capacity",
    _INSTANCE,
    (COMMON_CAUSE, ALONE_IN_CELL, STAYS_IN_ROTATION, WAITS_FOR_ALL, EMBEDDED),
    facts=("services.failover.standbys",),
)
QUORUM = Protection(
    "quorum",
    "more copies than a write or an election needs",
    "the other members continue. LAW152 judges their zones",
    _INSTANCE,
    facts=(
        "brokers.voters",
        "brokers.replication.voters",
        "datastores.replication.factor",
        "datastores.replication.members.count",
        "datastores.replication.voters",
    ),
)
COPIES_OF_A_TOPIC = Protection(
    "copies of a topic",
    "a `replication_factor` above `min_insync_replicas`, or a quorum queue",
    "another node has the messages",
    _INSTANCE,
    (UNCOPIED_STATE, TWO_CONTROLLERS),
)
FAILOVER = Protection(
    "failover",
    "`failover`, with a copy or with `to`",
    "a standby takes over. LAW123 judges its time and its test, LAW124 and LAW127 what it needs",
    _ANY_LOSS,
    (SMALLER_SCOPE, NO_PROMOTION, TOO_FEW_VOTERS, STORE_HAS_NO_NODE),
)
READ_REPLICA = Protection(
    "read replica",
    "`reads_from: replicas` or `any`",
    "reads continue without the leader; writes do not",
    (*_ANY_LOSS, *_SLOW_FAILOVER),
    facts=("calls.reads_from=replicas", "calls.reads_from=any"),
)
SECOND_PLACE = Protection(
    "second place",
    "several `zones`, or several names under `domains`",
    "the instances elsewhere serve. LAW125 judges their capacity",
    ("LAW121", "LAW124"),
)
MANAGED_SERVICE = Protection(
    "managed service",
    "a `technology` that its provider spreads over zones",
    "the provider replaces instances. The service is lost with its region, or with its only stated zone",
    ("LAW120", "LAW121"),
)
SECOND_PROVIDER = Protection(
    "second provider",
    "two names under `domains.provider` of a CDN or of DNS",
    "the other provider serves",
    _INSTANCE,
)
ALTERNATIVE = Protection(
    "alternative",
    "`any_of`, or `fallback: {use: alternate, to: ...}`; without `to`, that is the question",
    "another component answers. LAW137 judges its capacity, PRM021 a write to a copy",
    (*_ANY_LOSS, *_SLOW_FAILOVER, *_LOST_QUORUM),
    (NEEDS_THE_LOST, HAS_FAILED, NEEDS_A_SWITCH, RUNS_NOTHING, LEADS_BACK),
    facts=("calls.fallback.use=alternate", "calls.fallback.then.use=alternate"),
)
CACHED_ANSWER = Protection(
    "cached answer",
    "`fallback: cached`, for its `max_age`",
    "reads get the last answer",
    (*_ANY_LOSS, *_SLOW_FAILOVER, *_LOST_QUORUM),
    (ENDS_EARLY, FEW_HITS, HAS_FAILED, NEEDS_A_SWITCH),
    facts=("calls.fallback.use=cached", "calls.fallback.then.use=cached"),
)
REDUCED_ANSWER = Protection(
    "reduced answer",
    "`fallback: default` or `degrade`",
    "the request goes without that part",
    (*_ANY_LOSS, *_LOST_QUORUM),
    (DROPS_A_WRITE, NO_FULL_ANSWER, HAS_FAILED, NEEDS_A_SWITCH),
    facts=(
        "calls.fallback.use=default",
        "calls.fallback.use=degrade",
        "calls.fallback.then.use=default",
        "calls.fallback.then.use=degrade",
    ),
)
QUEUED_WRITE = Protection(
    "queued write",
    "`fallback: {use: queue, to: ...}`, until the topic expires or is full; without `to`, that is the question",
    "writes wait in a queue",
    (*_ANY_LOSS, *_SLOW_FAILOVER, *_LOST_QUORUM),
    (ANSWERS_NO_READ, NEEDS_THE_LOST, ENDS_EARLY, NEEDS_A_SWITCH),
    facts=("calls.fallback.use=queue", "calls.fallback.then.use=queue"),
)
CACHE = Protection(
    "cache",
    "a `hit_ratio`, for the `ttl`; with `on_error: serve-stale`, for `max_stale`",
    "hits do not need the store. Few misses make the finding information",
    _ANY_LOSS,
    (FEW_HITS, ENDS_EARLY, TAKES_NO_WRITE),
)
BYPASSED_CACHE = Protection(
    "bypassed cache",
    "`on_error: pass-through`",
    "the store answers while the cache is down. PRM112 judges its capacity",
    _ANY_LOSS,
    (STORE_HAS_NO_LOCK, STORE_HAS_NO_JOBS, STORE_LACKS_WRITES, NOTHING_BEHIND),
)
BUFFER = Protection(
    "buffer",
    "`on_failure: buffer` on a publish; without a `buffer`, that is the question",
    "the publisher keeps the messages",
    (*_ANY_LOSS, *_SLOW_FAILOVER),
    (ENDS_EARLY,),
    facts=("publishes.on_failure=buffer",),
)
LATER_WORK = Protection(
    "later work",
    "a queue before it, `via: outbox` or `cdc`, or `async: true`",
    "no request waits, and the work is done after the recovery",
    ("LAW120", "LAW121"),
    (TOO_LATE, QUEUE_REFUSES, QUEUE_DROPS, MESSAGES_EXPIRE),
    facts=("publishes.via=outbox", "publishes.via=cdc", "calls.async=true"),
)
OPTIONAL_USE = Protection(
    "optional use",
    "`required: false`, `on_failure: drop`, a call on a timer or in another `phase`",
    "no request needs it. PRM092 and LAW024 judge how long requests wait for it",
    (*_ANY_LOSS, *_SLOW_FAILOVER, *_LOST_QUORUM),
    facts=("calls.required=false", "publishes.on_failure=drop"),
)
LITTLE_AT_STAKE = Protection(
    "little at stake",
    "a small `share`, or `tier: best-effort` on all flows that need it",
    "the finding is information; a small share does not count for the only copy of records",
    _ANY_LOSS,
)
QUICK_RECOVERY = Protection(
    "quick recovery",
    "a `startup` with a liveness probe, or a `measured` availability, that beats the default",
    "the finding is information",
    _INSTANCE,
    (UNMEASURED_RECOVERY,),
)

PROTECTIONS: tuple[Protection, ...] = (
    SECOND_INSTANCE,
    QUORUM,
    COPIES_OF_A_TOPIC,
    FAILOVER,
    READ_REPLICA,
    SECOND_PLACE,
    MANAGED_SERVICE,
    SECOND_PROVIDER,
    ALTERNATIVE,
    CACHED_ANSWER,
    REDUCED_ANSWER,
    QUEUED_WRITE,
    CACHE,
    BYPASSED_CACHE,
    BUFFER,
    LATER_WORK,
    OPTIONAL_USE,
    LITTLE_AT_STAKE,
    QUICK_RECOVERY,
)
