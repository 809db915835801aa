"""Two facts that do not fit, as each source writes them, and what only looks like them."""

from __future__ import annotations

import json

import pytest

from tests.support.deployments.kubernetes import pods

WARNING, INFO = "warning", "info"


def verdicts(findings):
    return sorted((finding.code, finding.severity.label) for finding in findings)


CONFIGURED = "volumes: [{name: c, configMap: {name: c}}]"
TWO_FILES = {
    "c.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c}\ndata: {a.cnf: max_connections=300, b.cnf: port=1}"
}


def store(container, image="postgres:17", pod=""):
    return {"k8s.yaml": pods(container, pod, "replicas: 1", "db", image, "StatefulSet")}


def variable(name, value):
    return f"env: [{{name: {name}, value: '{value}'}}]"


@pytest.mark.parametrize(
    ("files", "limit"),
    [
        (store("args: [-N, '300']"), 300),
        (store("args: [-cmax_connections=300]"), 300),
        (store("args: [-c, max_connections=$(MOST)]"), "unknown"),
        (store(variable("POSTGRES_INITDB_ARGS", "-c max_connections=300")), 300),
        (store(variable("POSTGRESQL_MAX_CONNECTIONS", 300), "bitnamilegacy/postgresql:17"), 300),
        (store(variable("POSTGRESQL_EXTRA_FLAGS", "-c max_connections=300"), "bitnamilegacy/postgresql:17"), 300),
        (store(variable("POSTGRESQL_EXTRA_FLAGS", "-c max_connections=300")), None),
        (store("command: [sh, -c, 'postgres -c max_connections=300 # was -c max_connections=50']"), 300),
        (store("args: [-c, config_file=/c/p.conf]\n          volumeMounts: [{name: c, mountPath: /c}]",
               pod="volumes: [{name: c, secret: {secretName: c}}]"), "unknown"),
        ({"compose.yaml": "services:\n  db: {image: 'postgres:17', command: [sh, -c, 'postgres -N 300']}"}, 300),
        ({"compose.yaml": "services:\n  db: {image: 'mysql:8', volumes: ['/srv/a:/etc/mysql/conf.d']}"}, "unknown"),
        ({"compose.yaml": "services:\n  db: {image: 'mysql:8', configs: [{source: c, target: /etc/my.cnf}]}\n"
                          "configs: {c: {content: max_connections=300}}"}, 300),
        (store("volumeMounts: [{name: c, mountPath: /etc/mysql/conf.d}]", "mysql:8", CONFIGURED), "unknown"),
        (store("volumeMounts: [{name: c, mountPath: /etc/mysql/conf.d}]", "mysql:8", CONFIGURED) | TWO_FILES, 300),
    ],
)  # fmt: skip
def test_the_limit_of_a_store_is_read_where_its_image_takes_it_from(searched, files, limit):
    assert searched(files).finished.data["datastores"]["db"].get("settings", {}).get("max_connections") == limit


@pytest.mark.parametrize(
    ("flags", "name", "value", "fires"),
    [
        ("-Xmx512m", "JAVA_TOOL_OPTIONS", "-Xmx2g", False),
        ("-Xmx2g", "JAVA_TOOL_OPTIONS", "-Xmx512m", True),
        ("-Xmx2g", "_JAVA_OPTIONS", "-Xmx512m", False),
        ("-Xmx2g $JAVA_OPTS", "JAVA_OPTS", "-Xmx512m", False),
        ("-Xmx2g $JAVA_OPTS", "JAVA_OPTS", "-Da=b", True),
        ("", "MAVEN_OPTS", "-Xmx2g", False),
    ],
)
def test_the_heap_is_the_one_that_the_jvm_takes(judged, flags, name, value, fires):
    container = variable(name, value) + "\n          resources: {limits: {memory: 1Gi}}"
    dockerfile = f"FROM eclipse-temurin:21\nCMD exec java {flags} -jar app.jar\n"
    assert bool(judged({"k8s.yaml": pods(container), "Dockerfile": dockerfile}, ("OPS095",))) is fires


@pytest.mark.parametrize(
    ("command", "packages", "fires"),
    [("beat", "", True), ("beat", "celery-redbeat", False), ("worker, -Q, beat", "", False)],
)
def test_a_scheduler_with_a_lock_among_its_packages_may_run_twice(judged, command, packages, fires):
    files = {"Dockerfile": "FROM python:3.13\n", "requirements.txt": f"celery==5.5.0\n{packages}\n"}
    assert bool(judged(files | {"k8s.yaml": pods(f"command: [celery, {command}]")}, ("OPS098",))) is fires


@pytest.mark.parametrize(("kinds", "fires"), [(["true"], False), (["false"], True), (["true", "false"], True)])
def test_a_gateway_does_not_wait_for_a_function_that_it_invokes_as_an_event(judged, kinds, fires):
    events = ", ".join(f"{{http: {{path: {kind}, method: post, async: {kind}}}}}" for kind in kinds)
    text = f"service: shop\nprovider: {{name: aws}}\nfunctions:\n  work: {{timeout: 300, events: [{events}]}}\n"
    assert bool(judged({"serverless.yml": text}, ("LIM180",))) is fires


@pytest.mark.parametrize(("project", "built"), [("shop", []), ("@shop/web", ["web"]), ("shop-stock", ["stock"])])
@pytest.mark.parametrize("checkout", ["shop", "stock"])
def test_the_root_builds_the_image_of_its_project_whatever_the_folder_is_called(
    searched, monkeypatch, tmp_path, project, built, checkout
):
    (tmp_path / checkout).mkdir()
    monkeypatch.chdir(tmp_path / checkout)
    files = {
        "Dockerfile": "FROM node:14\n",
        "package.json": json.dumps({"name": project}),
        "k8s.yaml": pods() + pods(name="stock", image="shop/stock:1.2"),
    }
    services = searched({f"{checkout}/{name}": text for name, text in files.items()}).finished.data["services"]
    assert [name for name in services if "Runtime" in services[name].get("settings", {})] == built


@pytest.mark.parametrize(("checkout", "built"), [("shop", []), ("stock", ["stock"])])
def test_a_root_that_states_no_name_builds_the_image_of_its_folder(searched, monkeypatch, tmp_path, checkout, built):
    (tmp_path / checkout).mkdir()
    monkeypatch.chdir(tmp_path / checkout)
    workloads = pods() + pods(name="stock", image="shop/stock:1.2")
    files = {"Dockerfile": "FROM ruby:2.7\n", "Gemfile": "gem 'rails'\n", "k8s.yaml": workloads}
    services = searched({f"{checkout}/{name}": text for name, text in files.items()}).finished.data["services"]
    assert [name for name in services if "Runtime" in services[name].get("settings", {})] == built


def claim(spec="accessModes: [ReadWriteOnce]"):
    return f"---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {{name: files}}\nspec: {{{spec}}}\n"


def public(annotations=""):
    metadata = f"{{name: web, annotations: {{{annotations}}}}}"
    spec = "{type: LoadBalancer, selector: {app: web}}"
    return f"---\napiVersion: v1\nkind: Service\nmetadata: {metadata}\nspec: {spec}\n"


def hook(command):
    return f"lifecycle: {{preStop: {{exec: {{command: {json.dumps(command)}}}}}}}"


def variable(name, value):
    return f"env: [{{name: {name}, value: '{value}'}}]\n          resources: {{limits: {{memory: 1Gi}}}}"


def nodes(values, when="required"):
    term = f"matchExpressions: [{{key: karpenter.sh/capacity-type, operator: In, values: {values}}}]"
    rule = f"{{nodeSelectorTerms: [{{{term}}}]}}" if when == "required" else f"[{{weight: 1, preference: {{{term}}}}}]"
    return f"affinity: {{nodeAffinity: {{{when}DuringSchedulingIgnoredDuringExecution: {rule}}}}}"


MOUNTS = "volumes: [{name: files, persistentVolumeClaim: {claimName: files}}]"
FOLLOWS = "\n      affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: host}]}}"
ONE, RECREATED = "replicas: 1", "replicas: 1\n  strategy: {type: Recreate}"
MIGRATES = "initContainers: [{name: schema, image: 'shop/web:1.2', command: [alembic, upgrade, head]}]"
SIDECAR = "\n        - {name: istio-proxy, image: 'istio/proxyv2:1.22'}"
DIRECT = "service.beta.kubernetes.io/aws-load-balancer-nlb-target-type: ip"

KUBERNETES = {
    "heap in a variable": (pods(variable("JAVA_TOOL_OPTIONS", "-Xms1g -Xmx2G")), [("OPS095", WARNING)]),
    "heap beside a sidecar": (pods(variable("JAVA_OPTS", "-Xmx1024m") + SIDECAR), [("OPS095", WARNING)]),
    "the last heap counts": (pods(variable("JAVA_OPTS", "-Xmx4g -Xmx512m")), []),
    "heap of node": (pods(variable("NODE_OPTIONS", "--max_old_space_size=4096")), [("OPS095", WARNING)]),
    "heap from a placeholder": (pods(variable("JAVA_OPTS", "-Xmx$(HEAP)")), []),
    "memcached": (
        pods("args: [-m, '2048']\n          resources: {limits: {memory: 1Gi}}", image="memcached:1.6"),
        [("OPS095", WARNING)],
    ),
    "sleep action": (pods("lifecycle: {preStop: {sleep: {seconds: 30}}}"), [("OPS096", WARNING)]),
    "sleep in minutes": (pods(hook(["/bin/sleep", "1m"]), "terminationGracePeriodSeconds: 60"), [("OPS096", WARNING)]),
    "sleep with time left": (pods(hook(["sh", "-c", "sleep 30"]), "terminationGracePeriodSeconds: 60"), []),
    "sleep without an end": (pods(hook(["sleep", "9" * 40]) + "\n          args: [sidekiq, -t, infinity]"), []),
    "fields of another shape": (
        pods("lifecycle: [1]\n          args: {a: 1}", "affinity: 3\n      nodeSelector: [a]"),
        [],
    ),
    "sleep after the signal": (pods(hook(["sh", "-c", "nginx -s quit; sleep 30"])), []),
    "grace in a placeholder": (pods(hook(["sleep", "40"]), "terminationGracePeriodSeconds: ${GRACE}"), []),
    "sleep and shutdown": (
        pods(hook(["sleep", "10"]) + "\n          args: [bundle, exec, sidekiq, -t, '25']"),
        [("OPS096", WARNING)],
    ),
    "no wait behind a balancer": (pods() + public(DIRECT), [("OPS096", INFO)]),
    "a wait behind a balancer": (pods(hook(["sleep", "5"])) + public(DIRECT), []),
    "claim of replicas": (pods(pod=MOUNTS, kind="StatefulSet") + claim(), [("OPS097", WARNING)]),
    "claim that rolls": (pods(pod=MOUNTS, spec=ONE, image="postgres:16") + claim(), [("OPS097", WARNING)]),
    "claim that is recreated": (pods(pod=MOUNTS, spec=RECREATED) + claim(), []),
    "claim of one in a set": (pods(pod=MOUNTS, spec=ONE, kind="StatefulSet") + claim(), []),
    "claim for many": (pods(pod=MOUNTS) + claim("accessModes: [ReadWriteMany]"), []),
    "claim on a file server": (pods(pod=MOUNTS) + claim("accessModes: [ReadWriteOnce], storageClassName: nfs"), []),
    "claim that a worker follows": (
        pods(pod=MOUNTS, spec=RECREATED) + pods(pod=MOUNTS + FOLLOWS, spec=ONE, name="worker") + claim(),
        [],
    ),
    "beat that rolls": (pods("command: [celery, -A, shop, beat]", spec=ONE), [("OPS098", WARNING)]),
    "beat that is recreated": (pods("command: [celery, -A, shop, beat]", spec=RECREATED), []),
    "beat in each worker": (pods("command: [sh, -c, 'exec celery -A shop worker -B']"), [("OPS098", WARNING)]),
    "beat with a lock": (pods("command: [celery, beat, -S, redbeat.RedBeatScheduler]"), []),
    "a script decides": (pods("""command: [sh, -c, 'if [ "$BEAT" ]; then celery beat; fi']"""), []),
    "store without a tag": (
        pods(pod=MOUNTS, spec=RECREATED, image="registry.example:5000/mongo") + claim(),
        [("OPS099", WARNING)],
    ),
    "store by its digest": (pods(pod=MOUNTS, spec=RECREATED, image="mongo:latest@sha256:0a1b") + claim(), []),
    "tag that is pulled": (pods("imagePullPolicy: Always", image="shop/web:main"), [("OPS099", INFO)]),
    "image that a tool tags": (pods(image="web"), []),
    "migrations of eight": (pods(pod=MIGRATES, spec="replicas: 8"), [("OPS100", WARNING)]),
    "migrations of two": (pods(pod=MIGRATES), [("OPS100", INFO)]),
    "waiting for migrations": (pods("command: [sh, -c, './manage.py migrate --check && serve']"), []),
    "only spot": (pods(pod=nodes("[spot]")) + public(), [("OPS101", WARNING)]),
    "spot by a switch": (
        pods(pod="nodeSelector: {cloud.google.com/gke-spot: 'true'}") + public(),
        [("OPS101", WARNING)],
    ),
    "spot or on demand": (pods(pod=nodes("[spot, on-demand]")) + public(), []),
    "no spot": (pods(pod=nodes("[non-spot]", "preferred")) + public(), []),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("case", KUBERNETES)
def test_kubernetes(judged, case):
    text, expected = KUBERNETES[case]
    assert verdicts(judged({"cluster.yaml": text})) == expected


def test_a_sleep_action_that_kubernetes_refuses_is_one_finding(judged):
    findings = judged({"cluster.yaml": pods("lifecycle: {preStop: {sleep: {seconds: 45}}}")}, ("OPS096", "KUB003"))
    assert [finding.code for finding in findings] == ["KUB003"]


def test_a_default_is_named(judged):
    (finding,) = judged({"cluster.yaml": pods(hook(["sleep", "30"]))})
    assert "Kubernetes's default" in finding.full_message


@pytest.mark.parametrize(
    ("image", "count", "budget", "expected"),
    [
        ("web:1", 2, "maxUnavailable: 2", [WARNING]),
        ("web:1", 3, "maxUnavailable: 50%", [INFO]),
        ("web:1", 3, "maxUnavailable: 1", []),
        ("zookeeper:3.9", 5, "minAvailable: 2", [WARNING]),
        ("zookeeper:3.9", 5, "minAvailable: 3", []),
    ],
)
def test_a_budget_that_protects_too_little(judged, image, count, budget, expected):
    spec = f"{{{budget}, selector: {{matchLabels: {{app: web}}}}}}"
    text = pods(spec=f"replicas: {count}", image=image, kind="StatefulSet") + public()
    text += f"---\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {{name: web}}\nspec: {spec}\n"
    found = judged({"cluster.yaml": text}, ["LIM190"])
    assert [finding.severity.label for finding in found if "lets node drains evict" in finding.message] == expected


@pytest.mark.parametrize(("resources", "count"), [("", 1), ("resources: {limits: {cpu: 1}}", 0)])
def test_an_autoscaler_needs_a_request(judged, resources, count):
    spec = "{scaleTargetRef: {kind: Deployment, name: web}, maxReplicas: 9, targetCPUUtilizationPercentage: 70}"
    scaler = f"---\napiVersion: autoscaling/v1\nkind: HorizontalPodAutoscaler\nmetadata: {{name: web}}\nspec: {spec}\n"
    found = judged({"cluster.yaml": pods(resources, spec="") + scaler}, ["LIM190"])
    assert sum("never adds a replica" in finding.message for finding in found) == count


@pytest.mark.parametrize(
    ("service", "expected"),
    [
        ("image: 'elasticsearch:8.1', mem_limit: 1g, environment: [ES_JAVA_OPTS=-Xmx1g]", [("OPS095", WARNING)]),
        ("image: 'mysql:8', mem_limit: 2g, command: --innodb-buffer-pool-size=4G", [("OPS095", WARNING)]),
        ("image: 'postgres:16', mem_limit: 2g, command: -c shared_buffers=512MB", []),
        ("image: 'web:1', command: gunicorn --graceful-timeout 30 shop", [("OPS096", WARNING)]),
        ("image: 'web:1', command: gunicorn --graceful-timeout 30 shop, stop_grace_period: 1m", []),
        ("image: 'web:1', command: celery -A shop worker --beat, deploy: {replicas: 2}", [("OPS098", WARNING)]),
        ("image: 'web:1', command: celery -A shop beat", []),
        ("image: postgres, volumes: ['data:/var/lib/postgresql/data']", [("OPS099", WARNING)]),
        ("image: 'postgres:${VERSION:-latest}'", []),
        ("image: 'redis:latest', command: --appendonly yes, volumes: ['data:/data']", [("OPS099", WARNING)]),
        ("image: 'memcached:latest'", []),
    ],
)
def test_compose(judged, service, expected):
    assert verdicts(judged({"compose.prod.yaml": f"services:\n  main: {{restart: always, {service}}}\n"})) == expected


def test_the_variables_of_developers_choose_nothing_for_production(judged):
    files = {
        "compose.yaml": "services:\n  web: {image: 'web:1', restart: $POLICY, ports: ['80:80']}\n",
        "docker/dev.yml": "services:\n  web: {build: .}\n",
        "docker/tools.yml": "services:\n  ocr: {image: 'ocr:1', ports: ['81:80']}\n",
        ".env": "POLICY=no\nCOMPOSE_FILE=compose.yaml:docker/dev.yml:docker/tools.yml\n",
    }
    assert [finding.component for finding in judged(files, ["OPS014", "LAW120", "LAW124"])] == ["web"]


@pytest.mark.parametrize(
    ("files", "code"),
    [
        (
            {"config/deploy.yml": "service: shop\nimage: shop\nservers: {clock: {hosts: [a, b], cmd: clockwork c.rb}}"},
            "OPS098",
        ),
        ({"manifest.yml": "applications: [{name: web, memory: 512M, env: {JAVA_OPTS: -Xmx1g}}]"}, "OPS095"),
        (
            {"fly.toml": 'app = "shop"\nprimary_region = "ams"\nkill_timeout = 5\n[processes]\njobs = "sidekiq -t 25"'},
            "OPS096",
        ),
    ],
)
def test_platforms(judged, files, code):
    assert verdicts(judged(files)) == [(code, WARNING)]


def ecs(service="", container="", more=""):
    return f"""\
resource "aws_ecs_task_definition" "web" {{
  memory                = 2048
  container_definitions = jsonencode([{{ name = "web", {container} }}])
}}
resource "aws_ecs_service" "web" {{
  task_definition = aws_ecs_task_definition.web.arn
  desired_count   = 1
  load_balancer {{ target_group_arn = aws_lb_target_group.web.arn }}
  {service}
}}
resource "aws_lb" "edge" {{}}
resource "aws_lb_target_group" "web" {{}}
resource "aws_lb_listener" "web" {{
  load_balancer_arn = aws_lb.edge.arn
  default_action {{ target_group_arn = aws_lb_target_group.web.arn }}
}}
{more}"""


BREAKER = "deployment_circuit_breaker {\n enable = true\n rollback = true\n}\n"
SPOT = 'capacity_provider_strategy {\n capacity_provider = "FARGATE_SPOT"\n weight = 1\n}\n'
BASE = 'capacity_provider_strategy {\n capacity_provider = "FARGATE"\n base = 1\n}\n'
SCALED = """\
resource "aws_appautoscaling_target" "web" {
  resource_id  = "service/main/${aws_ecs_service.web.name}"
  min_capacity = 1
  max_capacity = 8
}
resource "aws_appautoscaling_policy" "web" { resource_id = aws_appautoscaling_target.web.resource_id }
"""
HEAP = 'environment = [{ name = "JAVA_OPTS", value = "-Xmx1536m" }]'
TERRAFORM = {
    "no breaker": (ecs(), [("OPS032", INFO)]),
    "no breaker and no old task": (ecs("deployment_minimum_healthy_percent = 0"), [("OPS032", WARNING)]),
    "CodeDeploy": (ecs('deployment_controller { type = "CODE_DEPLOY" }'), []),
    "heap in its task": (ecs(BREAKER, HEAP), []),
    "heap above its container": (ecs(BREAKER, f"memory = 1024, {HEAP}"), [("OPS095", WARNING)]),
    "beat": (ecs(BREAKER, 'command = ["celery", "beat"]'), [("OPS098", WARNING)]),
    "beat alone": (ecs(BREAKER + "deployment_maximum_percent = 100", 'command = ["celery", "beat"]'), []),
    "spot": (ecs(BREAKER + SPOT), [("OPS101", WARNING)]),
    "spot above a base": (ecs(BREAKER + SPOT + BASE), []),
    "count and autoscaler": (ecs(BREAKER, more=SCALED), [("OPS093", WARNING)]),
    "count that is ignored": (ecs(BREAKER + "lifecycle { ignore_changes = [desired_count] }", more=SCALED), []),
    "queue": ('resource "aws_sqs_queue" "mails" {}', [("OPS080", INFO)]),
    "dead letters of another repository": ('resource "aws_sqs_queue" "mails_dlq" {}', []),
    "redrive from a variable": (
        'variable "policy" {}\nresource "aws_sqs_queue" "mails" { redrive_policy = var.policy }',
        [],
    ),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("case", TERRAFORM)
def test_terraform(judged, case):
    text, expected = TERRAFORM[case]
    assert verdicts(judged({"main.tf": text})) == expected


def test_machines_in_one_variable_are_alternatives(judged):
    machines = 'resource "aws_instance" "east" { ami = "a" }\nresource "aws_instance" "west" { ami = "b" }\n'
    hosts = (
        'environment = [{ name = "HOSTS", value = "${aws_instance.east.private_ip},${aws_instance.west.private_ip}" }]'
    )
    found = judged({"main.tf": ecs(BREAKER, hosts, machines)}, ["LAW120"])
    assert [finding.component for finding in found] == ["web"]


@pytest.mark.parametrize(
    ("event", "expected"),
    [
        ("", [("OPS082", WARNING)]),
        (", batchSize: 1", []),
        (", batchSize: 5, functionResponseType: ReportBatchItemFailures", []),
    ],
)
def test_batches_of_serverless(judged, event, expected):
    events = f"[{{sqs: {{arn: 'arn:aws:sqs:eu-west-1:1:mails'{event}}}}}]"
    text = f"service: shop\nprovider: {{name: aws}}\nfunctions:\n  mail: {{handler: a.b, events: {events}}}\n"
    assert verdicts(judged({"serverless.yml": text})) == expected


def test_a_function_behind_a_private_gateway(judged):
    template = """\
Transform: AWS::Serverless-2016-10-31
Resources:
  Inside: {Type: AWS::Serverless::Api, Properties: {EndpointConfiguration: {Type: PRIVATE}}}
  Report:
    Type: AWS::Serverless::Function
    Properties: {Timeout: 120, Events: {Get: {Type: Api, Properties: {RestApiId: !Ref Inside}}}}
"""
    assert verdicts(judged({"template.yaml": template}, ["LIM180"])) == [("LIM180", INFO)]


LIMIT = "resources: {limits: {memory: 1Gi}}\n          "
SHARED = "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: all}\ndata: {JAVA_OPTS: -Xmx2g}\n"
TAKES_ALL = LIMIT + "envFrom: [{configMapRef: {name: all}}]"
CHART = "apiVersion: v2\nname: shop\nversion: 1.0.0\n" + (
    "dependencies: [{name: redis, version: 20.0.0, repository: 'https://charts.bitnami.com/bitnami'}]"
)
CLOUD_RUN = """resource "google_cloud_run_v2_service" "web" {
  template {
    containers {
      image = "shop/web:1"
      resources { limits = { memory = "1Gi" } }
      env {
        name  = "NODE_OPTIONS"
        value = "--max-old-space-size=%d"
      }
    }
  }
}
"""
STRIMZI = """apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: events}
spec: {kafka: {replicas: 3, jvmOptions: {-Xmx: 4g}, resources: {limits: {memory: 2Gi}}}}
"""
PUBSUB = """resource "google_pubsub_topic" "jobs" { name = "jobs" }
resource "google_pubsub_subscription" "work" {
  topic = google_pubsub_topic.jobs.id
  %s
}
"""
SPOT_CLUSTER = """resource "aws_ecs_cluster" "all" { name = "all" }
resource "aws_ecs_cluster_capacity_providers" "all" {
  cluster_name = aws_ecs_cluster.all.name
  default_capacity_provider_strategy {
    capacity_provider = "FARGATE_SPOT"
    weight            = 1
  }
}
resource "aws_ecs_service" "web" {
  cluster = aws_ecs_cluster.all.id
  %s
}
"""


def with_variable(name, value, more="", **others):
    return {"app.yaml": pods(f"{LIMIT}env: [{{name: {name}, value: '{value}'}}]\n          {more}", **others)}


def in_chart(values):
    limited = f"redis: {{master: {{resources: {{limits: {{memory: 1Gi}}}}, {values}}}}}"
    return {"Chart.yaml": CHART, "values.yaml": limited, "templates/web.yaml": pods()}


def started_by(command, spec="replicas: 8"):
    return {"app.yaml": pods(f"command: [sh, -c, '{command}']", spec=spec)}


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("code", "files", "count"),
    [
        ("OPS095", with_variable("JAVA_OPTS", "-XX:MaxRAMPercentage=95.0"), 1),
        ("OPS095", with_variable("JAVA_OPTS", "-XX:MaxRAMPercentage=75.0"), 0),
        ("OPS095", with_variable("JAVA_OPTS", "-XX:MaxRAMPercentage=95 -Xmx512m"), 0),
        ("OPS095", with_variable("JAVA_OPTS", "-XX:MaxHeapSize=2g"), 1),
        ("OPS095", with_variable("GOMEMLIMIT", "2GiB"), 1),
        ("OPS095", with_variable("GOMEMLIMIT", "800MiB"), 0),
        ("OPS095", with_variable("MOST", "2gb", "args: [--maxmemory, $(MOST)]", image="redis:7"), 1),
        ("OPS095", {"app.yaml": pods(TAKES_ALL) + SHARED}, 1),
        ("OPS095", {"app.yaml": pods(TAKES_ALL) + pods(TAKES_ALL, name="b", image="shop/b:1") + SHARED}, 0),
        ("OPS095", in_chart("configuration: maxmemory 2gb"), 1),
        ("OPS095", in_chart("extraFlags: [--maxmemory 2gb]"), 1),
        ("OPS095", in_chart("configuration: maxmemory 512mb"), 0),
        ("OPS095", {"app.yaml": pods(LIMIT + "args: [--maxmemory=4gb]", image="dragonflydb/dragonfly:v1.25.0")}, 1),
        ("OPS095", {"app.yaml": STRIMZI}, 1),
        ("OPS095", {"main.tf": CLOUD_RUN % 2048}, 1),
        ("OPS095", {"main.tf": CLOUD_RUN % 700}, 0),
        ("OPS096", with_variable("WAIT", "45", hook(["sh", "-c", "sleep ${WAIT}"])), 1),
        ("OPS098", started_by("while true; do php artisan schedule:run; sleep 60; done"), 1),
        (
            "OPS099",
            {"compose.yaml": "services: {db: {image: 'postgres:bookworm', volumes: ['./d:/var/lib/postgresql']}}"},
            1,
        ),
        ("OPS100", started_by("php artisan migrate --force && php-fpm"), 1),
        ("OPS100", started_by("php artisan migrate --isolated && php-fpm"), 0),
        ("OPS100", started_by("npx sequelize-cli db:migrate && node app.js"), 1),
        ("OPS080", {"main.tf": PUBSUB % ""}, 1),
        ("OPS080", {"main.tf": PUBSUB % 'dead_letter_policy { dead_letter_topic = "failed" }'}, 0),
    ],
)
def test_the_same_facts_in_other_forms(judged, code, files, count):
    assert len(judged(files, (code,))) == count


@pytest.mark.parametrize(("own", "spot"), [("", "only"), ('launch_type = "FARGATE"', None)])
def test_a_service_has_the_capacity_of_its_cluster(searched, own, spot):
    assert searched({"main.tf": SPOT_CLUSTER % own}).finished.data["services"]["web"].get("spot") == spot


@pytest.mark.parametrize(("name", "fires"), [("reloader", False), ("preloader", True)])
def test_the_cron_of_a_sidecar_that_reloads_its_pod_is_no_scheduler(judged, name, fires):
    containers = f"[{{name: {name}, image: 'bash:5', command: [crond, -f]}}, {{name: files, image: 'shop/files:1'}}]"
    text = f"""\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: web}}
spec:
  replicas: 2
  template: {{metadata: {{labels: {{app: web}}}}, spec: {{containers: {containers}}}}}
"""
    assert bool(judged({"k8s.yaml": text}, ("OPS098",))) is fires
