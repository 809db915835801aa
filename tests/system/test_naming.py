"""How the elements of a system are named in a sentence."""

import pytest

from archlint.manifest.loading import load
from archlint.system.elements import System
from archlint.system.naming import name_element, name_flows, name_targets
from archlint.system.workspace import link

SHOP = b"""\
archlint: 1
system: {name: shop}
flows: {buy: {entry: web}}
services:
  web:
    calls: [{to: eu}, {any_of: [eu, us]}, {to: bank.ledger}]
    publishes: [{to: bus/orders}]
  mailer: {consumes: [{from: bus/orders}]}
externals: {eu: {}, us: {}}
brokers: {bus: {topics: {orders: {}}}}
"""


@pytest.fixture(scope="module")
def shop() -> System:
    return link([load(SHOP, "archlint.yaml")]).systems["shop"]


def test_each_target_of_a_call_has_its_own_quotes(shop: System) -> None:
    assert [name_targets(call) for call in shop.services["web"].calls] == ["'eu'", "'eu' or 'us'", "'bank.ledger'"]


def test_one_flow_and_several() -> None:
    assert name_flows(["buy"]) == "the 'buy' flow"
    assert name_flows(["buy", "browse"]) == "the flows 'buy' and 'browse'"
    assert name_flows(["buy", "browse", "pay"], most=2) == "the flows 'buy' and 2 more"


def test_each_kind_of_element(shop: System) -> None:
    web = shop.services["web"]
    assert name_element(web) == "'web'"
    assert name_element(web.calls[1]) == "the call from 'web' to 'eu' or 'us'"
    assert name_element(web.publishes[0]) == "publishing from 'web' to 'bus/orders'"
    assert name_element(shop.services["mailer"].consumes[0]) == "the 'mailer' consumer of 'bus/orders'"
    assert name_element(shop.flows["buy"]) == "the 'buy' flow"
    assert name_element(shop) == "system 'shop'"
