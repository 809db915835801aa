"""All checks and answers follow the same units of work, on random chains of up to six links.

An `in` that names all the work of a component changes no result. Work that `in` keeps apart shares nothing.
"""

import json
import re
from itertools import permutations
from pathlib import Path
from random import Random

import pytest

from archlint.cli.main import main

pytestmark = pytest.mark.tier("ci", one_in=9)

PEAKS = {"order": 4000, "audit": 600}
SAFE = {"access": "write", "idempotency": "natural", "timeout": "1s"}
UNSAFE = {"access": "write", "idempotency": "none", "duplicates": "harmful", "timeout": "1s", "retries": "none"}
CACHE = {"strategy": "read-through", "hit_ratio": "50%", "ttl": "5m"}


class Chain:
    """A system under construction. Its work is at the service `at`, and came by `topic`, or else as a request.

    `factor` is how often that service works for one request of a flow. `sends` has each send with its topic.
    """

    def __init__(self, entry, flows):
        self.system = {"archlint": 1, "system": {"name": "shop"}}
        self.factor = 1.0
        self.sends = []
        self.go("s0")
        first = entry(self)
        for flow in flows:
            self.put(
                "flows", flow, entry=first, peak=f"{PEAKS[flow]}/s", slo={"availability": "99%", "completion": "9m"}
            )

    def put(self, section, name, **fields):
        self.system.setdefault(section, {})[name] = fields
        return name

    def go(self, name):
        self.at = self.put("services", name, replicas=2)
        self.topic = None

    def add(self, field, item):
        self.system["services"][self.at].setdefault(field, []).append(item)

    def send(self, field, **item):
        self.add(field, item)
        self.sends.append((item, self.topic))

    def queue(self, name):
        key = {"name": "tenant_id", "hottest": "60%"}
        return self.put("brokers", name, technology="sqs", topics={"jobs": {"partition_key": key}}) + "/jobs"

    def consume(self, topic, **fields):
        self.add("consumes", {"from": topic, "commit": "after-work", "max_deliveries": 5, **fields})
        self.topic = topic

    def store(self, name):
        return self.put("datastores", name, technology="postgresql", nodes=1, capacity={"writes": "10/s"})


def at_service(chain):
    return chain.at


def at_cdn(chain):
    chain.factor /= 2
    return chain.put("caches", "cdn", technology="cloudfront", backed_by=chain.at, **CACHE)


def at_topic(chain):
    chain.consume(chain.queue("inbox"))
    return chain.topic


def call(chain, name, factor=1, **fields):
    chain.send("calls", to=name, **SAFE, **fields)
    chain.go(name)
    chain.factor *= factor


def publish(chain, name, share=1, **fields):
    topic = chain.queue(f"to-{name}")
    chain.send("publishes", to=topic, share=f"{share:.0%}")
    chain.go(name)
    chain.consume(topic, **fields)
    chain.factor *= share


def cached(chain, name):
    cache = chain.put("caches", f"before-{name}", technology="varnish", backed_by=name, **CACHE)
    chain.send("calls", to=cache, access="read", timeout="1s")
    chain.go(name)
    chain.factor /= 2


ENTRIES = [at_service, at_cdn, at_topic]
WRITING_LINKS = [
    call,
    lambda chain, name: call(chain, name, 0.5, share="50%"),
    lambda chain, name: call(chain, name, 3, per_request=3),
    publish,
    lambda chain, name: publish(chain, name, 0.5),
]
LINKS = [*WRITING_LINKS, cached, lambda chain, name: publish(chain, name, batch=5)]


def random_chain(draw, flows, entries=ENTRIES, links=LINKS):
    chain = Chain(draw.choice(entries), flows)
    for number in range(draw.randint(1, 6)):
        draw.choice(links)(chain, f"s{number + 1}")
    return chain


@pytest.fixture
def ask(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    def answer(text, *words):
        Path("archlint.yaml").write_text(text, "utf-8")
        assert main([*words, "--format", "json"]) <= 1
        return json.loads(capsys.readouterr().out)

    return answer


def without_places(value):
    """Return a result without what depends on the text of the manifest."""
    if isinstance(value, dict):
        return {key: without_places(part) for key, part in value.items() if "column" not in key}
    return list(map(without_places, value)) if isinstance(value, list) else value


@pytest.mark.tier("ci", one_in=36)
@pytest.mark.parametrize("seed", range(18))
@pytest.mark.parametrize("flows", [["order"], ["order", "audit"]], ids=["one flow", "two flows"])
def test_an_in_that_names_all_the_work_changes_no_result(flows, seed, ask):
    draw = Random(seed)
    chain = random_chain(draw, flows)
    chain.send("calls", to=chain.store("store"), **UNSAFE)
    lost = draw.choice(["store", chain.at])

    def results():
        text = json.dumps(chain.system)
        commands = [("headroom",), ("slo",), ("impact", "--down", lost)]
        return without_places(
            [ask(text, "check", "--no-cache")["findings"], *(ask(text, *words) for words in commands)]
        )

    plain = results()
    for send, topic in chain.sends:
        send["in"] = draw.choice([flows, [topic]]) if topic else flows
    assert results() == plain


def two_ends(draw, chain):
    """Add a write to `store` for the flow order, and one to `annex` for audit: by flow, or by a topic for each."""
    jobs = {"store": "order", "annex": "audit"}
    if draw.random() < 0.5:
        topics = {store: chain.queue(f"for-{store}") for store in jobs}
        for store, topic in topics.items():
            chain.add("publishes", {"to": topic, "in": [jobs[store]]})
        chain.go("worker")
        for store, topic in topics.items():
            chain.consume(topic)
            jobs[store] = draw.choice([topic, jobs[store]])
    for store, job in jobs.items():
        chain.add("calls", {"to": chain.store(store), "in": [job], **UNSAFE})


@pytest.mark.parametrize("seed", range(18))
def test_work_that_is_kept_apart_shares_no_load_and_no_loss(seed, ask):
    draw = Random(seed)
    chain = random_chain(draw, PEAKS, links=[*WRITING_LINKS, cached])
    two_ends(draw, chain)
    text = json.dumps(chain.system)
    walls = ask(text, "headroom")["walls"]
    warnings = [finding for finding in ask(text, "check", "--no-cache")["findings"] if finding["severity"] != "info"]
    for store, flow, other in (("store", "order", "audit"), ("annex", "audit", "order")):
        (wall,) = (wall for wall in walls if wall["component"] == store)
        assert wall["used"] * 10 == pytest.approx(PEAKS[flow] * chain.factor)
        assert wall["flows"] == [flow]
        if wall["used"] > 1:
            assert any(finding["code"] in ("LAW041", "LAW130") and store in finding["message"] for finding in warnings)
        states = {row["flow"]: row["state"] for row in ask(text, "impact", "--down", store)["flows"]}
        assert states[flow] in ("down", "partly down", "degraded", "late")
        assert states[other] == "untouched"


@pytest.mark.parametrize("flows", list(permutations(["first", "second", "third"])), ids="-".join)
def test_each_job_of_a_worker_needs_its_own_store_in_any_order_of_the_flows(flows, ask):
    system = {
        "archlint": 1,
        "system": {"name": "jobs"},
        "flows": {flow: {"entry": f"bus/{flow}", "peak": "5/s"} for flow in flows},
        "services": {
            "worker": {
                "consumes": [f"bus/{flow}" for flow in flows],
                "calls": [{"to": f"{flow}-db", "in": [f"bus/{flow}"]} for flow in flows],
            }
        },
        "datastores": {f"{flow}-db": {} for flow in flows},
        "brokers": {"bus": {"topics": {flow: {} for flow in flows}}},
    }
    for flow in flows:
        rows = ask(json.dumps(system), "impact", "--down", f"{flow}-db")["flows"]
        assert [row["flow"] for row in rows if row["state"] != "untouched"] == [flow]


@pytest.mark.parametrize("seed", range(18))
def test_work_that_is_kept_apart_shares_no_duplicate(seed, ask):
    """The flow order is repeated and passes the chain. The flow audit is not, and joins it at the last service."""
    draw = Random(seed)
    chain = random_chain(draw, ["order"], entries=[at_service, at_topic], links=WRITING_LINKS)
    chain.system["flows"]["order"]["retries"] = 2
    call(chain, "shared")
    chain.put("flows", "audit", entry="shared", retries="none")
    for number in range(draw.randint(0, 2)):
        call(chain, f"behind{number}")
    for store, flow in draw.sample([("store", "order"), ("annex", "audit")], 2):
        chain.add("calls", {"to": chain.store(store), "in": [flow], **UNSAFE})
    findings = ask(json.dumps(chain.system), "check", "--no-cache", "--select", "PRM07,PRM19")["findings"]
    messages = " ".join(finding["message"] for finding in findings)
    assert re.search(r"\bstore\b", messages)
    assert "annex" not in messages
