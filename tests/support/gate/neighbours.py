"""Systems in which several components have the same risks. `<name: risky | safe>` marks each safeguard."""

from __future__ import annotations

import random

from tests.support.deployments.module_starts import block
from tests.support.gate.risky_stacks import MARK, Files, marked_values


def each(template: str, *names: str) -> str:
    return "".join(template.replace("NAME", name) for name in names)


def resource(kind: str, body: str, name: str = "NAME") -> str:
    return block(f'resource "{kind}" "{name}"', body)


COMPOSE_SERVICE = """\
  NAME:
    image: shop/NAME:1.4
    restart: <NAME-restart: "no" | always>
    ports: ["80"]
    environment: {DATABASE_URL: "postgres://db/shop", REDIS_URL: "redis://cache:6379", AMQP_URL: "amqp://queue"}
    depends_on: [db, cache]
    command: java -Xmx1g -jar app.jar
    mem_limit: <NAME-memory: 512m | 2g>
    deploy: {replicas: <NAME-replicas: 1 | 2>}
"""
COMPOSE_STORE = """\
  NAME:
    image: %s
    restart: <NAME-restart: "no" | always>
    volumes: <NAME-volume: [] | ["NAME:%s"]>
"""
COMPOSE = (
    "services:\n"
    + each(COMPOSE_SERVICE, "web", "api")
    + each(COMPOSE_STORE % ("postgres:<db-version: 11 | 17>", "/var/lib/postgresql/data"), "db")
    + each(COMPOSE_STORE % ("redis:8", "/data"), "cache")
    + each(COMPOSE_STORE % ("rabbitmq:4", "/var/lib/rabbitmq"), "queue")
    + "volumes: {db: {}, cache: {}, queue: {}}\n"
)

WORKLOAD = """\
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: NAME}
spec:
  replicas: <NAME-replicas: 1 | 3>
  strategy: {type: <NAME-strategy: Recreate | RollingUpdate>}
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}}
    spec:
      containers:
        - name: main
          image: shop/NAME:1.4
          ports: [{containerPort: 80}]
          env: [{name: UPSTREAM_URL, value: "%s"}]
          resources: <NAME-resources: {} | {requests: {cpu: 1, memory: 1Gi}, limits: {memory: 1Gi}}>
          <NAME-readiness: tty: false | readinessProbe: {httpGet: {path: /ready, port: 80}}>
          livenessProbe: {httpGet: {path: /live, port: 80}, failureThreshold: <NAME-liveness: 1 | 3>}
---
apiVersion: v1
kind: Service
metadata: {name: NAME}
spec: {type: %s, selector: {app: NAME}, ports: [{port: 80}]}
"""
CRON_JOB = """\
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: NAME}
spec:
  schedule: "*/10 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      <NAME-deadline: parallelism: 1 | activeDeadlineSeconds: 300>
      template: {spec: {restartPolicy: Never, containers: [{name: main, image: "shop/NAME:1.4"}]}}
"""
KUBERNETES = (
    each(WORKLOAD % ("http://api", "LoadBalancer"), "web")
    + each(WORKLOAD % ("postgres://db:5432/shop", "ClusterIP"), "api")
    + each(CRON_JOB, "mail", "sync")
    + """\
---
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: {name: db}
spec: {instances: <db-instances: 1 | 3>, storage: {size: 10Gi}}
"""
).removeprefix("---\n")

AWS_DATABASE = resource(
    "aws_db_instance",
    'identifier = "NAME"; engine = "postgres"; allocated_storage = 80; multi_az = <NAME-standby: false | true>; '
    'instance_class = <NAME-class: "db.t3.small" | "db.m6g.large">; backup_retention_period = <NAME-backup: 0 | 14>',
)
AWS_CACHE = resource(
    "aws_elasticache_replication_group",
    'replication_group_id = "NAME"; node_type = "cache.m6g.large"; num_cache_clusters = <NAME-standby: 1 | 2>; '
    "automatic_failover_enabled = <NAME-standby: false | true>; multi_az_enabled = <NAME-standby: false | true>",
)
AWS_FUNCTION = resource(
    "aws_lambda_function",
    'function_name = "NAME"; timeout = 10; environment {; variables = {"DB_HOST": "${aws_db_instance.%s.address}", '
    '"REDIS_HOST": "${aws_elasticache_replication_group.sessions.primary_endpoint_address}"}; }',
) + resource("aws_lambda_function_url", 'function_name = "${aws_lambda_function.NAME.function_name}"')
AWS_SERVICE = resource(
    "aws_ecs_service",
    'name = "NAME"; launch_type = "FARGATE"; desired_count = <NAME-replicas: 1 | 2>; '
    "load_balancer {; container_port = 80; }",
)
AWS_TABLE = resource("aws_dynamodb_table", 'name = "NAME"; point_in_time_recovery {; enabled = <NAME: false | true>; }')
AWS = (
    each(AWS_DATABASE, "orders", "stock")
    + each(AWS_CACHE, "sessions")
    + each(AWS_FUNCTION % "orders", "checkout")
    + each(AWS_FUNCTION % "stock", "search")
    + each(AWS_SERVICE, "web", "admin")
    + each(AWS_TABLE, "carts", "coupons")
)

GCP_DATABASE = resource(
    "google_sql_database_instance",
    'database_version = "POSTGRES_17"; settings {; tier = "db-custom-4-15360"; '
    'availability_type = <NAME-standby: "ZONAL" | "REGIONAL">; '
    "backup_configuration {; enabled = <NAME-backup: false | true>; "
    "point_in_time_recovery_enabled = <NAME-backup: false | true>; }; }",
)
GCP_CACHE = resource("google_redis_instance", 'memory_size_gb = 5; tier = <NAME-standby: "BASIC" | "STANDARD_HA">')
GCP_SERVICE = resource(
    "google_cloud_run_v2_service",
    'template {; scaling {; max_instance_count = <NAME-replicas: 1 | 4>; }; containers {; image = "shop/NAME:1.4"; '
    'env {; name = "DB_HOST"; value = "${google_sql_database_instance.orders.private_ip_address}"; }; }; }',
)
GCP = each(GCP_DATABASE, "orders", "stock") + each(GCP_CACHE, "orders_cache", "carts") + each(GCP_SERVICE, "web", "api")

AZURE_DATABASE = resource(
    "azurerm_postgresql_flexible_server",
    'sku_name = "GP_Standard_D2s_v3"; zone = "1"; '
    '<NAME-standby: version = "17" | high_availability = {"mode": "ZoneRedundant"}>',
)
AZURE_CACHE = resource("azurerm_redis_cache", 'sku_name = <NAME-standby: "Basic" | "Standard">')
AZURE_ACCOUNT = resource(
    "azurerm_storage_account", 'location = "westeurope"; account_replication_type = <NAME-zones: "LRS" | "ZRS">'
)
AZURE = each(AZURE_DATABASE, "orders", "stock") + each(AZURE_CACHE, "carts") + each(AZURE_ACCOUNT, "files", "invoices")

CLOUDFORMATION = """\
Resources:
  Orders:
    Type: AWS::RDS::DBInstance
    Properties:
      Engine: postgres
      MultiAZ: <orders-standby: false | true>
      BackupRetentionPeriod: <orders-backup: 0 | 14>
  Sessions:
    Type: AWS::ElastiCache::ReplicationGroup
    Properties:
      NumCacheClusters: <sessions-standby: 1 | 2>
      AutomaticFailoverEnabled: <sessions-standby: false | true>
      MultiAZEnabled: <sessions-standby: false | true>
  Failed:
    Type: AWS::SQS::Queue
    Properties: {MessageRetentionPeriod: <failed-retention: 3600 | 1209600>}
""" + each(
    """\
  NAMEService:
    Type: AWS::ECS::Service
    Properties: {LaunchType: FARGATE, DesiredCount: <NAME-replicas: 1 | 2>, LoadBalancers: [{ContainerPort: 80}]}
  NAMEQueue:
    Type: AWS::SQS::Queue
    Properties:
      VisibilityTimeout: <NAME-visibility: 30 | 600>
      <NAME-redrive: DelaySeconds: 0 | RedrivePolicy: {deadLetterTargetArn: !GetAtt Failed.Arn, maxReceiveCount: 5}>
  NAMEWorker:
    Type: AWS::Lambda::Function
    Properties:
      Timeout: 60
      Environment: {Variables: {DB_HOST: !GetAtt Orders.Endpoint.Address}}
  NAMESource:
    Type: AWS::Lambda::EventSourceMapping
    Properties: {EventSourceArn: !GetAtt NAMEQueue.Arn, FunctionName: !Ref NAMEWorker, BatchSize: 1}
""",
    "Mail",
    "Billing",
)

MANIFEST_SERVICE = """\
  NAME:
    replicas: <NAME-replicas: 1 | 3>
    zones: <NAME-replicas: [a] | [a, b, c]>
    restart: <NAME-restart: none | always>
    calls:
      - {to: %s, access: read, timeout: <NAME-timeout: none | %s>}
      - {to: carts, access: read, timeout: 100ms}
      - to: bank
        access: write
        timeout: 1s
        retries: {attempts: 2, backoff: exponential, base: 100ms, jitter: full}
        idempotency: <NAME-key: none | {key: id, ttl: 7d}>
"""
MANIFEST_STORE = """\
  NAME:
    technology: %s
    nodes: <NAME-standby: 1 | 2>
    zones: <NAME-standby: [a] | [a, b]>
    failover: <NAME-standby: none | {automatic: true, scope: zone}>
"""
MANIFEST = (
    "services:\n"
    + each(MANIFEST_SERVICE % ("api", "5s"), "web")
    + each(MANIFEST_SERVICE % ("orders", "500ms"), "api")
    + "datastores:\n"
    + each(MANIFEST_STORE % "rds" + "    backup: <NAME-backup: none | {every: 1h}>\n", "orders")
    + "caches:\n"
    + each(MANIFEST_STORE % "elasticache", "carts")
    + "externals: {bank: {}}\nflows: {buy: {entry: web}}\njobs:\n"
    + each("  NAME: {every: 10m, overlap: false, timeout: <NAME-timeout: none | 5m>}\n", "mail", "sync")
)

STACKS: dict[str, Files] = {
    "compose": {"compose.prod.yaml": COMPOSE},
    "kubernetes": {"deploy/all.yaml": KUBERNETES},
    "aws": {"main.tf": AWS},
    "gcp": {"main.tf": GCP},
    "azure": {"main.tf": AZURE},
    "cloudformation": {"template.yaml": CLOUDFORMATION},
    "manifest": {"archlint.yaml": MANIFEST},
}


def drawn_safeguards(stack: Files, seed: int) -> frozenset[str]:
    """Return the safeguards that the stack already has: none for seed 0, and otherwise a random half."""
    names = sorted(marked_values(stack))
    return frozenset(random.Random(seed).sample(names, len(names) // 2 if seed else 0))


def with_safeguards(stack: Files, names: frozenset[str]) -> Files:
    """Return the files with the safe value at each mark of these names. One name may mark several values."""
    return {file: MARK.sub(lambda mark: mark[3] if mark[1] in names else mark[2], text) for file, text in stack.items()}
