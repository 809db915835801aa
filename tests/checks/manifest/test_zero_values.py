"""A capacity of 0 is never milder than a capacity of 1."""

import pytest

from archlint.testing import passes, reports

POOL = "services: {web: {replicas: 2, load: {peak: 200/s}, calls: [{to: db, pool: {size: %s, hold: 15ms}}]}, db: {}}"


def test_an_empty_pool_is_worse_than_one_connection_and_its_fix_works():
    (empty,) = reports("LAW021", POOL % 0)
    (single,) = reports("LAW021", POOL % 1)
    assert empty.severity == single.severity
    assert empty.exposure > single.exposure
    passes("LAW021", POOL % empty.advised[0].value)
    passes("LAW021", POOL % "0, bounded: false")


@pytest.mark.parametrize(
    "manifest",
    [
        "services: {web: {capacity: {concurrency: %d}}}",
        "services: {web: {replicas: %d, load: {peak: 5/s}}}",
        "services: {web: {calls: [{to: db, bulkhead: {max_concurrent: %d}}]}, db: {}}",
        "brokers: {bus: {topics: {orders: {partitions: %d}}}}",
        "datastores: {db: {partition_key: {cardinality: %d}}}",
        "networks: {pooler: {connections: {max: %d}}}",
    ],
)
def test_an_impossible_zero_is_named(manifest):
    (finding,) = reports("MAN031", manifest % 0)
    assert "is 0" in finding.message
    passes("MAN031", manifest % 1)


@pytest.mark.parametrize("fields", ["replicas: 0", "replicas: {min: 0, max: 3}, load: {peak: 5/s}"])
def test_a_service_may_be_switched_off_or_scale_to_zero(fields):
    passes("MAN031", f"services: {{web: {{{fields}}}}}")
