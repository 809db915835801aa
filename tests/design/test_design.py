"""Designs for a thousand to a billion users: what is asked is judged and met, and the check finds no error."""

from __future__ import annotations

import datetime
import re
from functools import cache
from pathlib import Path

import pytest
from msgspec.structs import replace

from archlint.analysis.formulas.pareto import front
from archlint.design.capabilities import IN_CODE, MEANS
from archlint.design.offers import Offers
from archlint.design.requirements import Requirements, requirements_of
from archlint.design.result import Design, design
from archlint.design.scoring import Scorer
from archlint.design.search import Search
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.plugin import ERROR, WARNING

pytestmark = pytest.mark.tier("ci")

ROOT = Path(__file__).resolve().parents[2]
FILES = sorted((ROOT / "fixtures" / "requirements").glob("*.requirements.yaml"))
TODAY = datetime.date(2026, 12, 1)


def asked_in(text: str) -> Requirements:
    found, document = requirements_of(text.encode(), "requirements.yaml")
    assert found is not None, document.problems
    return found


def designed(asked: Requirements, alternatives: int = 0) -> Design:
    return design(asked, Request(TODAY), alternatives)


@cache
def design_in(name: str) -> Design:
    return designed(asked_in((ROOT / "fixtures" / "requirements" / f"{name}.requirements.yaml").read_text("utf-8")))


@cache
def scorer() -> Scorer:
    return Scorer(TODAY, Offers())


def option(found: Design, kind: str) -> str:
    assert found.proposal is not None
    return next((part.option for part in found.proposal.parts if part.kind == kind), "")


NAMES = [file.name.partition(".")[0] for file in FILES]
"""Together they have every kind of part."""


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("name", NAMES)
def test_each_set_gives_a_manifest_that_meets_it(name: str) -> None:
    found = design_in(name)
    assert found.outcome == "designed"
    assert [row.constraint for row in found.validation if row.verdict != "met" and not row.obligation] == []
    report = run(Request(TODAY, ("-",), stdin=found.manifest.encode()))
    assert [finding.message for finding in report.findings if finding.severity == ERROR] == []
    judges = {code for row in found.validation for code in row.checks}
    to_prove = {"CAP010"} if any(row.obligation for row in found.validation) else set()
    assert judges & {group.code for group in report.not_evaluated} <= to_prove
    assert report.summary.evaluated_share > 0.9
    assert [one for one in found.rejected if re.search(r"\([A-Z]{3}\d{3}\)$", one.reason)] == [], (
        "a check refuses a draft"
    )
    assert "proven" not in found.manifest
    assert found.manifest.count('"estimated: ') == len({one.path for one in found.assumptions})
    assert [f"{one.summary or one.message} ({one.code})" for one in report.findings if one.severity == WARNING] == list(
        found.warnings
    )
    assert all(one.source for one in found.assumptions)


def test_there_are_twelve_sets() -> None:
    assert len(FILES) >= 12


def test_what_an_architect_answers_to_the_payments() -> None:
    """Three zones, 18 to 36 instances, two shards with a copy in each zone, a log, and one region: 99.993%."""
    found = design_in("payments")
    assert found.proposal is not None
    assert (option(found, "regions"), option(found, "zones")) == ("1 region", "3 zones")
    assert (option(found, "store"), option(found, "store nodes")) == (
        "Amazon Aurora PostgreSQL",
        "6 x db.r8g.4xlarge in 2 shards",
    )
    assert option(found, "service") == "21 to 30 x m8g.xlarge"  # 24,000/s / 1,230/s = 20, in three zones and in two
    assert (option(found, "balancer"), option(found, "queue")) == (
        "AWS Application Load Balancer",
        "Kafka (Amazon MSK)",
    )
    assert found.proposal.availability == pytest.approx(0.99993, abs=1e-5)
    assert "use: queue, to: log/deferred" in found.manifest
    assert "via: outbox" in found.manifest


def test_what_an_architect_answers_to_a_founder() -> None:
    """A balancer, two instances and a managed database over two zones; no cache, no queue, one region."""
    text = "peak: 50/s\ndata: 20GB\ngrowth: 5%/month\nobjective: 99.9%\nbudget: 800 USD/month\n"
    found = designed(asked_in(text))
    assert found.proposal is not None
    assert (option(found, "regions"), option(found, "zones")) == ("1 region", "2 zones")
    assert (option(found, "store"), option(found, "service")) == ("Amazon RDS for PostgreSQL", "2 x m8g.medium")
    # Minutes a year: 30 for the region, 3 failovers of 2, and a few for the balancer and the instances.
    assert 36 < (1 - found.proposal.availability) * 525_600 < 46
    assert {"a cache", "a queue", "2 regions"} <= {one.option for one in found.rejected}
    assert "brokers:" not in found.manifest


def test_a_million_times_the_load_changes_every_part() -> None:
    small, large = (designed(asked_in(f"peak: {peak}\ndomain: feed\ndata: {data}\nobjective: 99.9%\n"))
                    for peak, data in (("50/s", "20GB"), ("50M/s", "1PB")))  # fmt: skip
    for kind in ("store", "store nodes", "service", "cells", "balancer"):
        assert option(small, kind) != option(large, kind)
    assert small.proposal is not None
    assert large.proposal is not None
    assert large.proposal.cost > 1000 * small.proposal.cost


IMPOSSIBLE = {
    "strong writes over two continents within 50 ms": (
        "peak: 1000/s\nregions: [eu-west-1, us-east-1]\nrequires: [LinearizableWrite]\nlatency_p99: 50ms\n",
        {"regions", "latency_p99", "requires.LinearizableWrite"},
    ),
    "five nines in one zone": ("peak: 100/s\nregions: [eu-west-1a]\nobjective: 99.999%\n", {"regions", "objective"}),
    "five nines with `zones: 1`": ("peak: 100/s\nzones: 1\nobjective: 99.999%\n", {"zones", "objective"}),
    "an external that allows less": ("writes: 500/s\nexternals: [{name: psp, rate_limit: 100/s}]\n", {"externals"}),
    "a budget below the floor": ("peak: 1000/s\ndata: 1TB\nobjective: 99.9%\nbudget: 100 USD/month\n", {"budget"}),
    "an external that is slower than the promise": (
        "peak: 10/s\nlatency_p99: 300ms\nexternals: [{name: psp, latency_p99: 400ms}]\n",
        {"latency_p99", "externals"},
    ),
}


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("name", IMPOSSIBLE)
def test_what_cannot_be_met_together(name: str) -> None:
    """The fewest constraints; without any one of them there is a design."""
    text, expected = IMPOSSIBLE[name]
    asked = asked_in(text)
    found = designed(asked)
    assert (found.outcome, found.manifest) == ("impossible", "")
    assert {one.constraint for one in found.conflict} == expected
    for one in found.conflict:
        assert designed(asked.without(one.constraint)).outcome == "designed"


LOOSER = {
    "objective": (0.9999, 0.9995, 0.999, 0.99, None),
    "latency_p99": (0.02, 0.024, 0.08, 0.2, 1.0, None),
    "budget": (3000.0, 10000.0, 100000.0, None),
    "surge": (20.0, 10.0, 3.0, None),
    "growth": (0.3, 0.1, None),
    "rpo": (0.0, 600.0, None),
    "rto": (50.0, 300.0, None),
}


@pytest.mark.parametrize("constraint", LOOSER)
def test_a_looser_constraint_never_costs_more(constraint: str) -> None:
    base = asked_in("peak: 800/s\ndata: 200GB\nobjective: 99.9%\nrpo: 0s\n")
    costs = []
    for value in LOOSER[constraint]:
        found = Search(replace(base, **{constraint: value}), scorer()).cheapest()
        costs.append(float("inf") if found is None else found.score.usd)
    assert costs == sorted(costs, reverse=True)
    assert costs[-1] < float("inf")


def test_the_same_requirements_give_the_same_bytes() -> None:
    text = (ROOT / "fixtures" / "requirements" / "chat.requirements.yaml").read_text("utf-8")
    assert designed(asked_in(text)) == design_in("chat")


def test_alternatives_beat_each_other_in_something() -> None:
    found = designed(asked_in("peak: 500/s\ndomain: chat\ndata: 1TB\nobjective: 99.9%\n"), alternatives=5)
    assert found.proposal is not None
    measured = [
        (one.cost, 1 - one.availability, one.latency_p99, one.weight) for one in (found.proposal, *found.alternatives)
    ]
    assert len(measured) > 2
    assert measured[0][0] == min(one[0] for one in measured)
    for one in measured:
        assert not any(all(a <= b for a, b in zip(other, one, strict=True)) for other in measured if other != one)


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("peek: 3/s\n", "did you mean `peak`"),
        ("peak: 50\n", "has no unit"),
        ("peak: 5/s\nregions: [eu-west-9]\n", "archlint doesn't know the AWS region `eu-west-9`"),
        ("peak: 5/s\nrequires: [LinearisableWrite]\n", "did you mean `LinearizableWrite`"),
        ("peak: 5/s\nexternals: [{latency_p99: 1s}]\n", "`name` is missing"),
        ("data: 5GB\n", "`peak` is missing"),
        ("peak: 5/s\nuptime: 99%\n", "did you mean `objective`"),
        ("peak: 5/s\nmean: 6/s\n", "`mean` can't exceed the peak request rate"),
        ("peak: 5/s\nrequires: [BoundedStaleness]\n", "BoundedStaleness(5s)"),
        ("writes: 0/s\n", "must be greater than 0"),
        ("peak: 0/s\n", "must be greater than 0"),
    ],
)
def test_requirements_that_are_not_right(text: str, said: str) -> None:
    found, document = requirements_of(text.encode(), "r.yaml")
    assert found is None
    assert any(said in problem.message for problem in document.problems)


@pytest.mark.parametrize(
    ("text", "store", "other"),
    [
        ("peak: 120/s, objective: 99.9%, rpo: 0s", "rds", "1 region"),
        ("peak: 120/s, objective: 99.9%, rto: 40s", "rds", "Amazon RDS Multi-AZ cluster"),
        ("peak: 800/s, objective: 99.99%", "aurora", "3 zones"),
        ("peak: 300/s, externals: [{name: psp}]", "rds", "Amazon SQS"),
        ("peak: 300/s, domain: billing, regions: [eu-west-1, eu-central-2], rpo: 1m", "aurora", "2 regions"),
        ("peak: 5k/s, domain: payments, objective: 99.999%, rpo: 0s", "cockroachdb", "3 regions"),
        ("peak: 50k/s, domain: gaming, requires: [SubMillisecondRead]", "memorydb", "no cache"),
        ("peak: 400k/s, domain: analytics, data: 50TB", "clickhouse", "Kafka (Amazon MSK)"),
        ("peak: 10k/s, reads: 200k/s, domain: feed, data: 30TB", "dynamodb", "a cache"),
    ],
)
def test_the_choice_of_an_architect(text: str, store: str, other: str) -> None:
    found = Search(asked_in(f"{{{text}}}"), scorer()).cheapest()
    assert found is not None
    assert found.plan.choice.store.technology == store
    assert other in dict(found.plan.choice.named()).values()


def test_files_names_and_figures_as_people_write_them() -> None:
    text = "domain: Photo & video\npeak: 20/s\nrecord: 2MB\nbudget: 12345 USD/month\nrequires: [Confidentiality]\n"
    found = designed(asked_in(text + "externals: [{name: Image Check}, {name: api}]\n"))
    for said in ("name: Photo-video", "12345 USD/month", "to: Image-Check", "to: external-api", "technology: s3"):
        assert said in found.manifest
    assert [row.asked for row in found.validation if row.verdict != "met"] == ["12,345 USD", "Confidentiality"]


def test_two_conflicts_are_not_sold_as_one() -> None:
    found = designed(asked_in("peak: 100/s\nlatency_p99: 1ms\nbudget: 10 USD/month\n"))
    assert ([one.constraint for one in found.conflict], found.further) == (["budget"], ("latency_p99",))


def test_round_trips_of_ones_own(tmp_path: Path) -> None:
    file = tmp_path / "ours.yaml"
    file.write_text("round_trips: [{from: eu-west-1, to: us-east-1, ms: 90}]\n", encoding="utf-8")
    assert Offers(prices=[file]).round_trip("us-east-1", "eu-west-1") == 0.09


BY_A_TEST = {"ElasticScale", "HorizontalScale", "HighAvailability", "EventualConsistency", "FullAuditTrail"}
"""A design gives its part of these, and only the built system shows them."""
BY_A_TEST |= {"AtMostOnceDelivery", "TotalOrder"}  # this design has no messages
BY_A_TEST |= {"PerKeyOrder"}  # its readers ask the store, not the queue


@pytest.mark.tier("ci", one_in=13)
@pytest.mark.parametrize("capability", sorted(MEANS))
def test_each_capability_has_a_design(capability: str) -> None:
    label = capability + {"BoundedStaleness": "(5s)", "FaultTolerance": "(2)"}.get(capability, "")
    found = designed(asked_in(f"peak: 500/s\nobjective: 99.9%\nrequires: [{label}]\n"))
    assert [row.asked for row in found.validation if row.verdict != "met"] == [label] * (capability in BY_A_TEST)


@pytest.mark.tier("ci", one_in=24)
@pytest.mark.parametrize("start", range(8))
@pytest.mark.parametrize("name", ["payments", "chat", "iot"])
def test_no_design_costs_less_than_the_bound_that_prunes_it(name: str, start: int) -> None:
    asked = asked_in((ROOT / "fixtures" / "requirements" / f"{name}.requirements.yaml").read_text("utf-8"))
    plans = list(Search(asked, scorer()).plans)[start::8]
    assert plans
    assert all(plan.usd <= scorer().score(plan).usd for plan in plans)


def test_events_cost_no_more_without_a_demand_on_their_reads() -> None:
    strict = asked_in("peak: 40k/s\ndomain: iot\nregions: [eu-west-1]\nrequires: [LinearizableWrite]\n")
    tight, loose = (Search(one, scorer()).cheapest() for one in (strict, replace(strict, requires=())))
    assert loose.score.usd <= tight.score.usd


@pytest.mark.parametrize(
    "text",
    [
        "domain: saas, writes: 3k/s, reads: 1M/s, data: 8TB",
        "domain: crm, writes: 1500/s, reads: 400k/s, requires: [ReadYourWrites]",
    ],
)
def test_reads_go_to_replicas_before_the_store_is_split(text: str) -> None:
    plan = Search(asked_in(f"{{{text}, objective: 99.95%, regions: [eu-west-1]}}"), scorer()).cheapest().plan
    assert (plan.store.shards, plan.choice.from_replicas) == (1, True)


def test_searches_go_to_an_index() -> None:
    """600/s x 10ms at 69% take 8.7 vCPU in the two zones that are left; 4 vCPU are busy to 62%, 2 vCPU to 48%."""
    found = designed(asked_in("writes: 10/s\nreads: 900/s\nsearches: 600/s\nobjective: 99.9%\n"))
    assert option(found, "search nodes") == "3 x m8g.2xlarge.search"
    assert {row.verdict for row in found.validation} == {"met"}
    assert "search_time" in found.ask
    assert "via: outbox" in found.manifest


def test_wide_capacities_are_asked_with_both_ends() -> None:
    time, *others = design_in("payments").unanswered
    assert [one.key for one in (time, *others)] == ["request_time", "query_time", "partition_throughput"]
    assert [end.value for end in time.ends] == ["125us", "20ms"]
    assert time.ends[0].cost < design_in("payments").proposal.cost < time.ends[1].cost


def test_what_is_answered_is_not_asked() -> None:
    """1,000 reads of 4ms take 4 vCPU, of which 69% may be busy."""
    found = designed(asked_in("writes: 1/s\nreads: 1000/s\nrequest_time: 1ms\nquery_time: 4ms\ndomain: bank\n"))
    assert (found.unanswered, option(found, "store nodes")) == ((), "1 x db.m8g.2xlarge")


def test_what_only_code_shows_gets_its_parts_and_stays_open() -> None:
    found = designed(asked_in(f"peak: 50/s\nobjective: 99.9%\nrequires: [{', '.join(IN_CODE)}]\n"))
    assert [row.asked for row in found.validation if row.verdict == "open" and row.obligation] == list(IN_CODE)
    for part in ("encryption_at_rest", "checksums", "renewal: automatic", "token-issuer", "Object Lock"):
        assert part in found.manifest


@pytest.mark.tier("ci", one_in=2)
@pytest.mark.parametrize("text", ["peak: 500/s, domain: saas", "peak: 40k/s, domain: feed, objective: 99.9%"])
def test_pruning_loses_no_design_of_the_front(text: str) -> None:
    search = Search(asked_in(f"{{{text}}}"), scorer())
    every = [scorer().score(plan).measures for plan in search.plans if not search.miss(plan)]
    assert {one.score.measures for one in search.alternatives(1000)} == set(front(every, lambda one: one))
