"""Each wall of `headroom` is where `check --scale-load` begins to report the resource."""

from __future__ import annotations

import datetime
import random
from functools import cache
from pathlib import Path

import pytest
from msgspec.structs import replace

from archlint.engine.loading import load_workspace
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.queries.bottlenecks import RESOURCES
from archlint.queries.headroom import headroom
from benchmarks.busy_manifests import busy

pytestmark = pytest.mark.tier("ci")

FIXTURES = Path(__file__).resolve().parents[3] / "fixtures"
SYSTEMS = sorted(file for folder in ("systems", "answers") for file in (FIXTURES / folder).glob("*.archlint.yaml"))
CODES = sorted({*RESOURCES, "LAW022", "LAW027", "LAW125", "LAW133"})
NEAR = 0.003


def asking(text):
    return Request(today=datetime.date(2026, 12, 1), paths=("-",), stdin=text.encode())


@cache
def hiding(code):
    """The check, and those whose findings may replace its own."""
    return (code, *(check.code for check in load_registry(deferred=True).checks if code in check.subsumes))


def subject_of(route):
    if "]" in route:
        return route[: route.index("]") + 1]
    return ".".join(route.split(".")[: 4 if ".topics." in route else 2])


def reports(request, wall, at):
    """Whether its check reports demand over the limit there."""
    if wall.resource == "connections" and not wall.by_replicas:  # a measured peak, which `--scale-load` leaves alone
        peak = f"{wall.field.rpartition('.')[0]}.peak={int(wall.used * int(wall.limit) * at)}"
        return any(one.exposure >= 1 for one in run(replace(request, select=(wall.code,), overrides=(peak,))).findings)
    report = run(replace(request, select=hiding(wall.code), scale_load=f"{at:.9f}x"))
    report = replace(report, findings=[one for one in report.findings if one.code == wall.code])
    if wall.code == "LAW022":
        found = (one for one in report.findings if f" to '{wall.component}'" in one.message)
        return any(one.path.endswith("pool.size") or not wall.by_load for one in found)
    if wall.resource == "connections":
        return any(one.component == wall.component and "connections" in one.message for one in report.findings)
    is_exact = wall.code in ("LAW027", "LIM001", "LIM002", "LIM170") and wall.resource != "consumers"
    return any(
        (one.path == wall.field if is_exact else subject_of(one.path) == subject_of(wall.field))
        and (one.exposure is None or one.exposure >= 1)
        and (one.severity.label == "error" or wall.code not in ("LAW025", "LAW032", "LAW040", "LAW130"))
        for one in report.findings
    )


def reports_hot_key(request, wall):
    """Return whether LAW080 reports the wall's consumer. It does so in place of LAW133, and already from the peak."""
    if wall.code != "LAW133" or not wall.is_of_busiest:
        return False
    report = run(replace(request, select=("LAW080",), scale_load=f"{wall.at * (1 + NEAR):.9f}x"))
    return any(f"[{finding.component}]" in wall.field and finding.exposure >= 1 for finding in report.findings)


def verdicts(text):
    """Each wall, with all zones and without one, and whether the check confirms it."""
    request = asking(text)
    found = load_workspace(request)
    assert not found.mistakes.findings
    walls = list(headroom(found.analyses, request, 10).limits)
    # These checks assume that all zones are up. test_same_load.py works out their limits after a zone loss by hand.
    all_up = ("LAW080", "LAW130", "LIM009", "LIM010")
    walls += (wall for wall in headroom(found.analyses, request, 10, "zone-loss").limits if wall.code not in all_up)
    for wall in dict.fromkeys(walls):
        if wall.by_load:
            below, above = (reports(request, wall, wall.at * side) for side in (1 - NEAR, 1 + NEAR))
            yield wall, (above or reports_hot_key(request, wall)) and not below
        else:
            yield wall, reports(request, wall, 0.001)


def unconfirmed(text):
    return [wall for wall, confirmed in verdicts(text) if not confirmed]


def random_system(seed):
    """With all that bends the line from today's load to a wall: autoscaling, rate limits, a job, shared groups."""
    chance = random.Random(seed)
    number = chance.randint

    def one(*texts):
        return chance.choice(texts)

    def zones():
        return one("", "zones: [a, b], ", "zones: [a, b, c], ", "zones: [a, b, c], ")

    def service(more):
        scales = f"{{min: {number(1, 6)}, max: {number(7, 30)}}}"
        replicas = one(number(2, 12), scales, f"{scales}, autoscaling: {{target: {number(40, 90)}%}}")
        slots = f"concurrency: {number(8, 40)}"
        capacity = one(
            f"{{per_replica: {number(40, 300)}/s}}",
            f"{{{slots}, service_time: {number(40, 200)}ms}}",
            f"{{per_replica: {number(40, 300)}/s, {slots}, service_time: {number(40, 200)}ms}}",
            f"{{per_replica: {number(40, 300)}/s, {slots}}}, latency: {{{one('mean', 'p50')}: {number(40, 200)}ms}}",
        )
        memory = f"memory: {{working_set: 1GB, per_request: {number(20, 200)}MB, limit: 2GB}}, "
        extra = one("", "", memory, f"rate_limit: {{rate: {number(150, 1500)}/s}}, ")
        pool = f"pool: {{size: {number(2, 20)}, hold: {number(5, 80)}ms}}{one('', '', '', ', through: [pooler]')}"
        pool += one("", "", f", bulkhead: {{max_concurrent: {number(2, 20)}}}")
        call = f"{{to: db, access: {one('read', 'write')}, {pool}}}"
        return f"{{replicas: {replicas}, {zones()}capacity: {capacity}, {extra}calls: [{call}, {more}}}"

    def worker():
        more = one("", f"instances: {number(1, 12)}, ") + one("", "max_lag: 10m, ") + one("", "group: g, ")
        consumes = f"{{from: bus/t, {more}per_instance: {number(20, 200)}/s}}"
        return f"{{replicas: {number(1, 7)}, {zones()}consumes: [{consumes}]}}"

    return f"""
archlint: 1
system: {{name: s}}
services:
  web: {service(f"{{to: api, per_request: {number(1, 3)}, connections: {{reuse: {one('true', 'false')}}}}}]")}
  api: {service("psp], publishes: [{to: bus/t, rate: 210/s" + one("", ", mean: 70/s") + "}]")}
  mailer: {worker()}
  indexer: {worker()}
  poller: {{replicas: {number(5, 90)}, calls: [{one("", "{to: api, every: 1s}")}]}}
datastores:
  db: {{nodes: {number(3, 6)}, {zones()}reads_from: {one("primary", "replicas", "any")}, replication: {{mode: async}},
    latency: {{mean: 30ms}}, technology: postgresql,
    capacity: {{reads: {number(500, 5000)}/s, writes: {number(500, 5000)}/s}},
    {one("connections: {max", "settings: {max_connections")}: {number(60, 400)}}}}}
networks:
  lb: {{nodes: {number(3, 5)}, {zones()}capacity: {{rate: {number(300, 3000)}/s}}}}
  pooler: {{kind: pooler, nodes: 3, {zones()}connections: {{max: {number(5, 30)}}}}}
brokers: {{bus: {{topics: {{t: {{partitions: {number(2, 12)}}}}}}}}}
externals: {{psp: {{rate_limit: {number(200, 3000)}/s}}}}
flows: {{buy: {{entry: web, through: [lb], peak: {number(80, 500)}/s}}}}
"""


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("file", SYSTEMS, ids=lambda file: file.name.partition(".")[0])
def test_whole_systems(file):
    assert not unconfirmed(file.read_text())


@pytest.mark.tier("ci", one_in=9)
@pytest.mark.parametrize("code", CODES)
def test_the_fixtures_of_each_check(code):
    files = sorted((FIXTURES / "checks" / code).glob("*.yaml"))
    manifests = [file for file in files if not file.name.endswith(".expected.yaml")]
    assert manifests
    for file in manifests:
        assert not unconfirmed(file.read_text()), file


@pytest.mark.tier("ci", one_in=20)
@pytest.mark.parametrize("seed", range(60))
def test_random_systems(seed):
    found = dict(verdicts(random_system(seed)))
    assert found
    assert not [wall for wall, confirmed in found.items() if not confirmed]


@pytest.mark.tier("ci", one_in=20)
@pytest.mark.parametrize("seed", range(40))
def test_systems_with_limits_of_every_kind(seed):
    assert not unconfirmed(busy(10, seed, cycles=bool(seed % 2)))


@pytest.mark.tier("all")
@pytest.mark.parametrize("cycles", [False, True])
def test_a_large_system(cycles):
    """Each run of `check` takes a second here: one wall of each check, and ten more."""
    request = asking(busy(400, cycles=cycles))
    walls = [one for one in headroom(load_workspace(request).analyses, request, 10, "zone-loss").limits if one.by_load]
    assert len(walls) > 500
    for wall in (*{one.code: one for one in walls}.values(), *random.Random(0).sample(walls, 10)):
        assert [reports(request, wall, wall.at * side) for side in (1 - NEAR, 1 + NEAR)] == [False, True], wall


@pytest.mark.parametrize("services", [40, pytest.param(400, marks=pytest.mark.tier("all"))])
def test_no_overload_is_without_a_wall(services):
    request = asking(busy(services, 3, cycles=True))
    walls = headroom(load_workspace(request).analyses, request, 10).limits
    for at in (1.9, 4.1, 9):
        findings = run(replace(request, select=("LAW021", "LAW130", "LIM009"), scale_load=f"{at}x")).findings
        over = {one.component for one in findings if one.severity.label == "error"}
        assert over
        assert over <= {wall.component for wall in walls if wall.at <= at}


@pytest.mark.parametrize(
    ("web", "flow"),
    [
        ("capacity: {per_replica: 90/s, concurrency: 21}, latency: {mean: 186ms}", ""),
        ("capacity: {per_replica: 90/s, concurrency: 10, service_time: 50ms}", ", slo: {latency_p99: 60ms}"),
    ],
    ids=["slots that are 80% full", "a long wait"],
)
def test_a_milder_finding_does_not_hide_the_overload(web, flow):
    text = f"services: {{web: {{replicas: 4, {web}}}}}\nflows: {{buy: {{entry: web, peak: 100/s{flow}}}}}"
    first, confirmed = next(verdicts(f"archlint: 1\nsystem: {{name: s}}\n{text}"))
    assert (first.code, first.at, confirmed) == ("LAW130", pytest.approx(3.6), True)


def test_polls_that_fit_do_not_hide_the_overload():
    """90 polls and 5 requests a second come to a service that serves 100."""
    services = (
        "{web: {replicas: 1, capacity: {per_replica: 100/s}}, agent: {replicas: 90, calls: [{to: web, every: 1s}]}}"
    )
    text = f"archlint: 1\nsystem: {{name: s}}\nservices: {services}\nflows: {{buy: {{entry: web, peak: 5/s}}}}"
    ((wall, confirmed),) = verdicts(text)
    assert (wall.at, wall.used, confirmed) == (pytest.approx(2), pytest.approx(0.95), True)


def test_an_overload_of_slots_stays_an_error():
    """The mean latency alone makes a warning, but 400/s are also more than 4 x 90/s."""
    web = "replicas: 4, load: {peak: 400/s}, capacity: {per_replica: 90/s, concurrency: 10}, latency: {mean: 200ms}"
    request = asking(f"archlint: 1\nsystem: {{name: s}}\nservices: {{web: {{{web}}}}}")
    (finding,) = run(replace(request, select=("LAW020", "LAW130"))).findings
    assert (finding.code, finding.severity.label) == ("LAW020", "error")


STREAM = """
archlint: 1
system: {name: s}
flows: {play: {entry: web, peak: 1500/s, mean: 500/s}}
services:
  web: {publishes: [{to: stream/games, per_request: 1, size: 2kB}]}
  ranker: {replicas: 6, consumes: [{from: stream/games, per_instance: 1000/s, max_lag: 5m}]}
brokers: {stream: {technology: kinesis, topics: {games: {partitions: 10, partition_key: {name: title, hottest: %s}}}}}
"""


@pytest.mark.parametrize(("hottest", "of_shard", "of_consumer"), [("20%", 0.28, 0.36), ("2%", 0.118, 0.216)])
def test_the_partition_of_a_hot_key_is_full_with_the_other_keys(hottest, of_shard, of_consumer):
    """A shard takes 1MiB/s of 3MB/s. The busiest consumer has the key and 2 of the 10 shards."""
    request = asking(STREAM % hottest)
    room = headroom(load_workspace(request).analyses, request, 10)
    assert (room.limits[0].code, room.limits[0].at) == ("LAW080", pytest.approx(2**20 / 3e6 / of_shard, rel=NEAR))
    assert not unconfirmed(STREAM % hottest)
    (behind,) = room.behind
    assert behind.at == pytest.approx(1000 / 1500 / of_consumer)
    assert all(behind.at <= wall.at for wall in room.limits if wall.resource == "consumers")
    for at in (1.2, 1.3, 1.6, 2.9, 3.1):
        findings = run(replace(request, select=("LAW080", "LIM106", "LIM170"), scale_load=f"{at}x")).findings
        assert any(one.exposure > 1 for one in findings) == (room.limits[0].at < at)


@pytest.mark.parametrize("protection", ["rate_limit: 500/s", "load: {peak: 500/s}"])
@pytest.mark.parametrize("peak", [1500, 3000])
def test_a_protection_that_falls_short_hides_no_wall(protection, peak):
    """The shard of the hot key gets 28% of all that is sent, and takes 524 messages a second."""
    text = (STREAM % "20%").replace("web: {", f"web: {{{protection}, ").replace("1500/s", f"{peak}/s")
    request = asking(text)
    walls = headroom(load_workspace(request).analyses, request, 10).limits
    assert [wall.at for wall in walls if wall.code == "LAW080"] == [pytest.approx(524.288 / 0.28 / peak, rel=NEAR)]
    assert not unconfirmed(text)


def test_a_nearly_full_partition_does_not_hide_the_overload_behind_a_protection():
    """2 partitions take 1MB/s each. The rate limit admits 900/s x 2kB, and the flow sends 1,500/s."""
    request = asking("""
archlint: 1
system: {name: s}
flows: {play: {entry: web, peak: 1500/s}}
services: {web: {rate_limit: 900/s, publishes: [{to: bus/games, per_request: 1, size: 2kB}]}}
brokers: {bus: {capacity: {partition_throughput: 1MB/s}, topics: {games: {partitions: 2}}}}
""")
    (finding,) = run(replace(request, select=("LIM106",))).findings
    assert (finding.severity.label, finding.exposure) == ("warning", pytest.approx(1.5))


def test_a_wall_names_the_protection_that_it_does_not_count():
    request = asking((STREAM % "20%").replace("web: {", "web: {rate_limit: 500/s, "))
    (wall,) = (wall for wall in headroom(load_workspace(request).analyses, request, 10).limits if wall.code == "LAW080")
    assert wall.note == "The load on 'stream/games' includes requests that the `rate_limit` of 'web' rejects"


def test_a_wall_at_the_end_of_the_sweep_has_the_use_of_today():
    """20 of 200 writes a second. The reads stop growing at a rate limit, so the whole store is no guide."""
    request = asking("""
archlint: 1
system: {name: s}
flows: {read: {entry: api, peak: 500/s}, edit: {entry: editor, peak: 20/s}}
services: {api: {rate_limit: 1200/s, calls: [{to: db, access: read}]}, editor: {calls: [{to: db, access: write}]}}
datastores: {db: {technology: mysql, nodes: 1, capacity: {reads: 2000/s, writes: 200/s}}}
""")
    (wall,) = (wall for wall in headroom(load_workspace(request).analyses, request, 10).limits if wall.code == "LAW041")
    assert (wall.at, wall.used) == pytest.approx((10, 0.1))


def test_a_zone_loss_adds_no_headroom_before_a_second_replica_starts():
    """300/s x 100ms need 30 workers. One replica has 10, and the second only starts at 240/s."""
    request = asking("""
archlint: 1
system: {name: s}
services:
  web: {replicas: {min: 1, max: 20}, autoscaling: {target: 80%}, zones: [a, b, c], load: {peak: 300/s},
    capacity: {per_replica: 300/s, concurrency: 10}, latency: {p50: 100ms}}
""")
    room = headroom(load_workspace(request).analyses, request, 10, "zone-loss")
    (limit,) = (limit for limit in room.limits if limit.resource == "slots")
    assert (limit.code, limit.at) == ("LAW020", pytest.approx(1 / 3))
