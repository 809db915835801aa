"""A page never forbids an instance count that something else calls for, without naming the conflict."""

import re
from pathlib import Path

import pytest

pytestmark = pytest.mark.tier("ci")

FIXTURES = Path(__file__).parents[3] / "fixtures"
DEPOT = """\
archlint: 1
system: {name: depot}
flows:
  sort: {entry: bus/boxes, peak: 220/s, slo: {completion: 15m}}
  buy: {entry: web, peak: 200/s, slo: 99.9%}
services:
  sorter:
    replicas: {min: 3, max: 8}
    consumes: [{from: bus/boxes, per_instance: 50/s, dedupe: natural}]
    calls: [{to: boxes, access: write, timeout: 1s, idempotency: natural}]
  web:
    replicas: 4
    zones: [a, b, c]
    capacity: {per_replica: 100/s}
    calls: [{to: orders, access: read, timeout: 1s, pool: 10}]
networks:
  pooler: {kind: pooler, technology: pgbouncer, nodes: 1, connections: {clients: 75, max: 20}}
brokers:
  bus: {technology: kafka, topics: {boxes: {partitions: 60}}}
datastores:
  boxes: {technology: postgresql, capacity: {writes: 290/s}}
  orders: {technology: postgresql, connections: {max: 80, reserve: 0}}
"""
FIXED_SORTER = "services.sorter.replicas=2"
SMALL_STORE = "datastores.boxes.capacity.writes=210/s"
POOLED = "services.web.calls[orders].through=[pooler]"
AUTOSCALED_WEB = ("services.web.replicas={min: 3, max: 14}", "services.web.autoscaling={metric: cpu, target: 50%}")

# The values, the service, the count to scale to, the lowest limit, and the count in its conflict.
CASES = [
    ((), "sorter", 8, 60, None),  # the 5 consumers for the peak fill 76% of 'boxes', which is only a warning
    ((SMALL_STORE,), "sorter", 4, 4, 5),  # 4 x 50/s fit in 210/s, but 220/s don't
    ((FIXED_SORTER, SMALL_STORE), "sorter", 4, 4, 5),
    (("brokers.bus.topics.boxes.partitions=4",), "sorter", 4, 4, 5),
    ((), "web", 6, 8, None),
    (("flows.buy.peak=1000/s",), "web", 8, 8, 10),
    (("flows.buy.peak=1000/s", POOLED), "web", 7, 7, 10),
    (("flows.buy.peak=1000/s", "datastores.orders.connections.max=40"), "web", None, 4, 10),
    (("flows.buy.peak=600/s",), "web", 8, 8, 11),  # `check` wants room for a zone loss
    (("flows.buy.peak=500/s", *AUTOSCALED_WEB), "web", 8, 8, 10),  # 500/s / (100/s x 50%)
    (("flows.buy.peak=300/s", *AUTOSCALED_WEB), "web", 8, 8, None),
]


def limits_of(page):
    """Return the most instances that each warning allows, with the count in its conflict or None."""
    limits = []
    for line in page["avoid"]:
        warning, _, conflict = line["text"].partition(" But ")
        wanted = int(re.search(r"(\d+) instances", conflict)[1]) if conflict else None
        if match := re.match(r"Do not run (more than )?(\d+) ", warning):
            limits.append((int(match[2]) - (not match[1]), wanted))
        elif warning.startswith("Do not add instances"):
            limits.append((0, wanted))
    return limits


def scale_step(page):
    return next((step for step in page["steps"] if "scale to" in step["do"]), None)


@pytest.mark.parametrize(("values", "name", "count", "most", "wanted"), CASES)
def test_the_count_and_the_conflict(ask, values, name, count, most, wanted):
    (page,) = ask(DEPOT, f"runbook --of {name}", *values)["pages"]
    step = scale_step(page)
    assert (step and int(re.search(r"scale to (\d+)", step["do"])[1])) == count
    assert limits_of(page)[0] == (most if count else 0, wanted)


@pytest.mark.parametrize(("capacity", "warns"), [("290/s", True), ("900/s", False)])
def test_a_warning_on_the_way_to_the_peak_is_a_trade_off(ask, capacity, warns):
    (page,) = ask(DEPOT, "runbook --of sorter", FIXED_SORTER, f"datastores.boxes.capacity.writes={capacity}")["pages"]
    assert int(re.search(r"scale to (\d+)", scale_step(page)["do"])[1]) >= 5
    assert ("LAW130" in scale_step(page)["cost"]) == warns


def test_a_dependency_that_autoscales_is_no_trade_off(ask):
    """The 220/s fill 73% of 3 'web' replicas, but autoscaling runs 5."""
    values = (*AUTOSCALED_WEB, "flows.buy.peak=1/s", "services.sorter.calls=[{to: web, timeout: 2s}]")
    pages = {page["name"]: page for page in ask(DEPOT, "runbook", *values)["pages"]}
    assert "LAW130" not in str((scale_step(pages["sorter"])["cost"], pages["sorter"]["avoid"]))


def advised_counts(ask, manifest, values):
    """Yield each service with an instance count that `check` or `headroom` advises for it."""
    settings = [(wall["field"], wall["enough"]) for wall in ask(manifest, "headroom", *values)["walls"]]
    for finding in ask(manifest, "check", *values)["findings"]:
        settings += [(row["path"], row["value"]) for row in finding["clears_when"]]
        for count, name in re.findall(r"Run (\d+) replicas of '([^']+)'", finding["remedy"]):
            yield name, int(count)
    for path, value in settings:
        if (match := re.fullmatch(r"services\.([^.]+)\.replicas(\.min|\.max)?", path)) and value.isdigit():
            yield match[1], int(value)


SYSTEMS = [
    *(pytest.param(DEPOT, values, id=f"depot-{number}") for number, (values, *_) in enumerate(CASES)),
    *(
        pytest.param(path.read_text(), (), id=path.name)
        for path in sorted((*FIXTURES.glob("systems/*.archlint.yaml"), *FIXTURES.glob("answers/*.archlint.yaml")))
    ),
]


@pytest.mark.tier("ci", one_in=16)
@pytest.mark.parametrize("load", ["1x", "3x"])
@pytest.mark.parametrize(("manifest", "values"), SYSTEMS)
def test_no_advised_count_is_forbidden_in_silence(ask, manifest, values, load):
    def ask_at_load(manifest, command, *values):
        return ask(manifest, f"{command} --scale-load {load}", *values)

    pages = {page["name"]: page for page in ask_at_load(manifest, "runbook", *values)["pages"]}
    for name, count in advised_counts(ask_at_load, manifest, values):
        assert [most for most, wanted in limits_of(pages[name]) if most < count and wanted is None] == [], name


def test_an_autoscaler_keeps_its_maximum_while_other_services_grow(ask):
    """'web' can open 5 x 10 of the 80 connections, although the peak only needs 2 replicas."""
    values = (
        "services.web.replicas={min: 2, max: 5}",
        "services.sorter.replicas=2",
        "services.sorter.calls=[{to: orders, access: read, timeout: 1s, pool: 10}]",
    )
    pages = {page["name"]: page for page in ask(DEPOT, "runbook", *values)["pages"]}
    assert "scale to 3 " in scale_step(pages["sorter"])["do"]
