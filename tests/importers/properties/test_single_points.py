"""What drafts state so that single points of failure are found, and which of their calls are only guesses."""

import pytest
import yaml

from archlint.importers.importing import SourceRequest, import_sources
from archlint.manifest.origins import FROM_ADDRESS, RATE_ONLY


def pod(name, image, replicas=1, container=None, namespace="shop", **more):
    labels = {"app": name}
    spec = {"containers": [{"name": name, "image": image, **(container or {})}], **more}
    workload = {"replicas": replicas, "selector": {"matchLabels": labels}}
    workload["template"] = {"metadata": {"labels": labels}, "spec": spec}
    metadata = {"name": name, "namespace": namespace}
    return [
        {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": metadata, "spec": workload},
        {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": {"selector": labels}},
    ]


def env(**variables):
    return {"env": [{"name": name.replace("__", "."), "value": value} for name, value in variables.items()]}


def an_object(version, kind, name, **fields):
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "namespace": "shop"}, **fields}


@pytest.fixture
def cluster(searched):
    def draft(*objects, **files):
        text = "---\n".join(yaml.safe_dump(one) for one in objects)
        return searched({"k8s/all.yaml": text, **files}).finished.data

    return draft


def guessed(component):
    """Return the routes that less than the component's own address suggests."""
    origins = component.get("origins", {}).items()
    estimated = {route: origin for route, origin in origins if origin.startswith("estimated")}
    return [route for route, origin in estimated.items() if not origin.startswith((FROM_ADDRESS, RATE_ONLY))]


SHARED = {"envFrom": [{"configMapRef": {"name": "all"}}]}
SETTINGS = an_object("v1", "ConfigMap", "all", data={"PDF_URL": "http://pdf"})


@pytest.mark.parametrize(
    ("other_image", "own", "expected"),
    [("batch:1", {}, ["calls[pdf].to"]), ("web:1", {}, []), ("batch:1", env(RENDERER_URL="http://pdf"), [])],
)
def test_an_address_that_different_programs_share_is_a_guess(cluster, other_image, own, expected):
    web = pod("web", "web:1", container=SHARED | own)
    batch = pod("batch", other_image, container=SHARED)
    data = cluster(SETTINGS, *web, *batch, *pod("pdf", "pdf:1"))
    assert [call["to"] for call in data["services"]["web"]["calls"]] == ["pdf"]
    assert guessed(data["services"]["web"]) == expected


def test_an_env_file_of_different_programs_is_a_guess_unless_one_waits_for_the_target(searched):
    compose = """\
services:
  web: {image: web, env_file: all.env}
  batch: {image: batch, env_file: all.env, depends_on: [pdf]}
  pdf: {image: pdf}
  cron: {image: cron, env_file: all.env}
"""
    services = searched({"compose.yaml": compose, "all.env": "PDF_URL=http://pdf\n"}).finished.data["services"]
    assert [guessed(services[name]) for name in ("web", "batch")] == [["calls[pdf].to"], []]


@pytest.mark.parametrize(("variables", "expected"), [("{}", ["calls[Orders].to"]), ("{TABLE: !Ref Orders}", [])])
def test_a_permission_alone_is_a_guess(searched, variables, expected):
    template = f"""\
Transform: AWS::Serverless-2016-10-31
Resources:
  Orders: {{Type: AWS::Serverless::SimpleTable}}
  Reader:
    Type: AWS::Serverless::Function
    Properties:
      Environment: {{Variables: {variables}}}
      Policies: [DynamoDBReadPolicy: {{TableName: !Ref Orders}}]
"""
    assert guessed(searched({"template.yaml": template}).finished.data["services"]["Reader"]) == expected


def test_what_a_metrics_server_scrapes_is_not_needed(cluster):
    files = an_object("v1", "ConfigMap", "scrape", data={"a.yml": "scrape_configs: [{targets: ['gauge:9100']}]"})
    series = pod("series", "series:1", volumes=[{"name": "c", "configMap": {"name": "scrape"}}])
    data = cluster(files, *series, *pod("gauge", "gauge:1"))
    assert data["services"]["series"]["depends_on"] == [{"on": "gauge", "phase": "control", "required": False}]


@pytest.mark.parametrize("space", ["", "$(POD_NAMESPACE)", "${SPACE}", "shop"])
def test_an_unknown_namespace_does_not_lose_a_call(cluster, space):
    web = pod("web", "web:1", container=env(DB_HOST=f"db.{space}.svc.cluster.local"))
    assert cluster(*web, *pod("db", "postgres:17"))["services"]["web"]["calls"] == [{"to": "db"}]


def test_another_namespace_is_not_taken_for_the_own(cluster):
    web = pod("web", "web:1", container=env(DB_HOST="db.bank.svc.cluster.local"))
    assert "calls" not in cluster(*web, *pod("db", "postgres:17"))["services"]["web"]


@pytest.mark.parametrize(("sessions", "required"), [(":cookie_store", False), (":mem_cache_store", None)])
def test_the_cache_store_of_rails_is_not_needed_unless_it_holds_sessions(cluster, sessions, required):
    web = pod("web", "web:1", container=env(RAILS_ENV="production", MEMCACHE_SERVERS="pages:11211"))
    source = f"config.cache_store = :mem_cache_store\nconfig.session_store {sessions}\n"
    files = {"Gemfile": 'gem "rails"\n', "config/environments/production.rb": source}
    [call] = cluster(*web, *pod("pages", "memcached:1.6"), **files)["services"]["web"]["calls"]
    assert call.get("required") is required


def test_a_public_service_stays_an_entry_when_another_one_calls_it(cluster):
    paths = [{"path": f"/{name}", "backend": {"service": {"name": name}}} for name in ("web", "api")]
    ingress = an_object("networking.k8s.io/v1", "Ingress", "all", spec={"rules": [{"http": {"paths": paths}}]})
    data = cluster(ingress, *pod("web", "web:1", container=env(API_URL="http://api")), *pod("api", "api:1"))
    assert set(data["flows"]) == {"use-web", "use-api"}


def test_a_pod_that_is_pinned_to_a_node_has_that_host(cluster):
    data = cluster(*pod("web", "web:1", nodeSelector={"kubernetes.io/hostname": "n7"}), *pod("api", "api:1"))
    assert [data["services"][name].get("domains") for name in ("web", "api")] == [{"host": "n7"}, None]


def test_the_data_nodes_of_a_search_cluster_need_a_majority_of_its_masters(cluster):
    masters = pod("masters", "elasticsearch:8.15.0", 3, env(node__roles="master"))
    data = cluster(*masters, *pod("data", "elasticsearch:8.15.0", 2, env(node__roles="data,ingest")))
    assert [data["datastores"][name].get("replication") for name in ("data", "masters")] == [{"voters": 3}, None]


VELERO = an_object("velero.io/v1", "Schedule", "nightly", spec={"schedule": "0 1 * * *"})


@pytest.mark.parametrize(
    ("spec", "others", "files", "backup"),
    [
        ({}, [], {}, "none"),
        ({"plugins": [{"name": "barman-cloud.cloudnative-pg.io"}]}, [], {}, None),
        ({"backup": {"volumeSnapshot": {"className": "disks"}}}, [], {}, None),
        ({}, [VELERO], {}, None),
        ({}, [], {"ops/backup.sh": "pg_dump $URL\n"}, {"point_in_time": "none"}),
    ],
)
def test_a_backup_is_absent_only_where_it_would_have_to_stand(cluster, spec, others, files, backup):
    database = an_object("postgresql.cnpg.io/v1", "Cluster", "db", spec={"instances": 3, **spec})
    store = cluster(database, *others, **files)["datastores"]["db"]
    assert store.get("backup") == backup
    assert store.get("origins", {}).get("backup", "").startswith("default") == (backup == "none")


def test_a_packed_chart_with_a_fixed_primary_has_no_failover(searched):
    helmfile = """\
releases:
  - name: sql
    chart: https://charts.example.org/bitnami/mariadb-18.2.0.tgz
    values: [{architecture: replication}]
"""
    store = searched({"helmfile.yaml": helmfile}).finished.data["datastores"]["sql-mariadb"]
    assert (store["nodes"], store["failover"]) == (2, "none")


def test_machines_in_one_subnet_are_in_one_zone_whatever_its_name_is(searched):
    main = """\
data "aws_availability_zones" "all" {}
resource "aws_subnet" "inner" {
  count             = 2
  availability_zone = data.aws_availability_zones.all.names[count.index]
}
resource "aws_instance" "together" {
  count     = 2
  subnet_id = aws_subnet.inner[0].id
}
resource "aws_instance" "apart" {
  count     = 2
  subnet_id = aws_subnet.inner[count.index].id
}
"""
    services = searched({"main.tf": main}).finished.data["services"]
    assert [len(services[name].get("zones", ())) for name in ("together", "apart")] == [1, 0]


@pytest.mark.parametrize(
    ("block", "backup"), [("", "none"), ("backup_configuration { enabled = true }", {"every": "1d"})]
)
def test_cloud_sql_takes_no_backups_unless_it_is_told_to(searched, block, backup):
    settings = f"settings {{\n{block}\n}}"
    main = f'resource "google_sql_database_instance" "db" {{\n{settings}\n}}\n'
    assert searched({"main.tf": main}).finished.data["datastores"]["db"]["backup"] == backup


def test_where_no_file_shows_an_entry_the_objective_is_that_of_the_system(tmp_path):
    (tmp_path / "main.tf").write_text('resource "aws_db_instance" "db" {\n  engine = "postgres"\n}\n')
    imported = import_sources([SourceRequest("auto", (str(tmp_path),))], objective="99.9%")
    assert imported.finished.data["system"]["slo"] == {"availability": "99.9%"}
