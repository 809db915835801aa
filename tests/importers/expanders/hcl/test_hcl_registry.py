"""Modules of the registry, drafted from their inputs."""

from __future__ import annotations

import json
from importlib.resources import files
from pathlib import Path

import pytest
import yaml

from archlint.importers.expanders.hcl.language.parsing import parse
from archlint.importers.expanders.hcl.sources import our_modules

AWS = "terraform-aws-modules/%s/aws"


def call(name: str, source: str, inputs: str = "") -> str:
    return f'module "{name}" {{\n  source = "{source}"\n  ' + inputs.replace("; ", "\n  ") + "\n}\n"


def test_our_data_has_no_syntax_error():
    texts = [
        data.read_text("utf-8") for data in files("archlint.knowledge.modules").iterdir() if data.name.endswith(".hcl")
    ]
    assert [parse(text)[1] for text in texts] == [None] * 5


def test_each_known_module_can_be_called_without_inputs(searched):
    imported = searched({"main.tf": "".join(call(f"m{at}", source) for at, source in enumerate(our_modules("known")))})
    assert imported.inventory.of("unread") == []


@pytest.mark.parametrize(
    ("source", "inputs", "section", "expected"),
    [
        (
            AWS % "rds",
            'engine = "postgres"; multi_az = true; instance_class = "db.r6g.large"',
            "datastores",
            {"nodes": 2, "backup": "none", "settings": {"tier": "multi-az", "instance_class": "db.r6g.large"}},
        ),
        ("git::https://github.com/terraform-aws-modules/terraform-aws-rds.git?ref=v6", "", "datastores", {"nodes": 1}),
        (AWS % "rds", "multi_az = var.unknown", "datastores", {"nodes": None}),
        (
            AWS % "rds-aurora",
            'engine = "aurora-mysql"; instances = { a = {}, b = {} }',
            "datastores",
            {"nodes": 2, "mode": "mysql"},
        ),
        (
            AWS % "elasticache",
            "cluster_mode_enabled = true; num_node_groups = 2; replicas_per_node_group = 1",
            "caches",
            {"nodes": 4, "shards": 2},
        ),
        (AWS % "dynamodb-table", 'hash_key = "id"', "datastores", {"mode": "on-demand", "partition_key": "id"}),
        (AWS % "s3-bucket", "versioning = { enabled = true }", "datastores", {"settings": {"versioning": "enabled"}}),
        (
            AWS % "eks",
            "eks_managed_node_groups = { a = { min_size = 2 }, b = {} }",
            "services",
            {"replicas": {"min": 3, "max": 6}},
        ),
        (
            AWS % "autoscaling",
            'min_size = 2; max_size = 2; instance_type = "c7g.large"',
            "services",
            {"replicas": 2, "settings": {"instance_type": "c7g.large"}},
        ),
        (
            AWS % "ecs",
            "services = { orders = { desired_count = 3, enable_autoscaling = false } }",
            "services",
            {"replicas": 3},
        ),
        ("cloudposse/rds-cluster/aws", 'engine = "aurora-postgresql"', "datastores", {"nodes": 2}),
        ("cloudposse/elasticache-redis/aws", "cluster_size = 3", "caches", {"nodes": 3}),
        ("GoogleCloudPlatform/sql-db/google//modules/postgresql", "", "datastores", {"nodes": 1, "backup": "none"}),
        ("terraform-google-modules/sql-db/google//modules/mysql", "", "datastores", {"nodes": 2}),
        ("terraform-google-modules/memorystore/google", "", "caches", {"nodes": 2}),
        (
            "terraform-google-modules/kubernetes-engine/google",
            'region = "europe-west1"; node_pools = [{ max_count = 4 }]',
            "services",
            {"replicas": {"min": 3, "max": 12}},
        ),
        ("Azure/aks/azurerm", "", "services", {"replicas": 2}),
        (
            "Azure/avm-res-dbforpostgresql-flexibleserver/azurerm",
            "high_availability = null",
            "datastores",
            {"nodes": 1},
        ),
    ],
)
def test_a_module_is_drafted_from_its_inputs_and_defaults(searched, source, inputs, section, expected):
    drafted = searched({"main.tf": call("orders", source, inputs)}).finished.data[section]
    assert list(drafted) == ["orders"]
    assert {key: drafted["orders"].get(key) for key in expected} == expected


def test_modules_are_linked_by_their_outputs_and_findings_stand_at_the_call(searched):
    service = (
        'load_balancer = { a = { target_group_arn = module.edge.target_groups["web"].arn } }; '
        'container_definitions = { a = { environment = [{ name = "DB", value = module.orders.db_instance_address }] } }'
    )
    text = (
        call("orders", AWS % "rds", "backup_retention_period = 0")
        + call("edge", AWS % "alb", "target_groups = { web = {} }")
        + call("shop", AWS % "ecs" + "//modules/service", service)
        + call("mails", AWS % "sqs", 'name = "mails"; create_dlq = true; visibility_timeout_seconds = 40')
        + call("mailer", AWS % "lambda", "event_source_mapping = { a = { event_source_arn = module.mails.queue_arn } }")
    )
    imported = searched({"main.tf": text})
    data = imported.finished.data
    origins = imported.finished.origins
    assert data["clients"]["outside"]["calls"] == [{"to": "shop", "through": ["edge"]}]
    assert data["services"]["shop"]["calls"] == [{"to": "orders"}]
    (consumed,) = data["services"]["mailer"]["consumes"]
    assert consumed == {
        "from": "mails/mails",
        "lease": "40s",
        "batch": 10,
        "repeats": "batch",
        "max_deliveries": 5,
        "dead_letter": "mails-dlq/mails-dlq",
    }
    assert [str(origins["datastores", "orders", key]) for key in ("nodes", "backup")] == ["main.tf:1", "main.tf:3"]


@pytest.mark.parametrize(
    ("name", "inputs", "section", "expected"),
    [
        ("ecs", "desired_count = 2", "services", {"replicas": 2, "deploy": None}),
        ("ecs-service", "min_capacity = 2; max_capacity = 5", "services", {"replicas": {"min": 2, "max": 5}}),
        ("ecs", 'service_name = "orders"', "services", {"replicas": None}),
        ("fargate", 'image = "shop"', "services", {"replicas": None}),
        ("lambda", "", "services", {"technology": "lambda", "settings": None}),
        ("rds", "", "datastores", {"nodes": None, "backup": None}),
        ("rds", "multi_az = false; backup_retention_period = 0", "datastores", {"nodes": 1, "backup": "none"}),
        ("rds", 'engine = "aurora-mysql"; instances = 3', "datastores", {"nodes": 3, "technology": "aurora"}),
        (
            "sqs",
            "",
            "brokers",
            {"settings": dict.fromkeys(("MessageRetentionPeriod", "VisibilityTimeout", "maxReceiveCount"), "unknown")},
        ),
        ("aks/application", "replicas = 4", "services", {"replicas": 4, "technology": None}),
        ("aks/postgres", "", "datastores", {"technology": "postgresql", "nodes": None}),
    ],
)
def test_a_module_that_is_elsewhere_is_drafted_from_usual_inputs_without_defaults(
    searched, name, inputs, section, expected
):
    imported = searched({"main.tf": call("orders", f"github.com/acme/library//{name}?ref=v1", inputs)})
    drafted = imported.finished.data[section]
    assert list(drafted) == ["orders"]
    assert {key: drafted["orders"].get(key) for key in expected} == expected
    assert [entry.reason for entry in imported.inventory.of("unread")] == ["module 'orders' is not in this repository"]


@pytest.mark.parametrize(
    "source",
    [
        "git::github.com/acme/terraform-aws-ecs-service.git//modules/service?ref=v3",
        "acme/ecs/aws//modules/service",
        "github.com/acme/library//aws/ecs/service",
        "./empty-submodule/generic_ecs",
    ],
)
def test_what_holds_a_module_is_part_of_its_name(searched, source):
    text = call("orders", source, "desired_task_count = 3; task_definition_arn = module.task.arn")
    text += call(
        "task",
        "github.com/acme/terraform-aws-ecs-service//modules/task_definition",
        'container_definitions = [{ environment = [{ name = "TABLE", value = aws_dynamodb_table.carts.name }] }]',
    )
    text += 'resource "aws_dynamodb_table" "carts" { name = "carts" }'
    services = searched({"main.tf": text}).finished.data["services"]
    origins = {"calls[carts].to": "estimated from an address, by main.tf:10"}
    assert services == {"orders": {"technology": "ecs", "replicas": 3, "calls": [{"to": "carts"}], "origins": origins}}


@pytest.mark.parametrize(
    "name",
    ["ecs", "ecs-service/autoscaling", "ecs-cluster", "rds-alarms", "lambda-layer", "service-account", "link-service"],
)
def test_a_name_that_shows_no_component_gives_none(searched, name):
    assert searched({"main.tf": call("orders", f"github.com/acme/library//{name}", 'name = "orders"')}).components == 0


def test_each_stand_in_with_resources_has_calls_to_compare_it_on():
    calls = yaml.safe_load((Path(__file__).parents[4] / "tools" / "stand_ins.yaml").read_text("utf-8"))
    known = our_modules("known")
    assert {known[source] for source in calls} == {module for module in known.values() if module.blocks}


def test_a_standby_of_mysql_switches_its_backups_on(searched):
    source = "terraform-google-modules/sql-db/google//modules/mysql"
    text = call("tickets", source) + call("scratch", source, 'availability_type = "ZONAL"')
    stores = searched({"main.tf": text}).finished.data["datastores"]
    backups = {name: store["backup"] for name, store in stores.items()}
    assert backups == {"tickets": {"every": "1d", "point_in_time": "5m", "retention": "8d"}, "scratch": "none"}


def test_a_stand_in_stays_where_the_installed_module_has_only_azapi(searched):
    source = "Azure/avm-res-storage-storageaccount/azurerm"
    record = {"Key": "invoices", "Source": source, "Dir": ".terraform/modules/invoices"}
    installed = {
        ".terraform/modules/modules.json": json.dumps({"Modules": [record]}),
        ".terraform/modules/invoices/main.tf": 'resource "azapi_resource" "this" {}',
    }
    assert list(searched({"main.tf": call("invoices", source), **installed}).finished.data["datastores"]) == [
        "invoices"
    ]


def test_a_label_in_an_installed_module_does_not_rename_a_component(searched):
    files = {"main.tf": call("table", AWS % "dynamodb-table", 'name = "invoices"')}
    before = list(searched(files).finished.data["datastores"])
    record = {"Key": "table", "Source": AWS % "dynamodb-table", "Dir": ".terraform/modules/table"}
    files[".terraform/modules/modules.json"] = json.dumps({"Modules": [record]})
    files[".terraform/modules/table/main.tf"] = 'resource "aws_dynamodb_table" "autoscaled" { name = var.name }'
    assert before == list(searched(files).finished.data["datastores"]) == ["invoices"]
