"""An updated peak that only worsens an existing finding needs a review. What still blocks gets a waiver."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from tests.support.gate.documented_risks import GATE, WORKLOADS, files
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import FILES, codes
from tests.support.gate.suppressions import ALLOW, MANIFEST, hints, paste, waivers

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

SHOP = """
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 3000/s, slo: 99.9%}
  gift: {entry: web, peak: 100/s, slo: 99.9%}
  sync: {entry: worker, peak: 600/min, slo: 99.9%}
services:
  web:
    calls: [{to: orders, access: write, timeout: 500ms, idempotency: {key: id}}]
  worker:
    calls: [{to: rates, access: read, timeout: 500ms, fallback: {use: default}}]
datastores:
  orders:
    technology: dynamodb
    partition_key: {name: shop, hottest: 50%}
    backup: {every: 1d, retention: 14d}
brokers: {}
externals:
  rates: {}
"""
BUY, GIFT, SYNC = (f"flows.{flow}.peak" for flow in ("buy", "gift", "sync"))
HOTTEST = "datastores.orders.partition_key.hottest"
CALLS_ORDERS = {"to": "orders", "access": "write", "timeout": "500ms", "idempotency": {"key": "id"}}
UPDATES = {
    "12% more": ({BUY: "3360/s"}, "'buy' rises from 3000/s to 3360/s"),
    "double": ({BUY: "6000/s"}, "'buy' rises from 3000/s to 6000/s"),
    "another unit": ({BUY: "360000/min"}, "'buy' rises from 3000/s to 360000/min"),
    "two flows": ({BUY: "4000/s", GIFT: "200/s"}, "'buy' rises from 3000/s to 4000/s"),
    "an unrelated flow too": ({BUY: "4000/s", SYNC: "15/s"}, "'buy' rises from 3000/s to 4000/s$"),
    "an unrelated flow triples": ({BUY: "4000/s", SYNC: "30/s"}, "'buy' rises from 3000/s to 4000/s$"),
    "a partial fix too": ({BUY: "6000/s", HOTTEST: "40%"}, "'buy' rises from 3000/s to 6000/s"),
    "an edit within the tolerance too": ({BUY: "6000/s", HOTTEST: "52%"}, "'buy' rises from 3000/s to 6000/s"),
}
CHANGES = {
    "more than double": {BUY: "6001/s"},
    "a hotter key": {BUY: "3400/s", HOTTEST: "60%"},
    "more calls": {BUY: "3400/s", "services.web.calls.0.per_request": 2},
    "a spread": {BUY: "3400/s", "services.worker.calls.1": CALLS_ORDERS},
    "another flow grows too much": {BUY: "6000/s", GIFT: "500/s"},
    "a new flow": {BUY: "6000/s", "flows.sale": {"entry": "web", "peak": "400/s"}},
}


def shop(values: dict[str, object] | None = None, setup: str = "hand-written") -> dict[str, str]:
    return files(setup, values, SHOP)


def hot_key(report: dict) -> dict:
    (finding,) = (finding for finding in report["findings"] if finding["code"] == "LIM170")
    return finding


@pytest.fixture(params=["hand-written", "live"])
def setup(request):
    commit(shop(setup=request.param))
    return request.param


@pytest.mark.parametrize("name", UPDATES)
def test_an_updated_peak_needs_a_review_if_the_author_may_suppress_findings(gate, setup, name):
    values, remark = UPDATES[name]
    write(shop(values, setup))
    assert gate(ALLOW) == []
    finding = hot_key(gate.report)
    assert finding["fingerprint"] in gate.report["since"]["revealed"]
    assert re.search(remark, finding["message"])
    assert codes(gate()) == ["LIM170"]


@pytest.mark.parametrize("name", CHANGES)
def test_other_harm_blocks_until_its_level_is_waived(gate, setup, name):
    write(shop(CHANGES[name], setup))
    stop = gate(ALLOW)
    assert codes(stop) == ["LIM170"]
    assert (hints(stop), len(waivers(stop))) == ([], 1)
    paste(stop)
    assert gate(ALLOW) == []


@pytest.mark.parametrize(("base", "head"), [("200/min", "400/min"), ("600/min", "15/s"), ("1/h", "2/h")])
def test_peaks_are_compared_in_one_unit(gate, base, head):
    overloaded = {"services.worker.capacity.per_replica": "1/d"}
    commit(shop(overloaded | {SYNC: base}))
    write(shop(overloaded | {SYNC: head}))
    assert (gate(ALLOW), codes(gate())) == ([], ["LAW130"])


@pytest.mark.parametrize(("base", "head", "code"), [("15/s", "29/s", "LAW028"), ("26/s", "40/s", "LAW130")])
def test_a_new_or_more_severe_finding_blocks(gate, base, head, code):
    capacity = {"services.worker.capacity.per_replica": "10/s"}
    commit(shop(capacity | {SYNC: base}))
    write(shop(capacity | {SYNC: head}))
    assert code in codes(gate(ALLOW))


def test_a_renamed_flow_keeps_its_peak(gate, setup):
    write(shop({BUY: "4000/s"}, setup))
    edit(MANIFEST, "buy:", "order:")
    assert gate(ALLOW) == []
    assert "'order' rises from 3000/s to 4000/s" in hot_key(gate.report)["message"]


@pytest.mark.parametrize("form", ["text", "concise", "markdown", "github", "json", "sarif"])
def test_each_format_names_the_finding_and_both_peaks(archlint, form):
    commit(shop())
    write(shop({BUY: "4000/s"}))
    result = archlint(*GATE, "--format", form)
    assert result.code == 0
    assert re.search("LIM170.*from 3000/s to 4000/s", " ".join(result.out.split()))
    assert ("needs review" in result.out.lower()) == (form in ("text", "concise", "markdown"))


def test_a_baseline_does_not_hide_the_review(archlint):
    write(shop() | {"archlint.toml": 'baseline = ".archlint-baseline.json"\n'})
    assert archlint("baseline", "write").code == 0
    commit({})
    write(shop({BUY: "4000/s"}))
    assert "Needs review" in archlint(*GATE).out


def test_an_ignored_finding_needs_a_review_too(archlint, gate):
    commit({MANIFEST: shop()[MANIFEST].replace("partition_key:", "partition_key:  # archlint: ignore[LIM170] known")})
    edit(MANIFEST, "3000/s", "4000/s")
    assert gate(ALLOW) == []
    assert gate.report["since"]["revealed"] == [hot_key(gate.report)["fingerprint"]]
    assert "Needs review" in archlint(*GATE).out


def test_a_waiver_holds_up_to_its_level_whatever_raises_it(archlint, gate, setup):
    edit(MANIFEST, "3000/s", "7000/s")
    (printed,) = re.findall(r"`(- \{check:[^`]*)`", archlint(*GATE).out)  # with its line breaks
    write({MANIFEST: f"{Path(MANIFEST).read_text()}waivers:\n  {printed.replace('REASON', 'split in May')}\n"})
    assert gate(ALLOW) == []
    commit({})
    edit(MANIFEST, "7000/s", "7300/s")
    assert gate(ALLOW) == []
    edit(MANIFEST, "7300/s", "8000/s")
    stop = gate(ALLOW)
    assert codes(stop) == ["LIM170"]
    paste(stop)
    assert gate(ALLOW) == []


def test_no_waiver_is_offered_if_it_would_not_count(gate):
    commit(shop())
    write(shop({BUY: "9000/s"}))
    assert waivers(gate()) == []


@pytest.mark.parametrize(("peak", "blocks"), [("900/s", False), ("1500/s", True)])
def test_the_same_holds_for_a_finding_of_another_team(archlint, gate, peak, blocks):
    api = "services:\n  api: {replicas: 3, zones: [a, b, c], capacity: {per_replica: 100/s}}\n"
    write({"../company/tickets.archlint.yaml": "archlint: 1\nsystem: {name: tickets}\n" + api})
    web = "services:\n  web: {replicas: 3, calls: [{to: tickets/api, access: read, timeout: 2s}]}\n"
    commit({MANIFEST: "archlint: 1\nsystem: {name: shop}\nflows:\n  buy: {entry: web, peak: 600/s}\n" + web})
    edit(MANIFEST, "600/s", peak)
    others = ("--others", "../company")
    assert ("waivers" in archlint(*GATE, *others, "--format", "markdown").out) == blocks
    stop = gate(ALLOW, *others)
    assert bool(stop) == blocks
    paste(stop)
    assert gate(ALLOW, *others) == []


def pools(replicas_in_us: int) -> dict[str, str]:
    """Return two environments whose connection pools exceed the limit of their database."""
    manifest = (
        "archlint: 1\nfrom: auto\nsystem: {name: shop}\n"
        "services:\n  web: {calls: [{to: orders, access: read, timeout: 1s, pool: 50}]}\n"
        "datastores:\n  orders: {technology: postgresql, connections: 100, deployed: elsewhere}\n"
    )
    web = WORKLOADS["k8s/web.yaml"]
    in_us = web.replace("replicas: 3", f"replicas: {replicas_in_us}")
    return {MANIFEST: manifest, "prod-eu/web.yaml": web, "prod-us/web.yaml": in_us}


def test_a_waiver_only_accepts_the_environment_that_got_worse(gate):
    commit(pools(3))
    write(pools(6))
    stop = gate(ALLOW)
    assert all("productions: [prod-us]" in entry for _, entry in waivers(stop))
    assert waivers(stop)
    paste(stop)
    assert gate(ALLOW) == []
    commit({})
    edit("prod-eu/web.yaml", "replicas: 3", "replicas: 6")
    assert gate(ALLOW) != []


def test_a_worse_finding_gets_an_ignore_if_no_manifest_can_hold_a_waiver(gate):
    service = "  {}: {{image: {}, restart: always, ports: ['80']}}\n"
    commit({"compose.yaml": "services:\n" + service.format("web", "web")})
    write({"compose.yaml": "services:\n" + service.format("web", "web") + service.format("api", "api")})
    stop = gate(ALLOW, *FILES)
    assert hints(stop)
    assert waivers(stop) == []
