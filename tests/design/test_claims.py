"""A design claims only what it knows: its consumers keep up, and what an assumption decides is shown."""

import datetime
import random
import re

import pytest
import yaml

from archlint.design.drafting.manifest import manifest_of
from archlint.design.offers import Offers
from archlint.design.requirements import requirements_of
from archlint.design.result import design
from archlint.design.scoring import Scorer, misses_without_analysis
from archlint.design.search import Search
from archlint.design.writing import manifest_text
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.manifest.units import parse_duration
from archlint.plugin import INFO
from archlint.report.analysis.design_text import design_text

pytestmark = pytest.mark.tier("ci")

TODAY = datetime.date(2026, 12, 1)


def asked_in(text):
    asked, document = requirements_of(text.encode(), "requirements.yaml")
    assert asked is not None, document.problems
    return asked


def designed(text):
    return design(asked_in(text), Request(TODAY))


@pytest.mark.tier("ci", one_in=8)
@pytest.mark.parametrize("seed", range(30))
def test_the_consumers_of_each_broker_keep_up(seed):
    dice = random.Random(seed)
    rate = dice.choice([40, 300, 1000, 6000, 30_000])
    asked = asked_in(
        f"writes: {rate}/s\nobjective: 99.9%\nprovider: {dice.choice(['aws', 'gcp', 'azure'])}\n"
        f"externals: [{{name: carrier, latency_p99: {dice.choice(['100ms', '1s', '4s'])}, later: true}}]\n"
        + dice.choice(["", "requires: [PerKeyOrder]", "reads: 90/s\nsearches: 50/s", "domain: iot"])
    )
    plans = Search(asked, Scorer(TODAY, Offers())).plans
    # A log that is refused for its many partitions has to keep up too: else that reason would be wrong.
    plans = [plan for plan in plans if all("partitions x" in miss.reason for miss in misses_without_analysis(plan))]
    cheapest = {plan.choice.broker.name: plan for plan in reversed(plans)}
    assert any(plan.log for plan in cheapest.values())
    for plan in cheapest.values():
        text = manifest_text(manifest_of(plan), ())
        manifest = yaml.safe_load(text)
        for consume in (
            consume for service in manifest["services"].values() for consume in service.get("consumes", ())
        ):
            busy = rate * parse_duration(consume["processing"]["mean"]) / consume["batch"]
            assert manifest["brokers"]["log"]["topics"][consume["group"]].get("partitions", busy + 1) > busy
        checks = ("LAW020", "LAW080", "LAW13", "LIM")
        report = run(Request(TODAY, ("-",), stdin=text.encode(), select=checks))
        of_messages = [
            finding for finding in report.findings if finding.component.startswith(("log", "worker", "retrier"))
        ]
        assert [finding.message for finding in of_messages if finding.severity > INFO] == []


def test_one_order_for_all_needs_one_consumer_that_is_fast_enough():
    found = designed("writes: 50/s\nrequires: [TotalOrder]\nexternals: [{name: carrier, latency_p99: 1s, later: true}]")
    assert found.outcome == "impossible"
    assert "its only consumer handles 3.97/s (252ms each)" in " ".join(design_text(found).split())


@pytest.mark.parametrize(("budget", "verdict"), [(4000, "open"), (12_000, "met")])
def test_a_budget_is_open_while_answers_to_the_internet_may_exceed_it(budget, verdict):
    """900/s x 40kB are 95 TB a month, at 0.07 to 0.09 USD a GB."""
    found = designed(f"domain: saas\nreads: 2000/s\nwrites: 5/s\nmean: 900/s\nrecord: 40kB\nbudget: {budget} USD/month")
    assert [row.verdict for row in found.validation if row.constraint == "budget"] == [verdict]


@pytest.mark.parametrize(
    ("more", "obligation"),
    [
        ("budget: 180 USD/month", "NAT gateways (73 USD)"),
        ("budget: 900 USD/month\nexternals: [{name: sms, later: true}]", "the fees for 'sms'"),
        ("budget: 250 USD/month", None),
    ],
)
def test_a_budget_needs_room_for_what_the_cost_leaves_out(more, obligation):
    """The design costs about 130 USD. Two gateways with an address each cost 2 x 730h x 0.05 USD."""
    found = designed(f"domain: saas\npeak: 5/s\ndata: 5GB\nobjective: 99.5%\n{more}")
    (row,) = (row for row in found.validation if row.constraint == "budget")
    assert row.verdict == ("open" if obligation else "met")
    assert obligation is None or obligation in row.obligation


@pytest.mark.parametrize(("rate", "fits"), [(100, True), (2000, False)])
def test_deferred_calls_count_against_the_rate_of_a_queue(rate, fits):
    asked = asked_in(f"provider: azure\nwrites: {rate}/s\nexternals: [{{name: sms, later: true}}]")
    queued = (plan for plan in Search(asked, Scorer(TODAY, Offers())).plans if plan.log is None)
    assert any(not any(misses_without_analysis(plan)) for plan in queued) == fits


def test_a_cheaper_design_that_an_assumption_rules_out_is_shown():
    text = "domain: saas\nwrites: 200/s\nreads: 400000/s\nobjective: 99.999%\n"
    found = designed(text)
    near = found.near_miss
    assert near.proposal.cost < 0.9 * found.proposal.cost
    assumed, enough = map(parse_duration, re.search(r"assumed (\S+), but (\S+) would pass", near.measure[0]).groups())
    assert assumed - enough == pytest.approx((0.99999 - near.proposal.availability) * 365.25 * 86400, rel=0.05)
    assert "Only an assumption rules out a cheaper design" in design_text(found)


def test_an_sla_is_no_assumption():
    assert designed("domain: saas\npeak: 500/s\nobjective: 99.9%").near_miss is None


@pytest.mark.parametrize(
    ("provider", "says"),
    [("azure", "the recommended maximum per Kafka cluster is 200,000"), ("gcp", "Pub/Sub: fed by")],
)
def test_no_design_has_more_partitions_than_kafka_recommends(provider, says):
    """30,000/s x 1s x 1.5 to catch up x 1.5 for a lost zone x 3 replicas are 202,500."""
    found = designed(
        f"writes: 30000/s\nobjective: 99.9%\nprovider: {provider}\n"
        "externals: [{name: carrier, latency_p99: 4s, later: true}]"
    )
    assert "kafka" not in found.manifest
    assert says in " ".join(design_text(found).split())


@pytest.mark.parametrize(("store", "limit"), [("cosmos-db", 20e9), ("scylladb", 1000 * 2**20), ("cassandra", 100e6)])
def test_the_hottest_key_that_a_design_allows_fits_its_partition(store, limit):
    found = designed(f"writes: 200/s\ndata: 300TB\nprovider: azure\nstores: [{store}]")
    hottest = yaml.safe_load(found.manifest)["datastores"]["store"]["partition_key"]["hottest"]
    assert 0 < float(hottest.rstrip("%")) / 100 * 300e12 < limit
