"""A chain of calls stays within one flow, stated limits count, and the worth of a message grades its loss."""

import pytest

from archlint.engine.reporting.causes import distinct_findings
from archlint.testing import lint


def found(code, body, system=""):
    report = lint(f"archlint: 1\nsystem: {{name: s{system}}}\n" + body)
    assert not [finding.message for finding in report.findings if finding.code.startswith("MAN00")]
    return [finding for finding in distinct_findings(report.findings) if finding.code == code]


def severities(code, body, system=""):
    return [finding.severity.label for finding in found(code, body, system)]


def chain(flow, outer, inner, more=""):
    """`join` enters at rooms, and `connect` reaches it through gate."""
    return f"""\
flows: {{connect: {{entry: gate}}, join: {{entry: rooms}}}}
services:
  gate: {{calls: [{{to: rooms, access: read, {outer}}}]}}
  rooms: {{calls: [{{to: voice, access: read, in: [{flow}], {inner}}}{more}]}}
  voice: {{}}
  other: {{}}
"""


THRICE = "timeout: 1s, retries: {attempts: 3}"
CHAINS = {
    "LAW064": ("timeout: 1s", "timeout: 5s", "warning"),
    "PRM083": (THRICE.replace("1s", "9s"), THRICE, "warning"),
    "PRM082": ("timeout: 2s", THRICE, "warning"),
}


@pytest.mark.parametrize("code", CHAINS)
def test_a_chain_ends_where_the_flow_does(code):
    outer, inner, severity = CHAINS[code]
    assert severities(code, chain("connect", outer, inner)) == [severity]
    assert severities(code, chain("join", outer, inner)) == []


def test_a_call_of_another_flow_hides_no_inversion():
    body = chain("join", "timeout: 1s", "timeout: 9s", ", {to: other, timeout: 4s}")
    assert "'rooms' can wait up to 4s for 'other'" in found("LAW064", body)[0].message


def test_a_patient_caller_of_another_flow_hides_no_late_retries():
    body = chain("connect", "timeout: 2s", THRICE).replace("entry: rooms", "entry: other")
    body = body.replace("other: {}", "other: {calls: [{to: rooms, timeout: 1m}]}")
    assert "time out after 2s" in found("PRM082", body)[0].message


def test_each_flow_has_its_own_worst_chain():
    body = """\
flows: {a: {entry: first}, b: {entry: second}}
services:
  first: {calls: [{to: mid, access: read, retries: {attempts: 4}}]}
  second: {calls: [{to: mid, access: read, retries: {attempts: 3}}]}
  mid: {calls: [{to: low, access: read}]}
  low: {calls: [{to: end, access: read, in: [b], retries: {attempts: 2}}]}
  end: {}
"""
    assert "(3 x 2 attempts across retry layers)" in found("PRM083", body)[0].message


def test_clients_and_messages_carry_a_flow():
    body = "clients: {app: {calls: [{to: gate, access: read, retries: {attempts: 3}}]}}\n"
    assert severities("PRM083", body + chain("connect", "timeout: 9s", THRICE)) == ["warning"]
    assert severities("PRM083", body + chain("join", "timeout: 9s", THRICE)) == []
    queued = chain("connect", "timeout: 1s", "timeout: 5s").replace("entry: gate", "entry: other")
    queued = queued.replace("other: {}", "other: {publishes: [q/t]}").replace("gate: {", "gate: {consumes: [q/t], ")
    assert severities("LAW064", queued + "brokers: {q: {topics: {t: {}}}}\n") == ["warning"]


def test_a_read_is_not_blamed_for_the_write_that_has_a_call_of_its_own():
    body = """\
flows: {look: {entry: api}, join: {entry: api}}
services:
  api: {calls: [{to: members, access: read, timeout: 1s}, {to: members, access: write, in: [join], timeout: %s}]}
  members: {calls: [{to: billing, access: write, in: [join], timeout: 7s}]}
  billing: {}
"""
    assert severities("LAW064", body % "9s") == []
    assert "times out after 2s" in found("LAW064", body % "2s")[0].message


def test_unlimited_tries_get_no_figure():
    body = "clients: {app: {calls: [{to: web, retries: {attempts: %s, backoff: exponential, jitter: full}}]}}\n"
    body += "services: {web: {}}\n"
    message = found("PRM083", body % "unlimited")[0].message
    assert "(unlimited attempts). When 'web' fails, it receives an unlimited number of calls" in message
    assert "(100 attempts). When 'web' fails, it receives up to 100 calls" in found("PRM083", body % 100)[0].message


def retrying(policy, call="", target="", load="1k/s"):
    return (
        f"services:\n  web: {{load: {{peak: {load}}}, calls: [{{to: api, access: read, timeout: 1s{call}, "
        f"retries: {{{policy}}}}}]}}\n  api: {{{target}}}\n"
    )


def client(facts, call, jitter="full"):
    policy = f"{{attempts: unlimited, backoff: exponential, jitter: {jitter}}}"
    return f"clients: {{app: {{{facts}calls: [{{to: web{call}, retries: {policy}}}]}}}}\nservices: {{web: {{}}}}\n"


def limited(call):
    return f"services: {{web: {{timeout: 15s, calls: [{{to: api, {call}}}]}}, api: {{}}}}\n"


def inverted(inner, target=""):
    return (
        "services:\n  web: {calls: [{to: api, access: read, timeout: 60s, retries: {attempts: 2}}]}\n"
        f"  api: {{calls: [{{to: app, timeout: {inner}}}]}}\n  app: {{{target}}}\n"
    )


def shared(policy, cache="ttl: 1h, "):
    settings = f"settings: {{maxmemory-policy: {policy}}}, " if policy else ""
    return (
        f"caches: {{pages: {{{cache}runs_on: [jobs]}}}}\n"
        f"brokers: {{jobs: {{technology: redis, {settings}topics: {{mail: {{}}}}}}}}\n"
    )


SLOWER = "backoff: exponential, base: 100ms"
FOREVER = f"attempts: unlimited, {SLOWER}"
BULKHEAD = ", bulkhead: {max_concurrent: 10}"
SHEDS = "load_shedding: {}"
RECONNECTS = "reconnect: {within: 1m, jitter: 30s}, "
TIMEOUTS_ONLY = (
    "flows: {buy: {entry: web, slo: {latency_p99: 1s}}}\n"
    "services: {web: {calls: [{to: a, timeout: 800ms}, {to: b, timeout: 800ms}]}, a: {%s}, b: {%s}}\n"
)
GRADED = {
    "endless retries": ("PRM082", retrying(FOREVER), ["error"]),
    "behind a bulkhead": ("PRM082", retrying(FOREVER, BULKHEAD), ["info"]),
    "a bulkhead without backoff": ("PRM082", retrying("attempts: unlimited, backoff: none", BULKHEAD), ["error"]),
    "of a target that sheds": ("PRM082", retrying(FOREVER, target=SHEDS), ["warning"]),
    "many tries": ("PRM083", retrying(f"attempts: 9, {SLOWER}, jitter: full"), ["warning"]),
    "many that are shed": ("PRM083", retrying(f"attempts: 9, {SLOWER}", target=SHEDS), ["info"]),
    "usual tries": ("PRM083", retrying(f"attempts: 5, {SLOWER}, jitter: full"), ["info"]),
    "usual tries without jitter": ("PRM083", retrying(f"attempts: 5, {SLOWER}, jitter: none"), ["warning"]),
    "a stated reconnect": ("PRM083", client(RECONNECTS, ""), []),
    "a websocket": ("PRM084", client("", ", protocol: websocket"), []),
    "a websocket without jitter": ("PRM082", client("", ", protocol: websocket", "none"), ["warning"]),
    "a bulkhead that bounds nothing": ("PRM082", retrying(FOREVER, BULKHEAD.replace("10", "1000000")), ["error"]),
    "requests of such clients": ("PRM083", client(RECONNECTS, ", rate: 1k/s"), ["warning"]),
    "ten that fail together": ("PRM081", retrying(f"attempts: 3, {SLOWER}, jitter: none", load="10/s"), ["info"]),
    "eleven": ("PRM081", retrying(f"attempts: 3, {SLOWER}, jitter: none", load="11/s"), ["warning"]),
    "at once, within a budget": ("PRM080", retrying("attempts: 2, backoff: none, budget: 10%"), ["info"]),
    "a timeout that never comes": ("LIM180", limited("timeout: 60s, share: 1%"), ["warning"]),
    "a fallback that never comes": ("LIM180", limited("timeout: none, fallback: {use: default}"), ["warning"]),
    "a request that fails either way": ("LIM180", limited("timeout: 60s"), ["info"]),
    "a timeout that fits": ("LIM180", limited("timeout: 10s, share: 1%"), []),
    "a call that nobody waits for": ("LIM180", limited("timeout: 60s, async: true"), []),
    "far too long": ("LAW064", inverted("90s"), ["error"]),
    "a little too long": ("LAW064", inverted("65s"), ["warning"]),
    "a target that ends it": ("LAW064", inverted("90s", "timeout: 60s"), ["info"]),
    "timeouts are no latencies": ("LAW063", TIMEOUTS_ONLY % ("", ""), []),
    "latencies": ("LAW063", TIMEOUTS_ONLY % (("latency: {p99: 700ms}",) * 2), ["warning"]),
    "a cache in the broker": ("LIM130", shared(""), ["warning"]),
    "that evicts messages": ("LIM130", shared("allkeys-lru"), ["warning"]),
    "that evicts only what expires": ("LIM130", shared("volatile-lru"), []),
    "where nothing expires": ("LIM130", shared("volatile-lru", "ttl: none, "), ["warning"]),
    "only news that may be lost": ("LIM130", shared("").replace("mail: {}", "news: {delivery: at-most-once}"), []),
    "another program on its machine": ("LIM130", shared("", "technology: memcached, "), []),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("code", "body", "expected"), GRADED.values(), ids=GRADED)
def test_stated_facts_grade_a_finding(code, body, expected):
    assert severities(code, body) == expected


MESSAGES = """\
services:
  web: {calls: [{to: db, access: write}], publishes: [{to: q/t, via: direct}]}
  worker: {%s consumes: [{from: q/t, commit: before-work}]}
datastores: {db: {}}
brokers: {q: {technology: redis, nodes: 2, failover: {automatic: true}, topics: {t: {%s}}}}
"""


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("system", "worker", "topic", "expected"),
    [
        ("", "", "", ["warning", "warning", "info"]),
        (", domain: payments", "", "", ["warning", "warning", "warning"]),
        (", tier: critical", "", "", ["warning", "warning", "warning"]),
        (", domain: payments", "", "max_age: 5m", ["warning", "warning", "warning"]),
        ("", "", "max_age: 5m", ["info", "info"]),
        ("", "", "max_age: 14d", ["warning", "warning", "info"]),
        (", domain: payments", "tier: best-effort,", "", ["info", "info"]),
    ],
)
def test_the_worth_of_a_message_grades_its_loss(system, worker, topic, expected):
    body = MESSAGES % (worker, topic)
    assert [label for code in ("PRM190", "PRM075", "LAW013") for label in severities(code, body, system)] == expected


@pytest.mark.parametrize(("nodes", "expected"), [(2, ["warning"]), (1, [])])
def test_a_failover_loses_the_jobs_in_a_cache(nodes, expected):
    body = f"caches: {{jobs: {{technology: valkey, mode: sentinel, nodes: {nodes}, holds_jobs: true}}}}\n"
    assert severities("LAW013", body, ", domain: billing") == expected
