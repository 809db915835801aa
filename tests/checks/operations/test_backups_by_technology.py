"""The Fix for a missing backup asks for a log only where the store has one."""

import pytest

from tests.support.checks.linting import found


@pytest.mark.parametrize("technology", ["etcd", "zookeeper", "elasticsearch", "opensearch", "solr", "redis", "mysql"])
def test_point_in_time_recovery_is_advised_only_with_a_log(technology):
    [finding] = found("OPS010", f"datastores: {{db: {{technology: {technology}, backup: none}}}}")
    assert ("point_in_time" in finding.remedy) is (technology == "mysql")
