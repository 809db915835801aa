"""Facts of deployment files that show a duplicate, a single zone, or a safeguard without effect."""

from __future__ import annotations

import datetime
import json
from pathlib import Path

import pytest

from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.plugin import INFO, WARNING


@pytest.fixture
def warned(tmp_path, monkeypatch):
    """The codes of the warnings and errors on one file."""
    monkeypatch.chdir(tmp_path)

    def check(text, manifest="", least=WARNING):
        Path("main.tf" if 'resource "' in text else "main.yaml").write_text(text)
        Path("archlint.yaml").write_text("archlint: 1\nsystem: {name: shop, slo: 99.9%}\nfrom: auto\n" + manifest)
        report = run(Request(paths=("archlint.yaml",), today=datetime.date(2026, 12, 24)))
        assert not report.faults
        assert not [one.message for one in report.findings if one.code < "MAN007" and one.code.startswith("MAN")]
        return [finding.code for finding in report.findings if finding.severity >= least]

    return check


def item(kind, spec, name="db"):
    plain, _, group = kind.partition(".")
    version = f"{group}/v1".lstrip("/")
    return f"---\napiVersion: {version}\nkind: {plain}\nmetadata: {{name: {name}}}\nspec: {{{spec}}}\n"


def block(kind, name, *lines):
    return f'resource "{kind}" "{name}" {{\n' + "\n".join(lines) + "\n}\n"


CNPG, SCHEDULE = "Cluster.postgresql.cnpg.io", "ScheduledBackup.postgresql.cnpg.io"
PXC, PSMDB = "PerconaXtraDBCluster.pxc.percona.com", "PerconaServerMongoDB.psmdb.percona.com"
CRUNCHY, MARIADB = "PostgresCluster.postgres-operator.crunchydata.com", "MariaDB.k8s.mariadb.com"
ARCHIVED = item(CNPG, "instances: 3, backup: {retentionPolicy: 7d, barmanObjectStore: {destinationPath: s3}}")
ZALANDO = item("postgresql.acid.zalan.do", "numberOfInstances: 1")


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("text", "count"),
    [
        (ARCHIVED, 1),
        (ARCHIVED + item(SCHEDULE, "cluster: {name: db}, method: volumeSnapshot"), 1),
        (ARCHIVED + item(SCHEDULE, "cluster: {name: db}, method: '${METHOD}'"), 0),
        (item(CNPG, "plugins: [{isWALArchiver: true}]") + item(SCHEDULE, "cluster: {name: db}"), 1),
        (item(CNPG, "plugins: [{isWALArchiver: true}]") + item(SCHEDULE, "cluster: {name: db}, method: plugin"), 0),
        (ARCHIVED.replace("instances", "replica: {primary: db}, instances"), 1),
        (ARCHIVED.replace("instances", "replica: {primary: far}, instances"), 0),
        (item(PXC, "backup: {storages: {a: {type: s3}}, schedule: [{storageName: b}]}"), 1),
        (item(PXC, "backup: {storages: {a: {type: s3}}, schedule: [{storageName: a}]}"), 0),
        (ARCHIVED + item(SCHEDULE, "cluster: {name: db}"), 0),
        (ARCHIVED + item(SCHEDULE, "cluster: {name: '${NAME}'}"), 0),
        (ARCHIVED + item(SCHEDULE, "cluster: {name: old}"), 1),
        (ARCHIVED + item(SCHEDULE, "cluster: {name: db}, suspend: true"), 1),
        (item(CNPG, "plugins: [{name: barman-cloud.cloudnative-pg.io, isWALArchiver: true}]"), 1),
        (item(PXC, "backup: {pitr: {enabled: true}}"), 1),
        (item(PXC, "backup: {pitr: {enabled: true}, schedule: [{name: daily}]}"), 0),
        (item(PSMDB, "backup: {enabled: true, storages: {a: {}}, tasks: [{enabled: false}]}"), 1),
        (item(CRUNCHY, "backups: {pgbackrest: {repos: [{name: repo1}]}}"), 1),
        (item(CRUNCHY, "backups: {pgbackrest: {repos: [{schedules: {full: '@daily'}}]}}"), 0),
        (item("InnoDBCluster.mysql.oracle.com", "backupSchedules: [{enabled: false}]"), 1),
        (item(MARIADB, "") + item("Backup.k8s.mariadb.com", "mariaDbRef: {name: old}, schedule: {cron: a}"), 1),
        (item(MARIADB, "") + item("Backup.k8s.mariadb.com", "mariaDbRef: {name: db}, schedule: {cron: a}"), 0),
    ],
)
def test_an_archive_needs_a_scheduled_base_backup(warned, text, count):
    assert warned(text).count("OPS115") == count


@pytest.mark.parametrize(
    ("text", "count"),
    [
        (item(CNPG, "instances: 1"), 1),
        (item(CNPG, "instances: 2"), 0),
        (item(CNPG, "instances: 1, enablePDB: false"), 0),
        (item(CNPG, "instances: 1, enablePDB: '${BUDGET}'"), 0),
        (item(CNPG, "storage: {size: 1Gi}"), 1),
        (item("RabbitmqCluster.rabbitmq.com", "replicas: 1"), 0),
        (item("CrdbCluster.crdb.cockroachlabs.com", "nodes: 1, minAvailable: 1"), 1),
        (ZALANDO, 1),
        (ZALANDO + item("ConfigMap", "") + "data: {enable_pod_disruption_budget: 'false'}", 0),
        (item("RedisFailover.databases.spotahome.com", "redis: {replicas: 1}"), 1),
        (item(CRUNCHY, "instances: [{name: a}]"), 0),
        (item(CRUNCHY, "instances: [{minAvailable: 1}]"), 1),
        (item(MARIADB, "podDisruptionBudget: {minAvailable: 50%}"), 1),
        (item(PXC, "pxc: {size: 1, podDisruptionBudget: {maxUnavailable: 0}}"), 1),
        (item(PXC, "pxc: {size: 1, podDisruptionBudget: {maxUnavailable: 1}}"), 0),
    ],
)
def test_the_budget_of_an_operator_blocks_a_single_instance(warned, text, count):
    assert warned(text).count("LIM190") == count


def function(*events, **properties):
    properties["Events"] = {kind: {"Type": kind, "Properties": given} for kind, given in events}
    return {"Type": "AWS::Serverless::Function", "Properties": properties}


def template(**resources):
    return json.dumps({"Transform": "AWS::Serverless-2016-10-31", "Resources": resources})


FAILED = {"Fn::GetAtt": ["Failed", "Arn"]}
QUEUE = {"Type": "AWS::SQS::Queue"}
POLLED = "SQS", {"Queue": {"Fn::GetAtt": ["Work", "Arn"]}}
DAILY = "Schedule", {"Schedule": "rate(1 day)"}


@pytest.mark.parametrize(
    ("events", "source", "count"),
    [
        ([POLLED], {}, 1),
        ([POLLED], {"RedrivePolicy": {"deadLetterTargetArn": FAILED, "maxReceiveCount": 5}}, 0),
        ([POLLED, DAILY], {}, 0),
        ([("Kinesis", {"Stream": "clicks", "StartingPosition": "LATEST"})], {}, 1),
        ([], {}, 0),
    ],
)
def test_a_polled_function_never_uses_its_dead_letter_queue(warned, events, source, count):
    send = function(*events, DeadLetterQueue={"Type": "SQS", "TargetArn": FAILED})
    assert warned(template(Send=send, Failed=QUEUE, Work=QUEUE | {"Properties": source})).count("OPS115") == count


def test_the_same_dead_letter_queue_in_terraform(warned):
    text = block("aws_sqs_queue", "work") + block("aws_sqs_queue", "failed")
    text += block("aws_lambda_function", "send", "dead_letter_config { target_arn = aws_sqs_queue.failed.arn }")
    named = "function_name = aws_lambda_function.send.arn"
    text += block("aws_lambda_event_source_mapping", "a", named, "event_source_arn = aws_sqs_queue.work.arn")
    assert "OPS115" in warned(text)
    assert "OPS115" not in warned(text + block("aws_lambda_permission", "a", named))
    assert "OPS115" in warned(text + block("aws_lambda_permission", "a", named, 'principal = "sqs.amazonaws.com"'))


@pytest.mark.parametrize(
    ("action", "holders", "retries", "count"),
    [
        ("Get Update", 1, None, 1),
        ("Get Delete", 1, None, 0),
        ("Update", 1, None, 1),
        ("Update", 1, 1, 1),
        ("Update", 1, 0, 0),
        ("Delete", 1, None, 0),
        ("Update", 3, None, 0),
    ],
)
def test_lambda_repeats_the_write_of_a_scheduled_run(warned, action, holders, retries, count):
    statement = {
        "Action": [f"dynamodb:{verb}Item" for verb in action.split()],
        "Resource": {"Fn::GetAtt": ["Totals", "Arn"]},
    }
    role = {"Type": "AWS::IAM::Role", "Properties": {"Policies": [{"PolicyDocument": {"Statement": [statement]}}]}}
    given = {"Role": {"Fn::GetAtt": ["Role", "Arn"]}, "Environment": {"Variables": {"TABLE": {"Ref": "Totals"}}}}
    given["EventInvokeConfig"] = {"MaximumRetryAttempts": retries}
    functions = {f"Add{number}": function(DAILY, **given) for number in range(holders)}
    assert warned(template(Role=role, Totals={"Type": "AWS::DynamoDB::Table"}, **functions)).count("PRM070") == count


def service(name, variables=""):
    pod = f"metadata: {{labels: {{app: {name}}}}}, spec: {{containers: [{{image: 'a/{name}:1', env: [{variables}]}}]}}"
    deployment = item("Deployment.apps", f"replicas: 3, template: {{{pod}}}", name)
    return deployment + item("Service", f"selector: {{app: {name}}}, ports: [{{port: 80}}]", name)


MESH = service("api", "{name: TILL_URL, value: 'http://till'}") + service("till")
TO_TILL = "route: [{destination: {host: till}}]"
ROUTE = "HTTPRoute.gateway.networking.k8s.io"
RULE = "rules: [{matches: [{method: POST}], backendRefs: [{name: till}], retry: {attempts: 2, codes: [500]}}]"
ISTIO = item(
    "VirtualService.networking.istio.io",
    f"http: [{{match: [{{method: {{exact: POST}}}}], {TO_TILL}, retries: {{attempts: 2, retryOn: 5xx}}}}, "
    f"{{{TO_TILL}}}]",
)
ENVOY = """---
static_resources:
  clusters: [{name: till}]
  listeners:
  - filter_chains:
    - filters:
      - typed_config:
          route_config:
            virtual_hosts:
            - routes:
              - match: {headers: [{name: ":method", string_match: {exact: POST}}]}
                route: {cluster: till, retry_policy: {retry_on: 5xx}}
"""
INGRESS = "ingressClassName: nginx, defaultBackend: {service: {name: till}}"
POSTS = item(ROUTE, "parentRefs: [{kind: Service, name: till}], rules: [{matches: [{method: POST}]}]")


def annotated(text, annotations):
    return text.replace("\nmetadata: {", f"\nmetadata: {{annotations: {{{annotations}}}, ")


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("text", "risky", "safe"),
    [
        (ISTIO, "POST", "PUT"),
        (ISTIO, "5xx", "'connect-failure,refused-stream'"),
        (ISTIO, "method:", "headers: {idempotency-key: {}}, method:"),
        (ISTIO.replace("exact: POST", "regex: P(OST|UT)"), "OST|", ""),
        (ISTIO.replace("exact: POST", "prefix: PO"), "PO", "PU"),
        (ENVOY, "POST", "GET"),
        (ENVOY.replace("POST}", "GET}, invert_match: true"), "GET", "POST"),
        (ENVOY.replace("5xx", "retriable-status-codes, retriable_status_codes: [504]"), "504", "429"),
        (annotated(POSTS, "retry.linkerd.io/http: 500-504"), "500-504", "'429'"),
        (annotated(POSTS, "retry.linkerd.io/timeout: 1s"), "1s", "1s, retry.linkerd.io/limit: '0'"),
        (item(ROUTE, f"parentRefs: [{{kind: Service, name: till}}], {RULE}"), "POST", "GET"),
        (item(ROUTE, f"parentRefs: [{{name: edge}}], {RULE}"), "500", "429"),
        (
            item("ServiceProfile.linkerd.io", "routes: [{condition: {method: POST}, isRetryable: true}]", "till"),
            "true",
            "false",
        ),
        (
            item("Ingress.networking.k8s.io", INGRESS) + item("ConfigMap", "") + "data: {retry-non-idempotent: 'true'}",
            "true",
            "false",
        ),
        (
            item("IngressRoute.traefik.io", "routes: [{services: [{name: till}], middlewares: [{name: db}]}]")
            + item("Middleware.traefik.io", "retry: {attempts: 3, status: ['502'], retryNonIdempotentMethod: true}"),
            "true",
            "false",
        ),
    ],
)
def test_a_route_that_repeats_a_write(warned, text, risky, safe):
    assert {"PRM070", "LAW160"} & set(warned(MESH + text))
    assert not {"PRM070", "LAW160"} & set(warned(MESH + text.replace(risky, safe)))


def test_linkerd_takes_the_retries_of_a_service_unless_it_has_a_profile(warned):
    text = annotated(MESH, "retry.linkerd.io/http: 5xx") + POSTS
    assert "PRM070" in warned(text)
    assert "PRM070" not in warned(text + item("ServiceProfile.linkerd.io", "routes: []", "till"))


@pytest.mark.parametrize("route", [ISTIO, annotated(POSTS, "retry.linkerd.io/http: 5xx")])
def test_a_route_repeats_a_call_that_only_the_manifest_states(warned, route):
    text = service("api") + service("till") + route
    assert "PRM070" in warned(text, "services: {api: {calls: [till]}, till: {tier: critical}}")


def by_tables(gateways):
    route = 'route {\ncidr_block = "0.0.0.0/0"\nnat_gateway_id = element(aws_nat_gateway.out[*].id, count.index)\n}'
    subnet = "subnet_id = aws_subnet.own[count.index].id"
    table = "route_table_id = aws_route_table.own[count.index].id"
    return (
        block("aws_subnet", "own", "count = 2", "availability_zone = data.aws_availability_zones.a.names[count.index]")
        + block("aws_nat_gateway", "out", f"count = {gateways}", subnet)
        + block("aws_route_table", "own", "count = 2", route)
        + block("aws_route_table_association", "own", "count = 2", subnet, table)
        + block(
            "aws_ecs_service", "api", "desired_count = 4", "network_configuration { subnets = aws_subnet.own[*].id }"
        )
    )


def by_module(gateways):
    return f"""module "vpc" {{
      source = "terraform-aws-modules/vpc/aws"
      azs = ["a", "b"]
      private_subnets = ["10.0.1.0/24", "10.0.2.0/24"]
      public_subnets = ["10.0.3.0/24", "10.0.4.0/24"]
      enable_nat_gateway = true
      single_nat_gateway = {gateways} == 1
    }}
    """ + block("aws_lambda_function", "api", "vpc_config { subnet_ids = module.vpc.private_subnets }")


def by_template(gateways):
    resources = {"api": function(VpcConfig={"SubnetIds": [{"Ref": "Subnet0"}, {"Ref": "Subnet1"}]})}
    for zone in range(2):
        subnet = {"SubnetId": {"Ref": f"Subnet{zone}"}}
        table = {"RouteTableId": {"Ref": f"RouteTable{zone}"}}
        route = {"DestinationCidrBlock": "0.0.0.0/0", "NatGatewayId": {"Ref": f"NatGateway{zone % gateways}"}}
        kinds = {"Subnet": {}, "NatGateway": subnet, "RouteTable": {}, "Route": route | table}
        for kind, properties in (kinds | {"SubnetRouteTableAssociation": subnet | table}).items():
            resources[f"{kind}{zone}"] = {"Type": f"AWS::EC2::{kind}", "Properties": properties}
    return template(**resources)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("network", [by_tables, by_module, by_template])
def test_one_nat_gateway_is_on_the_path_to_the_outside(warned, network):
    flow = "flows: {buy: {entry: api, slo: 99.9%}}\n"
    outside = flow + "services: {api: {calls: [bank]}}\nexternals: {bank: {}}"
    assert "LAW121" in warned(network(1), outside)
    assert "LAW121" not in warned(network(2), outside)
    assert "LAW121" not in warned(network(1), flow)
    assert "LAW121" in warned(network(1), least=INFO)
    assert "LAW121" not in warned(network(2), least=INFO)


def test_subnets_without_a_route_table_take_that_of_their_vpc(warned):
    route = 'route {\ncidr_block = "0.0.0.0/0"\nnat_gateway_id = aws_nat_gateway.out.id\n}'
    text = block("aws_vpc", "a") + block("aws_subnet", "own", "count = 2", "vpc_id = aws_vpc.a.id")
    text += block("aws_subnet", "open", 'availability_zone = "a"')
    text += block("aws_nat_gateway", "out", "subnet_id = aws_subnet.open.id")
    text += block("aws_default_route_table", "a", "default_route_table_id = aws_vpc.a.default_route_table_id", route)
    text += block("aws_lambda_function", "api", "vpc_config { subnet_ids = aws_subnet.own[*].id }")
    assert "LAW121" in warned(text, least=INFO)
    assert "LAW121" not in warned(text + block("aws_route_table_association", "a", "subnet_id = var.a"), least=INFO)


PLAN = block("azurerm_service_plan", "a", 'sku_name = "P1v3"', "worker_count = 2", "zone_balancing_enabled = SWITCH")
PLAN += block("azurerm_linux_web_app", "web", "service_plan_id = azurerm_service_plan.a.id")
APPS = block("azurerm_container_app_environment", "a", "zone_redundancy_enabled = SWITCH") + block(
    "azurerm_container_app",
    "web",
    "container_app_environment_id = azurerm_container_app_environment.a.id",
    "template { min_replicas = 3 }",
)


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("text", "off", "on"),
    [
        (PLAN, "false", "true"),
        (PLAN, "null", "var.unknown"),
        (APPS, "false", "true"),
        (block("azurerm_mssql_database", "db", "zone_redundant = SWITCH"), "false", "true"),
        (block("azurerm_cosmosdb_account", "db", "geo_location { zone_redundant = SWITCH }"), "false", "true"),
        (block("azurerm_storage_account", "db", 'account_replication_type = "SWITCH"'), "GRS", "ZRS"),
        (
            block("azurerm_mysql_flexible_server", "db", 'high_availability { mode = "SWITCH" }'),
            "SameZone",
            "ZoneRedundant",
        ),
        (block("azurerm_redis_cache", "db", 'sku_name = "Premium"', "zones = SWITCH"), '["1"]', "null"),
    ],
)
def test_the_zones_of_azure(warned, text, off, on):
    assert "LAW121" in warned(text.replace("SWITCH", off))
    assert "LAW121" not in warned(text.replace("SWITCH", on))


@pytest.mark.parametrize(
    ("kind", "size", "switch", "off", "on"),
    [
        ("mongo", "shard_count = 1", "high_availability_mode", '"Disabled"', '"ZoneRedundantPreferred"'),
        ("mongo", "shard_count = 3", "high_availability_mode", '"Disabled"', "var.unknown"),
        ("cosmosdb_postgresql", "node_count = 0", "ha_enabled", "null", "true"),
        ("cosmosdb_postgresql", "node_count = 2", "ha_enabled", "false", "true"),
    ],
)
def test_clusters_of_azure_need_a_standby(warned, kind, size, switch, off, on):
    assert "LAW120" in warned(block(f"azurerm_{kind}_cluster", "db", size, f"{switch} = {off}"))
    assert not warned(block(f"azurerm_{kind}_cluster", "db", size, f"{switch} = {on}"))


SUBSCRIPTION = "azurerm_servicebus_subscription.bills"
SCALED = 'custom_scale_rule {\ncustom_rule_type = "azure-servicebus"\nmetadata = { subscriptionName = "bills" }\n}'


@pytest.mark.parametrize(
    "receiver",
    [
        block("azurerm_linux_function_app", "app", f"app_settings = {{ FROM = {SUBSCRIPTION}.name }}"),
        block("azurerm_linux_function_app", "app", 'app_settings = { Bus__Subscription = "bills" }'),
        block("azurerm_container_app", "app", "template {", SCALED, "}"),
        block("azurerm_linux_web_app", "app")
        + block(
            "azurerm_role_assignment",
            "a",
            f"scope = {SUBSCRIPTION}.id",
            'role_definition_name = "Azure Service Bus Data Receiver"',
            "principal_id = azurerm_linux_web_app.app.identity[0].principal_id",
        ),
    ],
)
def test_who_consumes_a_subscription_of_service_bus(searched, receiver):
    text = block("azurerm_servicebus_namespace", "bus")
    text += block("azurerm_servicebus_topic", "orders", "namespace_id = azurerm_servicebus_namespace.bus.id")
    settings = 'name = "bills"', "max_delivery_count = 4", 'lock_duration = "PT2M"'
    text += block(*SUBSCRIPTION.split("."), "topic_id = azurerm_servicebus_topic.orders.id", *settings)
    app = searched({"main.tf": text + receiver}).finished.data["services"]["app"]
    assert app["consumes"] == [{"from": "bus/orders", "group": "bills", "max_deliveries": 4, "lease": "2m"}]


@pytest.mark.parametrize(("mode", "nodes"), [("ENABLED", 3), ("DISABLED", 2)])
def test_read_replicas_of_memorystore(searched, mode, nodes):
    text = block("google_redis_instance", "db", 'tier = "STANDARD_HA"', f'read_replicas_mode = "READ_REPLICAS_{mode}"')
    assert searched({"main.tf": text}).finished.data["caches"]["db"]["nodes"] == nodes
