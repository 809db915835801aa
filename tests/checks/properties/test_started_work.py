"""A flow includes the work that it starts: behind any number of queues, and for each job of a worker apart."""

import random

import pytest

from archlint.analysis.cascades.loss import Loss
from archlint.analysis.values import Known
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.plugin import INFO
from archlint.queries.impact import impact
from archlint.testing import TODAY, lint, whole

FAULTS = {
    "one copy": ("topic", "replication_factor: 1"),
    "short retention": ("topic", "replication_factor: 3, retention: 10m"),
    "no acks": ("publish", "acks: none"),
    "dropped": ("publish", "on_failure: drop"),
    "commit first": ("consume", "commit: before-work"),
    "one try": ("consume", "max_deliveries: 1, dead_letter: none"),
}
IMPORTANCE = (("", ", slo: 99.9%"), ("", ", tier: critical"), (", domain: payments", ""), (", slo: 99.5%", ""))


def chain(seed, fault=None, place=None):
    """Return a flow with several queues in a row, and with the fault at one of them."""
    rng = random.Random(seed)
    system, flow = rng.choice(IMPORTANCE)
    length = rng.randint(3, 5)

    def fields(kind, step, usual):
        return FAULTS[fault][1] if step == place and FAULTS[fault][0] == kind else usual

    services, topics = [], []
    for step in range(length):
        consumes = f", consumes: [{{from: bus/t{step - 1}, {fields('consume', step - 1, 'group: g')}}}]" if step else ""
        publishes = f"publishes: [{{to: bus/t{step}, {fields('publish', step, 'acks: all')}}}]"
        if step and rng.random() < 0.4:  # a service between the consumer and the next topic
            services += [
                f"s{step}: {{replicas: 2{consumes}, calls: [h{step}]}}",
                f"h{step}: {{replicas: 2, {publishes}}}",
            ]
        else:
            services.append(f"s{step}: {{replicas: 2{consumes}, {publishes}}}")
        topics.append(f"t{step}: {{{fields('topic', step, 'replication_factor: 3')}}}")
    last = f"{{from: bus/t{length - 1}, {fields('consume', length - 1, 'group: g')}}}"
    services.append(f"last: {{replicas: 2, consumes: [{last}]}}")
    text = f"""\
archlint: 1
system: {{name: shop{system}}}
flows: {{buy: {{entry: s0, peak: 10/s{flow}}}}}
services: {{{", ".join(services)}}}
brokers: {{bus: {{technology: {rng.choice(("kafka", "pulsar"))}, nodes: 3, topics: {{{", ".join(topics)}}}}}}}
"""
    return text, length


def risks(text):
    findings = lint(text, select=("LAW120", "PRM075", "PRM076")).findings
    return [finding for finding in findings if finding.severity > INFO]


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("fault", FAULTS)
@pytest.mark.parametrize("seed", range(12))
def test_a_fault_is_reported_at_each_topic_of_a_chain(seed, fault):
    sound, length = chain(seed)
    assert risks(sound) == []
    for place in range(length):
        (finding,) = risks(chain(seed, fault, place)[0])
        assert f"t{place}" in finding.path


WORKER = """
flows: {{buy: {{entry: web, peak: 10/s, slo: {{availability: 99.9%{flow}}}}}}}
services:
  web: {{replicas: 2, publishes: [bus/jobs]}}
  worker: {{replicas: {workers}, consumes: [{{from: bus/jobs{consume}}}], calls: [pdf]}}
  pdf: {{replicas: {helpers}}}
brokers: {{bus: {{technology: sqs, topics: {{jobs: {{{topic}}}, dead: {{}}}}}}}}
"""


@pytest.mark.parametrize(
    ("facts", "expected"),
    [
        ({}, []),
        ({"workers": 1}, [("worker", "info")]),
        ({"helpers": 1}, [("pdf", "info")]),
        # A lost instance is back after 5m.
        ({"workers": 1, "topic": "retention: 4m"}, [("worker", "warning")]),
        ({"workers": 1, "topic": "retention: 6m"}, [("worker", "info")]),
        ({"workers": 1, "flow": ", completion: 4m"}, [("worker", "warning")]),
        ({"workers": 1, "consume": ", max_lag: 4m"}, [("worker", "warning")]),
        ({"helpers": 1, "consume": ", max_deliveries: 3, lease: 1m, dead_letter: bus/dead"}, [("pdf", "warning")]),
        ({"helpers": 1, "consume": ", max_deliveries: 3, lease: 2m, dead_letter: bus/dead"}, [("pdf", "info")]),
    ],
)
def test_a_single_worker_is_information_while_its_work_can_wait(facts, expected):
    text = WORKER.format(**{"flow": "", "workers": 2, "helpers": 2, "consume": "", "topic": "", **facts})
    findings = lint(whole(text), select=("LAW120",)).findings
    own = [finding for finding in findings if finding.component != "bus"]
    assert [(finding.component, finding.severity.label) for finding in own] == expected


@pytest.mark.parametrize(("flow", "consume"), [(", completion: 1h", ""), ("", ", max_lag: 1h")])
def test_both_spellings_of_a_deadline_are_compared_with_the_retention(flow, consume):
    text = WORKER.format(flow=flow, workers=2, helpers=2, consume=consume, topic="retention: 30m")
    (finding,) = lint(whole(text), select=("PRM032",)).findings
    assert (finding.severity.label, finding.exposure) == ("error", 2)


@pytest.mark.parametrize(
    ("flow", "consume"),
    [(", completion: 1m", ""), ("", ", max_lag: 1m"), (", completion: 1m", ", max_lag: 1h")],
)
def test_the_shorter_deadline_is_the_allowed_lag(flow, consume):
    consume += ", batch: {size: 10000, delay: 5m}"
    text = WORKER.format(flow=flow, workers=2, helpers=2, consume=consume, topic="")
    (finding,) = lint(whole(text), select=("PAT140",)).findings
    assert finding.exposure == 5


@pytest.mark.parametrize(("flow", "count"), [("", 1), (", completion: 1h", 0)])
def test_a_flow_with_a_consumer_is_asked_once_for_its_deadline(flow, count):
    text = WORKER.format(flow=flow, workers=2, helpers=2, consume="", topic="")
    assert [question.path for question in lint(whole(text)).questions].count("flows.buy.slo.completion") == count


JOBS = """
flows:
  order: {{entry: web, peak: 2/s{order}}}
  upload: {{entry: web, peak: 30/s{upload}}}
services:
  web: {{publishes: [{{to: bus/charge, in: [order]}}, {{to: bus/thumbnail, in: [upload]}}]}}
  worker:
    consumes: [{{from: bus/charge, max_deliveries: {tries}}}, {{from: bus/thumbnail, max_deliveries: 10}}]
    calls:
      - {{to: cards, in: [{charge}], access: write, retries: none, idempotency: none}}
      - {{to: images, in: [{thumbnail}], access: write, idempotency: natural}}
    publishes: [{{to: bus/paid, in: [{charge}]}}]
brokers: {{bus: {{topics: {{charge: {{}}, thumbnail: {{}}, paid: {{}}}}}}}}
datastores: {{images: {{technology: s3}}}}
externals: {{cards: {{duplicates: harmful}}}}
"""
SPELLINGS = [{"charge": "order", "thumbnail": "upload"}, {"charge": "bus/charge", "thumbnail": "bus/thumbnail"}]


def jobs(names, tries=1, order="", upload=""):
    return whole(JOBS.format(**names, tries=tries, order=order, upload=upload))


@pytest.mark.parametrize("names", SPELLINGS)
def test_each_job_has_the_load_of_its_own_topic(names):
    analyses = load_workspace(Request(today=TODAY, paths=("-",), stdin=jobs(names).encode())).analyses
    (system,) = analyses.systems.values()
    loads = [analyses.load.requests(system.components[name]) for name in ("cards", "images", "bus/paid")]
    assert [load.value for load in loads if isinstance(load, Known)] == [2, 30, 2]
    assert [analyses.load.of_call(call).value for call in system.calls] == [2, 30]


@pytest.mark.parametrize("names", SPELLINGS)
@pytest.mark.parametrize(("tries", "expected"), [(1, []), (5, ["services.worker.consumes[bus/charge].dedupe"])])
def test_a_repeated_message_repeats_only_its_own_job(names, tries, expected):
    assert [finding.path for finding in lint(jobs(names, tries), select=("PRM072",)).findings] == expected


@pytest.mark.parametrize("names", SPELLINGS)
@pytest.mark.parametrize(("resent", "count"), [("order", 1), ("upload", 0)])
def test_a_request_that_is_sent_again_repeats_only_its_own_job(names, resent, count):
    findings = lint(jobs(names, **{resent: ", retries: 2"}), select=("PRM070",)).findings
    assert ["calls[cards]" in finding.path for finding in findings] == [True] * count


@pytest.mark.parametrize(("topic", "count"), [("bus/charge", 1), ("bus/thumbnail", 0)])
def test_a_write_and_a_publish_of_different_jobs_are_no_dual_write(topic, count):
    text = jobs(SPELLINGS[1]).replace("technology: s3", "technology: mysql")
    text = text.replace(
        "images, in: [bus/thumbnail], access: write, idempotency: natural", f"images, in: [{topic}], access: write"
    )
    assert len(lint(text, select=("PRM190",)).findings) == count


@pytest.mark.parametrize("names", SPELLINGS)
def test_an_outage_leaves_only_the_messages_of_the_jobs_that_need_it(names):
    analyses = load_workspace(Request(today=TODAY, paths=("-",), stdin=jobs(names).encode())).analyses
    (system,) = analyses.systems.values()
    lost = impact(analyses, Loss(components=(system.components["cards"],)))
    assert [messages.topic for messages in lost.messages] == ["bus/charge"]


def test_in_names_only_a_topic_that_the_component_consumes():
    (finding,) = lint(jobs({"charge": "order", "thumbnail": "bus/paid"}), select=("MAN004",)).findings
    assert "Unknown operation, flow or consumed topic 'bus/paid'" in finding.message


THREADS = """
flows: {{sign-up: {{entry: app, peak: 2/s, slo: 99.9%}}}}
services:
  app:
    replicas: 2
    publishes: [{{to: table/mail, in: [sign-up]}}]
    consumes: [table/mail]
    calls: [{{to: pdf{only}}}]
  pdf: {{replicas: 1}}
brokers: {{table: {{runs_on: [db], topics: {{mail: {{}}}}}}}}
datastores: {{db: {{nodes: 3, replication: quorum}}}}
"""


@pytest.mark.parametrize(
    ("only", "expected"), [("", "takes down the 'sign-up' flow"), (", in: [table/mail]", "pauses background jobs")]
)
def test_no_request_waits_for_a_call_that_only_messages_make(only, expected):
    (finding,) = lint(whole(THREADS.format(only=only)), select=("LAW120",)).findings
    assert expected in finding.message


def test_a_queue_in_a_table_is_not_asked_for_nodes_of_its_own():
    paths = [question.path for question in lint(whole(THREADS.format(only=""))).questions]
    assert {"brokers.table.nodes", "brokers.table.zones", "brokers.table.failover"}.isdisjoint(paths)


def test_a_critical_consumer_does_not_make_the_other_groups_of_its_topic_important():
    consume = "consumes: [{from: bus/views, max_deliveries: 1, dead_letter: none}]"
    text = f"""
services:
  dashboard: {{tier: critical, {consume}}}
  preview: {{{consume}}}
brokers: {{bus: {{topics: {{views: {{}}}}}}}}
"""
    assert [finding.component for finding in lint(whole(text), select=("PRM076",)).findings] == ["dashboard"]
