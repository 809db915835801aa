"""Which losses each `failover.scope` covers."""

import pytest

from archlint.testing import lint


@pytest.mark.parametrize(
    ("placement", "scope", "codes"),
    [
        ("domains: {host: [a, b, c]}", "instance", []),
        ("domains: {hypervisor: [a, b, c]}", "instance", []),
        ("domains: {rack: [a, b, c]}", "instance", []),
        ("domains: {host: a}", "instance", ["LAW124"]),
        ("domains: {building: [a, b, c]}", "instance", ["LAW124"]),
        ("zones: [a, b, c]", "instance", ["LAW121"]),
        ("zones: [a, b, c]", "zone", []),
    ],
)
def test_an_instance_failover_covers_a_host_but_not_a_zone(placement, scope, codes):
    text = f"""\
archlint: 1
system: {{name: shop}}
flows: {{buy: {{entry: web, slo: 99.9%}}}}
services: {{web: {{replicas: 3, calls: [{{to: db, access: write}}]}}}}
datastores:
  db: {{technology: postgresql, nodes: 3, {placement}, failover: {{automatic: true, scope: {scope}}}}}
"""
    assert [finding.code for finding in lint(text, select=("LAW121", "LAW124")).findings] == codes
