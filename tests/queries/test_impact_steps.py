"""The causes, steps and notes of `impact` agree with each other and with the failure that it simulates."""

import json

import pytest

from archlint.cli.main import main

SHOP = """\
archlint: 1
system: {name: shop}
topology: {regions: {eu: {zones: [a, b]}}}
defaults: {service: {zones: [a, b]}}
flows:
  buy: {entry: web, through: [edge], peak: 100/s}
  look: {entry: web, through: [edge], peak: 1000/s}
networks: {edge: {kind: balancer, technology: alb}}
services:
  web:
    replicas: 4
    calls:
      - {to: orders, in: [buy], retries: none}
      - {to: pages, in: [look], access: read, retries: none}
  orders:
    replicas: 2
    capacity: {per_replica: 80/s}
    calls: [{to: stock, retries: {attempts: 2}}]
    publishes: [{to: bus/sold}]
  stock: {replicas: 2, capacity: {per_replica: 60/s}, calls: [{to: db, access: write, retries: none}]}
  pages: {replicas: 4, capacity: {per_replica: 400/s}, calls: [{to: hot, access: read, retries: none}]}
  packer:
    replicas: 2
    consumes: [{from: bus/sold, lease: 1m, max_deliveries: 5, dead_letter: bus/failed}]
    calls: [db, courier]
datastores:
  db: {technology: postgresql, nodes: 2, zones: [a, b], primary: b, failover: {automatic: true, time: 1m}}
  texts: {nodes: 2, zones: [a, b], capacity: {reads: 400/s}}
caches: {hot: {nodes: 2, zones: [a, b], backed_by: texts, hit_ratio: 90%}}
brokers: {bus: {technology: sqs, topics: {sold: {}, failed: {}}}}
externals: {courier: {}}
"""


@pytest.fixture
def ask(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "archlint.yaml").write_text(SHOP)

    def run(loss, *values, output="json"):
        main(["impact", *loss.split(), "--format", output, *(f"--set={value}" for value in values)])
        out = capsys.readouterr().out
        return json.loads(out) if output == "json" else " ".join(out.split())

    return run


def having(words, texts):
    return [text for text in texts if words in text]


def cause(impact, name):
    return next(flow["path"][-1] for flow in impact["flows"] if flow["flow"] == name)


@pytest.mark.parametrize(("each", "tightest"), [("60/s", "stock"), ("90/s", "orders")])
def test_a_flow_gets_one_limit_for_its_tightest_component(ask, each, tightest):
    """Of 100/s, the remaining 'orders' instance serves 80/s."""
    steps = ask("--zone a", f"services.stock.capacity.per_replica={each}")["first"]
    (limit,) = having("limiting 'buy'", steps)
    assert f"to '{tightest}'" in limit


def test_a_shared_component_limits_only_the_flows_without_a_tighter_limit(ask):
    """'web' serves 91% of 1,100/s, 'stock' 60% of 'buy', and 'pages' all of 'look'."""
    steps = ask("--zone a", "services.web.capacity.per_replica=500/s", "services.pages.replicas=6")["first"]
    (for_stock, for_web) = having("limiting", steps)
    assert "'stock'" in for_stock
    assert "'web' at 1k/s, by limiting 'look' at" in for_web


def test_a_short_report_has_all_limits_in_one_step(ask):
    text = ask("--zone b", output="text")
    assert all(words in text for words in ("limiting 'buy'", "limiting 'look'", "'db'", "over automatically"))


def test_an_overload_by_retries_is_not_the_cause_and_gets_no_limit(ask):
    """Two attempts send 200/s to 'stock', which serves 120/s."""
    impact = ask("--down db")
    assert [failed["component"] for failed in impact["failed"]] == ["stock"]
    assert cause(impact, "buy") == "db"
    assert not having("limiting", impact["first"])
    assert cause(ask("--down stock:1"), "buy") == "stock"


def test_the_cause_is_the_overload_that_starts_the_retries(ask):
    """'texts' gets 1,000/s against 400/s. Two attempts then send 2,000/s to 'pages', which serves 1,600/s."""
    optional = "services.pages.calls=[{to: hot, access: read, required: false}, {to: texts, access: read, share: 10%}]"
    impact = ask("--down hot", optional, "services.web.calls[pages].retries={attempts: 2}")
    assert {failed["component"] for failed in impact["failed"]} == {"texts", "pages"}
    assert cause(impact, "look") == "texts"


def test_nobody_waits_for_a_failover_if_all_nodes_are_down(ask):
    pause, start = ask("--down db")["first"]
    assert pause.startswith("pause 'packer'")
    assert "start its stopped nodes" in start
    assert having("automatic failover", ask("--down db:1")["first"])


def test_nodes_are_started_before_one_is_promoted(ask):
    steps = ask("--down db", "datastores.db.failover.automatic=false")["first"]
    assert "start its stopped nodes" in steps[1]
    assert "promote" in steps[-2]
    assert "repoint clients" in steps[-1]


def test_a_slow_provider_gets_the_steps_of_one_that_is_down(ask):
    steps = ask("--slow courier")["first"]
    assert having("pause 'packer'", steps)
    assert steps == ask("--down courier")["first"]


def test_consumers_and_caches_leave_a_lost_region_too(ask):
    moved = having("start it outside", ask("--region eu")["first"])
    assert having("'packer'", moved)
    assert having("'hot'", moved)
    assert not having("start it outside", ask("--zone a")["first"])


@pytest.mark.parametrize(
    ("loss", "reason"),
    [("--down edge", None), ("--down pages", None), ("--down texts", "can't refill"), ("--zone a", "would rise")],
)
def test_only_a_cache_that_gets_reads_must_not_be_restarted(ask, loss, reason):
    warnings = ask(loss)["leave"]
    assert len(warnings) == len(having(reason or "", warnings)) == bool(reason)


@pytest.mark.parametrize(("least", "count"), [(2, 1), (4, 0)])
def test_an_overload_until_autoscaling_is_named_although_the_flows_stay_down(ask, least, count):
    """One 'web' instance serves 600/s of 1,100/s, and two serve all of it."""
    web = f"services.web.replicas={{min: {least}, max: 8}}", "services.web.capacity.per_replica=600/s"
    impact = ask("--zone a", *web, "services.web.autoscaling={metric: cpu, target: 95%, startup: 3m}")
    assert len(having("'web' receives 1.1k/s but can serve 600/s", impact["notes"])) == count


def test_a_note_says_why_a_small_overload_fails_every_request(ask):
    assert having("load shedding", ask("--down orders:1")["notes"])
    assert not having("load shedding", ask("--down orders:1", "services.orders.rate_limit=80/s")["notes"])


@pytest.mark.parametrize(
    ("each", "notes"), [("100/s", ["'orders' then needs 100% of its capacity at peak"]), ("200/s", [])]
)
def test_a_loss_that_leaves_no_room_says_so(ask, each, notes):
    impact = ask("--down orders:1", f"services.orders.capacity.per_replica={each}")
    assert having("of its capacity", impact["notes"]) == notes
