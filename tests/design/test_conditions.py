"""A design says what it rests on: the team's work, its busiest key, the queries of a request, and its estimates."""

import datetime
import json
import math
import random
import re
from functools import cache
from pathlib import Path

import pytest
import yaml
from click.testing import CliRunner
from msgspec.structs import replace

from archlint.cli.main import group
from archlint.design import result
from archlint.design.clouds import CLOUDS
from archlint.design.latencies import in_sequence
from archlint.design.offers import Offers
from archlint.design.requirements import requirements_of
from archlint.design.scoring import Scorer
from archlint.design.search import Search
from archlint.design.sizing import Demand
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.knowledge.planning.latency import Latency
from archlint.plugin import ERROR, WARNING
from archlint.report.analysis.design_text import design_text

pytestmark = pytest.mark.tier("ci")

TODAY = datetime.date(2026, 12, 1)
JUDGE = Scorer(TODAY, Offers())
FIXTURES = sorted((Path(__file__).parents[2] / "fixtures" / "requirements").glob("*.requirements.yaml"))
SIGN_IN = "writes: 300/s, reads: 500/s, data: 15GB, stores: [postgresql], objective: 99.95%"
GAME = "domain: gaming, writes: 4k/s, reads: 6k/s, data: 200GB, stores: [dynamodb], objective: 99.9%"


def asked_in(text):
    asked, document = requirements_of(f"{{{text}}}".encode(), "requirements.yaml")
    assert asked is not None, document.problems
    return asked


@cache
def designed(text):
    return result.design(asked_in(text), Request(TODAY))


def plan_of(text):
    return Search(asked_in(text), JUDGE).cheapest().plan


def findings_in(manifest, *overrides):
    return run(Request(TODAY, ("-",), stdin=manifest.encode(), overrides=overrides)).findings


def built(text):
    return {item.name: item for item in designed(text).build}


def test_the_objective_needs_staged_releases():
    """365 releases x 5% x 15m are 274m a year. A first step of 1% takes a hundredth of that."""
    more_downtime = 0.99 * 365 * 0.05 * 15 / 525_600
    found = designed(SIGN_IN)
    assert found.build[0].name == "staged-releases"
    assert found.build[0].availability_without == pytest.approx(found.proposal.availability - more_downtime, abs=2e-6)
    text = " ".join(design_text(found).split())
    assert "automatic rollback. Without this, expected availability is 99.94%" in text


def test_no_figure_is_given_where_the_objective_holds_without_the_work():
    assert built(GAME)["staged-releases"].availability_without is None


def test_only_what_the_manifest_states_must_be_built():
    usual = {"staged-releases", "idempotency-keys", "timeouts", "bounded-queues", "health-checks", "tested-restore"}
    assert built(SIGN_IN).keys() == usual | {"alerts"}


def test_a_failover_is_work_only_where_no_provider_does_it():
    assert (
        "within 45s"
        in built("peak: 50/s, objective: 99.9%, stores: [self-hosted], domain: saas")["failover"].instruction
    )


def test_an_item_names_the_requirement_that_needs_it():
    items = built("writes: 50/s, objective: 99.95%, requires: [ExactlyOnceEffect], externals: [{name: psp}]")
    assert items["deduplication"].breaks == ("ExactlyOnceEffect",)
    assert items["outbox"].paths == (
        "services.api.publishes[log/changes].via",
        "services.api.publishes[log/deferred].via",
    )
    # The external is assumed to have 99.9%, and the rest loses less than 0.01%.
    assert 0.9989 < items["fallback-to-queue"].availability_without < 0.999


def test_the_busiest_key_of_dynamodb():
    """A key takes 1,000 of the 4,000 writes, and `check` warns from 80% of that."""
    key = designed(GAME).busiest_key
    assert (key.name, key.stated, key.above.part) == ("id", None, "store")
    assert key.most == pytest.approx(0.2, rel=0.01)


@pytest.mark.tier("ci", one_in=6)
@pytest.mark.parametrize("file", FIXTURES, ids=lambda file: file.name.partition(".")[0])
def test_check_reports_the_busiest_key_just_above_its_share(file):
    found = result.design(requirements_of(file.read_bytes(), file.name)[0], Request(TODAY))
    key = found.busiest_key

    def reported(share):
        overrides = (f"{path}={100 * share:.12f}%" for path in key.paths)
        return {(one.code, one.path, one.severity) for one in findings_in(found.manifest, *overrides)}

    as_written = {(one.code, one.path, one.severity) for one in findings_in(found.manifest)}
    assert reported(key.most) == as_written
    if key.above is not None:
        assert key.above.code in {code for code, _, _ in reported(1.011 * key.most) - as_written}


def test_a_key_that_fits_changes_nothing_and_is_stated():
    found = designed(f"{GAME}, busiest_key: 19%, partition_key: match")
    store = yaml.safe_load(found.manifest)["datastores"]["store"]
    assert found.proposal.cost == designed(GAME).proposal.cost
    assert store["partition_key"] == {"name": "match", "cardinality": "1M", "hottest": "19%"}
    assert "partition_key.hottest" not in store["origins"]
    assert [row.verdict for row in found.validation if row.constraint == "busiest_key"] == ["met"]


def test_a_key_with_too_many_writes_is_split():
    """40% of 4,000 writes are 1,600, and a key takes 1,000."""
    found = designed(f"{GAME}, busiest_key: 40%")
    assert yaml.safe_load(found.manifest)["datastores"]["store"]["partition_key"]["split"] == 10
    assert "key-splitting" in {item.name for item in found.build}
    assert found.warnings == ()


def test_a_key_with_too_many_reads_gets_a_cache():
    """30% of 30,000 eventual reads are 4,500 units, and a key takes 3,000. The cache leaves 19% of them."""
    plan = plan_of("domain: feed, writes: 100/s, reads: 30k/s, stores: [dynamodb], zones: 1, busiest_key: 30%")
    assert (plan.choice.cached, plan.choice.split) == (True, 1)


def test_a_key_that_must_stay_whole_has_no_design():
    found = designed(f"{GAME}, zones: 2, busiest_key: 40%, requires: [LinearizableWrite]")
    assert found.outcome == "impossible"
    assert ("busiest_key", "20% is possible") in [(one.constraint, one.gives) for one in found.conflict]


def test_a_key_that_may_have_many_rows_stays_open():
    """A write holds its row for 2.89ms, so one row takes 346 of the 2,000 writes."""
    found = designed("domain: booking, writes: 2k/s, reads: 2k/s, objective: 99.9%, busiest_key: 60%")
    assert found.busiest_key.most == 0.173
    assert [row.verdict for row in found.validation if row.constraint == "busiest_key"] == ["open"]


@pytest.mark.tier("test")
def test_shards_leave_room_for_the_busiest_key():
    """The key takes 4 x 12.5% of a shard. The other 3.5 shards of load must fit into the other half of each."""
    assert Demand(0, 0, 0, of_one_key=0.125).shards_for(4) == 7
    assert Demand(0, 0, 0).shards_for(4) == 4


def test_ten_queries_are_the_load_of_ten_requests_and_take_longer():
    once = plan_of("domain: bank, zones: 1, writes: 1k/s, reads: 9k/s")
    often = plan_of("domain: bank, zones: 1, writes: 100/s, reads: 900/s, queries_per_request: 10")
    assert often.store == once.store
    assert often.held == pytest.approx(0.002 + 10 * 0.001 / math.log(2))
    assert often.p99 > 3 * once.p99


def test_the_manifest_states_the_queries():
    found = designed(f"{GAME}, queries_per_request: 3")
    assert [call["per_request"] for call in yaml.safe_load(found.manifest)["services"]["api"]["calls"]] == [3, 3]
    assert found.bill[0].part == "store"
    assert found.bill[0].cost > 2.9 * designed(GAME).bill[0].cost  # it is paid by request, and a little for 200GB


def test_many_queries_to_a_slow_cache_do_not_fill_the_service():
    found = designed("domain: feed, writes: 5/s, reads: 30k/s, data: 3TB, objective: 99.95%, queries_per_request: 7.5")
    assert "caches:" in found.manifest
    assert found.warnings == ()


@pytest.mark.tier("test")
def test_queries_in_sequence_take_what_a_simulation_shows():
    dice = random.Random(1)
    slow = 0.019 / math.log(50)
    times = sorted(sum(0.001 + dice.choice((0, dice.expovariate(1 / slow))) for _ in range(8)) for _ in range(5000))
    assert in_sequence(Latency(0.001, 0.020, ""), 8)[:2] == pytest.approx((times[2500], times[4950]), rel=0.04)


@pytest.mark.tier("test")
@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("queries_per_request: 0", "between 1 and 500"),
        ("queries: 3", "did you mean `queries_per_request`"),
        ("hot_key: 3%", "did you mean `busiest_key`"),
        ("busiest_key: 0%", "greater than 0"),
        ("busiest_key: 120%", "100%"),
    ],
)
def test_keys_and_queries_that_are_not_right(text, said):
    asked, document = requirements_of(f"peak: 5/s\n{text}".encode(), "requirements.yaml")
    assert asked is None
    assert said in document.problems[0].message


def test_check_slo_and_report_name_the_estimates(tmp_path):
    def output(*arguments):
        return CliRunner().invoke(group, [*map(str, arguments), "--today", "2026-12-01"], standalone_mode=False).stdout

    requirements = tmp_path / "requirements.yaml"
    manifest = tmp_path / "archlint.yaml"
    requirements.write_text(f"{{{SIGN_IN}}}", encoding="utf-8")
    output("design", requirements, "-o", manifest)
    head, _, body = manifest.read_text(encoding="utf-8").partition("archlint: 1")
    assert "Partition key: 'id'." in head
    assert "Release in canary steps" in head
    assert "# assumed" not in body
    assert "Assumes: an estimated value for `capacity.per_replica`" in output("check", manifest, "--scale-load", "3x")
    (estimates,) = json.loads(output("slo", manifest, "--format", "json"))["assumptions"]
    assert {"changes.code", "store.failover"} <= set(re.split(r",? ", estimates))
    assert "api.capacity" not in estimates
    assert re.search(r"Assumed: an estimate of [^<]*api\.capacity", output("report", manifest))


def test_an_estimate_does_not_let_an_overloaded_design_pass():
    """Each of the 3 instances is estimated to serve 100/s, and 800/s arrive."""
    plan = plan_of(SIGN_IN)
    strict = result._check_strictly(replace(plan, service=replace(plan.service, each=100.0)), Request(TODAY))
    written = findings_in(designed(SIGN_IN).manifest, "services.api.capacity.per_replica=100/s")
    assert [one.severity for one in strict.findings if one.code == "LAW130"] == [ERROR]
    assert [one.severity for one in written if one.code == "LAW130"] == [WARNING]


@pytest.mark.tier("test")
@pytest.mark.parametrize("cloud", CLOUDS.values(), ids=CLOUDS)
def test_what_is_bought_has_the_slug_of_a_managed_service(cloud):
    products = (cloud.balancer, cloud.cdn, cloud.functions, cloud.gateway, cloud.objects, cloud.cache, cloud.search)
    for product in filter(None, (*products, *cloud.stores, *cloud.brokers)):
        is_own = JUDGE.offers.knowledge.technology(product.technology).machines_in(None) == "own"
        assert is_own == bool(product.care), product.name


def test_a_store_without_machines_has_no_copies_and_no_failover():
    store = yaml.safe_load(designed(GAME).manifest)["datastores"]["store"]
    assert store.keys().isdisjoint(("nodes", "replication", "failover", "primary"))
