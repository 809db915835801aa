"""An existing fault doesn't hide a second one from the gate, in the checks of operations, patterns and primitives."""

from __future__ import annotations

import re

import pytest

from tests.support.gate.repository import commit, write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

FAULT = re.compile(r"<([12]) ([^<>|]*)\|([^<>|]*)>")
"""`<1 safe|faulty>` marks the first fault, and `<2 safe|faulty>` the second."""
FLOW = "flows: {buy: {entry: web, slo: 99.9%}}"
SHOP = "services: {web: {calls: [login, dns]}, login: {}, dns: {}}"
REGIONS = "topology: {regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}}, links: [{between: [eu, us], rtt: 75ms}]}"
UNSYNCED = "technology: postgresql, settings: {fsync: <2 true|false>, synchronous_commit: <1 true|false>}"
DATABASE = "image: 'postgres:17.2', volumes"

# Each row has a text that identifies the second fault, followed by the lines of the manifest.
CASES = {
    "OPS012 account": (
        "account",
        "datastores: {db: {nodes: 1, domains: {rack: r1, account: prod},",
        "  backup: {every: 1d, domains: {rack: <1 r2|r1>, account: <2 vault|prod>}}}}",
    ),
    "OPS020 host": ("'dns'", SHOP, FLOW, "operations: {monitoring: {runs_on: [<1 |login,> <2 |dns>]}}"),
    "OPS020 dependency": (
        "'dns'",
        "services: {web: {calls: [login, dns]}, login: {}, dns: {}, pager: {calls: [<1 |login,> <2 |dns>]}}",
        FLOW,
        "operations: {monitoring: {runs_on: [pager]}}",
    ),
    "OPS023 probe": (
        "readiness",
        "services: {login: {}, web: {replicas: 3, calls: [login], health_check: [",
        "  {kind: liveness, deep: <1 false|true>}, {kind: readiness, deep: <2 false|true>}]}}",
    ),
    "OPS024 tool": (
        "paging",
        SHOP,
        FLOW,
        "operations:\n  independence:\n    admin_access: [<1 |login>]\n    paging: [<2 |login>]",
    ),
    "OPS024 dependency": (
        "'dns'",
        "services: {web: {calls: [login, dns]}, login: {}, dns: {}, vpn: {calls: [<1 |login,> <2 |dns>]}}",
        FLOW,
        "operations: {independence: {admin_access: [vpn]}}",
    ),
    "OPS025 rule": (
        "tolerates no failures",
        "services: {web: {startup: 90s, health_check:",
        "  {kind: liveness, startup_grace: <1 2m|10s>, interval: 10s, failures: 1, timeout: <2 5s|1s>}}}",
    ),
    "OPS025 probe": (
        "readiness",
        "services: {web: {replicas: 3, latency: {p90: 3s}, health_check: [",
        "  {kind: liveness, interval: 5s, failures: 2, timeout: <1 9s|2s>},",
        "  {kind: readiness, interval: 5s, failures: 2, timeout: <2 9s|2s>}]}}",
    ),
    "OPS042 neighbour": (
        "'dns'",
        SHOP,
        "datastores: {db: {disk: {size: 100GB, alert_at: none, shared_with: [<1 |web,> <2 |dns>]}}}",
    ),
    "OPS052 alert": (
        "no alert",
        "operations: {certificates: [",
        "  {name: www, renewal: manual, expires: <1 2027-06-01|2026-06-20>, alert_before: <2 30d|none>}]}",
    ),
    "OPS053 dependency": (
        "'dns'",
        SHOP,
        FLOW,
        "operations: {access: {break_glass: true, depends_on: [<1 |login,> <2 |dns>]}}",
    ),
    "OPS060 failover": (
        "losing a zone",
        "datastores: {db: {nodes: 3, rto: {zone: 1m, region: 10m}, failover:",
        "  {automatic: true, scope: region, time: <1 5m|1h>, within_region: <2 30s|2m>}}}",
    ),
    "OPS070 change": (
        "changes.migration",
        "services: {web: {calls: [db]}}",
        "datastores: {db: {records: 2G}}",
        FLOW,
        "changes: {schema: {strategy: <1 expand-contract|offline>},",
        "  migration: {strategy: <2 expand-contract|offline>}}",
    ),
    "OPS080 rule": (
        "only 1d",
        "brokers: {bus: {technology: sqs, topics: {jobs: {retention: 4d, dead_letter: bus/failed},",
        "  failed: {alert: <1 true|false>, retention: <2 14d|1d>}}}}",
    ),
    "OPS080 queue": (
        "'unsent'",
        "services: {pay: {consumes: [{from: bus/jobs, dead_letter: bus/unpaid}]},",
        "  mail: {consumes: [{from: bus/jobs, dead_letter: bus/unsent}]}}",
        "brokers: {bus: {topics: {jobs: {}, unpaid: {alert: <1 true|false>}, unsent: {alert: <2 true|false>}}}}",
    ),
    "OPS095 setting": (
        "GOMEMLIMIT",
        "services: {web: {memory: {limit: 1GiB}, settings: {Xmx: <1 256m|4g>, GOMEMLIMIT: <2 256MiB|2GiB>}}}",
    ),
    "OPS097 workload": (
        "'mail'",
        "services:",
        "  web: {replicas: 1, scheduling: {claims: [<1 own|files>]}}",
        "  api: {replicas: 1, scheduling: {claims: [files]}}",
        "  mail: {replicas: 1, scheduling: {claims: [<2 spool|files>]}}",
    ),
    "OPS097 volume": (
        "'logs'",
        "services:",
        "  web: {replicas: 1, scheduling: {claims: [<1 own|files>]}}",
        "  api: {replicas: 1, scheduling: {claims: [files, logs]}}",
        "  mail: {replicas: 1, scheduling: {claims: [<2 spool|logs>]}}",
    ),
    "OPS116 server": (
        "'users'",
        "from: auto\n---\nservices:",
        "  orders: {" + DATABASE + ": ['<1 orders|data>:/var/lib/postgresql/data']}",
        "  stock: {" + DATABASE + ": ['data:/var/lib/postgresql/data']}",
        "  users: {" + DATABASE + ": ['<2 users|data>:/var/lib/postgresql/data']}",
        "volumes: {data: {}, orders: {}, users: {}}",
    ),
    "OPS120 flaw": (
        "too late",
        "operations: {alarms: {disk: {metric: AWS/RDS/FreeStorageSpace, unit: <1 Bytes|Percent>,",
        "  fires: below, threshold: <2 10000000000|30>}}}",
    ),
    "PAT010 setting": (
        "acks: none",
        "services: {web: {publishes: [{to: bus/jobs, via: outbox, on_failure: <1 buffer|drop>, acks: <2 all|none>}]}}",
        "brokers: {bus: {topics: {jobs: {}}}}",
    ),
    "PAT100 writer": (
        "'admin'",
        "services: {web: {calls: [{to: <1 hot|db>, access: write}]},",
        "  admin: {calls: [{to: <2 hot|db>, access: write}]}}",
        "caches: {hot: {backed_by: db, strategy: write-through, invalidation: ttl, ttl: 10m}}",
        "datastores: {db: {}}",
    ),
    "PAT150 write": (
        "'bank'",
        "services: {web: {}, next: {calls: [{to: crm, access: <1 read|write>}, {to: bank, access: <2 read|write>}]}}",
        "externals: {crm: {}, bank: {}}",
        "shadow: {trial: {of: web, to: next, side_effects: real}}",
    ),
    "PAT200 participant": (
        "'bank'",
        "datastores: {db: {}}",
        "externals: {crm: {}, bank: {}}",
        "transactions: {book: {protocol: 2pc, steps: [{do: save, on: <1 db|crm>}, {do: charge, on: <2 db|bank>}]}}",
    ),
    "PRM021 replica": (
        "'west'",
        "services: {web: {calls: [{any_of: [db, spare, <1 |east,> <2 |west>], access: write}]}}",
        "datastores: {db: {}, spare: {}, east: {replica_of: db}, west: {replica_of: db}}",
    ),
    "PRM060 setting": (
        "enable.idempotence",
        "services: {web: {publishes: [{to: bus/jobs}], settings: {enable.idempotence: <2 true|false>}}}",
        "brokers: {bus: {technology: kafka@3.9, topics: {jobs: {partitions: 6, ordering: per-key, key: <1 id|none>}}}}",
    ),
    "PRM117 fallback": (
        "'api' uses",
        "services:",
        "  web: {calls: [{to: api, access: read, max_staleness: 5m, fallback: {use: cached, max_age: <1 1m|2h>}}]}",
        "  api: {calls: [{to: db, access: read, fallback: {use: cached, max_age: <2 1m|1h>}}]}",
        "datastores: {db: {}}",
    ),
    "PRM140 setting": ("fsync", "datastores: {db: {rpo: 0s, " + UNSYNCED + "}}"),
    "PRM190 datastore": (
        "'stock'",
        "services:\n  web:\n    calls:",
        "      - {to: orders, access: write}",
        "      - {to: stock, access: <2 read|write>}",
        "      - {to: ledger, access: <1 read|write>}",
        "datastores: {orders: {}, stock: {}, ledger: {}}",
    ),
    "CAP010 setting": (
        "fsync",
        "services: {web: {calls: [{to: db, access: write}]}}",
        "datastores: {db: {" + UNSYNCED + "}}",
        "flows: {buy: {entry: web, requires: [DurableWrite]}}",
    ),
    "CAP010 client": (
        "services.api",
        "services:",
        "  web: {publishes: [{to: bus/jobs}], settings: {enable.idempotence: <1 true|false>}}",
        "  api: {publishes: [{to: bus/jobs}], settings: {enable.idempotence: <2 true|false>}}",
        "  mail: {consumes: [{from: bus/jobs}]}",
        "brokers: {bus: {technology: kafka@3.9, topics: {jobs: {key: id}}}}",
        "flows: {buy: {entry: web, requires: [PerKeyOrder]}}",
    ),
    "CAP010 redrive": (
        "redrive",
        "services: {web: {publishes: [{to: bus/jobs}]},",
        "  mail: {consumes: [{from: bus/jobs, dead_letter: bus/failed, redrive: <2 false|true>}]}}",
        "brokers: {bus: {topics: {jobs: {ordering: <1 per-key|none>}, failed: {}}}}",
        "flows: {buy: {entry: web, requires: [PerKeyOrder]}}",
    ),
    "CAP010 election": (
        "unclean",
        "services: {web: {publishes: [{to: bus/jobs, acks: <1 all|leader>}]}}",
        "brokers: {bus: {technology: kafka@3.9, settings: {unclean.leader.election.enable: <2 false|true>},",
        "  topics: {jobs: {replication_factor: 3, min_insync_replicas: 2}}}}",
        "flows: {buy: {entry: web, requires: [DurableWrite]}}",
    ),
    "CAP010 latency": (
        "p99",
        REGIONS,
        "services: {web: {zones: [eu-a], calls: [{to: db, access: read}]}}",
        "datastores: {db: {zones: [<1 eu-a|us-a>], latency: {p99: <2 0.5ms|5ms>}}}",
        "flows: {buy: {entry: web, requires: [SubMillisecondRead]}}",
    ),
    "CAP020 datastore": (
        "'bids'",
        REGIONS,
        "services: {web: {zones: [eu-a], calls: [{to: rates, access: read}, {to: bids, access: read}]}}",
        "datastores: {rates: {zones: [<1 eu-a|us-a>]}, bids: {zones: [<2 eu-a|us-a>]}}",
        "flows: {buy: {entry: web, requires: [LinearizableWrite, SubMillisecondRead]}}",
    ),
    "PRF060 signal": (
        "cover latency",
        SHOP,
        "flows: {buy: {entry: web, slo: {availability: 99.9%, latency_p99: 1s}}}",
        "operations: {monitoring: {signals: [cpu, <1 errors,|> <2 latency|>]}}",
    ),
    "PRF090 safeguard": (
        "'api'",
        "services:",
        "  web: {calls: [api], load_shedding: {policy: priority, proven: <1 2026-05-01|2024-01-01>}}",
        "  api: {load_shedding: {policy: priority, proven: <2 2026-05-01|2025-01-01>}}",
        FLOW,
    ),
}


def files(case: str, *faults: int) -> dict[str, str]:
    """Return the case's files with these faults. A Compose file may follow `---`."""
    template = "\n".join(("archlint: 1", "system: {name: shop}", *CASES[case][1:], ""))
    text = FAULT.sub(lambda fault: fault[3] if int(fault[1]) in faults else fault[2], template)
    return dict(zip(("archlint.yaml", "compose.prod.yaml"), text.split("---\n"), strict=False))


def blocking(gate, case: str) -> list[str]:
    findings = gate("--select", case.split()[0], "--today", "2026-06-01")
    return [f"{finding['code']} {finding['path']}: {finding['message']}" for finding in findings]


@pytest.mark.parametrize("case", CASES)
def test_a_second_fault_blocks(gate, case):
    commit(files(case, 1))
    write(files(case, 1, 2))
    (finding,) = blocking(gate, case)
    assert finding.startswith(case.split()[0])
    assert CASES[case][0] in finding


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("case", CASES)
def test_fixing_either_fault_passes(gate, case):
    commit(files(case, 1, 2))
    for remaining in (1, 2):
        write(files(case, remaining))
        assert blocking(gate, case) == []


@pytest.mark.parametrize("case", ["OPS024 tool", "OPS097 workload", "PRM190 datastore", "PRF090 safeguard"])
def test_an_existing_ignore_does_not_accept_a_merged_second_fault(gate, monkeypatch, case):
    comment = f"  # archlint: ignore[{case.split()[0]}] accepted until the migration"
    monkeypatch.setitem(CASES, case, [re.sub(r"<1 .*", rf"\g<0>{comment}", line) for line in CASES[case]])
    commit(files(case, 1))
    write(files(case, 1, 2))
    (finding,) = blocking(gate, case)
    assert CASES[case][0] in finding
    assert "inline" in [other["suppressed"]["by"] for other in gate.report["findings"] if other["suppressed"]]


def test_each_fault_keeps_its_message_in_a_system_with_an_inferred_call(gate):
    manifest = files("OPS120 flaw", 1, 2)["archlint.yaml"]
    commit(files("OPS120 flaw"))
    services = "services: {db: {}, web: {calls: [{to: db}], origins: {'calls[db].to': estimated}}}"
    write({"archlint.yaml": manifest + services})
    findings = blocking(gate, "OPS120")
    assert sorted("too late" in finding for finding in findings) == [False, True]
