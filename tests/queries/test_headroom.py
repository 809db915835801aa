"""Walls of `headroom` that are worked out by hand, and a published model that names the right one."""

from __future__ import annotations

import datetime
import json
from pathlib import Path

import pytest

from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.queries.headroom import Headroom, headroom
from archlint.report.analysis.headroom_text import headroom_text, how_to_raise

TODAY = datetime.date(2026, 12, 1)


def asked(file: Path, to: float = 10.0, after: str | None = None, **more: str) -> Headroom:
    request = Request(today=TODAY, paths=(str(file),), **more)
    return headroom(load_workspace(request).analyses, request, to, after)


POOLS = """
archlint: 1
system: {name: shop}
services:
  web:
    replicas: REPLICAS
    load: {peak: 400/s}
    capacity: {per_replica: 100/s}
    calls: [{to: db, access: read, pool: {size: 20}}]
  report: {replicas: 1, calls: [{to: db, access: read, pool: {size: 50}}]}
datastores:
  db: {technology: postgresql, connections: {max: 200}}
"""


@pytest.mark.parametrize(
    ("replicas", "at", "limit", "enough"),
    [
        ("4", 7 / 4, "197 (web 7 x 20 + 50)", ""),  # 7 x 20 + 50 = 190; the 8th replica comes at 700/s
        ("{min: 2, max: 50}", 7 / 4, "197 (web 7 x 20 + 50)", ""),
        ("10", 197 / 250, "197 (web 7 x 20 + 50)", "14"),  # all 10 are there: 14 x 10 + 50 = 190; 3 are reserved
    ],
)
def test_connections_give_where_another_replica_finds_none(
    tmp_path: Path, replicas: str, at: float, limit: str, enough: str
) -> None:
    file = tmp_path / "shop.archlint.yaml"
    file.write_text(POOLS.replace("REPLICAS", replicas))
    (wall,) = (one for one in asked(file).limits if one.resource == "connections")
    assert (wall.at, wall.limit, wall.enough) == (pytest.approx(at), limit, enough)
    assert wall.field == "services.web.calls[db].pool.size"


@pytest.mark.parametrize(
    ("call", "store", "walls"),
    [
        ("db", "connections: {max: 210, reserve: 10, peak: 80}", [(2.5, "LAW022")]),
        ("db", "technology: mysql, connections: {peak: 100}", [(1.51, "LIM002")]),
        ("{to: db, pool: {size: 40}}", "connections: {max: 200, peak: 82}", []),  # the pools open no more
        ("{to: db, pool: {size: 10}}", "connections: {max: 200, peak: 160}", [(1.25, "LAW022")]),
        ("db", "connections: {max: 2000, peak: 80}", []),
    ],
)
def test_measured_connections_grow_unless_pools_bound_them(tmp_path, call, store, walls):
    file = tmp_path / "shop.archlint.yaml"
    file.write_text(
        "archlint: 1\nsystem: {name: shop}\n"
        f"services: {{web: {{replicas: 2, load: {{peak: 9/s}}, calls: [{call}]}}}}\ndatastores: {{db: {{{store}}}}}"
    )
    assert [(wall.at, wall.code) for wall in asked(file).limits] == walls


BOOKSTORE = """
archlint: 1
system: {name: bookstore}
services:
  Server: {replicas: 1, capacity: {concurrency: 5, service_time: 60s}, calls: [InventoryMgr]}
  InventoryMgr: {replicas: 1, capacity: {concurrency: 1, service_time: 58.2s}}
flows:
  shop: {entry: Server, peak: 11.5/hour}
"""


def test_a_bookstore_that_was_simulated(tmp_path: Path) -> None:
    """layeredqueuing/V5, models/rads-bookstore: with 100 users the one thread of InventoryMgr is always busy, and
    0.015824 requests a unit of time get through. The 5 threads before it are busy too, because they wait for it.
    One request holds it for 58.2 units, and 10 users send 0.003195 a unit.
    """
    file = tmp_path / "bookstore.archlint.yaml"
    file.write_text(BOOKSTORE)
    first = asked(file, to=50).limits[0]
    assert first.component == "InventoryMgr"
    assert first.at * 11.5 / 3600 == pytest.approx(0.015824, rel=0.1)


def test_growth_tells_the_month(tmp_path: Path) -> None:
    """At 5% a month, twice the load comes after 14.2 months."""
    file = tmp_path / "shop.archlint.yaml"
    file.write_text(
        "archlint: 1\nas_of: 2026-11-15\nsystem: {name: shop, growth: 5%/month}\n"
        "services:\n  web: {replicas: 4, load: {peak: 200/s}, capacity: {per_replica: 100/s}}\n"
    )
    (wall,) = asked(file).limits
    assert (round(wall.at, 6), round(wall.used, 6), wall.month) == (2, 0.5, "2028-01")
    assert wall.field == "services.web.replicas"
    (now,) = asked(file, scale_load="4x").limits
    assert (round(now.at, 6), now.month) == (0.5, None)
    (assumed,) = asked(file, overrides=("services.web.load.peak=100/s",)).limits
    assert assumed.at == pytest.approx(4)


@pytest.mark.parametrize(("partitions", "field"), [(5, "instances"), (4, "per_instance")])
def test_consumers_beyond_the_partitions_do_not_help(tmp_path: Path, partitions: int, field: str) -> None:
    file = tmp_path / "shop.archlint.yaml"
    file.write_text(
        "archlint: 1\nsystem: {name: shop}\nservices:\n"
        "  shop: {publishes: [{to: bus/orders, rate: 100/s}]}\n"
        "  mailer: {consumes: [{from: bus/orders, instances: 4, per_instance: 50/s}]}\n"
        f"brokers:\n  bus: {{topics: {{orders: {{partitions: {partitions}}}}}}}\n"
    )
    (wall,) = asked(file).limits
    assert (wall.at, wall.limit) == (pytest.approx(2), "4 x 50/s")
    assert wall.field == f"services.mailer.consumes[bus/orders].{field}"


def walls_of(tmp_path: Path, text: str, after: str | None = None):
    file = tmp_path / "shop.archlint.yaml"
    file.write_text(f"archlint: 1\nsystem: {{name: shop}}\n{text}")
    return asked(file, after=after).limits


def test_a_limit_and_a_job_bend_the_way_to_a_wall(tmp_path: Path) -> None:
    """db gets 100/s of the job, 100/s x m of `b`, and 100/s x m of `a` up to 200/s: 800/s at 5x, not at 2.7x."""
    walls = walls_of(
        tmp_path,
        "services: {a: {rate_limit: 200/s, calls: [db]}, b: {calls: [db]}, "
        "db: {replicas: 8, capacity: {per_replica: 100/s}}}\n"
        "jobs: {sync: {every: 1s, calls: [{to: db, per_request: 100}]}}\n"
        "flows: {one: {entry: a, peak: 100/s}, two: {entry: b, peak: 100/s}}",
    )
    assert [(wall.component, wall.at, wall.used) for wall in walls] == [
        ("a", pytest.approx(2), pytest.approx(0.5)),
        ("db", pytest.approx(5), pytest.approx(300 / 800)),
    ]


def test_a_rate_limit_takes_the_walls_behind_it_away(tmp_path: Path) -> None:
    text = "services: {a: {rate_limit: 200/s, calls: [b]}, b: {replicas: 3, capacity: {per_replica: 100/s}}}\n"
    assert [wall.component for wall in walls_of(tmp_path, text + "flows: {f: {entry: a, peak: 100/s}}")] == ["a"]


@pytest.mark.parametrize(("hold", "at"), [("100.5ms", 1.6 / 1.005), ("105ms", 1.6 / 1.05)])
def test_an_overload_is_a_wall_even_if_the_next_replica_ends_it_at_once(tmp_path: Path, hold: str, at: float) -> None:
    """Each replica starts at 80/s for one, when its 8 connections are 100.5% or 105% full."""
    scales = "replicas: {min: 2, max: 10}, autoscaling: {target: 80%}, capacity: {per_replica: 100/s}"
    web = f"{scales}, load: {{peak: 100/s}}, calls: [{{to: x, pool: {{size: 8, hold: {hold}}}}}]"
    first = walls_of(tmp_path, f"services: {{web: {{{web}}}, x: {{}}}}")[0]
    assert (first.resource, first.at) == ("pool", pytest.approx(at))


def test_shedding_by_priority_makes_the_wall_without_a_zone_later(tmp_path: Path) -> None:
    """Two of three replicas serve 200/s: the 80/s of `buy` fit 2.5 times, with the 20/s of `ads` only twice."""
    web = "replicas: 3, zones: [a, b, c], capacity: {per_replica: 100/s}, load_shedding: {policy: priority}"
    flows = "buy: {entry: web, peak: 80/s, slo: 99.9%}, ads: {entry: web, peak: 20/s, tier: best-effort}"
    (wall,) = walls_of(tmp_path, f"services: {{web: {{{web}}}}}\nflows: {{{flows}}}", "zone-loss")
    assert (wall.code, wall.at) == ("LAW125", pytest.approx(2.5, rel=2e-4))


def test_each_of_many_flows_has_its_wall(tmp_path: Path) -> None:
    flows = ", ".join(f"f{n}: {{entry: web, peak: 1/s}}" for n in range(200))
    services = "web: {calls: [{to: db, in: [f199]}]}, db: {replicas: 1, capacity: {per_replica: 4/s}}"
    (wall,) = walls_of(tmp_path, f"services: {{{services}}}\nflows: {{{flows}}}")
    assert (wall.at, wall.flows, wall.stops) == (pytest.approx(4), ("f199",), ("f199",))


def test_serial_work_is_full_before_the_replicas(tmp_path: Path) -> None:
    """4 replicas with 5% serial work serve 130/s x 4 / 1.15. Beyond 4 x 130/s, only LAW130 reports."""
    web = "replicas: 4, zones: [a, b, c, d], load: {peak: 100/s}, capacity: {per_replica: 130/s, serial_fraction: 5%}"
    for after, capacity in ((None, 5.2), ("zone-loss", 3.9)):
        walls = {wall.resource: wall.at for wall in walls_of(tmp_path, f"services: {{web: {{{web}}}}}", after)}
        assert walls == pytest.approx({"serial work": 5.2 / 1.15, "capacity": capacity}, rel=2e-4)


def test_a_rate_limit_holds_slots_at_their_limit(tmp_path: Path) -> None:
    api = "api: {replicas: 2, capacity: {concurrency: 10}, latency: {mean: 100ms}}"
    text = f"services: {{web: {{rate_limit: 200/s, calls: [api]}}, {api}}}\nflows: {{f: {{entry: web, peak: 100/s}}}}"
    assert [wall.resource for wall in walls_of(tmp_path, text)] == ["rate limit"]


def test_both_bounds_must_rise_where_autoscaling_starts_too_few(tmp_path: Path) -> None:
    """280/s need 6 of 9 replicas, and autoscaling is content with 6."""
    scales = "replicas: {min: 2, max: 6}, autoscaling: {target: 95%}, capacity: {per_replica: 50/s}"
    text = f"services: {{a: {{{scales}, zones: [a, b, c], load: {{peak: 280/s}}}}}}"
    (wall,) = walls_of(tmp_path, text, "zone-loss")
    assert wall.enough == ""
    assert wall.note == "'a' doesn't autoscale far enough. Set `replicas.min` and `replicas.max` to 9"


def test_the_system_that_sends_the_load_sets_the_month(tmp_path: Path) -> None:
    """At 10% a month, twice the load comes after 7.3 months."""
    head = "archlint: 1\nas_of: 2026-12-01\nsystem: {name: %s, growth: %s%%/month}\nservices: "
    (tmp_path / "a.archlint.yaml").write_text(
        head % ("a", 10) + "{web: {calls: [b/api]}}\nflows: {f: {entry: web, peak: 100/s}}"
    )
    (tmp_path / "b.archlint.yaml").write_text(head % ("b", 1) + "{api: {replicas: 2, capacity: {per_replica: 100/s}}}")
    assert [wall.month for wall in asked(tmp_path).limits] == ["2027-07"]


@pytest.mark.parametrize(
    ("web", "said"),
    [
        ("load: {mean: 50/s}", "'web' may saturate earlier, because only part of the peak load is known"),
        ("load: {peak: 190/s}", "Based on its load as of 2026-01-01, 'web' is projected to be saturated already."),
        ("ceilings: [{name: files, max: 10, use: 11}]", "Over a limit: 'web' uses 11 of 10 files (LIM007)"),
        ("load: {peak: 200/s}", "Saturated at today's peak load: 'web' capacity."),
    ],
)
def test_what_the_rows_rest_on(tmp_path: Path, web: str, said: str) -> None:
    file = tmp_path / "shop.archlint.yaml"
    file.write_text(
        "archlint: 1\nas_of: 2026-01-01\nsystem: {name: shop, growth: 5%/month}\n"
        f"services: {{web: {{replicas: 2, capacity: {{per_replica: 100/s}}, {web}}}}}"
    )
    assert said in headroom_text(asked(file))


def test_a_quota_is_moved_by_its_own_field(tmp_path: Path) -> None:
    (wall,) = walls_of(tmp_path, "services: {fn: {technology: lambda, load: {peak: 500/s}, latency: {mean: 1s}}}")
    assert (wall.at, how_to_raise(wall)) == (pytest.approx(2), "limits.concurrent_executions")


def test_a_pool_is_named_after_the_target_of_its_call(tmp_path: Path) -> None:
    text = """
services:
  web:
    replicas: 2
    calls:
      - {to: db, pool: {size: 2, hold: 20ms}}
      - {to: db, pool: {size: 3, hold: 20ms}}
      - {any_of: [east, west], pool: {size: 4, hold: 20ms}}
datastores: {db: {}, east: {}, west: {}}
flows: {buy: {entry: web, peak: 100/s}}
"""
    names = [wall.resource_name for wall in walls_of(tmp_path, text)]
    assert names == ["pool for db", "pool for db#2", "pool for east or west"]


@pytest.mark.parametrize("store", ["postgresql, connections: {max: 200}", "mysql"])  # MySQL allows 151 by default
@pytest.mark.parametrize(("replicas", "at_full_scale"), [("4", 0), ("{min: 2, max: 50}", 1), ("50", 0)])
def test_pools_that_overflow_only_at_full_scale(tmp_path: Path, store: str, replicas: str, at_full_scale: int) -> None:
    file = tmp_path / "shop.archlint.yaml"
    file.write_text(POOLS.replace("REPLICAS", replicas).replace("postgresql, connections: {max: 200}", store))
    room = asked(file)
    assert (len(room.exceeded_at_full_scale), room.exceeded_today) == (at_full_scale, [])


def test_consumers_show_their_usage_at_peak(tmp_path: Path) -> None:
    text = """
services:
  web: {publishes: [{to: bus/orders, rate: 250/s, mean: 50/s}]}
  worker: {replicas: 2, consumes: [{from: bus/orders, per_instance: 100/s}]}
brokers: {bus: {topics: {orders: {}}}}
"""
    (wall,) = walls_of(tmp_path, text)
    assert (wall.used_at_peak, wall.used, wall.at) == pytest.approx((1.25, 0.25, 4))


def headroom_of(tmp_path: Path, text: str, after: str | None = None) -> Headroom:
    file = tmp_path / "shop.archlint.yaml"
    file.write_text("archlint: 1\nsystem: {name: shop}\n" + text)
    return asked(file, after=after)


# The enricher passes on at most 400/s, so the load on `enriched` levels off before each limit is reached.
ENRICHED = """
flows: {send: {entry: intake, peak: 300/s, mean: 100/s}}
services:
  intake: {publishes: [{to: log/raw, per_request: 1, size: 1kB}]}
  enricher:
    replicas: 4
    consumes: [{from: log/raw, per_instance: 100/s}]
    publishes: [{to: log/enriched, in: [log/raw], per_request: 1, size: 2kB}]
brokers:
  log:
    BROKER
"""
RETAINED = "{partitions: 12, replication_factor: 3, retention: 7d}"


@pytest.mark.parametrize(
    ("broker", "code", "used"),
    [
        (
            f"{{technology: kafka, nodes: 3, disk: 600GB, topics: {{raw: {RETAINED}, enriched: {RETAINED}}}}}",
            "LIM107",
            100 * 3000 * 7 * 86400 / 600e9,
        ),
        (
            "{technology: event-hubs, settings: {tier: standard, throughputUnits: 2}, topics: {raw: {}, enriched: {}}}",
            "LIM170",
            300 * 3000 / 2e6,
        ),
    ],
)
def test_usage_is_todays_even_if_part_of_the_load_levels_off(tmp_path, broker, code, used):
    limits = headroom_of(tmp_path, ENRICHED.replace("BROKER", broker)).limits
    assert next(limit.used for limit in limits if limit.code == code) == pytest.approx(used)


def test_memory_in_use_includes_the_working_set(tmp_path):
    (limit,) = headroom_of(
        tmp_path,
        """
services:
  web:
    replicas: 1
    load: {peak: 50/s}
    memory: {limit: 1000MB, working_set: 500MB, per_request: 2MB}
    capacity: {service_time: 1s}
""",
    ).limits
    assert (limit.at, limit.used) == pytest.approx((5, (500 + 50 * 2) / 1000), rel=1e-3)


def test_a_topic_gets_a_suggested_value(archlint, tmp_path):
    headroom_of(
        tmp_path,
        """
services: {web: {publishes: [{to: stream/clicks, rate: 3000/s, size: 100B}]}}
brokers: {stream: {technology: kinesis, topics: {clicks: {partitions: 2}}}}
""",
    )
    (limit,) = json.loads(archlint("headroom", "--format", "json", tmp_path / "shop.archlint.yaml").out)["walls"]
    assert limit["enough"] == "4"  # 3,000/s at 80% of 1,000/s each


@pytest.mark.parametrize(("required", "bottleneck"), [("true", "advice"), ("false", "mailer")])
def test_an_optional_dependency_is_no_bottleneck_but_background_work_is(tmp_path, required, bottleneck):
    text = """
flows: {order: {entry: web, peak: 100/s}}
services:
  web: {calls: [{to: advice, required: REQUIRED}], publishes: [{to: bus/mail, per_request: 1}]}
  advice: {replicas: 2, capacity: {per_replica: 100/s}}
  mailer: {replicas: 3, consumes: [{from: bus/mail, per_instance: 100/s}]}
brokers: {bus: {topics: {mail: {}}}}
"""
    limits = headroom_of(tmp_path, text.replace("REQUIRED", required)).limits
    assert next(limit.component for limit in limits if limit.is_bottleneck_of("order")) == bottleneck


@pytest.mark.parametrize(("peak", "is_loaded"), [(", peak: 3000/s", True), ("", False)])
def test_a_topic_without_a_message_size_still_has_a_load(tmp_path, peak, is_loaded):
    text = """
flows: {book: {entry: web PEAK}}
services: {web: {publishes: [events/booked]}, billing: {consumes: [events/booked]}}
brokers: {events: {technology: kafka, nodes: 3, topics: {booked: {partitions: 6}}}}
"""
    assert {limit.loaded for limit in headroom_of(tmp_path, text.replace(" PEAK", peak)).open} == {is_loaded}


def test_misses_after_a_zone_loss_count_in_the_row_of_the_read_units(tmp_path):
    text = """
flows: {browse: {entry: web, peak: 2000/s}}
services: {web: {calls: [{to: memo, access: read, required: false}]}}
caches: {memo: {technology: memcached, nodes: 2, zones: [a, b], backed_by: db, hit_ratio: 90%}}
datastores: {db: {technology: dynamodb, settings: {ReadCapacityUnits: 400}}}
"""
    (limit,) = headroom_of(tmp_path, text, after="zone-loss").limits
    assert limit.used == pytest.approx((200 + 900) * 0.5 / 400)  # an eventually consistent read takes half a unit
