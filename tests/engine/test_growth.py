"""Twice as much takes about twice the work, counted in calls of functions: other programs do not change that."""

import cProfile
import datetime
import pstats

import pytest

from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.engine.session import run
from benchmarks.doubling import MOST, SLOTS, complete, hanging_hub, hub, store, topic, writing_hub
from benchmarks.shape_manifests import PLACED, call, flow, name, sections, service
from tests.support.counting import counted_calls

pytestmark = pytest.mark.tier("ci")

REGISTRY = load_registry()


def changed_hub(services):
    """A hub whose flows all take each change, which only the last services behind the hub ask for."""
    last = f"consumers: [{name(services - 1)}]"
    changes = f"changes:\n  rules: {{per: 1/day, steps: none}}\n  flags: {{per: 1/day, steps: none, {last}}}\n"
    return hub(services)["hub"] + changes


def shared_store(services):
    """A store that each service reads and writes, for teams of their own."""
    calls = [call("ledger"), call("ledger", "access: write, timeout: 100ms")]
    lines = [service(i, f"owner: team-{i % 9}, {PLACED}", *calls) for i in range(services)]
    stores = ["  ledger: {owner: team-0, nodes: 3}\n"]
    return sections(services=lines, datastores=stores, flows=[flow(0, 0)])


def check(text, checks):
    request = Request(
        today=datetime.date(2026, 11, 20),
        paths=("-",),
        stdin=text.encode(),
        stdin_filename="a.yaml",
        select=checks,
        check_timeout=0.0,
    )
    found = run(request, REGISTRY)
    assert found.faults == ()
    assert not [finding.message for finding in found.findings if finding.code.startswith("MAN00")]


def work(text, checks):
    """How many functions a run calls, those of C included."""
    with counted_calls() as counted:
        check(text, checks)
    return counted.calls


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize(
    ("make", "size", "checks"),
    [
        (changed_hub, 200, ("OPS031",)),
        (shared_store, 150, ("LAW111",)),
        (lambda size: hub(size)["hub"], 200, ()),
        (lambda size: hub(size)["hub"], 300, ("LAW064",)),
        (lambda size: complete(size)["complete"], 15, ()),
    ],
    ids=["changes", "store of others", "hub", "timeouts of a hub", "complete graph"],
)
def test_work_grows_no_faster_than_the_file(make, size, checks):
    small = make(size)
    large = make(2 * size)
    growth = work(large, checks) / work(small, checks)
    assert growth <= MOST * len(large) / len(small)


def hub_of(**fields):
    return lambda size: hub(size, **fields)["hub"]


FEW_SLOTS = f"{PLACED}, {SLOTS}"
IMPATIENT = "timeout: 100ms, retries: {attempts: 3}"
JOINED = {
    "retried writes": lambda size: writing_hub(size)["hub"],
    "writes with longer timeouts": hub_of(inward=IMPATIENT, outward="timeout: 2s, retries: {attempts: 3}"),
    "no timeouts": lambda size: hanging_hub(size)["hub"],
    "no timeouts behind short ones": hub_of(inward=IMPATIENT, outward="timeout: none", body=FEW_SLOTS),
    "slots and pools": hub_of(inward=IMPATIENT, outward="timeout: 20s, share: 10%, pool: 5", body=FEW_SLOTS),
    "store": lambda size: store(size)["store"],
    "topic": lambda size: topic(size)["topic"],
}
OF_CALLS = ("PRM", "LAW02", "LAW06", "LAW13", "MAN")
"""The checks of timeouts, retries, duplicates, slots and load. Those of availability grow until a budget ends them."""


def calls_by_function(text):
    with cProfile.Profile() as profile:
        check(text, OF_CALLS)
    return {function: row[1] for function, row in pstats.Stats(profile).stats.items()}


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("shape", JOINED)
def test_no_function_is_called_for_each_pair(shape):
    """The sum of all calls hides a square in a small system. That of one function shows it: nine times, not three."""
    make = JOINED[shape]
    check(make(4), OF_CALLS)  # imports, and reads knowledge
    small = calls_by_function(make(20))
    large = calls_by_function(make(60))
    pairs = 30 * 30  # of a caller and a call, or of a publisher and a consumer
    frequent = [function for function in small if large.get(function, 0) >= pairs / 2]
    assert [function for function in frequent if large[function] > 6 * small[function]] == []
