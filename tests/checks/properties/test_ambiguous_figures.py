"""Not knowing is not zero: a figure that can be read in two ways gives what is sure, and a question with the rest."""

import pytest

from archlint.analysis.load.rates.visits import MOST_BRANCHES
from archlint.analysis.values import Known, Unknown
from archlint.engine.loading import load_workspace
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.plugin import ERROR, INFO, WARNING
from archlint.queries.headroom import headroom
from archlint.testing import TODAY, lint, whole

REGISTRY = load_registry()


def report(text, *codes):
    found = lint(whole(text), select=codes, registry=REGISTRY)
    assert not found.faults
    return found


def severities(text, code):
    return [finding.severity for finding in report(text, code).findings]


def stake(text, code, path):
    return next((question.matters_at for question in report(text, code).questions if question.path == path), None)


def loaded(text):
    request = Request(today=TODAY, paths=("-",), stdin=whole(text).encode(), stdin_filename="shop.yaml")
    return load_workspace(request).analyses, request


def writes(text, store):
    analyses, _ = loaded(text)
    component = next(iter(analyses.systems.values())).components[store]
    return analyses.load.writes(component), analyses.load.access_at_least(component, "writes")


def archiver(batch="100", call="", capacity=500, service=""):
    return f"""
services:
  archiver:
    consumes: [{{from: log/lines, batch: {batch}}}]
    calls: [{{to: db, access: write{call}}}]
    {service}
datastores: {{db: {{capacity: {{writes: {capacity}/s}}}}}}
brokers: {{log: {{topics: {{lines: {{load: 8000/s}}}}}}}}
"""


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (archiver(), [WARNING]),
        (archiver(batch="{delay: 5s}"), [WARNING]),
        (archiver(service="load: {peak: 8000/s}"), [WARNING]),
        (archiver(capacity=50), [ERROR]),
        (archiver(capacity=20000), []),
        (archiver(batch="1"), [ERROR]),
        (archiver(call=", per_request: 1"), [ERROR]),
        (archiver(call=", per_request: 0.01"), []),
    ],
)
def test_a_call_after_a_batch_is_judged_by_what_is_sure(text, expected):
    assert severities(text, "LAW130") == expected


def test_a_call_after_a_batch_has_both_rates_and_the_line_that_decides():
    rate, least = writes(archiver(), "db")
    assert isinstance(rate, Unknown)
    assert least == 80
    (finding,) = report(archiver(), "LAW130").findings
    assert "8k/s), not once per batch (80/s)" in finding.assumes
    remedy, correction = finding.alternatives
    assert [edit.path for edit in remedy.edits] == ["datastores.db.capacity.writes"]
    assert correction.sentence == "If 'archiver' calls 'db' once per batch, set `per_request: 0.01` on that call."


def test_a_batch_that_nearly_fills_a_store_does_not_hide_the_overload_of_single_messages():
    (finding,) = report(archiver(capacity=90), "LAW130").findings
    assert (finding.severity, round(finding.exposure)) == (WARNING, 89)  # 8,000 / 90


@pytest.mark.parametrize(
    ("call", "expected"),
    [("share: 50%, every: 30s", [WARNING]), ("share: 5%, every: 30s", []), ("every: 30s", []), ("share: 50%", [ERROR])],
)
def test_a_share_next_to_a_timer_may_be_of_the_requests(call, expected):
    text = f"""
flows: {{search: {{entry: finder, peak: 3000/s}}}}
services:
  finder: {{replicas: 6, calls: [{{to: rates, {call}}}]}}
  rates: {{replicas: 3, capacity: {{per_replica: 100/s}}}}
"""
    assert severities(text, "LAW130") == expected


def test_requests_count_in_full_next_to_batches():
    assert writes(archiver() + "flows: {f: {entry: archiver, peak: 300/s}}", "db")[1] == 380


def seats(store, peak=900, call=""):
    return f"""
flows: {{reserve: {{entry: office, peak: {peak}/s}}}}
services: {{office: {{calls: [{{to: seats{call}}}]}}}}
datastores: {{seats: {store}}}
"""


@pytest.mark.parametrize(
    ("store", "most"),
    [
        ("{capacity: {writes: 300/s}}", 300),
        ("{capacity: {writes: 300/s, reads: 3000/s}}", 700 / 3),  # w / 300 + (900 - w) / 3000 = 1
        ("{technology: dynamodb, partition_key: {name: show, hottest: 50%}}", 2000),
    ],
)
def test_headroom_says_how_many_calls_without_access_may_write(store, most):
    room = headroom(*loaded(seats(store)), 10.0)
    thresholds = {limit.field: limit.threshold for limit in room.open}
    assert thresholds["services.office.calls[seats].access"] == pytest.approx(most)


def test_access_is_asked_for_with_its_threshold():
    store, path = "{capacity: {writes: 300/s}}", "services.office.calls[seats].access"
    assert (
        stake(seats(store), "LAW130", path)
        == "'seats' is saturated if writes make up more than 300/s of the 900/s load."
    )
    assert stake(seats(store, peak=200), "LAW130", path) is None
    assert severities(seats(store, call=", access: write"), "LAW130") == [ERROR]


def test_a_flow_into_a_store_may_write():
    text = "flows: {f: {entry: db, peak: 900/s}}\ndatastores: {db: {capacity: {writes: 300/s}}}"
    shown = [question for question in report(text, "LAW130").questions if not question.is_general]
    threshold = "'db' is saturated if writes make up more than 300/s of the 900/s load."
    assert threshold in [question.matters_at for question in shown]


def debit(at, fields="duration_max: 45m"):
    return f"""
jobs: {{debit: {{at: "{at}", {fields}, calls: [{{to: bank, access: write, idempotency: none}}]}}}}
externals: {{bank: {{duplicates: harmful}}}}
"""


@pytest.mark.parametrize(
    ("at", "expected"), [("*/10 * * * 1-5", [WARNING]), ("0,30 2 1 * *", [WARNING]), ("0 * * * 1-5", [])]
)
def test_runs_overlap_in_the_shortest_gap(at, expected):
    assert severities(debit(at), "PRM074") == expected


def test_a_schedule_that_is_not_understood_is_asked_for():
    assert "under 45m apart" in stake(debit("on working days"), "PRM074", "jobs.debit.every")
    assert stake(debit("@daily"), "PRM074", "jobs.debit.every") is None


@pytest.mark.parametrize("at", ["0 2 * * 1-5", "on working days"])
def test_each_instance_runs_a_job_on_any_schedule(at):
    assert severities(debit(at, "replicas: 2"), "PRM070") == [ERROR]
    assert severities(debit(at, "replicas: 1"), "PRM070") == [INFO]  # it can be started twice


@pytest.mark.parametrize(("processes", "expected"), [(4, [WARNING]), (1, [INFO])])
def test_each_process_may_start_its_own_timer(processes, expected):
    text = f"""
services:
  members:
    {{replicas: 1, deploy: recreate, processes: {processes}, calls: [{{to: bank, every: 1d, idempotency: none}}]}}
externals: {{bank: {{duplicates: harmful}}}}
"""
    assert severities(text, "PRM070") == expected


@pytest.mark.parametrize(
    ("calls", "expected"),
    [
        ("[{to: reader, per_request: 20}]", [WARNING]),
        ("[{to: reader, per_request: 20, parallel: 10}]", []),
        ("[{to: reader, per_request: 4}, {to: a, per_request: 4}]", [WARNING]),
        ("[{to: reader, per_request: 4, stage: 1}, {to: a, per_request: 4, stage: 1}]", []),
    ],
)
def test_the_calls_of_a_message_add_up_against_its_lease(calls, expected):
    text = f"""
services:
  scanner: {{consumes: [{{from: queue/files, lease: 30s}}], calls: {calls}}}
  a: {{calls: [b]}}
  b: {{calls: [c]}}
  c: {{calls: [d]}}
  d: {{calls: [e]}}
  e: {{calls: [reader]}}
externals: {{reader: {{latency: {{mean: 4s}}}}}}
brokers: {{queue: {{technology: sqs, topics: {{files: {{}}}}}}}}
"""
    assert severities(text, "PRM074") == expected


@pytest.mark.parametrize(("browsing", "expected"), [(0, 100), (900, 100), (1900, 100), (3900, 200)])
def test_a_flow_sends_its_whole_rate_to_the_operation_that_it_names(browsing, expected):
    text = f"""
flows:
  bidding: {{entry: house, operation: bid, peak: 100/s}}
  browsing: {{entry: house, peak: {browsing}/s}}
services:
  house: {{operations: {{bid: {{share: 5%, calls: [{{to: bids, access: write}}]}}, browse: {{share: 95%}}}}}}
datastores: {{bids: {{}}}}
"""
    assert writes(text, "bids")[0].value == pytest.approx(expected)


@pytest.mark.parametrize(("rate", "expected"), [(300, [WARNING]), (7000, [])])
def test_the_rate_of_a_publish_is_compared_with_its_requests(rate, expected):
    text = f"""
flows: {{edit: {{entry: editor, peak: 2000/s}}}}
services: {{editor: {{publishes: [{{to: trail/changes, per_request: 4, rate: {rate}/s}}]}}}}
brokers: {{trail: {{topics: {{changes: {{}}}}}}}}
"""
    assert severities(text, "MAN030") == expected


@pytest.mark.parametrize(("ways", "kind"), [(MOST_BRANCHES + 1, Known), (MOST_BRANCHES + 2, Unknown)])
def test_too_many_ways_to_a_call_leave_its_rate_unknown(ways, kind):
    middle = [f"m{number}" for number in range(ways)]
    services = "".join(f"  {name}: {{calls: [last]}}\n" for name in middle)
    text = f"""
flows: {{f: {{entry: first, peak: 1/s}}, g: {{entry: last, peak: 1/s}}}}
services:
  first: {{calls: [{", ".join(middle)}]}}
{services}  last: {{calls: [{{to: db, access: write, in: [f]}}]}}
datastores: {{db: {{}}}}
"""
    assert isinstance(writes(text, "db")[0], kind)
