"""Messages that were handled must still be handled, or no longer be sent."""

from __future__ import annotations

import re

import pytest

from tests.support.gate.consumers import CONSUME, LOADED, PUBLISH, SHOP, WORKER
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.traffic import LIVE, deployment, shown
from tests.support.teams import STOCK

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

FILE = "archlint.yaml"
FANNED_OUT = SHOP.replace("to: queues/parcels", "to: news/orders").replace(
    ", spare: {}}", "}, depends_on: [news/orders]"
)
FANNED_OUT += "  news: {technology: sns, topics: {orders: {}}}\n"
CHANGES = {
    "the worker goes": (SHOP, [(WORKER, "")], ["queues/parcels"]),
    "its consume goes": (SHOP, [(CONSUME, "")], ["queues/parcels"]),
    "the topic is renamed too": (SHOP, [(WORKER, ""), ("parcels", "boxes")], ["queues/boxes"]),
    "only the consumer moves": (SHOP, [("from: queues/parcels", "from: queues/spare")], ["queues/parcels"]),
    "only the publisher moves": (SHOP, [("to: queues/parcels", "to: queues/spare")], ["queues/spare"]),
    "a load fills it": (LOADED, [(WORKER, "")], ["queues/parcels"]),
    "a subscription fills it": (FANNED_OUT, [(WORKER, "")], ["queues/parcels"]),
    "the publisher stops too": (SHOP, [(WORKER, ""), (PUBLISH, "")], []),
    "both move": (SHOP, [("queues/parcels", "queues/spare")], []),
    "another worker takes over": (SHOP, [("packer", "robot"), ("replicas: 2", "technology: lambda")], []),
    "another worker stays": (SHOP.replace(WORKER, WORKER + WORKER.replace("packer", "robot")), [(WORKER, "")], []),
    "it never had one": (SHOP.replace(WORKER, ""), [(", spare: {}", "")], []),
    "a second publish comes first": (SHOP, [("outbox}", "outbox}, {to: queues/spare, via: outbox}")], []),
}


@pytest.mark.parametrize("name", CHANGES)
def test_a_filled_topic_keeps_a_consumer(gate, name):
    base, edits, topics = CHANGES[name]
    commit({FILE: base})
    for old, new in edits:
        edit(FILE, old, new)
    found = [(finding["code"], re.findall(r"'(queues/\w+)'", finding["message"])) for finding in gate()]
    assert found == [("CHG009", [topic]) for topic in topics]


@pytest.mark.parametrize(("load", "expected"), [("", ("CHG009", "warning")), (", rate: 5/s", ("LAW133", "error"))])
def test_a_last_consumer_that_is_scaled_to_0_gets_only_the_worse_finding(gate, load, expected):
    commit({FILE: SHOP.replace(", peak: 10/s", "").replace("via: outbox", f"via: outbox{load}")})
    edit(FILE, "replicas: 2", "replicas: 0")
    assert [(finding["code"], finding["severity"]) for finding in gate()] == [expected]


def test_the_stop_can_be_accepted_as_its_fix_says(gate):
    commit({FILE: SHOP})
    edit(FILE, WORKER, "")
    (finding,) = gate("--allow-new-ignores")
    comment = finding["remedy"].split("`")[-2].replace("REASON", "a partner reads the queue now")
    edit(FILE, "brokers:", f"{comment}\nbrokers:")
    assert gate("--allow-new-ignores") == []


@pytest.mark.parametrize("has_other_consumer", [False, True])
def test_the_publishers_and_consumers_of_other_teams_count(company, has_other_consumer):
    stock = STOCK.replace("    latency:", "    consumes: [billing/bus/orders]\n    latency:")
    company.set_up(files={"stock/archlint.yaml": stock} if has_other_consumer else {})
    company.edit("billing/archlint.yaml", "    consumes: [{from: bus/orders}]\n", "")
    messages = [finding["message"] for finding in company.gate("billing")]
    expected = (
        "'bus/orders' is no longer consumed by 'mailer' and has no other consumer. "
        "Messages from 'shop/web' keep arriving and will never be processed"
    )
    assert messages == ([] if has_other_consumer else [expected])


@pytest.mark.parametrize(
    ("access", "blocking"), [(", access: read", []), (", access: write", ["CHG009"]), ("", ["CHG009"])]
)
def test_only_a_reading_call_replaces_a_consumer(gate, access, blocking):
    commit({FILE: SHOP})
    edit(FILE, CONSUME, f", calls: [{{to: queues/parcels, timeout: 1s{access}}}]")
    assert [finding["code"] for finding in gate("--select", "CHG009")] == blocking


QUEUE = 'resource "aws_sqs_queue" "parcels" { name = "parcels" }\n'
FUNCTION = """resource "aws_lambda_function" "packer" {}
resource "aws_lambda_event_source_mapping" "packer" {
  event_source_arn = aws_sqs_queue.parcels.arn
  function_name = aws_lambda_function.packer.arn
}
"""
PUBLISHER = LIVE + "services:\n  web: {publishes: [parcels/parcels]}\n"
DECLARED = "  packer: {consumes: [parcels/parcels]}\n"
ELSEWHERE = "brokers:\n  parcels: {technology: sqs, deployed: elsewhere, topics: {parcels: {}}}\n"
LIVE_CHANGES = {
    "deleted from both": ("", "", ["CHG009"]),
    "deleted from the files": ("", DECLARED, ["CHG009", "MAN022"]),
    "renamed in the files": (deployment("packer-new", 3), DECLARED, ["MAN022"]),
    "moved elsewhere": ("", DECLARED.replace("{", "{deployed: elsewhere, "), []),
    "scaled to 0": (deployment("packer", 0), DECLARED, ["CHG009"]),
    "scaled to 0 beside a manifest edit": (deployment("packer", 0), DECLARED + "# paused\n", ["CHG009"]),
}


@pytest.mark.parametrize(("queue", "broker"), [(QUEUE, ""), ("", ELSEWHERE)], ids=["imported", "declared"])
@pytest.mark.parametrize("name", LIVE_CHANGES)
def test_a_live_manifest_reports_a_lost_consumer_once(gate, name, queue, broker):
    worker, entry, expected = LIVE_CHANGES[name]
    web = deployment("web", 2)
    commit({"main.tf": queue, "k8s/app.yaml": web + deployment("packer", 3), FILE: PUBLISHER + DECLARED + broker})
    write({"k8s/app.yaml": web + worker, FILE: PUBLISHER + entry + broker})
    assert sorted(finding["code"] for finding in gate()) == expected
    assert not shown(gate.report, "CHG008")


@pytest.mark.parametrize("entry", ["", DECLARED])
def test_a_declared_publisher_needs_its_imported_consumer(gate, entry):
    commit({"main.tf": QUEUE + FUNCTION, "k8s/app.yaml": deployment("web", 2), FILE: PUBLISHER + entry})
    write({"main.tf": QUEUE, FILE: PUBLISHER})
    assert [finding["code"] for finding in gate()] == ["CHG009"]


@pytest.mark.parametrize(("load", "files"), [("50/s", ["main.tf"]), ("0/s", [])])
def test_a_declared_load_needs_its_imported_consumer(gate, load, files):
    manifest = LIVE + f"brokers:\n  parcels: {{topics: {{parcels: {{load: {load}}}}}}}\n"
    commit({"main.tf": QUEUE + FUNCTION, "k8s/app.yaml": deployment("web", 2), FILE: manifest})
    write({"main.tf": QUEUE})
    assert [finding["file"] for finding in gate() if finding["code"] == "CHG009"] == files
