"""Each kind of design is chosen where it fits, on each provider, and an answer claims no more than was tried."""

from __future__ import annotations

import datetime
import re
from functools import cache

import pytest
import yaml

from archlint.design.requirements import requirements_of
from archlint.design.result import Design, design
from archlint.engine.request import Request
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.planning.places import known_regions, region_of, round_trip, zones_in
from archlint.knowledge.planning.regions import provider_at
from archlint.report.analysis.design_text import design_text

pytestmark = pytest.mark.tier("ci")

SURGE = "domain: booking, peak: 150/s, surge: 500x, objective: 99.9%, budget: 3000 USD/month"
PARTNER = "peak: 400/s, objective: 99.9%, latency_p99: 300ms, externals: [{name: post, latency_p99: 2s LATER}]"
WALLETS = "domain: wallet, peak: 2k/s, latency_p99: 15ms, regions: [us-west-2, ap-south-1]"
KINDS = {
    "functions": ("peak: 3/s, mean: 1/m, data: 100MB, objective: 99.9%", {"AWS Lambda", "Amazon DynamoDB"}),
    "functions of Azure": (
        "domain: notifications, peak: 20/s, mean: 1/s, provider: azure, externals: [{name: sms, later: true}]",
        {"Azure Functions", "Azure Cosmos DB serverless", "Azure Service Bus"},
    ),
    "an edge": ("domain: wiki, peak: 3k/s, surge: 30x, objective: 99.9%", {"CloudFront"}),
    "a waiting room": (f"{SURGE}, excess: wait", {"a waiting room in CloudFront", "2 x db.t4g.small"}),
    "shedding": (f"{SURGE}, excess: shed, provider: gcp", {"load shedding", "Cloud SQL for PostgreSQL"}),
    "a partner later": (PARTNER.replace(" LATER", ", later: true"), {"Amazon SQS"}),
    "home regions": (
        "domain: crm, peak: 9k/s, objective: 99.9%, latency_p99: 80ms, regions: [eastus2, japaneast]",
        {"a home region for each record", "Azure Database for PostgreSQL"},
    ),
    "files and cold data": (
        "domain: crm, peak: 900/s, data: 40TB, files: 30TB, cold: 9.9TB, objective: 99.9%, provider: gcp",
        {"Cloud Storage behind Cloud CDN", "Cloud Storage, COLDLINE"},
    ),
    # 300,000 in 60s are 5,000/s, and 200/s of messages; 5 machines of 1,230/s are left with one of three zones lost.
    "connections": ("domain: chat, peak: 2k/s, connections: 300k, objective: 99.9%", {"9 x m8g.xlarge"}),
    "a named store": ("domain: feed, peak: 5k/s, objective: 99.9%, stores: [cassandra]", {"Cassandra"}),
    "excluded stores": ("peak: 90/s, objective: 99.9%, exclude: [rds, self-hosted]", {"Amazon Aurora PostgreSQL"}),
    "a lost region": ("domain: bank, peak: 2k/s, objective: 99.999%, rpo: 0s, provider: gcp", {"Spanner"}),
}


@cache
def designed(text: str) -> Design:
    asked, document = requirements_of(f"{{{text}}}".encode(), "requirements.yaml")
    assert asked is not None, document.problems
    return design(asked, Request(datetime.date(2026, 12, 1)))


def unwrapped_answer(text: str) -> str:
    return " ".join(design_text(designed(text)).split())


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("kind", KINDS)
def test_each_kind_is_chosen_where_it_fits(kind: str) -> None:
    text, options = KINDS[kind]
    found = designed(text)
    assert found.proposal is not None
    assert options <= {part.option for part in found.proposal.parts}
    objective = re.search(r"objective: ([\d.]+)%", text)
    is_above_slas = objective is not None and float(objective[1]) > 100 * found.proposal.at_slas
    balancer = Catalogue().technology("cloud-load-balancing")
    lacks_sla = balancer.slug in found.manifest and all(limit.kind != "sla" for limit in balancer.limits)
    still_open = ["objective"] * (is_above_slas or lacks_sla) + ["budget"] * ("wait" in text)
    assert [row.constraint for row in found.validation if row.verdict != "met"] == still_open
    warnings = [one for one in found.warnings if not (is_above_slas and "LAW102" in one)]
    assert [one for one in warnings if "LAW123" not in one] == [], "only a built system can test its failover"
    assert [one for one in found.rejected if re.search(r"\([A-Z]{3}\d{3}\)$", one.reason)] == []
    assert all(Catalogue().block(name) for name in (*found.primitives, *found.patterns))
    assert found.proposal.cost == pytest.approx(found.proposal.people + sum(one.cost for one in found.bill), abs=3)
    assert "us-east-1" in found.manifest or not re.search("Amazon|AWS", found.manifest)


@pytest.mark.parametrize(
    ("text", "key"),
    [
        (SURGE, "`excess: wait`"),
        (PARTNER.replace(" LATER", ""), "`later: true`"),
        (WALLETS.replace("15ms", "60ms"), "`home_regions: true`"),
        ("peak: 9/s, data: 90TB, budget: 4000 USD/month", "`files`"),
    ],
)
def test_what_was_not_tried_is_not_called_impossible(text: str, key: str) -> None:
    said = unwrapped_answer(text)
    assert said.startswith("No design found. None of the designs archlint tried meets")
    assert key in said


def verdicts(text: str) -> dict[str, str]:
    return {
        row.asked if row.constraint == "requires" else row.constraint: row.verdict for row in designed(text).validation
    }


def test_an_edge_answers_what_keys_and_lifetime_allow() -> None:
    """100/s over a million answers: 0.006 more requests for one in a minute, and 8.64 in a day."""
    text = "writes: 0/s, reads: 100/s, mean: 100/s, cacheable: 100%, data: 1GB"
    assert "would have a hit ratio of 0.6%" in unwrapped_answer(text)
    assert {"pages", "max_age"} <= set(designed(text).ask)
    assert "serves 89.6/s at a hit ratio of 90%" in unwrapped_answer(f"{text}, max_age: 1d")


def test_the_latency_of_requests_is_not_that_of_delivery() -> None:
    found = verdicts("domain: chat, peak: 200/s, connections: 9k, latency_p99: 300ms")
    assert (found["latency_p99"], found["delivery"]) == ("met", "open")


def test_a_queue_does_not_order_what_readers_get_from_the_store() -> None:
    assert verdicts("domain: chat, peak: 400/s, requires: [PerKeyOrder]")["PerKeyOrder"] == "open"


def test_copies_that_come_later_lose_writes() -> None:
    text = "domain: feed, peak: 900/s, objective: 99.95%, stores: [bigtable], regions: [us-east1]"
    assert "rpo: {zone: 1s}" in designed(text).manifest


def test_a_managed_store_counts_like_one_of_your_own() -> None:
    assert "technology: rds" in designed("domain: crm, peak: 500/s, objective: 99.95%").manifest


def test_a_waiting_room_is_named_as_without_a_price() -> None:
    assert any("waiting room" in one for one in designed(KINDS["a waiting room"][0]).unpriced)


def test_many_partitions_get_room_for_chance() -> None:
    """Each of 100 gets 4 writes of 5 units a second, and four deviations are 8 more: 60 units."""
    assert (
        "throughput: 6000"
        in designed("writes: 400/s, data: 5TB, stores: [cosmos-db], regions: [eastus2, westus2]").manifest
    )


def test_what_physics_forbids() -> None:
    """Half a round trip of more than 200ms is longer than a write and a read of 15ms each."""
    assert unwrapped_answer(f"{WALLETS}, home_regions: false").startswith(
        "No design can meet `domain` and `latency_p99` together. A write takes 109ms to reach another region"
    )


def test_a_balancer_has_two_zones_where_the_rest_has_one() -> None:
    manifest = yaml.safe_load(designed("peak: 20/s, regions: [eu-west-1b]").manifest)
    assert manifest["services"]["api"]["zones"] == ["eu-west-1b"]
    assert manifest["networks"]["edge"]["zones"] == ["eu-west-1a", "eu-west-1b"]


def test_a_far_store_gets_no_huge_pools() -> None:
    found = designed("domain: bank, peak: 90k/s, rpo: 0s, regions: [us-west-2, eu-west-1, ap-south-1]")
    assert 50 < max(map(int, re.findall(r"pool: \{size: (\d+)", found.manifest))) < 500


def test_an_unknown_domain_is_a_question() -> None:
    found = designed("peak: 20/s, domain: quux")
    assert [row.verdict for row in found.validation if row.constraint == "domain"] == ["open"]
    assert "`quux` isn't recognised" in found.questions[-1]


def test_every_region_has_a_provider_zones_and_round_trips() -> None:
    for region in known_regions():
        assert provider_at(region) is not None
        assert {region_of(zone) for zone in zones_in(region)} == {region}
        assert 0 < round_trip(region, "sa-east-1") < 0.5 or region == "sa-east-1"


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("regions: [eu-west-1, westeurope]", "`westeurope` is not on AWS"),
        ("regions: [europe-west7]", "archlint doesn't know the Google Cloud region `europe-west7`"),
        ("provider: ibm", "must be aws or gcp or azure"),
        ("stores: [mysql]", "can't size `mysql`"),
        ("stores: [postgres]", "did you mean `postgresql`"),
        ("stores: [spanner]", "can't size `spanner` on AWS"),
        ("stores: [rds], exclude: [postgresql]", "rules out every datastore"),
        ("excess: wait", "`excess` requires `surge`"),
        ("data: 1TB, files: 2TB", "parts of `data`"),
        ("externals: [{name: a, later: soon}]", "must be true or false"),
    ],
)
def test_keys_that_are_not_right(text: str, said: str) -> None:
    found, document = requirements_of(f"{{peak: 5/s, {text}}}".encode(), "r.yaml")
    assert found is None
    assert any(said in problem.message for problem in document.problems)
