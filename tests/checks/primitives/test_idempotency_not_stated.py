"""Writes whose access, key or delivery is not stated: what is not evaluated, and profiles."""

from __future__ import annotations

import pytest

from archlint.testing import lint
from tests.support.checks.linting import HEAD, codes_of, needs_of
from tests.support.manifests import web_calls


@pytest.mark.parametrize(
    ("call", "needs"),
    [
        ("timeout: 1s", [("access", "idempotency", "retries.attempts")]),
        ("access: write", [("retries.attempts",)]),
        ("idempotency: none", [("retries.attempts",)]),
        ("retries: {attempts: 2}", [("access", "idempotency")]),
        ("retries: none", []),
        ("access: read", []),
        ("access: write, idempotency: natural", []),
        ("access: write, retries: {attempts: 2, on: [connect]}", []),
    ],
)
def test_a_write_that_may_be_repeated_is_not_passed(call: str, needs: list[tuple[str, ...]]) -> None:
    assert needs_of(lint(web_calls(call)), "PRM070") == needs


def test_explicit_absence_is_an_error_even_where_the_access_is_not_stated() -> None:
    report = lint(web_calls("idempotency: none, retries: {attempts: 2}"), profile="starter")
    assert "PRM070" in codes_of(report)


@pytest.mark.parametrize(("profile", "severities"), [("starter", []), ("standard", ["warning"]), ("strict", ["error"])])
def test_profiles_weigh_a_missing_key(profile: str, severities: list[str]) -> None:
    report = lint(web_calls("access: write, retries: {attempts: 2}"), profile=profile)
    assert [f.severity.label for f in report.findings if f.code == "PRM070"] == severities


def test_the_delivery_of_an_unknown_broker_is_not_guessed() -> None:
    text = HEAD + "services:\n  mailer: {consumes: [{from: events/orders, dedupe: none}]}\n"
    text += "brokers:\n  events: {technology: homegrown, topics: {orders: {}}}\n"
    assert needs_of(lint(text), "PRM072") == [("brokers.*.topics.*.delivery",)]
