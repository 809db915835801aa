"""Small manifests and a technology file that several test files use."""

from __future__ import annotations

import yaml

from tests.support.checks.linting import HEAD

MAIL = "{to: mail, access: write}"


def forum(calls=MAIL, *, system="", flow="", worker="", store="technology: postgresql", publish="", more=""):
    return f"""archlint: 1
system: {{name: forum{system}}}
flows: {{reply: {{entry: site{flow}}}}}
services:
  site: {{calls: [{{to: posts, access: write}}], publishes: [{{to: tasks/work, via: direct{publish}}}]}}
  worker: {{consumes: [tasks/work], calls: [{calls}]{worker}}}
  {more}
datastores:
  posts: {{{store}}}
  stock: {{technology: postgresql}}
  files: {{technology: s3}}
  search: {{technology: opensearch}}
brokers: {{tasks: {{technology: sqs, topics: {{work: {{}}, next: {{}}}}}}}}
externals: {{mail: {{technology: sendgrid}}, relay: {{}}, crm: {{}}, metrics: {{technology: datadog}}}}
"""


def web_calls(call: str, rest: str = "  stock: {}\n") -> str:
    return HEAD + "services:\n  web:\n    calls: [{to: stock, " + call + "}]\n" + rest


WITH_STORE = "services: {web: {calls: [{to: db, access: write}]}}\ndatastores: {db: {technology: %s}}"
WITHOUT_DEAD_LETTERS = """\
services:
  web: {publishes: [bus/orders]}
  worker: {consumes: [{from: bus/orders, dead_letter: none, max_deliveries: unlimited}]}
brokers: {bus: {technology: rabbitmq, topics: {orders: {}}}}
"""
OLD_MANAGED_DATABASES = (
    "aurora-postgresql@11",
    "cloud-sql-postgresql@12",
    "azure-postgresql@12",
    "azure-mysql@5.7",
    "documentdb@3.6",
)
LOCAL_BACKUP = "rpo: {region: 1h}, backup: {every: 1d, location: same-region}"
LIVE = "archlint: 1\nfrom: auto\nsystem: {name: shop, slo: 99.9%}\n"
PLAIN = "archlint: 1\nsystem: {name: shop}\ndatastores: {db: {technology: postgresql, nodes: 2, backup: none}}\n"

TECHNOLOGY = """\
slug: abacus
name: Abacus
kinds: [datastore]
aliases: [beads]
limits:
  - id: size
    value: 4
    unit: GiB
    scope: store
    kind: hard
    measure: total_size
    breaks: writes are refused
    confidence: high
    source: {title: Manual, year: 2025, url: "https://example.org/manual"}
defaults:
  - {key: max, of: store, field: connections.max, value: 100, source: {title: Manual, year: 2025}}
"""
SECTIONS = {"datastore": "datastores", "cache": "caches", "broker": "brokers", "network": "networks"}
ZONES = ["a", "b", "c"]


def shop(technology, *, is_spread):
    """Return a system whose flow needs `part`. With `is_spread`, it states the zones and the failover of `part`."""
    kind = technology.kinds[0]
    section = SECTIONS.get(kind, "externals" if kind == "external" else "services")
    web = {"replicas": 3, "zones": list(ZONES)}
    part = {"technology": technology.slug}
    flow = {"entry": "web", "peak": "1/s", "slo": "99.9%"}
    system = {"archlint": 1, "system": {"name": "shop"}, "flows": {"buy": flow}, "services": {"web": web}}
    system.setdefault(section, {})["part"] = part
    if section == "brokers":
        part["topics"] = {"orders": {}}
        web["publishes"] = ["part/orders"]
        system["services"]["worker"] = {"replicas": 3, "consumes": [{"from": "part/orders", "dead_letter": "none"}]}
    elif section == "networks":
        flow["through"] = ["part"]
    else:
        web["calls"] = [{"to": "part", "access": "read", "timeout": "1s"}]
    if is_spread and section != "externals":
        part["zones"] = list(ZONES)
    if is_spread and section in ("datastores", "caches", "brokers"):
        part["failover"] = {"automatic": True, "scope": "zone"}
    return yaml.safe_dump(system)
