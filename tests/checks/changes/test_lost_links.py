"""A link that held before a change and does not now is never passed, in any format. Its near miss is.

In the files of a case, `<old|new>` is the edit.
"""

from __future__ import annotations

import pytest

from tests.support.deployments.links import cluster, project, service, workload
from tests.support.gate.running import FILES, codes, not_judged
from tests.support.gate.safeguards import change, resource, terraform

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

GATE = ("check", *FILES, "--new-since", "HEAD", "--fail-on", "warning")
URL = "env: [{name: DATABASE_URL, value: 'postgres://%s/shop'}]"
MOUNT = "volumeMounts: [{name: data, mountPath: /data}]"
CLAIM = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]"
PVC = "---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}\nspec: {}\n"
KAMAL = """\
service: shop
image: acme/shop
servers: {web: [10.0.0.1]}
env: {clear: {DB_HOST: shop-db, DB_PORT: %s}}
accessories:
  %s: {image: "postgres:17", host: 10.0.0.1, cmd: postgres %s, directories: ["data:/var/lib/postgresql/data"]}
"""
FLY = 'app = "shop"\n[processes]\nweb = "gunicorn shop"\n<worker = "celery -A shop worker"\n|>'
TOPIC = resource("aws_sns_topic", label="news")
TOPIC_ARN = "aws_sns_topic.news.arn"
SUBSCRIPTION = resource("aws_sns_topic_subscription", f"topic_arn = {TOPIC_ARN}", "endpoint = aws_sqs_queue.it.arn")
SAM = """\
Transform: AWS::Serverless-2016-10-31
Resources:
  Orders: {Type: "AWS::SQS::Queue"}
  Intake:
    Type: AWS::Serverless::Function
    Properties: {Environment: {Variables: {QUEUE_URL: !Ref Orders}}}
  Packer:
    Type: AWS::Serverless::Function
    Properties:
      Events:
        Work:
          Type: SQS
          Properties:
            Queue: !GetAtt Orders.Arn
            %s
"""


def database(address: str, port: str = "5432") -> dict[str, str]:
    return cluster(workload("web", container=URL % address), workload("db", "postgres:17"), service("db", port))


def queue(mapping: str, writer: str = "aws_sqs_queue.it.url") -> dict[str, str]:
    intake = resource("aws_lambda_function", f"environment {{ variables = {{ QUEUE = {writer} }} }}", label="intake")
    return terraform(resource("aws_sqs_queue"), intake, resource("aws_lambda_function"), mapping)


def trigger(*lines: str, label: str = "it") -> str:
    ends = ("event_source_arn = aws_sqs_queue.it.arn", "function_name = aws_lambda_function.it.arn")
    return resource("aws_lambda_event_source_mapping", *ends, *lines, label=label)


def managed_database(port: str, asked: str) -> dict[str, str]:
    url = f'environment {{ variables = {{ URL = "postgres://${{aws_db_instance.it.address}}:{asked}/shop" }} }}'
    return terraform(resource("aws_db_instance", 'engine = "postgres"', port), resource("aws_lambda_function", url))


def worker(name: str = "worker", count: str = "1", options: str = "") -> str:
    return workload(name, container=f"command: [celery, -A, shop, worker{options}]", count=count)


def caller(variables: str) -> str:
    return f"image: 'shop/web:1', environment: {{{variables}}}"


WEB = workload("web", container="command: [gunicorn, shop.wsgi]")
LOST = {
    "deleted trigger": ("consumer", queue(f"<{trigger()}|>")),
    "disabled trigger": ("consumer", queue(trigger("<|enabled = false>"))),
    "disabled event of SAM": ("consumer", {"template.yaml": SAM % "Enabled: <true|false>"}),
    "trigger behind a topic": ("consumer", queue(f"<{trigger()}|>{TOPIC}{SUBSCRIPTION}", TOPIC_ARN)),
    "subscription of a queue": ("consumer", queue(f"{trigger()}{TOPIC}<{SUBSCRIPTION}|>", TOPIC_ARN)),
    "worker on Fly.io": ("consumer", {"fly.toml": FLY}),
    "deleted worker": ("consumer", cluster(WEB, f"<{worker()}|>")),
    "worker scaled to 0": ("consumer", cluster(WEB, worker(count="<2|0>"))),
    "worker of a Procfile": ("consumer", {"Procfile": "web: gunicorn shop\n<worker: celery -A shop worker\n|>"}),
    "port of a Service": ("address", database("db", "<5432|5433>")),
    "port of an address": ("address", database("db:<5432|6432>")),
    "misspelt host": ("address", database("<db|bd>:5432")),
    "port in a second variable": (
        "address",
        project(web=caller("DB_HOST: db, DB_PORT: <5432|5433>"), db="image: postgres"),
    ),
    "port of a server": (
        "address",
        project(web=caller("DB: 'postgres://db'"), db="image: postgres<|, command: postgres -c port=5433>"),
    ),
    "port of an application": (
        "address",
        project(web=caller("API: 'http://api:80'"), api="image: shop/api, environment: {PORT: <80|81>}"),
    ),
    "port of a managed database": ("address", managed_database("<|port = 5433>", "5432")),
    "port with Kamal": ("address", {"config/deploy.yml": KAMAL % ("<5432|5433>", "db", "")}),
    "host with Kamal": ("address", {"config/deploy.yml": KAMAL % ("5432", "<db|pg>", "")}),
    "mount of a cache": ("mount", cluster(workload("jobs", "redis:7", f"<{MOUNT}|>", pod=CLAIM), PVC)),
}
KEPT = {
    "trigger with another name": queue(f"<{trigger()}|{trigger('batch_size = 5', label='new')}>"),
    "queue that nothing writes": queue(f"<{trigger()}|>", writer='"none"'),
    "one of two workers": cluster(WEB, worker(), f"<{worker('spare')}|>"),
    "worker with a script": cluster(WEB, workload("worker", container="command: [<celery, worker|./work>]")),
    "whole application": cluster(workload("other", "shop/other:1"), f"<{WEB}{worker()}|>"),
    "both ends of a port": database("db:<5432|5433>", "<5432|5433>"),
    "both ends with Kamal": {"config/deploy.yml": KAMAL % ("<5432|5433>", "db", "<|-p 5433>")},
    "both ends in a cloud": managed_database("<|port = 5433>", "<5432|5433>"),
    "host of a provider": database("<db|db.example.net>:5432"),
    "port that is no longer published": project(
        web=caller("API: 'http://api:80'"), api="image: shop/api, ports: [<'80:80', |>'90:90']"
    ),
    "second listener of a broker": project(
        web=caller("BROKERS: 'bus:<9092|29092>'"),
        bus="image: apache/kafka, environment: {KAFKA_LISTENERS: 'A://:9092,B://:29092'}",
    ),
}


@pytest.mark.parametrize("case", LOST)
def test_a_lost_link_stops_the_change(gate, case):
    rule, files = LOST[case]
    change(files)
    assert [finding["rule"] for finding in gate(*FILES) if finding["code"] == "CHG009"] == [rule]
    assert not gate.report["since"]["fixed"]


@pytest.mark.parametrize("case", KEPT)
def test_a_link_that_still_holds_or_is_not_needed_is_not_lost(gate, case):
    change(KEPT[case])
    assert "CHG009" not in codes(gate(*FILES))


@pytest.mark.parametrize(
    "files",
    [
        cluster(workload("db", "pgvector/pgvector", f"<{MOUNT}|>", pod=CLAIM), PVC),
        cluster(workload("db", "redis:7", f"<{MOUNT}|>", pod=f"<{CLAIM}|>"), PVC),
        cluster(workload("db", "pgvector/pgvector", f"<{MOUNT}|>", pod=f"<{CLAIM}|>"), f"<{PVC}|>"),
    ],
)
def test_one_lost_volume_is_one_finding(gate, files):
    change(files)
    gate(*FILES)
    assert gate.report["summary"]["warning"] + gate.report["summary"]["error"] == 1


@pytest.mark.parametrize(
    ("files", "is_named"),
    [
        (project(api=caller("OUT_TOPIC: orders"), mail=caller("IN_TOPICS: 'users,<orders|sales>'")), True),
        (cluster(workload("web", container="env: [{name: QUEUE, value: a}]"), worker(options=", -Q, <a|b>")), True),
        (queue(trigger() + resource("aws_sqs_queue", label="new"), "aws_sqs_queue.<it|new>.url"), True),
        (cluster(WEB, worker(), f"<{worker('mail', options=', -Q, mail')}|>"), True),
        (project(api=caller("OUT_TOPIC: orders"), mail=caller("<IN_TOPIC: orders|>")), True),
        (project(api=caller("OUT_TOPIC: <orders|sales>"), mail=caller("IN_TOPIC: <orders|sales>")), False),
        (project(api=caller("OUT_TOPIC: <orders|sales>"), mail=caller("IN_TOPICS: 'orders,sales'")), False),
        (project(api=caller("QUEUE_DRIVER: <redis|sqs>"), mail=caller("QUEUE_DRIVER: redis")), False),
    ],
)
def test_a_queue_that_changes_at_one_end_is_not_judged(gate, files, is_named):
    change(files)
    assert not gate(*FILES)
    assert bool(not_judged(gate.report)) == is_named


def overlays(resources: str) -> dict[str, str]:
    return {
        "base/kustomization.yaml": "resources: [web.yaml]\n",
        "base/web.yaml": WEB,
        "overlays/staging/kustomization.yaml": "resources: [../../base]\n",
        "overlays/production/kustomization.yaml": f"resources: [{resources}]\n",
    }


ENV_FILES = {f"env/{name}.env": "MODE=on\n" for name in ("production", "staging", "prod")}
MODULES = {f"{name}/queues/main.tf": resource("aws_sqs_queue") for name in ("staging", "modules")}


@pytest.mark.parametrize(
    ("files", "is_named"),
    [
        (overlays("<../../base|../staging>"), True),
        (ENV_FILES | project(web="image: shop/web, env_file: env/<production|staging>.env"), True),
        (ENV_FILES | project(web="image: shop/web, env_file: [env/prod.env<|, env/staging.env>]"), True),
        (MODULES | {"prod/main.tf": 'module "a" {\nsource = "../<modules|staging>/queues"\n}\n'}, True),
        (ENV_FILES | project(web="image: shop/web, env_file: env/<production|prod>.env"), False),
        (project(web=caller("<|DOCS: example.org/staging/help>")), False),
    ],
)
def test_production_that_takes_a_file_of_staging_is_not_passed(archlint, files, is_named):
    change(files)
    screen = archlint(*GATE).out
    assert ("now points production at" in screen) == is_named
    assert ("Passed" in screen) != is_named


@pytest.mark.parametrize(
    ("files", "named"),
    [
        ({"template.yaml": SAM % "<ScalingConfig: {MaximumConcurrency: 5}|>"}, [("MaximumConcurrency", "5")]),
        (cluster(workload("web", pod="<dnsPolicy: Default|>")), [("dnsPolicy", "there")]),
        (cluster(workload("web", container="env: [<{name: PASSWORD, value: '1234'}|>]")), [("PASSWORD", "there")]),
        (cluster(workload("web", pod="dnsPolicy: <Default|None>")), []),
        (cluster(WEB, f"<{workload('other', 'shop/other:1', pod='dnsPolicy: Default')}|>"), []),
        (terraform(resource("aws_sqs_queue", "<visibility_timeout_seconds = 30|>")), []),
        (terraform(resource("aws_sqs_queue", '<tags = {\n  Team = "a"\n}|>')), []),
    ],
)
def test_a_deleted_value_that_no_check_judges_is_named_and_stops_nothing(gate, files, named):
    change(files)
    assert not gate(*FILES)
    assert [(edit["name"], edit["before"]) for edit in gate.report["since"]["deleted_values"]] == named


def test_three_deleted_values_are_named_at_most(archlint):
    change(cluster(*(workload(f"web{number}", pod="<dnsPolicy: Default|>") for number in range(5))))
    screen = " ".join(archlint(*GATE).out.split())
    assert screen.count("dnsPolicy was removed") == 3
    assert "and 2 more" in screen
    assert "Passed" in screen


def test_a_replaced_field_is_named_with_its_old_value(gate):
    budget = "spec:\n  <minAvailable: 1|maxUnavailable: 0>\n  selector: {matchLabels: {app: web}}\n"
    head = "---\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: web}\n"
    change(cluster(workload("web", count="2"), head + budget))
    (finding,) = gate(*FILES)
    assert [(edit["name"], edit["before"]) for edit in finding["edits"]] == [("minAvailable", "1")]
