"""What the owners of well-run systems would wave away is information, or is said once."""

import pytest

from archlint.engine.reporting.causes import distinct_findings
from archlint.testing import lint

FLOW = "flows: {buy: {entry: web, peak: 100/s, slo: 99.9%}}\n"


def found(code, body):
    report = lint("archlint: 1\nsystem: {name: s}\n" + body)
    assert not [finding.message for finding in report.findings if finding.code.startswith("MAN00")]
    return [finding for finding in distinct_findings(report.findings) if finding.code == code]


def severities(code, body):
    return [finding.severity.label for finding in found(code, body)]


def test_published_slas_alone_are_information_for_all_flows_together():
    body = """\
networks: {cdn: {technology: cloudfront, kind: gateway}}
services: {web: {replicas: 6, zones: [a, b, c], publishes: [queue/work]}}
brokers: {queue: {technology: sqs, topics: {work: {}}}}
flows:
  buy: {entry: web, through: [cdn], slo: 99.9%}
  sell: {entry: web, through: [cdn], slo: 99.9%}
"""
    (finding,) = found("LAW100", body)
    assert finding.severity.label == "info"
    assert "published SLAs" in finding.message


@pytest.mark.parametrize(
    ("more", "severity"), [("", "info"), (", controller: agent", "warning"), (", failed: 2026-01-05", "warning")]
)
def test_an_untested_automatic_failover_warns_if_the_team_built_it_or_saw_it_fail(more, severity):
    body = "services: {web: {replicas: 3, calls: [db]}, agent: {replicas: 3}}\n"
    body += f"datastores: {{db: {{technology: mysql, nodes: 2, failover: {{automatic: true{more}}}}}}}\n"
    assert severities("LAW123", body + FLOW) == [severity]


@pytest.mark.parametrize(
    ("model", "trigger", "expected"),
    [
        ("object", ", every: 1m", []),
        ("search", ", every: 1m", []),
        ("relational", ", every: 1m", ["error"]),
        ("object", "", ["error"]),
    ],
)
def test_background_work_may_fill_a_copy_that_no_log_feeds(model, trigger, expected):
    body = f"services: {{web: {{calls: [{{to: copy, access: write{trigger}}}]}}}}\n"
    body += f"datastores: {{db: {{model: relational}}, copy: {{model: {model}, replica_of: db}}}}\n"
    assert severities("PRM021", body) == expected


def test_a_caller_is_not_blamed_for_calls_of_a_flow_that_never_passes_it():
    body = """\
services:
  web: {calls: [{to: files, timeout: 9s}]}
  viewer: {calls: [{to: files, timeout: 2s}]}
  files: {calls: [{to: scanner, in: [buy], timeout: 5s}]}
  scanner: {}
"""
    assert severities("LAW064", body + FLOW) == []
    assert severities("LAW064", body + FLOW.replace("web", "viewer")) == ["warning"]


def test_a_second_region_names_the_caller_that_the_flow_passes():
    body = """\
topology: {regions: {east: {zones: [e1, e2]}, west: {zones: [w1, w2]}}}
services:
  mirror: {replicas: 2, zones: [e1, e2], calls: [store]}
  web: {replicas: 2, zones: [e1, e2], calls: [db, {to: store, access: write}]}
datastores: {db: {nodes: 2, zones: [e1, e2]}, store: {nodes: 2, zones: [w1, w2]}}
"""
    (finding,) = (one for one in found("LAW122", body + FLOW) if one.component == "store")
    assert "but 'web' depends on 'store' in 'west'" in finding.message
    assert "queue the write" in finding.remedy


def test_no_bulkhead_is_advised_for_one_slot():
    body = "services: {web: {replicas: 3, capacity: {concurrency: 1}, calls: [{to: tax, share: 10%, timeout: 9s}]}}\n"
    (finding,) = found("LAW024", body + "externals: {tax: {}}\n" + FLOW)
    assert "bulkhead" not in finding.remedy


def test_the_consumers_of_one_broker_make_one_finding():
    body = """\
services:
  mail: {consumes: [{from: jobs/mail, max_deliveries: unlimited}]}
  print: {consumes: [{from: jobs/print, max_deliveries: unlimited}]}
brokers: {jobs: {topics: {mail: {}, print: {}}}}
"""
    (finding,) = found("OPS080", body)
    assert len(finding.repeats) == 1


def test_a_failover_between_the_sites_of_one_provider_is_no_warning():
    body = """\
topology: {regions: {x: {provider: colo, zones: [x1]}, y: {provider: colo, zones: [y1]}, z: {zones: [z1]}}}
services: {web: {replicas: 3, zones: [x1, y1, z1], calls: [db]}}
datastores:
  db: {nodes: 1, zones: [x1], failover: {automatic: false, to: standby, scope: region}}
  standby: {nodes: 1, zones: [y1], replica_of: db}
"""
    assert severities("LAW124", body + FLOW) == ["info"]


@pytest.mark.parametrize(("nodes", "code", "expected"), [(10, "LIM003", "info"), (13, "LIM002", "warning")])
def test_standbys_near_their_limit_are_information(nodes, code, expected):
    assert severities(code, f"datastores: {{db: {{technology: postgresql@16, nodes: {nodes}}}}}\n") == [expected]


@pytest.mark.parametrize(("retries", "severity"), [("none", "info"), ("{attempts: 2, on: [timeout]}", "warning")])
def test_two_slow_targets_warn_only_if_the_caller_retries(retries, severity):
    body = f"services:\n  web: {{calls: [{{to: api, access: read, timeout: 3s, retries: {retries}}}]}}\n"
    body += "  api: {calls: [{to: a, timeout: 2s}, {to: b, timeout: 2s}]}\n  a: {}\n  b: {}\n"
    assert severities("LAW064", body) == [severity]


def manual(failover="", drill=""):
    body = "services: {web: {replicas: 3, calls: [db]}}\n"
    body += f"datastores: {{db: {{technology: mysql, nodes: 2, failover: {{automatic: false{failover}}}}}}}\n"
    return body + FLOW + (f"verification: {{game_day: {{{drill}}}}}\n" if drill else "")


def retried(facts, policy):
    call = f"{{to: hook, access: read, timeout: 1s, retries: {{{policy}}}{facts}}}"
    return f"services: {{web: {{calls: [{call}]}}}}\nexternals: {{hook: {{}}}}\n"


def pools(origin):
    return (
        f"services: {{web: {{replicas: 30, calls: [{{to: db, pool: {{size: 20}}}}], origins: {{replicas: {origin}}}}}}}"
        "\ndatastores: {db: {technology: postgresql}}\n"
    )


def consumer(target, section):
    return (
        f"services: {{web: {{consumes: [bus/t], calls: [{{to: {target}, access: write}}]}}}}\n"
        f"brokers: {{bus: {{technology: kafka, topics: {{t: {{}}}}}}}}\n{section}: {{{target}: {{}}}}\n{FLOW}"
    )


COORDINATED = "datastores: {zk: {technology: zookeeper, plane: control}, db: {depends_on: [zk]}}\n" + FLOW
LOSSY = (
    "datastores:\n  spare: {replica_of: db, replication: {mode: async, lag_p99: 1s}}\n"
    "  db: {nodes: 2, replication: {mode: sync}, failover: {automatic: %s, scope: region, to: spare}}\n"
)
INVERTED = (
    "services:\n  web: {calls: [{to: api, access: read, timeout: 10s%s}]}\n"
    "  api: {calls: [{to: db, access: read, timeout: %s}]}\ndatastores: {db: {}}\n"
)
CELLS = (
    "services: {a: {replicas: %d, cells: {count: 4}, calls: [db]}, b: {replicas: 4, cells: {count: 4}, "
    "calls: [{to: db}]}}\ndatastores: {db: {nodes: 2}}\n"
)
TIERS = "services: {web: {tier: critical, calls: [a, b]}, a: {tier: %s}, b: {tier: %s}}\n"
USERS = (
    "clients: {app: {calls: [{to: web, access: read, retries: {attempts: 5, backoff: exponential, base: %s}}]}}\n"
    "services: {web: {calls: [db]}}\ndatastores: {db: {}}\n"
)
CONFLICTS = "[{to: db, access: write, retries: {attempts: 6, on: [conflict]}}]"
LATE = retried("", "attempts: 3").replace("1s", "10s") + "clients: {app: {calls: [{to: web, timeout: %s}]}}\n"
SLOWLY = "attempts: unlimited, backoff: exponential, base: 1s, max: "

GRADED = {
    "a manual failover": ("LAW123", manual(), ["warning"]),
    "an undated drill": ("LAW123", manual("", "scenarios: [site-switchover]"), ["info"]),
    "a drill of something else": ("LAW123", manual("", "scenarios: [cold-cache]"), ["warning"]),
    "a drill that failed": ("LAW123", manual("", "scenarios: [failover], failed: 2026-10-01"), ["warning"]),
    # 2.8 x 5h, of 8.8h a year
    "a drill of a slow failover": ("LAW123", manual(", time: 5h", "scenarios: [zone-loss]"), ["warning"]),
    "patient delivery": ("PRM082", retried(", async: true", SLOWLY + "5m"), ["info"]),
    "impatient delivery": ("PRM082", retried(", async: true", SLOWLY + "2s"), ["warning"]),
    "a request that waits": ("PRM082", retried("", SLOWLY + "5m"), ["error"]),
    "users who try again slowly": ("PRM083", USERS % "2s", ["info"]),  # 2s + 4s + 8s + 16s = 30s
    "users who try again at once": ("PRM083", USERS % "10ms", ["warning"]),
    "slow users above conflicts": ("PRM084", (USERS % "2s").replace("[db]", CONFLICTS), []),
    "quick users above conflicts": ("PRM083", (USERS % "10ms").replace("[db]", CONFLICTS), ["warning", "info"]),
    "three tries that end a little late": ("PRM082", LATE % "28s", ["info"]),  # 3 x 10s
    "a third try that starts too late": ("PRM082", LATE % "19s", ["warning"]),
    "an estimate against a default": ("LIM002", pools("estimated"), ["info"]),
    "a fact against a default": ("LIM002", pools("read values.yaml"), ["warning"]),
    "only defaults deliver twice": ("PRM072", consumer("index", "datastores"), ["warning"]),
    "a vendor gets it twice": ("PRM072", consumer("bank", "externals"), ["warning"]),
    "the coordinator of a store": ("LAW128", "services: {web: {calls: [db]}}\n" + COORDINATED, ["info"]),
    "the coordinator of a service": ("LAW128", "services: {web: {calls: [db, zk]}}\n" + COORDINATED, ["warning"]),
    "writes lost with a region": ("LAW013", LOSSY % "false", ["info"]),
    "a partition can start that failover": ("LAW013", LOSSY % "true", ["warning"]),
    "a read with a fallback": ("LAW064", INVERTED % (", fallback: {use: cached}", "15s"), ["info"]),
    "a read without one": ("LAW064", INVERTED % ("", "15s"), ["warning"]),
    "a fallback before long work": ("LAW064", INVERTED % (", fallback: {use: cached}", "5m"), ["warning"]),
    "shards of one process": ("SYS020", CELLS % 4, ["info"]),
    "cells that share one store": ("SYS020", CELLS % 12, ["warning"]),
    "a way to assign tiers": ("LAW129", TIERS % ("important", "important"), ["warning"]),
    "two that nobody is called for": ("LAW129", TIERS % ("best-effort", "best-effort"), ["warning", "warning"]),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("code", "body", "expected"), GRADED.values(), ids=GRADED)
def test_stated_facts_grade_a_finding(code, body, expected):
    assert severities(code, body) == expected


def test_flows_that_miss_their_objective_by_their_region_are_one_finding():
    body = """\
topology: {regions: {east: {provider: aws, zones: [a, b, c]}}}
services: {web: {replicas: 6, zones: [a, b, c]}, api: {replicas: 6, zones: [a, b, c]}}
flows: {buy: {entry: web, slo: 99.99%}, sell: {entry: api, slo: 99.99%}}
"""
    (finding,) = found("LAW100", body)
    assert len(finding.repeats) == 1


@pytest.mark.parametrize(
    ("work", "count"), [(", consumes: [bus/events]", 0), ("", 0), (", depends_on: [{on: stream, phase: startup}]", 1)]
)
def test_a_worker_starts_without_the_stream_that_it_hosts(work, count):
    body = f"services: {{relay: {{replicas: 2, publishes: [stream/all]{work}}}}}\n"
    body += "brokers: {bus: {topics: {events: {}}}, stream: {runs_on: [relay], topics: {all: {}}}}\n"
    assert len(found("LAW127", body)) == count


@pytest.mark.parametrize(("more", "severity"), [("", "info"), (", publishes: [bus/failed]", "warning")])
def test_dead_letters_may_be_kept(more, severity):
    body = f"services: {{worker: {{consumes: [{{from: bus/jobs, dead_letter: bus/failed}}]{more}}}}}\n"
    body += "brokers: {bus: {topics: {jobs: {retention: 1d}, failed: {retention: unlimited}}}}\n"
    assert severities("LAW132", body) == [severity]


@pytest.mark.parametrize(
    ("system", "receiver", "call", "severity"),
    [
        ("", "push-services: {}", "", "error"),
        ("", "push-services: {duplicates: harmless}", "", "info"),
        ("", "courier: {technology: ses}", "", "info"),
        ("", "texts: {technology: twilio}", "", "info"),
        ("", "partner: {}", ", protocol: smtp", "info"),
        ("", "mail-orders: {}", "", "error"),
        ("", "royal-mail: {}", "", "error"),
        ("", "gateway: {}", "", "error"),
        ("", "mail: {technology: auth0}", "", "error"),
        (", domain: payments", "sms: {technology: twilio}", "", "warning"),
        (", requires: [DurableWrite]", "sms: {technology: twilio}", "", "warning"),
        ("", "sms: {technology: twilio, tier: critical}", "", "warning"),
    ],
)
def test_a_second_notice_is_information(system, receiver, call, severity):
    target = receiver.partition(":")[0]
    text = f"archlint: 1\nsystem: {{name: s{system}}}\nexternals: {{{receiver}}}\nservices: {{web: {{calls: "
    text += f"[{{to: {target}, access: write, retries: {{attempts: 3}}, idempotency: none{call}}}]}}}}\n"
    assert [finding.severity.label for finding in lint(text).findings if finding.code == "PRM070"] == [severity]


@pytest.mark.parametrize(("more", "severity"), [("duplicates: harmless, ", "info"), ("", "warning")])
def test_a_service_only_passes_on_notices_if_it_states_that(more, severity):
    body = "services:\n  web: {calls: [{to: relay, access: write, retries: {attempts: 3}}]}\n"
    body += f"  relay: {{{more}calls: [{{to: mail, access: write}}]}}\nexternals: {{mail: {{technology: smtp}}}}\n"
    assert severities("PRM070", body) == [severity]


@pytest.mark.parametrize(
    ("more", "severity"),
    [("", "info"), (", {to: db, access: write, idempotency: natural}", "info"), (", {to: db, access: write}", "error")],
)
def test_a_consumer_that_only_notifies_is_information(more, severity):
    body = "services:\n  web:\n    consumes: [{from: bus/x, dedupe: none}]\n"
    body += f"    calls: [{{to: apns, access: write}}{more}]\n"
    body += "externals: {apns: {technology: apns}}\ndatastores: {db: {}}\n"
    body += "brokers: {bus: {topics: {x: {delivery: at-least-once}}}}\n"
    assert severities("PRM072", body) == [severity]


@pytest.mark.parametrize(
    ("call", "retries", "severity"),
    [
        ("timeout: 5s, per_request: 5", "none", "info"),
        ("timeout: 5s, per_request: 5", "{attempts: 2, on: [timeout]}", "warning"),
        ("timeout: 8s}, {to: db, access: write, timeout: 8s", "none", "info"),
        ("timeout: 5s, per_request: 5, required: false", "none", "warning"),
        ("timeout: 15s, per_request: 2", "none", "warning"),
    ],
)
def test_calls_that_each_fit_are_milder_than_one_that_does_not(call, retries, severity):
    body = f"services:\n  web: {{calls: [{{to: api, access: read, timeout: 10s, retries: {retries}}}]}}\n"
    body += f"  api: {{calls: [{{to: db, access: read, {call}}}]}}\ndatastores: {{db: {{}}}}\n"
    assert severities("LAW064", body) == [severity]


@pytest.mark.parametrize(
    ("store", "call", "share"),
    [
        ("shards: 80", "", 1 / 80),
        ("shards: 80", ", per_request: 20", 1 / 4),
        ("shards: 80, partition_key: {hottest: 10%}", "", 0.1),
        ("shards: 800", "", 1 / 80),
        ("shards: 80", ", per_request: 2, per_request_max: 500", 1),
        ("shards: 80, model: search", "", 1),
    ],
)
def test_a_node_of_a_store_in_shards_stops_only_the_requests_for_it(store, call, share):
    body = f"services: {{web: {{replicas: 3, calls: [{{to: db, access: read{call}}}]}}}}\n"
    body += f"datastores: {{db: {{nodes: 80, replication: {{mode: none}}, {store}}}}}\n" + FLOW
    (finding,) = found("LAW120", body)
    figures = {row.name: row.value for row in finding.evidence}
    assert finding.severity.label == "warning"
    assert figures.get("share of requests", 1) == pytest.approx(share)
    assert not found("LAW100", body)


@pytest.mark.parametrize(
    ("store", "share"),
    [("zones: [a], failover: {to: zone-b}", 0.02), ("zones: [a, b], failover: {automatic: true, scope: instance}", 1)],
)
def test_a_zone_stops_only_the_requests_that_need_what_does_not_fail_over(store, share):
    body = f"""\
services:
  web:
    replicas: 4
    zones: [a, b]
    calls: [{{to: index, share: 2%}}, {{to: db, access: write}}, {{to: db, access: read, reads_from: replicas}}]
datastores:
  index: {{nodes: 3, zones: [a], replication: {{mode: quorum}}}}
  db: {{nodes: 2, primary: a, replication: {{mode: sync}}, {store}}}
  zone-b: {{nodes: 2, zones: [b], replica_of: db}}
"""
    (finding,) = (finding for finding in found("LAW121", body + FLOW) if finding.key == "zone a")
    assert {row.name: row.value for row in finding.evidence}.get("share of requests", 1) == share


@pytest.mark.parametrize(("region", "expected"), [("north", []), ("east", ["warning"])])
def test_a_failover_to_another_region_counts_for_a_second_region(region, expected):
    body = f"""\
services: {{web: {{replicas: 3, domains: {{region: west}}, calls: [db, files]}}}}
datastores:
  db: {{nodes: 2, domains: {{region: west}}}}
  files: {{technology: s3, domains: {{region: east}}, failover: {{to: copy, scope: region, automatic: false}}}}
  copy: {{technology: s3, replica_of: files, domains: {{region: {region}}}}}
"""
    assert [one.severity.label for one in found("LAW122", body + FLOW) if "either" in one.message] == expected


@pytest.mark.parametrize(
    ("relay", "severity"),
    [
        ("publishes: [jobs/x]", "info"),
        ("publishes: [bus/y]", "warning"),
        ("publishes: [jobs/x], calls: [db]", "warning"),
        ("publishes: [jobs/x], on_bad_input: crash", "warning"),
        ("patterns: [relay]", "warning"),
    ],
)
def test_what_only_moves_messages_rarely_fails_at_one(relay, severity):
    body = f"services: {{mover: {{consumes: [{{from: bus/x, max_deliveries: unlimited}}], {relay}}}}}\n"
    body += "datastores: {db: {}}\nbrokers: {bus: {topics: {x: {}, y: {}}}, jobs: {topics: {x: {}}}}\n"
    assert severities("OPS080", body) == [severity]


@pytest.mark.parametrize(("measured", "severity"), [("99.99%", "info"), ("99.988%", "error")])
def test_a_narrow_miss_is_information_only_by_default_rates(measured, severity):
    body = f"""\
topology: {{regions: {{r: {{zones: [a, b]}}}}}}
networks: {{pair: {{kind: balancer, nodes: 2, zones: [a, b], failover: {{automatic: true, time: 10s}}}}}}
services: {{web: {{replicas: 6, zones: [a, b], measured: {{availability: {measured}}}}}}}
flows: {{buy: {{entry: web, through: [pair], slo: 99.99%}}, sell: {{entry: web, through: [pair], slo: 99.99%}}}}
"""
    report = lint("archlint: 1\nsystem: {name: s}\n" + body)
    assert [one.severity.label for one in distinct_findings(report.findings) if one.code in ("LAW100", "LAW102")] == [
        severity
    ]


@pytest.mark.parametrize(("tier", "severity"), [("best-effort", "info"), ("important", "warning")])
def test_a_late_index_is_information_if_only_best_effort_flows_read_it(tier, severity):
    body = f"""\
services:
  web: {{replicas: 4, zones: [a, b], calls: [{{to: index, in: [find]}}], publishes: [{{to: bus/x, in: [buy]}}]}}
  indexer: {{replicas: 2, zones: [a, b], consumes: [bus/x], calls: [{{to: index, access: write}}]}}
datastores: {{index: {{nodes: 3, zones: [a], replication: {{mode: quorum}}}}, db: {{}}}}
brokers: {{bus: {{topics: {{x: {{}}}}}}}}
projections: {{search: {{from: db, to: index, rebuildable: true}}}}
flows:
  buy: {{entry: web, slo: {{availability: 99.9%, completion: 10s}}}}
  find: {{entry: web, tier: {tier}, slo: 99%}}
"""
    assert severities("LAW121", body) == [severity]


@pytest.mark.parametrize(
    ("technology", "call", "consume", "severity"),
    [
        ("postgresql", "", "", "warning"),
        ("postgresql", "", ", commit: before-work", "info"),
        ("postgresql", "", ", commit: before-work, max_deliveries: 5", "warning"),
        ("opensearch", "", "", "info"),
        ("opensearch", ", idempotency: none", "", "warning"),
    ],
)
def test_a_default_delivery_is_graded_by_the_commit_and_the_store(technology, call, consume, severity):
    text = f"""\
archlint: 1
system: {{name: s, slo: 99.9%}}
services: {{web: {{consumes: [{{from: bus/x{consume}}}], calls: [{{to: db, access: write{call}}}]}}}}
datastores: {{db: {{technology: {technology}}}}}
brokers: {{bus: {{technology: rabbitmq, topics: {{x: {{}}}}}}}}
"""
    assert [finding.severity.label for finding in lint(text).findings if finding.code == "PRM072"] == [severity]


def test_a_worker_starts_without_a_stream_in_a_store_that_it_hosts():
    body = "services: {relay: {replicas: 2, publishes: [stream/all]}}\ndatastores: {log: {runs_on: [relay]}}\n"
    assert not found("LAW127", body + "brokers: {stream: {runs_on: [log], topics: {all: {}}}}\n")


def test_dead_letters_on_another_broker_may_be_kept():
    body = "services: {web: {consumes: [bus/x]}}\n"
    body += "brokers: {bus: {topics: {x: {dead_letter: bin/y}}}, bin: {topics: {y: {retention: unlimited}}}}\n"
    assert severities("LAW132", body) == ["info"]


def test_the_dead_letters_of_a_topic_may_be_kept():
    body = "services: {web: {consumes: [bus/x]}}\n"
    body += "brokers: {bus: {topics: {x: {dead_letter: bus/failed}, failed: {retention: unlimited}}}}\n"
    assert severities("LAW132", body) == ["info"]


@pytest.mark.parametrize(
    ("target", "more", "severity"),
    [
        ("rate-limiters: {backed_by: none}", "", "warning"),
        ("rate-limiters: {backed_by: none, duplicates: harmless}", ", idempotency: none", "info"),
        ("codes: {backed_by: none, ttl: 10m}", "", "info"),
        ("codes: {backed_by: none, ttl: 10m}", ", idempotency: none", "error"),
        ("carts: {backed_by: none, ttl: 30d}", "", "warning"),
    ],
)
def test_a_repeated_write_to_a_rate_limiter_or_a_short_lived_entry_is_information(target, more, severity):
    call = f"{{to: {target.partition(':')[0]}, access: write, retries: {{attempts: 3, on: [timeout]}}{more}}}"
    body = f"services: {{web: {{tier: critical, calls: [{call}]}}}}\ncaches: {{{target}}}\n"
    assert severities("PRM070", body) == [severity]


@pytest.mark.parametrize(
    ("repeats", "second", "severity"),
    [
        ("fallback: {use: alternate, to: files}", "{by: event_id}", "info"),
        ("retries: {attempts: 3}", "{by: order-id}", "info"),
        ("retries: {attempts: 3}", "none", "warning"),
        ("retries: {attempts: 3}", "{by: MessageId}", "warning"),
        ("retries: {attempts: 3}, idempotency: none", "{by: event_id}", "error"),
        ("fallback: {use: alternate, to: db}", "{by: event_id}", "warning"),
    ],
)
def test_a_duplicate_that_all_consumers_skip_by_a_key_is_information(repeats, second, severity):
    body = f"""\
services:
  web: {{calls: [{{to: bus, access: write, {repeats}}}]}}
  first: {{consumes: [{{from: bus/events, dedupe: {{by: event_id}}}}]}}
  second: {{consumes: [{{from: bus/events, dedupe: {second}}}]}}
datastores: {{files: {{technology: gcs}}, db: {{technology: mysql}}}}
brokers: {{bus: {{topics: {{events: {{}}}}}}}}
"""
    assert severities("PRM070", body) == [severity]


@pytest.mark.parametrize(
    ("consume", "tier", "severity"),
    [
        ("commit: after-work", "critical", "info"),
        ("commit: after-work, dedupe: none", "important", "info"),
        ("commit: after-work, dedupe: natural", "important", "info"),
        ("commit: after-work, dedupe: {by: event_id}", "important", "info"),
        ("commit: after-work, dedupe: {by: event_id}", "critical", "warning"),
        ("commit: after-work, dedupe: {by: order_id}", "important", "warning"),
        ("commit: after-work, max_deliveries: 1", "important", "warning"),
        ("commit: before-work", "important", "warning"),
    ],
)
def test_the_next_delivery_completes_the_write_and_the_message_of_a_consumer(consume, tier, severity):
    body = f"""\
services:
  worker:
    tier: {tier}
    consumes: [{{from: bus/in, {consume}}}]
    calls: [{{to: db, access: write}}]
    publishes: [{{to: bus/out, via: direct}}]
  next: {{consumes: [{{from: bus/out, dedupe: {{by: event_id}}}}]}}
datastores: {{db: {{}}}}
brokers: {{bus: {{topics: {{in: {{}}, out: {{}}}}}}}}
"""
    assert severities("PRM190", body) == [severity]


@pytest.mark.parametrize(("access", "expected"), [("write", ["info"]), ("read", [])])
def test_a_write_through_another_service_and_a_message_can_differ(access, expected):
    body = f"""\
services:
  web: {{calls: [{{to: pins, access: {access}}}], publishes: [{{to: bus/jobs, via: direct}}]}}
  pins: {{calls: [{{to: db, access: write}}]}}
datastores: {{db: {{}}}}
brokers: {{bus: {{topics: {{jobs: {{}}}}}}}}
"""
    assert severities("PRM190", body) == expected


@pytest.mark.parametrize(
    ("drill", "severity"),
    [
        ("scenarios: [database-loss]", "info"),
        ("scenarios: [db-outage], proven: 2026-01-05", "info"),
        ("scenarios: [kill-mysql]", "info"),
        ("scenarios: [orders-down]", "info"),
        ("scenarios: [database-loss], failed: 2026-01-05", "warning"),
        ("scenarios: [database-latency]", "warning"),
        ("scenarios: [users-db-loss]", "warning"),
    ],
)
def test_a_drill_that_takes_a_store_away_lowers_its_untested_failover_and_proves_nothing(drill, severity):
    body = "services: {web: {replicas: 3, calls: [{to: orders, access: write}]}}\n"
    body += "datastores: {orders: {technology: mysql, nodes: 2, failover: {scope: zone}}, users: {}}\n"
    assert severities("LAW123", f"{body}{FLOW}verification: {{game_day: {{{drill}}}}}\n") == [severity]


@pytest.mark.parametrize(
    ("more", "severity"), [("", "info"), (", automatic: false", "info"), (", failed: 2026-10-01", "warning")]
)
def test_a_second_cdn_is_no_louder_than_one_unless_the_switch_has_failed(more, severity):
    body = f"networks: {{cdn: {{kind: cdn, failover: {{to: spare{more}}}}}, spare: {{kind: cdn}}}}\n"
    body += "services: {web: {replicas: 3}}\nflows: {buy: {entry: web, through: [cdn], slo: 99.9%}}\n"
    assert severities("LAW123", body) == [severity]


def test_the_remedy_for_a_lost_region_names_a_component_of_the_flow_that_misses_its_objective():
    body = """\
services: {web: {replicas: 4, zones: [us-east-1a, us-east-1b]}, ingest: {replicas: 4, zones: [us-east-1a, us-east-1b]}}
flows: {buy: {entry: web, slo: 99.9%}, collect: {entry: ingest, slo: 99.999%}}
"""
    (finding,) = found("LAW122", body)
    assert "Run 'ingest' and 'web' in a second region" in finding.remedy
    assert finding.path == "services.web.zones"  # where baselines know it


@pytest.mark.parametrize(("size", "severity"), [("1.7TB", "info"), ("2.4TB", "warning")])
def test_less_than_twice_the_recommended_size_of_a_shard_is_information(size, severity):
    assert severities("LIM004", f"datastores: {{db: {{technology: vitess, shards: 4, size: {size}}}}}\n") == [severity]


@pytest.mark.parametrize(("technology", "severity"), [("postgresql@16", "warning"), ("aurora-postgresql", "info")])
def test_the_slot_of_a_connector_is_named_before_projections_and_growing_storage_does_not_fill_up(technology, severity):
    body = f"""\
services: {{capture: {{technology: debezium, depends_on: [db]}}}}
datastores: {{db: {{technology: {technology}, tier: critical}}, index: {{}}}}
projections: {{search: {{from: db, to: index}}}}
"""
    (finding,) = found("LIM121", body)
    assert finding.severity.label == severity
    assert "unlimited WAL for the replication slot used by 'capture'" in finding.message


@pytest.mark.parametrize(
    ("retries", "severity"),
    [("on: [connect]", "info"), ("on: [connect, timeout]", "warning"), ("on: [connect], base: 6s", "warning")],
)
def test_tries_that_outlast_the_caller_only_if_connections_hang_are_information(retries, severity):
    body = f"""\
clients: {{app: {{calls: [{{to: web, rate: 10/s, timeout: 10s}}]}}}}
services:
  web: {{calls: [{{to: stock, access: read, timeout: 5s, retries: {{attempts: 4, backoff: fixed, {retries}}}}}]}}
  stock: {{}}
"""
    assert severities("PRM082", body) == [severity]


def test_leaders_that_degrade_without_their_coordinator_accept_no_conflicting_writes():
    body = """\
datastores:
  events: {tier: critical, zones: [a, b, c], replication: {mode: multi-leader, factor: 3}, depends_on: [NEED]}
  keeper: {technology: zookeeper, nodes: 3, zones: [a, b, c]}
"""
    assert severities("LAW010", body.replace("NEED", "{on: keeper, fallback: {use: degrade}}")) == []
    assert severities("LAW010", body.replace("NEED", "")) == ["warning"]


@pytest.mark.parametrize(("hits", "expected"), [("95%", ["1k/s"]), ("50%", [])])
def test_a_cache_that_hides_many_times_the_reads_of_a_database_of_unknown_capacity_is_information(hits, expected):
    body = f"caches: {{hot: {{backed_by: db, hit_ratio: {hits}, load: {{reads: 1000/s}}}}}}\n"
    findings = found("PRM112", body + "datastores: {db: {tier: critical}}\n")
    assert [(finding.severity.label, finding.summary) for finding in findings] == [
        ("info", f"'db' reads reach {cold} if 'hot' is empty") for cold in expected
    ]


@pytest.mark.parametrize(
    ("of_flow", "of_history", "expected"),
    [
        ("tier: important,", "important", []),
        ("tier: important,", "best-effort", ["warning"]),
        ("tier: critical,", "important", ["warning"]),
        ("", "important", ["warning"]),
    ],
)
def test_a_flow_of_a_lower_tier_may_need_a_service_of_that_tier(of_flow, of_history, expected):
    body = f"""\
services:
  gateway: {{tier: critical, calls: [{{to: history, in: [look-back]}}]}}
  history: {{tier: {of_history}}}
flows:
  ride: {{entry: gateway, tier: critical, slo: 99.99%}}
  look-back: {{entry: gateway, {of_flow} slo: 99.9%}}
"""
    assert severities("LAW129", body) == expected


@pytest.mark.parametrize(("of_stock", "expected"), [("{}", []), ("{latency: {p99: 900ms}}", ["warning"])])
def test_a_timeout_does_not_stand_for_a_latency_in_a_budget(of_stock, expected):
    body = f"""\
services:
  web: {{calls: [{{to: prices, timeout: 1s}}, {{to: stock, timeout: 2s}}]}}
  prices: {{latency: {{p99: 800ms}}}}
  stock: {of_stock}
flows: {{buy: {{entry: web, slo: {{latency_p99: 1500ms}}}}}}
"""
    assert severities("LAW063", body) == expected
