"""A store's new image, version or mount passes if it is known to be safe, and blocks if it strands the data.

In the files of a case, `<old|new>` is the edit.
"""

from __future__ import annotations

import pytest

from tests.support.gate.running import FILES, codes, not_judged
from tests.support.gate.safeguards import change, compose, item, objects, resource, terraform

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

PG = "/var/lib/postgresql/data"
ES = "/usr/share/elasticsearch/data"
CLAIMS = "volumeClaimTemplates: [{metadata: {name: data}, spec: {resources: {requests: {storage: 9Gi}}}}]"
ECK = "elasticsearch.k8s.elastic.co/v1"


def service(image: str, target: str = "/data", setting: str = "", volume: str = "{}") -> dict[str, str]:
    return compose(
        f"restart: always\n    {setting}\n    volumes: ['data:{target}']\nvolumes: {{data: {volume}}}", image
    )


def pods(image: str, target: str = "/data", mount: str = "", more: str = "", pod: str = "") -> dict[str, str]:
    main = f"{{name: mail, image: '{image}', volumeMounts: [{{name: data, mountPath: {target}, {mount}}}]}}"
    template = f"template: {{metadata: {{labels: {{app: mail}}}}, spec: {{containers: [{main}, {more}], {pod}}}}}"
    return objects(
        item("StatefulSet", f"selector: {{matchLabels: {{app: mail}}}}\n  {template}\n  {CLAIMS}", "apps/v1")
    )


def overlay(entry: str) -> dict[str, str]:
    return pods("redis:7.4") | {
        "k8s/kustomization.yaml": f"resources: [mail.yaml]\nimages: [{{name: redis, {entry}}}]\n"
    }


def chart(tag: str) -> dict[str, str]:
    return {
        "chart/Chart.yaml": "apiVersion: v2\nname: mail\nversion: 1.0.0\n",
        "chart/values.yaml": f"tag: '{tag}'\n",
        "chart/templates/mail.yaml": pods("redis:{{ .Values.tag }}")["k8s/mail.yaml"],
    }


def task(image: str, more: str = "") -> dict[str, str]:
    mounts = 'mountPoints = [{ sourceVolume = "data", containerPath = "/data" }]'
    containers = f'container_definitions = jsonencode([{{ name = "db", image = "{image}", {more} {mounts} }}])'
    volume = 'volume {\nname = "data"\nefs_volume_configuration { file_system_id = "fs-1" }\n}'
    return terraform(resource("aws_ecs_task_definition", containers, volume))


def managed(type: str, *lines: str) -> dict[str, str]:
    return terraform(resource(type, *lines))


def rds_module(version: str) -> dict[str, str]:
    source = 'source = "terraform-aws-modules/rds/aws"\nversion = "6.0.0"'
    return terraform(f'module "db" {{\n{source}\nengine = "mysql"\nengine_version = "{version}"\n}}')


def stack(version: str) -> dict[str, str]:
    properties = f"{{Engine: mariadb, EngineVersion: '{version}'}}"
    return {"template.yaml": f"Resources:\n  Db:\n    Type: AWS::RDS::DBInstance\n    Properties: {properties}\n"}


def cnpg(tag: str) -> dict[str, str]:
    spec = f"instances: 3\n  storage: {{size: 9Gi}}\n  imageName: ghcr.io/cloudnative-pg/postgresql:{tag}"
    return objects(item("Cluster", spec, "postgresql.cnpg.io/v1"))


def eck(version: str) -> dict[str, str]:
    return objects(item("Elasticsearch", f"version: {version}\n  nodeSets: [{{name: a, count: 3, {CLAIMS}}}]", ECK))


def strimzi(version: str) -> dict[str, str]:
    return objects(item("Kafka", f"kafka: {{version: {version}, replicas: 3}}", "kafka.strimzi.io/v1beta2"))


def kamal(image: str) -> dict[str, str]:
    accessory = f"accessories:\n  db: {{image: '{image}', host: db.example.org}}\n"
    return {"config/deploy.yml": f"service: shop\nimage: acme/shop\nservers: [web.example.org]\n{accessory}"}


def second_service(setting: str) -> dict[str, str]:
    return compose(f"restart: always\n  db-backup:\n    image: postgres:<16|17>\n    restart: always\n    {setting}")


def cron_job() -> dict[str, str]:
    pod = "{containers: [{name: a, image: 'postgres:<17|16>', command: [vacuumdb]}]}"
    return objects(
        item("CronJob", f"schedule: '@daily'\n  jobTemplate: {{spec: {{template: {{spec: {pod}}}}}}}", "batch/v1")
    )


def release(name: str, values: str) -> dict[str, str]:
    source = "sourceRef: {kind: HelmRepository, name: bitnami}"
    spec = f"chart: {{spec: {{chart: {name}, version: 16.0.0, {source}}}}}\n  values: {{{values}}}"
    return objects(item("HelmRelease", spec, "helm.toolkit.fluxcd.io/v2"))


def two_clusters(image: str) -> dict[str, str]:
    images = {"eu": "redis:7.4", "us": image}
    return {f"clusters/prod-{region}/mail.yaml": pods(images[region])["k8s/mail.yaml"] for region in images}


def members(second: str) -> dict[str, str]:
    nodes = (
        f"  es0{number}:\n    image: elasticsearch:{tag}\n    restart: always\n    volumes: ['data{number}:{ES}']\n"
        f"    environment: {{cluster.name: shop, discovery.seed_hosts: 'es01,es02'}}\n"
        for number, tag in ((1, "8.19.1"), (2, second))
    )
    return {"compose.prod.yaml": f"services:\n{''.join(nodes)}volumes: {{data1: {{}}, data2: {{}}}}\n"}


BLOCKED = {
    "one member of a cluster": ("CHG001", members("<8.19.1|8.19.0>")),
    "in a second cluster": ("CHG001", two_clusters("redis:<7.4|7.2>")),
    "a subpath in Compose": (
        "CHG001",
        compose(
            "volumes: [{type: volume, source: data, target: /data, volume: {subpath: <a|b>}}]\nvolumes: {data: {}}",
            "redis:7.4",
        ),
    ),
    "an older Elasticsearch": ("CHG001", service("elasticsearch:<8.17.0|8.15.0>", ES)),
    "an older RDB version": ("CHG001", pods("redis:<8.0|6.2>")),
    "through .env": ("CHG001", service("redis:${TAG}") | {".env": "TAG=<7.4|7.2>\n"}),
    "Valkey after Redis 7.4": ("CHG001", service("<redis:7.4|valkey/valkey:8>", setting="command: --appendonly yes")),
    "in Kustomize": ("CHG001", overlay("newTag: '<7.4|7.2>'")),
    "in a chart": ("CHG001", chart("<7.4|7.2>")),
    "in ECS": ("CHG001", task("redis:<7.4|7.2>")),
    "by an operator": ("CHG001", eck("<8.17.0|8.15.0>")),
    "a cache leaves Bitnami": ("CHG001", service("<bitnami/|>redis:7.2", "/bitnami/redis/data")),
    "a broker leaves Bitnami": ("CHG001", pods("<bitnamilegacy/|>rabbitmq:3.13", "/bitnami/rabbitmq/mnesia")),
    "to Bitnami": ("OPS015", service("<postgres:17|bitnamilegacy/postgresql:17>", PG)),
    "to timescaledb-ha": ("OPS015", pods("<postgres:17|timescale/timescaledb-ha:pg17>", PG)),
    "the path of 18": ("CHG001", service("postgres:<17|18>", PG, "command: postgres -c max_connections=200")),
    "the path of 18 with pgvector": ("CHG001", pods("pgvector/pgvector:pg<17|18>", PG)),
    "another subPath": ("CHG001", pods("postgres:17", PG, "subPath: <a|b>")),
    "a first subPath": ("CHG001", pods("mongo:7.0", "/data/db", "<|subPath: a>")),
    "a volume in memory": ("OPS015", service("postgres:17", PG, volume="{<|driver_opts: {type: tmpfs}>}")),
    "a broker's host folder": ("CHG001", compose("volumes: ['/srv/<a|b>:/var/lib/rabbitmq']", "rabbitmq:4.1")),
}
INCOMPLETE = {
    "a remote chart's tag": release("redis", "image: {tag: <7.4.1|7.2.4>}"),
    "a remote chart's first tag": release("postgresql", "<|image: {tag: 17.2.0}>"),
    "a remote chart's repository": release("postgresql", "<|image: {repository: postgres}>"),
    "a repackaged image": pods("percona/percona-xtradb-cluster:<8.0.36|8.4.0>"),
    "a major version": service("postgres:<16|17>", PG),
    "18 with its own PGDATA": service("postgres:<17|18>", PG, f"environment: {{PGDATA: {PG}}}"),
    "the revert of a major version": pods("postgres:<17|16>", PG),
    "a downgrade without a volume": compose("restart: always", "redis:<8.0|6.2>"),
    "a downgrade without snapshots": service("redis:<8.0|6.2>", setting="command: [redis-server, --save, '']"),
    "Valkey after Redis 7.2": service("<redis:7.2|valkey/valkey:8>"),
    "to an unknown image": pods("<redis:7.2|acme/keeper:1>"),
    "from an unknown image": pods("<acme/keeper:1|redis:7.2>"),
    "to an unknown tag": service("redis:<7.2|${TAG}>"),
    "in an unknown registry": service("${REGISTRY}/redis:<7.4|7.2>"),
    "a sidecar that is a store": pods("shop/mail:1", more="{name: cache, image: 'redis:<7.2|8.0>'}"),
    "the repair for lost+found": pods("postgres:17", PG, "<|subPath: pgdata>"),
    "a subPath where the data path is unknown": pods("apache/kafka:3.9.0", mount="subPath: <a|b>"),
    "another image in Kustomize": overlay("newName: <redis|eqalpha/keydb>"),
    "CloudNativePG": cnpg("<16.4|17.2>"),
    "Strimzi": strimzi("<3.9.0|3.8.0>"),
    "Kamal": kamal("mysql:<8.0|8.4>"),
    "ECS": task("redis:<7.4|8.0>"),
    "RDS": managed("aws_db_instance", 'engine = "postgres"', 'engine_version = "<16.4|16.3>"'),
    "an RDS module": rds_module("<8.0.40|8.4.3>"),
    "CloudFormation": stack("<10.6|10.11>"),
    "Cloud SQL": managed("google_sql_database_instance", 'database_version = "MYSQL_8_<0|4>"'),
    "Azure": managed("azurerm_postgresql_flexible_server", 'version = "<15|16>"'),
    "MSK": managed("aws_msk_cluster", 'kafka_version = "<3.6.0|3.5.1>"'),
    "OpenSearch": managed("aws_opensearch_domain", 'engine_version = "<Elasticsearch_7.10|OpenSearch_1.3>"'),
    "a global cluster": managed("aws_rds_global_cluster", 'engine_version = "<15.4|16.4>"'),
}
PASSED = {
    "a remote chart's copy of its image": release("redis", "image: {repository: bitnami<|legacy>/redis}"),
    "a remote chart's patch": release("redis", "image: {repository: bitnamilegacy/redis, tag: <7.4.1|7.4.2>}"),
    "a program named after a store": pods("acme/kafka-to-s3:<2.0|1.0>"),
    "a minor upgrade": service("postgres:<17|17.6@sha256:aa>", PG),
    "a mirror": pods("<|mirror.example.org/library/>postgres:17", PG),
    "the copy of a withdrawn image": service("bitnami<|legacy>/postgresql:17.6.0", "/bitnami/postgresql"),
    "an application": {"compose.prod.yaml": "services: {web: {image: 'a/b:<2|1>'}}"},
    "an exporter": pods("redis:7.2", more="{name: metrics, image: 'oliver006/redis_exporter:<v1.6|v0.9>'}"),
    "a sidecar's script": pods("postgres:16", PG, more="{name: b, image: 'postgres:<16|17>', command: [/copy.sh]}"),
    "an init container": pods("redis:7.2", pod="initContainers: [{name: a, image: 'postgres:<17|16>'}]"),
    "a CronJob": cron_job(),
    "a backup service": second_service("entrypoint: /backup.sh"),
    "a dump in a loop": second_service("command: sh -c 'while true; do pg_dump -h db; sleep 9; done'"),
    "a one-off ECS task": task("postgres:<16|17>", 'command = ["psql"],'),
    "a chart's minor upgrade": chart("<7.2|7.4>"),
    "CloudNativePG": cnpg("<16.4|16.6>"),
    "ECK": eck("<8.17.0|8.19.0>"),
    "Kamal": kamal("mysql:<8.0.36|8.0.40>"),
    "an RDS module": rds_module("<8.0.36|8.0.40>"),
    "CloudFormation": stack("<10.6.18|10.6.20>"),
    "an ignored version": managed(
        "aws_db_instance", 'engine_version = "<15|16>"', "lifecycle { ignore_changes = [engine_version] }"
    ),
}


@pytest.mark.parametrize("case", BLOCKED)
def test_stranded_data_blocks_once_and_fixes_nothing(gate, case):
    code, files = BLOCKED[case]
    change(files)
    found = codes(gate(*FILES))
    assert [other for other in found if other in ("CHG001", "CHG009", "OPS015")] == [code]
    assert not gate.report["since"]["fixed"]


@pytest.mark.parametrize("case", INCOMPLETE)
def test_what_is_not_known_to_be_safe_is_incomplete_and_fixes_nothing(gate, case):
    change(INCOMPLETE[case])
    assert not gate(*FILES, "--block", "CHG,OPS015")
    assert "CHG008" in codes(gate.report["findings"])
    assert not_judged(gate.report)
    assert not gate.report["since"]["fixed"]


@pytest.mark.parametrize("case", PASSED)
def test_an_ordinary_edit_passes(gate, case):
    change(PASSED[case])
    assert not gate(*FILES)
    assert not not_judged(gate.report)
