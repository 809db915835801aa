"""The screen asks first what this system raises; `--show-unknown` and the JSON have the rest."""

import datetime
import json
import re
from functools import cache

import pytest

from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.knowledge.questions import checks_of_risks
from archlint.plugin import INFO
from archlint.report import RenderOptions, render
from tests.support.questions import first_questions, raised_questions

FLOW = "flows: {buy: {entry: web, peak: 20/s, slo: 99.9%}}\n"
DB = "datastores: {db: {technology: postgresql, nodes: 2, zones: [a, b], failover: {automatic: true, scope: zone}}}\n"


@cache
def report(text, *overrides):
    manifest = f"archlint: 1\nsystem: {{name: shop}}\n{text}".encode()
    today = datetime.date(2026, 11, 20)
    return run(Request(today=today, paths=("-",), stdin=manifest, stdin_filename="a.yaml", overrides=overrides))


def screen(text, format="text", **options):
    return render(report(text), format, RenderOptions(columns=200, **options))


def shown(text):
    return raised_questions(report(text))


def web(call="{to: db, access: read}", more="replicas: 3, zones: [a, b]", flow=FLOW, rest=DB):
    return f"{flow}services: {{web: {{{more}, calls: [{call}]}}}}\n{rest}"


def test_a_system_that_raises_no_question_is_asked_about_backups_and_the_three_risks():
    assert [question.path for question in shown(web())] == ["datastores.db.load.writes"]  # nothing writes to it
    read_only = web(rest=DB.replace("nodes: 2", "nodes: 2, load: {writes: 0/s}"))
    assert shown(read_only) == []
    backup, *others = first_questions(report(read_only))
    assert backup.path == "datastores.db.backup"
    assert all(checks_of_risks().intersection(question.codes) for question in others)


def test_the_other_questions_are_kept():
    paths = [question["path"] for question in json.loads(screen(web(), "json"))["questions"]]
    assert {"datastores.db.backup", "system.growth"} <= set(paths)
    everything = screen(web(more="zones: [a, b]"), show_unknown=True)
    assert all(everything.count(f"  {path}: ") == 1 for path in ("datastores.db.backup", "services.web.replicas"))


CARRIER = "externals: {carrier: {}}\n"
ONCE = FLOW.replace("peak", "retries: none, peak")
RAISED = {
    "flows.buy.peak": (web(flow=FLOW.replace("peak: 20/s, ", "")), web()),
    "flows.buy.slo.availability": (web(flow=FLOW.replace(", slo: 99.9%", "")), web()),
    "flows.buy.retries": (web("{to: db, access: write}"), web()),
    "services.web.replicas": (web(more="zones: [a, b]"), web()),
    "services.web.zones": (web(more="replicas: 3"), web("", "replicas: 3", rest="")),
    ".zones": (
        web(more="replicas: 3", rest="datastores: {db: {technology: postgresql, nodes: 2}}"),
        web(),
    ),
    "services.web.capacity.per_replica": (
        web(more="replicas: 6, zones: [a, b, c]", flow=FLOW.replace("20/s", "900/s")),
        web(),
    ),
    "].retries.attempts": (
        web("{to: carrier, access: write}", flow=ONCE, rest=CARRIER),
        web("{to: db, access: write}", flow=ONCE),
    ),
}
YES_OR_NO = ("flows.buy.retries", "].retries.attempts")


@pytest.mark.tier("ci")
@pytest.mark.parametrize("path", RAISED)
def test_a_question_comes_first_only_where_the_system_raises_it(path):
    raising, other = RAISED[path]
    assert any(question.path.endswith(path) for question in shown(raising))
    assert not any(question.path.endswith(path) for question in shown(other))


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("text", "has_example"),
    [
        *((raising, path not in YES_OR_NO) for path, (raising, _) in RAISED.items()),
        (web("{to: sms, access: write, duplicates: harmless}", rest="externals: {sms: {technology: twilio}}"), True),
    ],
)
def test_an_example_is_not_the_answer_that_gives_the_finding(text, has_example):
    def risks(*overrides):
        return {(one.code, one.path) for one in report(text, *overrides).findings if one.severity > INFO}

    # The number of attempts also says whether there are retries, so it has no neutral example.
    asked = [question for question in shown(text) if not question.path.endswith(YES_OR_NO)]
    with_example = [question for question in asked if question.question.startswith(("how", "wh"))]
    assert bool(with_example) == has_example
    for question in with_example:
        assert risks(f"{question.path}={question.example}") <= risks()


def test_not_checked_names_what_matters_and_counts_nothing():
    (line,) = (line for line in screen(web()).splitlines() if line.startswith("Not checked:"))
    assert line.startswith("Not checked: backups ('db'), capacity ('web')")
    assert not re.search(r"\d", line)


@pytest.mark.parametrize(
    ("provider", "is_shown"), [("{sla: 100%}", False), ("{sla: 99.99%}", False), ("{}", True), ("{sla: 99%}", True)]
)
def test_a_provider_that_fits_the_error_budget_is_only_counted(provider, is_shown):
    text = web("{to: maps, access: read}", rest=f"externals: {{maps: {provider}}}")
    assert "No automatic fallback covers 'maps'" in screen(text, "json")
    assert bool(re.search(r"(?m)^ *a.yaml:\S+ \w+ LAW1", screen(text))) == is_shown


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", ["auth", "token", "credentials", "session-key", "digest"])
@pytest.mark.parametrize("format", ["text", "full", "json", "markdown"])
def test_the_name_of_a_component_is_no_secret(name, format):
    text = f"""flows: {{buy: {{entry: web, peak: 20/s, slo: 99.99%}}}}
services:
  web: {{replicas: 2, zones: [a], calls: [{{to: {name}, timeout: 1s}}, {{to: search2, timeout: none}}, tokens]}}
  {name}: {{replicas: 1, zones: [a], calls: [{{to: db, pool: 1000}}]}}
  search2: {{replicas: 2, zones: [a]}}
  tokens: {{replicas: 2, zones: [a]}}
datastores: {{db: {{technology: postgresql, connections: 100}}}}
"""
    assert "***" not in screen(text, format) + screen(text, format, show_unknown=True)


def test_a_secret_is_hidden_although_a_component_has_the_name_of_its_key():
    text = f"{FLOW.replace('web', 'auth')}services:\n  auth: {{replicas: 1, settings: {{auth: opensesame}}}}\n"
    assert "auth: {replicas: 1" in screen(text)
    assert "opensesame" not in screen(text) + screen(text, "json")


def pipeline(topic="", worker="", broker="event-hubs", rest=""):
    return f"""services: {{job: {{consumes: [{{from: bus/rides, dedupe: natural}}]{worker}}}}}
brokers: {{bus: {{technology: {broker}, topics: {{rides: {{load: 300/s{topic}}}}}}}}}
{rest}"""


KEYED = ", partitions: 8, partition_key: {name: %s, cardinality: 13000}"
CALLING = ", replicas: 3, calls: [{to: %s, access: write, timeout: 2s}]"
STORES = "datastores: {db: {}, files: {technology: s3}}"
CACHE = "caches: {pages: {technology: memcached, nodes: 2%s}}"
UNLIKELY = [
    ("flows", pipeline(), pipeline(worker=", replicas: 1")),
    (".hottest", pipeline(KEYED % "medallion"), pipeline(KEYED % "tenant")),
    (
        ".hottest",
        web("{to: pages, access: read}", rest=CACHE % ""),
        web("{to: pages, access: read}", rest=CACHE % ", partition_key: tenant"),
    ),
    (
        ".largest",
        web("{to: db, access: write, share: 0.1%}", rest="datastores: {db: {technology: cosmos-db}}"),
        web("{to: db, access: write}", rest="datastores: {db: {technology: cosmos-db}}"),
    ),
    (".processing.mean", pipeline("", CALLING % "db", "sqs", STORES), pipeline("", CALLING % "files", "sqs", STORES)),
]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("path", "unlikely", "likely"), UNLIKELY, ids=[case[0] for case in UNLIKELY])
def test_a_risk_that_stated_facts_make_unlikely_is_not_asked_for(path, unlikely, likely):
    def is_raised(text):
        return any(question.path.endswith(path) and not question.is_general for question in report(text).questions)

    assert (is_raised(unlikely), is_raised(likely)) == (False, True)


def test_only_a_flow_that_leads_to_a_write_is_asked_for_its_retries():
    text = """flows: {browse: {entry: web, slo: 99%}, submit: {entry: web}}
services:
  web: {publishes: [{to: bus/work, in: [submit]}]}
  worker: {consumes: [{from: bus/work, dedupe: {by: message_id}}], calls: [{to: db, access: write}]}
brokers: {bus: {technology: sqs, topics: {work: {}}}}
datastores: {db: {}}"""
    (question,) = (question for question in report(text).questions if question.path.endswith("submit.retries"))
    assert question.other_paths == ()


def test_not_checked_leaves_out_what_a_provider_sizes():
    text = web("{to: files, access: write}", rest="datastores: {files: {technology: s3, backup: none}}")
    assert "capacity ('files')" not in screen(text)
    assert "capacity ('files')" in screen(text.replace("s3", "postgresql"))
