"""The slowest declared messages must fit into the lease, or into its declared renewal."""

import pytest

from archlint.plugin import ERROR, WARNING
from tests.support.checks.linting import found, missing

RENEWALS = [("pubsub", "MaxExtension"), ("service-bus", "MaxAutoLockRenewalDuration")]


def worker(broker, processing="p999: 40s", service="", dedupe="none"):
    consume = f"{{from: bus/files, batch: 1, lease: 10s, processing: {{{processing}}}, dedupe: {dedupe}}}"
    return f"""
services: {{scanner: {{consumes: [{consume}], {service}}}}}
brokers: {{bus: {{technology: {broker}, topics: {{files: {{}}}}}}}}
"""


@pytest.mark.parametrize("processing", ["p999: 40s", "mean: 1s, p99: 5s, p999: 40s", "p99: 20s, p999: 40s"])
def test_the_highest_percentile_is_compared_with_the_lease(processing):
    (finding,) = found("PRM074", worker("sqs", processing))
    assert (finding.severity, finding.exposure) == (ERROR, 4)


def test_a_p999_within_the_lease_leaves_nothing_to_ask():
    text = worker("sqs", "p999: 9s")
    assert not found("PRM074", text)
    assert not missing("PRM074", text)


@pytest.mark.parametrize(("broker", "key"), RENEWALS)
def test_a_default_renewal_is_doubted_only_without_deduplication(broker, key):
    (finding,) = found("PRM074", worker(broker))
    assert finding.severity == WARNING
    assert key in finding.assumes
    assert not found("PRM074", worker(broker, dedupe="natural"))


@pytest.mark.parametrize("platform", ["", "technology: cloud-run"])
@pytest.mark.parametrize(("broker", "key"), RENEWALS)
def test_a_declared_renewal_replaces_the_lease(broker, key, platform):
    assert not found("PRM074", worker(broker, service=f"settings: {{{key}: 2m}}, {platform}"))
    (finding,) = found("PRM074", worker(broker, service=f"settings: {{{key}: 20s}}, {platform}"))
    assert (finding.severity, finding.exposure) == (ERROR, 2)


@pytest.mark.parametrize("value", [0, -1])
def test_a_renewal_that_is_switched_off_leaves_the_lease(value):
    (finding,) = found(
        "PRM074", worker("pubsub", service=f"technology: cloud-run, settings: {{MaxExtension: {value}}}")
    )
    assert finding.exposure == 4
