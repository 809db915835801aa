"""A literal address leads to the resource of that name, whichever files have the two."""

import json

import pytest

from archlint.importers.drafting.cloud_addresses import address_forms, cloud_addresses

RDS = "c1x2.eu-west-1.rds.amazonaws.com"
DOCDB = RDS.replace("rds", "docdb")
NEPTUNE = RDS.replace("rds", "neptune")
CACHE = "euw1.cache.amazonaws.com"
HOST = f"seats-db.{RDS}"
QUEUE = "https://sqs.eu-west-1.amazonaws.com/111111111111/seats-db"
ADDRESSES = {
    "aws_db_instance.identifier": [HOST, f"jdbc:postgresql://{HOST.upper()}:5432/a", f"postgres://me:$(PW)@{HOST}/a"],
    "aws_rds_cluster.cluster_identifier": [f"seats-db.cluster-{RDS}", f"seats-db.cluster-ro-{RDS}"],
    "aws_docdb_cluster.cluster_identifier": [f"seats-db.cluster-{DOCDB}", f"seats-db.cluster-ro-{DOCDB}"],
    "aws_neptune_cluster.cluster_identifier": [f"seats-db.cluster-{NEPTUNE}", f"seats-db.cluster-ro-{NEPTUNE}"],
    "aws_db_proxy.name": [f"seats-db.proxy-{RDS}"],
    "aws_redshift_cluster.cluster_identifier": ["seats-db.c1x2.eu-west-1.redshift.amazonaws.com"],
    "aws_redshiftserverless_workgroup.workgroup_name": ["seats-db.111.eu-west-1.redshift-serverless.amazonaws.com"],
    "aws_elasticache_replication_group.replication_group_id": [
        f"seats-db.c1x2.ng.0001.{CACHE}",
        f"seats-db-ro.c1x2.ng.0001.{CACHE}",
        f"rediss://master.seats-db.c1x2.{CACHE}:6379",
        f"replica.seats-db.c1x2.{CACHE}",
        f"seats-db-001.c1x2.0001.{CACHE}",
    ],
    "aws_elasticache_cluster.cluster_id": [f"seats-db.c1x2.cfg.{CACHE}", f"seats-db.c1x2.0001.{CACHE}"],
    "aws_elasticache_serverless_cache.name": [f"seats-db-c1x2.serverless.{CACHE}"],
    "aws_memorydb_cluster.name": [
        "clustercfg.seats-db.c1x2.memorydb.eu-west-1.amazonaws.com",
        "seats-db.c1x2.clustercfg.memorydb.eu-west-1.amazonaws.com",
    ],
    "aws_opensearch_domain.domain_name": ["https://vpc-seats-db-c1x2.eu-west-1.es.amazonaws.com"],
    "aws_msk_cluster.cluster_name": ["b-1.seatsdb.c1x2.c3.kafka.eu-west-1.amazonaws.com:9092"],
    "aws_sqs_queue.name": [QUEUE, "https://queue.amazonaws.com/111/seats-db", "arn:aws:sqs:eu-west-1:111:seats-db"],
    "aws_sns_topic.name": ["arn:aws:sns:eu-west-1:111:seats-db", "arn:aws:sns:$(REGION):$(ACCOUNT):seats-db"],
    "aws_kinesis_stream.name": ["arn:aws:kinesis:eu-west-1:111:stream/seats-db"],
    "aws_dynamodb_table.name": ["arn:aws:dynamodb:eu-west-1:111:table/seats-db"],
    "aws_s3_bucket.bucket": ["s3://seats-db/a", "seats-db.s3.eu-west-1.amazonaws.com", "s3.amazonaws.com/seats-db"],
    "azurerm_postgresql_flexible_server.name": ["seats-db.postgres.database.azure.com"],
    "azurerm_mysql_flexible_server.name": ["seats-db.mysql.database.azure.com"],
    "azurerm_redis_cache.name": ["seats-db.redis.cache.windows.net:6380,ssl=True"],
    "azurerm_cosmosdb_account.name": ["https://seats-db.documents.azure.com:443/"],
    "azurerm_servicebus_namespace.name": ["Endpoint=sb://seats-db.servicebus.windows.net/"],
    "azurerm_storage_account.name": ["https://seats-db.blob.core.windows.net"],
    "azurerm_search_service.name": ["https://seats-db.search.windows.net"],
    "google_sql_database_instance.name": ["/cloudsql/shop:europe-west1:seats-db"],
    "google_storage_bucket.name": ["gs://seats-db"],
    "google_pubsub_topic.name": ["projects/shop/topics/seats-db"],
}
MEMBERS = {"rds": HOST, "docdb": f"seats-db.{DOCDB}", "neptune": f"seats-db.{NEPTUNE}"}
SQL_SERVER = "Server=tcp:seats-db.database.windows.net,1433;"
PROVIDERS = (
    'provider "aws" { region = "eu-west-1" }\nprovider "google" {\nproject = "shop"\nregion = "europe-west1"\n}\n'
)


def resource(kind, label="store", more=""):
    type, attribute = kind.split(".")
    return f'resource "{type}" "{label}" {{\n{attribute} = "seats-db"\n{more}\n}}\n'


def variables(**values):
    return {"env": [{"name": name, "value": value} for name, value in values.items()]}


def pod(*containers, **spec):
    spec["containers"] = [{"name": "api", "image": "example/api:1"} | container for container in containers]
    head = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: api}\n"
    return f"{head}spec: {json.dumps({'template': {'spec': spec}})}\n"


def deployment(address):
    return {"k8s/api.yaml": pod(variables(STORE_URL=address))}


def chart(address):
    return {
        "api/Chart.yaml": "apiVersion: v2\nname: api\nversion: 1.0.0\n",
        "api/values.yaml": f"store: {address}\n",
        "api/templates/api.yaml": pod(variables(STORE_URL="{{ .Values.store }}")),
    }


def compose(address):
    return {"compose.prod.yaml": f"services:\n  api:\n    image: example/api:1\n    environment: ['A_URL={address}']\n"}


def function(address):
    environment = f'environment {{\nvariables = {{ STORE_URL = "{address}" }}\n}}'
    return {"infra/api.tf": f'resource "aws_lambda_function" "api" {{\n{environment}\n}}\n'}


def task(address):
    containers = json.dumps([{"name": "api", "environment": variables(STORE_URL=address)["env"]}])
    return {
        "infra/api.tf": 'resource "aws_ecs_service" "api" { task_definition = aws_ecs_task_definition.api.arn }\n'
        f'resource "aws_ecs_task_definition" "api" {{ container_definitions = jsonencode({containers}) }}\n'
    }


def template(name, type, properties):
    return {
        "template.yaml": f"Resources:\n  {name}:\n    Type: AWS::{type}\n    Properties: {json.dumps(properties)}\n"
    }


def function_in_template(address):
    value = {"Fn::Sub": address.replace("111111111111", "${AWS::AccountId}")}
    return template("api", "Lambda::Function", {"Environment": {"Variables": {"STORE_URL": value}}})


def terraform(*blocks):
    return {"infra/main.tf": PROVIDERS + "".join(blocks)}


def edges(imported, section="services", name="api"):
    caller = imported.finished.data[section][name]
    return {edge.get("to") or edge["on"]: edge for edge in caller.get("calls", []) + caller.get("depends_on", [])}


def notes(imported):
    return " ".join(remark.message for remark in imported.remarks)


DATABASE = terraform(resource("aws_db_instance.identifier"))
ALL_KINDS = terraform(*(resource(kind, f"store{index}") for index, kind in enumerate(ADDRESSES)))
EXAMPLES = [(f"store{index}", text) for index, texts in enumerate(ADDRESSES.values()) for text in texts]
pytestmark = pytest.mark.tier("ci")


def test_each_form_has_an_example():
    text = " ".join([*(text for _, text in EXAMPLES), *MEMBERS.values(), SQL_SERVER])
    types = {type for form in address_forms() for type in form.types}
    assert {address.form for address in cloud_addresses(text, types)} == set(address_forms())


@pytest.mark.parametrize(("name", "address"), EXAMPLES)
def test_an_address_leads_only_to_its_kind_of_resource(searched, name, address):
    imported = searched(ALL_KINDS | deployment(address))
    assert list(edges(imported)) == [name]
    assert "STORE_URL" not in notes(imported)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("seats", "old-seats"),
        ("seats-db", "seats-db2"),
        ("seats-db", "seats"),
        ("seats-db", "$(STAGE)seats-db"),
        ("eu-west-1", "eu-west-2"),
        ("euw1", "use1"),
        ("europe-west1", "us-east1"),
        ("shop", "other"),
        (".com", ".com.example.net"),
    ],
)
@pytest.mark.parametrize("workload", [deployment, function])
def test_another_name_region_project_or_domain_leads_nowhere(searched, workload, old, new):
    addresses = " ".join(text.replace(old, new) for _, text in EXAMPLES if old in text)
    assert not edges(searched(ALL_KINDS | workload(addresses)))


@pytest.mark.parametrize("workload", [deployment, chart, compose, function, task, function_in_template])
@pytest.mark.parametrize(("kind", "address"), [("aws_db_instance.identifier", HOST), ("aws_sqs_queue.name", QUEUE)])
def test_each_kind_of_workload_is_linked_in_the_same_region(searched, workload, kind, address):
    files = terraform(resource(kind))
    assert list(edges(searched(files | workload(address)))) == ["store"]
    assert not edges(searched(files | workload(address.replace("eu-west-1", "us-east-1"))))


@pytest.mark.parametrize(
    ("type", "key", "module", "input", "address"),
    [
        ("RDS::DBInstance", "DBInstanceIdentifier", "rds", "identifier", HOST),
        ("RDS::DBCluster", "DBClusterIdentifier", "rds-aurora", "name", f"seats-db.cluster-{RDS}"),
        ("RDS::DBProxy", "DBProxyName", "rds-proxy", "name", f"seats-db.proxy-{RDS}"),
        ("SQS::Queue", "QueueName", "sqs", "name", QUEUE),
        ("S3::Bucket", "BucketName", "s3-bucket", "bucket", "s3://seats-db"),
        (
            "ElastiCache::ReplicationGroup",
            "ReplicationGroupId",
            "elasticache",
            "replication_group_id",
            f"master.seats-db.c1.{CACHE}",
        ),
    ],
)
@pytest.mark.parametrize("is_module", [True, False])
def test_modules_and_templates_create_the_resource(searched, is_module, type, key, module, input, address):
    call = f'module "store" {{\nsource = "terraform-aws-modules/{module}/aws"\n{input} = "seats-db"\n}}\n'
    files = terraform(call) if is_module else template("store", type, {key: "seats-db"})
    assert len(edges(searched(files | deployment(address)))) == 1


def test_a_fifo_queue_has_its_ending(searched):
    files = terraform(
        'module "store" {\nsource = "terraform-aws-modules/sqs/aws"\nname = "seats-db"\nfifo_queue = true\n}'
    )
    assert edges(searched(files | deployment(f"{QUEUE}.fifo")))
    assert not edges(searched(files | deployment(QUEUE)))


@pytest.mark.parametrize(("service", "address"), MEMBERS.items())
def test_an_instance_leads_to_its_cluster(searched, service, address):
    cluster = f"aws_{service}_cluster"
    member = resource(f"{cluster}_instance.identifier", "one", f"cluster_identifier = {cluster}.store.id")
    files = terraform(f'resource "{cluster}" "store" {{}}\n', member)
    assert list(edges(searched(files | deployment(address)))) == ["store"]


@pytest.mark.parametrize(("rest", "expected"), [("Database=orders", ["orders"]), ("Database=other", []), ("", [])])
def test_a_server_leads_to_the_named_database(searched, rest, expected):
    databases = (
        f'resource "azurerm_mssql_database" "{name}" {{\nname = "{name}"\n'
        f"server_id = azurerm_mssql_server.store.id\n}}\n"
        for name in ("orders", "users")
    )
    files = terraform(resource("azurerm_mssql_server.name"), *databases)
    assert list(edges(searched(files | deployment(SQL_SERVER + rest)))) == expected


def test_an_ambiguous_name_is_only_noted(searched):
    twin = template("twin", "RDS::DBInstance", {"DBInstanceIdentifier": "seats-db"})
    imported = searched(DATABASE | twin | deployment(HOST))
    assert not edges(imported)
    assert "could refer to 'twin' or 'store'" in notes(imported)


def test_the_region_decides_between_equal_names(searched):
    kind = "aws_db_instance.identifier"
    files = terraform(resource(kind), resource(kind, "twin", 'region = "us-east-1"'))
    assert list(edges(searched(files | deployment(HOST)))) == ["store"]


def test_an_unknown_host_keeps_its_note(searched):
    assert "aren't defined in these files: STORE_URL in 'api'" in notes(searched(DATABASE | deployment(f"other.{RDS}")))


def test_only_a_caller_without_the_writer_is_a_reader(searched):
    files = terraform(resource("aws_rds_cluster.cluster_identifier"))
    writer, reader = ADDRESSES["aws_rds_cluster.cluster_identifier"]
    assert edges(searched(files | deployment(reader)))["store"]["access"] == "read"
    assert "access" not in edges(searched(files | deployment(f"{reader},{writer}")))["store"]


@pytest.mark.parametrize(
    ("workload", "edge"),
    [
        (pod({"args": ["--db", HOST]}), {"to": "store"}),
        (pod({}, initContainers=[variables(DB_HOST=HOST)]), {"on": "store", "phase": "startup"}),
        (pod(variables(METRICS_URL=HOST)), {"on": "store", "phase": "control", "required": False}),
        (pod(variables(NO_PROXY=HOST, DB_PASSWORD=HOST)), None),
    ],
)
def test_the_place_of_an_address_decides_the_edge(searched, workload, edge):
    assert edges(searched(DATABASE | {"k8s/api.yaml": workload})).get("store") == edge


@pytest.mark.parametrize(("line", "expected"), [(f"host={HOST}", ["store"]), (f"# host={HOST}", [])])
def test_a_mounted_file_counts_without_its_comments(searched, line, expected):
    config = f"---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\ndata: {{a.ini: '{line}'}}\n"
    workload = pod({}, volumes=[{"name": "a", "configMap": {"name": "a"}}])
    assert list(edges(searched(DATABASE | {"k8s/api.yaml": workload + config}))) == expected


def test_the_proxy_of_cloud_sql_leads_to_its_instance(searched):
    proxy = {
        "name": "sql",
        "image": "example/cloud-sql-proxy:2",
        "args": ["--private-ip", "shop:europe-west1:seats-db"],
    }
    imported = searched(terraform(resource("google_sql_database_instance.name")) | {"k8s/api.yaml": pod({}, proxy)})
    assert list(edges(imported)) == ["store"]
    assert "Cloud SQL proxy" not in notes(imported)


def test_a_volume_of_cloud_run_leads_to_its_instance(searched):
    volume = 'template {\nvolumes {\ncloud_sql_instance { instances = ["shop:europe-west1:seats-db"] }\n}\n}'
    service = f'resource "google_cloud_run_v2_service" "api" {{\n{volume}\n}}\n'
    assert list(edges(searched(terraform(resource("google_sql_database_instance.name"), service)))) == ["store"]


def test_an_external_name_needs_its_resource(searched):
    service = (
        f"apiVersion: v1\nkind: Service\nmetadata: {{name: pg}}\nspec: {{type: ExternalName, externalName: {HOST}}}\n"
    )
    imported = searched(DATABASE | deployment("pg") | {"k8s/pg.yaml": service})
    assert list(edges(imported)) == ["pg"]
    assert list(edges(imported, "externals", "pg")) == ["store"]


def test_the_files_of_an_application_choose_among_databases(searched):
    other = 'resource "aws_db_instance" "other" { identifier = "other" }\n'
    application = {
        "compose.prod.yaml": "services:\n  api:\n    build: api\n",
        "api/Dockerfile": 'FROM eclipse-temurin:21\nCMD ["java", "-jar", "api.jar"]\n',
        "api/build.gradle": "implementation 'org.springframework.boot:spring-boot-starter-data-jpa'\n"
        "runtimeOnly 'org.postgresql:postgresql'\n",
        "api/src/main/resources/application.properties": f"spring.datasource.url=jdbc:postgresql://{HOST}/a\n",
    }
    assert list(edges(searched(terraform(resource("aws_db_instance.identifier"), other) | application))) == ["store"]
