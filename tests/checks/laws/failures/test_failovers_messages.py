"""Findings about a failover do not call a stated fact missing."""

from archlint.testing import reports


def test_an_rpo_for_other_failures_is_not_called_missing():
    text = """datastores:
  db: {nodes: 2, replication: {mode: sync}, rpo: 5s, failover: {to: standby, scope: region}}
  standby: {replica_of: db, replication: {mode: async, lag_p99: 40s}}
"""
    assert "Its RPO (acceptable data loss) is set only for other kinds of failure" in reports("LAW013", text)[0].message


def test_a_failed_failover_is_not_called_untested():
    text = """services: {api: {replicas: 3, calls: [db]}}
datastores: {db: {nodes: 2, failover: {automatic: true, time: 40s, failed: 2026-08-01}}}
flows: {buy: {entry: api, slo: 99.95%}}
"""
    assert "failed on 2026-08-01" in reports("LAW123", text)[0].message
