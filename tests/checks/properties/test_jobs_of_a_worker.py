"""A consume is judged by the calls of its own job, and by none that `in` gives to another job of its worker."""

from datetime import date

import pytest

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.topics.lag import seconds_of_allowed_lag
from archlint.analysis.primitives.unsafe_writes import uses_transaction
from archlint.analysis.throttling import drain_of
from archlint.checks.laws.load.backlog import _stated_outages
from archlint.checks.laws.load.queues import _fills_a_bulkhead
from archlint.checks.primitives.dual_writes import _only_refreshes
from archlint.knowledge.catalogue import Catalogue
from archlint.plugin import INFO, WARNING
from archlint.testing import lint
from tests.support.analyses import system_of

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


def findings(text, code):
    return lint(f"archlint: 1\nsystem: {{name: shop}}\n{text}", select=(code,)).findings


def messages(text, code):
    return " ".join(finding.message for finding in findings(text, code))


def test_only_its_own_store_holds_back_a_job_that_catches_up(job):
    system = system_of(worker(job, store="capacity: {writes: 50/s}"))
    analyses = Analyses(system.workspace, Catalogue(), date(2027, 1, 1))
    drain = drain_of(system.services["worker"].consumes[0], analyses, at_peak=False)
    assert (drain.limited_by and drain.rate) == (50 if job == "q/own" else None)


def test_only_its_own_slow_call_outlasts_the_lease_of_a_job(job):
    text = worker(job, consume="lease: 30s", call="timeout: 5m", store="latency: {p99: 2m}")
    assert ("for 'db'" in messages(text, "PRM074")) is (job == "q/own")


def test_only_its_own_write_breaks_the_exactly_once_of_a_job(job):
    text = worker(job, call="idempotency: none", topic="delivery: exactly-once")
    text += "flows: {pay: {entry: worker, requires: [ExactlyOnceEffect]}}"
    text = text.replace("entry: worker", "entry: web").replace(
        "services:", "services:\n  web: {publishes: [q/own, q/other]}"
    )
    assert ("doesn't cover writes to 'db'" in messages(text, "CAP")) is (job == "q/own")


def test_only_the_job_that_writes_a_projection_fills_it(job):
    projection = "projections: {view: {from: q/own, to: db, %s}}"
    system = system_of(worker(job) + projection % "max_lag: 1m")
    assert seconds_of_allowed_lag(system.services["worker"].consumes[0]) == (60 if job == "q/own" else None)
    text = worker(job, consume="max_lag: 1m") + projection % "lag_p99: 5m"
    assert ("`max_lag` on 'worker' allows" in messages(text, "PAT05")) is (job == "q/own")


def test_only_its_own_write_makes_the_repeated_batch_of_a_job_a_warning(job):
    (finding,) = findings(worker(job, consume="batch: 10, repeats: batch, max_deliveries: 3"), "OPS082")
    assert finding.severity == (WARNING if job == "q/own" else INFO)


def test_only_the_outage_of_its_own_store_stops_a_job(job):
    system = system_of(worker(job, store="nodes: 2, failover: {automatic: false, time: 2h}"))
    stopping = [component.name for component, _ in _stated_outages(system.services["worker"].consumes[0])]
    assert stopping == (["db"] if job == "q/own" else [])


def test_only_its_own_bulkhead_limits_how_fast_a_job_can_be(job):
    system = system_of(worker(job, call="bulkhead: {max_concurrent: 1}", store="latency: {mean: 1s}"))
    assert _fills_a_bulkhead(system.services["worker"].consumes[0], 100) is (job == "q/own")


def test_only_its_own_write_keeps_a_job_from_only_refreshing_a_cache(job):
    text = worker(job).replace("calls: [", "calls: [{to: copy, in: [q/own], access: write}, ")
    system = system_of(text + "caches: {copy: {backed_by: db, ttl: 1m}}")
    assert _only_refreshes(system.topics["q/own"]) is (job == "q/other")


def test_only_its_own_publish_to_another_broker_breaks_the_transaction_of_a_job(job):
    text = f"""
services:
  worker:
    consumes: [q/own, q/other]
    publishes: [{{to: q/results, in: [q/own], via: transaction}}, {{to: mail/letters, in: [{job}]}}]
brokers:
  q: {{technology: kafka, topics: {{own: {{}}, other: {{}}, results: {{}}}}}}
  mail: {{topics: {{letters: {{}}}}}}
"""
    system = system_of(text)
    analyses = Analyses(system.workspace, Catalogue(), date(2026, 1, 1))
    assert uses_transaction(system.services["worker"].consumes[0], analyses) is (job == "q/other")
