"""Small systems with many findings, in each format. `<name: risky | safe>` marks a value behind a finding."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import NamedTuple

Files = dict[str, str]

MARK = re.compile(r"<([\w-]+): (.*?) \| (.*?)>")


class MarkedValue(NamedTuple):
    risky: str
    safe: str


def marked_values(stack: Files) -> dict[str, MarkedValue]:
    """Return the marked values of a stack by name."""
    marks = MARK.findall("".join(stack.values()))
    return {name: MarkedValue(risky, safe) for name, risky, safe in marks}


def render(stack: Files, values: dict[str, str] | None = None) -> Files:
    """Return the files with these texts at their marks, and the risky value at all others."""
    texts = values or {}
    return {name: MARK.sub(lambda mark: texts.get(mark[1], mark[2]), text) for name, text in stack.items()}


MANIFEST = "archlint: 1\nfrom: auto\nsystem: {name: shop, slo: 99.9%}\n"

TERRAFORM = {
    "archlint.yaml": MANIFEST + "services:\n  resizer: {load: {peak: 100/s}, latency: {mean: 200ms}}\n",
    "main.tf": """\
resource "aws_lambda_function" "mailer" {
  function_name = "mailer"
  timeout       = <function-timeout: 300 | 10>
}

resource "aws_lambda_function" "resizer" {
  function_name                  = "resizer"
  reserved_concurrent_executions = <reserved-concurrency: 2 | 50>
}

resource "aws_sqs_queue" "mail" {
  name                       = "mail"
  visibility_timeout_seconds = <visibility-timeout: 60 | 1800>
  max_message_size           = <message-size: 2000000 | 1024>
  message_retention_seconds  = 345600
  redrive_policy = jsonencode({
    deadLetterTargetArn = aws_sqs_queue.failed.arn
    maxReceiveCount     = <receive-count: 1 | 5>
  })
}

resource "aws_sqs_queue" "failed" {
  name                      = "failed"
  message_retention_seconds = <dead-letter-retention: 3600 | 1209600>
}

resource "aws_lambda_event_source_mapping" "mail" {
  event_source_arn = aws_sqs_queue.mail.arn
  function_name    = aws_lambda_function.mailer.arn
  batch_size       = <batch-size: 10 | 1>
}

resource "aws_db_instance" "orders" {
  identifier              = "orders"
  engine                  = "postgres"
  instance_class          = <instance-class: "db.t3.micro" | "db.m6g.large">
  allocated_storage       = 100
  multi_az                = <multi-az: false | true>
  backup_retention_period = <backup-retention: 0 | 14>
  deletion_protection     = <deletion-protection: false | true>
  skip_final_snapshot     = <final-snapshot: true | false>
}

resource "aws_elasticache_replication_group" "sessions" {
  replication_group_id       = "sessions"
  node_type                  = "cache.m6g.large"
  num_cache_clusters         = 2
  automatic_failover_enabled = <cache-failover: false | true>
}

resource "aws_dynamodb_table" "carts" {
  name         = "carts"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "id"
  point_in_time_recovery {
    enabled = <point-in-time-recovery: false | true>
  }
}

resource "aws_ecs_service" "web" {
  name                               = "web"
  launch_type                        = "FARGATE"
  task_definition                    = aws_ecs_task_definition.web.arn
  desired_count                      = <task-count: 1 | 3>
  deployment_minimum_healthy_percent = <healthy-percent: 0 | 100>
}

resource "aws_ecs_task_definition" "web" {
  family = "web"
  container_definitions = jsonencode([{
    name         = "web"
    image        = "shop/web:1.4"
    stopTimeout  = <stop-timeout: 300 | 60>
    portMappings = [{ containerPort = 80 }]
    environment = [
      { name = "DB_HOST", value = aws_db_instance.orders.address },
      { name = "REDIS_HOST", value = aws_elasticache_replication_group.sessions.primary_endpoint_address },
    ]
  }])
}
""",
}

CLOUDFORMATION = {
    "archlint.yaml": MANIFEST + "services:\n  Resizer: {load: {peak: 100/s}, latency: {mean: 200ms}}\n",
    "template.yaml": """\
AWSTemplateFormatVersion: "2010-09-09"
Resources:
  Mailer:
    Type: AWS::Lambda::Function
    Properties:
      Timeout: <function-timeout: 300 | 10>
  Resizer:
    Type: AWS::Lambda::Function
    Properties:
      ReservedConcurrentExecutions: <reserved-concurrency: 2 | 50>
  Mail:
    Type: AWS::SQS::Queue
    Properties:
      VisibilityTimeout: <visibility-timeout: 60 | 1800>
      MaximumMessageSize: <message-size: 2000000 | 1024>
      MessageRetentionPeriod: 345600
      RedrivePolicy:
        deadLetterTargetArn: !GetAtt Failed.Arn
        maxReceiveCount: <receive-count: 1 | 5>
  Failed:
    Type: AWS::SQS::Queue
    Properties:
      MessageRetentionPeriod: <dead-letter-retention: 3600 | 1209600>
  MailSource:
    Type: AWS::Lambda::EventSourceMapping
    Properties:
      EventSourceArn: !GetAtt Mail.Arn
      FunctionName: !Ref Mailer
      BatchSize: <batch-size: 10 | 1>
  Orders:
    Type: AWS::RDS::DBInstance
    Properties:
      Engine: postgres
      DBInstanceClass: <instance-class: db.t3.micro | db.m6g.large>
      MultiAZ: <multi-az: false | true>
      BackupRetentionPeriod: <backup-retention: 0 | 14>
  Sessions:
    Type: AWS::ElastiCache::ReplicationGroup
    Properties:
      CacheNodeType: cache.m6g.large
      NumCacheClusters: 2
      AutomaticFailoverEnabled: <cache-failover: false | true>
  Carts:
    Type: AWS::DynamoDB::Table
    Properties:
      BillingMode: PAY_PER_REQUEST
      PointInTimeRecoverySpecification:
        PointInTimeRecoveryEnabled: <point-in-time-recovery: false | true>
  Web:
    Type: AWS::ECS::Service
    Properties:
      LaunchType: FARGATE
      TaskDefinition: !Ref WebTask
      DesiredCount: <task-count: 1 | 3>
      DeploymentConfiguration:
        MinimumHealthyPercent: <healthy-percent: 0 | 100>
  WebTask:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ContainerDefinitions:
        - Name: web
          Image: shop/web:1.4
          StopTimeout: <stop-timeout: 300 | 60>
          PortMappings: [{ContainerPort: 80}]
          Environment:
            - {Name: DB_HOST, Value: !GetAtt Orders.Endpoint.Address}
            - {Name: REDIS_HOST, Value: !GetAtt Sessions.PrimaryEndPoint.Address}
""",
}

POOL = "services:\n  api:\n    calls: [{to: db, pool: {size: 50}}]\n"
ORDERS = "brokers:\n  events: {topics: {orders: {load: {peak: 20000/s}, message_size: 2KB}}}\n"

HELM = {
    "archlint.yaml": MANIFEST + POOL + "    consumes: [{from: events/orders, group: api}]\n" + ORDERS,
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/values.yaml": "team: shop\n",
    "chart/templates/web.yaml": """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: <replicas: 1 | 3>
  strategy:
    type: <strategy: Recreate | RollingUpdate>
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: shop/web:1.4
          ports: [{containerPort: 80}]
          env:
            - {name: DB_HOST, value: db}
            - name: JAVA_TOOL_OPTIONS
              value: <heap: -Xmx2g | -Xmx512m>
          resources:
            limits: {memory: 1Gi}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 80}]
""",
    "chart/templates/api.yaml": """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: api}
spec:
  replicas: 4
  strategy:
    rollingUpdate:
      maxUnavailable: <max-unavailable: 4 | 1>
  selector:
    matchLabels: {app: api}
  template:
    metadata:
      labels: {app: api}
    spec:
      terminationGracePeriodSeconds: <grace-period: 10 | 60>
      containers:
        - name: api
          image: shop/api:1.4
          ports: [{containerPort: 80}]
          env:
            - {name: SPRING_DATASOURCE_URL, value: "jdbc:postgresql://db:5432/shop"}
            - {name: JAVA_TOOL_OPTIONS, value: -Xmx1g}
          resources:
            limits:
              memory: <memory-limit: 512Mi | 2Gi>
          lifecycle:
            preStop:
              sleep:
                seconds: <pre-stop: 20 | 5>
          readinessProbe:
            httpGet:
              path: /ready
              port: <probe-port: metrics | 80>
          livenessProbe:
            httpGet: {path: /live, port: 80}
            timeoutSeconds: <liveness-timeout: 1 | 5>
            failureThreshold: <liveness-failures: 1 | 3>
---
apiVersion: v1
kind: Service
metadata: {name: api}
spec:
  selector: {app: api}
  ports: [{port: 80}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: api}
spec:
  minAvailable: <disruption-budget: 4 | 3>
  selector:
    matchLabels: {app: api}
""",
    "chart/templates/stores.yaml": """\
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  selector:
    matchLabels: {app: db}
  template:
    metadata:
      labels: {app: db}
    spec:
      containers:
        - name: db
          image: postgres:17
          args:
            - -c
            - <max-connections: max_connections=100 | max_connections=500>
          volumeMounts: [{name: data, mountPath: /var/lib/postgresql/data}]
  volumeClaimTemplates:
    - metadata: {name: data}
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  selector: {app: db}
  ports: [{port: 5432}]
---
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: events}
spec:
  kafka: {replicas: 3}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: orders
  labels: {strimzi.io/cluster: events}
spec:
  partitions: <partitions: 2 | 12>
  replicas: <replication-factor: 1 | 3>
""",
}

COMPOSE = {
    "archlint.yaml": MANIFEST + POOL + "  web: {load: {peak: 300/s}, capacity: {per_replica: 200/s}}\n",
    "compose.yaml": """\
services:
  web:
    image: shop/web:1.4
    restart: <restart: "no" | always>
    ports: ["80"]
    depends_on: [api, cache]
    environment:
      JAVA_TOOL_OPTIONS: <heap: -Xmx2g | -Xmx512m>
      REDIS_URL: redis://cache:6379
    mem_limit: 1g
    deploy:
      replicas: <replicas: 1 | 3>
  api:
    image: shop/api:1.4
    restart: always
    ports: ["80"]
    environment:
      SPRING_DATASOURCE_URL: jdbc:postgresql://db:5432/shop
      JAVA_TOOL_OPTIONS: -Xmx1g
      KAFKA_BOOTSTRAP_SERVERS: events:9092
    mem_limit: <memory-limit: 512m | 2g>
    deploy:
      replicas: 4
  db:
    image: postgres:17
    restart: always
    command: postgres -c max_connections=<max-connections: 100 | 500>
    volumes:
      - data:/var/lib/postgresql/data
  cache:
    image: redis:7
    restart: always
    command: redis-server --maxmemory <cache-memory: 2gb | 256mb> --maxmemory-policy allkeys-lru
    mem_limit: 1g
  events:
    image: apache/kafka:3.9.0
    restart: always
    environment:
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
volumes:
  data: {}
""",
}

FORMATS = {"terraform": TERRAFORM, "cloudformation": CLOUDFORMATION, "helm": HELM, "compose": COMPOSE}

Form = Callable[[Files, str], Files | None]
"""Returns a stack with the named value written in another way, or None if that way doesn't fit the value."""


def expression(text: str, file: str = "", declaration: str = "") -> Form:
    """Return the form that writes `text` for a value, and appends `declaration` to `file`. SAFE is the safe value."""

    def form(stack: Files, name: str) -> Files:
        files = {path: re.sub(rf"<{name}: .*?>", text, content) for path, content in stack.items()}
        if file:
            files[file] += declaration
        safe = marked_values(stack)[name].safe
        return {path: content.replace("SAFE", safe) for path, content in files.items()}

    return form


def variable_from(source: str) -> Form:
    """Return the form that takes a container's environment variable from a source outside the files."""

    def form(stack: Files, name: str) -> Files | None:
        files = {path: re.sub(rf"value: <{name}: .*>", f"valueFrom: {source}", text) for path, text in stack.items()}
        return files if files != stack else None

    return form


def variable_from_shell(stack: Files, name: str) -> Files | None:
    """Leave out the value of a Compose environment variable, so that it is taken from the shell."""
    files = {path: re.sub(rf"(?m)^( +[A-Z_]+:) <{name}: .*>$", r"\1", text) for path, text in stack.items()}
    return files if files != stack else None


def without(stack: Files, name: str) -> Files:
    """Return the stack without the line of a value, so that its default applies."""
    return {path: re.sub(rf".*<{name}: .*\n", "", text) for path, text in stack.items()}


LITERAL = expression("SAFE")
SAFE_FORMS: dict[str, dict[str, Form]] = {
    "terraform": {
        "literal": LITERAL,
        "default": expression("var.setting", "main.tf", 'variable "setting" { default = SAFE }\n'),
    },
    "cloudformation": {
        "literal": LITERAL,
        "default": expression(
            "!Ref Setting", "template.yaml", "Parameters: {Setting: {Type: String, Default: SAFE}}\n"
        ),
    },
    "helm": {
        "literal": LITERAL,
        "default": expression("{{ .Values.setting }}", "chart/values.yaml", "setting: SAFE\n"),
    },
    "compose": {"literal": LITERAL, "default": expression("${SETTING:-SAFE}")},
}
UNKNOWN_FORMS: dict[str, dict[str, Form]] = {
    "terraform": {
        "variable": expression("var.setting", "main.tf", 'variable "setting" {}\n'),
        "data source": expression(
            "data.aws_ssm_parameter.setting.value", "main.tf", 'data "aws_ssm_parameter" "setting" { name = "a" }\n'
        ),
    },
    "cloudformation": {
        "parameter": expression("!Ref Setting", "template.yaml", "Parameters: {Setting: {Type: String}}\n"),
        "import": expression("!ImportValue shared-setting"),
        "dynamic reference": expression('"{{resolve:ssm:/shop/setting}}"'),
    },
    "helm": {
        "lookup": expression('{{ (lookup "v1" "ConfigMap" "shop" "settings").data.setting }}'),
        "required": expression('{{ required "set it" .Values.setting }}'),
        "secret": variable_from("{secretKeyRef: {name: settings, key: setting}}"),
        "config map": variable_from("{configMapKeyRef: {name: settings, key: setting}}"),
    },
    "compose": {
        "variable": expression("${SETTING}"),
        "required": expression("${SETTING:?required}"),
        "shell": variable_from_shell,
    },
}


def cases(forms: dict[str, dict[str, Form]]) -> list[tuple[str, str, str]]:
    """Return the format, the value's name and the form's name for each value and each form that fits it."""
    return [
        (format, name, title)
        for format, stack in FORMATS.items()
        for name in marked_values(stack)
        for title, form in forms[format].items()
        if form(stack, name)
    ]
