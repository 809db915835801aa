"""Risks that a bare repository shows without an objective, and values that its pipelines replace."""

from __future__ import annotations

import datetime

import pytest

from archlint.engine.request import Request
from archlint.importers.importing import SourceRequest
from archlint.queries.drafted import check_from

pytestmark = pytest.mark.tier("ci")


@pytest.fixture
def found(tmp_path, monkeypatch):
    """The severities of the findings of one check whose message or remedy has some words."""
    monkeypatch.chdir(tmp_path)

    def find(files, code, words=""):
        for name, text in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
        report, imported = check_from(
            [SourceRequest("auto", (".",))], Request(paths=(".",), today=datetime.date(2026, 11, 20))
        )
        assert (imported.errors, report.faults) == ((), ())
        assert not [finding.message for finding in report.findings if finding.code.startswith("MAN00")]
        return [
            own.severity.label for own in report.findings if own.code == code and words in f"{own.message} {own.remedy}"
        ]

    return find


def pods(name="web", image="shop/web:1.2", container="", spec="replicas: 2"):
    return f"""\
---
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  {spec}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      containers:
        - {{name: {name}, image: "{image}", {container}}}
"""


def service(name="web", port="{port: 80}"):
    spec = f"{{selector: {{app: {name}}}, ports: [{port}]}}"
    return f"---\napiVersion: v1\nkind: Service\nmetadata: {{name: {name}}}\nspec: {spec}\n"


def workflow(command):
    return {".github/workflows/release.yml": f"jobs:\n  go:\n    steps:\n      - run: |\n          {command}\n"}


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("kustomize edit set image shop/web:${{ github.sha }}", []),
        ("kubectl set image deploy/web web=$REGISTRY/$IMAGE:$TAG", []),
        ("helm upgrade web . --set image.tag=$TAG", []),
        ("sed -i s/:latest/:$TAG/ web.yaml", []),
        ("kubectl set image deploy/docs docs=shop/docs:$TAG", ["info"]),
        ("docker push shop/web:latest", ["info"]),
        ("# kustomize edit set image shop/web:1", ["info"]),
    ],
)
def test_a_tag_that_a_pipeline_replaces(found, command, expected):
    assert found({"web.yaml": pods(image="shop/web:latest"), **workflow(command)}, "OPS099") == expected


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ('echo "POLICY=always" >> .env', []),
        ("sed -i 's/^POLICY=.*/POLICY=always/' /srv/shop/.env", []),
        ('echo "POLICY=always" >> .env.test', ["info"]),
        ('echo "TAG=1" >> .env', ["info"]),
    ],
)
def test_a_variable_that_a_pipeline_replaces(found, command, expected):
    compose = "services:\n  web: {image: 'shop/web:1', restart: '${POLICY}'}\n"
    assert found({"compose.prod.yaml": compose, ".env": "POLICY=no\n", **workflow(command)}, "OPS014") == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (pods(container="ports: [{containerPort: 80}]") + service(), ["warning"]),
        (pods() + service(), ["info"]),  # no port and no caller: a worker whose chart gives each a Service
        (pods(container="readinessProbe: {tcpSocket: {port: 80}}") + service(), []),
        (pods(spec="replicas: 1") + service(), ["info"]),
        (pods(container="ports: [{containerPort: 80}]"), ["info"]),
    ],
)
def test_a_server_without_a_readiness_probe(found, text, expected):
    assert found({"web.yaml": text}, "LIM190", "no readiness probe") == expected


@pytest.mark.parametrize(("port", "expected"), [("hostPort: 25", ["info"]), ("name: smtp", ["warning"])])
def test_a_host_port_is_a_reason_to_stop_the_old_pod_first(found, port, expected):
    text = (
        pods(container=f"ports: [{{containerPort: 25, {port}}}]", spec="replicas: 2\n  strategy: {type: Recreate}")
        + service()
    )
    assert found({"web.yaml": text}, "OPS092") == expected


@pytest.mark.parametrize(
    ("worker", "redis", "code", "expected"),
    [
        ("sidekiq", "", "LIM131", ["warning"]),
        ("celery, -A, shop, worker", "--save, ''", "LIM131", ["warning"]),
        ("sidekiq", "--appendonly, 'yes'", "LIM131", []),
        ("puma", "", "LIM131", []),
        ("sidekiq", "--maxmemory, 1gb, --maxmemory-policy, allkeys-lru", "LIM130", ["warning"]),
        ("sidekiq", "--maxmemory, 1gb, --maxmemory-policy, noeviction", "LIM130", []),
    ],
)
def test_jobs_that_wait_in_redis(found, worker, redis, code, expected):
    variables = ", ".join(f"{{name: {name}, value: 'redis://redis'}}" for name in ("REDIS_URL", "CELERY_BROKER_URL"))
    text = pods("worker", container=f"command: [{worker}], env: [{variables}]")
    text += pods("redis", "redis:8.2", f"args: [redis-server, {redis}]", "replicas: 1") + service(
        "redis", "{port: 6379}"
    )
    assert found({"shop.yaml": text}, code) == expected


def database(attributes):
    return (
        f'resource "aws_db_instance" "orders" {{\nengine = "postgres"\nbackup_retention_period = 7\n{attributes}\n}}\n'
    )


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (database("skip_final_snapshot = true"), ["warning"]),
        (database("skip_final_snapshot = true\ndeletion_protection = false"), ["warning"]),
        (database("skip_final_snapshot = true\ndeletion_protection = true"), []),
        (database("skip_final_snapshot = true\ndeletion_protection = var.on") + 'variable "on" {}\n', []),
        (database("skip_final_snapshot = true\nlifecycle {\nprevent_destroy = true\n}"), []),
        (database("skip_final_snapshot = true\ndelete_automated_backups = false"), []),
        (database("skip_final_snapshot = true") + 'resource "aws_backup_selection" "a" {resources = ["*"]}\n', []),
        (database("deletion_protection = false"), []),
    ],
)
def test_a_database_that_is_deleted_with_its_backups(found, text, expected):
    assert found({"main.tf": text}, "OPS036") == expected


@pytest.mark.parametrize(("version", "expected"), [("9.6.3", ["warning"]), ("13", ["warning"]), ("14.9", [])])
def test_the_version_of_a_managed_database(found, version, expected):
    assert found({"main.tf": database(f'engine_version = "{version}"')}, "OPS103") == expected


def function(properties="", queue="", more=""):
    return f"""\
Transform: AWS::Serverless-2016-10-31
Resources:
  Mails: {{Type: AWS::SQS::Queue, Properties: {{{queue}}}}}
  Send:
    Type: AWS::Serverless::Function
    Properties: {{Events: {{Mail: {{Type: SQS, Properties: {{Queue: !GetAtt Mails.Arn}}}}}}, {properties}}}
  {more}
"""


@pytest.mark.parametrize(
    ("runtime", "expected"),
    [("nodejs16.x", ["warning"]), ("python3.10", ["warning"]), ("python3.13", []), ("java21", [])],
)
def test_the_runtime_of_a_function(found, runtime, expected):
    assert found({"template.yaml": function(f"Runtime: {runtime}")}, "OPS103") == expected


@pytest.mark.parametrize(
    ("timeout", "queue", "expected"),
    [(30, "", ["info"]), (60, "VisibilityTimeout: 60", ["info"]), (60, "VisibilityTimeout: 360", [])],
)
def test_a_lease_without_a_margin(found, timeout, queue, expected):
    assert found({"template.yaml": function(f"Timeout: {timeout}", queue)}, "PRM074") == expected


@pytest.mark.parametrize(("name", "expected"), [("Kept", ["info"]), ("RejectedMails", [])])
def test_a_queue_that_the_system_fills_and_never_reads(found, name, expected):
    policy = f"Policies: [{{SQSSendMessagePolicy: {{QueueName: !GetAtt {name}.QueueName}}}}]"
    text = function(policy, more=f"{name}: {{Type: AWS::SQS::Queue}}")
    assert found({"template.yaml": text}, "OPS080", "has no dead-letter queue") == expected


@pytest.mark.parametrize(("seconds", "expected"), [(300, ["info"]), (3600, ["warning"])])
def test_a_queue_of_messages_that_may_be_lost(found, seconds, expected):
    queue = f'resource "aws_sqs_queue" "spare" {{\nmessage_retention_seconds = {seconds}\nfifo_queue = true\n}}'
    assert found({"main.tf": queue}, "OPS080") == expected


def test_a_queue_without_order_or_objective_is_information(found):
    assert found({"main.tf": 'resource "aws_sqs_queue" "spare" {}'}, "OPS080") == ["info"]


REDRIVE = "RedrivePolicy: {deadLetterTargetArn: !GetAtt Failed.Arn, maxReceiveCount: 4}"
WRITES = "Policies: [{DynamoDBWritePolicy: {TableName: !Ref Sent}}]"


@pytest.mark.parametrize(
    ("window", "queue", "properties", "expected"),
    # A permission to write is a guessed call, which is never the only reason for a warning.
    [(1, "", "", "warning"), (300, "", "", "info"), (0, REDRIVE, "", "info"), (0, REDRIVE, WRITES, "info")],
)
def test_a_batch_that_may_be_harmless_to_repeat(found, window, queue, properties, expected):
    text = function(properties, queue, "Failed: {Type: AWS::SQS::Queue}\n  Sent: {Type: AWS::DynamoDB::Table}")
    text = text.replace("Mails.Arn", f"Mails.Arn, MaximumBatchingWindowInSeconds: {window}")
    assert found({"template.yaml": text}, "OPS082", "reads batches of 10 messages") == [expected]


@pytest.mark.parametrize(("holders", "consumers"), [(1, 1), (3, 0)])
def test_a_role_of_many_shows_no_consumer(found, holders, consumers):
    text = """
resource "aws_sqs_queue" "jobs" {}
resource "aws_iam_role" "all" {}
resource "aws_iam_instance_profile" "all" { role = aws_iam_role.all.name }
resource "aws_iam_role_policy" "all" {
  role   = aws_iam_role.all.id
  policy = jsonencode({ Statement = [{ Action = ["sqs:ReceiveMessage"], Resource = aws_sqs_queue.jobs.arn }] })
}
"""
    for name in ("builder", "files", "admin")[:holders]:
        text += f'resource "aws_instance" "{name}" {{ iam_instance_profile = aws_iam_instance_profile.all.name }}\n'
    assert len(found({"main.tf": text}, "OPS080", "can't process")) == consumers


def application(name, helm):
    source = f"    repoURL: https://example.com/shop\n    path: charts/{name}\n    helm:\n      {helm}\n"
    return f"apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata:\n  name: {name}\nspec:\n  source:\n{source}"


@pytest.mark.parametrize(("enabled", "count"), [("false", 0), ("true", 1)])
def test_an_app_of_apps_whose_environment_is_given_at_its_installation(found, enabled, count):
    files = {f"charts/{name}/Chart.yaml": f"apiVersion: v2\nname: {name}\n" for name in ("a-start", "apps", "shop")}
    files |= {
        "charts/a-start/templates/apps.yaml": application(
            "apps", "valueFiles: ['values-{{ print .Values.env }}.yaml']"
        ),
        "charts/apps/templates/shop.yaml": application("shop", "values: '{{ toJson .Values.shop }}'"),
        "charts/apps/values.yaml": "shop: {}",
        "charts/apps/values-production.yaml": f"shop: {{database: {enabled}}}",
        "charts/shop/values.yaml": "database: true",
        "charts/shop/templates/web.yaml": pods(),
        "charts/shop/templates/db.yaml": "{{ if .Values.database }}\n" + pods("db", "postgres:11.2") + "{{ end }}",
    }
    assert len(found(files, "OPS103")) == count


INGRESS = """\
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}
"""
TEMPLATE = """\
apiVersion: v1
kind: Template
metadata: {name: shop}
parameters:
  - {name: NAME, required: true}
  - {name: SUFFIX, value: ""}
  - {name: REPLICAS, value: "1"}
objects:
  - apiVersion: v1
    kind: DeploymentConfig
    metadata: {name: "${NAME}${SUFFIX}"}
    spec:
      replicas: ${{REPLICAS}}
      strategy: {type: Recreate}
      template:
        metadata: {labels: {app: "${NAME}"}}
        spec: {containers: [{name: web, image: "shop/web:1"}]}
  - {apiVersion: v1, kind: Service, metadata: {name: "${NAME}"}, spec: {selector: {deploymentconfig: "${NAME}"}}}
  - {apiVersion: v1, kind: Route, metadata: {name: "${NAME}"}, spec: {to: {kind: Service, name: "${NAME}"}}}
"""


@pytest.mark.parametrize(
    ("files", "words"),
    [
        (
            {"web.prod.param": "NAME=web\nREPLICAS=3", "web.dev.param": "REPLICAS=2"},
            "'web' stops all 3 replicas",
        ),
        ({"web.param": "NAME=web\nREPLICAS=2", "params/prod.env": "REPLICAS='4'"}, "'web' stops all 4 replicas"),
        ({"web.prod.param": "NAME=web\n# REPLICAS=3"}, "'web' stops its only instance"),
        ({"web.param": "NAME=web", "db.prod.param": "REPLICAS=3"}, "'web' stops all its instances"),
        ({}, "'name' stops all its instances"),
    ],
)
def test_a_template_of_openshift_gets_the_parameters_of_production(found, files, words):
    assert len(found({"web.yaml": TEMPLATE, **files}, "OPS092", words)) == 1
    assert found({}, "OPS090") == []


@pytest.mark.parametrize(("label", "expected"), [("role: master", []), ("tier: data", ["warning"])])
def test_members_of_a_cluster_label_themselves_with_their_role(found, label, expected):
    members = pods("db", "patroni:3").replace("Deployment", "StatefulSet")
    assert found({"db.yaml": members + service("db").replace("app: db", f"app: db, {label}")}, "OPS090") == expected


def test_one_pod_is_information_without_an_objective(found):
    web = pods(container="env: [{name: DB_HOST, value: db}]", spec="replicas: 2") + service()
    files = {"shop.yaml": web + INGRESS + pods("db", "postgres:17", spec="replicas: 1") + service("db")}
    assert found(files, "LAW120") == ["info"]


@pytest.mark.parametrize(
    ("probe", "code", "expected"),
    [
        ("httpGet: {path: /up, port: 8000}", "OPS025", ["warning"]),
        ("httpGet: {path: /up, port: http}, timeoutSeconds: 3", "OPS025", ["warning"]),
        ("httpGet: {path: /up, port: http}, timeoutSeconds: 10", "OPS025", []),
        ("httpGet: {path: /up, port: 9000}", "OPS025", []),
        ("tcpSocket: {port: 8000}", "OPS025", []),
        ("httpGet: {path: /shop/actuator/health, port: 9000}", "OPS023", ["warning"]),
        ("httpGet: {path: /actuator/health/liveness, port: 9000}", "OPS023", []),
    ],
)
def test_what_a_liveness_probe_waits_for(found, probe, code, expected):
    container = (
        "command: [gunicorn, -k, gthread, --workers=2, --threads=2, wsgi], env: [{name: DB_HOST, value: db}], "
        f"ports: [{{name: http, containerPort: 8000}}], livenessProbe: {{{probe}}}"
    )
    assert found({"shop.yaml": pods(container=container) + pods("db", "postgres:17") + service("db")}, code) == expected


@pytest.mark.parametrize(("cpu", "expected"), [("10m", ["warning"]), ("49m", ["warning"]), ("50m", [])])
def test_an_autoscaler_on_a_tiny_request(found, cpu, expected):
    spec = "{scaleTargetRef: {name: web}, minReplicas: 2, maxReplicas: 9, targetCPUUtilizationPercentage: 50}"
    scaler = f"---\napiVersion: autoscaling/v1\nkind: HorizontalPodAutoscaler\nmetadata: {{name: web}}\nspec: {spec}\n"
    files = {"web.yaml": pods(container=f"resources: {{requests: {{cpu: {cpu}}}}}", spec="") + scaler}
    assert found(files, "LIM190", "scales out at just") == expected


@pytest.mark.parametrize(
    ("policy", "job", "pod", "command", "expected"),
    [
        ("Forbid", "", "", "sync", ["info"]),
        ("Replace", "", "", "sync", []),
        ("Forbid", "activeDeadlineSeconds: 600,", "", "sync", []),
        ("Forbid", "", "activeDeadlineSeconds: 600,", "sync", []),
        ("Forbid", "", "", "timeout, 5m, sync", []),
    ],
)
def test_a_cron_job_without_a_deadline(found, policy, job, pod, command, expected):
    template = (
        f"{{{job} template: {{spec: {{{pod} containers: [{{name: sync, image: shop, command: [{command}]}}]}}}}}}"
    )
    spec = f"{{schedule: '*/5 * * * *', concurrencyPolicy: {policy}, jobTemplate: {{spec: {template}}}}}"
    text = f"apiVersion: batch/v1\nkind: CronJob\nmetadata: {{name: sync}}\nspec: {spec}\n"
    assert found({"sync.yaml": text}, "OPS104") == expected


def alarm(dimensions):
    return f'resource "aws_cloudwatch_metric_alarm" "full" {{\n  dimensions = {dimensions}\n}}\n'


@pytest.mark.parametrize(
    ("more", "expected"),
    [
        (alarm("{ QueueName = aws_sqs_queue.work.name }"), ["warning"]),
        (alarm("{ QueueName = aws_sqs_queue.failed.name }"), []),
        (alarm('{ QueueName = "failed" }'), []),
        (alarm("{ QueueName = var.queue }") + 'variable "queue" {}\n', []),
        (alarm("{}") + 'module "alarms" {\n  source = "git::https://git.example/alarms"\n}\n', []),
        ("", []),
    ],
)
def test_dead_letters_that_no_alarm_watches(found, more, expected):
    policy = "jsonencode({ deadLetterTargetArn = aws_sqs_queue.failed.arn, maxReceiveCount = 3 })"
    queues = f'resource "aws_sqs_queue" "work" {{\n  name = "work"\n  redrive_policy = {policy}\n}}\n'
    queues += 'resource "aws_sqs_queue" "failed" {\n  name = "failed"\n}\n'
    assert found({"main.tf": queues + more}, "OPS080") == expected


@pytest.mark.parametrize(("queue", "expected"), [("Work", ["warning"]), ("Failed", [])])
def test_dead_letters_that_no_alarm_of_a_stack_watches(found, queue, expected):
    template = f"""\
Resources:
  Failed: {{Type: "AWS::SQS::Queue"}}
  Work: {{Type: "AWS::SQS::Queue", Properties: {{RedrivePolicy: {{deadLetterTargetArn: !GetAtt Failed.Arn}}}}}}
  Full:
    Type: AWS::CloudWatch::Alarm
    Properties: {{Dimensions: [{{Name: QueueName, Value: !GetAtt {queue}.QueueName}}]}}
"""
    assert found({"template.yaml": template}, "OPS080") == expected


@pytest.mark.parametrize(
    ("more", "expected"), [("load_balancer { target_group_arn = var.group }", ["warning"]), ("", [])]
)
def test_a_service_behind_the_balancer_of_another_repository(found, more, expected):
    body = f"desired_count = 2\n  deployment_minimum_healthy_percent = 0\n  {more}"
    text = f'variable "group" {{}}\nresource "aws_ecs_service" "web" {{\n  {body}\n}}\n'
    assert found({"main.tf": text}, "OPS092") == expected


@pytest.mark.parametrize("policy", ["always", "'no'"])
def test_a_store_that_stays_down_is_as_severe_whether_or_not_its_caller_restarts(found, policy):
    web = f"{{image: 'shop/web:1', restart: {policy}, environment: {{DB_HOST: db}}}}"
    compose = f"services:\n  web: {web}\n  db: {{image: 'postgres:17'}}\n"
    assert found({"compose.prod.yaml": compose}, "OPS014") == ["info"]


def test_a_task_of_ecs_is_no_pod(found):
    text = """\
resource "aws_ecs_task_definition" "web" {
  cpu = 512
}
resource "aws_ecs_service" "web" {
  task_definition = aws_ecs_task_definition.web.arn
  launch_type = "FARGATE"
  desired_count = 2
  deployment_minimum_healthy_percent = 0
  load_balancer { target_group_arn = "arn:aws:elasticloadbalancing:eu-west-1:1:targetgroup/web" }
}
"""
    assert (found({"main.tf": text}, "OPS092"), found({}, "LIM190")) == (["warning"], [])


@pytest.mark.parametrize(
    ("volume", "expected"),
    [("persistentVolumeClaim: {claimName: data}", "off-peak hours"), ("emptyDir: {}", "in parallel")],
)
def test_a_claim_that_no_file_describes_explains_recreate(found, volume, expected):
    web = pods(spec="strategy: {type: Recreate}") + f"      volumes: [{{name: data, {volume}}}]\n"
    assert found({"web.yaml": web + service()}, "OPS092", expected) == ["info"]


@pytest.mark.parametrize(("more", "expected"), [("", []), (", restart: always", ["warning"])])
def test_a_project_whose_own_variable_names_development(found, more, expected):
    web = f"{{image: 'shop/web:1', environment: {{ENV: dev, DB_HOST: db}}{more}}}"
    files = {
        "compose.yaml": f"services:\n  web: {web}\n  db: {{image: 'postgres:17'}}\n",
        "main.tf": 'resource "aws_s3_bucket" "files" {}',
    }
    assert found(files, "OPS015") == expected


def test_values_in_the_environments_of_github(found):
    files = {
        "charts/shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
        "charts/shop/values.yaml": "replicaCount: 1\n",
        "charts/shop/templates/web.yaml": pods(spec="replicas: {{ .Values.replicaCount }}"),
        ".github/environments/values.prod.yaml": "replicaCount: 5\n",
        ".github/environments/values.dev.yaml": "replicaCount: 2\n",
    }
    assert found(files, "LIM190", "evict its 5 replicas") == ["info"]


DATABASE = 'resource "aws_db_instance" "orders" {\n  engine = "postgres"\n  %s\n}\n'


@pytest.mark.parametrize(
    ("retention", "files", "lacks_backup", "lacks_moments"),
    [
        ("backup_retention_period = 0", {}, ["error"], []),
        ("", {}, ["warning"], []),
        ("", {"images/backup/run.sh": "pg_dump $URL | gzip"}, [], ["warning"]),
        ("backup_retention_period = 0", {".github/workflows/dump.yml": "run: pg_dumpall"}, [], ["warning"]),
        ("", {"images/backup/run.sh": "mysqldump wiki"}, ["warning"], []),
        ("", {"docs/backup.sh": "pg_dump $URL"}, ["warning"], []),
        ("backup_retention_period = 7", {"images/backup/run.sh": "pg_dump $URL"}, [], []),
    ],
)
def test_a_database_that_a_job_dumps(found, retention, files, lacks_backup, lacks_moments):
    files = {"main.tf": DATABASE % retention, **files}
    assert found(files, "OPS010", "has no backup") == lacks_backup
    assert found(files, "OPS010", "has no point-in-time") == lacks_moments


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ("env: [{name: TZ, value: UTC}]", ["warning"]),
        ("env: [{name: TZ, value: UTC}]\nvars: {NODE_OPTIONS: --max-old-space-size=512}", []),
        ("env: [{name: TZ, value: UTC}]\nconfig: {data: {NODE_OPTIONS: --max-old-space-size=512}}", []),
        ("settings: {NODE_OPTIONS: --max-old-space-size=2048}", ["warning"]),
        ("", []),
    ],
)
def test_values_of_a_chart_that_is_elsewhere_replace_the_heap_of_the_image(found, variables, expected):
    values = "replicaCount: 2\nimage: {repository: shop/web}\nresources: {limits: {memory: 1Gi}}\n"
    files = {
        "helm/values-prod.yaml": values + variables,
        "Dockerfile": 'FROM node:22\nENV NODE_OPTIONS=--max-old-space-size=4096\nCMD ["node", "main.js"]\n',
        "package.json": '{"name": "web"}',
    }
    assert found(files, "OPS095") == expected


@pytest.mark.parametrize(
    ("policy", "expected"),
    [("restart: on-failure", []), ("deploy: {replicas: 1}", []), ("restart: always", ["warning"])],
)
def test_compose_next_to_a_deployment_that_is_not_read(found, policy, expected):
    compose = f"services:\n  web:\n    image: shop/web:1\n    {policy}\n  db: {{image: 'bitnami/postgresql:16'}}\n"
    files = {"compose.yml": compose, "Pulumi.yaml": "name: shop", "main.tf": 'resource "aws_s3_bucket" "files" {}'}
    assert found(files, "OPS105") == expected


@pytest.mark.parametrize(
    ("version", "values", "expected"),
    [
        ("17.0.7", "", ["warning"]),
        ("~17.0", "", ["warning"]),
        ("23.1.0", "", []),
        ("21.x.x", "", ["warning"]),
        ("22.x.x", "", []),
        ("23.1.0", "redis: {image: {tag: 7.2.4}}", ["warning"]),
        ("17.0.7", "redis: {image: {repository: bitnamilegacy/redis}}", []),
        ("17.0.7", "redis: {image: {registry: mirror.example}}", []),
        ("17.0.7", "global: {imageRegistry: mirror.shop.example}", []),
        ("17.0.7", "redis: {image: {tag: latest}}", []),
    ],
)
def test_the_image_of_a_pinned_chart(found, version, values, expected):
    needs = f"[{{name: redis, version: '{version}', repository: 'https://charts.bitnami.com/bitnami'}}]"
    chart = f"apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies: {needs}\n"
    assert found({"shop/Chart.yaml": chart, "shop/values.yaml": values}, "OPS105") == expected


@pytest.mark.parametrize(("count", "expected"), [(1, ["warning"]), (2, [])])
@pytest.mark.parametrize("consumed", [False, True])
def test_a_queue_with_one_delivery(found, count, expected, consumed):
    text = f"""
resource "aws_sqs_queue" "failed" {{}}
resource "aws_sqs_queue" "orders" {{
  redrive_policy = jsonencode({{ deadLetterTargetArn = aws_sqs_queue.failed.arn, maxReceiveCount = {count} }})
}}
"""
    consumer = """
resource "aws_lambda_function" "mailer" {}
resource "aws_lambda_event_source_mapping" "orders" {
  event_source_arn = aws_sqs_queue.orders.arn
  function_name    = aws_lambda_function.mailer.arn
}
"""
    assert found({"main.tf": text + consumer * consumed}, "OPS080", "without a retry") == expected


@pytest.mark.parametrize(("version", "expected"), [("1.24", ["warning"]), ("1.32", ["warning"]), ("1.35", [])])
def test_the_version_of_a_cluster(found, version, expected):
    assert found({"main.tf": f'resource "aws_eks_cluster" "main" {{ version = "{version}" }}'}, "OPS103") == expected


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        ('"orders-1"', []),
        ('"arn:aws:rds:eu-west-1:1:db:far"', []),
        ("var.source_db", []),
        ("null", ["error"]),
        ('""', ["error"]),
    ],
)
def test_a_replica_needs_no_backup_of_its_own(found, source, expected):
    copy = f'resource "aws_db_instance" "copy" {{\nreplicate_source_db = {source}\nbackup_retention_period = 0\n}}\n'
    text = database('identifier = "orders-1"') + copy + 'variable "source_db" {}\n'
    assert found({"main.tf": text}, "OPS010", "has no backup") == expected


@pytest.mark.parametrize(
    ("type", "attributes", "expected"),
    [
        ("aws_elasticsearch_domain", 'elasticsearch_version = "7.9"', []),
        ("aws_elasticsearch_domain", 'elasticsearch_version = "7.10"', []),
        ("aws_elasticsearch_domain", 'elasticsearch_version = "7.7"', ["warning"]),
        ("aws_opensearch_domain", 'engine_version = "OpenSearch_2.5"', ["warning"]),
        ("aws_opensearch_domain", 'engine_version = "OpenSearch_1.3"', []),
        ("aws_mq_broker", 'engine_type = "RabbitMQ"\nengine_version = "3.13"', []),
        ("azurerm_mysql_flexible_server", 'version = "8.0.21"', []),
        ("azurerm_postgresql_flexible_server", 'version = "12"', ["warning"]),
        ("google_redis_instance", 'redis_version = "REDIS_7_0"', []),
    ],
)
def test_a_managed_service_has_the_dates_of_its_provider(found, type, attributes, expected):
    assert found({"main.tf": f'resource "{type}" "orders" {{\n{attributes}\n}}\n'}, "OPS103") == expected


@pytest.mark.parametrize(("share", "expected"), [("50%", []), ("25%", ["info"]), ("1", ["info"])])
def test_pods_that_are_rolled_in_shares_are_counted_elsewhere(found, share, expected):
    text = pods(spec=f"strategy: {{rollingUpdate: {{maxUnavailable: {share}}}}}") + service()
    assert found({"k8s/web.yaml": text}, "LAW120") == expected


@pytest.mark.parametrize(("kind", "expected"), [("PodDisruptionBudget", []), ("Service", ["info"])])
def test_labels_that_kustomize_adds_at_a_field(found, kind, expected):
    budget = "---\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: a}\nspec: {maxUnavailable: 1}\n"
    field = f"{{path: spec/selector/matchLabels, kind: {kind}, create: true}}"
    labels = f"labels: [{{includeSelectors: true, pairs: {{part: web}}, fields: [{field}]}}]"
    files = {"k8s/web.yaml": pods() + budget, "k8s/kustomization.yaml": f"resources: [web.yaml]\n{labels}\n"}
    assert found(files, "LIM190", "no disruption budget") == expected


@pytest.mark.parametrize(("own", "expected"), [("", ["warning"]), ("runtime: nodejs24.x", []), ("image: shop", [])])
def test_the_runtime_of_a_serverless_service(found, own, expected):
    text = f"service: shop\nprovider: {{name: aws, runtime: nodejs16.x}}\nfunctions:\n  send: {{handler: a.b, {own}}}\n"
    assert found({"serverless.yml": text}, "OPS103") == expected


@pytest.mark.parametrize(
    ("command", "lacking"),
    [("pg_dump $URL", 0), ("pg_dump \\\n -h orders.internal", 1), ("pg_dump $ORDERS_URL\npg_dump $WIKI_URL", 0)],
)
def test_a_dump_that_names_its_database(found, command, lacking):
    text = DATABASE % "backup_retention_period = 0"
    files = {"main.tf": text + text.replace("orders", "wiki"), "backup/run.sh": command}
    assert len(found(files, "OPS010", "'wiki' has no backup")) == lacking
    assert found(files, "OPS010", "'orders' has no backup") == []


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ({"db/Dockerfile": "FROM postgres:13.2\n"}, ["warning"]),
        ({"db/Dockerfile": "FROM postgres:17\n"}, []),
        ({"db/Dockerfile": "FROM mysql:5.7\n"}, []),
        ({"Dockerfile": "FROM postgres:13.2\n"}, []),
        ({"db/release-values.yaml": "store: {image: {repository: postgres, tag: 13}}"}, ["warning"]),
        ({"db/values-dev.yaml": "store: {image: {repository: postgres, tag: 13}}"}, []),
        ({"db/release-values.yaml": "store: {image: 'postgres:17'}\nold: {image: 'postgres:13'}"}, []),
    ],
)
def test_the_version_of_a_store_with_an_image_of_its_own(found, files, expected):
    store = pods("postgres", "shop/db:${TAG}", "ports: [{containerPort: 5432}]", "replicas: 1")
    assert found({"db/k8s/store.yaml": store, **files}, "OPS103", "'postgres' runs") == expected


@pytest.mark.parametrize(
    ("image", "expected"), [("registry.k8s.io/ingress-nginx/controller:v1.15.1", ["warning"]), ("nginx:1.27", [])]
)
def test_a_project_that_has_ended(found, image, expected):
    assert found({"k8s/edge.yaml": pods("edge", image)}, "OPS103") == expected


def test_a_withdrawn_image_changes_by_its_repository(found):
    needs = "[{name: redis, version: 23.1.0, repository: 'https://charts.bitnami.com/bitnami'}]"
    chart = f"apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies: {needs}\n"
    found({"shop/Chart.yaml": chart, "shop/values.yaml": "redis: {image: {tag: 7.2.4}}"}, "OPS105")
    report, _ = check_from([SourceRequest("auto", (".",))], Request(paths=(".",), today=datetime.date(2026, 11, 20)))
    assert ["`redis.image.repository`" in own.remedy for own in report.findings if own.code == "OPS105"] == [True]


@pytest.mark.parametrize(("image", "expected"), [("shop/postgres", ["warning"]), ("sclorg/postgresql-15-c9s", [])])
def test_an_image_whose_name_has_the_major_version(found, image, expected):
    store = f"{{image: {image}, environment: {{POSTGRES_DB: shop}}, volumes: ['data:/var/lib/postgresql/data']}}"
    assert found({"compose.prod.yaml": f"services:\n  postgres: {store}\n"}, "OPS099") == expected


@pytest.mark.parametrize(
    ("selection", "is_saved"),
    [
        ("resources = [aws_dynamodb_table.carts.arn]", True),
        ("resources = [aws_efs_file_system.files.arn]", False),
        ('resources = ["arn:aws:dynamodb:*:*:table/car*"]', True),
        ('resources = ["arn:aws:rds:*"]', False),
        ('resources = ["*"]\nnot_resources = [aws_dynamodb_table.carts.arn]', False),
        ("resources = data.external.all.result", True),
        ('selection_tag {\nkey = "plan"\nvalue = "daily"\n}', True),
        ('selection_tag {\nkey = "plan"\nvalue = "weekly"\n}', False),
        ('selection_tag {\nkey = "files"\nvalue = "yes"\n}', False),
    ],
)
def test_a_backup_plan_saves_only_what_it_selects(found, selection, is_saved):
    text = f"""
resource "aws_dynamodb_table" "carts" {{
  name = "carts"
  tags = {{ plan = "daily" }}
}}
resource "aws_efs_file_system" "files" {{ tags = {{ files = "yes" }} }}
resource "aws_backup_selection" "it" {{
  {selection}
}}
"""
    assert bool(found({"main.tf": text}, "OPS010", "carts")) is not is_saved
