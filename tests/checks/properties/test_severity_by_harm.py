"""What is lowered because it does little harm keeps a near miss that does more."""

import pytest

from archlint.plugin import ERROR, INFO, WARNING
from archlint.testing import lint
from tests.support.checks.linting import findings, worst


def worker(call, consume=""):
    return f"""services:
  tasks:
    replicas: 2
    capacity: {{concurrency: 8}}
    consumes: [{{from: queue/tasks, processing: 150ms{consume}}}]
    calls: [{{to: crm, access: write, share: 50%, {call}}}]
brokers: {{queue: {{technology: sqs, topics: {{tasks: {{load: 30/s}}}}}}}}
externals: {{crm: {{latency: {{mean: 1s}}}}}}
"""


@pytest.mark.parametrize(
    ("call", "code", "without_deadline"),
    [
        ("timeout: 10s", "LAW024", INFO),  # 15/s x 10s, and 16 slots
        ("timeout: none", "PRM092", WARNING),
        ("pool: {size: 2, hold: 1s}", "LAW021", WARNING),  # 15 connections, and 4 in the pools
        ("bulkhead: {max_concurrent: 2}", "PRM102", WARNING),
    ],
)
def test_work_that_waits_in_a_queue_is_an_error_only_with_a_deadline(call, code, without_deadline):
    assert worst(worker(call), code) == without_deadline
    assert worst(worker(call, ", max_lag: 1m"), code) == ERROR


@pytest.mark.parametrize(("load", "severity"), [("100/s", None), ("140/s", ERROR)])
def test_a_surge_waits_in_the_queue_unless_the_worker_also_serves_requests(load, severity):
    text = f"""flows: {{buy: {{entry: front, peak: 100/s, surge: 5x}}}}
services:
  front: {{publishes: [jobs/mail]}}
  mailer: {{replicas: 15, capacity: {{per_replica: 10/s}}, load: {load}, consumes: [jobs/mail]}}
brokers: {{jobs: {{technology: sqs, topics: {{mail: {{}}}}}}}}
"""
    text = text.replace(", surge: 5x", "")
    report = lint(f"archlint: 1\nsystem: {{name: shop, surge: 5x}}\n{text}", select=("LAW135",))
    assert max((one.severity for one in report.findings), default=None) == severity


@pytest.mark.parametrize(("flows", "severity"), [("", INFO), ("flows: {book: {entry: worker}}", WARNING)])
def test_the_patient_retries_of_a_workflow_engine_hold_no_request(flows, severity):
    retries = "{attempts: 10, backoff: exponential, base: 1s, max: 100s, jitter: equal}"
    worker = f"{{technology: temporal, load: 5/s, calls: [{{to: rooms, timeout: 10s, retries: {retries}}}]}}"
    assert worst(f"{flows}\nservices: {{worker: {worker}, rooms: {{}}}}", "PRM083") == severity


@pytest.mark.parametrize(("harm", "severity"), [("harmless", INFO), ("harmful", ERROR)])
def test_an_effect_before_its_record_is_as_bad_as_its_duplicate(harm, severity):
    calls = f"{{to: fraud, access: write, idempotency: none, duplicates: {harm}}}, {{to: db, access: write}}"
    text = f"services: {{orders: {{calls: [{calls}]}}}}\ndatastores: {{db: {{}}}}\nexternals: {{fraud: {{}}}}"
    assert worst(text, "PRM073") == severity


@pytest.mark.parametrize(
    ("key", "store", "second", "severity"),
    [
        ("{key: id, ttl: 24h}", "", "", INFO),
        ("{key: id}", "", "", WARNING),
        ("{key: id, ttl: 24h}", "backup: {every: 1d}", "", WARNING),
        ("{key: id, ttl: 24h}", "", ", idempotency: {key: id, ttl: 24h}", WARNING),
    ],
)
def test_an_idempotency_record_is_no_second_store_of_record(key, store, second, severity):
    calls = f"{{to: first, access: write, idempotency: {key}}}, {{to: orders, access: write{second}}}"
    text = f"services: {{fn: {{calls: [{calls}]}}}}\ndatastores: {{first: {{{store}}}, orders: {{}}}}"
    assert worst(text, "PRM190") == severity


@pytest.mark.parametrize(
    ("technology", "idempotency", "severity"),
    [
        ("cassandra", "compare-and-set", None),
        ("scylladb", "compare-and-set", None),
        ("cassandra", "{key: id}", WARNING),
        ("dynamodb", "compare-and-set", WARNING),
    ],
)
def test_a_lightweight_transaction_is_decided_by_a_majority(technology, idempotency, severity):
    text = f"""services: {{web: {{calls: [{{to: db, access: write, retries: 2, idempotency: {idempotency}}}]}}}}
datastores: {{db: {{technology: {technology}, replication: multi-leader}}}}"""
    assert worst(text, "PRM070") == severity


def test_a_harmless_write_is_not_named_beside_a_harmful_one():
    text = """services:
  dispatcher:
    consumes: [jobs/ready]
    calls: [{to: courier, access: write}, {to: texts, access: write, duplicates: harmless}]
brokers: {jobs: {technology: sqs, topics: {ready: {}}}}
externals: {courier: {}, texts: {}}"""
    (finding,) = findings(text, "PRM072")
    assert finding.message.endswith("so it may write to 'courier' twice")


@pytest.mark.parametrize(("processing", "milliseconds"), [("4m", 3_600_000), ("10m", 7_200_000)])
def test_slow_messages_are_taken_one_at_a_time_and_get_no_lease_of_days(processing, milliseconds):
    text = f"""services: {{encoder: {{consumes: [{{from: log/videos, processing: {processing}}}]}}}}
brokers: {{log: {{technology: kafka, topics: {{videos: {{}}}}}}}}"""
    (finding,) = findings(text, "PRM074")
    batch, lease = finding.advised
    assert batch.value == "1"
    assert 300_000 < int(lease.value) <= milliseconds


@pytest.mark.parametrize(
    ("store", "severity"),
    [
        ("technology: s3", WARNING),
        ("technology: gcs", WARNING),
        ("model: object", WARNING),
        ("technology: s3, tier: critical", ERROR),
        ("technology: minio", ERROR),
        ("technology: dynamodb", ERROR),
    ],
)
def test_no_backup_of_a_bucket_that_a_cloud_runs_is_a_warning_unless_it_is_critical(store, severity):
    assert worst(f"datastores: {{files: {{{store}, backup: none}}}}", "OPS010") == severity
