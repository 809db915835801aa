"""A store fails over between zones automatically, and to another region by a manual switch."""

import datetime
import json

import pytest

from archlint.cli.main import main
from archlint.plugin import INFO
from archlint.testing import lint

TODAY = datetime.date(2026, 12, 1)
SWITCH = "to: dr, scope: region, automatic: false, time: 2h, proven: 2026-11-01"
OWN = "technology: postgresql, replication: sync"


def manifest(store="technology: aurora", failover=SWITCH, zones="[eu-a, eu-b]", nodes=2, slo="99.95%"):
    return f"""archlint: 1
system: {{name: shop}}
topology:
  regions: {{eu: {{zones: [eu-a, eu-b]}}, us: {{zones: [us-a, us-b]}}}}
  links: [{{between: [eu, us], rtt: 80ms}}]
flows: {{buy: {{entry: web, peak: 100/s, slo: {slo}}}}}
services:
  web: {{replicas: 8, zones: [eu-a, eu-b, us-a, us-b], calls: [{{to: db, access: write, timeout: 1s}}]}}
datastores:
  db: {{{store}, nodes: {nodes}, zones: {zones}, failover: {{{failover}}}}}
  dr: {{technology: postgresql, nodes: 2, zones: [us-a, us-b], replica_of: db, replication: async}}
"""


def risks(**fields):
    report = lint(manifest(**fields), today=TODAY)
    assert not report.faults
    return [one for one in report.findings if one.severity > INFO and one.code.startswith(("LAW1", "OPS06", "MAN00"))]


@pytest.mark.parametrize(
    "fields",
    [
        {},
        {"failover": "to: dr, automatic: false"},
        {"store": "technology: patroni, replication: sync"},
        {"store": OWN, "failover": f"{SWITCH}, within_region: 30s"},
        {"store": OWN, "failover": "scope: region, automatic: false, time: 2h, within_region: 30s"},
        {"store": "technology: aurora, rto: {zone: 5m, region: 4h}", "failover": f"{SWITCH}, within_region: 1m"},
    ],
)
def test_only_a_lost_region_is_charged_the_manual_switch(fields):
    assert [one.message for one in risks(**fields)] == []


@pytest.mark.parametrize(
    ("fields", "code"),
    [
        ({"store": OWN}, "LAW123"),  # nothing says that its standby takes over
        ({"nodes": 1, "zones": "[eu-a]"}, "LAW123"),
        ({"zones": "[eu-a, us-a]", "failover": "scope: region, automatic: false, time: 2h"}, "LAW123"),
        ({"store": OWN, "failover": f"{SWITCH}, within_region: 2h"}, "LAW123"),  # 2.8 x 2h, and 4.4h are allowed
        ({"failover": f"{SWITCH}, failed: 2026-11-20"}, "LAW123"),
        ({"store": "technology: aurora, rto: {region: 30m}"}, "OPS060"),
        ({"store": "technology: aurora, rto: {zone: 30s}", "failover": f"{SWITCH}, within_region: 2m"}, "OPS060"),
    ],
)
def test_a_failover_that_is_missing_or_too_slow_is_still_reported(fields, code):
    assert code in [one.code for one in risks(**fields)]


def test_the_finding_says_how_to_state_the_second_failover():
    (finding,) = (one for one in risks(store=OWN) if one.code == "LAW123")
    assert any("`failover.within_region`" in assumption for assumption in finding.assumptions)


@pytest.mark.parametrize(
    ("loss", "is_manual"), [(("--zone", "eu-a"), False), (("--down", "db:1"), False), (("--region", "eu"), True)]
)
def test_impact_takes_the_failover_that_ends_the_loss(loss, is_manual, tmp_path, capsys):
    path = tmp_path / "archlint.yaml"
    path.write_text(manifest(store=OWN, failover=f"{SWITCH}, within_region: 45s"))
    main(["impact", str(path), *loss, "--isolated"])
    text = capsys.readouterr().out
    assert ("2h" in text, "45s" in text) == (is_manual, not is_manual)


def test_a_second_region_lowers_no_availability(tmp_path, capsys):
    def least(failover):
        path = tmp_path / "archlint.yaml"
        path.write_text(manifest(store=OWN, failover=failover))
        main(["slo", str(path), "--isolated", "--format", "json"])
        return json.loads(capsys.readouterr().out)["flows"][0]["expected"][0]

    assert least(f"{SWITCH}, within_region: 30s") >= least("automatic: true, scope: zone, time: 30s")


@pytest.mark.parametrize(
    ("controller", "is_stock"),
    [
        ("datastores: {judge: {technology: etcd, nodes: 3}, ", True),
        ("services: {judge: {replicas: 2}}\ndatastores: {", False),
    ],
)
def test_a_stock_controller_needs_no_more_proof_than_none(controller, is_stock):
    db = f"db: {{{OWN}, nodes: 3, failover: {{automatic: true, controller: judge}}}}}}"
    text = f"archlint: 1\nsystem: {{name: shop}}\nflows: {{buy: {{entry: db, slo: 99.9%}}}}\n{controller}{db}\n"
    (finding,) = lint(text, today=TODAY, select=("LAW123",)).findings
    assert (finding.severity == INFO) == is_stock
