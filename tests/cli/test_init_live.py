"""`init --live` and the questions ask only what is open, and each dead end names its way out."""

import json
import re
from pathlib import Path

import pytest
import yaml

from tests.support.deployments.kubernetes import exposed
from tests.support.deployments.samples import SQL

pytestmark = pytest.mark.tier("ci")

HEAD = "archlint: 1\nsystem: {name: ferry}\n"
LIVE = HEAD + "from: auto\n"
RUN = """resource "google_cloud_run_v2_service" "desk" {
  template {
    scaling {
      %s
    }
  }
}
"""
STREAM = """
Transform: AWS::Serverless-2016-10-31
Resources:
  Desk:
    Type: AWS::Serverless::Function
    Properties:
      Events: {Post: {Type: Api, Properties: {Path: /, Method: post}}}
      Environment: {Variables: {TABLE: {Ref: Tickets}, STREAM: {Ref: Sales}}}
  Printer:
    Type: AWS::Serverless::Function
    Properties:
      Events: {Sale: {Type: Kinesis, Properties: {Stream: {"Fn::GetAtt": [Sales, Arn]}}}}
  Tickets: {Type: "AWS::DynamoDB::Table", Properties: {BillingMode: PAY_PER_REQUEST}}
  Sales: {Type: "AWS::Kinesis::Stream", Properties: {ShardCount: 4}}
"""


def report(run_on_files, manifest, files=()):
    return json.loads(
        run_on_files({"archlint.yaml": manifest, **dict(files)}, "check", "--no-cache", "--format", "json")
    )


def starter(run_on_files, files):
    run_on_files(files, "init", "--live", "--name", "ferry")
    return Path("archlint.yaml").read_text()


def answered(run_on_files, text):
    """The codes of the warnings and errors, with each example taken as it is."""
    findings = report(run_on_files, re.sub(r"(?m)^( +)# (?!\d)", r"\1", text))["findings"]
    codes = {finding["code"] for finding in findings if finding["severity"] != "info"}
    assert not [code for code in codes if code.startswith("MAN")]
    return codes


@pytest.mark.parametrize(
    "side",
    [
        exposed("maps", 9, "maps.ferry.org"),
        exposed("maps", 9, "ferry.org", "/maps"),
        exposed("web", 9, "other.org", annotations={"alb.ingress.kubernetes.io/scheme": "internal"}),
        exposed("web", 9, "other.org", annotations={"nginx.ingress.kubernetes.io/auth-type": "basic"}),
        exposed("admin", 9, "other.org"),
    ],
    ids=["subdomain", "path", "internal", "login", "name"],
)
def test_a_larger_side_service_is_not_the_entry(run_on_files, side):
    assert "entry: desk " in starter(run_on_files, exposed("desk", 2, "ferry.org") | side)


FUNCTION = 'resource "aws_lambda_function" "%s" {\n  runtime = "python3.13"\n}\n'
PARTS_OF_PLATFORMS = {
    "nothing": {},
    "cluster": {"eks.tf": 'resource "aws_eks_cluster" "shared" {}\n'},
    "function": {"notify.tf": FUNCTION % "notify"},
    "machine": {"access.tf": 'resource "aws_instance" "bastion" {}\n'},
    "public tool": exposed("argocd-server", 2, "argo.ferry.org"),
    "release": {"dns.tf": 'resource "helm_release" "dns" {\n  name = "external-dns"\n  chart = "external-dns"\n}\n'},
}


@pytest.mark.parametrize("part", PARTS_OF_PLATFORMS)
def test_a_platform_is_asked_for_its_applications(run_on_files, part):
    text = starter(run_on_files, {"db.tf": SQL} | PARTS_OF_PLATFORMS[part])
    assert set(yaml.safe_load(text)) == {"archlint", "from", "system"}
    filled = re.sub(r"(?m)^# (?=flows:|services:|  +\S)", "", text)
    assert yaml.safe_load(filled)["flows"]["main"]["entry"] == "app"
    assert yaml.safe_load(filled)["services"]["app"]["calls"][0]["to"] == "main"
    answered(run_on_files, filled)


def test_an_application_is_the_entry_next_to_a_public_tool(run_on_files):
    text = starter(run_on_files, exposed("argocd-server", 9, "ferry.org") | {"desk.tf": RUN % "min_instance_count = 2"})
    assert "entry: desk " in text
    assert "argocd" not in text


def test_the_web_port_is_the_entry_and_a_pool_is_not_asked_twice(run_on_files):
    compose = """services:
      desk: {image: ferry/desk:1, ports: ["443:8000"], environment: {DB_POOL: 5, DATABASE_URL: "postgres://db/a"}}
      api: {image: ferry/api:1, ports: ["9000"], deploy: {replicas: 5}}
      db: {image: postgres:17}
    """
    text = starter(run_on_files, {"compose.yaml": compose})
    assert "entry: desk " in text
    assert "pool: " not in text
    assert "PRM070" in answered(run_on_files, text)


def test_a_pool_in_the_code_is_not_asked_where_no_file_shows_the_call(run_on_files):
    files = exposed("desk", 2, "ferry.org") | {"main.tf": SQL}
    assert "pool: " in starter(run_on_files, files)
    Path("archlint.yaml").unlink()
    code = {
        "Dockerfile": 'FROM node:22\nCOPY . .\nCMD ["node", "server.js"]\n',
        "package.json": '{"name": "desk", "dependencies": {"knex": "3.1.0", "pg": "8.13.0"}}',
        "knexfile.js": "module.exports = {client: 'pg', connection: process.env.DATABASE_URL, pool: {max: 7}};",
        "server.js": "const db = require('knex')(require('./knexfile'));",
    }
    text = starter(run_on_files, code)
    assert "access: write" in text
    assert "pool: " not in text


@pytest.mark.parametrize(("bound", "asked"), [("max_instance_count = 8", []), ("min_instance_count = 12", ["{max"])])
def test_only_the_open_bound_is_asked(run_on_files, bound, asked):
    text = starter(run_on_files, {"main.tf": RUN % bound})
    assert re.findall(r"replicas: (\W?\w+)", text) == asked
    assert not re.search("twice|duplicate|idempotent|partition", text)
    answered(run_on_files, text)


def test_tables_and_streams_are_asked_for_duplicates_and_keys(run_on_files):
    text = starter(run_on_files, {"template.yaml": STREAM})
    assert text.count("partition_key") == 2
    assert len(text.splitlines()) <= 40
    assert {"PRM070", "PRM072"} <= answered(run_on_files, text)


@pytest.mark.parametrize(
    ("store", "asked"),
    [
        ("technology: postgresql", {"nodes", "zones"}),
        ("technology: cosmos-db", set()),
        ("technology: azure-blob", set()),
        ("technology: elasticache, mode: serverless", set()),
        ("technology: postgresql, nodes: 1", set()),
        ("technology: cloud-sql, nodes: 2, failover: {automatic: true, scope: zone}", set()),
    ],
)
def test_what_the_technology_answers_is_not_asked(run_on_files, store, asked):
    manifest = "flows: {buy: {entry: desk, slo: 99.9%}}\nservices: {desk: {replicas: 2, zones: [a, b], calls: [db]}}\n"
    found = report(run_on_files, f"{HEAD}{manifest}datastores: {{db: {{{store}}}}}")
    assert found["questions"]
    fields = {question["path"].removeprefix("datastores.db.") for question in found["questions"]}
    assert fields & {"nodes", "zones"} == asked


def test_spanner_is_asked_for_its_keys_and_not_for_connections(run_on_files):
    text = starter(run_on_files, {"main.tf": RUN % "" + 'resource "google_spanner_instance" "db" {}\n'})
    assert "# partition_key:" in text
    assert "# connections:" not in text


def test_the_zones_of_a_draft_are_not_asked_on_the_screen(run_on_files):
    found = report(run_on_files, LIVE + "flows: {buy: {entry: desk, slo: 99.9%}}", exposed("desk", 2, "ferry.org"))
    assert "services.desk.zones" in [question["path"] for question in found["questions"]]
    assert "desk.zones" not in run_on_files({}, "check")


@pytest.mark.parametrize(
    ("fields", "fix"),
    [
        ("calls: [main]", r"`terraform` \(terraform/main.tf:1\).* \(`externals`.* `deployed: NAME`"),
        ("publishes: [bus/sales]", "`topics`"),
        ("calls: [{to: terraform, in: [sell]}]", "Declare this operation or flow"),
        ("calls: [{to: terraform, pool: {size: unlimited}}]", "bounded: false"),
        ("replicas: {min: 2, max: unlimited}", "Omit `max`"),
        ("calls: [{to: terraform, pool: unlimited}]", "bounded: false"),
    ],
)
def test_a_mistake_names_its_way_out(run_on_files, fields, fix):
    files = {"terraform/main.tf": SQL + RUN % ""}
    findings = report(run_on_files, f"{LIVE}services: {{desk: {{{fields}}}}}", files)["findings"]
    [mistake] = [finding for finding in findings if finding["code"].startswith("MAN00")]
    assert re.search(fix, mistake["remedy"])


@pytest.mark.parametrize(
    ("policy", "cache", "summaries"),
    [
        ("noeviction", "", []),
        ("allkeys-lru", "", ["'redis' loses data when memory is full"]),
        ("noeviction", "hit_ratio: 90%", ["'redis' can use up the memory 'jobs' needs"]),
    ],
)
def test_a_queue_runs_on_a_drafted_redis(run_on_files, policy, cache, summaries):
    compose = (
        f"services: {{redis: {{image: 'redis:7', command: redis-server --maxmemory 1gb --maxmemory-policy {policy}}}}}"
    )
    manifest = f"{LIVE}brokers: {{jobs: {{runs_on: [redis], topics: {{mails: {{}}}}}}}}\ncaches: {{redis: {{{cache}}}}}"
    manifest += "\nservices: {desk: {deployed: elsewhere, calls: [redis]}}"
    findings = report(run_on_files, manifest, {"compose.yaml": compose})["findings"]
    assert [finding["summary"] for finding in findings if finding["code"] in ("LIM130", "MAN022")] == summaries


def test_the_recipe_for_ordered_queues_keeps_the_order(run_on_files):
    recipes = (Path(__file__).parents[2] / "docs/reference/recipes.md").read_text()
    for name, slug in {"SQS": "sqs", "Pub/Sub": "pubsub", "Service Bus": "service-bus"}.items():
        fields = re.search(f"`([^`]+)` for {name}", recipes)[1]
        topic = "{ordering: per-key, partition_key: {name: user}}"
        found = report(
            run_on_files, f"{HEAD}brokers: {{bus: {{technology: {slug}, {fields}, topics: {{sales: {topic}}}}}}}"
        )
        assert [finding["code"] for finding in found["findings"] if finding["severity"] != "info"] == []


@pytest.mark.parametrize(
    ("services", "words"),
    [
        ("desk: {replicas: 2, capacity: {per_replica: 400/s}}", "which is the full capacity of its 2 replicas"),
        (
            "desk: {replicas: 1, capacity: {concurrency: 1}, calls: [{to: a, timeout: 9s, required: false}]}, a: {}",
            "the only worker",
        ),
        ("desk: {}, idle: {}", "Passed: 1 warning, 1 info."),
    ],
)
def test_figures_do_not_read_as_a_contradiction(run_on_files, services, words):
    manifest = f"{HEAD}flows: {{buy: {{entry: desk, peak: 800/s}}}}\nservices: {{{services}}}"
    assert words in " ".join(run_on_files({"archlint.yaml": manifest}, "check").split())


def test_a_product_with_its_own_database_is_no_side_service(run_on_files):
    compose = """services:
      tool: {image: ferry/tool:1, ports: ["9001:80"]}
      status-web: {image: ferry/web:1, ports: ["9002:80"], environment: {DATABASE_URL: "postgres://status/a"}}
      status: {image: postgres:17}
    """
    assert "entry: status-web " in starter(run_on_files, {"compose.yaml": compose})
