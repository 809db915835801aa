"""Technologies that share a property get the same findings for it."""

from __future__ import annotations

import pytest

from archlint.testing import lint
from tests.support.checks.linting import HEAD

MIGRATION = """
services: {web: {replicas: 3, calls: [{to: it}]}}
datastores: {it: {technology: TECHNOLOGY, records: 2.1G}}
changes: {database: {strategy: offline}}
flows: {buy: {entry: web, slo: 99.9%}}
"""
LOCK = """
datastores: {it: {technology: TECHNOLOGY}}
locks: {run: {store: it, ttl: none, timeout: 5s}}
"""
LOCK_WITHOUT_TIMEOUT = LOCK.replace("5s", "none")
TWO_PHASE_COMMIT = """
datastores: {db: {technology: postgresql}, it: {technology: TECHNOLOGY}}
transactions: {book: {protocol: 2pc, steps: [{do: save, on: db}, {do: copy, on: it}]}}
"""
DEEP_PROBE = """
networks: {it: {technology: TECHNOLOGY}}
services: {web: {replicas: 9, health_check: {kind: balancer, deep: true}, calls: [db]}}
datastores: {db: {}}
flows: {buy: {entry: web, through: [it]}}
"""
QUEUE = """
services: {worker: {consumes: [it/jobs], calls: [{to: bank, access: write, idempotency: none}]}}
externals: {bank: {}}
datastores: {db: {technology: postgresql}}
brokers: {it: {BROKER, topics: {jobs: {}}}}
"""


def cases(code, manifest, fires, passes):
    for technology in (*fires.split(), *passes.split()):
        text = manifest.replace("TECHNOLOGY", technology)
        yield pytest.param(code, text, technology in fires.split(), id=f"{code}-{technology}")


def findings(text, code):
    return [(finding.code, finding.severity, finding.path) for finding in lint(HEAD + text, select=[code]).findings]


@pytest.mark.parametrize(
    ("code", "manifest", "fires"),
    [
        *cases("OPS070", MIGRATION, fires="postgresql mongodb", passes="s3 r2 ceph efs"),
        *cases(
            "PRM131",
            LOCK,
            fires="dynamodb cosmos-db firestore cassandra documentdb redis dragonfly etcd s3 r2 azure-blob",
            passes="postgresql consul efs home-made",
        ),
        *cases("PRM131", LOCK_WITHOUT_TIMEOUT, fires="redis home-made", passes="rds azure-sql planetscale zookeeper"),
        *cases("PAT200", TWO_PHASE_COMMIT, fires="s3 minio redis keydb solr documentdb", passes="mysql home-made"),
        *cases("OPS023", DEEP_PROBE, fires="nginx caddy application-gateway", passes="alb envoy"),
    ],
)
def test_the_property_decides(code, manifest, fires):
    assert [found for found, _, _ in findings(manifest, code)] == ([code] if fires else [])


def test_a_data_model_does_not_take_away_two_phase_commit():
    assert findings(TWO_PHASE_COMMIT.replace("TECHNOLOGY", "timescaledb, model: time-series"), "PAT200") == []


@pytest.mark.parametrize("technology", ["postgresql", "rds", "mysql", "sql-server", "sqlite", "mongodb"])
def test_a_broker_that_names_a_database_redelivers_like_one_that_runs_on_it(technology):
    on_database = findings(QUEUE.replace("BROKER", "runs_on: [db]"), "PRM07")
    assert on_database
    assert findings(QUEUE.replace("BROKER", f"technology: {technology}"), "PRM07") == on_database


@pytest.mark.parametrize("technology", ["redis", "etcd", "home-made"])
def test_other_brokers_are_not_assumed_to_redeliver(technology):
    assert findings(QUEUE.replace("BROKER", f"technology: {technology}"), "PRM07") == []


def test_a_declared_delivery_overrides_the_default_of_a_database():
    queue = QUEUE.replace("BROKER", "technology: postgresql").replace("jobs: {}", "jobs: {delivery: at-most-once}")
    assert findings(queue, "PRM07") == []
