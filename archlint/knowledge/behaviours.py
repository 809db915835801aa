"""What a technology does by design, whatever a manifest says: the names of behaviours, and their look-up."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, Literal, NamedTuple

from archlint.knowledge.conditions import Condition, Setting, VersionRange

BehaviourName = Literal[
    "spreads-over-zones",
    "elects-by-majority",
    "answers-before-its-work",
    "votes-by-node",
    "replaces-its-leader",
    "needs-three-nodes",
    "promotes-a-replica",
    "fails-over",
    "has-no-failover",
    "shares-its-storage",
    "keeps-in-memory",
    "coordinates",
    "drops-failed-messages",
    "delivers-again",
    "delivers-again-at-once",
    "has-no-exactly-once",
    "takes-no-idempotency-key",
    "passes-on",
    "keeps-partitions",
    "collapses-requests",
    "writes-through",
    "writes-on-every-node",
    "reads-from-every-copy",
    "forwards-connections",
    "pools-connections",
    "sizes-address-blocks",
    "gives-pods-subnet-addresses",
    "counts-failures-in-a-window",
    "lets-each-node-vote",
    "cuts-off-runs",
    "runs-requests-apart",
    "serves-one-request-per-worker",
    "fans-out",
    "commits-by-partition",
    "has-one-leader",
    "replicates-asynchronously",
    "commits-by-majority",
    "has-consistency-levels",
    "lets-last-write-win",
    "agrees-on-conditions",
    "commits-across-tables",
    "has-no-transactions",
    "commits-with-multi",
    "has-a-change-log",
    "stores-events",
    "deduplicates-by-id",
    "holds-many-shards",
    "asks-all-shards",
    "holds-derived-data",
    "forms-a-cluster",
    "is-embedded",
    "uses-erasure-coding",
    "does-not-replicate",
    "hides-its-replicas",
    "blocks-without-a-standby",
    "acknowledges-on-shutdown",
    "votes-by-queue",
    "has-no-mirrored-queues",
    "balances-nodes-over-zones",
    "runs-as-sidecar",
    "deletes-handled-messages",
    "has-no-consumer-groups",
    "calls-partitions-shards",
    "is-read-by-partition",
    "splits-by-range",
    "can-hash-keys",
    "holds-delayed-messages",
    "is-a-search-index",
    "times-out-only-quorum-queues",
    "delivers-stored-copies",
    "retries-lost-connections",
    "limits-reads-and-writes-apart",
    "limits-whole-partitions",
    "keeps-its-partition-key",
    "is-an-object-store",
    "is-a-file-system",
    "locks-rows",
    "serialises-writes-to-a-record",
    "renews-leases",
    "has-session-locks",
    "keeps-abandoned-locks",
    "has-no-two-phase-commit",
    "must-fit-in-memory",
    "restores-from-snapshots",
    "upgrades-in-steps",
    "has-connection-poolers",
    "connects-to-every-shard",
    "has-signed-integers",
    "writes-in-every-region",
    "is-a-cdn",
    "has-a-global-address",
    "fails-closed",
    "resolves-names",
    "is-a-workflow-engine",
    "is-a-monitoring-tool",
    "stores-secrets",
    "pins-queues",
    "pins-partitions",
    "leases-from-delivery",
]

BEHAVIOURS: Mapping[BehaviourName, str] = frozendict(
    {
        "spreads-over-zones": "runs across multiple zones in a region, managed by the provider",
        "elects-by-majority": "stays available while a majority of its voters is up",
        "answers-before-its-work": "runs asynchronously, so callers don't wait for its downstream calls",
        "votes-by-node": "elects a master by majority, excluding one node from the vote if the node count is even",
        "replaces-its-leader": "has managed failover to a synchronous standby, including across zones",
        "needs-three-nodes": "needs a majority to fail over, so a two-node cluster can't survive a node failure",
        "promotes-a-replica": "has managed failover to any replica, which may be missing the latest writes",
        "fails-over": "promotes a replica automatically when its leader is lost",
        "has-no-failover": "never promotes a replica by itself",
        "shares-its-storage": "shares a multi-zone volume between nodes, so failover loses no acknowledged writes",
        "keeps-in-memory": "writes nothing to disk, so losing the last replica loses the data",
        "coordinates": "stores coordination data shared by all components, such as addresses, settings and locks",
        "drops-failed-messages": "drops a message after its last retry, unless it has a dead-letter destination",
        "delivers-again": "redelivers a message by default if its acknowledgement is lost",
        "delivers-again-at-once": "redelivers when a consumer reports a failure, without waiting for the lease",
        "has-no-exactly-once": "has no exactly-once delivery option",
        "takes-no-idempotency-key": "doesn't support idempotency keys",
        "passes-on": "forwards messages immediately without queueing, and gives up after a limited number of attempts",
        "keeps-partitions": "splits topics into partitions, each stored on as many brokers as its replication factor",
        "collapses-requests": "collapses concurrent requests for the same object into one origin request",
        "writes-through": "is a write-through cache, so it writes to the datastore before responding",
        "writes-on-every-node": "accepts writes on every node, with no leader",
        "reads-from-every-copy": "spreads reads over primaries and replicas by default",
        "forwards-connections": "passes client connections through instead of opening its own to the target",
        "pools-connections": "shares a limited pool of datastore connections between all its clients",
        "sizes-address-blocks": "gives each node an IP range at least twice the size of its pod limit",
        "gives-pods-subnet-addresses": "assigns pod IP addresses from the subnet, with no per-node range",
        "counts-failures-in-a-window": "ejects an instance based on failures in a time window, ignoring successes",
        "lets-each-node-vote": "makes every cluster node a voter by default",
        "cuts-off-runs": "terminates a run at its time limit, so the code never sees an error from a pending call",
        "runs-requests-apart": "isolates each request or event in its own process, so a crash affects only that one",
        "serves-one-request-per-worker": "serves one request at a time per worker process, unless it uses threads",
        "fans-out": "fans out each message to every subscribed queue, unless a filter drops it",
        "commits-by-partition": "updates several records atomically only if they share a partition or key",
        "has-one-leader": "sends each shard's writes to one leader, and followers replicate its log",
        "replicates-asynchronously": "acknowledges a write before any replica has it",
        "commits-by-majority": "acknowledges a write once a majority of replicas has it",
        "has-consistency-levels": "has per-request consistency levels that set how many replicas to wait for",
        "lets-last-write-win": "resolves concurrent writes by timestamp (last write wins)",
        "agrees-on-conditions": "needs a replica majority for conditional writes, although any node accepts writes",
        "commits-across-tables": "supports multi-table transactions",
        "has-no-transactions": "can't write a record and its message in one transaction by default",
        "commits-with-multi": "has no tables, and runs the commands between `MULTI` and `EXEC` atomically",
        "has-a-change-log": "offers a change log that readers can resume from their last position",
        "stores-events": "stores events, which readers can subscribe to from a saved position",
        "deduplicates-by-id": "can drop messages with a recently seen deduplication ID",
        "holds-many-shards": "stores many shards per node, so node and shard counts don't determine the replica count",
        "asks-all-shards": "sends each search to every shard, unless it is routed to specific shards",
        "holds-derived-data": "mostly holds data that can be rebuilt, such as indexes, metrics or addresses",
        "forms-a-cluster": "runs as a cluster of nodes that replicate to each other, with no standby",
        "is-embedded": "is an embedded library that stores data on one node, without replication",
        "uses-erasure-coding": "stripes objects over a fixed set of nodes, and needs over half of them to write",
        "does-not-replicate": "runs independent nodes that don't copy data to each other",
        "hides-its-replicas": "has nodes that only add capacity, while the provider manages replicas and zones",
        "blocks-without-a-standby": "blocks synchronous commits for as long as no synchronous standby is up",
        "acknowledges-on-shutdown": "acknowledges commits that still wait for a standby when it shuts down cleanly",
        "votes-by-queue": "needs a majority of each replicated queue's members, rather than of all nodes",
        "has-no-mirrored-queues": "keeps a classic queue on one node, whatever its `ha-mode` policy says",
        "balances-nodes-over-zones": "runs the same number of nodes in each zone",
        "runs-as-sidecar": "runs a sidecar proxy next to each instance, unless `kind` says otherwise",
        "deletes-handled-messages": "deletes acknowledged messages, so they can't be replayed",
        "has-no-consumer-groups": "has no consumer groups, so all consumers of a queue compete for its messages",
        "calls-partitions-shards": "splits a stream into `shards`, each ordered independently",
        "is-read-by-partition": "assigns each partition to one consumer per group, which reads it in order",
        "splits-by-range": "partitions by key range, so an ever-increasing key sends all writes to the last partition",
        "can-hash-keys": "can partition by hash instead of range, if the key is declared as hashed",
        "holds-delayed-messages": "fetches a delayed message immediately, but acknowledges it only after the delay",
        "is-a-search-index": "can only find a record by its own contents",
        "times-out-only-quorum-queues": "has no acknowledgement timeout for classic queues or streams",
        "delivers-stored-copies": "may deliver a duplicate message, regardless of the delivery limit",
        "retries-lost-connections": "can't retry refused connections without also retrying dropped ones",
        "limits-reads-and-writes-apart": "has separate read and write capacity, which can't be shared",
        "limits-whole-partitions": "limits the requests to all records with the same partition key together",
        "keeps-its-partition-key": "can't change a table's key, so a new key needs a new table",
        "is-an-object-store": "stores whole objects by key, without a schema",
        "is-a-file-system": "stores files, without a schema",
        "locks-rows": "is an SQL database in which a write locks its row until the transaction or session ends",
        "serialises-writes-to-a-record": "commits one write to a row or document at a time; others wait or are retried",
        "renews-leases": "extends the lease of a message while the handler runs",
        "has-session-locks": "releases a lock when its holder's session ends",
        "keeps-abandoned-locks": "stores a lock as an ordinary record, which stays after a crash unless it expires",
        "has-no-two-phase-commit": "can't prepare a change for another system to commit",
        "must-fit-in-memory": "holds all its data in memory, even if it also writes to disk",
        "restores-from-snapshots": "is typically backed up with snapshots, without point-in-time recovery",
        "upgrades-in-steps": "can't skip a release series in an upgrade",
        "has-connection-poolers": "can run behind a connection pooler",
        "connects-to-every-shard": "can get a client's whole connection pool on each shard",
        "has-signed-integers": "has no unsigned integers for counters, so 32 bits count up to 2^31",
        "writes-in-every-region": "accepts writes in every region that has a replica",
        "is-a-cdn": "serves users from edge locations worldwide, under one name",
        "has-a-global-address": "serves backends in several regions under one address",
        "fails-closed": "returns errors when all instances are unhealthy, instead of trying them anyway",
        "resolves-names": "answers DNS queries",
        "is-a-workflow-engine": "stores the progress of each workflow run itself",
        "is-a-monitoring-tool": "collects, stores or displays metrics, logs or traces",
        "stores-secrets": "stores secrets for other components",
        "pins-queues": "serves each queue or stream from one node, however many nodes the cluster has",
        "pins-partitions": "serves each partition of a topic from one node, however many nodes the cluster has",
        "leases-from-delivery": "starts a message's timeout at delivery, so it includes the wait after a prefetch",
    }
)


class Statement(NamedTuple):
    """Whether a technology has a behaviour in this mode, version and tier; always, if none is named."""

    mode: str | None = None
    versions: str | None = None
    tier: str | None = None
    holds: bool = True

    @property
    def condition(self) -> Condition:
        """Return the mode, versions and tier in which the statement applies."""
        return Condition(self.mode, None if self.versions is None else VersionRange(self.versions), self.tier)


Behaviours = Mapping[str, Mapping[str, tuple[tuple[Any, ...], ...]]]
"""The fields of each `Statement`, by slug and behaviour. Plain tuples, because a run loads all and uses few."""


def does(behaviour: BehaviourName, lineage: Iterable[str], setting: Setting, table: Behaviours) -> bool | None:
    """Return whether a technology has a behaviour; None if an unset mode, version or tier would decide.

    `lineage` is the technology followed by the engines it is a variant of. The first with a matching statement wins.
    """
    for slug in lineage:
        statements = [Statement(*row) for row in table.get(slug, {}).get(behaviour, ())]
        verdicts = [statement.condition.holds(setting) for statement in statements]
        if True in verdicts:
            return statements[verdicts.index(True)].holds
        if None in verdicts:
            return None
    return False
