"""What is sent arrives: a load, a repeat and a hot key reach the end of each chain of links.

A system is an entry, a chain of links from one service to the next, and an end that cannot take what was sent. Each
end is tried with a near miss too: the same system without the load, the repeat or the skew.
"""

import json
import random
from typing import get_args

import pytest

from archlint.analysis.requests.links import LinkKind, links_from
from archlint.engine.registration import load_registry
from archlint.manifest.loading import load
from archlint.plugin import WARNING
from archlint.system.workspace import link
from archlint.testing import lint

REGISTRY = load_registry()
PEAK = 5000
KEY = {"name": "tenant_id", "hottest": "60%"}


def add(system, service, field, item):
    system["services"].setdefault(service, {}).setdefault(field, []).append(item)


def put(system, section, name, **fields):
    system.setdefault(section, {})[name] = fields
    return name


def write(target, **fields):
    return {"to": target, "access": "write", **fields}


def queue(system, name, reader, **fields):
    """Add a broker with one topic, whose reader skips only a second delivery of the same message."""
    add(system, reader, "consumes", {"from": f"{name}/t", "dedupe": {"by": "message_id"}})
    return put(system, "brokers", name, topics={"t": {}}, **fields)


def gateway(system, name, backend=None):
    return put(system, "networks", name, kind="gateway", depends_on=[backend] if backend else [])


def job(system, name, target):
    return put(system, "jobs", name, calls=[write(target)])


def calls(make):
    return lambda system, a, b, x: add(system, a, "calls", make(system, b, x))


def publishes(make):
    return lambda system, a, b, x: add(system, a, "publishes", make(system, b, x))


def subscription(system, b, x):
    queue(system, f"{x}q", b, technology="sqs", depends_on=[x])
    return {"to": put(system, "brokers", x, technology="sns", topics={"t": {}}), "share": "100%"}


def stream(system, b, x):
    add(system, b, "depends_on", put(system, "datastores", x, technology="dynamodb"))
    queue(system, f"{x}s", b, technology="dynamodb")
    return write(x)


def shadow(system, a, b, x):
    put(system, "shadow", x, of=a, to=b, share="100%")


def step(system, a, b, x):
    put(system, "transactions", x, orchestrator=a, steps=[{"do": "ship", "on": b}])


# Each leads from the service `a` to the service `b`. `x` is a free name.
LINKS = {
    "call": calls(lambda system, b, x: write(b)),
    "call without access": calls(lambda system, b, x: {"to": b}),
    "call that is said to be repeatable": calls(lambda system, b, x: write(b, idempotency="natural")),
    "async call": calls(lambda system, b, x: write(b, **{"async": True})),
    "optional call": calls(lambda system, b, x: write(b, required=False)),
    "any_of": calls(lambda system, b, x: {"any_of": [b], "access": "write"}),
    "through a gateway": calls(lambda system, b, x: write(b, through=[gateway(system, x)])),
    "to a gateway": calls(lambda system, b, x: write(gateway(system, x, b))),
    "to two gateways": calls(lambda system, b, x: write(gateway(system, x, gateway(system, f"{x}g", b)))),
    "to any of two gateways": calls(
        lambda system, b, x: {"any_of": [gateway(system, x, b), gateway(system, f"{x}g", b)], "access": "write"}
    ),
    "to a job": calls(lambda system, b, x: write(job(system, x, b))),
    "to a topic": calls(lambda system, b, x: write(f"{queue(system, x, b)}/t")),
    "to a broker": calls(lambda system, b, x: write(queue(system, x, b))),
    "to a gateway of a queue": calls(lambda system, b, x: write(gateway(system, f"{x}g", queue(system, x, b)))),
    "publish": publishes(lambda system, b, x: {"to": f"{queue(system, x, b)}/t", "share": "100%"}),
    "publish without figures": publishes(lambda system, b, x: {"to": f"{queue(system, x, b)}/t"}),
    "publish to a broker": publishes(lambda system, b, x: {"to": queue(system, x, b), "per_request": 1}),
    "subscription": publishes(subscription),
    "change stream": calls(stream),
    "shadow": shadow,
    "step": step,
}
# Other checks judge these repeats where they happen: at the table, in the shadow, and at the step.
WITHOUT_REPEATS = ("change stream", "shadow", "step")
ENTRIES = {
    "service": lambda system: "s0",
    "gateway": lambda system: gateway(system, "edge", "s0"),
    "topic": lambda system: f"{queue(system, 'in', 's0')}/t",
    "broker": lambda system: queue(system, "in", "s0"),
    "client": lambda system: put(system, "clients", "app", calls=[write("s0")]),
    "job": lambda system: job(system, "task", "s0"),
}


def cached(system, last):
    return write(put(system, "caches", "front", backed_by="end", strategy="write-through"))


def projected(system, last):
    put(system, "datastores", "source")
    put(system, "projections", "view", to="end", **{"from": "source"})
    return write("source")


def missed(system, last):
    return {"to": put(system, "caches", "front", backed_by="end", hit_ratio="0%"), "access": "read"}


# Each returns the call of the last service.
LAST_LINKS = {"write-through": cached, "projection": projected, "miss": missed}


def chain(entry, links, back_edge=None):
    system = {"archlint": 1, "system": {"name": "shop"}, "services": {"s0": {}}}
    put(system, "flows", "f", entry=ENTRIES[entry](system))
    for number, name in enumerate(links):
        system["services"].setdefault(f"s{number + 1}", {})
        LINKS[name](system, f"s{number}", f"s{number + 1}", f"x{number}")
    if back_edge is not None:
        add(system, f"s{len(links)}", "calls", write("s0", share=back_edge))
    return system, f"s{len(links)}"


def risks(system, code):
    report = lint(json.dumps(system), select=(code, "MAN002", "MAN004"), registry=REGISTRY)
    assert not report.faults
    assert {finding.code for finding in report.findings} <= {code}
    return [finding for finding in report.findings if finding.severity >= WARNING]


def load_arrives(system, last, is_sent=True, call=None):
    system["flows"]["f"]["peak"] = f"{PEAK if is_sent else 1}/s"
    put(system, "datastores", "end", capacity={"reads": "4000/s", "writes": "4000/s"})
    add(system, last, "calls", call or write("end"))
    return any("end" in finding.path.split(".") for finding in risks(system, "LAW130"))


def repeat_arrives(system, last, is_sent=True):
    system["flows"]["f"]["retries"] = 3 if is_sent else "none"
    put(system, "datastores", "end", duplicates="harmful")
    add(system, last, "calls", write("end", idempotency="none", retries="none"))
    # It is reported at the last write, or at an earlier call that claims to be safe or may be a write.
    return bool(risks(system, "PRM070"))


def key_arrives(system, last, is_sent=True, call=None):
    """Only the topic at the entry states the skew. The end has the name of the key alone."""
    system["flows"]["f"]["peak"] = f"{PEAK}/s"
    system["brokers"]["in"]["topics"]["t"] = {"partition_key": KEY if is_sent else "tenant_id"}
    put(system, "datastores", "end", technology="dynamodb", partition_key="tenant_id")
    add(system, last, "calls", call or write("end"))
    return any("end" in finding.path.split(".") for finding in risks(system, "LIM170"))


def arrivals(entry, links, is_sent=True, back_edge=None):
    """Return for the load, the repeat and the key whether it arrives, as far as these links can have one."""
    results = [load_arrives(*chain(entry, links, back_edge), is_sent)]
    if set(links).isdisjoint(WITHOUT_REPEATS):
        results.append(repeat_arrives(*chain(entry, links, back_edge), is_sent))
    if entry in ("topic", "broker"):
        results.append(key_arrives(*chain(entry, links, back_edge), is_sent))
    return results


@pytest.mark.parametrize("entry", ENTRIES)
def test_from_each_entry(entry):
    assert all(arrivals(entry, ["call"]))
    assert not any(arrivals(entry, ["call"], is_sent=False))


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", LINKS)
def test_along_each_link(name):
    assert all(arrivals("topic", [name] * 6))
    assert not any(arrivals("topic", [name], is_sent=False))


@pytest.mark.parametrize("name", LAST_LINKS)
def test_into_a_store_behind_another(name):
    system, last = chain("topic", ["call"])
    assert load_arrives(system, last, call=LAST_LINKS[name](system, last))
    system, last = chain("topic", ["call"])
    assert key_arrives(system, last, call=LAST_LINKS[name](system, last)) is (name != "miss")


@pytest.mark.tier("ci")
@pytest.mark.parametrize("seed", range(12))
def test_along_mixed_links(seed):
    draw = random.Random(seed)
    names = [name for name in LINKS if seed % 2 or name not in WITHOUT_REPEATS]
    assert all(arrivals(draw.choice(list(ENTRIES)), draw.choices(names, k=10)))


@pytest.mark.parametrize(
    ("name", "back_edge"),
    [("call", "10%"), ("call", "100%"), ("call that is said to be repeatable", "100%"), ("publish", "10%")],
)
def test_through_a_cycle(name, back_edge):
    assert all(arrivals("topic", [name] * 5, back_edge=back_edge))


@pytest.mark.tier("ci")
def test_no_chain_is_too_long():
    assert all(arrivals("topic", ["call that is said to be repeatable"] * 1100))


@pytest.mark.parametrize("name", ["call", "to a gateway", "to a broker", "publish"])
def test_a_flow_gets_to_the_call_that_names_it(name):
    assert load_arrives(*chain("service", [name] * 12), call=write("end", **{"in": ["f"]}))


def test_the_stated_load_of_a_gateway_gets_to_its_backend():
    system, last = chain("gateway", ["call"])
    system["networks"]["edge"]["load"] = {"peak": f"{PEAK}/s"}
    system["flows"]["f"]["entry"] = put(system, "services", "other")
    assert load_arrives(system, last, is_sent=False)


@pytest.mark.parametrize(("rate", "is_sent"), [(PEAK, False), (1, True)])
def test_a_step_gets_the_rate_of_its_transaction_and_not_that_of_the_requests(rate, is_sent):
    system, last = chain("service", ["step"])
    system["transactions"]["x0"]["rate"] = f"{rate}/s"
    assert load_arrives(system, last, is_sent) is not is_sent


@pytest.mark.parametrize(("capacity", "is_full"), [(PEAK // 2, True), (PEAK * 2, False)])
def test_a_replica_gets_the_writes_of_its_primary(capacity, is_full):
    system, last = chain("service", [])
    put(system, "datastores", "copy", replica_of="end", capacity={"writes": f"{capacity}/s"})
    load_arrives(system, last)
    assert any(".copy." in finding.path for finding in risks(system, "LAW130")) is is_full


def test_a_repeat_passes_a_cdn():
    system, last = chain("gateway", ["call"])
    system["networks"]["edge"]["kind"] = "cdn"
    assert repeat_arrives(system, last)


def test_each_kind_of_link_is_tried():
    system, last = chain("gateway", list(LINKS))
    system["networks"]["edge"]["kind"] = "cdn"
    put(system, "datastores", "end")
    add(system, last, "calls", projected(system, last))
    put(system, "caches", "front", backed_by="source", strategy="write-through")
    put(system, "datastores", "copy", replica_of="source", capacity={"writes": "1/s"})
    linked = link([load(json.dumps(system).encode(), "archlint.yaml")]).systems["shop"]
    kinds = {each.kind for component in linked.components.values() for each in links_from(component)}
    assert kinds == set(get_args(LinkKind))
