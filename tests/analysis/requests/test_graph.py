"""What flows need and what stops them, on one small system whose answers are worked out by hand."""

from __future__ import annotations

import pytest

from archlint.analysis.requests.graph import RequestGraph
from archlint.manifest.loading import load
from archlint.system.workspace import link
from archlint.testing import whole

TEXT = """
services:
  web:
    operations: {pay: {calls: [{any_of: [visa, amex]}]}, look: {}}
    calls: [{to: api}, {to: flags, every: 1m}, {to: unused, share: 0%}, {to: tips, required: false}]
  api:
    calls: [{to: audit, in: [buy]}, {to: pages, access: read}]
externals: {visa: {}, amex: {}, flags: {}, unused: {}, tips: {}, audit: {}}
caches: {pages: {backed_by: db, on_error: pass-through}}
datastores: {db: {}}
networks: {edge: {}}
flows:
  browse: {entry: web, operation: look, through: [edge]}
  buy: {entry: web, operation: pay}
"""
SYSTEM = link([load(whole(TEXT).encode(), "shop.yaml")]).systems["shop"]


@pytest.mark.parametrize(
    ("flows", "options", "needed"),
    [
        ("browse", {}, "web edge api db"),
        ("buy", {}, "web api audit db"),
        ("browse buy", {}, "web edge api db audit"),
        ("browse", {"with_timers": True}, "web edge api flags db"),
        ("buy", {"with_alternatives": True}, "web api visa amex audit pages db"),
    ],
)
def test_what_flows_need(flows: str, options: dict[str, bool], needed: str) -> None:
    found = RequestGraph().needed_by([SYSTEM.flows[name] for name in flows.split()], **options)
    assert [component.name for component in found] == needed.split()


@pytest.mark.parametrize(
    ("lost", "stopped"),
    [
        ("db", "browse buy"),
        ("audit", "buy"),
        ("edge", "browse"),
        ("visa amex", "buy"),
        ("visa pages flags unused tips", ""),
    ],
)
def test_which_flows_a_loss_stops(lost: str, stopped: str) -> None:
    components = [SYSTEM.components[name] for name in lost.split()]
    assert [flow.name for flow in RequestGraph().stopped_flows(SYSTEM.flows.values(), components)] == stopped.split()


@pytest.mark.parametrize(("needed", "dependants"), [("db", "db pages api web"), ("pages", "pages"), ("visa", "visa")])
def test_who_cannot_do_without_a_component(needed: str, dependants: str) -> None:
    assert [
        component.name for component in RequestGraph().dependants([SYSTEM.components[needed]])
    ] == dependants.split()
