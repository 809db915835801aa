"""A change is asked for the deciding facts that it leaves unknown, and for no others."""

from __future__ import annotations

import re
from functools import partial

import pytest

from tests.support.gate import documented_risks
from tests.support.gate.cited_code import origin_lines_in, paste
from tests.support.gate.documented_risks import GATE, HOOK, WORKLOADS
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import FILES, codes, not_judged

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

# The system has open questions ('legacy', 'quiet') and a finding ('drafts') before any change.
MANIFEST = """
archlint: 1
system: {name: shop}
defaults: {call: {timeout: 1s}}
flows:
  buy: {entry: web, peak: 3000/s, slo: 99.9%, retries: none}
services:
  web:
    calls:
      - {to: carts, access: write, idempotency: natural, retries: none}
      - {to: legacy, retries: none}
      - {to: quiet, access: write, idempotency: natural, retries: none, share: 1%}
    publishes: [{to: log/clicks, size: 100B, via: outbox, key: user_id}]
  worker:
    consumes: [{from: log/clicks, per_instance: 2000/s, dedupe: natural}]
  legacy: {}
  idle: {}
datastores:
  carts:
    technology: dynamodb
    entry_size: 500B
    partition_key: {name: cart_id, hottest: 0.1%, cardinality: 9M}
    indexes: {keys: [{name: user_id, hottest: 0.2%}]}
  quiet: {technology: dynamodb, entry_size: 500B, partition_key: tenant}
  drafts: {technology: postgresql, backup: none}
brokers:
  log:
    technology: kafka
    nodes: 3
    topics: {clicks: {partitions: 3, replication_factor: 3, partition_key: {hottest: 0.01%}}}
"""
KEY = "datastores.carts.partition_key"
INDEX = {"datastores.carts.indexes.keys.1": {"name": "phase"}}
OF_INDEX = "datastores.carts.indexes.keys[phase].hottest"
READ = {"access": "read", "retries": "none"}
ASKED = {
    "new index": (INDEX, [OF_INDEX]),
    "other index key": ({"datastores.carts.indexes.keys.0.name": "phase"}, [OF_INDEX]),
    "other partition key": ({f"{KEY}.name": "shop_id"}, [f"{KEY}.hottest", f"{KEY}.cardinality"]),
    "other key with its share": ({f"{KEY}.name": "shop_id", f"{KEY}.hottest": "2%"}, [f"{KEY}.cardinality"]),
    "other key of a publisher": (
        {"services.web.publishes.0.key": "shop_id"},
        ["brokers.log.topics.clicks.partition_key.hottest"],
    ),
    "new service": (
        {"services.tax": {}, "services.web.calls.3": {"to": "tax", **READ}},
        ["services.tax.replicas"],
    ),
    "first use of a service": ({"services.web.calls.3": {"to": "idle", **READ}}, ["services.idle.replicas"]),
    "retries of a call that may write": (
        {"services.web.calls.1.retries": {"attempts": 2, "backoff": "exponential", "jitter": "full"}},
        ["services.web.calls[legacy].access", "services.web.calls[legacy].idempotency"],
    ),
    # 80% of 30/s fits a partition's 1,000 writes/s, and 80% of 2,700/s doesn't.
    "load that a hot key can't take": (
        {"services.web.calls.2.share": "90%"},
        ["datastores.quiet.partition_key.hottest"],
    ),
}
NOT_ASKED = {
    "index with its share": {"datastores.carts.indexes.keys.1": {"name": "phase", "hottest": "1%"}},
    "index of a table with little load": {"datastores.quiet.indexes": {"keys": [{"name": "phase"}]}},
    "other key with both values": {KEY: {"name": "shop_id", "hottest": "2%", "cardinality": "50k"}},
    "first name of a key": {"brokers.log.topics.clicks.partition_key.name": "user_id"},
    "service with replicas": {"services.tax": {"replicas": 3}, "services.web.calls.3": {"to": "tax", **READ}},
    "unused service": {"services.tax": {}},
    "optional call": {"services.web.calls.3": {"to": "idle", "required": False, **READ}},
    "edit beside an old question": {"services.web.calls.1.timeout": "900ms"},
    "slightly more load": {"flows.buy.peak": "3100/s"},
    "answer that raises the next question": {"datastores.drafts.tier": "critical"},
}


files = partial(documented_risks.files, manifest=MANIFEST)


def answer_lines(text: str) -> list[str]:
    return re.findall(r"(?m)^    ([a-z]+\.\S+: .*)", text.partition("Questions about this change")[2])


def asked(text: str) -> list[str]:
    return [line.partition(": ")[0] for line in answer_lines(text)]


@pytest.fixture(params=["hand-written", "live"])
def setup(request):
    commit(files(request.param))
    return request.param


@pytest.mark.parametrize("name", ASKED)
def test_a_change_is_asked_until_its_lines_are_pasted(archlint, setup, name):
    values, paths = ASKED[name]
    write(files(setup, values))
    text = archlint(*GATE).out
    assert asked(text) == paths
    paste(line.replace("9M", "8M") for line in answer_lines(text))
    archlint("check", "--fix")
    assert asked(archlint(*GATE).out) == []


@pytest.mark.parametrize("name", NOT_ASKED)
def test_a_near_miss_is_not_asked(archlint, setup, name):
    write(files(setup, NOT_ASKED[name]))
    assert asked(archlint(*GATE).out) == []


def test_an_open_question_is_incomplete_and_a_bad_answer_blocks(archlint, gate, setup):
    write(files(setup, INDEX))
    assert gate(HOOK) == []
    assert not_judged(gate.report) == ["archlint.yaml"]
    assert archlint(*GATE).out.splitlines()[-1].startswith("Incomplete")
    assert archlint(*GATE, "--fail-on-not-judged").code == 1
    paste([f"{OF_INDEX}: 80%"])
    archlint("check", "--fix")
    assert "LIM170" in codes(gate(HOOK))


@pytest.mark.parametrize("form", ["markdown", "concise", "full", "github", "gitlab", "junit", "sarif", "json"])
def test_each_format_has_the_line_to_paste(archlint, form):
    commit(files("hand-written"))
    write(files("hand-written", ASKED["new service"][0]))
    assert "`services.tax.replicas: " in archlint(*GATE, "--format", form).out.partition("<details")[0]


def test_a_new_origin_confirms_a_value_for_the_new_key(archlint, gate, setup):
    write(files(setup, ASKED["other key of a publisher"][0]))
    paste(origin_lines_in(" ".join(archlint(*GATE).out.split())))
    archlint("check", "--fix")
    assert gate(HOOK) == []
    assert not_judged(gate.report) == []


@pytest.mark.parametrize(("share", "fixed"), [({}, []), ({"hottest": "1%"}, ["LIM170"])])
def test_a_new_key_fixes_a_finding_only_with_its_share(gate, setup, share, fixed):
    commit(files(setup, {KEY: {"name": "day", "grows": "each-period"}}))
    write(files(setup, {KEY: {"name": "phase", "grows": "none", **share}}))
    gate(HOOK)
    assert codes(gate.report["since"]["fixed"]) == fixed


def test_a_first_share_of_another_key_is_not_a_newly_declared_value(gate, setup):
    topic = "brokers.log.topics.clicks.partition_key"
    commit(files(setup, {topic: {"grows": "none"}}))
    write(files(setup, {topic: {"grows": "none", "hottest": "90%"}, "services.web.publishes.0.key": "shop_id"}))
    assert gate(HOOK) != []


@pytest.mark.parametrize("form", ["hand-written", "live"])
def test_a_first_manifest_is_not_asked(archlint, form):
    commit(WORKLOADS)
    write(files(form, INDEX))
    assert asked(archlint(*GATE).out) == []


@pytest.mark.parametrize(("idempotency", "paths"), [("none", ["flows.pay.retries"]), ("natural", [])])
def test_a_new_write_without_a_key_is_asked_whether_users_retry(archlint, setup, idempotency, paths):
    flow = {"flows.pay": {"entry": "web", "peak": "1/s"}}
    commit(files(setup, flow))
    call = {"to": "bank", "in": ["pay"], "access": "write", "retries": "none", "idempotency": idempotency}
    write(files(setup, flow | {"externals.bank.duplicates": "harmful", "services.web.calls.3": call}))
    assert asked(archlint(*GATE).out) == paths


def test_a_topic_is_asked_for_its_key_when_it_gets_its_first_user(archlint, setup):
    topic = {"brokers.log.topics.views": {"partitions": 6, "replication_factor": 3, "partition_key": "page"}}
    write(files(setup, topic))
    assert asked(archlint(*GATE).out) == []
    commit(files(setup, topic))
    write(files(setup, topic | {"services.web.publishes.1": {"to": "log/views", "size": "5kB"}}))
    assert asked(archlint(*GATE).out) == ["brokers.log.topics.views.partition_key.hottest"]


def test_a_rename_is_not_asked(archlint, setup):
    edit("archlint.yaml", "legacy", "heritage")
    assert asked(archlint(*GATE).out) == []


def test_a_merge_is_not_asked_the_questions_of_the_merged_branch(archlint, setup):
    git("checkout", "-b", "indexed")
    commit(files(setup, INDEX))
    git("checkout", "-")
    commit({"README": "shop"})
    git("merge", "--no-commit", "--no-ff", "indexed")
    assert asked(archlint(*GATE).out) == []


TABLE = """\
resource "aws_dynamodb_table" "rides" {
  name         = "rides"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "ride_id"
  point_in_time_recovery { enabled = true }
}
"""
WITH_INDEX = TABLE.replace("  point_in", '  global_secondary_index { hash_key = "phase" }\n  point_in')
RIDES = """\
archlint: 1
from: auto
system: {name: shop}
flows:
  ride: {entry: web, peak: 4000/s}
services:
  web: {calls: [{to: rides, access: write, idempotency: natural}]}
datastores:
  rides:
    partition_key: {hottest: 0.1%}
"""


@pytest.mark.parametrize("denial", ["", "    indexes: {keys: []}\n"])
def test_an_edit_of_a_deployment_file_is_asked_and_its_answer_blocks(archlint, gate, denial):
    commit(WORKLOADS | {"archlint.yaml": RIDES + denial, "main.tf": TABLE})
    write({"main.tf": WITH_INDEX})
    assert asked(archlint(*GATE).out) == ["datastores.rides.indexes.keys[phase].hottest"]
    assert gate(HOOK) == []
    assert not_judged(gate.report) == ["main.tf"]
    paste(["datastores.rides.indexes.keys[phase].hottest: 60%"])
    archlint("check", "--fix")
    assert codes(gate(HOOK)) == ["LIM170"]


def test_without_a_load_an_index_is_not_asked(gate):
    commit(WORKLOADS | {"main.tf": TABLE})
    write({"main.tf": WITH_INDEX})
    assert gate(*FILES) == []
    assert not_judged(gate.report) == []


COMPOSE = """\
services:
  api: {image: "shop/api:1", ports: ["80:80"], environment: {DATABASE_URL: "postgres://db/shop"}}
  db: {image: "postgres:17", volumes: ["data:/var/lib/postgresql/data"]}
  search: {image: "opensearchproject/opensearch:2", volumes: ["index:/usr/share/opensearch/data"]}
  migrate:
    image: shop/api:1
    command: python manage.py migrate
    environment:
      DATABASE_URL: postgres://db/shop
"""
RESTARTING = COMPOSE.replace("    command:", "    restart: on-failure\n    command:")
SEARCH_URL = "      SEARCH_URL: http://search:9200\n"


@pytest.mark.parametrize(
    ("base", "head"),
    [
        (COMPOSE, RESTARTING),
        (RESTARTING, RESTARTING + SEARCH_URL),
        (COMPOSE, RESTARTING + SEARCH_URL),
        (COMPOSE.partition("  migrate:")[0], RESTARTING),
    ],
    ids=["restart", "new call", "both", "new job"],
)
def test_a_call_that_an_address_suggests_is_not_asked_about(archlint, base, head):
    commit({"compose.yaml": base})
    write({"compose.yaml": head})
    paths = asked(archlint(*GATE, *FILES, "--objective", "99.9%").out)
    assert [path for path in paths if ".calls[" in path] == []


def test_a_call_that_the_manifest_declares_is_no_guess(archlint):
    manifest = "archlint: 1\nfrom: auto\nsystem: {name: shop}\njobs: {migrate: {calls: [db]}}\n"
    commit({"compose.yaml": COMPOSE, "archlint.yaml": manifest})
    write({"compose.yaml": RESTARTING})
    assert "jobs.migrate.calls[db].access" in asked(archlint(*GATE).out)


@pytest.mark.parametrize("value", ["none", "elsewhere"])
def test_the_consumers_field_does_not_hide_a_lost_consumer(gate, setup, value):
    write(files(setup, {"services.worker.consumes": [], "brokers.log.topics.clicks.consumers": value}))
    assert "CHG009" in codes(gate(HOOK))
