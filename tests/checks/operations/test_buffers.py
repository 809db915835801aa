"""OPS043 advises a log retention in the unit of its setting."""

import pytest

from archlint.testing import passes, reports

MANIFEST = """
services: {api: {calls: [db], publishes: [{to: bus/orders, via: cdc}]}}
datastores: {db: {technology: mysql, settings: {%s: %s}}}
brokers: {bus: {rto: 30h, topics: {orders: {}}}}
"""


@pytest.mark.parametrize(
    ("key", "expected"),
    [("binlog_expire_logs_seconds", 108_000), ("binlog retention hours", 30), ("expire_logs_days", 2)],
)
def test_the_advised_retention_is_the_shortest_that_covers_the_outage(key, expected):
    (finding,) = reports("OPS043", MANIFEST % (key, expected - 1))
    assert [advised.value for advised in finding.advised] == [str(expected)]
    passes("OPS043", MANIFEST % (key, expected))


def test_a_string_of_options_is_not_overwritten():
    (finding,) = reports("OPS043", MANIFEST % ("command", "'--expire_logs_days=1 --max_connections=200'"))
    assert not finding.advised
