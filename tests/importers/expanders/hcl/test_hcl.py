"""Terraform as HCL: root modules, variable files, modules, places and names."""

from __future__ import annotations

import datetime
import json

import pytest

from archlint.engine.request import Request
from archlint.importers.expanders.hcl.undrafted import is_undrafted
from archlint.importers.importing import SourceRequest
from archlint.importers.sources.cloud.drafting import RELATIONS
from archlint.queries.drafted import check_from

CACHE = """
variable "nodes" { default = 1 }
resource "aws_elasticache_replication_group" "sessions" {
  num_cache_clusters = var.nodes
}
"""
UNNAMED = CACHE.replace('"sessions"', '"this"')
BACKEND = 'terraform {\n  backend "s3" { key = "%s" }\n}\n'


def nodes_of(imported):
    return {name: cache.get("nodes") for name, cache in imported.finished.data.get("caches", {}).items()}


def place_of(imported, *path):
    return str(imported.finished.origins[path])


def unread_of(imported):
    return [(entry.path, entry.form, entry.reason) for entry in imported.inventory.of("unread")]


@pytest.mark.parametrize(
    ("files", "place"),
    [
        ({}, "app/main.tf:2"),
        ({"app/terraform.tfvars": "nodes = 3"}, "app/terraform.tfvars:1"),
        ({"app/terraform.tfvars": "nodes = 2", "app/a.auto.tfvars.json": '{\n"nodes": 3}'}, "app/a.auto.tfvars.json:2"),
        ({"app/prod.tfvars": "\nnodes = 3", "app/dev.tfvars": "nodes = 2"}, "app/prod.tfvars:2"),
        ({"app/env/prd/terraform.tfvars": "nodes = 3", "app/env/uat/terraform.tfvars": "nodes = 2"}, "app/env/prd/"),
        ({"vars/production.tfvars": "nodes = 3", "vars/common.tfvars": "nodes = 2"}, "vars/production.tfvars:1"),
        ({"production.tfvars": 'other = ""', "common.tfvars": "nodes = 3"}, "common.tfvars:1"),
        (
            {
                "vars/prod/app.tfvars": "nodes = 3",
                "vars/prod/db.tfvars": "nodes = 2",
                "db/main.tf": 'resource "a" "b" {}',
            },
            "vars/prod/app.",
        ),
        ({"app/staging.tfvars": "nodes = 2", "app/prod.backend.tfvars": "nodes = 2"}, "app/main.tf:2"),
    ],
)
def test_a_value_comes_from_the_variable_files_of_production_and_stands_there(searched, files, place):
    imported = searched({"app/main.tf": CACHE, **files})
    assert nodes_of(imported) == {"sessions": 1 if place.startswith("app/main.tf") else 3}
    assert place_of(imported, "caches", "sessions", "nodes").startswith(place)


def test_a_person_chooses_another_environment_or_file(searched):
    files = {"main.tf": CACHE, "prod.tfvars": "nodes = 3", "staging.tfvars": "nodes = 2", "other/x.txt": "nodes = 5"}
    assert nodes_of(searched(files, environment="staging")) == {"sessions": 2}
    assert nodes_of(searched(files, var_files=("other/x.txt",))) == {"sessions": 5}


def test_defaults_are_unknown_where_atmos_sets_the_variables(searched):
    imported = searched({"components/cache/main.tf": CACHE, "atmos.yaml": "stacks: {base_path: stacks}"})
    assert nodes_of(imported) == {"sessions": None}
    assert [path for path, _, _ in unread_of(imported)] == ["atmos.yaml"]


def test_a_variable_file_that_cannot_be_read_makes_defaults_unknown(searched):
    imported = searched({"main.tf": CACHE, "prod.tfvars": "\0GITCRYPT\0"})
    assert nodes_of(imported) == {"sessions": None}
    assert unread_of(imported) == [("prod.tfvars", "variable file", "the file is encrypted")]


@pytest.mark.parametrize(
    ("declared", "key"),
    [
        ("", "terraform.workspace"),
        ('variable "env" {}', "var.env"),
        ('variable "stage" { default = "dev" }', "var.stage"),
    ],
)
def test_what_names_the_environment_is_production_as_the_files_spell_it(searched, declared, key):
    sizes = "locals {\n  nodes = { dev = 1, prd = 4 }\n}\n"
    imported = searched({"main.tf": f"{sizes}{declared}" + CACHE.replace("var.nodes", f"local.nodes[{key}]")})
    assert nodes_of(imported) == {"sessions": 4}
    assert place_of(imported, "caches", "sessions", "nodes") == "main.tf:2"
    assert imported.inventory.environments == ("prd",)


def test_roots_do_not_melt_and_are_named_by_what_tells_them_apart(searched):
    call = 'module "cache" {\n  source = "../../../modules/cache"\n  nodes = %d\n}\n'
    imported = searched(
        {
            "modules/cache/main.tf": UNNAMED,
            "modules/spare/main.tf": CACHE,
            "live/prod/billing/main.tf": BACKEND % "a" + call % 2,
            "live/prod/search/main.tf": call % 3,
            "live/staging/billing/main.tf": call % 1,
            "live/training/billing/main.tf": call % 1,
        }
    )
    assert nodes_of(imported) == {"billing": 2, "search": 3}
    assert place_of(imported, "caches", "search", "nodes") == "live/prod/search/main.tf:3"
    assert set(imported.inventory.other_environments) == {"staging", "training"}
    assert [entry.path for entry in imported.inventory.of("unused")] == ["modules/spare"]


def test_regions_are_twins_only_if_they_deploy_the_same(searched):
    queue = 'resource "aws_sqs_queue" "mails" {}'
    imported = searched(
        {"prod/eu-west-1/main.tf": CACHE, "prod/us-west-2/main.tf": CACHE, "prod/us-east-1/a.tf": queue}
    )
    assert nodes_of(imported) == {"sessions": 1}
    assert list(imported.finished.data["brokers"]) == ["mails"]


def test_a_repository_of_one_module_is_read_with_its_defaults(searched):
    example = 'module "it" {\n  source = "../.."\n  nodes = 9\n}\n'
    assert nodes_of(searched({"main.tf": CACHE, "examples/big/main.tf": example})) == {"sessions": 1}


def test_json_tofu_and_override_files(searched):
    group = {"num_cache_clusters": "${var.nodes + 1}"}
    as_json = json.dumps({"resource": {"aws_elasticache_replication_group": {"limits": group}}})
    files = {"a.tf": CACHE.replace("sessions", "old"), "a.tofu": CACHE, "b.tf.json": as_json}
    assert nodes_of(searched({**files, "override.tf": 'variable "nodes" { default = 2 }'})) == {
        "sessions": 2,
        "limits": 3,
    }


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_files_as_people_save_them(searched, tmp_path, encoding):
    text = "# Größe\n" + CACHE.replace("var.nodes", "<<-EOT\n\t\t${var.nodes + 1}\n\t\tEOT")
    (tmp_path / "main.tf").write_bytes(text.replace("\n", "\r\n").encode(encoding))
    imported = searched({})
    assert nodes_of(imported) == {"sessions": 2}
    assert place_of(imported, "caches", "sessions", "nodes") == "main.tf:5"


def test_a_syntax_error_costs_its_block_and_is_named(searched):
    broken = 'resource "aws_db_instance" "orders" {\n  engine = "postgres"\n  multi_az = = true\n}\n'
    imported = searched({"cache.tf": CACHE, "db.tf": broken})
    assert nodes_of(imported) == {"sessions": 1}
    assert "nodes" not in imported.finished.data["datastores"]["orders"]
    assert unread_of(imported) == [("db.tf", "Terraform file", "it has a syntax error on line 3")]


@pytest.mark.parametrize(
    ("attributes", "nodes", "backup"),
    [
        ("", 1, "none"),
        ("multi_az = null", 1, "none"),
        ("multi_az = var.x\nbackup_retention_period = var.x", None, None),
    ],
)
def test_what_is_left_out_has_its_default_and_what_is_unknown_has_none(searched, attributes, nodes, backup):
    text = f'variable "x" {{}}\nresource "aws_db_instance" "orders" {{\nengine = "postgres"\n{attributes}\n}}'
    orders = searched({"main.tf": text}).finished.data["datastores"]["orders"]
    assert (orders.get("nodes"), orders.get("backup")) == (nodes, backup)


@pytest.mark.parametrize(("count", "expected"), [("3", 3), ("var.x", None), ("var.x ? 1 : 0", None)])
def test_an_unknown_count_is_neither_none_nor_one(searched, count, expected):
    text = f"""
    variable "x" {{}}
    resource "aws_instance" "web" {{
      count         = {count}
      instance_type = "m7g.large"
    }}
    resource "aws_instance" "off" {{ count = 0 }}
    resource "aws_rds_cluster" "orders" {{ engine = "aurora-postgresql" }}
    resource "aws_rds_cluster_instance" "orders" {{
      count              = {count}
      cluster_identifier = aws_rds_cluster.orders.id
    }}
    """
    data = searched({"main.tf": text}).finished.data
    assert list(data["services"]) == ["web"]
    assert data["services"]["web"]["settings"] == {"instance_type": "m7g.large"}
    assert (data["services"]["web"].get("replicas"), data["datastores"]["orders"].get("nodes")) == (expected, expected)


def test_for_each_and_dynamic_blocks_pair_each_instance_with_its_own(searched):
    text = """
    resource "aws_sqs_queue" "work" { for_each = toset(["mail", "sms"]) }
    resource "aws_lambda_function" "sender" {
      for_each = aws_sqs_queue.work
      dynamic "environment" {
        for_each = each.key == "mail" ? [each.value] : []
        iterator = queue
        content { variables = { QUEUE = queue.value.url } }
      }
    }
    """
    services = searched({"main.tf": text}).finished.data["services"]
    assert services["sender-mail"]["depends_on"] == [{"on": "work-mail"}]
    assert "depends_on" not in services["sender-sms"]


@pytest.mark.parametrize(
    "definitions",
    [
        'jsonencode([{ environment = [{ name = "CACHE", value = "redis://${local.host}:6379" }] }])',
        'templatefile("${path.module}/task.tftpl", { host = local.host, cpu = data.a.b.cpu })',
        "jsonencode([{ secrets = [{ valueFrom = aws_ssm_parameter.url.arn }] }])",
    ],
)
def test_dependencies_pass_through_outputs_remote_state_and_task_definitions(searched, definitions):
    output = 'output "host" { value = aws_elasticache_replication_group.sessions.primary_endpoint_address }'
    app = f"""
    data "terraform_remote_state" "stores" {{ config = {{ key = "stores.tfstate" }} }}
    locals {{ host = data.terraform_remote_state.stores.outputs.host }}
    resource "aws_ssm_parameter" "url" {{ value = sensitive(local.host) }}
    resource "aws_ecs_task_definition" "api" {{ container_definitions = {definitions} }}
    resource "aws_ecs_service" "api" {{ task_definition = aws_ecs_task_definition.api.arn }}
    """
    template = '[{"cpu": ${cpu}, "environment": [{"name": "CACHE", "value": "${host}"}]}]'
    files = {
        "stores/main.tf": BACKEND % "stores.tfstate" + CACHE + output,
        "app/main.tf": app,
        "app/task.tftpl": template,
    }
    assert searched(files).finished.data["services"]["api"]["calls"] == [{"to": "sessions"}]


def test_what_runs_and_cannot_be_drafted_is_recorded(searched):
    text = """
    module "mailer" { source = "git::https://git.example.com/acme/modules.git//lambda?ref=v3" }
    module "group" { source = "terraform-aws-modules/security-group/aws" }
    module "role" { source = "github.com/acme/modules//gh_oidc_role?ref=v1" }
    module "tags" { source = "acme/tags/aws" }
    module "rotator" { source = "acme/secret-rotation-lambda/aws" }
    resource "docker_container" "api" {}
    resource "kubernetes_replication_controller_v1" "web" {}
    resource "kubernetes_namespace" "web" {}
    resource "pagerduty_service" "web" {}
    """
    assert [reason for _, _, reason in unread_of(searched({"main.tf": text}))] == [
        "module 'mailer' is not in this repository",
        "module 'rotator' is not in this repository",
        "archlint doesn't support `docker_container`",
        "archlint doesn't support `kubernetes_replication_controller_v1`",
    ]


@pytest.mark.parametrize("path", ["infra/plan.json", "plan.json"])
def test_a_plan_wins_over_the_hcl_that_it_was_made_from(searched, path):
    planned = {"type": "aws_elasticache_replication_group", "name": "sessions", "values": {"num_cache_clusters": 5}}
    plan = {
        "format_version": "1.2",
        "terraform_version": "1.9.0",
        "planned_values": {"root_module": {"resources": [planned]}},
    }
    files = {"infra/main.tf": CACHE, "other/main.tf": CACHE.replace("sessions", "limits"), path: json.dumps(plan)}
    assert nodes_of(searched(files)) == {"sessions": 5, "limits": 1}


@pytest.mark.parametrize(
    ("line", "is_ignored"),
    [
        ("days = 0", False),
        ("days = 0 # archlint: ignore[OPS010] rebuilt every night", True),
        ("// archlint: ignore[OPS010] rebuilt every night\ndays = 0", True),
        ('note = " // archlint: ignore[OPS010] only a text"\ndays = 0', False),
    ],
)
def test_ignore_comments_work_where_the_finding_stands(searched, line, is_ignored):
    text = 'variable "days" {}\nresource "aws_db_instance" "orders" {\n  backup_retention_period = var.days\n}\n'
    searched({"main.tf": text, "prod.tfvars": f"{line}\n"})
    report, _ = check_from([SourceRequest("terraform", (".",))], Request(today=datetime.date(2026, 11, 15)))
    files = [finding.file for finding in report.unsuppressed if finding.code == "OPS010"]
    assert files == ([] if is_ignored else ["prod.tfvars"])


def test_a_grant_of_the_first_version_opens_a_cloud_run_service_of_the_second(searched):
    text = """
    resource "google_cloud_run_v2_service" "website" { name = "website" }
    resource "google_cloud_run_service_iam_binding" "public" {
      service = google_cloud_run_v2_service.website.name
      members = ["allUsers"]
    }
    """
    assert searched({"main.tf": text}).finished.data["clients"]["outside"]["calls"] == [{"to": "website"}]


@pytest.mark.parametrize(
    ("command", "files", "nodes"),
    [
        ("export TF_VAR_nodes=$NODES", {}, None),
        ('terraform apply -var "nodes=$NODES"', {}, None),
        ("terraform apply -var other=1", {}, 1),
        ("export TF_VAR_nodes=$NODES", {"prod.tfvars": "nodes = 3"}, 3),
    ],
)
def test_the_default_of_a_variable_that_a_pipeline_sets_is_not_that_of_production(searched, command, files, nodes):
    assert nodes_of(searched({"main.tf": CACHE, "deploy.sh": command, **files})) == {"sessions": nodes}


def test_a_type_that_adds_to_a_component_is_not_listed_as_unread():
    assert list(filter(is_undrafted, RELATIONS)) == []
