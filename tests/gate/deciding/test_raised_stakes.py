"""An existing finding without an exposure is listed, but doesn't block, if a change raises what is at stake."""

import pytest

from tests.support.gate.repository import commit, edit
from tests.support.gate.running import codes

pytestmark = pytest.mark.usefixtures("repository")

SHOP = """\
archlint: 1
system: {name: shop}
flows: {manage: {entry: admin, peak: 2/s, slo: 99.9%}}
services:
  admin:
    replicas: 2
    queue: unbounded
    calls: [{to: notes, access: write, timeout: 1s}]
    publishes: [{to: queues/changed, via: direct}]
  worker:
    replicas: 2
    consumes: [{from: queues/changed, dedupe: natural}]
    calls: []
datastores: {notes: {technology: postgresql}}
brokers: {queues: {technology: sqs, topics: {changed: {}}}}
externals: {pay: {technology: stripe}}
"""
PAYS = "calls: [{to: pay, access: ACCESS, timeout: 5s, retries: none, idempotency: {key: order_id}}]"


@pytest.mark.parametrize(
    ("old", "new", "listed"),
    [
        ("peak: 2/s", "peak: 10/s", ["LAW132", "PRM190"]),
        ("peak: 2/s", "peak: 4/s", []),
        ("calls: []", PAYS.replace("ACCESS", "write"), ["PRM190"]),
        ("calls: []", PAYS.replace("ACCESS", "read"), []),
    ],
)
@pytest.mark.parametrize("comment", ["", "  # archlint: ignore[PRM190] a job repairs it"], ids=["existing", "ignored"])
def test_more_load_or_a_new_payment_is_listed(gate, old, new, listed, comment):
    commit({"archlint.yaml": SHOP.replace("via: direct}]", "via: direct}]" + comment)})
    edit("archlint.yaml", old, new)
    assert gate("--select", "LAW132,PRM190") == []
    revealed = set(gate.report["since"]["revealed"])
    assert codes([finding for finding in gate.report["findings"] if finding["fingerprint"] in revealed]) == listed
