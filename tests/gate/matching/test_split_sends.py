"""Splitting or merging a call or publish neither adds nor fixes a finding."""

import pytest

from tests.support.gate.blast_radius import REDELIVERY, STRIPE, UNSAFE, WRITE, Case, apply, call, parts, service
from tests.support.gate.running import codes

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

LOG = REDELIVERY | {"brokers.bus": "technology: kafka, topics: {jobs: {partitions: 6}}"}


def charges(*shares):
    return STRIPE | service("rota", *parts("cards", *shares, fields=UNSAFE))


def publishes(amounts):
    items = ", ".join(f"{{to: bus/jobs, acks: none, {amount}}}" for amount in amounts)
    return LOG | {"services.rota": f"replicas: 3, publishes: [{items}]"}


def publishes_by_share(*shares):
    return publishes(f"share: {share}%" for share in shares)


def publishes_by_rate(*rates):
    return publishes(f"rate: {rate}/s" for rate in rates)


@pytest.mark.parametrize("sends", [charges, publishes_by_share, publishes_by_rate])
@pytest.mark.parametrize(
    ("base", "head", "blocks"),
    [
        ([100], [70, 30], False),
        ([100], [56, 34, 10], False),
        ([70, 30], [100], False),
        ([100], [100, 30], True),
        ([50], [50, 50], True),
    ],
)
def test_only_a_larger_total_blocks(gate, sends, base, head, blocks):
    apply(Case("", sends(*base), sends(*head)))
    assert bool(gate()) == blocks
    assert gate.report["since"]["fixed"] == []


def test_a_part_with_a_risk_of_its_own_blocks(gate):
    split = service("rota", *parts("cards", 70), *parts("cards", 30, fields=UNSAFE))
    apply(Case("", STRIPE | service("rota", call("cards", WRITE)), split))
    assert "PRM070" in codes(gate())


def test_a_repair_of_one_part_is_fixed(gate):
    safe = UNSAFE.replace("none", "{key: visit_id}")
    apply(
        Case("", charges(70, 30), service("rota", *parts("cards", 70, fields=UNSAFE), *parts("cards", 30, fields=safe)))
    )
    assert gate() == []
    assert codes(gate.report["since"]["fixed"]) == ["PRM070"]


@pytest.mark.parametrize(
    ("shares", "is_relaxed"), [([100], False), ([70, 30], False), ([70, 20], True), ([99], True), ([0], True)]
)
def test_a_share_is_lowered_only_if_the_total_falls(gate, shares, is_relaxed):
    apply(Case("", publishes(["via: direct"]), publishes(f"via: direct, share: {share}%" for share in shares)))
    gate()
    assert ("eased" in {edit["effect"] for edit in gate.report["since"]["edits"]}) == is_relaxed
