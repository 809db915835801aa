"""An error needs stated facts that break something. Each pair differs in the one fact that decides."""

import pytest

from archlint.engine.reporting.causes import distinct_findings
from archlint.testing import lint

BACKS_OFF = "attempts: unlimited, backoff: exponential, base: 1s"
REGION = "topology: {regions: {r: {provider: aws, zones: [a, b, c]}}}\n"


def found(code, body):
    report = lint("archlint: 1\nsystem: {name: s}\n" + body)
    assert not [finding.message for finding in report.findings if finding.code.startswith("MAN00")]
    return [finding for finding in distinct_findings(report.findings) if finding.code == code]


def severities(code, body):
    return [finding.severity.label for finding in found(code, body)]


def agents(retries=BACKS_OFF, access="write", ingest=""):
    return f"""\
clients: {{agents: {{calls: [{{to: gw, access: {access}, idempotency: natural, retries: {{{retries}}}}}]}}}}
services:
  gw:
    operations:
      push: {{calls: [{{to: ingest, access: write, idempotency: natural}}]}}
      query: {{calls: [{{to: search, access: read, retries: {{attempts: 3}}}}]}}
  ingest: {{replicas: 3{ingest}}}
  search: {{calls: [{{to: db, access: read, retries: {{attempts: 5}}}}]}}
datastores: {{db: {{}}}}
"""


def measured(availability, call=""):
    return REGION + (
        f"services: {{web: {{replicas: 9, zones: [a, b, c], calls: [{{to: db{call}}}]}}}}\n"
        f"datastores: {{db: {{nodes: 3, zones: [a, b, c], measured: {{availability: {availability}}}}}}}\n"
        "flows: {buy: {entry: web, slo: 99.99%}}\n"
    )


def pooled(connections="", pool=""):
    body = f"services: {{web: {{replicas: 100, calls: [{{to: db, pool: {{size: 20{pool}}}}}]}}}}\n"
    return body + f"datastores: {{db: {{connections: {{max: 1000{connections}}}}}}}\n"


def spread():
    body = "services: {web: {replicas: 3, zones: [a, b, c], capacity: {per_replica: 400/s}}}\n"
    return body + "flows: {buy: {entry: web, peak: 900/s, slo: 99.5%}}\n"


def cycle(back):
    body = f"services: {{a: {{calls: [{{to: b, access: write}}]}}, b: {{calls: [{{to: a, access: {back}}}]}}}}\n"
    return body + "flows: {buy: {entry: a, slo: 99.9%}}\n"


def herd(longest):
    call = f"{{to: gw, timeout: 10s, retries: {{{BACKS_OFF}, max: {longest}, jitter: full}}}}"
    body = f"clients: {{app: {{concurrent: 1000000, reconnect: {{within: 5s}}, calls: [{call}]}}}}\n"
    return body + "services: {gw: {replicas: 20, capacity: {per_replica: 500/s}}}\n"


def syncing(on):
    call = f"{{to: crm, rate: 200/s, retries: {{attempts: 8, on: ['{on}'], backoff: exponential, base: 1s}}}}"
    return f"jobs: {{sync: {{every: 1d, calls: [{call}]}}}}\nexternals: {{crm: {{rate_limit: {{rate: 100/s}}}}}}\n"


def stored(fields, call=""):
    return f"services: {{web: {{calls: [{{to: db, access: write{call}}}]}}}}\ndatastores: {{db: {{{fields}}}}}\n"


def tools(tool):
    body = "services: {k8s: {technology: eks}, web: {runs_on: [k8s]}}\nflows: {buy: {entry: web, slo: 99.9%}}\n"
    return body + f"operations: {{independence: {{{tool}: [k8s]}}}}\n"


def buffered(delivery):
    body = "services: {web: {publishes: [{to: bus/x, on_failure: buffer, buffer: {time: 10s}}]}}\n"
    return (
        body
        + f"brokers: {{bus: {{failover: {{automatic: true, time: 30s}}, topics: {{x: {{delivery: {delivery}}}}}}}}}\n"
    )


def late(tier):
    body = f"services: {{w: {{tier: {tier}, consumes: [{{from: bus/x, max_lag: 1h}}]}}}}\n"
    return body + "brokers: {bus: {topics: {x: {retention: 30m}}}}\n"


def invalidating(ttl):
    return f"""\
services:
  web: {{tier: critical, calls: [{{to: db, access: write}}], publishes: [{{to: bus/x, via: direct}}]}}
  refresher: {{consumes: [bus/x], calls: [{{to: pages, access: write}}]}}
datastores: {{db: {{}}}}
caches: {{pages: {{backed_by: db, ttl: {ttl}}}}}
brokers: {{bus: {{topics: {{x: {{}}}}}}}}
flows: {{edit: {{entry: web, transactional: true}}}}
"""


def consuming(call, external="{}", name="crm"):
    body = f"services: {{w: {{consumes: [bus/x], calls: [{{to: {name}, access: write{call}}}]}}}}\n"
    return (
        body + f"externals: {{{name}: {external}}}\nbrokers: {{bus: {{topics: {{x: {{delivery: at-least-once}}}}}}}}\n"
    )


def uncalled(fields):
    body = f"services: {{web: {{}}, worker: {{{fields}}}}}\nflows: {{buy: {{entry: web}}}}\n"
    return body + "datastores: {db: {replica_of: other}, other: {}}\n"


def polling(every):
    call = f"{{to: api, every: {every}, timeout: 1s, retries: {{attempts: 10, backoff: fixed, base: 5s}}}}"
    return f"clients: {{agents: {{concurrent: 100, calls: [{call}]}}}}\nservices: {{api: {{}}}}\n"


def layered(attempts):
    client = f"clients: {{app: {{calls: [{{to: web, retries: {{{BACKS_OFF}, max: 15m, jitter: full}}}}]}}}}\n"
    return client + stored("", f", idempotency: natural, retries: {{attempts: {attempts}}}")


def midnight(longest):
    call = f"{{to: api, timeout: 5s, retries: {{{BACKS_OFF}, max: {longest}, jitter: full}}}}"
    body = f"jobs: {{sync: {{at: '00:00', every: 1d, replicas: 5000, calls: [{call}]}}}}\n"
    return body + "services: {api: {replicas: 3, capacity: {per_replica: 100/s}}}\n"


def relayed(tier):
    body = "services: {web: {publishes: [{to: bus/x, via: cdc, acks: leader}]}}\n"
    return body + f"brokers: {{bus: {{tier: {tier}, topics: {{x: {{}}}}}}}}\n"


def recorded_late(name, external="{}"):
    body = f"services: {{web: {{calls: [{{to: {name}, idempotency: none}}, {{to: db, access: write}}]}}}}\n"
    return body + f"externals: {{{name}: {external}}}\ndatastores: {{db: {{}}}}\n"


def confined(more=""):
    web = f"{{replicas: 2, load: {{peak: 1000/s}}, calls: [{{to: api, bulkhead: {{max_concurrent: 10}}{more}}}]}}"
    return f"services: {{web: {web}, api: {{latency: {{mean: 100ms}}}}}}\n"


def poisoned(reaction):
    body = f"services: {{web: {{on_bad_input: {reaction}, consumes: [{{from: bus/x, dead_letter: none}}]}}}}\n"
    return body + "brokers: {bus: {topics: {x: {}}}}\nflows: {buy: {entry: web, slo: 99.9%}}\n"


LOCK = "locks: {turn: {scope: key, holders: [web], ttl: 30s, fencing: false}}\n"
TWICE = ", idempotency: none, retries: {attempts: 2}"
RESTORED = "rto: 5m, backup: {restore_time: 3h}"
CASES = {
    "agents that never wait": ("PRM082", agents("attempts: unlimited, backoff: none"), ["error"]),
    "agents that back off": ("PRM082", agents(), ["warning"]),
    "and are shed behind a gateway": ("PRM082", agents(ingest=", load_shedding: {policy: random}"), ["info"]),
    "a request that waits forever": ("PRM082", stored("", f", retries: {{{BACKS_OFF}, max: 1m}}"), ["error"]),
    "a consumer that pauses": (
        "PRM082",
        consuming(", retries: {attempts: unlimited, backoff: fixed, base: 1s}"),
        ["info"],
    ),
    "too shortly": ("PRM082", consuming(", retries: {attempts: unlimited, backoff: fixed, base: 10ms}"), ["warning"]),
    "retries at the pace of the timer": ("PRM083", polling("20s"), ["info"]),
    "much faster than the timer": ("PRM083", polling("21s"), ["warning"]),
    "few tries below a patient client": ("PRM083", layered(4), ["info"]),
    "many below it": ("PRM083", layered(5), ["warning"]),
    "a measurement includes its region": ("LAW100", measured("99.995%"), []),
    "default rates make no error": ("LAW100", measured("99.99%"), ["info"]),
    "pools": ("LAW022", pooled(), ["error"]),
    "pools that are far from full": ("LAW022", pooled(", peak: 220"), ["warning"]),
    "pools that open at once": ("LAW022", pooled(", peak: 220", ", opens: at-once"), ["error"]),
    "a lost zone, like a single one": ("LAW125", spread(), ["warning"]),
    "a cycle of writes": ("LAW126", cycle("write"), ["error"]),
    "a write that reads back": ("LAW126", cycle("read"), ["info"]),
    "a herd that stays": ("LAW136", herd("5s"), ["error"]),
    "a herd that thins out": ("LAW136", herd("5m"), ["warning"]),
    "a job that fails at a 429": ("LIM009", syncing("5xx"), ["error"]),
    "a job that backs off": ("LIM009", syncing("429"), ["warning"]),
    "no backup": ("OPS010", stored("backup: none"), ["error"]),
    "soft deletes": ("OPS010", stored("backup: none, delete: {mode: soft}"), ["warning"]),
    "a coordination store": ("OPS010", stored("backup: none, technology: zookeeper"), ["warning"]),
    "a failover that misses the RTO": ("OPS013", stored(f"{RESTORED}, failover: {{time: 6m}}"), ["warning"]),
    "a failover that keeps it": ("OPS013", stored(f"{RESTORED}, failover: {{time: 40s}}"), ["info"]),
    "paging needs the cluster": ("OPS024", tools("paging"), ["error"]),
    "rollbacks need the cluster": ("OPS024", tools("rollback"), ["warning"]),
    "a short buffer": ("OPS043", buffered("at-least-once"), ["error"]),
    "of messages that may be lost": ("OPS043", buffered("at-most-once"), ["warning"]),
    "a late consumer": ("PRM032", late("important"), ["error"]),
    "of best effort": ("PRM032", late("best-effort"), ["warning"]),
    "a write done twice": ("PRM070", stored("", TWICE), ["error"]),
    "of best-effort data": ("PRM070", stored("tier: best-effort", TWICE), ["info"]),
    "a required call": ("PRM072", consuming("", "{tier: best-effort}"), ["warning"]),
    "an optional one": ("PRM072", consuming(", required: false", "{tier: best-effort}"), ["info"]),
    "a webhook": ("PRM072", consuming("", "{duplicates: harmless}"), ["info"]),
    "a lost invalidation": ("PRM190", invalidating("none"), ["error"]),
    "of entries that expire": ("PRM190", invalidating("5m"), ["warning"]),
    "jobs that come back at once": ("OPS038", midnight("5s"), ["error"]),
    "jobs that thin out": ("OPS038", midnight("5m"), ["warning"]),
    "a relay that loses messages": ("PAT010", relayed("important"), ["error"]),
    "of a best-effort broker": ("PAT010", relayed("best-effort"), ["warning"]),
    "a payment before its record": ("PRM073", recorded_late("bank"), ["error"]),
    "an SMS before its record": ("PRM073", recorded_late("sms", "{technology: twilio}"), ["info"]),
    "a small bulkhead": ("PRM102", confined(), ["error"]),
    "with a fallback": ("PRM102", confined(", fallback: {use: default}"), ["warning"]),
    "a lock without fencing": ("PRM131", stored("") + LOCK, ["error"]),
    "around best-effort data": ("PRM131", stored("tier: best-effort") + LOCK, ["warning"]),
    "a message that crashes the API": ("OPS080", poisoned("crash"), ["error"]),
    "one that it rejects": ("OPS080", poisoned("reject"), ["warning"]),
    "a reader that nothing calls": ("MAN010", uncalled("calls: [{to: other, access: read}]"), ["warning"]),
    "a writer": ("MAN010", uncalled("calls: [{to: other, access: write}]"), ["info"]),
    "a herd that thins out too little": ("LAW136", herd("1m"), ["error"]),
    "that gives up before": ("LAW136", herd("5m").replace("unlimited", "3"), ["error"]),
    "jobs that thin out too little": ("OPS038", midnight("30s").replace("5000", "50000"), ["error"]),
    "jobs that give up before": ("OPS038", midnight("5m").replace("unlimited", "2"), ["error"]),
    "a job that backs off for a moment": ("LIM009", syncing("429").replace("1s", "10ms"), ["error"]),
    "or once": ("LIM009", syncing("429").replace("attempts: 8", "attempts: 2, max: 5m"), ["error"]),
    "soft deletes of critical data": (
        "OPS010",
        stored("backup: none, tier: critical, delete: {mode: soft}"),
        ["error"],
    ),
    "a failover without a second node": (
        "OPS013",
        stored(f"{RESTORED}, nodes: 1, failover: {{time: 40s}}"),
        ["warning"],
    ),
    "a failover that failed": (
        "OPS013",
        stored(f"{RESTORED}, failover: {{time: 40s, failed: 2026-01-05}}"),
        ["warning"],
    ),
    "entries that expire in a month": ("PRM190", invalidating("30d"), ["error"]),
    "a webhook without an ID": ("PRM072", consuming(", idempotency: none", name="webhooks"), ["warning"]),
    "a bank by webhook": ("PRM072", consuming(", protocol: webhook", name="bank"), ["warning"]),
    "a bank with a push protocol": ("PRM072", consuming(", protocol: push", name="bank"), ["warning"]),
    "a relay by SMTP": ("PRM072", consuming(", protocol: smtp", name="mx1"), ["info"]),
    "push payments": ("PRM072", consuming("", name="push-payments"), ["warning"]),
    "notifications of a bank": ("PRM072", consuming("", name="bank-notifications"), ["warning"]),
    "mail that a payment provider sends": ("PRM072", consuming("", "{technology: stripe}", "mail"), ["warning"]),
    "an index": ("PRM070", stored("technology: opensearch", ", retries: {attempts: 2}"), ["info"]),
    "records in an index": (
        "PRM070",
        stored("technology: opensearch, rpo: 0s", ", retries: {attempts: 2}"),
        ["warning"],
    ),
    "a follower": ("MAN010", uncalled("depends_on: [db], calls: [{to: other, access: write}]"), []),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("code", "body", "expected"), CASES.values(), ids=CASES)
def test_one_fact_grades_a_finding(code, body, expected):
    assert severities(code, body) == expected


@pytest.mark.parametrize(("access", "tries"), [("write", "up to 15 calls"), ("read", "an unlimited number of calls")])
def test_retries_multiply_only_the_operations_that_they_ask_for(access, tries):
    (finding,) = found("PRM083", agents(access=access)) + found("PRM084", agents(access=access))
    assert tries in finding.message


def test_a_measurement_that_requests_can_do_without_hides_no_outage_of_the_region():
    assert (
        "The largest contributor is region 'r' (30m"
        in found("LAW100", measured("99.995%", ", required: false"))[0].message
    )


def test_a_lock_stops_the_flow_that_takes_it_and_is_not_cached():
    body = """\
services:
  api: {operations: {view: {calls: [feed]}, pay: {calls: [payer]}}}
  feed: {}
  payer: {calls: [{to: locks, access: write}]}
datastores: {locks: {technology: etcd}}
flows:
  view: {entry: api, operation: view, slo: 99.9%}
  send: {entry: api, operation: pay, slo: 99.9%}
"""
    (finding,) = found("LAW128", body)
    assert finding.message.endswith("an outage there takes down the 'send' flow")
    assert "cached" not in finding.remedy


@pytest.mark.parametrize(
    ("test", "words"), [("none", "has never been restored"), ("{on: [other]}", "isn't covered by the restore test")]
)
def test_an_untested_backup_claims_only_what_is_stated(test, words):
    body = f"datastores: {{db: {{backup: {{every: 1d}}}}, other: {{}}}}\nverification: {{restore_test: {test}}}\n"
    assert words in found("OPS011", body)[0].message


def test_the_first_question_after_the_load_is_about_a_required_cache_that_nothing_replaces():
    body = "services: {web: {replicas: 30, calls: [db, {to: limits, share: 60%}]}}\ndatastores: {db: {}}\n"
    body += "caches: {limits: {backed_by: none}}\nflows: {buy: {entry: web, slo: 99.9%}}\n"
    load, first, second, *_ = lint("archlint: 1\nsystem: {name: s}\n" + body).questions
    assert load.path == "flows.buy.peak"
    assert (first.path, *first.other_paths) == ("datastores.db.nodes", "caches.limits.nodes")
    assert not second.path.endswith(".nodes")
