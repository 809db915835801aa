"""A Fix in a call of a module, or in a release of a chart, names a key that this place has, or none."""

import json

import pytest

from archlint.cli.main import main

pytestmark = pytest.mark.tier("ci")

RELEASE = """\
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: edge}
spec:
  chart: {spec: {chart: ingress-nginx, version: 4.13.0, sourceRef: {kind: HelmRepository, name: ingress-nginx}}}
  values: {controller: {metrics: {enabled: true}}}
"""
CACHE = 'module "jobs" {\n  source = "cloudposse/elasticache-redis/aws"\n  name = "jobs"\n}\n'
CLUSTER = 'module "db" {\n  source = "cloudposse/rds-cluster/aws"\n  engine = "aurora-mysql"\n  cluster_size = 1\n}\n'
TABLE = 'module "carts" {\n  source = "terraform-aws-modules/dynamodb-table/aws"\n  name = "carts"\n}\n'


@pytest.mark.parametrize(
    ("file", "text", "code", "key", "key_of_resource"),
    [
        ("edge.yaml", RELEASE, "LAW120", "`controller.replicaCount` to 2", "spec.replicas"),
        ("main.tf", CACHE, "LAW120", "`cluster_size` to 2", "num_cache_clusters"),
        ("main.tf", CLUSTER, "LAW120", "`cluster_size` to 2", "aws_rds_cluster_instance"),
        ("main.tf", TABLE, "OPS010", "`point_in_time_recovery_enabled`", "`enabled`"),
    ],
    ids=["release", "absent input", "stated input", "backup"],
)
def test_a_fix_names_the_key_of_its_file(file, text, code, key, key_of_resource, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    (tmp_path / file).write_text(text)
    main(["check", "--from", "auto", ".", "--objective", "99.9%", "--select", code, "--format", "json"])
    (remedy,) = [finding["remedy"] for finding in json.loads(capsys.readouterr().out)["findings"]]
    assert key in remedy
    assert key_of_resource not in remedy
