"""Where an edit caused a finding, its Fix offers to revert the edit."""

import pytest

from tests.support.gate.repository import commit, edit
from tests.support.gate.running import FILES
from tests.support.gate.shop import CHART

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

SHOP = """archlint: 1
system: {name: shop, slo: 99.9%}
services:
  web:
    replicas: 2
    timeout: 40s
    calls:
      - {to: tax, access: read, timeout: 8s, required: false}
      - {to: db, access: write, timeout: 1s, idempotency: none}
externals: {tax: {}}
datastores:
  db: {technology: dynamodb}
"""


def remedy(findings, code):
    [finding] = [finding for finding in findings if finding["code"] == code]
    return finding["remedy"]


@pytest.mark.parametrize(
    ("old", "new", "code", "is_offered"),
    [
        ("timeout: 40s", "timeout: 4s", "LIM180", True),
        ("idempotency: none", "idempotency: none, retries: {attempts: 2}", "PRM070", True),
        ("replicas: 2", "replicas: 1", "LAW120", False),  # the Fix is the old value
        ("dynamodb", "dynamodb, backup: none", "OPS010", False),
        ("datastores:", "datastores:\n  new: {technology: dynamodb, backup: none}", "OPS010", False),
    ],
)
def test_the_offer_is_made_where_the_base_state_is_a_repair(gate, old, new, code, is_offered):
    commit({"archlint.yaml": SHOP})
    edit("archlint.yaml", old, new)
    assert ("Or revert the edit." in remedy(gate(), code)) is is_offered


def test_the_offer_is_made_for_a_deployment_file(gate):
    commit(CHART)
    edit("chart/values.yaml", "replicaCount: 6", "replicaCount: 1")
    assert "Or revert the edit." in remedy(gate(*FILES), "LAW120")
