"""A newly declared value documents a risk and anything else is a change, in hand-written and live manifests."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from tests.support.gate.cited_code import origin_lines_in
from tests.support.gate.documented_risks import (
    BANK,
    CHANGES,
    CONSUMER,
    GATE,
    HOOK,
    LIVE,
    NO_BACKUP,
    PUBLIC_WEB,
    RATES,
    RETRIES,
    WORKLOADS,
    files,
)
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import codes

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


NEWLY_DECLARED_VALUES = {
    "no backup": (NO_BACKUP, "OPS010"),
    "no backup, through defaults": ({"defaults.store.backup": "none"}, "OPS010"),
    "no backup, with an alias": (NO_BACKUP | {"datastores.orders.technology": "postgres"}, "OPS010"),
    "no backup, beside a harmless change": (NO_BACKUP | {f"{RATES}.timeout": "1900ms"}, "OPS010"),
    "no failover": ({"datastores.orders.failover": "none"}, "LAW120"),
    "capacity": ({"services.web.capacity.per_replica": "10/s"}, "LAW130"),
    "retries of outside clients": ({"flows.buy.retries.attempts": 3}, "PRM070"),
    "no deduplication": (
        {
            f"{CONSUMER}.dedupe": "none",
            f"{CONSUMER}.duplicates": "harmful",
            "brokers.events.topics.placed.delivery": "at-least-once",
        },
        "PRM072",
    ),
    "backoff of existing retries": ({f"{RATES}.retries.backoff": "none"}, "PRM080"),
    "a provider's rate limit": ({"externals.bank.rate_limit": "10/s"}, "LIM009"),
}


def documented(report: dict) -> list[str]:
    listed = (finding for finding in report["findings"] if finding["fingerprint"] in report["since"]["revealed"])
    serious = (finding for finding in listed if finding["severity"] != "info")
    return codes([finding for finding in serious if "documents" in finding["suppressed"]["reason"]])


@pytest.fixture(params=["hand-written", "live"])
def setup(request):
    commit(files(request.param))
    return request.param


@pytest.mark.parametrize("name", NEWLY_DECLARED_VALUES)
def test_a_newly_declared_value_passes_and_is_listed(gate, setup, name):
    values, code = NEWLY_DECLARED_VALUES[name]
    write(files(setup, values))
    assert codes(gate(HOOK)) == []
    assert code in documented(gate.report)
    assert gate.report["since"]["fixed"] == []


@pytest.mark.parametrize("name", CHANGES)
def test_a_change_blocks_and_names_its_cause(gate, setup, name):
    values, code = CHANGES[name]
    write(files(setup, values))
    blocking = gate(HOOK)
    assert code in codes(blocking)
    assert all(finding["edits"] for finding in blocking)


def test_without_the_flag_a_newly_declared_value_passes_only_in_a_live_manifest(gate, setup):
    write(files(setup, NO_BACKUP))
    assert codes(gate()) == {"hand-written": ["OPS010"], "live": []}[setup]


def test_a_newly_declared_value_does_not_excuse_a_change_in_the_same_commit(gate, setup):
    write(files(setup, NO_BACKUP | RETRIES))
    assert "PRM070" in codes(gate(HOOK))
    assert documented(gate.report) == ["OPS010"]


def test_a_value_that_settings_gave_is_not_a_newly_declared_value(gate, setup):
    configured = {"datastores.orders.settings.max_connections": 200}
    commit(files(setup, configured))
    write(files(setup, configured | {"datastores.orders.connections.max": 20}))
    assert "LAW022" in codes(gate(HOOK))


def test_a_number_that_replaces_another_is_not_a_newly_declared_value(gate, setup):
    commit(files(setup, {f"{RATES}.share": "50%", f"{RATES}.timeout": "2s"}))
    write(files(setup, {f"{RATES}.rate": "900/s", f"{RATES}.timeout": "2s"}))
    assert "LIM009" in codes(gate(HOOK))


@pytest.mark.parametrize(("name", "is_blocked"), [("rates", False), ("cards", True)])
def test_a_first_technology_is_a_newly_declared_value_only_under_the_same_name(gate, setup, name, is_blocked):
    writing = {f"{RATES}.access": "write"}
    commit(files(setup, writing))
    write(files(setup, writing | {"externals.rates.technology": "stripe", f"{RATES}.idempotency": "none"}))
    edit("archlint.yaml", "rates", name)
    assert ("PRM070" in codes(gate(HOOK))) == is_blocked
    assert ("PRM070" in documented(gate.report)) != is_blocked


def test_a_first_safeguard_counts_as_a_fix(gate, setup):
    write(files(setup, {f"{CONSUMER}.dedupe.by": "order_id"}))
    assert gate(HOOK) == []
    assert codes(gate.report["since"]["fixed"]) == ["PRM072"]


def test_no_origin_is_offered_for_first_retries(archlint, setup):
    write(files(setup, RETRIES | {f"{BANK}.retries.backoff": "none"}))
    result = archlint(*GATE)
    assert result.code == 1
    assert "`retries` on 'web' -> 'bank' is set to {attempts: 3" in " ".join(result.out.split())
    assert not origin_lines_in(result.out)


@pytest.mark.parametrize("name", ["new call", "hedge", "acks"])
def test_no_origin_is_offered_for_other_changes(archlint, setup, name):
    write(files(setup, CHANGES[name][0]))
    result = archlint(*GATE)
    assert result.code == 1
    assert "origins" not in result.out


@pytest.mark.parametrize("form", ["text", "concise", "full", "markdown"])
def test_a_documented_risk_is_counted_and_not_folded(archlint, setup, form):
    write(files(setup, NO_BACKUP))
    result = archlint(*GATE, "--format", form)
    unfolded = result.out.partition("<details")[0]
    assert result.code == 0
    assert "1 existing risk to confirm" in unfolded
    assert "OPS010" in unfolded
    assert unfolded.count("OPS010") == 1
    assert "needs review" in unfolded.lower()
    assert re.search(r"Changed: \S*backup is new|`backup` on 'orders' is set to none", " ".join(unfolded.split()))
    assert ("Fix:" in result.out) == (form != "text")


def test_a_report_of_documented_risks_can_be_overwritten(archlint, setup):
    write(files(setup, NO_BACKUP))
    assert [archlint(*GATE, "--output", "../report.txt").code for _ in range(2)] == [0, 0]


def test_a_documented_risk_is_annotated(archlint, setup):
    write(files(setup, NO_BACKUP))
    assert re.search(r"(?m)^::warning file=archlint.yaml,line=\d+.*OPS010", archlint(*GATE, "--format", "github").out)


def test_not_checked_names_only_what_the_change_touches(archlint, setup):
    write(files(setup, CHANGES["new component"][0]))
    not_checked = archlint(*GATE, "--format", "full").out.partition("Not checked:")[2]
    assert set(re.findall(r"'(\w+)'", not_checked)) == {"carts"}


CALLS_WORKER = "            - name: WORKER_URL\n              value: http://worker\n"


def test_naming_an_inferred_flow_fills_in_its_load(gate):
    commit({"archlint.yaml": LIVE, "k8s/web.yaml": PUBLIC_WEB})
    write({"archlint.yaml": LIVE + "flows:\n  buy: {entry: web, peak: 50/s}\n"})
    assert gate() == []
    assert documented(gate.report) == ["LAW130"]


def test_a_newly_declared_value_on_a_call_passes_only_if_the_files_had_the_call(gate):
    calling = {"k8s/web.yaml": PUBLIC_WEB.replace("env:\n", f"env:\n{CALLS_WORKER}")}
    answered = {"archlint.yaml": LIVE + "    calls: [{to: worker, timeout: none}]\n"}
    commit(WORKLOADS | {"archlint.yaml": LIVE, "k8s/web.yaml": PUBLIC_WEB})
    write(calling | answered)
    blocking = gate(HOOK)
    assert "PRM092" in codes(blocking)
    assert {cause["name"] for finding in blocking for cause in finding["edits"]} == {"web.calls.worker"}
    commit({"archlint.yaml": LIVE})
    write(answered)
    assert gate(HOOK) == []
    assert documented(gate.report) == ["PRM092"]


def test_a_first_value_in_a_deployment_file_is_a_change(gate):
    commit({"archlint.yaml": LIVE, "k8s/web.yaml": PUBLIC_WEB})
    write({"archlint.yaml": LIVE + "    startup: 5s\n"})
    edit("k8s/web.yaml", "  replicas: 3\n", "  replicas: 3\n  strategy: {type: Recreate}\n")
    assert gate(HOOK) != []
    assert documented(gate.report) == []


def test_a_newly_declared_value_passes_in_every_production_environment(gate):
    single = PUBLIC_WEB.replace("replicas: 3", "replicas: 1")
    without_slo = LIVE.replace(", slo: 99.9%", "")
    commit({"archlint.yaml": without_slo, "prod-eu/web.yaml": PUBLIC_WEB, "prod-us/web.yaml": single})
    write({"archlint.yaml": LIVE})
    edit("prod-us/web.yaml", "web:1", "web:2")
    assert gate() == []
    assert "LAW120" in documented(gate.report)


def test_a_newly_declared_value_that_overloads_another_team_is_listed_at_the_own_line(gate):
    ledger = "{replicas: 3, load: {peak: 10/s}, capacity: {per_replica: 20/s}}"
    shop = "flows:\n  buy: {entry: web}\nservices:\n  web: {calls: [{to: billing/ledger, timeout: 1s}]}\n"
    commit({"billing/archlint.yaml": f"archlint: 1\nsystem: {{name: billing}}\nservices:\n  ledger: {ledger}\n"})
    commit({"shop/archlint.yaml": f"archlint: 1\nsystem: {{name: shop}}\n{shop}"})
    edit("shop/archlint.yaml", "entry: web", "entry: web, peak: 55/s")
    assert codes(gate()) == ["LAW130"]
    assert gate(HOOK) == []
    assert documented(gate.report) == ["LAW130"]
    (overload,) = (finding for finding in gate.report["findings"] if finding["code"] == "LAW130")
    assert Path(overload["file"]) == Path("shop/archlint.yaml")


TABLE = {"datastores.carts": {"technology": "dynamodb", "load": {"writes": "3000/s"}}}
INDEXES = "datastores.carts.indexes.keys"


@pytest.mark.parametrize(("denial", "blocking"), [({}, []), ({INDEXES: []}, ["LIM170"])])
def test_an_empty_list_is_not_a_newly_declared_value(gate, setup, denial, blocking):
    commit(files(setup, TABLE | denial))
    write(files(setup, TABLE | {INDEXES: [{"name": "day", "grows": "each-period"}]}))
    assert codes(gate(HOOK)) == blocking
    assert "LIM170" in codes(gate.report["findings"])


QUEUE = {"main.tf": 'resource "aws_sqs_queue" "photos" { name = "photos" }\n'}
ADDRESS = "name: MODE, value: live", 'name: QUEUE_URL, value: "https://sqs.eu-west-1.amazonaws.com/111122223333/photos"'
CONSUMES = LIVE + "  worker:\n    consumes: [{from: photos/photos, dedupe: none, duplicates: harmful}]\n"


@pytest.mark.parametrize("address", ["old", "new", "hidden"])
def test_a_declared_link_is_a_newly_declared_value_only_if_the_base_files_suggested_it(gate, address):
    with_address = {"k8s/worker.yaml": WORKLOADS["k8s/worker.yaml"].replace(*ADDRESS)}
    commit(WORKLOADS | QUEUE | {"archlint.yaml": LIVE} | (with_address if address == "old" else {}))
    write({"archlint.yaml": CONSUMES} | (with_address if address == "new" else {}))
    assert ("PRM072" in codes(gate(HOOK))) == (address != "old")
    assert ("PRM072" in documented(gate.report)) == (address == "old")


def test_a_confirmed_link_does_not_excuse_overriding_a_safe_default(gate):
    worker = WORKLOADS["k8s/worker.yaml"].replace(*ADDRESS)
    commit(WORKLOADS | QUEUE | {"archlint.yaml": LIVE, "k8s/worker.yaml": worker})
    write({"archlint.yaml": CONSUMES.replace("dedupe: none", "lease: 1s, processing: {p99: 10s}")})
    assert "PRM074" in codes(gate(HOOK))


DUAL_WRITE = """\
Transform: AWS::Serverless-2016-10-31
Resources:
  orders: {Type: "AWS::Serverless::SimpleTable"}
  events: {Type: "AWS::SQS::Queue"}
  web:
    Type: AWS::Serverless::Function
    Properties:
      Policies:
        - DynamoDBWritePolicy: {TableName: !Ref orders}
        - SQSSendMessagePolicy: {QueueName: !GetAtt events.QueueName}
"""


def test_declaring_a_link_that_the_files_show_documents_its_risk_and_dropping_it_is_no_fix(gate):
    flow = "flows:\n  buy: {entry: web, slo: 99.9%}\n"
    manifest = LIVE.replace("capacity: {per_replica: 10/s}", "calls: [{to: orders, access: write}]")
    commit({"template.yaml": DUAL_WRITE, "archlint.yaml": manifest + flow})
    write({"archlint.yaml": manifest + "    publishes: [events/events]\n" + flow})
    assert gate() == []
    assert documented(gate.report) == ["PRM190"]
    commit({"README": "declared"})
    write({"archlint.yaml": manifest + flow})
    assert gate() == []
    assert gate.report["since"]["fixed"] == []
    assert [finding["code"] for finding in gate.report["since"]["no_longer_judged"]] == ["PRM190"]
