"""A fact counts in each of its forms: a setting or a field, a pool or a bulkhead, a consumer or a server."""

import pytest

from archlint.testing import lint

TOPIC = "brokers: {bus: {topics: {x: {partitions: %d}}}}\n"
RESPONSE = "operations: {response: {acknowledge: 5m, mitigate: 20m}}\n"


def found(body, code=None):
    findings = lint("archlint: 1\nsystem: {name: s}\n" + body).findings
    assert not [finding.message for finding in findings if finding.code.startswith("MAN00")]
    if code is None:
        return sorted((finding.code, finding.severity.label) for finding in findings)
    return [finding.severity.label for finding in findings if finding.code == code]


def served(technology, more):
    web = f"{{technology: {technology}, replicas: 3, {more}, calls: [{{to: x, timeout: 20s}}]}}"
    return f"services: {{web: {web}}}\nexternals: {{x: {{}}}}\nflows: {{buy: {{entry: web, slo: 99.9%}}}}\n"


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("technology", "settings", "ends_requests"),
    [
        ("gunicorn", "timeout: 5", True),
        ("gunicorn", "timeout: 5, threads: 1, worker_class: sync", True),
        ("gunicorn", "GUNICORN_CMD_ARGS: --timeout 5 --workers 2", True),
        ("gunicorn", "timeout: 0", False),
        ("gunicorn", "timeout: 5, threads: 4", False),
        ("gunicorn", "timeout: 5, worker-class: gevent", False),
        ("gunicorn", "GUNICORN_CMD_ARGS: -k gevent --timeout 5", False),
        ("php-fpm", "request_terminate_timeout: 5s", True),
        ("php-fpm", "max_execution_time: 5", False),
        ("uwsgi", "harakiri: 5", True),
        ("unicorn", "timeout: 5", True),
        ("puma", "worker_timeout: 5", False),
    ],
)
def test_the_limit_of_a_server_on_a_request(technology, settings, ends_requests):
    limited = found(served(technology, "timeout: 5s"))
    unlimited = found(served(technology, "description: web"))
    assert limited != unlimited
    assert found(served(technology, f"settings: {{{settings}}}")) == (limited if ends_requests else unlimited)


def consumers(worker, consume="per_instance: 100/s", mean=250, partitions=12):
    web = f"{{publishes: [{{to: bus/x, rate: 280/s, mean: {mean}/s}}]}}"
    return f"services: {{web: {web}, w: {{{worker}, consumes: [{{from: bus/x, {consume}}}]}}}}\n" + TOPIC % partitions


def lagging(worker, lag="10m"):
    return f"services: {{w: {{{worker}, consumes: [{{from: bus/x, max_lag: {lag}}}]}}}}\n" + TOPIC % 4 + RESPONSE


def job(fields):
    return f"services: {{k8s: {{technology: eks}}}}\njobs: {{pay: {{every: 1d, {fields}}}}}\n"


def controlled(proxy, through=""):
    return f"""\
services: {{web: {{calls: [{{to: db{through}}}]}}}}
networks: {{proxy: {{{proxy}}}}}
datastores: {{db: {{nodes: 2, failover: {{automatic: true, controller: proxy}}}}}}
flows: {{buy: {{entry: web, slo: 99.9%}}}}
"""


def retrying(limit):
    call = f"{{to: db, access: read, timeout: 1s, retries: {{attempts: 4}}{limit}}}"
    target = "{replicas: 10, capacity: {per_replica: 100/s}, queue: unbounded}"
    body = f"services: {{web: {{replicas: 5, calls: [{call}]}}, db: {target}}}\n"
    return body + "flows: {buy: {entry: web, peak: 500/s, slo: 99.9%}}\n"


CRITICAL = "tier: critical, replicas: "
CASES = {
    "three consumers of which all are needed": ("LAW028", consumers(CRITICAL + "3"), ["warning"]),
    "four": ("LAW028", consumers(CRITICAL + "4"), []),
    "three that catch up after the peak": ("LAW028", consumers(CRITICAL + "3", mean=150), []),
    "too late": ("LAW028", consumers(CRITICAL + "3", "per_instance: 100/s, max_lag: 1m", mean=150), ["info"]),
    "a spare takes the partition": ("LAW028", consumers(CRITICAL + "4", partitions=3), []),
    "two in each replica": ("LAW028", consumers(CRITICAL + "2", "per_instance: 100/s, instances: 4"), ["warning"]),
    "only instances": ("LAW028", consumers("tier: critical", "per_instance: 100/s, instances: 3"), ["warning"]),
    "a lag is promised": ("LAW028", consumers("replicas: 3", "per_instance: 100/s, max_lag: 1m"), ["warning"]),
    "a completion": ("LAW028", consumers("replicas: 3, slo: {completion: 1m}"), ["warning"]),
    "nothing is promised": ("LAW028", consumers("replicas: 3"), ["info"]),
    "never enough": ("LAW028", consumers(CRITICAL + "2"), []),
    "only people restart it": ("LAW134", lagging("replicas: 1, restart: none"), ["warning"]),
    "in time": ("LAW134", lagging("replicas: 1, restart: none", "25m"), []),
    "it restarts": ("LAW134", lagging("replicas: 1, restart: always"), ["info"]),
    "it has others": ("LAW134", lagging("replicas: 3"), ["info"]),
    "and rollbacks": ("LAW134", lagging("replicas: 3") + "changes: {code: {rollback: automatic}}\n", []),
    "a slip in a job": ("MAN018", job("runs_on: [k8s], settings: {backofLimit: 0}"), ["warning"]),
    "without a cluster": ("MAN018", job("settings: {backoffLimt: 0}"), ["warning"]),
    "with a runtime": ("MAN018", job("technology: node, settings: {concurencyPolicy: Forbid}"), ["warning"]),
    "no slip": ("MAN018", job("settings: {backoff_limit: 0, backoffLimitPerIndex: 1}"), []),
    "a proxy on the way": ("LAW127", controlled("depends_on: [db]", ", through: [proxy]"), ["warning"]),
    "by its technology": ("LAW127", controlled("technology: haproxy, depends_on: [db]"), ["warning"]),
    "that cannot start": (
        "LAW127",
        controlled("depends_on: [{on: db, phase: startup}]", ", through: [proxy]"),
        ["warning"],
    ),
    "a controller with its state in the store": ("LAW127", controlled("depends_on: [db]"), ["error"]),
}


@pytest.mark.parametrize(("code", "body", "expected"), CASES.values(), ids=CASES)
def test_a_form_of_a_risk(code, body, expected):
    assert found(body, code) == expected


@pytest.mark.parametrize(("size", "is_bounded"), [(20, True), (2000, False)])
def test_a_pool_bounds_retries_as_a_bulkhead_does(size, is_bounded):
    pooled = found(retrying(f", pool: {{size: {size}}}"), "PRM083")
    assert pooled == found(retrying(f", bulkhead: {{max_concurrent: {size}}}"), "PRM083")
    assert (pooled != found(retrying(""), "PRM083")) == is_bounded
