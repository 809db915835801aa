"""A link that a live manifest declares gets the same settings as one that the files show."""

import json
import re
from pathlib import Path
from typing import NamedTuple

import pytest
import yaml

from tests.support.gate.repository import commit, edit, write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


class Format(NamedTuple):
    """Files in which `address`, in the place of `@address@`, shows a link from 'app'. `secret` hides it."""

    files: dict[str, str]
    address: str
    secret: str
    field: str
    link: dict[str, object]
    setting: str
    sections: str = ""

    def with_address(self, address):
        return {name: text.replace("@address@", address) for name, text in self.files.items()}

    @property
    def hidden(self):
        return self.with_address(self.secret)

    def manifest(self, **fields):
        return manifest({"app": {self.field: [self.link | fields]}}, self.sections)


def manifest(services, sections=""):
    head = "archlint: 1\nfrom: auto\nsystem: {name: shop}\n"
    return {"archlint.yaml": head + yaml.safe_dump({"services": services}) + sections}


def workload(name, env=""):
    return f"""\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  replicas: 3
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec: {{containers: [{{name: main, image: "example/{name}:1.0.0", env: [{env}]}}]}}
---
apiVersion: v1
kind: Service
metadata: {{name: {name}}}
spec: {{selector: {{app: {name}}}, ports: [{{port: 80}}]}}
"""


def mesh(rules, setting):
    files = {"app.yaml": workload("app", "@address@"), "ledger.yaml": workload("ledger"), "rules.yaml": rules}
    return Format(files, "{name: LEDGER_HOST, value: 'ledger:80'}", "", "calls", {"to": "ledger"}, setting)


def application(files, variable, address, *link):
    compose = """\
services:
  app:
    build: .
    env_file: [secrets.env]
    environment:
      @address@
  ledger: {image: "example/ledger:1.0.0"}
  kafka: {image: "apache/kafka:3.8.0"}
  orders: {image: "postgres:16"}
  reports: {image: "postgres:16"}
"""
    return Format(files | {"compose.yaml": compose}, f'{variable}: "{address}"', "MODE: live", *link)


def python(package, code):
    dockerfile = 'FROM python:3.12\nCMD ["python", "app.py"]\n'
    return {"Dockerfile": dockerfile, "requirements.txt": package, "app.py": f"import os\n{code}\n"}


def node(package, version, code):
    packages = json.dumps({"dependencies": {package: version}})
    return {"Dockerfile": 'FROM node:22\nCMD ["node", "app.js"]\n', "package.json": packages, "app.js": code}


def spring(artifact, properties, code):
    return {
        "Dockerfile": 'FROM eclipse-temurin:21-jre\nCMD ["java", "-jar", "/app.jar"]\n',
        "pom.xml": "<project><parent><artifactId>spring-boot-starter-parent</artifactId><version>3.3.2</version>"
        f"</parent><dependencies><dependency><artifactId>{artifact}</artifactId></dependency></dependencies></project>",
        "src/main/resources/application.properties": properties,
        "src/main/java/App.java": code,
    }


def kafka(files, field, setting):
    link = {"from" if field == "consumes" else "to": "kafka/work"}
    return application(files, "BROKERS", "kafka:9092", field, link, setting, "brokers: {kafka: {topics: {work: {}}}}")


def http(files):
    return application(files, "LEDGER_URL", "http://ledger", "calls", {"to": "ledger"}, "timeout")


def queue(name, text, address, topic="work/work"):
    return Format({name: text}, address, "", "consumes", {"from": topic}, "lease")


ISTIO = """\
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: ledger}
spec:
  hosts: [ledger]
  http:
    - route: [{destination: {host: ledger}}]
      timeout: 6s
      retries: {attempts: 3, perTryTimeout: 1s, retryOn: 5xx}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: ledger}
spec:
  host: ledger
  trafficPolicy: {connectionPool: {http: {http2MaxRequests: 50}}, outlierDetection: {consecutive5xxErrors: 7}}
"""
LINKERD = """\
apiVersion: linkerd.io/v1alpha2
kind: ServiceProfile
metadata: {name: ledger.default.svc.cluster.local}
spec: {routes: [{name: post, condition: {method: POST}, isRetryable: true}]}
"""
HTTP_ROUTE = """\
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: ledger}
spec:
  parentRefs: [{name: edge}]
  rules: [{matches: [{method: POST}], backendRefs: [{name: ledger, port: 80}], retry: {attempts: 3, codes: [500]}}]
"""
SQS = """\
resource "aws_sqs_queue" "failed" { name = "failed" }
resource "aws_sqs_queue" "work" {
  name = "work"
  visibility_timeout_seconds = 120
  redrive_policy = jsonencode({ deadLetterTargetArn = aws_sqs_queue.failed.arn, maxReceiveCount = 4 })
}
resource "aws_lambda_function" "app" { function_name = "app" }
@address@
"""
EVENT_SOURCE = """\
resource "aws_lambda_event_source_mapping" "work" {
  event_source_arn = aws_sqs_queue.work.arn
  function_name = aws_lambda_function.app.arn
}"""
QUEUE = "work: {Type: 'AWS::SQS::Queue', Properties: {VisibilityTimeout: 120}}"
SAM = f"""\
Transform: AWS::Serverless-2016-10-31
Resources:
  {QUEUE}
  app: {{Type: 'AWS::Serverless::Function', Properties: {{Handler: app.run, Events: {{@address@}}}}}}
"""
SERVERLESS = f"""\
service: shop
provider: {{name: aws}}
functions: {{app: {{handler: app.run, events: [@address@]}}}}
resources: {{Resources: {{{QUEUE}}}}}
"""
PUBSUB = """\
resource "google_pubsub_topic" "work" { name = "work" }
resource "google_pubsub_subscription" "main" {
  name = "main"
  topic = google_pubsub_topic.work.id
  ack_deadline_seconds = 20
}
resource "google_cloud_run_v2_service" "app" {
  name = "app"
  template {
    containers { args = [@address@] }
  }
}
"""
SECOND_SUBSCRIPTION = """\
resource "google_pubsub_subscription" "pushed" {
  name = "pushed"
  topic = google_pubsub_topic.work.id
  ack_deadline_seconds = 30
  push_config { push_endpoint = "https://example.com/push" }
}
"""
SERVICE_BUS = """\
resource "azurerm_servicebus_namespace" "bus" { name = "bus" }
resource "azurerm_servicebus_topic" "work" {
  name = "work"
  namespace_id = azurerm_servicebus_namespace.bus.id
}
resource "azurerm_servicebus_subscription" "main" {
  name = "main"
  topic_id = azurerm_servicebus_topic.work.id
  lock_duration = "PT2M"
  max_delivery_count = 4
}
resource "azurerm_linux_web_app" "app" {
  name = "app"
  app_settings = { SUBSCRIPTION = "@address@" }
}
"""
SPRING_KAFKA = """\
spring.kafka.bootstrap-servers=${BROKERS}
spring.kafka.producer.acks=0
spring.kafka.consumer.max-poll-records=250
spring.kafka.consumer.properties.max.poll.interval.ms=45000
"""
PRODUCER = 'class App { KafkaTemplate<String, String> kafka; void run() { kafka.send("work", ""); } }'
LISTENER = 'class App { @KafkaListener(topics = "work") void on(String work) {} }'
FEIGN = '@FeignClient(name = "books", url = "${ledger.url}")\ninterface Books {}'
FEIGN_PROPERTIES = "ledger.url=${LEDGER_URL}\nspring.cloud.openfeign.client.config.books.readTimeout=3000\n"
KAFKAJS = """\
const consumer = kafka.consumer({groupId: 'app', sessionTimeout: 20000});
consumer.subscribe({topic: 'work'});
consumer.run({eachMessage: handle});
"""
POOL = "from sqlalchemy import create_engine\nengine = create_engine(os.environ['ORDERS_DB_URL'], pool_size=7)"
REQUESTS = "import requests\nBOOKS = os.environ['LEDGER_URL']\ndef run():\n    requests.get(f'{BOOKS}/a', timeout=3)"
AXIOS = "const books = axios.create({baseURL: process.env.LEDGER_URL, timeout: 3000});"
FORMATS = {
    "istio": mesh(ISTIO, "outlier_ejection"),
    "linkerd": mesh(LINKERD, "retries"),
    "sqs": queue("main.tf", SQS, EVENT_SOURCE),
    "sam": queue("template.yaml", SAM, "Work: {Type: SQS, Properties: {Queue: !GetAtt work.Arn}}"),
    "serverless": queue("serverless.yml", SERVERLESS, "{sqs: {arn: !GetAtt work.Arn}}"),
    "pubsub": queue("main.tf", PUBSUB, "google_pubsub_subscription.main.name"),
    "service-bus": queue("main.tf", SERVICE_BUS, "main", "bus/work"),
    "kafka-producer": kafka(spring("spring-kafka", SPRING_KAFKA, PRODUCER), "publishes", "acks"),
    "kafka-consumer": kafka(spring("spring-kafka", SPRING_KAFKA, LISTENER), "consumes", "lease"),
    "kafkajs": kafka(node("kafkajs", "2.2.4", KAFKAJS), "consumes", "lease"),
    "feign": http(spring("spring-cloud-starter-openfeign", FEIGN_PROPERTIES, FEIGN)),
    "requests": http(python("requests==2.32.0", REQUESTS)),
    "axios": http(node("axios", "1.7.0", AXIOS)),
    "pool": application(
        python("sqlalchemy==2.0.30\npsycopg2==2.9.9", POOL),
        "ORDERS_DB_URL",
        "postgresql://orders/shop",
        "calls",
        {"to": "orders"},
        "pool",
    ),
}
WRITE = {"to": "ledger", "access": "write", "idempotency": "none"}


@pytest.fixture
def merged(archlint):
    def export(files):
        write(files)
        result = archlint("export")
        assert result.code == 0, result.err
        return yaml.safe_load(result.out)

    return export


@pytest.fixture
def check(archlint):
    def report(files, *options):
        write(files)
        return json.loads(archlint("check", "--format", "json", *options).out)

    return report


def warnings(report):
    return {row["code"] for row in report["findings"] if row["severity"] != "info" and not row.get("suppressed")}


@pytest.mark.parametrize("name", FORMATS)
def test_a_declared_link_gets_the_fields_of_a_visible_one(merged, name):
    case = FORMATS[name]
    [visible] = merged(case.with_address(case.address) | manifest({}))["services"]["app"][case.field]
    assert case.setting in visible
    assert case.field not in merged(case.hidden)["services"]["app"]
    # These come from the address or the event source mapping.
    of_visible_link = ("repeats", "batch") if name in ("sqs", "sam", "serverless") else ("protocol",)
    expected = {key: value for key, value in visible.items() if key not in of_visible_link}
    assert merged(case.manifest())["services"]["app"][case.field] == [expected]


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("name", FORMATS)
@pytest.mark.parametrize("is_added", [True, False])
def test_declaring_or_deleting_a_link_is_only_an_edit_of_the_manifest(check, name, is_added):
    case = FORMATS[name]
    manifests = [manifest({"app": {}}, case.sections), case.manifest()]
    before, after = manifests if is_added else reversed(manifests)
    commit(case.hidden | before)
    report = check(after, "--new-since", "HEAD")
    assert {(row["file"], row["effect"]) for row in report["since"]["edits"]} == {("archlint.yaml", None)}


@pytest.mark.parametrize(
    "services",
    [
        {"app": {"operations": {"pay": {"calls": [WRITE]}}}},
        {"app": {"calls": [WRITE | {"to": {"any_of": ["bank", "ledger"]}}]}, "bank": {"deployed": "elsewhere"}},
        {"till": {"deployed": "app", "calls": [WRITE | {"to": "books"}]}, "books": {"deployed": "ledger"}},
    ],
)
def test_mesh_retries_reach_each_form_of_a_call(check, services):
    assert "PRM070" in warnings(check(FORMATS["istio"].hidden | manifest(services)))


def test_mesh_retries_reach_a_call_to_a_service_deployed_elsewhere(check):
    services = {"app": {"calls": [WRITE]}, "ledger": {"deployed": "elsewhere"}}
    assert "PRM070" in warnings(check({"app.yaml": workload("app"), "rules.yaml": ISTIO} | manifest(services)))


def test_a_caller_deployed_elsewhere_may_be_outside_the_mesh(check):
    report = check(FORMATS["istio"].hidden | manifest({"till": {"deployed": "elsewhere", "calls": [WRITE]}}))
    assert "PRM070" not in warnings(report)
    assert "may run outside the mesh" in str(report)


def test_a_job_gets_the_settings_of_its_declared_call(merged):
    job = """\
apiVersion: batch/v1
kind: CronJob
metadata: {name: close}
spec: {schedule: "0 3 * * *", jobTemplate: {spec: {template: {spec: {containers: [{name: a, image: "close:1"}]}}}}}
"""
    files = FORMATS["istio"].hidden | {"job.yaml": job} | manifest({}, "jobs: {close: {calls: [ledger]}}")
    assert merged(files)["jobs"]["close"]["calls"][0]["timeout"] == "6s"


def test_a_keda_trigger_with_a_secret_broker_gives_its_group(merged):
    scaler = """\
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: app}
spec: {scaleTargetRef: {name: app}, triggers: [{type: kafka, metadata: {topic: work, consumerGroup: tills}}]}
"""
    files = {"app.yaml": workload("app"), "scaler.yaml": scaler} | FORMATS["kafka-consumer"].manifest()
    assert merged(files)["services"]["app"]["consumes"][0]["group"] == "tills"


def test_misread_drops_an_imported_setting(check):
    services = {"app": {"calls": [WRITE], "misread": ["calls[ledger].retries"]}}
    assert "PRM070" not in warnings(check(FORMATS["istio"].hidden | manifest(services)))


@pytest.mark.parametrize("retries", [{}, {"retries": {"attempts": 2, "on": ["connect"]}}])
@pytest.mark.parametrize(
    ("rules", "is_retried"),
    [(HTTP_ROUTE, True), (ISTIO.replace("  http:\n", "  gateways: [edge]\n  http:\n"), True), (ISTIO, False)],
    ids=["gateway-api", "istio-gateway", "mesh-only"],
)
def test_a_client_gets_the_retries_of_its_gateway(merged, rules, is_retried, retries):
    clients = yaml.safe_dump({"clients": {"phone": {"calls": [WRITE | retries]}}})
    system = merged({"ledger.yaml": workload("ledger"), "rules.yaml": rules} | manifest({}, clients))
    imported = system["clients"]["phone"]["calls"][0].get("retries", {})
    assert ("5xx" in str(imported)) is is_retried
    assert not retries or imported["attempts"] == 2


@pytest.mark.parametrize("address", [EVENT_SOURCE, ""], ids=["visible", "hidden"])
def test_a_renamed_queue_without_a_topic(merged, address):
    brokers = "brokers: {jobs: {deployed: work}, dlq: {deployed: failed}}"
    files = FORMATS["sqs"].with_address(address) | manifest({"app": {"consumes": ["jobs"]}}, brokers)
    [consumer] = merged(files)["services"]["app"]["consumes"]
    assert (consumer["lease"], consumer["dead_letter"]) == ("2m", "dlq/failed")


@pytest.mark.parametrize("deployed", [{"deployed": "elsewhere"}, {}])
@pytest.mark.parametrize(("p99", "is_too_slow"), [("50s", False), ("3m", True)])
def test_a_consumer_that_no_file_deploys(check, deployed, p99, is_too_slow):
    worker = deployed | {"consumes": [{"from": "work/work", "processing": {"p99": p99}}]}
    report = check(FORMATS["sqs"].hidden | manifest({"Mail_Worker": worker}))
    found = warnings(report)
    assert ("`visibility_timeout_seconds`" in str(report["findings"])) is is_too_slow
    assert ("PRM074" in found) is is_too_slow
    assert ("MAN022" in found) is (not deployed)


def test_a_declared_link_creates_no_topic(check):
    files = FORMATS["kafka-producer"].hidden | manifest({"app": {"publishes": ["kafka/work"]}})
    assert "MAN004" in warnings(check(files))


def test_a_broker_deployed_elsewhere(merged):
    brokers = "brokers: {cloud: {deployed: elsewhere, technology: kafka, topics: {work: {}}}}"
    files = FORMATS["kafka-producer"].hidden | manifest({"app": {"publishes": ["cloud/work"]}}, brokers)
    assert "acks" in merged(files)["services"]["app"]["publishes"][0]


@pytest.mark.parametrize("group", [{}, {"group": "other"}, {"group": "main"}, {"group": "pushed"}])
def test_group_chooses_the_subscription_and_only_a_push_deadline_limits_the_work(check, group):
    case = FORMATS["pubsub"]
    declared = case.manifest(dedupe="none", processing={"p99": "50s"}, **group)
    report = check(case.hidden | {"push.tf": SECOND_SUBSCRIPTION} | declared)
    assert ("PRM074" in warnings(report)) is (group.get("group") == "pushed")
    assert ("no subscription settings" in str(report)) is (group.get("group") in (None, "other"))


@pytest.mark.parametrize(("lease", "stays"), [("120s", False), ("15m", True)])
def test_a_declared_lease_wins_and_fix_removes_an_equal_one(archlint, check, merged, lease, stays):
    case = FORMATS["sqs"]
    assert merged(case.hidden | case.manifest(lease=lease))["services"]["app"]["consumes"][0]["lease"] == lease
    assert "MAN021" not in warnings(check({}))
    archlint("check", "--fix")
    text = Path("archlint.yaml").read_text(encoding="utf-8")
    assert "work/work" in text
    assert ("lease" in text) is stays


@pytest.mark.parametrize(
    ("old", "new", "is_named"),
    [("= 120", "= 10", True), ("visibility_timeout_seconds = 120", "", True), ("= 4", "= 5", False)],
)
def test_the_gate_names_a_changed_lease_that_the_manifest_hides(archlint, old, new, is_named):
    commit(FORMATS["sqs"].hidden | FORMATS["sqs"].manifest(lease="2m"))
    edit("main.tf", old, new)
    result = archlint("check", "--new-since", "HEAD")
    assert ("the lease on 'work/work' changed from 2m" in result.out + result.err) is is_named


@pytest.mark.parametrize(
    ("name", "mean", "is_too_slow"),
    [
        ("kafka-consumer", "800ms", True),
        ("kafka-consumer", "50ms", False),
        ("kafkajs", "200ms", False),
        ("kafkajs", "25s", True),
    ],
)
def test_kafka_work_is_compared_with_the_imported_interval(check, name, mean, is_too_slow):
    case = FORMATS[name]
    assert ("PRM074" in warnings(check(case.hidden | case.manifest(processing={"mean": mean})))) is is_too_slow


@pytest.mark.parametrize(
    ("variable", "access", "pooled"),
    [("ORDERS_DB_URL", "write", ["orders"]), ("DATABASE_URL", "read", ["orders"]), ("DATABASE_URL", "write", [])],
)
def test_a_pool_with_two_declared_databases(merged, check, variable, access, pooled):
    files = {name: text.replace("ORDERS_DB_URL", variable) for name, text in FORMATS["pool"].hidden.items()}
    declared = manifest({"app": {"calls": [{"to": "reports", "access": access}, {"to": "orders"}]}})
    calls = merged(files | declared)["services"]["app"]["calls"]
    assert [call["to"] for call in calls if "pool" in call] == pooled
    assert ("don't show which" in str(check({}))) is (not pooled)


def test_confirming_an_inferred_call_changes_none_of_its_settings(merged):
    case = FORMATS["requests"]
    inferred = merged(case.with_address("LEDGER_URL: ${SECRET}") | manifest({}))["services"]["app"]["calls"]
    assert "timeout" in inferred[0]
    assert merged(case.manifest())["services"]["app"]["calls"] == inferred


@pytest.mark.parametrize("name", ["feign", "requests", "axios"])
def test_a_client_for_another_target_gives_no_settings(merged, name):
    declared = manifest({"app": {"calls": ["bank"]}}, "externals: {bank: {}}")
    assert "timeout" not in merged(FORMATS[name].hidden | declared)["services"]["app"]["calls"][0]


def test_the_database_that_a_pool_suggests_needs_no_deployment_file(check):
    files = {name: re.sub(r"(?m)^.*postgres:.*\n", "", text) for name, text in FORMATS["pool"].hidden.items()}
    declared = manifest({"app": {"calls": ["database"]}}, "datastores: {database: {technology: postgresql}}")
    assert "MAN022" not in str(check(files | declared))
