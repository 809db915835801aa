"""Changes to a clinic's system that already has a finding. Each key is a line of the manifest; None deletes it."""

from typing import NamedTuple

from tests.support.gate.repository import commit, write

STORE = "technology: postgresql, nodes: 2, replication: sync, failover: {automatic: true, time: 30s}"
BACKUP = "backup: {every: 1d, retention: 14d}"
RETRIES = "retries: {attempts: 3, backoff: exponential, base: 100ms, jitter: full}"
SYSTEM = {
    "flows.book": "entry: web, peak: 2/s, slo: 99.9%",
    "flows.plan": "entry: rota, peak: 50/s, slo: 99.9%",
    "services.web": "replicas: 3",
    "services.rota": "replicas: 3",
}


class Case(NamedTuple):
    """`affected` is the flow or write target that the report must name."""

    code: str
    existing: dict
    change: dict
    affected: str = ""


def manifest(*layers):
    parts = dict(SYSTEM)
    for layer in layers:
        parts |= layer
    sections = {}
    for route, fields in parts.items():
        section, _, name = route.partition(".")
        if fields is not None:
            sections.setdefault(section, []).append(f"  {name}: {{{fields}}}\n")
    body = "".join(f"{section}:\n{''.join(lines)}" for section, lines in sections.items())
    return f"archlint: 1\nsystem: {{name: clinic}}\n{body}"


def call(target, fields="access: read"):
    return f"{{to: {target}, timeout: 1s, {fields}}}"


def service(name, *calls, fields="replicas: 3"):
    return {f"services.{name}": f"{fields}, calls: [{', '.join(calls)}]"}


def web_calls(target, fields="access: read"):
    return service("web", call(target, fields))


def book(fields):
    return {"flows.book": f"entry: web, peak: 2/s, {fields}"}


def worker(*calls, consume="dedupe: none"):
    return service("worker", *calls, fields=f"replicas: 2, consumes: [{{from: bus/jobs, {consume}}}]")


def publisher(name):
    return {f"services.{name}": "replicas: 3, publishes: [{to: bus/jobs}]"}


WRITE = "access: write"
UNSAFE = f"access: write, {RETRIES}, idempotency: none"
OPTIONAL = "access: read, required: false"
NEEDS_ROTA = web_calls("rota")
NEW_FLOW = {"flows.export": "entry: rota, peak: 1/s, slo: 99.9%"}
QUEUE = {"brokers.bus": "technology: sqs, topics: {jobs: {delivery: at-least-once}}"}
STRIPE = {"externals.cards": "technology: stripe"}
SAVE = call("db", WRITE)
CHARGE = call("cards", WRITE)

ONE_REPLICA = {"services.rota": "replicas: 1"}
ONE_ZONE = {"services.rota": "replicas: 3, zones: [a]"}
OVERLOAD = {"services.rota": "replicas: 3, capacity: {per_replica: 10/s}"}
NO_BACKUP = {"datastores.db": f"{STORE}, backup: none"} | service("rota", SAVE)
ONE_NODE = {"datastores.db": f"technology: postgresql, nodes: 1, {BACKUP}"} | service("rota", SAVE)
WEAK_QUORUM = {"datastores.db": f"technology: etcd, nodes: 3, zones: [a, b], {BACKUP}"} | service("rota", SAVE)
REDELIVERY = QUEUE | publisher("rota") | worker(SAVE) | {"datastores.db": f"{STORE}, {BACKUP}"}
PAYING = REDELIVERY | STRIPE | worker(SAVE, CHARGE)
RETRIED_CRM = {"externals.crm": "sla: 99.99%"} | service("rota", call("crm", UNSAFE))
RETRIED_CHARGE = STRIPE | service("rota", call("cards", UNSAFE))
QUEUED = QUEUE | publisher("web") | worker(consume="dedupe: natural")
WORKER_NEEDS_ROTA = worker(call("rota"), consume="dedupe: natural")
SERIAL = {"services.rota": "replicas: 9, capacity: {per_replica: 20/s, serial_fraction: 50%}"}


def renamed_store(fields):
    store = {"datastores.db": None, "datastores.ledger": f"technology: mysql, backup: none, {fields}"}
    return store | service("rota", call("ledger", WRITE))


def limited(store, *accesses):
    """Return a datastore that the 'plan' flow calls 50 x 200 = 10k times a second with each access."""
    calls = (call("db", f"access: {access}, per_request: 200") for access in accesses)
    return {"datastores.db": f"{store}, {BACKUP}"} | service("rota", *calls)


def parts(target, *shares, fields=WRITE):
    return [call(target, f"{fields}, share: {share}%") for share in shares]


def via_rota(access):
    return service("web", f"{{to: rota, timeout: 9s, access: {access}}}")


def via_two_hops(first, second):
    return service("web", f"{{to: desk, timeout: 9s, {first}}}") | service(
        "desk", f"{{to: rota, timeout: 4s, {second}}}"
    )


READ = "access: read"
UNSET = "required: true"
HOT_TABLE = "technology: dynamodb, partition_key: {name: ward, hottest: 90%}"
HOT_SHARD = "shards: 8, partition_key: {name: ward, hottest: 50%}, capacity: {reads: 32k/s, writes: 30k/s}"
SMALL_TABLE = "technology: dynamodb, capacity: {reads: 5k/s, writes: 5k/s}"
HOT_WRITES = limited(HOT_TABLE, "write")
HOT_READS = limited(HOT_TABLE, "read")
ONE_WRITER = limited(f"{STORE}, capacity: {{writes: 5k/s}}", "write")
CHAT = {"externals.chat": "technology: slack"} | service("rota", call("chat", WRITE))
BANK = {"externals.bank": "duplicates: harmful"}
SPLIT_PAYING = PAYING | worker(SAVE, *parts("cards", 70, 30))
BILLING = PAYING | worker(call("billing", WRITE)) | service("billing", CHARGE)

BLOCKED = {
    "single replica": Case("LAW120", ONE_REPLICA, NEEDS_ROTA, "book"),
    "call that the change marks as a guess": Case(
        "LAW120",
        ONE_REPLICA,
        service("web", call("rota"), fields="replicas: 3, origins: {'calls[rota].to': estimated}"),
        "book",
    ),
    "data without a backup": Case("OPS010", NO_BACKUP, web_calls("db", WRITE), "book"),
    "overload": Case("LAW130", OVERLOAD, NEEDS_ROTA, "book"),
    "consumer gains a payment": Case("PRM072", REDELIVERY, PAYING, "cards"),
    "critical flow without an SLO": Case("LAW120", ONE_REPLICA | book("tier: critical"), NEEDS_ROTA, "book"),
    "dependency": Case("LAW120", ONE_REPLICA, {"services.web": "replicas: 3, depends_on: [{on: rota}]"}, "book"),
    "flow gets another entry": Case("LAW120", ONE_REPLICA, {"flows.book": "entry: rota, slo: 99.9%"}, "book"),
    "flow is renamed too": Case(
        "LAW120", ONE_REPLICA, NEEDS_ROTA | {"flows.book": None, "flows.reserve": SYSTEM["flows.book"]}, "reserve"
    ),
    "optional call becomes required": Case("LAW120", ONE_REPLICA | web_calls("rota", OPTIONAL), NEEDS_ROTA, "book"),
    "async call becomes synchronous": Case(
        "LAW120", ONE_REPLICA | web_calls("rota", "access: read, async: true"), NEEDS_ROTA, "book"
    ),
    "`in` gains a flow": Case(
        "LAW120",
        ONE_REPLICA | {"flows.look": "entry: web, slo: 99.9%"} | web_calls("rota", "in: [look]"),
        web_calls("rota", "in: [look, book]"),
        "book",
    ),
    "fallback expires before recovery": Case(
        "LAW120", ONE_REPLICA, web_calls("rota", "access: read, fallback: {use: cached, max_age: 10s}"), "book"
    ),
    "both alternatives need it": Case(
        "LAW120",
        ONE_NODE,
        service("spare", call("db")) | service("web", "{any_of: [rota, spare], timeout: 3s}"),
        "book",
    ),
    "another single point is fixed": Case("LAW120", ONE_REPLICA | {"services.web": "replicas: 1"}, NEEDS_ROTA, "book"),
    "lax flow needs the only datastore node": Case("LAW120", ONE_NODE | book("slo: 99%"), web_calls("db"), "book"),
    "queued work misses its deadline": Case(
        "LAW120", ONE_REPLICA | QUEUED | book("slo: {availability: 99.9%, completion: 1m}"), WORKER_NEEDS_ROTA, "book"
    ),
    "service moves into the zone": Case("LAW121", ONE_ZONE, {"services.web": "replicas: 3, zones: [a]"}, "book"),
    "alternatives share a provider": Case(
        "LAW124",
        dict.fromkeys(("externals.maps", "externals.atlas"), "domains: {provider: acme}")
        | service("rota", "{any_of: [maps, atlas], timeout: 200ms}"),
        NEEDS_ROTA,
        "book",
    ),
    "quorum in two zones": Case("LAW152", WEAK_QUORUM, web_calls("db", WRITE), "book"),
    "serial bottleneck": Case("LAW040", SERIAL, NEEDS_ROTA, "book"),
    "queued write without a backup": Case(
        "OPS010", NO_BACKUP | QUEUED, worker(SAVE, consume="dedupe: natural"), "book"
    ),
    "successor holds critical data": Case("OPS010", NO_BACKUP, renamed_store("tier: critical")),
    "a broken guarantee replaces the duplicate": Case(
        "CAP010",
        REDELIVERY | {"flows.plan": f"{SYSTEM['flows.plan']}, requires: [exactly-once-effect]"},
        PAYING,
        "cards",
    ),
    "optional payment": Case(
        "PRM072", REDELIVERY, STRIPE | worker(SAVE, call("cards", f"{WRITE}, required: false")), "cards"
    ),
    "second write to one provider": Case(
        "PRM072", PAYING, worker(SAVE, CHARGE, call("cards", f"{WRITE}, share: 10%")), "cards"
    ),
    "payment behind a service": Case(
        "PRM072",
        REDELIVERY | worker(call("billing", WRITE)) | service("billing", SAVE),
        STRIPE | service("billing", SAVE, CHARGE),
        "cards",
    ),
    "flow starts a duplicated payment": Case("PRM072", PAYING, publisher("web"), "book"),
    "payout succeeds an unknown provider": Case(
        "PRM070", RETRIED_CRM, {"externals.crm": None} | RETRIED_CHARGE, "cards"
    ),
    "writer at a write limit": Case("LIM170", HOT_WRITES, web_calls("db", WRITE), "book"),
    "reader at a read limit": Case("LIM170", HOT_READS, web_calls("db"), "book"),
    "unknown access at a write limit": Case("LIM170", HOT_WRITES, web_calls("db", UNSET), "book"),
    "unknown access at a read limit": Case("LIM170", HOT_READS, web_calls("db", UNSET), "book"),
    "reader starts writing at a write limit": Case(
        "LIM170", HOT_WRITES | web_calls("db"), web_calls("db", WRITE), "book"
    ),
    "reader at both limits": Case("LIM170", limited(HOT_TABLE, "read", "write"), web_calls("db"), "book"),
    "reader at both limits of a shard": Case("LAW080", limited(HOT_SHARD, "read", "write"), web_calls("db"), "book"),
    "reader shares the capacity": Case(
        "LAW041", limited(f"{STORE}, capacity: {{reads: 5k/s, writes: 5k/s}}", "write"), web_calls("db"), "book"
    ),
    "writer at a single writer": Case("LAW041", ONE_WRITER, web_calls("db", WRITE), "book"),
    "writer at a provider's write limit": Case("LIM002", CHAT, web_calls("chat", WRITE), "book"),
    "write to a service that reads": Case("LIM170", HOT_READS, via_rota("write"), "book"),
    "write through a service": Case("OPS010", NO_BACKUP, via_rota("write"), "book"),
    "write through two services": Case("OPS010", NO_BACKUP, via_two_hops(WRITE, UNSET), "book"),
    "write that only a read can cause": Case("OPS010", NO_BACKUP, via_two_hops(READ, WRITE), "book"),
    "write names the reading flow": Case(
        "OPS010", NO_BACKUP, via_rota("read") | service("rota", call("db", f"{WRITE}, in: [plan, book]")), "book"
    ),
    "reader starts a duplicated payment": Case("PRM072", PAYING | via_rota("read"), via_rota("write"), "book"),
    "shares add up to more": Case("PRM072", PAYING, worker(SAVE, *parts("cards", 70, 30, 5)), "cards"),
    "both parts become whole writes": Case("PRM072", SPLIT_PAYING, worker(SAVE, CHARGE, CHARGE), "cards"),
    "merge next to a new write": Case("PRM072", SPLIT_PAYING, BANK | worker(SAVE, CHARGE, call("bank", WRITE)), "bank"),
    "second service pays too": Case(
        "PRM072", BILLING, worker(call("billing", WRITE), call("fees", WRITE)) | service("fees", CHARGE), "cards"
    ),
}

LISTED = {
    "reader at a single writer": Case("LAW041", ONE_WRITER, web_calls("db"), "book"),
    "reader at a shard's write limit": Case("LAW080", limited(HOT_SHARD, "write"), web_calls("db"), "book"),
    "writer at a shard's read limit": Case("LAW080", limited(HOT_SHARD, "read"), web_calls("db", WRITE), "book"),
    "reader at a provider's write limit": Case("LIM002", CHAT, web_calls("chat"), "book"),
    "read of a service that pays": Case("PRM070", RETRIED_CHARGE, via_rota("read"), "book"),
    "indirect reader starts writing": Case("OPS010", NO_BACKUP | via_rota("read"), via_rota("write"), "book"),
    "unbounded queue": Case("LAW132", {"services.rota": "replicas: 3, queue: unbounded"}, NEEDS_ROTA, "book"),
    "access is not set": Case("OPS010", NO_BACKUP, web_calls("db", "required: true"), "book"),
    "reader starts writing": Case("OPS010", NO_BACKUP | web_calls("db"), web_calls("db", WRITE), "book"),
    "duplicate of unknown harm": Case("PRM070", RETRIED_CRM, service("web", "{to: rota, timeout: 9s}"), "book"),
}

HARMLESS = {
    "reader at a write limit": Case("LIM170", HOT_WRITES, web_calls("db")),
    "writer at a read limit": Case("LIM170", HOT_READS, web_calls("db", WRITE)),
    "reader at a separate write capacity": Case("LAW130", limited(SMALL_TABLE, "write"), web_calls("db")),
    "writer at a separate read capacity": Case("LAW130", limited(SMALL_TABLE, "read"), web_calls("db", WRITE)),
    "indirect reader at a write limit": Case("LIM170", HOT_WRITES, via_rota("read")),
    "read of a service": Case("OPS010", NO_BACKUP, via_rota("read")),
    "read at the first hop": Case("OPS010", NO_BACKUP, via_two_hops(READ, UNSET)),
    "read at the second hop": Case("OPS010", NO_BACKUP, via_two_hops(WRITE, READ)),
    "split write": Case("PRM072", PAYING, SPLIT_PAYING),
    "split into three": Case("PRM072", PAYING, worker(SAVE, *parts("cards", 56, 34, 10))),
    "merged writes": Case("PRM072", SPLIT_PAYING, PAYING),
    "split between providers": Case("PRM072", PAYING, BANK | worker(SAVE, *parts("cards", 70), *parts("bank", 30))),
    "split between services": Case(
        "PRM072", BILLING, worker(*parts("billing", 70), *parts("fees", 30)) | service("fees", CHARGE)
    ),
    "split by flow": Case(
        "PRM072",
        PAYING | publisher("web"),
        worker(SAVE, call("cards", f"{WRITE}, in: [plan]"), call("cards", f"{WRITE}, in: [book]")),
    ),
    "new flow": Case("LAW120", ONE_REPLICA, NEW_FLOW),
    "new flow at a limit": Case("LAW130", OVERLOAD, NEW_FLOW),
    "earlier flow is removed": Case("LAW120", ONE_REPLICA, {"flows.book": None, "services.web": None}),
    "renamed flow": Case("LAW120", ONE_REPLICA, {"flows.plan": None, "flows.staff": SYSTEM["flows.plan"]}),
    "best-effort flow": Case("LAW130", OVERLOAD | book("tier: best-effort"), NEEDS_ROTA),
    "flow without an SLO": Case("LAW120", ONE_REPLICA | book("tier: important"), NEEDS_ROTA),
    # One replica is down for 14m a year: 0.3% of the error budget of 99%.
    "room in the error budget": Case("LAW120", ONE_REPLICA | book("slo: 99%"), NEEDS_ROTA),
    "few requests": Case("LAW120", ONE_REPLICA, web_calls("rota", "access: read, share: 1%")),
    "optional call": Case("LAW120", ONE_REPLICA, web_calls("rota", OPTIONAL)),
    "optional call at a limit": Case("LAW130", OVERLOAD, web_calls("rota", OPTIONAL)),
    "fallback": Case("LAW120", ONE_REPLICA, web_calls("rota", "access: read, fallback: degrade")),
    "fallback at a limit": Case("LAW130", OVERLOAD, web_calls("rota", "access: read, fallback: degrade")),
    "queued work can wait": Case("LAW120", ONE_REPLICA | QUEUED, WORKER_NEEDS_ROTA),
    "partial fix": Case(
        "LAW121", ONE_ZONE | {"services.web": "replicas: 1"}, {"services.web": "replicas: 2, zones: [a]"}
    ),
    "new reader": Case("OPS010", NO_BACKUP, web_calls("db")),
    "successor holds the same data": Case(
        "OPS010", NO_BACKUP, renamed_store(STORE.removeprefix("technology: postgresql, "))
    ),
    "payment with a key": Case(
        "PRM072", REDELIVERY, STRIPE | worker(SAVE, call("cards", f"{WRITE}, idempotency: {{key: job_id}}"))
    ),
    "another provider": Case(
        "PRM072",
        PAYING,
        {"externals.cards": None, "externals.bank": "duplicates: harmful"} | worker(SAVE, call("bank", WRITE)),
    ),
    "provider declares its harm": Case("PRM070", RETRIED_CRM, {"externals.crm": "sla: 99.99%, duplicates: harmful"}),
}


FILE = "archlint.yaml"


def apply(case):
    commit({FILE: manifest(case.existing)})
    write({FILE: manifest(case.existing, case.change)})


WORKLOAD = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  replicas: {replicas}
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      containers:
        - name: main
          image: clinic/{name}:1
          env:
            - {{name: LOG_LEVEL, value: info}}
---
apiVersion: v1
kind: Service
metadata: {{name: {name}}}
spec: {{type: LoadBalancer, selector: {{app: {name}}}, ports: [{{port: 80}}]}}
"""
