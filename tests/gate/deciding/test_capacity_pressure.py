"""Less capacity or more load fixes nothing, and doesn't cancel a real repair in the same change."""

import pytest

from archlint.gate.attribution import reverting
from tests.support.gate.repository import commit, edit
from tests.support.gate.running import codes

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

# Without a zone, 'api' serves 4 x 230 = 920 of 1000/s. Its pools hold 6 x 10 connections, and those of 'export'
# 8 x 20: 220 of 150. The hottest key brings 100/s to a consumer that handles 80/s.
MANIFEST = """\
archlint: 1
system: {name: parcels}
flows:
  submit: {entry: api, peak: 1000/s, slo: 99.9%}
services:
  api:
    replicas: 6
    zones: [a, b, c]
    capacity: {per_replica: 230/s}
    calls: [{to: db, access: read, timeout: none, pool: 10}]
  export: {replicas: 8, calls: [{to: db, access: read, timeout: 1s, pool: 20}]}
  tracker:
    replicas: 12
    health_check: {kind: readiness}
    consumes: [{from: bus/scans, per_instance: 80/s}]
datastores:
  db: {connections: {max: 150}, backup: none}
brokers:
  bus:
    technology: kafka
    topics:
      scans: {load: 200/s, partitions: 12, retention: 7d, partition_key: {name: account, hottest: 50%}}
"""
ONE_PARTITION = ("partitions: 12", "partitions: 1")
FEWER_REPLICAS = ("replicas: 6", "replicas: 4 # archlint: ignore[LAW130] quiet season")
WEAKENINGS = {
    "one partition": ONE_PARTITION,
    "fewer replicas": FEWER_REPLICAS,
    "less capacity": ("230/s", "100/s"),
    "more load": ("1000/s", "2000/s"),
    "no health check": ("{kind: readiness}", "none"),
}
REPAIRS = {
    "backup": ("OPS010", ("backup: none", "backup: {every: 1d}")),
    "timeout": ("PRM092", ("timeout: none", "timeout: 1s")),
    "smaller pool": ("LAW022", ("pool: 20", "pool: 6")),
    "fewer clients": ("LAW022", ("replicas: 8", "replicas: 2")),
}


def fixed_by(gate, *edits, manifest=MANIFEST):
    commit({"archlint.yaml": manifest})
    for old, new in edits:
        edit("archlint.yaml", old, new)
    gate("--allow-new-ignores")
    return codes(gate.report["since"]["fixed"])


@pytest.mark.parametrize("weakening", WEAKENINGS)
def test_a_weakening_fixes_nothing(gate, weakening):
    assert fixed_by(gate, WEAKENINGS[weakening]) == []


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("weakening", WEAKENINGS)
@pytest.mark.parametrize("repair", REPAIRS)
def test_a_repair_next_to_a_weakening_is_fixed(gate, repair, weakening):
    code, repairing = REPAIRS[repair]
    assert fixed_by(gate, repairing, WEAKENINGS[weakening]) == [code]


def test_an_unrelated_edit_of_the_same_topic_is_no_repair(gate):
    assert fixed_by(gate, ONE_PARTITION, ("7d", "8d")) == []


def test_a_cut_that_adds_no_finding_fixes_no_hot_key(gate):
    manifest = MANIFEST.replace(", per_instance: 80/s", "").replace("replicas: 12", "replicas: 1")
    assert fixed_by(gate, ("hottest: 50%", "hottest: 1%"), ("account", "parcel"), manifest=manifest) == ["LAW080"]
    assert fixed_by(gate, ONE_PARTITION, manifest=manifest) == []


def test_a_suppressed_worse_finding_cancels_the_repair_of_its_risk(gate):
    # 4 of 6 replicas would serve 1040/s, but 3 serve only 780/s.
    fewer = ("replicas: 6", "replicas: 3 # archlint: ignore[LAW130] quiet season")
    assert fixed_by(gate, fewer, ("{per_replica: 230/s}", "{per_replica: 260/s}")) == []


def test_without_trials_only_an_edited_component_is_repaired(gate, monkeypatch):
    monkeypatch.setattr(reverting, "FOR_ROLLBACKS", 0)
    assert fixed_by(gate, ONE_PARTITION, REPAIRS["backup"][1]) == ["OPS010"]
