"""The highest declared percentile is compared with a time limit."""

import pytest

from tests.support.checks.linting import found


@pytest.mark.parametrize(("seconds", "exposures"), [(60, [2]), (10, [])])
@pytest.mark.parametrize(
    "work",
    [
        "latency: {p99: 1s, p999: %ds}",
        "consumes: [{from: bus/jobs, processing: {mean: 1s, p999: %ds}}]",
        "consumes: [{from: bus/jobs, processing: {p95: %ds}}]",
        "consumes: [{from: bus/jobs, batch: 5, processing: {mean: 1s, p99: %ds}}]",
    ],
)
def test_slow_work_is_compared_with_the_timeout_of_its_function(work, seconds, exposures):
    text = f"services: {{worker: {{technology: lambda, timeout: 30s, {work % seconds}}}}}\n"
    text += "brokers: {bus: {topics: {jobs: {}}}}"
    assert [finding.exposure for finding in found("LIM180", text)] == exposures
