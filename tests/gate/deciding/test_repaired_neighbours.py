"""A finding that another component's problem hid is not new once that is repaired. `<old|new>` is the edit."""

from __future__ import annotations

import re

import pytest

from tests.support.gate.repository import commit, write
from tests.support.gate.running import codes

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

EDIT = re.compile(r"<([^<>|]*)\|([^<>|]*)>")
FLOW = "flows: {buy: {entry: web, peak: 400/s, slo: {availability: 99.9%, window: 30d}}}\n"

QUORUM = """\
services: {web: {replicas: 4, zones: <[a]|[a, b]>, calls: [db]}}
datastores: {db: {nodes: 3, zones: {a: 2, b: 1}, replication: {mode: quorum}}}
"""
BALANCER = """\
networks: {edge: {kind: balancer, technology: haproxy, nodes: 2, health_check: none}}
services:
  web: {replicas: 3, calls: [{to: api, through: [edge]}]}
  api: {replicas: <1|5>, health_check: none}
"""
SHARED_IMAGE = """\
services:
  web: {replicas: 6, calls: [{to: prices, fallback: <none|{use: alternate, to: lists}>}]}
  prices: {replicas: 3, domains: {image: node-22}}
  lists: {replicas: 3, domains: {image: node-22}}
"""
SUM_OF_OUTAGES = """\
services: {web: {replicas: 4, calls: [db, tax, bank]}}
datastores: {db: {nodes: <1|2>, replication: <none|{mode: sync}>, failover: <none|{automatic: true, time: 2h}>}}
externals: {tax: {measured: {availability: 99.96%}}, bank: {measured: {availability: 99.95%}}}
"""
SINGLE_ENTRY = """\
services: {web: {replicas: <1|2>, own: {availability: 99%}, common_cause: 5%, calls: [tax, bank]}}
externals: {tax: {measured: {availability: 99.96%}}, bank: {measured: {availability: 99.95%}}}
"""
MANUAL_RECOVERY = """\
services: {web: {replicas: 6, calls: [db]}}
datastores: {db: {nodes: 3, replication: {mode: sync, factor: 3}, failover: {automatic: <false|true>}}}
operations: {monitoring: {detection: 10m}, response: {acknowledge: 15m, mitigate: 30m}}
"""
UNSTAGED_CHANGE = """\
services: {web: {replicas: <1|4>, on_bad_input: crash}}
changes: {block-list: {per: 12/h, made_by: machine, scope: global, consumers: [web]}}
"""
RETRY_STORM = """\
services:
  web: {replicas: 3, calls: [{to: stock, access: read, timeout: 500ms, retries: {attempts: 3}}]}
  stock: {replicas: 10, capacity: {per_replica: <10/s|60/s>}, queue: {depth: 1000}}
"""
COLD_CACHE = """\
services:
  web: {replicas: 3, calls: [{to: prices, access: read}]}
caches: {prices: {backed_by: db, nodes: 1, hit_ratio: <1%|95%>}}
datastores: {db: {nodes: 2, load: {reads: 20/s}, capacity: {reads: 100/s}}}
"""
SCALED_TARGET = RETRY_STORM.replace("replicas: 10", "replicas: <2|10>").replace("<10/s|60/s>", "60/s")
MORE_READERS = """\
services:
  web: {replicas: <1|40>, calls: [{to: prices, access: read, timeout: 1s, bulkhead: {max_concurrent: 10}}]}
caches: {prices: {backed_by: db, nodes: 1, hit_ratio: 95%, strategy: read-through}}
datastores: {db: {nodes: 2, capacity: {reads: 100/s}, latency: {mean: 20ms}}}
"""
DNS = """\
topology: {regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}}}
services: {web: {replicas: 6, zones: <[eu-a]|[eu-a, us-a]>, calls: [db]}}
datastores: {db: {nodes: 2, zones: [eu-a], rto: {region: 15m}}}
operations: {dns: {providers: 2, ttl: 1h}}
"""
POLLING = """\
services:
  web: {replicas: 3, calls: [{to: stock, access: read, timeout: 500ms, retries: {attempts: 3}}]}
  stock: {replicas: 10, capacity: {per_replica: 160/s}, queue: {depth: 1000}}
  poller: {replicas: <1|8>, calls: [{to: stock, access: read, every: 10ms, timeout: 500ms}]}
"""
MOVE = """\
topology: {regions: {eu: {zones: [eu-a, eu-b]}, us: {zones: [us-a, us-b]}}}
services:
  web: {replicas: 4, zones: <[eu-a]|[us-a, us-b]>, calls: [prices, db]}
  prices: {replicas: 4, zones: [eu-a, eu-b]}
datastores: {db: {nodes: 2, zones: [us-a, us-b]}}
flows: {buy: {entry: web, tier: critical, slo: 99.9%}}
"""
POOLS = """\
services: {web: {replicas: <1|3>, calls: [{to: db, pool: {size: 50}}]}}
datastores: {db: {technology: postgresql, connections: {max: 100}}}
"""

REVEALED = {
    "a quorum in the service's only zone": ("LAW152", QUORUM),
    "a balancer in front of one replica": ("LAW120", BALANCER),
    "a fallback with the same image": ("LAW124", SHARED_IMAGE),
    "outages that add up": ("LAW100", SUM_OF_OUTAGES),
    "outages behind a single entry point": ("LAW100", SINGLE_ENTRY),
    "a slow response after a manual failover": ("LAW105", MANUAL_RECOVERY),
    "a change that one replica can't stage": ("OPS031", UNSTAGED_CHANGE),
    "retries to a saturated service": ("PRM083", RETRY_STORM),
    "more replicas of a saturated service": ("PRM083", SCALED_TARGET),
    "a cache with few hits": ("PRM112", COLD_CACHE),
    "a DNS record and a second region": ("OPS051", DNS),
}
CAUSED = {
    "more replicas open more connections": ("LAW022", POOLS),
    "more replicas poll more often": ("PRM083", POLLING),
    "more readers overrun a cold cache": ("PRM112", MORE_READERS),
    "the quorum moves too": ("LAW152", QUORUM.replace("{a: 2, b: 1}", "<{a: 1, b: 1, c: 1}|{a: 2, b: 1}>")),
    "the service moves away from its dependency": ("LAW122", MOVE),
    "a call is added too": ("LAW100", SUM_OF_OUTAGES.replace("tax, bank]", "tax<|, bank>]")),
    "a provider is replaced too": (
        "LAW100",
        SUM_OF_OUTAGES.replace("tax, bank]", "<vat|tax>, bank]").replace(
            "{tax:", "{vat: {measured: {availability: 99.999%}}, tax:"
        ),
    ),
    "retries are added too": ("PRM083", RETRY_STORM.replace("{attempts: 3}", "<none|{attempts: 3}>")),
    "a timeout is no redundancy": (
        "PRM083",
        RETRY_STORM.replace("500ms", "<none|500ms>").replace("<10/s|60/s>", "60/s"),
    ),
}


def change_manifest(text: str) -> None:
    manifest = "archlint: 1\nsystem: {name: shop}\n" + text + ("" if "flows:" in text else FLOW)
    commit({"archlint.yaml": EDIT.sub(r"\1", manifest)})
    write({"archlint.yaml": EDIT.sub(r"\2", manifest)})


@pytest.mark.parametrize(("code", "text"), REVEALED.values(), ids=REVEALED)
def test_a_revealed_risk_is_listed_and_does_not_block(gate, code, text):
    change_manifest(text)
    assert gate("--select", f"{code},LAW130") == []
    assert codes(gate.report["findings"]) == [code]
    assert gate.report["since"]["revealed"]


@pytest.mark.parametrize(("code", "text"), CAUSED.values(), ids=CAUSED)
def test_a_risk_that_the_change_causes_blocks(gate, code, text):
    change_manifest(text)
    assert codes(gate("--select", code)) == [code]
