"""A change stops a flow with a `completion` only through the work that the flow starts."""

import pytest

from archlint.analysis.operations.rollout_targets import around_entry
from tests.support.analyses import system_of

JOBS = """
services:
  web: {publishes: [{to: q/charge, in: [order]}, {to: q/resize, in: [upload]}]}
  worker:
    consumes: [q/charge, q/import]
    calls: [{to: payments, in: [q/charge]}, {to: catalog, in: [q/import]}]
  resizer: {consumes: [q/resize]}
  payments: {}
  catalog: {}
brokers: {q: {topics: {charge: {}, resize: {}, import: {}}}}
flows:
  order: {entry: web, slo: {completion: 5m}}
  upload: {entry: web, slo: {completion: 5m}}
  import: {entry: q/import, slo: {completion: 5m}}
changes: {code: {consumers: [worker, resizer, payments, catalog]}}
"""


@pytest.mark.parametrize(
    ("flow", "receivers"),
    [("order", ["worker", "payments"]), ("upload", ["resizer"]), ("import", ["worker", "catalog"])],
)
def test_only_the_jobs_of_a_flow_bring_a_change_to_it(flow, receivers):
    system = system_of(JOBS)
    components = around_entry(system.manifest.changes["code"], system.flows[flow])
    assert [component.name for component in components] == receivers
