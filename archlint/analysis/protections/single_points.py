"""What protects against a single point of failure. `requests/covers.py` holds each against a loss."""

from __future__ import annotations

from archlint.analysis.protections.model import Condition, Gap, Protection

NEEDS_THE_LOST = Gap(
    "needs what is lost",
    Condition.INDEPENDENCE,
    "it also depends on the failed datastore, host or network",
    "{name} also depends on {lost}",
)
ENDS_EARLY = Gap(
    "ends early",
    Condition.DURATION,
    "it runs out before the instance, host or zone recovers",
    "{name} covers only {lasts} of an outage that lasts {outage}",
)
FEW_HITS = Gap(
    "few hits",
    Condition.SHARE,
    "the cache's `hit_ratio` is below 100%, because misses still fail",
    "{name} serves only {share} of reads",
)
NEEDS_A_SWITCH = Gap(
    "manual switch",
    Condition.DURATION,
    "it sets `automatic: false`, so requests fail until someone switches over",
    "switching to {name} is a manual step",
)
HAS_FAILED = Gap(
    "failed", Condition.TRUTH, "it is marked `failed` and hasn't been `proven` since", "{name} failed on {date}"
)
RUNS_NOTHING = Gap(
    "no instance",
    Condition.TRUTH,
    "nothing is running there (`to: none`, a datastore with `nodes: 0`, or `replicas: 0` without autoscaling)",
    "{name} has no running instance",
)
LEADS_BACK = Gap(
    "leads back",
    Condition.INDEPENDENCE,
    "it points back to the caller",
    "{name} loops back to the same call",
)
STORE_HAS_NO_LOCK = Gap(
    "lock",
    Condition.CAUSE,
    "the cache is also a lock's `store`",
    "'{cache}' also holds the '{lock}' lock, which `pass-through` doesn't cover",
)
STORE_HAS_NO_JOBS = Gap(
    "jobs",
    Condition.CAUSE,
    "a broker `runs_on` the cache, or the cache `holds_jobs` and a caller writes to it",
    "'{cache}' also takes writes that `pass-through` can't send to its backing datastore",
)
STORE_LACKS_WRITES = Gap(
    "write-back",
    Condition.INDEPENDENCE,
    "the cache acknowledges writes before they reach the datastore (`write-back`)",
    "the newest writes exist only in '{cache}' (`write-back`), so `pass-through` won't find them in the datastore",
)
NOTHING_BEHIND = Gap(
    "no store",
    Condition.TARGET,
    "the cache declares no backing datastore (`backed_by`)",
    "'{cache}' is set to pass requests through, but declares no backing datastore",
)
STORE_HAS_NO_NODE = Gap(
    "no node", Condition.TRUTH, "`to` is a datastore with `nodes: 0`", "the failover target '{standby}' has no nodes"
)
TOO_FEW_VOTERS = Gap(
    "too few voters",
    Condition.INDEPENDENCE,
    "Redis has 2 nodes with Sentinel, or 1 or 2 shards in cluster mode, and declares no extra `replication.voters`",
    "failover needs a majority vote, and with only {voters} there is no majority once the leader is down",
)
FAILOVER_IS_OFF = Gap(
    "switched off",
    Condition.TRUTH,
    "a setting turns it off, such as `multi_az: false` on RDS or `availability_type: ZONAL` on Cloud SQL",
    "`{setting}` turns its failover off",
)
ZONES_ARE_OFF = Gap(
    "switched off",
    Condition.TRUTH,
    "a setting turns zone redundancy off, such as `zone_redundant: false` on Azure SQL",
    "`{setting}` keeps it in one zone",
)
TWO_CONTROLLERS = Gap(
    "two controllers",
    Condition.INDEPENDENCE,
    "a self-hosted cluster that elects by majority, such as Kafka, has 2 nodes and declares no extra `voters`",
    "its 2 nodes elect the leader, and a majority of 2 needs both",
)
ERASURE_PAIR = Gap(
    "erasure-coded pair",
    Condition.INDEPENDENCE,
    "an erasure-coded datastore, such as MinIO, has 2 nodes",
    "erasure coding needs over half of the nodes for each write",
)
WAITS_FOR_ALL = Gap(
    "waits for all",
    Condition.INDEPENDENCE,
    "writes wait for every eligible replica: a self-hosted PostgreSQL pair with synchronous replication, "
    "`w: majority` with an arbiter, `min-replicas-to-write`, or semi-synchronous replication without a timeout",
    "`{setting}` makes each write wait for every eligible replica",
)
EMBEDDED = Gap(
    "embedded",
    Condition.TRUTH,
    "it is an embedded database, such as SQLite, that takes writes and doesn't set `replication`",
    "'{store}' is an embedded database, so each node has only its own writes",
)
QUEUE_REJECTS = Gap(
    "queue refuses",
    Condition.DURATION,
    "the queue fills up before recovery, then rejects messages that requests publish",
    "'{topic}' fills up after {lasts} and then rejects messages",
)
QUEUE_DROPS = Gap(
    "queue drops",
    Condition.DURATION,
    "the queue fills up before recovery, then drops messages that must not be lost",
    "'{topic}' fills up after {lasts} and then drops messages",
)
MESSAGES_EXPIRE = Gap(
    "messages expire",
    Condition.DURATION,
    "messages that must not be lost expire before recovery (`max_age` or `retention`)",
    "messages in '{topic}' expire after {lasts}",
)
TAKES_NO_WRITE = Gap(
    "write",
    Condition.CAUSE,
    "a caller writes to a `write-through` cache",
    "serving stale entries from '{cache}' doesn't help writes",
)
ANSWERS_NO_READ = Gap(
    "read",
    Condition.CAUSE,
    "the call is a read, which a queue can't serve",
    "{name} is a queue, which can't serve reads",
)
DROPS_A_WRITE = Gap(
    "dropped write",
    Condition.CAUSE,
    "it drops a direct or downstream datastore write where the flow is `transactional` or DurableWrite is required",
    "{name} drops a write, but the '{flow}' flow must not lose any",
)
NO_FULL_ANSWER = Gap(
    "no full answer",
    Condition.CAUSE,
    "the flow's SLO requires `full_answers`",
    "a fallback returns only a degraded response, but the SLO for '{flow}' requires {share} full responses",
)
SMALLER_SCOPE = Gap(
    "smaller scope",
    Condition.CAUSE,
    "its `scope` doesn't cover an outage of this size",
    "{name} covers only the loss of one {scope}",
)
NO_PROMOTION = Gap(
    "no promotion",
    Condition.TRUTH,
    "replication lag (`lag_p99`) exceeds the failover's `max_lag`",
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
    "there are fewer than two instances per cell (`cells`)",
    "one of its {cells} cells has only one instance",
)
STAYS_IN_ROTATION = Gap(
    "stays in rotation",
    Condition.SHARE,
    "the load balancer sets `health_check: none`, and neither ejects failed instances nor retries",
    "'{balancer}' keeps sending requests to a dead instance",
)
UNCOPIED_STATE = Gap(
    "internal topic",
    Condition.TARGET,
    "Kafka keeps only one replica of its consumer offsets or transaction state",
    "it keeps only one replica of {state}",
)
TOO_LATE = Gap(
    "too late",
    Condition.DURATION,
    "recovery takes longer than `completion` or `max_lag` allows",
    "messages wait for {wait}, but `{field}` allows only {allowed}",
)
UNMEASURED_RECOVERY = Gap(
    "unmeasured recovery",
    Condition.TRUTH,
    "the declared recovery time exceeds a whole year's measured downtime",
    "its measured availability is too high to include even one {recovery} recovery",
)

_INSTANCE = ("LAW120",)
_ANY_LOSS = ("LAW120", "LAW121", "LAW124")
_SLOW_FAILOVER = ("LAW123",)
_LOST_QUORUM = ("LAW152",)

SECOND_INSTANCE = Protection(
    "Second instance",
    "2 or more `replicas` or `nodes`, fixed or as the autoscaling minimum, or `failover.standbys`",
    "The other instances keep serving. LAW028 checks their capacity",
    _INSTANCE,
    (COMMON_CAUSE, ALONE_IN_CELL, STAYS_IN_ROTATION, WAITS_FOR_ALL, EMBEDDED, ERASURE_PAIR),
    facts=("services.failover.standbys",),
)
QUORUM = Protection(
    "Quorum",
    "more replicas than a write or election needs",
    "The other members keep working. LAW152 checks their zones",
    _INSTANCE,
    facts=(
        "brokers.voters",
        "brokers.replication.voters",
        "datastores.replication.members.count",
        "datastores.replication.voters",
    ),
)
COPIES_OF_A_TOPIC = Protection(
    "Replicated topic",
    "a `replication_factor` above `min_insync_replicas`, or a quorum queue",
    "Another node has the messages",
    _INSTANCE,
    (UNCOPIED_STATE, TWO_CONTROLLERS),
)
FAILOVER = Protection(
    "Failover",
    "`failover`, with a replica or `to`",
    "A standby takes over. LAW123 checks failover time and testing. LAW124 and LAW127 check its dependencies",
    _ANY_LOSS,
    (SMALLER_SCOPE, NO_PROMOTION, TOO_FEW_VOTERS, STORE_HAS_NO_NODE, FAILOVER_IS_OFF),
)
READ_REPLICA = Protection(
    "Read replica",
    "`reads_from: replicas` or `any`",
    "Reads continue without the leader, but writes don't",
    (*_ANY_LOSS, *_SLOW_FAILOVER),
    facts=("calls.reads_from=replicas", "calls.reads_from=any"),
)
SECOND_PLACE = Protection(
    "Second zone or failure domain",
    "several `zones`, or several names under `domains`",
    "Instances elsewhere keep serving. LAW125 checks their capacity",
    ("LAW121", "LAW124"),
    (ZONES_ARE_OFF,),
)
MANAGED_SERVICE = Protection(
    "Managed service",
    "a `technology` that the provider runs across zones",
    "The provider replaces failed instances. The service still goes down with its region or its only declared zone",
    ("LAW120", "LAW121"),
)
SECOND_PROVIDER = Protection(
    "Second provider",
    "two names under `domains.provider` for a CDN or DNS",
    "The other provider keeps serving",
    _INSTANCE,
)
ALTERNATIVE = Protection(
    "Alternative target",
    "`any_of`, or `fallback: {use: alternate, to: ...}`; archlint asks for a missing `to`",
    "Another component responds. LAW137 checks its capacity, and PRM021 checks writes to a replica",
    (*_ANY_LOSS, *_SLOW_FAILOVER, *_LOST_QUORUM),
    (NEEDS_THE_LOST, HAS_FAILED, NEEDS_A_SWITCH, RUNS_NOTHING, LEADS_BACK),
    facts=("calls.fallback.use=alternate", "calls.fallback.then.use=alternate"),
)
CACHED_ANSWER = Protection(
    "Cached response",
    "`fallback: cached`, up to its `max_age`",
    "Reads get the last known response",
    (*_ANY_LOSS, *_SLOW_FAILOVER, *_LOST_QUORUM),
    (ENDS_EARLY, FEW_HITS, HAS_FAILED, NEEDS_A_SWITCH),
    facts=("calls.fallback.use=cached", "calls.fallback.then.use=cached"),
)
REDUCED_ANSWER = Protection(
    "Degraded response",
    "`fallback: default` or `degrade`",
    "The request completes without that dependency",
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
    "Queued write",
    "`fallback: {use: queue, to: ...}`; archlint asks for a missing `to`",
    "Writes wait in a queue until they expire or the queue fills up",
    (*_ANY_LOSS, *_SLOW_FAILOVER, *_LOST_QUORUM),
    (ANSWERS_NO_READ, NEEDS_THE_LOST, ENDS_EARLY, NEEDS_A_SWITCH),
    facts=("calls.fallback.use=queue", "calls.fallback.then.use=queue"),
)
CACHE = Protection(
    "Cache",
    "a `hit_ratio`; lasts for the `ttl`, or for `max_stale` with `on_error: serve-stale`",
    "Cache hits don't need the datastore. If misses are rare, the finding is reported as info",
    _ANY_LOSS,
    (FEW_HITS, ENDS_EARLY, TAKES_NO_WRITE),
)
BYPASSED_CACHE = Protection(
    "Cache bypass",
    "`on_error: pass-through`",
    "The datastore serves requests while the cache is down. PRM112 checks its capacity",
    _ANY_LOSS,
    (STORE_HAS_NO_LOCK, STORE_HAS_NO_JOBS, STORE_LACKS_WRITES, NOTHING_BEHIND),
)
BUFFER = Protection(
    "Publisher buffer",
    "`on_failure: buffer` on a `publishes` entry; archlint asks for a missing `buffer`",
    "The publisher holds messages during the outage",
    (*_ANY_LOSS, *_SLOW_FAILOVER),
    (ENDS_EARLY,),
    facts=("publishes.on_failure=buffer",),
)
LATER_WORK = Protection(
    "Asynchronous processing",
    "an upstream queue, `via: outbox`, `cdc` or `platform`, or `async: true`",
    "No request is blocked, and the work completes after recovery",
    ("LAW120", "LAW121"),
    (TOO_LATE, QUEUE_REJECTS, QUEUE_DROPS, MESSAGES_EXPIRE),
    facts=("publishes.via=outbox", "publishes.via=cdc", "publishes.via=platform", "calls.async=true"),
)
OPTIONAL_USE = Protection(
    "Optional dependency",
    "`required: false`, `on_failure: drop`, or a call on a timer or in another `phase`",
    "No request depends on it. PRM092 and LAW024 check how long requests wait for it",
    (*_ANY_LOSS, *_SLOW_FAILOVER, *_LOST_QUORUM),
    facts=("calls.required=false", "publishes.on_failure=drop"),
)
LITTLE_AT_STAKE = Protection(
    "Low impact",
    "a small `share`, or `tier: best-effort` on all flows that need it",
    "The finding is reported as info. A small share isn't enough for an unreplicated system of record",
    _ANY_LOSS,
)
QUICK_RECOVERY = Protection(
    "Fast recovery",
    "`startup` with a liveness probe, or a `measured` availability, if better than the default",
    "The finding is reported as info",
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
