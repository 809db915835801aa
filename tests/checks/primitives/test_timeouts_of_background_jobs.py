"""A server's request timeout ends its requests, but not its background jobs."""

import pytest

from archlint.testing import lint, whole

MANIFEST = """
flows: {enrol: {entry: ENTRY, slo: 99.5%}}
brokers: {queues: {technology: rabbitmq, topics: {badges: {}}}}
externals: {printer: {}}
services:
  front: {replicas: 2, publishes: [{to: queues/badges}]}
  app:
    timeout: 20s
    consumes: [{from: queues/badges, dedupe: natural}]
    calls: [{to: printer, access: read, share: 50%, CALL}]
"""


def codes(call: str, entry: str = "app", extra: str = "") -> set[str]:
    text = MANIFEST.replace("CALL", call).replace("ENTRY", entry) + extra
    return {finding.code for finding in lint(whole(text), select=("LIM180", "PRM082", "PRM092")).findings}


@pytest.mark.parametrize(
    ("call", "expected"),
    [
        ("in: [queues/badges], timeout: none", {"PRM092"}),
        ("in: [queues/badges], timeout: none, deadline: propagated", {"PRM092"}),
        ("in: [queues/badges], timeout: 5m", set()),
        ("in: [queues/badges], timeout: 15s, retries: {attempts: 5, backoff: none}", set()),
        ("every: 5m, timeout: none", {"PRM092"}),
        ("in: [enrol], timeout: none", {"LIM180"}),
        ("timeout: none", {"LIM180", "PRM092"}),
        ("timeout: 5s", set()),
    ],
)
def test_a_server_that_also_consumes(call, expected):
    assert codes(call) == expected


def test_the_timeout_of_a_worker_ends_its_jobs():
    assert codes("in: [queues/badges], timeout: none", entry="front") == {"LIM180"}


@pytest.mark.parametrize("technology", ["rq", "lambda"])
def test_the_timeout_of_a_job_runner_or_function_ends_its_jobs(technology):
    assert codes("in: [queues/badges], timeout: 5m", extra=f"    technology: {technology}\n") == {"LIM180"}
