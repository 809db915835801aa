"""Where a ceiling or its load is only partly known, `check` and `headroom` both say so."""

import json

import pytest

from archlint.cli.main import main
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.queries.headroom import headroom
from archlint.queries.severities import headroom_severity
from archlint.testing import TODAY, whole

WRITES = """
services: {web: {calls: [{to: db, access: write}]}}
flows: {buy: {entry: web, peak: 1000/s}}
"""
CONTAINERS = """
resource "azurerm_cosmosdb_account" "db" { name = "db" }
resource "azurerm_cosmosdb_sql_container" "all" {
  for_each = { carts = %d, log = 20000 }
  account_name = "db"
  throughput = each.value
}
"""
HIDDEN_UNITS = 'variable "units" {}\nresource "aws_dynamodb_table" "db" { write_capacity = var.units }'


def request_of(text, *codes):
    return Request(today=TODAY, paths=("-",), stdin=whole(text).encode(), select=codes)


def room_of(request):
    return headroom(load_workspace(request).analyses, request, 2.0)


@pytest.mark.parametrize(
    ("terraform", "named"),
    [
        ('resource "google_spanner_instance" "db" { processing_units = 100 }', ("`processing_units` on 'db'",)),
        ('resource "azurerm_mssql_database" "db" { sku_name = "S0" }', ("`sku_name` on 'db'",)),
        (HIDDEN_UNITS, ("`WriteCapacityUnits` on 'db'",)),
        # 400 / (1,000 x 5)
        (CONTAINERS % 400, ("whether the smallest container of 'db' exceeds its limit (8% of the load)",)),
        (CONTAINERS % 10_000, ()),
    ],
)
def test_both_commands_name_what_they_did_not_compare(terraform, named, tmp_path):
    (tmp_path / "main.tf").write_text(terraform)
    (tmp_path / "archlint.yaml").write_text(whole(f"from: auto{WRITES}"))
    request = Request(today=TODAY, paths=(str(tmp_path / "archlint.yaml"),), select=("LIM002",))
    assert run(request).uncompared_ceilings == room_of(request).not_compared == named


def test_reports_name_an_estimate(tmp_path, capsys):
    manifest = tmp_path / "archlint.yaml"
    manifest.write_text(whole(WRITES + "datastores: {db: {technology: rds, settings: {iops: 1000}}}"))
    main(["check", str(manifest), "--select", "LIM002"])
    assert "`iops` on 'db'" in capsys.readouterr().out.partition("Not checked: ")[2]
    for options in (["--show-unknown"], ["--format", "markdown"]):
        main(["check", str(manifest), "--select", "LIM002", *options])
        assert "Not checked against the load" in capsys.readouterr().out
    main(["check", str(manifest), "--select", "LIM002", "--format", "json"])
    assert json.loads(capsys.readouterr().out)["uncompared_ceilings"] == ["`iops` on 'db'"]


def test_a_stated_capacity_replaces_an_estimate():
    store = "datastores: {db: {technology: rds, settings: {iops: 1000}, capacity: {writes: 5000/s}}}"
    assert run(request_of(WRITES + store, "LIM002")).uncompared_ceilings == ()


@pytest.mark.parametrize(
    ("broker", "assumption"),
    [
        ("technology: sqs, depends_on: [news]", "every message from 'news/news'"),
        ("technology: dynamodb", "every write from 'db'"),
    ],
)
def test_load_reaches_a_topic_that_its_provider_fills(broker, assumption):
    text = """
services:
  worker: {replicas: 2, depends_on: [db], consumes: [{from: jobs/jobs, per_instance: 10/s}]}
datastores: {db: {technology: dynamodb, load: {writes: 300/s}}}
brokers:
  news: {technology: sns, topics: {news: {load: {peak: 300/s, mean: 100/s}}}}
  jobs: {%s, topics: {jobs: {%s}}}
"""
    request = request_of(text % (broker, ""), "LAW133")
    (finding,) = run(request).findings
    assert finding.severity.label == "warning"
    assert assumption in finding.full_message
    assert room_of(request).assumed_loads
    assert not run(request_of(text % (broker, "load: {peak: 15/s}"), "LAW133")).findings


def test_the_known_part_of_a_load_has_its_wall():
    """Two instances allow 5 calls of 200ms each: 50/s."""
    text = """
services:
  web: {replicas: 2, calls: [{to: bank, bulkhead: {max_concurrent: 5}}]}
  admin: {calls: [web]}
externals: {bank: {latency: {mean: 200ms}}}
flows: {buy: {entry: web, peak: 40/s}}
"""
    assert [(wall.code, wall.at) for wall in room_of(request_of(text)).limits] == [("PRM102", pytest.approx(1.25))]


@pytest.mark.parametrize(("of_flow", "severities"), [("", ["error"]), (", mean: 1000/s", [])])
def test_only_two_means_show_that_few_requests_publish(of_flow, severities):
    text = """
services: {web: {publishes: [{to: log/clicks, mean: 100/s}]}}
brokers: {log: {technology: kinesis, topics: {clicks: {partitions: 2}}}}
flows: {click: {entry: web, peak: 5000/s%s}}
"""
    assert [finding.severity.label for finding in run(request_of(text % of_flow, "LIM170")).findings] == severities


@pytest.mark.parametrize(("share", "is_assumed"), [("", True), (", share: 100%", False)])
def test_headroom_assumes_the_load_that_check_assumes(share, is_assumed):
    """Four consumers take 200/s, twice the requests."""
    text = f"""
flows: {{buy: {{entry: api, peak: 100/s}}}}
services:
  api: {{calls: [{{to: db, access: write}}], publishes: [{{to: bus/placed{share}}}]}}
  packer: {{replicas: 4, consumes: [{{from: bus/placed, per_instance: 50/s}}]}}
datastores: {{db: {{}}}}
brokers: {{bus: {{topics: {{placed: {{}}}}}}}}
"""
    room = room_of(request_of(text))
    (wall,) = room.limits
    assert (wall.component, wall.at, wall.estimated) == ("packer", pytest.approx(2), is_assumed)
    assert bool(room.assumed_loads) == is_assumed
    assert headroom_severity(room, needed=3).label == ("warning" if is_assumed else "error")


def test_headroom_has_the_wall_of_a_call_that_may_be_made_for_each_message():
    text = """
services: {archiver: {consumes: [{from: log/lines, batch: 100}], calls: [{to: db, access: write}]}}
datastores: {db: {capacity: {writes: 1000/s}}}
brokers: {log: {topics: {lines: {load: 800/s}}}}
"""
    (wall,) = room_of(request_of(text)).limits
    assert (wall.component, wall.estimated, round(wall.at, 2)) == ("db", True, 1.25)
