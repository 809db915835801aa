"""What the fixtures of dual writes cannot say."""

from __future__ import annotations

import pytest

from archlint.testing import lint
from tests.support.checks.linting import HEAD, needs_of, of


def orders(call: str, publish: str) -> str:
    return HEAD + (
        f"services:\n  orders:\n    calls: [{{to: db, {call}}}]\n"
        f"    publishes: [{{to: events/orders, {publish}}}]\n"
        "datastores:\n  db: {}\nbrokers:\n  events: {topics: {orders: {}}}\n"
    )


@pytest.mark.parametrize(
    ("publish", "needs"),
    [("via: direct", ("calls.*.access",)), ("rate: 1/s", ("calls.*.access", "via"))],
)
def test_a_dual_write_is_not_passed_where_the_access_is_not_stated(publish: str, needs: tuple[str, ...]) -> None:
    assert needs_of(lint(orders("timeout: 1s", publish)), "PRM190") == [needs]


@pytest.mark.parametrize(("cause", "fires"), [("db", True), ("bank", False)])
def test_a_message_belongs_to_the_call_that_it_names(cause: str, fires: bool) -> None:
    report = lint(orders("access: write", f"via: direct, for: {cause}"))
    assert bool(of(report, "PRM190")) is fires


def consumer(dedupe: str, delivery: str = "at-least-once") -> str:
    text = orders("access: write, idempotency: natural", "via: direct")
    text = text.replace(
        "    calls:", f"    tier: critical\n    consumes: [{{from: events/carts, dedupe: {dedupe}}}]\n    calls:"
    )
    text = text.replace("{name: shop", "{requires: [AtLeastOnceDelivery], name: shop")
    return text.replace("{orders: {}}", f"{{orders: {{}}, carts: {{delivery: {delivery}}}}}")


@pytest.mark.parametrize(
    ("text", "severities"),
    [
        (consumer("natural"), []),
        (consumer("{by: id, ttl: 7d}"), ["warning"]),
        (consumer("natural", delivery="at-most-once"), ["error"]),
        (consumer("natural") + "flows:\n  buy: {entry: orders}\n", ["error"]),
        (consumer("natural") + "clients:\n  app: {calls: [{to: orders}]}\n", ["error"]),
    ],
)
def test_a_delivery_that_comes_again_makes_up_for_what_was_lost(text: str, severities: list[str]) -> None:
    assert [f.severity.label for f in of(lint(text), "PRM190")] == severities


def test_a_dual_write_names_the_write_beside_it() -> None:
    found = of(lint(orders("access: write", "via: direct")), "PRM190")
    assert [related.message for related in found[0].related] == ["orders -> db: this is the write"]
