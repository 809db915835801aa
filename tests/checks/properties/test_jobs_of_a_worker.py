"""A consume is judged by the calls of its own job, and by none that `in` gives to another job of its worker."""

import pytest

from archlint.analysis.cascades.catching_up import brake_of
from archlint.analysis.load.lag import seconds_of_allowed_lag
from archlint.analysis.load.offered_load import Load
from archlint.testing import lint
from tests.analysis.test_load import system_of

WORKER = """
services:
  worker:
    consumes: [{{from: q/own, {consume}}}, {{from: q/other}}]
    calls: [{{to: db, in: [{job}], access: write, {call}}}]
brokers: {{q: {{topics: {{own: {{{topic}}}, other: {{}}}}}}}}
datastores: {{db: {{{store}}}}}
"""

pytestmark = pytest.mark.parametrize("job", ["q/own", "q/other"])


def worker(job, *, consume="", call="", topic="", store=""):
    return WORKER.format(job=job, consume=consume, call=call, topic=topic, store=store)


def messages(text, code):
    findings = lint(f"archlint: 1\nsystem: {{name: shop}}\n{text}", select=(code,)).findings
    return " ".join(finding.message for finding in findings)


def test_only_its_own_store_holds_back_a_job_that_catches_up(job):
    system = system_of(worker(job, store="capacity: {writes: 50/s}"))
    brake = brake_of(system.services["worker"].consumes[0], Load(system.workspace), 1000, at_peak=False)
    assert (brake and brake.rate) == (50 if job == "q/own" else None)


def test_only_its_own_slow_call_outlasts_the_lease_of_a_job(job):
    text = worker(job, consume="lease: 30s", call="timeout: 5m", store="latency: {p99: 2m}")
    assert ("for db" in messages(text, "PRM074")) is (job == "q/own")


def test_only_its_own_write_breaks_the_exactly_once_of_a_job(job):
    text = worker(job, call="idempotency: none", topic="delivery: exactly-once")
    text += "flows: {pay: {entry: worker, requires: [ExactlyOnceEffect]}}"
    text = text.replace("entry: worker", "entry: web").replace(
        "services:", "services:\n  web: {publishes: [q/own, q/other]}"
    )
    assert ("does not cover db" in messages(text, "CAP")) is (job == "q/own")


def test_only_the_job_that_writes_a_projection_fills_it(job):
    projection = "projections: {view: {from: q/own, to: db, %s}}"
    system = system_of(worker(job) + projection % "max_lag: 1m")
    assert seconds_of_allowed_lag(system.services["worker"].consumes[0]) == (60 if job == "q/own" else None)
    text = worker(job, consume="max_lag: 1m") + projection % "lag_p99: 5m"
    assert ("worker promises" in messages(text, "PAT05")) is (job == "q/own")
