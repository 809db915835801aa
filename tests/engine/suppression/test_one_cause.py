"""One ignore accepts one cause at all its places. In the gate, a place that a later change adds is new."""

from __future__ import annotations

import pytest

from archlint.testing import lint
from tests.support.gate.repository import commit, edit
from tests.support.gate.running import codes
from tests.support.gate.suppressions import ALLOW, MANIFEST, hints, paste

pytestmark = pytest.mark.usefixtures("repository")

SHOP = """\
archlint: 1
system: {name: shop}
services:
  web:
    replicas: 2
    calls: [{to: orders, access: write}]
    publishes:
      - {to: bus/mails, via: direct}
      - {to: bus/bills, via: direct}
      # more
  admin:
    replicas: 2
    calls: [{to: staff, access: write}]
    publishes: [{to: bus/mails, via: direct}]
datastores:
  orders: {technology: postgresql}
  staff: {technology: postgresql}
brokers:
  bus: {technology: sqs, topics: {mails: {}, bills: {}, stock: {}, audit: {}}}
"""
DEFAULT = """\
archlint: 1
system: {name: shop}
defaults: {service: {replicas: 1}}
flows:
  buy: {entry: web, slo: 99.99%}
services:
  web: {calls: [cart]}
  cart: {}
  admin: {replicas: 1, tier: critical}
"""


def ignoring(code: str, words: str, text: str = SHOP) -> str:
    """Return the text with an ignore at the end of the first line that has the words."""
    line = next(line for line in text.splitlines() if words in line)
    return text.replace(line, f"{line}  # archlint: ignore[{code}] we take that risk", 1)


def still_open(code: str, text: str) -> list[str]:
    return [finding.component for finding in lint(text).unsuppressed if finding.code == code]


@pytest.mark.parametrize("topic", ["bus/mails", "bus/bills"])
def test_an_ignore_at_any_place_accepts_the_write_of_its_service_and_no_other(topic):
    assert still_open("PRM190", SHOP) == ["web", "web", "admin"]
    assert still_open("PRM190", ignoring("PRM190", topic)) == ["admin"]


def test_an_ignore_accepts_all_that_one_default_causes():
    assert still_open("LAW120", DEFAULT) == ["web", "cart", "admin"]
    assert still_open("LAW120", ignoring("LAW120", "web: {", DEFAULT)) == ["admin"]


@pytest.mark.tier("ci")
def test_places_that_a_later_change_adds_are_new_and_need_one_ignore(gate):
    commit({MANIFEST: ignoring("PRM190", "bus/mails")})
    edit(MANIFEST, "# more", "- {to: bus/stock, via: direct}\n      - {to: bus/audit, via: direct}")
    stop = gate(ALLOW)
    assert (codes(stop), len(hints(stop))) == (["PRM190"], 1)
    paste(stop)
    assert gate(ALLOW) == []
    assert codes(gate()) == ["PRM190"]


@pytest.mark.tier("ci")
def test_a_place_that_a_later_change_adds_to_an_ignored_line_is_new(gate):
    commit({MANIFEST: ignoring("PRM190", "publishes: [")})
    edit(MANIFEST, "via: direct}]", "via: direct}, {to: bus/stock, via: direct}]")
    stop = gate(ALLOW)
    assert codes(stop) == ["PRM190"]
    paste(stop)
    assert gate(ALLOW) == []
    assert codes(gate()) == ["PRM190"]
