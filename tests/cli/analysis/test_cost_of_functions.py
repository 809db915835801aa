"""Three serverless designs, priced apart from the code. A sum is whole, or says what it lacks or assumes.

Prices and tiers are those of Infracost's expected outputs of August 2026, except Firestore's and Cloud Run's, which are
from the price list. Parts of 64KiB and the shortest billed time are as the providers' pricing pages are quoted.
"""

import json
from pathlib import Path

import pytest

from archlint.cli.main import main

pytestmark = pytest.mark.tier("ci")

COUPONS = (Path(__file__).resolve().parents[3] / "fixtures" / "costs" / "coupons.archlint.yaml").read_text()
PHOTOS = """\
archlint: 1
system: {name: photos}
flows: {upload: {entry: api, mean: 100M/month}}
services:
  api:
    technology: cloud-run
    memory: {limit: 1GiB}
    scheduling: {requests: {cpu: 1}}
    capacity: {service_time: 400ms, concurrency: 4}
    calls: [{to: albums, access: read, per_request: 2}]
    publishes: [{to: bus/uploaded, share: 10%, size: 10KiB}]
  resize:
    technology: cloud-functions
    memory: {limit: 1GB}
    capacity: {service_time: 40ms}
    consumes: [bus/uploaded]
    calls: [{to: albums, access: write}]
datastores: {albums: {technology: firestore, size: 200GB}}
brokers: {bus: {technology: pubsub, topics: {uploaded: {}}}}
"""
METERS = """\
archlint: 1
system: {name: meters}
flows: {report: {entry: take, mean: 200M/month}}
services:
  take:
    technology: azure-functions
    memory: {limit: 256MB}
    capacity: {service_time: 20ms}
    publishes: [bus/readings]
  store:
    technology: azure-functions
    memory: {limit: 512MB}
    capacity: {service_time: 300ms}
    consumes: [bus/readings]
brokers: {bus: {technology: service-bus, settings: {sku: basic}, topics: {readings: {}}}}
"""
# Requests are in millions a month.
BILLS = {
    "coupons": {
        "front": 300 * 1.00 + 200 * 0.90,
        "take": 500 * 0.20 + 500 * 0.1 * 0.5 * 16.6667,
        "notify": 500 * 0.20 + 500 * 0.2 * 0.25 * 13.3334,
        "ledger": 500 * (2 + 1) * 0.625 + 500 * 0.125 + 100 * 0.25,  # 2 units for the item, 1 for the index
        "queue": 500 * (2 + 2 + 1) * 0.40,  # send and receive in 2 parts, delete
    },
    "photos": {
        "api": 100 * 0.40 + 100 * 0.4 / 4 * (24 + 2.5),
        "resize": 10 * 0.40 + 10 * 0.1 * (2.5 + 1.4 * 10),  # 40ms are billed as 100ms
        "albums": 200 * 0.30 + 10 * 0.90 + 200 * 0.15,
        "bus": 2 * 10e6 * 10240 / 2**40 * 40,
    },
    "meters": {
        "take": 200 * 0.20 + 200 * 0.1 * 0.25 * 16,  # 20ms are billed as 100ms
        "store": 200 * 0.20 + 200 * 0.3 * 0.5 * 16,
        "bus": 200 * 3 * 0.05,
    },
}


@pytest.fixture
def ask(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    def run(manifest, command="cost", format="json"):
        (tmp_path / "archlint.yaml").write_text(manifest)
        main([command, "--format", format])
        printed = capsys.readouterr().out
        return json.loads(printed) if format == "json" else printed

    return run


def bill_of(system):
    return {price["component"]: price["least"] for price in system["components"]}


@pytest.mark.parametrize("manifest", [COUPONS, PHOTOS, METERS], ids=BILLS)
def test_a_design_costs_what_was_worked_out(ask, manifest):
    (system,) = ask(manifest)["systems"]
    bill = BILLS[system["system"]]
    assert bill_of(system) == pytest.approx(bill, rel=1e-4)
    assert system["usage"] == system["unpriced"] == []
    assert system["flows"][0]["month"] == pytest.approx(sum(bill.values()), rel=1e-4)


@pytest.mark.parametrize(
    ("words", "without", "stated"),
    [
        ("'front' is based on an HTTP API", "api-gateway}", "api-gateway, settings: {tier: http}}"),
        ("'front' is based on an HTTP API", "api-gateway}", "api-gateway, settings: {tier: rest}}"),
        ("'ledger' is based on the on-demand price", "dynamodb,", "dynamodb, mode: on-demand,"),
        ("'ledger' is based on reads of at most 4KiB", "access: read}", "access: read, response: 1KiB}"),
        ("'take' publishes 1 message per request", "size: 100KiB", "size: 100KiB, share: 50%"),
    ],
)
def test_a_choice_is_named_until_the_manifest_makes_it(ask, words, without, stated):
    assert words in ask(COUPONS, format="text")
    assert words not in ask(COUPONS.replace(without, stated), format="text")


def test_the_budget_is_judged_on_the_same_sum(ask):
    (finding,) = (finding for finding in ask(COUPONS, "check")["findings"] if finding["code"] == "DEC004")
    assert finding["exposure"] == pytest.approx(sum(BILLS["coupons"].values()) / 3000, rel=1e-3)
    assert "'take' publishes 1 message per request" in str(finding)


def test_an_assumed_load_does_not_prove_that_the_budget_suffices(ask):
    report = ask(COUPONS.replace("3000 USD", "9000 USD"), "check")
    assert "DEC004" in [gap["code"] for gap in report["not_evaluated"]]


def test_the_known_part_of_a_usage_is_in_the_sum(ask):
    admin = "services:\n  admin: {cost: none, calls: [{to: ledger, access: write, payload: 2KiB}]}\n"
    (system,) = ask(COUPONS.replace("services:\n", admin))["systems"]
    assert bill_of(system)["ledger"] == pytest.approx(BILLS["coupons"]["ledger"])
    assert [(usage["component"], usage["what"]) for usage in system["usage"]] == [("ledger", "writes")]
