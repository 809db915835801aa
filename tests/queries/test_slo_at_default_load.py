"""`slo` counts default rates. They can put a target in doubt, but never decide it."""

import datetime

import pytest

from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.plugin import ERROR, INFO, WARNING
from archlint.queries.severities import objectives_severity
from archlint.queries.slo import objectives
from archlint.report.analysis.slo_text import slo_text

QUEUED = """
archlint: 1
system: {name: queued}
flows:
  send: {entry: web, peak: 100/s, mean: 10/s, slo: {completion: 10m}}
  read: {entry: api, peak: 1/s, slo: {availability: 99%, latency_p99: 1s}}
services:
  web: {publishes: [{to: bus/events}, {to: bus/audit}]}
  api: {own: 99.99%, latency: {p99: 100ms}, calls: [{to: db, access: read}]}
  worker: {replicas: 3, consumes: [{from: bus/events, per_instance: 40/s}], calls: [{to: db, access: write}]}
brokers: {bus: {technology: kafka, topics: {events: {partitions: 3}, audit: {}}}}
datastores: {db: {own: 99.99%, capacity: {writes: 200/s}}}
"""
DECLARED = "services.web.publishes[bus/events].share=100%"
SMALL_STORE = "datastores.db.capacity.writes=90/s"


def solve(*values):
    overrides = tuple(f"queued:{value}" for value in values)
    request = Request(today=datetime.date(2027, 1, 1), paths=("-",), stdin=QUEUED.encode(), overrides=overrides)
    return objectives(load_workspace(request).analyses)


def flow(answer, name):
    return next(result for result in answer.flows if result.flow == name)


def test_writing_out_a_default_changes_only_the_severity_and_the_assumption():
    assumed = solve(SMALL_STORE)
    declared = solve(SMALL_STORE, DECLARED)
    for answer in (assumed, declared):
        read = flow(answer, "read")
        assert [(full.component, full.load, full.capacity) for full in read.saturated] == [("db", 100, 90)]
        assert (read.met, flow(answer, "send").completion.met) == (None, None)
    assert (objectives_severity(assumed), objectives_severity(declared)) == (WARNING, ERROR)
    assert slo_text(assumed).startswith(slo_text(declared))
    assert slo_text(assumed).count("Assumes") == 1
    assert "bus/events" in assumed.assumptions[0]
    assert not declared.assumptions


@pytest.mark.parametrize(("rate", "met"), [("60/s", True), ("2/s", False)])
def test_a_default_neither_meets_nor_misses_a_completion_target(rate, met):
    pace = f"services.worker.consumes[bus/events].per_instance={rate}"
    assumed = solve(pace)
    assert flow(solve(pace, DECLARED), "send").completion.met is met
    assert flow(assumed, "send").completion.met is None
    assert objectives_severity(assumed) == (INFO if met else WARNING)
    assert bool(assumed.assumptions) != met


def test_an_assumed_overload_hides_no_missed_latency():
    answer = solve(SMALL_STORE, "services.api.latency.p99=2s")
    assert flow(answer, "read").latencies[0].met is False
    assert objectives_severity(answer) == ERROR


@pytest.mark.parametrize(("value", "met"), [("hottest=1%", True), ("hottest=80%", None)])
def test_a_hot_partition_keeps_completion_from_being_met(value, met):
    key = "brokers.bus.topics.events.partition_key"
    pace = "services.worker.consumes[bus/events].per_instance=60/s"
    answer = solve(DECLARED, pace, f"{key}.name=user", f"{key}.cardinality=10000", f"{key}.{value}")
    assert flow(answer, "send").completion.met is met
