"""Equal facts, equal findings: each spelling of a technology and its mode, in each role that it can have."""

from __future__ import annotations

import json
from collections import defaultdict

import pytest

from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.generated.known_names import NAMES
from archlint.testing import lint

CATALOGUE = Catalogue()
SETTINGS = {
    ("sqs", "fifo"): {"FifoQueue": True},
    ("sqs", "fifo-high-throughput"): {"FifoQueue": True, "FifoThroughputLimit": "perMessageGroupId"},
    ("sns", "fifo"): {"FifoTopic": True},
    ("nats", "jetstream"): {"jetstream": True},
    ("redis", "cluster"): {"cluster-enabled": "yes"},
    ("valkey", "cluster"): {"cluster-enabled": "yes"},
    ("mariadb", "galera"): {"wsrep_on": "ON"},
    ("kafka", "kraft"): {"process.roles": "broker,controller"},
    ("kinesis", "on-demand"): {"StreamMode": "ON_DEMAND"},
    ("dynamodb", "on-demand"): {"BillingMode": "PAY_PER_REQUEST"},
    ("dynamodb", "provisioned"): {"billing_mode": "PROVISIONED"},
    ("rds", "postgresql"): {"engine": "postgres"},
    ("amazon-mq", "rabbitmq"): {"engine_type": "RabbitMQ"},
}
"""The settings by which a technology's own configuration states a mode."""


def spellings_by_meaning():
    """Return the fields that name each technology and mode. The first spelling has the slug and the field `mode`."""
    spellings = defaultdict(list)
    modes = [(slug, mode) for slug in CATALOGUE.slugs() for mode in CATALOGUE.technology(slug).modes]
    for slug, mode in dict.fromkeys((*modes, *SETTINGS)):
        spellings[slug, mode].append({"technology": slug, "mode": mode.upper()})
    for name, (slug, *way) in NAMES.items():
        if name != slug:
            spellings[slug, next(filter(None, way), None)].append({"technology": name})
    for (slug, mode), settings in SETTINGS.items():
        spellings[slug, mode].append({"technology": slug, "settings": settings})
    return {
        (slug, mode): [{"technology": slug, **({"mode": mode} if mode else {})}, *others]
        for (slug, mode), others in spellings.items()
    }


SPELLINGS = spellings_by_meaning()
HOT_KEY = {"name": "tenant", "cardinality": 5, "hottest": "50%"}


def as_broker(name, fields):
    consume = {"from": f"{name}/orders", "processing": {"mean": "300ms", "p99": "2h"}, "replay": True}
    topics = {
        "orders": {"partition_key": HOT_KEY, "retention": "4d", "dead_letter": f"{name}/dead"},
        "dead": {"retention": "1d"},
        "once": {"delivery": "exactly-once", "partitions": 2, "partition_key": HOT_KEY},
    }
    worker = {
        "replicas": 50,
        "consumes": [consume, {"from": f"{name}/once", "dedupe": "none"}],
        "calls": [{"to": "bank", "access": "write"}],
    }
    return {
        "brokers": {name: fields | {"nodes": 2, "topics": topics, "domains": {"account": name}}},
        "services": {f"{name}-worker": worker, f"{name}-web": {"publishes": [f"{name}/orders", f"{name}/once"]}},
    }


def called(name, section, fields):
    call = {"to": name, "access": "write", "retries": 2, "idempotency": "none", "pool": {"size": 900}}
    return {section: {name: fields}, "services": {f"{name}-web": {"replicas": 9, "calls": [call]}}}


def as_datastore(name, fields):
    figures = {"nodes": 4, "partition_key": HOT_KEY, "size": "9TB", "replication": {"mode": "multi-leader"}}
    return called(name, "datastores", fields | figures)


def as_cache(name, fields):
    figures = {"nodes": 4, "hottest_key": "400k/s", "capacity": {"reads": "500k/s"}, "hit_ratio": "99%"}
    return called(name, "caches", fields | figures | {"backed_by": "db", "keys": "1G", "entry_size": "1kB"})


def as_external(name, fields):
    return called(name, "externals", fields)


def as_worker(name, fields):
    consume = {"from": "tasks/default", "processing": {"mean": "2h"}, "retry_delay": "2h"}
    worker = fields | {"consumes": [consume], "calls": [{"to": "bank", "access": "write"}]}
    return {"services": {name: worker, f"{name}-web": {}}}


ROLES = {
    "broker": as_broker,
    "datastore": as_datastore,
    "cache": as_cache,
    "external": as_external,
    "runtime": as_worker,
}
"""By kind of technology: a small system with the risks that depend on the technology, or on its mode."""


def findings_by_meaning(kind, fields_by_meaning):
    """Return the findings of each small system. They are checked as one manifest, which is faster."""
    manifest = defaultdict(dict, {"archlint": 1, "system": {"name": "shop"}})
    manifest["externals"]["bank"] = {}
    manifest["datastores"]["db"] = {}
    manifest["brokers"]["tasks"] = {"technology": "redis", "topics": {"default": {}}}
    names = {meaning: f"x{number}x" for number, meaning in enumerate(SPELLINGS) if meaning in fields_by_meaning}
    for meaning, name in names.items():
        for section, components in ROLES[kind](name, fields_by_meaning[meaning]).items():
            manifest[section] |= components
        manifest["flows"][name] = {"entry": f"{name}-web", "peak": "5k/s", "slo": "99.95%"}
    report = lint(json.dumps(manifest))
    assert not report.faults
    assert [finding.message for finding in report.findings if finding.code == "MAN002"] == []
    rows = [(finding.code, finding.path, finding.severity.label) for finding in report.findings]
    return {meaning: {row for row in rows if name in row[1]} for meaning, name in names.items()}


@pytest.mark.tier("ci", one_in=6)
@pytest.mark.parametrize("kind", ROLES)
def test_each_spelling_gets_the_same_findings(kind):
    spellings = {
        meaning: forms for meaning, forms in SPELLINGS.items() if kind in CATALOGUE.technology(meaning[0]).kinds
    }
    expected = findings_by_meaning(kind, {meaning: forms[0] for meaning, forms in spellings.items()})
    assert any(expected.values())
    differences = {}
    for index in range(1, max(map(len, spellings.values()))):
        chosen = {meaning: forms[index] for meaning, forms in spellings.items() if index < len(forms)}
        for meaning, findings in findings_by_meaning(kind, chosen).items():
            if findings != expected[meaning]:
                differences[str(chosen[meaning])] = findings ^ expected[meaning]
    assert differences == {}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("fields", [*SPELLINGS["sqs", "fifo"], *SPELLINGS["sqs", "fifo-high-throughput"]], ids=str)
def test_the_groups_of_each_fifo_queue_are_a_ceiling(fields):
    standard, fifo = (
        findings_by_meaning("broker", {("sqs", "fifo"): form}) for form in ({"technology": "sqs"}, fields)
    )
    assert {code for code, _, _ in fifo["sqs", "fifo"] - standard["sqs", "fifo"]} & {"LAW080", "LAW082", "LAW133"}
