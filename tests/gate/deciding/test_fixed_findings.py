"""A finding is fixed only if its subject still does its work, and the risk is gone."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.deployments.capped_values import CASES as CAPPED_VALUES
from tests.support.deployments.capped_values import with_value
from tests.support.deployments.links import cluster, project, service, workload
from tests.support.deployments.systems import SYSTEMS, read
from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES, GATE, codes
from tests.support.gate.safeguards import change

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

BLOCK = r"(?m)^( +)[\w-]+:\n(?=(?:\1 .*\n)*?\1 {1,4}%s)(?:\1 .*\n|\n)+"
RETIREMENTS = {
    "object": (r"(?m)^apiVersion: .*\nkind: (Deployment|StatefulSet|DaemonSet|CronJob|Ingress)\n(?:(?!---).*\n)*", ""),
    "service": (r"(?m)^  [\w-]+:\n(?=(?:    .*\n)*?    (?:image|build):)(?:    .*\n|\n)+", ""),
    "function": (BLOCK % r"Type: AWS::(?:Serverless::Function|Lambda::EventSourceMapping|ECS::Service)\n", ""),
    "event": (BLOCK % r"Type: (?:SQS|SNS|Schedule|DynamoDB|Api|HttpApi)\n", ""),
    "resource": (r'(?ms)^resource "aws_(ecs_service|lambda_function|lambda_event_source_mapping)" .*?^}\n', ""),
    "count": (r"\b(replicas|replicaCount|desired_count)( *[:=] )[1-9]\d*", r"\1\g<2>0"),
    "schedule": (r"(?m)^(  )(schedule: .*\n)", r"\1\2\1suspend: true\n"),
}
"""How to delete or switch off one workload or trigger: a pattern, and what takes its place."""
EXAMPLES = {name: SYSTEMS[name] for name in ("shop", "notes", "orders", "tasks")}
EXAMPLES["bookshop"] = read("examples/bookshop")


def retirements(files: dict[str, str]) -> Iterator[tuple[str, str, str]]:
    """Yield a title, a file and its new text for each."""
    for name, text in files.items():
        for kind, (pattern, replacement) in RETIREMENTS.items():
            for match in re.finditer(pattern, text):
                line = text.count("\n", 0, match.start()) + 1
                yield (
                    f"{kind} at {name}:{line}",
                    name,
                    text[: match.start()] + match.expand(replacement) + text[match.end() :],
                )


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("system", EXAMPLES)
def test_to_delete_or_switch_off_one_workload_or_trigger_fixes_nothing(archlint, system):
    files = EXAMPLES[system]
    commit(files)
    options = () if "archlint.yaml" in files else FILES
    edits = list(retirements(files))
    assert edits
    for title, name, text in edits:
        write(files | {name: text})
        result = archlint("check", *options, "--new-since", "HEAD", "--format", "concise")
        assert result.code != 3, result.err
        assert not re.search(r"\d+ (findings? )?fixed", result.out), title


MANIFEST = """\
archlint: 1
system: {name: shop, slo: 99.9%}
services:
  web: {replicas: 4, deploy: {strategy: recreate}, calls: [{to: db, pool: {size: 10}}]}
  export: {replicas: 4, deploy: {strategy: recreate}, calls: [{to: db, pool: {size: 30}}]}
datastores:
  db: {technology: postgresql, connections: {max: 100}}
"""
EXPORT = re.compile(r"  export: .*\n")


@pytest.mark.parametrize(
    ("edited", "is_fixed"),
    [
        (MANIFEST.replace("size: 30", "size: 5"), True),
        (EXPORT.sub("", MANIFEST), False),
        (MANIFEST.replace("export: {replicas: 4", "export: {replicas: 0"), False),
        (EXPORT.sub("", MANIFEST).replace("max: 100", "max: 400"), True),
    ],
)
def test_a_limit_is_fixed_by_a_repair_and_not_by_the_end_of_its_client(gate, edited, is_fixed):
    commit({"archlint.yaml": MANIFEST})
    Path("archlint.yaml").write_text(edited, encoding="utf-8")
    assert not gate()
    assert bool(gate.report["since"]["fixed"]) == is_fixed


def store(image: str, container: str = "", pod: str = "") -> dict[str, str]:
    return cluster(workload("db", image, container, count="<1|2>", pod=pod), service("db", "5432"))


@pytest.mark.parametrize(
    ("files", "is_split"),
    [
        (store("postgres:17"), True),
        (store("mysql:8", pod="initContainers: [{name: a, image: busybox, command: [chown, mysql, /data]}]"), True),
        (store("redis:7", "args: [--appendonly, 'yes']"), True),
        (store("mongo:8"), True),
        (store("redis:7", "args: [redis-server, --requirepass, '${PASSWORD}']"), True),
        (
            project(
                db="image: postgres, env_file: absent.env, volumes: ['./a:/docker-entrypoint-initdb.d'], scale: <1|2>"
            ),
            True,
        ),
        (project(db="image: redis, volumes: ['./redis.conf:/etc/redis.conf'], scale: <1|2>"), False),
        (project(db="image: 'postgres:17', volumes: ['./pg:/var/lib/postgresql/data'], scale: <1|2>"), True),
        (store("mongo:8", "args: [mongod, --replSet, a]"), False),
        (store("redis:7", "args: [--cluster-enabled, 'yes']"), False),
        (store("postgres:17", "command: [/scripts/start.sh]"), False),
        (store("mysql:8", pod="initContainers: [{name: clone, image: xtrabackup}]"), False),
        (store("bitnami/postgresql", "env: [{name: POSTGRESQL_REPLICATION_MODE, value: slave}]"), False),
        (store("zalando/spilo-17"), False),
        (store("memcached:1"), False),
    ],
)
def test_copies_of_a_store_that_do_not_replicate_are_no_repair(gate, files, is_split):
    change(files)
    assert ("OPS115" in codes(gate(*FILES))) == is_split
    assert not (is_split and gate.report["since"]["fixed"])


def test_copies_of_a_scheduler_are_no_repair(gate):
    beat = workload("beat", container="command: [celery, beat]", count="<1|3>")
    change(cluster(beat.replace("StatefulSet", "Deployment")))
    assert "OPS098" in codes(gate(*FILES))
    assert not gate.report["since"]["fixed"]


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("is_hidden", [False, True], ids=["lowered", "hidden"])
@pytest.mark.parametrize(("name", "text", "most"), [case for case in CAPPED_VALUES if case.values[0] == "main.tf"])
def test_a_value_lowered_to_its_hard_limit_is_fixed_but_a_hidden_one_is_not(gate, name, text, most, is_hidden):
    text += 'variable "amount" {}\n'
    commit({name: with_value(text, most * 2)})
    hidden = re.sub(r'= (N\b|"Ns"|"PTNM")', "= var.amount", text)
    write({name: hidden if is_hidden else with_value(text, most)})
    gate(*FILES, "--select", "LIM001")
    assert bool(gate.report["since"]["fixed"]) != is_hidden


@pytest.mark.parametrize(
    ("body", "is_fixed"),
    [
        ("", True),
        ("max_message_size = 1024\n  delay_seconds = var.amount", True),
        ("max_message_size = data.external.size.result", False),
        ("max_message_size = var.amount * 1024", False),
    ],
)
@pytest.mark.parametrize("size", ["2000000", "local.size"])
def test_only_hiding_the_rejected_value_itself_is_no_repair(gate, size, body, is_fixed):
    queue = 'variable "amount" {}\nlocals { size = 2000000 }\nresource "aws_sqs_queue" "jobs" {\n  %s\n}\n'
    commit({"main.tf": queue % f"max_message_size = {size}\n  delay_seconds = 5"})
    write({"main.tf": queue % body})
    gate(*FILES)
    assert bool(gate.report["since"]["fixed"]) == is_fixed
    assert bool(gate.report["since"]["no_longer_judged"]) != is_fixed


@pytest.mark.parametrize(("size", "is_fixed"), [("1024", True), ("var.amount", False)])
def test_a_rejected_module_input_is_not_fixed_by_hiding_it(gate, size, is_fixed):
    module = 'variable "size" {}\nresource "aws_sqs_queue" "jobs" {\n  max_message_size = var.size\n}\n'
    call = 'variable "amount" {}\nmodule "queue" {\n  source = "./queue"\n  size = %s\n}\n'
    commit({"main.tf": call % 2000000, "queue/main.tf": module})
    write({"main.tf": call % size})
    gate(*FILES)
    assert bool(gate.report["since"]["fixed"]) == is_fixed


@pytest.mark.parametrize(("divisor", "code", "fixed"), [(0, 3, []), (1, 0, ["ACM001"])])
def test_a_failed_check_fixes_nothing(archlint, tmp_path, divisor, code, fixed):
    rule = {
        "code": "ACM001",
        "name": "too-few-replicas",
        "select": "Service",
        "condition": f"service.replicas == 2 ? false : 1 / {divisor} == 1",
        "message": "too few replicas",
    }
    rules = tmp_path / "rules.yaml"
    rules.write_text(json.dumps({"rules": [rule]}), encoding="utf-8")
    manifest = "archlint: 1\nsystem: {name: shop}\nservices: {web: {replicas: %d}}\n"
    commit({"archlint.yaml": manifest % 2})
    write({"archlint.yaml": manifest % 3})
    result = archlint(*GATE, "--rules", rules, "--select", "ACM001")
    assert result.code == code, result.err
    assert [finding["code"] for finding in json.loads(result.out)["since"]["fixed"]] == fixed


KEYED = """\
archlint: 1
system: {name: shop}
flows:
  submit: {entry: web, peak: 30/m, slo: {completion: 15m}}
services:
  web: {replicas: 2, publishes: [queue/jobs]}
  parser: {replicas: 4, consumes: [queue/jobs]}
brokers:
  queue: {technology: sqs-fifo, topics: {jobs: {partition_key: {%s}}}}
"""


@pytest.mark.parametrize(
    ("key", "outcome"),
    [
        ("<name: group, cardinality: 1|name: build, hottest: 5%>", "fixed"),
        ("<name: group, cardinality: 2, zipf: 2|name: build, hottest: 5%>", "fixed"),
        ("<name: group, hottest: 90%|name: build, hottest: 5%>", "fixed"),
        ("<name: group, cardinality: 1|name: build>", "no_longer_judged"),
        ("name: group, <cardinality: 1|hottest: 5%>", "no_longer_judged"),
    ],
)
def test_the_values_of_an_old_key_go_with_it_if_the_new_key_has_its_own(gate, key, outcome):
    change({"archlint.yaml": KEYED % key})
    assert not gate()
    since = gate.report["since"]
    assert [name for name in ("fixed", "no_longer_judged") if since[name]] == [outcome]
