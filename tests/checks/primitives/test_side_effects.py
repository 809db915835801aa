"""Only a write of the same work can be the late record of an effect."""

import pytest

from tests.support.checks.linting import found


@pytest.mark.parametrize(
    ("effect", "write", "count"),
    [("", "", 1), ("", "every: 1h", 0), ("every: 1h", "", 0), ("every: 1h", "every: 1h", 1)],
)
def test_a_timer_is_work_of_its_own(effect, write, count):
    calls = f"{{to: bank, access: write, idempotency: none, {effect}}}, {{to: db, access: write, {write}}}"
    text = f"services: {{web: {{calls: [{calls}]}}}}\ndatastores: {{db: {{}}}}\nexternals: {{bank: {{}}}}"
    assert len(found("PRM073", text)) == count


NAMED_WORK = """
services:
  web:
    operations: {pay: {}, look: {}, undo: {}}
    consumes: [bus/renewals]
    calls:
      - {to: bank, in: [%s], access: write, idempotency: none}
      - {to: db, in: [%s], access: write}
  plans: {publishes: [bus/renewals]}
datastores: {db: {}}
externals: {bank: {}}
brokers: {bus: {topics: {renewals: {}}}}
flows:
  buy: {entry: web, operation: pay}
  browse: {entry: web, operation: look}
  refund: {entry: web, operation: undo}
  renew: {entry: plans}
"""


@pytest.mark.parametrize(
    ("effect", "write", "count"),
    [
        ("buy", "pay", 1),
        ("pay", "buy", 1),
        ("renew", "bus/renewals", 1),
        ("buy, refund", "pay, look", 1),
        ("buy", "look", 0),
        ("buy", "bus/renewals", 0),
    ],
)
def test_the_same_work_may_have_two_names(effect, write, count):
    assert len(found("PRM073", NAMED_WORK % (effect, write))) == count
