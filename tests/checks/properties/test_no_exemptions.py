"""No category and no word is an exemption: only a stated fact is, and by its figures."""

from __future__ import annotations

import pytest

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.testing import lint, whole


def severities(code: str, text: str) -> list[str]:
    report = lint(whole(text), select=(code,))
    assert not report.faults
    assert [finding.message for finding in report.findings if finding.code in MANIFEST_ERRORS] == []
    return [finding.severity.name.lower() for finding in report.findings if finding.code == code]


def flow(availability: str) -> str:
    return f"flows: {{ride: {{entry: app, peak: 50/s, slo: {{availability: {availability}, window: 30d}}}}}}\n"


def store(facts: str) -> str:
    return f"services: {{app: {{replicas: 4, calls: [trips]}}}}\ndatastores: {{trips: {{{facts}}}}}\n"


def standby(time: str) -> str:
    return (
        "services: {app: {replicas: 4, zones: [us-east-1a, us-west-2a], calls: [trips]}}\n"
        "datastores:\n"
        "  trips:\n"
        "    technology: dynamodb\n"
        "    zones: [us-east-1a, us-east-1b, us-east-1c]\n"
        f"    failover: {{automatic: false, scope: region, to: spare, time: {time}, proven: 2026-10-01}}\n"
        "  spare: {technology: dynamodb, zones: [us-west-2a, us-west-2b, us-west-2c]}\n"
    )


def vendors(first: str, second: str) -> str:
    return (
        "topology: {regions: {east: {zones: [a, b]}, west: {zones: [c, d]}}}\n"
        "services: {app: {replicas: 4, zones: [a, c], calls: [{any_of: [maps, atlas], access: read}]}}\n"
        f"externals: {{maps: {{{first}}}, atlas: {{{second}}}}}\n"
    )


def in_domain(domain: str) -> str:
    return f"archlint: 1\nsystem: {{name: shop, domain: {domain}}}\n{store('nodes: 1')}"


def bulkhead(places: int) -> str:
    retries = "{attempts: 4, backoff: fixed, base: 10ms}"
    call = f"{{to: fares, access: read, timeout: 200ms, retries: {retries}, bulkhead: {{max_concurrent: {places}}}}}"
    return (
        f"services:\n  app: {{replicas: 6, load: {{peak: 900/s}}, calls: [{call}]}}\n"
        "  fares: {replicas: 8, capacity: {per_replica: 250/s}, queue: unbounded}\n"
    )


def worker(facts: str, consume: str = "", mean: int = 10) -> str:
    return (
        f"services:\n  app: {{publishes: [{{to: bus/texts, rate: 90/s, mean: {mean}/s}}]}}\n"
        f"  sender: {{{facts}, consumes: [{{from: bus/texts{consume}}}]}}\n"
        "brokers: {bus: {technology: kafka@3.9, topics: {texts: {}}}}\n"
        "externals: {sms: {rate_limit: 30/s}}\ndatastores: {people: {}}\n"
    )


def cold(warmup: str, facts: str = "") -> str:
    return (
        "caches: {fares: {backed_by: db, nodes: 1, hit_ratio: 90%, load: {reads: 1200/s}, "
        f"warmup: {warmup}{facts}}}}}\ndatastores: {{db: {{capacity: {{reads: 1000/s}}}}}}\n"
    )


def probed(slots: int) -> str:
    probe = "{kind: liveness, deep: false, interval: 10s, timeout: 1s, failures: 2}"
    figures = f"capacity: {{concurrency: {slots}}}, latency: {{p90: 4s}}, startup: 1s"
    return f"services: {{app: {{replicas: 5, {figures}, health_check: {probe}}}}}\n"


def hot(key: str) -> str:
    figures = "load: {reads: 0/s, writes: 6k/s}, capacity: {reads: 8k/s, writes: 8k/s}"
    return f"datastores: {{votes: {{shards: 8, patterns: [sharded-counter], partition_key: {{{key}}}, {figures}}}}}\n"


TEXTS = "calls: [{to: sms, access: write, retries: {attempts: 4, backoff: exponential, base: 2s, jitter: none}}]"
ONE_REGION = "services: {app: {replicas: 4, zones: [europe-west1-b, europe-west1-c]}}\n"
MONGO = "technology: mongodb, nodes: 3, failover: "
PAIR = "nodes: 2, replication: {mode: sync}, "
RESPONSE = "operations: {monitoring: {detection: 5m}, response: {acknowledge: 15m, mitigate: 40m}}\n"
WATCHED = (
    "services:\n  app: {replicas: 2, runs_on: [%s]}\n  main: {technology: gke}\n  ops: {technology: gke}\n"
    "  graphs: {technology: grafana, runs_on: [ops]}\noperations: {monitoring: {runs_on: [graphs]}}\n"
)
ROUTED = (
    "services: {app: {replicas: 2, calls: [router]}, router: {replicas: 2, calls: [trips]}}\n"
    f"datastores: {{trips: {{{PAIR}failover: {{automatic: true, controller: router%s}}}}}}\n"
)
TWO_STORES = (
    "services: {app: {patterns: [saga], calls: [{to: trips, access: write}, {to: fares, access: write}]}}\n"
    "datastores: {trips: {}, fares: {}}\n"
)
RELAY = (
    "services: {app: {patterns: [relay], calls: [{to: trips, access: write}], publishes: [{to: bus/t, via: direct}]}%s}"
    "\ndatastores: {trips: {}}\nbrokers: {bus: {topics: {t: {}}}}\n"
)
FEW_VALUES = "datastores: {trips: {shards: 32, patterns: [write-sharding], partition_key: {cardinality: 200%s}}}\n"
HOT_STREAM = (
    "services: {app: {patterns: [key-salting], publishes: [{to: bus/t, rate: 6k/s, size: 100B}]}}\n"
    "brokers: {bus: {technology: kinesis, topics: {t: {partitions: 16, partition_key: {hottest: 50%%%s}}}}}\n"
)
VENDOR = "services: {app: {replicas: 4, calls: [{to: maps%s}]}}\nexternals: {maps: {}}\n"

CASES = {
    "one region within the budget": ("LAW122", ONE_REGION + flow("99.9%"), ["info"]),
    "vendors that share a region": ("LAW122", vendors("region: east", "region: east") + flow("99.9%"), ["warning"]),
    "vendors in two regions": ("LAW122", vendors("region: east", "region: west") + flow("99.9%"), []),
    # 0.1 a year x 12h = 72m, of 52.6m
    "a slow switch to another region": ("LAW123", standby("12h") + flow("99.999%"), ["warning"]),
    "a slow switch where one region would do": ("LAW123", standby("12h") + flow("99.99%"), ["info"]),
    "a quick switch to another region": ("LAW123", standby("20m") + flow("99.99%"), ["info"]),
    "members that elect": ("LAW123", store(MONGO + "{automatic: true}") + flow("99.9%"), []),
    "an election that people start": ("LAW123", store(MONGO + "{automatic: false}") + flow("99.9%"), ["warning"]),
    "an election that failed": ("LAW123", store(MONGO + "{failed: 2026-10-01}") + flow("99.9%"), ["warning"]),
    "a manual failover without an objective": ("LAW123", store(PAIR + "failover: {automatic: false}"), ["info"]),
    # 5m + 15m + 40m = 60m, of 43.2m
    "a manual failover takes the response": (
        "LAW123",
        store(PAIR + "failover: {automatic: false, proven: 2026-10-01}") + flow("99.9%") + RESPONSE,
        ["warning"],
    ),
    "no failover, nodes not stated": (
        "LAW123",
        store("technology: mysql, failover: none") + flow("99.9%"),
        ["warning"],
    ),
    "no failover and an RTO": ("OPS060", store(PAIR + "failover: none, rto: 15m"), ["warning"]),
    "no failover and a long RTO": ("OPS060", store(PAIR + "failover: none, rto: 1d"), []),
    "a long repair": ("LAW120", store("nodes: 1, own: {repair: 3h}") + flow("99.9%"), ["error"]),
    # The zone: 0.1% are 8.8h a year, of 52.6m. The instance alone: 2.8 x 5m = 14m.
    "one instance hides no zone": (
        "LAW121",
        "topology: {regions: {eu: {zones: {a: {availability: 99.9%}}}}}\n"
        "services: {app: {replicas: 1, zones: [a]}}\nflows: {ride: {entry: app, slo: 99.99%}}\n",
        ["error"],
    ),
    "a minor instance hides no zone": (
        "LAW121",
        "services: {app: {replicas: 1, zones: [a]}}\nflows: {ride: {entry: app, slo: 99.5%}}\n",  # 0.5% and 1.8%
        ["warning"],
    ),
    "the domain of banks": ("LAW120", in_domain("Retail Banking"), ["warning"]),
    "the domain of blogs": ("LAW120", in_domain("blog"), ["info"]),
    # 6 x 10 / 200ms = 300/s, and 6 x 100 / 200ms = 3k/s, of 2k/s
    "a small bulkhead": ("PRM083", bulkhead(10), []),
    "a large bulkhead": ("PRM083", bulkhead(100), ["error"]),
    "ten slots": ("PRM081", worker(f"replicas: 5, capacity: {{concurrency: 2}}, {TEXTS}"), []),
    "a hundred slots": ("PRM081", worker(f"replicas: 5, capacity: {{concurrency: 20}}, {TEXTS}"), ["warning"]),
    "a queue that drains": ("LIM009", worker(TEXTS), ["warning"]),
    "a queue that never drains": ("LIM009", worker(TEXTS, mean=50), ["error"]),
    "a repair beyond the lag": (
        "LAW134",
        worker("own: {availability: 99.9%, failures: 6/year}", ", max_lag: 15m"),  # 8.8h / 6 = 88m
        ["warning"],
    ),
    "a repair within the lag": ("LAW134", worker("own: {repair: 10m}", ", max_lag: 15m"), []),
    "a consumer that reads": ("PRM072", worker("calls: [{to: people, access: read}]", ", dedupe: none"), ["warning"]),
    # (1,200/s - 1,000/s) x warmup / 2 / 1,000/s = 0.5s, and 60s
    "a short warmup": ("PRM112", cold("5s"), ["info"]),
    "a long warmup": ("PRM112", cold("10m"), ["error"]),
    "a warmup that the keys deny": ("PRM112", cold("5s", ", keys: 1M"), ["error"]),
    "a shallow probe and one slot": ("OPS025", probed(1), ["warning"]),
    "a shallow probe and many slots": ("OPS025", probed(16), []),
    # 60% x 6k/s = 3.6k/s, of 1k/s
    "a key that is split somehow": ("LAW080", hot("hottest: 60%"), ["warning"]),
    "a key that is split too little": ("LAW080", hot("hottest: 60%, split: 2"), ["error"]),
    "monitoring on its own cluster": ("OPS020", WATCHED % "main", []),
    "monitoring on a shared cluster": ("OPS020", WATCHED % "ops", ["warning"]),
    "a router that fails over": ("LAW127", ROUTED % "" + flow("99.9%"), ["warning"]),
    "a router that was seen to": ("LAW127", ROUTED % ", proven: 2026-10-01" + flow("99.9%"), ["info"]),
    "the word outbox": (
        "PRM190",
        "services: {app: {patterns: [outbox], calls: [{to: trips, access: write}], publishes: [{to: bus/trips}]}}\n"
        "datastores: {trips: {}}\nbrokers: {bus: {topics: {trips: {}}}}\n",
        ["info"],
    ),
    "the word relay": ("PRM190", RELAY % "", ["warning"]),
    "a relay that gets requests": ("PRM190", RELAY % ", web: {calls: [app]}", ["warning"]),
    # 32 shards fill evenly with 4 x 32 x ln 32 = 444 values
    "few values that are split somehow": ("LAW082", FEW_VALUES % "", ["info"]),
    "few values that are split too little": ("LAW082", FEW_VALUES % ", split: 2", ["warning"]),
    "a message key that is split somehow": ("LIM170", HOT_STREAM % "", ["warning"]),
    "a message key that is split too little": ("LIM170", HOT_STREAM % ", split: 2", ["error"]),
    "a vendor": ("LAW120", VENDOR % "" + flow("99.9%"), ["info"]),
    "a vendor with a fallback": ("LAW120", VENDOR % ", fallback: {use: cached}" + flow("99.9%"), []),
    "a vendor of no promise": ("LAW120", VENDOR % "", []),
    "the word saga": ("PRM190", TWO_STORES, ["warning"]),
}


@pytest.mark.parametrize(("code", "text", "expected"), CASES.values(), ids=CASES)
def test_figures_grade_a_risk(code: str, text: str, expected: list[str]) -> None:
    assert severities(code, text) == expected


SWITCH = (
    "services: {app: {own: {availability: 100%%}, calls: [trips]}}\n"
    "datastores:\n"
    "  trips: {own: {availability: 99%%, repair: 1h}, failover: {automatic: false, to: spare, time: %s}}\n"
    "  spare: {own: {availability: 100%%}}\n"
)


@pytest.mark.parametrize(("time", "missed"), [("1m", False), ("30m", True)])
def test_a_manual_switch_costs_availability(time: str, missed: bool) -> None:
    """1% x (1 - exp(-time / 1h)) is 0.017% and 0.39%, of 0.1%."""
    assert bool(severities("LAW100", SWITCH % time + flow("99.9%"))) is missed
