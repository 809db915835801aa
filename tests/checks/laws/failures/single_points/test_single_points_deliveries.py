"""Messages only use up their delivery attempts while a consumer fetches them."""

import pytest

from archlint.testing import lint, whole

MUSEUM = """
flows: {{donate: {{entry: site, slo: 99.5%}}}}
services:
  site: {{replicas: 2, publishes: [queues/thanks]}}
  box: {{replicas: 1}}
  container: {{runs_on: [box]}}
  neighbour: {{replicas: 2, calls: [box]}}
  clerk: {{{clerk}, consumes: [{{from: queues/thanks, lease: 45s, max_deliveries: 3, commit: after-work}}]}}
brokers: {{queues: {{technology: redis, topics: {{thanks: {{}}}}, {broker}}}}}
"""


@pytest.mark.parametrize(
    ("clerk", "broker", "runs_out"),
    [
        ("calls: [box]", "", True),
        ("depends_on: [box]", "", True),
        ("calls: [box], runs_on: [neighbour]", "", True),
        ("runs_on: [box]", "", False),
        ("calls: [box], runs_on: [box]", "", False),
        ("calls: [box], runs_on: [container]", "", False),
        ("calls: [box]", "runs_on: [box]", False),
    ],
)
def test_attempts_run_out_only_at_a_running_consumer(clerk, broker, runs_out):
    findings = lint(whole(MUSEUM.format(clerk=clerk, broker=broker)), select=["LAW120"]).findings
    messages = [finding.message for finding in findings if finding.component == "box"]
    assert messages
    assert any("run out of delivery attempts" in message for message in messages) == runs_out
